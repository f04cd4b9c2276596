//! Checks that a change that "Why?" offers helps.
