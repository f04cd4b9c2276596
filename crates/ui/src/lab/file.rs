//! A moment in a file: its text as the page saves it, or its link.

use ha_lab_engine::moment::{self, LONGEST, Moment, MomentError, unpack};
use ha_lab_engine::scenario::{Problems, read_as};
use serde_json::Value;

use super::address::MOMENT;
use super::{Lab, Unusable};
use crate::compare::Beside;

/// What the file holds; none if it is not meant as a moment.
fn document(text: &str) -> Option<Result<Value, Problems>> {
    let text = text.trim_start_matches('\u{feff}').trim();
    let Some(fields) = text.strip_prefix('{') else {
        let unpacked = unpack(text).map_err(|why| why.problems(String::new()));
        return (unpacked.is_ok() || text.contains(MOMENT)).then(|| read_as(&unpacked?, LONGEST));
    };
    let document: Result<Value, _> = read_as(text, LONGEST);
    let is_one = match &document {
        Ok(document) => document.get("moment").is_some(),
        // What is damaged is told by how it begins.
        Err(_) => ["\"moment\"", "\"at\""].iter().any(|first| fields.trim_start().starts_with(first)),
    };
    is_one.then_some(document)
}

impl Lab {
    /// Goes to the moment in a file; false if the file is something else.
    ///
    /// # Errors
    ///
    /// Says what is wrong with the moment; then nothing has changed.
    #[inline(never)]
    pub fn open_file(&mut self, text: &str) -> Result<bool, Unusable> {
        let Some(document) = document(text) else { return Ok(false) };
        let document = document.map_err(|problems| Unusable::Moment(problems.0))?;
        let unusable = |why: MomentError| Unusable::Moment(why.problems(String::new()).0);
        let moment = Moment::from_value(&document).map_err(unusable)?;
        let beside = moment::Beside::from_value(&document).map_err(unusable)?;
        // The browser's back button leads to here.
        self.write_address(false);
        self.open(moment);
        self.beside = beside.map(|beside| Box::new(Beside::new(self, beside)));
        let to = self.resume_to.take();
        self.write_address(true);
        self.resume_to = to;
        self.say(self.lang.share().opened);
        Ok(true)
    }
}
