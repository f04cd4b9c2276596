//! Generates and checks `docs/guarantees.md`. Each "no" is a property over random fault schedules. Each "yes" is a seed
//! that must keep showing the failure.
//!
//! `HALAB_UPDATE=1 cargo test --test protocols guarantees:: -- --include-ignored` searches for the missing seeds, and
//! rewrites the seeds and the document. `HALAB_TIMES=40` searches 40 times as long, and `HALAB_CELLS=Majority/` selects
//! cells by name.

use std::collections::BTreeMap;
use std::fmt::Write;

use ha_lab_engine::scenario::Scenario;
use ha_lab_test_support::is_updating;
use ha_lab_test_support::sampling::{on_all_cores, sample_or, times};

use super::schedules::{
    AIMED, Cell, Decider, EVERYTHING, Fence, Record, Route, Writes, observe, report, with_random_faults,
};

const SEEDS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/golden/guarantees.json");
const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/guarantees.md");

/// The questions asked about every architecture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Question {
    /// Can acknowledged writes be lost?
    Lost,
    /// Can two nodes acknowledge conflicting writes at overlapping times?
    Overlap,
}

/// Why a failure is impossible.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Because {
    /// Quorums intersect: acknowledging standbys + logs read > standbys, and votes are binding.
    QuorumIntersection,
    /// Only members of the agreed in-sync set are promoted.
    Members,
    /// A conflict requires a lost write.
    NothingLost,
    /// There is one lease at a time, and the reply is sent in the instant of the lease check.
    Lease,
    /// There is one lease at a time, and the proxy rejects late replies by their epoch.
    LeaseAndProxy,
    /// The old master is confirmed to be powered off before the new one starts.
    Power,
    /// The shared storage is reserved for the new master before it reads the log.
    Reserved,
}

/// Returns why the failure is impossible in this architecture, or `None` if it isn't.
fn never(cell: Cell, question: Question) -> Option<Because> {
    let Cell { writes, decider, fence, route } = cell;
    let agreed = matches!(writes, Writes::SyncStrict | Writes::SyncDegrade);
    let nothing_lost = match decider {
        _ if writes == Writes::Shared => fence.epochs().then_some(Because::Reserved),
        Decider::Majority if fence.epochs() && writes == Writes::SemiSync => Some(Because::QuorumIntersection),
        Decider::Majority | Decider::Operator if fence.epochs() && agreed => Some(Because::Members),
        _ => None,
    };
    match question {
        Question::Lost => nothing_lost,
        Question::Overlap if nothing_lost.is_some() => Some(Because::NothingLost),
        Question::Overlap if fence.stonith() && decider != Decider::Alone => Some(Because::Power),
        Question::Overlap if fence.lease() => {
            // A master that waits for standbys or its disk replies in an instantaneous step. A master that replies from
            // memory checks its lease, writes and replies in one step that takes time.
            let answers_late = writes == Writes::Async;
            match (answers_late, fence, route) {
                (false, _, _) => Some(Because::Lease),
                (true, Fence::LeaseEpochs, Route::Proxy) => Some(Because::LeaseAndProxy),
                _ => None,
            }
        }
        Question::Overlap => None,
    }
}

fn happened(record: &Record, question: Question) -> bool {
    match question {
        Question::Lost => !record.lost().is_empty(),
        Question::Overlap => !record.conflicts().is_empty(),
    }
}

/// Stricter than [`happened`]: a write counts as lost if any later master started without it, even one that didn't
/// last.
fn violates(scenario: &Scenario, question: Question) -> bool {
    let record = observe(scenario);
    match question {
        Question::Lost => !record.ever_missing().is_empty(),
        Question::Overlap => !record.conflicts().is_empty(),
    }
}

fn key(cell: Cell) -> String {
    let Cell { writes, decider, fence, route } = cell;
    format!("{decider:?}/{writes:?}/{fence:?}/{route:?}")
}

type Seeds = BTreeMap<String, BTreeMap<String, u64>>;

fn known_seeds() -> Seeds {
    let text = std::fs::read_to_string(SEEDS).unwrap_or_else(|_| "{}".to_owned());
    serde_json::from_str(&text).expect("a map of cells to questions to seeds")
}

/// Whether `HALAB_CELLS` selects this cell.
fn is_wanted(cell: Cell) -> bool {
    std::env::var("HALAB_CELLS").map_or(true, |part| key(cell).contains(&part))
}

