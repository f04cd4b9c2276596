//! The addresses of drills. None of them names a cause: a teacher's own kind is compressed.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ha_lab_engine::snapshot::unpack;

use crate::file::Error;
use crate::hand_in::damaged;
use crate::{GENERATOR, HandIn, Kind, Ticket};

/// What an address asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// The drill that is open, or else the choice of one.
    Home,
    Guided,
    Drill(Ticket),
    /// A drill for each student, who [gets it by their number](Ticket::for_student).
    Assignment(Ticket),
    HandIn(Box<HandIn>),
    /// Like `Assignment`, but [with one cause for all](Ticket::for_student_with_same_cause).
    SameCause(Ticket),
}

impl Address {
    /// Reads a fragment or a query, such as `#drill=4821&level=2&v=1`.
    pub fn read(text: &str) -> Result<Self, Error> {
        let fields = || text.trim_start_matches(['#', '?']).split('&').filter_map(|field| field.split_once('='));
        let field = |name: &str| fields().find(|(key, _)| *key == name).map(|(_, value)| value);
        let unpacked = |packed: &str| unpack(packed).map_err(|_| damaged());
        let ticket = |number: &str| {
            let invalid =
                |_| error!(0, "The address has no valid drill number and level.", "地址中的演练编号或难度无效。");
            Ok(Ticket {
                generator: field("v").map_or(Ok(GENERATOR), str::parse).map_err(invalid)?,
                number: number.parse().map_err(invalid)?,
                level: field("level").map_or(Ok(1), str::parse).map_err(invalid)?,
                kind: field("own").map(unpacked).transpose()?,
            })
        };
        match field("drill") {
            None | Some("") => Ok(Self::Home),
            Some("guided") => Ok(Self::Guided),
            Some("class") => ticket(field("assignment").unwrap_or_default()).map(if field("same") == Some("1") {
                Self::SameCause
            } else {
                Self::Assignment
            }),
            Some("hand-in") => {
                let document = serde_json::from_str(&unpacked(field("data").unwrap_or_default())?).unwrap_or_default();
                Ok(Self::HandIn(Box::new(HandIn::from_value(&document).ok_or_else(damaged)??)))
            }
            Some(number) => ticket(number).map(Self::Drill),
        }
    }

    /// Returns the address that opens a file, if that is a hand-in or a kind.
    pub fn of_file(text: &str) -> Option<Self> {
        if Kind::is_kind(text) {
            let level = Kind::read(text).map_or(1, |kind| kind.levels[0]);
            return Some(Self::Drill(Ticket { kind: Some(text.to_owned()), ..Ticket::newest(1, level) }));
        }
        Some(Self::HandIn(Box::new(HandIn::from_value(&serde_json::from_str(text).ok()?)?.ok()?)))
    }

    pub fn fragment(&self) -> String {
        let fields = |Ticket { generator, number, level, kind }: &Ticket| {
            let own = kind.as_ref().map_or_default(|kind| format!("&own={}", pack(kind)));
            format!("{number}&level={level}&v={generator}{own}")
        };
        match self {
            Self::Home => "#drill".to_owned(),
            Self::Guided => "#drill=guided".to_owned(),
            Self::Drill(ticket) => format!("#drill={}", fields(ticket)),
            Self::Assignment(ticket) => format!("#drill=class&assignment={}", fields(ticket)),
            Self::SameCause(ticket) => format!("#drill=class&same=1&assignment={}", fields(ticket)),
            Self::HandIn(hand_in) => format!("#drill=hand-in&data={}", pack(&hand_in.to_json())),
        }
    }
}

/// Encodes a text as a snapshot's link does, so that `halab judge` finds it in mails and chats.
fn pack(text: &str) -> String {
    format!("1.{}", URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 10)))
}
