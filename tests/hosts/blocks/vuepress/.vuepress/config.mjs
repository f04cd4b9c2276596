import { viteBundler } from '@vuepress/bundler-vite';
import { defaultTheme } from '@vuepress/theme-default';
import { haLabPlugin } from 'ha-lab/vuepress';

export default {
  title: 'A site about failover',
  base: '/manual/',
  bundler: viteBundler(),
  theme: defaultTheme(),
  plugins: [haLabPlugin()],
};
