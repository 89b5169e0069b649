//! The key that limits a list to one section after another.

use lectern_cli::section::Section;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::Restriction;

use crate::effects::{Effect, Message, Read};
use crate::program::Cx;

/// The section that a list is limited to. The course's people are loaded on first use.
#[derive(Default)]
pub struct SectionFilter {
    sections: Option<Vec<Section>>,
    /// The position of the shown section in `sections`.
    shown: Option<usize>,
    loading: Option<RequestId>,
}

impl SectionFilter {
    /// Selects the next section. If the people aren't loaded yet, that happens when they arrive.
    pub fn select_next(&mut self, course: &str, cx: &mut Cx<'_>) {
        match &self.sections {
            Some(sections) if sections.len() < 2 => cx.toast(Tone::Plain, "All students are in one section."),
            Some(sections) => self.shown = Some(self.shown.map_or(0, |at| at + 1)).filter(|at| *at < sections.len()),
            None if self.loading.is_none() => {
                self.loading = Some(cx.request(Effect::Read(Read::People(course.into()))))
            }
            None => {}
        }
    }

    /// Handles the response that `select_next` waits for. Returns false for any other message.
    pub fn receive(&mut self, request: RequestId, message: &Message, cx: &mut Cx<'_>) -> bool {
        let Message::People(result) = message else { return false };
        if self.loading.take_if(|loading| *loading == request).is_none() {
            return false;
        }
        match result {
            Ok(members) => {
                self.sections = Some(Section::all(members));
                self.select_next("", cx);
            }
            Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
        }
        true
    }

    fn section(&self) -> Option<&Section> {
        self.sections.as_ref()?.get(self.shown?)
    }

    /// Returns the restriction for a table, or `None` if all sections are shown.
    pub fn restriction<R: 'static>(&self, is_in: fn(&R, &Section) -> bool) -> Option<Restriction<R>> {
        let section = self.section()?.clone();
        Some(Box::new(move |row: &R| is_in(row, &section)))
    }

    /// Adds the shown section to a list's heading.
    pub fn heading(&self, heading: &str) -> String {
        with_section(heading, self.section().map(|section| section.name.as_str()))
    }
}

/// Adds a section's name to a heading.
pub fn with_section(heading: &str, section: Option<&str>) -> String {
    section.map_or_else(|| heading.to_owned(), |name| format!("{heading}: only {}", text::clean(name)))
}

/// Returns the first of `names` after `current` in alphabetical order, or `None` after the last. For lists whose rows
/// name their sections.
pub fn next_name<'a>(names: impl Iterator<Item = &'a String>, current: Option<&String>) -> Option<String> {
    names.filter(|name| Some(*name) > current).min().cloned()
}
