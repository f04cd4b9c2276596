//! The clients' load slider.

use ha_lab_text::Lang;
use ha_lab_text::families::service::stage as say;

use super::Source;
use crate::drawing::geometry::Rect;

/// The loads that the slider offers, in thousandths of the scenario's.
const STEPS: [u32; 11] = [0, 250, 500, 750, 1_000, 1_500, 2_000, 3_000, 4_000, 6_000, 10_000];

/// The load slider.
#[derive(Clone, Debug, PartialEq)]
pub struct Load {
    /// Its bounds.
    pub rect: Rect,
    /// Each position's load in thousandths, with the request rate of all clients. There is only one if they send only probes.
    pub steps: Vec<(u32, String)>,
    /// The current position.
    pub position: usize,
}

impl Source<'_> {
    pub(super) fn load(&self) -> Load {
        let (config, rect) = (self.world.config(), self.service.slider);
        let Some(gap_us) = config.clients.mean_gap_us else {
            return Load { rect, steps: vec![(1_000, self.lang.service_stage().probes_only.to_owned())], position: 0 };
        };
        let mut clients = config.layout.clients.iter().filter_map(|id| self.process(*id)?.client());
        let current = clients.next().map_or(1_000, ha_lab_systems::ha::client::Client::load_permille);
        // A scheduled fault may have set a load between two steps.
        let loads = ha_lab_systems::sort::distinct(STEPS.into_iter().chain([current]));
        let position = loads.partition_point(|load| *load < current);
        let step = |load: u32| (load, rate(self.lang, config.layout.clients.len(), gap_us, load));
        Load { rect, steps: loads.into_iter().map(step).collect(), position }
    }
}

fn rate(lang: Lang, groups: usize, gap_us: u64, permille: u32) -> String {
    say::fine_rate(lang, (groups as u64 * u64::from(permille) * 10_000 + gap_us / 2) / gap_us.max(1))
}
