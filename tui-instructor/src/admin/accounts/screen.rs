//! The account management screen for administrators.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ACCOUNTS_SCOPE, CODE, ERASE, SUSPEND_ACCOUNT};
use super::{Accounts, form, format_rights, state_label};
use crate::admin::codes;
use crate::app::{Cx, Instructor, Job, Rows};
use crate::ui::keys::{ADD, EDIT, IMPORT};

pub fn list() -> impl Screen<Instructor> {
    ListScreen::new(List)
}

struct List;

impl Listing<Instructor> for List {
    type Row = v1::User;
    type Query = Accounts;

    const HEADING: &'static str = "Accounts";
    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, CODE, SUSPEND_ACCOUNT, ERASE];
    const NO_SELECTION_MESSAGE: &str = "No account is selected.";

    fn about(&self) -> About {
        About::new(&ACCOUNTS_SCOPE, "accounts")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |user: &v1::User| user.user_id.clone(), "No accounts.");
        LiveTable::new(Accounts::default(), table, "the accounts")
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let suspended = rows.selected().is_some_and(|user| user.state() == v1::UserState::Suspended);
        (*action == CODE && suspended).then(|| "This account is suspended. Reactivate it first.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (ADD, _) => cx.push(form::create()),
            (OPEN | EDIT, Some(user)) => cx.push(form::edit(user)),
            (CODE, Some(user)) => _ = cx.start(issue_code(user)),
            (SUSPEND_ACCOUNT, Some(user)) => cx.push(form::suspend(user)),
            (ERASE, Some(user)) => cx.push(form::erase(user)),
            (IMPORT, _) => cx.push(form::import()),
            _ => return false,
        }
        true
    }
}

fn issue_code(user: &v1::User) -> Job {
    let consequence = if user.state() == v1::UserState::Active {
        "The code sets a new password. The old password works until then."
    } else {
        "The code activates the account and replaces any earlier code."
    };
    codes::screen::issue(codes::for_accounts(vec![user.username.clone()])).confirm(Confirm {
        question: format!("Create a one-time code for {}?", user.username),
        consequence: consequence.into(),
        yes: "create code".into(),
    })
}

fn columns() -> Vec<Column<v1::User>> {
    type Row = v1::User;
    vec![
        Column::text("username", Width::Fixed(14), |user: &Row| user.username.clone()),
        Column::text("name", Width::Fill(2), |user: &Row| user.name.clone()).min_width(18),
        Column::new("state", Width::Fixed(9), |user: &Row, ctx| {
            let style = match user.state() {
                v1::UserState::Active => ctx.theme.text,
                v1::UserState::Invited => ctx.theme.info,
                _ => ctx.theme.warn,
            };
            Line::styled(state_label(user), style)
        })
        .sorted_by(|a, b| a.state.cmp(&b.state)),
        Column::new("rights", Width::Fixed(22), |user: &Row, _| Line::raw(format_rights(user))).drop_order(1),
        Column::new("SIS id", Width::Fixed(10), |user: &Row, ctx| {
            Line::styled(user.sis_user_id.clone(), ctx.theme.dim)
        })
        .drop_order(3),
        Column::new("email", Width::Fill(2), |user: &Row, ctx| Line::styled(user.email.clone(), ctx.theme.dim))
            .drop_order(2),
    ]
}
