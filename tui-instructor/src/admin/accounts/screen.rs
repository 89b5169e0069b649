//! The account management screen for administrators.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ACCOUNTS_SCOPE, CODE, ERASE, LINKS, SUSPEND_ACCOUNT};
use crate::admin::accounts::command::format_rights;
use crate::admin::codes::screen::CodesScreen;
use crate::admin::links::screen::Links;
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::legacy::form::{FormAction, FormScreen};
use crate::legacy::import;
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::ui::fields::{changed, name_confirmation, reason, toggle};
use crate::ui::keys::{EDIT, IMPORT};

/// Lists all accounts on the server.
pub struct Accounts;

impl Listing for Accounts {
    type Row = v1::User;
    type Value = Vec<v1::User>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Account];
    const ROW_ACTIONS: &'static [Action] = &[OPEN, EDIT, CODE, SUSPEND_ACCOUNT, ERASE];
    const NO_SELECTION_MESSAGE: &'static str = "No account is selected.";

    fn scope(&self) -> &'static Scope {
        &ACCOUNTS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |user: &v1::User| user.user_id.clone(), "No accounts.");
        List::new(table, "the accounts")
    }

    fn title(&self) -> String {
        "accounts".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Accounts".into()
    }

    fn course(&self) -> Option<&str> {
        None
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Accounts)
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Accounts(accounts) = message { Some(accounts) } else { None }
    }

    fn form(&self, user: Option<&v1::User>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(user.map_or_else(create_form, edit_form))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let user = rows.selected().filter(|_| *action == CODE)?;
        let consequence = if user.state() == v1::UserState::Active {
            "The code sets a new password. The old password works until then."
        } else {
            "The code activates the account and replaces any earlier code."
        };
        let username = user.username.clone();
        let question = Confirm {
            question: format!("Create a one-time code for {username}?"),
            consequence: consequence.into(),
            yes: "create code".into(),
        };
        Some((question, Change::IssueCodes(v1::IssueCodesRequest { users: vec![username], ..Default::default() })))
    }

    fn change_applied(&self, made: Made, cx: &mut Cx<'_>) {
        if let Made::IssueCodes(answer) = made {
            cx.push(CodesScreen::from_response(answer));
        }
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let suspended = rows.selected().is_some_and(|user| user.state() == v1::UserState::Suspended);
        (*action == CODE && suspended).then(|| "This account is suspended. Reactivate it first.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (SUSPEND_ACCOUNT, Some(user)) => cx.push(suspend_form(user)),
            (ERASE, Some(user)) => cx.push(erase_form(user)),
            (LINKS, _) => cx.push(screen_of(Links)),
            (IMPORT, _) => cx.push(import::accounts()),
            _ => return false,
        }
        true
    }
}

fn create_form() -> FormScreen {
    let mut fields = vec![
        Field::text("username", "Username").required(),
        Field::text("name", "Name").required(),
        Field::text("email", "E-mail"),
        sis_field(""),
    ];
    fields.extend(rights_fields(v1::AccountRights::default()));
    FormScreen::new("New account", "the new account", Form::new(fields), |form| {
        let request = v1::CreateUserRequest {
            username: form.text("username"),
            sis_user_id: form.text("sis"),
            name: form.text("name"),
            email: form.text("email"),
            time_zone: String::new(),
            rights: Some(rights(form)),
            ..v1::CreateUserRequest::default()
        };
        Ok(FormAction::from(Change::CreateUser(request)))
    })
    .note("The person needs a one-time code to sign in. Press K in the list to create it.")
    .on_success(|made, cx| {
        if let Made::CreateUser(v1::CreateUserResponse { user: Some(user) }) = made {
            cx.toast(Tone::Good, format!("{} invited.", user.username));
        }
    })
}

