//! Icons as inline SVG, because many systems have no font with such glyphs.

use ha_lab_view::stage::card::text::Icon as CardIcon;
use yew::{AttrValue, Html, html};

/// A 16 × 16 icon in the current text colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Icon {
    Play,
    Pause,
    Forward,
    FastForward,
    Back,
    Restart,
    Undo,
    Redo,
    Crown,
    Bolt,
    Refresh,
    Cross,
    Power,
    Snowflake,
    Alert,
    Person,
    Book,
    More,
    Menu,
    Theme,
    Question,
    Scissors,
    Chain,
    Route,
    Check,
    Left,
    Right,
    Up,
    Down,
    ExternalLink,
    Plus,
    Minus,
    FitAll,
    Image,
    BarChart,
    Card(CardIcon),
}

impl Icon {
    /// Returns the path to stroke and the path to fill.
    fn paths(self) -> (&'static str, &'static str) {
        match self {
            Self::Card(icon) => icon.paths(),
            Self::Play => ("", "M4 2.5v11l10-5.5z"),
            Self::Pause => ("", "M3.5 2.5h3.2v11H3.5zM9.3 2.5h3.2v11H9.3z"),
            Self::Forward => ("M3 2.5v11", "M6 3v10l7.5-5z"),
            Self::FastForward => ("", "M1 3v10l7-5zM8 3v10l7-5z"),
            Self::Back => ("M13 2.5v11", "M10 3v10L2.5 8z"),
            Self::Restart => ("M13 8a5 5 0 1 1-1.6-3.7M13.2 1.8v3h-3", ""),
            Self::Undo => ("M3 6.5h6.5a3.5 3.5 0 0 1 0 7H6M6 3.5l-3 3 3 3", ""),
            Self::Redo => ("M13 6.5H6.5a3.5 3.5 0 0 0 0 7H10M10 3.5l3 3-3 3", ""),
            Self::Crown => CardIcon::Crown.paths(),
            Self::Bolt => CardIcon::Bolt.paths(),
            Self::Refresh => CardIcon::Turn.paths(),
            Self::Cross => CardIcon::Cross.paths(),
            Self::Power => ("M8 1.5v6M4.5 4a5.5 5.5 0 1 0 7 0", ""),
            Self::Snowflake => CardIcon::Snow.paths(),
            Self::Alert => CardIcon::Alert.paths(),
            Self::Person => CardIcon::Person.paths(),
            Self::Book => CardIcon::Book.paths(),
            Self::Menu => ("M2.500 4h11M2.500 8h11M2.500 12h11", ""),
            Self::More => ("", "M2 6.7h2.6v2.6H2zM6.7 6.7h2.6v2.6H6.7zM11.4 6.7H14v2.6h-2.6z"),
            Self::Theme => ("M8 1.8a6.2 6.2 0 1 0 .01 0z", "M8 1.8a6.2 6.2 0 0 1 0 12.4z"),
            Self::Question => {
                ("M8 1.8a6.2 6.2 0 1 0 .01 0zM6.2 6.3c.2-2.4 3.9-2.2 3.7.2-.1 1.3-1.9 1.4-1.9 2.7M8 11.3v.4", "")
            }
            Self::Scissors => ("M4 2l7 9M12 2L5 11M3.8 11.2a1.6 1.6 0 1 0 .01 0zM12.2 11.2a1.6 1.6 0 1 0 .01 0z", ""),
            Self::Chain => ("M6.5 9.5l3-3M5 7L3.2 8.8a2.8 2.8 0 0 0 4 4L9 11M7 5l1.8-1.8a2.8 2.8 0 0 1 4 4L11 9", ""),
            Self::Route => ("M2 13c0-6 12-4 12-10M11.5 4.5L14 2l1 3", ""),
            Self::Check => CardIcon::Check.paths(),
            Self::Left => ("M10 3L5 8l5 5", ""),
            Self::Right => ("M6 3l5 5-5 5", ""),
            Self::Up => ("M3 10l5-5 5 5", ""),
            Self::Down => ("M3 6l5 5 5-5", ""),
            Self::Plus => ("M8 3v10M3 8h10", ""),
            Self::Minus => ("M3 8h10", ""),
            Self::FitAll => ("M2.5 6V2.5H6M10 2.5h3.5V6M13.5 10v3.5H10M6 13.5H2.5V10", ""),
            Self::Image => ("M2 3h12v10H2zM2.5 11.5l3.5-3.5 2.5 2.5 2-2 3 3", ""),
            Self::BarChart => ("", "M2 2.5h8v2.6H2zM2 6.7h12v2.6H2zM2 10.9h5v2.6H2z"),
            Self::ExternalLink => ("M9.5 2.5h4v4M13.5 2.5L7.5 8.5M11.5 9.5v4h-9v-9h4", ""),
        }
    }

    /// Renders the icon at the size for a button.
    pub fn html(self) -> Html {
        self.sized(14)
    }

    /// Renders the icon at a size in pixels.
    pub fn sized(self, size: u32) -> Html {
        let (strokes, fills) = self.paths();
        let size = AttrValue::from(size.to_string());
        html! {
            <svg class="icon-of" width={size.clone()} height={size} viewBox="0 0 16 16" aria-hidden="true">
                <path d={strokes} />
                if !fills.is_empty() { <path d={fills} /> }
            </svg>
        }
    }
}

impl From<CardIcon> for Icon {
    fn from(icon: CardIcon) -> Self {
        Self::Card(icon)
    }
}
