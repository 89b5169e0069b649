//! Tests and sample data for the workbench, the screen on which students run tests and read the results.

use std::path::PathBuf;
use std::time::{Duration, SystemTime};

use lectern_client::{ClientError, TestObstacle};
use lectern_frontend::features::coursework::source::Source;
use lectern_frontend::features::coursework::starter_update::{Outcome, Report};
use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::KitWork;

use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::checks::{TestResults, TestedFiles};
use crate::tests::fixtures::check;
use crate::tests::pictures::{snapshot, snapshot_short};
use crate::tests::server::ServerMode;
use crate::tests::{dark, docs, open, open_in, pending, sample_assignment};
use crate::ui::source::Document;
use crate::workbench::{FolderChange, LocalTests, RemoteTests, UpdateStarter, WorkFile};

const SORT_PY: &str = "def sort(numbers):\n    # Swap neighbours until nothing changes.\n    n = len(numbers)\n    \
    for _ in range(n):\n        for i in range(n - 1):\n            if numbers[i] >= numbers[i + 1]:\n                \
    swap(numbers, i, i + 1)\n    return numbers\n";

/// Returns the content of a sample file.
pub fn source(file: &v1::FileRef, comments: &[v1::LineComment]) -> Source {
    let content = if file.name == "remarks.pdf" { "%PDF-1.7" } else { SORT_PY };
    Source::decode(&file.name, content.as_bytes(), comments.to_vec())
}

pub fn tested_files() -> Vec<lectern_diagnosis::SourceFile> {
    vec![lectern_diagnosis::SourceFile { name: "sort.py".into(), text: SORT_PY.into() }]
}

pub fn folder() -> PathBuf {
    "/home/zoe/hw2".into()
}

/// Returns the working folder's file list after the student has saved `saves` times. Only the modification time varies.
pub fn files(saves: u64) -> Vec<WorkFile> {
    vec![WorkFile { name: "sort.py".into(), size: 212, modified: SystemTime::UNIX_EPOCH + Duration::from_secs(saves) }]
}

/// Returns the result of the public tests on the folder.
pub fn local_check() -> v1::Check {
    let test = |name: &str, output: &str| v1::TestResult {
        name: name.into(),
        score: if output.is_empty() { POINT } else { 0 },
        max_score: POINT,
        passed: output.is_empty(),
        output: output.into(),
        ..Default::default()
    };
    let tests = vec![
        test("three numbers", ""),
        test("already sorted", ""),
        test("equal keys", "Input:\n2a 2b 1c\nExpected:\n1c 2a 2b\nActual:\n1c 2b 2b"),
        test("empty list", "File \"/work/sort.py\", line 6, in sort\nIndexError: list index out of range"),
    ];
    let report = v1::CheckReport { score: 2 * POINT, max_score: 4 * POINT, tests, ..Default::default() };
    v1::Check { state: v1::CheckState::Checked.into(), report: Some(report), ..Default::default() }
}

pub fn remote_run() -> v1::PublicRun {
    v1::PublicRun { check: Some(local_check()), runs_left: 19, runs_per_day: 20, ..Default::default() }
}

fn serve(harness: &mut Harness<Student>) {
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &TestResults| Some(check())));
}

fn open_assignment(ctx: RenderContext) -> Harness<Student> {
    let mut harness = open_in(ctx, AssignmentScreen::new(sample_assignment()));
    serve(&mut harness);
    harness
}

/// Opens the workbench from the assignment screen with a working folder, and lets the tests run once.
pub fn start(ctx: RenderContext) -> Harness<Student> {
    let mut harness = open_assignment(ctx);
    harness.keys("b");
    serve(&mut harness);
    harness.advance_time(10_000);
    harness
}

fn runs(harness: &Harness<Student>) -> usize {
    pending::<LocalTests>(harness).len()
}

fn save_file(harness: &mut Harness<Student>, saves: u64) {
    harness.answer_query::<FolderChange>(Ok(files(saves)));
}

#[test]
fn workbench_screen_matches_snapshot() {
    snapshot("workbench", start);
    snapshot_short("workbench", "▸ ✗", start);
    check_picture(docs(), "workbench", |ctx| {
        let mut harness = start(ctx);
        harness.size = (100, 30);
        harness
    });
}

