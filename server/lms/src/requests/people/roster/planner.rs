//! Plans the change for each row of `enrollments.csv`.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, UserRecord, Words};
use lectern_proto::v1::{EnrollmentState, EnrollmentType, ImportAction, UserState};

use crate::access::enrollment::{self, enrollment_state_label, is_current, role_label};
use crate::access::prelude::*;
use crate::records::account;
use crate::requests::people::roster::{Account, Member, PersonKey, PlannedSection};
use crate::requests::people::sis::Row;
use crate::requests::people::sis_users::{self, AccountMatch, PlannedUsers, ok_or_record};
use crate::store::phrases;
use crate::store::phrases::rows;

/// Validates the rows of `enrollments.csv` and decides what each one changes. Only reads from the store.
pub(crate) struct Planner<'a> {
    store: &'a dyn Store,
    course: &'a CourseRecord,
    people: &'a PlannedUsers,
    /// The ids of the course's sections, keyed by both name and SIS id.
    sections: BTreeMap<String, String>,
    /// The ids of the sections that have no separate SIS id, keyed by name. Only filled for partial imports.
    without_sis_id: BTreeMap<String, String>,
    /// Section names, keyed by section id. Only filled for partial imports.
    names: BTreeMap<String, String>,
    /// The first line on which each person appears, to detect duplicates.
    lines: BTreeMap<PersonKey, u64>,
    /// Whether this is a partial import, which merges a person's rows into one enrolment.
    partial: bool,
}

impl<'a> Planner<'a> {
    pub(crate) fn new(
        store: &'a dyn Store,
        course: &'a CourseRecord,
        people: &'a PlannedUsers,
        partial: bool,
    ) -> Result<Self> {
        let (mut without_sis_id, mut names) = (BTreeMap::new(), BTreeMap::new());
        for section in if partial { sections::all(store, course.id())? } else { Vec::new() } {
            if section.sis_section_id == section.name || section.sis_section_id.is_empty() {
                without_sis_id.insert(section.name.clone(), section.section_id.clone());
            }
            names.insert(section.section_id, section.name);
        }
        Ok(Self {
            store,
            course,
            people,
            sections: enrollment::sections(store, course)?,
            without_sis_id,
            names,
            lines: BTreeMap::new(),
            partial,
        })
    }

    /// Plans the change for one row, adding any errors to `problems`. Returns `None` if bad data in this row, or in the
    /// person's `users.csv` row, prevents planning.
    pub(crate) fn plan(&mut self, row: &Row, problems: &mut Vec<Words>) -> Result<Option<Member>> {
        let [course, user_id, login, role, section, status, limited, names @ ..] = row.cells.as_slice() else {
            unreachable!("a row has a cell for each column")
        };
        let is_this_course = [&self.course.slug, &self.course.code, &self.course.course_id, &self.course.sis_course_id]
            .into_iter()
            .any(|name| name.eq_ignore_ascii_case(course));
        if !course.is_empty() && !is_this_course {
            problems.push(rows::other_course(&course, &self.course.slug));
        }
        let kind = parse_role(role, problems);
        let status = parse_status(status, self.partial, problems);
        // Canvas fills in this column for every role, but Lectern only uses it for TAs.
        let limited = parse_bool(limited, problems).filter(|_| kind == Some(EnrollmentType::Ta));
        let section = ok_or_record(validate::optional_line("section_id", section), problems)?;
        let section_name = match names {
            [name] => ok_or_record(validate::optional_line("section_name", name), problems)?.unwrap_or_default(),
            _ => String::new(),
        };
        let has_left = status.is_some_and(|status| !is_current(status));
        let account = self.find_account(user_id, login, has_left, problems)?;
        let (Some(kind), Some(status), Some(section), Some(account)) = (kind, status, section, account) else {
            return Ok(None);
        };
        if !has_left && !self.partial {
            self.note_duplicate(&account, row.line, problems);
        }
        let state = match (&account, status) {
            (Account::Known(record), EnrollmentState::Active) => {
                let Some(state) = ok_or_record(Self::current_state(record), problems)? else { return Ok(None) };
                state
            }
            (Account::New(_), EnrollmentState::Active) => EnrollmentState::Invited,
            (_, left) => left,
        };
        let before = match account.known_id() {
            Some(user_id) => enrollment::find(self.store, self.course.id(), UserId::new(user_id))?,
            None => None,
        };
        let login = match &account {
            Account::Known(record) => record.user.clone().unwrap_or_default().username,
            Account::New(index) => self.people.users[*index].subject.clone(),
            Account::Missing(name) => name.clone(),
        };
        let subject = format!("{login} {}", self.course.slug);
        let (line, action, message) = (row.line, ImportAction::Unspecified, Words::default());
        let sections: Vec<PlannedSection> = self.section(section, section_name).into_iter().collect();
        let left_section = sections.first().and_then(|section| section.known_id.clone());
        let mut member =
            Member { line, subject, account, kind, state, sections, left_section, limited, before, action, message };
        self.decide_action(&mut member);
        Ok(Some(member))
    }

