//! Compares the rows of an imported roster with the people who are in the course already.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::{self, EnrollmentState, EnrollmentType};
use lectern_tables::sis::{Enrollment, Note, Person, Role};
use lectern_tables::spreadsheet::fold;
use shell_words::quote;

/// The maximum number of notes about people whose name differs in the files.
const MAX_RENAMED_SHOWN: usize = 20;

/// Looks up the member whom a row is about. One person's id can be another's username, so the two are kept apart.
struct MemberIndex<'a> {
    by_id: BTreeMap<String, &'a v1::Enrollment>,
    by_username: BTreeMap<String, &'a v1::Enrollment>,
}

impl<'a> MemberIndex<'a> {
    fn new(members: &'a [v1::Enrollment]) -> Self {
        let with_id = members.iter().filter(|member| !member.sis_user_id.is_empty());
        Self {
            by_id: with_id.map(|member| (member.sis_user_id.to_lowercase(), member)).collect(),
            by_username: members.iter().map(|member| (username(member), member)).collect(),
        }
    }

    /// Returns the members that a row names: first by its id, then by its login. The server also takes an id for a
    /// username, unless the row has another username.
    fn named_by(&self, row: &Enrollment) -> impl Iterator<Item = &'a v1::Enrollment> + use<'a> {
        let id = row.user_id.to_lowercase();
        let by_id = self.by_id.get(&id).copied();
        let by_login = self.by_username.get(&row.login.to_lowercase()).copied();

        let may_be_username =
            by_id.is_none() && by_login.is_none() && (row.login.is_empty() || row.login.contains('@'));
        let by_misplaced_username = if may_be_username { self.by_username.get(&id).copied() } else { None };
        [by_id, by_login, by_misplaced_username].into_iter().flatten()
    }
}

/// Finds the members whom a list without usernames names by their email address. Points their rows at their accounts,
/// since the address would become the username of a second account.
pub(super) fn match_addresses<'a>(
    rows: &mut [Enrollment],
    people: &'a [Person],
    members: &[v1::Enrollment],
) -> Vec<&'a Person> {
    let index = MemberIndex::new(members);
    let mut by_address: BTreeMap<String, Vec<&v1::Enrollment>> = BTreeMap::new();
    for member in members {
        by_address.entry(member.email.to_lowercase()).or_default().push(member);
    }

    let mut matched = Vec::new();
    let mut usernames = BTreeMap::new();
    for person in people.iter().filter(|person| person.login == person.email) {
        let address = person.email.to_lowercase();
        let is_known =
            index.by_username.contains_key(&address) || index.by_id.contains_key(&person.user_id.to_lowercase());
        if !is_known
            && let Some([member]) = by_address.get(&address).map(Vec::as_slice)
            && may_be_same_person(person, member)
        {
            usernames.insert(address, username(member));
            matched.push(person);
        }
    }

    for row in rows {
        if let Some(username) = usernames.get(&row.login.to_lowercase()) {
            row.user_id.clear();
            row.login.clone_from(username);
        }
    }
    matched
}

/// Returns false if two people with one address have different ids, or names without a common word. A list may give a
/// placeholder address to several people.
fn may_be_same_person(person: &Person, member: &v1::Enrollment) -> bool {
    let name = member.person.as_ref().map_or("", |it| &it.name);
    let words = |name: &str| fold(name).split(' ').map(str::to_owned).collect::<BTreeSet<_>>();
    let is_named_alike = person.name == person.login || !words(&person.name).is_disjoint(&words(name));
    is_named_alike && (person.user_id.is_empty() || member.sis_user_id.is_empty())
}

/// Finds the people who joined from a list without usernames, so that their e-mail address is their username. Points
/// their rows at that account, since the file's username would enrol them a second time.
pub(super) fn match_by_email<'a>(
    rows: &mut [Enrollment],
    people: &'a [Person],
    members: &[v1::Enrollment],
) -> Vec<&'a Person> {
    let usernames: BTreeSet<String> = members.iter().map(username).collect();
    let (with_id, without_id): (Vec<_>, Vec<_>) = members.iter().partition(|it| !it.sis_user_id.is_empty());
    let ids: BTreeSet<&str> = with_id.into_iter().map(|it| &*it.sis_user_id).collect();
    let without_id: BTreeSet<String> = without_id.into_iter().map(username).collect();
    let is_new = |it: &&Person| !usernames.contains(&it.login.to_lowercase()) && !ids.contains(&*it.user_id);
    let known: Vec<&Person> =
        people.iter().filter(is_new).filter(|it| without_id.contains(&it.email.to_lowercase())).collect();
    for row in rows {
        let is_theirs = |it: &&&Person| match &*row.user_id {
            "" => it.login.eq_ignore_ascii_case(&row.login),
            id => it.user_id == id,
        };
        if let Some(person) = known.iter().find(is_theirs) {
            (row.user_id, row.login) = (String::new(), person.email.to_lowercase());
        }
    }
    known
}

