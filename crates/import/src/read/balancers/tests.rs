//! Tests of the readers of keepalived, HAProxy and nginx.

use super::{BalancerNote, READERS};
use crate::inventory::Inventory;
use crate::part::Part;
use crate::read::Context;
use crate::report::Note;
use crate::{File, ImportError, Options, Problem, recognize};

fn try_read(texts: &[&str]) -> Result<Vec<Part>, ImportError> {
    let files: Vec<_> = texts.iter().enumerate().map(|(at, text)| File::new(at.to_string(), *text)).collect();
    let inventory = Inventory::of(&files, &[])?;
    let product = recognize(texts[0]).expect("the file is recognized");
    let reader = READERS.iter().find(|reader| reader.product == product.name).unwrap();
    (reader.read)(
        &inventory.sources.iter().collect::<Vec<_>>(),
        &Context { options: &Options::default(), inventory: &inventory, earlier: &[] },
    )
}

fn read(texts: &[&str]) -> Part {
    try_read(texts).unwrap().remove(0)
}

fn value<'a>(part: &'a Part, name: &str) -> (&'a str, usize) {
    let given = part.get(name).unwrap_or_else(|| panic!("{name} is set"));
    (given.value.text().unwrap(), given.place.line)
}

fn has_note(part: &Part, is_wanted: impl Fn(&BalancerNote) -> bool) -> bool {
    part.notes.iter().any(|note| matches!(note, Note::Balancer(note) if is_wanted(note)))
}

#[test]
fn keepalived_nodes_are_ordered_by_priority() {
    let node = |name: &str, state: &str, priority: u8| {
        format!(
            "! 注释\nglobal_defs {{ router_id {name} }}\nvrrp_script up\n{{\nscript \"pidof haproxy\"\nweight -5\n}}\n\
             vrrp_instance VI {{\nstate {state}\nnopreempt\nvirtual_router_id 7\npriority {priority}\ntrack_script {{ up weight -30 }}\n}}"
        )
    };
    let part = read(&[&node("b", "BACKUP", 90), &node("a", "MASTER", 110)]);
    assert_eq!(part.nodes.names, [Some("a".into()), Some("b".into())]);
    assert_eq!(
        [value(&part, "priority"), value(&part, "weight"), value(&part, "nopreempt")],
        [("110 90", 12), ("-30", 13), ("[false, true]", 10)]
    );
    assert_eq!(part.serves.unwrap().name, "haproxy");
    assert!(has_note(&part, |note| matches!(note, BalancerNote::NopreemptIgnored { state, .. } if state.line == 9)));
}

#[test]
fn keepalived_adjusts_settings_to_the_version_and_to_strict_mode() {
    let read = |globals: &str, lines: &str| {
        read(&[&format!("global_defs {{\n{globals}\n}}\nvrrp_instance VI {{\n{lines}\n}}")])
    };
    let adjustments = |part: &Part| part.notes.iter().filter(|note| matches!(note, Note::Adjusted { .. })).count();
    for (globals, lines, expected) in [
        ("", "advert_int 0.2", ("1.000000s", 1)),
        ("", "advert_int 1.5", ("2.000000s", 1)),
        ("vrrp_version 3", "advert_int 0.2", ("0.2", 0)),
        ("", "advert_int 0.2\nvirtual_ipaddress {\n2001:db8::1\n}", ("0.2", 0)),
    ] {
        let part = read(globals, lines);
        assert_eq!((value(&part, "advert_int").0, adjustments(&part)), expected, "{globals} {lines}");
    }
    let lines = "state MASTER\npriority 100\nnopreempt\ndown_timer_adverts 5\nhigher_prio_send_advert";
    let values = |part: &Part| {
        ["nopreempt", "down_timer_adverts", "vrrp_higher_prio_send_advert"].map(|name| value(part, name).0.to_owned())
    };
    assert_eq!(values(&read("vrrp_strict", lines)), ["true", "3", "false"]);
    assert_eq!(values(&read("vrrp_strict", &format!("{lines}\nstrict_mode off"))), ["false", "5", "true"]);
}

#[test]
fn one_keepalived_file_can_describe_several_hosts() {
    let part = read(&["$LOW=80\nvrrp_instance VI {\n@one priority 120\n@^one priority $LOW\n}"]);
    assert_eq!([value(&part, "priority").0, value(&part, "track_script").0], ["120 80", "false"]);
}

