//! The phrases for each fault of one machine, outside the log. A fault without an entry gets generic ones.

use ha_lab_engine::scenario::Action;
use ha_lab_sim::Fault;
use ha_lab_systems::ha::Ha;
use ha_lab_systems::ha::action::ANY;
use ha_lab_systems::ha::message::Command;

use crate::Lang;

/// The phrases for one fault. `{}` is the machine's name.
pub(crate) struct Phrases {
    /// Its mark on the timeline: "{} frozen".
    pub mark: &'static str,
    /// Its label in the machine's lane of a sequence figure: "freezes". Without one, the figure uses the mark.
    pub verb: Option<&'static str>,
    /// What Why? says that you did: "froze {}".
    pub done: &'static str,
    /// The name of the same action at its normal amount, and how Why? suggests it.
    pub end: Option<(&'static str, &'static str)>,
}

impl Phrases {
    pub(crate) fn of_action(lang: Lang, action: &Action) -> Option<Self> {
        Self::of(lang, &action.clone().row(ANY, ANY).fault?)
    }

    pub fn of(lang: Lang, fault: &Fault<Ha>) -> Option<Self> {
        Some(match fault {
            Fault::MachineCrash(_) => Self {
                mark: words!(lang, "{} crashed", "{} 宕机"),
                verb: Some(words!(lang, "crashes", "宕机")),
                done: words!(lang, "killed {}", "让 {} 宕机"),
                end: None,
            },
            Fault::ProcessCrash(_) => Self {
                mark: words!(lang, "{} crashed", "{} 进程崩溃"),
                verb: Some(words!(lang, "process crashes", "进程崩溃")),
                done: words!(lang, "killed the process on {}", "杀死了 {} 上的进程"),
                end: None,
            },
            Fault::PowerLoss(_) => Self {
                mark: words!(lang, "{} lost power", "{} 断电"),
                verb: Some(words!(lang, "loses power", "断电")),
                done: words!(lang, "cut the power of {}", "让 {} 断电"),
                end: None,
            },
            Fault::WipeDisk(_) => Self {
                mark: words!(lang, "{} wiped", "{} 磁盘清空"),
                verb: Some(words!(lang, "loses its disk", "磁盘损坏")),
                done: words!(lang, "destroyed the disk of {}", "损坏了 {} 的磁盘"),
                end: None,
            },
            Fault::Freeze(_) => Self {
                mark: words!(lang, "{} frozen", "{} 冻结"),
                verb: Some(words!(lang, "freezes", "被冻结")),
                done: words!(lang, "froze {}", "冻结了 {}"),
                end: None,
            },
            Fault::Slow(..) => Self {
                mark: words!(lang, "{} slow", "{} 变慢"),
                verb: None,
                done: words!(lang, "slowed {} down", "让 {} 变慢"),
                end: Some((
                    words!(lang, "Back to normal speed", "恢复正常速度"),
                    words!(lang, "Restore the speed of {}", "恢复 {} 的速度"),
                )),
            },
            Fault::SlowDisk(..) => Self {
                mark: words!(lang, "{}: slow disk", "{} 磁盘变慢"),
                verb: None,
                done: words!(lang, "slowed the disk of {} down", "让 {} 的磁盘变慢"),
                end: Some((
                    words!(lang, "Disk back to normal speed", "磁盘恢复正常速度"),
                    words!(lang, "Restore the disk speed of {}", "恢复 {} 的磁盘速度"),
                )),
            },
            Fault::DiskFull(..) => Self {
                mark: words!(lang, "{}: disk full", "{} 磁盘已满"),
                verb: None,
                done: words!(lang, "filled the disk of {}", "写满了 {} 的磁盘"),
                end: None,
            },
            Fault::Command(_, Command::Stop) => Self {
                mark: words!(lang, "{} stopped", "{} 停止"),
                verb: Some(words!(lang, "starts to shut down", "开始正常停止")),
                done: words!(lang, "stopped {}", "停止了 {}"),
                end: None,
            },
            Fault::Command(_, Command::DatabaseCrash) => Self {
                mark: words!(lang, "{} crashed", "{} 进程崩溃"),
                verb: Some(words!(lang, "database crashes", "数据库崩溃")),
                done: words!(lang, "killed the database on {}", "杀死了 {} 上的数据库"),
                end: None,
            },
            Fault::Command(_, Command::DatabaseRestart) => Self {
                mark: words!(lang, "{}: database restart", "{} 数据库重启"),
                verb: Some(words!(lang, "database restarts", "数据库重启")),
                done: words!(lang, "restarted the database on {}", "重启了 {} 上的数据库"),
                end: None,
            },
            Fault::Command(_, Command::ServiceCrash) => Self {
                mark: words!(lang, "{}: service killed", "{} 服务进程崩溃"),
                verb: Some(words!(lang, "service crashes", "服务进程崩溃")),
                done: words!(lang, "killed the service on {}", "杀死了 {} 上的服务进程"),
                end: None,
            },
            Fault::Command(_, Command::PauseApply) => Self {
                mark: words!(lang, "{}: apply paused", "{} 暂停回放"),
                verb: Some(words!(lang, "stops applying", "暂停回放")),
                done: words!(lang, "paused applying on {}", "暂停了 {} 的回放"),
                end: None,
            },
            _ => return None,
        })
    }
}
