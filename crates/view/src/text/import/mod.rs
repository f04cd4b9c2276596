//! The texts of an import: its errors, its notes, and the reasons for its assumptions.

mod balancers;
pub mod connections;
mod databases;
pub mod defects;
pub mod deployment;
pub mod evidence;
mod scope;

use ha_lab_import::limits::{
    MAX_CONFIGURATIONS, MAX_DEPTH, MAX_EXPANDED_BYTES, MAX_FILE_BYTES, MAX_FILES, MAX_FOLDER_BYTES, MAX_FOLDER_FILES,
    MAX_INCLUDES, MAX_RESOURCES,
};
use ha_lab_import::{Choice, CountSource, ImportError, Limit, NodeCount, Note, Problem, Reason};

use ha_lab_text::forms::{mistake, products};
use ha_lab_text::{Lang, mistake, say, texts, words};

texts! {
    /// The fixed texts of an import's report.
    ImportTexts;

    used: "Settings that were used", "已采用的参数";
    assumed: "Defaults that were assumed", "按默认值处理的参数";
    unmodelled: "Settings that affect failover but are not modelled", "影响故障转移但未模拟的参数";
    notes: "Notes", "说明";
    product: "Product", "产品";
    setting: "Setting", "参数";
    value: "Value", "取值";
    place: "File and line", "文件和行号";
    reason: "Why", "原因";
    none: "None.", "无。";
}

/// Returns the message for an error, with its file and line.
pub fn error(lang: Lang, error: &ImportError) -> String {
    let problem = problem(lang, &error.problem);
    match &error.place {
        Some(place) => say!(lang, "{place}: {problem}", "{place}：{problem}"),
        None => problem,
    }
}

