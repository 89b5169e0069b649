//! Tests the student program in a real terminal.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::time::{Duration, Instant};

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::pty_suite::Subject;
use lectern_tests::terminal::{Exit, Launch, Terminal};
use lectern_tests::{Class, wait};
use rustix::process::Signal;

/// Text that appears once the first screen has loaded.
const READY: &str = "hw1";
/// The status shown below a draft once the server has saved all of it.
const SAVED: &str = "✓ saved on the server";

fn class(nodes: u32) -> Class {
    Class::with_hw1(nodes, &["--points", "100"])
}

fn launch(class: &Class) -> Launch {
    class.student.full_screen().size(100, 30)
}

fn subject() -> Subject {
    let class = class(1);
    Subject { launch: launch(&class), ready: READY, idle_keys: "", keep_alive: Box::new(class) }
}

lectern_tests::pty_suite!(subject);

fn start(launch: &Launch) -> Terminal {
    let mut terminal = launch.start();
    terminal.wait_for(READY);
    terminal
}

/// Navigates from the home screen to the draft editor of the only assignment.
fn open_draft(terminal: &mut Terminal) {
    terminal.keys("enter");
    terminal.wait_for("What to do");
    terminal.keys("e");
}

pub fn open_empty_draft(terminal: &mut Terminal) {
    open_draft(terminal);
    terminal.wait_for("Write here. Markdown is fine.");
}

/// Submits the open draft or the chosen files to `cs101/hw1`.
pub fn submit_and_confirm(terminal: &mut Terminal) {
    terminal.keys("ctrl-s");
    terminal.wait_for("Your submission to cs101/hw1");
    terminal.keys("ctrl-s");
    terminal.wait_for("Submit cs101/hw1?");
    terminal.keys("y");
}

/// Starts the program and opens the draft in an external editor. The editor runs `script` with the draft's file as
/// `$1`.
fn open_external_editor(class: &Class, script: &str) -> Terminal {
    let path = class.file("editor", format!("#!/bin/sh\n{script}\n"));
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("permissions can be set");
    let mut terminal = start(&launch(class).env("EDITOR", path));
    open_empty_draft(&mut terminal);
    // Ctrl-E is refused while the local draft is loading. The server's draft loads after the local draft, so wait until
    // the status of the server's draft is shown.
    terminal.wait_for("no draft on the server yet");
    terminal.keys("ctrl-e");
    terminal.wait_for("EDITOR READY");
    terminal
}

fn server_draft(class: &Class) -> String {
    let shown = class.student.run(&["draft", "show", "cs101/hw1"]).json();
    shown["text"].as_str().expect("a text").trim_end().to_owned()
}

#[test]
#[ignore = "slow"]
fn dashboard_shows_failover_and_lost_majority() {
    let mut class = class(3);
    let mut terminal = start(&class.student.full_screen().size(130, 40));
    terminal.keys("C");
    terminal.wait_for_all(&["3 servers up", "All 3 servers are up.", READY]);
    let killed = class.cluster.kill_leader();
    terminal.wait_for_all(&["2 of 3 servers", "went down", " elected "]);
    let second = class.cluster.kill_leader();
    terminal.wait_for("only 1 of 3 servers");
    class.cluster.start_node(killed);
    class.cluster.start_node(second);
    terminal.wait_for_all(&["3 servers up", &format!("Server {killed} is back")]);
}

#[test]
#[ignore = "slow"]
fn draft_survives_leader_crash() {
    let mut class = class(3);
    let mut terminal = start(&launch(&class));
    open_empty_draft(&mut terminal);
    terminal.type_text("Every symmetry ");
    terminal.wait_for_all(&["Every symmetry", SAVED]);
    let killed = class.cluster.kill_leader();
    // Typed text appears immediately, even without a leader.
    terminal.type_text("has its conserved quantity.");
    terminal.wait_for("Every symmetry has its conserved quantity.");
    class.cluster.await_leader();
    terminal.wait_for_all(&["Every symmetry has its conserved quantity.", SAVED]);
    assert_eq!(server_draft(&class), "Every symmetry has its conserved quantity.");
    class.cluster.start_node(killed);
    terminal.quit_with("esc q");
}

#[test]
#[ignore = "slow"]
fn draft_survives_program_and_cluster_crash() {
    let mut class = class(1);
    let mut terminal = start(&launch(&class));
    open_empty_draft(&mut terminal);
    terminal.wait_for("no draft on the server yet");
    class.cluster.kill(1);
    terminal.type_text("Written while nobody answers.");
    terminal.wait_for_all(&["Written while nobody answers.", "✓ saved here"]);
    terminal.signal(Signal::KILL);
    assert_eq!(terminal.exit().signal.as_deref(), Some("Killed"));
    class.cluster.start_all();
    let mut terminal = start(&launch(&class));
    open_draft(&mut terminal);
    terminal.wait_for_all(&["Written while nobody answers.", SAVED]);
    assert_eq!(server_draft(&class), "Written while nobody answers.");
}

