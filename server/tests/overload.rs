//! Tests a real node and the real client library at a deadline: overload, and submitting in one call.

use std::sync::Arc;
use std::time::Duration;

use lectern_client::{Client, ClientOptions, Link, Secret, WatchItem, v1};
use tokio::sync::RwLock;
use tokio::task::JoinSet;

use crate::TIMEOUT;
use crate::single_node::TestNode;

/// A node has at most this many threads for queries.
const QUERY_THREADS: usize = 32;

async fn activate(client: &Client, username: &str, code: String) -> Client {
    let new_password = "correct horse battery".into();
    let request = v1::ActivateRequest { username: username.into(), code, new_password, ..Default::default() };
    client.on_behalf_of(Secret::new(client.call(request).await.unwrap().token))
}

/// Creates the assignment `cs101/hw1`, and returns the clients of the administrator and a student.
async fn class(test_node: &TestNode) -> (Client, Client) {
    while test_node.node().status().feature_level == 0 {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    let mut options = ClientOptions::new([test_node.address.trim_start_matches("http://")]);
    options.attempt_timeout = TIMEOUT;
    options.call_deadline = TIMEOUT;
    options.first_contact_deadline = TIMEOUT;
    let admin = activate(&Client::connect(options).unwrap(), "admin", test_node.code.clone()).await;

    // The leader creates the key for receipts in the background.
    while admin.call(v1::ListReceiptKeysRequest::default()).await.unwrap().keys.is_empty() {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    let course = || "cs101".to_owned();
    admin.call(v1::CreateCourseRequest { slug: course(), title: course(), ..Default::default() }).await.unwrap();
    let state = Some(v1::CourseState::Available.into());
    admin.call(v1::UpdateCourseRequest { course: course(), state, ..Default::default() }).await.unwrap();
    let settings = Some(v1::AssignmentSettings {
        title: "Homework".into(),
        submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
        published: true,
        ..Default::default()
    });
    let assignment =
        v1::CreateAssignmentRequest { course: course(), slug: "hw1".into(), settings, ..Default::default() };
    admin.call(assignment).await.unwrap();

    let ada = || "ada".to_owned();
    admin.call(v1::CreateUserRequest { username: ada(), name: ada(), ..Default::default() }).await.unwrap();
    let r#type = v1::EnrollmentType::Student.into();
    admin.call(v1::EnrollRequest { course: course(), user: ada(), r#type, ..Default::default() }).await.unwrap();
    let mut issued = admin.call(v1::IssueCodesRequest { users: vec![ada()], ..Default::default() }).await.unwrap();
    let student = activate(&admin, "ada", issued.codes.remove(0).code).await;
    (admin, student)
}

#[tokio::test(flavor = "multi_thread")]
async fn overloaded_node_takes_submissions_and_recovers() {
    let test_node = TestNode::start().await;
    let (_, student) = tokio::time::timeout(TIMEOUT, Box::pin(class(&test_node))).await.unwrap();
    let draft = v1::SaveDraftRequest { course: "cs101".into(), assignment: "hw1".into(), ..Default::default() };
    let saved = student.call(draft.clone()).await.unwrap();
    assert_eq!(saved.autosave_interval_ms, 1_500);

    // Blocking the query threads overloads the node without using the CPU.
    let gate = Arc::new(RwLock::new(()));
    let closed = gate.write().await;
    let node = test_node.node();
    let block_thread = |_| {
        let gate = Arc::clone(&gate);
        node.read_stale(move |_, _| drop(gate.blocking_read()))
    };
    let _blocked: Vec<_> = (0..QUERY_THREADS).map(block_thread).collect();

    let mut screens = JoinSet::new();
    while !matches!(*student.link().borrow(), Link::Busy { .. }) {
        assert!(screens.len() < 1_000, "nothing is shed");
        let student = student.clone();
        screens.spawn(async move { student.call(v1::GetHomeRequest {}).await });
        tokio::time::sleep(Duration::from_millis(10)).await;
    }

    let base_revision = saved.saved.unwrap().revision;
    let edited = v1::SaveDraftRequest { base_revision, text: "almost".into(), ..draft };
    assert_eq!(student.call(edited).await.unwrap().saved.unwrap().text_bytes, 6);
    let work = v1::SubmitRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        text: "done".into(),
        ..Default::default()
    };
    assert_eq!(student.call(work).await.unwrap().submission.unwrap().attempt, 1);

    drop(closed);
    for screen in screens.join_all().await {
        screen.unwrap();
    }
    assert!(matches!(*student.link().borrow(), Link::Up { .. }));
}

#[tokio::test(flavor = "multi_thread")]
async fn open_app_gets_the_status_and_posts_without_asking() {
    let test_node = TestNode::start().await;
    let (admin, student) = tokio::time::timeout(TIMEOUT, Box::pin(class(&test_node))).await.unwrap();
    let mut statuses = student.heartbeat_status();
    let mut events = student.watch_and_spread();

    let status = statuses.wait_for(Option::is_some).await.unwrap().clone().unwrap();
    assert_eq!((status.leader_id, status.nodes.len()), (test_node.node().node_id(), 1));

    let post = v1::CreateThreadRequest {
        course: "cs101".into(),
        title: "Hints".into(),
        body: "Start early.".into(),
        visibility: v1::ThreadVisibility::Course.into(),
        ..Default::default()
    };
    admin.call(post).await.unwrap();
    let row = loop {
        if let WatchItem::Event(event) = events.next().await.unwrap().unwrap()
            && event.is_forum_post
        {
            break event.unread.unwrap();
        }
    };

    let home = student.call(v1::GetHomeRequest {}).await.unwrap();
    assert!(home.unread.contains(&row.item.unwrap()));
    assert_eq!(row.unread_messages, home.courses[0].unread_messages);
}

#[tokio::test(flavor = "multi_thread")]
async fn pledge_takes_effect_once_with_or_without_content() {
    let test_node = TestNode::start().await;
    let (_, student) = tokio::time::timeout(TIMEOUT, Box::pin(class(&test_node))).await.unwrap();
    let digest = blake3::hash(b"pass").as_bytes().to_vec();
    let files = vec![v1::FileDeclaration { name: "a.py".into(), size: 4, digest, executable: false }];
    let bare = v1::PledgeRequest { course: "cs101".into(), assignment: "hw1".into(), files, ..Default::default() };
    let content = Some(v1::PledgedContent { files: vec!["pass".into()], ..Default::default() });
    let full = v1::PledgeRequest { content, ..bare.clone() };

    let first = student.call_with_key("full-first", full.clone()).await.unwrap();
    assert_eq!(student.call_with_key("full-first", bare.clone()).await.unwrap(), first);

    let wanted = v1::GetReceiptRequest { course: "cs101".into(), assignment: "hw1".into(), ..Default::default() };
    assert_eq!(first.submitted.unwrap().submission.unwrap().receipt, student.call(wanted).await.unwrap().receipt);

    let second = student.call_with_key("bare-first", bare).await.unwrap();
    assert_eq!(second.submitted, None);
    assert_eq!(student.call_with_key("bare-first", full).await.unwrap(), second);
}
