// A fenced `ha-lab` block: its options, the check of its scenario, and its HTML.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

export const LANGUAGE = 'ha-lab';

/** The attributes of `<ha-lab>` that a block can set. */
const OPTIONS = readFileSync(new URL('../options.txt', import.meta.url), 'utf8').trim().split(/\s+/);

/** Matches `name`, `name=value`, `name="some value"` and `name='some value'`. */
const OPTION = /(\S[^\s=]*)(?:=(?:"([^"]*)"|'([^']*)'|(\S*)))?/g;

/**
 * @typedef {object} Block
 * @property {string} options The info string after the language.
 * @property {string} yaml
 * @property {string} file
 * @property {number} line The line of the opening fence, counted from 1.
 */

/** @typedef {[tag: string, attributes: string[][]][]} Poster The children of a `<picture>`, if there is one. */

/**
 * Returns the attributes of a block's element, and its poster. Throws if the block has a mistake.
 * @param {Block} block
 * @returns {{ attributes: Record<string, string>, poster: Poster }}
 */
export function read({ options, yaml, file, line }) {
  const pairs = [...options.matchAll(OPTION)].map(([, name, double, single, bare]) => [name, double ?? single ?? bare ?? '']);
  const unknown = pairs.find(([name]) => !OPTIONS.includes(name));
  if (unknown) throw new Error(`${file}:${line}: unknown option "${unknown[0]}". The options are: ${OPTIONS.join(', ')}.`);
  return { attributes: { ...Object.fromEntries(pairs), yaml }, poster: check(yaml, pairs, file, line + 1) };
}

/**
 * Returns a block as one line of HTML. Throws if the block has a mistake.
 *
 * The element has no slot named `source`, so the YAML of a block without a poster is visible only where the script doesn't run.
 * @param {Block} block
 */
export function html(block) {
  const { attributes, poster } = read(block);
  const content = poster.length > 0
    ? `<picture slot="poster">${poster.map(startTag).join('')}</picture>`
    : `<pre slot="source">${escape(block.yaml)}</pre>`;
  return `<div class="ha-lab">${startTag(['ha-lab', Object.entries(attributes)])}${content}</ha-lab></div>`;
}

/** @param {Poster[number]} element */
function startTag([tag, attributes]) {
  return `<${tag}${attributes.map(([name, value]) => ` ${name}="${escape(value)}"`).join('')}>`;
}

/**
 * Checks a scenario and its options with `halab`, if it is installed. Otherwise the element shows any mistake to the reader.
 * Returns the poster. Warnings go to standard error, and don't fail the build.
 * @param {string} yaml
 * @param {string[][]} options
 * @param {string} file
 * @param {number} line
 * @returns {Poster}
 */
function check(yaml, options, file, line) {
  const origin = `${file}:${line}`;
  const flags = options.map(([name, value]) => `--option=${name}=${value}`);
  const command = ['show', '-', '--origin', origin, ...flags, '--poster'];
  const { error, status, stdout, stderr } = spawnSync('halab', command, { input: yaml, encoding: 'utf8', maxBuffer: 2 ** 24 });
  if (status === 0 && stderr) process.stderr.write(stderr);
  if (status === 0) return JSON.parse(stdout);
  if (error && 'code' in error && error.code === 'ENOENT') return [];
  const message = stderr?.trim() || error?.message || 'it was interrupted';
  throw new Error(message.includes(file) ? message : `${origin}: halab could not check this block: ${message}`);
}

/**
 * Escapes text for HTML. Braces are included, because Vue would evaluate `{{ }}`.
 * @param {string} text
 */
function escape(text) {
  return text.replace(/[&<>"'{\n]/g, (character) => `&#${character.charCodeAt(0)};`);
}
