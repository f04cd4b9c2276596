//! The legend below the stage.

use ha_lab_text::stage::script;
use ha_lab_view::stage::legend::{self, Key};
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::symbols::Symbol;

/// Renders the meaning of the cards' colors and of the main message symbols. Help has the other symbols.
pub fn view(lab: &Lab) -> Html {
    let config = lab.player().world().config();
    // A lesson has little room, and its text explains the messages that matter.
    let is_brief = lab.env().is_lesson && (lab.plan().service.is_some() || lab.shows_logs());
    let is_brief = is_brief || !lab.plan().subset.is_whole();
    let has_clients = config.layout.clients.iter().any(|client| lab.plan().has(*client));
    let several = config.layout.data.len() > 1 && config.shape().has_roles() && !is_brief;
    let managed = config.shape().is_managed() && !is_brief;
    let item = |symbol: Symbol| symbol.item(symbol.name(lab.lang()));
    html! {
        <>
            if config.clients.mean_gap_us.is_some() && has_clients { { item(Symbol::Request) } }
            if several {
                { item(Symbol::Replication) }
                { if config.is_scripted() { Symbol::Vote.item(script::name(lab.lang())) } else { item(Symbol::Heartbeat) } }
            }
            if managed { { item(Symbol::KeepAlive) }{ item(Symbol::Registry) } }
            { for legend::of_cards(lab.player(), lab.plan(), lab.lang()).into_iter().map(key) }
        </>
    }
}

fn key(Key { d, fill, stroke, text, is_used, .. }: Key) -> Html {
    html! {
        <li class="key" style={(!is_used).then_some("visibility:hidden;order:-1")} data-testid={is_used.then_some("legend-key")}>
            <svg width="14" height="14" viewBox="-7 -7 14 14" aria-hidden="true">
                <path {d} fill={format!("var({fill})")} stroke={(!stroke.is_empty()).then(|| format!("var({stroke})"))} />
            </svg>
            { text }
        </li>
    }
}
