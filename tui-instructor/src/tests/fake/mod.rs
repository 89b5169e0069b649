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

use crate::admin::links::tests::{links};
use crate::app::effects::{Change, Effect, ImportFiles, Made, Message, Read};
use crate::grading::marking::{effects};
use crate::grading::marking::grade_drafts::{Drafts};
use crate::results::final_grades::{Posted};
use data::{accounts, assignments, audit, course, grade_changes, gradebook, home, join_codes, late_work_requests, library, openings, people, policy, regrades, roster_preview, statistics, terms};
use lectern_client::{WatchItem};
use lectern_extract::{Notebook};
use lectern_proto::{POINT, v1};
use lectern_tui_kit::remote::{Failure};
use teams::{team_sets, teams};

pub use data::{PAGE_SIZE, grade_from_request, me, person};
pub use rubrics::{Rubrics, check, rubric};

/// Tue 24 Nov 2026, 12:00 UTC.
pub const NOW: i64 = 1_795_521_600_000;
pub const HOUR: i64 = 3_600_000;
const DAY: i64 = 24 * HOUR;

/// How the fake cluster responds to requests.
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

/// A fake cluster that returns canned responses and records the changes it receives.
pub struct Fake {
    /// How the cluster responds to requests.
    pub scenario: Scenario,
    /// The number of students in the course.
    pub students: usize,
    /// The grade requests received, in order, each with its idempotency key.
    pub grades: Vec<(String, v1::SetGradeRequest)>,
    /// The changes received, in order. Requests to set a single grade are not included.
    pub changes: Vec<Change>,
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
pub type Call<'a> = lectern_tui_kit::testkit::FakeCall<'a, crate::app::Instructor>;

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
    crate::deadlines::extensions::tests::answer,
    crate::deadlines::late_rules::tests::answer,
    crate::deadlines::late_work::tests::answer,
    crate::deadlines::outages::tests::answer,
    crate::grading::bulk::tests::answer,
    crate::grading::comments::tests::answer,
    crate::grading::graders::tests::answer,
    crate::grading::grades::tests::answer,
    crate::grading::marking::tests::answer,
    crate::grading::offline::tests::answer,
    crate::grading::regrades::tests::answer,
    crate::grading::rubrics::tests::answer,
    crate::grading::similar::tests::answer,
    crate::grading::submissions::tests::answer,
    crate::home::tests::answer,
    crate::people::join_codes::tests::answer,
    crate::people::roster::tests::answer,
    crate::people::student::tests::answer,
    crate::people::teams::tests::answer,
    crate::quizzes::bank::tests::answer,
    crate::quizzes::mastery::tests::answer,
    crate::quizzes::proctoring::tests::answer,
    crate::quizzes::quiz::tests::answer,
    crate::results::final_grades::tests::answer,
    crate::results::formulas::tests::answer,
    crate::results::gradebook::tests::answer,
    crate::results::groups::tests::answer,
    crate::results::policy::tests::answer,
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
}

impl lectern_tui_kit::testkit::FakeServer<crate::app::Instructor> for Fake {
    fn operation(&mut self, call: &mut Call<'_>) {
        assert!(!crate::rule_change::is_unreviewed(call.operation), "{:?} needs `Reviewed`", call.operation);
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
        let (grades, changes) = (Vec::new(), Vec::new());
        Self {
            scenario,
            students: 20,
            grades,
            changes,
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
            Scenario::Down => Some(vec![failure_message(effect, &unreachable_failure())]),
            Scenario::Empty | Scenario::Busy => Some(self.success_messages(effect)),
        }
    }

