# Names and captions with the signs that mean something in Mermaid, HTML or Markdown.
title: "<b>x</b> & y; %% #1"
database: {nodes: [end, "<db>&2"], replication: {mode: async}}
router: discovery
clients: {sites: 1, mean_gap: off}
until: 14s
events:
  - 4.4s: write x delayed
  - 4.5s: {say: "wrap: a; b --> c <br> $$x$$ `y` #35; %%{init: {}}%%"}
  - 5s: kill end
  - 10s: read x
