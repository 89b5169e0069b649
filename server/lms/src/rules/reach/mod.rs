//! Enforces the role and the reach that the contract declares for each write.
//!
//! Handlers refuse early, with a message that fits the case. This check comes after them and looks only at the rows
//! that they changed, so it also covers what a handler overlooks.

use std::collections::BTreeSet;
use std::rc::Rc;

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{AssignmentRecord, CommandRules, GradingPolicyRecord, ItemRecord, QuizRecord};
use lectern_proto::v1::ItemPools;
use lectern_proto::v1::method_rules::{Reach, Role};
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::{assignment, audience, policy, team};
use crate::store::decode;
use crate::store::keys::ID_BYTES;
use crate::store::overlay::Layer;
use crate::store::refusal::Failure;

/// Whose coursework a row is, and which ids its key starts with.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Owner {
    /// One student's, by assignment and user.
    Work,
    /// One student's, by course and user.
    Student,
    /// That of everybody who has the assignment, by course and assignment.
    Assignment,
    /// That of everybody who has the assignment, by assignment.
    AssignmentPart,
    /// That of everybody whose quiz may ask the question, by course.
    Question,
    /// The whole class's, by course.
    Class,
}

fn owner(table: Table) -> Option<Owner> {
    Some(match table {
        Table::Grades
        | Table::Submissions
        | Table::Counted
        | Table::Markings
        | Table::LineComments
        | Table::QuizAttempts
        | Table::Overrides => Owner::Work,
        Table::FinalGrades | Table::StudentAllowances => Owner::Student,
        Table::Assignments | Table::Quizzes => Owner::Assignment,
        Table::Rubrics => Owner::AssignmentPart,
        Table::Items => Owner::Question,
        Table::AssignmentGroups | Table::GradingPolicies | Table::Curves => Owner::Class,
        _ => return None,
    })
}

/// A row of coursework that a command changed.
struct Change<'a> {
    owner: Owner,
    table: Table,
    key: &'a [u8],
    after: Option<&'a [u8]>,
}

impl<'a> Change<'a> {
    /// Returns the id at this position of the key.
    fn id(&self, position: usize) -> &'a str {
        self.key.chunks(ID_BYTES).nth(position).and_then(|id| str::from_utf8(id).ok()).unwrap_or_default()
    }
}

/// What a command may do. It is read before the command runs, because the command can change its caller's role.
pub(crate) struct Permit {
    rules: CommandRules,
    /// The caller's access to the request's course, if it names one that the caller can open.
    access: Option<Rc<CourseAccess>>,
    /// The changes that the transaction held before the command.
    earlier: Layer,
}

impl Permit {
    /// Runs a command's handler. Refuses if its caller lacks the declared role, or if it went beyond the declared reach.
    pub(crate) fn enforce<T>(
        tx: &mut Tx<'_, '_>,
        body: &Body,
        handle: impl FnOnce(&mut Tx<'_, '_>) -> Result<T>,
    ) -> Result<T> {
        let course = match body {
            Body::ExtendForOutage(request) => request.extension.as_ref().map_or("", |it| &it.course),
            Body::SetJoinCode(command) => command.request.as_ref().map_or("", |it| &it.course),
            _ => body.course(),
        };
        Self::enforce_rules(tx, body.rules(), course, handle)
    }

    /// Runs a previewed change, and refuses it if it is beyond the sections of a teaching assistant.
    pub(crate) fn preview<T>(
        tx: &mut Tx<'_, '_>,
        access: &CourseAccess,
        handle: impl FnOnce(&mut Tx<'_, '_>) -> Result<T>,
    ) -> Result<T> {
        let rules = CommandRules { role: Role::Staff.into(), reach: Reach::Sections.into(), ..CommandRules::default() };
        if access.is_limited() { Self::enforce_rules(tx, rules, &access.course.course_id, handle) } else { handle(tx) }
    }

