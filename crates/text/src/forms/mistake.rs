//! The mistakes in a scenario's text. Each message says what is wrong and how to correct it.

use ha_lab_engine::scenario::{Mistake, MistakeKind, Noun, Problem, ReadError, Unsupported, Wanted};
use ha_lab_typed::yaml::ErrorKind;

use crate::export::embed::did_you_mean;
use crate::forms::products::setting_error;
use crate::{Lang, expected, found};

/// Returns every mistake of a text, one per line, each with its line number.
pub fn read_error(lang: Lang, error: &ReadError) -> String {
    error.mistakes.iter().map(|mistake| mistake_with_line(lang, mistake)).collect::<Vec<_>>().join("\n")
}

/// Returns the message for a mistake, after its line number.
pub fn mistake_with_line(lang: Lang, Mistake { line, kind, .. }: &Mistake) -> String {
    let message = mistake(lang, kind);
    say!(lang, "Line {line}: {message}", "第 {line} 行：{message}")
}

/// Returns what is expected of a scenario that another document contains.
pub(crate) fn correction(lang: Lang, Mistake { line, kind, .. }: &Mistake) -> String {
    let message = mistake(lang, kind);
    say!(lang, "a correction on line {line} of the scenario. {message}", "修改场景的第 {line} 行。{message}")
}

/// Returns the message for a mistake, without its line number.
pub fn mistake(lang: Lang, kind: &MistakeKind) -> String {
    match kind {
        MistakeKind::Syntax(kind) => syntax(lang, kind),
        MistakeKind::NotAScenario => say!(
            lang,
            "This is not a scenario. Start with a line such as “database: patroni”.",
            "这不是场景描述。可以从“database: patroni”这样的一行开始写。"
        ),
        MistakeKind::ConfigFile { title, product: Some("patroni" | "etcd") } => say!(
            lang,
            "This looks like {title}'s own configuration file, not a scenario. To import it, drop it on the page or run “halab import”.",
            "这像是 {title} 自己的配置文件，不是场景。要导入它，请把文件拖到页面上，或运行“halab import”。"
        ),
        MistakeKind::ConfigFile { title, product: Some(product) } => say!(
            lang,
            "This looks like {title}'s own configuration file, not a scenario. Write “database:”, indent “product: {product}” below \
             it, and copy your settings there.",
            "这像是 {title} 自己的配置文件，不是场景。请先写“database:”，在下一行缩进写“product: {product}”，再把参数抄到它下面。"
        ),
        MistakeKind::ConfigFile { title, product: None } => say!(
            lang,
            "This looks like a {title} file, not a scenario. A scenario has keys such as “database” and “events”.",
            "这像是 {title} 的文件，不是场景。场景由“database”和“events”等字段组成。"
        ),
        MistakeKind::Unknown { noun, found, closest, known } => unknown(lang, *noun, found, closest.as_deref(), known),
        MistakeKind::NoUnit { found, readings } => {
            let readings = readings.join(words!(lang, " or ", " 或 "));
            say!(lang, "{found} needs a unit, such as {readings}.", "{found} 缺少单位，请写成 {readings} 这样的形式。")
        }
        MistakeKind::Value { key, found, wanted: what } => {
            let what = wanted(lang, what);
            if found.is_empty() {
                say!(lang, "“{key}” is incomplete. It needs {what}.", "“{key}”没有写完整，还需要{what}。")
            } else {
                say!(
                    lang,
                    "“{found}” is not valid here. “{key}” needs {what}.",
                    "这里不能写“{found}”。“{key}”需要{what}。"
                )
            }
        }
        MistakeKind::Usage { found, example } => {
            say!(
                lang,
                "“{found}” is not a valid event. Write it like “{example}”.",
                "事件“{found}”的写法不对，请参照“{example}”。"
            )
        }
        MistakeKind::Conflict(first, second) => {
            say!(
                lang,
                "“{first}” and “{second}” can't be used together. Remove one.",
                "“{first}”和“{second}”不能同时使用，请删除其中一个。"
            )
        }
        MistakeKind::Misplaced(key) => say!(
            lang,
            "“{key}” belongs below “database:” or “pool:”. Move it there, and indent it.",
            "“{key}”应写在“database:”或“pool:”的下面，并且缩进。"
        ),
        MistakeKind::NeedsProduct(key, product) => say!(
            lang,
            "“{key}” is a product's setting. Add a line such as “product: {product}” above it.",
            "“{key}”是具体产品的参数。请在它上面加一行，例如“product: {product}”。"
        ),
        MistakeKind::Elsewhere(key, places) => elsewhere(lang, key, places),
        MistakeKind::Needs(what, example) => needs(lang, what, example),
        MistakeKind::AlreadyInZone { machine, zone } => already_in_zone(lang, machine, zone),
        MistakeKind::TooManyActions(most) => past_limit(lang, *most, words!(lang, "actions", "个操作")),
        MistakeKind::TooManyCaptions(most) => past_limit(lang, *most, words!(lang, "captions", "条字幕")),
        MistakeKind::TooManyMachines { found, most } => too_many_machines(lang, *found, *most),
        MistakeKind::TooManyAttempts { each, most } => too_many_attempts(lang, *each, *most),
        MistakeKind::Indented(key) => {
            say!(
                lang,
                "“{key}” belongs at the top level. Remove its indentation.",
                "“{key}”是顶层字段，请去掉它的缩进。"
            )
        }
        MistakeKind::NoUndo(verb) => say!(
            lang,
            "“{verb}” can't be undone, so it has no duration. Remove “for” and its time.",
            "“{verb}”无法撤销，因此没有持续时间。请删除“for”及其后的时间。"
        ),
        MistakeKind::DurationOfRole(example) => say!(
            lang,
            "A role can move to another machine before the fault ends. With “for”, name the machine, as in “{example}”. Or end \
             the fault in an event of its own.",
            "故障结束之前，角色可能已经转移到别的机器。使用“for”时请写机器名，例如“{example}”；或者另写一个事件来恢复。"
        ),
        MistakeKind::DurationWithoutTime => say!(
            lang,
            "“for” and “reboot” need a fixed start time. End the fault in an event of its own.",
            "“for”和“reboot”需要确定的开始时间。请另写一个事件来结束故障。"
        ),
        MistakeKind::Setting(error) => setting_error(lang, error),
        MistakeKind::Invalid(problem) => invalid(lang, problem),
        MistakeKind::Unsupported(reason) => unsupported(lang, reason),
    }
}

