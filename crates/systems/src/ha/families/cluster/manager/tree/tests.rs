//! Tests of operations on one tree, and of how many watchers a deletion wakes.

use ha_lab_sim::MachineId;

use super::{Change, Error, Event, Mode, Op, Path, ReadKind, Session, Tree, Watches};
use crate::ha::entry::Pos;

const A: Session = (0, 1);
const B: Session = (1, 1);

fn at(index: u32) -> Pos {
    Pos { epoch: 1, index }
}

fn create(path: Path, mode: Mode) -> Op {
    Op::Create { path, mode, data: 0 }
}

/// Returns a tree with `/election` and one candidate for each of `count` sessions.
fn candidates(count: u8) -> (Tree, Vec<Path>) {
    let mut tree = Tree::default();
    tree.apply(at(1), A, create(Path::ELECTION, Mode::Persistent)).unwrap();
    let paths = (0..count).map(|worker| {
        let op = create(Path::CANDIDATE, Mode::EphemeralSequential);
        tree.apply(at(2 + u32::from(worker)), (worker, 1), op).unwrap()
    });
    let paths = paths.collect();
    (tree, paths)
}

#[test]
fn create_needs_a_parent_and_an_unused_path() {
    let mut tree = Tree::default();
    assert_eq!(tree.apply(at(1), A, create(Path::CANDIDATE, Mode::Persistent)), Err(Error::NoNode));
    assert_eq!(tree.apply(at(2), A, create(Path::ELECTION, Mode::Persistent)), Ok(Path::ELECTION));
    assert_eq!(tree.apply(at(3), B, create(Path::ELECTION, Mode::Persistent)), Err(Error::NodeExists));
    assert_eq!(tree.apply(at(4), B, create(Path::ROOT, Mode::Persistent)), Err(Error::NodeExists));
    assert_eq!(tree.apply(at(5), A, create(Path::CANDIDATE, Mode::Persistent)), Ok(Path::CANDIDATE));
    let delete = Op::Delete { path: Path::ELECTION, version: None };
    assert_eq!(tree.apply(at(6), A, delete), Err(Error::NotEmpty), "a node with children cannot be deleted");
    tree.apply(at(7), A, Op::Delete { path: Path::CANDIDATE, version: None }).unwrap();
    tree.apply(at(8), A, delete).unwrap();
    assert_eq!(tree, Tree { nodes: [(Path::ROOT, super::Znode { ever: 1, ..Default::default() })].into() });
}

#[test]
fn a_conditional_write_fails_on_a_version_mismatch() {
    let mut tree = Tree::default();
    tree.apply(at(1), A, create(Path::ELECTION, Mode::Persistent)).unwrap();
    let set = |data, version| Op::Set { path: Path::ELECTION, data, version };
    tree.apply(at(2), A, set(7, Some(0))).unwrap();
    assert_eq!(tree.apply(at(3), B, set(8, Some(0))), Err(Error::BadVersion), "B had seen version 0");
    tree.apply(at(4), B, set(9, None)).unwrap();
    let node = tree.get(Path::ELECTION).unwrap();
    assert_eq!((node.data, node.version, node.created, node.modified), (9, 2, at(1), at(4)));
    let delete = |version| Op::Delete { path: Path::ELECTION, version };
    assert_eq!(tree.apply(at(5), A, delete(Some(1))), Err(Error::BadVersion));
    tree.apply(at(6), A, delete(Some(2))).unwrap();
}

#[test]
fn sequence_numbers_are_unique_and_an_ephemeral_node_ends_with_its_session() {
    let (mut tree, nodes) = candidates(3);
    let numbers = |paths: &[Path]| paths.iter().map(|path| path.number().unwrap()).collect::<Vec<_>>();
    assert_eq!(numbers(&nodes), [0, 1, 2]);
    assert_eq!(tree.apply(at(9), A, create(nodes[2], Mode::Persistent)), Err(Error::NodeExists));
    let before = tree.clone();
    tree.close_sessions(|session| session != (2, 1));
    assert_eq!(tree.changes_since(&before), [(nodes[2], Change::Deleted)]);
    let again = tree.apply(at(10), (2, 9), create(Path::CANDIDATE, Mode::EphemeralSequential)).unwrap();
    assert_eq!(again.number(), Some(3), "the parent's counter is not reset");
    let parent = tree.get(Path::ELECTION).unwrap();
    // Four children were created and one was deleted.
    assert_eq!((parent.children, parent.child_version()), (3, 5));
    // A persistent node outlives its session.
    tree.close_sessions(|_| false);
    assert_eq!(tree.nodes().map(|(path, _)| path).collect::<Vec<_>>(), [Path::ELECTION]);
}

#[test]
fn an_ephemeral_node_has_no_children() {
    let mut tree = Tree::default();
    tree.apply(at(1), A, create(Path::ELECTION, Mode::Ephemeral)).unwrap();
    let child = create(Path::CANDIDATE, Mode::PersistentSequential);
    assert_eq!(tree.apply(at(2), A, child), Err(Error::NoChildrenForEphemerals));
}

#[test]
fn the_number_of_nodes_is_limited() {
    let (mut tree, _) = candidates(0);
    let create_another = || create(Path::CANDIDATE, Mode::PersistentSequential);
    let paths = (0..).map_while(|index| tree.apply(at(index), A, create_another()).ok()).count();
    assert_eq!(paths + 2, crate::ha::limits::ZNODES);
    assert_eq!(tree.apply(at(99), A, create_another()), Err(Error::Full));
}

#[test]
fn a_watch_fires_once() {
    let (mut tree, paths) = candidates(2);
    let mut watches = Watches::default();
    let client = MachineId::from_index(5);
    watches.set(client, paths[1], ReadKind::Exists);
    watches.set(client, Path::ELECTION, ReadKind::Exists);
    watches.set(client, Path::ELECTION, ReadKind::Children);
    let before = tree.clone();
    tree.apply(at(9), A, Op::Set { path: Path::ELECTION, data: 1, version: None }).unwrap();
    assert_eq!(watches.fire(&before, &tree), [(client, Path::ELECTION, Event::Changed)], "its children are the same");
    assert_eq!(watches.fire(&before, &tree), [], "the watch is removed once it has fired");
    let before = tree.clone();
    tree.close_sessions(|session| session == A);
    let fired = [(client, paths[1], Event::Deleted), (client, Path::ELECTION, Event::Children)];
    assert_eq!(watches.fire(&before, &tree), fired);
    assert_eq!((watches.on(paths[1]), watches.on(Path::ELECTION)), (0, 0));
}

/// The herd effect: a deletion wakes all workers that watch the parent, but only one if each watches its predecessor.
#[test]
fn a_deletion_wakes_only_the_next_candidate_or_all_of_them() {
    let (tree, paths) = candidates(8);
    for dead in 0..8_u8 {
        let mut after = tree.clone();
        after.close_sessions(|(worker, _)| worker != dead);
        let (mut herd, mut predecessors) = (Watches::default(), Watches::default());
        for worker in (0..8_u8).filter(|worker| *worker != dead) {
            let client = MachineId::from_index(worker.into());
            herd.set(client, Path::ELECTION, ReadKind::Children);
            if let Some(before) = worker.checked_sub(1) {
                predecessors.set(client, paths[usize::from(before)], ReadKind::Exists);
            }
        }
        assert_eq!(herd.fire(&tree, &after).len(), 7, "candidate {dead}");
        assert_eq!(
            predecessors.fire(&tree, &after).len(),
            usize::from(dead < 7),
            "candidate {dead}: the last one has no watcher"
        );
    }
}
