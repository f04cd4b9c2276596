//! Functions whose code the page fetches after its main module.
//!
//! The page's splitter keeps everything in the main module that the main module refers to. So there, a function of
//! [`on_demand!`](crate::on_demand!) calls through a pointer, and a later group sets that pointer with `install`. Everywhere else,
//! it is a plain call. Code that is only in later groups needs none of this.

use std::cell::RefCell;
use std::sync::OnceLock;

/// Whether this is compiled for a page that is split.
pub const IS_SPLIT: bool =
    cfg!(target_arch = "wasm32") && matches!(option_env!("HALAB_SPLIT"), Some(value) if !value.is_empty());

/// Whether tests can call [`withhold`].
const CAN_WITHHOLD: bool = cfg!(checked) && !IS_SPLIT;

thread_local! {
    /// The modules that have been installed since [`withhold`].
    static INSTALLED: RefCell<Option<Vec<&'static str>>> = const { RefCell::new(None) };
}

/// Makes this thread act like a page that has only its main module: a function panics until it is installed. This is for tests,
/// and needs `cfg(checked)`.
pub fn withhold() {
    INSTALLED.set(Some(Vec::new()));
}

/// The pointers to the functions of one module.
pub struct Table<T> {
    module: &'static str,
    functions: OnceLock<T>,
}

impl<T> Table<T> {
    /// Returns a table that isn't installed.
    pub const fn new(module: &'static str) -> Self {
        Self { module, functions: OnceLock::new() }
    }

    /// Sets the pointers.
    pub fn install(&self, functions: T) {
        if IS_SPLIT {
            // The optimizer would otherwise call the only functions directly, which moves them into the main module.
            std::hint::black_box(&self.functions).get_or_init(|| functions);
        } else if CAN_WITHHOLD {
            INSTALLED.with_borrow_mut(|installed| installed.iter_mut().for_each(|modules| modules.push(self.module)));
        }
    }

    /// Whether the functions can be called.
    pub fn is_installed(&self) -> bool {
        if IS_SPLIT {
            return self.functions.get().is_some();
        }
        !CAN_WITHHOLD
            || INSTALLED.with_borrow(|installed| installed.as_ref().is_none_or(|it| it.contains(&self.module)))
    }

    /// Panics unless the functions can be called.
    pub fn assert_installed(&self) {
        assert!(self.is_installed(), "{} hasn't been fetched", self.module);
    }

    /// Returns the pointers of a split page.
    pub fn fetched(&self) -> &T {
        self.functions.get().expect("the table is installed")
    }
}

/// Defines functions that call others, whose code a split page fetches on demand. It also defines `install` and `is_installed`.
///
/// ```
/// ha_lab_systems::on_demand! {
///     pub fn parse(text: &str) -> Option<u8> = |text| text.parse().ok();
/// }
/// # fn main() {
/// install();
/// assert_eq!(parse("7"), Some(7));
/// # }
/// ```
#[macro_export]
macro_rules! on_demand {
    ($($(#[$about:meta])* $visibility:vis fn $name:ident($($argument:ident: $type:ty),* $(,)?) $(-> $result:ty)? = $code:expr;)+) => {
        struct Functions {
            $($name: fn($($type),*) $(-> $result)?,)+
        }

        const FUNCTIONS: Functions = Functions { $($name: $code,)+ };
        static TABLE: $crate::on_demand::Table<Functions> = $crate::on_demand::Table::new(module_path!());

        /// Lets a split page call this module's functions. Whatever calls this contains their code.
        pub fn install() {
            TABLE.install(FUNCTIONS);
        }

        /// Whether this module's functions can be called.
        #[allow(dead_code, reason = "callers that know it needn't ask")]
        pub fn is_installed() -> bool {
            TABLE.is_installed()
        }

        $($(#[$about])*
        $visibility fn $name($($argument: $type),*) $(-> $result)? {
            TABLE.assert_installed();
            let function = if $crate::on_demand::IS_SPLIT { TABLE.fetched().$name } else { FUNCTIONS.$name };
            function($($argument),*)
        })+
    };
}
