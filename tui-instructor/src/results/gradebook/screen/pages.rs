//! Tracks which pages of the gradebook need loading.
//!
//! Each page is shown as soon as it arrives. A large course has about a hundred pages, so after a grade change only the
//! visible ones are reloaded. The others are reloaded when they scroll into view.

use std::ops::Range;

/// When a page should be loaded, from least to most urgent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reload {
    NotNeeded,
    /// Reload the page once it is visible, because its grades may have changed.
    WhenVisible,
    /// Load the page immediately, because it was never loaded or its students may have changed.
    Now,
}

#[derive(Debug)]
struct Page {
    /// The token that requests this page. It comes from the previous page's response.
    token: String,
    /// The number of students on the page, or `None` if it hasn't been loaded yet.
    rows: Option<usize>,
    reload: Reload,
}

impl Page {
    fn unloaded(token: &str) -> Self {
        Self { token: token.to_owned(), rows: None, reload: Reload::Now }
    }

    fn len(&self) -> usize {
        self.rows.unwrap_or(0)
    }
}

/// The load state of all gradebook pages discovered so far.
#[derive(Debug)]
pub struct Pages(Vec<Page>);

impl Default for Pages {
    /// Starts with only the first page, which is not loaded yet.
    fn default() -> Self {
        Self(vec![Page::unloaded("")])
    }
}

impl Pages {
    /// Marks all pages as stale. If a page is already marked for a more urgent reload than `reload`, its mark is
    /// unchanged.
    pub fn expire(&mut self, reload: Reload) {
        for page in &mut self.0 {
            page.reload = page.reload.max(reload);
        }
    }

    /// Returns the index and token of the next page to load, and marks that page as up to date.
    ///
    /// The first page has priority because it defines the columns. Pages with visible rows come next.
    pub fn next_to_load(&mut self, on_screen: &[usize]) -> Option<(usize, String)> {
        let first = (self.0[0].reload == Reload::Now).then_some(0);
        // If no rows are visible, treat the first page as visible, since it defines the columns.
        let rows = on_screen.iter().copied().chain(on_screen.is_empty().then_some(0));
        let visible = rows.map(|row| self.page_of(row)).find(|index| self.0[*index].reload != Reload::NotNeeded);
        let other = || self.0.iter().position(|page| page.reload == Reload::Now);
        let index = first.or(visible).or_else(other)?;
        let page = &mut self.0[index];
        page.reload = Reload::NotNeeded;
        Some((index, page.token.clone()))
    }

    fn page_of(&self, row: usize) -> usize {
        let ends = self.0.iter().scan(0, |end, page| {
            *end += page.len();
            Some(*end)
        });
        ends.take_while(|end| *end <= row).count().min(self.0.len() - 1)
    }

    /// Returns the token of the page that contains `row`.
    pub fn token_of(&self, row: usize) -> &str {
        &self.0[self.page_of(row)].token
    }

    /// Records that a page failed to load, so that it is requested again at the next opportunity.
    pub fn mark_failed(&mut self, index: usize) {
        self.0[index].reload = Reload::Now;
    }

    /// Records a loaded page's row count and the next page's token. Returns the range of existing rows that the loaded
    /// page replaces.
    pub fn mark_loaded(&mut self, index: usize, rows: usize, next_token: &str) -> Range<usize> {
        let begin: usize = self.0[..index].iter().map(Page::len).sum();
        let mut end = begin + self.0[index].len();
        self.0[index].rows = Some(rows);
        if next_token.is_empty() {
            end += self.0.drain(index + 1..).map(|page| page.len()).sum::<usize>();
            return begin..end;
        }
        match self.0.get_mut(index + 1) {
            Some(page) if page.token == next_token => {}
            // Students were added or removed, so the next page now starts at a different student.
            Some(page) => (page.token, page.reload) = (next_token.to_owned(), Reload::Now),
            None => self.0.push(Page::unloaded(next_token)),
        }
        begin..end
    }

    /// Drops all pages but the first. Called when the columns have changed. Returns the range of all rows that were
    /// loaded before this call.
    pub fn reset(&mut self) -> Range<usize> {
        let all: usize = self.0.iter().map(Page::len).sum();
        self.0.truncate(1);
        self.0[0].rows = None;
        0..all
    }

    /// Returns true if every page has been loaded at least once.
    pub fn all_loaded(&self) -> bool {
        self.0.iter().all(|page| page.rows.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns three loaded pages of ten students each.
    fn three_loaded_pages() -> Pages {
        let mut pages = Pages::default();
        for (at, next) in ["b", "c", ""].into_iter().enumerate() {
            assert_eq!(pages.next_to_load(&[]).map(|(page, _)| page), Some(at));
            assert_eq!(pages.mark_loaded(at, 10, next), at * 10..at * 10);
        }
        assert!(pages.all_loaded());
        pages
    }

    fn requested_pages(pages: &mut Pages, on_screen: &[usize]) -> Vec<usize> {
        std::iter::from_fn(|| pages.next_to_load(on_screen).map(|(at, _)| at)).collect()
    }

    #[test]
    fn only_visible_pages_are_reloaded_when_a_grade_changes() {
        let mut pages = three_loaded_pages();
        assert!(requested_pages(&mut pages, &[15]).is_empty());
        pages.expire(Reload::WhenVisible);
        assert_eq!(requested_pages(&mut pages, &[19, 20]), [1, 2]);
        assert_eq!([9, 10, 29].map(|row| pages.token_of(row)), ["", "b", "c"]);
        assert!(requested_pages(&mut pages, &[20]).is_empty(), "pages are not reloaded twice");
        assert_eq!(requested_pages(&mut pages, &[9]), [0], "a stale page reloads when it becomes visible");
        pages.expire(Reload::Now);
        assert_eq!(requested_pages(&mut pages, &[20]), [0, 2, 1]);
        pages.mark_failed(2);
        assert_eq!(pages.next_to_load(&[]), Some((2, "c".into())));
    }

    #[test]
    fn later_pages_are_shifted_when_the_roster_changes() {
        let mut pages = three_loaded_pages();
        assert_eq!(pages.mark_loaded(0, 10, "b2"), 0..10);
        assert_eq!(pages.next_to_load(&[]), Some((1, "b2".into())));
        assert_eq!(pages.mark_loaded(1, 9, ""), 10..30, "the new last page replaces all remaining rows");
        assert_eq!((requested_pages(&mut pages, &[]), pages.page_of(18), pages.page_of(99)), (vec![], 1, 1));
    }

    #[test]
    fn later_pages_are_reloaded_after_a_reset() {
        let mut pages = three_loaded_pages();
        assert_eq!(pages.reset(), 0..30);
        assert_eq!(pages.mark_loaded(0, 10, "b"), 0..0);
        assert_eq!((pages.all_loaded(), requested_pages(&mut pages, &[])), (false, vec![1]));
    }
}
