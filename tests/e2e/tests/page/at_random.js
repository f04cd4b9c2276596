// Runs before the page's own script. Time belongs to the test, so that the same steps lead to the same page; and the page is
// looked at after each of them.
(() => {
  const waiting = new Map();
  const [now, frame] = [performance.now.bind(performance), window.requestAnimationFrame.bind(window)];
  let [held, at, last] = [false, 0, 0];
  // Whoever asks often has worked long: so the lab ends its part of a frame at the same event each time.
  performance.now = () => held ? at += 0.25 : now();
  // Yew takes a break when this clock says that it has worked long, and frames would be lost.
  const today = Date.now();
  Date.now = () => today;
  window.requestAnimationFrame = (draw) => {
    waiting.set(++last, draw);
    const id = last;
    if (!held) frame((time) => { if (!held && waiting.delete(id)) draw(time) });
    return id;
  };
  window.cancelAnimationFrame = (id) => waiting.delete(id);
  // The browser's dialog would wait for somebody who answers it.
  window.print = () => {};
  const errors = [];
  addEventListener('error', (event) => errors.push(event.message ?? 'a file is missing'), true);
  addEventListener('unhandledrejection', (event) => errors.push(String(event.reason)));

  // So many frames of so many milliseconds; the page does in between what it does after a frame.
  const play = async (frames, ms) => {
    if (!held) [held, at] = [true, 1e6];
    for (; frames > 0; frames--) {
      at += ms;
      const due = [...waiting.values()];
      waiting.clear();
      due.forEach((draw) => draw(at));
      await new Promise((done) => {
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => { port1.close(); done() };
        port2.postMessage(0);
      });
    }
  };

  // The browser tells a page of its new size with the next picture that it draws itself.
  const fitted = () => new Promise((done) => frame(() => frame(done)));

  const shown = () => document.querySelector('dialog[open]') ?? document.getElementById('app');
  const name = (element) => {
    const label = element.dataset?.testid ?? element.id ?? '';
    const text = (element.getAttribute('aria-label') ?? element.textContent ?? '').trim().replace(/\s+/g, ' ').slice(0, 40);
    return `${element.tagName.toLowerCase()}${label && '#' + label}.${element.getAttribute('class') ?? ''} “${text}”`;
  };

  // A control out of all that can be used now, as `pick` says, and where it is taken hold of.
  const control = (css, pick) => {
    const all = [...shown().querySelectorAll(css)].filter((one) => !one.disabled && one.checkVisibility({ visibilityProperty: true }));
    const one = all[pick % Math.max(all.length, 1)];
    if (!one) return null;
    one.scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' });
    const box = one.getBoundingClientRect();
    const [x, y] = [box.left + box.width / 2, box.top + box.height / 2];
    const there = document.elementFromPoint(x, y);
    return there && (one.contains(there) || there.contains(one)) ? { name: name(one), x, y, options: one.options?.length } : null;
  };

  // What nobody should see.
  const wrong = () => {
    const found = errors.splice(0);
    const root = document.documentElement;
    if (root.dataset.panic) found.push('panic: ' + root.dataset.panic);
    if (root.scrollWidth > root.clientWidth) {
      // What sticks out of a box has no box of its own to be found by: its parent knows how wide it is.
      const right = (one) => one.getBoundingClientRect().left + (getComputedStyle(one).overflowX === 'visible' ? Math.max(one.scrollWidth, one.getBoundingClientRect().width) : 0);
      const wide = [...document.querySelectorAll('body *:not(svg *)')].filter((one) => right(one) > root.clientWidth + 1);
      found.push('the page scrolls sideways because of ' + wide.slice(-3).map(name).join(', '));
    }
    // A wide window, and a low one, has its transport at the bottom, and nothing below that.
    const low = matchMedia('(min-width: 941px), (min-width: 601px) and (max-height: 639px)').matches;
    if (low && document.querySelector('.transport')?.checkVisibility() && root.scrollHeight > root.clientHeight) {
      found.push('the page scrolls down');
    }
    const hides = (value) => value === 'hidden' || value === 'clip';
    const texts = document.createTreeWalker(shown(), NodeFilter.SHOW_TEXT);
    const range = document.createRange();
    for (let text = texts.nextNode(); text && found.length < 5; text = texts.nextNode()) {
      const parent = text.parentElement;
      if (!text.data.trim() || parent.closest('.sr, option, select, textarea, math, style') || !parent.checkVisibility({ visibilityProperty: true })) continue;
      range.selectNodeContents(text);
      const is = range.getBoundingClientRect();
      if (is.width === 0) continue;
      for (let box = parent; box && box !== shown().parentElement; box = box.parentElement) {
        const style = getComputedStyle(box), has = box.getBoundingClientRect();
        // It says itself that there is more.
        if (style.textOverflow === 'ellipsis' || style.webkitLineClamp !== 'none' || style.clipPath !== 'none') break;
        const across = is.left < has.left - 1.5 || is.right > has.right + 1.5;
        const down = is.top < has.top - 3 || is.bottom > has.bottom + 3;
        if (across && (hides(style.overflowX) || box.tagName === 'BUTTON') || down && hides(style.overflowY)) {
          found.push(`“${text.data.trim().slice(0, 40)}” is cut off by ${name(box)}`);
          break;
        }
        // One can scroll there.
        if (/auto|scroll/.test(style.overflow)) break;
      }
    }
    // Numbers at an axis that stand on each other. Fonts leave as much room above and below them as they like: digits themselves
    // take four fifths of their size, with a little air.
    for (const axis of shown().querySelectorAll('.ribbon, .n-chart')) {
      const ticks = [...axis.querySelectorAll('.tick')].map((tick) => {
        const { left, right, top, bottom } = tick.getBoundingClientRect();
        const size = parseFloat(getComputedStyle(tick).fontSize) * (tick.getScreenCTM?.().d ?? 1);
        return [tick, { left, right, middle: (top + bottom) / 2, height: 0.8 * size }];
      });
      ticks.forEach(([tick, a], place) => ticks.slice(0, place).forEach(([other, b]) => {
        if (a.left < b.right - 1 && b.left < a.right - 1 && Math.abs(a.middle - b.middle) < (a.height + b.height) / 2) {
          found.push(`“${tick.textContent}” stands on “${other.textContent}”`);
        }
      }));
    }
    return found;
  };

  window.random = { play, fitted, control, wrong };
})();
