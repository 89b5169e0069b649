//! Imports people from CSV files in Canvas's SIS format: accounts from `users.csv`, and a course's roster from
//! `enrollments.csv` with an optional `users.csv`.
//!
//! An import first builds a plan without writing anything, then applies the plan. A preview builds the plan in the same
//! way, so the preview always matches the import. If any row is bad, the preview and the import report all bad rows at
//! once, and nothing is imported. A partial import instead refuses only the bad rows. A partial import also merges a
//! person's rows for several sections into one enrolment.
//!
//! People are matched by SIS id or login. A roster import invites a new person from `users.csv` only if
//! `enrollments.csv` enrols that person.

pub(crate) mod planner;

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, ImportedRow, RowProblem, UserRecord, Words};
use lectern_proto::v1::{
    EnrollmentState, EnrollmentType, EventKind, ImportAction, ImportRosterRequest, ImportRosterResponse, ImportRow,
    ImportUsersRequest, ImportUsersResponse,
};

use crate::access::actor::Actor;
use crate::access::enrollment::{self, is_active_instructor, is_current};
use crate::access::prelude::*;
use crate::requests::admin::accounts;
use crate::requests::people::enrollments;
use crate::requests::people::roster::planner::Planner;
use crate::requests::people::sis::{self, Column};
use crate::requests::people::sis_users::{self, AccountMatch, PlannedUsers};
use crate::rules::unknown_fields;
use crate::store::phrases;
use crate::store::phrases::{Value, audit_messages, rows};
use crate::store::refusal::bad_row;

/// The file name to show in messages.
const FILE: &str = "enrollments.csv";

const COLUMNS: &[Column] = &[
    &["course_id"],
    &["user_id"],
    &["user_login_id", "login_id"],
    &["role"],
    &["section_id", "section"],
    &["status"],
    &["limit_section_privileges"],
    &["section_name"],
];
/// The number of `COLUMNS` that a non-partial import reads. Only partial imports read `section_name`.
const NON_PARTIAL_COLUMNS: usize = COLUMNS.len() - 1;

/// Creates an account in the invited state for each new person in `users.csv`.
pub(crate) fn import_users(tx: &mut Tx<'_, '_>, request: &ImportUsersRequest) -> Result<ImportUsersResponse> {
    let people = plan_users(tx.store, &tx.actor, request)?;
    // The outcome holds the rows, and the node that answers renders them.
    tx.rows = people.rows();
    let response = people.response(Vec::new());
    if request.preview {
        return Ok(response);
    }
    let events_before = tx.events.len();
    for person in people.users {
        if let AccountMatch::New(user) = person.account_match {
            accounts::create(tx, *user, &sis_users::FILE);
        }
    }
    // Emit events once for the whole import, not for each account.
    tx.events.truncate(events_before);
    tx.event(EventKind::Account, CourseId::EMPTY, "", Audience::Admins);
    tx.event(EventKind::Audit, CourseId::EMPTY, "", Audience::Admins);
    Ok(response)
}

/// Returns the response that `import_users` would give, without changing anything.
pub fn preview_users(view: &View<'_>, request: &ImportUsersRequest) -> Result<ImportUsersResponse> {
    let people = plan_users(view.store, view.actor, request)?;
    Ok(people.response(sis::preview_rows(&people.rows())))
}

fn plan_users(store: &dyn Store, actor: &Actor, request: &ImportUsersRequest) -> Result<PlannedUsers> {
    actor.require_admin()?;
    let people = sis_users::plan(store, &request.csv, request.partial)?;
    if !request.partial && !people.problems.is_empty() {
        return Err(sis::bad_rows(people.problems).into());
    }
    Ok(people)
}

impl PlannedUsers {
    fn rows(&self) -> Vec<ImportedRow> {
        self.users.iter().map(sis_users::PlannedUser::to_row).collect()
    }

    fn response(&self, rows: Vec<ImportRow>) -> ImportUsersResponse {
        let created = self.new_count();
        let unchanged = count(self.users.len() - self.problems.len() - created);
        ImportUsersResponse { rows, created: count(created), unchanged }
    }
}

