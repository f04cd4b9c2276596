//! Writes the configuration of a Redis or Sentinel container, from its file, its scripts, its flags and Bitnami's variables.

use super::images::{Daemon, VARIABLES};
use super::known_images::Image;
use super::{Container, Platform, Variable, mounts};
use crate::source::Source;
use crate::{DefectKind, Doubt, Place, paths, template, transcript};

/// The file that replaces the `redis.conf` of Bitnami's image, and the one that is included at its end.
pub(super) const BITNAMI_FILE: &str = "/opt/bitnami/redis/mounted-etc/redis.conf";
const BITNAMI_OVERRIDES: &str = "/opt/bitnami/redis/mounted-etc/overrides.conf";
/// The most files that are included in one configuration.
const MAX_INCLUDES: usize = 16;

const SENTINEL_DIRECTIVES: [&str; 4] = [
    "sentinel monitor ",
    "sentinel down-after-milliseconds ",
    "sentinel failover-timeout ",
    "sentinel parallel-syncs ",
];
const NODE_DIRECTIVES: [&str; 16] = [
    "replicaof ",
    "slaveof ",
    "min-replicas-to-write ",
    "min-slaves-to-write ",
    "min-replicas-max-lag ",
    "min-slaves-max-lag ",
    "replica-priority ",
    "slave-priority ",
    "repl-timeout ",
    "cluster-enabled ",
    "repl-diskless-sync-delay ",
    "repl-backlog-size ",
    "client-output-buffer-limit ",
    "appendonly ",
    "appendfsync ",
    "save ",
];

/// The directives with addresses, ports and passwords.
const NETWORK_DIRECTIVES: [&str; 20] = [
    "rename-command ",
    "sentinel rename-command ",
    "port ",
    "tls-port ",
    "bind ",
    "protected-mode ",
    "requirepass ",
    "masterauth ",
    "masteruser ",
    "aclfile ",
    "user default ",
    "replica-announce-ip ",
    "replica-announce-port ",
    "slave-announce-ip ",
    "slave-announce-port ",
    "sentinel auth-pass ",
    "sentinel auth-user ",
    "sentinel announce-ip ",
    "sentinel announce-port ",
    "sentinel sentinel-pass ",
];
/// The variables of Bitnami's images that each give one such directive.
const NODE_VARIABLES: [(&str, &str); 5] = [
    ("port", "REDIS_PORT_NUMBER"),
    ("requirepass", "REDIS_PASSWORD"),
    ("masterauth", "REDIS_MASTER_PASSWORD"),
    ("replica-announce-ip", "REDIS_REPLICA_IP"),
    ("replica-announce-port", "REDIS_REPLICA_PORT"),
];
const SENTINEL_VARIABLES: [(&str, &str); 6] = [
    ("port", "REDIS_SENTINEL_PORT_NUMBER"),
    ("requirepass", "REDIS_SENTINEL_PASSWORD"),
    ("sentinel auth-pass MASTER", "REDIS_MASTER_PASSWORD"),
    ("sentinel auth-user MASTER", "REDIS_MASTER_USER"),
    ("sentinel announce-ip", "REDIS_SENTINEL_ANNOUNCE_IP"),
    ("sentinel announce-port", "REDIS_SENTINEL_ANNOUNCE_PORT"),
];

pub(super) fn monitors(file: &Source) -> bool {
    file.text
        .lines()
        .any(|line| SENTINEL_DIRECTIVES.iter().any(|name| line.trim_start().to_ascii_lowercase().starts_with(name)))
}

pub(super) fn is_sentinel(container: &Container) -> bool {
    let words = || container.command.text.split([' ', '\n', '"', '\'', ';']).map(paths::base_name);
    let is_server = |word: &str| word.ends_with("-server");
    let first = words().find(|word| is_server(word) || ["redis-sentinel", "valkey-sentinel"].contains(word));
    let starts = |daemon| container.launch.starts(daemon, container);
    match first {
        _ if starts(Daemon::Sentinel) && !starts(Daemon::Redis) => true,
        _ if words().any(|word| word == "--sentinel") => true,
        Some(_) => !words().any(is_server),
        None => {
            let is_named = container.platform != Platform::Kubernetes || container.command.text.is_empty();
            container.image.contains("sentinel") && container.image.contains("bitnami")
                || container.has_sentinel_port
                || words().any(|word| word.contains("sentinel") && word.contains('.'))
                || is_named && container.name.contains("sentinel")
                || container.variable("SENTINEL").is_some_and(|variable| variable.value == "true")
        }
    }
}

