//! The server's user accounts.

pub mod args;
pub mod command;
mod form;
mod import;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_proto::v1::{self};

pub type Accounts = All<v1::ListUsersRequest>;

/// Suspends or reactivates an account.
fn set_state(user: &str, state: v1::UserState, reason: String) -> v1::UpdateUserRequest {
    v1::UpdateUserRequest { user: user.to_owned(), state: Some(state.into()), reason, ..Default::default() }
}

/// Deletes an account for good. Its grades stay under a pseudonym.
fn erase(user: &str, reason: String, with_work: bool) -> v1::EraseUserRequest {
    v1::EraseUserRequest { user: user.to_owned(), reason, with_work }
}

/// Lists a user's account rights, such as `admin, course creator`.
fn format_rights(user: &v1::User) -> String {
    let rights = user.rights.unwrap_or_default();
    let held = [
        (rights.admin, "admin"),
        (rights.course_creator, "course creator"),
        (rights.tutor, "tutor"),
        (rights.runner, "runner"),
    ];
    held.iter().filter(|(has, _)| *has).map(|(_, name)| *name).collect::<Vec<_>>().join(", ")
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
