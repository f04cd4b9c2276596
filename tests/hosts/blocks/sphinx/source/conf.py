project = "A manual about failover"
extensions = ["myst_parser", "ha_lab.sphinx"]
suppress_warnings = ["toc.not_included"]
