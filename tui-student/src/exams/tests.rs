//! A student sits a timed assignment on the assignment screen and in the workbench.

use lectern_client::WatchItem;
use lectern_frontend::features::coursework::sitting::announcements::{Announcements, LatestAnnouncements};
use lectern_frontend::features::coursework::sitting::{self, SittingStatus, Status};
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::remote::Failure;

use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentDetails;
use crate::home::HomeData;
use crate::submissions::{Attempts, MyAttempts};
use crate::submit::sending::{PickedFile, PickedFiles};
use crate::tests::server::{ServerMode, WithEffects, queued_in_outage, respond};
use crate::tests::{NOW_MS, open, sample_assignment};
use crate::workbench::rescue::UnsentWork;
use crate::workbench::tests::{files, folder};
use crate::workbench::{FolderChange, FolderDigests};

const MINUTE_MS: i64 = 60_000;

/// The app, and the state of its server and its folder.
struct Sitting {
    app: Harness<Student>,
    now_ms: i64,
    clock: v1::Clock,
    is_running: bool,
    /// The digest of `sort.py` in the folder. The submitted one is 1.
    digest: u8,
    announcements: Vec<v1::Announcement>,
}

impl Sitting {
    /// Opens an exam of an hour, half an hour before it closes.
    fn new() -> Self {
        let clock = v1::Clock {
            time_limit_seconds: 3600,
            needs_access_code: true,
            ends_at_ms: NOW_MS + 30 * MINUTE_MS,
            ..Default::default()
        };
        let app = open(AssignmentScreen::new(sample_assignment()));
        let mut sitting = Self { app, now_ms: NOW_MS, clock, is_running: false, digest: 1, announcements: Vec::new() };
        sitting.serve();
        sitting
    }

    fn in_workbench() -> Self {
        let mut sitting = Self::new();
        sitting.clock.started_at_ms = Some(NOW_MS);
        sitting.is_running = true;
        sitting.notify();

        sitting.app.keys("b");
        sitting.serve();
        sitting
    }

    fn serve(&mut self) {
        let settings = v1::AssignmentSettings {
            time_limit_seconds: 3600,
            submission_types: vec![v1::SubmissionType::Files.into()],
            ..Default::default()
        };
        let mine = v1::MySubmissionState { clock: Some(self.clock), under_way: self.is_running, ..Default::default() };
        let assignment = v1::Assignment { settings: Some(settings), mine: Some(mine), ..Default::default() };
        let stored = v1::FileRef { name: "sort.py".into(), digest: vec![1], ..Default::default() };
        let attempts = vec![v1::Submission { attempt: 1, files: vec![stored], ..Default::default() }];
        let local = v1::FileDeclaration { name: "sort.py".into(), digest: vec![self.digest], ..Default::default() };

        let now_ms = self.now_ms;
        let status = Status {
            sitting: sitting::Sitting::of_assignment(&sample_assignment(), &assignment),
            assignment: assignment.clone(),
            timed_out: self.clock.timed_out,
            now_ms,
        };
        let announcements = Announcements { all: self.announcements.clone() };
        let unsent = if self.digest == 1 { Vec::new() } else { vec![folder().join("sort.py")] };
        let scan = |effect: &Effect| {
            let files = vec![PickedFile { name: "sort.py".into(), size: 212 }];
            let picked = PickedFiles { files, ..PickedFiles::default() };
            matches!(effect, Effect::ScanFiles(_)).then(|| vec![Message::LookedAt(Ok(picked))])
        };

        self.app.serve_with(&mut WithEffects(ServerMode::Ready, scan), |call| {
            call.query(|_: &SittingStatus| status.clone());
            call.query(|_: &LatestAnnouncements| announcements.clone());
            call.query(|_: &UnsentWork| unsent.clone());
            call.query(|_: &AssignmentDetails| (assignment.clone(), now_ms));
            call.query(|_: &MyAttempts| Attempts { attempts: attempts.clone(), ..Attempts::default() });
            call.query(|_: &FolderDigests| vec![local.clone()]);
        });
    }

    fn notify(&mut self) {
        self.app.event(v1::EventKind::Assignment);
        self.serve();
    }

    fn wait(&mut self, ms: i64) {
        self.now_ms += ms;
        self.app.advance_time(ms);
        self.serve();
    }

    fn edit(&mut self) {
        self.digest += 1;
        self.app.answer_query::<FolderChange>(Ok(files(self.digest.into())));
        self.serve();
    }

    fn end(&mut self, timed_out: bool) {
        self.is_running = false;
        self.clock.timed_out = timed_out;
        self.notify();
    }

    fn press(&mut self, keys: &str) {
        for key in keys.split_whitespace() {
            self.app.keys(key);
            self.serve();
        }
    }

