//! The screen where administrators link Lectern accounts to users of an identity provider (LDAP or OIDC).

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Confirm, Screen, Tone};
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{LINK, LINKS_SCOPE, UNLINK};
use super::{Links, account, linked_message, name_at_provider, state, unlink_account};
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::ui::fields::reason;

/// Returns the screen that lists the links between accounts and users of an identity provider.
pub fn list() -> impl Screen<Instructor> {
    ListScreen::new(List)
}

struct List;

impl Listing<Instructor> for List {
    type Row = v1::AccountLink;
    type Query = Links;

    const HEADING: &'static str = "Links to your institution's sign-in";
    const ROW_ACTIONS: &[Action] = &[OPEN, UNLINK];
    const NO_SELECTION_MESSAGE: &str = "No link is selected.";

    fn about(&self) -> About {
        About::new(&LINKS_SCOPE, "links")
    }

    fn list(&self) -> Rows<Self> {
        let key =
            |link: &v1::AccountLink| format!("{} {} {} {}", account(link), link.provider, link.subject, link.username);
        LiveTable::new(
            Links::default(),
            Table::new(columns(), key, format!("No accounts are linked. Press {LINK} to link one.")),
            "the links",
        )
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let is_blocked = rows.selected().is_some_and(|link| link.state() == v1::LinkState::Blocked);
        (*action == UNLINK && is_blocked).then(|| "This link is already removed.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (LINK, _) => cx.push(link_form(None)),
            (OPEN, Some(link)) => cx.push(link_form(Some(link))),
            (UNLINK, Some(link)) => {
                let question = Confirm {
                    question: format!("Unlink {} from {}?", account(link), name_at_provider(link)),
                    consequence: "The account's sign-ins, tokens and ssh keys end.".into(),
                    yes: "unlink".into(),
                };
                let job = Job::save(unlink_account(account(link), &link.provider, ""));
                cx.start(job.confirm(question).saying("Unlinked. Check the account's SIS id and email address."));
            }
            _ => return false,
        }
        true
    }
}

/// Builds the form that links an account to a user of an identity provider. When replacing the link `old`, prefills the
/// account and the provider.
fn link_form(old: Option<&v1::AccountLink>) -> FormScreen {
    let form = Form::new([
        Field::picker("account", "Account", Kind::Accounts.of(""))
            .or_new()
            .required()
            .value(old.map_or("", account))
            .hint("pick it, or type its username in Lectern"),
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
        Ok(Job::change(request, |linked, cx| cx.toast(Tone::Good, linked_message(&linked.link.unwrap_or_default()))))
    })
    .note("This replaces the account's link. The person's next sign-in ends its password and all earlier sign-ins.")
}

fn columns() -> Vec<Column<v1::AccountLink>> {
    type Row = v1::AccountLink;
    vec![
        Column::text("account", Width::Fixed(14), |link: &Row| account(link).to_owned()),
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
