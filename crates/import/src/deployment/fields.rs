//! Accounts for every field of a mapping, so that none is ignored in silence.

use super::DeploymentNote;
use super::record::{Record, invalid};
use crate::ImportError;
use crate::resource::Field;

/// The fields of a mapping, separated by spaces.
pub(super) struct Fields {
    /// Those that are read, or that don't affect availability.
    covered: &'static str,
    /// Those that affect availability, but not the scenario. A value after `=` is a default that needs no mention.
    unmodelled: &'static str,
}

const fn only(covered: &'static str) -> Fields {
    Fields { covered, unmodelled: "" }
}

pub(super) const RESOURCE: Fields = only("apiVersion kind metadata spec status");
pub(super) const DEPLOYMENT: Fields = Fields {
    covered: "replicas selector template strategy minReadySeconds revisionHistoryLimit progressDeadlineSeconds",
    unmodelled: "paused=false",
};
pub(super) const STRATEGY: Fields = only("type rollingUpdate");
pub(super) const ROLLING_UPDATE: Fields = only("maxSurge maxUnavailable");
pub(super) const TEMPLATE: Fields = only("metadata spec");
pub(super) const POD: Fields = Fields {
    covered: "containers volumes affinity tolerations topologySpreadConstraints terminationGracePeriodSeconds \
        automountServiceAccountToken dnsConfig dnsPolicy enableServiceLinks hostAliases hostIPC hostPID hostUsers hostname \
        hostnameOverride imagePullSecrets os securityContext serviceAccount serviceAccountName setHostnameAsFQDN \
        shareProcessNamespace subdomain",
    unmodelled: "initContainers nodeName nodeSelector hostNetwork=false priority=0 priorityClassName preemptionPolicy \
        readinessGates schedulingGates schedulerName=default-scheduler restartPolicy=Always activeDeadlineSeconds \
        resources resourceClaims overhead runtimeClassName",
};
pub(super) const CONTAINER: Fields = Fields {
    covered: "name image ports lifecycle startupProbe readinessProbe livenessProbe args command env envFrom resizePolicy \
        securityContext stdin stdinOnce terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts \
        workingDir",
    unmodelled: "resources imagePullPolicy=IfNotPresent restartPolicy restartPolicyRules",
};
pub(super) const LIFECYCLE: Fields = Fields { covered: "preStop", unmodelled: "postStart stopSignal" };
pub(super) const PROBE: Fields = Fields {
    covered: "httpGet tcpSocket exec grpc initialDelaySeconds periodSeconds timeoutSeconds failureThreshold successThreshold",
    unmodelled: "terminationGracePeriodSeconds",
};
pub(super) const HANDLER: Fields = only("path port host scheme httpHeaders command service");
pub(super) const TOLERATION: Fields = only("key operator value effect tolerationSeconds");
pub(super) const AFFINITY: Fields = Fields { covered: "podAntiAffinity", unmodelled: "nodeAffinity podAffinity" };
pub(super) const ANTI_AFFINITY: Fields = Fields {
    covered: "requiredDuringSchedulingIgnoredDuringExecution",
    unmodelled: "preferredDuringSchedulingIgnoredDuringExecution",
};
pub(super) const SPREAD: Fields = Fields {
    covered: "maxSkew topologyKey whenUnsatisfiable labelSelector nodeTaintsPolicy",
    unmodelled: "minDomains=1 matchLabelKeys nodeAffinityPolicy=Honor",
};
pub(super) const BUDGET: Fields = only("selector minAvailable maxUnavailable unhealthyPodEvictionPolicy");
pub(super) const SERVICE: Fields = Fields {
    covered: "selector ports clusterIP clusterIPs ipFamilies ipFamilyPolicy allocateLoadBalancerNodePorts externalName \
        healthCheckNodePort loadBalancerClass loadBalancerIP loadBalancerSourceRanges sessionAffinityConfig",
    unmodelled: "type=ClusterIP externalIPs sessionAffinity=None externalTrafficPolicy=Cluster \
        internalTrafficPolicy=Cluster publishNotReadyAddresses=false trafficDistribution topologyKeys",
};

impl Record {
    /// Lists a mapping's fields that aren't modelled, and notes the unknown ones. Fails if it is no mapping.
    pub fn check(&mut self, name: &str, mapping: Option<Field>, fields: &Fields) -> Result<(), ImportError> {
        let Some(mapping) = mapping.filter(|mapping| !mapping.is_empty()) else { return Ok(()) };
        if mapping.node.entries().is_none() {
            return Err(invalid(name, mapping));
        }
        for (key, field) in mapping.entries().filter(|(_, field)| !field.is_empty()) {
            let mut listed = fields.unmodelled.split(' ').map(|word| word.split_once('=').unwrap_or((word, "")));
            match listed.find(|(own, _)| *own == key) {
                Some((_, default)) if field.node.text() == Some(default) => {}
                Some(_) => self.unmodelled(&format!("{name}.{key}"), field),
                None if fields.covered.split(' ').any(|own| own == key) => {}
                None => self.note(DeploymentNote::UnknownField(key.into(), field.place())),
            }
        }
        Ok(())
    }
}

/// Returns the items of the list at a path. Fails if something else is there.
pub(super) fn list<'a>(parent: Field<'a>, path: &str) -> Result<Vec<Field<'a>>, ImportError> {
    match parent.stated(path) {
        Some(field) if field.list().is_empty() => Err(invalid(path, field)),
        _ => Ok(parent.items(path)),
    }
}
