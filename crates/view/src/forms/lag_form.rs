//! The fields for applying the log, and for resyncs.

use ha_lab_systems::ha::options::Unit;
use ha_lab_text::Options;
use serde_json::json;

use super::settings::{ALL, Form, Item, Which};

/// Whether the system at `setup` is a master whose standbys get a copy of its log.
fn has_log(form: &Form, setup: &str) -> bool {
    let options = form.value(setup);
    options["standbys"].is_number()
        && options["replication"]["mode"] != "shared_storage"
        && options["decision"]["script"].is_null()
}

/// Whether those standbys can lag in applying it.
pub(crate) fn has_applier(form: &Form, setup: &str) -> bool {
    has_log(form, setup) && form.value(setup)["decision"]["sentinels"].is_null()
}

pub(crate) fn add(form: &mut Form, setup: &str, o: &Options) {
    if has_applier(form, setup) {
        form.options(&format!("{setup}/apply"), ALL);
        form.list(&format!("{setup}/apply/delays_us"), o.apply_delays, json!(0), &mut |form, at, index| {
            form.number_if_any(at, o.apply_delay, Unit::Seconds.into());
            Item { title: char::from(b'A' + index as u8).into(), ..Item::default() }
        });
    }
    if has_log(form, setup) {
        form.options(setup, Which::Only(&["log_writes"]));
        form.options(&format!("{setup}/decision/sentinels/full_sync"), ALL);
        if !form.is_managed() && has_applier(form, setup) {
            form.options(setup, Which::Only(&["sync_interval_writes"]));
        }
    }
}
