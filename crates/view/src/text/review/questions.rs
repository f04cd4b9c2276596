//! Texts on what the files leave open.

use ha_lab_import::review::{Assumption, Finding, Topic};

use ha_lab_text::{Lang, length, say, words};

/// Returns an assumption as a clause.
pub(super) fn condition(lang: Lang, assumption: &Assumption, product: &str) -> String {
    match assumption {
        Assumption::Nodes(count) => say!(lang, "you have {count} nodes", "共有 {count} 个节点"),
        Assumption::Sentinels(count) => say!(lang, "you have {count} Sentinels", "共有 {count} 个哨兵"),
        Assumption::BackupPriority(priority) => {
            say!(lang, "the backup's priority is {priority}", "备节点的优先级为 {priority}")
        }
        Assumption::BackupsAlike => say!(lang, "the backup has the same settings", "备节点的设置相同"),
        Assumption::ScriptKeepsRunning => say!(lang, "the script doesn't stop keepalived", "脚本不会停止 keepalived"),
        Assumption::RestartFails => say!(lang, "the script fails to restart the program", "脚本未能重启进程"),
        Assumption::Setting(name, value) => say!(lang, "{name} is {value}", "参数 {name} 为 {value}"),
        Assumption::OnlyBalancer => say!(lang, "no other machine runs {product}", "没有其他机器运行 {product}"),
        Assumption::LocalBackendsChecked => say!(
            lang,
            "traffic can move to another host when only the local backends have failed",
            "仅本机后端故障时，流量可以转到其他主机"
        ),
        Assumption::OwnHosts(lines) => {
            let [first, second] = &**lines;
            say!(
                lang,
                "no two machines share a host, but your files suggest that some do: {first} and {second} have the same address",
                "每台机器各用一台主机，但 {first} 和 {second} 使用同一个地址，很可能有机器共用主机"
            )
        }
        Assumption::RealServersWork => say!(
            lang,
            "the real servers of virtual_server and their health checks, which the lab leaves out, keep working",
            "未模拟的 virtual_server 真实服务器（real_server）及其健康检查始终正常"
        ),
        Assumption::OneAddress => say!(lang, "the server's name stands for one machine", "该服务器名只对应一台机器"),
        Assumption::ContainerSurvives => say!(lang, "its container keeps running", "容器仍继续运行"),
        Assumption::Startup(us) => {
            let time = length(lang, *us);
            say!(lang, "the app starts in {time}", "应用启动需要 {time}")
        }
        Assumption::StopsAtSigterm => say!(lang, "SIGTERM closes the app's port", "应用收到 SIGTERM 后立即关闭端口"),
        Assumption::Zones(count) => say!(lang, "there are {count} zones", "共有 {count} 个可用区"),
        Assumption::DcsMembers(1) => say!(lang, "the DCS has one member", "DCS 只有 1 个成员"),
        Assumption::DcsMembers(count) => say!(lang, "the DCS has {count} members", "DCS 有 {count} 个成员"),
        Assumption::Capped(setting, value) => {
            say!(lang, "{setting} is {value}, the lab's limit", "{setting} 为 {value}（实验室能模拟的极限）")
        }
        Assumption::NotKustomized => {
            say!(lang, "kubectl kustomize changes nothing here", "执行 kubectl kustomize 后相关配置不变")
        }
        Assumption::NoEffect(names) => {
            let names = names.join(words!(lang, ", ", "、"));
            say!(lang, "what isn't simulated ({names}) makes no difference", "未模拟的 {names} 不影响结果")
        }
        Assumption::ScriptStops => say!(lang, "the script stops keepalived", "脚本会停止 keepalived"),
        Assumption::HasProgram => say!(lang, "a program serves the VIP", "有进程通过 VIP 提供服务"),
    }
}

/// Asks for the true value in place of an assumed one, and says how to give it where a file has to.
pub fn ask(lang: Lang, assumed: &Assumption) -> String {
    let t = lang.import_dialog();
    match assumed {
        Assumption::Nodes(_) => t.ask_nodes.into(),
        Assumption::Sentinels(_) => t.ask_sentinels.into(),
        Assumption::DcsMembers(_) => t.ask_members.into(),
        Assumption::Startup(_) => t.ask_startup.into(),
        Assumption::BackupPriority(_) => say!(
            lang,
            "What is the backup's priority? To answer, add its keepalived.conf.",
            "备节点的优先级是多少？添加它的 keepalived.conf 即可确认。"
        ),
        Assumption::Setting(name, _) => say!(
            lang,
            "What is {name}? To answer, import the file that has its value.",
            "{name} 的取值是多少？导入写有实际取值的文件即可确认。"
        ),
        _ => t.ask_script.into(),
    }
}

/// Says which problems there are for one answer, apart from those that there are for all.
pub fn case(lang: Lang, answer: &Assumption, findings: &[Finding]) -> String {
    let condition = condition(lang, answer, "");
    let problem = |finding: &Finding| match (super::problem(lang, finding), finding.experiment.topic) {
        (problem, Topic::SmallWeight(gap)) => {
            say!(lang, "{problem}. It has to exceed {gap}", "{problem}，其绝对值必须大于 {gap}")
        }
        (problem, _) => problem,
    };
    let problems: Vec<String> = findings.iter().map(problem).collect();
    if problems.is_empty() {
        return say!(lang, "If {condition}: no change to suggest.", "如果{condition}：没有修改建议。");
    }
    let problems = problems.join(words!(lang, ". ", "；"));
    say!(lang, "If {condition}: {problems}.", "如果{condition}：{problems}。")
}

/// Says that the results hold only under these assumptions, if there are any.
pub fn caveat(lang: Lang, assumptions: &[Assumption]) -> Option<String> {
    let conditions: Vec<String> = assumptions.iter().map(|assumption| condition(lang, assumption, "")).collect();
    let conditions = conditions.join(words!(lang, " and ", "，且"));
    (!assumptions.is_empty()).then(|| {
        say!(
            lang,
            "These results may not hold. They assume that {conditions}.",
            "这些结果不一定成立：它们假定{conditions}。"
        )
    })
}
