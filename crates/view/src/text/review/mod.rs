//! Texts for the review of an imported configuration.

pub mod deployment;
pub mod questions;

use ha_lab_engine::scenario::Action;
use ha_lab_import::review::{Edit, Finding, LAG_S, Topic, WRITES_PER_SECOND};
use ha_lab_study::faults::FaultRun;

use super::weak_spots;
use ha_lab_text::{Lang, Names, count, duration, say, texts, words};

texts! {
    /// The fixed texts of the review.
    ReviewTexts;

    title: "Review", "配置评审";
    system: "The simulated scenario", "模拟所用的场景";
    failures: "Simulated failures of the imported scenario", "导入场景的故障模拟";
    no_outage: "In this scenario, no single failure stops all requests for good. That doesn't prove that your system recovers.",
        "在这个场景中，任何单个故障都不会让所有请求一直失败。但这不能证明实际系统也能恢复。";
    findings: "Findings", "发现的问题";
    questions: "What depends on your answers", "待确认的配置";
    questions_method: "The files leave these open, so the review tried an assumed value and extremes for each.",
        "文件中没有写明以下各项，评审分别用假定值和极端值做了模拟。";
    has_worse_answer: "With other answers to the questions above, one failure can take the service down.",
        "如果上文待确认的配置与假定不同，单个故障就可能导致服务中断。";
    has_gaps: "This result is conditional, because parts of your files were left out or couldn't be resolved. See the notes.",
        "部分配置没有导入或无法解析，因此这一结论是有条件的，详见“说明”。";
    disruptions: "What a node failure, a drain and a rollout cost", "节点宕机、排空和发布的影响";
    disruptions_method: "Each is the worst of three seeds, with the lab's load and clients. The node is the one with the most pods. \
        Downtime counts degraded time by the share of the requests that failed.",
        "每项取三个随机种子中最差的一次，负载和客户端为实验室的默认设置，节点取 Pod 最多的那个。部分失败的时段按失败比例折算为停机时间。";
    manifest: "Change your manifest like this:", "请对清单做如下修改：";
    defects: "Problems in the configuration itself", "配置本身的问题";
    patroni_command: "Editing a file doesn't change a running cluster. Use this command:", "只改文件不会影响运行中的集群，请执行以下命令：";
    redis_command: "To apply it until the next restart, run this on every Redis server:", "如需立即生效（重启后失效），请在每个 Redis 节点上执行：";
    all_nodes: "Make this change on every machine that has this file:", "请在每台有此文件的机器上做如下修改：";
    also_broken: "Your files also have the problems above.", "此外，配置还存在上面列出的问题。";
    as_assumed: "The findings above say what this assumes.", "其中的假定见上文。";
    machines: "Machines", "机器";
    own_hosts: "This assumes that no two machines share a host.", "这里假定每台机器各用一台主机。";
    none: "None of the changes that the review tried made a clear difference.", "评审尝试的各项修改都没有带来明显改善。";
    no_more: "The simulations found nothing to change besides the problems above.", "除上述问题外，模拟没有发现其他需要修改之处。";
    only_conditional: "Everything that the review found depends on what your files leave open.", "评审发现的问题都取决于文件中没有写明的配置。";
    no_verdict: "The review can't tell whether a change helps, because the service is down without any fault.", "即使没有任何故障，服务也不可用，因此评审无法判断修改是否有效。";
    before: "As imported", "导入的配置（含默认值）";
    after: "With the change", "修改之后";
    watch: "Watch the run", "观看运行";
    method: "Each finding compares two simulated runs with the same fault and seed. \
             It is listed only if the change helps with most seeds. The table of failures shows the worst seed instead.",
            "每个问题都对比两次模拟运行，二者的故障和随机种子相同。只有修改在多数种子下都有效，才会列出。故障表显示的则是最差的种子。";
}

/// Returns a product's name without the explanation in its title.
fn product(finding: &Finding) -> &'static str {
    let title = &finding.experiment.product.title;
    title.split(" (").next().unwrap_or(title)
}

