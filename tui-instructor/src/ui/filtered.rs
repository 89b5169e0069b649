//! Adds the section filter to a list of the shared screens.

use lectern_frontend::features::courses::section::InSection;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::About;

use super::section_filter::SectionFilter;
use crate::app::{Cx, Instructor, Rows};

/// The listing `L` with a section filter. It passes on only the hooks that threads and announcements use.
pub struct Filtered<L: Listing<Instructor>> {
    listing: L,
    filter: SectionFilter<L::Row>,
}

impl<L: Listing<Instructor, Row: InSection>> Filtered<L> {
    pub fn new(listing: L, course: &str) -> Self {
        Self { listing, filter: SectionFilter::new(course) }
    }
}

impl<L: Listing<Instructor>> Listing<Instructor> for Filtered<L> {
    type Row = L::Row;
    type Query = L::Query;

    const ROW_ACTIONS: &'static [Action] = L::ROW_ACTIONS;
    const NO_SELECTION_MESSAGE: &'static str = L::NO_SELECTION_MESSAGE;

    fn about(&self) -> About {
        self.listing.about()
    }

    fn list(&self) -> Rows<Self> {
        self.listing.list()
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        self.filter.heading(&self.listing.heading(rows))
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        self.filter.act(action, rows.table_mut(), cx) || self.listing.act(action, rows, cx)
    }

    fn wakes_at(&self, rows: &Rows<Self>, now_ms: i64) -> Option<i64> {
        self.listing.wakes_at(rows, now_ms)
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        self.filter.answered(rows.table_mut(), cx);
    }
}
