//! Tests unary calls against nodes that lose replies, have no leader, hang or crash.

use std::time::Duration;

use lectern_client::{Client, ClientError, ClientOptions, Code, Issuer, Link, Reason, v1};

use crate::support::{Cluster, Fault};

fn revoke() -> v1::RevokeTokenRequest {
    v1::RevokeTokenRequest { token_id: "T1".into() }
}

fn sign_in() -> v1::SignInRequest {
    v1::SignInRequest { username: "ada".into(), password: "lovelace".into(), ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn idempotency_key_is_reused_for_retries() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::RevokeTokenRequest>([
        Fault::LoseReply,
        Fault::Hang,
        Fault::Refuse(Code::Unavailable, "NO_LEADER"),
    ]);
    Client::connect(cluster.short_attempt_options(&[0])).unwrap().call(revoke()).await.unwrap();
    let calls = cluster.received::<v1::RevokeTokenRequest>();
    assert_eq!(calls.len(), 4);
    assert!(calls[0].key.as_ref().is_some_and(|key| key.len() == 26));
    assert!(calls.iter().all(|call| call.key == calls[0].key));
    assert_eq!(cluster.applied_count::<v1::RevokeTokenRequest>(), 1);
}

/// Reads are sent without an idempotency key.
#[tokio::test(flavor = "multi_thread")]
async fn each_write_gets_unique_idempotency_key() {
    let cluster = Cluster::start(1);
    let client = cluster.client(&[0]);
    client.call(revoke()).await.unwrap();
    client.call(revoke()).await.unwrap();
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    let keys: std::collections::BTreeSet<_> =
        cluster.received::<v1::RevokeTokenRequest>().into_iter().map(|call| call.key).collect();
    assert_eq!(keys.len(), 2);
    assert_eq!(cluster.received::<v1::WhoAmIRequest>()[0].key, None);
    client.call_with_key("mine", revoke()).await.unwrap();
    assert_eq!(cluster.received::<v1::RevokeTokenRequest>()[2].key.as_deref(), Some("mine"));
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_are_sent_to_reported_leader() {
    let cluster = Cluster::start(3);
    cluster.world().leader = Some(2);
    let client = cluster.client(&[0]);
    client.call(revoke()).await.unwrap();
    client.call(revoke()).await.unwrap();
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    assert_eq!(cluster.received::<v1::RevokeTokenRequest>()[1].node, 2);
    assert_eq!(client.leader(), Some(cluster.world().addresses[2].clone()));
}

#[tokio::test(flavor = "multi_thread")]
async fn fails_over_to_discovered_nodes() {
    let cluster = Cluster::start(3);
    let client = cluster.client(&[0]);
    assert_eq!(client.status().await.unwrap().cluster_id, "C1");
    assert_eq!(client.addresses().len(), 3);
    client.call(revoke()).await.unwrap();
    cluster.kill(0);
    client.call(revoke()).await.unwrap();
    assert_ne!(cluster.received::<v1::RevokeTokenRequest>()[1].node, 0);
    let statuses = client.statuses().await;
    assert_eq!(statuses.iter().filter(|(_, view)| view.is_ok()).count(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn fails_over_when_node_hangs() {
    let cluster = Cluster::start(2);
    let client = Client::connect(cluster.short_attempt_options(&[0, 1])).unwrap();
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    cluster.fail::<v1::WhoAmIRequest>([Fault::Hang]);
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    let calls = cluster.received::<v1::WhoAmIRequest>();
    assert_eq!(calls.len(), 3);
    assert_ne!(calls[1].node, calls[2].node);
}

#[tokio::test(flavor = "multi_thread")]
async fn refusal_is_not_retried() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::RevokeTokenRequest>([Fault::Refuse(Code::PermissionDenied, "WRONG_ROLE")]);
    let error = cluster.client(&[0]).call(revoke()).await.unwrap_err();
    assert!(error.is_refused_for(Reason::WrongRole), "{error:?}");
    assert_eq!((error.exit_code(), cluster.received::<v1::RevokeTokenRequest>().len()), (1, 1));
    cluster.fail::<v1::RevokeTokenRequest>([Fault::Refuse(Code::ResourceExhausted, "QUOTA_EXCEEDED")]);
    assert_eq!(cluster.client(&[0]).call(revoke()).await.unwrap_err().exit_code(), 1);
    cluster.fail::<v1::WhoAmIRequest>([Fault::Refuse(Code::Unauthenticated, "NOT_SIGNED_IN")]);
    assert_eq!(cluster.client(&[0]).call(v1::WhoAmIRequest {}).await.unwrap_err().exit_code(), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn sign_in_is_not_retried_if_outcome_is_unknown() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::SignInRequest>([
        Fault::Refuse(Code::Unavailable, "NO_LEADER"),
        Fault::Refuse(Code::ResourceExhausted, "BUSY"),
    ]);
    assert_eq!(cluster.client(&[0]).call(sign_in()).await.unwrap().token, "lct_1");
    assert_eq!(cluster.received::<v1::SignInRequest>().len(), 3);
    cluster.fail::<v1::SignInRequest>([Fault::LoseReply]);
    let error = cluster.client(&[0]).call(sign_in()).await.unwrap_err();
    assert!(matches!(error, ClientError::OutcomeUnknown { key: None, .. }), "{error:?}");
    assert_eq!(cluster.received::<v1::SignInRequest>().len(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn app_waits_to_sign_in_beyond_deadline() {
    let cluster = Cluster::start(1);
    let client = Client::connect(cluster.short_deadline_options(&[0])).unwrap();
    let wait = Duration::from_secs(1);
    cluster.fail::<v1::SignInRequest>([Fault::Refuse(Code::ResourceExhausted, "BUSY"), Fault::Shed(wait)]);

    let began = std::time::Instant::now();
    let estimates = std::sync::Mutex::new(Vec::new());
    let on_wait = |estimate| {
        assert!(matches!(*client.link().borrow(), Link::Up { .. }));
        estimates.lock().unwrap().push(estimate);
    };
    client.sign_in(sign_in(), on_wait).await.unwrap();

    assert!(began.elapsed() >= client.options().call_deadline);
    assert_eq!(estimates.into_inner().unwrap(), [None, Some(wait)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn app_repeats_lost_sign_in_a_few_times() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::SignInRequest>(std::iter::repeat_n(Fault::LoseReply, 5));

    let error = cluster.client(&[0]).sign_in(sign_in(), |_| {}).await.unwrap_err();
    assert!(matches!(error, ClientError::OutcomeUnknown { .. }), "{error:?}");
    assert_eq!(cluster.received::<v1::SignInRequest>().len(), 4);

    cluster.client(&[0]).sign_in(sign_in(), |_| {}).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn subcommand_gives_up_queued_sign_in_without_polling() {
    let cluster = Cluster::start(1);
    let client = Client::connect(cluster.short_deadline_options(&[0])).unwrap();
    // A third attempt would succeed.
    cluster.fail::<v1::SignInRequest>(std::iter::repeat_n(Fault::Shed(Duration::from_mins(1)), 2));

    let error = client.call(sign_in()).await.unwrap_err();

    assert_eq!((error.reason(), error.exit_code()), ("BUSY", 4));
    assert!(error.advice().starts_with("the server is busy"), "{error:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn sign_in_skips_dead_node() {
    let cluster = Cluster::start(2);
    cluster.kill(0);
    cluster.client(&[0, 1]).call(sign_in()).await.unwrap();
    assert_eq!(cluster.applied_count::<v1::SignInRequest>(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn error_for_unknown_outcome_includes_idempotency_key() {
    let cluster = Cluster::start(1);
    let error = cluster.lose_replies::<v1::RevokeTokenRequest>().call_with_key("k1", revoke()).await.unwrap_err();
    assert!(matches!(&error, ClientError::OutcomeUnknown { key: Some(key), .. } if key == "k1"), "{error:?}");
    assert_eq!(error.exit_code(), 6);
    assert_eq!(cluster.applied_count::<v1::RevokeTokenRequest>(), 1);
}

/// The first attempt succeeded but its reply was lost. The internal errors from later attempts must therefore not be
/// reported as a refusal.
#[tokio::test(flavor = "multi_thread")]
async fn outcome_of_write_is_unknown_after_internal_errors() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::RevokeTokenRequest>([Fault::LoseReply]);
    cluster.fail::<v1::RevokeTokenRequest>(std::iter::repeat_n(Fault::Refuse(Code::Internal, "INTERNAL"), 4));
    let error = cluster.client(&[0]).call_with_key("k1", revoke()).await.unwrap_err();
    assert!(matches!(&error, ClientError::OutcomeUnknown { key: Some(key), .. } if key == "k1"), "{error:?}");
    assert_eq!(cluster.applied_count::<v1::RevokeTokenRequest>(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn call_fails_without_quorum() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::RevokeTokenRequest>(std::iter::repeat_n(Fault::Refuse(Code::Unavailable, "NO_QUORUM"), 1000));
    let client = Client::connect(cluster.short_deadline_options(&[0])).unwrap();
    let mut error = client.call(revoke()).await.unwrap_err();
    // On a busy machine, an attempt can time out before it is refused. The client then rightly can't tell the outcome.
    for _ in 0..3 {
        if error.has_reason(Reason::OutcomeUnknown) {
            error = client.call(revoke()).await.unwrap_err();
        }
    }
    assert_eq!((error.exit_code(), error.reason()), (4, "NO_QUORUM"));
    assert!(matches!(&*client.link().borrow(), Link::Down { .. }));
}

#[tokio::test(flavor = "multi_thread")]
async fn lost_majority_is_reported_as_no_quorum() {
    let cluster = Cluster::start(3);
    let client = Client::connect(cluster.short_deadline_options(&[0, 1, 2])).unwrap();
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    cluster.kill(1);
    cluster.kill(2);
    cluster.fail::<v1::WhoAmIRequest>(std::iter::repeat_n(Fault::Hang, 1000));
    let mut error = client.call(v1::WhoAmIRequest {}).await.unwrap_err();
    // Retry, because the client waits only one second for the remaining node's status. On a busy machine, the node may
    // need longer.
    for _ in 0..3 {
        if error.has_reason(Reason::Unreachable) {
            error = client.call(v1::WhoAmIRequest {}).await.unwrap_err();
        }
    }
    assert_eq!((error.exit_code(), error.reason()), (4, "NO_QUORUM"));
    assert_eq!(error.to_string(), "no majority: 1 of 3 nodes answers");
}

/// Starts a plain TCP server that replies to every connection with `response`. Returns its address.
fn start_fake_server(response: &'static [u8]) -> String {
    use std::io::{Read as _, Write as _};
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    std::thread::spawn(move || {
        for stream in listener.incoming() {
            let Ok(mut stream) = stream else { return };
            let mut buffer = [0; 16];
            // Ignore errors. If the client hung up, it will get the response when it reconnects.
            let _ = stream.read(&mut buffer).and_then(|_| stream.write_all(response));
        }
    });
    address
}

#[tokio::test(flavor = "multi_thread")]
async fn non_lectern_server_is_reported_as_unreachable() {
    let web = start_fake_server(b"HTTP/1.1 400 Bad Request\r\n\r\n");
    let silent_service = {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let incoming = tokio_stream::wrappers::TcpListenerStream::new(listener);
        tokio::spawn(
            tonic::transport::Server::builder()
                .add_routes(tonic::service::Routes::default())
                .serve_with_incoming(incoming),
        );
        address
    };
    for address in [web, silent_service] {
        let mut options = lectern_client::ClientOptions::new([address.clone()]);
        options.first_contact_deadline = Duration::from_millis(500);
        let error = Client::connect(options).unwrap().call(v1::WhoAmIRequest {}).await.unwrap_err();
        assert_eq!((error.exit_code(), error.reason()), (4, "UNREACHABLE"), "{error}");
        assert!(error.to_string().contains(&address), "{error}");
        assert!(!error.to_string().ends_with(": "), "{error}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn oversized_request_is_not_sent() {
    let cluster = Cluster::start(1);
    let request = v1::RevokeTokenRequest { token_id: "x".repeat(lectern_proto::MAX_REQUEST_BYTES) };
    let error = cluster.client(&[0]).call(request).await.unwrap_err();
    assert!(error.is_refused_for(Reason::TooLarge) && error.exit_code() == 1, "{error}");
    assert!(cluster.received::<v1::RevokeTokenRequest>().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn oversized_token_is_not_sent() {
    let cluster = Cluster::start(1);
    let client = cluster.client(&[0]);
    client.set_token(Some(lectern_client::Secret::new("x".repeat(20_000))));
    let error = client.call(v1::WhoAmIRequest {}).await.unwrap_err();
    assert_eq!(error.exit_code(), 3, "{error}");
    assert!(cluster.received::<v1::WhoAmIRequest>().is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn token_is_only_sent_to_its_issuer() {
    let cluster = Cluster::start(1);
    let signed_in_to = |issuer| {
        let token = Some(lectern_client::Secret::new("lct_1"));
        Client::connect(ClientOptions { issuer, token, ..cluster.options(&[0]) }).unwrap()
    };
    // The fake cluster has id C1, and reports that it was restored from a backup of C0.
    for issuer in [Issuer::Current, Issuer::Cluster("C1".into()), Issuer::Cluster("C0".into())] {
        signed_in_to(issuer).call(v1::WhoAmIRequest {}).await.unwrap();
    }
    assert!(cluster.received::<v1::WhoAmIRequest>().iter().all(|call| call.signed_in));
    for issuer in [Issuer::Cluster("C2".into()), Issuer::OtherCa] {
        let client = signed_in_to(issuer);
        cluster.fail::<v1::WhoAmIRequest>([Fault::Refuse(Code::Unauthenticated, "NOT_SIGNED_IN")]);
        let error = client.call(v1::WhoAmIRequest {}).await.unwrap_err();
        assert!(error.is_refused_for(Reason::OtherCluster) && error.exit_code() == 3, "{error:?}");
        assert!(error.to_string().contains(&cluster.world().addresses[0]), "{error}");
        assert!(client.call(revoke()).await.unwrap_err().is_refused_for(Reason::OtherCluster));
        let mut events = client.watch(0, Vec::new());
        assert!(events.next().await.unwrap().unwrap_err().is_refused_for(Reason::OtherCluster));
        client.call(sign_in()).await.unwrap();
        client.set_token(Some(lectern_client::Secret::new("lct_2")));
        client.call(v1::WhoAmIRequest {}).await.unwrap();
    }
    let had_token: Vec<bool> = cluster.received::<v1::WhoAmIRequest>()[3..].iter().map(|call| call.signed_in).collect();
    assert_eq!(had_token, [false, true, false, true]);
    assert!(cluster.received::<v1::RevokeTokenRequest>().is_empty());
    assert!(cluster.received::<v1::SignInRequest>().iter().all(|call| !call.signed_in));
}

#[tokio::test(flavor = "multi_thread")]
async fn wrong_address_fails_fast() {
    let cluster = Cluster::start(1);
    cluster.kill(0);
    let mut options = cluster.options(&[0]);
    options.call_deadline = Duration::from_mins(10);
    options.first_contact_deadline = Duration::from_millis(200);
    let error = Client::connect(options).unwrap().call(v1::WhoAmIRequest {}).await.unwrap_err();
    assert_eq!((error.exit_code(), error.reason()), (4, "UNREACHABLE"));
    assert!(error.to_string().contains("refused"), "{error}");
}

/// An overloaded node accepts a connection long before it answers.
#[tokio::test(flavor = "multi_thread")]
async fn open_app_waits_for_a_slow_first_answer() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let mut options = ClientOptions::new([silent.local_addr().unwrap().to_string()]);
    options.attempt_timeout = Duration::from_millis(100);
    options.max_backoff = Duration::from_millis(100);
    options.first_contact_deadline = Duration::ZERO;
    options.call_deadline = Duration::from_mins(10);
    let client = Client::connect(options).unwrap();
    let _events = client.watch_and_spread();

    let result = tokio::time::timeout(Duration::from_secs(2), client.call(revoke())).await;

    assert!(result.is_err(), "the call gave up: {result:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn first_call_skips_unresponsive_addresses() {
    let cluster = Cluster::start(1);
    // These listeners accept connections but never respond.
    let silent_listeners: Vec<_> = (0..2).map(|_| std::net::TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    let mut options = cluster.options(&[0]);
    let silent_addresses = silent_listeners.iter().map(|listener| listener.local_addr().unwrap().to_string());
    options.endpoints = silent_addresses.chain(options.endpoints).collect();
    options.attempt_timeout = Duration::from_secs(2);
    options.first_contact_deadline = options.attempt_timeout;
    Client::connect(options).unwrap().call(v1::WhoAmIRequest {}).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn retry_and_recovery_are_reported_in_link_state() {
    let cluster = Cluster::start(2);
    let client = Client::connect(cluster.short_attempt_options(&[0])).unwrap();
    let mut link = client.link();
    assert_eq!(*link.borrow_and_update(), Link::Connecting);
    client.call(revoke()).await.unwrap();
    client.status().await.unwrap();
    assert!(matches!(&*link.borrow_and_update(), Link::Up { node, .. } if *node == cluster.world().addresses[0]));
    cluster.fail::<v1::WhoAmIRequest>([Fault::Hang]);
    let (response, retrying) = tokio::join!(client.call(v1::WhoAmIRequest {}), async {
        link.wait_for(|link| matches!(link, Link::Retrying { .. })).await.map(|link| link.clone())
    });
    response.unwrap();
    assert!(matches!(retrying, Ok(Link::Retrying { .. })));
    assert!(matches!(&*client.link().borrow(), Link::Up { .. }));
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_call_suggests_a_wrong_address() {
    let cluster = Cluster::start(1);
    let error = cluster.client(&[0]).call(v1::GetHistoryRequest::default()).await.unwrap_err();
    assert!(error.to_string().contains("check that this is a node's address for clients"), "{error}");
    assert_eq!((error.exit_code(), error.reason()), (4, "UNREACHABLE"));
}

#[tokio::test(flavor = "multi_thread")]
async fn older_server_gets_no_call_until_it_is_upgraded() {
    let cluster = Cluster::start(3);
    cluster.world().older = vec![0, 1, 2];
    let app = cluster.app(&[0]);

    let error = app.call(revoke()).await.unwrap_err();
    assert_eq!((error.exit_code(), error.reason()), (4, "SERVER_TOO_OLD"));
    assert!(error.to_string().starts_with("the server runs Lectern 0.8.0, which is too old"), "{error}");
    assert!(cluster.received::<v1::RevokeTokenRequest>().is_empty());
    app.status().await.unwrap();

    cluster.world().older.clear();
    app.call(revoke()).await.unwrap();
}

/// The monitor's client is such a one.
#[tokio::test(flavor = "multi_thread")]
async fn client_may_accept_an_older_server() {
    let cluster = Cluster::start(1);
    cluster.world().older = vec![0];
    cluster.client(&[0]).call(revoke()).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn half_upgraded_cluster_is_an_outage() {
    let cluster = Cluster::start(3);
    cluster.world().older = vec![0, 1];
    cluster.world().upgrading = vec![2];
    cluster.fail::<v1::RevokeTokenRequest>([const { Fault::Refuse(Code::Unavailable, "NO_LEADER") }; 200]);
    let call_deadline = Duration::from_secs(2);
    let options = ClientOptions { refuses_older_server: true, call_deadline, ..cluster.options(&[0]) };

    let error = Client::connect(options).unwrap().call(revoke()).await.unwrap_err();

    assert!(error.is_transient() && !error.has_reason(Reason::ServerTooOld), "{error:?}");
    let calls = cluster.received::<v1::RevokeTokenRequest>();
    assert!(!calls.is_empty() && calls.iter().all(|call| call.node == 2), "{calls:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn call_passes_by_a_node_that_missed_the_upgrade() {
    let cluster = Cluster::start(3);
    cluster.world().older = vec![2];
    cluster.world().partitioned = Some(2);

    cluster.app(&[2]).call(revoke()).await.unwrap();

    assert!(cluster.received::<v1::RevokeTokenRequest>().iter().all(|call| call.node != 2));
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_call_keeps_its_connection() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::WhoAmIRequest>([Fault::Hang]);

    Client::connect(cluster.short_attempt_options(&[0])).unwrap().call(v1::WhoAmIRequest {}).await.unwrap();

    let calls = cluster.received::<v1::WhoAmIRequest>();
    assert_eq!(calls[0].from, calls[1].from);
}

#[tokio::test(flavor = "multi_thread")]
async fn open_app_never_repeats_a_call_that_is_merely_slow() {
    let cluster = Cluster::start(1);
    cluster.world().sends_heartbeat = true;
    let client = Client::connect(cluster.short_attempt_options(&[0])).unwrap();
    let _events = client.watch_and_spread();
    client.call(revoke()).await.unwrap();

    // This outlasts the first ping's timeout.
    cluster.fail::<v1::WhoAmIRequest>([Fault::Delay(client.options().attempt_timeout * 3)]);
    client.call(v1::WhoAmIRequest {}).await.unwrap();

    let calls = cluster.received::<v1::WhoAmIRequest>();
    assert_eq!(calls.len(), 1);
    assert_eq!(calls[0].from, cluster.received::<v1::RevokeTokenRequest>()[0].from);
}

#[tokio::test(flavor = "multi_thread")]
async fn slow_bulk_preview_is_not_restarted() {
    let cluster = Cluster::start(1);
    let client = Client::connect(cluster.short_attempt_options(&[0])).unwrap();
    cluster.fail::<v1::PreviewFeedbackRequest>([Fault::Delay(client.options().attempt_timeout * 3 / 2)]);

    client.call(v1::PreviewFeedbackRequest::default()).await.unwrap();

    assert_eq!(cluster.received::<v1::PreviewFeedbackRequest>().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn bulk_preview_leaves_a_frozen_node() {
    let cluster = Cluster::start(2);
    let options = ClientOptions { attempt_timeout: Duration::from_millis(500), ..cluster.options(&[0, 1]) };
    let client = Client::connect(options).unwrap();
    client.call(v1::PreviewFeedbackRequest::default()).await.unwrap();
    let first_node = cluster.received::<v1::PreviewFeedbackRequest>()[0].node;

    cluster.freeze(first_node);
    client.call(v1::PreviewFeedbackRequest::default()).await.unwrap();

    assert_ne!(cluster.received::<v1::PreviewFeedbackRequest>().last().unwrap().node, first_node);
}

#[tokio::test(flavor = "multi_thread")]
async fn open_program_waits_for_its_turn_beyond_deadline() {
    let cluster = Cluster::start(1);
    cluster.world().sends_heartbeat = true;
    let client = Client::connect(cluster.short_deadline_options(&[0])).unwrap();
    let _events = client.watch_and_spread();
    let wait = client.options().call_deadline;
    cluster.fail::<v1::WhoAmIRequest>([Fault::Shed(wait)]);

    let began = std::time::Instant::now();
    client.call(v1::WhoAmIRequest {}).await.unwrap();

    assert!(began.elapsed() >= wait);
}

#[tokio::test(flavor = "multi_thread")]
async fn call_that_gives_up_states_its_whole_wait() {
    let cluster = Cluster::start(1);
    cluster.fail::<v1::WhoAmIRequest>([const { Fault::Hang }; 2]);
    // The deadline cuts the second attempt short, after two seconds.
    let options = ClientOptions { attempt_timeout: Duration::from_secs(3), ..cluster.short_deadline_options(&[0]) };

    let error = Client::connect(options).unwrap().call(v1::WhoAmIRequest {}).await.unwrap_err().to_string();

    let seconds = error.split_once("no answer in ").and_then(|(_, wait)| wait.strip_suffix(" s")?.parse::<f64>().ok());
    assert!(seconds >= Some(4.9), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn patience_with_a_slow_node_ends_at_the_deadline() {
    let cluster = Cluster::start(1);
    cluster.world().sends_heartbeat = true;
    let client = Client::connect(cluster.short_deadline_options(&[0])).unwrap();
    let _events = client.watch_and_spread();
    cluster.fail::<v1::WhoAmIRequest>([Fault::Delay(Duration::from_mins(1))]);

    let error = client.call(v1::WhoAmIRequest {}).await.unwrap_err();
    assert!(error.advice().starts_with("the server is busy"), "{error:?}");
}