fn count(rows: usize) -> u32 {
    u32::try_from(rows).expect("the row count fits in u32")
}

/// Enrols people in a course, and invites those who have no account yet.
pub(crate) fn import_roster(tx: &mut Tx<'_, '_>, request: &ImportRosterRequest) -> Result<ImportRosterResponse> {
    let plan = plan_roster(tx.store, &tx.actor, request)?;
    // The outcome holds the rows, and the node that answers renders them.
    tx.rows = plan.rows();
    let response = plan.response(Vec::new());
    if request.preview {
        return Ok(response);
    }
    let events_before = tx.events.len();
    apply_plan(tx, plan)?;
    // Emit events once for the whole import, not for each row.
    let course_id =
        tx.events.drain(events_before..).map(|event| event.course_id).find(|course_id| !course_id.is_empty());
    if let Some(course_id) = course_id {
        tx.event(EventKind::Enrollment, CourseId::new(&course_id), &course_id, Audience::Course);
        tx.event(EventKind::Audit, CourseId::new(&course_id), "", Audience::Staff);
        tx.event(EventKind::Account, CourseId::EMPTY, "", Audience::Admins);
    }
    Ok(response)
}

/// Returns the response that `import_roster` would give, without changing anything.
pub fn preview_roster(view: &View<'_>, request: &ImportRosterRequest) -> Result<ImportRosterResponse> {
    let plan = plan_roster(view.store, view.actor, request)?;
    Ok(plan.response(sis::preview_rows(&plan.rows())))
}

/// The changes that a roster import will make.
pub(crate) struct Plan {
    course: CourseRecord,
    people: PlannedUsers,
    members: Vec<Member>,
    /// Rows of `enrollments.csv` that a partial import leaves out.
    refused: Vec<RowProblem>,
}

/// The planned change for one row of `enrollments.csv`.
pub(crate) struct Member {
    pub(crate) line: u64,
    pub(crate) subject: String,
    /// The person that the row refers to.
    pub(crate) account: Account,
    pub(crate) kind: EnrollmentType,
    pub(crate) state: EnrollmentState,
    /// The sections that the person will be in. If this list is empty, an existing member keeps their current sections,
    /// and a new member joins the default section.
    pub(crate) sections: Vec<PlannedSection>,
    /// The id of the section that the row names, if that section exists. A row that says that the person left may mean
    /// that they left only this section, not the course.
    pub(crate) left_section: Option<String>,
    /// Whether a TA is limited to their own sections. `None` if the row doesn't say, or isn't for a TA.
    pub(crate) limited: Option<bool>,
    pub(crate) before: Option<EnrollmentRecord>,
    pub(crate) action: ImportAction,
    pub(crate) message: Words,
}

impl Member {
    /// Marks the row as unchanged, with `message` as the reason.
    fn skip(&mut self, message: Words) {
        (self.action, self.message) = (ImportAction::Unchanged, message);
    }
}

/// A section that the import will put a person in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PlannedSection {
    /// The section's id in the file.
    sis_id: String,
    /// The section's name in the file, or empty if the file gives none.
    name: String,
    /// The section's id in Lectern, or `None` if it must be created.
    known_id: Option<String>,
}

impl PlannedSection {
    fn name(&self) -> &str {
        if self.name.is_empty() { &self.sis_id } else { &self.name }
    }
}

#[derive(Clone)]
pub(crate) enum Account {
    Known(Box<UserRecord>),
    /// An account to create, given by its index among the rows of `users.csv`.
    New(usize),
    /// A person without an account, identified by the name in the row. Only allowed if the row says that the person
    /// left the course.
    Missing(String),
}

/// Identifies the person that a row refers to: by user id, by index in `users.csv`, or by an unknown name.
type PersonKey = (Option<String>, usize);

impl Account {
    pub(crate) fn known_id(&self) -> Option<&str> {
        match self {
            Self::Known(record) => record.user.as_ref().map(|user| &*user.user_id),
            Self::New(_) | Self::Missing(_) => None,
        }
    }

    pub(crate) fn person_key(&self) -> PersonKey {
        match self {
            Self::Known(_) => (self.known_id().map(str::to_owned), 0),
            Self::New(index) => (None, *index),
            Self::Missing(name) => (Some(name.clone()), 1),
        }
    }
}

