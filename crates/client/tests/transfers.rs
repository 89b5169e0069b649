//! Tests uploads, submissions, downloads and watches against nodes that drop streams or crash.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_client::outbox::{Outbox, Queued};
use lectern_client::{
    Call as _, Client, ClientError, ClientOptions, Code, Destination, Dirs, Link, LocalFile, NewSubmission, Reason,
    Saved, Stage, SubmitOutcome, WatchItem, declare, download, save, submit_work, upload, v1,
};
use lectern_proto::CHUNK_BYTES;

use crate::support::{Cluster, Fault};

struct Fixture {
    dir: tempfile::TempDir,
}

impl Fixture {
    fn new() -> Self {
        Self { dir: tempfile::tempdir().unwrap() }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn file(&self, name: &str, bytes: &[u8]) -> LocalFile {
        fs::write(self.path(name), bytes).unwrap();
        LocalFile::new(self.path(name)).unwrap()
    }

    fn dirs(&self) -> Dirs {
        Dirs { config: self.path("config"), state: self.path("state") }
    }

    fn journals(&self) -> usize {
        fs::read_dir(self.path("state/uploads")).map_or(0, Iterator::count)
    }

    async fn submit(&self, client: &Client, work: &NewSubmission) -> Result<SubmitOutcome, ClientError> {
        submit_work(client, &self.dirs(), "ada", work, &|_| {}).await
    }

    /// Submits while the replies are lost, so that the outcome stays unknown.
    async fn submit_without_reply(&self, cluster: &Cluster, work: &NewSubmission) {
        let client = cluster.lose_replies::<v1::SubmitRequest>();
        assert_eq!(self.submit(&client, work).await.unwrap_err().exit_code(), 6);
        cluster.heal();
    }
}

fn bytes(count: usize) -> Vec<u8> {
    (0..count).map(|n| u8::try_from(n * 31 % 251).unwrap()).collect()
}

fn stored(cluster: &Cluster, file: u32) -> Vec<u8> {
    cluster.world().chunks.iter().filter(|((index, _), _)| *index == file).flat_map(|(_, data)| data.clone()).collect()
}

async fn pledge(client: &Client, files: &[LocalFile]) -> v1::Upload {
    let files = declare(files, &|_| {}).await.unwrap();
    client.call(v1::PledgeRequest { files, ..Default::default() }).await.unwrap().pledge.unwrap().upload.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_survives_leader_crash() {
    let (cluster, fixture) = (Cluster::start(3), Fixture::new());
    let big = bytes(20 * CHUNK_BYTES + 17);
    let files = [fixture.file("empty", b""), fixture.file("big", &big), fixture.file("small", b"x")];
    let client = cluster.client(&[0]);
    client.status().await.unwrap();
    let session = pledge(&client, &files).await;
    let total = big.len() as u64 + 1;
    let killed = std::sync::Once::new();
    upload(&client, session, &files, &|progress| {
        assert_eq!(progress.bytes_total, total);
        if progress.bytes_done > total / 2 {
            killed.call_once(|| cluster.kill(0));
        }
    })
    .await
    .unwrap();
    assert!(killed.is_completed());
    assert!(stored(&cluster, 1) == big && stored(&cluster, 2) == b"x");
    assert!(cluster.received::<v1::PutChunkRequest>().iter().all(|call| call.key.is_none()));
}

#[tokio::test(flavor = "multi_thread")]
async fn only_missing_chunks_are_sent() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let big = bytes(4 * CHUNK_BYTES);
    let files = [fixture.file("big", &big)];
    let client = cluster.client(&[0]);
    for chunk in [0, 2] {
        let begin = usize::try_from(chunk).unwrap() * CHUNK_BYTES;
        cluster.world().chunks.insert((0, chunk), big[begin..begin + CHUNK_BYTES].to_vec());
    }
    let session = pledge(&client, &files).await;
    upload(&client, session, &files, &|_| {}).await.unwrap();
    assert_eq!(cluster.received::<v1::PutChunkRequest>().len(), 2);
    assert!(stored(&cluster, 0) == big);
}

#[tokio::test(flavor = "multi_thread")]
async fn small_files_share_calls() {
    let cluster = Cluster::start(1);
    let fixture = Fixture::new();
    let files: Vec<_> = (0..30).map(|number| fixture.file(&format!("{number}"), &bytes(10_000))).collect();
    let client = cluster.client(&[0]);
    upload(&client, pledge(&client, &files).await, &files, &|_| {}).await.unwrap();
    assert_eq!(cluster.received::<v1::PutChunkRequest>().len(), 2);
    assert!(stored(&cluster, 29) == bytes(10_000));
}

/// Sending one chunk takes longer than the client's call deadline.
#[tokio::test(flavor = "multi_thread")]
async fn moving_upload_outlasts_all_timeouts() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    // At this rate, sending one chunk takes two seconds.
    cluster.slow_down(Duration::from_micros(8));
    let big = bytes(2 * CHUNK_BYTES);
    let files = [fixture.file("big", &big)];
    let session = pledge(&cluster.client(&[0]), &files).await;
    let second = Duration::from_secs(1);
    let options = ClientOptions {
        attempt_timeout: second,
        call_deadline: second,
        transfer_timeout: second,
        ..cluster.options(&[0])
    };
    upload(&Client::connect(options).unwrap(), session, &files, &|_| {}).await.unwrap();
    assert!(stored(&cluster, 0) == big);