    /// Refuses the import if its new sections would exceed the limit per course.
    pub(crate) fn check_section_limit(&self, members: &[Member]) -> Result<()> {
        let changed = members.iter().filter(|member| member.action != ImportAction::Unchanged);
        let new = changed.flat_map(|member| &member.sections).filter(|section| section.known_id.is_none());
        let new: BTreeSet<_> = new.map(|section| &section.sis_id).collect();
        enrollment::require_section_capacity(&self.sections, new.len())
    }

    /// Returns the enrolment state for a user that the file lists as active.
    ///
    /// Ignores a suspension, because a suspension applies to the account rather than the enrolment. Once the suspension
    /// ends, the imported enrolment takes effect.
    fn current_state(record: &UserRecord) -> Result<EnrollmentState> {
        let mut record = record.clone();
        let unsuspended_state = if record.ever_activated { UserState::Active } else { UserState::Invited };
        if let Some(user) = record.user.as_mut().filter(|user| user.state() == UserState::Suspended) {
            user.set_state(unsuspended_state);
        }
        account::enrollment_state(&record)
    }

    /// Finds the person that a row refers to: first by SIS id, then in `users.csv`, then by username. Returns `None` if
    /// the row has no usable account.
    fn find_account(
        &self,
        user_id: &str,
        login: &str,
        has_left: bool,
        problems: &mut Vec<Words>,
    ) -> Result<Option<Account>> {
        let name = if user_id.is_empty() { login } else { user_id };
        if name.is_empty() {
            problems.push(rows::no_user_id());
            return Ok(None);
        }
        let by_sis_id = if user_id.is_empty() { None } else { account::by_sis_id(self.store, user_id)? };
        let described = self.people.by_sis_id.get(user_id).map(|index| &self.people.users[*index].account_match);
        if let Some(record) = by_sis_id.filter(|_| described != Some(&AccountMatch::Conflict)) {
            if sis_users::is_login_of_another(self.store, login, record.user.clone().unwrap_or_default().user_id())? {
                problems.push(rows::two_accounts(&login));
                return Ok(None);
            }
            return Ok(Some(Account::Known(Box::new(record))));
        }
        if let Some(index) = self.find_described(user_id, login)? {
            return Ok(match &self.people.users[index].account_match {
                AccountMatch::Existing(record) => Some(Account::Known(record.clone())),
                AccountMatch::New(_) => Some(Account::New(index)),
                AccountMatch::Invalid | AccountMatch::Conflict if self.partial => {
                    problems.push(rows::bad_person(&name, &sis_users::FILE));
                    None
                }
                AccountMatch::Invalid | AccountMatch::Conflict => None,
                AccountMatch::Skipped if has_left => Some(Account::Missing(name.to_owned())),
                AccountMatch::Skipped => {
                    problems.push(rows::no_account_made(&name, &sis_users::FILE));
                    None
                }
            });
        }
        if let Some(record) = account::by_username(self.store, name)?
            && !is_somebody_else(&record, login)
        {
            return Ok(Some(Account::Known(Box::new(record))));
        }
        if has_left {
            return Ok(Some(Account::Missing(name.to_owned())));
        }
        problems.push(rows::unknown_person(&name, &sis_users::FILE));
        Ok(None)
    }

    /// Returns the index of the person in `users.csv`. A row with one name may have it in the wrong column, but an id that
    /// comes with a login is an id.
    fn find_described(&self, user_id: &str, login: &str) -> Result<Option<usize>> {
        let name = if user_id.is_empty() { login } else { user_id };
        if login.is_empty() {
            return Ok(self.people.find(name));
        }

        let by_login = self.people.by_login.get(&login.to_lowercase()).copied();
        if user_id.is_empty() {
            let has_account = account::by_username(self.store, login)?.is_some();
            return Ok(by_login.or(if has_account { None } else { self.people.find(login) }));
        }
        let by_sis_id = self.people.by_sis_id.get(user_id).copied();
        Ok(by_sis_id.or(self.people.find(user_id).filter(|index| by_login == Some(*index))))
    }

