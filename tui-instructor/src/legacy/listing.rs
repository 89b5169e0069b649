//! The shared behaviour of the staff's list screens. On these screens, the user opens, adds, edits and deletes rows
//! through forms and confirmation dialogs. Implement [`Listing`] to define a specific list.

use lectern_cli::courses::section::Section;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::listing;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Tone, Unsaved};
use lectern_tui_kit::widgets::list::List;
use ratatui::layout::Rect;

use super::form::FormScreen;
use super::section_filter::BySection;
use crate::app::effects::{Change, Effect, Made, Message};
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};
use crate::ui::keys::{ADD, DELETE, EDIT};

/// The list widget of a listing. The widget holds the loaded value and the rows built from that value.
pub type Rows<L> = List<<L as Listing>::Row, <L as Listing>::Value>;

/// The parts of a list screen that differ from list to list.
pub trait Listing: Sized + 'static {
    /// The type of one row.
    type Row: 'static;
    /// The value loaded from the cluster, usually just the rows.
    type Value: 'static;

    /// The server events that trigger a reload.
    const EVENTS: &'static [v1::EventKind];
    /// The actions that need a selected row.
    const ROW_ACTIONS: &'static [Action] = &[OPEN, EDIT, DELETE];
    /// The reason shown for a disabled row action when no row is selected.
    const NO_SELECTION_MESSAGE: &'static str = "Nothing is selected.";
    /// The message shown after a row is deleted.
    const DELETED_MESSAGE: &'static str = "Deleted.";
    /// Decides whether a row concerns a section. Needed if the scope has the section filter.
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = |_, _| true;

    /// Returns the screen's actions.
    fn scope(&self) -> &'static Scope;

    /// Creates the list widget, with no data loaded.
    fn list(&self) -> Rows<Self>;

    /// Returns the screen's name for the title line, such as `terms`.
    fn title(&self) -> String;

    /// Returns the heading above the list, such as `Join codes of cs101`.
    fn heading(&self, rows: &Rows<Self>) -> String;

    /// Returns the slug of the list's course, or `None` if the list doesn't belong to a single course.
    fn course(&self) -> Option<&str>;

    /// Returns the effect that loads the list from the cluster.
    fn read(&self) -> Effect;

    /// Extracts the result if the message is the response to `read`. Returns `None` for any other message.
    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>>;

    /// Returns the form for editing the given row, or for adding a row if none is given. Returns `None` if there is no
    /// such form.
    fn form(&self, _row: Option<&Self::Row>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        None
    }

    /// Handles an action that needs no form, such as deleting the selected row. Returns the confirmation dialog and the
    /// change to make once the user confirms. Returns `None` for other actions.
    fn confirmation(&self, _action: &Action, _rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        None
    }

    /// Called once the cluster has applied a change from `confirmation`.
    fn change_applied(&self, _made: Made, cx: &mut Cx<'_>) {
        cx.toast(Tone::Good, Self::DELETED_MESSAGE);
    }

    /// Opens a row. Returns false if the row has no screen of its own, in which case its edit form opens instead.
    fn open(&self, _row: &Self::Row, _cx: &mut Cx<'_>) -> bool {
        false
    }

    /// Performs a list-specific action, or overrides a standard one. Returns false if the action was not handled.
    fn act(&mut self, _action: &Action, _rows: &mut Rows<Self>, _cx: &mut Cx<'_>) -> bool {
        false
    }

    /// Returns the reason why an action is currently disabled. The screen checks for a missing selection separately.
    fn disabled(&self, _action: &Action, _rows: &Rows<Self>) -> Option<String> {
        None
    }

    /// Returns a cached value to show while the list is loading. The value may have been loaded by any screen.
    fn cached(&self, _model: &Model) -> Option<Self::Value> {
        None
    }

    /// Caches a newly loaded value in the model, for other screens to use.
    fn store_in_cache(&self, _value: &Self::Value, _model: &mut Model) {}

    /// Called when the screen above this one closes, to pick up any result that the closed screen left in the model.
    fn resumed(&mut self, _model: &mut Model) {}

    /// Returns any unsaved text that would be lost if the screen were closed now.
    fn unsaved(&self) -> Option<Unsaved> {
        None
    }

    /// Draws the list. Override this to draw extra text around the rows.
    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        rows.view(area, canvas);
    }
}

