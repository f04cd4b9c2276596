//! Components in series: the service needs all of them.

use super::single::Single;
use super::{Theory, up_and_down};
use crate::fields::{Fields, HasFields};
use crate::limits;
use crate::outputs::{Outputs, Value};
use crate::share::Share;

/// Whether parts go on ageing, and failing, while the service is down for another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum WhileDown {
    /// Parts keep failing, so outages overlap: A = ∏ Aᵢ.
    #[default]
    Ageing,
    /// Parts are suspended: A = 1 / (1 + Σ MTTRᵢ/MTTFᵢ).
    Frozen,
}

/// Components in series, each repaired independently.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Series {
    /// The components.
    pub components: Vec<Single>,
    /// What the others do while one is down.
    pub while_down: WhileDown,
}

impl Series {
    /// Its availability.
    pub fn availability(&self) -> Share {
        match self.while_down {
            WhileDown::Ageing => {
                let shares = self.components.iter().map(Single::availability);
                shares.fold(Share { up: 1.0, down: 0.0 }, Share::and)
            }
            WhileDown::Frozen => {
                Share::of_times(1.0, self.components.iter().map(|part| part.mttr_hours / part.mttf_hours).sum())
            }
        }
    }
}

impl HasFields for Series {
    fn fields(&mut self, visitor: &mut Fields) {
        visitor.parts("components", &mut self.components, limits::COMPONENTS);
        let words = [("ageing", WhileDown::Ageing), ("frozen", WhileDown::Frozen)];
        visitor.word("others_while_down", &mut self.while_down, true, &words);
    }
}

impl Theory for Series {
    /// In both modes an outage starts with the first failure. State probabilities are reported only for suspended parts, where
    /// there are few states: all up, or one down.
    fn outputs(&self) -> Outputs {
        let availability = self.availability();
        let failure_rate: f64 = self.components.iter().map(|part| 1.0 / part.mttf_hours).sum();
        let mut outputs = up_and_down(availability, availability.up * failure_rate);
        if self.while_down == WhileDown::Frozen {
            let down = self.components.iter().map(|part| availability.up * part.mttr_hours / part.mttf_hours);
            let down = (1..).zip(down).map(|(number, share)| (format!("{number}_down").into(), Value::Number(share)));
            let all_up = [("all_up".into(), Value::Number(availability.up))];
            outputs.push("state_probabilities", Value::Group(Outputs(all_up.into_iter().chain(down).collect())));
        }
        outputs
    }
}