fn edit_form(user: &v1::User) -> FormScreen {
    let mut fields = vec![
        Field::text("name", "Name").required().value(&user.name),
        Field::text("email", "E-mail").value(&user.email),
        sis_field(&user.sis_user_id),
        Field::text("zone", "Time zone").value(&user.time_zone).hint("such as Europe/Berlin"),
        Field::text("username", "Username").required().value(&user.username),
    ];
    fields.extend(rights_fields(user.rights.unwrap_or_default()));
    fields.push(reason());
    let before = user.clone();
    FormScreen::new(format!("Account {}", user.username), "this change", Form::new(fields), move |form| {
        let current = before.rights.unwrap_or_default();
        let wanted = v1::AccountRights {
            tutor: current.tutor,
            runner: current.runner,
            operator: current.operator,
            ..rights(form)
        };
        let request = v1::UpdateUserRequest {
            user: before.username.clone(),
            username: changed(form, "username", &before.username),
            name: changed(form, "name", &before.name),
            email: changed(form, "email", &before.email),
            time_zone: changed(form, "zone", &before.time_zone),
            rights: (wanted != current).then_some(wanted),
            state: None,
            reason: form.text("reason"),
            sis_user_id: changed(form, "sis", &before.sis_user_id),
            ..v1::UpdateUserRequest::default()
        };
        Ok(FormAction::from(Change::UpdateUser(request)))
    })
    .on_success(toast_updated)
}

fn sis_field(id: &str) -> Field {
    Field::text("sis", "SIS id").value(id).hint("the id in the registrar's system")
}

fn suspend_form(user: &v1::User) -> FormScreen {
    let suspended = user.state() == v1::UserState::Suspended;
    let (title, note, new_state) = if suspended {
        ("Reactivate", "The person can sign in again.", v1::UserState::Active)
    } else {
        ("Suspend", "All sessions of the account end. Its work is kept.", v1::UserState::Suspended)
    };
    let username = user.username.clone();
    let form = Form::new([reason().required()]);
    FormScreen::new(format!("{title}: {username}"), "this", form, move |form| {
        let request = v1::UpdateUserRequest {
            user: username.clone(),
            state: Some(new_state.into()),
            reason: form.text("reason"),
            ..Default::default()
        };
        Ok(FormAction::from(Change::UpdateUser(request)))
    })
    .note(note)
    .on_success(toast_updated)
}

fn erase_form(user: &v1::User) -> FormScreen {
    let form = Form::new([name_confirmation("Username", &user.username), reason().required()]);
    let username = user.username.clone();
    FormScreen::new(format!("Permanently delete {username} ({})", user.name), "this", form, move |form| {
        Ok(FormAction::from(Change::EraseUser(v1::EraseUserRequest {
            user: username.clone(),
            reason: form.text("reason"),
            with_work: false,
        })))
    })
    .note("This erases name, address and SIS id, also in the audit trail. Grades and work stay, under a pseudonym.")
    .on_success(|made, cx| {
        if let Made::EraseUser(v1::EraseUserResponse { user: Some(user) }) = made {
            cx.toast(Tone::Good, format!("Account deleted. Its work is kept under {}.", user.username));
        }
    })
}

fn toast_updated(made: &Made, cx: &mut Cx<'_>) {
    if let Made::UpdateUser(v1::UpdateUserResponse { user: Some(user) }) = made {
        cx.toast(Tone::Good, format!("{} is {}.", user.username, state_label(user)));
    }
}

fn rights_fields(current: v1::AccountRights) -> [Field; 2] {
    [toggle("admin", "Administrator", current.admin), toggle("creator", "May create courses", current.course_creator)]
}

fn rights(form: &Form) -> v1::AccountRights {
    v1::AccountRights {
        admin: form.toggle("admin"),
        course_creator: form.toggle("creator"),
        ..v1::AccountRights::default()
    }
}

fn state_label(user: &v1::User) -> &'static str {
    match user.state() {
        v1::UserState::Invited => "invited",
        v1::UserState::Active => "active",
        v1::UserState::Suspended => "suspended",
        v1::UserState::Deleted => "deleted",
        v1::UserState::Unspecified => "",
    }
}

fn columns() -> Vec<Column<v1::User>> {
    type Row = v1::User;
    vec![
        Column::new("username", Width::Fixed(14), |user: &Row, _| Line::raw(user.username.clone()))
            .sorted_by(|a, b| a.username.cmp(&b.username)),
        Column::new("name", Width::Fill(2), |user: &Row, _| Line::raw(user.name.clone()))
            .min_width(18)
            .sorted_by(|a, b| a.name.cmp(&b.name)),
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
        Column::new("e-mail", Width::Fill(2), |user: &Row, ctx| Line::styled(user.email.clone(), ctx.theme.dim))
            .drop_order(2),
    ]
}