impl Plan {
    /// Returns the indexes of the `users.csv` rows for people who have no account yet and whom the import enrols. The
    /// import must create accounts for these people.
    fn invited(&self) -> BTreeSet<usize> {
        let created = self.members.iter().filter(|member| member.action == ImportAction::Create);
        created.filter_map(|member| if let Account::New(index) = member.account { Some(index) } else { None }).collect()
    }

    fn rows(&self) -> Vec<ImportedRow> {
        let invited = self.invited();
        let mut rows: Vec<ImportedRow> = Vec::with_capacity(self.people.users.len() + self.members.len());
        for (index, person) in self.people.users.iter().enumerate() {
            let mut row = person.to_row();
            if matches!(person.account_match, AccountMatch::New(_)) && !invited.contains(&index) {
                row.set_action(ImportAction::Unchanged);
                row.words = Some(rows::not_enrolled_so_not_invited(&FILE));
            }
            rows.push(row);
        }
        let user_row_count = rows.len();
        let to_row =
            |member: &Member| sis::imported_row(member.line, member.action, &member.subject, member.message.clone());
        rows.extend(self.members.iter().map(to_row));
        rows.extend(self.refused.iter().map(sis::refused_row));
        rows[user_row_count..].sort_by_key(|row| row.line);
        rows
    }

    fn response(&self, rows: Vec<ImportRow>) -> ImportRosterResponse {
        let members = |wanted: &dyn Fn(&Member) -> bool| count(self.members.iter().filter(|it| wanted(it)).count());
        let enrolls = |member: &Member| {
            matches!(member.action, ImportAction::Create | ImportAction::Update) && is_current(member.state)
        };
        ImportRosterResponse {
            rows,
            invited: count(self.invited().len()),
            enrolled: members(&enrolls),
            unchanged: members(&|member| member.action == ImportAction::Unchanged),
        }
    }
}

fn plan_roster(store: &dyn Store, actor: &Actor, request: &ImportRosterRequest) -> Result<Plan> {
    let access = CourseAccess::open(store, actor, &request.course)?;
    access.require_instructor()?;
    access.require_open()?;
    let mut people = match &request.users_csv[..] {
        [] => PlannedUsers::default(),
        users => sis_users::plan(store, users, request.partial)?,
    };
    sis_users::check_second_account(store, &mut people, request.by_hand)?;

    let columns = if request.partial { COLUMNS } else { &COLUMNS[..NON_PARTIAL_COLUMNS] };
    let sheet = sis::import(&FILE, &request.enrollments_csv, columns)?;
    let id_column = if sheet.missing.contains(&"user_login_id") { "user_id" } else { "user_login_id" };
    sheet.require(&FILE, &[id_column, "role"])?;
    // A partial import reports bad `users.csv` rows in its results for that file, so don't repeat those problems here.
    let user_problems = people.problems.iter().filter(|_| !request.partial).cloned();
    let mut problems: Vec<RowProblem> = user_problems.map(|it| with_file_name(sis_users::FILE, it)).collect();
    let mut planner = Planner::new(store, &access.course, &people, request.partial)?;
    let mut members = Vec::with_capacity(sheet.rows.len());
    for row in &sheet.rows {
        let mut row_problems: Vec<Words> = row.problem.iter().cloned().collect();
        let member = planner.plan(row, &mut row_problems)?;
        if row_problems.is_empty() {
            members.extend(member);
        } else {
            let user_name = [&row.cells[1], &row.cells[2]].into_iter().find(|cell| !cell.is_empty());
            let subject = format!("{} {}", user_name.map_or("", String::as_str), access.course.slug).trim().to_owned();
            problems.push(with_file_name(FILE, bad_row(row.line, subject, phrases::joined("; ", row_problems))));
        }
    }
    if request.partial {
        planner.merge_rows(&mut members);
    } else {
        skip_outdated_rows(&mut members);
    }
    let instructor_problems = last_instructor_problems(store, &access.course, &members)?;
    members.retain(|member| !instructor_problems.iter().any(|row| row.line == member.line));
    problems.extend(instructor_problems);
    if !request.partial && !problems.is_empty() {
        return Err(sis::bad_rows(problems).into());
    }
    planner.check_section_limit(&members)?;
    Ok(Plan { course: access.course, people, members, refused: problems })
}

