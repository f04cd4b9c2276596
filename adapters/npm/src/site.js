// The lab's files in a generated site.
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import sirv from 'sirv';

/** The built page in this package. */
export const PAGE = fileURLToPath(new URL('../dist', import.meta.url));

/** The lab's folder in a site. It isn't `ha-lab`, because the site may have a page of that name. */
export const FOLDER = 'ha-lab-app';

/** The path of the element's script, relative to the site's base. */
export const SCRIPT = `${FOLDER}/ha-lab.js`;

/**
 * @typedef {object} Options
 * @property {boolean | string} [embedOnly] Adds only the files that embedded labs need. A string is the URL of a full lab.
 */

/**
 * Returns the folder with the lab's files for a site. With `embedOnly`, it is a temporary one, which the dev server uses too.
 * @param {Options} [options]
 */
export function labFolder({ embedOnly = false } = {}) {
  if (embedOnly === false) return PAGE;
  const address = embedOnly === true ? '' : embedOnly;
  if (embedOnly !== true && !/^https?:\/\/[^\s"<>&?#]+$/.test(address)) {
    throw new Error(`embedOnly: "${address}" is neither true nor the URL of a full lab, such as https://example.org/ha-lab/.`);
  }
  // Only its owner can read a temporary folder, and a copy would keep that mode.
  const temporary = mkdtempSync(join(tmpdir(), 'ha-lab-')), folder = join(temporary, FOLDER);
  process.once('exit', () => rmSync(temporary, { recursive: true, force: true }));
  mkdirSync(folder);
  const read = (/** @type {string} */ name) => readFileSync(join(PAGE, name), 'utf8');
  for (const name of read('embed-only.txt').trim().split('\n')) copyFileSync(join(PAGE, name), join(folder, name));
  writeFileSync(join(folder, 'index.html'), read('index.html').replace('<html', () => `<html data-embed-only="${address}"`));
  return folder;
}

/**
 * Copies the lab into a built site.
 * @param {string} site
 * @param {string} [folder]
 */
export function copyLab(site, folder = PAGE) {
  return cp(folder, join(site, FOLDER), { recursive: true });
}

/**
 * Returns a Vite plugin that serves the lab in the dev server.
 * @param {string} [folder]
 */
export function serveLab(folder = PAGE) {
  return {
    name: 'ha-lab',
    /** @param {{ config: { base: string }, middlewares: { use(path: string, handler: any): unknown } }} server */
    configureServer({ config, middlewares }) {
      middlewares.use(config.base + FOLDER, sirv(folder, { dev: true }));
    },
  };
}

/**
 * Returns Vue's compiler options with `<ha-lab>` as a custom element.
 * @template {{ isCustomElement?: (tag: string) => boolean | void }} CompilerOptions
 * @param {CompilerOptions} [options]
 */
export function withElement(options) {
  return { ...options, isCustomElement: (/** @type {string} */ tag) => tag === 'ha-lab' || options?.isCustomElement?.(tag) };
}
