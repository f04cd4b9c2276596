// The Docusaurus plugin.
import { FOLDER, SCRIPT, copyLab, labFolder } from './site.js';

/**
 * Adds the lab's files and its script to a site. `ha-lab/remark` converts the blocks.
 * @param {{ baseUrl: string, siteConfig: { trailingSlash?: boolean } }} context
 * @param {import('./site.js').Options} [options]
 */
export default function haLab({ baseUrl, siteConfig }, options) {
  const folder = labFolder(options);
  // `docusaurus serve` loses the query of any other address of the page.
  const page = siteConfig.trailingSlash === false ? `../${FOLDER}` : './';
  return {
    name: 'ha-lab',
    injectHtmlTags: () => ({ headTags: [{ tagName: 'script', attributes: { src: baseUrl + SCRIPT, 'data-page': page } }] }),
    configureWebpack: () => ({ devServer: { static: [{ directory: folder, publicPath: baseUrl + FOLDER, watch: false }] } }),
    /** @param {{ outDir: string }} build */
    postBuild: ({ outDir }) => copyLab(outDir, folder),
  };
}
