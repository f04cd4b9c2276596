//! The sentence that names the operator's command: as an event of the lab, and in the real product.

use ha_lab_engine::explain::Intervention;

use crate::{Lang, Names};

pub(crate) fn describe(lang: Lang, intervention: Intervention, names: &Names) -> String {
    let (event, real) = match intervention {
        Intervention::Bootstrap(node) => {
            (format!("promote {}", names.name(lang, node)), Some("group_replication_bootstrap_group"))
        }
        Intervention::ForceMembers(node) => {
            (format!("promote {}", names.name(lang, node)), Some("group_replication_force_members"))
        }
        Intervention::MhaFailover(node) => {
            let node = names.name(lang, node);
            return say!(
                lang,
                "An operator has to run “promote {node}” (masterha_master_switch, once the dead replica is started, removed or marked ignore_fail=1).",
                "需要运维人员执行“promote {node}”（masterha_master_switch；先启动宕机的从库，或将它从配置中删除、标记为 ignore_fail=1）。"
            );
        }
        Intervention::AcceptLoss(shard) => (format!("accept_loss {}", shard + 1), None),
        Intervention::ForceNewCluster(member) => (format!("force_new_cluster {}", names.name(lang, member)), None),
        Intervention::RelaxProbe => {
            return say!(
                lang,
                "An operator has to raise the probe's initialDelaySeconds or failureThreshold (kubectl edit).",
                "需要运维人员调大探针的 initialDelaySeconds 或 failureThreshold（kubectl edit）。"
            );
        }
    };
    match real {
        Some(real) => say!(lang, "An operator has to run “{event}” ({real}).", "需要运维人员执行“{event}”（{real}）。"),
        None => say!(lang, "An operator has to run “{event}”.", "需要运维人员执行“{event}”。"),
    }
}