#[expect(clippy::too_many_lines, reason = "one arm for each problem")]
fn problem(lang: Lang, problem: &Problem) -> String {
    let list = |names: &[String]| names.join(words!(lang, ", ", "、"));
    match problem {
        Problem::TooManyFiles => {
            say!(lang, "You can import at most {MAX_FILES} files at once.", "一次最多导入 {MAX_FILES} 个文件。")
        }
        Problem::TooLarge(file) => {
            let limit = MAX_FILE_BYTES >> 20;
            say!(lang, "{file} is larger than the limit of {limit} MiB.", "{file} 超过了 {limit} MiB 的大小上限。")
        }
        Problem::ExpandsTooFar(file) => {
            let limit = MAX_EXPANDED_BYTES >> 20;
            say!(
                lang,
                "{file}: the variables and files of all containers and their replicas exceed the limit of {limit} MiB.",
                "{file}：所有容器及其副本的变量和文件合计超过了 {limit} MiB 的上限。"
            )
        }
        Problem::TooDeep => {
            say!(
                lang,
                "Blocks are nested more than {MAX_DEPTH} deep, or files refer to each other in a cycle.",
                "配置块的嵌套超过了 {MAX_DEPTH} 层，或文件之间存在循环引用。"
            )
        }
        Problem::NotRecognized(files) => {
            let files = list(files);
            say!(
                lang,
                "{files}: no settings of Patroni, Redis Sentinel, ZooKeeper, etcd, keepalived, HAProxy or nginx were found, \
                 and no Kubernetes Deployment.",
                "{files}：没有找到 Patroni、Redis Sentinel、ZooKeeper、etcd、keepalived、HAProxy 或 nginx 的配置，也没有 Kubernetes Deployment。"
            )
        }
        Problem::UnclosedBlock => {
            say!(lang, "The block that starts here has no closing brace.", "从这一行开始的配置块缺少右花括号。")
        }
        Problem::UnopenedBlock => {
            say!(lang, "This closing brace has no opening brace.", "这个右花括号没有对应的左花括号。")
        }
        Problem::UnclosedQuote => {
            say!(lang, "A quotation mark on this line is never closed.", "这一行的引号没有闭合。")
        }
        Problem::MissingSemicolon => {
            say!(lang, "This directive doesn't end with a semicolon.", "这条指令末尾缺少分号。")
        }
        Problem::Yaml(kind) => mistake::syntax(lang, kind),
        Problem::NothingToSimulate(product) if !product.is_load_balancer() => say!(
            lang,
            "There is no vrrp_instance to simulate. If it is in an included file, add that file.",
            "配置里没有可模拟的 vrrp_instance。如果它在被包含的文件里，请一并导入。"
        ),
        Problem::NothingToSimulate(product) => {
            let title = &product.title;
            say!(
                lang,
                "This {title} configuration has no backends to simulate. If they are in an included file, add that file.",
                "这份 {title} 配置里没有可模拟的后端。如果它们在被包含的文件里，请一并导入。"
            )
        }
        Problem::MissingFile(path) => say!(
            lang,
            "{path} is not among the files, and the others have nothing to simulate. Add it, or check the path and its case.",
            "文件中没有 {path}，其余文件也没有可模拟的内容。请一并导入，或检查路径及其大小写。"
        ),
        Problem::NoSuchSection(name, known) if known.is_empty() => {
            say!(
                lang,
                "There is no “{name}” to pick: the files have no named sections.",
                "无法选择“{name}”：文件里没有带名字的配置段。"
            )
        }
        Problem::NoSuchSection(name, known) => {
            let known = list(known);
            say!(lang, "The files have no “{name}”. They have: {known}.", "文件里没有“{name}”，可选的有：{known}。")
        }
        Problem::Unrelated(first, second) => {
            let (first, second) = (&first.title, &second.title);
            say!(
                lang,
                "The lab can't join {first} and {second} into one system. Import them separately.",
                "本实验室无法把 {first} 和 {second} 组成一个系统，请分别导入。"
            )
        }
        Problem::FolderTooLarge => {
            let size = MAX_FOLDER_BYTES >> 20;
            say!(
                lang,
                "A folder can have at most {MAX_FOLDER_FILES} files, and an import {size} MiB. Choose the files of one system.",
                "文件夹最多可有 {MAX_FOLDER_FILES} 个文件，一次最多导入 {size} MiB。请只选择某一个系统的文件。"
            )
        }
        Problem::Limit(limit) => past_limit(lang, *limit),
        Problem::TooManyConfigurations => say!(
            lang,
            "The files have more than {MAX_CONFIGURATIONS} containers or configurations.",
            "文件中的容器或配置超过了 {MAX_CONFIGURATIONS} 个。"
        ),
        Problem::NoSuchMachine(name, known) => {
            let known = list(known);
            say!(
                lang,
                "There is no machine “{name}”. The machines are: {known}.",
                "没有名为“{name}”的机器，现有的机器是：{known}。"
            )
        }
        Problem::NoDcs => say!(
            lang,
            "This system has no DCS, because no file is for Patroni.",
            "没有 Patroni 的配置文件，所以这个系统没有 DCS。"
        ),
        Problem::Foreign(file, kind) => scope::foreign(lang, file, *kind),
        Problem::Deployment(problem) => deployment::problem(lang, problem),
        Problem::Count(product, count, range) => {
            let (title, min, max) = (&product.title, range.start(), range.end());
            say!(
                lang,
                "The lab simulates {title} with {min} to {max} nodes, not {count}.",
                "本实验室模拟的 {title} 可以有 {min} 到 {max} 个节点，不能是 {count} 个。"
            )
        }
        Problem::SentinelCount(count, range) => {
            let (min, max) = (range.start(), range.end());
            say!(
                lang,
                "With this quorum, the lab simulates {min} to {max} Sentinels, not {count}.",
                "在这个 quorum 下，本实验室可以模拟 {min} 到 {max} 个哨兵，不能是 {count} 个。"
            )
        }
        Problem::NoSentinels => {
            say!(
                lang,
                "This system has no Sentinels, because no file is for Redis.",
                "没有 Redis 的配置文件，所以这个系统没有哨兵。"
            )
        }
        Problem::Scenario(error) => {
            let cause = error.mistakes.first().map_or_default(|first| mistake(lang, &first.kind));
            say!(lang, "The lab can't run this system. {cause}", "本实验室无法运行这个系统。{cause}")
        }
    }
}

