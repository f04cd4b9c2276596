// The VitePress integration.
import haLab from './markdown-it.js';
import { SCRIPT, copyLab, labFolder, serveLab, withElement } from './site.js';

/**
 * Returns a VitePress configuration in which `ha-lab` blocks become labs.
 * @template Theme
 * @param {import('vitepress').UserConfig<Theme>} config
 * @param {import('./site.js').Options} [options]
 * @returns {import('vitepress').UserConfig<Theme>}
 */
export function withHaLab(config, options) {
  const folder = labFolder(options);
  const { markdown, vite, vue } = config;
  return {
    ...config,
    markdown: {
      ...markdown,
      config(md) {
        md.use(haLab);
        return markdown?.config?.(md);
      },
    },
    vue: { ...vue, template: { ...vue?.template, compilerOptions: withElement(vue?.template?.compilerOptions) } },
    vite: { ...vite, plugins: [...(vite?.plugins ?? []), serveLab(folder), loadScriptInDevServer()] },
    // Unlike `head`, this hook sees a base path from the command line.
    async transformHead(context) {
      const head = await config.transformHead?.(context);
      return [...(head ?? []), ['script', { src: context.siteData.base + SCRIPT }]];
    },
    async buildEnd(site) {
      await copyLab(site.outDir, folder);
      await config.buildEnd?.(site);
    },
  };
}

/**
 * Returns a Vite plugin that loads the element's script, because the dev server doesn't call `transformHead`.
 * @returns {import('vitepress').Plugin}
 */
function loadScriptInDevServer() {
  return {
    name: 'ha-lab:script',
    apply: 'serve',
    transformIndexHtml: (_, { server }) => [{ tag: 'script', attrs: { src: server?.config.base + SCRIPT } }],
  };
}
