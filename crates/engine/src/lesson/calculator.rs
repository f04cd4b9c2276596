//! The model that a step shows in the calculator: a request for `halab theory`, converted to a block diagram.

use ha_lab_theory::blocks::{Block, Kind};
use ha_lab_theory::explore::{Architecture, Input, Inputs};
use ha_lab_theory::models::{KOfN, Model, Pair};
use ha_lab_theory::{Request, Value as Output};
use ha_lab_typed::Problem;
use serde_json::{Value, json};

use super::limits;
use crate::scenario::{Actual, Advice, Expected, Mismatch, Problems, parse_object, to_text};

const HOUR_S: f64 = 3_600.0;

/// A model that the calculator can show, as its author wrote it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CalculatorModel(pub(super) Value);

impl CalculatorModel {
    /// Parses a model from JSON.
    ///
    /// # Errors
    ///
    /// Fails unless the text is a request or a block diagram that the calculator can show.
    pub fn parse(text: &str) -> Result<Self, Problems> {
        let value = parse_object(text, limits::DOCUMENT_BYTES)?;
        let problem = |expected| Problem::at_root(Mismatch { actual: Actual::json(&value), expected }).into();
        Self::read(&value).map_err(problem)
    }

    pub(super) fn read(value: &Value) -> Result<Self, Expected> {
        block(value, false).and_then(|_| block(value, true)).map(|_| Self(value.clone()))
    }

    /// Returns the model as readable JSON.
    pub fn to_json(&self) -> String {
        to_text(&self.0)
    }

    /// Returns the model as a block diagram, with the blocks' names in English or Chinese.
    pub fn block(&self, is_chinese: bool) -> Block {
        block(&self.0, is_chinese).unwrap_or_default()
    }
}

fn block(value: &Value, is_chinese: bool) -> Result<Block, Expected> {
    let mut request = if value.get("family").or(value.get("params")).is_some() {
        value.clone()
    } else {
        json!({ "family": "composite", "params": { "model": "blocks", "block": value } })
    };
    translate_names(&mut request, if is_chinese { ["zh", "en"] } else { ["en", "zh"] });
    let mut model = Request::read(&request)
        .map_err(|problems| {
            let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
            Expected::Other(format!("a model for 'halab theory' ({})", problems.join("; ")))
        })?
        .model;
    // A model may have options that the calculator lacks. It must not show another number than `halab theory`.
    let expected = match model.solve().ok().as_ref().and_then(|outputs| outputs.get("availability")) {
        Some(Output::Share(share)) => share.down,
        _ => f64::NAN,
    };
    let agrees = |block: &Block| {
        block.answer().is_ok_and(|answer| (answer.availability.down - expected).abs() <= 1e-9 * expected)
    };
    independent_nodes(&model)
        .into_iter()
        .chain(convert(&model))
        .find(agrees)
        .ok_or(Expected::Advice(Advice::CalculatorModel))
}

/// Replaces each name of the form `{"en": …, "zh": …}` by the first of `languages` that it has.
fn translate_names(value: &mut Value, languages: [&str; 2]) {
    let name = languages.iter().find_map(|language| value.get("name")?.get(language)).cloned();
    match value {
        Value::Object(fields) => {
            fields.extend(name.map(|name| ("name".to_owned(), name)));
            fields.values_mut().for_each(|value| translate_names(value, languages));
        }
        Value::Array(items) => items.iter_mut().for_each(|value| translate_names(value, languages)),
        _ => {}
    }
}

/// Draws each node as a block, which shows more than one block for the whole architecture. It is exact only if no node
/// waits for a repair crew.
fn independent_nodes(model: &Model) -> Option<Block> {
    let (nodes, needed, mttf_hours, mttr_hours) = match model {
        Model::PairHot(pair) => (2, 1, pair.mttf_hours, pair.mttr_hours),
        Model::KOfN(KOfN::Alike(alike)) if alike.n <= 8 => (alike.n, alike.k, alike.mttf_hours, alike.mttr_hours),
        _ => return None,
    };
    let parts = ('A'..).take(nodes as usize).map(|name| Block::part(&name.to_string(), mttf_hours, mttr_hours));
    Some(Block::parallel("", needed, parts.collect()))
}