const QUESTIONS: [Question; 2] = [Question::Lost, Question::Overlap];

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_no_holds() {
    on_all_cores(Cell::all().into_iter().enumerate().filter(|(_, cell)| is_wanted(*cell)), |(number, cell)| {
        for question in QUESTIONS {
            let Some(because) = never(cell, question) else { continue };
            for ordinal in 0..times(sample_or(3, 25)) {
                let scenario = with_random_faults(cell, 1_000_000 + ordinal * 1_000 + number as u64, EVERYTHING);
                if violates(&scenario, question) {
                    let label = format!("{}: {question:?} was to be impossible ({because:?})", key(cell));
                    report(&label, &scenario, &|scenario| violates(scenario, question));
                }
            }
        }
    });
}

#[test]
#[ignore = "slow; ./dev ci runs it"]
fn every_yes_reproduces_and_the_document_is_up_to_date() {
    let mut seeds = known_seeds();
    let cells = Cell::all();
    seeds.retain(|name, _| cells.iter().any(|cell| key(*cell) == *name));
    let mut stale = Vec::new();
    for (number, cell) in cells.iter().enumerate() {
        let found = seeds.entry(key(*cell)).or_default();
        let open = |question: Question, found: &BTreeMap<String, u64>| -> bool {
            let known = found.get(&format!("{question:?}"));
            never(*cell, question).is_none()
                && !known
                    .is_some_and(|seed| happened(&observe(&with_random_faults(*cell, *seed, EVERYTHING)), question))
        };
        let missing: Vec<Question> = QUESTIONS.into_iter().filter(|question| open(*question, found)).collect();
        let known: Vec<Question> =
            missing.iter().copied().filter(|question| found.contains_key(&format!("{question:?}"))).collect();
        stale.extend(known.iter().map(|question| format!("{} {question:?}", key(*cell))));
        found.retain(|name, _| {
            QUESTIONS.iter().any(|q| format!("{q:?}") == *name && never(*cell, *q).is_none() && !missing.contains(q))
        });
        if is_updating() && is_wanted(*cell) && !missing.is_empty() {
            search(*cell, number as u64, &missing, found);
            eprintln!("{} {found:?}", key(*cell));
        }
    }
    seeds.retain(|_, found| !found.is_empty());
    let document = document(&seeds);
    if is_updating() {
        std::fs::write(SEEDS, serde_json::to_string_pretty(&seeds).expect("plain data") + "\n").expect("writable");
        std::fs::write(DOCUMENT, document).expect("writable");
        return;
    }
    let hint = "HALAB_UPDATE=1 cargo test --test protocols guarantees:: -- --include-ignored brings it up to date";
    assert!(stale.is_empty(), "these seeds don't show their failure: {stale:?}; {hint}");
    assert!(
        std::fs::read_to_string(DOCUMENT).unwrap_or_default() == document,
        "docs/guarantees.md is out of date; {hint}"
    );
}

/// Searches for a seed that shows each of the failures.
fn search(cell: Cell, number: u64, questions: &[Question], found: &mut BTreeMap<String, u64>) {
    let random_seeds = (0..times(300)).map(|ordinal| ordinal * 1_000 + number);
    let aimed_seeds = (0..if cell.fence.lease() { 1_000 } else { 0 }).map(|ordinal| AIMED + ordinal);
    for seed in random_seeds.chain(aimed_seeds) {
        let record = observe(&with_random_faults(cell, seed, EVERYTHING));
        for question in questions {
            let name = format!("{question:?}");
            if !found.contains_key(&name) && happened(&record, *question) {
                found.insert(name, seed);
            }
        }
        if questions.iter().all(|question| found.contains_key(&format!("{question:?}"))) {
            return;
        }
    }
}

const HEAD: &str = "\
# What can go wrong in which architecture

<!-- Generated; do not edit. HALAB_UPDATE=1 cargo test --test protocols guarantees:: -- --include-ignored -->

The tables answer two questions for every combination of replication, decision, fencing and router:

- **Can acknowledged writes be lost?** A client was told that its write succeeded, but the log of a later master \
lacks it.
- **Can two nodes acknowledge conflicting writes at overlapping times?** A superseded master acknowledges a write \
after its successor has acknowledged others, and the successor lacks it. A late reply to a write that the successor \
has is not a conflict.

An independent checker answers both from the clients' results and the logs. It doesn't use the metrics that the page \
shows.

- **no** is a tested property. No random schedule has violated it, with machine and process crashes, power losses, \
freezes, links cut in one or both directions, partitions, lost and delayed messages, full and slow disks, and clock \
drift. The letter refers to the reason, below the tables.
- **yes** comes with the seed of a schedule in which it happens. The tests replay that schedule.
- *unseen* makes no claim: nothing rules it out, but the search hasn't found it.

