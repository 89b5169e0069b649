//! Filters a list by course section. Each press of the filter's key selects the next section.

use lectern_cli::courses::section::{InSection, Section};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::listing::{Listing, Rows};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::Restriction;
use ratatui::layout::Rect;

use crate::app::effects::{Effect, Message, Read};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::ui::keys::SECTION_FILTER;

/// Tracks which course section a list is filtered to. Loads the roster on first use, to learn who is in each section.
#[derive(Default)]
pub struct SectionFilter {
    sections: Option<Vec<Section>>,
    /// The position of the shown section in `sections`.
    shown: Option<usize>,
    loading: Option<RequestId>,
}

impl SectionFilter {
    /// Selects the next section. If the roster isn't loaded yet, requests it and selects the section when it arrives.
    pub fn select_next(&mut self, course: &str, cx: &mut Cx<'_>) {
        match &self.sections {
            Some(sections) if sections.len() < 2 => cx.toast(Tone::Plain, "All students are in one section."),
            Some(sections) => self.shown = Some(self.shown.map_or(0, |at| at + 1)).filter(|at| *at < sections.len()),
            None if self.loading.is_none() => {
                self.loading = Some(cx.request(Effect::Read(Read::People(course.into()))));
            }
            None => {}
        }
    }

    /// Handles the response to the roster request that `select_next` sent. Returns false for any other message.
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

    /// Returns true if the list is limited to one section.
    pub fn is_active(&self) -> bool {
        self.section().is_some()
    }

    /// Returns a row filter for the selected section, or `None` if all sections are shown.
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

/// Adds the section filter to a listing. The listing's key bindings must include the key that switches sections.
pub struct BySection<L: Listing<Instructor>> {
    listing: L,
    course: String,
    filter: SectionFilter,
    is_in: fn(&L::Row, &Section) -> bool,
}

impl<L: Listing<Instructor>> BySection<L> {
    /// Adds a section filter to `listing`. `course` is the course's slug.
    pub fn new(listing: L, course: &str) -> Self
    where
        L::Row: InSection,
    {
        Self::with(listing, course, <L::Row as InSection>::is_in)
    }

    /// Adds a section filter to `listing`, using `is_in` to decide whether a row belongs to a section.
    pub fn with(listing: L, course: &str, is_in: fn(&L::Row, &Section) -> bool) -> Self {
        Self { listing, course: course.to_owned(), filter: SectionFilter::default(), is_in }
    }
}

impl<L: Listing<Instructor>> Listing<Instructor> for BySection<L> {
    type Row = L::Row;
    type Value = L::Value;

    const EVENTS: &'static [v1::EventKind] = L::EVENTS;
    const ROW_ACTIONS: &'static [Action] = L::ROW_ACTIONS;
    const MIN_LIST_WIDTH: u16 = L::MIN_LIST_WIDTH;
    const NO_SELECTION_MESSAGE: &'static str = L::NO_SELECTION_MESSAGE;

    fn heading(&self, rows: &Rows<Instructor, L>) -> String {
        self.filter.heading(&self.listing.heading(rows))
    }

    fn received(
        &mut self,
        request: RequestId,
        message: Message,
        rows: &mut Rows<Instructor, L>,
        cx: &mut Cx<'_>,
    ) -> Option<Result<L::Value, Failure>> {
        if !self.filter.receive(request, &message, cx) {
            return self.listing.received(request, message, rows, cx);
        }
        rows.restrict(self.filter.restriction(self.is_in));
        None
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Instructor, L>, cx: &mut Cx<'_>) -> bool {
        if *action != SECTION_FILTER {
            return self.listing.act(action, rows, cx);
        }
        self.filter.select_next(&self.course, cx);
        rows.restrict(self.filter.restriction(self.is_in));
        true
    }

    fn scope(&self) -> &'static Scope {
        self.listing.scope()
    }

    fn list(&self) -> Rows<Instructor, L> {
        self.listing.list()
    }

    fn title(&self) -> String {
        self.listing.title()
    }

    fn course_id<'a>(&'a self, model: &'a Model) -> Option<&'a str> {
        self.listing.course_id(model)
    }

    fn read(&self) -> Effect {
        self.listing.read()
    }

    fn disabled(&self, action: &Action, rows: &Rows<Instructor, L>) -> Option<String> {
        self.listing.disabled(action, rows)
    }

    fn cached(&self, model: &Model) -> Option<L::Value> {
        self.listing.cached(model)
    }

    fn store_in_cache(&self, value: &L::Value, model: &mut Model) {
        self.listing.store_in_cache(value, model);
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.listing.opened(cx);
    }

    fn resumed(&mut self, model: &mut Model) {
        self.listing.resumed(model);
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.listing.confirmed(request, cx);
    }

    fn unsaved(&self) -> Option<Unsaved> {
        self.listing.unsaved()
    }

    fn wakes_at(&self, rows: &Rows<Instructor, L>, now_ms: i64) -> Option<i64> {
        self.listing.wakes_at(rows, now_ms)
    }

    fn should_close(&self, model: &Model) -> bool {
        self.listing.should_close(model)
    }

    fn preview(&self, row: &L::Row, model: &Model, width: u16, ctx: &RenderContext) -> Option<Preview> {
        self.listing.preview(row, model, width, ctx)
    }

    fn view(&self, rows: &Rows<Instructor, L>, area: Rect, canvas: &mut Canvas<'_>) {
        self.listing.view(rows, area, canvas);
    }
}
