//! Kubernetes: its cards and their places, its settings, and its advice.

pub(crate) mod advice;
pub(crate) mod build;
pub(crate) mod cards;
pub(crate) mod facts;
pub(crate) mod form;
pub(crate) mod layout;
pub(crate) mod pods;
