//! The warnings on the stage, and the first visit's hint.

use ha_lab_engine::causes::HarmKind;
use ha_lab_engine::explain::{Belief, Quorum, Situation};
use ha_lab_systems::ha::Part;
use ha_lab_systems::ha::pool::inspect::{Pressure, load};
use ha_lab_systems::ha::shape::Decider;
use ha_lab_text::families::cluster::cards::MajorityDecides;
use ha_lab_text::families::service::pool;
use ha_lab_text::{Terminology, text};
use ha_lab_view::drawing::fixed::whole;
use yew::{Callback, Html, html};

use crate::core::{Effect, Lab, Why};
use crate::widgets::button::why_button;
use crate::widgets::icons::Icon;
use crate::widgets::terms::terms;

/// Renders the warning of a split brain, two masters, a lost majority or an overloaded pool.
pub fn alarm(lab: &Lab, effects: &Callback<Effect>) -> Html {
    // There is seldom a warning, and only then is it worth making the caption.
    warning(lab, effects).filter(|_| !lab.hides_alarm() && !repeats_caption(lab)).unwrap_or_default()
}

fn warning(lab: &Lab, effects: &Callback<Effect>) -> Option<Html> {
    if !lab.player().world().config().shape().has_roles() {
        return overload(lab);
    }
    let recorder = lab.player().metrics_recorder();
    let (class, text) = if recorder.split_brains().last().is_some_and(|split| split.until.is_none()) {
        ("alarm split", text!(lab.lang(), split_brain_now))
    } else if recorder.dual_master() {
        let is_pair = lab.names().terminology == Terminology::Pair;
        ("alarm", if is_pair { text!(lab.lang(), dual_master) } else { text!(lab.lang(), two_leaders) })
    } else {
        return no_majority(lab);
    };
    let text = terms(lab, text);
    let has_why_button = !lab.is_small_frame() && recorder.split_brain_now().is_some();
    let style = lab.plan().gaps().next().map(|gap| format!("--gap:{}px", whole(gap.centre().x)));
    Some(html! {
        <p {class} {style} role="status">
            { Icon::Alert.html() }{ text }
            if has_why_button { { why_button(lab, effects, "why-split", Why::Harm(Some(HarmKind::SplitBrain))) } }
        </p>
    })
}

/// Whether the lab's caption is on the page, and says what the warning would.
fn repeats_caption(lab: &Lab) -> bool {
    !(lab.is_half() || lab.env().is_lesson || lab.is_stage_only())
        && matches!(
            lab.narration().caption.situation,
            Situation::SplitBrain(_)
                | Situation::NoMajority { .. }
                | Situation::Mistaken(Belief::Rule { frozen: false, .. })
                | Situation::PoolOverloaded(_)
        )
}

/// Renders the warning that a lost majority blocks progress, although some machines are up.
fn no_majority(lab: &Lab) -> Option<Html> {
    let world = lab.player().world();
    let quorum = Quorum::of(world).filter(|quorum| quorum.is_lost())?;
    let of = match world.config().shape().decider {
        Decider::Members => MajorityDecides::Everything,
        Decider::Manager => MajorityDecides::Owners,
        _ => MajorityDecides::Promotions,
    };
    let text = ha_lab_text::families::cluster::cards::no_majority(lab.lang(), of, quorum.up, quorum.voters);
    // The warning goes in the free space beside the last client and its label.
    let clients = lab.plan().places.iter().filter(|place| matches!(place.part, Part::Client(_)));
    let free_width = lab.plan().width - clients.map(|place| place.rect.right()).fold(0.0, f64::max) - 80.0;
    let style = (!lab.env().narrow).then(|| format!("max-width:{}px", whole(free_width.clamp(130.0, 300.0))));
    Some(
        html! { <p class="alarm pressure" {style} role="status" data-testid="no-majority">{ Icon::Alert.html() }{ text }</p> },
    )
}

/// Renders the warning that the pool is overloaded, or close to it.
fn overload(lab: &Lab) -> Option<Html> {
    let now = load(lab.player().world())?;
    let class = match now.pressure() {
        Pressure::Calm => return None,
        Pressure::Tight => "alarm pressure",
        Pressure::Over => "alarm pressure split",
    };
    Some(html! {
        <p {class} role="status" data-testid="pressure">{ Icon::Alert.html() }{ pool::pressure(lab.lang(), now) }</p>
    })
}

/// Renders the first visit's hint, at the master's kill button.
pub fn hint(lab: &Lab) -> Html {
    let Some(master) = lab.master().filter(|master| lab.hint() && lab.plan().has(*master)) else { return html! {} };
    let rect = lab.plan().rect(master);
    html! {
        <p class="hint" role="note" style={format!("left:{}px;top:{}px", whole(rect.x + 22.0), whole(rect.bottom()))} key="hint">
            { text!(lab.lang(), hint_kill) }
        </p>
    }
}
