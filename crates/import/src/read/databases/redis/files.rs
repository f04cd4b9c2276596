//! Works out which lines each Redis process gets, if no container shows how it starts.

use std::net::IpAddr;

use super::{Directive, directives};
use crate::part::table;
use crate::source::Source;
use crate::{Doubt, names, paths, read, template};

/// The most includes that are followed in one configuration.
const MAX_INCLUDES: usize = 16;
/// The most bytes that includes add to all configurations.
const MAX_INCLUDED_BYTES: usize = 16 << 20;
const DEFAULT_PORT: &str = "6379";

/// Returns the path that a line includes. nginx's directive ends with a semicolon.
pub(crate) fn included_path(line: &str) -> Option<&str> {
    let (keyword, path) = line.trim().split_once([' ', '\t'])?;
    (keyword.eq_ignore_ascii_case("include") && !path.contains(';')).then(|| path.trim().trim_matches(['"', '\'']))
}

fn included_paths(text: &Source) -> Vec<&str> {
    text.text.lines().filter_map(included_path).take(MAX_INCLUDES).collect()
}

/// Follows the includes among an import's texts.
struct Includes<'a> {
    /// Each text, with the paths that it includes.
    texts: Vec<(&'a Source, Vec<&'a str>)>,
    bytes_left: usize,
    /// The names of the files that an include may mean instead of the one that was read.
    rivals: Vec<String>,
}

impl<'a> Includes<'a> {
    /// Returns the files at a path, and a doubt if other files fit as well.
    ///
    /// A relative path starts in the process's working directory, which is unknown. So the files are those whose paths end
    /// most like it, and of these the nearest to the including file.
    fn resolve(&mut self, from: &str, path: &str) -> (Vec<&'a Source>, Option<Doubt>) {
        let lower = path.to_lowercase();
        let (wanted, beside) = (paths::components(&lower), format!("{}{path}", paths::folder(from)));
        let is_pattern = path.contains(['*', '?']);
        let rank = |file: &Source| {
            let name = file.name.to_lowercase();
            let own = paths::components(name.trim_end_matches(".j2"));
            let alike = wanted.iter().rev().zip(own.iter().rev()).take_while(|(part, own)| paths::matches(part, own));
            let is_beside = !paths::under(std::slice::from_ref(file), &beside).is_empty();
            (is_beside, alike.count(), paths::shared_folders(from, &file.name), std::cmp::Reverse(own.len()))
        };
        // A file with the same line is another node's copy.
        let others = self.texts.iter().filter(|(file, own)| file.name != from && !own.contains(&path));
        let mut found: Vec<_> = others.map(|(file, _)| (rank(file), *file)).collect();
        found.retain(|((is_beside, alike, ..), _)| *is_beside || *alike > usize::from(is_pattern));
        let best = found.iter().map(|(rank, _)| *rank).max();
        let mut files: Vec<_> = found.iter().filter(|(rank, _)| Some(*rank) == best).map(|(_, file)| *file).collect();
        if is_pattern {
            ha_lab_systems::sort::by(&mut files, |first, second| first.name.cmp(&second.name));
            return (files, None);
        }
        // Unless the path or a common folder leads to one file, any file of that name may be meant.
        found.retain(|(own, _)| best.is_some_and(|best| (own.0, own.1, own.2) == (best.0, best.1, best.2)));
        let doubt = found.iter().any(|(_, file)| file.text != files[0].text).then_some(Doubt::Rival);
        let rivals = found.iter().map(|(_, file)| &file.name).filter(|name| **name != files[0].name);
        self.rivals.extend(rivals.cloned());
        files.truncate(1);
        (files, doubt)
    }

