// Shows the opening picture until the program replaces it, and then replays the clicks that the picture has received.
// crates/ui/src/app/prerender renders the picture.
(() => {
  /**
   * @typedef {object} Grid The sizes of the stage for which there is a page.
   * @property {number[]} widths
   * @property {number[]} heights
   * @property {number} first The index of its first page. The others follow row by row.
   *
   * @typedef {object} Picture
   * @property {Record<string, Record<'narrow' | 'wide', Grid>>} grids By language and layout.
   * @property {number[][]} pages The indices of each page's template, and of the text that lists its numbers.
   * @property {number[][][]} templates The indices of the texts around the numbers.
   * @property {string[]} texts
   * @property {string} css
   */

  const root = document.documentElement, notice = document.getElementById('start');
  const label = notice?.firstElementChild, json = document.getElementById('opening')?.textContent;
  if (!notice || !label || 'unsupported' in root.dataset) return;
  const showWait = (hasClick = false) => {
    const [loading, promise] = root.lang === 'en' ? ['Loading…', ' Your click will take effect in a moment.'] : ['正在加载…', '完成后会执行你的操作。'];
    label.textContent = hasClick ? loading + promise : loading;
  };
  showWait();
  if (!json || root.dataset.embed) return;

  /** @type {Picture} */
  const { grids, pages, templates, texts, css } = JSON.parse(json);

  const hasSession = () => {
    try { return `ha-lab.${root.dataset.frame}session` in sessionStorage || 'ha-lab.session' in localStorage } catch { return false }
  };
  // Any other field may lead to another screen. Chat apps and newsletters add the last three.
  const isHome = [...new URLSearchParams(location.search).keys()].every((name) => /^(lang|theme|details|from|fbclid|utm_.*)$/.test(name))
    && ['', '#lab'].includes(location.hash) && !('details' in root.dataset) && !hasSession();

  /** Returns the indices of the sizes around `size`, each with its weight. @type {(sizes: number[], size: number) => number[][]} */
  const around = (sizes, size) => {
    const next = sizes.findIndex((each) => each >= size);
    if (next <= 0) return [[next === 0 ? 0 : sizes.length - 1, 1]];
    const share = (size - sizes[next - 1]) / (sizes[next] - sizes[next - 1]);
    return [[next - 1, 1 - share], [next, share]];
  };

  /** Returns the page for a stage of this size. A single column has no height. @type {(width: number, height: number) => Element} */
  const render = (width, height) => {
    const { widths, heights, first } = grids[root.lang][height ? 'wide' : 'narrow'];
    const corners = around(heights, height).flatMap(([row, down]) => around(widths, width).map(([column, across]) => {
      const [template, numbers] = pages[first + row * widths.length + column];
      return { template, numbers: texts[numbers].split(' ').map(Number), weight: down * across };
    })).sort((a, b) => b.weight - a.weight);
    const [nearest] = corners, alike = corners.filter(({ template }) => template === nearest.template);
    const numbers = nearest.numbers.map((base, index) => alike.reduce((sum, it) => sum + (it.numbers[index] - base) * it.weight, base));
    const html = String.raw({ raw: templates[nearest.template].map((ids) => ids.map((id) => texts[id]).join('')) }, ...numbers);
    const page = document.adoptNode(new DOMParser().parseFromString(html, 'text/html').body.children[0]);
    for (const styled of /** @type {NodeListOf<HTMLElement>} */ (page.querySelectorAll('[data-style]'))) {
      styled.style.cssText = styled.dataset.style ?? '';
    }
    return page;
  };

  let page = render(innerWidth, 0);
  notice.before(page);
  if (!isHome) {
    for (const other of page.querySelectorAll('.app > :not(.head), .scenario, .tools')) other.remove();
    page.querySelector('[aria-current]')?.removeAttribute('aria-current');
    page.toggleAttribute('inert');
    return;
  }
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];

  /** The names of the controls that were used, with the chosen index of a select. @type {Map<string, number | undefined>} */
  const used = new Map();
  let focused = '';
  /** @type {(control: Element | null) => string} */
  const nameOf = (control) => control?.getAttribute('data-pictured') ?? control?.id ?? '';
  const isKill = (/** @type {string} */ name) => name.startsWith('kill-');

  const markUsed = () => {
    for (const control of page.querySelectorAll('button, a, select')) {
      if (control instanceof HTMLSelectElement) control.selectedIndex = used.get(nameOf(control)) ?? control.selectedIndex;
      else control.setAttribute('aria-busy', String(used.has(nameOf(control))));
    }
  };

  // Measures the stage as crates/ui/src/app/measure.rs does. A new page can change the space, for example with a scrollbar.
  const fit = () => {
    for (let pass = 0; pass < 2 && page.isConnected; pass++) {
      const stage = /** @type {HTMLElement} */ (page.querySelector('#picture')), isNarrow = matchMedia('(max-width: 940px)').matches;
      if (!isNarrow) stage.style.cssText = '';
      const [width, height] = [stage.clientWidth, isNarrow ? 0 : Math.max(stage.clientHeight, 1)];
      root.dataset.stageSize = `${width},${height}`;
      page.replaceWith(page = render(width, height));
    }
    markUsed();
  };

  const switchLanguage = () => {
    root.lang = root.lang === 'en' ? 'zh-CN' : 'en';
    try { localStorage.setItem('ha-lab.lang', root.lang) } catch { /* It still applies to this visit. */ }
    fit();
  };

  const record = (/** @type {Event} */ event) => {
    const control = /** @type {Element} */ (event.target).closest(event.type === 'click' ? 'button, .views a[href]' : 'select');
    const name = nameOf(control);
    if (!name || !page.contains(control)) return;
    event.preventDefault();
    if (name === 'lang') switchLanguage();
    else used.set(name, control instanceof HTMLSelectElement ? control.selectedIndex : undefined);
    if (isKill(name)) root.dataset.earlyKill = '';
    showWait(used.size > 0);
    markUsed();
  };

  const replay = () => {
    /** @type {(name: string) => HTMLElement | null} */
    const find = (name) => document.querySelector(`[data-testid="${name}"]`) ?? document.getElementById(name);
    if (focused) find(focused)?.focus({ preventScroll: true });
    // A kill would close a menu, so kills come first.
    for (const [name, selectedIndex] of [...used].sort(([a], [b]) => Number(isKill(b)) - Number(isKill(a)))) {
      const control = find(name);
      if (control instanceof HTMLSelectElement) Object.assign(control, { selectedIndex }).dispatchEvent(new Event('change', { bubbles: true }));
      else control?.click();
    }
  };

  const shown = new AbortController(), { signal } = shown;
  fit();
  addEventListener('resize', fit, { signal });
  addEventListener('click', record, { signal });
  addEventListener('change', record, { signal });
  addEventListener('focusin', () => { focused = nameOf(page.querySelector(':focus-visible')) }, { signal });
  new MutationObserver((_, observer) => {
    observer.disconnect();
    shown.abort();
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((other) => other !== sheet);
    replay();
  }).observe(root, { attributeFilter: ['data-ready'] });
})();
