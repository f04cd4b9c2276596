//! A block diagram as a model: its availability and a table of each block's contribution to downtime.

use super::Theory;
use crate::blocks::{Block, RankedBlock, check_size};
use crate::fields::{Fields, HasFields};
use crate::outputs::{Outputs, Value, YEAR_HOURS};
use crate::problem::ValidationError;

/// A block diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Composite {
    /// Its outermost block.
    pub block: Block,
}

impl HasFields for Composite {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.part("block", &mut self.block);
        check_size(&self.block, visitor);
        if visitor.is_fine() && self.block.answer().is_err() {
            visitor.wrong("block", ValidationError::Digits);
        }
    }
}

impl Theory for Composite {
    fn outputs(&self) -> Outputs {
        let Ok(answer) = self.block.answer() else { return Outputs::new().number("unavailability", f64::NAN) };
        let mut outputs = Outputs::new()
            .share("availability", answer.availability)
            .number("unavailability", answer.availability.down)
            .number("downtime_minutes_per_year_365d", answer.availability.down * YEAR_HOURS * 60.0);
        if !answer.per_hour.is_nan() {
            outputs.push("outages_per_year_365d", Value::Number(answer.per_year()));
            outputs.push("mean_up_time_hours", Value::Number(answer.mean_up_hours()));
            outputs.push("mean_down_time_hours", Value::Number(answer.mean_down_hours()));
        }
        let mut outputs = outputs.text("weakest_block", self.path(&answer.blocks[answer.weakest].spot));
        // Omit the outermost block, which is the whole system, unless it is the only one.
        let first_row = usize::from(answer.blocks.len() > 1);
        let rows = answer.blocks[first_row..].iter().map(|ranked| self.row(ranked)).collect();
        outputs.push("blocks", Value::Table(rows));
        outputs
    }
}

impl Composite {
    fn row(&self, ranked: &RankedBlock) -> Outputs {
        let mut row = Outputs::new()
            .text("block", self.path(&ranked.spot))
            .share("availability", ranked.availability)
            .number("unavailability", ranked.availability.down);
        if !ranked.per_hour.is_nan() {
            row.push("outages_per_year_365d", Value::Number(ranked.per_hour * YEAR_HOURS));
        }
        row = row
            .number("birnbaum_importance", ranked.importance)
            .number("system_unavailability_if_never_down", ranked.without.down)
            .number("share_of_downtime", ranked.of_downtime);
        if !ranked.of_outages.is_nan() {
            row.push("share_of_outages", Value::Number(ranked.of_outages));
        }
        row
    }

    /// Returns a block's path of names, without the outermost block. Unnamed blocks are numbered.
    fn path(&self, indices: &[usize]) -> String {
        let names = (1..=indices.len()).filter_map(|end| {
            let block = self.block.at(&indices[..end])?;
            Some(if block.name.is_empty() { format!("#{}", indices[end - 1] + 1) } else { block.name.clone() })
        });
        let path = names.collect::<Vec<_>>().join(" / ");
        if path.is_empty() { self.block.name.clone() } else { path }
    }
}