/// Skips outdated rows. A person who changed sections, or left and came back, has several rows. The row with the most
/// active enrolment state is used. If there is a tie, the first of those rows is used.
fn skip_outdated_rows(members: &mut [Member]) {
    let mut winning_rows: BTreeMap<PersonKey, (i32, u64)> = BTreeMap::new();
    for member in &*members {
        // Enrolment states are numbered from most to least active.
        let row = (i32::from(member.state), member.line);
        let first = winning_rows.entry(member.account.person_key()).or_insert(row);
        *first = row.min(*first);
    }
    for member in members {
        if winning_rows[&member.account.person_key()].1 != member.line {
            member.skip(rows::other_row_counts());
        }
    }
}

/// Prefixes a problem's message with the file name, since a line number alone could refer to either file.
fn with_file_name(file: &str, problem: RowProblem) -> RowProblem {
    let message = problem.words.unwrap_or_default();
    bad_row(problem.line, problem.subject, phrases::joined(": ", vec![file.to_words(), message]))
}

/// If the import would leave the course without an instructor, returns a problem for each row that removes an
/// instructor.
fn last_instructor_problems(store: &dyn Store, course: &CourseRecord, members: &[Member]) -> Result<Vec<RowProblem>> {
    // A person can have several rows, of which all but one are skipped. A skipped row changes nothing.
    let members = members.iter().filter(|member| member.action != ImportAction::Unchanged);
    let teaches_after =
        |member: &Member| member.kind == EnrollmentType::Instructor && member.state == EnrollmentState::Active;
    let removed: BTreeMap<&str, &Member> = members
        .clone()
        .filter(|member| member.before.as_ref().is_some_and(is_active_instructor) && !teaches_after(member))
        .filter_map(|member| Some((member.account.known_id()?, member)))
        .collect();
    if removed.is_empty() || members.clone().any(teaches_after) {
        return Ok(Vec::new());
    }
    let enrolled = enrollment::of_course(store, course.id())?;
    if enrolled.iter().any(|other| is_active_instructor(other) && !removed.contains_key(other.user_id.as_str())) {
        return Ok(Vec::new());
    }
    let problem = |member: &&Member| {
        with_file_name(FILE, bad_row(member.line, &*member.subject, rows::no_instructor_left(&course.slug)))
    };
    Ok(removed.values().map(problem).collect())
}

fn apply_plan(tx: &mut Tx<'_, '_>, plan: Plan) -> Result<()> {
    let new_ids = invite(tx, &plan);
    let (mut sections, mut moved): (BTreeMap<String, String>, bool) = (BTreeMap::new(), false);
    let mut came_or_left = BTreeSet::new();
    for member in plan.members {
        if member.action == ImportAction::Unchanged {
            continue;
        }
        let user_id = match &member.account {
            Account::Known(_) => member.account.known_id().unwrap_or_default().to_owned(),
            Account::New(index) => new_ids[index].clone(),
            Account::Missing(_) => continue,
        };
        let section_ids = resolve_sections(tx, &plan.course, &member, &mut sections)?;
        // If a person's earlier enrolment was deleted, its section limits are not restored. The preview makes the same
        // assumption.
        let is_not_deleted = |before: &&EnrollmentRecord| before.state() != EnrollmentState::Deleted;
        let only_section_ids = match (member.limited, member.before.as_ref().filter(is_not_deleted)) {
            (Some(true), _) => section_ids.clone(),
            (None, Some(before)) if member.kind == EnrollmentType::Ta => before.only_section_ids.clone(),
            _ => Vec::new(),
        };
        let mut section_ids =
            with_unknown_sections(tx, section_ids, member.before.as_ref().filter(is_not_deleted)).into_iter();
        let after = EnrollmentRecord {
            course_id: plan.course.course_id.clone(),
            user_id,
            r#type: member.kind.into(),
            state: member.state.into(),
            section_id: section_ids.next().unwrap_or_default(),
            more_section_ids: section_ids.collect(),
            created_at_ms: member.before.as_ref().map_or(tx.now_ms(), |before| before.created_at_ms),
            only_section_ids,
            extra_time_percent: member.before.as_ref().map_or(0, |before| before.extra_time_percent),
            ..EnrollmentRecord::default()
        };
        enrollments::write_record(tx, member.before.as_ref(), &after, &audit_messages::roster_imported())?;
        if let Some(before) = &member.before {
            moved |= enrollments::sections_differ(before, &after);
            if enrollment::leaves_or_returns(before, &after) {
                came_or_left.insert(after.user_id().to_owned());
            }
        }
    }
    enrollments::on_membership_changed(tx, plan.course.id(), &came_or_left)?;
    if moved { enrollments::on_sections_changed(tx, plan.course.id(), None) } else { Ok(()) }
}

