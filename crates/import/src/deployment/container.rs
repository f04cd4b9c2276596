//! Chooses the container that serves the requests, and reads its probes and its `preStop` hook.

use ha_lab_sim::Micros;
use ha_lab_systems::ha::kubernetes::{Probe, ProbeTarget};

use super::record::{HOUR_S, Record, time_text};
use super::sleep::leading_sleep;
use super::{DeploymentNote, SECOND_US, fields};
use crate::resource::{Field, Resource};
use crate::{ImportError, Reason, paths};

pub(super) const HANDLERS: [&str; 4] = ["httpGet", "tcpSocket", "exec", "grpc"];
pub(super) const PROBES: [&str; 3] = ["startupProbe", "readinessProbe", "livenessProbe"];
/// Words in the names of containers that usually assist another.
const SIDECARS: [&str; 9] =
    ["sidecar", "proxy", "exporter", "metrics", "agent", "envoy", "fluent", "filebeat", "reloader"];
/// The images whose replicas would each have data of their own.
const DATABASES: &str = "mysql mariadb postgres postgresql mongo mongodb redis valkey etcd zookeeper spilo patroni \
    elasticsearch cassandra kafka rabbitmq minio influxdb couchdb neo4j clickhouse-server";

/// Returns the names and numbers of the ports to which Services send requests.
fn target_ports<'a>(services: &[&'a Resource]) -> Vec<&'a str> {
    let ports = services.iter().flat_map(|service| service.root().items("spec.ports"));
    ports.filter_map(|port| port.get("targetPort").or(port.get("port"))).map(Field::value).collect()
}

/// Returns the first of the target ports that a container declares.
fn served_port<'a>(container: Field, targets: &[&'a str]) -> Option<&'a str> {
    let ports = container.items("ports");
    targets
        .iter()
        .copied()
        .find(|target| ports.iter().any(|port| [port.text("name"), port.text("containerPort")].contains(target)))
}

/// Returns the index of the container that is most likely the app.
pub(super) fn main_index(containers: &[Field], services: &[&Resource]) -> usize {
    let targets = target_ports(services);
    let doubts = |index: &usize| {
        let container = containers[*index];
        [
            container.stated("readinessProbe").is_none() && served_port(container, &targets).is_none(),
            SIDECARS.iter().any(|word| container.text("name").contains(word)) || is_database(container),
            served_port(container, &targets).is_none(),
            container.stated("ports").is_none(),
        ]
    };
    (0..containers.len()).min_by_key(doubts).unwrap_or(0)
}

/// Returns the port that a new probe should test.
pub(super) fn port(container: Field, services: &[&Resource]) -> Option<String> {
    let targets = target_ports(services);
    let numbered = || targets.iter().copied().find(|port| port.parse::<u16>().is_ok());
    let declared = || container.items("ports").first()?.stated("containerPort").map(Field::value);
    let handlers = PROBES.iter().filter_map(|name| container.get(name)).flat_map(Field::entries);
    let probed = handlers.filter_map(|(_, handler)| handler.stated("port")).map(Field::value).next();
    served_port(container, &targets).or(probed).or_else(numbered).or_else(declared).map(str::to_owned)
}

/// Whether a container seems to keep data, by its image, its name, its ports, its folders or its variables.
pub(super) fn keeps_data(container: Field) -> bool {
    const PORTS: &str = "1433 1521 2181 2379 3306 5432 5672 5984 6379 7687 9042 9092 9300 26257 27017";
    let is_known = |word: &str| ["db", "database"].contains(&word) || DATABASES.split(' ').any(|name| name == word);
    let has = |list: &str, key: &str, is_sign: &dyn Fn(&str) -> bool| {
        container.items(list).iter().any(|item| is_sign(item.text(key)))
    };
    let name = container.text("name");
    let has_sign = name.rsplit('-').next().is_some_and(is_known)
        || has("ports", "containerPort", &|port| PORTS.split(' ').any(|known| known == port))
        || has("volumeMounts", "mountPath", &|path| {
            (path.starts_with("/var/lib/") || path.starts_with("/data/")) && path.split('/').any(is_known)
        })
        || has("env", "name", &|name| name == "PGDATA" || name.contains("INITDB"))
        || has("env", "value", &|value| value.contains("sqlite"));
    is_database(container) || has_sign && !SIDECARS.iter().chain(&["pgbouncer"]).any(|word| name.contains(word))
}

