//! The queries that the leak tests run: every read method, called on every object in the scene.

use lectern_proto::v1;
use prost::Message;

use crate::access::prelude::*;
use crate::fixture::HOUR_MS;
use crate::requests::admin::{accounts, auth, codes, gates, links, own_records, retention, ssh_keys, terms, tutors};
use crate::requests::course::{calendar, course_base, courses, home, materials, search};
use crate::requests::coursework::{
    activity, assignments, attempts, attendance, drafts, files, history, receipts, uploads,
};
use crate::requests::deadlines::{allowances, extension_requests, extensions, late_work, outages};
use crate::requests::grading::{
    accesses, audit, bulk, comments, feedback, graders, grades, recalculation, regrades, rubrics,
};
use crate::requests::messages::{announcements, help_queue, mail, notifications, threads};
use crate::requests::people::{enrollments, join_codes, sections, teams};
use crate::requests::quizzes::proctoring;
use crate::requests::results::{course_grade, gradebook, grading_policy, registrar, statistics};
use crate::requests::{checks, quizzes};
use crate::store::refusal;
use crate::tests::leaks::COURSE;
use crate::tests::leaks::scene::Scene;

pub(crate) const ASSIGNMENTS: [&str; 9] =
    ["hw1", "past", "unpublished", "locked", "exam", "checked", "blind", "blind-past", "blind-team"];

/// A query to run: the name of its request type, and a function that returns the encoded response.
pub(crate) type Question<'a> = (&'static str, Box<dyn Fn(&View<'_>) -> refusal::Result<Vec<u8>> + 'a>);

/// Read methods that the leak tests don't have to cover, because they aren't about a course.
const EXEMPT_METHODS: [&str; 10] = [
    "CheckGate",
    "GetStatus",
    "ListJoinTokens",
    "ListMembershipEvents",
    "ListReceiptKeys",
    "ListTutors",
    "ListWorkers",
    "CheckItems",
    "CheckCourse",
    // Outages are cluster-wide and look the same to everyone.
    "ListOutages",
];

impl Scene {
    /// Runs every query as `who` and returns the concatenated responses.
    pub(crate) fn all_responses(&self, who: &str) -> Vec<u8> {
        let mut answers = Vec::new();
        let about = ["", "ada", "bob"].into_iter().flat_map(Self::questions_about);
        for (_, question) in self.questions().into_iter().chain(about) {
            answers.extend(self.class.world.query(who, &*question).unwrap_or_default());
        }
        answers
    }

