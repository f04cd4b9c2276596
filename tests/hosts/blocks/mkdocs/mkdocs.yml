site_name: A site about failover
site_url: https://example.org/manual/
theme:
  name: mkdocs
  # It would be loaded from another host.
  highlightjs: false
markdown_extensions: [admonition]
plugins:
  - search
  - ha-lab:
      embed_only: true