#[test]
#[ignore = "slow"]
fn home_screen_and_drafts_work_offline() {
    let mut class = class(1);
    let launch = launch(&class);
    let mut terminal = start(&launch);
    let folder = launch.env_path("LECTERN_STATE_DIR").join("home");
    let file = wait::until("the home screen to be cached on disk", TIMEOUT, || {
        let mut files = fs::read_dir(&folder).ok()?.flatten();
        files.find(|file| file.path().extension().is_some_and(|kind| kind == "json"))
    });
    assert_eq!(
        file.metadata().expect("the file exists").permissions().mode() & 0o777,
        0o600,
        "only the owner can read the file"
    );
    terminal.quit_with("q");
    class.cluster.kill(1);
    let mut terminal = launch.start();
    terminal.wait_for_all(&[READY, "As of"]);
    terminal.keys("enter");
    terminal.wait_for("Press e to write your draft.");
    terminal.keys("e");
    terminal.wait_for("Write here. Markdown is fine.");
    terminal.type_text("Written on a train.");
    terminal.wait_for_all(&["Written on a train.", "✓ saved here"]);
    terminal.signal(Signal::KILL);
    assert_eq!(terminal.exit().signal.as_deref(), Some("Killed"));
}

/// The student closes the editor right after typing, and later saves a different draft with `draft save`.
#[test]
#[ignore = "slow"]
fn local_draft_is_replaced_by_a_newer_draft_on_the_server() {
    let class = class(1);
    let mut terminal = start(&launch(&class));
    open_empty_draft(&mut terminal);
    terminal.wait_for("no draft on the server yet");
    terminal.type_text("Half of it.");
    terminal.keys("esc esc");
    terminal.wait_for("What to do");
    terminal.quit_with("q");
    let whole = class.file("whole.md", "All of it.");
    class.student.run(&["draft", "save", "cs101/hw1", &whole]).ok();
    let mut terminal = start(&launch(&class));
    open_draft(&mut terminal);
    terminal.wait_for_all(&["All of it.", SAVED]);
}

#[test]
#[ignore = "slow"]
fn multiline_paste_is_inserted_as_text() {
    let class = class(1);
    let mut terminal = start(&launch(&class));
    terminal.paste("q q q");
    open_empty_draft(&mut terminal);
    terminal.paste("first q\nsecond :\nthird ?");
    terminal.wait_for_all(&["third ?", SAVED]);
    assert_eq!(server_draft(&class), "first q\nsecond :\nthird ?");
}

#[test]
#[ignore = "slow"]
fn external_editor_text_becomes_the_draft() {
    let class = class(1);
    let mut terminal = open_external_editor(&class, "echo EDITOR READY\nread line\necho \"$line\" >> \"$1\"");
    assert!(!terminal.is_full_screen());
    terminal.type_text("written outside; q ? :\n");
    terminal.wait_for_all(&["written outside; q ? :", SAVED]);
    assert_eq!(server_draft(&class), "written outside; q ? :");
}

#[test]
#[ignore = "slow"]
fn text_in_external_editor_survives_a_hangup() {
    let class = class(1);
    let mut terminal =
        open_external_editor(&class, "echo 'Saved in the editor.' > \"$1\"\necho EDITOR READY\nread line");
    terminal.signal(Signal::HUP);
    assert_eq!(terminal.exit(), Exit::code(129));
    let mut terminal = start(&launch(&class));
    open_draft(&mut terminal);
    terminal.wait_for("Saved in the editor.");
}

#[test]
fn submits_text_once_after_confirmation() {
    let class = class(1);
    let mut terminal = start(&launch(&class));
    open_empty_draft(&mut terminal);
    terminal.type_text("Quod erat demonstrandum.");
    submit_and_confirm(&mut terminal);
    terminal.wait_for("Submitted cs101/hw1");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}

#[test]
#[ignore = "slow"]
fn shows_sign_in_form_when_signed_out() {
    let class = class(1);
    let mut terminal = class.cluster.person("lectern-student").full_screen().start();
    terminal.wait_until("a place for the password", |screen| screen.to_lowercase().contains("password"));
    // Press Esc to leave the form first, or `q` would be typed into it.
    terminal.quit_with("esc q");
}

#[test]
#[ignore = "slow"]
fn offline_submission_is_sent_on_next_start() {
    let mut class = class(1);
    let mut terminal = start(&launch(&class));
    open_empty_draft(&mut terminal);
    terminal.type_text("Written on a train.");
    terminal.wait_for_all(&["Written on a train.", SAVED]);
    class.cluster.kill(1);
    terminal.wait_for("Reconnecting");
    terminal.keys("ctrl-s");
    terminal.wait_for("Your submission to cs101/hw1");
    terminal.keys("ctrl-s");
    terminal.wait_for("Submit cs101/hw1?");
    let submitted_at = Instant::now();
    terminal.keys("y");
    terminal.wait_for("NOT submitted. It is queued on this machine");
    assert!(submitted_at.elapsed() < Duration::from_secs(15), "the work is queued before the 30 s call deadline");
    terminal.signal(Signal::KILL);
    assert_eq!(terminal.exit().signal.as_deref(), Some("Killed"));
    class.cluster.start_all();
    let mut terminal = start(&launch(&class));
    terminal.wait_for("Submitted cs101/hw1, attempt 1");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}
