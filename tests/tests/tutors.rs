//! Tests running several tutors: failover, per-student limits, registration and metrics.

use lectern_client::Reason;
use std::fs;

use lectern_client::v1::ask_event::Event;
use lectern_client::{Client, ClientOptions, Secret, v1};
use lectern_test_kit::fake_ollama::{After, FakeOllama, Reply, answer, done, line};
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::load::client;
use lectern_tests::program::Running;
use lectern_tests::tutored::{Tutor, TutorConfig, TutoredClass, await_open_requests, events};
use lectern_tests::{Asker, Class, wait};
use tonic::Code;

const QUESTION: &str = "When does a while loop end?";
const ASK: [&str; 4] = ["ask", "cs101", QUESTION, "--tutor"];

/// Returns a model reply that starts but never finishes.
fn stalled_reply() -> Reply {
    Reply::Pieces(vec![line("The loop ").into_bytes()], After::Silence)
}

/// Also checks that a student can only have one question in progress across all tutors.
#[test]
#[ignore = "slow"]
fn next_tutor_answers_when_first_is_busy() {
    let no_queue = TutorConfig { tables: "waiting = 0\n".into(), ..TutorConfig::default() };
    let tutored = TutoredClass::with_class(Class::with_nodes(1), stalled_reply(), |_| no_queue.clone());
    let (class, runtime) = (&tutored.class, &tutored.runtime);
    let model = runtime.block_on(FakeOllama::start(stalled_reply())).expect("a port");
    let other = Tutor::start(class, "lark", &model.url(), "fake", &no_queue);
    let (ada, bob, eve) = (&class.student, class.another_student("bob"), class.another_student("eve"));

    let ada_client = client(ada, &class.cluster.endpoints());
    let ada_tutors = runtime.block_on(ada_client.call(v1::ListTutorsRequest::default())).expect("listed").tutors;
    let first = &ada_tutors[0].address;
    let (busy, free) = if *first == other.address() { (&model, tutored.fake()) } else { (tutored.fake(), &model) };
    let _answer = runtime.block_on(async {
        let mut asker = Asker::connect(first, class, &bob).await;
        let question = asker.create_thread(QUESTION).await;
        asker.ask(question).await.expect("the tutor has capacity")
    });
    await_open_requests(runtime, busy, 1);
    let asking = ada.start(&ASK);
    await_open_requests(runtime, free, 1);

    ada.run(&ASK).refused(1, "ALREADY_ASKING");
    let body = events(&eve.run(&ASK).ok()).pop().expect("an answer")["body"].to_string();
    assert!(body.contains("the loop ends") && body.contains("queue is full"), "{body}");
    asking.kill();
}

#[test]
#[ignore = "slow"]
fn passage_never_waits_for_the_model() {
    let impatient = TutorConfig { tables: "wait_seconds = 5\n".into(), ..TutorConfig::default() };
    let pieces = vec![line("It ").into_bytes(), (line("ends.") + &done("stop", 300, 4)).into_bytes()];
    let tutored = TutoredClass::with_class(Class::with_nodes(1), Reply::Pieces(pieces, After::Gate), |_| impatient);
    let (class, runtime) = (&tutored.class, &tutored.runtime);

    let (_answer, first_text) = runtime.block_on(async {
        let mut asker = Asker::connect(&tutored.tutor.address(), class, &class.student).await;
        let question = asker.create_thread(QUESTION).await;
        let mut answer = asker.ask(question).await.expect("the tutor has capacity");
        loop {
            if let Some(Event::Excerpts(found)) = answer.message().await.expect("it streams").expect("an event").event {
                return (answer, found.excerpts[0].text.clone());
            }
        }
    });
    assert!(first_text.contains("the loop is infinite"), "{first_text}");
    await_open_requests(runtime, tutored.fake(), 1);

    let bob = class.another_student("bob");
    let body = events(&bob.run(&ASK).ok()).pop().expect("an answer")["body"].to_string();
    assert!(body.contains("the loop is infinite") && body.contains("busy for about 10 seconds"), "{body}");

    let waiting = bob.start(&["ask", "cs101", "explain", "--tutor", "--thread", "2"]);
    let is_waiting = || tutored.tutor.has_metric_line("lectern_tutor_questions_waiting 1").then_some(());
    wait::until("the question to join the queue", TIMEOUT, is_waiting);
    tutored.fake().open_gate();
    let body = events(&waiting.finish().ok()).pop().expect("an answer")["body"].to_string();
    assert!(body.starts_with("\"It ends."), "{body}");
}

