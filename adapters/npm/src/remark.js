// The remark plugin.
import { LANGUAGE, read } from './block.js';

/** Turns `ha-lab` blocks into `<ha-lab>` elements, in Markdown and MDX. The page has to load `ha-lab.js`. */
export default function haLab() {
  /**
   * @param {import('mdast').Nodes} node
   * @param {{ path?: string }} file
   */
  return function transform(node, file) {
    if (!('children' in node)) return;
    for (const [index, child] of node.children.entries()) {
      if (child.type === 'code' && child.lang === LANGUAGE) node.children[index] = lab(child, file.path ?? 'Markdown');
      else transform(child, file);
    }
  };
}

/**
 * Returns the node that replaces a block. As in `html` of block.js, the fallback is the poster, or else the YAML.
 * @param {import('mdast').Code} code
 * @param {string} file
 */
function lab(code, file) {
  const block = { options: code.meta ?? '', yaml: `${code.value}\n`, file, line: code.position?.start.line ?? 1 };
  const { attributes, poster } = read(block);
  // hast drops an attribute such as `loop` if its value is empty.
  const properties = Object.entries(attributes).map(([name, value]) => [name, value || true]);
  const fallback = poster.length > 0
    ? element('picture', { slot: 'poster' }, ...poster.map(([tag, pairs]) => element(tag, Object.fromEntries(pairs))))
    : element('div', { slot: 'source' }, { ...code, lang: 'yaml', meta: null });
  return element('div', { className: ['ha-lab'] }, element('ha-lab', Object.fromEntries(properties), fallback));
}

/**
 * Returns a node of a custom type, which remark-rehype and MDX render as the element `hName`.
 * @param {string} hName
 * @param {object} hProperties
 * @param {import('mdast').RootContent[]} children
 * @returns {any}
 */
function element(hName, hProperties, ...children) {
  return { type: 'haLab', data: { hName, hProperties }, children };
}
