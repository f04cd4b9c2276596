//! A text field for a number. It keeps the text as the user types it, and shows why invalid text is rejected.

use ha_lab_text::Lang;
use ha_lab_view::forms::number_input::NumberInput;
use web_sys::HtmlInputElement;
use yew::{Callback, Component, Context, FocusEvent, Html, InputEvent, Properties, TargetCast as _, html};

use crate::widgets::form::input_value;

#[derive(Properties, PartialEq)]
pub struct Props {
    pub id: String,
    /// The `data-testid`, if it differs from the id.
    #[prop_or_default]
    pub test_id: Option<String>,
    pub label: String,
    pub lang: Lang,
    pub input: NumberInput,
    /// The current value.
    pub value: String,
    /// What an empty field stands for.
    #[prop_or_default]
    pub placeholder: Option<String>,
    /// Receives the text after every edit, valid or not.
    pub on_input: Callback<String>,
}

#[derive(Default)]
pub struct NumberField {
    /// The typed text, which is shown instead of the value.
    text: Option<String>,
    /// Whether the next change of the value was caused by typing.
    is_typing: bool,
}

impl NumberField {
    fn error(&self, props: &Props) -> Option<String> {
        let text = self.text.as_deref().filter(|text| !text.trim().is_empty())?;
        props.input.complaint(props.lang, text)
    }
}

impl Component for NumberField {
    /// The typed text, or `None` when the field loses the focus.
    type Message = Option<String>;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn update(&mut self, ctx: &Context<Self>, text: Option<String>) -> bool {
        if let Some(text) = text {
            *self = Self { text: Some(text.clone()), is_typing: true };
            ctx.props().on_input.emit(text);
        } else if self.error(ctx.props()).is_none() {
            self.text = None;
        }
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &Props) -> bool {
        let is_replaced = ctx.props().value != old.value || ctx.props().id != old.id;
        if !std::mem::take(&mut self.is_typing) && is_replaced {
            self.text = None;
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let error = self.error(props);
        let error_id = error.is_some().then(|| format!("{}-wrong", props.id));
        html! {
            <>
                <input type="text" inputmode="decimal" autocomplete="off" id={props.id.clone()}
                    data-testid={props.test_id.as_ref().unwrap_or(&props.id).clone()} aria-label={props.label.clone()}
                    aria-invalid={error_id.is_some().then_some("true")} aria-describedby={error_id.clone()}
                    value={self.text.as_ref().unwrap_or(&props.value).clone()} placeholder={props.placeholder.clone()}
                    oninput={ctx.link().callback(|event: InputEvent| Some(input_value(&event)))}
                    onfocus={|event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select()}
                    onblur={ctx.link().callback(|_| None)} />
                if let Some(error) = error {
                    <span class="wrong misread" role="status" id={error_id.clone()} data-testid={error_id}>{ error }</span>
                }
            </>
        }
    }
}
