//! Defines the reads that screens can request, and the messages that effects send back. Also builds import previews.

use std::path::PathBuf;

use lectern_cli::courses::home;
use lectern_client::Progress;
use lectern_items::{Note, Question, kind_name};
use lectern_proto::v1;
use lectern_session::{Session, pages};
use lectern_sis::{Excuse, Note as FileNote, Teams, read_people, read_teams};
use lectern_text::format::points;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, call, check_auth, list_all};

use super::daily::{self, Agenda, Charts, Directory};
use super::{Change, Env, FileText, ImportFiles, Made, Preview, QuestionUse, QuizResults, Work};
use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::program::Instructor;
use crate::assignments::builder::blueprint::Blueprint;
use crate::grading::bulk::grade_file;
use crate::grading::grades::command::EXCUSED_NOTE;
use crate::grading::marking::grade_drafts::Drafts;
use crate::grading::marking::line_comments::LineRef;
use crate::grading::marking::work;
use crate::grading::rubrics::criteria;
use crate::grading::rubrics::criteria::CriteriaImport;
use crate::grading::similar;
use crate::grading::similar::{CompareOptions, Comparison, PairDetails};
use crate::grading::submissions::diff;
use crate::grading::submissions::diff::{Base, Diff};
use crate::people::roster::registrar;
use crate::people::roster::registrar::{RosterImportOptions, RosterImportPlan};
use crate::people::student;
use crate::people::student::StudentReport;
use crate::quizzes::bank;
use crate::quizzes::bank::command::first_line;
use crate::results::final_grades;
use crate::results::final_grades::registrar_file::RegistrarFile;
use crate::results::final_grades::{Report, registrar_file};
use crate::results::gradebook::fill;
use crate::results::gradebook::fill::FilledExport;
use crate::rule_change::Prompt;
use crate::ui::table_file::Export;