/// Says what is wrong, with any assumptions that this depends on.
pub fn title(lang: Lang, finding: &Finding) -> String {
    let (problem, product) = (problem(lang, finding), product(finding));
    let condition = |assumption| questions::condition(lang, assumption, product);
    let conditions =
        finding.experiment.assumptions.iter().map(condition).collect::<Vec<_>>().join(words!(lang, " and ", "，且"));
    if conditions.is_empty() {
        problem
    } else {
        say!(lang, "{problem}, assuming that {conditions}", "{problem}（假定{conditions}）")
    }
}

fn long_timeout(lang: Lang, finding: &Finding, timeout: &str) -> String {
    let ([before, after], product) = (&finding.runs, product(finding));
    match finding.experiment.fault {
        Action::Freeze { .. } => say!(
            lang,
            "Requests to a frozen server wait for {product}'s {timeout}",
            "发往冻结服务器的请求要等到 {product} 的 {timeout} 超时"
        ),
        _ if finding.is_about_waits() => say!(
            lang,
            "Requests to a dead server wait for {product}'s {timeout}",
            "发往宕机服务器的请求要等到 {product} 的 {timeout} 超时"
        ),
        _ if 2 * after.downtime_us < before.downtime_us => {
            say!(lang, "Most of the outage is {product}'s {timeout}", "停机时间主要花在 {product} 的 {timeout} 上")
        }
        _ => {
            say!(lang, "The failover waits for {product}'s {timeout}", "故障转移要等待 {product} 的 {timeout}")
        }
    }
}

fn problem(lang: Lang, finding: &Finding) -> String {
    let ([before, _], product) = (&finding.runs, product(finding));
    let lost = count(before.lost_writes);
    match finding.experiment.topic {
        Topic::Deployment(topic) => deployment::problem(lang, topic).into(),
        Topic::Timeout(timeout) => long_timeout(lang, finding, timeout),
        Topic::AsyncReplication => {
            say!(lang, "Asynchronous replication loses about {lost} writes", "异步复制会丢失约 {lost} 条写入")
        }
        Topic::NoAppendOnly => say!(
            lang,
            "Without appendonly, a quick restart of the master loses all writes since the last snapshot, also on its replicas",
            "未开启 appendonly，主节点快速重启会丢失上次快照以来的全部写入，从节点也不例外"
        ),
        Topic::IsolatedMaster => say!(
            lang,
            "Asynchronous replication loses about {lost} writes when the master is cut off",
            "主节点被隔离时，异步复制会丢失约 {lost} 条写入"
        ),
        Topic::NoFailsafe => say!(
            lang,
            "Without failsafe_mode, an outage of the DCS stops all writes",
            "未开启 failsafe_mode，DCS 故障时无法写入"
        ),
        Topic::EnsembleSize(1) => {
            say!(lang, "The only {product} member is a single point of failure", "{product} 只有一个成员，是单点故障")
        }
        Topic::EnsembleSize(2) => say!(
            lang,
            "Two {product} members have no majority when one is lost",
            "两个 {product} 成员失去一个就凑不齐多数派"
        ),
        Topic::EnsembleSize(members) => {
            let fewer = members - 1;
            say!(
                lang,
                "{members} {product} members tolerate no more failures than {fewer}",
                "{members} 个 {product} 成员的容错能力与 {fewer} 个相同"
            )
        }
        Topic::FewSentinels(1) => {
            say!(lang, "There is no failover when the only Sentinel is lost", "唯一的哨兵宕机后无法故障转移")
        }
        Topic::FewSentinels(_) => {
            say!(lang, "Two Sentinels can't fail over when one is lost", "两个哨兵失去一个就无法故障转移")
        }
        Topic::HighQuorum(all) => say!(
            lang,
            "The quorum needs all {all} Sentinels, so losing one prevents a failover",
            "quorum 要求 {all} 个哨兵全部同意，失去一个就无法故障转移"
        ),
        Topic::SmallWeight(_) => say!(
            lang,
            "The tracked script's weight is too small to move the VIP",
            "检测脚本的 weight 太小，VIP 不会漂移"
        ),
        Topic::WeightWithoutPreemption => say!(
            lang,
            "With nopreempt, the tracked script's weight can't move the VIP",
            "设置 nopreempt 后，检测脚本的 weight 无法让 VIP 漂移"
        ),
        Topic::NoTrackedScript => say!(
            lang,
            "Without a tracked script, the VIP stays when the program dies",
            "没有检测脚本，进程崩溃后 VIP 不会漂移"
        ),
        Topic::NeedsAllReplicas => say!(
            lang,
            "min-replicas-to-write needs every replica, so losing one stops all writes",
            "min-replicas-to-write 要求所有从节点在线，失去一个就无法写入"
        ),
        Topic::NopreemptIgnored => {
            say!(lang, "nopreempt has no effect with state MASTER", "state 为 MASTER 时 nopreempt 不生效")
        }
        Topic::LoneBalancer => {
            say!(lang, "A lone {product} is a single point of failure", "只有一台 {product}，是单点故障")
        }
        Topic::LoneServer => {
            say!(lang, "{product} has no second server to fail over to", "{product} 只有一台后端服务器，无法故障转移")
        }
        Topic::NoHealthCheck => say!(
            lang,
            "Without health checks, {product} keeps using a dead server",
            "没有健康检查，{product} 会继续把请求发给宕机的服务器"
        ),
        Topic::NoRedispatch => say!(
            lang,
            "Without option redispatch, retries go to the same dead server",
            "没有 option redispatch，重试仍会发给同一台故障服务器"
        ),
    }
}

