//! The state that a data node keeps for its product.

use crate::ha::config::Config;
use crate::ha::parts::durable::Durable;
use crate::ha::products::patroni::postgresql;
use crate::ha::products::{group_replication, kafka, mysql, orchestrator, redis};

/// The state of one product's rules.
pub(crate) trait Own: Sized {
    fn of(state: &State) -> Option<&Self>;
    fn of_mut(state: &mut State) -> Option<&mut Self>;
}

macro_rules! states {
    ($($name:ident($state:ty),)+) => {
        #[derive(Clone, Debug, PartialEq, Eq, Hash)]
        pub(crate) enum State {
            $($name($state),)+
        }

        $(impl Own for $state {
            fn of(state: &State) -> Option<&Self> {
                if let State::$name(own) = state { Some(own) } else { None }
            }

            fn of_mut(state: &mut State) -> Option<&mut Self> {
                if let State::$name(own) = state { Some(own) } else { None }
            }
        })+

        impl ProductState {
            pub fn new(config: &Config, durable: &Durable) -> Self {
                Self([$(<$state>::start(config, durable).map(State::$name)),+].into_iter().flatten().collect())
            }
        }
    };
}

states! {
    Group(group_replication::Member),
    Kafka(kafka::Replica),
    MySql(mysql::Server),
    Orchestrator(orchestrator::Report),
    PostgreSql(postgresql::Server),
    Redis(redis::Server),
}

/// The state of the rules that apply to a node. A generic node has none, and MySQL under orchestrator has two.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ProductState(Vec<State>);

impl ProductState {
    /// Returns a product's state, if the node runs that product.
    pub(in crate::ha::products) fn get<T: Own>(&self) -> Option<&T> {
        self.0.iter().find_map(T::of)
    }

    pub(in crate::ha::products) fn get_mut<T: Own>(&mut self) -> Option<&mut T> {
        self.0.iter_mut().find_map(T::of_mut)
    }
}
