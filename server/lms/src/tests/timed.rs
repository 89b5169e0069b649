//! A programming exam, from its settings to its grades. It is open from 10:00 to 11:30, with 60 minutes and a code.

use lectern_proto::v1::{self, AssignmentSettings, OverriddenDate, OverrideSettings, SubmissionType, TestVisibility};
use lectern_proto::{POINT, PUBLIC_TESTS, contract};

use crate::fixture::late::daily;
use crate::fixture::{Class, HOUR_MS, MINUTE_MS, RunResult, cs101, on};
use crate::requests::checks::fixture::{CheckFixture, graded, report_of, test};

const EXAM: &str = "hw1";
const CODE: &str = "barn owl";

struct Hall {
    class: Class,
    midnight_ms: i64,
}

impl Hall {
    /// Sets up the exam at 09:00. The course has a late penalty, a grace period and a score for missing work.
    fn new() -> Self {
        let mut class = Class::new();
        class.add_student("cy");
        let accommodation = v1::UpdateEnrollmentRequest { user: "cy".into(), extra_time_percent: Some(50), ..cs101() };
        class.send("ines", accommodation).unwrap();
        class.set_policy(v1::GradingPolicy { missing_percent: Some(0), ..daily(10, 0) }).unwrap();

        let mut hall = Self { midnight_ms: class.world.now_ms - 9 * HOUR_MS, class };
        let attachments_upload_id = hall.class.upload("ines", &[("secret.py", b"pass")]);
        let settings = Some(hall.settings());
        hall.class
            .send("ines", v1::CreateAssignmentRequest { slug: EXAM.into(), settings, attachments_upload_id, ..cs101() })
            .unwrap();
        hall
    }

    fn settings(&self) -> AssignmentSettings {
        AssignmentSettings {
            title: "Midterm".into(),
            description: "The secret task.".into(),
            points_possible: 10 * POINT,
            unlock_at_ms: Some(self.time(10, 0)),
            due_at_ms: Some(self.time(11, 30)),
            lock_at_ms: Some(self.time(11, 30)),
            submission_types: vec![SubmissionType::Files.into()],
            post_manually: true,
            published: true,
            time_limit_seconds: 3600,
            access_code: CODE.into(),
            exam: true,
            ..Default::default()
        }
    }

    fn add_tests(&mut self) {
        let files: [(&str, &[u8]); 2] = [("tests.zip", b"all"), (PUBLIC_TESTS, b"some")];
        let upload_id = self.class.upload_directory("ines", &files);

        let settings = Some(v1::CheckerSettings { upload_id, ..graded() });
        self.class.send("ines", v1::SetCheckerRequest { settings, ..on(EXAM) }).unwrap();
    }

    fn time(&self, hour: i64, minute: i64) -> i64 {
        self.midnight_ms + hour * HOUR_MS + minute * MINUTE_MS
    }

    fn at(&mut self, hour: i64, minute: i64) -> &mut Self {
        self.class.advance(self.time(hour, minute) - self.class.world.now_ms);
        self
    }

    fn start_with(&mut self, who: &str, code: &str) -> RunResult<v1::StartQuizAttemptResponse> {
        self.class
            .send(who, v1::StartQuizAttemptRequest { access_code: code.into(), timed_assignment: true, ..on(EXAM) })
    }

    fn start(&mut self, who: &str) {
        self.start_with(who, CODE).unwrap();
    }

    fn reopen(&mut self, user: &str, seconds: u32) {
        let request = v1::ReopenQuizAttemptsRequest { selection: Some(only(user)), seconds, ..on(EXAM) };
        self.class.send("tom", request).unwrap();
    }

    fn submit(&mut self, who: &str) -> v1::SubmitResponse {
        let content = self.class.world.now_ms.to_string();
        self.class.submit_files(who, EXAM, &[("main.py", content.as_bytes())]).unwrap()
    }

    fn submits_on_time(&mut self, who: &str) -> bool {
        self.submit(who).submission.is_some_and(|submission| !submission.late)
    }

    fn mine(&self, who: &str) -> v1::MySubmissionState {
        self.class.view_of(who).assignment(EXAM).unwrap().mine.unwrap()
    }

