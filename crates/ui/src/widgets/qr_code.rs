//! QR codes as SVG.

use ha_lab_view::export::qr;
use yew::{Html, html};

/// Renders a QR code, or returns `None` if the text is too long.
pub fn view(text: &str, name: &'static str) -> Option<Html> {
    qr::code(text).map(|code| render(code, name))
}

/// Like [`view`], but allows the larger codes that work in print. CSS gets the number of modules per side in `--side`.
pub fn for_print(text: &str, name: &'static str) -> Option<Html> {
    qr::on_paper(text).map(|code| render(code, name))
}

fn render(qr::Code { side, path }: qr::Code, name: &'static str) -> Html {
    // A phone's camera needs at least three pixels per module.
    let width = (side * 3).max(200);
    html! {
        <svg class="qr" style={format!("width:{width}px;--side:{side}")} viewBox={format!("0 0 {side} {side}")}
            role="img" aria-label={name} data-testid="code" shape-rendering="crispEdges">
            <rect width="100%" height="100%" fill="#fff" /><path d={path} fill="#000" />
        </svg>
    }
}
