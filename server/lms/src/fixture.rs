//! A test fixture for grading and discussions: a course with its users, and helpers that write work directly to the
//! tables.

use lectern_proto::POINT;
use lectern_proto::internal::v1::{
    AssignmentRecord, CourseRecord, OverrideRecord, SubmissionRecord, Submitter, submitter,
};
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;
use lectern_proto::v1::{
    self, AccountRights, AssignmentSettings, CourseState, EnrollmentType, GradingPolicy, OverrideSettings,
    SubmissionType,
};
use prost::Message;

use crate::records::gradebook_rows::Row;
use crate::records::policy;
use crate::store::overlay::Change;
use crate::store::prelude::*;
use crate::store::tables::Table;
use crate::store::{Order, StoreExt, encode, lookup, tables};
use crate::testing::World;

pub(crate) use crate::fixture_send::{cs101, on};

pub(crate) const HOUR_MS: i64 = 3_600_000;

/// The result of a request. The error is the name of the refusal's reason.
pub(crate) type RunResult<T> = Result<T, String>;

/// A test class. Course `cs101` has instructor ines, TA tom, and students ada and bob. Course `hist1` has student eve.
/// The administrator is root.
pub(crate) struct Class {
    pub world: World,
    pub course_id: String,
    pub other_course_id: String,
    pub ada: String,
    pub bob: String,
    /// The number of assignments created so far.
    assignment_count: u32,
}

impl Class {
    pub(crate) fn new() -> Self {
        let mut world = World::new();
        let course_id = world.course("cs101");
        let other_course_id = world.course("hist1");
        world.person("root", AccountRights { admin: true, ..AccountRights::default() });
        let mut member = |username: &str, course_id: &str, kind| {
            let user_id = world.person(username, AccountRights::default());
            world.enroll(course_id, &user_id, kind);
            user_id
        };
        member("ines", &course_id, EnrollmentType::Instructor);
        member("tom", &course_id, EnrollmentType::Ta);
        let ada = member("ada", &course_id, EnrollmentType::Student);
        let bob = member("bob", &course_id, EnrollmentType::Student);
        member("eve", &other_course_id, EnrollmentType::Student);
        Self { world, course_id, other_course_id, ada, bob, assignment_count: 0 }
    }

    /// Adds an account, enrols it in `cs101` as a student, and returns its id.
    pub(crate) fn add_student(&mut self, username: &str) -> String {
        let user_id = self.world.person(username, AccountRights::default());
        self.world.enroll(&self.course_id, &user_id, EnrollmentType::Student);
        user_id
    }

    pub(crate) fn put<M: Message>(&mut self, table: Table, key: Vec<u8>, record: &M) {
        self.world.store.commit(vec![Change { table, key, value: Some(encode(record)) }]);
    }

    pub(crate) fn put_raw(&mut self, table: Table, key: Vec<u8>, value: Vec<u8>) {
        self.world.store.commit(vec![Change { table, key, value: Some(value) }]);
    }

    pub(crate) fn course_id(&self) -> &CourseId {
        CourseId::new(&self.course_id)
    }

    pub(crate) fn set_course_state(&mut self, state: CourseState) {
        let key = CourseId::new(&self.course_id);
        let mut course: CourseRecord = self.world.store.get(tables::Courses, key).unwrap().unwrap();
        course.set_state(state);
        self.put(Table::Courses, tables::Courses.key(key), &course);
    }

