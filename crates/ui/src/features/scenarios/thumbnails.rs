//! The pictures of the featured scenarios. While the list is open, each frame simulates and draws one more.

use std::convert::Infallible;

use ha_lab_view::drawing::fixed::whole;
use ha_lab_view::drawing::geometry::Rect;
use ha_lab_view::guide::thumbnail::{FEATURED, Thumbnail, thumbnail};
use yew::{Html, html};

use crate::core::{Dialog, Effect, Event, Feature, Lab, Link, Slot, Slots, builtin_index, builtin_scenarios};
use crate::widgets::icons::Icon;

#[derive(Default)]
pub struct Thumbnails(Vec<Html>);

impl Feature for Thumbnails {
    type Msg = Infallible;

    const IS_VERBATIM: bool = true;

    fn on_event(&mut self, event: &Event, lab: &mut Lab, _: &Link<Infallible>) -> Vec<Effect> {
        if matches!(event, Event::Frame { .. }) && self.is_busy(lab) {
            let (name, second) = FEATURED[self.0.len()];
            self.0.push(
                builtin_index(name).map_or_default(|index| draw(&thumbnail(&builtin_scenarios()[index], second))),
            );
            lab.request_render();
        }
        Vec::new()
    }

    fn is_busy(&self, lab: &Lab) -> bool {
        lab.dialog() == Some(Dialog::Scenarios) && self.0.len() < FEATURED.len()
    }

    fn view(&self, slot: Slot, _: &Lab, _: &Link<Infallible>, _: Slots) -> Option<Html> {
        if let Slot::Thumbnail(position) = slot { self.0.get(position).cloned() } else { None }
    }
}

fn numbers(Rect { x, y, w, h }: Rect) -> [String; 4] {
    [x, y, w, h].map(|number| whole(number).to_string())
}

fn shape(rect: Rect, icon: Option<Icon>, [edge, fill]: [&str; 2]) -> Html {
    let ([x, y, width, height], size) = (numbers(rect), (rect.h.min(rect.w) * 0.7).min(60.0));
    let [left, top, ..] = numbers(Rect::centred(rect.centre().x, rect.centre().y - size / 2.0, size, size));
    html! {
        <g style={format!("color:var({edge})")}>
            <rect {x} {y} {width} {height} rx="14" fill={format!("var({fill})")} stroke="currentColor" />
            if let Some(icon) = icon { <g transform={format!("translate({left} {top})")}>{ icon.sized(size as u32) }</g> }
        </g>
    }
}

fn draw(picture: &Thumbnail) -> Html {
    let wires = picture.wires.iter().map(|wire| {
        html! { <path d={wire.d.clone()} fill="none" stroke={format!("var({})", wire.state.style().1)} /> }
    });
    html! {
        <svg viewBox={numbers(picture.bounds).join(" ")} stroke-width="5" aria-hidden="true">
            <g>{ for picture.areas.iter().map(|area| shape(*area, None, ["--wire", "--sunken"])) }</g>
            <g>{ for wires }</g>
            <g>{ for picture.machines.iter().map(|(rect, icon, colours)| shape(*rect, icon.map(Icon::from), *colours)) }</g>
        </svg>
    }
}
