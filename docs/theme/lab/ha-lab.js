// Takes the place of the lab's files in the manual, so that its labs share the download and the links of the lab beside it.
document.head.append(Object.assign(document.createElement('script'), {
  src: new URL('../../ha-lab.js', /** @type {HTMLScriptElement} */ (document.currentScript).src).href,
}));
