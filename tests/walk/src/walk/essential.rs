//! What matters most survives at 80×24: one pane of each screen, and the cluster's status in the title line.
//!
//! The check reads only the drawn cells. It finds the panes by their corners.

use lectern_instructor::Instructor;
use lectern_student::Student;
use lectern_tui_kit::app::Focus;
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::program::Program as _;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};

use super::{Checked, Violation};
use crate::user::User;

const TERMINAL: Rect = Rect::new(0, 0, 80, 24);
/// A lower screen is a popup, or the user has opened the chat or the cluster's panel beside it.
const MIN_SCREEN_HEIGHT: u16 = 19;

/// Says which of a screen's panes is meant.
#[derive(Clone, Copy)]
enum Place {
    /// The pane whose title starts with this text.
    Titled(&'static str),
    /// The pane that is furthest up, and then furthest left.
    First,
    /// The pane with the keyboard. A screen without one gives all its room to one thing.
    Focused,
}

/// Returns what must survive on a screen, where it is, and how many rows it needs unless all of it is shown.
fn essential(app: &str, screen: &str) -> (&'static str, Place, u16) {
    match (app, screen) {
        (Student::NAME, "home") => ("the to-do list", Place::Titled("1 To do"), 8),
        (Student::NAME, "assignment") => ("the task", Place::Titled("1 What to do"), 9),
        (Student::NAME, "attempt") => ("the code", Place::First, 9),
        (Student::NAME, "check") => ("the list of tests", Place::Titled("1 Tests"), 6),
        (Instructor::NAME, "home") => ("the list of courses", Place::Titled("1 Courses"), 4),
        (Instructor::NAME, "grading") => ("the student's work", Place::First, 12),
        (Instructor::NAME, "student") => ("the student's coursework", Place::Titled("1 "), 6),
        _ => ("the pane with the keyboard", Place::Focused, 6),
    }
}

/// A frame on the screen.
struct Pane {
    title: String,
    rows: u16,
    is_focused: bool,
    is_cut: bool,
}

impl Pane {
    /// Returns the pane whose top left corner is `at`, if there is one.
    fn at(at: Position, frame: &Buffer) -> Option<Self> {
        let symbol = |x: u16, y: u16| frame[(x, y)].symbol();
        if !matches!(symbol(at.x, at.y), "╭" | "┏") {
            return None;
        }

        let right = (at.x..frame.area.right()).find(|x| matches!(symbol(*x, at.y), "╮" | "┓"))?;
        let bottom = (at.y..frame.area.bottom()).find(|y| matches!(symbol(at.x, *y), "╰" | "┗"))?;
        Some(Self {
            title: (at.x + 2..right).map(|x| symbol(x, at.y)).collect(),
            rows: bottom - at.y - 1,
            is_focused: symbol(at.x, at.y) == "┏",
            is_cut: (at.y..bottom).any(|y| matches!(symbol(right, y), "▲" | "▼")),
        })
    }
}

impl<P: Simulated> User<P> {
    /// Asserts that the screen keeps what matters most in a terminal of 80×24.
    #[track_caller]
    pub fn assert_fits(&mut self) {
        self.resize(TERMINAL.width, TERMINAL.height);
        assert!(self.shows_whole_screen(), "something covers the screen:\n{}", self.screen());
        if let Err(Violation(problem)) = self.check_essentials() {
            panic!("{problem}:\n{}", self.screen());
        }
    }

    pub(super) fn check_essentials(&self) -> Checked {
        if self.frame.area != TERMINAL {
            return Ok(());
        }

        let title_line = self.screen().lines().next().unwrap_or_default();
        if self.app().title_health().is_some() && !title_line.contains("server") {
            return Err(Violation("the title line has lost the cluster's status at 80×24".into()));
        }
        if self.shows_whole_screen() { self.check_essential_pane() } else { Ok(()) }
    }

    fn shows_whole_screen(&self) -> bool {
        let area = self.app().focused_area();
        let is_covered = matches!(self.app().focus(), Focus::Menu | Focus::Dialog) || self.app().toast().is_some();
        let has_failed = self.screen().contains("Could not load");
        area.width == TERMINAL.width && area.height >= MIN_SCREEN_HEIGHT && !is_covered && !has_failed
    }

    fn check_essential_pane(&self) -> Checked {
        let (what, place, min_rows) = essential(P::NAME, self.app().scope().map_or("", |scope| scope.name));
        let panes: Vec<Pane> =
            self.app().focused_area().positions().filter_map(|at| Pane::at(at, &self.frame)).collect();
        let focused = panes.iter().find(|pane| pane.is_focused);

        let pane = match place {
            // The user has chosen another numbered pane.
            Place::Titled(title) if focused.is_some_and(|pane| !pane.title.starts_with(title)) => return Ok(()),
            Place::Titled(title) => panes.iter().find(|pane| pane.title.starts_with(title)),
            Place::First => panes.first(),
            Place::Focused if focused.is_none() => return Ok(()),
            Place::Focused => focused,
        };
        match pane {
            None => Err(Violation(format!("{what} has no pane at 80×24"))),
            Some(Pane { is_cut: true, rows, .. }) if *rows < min_rows => {
                Err(Violation(format!("{what} is cut to {rows} rows at 80×24, and needs {min_rows}")))
            }
            Some(_) => Ok(()),
        }
    }
}
