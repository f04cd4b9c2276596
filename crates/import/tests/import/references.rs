//! What one file says about the machines and settings of another.

use ha_lab_import::{DefectKind, Options, Problem, import};

use crate::support::{defects, files, imported, in_folder, used};

const SITE: &str = "upstream web { server a:80; }\nserver { location / { proxy_pass http://web; } }";

fn patroni(services: &str) -> ha_lab_import::Import {
    let node = "{image: patroni, volumes: [./patroni.yml:/etc/patroni.yml]}";
    let compose = format!("services:\n  pg1: {node}\n  pg2: {node}\n  {services}");
    in_folder(&[
        ("compose.yaml", &compose),
        ("patroni.yml", "scope: a\nconsul: {host: c}\nbootstrap:\n  dcs:\n    ttl: 30\n    loop_wait: 10"),
    ])
}

#[test]
fn a_tool_that_is_named_after_patroni_is_no_node() {
    for (service, nodes) in [
        ("patroni-watcher: {image: python}", 2),
        ("patroni-backup: {image: postgres}", 2),
        ("patroni-alerts: {build: tool, command: python a.py}", 2),
        ("patroni-node3: {image: postgres}", 3),
    ] {
        assert_eq!(patroni(service).nodes.count, nodes, "{service}");
    }
}

#[test]
fn consul_servers_are_counted_without_its_clients() {
    let client = "\n  agent: {image: consul, command: agent -retry-join=consul-server}";
    for (server, count) in
        [("command: agent -server", 1), ("command: [agent, -dev]", 1), ("command: agent -server, scale: 5", 5)]
    {
        assert_eq!(
            patroni(&format!("c: {{image: hashicorp/consul, {server}}}{client}")).dcs_members.unwrap().count,
            count
        );
    }
}

#[test]
fn sentinels_that_monitor_a_loopback_address_share_a_host() {
    for (host, is_local) in [("127.0.0.1", true), ("localhost", true), ("::1", true), ("redis", false)] {
        let text = format!("sentinel monitor main {host} 6379 2");
        assert_eq!(
            defects(&imported(&[("1.conf", &text), ("2.conf", &text)])).contains(&DefectKind::LocalMaster),
            is_local
        );
    }
}

#[test]
fn nginx_reads_its_snippets_where_they_are_included() {
    let site = SITE
        .replace("proxy_pass", "include /etc/nginx/proxy_params; proxy_pass")
        .replace("a:80;", "a:80; include more.inc;");
    let texts = [
        ("site.conf", site.as_str()),
        ("proxy_params", "include times.conf;"),
        ("times.conf", "proxy_read_timeout 3s;"),
        ("more.inc", "server b:80;"),
    ];
    let main = ("nginx.conf", "events {}\nhttp { include times.conf; include conf.d/*.conf; }");
    assert_eq!(used(&in_folder(&[main, texts[2], ("conf.d/a.conf", SITE)]), "proxy_read_timeout"), "3s times.conf:1");
    for import in [imported(&texts), in_folder(&texts)] {
        assert_eq!((used(&import, "proxy_read_timeout").as_str(), import.nodes.count), ("3s times.conf:1", 2));
    }
    assert_eq!(
        import(&files(&[texts[0], ("more.inc", "include more.inc;")]), &Options::default()).unwrap_err().problem,
        Problem::TooDeep
    );
}

#[test]
fn an_added_server_has_the_weight_of_the_last() {
    for text in
        [&SITE.replace(":80", ":80 weight=5"), "backend web\n  balance roundrobin\n  server a a:80 check weight 5"]
    {
        let weights = used(&imported(&[("lb", text)]).with_nodes(3).unwrap(), "weight");
        assert_eq!(weights.matches('5').count(), 3, "{weights}");
    }
}

#[test]
fn includes_side_by_side_are_not_nested() {
    let parts: Vec<_> =
        (0..40).map(|n| (format!("p{n}.yaml"), format!("services:\n  s{n}:\n    image: app"))).collect();
    let names: Vec<&str> = parts.iter().map(|(name, _)| name.as_str()).collect();
    let compose = format!("include: {names:?}\nservices:\n  kv: {{image: etcd, scale: 5}}");
    let texts =
        parts.iter().map(|(name, text)| (name.as_str(), text.as_str())).chain([("compose.yaml", compose.as_str())]);
    assert_eq!(in_folder(&texts.collect::<Vec<_>>()).nodes.count, 5);
}

#[test]
fn a_compose_file_in_json_gives_the_same_as_in_yaml() {
    let yaml = imported(&[(
        "a",
        "services:\n  kv:\n    image: etcd\n    command: etcd --election-timeout=2500\n    scale: 5",
    )]);
    let deploy = serde_json::json!({ "replicas": 5, "placement": {} });
    let command = ["etcd", "--election-timeout=2500"];
    let service = serde_json::json!({ "image": "etcd", "command": command, "entrypoint": null, "deploy": deploy });
    let json = serde_json::json!({ "services": { "kv": service } });
    for text in [json.to_string(), format!("{json:#}")] {
        for import in [imported(&[("-", &text)]), in_folder(&[("stack.json", &text)])] {
            assert_eq!((&import.scenario, defects(&import)), (&yaml.scenario, defects(&yaml)), "{text}");
        }
    }
}