fn convert(model: &Model) -> Option<Block> {
    use Architecture as A;
    use Input as I;
    let built = |architecture, mttf_hours: f64, mttr_hours: f64, others: &[(Input, f64)]| {
        let mut inputs = Inputs::of(architecture);
        let shared = [(I::Mttf, mttf_hours * HOUR_S), (I::Mttr, mttr_hours * HOUR_S), (I::CommonCause, 0.0)];
        for (input, value) in shared.iter().chain(others) {
            inputs.set(*input, *value);
        }
        Block::built("", inputs)
    };
    let pair = |pair: &Pair, dormancy| {
        built(A::Pair, pair.mttf_hours, pair.mttr_hours, &[(I::Dormancy, dormancy), (I::Crews, pair.crews.into())])
    };
    let part = |part| Block { name: String::new(), kind: Kind::Part(part) };
    Some(match model {
        Model::Composite(composite) => composite.block.clone(),
        Model::Single(single) => part(single.clone()),
        Model::Series(series) => Block::series("", series.components.iter().cloned().map(part).collect()),
        Model::PairHot(hot) => pair(hot, 1.0),
        Model::PairWarm(warm) => pair(warm, warm.dormancy_factor),
        Model::PairCold(cold) => pair(cold, 0.0),
        Model::PairFailover(m) => {
            let dormancy = (I::Dormancy, m.dormancy_factor.unwrap_or(1.0));
            let others = [(I::Failover, m.failover_mean_seconds), dormancy, (I::Crews, m.crews.into())];
            built(A::Failover, m.mttf_hours, m.mttr_hours, &others)
        }
        Model::PairCoverage(m) => {
            let (failover, manual) =
                ((I::Failover, m.failover_mean_seconds), (I::Manual, m.manual_failover_mean_seconds));
            let others = [failover, manual, (I::Coverage, m.coverage), (I::Crews, m.crews.into())];
            built(A::Coverage, m.mttf_hours, m.mttr_hours, &others)
        }
        Model::PairLatent(m) => {
            let test = (I::Test, m.standby_test_mean_hours * HOUR_S);
            let others = [(I::Failover, m.failover_mean_seconds), test, (I::Crews, m.crews.into())];
            built(A::Latent, m.mttf_hours, m.mttr_hours, &others)
        }
        Model::PairFailback(m) => {
            let wait = (I::Wait, m.failback_wait_mean_hours * HOUR_S);
            let others = [(I::Failover, m.failover_mean_seconds), wait, (I::Failback, m.failback_mean_seconds)];
            built(A::Failback, m.mttf_hours, m.mttr_hours, &others)
        }
        Model::KOfN(KOfN::Alike(m)) => {
            let others = [(I::Nodes, m.n.into()), (I::Needed, m.k.into()), (I::Crews, m.crews.into())];
            built(A::KOfN, m.mttf_hours, m.mttr_hours, &others)
        }
        Model::QuorumLeader(m) => {
            let others = [(I::Nodes, m.n.into()), (I::Election, m.election_mean_seconds), (I::Crews, m.crews.into())];
            built(A::Quorum, m.mttf_hours, m.mttr_hours, &others)
        }
        Model::LoadShared(m) => {
            let demand = (I::Demand, m.demand / m.node_capacity);
            let others = [(I::Nodes, m.n.into()), demand, (I::Gamma, m.gamma), (I::Crews, m.crews.into())];
            built(A::Pool, m.mttf_hours_at_full_strength, m.mttr_hours, &others)
        }
        Model::ManagedCluster(m) => {
            let others = [
                (I::Copies, m.copies.into()),
                (I::Members, m.members.into()),
                (I::Lease, m.lease_mean_seconds),
                (I::Promotion, m.promotion_mean_seconds),
                (I::Election, m.election_mean_seconds),
            ];
            built(A::Managed, m.mttf_hours, m.mttr_hours, &others)
        }
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(family: &str, model: &str, others: &str) -> Result<CalculatorModel, Problems> {
        CalculatorModel::parse(&format!(
            r#"{{"family": "{family}", "params": {{"model": "{model}", "mttf_hours": 720, "mttr_hours": 1{others}}}}}"#
        ))
    }

    #[test]
    fn the_architectures_of_the_calculator_are_accepted() {
        let failover = r#", "failover_mean_seconds": 6, "crews": 2"#;
        for (family, model, others) in [
            ("single", "single", String::new()),
            ("hot_standby_perfect", "pair-hot", r#", "crews": 2"#.to_owned()),
            ("cold_standby", "pair-cold", r#", "crews": 1"#.to_owned()),
            ("failover", "pair-failover", failover.to_owned()),
            ("latent_standby", "pair-latent-standby", format!(r#"{failover}, "standby_test_mean_hours": 720"#)),
            (
                "coverage",
                "pair-coverage",
                format!(r#"{failover}, "coverage": 0.9, "manual_failover_mean_seconds": 900"#),
            ),
            ("k_of_n", "k-of-n", r#", "n": 3, "k": 2, "crews": 3"#.to_owned()),
            (
                "quorum_leader",
                "quorum-leader",
                r#", "n": 3, "k": 2, "crews": 3, "election_mean_seconds": 2"#.to_owned(),
            ),
        ] {
            assert!(request(family, model, &others).is_ok(), "{model}: {:?}", request(family, model, &others));
        }
    }

    #[test]
    fn a_model_that_the_calculator_would_change_is_rejected() {
        let error =
            request("quorum_leader", "quorum-leader", r#", "n": 3, "k": 3, "crews": 3, "election_mean_seconds": 2"#);
        assert_eq!(error.unwrap_err().0[0].expected, Expected::Advice(Advice::CalculatorModel));
        assert!(request("single", "single", r#", "crew": 1"#).unwrap_err().to_string().contains("params.crew"));
    }

    #[test]
    fn nodes_are_drawn_in_parallel_unless_they_share_a_crew() {
        let nodes =
            |crews: &str| request("hot_standby_perfect", "pair-hot", crews).unwrap().block(false).blocks().len();
        assert_eq!([nodes(r#", "crews": 2"#), nodes(r#", "crews": 1"#)], [2, 0]);
    }

    #[test]
    fn blocks_may_have_a_name_in_each_language() {
        let model = CalculatorModel::parse(
            r#"{"series": [{"name": {"en": "Database", "zh": "数据库"}, "mttf_hours": 99, "mttr_hours": 1},
                           {"name": "DNS", "mttf_hours": 999, "mttr_hours": 1}]}"#,
        )
        .unwrap();
        let names =
            |is_chinese| model.block(is_chinese).blocks().iter().map(|part| part.name.clone()).collect::<Vec<_>>();
        assert_eq!([names(false), names(true)], [["Database", "DNS"], ["数据库", "DNS"]]);
    }
}
