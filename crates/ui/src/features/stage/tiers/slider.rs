//! The clients' load slider. A drag is one action, which is applied when it ends.

use ha_lab_engine::scenario::Action;
use ha_lab_view::families::service::stage::Load;
use web_sys::HtmlInputElement;
use yew::{Callback, Component, Context, Html, Properties, TargetCast as _, html};

use crate::core::Effect;
use crate::widgets::styles::position_style;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub load: Load,
    /// The accessible name.
    pub name: &'static str,
    pub enabled: bool,
    pub effects: Callback<Effect>,
}

pub struct LoadSlider {
    /// The thumb's position during a drag.
    dragged: Option<usize>,
}

pub enum Msg {
    Drag(usize),
    Release(usize),
    /// The drag has ended, perhaps where it started.
    Leave,
}

impl Component for LoadSlider {
    type Message = Msg;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { dragged: None }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let Props { load, effects, .. } = ctx.props();
        self.dragged =
            if let Msg::Drag(position) = msg { Some(position).filter(|at| *at != load.position) } else { None };
        if let Msg::Release(position) = msg
            && let Some(&(permille, _)) = load.steps.get(position).filter(|_| position != load.position)
        {
            effects.emit(Effect::Act(Action::Load { permille }));
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { load, name, enabled, .. } = ctx.props();
        let position = self.dragged.unwrap_or(load.position).min(load.steps.len() - 1);
        let rate = load.steps[position].1.clone();
        let read = |input: HtmlInputElement| input.value_as_number() as usize;
        html! {
            <div class="s-load" style={position_style(load.rect)}>
                <b data-testid="load-rate" aria-hidden="true">{ rate.clone() }</b>
                <input type="range" min="0" max={(load.steps.len() - 1).to_string()} value={position.to_string()} data-testid="load-slider"
                    aria-label={*name} title={*name} aria-valuetext={rate} disabled={!enabled || load.steps.len() == 1}
                    oninput={ctx.link().callback(move |event: yew::InputEvent| Msg::Drag(read(event.target_unchecked_into())))}
                    onchange={ctx.link().callback(move |event: yew::Event| Msg::Release(read(event.target_unchecked_into())))}
                    onblur={ctx.link().callback(|_| Msg::Leave)} />
            </div>
        }
    }
}
