//! The reads, and how their answers are combined.

use std::path::PathBuf;

use lectern_cli::format::points;
use lectern_cli::{Session, home, pages};
use lectern_client::Progress;
use lectern_items::{Note, Question, kind_name};
use lectern_proto::v1;
use lectern_sis::{Excuse, Note as FileNote, Teams, read_people, read_teams};
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{self, all, call, told};

use super::{Change, Env, FileText, ImportFiles, Made, Preview, QuestionUse, QuizResults, Work, work};
use crate::commands::grade_file;
use crate::commands::item::{self, first_line};
use crate::commands::registrar::{self, Planned, Wanted};
use crate::commands::whole_course;
use crate::kept::Typed;
use crate::model::notes::Spot;
use crate::model::{AssignmentRef, WorkRef};
use crate::program::Instructor;

/// Declares the reads: of each what it takes, what comes back, and how it is asked for. Where the answer is `of` something, it
/// comes with it, for a model that keeps several.
macro_rules! reads {
    ($env:ident, $session:ident, $reply:ident; $(
        $(#[$doc:meta])*
        $name:ident $(($($arg:ident: $type:ty),+))? $(of $of:ident: $of_type:ty)? => $answer:ty $ask:block
    )*) => {
        /// A read.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Read {
            $($(#[$doc])* $name $(($($type),+))?,)*
        }

        /// The result of a read.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Message {
            $($(#[$doc])* $name($($of_type,)? Result<$answer, Failure>),)*
            /// The content of a submitted file.
            FileText(String, FileText),
            /// A moment has passed.
            Paused,
            /// A file was written.
            Written(Result<PathBuf, Failure>),
            /// The progress of an upload.
            Progress(Progress),
            /// A change was made or refused.
            Changed(Result<Box<Made>, Failure>),
            /// A grade could not be saved yet, and is tried again.
            GradeWaits {
                /// The work.
                place: WorkRef,
                /// The grade's key.
                key: String,
                /// Why.
                failure: Failure,
            },
            /// A grade was saved or refused.
            Graded {
                /// The work.
                place: WorkRef,
                /// The grade's key.
                key: String,
                /// The grade as it is now.
                result: Result<v1::Grade, Failure>,
            },
            /// Marks were saved or refused.
            Marked {
                /// The work.
                place: WorkRef,
                /// The key of the marks.
                key: String,
                /// The marks as they are now.
                result: Result<Box<v1::SetMarksResponse>, Failure>,
            },
            /// A comment on a line was saved or refused.
            Noted {
                /// The position.
                spot: Spot,
                /// Its key.
                key: String,
                /// All comments on the attempt as they are now.
                result: Result<Vec<v1::LineComment>, Failure>,
            },
            /// Unsaved grades of an assignment from this machine.
            Recalled(AssignmentRef, Typed),
            /// Whether this machine saves what is typed.
            Kept(AssignmentRef, bool),
            /// Of the screens that programs share.
            Shared(shared::Message),
        }

        /// Asks the cluster.
        #[allow(clippy::too_many_lines, reason = "one arm for each question")]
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
            /// Returns what comes back when it fails.
            #[expect(unused_variables, reason = "most answers come without what was asked about")]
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
    /// Courses, and what waits in them.
    Home => v1::GetHomeResponse {
        told(home::get(session).await, reply).await?
    }
    /// Every course of the installation.
    AllCourses => Vec<v1::Course> {
        let request = |page_token| v1::ListCoursesRequest {
            all: true,
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// One course.
    Course(course: String) => v1::Course {
        call(session, v1::GetCourseRequest { course }, reply).await?.course.unwrap_or_default()
    }
    /// Assignments that have work to grade, of these courses.
    Waiting(courses: Vec<String>) => Vec<v1::Assignment> {
        waiting(session, courses, reply).await?
    }
    /// Assignments of a course.
    Assignments(course: String) => Vec<v1::Assignment> {
        assignments(session, &course, reply).await?
    }
    /// One assignment.
    Assignment(hw: AssignmentRef) => v1::Assignment {
        let AssignmentRef { course, assignment } = hw;
        call(session, v1::GetAssignmentRequest { course, assignment }, reply).await?.assignment.unwrap_or_default()
    }
    /// The people of a course.
    People(course: String) => Vec<v1::Enrollment> {
        let request = |page_token| v1::ListEnrollmentsRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// Everyone's attempt that counts.
    Submissions(hw: AssignmentRef) of hw: AssignmentRef => Vec<v1::SubmissionSummary> {
        let request = |page_token| v1::ListSubmissionsRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// A student's attempt, the one that counts for 0; the text of its files follows.
    Work(place: WorkRef, attempt: u32) of place: WorkRef => Work {
        work::work(env, &place, attempt, reply).await?
    }
    /// The marks of a student's work, without the work.
    Marks(place: WorkRef) of place: WorkRef => Box<v1::GetMarkingResponse> {
        Box::new(work::marks(session, &place, reply).await?)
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
    /// The holds of an assignment: who is grading what.
    Holds(hw: AssignmentRef) of hw: AssignmentRef => Vec<v1::GradingHold> {
        let AssignmentRef { course, assignment } = hw.clone();
        call(session, v1::ListGradingHoldsRequest { course, assignment }, reply).await?.holds
    }
    /// Comments that graders of a course keep.
    Comments(course: String) => Vec<v1::SavedComment> {
        call(session, v1::ListCommentsRequest { course }, reply).await?.comments
    }
    /// The progress of each grader of an assignment.
    Graders(hw: AssignmentRef) => v1::GetGradingProgressResponse {
        let AssignmentRef { course, assignment } = hw;
        call(session, v1::GetGradingProgressRequest { course, assignment }, reply).await?
    }
    /// The page of a gradebook that begins with a token; empty for the first one.
    Gradebook(course: String, page_token: String) => v1::GetGradebookResponse {
        call(session, v1::GetGradebookRequest { course, page_size: PAGE, page_token }, reply).await?
    }
    /// The gradebook of a course as the bytes of a CSV file.
    GradebookCsv(course: String) => Vec<u8> {
        told(session.client().export_gradebook(&course).await, reply).await?
    }
    /// Groups and policy of a course.
    Policy(course: String) of course: String => v1::GetGradingPolicyResponse {
        call(session, v1::GetGradingPolicyRequest { course: course.clone() }, reply).await?
    }
    /// Statistics of an assignment, or of the course where it is empty.
    Statistics(hw: AssignmentRef) => v1::GetStatisticsResponse {
        let AssignmentRef { course, assignment } = hw;
        call(session, v1::GetStatisticsRequest { course, assignment }, reply).await?
    }
    /// Overrides of an assignment.
    Overrides(hw: AssignmentRef) => Vec<v1::Override> {
        let request = |page_token| v1::ListOverridesRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            page_size: PAGE,
            page_token,
        };
        all(session, request, reply).await?
    }
    /// Work of a course that was offered after its lock date.
    Requests(course: String) => Vec<v1::ExtensionRequest> {
        let request = |page_token| v1::ListExtensionRequestsRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// The audit log of a course, or of the installation (empty).
    Audit(course: String) => Vec<v1::AuditEntry> {
        let request = |page_token| v1::ListAuditRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        told(pages::at_most(session, AUDIT_ENTRIES, request).await, reply).await?
    }
    /// The record of which staff read whose work in a course.
    Accesses(course: String) => Vec<v1::Access> {
        let request = |page_token| v1::ListAccessesRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        told(pages::at_most(session, AUDIT_ENTRIES, request).await, reply).await?
    }
    /// Items of a course's bank.
    Items(course: String, kept: QuestionUse) => Vec<v1::Item> {
        let request = |page_token| v1::ListItemsRequest {
            course: course.clone(),
            archived: kept == QuestionUse::Archive,
            drafted: kept == QuestionUse::Drafts,
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// The topics that a course struggles with.
    Topics(course: String) => Vec<v1::TopicStanding> {
        call(session, v1::GetTopicMapRequest { course }, reply).await?.topics
    }
    /// The students who opened a material of a course, by its slug.
    Openings(course: String, material: String) => Vec<v1::Opening> {
        let request = |page_token| v1::ListOpeningsRequest {
            course: course.clone(),
            material: material.clone(),
            page_size: PAGE,
            page_token,
        };
        all(session, request, reply).await?
    }
    /// A quiz, its attempts and how its items did.
    Quiz(hw: AssignmentRef) => Box<QuizResults> {
        Box::new(quiz(session, hw, reply).await?)
    }
    /// One attempt of a student at a quiz, with its questions.
    QuizAttempt(place: WorkRef, attempt: u32) => Box<v1::QuizAttempt> {
        let WorkRef { hw: AssignmentRef { course, assignment }, user } = place;
        let request = v1::GetQuizAttemptRequest { course, assignment, attempt, user };
        Box::new(call(session, request, reply).await?.attempt.unwrap_or_default())
    }
    /// Accounts of the installation.
    Accounts => Vec<v1::User> {
        let request = |page_token| v1::ListUsersRequest {
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// The links between accounts and identity providers.
    Links => Vec<v1::AccountLink> {
        all(session, |page_token| v1::ListLinksRequest { page_size: PAGE, page_token }, reply).await?
    }
    /// Codes with which students join a course.
    JoinCodes(course: String) => Vec<v1::JoinCode> {
        let request = |page_token| v1::ListJoinCodesRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
        };
        all(session, request, reply).await?
    }
    /// Terms of the installation.
    Terms => Vec<v1::Term> {
        let request = |page_token| v1::ListTermsRequest {
            page_size: PAGE,
            page_token,
        };
        all(session, request, reply).await?
    }
    /// Sets of teams of a course.
    TeamSets(course: String) => Vec<v1::TeamSet> {
        call(session, v1::ListTeamSetsRequest { course }, reply).await?.team_sets
    }
    /// Teams of a set of a course, by its name.
    Teams(course: String, set: String) => Vec<v1::Team> {
        let request = |page_token| v1::ListTeamsRequest {
            course: course.clone(),
            team_set: set.clone(),
            page_size: PAGE,
            page_token,
        };
        all(session, request, reply).await?
    }
    /// Outages of the cluster, latest first.
    Outages => Vec<v1::Outage> {
        let request = |page_token| v1::ListOutagesRequest {
            page_size: PAGE,
            page_token,
        };
        told(pages::at_most(session, OUTAGES, request).await, reply).await?
    }
    /// The dates that more time because of an outage would move.
    OutagePlan(extension: v1::OutageExtension) => Box<v1::PlanOutageExtensionResponse> {
        let request = v1::PlanOutageExtensionRequest { extension: Some(extension) };
        Box::new(call(session, request, reply).await?)
    }
    /// The preview of importing these files.
    Preview(files: ImportFiles) => Preview {
        preview(session, files, reply).await?
    }
    /// Regrade requests of a course.
    Regrades(course: String) => Vec<v1::Thread> {
        let request = |page_token| v1::ListRegradesRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
            ..Default::default()
        };
        all(session, request, reply).await?
    }
    /// The latest imports and curves of a course's grades.
    GradeChanges(course: String) => Vec<v1::PastGradeChange> {
        let request = |page_token| v1::ListGradeChangesRequest {
            course: course.clone(),
            page_size: PAGE,
            page_token,
        };
        all(session, request, reply).await?
    }
    /// Final grades of a course for the registrar, as the bytes of a CSV file.
    FinalGrades(course: String) => Vec<u8> {
        let request = v1::GetFinalGradesRequest { course, without_others: false };
        call(session, request, reply).await?.csv
    }
}

/// Items asked for at once: as many as a page may have.
const PAGE: u32 = 500;
/// The latest outages that are shown.
const OUTAGES: usize = 500;
/// The newest entries that the audit screen shows.
const AUDIT_ENTRIES: usize = 2_000;

async fn assignments(
    session: &Session,
    course: &str,
    reply: &Reply<Instructor>,
) -> Result<Vec<v1::Assignment>, Failure> {
    let request = |page_token| v1::ListAssignmentsRequest { course: course.to_owned(), page_size: PAGE, page_token };
    all(session, request, reply).await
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
        page_size: PAGE,
        page_token,
    };
    Ok(QuizResults { quiz, statistics, attempts: all(session, request, reply).await? })
}

async fn waiting(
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
            let others = users.into_iter().collect();
            let wanted = Wanted { course, term, enrollments, others, remove_missing, ..Wanted::default() };
            let Planned { mut rosters, answer, notes, .. } =
                told(registrar::plan(&wanted, session).await, reply).await?;
            let change = if rosters.len() == 1 {
                Change::ImportRoster(rosters.remove(0))
            } else {
                Change::ImportRosters(rosters)
            };
            let sums = roster_sums(&answer);
            Ok(Preview { change, rows: with_notes(answer.rows, &notes), sums })
        }
        ImportFiles::Accounts(path) => {
            let people = registrar::file(&path).and_then(|file| read_people(&[file]).map_err(registrar::bad_file));
            let people = told(people, reply).await?;
            let request = v1::ImportUsersRequest { csv: people.to_csv(|_| true), preview: true, partial: true };
            let answer = call(session, request.clone(), reply).await?;
            Ok(Preview {
                sums: account_sums(&answer),
                rows: with_notes(answer.rows, &people.notes),
                change: Change::ImportUsers(v1::ImportUsersRequest { preview: false, ..request }),
            })
        }
        ImportFiles::Teams { course, team_set, file } => {
            let teams = registrar::file(&file).and_then(|file| read_teams(&file).map_err(registrar::bad_file));
            let Teams { csv, notes } = told(teams, reply).await?;
            let request = v1::ImportTeamsRequest { course, team_set, csv, preview: true, partial: true };
            let answer = call(session, request.clone(), reply).await?;
            Ok(Preview {
                sums: team_sums(&answer),
                rows: with_notes(answer.rows, &notes),
                change: Change::ImportTeams(v1::ImportTeamsRequest { preview: false, ..request }),
            })
        }
        ImportFiles::Items { course, file, topics, difficulty } => {
            let read = item::import(&course, &file, None, &topics, difficulty, session).await;
            let imported = told(read, reply).await?;
            let count = |rows: usize| u32::try_from(rows).unwrap_or(u32::MAX);
            let sums = vec![(count(imported.questions.len()), "added"), (count(imported.left_out()), "left out")];
            let rows = imported.questions.iter().map(question_row).chain(imported.notes.iter().map(note_row)).collect();
            let items = imported.questions.into_iter().map(|question| question.content).collect();
            Ok(Preview {
                sums,
                rows,
                change: Change::CreateItems(v1::CreateItemsRequest { course, items, drafted: false }),
            })
        }
        ImportFiles::Copy(wanted) => {
            let due = told(whole_course::preview_copy(&wanted, session).await, reply).await?;
            let sums = vec![(u32::try_from(due.len()).unwrap_or(u32::MAX), "assignments")];
            let action = v1::ImportAction::Create.into();
            let row = |(subject, message)| v1::ImportRow { action, subject, message, ..Default::default() };
            Ok(Preview { change: Change::CopyCourse(wanted), rows: due.into_iter().map(row).collect(), sums })
        }
        ImportFiles::Grades { request, file, mut excuses } => {
            let mut request = v1::ChangeGradesRequest { preview: true, ..*request };
            let mut notes = Vec::new();
            if let Some(path) = file {
                let scope = (request.course.clone(), request.assignment.clone());
                let file = told(registrar::file(&path), reply).await?;
                let read = grade_file::read(&file, (&scope.0, &scope.1), false, session).await;
                let read = told(read, reply).await?;
                (request.what, excuses, notes) = (read.what, read.excuses, read.notes);
            }
            let answer = match &request.what {
                Some(_) => call(session, request.clone(), reply).await?,
                None => v1::ChangeGradesResponse::default(),
            };
            let request = v1::ChangeGradesRequest { preview: false, plan: answer.plan.clone(), ..request };
            let rows = answer.changes.iter().map(grade_row).chain(excuses.iter().map(excuse_row)).collect();
            let change = if excuses.is_empty() && request.what.is_some() {
                Change::ChangeGrades(request)
            } else {
                Change::ImportGrades { request, excuses }
            };
            Ok(Preview { sums: grade_sums(&answer), rows: with_notes(rows, &notes), change })
        }
    }
}

/// The rows of a preview, and what is to be known of the file.
fn with_notes(mut rows: Vec<v1::ImportRow>, notes: &[FileNote]) -> Vec<v1::ImportRow> {
    rows.extend(notes.iter().map(|note| {
        let action = if note.left_out { v1::ImportAction::Refused } else { v1::ImportAction::Unchanged };
        let subject = if note.subject.is_empty() { note.file.clone() } else { note.subject.clone() };
        v1::ImportRow { line: note.line, action: action.into(), subject, message: note.message.clone() }
    }));
    rows
}

/// A student who is excused, as a row of a preview.
fn excuse_row(excuse: &Excuse) -> v1::ImportRow {
    let subject = format!("{} {}", excuse.username, excuse.slug);
    v1::ImportRow { line: excuse.line, action: v1::ImportAction::Update.into(), subject, message: "is excused".into() }
}

/// A question that would be added, as a row of a preview.
fn question_row(question: &Question) -> v1::ImportRow {
    let item = &question.content;
    v1::ImportRow {
        line: line_of(&question.place),
        action: v1::ImportAction::Create.into(),
        subject: kind_name(item.kind()).replace('_', " "),
        message: first_line(&item.prompt),
    }
}

/// Returns what was left out, or differs from the file.
fn note_row(note: &Note) -> v1::ImportRow {
    let action = if note.left_out > 0 { v1::ImportAction::Unspecified } else { v1::ImportAction::Update };
    let message = if note.place.file.is_empty() { note.message.clone() } else { note.to_string() };
    v1::ImportRow { line: line_of(&note.place), action: action.into(), message, ..Default::default() }
}

/// Lines of several files cannot be put in one order.
fn line_of(place: &lectern_items::Location) -> u64 {
    if place.file.is_empty() { place.line as u64 } else { 0 }
}

/// Returns what happens to one grade, as a row of a preview.
fn grade_row(change: &v1::GradeChange) -> v1::ImportRow {
    let student = change.student.clone().unwrap_or_default();
    let points = |score: Option<i64>| score.map_or_else(|| "no grade".into(), points);
    let (before, after) = (points(change.before), points(change.after));
    let (action, message) = match (change.before, change.after) {
        _ if !change.kept.is_empty() => (v1::ImportAction::Unchanged, format!("stays {before}: {}", change.kept)),
        (None, _) => (v1::ImportAction::Create, after),
        (_, None) => (v1::ImportAction::Delete, format!("{before} is taken away")),
        _ => (v1::ImportAction::Update, format!("{before} becomes {after}")),
    };
    let subject = format!("{} {}", student.name, change.assignment_slug);
    v1::ImportRow { line: change.line, action: action.into(), subject, message }
}

/// A change of many grades in numbers.
pub fn grade_sums(answer: &v1::ChangeGradesResponse) -> Vec<(u32, &'static str)> {
    vec![(answer.changed, "changed"), (answer.unchanged, "unchanged")]
}

/// A roster's import in numbers.
pub fn roster_sums(answer: &v1::ImportRosterResponse) -> Vec<(u32, &'static str)> {
    let leaving = answer.rows.iter().filter(|row| row.action() == v1::ImportAction::Delete).count();
    let leaving = Some(u32::try_from(leaving).unwrap_or(u32::MAX)).filter(|count| *count > 0);
    let sums = [(answer.invited, "invited"), (answer.enrolled, "enrolled"), (answer.unchanged, "unchanged")];
    sums.into_iter().chain(leaving.map(|count| (count, "leaving"))).collect()
}

/// An import of teams in numbers.
pub fn team_sums(answer: &v1::ImportTeamsResponse) -> Vec<(u32, &'static str)> {
    vec![(answer.moved, "moved"), (answer.unchanged, "unchanged")]
}

/// An import of accounts in numbers.
pub fn account_sums(answer: &v1::ImportUsersResponse) -> Vec<(u32, &'static str)> {
    vec![(answer.created, "created"), (answer.unchanged, "unchanged")]
}
