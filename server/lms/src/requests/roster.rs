//! Importing people: `users.csv` for the installation, `enrollments.csv` (with `users.csv` beside it) for a course, in
//! Canvas's SIS columns.
//!
//! An import is planned first, by reading alone, and then carried out; a preview is the plan without the rest, so the two
//! cannot differ. When a row is bad, all bad rows are reported at once and nothing is imported, by preview and import
//! alike; a partial import refuses the bad rows alone, and makes one enrolment of the rows that a person has for several sections.
//! People are known by SIS id or login; new ones are invited, but only those whom `enrollments.csv` enrols.

pub(crate) mod planner;

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord, ImportedRow, RowProblem, UserRecord, Words};
use lectern_proto::v1::{
    EnrollmentState, EnrollmentType, EventKind, ImportAction, ImportRosterRequest, ImportRosterResponse, ImportRow,
    ImportUsersRequest, ImportUsersResponse,
};

use crate::access::actor::{Actor, CourseAccess};
use crate::access::context::{Audience, Tx, View};
use crate::access::enrollment::{self, is_current, teaches};
use crate::access::sections;
use crate::requests::roster::planner::Planner;
use crate::requests::sis::{self, Column};
use crate::requests::sis_users::{self, People, Who};
use crate::requests::{accounts, enrollments};
use crate::rules::unknown_fields;
use crate::store::keys::key2;
use crate::store::refusal::{Result, bad_row};
use crate::store::words::{self, Value, rows, trail};
use crate::store::{Store, levels, tables};

/// The name of the file in messages.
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
/// Those of them that are not for partial imports alone.
const WITHOUT_NAMES: usize = COLUMNS.len() - 1;

/// Makes the accounts that `users.csv` names and that do not exist, invited.
pub(crate) fn import_users(tx: &mut Tx<'_, '_>, request: &ImportUsersRequest) -> Result<ImportUsersResponse> {
    let people = plan_users(tx.store, &tx.actor, request)?;
    let rows = sis::answered(tx, people.rows());
    let response = people.response(rows);
    if request.preview {
        return Ok(response);
    }
    let events = tx.events.len();
    for person in people.persons {
        if let Who::New(user) = person.who {
            accounts::create(tx, *user, &sis_users::FILE);
        }
    }
    // One event for the whole import instead of several for each account.
    tx.events.truncate(events);
    tx.event(EventKind::Account, "", "", Audience::Admins);
    tx.event(EventKind::Audit, "", "", Audience::Admins);
    Ok(response)
}

/// Returns what `import_users` would answer.
pub fn preview_users(view: &View<'_>, request: &ImportUsersRequest) -> Result<ImportUsersResponse> {
    let people = plan_users(view.store, view.actor, request)?;
    Ok(people.response(sis::previewed(&people.rows())))
}

fn plan_users(store: &dyn Store, actor: &Actor, request: &ImportUsersRequest) -> Result<People> {
    actor.require_admin()?;
    let partial = request.partial && levels::has_partial_imports(store)?;
    let people = sis_users::plan(store, &request.csv, partial)?;
    if !partial && !people.problems.is_empty() {
        return Err(sis::bad_rows(people.problems).into());
    }
    Ok(people)
}

impl People {
    fn rows(&self) -> Vec<ImportedRow> {
        self.persons.iter().map(sis_users::Person::to_row).collect()
    }

    fn response(&self, rows: Vec<ImportRow>) -> ImportUsersResponse {
        let created = self.new_count();
        let unchanged = count(self.persons.len() - self.problems.len() - created);
        ImportUsersResponse { rows, created: count(created), unchanged }
    }
}

fn count(rows: usize) -> u32 {
    u32::try_from(rows).expect("an import has few rows")
}

/// Enrols people in a course, and invites those who have no account yet.
pub(crate) fn import_roster(tx: &mut Tx<'_, '_>, request: &ImportRosterRequest) -> Result<ImportRosterResponse> {
    let plan = plan_roster(tx.store, &tx.actor, request)?;
    let rows = sis::answered(tx, plan.rows());
    let response = plan.response(rows);
    if request.preview {
        return Ok(response);
    }
    let events = tx.events.len();
    carry_out(tx, plan)?;
    // One event for the whole import instead of several for each row.
    let course_id = tx.events.drain(events..).map(|event| event.course_id).find(|course_id| !course_id.is_empty());
    if let Some(course_id) = course_id {
        tx.event(EventKind::Enrollment, &course_id, &course_id, Audience::Course);
        tx.event(EventKind::Audit, &course_id, "", Audience::Staff);
        tx.event(EventKind::Account, "", "", Audience::Admins);
    }
    Ok(response)
}