/// Says why a value was assumed.
pub fn reason(lang: Lang, reason: &Reason) -> String {
    match reason {
        Reason::NotSet => say!(lang, "Not in the files", "文件中没有设置"),
        Reason::Variable(name, place) => {
            say!(lang, "{place}: the variable {name} has no value", "{place}：变量 {name} 没有取值")
        }
        Reason::VariableDefault(name, place) => {
            say!(lang, "{place}: the file's default for the variable {name}", "{place}：文件给变量 {name} 指定的默认值")
        }
        Reason::Simplified(place) => {
            say!(lang, "{place}: the lab's simplification of this line", "{place}：本实验室对这一行的简化")
        }
        Reason::Unconfirmed(place) => {
            say!(lang, "{place}: this line is unconfirmed, and was left out", "{place}：这一行未确认生效，已略去")
        }
        Reason::Rejected { error, place } => {
            let error = products::setting_error(lang, error);
            say!(lang, "{place}: {error}", "{place}：{error}")
        }
    }
}

/// Says how many nodes there are, and why.
pub fn node_count(lang: Lang, nodes: &NodeCount) -> String {
    let count = nodes.count;
    let subject = if nodes.product.is_load_balancer() {
        say!(lang, "Backends: {count}", "后端数量：{count}")
    } else {
        say!(lang, "Nodes: {count}", "节点数量：{count}")
    };
    with_source(lang, &subject, &nodes.source)
}

/// Says how many Sentinels there are, and where the number came from.
pub fn sentinel_count(lang: Lang, sentinels: &NodeCount) -> String {
    let count = sentinels.count;
    with_source(lang, &say!(lang, "Sentinels: {count}", "哨兵数量：{count}"), &sentinels.source)
}

/// Says how many members Patroni's DCS has, and where the number came from.
pub fn member_count(lang: Lang, members: &NodeCount) -> String {
    let count = members.count;
    with_source(lang, &say!(lang, "DCS members: {count}", "DCS 成员数量：{count}"), &members.source)
}

/// Lists the files that were skipped.
pub fn all_skipped(lang: Lang, files: &[&str]) -> String {
    let files = files.join(words!(lang, ", ", "、"));
    say!(lang, "These files were skipped: {files}.", "已跳过以下文件：{files}。")
}

fn with_source(lang: Lang, subject: &str, source: &CountSource) -> String {
    match source {
        CountSource::Listed(place) => say!(lang, "{subject}, as listed at {place}.", "{subject}，见 {place}。"),
        CountSource::Files => say!(lang, "{subject}, one for each configuration.", "{subject}，每份配置对应一个。"),
        CountSource::User => say!(lang, "{subject}, as you chose.", "{subject}，由你指定。"),
        CountSource::Assumed => {
            say!(lang, "{subject}. The files don't say, so this is assumed.", "{subject}。文件中没有写明，这是假定值。")
        }
    }
}

/// Says which of several sections was imported.
pub fn choice(lang: Lang, choice: &Choice) -> String {
    let (title, chosen) = (&choice.product.title, &choice.names[choice.chosen]);
    let others: Vec<&str> = choice.names.iter().filter(|name| *name != chosen).map(String::as_str).collect();
    let others = others.join(words!(lang, ", ", "、"));
    if let Some(profile) = chosen.strip_prefix("profile/") {
        return say!(
            lang,
            "Active Compose profile: {profile}. You can also pick {others}.",
            "启用的 Compose profile：{profile}。还可以选择 {others}。"
        );
    }
    say!(lang, "{title}: {chosen} was imported, and not {others}.", "{title}：导入了 {chosen}，未导入 {others}。")
}

/// Says that a file was skipped.
pub fn skipped(lang: Lang, file: &str) -> String {
    say!(
        lang,
        "{file} was skipped, because it isn't the configuration of a known product.",
        "{file} 不是已知产品的配置，已跳过。"
    )
}

/// Says that a value is missing or unusable, and what was taken instead.
pub fn replaced(lang: Lang, setting: &str, value: &str, why: &Reason) -> String {
    let reason = reason(lang, why);
    let reason = reason.trim_end_matches(['.', '。']);
    say!(lang, "{reason}. {setting} is assumed to be {value}.", "{reason}。{setting} 按 {value} 处理。")
}

