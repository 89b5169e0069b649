//! Plans the import of a `users.csv` file. Each row results in an existing account, a new account, no account or an
//! error. Planning only reads the store, so a preview and the real import always agree.
//!
//! A row matches an account by `user_id` (the SIS id), or by `login_id` if the account has no SIS id. Existing accounts
//! are never changed. If a row differs from its account, the row is reported as unchanged, with a message that lists
//! the differing fields.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{ImportedRow, RowProblem, UserRecord, Words};
use lectern_proto::likeness::{self, Likeness};
use lectern_proto::v1::{ImportAction, User, UserState};

use crate::records::account;
use crate::requests::people::sis::{self, Column, Row, Sheet};
use crate::store::phrases;
use crate::store::phrases::{Value, names, rows};
use crate::store::prelude::*;
use crate::store::refusal::{Failure, bad_row};

/// The file name shown in messages.
pub(crate) const FILE: &str = "users.csv";

const COLUMNS: &[Column] = &[
    &["user_id"],
    &["login_id"],
    &["full_name"],
    &["first_name"],
    &["last_name"],
    &["email"],
    &["status"],
    &["password"],
    SORTABLE_NAME,
];
const SORTABLE_NAME: Column = &["sortable_name"];
/// The maximum number of accounts that are searched for an email address.
const MAX_SEARCHED_ACCOUNTS: usize = 100_000;

/// The result of matching a row against the existing accounts.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum AccountMatch {
    /// The row matches this account. The import leaves it unchanged.
    Existing(Box<UserRecord>),
    /// No account matches. The import will create an account for this user.
    New(Box<User>),
    /// No account matches, and none is created because the row's status is suspended or deleted.
    Skipped,
    /// The row is invalid. Its errors are in `PlannedUsers::problems`.
    Invalid,
    /// The row's SIS id or login belongs to somebody else's account. The error is in `PlannedUsers::problems`.
    Conflict,
}

/// The plan for one row of the file.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PlannedUser {
    pub line: u64,
    /// The row's name in reports: the login, or the SIS id if the login is empty.
    pub subject: String,
    pub account_match: AccountMatch,
    /// Describes the planned action, or the row's errors.
    pub message: Words,
}

impl PlannedUser {
    /// Converts the plan to a row of the import response.
    pub(crate) fn to_row(&self) -> ImportedRow {
        let action = match self.account_match {
            AccountMatch::New(_) => ImportAction::Create,
            AccountMatch::Existing(_) | AccountMatch::Skipped => ImportAction::Unchanged,
            AccountMatch::Invalid | AccountMatch::Conflict => ImportAction::Refused,
        };
        sis::imported_row(self.line, action, &self.subject, self.message.clone())
    }
}

/// The plans for all rows of a file, indexed by SIS id and by login.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct PlannedUsers {
    pub users: Vec<PlannedUser>,
    pub problems: Vec<RowProblem>,
    pub(crate) by_sis_id: BTreeMap<String, usize>,
    pub(crate) by_login: BTreeMap<String, usize>,
}

impl PlannedUsers {
    /// Returns the index of the row whose SIS id is `name`, or else of the row whose login is `name`.
    pub(crate) fn find(&self, name: &str) -> Option<usize> {
        self.by_sis_id.get(name).or_else(|| self.by_login.get(&name.to_lowercase())).copied()
    }

    /// Returns the number of accounts that the import will create.
    pub(crate) fn new_count(&self) -> usize {
        self.users.iter().filter(|person| matches!(person.account_match, AccountMatch::New(_))).count()
    }
}

/// Parses the file and plans each row. If `partial` is true, the SIS id is optional.
pub(crate) fn plan(store: &dyn Store, csv: &[u8], partial: bool) -> Result<PlannedUsers> {
    let sheet = sis::import(&FILE, csv, COLUMNS)?;
    sheet.require(&FILE, &required_columns(&sheet))?;
    let mut people = PlannedUsers::default();
    for row in &sheet.rows {
        let mut problems: Vec<Words> = row.problem.iter().cloned().collect();
        let mut user = read_user(row, partial, &mut problems)?;
        user.sortable_name = ok_or_record(sortable_name(row), &mut problems)?.unwrap_or_default();
        people.index_next_row(&user, &mut problems);
        let subject = if user.username.is_empty() { user.sis_user_id.clone() } else { user.username.clone() };
        let (account_match, mut message) = if problems.is_empty() {
            match_account(store, row, user, &mut problems)?
        } else {
            (AccountMatch::Invalid, Words::default())
        };
        if !problems.is_empty() {
            message = phrases::joined("; ", problems);
            people.problems.push(bad_row(row.line, &*subject, message.clone()));
        }
        people.users.push(PlannedUser { line: row.line, subject, account_match, message });
    }
    Ok(people)
}

