//! The symbols of messages, for a legend.

use ha_lab_text::Lang;
use yew::{Html, html};

#[derive(Clone, Copy)]
pub enum Symbol {
    Request,
    Response,
    Replication,
    Vote,
    Heartbeat,
    KeepAlive,
    Registry,
    Lost,
}

impl Symbol {
    pub const ALL: [Self; 8] = [
        Self::Request,
        Self::Response,
        Self::Replication,
        Self::Vote,
        Self::Heartbeat,
        Self::KeepAlive,
        Self::Registry,
        Self::Lost,
    ];

    pub fn name(self, lang: Lang) -> &'static str {
        let t = lang.texts();
        match self {
            Self::Request => t.legend_request,
            Self::Response => t.legend_answer,
            Self::Replication => t.legend_replication,
            Self::Vote => t.legend_vote,
            Self::Heartbeat => t.legend_heartbeat,
            Self::KeepAlive => lang.cluster_texts().legend_keep_alive,
            Self::Registry => lang.cluster_texts().legend_registry,
            Self::Lost => t.legend_lost,
        }
    }

    /// Renders the symbol and a name as an item of a list.
    pub fn item(self, name: &'static str) -> Html {
        let shape = match self {
            Self::Request => html! { <circle r="5" fill="var(--req)" /> },
            Self::Response => html! { <circle r="4.2" fill="none" stroke="var(--req)" stroke-width="2" /> },
            Self::Replication => html! { <rect x="-5" y="-5" width="10" height="10" fill="var(--repl)" /> },
            Self::Vote => html! { <path d="M0-6.500L6.500 0 0 6.500-6.500 0z" fill="var(--vote)" /> },
            Self::Heartbeat => html! { <circle r="3.2" fill="var(--heartbeat)" /> },
            Self::KeepAlive => html! { <circle r="3.4" fill="none" stroke="var(--vote)" stroke-width="1.6" /> },
            Self::Registry => html! { <rect x="-5" y="-5" width="10" height="10" fill="var(--accent)" /> },
            Self::Lost => html! { <path d="M-4-4l8 8M4-4l-8 8" stroke="var(--down-line)" stroke-width="2.2" /> },
        };
        html! { <li><svg width="14" height="14" viewBox="-7 -7 14 14" aria-hidden="true">{ shape }</svg>{ name }</li> }
    }
}
