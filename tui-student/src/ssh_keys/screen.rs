//! The screens for listing the user's SSH keys and adding a new one.

use lectern_frontend::features::account::ssh::add_key_request;
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::form_screen::{FieldError, FormScreen};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::{Job, Ticket};
use lectern_tui_kit::screen::{About, Confirm, Cx};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ADD_KEY, ADD_KEY_SCOPE, KEYS_SCOPE, REMOVE_KEY};
use crate::app::Rows;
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

    const HEADING: &'static str = "Your keys for `ssh me@HOST`";
    const ROW_ACTIONS: &'static [Action] = &[REMOVE_KEY];
    const NO_SELECTION_MESSAGE: &'static str = "There is no key.";

    fn about(&self) -> About {
        About::new(&KEYS_SCOPE, "ssh keys")
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("name", Width::Fill(1), |key: &v1::SshKey, _| Line::raw(key.name.clone())).min_width(12),
            Column::new("fingerprint", Width::Fill(2), |key: &v1::SshKey, ctx| {
                Line::styled(key.fingerprint.clone(), ctx.theme.dim)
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

    fn disabled(&self, action: &Action, _rows: &Rows<Self>) -> Option<String> {
        (*action == REMOVE_KEY && self.removal.is_running()).then(|| "A key is being removed.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        match (*action, rows.selected()) {
            (ADD_KEY, _) => cx.push(add_form()),
            (REMOVE_KEY, Some(key)) => {
                let question = Confirm {
                    question: format!("Remove the key “{}”?", key.name),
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

pub(crate) fn add_form() -> FormScreen<Student> {
    let form = Form::new([Field::text("key", "Key").required()]);
    let screen = FormScreen::new("Add an ssh key", "the key", form, |form| {
        let request = add_key_request(&form.text("key"), String::new());
        let request = request.map_err(|error| FieldError { field: "key", message: format!("Not added: {error}.") })?;
        Ok(Job::save(request).saying("Key added. You can now connect as `me`."))
    });
    let screen = screen.sending(&ADD_KEY_SCOPE, "add", "NOT added").clearing_refused_input();
    STEPS.into_iter().fold(screen, FormScreen::note)
}
