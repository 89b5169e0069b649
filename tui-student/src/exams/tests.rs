//! A student sits a timed assignment on the assignment screen and in the workbench.

use lectern_client::WatchItem;
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::testkit::Harness;

use crate::app::effects::Effect;
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentDetails;
use crate::submissions::{Attempts, MyAttempts};
use crate::tests::server::{ServerMode, WithEffects};
use crate::tests::{NOW_MS, open, sample_assignment};
use crate::workbench::tests::files;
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
        let mut sitting = Self { app, now_ms: NOW_MS, clock, is_running: false, digest: 1 };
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
        self.app.serve_with(&mut WithEffects(ServerMode::Ready, |_: &Effect| None), |call| {
            call.query(|_: &AssignmentDetails| (assignment.clone(), now_ms));
            call.query(|_: &MyAttempts| Attempts { attempts: attempts.clone(), ..Attempts::default() });
            call.query(|_: &FolderDigests| vec![local.clone()]);
        });
    }

    fn notify(&mut self) {
        self.app
            .change(WatchItem::Event(v1::WatchEvent { kind: v1::EventKind::Assignment.into(), ..Default::default() }));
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
fn nothing_is_rescued_if_unchanged_or_finished() {
    let mut unchanged = Sitting::in_workbench();
    unchanged.end(true);
    unchanged.edit();
    assert_eq!(unchanged.folders_sent(), 0);

    let mut finished = Sitting::in_workbench();
    finished.edit();
    finished.end(false);
    assert_eq!(finished.folders_sent(), 0);
}
