//! Tests the TUI kit in a real terminal. The `lectern-tryout` program covers cases that the real programs can't produce
//! on demand, such as a panic.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use lectern_tests::program::bin;
use lectern_tests::pty_suite::Subject;
use lectern_tests::terminal::{Exit, Launch, SHELL_PROMPT, Terminal};
use rustix::process::Signal;

/// Prepares to launch `lectern-tryout` in a temporary home. The endpoint is a dummy, since the program never contacts a
/// cluster.
fn tryout() -> (tempfile::TempDir, Launch) {
    let home = tempfile::tempdir().expect("a temporary folder");
    let launch = Launch::new(&bin("lectern-tryout"), home.path())
        .env("LECTERN_CONFIG_DIR", home.path().join("config"))
        .env("LECTERN_STATE_DIR", home.path().join("state"))
        .env("LECTERN_ENDPOINTS", "127.0.0.1:1");
    (home, launch)
}

fn subject() -> Subject {
    let (home, launch) = tryout();
    Subject { launch, ready: "The tryout is ready.", idle_keys: "", keep_alive: Box::new(home) }
}

lectern_tests::pty_suite!(subject);

fn start(launch: &Launch) -> Terminal {
    let mut terminal = launch.start();
    terminal.wait_for("The tryout is ready.");
    terminal
}

#[test]
fn terminal_is_restored_and_message_is_printed_after_a_panic() {
    let (_home, launch) = tryout();
    let mut terminal = start(&launch);
    terminal.keys("!");
    assert_eq!(terminal.exit(), Exit::code(101));
    terminal.assert_restored();
    let screen = terminal.screen();
    assert!(screen.contains("the defect that was asked for"), "{screen}");
}

#[test]
fn draws_when_terminal_reports_zero_size() {
    let (_home, launch) = tryout();
    let mut terminal = launch.shell();
    terminal.type_text(&format!("stty rows 0 columns 0; {}\n", launch.command_line()));
    terminal.wait_for("The tryout is ready.");
    terminal.keys("q");
    terminal.wait_until("the shell", |screen| screen.ends_with(SHELL_PROMPT));
    terminal.type_text("exit\n");
    assert_eq!(terminal.exit(), Exit::code(0));
}

#[test]
fn paste_triggers_no_shortcuts() {
    let (_home, launch) = tryout();
    let mut terminal = start(&launch);
    terminal.paste("jjq!");
    terminal.wait_for("written: [jjq!]");
    terminal.wait_for("counted: 0");
    terminal.keys("w");
    terminal.paste("; and q\nthen !");
    terminal.wait_for("written: [jjq!; and q then !]");
    terminal.quit_with("esc q");
}

#[test]
fn typing_in_text_field_triggers_no_shortcuts() {
    let (_home, launch) = tryout();
    let mut terminal = start(&launch);
    terminal.keys("j j w");
    terminal.type_text("quit? j!");
    terminal.wait_for("written: [quit? j!]");
    terminal.wait_for("counted: 2");
    terminal.keys("esc j");
    terminal.wait_for("counted: 3");
}

/// Writes a shell script to use as the external editor, and returns its path. The script gets the file to edit as `$1`.
fn editor(home: &tempfile::TempDir, script: &str) -> String {
    let path = home.path().join("editor");
    fs::write(&path, format!("#!/bin/sh\n{script}\n")).expect("the folder is writable");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("permissions can be set");
    path.to_str().expect("UTF-8").to_owned()
}

#[test]
fn external_editor_receives_all_input() {
    let (home, launch) = tryout();
    let script =
        "stty -a | grep -q ' echo ' && echo 'lines are echoed'\necho EDITOR READY\nread line\necho \"$line\" >> \"$1\"";
    let launch = launch.env("EDITOR", editor(&home, script));
    let mut terminal = start(&launch);
    terminal.keys("j e");
    terminal.wait_for("EDITOR READY");
    terminal.wait_for("lines are echoed");
    assert!(!terminal.is_full_screen());
    // These keys must all go to the editor. The program must not handle them as shortcuts, even after the editor exits.
    terminal.type_text("jjq!jj\n");
    terminal.wait_for("edited: [before jjq!jj]");
    terminal.wait_for("counted: 1");
    assert!(terminal.is_full_screen());
    terminal.keys("j");
    terminal.wait_for("counted: 2");
    terminal.quit_with("q");
}

#[test]
fn failure_of_editor_is_reported_and_text_is_kept() {
    let (home, launch) = tryout();
    let launch =
        launch.env("VISUAL", editor(&home, "echo precious >> \"$1\"\nexit 3")).env("EDITOR", "false").size(200, 24);
    let mut terminal = start(&launch);
    terminal.keys("e");
    terminal.wait_for("its text is in");
    let entry = fs::read_dir(home.path().join("state/edit")).expect("the edit folder exists").flatten().next();
    let text = fs::read_to_string(entry.expect("one text").path()).expect("the edited file is readable");
    assert_eq!(text, "before\nprecious\n");
    terminal.keys("j");
    terminal.wait_for("counted: 1");
}

#[test]
fn interrupted_edit_is_reported_on_next_start() {
    let (home, launch) = tryout();
    let launch = launch.size(200, 24);
    let script = editor(&home, "echo precious > \"$1\"\necho EDITOR READY\nread line");
    let mut terminal = start(&launch.clone().env("EDITOR", script));
    terminal.keys("e");
    terminal.wait_for("EDITOR READY");
    assert!(!start(&launch).screen().contains("state/edit"), "a file still being edited is not offered for recovery");
    terminal.signal(Signal::HUP);
    assert_eq!(terminal.exit(), Exit::code(129));
    start(&launch).wait_for("Its text is in");
    fs::remove_dir_all(home.path().join("state/edit")).expect("the edit folder exists");
    assert!(!start(&launch).screen().contains("state/edit"));
}

#[test]
fn ctrl_c_in_editor_does_not_quit() {
    let (home, launch) = tryout();
    let launch = launch.env("EDITOR", editor(&home, "echo EDITOR READY\nread line"));
    let mut terminal = start(&launch);
    terminal.keys("e");
    terminal.wait_for("EDITOR READY");
    terminal.keys("ctrl-c");
    terminal.wait_for("edited: [`");
    terminal.keys("j");
    terminal.wait_for("counted: 1");
    terminal.quit_with("q");
}
