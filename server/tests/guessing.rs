//! Tests of the limits that protect a node from abusive clients: password guessing with forged addresses, endless
//! unauthenticated requests, and clients that never read their responses.

use std::time::Instant;

use bytes::Bytes;
use lectern_proto::v1::{
    ActivateRequest, BeginUploadRequest, CheckItemsRequest, CreateAnnouncementRequest, GetStatusRequest, ItemContent,
    JoinCourseRequest, SignInRequest, SignInResponse,
};
use lectern_rpc::v1::announcement_service_client::AnnouncementServiceClient;
use lectern_rpc::v1::auth_service_client::AuthServiceClient;
use lectern_rpc::v1::cluster_service_client::ClusterServiceClient;
use lectern_rpc::v1::course_service_client::CourseServiceClient;
use lectern_rpc::v1::file_service_client::FileServiceClient;
use lectern_rpc::v1::quiz_service_client::QuizServiceClient;
use lectern_rpc::{BytesCodec, Call as _};
use lectern_server::services::ServeOptions;
use prost::Message as _;
use tokio::task::JoinSet;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::Endpoint;
use tonic::{Code, Request, Status};

use crate::TIMEOUT;
use crate::single_node::TestNode;

/// Signs in with a wrong password. The call has forged headers, which claim that a node forwarded it for a client at
/// another address.
async fn guess(client: &mut AuthServiceClient<tonic::transport::Channel>, fake_host: u32) -> Status {
    let wrong = SignInRequest {
        username: "admin".into(),
        password: format!("not the password {fake_host}"),
        ..SignInRequest::default()
    };
    let mut request = Request::new(wrong);
    let metadata = request.metadata_mut();
    metadata.insert("lectern-forwarded", "1".parse().unwrap());
    metadata.insert("lectern-client-address", format!("192.0.2.{fake_host}").parse().unwrap());
    metadata.insert("lectern-client-address-proof", format!("1.{}", "0".repeat(64)).parse().unwrap());
    client.sign_in(request).await.expect_err("the password is wrong")
}

/// Repeats a guess until the node has become leader and has checked the password. Returns the response to the last
/// guess.
async fn first_guess(client: &mut AuthServiceClient<tonic::transport::Channel>) -> Status {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        let first = guess(client, 0).await;
        if first.code() != Code::Unavailable {
            return first;
        }
        assert!(Instant::now() < deadline, "no leader: {first:?}");
        tokio::task::yield_now().await;
    }
}

/// The client connects from a cluster member's IP address, but its forwarding headers still aren't trusted.
#[tokio::test(flavor = "multi_thread")]
async fn forged_address_does_not_evade_rate_limit() {
    let test_node = TestNode::start().await;
    let mut client = AuthServiceClient::connect(test_node.address.clone()).await.unwrap();
    let first = first_guess(&mut client).await;
    assert_eq!(first.code(), Code::Unauthenticated, "{first:?}");
    // The required delay doubles after each guess, so even a slow machine eventually hits the limit. If the node
    // trusted the forged addresses, every guess would count as a first attempt.
    for fake_host in 1..=250 {
        let status = guess(&mut client, fake_host).await;
        if status.code() == Code::ResourceExhausted {
            return;
        }
        assert_eq!(status.code(), Code::Unauthenticated, "{status:?}");
    }
    panic!("guesses are not slowed down");
}