Every **no** assumes that no disk is wiped, no backup is restored, no node is promoted by hand against the rules, \
and clocks drift by no more than the lease's bound. Except with asynchronous replication, it also assumes that a \
node confirms a write only after syncing it (`durability: synced`). With `received`, two simultaneous machine \
crashes can lose the write.

";

const REASONS: &str = "\
## Reasons

- **a** The quorums intersect: *acknowledging standbys + standby logs read at promotion > number of standbys*. Every \
majority that elects a master therefore includes a node that has the write. A node doesn't vote for a log that is \
behind its own, and after voting it rejects the old master. That last rule needs epochs: without them, a standby \
keeps confirming writes to a master that it has helped to replace.
- **b** Before a master acknowledges without a standby, it records the smaller in-sync set with the voters or the \
operator, and only members of that set are promoted. `degrade` therefore costs availability instead of writes: a \
master that is alone in its set can't be replaced. If standbys decide alone, there is no agreed set.
- **c** A conflict requires a lost write.
- **d** A voter grants one lease at a time, and a new master doesn't reply before it holds one. A master that waits \
for its standbys or its disk checks its lease in the instant in which it replies.
- **e** As d, but a master that replies from memory checks its lease, applies the write and then replies. If it is \
frozen in between, the reply leaves after the lease has expired. The proxy knows the newer epoch and drops that \
reply. Nothing stops it if clients reach the master directly.
- **f** A new master starts only after every node that may still be master is confirmed to be powered off.
- **g** The new master reserves the shared storage for its epoch, durably, before it reads the log. The storage then \
rejects the old master, so the log that was read is complete, however the new master was chosen. Without epochs, the \
storage accepts any write, and a late one overwrites the new master's log.

With replicated data, a standby that decides alone rules out nothing, because every isolated standby can promote \
itself.
";

fn document(seeds: &Seeds) -> String {
    let mut text = HEAD.to_owned();
    for decider in Decider::ALL {
        let (title, note) = match decider {
            Decider::Alone => ("A standby decides alone", "Three data nodes; five where four standbys are named."),
            Decider::Majority => {
                ("A majority of the voters decides", "Three data nodes; five where four standbys are named.")
            }
            Decider::Operator => {
                ("An operator decides", "The operator picks the most advanced of the standbys that report the failure.")
            }
        };
        let _ = write!(text, "## {title}\n\n{note}\n\n");
        text.push_str("| replication | fencing | lost: direct | lost: proxy | overlap: direct | overlap: proxy |\n");
        text.push_str("| --- | --- | --- | --- | --- | --- |\n");
        for writes in Writes::ALL {
            for fence in Fence::ALL.into_iter().filter(|fence| decider == Decider::Majority || !fence.lease()) {
                let _ = write!(text, "| {} | {} |", replication(writes), fencing(fence));
                for question in QUESTIONS {
                    for route in Route::ALL {
                        let _ = write!(text, " {} |", answer(seeds, Cell { writes, decider, fence, route }, question));
                    }
                }
                text.push('\n');
            }
        }
        text.push('\n');
    }
    text.push_str(REASONS);
    text
}

fn answer(seeds: &Seeds, cell: Cell, question: Question) -> String {
    match (never(cell, question), seeds.get(&key(cell)).and_then(|found| found.get(&format!("{question:?}")))) {
        (Some(because), _) => format!("**no** {}", letter(because)),
        (None, Some(seed)) => format!("yes, {seed}"),
        (None, None) => "*unseen*".to_owned(),
    }
}

fn letter(because: Because) -> char {
    match because {
        Because::QuorumIntersection => 'a',
        Because::Members => 'b',
        Because::NothingLost => 'c',
        Because::Lease => 'd',
        Because::LeaseAndProxy => 'e',
        Because::Power => 'f',
        Because::Reserved => 'g',
    }
}

fn replication(writes: Writes) -> &'static str {
    match writes {
        Writes::Async => "asynchronous, from memory",
        Writes::SemiSync => "semi-synchronous, 1 of 2 standbys",
        Writes::TooFew => "semi-synchronous, 1 of 4 standbys",
        Writes::SemiSyncDegrade => "semi-synchronous, 1 of 2, degrades",
        Writes::SyncStrict => "synchronous, strict",
        Writes::SyncDegrade => "synchronous, degrades",
        Writes::Shared => "shared storage",
    }
}

fn fencing(fence: Fence) -> &'static str {
    match fence {
        Fence::Nothing => "none",
        Fence::Epochs => "epochs",
        Fence::Lease => "lease",
        Fence::LeaseEpochs => "lease and epochs",
        Fence::Stonith => "STONITH",
        Fence::StonithEpochs => "STONITH and epochs",
    }
}