/// Checks whether a file of one row without an SIS id would give somebody a second account. That is refused if the row
/// was typed by hand, and otherwise gets a warning.
///
/// Class lists aren't checked, because they may give several people the same address.
pub(crate) fn check_second_account(store: &dyn Store, people: &mut PlannedUsers, by_hand: bool) -> Result<()> {
    let [person] = people.users.as_mut_slice() else { return Ok(()) };
    let AccountMatch::New(user) = &person.account_match else { return Ok(()) };
    if !user.sis_user_id.is_empty() || user.email.is_empty() {
        return Ok(());
    }

    let mut has_account = false;
    paging::each(store, tables::Users, (), MAX_SEARCHED_ACCOUNTS, |record: UserRecord| {
        let known = record.user.unwrap_or_default();
        has_account |= known.state() != UserState::Deleted && likeness::of_emails(user, &known) == Likeness::Same;
        Ok(())
    })?;

    if !has_account {
        return Ok(());
    }

    if by_hand {
        person.message = rows::email_has_account(&user.email);
        person.account_match = AccountMatch::Conflict;
        people.problems.push(bad_row(person.line, &*person.subject, person.message.clone()));
    } else {
        person.message = rows::second_account(&user.email);
    }
    Ok(())
}

fn required_columns(sheet: &Sheet) -> Vec<&'static str> {
    let mut required = vec!["user_id", "login_id"];
    let has_name_parts = !sheet.missing.contains(&"first_name") && !sheet.missing.contains(&"last_name");
    if !has_name_parts {
        required.push("full_name");
    }
    required
}

/// Builds the account that a row describes. Appends any validation errors to `problems`.
fn read_user(row: &Row, partial: bool, problems: &mut Vec<Words>) -> Result<User> {
    let [sis_user_id, login, full_name, first_name, last_name, email, ..] = row.cells.as_slice() else {
        unreachable!("a row has a cell for each column")
    };
    let joined_name = format!("{first_name} {last_name}");
    let name = if full_name.is_empty() { joined_name.trim() } else { full_name };
    let check = if partial { validate::optional_line } else { validate::line };
    Ok(User {
        username: ok_or_record(account::validate_username(login), problems)?.unwrap_or_else(|| login.to_lowercase()),
        sis_user_id: ok_or_record(check("user_id", sis_user_id), problems)?.unwrap_or_default(),
        name: ok_or_record(validate::line("full_name", name), problems)?.unwrap_or_default(),
        email: ok_or_record(account::validate_email(email), problems)?.unwrap_or_default(),
        ..User::default()
    })
}

/// Returns the row's `sortable_name`, falling back to "Last, First". Returns an empty string if the row has neither a
/// sortable name nor a last name.
fn sortable_name(row: &Row) -> Result<String> {
    let [_, _, _, first_name, last_name, .., sortable_name] = row.cells.as_slice() else {
        unreachable!("a row has a cell for each column")
    };
    let joined_name = match (&**last_name, &**first_name) {
        ("", _) => String::new(),
        (last, "") => last.to_owned(),
        (last, first) => format!("{last}, {first}"),
    };
    validate::optional_line("sortable_name", if sortable_name.is_empty() { &joined_name } else { sortable_name })
}

/// Returns the value on success. On a refusal, appends its message to `problems` and returns `None`. Store errors are
/// propagated.
pub(crate) fn ok_or_record<T>(result: Result<T>, problems: &mut Vec<Words>) -> Result<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(Failure::Refused(refusal)) => {
            problems.push(refusal.words);
            Ok(None)
        }
        Err(failure @ Failure::Store(_)) => Err(failure),
    }
}

impl PlannedUsers {
    /// Indexes the next row by SIS id and login. Appends an error to `problems` if an earlier row has the same SIS id
    /// or login.
    pub(crate) fn index_next_row(&mut self, user: &User, problems: &mut Vec<Words>) {
        let row_index = self.users.len();
        let indexes =
            [("user_id", &user.sis_user_id, &mut self.by_sis_id), ("login_id", &user.username, &mut self.by_login)];
        for (column, name, index) in indexes {
            if name.is_empty() {
                continue;
            }
            match index.get(name) {
                Some(earlier) => {
                    let first = self.users[*earlier].line;
                    problems.push(rows::same_id(&column, &first));
                }
                None => {
                    index.insert(name.clone(), row_index);
                }
            }
        }
    }
}