    #[allow(clippy::too_many_lines, reason = "a flat list of queries")]
    pub(crate) fn questions(&self) -> Vec<Question<'_>> {
        let mut all: Vec<Question<'_>> = Vec::new();
        /// Adds a query, with a request built from the given fields.
        macro_rules! ask {
            ($query:path, $request:ident { $($field:ident: $value:expr),* }) => {{
                #[allow(clippy::needless_update)]
                let request = v1::$request { $($field: $value,)* ..v1::$request::default() };
                all.push((stringify!($request), Box::new(move |view| Ok($query(view, &request)?.encode_to_vec()))));
            }};
        }
        let course = || COURSE.to_owned();
        ask!(home::get_home, GetHomeRequest {});
        ask!(auth::who_am_i, WhoAmIRequest {});
        ask!(calendar::list_dates, ListDatesRequest { from_ms: Some(0), all_kinds: true, cancelled: true });
        ask!(auth::list_tokens, ListTokensRequest {});
        ask!(outages::list_outages, ListOutagesRequest {});
        let now_ms = self.class.world.now_ms;
        let outage = Some(v1::OutageExtension {
            course: course(),
            started_at_ms: now_ms - 7 * 24 * HOUR_MS,
            ended_at_ms: Some(now_ms),
            reach_seconds: 0,
            extra_seconds: 3_600,
        });
        ask!(outages::plan_outage_extension, PlanOutageExtensionRequest { extension: outage });
        ask!(notifications::list_notifications, ListNotificationsRequest {});
        ask!(accounts::list_users, ListUsersRequest {});
        ask!(links::list_links, ListLinksRequest {});
        ask!(courses::list_courses, ListCoursesRequest {});
        ask!(courses::list_courses, ListCoursesRequest { all: true });
        ask!(courses::list_courses, ListCoursesRequest { left: true });
        ask!(sections::list_sections, ListSectionsRequest { course: course() });
        ask!(courses::get_course, GetCourseRequest { course: course() });
        ask!(terms::list_terms, ListTermsRequest {});
        ask!(teams::list_team_sets, ListTeamSetsRequest { course: course() });
        ask!(teams::list_teams, ListTeamsRequest { course: course(), team_set: "labs".to_owned() });
        ask!(join_codes::list_join_codes, ListJoinCodesRequest { course: course() });
        ask!(audit::list_audit, ListAuditRequest { course: course() });
        ask!(audit::list_audit, ListAuditRequest {});
        ask!(audit::list_audit, ListAuditRequest { course: course(), contains: "reason".into() });
        ask!(accesses::list_accesses, ListAccessesRequest { course: course() });
        ask!(enrollments::list_enrollments, ListEnrollmentsRequest { course: course() });
        ask!(enrollments::list_enrollments, ListEnrollmentsRequest { course: course(), removed: true });
        ask!(assignments::list_assignments, ListAssignmentsRequest { course: course() });
        ask!(materials::list_modules, ListModulesRequest { course: course() });
        ask!(materials::list_materials, ListMaterialsRequest { course: course() });
        ask!(gradebook::get_gradebook, GetGradebookRequest { course: course() });
        ask!(grades::list_my_grades, ListMyGradesRequest { course: course() });
        for user in ["", "ada", "bob"].map(str::to_owned) {
            ask!(recalculation::explain_scores, ExplainScoresRequest { course: course(), user: user });
        }
        let recalculate = v1::RecalculateGradesRequest { course: course(), lower: true, ..Default::default() };
        let changes = vec![v1::RuleChange { request: Some(v1::rule_change::Request::RecalculateGrades(recalculate)) }];
        ask!(recalculation::preview_rule_changes, PreviewRuleChangesRequest { course: course(), changes: changes });
        ask!(course_grade::explain_course_grade, ExplainCourseGradeRequest { course: course() });
        for user in ["ada", "bob"] {
            ask!(gradebook::get_student, GetStudentRequest { course: course(), user: user.into() });
        }
        ask!(grading_policy::get_grading_policy, GetGradingPolicyRequest { course: course() });
        ask!(statistics::get_statistics, GetStatisticsRequest { course: course() });
        ask!(course_base::list_course_base, ListCourseBaseRequest { course: course() });
        ask!(comments::list_comments, ListCommentsRequest { course: course() });
        ask!(late_work::list_extension_requests, ListExtensionRequestsRequest { course: course() });
        ask!(announcements::list_announcements, ListAnnouncementsRequest { course: course() });
        ask!(threads::list_threads, ListThreadsRequest { course: course() });
        ask!(attempts::list_submissions, ListSubmissionsRequest { course: course(), needs_grading: true });
        ask!(quizzes::list_items, ListItemsRequest { course: course() });
        ask!(threads::get_difficulties, GetDifficultiesRequest { course: course() });
        ask!(quizzes::get_topic_map, GetTopicMapRequest { course: course() });
        ask!(quizzes::list_mastery, ListMasteryRequest { course: course() });
        ask!(quizzes::list_mastery, ListMasteryRequest { course: course(), user: "bob".into() });
        ask!(quizzes::list_mastery, ListMasteryRequest { course: course(), with_practice: true });
        ask!(quizzes::list_mastery, ListMasteryRequest { course: course(), user: "bob".into(), with_practice: true });
        for number in 1..=2 {
            ask!(quizzes::get_item, GetItemRequest { course: course(), number: number });
        }
        ask!(help_queue::get_help_queue, GetHelpQueueRequest { course: course() });
        ask!(help_queue::get_help_statistics, GetHelpStatisticsRequest { course: course() });
        all.push(("SearchRequest", Box::new(|view| self.search_everything(view))));
        all.push(("csv", Box::new(|view| gradebook::csv_header(view, COURSE))));
        all.push((
            "csv",
            Box::new(|view| Ok(gradebook::csv_page(view, COURSE, &gradebook::csv_header(view, COURSE)?, None)?.0)),
        ));
        for number in 1..=6 {
            ask!(help_queue::get_ticket, GetTicketRequest { course: course(), number: number });
            ask!(threads::get_thread, GetThreadRequest { course: course(), number: number });
            ask!(threads::guard_answer, GuardAnswerRequest { course: course(), number: number, key: vec![1; 32] });
            ask!(tutors::prepare_answer, PrepareAnswerRequest { course: course(), number: number });
        }
        for material in ["open", "closed", "inside"].map(str::to_owned) {
            let pages = v1::ReadPagesRequest { course: course(), material: material.clone(), ..Default::default() };
            ask!(materials::list_openings, ListOpeningsRequest { course: course(), material: material.clone() });
            ask!(materials::get_material, GetMaterialRequest { course: course(), material: material });
            for (name, pages) in [("ReadPagesRequest", pages.clone()), ("RenderPageRequest", pages)] {
                all.push((name, Box::new(move |view| Ok(materials::material_file(view, &pages)?.1.encode_to_vec()))));
            }
        }
        for user in ["ada", "bob", "tom", "ines"].map(str::to_owned) {
            let codes = v1::IssueCodesRequest { course: course(), users: vec![user.clone()], renew: false };
            let people = move |view: &View<'_>| Ok(codes::people_for_codes(view, &codes)?.0.concat().into_bytes());
            all.push(("IssueCodesRequest", Box::new(people)));
            ask!(
                course_grade::explain_course_grade,
                ExplainCourseGradeRequest { course: course(), user: user.clone() }
            );
            ask!(accounts::get_user, GetUserRequest { user: user });
        }
        for assignment in ASSIGNMENTS.map(str::to_owned) {
            let named = || assignment.clone();
            ask!(assignments::get_assignment, GetAssignmentRequest { course: course(), assignment: named() });
            ask!(attempts::list_submissions, ListSubmissionsRequest { course: course(), assignment: named() });
            ask!(extensions::list_overrides, ListOverridesRequest { course: course(), assignment: named() });
            ask!(attendance::list_attendance, ListAttendanceRequest { course: course(), assignment: named() });
            ask!(proctoring::list_examinees, ListExamineesRequest { course: course(), assignment: named() });
            ask!(statistics::get_statistics, GetStatisticsRequest { course: course(), assignment: named() });
            ask!(activity::get_activity, GetActivityRequest { course: course(), assignment: named() });
            ask!(course_grade::list_admissions, ListAdmissionsRequest { course: course(), assignment: named() });
            ask!(drafts::get_draft, GetDraftRequest { course: course(), assignment: named() });
            ask!(drafts::list_draft_revisions, ListDraftRevisionsRequest { course: course(), assignment: named() });
            ask!(threads::list_threads, ListThreadsRequest { course: course(), assignment: named() });
            ask!(rubrics::get_rubric, GetRubricRequest { course: course(), assignment: named() });
            ask!(graders::get_grading_progress, GetGradingProgressRequest { course: course(), assignment: named() });
            ask!(graders::list_grading_holds, ListGradingHoldsRequest { course: course(), assignment: named() });
            ask!(quizzes::get_quiz, GetQuizRequest { course: course(), assignment: named(), with_assignment: true });
            ask!(quizzes::list_quiz_attempts, ListQuizAttemptsRequest { course: course(), assignment: named() });
            ask!(quizzes::get_item_statistics, GetItemStatisticsRequest { course: course(), assignment: named() });
            ask!(checks::get_checker, GetCheckerRequest { course: course(), assignment: named() });
            ask!(checks::list_approvals, ListApprovalsRequest {});
            ask!(checks::get_public_run, GetPublicRunRequest { course: course(), assignment: named() });
            ask!(checks::list_checks, ListChecksRequest { course: course(), assignment: named() });
            // A student can guess the name of a hidden test.
            for test in ["open", "hidden-test-of-the-checker"].map(str::to_owned) {
                ask!(
                    help_queue::list_test_answers,
                    ListTestAnswersRequest { course: course(), assignment: named(), failed_tests: vec![test.clone()] }
                );
                ask!(
                    help_queue::preview_ticket,
                    PreviewTicketRequest { course: course(), assignment: named(), test: test }
                );
            }
            let students = vec![v1::StudentFeedback { user: "bob".into(), ..Default::default() }];
            let given =
                v1::GiveFeedbackRequest { course: course(), assignment: named(), students, ..Default::default() };
            let what = Some(v1::change_grades_request::What::Csv(b"student,score\nbob,0\n".to_vec()));
            let import = v1::ChangeGradesRequest { course: course(), assignment: named(), what, ..Default::default() };
            let write = Some(v1::ScoreWrite { request: Some(v1::score_write::Request::ChangeGrades(import)) });
            ask!(recalculation::preview_score_write, PreviewScoreWriteRequest { course: course(), write: write });
            ask!(
                recalculation::prepare_grade,
                PrepareGradeRequest { course: course(), assignment: named(), user: "bob".into(), score: Some(0) }
            );
            ask!(feedback::preview_feedback, PreviewFeedbackRequest { feedback: Some(given) });
        }
        for id in &self.file_ids {
            // `ReadFilePages` and `Download` both check permissions with `open_file`.
            all.push(("ReadFilePagesRequest", Box::new(move |view| Ok(files::open_file(view, id)?.encode_to_vec()))));
        }
        ask!(files::read_files, ReadFilesRequest { file_ids: self.file_ids.clone() });
        for upload_id in self.upload_ids.iter().cloned() {
            ask!(uploads::get_upload, GetUploadRequest { upload_id: upload_id });
        }
        ask!(tutors::list_tutors, ListTutorsRequest {});
        ask!(bulk::list_grade_changes, ListGradeChangesRequest { course: course() });
        ask!(registrar::get_final_grades, GetFinalGradesRequest { course: course() });
        ask!(allowances::list_allowances, ListAllowancesRequest { course: course() });
        ask!(allowances::list_allowances, ListAllowancesRequest { course: course(), user: "bob".into() });
        ask!(extension_requests::list_time_requests, ListTimeRequestsRequest { course: course() });
        ask!(regrades::list_regrades, ListRegradesRequest { course: course() });
        ask!(retention::get_retention, GetRetentionRequest { course: course() });
        ask!(retention::preview_deletion, PreviewDeletionRequest { course: course() });
        ask!(retention::preview_deletion, PreviewDeletionRequest { user: "bob".into() });
        for token in [String::new(), crate::to_hex(&self.class.course_id)] {
            ask!(own_records::list_own_records, ListOwnRecordsRequest { page_token: token });
        }
        ask!(mail::get_mail_settings, GetMailSettingsRequest {});
        ask!(mail::list_refused_addresses, ListRefusedAddressesRequest {});
        ask!(ssh_keys::list_ssh_keys, ListSshKeysRequest {});
        ask!(gates::list_gates, ListGatesRequest {});
        all
    }

    /// Returns the queries about one student's work. If `user` is empty, the queries ask for the caller's own work.
    pub(crate) fn questions_about<'a>(user: &str) -> Vec<Question<'a>> {
        let mut all: Vec<Question<'a>> = Vec::new();
        for assignment in ASSIGNMENTS {
            /// Adds a query about this student's work.
            macro_rules! ask {
                ($query:path, $request:ident, $answer:expr) => {{
                    let (course, assignment, user) = (COURSE.to_owned(), assignment.to_owned(), user.to_owned());
                    #[allow(clippy::needless_update, reason = "some requests have more fields")]
                    let request = v1::$request { course, assignment, user, ..v1::$request::default() };
                    all.push((stringify!($request), Box::new(move |view| Ok($answer($query(view, &request)?)))));
                }};
            }
            ask!(attempts::get_submission, GetSubmissionRequest, |it: v1::GetSubmissionResponse| it.encode_to_vec());
            ask!(attempts::list_attempts, ListAttemptsRequest, |it: v1::ListAttemptsResponse| it.encode_to_vec());
            ask!(history::get_history, GetHistoryRequest, |it: v1::GetHistoryResponse| it.encode_to_vec());
            ask!(quizzes::get_quiz_attempt, GetQuizAttemptRequest, |it: v1::GetQuizAttemptResponse| it.encode_to_vec());
            ask!(recalculation::explain_scores, ExplainScoresRequest, |it: v1::ExplainScoresResponse| it
                .encode_to_vec());
            ask!(bulk::list_score_notes, ListScoreNotesRequest, |it: v1::ListScoreNotesResponse| it.encode_to_vec());
            ask!(rubrics::get_marking, GetMarkingRequest, |it: v1::GetMarkingResponse| it.encode_to_vec());
            ask!(checks::get_check, GetCheckRequest, |it: v1::GetCheckResponse| it.encode_to_vec());
            ask!(receipts::get_receipt, GetReceiptRequest, |it: receipts::ReceiptData| it.submission.encode_to_vec());
        }
        all
    }
}