/// Describes the faults of a finding's runs, and the load if the result depends on it.
pub fn experiment(lang: Lang, finding: &Finding, names: &Names) -> String {
    let experiment = &finding.experiment;
    let (failure, subject) =
        (weak_spots::failure(lang, &experiment.fault, names), weak_spots::subject(lang, &experiment.fault, names));
    let seconds = experiment.follow_ups.last().map_or(0, |last| last.after_s);
    let crashes = experiment.follow_ups.len() + 1;
    match experiment.topic {
        Topic::Deployment(_) => deployment::experiment(lang, experiment),
        Topic::AsyncReplication => say!(
            lang,
            "The primary crashes while its replicas are {LAG_S} s behind. \
             The lab assumes this lag, and {WRITES_PER_SECOND} writes a second.",
            "从库落后 {LAG_S} 秒时主库宕机。这一延迟和每秒 {WRITES_PER_SECOND} 次写入都是模拟时的假定值。"
        ),
        Topic::NoAppendOnly => say!(
            lang,
            "The master's process crashes, and is restarted {seconds} s later, before the Sentinels fail over. \
             The lab assumes {WRITES_PER_SECOND} writes a second.",
            "主节点进程崩溃，{seconds} 秒后被重启，此时哨兵还没有发起故障转移。模拟时假定每秒 {WRITES_PER_SECOND} 次写入。"
        ),
        Topic::IsolatedMaster => say!(
            lang,
            "For {seconds} s, the master can reach its clients, but no replica or Sentinel. It keeps \
             acknowledging writes until it is demoted, some seconds after that. The lab assumes {WRITES_PER_SECOND} writes a second.",
            "主节点与从节点、哨兵断开 {seconds} 秒，但客户端仍能访问它。它会照常确认写入，直到网络恢复几秒后被降级。模拟时假定每秒 {WRITES_PER_SECOND} 次写入。"
        ),
        Topic::NoFailsafe => say!(
            lang,
            "All members of the DCS, which holds the leader lock, crash while PostgreSQL is healthy.",
            "保存主库锁的 DCS 成员全部宕机，PostgreSQL 本身正常。"
        ),
        Topic::EnsembleSize(_) if crashes > 1 => say!(lang, "{crashes} members crash.", "{crashes} 个成员宕机。"),
        Topic::FewSentinels(_) | Topic::HighQuorum(_) => say!(
            lang,
            "The master and one Sentinel crash together, as they do if they share a machine.",
            "主节点和一个哨兵同时宕机，二者部署在同一台机器上时就会如此。"
        ),
        Topic::NopreemptIgnored => {
            say!(lang, "{subject} crashes, and restarts {seconds} s later.", "{subject} 宕机，{seconds} 秒后重启。")
        }
        Topic::SmallWeight(gap) => say!(
            lang,
            "The program on {subject} crashes, and keepalived keeps running. \
             Its priority is {gap} above the best backup's, so the weight has to be more than that.",
            "{subject} 上的服务进程崩溃，keepalived 仍在运行。它的优先级比最高的备节点高 {gap}，weight 的绝对值必须大于这个差值。"
        ),
        Topic::WeightWithoutPreemption | Topic::NoTrackedScript => say!(
            lang,
            "The program on {subject} crashes, and keepalived keeps running.",
            "{subject} 上的服务进程崩溃，keepalived 仍在运行。"
        ),
        Topic::NoRedispatch => say!(
            lang,
            "The process on {subject} crashes, so connections to it are refused.",
            "{subject} 上的进程崩溃，连接被拒绝。"
        ),
        Topic::LoneBalancer => {
            say!(lang, "The load balancer's machine, {subject}, crashes.", "负载均衡器所在的机器 {subject} 宕机。")
        }
        _ => say!(lang, "Fault: {failure}.", "故障：{failure}。"),
    }
}

