// The <ha-lab> element. See docs/embedding.md.
if (!customElements.get('ha-lab')) {
  /** @typedef {Record<string, any>} Fields The options of a lab, or the fields of a message. */

  // <img name=currentScript> can shadow it.
  const script = /** @type {HTMLScriptElement} */ (
    Reflect.get(Document.prototype, 'currentScript', document) ?? document.querySelector('script[src*="ha-lab.js"]'));
  const home = new URL('.', script.src);
  // Files have no origin that a message could name.
  const origins = home.protocol === 'file:' ? ['null', 'file://'] : [home.origin];
  const target = home.protocol === 'file:' ? '*' : home.origin;
  const isSupported = 'adoptedStyleSheets' in document && 'DecompressionStream' in window
    && CSS.supports('(color: color-mix(in srgb, red, red)) and selector(:has(a))');
  const runs = isSupported && typeof WebAssembly === 'object';

  const OPTIONS = ['scenario', 'seed', 'start', 'end', 'controls', 'autoplay', 'loop'];
  const SOURCES = ['scenario', 'moment', 'yaml', 'src', 'lesson'];
  // Escaping in the frame's URL can triple the text, and Firefox allows 1 MB.
  const MAX_BYTES = 256 * 1024;
  // Between the margins of A4 and Letter, in pixels.
  const PAPER_WIDTH = 640;

  // The frame's transition reports changes of the inherited colour or visibility.
  const css = `:host, iframe, img { display: block } :host([hidden]) { display: none }
    iframe { width: 100%; border: 0; transition: color 1ms, visibility 1ms }
    slot { color: color-mix(in srgb, currentColor, currentColor) }
    a { word-break: break-all } pre { overflow: auto }
    .own > :is(a, pre), .runs :is(img, pre), pre:empty, a:not([href]) { display: none }
    .poster > :is(a, pre), .own:not(.runs) > [name=poster] { display: none }
    @media screen {
      .runs > :is(slot, a) { display: none }
      .poster.runs { display: grid; grid-template-columns: 100% } .poster.waits > iframe { opacity: 0 }
      .poster.runs > :is(iframe, [name=poster]) { display: block; grid-area: 1 / 1; min-height: 100% }
      .poster.runs:not(.waits) > [name=poster] { visibility: hidden }
      .sized.runs > [name=poster] { contain: size; overflow: clip }
      .dark > [name=poster] { filter: invert(.95) hue-rotate(180deg) }
    }
    @media print {
      div { overflow: clip; break-inside: avoid } :is(.own, .poster) iframe, .own > [name=poster] { display: none }
      .runs a { font-size: small }
      iframe { width: var(--width, 100%); scale: var(--scale); transform-origin: 0 0; margin-bottom: var(--saved) }
    }`;

  /** @type {<Tag extends keyof HTMLElementTagNameMap>(tag: Tag, more?: Fields) => HTMLElementTagNameMap[Tag]} */
  const make = (tag, more) => Object.assign(document.createElement(tag), more);

  /** @type {(isDone: () => boolean) => Promise<void>} */
  const until = async (isDone) => isDone() ? undefined : new Promise((done) => setTimeout(done, 10)).then(() => until(isDone));

  /** Returns a file's text as `yaml`, or the error as `unread`. @param {string} src */
  const fetchFile = async (src) => {
    try {
      const response = await fetch(src);
      if (!response.ok || !response.body) return { src, unread: String(response.status) };
      // Single-page sites return their start page for a missing file.
      if (response.headers.get('content-type')?.startsWith('text/html')) return { src, unread: 'html' };
      const reader = response.body.getReader(), chunks = [];
      for (let chunk, bytes = 0; (chunk = (await reader.read()).value); chunks.push(chunk)) {
        bytes += chunk.length;
        if (bytes > MAX_BYTES) return reader.cancel().then(() => ({ src, unread: 'size' }));
      }
      return { src: null, yaml: await new Blob(chunks).text() };
    } catch {
      return { src, unread: 'network' };
    }
  };

  /** @param {Fields} fields */
  const address = (fields) => {
    // `data-page` is for hosts that redirect `index.html` and lose the query.
    const url = new URL(script.dataset.page ?? 'index.html', home);
    for (const name of [...OPTIONS, 'src', 'unread']) if (fields[name] != null) url.searchParams.set(name, fields[name]);
    if (fields.yaml != null) url.hash = String(new URLSearchParams({ yaml: fields.yaml }));
    else if (fields.moment) url.hash = 'm=' + fields.moment.split('#m=').pop();
    else if (fields.lesson?.includes('#lesson=')) url.hash = 'lesson=' + fields.lesson.split('#lesson=').pop();
    // A file is relative to this page. The lab accepts only its own host.
    else if (fields.lesson) url.searchParams.set('lesson', /[./]/.test(fields.lesson) ? make('a', { href: fields.lesson }).href : fields.lesson);
    return url;
  };

  /** Removes the first line break, and the HTML's indentation. @param {string} text */
  const dedent = (text) => {
    const indent = (text.match(/^[ \t]*(?=\S)/gm) ?? []).reduce((least, { length }) => Math.min(least, length), text.length);
    return text.replace(/^[ \t]*\n/, '').split('\n').map((line) => line.slice(indent)).join('\n');
  };

  customElements.define('ha-lab', class extends HTMLElement {
    static observedAttributes = [...SOURCES, 'height'];
    #box = make('div');
    #slot = make('slot');
    #link = make('a');
    #source = make('pre');
    #notice = make('p');
    /** @type {HTMLIFrameElement | undefined} */
    #frame;
    /** Stops the listeners and observers on removal. @type {AbortController | undefined} */
    #connection;
    /** The commands that wait until the lab is ready, or null. @type {Fields[] | null} */
    #queue = [];
    /** Keeps commands in order while one of them fetches a file. */
    #sent = Promise.resolve();
    /** The frame's inline text. @type {string | undefined} */
    #yaml;
    /** Loads a lab that is waiting behind its poster. @type {((_?: unknown) => void) | undefined} */
    #wake;
    #look = '';
    #shown = true;

    constructor() {
      super();
      const root = this.attachShadow({ mode: 'open' });
      if (isSupported) (root.adoptedStyleSheets = [new CSSStyleSheet()])[0].replaceSync(css);
      else root.append(make('style', { textContent: css }));
      root.appendChild(this.#box).append(this.#slot, make('slot', { name: 'poster' }), this.#source, this.#link);
      if (!isSupported) root.append(this.#notice);
      this.#box.classList.toggle('runs', runs);
    }

    connectedCallback() {
      const { signal } = this.#connection = new AbortController();
      // Themes and slides have no events: they change an ancestor's attributes, a media query or a transition.
      const mutations = new MutationObserver(this.#watch), sizes = new ResizeObserver(this.#watch);
      mutations.observe(this, { attributes: true, childList: true, characterData: true, subtree: true });
      for (let above = this.parentElement; above; above = above.parentElement) mutations.observe(above, { attributes: true });
      sizes.observe(this);
      signal.onabort = () => [mutations, sizes].forEach((observer) => observer.disconnect());
      for (const where of [window, this.#box]) {
        for (const name of ['transitionend', 'animationend']) where.addEventListener(name, this.#watch, { signal });
      }
      addEventListener('message', this.#hear, { signal });
      addEventListener('beforeprint', this.#fitPaper, { signal });

      // The parser connects the element before reading its content.
      const waits = document.readyState === 'loading' && !SOURCES.some((name) => this.hasAttribute(name));
      if (!waits) return void this.#open();
      document.addEventListener('DOMContentLoaded', () => this.#open(), { signal });
      this.#size(this.#firstHeight());
    }

    disconnectedCallback() {
      this.#connection?.abort();
      this.#frame?.remove();
      this.#frame = this.#connection = undefined;
      this.#queue = [];
    }

    /** @param {string} name @param {string | null} before @param {string | null} value */
    attributeChangedCallback(name, before, value) {
      if (!this.#frame) return;
      if (name === 'height') this.#size();
      else if (name === 'scenario' || name === 'moment') this.load({ [name]: value });
      else if (value !== before) this.#open();
    }

    play() { this.#ask('play') }
    pause() { this.#ask('pause') }
    /** @param {number | string} at_s */
    seek(at_s) { this.#ask('seek', { at_s }) }
    /** @param {string | Fields} [on] */
    kill(on) { this.#ask('kill', { on }) }
    /** @param {string | Fields} [on] */
    restart(on) { this.#ask('restart', { on }) }
    /** @param {string | Fields} action */
    do(action) { this.#ask('act', { action }) }
    /** @param {string | Fields} what */
    load(what) {
      /** @type {Fields} */
      const fields = typeof what !== 'string' ? what
        : { [/^\S+\.(ya?ml|json)$/.test(what) ? 'src' : /[:\n]/.test(what) ? 'yaml' : 'scenario']: what };
      this.#point(fields);
      this.#ask('load', fields.src == null ? fields : fetchFile(fields.src).then((file) => ({ ...fields, ...file })));
    }

    #hasPoster() { return this.querySelector('[slot=poster]') !== null }

    #inlineYaml() {
      const text = this.querySelector('script[type$="yaml"]')?.textContent;
      return this.getAttribute('yaml') ?? (text == null ? undefined : dedent(text));
    }

    // Opens the attributes and the content in a new frame.
    async #open() {
      /** @type {Fields} */
      const fields = Object.fromEntries([...OPTIONS, ...SOURCES].map((name) => [name, this.getAttribute(name)]));
      fields.yaml = this.#yaml = this.#inlineYaml();
      this.#point(fields);
      const isChinese = /^zh/i.test(this.#looks().lang);
      this.#notice.textContent = isChinese ? '浏览器版本过旧。实验室需要 Safari 16.4、Chrome 111、Firefox 121 或更新的版本。'
        : 'This browser is too old. HA Lab needs Safari 16.4, Chrome 111, Firefox 121 or later.';
      if (!runs) return;
      const title = this.title || (isChinese ? '高可用实验室' : 'HA Lab');
      const name = 'ha-lab-' + [...document.querySelectorAll('ha-lab')].indexOf(this);
      const frame = make('iframe', { loading: 'lazy', title, name }), before = this.#frame;
      [this.#frame, this.#queue, this.#look, this.#shown] = [frame, this.#queue ?? [], '', true];
      this.#size(before?.offsetHeight ?? this.#firstHeight());
      before?.remove();
      this.#slot.before(frame);
      this.#box.classList.add('waits');
      const woken = new Promise((wake) => { this.#wake = wake });
      // The parser may not have reached the poster yet.
      const isUnparsed = () => document.readyState === 'loading' && !this.firstElementChild && !this.nextSibling;
      if (isUnparsed()) await until(() => !isUnparsed());
      if (this.#hasPoster()) {
        // Browsers load a lazy frame when it is still several screens away.
        // scrollMargin also covers the viewport, where two margins would add up.
        const margin = 'scrollMargin' in IntersectionObserver.prototype ? 'scrollMargin' : 'rootMargin';
        const nearby = new IntersectionObserver((all) => all.pop()?.isIntersecting && this.#wake?.(), { [margin]: '100% 0px' });
        nearby.observe(frame);
        this.#size();
        if (!this.#queue?.length) await woken;
        nearby.disconnect();
        frame.loading = 'eager';
      }

      if (fields.yaml != null) fields.src = null;
      else if (fields.src != null) Object.assign(fields, await fetchFile(fields.src));
      if (new Blob([fields.yaml ?? '']).size > MAX_BYTES) Object.assign(fields, { yaml: null, src: 'YAML', unread: 'size' });
      // The lab warns of unknown attributes.
      const isOther = (/** @type {string} */ name) =>
        !(name in fields || name in this || /^(data-|aria-|on|(theme|height|poster|class|tabindex|markdown)$)/.test(name));
      const url = address(fields), unknown = this.getAttributeNames().filter(isOther).join();
      url.search += '&embed&' + new URLSearchParams({ origin, ...this.#looks(), ...(unknown && { unknown }) });
      frame.src = url.href;

      // Printing doesn't wait for frames, so a lab further down loads when the page is idle.
      const loadForPrint = () => (window.requestIdleCallback ?? setTimeout)(() => {
        if (!this.#box.matches('.own') && !Reflect.get(navigator, 'connection')?.saveData) frame.loading = 'eager';
      });
      if (document.readyState === 'complete') loadForPrint();
      else addEventListener('load', loadForPrint);
    }

    /** Updates the fallback for print and old browsers. @param {Fields} fields */
    #point(fields) {
      const url = address(fields).href;
      this.#source.textContent = fields.yaml ?? fields.src ?? '';
      this.#link.replaceChildren(...runs ? [] : [make('img', { src: home + 'ha-lab.svg', alt: 'HA Lab' })], url);
      if (this.#source.textContent) this.#link.removeAttribute('href');
      else this.#link.href = url;
    }

    /** @param {string} command @param {Fields | Promise<Fields>} [fields] */
    #ask(command, fields) {
      this.#sent = this.#sent.then(async () => {
        const message = { ...await fields, 'ha-lab': 1, do: command };
        this.#wake?.();
        if (this.#queue) this.#queue.push(message);
        else this.#post(message);
      }).catch(console.error);
    }

    /** @param {Fields | string} message */
    #post(message) { this.#frame?.contentWindow?.postMessage(message, target) }

    /** @param {MessageEvent} message */
    #hear = ({ source, origin, data }) => {
      if (!source || source !== this.#frame?.contentWindow || !origins.includes(origin) || data?.['ha-lab'] !== 1) return;
      const { event, 'ha-lab': _, ...detail } = data;
      if (event === 'size') this.#size(detail.height);
      if (event === 'ready' || event === 'failed') {
        for (const message of this.#queue ?? []) this.#post(message);
        this.#queue = null;
        this.#box.classList.remove('waits');
        this.#watch();
      }
      this.dispatchEvent(new CustomEvent(event, { detail }));
    };

    /** @param {number} [wanted] */
    #size(wanted) {
      const own = this.getAttribute('height'), length = own && !isNaN(Number(own)) ? own + 'px' : own;
      const isValid = length !== null && CSS.supports('height', length);
      if (own !== null && !isValid) console.warn(`<ha-lab>: height="${own}" is not a length. Try height="560".`);
      this.#box.classList.toggle('sized', isValid);
      if (this.#hasPoster()) wanted = this.#reservedHeight();
      if (!runs || !(isValid || wanted)) return;
      const height = isValid ? length : wanted + 'px';
      // The box reserves the room until there is a frame.
      this.#box.style.minHeight = this.#frame ? '' : height;
      if (this.#frame) this.#frame.style.height = height;
    }

    #firstHeight() { return this.getAttribute('controls') === 'none' ? 360 : 560 }

    // The least height of a poster and its lab, so that the page doesn't jump.
    #reservedHeight() {
      if (this.getAttribute('controls') === 'all' || this.hasAttribute('lesson')) return 680;
      const [wide, narrow] = this.querySelector('[data-heights]')?.getAttribute('data-heights')?.split(' ') ?? [440, 560];
      return Number(this.offsetWidth > 520 ? wide : narrow);
    }

    // The lab can't redo its layout during printing, so the frame is scaled to the paper.
    #fitPaper = () => {
      const { offsetWidth: width = 0, offsetHeight: height = 0 } = this.#frame ?? {}, scale = Math.min(1, PAPER_WIDTH / width);
      this.#box.style.cssText = width ? `--width: ${width}px; --scale: ${scale}; --saved: ${height * (scale - 1)}px` : '';
    };

    // Dark theme for light text. The slot's color-mix() gives sRGB.
    #looks() {
      const style = getComputedStyle(this.#slot), { color } = style;
      const [r, g, b] = color.match(/-?\d[\d.e-]*/g)?.map(Number) ?? [];
      const light = r + g + b > (color.startsWith('rgb') ? 382 : 1.5);
      const lang = this.closest('[lang]')?.getAttribute('lang') || navigator.language;
      const own = (/** @type {string} */ name) => style.getPropertyValue('--ha-lab-' + name).trim();
      const theme = this.getAttribute('theme') ?? (light ? 'dark' : 'light');
      return { theme, lang, background: own('background'), accent: own('accent'), font: own('font') };
    }

    // Follows the content, and the page's theme, language and visibility.
    #watch = () => {
      const isOwn = (/** @type {Node} */ node) =>
        node instanceof Element ? !node.matches('script, [slot]') : node instanceof Text && node.data.trim() !== '';
      this.#box.classList.toggle('own', [...this.childNodes].some(isOwn));
      if (this.#frame && this.#inlineYaml() !== this.#yaml) this.#open();
      const looks = this.#looks(), look = JSON.stringify(looks);
      this.#box.classList.toggle('poster', this.#hasPoster());
      if (this.#hasPoster() && !this.hasAttribute('height')) this.#size();
      this.#box.classList.toggle('dark', looks.theme === 'dark');
      if (this.#queue) return;
      if (look !== this.#look) this.#ask('look', looks);
      this.#look = look;
      const shown = this.checkVisibility?.({ opacityProperty: true, visibilityProperty: true }) ?? true;
      if (shown !== this.#shown) this.#post(shown ? 'slide:start' : 'slide:stop');
      this.#shown = shown;
    };
  });
}
