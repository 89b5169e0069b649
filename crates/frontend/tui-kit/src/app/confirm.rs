//! The confirmation dialog shown before an irreversible action. The safe answer is selected by default.

use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::remote::RequestId;
use crate::render_context::Canvas;
use crate::screen::{Confirm, Prompt, ScreenId};
use crate::text;

/// The dialog's width, if the terminal is wide enough.
const WIDTH: u16 = 60;

/// The action to take if the user confirms.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OnConfirm {
    Confirmed(ScreenId, RequestId),
    Pop(ScreenId),
    Quit,
}

/// How the user has closed a dialog.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reply {
    Yes,
    No,
    Cancel,
}

/// A confirmation dialog and its selected answer.
pub(super) struct ConfirmDialog {
    confirm: Confirm,
    on_confirm: OnConfirm,
    /// The action to take if the user says no. Without one, that is the same as cancelling.
    on_decline: Option<OnConfirm>,
    /// The label of the second answer.
    cancel_label: &'static str,
    selected: Option<Reply>,
}

impl ConfirmDialog {
    pub(super) fn new(confirm: Confirm, on_confirm: OnConfirm) -> Self {
        Self { confirm, on_confirm, on_decline: None, cancel_label: "cancel", selected: Some(Reply::No) }
    }

    /// Creates the dialog for a screen's question.
    pub(super) fn of_prompt(prompt: Prompt) -> Self {
        let dialog = Self::new(prompt.question, OnConfirm::Confirmed(prompt.screen, prompt.request));
        let Some((request, cancel_label)) = prompt.alternative else { return dialog };

        let on_decline = Some(OnConfirm::Confirmed(prompt.screen, request));
        Self { on_decline, cancel_label, selected: None, ..dialog }
    }

    /// Creates the dialog shown when closing a screen or quitting would discard typed text.
    pub(super) fn discard(what: &str, on_confirm: OnConfirm) -> Self {
        let confirm = Confirm {
            question: format!("Discard {what}?"),
            consequence: "You can't undo this.".into(),
            yes: "discard".into(),
        };
        Self { cancel_label: "keep", ..Self::new(confirm, on_confirm) }
    }

    /// Creates the dialog shown when the user leaves something that is shown only once.
    pub(super) fn leave(question: Confirm, on_confirm: OnConfirm) -> Self {
        Self { cancel_label: "stay", ..Self::new(question, on_confirm) }
    }

    /// Creates the dialog shown when the user quits while typed text is stored only on this machine.
    pub(super) fn quit_with_local_draft(what: &str) -> Self {
        let confirm = Confirm {
            question: format!("Leave with {what}?"),
            consequence: "It stays on this machine until it is saved.".into(),
            yes: "leave".into(),
        };
        Self { cancel_label: "stay", ..Self::new(confirm, OnConfirm::Quit) }
    }

    /// Creates the dialog shown when the user closes a screen whose text is still being sent.
    pub(super) fn close_while_sending(what: &str, screen: ScreenId) -> Self {
        let confirm = Confirm {
            question: format!("Leave {what} while it is being sent?"),
            consequence: "It is still being sent. If the server refuses it, your text is lost.".into(),
            yes: "leave".into(),
        };
        Self { cancel_label: "stay", ..Self::new(confirm, OnConfirm::Pop(screen)) }
    }

    /// Returns the dialog's keys and their labels for the key bar.
    pub(super) fn keys(&self) -> Vec<(&'static str, &str)> {
        let mut keys = vec![("y", &*self.confirm.yes), ("n", self.cancel_label)];
        if self.on_decline.is_some() {
            keys.push(("esc", "cancel"));
        }
        keys
    }

    /// Handles a key press. Returns the user's answer if the key press answers the question.
    pub(super) fn key(&mut self, chord: &str) -> Option<Reply> {
        match chord {
            "y" => Some(Reply::Yes),
            "n" => Some(Reply::No),
            "esc" | "q" | "ctrl-c" => Some(Reply::Cancel),
            "enter" => self.selected,
            "left" | "right" | "tab" | "shift-tab" | "h" | "l" => {
                self.selected = Some(if self.selected == Some(Reply::Yes) { Reply::No } else { Reply::Yes });
                None
            }
            _ => None,
        }
    }

    /// Returns the action to take after `reply`, if any.
    pub(super) fn outcome(&self, reply: Reply) -> Option<OnConfirm> {
        match reply {
            Reply::Yes => Some(self.on_confirm),
            Reply::No => self.on_decline,
            Reply::Cancel => None,
        }
    }

    pub(super) fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let width = WIDTH.min(area.width);
        let text_width = usize::from(width.saturating_sub(4));
        let theme = canvas.ctx.theme;
        let mut lines: Vec<Line<'_>> = Vec::new();
        let question = text::wrap(&text::clean_body(&self.confirm.question), text_width);
        lines.extend(question.into_iter().map(|line| Line::styled(line, theme.title)));
        let consequence = text::clean_body(&self.confirm.consequence);
        if !consequence.is_empty() {
            lines.extend(text::wrap(&consequence, text_width).into_iter().map(Line::from));
        }
        lines.push(Line::default());
        let button =
            |label: String, selected: bool| Span::styled(label, if selected { theme.selected } else { theme.text });
        lines.push(Line::from(vec![
            button(format!(" {} (y) ", text::clean(&self.confirm.yes)), self.selected == Some(Reply::Yes)),
            Span::raw("  "),
            button(format!(" {} (n) ", self.cancel_label), self.selected == Some(Reply::No)),
        ]));
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).saturating_add(2).min(area.height);
        let window = super::frame::centred(area, width, height);
        canvas.clear(window);
        let inner = canvas.pane(window, "", true);
        let inner = Rect { x: inner.x.saturating_add(1), width: inner.width.saturating_sub(2), ..inner };
        canvas.lines(inner, lines);
    }
}