fn unsupported(lang: Lang, reason: &Unsupported) -> String {
    match reason {
        Unsupported::Daemon { daemon, machine } => say!(
            lang,
            "The lab doesn't model “{daemon}” as a program of its own on {machine}.",
            "本实验室没有把“{daemon}”模拟为 {machine} 上的独立进程。"
        ),
        Unsupported::RedisCluster => crate::inspector::log::product_rules::no_redis_cluster(lang).into(),
        Unsupported::ClusterReadReplicas => say!(
            lang,
            "“read_replicas” is for a master with standbys. To read from every node of a cluster, write \
             “clients: {{reads_anywhere: true}}”, and “reads: local” if the reads may be stale.",
            "“read_replicas”只适用于主备架构。要从集群的每个节点读取，请写“clients: {{reads_anywhere: true}}”；\
             允许读到旧数据时再加上“reads: local”。"
        ),
        Unsupported::AgentCrash => say!(
            lang,
            "The lab doesn't model Patroni dying while PostgreSQL keeps running. “stop patroni on” shuts it down gracefully.",
            "本实验室没有模拟 Patroni 崩溃而 PostgreSQL 继续运行的情况。“stop patroni on”表示正常关闭。"
        ),
        Unsupported::StopUnderAgent => say!(
            lang,
            "The lab doesn't model stopping the database gracefully while Patroni keeps running.",
            "本实验室没有模拟 Patroni 继续运行时正常关闭数据库的情况。"
        ),
        Unsupported::KafkaWithZookeeper => say!(
            lang,
            "The lab doesn't model Kafka with ZooKeeper. It uses KRaft: write “controller1” for one controller, or “controllers” \
             for the whole quorum.",
            "本实验室没有模拟基于 ZooKeeper 的 Kafka，而是使用 KRaft。单个控制器写“controller1”，全部控制器写“controllers”。"
        ),
        Unsupported::SyncStandby => say!(
            lang,
            "No standby is synchronous in this scenario. Write “standby”, or turn on synchronous replication.",
            "该场景中没有同步备节点。请写“standby”，或开启同步复制。"
        ),
        Unsupported::FixedOption(key) => say!(
            lang,
            "{key} can't change during a run. Timeouts, retries, health checks, overload protection and app.nodes can.",
            "{key} 不能在运行中修改。可以修改的有超时、重试、健康检查、过载保护和 app.nodes。"
        ),
        Unsupported::NoNodes(key) => say!(
            lang,
            "“{key}” can't be turned off. For servers without a database, write “app: 3” in place of this line.",
            "“{key}”不能关闭。如果只需要服务器而不需要数据库，请把这一行换成“app: 3”。"
        ),
        Unsupported::BackupsNotLast(names) => say!(
            lang,
            "Only the last servers can be backups. List them last, as in “nodes: [{names}]”.",
            "只有排在最后的服务器才能作为备用服务器。请把它们写在最后，例如“nodes: [{names}]”。"
        ),
        Unsupported::BackupIsNoServer(machine) => say!(
            lang,
            "{machine} can't be a backup, because it isn't one of the load balancer's servers.",
            "{machine} 不是负载均衡器的后端服务器，不能作为备用服务器。"
        ),
        Unsupported::NoJitter => say!(
            lang,
            "The lab doesn't model a backoff without jitter. With “full_jitter: false”, it adds up to half the backoff.",
            "本实验室没有模拟不带抖动的退避。“full_jitter: false”表示最多再加上退避时间的一半。"
        ),
        Unsupported::Unplug(rest) => say!(
            lang,
            "“unplug” takes one name. Write “isolate {rest}” for the network, “power off {rest}” for the power, or “cut” for one link.",
            "“unplug”只接受一个名称。断网请写“isolate {rest}”，断电请写“power off {rest}”，断开一条链路请用“cut”。"
        ),
        Unsupported::ReconnectOne => say!(
            lang,
            "“reconnect” needs both ends of a link. To end an isolation, write “heal”, which restores every link.",
            "“reconnect”需要写出链路的两端。要结束隔离，请写“heal”，它会恢复所有链路。"
        ),
        Unsupported::SyncTime { usual, most } => say!(
            lang,
            "A disk sync usually takes {usual} here, and “slow_disk” can stretch it to at most {most}. For more, raise the usual \
             time with a line such as “machines: {{sync: 10ms}}”.",
            "该场景中一次刷盘通常需要 {usual}，“slow_disk”最多只能把它延长到 {most}。如需更长，请调高通常的耗时，\
             例如加一行“machines: {{sync: 10ms}}”。"
        ),
    }
}

