//! Loads previews in tests, and checks the rules that all of them follow.

use lectern_client::WatchItem;
use lectern_tui_kit::previews::REST_MS;
use lectern_tui_kit::shared::SharedScreens;
use lectern_tui_kit::shared::discussion::Role;

use super::{FakeServer, Harness};

/// A screen on which every list has room for its preview.
const ROOMY: (u16, u16) = (120, 40);
const MINUTE_MS: i64 = 60_000;

impl<P: SharedScreens> Harness<P> {
    /// Lets the cursor rest on a large screen, and lets `server` answer what the preview then asks for. The clock and
    /// the size stay as they were.
    pub fn load_preview(&mut self, server: &mut impl FakeServer<P>) {
        let size = std::mem::replace(&mut self.size, ROOMY);
        self.rest(REST_MS);
        self.serve(server);
        self.advance_time(-REST_MS);
        self.size = size;
    }

    /// Draws a frame and waits. Returns the number of operations that this started.
    fn rest(&mut self, ms: i64) -> usize {
        let before = self.operations().len();
        self.screen();
        self.advance_time(ms);
        self.operations().len() - before
    }

    /// Asserts that the list on the screen has a preview that shows `expected` for its first row, and that the preview
    /// only reads, and only while the cursor rests.
    #[track_caller]
    pub fn check_preview(&mut self, server: &mut impl FakeServer<P>, expected: &str) {
        self.size = ROOMY;
        let before = self.operations().len();
        // A list with one row, or the end of any list, is a rest even while a key is held down.
        for key in ["down", "down", "up", "up"].repeat(10) {
            self.keys(key);
            self.rest(REST_MS / 5);
        }
        assert!(self.operations().len() - before <= 1, "moving the cursor loads: {:?}", &self.operations()[before..]);

        for key in ["down", "down", "up", "up"] {
            self.keys(key);
            self.rest(REST_MS);
        }
        assert!(self.operations().len() - before <= 1, "requests overlap: {:?}", &self.operations()[before..]);

        for _ in 0..2 {
            self.serve(server);
            self.rest(REST_MS);
        }
        self.serve(server);
        self.assert_shows(expected);
        assert_eq!(self.rest(MINUTE_MS), 0, "a loaded preview is loaded again");
        assert!(
            !self.operations()[before..].iter().any(lectern_tui_kit::operation::Operation::is_change),
            "a preview writes"
        );

        self.change(WatchItem::Resync { index: 0 });
        self.serve(server);
        self.assert_shows(expected);
        let allowed = usize::from(P::ROLE == Role::Staff);
        assert!(self.rest(MINUTE_MS) <= allowed, "an event makes an idle app load its preview");
    }
}
