//! A test fixture for automatic checks, with a class and two runners.

use crate::fixture::{Class, RunResult, on};
use lectern_proto::POINT;
use lectern_proto::internal::v1::GradeRecord;
use lectern_proto::v1::{
    self, AccountRights, CheckLease, CheckReport, CheckScores, CheckerSettings, ReportCheckRequest, RerunAction,
    SubmissionType, TestResult, TestVisibility,
};

/// A class with a checker for `hw1`. The assignment is worth 10 points, and its grades are posted immediately.
pub(crate) struct CheckFixture {
    pub(crate) class: Class,
}

/// Returns checker settings that calculate the grade from the share of test points earned.
pub(crate) fn graded() -> CheckerSettings {
    CheckerSettings { scores: CheckScores::Grade.into(), ..CheckerSettings::default() }
}

/// Returns a test result with `score` out of 10 points.
pub(crate) fn test(name: &str, score: i64, visibility: TestVisibility) -> TestResult {
    TestResult {
        name: name.into(),
        score: score * POINT,
        max_score: 10 * POINT,
        visibility: visibility.into(),
        ..TestResult::default()
    }
}

/// Returns a report with a single visible test.
pub(crate) fn report(score: i64) -> CheckReport {
    report_of(vec![test("all", score, TestVisibility::Visible)])
}

/// Returns a report with the given tests and their total score.
pub(crate) fn report_of(tests: Vec<TestResult>) -> CheckReport {
    CheckReport {
        score: tests.iter().map(|test| test.score).sum(),
        max_score: tests.iter().map(|test| test.max_score).sum(),
        tests,
        ..CheckReport::default()
    }
}

/// Returns the outcome of a check that has no result.
pub(crate) fn failure(reason: &str) -> ReportCheckRequest {
    ReportCheckRequest { failure: reason.into(), ..Default::default() }
}

impl CheckFixture {
    pub(crate) fn new(settings: CheckerSettings) -> Self {
        let mut checked = Self::without_checker();
        checked.set(settings).unwrap();
        checked
    }

    /// Returns a class with graded tests, in which ada's submission "7" waits for its check.
    pub(crate) fn with_submission() -> Self {
        let mut checked = Self::new(graded());
        checked.submit("ada", "7");
        checked
    }

    pub(crate) fn without_checker() -> Self {
        let mut class = Class::new();
        class.assignment("hw1", 10, |settings| {
            settings.post_manually = false;
            settings.submission_types = vec![SubmissionType::Text.into(), SubmissionType::Files.into()];
        });
        for runner in ["robin", "rita"] {
            class.world.person(runner, AccountRights { runner: true, ..AccountRights::default() });
        }
        Self { class }
    }

    /// Uploads new test files and sets the checker, as the instructor Ines.
    pub(crate) fn set(&mut self, settings: CheckerSettings) -> RunResult<v1::Checker> {
        let upload_id = self.class.upload("ines", &[("tests.zip", b"tests")]);
        self.change("ines", CheckerSettings { upload_id, ..settings })
    }

    /// Updates the checker's settings as user `who`, based on the current version.
    pub(crate) fn change(&mut self, who: &str, settings: CheckerSettings) -> RunResult<v1::Checker> {
        let base_version = self.checker("ines").checker.map_or(0, |checker| checker.version);
        let set =
            self.class.send(who, v1::SetCheckerRequest { settings: Some(settings), base_version, ..on("hw1") })?;
        Ok(set.checker.unwrap())
    }

    pub(crate) fn set_stopped(&mut self, stopped: bool) {
        let request = v1::SetCheckerRequest {
            base_version: self.checker("ines").checker.unwrap().version,
            stopped: Some(stopped),
            ..on("hw1")
        };
        self.class.send("ines", request).unwrap();
        self.class.advance(0);
    }

    pub(crate) fn checker(&self, who: &str) -> v1::GetCheckerResponse {
        self.class.ask(who, &v1::GetCheckerRequest { ..on("hw1") }).unwrap()
    }

    /// Returns the number of waiting, running, checked and failed checks.
    pub(crate) fn counts(&self) -> [u32; 4] {
        let counts = self.checker("ines").counts.unwrap();
        [counts.waiting, counts.running, counts.checked, counts.failed]
    }

