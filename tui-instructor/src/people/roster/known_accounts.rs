//! Finds the accounts of people whom a class list names only by their email address. The server would give each of
//! them a second account, with the address as its username.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::session::{OptionalRead as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EnrollmentType, UserState};
use lectern_tables::sis::{Enrollment, Note, Person};

use super::Roster;
use super::members::match_addresses;
use crate::ui::labels;

/// The accounts that the caller can see outside the course, each as an enrolment.
#[derive(Default)]
pub(super) struct KnownAccounts {
    accounts: Vec<v1::Enrollment>,
    /// Whether these are all of the server's accounts.
    is_complete: bool,
}

/// Returns true if the person's row has no username, so that their address stands in for one.
fn has_only_address(person: &Person) -> bool {
    person.login == person.email
}

/// Returns the members of the courses that the caller teaches, apart from `course`.
pub(super) async fn of_other_courses(course: &str, session: &Session) -> Result<Vec<v1::Enrollment>> {
    let courses = session.list(v1::ListCoursesRequest::default()).await?;
    let mut members = Vec::new();
    for other in courses.iter().filter(|it| it.my_type() == EnrollmentType::Instructor && it.slug != course) {
        members.extend(Roster::of(&other.slug).run(session).await.if_available()?.unwrap_or_default());
    }
    Ok(members)
}

impl KnownAccounts {
    /// Reads the accounts, unless all of `people` have usernames. Only an administrator sees them all.
    pub(super) async fn read(people: &[Person], course: &str, session: &Session) -> Result<Self> {
        if !people.iter().any(has_only_address) {
            return Ok(Self::default());
        }
        let Some(users) = session.list(v1::ListUsersRequest::default()).await.if_available()? else {
            return Ok(Self { accounts: of_other_courses(course, session).await?, is_complete: false });
        };

        let existing = users.into_iter().filter(|user| user.state() != UserState::Deleted);
        Ok(Self { accounts: existing.map(as_enrollment).collect(), is_complete: true })
    }

    /// Points the rows at the accounts that have their addresses, and returns the people found. `members` are the
    /// course's own.
    pub(super) fn match_rows<'a>(
        &self,
        rows: &mut [Enrollment],
        people: &'a [Person],
        members: &[v1::Enrollment],
    ) -> Vec<&'a Person> {
        let all = self.accounts.iter().chain(members);
        let distinct: BTreeMap<_, _> = all.map(|it| (labels::username(it.person.as_ref()), it)).collect();
        let distinct: Vec<v1::Enrollment> = distinct.into_values().cloned().collect();

        let unmatched: BTreeSet<String> = rows.iter().map(|row| row.login.to_lowercase()).collect();
        let mut found = match_addresses(rows, people, &distinct);
        found.retain(|person| unmatched.contains(&person.login.to_lowercase()));
        found
    }

    /// Returns the warning that a preview needs if it invites people who may have an account that the caller can't see.
    pub(super) fn caveat(&self, people: &[Person], planned: &[v1::ImportRow], file: &str) -> Option<Note> {
        if self.is_complete {
            return None;
        }

        let created = planned.iter().filter(|row| row.action() == v1::ImportAction::Create);
        let created: BTreeSet<String> = created.map(|row| row.subject.to_lowercase()).collect();
        let without_id = people.iter().filter(|it| has_only_address(it) && it.user_id.is_empty());
        let count = without_id.filter(|it| created.contains(&it.login.to_lowercase())).count();
        if count == 0 {
            return None;
        }

        let message = format!(
            "{} a new account, even if they have one from a course that you don't teach. To use such accounts, add a \
             column of usernames or ids, or let an administrator import the list",
            text::count(count, "person gets", "people get")
        );
        Some(Note { file: file.into(), message, ..Note::default() })
    }
}

/// Says that `people` keep their accounts, if there are any.
pub(super) fn found_note(people: &[&Person], course: &str) -> Option<Note> {
    if people.is_empty() {
        return None;
    }

    let count = text::count(people.len(), "person has", "people have");
    let mut message = format!("{count} an account with the same email address, which is used");
    if people.iter().any(|person| !person.user_id.is_empty()) {
        message.push_str(". Their ids are not stored: name this list when you export the final grades");
    }
    Some(Note { file: course.into(), message, ..Note::default() })
}

fn as_enrollment(user: v1::User) -> v1::Enrollment {
    let person = v1::PersonRef { user_id: user.user_id, username: user.username, name: user.name };
    v1::Enrollment { person: Some(person), sis_user_id: user.sis_user_id, email: user.email, ..Default::default() }
}