    #[track_caller]
    fn assert_end(&self, who: &str, hour: i64, minute: i64) {
        let mine = self.mine(who);
        let ends = [mine.due_at_ms, mine.lock_at_ms, mine.clock.map(|clock| clock.ends_at_ms)];
        assert_eq!(ends, [Some(self.time(hour, minute)); 3]);
    }

    fn cell(&self, user: &str) -> v1::GradebookCell {
        let found = self.class.ask("ines", &v1::GetStudentRequest { user: user.into(), ..cs101() }).unwrap();
        found.gradebook.unwrap().rows.remove(0).cells.remove(0)
    }

    fn counted(&self, who: &str) -> u32 {
        self.class.view_of(who).attempts(EXAM).unwrap().counted.unwrap().attempt
    }

    fn can_ask_tutor(&mut self, who: &str) -> bool {
        let request = v1::CreateThreadRequest {
            title: "How?".into(),
            body: "How?".into(),
            visibility: v1::ThreadVisibility::Private.into(),
            asked_of: v1::AskedOf::Tutor.into(),
            ..cs101()
        };
        self.class.send(who, request).is_ok()
    }

    /// Tries each route to the exam's content, and returns whether it gave any.
    fn routes(&self, who: &str) -> [bool; 6] {
        let class = &self.class;
        let starter = class.view_of("ines").assignment(EXAM).unwrap().attachments.remove(0);
        let tests_of = |user| class.ask(user, &v1::GetCheckerRequest { ..on(EXAM) }).unwrap().checker.unwrap().files;
        let public = tests_of("ines").into_iter().find(|file| file.name == PUBLIC_TESTS).unwrap();
        let can_open = |file: &v1::FileRef| class.can_open(who, &file.file_id);
        let has_content =
            |it: v1::Assignment| !it.attachments.is_empty() || !it.settings.unwrap().description.is_empty();
        [
            has_content(class.view_of(who).assignment(EXAM).unwrap()),
            has_content(class.view_of(who).assignments().unwrap().remove(0)),
            !class.ask(who, &v1::GetHistoryRequest { ..on(EXAM) }).unwrap().starters.is_empty(),
            !tests_of(who).is_empty(),
            can_open(&starter),
            can_open(&public),
        ]
    }
}

fn only(user: &str) -> v1::ExamineeSelection {
    v1::ExamineeSelection { users: vec![user.into()], ..Default::default() }
}

#[test]
fn content_is_readable_only_after_the_start() {
    let mut hall = Hall::new();
    hall.add_tests();
    assert_eq!(hall.start_with("ada", CODE).unwrap_err(), "NOT_UNLOCKED");
    hall.at(10, 5).class.by("ines").update_assignment(EXAM, |it| it.description = "Another secret.".into()).unwrap();

    assert_eq!(hall.start_with("ada", "crow").unwrap_err(), "WRONG_ACCESS_CODE");
    assert_eq!(hall.routes("ada"), [false; 6]);
    assert_eq!(hall.class.pledge("ada", EXAM, &[("main.py", b"pass")]).unwrap_err(), "NOT_UNLOCKED");
    assert!(!format!("{:?}", hall.class.view_of("ada").notifications()).contains("secret"));
    assert_eq!(hall.mine("ada").clock.unwrap().started_at_ms, None);

    hall.start("ada");
    assert_eq!(hall.routes("ada"), [true; 6]);
    assert_eq!(hall.at(12, 0).routes("ada"), [true; 6]);
    assert_eq!(hall.start_with("bob", CODE).unwrap_err(), "PAST_LOCK_DATE");
    assert_eq!(hall.routes("bob"), [false; 6], "he may still sit it another day");
}

#[test]
fn time_ends_at_the_limit_or_at_closing() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    hall.at(11, 0).assert_end("bob", 11, 30);
    hall.start("bob");

    hall.assert_end("ada", 11, 5);
    hall.assert_end("bob", 11, 30);
}

#[test]
fn extra_time_runs_past_closing() {
    let mut hall = Hall::new();
    hall.at(10, 20).start("cy");
    hall.assert_end("cy", 11, 50);

    hall.at(11, 45);
    assert!(!hall.mine("cy").missing && !hall.cell("cy").missing);
    assert_eq!([hall.cell("cy").score, hall.cell("bob").score], [None, Some(0)]);
    assert!(hall.submits_on_time("cy"));
}

