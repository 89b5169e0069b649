//! Tests against a server on loopback that lists two keys a page, and can give scripted answers first.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Write as _;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use url::Url;

use crate::s3::settings::Settings;
use crate::s3::{Address, Bucket, Error, Lock, LockMode, MAX_OUTAGE};

const LISTING: &str = r#"<ListBucketResult xmlns="http://s3.amazonaws.com/doc/2006-03-01/">"#;

#[derive(Default)]
struct Server {
    /// Each object's content, and the minute in which it was written.
    objects: BTreeMap<String, (String, u8)>,
    minute: u8,
    refuses_deletions: bool,
    scripted: VecDeque<String>,
    /// The head of the last request.
    head: Vec<String>,
}

fn response(status: u16, body: &str) -> String {
    format!("HTTP/1.1 {status} X\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}", body.len())
}

fn refusal(status: u16, code: &str) -> String {
    response(status, &format!("<Error><Code>{code}</Code></Error>"))
}

impl Server {
    fn serve(&mut self, mut stream: &TcpStream) {
        let mut reader = BufReader::new(stream);
        let head: Vec<_> = (&mut reader).lines().map(Result::unwrap).take_while(|line| !line.is_empty()).collect();
        let length = head.iter().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
        let mut body = String::new();
        reader.take(length.unwrap_or(0)).read_to_string(&mut body).unwrap();

        let words: Vec<_> = head[0].split(' ').collect();
        let url = Url::parse(&format!("http://localhost{}", words[1])).unwrap();
        let answer = self.scripted.pop_front().unwrap_or_else(|| self.answer(words[0], &url, body));
        self.head = head;
        stream.write_all(answer.as_bytes()).unwrap();
    }

    fn answer(&mut self, method: &str, url: &Url, body: String) -> String {
        let key = url.path().trim_start_matches("/bucket").trim_start_matches('/');
        match method {
            "PUT" => self.objects.insert(key.into(), (body, self.minute)),
            "DELETE" if self.refuses_deletions => return refusal(403, "AccessDenied"),
            "DELETE" => self.objects.remove(key),
            _ if key.is_empty() => return response(200, &self.page(url)),
            _ => return self.objects.get(key).map_or_else(|| refusal(404, "NoSuchKey"), |it| response(200, &it.0)),
        };
        response(200, "")
    }

    fn page(&self, url: &Url) -> String {
        let query: BTreeMap<String, String> = url.query_pairs().into_owned().collect();
        let start: usize = query.get("continuation-token").map_or(0, |token| token.parse().unwrap());
        let mut rest = self.objects.iter().filter(|(key, _)| key.starts_with(&query["prefix"])).skip(start);

        let mut xml = LISTING.to_owned();
        for (key, (_, minute)) in rest.by_ref().take(2) {
            let time = format!("2020-01-01T00:{minute:02}:00.000Z");
            write!(xml, "<Contents><Key>{key}</Key><LastModified>{time}</LastModified></Contents>").unwrap();
        }
        if rest.next().is_some() {
            write!(xml, "<NextContinuationToken>{}</NextContinuationToken>", start + 2).unwrap();
        }
        xml + "</ListBucketResult>"
    }
}

/// Returns a key, and one more variable.
fn variables(name: &'static str, value: String) -> impl Fn(&str) -> Option<String> {
    move |wanted| match wanted {
        "AWS_ACCESS_KEY_ID" | "AWS_SECRET_ACCESS_KEY" => Some("secret".into()),
        _ => (wanted == name).then(|| value.clone()),
    }
}

fn start() -> (Arc<Bucket>, Arc<Mutex<Server>>) {
    start_with(MAX_OUTAGE)
}

fn start_with(max_outage: Duration) -> (Arc<Bucket>, Arc<Mutex<Server>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let variables = variables("AWS_ENDPOINT_URL", format!("http://{}", listener.local_addr().unwrap()));
    let server = Arc::new(Mutex::new(Server::default()));
    let shared = Arc::clone(&server);
    std::thread::spawn(move || listener.incoming().for_each(|stream| shared.lock().unwrap().serve(&stream.unwrap())));

    let mut bucket = Bucket::new(&"s3://bucket/cs".parse().unwrap(), &variables).unwrap();
    bucket.retries.first_pause = Duration::ZERO;
    bucket.retries.max_outage = max_outage;
    (Arc::new(bucket), server)
}

