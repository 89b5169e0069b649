//! Finds the current work in a table, so that a list opens there and not on its oldest row.

use super::Table;

/// How many rows stay visible above the current one when a table opens.
const ROWS_ABOVE: usize = 2;

/// Where a row stands in the term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    /// True if nothing is left for the user to do.
    pub is_finished: bool,
    /// When the row matters most, such as its due date.
    pub date_ms: Option<i64>,
}

impl Timing {
    /// Returns a sort key that is lowest for the current work: the unfinished work whose date is closest to now.
    pub fn rank(self, now_ms: i64) -> (bool, u64) {
        (self.is_finished, self.date_ms.map_or(u64::MAX, |date| date.abs_diff(now_ms)))
    }
}

/// Returns a row's timing at a time in Unix milliseconds.
pub(super) type TimingFn<R> = Box<dyn Fn(&R, i64) -> Timing>;

impl<R> Table<R> {
    /// Dims the finished rows. A live table also opens on the current one. `timing` gets a row and the time.
    #[must_use]
    pub fn dated(mut self, timing: impl Fn(&R, i64) -> Timing + 'static) -> Self {
        self.timing = Some(Box::new(timing));
        self
    }

    pub(super) fn is_finished(&self, row: &R, now_ms: i64) -> bool {
        self.timing.as_ref().is_some_and(|timing| timing(row, now_ms).is_finished)
    }

    /// Selects the current row, and scrolls so that what comes after it is visible.
    pub(crate) fn select_current(&mut self, now_ms: i64) {
        let Some(timing) = &self.timing else { return };
        let current = self.shown().enumerate().min_by_key(|(_, row)| timing(row, now_ms).rank(now_ms));
        let Some((position, _)) = current else { return };

        self.cursor.select(position, self.shown.len());
        self.cursor.scroll_to(position.saturating_sub(ROWS_ABOVE));
    }
}