    pub(crate) fn submit(&mut self, who: &str, text: &str) {
        self.class.world.now_ms += 1;
        self.class.submit(who, "hw1", text, "").unwrap();
    }

    /// Submits a text, and completes all waiting checks as [`Self::check_all`] does.
    pub(crate) fn submit_and_check(&mut self, who: &str, text: &str) {
        self.submit(who, text);
        self.check_all();
    }

    /// Leases up to `max` checks to the runner.
    pub(crate) fn lease(&mut self, runner: &str, max: u32) -> Vec<CheckLease> {
        let request =
            v1::LeaseChecksRequest { process: format!("process of {runner}"), most: max, ..Default::default() };
        self.class.send(runner, request).unwrap().leases
    }

    /// Leases the next check or trial run to Robin.
    pub(crate) fn lease_with_trials(&mut self) -> Option<CheckLease> {
        let request = v1::LeaseChecksRequest { process: "new".into(), most: 1, prepares: true, ..Default::default() };
        self.class.send("robin", request).unwrap().leases.pop()
    }

    /// Sends `outcome` for a lease as the runner, and runs no jobs. Returns true if it was accepted.
    pub(crate) fn send_outcome(&mut self, runner: &str, lease: &CheckLease, outcome: ReportCheckRequest) -> bool {
        let request = ReportCheckRequest { check_id: lease.check_id.clone(), lease: lease.lease.clone(), ..outcome };
        self.class.send(runner, request).unwrap().accepted
    }

    /// Reports a check result as the runner. Returns true if the report was accepted.
    pub(crate) fn report(&mut self, runner: &str, lease: &CheckLease, report: CheckReport) -> bool {
        let outcome = ReportCheckRequest { report: Some(report), ..Default::default() };
        let accepted = self.send_outcome(runner, lease, outcome);
        self.class.advance(0);
        accepted
    }

    /// Lets Robin lease the next check and report its result.
    pub(crate) fn report_next(&mut self, report: CheckReport) {
        let lease = self.lease("robin", 1).remove(0);
        assert!(self.report("robin", &lease, report));
    }

    pub(crate) fn report_trial(&mut self, lease: &CheckLease, trial: v1::Trial) {
        assert!(self.send_outcome("robin", lease, ReportCheckRequest { trial: Some(trial), ..Default::default() }));
    }

    pub(crate) fn fail(&mut self, runner: &str, lease: &CheckLease) -> bool {
        let accepted = self.send_outcome(runner, lease, failure("no disk"));
        self.class.advance(0);
        accepted
    }

    /// Completes all waiting checks, using each submission's text as its score.
    pub(crate) fn check_all(&mut self) {
        self.check_all_with(|text| text.parse().unwrap());
    }

    /// Completes all waiting checks with the score that `score` gives to each submission's text.
    pub(crate) fn check_all_with(&mut self, score: impl Fn(&str) -> i64) {
        while let Some(lease) = self.lease("robin", 1).pop() {
            assert!(self.report("robin", &lease, report(score(&lease.text))));
        }
    }

    /// Returns the check for `user`'s latest attempt, as seen by `who`.
    pub(crate) fn check(&self, who: &str, user: &str) -> Option<v1::Check> {
        self.class.ask(who, &v1::GetCheckRequest { user: user.into(), ..on("hw1") }).unwrap().check
    }

    pub(crate) fn grade(&self, user: &str) -> Option<GradeRecord> {
        self.class.stored_grade("hw1", user)
    }

    /// Returns a student's grade in whole points, and the graded attempt.
    pub(crate) fn score(&self, user: &str) -> Option<(i64, u32)> {
        self.grade(user).map(|grade| (grade.entered_score / POINT, grade.attempt))
    }

    pub(crate) fn rerun(&mut self, action: RerunAction) -> RunResult<v1::Rerun> {
        let rerun_id = self.checker("ines").rerun.map_or_default(|rerun| rerun.rerun_id);
        let answer =
            self.class.send("ines", v1::RerunChecksRequest { action: action.into(), rerun_id, ..on("hw1") })?;
        self.class.advance(0);
        Ok(answer.rerun.unwrap_or_default())
    }
}