fn elsewhere(lang: Lang, key: &str, places: &[String]) -> String {
    let place = |place: &String| match place.split_once('.') {
        Some((outer, inner)) => say!(lang, "“{inner}:” in “{outer}:”", "“{outer}:”中的“{inner}:”"),
        None => format!("“{place}:”"),
    };
    let mut places: Vec<String> = places.iter().map(place).collect();
    let last = places.pop().unwrap_or_default();
    let others = places.join(words!(lang, ", ", "、"));
    let places = if others.is_empty() { last } else { say!(lang, "{others} or {last}", "{others}或{last}") };
    say!(
        lang,
        "“{key}” belongs below {places}. Move it there, and indent it.",
        "“{key}”应写在{places}的下面，并且缩进。"
    )
}

fn needs(lang: Lang, what: &str, example: &str) -> String {
    let key = example.split(':').next().unwrap_or_default();
    say!(
        lang,
        "“{what}” needs the key “{key}”. Add a line such as “{example}”.",
        "“{what}”需要“{key}”字段。请加一行，例如“{example}”。"
    )
}

fn already_in_zone(lang: Lang, machine: &str, zone: &str) -> String {
    say!(
        lang,
        "“{machine}” is already in zone “{zone}”. List each machine only once.",
        "“{machine}”已在可用区“{zone}”中。每台机器只能列出一次。"
    )
}

fn too_many_machines(lang: Lang, found: usize, most: usize) -> String {
    let excess = found.saturating_sub(most);
    say!(
        lang,
        "The scenario has {found} machines, counting client groups, but the limit is {most}. Lower “nodes” by {excess} in total.",
        "场景共有 {found} 台机器（含客户端组），上限是 {most} 台。请把各层的“nodes”一共减少 {excess}。"
    )
}

fn too_many_attempts(lang: Lang, each: [u8; 3], most: usize) -> String {
    let ([clients, balancers, apps], all) = (each, each.map(usize::from).iter().product::<usize>());
    say!(
        lang,
        "One request could be tried {all} times: {clients} by the clients × {balancers} by the load balancers × {apps} by the app \
         servers. The limit is {most}. Lower “attempts” or “retries”.",
        "一个请求最多会被尝试 {all} 次：客户端 {clients} 次 × 负载均衡器 {balancers} 次 × 应用服务器 {apps} 次，\
         上限是 {most} 次。请调低“attempts”或“retries”。"
    )
}

