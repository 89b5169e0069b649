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

    /// Makes the rows a queue. A live table opens on the first pending row, and goes on when the user has finished one.
    #[must_use]
    pub fn queue(mut self, is_pending: fn(&R) -> bool) -> Self
    where
        R: 'static,
    {
        self.is_pending = Some(is_pending);
        self.dated(move |row, _| Timing { is_finished: !is_pending(row), date_ms: None })
    }

    /// Makes a live table open on the first row with the lowest `rank`. No row is dimmed.
    #[must_use]
    pub fn opening_on(mut self, rank: fn(&R) -> u8) -> Self {
        self.opening_rank = Some(rank);
        self
    }

    /// Returns the rows that follow the selected one, and then those before it.
    pub fn following(&self) -> impl Iterator<Item = &R> {
        self.shown().skip(self.position() + 1).chain(self.shown().take(self.position()))
    }

    /// Returns the keys of a queue's pending rows, starting with the selected one. If that isn't pending, returns none.
    pub(crate) fn pending_keys(&self) -> Vec<String> {
        let Some(is_pending) = self.is_pending else { return Vec::new() };
        let Some(selected) = self.selected().filter(|row| is_pending(row)) else { return Vec::new() };

        let rows = [selected].into_iter().chain(self.following());
        rows.filter(|row| is_pending(row)).map(|row| (self.key)(row)).collect()
    }

    /// Selects the first of `keys` whose row is still pending. Returns false if there is none.
    pub(crate) fn select_pending(&mut self, keys: &[String]) -> bool {
        let Some(is_pending) = self.is_pending else { return false };
        let next = keys.iter().find(|key| self.shown().any(|row| is_pending(row) && (self.key)(row) == **key));
        next.is_some_and(|key| self.select_key(key))
    }

    pub(super) fn is_finished(&self, row: &R, now_ms: i64) -> bool {
        self.timing.as_ref().is_some_and(|timing| timing(row, now_ms).is_finished)
    }

    /// Selects the current row, and scrolls so that what comes after it is visible.
    pub fn select_current(&mut self, now_ms: i64) {
        let rows = self.shown().enumerate();
        let current = match (&self.timing, self.opening_rank) {
            (Some(timing), _) => rows.min_by_key(|(_, row)| timing(row, now_ms).rank(now_ms)),
            (None, Some(rank)) => rows.min_by_key(|(_, row)| rank(row)),
            (None, None) => return,
        };
        let Some((position, _)) = current else { return };

        self.cursor.select(position, self.shown.len());
        self.cursor.scroll_to(position.saturating_sub(ROWS_ABOVE));
    }
}
