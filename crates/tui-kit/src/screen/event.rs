//! What a screen is told: events, and the user's input.

use crossterm::event::{KeyEvent, MouseEvent, MouseEventKind};
use lectern_client::WatchItem;
use ratatui::layout::{Position, Rect};

use super::{Children, Cx, Screen, Tone};
use crate::action::{Action, OPEN, Scope};
use crate::catalogue;
use crate::program::{KitAnswer, Program};
use crate::remote::RequestId;
use crate::subject::Subject;
use crate::widgets::{Outcome, Part};

/// Something that happened to a screen.
#[derive(Clone)]
pub enum Event<'a, P: Program> {
    /// The screen has been pushed onto the stack, or shown as a child for the first time.
    Opened,
    /// The screen above this one has closed.
    Resumed,
    /// The screen is about to close. Work that still needs a response must be handed over to the model.
    Closing,
    /// One of the screen's queries or tickets has got its result.
    Answered,
    /// A change that this screen started has been made.
    Saved,
    /// The user has accepted a prompt from [`Cx::confirm`].
    Confirmed(RequestId),
    /// An effect that this screen requested has sent a message.
    Received(RequestId, P::Message),
    /// Work that this screen requested with [`Cx::kit`] has ended.
    Kit(RequestId, KitAnswer),
    /// Something has changed on the server. The screen's [queries](Screen::queries) are reloaded anyway.
    Changed(&'a WatchItem),
    /// The model has handled a message that no screen was waiting for.
    ModelChanged,
    /// A timer has run out, for the top screen and the banners. `view` can't start requests, so this is the time to
    /// load what it found missing.
    Woke,
    /// The program is about to quit, possibly immediately. The screen should save any typed text.
    Quit,
    /// A signal ends the program, and `Quit` follows. The user had no chance to confirm, so the screen should also save
    /// text that quitting would discard.
    Terminating,
    /// Tells the docked screen what is beside it, after every input.
    Beside(Option<&'a Subject>),
    /// Tells a banner which screen is on top, after every input.
    Above(&'static Scope),
}

/// Input from the user that is no action.
#[derive(Clone, Copy, Debug)]
pub enum UserInput<'a> {
    /// A key that is typed, or bound to nothing.
    Key(KeyEvent),
    /// Pasted text. A paste never triggers actions.
    Paste(&'a str),
    /// A click or the wheel, in screen coordinates.
    Mouse(MouseEvent),
}

impl UserInput<'_> {
    /// Returns true if this presses a mouse button inside `area`.
    pub fn clicks(self, area: Rect) -> bool {
        let Self::Mouse(event) = self else { return false };
        matches!(event.kind, MouseEventKind::Down(_)) && area.contains(Position::new(event.column, event.row))
    }

    /// Passes the input to a widget, if there is one.
    pub fn give_to(self, part: Option<&mut dyn Part>) -> Outcome {
        let Some(part) = part else { return Outcome::Ignored };
        match self {
            Self::Key(key) => part.key(key),
            Self::Mouse(event) => part.mouse(event),
            Self::Paste(text) => {
                part.paste(text);
                Outcome::Changed
            }
        }
    }
}

impl<P: Program> Cx<'_, P> {
    /// Passes input to the shown child of `screen`, or else to its focused widget. Choosing a row opens it.
    pub fn pass_input(&mut self, screen: &mut (impl Screen<P> + ?Sized), input: UserInput<'_>) {
        if let Some(child) = screen.children_mut().and_then(Children::shown_mut) {
            child.input(input, self);
        } else if input.give_to(screen.part()) == Outcome::Chosen {
            self.try_act(screen, &OPEN);
        }
    }

    /// Performs an action as if its key was pressed. If the action is disabled, shows the reason instead.
    pub fn try_act(&mut self, screen: &mut (impl Screen<P> + ?Sized), action: &Action) {
        let selection = screen.selection(self.model, self.out.selection.clone());
        let by_role = catalogue::forbidden::<P>(screen.about(self.model).scope, action, &selection, self.model);
        match by_role.or_else(|| screen.disabled(action, self.model)) {
            Some(reason) => self.toast(Tone::Bad, reason),
            None => drop(screen.act(action, self)),
        }
    }
}
