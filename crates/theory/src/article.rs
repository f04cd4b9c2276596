//! Formulas from a common kind of article on high availability, what they actually compute, and the correct ones.
//!
//! The article writes MTBF for the mean up time. Its single-node formula, MTBF / (MTBF + MTTR), is correct under that reading and
//! slightly off if MTBF is measured from failure to failure ([`MtbfNaming`](super::models::MtbfNaming)). For a cluster it repeats
//! the single-node formula, which ignores redundancy.
//!
//! For master and standby it gives `MTBF_master / (MTBF_master + MTBF_slave)`. With exponential lifetimes, that is the
//! probability that the slave fails before the master, not a fraction of time, and it ignores repair. A better standby lowers it:
//! a perfect one gives 0, one that fails at once gives 1, and two equal nodes give one half, however reliable they are. The
//! result is dimensionless, so a unit check does not catch the error.
//!
//! ```
//! use ha_lab_theory::article::Row;
//!
//! let standby = |mtbf_slave_hours| Row { mtbf_master_hours: 1000.0, mtbf_slave_hours, mttr_hours: 1.0 };
//! let (poor, good) = (standby(10.0), standby(10_000.0));
//! assert!(good.article() < poor.article(), "a better standby lowers the article's result");
//! assert!(good.pair().down < poor.pair().down, "but it raises the true availability");
//! ```

use super::fields::{Fields, HasFields};
use super::limits;
use super::models::{Single, Theory};
use super::outputs::Outputs;
use super::share::Share;

/// A master, a standby and their repair time.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    /// What the article calls the master's MTBF: its mean up time, in hours.
    pub mtbf_master_hours: f64,
    /// What the article calls the slave's MTBF: its mean up time, in hours.
    pub mtbf_slave_hours: f64,
    /// Mean repair time of a node, in hours. The article's formula does not use it.
    pub mttr_hours: f64,
}

impl Row {
    /// Returns the article's "availability" of the pair (its section 3.1.2), which is really the probability that the
    /// slave fails first.
    pub fn article(&self) -> f64 {
        self.mtbf_master_hours / (self.mtbf_master_hours + self.mtbf_slave_hours)
    }

    /// The availability of the master without a standby; the article's formula of section 2.1, and of 3.2.2 for a cluster.
    pub fn master_alone(&self) -> Share {
        Single { mttf_hours: self.mtbf_master_hours, mttr_hours: self.mttr_hours }.availability()
    }

    /// Returns the availability of the pair with independent repairs and instant failover: 1 − U·U.
    pub fn pair(&self) -> Share {
        let slave = Single { mttf_hours: self.mtbf_slave_hours, mttr_hours: self.mttr_hours };
        self.master_alone().or(slave.availability())
    }
}

impl HasFields for Row {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.hours("mtbf_master_hours", &mut self.mtbf_master_hours);
        visitor.hours("mtbf_slave_hours", &mut self.mtbf_slave_hours);
        visitor.hours("mttr_hours", &mut self.mttr_hours);
    }
}

/// Compares the article's formula with the correct availability.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Article {
    /// One row for each pair.
    pub rows: Vec<Row>,
}

impl HasFields for Article {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.parts("rows", &mut self.rows, limits::ROWS);
    }
}

impl Theory for Article {
    fn outputs(&self) -> Outputs {
        let rows = self.rows.iter().map(|row| {
            Outputs::new()
                .number("article_formula", row.article())
                .share("single_master", row.master_alone())
                .share("pair_parallel", row.pair())
        });
        Outputs::table(rows.collect())
    }
}