fn is_database(container: Field) -> bool {
    let image = paths::base_name(container.text("image")).split([':', '@']).next();
    DATABASES.split(' ').any(|name| image == Some(name))
}

impl Record {
    /// Lists what the lab leaves out of the containers.
    pub fn containers(&mut self, containers: &[Field], main: usize) -> Result<(), ImportError> {
        self.check("container", Some(containers[main]), &fields::CONTAINER)?;
        self.check("lifecycle", containers[main].get("lifecycle"), &fields::LIFECYCLE)?;
        for (index, container) in containers.iter().enumerate() {
            if index != main {
                let name = format!("containers[{}]", container.text("name"));
                self.unmodelled(&name, *container);
                for (key, field) in container.entries().filter(|(key, _)| PROBES.contains(key) || *key == "lifecycle") {
                    self.unmodelled(&format!("{name}.{key}"), field);
                }
            }
        }
        Ok(())
    }

    pub fn probe(&mut self, container: Field, name: &str) -> Result<Option<Probe>, ImportError> {
        let Some(field) = container.stated(name) else {
            self.assume(name, "off", Reason::NotSet);
            return Ok(None);
        };
        self.check(name, Some(field), &fields::PROBE)?;
        let Some((kind, handler)) = field.entries().find(|(key, _)| HANDLERS.contains(key)) else {
            self.assume(name, "off", Reason::Simplified(field.place()));
            return Ok(None);
        };
        self.check(kind, Some(handler), &fields::HANDLER)?;
        self.used(name, kind, handler);
        let mut probe = Probe::default();
        if kind == "tcpSocket" {
            probe.depends_on = ProbeTarget::Port;
        } else {
            self.assume(&format!("{name}.dependsOn"), "app", Reason::Simplified(handler.place()));
            self.note(DeploymentNote::ProbeAssumed);
        }
        let mut number = |key: &str, default: u64, max, unit| {
            // The API server replaces 0 with the default.
            let value = field.get(key).filter(|value| default == 0 || value.value() != "0");
            self.number(&format!("{name}.{key}"), value, default, max, unit)
        };
        for (key, us) in [
            ("initialDelaySeconds", &mut probe.initial_delay_us),
            ("periodSeconds", &mut probe.period_us),
            ("timeoutSeconds", &mut probe.timeout_us),
        ] {
            *us = number(key, *us / SECOND_US, HOUR_S, "s")? * SECOND_US;
        }
        probe.failure_threshold = number("failureThreshold", probe.failure_threshold.into(), 10_000, "")? as u16;
        probe.success_threshold = number("successThreshold", probe.success_threshold.into(), 100, "")? as u16;
        if name != "readinessProbe" {
            probe.success_threshold = 1;
        }
        Ok(Some(probe))
    }

    pub fn pre_stop(&mut self, container: Field) -> Result<Micros, ImportError> {
        let seconds = container.get("lifecycle.preStop.sleep.seconds");
        let Some(hook) = container.stated("lifecycle.preStop").filter(|_| seconds.is_none()) else {
            return self.seconds("preStop", seconds, 0, HOUR_S);
        };
        let command: Vec<&str> = hook.items("exec.command").into_iter().map(Field::value).collect();
        let Some((us, has_more)) = leading_sleep(&command).filter(|(us, _)| *us <= HOUR_S * SECOND_US) else {
            self.assume("preStop", "0s", Reason::Simplified(hook.place()));
            self.unmodelled("lifecycle.preStop", hook);
            self.note(DeploymentNote::UnknownHook(hook.place()));
            return Ok(0);
        };
        self.used("preStop", &time_text(us), hook);
        if has_more {
            self.note(DeploymentNote::CommandsAfterSleep(hook.place()));
        }
        Ok(us)
    }
}