/// Creates accounts for newly enrolled people who have none. Returns their user ids, keyed by row index in `users.csv`.
fn invite(tx: &mut Tx<'_, '_>, plan: &Plan) -> BTreeMap<usize, String> {
    let mut ids = BTreeMap::new();
    for index in plan.invited() {
        if let AccountMatch::New(user) = &plan.people.users[index].account_match {
            let mut record = accounts::create(tx, (**user).clone(), &audit_messages::roster_imported());
            record.made_by_course_id.clone_from(&plan.course.course_id);
            accounts::save(tx, &record);
            ids.insert(index, record.user.unwrap_or_default().user_id);
        }
    }
    ids
}

/// Returns the ids of the sections that a member will be in, creating sections as needed. `cache` maps SIS ids to the
/// sections already found or created.
fn resolve_sections(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    member: &Member,
    cache: &mut BTreeMap<String, String>,
) -> Result<Vec<String>> {
    if member.sections.is_empty() {
        let current = member.before.as_ref().filter(|before| before.state() != EnrollmentState::Deleted);
        let current = current.map(|before| sections::ids(before).cloned().collect());
        return Ok(current.unwrap_or_else(|| vec![course.default_section_id.clone()]));
    }
    let mut ids = Vec::with_capacity(member.sections.len());
    for section in &member.sections {
        let id = match cache.get(&section.sis_id) {
            Some(id) => id.clone(),
            None => ensure_section(tx, course, section)?,
        };
        cache.insert(section.sis_id.clone(), id.clone());
        ids.push(id);
    }
    Ok(ids)
}

/// Adds the member's other current sections to `ids` if the sender knows only one section per person.
fn with_unknown_sections(tx: &Tx<'_, '_>, mut ids: Vec<String>, before: Option<&EnrollmentRecord>) -> Vec<String> {
    if let (Some(before), [only]) = (before, ids.as_slice())
        && unknown_fields::is_unknown(tx, "ImportRosterRequest.partial")
    {
        let others = sections::others(before, only);
        ids.extend(others);
    }
    ids
}

/// Returns a section's id, creating the section if it doesn't exist. Also fills in its name and SIS id from the file.
fn ensure_section(tx: &mut Tx<'_, '_>, course: &CourseRecord, section: &PlannedSection) -> Result<String> {
    let id = match &section.known_id {
        Some(id) => id.clone(),
        None => enrollments::find_or_create_section(tx, course, &section.sis_id)?,
    };
    if section.name.is_empty() || section.name == section.sis_id {
        return Ok(id);
    }
    let others = sections::all(&*tx.store, course.id())?;
    let is_taken = others.iter().any(|other| other.name == section.name && other.section_id != id);
    let Some(mut record) = others.into_iter().find(|other| other.section_id == id) else { return Ok(id) };
    // Replace the section's name only if the current name is just the SIS id. A name chosen in Lectern is kept.
    if record.name == section.sis_id && !is_taken {
        record.name.clone_from(&section.name);
    }
    if record.sis_section_id != section.sis_id && record.name == section.name {
        record.sis_section_id.clone_from(&section.sis_id);
    }
    tx.put(tables::Sections, (course.id(), &id), &record);
    Ok(id)
}

#[cfg(test)]
mod tests;
