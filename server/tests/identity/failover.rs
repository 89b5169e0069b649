//! Tests when the second LDAP server is asked, against mock servers.

use std::io::{self, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use lectern_server::identity::{Claims, Directory, ProviderError};

use crate::identity::ber::{element, entry, read_message, result};

const BIND_REQUEST: u8 = 0x60;
const SUCCESS: Option<u8> = Some(0);
const WRONG_PASSWORD: Option<u8> = Some(49);
const BUSY: Option<u8> = Some(51);
const UNAVAILABLE: Option<u8> = Some(52);
const SILENCE: Option<u8> = None;

/// Settings with which the password is the first request, and with which a search is.
const BIND_FIRST: &str = "bind_dn = 'uid={username},dc=uni'";
const SEARCH_FIRST: &str = "search_base = 'dc=uni'\nfilter = '(uid={username})'";

/// The result codes with which a server answers.
#[derive(Clone, Copy)]
struct Answers {
    bind: Option<u8>,
    search: Option<u8>,
}

const HEALTHY: Answers = Answers { bind: SUCCESS, search: SUCCESS };

fn serve(mut stream: TcpStream, answers: Answers) -> io::Result<()> {
    loop {
        let message = read_message(&mut stream)?;
        let (id, request) = message.split_at(3);
        let responses = match (request[0], answers.bind, answers.search) {
            (BIND_REQUEST, Some(code), _) => vec![result(0x61, code, "")],
            (BIND_REQUEST, SILENCE, _) | (_, _, SILENCE) => Vec::new(),
            (_, _, SUCCESS) => vec![entry("uid=zoe,dc=uni", &[("entryUUID", "z")]), result(0x65, 0, "")],
            (_, _, Some(code)) => vec![result(0x65, code, "")],
        };
        for response in responses {
            stream.write_all(&element(0x30, &[id, &response].concat()))?;
        }
    }
}

/// Starts a server. Returns its URL, and its count of connections.
fn start(answers: Answers) -> (String, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("ldap://{}", listener.local_addr().unwrap());
    let connections = Arc::new(AtomicUsize::new(0));

    let counter = Arc::clone(&connections);
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            counter.fetch_add(1, Ordering::Relaxed);
            thread::spawn(move || serve(stream, answers));
        }
    });
    (url, connections)
}

/// Returns a directory of two servers, and the second one's count of connections.
fn directory(lookup: &str, first: Answers, second: Answers) -> (Directory, Arc<AtomicUsize>) {
    let (first_url, _) = start(first);
    let (second_url, connections) = start(second);

    let settings = format!("url = ['{first_url}', '{second_url}']\ntimeout_seconds = 3\n{lookup}");
    (Directory::new(toml::from_str(&settings).unwrap()).unwrap(), connections)
}

async fn sign_in(directory: &Directory) -> Result<Claims, ProviderError> {
    directory.find("zoe").await?.verify("a password").await
}

#[tokio::test]
async fn second_server_replaces_an_unavailable_one() {
    let faults = [
        Answers { bind: UNAVAILABLE, ..HEALTHY },
        Answers { bind: BUSY, ..HEALTHY },
        Answers { search: UNAVAILABLE, ..HEALTHY },
        Answers { search: SILENCE, ..HEALTHY },
    ];
    for lookup in [BIND_FIRST, SEARCH_FIRST] {
        for fault in faults {
            let (directory, connections) = directory(lookup, fault, HEALTHY);

            assert_eq!(sign_in(&directory).await.unwrap().subject, "z");
            assert_eq!(connections.load(Ordering::Relaxed), 1);
        }
    }
}

#[tokio::test]
async fn wrong_password_is_not_sent_again() {
    for lookup in [BIND_FIRST, SEARCH_FIRST] {
        let (directory, connections) = directory(lookup, Answers { bind: WRONG_PASSWORD, ..HEALTHY }, HEALTHY);

        for _ in 0..2 {
            assert!(matches!(sign_in(&directory).await, Err(ProviderError::NotAccepted(_))));
        }
        assert_eq!(connections.load(Ordering::Relaxed), 0);
    }
}

/// A server may be slow to reject a password that it has already counted.
#[tokio::test]
async fn unanswered_password_moves_only_the_next_sign_in() {
    let (directory, connections) = directory(BIND_FIRST, Answers { bind: SILENCE, ..HEALTHY }, HEALTHY);

    assert!(matches!(sign_in(&directory).await, Err(ProviderError::Unreachable { .. })));
    assert_eq!(connections.load(Ordering::Relaxed), 0);
    sign_in(&directory).await.unwrap();
}

#[tokio::test]
async fn unavailable_servers_are_no_misconfiguration() {
    let fault = Answers { bind: UNAVAILABLE, ..HEALTHY };
    let (directory, _) = directory(BIND_FIRST, fault, fault);

    assert!(matches!(sign_in(&directory).await, Err(ProviderError::Unreachable { .. })));
}
