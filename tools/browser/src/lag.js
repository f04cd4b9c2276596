// Imitates a busy machine: frames (frames.js) and hashchange events are up to LAG_MS late. See tests/README.md.
const pause = () => Math.random() * LAG_MS;

// Yew yields when this clock shows that it has worked for 16 ms.
const { now } = Date;
Date.now = () => now() + Math.floor(pause());

addEventListener('hashchange', (event) => {
  if (!event.isTrusted) return;
  event.stopImmediatePropagation();
  after(() => dispatchEvent(new Event('hashchange')), pause());
});
