//! Adds automated checks to the test scenes, with both visible and hidden test results.

use lectern_proto::v1::{self, AccountRights, TestResult, TestVisibility};

use crate::fixture::{HOUR_MS, on};
use crate::tests::leaks::scene::Scene;

impl Scene {
    /// Creates an assignment with a checker and checks bob's submission to it. One of the two tests is hidden.
    pub(crate) fn add_checks(&mut self) {
        let events = self.events.len();
        let settings = v1::AssignmentSettings {
            title: "Checked".into(),
            lock_at_ms: Some(self.class.world.now_ms + 2 * HOUR_MS),
            published: true,
            ..v1::AssignmentSettings::default()
        };
        self.add_assignment("checked", settings, "task.pdf");
        self.set_checker("checked");
        self.class.submit("bob", "checked", "text-of-bob", "").unwrap();
        self.run_pending_checks();
        // Drop the new events, since they are no different from the events for other submissions.
        self.events.truncate(events);
    }

    /// As ines, sets up a checker for the assignment.
    pub(crate) fn set_checker(&mut self, assignment: &str) {
        let upload_id = self.class.upload("ines", &[("tests-of-the-checker.zip", b"tests")]);
        let settings = Some(v1::CheckerSettings { upload_id, ..v1::CheckerSettings::default() });
        self.send("ines", v1::SetCheckerRequest { settings, ..on(assignment) });
    }

    /// As a runner, leases all waiting checks and reports their results.
    pub(crate) fn run_pending_checks(&mut self) {
        self.class.world.person("robin", AccountRights { runner: true, ..AccountRights::default() });
        let ask = v1::LeaseChecksRequest { process: "one".into(), most: 9, ..Default::default() };
        let leased = self.send("robin", ask);
        assert!(!leased.leases.is_empty());
        let test = |name: &str, output: &str, visibility: TestVisibility| TestResult {
            name: name.into(),
            output: output.into(),
            visibility: visibility.into(),
            ..TestResult::default()
        };
        let tests = vec![
            test("open", "output-of-bobs-check", TestVisibility::Visible),
            test("hidden-test-of-the-checker", "", TestVisibility::Hidden),
        ];
        for lease in leased.leases {
            let report = v1::ReportCheckRequest {
                check_id: lease.check_id,
                lease: lease.lease,
                report: Some(v1::CheckReport { tests: tests.clone(), ..v1::CheckReport::default() }),
                ..Default::default()
            };
            let taken = self.send("robin", report);
            assert!(taken.accepted);
        }
    }
}
