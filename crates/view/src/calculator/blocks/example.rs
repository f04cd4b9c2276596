//! The example diagrams.

use ha_lab_text::Lang;
use ha_lab_text::calculator::CalculatorTexts;
use ha_lab_theory::blocks::Block;
use ha_lab_theory::explore::{Architecture, Inputs};

/// A built-in diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Example {
    /// Load balancers, an application and a database. This is the default.
    Shop,
    /// Three zones, of which two are needed, and a maintenance window that takes everything down.
    Zones,
}

impl Example {
    /// Builds the diagram.
    pub fn block(self, lang: Lang) -> Block {
        match self {
            Self::Shop => example(lang),
            Self::Zones => zones(lang),
        }
    }
}

/// Each zone is in series with its node. A monthly 15-minute maintenance window is in series with everything.
fn zones(lang: Lang) -> Block {
    let w: &CalculatorTexts = lang.numbers();
    let zone = |letter: char| {
        let facility = Block::part(&format!("{} {letter}", w.b_site), 17_520.0, 4.0);
        let node = Block::part(&format!("{} {letter}", w.b_node), 1_000.0, 2.0);
        Block::series(&format!("{} {letter}", w.b_zone), vec![facility, node])
    };
    let window = Block::part(w.b_window, 720.0, 0.25);
    Block::series("", vec![Block::parallel(w.b_zones, 2, ['A', 'B', 'C'].map(zone).to_vec()), window])
}

/// Builds the default diagram: two load balancers, two out of three application nodes, a database with failover, and a
/// network.
pub fn example(lang: Lang) -> Block {
    let w: &CalculatorTexts = lang.numbers();
    let replicas = |name: &str, count: u32, mttf: f64, mttr: f64| -> Vec<Block> {
        (1..=count).map(|number| Block::part(&format!("{name} {number}"), mttf, mttr)).collect()
    };
    Block::series(
        "",
        vec![
            Block::parallel(w.b_balancers, 1, replicas(w.b_balancer, 2, 4_000.0, 4.0)),
            Block::parallel(w.b_applications, 2, replicas(w.b_application, 3, 1_000.0, 2.0)),
            Block::built(w.b_database, Inputs::of(Architecture::Failover)),
            Block::part(w.b_network, 8_760.0, 0.5),
        ],
    )
}