/// Says what happened in one of a finding's runs.
pub fn result(lang: Lang, finding: &Finding, run: &FaultRun) -> String {
    let outcome = weak_spots::outcome(lang, run);
    let downtime =
        if run.downtime_us == 0 { words!(lang, "0 s", "0 秒").into() } else { duration(lang, run.downtime_us) };
    let (lost, moves) = (count(run.lost_writes), run.takeovers);
    if matches!(finding.experiment.topic, Topic::Deployment(_)) {
        deployment::cost(lang, run)
    } else if finding.experiment.topic.counts_lost_writes() {
        say!(
            lang,
            "Acknowledged writes lost: {lost}. Downtime: {downtime}.",
            "丢失已确认的写入 {lost} 条，停机 {downtime}。"
        )
    } else if finding.experiment.topic == Topic::NopreemptIgnored {
        say!(lang, "Moves of the VIP: {moves}. Downtime: {downtime}.", "VIP 漂移 {moves} 次，停机 {downtime}。")
    } else if run.recovery_us.is_some_and(|recovery_us| run.downtime_us < recovery_us - recovery_us / 10) {
        say!(
            lang,
            "{outcome}. Only some requests fail, which counts as {downtime} of downtime.",
            "{outcome}。其间只有部分请求失败，折合停机 {downtime}。"
        )
    } else {
        say!(lang, "{outcome}.", "{outcome}。")
    }
}

/// Returns the instruction for an edit, and the text to write, if there is one.
pub fn edit(lang: Lang, finding: &Finding, edit: &Edit) -> (String, Option<String>) {
    let product = product(finding);
    match edit {
        Edit::Set(place, line) => {
            let text = match (finding.experiment.product.name.as_str(), finding.experiment.topic) {
                ("haproxy", Topic::Timeout(_)) => {
                    say!(lang, "In {place}, for every server, set", "在 {place} 处，将每台服务器都改为")
                }
                ("haproxy" | "nginx" | "patroni" | "kubernetes", _) => {
                    say!(lang, "In {place}, set", "将 {place} 的设置改为")
                }
                _ => say!(lang, "In {place}, and on the other nodes too, set", "将 {place} 及其他节点的设置改为"),
            };
            (text, Some(line.clone()))
        }
        Edit::Variable(variable, place, line) => (
            say!(
                lang,
                "Change the variable {variable}, so that {place} has",
                "修改变量 {variable}，使 {place} 的设置变为"
            ),
            Some(line.clone()),
        ),
        Edit::Add { file, section, line } => {
            let text = match section {
                None if finding.experiment.topic == Topic::NoTrackedScript => say!(
                    lang,
                    "In {file}, and on every node, before vrrp_instance, add",
                    "在 {file} 及其他每个节点的 vrrp_instance 之前添加"
                ),
                None => say!(lang, "In {file}, add", "在 {file} 中添加"),
                Some("server") => say!(lang, "On each server line of {file}, add", "在 {file} 的每个 server 行添加"),
                Some(section) => say!(lang, "In {file}, under {section}, add", "在 {file} 的 {section} 中添加"),
            };
            (text, Some(line.clone()))
        }
        Edit::Machines(machines, place) => {
            let text = match finding.experiment.topic {
                Topic::FewSentinels(_) => say!(
                    lang,
                    "Run {machines} Sentinels, each on its own machine",
                    "部署 {machines} 个哨兵，各用一台机器"
                ),
                Topic::LoneServer => say!(lang, "Run {machines} servers", "部署 {machines} 台服务器"),
                _ => say!(lang, "Run {machines} members", "部署 {machines} 个成员"),
            };
            let listed = |place| say!(lang, "{text}, and list them at {place}.", "{text}，并在 {place} 处列出。");
            (place.as_ref().map_or_else(|| say!(lang, "{text}.", "{text}。"), listed), None)
        }
        Edit::SecondHost => (
            say!(
                lang,
                "Run a second host with its own {product} and backends, and share a VIP between the two hosts with keepalived.",
                "再准备一台主机，在上面同样运行 {product} 和后端，用 keepalived 让两台主机共用一个 VIP。"
            ),
            None,
        ),
        Edit::SecondBalancer => (
            say!(
                lang,
                "Run a second {product}, and share a VIP between the two with keepalived.",
                "再部署一台 {product}，用 keepalived 让两台共用一个 VIP。"
            ),
            None,
        ),
    }
}

