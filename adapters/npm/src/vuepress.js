// The VuePress 2 plugin.
import sirv from 'sirv';
import haLab from './markdown-it.js';
import { FOLDER, SCRIPT, copyLab, labFolder, serveLab, withElement } from './site.js';

/**
 * The parts of VuePress's `App` that the plugin uses.
 * @typedef {object} App
 * @property {{ base: string, head: unknown[] }} siteData
 * @property {{ bundler: { name: string } }} options
 * @property {{ dest(): string }} dir
 */

/**
 * Returns a VuePress plugin that turns `ha-lab` blocks into labs.
 * @param {import('./site.js').Options} [labOptions]
 */
export function haLabPlugin(labOptions) {
  const folder = labFolder(labOptions);
  return {
    name: 'ha-lab',
    extendsMarkdown: haLab,
    /** @param {App} app */
    onInitialized({ siteData }) {
      siteData.head.push(['script', { src: siteData.base + SCRIPT }]);
    },
    /**
     * @param {any} options The options of the Vite or the webpack bundler.
     * @param {App} app
     */
    extendsBundlerOptions(options, app) {
      if (app.options.bundler.name.endsWith('vite')) {
        const template = ((options.vuePluginOptions ??= {}).template ??= {});
        template.compilerOptions = withElement(template.compilerOptions);
        ((options.viteOptions ??= {}).plugins ??= []).push(serveLab(folder));
      } else {
        (options.vue ??= {}).compilerOptions = withElement(options.vue.compilerOptions);
        const setup = options.devServerSetupMiddlewares;
        const lab = { name: 'ha-lab', path: app.siteData.base + FOLDER, middleware: sirv(folder, { dev: true }) };
        options.devServerSetupMiddlewares = (/** @type {unknown[]} */ list, /** @type {unknown} */ server) => [
          lab,
          ...(setup?.(list, server) ?? list),
        ];
      }
    },
    /** @param {App} app */
    onGenerated: (app) => copyLab(app.dir.dest(), folder),
  };
}
