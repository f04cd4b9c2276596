//! Two common ways to reach a database, which the builder and the YAML form offer as one choice each: HAProxy, and read replicas.

use super::products::product;
use super::{Proxy, Router, Scenario, Setup, parse_lenient, to_value};

impl Router {
    /// Returns this many proxies with HAProxy's defaults. Their checks ask a node for its role, as with `option httpchk`.
    pub fn haproxy(proxies: u8) -> Self {
        let document = to_value(&Scenario::default());
        let defaults = product("haproxy").map(|haproxy| parse_lenient(&haproxy.preset().over(&document)).router);
        let Some(Self::Proxy(defaults)) = defaults else { unreachable!("HAProxy's preset describes a proxy") };
        Self::Proxy(Proxy { proxies, deep: true, haproxy: true, ..defaults })
    }
}

impl Scenario {
    /// Whether reads are spread over the master and its standbys.
    pub fn has_read_replicas(&self) -> bool {
        self.clients.reads_anywhere && matches!(&self.system, Setup::MasterStandby(nodes) if nodes.standby.serves_reads)
    }

    /// Switches the read replicas of a master with standbys on or off.
    pub fn set_read_replicas(&mut self, is_on: bool) {
        if let Setup::MasterStandby(nodes) = &mut self.system {
            (nodes.standby.serves_reads, self.clients.reads_anywhere) = (is_on, is_on);
        }
    }
}
