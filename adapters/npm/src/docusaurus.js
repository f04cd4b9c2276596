// The Docusaurus plugin.
import { FOLDER, PAGE, SCRIPT, copyLab } from './site.js';

/**
 * Adds the lab's files and its script to a site. `ha-lab/remark` converts the blocks.
 * @param {{ baseUrl: string, siteConfig: { trailingSlash?: boolean } }} context
 */
export default function haLab({ baseUrl, siteConfig }) {
  // `docusaurus serve` loses the query of any other address of the page.
  const page = siteConfig.trailingSlash === false ? `../${FOLDER}` : './';
  return {
    name: 'ha-lab',
    injectHtmlTags: () => ({ headTags: [{ tagName: 'script', attributes: { src: baseUrl + SCRIPT, 'data-page': page } }] }),
    configureWebpack: () => ({ devServer: { static: [{ directory: PAGE, publicPath: baseUrl + FOLDER, watch: false }] } }),
    /** @param {{ outDir: string }} build */
    postBuild: ({ outDir }) => copyLab(outDir),
  };
}