#[test]
fn work_after_the_end_needs_an_instructor() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    hall.start("bob");
    assert!(hall.at(10, 50).submits_on_time("ada"));

    hall.at(11, 5).class.advance(1);
    assert_eq!(hall.cell("bob").score, Some(0), "there is no grace period");
    for who in ["ada", "bob"] {
        let request = hall.submit(who).extension_request.unwrap();
        hall.class.by("ines").accept_late_work(request.request_id).unwrap();
    }

    assert_eq!(hall.counted("ada"), 1);
    assert!(hall.class.by("ada").choose_attempt(EXAM, 2).is_err(), "her own end locks the choice");
    hall.class.by("ines").grade_attempt(EXAM, "bob", 1, 8).unwrap();
    assert_eq!(hall.cell("bob").score, Some(8 * POINT));
}

#[test]
fn upload_counts_from_its_declaration() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    let pledge_id = hall.at(11, 5).class.pledge_and_send("ada", EXAM);

    let done = hall.at(11, 6).class.submit("ada", EXAM, "", &pledge_id).unwrap();
    assert!(!done.submission.unwrap().late);
}

#[test]
fn added_time_moves_the_end() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    let add_time = v1::AddQuizTimeRequest { selection: Some(only("ada")), seconds: 600, ..on(EXAM) };
    hall.at(11, 4).class.send("tom", add_time).unwrap();

    hall.at(11, 10).assert_end("ada", 11, 15);
    assert!(hall.mine("ada").under_way && hall.cell("ada").score.is_none());
    assert!(hall.submits_on_time("ada"));

    let examinees = hall.class.ask("tom", &v1::ListExamineesRequest { ..on(EXAM) }).unwrap().examinees;
    let ada = examinees.iter().find(|it| it.started_at_ms.is_some()).unwrap();
    assert_eq!((ada.submissions, ada.last_submitted_at_ms), (Some(1), Some(hall.time(11, 10))));
}

#[test]
fn finishing_closes_and_reopening_continues() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    assert!(!hall.can_ask_tutor("ada"));

    hall.at(10, 30).class.send("ada", v1::FinishQuizAttemptRequest { attempt: 1, ..on(EXAM) }).unwrap();
    assert!(!hall.at(10, 31).submits_on_time("ada"));
    assert!(hall.can_ask_tutor("ada") && hall.cell("ada").missing);
    assert!(!hall.mine("ada").over, "the tutor must not explain the solution while others work");
    assert_eq!(hall.start_with("ada", CODE).unwrap_err(), "ATTEMPT_OVER");

    hall.at(12, 0).reopen("ada", 1200);
    hall.at(12, 10).assert_end("ada", 12, 20);
    assert_eq!(hall.cell("ada").score, None);
    assert!(hall.submits_on_time("ada") && !hall.can_ask_tutor("ada"));
    assert_eq!(hall.at(12, 21).mine("ada").attempts_used, 1);
}

#[test]
fn proctor_ends_an_exam_and_can_undo_it() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    hall.submit("ada");

    let end = v1::EndQuizAttemptsRequest { users: vec!["ada".into()], ..on(EXAM) };
    hall.at(10, 30).class.send("tom", end).unwrap();
    assert!(!hall.at(10, 31).submits_on_time("ada"));
    assert_eq!(hall.mine("ada").attempts_used, 1);

    hall.at(10, 40).reopen("ada", 0);
    hall.assert_end("ada", 11, 15);
}

#[test]
fn exam_can_be_ended_for_good_twice() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");

    let end = v1::EndQuizAttemptsRequest { users: vec!["ada".into()], no_more_attempts: true, ..on(EXAM) };
    for minute in [30, 35] {
        hall.at(10, minute).class.send("tom", end.clone()).unwrap();
    }

    hall.at(10, 40).reopen("ada", 0);
    hall.assert_end("ada", 11, 15);
}

