//! Filters a list by course section. Each press of the filter's key selects the next section.

use lectern_frontend::features::courses::section::{InSection, Section};
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::{ListScreen, Listing, RowFilter};
use lectern_tui_kit::operation::Ticket;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::{Restriction, Table};

use super::keys::SECTION_FILTER;
use super::records::Roster;
use crate::app::{Cx, Instructor};

/// Tracks which course section a list is filtered to. Loads the roster on first use, to learn who is in each section.
///
/// A screen that holds the filter itself passes its actions to [`RowFilter::act`], and calls [`RowFilter::answered`].
pub struct SectionFilter<R> {
    course: String,
    is_in: fn(&R, &Section) -> bool,
    sections: Option<Vec<Section>>,
    /// The position of the shown section in `sections`.
    shown: Option<usize>,
    roster: Ticket<Vec<v1::Enrollment>>,
}

impl<R: InSection + 'static> SectionFilter<R> {
    /// Creates a filter that shows all sections of the course with this slug.
    pub fn new(course: &str) -> Self {
        Self::with(course, R::is_in)
    }
}

impl<R: 'static> SectionFilter<R> {
    /// Creates a filter for which `is_in` decides whether a row belongs to a section.
    pub fn with(course: &str, is_in: fn(&R, &Section) -> bool) -> Self {
        Self { course: course.to_owned(), is_in, sections: None, shown: None, roster: Ticket::default() }
    }

    fn select_next(&mut self, table: &mut Table<R>, cx: &mut Cx<'_>) {
        match &self.sections {
            Some(sections) if sections.len() < 2 => cx.toast(Tone::Plain, "All students are in one section."),
            Some(sections) => self.shown = Some(self.shown.map_or(0, |at| at + 1)).filter(|at| *at < sections.len()),
            None if self.roster.is_running() => {}
            None => self.roster = cx.fetch(Roster::of(&self.course)),
        }
        let is_in = self.is_in;
        table.restrict(
            self.section().cloned().map(|section| Box::new(move |row: &R| is_in(row, &section)) as Restriction<R>),
        );
    }

    /// Returns the section that the list is limited to, if any.
    pub fn section(&self) -> Option<&Section> {
        self.sections.as_ref()?.get(self.shown?)
    }
}

impl<R: 'static> RowFilter<Instructor, R> for SectionFilter<R> {
    /// Shows the next section if `action` is the filter's, and returns whether it is.
    fn act(&mut self, action: &Action, table: &mut Table<R>, cx: &mut Cx<'_>) -> bool {
        if *action == SECTION_FILTER {
            self.select_next(table, cx);
        }
        *action == SECTION_FILTER
    }

    /// Shows the first section if the roster has just arrived.
    fn answered(&mut self, table: &mut Table<R>, cx: &mut Cx<'_>) {
        match self.roster.take() {
            Some(Ok(members)) => {
                self.sections = Some(Section::all(&members));
                self.select_next(table, cx);
            }
            Some(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            None => {}
        }
    }

    /// Adds the shown section to a list's heading.
    fn heading(&self, heading: &str) -> String {
        with_section(heading, self.section().map(|section| section.name.as_str()))
    }
}

/// Creates the screen of `listing`, with a filter for the sections of the course with this slug.
pub fn filtered_list<L: Listing<Instructor, Row: InSection>>(course: &str, listing: L) -> ListScreen<Instructor, L> {
    ListScreen::new(listing).with_filter(SectionFilter::<L::Row>::new(course))
}

pub fn with_section(heading: &str, section: Option<&str>) -> String {
    match section.map(text::clean) {
        None => heading.to_owned(),
        Some(name) if heading.is_empty() => format!("Only {name}"),
        Some(name) => format!("{heading}: only {name}"),
    }
}

/// Returns the section name that follows `current` alphabetically, or `None` if `current` is the last. Used by lists
/// whose rows already contain section names.
pub fn next_name<'a>(names: impl Iterator<Item = &'a String>, current: Option<&String>) -> Option<String> {
    names.filter(|name| Some(*name) > current).min().cloned()
}