macro_rules! kinds {
    ($($service:ident, $method:ident, $request:ident, $response:ident, $kind:ident, $additive:literal;)*) => {
        /// The name and kind of every unary method.
        const KINDS: &[(&str, &str)] = &[$((stringify!($method), stringify!($kind))),*];
    };
}

lectern_proto::unary_methods!(kinds, {});

#[test]
fn leak_tests_cover_every_read_method() {
    let scene = Scene::new();
    let asked: Vec<&str> =
        scene.questions().into_iter().chain(Scene::questions_about("")).map(|(name, _)| name).collect();
    let reads: Vec<&str> = KINDS.iter().filter(|(_, kind)| *kind == "Read").map(|(method, _)| *method).collect();
    assert!(reads.len() > 40, "too few read methods were found");
    for method in reads {
        let is_asked = asked.contains(&&*format!("{method}Request"));
        assert!(
            is_asked || EXEMPT_METHODS.contains(&method),
            "add the new read {method} to `questions` or EXEMPT_METHODS"
        );
    }
}

impl Scene {
    /// Returns the response to a search. The search index used here matches all text in the course, and doesn't check
    /// permissions itself.
    fn search_everything(&self, view: &View<'_>) -> refusal::Result<Vec<u8>> {
        let (store, course_id) = (view.store, &self.class.course_id);
        let mut candidates = Vec::new();
        for thing in search::documents(store, CourseId::new(course_id))? {
            let Some(head) = search::document_meta(store, CourseId::new(course_id), &thing)? else { continue };
            let pages = match search::text(store, CourseId::new(course_id), &thing)? {
                Some(search::Text::Pages(pages)) => pages,
                Some(search::Text::File(_, file)) => vec![v1::Page { number: 1, text: file.name, scanned: false }],
                None => Vec::new(),
            };
            let title = v1::Page::default();
            candidates.extend([title].into_iter().chain(pages).map(|page| search::Candidate {
                course_id: course_id.clone(),
                name: thing.name(),
                stamp: head.stamp.clone(),
                text_stamp: head.text_stamp.clone(),
                page: page.number,
                excerpt: vec![v1::SearchPart { text: page.text, found: true }],
            }));
        }
        let hits = search::check_candidates(view, candidates)?;
        Ok(v1::SearchResponse { hits, incomplete: false }.encode_to_vec())
    }
}