/// Reopens the exam for everyone. Returns who continues, who had finished, and who was in an earlier sitting.
fn reopen_room(hall: &mut Hall, skip_finished: bool) -> RunResult<[String; 3]> {
    let request = v1::ReopenQuizAttemptsRequest {
        selection: Some(v1::ExamineeSelection { everyone: true, ..Default::default() }),
        seconds: 600,
        skip_finished,
        skip_earlier_sittings: true,
        ..on(EXAM)
    };
    let done = hall.class.send("tom", request)?;

    Ok([done.examinees, done.finished, done.earlier_sittings].map(|examinees| {
        let mut names: Vec<String> = examinees.into_iter().map(|it| it.student.unwrap().username).collect();
        names.sort();
        names.join(" ")
    }))
}

fn move_sitting(hall: &mut Hall, user: &str, opens_ms: i64) {
    let date = |at_ms| Some(OverriddenDate { at_ms: Some(at_ms) });
    let closes = date(opens_ms + HOUR_MS);
    let settings = OverrideSettings { unlock: date(opens_ms), due: closes, lock: closes, ..Default::default() };
    hall.class.set_override(EXAM, user, settings);
}

#[test]
fn reopening_the_room_leaves_out_those_who_finished() {
    let mut hall = Hall::new();
    hall.at(10, 0).start("ada");
    hall.at(10, 10).class.send("ada", v1::FinishQuizAttemptRequest { attempt: 1, ..on(EXAM) }).unwrap();
    hall.at(10, 20).start("bob");

    assert_eq!(reopen_room(hall.at(11, 25), true).unwrap(), ["bob", "ada", ""]);
    assert!(hall.submits_on_time("bob") && !hall.submits_on_time("ada"));
    assert_eq!(reopen_room(&mut hall, false).unwrap(), ["ada", "", ""]);
}

#[test]
fn reopening_the_room_leaves_out_earlier_sittings() {
    let mut hall = Hall::new();
    let opens_ms = hall.time(11, 0);
    move_sitting(&mut hall, "bob", opens_ms);
    hall.at(10, 0).start("ada");
    hall.start("cy");

    assert_eq!(reopen_room(hall.at(11, 1), true).unwrap_err(), "WRONG_STATE", "nobody has started the second one");
    hall.start("bob");

    assert_eq!(reopen_room(hall.at(12, 5), true).unwrap(), ["bob", "", "ada cy"]);
    assert!(!hall.submits_on_time("ada"));
}

/// Cy's extra time reaches into the second sitting, but doesn't make the two into one.
#[test]
fn sittings_within_the_same_dates_are_told_apart() {
    let mut hall = Hall::new();
    hall.at(10, 0).start("ada");
    hall.start("cy");
    hall.at(11, 15).start("bob");

    assert_eq!(reopen_room(hall.at(11, 35), false).unwrap(), ["bob", "", "ada cy"]);
}

#[test]
fn reopening_one_student_begins_no_sitting() {
    let mut hall = Hall::new();
    let tomorrow_ms = hall.time(34, 0);
    move_sitting(&mut hall, "cy", tomorrow_ms);
    hall.at(10, 0).start("ada");
    hall.start("bob");

    hall.at(11, 2).reopen("ada", 600);

    assert_eq!(reopen_room(hall.at(11, 3), true).unwrap(), ["bob", "", ""]);
}

#[test]
fn outage_stops_every_running_clock() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    hall.at(11, 0).start("bob");

    hall.at(11, 3).class.world.now_ms += 3 * MINUTE_MS;
    hall.class.end_outage(3 * MINUTE_MS);
    hall.assert_end("ada", 11, 8);
    hall.assert_end("bob", 11, 33);

    assert!(hall.at(11, 7).submits_on_time("ada"));
    assert!(hall.at(11, 34).submit("bob").extension_request.is_some());
}

#[test]
fn exam_resumes_without_the_code_and_ends_by_itself() {
    let mut hall = Hall::new();
    hall.at(10, 5).start("ada");
    hall.submit("ada");

    let again = hall.at(10, 40).start_with("ada", "").unwrap();
    assert_eq!((again.resumed, again.ends_at_ms), (true, Some(hall.time(11, 5))));

    let mine = hall.at(11, 6).mine("ada");
    assert!(!mine.under_way && mine.clock.unwrap().timed_out);
    assert_eq!(mine.attempts_used, 1);
}