    fn success_messages(&mut self, effect: &Effect) -> Vec<Message> {
        let busy = self.scenario == Scenario::Busy;
        match effect {
            Effect::Read(read) => self.read(read, busy),
            Effect::Grade { key, work_ref, request } => {
                self.grades.push((key.clone(), request.clone()));
                vec![Message::Marking(effects::Message::GradeSaved {
                    work_ref: work_ref.clone(),
                    key: key.clone(),
                    result: Ok(grade_from_request(request)),
                })]
            }
            Effect::Marks { key, work_ref, request } => {
                let result = self.rubric.set_marks(request).map(Box::new);
                vec![Message::Marking(effects::Message::MarksSaved {
                    work_ref: work_ref.clone(),
                    key: key.clone(),
                    result,
                })]
            }
            Effect::LineComment { key, line_ref, request } => {
                let result = Ok(self.rubric.comment_on_line(request));
                vec![Message::Marking(effects::Message::LineCommentSaved {
                    line_ref: line_ref.clone(),
                    key: key.clone(),
                    result,
                })]
            }
            Effect::Hold(place) => {
                vec![Message::Marking(effects::Message::Holds(place.hw.clone(), Ok(self.rubric.holds.clone())))]
            }
            Effect::Change { change, .. } => {
                self.changes.push(change.clone());
                vec![Message::Changed(Ok(Box::new(change_result(change))))]
            }
            Effect::WriteFile { path, .. } => vec![Message::Written(Ok(path.clone()))],
            Effect::Pause | Effect::Cooldown | Effect::Poll => vec![Message::Paused],
            Effect::Follow | Effect::LoadDrafts { .. } | Effect::SaveDrafts { .. } => Vec::new(),
            Effect::Shared(effect) => vec![Message::Shared(shared::message(effect))],
        }
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of read")]
    fn read(&self, read: &Read, busy: bool) -> Vec<Message> {
        let message = match read {
            Read::Me => Message::Me(Ok(v1::WhoAmIResponse { user: Some(me()), now_ms: NOW, ..Default::default() })),
            Read::Home => Message::Home(Ok(home(busy))),
            Read::AllCourses => Message::AllCourses(Ok(if busy { vec![course()] } else { Vec::new() })),
            Read::Course(_) => Message::Course(Ok(course())),
            Read::Waiting(_) => {
                let mut found = if busy { assignments() } else { Vec::new() };
                found.retain(|it| it.counts.is_some_and(|counts| counts.needs_grading > 0));
                Message::Waiting(Ok(found))
            }
            Read::Assignments(_) => Message::Assignments(Ok(if busy { assignments() } else { Vec::new() })),
            Read::Assignment(_) => Message::Assignment(Ok(assignments().remove(0))),
            Read::People(_) => Message::People(Ok(if busy { people(self.students) } else { Vec::new() })),
            Read::Submissions(hw) => {
                let rows = if busy { self.submissions() } else { Vec::new() };
                Message::Submissions(hw.clone(), Ok(rows))
            }
            Read::Rubric(hw) => {
                Message::Rubric(hw.clone(), Ok(if busy { self.rubric.rubric.clone() } else { v1::Rubric::default() }))
            }
            Read::Checker(_) => Message::Checker(Ok(Box::new(if busy {
                rubrics::checker()
            } else {
                v1::GetCheckerResponse::default()
            }))),
            Read::Check(..) => Message::Check(Ok(busy.then(|| Box::new(rubrics::check())))),
            Read::Graders(_) => {
                Message::Graders(Ok(if busy { rubrics::progress() } else { v1::GetGradingProgressResponse::default() }))
            }
            Read::Comments(_) => Message::Comments(Ok(if busy { rubrics::comments() } else { Vec::new() })),
            Read::Gradebook(_, page_token) => Message::Gradebook(Ok(if busy {
                gradebook(self.students, page_token)
            } else {
                v1::GetGradebookResponse::default()
            })),
            Read::ScoresCsv(hw) => Message::ScoresCsv(Ok((hw.assignment.clone(), b"student,score\n".to_vec()))),
            Read::GradebookCsv(_) => Message::GradebookCsv(Ok(b"Student,ID\n".to_vec())),
            Read::Policy(course) => Message::Policy(
                course.clone(),
                Ok(if busy { policy() } else { v1::GetGradingPolicyResponse::default() }),
            ),
            Read::CourseGrade(request) => Message::CourseGrade(Ok(formulas::course_grade(request.posted_only))),
            Read::Admissions(_) => Message::Admissions(Ok(if busy { formulas::admissions() } else { Vec::new() })),
            Read::Statistics(hw) => {
                Message::Statistics(Ok(if busy { statistics(hw) } else { v1::GetStatisticsResponse::default() }))
            }
            Read::Overrides(_) => Message::Overrides(Ok(if busy { dates::overrides() } else { Vec::new() })),
            Read::Requests(_) => Message::Requests(Ok(if busy { late_work_requests() } else { Vec::new() })),
            Read::Library(_) => Message::Library(Ok(self.if_busy(library))),
            Read::Audit(_) => Message::Audit(Ok(if busy { audit() } else { Vec::new() })),
            Read::Accesses(_) => Message::Accesses(Ok(if busy { data::accesses() } else { Vec::new() })),
            Read::Items(..) => Message::Items(Ok(if busy { quizzes::items() } else { Vec::new() })),
            Read::Topics(_) => Message::Topics(Ok(if busy { quizzes::topics() } else { Vec::new() })),
            Read::Openings(..) => Message::Openings(Ok(if busy { openings() } else { Vec::new() })),
            Read::QuizAttempt(place, attempt) => {
                Message::QuizAttempt(Ok(Box::new(quizzes::attempt(&place.user, *attempt))))
            }
            Read::Outages => Message::Outages(Ok(if busy { dates::outages() } else { Vec::new() })),
            Read::OutagePlan(_) => Message::OutagePlan(Ok(Box::new(if busy {
                dates::outage_plan()
            } else {
                v1::PlanOutageExtensionResponse::default()
            }))),
            Read::Accounts => Message::Accounts(Ok(if busy { accounts() } else { Vec::new() })),
            Read::Links => Message::Links(Ok(if busy { links() } else { Vec::new() })),
            Read::JoinCodes(_) => Message::JoinCodes(Ok(if busy { join_codes() } else { Vec::new() })),
            Read::Terms => Message::Terms(Ok(if busy { terms() } else { Vec::new() })),
            Read::TeamSets(_) => Message::TeamSets(Ok(if busy { team_sets() } else { Vec::new() })),
            Read::Teams(..) => Message::Teams(Ok(if busy { teams() } else { Vec::new() })),
            Read::Preview(ImportFiles::Teams { course, team_set, .. }) => {
                Message::Preview(Ok(teams::preview(course, team_set)))
            }
            Read::Preview(_) => Message::Preview(Ok(roster_preview())),
            Read::Allowances(_) => Message::Allowances(Ok((Vec::new(), vec![data::allowances()]))),
            Read::TimeRequests(_) => Message::TimeRequests(Ok(vec![data::time_request()])),
            Read::Regrades(_) => Message::Regrades(Ok(if busy { regrades() } else { Vec::new() })),
            Read::GradeChanges(_) => Message::GradeChanges(Ok(if busy { grade_changes() } else { Vec::new() })),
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

#[allow(clippy::too_many_lines, reason = "one arm for each change")]
fn change_result(change: &Change) -> Made {
    match change {
        Change::Several(_) => Made::Several(None),
        Change::Excuse { .. } | Change::FetchWork(..) => Made::Summary("Done.".into()),
        Change::SetScore(typed) => Made::SetGrade(v1::SetGradeResponse {
            grade: Some(v1::Grade { score: typed.score, revision: typed.base_revision + 1, ..Default::default() }),
            ..Default::default()
        }),
        Change::CreateCourse(_) => Made::CreateCourse(v1::CreateCourseResponse { course: Some(course()) }),
        Change::UpdateCourse(request) => {
            let state = request.state.unwrap_or(course().state);
            Made::UpdateCourse(v1::UpdateCourseResponse {
                course: Some(v1::Course { state, ..course() }),
                moved_dates: 0,
            })
        }
        Change::Enroll(_) => Made::Enroll(v1::EnrollResponse { enrollment: people(1).pop() }),
        Change::UpdateEnrollment(_) => {
            Made::UpdateEnrollment(v1::UpdateEnrollmentResponse { enrollment: people(1).pop() })
        }
        Change::ImportRoster(_) | Change::ImportRosters(_) => {
            Made::ImportRoster(v1::ImportRosterResponse { invited: 1, enrolled: 1, unchanged: 1, rows: Vec::new() })
        }
        Change::IssueCodes(request) => {
            let count = if request.users.is_empty() { 5 } else { 1 };
            let code = |at: usize| v1::IssuedCode {
                person: Some(person(at * 4 + 3)),
                code: format!("ABCD-EFGH-{at:04}-WXYZ"),
                expires_at_ms: NOW + 14 * DAY,
                ..Default::default()
            };
            Made::IssueCodes(v1::IssueCodesResponse { codes: (0..count).map(code).collect(), ..Default::default() })
        }
        Change::CreateJoinCode(_) => Made::CreateJoinCode(v1::CreateJoinCodeResponse {
            join_code: join_codes().pop(),
            code: "7KQM-X2PA-94TV".into(),
        }),
        Change::RevokeJoinCode(_) => Made::RevokeJoinCode(v1::RevokeJoinCodeResponse { join_code: join_codes().pop() }),
        Change::CreateTeamSet(_) => Made::CreateTeamSet(v1::CreateTeamSetResponse { team_set: team_sets().pop() }),
        Change::UpdateTeamSet(_) => Made::UpdateTeamSet(v1::UpdateTeamSetResponse { team_set: team_sets().pop() }),
        Change::DeleteTeamSet(_) => Made::DeleteTeamSet(v1::DeleteTeamSetResponse {}),
        Change::SetTeam(_) => Made::SetTeam(v1::SetTeamResponse { team: teams().pop() }),
        Change::DeleteTeam(_) => Made::DeleteTeam(v1::DeleteTeamResponse {}),
        Change::ImportTeams(_) => {
            Made::ImportTeams(v1::ImportTeamsResponse { teams: 1, moved: 1, unchanged: 1, rows: Vec::new() })
        }
        Change::DrawTeams(_) => Made::DrawTeams(v1::DrawTeamsResponse { teams: 5, students: 20 }),
        Change::CreateTerm(_) => Made::CreateTerm(v1::CreateTermResponse { term: terms().pop() }),
        Change::UpdateTerm(_) => Made::UpdateTerm(v1::UpdateTermResponse { term: terms().pop() }),
        Change::DeleteTerm(_) => Made::DeleteTerm(v1::DeleteTermResponse {}),
        Change::CreateModule(_) => Made::CreateModule(v1::CreateModuleResponse::default()),
        Change::UpdateModule(_) => Made::UpdateModule(v1::UpdateModuleResponse::default()),
        Change::DeleteModule(_) => Made::DeleteModule(v1::DeleteModuleResponse {}),
        Change::UpdateMaterial(_) | Change::ReplaceMaterial { .. } => {
            Made::UpdateMaterial(v1::UpdateMaterialResponse::default())
        }
        Change::AddMaterial { .. } => Made::CreateMaterial(v1::CreateMaterialResponse::default()),
        Change::DeleteMaterial(_) => Made::DeleteMaterial(v1::DeleteMaterialResponse::default()),
        Change::CreateAssignment(_) | Change::AddAssignment { .. } => {
            Made::CreateAssignment(v1::CreateAssignmentResponse { assignment: assignments().pop() })
        }
        Change::UpdateAssignment(_) | Change::ReplaceAttachments { .. } => {
            Made::UpdateAssignment(v1::UpdateAssignmentResponse { assignment: assignments().pop() })
        }
        Change::DeleteAssignment(_) => Made::DeleteAssignment(v1::DeleteAssignmentResponse::default()),
        Change::RecalculateGrades(_) => Made::RecalculateGrades(v1::RecalculateGradesResponse {}),
        Change::PostAll(_) => Made::PostAll(Posted { changed: 3, skipped: Vec::new() }),
        Change::PostGrades(_) => Made::PostGrades(v1::PostGradesResponse { changed: 1 }),
        Change::ChangeGrades(_) | Change::ImportGrades { .. } => {
            Made::ChangeGrades(v1::ChangeGradesResponse { changed: 18, change_id: "b9".into(), ..Default::default() })
        }
        Change::CreateAssignmentGroup(_) => {
            Made::CreateAssignmentGroup(v1::CreateAssignmentGroupResponse { group: policy().groups.pop() })
        }
        Change::UpdateAssignmentGroup(_) => {
            Made::UpdateAssignmentGroup(v1::UpdateAssignmentGroupResponse { group: policy().groups.pop() })
        }
        Change::DeleteAssignmentGroup(_) => Made::DeleteAssignmentGroup(v1::DeleteAssignmentGroupResponse::default()),
        Change::UpdateGradingPolicy(_) => Made::UpdateGradingPolicy(v1::UpdateGradingPolicyResponse::default()),
        Change::AssignGraders(_) => {
            Made::AssignGraders(v1::AssignGradersResponse { changed: 20, progress: Some(rubrics::progress()) })
        }
        Change::SaveComment(_) => Made::SaveComment(v1::SaveCommentResponse { comment: rubrics::comments().pop() }),
        Change::DeleteComment(_) => Made::DeleteComment(v1::DeleteCommentResponse {}),
        Change::SetChecker(request) => Made::SetChecker(v1::SetCheckerResponse {
            checker: rubrics::checker()
                .checker
                .filter(|_| request.settings.is_some() || request.stopped.is_some())
                .map(|checker| v1::Checker { stopped: request.stopped == Some(true), ..checker }),
        }),
        Change::RerunChecks(_) => Made::RerunChecks(v1::RerunChecksResponse::default()),
        Change::CreateAnnouncement(_) => Made::CreateAnnouncement(v1::CreateAnnouncementResponse::default()),
        Change::CreateThread(_) => Made::CreateThread(v1::CreateThreadResponse::default()),
        Change::SaveFile { path, .. } => Made::SaveFile(path.clone()),
        Change::SetTests { .. } => Made::SetTests(Vec::new()),
        Change::SetRubric(_) => {
            Made::SetRubric(v1::SetRubricResponse { rubric: Some(rubrics::rubric()), changed: 2, more: false })
        }
        Change::SetOverride(it) => Made::SetOverride(v1::SetOverrideResponse {
            r#override: Some(v1::Override { settings: it.settings, ..Default::default() }),
        }),
        Change::GiveUnits(_) => Made::GiveUnits(v1::GiveUnitsResponse::default()),
        Change::PostponeDates(_) => Made::PostponeDates(v1::PostponeDatesResponse::default()),
        Change::DecideTimeRequest(_) => Made::DecideTimeRequest(v1::DecideTimeRequestResponse::default()),
        Change::SetFinalGrade(_) => Made::SetFinalGrade(v1::SetFinalGradeResponse::default()),
        Change::DecideExtensionRequest(_) => {
            Made::DecideExtensionRequest(v1::DecideExtensionRequestResponse::default())
        }
        Change::DecideRegrade(_) => Made::DecideRegrade(v1::DecideRegradeResponse { thread: regrades().pop() }),
        Change::RouteRegrade(_) => Made::RouteRegrade(v1::RouteRegradeResponse { thread: regrades().pop() }),
        Change::CreateItems(request) => Made::CreateItems(v1::CreateItemsResponse {
            first_number: 4,
            count: u32::try_from(request.items.len()).unwrap_or(0),
        }),
        Change::UpdateItem(request) => {
            Made::UpdateItem(v1::UpdateItemResponse { version: request.version + 1, old_key_quizzes: Vec::new() })
        }
        Change::ArchiveItem(_) => Made::ArchiveItem(v1::ArchiveItemResponse {}),
        Change::ReleaseItems(request) => Made::ReleaseItems(v1::ReleaseItemsResponse {
            released: u32::try_from(request.items.len()).unwrap_or(0),
            held_back: Vec::new(),
        }),
        Change::RegradeItem(_) => Made::RegradeItem(v1::RegradeItemResponse { changed: 2, more: false }),
        Change::SetQuiz(request) => {
            Made::SetQuiz(v1::SetQuizResponse { revision: request.base_revision + 1, points_possible: 6 * POINT })
        }
        Change::ExtendForOutage(_) => {
            Made::ExtendForOutage(v1::ExtendForOutageResponse { moved: dates::outage_plan().moved })
        }
        Change::CreateUser(_) => Made::CreateUser(v1::CreateUserResponse { user: accounts().pop() }),
        Change::UpdateUser(_) => Made::UpdateUser(v1::UpdateUserResponse { user: accounts().pop() }),
        Change::LinkAccount(_) => Made::LinkAccount(v1::LinkAccountResponse { link: links().pop() }),
        Change::UnlinkAccount(_) => Made::UnlinkAccount(v1::UnlinkAccountResponse::default()),
        Change::EraseUser(_) => {
            let pseudonym = v1::User { username: "erased-7kqm".into(), ..Default::default() };
            Made::EraseUser(v1::EraseUserResponse { user: Some(pseudonym) })
        }
        Change::ImportUsers(_) => {
            Made::ImportUsers(v1::ImportUsersResponse { created: 1, unchanged: 0, rows: Vec::new() })
        }
        other => {
            classroom::change_result(other).unwrap_or_else(|| panic!("the fake server has no response for {other:?}"))
        }
    }
}

/// Returns the message that reports an effect's failure.
fn failure_message(effect: &Effect, failure: &Failure) -> Message {
    let failure = failure.clone();
    match effect {
        Effect::Read(read) => read.clone().refused(failure),
        Effect::Change { .. } | Effect::Follow | Effect::LoadDrafts { .. } | Effect::SaveDrafts { .. } => {
            Message::Changed(Err(failure))
        }
        Effect::Grade { key, work_ref, .. } | Effect::Marks { key, work_ref, .. } => {
            Message::Marking(effects::Message::Retrying { work_ref: work_ref.clone(), key: key.clone(), failure })
        }
        Effect::LineComment { key, line_ref, .. } => Message::Marking(effects::Message::LineCommentSaved {
            line_ref: line_ref.clone(),
            key: key.clone(),
            result: Err(failure),
        }),
        Effect::Hold(place) => Message::Marking(effects::Message::Holds(place.hw.clone(), Err(failure))),
        Effect::WriteFile { .. } => Message::Written(Err(failure)),
        Effect::Pause | Effect::Cooldown | Effect::Poll => Message::Paused,
        Effect::Shared(effect) => Message::Shared(shared::failure_message(effect, failure)),
    }
}

/// Returns the failure that a call gets when no node is reachable.
pub fn unreachable_failure() -> Failure {
    Failure {
        message: "the cluster cannot be reached: 127.0.0.1:7600: connection refused".into(),
        advice: "check the address and that the cluster runs".into(),
        reason: "UNREACHABLE".into(),
        transient: true,
    }
}

/// Returns a server event of the given kind for the sample course.
pub fn event(kind: v1::EventKind) -> WatchItem {
    WatchItem::Event(v1::WatchEvent { index: 1, kind: kind.into(), course_id: "c1".into(), ..Default::default() })
}