/// A client that guesses passwords for many accounts at once must not keep others from signing in.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn concurrent_sign_ins_are_limited_per_address() {
    let test_node = TestNode::start().await;
    let mut client = AuthServiceClient::connect(test_node.address.clone()).await.unwrap();
    first_guess(&mut client).await;
    let mut guesses = JoinSet::new();
    for number in 0..500 {
        let mut client = client.clone();
        let request = SignInRequest {
            username: format!("nobody{number}"),
            password: "not the password".into(),
            ..SignInRequest::default()
        };
        guesses.spawn(async move { client.sign_in(request).await.expect_err("the user does not exist") });
    }
    let answers = guesses.join_all().await;
    let refused: Vec<&Status> = answers.iter().filter(|answer| answer.code() != Code::Unauthenticated).collect();
    assert!(!refused.is_empty(), "no sign-in was rejected for overload");
    assert!(refused.iter().all(|answer| answer.message().contains("signing in at once")), "{:?}", refused[0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn rejects_endless_unauthenticated_stream() {
    let test_node = TestNode::start().await;
    let channel = Endpoint::from_shared(test_node.address.clone()).unwrap().connect().await.unwrap();
    let message = SignInRequest { device_label: "x".repeat(1_000), ..SignInRequest::default() };
    let endless = tokio_stream::iter(std::iter::repeat(Bytes::from(message.encode_to_vec())));
    let mut grpc = Grpc::new(channel);
    grpc.ready().await.unwrap();
    let path = PathAndQuery::from_static(SignInRequest::PATH);
    let call = tokio::time::timeout(TIMEOUT, grpc.client_streaming(Request::new(endless), path, BytesCodec));
    let answer = call.await.expect("the endless call is rejected before the timeout").unwrap_err();
    assert_eq!((answer.code(), answer.message()), (Code::Internal, "More than one request message."));
}

/// Decoded, the request's empty entries would take many times more memory than the encoded request.
#[tokio::test(flavor = "multi_thread")]
async fn rejects_request_with_many_empty_entries() {
    let test_node = TestNode::start().await;
    let mut client = QuizServiceClient::connect(test_node.address.clone()).await.unwrap();
    let items = vec![ItemContent::default(); 50_000];
    let refused = client.check_items(CheckItemsRequest { course: "cs101".into(), items }).await.unwrap_err();
    assert_eq!(refused.code(), Code::InvalidArgument, "{refused:?}");
    assert!(refused.message().contains("empty entries"), "{refused:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_responses_count_against_call_limit() {
    let test_node = TestNode::start_with(|defaults| ServeOptions { max_calls: 8, ..defaults }).await;
    // With a window size of 0, the client receives the headers but never the response body.
    let endpoint = Endpoint::from_shared(test_node.address.clone()).unwrap().initial_stream_window_size(0_u32);
    let client = ClusterServiceClient::new(endpoint.connect().await.unwrap());
    let mut calls = JoinSet::new();
    for _ in 0..5 {
        let mut client = client.clone();
        calls.spawn(async move { client.get_status(GetStatusRequest::default()).await });
    }
    let ended = tokio::time::timeout(TIMEOUT, calls.join_next()).await.expect("one call exceeds the per-address limit");
    let refused = ended.unwrap().unwrap().unwrap_err();
    assert_eq!(refused.code(), Code::ResourceExhausted, "{refused:?}");
    assert!(refused.message().contains("4 calls from your address"), "{refused:?}");
    drop((calls, client));
    let mut reading_client = ClusterServiceClient::connect(test_node.address.clone()).await.unwrap();
    let deadline = Instant::now() + TIMEOUT;
    while let Err(refused) = reading_client.get_status(GetStatusRequest::default()).await {
        assert!(Instant::now() < deadline, "call slots were not released: {refused:?}");
        tokio::task::yield_now().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_token_adds_no_log_entries() {
    const CALLS: u64 = 100;
    let test_node = TestNode::start().await;
    first_guess(&mut AuthServiceClient::connect(test_node.address.clone()).await.unwrap()).await;
    let mut cluster = ClusterServiceClient::connect(test_node.address.clone()).await.unwrap();
    let mut files = FileServiceClient::connect(test_node.address.clone()).await.unwrap();
    let mut last_log_index = async || {
        let status = cluster.get_status(GetStatusRequest::default()).await.unwrap().into_inner();
        status.self_.unwrap().last_index
    };
    let before = last_log_index().await;
    for number in 0..CALLS {
        let mut request = with_token(BeginUploadRequest::default(), &format!("lct_{number:064x}"));
        request.metadata_mut().insert("idempotency-key", "whatever".parse().unwrap());
        let refused = files.begin_upload(request).await.unwrap_err();
        assert_eq!(refused.code(), Code::Unauthenticated, "{refused:?}");
    }
    // Allow for the few entries that the cluster writes on its own.
    let entries = last_log_index().await - before;
    assert!(entries < CALLS / 2, "{entries} entries for {CALLS} calls");
}

/// Activates the `admin` account and signs in. Retries until the node has become leader.
async fn activate(test_node: &TestNode) -> SignInResponse {
    let mut client = AuthServiceClient::connect(test_node.address.clone()).await.unwrap();
    let code = test_node.code.clone();
    let deadline = Instant::now() + TIMEOUT;
    let new_password = "lovelace writes notes".into();
    let activate = ActivateRequest { username: "admin".into(), code, new_password, ..ActivateRequest::default() };
    loop {
        match client.activate(activate.clone()).await {
            Ok(signed_in) => return signed_in.into_inner(),
            Err(status) => assert!(status.code() == Code::Unavailable && Instant::now() < deadline, "{status:?}"),
        }
        tokio::task::yield_now().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_large_writes_are_limited_per_user() {
    let test_node = TestNode::start().await;
    let token = activate(&test_node).await.token;
    let client = AnnouncementServiceClient::connect(test_node.address.clone()).await.unwrap();
    let mut changes = JoinSet::new();
    for number in 0..40 {
        let mut client = client.clone();
        let long = CreateAnnouncementRequest { body: "x".repeat(4_000_000), ..CreateAnnouncementRequest::default() };
        let mut request = with_token(long, &token);
        request.metadata_mut().insert("idempotency-key", number.to_string().parse().unwrap());
        changes.spawn(async move { client.create_announcement(request).await.expect_err("there is no such course") });
    }
    // The per-user limit must trigger first, so that the node still has capacity for other users.
    for refused in changes.join_all().await {
        let is_user_limit = refused.message().contains("are in progress");
        assert!(is_user_limit || refused.code() != Code::ResourceExhausted, "{refused:?}");
    }
}

fn with_token<T>(message: T, token: &str) -> Request<T> {
    let mut request = Request::new(message);
    request.metadata_mut().insert("authorization", format!("Bearer {token}").parse().unwrap());
    request
}

/// A user's guesses of join codes are counted under the name `join USER_ID`. An attacker who tries to sign in with that
/// name must not use up the user's guesses.
#[tokio::test(flavor = "multi_thread")]
async fn crafted_username_cannot_block_course_join() {
    let test_node = TestNode::start().await;
    let deadline = Instant::now() + TIMEOUT;
    let mut client = AuthServiceClient::connect(test_node.address.clone()).await.unwrap();
    let victim = activate(&test_node).await;
    let username = format!("join {}", victim.user.unwrap().user_id);
    let guess = SignInRequest { username, password: "whatever".into(), ..SignInRequest::default() };
    while client.sign_in(guess.clone()).await.unwrap_err().code() == Code::Unauthenticated {
        assert!(Instant::now() < deadline, "guesses are not slowed down");
    }
    let join = with_token(JoinCourseRequest { code: "2345-6789-ABCD".into() }, &victim.token);
    let status =
        CourseServiceClient::connect(test_node.address.clone()).await.unwrap().join_course(join).await.unwrap_err();
    assert!(status.message().contains("revoked or used up"), "{status:?}");
}
