//! How much data a failover may lose.

use ha_lab_sim::Micros;

/// A recovery point objective: the most that one failover may lose.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rpo {
    /// This many acknowledged writes.
    Writes(u32),
    /// The writes of this time.
    Time(Micros),
}

impl Rpo {
    /// Whether it allows the loss of this many writes, which cover this time.
    pub fn allows(self, writes: u64, length_us: Micros) -> bool {
        match self {
            Self::Writes(most) => writes <= most.into(),
            Self::Time(most_us) => writes == 0 || most_us > 0 && length_us <= most_us,
        }
    }
}
