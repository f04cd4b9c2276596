//! A picture in a lesson's text. One on another host is loaded only when the reader asks, because that host learns of the visit.

use ha_lab_engine::lesson::markup::Picture;
use ha_lab_text::Lang;
use ha_lab_text::lesson::pictures as i18n;
use yew::{AttrValue, Html, Properties, function_component, html, use_state};

use crate::core::Lab;

/// Renders a picture. If it may have controls, a click enlarges it or loads it.
pub fn view(lab: &Lab, picture: Picture, has_controls: bool) -> Html {
    let (lang, alt) = (lab.lang(), AttrValue::from(picture.description.to_owned()));
    let Some((index, src)) = lab.lesson_picture(picture.name) else {
        return match (picture.is_remote(), has_controls) {
            (true, true) => html! { <RemotePicture url={picture.name.to_owned()} description={alt} {lang} /> },
            (true, false) => html! { { alt } },
            (false, _) => html! { <span class="l-no-picture">{ i18n::missing(lang, picture.name) }</span> },
        };
    };
    let image = html! { <img {src} {alt} /> };
    if !has_controls {
        return html! { <span class="l-picture">{ image }</span> };
    }
    let id = AttrValue::from(format!("lesson-picture-{index}"));
    html! { <>
        <button type="button" class="l-picture" popovertarget={id.clone()} title={i18n::texts(lang).enlarge} data-testid="lesson-picture">
            { image.clone() }
        </button>
        <button type="button" class="l-enlarged" popover="auto" id={id.clone()} popovertarget={id} title={lang.texts().close}>
            { image }
        </button>
    </> }
}

#[derive(PartialEq, Properties)]
struct RemoteProps {
    url: AttrValue,
    description: AttrValue,
    lang: Lang,
}

#[function_component]
fn RemotePicture(RemoteProps { url, description, lang }: &RemoteProps) -> Html {
    // Each state has its address, because the next step may reuse the component for another picture.
    let (asked, failed) = (use_state(AttrValue::default), use_state(AttrValue::default));
    let authority = url.trim_start_matches("https://").split(['/', '\\', '?', '#']).next().unwrap_or_default();
    let host = authority.rsplit('@').next().unwrap_or_default();
    let own = url.clone();
    if *failed == *url {
        html! { <a class="l-no-picture" href={own} target="_blank" rel="noopener noreferrer">{ i18n::open_at(*lang, host) }</a> }
    } else if *asked == *url {
        let onerror = move |_| failed.set(own.clone());
        html! { <span class="l-picture"><img src={url.clone()} alt={description.clone()} referrerpolicy="no-referrer" {onerror} /></span> }
    } else {
        html! {
            <span class="l-no-picture">
                { description.clone() }
                <button type="button" class="small-text" data-testid="load-picture" onclick={move |_| asked.set(own.clone())}>
                    { i18n::load_from(*lang, host) }
                </button>
            </span>
        }
    }
}