/// Declares the `Read` and `Message` enums and the `answer` function.
///
/// Each entry gives a read's arguments, its result type and the code that fetches the result. An `of` clause copies an
/// argument into the message, so that the model can tell which course, assignment or student the result belongs to.
macro_rules! reads {
    ($env:ident, $session:ident, $reply:ident; $(
        $(#[$doc:meta])*
        $name:ident $(($($arg:ident: $type:ty),+))? $(of $of:ident: $of_type:ty)? => $answer:ty $ask:block
    )*) => {
        /// A request for data from the cluster.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Read {
            $($(#[$doc])* $name $(($($type),+))?,)*
        }

        /// The result of a read or of another effect.
        #[derive(Clone, Debug, PartialEq)]
        #[expect(clippy::large_enum_variant, reason = "each call creates only one message")]
        pub enum Message {
            $($(#[$doc])* $name($($of_type,)? Result<$answer, Failure>),)*
            /// A submitted file's id and content.
            FileText(String, FileText),
            /// A change of rules is waiting for the user's answer.
            Prompt(Box<Prompt>),
            /// The delay of an `Effect::Pause` or `Effect::Cooldown` has elapsed.
            Paused,
            /// The result of writing a local file.
            Written(Result<PathBuf, Failure>),
            /// The progress of an upload.
            Progress(Progress),
            /// The cluster accepted or refused a change.
            Changed(Result<Box<Made>, Failure>),
            /// Saving a grade failed with a transient error, and will be retried.
            GradeWaits {
                /// The student and assignment being graded.
                place: WorkRef,
                /// The save's idempotency key.
                key: String,
                /// The transient error.
                failure: Failure,
            },
            /// The cluster saved or refused a grade.
            Graded {
                /// The student and assignment being graded.
                place: WorkRef,
                /// The save's idempotency key.
                key: String,
                /// The updated grade, or the refusal.
                result: Result<v1::Grade, Failure>,
            },
            /// The cluster saved or refused rubric scores.
            Marked {
                /// The student and assignment being graded.
                place: WorkRef,
                /// The save's idempotency key.
                key: String,
                /// The updated rubric scores, or the refusal.
                result: Result<Box<v1::SetMarksResponse>, Failure>,
            },
            /// The cluster saved or refused a line comment.
            Noted {
                /// The line that was commented on.
                spot: LineRef,
                /// The save's idempotency key.
                key: String,
                /// All current line comments on the attempt, or the refusal.
                result: Result<Vec<v1::LineComment>, Failure>,
            },
            /// An assignment's unsaved grades, loaded from the local disk.
            Recalled(AssignmentRef, Drafts),
            /// Whether an assignment's unsaved grades were successfully written to the local disk.
            Kept(AssignmentRef, bool),
            /// A message for the screens that are shared with the other programs.
            Shared(shared::Message),
        }

        /// Runs a read against the cluster, and returns the result as a message.
        #[allow(clippy::too_many_lines, reason = "one match arm per read")]
        pub(super) async fn answer($env: &Env, read: Read, $reply: &Reply<Instructor>) -> Message {
            let $session = &$env.session;
            match read {
                $(Read::$name $(($($arg),+))? => {
                    let answer = async { Ok::<$answer, Failure>($ask) }.await;
                    Message::$name($($of,)? answer)
                })*
            }
        }

        #[cfg(test)]
        impl Read {
            /// Returns the message that this read produces if it fails with `failure`.
            #[expect(unused_variables, reason = "most messages don't include the read's arguments")]
            pub fn refused(self, failure: Failure) -> Message {
                match self {
                    $(Read::$name $(($($arg),+))? => Message::$name($($of,)? Err(failure)),)*
                }
            }
        }
    };
}

reads! {
    env, session, reply;
    /// The signed-in user.
    Me => v1::WhoAmIResponse {
        call(session, v1::WhoAmIRequest {}, reply).await?
    }
    /// The home view: the user's courses and their pending work.
    Home => v1::GetHomeResponse {
        check_auth(home::get(session).await, reply).await?
    }
    /// All courses on the server.
    AllCourses => Vec<v1::Course> {
        let request = |page_token| v1::ListCoursesRequest {
            all: true,
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// A single course.
    Course(course: String) => v1::Course {
        call(session, v1::GetCourseRequest { course }, reply).await?.course.unwrap_or_default()
    }
    /// The assignments in the given courses that have ungraded submissions.
    Waiting(courses: Vec<String>) => Vec<v1::Assignment> {
        assignments_to_grade(session, courses, reply).await?
    }
    /// A course's assignments, in the order of their due dates.
    Assignments(course: String) => Vec<v1::Assignment> {
        assignments(session, &course, reply).await?
    }
    /// A course's assignments and pending requests, for the home screen.
    Agenda(course: String) of course: String => Agenda {
        let assignments = assignments(session, &course, reply).await?;
        Agenda { assignments, time_requests: daily::pending_time_requests(session, &course).await }
    }
    /// The data of the home screen's charts for an assignment.
    Charts(hw: AssignmentRef) of hw: AssignmentRef => Box<Charts> {
        Box::new(daily::charts(session, &hw, reply).await?)
    }
    /// A course's people and materials, for the finder.
    Directory(course: String) of course: String => Directory {
        daily::directory(session, &course, reply).await?
    }
    /// One student's grades, extensions, allowances and questions.
    Student(course: String, user: String) => Box<StudentReport> {
        Box::new(check_auth(student::fetch(&course, &user, session).await, reply).await?)
    }
    /// Loads an assignment.
    Assignment(hw: AssignmentRef) => v1::Assignment {
        let AssignmentRef { course, assignment } = hw;
        call(session, v1::GetAssignmentRequest { course, assignment }, reply).await?.assignment.unwrap_or_default()
    }
    /// An assignment with its rubric, tests or questions.
    Blueprint(hw: AssignmentRef) => Box<Blueprint> {
        Box::new(check_auth(Box::pin(Blueprint::load(&hw, session)).await, reply).await?)
    }
    /// Who was present for an assignment, and its room codes.
    Attendance(hw: AssignmentRef) => v1::ListAttendanceResponse {
        check_auth(crate::assignments::attendance::command::fetch(&hw, "", session).await, reply).await?
    }
    /// The students of a quiz, with the state of their attempts.
    Examinees(hw: AssignmentRef) => v1::ListExamineesResponse {
        check_auth(crate::quizzes::proctoring::command::fetch(&hw, "", session).await, reply).await?
    }
    /// A course's enrollments.
    People(course: String) => Vec<v1::Enrollment> {
        let request = |page_token| v1::ListEnrollmentsRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// A summary, for each student, of the attempt that counts for an assignment.
    Submissions(hw: AssignmentRef) of hw: AssignmentRef => Vec<v1::SubmissionSummary> {
        let request = |page_token| v1::ListSubmissionsRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// A student's attempt. Attempt 0 selects the one that counts. File contents arrive in separate messages.
    Work(place: WorkRef, attempt: u32) of place: WorkRef => Work {
        work::load_work(env, &place, attempt, reply).await?
    }
    /// The differences between an earlier attempt and the given attempt.
    Diff(work_ref: WorkRef, base: Base, attempt: u32) => Diff {
        check_auth(diff::load(&work_ref.hw, &work_ref.user, base, attempt, session).await, reply).await?
    }
    /// A student's rubric scores, without the submission.
    Marks(place: WorkRef) of place: WorkRef => Box<v1::GetMarkingResponse> {
        Box::new(work::fetch_marks(session, &place, reply).await?)
    }
    /// The rubric of an assignment.
    Rubric(hw: AssignmentRef) of hw: AssignmentRef => v1::Rubric {
        let AssignmentRef { course, assignment } = hw.clone();
        call(session, v1::GetRubricRequest { course, assignment }, reply).await?.rubric.unwrap_or_default()
    }
    /// The automatic tests of an assignment, and their queue.
    Checker(hw: AssignmentRef) => Box<v1::GetCheckerResponse> {
        let AssignmentRef { course, assignment } = hw;
        Box::new(call(session, v1::GetCheckerRequest { course, assignment }, reply).await?)
    }
    /// The test result of one attempt.
    Check(work_ref: WorkRef, attempt: u32) => Option<Box<v1::Check>> {
        let found = lectern_cli::checks::check::get(&work_ref.hw, &work_ref.user, attempt, session).await;
        check_auth(found, reply).await?.map(Box::new)
    }
    /// The pairs of similar submissions. This may export the work and run JPlag first.
    Comparison(options: CompareOptions) => Comparison {
        check_auth(Box::pin(similar::compare(&options, session)).await, reply).await?
    }
    /// The passages of a pair in a JPlag result.
    Passages(result: PathBuf, hw: AssignmentRef, number: u32) => PairDetails {
        check_auth(Box::pin(similar::read_pair(&result, &hw, number, session)).await, reply).await?
    }
    /// An assignment's grading holds, which show who is grading which student.
    Holds(hw: AssignmentRef) of hw: AssignmentRef => Vec<v1::GradingHold> {
        let AssignmentRef { course, assignment } = hw.clone();
        call(session, v1::ListGradingHoldsRequest { course, assignment }, reply).await?.holds
    }
    /// A course's saved grading comments.
    Comments(course: String) => Vec<v1::SavedComment> {
        call(session, v1::ListCommentsRequest { course }, reply).await?.comments
    }
    /// The progress of each grader of an assignment.
    Graders(hw: AssignmentRef) => v1::GetGradingProgressResponse {
        let AssignmentRef { course, assignment } = hw;
        call(session, v1::GetGradingProgressRequest { course, assignment }, reply).await?
    }
    /// One page of a course's gradebook. An empty token selects the first page.
    Gradebook(course: String, page_token: String) => v1::GetGradebookResponse {
        call(session, v1::GetGradebookRequest { course, page_size: PAGE_SIZE, page_token }, reply).await?
    }
    /// The gradebook of a course as the bytes of a CSV file.
    GradebookCsv(course: String) => Vec<u8> {
        check_auth(session.client().export_gradebook(&course).await, reply).await?
    }
    /// An assignment's short name, and its scores by criterion or question as CSV.
    ScoresCsv(hw: AssignmentRef) => (String, Vec<u8>) {
        let csv = check_auth(criteria::export(&hw, session).await, reply).await?;
        (hw.assignment, csv)
    }
    /// A course's assignment groups and grading policy.
    Policy(course: String) of course: String => v1::GetGradingPolicyResponse {
        call(session, v1::GetGradingPolicyRequest { course: course.clone() }, reply).await?
    }
    /// How a student's course grade came about.
    CourseGrade(request: v1::ExplainCourseGradeRequest) => Box<v1::ExplainCourseGradeResponse> {
        Box::new(call(session, request, reply).await?)
    }
    /// Who is admitted to an assignment, by username.
    Admissions(hw: AssignmentRef) => Vec<v1::StudentAdmission> {
        let request = |page_token| v1::ListAdmissionsRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            page_token,
            ..Default::default()
        };
        let mut students = list_all(session, request, reply).await?;
        students.sort_by_cached_key(|row| row.student.as_ref().map(|student| student.username.clone()));
        students
    }
    /// Statistics for an assignment, or for the whole course if the assignment slug is empty.
    Statistics(hw: AssignmentRef) => v1::GetStatisticsResponse {
        let AssignmentRef { course, assignment } = hw;
        call(session, v1::GetStatisticsRequest { course, assignment }, reply).await?
    }
    /// An assignment's extensions and excused students.
    Overrides(hw: AssignmentRef) => Vec<v1::Override> {
        let request = |page_token| v1::ListOverridesRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            page_size: PAGE_SIZE,
            page_token,
        };
        list_all(session, request, reply).await?
    }
    /// A course's late-work requests.
    Requests(course: String) => Vec<v1::ExtensionRequest> {
        let request = |page_token| v1::ListExtensionRequestsRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// The audit log of a course, or of the whole server if `course` is empty.
    Audit(course: String) => Vec<v1::AuditEntry> {
        let request = |page_token| v1::ListAuditRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        check_auth(pages::at_most(session, MAX_AUDIT_ENTRIES, request).await, reply).await?
    }
    /// The log of which staff members read which students' work in a course.
    Accesses(course: String) => Vec<v1::Access> {
        let request = |page_token| v1::ListAccessesRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        check_auth(pages::at_most(session, MAX_AUDIT_ENTRIES, request).await, reply).await?
    }
    /// The active, archived or draft questions in a course's question bank.
    Items(course: String, kept: QuestionUse) => Vec<v1::Item> {
        let request = |page_token| v1::ListItemsRequest {
            course: course.clone(),
            archived: kept == QuestionUse::Archive,
            drafted: kept == QuestionUse::Drafts,
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// The topics that a course's students struggle with.
    Topics(course: String) => Vec<v1::TopicStanding> {
        call(session, v1::GetTopicMapRequest { course }, reply).await?.topics
    }
    /// The students who opened the material with the given slug.
    Openings(course: String, material: String) => Vec<v1::Opening> {
        let request = |page_token| v1::ListOpeningsRequest {
            course: course.clone(),
            material: material.clone(),
            page_size: PAGE_SIZE,
            page_token,
        };
        list_all(session, request, reply).await?
    }
    /// A quiz with its attempts and per-question statistics.
    Quiz(hw: AssignmentRef) => Box<QuizResults> {
        Box::new(quiz(session, hw, reply).await?)
    }
    /// One of a student's quiz attempts, including its questions.
    QuizAttempt(place: WorkRef, attempt: u32) => Box<v1::QuizAttempt> {
        let WorkRef { hw: AssignmentRef { course, assignment }, user } = place;
        let request = v1::GetQuizAttemptRequest { course, assignment, attempt, user };
        Box::new(call(session, request, reply).await?.attempt.unwrap_or_default())
    }
    /// All accounts on the server.
    Accounts => Vec<v1::User> {
        let request = |page_token| v1::ListUsersRequest {
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// The links between accounts and identity providers.
    Links => Vec<v1::AccountLink> {
        list_all(session, |page_token| v1::ListLinksRequest { page_size: PAGE_SIZE, page_token }, reply).await?
    }
    /// The codes that students can join a course with.
    JoinCodes(course: String) => Vec<v1::JoinCode> {
        let request = |page_token| v1::ListJoinCodesRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
        };
        list_all(session, request, reply).await?
    }
    /// All academic terms.
    Terms => Vec<v1::Term> {
        let request = |page_token| v1::ListTermsRequest {
            page_size: PAGE_SIZE,
            page_token,
        };
        list_all(session, request, reply).await?
    }
    /// A course's team sets.
    TeamSets(course: String) => Vec<v1::TeamSet> {
        call(session, v1::ListTeamSetsRequest { course }, reply).await?.team_sets
    }
    /// The teams in the team set with the given name.
    Teams(course: String, set: String) => Vec<v1::Team> {
        let request = |page_token| v1::ListTeamsRequest {
            course: course.clone(),
            team_set: set.clone(),
            page_size: PAGE_SIZE,
            page_token,
        };
        list_all(session, request, reply).await?
    }
    /// The cluster's outages, newest first.
    Outages => Vec<v1::Outage> {
        let request = |page_token| v1::ListOutagesRequest {
            page_size: PAGE_SIZE,
            page_token,
        };
        check_auth(pages::at_most(session, MAX_OUTAGES, request).await, reply).await?
    }
    /// A preview of the deadlines that an outage extension would move.
    OutagePlan(extension: v1::OutageExtension) => Box<v1::PlanOutageExtensionResponse> {
        let request = v1::PlanOutageExtensionRequest { extension: Some(extension) };
        Box::new(call(session, request, reply).await?)
    }
    /// A preview of an import.
    Preview(files: ImportFiles) => Preview {
        preview(session, files, reply).await?
    }
    /// A course's late rules.
    LateRules(course: String) => Box<crate::deadlines::late_rules::LateRules> {
        Box::new(check_auth(crate::deadlines::late_rules::command::read(&course, session).await, reply).await?)
    }
    /// The names of a course's allowances besides late days, and what each student has left.
    Allowances(course: String) => (Vec<String>, Vec<v1::StudentAllowances>) {
        let policy = call(session, v1::GetGradingPolicyRequest { course: course.clone() }, reply).await?.policy;
        let names = policy.unwrap_or_default().allowances.into_iter().map(|allowance| allowance.name).collect();
        let request = |page_token| v1::ListAllowancesRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        (names, list_all(session, request, reply).await?)
    }
    /// A course's requests for an extension.
    TimeRequests(course: String) => Vec<v1::TimeRequest> {
        let request = |page_token| v1::ListTimeRequestsRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// A course's regrade requests.
    Regrades(course: String) => Vec<v1::Thread> {
        let request = |page_token| v1::ListRegradesRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
            ..Default::default()
        };
        list_all(session, request, reply).await?
    }
    /// A course's most recent grade imports and curves.
    GradeChanges(course: String) => Vec<v1::PastGradeChange> {
        let request = |page_token| v1::ListGradeChangesRequest {
            course: course.clone(),
            page_size: PAGE_SIZE,
            page_token,
        };
        list_all(session, request, reply).await?
    }
    /// Final grades of a course for the registrar, and a warning of unfinished work.
    FinalGrades(course: String) => (v1::GetFinalGradesResponse, Option<String>) {
        check_auth(final_grades::wait_for_recalculation(&course, session, || {}).await, reply).await?;
        let request = v1::GetFinalGradesRequest { course: course.clone(), without_others: true };
        let exported = call(session, request, reply).await?;
        (exported, check_auth(final_grades::fetch(&course, session).await, reply).await?.summary(" "))
    }
    /// The explanations of a student's scores in a course.
    Scores(course: String, user: String) of user: String => Vec<v1::ScoreExplanation> {
        check_auth(lectern_cli::grading::explanation::fetch(&course, "", &user, session).await, reply).await?
    }
    /// Each student's final grade in a course, and the unfinished work.
    EndOfTerm(course: String) => Report {
        check_auth(final_grades::fetch(&course, session).await, reply).await?
    }
}

/// The page size for list requests. This is the largest size that the server allows.
pub(super) const PAGE_SIZE: u32 = 500;
/// The maximum number of recent outages to load.
const MAX_OUTAGES: usize = 500;
/// The maximum number of recent entries to load from the audit and access logs.
const MAX_AUDIT_ENTRIES: usize = 2_000;

async fn assignments(
    session: &Session,
    course: &str,
    reply: &Reply<Instructor>,
) -> Result<Vec<v1::Assignment>, Failure> {
    let request =
        |page_token| v1::ListAssignmentsRequest { course: course.to_owned(), page_size: PAGE_SIZE, page_token };
    let mut assignments: Vec<v1::Assignment> = list_all(session, request, reply).await?;
    assignments.sort_by_key(|it| it.settings.as_ref().and_then(|settings| settings.due_at_ms).unwrap_or(i64::MAX));
    Ok(assignments)
}

async fn quiz(session: &Session, hw: AssignmentRef, reply: &Reply<Instructor>) -> Result<QuizResults, Failure> {
    let AssignmentRef { course, assignment } = hw;
    let request = v1::GetQuizRequest { course: course.clone(), assignment: assignment.clone() };
    let quiz = call(session, request, reply).await?.quiz.unwrap_or_default();
    let request = v1::GetItemStatisticsRequest { course: course.clone(), assignment: assignment.clone() };
    let statistics = call(session, request, reply).await?;
    let request = |page_token| v1::ListQuizAttemptsRequest {
        course: course.clone(),
        assignment: assignment.clone(),
        page_size: PAGE_SIZE,
        page_token,
    };
    Ok(QuizResults { quiz, statistics, attempts: list_all(session, request, reply).await? })
}

async fn assignments_to_grade(
    session: &Session,
    courses: Vec<String>,
    reply: &Reply<Instructor>,
) -> Result<Vec<v1::Assignment>, Failure> {
    let mut waiting = Vec::new();
    for course in courses {
        let listed = assignments(session, &course, reply).await?;
        waiting
            .extend(listed.into_iter().filter(|it| it.counts.as_ref().is_some_and(|counts| counts.needs_grading > 0)));
    }
    Ok(waiting)
}

async fn preview(session: &Session, files: ImportFiles, reply: &Reply<Instructor>) -> Result<Preview, Failure> {
    match files {
        ImportFiles::Roster { course, term, enrollments, users, remove_missing } => {
            let extra_files = users.into_iter().collect();
            let wanted = RosterImportOptions {
                course,
                term,
                enrollments,
                extra_files,
                remove_missing,
                ..RosterImportOptions::default()
            };
            let RosterImportPlan { mut rosters, response, notes, .. } =
                check_auth(registrar::plan(&wanted, session).await, reply).await?;
            let change = if rosters.len() == 1 {
                Change::ImportRoster(rosters.remove(0))
            } else {
                Change::ImportRosters(rosters)
            };
            let counts = roster_counts(&response);
            Ok(Preview { change, rows: with_notes(response.rows, &notes), counts })
        }
        ImportFiles::Accounts(path) => {
            let people = registrar::read_file(&path).and_then(|file| read_people(&[file]).map_err(registrar::bad_file));
            let people = check_auth(people, reply).await?;
            let request = v1::ImportUsersRequest { csv: people.to_csv(|_| true), preview: true, partial: true };
            let answer = call(session, request.clone(), reply).await?;
            Ok(Preview {
                counts: account_counts(&answer),
                rows: with_notes(answer.rows, &people.notes),
                change: Change::ImportUsers(v1::ImportUsersRequest { preview: false, ..request }),
            })
        }
        ImportFiles::Teams { course, team_set, file } => {
            let teams = registrar::read_file(&file).and_then(|file| read_teams(&file).map_err(registrar::bad_file));
            let Teams { csv, notes } = check_auth(teams, reply).await?;
            let request = v1::ImportTeamsRequest { course, team_set, csv, preview: true, partial: true, lower: false };
            let answer = call(session, request.clone(), reply).await?;
            Ok(Preview {
                counts: team_counts(&answer),
                rows: with_notes(answer.rows, &notes),
                change: Change::ImportTeams(v1::ImportTeamsRequest { preview: false, ..request }),
            })
        }
        ImportFiles::Items { course, file, topics, difficulty } => {
            let read = bank::command::import(&course, &file, None, &topics, difficulty, session).await;
            let imported = check_auth(read, reply).await?;
            let count = |rows: usize| u32::try_from(rows).unwrap_or(u32::MAX);
            let counts = vec![(count(imported.questions.len()), "added"), (count(imported.left_out()), "left out")];
            let rows = imported.questions.iter().map(question_row).chain(imported.notes.iter().map(note_row)).collect();
            let items = imported.questions.into_iter().map(|question| question.content).collect();
            Ok(Preview {
                counts,
                rows,
                change: Change::CreateItems(v1::CreateItemsRequest { course, items, drafted: false }),
            })
        }
        ImportFiles::Like { course, assignment, like, path } => {
            let filled = fill::fill((&course, &assignment), &like, &path, session).await;
            Ok(filled_preview(check_auth(filled, reply).await?, path))
        }
        ImportFiles::Registrar { course, list, without_others, path } => {
            let file = registrar_file::build(&course, list.as_deref(), without_others, session).await;
            let file = check_auth(file, reply).await?;
            let bytes = check_auth(Export::FinalGrades.encode(&file.csv, &path), reply).await?;
            Ok(registrar_preview(file, path, bytes))
        }
        ImportFiles::Grades { request, file, excuses } => preview_grades(session, *request, file, excuses, reply).await,
    }
}

async fn preview_grades(
    session: &Session,
    request: v1::ChangeGradesRequest,
    file: Option<PathBuf>,
    mut excuses: Vec<Excuse>,
    reply: &Reply<Instructor>,
) -> Result<Preview, Failure> {
    let mut request = v1::ChangeGradesRequest { preview: true, ..request };
    let (mut notes, mut criteria) = (Vec::new(), CriteriaImport::default());
    if let Some(path) = file {
        let scope = (request.course.clone(), request.assignment.clone());
        let file = check_auth(registrar::read_file(&path), reply).await?;
        let read = grade_file::read(&file, (&scope.0, &scope.1), false, session).await;
        let read = check_auth(read, reply).await?;
        (request.what, excuses, notes, criteria) = (read.what, read.excuses, read.notes, read.criteria);
    }
    check_auth(grade_file::add_excuses(&mut request, &excuses, session).await, reply).await?;
    let mut answer = match &request.what {
        Some(_) => call(session, request.clone(), reply).await?,
        None => v1::ChangeGradesResponse::default(),
    };
    criteria.add_to(&mut answer);
    let request = v1::ChangeGradesRequest { preview: false, plan: answer.plan.clone(), ..request };
    let rows = answer.changes.iter().map(grade_row).chain(excuses.iter().map(excuse_row)).collect();
    let change = if excuses.is_empty() && criteria.requests.is_empty() && request.what.is_some() {
        Change::ChangeGrades(request)
    } else {
        Change::ImportGrades { request, excuses, criteria }
    };
    Ok(Preview { counts: grade_counts(&answer), rows: with_notes(rows, &notes), change })
}

/// Builds the preview of a filled-in export, which lists the file and its notes.
fn filled_preview(FilledExport { bytes, scores, notes }: FilledExport, path: PathBuf) -> Preview {
    let (subject, message) = (path.display().to_string(), "is the file to import there".into());
    let row = v1::ImportRow { action: v1::ImportAction::Create.into(), subject, message, line: 0 };
    let counts = vec![(u32::try_from(scores).unwrap_or(u32::MAX), "scores")];
    Preview { change: Change::SaveFile { path, bytes }, rows: with_notes(vec![row], &notes), counts }
}

fn registrar_preview(file: RegistrarFile, path: PathBuf, bytes: Vec<u8>) -> Preview {
    let row = |(subject, id): (String, Option<String>)| {
        let (action, message) = match id {
            Some(id) => (v1::ImportAction::Create, format!("is in the file as {id}")),
            None => (v1::ImportAction::Unspecified, "has no id".into()),
        };
        v1::ImportRow { action: action.into(), subject, message, line: 0 }
    };
    let (rows, counts) = (file.others.into_iter().map(row).collect(), vec![(file.students, "students in the file")]);
    Preview { change: Change::SaveFile { path, bytes }, rows, counts }
}

/// Appends the notes from parsing an import file to a preview's rows.
fn with_notes(mut rows: Vec<v1::ImportRow>, notes: &[FileNote]) -> Vec<v1::ImportRow> {
    rows.extend(notes.iter().map(|note| {
        let action = if note.left_out { v1::ImportAction::Refused } else { v1::ImportAction::Unchanged };
        let subject = if note.subject.is_empty() { note.file.clone() } else { note.subject.clone() };
        v1::ImportRow { line: note.line, action: action.into(), subject, message: note.message.clone() }
    }));
    rows
}

/// Builds the preview row for an excused student.
fn excuse_row(excuse: &Excuse) -> v1::ImportRow {
    let subject = format!("{} {}", excuse.username, excuse.slug);
    v1::ImportRow { line: excuse.line, action: v1::ImportAction::Update.into(), subject, message: "is excused".into() }
}

/// Builds the preview row for a question that would be added.
fn question_row(question: &Question) -> v1::ImportRow {
    let item = &question.content;
    v1::ImportRow {
        line: line_of(&question.location),
        action: v1::ImportAction::Create.into(),
        subject: kind_name(item.kind()).replace('_', " "),
        message: first_line(&item.prompt),
    }
}

/// Builds the preview row for a note. The note reports that the import skipped or altered a question.
fn note_row(note: &Note) -> v1::ImportRow {
    let action = if note.left_out > 0 { v1::ImportAction::Unspecified } else { v1::ImportAction::Update };
    let message = if note.location.file.is_empty() { note.message.clone() } else { note.to_string() };
    v1::ImportRow { line: line_of(&note.location), action: action.into(), message, ..Default::default() }
}

/// Returns a location's line number. Returns 0 if the import has several files, because line numbers from different
/// files aren't comparable.
fn line_of(location: &lectern_items::Location) -> u64 {
    if location.file.is_empty() { location.line as u64 } else { 0 }
}

/// Builds the preview row for a change to one grade.
fn grade_row(change: &v1::GradeChange) -> v1::ImportRow {
    let student = change.student.clone().unwrap_or_default();
    let points = |score: Option<i64>| score.map_or_else(|| "no grade".into(), points);
    let (before, after) = (points(change.before), points(change.after));
    let (action, message) = match (change.before, change.after) {
        _ if !change.kept.is_empty() => (v1::ImportAction::Unchanged, format!("stays {before}: {}", change.kept)),
        (None, _) => (v1::ImportAction::Create, after),
        (_, None) => (v1::ImportAction::Delete, format!("{before} is removed")),
        _ => (v1::ImportAction::Update, format!("{before} becomes {after}")),
    };
    let message = if change.excused && change.after.is_some() { format!("{message}; {EXCUSED_NOTE}") } else { message };
    let subject = format!("{} {}", student.name, change.assignment_slug);
    v1::ImportRow { line: change.line, action: action.into(), subject, message }
}

/// Returns the summary counts of a bulk grade change.
pub fn grade_counts(answer: &v1::ChangeGradesResponse) -> Vec<(u32, &'static str)> {
    vec![(answer.changed, "changed"), (answer.unchanged, "unchanged")]
}

/// Returns the summary counts of a roster import.
pub fn roster_counts(answer: &v1::ImportRosterResponse) -> Vec<(u32, &'static str)> {
    let is_shown = |(name, count): &(&str, u32)| *count > 0 || !registrar::RARE_TOTALS.contains(name);
    registrar::totals(answer).into_iter().filter(is_shown).map(|(name, count)| (count, name)).collect()
}

/// Returns the summary counts of a team import.
pub fn team_counts(answer: &v1::ImportTeamsResponse) -> Vec<(u32, &'static str)> {
    vec![(answer.moved, "moved"), (answer.unchanged, "unchanged")]
}

/// Returns the summary counts of an account import.
pub fn account_counts(answer: &v1::ImportUsersResponse) -> Vec<(u32, &'static str)> {
    vec![(answer.created, "created"), (answer.unchanged, "unchanged")]
}