fn invalid(lang: Lang, problem: &Problem) -> String {
    if lang == Lang::En {
        return format!("{problem}.");
    }
    let field = if problem.path.is_empty() { String::new() } else { format!("{}：", problem.path) };
    let found =
        if problem.found.is_empty() { "缺失".to_owned() } else { format!("当前为 {}", found(lang, problem)) };
    format!("{field}{found}，应为：{}。", expected(lang, &problem.expected))
}

fn unknown(lang: Lang, noun: Noun, found: &str, closest: Option<&str>, known: &[String]) -> String {
    let name = match noun {
        Noun::Key => words!(lang, "key", "字段"),
        Noun::Choice => words!(lang, "choice", "选项"),
        Noun::Action => words!(lang, "action", "操作"),
        Noun::Machine => words!(lang, "machine", "机器"),
        Noun::Product => words!(lang, "product", "产品"),
        Noun::Scenario => words!(lang, "built-in scenario", "内置场景"),
        Noun::Zone => words!(lang, "zone or region", "可用区或地域"),
        Noun::LoadBalancer => words!(lang, "load balancer product", "负载均衡产品"),
    };
    let known = known.join(words!(lang, ", ", "、"));
    let advice = match (closest, noun) {
        (Some(closest), _) => did_you_mean(lang, closest),
        (None, Noun::Action | Noun::Scenario) => say!(lang, "Examples: {known}.", "常用的有：{known}。"),
        (None, _) => say!(lang, "Use one of these: {known}.", "可用的有：{known}。"),
    };
    say!(lang, "There is no {name} “{found}”. {advice}", "没有名为“{found}”的{name}。{advice}")
}

fn wanted(lang: Lang, wanted: &Wanted) -> String {
    match wanted {
        Wanted::Time => say!(lang, "a time such as 500ms, 30s or 1m30s", "带单位的时间（如 500ms、30s、1m30s）"),
        Wanted::Percentage => say!(lang, "a percentage such as 5%", "百分比（如 5%）"),
        Wanted::Factor => say!(lang, "a factor such as 2x", "倍数（如 2x）"),
        Wanted::Number => say!(lang, "a number", "数字"),
        Wanted::WholeNumber => say!(lang, "a whole number", "整数"),
        Wanted::WrittenValue => written_value(lang),
        Wanted::Ordinal => say!(lang, "a number, counted from 1", "从 1 开始的编号"),
        Wanted::Range(min, max) if min == max => say!(lang, "the value {min}", "固定值 {min}"),
        Wanted::Range(min, max) => say!(lang, "a value from {min} to {max}", "介于 {min} 和 {max} 之间的值"),
        Wanted::Below(limit) => say!(lang, "a value below {limit}", "小于 {limit} 的值"),
        Wanted::Flag => say!(lang, "true or false", "布尔值（true 或 false）"),
        Wanted::Text => say!(lang, "a text, in quotes if it starts with a bracket", "文本（以括号开头时请加引号）"),
        Wanted::List => say!(lang, "a list such as [first, second]", "列表（如 [a, b]）"),
        Wanted::Keys(key) => {
            say!(lang, "indented keys below it, such as “{key}:”", "写在它下面并缩进的字段（如“{key}:”）")
        }
        Wanted::Name(name) => say!(lang, "only the name {name}, which has no options", "单独的名称 {name}，它没有选项"),
        Wanted::Nodes => {
            say!(
                lang,
                "a number, or names such as [db1, db2, db3] or [\"main db\"]",
                "节点数量，或 [db1, db2, db3]、[\"main db\"] 这样的名称列表"
            )
        }
        Wanted::Event => say!(lang, "lines such as “- 15s: kill A”", "形如“- 15s: kill A”的行"),
        Wanted::OneAction => say!(lang, "one action, such as “freeze A”", "一个操作（如“freeze A”）"),
        Wanted::OneMachine => say!(lang, "one machine, not a group", "单台机器，而不是一组机器"),
        Wanted::FixedMachine(name) => {
            say!(lang, "a machine's name such as {name}, not a role", "机器名（如 {name}），而不是角色")
        }
        Wanted::DataNode(name) => say!(lang, "a data node such as {name}", "数据节点（如 {name}）"),
        Wanted::Member(name) => say!(lang, "a member of the ensemble, such as {name}", "集群成员（如 {name}）"),
        Wanted::Rate => say!(lang, "a rate such as 200/s", "请求速率（如 200/s）"),
        Wanted::WholeRate => {
            say!(lang, "a whole number of requests per second, such as 100/s", "整数的每秒请求数（如 100/s）")
        }
        Wanted::Zones => say!(
            lang,
            "a number, names such as [east, west], or lines such as “east: [app-1, A]”",
            "可用区数量、[east, west] 这样的名称列表，或形如“east: [app-1, A]”的行"
        ),
        Wanted::TwoZones => say!(lang, "two different zones", "两个不同的可用区"),
    }
}

