//! Chooses the groups of rows that fit into a figure.

use std::cmp::Reverse;

use ha_lab_sim::MachineId;
use ha_lab_systems::ha::message::RequestId;
use ha_lab_systems::measure::Operation;
use ha_lab_systems::sort;

use super::arrange::Arranger;
use super::{Options, Row, Sequence, Step, Subject, SubjectKind, limits};
use crate::player::Player;

/// How much a group of rows explains. Earlier ranks are taken first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The subject itself, which is always drawn.
    Subject,
    /// The timeout or expiry that has detected a fault.
    Detection,
    /// What has decided the subject directly.
    Cause,
    /// The requests and answers that made a quorum.
    Quorum,
    /// The last message before a timeout, and how the router learns of a promotion.
    Context,
    /// A pre-vote, and copies that nothing waited for.
    Detail,
    /// The elections that failed before the last one. If they don't fit, one row says so.
    FailedRounds,
    /// Messages that decided nothing.
    Extra,
    /// A detail of a failover that isn't the subject. It is drawn only in an unfolded figure.
    Folded,
}

/// Rows that are drawn together or not at all.
#[derive(Clone, Debug)]
pub(super) struct Group {
    pub rank: Rank,
    pub steps: Vec<Step>,
    /// The operation without which it isn't drawn.
    pub request: Option<RequestId>,
    /// The event number of the promotion into which it folds.
    pub promotion: Option<u64>,
}

impl Group {
    pub fn new(rank: Rank, steps: Vec<Step>) -> Self {
        Self { rank, steps, request: None, promotion: None }
    }
}

/// All that a figure could show.
#[derive(Default)]
pub(super) struct Candidates {
    pub groups: Vec<Group>,
    /// The operations that are always drawn.
    pub requests: Vec<RequestId>,
    /// The other operations, latest first.
    pub earlier: Vec<RequestId>,
    /// The machines whose lanes can't be hidden.
    pub ends: Vec<MachineId>,
}

struct Chooser<'a> {
    arranger: Arranger<'a>,
    groups: &'a [Group],
    chosen: Vec<usize>,
    max_rows: usize,
    max_lanes: usize,
}

impl Chooser<'_> {
    fn arrange(&self, chosen: &[usize]) -> (Vec<Vec<MachineId>>, Vec<Row>) {
        self.arranger.arrange(chosen.iter().flat_map(|index| &self.groups[*index].steps).cloned().collect())
    }

    /// Returns the groups that aren't chosen yet and pass a test, by rank and then latest first.
    fn open(&self, is_wanted: &dyn Fn(&Group) -> bool) -> Vec<usize> {
        let mut open: Vec<usize> = (0..self.groups.len())
            .filter(|index| !self.chosen.contains(index) && is_wanted(&self.groups[*index]))
            .collect();
        let last = |group: &Group| group.steps.iter().map(Step::stamp).max();
        sort::by_key(&mut open, |index| (self.groups[*index].rank, Reverse(last(&self.groups[*index]))));
        open
    }

    /// Adds groups if they all fit, and returns whether they did.
    fn try_add(&mut self, groups: &[usize]) -> bool {
        let (before, with) = (self.arrange(&self.chosen), [&self.chosen, groups].concat());
        let (lanes, rows) = self.arrange(&with);
        let fits = rows.len() <= self.max_rows.max(before.1.len()) && lanes.len() <= self.max_lanes.max(before.0.len());
        if fits {
            self.chosen = with;
        }
        fits
    }

    fn add_each(&mut self, requests: &[RequestId], up_to: Rank) {
        for index in self.open(&|group| group.rank <= up_to && group.request.is_none_or(|id| requests.contains(&id))) {
            self.try_add(&[index]);
        }
    }
}