/// Whether the command starts one of the two in the background, and then the other.
pub(super) fn runs_node_and_sentinel(container: &Container) -> bool {
    let text = container.command.text.replace("&&", ";");
    let starts = |is_sentinel: bool| {
        text.split(['&', ';']).any(|command| {
            let has = |name: &str| command.split([' ', '\n', '"', '\'']).any(|word| paths::base_name(word) == name);
            let sentinel = has("--sentinel") || has("redis-sentinel");
            if is_sentinel { sentinel } else { has("redis-server") && !sentinel }
        })
    };
    text.contains('&') && starts(true) && starts(false)
}

/// What a container's start shows, apart from its configuration.
#[derive(Clone, Default)]
pub(crate) struct Start {
    /// Why the server exits at once.
    pub failure: Option<(DefectKind, Place)>,
    /// Whether it runs Redis 7 or later.
    pub is_recent: bool,
    /// Whether it runs Redis 6.2 or later, and no script can set `resolve-hostnames`.
    pub needs_address: bool,
    /// The lines of its scripts that edit files, which may replace a host name.
    pub edits: String,
}

pub(super) fn start(daemon: Daemon, container: &Container) -> Start {
    let launch = &container.launch;
    let base = container.image.split_whitespace().next_back().unwrap_or_default();
    let tag = paths::base_name(base).split_once(':').map_or("latest", |(_, tag)| tag);
    let mut numbers = tag.split(['.', '-']).map(|number| number.parse::<u32>().ok());
    let version = match (numbers.next().flatten(), numbers.next().flatten()) {
        _ if launch.image != Image::Redis => (0, 0),
        (Some(major), minor) => (major, minor.unwrap_or(u32::MAX)),
        (None, _) => (if template::has_variable(tag) || base.contains('@') { 0 } else { u32::MAX }, 0),
    };
    let may_resolve = launch.scripts.iter().any(|script| script.text.contains("resolve-hostnames"));
    Start {
        failure: failure(daemon, container).filter(|_| matches!(daemon, Daemon::Redis | Daemon::Sentinel)),
        is_recent: version >= (7, 0),
        needs_address: version >= (6, 2) && launch.gap.is_none() && !may_resolve,
        edits: launch.edit_lines().collect(),
    }
}

/// Returns why a server can't use the file that its command names. A Sentinel saves its state there.
fn failure(daemon: Daemon, container: &Container) -> Option<(DefectKind, Place)> {
    let paths = container.launch.paths(daemon, container);
    let command = container.command.place(1);
    if paths.gap.is_some() || !container.launch.starts(daemon, container) || command.line == 0 {
        return None;
    }
    let Some(path) = paths.named.first() else {
        return (daemon == Daemon::Sentinel).then_some((DefectKind::NoWritableFile, command));
    };
    let mounts = container
        .mounts
        .iter()
        .filter(|(at, _)| paths::is_inside(path, at) || paths::components(at) == paths::components(path));
    let is_absent = container.launch.is_direct() && !container.image.contains(' ') && !paths.are_provided(container);
    match mounts.max_by_key(|(at, _)| at.len()) {
        _ if paths.named.len() > 1 || !path.starts_with('/') => None,
        Some((_, read_only)) => {
            read_only.clone().filter(|_| daemon == Daemon::Sentinel).map(|line| (DefectKind::NoWritableFile, line))
        }
        None => (is_absent && container.missing.is_empty()).then_some((DefectKind::NoSuchFile, command)),
    }
}

/// Whether addresses or passwords may come from variables that the lab doesn't read, or belong to another server.
pub(super) fn hides_settings(container: &Container) -> bool {
    let is_unread = |name: &str| {
        name.starts_with("REDIS_") && ["FILE", "_TLS_", "_SENTINEL_HOST"].iter().any(|word| name.contains(word))
    };
    container.variables.iter().any(|each| is_unread(&each.name) && each.value != "no")
        || runs_node_and_sentinel(container)
}

