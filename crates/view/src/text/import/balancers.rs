//! The remarks on the files of keepalived, HAProxy and nginx.

use ha_lab_import::BalancerNote;

use ha_lab_text::{Lang, say};

pub(super) fn note(lang: Lang, note: &BalancerNote) -> String {
    match note {
        BalancerNote::NopreemptIgnored { nopreempt, state } => say!(
            lang,
            "nopreempt ({nopreempt}) has no effect with state MASTER ({state}).",
            "配置了 state MASTER（{state}）时，nopreempt（{nopreempt}）不生效。"
        ),
        BalancerNote::NopreemptOnBackup(place) => say!(
            lang,
            "nopreempt ({place}) is not set on the node with the highest priority, so that node still takes the virtual IP back.",
            "nopreempt（{place}）没有配置在优先级最高的节点上，该节点恢复后仍会抢回虚拟 IP。"
        ),
        BalancerNote::ScriptNotTracked(place) => say!(
            lang,
            "The script at {place} is not in the instance's track_script, so it isn't simulated.",
            "{place} 的脚本没有列在该实例的 track_script 中，因此不模拟。"
        ),
        BalancerNote::ScriptNotDefined(place) => say!(
            lang,
            "The script tracked at {place} is not defined in that file. keepalived ignores it unless an included file defines it.",
            "{place} 引用的脚本没有在该文件中定义。除非 include 的文件中有定义，否则 keepalived 会忽略它。"
        ),
        BalancerNote::OtherRouter(place) => say!(
            lang,
            "The instance at {place} is for another virtual IP, so its machine was left out.",
            "{place} 的实例对应另一个虚拟 IP，因此没有导入这台机器。"
        ),
        BalancerNote::Condition(place) => say!(
            lang,
            "The condition at {place} can't be evaluated. It and any later conditions in the file were assumed to be true.",
            "无法判断 {place} 的条件是否成立。该条件及文件中后续的条件都按成立处理。"
        ),
        BalancerNote::ServersDiffer(setting, place) => say!(
            lang,
            "The server at {place} has a different {setting}. The lab uses the first server's value for all servers.",
            "{place} 的服务器的 {setting} 与第一台不同。模拟时所有服务器都使用第一台的值。"
        ),
        BalancerNote::ServerOff(place) => say!(
            lang,
            "The server at {place} gets no traffic, so it was left out.",
            "{place} 的服务器不接收流量，因此没有导入。"
        ),
        BalancerNote::Nearest(setting, value, place) => say!(
            lang,
            "The lab can't simulate the value at {place}, and uses the nearest one: {setting} = {value}.",
            "无法模拟 {place} 的取值，改用最接近的 {setting} = {value}。"
        ),
        BalancerNote::NoChecks(place) => say!(
            lang,
            "No server has check ({place}), so HAProxy never marks one down. The lab approximates this with one check per hour.",
            "服务器都没有配置 check（{place}），HAProxy 不会摘除任何服务器。模拟时用每小时检查一次来近似。"
        ),
        BalancerNote::NoServerTimeout(place) => say!(
            lang,
            "The backend at {place} has no timeout server. HAProxy would wait indefinitely, but the lab assumes a timeout.",
            "{place} 的后端没有配置 timeout server。HAProxy 会一直等待，而模拟时假定了一个超时时间。"
        ),
        BalancerNote::DefaultBalance(place) => say!(
            lang,
            "The backend at {place} has no balance. The lab uses random, as HAProxy 3.4 does; 3.2 and older use roundrobin.",
            "{place} 的后端没有配置 balance。模拟时与 HAProxy 3.4 一样使用 random；3.2 及更早版本默认是 roundrobin。"
        ),
        BalancerNote::FirstBackupOnly(place) => say!(
            lang,
            "The backend at {place} has no option allbackups. HAProxy uses one backup server at a time, but the lab uses all.",
            "{place} 的后端没有配置 option allbackups。HAProxy 每次只启用一台备用服务器，而模拟时会全部启用。"
        ),
    }
}
