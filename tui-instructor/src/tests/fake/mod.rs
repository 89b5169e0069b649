//! A fake cluster for tests, with one course, its people and their work. Each test chooses a `Scenario`, which
//! determines how the cluster responds.

pub mod checks;
pub mod classroom;
pub mod daily;
pub mod data;
pub mod dates;
pub mod formulas;
pub mod quizzes;
pub mod rubrics;
pub mod shared;
pub mod teams;

pub use data::{PAGE_SIZE, grade_from_request, me, person};
use data::{assignments, course, people, policy};
use lectern_client::WatchItem;
use lectern_documents::extract::Notebook;
use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::form::{Candidate, Candidates, Kind};
pub use rubrics::{Rubrics, check, rubric};

use crate::app::effects::{Effect, Message};
use crate::grading::marking::effects;
use crate::grading::marking::grade_drafts::Drafts;

/// Tue 24 Nov 2026, 12:00 UTC.
pub const NOW: i64 = 1_795_521_600_000;
pub const HOUR: i64 = 3_600_000;
pub const DAY: i64 = 24 * HOUR;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scenario {
    /// Never responds, so requests stay pending.
    Silent,
    /// Responds like a new cluster with no data.
    Empty,
    /// Responds with sample data from a running course.
    Busy,
    /// Fails every request as if no node were reachable.
    Down,
}

/// A fake cluster that returns canned responses and records the grades it receives.
pub struct Fake {
    pub scenario: Scenario,
    pub students: usize,
    /// The grade requests received, in order, each with its idempotency key.
    pub grades: Vec<(String, v1::SetGradeRequest)>,
    /// The assignment's rubric and the rubric scores given so far.
    pub rubric: Rubrics,
    /// The team that every submission belongs to, or `None` if students work alone.
    pub team: Option<v1::Team>,
    /// Whether every submission is late.
    pub late: bool,
    /// The number of attempts made by each student who submitted. The last attempt is the one that counts.
    pub attempts: u32,
    /// The unsaved grading input stored on the user's machine.
    pub drafts: Drafts,
    /// The automatic test result attached to every submission.
    pub check: Option<v1::Check>,
    /// If set, a notebook that replaces the Python file in every submission.
    pub notebook: Option<Notebook>,
    /// The tests that the builder saved last.
    pub written_tests: Option<crate::assignments::blueprint::WriteTests>,
}

/// An operation that waits for the fake cluster's answer.
pub type Call<'a> = lectern_test_kit::screens::FakeCall<'a, crate::app::Instructor>;