    /// Appends a file's lines, with those of the included files in their places. `read` has the names of the files so far.
    fn expand(&mut self, file: &Source, read: &mut Vec<String>, whole: &mut Source) {
        let mut tries = 0..MAX_INCLUDES;
        for (line, text) in file.lines() {
            let path = included_path(text).filter(|_| read.len() <= MAX_INCLUDES && tries.next().is_some());
            let (files, doubt) = path.map_or_default(|path| self.resolve(&file.name, path));
            let size: usize = files.iter().map(|other| other.doubted(None).size()).sum();
            let is_too_much = size > self.bytes_left || read.len() + files.len() > MAX_INCLUDES + 1;
            if files.is_empty() || is_too_much || files.iter().any(|other| read.contains(&other.name)) {
                whole.push(text, file.place(line));
                continue;
            }
            self.bytes_left -= size;
            whole.push("", file.place(line));
            for other in files {
                read.push(other.name.clone());
                self.expand(&other.doubted(doubt.or(file.place(line).doubt)), read, whole);
            }
        }
    }
}

/// Replaces the Redis files among the sources by one configuration for each process. Returns the included files' names.
pub(crate) fn load(sources: &mut Vec<Source>, texts: &[&Source]) -> Vec<String> {
    let is_redis = |source: &Source| source.member.is_none() && source.is_for("redis-sentinel");
    let mut includes = Includes {
        texts: texts.iter().map(|text| (*text, included_paths(text))).collect(),
        bytes_left: MAX_INCLUDED_BYTES,
        rivals: Vec::new(),
    };
    // A file may have nothing typical of Redis but what it includes.
    let is_unrecognized = |text: &&&Source| {
        paths::extension(&text.name) == "conf"
            && !included_paths(text).is_empty()
            && sources.iter().all(|source| source.name != text.name)
    };
    let unrecognized: Vec<Source> = texts.iter().filter(is_unrecognized).map(|text| (*text).clone()).collect();
    let (redis, mut included) = (Some(table("redis-sentinel")), Vec::new());
    for mut source in std::mem::take(sources).into_iter().chain(unrecognized) {
        if (is_redis(&source) || source.product.is_none()) && !included_paths(&source).is_empty() {
            includes.rivals.clear();
            let (mut read, mut whole) = (vec![source.name.clone()], Source::empty(&source.name));
            includes.expand(&source, &mut read, &mut whole);
            if source.product.is_none() && read::recognize(&whole) != redis {
                continue;
            }
            included.append(&mut includes.rivals);
            // Files that include each other would leave no configuration.
            if !included.contains(&source.name) {
                included.extend(read.into_iter().skip(1));
            }
            (whole.product, whole.is_in_folder) = (redis, source.is_in_folder);
            source = doubt_overridable(&whole);
        }
        sources.push(source);
    }
    let nodes: Vec<Option<Node>> = sources.iter().map(|source| Node::of(source).filter(|_| is_redis(source))).collect();
    let verdicts = choose(sources, &nodes, &included);
    for (source, verdict) in std::mem::take(sources).into_iter().zip(verdicts) {
        match verdict {
            Verdict::Loaded if is_redis(&source) && included.contains(&source.name) => {}
            Verdict::Loaded | Verdict::AlsoMaster => sources.push(source),
            Verdict::Rival => sources.push(source.doubted(Some(Doubt::Rival))),
            Verdict::NotLoaded => {}
        }
    }
    included
}

/// Doubts the lines that a missing file can change: those before its `include`, and `save` lines, which add up.
fn doubt_overridable(source: &Source) -> Source {
    let mut missing = source.text.lines().filter_map(included_path).count();
    let has_missing = missing > 0;
    source.doubted_where(|line| {
        missing -= usize::from(included_path(line).is_some());
        (missing > 0 || has_missing && line.trim_start().starts_with("save ")).then_some(Doubt::MissingInclude)
    })
}

/// Where a data node listens, and what it replicates from.
struct Node {
    /// Its addresses. It is empty if they may be any.
    addresses: Vec<IpAddr>,
    port: String,
    master: Option<(String, String)>,
}

impl Node {
    /// Returns `None` for a Sentinel and for a node of Redis Cluster.
    fn of(source: &Source) -> Option<Self> {
        let lines: Vec<Directive> = directives(source).collect();
        let last = |name: &str| lines.iter().rfind(|line| line.name == name).map(|line| line.arguments.as_slice());
        let is_cluster = last("cluster-enabled").is_some_and(|value| value[0].eq_ignore_ascii_case("yes"));
        let master = last("replicaof").filter(|master| !master[0].eq_ignore_ascii_case("no"));
        (!is_cluster && lines.iter().all(|line| line.master.is_none())).then(|| Self {
            addresses: bound(&lines).map_or_default(|(addresses, _)| addresses),
            port: last("port").map_or(DEFAULT_PORT, |port| &port[0]).to_owned(),
            master: master.map(|master| (master[0].clone(), master.get(1).cloned().unwrap_or_default())),
        })
    }