    fn enforce_rules<T>(
        tx: &mut Tx<'_, '_>,
        rules: CommandRules,
        course: &str,
        handle: impl FnOnce(&mut Tx<'_, '_>) -> Result<T>,
    ) -> Result<T> {
        let access = if course.is_empty() { None } else { Self::open_course(tx, course)? };
        let permit = Self { rules, access, earlier: tx.store.running.clone() };
        let response = handle(tx)?;
        permit.check_role(tx)?;
        permit.check_reach(tx)?;
        Ok(response)
    }

    /// Returns the caller's access, even as a former student. A current member's access is also left for the handler.
    fn open_course(tx: &mut Tx<'_, '_>, course: &str) -> Result<Option<Rc<CourseAccess>>> {
        if let Ok(access) = CourseAccess::open(&*tx.store, &tx.actor, course) {
            let access = Rc::new(access);
            tx.opened_course = Some(Rc::clone(&access));
            return Ok(Some(access));
        }

        match CourseAccess::open_own(&*tx.store, &tx.actor, course) {
            Err(Failure::Refused(_)) => Ok(None),
            access => Ok(Some(Rc::new(access?))),
        }
    }

    fn access(&self) -> Result<&CourseAccess> {
        Ok(self.access.as_deref().ok_or_else(because::beyond_reach)?)
    }

    fn check_role(&self, tx: &Tx<'_, '_>) -> Result<()> {
        match self.rules.role() {
            Role::Unspecified => require(false),
            Role::Anyone => Ok(()),
            Role::Account => tx.actor.user().map(|_| ()),
            Role::Member => self.access().map(|_| ()),
            Role::Student => self.access()?.require_student(),
            Role::Staff => self.access()?.require_staff(),
            Role::Instructor => self.access()?.require_instructor(),
            Role::Admin => tx.actor.require_admin(),
            Role::Tutor => tx.actor.require_tutor(),
            Role::Runner => tx.actor.require_runner(),
        }
    }

    fn check_reach(&self, tx: &Tx<'_, '_>) -> Result<()> {
        let reach = self.rules.reach();
        if reach == Reach::Cluster {
            return Ok(());
        }
        let changes = self.changes(tx)?;
        if reach == Reach::Nobody {
            return require(changes.is_empty() && tx.recalculations.is_empty());
        }
        self.check_course(tx, &changes)?;
        match self.staff() {
            Some(staff) if !staff.is_limited() => return Ok(()),
            _ if reach == Reach::Course => return require(false),
            Some(staff) => self.check_rules(tx, staff, &changes)?,
            None => require(changes.iter().all(|it| matches!(it.owner, Owner::Work | Owner::Student)))?,
        }
        self.check_students(tx, &changes)
    }

    /// Returns the caller's access, if the caller makes this write as a member of the staff.
    fn staff(&self) -> Option<&CourseAccess> {
        self.access.as_deref().filter(|access| access.is_staff() && self.rules.reach() != Reach::Own)
    }

