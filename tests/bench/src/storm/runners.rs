//! Runners that check the submissions during the storm, in sandboxes on this machine.

use std::process::Command;

use lectern_client::{Client, v1};
use lectern_proto::POINT;
use lectern_tests::program::bin;
use lectern_tests::runners::{Runner, Runners};
use lectern_tests::{Class, wait};

use crate::BenchResult;
use crate::caller::{ASSIGNMENT, COURSE};

const MAX_SCORE: i64 = 100;
/// The script that grades a submission. Each submitted text starts with the student's username, and the username's last
/// two digits become the score.
const PROGRAM: &str = r#"#!/bin/bash
IFS=- read -r name _ < submission/submission.txt
echo "{\"tests\": [{\"name\": \"name\", \"score\": $((10#${name: -2})), \"max_score\": 100}]}" > results/results.json
"#;

pub struct RunnerPool {
    processes: Vec<Runner>,
    _account: Runners,
}

/// Counts of the checks after the storm, by status.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Checks {
    /// Submissions with a result.
    pub checked: usize,
    /// Submissions whose check is queued or still running.
    pub waiting: usize,
    /// Results that arrived after the leader was killed.
    pub after_the_kill: usize,
    /// Results with the wrong score, plus checks that failed to run.
    pub wrong: usize,
}

impl RunnerPool {
    /// Starts `count` runners and waits until they have signed in.
    pub fn start(class: &Class, count: u8) -> BenchResult<Self> {
        let account = Runners::connect(class);
        let self_check =
            Command::new(bin("lectern-runner")).arg("--state").arg(account.path("tried")).arg("check").output()?;
        if !self_check.status.success() {
            let output = String::from_utf8_lossy(&self_check.stdout);
            return Err(format!("runners cannot work here; pass --runners 0, or get what is missing:\n{output}").into());
        }
        let names: Vec<String> = (1..=count).map(|number| format!("runner{number}")).collect();
        let processes = names.iter().map(|name| account.start(class, name)).collect();
        for name in &names {
            wait::until("a runner to sign in", wait::TIMEOUT, || {
                std::fs::read_to_string(class.cluster.path(&format!("{name}.log")))
                    .ok()
                    .filter(|log| log.contains("signed in"))
            });
        }
        Ok(Self { processes, _account: account })
    }

    /// Installs the test script as the assignment's checker. The script's scores become grades.
    pub fn set_tests(class: &Class) {
        class.file("tests/run_autograder", PROGRAM);
        let tests = class.cluster.path("tests").display().to_string();
        class.instructor.run(&["checker", "set", &format!("{COURSE}/{ASSIGNMENT}"), &tests]).ok();
    }

    /// Stops the runners, letting them finish their current checks first.
    pub fn stop(self) {
        self.processes.into_iter().for_each(Runner::terminate);
    }
}

impl Checks {
    /// Reads the checks of all submissions. `killed_ms` is the time at which the leader was killed.
    pub async fn read(instructor: &Client, killed_ms: i64) -> BenchResult<Self> {
        let (mut checks, mut page_token) = (Self::default(), String::new());
        loop {
            let (course, assignment) = (COURSE.into(), ASSIGNMENT.into());
            let request =
                v1::ListChecksRequest { course, assignment, page_token, page_size: 500, ..Default::default() };
            let page = instructor.call(request).await?;
            page.checks.iter().for_each(|check| checks.count(check, killed_ms));
            if page.next_page_token.is_empty() {
                return Ok(checks);
            }
            page_token = page.next_page_token;
        }
    }

    fn count(&mut self, check: &v1::Check, killed_ms: i64) {
        if matches!(check.state(), v1::CheckState::Waiting | v1::CheckState::Running) {
            self.waiting += 1;
            return;
        }
        let username = check.student.as_ref().map_or("", |student| &student.username);
        let number = username.trim_start_matches(char::is_alphabetic).parse::<i64>().ok();
        let score = check.report.as_ref().map(|report| report.score);
        self.checked += 1;
        self.after_the_kill += usize::from(check.ended_at_ms > Some(killed_ms));
        self.wrong += usize::from(score.is_none() || score != number.map(|number| number % MAX_SCORE * POINT));
    }

    /// Returns each kind of violation that concerns checks, and how often it occurred.
    pub fn violations(&self, acknowledged: usize) -> [(&'static str, usize); 3] {
        [
            ("checks lost or doubled", acknowledged.abs_diff(self.checked + self.waiting)),
            ("wrong results", self.wrong),
            ("runners idle after the kill", usize::from(self.after_the_kill == 0)),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_wrong_scores_lost_checks_and_idle_runners() {
        let violations = |points: i64, ended_at_ms, acknowledged| {
            let check = v1::Check {
                state: v1::CheckState::Checked.into(),
                student: Some(v1::PersonRef { username: "storm00142".into(), ..Default::default() }),
                report: Some(v1::CheckReport { score: points * POINT, ..Default::default() }),
                ended_at_ms: Some(ended_at_ms),
                ..Default::default()
            };
            let mut checks = Checks::default();
            checks.count(&check, 5);
            checks.violations(acknowledged).map(|(_, count)| count)
        };
        assert_eq!((violations(42, 6, 1), violations(41, 4, 2)), ([0, 0, 0], [1, 1, 1]));
    }
}
