//! Style sheets that are mounted and unmounted with a component, and helpers for classes and inline styles.
//!
//! The sheets are constructed in script, because a strict content security policy blocks `<style>`.

use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::drawing::geometry::Rect;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::js_sys::{Array, Function, Reflect};
use yew::{Component, Context, Html, Properties, html};

use crate::browser;

/// The document's property for constructed style sheets.
const ADOPTED: &str = "adoptedStyleSheets";

/// Applies a style sheet while it is mounted.
pub struct Styles(JsValue);

#[derive(Clone, PartialEq, Properties)]
pub struct Props {
    pub css: &'static str,
}

impl Component for Styles {
    type Message = ();
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let sheet = new_sheet(ctx.props().css).unwrap_or_default();
        update_adopted(|all| {
            all.push(&sheet);
        });
        Self(sheet)
    }

    // Yew reuses the component for another sheet when the elements around it change.
    fn changed(&mut self, ctx: &Context<Self>, _: &Props) -> bool {
        self.destroy(ctx);
        *self = Self::create(ctx);
        false
    }

    fn view(&self, _: &Context<Self>) -> Html {
        // An empty component takes its position from its next sibling, and Yew panics if that is removed while another element is
        // inserted before it. A text node gives it a position of its own.
        html! { "" }
    }

    fn destroy(&mut self, _: &Context<Self>) {
        update_adopted(|all| *all = all.filter(&mut |sheet, _, _| sheet != self.0));
    }
}

fn new_sheet(css: &str) -> Result<JsValue, JsValue> {
    let constructor: Function = Reflect::get(&browser::window(), &"CSSStyleSheet".into())?.dyn_into()?;
    let sheet = Reflect::construct(&constructor, &Array::new())?;
    let replace: Function = Reflect::get(&sheet, &"replaceSync".into())?.dyn_into()?;
    replace.call1(&sheet, &JsValue::from_str(css))?;
    Ok(sheet)
}

fn update_adopted(update: impl FnOnce(&mut Array)) {
    let document = browser::document();
    let Ok(adopted) = Reflect::get(&document, &ADOPTED.into()) else { return };
    let mut all = Array::from(&adopted);
    update(&mut all);
    let _ = Reflect::set(&document, &ADOPTED.into(), &all);
}

/// Joins the class names whose condition is true.
pub fn class_list(parts: &[(&'static str, bool)]) -> String {
    let mut classes = String::new();
    for (name, _) in parts.iter().filter(|(name, enabled)| *enabled && !name.is_empty()) {
        if !classes.is_empty() {
            classes.push(' ');
        }
        classes.push_str(name);
    }
    classes
}

/// Returns the inline style that places an element on the stage.
pub fn position_style(rect: Rect) -> String {
    let [x, y, w, h] = [rect.x, rect.y, rect.w, rect.h].map(whole);
    format!("left:{x}px;top:{y}px;width:{w}px;height:{h}px")
}