    fn correct(&mut self, exam: &str, body: &str) {
        self.announcements.push(v1::Announcement {
            title: "Task 2".into(),
            body: body.into(),
            assignment_slug: exam.into(),
            ..Default::default()
        });
        self.app.event(v1::EventKind::Announcement);
        self.serve();
    }

    /// Submits the folder, and answers with `messages`.
    fn submit(&mut self, messages: impl FnOnce(&Effect) -> Vec<Message>) {
        self.press("ctrl-s ctrl-s y");
        let messages = messages(self.app.effects().find(|it| matches!(it, Effect::Submit(_))).unwrap());
        let request = self.app.expect(|it| matches!(it, Effect::Submit(_)));
        self.app.finish(&request, messages);
    }

    fn folders_sent(&self) -> usize {
        self.app.effects().filter(|effect| matches!(effect, Effect::Submit(_))).count()
    }
}

#[test]
fn latecomer_is_told_before_the_clock_starts() {
    let mut app = Sitting::new().app;
    app.keys("enter");
    app.type_text("owl");
    app.assert_shows("only 30 minutes");
    assert!(app.sent::<v1::StartQuizAttemptRequest>().is_empty());

    app.keys("enter");
    assert_eq!(app.last::<v1::StartQuizAttemptRequest>().access_code, "owl");
    app.assert_shows("Waiting for the server");
}

#[test]
fn wrong_code_can_be_corrected() {
    let mut app = Sitting::new().app;
    app.keys("enter enter");
    assert!(app.sent::<v1::StartQuizAttemptRequest>().is_empty());

    app.type_text("ow");
    app.keys("enter");
    app.answer_change::<v1::StartQuizAttemptRequest>(Err(Failure::local("wrong code")));
    app.assert_shows("Not started");

    app.type_text("l");
    app.keys("enter");
    assert_eq!(app.last::<v1::StartQuizAttemptRequest>().access_code, "owl");
}

#[test]
fn start_reads_only_the_assignment() {
    let mut app = Sitting::new().app;
    let reads = |app: &Harness<Student>| (app.sent::<AssignmentDetails>().len(), app.sent::<MyAttempts>().len());
    let (assignments, attempts) = reads(&app);

    app.keys("enter");
    app.type_text("owl");
    app.keys("enter");
    app.event(v1::EventKind::Assignment);
    app.answer_change::<v1::StartQuizAttemptRequest>(Ok(v1::StartQuizAttemptResponse::default()));
    app.answer_query::<AssignmentDetails>(Ok((v1::Assignment::default(), NOW_MS)));
    assert_eq!(reads(&app), (assignments + 1, attempts));
}

#[test]
fn starting_without_a_code_asks_first() {
    let mut sitting = Sitting::new();
    sitting.clock.needs_access_code = false;
    sitting.notify();

    sitting.app.keys("enter");
    assert!(sitting.app.sent::<v1::StartQuizAttemptRequest>().is_empty());

    sitting.app.keys("y");
    assert_eq!(sitting.app.sent::<v1::StartQuizAttemptRequest>().len(), 1);
}

#[test]
fn key_bar_offers_the_workbench_once_started() {
    let mut sitting = Sitting::new();
    sitting.app.assert_shows("b start");
    sitting.app.assert_hides("enter start");

    sitting.clock.started_at_ms = Some(NOW_MS);
    sitting.is_running = true;
    sitting.notify();
    sitting.app.assert_shows("b workbench");
}

#[test]
fn workbench_warns_and_rescues_changes_once() {
    let mut sitting = Sitting::in_workbench();
    sitting.app.assert_shows("all changes submitted");
    sitting.edit();
    sitting.app.assert_shows("changes not submitted");

    sitting.wait(25 * MINUTE_MS + 1000);
    sitting.app.assert_shows("Less than 5 minutes left");
    sitting.wait(4 * MINUTE_MS);
    sitting.app.assert_shows("Less than a minute left");
    sitting.wait(MINUTE_MS);
    assert_eq!(sitting.folders_sent(), 0, "only the server knows whether the time is up");

    sitting.end(true);
    sitting.notify();
    assert_eq!(sitting.folders_sent(), 1);
}

#[test]
fn untrue_warning_is_replaced() {
    let mut sitting = Sitting::in_workbench();
    sitting.wait(29 * MINUTE_MS + 1000);
    sitting.app.assert_shows("Less than a minute left");

    sitting.clock.ends_at_ms += 10 * MINUTE_MS;
    sitting.notify();
    sitting.app.assert_shows("You have been given more time");

    sitting.wait(10 * MINUTE_MS);
    sitting.app.assert_shows("Less than a minute left");
    sitting.wait(MINUTE_MS);
    sitting.app.assert_hides("Less than a minute left");
}

