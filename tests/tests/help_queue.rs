//! Tests the help queue on a real cluster.

use std::collections::BTreeSet;

use lectern_client::{Client, new_key, v1};
use lectern_tests::Class;
use lectern_tests::load::client;
use tokio::runtime::Runtime;

const HOUR_MS: i64 = 60 * 60 * 1000;
const WAITING: [&str; 4] = ["bob", "cy", "dee", "eli"];

fn student_of(ticket: &v1::Ticket) -> String {
    ticket.student.clone().unwrap_or_default().username
}

async fn read_queue(client: &Client) -> v1::GetHelpQueueResponse {
    client.call(v1::GetHelpQueueRequest { course: "cs101".into() }).await.expect("the queue can be read")
}

async fn take_next(helper: Client, key: String) -> Vec<String> {
    let request = v1::TakeTicketsRequest { course: "cs101".into(), ..Default::default() };
    let taken = helper.call_with_key(&key, request).await.expect("a majority is left");
    taken.tickets.iter().map(student_of).collect()
}

/// The kill may come before or after a command commits. Either way, its retry must take nobody else.
#[test]
fn two_helpers_get_different_students_while_leader_dies() {
    let mut class = Class::with_nodes(3);
    let runtime = Runtime::new().expect("a runtime");
    let endpoints = class.cluster.endpoints();
    let helpers = [&class.instructor, &class.admin].map(|person| client(person, &endpoints));

    let closes_at_ms = runtime.block_on(read_queue(&helpers[0])).now_ms + HOUR_MS;
    let open = v1::OpenHelpQueueRequest { course: "cs101".into(), place: "Lab C".into(), closes_at_ms };
    runtime.block_on(helpers[0].call(open)).expect("the queue opens");
    for name in WAITING {
        let join = v1::JoinHelpQueueRequest { course: "cs101".into(), ..Default::default() };
        runtime.block_on(client(&class.another_student(name), &endpoints).call(join)).expect("the queue is open");
    }

    let keys = [new_key(), new_key()];
    let press_next = || [0, 1].map(|at| runtime.spawn(take_next(helpers[at].clone(), keys[at].clone())));
    let (calls, killed) = class.cluster.kill_leader_during(press_next, |_| true);
    let taken = calls.map(|call| runtime.block_on(call).expect("the call returns"));

    assert_eq!(BTreeSet::from_iter(taken.concat()), BTreeSet::from(["bob", "cy"].map(String::from)));
    assert_eq!(press_next().map(|call| runtime.block_on(call).expect("the retry returns")), taken);

    let restarted = client(&class.instructor, &class.cluster.restart_and_catch_up(killed));
    let tickets = runtime.block_on(read_queue(&restarted)).tickets;
    assert_eq!(tickets.iter().map(student_of).collect::<Vec<_>>(), WAITING);
    assert_eq!(tickets.iter().map(|ticket| ticket.position).collect::<Vec<_>>(), [0, 0, 1, 2]);
    assert_ne!(tickets[0].helper, tickets[1].helper);
}

#[test]
fn course_copy_keeps_answers_to_tests() {
    let class = Class::with_hw1(1, &[]);
    let runtime = Runtime::new().expect("a runtime");
    let admin = client(&class.admin, &class.cluster.endpoints());
    let answer = v1::SetTestAnswerRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        test: "a day".into(),
        text: "Days come first.".into(),
        always_visible: Some(true),
    };
    runtime.block_on(admin.call(answer)).expect("the answer is stored");

    class.admin.run_line("course copy cs101 cs102 --shift 26w --instructor noether").ok();

    let list = v1::ListTestAnswersRequest { course: "cs102".into(), assignment: "hw1".into(), ..Default::default() };
    let copied = runtime.block_on(admin.call(list)).expect("the copy exists").answers;
    let copied: Vec<_> = copied.iter().map(|it| (&*it.test, &*it.text, it.always_visible)).collect();
    assert_eq!(copied, [("a day", "Days come first.", true)]);
}
