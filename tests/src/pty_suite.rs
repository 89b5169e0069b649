//! The checks that every full-screen program has to pass in a real terminal.
//!
//! Each program's test file defines a function that returns a [`Subject`], and passes that function to the macro:
//!
//! ```text
//! fn subject() -> Subject { … }
//! lectern_tests::pty_suite!(subject);
//! ```

use std::any::Any;
use std::fs;
use std::process::Stdio;
use std::time::Duration;

use rustix::process::Signal;

use crate::terminal::{Exit, Launch, SHELL_PROMPT, Terminal};

/// The title of the help screen.
const HELP_TITLE: &str = "Keys of this screen";
/// The smallest supported terminal size, as (columns, rows).
const MIN_SIZE: (u16, u16) = (40, 10);
const TOO_SMALL: (u16, u16) = (39, 9);
/// How long an idle program must go without writing any output.
const IDLE_DURATION: Duration = Duration::from_secs(5);

/// The full-screen program under test.
pub struct Subject {
    /// How to start the program.
    pub launch: Launch,
    /// Text that appears once the first screen has finished loading.
    pub ready: &'static str,
    /// Keys that make the program idle, so that its screen no longer changes by itself.
    pub idle_keys: &'static str,
    /// Values that must live as long as the program, such as its cluster.
    pub keep_alive: Box<dyn Any>,
}

impl Subject {
    /// Starts the program and waits for its first screen.
    pub fn start(&self) -> Terminal {
        let mut terminal = self.launch.start();
        terminal.wait_for(self.ready);
        terminal
    }
}