/// Returns notes about members whose name or username differs in the files. An import never changes accounts, since
/// other courses share them.
pub(super) fn renamed_notes(people: &[Person], members: &[v1::Enrollment], slug: &str) -> Vec<Note> {
    let with_id = members.iter().filter(|member| !member.sis_user_id.is_empty());
    let known: BTreeMap<&str, &v1::PersonRef> =
        with_id.filter_map(|member| Some((&*member.sis_user_id, member.person.as_ref()?))).collect();
    let describe = |person: &Person| {
        let account = known.get(&*person.user_id)?;
        // A missing login defaults to the email address, and a missing name to the login.
        let has_new_login = person.login != person.email && !person.login.eq_ignore_ascii_case(&account.username);
        let has_new_name = person.name != person.login && person.name != account.name;
        let login = has_new_login.then(|| format!(" --username {}", quote(&person.login)));
        let options: String =
            login.into_iter().chain(has_new_name.then(|| format!(" --name {}", quote(&person.name)))).collect();
        let v1::PersonRef { name, username, .. } = account;
        (!options.is_empty()).then(|| {
            format!("{name} ({username}) has another name in the file. An administrator can change it: account edit {username}{options}")
        })
    };
    let mut messages: Vec<String> = people.iter().filter_map(describe).collect();
    if messages.len() > MAX_RENAMED_SHOWN {
        let more = messages.split_off(MAX_RENAMED_SHOWN).len();
        messages.push(format!("{more} more have another name in the file"));
    }
    messages.into_iter().map(|message| Note { file: slug.into(), message, ..Note::default() }).collect()
}

/// Fills in the role of each row that has none. Existing members keep their current role, and new people become
/// students.
pub(super) fn fill_missing_roles(rows: &mut [Enrollment], members: &[v1::Enrollment]) {
    let index = MemberIndex::new(members);
    for row in rows.iter_mut().filter(|row| row.role.is_none()) {
        row.role = Some(match index.named_by(row).next().map(v1::Enrollment::r#type) {
            Some(EnrollmentType::Instructor) => Role::Teacher,
            Some(EnrollmentType::Ta) => Role::Ta,
            _ => Role::Student,
        });
    }
}

/// Returns the usernames of active or invited students who aren't in the file. Returns an empty list if the file has no
/// student rows.
pub(super) fn missing_students(members: &[v1::Enrollment], rows: &[Enrollment]) -> Vec<String> {
    if !rows.iter().any(|row| row.role == Some(Role::Student)) {
        return Vec::new();
    }

    let index = MemberIndex::new(members);
    let named: BTreeSet<String> = rows.iter().flat_map(|row| index.named_by(row)).map(username).collect();
    let is_enrolled_student = |member: &&v1::Enrollment| {
        let is_current = matches!(member.state(), EnrollmentState::Active | EnrollmentState::Invited);
        is_current && member.r#type() == EnrollmentType::Student
    };
    members.iter().filter(is_enrolled_student).map(username).filter(|name| !named.contains(name)).collect()
}

fn username(member: &v1::Enrollment) -> String {
    member.person.as_ref().map_or_default(|person| person.username.to_lowercase())
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use lectern_tables::sis::{File, read_roster};

    use super::*;

    /// Moodle's list of participants has neither ids nor usernames.
    #[test]
    fn address_finds_a_member_with_another_username() {
        let member = |username: &str, name: &str, email: &str| v1::Enrollment {
            person: Some(v1::PersonRef { username: username.into(), name: name.into(), ..Default::default() }),
            email: email.into(),
            ..Default::default()
        };
        let members = [member("ada", "Ada King", "ada@example.org"), member("bob", "Bob Byte", "none@example.org")];
        let list = "name,email\nAda M. King,Ada@example.org\nCy Kay,none@example.org\n";
        let file = File { name: "class.csv".into(), bytes: list.into() };
        let mut roster = read_roster(&[file], &[], Timestamp::UNIX_EPOCH).unwrap();

        let matched = match_addresses(&mut roster.enrollments, &roster.people.people, &members);

        assert_eq!(matched, [&roster.people.people[0]]);
        assert_eq!(roster.enrollments.iter().map(|row| &*row.login).collect::<Vec<_>>(), ["ada", "none@example.org"]);
    }

    fn enrolled(username: &str, sis_id: &str, kind: EnrollmentType) -> v1::Enrollment {
        v1::Enrollment {
            person: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
            sis_user_id: sis_id.into(),
            r#type: kind.into(),
            state: EnrollmentState::Active.into(),
            ..Default::default()
        }
    }

    /// Returns the role that each row of `list` gets, and the students whom it leaves out.
    fn roles_and_missing(list: &str, members: &[v1::Enrollment]) -> (Vec<Role>, Vec<String>) {
        let file = File { name: "class.csv".into(), bytes: list.into() };
        let mut rows = read_roster(&[file], &[], Timestamp::UNIX_EPOCH).unwrap().enrollments;

        fill_missing_roles(&mut rows, members);
        (rows.iter().map(|row| row.role.unwrap()).collect(), missing_students(members, &rows))
    }

    #[test]
    fn keeps_roles_and_finds_missing_students() {
        let members = [
            enrolled("ines", "i1", EnrollmentType::Instructor),
            enrolled("ada", "S1", EnrollmentType::Student),
            enrolled("bob", "", EnrollmentType::Student),
        ];
        let list = "Student ID,Email\ni1,ines@example.org\ns1,\ns9,eve@example.org\n";

        let (roles, missing) = roles_and_missing(list, &members);
        assert_eq!(roles, [Role::Teacher, Role::Student, Role::Student]);
        assert_eq!(missing, ["bob"]);
    }

    /// A new student would otherwise become a teaching assistant, and one who has left would stay.
    #[test]
    fn id_is_not_taken_for_a_username() {
        let members = [enrolled("21", "11", EnrollmentType::Ta), enrolled("22", "12", EnrollmentType::Student)];

        let (roles, missing) = roles_and_missing("user_id,login_id\n21,31\n22,32\n,11\n", &members);
        assert_eq!(roles, [Role::Student; 3]);
        assert_eq!(missing, ["22"]);
    }
}