    fn may_listen_at(&self, (host, port): &(String, String)) -> bool {
        let is_known = |port: &str| port.parse::<u16>().is_ok();
        (self.port == *port || !is_known(port) || !is_known(&self.port))
            && (self.addresses.is_empty() || host.parse().map_or(true, |host| self.addresses.contains(&host)))
    }

    fn is_same_as(&self, other: &Self) -> bool {
        self.port == other.port
            && !template::has_variable(&self.port)
            && self.addresses.iter().any(|address| !address.is_loopback() && other.addresses.contains(address))
    }
}

/// Returns the addresses of the last `bind` directive and its line, unless one is a wildcard, a name or a variable.
fn bound(lines: &[Directive]) -> Option<(Vec<IpAddr>, usize)> {
    let bind = lines.iter().rfind(|line| line.name == "bind")?;
    let address =
        |text: &String| text.trim_start_matches('-').parse().ok().filter(|own: &IpAddr| !own.is_unspecified());
    Some((bind.arguments.iter().map(address).collect::<Option<_>>()?, bind.line))
}

/// Returns the address that tells a server's host from other hosts, and its line.
pub(super) fn own_address(lines: &[Directive]) -> Option<(String, usize)> {
    let (addresses, line) = bound(lines)?;
    Some((addresses.iter().map(IpAddr::to_string).find(|address| !names::is_loopback(address))?, line))
}

/// Whether a process loads a file as its configuration.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Verdict {
    /// It does, unless another file includes this one.
    Loaded,
    /// The replicas include the master's file.
    AlsoMaster,
    /// It loads this file or another one.
    Rival,
    NotLoaded,
}

/// Chooses among the files that could be the master's, and among those for one address and port.
fn choose(sources: &[Source], nodes: &[Option<Node>], included: &[String]) -> Vec<Verdict> {
    let mut verdicts = vec![Verdict::Loaded; sources.len()];
    let all = nodes.iter().enumerate().filter_map(|(at, node)| Some((at, node.as_ref()?)));
    let (shared, own): (Vec<_>, Vec<_>) = all.partition(|(at, _)| included.contains(&sources[*at].name));
    let (replicas, mut masters): (Vec<_>, Vec<_>) = own.into_iter().partition(|(_, node)| node.master.is_some());
    let is_followed = |node: &Node| {
        node.master.is_none() && replicas.iter().flat_map(|(_, each)| &each.master).any(|at| node.may_listen_at(at))
    };
    if masters.iter().any(|(_, node)| is_followed(node)) {
        for (at, _) in masters.extract_if(.., |(_, node)| !is_followed(node)) {
            verdicts[at] = Verdict::NotLoaded;
        }
    } else if masters.is_empty() {
        let is_master = |(_, node): &&(usize, &Node)| {
            is_followed(node) && replicas.iter().all(|(_, replica)| replica.port != node.port)
        };
        if let Some((at, _)) = shared.iter().find(is_master) {
            verdicts[*at] = Verdict::AlsoMaster;
        }
    }
    let differ = |first: usize, second: usize| sources[first].text != sources[second].text;
    if !replicas.is_empty() && masters.iter().any(|(at, _)| differ(*at, masters[0].0)) {
        for (at, _) in &masters {
            verdicts[*at] = Verdict::Rival;
        }
    }
    for (at, node) in &replicas {
        let first = replicas.iter().find(|(_, other)| other.is_same_as(node));
        if let Some((first, _)) = first.filter(|(first, _)| first != at && differ(*first, *at)) {
            (verdicts[*first], verdicts[*at]) = (Verdict::Rival, Verdict::NotLoaded);
        }
    }
    verdicts
}