/// Returns the drawback of a finding's change, if it has one.
pub fn price(lang: Lang, finding: &Finding) -> Option<String> {
    let price = match (finding.experiment.topic, finding.experiment.product.name.as_str()) {
        (Topic::Deployment(topic), _) => deployment::price(lang, topic),
        (Topic::Timeout(_), "nginx") => words!(
            lang,
            "a healthy server that takes longer than this counts as failed.",
            "正常的服务器只要慢于这个时间，也会被判为故障。"
        ),
        (Topic::Timeout(_), "haproxy") => words!(
            lang,
            "more checks, and a short pause can mark a healthy server down.",
            "健康检查更频繁，短暂的卡顿也可能让正常的服务器被摘除。"
        ),
        (Topic::Timeout(_), "keepalived") => words!(
            lang,
            "a short pause can move the VIP needlessly. An interval below 1 s needs version 3 on every node, \
             which turns authentication off.",
            "短暂的卡顿也可能导致 VIP 误漂移。间隔小于 1 秒时，所有节点都要设置 version 3，这会关闭认证。"
        ),
        (Topic::Timeout(_), _) => words!(
            lang,
            "a shorter pause or network glitch is enough to cause a false failover.",
            "更短的卡顿或网络抖动就可能引发误切换。"
        ),
        (Topic::NoTrackedScript, _) => words!(
            lang,
            "the script belongs before vrrp_instance on every node, with your process's exact name after pgrep -x. \
             If it fails on all nodes, none holds the VIP.",
            "脚本要写在每个节点的 vrrp_instance 之前，pgrep -x 后面要写准确的进程名。如果所有节点的检查都失败，就没有节点持有 VIP。"
        ),
        (Topic::AsyncReplication, _) => words!(
            lang,
            "writes are slower, because each waits for a replica.",
            "每次写入都要等待从库确认，写入会变慢。"
        ),
        (Topic::NoAppendOnly, _) => words!(
            lang,
            "every write goes to a file, and a machine failure can still lose a second of them. Run the command on each node \
             before you restart it with the changed file, or it may start empty.",
            "每次写入都要写文件，机器故障仍可能丢失一秒的写入。先在每个节点上执行该命令，再用修改后的文件重启，否则节点可能以空数据启动。"
        ),
        (Topic::IsolatedMaster, _) => words!(
            lang,
            "a master without a replica rejects writes, even after a failover. Redis can limit the loss, but not prevent it.",
            "没有从节点时主节点会拒绝写入，故障转移之后也一样。Redis 只能减少丢失，无法杜绝。"
        ),
        (Topic::NeedsAllReplicas, _) => words!(
            lang,
            "with 0, a master that is cut off keeps accepting writes, which a failover loses. Another replica avoids that.",
            "设为 0 后，被隔离的主节点会继续接受写入，这些写入在故障转移时会丢失。再增加一个从节点则没有这个问题。"
        ),
        (Topic::NoFailsafe, _) => words!(
            lang,
            "while the DCS is down, there is no failover, and every replica has to answer the primary.",
            "DCS 故障期间无法故障转移，而且所有从库都必须能应答主库。"
        ),
        _ => return None,
    };
    Some(say!(lang, "Trade-off: {price}", "代价：{price}"))
}

/// Returns a label and its text as one line.
pub fn labelled(lang: Lang, label: &str, text: &str) -> String {
    say!(lang, "{label}: {text}", "{label}：{text}")
}

/// Returns the description of the scenario that replays one of a finding's runs.
pub fn story(lang: Lang, experiment: &str, result: &str) -> String {
    say!(lang, "{experiment} {result}", "{experiment}{result}")
}
