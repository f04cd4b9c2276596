// Adds a link to the lab to mdBook's menu bar, and Chinese to its search.

/**
 * @typedef {{ title: string, body: string, breadcrumbs: string }} Section
 * @typedef {{ ref: string, score: number, doc: Section }} Hit
 * @typedef {{ documentStore: { docs: Record<string, Section> }, search(query: string, options: object): Hit[] }} Index
 */

{
  const isChinese = document.documentElement.lang.startsWith('zh');
  const { src } = /** @type {HTMLScriptElement} */ (document.currentScript);
  document.querySelector('.right-buttons')?.append(Object.assign(document.createElement('a'), {
    id: 'open-lab',
    href: new URL(`../../index.html?lang=${isChinese ? 'zh' : 'en'}`, src).href,
    target: '_blank',
    textContent: isChinese ? '打开实验室' : 'Open the lab',
  }));

  const TITLE_WEIGHT = 10, BEFORE_MATCH = 20, TEASER_LENGTH = 90;

  /**
   * Returns the sections that contain all of the words, best first, each cut to the text around its first match.
   * @param {Record<string, Section>} sections
   * @param {string[]} words
   * @returns {Hit[]}
   */
  const scan = (sections, words) => Object.entries(sections).flatMap(([ref, section]) => {
    const title = section.title.toLowerCase(), body = section.body.toLowerCase();
    const counts = words.map((word) => (title.includes(word) ? TITLE_WEIGHT : 0) + body.split(word).length - 1);
    if (counts.includes(0)) return [];
    const start = Math.max(0, body.indexOf(words[0]) - BEFORE_MATCH);
    const doc = { ...section, body: section.body.slice(start, start + TEASER_LENGTH) };
    return [{ ref, doc, score: counts.reduce((sum, count) => sum + count) }];
  }).sort((a, b) => b.score - a.score);

  // mdBook indexes only English words, but ships the text of every section, which is short enough to scan.
  /** @type {Index} */
  const index = Reflect.get(window, 'elasticlunr').Index.prototype;
  const searchEnglish = index.search;
  index.search = function (query, options) {
    if (!/\p{Script=Han}/u.test(query)) return searchEnglish.call(this, query, options);
    const text = query.toLowerCase();
    const exact = scan(this.documentStore.docs, text.match(/\p{Script=Han}+|\w+/gu) ?? []);
    if (exact.length > 0 || !Intl.Segmenter) return exact;
    const words = [...new Intl.Segmenter('zh', { granularity: 'word' }).segment(text)].map(({ segment }) => segment);
    return scan(this.documentStore.docs, words.filter((word) => /[\p{Script=Han}\w]/u.test(word)));
  };

  // mdBook searches when a key is released, but an input method also enters text by a click or a tap.
  const field = /** @type {HTMLInputElement | null} */ (document.querySelector('#mdbook-searchbar'));
  const search = () => field?.dispatchEvent(new KeyboardEvent('keyup'));
  field?.addEventListener('compositionend', search);

  // A search from the address may have run before this script loaded, and mdBook skips a query that hasn't changed.
  if (field?.value) {
    for (const query of [`${field.value}.`, field.value]) {
      field.value = query;
      search();
    }
  }
}