/// Returns the line that puts Redis's data folder in memory.
pub(super) fn data_in_memory(container: &Container) -> Option<Place> {
    let file = Daemon::Redis.files(container).into_iter().find(|file| !file.is_ignored()).unwrap_or_default();
    let lines = file.text.lines().chain(container.command.text.lines());
    let mut stated =
        lines.flat_map(|line| directives_in(line, &["dir "])).filter_map(|line| line.split_whitespace().nth(1));
    let usual = if container.image.contains("bitnami") { "/bitnami/redis/data" } else { "/data" };
    let folder = stated.next_back().map(|folder| folder.trim_matches('"')).filter(|folder| folder.starts_with('/'));
    let data = format!("{}/dump.rdb", folder.unwrap_or(usual));
    container.in_memory.iter().find(|(target, _)| paths::is_inside(&data, target)).map(|(_, place)| place.clone())
}

/// Returns the lines in the order in which Redis gets them, each with its doubt.
pub(super) fn configuration(daemon: Daemon, container: &Container) -> Source {
    let mut source = Source::empty(&container.manifest);
    let overrides = container.files.iter().find(|(path, _)| path == BITNAMI_OVERRIDES).map(|(_, file)| file);
    let overrides = overrides.filter(|_| daemon == Daemon::Redis && has_bitnami_defaults(container));
    let mut files = daemon.files(container);
    files.retain(|file| container.scripts().chain(overrides).all(|other| other.text != file.text));
    let is_included = |file: &Source| {
        let mut included =
            files.iter().flat_map(|other| other.text.lines()).filter_map(|line| included(line, container));
        included.any(|other| other.text == file.text)
    };
    // Of several files that may be loaded, only the first is read.
    let (mut read, is_confirmed) = (Vec::new(), |file: &Source| file.place(1).doubt.is_none());
    for (index, file) in files.iter().filter(|file| !is_included(file)).enumerate() {
        if index == 0 || is_confirmed(file) {
            append_with_includes(file, container, &mut read, &mut source);
        }
    }
    if daemon == Daemon::Redis {
        bitnami_node(container, &mut source);
        if let Some(file) = overrides {
            source.append(file);
        }
        flags_in_variables(container, &mut source);
    }
    append_scripts(daemon, container, &mut source);
    if daemon == Daemon::Sentinel {
        bitnami_sentinel(container, &mut source);
    } else if let Some(place) = data_in_memory(container) {
        source.push("appendonly no", place.clone());
        source.push("save \"\"", place);
    }
    source
}

/// Returns the file that a line includes, if the container has it.
fn included<'a>(line: &str, container: &'a Container) -> Option<&'a Source> {
    let path = line.trim().strip_prefix("include ")?.trim_matches([' ', '"']);
    mounts::at(&container.files, path, &container.working_dir).first().copied()
}

fn append_with_includes<'a>(file: &Source, container: &'a Container, read: &mut Vec<&'a str>, source: &mut Source) {
    for (line, text) in file.lines() {
        let is_new = |other: &&Source| read.len() < MAX_INCLUDES && !read.contains(&other.text.as_str());
        match included(text, container).filter(is_new) {
            Some(other) => {
                read.push(&other.text);
                append_with_includes(&other.doubted(file.place(line).doubt), container, read, source);
            }
            None => source.push(text, file.place(line)),
        }
    }
}

