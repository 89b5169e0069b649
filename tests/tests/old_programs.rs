//! Tests what a cluster tells apps and runners that are too old for it.

use lectern_client::outbox::Outbox;
use lectern_client::{Client, ClientError, ClientOptions, Code, Dirs, NewSubmission, Reason, v1};
use lectern_proto::FORMAT;
use lectern_tests::Class;
use lectern_tests::load::{client, submit_request};
use tokio::runtime::Runtime;

use crate::writes::{create_runner, set_checker};

#[test]
fn old_app_keeps_its_work_for_the_new_one() {
    let class = Class::with_hw1(1, &[]);
    let new_app = client(&class.student, &class.cluster.endpoints());
    let options = ClientOptions { user_agent: "lectern-cli/0.7.0".into(), ..new_app.options().clone() };
    let old_app = Client::connect(options).expect("the address is valid");

    let dirs = Dirs { config: class.cluster.path("config"), state: class.cluster.path("state") };
    let outbox = Outbox::new(&dirs, "student");
    let work =
        NewSubmission { course: "cs101".into(), assignment: "hw1".into(), text: "42".into(), ..Default::default() };

    Runtime::new().expect("a runtime").block_on(async {
        let item = outbox.queue(&work, &ClientError::unreachable("no route")).await.expect("queued");
        old_app.status().await.expect("the status is exempt");

        let error = outbox.send(&old_app, &item, &|_| {}).await.expect_err("the old app is refused");
        assert!(matches!(error, ClientError::Refused { code: Code::FailedPrecondition, .. }), "{error:?}");
        assert!(error.to_string().contains("install the new app"), "{error}");

        let item = outbox.find(&item.id).expect("the work is still queued");
        assert!(outbox.can_auto_send(&item));
        outbox.send(&new_app, &item, &|_| {}).await.expect("the new app sends it");
    });
    assert_eq!(class.attempts(&class.student, "hw1"), 1);
}

#[test]
fn runner_of_another_format_gets_no_work() {
    let class = Class::with_hw1(1, &[]);
    let runtime = Runtime::new().expect("a runtime");
    let connect = |person| client(person, &class.cluster.endpoints());
    let account = create_runner(&class, &runtime, &connect(&class.admin), "robin");
    let runner = connect(&account);

    runtime.block_on(set_checker(&connect(&class.instructor)));
    runtime.block_on(connect(&class.student).call(submit_request("42"))).expect("submitted");

    let lease = |process: &str, format| {
        let request = v1::LeaseChecksRequest { process: process.into(), most: 8, format, ..Default::default() };
        runtime.block_on(runner.call(request))
    };

    // Only the first request is written to the log.
    for _ in 0..2 {
        let error = lease("old", 0).expect_err("the runner is refused");
        assert!(error.is_refused_for(Reason::WrongState), "{error:?}");
        assert!(error.to_string().contains("install lectern-runner"), "{error}");
    }
    let report = class.cluster.run_as_operator(&["doctor"]).stdout;
    assert!(report.contains("robin gets no work: its release doesn't match"), "{report}");

    let leases = lease("new", FORMAT).expect("the upgraded runner is served").leases;
    assert!(leases.iter().any(|lease| lease.text == "42"), "{leases:?}");
}
