// A busy machine, on purpose: frames and the news of another address come up to LAG_MS late. See CONTRIBUTING.md.
const { setTimeout: after, requestAnimationFrame: inNextFrame } = window;
const lag = () => Math.random() * LAG_MS;

const wanted = new Set();
window.requestAnimationFrame = (draw) => {
  const id = after(() => inNextFrame((at) => wanted.delete(id) && draw(at)), lag());
  wanted.add(id);
  return id;
};
window.cancelAnimationFrame = (id) => wanted.delete(id);

// Yew takes a break when this clock says that it has worked long.
const { now } = Date;
Date.now = () => now() + Math.floor(lag());

addEventListener('hashchange', (news) => {
  if (!news.isTrusted) return;
  news.stopImmediatePropagation();
  after(() => dispatchEvent(new Event('hashchange')), lag());
});
