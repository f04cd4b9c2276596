//! The switch between etcd and ZooKeeper.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Decision, Manager, MasterStandby, Scenario, Setup, Zookeeper, read};
use ha_lab_text::families::cluster::manager;
use ha_lab_text::{Lang, edit};

use super::Edit;
use crate::families::cluster::manager::{ManagerProduct, product};

fn manager_of(scenario: &mut Scenario) -> Option<&mut Manager> {
    match &mut scenario.system {
        Setup::Cluster(cluster) => Some(&mut cluster.manager),
        Setup::MasterStandby(MasterStandby { decision: Decision::Manager(lease), .. }) => Some(&mut lease.ensemble),
        _ => None,
    }
}

/// Returns the other manager and the scenario with it, unless the system needs the one that it has.
pub fn with_other_manager(player: &Player) -> Option<(ManagerProduct, Scenario)> {
    let mut scenario = player.scenario().clone();
    let (other, slowed_down) = match ManagerProduct::of(player)
        .filter(|_| scenario.product.as_deref().is_none_or(|name| name == "patroni"))?
    {
        ManagerProduct::Etcd => (ManagerProduct::ZooKeeper, Manager::Zookeeper(Zookeeper::default())),
        ManagerProduct::KRaft | ManagerProduct::ZooKeeper => (ManagerProduct::Etcd, Manager::default()),
    };
    *manager_of(&mut scenario)? = slowed_down;
    scenario.validate().is_ok().then_some((other, scenario))
}

/// Returns the edit that replays the user's actions with the other manager. With real times, that has the product's defaults.
pub fn switch_manager(player: &Player, lang: Lang) -> Option<Edit> {
    let (other, mut scenario) = with_other_manager(player)?;
    let name = other.name();
    if !scenario.view.eye_times {
        let mut with_defaults = read(&format!("database: {}", name.to_ascii_lowercase())).ok()?;
        manager_of(&mut scenario)?.clone_from(manager_of(&mut with_defaults)?);
    }
    let changed = edit::changed(lang, manager::texts(lang).title, product(player)?, name);
    Some(Edit::replay(player, player, scenario, lang, changed.clone(), &changed))
}
