//! The availability of reads and writes for N, R and W, in the calculator.

use ha_lab_engine::scenario::Scenario;
use ha_lab_study::projection::shape;
use ha_lab_text::calculator::percent;
use ha_lab_text::{Lang, say};
use ha_lab_theory::Share;

use crate::calculator::blocks::of_scenario;

/// Returns the availability of writes and of reads, if they need quorums.
pub(in crate::families) fn quorums(scenario: &Scenario, lang: Lang) -> Option<String> {
    scenario.multi_writer()?;
    let [writes, reads] = [0, 1_000].map(|read_permille| {
        let mut scenario = scenario.clone();
        (scenario.clients.read_permille, scenario.clients.always_probes_writes) = (read_permille, false);
        Some((shape(&scenario), of_scenario(&scenario, lang).answer().ok()?.availability))
    });
    let ((write, writes), (read, reads)) = (writes?, reads?);
    (write.needed.max(read.needed) > 1)
        .then(|| sentence(lang, write.nodes, [(write.needed, writes), (read.needed, reads)]))
}

#[rustfmt::skip]
fn sentence(lang: Lang, nodes: u8, [(w, writes), (r, reads)]: [(u8, Share); 2]) -> String {
    say!(lang,
        "Writes need {w} of {nodes} nodes, and are available {} of the time. Reads need {r}: {}.",
        "写入需要 {nodes} 个节点中的 {w} 个，可用性为 {}；读取需要 {r} 个，可用性为 {}。", percent(writes), percent(reads))
}

#[cfg(test)]
mod tests {
    use ha_lab_engine::scenario::read;
    use ha_lab_study::predict::Rates;

    use super::*;

    #[test]
    fn reads_and_writes_have_the_availability_of_their_quorums() {
        let scenario = |quorums: &str| read(&format!("database: {{product: leaderless, {quorums}}}")).expect("valid");
        let up = Rates::DEFAULT.mttf_us / (Rates::DEFAULT.mttf_us + Rates::DEFAULT.mttr_us);
        let (all, any) = (Share::but(1.0 - up.powi(3)), Share::but((1.0 - up).powi(3)));
        assert_eq!(quorums(&scenario("w: 3, r: 1"), Lang::En), Some(sentence(Lang::En, 3, [(3, all), (1, any)])));
        assert_eq!(quorums(&scenario("w: 1, r: 3"), Lang::En), Some(sentence(Lang::En, 3, [(1, any), (3, all)])));
        assert_eq!(quorums(&Scenario::default(), Lang::En), None);
    }
}