    let [first, last] = cluster.received::<v1::PutChunkRequest>().try_into().unwrap();
    assert_eq!(first.from, last.from, "both chunks are sent once, on one connection");
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_leaves_a_node_that_freezes_or_hangs() {
    for freezes in [true, false] {
        let cluster = Cluster::start(2);
        let fixture = Fixture::new();
        let big = bytes(12 * CHUNK_BYTES);
        let files = [fixture.file("big", &big)];
        let session = pledge(&cluster.client(&[0]), &files).await;
        cluster.world().leader = None;
        if !freezes {
            cluster.fail::<v1::PutChunkRequest>([Fault::Hang]);
        }

        let frozen = std::sync::Once::new();
        let freeze = |progress: lectern_client::Progress| {
            if freezes && progress.bytes_done > 0 {
                frozen.call_once(|| cluster.freeze(0));
            }
        };
        let options = ClientOptions { attempt_timeout: Duration::from_millis(300), ..cluster.options(&[0, 1]) };
        upload(&Client::connect(options).unwrap(), session, &files, &freeze).await.unwrap();

        assert!(stored(&cluster, 0) == big);
        assert!(cluster.received::<v1::PutChunkRequest>().iter().any(|call| call.node == 1));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_fails_if_file_shrinks() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let files = [fixture.file("big", &bytes(2 * CHUNK_BYTES))];
    let client = cluster.client(&[0]);
    let session = pledge(&client, &files).await;
    fs::write(fixture.path("big"), b"short").unwrap();
    let error = upload(&client, session, &files, &|_| {}).await.unwrap_err();
    assert!(matches!(error, ClientError::DigestMismatch(_)), "{error:?}");
}

fn homework(files: Vec<LocalFile>) -> NewSubmission {
    NewSubmission {
        course: "cs101".into(),
        assignment: "hw3".into(),
        text: "see file".into(),
        files,
        ..Default::default()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn pledge_is_reused_when_command_is_rerun() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(vec![fixture.file("a", &bytes(3 * CHUNK_BYTES))]);
    cluster.fail::<v1::PutChunkRequest>(std::iter::repeat_n(Fault::Refuse(Code::Unavailable, "NO_LEADER"), 10_000));
    let options = ClientOptions { transfer_timeout: Duration::ZERO, ..cluster.short_deadline_options(&[0]) };
    let short_deadline_client = Client::connect(options).unwrap();
    let error = fixture.submit(&short_deadline_client, &work).await.unwrap_err();
    assert_eq!((error.exit_code(), fixture.journals()), (4, 1));

    cluster.heal();
    let pledged = std::sync::Mutex::new(Vec::new());
    let outcome = submit_work(&cluster.client(&[0]), &fixture.dirs(), "ada", &work, &|stage| {
        if let Stage::Pledged(pledge) = stage {
            pledged.lock().unwrap().push(pledge.pledge_id.clone());
        }
    })
    .await
    .unwrap();
    assert!(outcome.resumed && outcome.submission.is_some());
    assert_eq!(*pledged.lock().unwrap(), ["P1"]);
    assert_eq!((cluster.applied_count::<v1::PledgeRequest>(), cluster.applied_count::<v1::SubmitRequest>()), (1, 1));
    assert_eq!(fixture.journals(), 0);
}

/// A pledge can expire while the student's machine is asleep.
#[tokio::test(flavor = "multi_thread")]
async fn submission_is_restarted_after_pledge_expires() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(vec![fixture.file("a", b"1")]);
    cluster.fail::<v1::SubmitRequest>([Fault::Refuse(Code::FailedPrecondition, "UPLOAD_EXPIRED")]);
    let outcome = fixture.submit(&cluster.client(&[0]), &work).await.unwrap();
    assert!(outcome.submission.is_some() && !outcome.resumed);
    assert_eq!((cluster.applied_count::<v1::PledgeRequest>(), fixture.journals()), (2, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn pledge_is_kept_when_cluster_disks_are_full() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(vec![fixture.file("a", &bytes(3 * CHUNK_BYTES))]);
    let client = cluster.client(&[0]);
    cluster.fail::<v1::PutChunkRequest>(std::iter::repeat_n(Fault::Refuse(Code::ResourceExhausted, "DISKS_FULL"), 400));
    let error = fixture.submit(&client, &work).await.unwrap_err();
    assert!(error.is_refused_for(Reason::DisksFull) && fixture.journals() == 1, "{error:?}");
    cluster.heal();
    let outcome = fixture.submit(&client, &work).await.unwrap();
    assert!(outcome.resumed && outcome.submission.is_some());
    assert_eq!((cluster.applied_count::<v1::PledgeRequest>(), fixture.journals()), (1, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn rerun_does_not_duplicate_text_submission() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(Vec::new());
    fixture.submit_without_reply(&cluster, &work).await;
    assert_eq!(fixture.journals(), 1);

    let outcome = fixture.submit(&cluster.client(&[0]), &work).await.unwrap();
    assert!(outcome.resumed);
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 1);
    // Once a response has arrived, running the same command creates a new attempt.
    let again = fixture.submit(&cluster.client(&[0]), &work).await.unwrap();
    assert!(!again.resumed);
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 2);
}

/// The old version of the work is submitted twice. The reply to the first submission is lost, so its journal still
/// exists when that version is submitted again.
#[tokio::test(flavor = "multi_thread")]
async fn resubmitted_old_version_becomes_latest() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let old = homework(Vec::new());
    fixture.submit_without_reply(&cluster, &old).await;

    let client = cluster.client(&[0]);
    let new = NewSubmission { text: "worse after all".into(), ..old.clone() };
    for (work, attempt) in [(&new, 2), (&old, 3)] {
        let outcome = fixture.submit(&client, work).await.unwrap();
        assert_eq!(outcome.submission.unwrap().attempt, attempt);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn rerun_does_not_duplicate_file_submission() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(vec![fixture.file("a", &bytes(CHUNK_BYTES))]);
    fixture.submit_without_reply(&cluster, &work).await;
    assert_eq!(fixture.journals(), 1);

    let outcome = fixture.submit(&cluster.client(&[0]), &work).await.unwrap();
    assert!(outcome.resumed);
    assert_eq!((cluster.applied_count::<v1::PledgeRequest>(), cluster.applied_count::<v1::SubmitRequest>()), (1, 1));
}

async fn queue(outbox: &Outbox, work: &NewSubmission) -> Queued {
    outbox.queue(work, &ClientError::unavailable(Reason::NoLeader, "no leader")).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn undeletable_outbox_item_is_submitted_once() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    let item = queue(&outbox, &homework(vec![fixture.file("a", b"1")])).await;
    // Replace the item's file with a directory, so that deleting the file fails even for root.
    let item_path = fixture.path("state/outbox").join(&item.id).join("item.json");
    fs::remove_file(&item_path).unwrap();
    fs::create_dir(&item_path).unwrap();
    for _ in 0..2 {
        let error = outbox.send(&client, &item, &|_| {}).await.unwrap_err();
        assert_eq!(error.reason(), "LOCAL_FILE", "{error}");
    }
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn queued_work_does_not_replace_newer_submission() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    let item = queue(&outbox, &homework(Vec::new())).await;
    // The fake cluster's time is always 7 ms, so an attempt at 8 ms is newer than the queued item.
    let attempt = |submitted_at_ms| v1::Submission { attempt: 1, submitted_at_ms, ..Default::default() };
    cluster.world().attempts = vec![attempt(8)];
    let refused = outbox.send(&client, &item, &|_| {}).await.unwrap_err();
    assert!(refused.is_refused_for(Reason::NewerWork) && refused.to_string().contains("attempt 1"), "{refused}");
    assert!(!outbox.can_auto_send(&outbox.find(&item.id).unwrap()));
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 0);
    // Attempt 1 is an earlier submission of the queued item, and its reply was lost. Sending the item succeeds even
    // though attempt 2 is newer.
    let lost = ClientError::outcome_unknown(None, "");
    let item = outbox.queue(&homework(Vec::new()), &lost).await.unwrap();
    let itself = v1::Submission { text: "see file".into(), ..attempt(-86_400_000) };
    cluster.world().attempts = vec![itself, v1::Submission { attempt: 2, ..attempt(8) }];
    assert!(outbox.send(&client, &item, &|_| {}).await.unwrap().is_some());

    let item = queue(&outbox, &homework(Vec::new())).await;
    cluster.world().attempts = vec![attempt(-86_400_000)];
    assert!(outbox.send(&client, &item, &|_| {}).await.unwrap().is_some(), "an older submission doesn't block sending");
}

#[tokio::test(flavor = "multi_thread")]
async fn queued_work_waits_for_the_server_to_be_upgraded() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (app, outbox) = (cluster.app(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    let work = homework(vec![fixture.file("a", b"1")]);
    cluster.world().older = vec![0];

    let error = submit_work(&app, &fixture.dirs(), "ada in C1", &work, &|_| {}).await.unwrap_err();
    assert!(error.has_reason(Reason::ServerTooOld) && lectern_client::outbox::should_queue(&error), "{error:?}");
    let item = outbox.queue(&work, &error).await.unwrap();

    assert!(outbox.send(&app, &item, &|_| {}).await.unwrap_err().has_reason(Reason::ServerTooOld));
    assert!(outbox.can_auto_send(&outbox.find(&item.id).unwrap()));

    cluster.world().older.clear();
    assert!(outbox.send(&app, &item, &|_| {}).await.unwrap().is_some());
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 1);
}

/// The local clock is corrected while the work waits in the outbox.
#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn outbox_detects_newer_work_despite_clock_change() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    let item = queue(&outbox, &homework(Vec::new())).await;
    let item_path = fixture.path("state/outbox").join(&item.id).join("item.json");
    // Simulate a clock that was two hours ahead when the work was queued.
    let ahead = |text: String, at_ms: i64| text.replace(&at_ms.to_string(), &(at_ms + 7_200_000).to_string());
    let text = fs::read_to_string(&item_path).unwrap();
    fs::write(&item_path, ahead(ahead(text, item.queued_at_ms), item.newest_at_ms)).unwrap();
    cluster.world().attempts = vec![v1::Submission { attempt: 1, submitted_at_ms: 8, ..Default::default() }];
    let refused = outbox.send(&client, &outbox.find(&item.id).unwrap(), &|_| {}).await.unwrap_err();
    assert!(refused.is_refused_for(Reason::NewerWork), "{refused}");
}

/// Another machine submitted the same work as the queued item, and then submitted a better version.
#[tokio::test(flavor = "multi_thread")]
async fn queued_duplicate_does_not_replace_later_version() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    let item = queue(&outbox, &homework(Vec::new())).await;
    let attempt = |attempt, text: &str| {
        let text = text.to_owned();
        v1::Submission { attempt, text, submitted_at_ms: 8, ..Default::default() }
    };
    cluster.world().attempts = vec![attempt(1, "see file"), attempt(2, "better")];
    let refused = outbox.send(&client, &item, &|_| {}).await.unwrap_err();
    assert!(refused.is_refused_for(Reason::NewerWork) && refused.to_string().contains("attempt 2"), "{refused}");
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn outbox_detects_newer_work_during_upload() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    let item = queue(&outbox, &homework(vec![fixture.file("a", b"1")])).await;
    let newer = v1::Submission { attempt: 1, submitted_at_ms: 8, ..Default::default() };
    let submit_newer_work = |stage: Stage<'_>| {
        if let Stage::Uploading(_) = stage {
            cluster.world().attempts = vec![newer.clone()];
        }
    };
    let refused = outbox.send(&client, &item, &submit_newer_work).await.unwrap_err();
    assert!(refused.is_refused_for(Reason::NewerWork) && outbox.contains(&item), "{refused}");
    assert_eq!(
        (cluster.applied_count::<v1::SubmitRequest>(), cluster.received::<v1::WithdrawPledgeRequest>().len()),
        (0, 1)
    );
}