/// Declares a `#[test]` for each check in this module. Takes a function that returns the `Subject`.
#[macro_export]
macro_rules! pty_suite {
    ($subject:path) => {
        $crate::pty_suite!(@ $subject:
            it_leaves_with_q_and_gives_the_terminal_back => q_leaves,
            it_leaves_with_ctrl_c => ctrl_c_leaves,
            a_termination_ends_it_and_gives_the_terminal_back => terminated,
            a_hang_up_ends_it => hung_up,
            ctrl_z_gives_the_shell_its_terminal_and_fg_goes_on => suspended,
            a_terminal_that_is_too_small_says_so_and_recovers => resized,
            no_color_draws_without_colour => no_color,
            plain_draws_in_ascii_without_frames => plain,
            without_a_terminal_it_says_so_and_ends_with_2 => no_terminal,
            a_dumb_terminal_is_refused_in_words => dumb_terminal,
            a_mistake_in_keys_toml_is_told_by_name_before_the_screen_is_taken => wrong_keys,
            a_changed_key_works => changed_key,
            help_lists_the_keys_of_the_screen => help,
            the_palette_runs_an_action_by_its_name => palette,
            what_another_program_wrote_on_the_screen_is_drawn_over => redraw,
            at_rest_it_writes_no_byte => rest,
        );
    };
    (@ $subject:path: $($test:ident => $check:ident,)*) => {
        $(#[test] fn $test() { $crate::pty_suite::$check(&$subject()); })*
    };
}

/// Checks that `q` quits and restores the terminal.
pub fn q_leaves(subject: &Subject) {
    let mut terminal = subject.start();
    assert!(terminal.is_full_screen());
    terminal.quit_with("q");
}

/// Checks that Ctrl-C quits and restores the terminal.
pub fn ctrl_c_leaves(subject: &Subject) {
    let mut terminal = subject.start();
    terminal.quit_with("ctrl-c");
}

/// Checks that SIGTERM and SIGHUP make the program restore the terminal and exit. A system sends these signals at
/// shutdown.
pub fn terminated(subject: &Subject) {
    for (signal, code) in [(Signal::TERM, 143), (Signal::HUP, 129)] {
        let mut terminal = subject.start();
        terminal.signal(signal);
        assert_eq!(terminal.exit(), Exit::code(code), "{signal:?}");
        terminal.assert_restored();
    }
}

/// Checks that the program exits when its terminal window is closed.
pub fn hung_up(subject: &Subject) {
    subject.start().hang_up();
}

/// Checks that Ctrl-Z suspends the program and that `fg` resumes it.
pub fn suspended(subject: &Subject) {
    let mut terminal = subject.launch.shell();
    terminal.type_text(&format!("{}\n", subject.launch.command_line()));
    terminal.wait_for(subject.ready);
    terminal.keys("ctrl-z");
    terminal.wait_until("the shell's word that it stopped", |screen| screen.contains("Stopped"));
    assert!(!terminal.is_full_screen());
    terminal.type_text("echo the shell $((20 + 22))\n");
    terminal.wait_for("the shell 42");
    terminal.type_text("fg\n");
    terminal.wait_until("the screen of before", |screen| screen.contains(subject.ready) && !screen.contains("Stopped"));
    assert!(terminal.is_full_screen());
    terminal.keys("q");
    terminal.wait_until("the shell", |screen| screen.ends_with(SHELL_PROMPT));
    terminal.type_text("exit\n");
    assert_eq!(terminal.exit(), Exit::code(0));
    terminal.assert_restored();
}

/// Checks that the program reports when the terminal is too small, and recovers when the terminal is enlarged.
pub fn resized(subject: &Subject) {
    let mut terminal = subject.start();
    for (columns, rows) in [TOO_SMALL, (5, 2), (1, 1), TOO_SMALL] {
        terminal.resize(columns, rows);
    }
    terminal.wait_for("too small");
    terminal.resize(MIN_SIZE.0, MIN_SIZE.1);
    terminal.wait_gone("too small");
    terminal.resize(120, 40);
    terminal.wait_for(subject.ready);
    terminal.quit_with("q");
}

/// Checks that the program uses colour by default, and no colour if `NO_COLOR` is set.
pub fn no_color(subject: &Subject) {
    assert!(subject.start().is_coloured(), "without NO_COLOR there is some colour");
    let mut terminal = subject.launch.clone().env("NO_COLOR", "1").start();
    terminal.wait_for(subject.ready);
    assert!(!terminal.is_coloured());
    terminal.keys("?");
    terminal.wait_for(HELP_TITLE);
    assert!(!terminal.is_coloured());
}

/// Checks that `--plain` draws only ASCII characters.
pub fn plain(subject: &Subject) {
    let mut terminal = subject.launch.clone().arg("--plain").start();
    terminal.wait_for(subject.ready);
    // Check the help screen too, because it has the most built-in text.
    for (keys, shown) in [("", subject.ready), ("?", HELP_TITLE)] {
        terminal.keys(keys);
        terminal.wait_for(shown);
        let screen = terminal.screen();
        let non_ascii = screen.chars().find(|ch| !ch.is_ascii());
        assert_eq!(non_ascii, None, "signs that are no ASCII are read aloud as noise:\n{screen}");
    }
}

/// Checks that the program exits with code 2 and an explanation when it runs without a terminal.
pub fn no_terminal(subject: &Subject) {
    let mut command = subject.launch.command();
    let output = command.stdin(Stdio::null()).output().expect("the program starts");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{stderr}");
    assert!(stderr.contains("needs a terminal") && stderr.contains("--help"), "{stderr}");
    assert!(output.stdout.is_empty());
}

/// Checks that the program rejects `TERM=dumb` without printing any escape sequences.
pub fn dumb_terminal(subject: &Subject) {
    let mut terminal = subject.launch.clone().env("TERM", "dumb").start();
    assert_eq!(terminal.exit(), Exit::code(2));
    assert!(terminal.screen().contains("TERM=dumb"), "{}", terminal.screen());
    assert!(!terminal.raw().contains(&0x1b), "the output has no escape sequences");
    terminal.assert_restored();
}

fn write_keys(subject: &Subject, text: &str) {
    let dir = subject.launch.env_path("LECTERN_CONFIG_DIR");
    fs::create_dir_all(&dir).expect("the folder is writable");
    fs::write(dir.join("keys.toml"), text).expect("the folder is writable");
}

/// Checks that conflicting bindings in `keys.toml` are reported at startup.
pub fn wrong_keys(subject: &Subject) {
    write_keys(subject, "[global]\nhelp = ['q']\nquit = ['q']\n");
    let mut terminal = subject.launch.start();
    assert_eq!(terminal.exit(), Exit::code(2));
    // Join the lines, because the terminal may wrap in the middle of a word.
    let screen = terminal.screen().replace('\n', "");
    assert!(screen.contains("keys.toml") && screen.contains("global.quit"), "{screen}");
    terminal.assert_restored();
}

/// Checks that a custom binding in `keys.toml` replaces the default key.
pub fn changed_key(subject: &Subject) {
    write_keys(subject, "[global]\nquit = ['Q']\n");
    let mut terminal = subject.start();
    terminal.keys("q :");
    terminal.type_text("quit");
    terminal.wait_for("Quit once");
    terminal.keys("esc Q");
    assert_eq!(terminal.exit(), Exit::code(0));
}

/// Checks that `?` opens the menu and Esc closes it.
pub fn help(subject: &Subject) {
    let mut terminal = subject.start();
    terminal.resize(120, 50);
    terminal.keys("?");
    terminal.wait_for(HELP_TITLE);
    terminal.keys("esc");
    terminal.wait_gone(HELP_TITLE);
    terminal.wait_for(subject.ready);
}

/// Checks that the command palette (`:`) finds an action by name and runs it.
pub fn palette(subject: &Subject) {
    let mut terminal = subject.start();
    terminal.keys(":");
    terminal.type_text("quit");
    terminal.wait_for("Quit once");
    terminal.quit_with("enter");
}

/// Checks that Ctrl-L redraws the screen after another process has written to the terminal.
pub fn redraw(subject: &Subject) {
    let mut terminal = subject.start();
    terminal.inject_output("\x1b[1;1HA MESSAGE OF THE SYSTEM\x1b[2;1HIN THE MIDDLE OF THINGS");
    terminal.wait_for("A MESSAGE OF THE SYSTEM");
    terminal.keys("ctrl-l");
    terminal.wait_until("a clean screen", |screen| !screen.contains("SYSTEM") && !screen.contains("MIDDLE"));
    terminal.wait_for(subject.ready);
}

/// Checks that an idle program writes nothing for five seconds.
pub fn rest(subject: &Subject) {
    let mut terminal = subject.start();
    terminal.keys(subject.idle_keys);
    terminal.wait_quiet(IDLE_DURATION);
}
