//! Fills in a form with what its fields accept, and saves it.

use std::collections::BTreeSet;

use lectern_tui_kit::action::SEND;
use lectern_tui_kit::app::Focus;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::widgets::form::{FieldKind, FocusedField};

use super::{Checked, Walk};

const NUMBER: &str = "2";
const DATE: &str = "2026-10-20 12:00";
/// The contents of `class/files`, and a name that is still free.
const PATHS: [&str; 8] =
    ["scores.csv", "people.csv", "teams.csv", "bank.gift", "double.py", "notes.md", "tests", "new"];
const OPTIONAL_FIELD_PERCENT: u32 = 25;
/// How often the user corrects a field that the form has refused.
const CORRECTIONS: u32 = 2;

impl<P: Simulated> Walk<'_, P> {
    pub(super) fn field(&mut self) -> Option<FocusedField> {
        let word = self.next_word();
        self.user.program.app_mut().focused_field(&[&word, NUMBER, DATE])
    }

    pub(super) fn has_form(&mut self) -> bool {
        self.field().is_some()
    }

    pub(super) fn fill_in_form(&mut self) -> Checked {
        let form = self.screen_id();
        let wanted = if self.chance(20) { usize::MAX } else { self.rng.usize(1..6) };

        let mut visited = BTreeSet::new();
        while let Some(field) = self.field()
            && visited.len() < wanted
            && visited.insert(field.name.clone())
        {
            if field.needs_input || self.chance(OPTIONAL_FIELD_PERCENT) {
                self.fill_in(&field)?;
            }
            self.press("tab")?;
        }

        for _ in 0..=CORRECTIONS {
            let Some(send) = self.offer(&SEND) else { break };
            self.use_offer(send)?;
            match self.field() {
                Some(field) if field.needs_input && self.screen_id() == form => self.fill_in(&field)?,
                _ => break,
            }
        }

        // Give up on a form that is still refused.
        if self.screen_id() == form && !self.is_covered() {
            self.press("esc")?;
            if self.focus() == Focus::Dialog {
                self.press("y")?;
            }
        }
        Ok(())
    }

    fn fill_in(&mut self, field: &FocusedField) -> Checked {
        let text = match field.kind {
            FieldKind::Switch => return self.press("right"),
            FieldKind::Picker => return self.pick(),
            FieldKind::Paths => self.rng.choice(PATHS),
            FieldKind::Line | FieldKind::Body if self.chance(60) => field.accepted.first().map(String::as_str),
            FieldKind::Line | FieldKind::Body => self.rng.choice(&field.accepted).map(String::as_str),
        };

        if field.needs_input {
            self.user.press("ctrl-u");
        }
        self.type_text(text.unwrap_or(NUMBER));
        self.look()
    }

    fn pick(&mut self) -> Checked {
        for _ in 0..self.rng.u32(1..3) {
            self.press("down")?;
        }
        // A short list lets the cursor move on to the next field.
        if self.field().is_some_and(|field| field.kind == FieldKind::Picker) {
            self.press("space")?;
        }
        Ok(())
    }
}
