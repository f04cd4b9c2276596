import { withHaLab } from 'ha-lab/vitepress';

export default withHaLab({
  title: 'A site about failover',
  base: '/manual/',
}, { embedOnly: true });