/// The screen that displays a `Listing`.
pub type ListingScreen<L> = listing::ListingScreen<Instructor, BySection<ListingAdapter<L>>>;

/// Creates the screen for a listing. The rows are loaded when the screen opens.
pub fn screen_of<L: Listing>(listing: L) -> ListingScreen<L> {
    let course = listing.course().unwrap_or_default().to_owned();
    let adapter = ListingAdapter { listing, change: ConfirmedChange::default() };
    ListingScreen::new(BySection::with(adapter, &course, L::IS_IN_SECTION))
}

/// Adapts a `Listing` to the generic list screen in `lectern_tui_kit`. Opens the listing's forms and tracks its pending
/// change.
pub struct ListingAdapter<L> {
    listing: L,
    change: ConfirmedChange<Change>,
}

impl<L: Listing> ListingAdapter<L> {
    fn open_form(&self, row: Option<&L::Row>, rows: &Rows<L>, cx: &mut Cx<'_>) {
        if let Some(form) = self.listing.form(row, rows, cx.model) {
            cx.push(form);
        }
    }
}

impl<L: Listing> listing::Listing<Instructor> for ListingAdapter<L> {
    type Row = L::Row;
    type Value = L::Value;

    const EVENTS: &'static [v1::EventKind] = L::EVENTS;
    const ROW_ACTIONS: &'static [Action] = L::ROW_ACTIONS;
    const NO_SELECTION_MESSAGE: &'static str = L::NO_SELECTION_MESSAGE;

    fn scope(&self) -> &'static Scope {
        self.listing.scope()
    }

    fn list(&self) -> Rows<L> {
        self.listing.list()
    }

    fn title(&self) -> String {
        self.listing.title()
    }

    fn heading(&self, rows: &Rows<L>) -> String {
        self.listing.heading(rows)
    }

    fn course_id<'a>(&'a self, model: &'a Model) -> Option<&'a str> {
        self.listing.course().and_then(|slug| model.course_id(slug))
    }

    fn read(&self) -> Effect {
        self.listing.read()
    }

    fn received(
        &mut self,
        request: RequestId,
        message: Message,
        rows: &mut Rows<L>,
        cx: &mut Cx<'_>,
    ) -> Option<Result<L::Value, Failure>> {
        let Message::Changed(result) = message else { return L::extract_response(message) };
        if let Some(made) = self.change.finish(request, result, cx) {
            self.listing.change_applied(*made, cx);
            rows.ask(cx, self.listing.read());
        }
        None
    }

    fn disabled(&self, action: &Action, rows: &Rows<L>) -> Option<String> {
        let is_blocked = || self.change.is_under_way() && self.listing.confirmation(action, rows).is_some();
        let why = self.listing.disabled(action, rows);
        why.or_else(|| is_blocked().then(|| "The last change is still being saved.".into()))
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<L>, cx: &mut Cx<'_>) -> bool {
        if let Some((question, change)) = self.listing.confirmation(action, rows) {
            self.change.ask(question, change, cx);
            return true;
        }
        if self.listing.act(action, rows, cx) {
            return true;
        }
        match (*action, rows.selected()) {
            (ADD, _) => self.open_form(None, rows, cx),
            (OPEN, Some(row)) if self.listing.open(row, cx) => {}
            (OPEN | EDIT, Some(row)) => self.open_form(Some(row), rows, cx),
            _ => return false,
        }
        true
    }

    fn cached(&self, model: &Model) -> Option<L::Value> {
        self.listing.cached(model)
    }

    fn store_in_cache(&self, value: &L::Value, model: &mut Model) {
        self.listing.store_in_cache(value, model);
    }

    fn resumed(&mut self, model: &mut Model) {
        self.listing.resumed(model);
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn unsaved(&self) -> Option<Unsaved> {
        self.listing.unsaved()
    }

    fn view(&self, rows: &Rows<L>, area: Rect, canvas: &mut Canvas<'_>) {
        self.listing.view(rows, area, canvas);
    }
}