/// If the user is unauthenticated or over the rate limit, the cluster doesn't compare the user's question with quiz
/// questions (`GuardAnswer`).
#[test]
#[ignore = "slow"]
fn refused_question_is_not_compared_with_quiz_questions() {
    let one_per_hour = TutorConfig { tables: "student_per_hour = 1\n".into(), ..TutorConfig::default() };
    let tutored = TutoredClass::with_class(Class::with_nodes(1), answer("It ends [1]."), |_| one_per_hour);
    let (class, tutor) = (&tutored.class, tutored.tutor.address());
    let guard_metric = || {
        let metrics = class.cluster.metrics(1);
        let is_guard_counter = |line: &&str| {
            line.starts_with("lectern_rpc_requests_total") && line.contains("GuardAnswer") && !line.ends_with(" 0")
        };
        metrics.lines().find(is_guard_counter).map(str::to_owned)
    };
    let refused = tutored.runtime.block_on(async {
        let mut asker = Asker::connect(&tutor, class, &class.student).await;
        let mut question = asker.create_thread(QUESTION).await;
        question.metadata_mut().insert("authorization", "Bearer nobody".parse().expect("ASCII"));
        asker.ask(question).await.expect_err("an invalid token is rejected")
    });
    assert_eq!(refused.code(), Code::Unauthenticated, "{refused}");
    assert_eq!(guard_metric(), None);
    class.student.run(&ASK).ok();
    let before = guard_metric();
    assert!(before.is_some());
    class.student.run(&ASK).refused(1, "ASKED_A_LOT");
    assert_eq!(guard_metric(), before);
}

/// Returns a cluster client that is signed in with the given tutor's token.
fn tutor_client(tutor: &str, class: &Class) -> Client {
    let token = fs::read_to_string(class.cluster.path(&format!("{tutor}/token"))).expect("the tutor's token");
    let options = ClientOptions::new(class.cluster.endpoints().split(',')).with_token(Some(Secret::new(token)));
    Client::connect(options).expect("the addresses are valid")
}

/// If a tutor's token is revoked, the next tutor answers and the student stays signed in.
#[test]
#[ignore = "slow"]
fn next_tutor_answers_when_first_is_signed_out() {
    let tutored = TutoredClass::new(1, answer("It ends when its condition is false [1]."));
    let (class, runtime, ada) = (&tutored.class, &tutored.runtime, &tutored.class.student);
    let other = Tutor::start(class, "lark", &tutored.fake().url(), "fake", &TutorConfig::default());
    let listed = runtime.block_on(client(ada, &class.cluster.endpoints()).call(v1::ListTutorsRequest::default()));
    let is_other = listed.expect("listed").tutors[0].address == other.address();
    let [first, next] = if is_other { ["lark", "tutor"] } else { ["tutor", "lark"] };
    let sign_out = |tutor| runtime.block_on(tutor_client(tutor, class).call(v1::SignOutRequest {})).expect("it ends");
    sign_out(first);
    ada.run(&ASK).ok();
    sign_out(next);
    ada.run(&ASK).refused(1, "INTERNAL");
}

/// When the tutor drafts questions, its delegation token can only read the chosen material. The token can't make
/// changes.
#[test]
#[ignore = "slow"]
fn delegation_token_only_reads_one_material() {
    let tutored = TutoredClass::new(1, answer(""));
    let (class, runtime) = (&tutored.class, &tutored.runtime);
    let solutions = class.file("solutions.md", "It never ends.");
    let add = ["material", "add", "cs101", &solutions, "--slug", "solutions", "--title", "Solutions"];
    class.instructor.run(&add).ok();
    let instructor_client = client(&class.instructor, &class.cluster.endpoints());
    let delegation = v1::ListTutorsRequest { course: "cs101".into(), material: "notes".into(), ..Default::default() };
    let token = runtime.block_on(instructor_client.call(delegation)).expect("listed").pass;
    let delegated_client = instructor_client.on_behalf_of(Secret::new(token));
    let read = |material: &str| {
        let pages = v1::ReadPagesRequest { course: "cs101".into(), material: material.into(), ..Default::default() };
        runtime.block_on(delegated_client.call(pages))
    };
    assert_eq!(read("notes").expect("the delegated token can read the source material").total_pages, 1);
    assert!(read("solutions").expect_err("other materials are out of scope").is_refused_for(Reason::NotFound));
    let create_token = v1::CreateTokenRequest { name: "for a year".into(), ..Default::default() };
    let refused =
        runtime.block_on(delegated_client.call(create_token)).expect_err("a delegated token cannot create tokens");
    assert_eq!(refused.reason(), "NOT_SIGNED_IN");
}

