//! A generic screen that shows one list. It loads the list on opening, reloads it after its own changes and those
//! of others, and draws the loading and error states. Implement [`Listing`] to define a specific list.

use ratatui::layout::Rect;

use crate::action::{Action, OPEN, REFRESH};
use crate::operation::{LiveData, Query};
use crate::previews::{self, ListShape, PreviewCx, Previews};
use crate::remote::RequestId;
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, Screen, Unsaved};
use crate::selection::Selection;
use crate::shared::SharedScreens;
use crate::widgets::Part;
use crate::widgets::live_table::LiveTable;
use crate::widgets::preview::Preview;
use crate::widgets::table::Table;

/// The widget that holds a listing's loaded value and its rows.
pub type Rows<P, L> = LiveTable<<L as Listing<P>>::Query, <L as Listing<P>>::Row>;

/// The result of a listing's query.
pub type Value<P, L> = <<L as Listing<P>>::Query as Query>::Output;

/// The parts of a list screen that differ from list to list.
pub trait Listing<P: SharedScreens>: Sized + 'static {
    /// The type of one row.
    type Row: 'static;
    /// The query that loads the list.
    type Query: Query;

    /// The heading on the list's border, if it never changes.
    const HEADING: &'static str = "";
    /// The actions that need a selected row.
    const ROW_ACTIONS: &'static [Action] = &[OPEN];
    /// The reason shown for a disabled row action when no row is selected.
    const NO_SELECTION_MESSAGE: &'static str = "Nothing is selected.";

    /// Returns the screen's actions, and its name for the title line, such as `terms`.
    fn about(&self) -> About;

    /// Creates the list widget, with no data loaded.
    fn list(&self) -> Rows<P, Self>;

    /// Returns the heading on the list's border, such as `Join codes of cs101`. If the heading is empty, no border is
    /// drawn.
    fn heading(&self, _rows: &Rows<P, Self>) -> String {
        Self::HEADING.into()
    }

    /// Adds the assignment or person in `row` to the selection of the whole list.
    fn selection(&self, _row: &Self::Row, list: Selection) -> Selection {
        list
    }

    /// Performs a list-specific action, such as opening the selected row. Returns false if the action was not handled.
    fn act(&mut self, _action: &Action, _rows: &mut Rows<P, Self>, _cx: &mut Cx<'_, P>) -> bool {
        false
    }

    /// Returns the reason why an action is currently disabled. The screen itself checks whether a row is selected, so
    /// this method doesn't have to.
    fn disabled(&self, _action: &Action, _rows: &Rows<P, Self>) -> Option<String> {
        None
    }

    /// Returns the label of `action` in the key bar, if `row` gives it a special one.
    fn row_label(_action: &Action, _row: &Self::Row) -> Option<&'static str> {
        None
    }

    /// Returns the reason why the user's role doesn't allow `action` on the selected row, if it doesn't.
    fn forbidden(&self, _action: &Action, _row: &Self::Row, _model: &P::Model) -> Option<String> {
        None
    }

    /// Returns a value that this or another screen loaded earlier, to show while the list is loading.
    fn cached(&self, _model: &P::Model) -> Option<Value<P, Self>> {
        None
    }

    /// Caches a newly loaded value in the model, for other screens to use.
    fn store_in_cache(&self, _value: &Value<P, Self>, _model: &mut P::Model) {}

    /// Called when the screen opens, to request any data needed besides the list.
    fn opened(&mut self, _cx: &mut Cx<'_, P>) {}

    /// Called when the list or one of the listing's own tickets has got its result.
    fn answered(&mut self, _rows: &mut Rows<P, Self>, _cx: &mut Cx<'_, P>) {}

    /// Handles a message from an effect that the listing requested.
    fn received(&mut self, _request: RequestId, _message: P::Message, _rows: &mut Rows<P, Self>, _cx: &mut Cx<'_, P>) {}

    /// Returns any unsaved text that would be lost if the screen were closed now.
    fn unsaved(&self) -> Option<Unsaved> {
        None
    }

    /// Returns the time at which the screen next needs redrawing without any input.
    fn wakes_at(&self, _rows: &Rows<P, Self>, _now_ms: i64) -> Option<i64> {
        None
    }

    /// Returns whether this screen should close together with the screen above it. If so, a choice that the user made
    /// on the upper screen is passed directly to the screen below both.
    fn should_close(&self, _model: &P::Model) -> bool {
        false
    }

    /// Builds the preview of the selected row. Assignments, threads and announcements get theirs without this. If there
    /// is none, the table shows what it had to cut from the row.
    fn preview(&self, _row: &Self::Row, _pane: &PreviewCx<'_, P>) -> Option<Preview> {
        None
    }

    /// Draws the list. Override this to draw extra text around the rows.
    fn view(&self, rows: &Rows<P, Self>, area: Rect, canvas: &mut Canvas<'_>) {
        rows.view(area, canvas);
    }
}

/// Limits a table with rows of type `R` to those that the user chooses, such as the rows of one course section.
pub trait RowFilter<P: SharedScreens, R> {
    /// Performs `action` if it is the filter's, and returns whether it is.
    fn act(&mut self, action: &Action, table: &mut Table<R>, cx: &mut Cx<'_, P>) -> bool;

    /// Called when one of the screen's queries or tickets has got its result.
    fn answered(&mut self, table: &mut Table<R>, cx: &mut Cx<'_, P>);

    /// Adds the user's choice to a list's heading.
    fn heading(&self, heading: &str) -> String;
}

/// The screen that displays a `Listing`.
pub struct ListScreen<P: SharedScreens, L: Listing<P>> {
    listing: L,
    rows: Rows<P, L>,
    filter: Option<Box<dyn RowFilter<P, L::Row>>>,
    previews: Previews<P>,
}

impl<P: SharedScreens, L: Listing<P>> ListScreen<P, L> {
    /// Creates the screen. The list is loaded when the screen opens.
    pub fn new(listing: L) -> Self {
        let rows = listing.list();
        Self { listing, rows, filter: None, previews: Previews::default() }
    }

    /// Lets the user limit the rows with `filter`.
    #[must_use]
    pub fn with_filter(self, filter: impl RowFilter<P, L::Row> + 'static) -> Self {
        Self { filter: Some(Box::new(filter)), ..self }
    }
}

impl<P: SharedScreens, L: Listing<P>> Screen<P> for ListScreen<P, L> {
    fn about(&self, _model: &P::Model) -> About {
        self.listing.about()
    }

    fn selection(&self, _model: &P::Model, opened_for: Selection) -> Selection {
        let list = match self.rows.query().and_then(Query::course) {
            Some(course) if course != opened_for.course => Selection::of_course(course),
            _ => opened_for.with_student(None),
        };
        match self.rows.selected() {
            Some(row) => self.listing.selection(row, list),
            None => list,
        }
    }

    fn disabled(&self, action: &Action, model: &P::Model) -> Option<String> {
        let by_row = || match self.rows.selected() {
            Some(row) => self.listing.forbidden(action, row, model),
            None => L::ROW_ACTIONS.contains(action).then(|| L::NO_SELECTION_MESSAGE.into()),
        };
        self.listing.disabled(action, &self.rows).or_else(by_row)
    }

    fn bar_label(&self, action: &Action) -> &'static str {
        self.rows.selected().and_then(|row| L::row_label(action, row)).unwrap_or(action.label)
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => {
                self.rows.set_cached(self.listing.cached(cx.model));
                self.listing.opened(cx);
            }
            Event::Resumed => {
                if self.listing.should_close(cx.model) {
                    return cx.pop();
                }
                self.previews.reload();
                self.rows.live().reload();
            }
            Event::Answered => {
                if let Some(value) = self.rows.live().arrived() {
                    self.listing.store_in_cache(value, cx.model);
                }
                self.listing.answered(&mut self.rows, cx);
                if let Some(filter) = &mut self.filter {
                    filter.answered(self.rows.table_mut(), cx);
                }
            }
            Event::Received(request, message) => {
                self.listing.received(request, message, &mut self.rows, cx);
            }
            Event::Saved => {
                self.previews.reload();
                self.rows.live().reload();
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        if *action == REFRESH {
            self.previews.reload();
        }

        let is_filtered = self.filter.as_mut().is_some_and(|filter| filter.act(action, self.rows.table_mut(), cx));
        let is_handled = is_filtered || self.listing.act(action, &mut self.rows, cx) || self.rows.act(action);

        // Messages are sent as effects, which the table doesn't see. The default key for writing one is always `a`.
        if action.keys.first() == Some(&"a") {
            self.rows.expect_save();
        }
        is_handled
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.rows)
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        vec![&mut self.rows, &mut self.previews]
    }

    fn unsaved(&self, _model: &P::Model) -> Option<Unsaved> {
        self.listing.unsaved()
    }

    fn wakes_at(&self, _model: &P::Model, now_ms: i64) -> Option<i64> {
        self.listing.wakes_at(&self.rows, now_ms).into_iter().chain(self.previews.wakes_at()).min()
    }

    fn view(&self, model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.previews.view(ListShape::of(self.rows.table()), model, area, canvas, |pane| {
            let row = self.rows.selected()?;
            previews::of_kind(row, pane).or_else(|| self.listing.preview(row, pane))
        });

        let mut heading = self.listing.heading(&self.rows);
        if let Some(filter) = &self.filter {
            heading = filter.heading(&heading);
        }
        let heading = canvas.ctx.key_hint(&heading);
        let inner = if heading.is_empty() { area } else { canvas.pane(area, &heading, true) };
        self.listing.view(&self.rows, inner, canvas);
    }
}
