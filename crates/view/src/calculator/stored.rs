//! The form in which a tab keeps the calculator's inputs across a reload.
//!
//! Choices are stored by name. A name that this release doesn't have leaves the default.

use std::fmt::Debug;

use ha_lab_study::evaluate::{Column, DateOrder, Unit};
use ha_lab_theory::explore::{Architecture, Basis, TIMES};
use serde_json::{Value, json};

use super::Calculator;
use super::evaluate::{Form, Overrides};

fn name(choice: impl Debug) -> String {
    format!("{choice:?}")
}

fn find<T: Debug + Copy>(choices: &[T], stored: &Value) -> Option<T> {
    choices.iter().copied().find(|choice| *stored == name(choice))
}

fn text(stored: &Value) -> Option<String> {
    stored.as_str().map(str::to_owned)
}

fn items(stored: &Value) -> impl Iterator<Item = &Value> {
    stored.as_array().into_iter().flatten()
}

impl Calculator {
    /// Returns the architecture and the fields, without the block diagram.
    pub fn to_stored(&self) -> Value {
        let fields = self.entries.iter().map(|entry| json!([entry.field.name(), entry.text, name(entry.unit)]));
        json!({
            "architecture": self.inputs.architecture.name(),
            "is_mtbf": self.inputs.basis == Basis::Mtbf,
            "chart": self.moved.name(),
            "fields": fields.collect::<Value>(),
        })
    }

    /// Restores them. Whatever is missing has its default.
    pub fn from_stored(stored: &Value) -> Self {
        let mut calculator = Self::new();
        for field in items(&stored["fields"]) {
            if let Some(entry) = calculator.entries.iter_mut().find(|entry| field[0] == entry.field.name())
                && let Some(typed) = text(&field[1]).zip(find(&TIMES, &field[2]))
            {
                (entry.text, entry.unit) = typed;
            }
        }
        if stored["is_mtbf"] == true {
            calculator.inputs.basis = Basis::Mtbf;
        }
        let architecture = Architecture::ALL.into_iter().find(|it| stored["architecture"] == it.name());
        let architecture = architecture.unwrap_or(calculator.inputs.architecture);
        if let Some(input) = architecture.inputs().iter().find(|input| stored["chart"] == input.name()) {
            calculator.moved = *input;
        }
        calculator.choose(architecture);
        calculator
    }
}

impl Form {
    /// Returns the list and the user's corrections. A workbook is stored as the text of its chosen sheet.
    pub fn to_stored(&self) -> Value {
        let Overrides { columns, sheet, order, unit, year, zone, states } = &self.overrides;
        json!({
            "list": self.list,
            "days": self.days,
            "service": self.service,
            "columns": columns.iter().map(|(role, index)| json!([name(role), index])).collect::<Value>(),
            "sheet": sheet.as_ref().filter(|_| self.workbook.is_none()),
            "order": order.map(name),
            "unit": unit.map(name),
            "year": year,
            "zone": zone,
            "states": states,
        })
    }

    /// Restores them. There is no result before [`Self::settle`].
    pub fn from_stored(stored: &Value) -> Self {
        let column = |it: &Value| Some((find(Column::ALL, &it[0])?, it[1].as_u64().map(|index| index as usize)));
        Self {
            list: text(&stored["list"]).unwrap_or_default(),
            days: [0, 1].map(|end| text(&stored["days"][end]).unwrap_or_default()),
            service: text(&stored["service"]),
            overrides: Overrides {
                columns: items(&stored["columns"]).filter_map(column).collect(),
                sheet: text(&stored["sheet"]),
                order: find(&DateOrder::ALL, &stored["order"]),
                unit: find(Unit::ALL, &stored["unit"]),
                year: text(&stored["year"]).unwrap_or_default(),
                zone: text(&stored["zone"]).unwrap_or_default(),
                states: items(&stored["states"]).filter_map(|it| text(&it[0]).zip(it[1].as_bool())).collect(),
            },
            ..Self::default()
        }
    }
}