#[test]
fn empty_folder_shows_the_task() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &TestResults| None));
    harness.keys("b");
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &TestResults| None));
    harness.answer_query::<FolderChange>(Ok(Vec::new()));
    harness.answer_query::<LocalTests>(Err(lectern_tui_kit::remote::Failure::local("it has no files yet")));

    harness.assert_shows("2 Task");
    harness.assert_shows("It must be stable.");
}

#[test]
fn code_is_sent_to_tutor_only_after_confirmation() {
    let mut harness = start(dark());
    harness.keys("j w");
    serve(&mut harness);
    harness.assert_shows("sort.py:6");
    harness.assert_shows("The index is past the end.");
    harness.keys("a");
    serve(&mut harness);
    harness.assert_shows("This sends the test's result and sort.py, with a few");
    assert!(harness.sent::<v1::CreateThreadRequest>().is_empty());
    harness.keys("y");
    assert!(harness.last::<v1::CreateThreadRequest>().body.contains("### Trace"));
}

#[test]
fn chat_sends_selected_test_after_confirmation() {
    let mut harness = start(dark());
    harness.keys("j ctrl-g");
    harness.assert_shows("About the test");
    harness.type_text("why?\n");
    serve(&mut harness);
    harness.assert_shows("This sends the test's result and sort.py");
    harness.keys("y");
    let body = crate::tests::tutor::new_thread(&harness).body;
    assert!(body.starts_with("why?") && body.contains("def swap"), "{body}");
}

#[test]
fn saving_repeatedly_during_test_run_queues_one_rerun() {
    let mut harness = start(dark());
    for saves in 1..=3 {
        save_file(&mut harness, saves);
    }
    assert_eq!(runs(&harness), 1, "only the first save starts a run");
    harness.answer_query::<LocalTests>(Ok(local_check()));
    assert_eq!(runs(&harness), 1);
}

#[test]
fn fixing_selected_test_selects_next_failed_test() {
    let mut harness = start(dark());
    harness.assert_shows("2 equal keys");
    save_file(&mut harness, 1);
    let mut fixed = local_check();
    fixed.report.as_mut().unwrap().tests[2].passed = true;

    harness.answer_query::<LocalTests>(Ok(fixed));
    harness.assert_shows("IndexError");
}

#[test]
fn editor_opens_at_failing_line() {
    let mut harness = start(dark());
    harness.size = (120, 40);
    harness.keys("j");
    serve(&mut harness);
    harness.assert_shows("╰ The test failed here.");
    harness.keys("e");
    assert_eq!(harness.kit_work().next(), Some(&KitWork::EditFile(folder().join("sort.py"), Some(6))));
}

#[test]
fn page_keys_reach_the_code_even_while_a_name_is_typed() {
    let mut harness = start(dark());
    harness.size = (120, 40);
    harness.keys("j");
    let code = format!("import first\n{}", "pass\n".repeat(100));
    harness.answer_query::<Document>(Ok(Source::decode("sort.py", code.as_bytes(), Vec::new())));
    harness.assert_shows("import first");

    harness.keys("pagedown");
    harness.assert_hides("import first");
    harness.keys("pageup");
    harness.assert_shows("import first");

    harness.keys("a x pagedown");
    harness.assert_hides("import first");
    harness.assert_shows("New file: x");
}

#[test]
fn shows_submitted_results_if_sandbox_is_missing() {
    let mut harness = start(dark());
    save_file(&mut harness, 1);

    harness.answer_query::<LocalTests>(Err(Failure::local("there is no sandbox")));
    harness.assert_shows("Not run on this machine: there is no sandbox");
    harness.assert_shows("attempt 1");
    harness.assert_hides("equal keys");
}

#[test]
fn first_test_run_on_server_needs_confirmation() {
    let save = |harness: &mut Harness<Student>, saves: u64| {
        save_file(harness, saves);

        harness.answer_query::<LocalTests>(Err(Failure::local("they need Linux")));
    };
    let mut harness = start(dark());
    save(&mut harness, 1);
    harness.keys("r");
    assert!(pending::<RemoteTests>(&harness).is_empty());
    harness.keys("y");
    serve(&mut harness);
    harness.assert_shows("equal keys");
    harness.assert_shows("19 of 20 runs");
    // Saving a file must not start a run on the server, which would use up quota.
    save(&mut harness, 2);
    assert!(pending::<RemoteTests>(&harness).is_empty());
    harness.assert_shows("Your files have changed");
    harness.keys("r");
    assert_eq!(pending::<RemoteTests>(&harness).len(), 1);
}