/// A tutor that shuts down must not deregister a newer tutor process that uses the same account.
#[test]
#[ignore = "slow"]
fn tutor_deregisters_only_itself_on_shutdown() {
    let mut tutored = TutoredClass::new(1, answer(""));
    let (class, runtime) = (&tutored.class, &tutored.runtime);
    let ada_client = client(&class.student, &class.cluster.endpoints());
    let listed = || {
        let listed = runtime.block_on(ada_client.call(v1::ListTutorsRequest::default())).expect("listed").tutors;
        listed.into_iter().map(|tutor| tutor.address).collect::<Vec<_>>()
    };
    let mut other = Tutor::start(class, "lark", &tutored.fake().url(), "fake", &TutorConfig::default());
    assert_eq!(listed().len(), 2);
    other.terminate();
    assert_eq!(listed(), [tutored.tutor.address()]);

    // Another process starts with the same account, while the old one still runs.
    let (address, process) = ("127.0.0.1:7650".to_owned(), "another".into());
    let register = v1::RegisterTutorRequest { address: address.clone(), process, secure: false };
    runtime.block_on(tutor_client("tutor", class).call(register)).expect("registered");
    tutored.tutor.terminate();
    assert_eq!(listed(), [address]);
}

#[test]
#[ignore = "slow"]
fn on_shutdown_tutor_deregisters_before_it_finishes_answers() {
    let pieces = vec![line("The loop ends ").into_bytes(), (line("[1].") + &done("stop", 300, 4)).into_bytes()];
    let mut tutored = TutoredClass::new(1, Reply::Pieces(pieces, After::Gate));
    let asking = tutored.class.student.start(&ASK);
    await_open_requests(&tutored.runtime, tutored.fake(), 1);
    tutored.tutor.begin_shutdown();
    let ada_client = client(&tutored.class.student, &tutored.class.cluster.endpoints());
    wait::until_true("the tutor to leave the list", || {
        let listed = tutored.runtime.block_on(ada_client.call(v1::ListTutorsRequest::default())).expect("listed");
        listed.tutors.is_empty()
    });
    tutored.fake().open_gate();
    asking.finish().ok();
    tutored.tutor.terminate();
}

#[test]
#[ignore = "slow"]
fn metrics_cover_queue_answers_and_model_requests() {
    // The prompt has hundreds of tokens, but the model reports that it read only one. So the prompt counts as
    // truncated.
    let truncated =
        vec![line("The loop ends when its condition is false [1].").into_bytes(), done("stop", 1, 9).into_bytes()];
    let tutored = TutoredClass::new(1, Reply::Pieces(truncated, After::End));
    let (tutor, ada) = (&tutored.tutor, &tutored.class.student);
    let await_metrics = |lines: &[&str]| {
        for line in lines {
            wait::until_true(line, || tutor.has_metric_line(line));
        }
    };
    await_metrics(&["lectern_tutor_cut_prompts_total 0"]);
    tutored.ask(QUESTION);
    await_metrics(&[
        "lectern_tutor_answers_total{end=\"answered\"} 1",
        "lectern_tutor_model_requests_total{end=\"stop\"} 1",
        "lectern_tutor_first_word_seconds_count 1",
        "lectern_tutor_cut_prompts_total 1",
    ]);

    tutored.fake().set_reply(stalled_reply());
    let bob = tutored.class.another_student("bob");
    let asking = [ada, &bob].map(|student| student.start(&ASK));
    await_metrics(&["lectern_tutor_questions_waiting 1"]);
    ada.run(&ASK).refused(1, "ALREADY_ASKING");
    asking.into_iter().for_each(Running::kill);
    await_metrics(&[
        "lectern_tutor_questions_waiting 0",
        "lectern_tutor_answers_total{end=\"left\"} 2",
        "lectern_tutor_refusals_total{reason=\"ALREADY_ASKING\"} 1",
        "lectern_tutor_breaker_open 0",
    ]);

    tutored.fake().set_reply(Reply::Refusal(500, "out of memory".into()));
    for _ in 0..3 {
        tutored.ask(QUESTION);
    }
    await_metrics(&[
        "lectern_tutor_answers_total{end=\"quoted\"} 3",
        "lectern_tutor_model_requests_total{end=\"upstream_error\"} 3",
        "lectern_tutor_breaker_open 1",
    ]);
}