#[test]
fn starting_counts_as_fetching_the_starter_files() {
    let mut hall = Hall::new();
    hall.at(10, 5).class.send("bob", v1::MarkStarterFetchedRequest { ..on(EXAM) }).unwrap();
    hall.start("ada");
    let history = |hall: &Hall, who| hall.class.ask(who, &v1::GetHistoryRequest { ..on(EXAM) }).unwrap();
    assert!(!history(&hall, "ada").needs_fetch_mark);

    hall.class.by("ines").update_assignment(EXAM, |it| it.allowed_extensions = vec!["py".into()]).unwrap();
    hall.start("bob");
    assert_eq!(["ada", "bob"].map(|who| history(&hall, who).starters.len()), [2, 1]);
}

#[test]
fn hidden_tests_wait_for_the_last_student() {
    let mut hall = Hall::new();
    hall.add_tests();
    hall.class.world.person("robin", v1::AccountRights { runner: true, ..Default::default() });
    hall.at(10, 20).start("ada");
    hall.start("cy");
    hall.submit("ada");

    let mut checks = CheckFixture { class: hall.class };
    let lease = checks.lease("robin", 1).remove(0);
    let report = report_of(vec![test("later", 0, TestVisibility::AfterDueDate)]);
    checks.report("robin", &lease, v1::CheckReport { output: "syntax error".into(), ..report });
    let seen = |checks: &CheckFixture| checks.check("ada", "").unwrap().report.unwrap();
    assert_eq!(seen(&checks).output, "syntax error");

    checks.class.advance(85 * MINUTE_MS);
    assert!(seen(&checks).tests.is_empty(), "it has closed, but cy is still working");
    checks.class.advance(6 * MINUTE_MS);
    assert_eq!(seen(&checks).tests.len(), 1);
}

#[test]
fn posting_shows_no_hidden_test_before_the_last_sitting() {
    let mut hall = Hall::new();
    let date = |hour| Some(OverriddenDate { at_ms: Some(hall.time(hour, 0)) });
    let afternoon = OverrideSettings { unlock: date(14), due: date(16), lock: date(16), ..Default::default() };
    let make_up = OverrideSettings { unlock: date(18), due: date(20), lock: date(20), ..Default::default() };
    hall.class.add_section("Afternoon", EXAM, afternoon);
    hall.class.move_to("bob", "Afternoon");
    hall.add_tests();
    hall.class.world.person("robin", v1::AccountRights { runner: true, ..Default::default() });
    hall.at(10, 20).start("ada");
    hall.submit("ada");

    let mut checks = CheckFixture { class: hall.class };
    let lease = checks.lease("robin", 1).remove(0);
    checks.report("robin", &lease, report_of(vec![test("later", 5, TestVisibility::AfterPublished)]));
    checks.class.by("ines").post_grades(EXAM).unwrap();
    checks.class.advance(0);

    let seen = |checks: &CheckFixture| checks.check("ada", "").unwrap().report.unwrap();
    assert!(seen(&checks).tests.is_empty(), "ada is still working");
    checks.class.advance(100 * MINUTE_MS);
    assert!(seen(&checks).tests.is_empty(), "only the morning's sitting has closed");
    checks.class.advance(4 * HOUR_MS + MINUTE_MS);
    assert_eq!(seen(&checks).tests.len(), 1);

    checks.class.set_override(EXAM, "cy", make_up);
    assert!(seen(&checks).tests.is_empty(), "cy has a make-up date");
    checks.class.advance(4 * HOUR_MS);
    assert_eq!(seen(&checks).tests.len(), 1);
}

