//! Lists the files of dropped folders. Each gets its path as its name.

use ha_lab_import::folder::is_ignored;
use ha_lab_import::limits::MAX_FOLDER_FILES;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::File;
use web_sys::js_sys::{Array, Function, Promise};

use super::transfer::property;

/// Returns the entries of a drop, if one is a folder. They are available only during the event.
pub fn entries(transfer: &JsValue) -> Option<Vec<JsValue>> {
    let items = Array::from(&property(transfer, "items"));
    let entries: Vec<JsValue> = items
        .iter()
        .filter_map(|item| method(&item, "webkitGetAsEntry")?.call0(&item).ok())
        .filter(JsValue::is_object)
        .collect();
    entries.iter().any(is_folder).then_some(entries)
}

/// Returns the files. It stops once there are too many, so that the import can refuse them quickly.
pub async fn files(mut pending: Vec<JsValue>) -> Vec<File> {
    let mut files = Vec::new();
    while let Some(entry) = pending.pop().filter(|_| files.len() <= MAX_FOLDER_FILES) {
        let path = property(&entry, "fullPath").as_string().unwrap_or_default();
        if !is_folder(&entry) {
            let file = ask(&entry, "file").await.unwrap_or_else(|| "".into());
            files.extend(File::new_with_blob_sequence(&Array::of1(&file), path.trim_start_matches('/')));
        } else if !path.split('/').any(is_ignored)
            && let Some(reader) = method(&entry, "createReader").and_then(|create| create.call0(&entry).ok())
        {
            // Each call returns the next batch.
            while let Some(batch) =
                ask(&reader, "readEntries").await.map(|batch| Array::from(&batch)).filter(|batch| batch.length() > 0)
            {
                pending.extend(batch.iter());
            }
        }
    }
    files
}

fn is_folder(entry: &JsValue) -> bool {
    property(entry, "isDirectory").is_truthy()
}

fn method(object: &JsValue, name: &str) -> Option<Function> {
    property(object, name).dyn_into().ok()
}

/// Calls a method that takes one callback for its result and one for an error.
async fn ask(object: &JsValue, name: &str) -> Option<JsValue> {
    let method = method(object, name)?;
    Promise::new(&mut |resolve, reject| drop(method.call2(object, &resolve, &reject))).await.ok()
}
