//! The screens for listing the user's SSH keys and adding a new one.

use lectern_frontend::features::account::ssh::add_key_request;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, SEND, Scope};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::{Job, Ticket};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::{Margin, Rect};
use ratatui::text::Line;

use super::keys::{ADD_KEY, ADD_KEY_SCOPE, KEYS_SCOPE, REMOVE_KEY};
use crate::app::Rows;
use crate::app::model::Model;
use crate::app::program::Student;
use crate::ssh_keys::SshKeys;

/// Instructions for users who have never created an SSH key.
const STEPS: [&str; 3] = [
    "1. If you have no key yet, run on your own machine: ssh-keygen -t ed25519",
    "2. Print the public key there: cat ~/.ssh/id_ed25519.pub",
    "3. Paste that line here, and press enter.",
];

/// Lists the user's SSH keys, and lets the user add or remove one.
#[derive(Default)]
pub struct Keys {
    removal: Ticket<()>,
}

impl Listing<Student> for Keys {
    type Row = v1::SshKey;
    type Query = SshKeys;

    const ROW_ACTIONS: &'static [Action] = &[REMOVE_KEY];
    const NO_SELECTION_MESSAGE: &'static str = "There is no key.";

    fn scope(&self) -> &'static Scope {
        &KEYS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("name", Width::Fill(1), |key: &v1::SshKey, _| Line::raw(text::clean(&key.name))).min_width(12),
            Column::new("fingerprint", Width::Fill(2), |key: &v1::SshKey, ctx| {
                Line::styled(text::clean(&key.fingerprint), ctx.theme.dim)
            })
            .min_width(20),
            Column::new("last used", Width::Fixed(18), |key: &v1::SshKey, ctx| {
                Line::raw(ctx.optional_time(key.last_used_at_ms))
            })
            .drop_order(1),
        ];
        let empty = format!("No keys yet. Press {ADD_KEY} to add one.");
        LiveTable::new(SshKeys, Table::new(columns, |key: &v1::SshKey| key.fingerprint.clone(), empty), "your keys")
    }

    fn title(&self) -> String {
        "ssh keys".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Your keys for `ssh me@HOST`".into()
    }

    fn disabled(&self, action: &Action, _rows: &Rows<Self>) -> Option<String> {
        (*action == REMOVE_KEY && self.removal.is_running()).then(|| "A key is being removed.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (ADD_KEY, _) => cx.push(AddKey::default()),
            (REMOVE_KEY, Some(key)) => {
                let question = Confirm {
                    question: format!("Remove the key “{}”?", text::clean(&key.name)),
                    consequence: "Connections that use it are signed out at once.".into(),
                    yes: "remove".into(),
                };
                let request = v1::RemoveSshKeyRequest { fingerprint: key.fingerprint.clone() };
                self.removal = cx.start(Job::save(request).confirm(question).saying("Key removed."));
            }
            _ => return false,
        }
        true
    }
}

/// The form for adding a public key.
#[derive(Default)]
struct AddKey {
    line: LineInput,
    adding: Ticket<()>,
}

impl Screen<Student> for AddKey {
    fn scope(&self) -> &'static Scope {
        &ADD_KEY_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "add".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            SEND if self.adding.is_running() => Some("Still adding the key.".into()),
            SEND if self.line.text().trim().is_empty() => Some("Paste your public key first.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        if *action != SEND {
            return false;
        }
        match add_key_request(self.line.text(), String::new()) {
            Ok(request) => {
                self.adding = cx.start(Job::save(request).saying("Key added. You can now connect as `me`.").closing());
            }
            Err(error) => {
                // Clear the input, because the user may have pasted a private key. Undo brings back a typo.
                self.line.replace("");
                cx.toast(Tone::Bad, format!("Not added: {error}."));
            }
        }
        true
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.line)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.line)
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_, Student>) {
        if outcome == Outcome::Chosen {
            self.try_act(&SEND, cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let (area, theme) = (area.inner(Margin::new(1, 0)), canvas.ctx.theme);
        let mut lines = vec![Line::styled("Add an ssh key", theme.title)];
        lines.extend(STEPS.iter().flat_map(|step| text::wrapped(step, area.width, theme.text)));
        let used = u16::try_from(lines.len() + 1).unwrap_or(u16::MAX).min(area.height.saturating_sub(1));
        canvas.lines(Rect { height: used, ..area }, lines);
        self.line.view("Key ", Rect { y: area.y + used, height: area.height.min(1), ..area }, canvas, true);
    }
}