/// Returns the sequence with the groups that fit. If the subject alone has too many lanes, the outermost relays are hidden.
pub(super) fn choose(player: &Player, subject: Subject, candidates: &Candidates, options: &Options) -> Sequence {
    let mut options = options.clone();
    loop {
        let sequence = choose_rows(player, subject, candidates, &options);
        let may_hide = |machine: &MachineId| {
            [&candidates.ends, &options.kept, &options.hide].iter().all(|list| !list.contains(machine))
        };
        let is_crowded = options.lanes.is_empty() && sequence.lanes.len() > max_lanes(&options) + limits::SPARE_LANES;
        match sequence.lanes.iter().find(|lane| is_crowded && lane.iter().all(may_hide)) {
            Some(lane) => options.hide.extend(lane),
            None => return sequence,
        }
    }
}

fn max_lanes(options: &Options) -> usize {
    let usual = if options.rows > limits::ROWS { limits::MAX_LANES } else { limits::LANES };
    options.lanes.len().max(usual) + options.kept.len()
}

fn choose_rows(player: &Player, subject: Subject, candidates: &Candidates, options: &Options) -> Sequence {
    let is_large = options.rows > limits::ROWS;
    let mut chooser = Chooser {
        arranger: Arranger::new(player, &subject, &candidates.ends, options),
        groups: &candidates.groups,
        chosen: Vec::new(),
        max_rows: options.rows.min(limits::MAX_ROWS),
        max_lanes: max_lanes(options),
    };
    let mut requests = candidates.requests.clone();
    let is_drawn = |group: &Group, requests: &[RequestId]| group.request.is_none_or(|id| requests.contains(&id));
    chooser.chosen = chooser.open(&|group| group.rank == Rank::Subject && is_drawn(group, &requests));
    chooser.max_rows += limits::SPARE_ROWS;
    chooser.add_each(&requests, Rank::Cause);
    chooser.max_rows -= limits::SPARE_ROWS;
    for request in &candidates.earlier {
        // Skipping an operation and drawing an earlier one would hide what happened in between.
        if !chooser.try_add(&chooser.open(&|group| group.rank <= Rank::Cause && group.request == Some(*request))) {
            break;
        }
        requests.push(*request);
    }
    chooser.add_each(&requests, if is_large { Rank::Folded } else { Rank::Extra });

    let (lanes, mut rows) = chooser.arrange(&chooser.chosen);
    let left_out = chooser.open(&|group| group.rank != Rank::Extra && is_drawn(group, &requests));
    let added_by = |is_wanted: &dyn Fn(&Group) -> bool| {
        let groups: Vec<usize> =
            left_out.iter().copied().filter(|index| is_wanted(&candidates.groups[*index])).collect();
        let size = |groups: &[usize]| chooser.arrange(&[&chooser.chosen, groups].concat()).1.len();
        if groups.is_empty() { 0 } else { size(&groups).saturating_sub(size(&[])) }
    };
    for row in &mut rows {
        row.folded = added_by(&|group| group.promotion == Some(row.step.stamp().order));
    }
    let failed = left_out.iter().map(|index| &candidates.groups[*index]).find(|group| group.rank == Rank::FailedRounds);
    let start = failed.and_then(|group| group.steps.iter().map(Step::stamp).filter(|it| it.at >= options.from).min());
    if let (Some(start), folded @ 1..) = (start, added_by(&|group| group.rank == Rank::FailedRounds)) {
        let index = rows.iter().position(|row| row.step.stamp() > start).unwrap_or(rows.len());
        rows.insert(index, Row { step: Step::Fold(start), times: 1, folded, states: Vec::new() });
    }
    let rows = chooser.arranger.finish(&lanes, rows, chooser.max_rows);
    let is_omitted = |it: &&Operation| {
        it.at >= options.from
            && subject.kind() != SubjectKind::Failover
            && requests.iter().all(|id| id.own() != Some(it.request))
    };
    let omitted_operations = player.metrics_recorder().operations().iter().filter(is_omitted).count();
    Sequence { subject, lanes, rows, omitted_operations }
}
