// Runs before the page's own script. It gives the test control of the clock, so that the same steps lead to the same page,
// and checks the page after each step.
(() => {
  const waiting = new Map();
  const [now, frame] = [performance.now.bind(performance), window.requestAnimationFrame.bind(window)];
  let [held, at, last] = [false, 0, 0];
  // Each call advances the clock, so the lab's time budget for a frame always ends at the same event.
  performance.now = () => held ? at += 0.25 : now();
  // Yew yields when this clock shows that it has worked for 16 ms, which would lose frames.
  const today = Date.now();
  Date.now = () => today;
  window.requestAnimationFrame = (draw) => {
    waiting.set(++last, draw);
    const id = last;
    if (!held) frame((time) => { if (!held && waiting.delete(id)) draw(time) });
    return id;
  };
  window.cancelAnimationFrame = (id) => waiting.delete(id);
  // The print dialog would block the test.
  window.print = () => {};
  const errors = [];
  addEventListener('error', (event) => errors.push(event.message ?? 'a file is missing'), true);
  addEventListener('unhandledrejection', (event) => errors.push(String(event.reason)));

  // Runs `frames` frames of `ms` milliseconds each, and lets queued tasks run in between.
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

  // A resize takes effect with the browser's next real frame.
  const fitted = () => new Promise((done) => frame(() => frame(done)));

  const shown = () => document.querySelector('dialog[open]') ?? document.getElementById('app');
  const name = (element) => {
    const label = element.dataset?.testid ?? element.id ?? '';
    const text = (element.getAttribute('aria-label') ?? element.textContent ?? '').trim().replace(/\s+/g, ' ').slice(0, 40);
    return `${element.tagName.toLowerCase()}${label && '#' + label}.${element.getAttribute('class') ?? ''} “${text}”`;
  };

  // Returns the enabled, visible control that `pick` selects, and the point to click.
  const control = (css, pick) => {
    const all = [...shown().querySelectorAll(css)].filter((element) => !element.disabled && element.checkVisibility({ visibilityProperty: true }));
    const element = all[pick % Math.max(all.length, 1)];
    if (!element) return null;
    element.scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' });
    const box = element.getBoundingClientRect();
    const [x, y] = [box.left + box.width / 2, box.top + box.height / 2];
    const topmost = document.elementFromPoint(x, y);
    return topmost && (element.contains(topmost) || topmost.contains(element)) ? { name: name(element), x, y, options: element.options?.length } : null;
  };

  // Returns errors and layout problems.
  const problems = () => {
    const found = errors.splice(0);
    const root = document.documentElement;
    if (root.dataset.panic) found.push('panic: ' + root.dataset.panic);
    if (root.scrollWidth > root.clientWidth) {
      // Overflowing text has no box of its own, so use its parent's scroll width.
      const right = (element) => element.getBoundingClientRect().left + (getComputedStyle(element).overflowX === 'visible' ? Math.max(element.scrollWidth, element.getBoundingClientRect().width) : 0);
      const wide = [...document.querySelectorAll('body *:not(svg *)')].filter((element) => right(element) > root.clientWidth + 1);
      found.push('the page scrolls sideways because of ' + wide.slice(-3).map(name).join(', '));
    }
    // In wide or low windows, the playback controls are at the bottom and the page must not scroll.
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
      const textRect = range.getBoundingClientRect();
      if (textRect.width === 0) continue;
      for (let box = parent; box && box !== shown().parentElement; box = box.parentElement) {
        const style = getComputedStyle(box), boxRect = box.getBoundingClientRect();
        // This text is truncated on purpose.
        if (style.textOverflow === 'ellipsis' || style.webkitLineClamp !== 'none' || style.clipPath !== 'none') break;
        const across = textRect.left < boxRect.left - 1.5 || textRect.right > boxRect.right + 1.5;
        const down = textRect.top < boxRect.top - 3 || textRect.bottom > boxRect.bottom + 3;
        if (across && (hides(style.overflowX) || box.tagName === 'BUTTON') || down && hides(style.overflowY)) {
          found.push(`“${text.data.trim().slice(0, 40)}” is cut off by ${name(box)}`);
          break;
        }
        // The rest can be reached by scrolling, and ancestors don't clip a fixed box.
        if (/auto|scroll/.test(style.overflow) || style.position === 'fixed') break;
      }
    }
    // Find overlapping axis labels. Line height varies by font, so assume that digits
    // take up 80% of the font size.
    for (const axis of shown().querySelectorAll('.ribbon, .n-chart')) {
      const ticks = [...axis.querySelectorAll('.tick')].map((tick) => {
        const { left, right, top, bottom } = tick.getBoundingClientRect();
        const size = parseFloat(getComputedStyle(tick).fontSize) * (tick.getScreenCTM?.().d ?? 1);
        return [tick, { left, right, middle: (top + bottom) / 2, height: 0.8 * size }];
      });
      ticks.forEach(([tick, a], index) => ticks.slice(0, index).forEach(([other, b]) => {
        if (a.left < b.right - 1 && b.left < a.right - 1 && Math.abs(a.middle - b.middle) < (a.height + b.height) / 2) {
          found.push(`“${tick.textContent}” overlaps “${other.textContent}”`);
        }
      }));
    }
    return found;
  };

  window.random = { play, fitted, control, problems };
})();
