//! Tests of the registry: protocol tests, random commands, and simulations of members with their clients.

mod clients;
mod faults;
mod harness;
mod protocol;
mod random;
