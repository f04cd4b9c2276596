//! Web storage itself. A browser may refuse to store anything, so reads can come back empty and writes can fail.

#[cfg(target_arch = "wasm32")]
pub use self::in_browser::*;
#[cfg(not(target_arch = "wasm32"))]
pub use self::in_memory::*;

#[cfg(target_arch = "wasm32")]
mod in_browser {
    use wasm_bindgen::prelude::{JsValue, wasm_bindgen};

    use crate::browser::{Store, root, window};

    pub fn get(store: Store, name: &str) -> Option<String> {
        storage(store)?.get_item(&key(store, name)).ok()?
    }

    /// Stores a value, and returns whether the browser accepted it.
    pub fn set(store: Store, name: &str, value: &str) -> bool {
        storage(store).is_some_and(|storage| storage.set_item(&key(store, name), value).is_ok())
    }

    pub fn names(store: Store) -> Vec<String> {
        let (Some(storage), prefix) = (storage(store), key(store, "")) else { return Vec::new() };
        let name = |index| Some(storage.key(index).ok()??.strip_prefix(&prefix)?.to_owned());
        (0..storage.length().unwrap_or(0)).filter_map(name).collect()
    }

    pub fn remove(store: Store, name: &str) {
        if let Some(storage) = storage(store) {
            let _ = storage.remove_item(&key(store, name));
        }
    }

    /// Asks the browser never to delete the storage by itself, and returns whether it has agreed.
    pub async fn persist() -> bool {
        #[wasm_bindgen]
        extern "C" {
            // It is missing in old browsers, and on pages that aren't served securely.
            #[wasm_bindgen(catch, js_namespace = ["navigator", "storage"], js_name = persist)]
            fn request() -> Result<web_sys::js_sys::Promise, JsValue>;
        }
        let Ok(answer) = request() else { return false };
        answer.await.is_ok_and(|answer| answer.is_truthy())
    }

    fn storage(store: Store) -> Option<web_sys::Storage> {
        if store == Store::Local { window().local_storage() } else { window().session_storage() }.ok()?
    }

    fn key(store: Store, name: &str) -> String {
        // The frames of a page share the tab's storage, so `assets/start.js` gives each frame a prefix.
        let frame = if store == Store::Tab { root().get_attribute("data-frame") } else { None };
        format!("ha-lab.{}{name}", frame.unwrap_or_default())
    }
}

/// Without a browser, each thread has its own storage.
#[cfg(not(target_arch = "wasm32"))]
mod in_memory {
    use std::cell::{Cell, RefCell};
    use std::collections::BTreeMap;

    use crate::browser::Store;

    thread_local! {
        static VALUES: RefCell<BTreeMap<(Store, String), String>> = RefCell::default();
        static IS_FULL: Cell<bool> = const { Cell::new(false) };
    }

    /// Makes the storage refuse every value, or accept them again.
    pub fn set_full(is_full: bool) {
        IS_FULL.set(is_full);
    }

    /// Empties the tab's storage, as closing the tab does.
    pub fn close_tab() {
        VALUES.with_borrow_mut(|values| values.retain(|(store, _), _| *store == Store::Local));
    }

    pub fn get(store: Store, name: &str) -> Option<String> {
        VALUES.with_borrow(|values| values.get(&(store, name.to_owned())).cloned())
    }

    pub fn set(store: Store, name: &str, value: &str) -> bool {
        if !IS_FULL.get() {
            VALUES.with_borrow_mut(|values| values.insert((store, name.to_owned()), value.to_owned()));
        }
        !IS_FULL.get()
    }

    pub fn names(store: Store) -> Vec<String> {
        VALUES
            .with_borrow(|values| values.keys().filter(|(of, _)| *of == store).map(|(_, name)| name.clone()).collect())
    }

    pub fn remove(store: Store, name: &str) {
        VALUES.with_borrow_mut(|values| values.remove(&(store, name.to_owned())));
    }

    pub fn persist() -> impl Future<Output = bool> {
        std::future::ready(false)
    }
}