    fn note_duplicate(&mut self, account: &Account, line: u64, problems: &mut Vec<Words>) {
        let key = account.person_key();
        match self.lines.get(&key) {
            Some(first) => problems.push(rows::same_person(first)),
            None => {
                self.lines.insert(key, line);
            }
        }
    }

    /// Looks up the section that a row names. Returns `None` if the row names no section.
    fn section(&self, sis_id: String, name: String) -> Option<PlannedSection> {
        if sis_id.is_empty() {
            return None;
        }
        let known_id = self.sections.get(&sis_id).or_else(|| self.without_sis_id.get(&name)).cloned();
        Some(PlannedSection { sis_id, name, known_id })
    }

    /// Merges each person's rows, one per section, into a single enrolment.
    pub(super) fn merge_rows(&self, members: &mut [Member]) {
        let mut people: BTreeMap<PersonKey, Vec<usize>> = BTreeMap::new();
        for (index, member) in members.iter().enumerate() {
            people.entry(member.account.person_key()).or_default().push(index);
        }
        for row_indexes in people.into_values() {
            let (current, former): (Vec<usize>, Vec<usize>) =
                row_indexes.into_iter().partition(|index| is_current(members[*index].state));
            if current.is_empty() {
                self.leave_sections(members, &former);
                continue;
            }
            for index in former {
                members[index].skip(rows::other_row_counts());
            }
            self.merge_sections(members, &current);
        }
    }

    /// Picks one role for a person. Merges all of the person's rows that have this role into the first of those rows,
    /// and skips the rows with other roles.
    ///
    /// The person's existing role is picked if a row has it. Otherwise the order of preference is instructor, student,
    /// TA.
    fn merge_sections(&self, members: &mut [Member], row_indexes: &[usize]) {
        let has_role = |kind: &EnrollmentType| row_indexes.iter().any(|index| members[*index].kind == *kind);
        let existing =
            members[row_indexes[0]].before.as_ref().filter(|before| before.state() != EnrollmentState::Deleted);
        let precedence = [EnrollmentType::Instructor, EnrollmentType::Student, EnrollmentType::Ta];
        let Some(kind) = existing.map(EnrollmentRecord::r#type).into_iter().chain(precedence).find(has_role) else {
            return;
        };
        let (same, others): (Vec<usize>, Vec<usize>) =
            row_indexes.iter().partition(|index| members[**index].kind == kind);
        let (first, more) = (same[0], &same[1..]);
        let line = members[first].line;
        for index in others {
            members[index].skip(rows::other_role_counts(&role_label(kind), &line));
        }
        if more.is_empty() {
            return;
        }
        for index in more {
            let sections = std::mem::take(&mut members[*index].sections);
            let limited = members[*index].limited;
            members[*index].skip(rows::one_enrollment_with(&line));
            let member = &mut members[first];
            member.limited = member.limited.max(limited);
            for section in sections {
                if !member.sections.contains(&section) {
                    member.sections.push(section);
                }
            }
        }
        self.decide_action(&mut members[first]);
    }