/// Clock skew between nodes must not make an item that was just sent look like newer work.
#[tokio::test(flavor = "multi_thread")]
async fn sent_item_does_not_block_next_item() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::new(&fixture.dirs(), "ada in C1"));
    for text in ["old", "new"] {
        let work = NewSubmission { text: text.into(), ..homework(Vec::new()) };
        queue(&outbox, &work).await;
    }
    for item in outbox.list().unwrap() {
        assert!(outbox.send(&client, &item, &|_| {}).await.unwrap().is_some());
        // Stamp the submission one minute ahead of the time that the cluster reports (7 ms).
        let submitted = v1::Submission { attempt: 1, submitted_at_ms: 60_007, ..Default::default() };
        cluster.world().attempts = vec![submitted];
    }
    assert_eq!(cluster.applied_count::<v1::SubmitRequest>(), 2);
}

/// A refusal only stops automatic sending if the item's owner was the sender. If another user sent the item and was
/// refused, the item is still sent automatically for its owner.
#[tokio::test(flavor = "multi_thread")]
async fn refused_item_is_not_resent_automatically() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let outbox = Outbox::new(&fixture.dirs(), "ada in C1");
    let item = queue(&outbox, &homework(Vec::new())).await;
    for (owner, is_auto_sent) in [("ada in C2", true), ("ada in C1", false)] {
        cluster.fail::<v1::SubmitRequest>([Fault::Refuse(Code::FailedPrecondition, "NO_ATTEMPTS_LEFT")]);
        let sent = Outbox::new(&fixture.dirs(), owner).send(&cluster.client(&[0]), &item, &|_| {}).await;
        assert!(sent.unwrap_err().is_refused_for(Reason::NoAttemptsLeft));
        assert_eq!(outbox.can_auto_send(&outbox.find(&item.id).unwrap()), is_auto_sent);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn journal_is_deleted_when_submission_is_refused() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.fail::<v1::SubmitRequest>([Fault::Refuse(Code::FailedPrecondition, "NO_ATTEMPTS_LEFT")]);
    let client = cluster.client(&[0]);
    let error = fixture.submit(&client, &homework(Vec::new())).await.unwrap_err();
    assert!(error.is_refused_for(Reason::NoAttemptsLeft));
    assert_eq!(fixture.journals(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn submit_succeeds_if_journal_is_unwritable() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(vec![fixture.file("a", &bytes(CHUNK_BYTES))]);
    // Simulate a full disk: create a file where the state directory belongs, so that writes fail even for root.
    fs::write(fixture.path("state"), "").unwrap();
    let warnings = std::sync::Mutex::new(Vec::new());
    let outcome = submit_work(&cluster.client(&[0]), &fixture.dirs(), "ada", &work, &|stage| {
        if let Stage::JournalFailed(error) = stage {
            warnings.lock().unwrap().push(error.to_string());
        }
    })
    .await
    .unwrap();
    assert!(outcome.submission.is_some());
    let warnings = warnings.into_inner().unwrap();
    assert!(!warnings.is_empty() && warnings.iter().all(|warning| warning.contains("state")), "{warnings:?}");
}

/// The first reply is lost, and the idempotency keys can't be written to disk.
#[tokio::test(flavor = "multi_thread")]
async fn in_memory_keys_prevent_duplicate_submission() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    fs::write(fixture.path("state"), "").unwrap();
    fixture.submit_without_reply(&cluster, &homework(Vec::new())).await;

    let client = cluster.client(&[0]);
    for attempts in [1, 2] {
        fixture.submit(&client, &homework(Vec::new())).await.unwrap();
        assert_eq!(
            cluster.applied_count::<v1::SubmitRequest>(),
            attempts,
            "resubmitting delivered work creates a new attempt"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn outbox_write_error_does_not_hide_server_refusal() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let outbox = Outbox::new(&fixture.dirs(), "ada in C1");
    let item = queue(&outbox, &homework(Vec::new())).await;
    // Replace the lock file with a directory, so that updating the outbox fails even for root.
    let lock = fixture.path("state/outbox/.lock");
    fs::remove_file(&lock).unwrap();
    fs::create_dir(&lock).unwrap();
    cluster.fail::<v1::SubmitRequest>([Fault::Refuse(Code::FailedPrecondition, "NO_ATTEMPTS_LEFT")]);
    let error = outbox.send(&cluster.client(&[0]), &item, &|_| {}).await.unwrap_err();
    assert!(error.is_refused_for(Reason::NoAttemptsLeft), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn pledge_is_withdrawn_if_file_changes() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let work = homework(vec![fixture.file("a", &bytes(2 * CHUNK_BYTES))]);
    let shorten = |stage: Stage<'_>| {
        if let Stage::Pledged(_) = stage {
            fs::write(fixture.path("a"), b"short").unwrap();
        }
    };
    let error = submit_work(&cluster.client(&[0]), &fixture.dirs(), "ada", &work, &shorten).await.unwrap_err();
    assert!(matches!(error, ClientError::DigestMismatch(_)), "{error:?}");
    assert_eq!(cluster.received::<v1::WithdrawPledgeRequest>().len(), 1);
    assert_eq!(fixture.journals(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn saving_skips_identical_file_and_protects_modified_file() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let content = bytes(1000);
    cluster.world().download = content.clone();
    let client = cluster.client(&[0]);
    let path = fixture.path("notes.pdf");
    let digest = blake3::hash(&content).as_bytes().to_vec();
    let file = v1::FileRef { file_id: "F1".into(), size: 1000, digest, ..Default::default() };
    let fetch = async |replace| save(&client, &file, &Destination::at(&path).unwrap(), replace, &|_| {}).await;
    assert_eq!(fetch(false).await.unwrap(), Saved::Written);
    assert_eq!(fetch(false).await.unwrap(), Saved::AlreadyThere);
    assert_eq!(cluster.world().offsets.len(), 1);
    fs::write(&path, "my own notes").unwrap();
    assert_eq!(fetch(false).await.unwrap_err().exit_code(), 1);
    assert_eq!(fs::read(&path).unwrap(), b"my own notes");
    assert_eq!(fetch(true).await.unwrap(), Saved::Written);
    assert!(fs::read(&path).unwrap() == content);
}

fn names_in(path: &Path) -> Vec<String> {
    let names = fs::read_dir(path).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    names.collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn download_is_resumed_at_chunk_boundary() {
    let (cluster, fixture) = (Cluster::start(2), Fixture::new());
    let content = bytes(3 * CHUNK_BYTES + 5);
    cluster.world().download = content.clone();
    cluster.world().break_after = Some(400_000);
    let client = cluster.client(&[0, 1]);
    let file = download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap();
    assert_eq!((file.name.as_str(), file.size), ("notes.pdf", content.len() as u64));
    assert!(fs::read(fixture.path("out.pdf")).unwrap() == content);
    assert_eq!(cluster.world().offsets, [0, CHUNK_BYTES as u64]);
    assert_eq!(names_in(fixture.dir.path()), ["out.pdf"]);

    let error = download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap_err();
    assert_eq!(error.exit_code(), 1);
    download(&client, "F1", &fixture.path("out.pdf"), true, &|_| {}).await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn download_tolerates_slow_first_response() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download = bytes(1000);
    cluster.world().download_delay = Duration::from_secs(1);
    let options = ClientOptions { attempt_timeout: Duration::from_millis(200), ..cluster.options(&[0]) };
    let client = Client::connect(options).unwrap();
    download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap();
    assert!(fs::read(fixture.path("out.pdf")).unwrap() == bytes(1000));
}

#[tokio::test(flavor = "multi_thread")]
async fn download_from_silent_node_times_out() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download_delay = Duration::from_hours(1);
    let second = Duration::from_secs(1);
    let options = ClientOptions { attempt_timeout: second, transfer_timeout: 3 * second, ..cluster.options(&[0]) };
    let client = Client::connect(options).unwrap();
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    let start = std::time::Instant::now();
    let error = download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap_err();
    assert_eq!(error.exit_code(), 4, "{error}");
    assert!(start.elapsed() < Duration::from_secs(30), "{:?}", start.elapsed());
}

/// Time spent in the node's download queue must not use up the transfer timeout.
#[tokio::test(flavor = "multi_thread")]
async fn download_is_retried_after_long_wait_in_queue() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let timeout = Duration::from_secs(1);
    {
        let mut world = cluster.world();
        world.download = bytes(1000);
        (world.queue_delay, world.break_after) = (Some(timeout), Some(0));
    }
    let options = ClientOptions { transfer_timeout: timeout, ..cluster.options(&[0]) };
    let client = Client::connect(options).unwrap();
    download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap();
    assert_eq!(cluster.world().offsets, [0, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn downloads_file_with_very_long_name() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download = bytes(1000);
    let name = format!("{}.pdf", "ж".repeat(125));
    download(&cluster.client(&[0]), "01K00000000000000000000000", &fixture.path(&name), false, &|_| {}).await.unwrap();
    assert_eq!(names_in(fixture.dir.path()), [name]);
}

#[tokio::test(flavor = "multi_thread")]
async fn download_with_wrong_digest_is_discarded() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download = bytes(1000);
    cluster.world().download_digest = Some(vec![0; 32]);
    let error = download(&cluster.client(&[0]), "F1", &fixture.path("out"), false, &|_| {}).await.unwrap_err();
    assert!(matches!(error, ClientError::DigestMismatch(_)), "{error:?}");
    assert!(names_in(fixture.dir.path()).is_empty());
}

fn event(index: u64, kind: v1::EventKind) -> v1::WatchEvent {
    v1::WatchEvent { index, kind: kind.into(), ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_is_resumed_after_disconnect() {
    let cluster = Cluster::start(2);
    cluster.world().events = vec![
        event(5, v1::EventKind::Heartbeat),
        event(6, v1::EventKind::Grade),
        event(6, v1::EventKind::Submission),
        event(7, v1::EventKind::Resync),
    ];
    cluster.world().watches_to_end = 2;
    let mut stream = cluster.client(&[0, 1]).watch(4, vec!["cs101".into()]);
    // The second watch stream breaks between the two events of entry 6. The client resumes at the start of that entry,
    // so the first event is delivered twice.
    for kind in [v1::EventKind::Grade, v1::EventKind::Grade, v1::EventKind::Submission] {
        let Some(Ok(WatchItem::Event(event))) = stream.next().await else { panic!("an event") };
        assert_eq!((event.index, event.kind()), (6, kind));
    }
    assert!(matches!(stream.next().await, Some(Ok(WatchItem::Resync { index: 7 }))));
    assert_eq!(cluster.world().watched_from, [4, 5, 5]);
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_rewinds_after_cluster_loses_entries() {
    let cluster = Cluster::start(1);
    cluster.world().events = vec![event(9, v1::EventKind::Heartbeat), event(3, v1::EventKind::Resync)];
    cluster.world().watches_to_end = 2;
    let mut stream = cluster.client(&[0]).watch(2, Vec::new());
    for _ in 0..2 {
        assert!(matches!(stream.next().await, Some(Ok(WatchItem::Resync { index: 3 }))));
    }
    assert_eq!(cluster.world().watched_from, [2, 9, 3]);
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_resyncs_if_disconnected_before_first_event() {
    let cluster = Cluster::start(1);
    cluster.world().watches_to_end = 1;
    let mut stream = cluster.client(&[0]).watch(0, Vec::new());
    assert!(matches!(stream.next().await, Some(Ok(WatchItem::Resync { index: 0 }))));
}

#[tokio::test(flavor = "multi_thread")]
async fn link_stays_up_when_watch_gets_busy_error() {
    let cluster = Cluster::start(1);
    cluster.world().watches_to_refuse = 2;
    let client = cluster.client(&[0]);
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    let link = client.link();
    let mut stream = client.watch(0, Vec::new());
    assert!(matches!(stream.next().await, Some(Ok(WatchItem::Resync { index: 0 }))));
    assert!(!link.has_changed().unwrap(), "{:?}", *link.borrow());
}

#[tokio::test(flavor = "multi_thread")]
async fn link_is_up_when_the_one_live_node_is_busy() {
    let cluster = Cluster::start(2);
    cluster.kill(1);
    cluster.world().watches_to_refuse = usize::MAX;
    let client = cluster.client(&[1, 0]);
    let mut link = client.link();
    let _events = client.watch(0, Vec::new());
    let is_up = link.wait_for(|link| matches!(link, Link::Up { .. }));
    tokio::time::timeout(Duration::from_mins(1), is_up).await.expect("a node has answered").unwrap();
}

/// Returns references to files that contain their own ids.
fn small_files(count: usize) -> Vec<v1::FileRef> {
    let file = |file_id: String| {
        let digest = blake3::hash(file_id.as_bytes()).as_bytes().to_vec();
        v1::FileRef { size: file_id.len() as u64, digest, file_id, ..Default::default() }
    };
    (0..count).map(|number| file(format!("F{number}"))).collect()
}

/// Returns the positions of the files that need a download of their own.
async fn not_packed(cluster: &Cluster, files: &[v1::FileRef]) -> Vec<usize> {
    let client = cluster.client(&[0]);
    let mut small = lectern_client::SmallFiles::new(&client, files);
    let mut left = Vec::new();
    for (index, file) in files.iter().enumerate() {
        match small.get(file).await {
            Some(content) => assert_eq!(content, file.file_id.as_bytes()),
            None => left.push(index),
        }
    }
    left
}

#[tokio::test(flavor = "multi_thread")]
async fn small_files_are_read_together() {
    let cluster = Cluster::start(1);
    let mut files = small_files(300);
    cluster.world().small_files = files.iter().map(|file| file.file_id.clone()).collect();
    files[1].size = CHUNK_BYTES as u64 + 1;
    files[2].digest[0] ^= 1;
    files[3].file_id = "unreadable".into();
    // A team's file is listed once for each member.
    files[299] = files[0].clone();
    assert_eq!(not_packed(&cluster, &files).await, [1, 2, 3]);
    assert_eq!(cluster.received::<v1::ReadFilesRequest>().len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn failed_read_of_small_files_is_not_repeated() {
    let cluster = Cluster::start(1);
    assert_eq!(not_packed(&cluster, &small_files(300)).await.len(), 300);
    assert_eq!(cluster.received::<v1::ReadFilesRequest>().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn small_work_is_one_write_even_if_reply_is_lost() {
    let cluster = Cluster::start(1);
    cluster.world().accepts_content = true;
    cluster.fail::<v1::PledgeRequest>([Fault::LoseReply]);
    let fixture = Fixture::new();
    let work = homework(vec![fixture.file("a.py", b"pass")]);

    let outcome = fixture.submit(&cluster.client(&[0]), &work).await.unwrap();

    assert_eq!(outcome.submission.unwrap().text, work.text);
    assert_eq!(cluster.world().applied.len(), 1);
    assert_eq!(fixture.journals(), 0);
}

/// The pledge sets the submission time, so it must not wait for content that a slow link holds up.
#[tokio::test(flavor = "multi_thread")]
async fn bare_pledge_overtakes_slow_content() {
    let cluster = Cluster::start(1);
    cluster.world().accepts_content = true;
    // At this rate, the content takes a minute.
    cluster.slow_down(Duration::from_millis(1));
    let fixture = Fixture::new();
    let work = homework(vec![fixture.file("a.py", &bytes(60_000))]);

    let client = Client::connect(cluster.short_attempt_options(&[0])).unwrap();
    let dirs = fixture.dirs();
    let pledged = tokio::sync::Notify::new();
    let on_stage = |stage: Stage<'_>| {
        if matches!(stage, Stage::Pledged(_)) {
            pledged.notify_one();
        }
    };
    tokio::select! {
        outcome = submit_work(&client, &dirs, "ada", &work, &on_stage) => panic!("the content came first: {outcome:?}"),
        () = pledged.notified() => {}
    }

    assert_eq!(cluster.world().declared.len(), 1, "the pledge had no content");
}

#[tokio::test(flavor = "multi_thread")]
async fn small_pledge_goes_whole_to_another_member_after_a_silence() {
    let (cluster, fixture) = (Cluster::start(2), Fixture::new());
    cluster.world().accepts_content = true;
    cluster.freeze(0);
    let work = homework(vec![fixture.file("a.py", b"pass")]);
    // The first attempt would wait until the call's deadline.
    let options = ClientOptions { attempt_timeout: Duration::from_secs(12), ..cluster.options(&[0, 1]) };
    let client = Client::connect(ClientOptions { call_deadline: options.attempt_timeout, ..options }).unwrap();

    fixture.submit(&client, &work).await.unwrap();

    assert_eq!(cluster.world().applied, [v1::PledgeRequest::PATH]);
}

/// The user can quit at any moment after being told that the work is queued.
#[tokio::test(flavor = "multi_thread")]
async fn safety_copy_is_never_submitted_again() {
    for has_quit in [false, true] {
        let cluster = Cluster::start(1);
        cluster.world().accepts_content = true;
        let fixture = Fixture::new();
        let work = homework(vec![fixture.file("a.py", b"pass")]);
        let outbox = Outbox::new(&fixture.dirs(), "ada");
        let client = cluster.client(&[0]);

        let copy = outbox.queue_safety_copy(&work).await.unwrap();
        let sent = outbox.send_directly(&client, &work, &|_| {}).await.unwrap();
        if has_quit {
            outbox.send(&client, &copy.release(), &|_| {}).await.unwrap().unwrap();
        } else {
            outbox.finish(sent, Some(copy));
        }

        assert_eq!(cluster.world().applied, [v1::PledgeRequest::PATH]);
        assert_eq!((outbox.list().unwrap().len(), fixture.journals()), (0, 0));
    }
}
