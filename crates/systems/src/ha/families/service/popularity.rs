//! The item that a request reads or writes, drawn from a Zipf distribution.
//!
//! The item is a function of the seed and the request's ID, so every tier and the metrics recorder agree on it without its
//! being sent. Item 0 is the most popular. The data system stores many items under each of its keys.

use std::rc::Rc;

use ha_lab_sim::Domain;

use super::CacheConfig;
use crate::ha::config::Config;
use crate::ha::entry::RequestId;

/// The weight of the most popular item.
const TOP_WEIGHT: f64 = 1e12;

/// The popularity of the items.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Popularity {
    seed: u64,
    /// The sum of the weights up to each item.
    cumulative: Rc<[u64]>,
    /// With home shards: the item that each client group uses in place of each drawn one, group by group.
    at_home: Rc<[u16]>,
}

impl Popularity {
    /// Returns the popularity, if the service has a cache. Without one, items make no difference.
    pub fn of(config: &Config) -> Option<Self> {
        Some(crate::ha::families::popularity(config, config.service.as_ref()?.cache?))
    }

    pub(in crate::ha) fn new(config: &Config, cache: CacheConfig) -> Self {
        let skew = f64::from(cache.skew_permille) / 1_000.0;
        let sums = (1..=cache.items).scan(0, |sum, rank| {
            *sum += (TOP_WEIGHT / libm::pow(rank.into(), skew)) as u64;
            Some(*sum)
        });
        let groups = if config.clients.home_shards { config.layout.clients.len() as u8 } else { 0 };
        let of_group =
            |client_group| (0..cache.items).map(move |item| config.item_of_group(client_group, item, cache.items));
        Self { seed: config.seed, cumulative: sums.collect(), at_home: (0..groups).flat_map(of_group).collect() }
    }

    /// Returns a request's item. The user's own value comes after all others.
    pub fn item(&self, id: RequestId) -> u16 {
        if id.own().is_some() {
            return self.cumulative.len() as u16;
        }
        let total = self.cumulative.last().copied().unwrap_or(1);
        let drawn = id.rng(self.seed, Domain::Item, 0).below(total);
        let item = self.cumulative.partition_point(|sum| *sum <= drawn);
        self.at_home.get(usize::from(id.client_group) * self.cumulative.len() + item).copied().unwrap_or(item as u16)
    }
}
