//! Style sheets that come with a part of the page and go with it. They are made by a script: strict policies refuse `<style>`.

use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Function, Reflect};
use yew::{Component, Context, Html, Properties, html};

use super::browser;

/// Where a document keeps such sheets.
const ADOPTED: &str = "adoptedStyleSheets";

/// A style sheet for as long as this stands on the page.
pub struct Styles(JsValue);

/// What is in it.
#[derive(Clone, PartialEq, Properties)]
pub struct Sheet {
    /// The rules.
    pub css: &'static str,
}

impl Component for Styles {
    type Message = ();
    type Properties = Sheet;

    fn create(ctx: &Context<Self>) -> Self {
        let sheet = made_of(ctx.props().css).unwrap_or_default();
        change(|all| {
            all.push(&sheet);
        });
        Self(sheet)
    }

    fn view(&self, _: &Context<Self>) -> Html {
        html! {}
    }

    fn destroy(&mut self, _: &Context<Self>) {
        change(|all| *all = all.filter(&mut |sheet, _, _| sheet != self.0));
    }
}

fn made_of(css: &str) -> Result<JsValue, JsValue> {
    let constructor: Function = Reflect::get(&browser::window(), &"CSSStyleSheet".into())?.dyn_into()?;
    let sheet = Reflect::construct(&constructor, &Array::new())?;
    let replace: Function = Reflect::get(&sheet, &"replaceSync".into())?.dyn_into()?;
    replace.call1(&sheet, &JsValue::from_str(css))?;
    Ok(sheet)
}

fn change(how: impl FnOnce(&mut Array)) {
    let document = browser::document();
    let Ok(adopted) = Reflect::get(&document, &ADOPTED.into()) else { return };
    let mut all = Array::from(&adopted);
    how(&mut all);
    let _ = Reflect::set(&document, &ADOPTED.into(), &all);
}