/// Returns what `import_roster` would answer.
pub fn preview_roster(view: &View<'_>, request: &ImportRosterRequest) -> Result<ImportRosterResponse> {
    let plan = plan_roster(view.store, view.actor, request)?;
    Ok(plan.response(sis::previewed(&plan.rows())))
}

/// The effect of a roster import.
pub(crate) struct Plan {
    course: CourseRecord,
    people: People,
    members: Vec<Member>,
    /// Rows of `enrollments.csv` that a partial import leaves out.
    refused: Vec<RowProblem>,
}

/// The effect of one row of `enrollments.csv`.
pub(crate) struct Member {
    pub(crate) line: u64,
    pub(crate) subject: String,
    /// The account, or the place of the row of `users.csv` that makes it.
    pub(crate) account: Account,
    pub(crate) kind: EnrollmentType,
    pub(crate) state: EnrollmentState,
    /// The sections that they will be in; none for those they are in, or the default one.
    pub(crate) sections: Vec<InSection>,
    /// The section that the row names, where there is one: they may have left that alone.
    pub(crate) left_section: Option<String>,
    /// Of a Ta: whether they see their own section only; `None` where the row does not say.
    pub(crate) limited: Option<bool>,
    pub(crate) before: Option<EnrollmentRecord>,
    pub(crate) action: ImportAction,
    pub(crate) message: Words,
}

impl Member {
    /// Skips the row, for this reason.
    fn pass_over(&mut self, message: Words) {
        (self.action, self.message) = (ImportAction::Unchanged, message);
    }
}

/// A section that somebody will be in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct InSection {
    /// Its id in the file.
    sis_id: String,
    /// Its name, where the file tells one.
    name: String,
    /// Its id here; none where it is to be made.
    known_id: Option<String>,
}

impl InSection {
    fn name(&self) -> &str {
        if self.name.is_empty() { &self.sis_id } else { &self.name }
    }
}

#[derive(Clone)]
pub(crate) enum Account {
    Known(Box<UserRecord>),
    New(usize),
    /// A person who is only reported to have left need not exist. This is the row's name for them.
    Nobody(String),
}

/// Whom a row is about: a user id, a place in `users.csv`, or a name that nobody has.
type Whom = (Option<String>, usize);

impl Account {
    pub(crate) fn known_id(&self) -> Option<&str> {
        match self {
            Self::Known(record) => record.user.as_ref().map(|user| &*user.user_id),
            Self::New(_) | Self::Nobody(_) => None,
        }
    }

    pub(crate) fn whom(&self) -> Whom {
        match self {
            Self::Known(_) => (self.known_id().map(str::to_owned), 0),
            Self::New(place) => (None, *place),
            Self::Nobody(name) => (Some(name.clone()), 1),
        }
    }
}

impl Plan {
    /// Returns the rows of `users.csv` that make an account somebody is enrolled with.
    fn invited(&self) -> BTreeSet<usize> {
        let created = self.members.iter().filter(|member| member.action == ImportAction::Create);
        created.filter_map(|member| if let Account::New(place) = member.account { Some(place) } else { None }).collect()
    }

