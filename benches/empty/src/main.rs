//! The baseline for HA Lab's load time: a Yew page with one heading, which is ready once the heading is rendered.

#[cfg(target_arch = "wasm32")]
mod page {
    use yew::{Html, component, html, use_effect};

    #[component]
    pub fn Empty() -> Html {
        use_effect(|| {
            let root = web_sys::window().and_then(|w| w.document()).and_then(|d| d.document_element());
            if let Some(root) = root {
                let _ = root.set_attribute("data-ready", "1");
            }
        });
        html! { <h1>{ "Empty" }</h1> }
    }
}

fn main() {
    #[cfg(target_arch = "wasm32")]
    yew::Renderer::<page::Empty>::new().render();
}
