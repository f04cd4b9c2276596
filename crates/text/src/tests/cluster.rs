//! Checks that each tier of a cluster uses its own terms, and that messages about a shard name it.

use ha_lab_engine::scenario::parse;

use super::*;
use crate::families::cluster::cards as cluster;
use crate::families::cluster::cards::MajorityDecides;

/// Returns a cluster's layout and names.
fn cluster_of(manager: &str) -> (Layout, Names) {
    let system = format!(r#"{{ "cluster": {{ "manager": {manager}, "data": {{ "workers": {{}} }} }} }}"#);
    let config = parse(&format!(r#"{{ "version": 1, "system": {system} }}"#)).unwrap().config(1);
    (config.layout.clone(), Names::of(&config))
}

const MANAGERS: [&str; 2] = [r#"{ "etcd": {} }"#, r#"{ "zookeeper": {} }"#];

#[test]
fn log_messages_of_every_tier_are_well_formed() {
    for manager in MANAGERS {
        let (layout, names) = cluster_of(manager);
        for machine in [layout.data[0], layout.members[1], layout.balancers[0]] {
            for note in notes().into_iter().chain([Note::Decided { epoch: 3, votes: 0, needed: 0, logs_read: 0 }]) {
                let logged = Event::Note { machine, lane: 1, note };
                check_sentence(&format!("{logged:?}"), |lang| event(lang, &logged, &names));
            }
        }
        for (from, to) in [(0, 1), (1, 0)].map(|(a, b)| (layout.data[a], layout.data[b])) {
            let brief = Brief { kind: Kind::Append, is_probe: false, epoch: 3, number: 4, encoded_detail: 1, lane: 1 };
            let logged = Event::Arrived { id: 1, from, to, brief };
            check_sentence("replication", |lang| event(lang, &logged, &names));
        }
    }
}

#[test]
fn log_messages_name_their_shard() {
    let (layout, names) = cluster_of(MANAGERS[0]);
    let rendered = |machine, note| {
        let logged = Event::Note { machine, lane: 1, note };
        Lang::ALL.map(|lang| event(lang, &logged, &names))
    };
    let (worker, balancer, member) = (layout.data[1], layout.balancers[0], layout.members[1]);
    assert_eq!(
        rendered(worker, Note::Decided { epoch: 5, votes: 0, needed: 0, logs_read: 0 }),
        [
            "Shard 2: the manager has made B the owner, with fencing token 5.",
            "分片 2：集群管理器指定 B 为归属节点，隔离令牌 5。"
        ]
    );
    assert_eq!(
        rendered(balancer, Note::Routed { to: worker, epoch: 5 })[0],
        "Shard 2: L1 now sends writes to B, epoch 5."
    );
    // The manager's members use Raft's terms, and name no shard.
    assert_eq!(
        rendered(member, Note::Follows { master: layout.members[0], epoch: 3 })[0],
        "M2 follows the leader M1 in term 3."
    );
}

#[test]
fn card_texts_are_in_both_languages() {
    let (layout, names) = cluster_of(MANAGERS[1]);
    let tier_names = names.spoken_by(layout.members[0]);
    for lang in Lang::ALL {
        let mut texts = vec![
            cluster::shard(lang, 0),
            cluster::shards(lang, &[0, 2]),
            cluster::member_numbers(lang, (3, 40, 41), &tier_names),
            cluster::cut(lang, 3, 2),
        ];
        for (owned, held) in [(&[][..], &[][..]), (&[], &[1]), (&[0], &[1]), (&[0, 2], &[])] {
            texts.push(cluster::owns(lang, owned, held));
        }
        for (left, claimed, held) in [(Some(2_000_000), true, 1), (None, true, 1), (None, false, 1), (None, false, 0)] {
            texts.push(cluster::manager_waits(lang, left, claimed, held));
        }
        for decisions in [MajorityDecides::Everything, MajorityDecides::Owners, MajorityDecides::Promotions] {
            texts.push(cluster::no_majority(lang, decisions, 1, 2));
        }
        for (members, losses, even) in [(1, 0, false), (2, 0, true), (3, 1, false), (4, 1, true)] {
            check_sentence("survives", |lang| cluster::survives(lang, members, losses, even));
        }
        for text in texts {
            assert_eq!(typography_error(lang, &text), None, "{text}");
        }
    }
}

#[test]
fn a_full_database_of_the_manager_is_not_a_full_disk() {
    let fault = Fault::Command(MachineId::from_index(0), Command::NoSpace(true));
    assert_eq!(crate::fault_mark(Lang::En, Origin::Hand, &fault, "M1"), "M1: over quota");
}
