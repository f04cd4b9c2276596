// The lab's files in a generated site.
import { cp } from 'node:fs/promises';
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
 * Copies the lab into a built site.
 * @param {string} site
 */
export function copyLab(site) {
  return cp(PAGE, join(site, FOLDER), { recursive: true });
}

/** Returns a Vite plugin that serves the lab in the dev server. */
export function serveLab() {
  return {
    name: 'ha-lab',
    /** @param {{ config: { base: string }, middlewares: { use(path: string, handler: any): unknown } }} server */
    configureServer({ config, middlewares }) {
      middlewares.use(config.base + FOLDER, sirv(PAGE, { dev: true }));
    },
  };
}

/**
 * Returns Vue's compiler options with `<ha-lab>` as a custom element.
 * @template {{ isCustomElement?: (tag: string) => boolean | void }} Options
 * @param {Options} [options]
 */
export function withElement(options) {
  return { ...options, isCustomElement: (/** @type {string} */ tag) => tag === 'ha-lab' || options?.isCustomElement?.(tag) };
}