/// The event about the added time may be lost, so the workbench asks at the old end.
#[test]
fn added_time_moves_the_timer_and_sends_nothing() {
    let mut sitting = Sitting::in_workbench();
    sitting.edit();
    sitting.clock.ends_at_ms += 10 * MINUTE_MS;

    sitting.wait(30 * MINUTE_MS + 1000);
    sitting.app.assert_shows("9 min left");
    assert_eq!(sitting.folders_sent(), 0);
}

#[test]
fn later_edits_are_not_rescued() {
    let mut sitting = Sitting::in_workbench();
    sitting.end(true);
    sitting.edit();
    sitting.notify();
    assert_eq!(sitting.folders_sent(), 0);
}

/// The workbench, the review, the task, the help, the finder and the announcements.
const SCREENS: [&str; 6] = ["", "ctrl-s", "esc", "?", ":", "f4"];

#[test]
fn every_screen_shows_the_time_and_corrections() {
    for keys in SCREENS {
        let mut sitting = Sitting::in_workbench();
        sitting.press(keys);
        sitting.correct("hw2", "n is at most 100.");
        sitting.correct("final", "Not for this exam.");
        sitting.wait(MINUTE_MS);

        sitting.app.assert_shows("29 min left");
        sitting.app.assert_shows("n is at most 100.");
        sitting.app.assert_hides("Not for this exam.");
    }
}

/// A clock that the proctor stops hasn't timed out.
#[test]
fn end_rescues_changes_on_every_screen() {
    for keys in SCREENS {
        for timed_out in [true, false] {
            let mut sitting = Sitting::in_workbench();
            sitting.edit();
            sitting.press(keys);
            sitting.end(timed_out);
            sitting.notify();

            assert_eq!(sitting.folders_sent(), 1, "after {keys:?}");
            sitting.app.assert_hides("min left");
        }
    }
}

#[test]
fn rescue_waits_for_a_submission_on_its_way() {
    let mut sitting = Sitting::in_workbench();
    sitting.press("ctrl-s ctrl-s y esc");
    sitting.edit();
    sitting.end(true);
    let first = sitting.app.expect(|it| matches!(it, Effect::Submit(_)));
    assert_eq!(sitting.folders_sent(), 0);

    let outcome = Ok(crate::submit::sending::SubmitResult::LateWorkRequest);
    sitting.app.finish(&first, vec![Message::HandedIn { place: sample_assignment(), outcome }]);
    sitting.serve();
    assert_eq!(sitting.folders_sent(), 1);
}

#[test]
fn full_banner_shows_the_corrections_texts() {
    let corrections = ["n is even.", "m is odd.", "k is prime."];
    let mut sitting = Sitting::in_workbench();
    for body in corrections {
        sitting.correct("hw2", body);
    }

    sitting.app.assert_shows("Press f4");
    for body in corrections {
        sitting.app.assert_shows(body);
    }
}

#[test]
fn long_correction_opens_from_any_screen() {
    let mut sitting = Sitting::in_workbench();
    sitting.press("ctrl-s");
    sitting.correct("hw2", &format!("{}The end.", "Read this.\n".repeat(40)));
    sitting.app.assert_shows("Press f4");

    sitting.press("f4 f4");
    sitting.app.assert_hides("Press f4");
    sitting.press("G");
    sitting.app.assert_shows("The end.");
    sitting.press("esc");
    sitting.app.assert_shows("Your submission to");
}

#[test]
fn exam_started_in_another_window_gets_its_timer() {
    let mut sitting = Sitting::new();
    sitting.clock.started_at_ms = Some(NOW_MS);
    sitting.is_running = true;
    // The app doesn't know this id, so it must ask the home.
    let started = v1::WatchEvent { kind: v1::EventKind::Quiz.into(), id: "unknown".into(), ..Default::default() };
    sitting.app.change(WatchItem::Event(started));

    let item = v1::DueItem {
        course_slug: "cs101".into(),
        assignment_slug: "hw2".into(),
        under_way: true,
        ..Default::default()
    };
    sitting.app.answer_query::<HomeData>(Ok(v1::GetHomeResponse { due: vec![item], ..Default::default() }));
    sitting.serve();
    sitting.app.assert_shows("30 min left");
}

#[test]
fn submitting_returns_to_the_workbench() {
    let mut sitting = Sitting::in_workbench();
    sitting.submit(|effect| respond(ServerMode::Ready, effect).unwrap());
    sitting.app.assert_shows("Submitted cs101/hw2, attempt");
    sitting.app.assert_shows("sort.py");
    assert!(sitting.app.screen().lines().next().unwrap().contains("tests  "), "{}", sitting.app.screen());
}

#[test]
fn queueing_returns_to_the_workbench_and_says_to_stay() {
    let mut sitting = Sitting::in_workbench();
    sitting.submit(|_| queued_in_outage());

    sitting.app.assert_shows("queued here, NOT submitted");
    sitting.app.assert_shows("keep this app open");
    sitting.app.assert_hides("If you quit");
}
