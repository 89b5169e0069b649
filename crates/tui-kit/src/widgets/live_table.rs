//! A table whose rows come from a live query. Most screens are built on this widget.
//!
//! The cursor moves to a row that appears after the user saves something, whichever screen saved it. In a
//! [queue](Table::queue), it moves to the next pending row.

use std::collections::BTreeSet;

use crossterm::event::{KeyEvent, MouseEvent};
use lectern_client::WatchItem;
use ratatui::layout::Rect;

use super::table::Table;
use super::{Outcome, Part};
use crate::action::Action;
use crate::operation::{Live, LiveData, Query};
use crate::placeholders;
use crate::render_context::Canvas;
use crate::screen::Cx;
use crate::shared::SharedScreens;

type RowsFn<V, T> = Box<dyn Fn(&V) -> Vec<T>>;

/// Shows the result of the query `Q` as a table with rows of type `T`.
pub struct LiveTable<Q: Query, T> {
    live: Live<Q>,
    table: Table<T>,
    description: &'static str,
    rows: RowsFn<Q::Output, T>,
    /// Whether the table has had rows, and so has chosen the one to open on.
    has_opened: bool,
    /// The keys of the rows when the user began to save. They are kept until the outcome has loaded, or the next input.
    keys_before_save: Option<BTreeSet<String>>,
}

impl<Q: Query<Output = Vec<T>>, T: Clone + 'static> LiveTable<Q, T> {
    /// Creates a table with a row for each item. `description` names them in status messages, as in `the people`.
    pub fn new(query: Q, table: Table<T>, description: &'static str) -> Self {
        Self::with_rows(query, table, description, Vec::clone)
    }

    /// Shows only the rows for which `keep` returns true, also after a reload. Shows `empty` if none does.
    pub fn keep_only(&mut self, keep: impl Fn(&T) -> bool + 'static, empty: &str) {
        self.table.set_empty_message(empty);
        self.rows = Box::new(move |all| all.iter().filter(|row| keep(row)).cloned().collect());
        self.update_rows();
    }
}

impl<Q: Query, T> LiveTable<Q, T> {
    /// Creates a table for a result that is not simply a list. `rows` extracts the rows.
    pub fn with_rows(
        query: Q,
        table: Table<T>,
        description: &'static str,
        rows: impl Fn(&Q::Output) -> Vec<T> + 'static,
    ) -> Self {
        Self {
            live: Live::new(query),
            table,
            description,
            rows: Box::new(rows),
            has_opened: false,
            keys_before_save: None,
        }
    }

    /// Shows an earlier result, if there is one, until the next arrives.
    pub fn set_cached(&mut self, value: Option<Q::Output>) {
        if let Some(value) = value {
            self.live.put(value);
            self.update_rows();
        }
    }

    /// Extracts the rows with another function from now on.
    pub fn rearrange(&mut self, rows: impl Fn(&Q::Output) -> Vec<T> + 'static) {
        self.rows = Box::new(rows);
        self.update_rows();
    }

    /// Remembers the rows, to recognise the one that the user is about to add.
    pub(crate) fn expect_save(&mut self) {
        if self.keys_before_save.is_none() && self.live.value().is_some() {
            self.keys_before_save = Some(self.table.keys());
        }
    }

    /// Shows a result that has just arrived, and moves the cursor if it follows a save.
    fn show_loaded(&mut self, is_saving: bool) {
        let earlier = self.keys_before_save.take();
        let pending = self.table.pending_keys();
        self.update_rows();
        let Some(earlier) = earlier else { return };

        if !self.table.select_pending(&pending) {
            self.table.select_added(&earlier);
        }

        // This result may be older than the save.
        if is_saving || self.live.is_reloading() {
            self.keys_before_save = Some(earlier);
        }
    }

    fn update_rows(&mut self) {
        self.keys_before_save = None;
        if let Some(value) = self.live.value() {
            self.table.set_rows((self.rows)(value));
        }
    }

    /// Returns the live query, to reload or replace it.
    pub fn live(&mut self) -> &mut Live<Q> {
        &mut self.live
    }

    /// Returns the query.
    pub fn query(&self) -> Option<&Q> {
        self.live.query()
    }

    /// Returns the whole result, whatever the filters.
    pub fn value(&self) -> Option<&Q::Output> {
        self.live.value()
    }

    /// Returns the table that displays the rows.
    pub fn table(&self) -> &Table<T> {
        &self.table
    }

    /// Returns the table mutably, to select, mark or restrict rows.
    pub fn table_mut(&mut self) -> &mut Table<T> {
        &mut self.table
    }

    /// Returns the selected row, if any.
    pub fn selected(&self) -> Option<&T> {
        self.table.selected()
    }

    /// Draws the loading or error message, if any. Returns the area left for the rows, or `None` if none are loaded.
    pub fn view_status(&self, area: Rect, canvas: &mut Canvas<'_>) -> Option<Rect> {
        placeholders::draw_load_state(self.live.remote(), self.description, area, canvas)
    }

    /// Draws the table, along with any loading or error message.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        if let Some(content) = self.view_status(area, canvas) {
            self.table.view(content, canvas, true);
        }
    }
}

impl<P: SharedScreens, Q: Query, T> LiveData<P> for LiveTable<Q, T> {
    fn expire(&mut self) {
        self.live.reload();
    }

    fn is_concerned(&self, event: &WatchItem, model: &P::Model) -> bool {
        LiveData::<P>::is_concerned(&self.live, event, model)
    }

    fn poll(&mut self, cx: &mut Cx<'_, P>) -> bool {
        // An event can bring the new row before the save is answered.
        let is_saving = cx.out.operations.is_saving();
        if is_saving {
            self.expect_save();
        }

        let received = self.live.receive();
        if received == Some(true) {
            self.show_loaded(is_saving);
        }
        if !self.has_opened && !self.table.rows().is_empty() {
            self.has_opened = true;
            self.table.select_current(cx.now_ms);
        }

        self.live.poll(cx);
        received.is_some()
    }
}

/// Forwards all input to the table.
impl<Q: Query, T> Part for LiveTable<Q, T> {
    fn act(&mut self, action: &Action) -> bool {
        self.keys_before_save = None;
        self.table.act(action)
    }

    fn text_focus(&self) -> bool {
        self.table.text_focus()
    }

    fn key(&mut self, key: KeyEvent) -> Outcome {
        self.keys_before_save = None;
        self.table.key(key)
    }

    fn paste(&mut self, pasted: &str) {
        self.table.paste(pasted);
    }

    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        self.keys_before_save = None;
        self.table.mouse(event)
    }
}
