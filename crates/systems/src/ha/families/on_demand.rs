//! A value for each family, whose code the page can fetch on demand.
//!
//! The page's splitter keeps all code in the main module that the main module refers to. So in a page that is split, only
//! `install` refers to a family's value, and the group that contains the family calls that.

use std::sync::OnceLock;

use super::Family;

/// Whether this is compiled for a page that is split. Everywhere else, all families are there from the start.
pub const IS_SPLIT: bool =
    cfg!(target_arch = "wasm32") && matches!(option_env!("HALAB_SPLIT"), Some(value) if !value.is_empty());

/// The values of the families that a split page has fetched.
pub struct Loaded<T: ?Sized + 'static>([OnceLock<&'static T>; Family::ALL.len()]);

impl<T: ?Sized> Loaded<T> {
    /// Returns a table without any value.
    pub const fn none() -> Self {
        Self([const { OnceLock::new() }; _])
    }

    /// Sets a family's value. Only the first call has an effect.
    pub fn set(&self, family: Family, value: &'static T) {
        // The optimizer would otherwise use the only value directly, which moves its code into the main module.
        std::hint::black_box(self).0[family as usize].get_or_init(|| value);
    }

    /// Returns a family's value.
    pub fn get(&self, family: Family) -> &'static T {
        self.0[family as usize].get().expect("the page fetches a family before it opens a scenario with it")
    }
}

/// Lists each family's implementation of a trait. It defines `of`, which returns one, `of_system` and `install`.
#[macro_export]
macro_rules! per_family {
    ($name:ident { $($($family:ident)|+ => $value:expr,)+ }) => {
        static LOADED: $crate::ha::families::Loaded<dyn $name> = $crate::ha::families::Loaded::none();

        #[inline(always)]
        fn linked(family: $crate::ha::Family) -> &'static dyn $name {
            match family {
                $($($crate::ha::Family::$family)|+ => &$value,)+
            }
        }

        /// Returns a family's implementation.
        pub fn of(family: $crate::ha::Family) -> &'static dyn $name {
            match family {
                _ if !$crate::ha::families::IS_SPLIT => linked(family),
                $crate::ha::Family::MasterStandby => linked($crate::ha::Family::MasterStandby),
                _ => LOADED.get(family),
            }
        }

        /// Returns the implementations of a system's families, in the order in which their answers count.
        pub fn of_system(config: &$crate::ha::Config) -> impl Iterator<Item = &'static dyn $name> {
            config.families().map(of)
        }

        /// Makes a family's implementation available in a split page. Given a constant, it refers to no other family's code.
        #[inline(always)]
        pub fn install(family: $crate::ha::Family) {
            LOADED.set(family, linked(family));
        }
    };
}
