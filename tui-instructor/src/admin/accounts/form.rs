//! The forms that create, edit, suspend, delete and import accounts.

use lectern_proto::v1;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::import::PreviewImport;
use super::{set_state, state_label};
use crate::app::distant_keys::CODE_IN_ACCOUNTS;
use crate::app::{FormScreen, Job};
use crate::ui::fields::{changed, name_confirmation, reason, toggle};
use crate::ui::import::{PREVIEW_NOTE, one_path, preview};

pub(super) fn create() -> FormScreen {
    let mut fields = vec![
        Field::text("username", "Username").required(),
        Field::text("name", "Name").required(),
        Field::text("email", "Email"),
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
        Ok(Job::change(request, |created, cx| {
            cx.toast(Tone::Good, format!("{} invited.", created.user.unwrap_or_default().username));
        }))
    })
    .note(format!("The person needs a one-time code to sign in. Press {CODE_IN_ACCOUNTS} in the list to create it."))
}

pub(super) fn edit(user: &v1::User) -> FormScreen {
    let mut fields = vec![
        Field::text("name", "Name").required().value(&user.name),
        Field::text("email", "Email").value(&user.email),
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
        Ok(update(request))
    })
}

fn sis_field(id: &str) -> Field {
    Field::text("sis", "SIS id").value(id).hint("the id in the registrar's system")
}

pub(super) fn suspend(user: &v1::User) -> FormScreen {
    let suspended = user.state() == v1::UserState::Suspended;
    let (title, note, new_state) = if suspended {
        ("Reactivate", "The person can sign in again.", v1::UserState::Active)
    } else {
        ("Suspend", "All sessions of the account end. Its work is kept.", v1::UserState::Suspended)
    };
    let username = user.username.clone();
    let form = Form::new([reason().required()]);
    FormScreen::new(format!("{title}: {username}"), "this", form, move |form| {
        Ok(update(set_state(&username, new_state, form.text("reason"))))
    })
    .note(note)
}

pub(super) fn erase(user: &v1::User) -> FormScreen {
    let form = Form::new([name_confirmation("Username", &user.username), reason().required()]);
    let username = user.username.clone();
    FormScreen::new(format!("Permanently delete {username} ({})", user.name), "this", form, move |form| {
        Ok(Job::change(super::erase(&username, form.text("reason"), false), |erased, cx| {
            let pseudonym = erased.user.unwrap_or_default().username;
            cx.toast(Tone::Good, format!("Account deleted. Its work is kept under {pseudonym}."));
        }))
    })
    .verb("delete")
    .note("This erases the name, email and SIS id, also in the audit log. Grades and work stay, under a pseudonym.")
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

pub(super) fn import() -> FormScreen {
    let hint = "CSV or workbook with the columns user_id, login_id, full_name, email, as in Canvas";
    let form = Form::new([Field::paths("users", "Accounts").required().hint(hint)]);
    FormScreen::new("Import accounts", "this", form, |form| {
        Ok(preview(PreviewImport { file: one_path(form, "users")? }))
    })
    .file_fields(&["users"])
    .note(PREVIEW_NOTE)
}

fn update(request: v1::UpdateUserRequest) -> Job {
    Job::change(request, |updated, cx| {
        let user = updated.user.unwrap_or_default();
        cx.toast(Tone::Good, format!("{} is {}.", user.username, state_label(&user)));
    })
}
