//! The events of a service that don't follow from an action's fields: `kill east`, `cut east west`, `move traffic to west`
//! and `load 200/s`.

use ha_lab_typed::json::shorten;
use serde_json::{Value, json};

use super::super::mistake::MistakeKind;
use super::super::rate::Rate;
use super::super::zone_names::Scope;
use super::{FILLERS, ISOLATE, Line, MAX_WORDS, join};

impl Line<'_> {
    /// Returns the line's actions as JSON, or `None` if the line has the usual form.
    pub(super) fn service_actions(&mut self) -> Result<Option<Vec<Value>>, MistakeKind> {
        let (action, scope) = match self.verb.1 {
            "load" => return self.load(),
            "rollout" => return Ok(Some(vec![self.rollout()])),
            "scale" => return self.scale().map(Some),
            "move_traffic" => return self.move_traffic().map(Some),
            action @ ("zone_down" | "zone_up" | "cut_zones" | "mend_zones" | "drain_zone" | "ready_zone") => {
                (action, Scope::ZoneOrRegion)
            }
            "machine_crash" | "power_loss" => ("zone_down", Scope::Name),
            "restart" | "recover" => ("zone_up", Scope::Name),
            "drain" => ("drain_zone", Scope::Name),
            "ready" => ("ready_zone", Scope::Name),
            "cut" => ("cut_zones", Scope::Name),
            "mend" => ("mend_zones", Scope::Name),
            _ if self.verb.0 == ISOLATE => ("cut_zones", Scope::Name),
            _ => return Ok(None),
        };
        let Some(mut zones) = self.zones(scope)? else { return Ok(None) };
        if self.verb.0 == ISOLATE {
            zones = vec![zones.concat(), self.directory.zones.all()];
            let isolated = zones[0].clone();
            zones[1].retain(|zone| !isolated.contains(zone));
        }
        let (options, example): (Vec<Value>, _) = match &zones[..] {
            _ if !action.ends_with("zones") => {
                (zones.concat().iter().map(|zone| json!({ "zone": zone })).collect(), self.directory.zones.name(0))
            }
            [first, second] => {
                let pairs = first.iter().flat_map(|first| second.iter().map(move |second| [first, second]));
                let pairs = pairs.filter(|[first, second]| first != second).map(|pair| json!({ "between": pair }));
                (pairs.collect(), self.directory.zones.example_pair(" "))
            }
            _ => (Vec::new(), self.directory.zones.example_pair(" ")),
        };
        if options.is_empty() {
            return Err(MistakeKind::Usage {
                found: shorten(self.text),
                example: format!("{} {example}", self.verb.0),
            });
        }
        Ok(Some(options.into_iter().map(|options| json!({ action: options })).collect()))
    }

    /// Returns the zones of each name, or `None` if the line names machines.
    fn zones(&self, mut scope: Scope) -> Result<Option<Vec<Vec<u8>>>, MistakeKind> {
        let (mut words, mut found) = (&self.words[..], Vec::new());
        while let Some(word) = words.first() {
            let unquoted = words.iter().take_while(|word| !word.is_quoted).count();
            let mut names = (1..=unquoted.clamp(1, MAX_WORDS)).rev().map(|count| (count, join(&words[..count])));
            let is_machine = |name: &str| scope == Scope::Name && self.directory.means_machines(name);
            let mut count = 1;
            match names.find(|(_, name)| is_machine(name) || self.directory.zones.find(name, scope).is_some()) {
                Some((_, name)) if is_machine(&name) => return Ok(None),
                Some((length, name)) => {
                    found.extend(self.directory.zones.find(&name, scope));
                    count = length;
                }
                None if let Some(next) = Scope::after(&word.text) => scope = next,
                None if FILLERS.iter().chain(&["to", "link"]).any(|filler| word.is(filler)) => {}
                None if scope == Scope::Name => return Ok(None),
                None => return Err(self.directory.zones.unknown(&word.text)),
            }
            words = &words[count..];
        }
        Ok(Some(found).filter(|found| !found.is_empty() || scope != Scope::Name))
    }

    fn move_traffic(&mut self) -> Result<Vec<Value>, MistakeKind> {
        // In `from east to west`, only the destination matters.
        let start = self.words.iter().rposition(|word| word.is("to")).map_or(0, |at| at + 1);
        self.words.drain(..start);
        let zone = match &self.words[..] {
            [] => Value::Null,
            [word, ..] if word.is("back") || word.is("all") => Value::Null,
            [word, ..] => match self.zones(Scope::ZoneOrRegion)?.unwrap_or_default().concat()[..] {
                [zone] if !word.is("from") => zone.into(),
                _ => {
                    let example = format!("move traffic to {}", self.directory.zones.name(0));
                    return Err(MistakeKind::Usage { found: shorten(self.text), example });
                }
            },
        };
        Ok(vec![json!({ "move_traffic": { "zone": zone } })])
    }

    fn scale(&mut self) -> Result<Vec<Value>, MistakeKind> {
        self.words.retain(|word| {
            !["the", "app", "apps", "servers", "deployment", "pods", "replicas", "to"]
                .iter()
                .any(|filler| word.is(filler))
        });
        let count = join(&self.words);
        // `+2` would be read as 2.
        let apps = count.parse::<u32>().ok().filter(|_| !count.starts_with('+')).ok_or_else(|| self.usage())?;
        Ok(vec![json!({ "scale": { "apps": apps } })])
    }

    /// Converts a rate to a multiple of the clients' usual rate.
    fn load(&mut self) -> Result<Option<Vec<Value>>, MistakeKind> {
        self.skip("to");
        let text = join(&self.words);
        match Rate::read("load", &text) {
            Ok(rate) if text != "0" => {
                if let Some(warning) = rate.warning(&text) {
                    self.directory.warn(warning);
                }
                let permille = self.directory.workload.permille_for(rate);
                let permille = permille.ok_or_else(|| MistakeKind::Needs(shorten(self.text), "load: 50/s"))?;
                Ok(Some(vec![json!({ "load": { "permille": permille } })]))
            }
            Err(MistakeKind::NoUnit { found, mut readings }) => {
                readings.push(format!("{found}x"));
                Err(MistakeKind::NoUnit { found, readings })
            }
            _ => Ok(None),
        }
    }

    /// Reads `rollout`, or `rollout crashing`.
    fn rollout(&mut self) -> Value {
        self.skip("app");
        let release = if self.words.is_empty() { "working".to_owned() } else { join(&self.words).to_lowercase() };
        json!({ "rollout": { "release": release } })
    }
}