    /// Creates a published assignment worth `points` and returns its id. The assignment is due in an hour and its
    /// grades are posted manually, unless `change` modifies these settings.
    pub(crate) fn assignment(
        &mut self,
        slug: &str,
        points: i64,
        change: impl FnOnce(&mut AssignmentSettings),
    ) -> String {
        let assignment_id = self.world.id();
        self.assignment_count += 1;
        let mut settings = AssignmentSettings {
            title: format!("Title of {slug}"),
            points_possible: points * POINT,
            due_at_ms: Some(self.world.now_ms + HOUR_MS),
            submission_types: vec![SubmissionType::Text.into()],
            post_manually: true,
            published: true,
            ..AssignmentSettings::default()
        };
        change(&mut settings);
        let record = AssignmentRecord {
            assignment_id: assignment_id.clone(),
            course_id: self.course_id.clone(),
            slug: slug.into(),
            settings: Some(settings),
            created_at_ms: self.world.now_ms,
            revision: 1,
            number: self.assignment_count,
            ..AssignmentRecord::default()
        };
        self.put(
            Table::Assignments,
            tables::Assignments.key((CourseId::new(&self.course_id), AssignmentId::new(&assignment_id))),
            &record,
        );
        let key = (CourseId::new(&self.course_id), slug);
        self.put_raw(Table::AssignmentsBySlug, tables::AssignmentsBySlug.key(key), assignment_id.clone().into_bytes());
        assignment_id
    }

    /// Puts ada and bob in team `Alpha` of the team set `labs`.
    pub(crate) fn team_up(&mut self) {
        self.send("ines", v1::CreateTeamSetRequest { name: "labs".into(), ..cs101() }).unwrap();
        self.by("ines").set_team("labs", "Alpha", &["ada", "bob"]).unwrap();
    }

    /// Creates a team assignment whose grades are posted automatically. Ada then submits work for herself and bob.
    pub(crate) fn submit_as_team(&mut self, slug: &str) {
        let sets = self
            .world
            .store
            .prefix(tables::TeamSets, CourseId::new(&self.course_id), None, Order::Ascending, 1)
            .unwrap();
        let set_id = String::from_utf8(sets[0].0[self.course_id.len()..].to_vec()).unwrap();
        let assignment_id = self.assignment(slug, 10, |settings| {
            (settings.team_set, settings.post_manually) = (set_id.clone(), false);
        });
        self.put_raw(
            Table::TeamAssignments,
            tables::TeamAssignments.key(AssignmentId::new(&assignment_id)),
            set_id.into_bytes(),
        );
        self.submit("ada", slug, "our words", "").unwrap();
    }

    /// Changes an assignment's settings directly in the table, without the side effects of a real update.
    pub(crate) fn change_settings(&mut self, slug_or_id: &str, change: impl FnOnce(&mut AssignmentSettings)) {
        let mut record =
            lookup::assignment(&self.world.store, CourseId::new(&self.course_id), slug_or_id).unwrap().unwrap();
        change(record.settings.as_mut().unwrap());
        self.put(Table::Assignments, tables::Assignments.key((CourseId::new(&self.course_id), record.id())), &record);
    }

    /// Sets an assignment's due date directly in the table, without side effects.
    pub(crate) fn set_due_date(&mut self, slug_or_id: &str, due_at_ms: i64) {
        self.change_settings(slug_or_id, |settings| settings.due_at_ms = Some(due_at_ms));
    }

    /// Changes an assignment's due date as the instructor, and runs the resulting jobs.
    pub(crate) fn postpone(&mut self, slug: &str, due_at_ms: i64) {
        self.by("ines").update_assignment(slug, |settings| settings.due_at_ms = Some(due_at_ms)).unwrap();
        self.advance(0);
    }

    /// As the instructor, gives a student different dates for an assignment, or excuses them from it.
    pub(crate) fn set_override(&mut self, slug: &str, user: &str, settings: OverrideSettings) {
        let store = &self.world.store;
        let assignment = lookup::assignment(store, CourseId::new(&self.course_id), slug).unwrap().unwrap();
        let student = lookup::user(store, user).unwrap().unwrap().user.unwrap();
        let key = (assignment.id(), &*student.user_id);
        let before: Option<OverrideRecord> = store.get(tables::Overrides, key).unwrap();
        let request = v1::SetOverrideRequest {
            user: user.into(),
            settings: Some(settings),
            base_revision: before.map_or(0, |before| before.revision),
            ..on(slug)
        };
        self.send("ines", request).unwrap();
    }

