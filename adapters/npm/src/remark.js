// The remark plugin.
import { LANGUAGE, attributes } from './block.js';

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
 * Returns the node that replaces a block. As in `html` of block.js, the YAML stays as the fallback.
 * @param {import('mdast').Code} code
 * @param {string} file
 */
function lab(code, file) {
  const block = { options: code.meta ?? '', yaml: `${code.value}\n`, file, line: code.position?.start.line ?? 1 };
  // hast drops an attribute such as `loop` if its value is empty.
  const properties = Object.entries(attributes(block)).map(([name, value]) => [name, value || true]);
  const source = element('div', { slot: 'source' }, { ...code, lang: 'yaml', meta: null });
  return element('div', { className: ['ha-lab'] }, element('ha-lab', Object.fromEntries(properties), source));
}

/**
 * Returns a node of a custom type, which remark-rehype and MDX render as the element `hName`.
 * @param {string} hName
 * @param {object} hProperties
 * @param {import('mdast').RootContent} child
 * @returns {any}
 */
function element(hName, hProperties, child) {
  return { type: 'haLab', data: { hName, hProperties }, children: [child] };
}
