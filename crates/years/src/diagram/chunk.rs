//! Simulates one chunk of a diagram by combining the outages and recoveries of its independent system models.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use ha_lab_sim::Micros;

use super::{Diagram, DiagramTally};
use crate::distribution::ChunkRng;
use crate::engine::Chunk;
use crate::tally::{Cause, SimulatedOutage, Tally, YEAR_US};

/// The state of one block during a chunk.
struct BlockState {
    parent: usize,
    needed: usize,
    /// The number of child blocks that are up.
    up: usize,
    is_up: bool,
    /// Whether the block is critical: the system is down, and would be up if this block were.
    is_critical: bool,
}

/// The state of a diagram during a chunk.
pub(super) struct DiagramChunk<'a> {
    number: u64,
    /// The blocks, in preorder.
    blocks: Vec<BlockState>,
    models: Vec<Chunk<'a>>,
    /// Each model's block index, and its current outage cause.
    leaves: Vec<(usize, Option<Cause>)>,
    down: Option<Cause>,
    since: Micros,
    outage_from: Micros,
    year_end: Micros,
    year_down: Micros,
    year_outages: u64,
    tally: DiagramTally,
}

impl<'a> DiagramChunk<'a> {
    pub(super) fn new(diagram: &'a Diagram, seed: u64, number: u64) -> Self {
        let mut chunk = Self {
            number,
            blocks: Vec::new(),
            models: Vec::new(),
            leaves: Vec::new(),
            down: None,
            since: 0,
            outage_from: 0,
            year_end: YEAR_US,
            year_down: 0,
            year_outages: 0,
            tally: DiagramTally { whole: Tally::default(), hung_us: vec![0; diagram.count()] },
        };
        chunk.add_block(diagram, 0, seed);
        chunk
    }

    fn add_block(&mut self, diagram: &'a Diagram, parent: usize, seed: u64) {
        let block_index = self.blocks.len();
        let (needed, up) = match diagram {
            Diagram::SystemModel(_) => (1, 1),
            Diagram::Of { needed, blocks } => (*needed as usize, blocks.len()),
        };
        self.blocks.push(BlockState { parent, needed, up, is_up: true, is_critical: false });
        if let Diagram::SystemModel(model) = diagram {
            // An odd multiplier gives each model a different seed. The first keeps the original.
            let key = seed ^ (self.models.len() as u64).wrapping_mul(0xd134_2543_de82_ef95);
            self.leaves.push((block_index, None));
            self.models.push(Chunk::new(model, self.number, ChunkRng::new(key, self.number)));
        }
        for block in diagram.blocks() {
            self.add_block(block, block_index, seed);
        }
    }

    /// Simulates until the end.
    pub(super) fn run(mut self, end: Micros) -> DiagramTally {
        let mut next: BinaryHeap<_> = (0..self.models.len()).filter_map(|model| self.next_change(model, end)).collect();
        while let Some(&Reverse((now, _))) = next.peek() {
            self.record_downtime(now);
            // Process simultaneous changes together.
            while let Some(&Reverse((at, model))) = next.peek()
                && at == now
            {
                next.pop();
                self.propagate(model);
                next.extend(self.next_change(model, end));
            }
            self.settle(now);
        }
        self.record_downtime(end);
        self.years_until(end);
        for model in &self.models {
            let (takeovers, failures) = model.counts();
            self.tally.whole.takeovers += takeovers;
            self.tally.whole.failures += failures;
        }
        self.tally
    }

    /// Runs a model until it goes down, recovers or changes its outage cause, and returns that time.
    fn next_change(&mut self, model: usize, end: Micros) -> Option<Reverse<(Micros, usize)>> {
        let before = self.leaves[model].1;
        let chunk = &mut self.models[model];
        while chunk.step(end) {
            if chunk.outage_cause() != before {
                return Some(Reverse((chunk.now(), model)));
            }
        }
        None
    }

    /// Propagates a model's state change up through its enclosing groups.
    fn propagate(&mut self, model: usize) {
        let cause = self.models[model].outage_cause();
        let mut block_index = self.leaves[model].0;
        self.leaves[model].1 = cause;
        let mut is_up = cause.is_none();
        while self.blocks[block_index].is_up != is_up {
            self.blocks[block_index].is_up = is_up;
            if block_index == 0 {
                return;
            }
            block_index = self.blocks[block_index].parent;
            let group = &mut self.blocks[block_index];
            group.up = if is_up { group.up + 1 } else { group.up - 1 };
            is_up = group.up >= group.needed;
        }
    }

    fn settle(&mut self, now: Micros) {
        let was_down = self.down.is_some();
        self.down = None;
        if !self.blocks[0].is_up {
            for index in 0..self.blocks.len() {
                let BlockState { parent, is_up, .. } = self.blocks[index];
                let group = &self.blocks[parent];
                self.blocks[index].is_critical =
                    index == 0 || !is_up && group.is_critical && group.up + 1 >= group.needed;
            }
            let critical_cause =
                self.leaves.iter().find(|(index, _)| self.blocks[*index].is_critical).and_then(|leaf| leaf.1);
            self.down = Some(critical_cause.unwrap_or(Cause::TooFew));
        }
        match (was_down, self.down.is_some()) {
            (false, true) => {
                self.years_until(now);
                self.tally.whole.outages += 1;
                self.year_outages += 1;
                self.outage_from = now;
            }
            (true, false) => {
                let (length_us, chunk, from_us) = (now - self.outage_from, self.number, self.outage_from);
                self.tally.whole.outage_over(SimulatedOutage { length_us, chunk, from_us });
            }
            _ => {}
        }
    }

    /// Records the downtime since the last change, split across years.
    fn record_downtime(&mut self, now: Micros) {
        let mut from = std::mem::replace(&mut self.since, now);
        let Some(cause) = self.down else { return };
        self.tally.whole.down_us[cause as usize] += u128::from(now - from);
        for (sum, block) in self.tally.hung_us.iter_mut().zip(&self.blocks) {
            *sum += if block.is_critical { u128::from(now - from) } else { 0 };
        }
        while self.year_end <= now {
            self.year_down += self.year_end.saturating_sub(from);
            from = from.max(self.year_end);
            self.end_year();
        }
        self.year_down += now - from;
    }

    fn years_until(&mut self, end: Micros) {
        while self.year_end <= end {
            self.end_year();
        }
    }

    fn end_year(&mut self) {
        self.tally.whole.year(self.year_down, self.year_outages);
        (self.year_down, self.year_outages) = (0, 0);
        self.year_end += YEAR_US;
    }
}