    /// Handles a person whose rows all say that the person left. The person stays in any sections that those rows don't
    /// name.
    fn leave_sections(&self, members: &mut [Member], row_indexes: &[usize]) {
        let Some(winner) =
            row_indexes.iter().copied().min_by_key(|index| (i32::from(members[*index].state), members[*index].line))
        else {
            return;
        };
        for index in row_indexes.iter().filter(|index| **index != winner) {
            members[*index].skip(rows::other_row_counts());
        }
        let Some(before) = members[winner].before.clone().filter(|before| is_current(before.state())) else { return };
        let left: Option<BTreeSet<String>> =
            row_indexes.iter().map(|index| members[*index].left_section.clone()).collect();
        // If a row names no section, or an unknown one, the person leaves the whole course.
        let Some(left) = left else { return };
        let remaining: Vec<&String> = sections::ids(&before).filter(|id| !left.contains(*id)).collect();
        if remaining.is_empty() {
            return;
        }
        let to_planned = |id: &String| {
            let name = self.names.get(id).cloned().unwrap_or_default();
            PlannedSection { sis_id: name.clone(), name, known_id: Some(id.clone()) }
        };
        let sections: Vec<PlannedSection> = remaining.into_iter().map(to_planned).collect();
        let member = &mut members[winner];
        (member.kind, member.state) = (before.r#type(), before.state());
        if sections.len() == sections::ids(&before).count() {
            return member.skip(rows::left_section(&names_of(&sections)));
        }
        member.sections = sections;
        self.decide_action(member);
    }

    /// Sets the member's action and message by comparing the row with the existing enrolment. If a person leaves the
    /// course, their enrolment keeps its role and section.
    fn decide_action(&self, member: &mut Member) {
        let existing = member.before.as_ref().filter(|before| before.state() != EnrollmentState::Deleted);
        let Some(before) = existing else {
            if is_current(member.state) {
                member.action = ImportAction::Create;
                let role = role_label(member.kind);
                let mut message = vec![if self.partial && !member.sections.is_empty() {
                    rows::will_be_enrolled_in(&role, &names_of(&member.sections))
                } else {
                    rows::will_be_enrolled_as(&role)
                }];
                message.extend((member.limited == Some(true)).then(rows::limited_to_section));
                member.message = phrases::joined(", ", message);
            } else {
                member.action = ImportAction::Unchanged;
                member.message = rows::is_not_enrolled();
            }
            return;
        };
        if !is_current(member.state) {
            member.kind = before.r#type();
            member.sections.clear();
            member.limited = None;
        }
        let current_sections: BTreeSet<&String> = sections::ids(before).collect();
        let planned_sections: BTreeSet<Option<&String>> =
            member.sections.iter().map(|section| section.known_id.as_ref()).collect();
        let moves = !planned_sections.is_empty()
            && planned_sections != current_sections.iter().copied().map(Some).collect::<BTreeSet<_>>();
        let mut changes = Vec::new();
        if before.r#type() != member.kind {
            changes.push(rows::becomes(&role_label(before.r#type()), &role_label(member.kind)));
        }
        if before.state() != member.state {
            let (from, to) = (enrollment_state_label(before.state()), enrollment_state_label(member.state));
            changes.push(rows::becomes(&from, &to));
        }
        if moves {
            let moves_to = if member.sections.len() == 1 { rows::moves_to_section } else { rows::moves_to_sections };
            changes.push(moves_to(&names_of(&member.sections)));
        }
        let already_limited = !moves && before.only_section_ids.iter().collect::<BTreeSet<_>>() == current_sections;
        match member.limited {
            Some(true) if !already_limited => changes.push(rows::is_limited_to_section()),
            Some(false) if !before.only_section_ids.is_empty() => changes.push(rows::sees_every_section()),
            _ => {}
        }
        (member.action, member.message) = match (member.state, changes.is_empty()) {
            (_, true) => (ImportAction::Unchanged, rows::is_enrolled_as(&role_label(member.kind))),
            (EnrollmentState::Deleted, false) => (ImportAction::Delete, rows::leaves_the_course()),
            (_, false) => (ImportAction::Update, phrases::joined(", ", changes)),
        };
    }
}

fn names_of(sections: &[PlannedSection]) -> String {
    sections.iter().map(PlannedSection::name).collect::<Vec<_>>().join(", ")
}

fn parse_role(role: &str, problems: &mut Vec<Words>) -> Option<EnrollmentType> {
    match role.to_lowercase().as_str() {
        "student" => Some(EnrollmentType::Student),
        "ta" => Some(EnrollmentType::Ta),
        "teacher" | "instructor" => Some(EnrollmentType::Instructor),
        _ => {
            problems.push(rows::bad_role(&role));
            None
        }
    }
}

fn parse_status(status: &str, partial: bool, problems: &mut Vec<Words>) -> Option<EnrollmentState> {
    match status.to_lowercase().as_str() {
        "" | "active" => Some(EnrollmentState::Active),
        "completed" => Some(EnrollmentState::Completed),
        // If the person is still in another section, they only leave this one.
        "deleted_last_completed" if partial => Some(EnrollmentState::Completed),
        "inactive" => Some(EnrollmentState::Inactive),
        "deleted" => Some(EnrollmentState::Deleted),
        _ => {
            problems.push(rows::bad_enrollment_status(&status));
            None
        }
    }
}

/// Parses a boolean cell. Returns `None` if it is empty or invalid, and adds a problem if it is invalid.
fn parse_bool(cell: &str, problems: &mut Vec<Words>) -> Option<bool> {
    match cell.to_lowercase().as_str() {
        "" => None,
        "true" | "1" => Some(true),
        "false" | "0" => Some(false),
        _ => {
            problems.push(rows::bad_limit(&cell));
            None
        }
    }
}

/// Returns true if a row's id equals this account's username, but the row's login is neither its username nor its
/// email address.
fn is_somebody_else(record: &UserRecord, login: &str) -> bool {
    let user = record.user.clone().unwrap_or_default();
    let is_theirs = [&user.username, &user.email].iter().any(|own| own.eq_ignore_ascii_case(login));
    let is_unknown_address = user.email.is_empty() && login.contains('@');
    !login.is_empty() && !is_theirs && !is_unknown_address
}
