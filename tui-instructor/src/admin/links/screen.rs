//! The screen where administrators link Lectern accounts to users of an identity provider (LDAP or OIDC).

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{LINK, LINKS_SCOPE, UNLINK};
use crate::admin::links::command::{account, linked_message, name_at_provider, state};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::legacy::form::FormScreen;
use crate::legacy::listing::{Listing, Rows};
use crate::ui::fields::reason;

/// Lists the links between Lectern accounts and users of an identity provider.
pub struct Links;

impl Listing for Links {
    type Row = v1::AccountLink;
    type Value = Vec<v1::AccountLink>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Account];
    const ROW_ACTIONS: &'static [Action] = &[OPEN, UNLINK];
    const NO_SELECTION_MESSAGE: &'static str = "No link is selected.";
    const DELETED_MESSAGE: &'static str = "Unlinked. Check the account's SIS id and e-mail address.";

    fn scope(&self) -> &'static Scope {
        &LINKS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key =
            |link: &v1::AccountLink| format!("{} {} {} {}", account(link), link.provider, link.subject, link.username);
        List::new(Table::new(columns(), key, "No accounts are linked. Press a to link one."), "the links")
    }

    fn title(&self) -> String {
        "links".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Links to your institution's sign-in".into()
    }

    fn course(&self) -> Option<&str> {
        None
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Links)
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Links(links) = message { Some(links) } else { None }
    }

    fn form(&self, link: Option<&v1::AccountLink>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(link_form(link))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let link = rows.selected().filter(|_| *action == UNLINK)?;
        let question = Confirm {
            question: format!("Unlink {} from {}?", account(link), name_at_provider(link)),
            consequence: "The account's sign-ins, tokens and ssh keys end.".into(),
            yes: "unlink".into(),
        };
        let request = v1::UnlinkAccountRequest {
            user: account(link).into(),
            provider: link.provider.clone(),
            reason: String::new(),
        };
        Some((question, Change::UnlinkAccount(request)))
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let is_blocked = rows.selected().is_some_and(|link| link.state() == v1::LinkState::Blocked);
        (*action == UNLINK && is_blocked).then(|| "This link is already removed.".into())
    }

    fn act(&mut self, action: &Action, _rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        if *action == LINK {
            cx.push(link_form(None));
        }
        *action == LINK
    }
}

/// Builds the form that links an account to a user of an identity provider. When replacing the link `old`, prefills the
/// account and the provider.
fn link_form(old: Option<&v1::AccountLink>) -> FormScreen {
    let form = Form::new([
        Field::text("account", "Account").required().value(old.map_or("", account)).hint("its username in Lectern"),
        Field::text("username", "Person").required().hint("their username at your institution"),
        Field::text("provider", "Provider")
            .value(old.map_or("", |link| link.provider.as_str()))
            .hint("ldap or oidc, if the server has both"),
        reason(),
    ]);
    FormScreen::new("Link an account", "this link", form, |form| {
        let request = v1::LinkAccountRequest {
            user: form.text("account"),
            provider: form.text("provider"),
            subject: String::new(),
            username: form.text("username"),
            reason: form.text("reason"),
        };
        Ok(Change::LinkAccount(request).into())
    })
    .note("This replaces the account's link. The person's next sign-in ends its password and all earlier sign-ins.")
    .on_success(|made, cx| {
        if let Made::LinkAccount(v1::LinkAccountResponse { link: Some(link) }) = made {
            cx.toast(Tone::Good, linked_message(link));
        }
    })
}

fn columns() -> Vec<Column<v1::AccountLink>> {
    type Row = v1::AccountLink;
    vec![
        Column::new("account", Width::Fixed(14), |link: &Row, _| Line::raw(account(link).to_owned()))
            .sorted_by(|a, b| account(a).cmp(account(b))),
        Column::new("person", Width::Fill(1), |link: &Row, _| Line::raw(name_at_provider(link))),
        Column::new("state", Width::Fixed(8), |link: &Row, ctx| {
            let style = match link.state() {
                v1::LinkState::Active => ctx.theme.text,
                v1::LinkState::Pending => ctx.theme.info,
                _ => ctx.theme.warn,
            };
            Line::styled(state(link), style)
        })
        .sorted_by(|a, b| a.state.cmp(&b.state)),
        Column::new("provider", Width::Fill(1), |link: &Row, ctx| Line::styled(link.provider.clone(), ctx.theme.dim))
            .drop_order(1),
    ]
}