#[test]
fn setup_script_runs_only_after_confirmation() {
    let mut harness = start(dark());
    save_file(&mut harness, 1);

    let error = ClientError::tests_not_run(TestObstacle::SetupNotApproved, "approve it with --allow-setup");
    harness.answer_query::<LocalTests>(Err(error.into()));
    assert_eq!(runs(&harness), 0);
    harness.keys("y");
    assert!(harness.last::<LocalTests>().allow_setup);
}

#[test]
fn working_folder_can_be_submitted_from_workbench() {
    let mut harness = start(dark());
    harness.keys("ctrl-s");
    serve(&mut harness);
    harness.assert_shows("Your submission to cs101/hw2");
    harness.assert_shows("2 of 4 public tests failed.");
    harness.assert_shows("left out: .vscode/");
}

#[test]
fn editor_creates_file_that_test_needs() {
    let mut harness = start(dark());
    save_file(&mut harness, 1);
    let mut check = local_check();
    check.report.as_mut().unwrap().tests[2].output =
        "python3: can't open file '/home/runner/work/submission/submission/keys.py'".into();

    harness.answer_query::<LocalTests>(Ok(check));
    harness.assert_shows("This test needs keys.py. Press e to create it.");
    harness.keys("e");
    assert_eq!(harness.kit_work().next(), Some(&KitWork::EditFile(folder().join("keys.py"), None)));
}

#[test]
fn new_file_opens_in_editor() {
    let mut harness = start(dark());
    harness.type_text("n../queue.py\n");
    harness.assert_shows("no such folder");
    harness.keys("esc");
    harness.type_text("nqueue.py\n");
    assert_eq!(harness.kit_work().collect::<Vec<_>>(), [&KitWork::EditFile(folder().join("queue.py"), None)]);
}

#[test]
fn explanation_waits_for_running_tests() {
    for (passed, expected) in [(true, "That test passes now."), (false, "The index is past the end.")] {
        let mut harness = start(dark());
        save_file(&mut harness, 1);
        harness.keys("j w");
        assert!(harness.sent::<TestedFiles>().is_empty());
        let mut check = local_check();
        check.report.as_mut().unwrap().tests[3].passed = passed;

        harness.answer_query::<LocalTests>(Ok(check));
        serve(&mut harness);
        harness.assert_shows(expected);
    }
}

#[test]
fn missing_library_is_no_file_to_create() {
    let mut harness = start(dark());
    save_file(&mut harness, 1);
    let mut check = local_check();
    check.report.as_mut().unwrap().tests[2].output =
        "File \"/work/sort.py\", line 1\nModuleNotFoundError: No module named 'numpy'".into();

    harness.answer_query::<LocalTests>(Ok(check));
    harness.keys("e");
    assert_eq!(harness.kit_work().next(), Some(&KitWork::EditFile(folder().join("sort.py"), Some(1))));
}

#[test]
fn unreadable_file_is_not_read_again_and_again() {
    let mut harness = start(dark());
    harness.keys("j");
    serve(&mut harness);
    save_file(&mut harness, 1);
    harness.answer_query::<Document>(Err(Failure::local("it is gone")));
    assert_eq!(pending::<Document>(&harness), []);
}

#[test]
fn open_workbench_reports_corrected_starter_files() {
    let mut harness = start(dark());
    let correct = |harness: &mut Harness<Student>, outcomes: &[(&str, Outcome)]| {
        harness.event(v1::EventKind::Assignment);
        let outcomes = outcomes.iter().map(|(name, outcome)| ((*name).to_owned(), *outcome)).collect();
        harness.answer_query::<UpdateStarter>(Ok(Report { outcomes, ..Report::default() }));
    };

    correct(&mut harness, &[("helper.py", Outcome::Updated), ("sort.py", Outcome::Kept)]);
    harness.assert_shows("Kept your sort.py. The staff's version is in .lectern-new.");
    harness.assert_shows("Updated helper.py");

    correct(&mut harness, &[]);
    harness.assert_hides("Kept your");
    harness.assert_shows("Updated helper.py");
}