    /// As the instructor, creates a section and gives it its own dates for an assignment.
    pub(crate) fn add_section(&mut self, name: &str, slug: &str, settings: OverrideSettings) {
        self.send("ines", v1::CreateSectionRequest { name: name.into(), ..cs101() }).unwrap();
        let dates = v1::SetOverrideRequest { section: name.into(), settings: Some(settings), ..on(slug) };
        self.send("ines", dates).unwrap();
    }

    /// As the instructor, moves a user to another section.
    pub(crate) fn move_to(&mut self, user: &str, section: &str) {
        let request = v1::UpdateEnrollmentRequest { user: user.into(), section: Some(section.into()), ..cs101() };
        self.send("ines", request).unwrap();
    }

    /// Limits a TA to some sections.
    pub(crate) fn limit_to(&mut self, user: &str, sections: &[&str]) {
        let sections = sections.iter().map(|&name| name.to_owned()).collect();
        let request = v1::UpdateEnrollmentRequest {
            user: user.into(),
            only_sections: Some(v1::SectionLimit { sections }),
            ..cs101()
        };
        self.send("ines", request).unwrap();
    }

    /// As the instructor, makes a bulk change to an assignment's grades.
    pub(crate) fn change_grades(&mut self, slug: &str, change: What) -> v1::ChangeGradesResponse {
        self.send("ines", v1::ChangeGradesRequest { what: Some(change), ..on(slug) }).unwrap()
    }

    /// Adds `points` to every student's grade. Returns the id of the bulk change.
    pub(crate) fn curve(&mut self, slug: &str, points: i64) -> String {
        let how = Some(How::Add(points * POINT));
        self.change_grades(slug, What::Rule(v1::GradeRule { how, ..v1::GradeRule::default() })).change_id
    }

    /// As the instructor, replaces the course's grading policy.
    pub(crate) fn set_policy(&mut self, policy: GradingPolicy) -> RunResult<v1::UpdateGradingPolicyResponse> {
        let request = v1::UpdateGradingPolicyRequest {
            course: "cs101".into(),
            policy: Some(policy),
            revision: policy::read(&self.world.store, CourseId::new(&self.course_id)).unwrap().revision,
            ..v1::UpdateGradingPolicyRequest::default()
        };
        self.send("ines", request)
    }

    /// Writes an ungraded attempt for a student directly to the tables. A late attempt is 90 seconds late.
    pub(crate) fn submission(&mut self, assignment_id: &str, user_id: &str, attempt: u32, late: bool) {
        let assignment: AssignmentRecord = self
            .world
            .store
            .get(tables::Assignments, (CourseId::new(&self.course_id), AssignmentId::new(assignment_id)))
            .unwrap()
            .unwrap();
        let due_at_ms = assignment.settings.as_ref().and_then(|settings| settings.due_at_ms).filter(|_| late);
        let record = SubmissionRecord {
            submission_id: self.world.id(),
            course_id: self.course_id.clone(),
            assignment_id: assignment_id.into(),
            submitter: Some(Submitter { kind: Some(submitter::Kind::UserId(user_id.into())) }),
            attempt,
            submitted_at_ms: due_at_ms.map_or(self.world.now_ms, |due_at_ms| due_at_ms + 90_000),
            due_at_ms,
            stamped_at_ms: self.world.now_ms,
            late,
            text: "my work".into(),
            ..SubmissionRecord::default()
        };
        self.put(
            Table::Submissions,
            tables::Submissions.key((AssignmentId::new(assignment_id), UserId::new(user_id), attempt)),
            &record,
        );
        self.put_raw(
            Table::NeedsGrading,
            tables::NeedsGrading.key((AssignmentId::new(assignment_id), UserId::new(user_id))),
            Vec::new(),
        );
        let row = Row::read(&self.world.store, CourseId::new(&self.course_id), UserId::new(user_id)).unwrap();
        let row = row.with_updated_cell(assignment.number, |cell| {
            (cell.attempts, cell.late, cell.needs_grading) = (attempt, late, true);
        });
        self.put(
            Table::GradebookRows,
            tables::GradebookRows.key((CourseId::new(&self.course_id), UserId::new(user_id))),
            &row,
        );
    }
}
