//! The text of "Why?", as the other tests read it.

use ha_lab_engine::causes::{Harm, HarmKind};
use ha_lab_engine::player::Player;
use ha_lab_text::analysis::why::causes::cause;
use ha_lab_text::{Lang, Names};
use ha_lab_view::analysis::why::AnswerSearch;

/// Returns the duration, the account and the causes of the last harm of a kind.
pub fn about(player: &Player, kind: HarmKind) -> String {
    let mut search = AnswerSearch::new(player, Harm::last(player, kind).expect("a harm"), None, Lang::En);
    while search.answer().diagnosis.is_none() {
        search.advance(&mut || true);
    }
    let (answer, names) = (search.answer(), Names::in_scenario(player.scenario(), player.world().config()));
    let causes: Vec<_> = answer.needed().iter().map(|it| cause(Lang::En, &it.applied, &names)).collect();
    format!("{} {} {}", answer.duration.as_deref().unwrap_or_default(), answer.account, causes.join(" "))
}

pub fn why(player: &Player) -> String {
    about(player, HarmKind::Outage)
}
