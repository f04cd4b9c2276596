//! The switch between etcd and ZooKeeper.

use ha_lab_engine::player::Player;
use ha_lab_engine::scenario::{Decision, Manager, MasterStandby, Scenario, Setup, Zookeeper, read};
use ha_lab_text::stage::manager;
use ha_lab_text::{Lang, edit};

use super::Edit;
use crate::stage::manager::product;

/// The managers between which the user can switch.
pub const MANAGERS: [&str; 2] = ["etcd", "ZooKeeper"];

fn manager_of(scenario: &mut Scenario) -> Option<&mut Manager> {
    match &mut scenario.system {
        Setup::Cluster(cluster) => Some(&mut cluster.manager),
        Setup::MasterStandby(MasterStandby { decision: Decision::Manager(lease), .. }) => Some(&mut lease.ensemble),
        _ => None,
    }
}

/// Returns the other manager's name and the scenario with it, unless the system needs the one that it has.
pub fn with_other_manager(player: &Player) -> Option<(&'static str, Scenario)> {
    let mut scenario = player.scenario().clone();
    let (name, slowed_down) =
        match product(player).filter(|_| scenario.product.as_deref().is_none_or(|name| name == "patroni"))? {
            "etcd" => (MANAGERS[1], Manager::Zookeeper(Zookeeper::default())),
            _ => (MANAGERS[0], Manager::default()),
        };
    *manager_of(&mut scenario)? = slowed_down;
    scenario.validate().is_ok().then_some((name, scenario))
}

/// Returns the edit that replays the user's actions with the other manager. With real times, that has the product's defaults.
pub fn switch_manager(player: &Player, lang: Lang) -> Option<Edit> {
    let (name, mut scenario) = with_other_manager(player)?;
    if !scenario.view.eye_times {
        let mut with_defaults = read(&format!("database: {}", name.to_ascii_lowercase())).ok()?;
        manager_of(&mut scenario)?.clone_from(manager_of(&mut with_defaults)?);
    }
    let changed = edit::changed(lang, manager::texts(lang).title, product(player)?, name);
    Some(Edit::replay(player, player, scenario, lang, changed.clone(), &changed))
}