    fn changes<'a>(&self, tx: &'a Tx<'_, '_>) -> StoreResult<Vec<Change<'a>>> {
        let mut changes = Vec::new();
        for (&table, rows) in &tx.store.running {
            let Some(owner) = owner(table) else { continue };
            for (key, after) in rows {
                let change = Change { owner, table, key, after: after.as_deref() };
                let is_same = if matches!(owner, Owner::Work | Owner::Student) {
                    self.earlier.get(&table).and_then(|rows| rows.get(key)) == Some(after)
                } else {
                    rules_in(table, self.before(tx, &change)?.as_deref())? == rules_in(table, change.after)?
                };
                changes.extend((!is_same).then_some(change));
            }
        }
        Ok(changes)
    }

    fn before(&self, tx: &Tx<'_, '_>, change: &Change<'_>) -> StoreResult<Option<Vec<u8>>> {
        match [&self.earlier, &tx.store.kept].into_iter().find_map(|layer| layer.get(&change.table)?.get(change.key)) {
            Some(value) => Ok(value.clone()),
            None => tx.store.base.value(change.table, change.key),
        }
    }

    /// Refuses changes outside the request's course.
    fn check_course(&self, tx: &Tx<'_, '_>, changes: &[Change<'_>]) -> Result<()> {
        let Some(course_id) = self.access.as_ref().map(|access| access.course.id()) else { return Ok(()) };
        for id in changes.iter().map(|change| change.id(0)).collect::<BTreeSet<_>>() {
            require(id == course_id || tx.store.contains(tables::Assignments, (course_id, AssignmentId::new(id)))?)?;
        }
        require(tx.recalculations.iter().all(|job| job.course_id == *course_id))
    }

    /// Refuses a limited teaching assistant's changes and recalculations of anything that other sections share.
    fn check_rules(&self, tx: &Tx<'_, '_>, staff: &CourseAccess, changes: &[Change<'_>]) -> Result<()> {
        let store: &dyn Store = &*tx.store;
        let course_id = staff.course.id();
        let mut ids = BTreeSet::new();
        let mut questions = Vec::new();
        for change in changes {
            match change.owner {
                Owner::Work | Owner::Student => {}
                Owner::Assignment => ids.extend([change.id(1).to_owned()]),
                Owner::AssignmentPart => ids.extend([change.id(0).to_owned()]),
                Owner::Question => {
                    questions.extend(self.before(tx, change)?.into_iter().chain(change.after.map(Vec::from)));
                }
                Owner::Class => return require(false),
            }
        }
        if !questions.is_empty() {
            let reserved = ReservedItems::read(&tx.view(), &staff.course)?;
            for question in questions {
                for slug in reserved.quizzes(&decode(Table::Items, &question)?) {
                    ids.extend(lookup::assignment(store, course_id, slug)?.map(|quiz| quiz.assignment_id));
                }
            }
        }
        for job in tx.recalculations.iter().filter(|job| job.user_ids.is_empty() && !job.scores_only) {
            require(!job.assignment_ids.is_empty())?;
            ids.extend(job.assignment_ids.iter().cloned());
        }
        for id in ids {
            let assignment = store.get(tables::Assignments, (course_id, AssignmentId::new(&id)))?.unwrap_or_default();
            if !is_within_sections(store, staff, &assignment)? {
                return refuse(because::beyond_your_sections(&assignment.slug));
            }
        }
        self.check_formulas(tx, course_id, changes)
    }

    /// Refuses to add, publish, move or remove an assignment that a formula names or weights by its position. Every
    /// section's course grade depends on such an assignment.
    fn check_formulas(&self, tx: &Tx<'_, '_>, course_id: &CourseId, changes: &[Change<'_>]) -> Result<()> {
        let Some(bindings) = policy::read(&*tx.store, course_id)?.bindings else { return Ok(()) };
        let state =
            |it: &AssignmentRecord| (it.deleted, assignment::is_published(it), assignment::group_id(it).to_owned());
        let has_place = |it: &AssignmentRecord| {
            bindings.names.iter().any(|name| name.id == it.assignment_id)
                || bindings.places.iter().any(|places| places.group_id == assignment::group_id(it))
        };
        for change in changes.iter().filter(|change| change.table == Table::Assignments) {
            let before: AssignmentRecord =
                self.before(tx, change)?.map_or(Ok(AssignmentRecord::default()), |row| decode(change.table, &row))?;
            let after: AssignmentRecord =
                change.after.map_or(Ok(AssignmentRecord::default()), |row| decode(change.table, row))?;
            if state(&before) != state(&after) && (has_place(&before) || has_place(&after)) {
                return refuse(because::in_shared_formula(&after.slug));
            }
        }
        Ok(())
    }

    /// Refuses changes to the rows of students who are neither in reach, nor their teammates, nor guests.
    fn check_students(&self, tx: &Tx<'_, '_>, changes: &[Change<'_>]) -> Result<()> {
        let store: &dyn Store = &*tx.store;
        let reaches = |user_id: &UserId| {
            self.staff().map_or(Ok(user_id == tx.actor.user_id()), |it| it.sees_user(store, user_id))
        };
        let rows = || changes.iter().filter(|change| matches!(change.owner, Owner::Work | Owner::Student));
        let assignment_ids: BTreeSet<&str> = rows().filter(|it| it.owner == Owner::Work).map(|it| it.id(0)).collect();
        for user_id in rows().map(|change| change.id(1)).collect::<BTreeSet<_>>() {
            let mut is_allowed = reaches(UserId::new(user_id))?;
            for assignment_id in &assignment_ids {
                if is_allowed {
                    break;
                }
                is_allowed = self.admits_guests(store, AssignmentId::new(assignment_id))?;
                for teammate in teammates(store, AssignmentId::new(assignment_id), UserId::new(user_id))? {
                    is_allowed |= reaches(&teammate)?;
                }
            }
            require(is_allowed)?;
        }
        Ok(())
    }

    fn admits_guests(&self, store: &dyn Store, assignment_id: &AssignmentId) -> StoreResult<bool> {
        let Some(staff) = self.staff().filter(|_| self.rules.reach() == Reach::Guests) else { return Ok(false) };
        Ok(lookup::assignment(store, staff.course.id(), assignment_id)?.as_ref().is_some_and(assignment::is_meeting))
    }
}

fn require(is_in_reach: bool) -> Result<()> {
    if is_in_reach { Ok(()) } else { refuse(because::beyond_reach()) }
}

/// Returns a row without the fields that decide nobody's coursework, such as counters.
fn rules_in(table: Table, row: Option<&[u8]>) -> StoreResult<Vec<u8>> {
    let Some(row) = row else { return Ok(Vec::new()) };
    Ok(match table {
        Table::Assignments => {
            let AssignmentRecord { settings, attachment_file_ids, deleted, .. } = decode(table, row)?;
            AssignmentRecord { settings, attachment_file_ids, deleted, ..AssignmentRecord::default() }.encode_to_vec()
        }
        Table::Quizzes => QuizRecord { asked: Vec::new(), ..decode(table, row)? }.encode_to_vec(),
        Table::Items => {
            let mut item = ItemRecord { practice: false, variants: Vec::new(), ..decode(table, row)? };
            // Approving a practice draft changes no quiz.
            if item.drafted && item.pools() == ItemPools::None {
                item.drafted = false;
                item.archived = false;
            }
            item.encode_to_vec()
        }
        Table::GradingPolicies => decode::<GradingPolicyRecord>(table, row)?.policy.unwrap_or_default().encode_to_vec(),
        _ => row.to_vec(),
    })
}

/// Returns true if only students in the sections of a limited teaching assistant have the assignment.
fn is_within_sections(store: &dyn Store, staff: &CourseAccess, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let is_own = |id: &String| staff.enrollment.as_ref().is_some_and(|it| it.only_section_ids.contains(id));
    let section_ids = audience::section_ids(assignment);
    if section_ids.is_empty() || !section_ids.iter().all(is_own) {
        return Ok(false);
    }
    let mut others = enrollment::of_course(store, assignment.course_id())?;
    others.retain(|member| !staff.sees(member));
    Ok(audience::only_included(store, assignment, others)?.is_empty())
}

/// Returns the members of a student's team for an assignment, and everybody with whom the student has submitted it.
fn teammates(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<BTreeSet<UserIdBuf>> {
    let mut members = team::member_ids(store, assignment_id, user_id)?;
    members.extend(team::co_submitters(store, assignment_id, user_id, 0)?);
    let prefix = (assignment_id, user_id);
    for (_, submission) in
        store.records(tables::Submissions, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?
    {
        members.extend(submission.member_user_ids().map(UserId::to_owned));
    }
    Ok(members)
}

#[cfg(test)]
mod tests;
