// Parses each .mmd file in the current folder with Mermaid, and compares its lanes and labels with the file's lines.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { JSDOM } from 'jsdom';

// Mermaid's sanitizer needs a DOM when it loads.
const { window } = new JSDOM();
Object.assign(globalThis, { window, document: window.document });
const { default: mermaid } = await import('mermaid');

/**
 * Returns a text with its entity codes decoded, whether they are in the form of a file or of Mermaid's parser.
 * @param {string} text
 * @returns {string}
 */
function decoded(text) {
  return text.replace(/#(\d+);|ﬂ°°(\d+)¶ß/g, (_, inFile, parsed) => String.fromCodePoint(Number(inFile ?? parsed))).trim();
}

/**
 * Returns the first group of each match.
 * @param {string} code
 * @param {RegExp} pattern
 * @returns {string[]}
 */
function written(code, pattern) {
  return [...code.matchAll(pattern)].map(match => decoded(match[1]));
}

const files = readdirSync('.').filter(name => name.endsWith('.mmd'));
assert.ok(files.length > 0, 'there are no figures');
for (const file of files) {
  const code = readFileSync(file, 'utf8');
  assert.equal((await mermaid.parse(code)).diagramType, 'sequence', file);
  const { db } = await mermaid.mermaidAPI.getDiagramFromText(code);
  const lanes = [...db.getActors().values()].map(actor => decoded(actor.description));
  assert.deepEqual(lanes, written(code, /^ *participant \w+ as (.*)$/gm), file);
  const labels = db.getMessages().map(row => decoded(row.message)).filter(Boolean);
  assert.deepEqual(labels, written(code, /^ *(?:Note over |L\d)[^:]*: (.*)$/gm), file);
}
console.log(`Mermaid has parsed ${files.length} figures.`);
