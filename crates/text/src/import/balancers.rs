//! The notes on the files of a load balancer or keepalived.

use ha_lab_import::BalancerNote;

use crate::Lang;

pub(super) fn note(_: Lang, note: &BalancerNote) -> String {
    match *note {}
}