#[test]
fn lists_all_pages_of_its_prefix() {
    let (bucket, server) = start();
    server.lock().unwrap().objects.insert("cs2/other".into(), (String::new(), 0));
    for key in ["a", "b", "c", "d", "e"] {
        bucket.put(key, Vec::new()).unwrap();
    }

    let keys: String = bucket.list("").unwrap().into_iter().map(|object| object.key).collect();
    assert_eq!(keys, "abcde");
}

/// `prune` would delete the files of the backups that a partial listing leaves out.
#[test]
fn rejects_partial_listing() {
    let endless = "<NextContinuationToken>1</NextContinuationToken></ListBucketResult>";
    for rest in ["", "<IsTruncated>true</IsTruncated></ListBucketResult>", endless] {
        let (bucket, server) = start();
        server.lock().unwrap().scripted = vec![response(200, &format!("{LISTING}{rest}")); 12].into();

        assert!(matches!(bucket.list(""), Err(Error::Listing(_))), "{rest}");
    }
}

#[test]
fn retries_transient_failures() {
    let (bucket, server) = start();
    bucket.put("key", b"whole".to_vec()).unwrap();
    let cut_short = response(200, "whole").replace("whole", "wh");
    server.lock().unwrap().scripted =
        [refusal(503, "SlowDown"), refusal(400, "RequestTimeout"), String::new(), cut_short].into();

    assert_eq!(bucket.get("key").unwrap().unwrap(), b"whole");
}

fn outage() -> VecDeque<String> {
    vec![refusal(503, "ServiceUnavailable"); 20].into()
}

#[test]
fn outlasts_outage_only_of_a_server_that_has_worked() {
    let (bucket, server) = start();
    server.lock().unwrap().scripted = outage();
    assert!(bucket.get("key").is_err(), "the endpoint may be wrong");

    server.lock().unwrap().scripted.clear();
    bucket.put("key", b"whole".to_vec()).unwrap();
    server.lock().unwrap().scripted = outage();
    assert_eq!(bucket.get("key").unwrap().unwrap(), b"whole");
}

#[test]
fn gives_up_after_longest_outage() {
    let (bucket, server) = start_with(Duration::ZERO);
    bucket.put("key", Vec::new()).unwrap();

    server.lock().unwrap().scripted = outage();
    assert!(bucket.get("key").is_err());
}

/// The digest is that of the test suite in RFC 1321.
#[test]
fn upload_has_signed_md5() {
    let (bucket, server) = start();
    bucket.put("key", b"abc".to_vec()).unwrap();

    let head = server.lock().unwrap().head.join("\n");
    assert!(head.contains("content-md5: kAFQmDzST7DWlj99KOF/cg==") && head.contains("Headers=content-md5"), "{head}");
}

