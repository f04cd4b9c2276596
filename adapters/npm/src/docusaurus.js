// The Docusaurus plugin.
import { FOLDER, PAGE, SCRIPT, copyLab } from './site.js';

/**
 * Adds the lab's files and its script to a site. `ha-lab/remark` converts the blocks.
 * @param {{ baseUrl: string }} context
 */
export default function haLab({ baseUrl }) {
  return {
    name: 'ha-lab',
    injectHtmlTags: () => ({ headTags: [{ tagName: 'script', attributes: { src: baseUrl + SCRIPT } }] }),
    configureWebpack: () => ({ devServer: { static: [{ directory: PAGE, publicPath: baseUrl + FOLDER, watch: false }] } }),
    /** @param {{ outDir: string }} build */
    postBuild: ({ outDir }) => copyLab(outDir),
  };
}