/// Adds the flags in the scripts and the command, and the directives that they write to files.
fn append_scripts(daemon: Daemon, container: &Container, source: &mut Source) {
    let launch = &container.launch;
    let paths = launch.paths(daemon, container);
    let own = if daemon == Daemon::Sentinel { &SENTINEL_DIRECTIVES[..] } else { &NODE_DIRECTIVES };
    let names = &[own, &NETWORK_DIRECTIVES].concat();
    let from_files: Vec<Place> = source.lines().map(|(line, _)| source.place(line)).collect();
    // A folder of scripts may be mounted in every container, although each runs only its own.
    let is_followed = launch.scripts.iter().any(|script| container.scripts().any(|own| own.text == script.text));
    let idle = container.scripts().filter(|script| !launch.runs(script) && (paths.gap.is_some() || !is_followed));
    let idle = idle.map(|script| (script, paths.gap.or(Some(Doubt::NotRun))));
    let count = launch.scripts.len();
    for (index, (script, not_run)) in launch.scripts.iter().map(|script| (script, None)).chain(idle).enumerate() {
        let (documents, is_command) = (transcript::here_document_lines(script), index + 1 == count);
        let mut depth = 0_usize;
        for (line, text) in script.lines() {
            let (place, first) = (script.place(line), text.split_whitespace().next().unwrap_or_default());
            depth += usize::from(["if", "case"].contains(&first) || text.replace(' ', "").ends_with("(){"));
            let opening = documents.iter().find(|lines| lines.contains(&line)).map(|lines| lines.start() - 1);
            let is_skipped = !is_command && is_conditional(text) || opening.is_some() && from_files.contains(&place);
            for directive in directives_in(text, names).into_iter().filter(|_| !is_skipped) {
                let destination = match opening {
                    Some(opening) => launch.destination_at(&script.place(opening)),
                    None => launch.destination_of(&place, directive),
                };
                let doubt = match destination {
                    _ if text.contains(&format!("--{directive}")) => paths.doubt_about_flag(&place),
                    // The script that writes the file mentions it, so only its path can show that it is loaded.
                    Some(path) if paths.lead_to(path, container) => None,
                    Some(_) if paths.gap.is_none() && paths.named.is_empty() && !launch.runs_start_script => {
                        Some(Doubt::NotLoaded)
                    }
                    _ => paths.gap.or(Some(Doubt::Untraced)),
                };
                source.push(directive, place.doubted(not_run.or(doubt).or((depth > 0).then_some(Doubt::Conditional))));
            }
            let last = text.trim_end_matches([' ', ';']).rsplit([' ', ';', '\t']).next().unwrap_or_default();
            depth = depth.saturating_sub(usize::from(["fi", "esac"].contains(&last) || text == "}"));
        }
    }
}

/// Whether a script's line limits writes or promotions from inside a block, which may never run.
fn is_conditional(line: &str) -> bool {
    line.starts_with([' ', '\t'])
        && directives_in(line, &NODE_DIRECTIVES)
            .iter()
            .any(|directive| directive.starts_with("min-") || directive.contains("-priority"))
}

/// Returns the first line of the container's scripts that is left out because it may never run.
pub(super) fn first_conditional(container: &Container) -> Option<Place> {
    container.scripts().find_map(|script| Some(script.place(script.lines().find(|(_, text)| is_conditional(text))?.0)))
}

/// Returns the directives in a line of a script, whether they are flags, or text that is written to a file.
fn directives_in<'a>(line: &'a str, names: &[&str]) -> Vec<&'a str> {
    // A line can end with a flag whose argument is empty, as `--save ""` does.
    let lower = line.to_ascii_lowercase() + " ";
    let directive = |(at, _): (usize, &str)| {
        let (before, rest) = line.split_at(at);
        let command = before.rsplit(['&', ';']).next()?;
        let is_mention = command
            .split_whitespace()
            .any(|word| word.starts_with('#') || ["sed", "grep", "redis-cli"].contains(&word));
        let is_start =
            before.trim().is_empty() || ["\"", "'", "--", "\\n", "echo "].iter().any(|start| before.ends_with(start));
        let is_end = |rest: &str| [">", ";", "&", "|", "\\n", " --", " #"].iter().any(|end| rest.starts_with(end));
        (is_start && !is_mention)
            .then(|| rest[..template::len_until(rest, is_end)].trim_end_matches([' ', '\\', '"', '\'']))
    };
    names.iter().flat_map(|name| lower.match_indices(*name)).filter_map(directive).collect()
}

/// Whether Bitnami's setup writes its variables to `redis.conf`. It runs only before the image's own `run.sh`, and it
/// changes nothing if a whole `redis.conf` is mounted (`redis_configure_default` and `redis_override_conf`).
fn has_bitnami_defaults(container: &Container) -> bool {
    runs_setup(container, Image::BitnamiRedis) && !has_bitnami_file(container)
}

fn has_bitnami_file(container: &Container) -> bool {
    container.files.iter().map(|(path, _)| path).chain(&container.missing).any(|path| path == BITNAMI_FILE)
}

fn runs_setup(container: &Container, image: Image) -> bool {
    let launch = &container.launch;
    launch.image == image && launch.runs_entrypoint && launch.runs_start_script
}

/// Returns the line of a variable that Bitnami's setup reads unless it has a file, with its doubt.
fn setup_place(container: &Container, variable: &Variable, image: Image, has_file: bool) -> Place {
    let (launch, is_running) = (&container.launch, runs_setup(container, image));
    let doubt = launch.doubt_about_variable(&variable.name, launch.image == image, is_running);
    variable.place.doubted(if has_file && (is_running || image == Image::BitnamiSentinel) {
        Some(Doubt::FileWins)
    } else {
        doubt
    })
}