/// Returns the sentence for a note.
pub fn note(lang: Lang, note: &Note) -> String {
    match note {
        Note::Adjusted { setting, written, effective, place } => say!(
            lang,
            "{place}: {setting} is {written} in the file, but {effective} is in effect.",
            "{place}：文件中的 {setting} 是 {written}，实际生效的是 {effective}。"
        ),
        Note::Conflict { setting, kept, ignored } if ignored.line == 0 => say!(
            lang,
            "{kept} sets {setting}, but another node doesn't. The lab uses that value for all nodes, so a failover may end differently.",
            "{kept} 设置了 {setting}，但有的节点没有设置。模拟时所有节点都采用这个值，因此故障转移后的结果可能与实际不同。"
        ),
        Note::Conflict { setting, kept, ignored } => say!(
            lang,
            "{setting} differs between {kept} and {ignored}. The first was used for all nodes.",
            "{kept} 和 {ignored} 的 {setting} 不一致，所有节点都采用前者。"
        ),
        Note::Include(place) => say!(
            lang,
            "{place}: this include wasn't followed. If the included files matter, import them too.",
            "{place}：没有读取这里包含的文件。如果其中有相关配置，请一并导入。"
        ),
        Note::Renamed(count) => say!(
            lang,
            "Machine names that were replaced: {count}. A name must be short and unique, without an address or a variable.",
            "已替换 {count} 个机器名。名字必须简短且不重复，不能含有地址或变量。"
        ),
        Note::ProductAssumed(product) => {
            let title = &product.title;
            say!(
                lang,
                "{title} was added with its defaults. Import its configuration too if you have it.",
                "已按默认配置补上 {title}。如果有它的配置文件，请一并导入。"
            )
        }
        Note::ProxyAssumed => say!(
            lang,
            "No file says how clients find the primary, so the HAProxy of Patroni's sample configuration is assumed. \
             Its own failure isn't simulated.",
            "文件中没有说明客户端如何找到主库，因此假定使用 Patroni 示例配置中的 HAProxy。未模拟它自身的故障。"
        ),
        Note::CountAssumed(product, count) => {
            let title = &product.title;
            say!(
                lang,
                "The files don't say how many machines run {title}, so {count} are assumed.",
                "文件中没有写明有几台机器运行 {title}，假定为 {count} 台。"
            )
        }
        Note::BackendsAssumed(count) => say!(
            lang,
            "The files don't say how many app servers there are, so {count} are assumed.",
            "文件中没有写明应用服务器的数量，假定为 {count} 台。"
        ),
        Note::PriorityAssumed(priority) => say!(
            lang,
            "A keepalived node has no file, so its priority is assumed to be {priority}. Add its file to be sure.",
            "有一个 keepalived 节点没有配置文件，假定其优先级为 {priority}。添加该节点的文件即可确认。"
        ),
        Note::CountReduced(product, listed, count) => {
            let title = &product.title;
            say!(
                lang,
                "The {title} configuration lists {listed} machines. The lab simulates {count}, which is its limit.",
                "{title} 的配置中有 {listed} 台机器，本实验室最多模拟 {count} 台。"
            )
        }
        Note::OnlyRoutedNodes => say!(
            lang,
            "The scenario has only the nodes that the proxy leads to. It doesn't show what happens if another one is promoted.",
            "导入的场景只包含代理能到达的节点，没有模拟其他节点被提升的情况。"
        ),
        Note::NginxAsProxy => say!(
            lang,
            "nginx is simulated as a proxy with health checks. The real one notices a failed member only when requests fail.",
            "nginx 按带有健康检查的代理来模拟。真实的 nginx 要等请求失败后才能发现成员故障。"
        ),
        Note::Deployment(note) => deployment::note(lang, note),
        Note::Scope(note) => scope::note(lang, note),
        Note::Database(note) => databases::note(lang, note),
        Note::Balancer(note) => balancers::note(lang, note),
    }
}

fn past_limit(lang: Lang, limit: Limit) -> String {
    match limit {
        Limit::Resources => say!(
            lang,
            "The files have more than {MAX_RESOURCES} Kubernetes resources. Import one namespace.",
            "文件中的 Kubernetes 资源超过了 {MAX_RESOURCES} 个，请只导入一个命名空间。"
        ),
        Limit::Deployments => say!(
            lang,
            "The files have more than {MAX_CONFIGURATIONS} Deployments. Import one namespace.",
            "文件中的 Deployment 超过了 {MAX_CONFIGURATIONS} 个，请只导入一个命名空间。"
        ),
        Limit::Includes => say!(
            lang,
            "Files are included more than {MAX_INCLUDES} times.",
            "引用其他文件的次数超过了 {MAX_INCLUDES} 次。"
        ),
    }
}
