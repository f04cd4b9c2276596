//! Decides what the servers behind a load balancer are, from their health check, their ports and the other files.

use super::record::Server;
use super::syntax::Statement;
use crate::part::Part;

const PRIMARY_PATHS: [&str; 4] = ["/primary", "/master", "/leader", "/read-write"];
/// The starts of Patroni's paths that select nodes for reading.
const REPLICA_PATHS: [&str; 7] = ["/replica", "/read-only", "/sync", "/async", "/quorum", "/standby", "/slave"];
/// Patroni's paths that succeed on every running node.
pub(super) const ANY_NODE_PATHS: [&str; 4] = ["/health", "/liveness", "/readiness", "/patroni"];
const PORTS: [(&str, &str); 6] = [
    ("5432", "patroni"),
    ("5433", "patroni"),
    ("6432", "patroni"),
    ("6379", "redis-sentinel"),
    ("2379", "etcd"),
    ("2181", "zookeeper"),
];
/// The ports of other databases, of brokers and of management interfaces.
const OTHER_PORTS: [&str; 8] = ["3306", "5672", "8008", "9092", "11211", "15672", "26379", "27017"];
/// The words in the name of a backend that is meant for reading.
const READ_WORDS: [&str; 7] = ["read", "replica", "slave", "standby", "_ro", "-ro", "any"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Web,
    /// The nodes of this database that take writes.
    Writer(&'static str),
    /// All nodes of this database, because the health check doesn't ask for a role.
    AnyNode(&'static str),
    /// Replicas, or a program that is no app server.
    Other,
}

/// Returns the role that a health check's line asks for.
pub(super) fn checked_role(statement: &Statement<'_>) -> Option<Role> {
    statement.words.iter().find_map(|word| match word.split(['?', ' ', '{', '$']).next().unwrap_or_default() {
        path if PRIMARY_PATHS.contains(&path) => Some(Role::Writer("patroni")),
        path if REPLICA_PATHS.iter().any(|start| path.starts_with(start)) || word.contains("role:slave") => {
            Some(Role::Other)
        }
        _ => word.contains("role:master").then_some(Role::Writer("redis-sentinel")),
    })
}

/// Returns the database that a server is a node of. A port alone doesn't show that PostgreSQL has Patroni, or Redis a Sentinel.
pub(super) fn database(server: &Server<'_>, earlier: &[Part]) -> Option<&'static str> {
    let usual = PORTS.iter().find(|(port, _)| Some(*port) == server.port()).map(|(_, database)| *database);
    let has_server = |part: &&Part| {
        let is_container = part.nodes.hosts.iter().any(|host| host == server.host())
            && server.statement.source.member.is_some()
            && usual.is_none();
        usual == Some(part.product.name.as_str())
            || is_container && !part.product.is_load_balancer() && part.product.name != "keepalived"
            || part.ports.iter().any(|port| [server.port(), server.value("port")].contains(&Some(port.as_str())))
    };
    let is_evident = |database: &&str| {
        *database == "etcd"
            || *database == "patroni" && server.value("port") == Some("8008") && !is_checked_elsewhere(server)
    };
    earlier.iter().find(has_server).map(|part| part.product.name.as_str()).or(usual.filter(is_evident))
}

/// Whether another machine answers the server's health checks, as Patroni never does.
fn is_checked_elsewhere(server: &Server<'_>) -> bool {
    server.statement.words.iter().any(|word| word == "addr")
}

/// Returns the role of a backend whose check names none. With `is_selective`, the check may still pass only on the master.
pub(super) fn unchecked_role(name: &str, server: &Server<'_>, is_selective: bool, earlier: &[Part]) -> Role {
    let port = server.port().unwrap_or_default();
    match database(server, earlier) {
        _ if OTHER_PORTS.contains(&port) => Role::Other,
        Some(database) if is_selective || ["etcd", "zookeeper"].contains(&database) => Role::Writer(database),
        Some(database) if name.contains("write") || !READ_WORDS.iter().any(|word| name.contains(word)) => {
            Role::AnyNode(database)
        }
        None if is_checked_elsewhere(server) || PORTS.iter().all(|(known, _)| *known != port) => Role::Web,
        _ => Role::Other,
    }
}
