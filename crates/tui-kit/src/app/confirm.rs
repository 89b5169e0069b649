//! The confirmation dialog shown before an irreversible action. The safe answer is selected by default.

use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::action::{BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, TOP, UP};
use crate::remote::RequestId;
use crate::render_context::{Canvas, RenderContext};
use crate::screen::{Confirm, Prompt, ScreenId};
use crate::text;
use crate::widgets::scroll::Scroll;

/// The dialog's width, if the terminal is wide enough.
const WIDTH: u16 = 60;
/// The width of a dialog whose text would otherwise be too tall.
const WIDE_WIDTH: u16 = 100;
/// The rows around the text: two borders, a gap and the answers.
const FRAME_ROWS: usize = 4;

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

pub(super) struct ConfirmDialog {
    confirm: Confirm,
    on_confirm: OnConfirm,
    /// The action to take if the user says no. Without one, that is the same as cancelling.
    on_decline: Option<OnConfirm>,
    /// The label of the second answer.
    cancel_label: &'static str,
    selected: Option<Reply>,
    scroll: Scroll,
}

impl ConfirmDialog {
    pub(super) fn new(confirm: Confirm, on_confirm: OnConfirm) -> Self {
        Self {
            confirm,
            on_confirm,
            on_decline: None,
            cancel_label: "cancel",
            selected: Some(Reply::No),
            scroll: Scroll::default(),
        }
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
            _ => {
                let moves = [UP, DOWN, PAGE_UP, PAGE_DOWN, TOP, BOTTOM];
                self.scroll.act(moves.iter().find(|action| action.keys.contains(&chord))?);
                None
            }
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

    /// Returns the question and its consequence, for a dialog of this width.
    fn lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let text_width = usize::from(width.saturating_sub(4));
        let mut lines = Vec::new();
        for (paragraph, style) in
            [(&self.confirm.question, ctx.theme.title), (&self.confirm.consequence, ctx.theme.text)]
        {
            if !paragraph.is_empty() {
                let wrapped = text::wrap(&text::clean_body(paragraph), text_width);
                lines.extend(wrapped.into_iter().map(|line| Line::styled(line, style)));
            }
        }
        lines
    }

    fn answers(&self, ctx: &RenderContext) -> Line<'static> {
        let style = |reply| if self.selected == Some(reply) { ctx.theme.selected } else { ctx.theme.text };
        Line::from(vec![
            Span::styled(format!(" {} (y) ", self.confirm.yes), style(Reply::Yes)),
            Span::raw("  "),
            Span::styled(format!(" {} (n) ", self.cancel_label), style(Reply::No)),
        ])
    }

    /// Draws the dialog. A long text scrolls, and the answers stay in view.
    pub(super) fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let fits = self.lines(WIDTH, ctx).len() + FRAME_ROWS <= area.height.into();
        let width = area.width.min(if fits { WIDTH } else { WIDE_WIDTH });
        let lines = self.lines(width, ctx);

        let height = u16::try_from(lines.len() + FRAME_ROWS).unwrap_or(u16::MAX);
        let window = super::frame::centred(area, width, height);
        canvas.clear(window);
        let inner = canvas.text_pane(window, "", true);

        let text_rows = u16::try_from(lines.len() + 1).unwrap_or(u16::MAX).min(inner.height.saturating_sub(1));
        self.scroll.view(lines.len(), |at| lines[at].clone(), Rect { height: text_rows, ..inner }, canvas);
        canvas.line(Rect { y: inner.y + text_rows, height: 1, ..inner }, self.answers(ctx));
        if self.scroll.is_cut() {
            canvas.border_note(inner, "up and down scroll");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::render;
    use crate::theme::ThemeName;

    #[test]
    fn long_dialog_scrolls_above_its_answers() {
        for plain in [false, true] {
            let ctx = RenderContext::new(ThemeName::Mono, plain);
            let shown = |dialog: &ConfirmDialog| render(125, 10, &ctx, |area, canvas| dialog.view(area, canvas));
            let mut dialog = ConfirmDialog::discard(&format!("{}the end", "line\n".repeat(10)), OnConfirm::Quit);
            let start = shown(&dialog);
            assert!(
                start.contains(&format!(" {}\n", ctx.glyphs.descending)) && start.contains("discard (y)"),
                "{start}"
            );

            assert_eq!(dialog.key("pagedown"), None);
            assert!(shown(&dialog).contains("the end"));
        }
    }
}