#[test]
fn conflicting_settings_are_refused() {
    type Edit = fn(&mut AssignmentSettings);
    let edits: [(&str, Edit); 10] = [
        ("teams", |it| it.team_set = "labs".into()),
        ("late", |it| it.late_rule = Some(v1::LateRule::default())),
        ("retake", |it| it.retake = Some(v1::Retake::default())),
        ("attempts", |it| it.allowed_attempts = 3),
        ("points_for_submitting", |it| it.points_for_submitting = true),
        ("post_manually", |it| it.post_manually = false),
        ("types", |it| it.submission_types.push(SubmissionType::Text.into())),
        ("closes", |it| it.lock_at_ms = None),
        ("due", |it| it.due_at_ms = it.unlock_at_ms),
        ("access_code", |it| it.time_limit_seconds = 0),
    ];
    let mut hall = Hall::new();
    hall.class.team_up();

    for (name, edit) in edits {
        let mut settings = hall.settings();
        edit(&mut settings);
        assert_eq!(lectern_grading::timed::check(&settings).unwrap_err().setting, name);
        assert_eq!(hall.class.by("ines").create_assignment("other", settings).unwrap_err(), "INVALID_ARGUMENT");
        assert_eq!(hall.class.by("ines").update_assignment(EXAM, edit).unwrap_err(), "INVALID_ARGUMENT");
    }
}

#[test]
fn limit_is_fixed_once_open_and_must_fit_extensions() {
    let mut hall = Hall::new();
    let untimed =
        AssignmentSettings { time_limit_seconds: 0, access_code: String::new(), exam: false, ..hall.settings() };
    hall.class.by("ines").create_assignment("other", untimed.clone()).unwrap();
    let attempt = OverrideSettings { extra_attempts: 1, ..Default::default() };
    hall.class.set_override("other", "ada", attempt);

    let add_limit =
        |class: &mut Class| class.by("ines").update_assignment("other", |it| it.time_limit_seconds = 60).unwrap_err();
    assert_eq!(add_limit(&mut hall.class), "INVALID_ARGUMENT");
    let extension = v1::SetOverrideRequest { user: "ada".into(), settings: Some(attempt), ..on(EXAM) };
    assert_eq!(hall.class.send("ines", extension).unwrap_err(), "INVALID_ARGUMENT");

    hall.at(10, 0);
    assert_eq!(add_limit(&mut hall.class), "WRONG_STATE");
    assert_eq!(hall.class.by("ines").update_assignment(EXAM, |it| *it = untimed).unwrap_err(), "WRONG_STATE");
}

#[test]
fn section_sits_it_in_its_own_window() {
    let mut hall = Hall::new();
    let date = |hour| Some(OverriddenDate { at_ms: Some(hall.time(hour, 0)) });
    let window = OverrideSettings { unlock: date(14), due: date(16), lock: date(16), ..Default::default() };
    hall.class.add_section("Afternoon", EXAM, window);
    hall.class.move_to("bob", "Afternoon");

    hall.at(10, 5).start("ada");
    assert_eq!(hall.start_with("bob", CODE).unwrap_err(), "NOT_UNLOCKED");
    hall.class.move_to("ada", "Afternoon");
    assert!(hall.submits_on_time("ada"), "a running exam survives the move");

    hall.at(14, 10).start("bob");
    hall.assert_end("bob", 15, 10);
}

#[test]
fn only_instructors_proctor_an_anonymous_exam() {
    let mut hall = Hall::new();
    hall.class.by("ines").update_assignment(EXAM, |it| it.anonymous_grading = true).unwrap();

    let request = v1::ListExamineesRequest { ..on(EXAM) };
    assert!(hall.class.ask("ines", &request).is_ok());
    assert_eq!(hall.class.ask("tom", &request).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn older_apps_cannot_start_or_clear_the_limit() {
    let mut hall = Hall::new();
    let old_start = v1::StartQuizAttemptRequest { access_code: CODE.into(), ..on(EXAM) };
    assert_eq!(hall.at(10, 5).class.send("ada", old_start).unwrap_err(), "WRONG_TYPE");

    let method = "/lectern.v1.AssignmentService/UpdateAssignment";
    hall.class.world.unknown_fields = contract::unknown_fields(method, Some("0.4.0")).unwrap();
    let edited = hall.class.by("ines").update_assignment(EXAM, |it| {
        it.time_limit_seconds = 0;
        it.access_code.clear();
        it.exam = false;
    });
    assert_eq!(edited.unwrap().assignment.unwrap().settings, Some(hall.settings()));

    hall.start("ada");
    assert_eq!(hall.class.view_of("ada").assignment(EXAM).unwrap().settings.unwrap().access_code, "");
}
