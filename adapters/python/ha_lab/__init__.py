"""Live labs in documentation: `ha_lab.mkdocs` is the MkDocs plugin, and `ha_lab.sphinx` the Sphinx extension."""