/// Matches a validated row against the existing accounts. Returns the match and the message to report for the row.
fn match_account(store: &dyn Store, row: &Row, user: User, problems: &mut Vec<Words>) -> Result<(AccountMatch, Words)> {
    let (status, password) = (row.cells[6].to_lowercase(), &row.cells[7]);
    if !matches!(status.as_str(), "" | "active" | "suspended" | "deleted") {
        problems.push(rows::bad_account_status(&status));
        return Ok((AccountMatch::Invalid, Words::default()));
    }
    let by_sis_id = account::by_sis_id(store, &user.sis_user_id)?;
    let by_login = account::by_username(store, &user.username)?;
    let wants_active = status.is_empty() || status == "active";
    let with_note = |message: Words| {
        let note = (!password.is_empty()).then(rows::password_not_used);
        phrases::joined("; ", [message].into_iter().chain(note).collect())
    };
    let known = match (by_sis_id, by_login) {
        (None, None) if wants_active => {
            return Ok((AccountMatch::New(Box::new(user)), with_note(rows::will_be_invited())));
        }
        (None, None) => return Ok((AccountMatch::Skipped, rows::no_account_and_status(&status))),
        (Some(known), by_login) => {
            if by_login.is_some_and(|other| id_of(&other) != id_of(&known)) {
                problems.push(rows::two_accounts(&user.username));
            }
            known
        }
        (None, Some(known)) => {
            let has_id = known.user.as_ref().is_some_and(|known| !known.sis_user_id.is_empty());
            if has_id && !user.sis_user_id.is_empty() {
                problems.push(rows::other_user_id(&user.username));
            }
            known
        }
    };
    if problems.is_empty() {
        problems.extend(misleading_column(store, &user, &known)?.map(|column| rows::other_person(&column)));
    }
    if !problems.is_empty() {
        return Ok((AccountMatch::Conflict, Words::default()));
    }
    let account = known.user.clone().unwrap_or_default();
    if account.state() == UserState::Deleted && wants_active {
        problems.push(rows::deleted_account(&account.username));
    }
    if !problems.is_empty() {
        return Ok((AccountMatch::Invalid, Words::default()));
    }
    let message = unchanged_message(&user, &account, wants_active);
    Ok((AccountMatch::Existing(Box::new(known)), with_note(message)))
}

/// Returns the column by which `row` matches the account, if that match is probably a coincidence.
///
/// A student who keeps their SIS id can change everything else. But a staff number can equal a student's number, and
/// a guest's username can equal a student's.
fn misleading_column(store: &dyn Store, row: &User, record: &UserRecord) -> Result<Option<&'static str>> {
    let known = record.user.clone().unwrap_or_default();
    let same_id = !row.sis_user_id.is_empty() && row.sis_user_id == known.sis_user_id;
    let email = likeness::of_emails(row, &known);
    if (same_id && row.username == known.username) || email == Likeness::Same {
        return Ok(None);
    }
    let is_suspect = if same_id {
        record.identities.iter().any(|link| link.given_sis_user_id == known.sis_user_id)
    } else {
        email == Likeness::Different && record.made_by_course_id.is_empty()
    };
    let is_other = match likeness::of_names(row, &known) {
        Likeness::Same | Likeness::Unknown => false,
        Likeness::Similar => is_suspect,
        Likeness::Different => is_suspect || account::is_staff(store, &known)?,
    };
    Ok(is_other.then_some(if same_id { "user_id" } else { "login_id" }))
}

/// Returns true if a row that matches the account `user_id` also has the login of another account.
pub(crate) fn is_login_of_another(store: &dyn Store, login: &str, user_id: &UserId) -> Result<bool> {
    Ok(!login.is_empty() && account::by_username(store, login)?.is_some_and(|other| id_of(&other) != user_id))
}

fn id_of(record: &UserRecord) -> &str {
    record.user.as_ref().map_or("", |user| &user.user_id)
}

/// Returns the message for a row whose account stays unchanged. It lists the fields that differ, but doesn't reveal the
/// account's values.
fn unchanged_message(row: &User, account: &User, wants_active: bool) -> Words {
    let differs = [
        ("login_id", row.username != account.username),
        ("name", row.name != account.name),
        ("email", !row.email.is_empty() && row.email != account.email),
        ("status", !wants_active && account.state() != UserState::Deleted && account.state() != UserState::Suspended),
    ];
    let differs = differs.iter().filter(|(_, differs)| *differs).map(|(name, _)| name.to_words());
    match differs.reduce(|first, last| names::and(&first, &last)) {
        None => rows::has_account(),
        Some(fields) => rows::has_account_with_own(&fields),
    }
}
