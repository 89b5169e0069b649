//! The `Screen` trait. A screen says what it is about, acts on keys, learns what happened, and draws itself.
//!
//! Most screens are a [list](crate::list_screen) or a [form](crate::form_screen), and needn't implement it.

mod children;
mod cx;
mod event;

pub use children::Children;
pub use cx::{Choice, Confirm, Cx, Issued, KitWork, Tone, Unsaved, Work};
pub(crate) use cx::{Navigation, Prompt, UpdateOutput};
pub use event::{Event, UserInput};
use lectern_client::WatchItem;
use ratatui::layout::Rect;

use crate::action::{Action, Scope};
use crate::operation::LiveData;
use crate::program::Program;
use crate::render_context::{Canvas, RenderContext};
use crate::selection::Selection;
use crate::subject::Subject;
use crate::widgets::Part;

/// Identifies an open screen. A reopened screen gets a new id, so it never receives responses meant for its earlier
/// instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ScreenId(pub u64);

/// A screen's keys, its name, and its place among the other screens.
pub struct About {
    pub(crate) scope: &'static Scope,
    pub(crate) title: String,
    pub(crate) is_home: bool,
    pub(crate) is_exclusive: bool,
    pub(crate) useless_tip: Option<&'static Action>,
}

impl About {
    /// Describes a screen with the actions of `scope`. The title line shows `title`, such as `hw1`.
    pub fn new(scope: &'static Scope, title: impl Into<String>) -> Self {
        Self { scope, title: title.into(), is_home: false, is_exclusive: false, useless_tip: None }
    }

    /// Marks a program's first screen. It shows the product's name, and the key that quits.
    #[must_use]
    pub fn home(self) -> Self {
        Self { is_home: true, ..self }
    }

    /// Marks a screen whose work two open copies would overwrite. Opening it again, with the same title and selection,
    /// returns to the first copy.
    #[must_use]
    pub fn exclusive(self) -> Self {
        Self { is_exclusive: true, ..self }
    }

    /// Keeps the demo from suggesting one of [`Program::DEMO_TIPS`], although its key works.
    #[must_use]
    pub fn without_tip(self, tip: Option<&'static Action>) -> Self {
        Self { useless_tip: tip, ..self }
    }
}

/// A screen on the navigation stack. Its mutating methods are called one at a time and never block.
///
/// Only `about` and `view` are required. The framework passes on to the screen's [`Children`] whatever the
/// screen leaves alone.
pub trait Screen<P: Program> {
    /// Returns the screen's keys and title.
    fn about(&self, model: &P::Model) -> About;

    /// Performs an action from the screen's scope. Returns false if the screen didn't handle the action. Its entry in
    /// the [catalogue](crate::catalogue) or the framework's default behaviour then applies. By default, the focused
    /// widget gets the action.
    fn act(&mut self, action: &Action, _cx: &mut Cx<'_, P>) -> bool {
        self.part().is_some_and(|part| part.act(action))
    }

    /// Draws the screen. Must not read a clock or do I/O.
    fn view(&self, model: &P::Model, area: Rect, canvas: &mut Canvas<'_>);

    /// Tells the screen what has happened.
    fn on(&mut self, _event: Event<'_, P>, _cx: &mut Cx<'_, P>) {}

    /// Returns the data that the screen shows. The event loop loads it, and keeps it up to date.
    fn queries(&mut self) -> Vec<&mut dyn LiveData<P>> {
        Vec::new()
    }

    /// Returns the focused widget.
    fn part(&mut self) -> Option<&mut dyn Part> {
        None
    }

    /// Handles a paste, the mouse, or a key that is no action. By default, the focused widget gets it.
    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        cx.pass_input(self, input);
    }

    /// Returns true if the user is typing text. Keys are then treated as text, except for actions marked `in_text`.
    fn text_focus(&mut self) -> bool {
        self.part().is_some_and(|part| part.text_focus())
    }

    /// Returns the screens inside this one.
    fn children(&self) -> Option<&Children<P>> {
        None
    }

    /// Returns the screens inside this one mutably.
    fn children_mut(&mut self) -> Option<&mut Children<P>> {
        None
    }

    /// Returns a message explaining why `action` is unavailable right now, or `None` if it is available.
    fn disabled(&self, _action: &Action, _model: &P::Model) -> Option<String> {
        None
    }

    /// Returns the label of `action` in the key bar, which may depend on the screen's state.
    fn bar_label(&self, action: &Action) -> &'static str {
        self.children().and_then(Children::shown).map_or(action.label, |child| child.bar_label(action))
    }

    /// Returns what the screen shows, for the dock. If it returns `None`, the subject of the screen below applies.
    fn subject(&self) -> Option<Subject> {
        None
    }

    /// Returns what the cursor points at. `opened_for` is what was selected when the screen opened.
    fn selection(&self, _model: &P::Model, opened_for: Selection) -> Selection {
        self.subject().map_or(opened_for, |it| Selection::of_course(&it.course).with_assignment(&it.assignment))
    }

    /// Returns the text that would be lost if the screen closed now, if any.
    fn unsaved(&self, model: &P::Model) -> Option<Unsaved> {
        self.children()?.all().find_map(|child| child.unsaved(model))
    }

    /// Returns the cluster time of the screen's next redraw, such as the next tick of a countdown.
    fn wakes_at(&self, model: &P::Model, now_ms: i64) -> Option<i64> {
        self.children()?.shown()?.wakes_at(model, now_ms)
    }

    /// Returns true if the screen must get `change` even while it is hidden, because the screens above it use its data.
    fn needs_while_hidden(&self, _change: &WatchItem, _model: &P::Model) -> bool {
        false
    }

    /// Returns the rows that a banner needs, or a popup of this width with its border. A screen that returns `None`, or
    /// that doesn't fit into `area`, fills `area`.
    fn height(&self, _model: &P::Model, _width: u16, _area: Rect, _ctx: &RenderContext) -> Option<u16> {
        None
    }
}
