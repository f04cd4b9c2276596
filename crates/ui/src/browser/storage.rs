//! Web storage. A browser may refuse to store anything, so reads can come back empty and writes can fail.

/// The local storage key of the name and the student number, for all kinds of hand-in.
pub const STUDENT_KEY: &str = "student";

/// One of the browser's two stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Storage {
    /// `localStorage`, which is kept between visits.
    Local,
    /// `sessionStorage`, which belongs to one tab and survives a reload.
    Tab,
}

#[cfg(target_arch = "wasm32")]
impl Storage {
    pub fn get(self, name: &str) -> Option<String> {
        self.store()?.get_item(&self.key(name)).ok()?
    }

    /// Stores a value, and returns whether the browser accepted it.
    pub fn set(self, name: &str, value: &str) -> bool {
        self.store().is_some_and(|store| store.set_item(&self.key(name), value).is_ok())
    }

    pub fn remove(self, name: &str) {
        if let Some(store) = self.store() {
            let _ = store.remove_item(&self.key(name));
        }
    }

    fn store(self) -> Option<web_sys::Storage> {
        let window = super::window();
        if self == Self::Local { window.local_storage() } else { window.session_storage() }.ok()?
    }

    fn key(self, name: &str) -> String {
        // The frames of a page share the tab's store, so `assets/start.js` gives each frame a prefix.
        let frame = if self == Self::Tab { super::root().get_attribute("data-frame") } else { None };
        format!("ha-lab.{}{name}", frame.unwrap_or_default())
    }
}

/// Asks the browser never to delete the stores by itself, and returns whether it has agreed.
#[cfg(target_arch = "wasm32")]
pub async fn keep_storage() -> bool {
    use wasm_bindgen::prelude::{JsValue, wasm_bindgen};

    #[wasm_bindgen]
    extern "C" {
        // It is missing in old browsers, and on pages that aren't served securely.
        #[wasm_bindgen(catch, js_namespace = ["navigator", "storage"])]
        fn persist() -> Result<web_sys::js_sys::Promise, JsValue>;
    }
    let Ok(answer) = persist() else { return false };
    answer.await.is_ok_and(|answer| answer.is_truthy())
}

#[cfg(not(target_arch = "wasm32"))]
pub fn keep_storage() -> impl Future<Output = bool> {
    std::future::ready(false)
}

/// Without a browser, each thread has its own stores, in memory.
#[cfg(not(target_arch = "wasm32"))]
mod in_memory {
    use std::cell::{Cell, RefCell};
    use std::collections::BTreeMap;

    use super::Storage;

    thread_local! {
        static VALUES: RefCell<BTreeMap<(Storage, String), String>> = RefCell::default();
        static IS_FULL: Cell<bool> = const { Cell::new(false) };
    }

    impl Storage {
        /// Makes both stores refuse every value, or accept them again.
        pub fn set_full(is_full: bool) {
            IS_FULL.set(is_full);
        }

        /// Empties the tab's store, as closing the tab does.
        pub fn close_tab() {
            VALUES.with_borrow_mut(|values| values.retain(|(store, _), _| *store == Self::Local));
        }

        pub fn get(self, name: &str) -> Option<String> {
            VALUES.with_borrow(|values| values.get(&(self, name.to_owned())).cloned())
        }

        pub fn set(self, name: &str, value: &str) -> bool {
            if IS_FULL.get() {
                return false;
            }
            VALUES.with_borrow_mut(|values| values.insert((self, name.to_owned()), value.to_owned()));
            true
        }

        pub fn remove(self, name: &str) {
            VALUES.with_borrow_mut(|values| values.remove(&(self, name.to_owned())));
        }
    }
}
