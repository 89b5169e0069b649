//! Runs the `account` subcommands, which manage the server's user accounts.

use lectern_frontend::features::json;
use lectern_frontend::session::{All, Query as _, Result, Session, input};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::json;

use super::args::{AccountCommand, CreateAccountArgs, UpdateAccountArgs};
use super::{format_rights, import, state_label};
use crate::admin::{codes, links};
use crate::app::cli::ReasonArg;
use crate::ui::deleted_work;
use crate::ui::import_rows::{require_some, show_import};

pub async fn run(command: AccountCommand, session: &Session) -> Result<()> {
    match command {
        AccountCommand::Create(args) => create(args, session).await,
        AccountCommand::List { contains } => list(contains, session).await,
        AccountCommand::Show { user } => show(user, session).await,
        AccountCommand::Links => links::command::list(session).await,
        AccountCommand::Link(args) => links::command::link(args, session).await,
        AccountCommand::Unlink(args) => links::command::unlink(args, session).await,
        AccountCommand::SignOut { user, yes, reason, .. } => {
            links::command::sign_out(user, reason.reason, yes, session).await
        }
        AccountCommand::Update(args) => update(args, session).await,
        AccountCommand::Import { file, all_or_nothing, preview } => {
            let (request, notes) = import::read(&file, all_or_nothing)?;
            let response = session.call(v1::ImportUsersRequest { preview, ..request }).await?;
            require_some(&response.rows)?;
            show_import(&response.rows, &import::totals(&response), &notes, preview, session)
        }
        AccountCommand::Code { users } => {
            codes::command::show(&session.call(codes::for_accounts(users)).await?, session)
        }
        AccountCommand::Suspend { user, reason } => set_state(user, v1::UserState::Suspended, reason, session).await,
        AccountCommand::Erase { user, preview: true, .. } => preview_erasure(user, session).await,
        AccountCommand::Erase { user, reason, with_work, yes, .. } => {
            erase(user, reason.unwrap_or_default(), with_work, yes, session).await
        }
        AccountCommand::ResetMail { user } => reset_mail(user, session).await,
        AccountCommand::Refused => list_refused_addresses(session).await,
        AccountCommand::Reactivate { user, reason } => set_state(user, v1::UserState::Active, reason, session).await,
    }
}

async fn show(user: String, session: &Session) -> Result<()> {
    let response = session.call(v1::GetUserRequest { user }).await?;
    let user = response.user.unwrap_or_default();
    let mut value = json::user(&user);
    value["links"] = response.links.iter().map(links::command::to_json).collect();
    session.show(value, || {
        let lines: Vec<_> =
            std::iter::once(describe(&user)).chain(response.links.iter().map(links::command::describe)).collect();
        lines.join("\n")
    })
}

/// Erases an account. Erasing can't be undone, so the user is asked to confirm unless `yes` is set.
async fn erase(user: String, reason: String, with_work: bool, yes: bool, session: &Session) -> Result<()> {
    let found = session.call(v1::GetUserRequest { user }).await?.user.unwrap_or_default();
    let consequences = if with_work {
        let preview =
            session.call(v1::PreviewDeletionRequest { user: found.user_id.clone(), ..Default::default() }).await?;
        format!("It also deletes {}. Grades and the work of teams stay", deleted_work::describe_work(&preview))
    } else {
        "Grades and work stay".to_owned()
    };
    let question = format!(
        "Delete {} ({}) permanently?\nThis erases the name, email and SIS id, also in the audit log. {consequences}, under a pseudonym.",
        text::clean(&found.name),
        found.username
    );
    if !yes && !input::confirm(&question)? {
        return session.show(json!({"erased": false}), || "Nothing was changed.".into());
    }
    let erased = session.call(super::erase(&found.user_id, reason, with_work)).await?.user.unwrap_or_default();
    session.show(json!({"erased": true, "user": json::user(&erased)}), || {
        format!("Deleted {}. The audit log and the gradebooks now show {}.", found.username, erased.username)
    })
}

async fn list_refused_addresses(session: &Session) -> Result<()> {
    let addresses = session.list(v1::ListRefusedAddressesRequest::default()).await?;
    let to_json = |it: &v1::RefusedAddress| {
        json!({
            "person": json::person(it.person.as_ref()), "address": it.address, "refusal": it.refusal,
            "refused_at": json::time(Some(it.refused_at_ms)),
        })
    };
    session.show(json::list("addresses", addresses.iter().map(to_json).collect()), || {
        let rows = addresses.iter().map(|it| {
            let username = it.person.as_ref().map_or("", |person| &person.username);
            vec![username.to_owned(), it.address.clone(), it.refusal.clone(), text::time(it.refused_at_ms)]
        });
        let columns = [keep("username"), keep("address"), cut("answer"), spare("when")];
        text::table(&columns, rows, "The mail server has not refused any address.")
    })
}

