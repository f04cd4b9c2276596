// The markdown-it plugin.
import { existsSync, readFileSync } from 'node:fs';
import { LANGUAGE, html } from './block.js';

/**
 * The parts of markdown-it that the plugin uses. The types of its own versions, and of VitePress's copy, are incompatible.
 * @typedef {{ info: string, content: string, map: [number, number] | null }} Token
 * @typedef {{ fence?(tokens: Token[], index: number, settings: any, env: any, renderer: any): string }} Rules
 */

/**
 * Renders `ha-lab` blocks as `<ha-lab>` elements. The page has to load `ha-lab.js`.
 * @param {{ renderer: { rules: Rules } }} md
 */
export default function haLab(md) {
  const { rules } = md.renderer;
  const fence = rules.fence;
  rules.fence = (tokens, index, settings, env, renderer) => {
    const { info, content, map } = tokens[index];
    const [language] = info.trim().split(/\s/);
    if (language !== LANGUAGE) return fence?.(tokens, index, settings, env, renderer) ?? '';
    // VitePress has `realPath` and `includes`, and VuePress `filePath` and `importedFiles`.
    const files = [env?.realPath ?? env?.filePath ?? env?.path ?? 'Markdown', ...(env?.includes ?? env?.importedFiles ?? [])];
    const origin = locate(files, `${info}\n${content}`, map?.[0] ?? 0);
    return `${html({ options: info.trim().slice(LANGUAGE.length), yaml: content, ...origin })}\n`;
  };
}

/**
 * Finds a block in the source files. The parser's own line is wrong after front matter or an included file.
 * @param {string[]} files The page, followed by the files that it includes.
 * @param {string} text The info string and the content.
 * @param {number} parsedIndex The parser's line, counted from 0.
 */
function locate(files, text, parsedIndex) {
  const wanted = text.trimEnd().split('\n').map((line) => line.trim());
  for (const file of files.filter((name) => existsSync(name))) {
    const lines = readFileSync(file, 'utf8').split('\n');
    const matches = [...lines.keys()].filter((start) => wanted.every((line, n) => lines[start + n]?.trimEnd().endsWith(line)));
    const index = matches.find((start) => start >= parsedIndex) ?? matches.at(-1);
    if (index !== undefined) return { file, line: index + 1 };
  }
  return { file: files[0], line: parsedIndex + 1 };
}