#[test]
fn haproxy_has_a_web_part_and_a_database_part() {
    let text = "defaults base\n srvtimeout 2m\n default-server check fall 5\ndefaults\n retries 1\nlisten stats\n bind :7000\n\
                listen ro\n option httpchk GET /replica\n server p1 h:5432 check\n\
                listen rw\n option httpchk GET /primary\n server-template p 3 h:5432 check inter 3s\n\
                backend web from base\n server spare h:80 backup\n server w1 h:80\n server w2 h:80 disabled\n\
                .if 0\n retries 6\n.else\n retries 2\n.endif";
    let parts = try_read(&[text]).unwrap();
    let [web, database] = &parts[..] else { panic!("two parts") };
    assert_eq!(web.others.names, [Some("w1".into()), Some("spare".into())]);
    assert_eq!(
        [value(web, "timeout server"), value(web, "fall"), value(web, "retries")],
        [("120.000000s", 2), ("5", 3), ("2", 21)]
    );
    assert_eq!((database.serves.unwrap().name.as_str(), database.others.names.len()), ("patroni", 3));
    assert!(database.get("fall").is_none());
}

#[test]
fn haproxy_reports_what_it_approximates() {
    let part = read(&[
        "backend b\n balance source\n timeout server 30d\n{% for h in hosts %}\n server {{ h }} {{ h }}:80\n{% endfor %}",
    ]);
    assert_eq!(part.others.counted, None);
    assert!(has_note(&part, |note| matches!(note, BalancerNote::NoChecks(_))));
    for setting in ["balance", "timeout server"] {
        assert!(
            has_note(&part, |note| matches!(note, BalancerNote::Nearest(name, ..) if *name == setting)),
            "{setting}"
        );
    }
}

#[test]
fn nginx_inherits_across_files() {
    let main = "http {\nproxy_connect_timeout 2;\nproxy_read_timeout 9;\nupstream idle { server a; }\n\
                upstream app {\nserver a weight=3 max_fails=2;\nserver b;\nserver c down;\n}\n}";
    let site = "server {\nlocation / {\ncontent_by_lua_block { x = \"}\" -- }\n}\nproxy_pass http://app/;\nproxy_read_timeout 1m30s;\n}\n}";
    let part = read(&[main, site]);
    assert_eq!(
        [value(&part, "proxy_connect_timeout"), value(&part, "proxy_read_timeout")],
        [("2.000000s", 2), ("90.000000s", 6)]
    );
    assert_eq!((value(&part, "weight").0, part.others.names.len()), ("3 1", 2));
    assert!(has_note(&part, |note| matches!(note, BalancerNote::ServersDiffer("max_fails", _))));
}

#[test]
fn malformed_files_are_refused() {
    let deep = format!("upstream a {{ server b; }}{}", "x {".repeat(100));
    for (text, problem) in [
        ("upstream a {\nserver b\nserver c;\n}", Problem::MissingSemicolon),
        ("upstream a { server b;", Problem::UnclosedBlock),
        ("vrrp_instance a {\n}\n}", Problem::UnopenedBlock),
        (&deep, Problem::TooDeep),
    ] {
        assert_eq!(try_read(&[text]).unwrap_err().problem, problem);
    }
}

#[test]
fn scenarios_are_not_configuration_files() {
    for text in ["version: 1\nabout: |\n  backend web\n  server a b\n", "{\"about\": \"x; upstream a { server b; }\"}"]
    {
        assert_eq!(recognize(text), None);
    }
}

#[test]
fn the_tables_accept_every_recorded_value() {
    for text in [
        "backend b\n balance first\n timeout server 0\n retries 20\n server a h:80 maxconn 9000",
        "upstream u { ip_hash; server a fail_timeout=0; }\nserver { location / { proxy_pass http://u; proxy_read_timeout 7d; } }",
        "vrrp_instance v {\n priority 255\n advert_int 0.5\n}",
    ] {
        let part = read(&[text]);
        let table = part.product.in_service().unwrap();
        let document = table.install(&serde_json::json!({ "version": 1, "service": {} }));
        let settings: Vec<_> = part.given.iter().map(|given| (given.name, given.value.text().unwrap())).collect();
        assert_eq!(table.apply(&document, &settings).err(), None);
    }
}