/// Describes an error in the syntax of YAML.
pub fn syntax(lang: Lang, kind: &ErrorKind) -> String {
    match kind {
        ErrorKind::TooLarge(max) => {
            say!(lang, "The text is too long. Shorten it to {max} bytes.", "文本过长，请缩短到 {max} 字节以内。")
        }
        ErrorKind::TooDeep => {
            say!(
                lang,
                "The values are nested too deeply. Check the brackets and the indentation.",
                "嵌套层数过多，请检查括号和缩进。"
            )
        }
        ErrorKind::TooManyValues => say!(
            lang,
            "There are too many values, counting those that aliases (*name) repeat. Remove some.",
            "值的数量过多（包括别名 *name 展开后的内容），请删减。"
        ),
        ErrorKind::SeveralDocuments => say!(
            lang,
            "A second document starts here. Remove the “---”, or put each document in its own file.",
            "这里开始了第二个文档。请删除“---”，或把每个文档放在单独的文件中。"
        ),
        ErrorKind::DuplicateKey(key, first) => say!(
            lang,
            "“{key}” is already on line {first}. Remove one of the two, or merge them.",
            "“{key}”已在第 {first} 行出现过。请删除其中一个，或把两处合并。"
        ),
        ErrorKind::Tab => {
            say!(lang, "YAML doesn't allow a tab here. Use spaces.", "YAML 不允许在这里使用制表符（Tab），请改用空格。")
        }
        ErrorKind::Indentation => say!(
            lang,
            "This line doesn't line up. Give the keys or items of one block the same indentation.",
            "这一行没有对齐。同一层的字段或列表项必须缩进相同。"
        ),
        ErrorKind::ExtraColon => say!(
            lang,
            "This line has a second colon. Put the text in quotes, or start a new line for each key.",
            "这一行有第二个冒号。请给文本加上引号，或者每个字段各写一行。"
        ),
        ErrorKind::MissingColon => {
            say!(lang, "A colon is missing. Write “key: value”.", "缺少冒号，请写成“字段: 值”。")
        }
        ErrorKind::Quotes => {
            say!(
                lang,
                "The quotes don't match. Put one pair around the whole text.",
                "引号不配对。请用一对英文引号括住整段文本。"
            )
        }
        ErrorKind::Brackets => say!(
            lang,
            "The brackets don't match. Close each [ and {{, and put commas between the items.",
            "括号不配对。每个 [ 和 {{ 都要闭合，各项之间用英文逗号分隔。"
        ),
        ErrorKind::Backslash => say!(
            lang,
            "In double quotes, a backslash starts an escape sequence. Write \\\\, or use single quotes.",
            "双引号中的反斜杠表示转义。请写成 \\\\，或改用单引号。"
        ),
        ErrorKind::UnknownAlias => say!(
            lang,
            "A value that starts with * is an alias, but no anchor has this name. Put the text in quotes.",
            "以 * 开头的值是别名，但没有同名的锚点。请给文本加上引号。"
        ),
        ErrorKind::SpecialCharacter => say!(
            lang,
            "A character on this line has a special meaning in YAML. Put the text in quotes.",
            "这一行有字符在 YAML 中具有特殊含义，请给文本加上引号。"
        ),
    }
}

fn past_limit(lang: Lang, most: usize, things: &str) -> String {
    say!(
        lang,
        "A scenario can have {most} {things}, and this line goes past that.",
        "一个场景最多可以有 {most} {things}，从这一行起超出了上限。"
    )
}

/// Says what a value of `x` has to be.
pub(super) fn written_value(lang: Lang) -> String {
    let most = ha_lab_systems::ha::own_value::MAX_LABEL_CHARS;
    say!(
        lang,
        "a number or a text of 1 to {most} visible characters, without spaces around it",
        "数字，或 1 到 {most} 个字符的文字（前后没有空格，也不含看不见的字符）"
    )
}