fn bitnami_node(container: &Container, source: &mut Source) {
    let given = |name| {
        let variable = container.variable(name).filter(|variable| !variable.value.is_empty())?;
        Some((&variable.value, setup_place(container, variable, Image::BitnamiRedis, has_bitnami_file(container))))
    };
    if let Some((_, place)) = given("REDIS_REPLICATION_MODE").filter(|(mode, _)| *mode != "master") {
        let host = container.variable("REDIS_MASTER_HOST").map_or("${REDIS_MASTER_HOST}", |host| &host.value);
        source.push(&format!("replicaof {host} {}", master_port(container)), place);
    }
    for (setting, name, default) in [("appendonly", "REDIS_AOF_ENABLED", "yes"), ("save", "REDIS_RDB_POLICY", "\"\"")] {
        if let Some((value, place)) = given(name) {
            source.push(&format!("{setting} {}", value.replace('#', " ")), place);
        } else if has_bitnami_defaults(container) {
            source.push(&format!("{setting} {default}"), Place::new(&container.manifest, 0));
        }
    }
    let is_master = given("REDIS_REPLICATION_MODE").is_some_and(|(mode, _)| mode == "master");
    let own = is_master.then_some(("masterauth", "REDIS_PASSWORD"));
    for (setting, name) in NODE_VARIABLES.into_iter().chain(own).filter(|_| container.image.contains("bitnami")) {
        if let Some((value, place)) = given(name) {
            source.push(&format!("{setting} {value}"), place);
        }
    }
}

fn master_port(container: &Container) -> &str {
    container.variable("REDIS_MASTER_PORT_NUMBER").map_or("6379", |port| &port.value)
}

/// Adds the flags in the variables that the start scripts of two images pass to Redis.
fn flags_in_variables(container: &Container, source: &mut Source) {
    let launch = &container.launch;
    for (name, image) in [("REDIS_EXTRA_FLAGS", Image::BitnamiRedis), ("REDIS_ARGS", Image::RedisStack)] {
        // The user's own command may pass the variable on.
        let is_in_script = |flags: &&Variable| launch.scripts.iter().any(|script| script.text.contains(&flags.value));
        let Some(flags) = container.variable(name).filter(|flags| !(flags.is_filled_in && is_in_script(flags))) else {
            continue;
        };
        let doubt = launch.doubt_about_variable(name, launch.image == image, launch.runs_start_script);
        for directive in directives_in(&flags.value, &[&NODE_DIRECTIVES[..], &NETWORK_DIRECTIVES].concat()) {
            source.push(directive, Place { variable: None, ..flags.place.doubted(doubt) });
        }
    }
}

fn bitnami_sentinel(container: &Container, source: &mut Source) {
    let has_file = monitors(&source.split_ignored()[0]);
    let is_likely = container.image.contains("bitnami") && container.launch.gap.is_some();
    let has_defaults = !has_file && (is_likely || runs_setup(container, Image::BitnamiSentinel));
    let value = |name, default| container.variable(name).map_or(default, |variable| variable.value.as_str());
    let (master, host) = (value("REDIS_MASTER_SET", "mymaster"), value("REDIS_MASTER_HOST", "redis"));
    for ((name, variables), default) in VARIABLES[3..].iter().zip(["2", "60000", "180000"]) {
        let (value, place) = match container.variable(variables[0]).filter(|each| !(has_file && each.is_filled_in)) {
            Some(variable) => (&*variable.value, setup_place(container, variable, Image::BitnamiSentinel, has_file)),
            None if has_defaults => (default, Place::new(&container.manifest, 0)),
            None => continue,
        };
        let start = if *name == "quorum" {
            format!("monitor {master} {host} {}", master_port(container))
        } else {
            format!("{name} {master}")
        };
        source.push(&format!("sentinel {start} {value}"), place);
    }
    for (setting, name) in SENTINEL_VARIABLES.into_iter().filter(|_| has_defaults) {
        if let Some(variable) = container.variable(name).filter(|variable| !variable.value.is_empty()) {
            let place = setup_place(container, variable, Image::BitnamiSentinel, false);
            source.push(&format!("{} {}", setting.replace("MASTER", master), variable.value), place);
        }
    }
}
