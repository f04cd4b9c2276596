import haLab from 'ha-lab/remark';

export default {
  title: 'A site about failover',
  url: 'https://example.org',
  baseUrl: '/manual/',
  trailingSlash: true,
  presets: [['classic', { docs: { routeBasePath: '/', remarkPlugins: [haLab] }, blog: false }]],
  plugins: ['ha-lab/docusaurus'],
};
