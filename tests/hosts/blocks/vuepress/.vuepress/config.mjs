import { viteBundler } from '@vuepress/bundler-vite';
import { defaultTheme } from '@vuepress/theme-default';
import { haLabPlugin } from 'ha-lab/vuepress';

export default {
  title: 'A site about failover',
  base: '/manual/',
  // The default theme doesn't tell the bundler about its helper, so even a site without labs needs this.
  bundler: viteBundler({ viteOptions: { ssr: { noExternal: ['@vuepress/theme-helper'] } } }),
  theme: defaultTheme(),
  plugins: [haLabPlugin()],
};
