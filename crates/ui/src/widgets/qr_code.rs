//! A QR code on the page.

use ha_lab_view::qr;
use yew::{Html, html};

/// The code of a text; none if it is too long for one.
pub fn view(text: &str, name: &'static str) -> Option<Html> {
    qr::code(text).map(|code| drawn(code, name))
}

/// The same for paper, where it may be larger: style sheets find the number of its squares in `--side`.
pub fn for_print(text: &str, name: &'static str) -> Option<Html> {
    qr::on_paper(text).map(|code| drawn(code, name))
}

fn drawn(qr::Code { side, path }: qr::Code, name: &'static str) -> Html {
    // A square is three pixels wide at least, or a phone's camera cannot tell it from the next.
    let width = (side * 3).max(200);
    html! {
        <svg class="qr" style={format!("width:{width}px;--side:{side}")} viewBox={format!("0 0 {side} {side}")}
            role="img" aria-label={name} data-testid="code" shape-rendering="crispEdges">
            <rect width="100%" height="100%" fill="#fff" /><path d={path} fill="#000" />
        </svg>
    }
}
