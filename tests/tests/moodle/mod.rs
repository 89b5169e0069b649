//! Tests the `sync` subcommands against a fake Moodle on loopback.

mod grades;
mod link;
mod roster;

use lectern_test_kit::fake_moodle::{CLIENT_ID, FakeMoodle, Person, Role};
use lectern_tests::{Class, RunResult};
use serde_json::Value;

/// The course `cs101`, and a course in Moodle.
struct Campus {
    class: Class,
    moodle: FakeMoodle,
}

impl Campus {
    /// Both courses get `students`, with the same addresses. Lectern's also has ada, who has no address.
    fn unlinked(students: &[&str]) -> Self {
        let campus = Self { class: Class::with_nodes(1), moodle: FakeMoodle::start() };
        campus.moodle.site().people.push(Person::new("teacher", Role::Teacher));
        for username in students {
            campus.run(&format!("roster add cs101 {username} --name {username} --email {username}@example.org")).ok();
            campus.moodle.site().people.push(Person::new(username, Role::Student));
        }
        campus
    }

    fn linked(students: &[&str]) -> Self {
        let campus = Self::unlinked(students);
        campus.paste_key();
        campus.link().ok();
        campus
    }

    /// Runs a subcommand as the instructor, with `--json`.
    fn run(&self, line: &str) -> RunResult {
        self.class.instructor.run_line(line)
    }

    fn paste_key(&self) {
        let shown = self.run("sync link cs101").json();
        self.moodle.site().public_key = shown["public_key"].as_str().expect("a key").into();
    }

    fn link(&self) -> RunResult {
        let address = self.moodle.site().address();
        self.run(&format!("sync link cs101 --address '{address}' --client-id {CLIENT_ID}"))
    }

    /// Creates an assignment of 10 points, and posts these scores.
    fn post(&self, slug: &str, scores: &[(&str, &str)]) {
        self.class.assignment(slug, &["--points", "10"]);
        for (username, score) in scores {
            self.run(&format!("grade set cs101/{slug} {username} {score}")).ok();
        }
        self.run(&format!("grade post cs101/{slug}")).ok();
    }

    fn sync(&self) -> RunResult {
        self.run("sync grades cs101 --yes")
    }

    fn gradebook(&self) -> Vec<String> {
        self.moodle.site().gradebook()
    }

    #[track_caller]
    fn assert_up_to_date(&self) {
        let writes = self.moodle.site().writes();
        assert_eq!(self.sync().json()["sent"], false);
        assert_eq!(self.moodle.site().writes(), writes);
    }
}

/// Asserts that a message, or a list of notes, contains `part`.
#[track_caller]
fn assert_says(value: &Value, part: &str) {
    assert!(value.to_string().contains(part), "`{part}` is not in {value:#}");
}
