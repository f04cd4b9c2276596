# The sequence diagram in the README. Draw it with: halab figure lost-write.yaml --what sequence -o lost-write.png
database: {nodes: [db1, db2], replication: {mode: async}}
router: discovery
clients: {sites: 1, mean_gap: off}
view: {hide: [witness]}
until: 14s
events: [4.4s: write x delayed, 5s: kill db1, 10s: read x]
