//! A table whose rows are loaded from the server. Most screens are built on this widget.
//!
//! ```
//! use lectern_tui_kit::widgets::list::List;
//! use lectern_tui_kit::widgets::table::{Column, Table, Width};
//! use ratatui::text::Line;
//!
//! let columns = vec![Column::new("name", Width::Fill(1), |name: &String, _| Line::raw(name.clone()))];
//! let mut people = List::new(Table::new(columns, Clone::clone, "Nobody is here yet."), "the people");
//! people.set_cached(Some(vec!["ada".to_owned(), "bob".to_owned()]));
//! people.keep_only(|name| name.starts_with('b'), "Nobody's name begins with a b.");
//! assert_eq!((people.value().map(Vec::len), people.selected().map(String::as_str)), (Some(2), Some("bob")));
//! ```

use crossterm::event::{KeyEvent, MouseEvent};
use ratatui::layout::Rect;

use super::table::{Restriction, Table};
use super::{Outcome, Part};
use crate::action::Action;
use crate::live_query::LiveQuery;
use crate::placeholders;
use crate::program::Program;
use crate::remote::{Failure, RequestId};
use crate::render_context::Canvas;
use crate::screen::Cx;

type RowsFn<T, V> = Box<dyn Fn(&V) -> Vec<T>>;

/// Loads a value `V` from the server and shows it as a table with rows of type `T`. Usually `V` is just `Vec<T>`.
pub struct List<T, V = Vec<T>> {
    value: LiveQuery<V>,
    table: Table<T>,
    description: &'static str,
    rows: RowsFn<T, V>,
}

impl<T: Clone + 'static> List<T> {
    /// Creates a list that isn't loaded yet. `description` names the content in status messages, e.g. `the people`.
    pub fn new(table: Table<T>, description: &'static str) -> Self {
        Self::with_rows(table, description, Vec::clone)
    }

    /// Shows only the rows for which `keep` returns true. The filter also applies after a reload. The message `empty`
    /// is shown if no row matches.
    pub fn keep_only(&mut self, keep: impl Fn(&T) -> bool + 'static, empty: &str) {
        self.table.set_empty_message(empty);
        self.rows = Box::new(move |all| all.iter().filter(|row| keep(row)).cloned().collect());
        self.update_rows();
    }
}

impl<T, V> List<T, V> {
    /// Creates a list for a value that is not simply a vector of rows. `rows` extracts the rows from the value.
    pub fn with_rows(table: Table<T>, description: &'static str, rows: impl Fn(&V) -> Vec<T> + 'static) -> Self {
        Self { value: LiveQuery::default(), table, description, rows: Box::new(rows) }
    }

    /// Fills the list with a previously loaded value, if there is one.
    pub fn set_cached(&mut self, value: Option<V>) {
        if let Some(value) = value {
            self.value.put(value);
            self.update_rows();
        }
    }

    fn update_rows(&mut self) {
        if let Some(value) = self.value.value() {
            self.table.set_rows((self.rows)(value));
        }
    }

    /// Requests the value from the server. If a request is already in flight, only marks the list as stale.
    pub fn ask<P: Program>(&mut self, cx: &mut Cx<'_, P>, effect: P::Effect) {
        self.value.load(cx, effect);
    }

    /// Handles a response. Returns the new value if the response belongs to the pending request and reports success.
    ///
    /// Afterwards, request the value again if [`List::is_stale`] returns true.
    pub fn finish(&mut self, request: RequestId, result: Result<V, Failure>) -> Option<&V> {
        let is_ok = result.is_ok();
        if !self.value.finish(request, result) || !is_ok {
            return None;
        }
        self.update_rows();
        self.value.value()
    }

    /// Returns true if the list is marked as stale, and clears the mark. A stale list may be missing the latest change.
    /// Always returns false while a request is in flight.
    pub fn is_stale(&mut self) -> bool {
        self.value.is_stale()
    }

    /// Returns the whole loaded value, ignoring any filters.
    pub fn value(&self) -> Option<&V> {
        self.value.value()
    }

    /// Returns the table that displays the rows.
    pub fn table(&self) -> &Table<T> {
        &self.table
    }

    /// Returns the table mutably, to select or mark rows.
    pub fn table_mut(&mut self) -> &mut Table<T> {
        &mut self.table
    }

    /// Shows only the rows that `restriction` accepts. See [`Table::restrict`].
    pub fn restrict(&mut self, restriction: Option<Restriction<T>>) {
        self.table.restrict(restriction);
    }

    /// Returns the selected row, if any.
    pub fn selected(&self) -> Option<&T> {
        self.table.selected()
    }

    /// Draws the loading or error message, if any. Returns the area left for the content, or `None` if no value is
    /// loaded.
    pub fn view_status(&self, area: Rect, canvas: &mut Canvas<'_>) -> Option<Rect> {
        placeholders::draw_load_state(self.value.remote(), self.description, area, canvas)
    }

    /// Draws the table, along with any loading or error message.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        if let Some(content) = self.view_status(area, canvas) {
            self.table.view(content, canvas, true);
        }
    }
}

/// Forwards all input to the table.
impl<T, V> Part for List<T, V> {
    fn act(&mut self, action: &Action) -> bool {
        self.table.act(action)
    }

    fn text_focus(&self) -> bool {
        self.table.text_focus()
    }

    fn key(&mut self, key: KeyEvent) -> Outcome {
        self.table.key(key)
    }

    fn paste(&mut self, pasted: &str) {
        self.table.paste(pasted);
    }

    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        self.table.mouse(event)
    }
}
