//! Shows the lab's system as a block diagram. It replaces the user's own inputs or diagram only when they ask for it.

use ha_lab_study::predict::Prediction;
use ha_lab_text::stage::script::no_formula;
use ha_lab_theory::blocks::Block;
use ha_lab_view::calculator::Calculator;
use ha_lab_view::calculator::blocks::of_scenario;
use ha_lab_view::families::calculator_note;
use ha_lab_view::text::series;
use yew::{Html, html};

use super::{Msg, editor};
use crate::core::{Lab, Link};
use crate::widgets::added_nodes::with_note;
use crate::widgets::button::Button;

/// How the calculator's content relates to the lab.
#[derive(Default)]
pub struct LabSystem {
    /// The diagram that was last taken from the lab.
    shown: Option<Block>,
    /// Whether the user has changed anything in the calculator.
    pub is_edited: bool,
}

impl LabSystem {
    /// Whether the calculator shows a diagram from the lab, unedited.
    pub fn is_shown(&self, calculator: &Calculator) -> bool {
        calculator.board().is_some_and(|editor| self.shown.as_ref() == Some(&editor.root))
    }

    /// Chooses what the calculator shows when the user comes from the lab.
    pub fn arrive(&mut self, calculator: &mut Calculator, lab: &Lab) {
        if self.is_shown(calculator) {
            self.show(calculator, lab);
        } else if !self.is_edited && editor::has_stored() {
            editor::open(calculator, lab.lang());
        } else if !self.is_edited {
            self.show(calculator, lab);
        }
    }

    /// Shows the lab's system. If that replaces a diagram of the user's, they can undo it.
    pub fn show(&mut self, calculator: &mut Calculator, lab: &Lab) {
        if !Prediction::covers_machines(lab.player().scenario()) {
            return;
        }
        let root = of_scenario(lab.player().scenario(), lab.lang());
        let (was_shown, has_own) = (self.is_shown(calculator), calculator.has_board() || editor::has_stored());
        editor::open(calculator, lab.lang());
        match calculator.board_mut().filter(|editor| editor.root != root) {
            Some(editor) if has_own && !was_shown => editor.replace(root.clone()),
            Some(editor) => editor.start_with(root.clone()),
            None => {}
        }
        self.shown = Some(root);
    }

    /// Renders a note on where the diagram comes from, or the button that shows it.
    pub fn view(&self, calculator: &Calculator, lab: &Lab, link: &Link<Msg>) -> Html {
        let w = lab.lang().numbers();
        html! {
            <div class="n-lab">
                if !Prediction::covers_machines(lab.player().scenario()) {
                    <p data-testid="no-formula">{ no_formula(lab.lang(), lab.player().scenario()) }</p>
                } else if self.is_shown(calculator) {
                    <p data-testid="n-is-lab">{ with_note(lab, w.b_is_lab) }</p>
                    if let Some(note) = calculator_note(lab.player().scenario(), lab.lang()) {
                        <p data-testid="n-quorums">{ note }</p>
                    }
                    if let Some(overload) = series::overload_warning(lab.lang(), lab.player().scenario()) {
                        <p data-testid="n-overload">{ overload }</p>
                    }
                    if lab.player().scenario().is_service() {
                        <details data-testid="n-service-notes">
                            <summary>{ lab.lang().years().assumed }</summary>
                            <ul>
                                { for series::notes(lab.lang(), lab.player().scenario()).into_iter()
                                    .map(|note| html! { <li>{ note }</li> }) }
                            </ul>
                        </details>
                    }
                } else {
                    { Button { test_id: "n-from-lab".into(), text: w.b_from_lab, ..Button::default() }.html(link, Msg::ShowLabSystem) }
                }
            </div>
        }
    }
}