/// Each feature's tests answer that feature's operations.
const FEATURES: &[fn(&mut Call<'_>, &mut Fake)] = &[
    shared_queries,
    shared::answer,
    crate::admin::accounts::tests::answer,
    crate::admin::audit::tests::answer,
    crate::admin::codes::tests::answer,
    crate::admin::links::tests::answer,
    crate::admin::terms::tests::answer,
    crate::assignments::assignment::tests::answer,
    crate::assignments::attendance::tests::answer,
    crate::assignments::builder::tests::answer,
    crate::autograding::tests::answer,
    crate::courses::course::tests::answer,
    crate::courses::materials::tests::answer,
    crate::deadlines::late_rules::tests::answer,
    crate::deadlines::late_work::tests::answer,
    crate::deadlines::outages::tests::answer,
    crate::grading::bulk::tests::answer,
    crate::grading::comments::tests::answer,
    crate::grading::graders::tests::answer,
    crate::grading::grades::tests::answer,
    crate::grading::marking::tests::answer,
    crate::grading::regrades::tests::answer,
    crate::grading::rubrics::tests::answer,
    crate::grading::similar::tests::answer,
    crate::grading::submissions::tests::answer,
    crate::home::tests::answer,
    crate::moodle::tests::answer,
    crate::people::join_codes::tests::answer,
    crate::people::roster::tests::answer,
    crate::people::student::tests::answer,
    crate::people::teams::tests::answer,
    crate::quizzes::bank::tests::answer,
    crate::requests::tests::answer,
    crate::results::failing::tests::answer,
    crate::messages::help_queue::tests::answer,
    crate::messages::reminders::tests::answer,
    crate::messages::tutor::tests::answer,
    crate::quizzes::mastery::tests::answer,
    crate::quizzes::proctoring::tests::answer,
    crate::quizzes::quiz::tests::answer,
    crate::results::final_grades::tests::answer,
    crate::results::formulas::tests::answer,
    crate::results::gradebook::tests::answer,
    crate::results::groups::tests::answer,
];

fn shared_queries(call: &mut Call<'_>, fake: &mut Fake) {
    call.change(|file: &crate::ui::private_files::SaveFile| file.path.clone());
    call.query(|_: &crate::people::roster::Roster| fake.if_busy(|| people(fake.students)));
    call.query(|_: &crate::results::policy::Policy| fake.if_busy(policy));
    call.query(|_: &crate::courses::course::Course| course());
    call.query(|_: &crate::assignments::assignment::Assignment| assignments().remove(0));
    call.query(|_: &crate::assignments::assignment::Assignments| fake.if_busy(assignments));
    call.query(|_: &crate::grading::rubrics::Rubric| fake.if_busy(|| fake.rubric.rubric.clone()));
    call.query(|_: &crate::deadlines::extensions::Extensions| fake.if_busy(dates::overrides));
    call.query(|query: &crate::app::places::Directory| daily::directory(&query.course, fake.students));
    call.query(|list: &Candidates| fake.if_busy(|| candidates(list.kind, fake.students)));
}

fn candidates(kind: Kind, students: usize) -> Vec<Candidate> {
    let named = |names: &[&str]| names.iter().map(|name| Candidate::new(name, name, "")).collect();
    let groups: Vec<Candidate> = policy().groups.iter().map(Candidate::group).collect();
    let work: Vec<Candidate> = assignments().iter().map(Candidate::assignment).collect();
    match kind {
        Kind::Students | Kind::Staff | Kind::KnownPeople | Kind::Accounts => kind.people(&people(students)),
        Kind::Sections => named(&["Section A", "Section B"]),
        Kind::TeamSets => named(&["labs"]),
        Kind::Groups => groups,
        Kind::Assignments => work,
        Kind::GroupsAndAssignments => [groups, work].concat(),
        Kind::OtherAssignments => named(&["cs101-f25/hw1"]),
    }
}

impl lectern_test_kit::screens::FakeServer<crate::app::Instructor> for Fake {
    fn operation(&mut self, call: &mut Call<'_>) {
        match self.scenario {
            Scenario::Silent => {}
            Scenario::Down => call.fail(unreachable_failure()),
            Scenario::Empty | Scenario::Busy => FEATURES.iter().for_each(|answer| answer(call, self)),
        }
    }

    fn effect(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        self.answer(effect)
    }
}

impl Fake {
    /// Returns sample data in a running course, and an empty value in a new cluster.
    pub fn if_busy<T: Default>(&self, sample: impl FnOnce() -> T) -> T {
        if self.scenario == Scenario::Busy { sample() } else { T::default() }
    }

    /// Creates a fake cluster with twenty students.
    pub fn new(scenario: Scenario) -> Self {
        Self {
            scenario,
            students: 20,
            grades: Vec::new(),
            rubric: Rubrics::default(),
            team: None,
            late: false,
            attempts: 1,
            drafts: Drafts::new(),
            check: None,
            notebook: None,
            written_tests: None,
        }
    }

    /// Creates a fake cluster with sample data and a rubric.
    pub fn with_rubric() -> Self {
        Self { rubric: Rubrics { rubric: rubric(), ..Rubrics::default() }, ..Self::new(Scenario::Busy) }
    }

    /// Runs an effect and returns the resulting messages, or `None` if the effect stays pending.
    pub fn answer(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        match effect {
            Effect::Follow | Effect::Poll => return None,
            // Drafts are stored locally, so they work even when the cluster doesn't respond.
            Effect::LoadDrafts { hw, .. } => {
                return Some(vec![Message::Marking(effects::Message::DraftsLoaded(hw.clone(), self.drafts.clone()))]);
            }
            Effect::SaveDrafts { hw, drafts, .. } => {
                self.drafts.clone_from(drafts);
                return Some(vec![Message::Marking(effects::Message::DraftsSaved(hw.clone(), true))]);
            }
            _ => {}
        }
        match self.scenario {
            Scenario::Silent => None,
            Scenario::Down => Some(vec![failure_message(effect, unreachable_failure())]),
            Scenario::Empty | Scenario::Busy => Some(self.success_messages(effect)),
        }
    }

    fn success_messages(&mut self, effect: &Effect) -> Vec<Message> {
        let message = match effect.clone() {
            Effect::Grade { key, work_ref, request } => {
                let result = Ok(grade_from_request(&request));
                self.grades.push((key.clone(), request));
                effects::Message::GradeSaved { work_ref, key, result }.into()
            }
            Effect::Marks { key, work_ref, request } => {
                let result = self.rubric.set_marks(&request).map(Box::new);
                effects::Message::MarksSaved { work_ref, key, result }.into()
            }
            Effect::LineComment { key, line_ref, request } => {
                let result = Ok(self.rubric.comment_on_line(&request));
                effects::Message::LineCommentSaved { line_ref, key, result }.into()
            }
            Effect::Hold(place) => effects::Message::Holds(place.hw, Ok(self.rubric.holds.clone())).into(),
            Effect::Pause | Effect::Cooldown | Effect::Poll => Message::Paused,
            Effect::Follow | Effect::LoadDrafts { .. } | Effect::SaveDrafts { .. } => return Vec::new(),
            Effect::Shared(effect) => Message::Shared(shared::outcome(&effect, Ok(()))),
        };
        vec![message]
    }

    /// Returns the list of submissions, with the grades given so far.
    pub fn submissions(&self) -> Vec<v1::SubmissionSummary> {
        (0..self.students).map(|at| self.summary(at)).collect()
    }

    fn summary(&self, at: usize) -> v1::SubmissionSummary {
        let person = person(at);
        let given = self.grades.iter().rev().find(|(_, request)| request.user == person.username);
        let grade = match (given, at) {
            (Some((_, request)), _) => Some(grade_from_request(request)),
            (None, 3) => Some(v1::Grade {
                score: 8 * POINT,
                raw_score: Some(8 * POINT),
                feedback: "Well argued.".into(),
                grader: Some(v1::PersonRef { name: "Bob Ross".into(), ..Default::default() }),
                attempt: 1,
                grade_matches_current_submission: true,
                revision: 1,
                points_possible: 10 * POINT,
                ..Default::default()
            }),
            _ => None,
        };
        let missing = at == 5;
        v1::SubmissionSummary {
            submitter: Some(person),
            state: match (missing, &grade) {
                (true, _) => v1::WorkflowState::Unsubmitted,
                (false, Some(_)) => v1::WorkflowState::Graded,
                (false, None) => v1::WorkflowState::Submitted,
            }
            .into(),
            attempts: u32::from(!missing),
            submitted_at_ms: (!missing).then_some(NOW - DAY + i64::try_from(at).unwrap_or(0) * HOUR / 2),
            late: at == 4,
            missing,
            grade,
            ..Default::default()
        }
    }
}

/// Returns the message that reports an effect's failure.
fn failure_message(effect: &Effect, failure: Failure) -> Message {
    match effect {
        Effect::Follow | Effect::LoadDrafts { .. } | Effect::SaveDrafts { .. } => {
            unreachable!("{effect:?} never fails")
        }
        Effect::Grade { key, work_ref, .. } | Effect::Marks { key, work_ref, .. } => {
            Message::Marking(effects::Message::Retrying { work_ref: work_ref.clone(), key: key.clone(), failure })
        }
        Effect::LineComment { key, line_ref, .. } => {
            effects::Message::LineCommentSaved { line_ref: line_ref.clone(), key: key.clone(), result: Err(failure) }
                .into()
        }
        Effect::Hold(place) => Message::Marking(effects::Message::Holds(place.hw.clone(), Err(failure))),
        Effect::Pause | Effect::Cooldown | Effect::Poll => Message::Paused,
        Effect::Shared(effect) => Message::Shared(shared::outcome(effect, Err(failure))),
    }
}

/// Returns the failure that a call gets when no node is reachable.
pub fn unreachable_failure() -> Failure {
    Failure {
        message: "the cluster cannot be reached: 127.0.0.1:7600: connection refused".into(),
        advice: "check the address and that the cluster runs".into(),
        reason: "UNREACHABLE".into(),
        transient: true,
        test_obstacle: None,
    }
}

/// Returns a server event of the given kind for the sample course.
pub fn event(kind: v1::EventKind) -> WatchItem {
    WatchItem::Event(v1::WatchEvent { index: 1, kind: kind.into(), course_id: "c1".into(), ..Default::default() })
}