#[test]
fn full_bucket_is_explained() {
    let (bucket, server) = start();
    let body = "<Error><Code>QuotaExceeded</Code><Message>5 GB are used.</Message></Error>";
    server.lock().unwrap().scripted.push_back(response(403, body));

    let message = bucket.put("key", Vec::new()).unwrap_err().to_string();
    assert!(message.contains(r#"("5 GB are used"); the bucket is full"#) && !message.contains("clock"), "{message}");
}

#[test]
fn notices_that_versioning_keeps_deleted_objects() {
    let (bucket, server) = start();
    let script = |answer: String| server.lock().unwrap().scripted.push_back(answer);
    let marker = |version: &str| {
        response(204, "").replacen(
            "\r\n",
            &format!("\r\nx-amz-delete-marker: true\r\nx-amz-version-id: {version}\r\n"),
            1,
        )
    };

    script(marker("null"));
    bucket.delete("key").unwrap();
    assert!(!bucket.keeps_deleted_objects());

    script(marker("7"));
    bucket.delete("key").unwrap();
    script(refusal(404, "NoSuchLifecycleConfiguration"));
    assert!(bucket.keeps_deleted_objects());

    let expiration = "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>";
    script(response(200, &format!("<Rules><Rule><Status>Enabled</Status>{expiration}</Rule></Rules>")));
    assert!(!bucket.keeps_deleted_objects());
}

#[test]
fn expired_lock_is_taken_again_if_nobody_took_over() {
    let (bucket, server) = start();
    let lock = Lock::acquire(&bucket, LockMode::Exclusive).unwrap();

    lock.expire();
    server.lock().unwrap().minute = 9;
    server.lock().unwrap().scripted = outage();
    bucket.put("key", Vec::new()).unwrap();

    assert!(matches!(Lock::acquire(&bucket, LockMode::Shared), Err(Error::Locked)));
    drop(lock);
    assert_eq!(bucket.list(Lock::PREFIX).unwrap(), []);
}

/// The rival may have been a backup that reuses the object.
#[test]
fn nothing_is_changed_after_a_rival_took_over() {
    let (bucket, server) = start();
    bucket.put("key", Vec::new()).unwrap();
    let lock = Lock::acquire(&bucket, LockMode::Exclusive).unwrap();

    lock.expire();
    server.lock().unwrap().minute = 9;
    drop(Lock::acquire(&bucket, LockMode::Shared).unwrap());

    assert!(matches!(bucket.delete("key"), Err(Error::LockExpired)));
    assert!(matches!(lock.check(), Err(Error::LockExpired)) && bucket.contains("key").unwrap());
}

/// A backup's key may lack the right to delete. The backup then leaves both locks, and its own expires too.
#[test]
fn takeover_is_noticed_if_the_rival_may_not_delete() {
    for (backup_minute, was_taken_over) in [(4, false), (9, true)] {
        let (bucket, server) = start();
        bucket.put("key", Vec::new()).unwrap();
        let lock = Lock::acquire(&bucket, LockMode::Exclusive).unwrap();

        server.lock().unwrap().minute = backup_minute;
        server.lock().unwrap().refuses_deletions = true;
        assert_eq!(Lock::acquire(&bucket, LockMode::Shared).is_ok(), was_taken_over);
        server.lock().unwrap().refuses_deletions = false;

        lock.expire();
        server.lock().unwrap().minute = 20;
        assert_eq!(matches!(bucket.delete("key"), Err(Error::LockExpired)), was_taken_over);
        assert_eq!(bucket.contains("key").unwrap(), was_taken_over);
    }
}

#[test]
fn refusal_is_not_a_missing_object() {
    let (bucket, server) = start();
    assert_eq!(bucket.get("key").unwrap(), None);

    for (status, code) in [(404, "NoSuchBucket"), (403, "AccessDenied"), (301, "PermanentRedirect")] {
        server.lock().unwrap().scripted.push_back(refusal(status, code));
        let message = bucket.get("key").unwrap_err().to_string();
        assert!(message.contains(code) && !message.contains("secret"), "{message}");
    }
}

#[test]
fn only_shared_locks_coexist() {
    use LockMode::{Exclusive, Shared};
    let (bucket, _server) = start();

    for (first, second) in [(Shared, Shared), (Shared, Exclusive), (Exclusive, Shared), (Exclusive, Exclusive)] {
        let _held = Lock::acquire(&bucket, first).unwrap();
        assert_eq!(Lock::acquire(&bucket, second).is_ok(), first == Shared && second == Shared);
    }
    assert_eq!(bucket.list("").unwrap(), []);
}

#[test]
fn lock_of_another_machine_expires() {
    let (bucket, server) = start();
    bucket.put("locks/other-1-X-exclusive", Vec::new()).unwrap();

    server.lock().unwrap().minute = 5;
    assert!(matches!(Lock::acquire(&bucket, LockMode::Shared), Err(Error::Locked)));

    server.lock().unwrap().minute = 6;
    assert!(Lock::acquire(&bucket, LockMode::Shared).is_ok());
}

#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /proc")]
fn ignores_lock_of_dead_process() {
    let (bucket, _server) = start();
    let key = format!("locks/{}-{}-X-exclusive", crate::s3::lock::machine_id().unwrap(), i32::MAX);
    bucket.put(&key, Vec::new()).unwrap();

    assert!(Lock::acquire(&bucket, LockMode::Exclusive).is_ok());
}

#[test]
fn rejects_invalid_addresses() {
    for text in ["s3://", "s3:/b", "s3:///p", "s3://b/../p", "s3://b//p", "s3://b/a b", "s3://key:secret@b"] {
        assert!(text.parse::<Address>().is_err(), "{text}");
    }
    assert_eq!("s3://b/p/q/".parse::<Address>().unwrap().to_string(), "s3://b/p/q");
}

/// Only builds the URLs. Nothing is sent.
#[test]
fn derives_endpoint_from_variables() {
    let url = |address: &str, name, value: &str| {
        let settings = Settings::read(&address.parse().unwrap(), &variables(name, value.into()));
        settings.map(|settings| settings.bucket.base_url().to_string())
    };

    assert_eq!(url("s3://uni", "AWS_REGION", "eu-west-1").unwrap(), "https://uni.s3.eu-west-1.amazonaws.com/");
    assert_eq!(url("s3://a.b", "AWS_REGION", "eu-west-1").unwrap(), "https://s3.eu-west-1.amazonaws.com/a.b/");
    assert!(url("s3://uni", "AWS_ENDPOINT_URL", "localhost:9000").is_err());
}