    fn rows(&self) -> Vec<ImportedRow> {
        let invited = self.invited();
        let mut rows: Vec<ImportedRow> = Vec::with_capacity(self.people.persons.len() + self.members.len());
        for (place, person) in self.people.persons.iter().enumerate() {
            let mut row = person.to_row();
            if matches!(person.who, Who::New(_)) && !invited.contains(&place) {
                row.set_action(ImportAction::Unchanged);
                row.words = Some(rows::not_enrolled_so_not_invited(&FILE));
            }
            rows.push(row);
        }
        let of_people = rows.len();
        let to_row =
            |member: &Member| sis::imported_row(member.line, member.action, &member.subject, member.message.clone());
        rows.extend(self.members.iter().map(to_row));
        rows.extend(self.refused.iter().map(sis::refused_row));
        rows[of_people..].sort_by_key(|row| row.line);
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
    let partial = request.partial && levels::has_partial_imports(store)?;
    let people = match &request.users_csv[..] {
        [] => People::default(),
        users => sis_users::plan(store, users, partial)?,
    };
    let columns = if partial { COLUMNS } else { &COLUMNS[..WITHOUT_NAMES] };
    let sheet = sis::import(&FILE, &request.enrollments_csv, columns)?;
    let id_column = if sheet.missing.contains(&"user_login_id") { "user_id" } else { "user_login_id" };
    sheet.require(&FILE, &[id_column, "role"])?;
    // The rows of people say themselves what is wrong with them.
    let of_people = people.problems.iter().filter(|_| !partial).cloned();
    let mut problems: Vec<RowProblem> = of_people.map(|it| of_file(sis_users::FILE, it)).collect();
    let mut planner = Planner::new(store, &access.course, &people, partial)?;
    let mut members = Vec::with_capacity(sheet.rows.len());
    for row in &sheet.rows {
        let mut wrong: Vec<Words> = row.problem.iter().cloned().collect();
        let member = planner.plan(row, &mut wrong)?;
        if wrong.is_empty() {
            members.extend(member);
        } else {
            let named = [&row.cells[1], &row.cells[2]].into_iter().find(|cell| !cell.is_empty());
            let subject = format!("{} {}", named.map_or("", String::as_str), access.course.slug).trim().to_owned();
            problems.push(of_file(FILE, bad_row(row.line, subject, words::joined("; ", wrong))));
        }
    }
    if partial {
        planner.join_rows(&mut members);
    } else {
        pass_over_former(&mut members);
    }
    let stranded = leaves_no_instructor(store, &access.course, &members)?;
    members.retain(|member| !stranded.iter().any(|row| row.line == member.line));
    problems.extend(stranded);
    if !partial && !problems.is_empty() {
        return Err(sis::bad_rows(problems).into());
    }
    planner.require_sections(&members)?;
    Ok(Plan { course: access.course, people, members, refused: problems })
}

/// Skips outdated rows. A person who changed sections, or left and came back, has a row for each time; the one with the
/// most active state counts.
fn pass_over_former(members: &mut [Member]) {
    let mut counting: BTreeMap<Whom, (i32, u64)> = BTreeMap::new();
    for member in &*members {
        // States are numbered in the order in which people leave.
        let row = (i32::from(member.state), member.line);
        let first = counting.entry(member.account.whom()).or_insert(row);
        *first = row.min(*first);
    }
    for member in members {
        if counting[&member.account.whom()].1 != member.line {
            member.pass_over(rows::other_row_counts());
        }
    }
}

/// Two files have lines of the same number: the message says which one is meant.
fn of_file(file: &str, problem: RowProblem) -> RowProblem {
    let words = problem.words.unwrap_or_default();
    bad_row(problem.line, problem.subject, words::joined(": ", vec![file.to_words(), words]))
}

/// Returns the rows that would take the course's last instructors away.
fn leaves_no_instructor(store: &dyn Store, course: &CourseRecord, members: &[Member]) -> Result<Vec<RowProblem>> {
    let teaches_after =
        |member: &Member| member.kind == EnrollmentType::Instructor && member.state == EnrollmentState::Active;
    let removed: BTreeMap<&str, &Member> = members
        .iter()
        .filter(|member| member.before.as_ref().is_some_and(teaches) && !teaches_after(member))
        .filter_map(|member| Some((member.account.known_id()?, member)))
        .collect();
    if removed.is_empty() || members.iter().any(teaches_after) {
        return Ok(Vec::new());
    }
    let enrolled = enrollment::of_course(store, &course.course_id)?;
    if enrolled.iter().any(|other| teaches(other) && !removed.contains_key(other.user_id.as_str())) {
        return Ok(Vec::new());
    }
    let problem = |member: &&Member| {
        of_file(FILE, bad_row(member.line, &*member.subject, rows::no_instructor_left(&course.slug)))
    };
    Ok(removed.values().map(problem).collect())
}

fn carry_out(tx: &mut Tx<'_, '_>, plan: Plan) -> Result<()> {
    let new_ids = invite(tx, &plan);
    let (mut sections, mut moved): (BTreeMap<String, String>, bool) = (BTreeMap::new(), false);
    let mut came_or_left = BTreeSet::new();
    for member in plan.members {
        if member.action == ImportAction::Unchanged {
            continue;
        }
        let user_id = match &member.account {
            Account::Known(_) => member.account.known_id().unwrap_or_default().to_owned(),
            Account::New(place) => new_ids[place].clone(),
            Account::Nobody(_) => continue,
        };
        let section_ids = sections_of(tx, &plan.course, &member, &mut sections)?;
        // A person who had left starts afresh, as the preview says.
        let goes_on = |before: &&EnrollmentRecord| before.state() != EnrollmentState::Deleted;
        let only_section_ids = match (member.limited, member.before.as_ref().filter(goes_on)) {
            (Some(true), _) => section_ids.clone(),
            (None, Some(before)) if member.kind == EnrollmentType::Ta => before.only_section_ids.clone(),
            _ => Vec::new(),
        };
        let mut section_ids =
            with_unknown_sections(tx, section_ids, member.before.as_ref().filter(goes_on)).into_iter();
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
        enrollments::write_one_of_many(tx, member.before.as_ref(), &after, &trail::roster_imported())?;
        if let Some(before) = &member.before {
            moved |= enrollments::moves(before, &after);
            if enrollment::comes_or_leaves(before, &after) {
                came_or_left.insert(after.user_id);
            }
        }
    }
    enrollments::came_or_left(tx, &plan.course.course_id, &came_or_left)?;
    if moved { enrollments::moved(tx, &plan.course.course_id, None) } else { Ok(()) }
}

/// Makes the accounts of those who are enrolled and have none. Their ids, by the places of their rows in `users.csv`.
fn invite(tx: &mut Tx<'_, '_>, plan: &Plan) -> BTreeMap<usize, String> {
    let mut ids = BTreeMap::new();
    for place in plan.invited() {
        if let Who::New(user) = &plan.people.persons[place].who {
            let mut record = accounts::create(tx, (**user).clone(), &trail::roster_imported());
            record.made_by_course_id.clone_from(&plan.course.course_id);
            accounts::save(tx, &record);
            ids.insert(place, record.user.unwrap_or_default().user_id);
        }
    }
    ids
}

/// The sections that somebody will be in. Of those that rows name, `known` has the ones that were looked up or made.
fn sections_of(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    member: &Member,
    known: &mut BTreeMap<String, String>,
) -> Result<Vec<String>> {
    if member.sections.is_empty() {
        let stays = member.before.as_ref().filter(|before| before.state() != EnrollmentState::Deleted);
        let stays = stays.map(|before| sections::ids(before).cloned().collect());
        return Ok(stays.unwrap_or_else(|| vec![course.default_section_id.clone()]));
    }
    let mut ids = Vec::with_capacity(member.sections.len());
    for section in &member.sections {
        let id = match known.get(&section.sis_id) {
            Some(id) => id.clone(),
            None => section_id(tx, course, section)?,
        };
        known.insert(section.sis_id.clone(), id.clone());
        ids.push(id);
    }
    Ok(ids)
}

/// Adds the member's further sections if the importing program knows only one section for each person.
fn with_unknown_sections(tx: &Tx<'_, '_>, mut ids: Vec<String>, before: Option<&EnrollmentRecord>) -> Vec<String> {
    if let (Some(before), [only]) = (before, ids.as_slice())
        && unknown_fields::is_unknown(tx, "ImportRosterRequest.partial")
    {
        let others = sections::others(before, only);
        ids.extend(others);
    }
    ids
}

/// The id of a section, which is made where there is none. It is known by the registrar's id once you start.
fn section_id(tx: &mut Tx<'_, '_>, course: &CourseRecord, section: &InSection) -> Result<String> {
    let id = match &section.known_id {
        Some(id) => id.clone(),
        None => enrollments::section_named(tx, course, &section.sis_id)?,
    };
    if section.name.is_empty() || section.name == section.sis_id {
        return Ok(id);
    }
    let others = sections::all(&*tx.store, &course.course_id)?;
    let is_taken = others.iter().any(|other| other.name == section.name && other.section_id != id);
    let Some(mut record) = others.into_iter().find(|other| other.section_id == id) else { return Ok(id) };
    // A name that was given here stays.
    if record.name == section.sis_id && !is_taken {
        record.name.clone_from(&section.name);
    }
    if record.sis_section_id != section.sis_id && record.name == section.name {
        record.sis_section_id.clone_from(&section.sis_id);
    }
    tx.put(tables::Sections, key2(&course.course_id, &id), &record);
    Ok(id)
}

#[cfg(test)]
#[path = "roster_tests.rs"]
mod tests;