async fn reset_mail(user: Option<String>, session: &Session) -> Result<()> {
    let count = session.call(v1::ResetRefusedAddressesRequest { user: user.unwrap_or_default() }).await?.count;
    session.show(json!({ "reset": count }), || match count {
        0 => "There was no refused address to reset.".into(),
        1 => "Reset 1 address. It gets email again.".into(),
        _ => format!("Reset {count} addresses. They get email again."),
    })
}

async fn preview_erasure(user: String, session: &Session) -> Result<()> {
    let preview = session.call(v1::PreviewDeletionRequest { user: user.clone(), ..Default::default() }).await?;
    session.show(deleted_work::preview_json(&preview), || {
        let work = deleted_work::describe_work(&preview);
        format!(
            "Nothing was changed. `--with-work` would delete {work} of {user}; grades and the work of teams stay.\n{}",
            deleted_work::BACKUPS_NOTICE
        )
    })
}

async fn create(args: CreateAccountArgs, session: &Session) -> Result<()> {
    let rights = v1::AccountRights {
        admin: args.admin,
        course_creator: args.course_creator,
        tutor: args.tutor,
        runner: args.runner,
        ..v1::AccountRights::default()
    };
    let request = v1::CreateUserRequest {
        username: args.username,
        sis_user_id: args.sis_id,
        name: args.name,
        email: args.email,
        time_zone: args.time_zone,
        rights: Some(rights),
        sortable_name: args.sortable_name,
    };
    let user = session.call(request).await?.user.unwrap_or_default();
    session.show(json::user(&user), || {
        format!("Created {}. To create a one-time code: account code {}", user.username, user.username)
    })
}

async fn list(contains: String, session: &Session) -> Result<()> {
    let users = All(v1::ListUsersRequest { contains, ..Default::default() }).run(session).await?;
    let value = json::list("users", users.iter().map(json::user).collect());
    session.show(value, || {
        let rows = users.iter().map(|user| {
            vec![
                user.username.clone(),
                user.name.clone(),
                user.sis_user_id.clone(),
                state_label(user).into(),
                format_rights(user),
            ]
        });
        text::table(&["username", "name", "SIS id", "state", "rights"], rows, "No accounts match.")
    })
}

async fn update(args: UpdateAccountArgs, session: &Session) -> Result<()> {
    let rights = if args.admin.is_some() || args.course_creator.is_some() {
        let current = session.call(v1::GetUserRequest { user: args.user.clone() }).await?.user.unwrap_or_default();
        let current = current.rights.unwrap_or_default();
        Some(v1::AccountRights {
            admin: args.admin.unwrap_or(current.admin),
            course_creator: args.course_creator.unwrap_or(current.course_creator),
            ..current
        })
    } else {
        None
    };
    let request = v1::UpdateUserRequest {
        user: args.user,
        name: args.name,
        email: args.email,
        time_zone: args.time_zone,
        rights,
        state: None,
        reason: args.reason.reason,
        sis_user_id: args.sis_id,
        sortable_name: args.sortable_name,
        username: args.username,
    };
    let user = session.call(request).await?.user.unwrap_or_default();
    session.show(json::user(&user), || describe(&user))
}

async fn set_state(user: String, state: v1::UserState, reason: ReasonArg, session: &Session) -> Result<()> {
    let request = super::set_state(&user, state, reason.reason);
    let user = session.call(request).await?.user.unwrap_or_default();
    session.show(json::user(&user), || describe(&user))
}

fn describe(user: &v1::User) -> String {
    let state = state_label(user);
    let rights = Some(format_rights(user)).filter(|rights| !rights.is_empty());
    let rights = rights.unwrap_or_else(|| "no account rights".into());
    let sis_id = if user.sis_user_id.is_empty() { "no SIS id".into() } else { format!("SIS id {}", user.sis_user_id) };
    let sorted = match &*user.sortable_name {
        "" => String::new(),
        name => format!(", sorted as {}", text::clean(name)),
    };
    let email = if user.email.is_empty() { String::new() } else { format!(" <{}>", text::clean(&user.email)) };
    format!("{} – {}{email}: {state}, {rights}, {sis_id}{sorted}", user.username, text::clean(&user.name))
}
