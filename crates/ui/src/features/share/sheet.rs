//! The sheet that is printed instead of the lab, whose stage is laid out for a screen.

use ha_lab_text::clock;
use ha_lab_view::export::qr;
use ha_lab_view::playback::narration::Narration;
use yew::{Html, html};

use crate::core::Lab;
use crate::widgets::qr_code;
use crate::widgets::styles::Styles;
use crate::widgets::text::localized;

/// Renders the figures, given as SVG, with the run's caption, description and link.
pub fn view(lab: &Lab, figures: impl Iterator<Item = String>) -> Html {
    let url = lab.url();
    let code = qr_code::for_print(&url, lab.lang().share().code);
    // A large QR code replaces the URL, which would be too long to type anyway.
    let shows_url = url.len() <= qr::LONGEST || code.is_none();
    let scenario = lab.player().scenario();
    let title = localized(lab.lang(), &scenario.title);
    let title = if title.is_empty() { lab.lang().texts().own_system } else { title };
    html! {
        <section class="sheet" aria-hidden="true" data-testid="sheet">
            <Styles css={include_str!("../../../../../assets/styles/sheet.css")} />
            // An `<img>` might not have loaded when the browser prints. A figure escapes all of its text.
            <div class="drawn">{ for figures.map(|svg| Html::from_html_unchecked(svg.into())) }</div>
            <div class="about">
                <div>
                    <h2>{ format!("{title} · {}", clock(lab.player().now().us())) }</h2>
                    if lab.twin().is_none() && lab.has_clients() {
                        <p class="now">{ Narration::of(lab.player()).caption.text(lab.lang(), lab.names()) }</p>
                    }
                    <p class="told">{ localized(lab.lang(), &scenario.story) }</p>
                    if shows_url { <p class="where">{ url }</p> }
                </div>
                { code.unwrap_or_default() }
            </div>
        </section>
    }
}
