//! Runs every instructor command of the exam guide, on a quiz exam and on a programming exam.

use lectern_tests::wait::{self, TIMEOUT};
use lectern_tests::{Class, Person, RunResult};
use serde_json::Value;

const PAGE: &str = include_str!("../../docs/teaching/exams.md");

/// What the test runs in place of the guide's words. The first sitting is now, and the course has only one thread.
const SUBSTITUTES: [(&str, &str); 9] = [
    ("fri 10:00", "2020-01-01"),
    ("fri 11:30", "+2h"),
    ("fri 14:00", "+5h"),
    ("fri 15:30", "+7h"),
    ("mon 14:00", "+3d"),
    ("mon 15:30", "+4d"),
    ("outage extend cs101", "outage extend cs101 --yes"),
    ("cs101/12", "cs101/1"),
    ("\\\n", ""),
];

/// A class whose instructor follows the guide.
struct Guide {
    class: Class,
    /// The guide's commands that have not run yet.
    pending: Vec<String>,
    /// The student's subcommand that starts this kind of exam.
    start: &'static str,
}

impl Guide {
    fn new(start: &'static str) -> Self {
        let class = Class::with_nodes(1);

        let page = SUBSTITUTES.iter().fold(PAGE.to_owned(), |page, (from, to)| page.replace(from, to));
        let code = page.split('`').skip(1).step_by(2).flat_map(str::lines);
        let lines = code.map(|line| line.trim_start_matches("$ ").trim_start_matches("lectern-instructor "));
        let is_command = |line: &&str| line.split(' ').nth(2).is_some_and(|word| word.starts_with("cs101"));
        let pending =
            lines.filter(is_command).filter(|line| !line.starts_with("lectern-student")).map(String::from).collect();
        Self { class, pending, start }
    }

    /// Removes and returns the first pending command that contains `words`.
    #[track_caller]
    fn take(&mut self, words: &str) -> String {
        let index = self.pending.iter().position(|line| line.contains(words)).expect("the guide has the command");
        self.pending.remove(index)
    }

    #[track_caller]
    fn run(&mut self, words: &str) -> Value {
        let line = self.take(words);
        let result = self.class.instructor.run_line(&line).ok();
        assert!(!result.stderr.contains("warning"), "{line}: {}", result.stderr);
        result.json()
    }

    fn start_exam(&self, student: &Person, code: &str) -> RunResult {
        student.run_line(&format!("{} cs101/midterm --code {code} --yes", self.start))
    }

    fn arrange_sittings(&mut self) {
        self.class.instructor.run_line("section create cs101 Afternoon").ok();
        self.run("--section Afternoon");
        self.run("--student ada --opens");
        let mine = self.class.student.run_line("assignment show cs101/midterm").json()["mine"].take();
        assert!(mine["due_at"].is_string() && mine["due_at"] == mine["lock_at"], "{mine}");

        for words in ["section create", "--excused", "extend delete", "roster extra-time", "--extra-time 15m", "egret"]
        {
            self.run(words);
        }
        let show = self.take("assignment show");
        assert!(self.class.instructor.text_output(&show.split(' ').collect::<Vec<_>>()).contains("egret"));
    }

    /// Ada starts, leaves and continues. Her clock is still running afterwards.
    fn proctor(&mut self) {
        assert_ne!(self.start_exam(&self.class.student, "heron").code, 0);
        self.start_exam(&self.class.student, "egret").ok();
        self.run("10m --student");
        self.run("10m --all");
        let minutes = self.run("quiz live")["students"][0]["seconds_left"].as_i64().unwrap() / 60;
        assert!((120..=60 + 30 + 15 + 20).contains(&minutes), "{minutes}");

        self.run("--title TEXT");
        self.run("Task 2");
        self.class.student.run_line("ask cs101/midterm 'May it be empty?'").ok();
        self.run("thread reply");

        self.run("quiz end");
        // In a programming exam this succeeds, but only downloads the files.
        drop(self.start_exam(&self.class.student, "egret"));
        assert_eq!(
            self.class.instructor.run_line("quiz live cs101/midterm").json()["students"][0]["state"],
            "submitted"
        );
        assert_eq!(self.run("--time 20m")["students"][0]["seconds_left"], 1200);
    }

    fn recover(&mut self) {
        self.class.student.run_line("quiz finish cs101/midterm --yes").ok();
        self.class.instructor.run_line("quiz reopen cs101/midterm --student ada --time 1s").ok();
        wait::until_true("the end of Ada's time", || {
            let live = self.class.instructor.run_line("quiz live cs101/midterm").json();
            live["students"][0]["state"] == "timed_out"
        });

        assert_eq!(self.run("--all --time")["students"][0]["seconds_left"], 600);

        self.class.cluster.kill_leader();
        self.class.cluster.start_all();
        wait::until("the record of the outage", TIMEOUT, || {
            self.class.instructor.run_line("outage list").column("outages", "began_at").pop()
        });
        assert!(self.run("outage extend")["moved"].to_string().contains("midterm"));
        self.run("late-work list");
    }

    /// Checks that only the commands for the other kind of exam have not run.
    fn assert_left(mut self, others: [&str; 2]) {
        for words in others {
            self.take(words);
        }
        assert!(self.pending.is_empty(), "{:?}", self.pending);
    }
}

#[test]
#[ignore = "slow"]
fn fits_a_quiz_exam() {
    let mut guide = Guide::new("quiz start");
    let staff = &guide.class.instructor;
    staff.write("bank.toml", "[[item]]\nkind = 'numeric'\nprompt = '6 times 7?'\nnumber = [{ value = 42 }]\n");
    staff.write("quiz.toml", "[[entry]]\nitem = 1\n");
    staff.run_line("question create cs101 bank.toml").ok();

    guide.run("quiz create");
    guide.run("quiz try");
    guide.arrange_sittings();

    // Ending the exam must hold even if attempts remain.
    guide.class.instructor.run_line("assignment edit cs101/midterm --attempts 0").ok();
    guide.proctor();
    guide.recover();

    let ended = guide.class.instructor.run_line("quiz end cs101/midterm --student ada").ok().stderr;
    assert!(ended.contains("ada can start again"), "{ended}");
    guide.assert_left(["assignment create", "submission choose"]);
}

#[test]
#[ignore = "slow"]
fn fits_a_programming_exam() {
    let mut guide = Guide::new("start");
    guide.class.instructor.write("task.md", "Count the zebras.");
    guide.class.instructor.write("starter/main.py", "# starter");

    guide.run("assignment create");
    guide.arrange_sittings();
    guide.proctor();
    guide.recover();

    let ada = guide.class.student.inside("midterm");
    for attempt in 1..=3 {
        ada.write("main.py", format!("print({attempt})"));
        ada.run_line("submit").ok();
    }
    guide.run("submission choose");
    guide.assert_left(["quiz create", "quiz try"]);
}
