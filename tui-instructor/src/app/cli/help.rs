//! The groups, aliases and examples of `--help`.

use lectern_tui_kit::guide::Help;

pub const HELP: Help = Help {
    groups: &[
        (
            "Weekly",
            &[
                "next",
                "submission",
                "grade",
                "thread",
                "announcement",
                "extend",
                "late-work",
                "regrade",
                "attendance",
                "queue",
            ],
        ),
        ("Content", &["course", "assignment", "rubric", "test", "quiz", "question", "material", "module"]),
        ("People", &["roster", "section", "team", "join-code", "grader"]),
        ("Grading", &["gradebook", "sync", "comment", "feedback", "mastery", "similar", "receipt"]),
        ("Rule", &["policy", "group", "late", "allowance", "column", "result", "admission", "outage"]),
        ("Overview", &["status", "notification", "calendar", "search", "audit"]),
        (
            "Account",
            &["connect", "activate", "sign-in", "sign-out", "whoami", "password", "time-zone", "mail", "token"],
        ),
        ("Administrator", &["account", "term", "gate"]),
        ("Shell", &["watch", "keys", "completions", "man"]),
    ],
    everyday: &[
        "next",
        "submission",
        "grade",
        "thread",
        "announcement",
        "extend",
        "late-work",
        "regrade",
        "attendance",
        "queue",
        "course",
        "assignment",
        "rubric",
        "test",
        "quiz",
        "material",
        "roster",
        "gradebook",
        "similar",
        "late",
        "connect",
        "activate",
        "sign-in",
    ],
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
        ("thread", &["threads", "forum", "tutor"]),
        ("roster", &["people", "students"]),
        ("sync", &["moodle"]),
        ("question", &["questions"]),
        ("account", &["user"]),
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
    fn only_help_all_lists_every_command() {
        let short = Cli::command().render_help().to_string();
        let full = super::HELP.full_page(Cli::command, &["help".into(), "--all".into()]).unwrap();
        assert!(short.contains("help --all") && !short.contains("Administrator commands"), "{short}");

        for name in super::HELP.groups.iter().flat_map(|(_, names)| *names) {
            let entry = format!("\n  {name}  ");
            assert!(full.contains(&entry), "{name}");
            assert_eq!(short.contains(&entry), super::HELP.everyday.contains(name), "{name}");
        }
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
            ("tests show cs101/hw1", "test show"),
            ("people list cs101", "roster list"),
            ("tutor list cs101", "thread list"),
            ("grades list cs101", "grade list"),
            ("assignment delete cs101/hw1", "assignment delete"),
            ("module remove cs101 one", "module delete"),
            ("assignment update cs101/hw1 --unlock +1d --lock +2d", "assignment edit"),
            ("extend set cs101/hw1 --student ada --unlock +1d --lock +2d", "extend set"),
            ("extend deny cs101/hw1 ada", "extend decline"),
        ] {
            assert_eq!(resolve(&mut program, guess), command);
        }
    }
}
