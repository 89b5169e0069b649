//! The groups, aliases and examples of `--help`.

use lectern_tui_kit::guide::Help;

pub const HELP: Help = Help {
    groups: &[
        ("Weekly", &["next", "assignment", "start", "test", "submit", "grade", "quiz", "attend"]),
        ("Study", &["material", "search", "tutor", "ask", "queue", "thread", "practice", "mastery"]),
        ("Course", &["status", "announcement", "notification", "calendar", "course", "team", "mirror"]),
        ("Submission", &["submission", "draft", "receipt", "outbox", "extend", "late-work", "regrade"]),
        (
            "Account",
            &[
                "connect",
                "activate",
                "sign-in",
                "sign-out",
                "whoami",
                "password",
                "time-zone",
                "mail",
                "key",
                "token",
                "own-data",
            ],
        ),
        ("Shell", &["watch", "keys", "completions", "man"]),
    ],
    everyday: &[],
    aliases: &[
        ("course", &["courses"]),
        ("assignment", &["assignments"]),
        ("material", &["materials"]),
        ("grade", &["grades"]),
        ("quiz", &["quizzes", "exam"]),
        ("test", &["tests"]),
        ("submission", &["submissions"]),
        ("announcement", &["announcements"]),
        ("notification", &["notifications"]),
        ("team", &["teams"]),
        ("next", &["todo"]),
        ("thread", &["threads", "forum"]),
        ("practice", &["practise"]),
        ("attend", &["attendance"]),
        ("queue", &["office-hours"]),
    ],
    examples: include_str!("examples.txt"),
};

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use lectern_test_kit::screens::{check_help, check_released_commands, resolve};

    use crate::app::cli::Cli;

    #[test]
    fn help_is_complete_and_examples_parse() {
        check_help(Cli::command(), &super::HELP);
    }

    #[test]
    fn released_subcommands_and_options_are_accepted() {
        check_released_commands(&Cli::command(), concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/released").as_ref());
    }

    #[test]
    fn everyday_guesses_work() {
        let mut program = Cli::command();
        for (guess, command) in [
            ("login ada", "sign-in"),
            ("logout", "sign-out"),
            ("tests run", "test run"),
            ("check run", "test run"),
            ("grades ls cs101", "grade list"),
            ("assignment view cs101/hw1", "assignment show"),
            ("material fetch cs101/notes", "material download"),
            ("draft save cs101/hw1 a.md", "draft save"),
        ] {
            assert_eq!(resolve(&mut program, guess), command);
        }
    }
}
