// A busy machine, on purpose: frames (frames.js) and the news of another address come up to LAG_MS late. See CONTRIBUTING.md.
const pause = () => Math.random() * LAG_MS;

// Yew takes a break when this clock says that it has worked long.
const { now } = Date;
Date.now = () => now() + Math.floor(pause());

addEventListener('hashchange', (news) => {
  if (!news.isTrusted) return;
  news.stopImmediatePropagation();
  after(() => dispatchEvent(new Event('hashchange')), pause());
});
