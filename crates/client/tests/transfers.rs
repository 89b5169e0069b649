//! Uploads, submissions, downloads and watches with nodes that break off and die.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::support::{Cluster, Fault};
use lectern_client::outbox::Outbox;
use lectern_client::{
    Client, ClientError, ClientOptions, Code, Destination, Dirs, HandIn, Link, LocalFile, Saved, Stage, WatchItem,
    declare, download, hand_in, save, upload, v1,
};
use lectern_proto::CHUNK_BYTES;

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
}

fn bytes(count: usize) -> Vec<u8> {
    (0..count).map(|n| u8::try_from(n * 31 % 251).unwrap()).collect()
}

fn stored(cluster: &Cluster, file: u32) -> Vec<u8> {
    cluster.world().chunks.iter().filter(|((own, _), _)| *own == file).flat_map(|(_, data)| data.clone()).collect()
}

async fn pledge(client: &Client, files: &[LocalFile]) -> v1::Upload {
    let files = declare(files, &|_| {}).await.unwrap();
    client.call(v1::PledgeRequest { files, ..Default::default() }).await.unwrap().pledge.unwrap().upload.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_survives_the_death_of_the_leader() {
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
    assert!(cluster.seen::<v1::PutChunkRequest>().iter().all(|call| call.key.is_none()));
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
    assert_eq!(cluster.seen::<v1::PutChunkRequest>().len(), 2);
    assert!(stored(&cluster, 0) == big);
}

#[tokio::test(flavor = "multi_thread")]
async fn files_arrive_over_a_line_that_takes_longer_for_a_chunk_than_a_call_may_take() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    // A chunk takes two seconds.
    cluster.slow_down(Duration::from_micros(8));
    let big = bytes(2 * CHUNK_BYTES);
    let files = [fixture.file("big", &big)];
    let session = pledge(&cluster.client(&[0]), &files).await;
    let second = Duration::from_secs(1);
    let options = ClientOptions { attempt_timeout: second, call_deadline: second, ..cluster.options(&[0]) };
    upload(&Client::connect(options).unwrap(), session, &files, &|_| {}).await.unwrap();
    assert!(stored(&cluster, 0) == big);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_that_shrinks_while_it_is_uploaded_is_told() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let files = [fixture.file("big", &bytes(2 * CHUNK_BYTES))];
    let client = cluster.client(&[0]);
    let session = pledge(&client, &files).await;
    fs::write(fixture.path("big"), b"short").unwrap();
    let error = upload(&client, session, &files, &|_| {}).await.unwrap_err();
    assert!(matches!(error, ClientError::DigestMismatch { .. }), "{error:?}");
}

fn homework(files: Vec<LocalFile>) -> HandIn {
    HandIn { course: "cs101".into(), assignment: "hw3".into(), text: "see file".into(), files, ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_same_command_again_goes_on_with_the_same_pledge() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(vec![fixture.file("a", &bytes(3 * CHUNK_BYTES))]);
    cluster.fail::<v1::PutChunkRequest>(std::iter::repeat_n(Fault::Say(Code::Unavailable, "NO_LEADER"), 10_000));
    let options = ClientOptions { transfer_patience: Duration::ZERO, ..cluster.ending(&[0]) };
    let impatient = Client::connect(options).unwrap();
    let error = hand_in(&impatient, &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap_err();
    assert_eq!((error.exit_code(), fixture.journals()), (4, 1));

    cluster.heal();
    let pledged = std::sync::Mutex::new(Vec::new());
    let handed_in = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &|stage| {
        if let Stage::Pledged(pledge) = stage {
            pledged.lock().unwrap().push(pledge.pledge_id.clone());
        }
    })
    .await
    .unwrap();
    assert!(handed_in.resumed && handed_in.submission.is_some());
    assert_eq!(*pledged.lock().unwrap(), ["P1"]);
    assert_eq!((cluster.done::<v1::PledgeRequest>(), cluster.done::<v1::SubmitRequest>()), (1, 1));
    assert_eq!(fixture.journals(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn work_whose_pledge_expired_while_the_machine_slept_is_handed_in_all_the_same() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(vec![fixture.file("a", b"1")]);
    cluster.fail::<v1::SubmitRequest>([Fault::Say(Code::FailedPrecondition, "UPLOAD_EXPIRED")]);
    let handed_in = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap();
    assert!(handed_in.submission.is_some() && !handed_in.resumed);
    assert_eq!((cluster.done::<v1::PledgeRequest>(), fixture.journals()), (2, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn files_for_which_there_is_no_room_keep_their_pledge_until_there_is() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(vec![fixture.file("a", &bytes(3 * CHUNK_BYTES))]);
    let client = cluster.client(&[0]);
    cluster.fail::<v1::PutChunkRequest>(std::iter::repeat_n(Fault::Say(Code::ResourceExhausted, "DISKS_FULL"), 400));
    let error = hand_in(&client, &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap_err();
    assert!(error.is_refused_for("DISKS_FULL") && fixture.journals() == 1, "{error:?}");
    cluster.heal();
    let handed_in = hand_in(&client, &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap();
    assert!(handed_in.resumed && handed_in.submission.is_some());
    assert_eq!((cluster.done::<v1::PledgeRequest>(), fixture.journals()), (1, 0));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_submission_whose_answer_was_lost_is_not_made_twice_by_the_next_run() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(Vec::new());
    cluster.fail::<v1::SubmitRequest>(std::iter::repeat_n(Fault::LoseReply, 1000));
    let client = Client::connect(cluster.ending(&[0])).unwrap();
    let error = hand_in(&client, &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap_err();
    assert_eq!((error.exit_code(), fixture.journals()), (6, 1));

    cluster.heal();
    let handed_in = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap();
    assert!(handed_in.resumed);
    assert_eq!(cluster.done::<v1::SubmitRequest>(), 1);
    // After an answer, the same command is a new attempt.
    let again = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap();
    assert!(!again.resumed);
    assert_eq!(cluster.done::<v1::SubmitRequest>(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_old_version_that_is_handed_in_again_is_the_latest_though_its_first_answer_was_lost() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let old = homework(Vec::new());
    cluster.fail::<v1::SubmitRequest>(std::iter::repeat_n(Fault::LoseReply, 1000));
    let client = Client::connect(cluster.ending(&[0])).unwrap();
    hand_in(&client, &fixture.dirs(), "ada", &old, &|_| {}).await.unwrap_err();

    cluster.heal();
    let client = cluster.client(&[0]);
    let new = HandIn { text: "worse after all".into(), ..old.clone() };
    for (what, attempt) in [(&new, 2), (&old, 3)] {
        let handed_in = hand_in(&client, &fixture.dirs(), "ada", what, &|_| {}).await.unwrap();
        assert_eq!(handed_in.submission.unwrap().attempt, attempt);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn files_whose_submission_lost_its_answer_are_not_handed_in_twice_by_the_next_run() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(vec![fixture.file("a", &bytes(CHUNK_BYTES))]);
    cluster.fail::<v1::SubmitRequest>(std::iter::repeat_n(Fault::LoseReply, 1000));
    let client = Client::connect(cluster.ending(&[0])).unwrap();
    let error = hand_in(&client, &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap_err();
    assert_eq!((error.exit_code(), fixture.journals()), (6, 1));

    cluster.heal();
    let handed_in = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &|_| {}).await.unwrap();
    assert!(handed_in.resumed);
    assert_eq!((cluster.done::<v1::PledgeRequest>(), cluster.done::<v1::SubmitRequest>()), (1, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_could_not_be_taken_out_of_the_outbox_is_not_handed_in_twice() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::of(&fixture.dirs(), "ada in C1"));
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(vec![fixture.file("a", b"1")]), &away).await.unwrap();
    // A folder in the place of the item's file cannot be removed as a file, even by root.
    let kept = fixture.path("state/outbox").join(&item.id).join("item.json");
    fs::remove_file(&kept).unwrap();
    fs::create_dir(&kept).unwrap();
    for _ in 0..2 {
        let error = outbox.send(&client, &item, &|_| {}).await.unwrap_err();
        assert_eq!(error.reason(), "LOCAL_FILE", "{error}");
    }
    assert_eq!(cluster.done::<v1::SubmitRequest>(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waited_takes_no_place_of_what_was_handed_in_from_elsewhere_since() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::of(&fixture.dirs(), "ada in C1"));
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(Vec::new()), &away).await.unwrap();
    // The cluster's clock says 7, whatever this machine's clock says.
    let attempt = |submitted_at_ms| v1::Submission { attempt: 1, submitted_at_ms, ..Default::default() };
    cluster.world().attempts = vec![attempt(8)];
    let refused = outbox.send(&client, &item, &|_| {}).await.unwrap_err();
    assert!(refused.is_refused_for("NEWER_WORK") && refused.to_string().contains("attempt 1"), "{refused}");
    assert!(!outbox.goes_by_itself(&outbox.find(&item.id).unwrap()));
    assert_eq!(cluster.done::<v1::SubmitRequest>(), 0);
    // The first is the item itself, from an attempt without an answer. The second is newer.
    let lost = ClientError::outcome_unknown(None, "");
    let item = outbox.queue(&homework(Vec::new()), &lost).await.unwrap();
    let itself = v1::Submission { text: "see file".into(), ..attempt(-86_400_000) };
    cluster.world().attempts = vec![itself, v1::Submission { attempt: 2, ..attempt(8) }];
    assert!(outbox.send(&client, &item, &|_| {}).await.unwrap().is_some());

    let item = outbox.queue(&homework(Vec::new()), &away).await.unwrap();
    cluster.world().attempts = vec![attempt(-86_400_000)];
    assert!(outbox.send(&client, &item, &|_| {}).await.unwrap().is_some(), "it was handed in the day before");
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn what_waited_on_a_laptop_whose_clock_was_put_right_meanwhile_takes_no_place_of_newer_work() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::of(&fixture.dirs(), "ada in C1"));
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(Vec::new()), &away).await.unwrap();
    let kept = fixture.path("state/outbox").join(&item.id).join("item.json");
    // The clock was two hours ahead when the work was queued.
    let ahead = |text: String, at_ms: i64| text.replace(&at_ms.to_string(), &(at_ms + 7_200_000).to_string());
    let text = fs::read_to_string(&kept).unwrap();
    fs::write(&kept, ahead(ahead(text, item.queued_at_ms), item.newest_at_ms)).unwrap();
    cluster.world().attempts = vec![v1::Submission { attempt: 1, submitted_at_ms: 8, ..Default::default() }];
    let refused = outbox.send(&client, &outbox.find(&item.id).unwrap(), &|_| {}).await.unwrap_err();
    assert!(refused.is_refused_for("NEWER_WORK"), "{refused}");
}

#[tokio::test(flavor = "multi_thread")]
async fn what_waited_takes_no_place_of_a_better_version_that_followed_the_same_work_from_elsewhere() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::of(&fixture.dirs(), "ada in C1"));
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(Vec::new()), &away).await.unwrap();
    let attempt = |attempt, text: &str| {
        let text = text.to_owned();
        v1::Submission { attempt, text, submitted_at_ms: 8, ..Default::default() }
    };
    cluster.world().attempts = vec![attempt(1, "see file"), attempt(2, "better")];
    let refused = outbox.send(&client, &item, &|_| {}).await.unwrap_err();
    assert!(refused.is_refused_for("NEWER_WORK") && refused.to_string().contains("attempt 2"), "{refused}");
    assert_eq!(cluster.done::<v1::SubmitRequest>(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_handed_in_while_queued_files_were_on_their_way_is_not_taken_the_place_of() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::of(&fixture.dirs(), "ada in C1"));
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(vec![fixture.file("a", b"1")]), &away).await.unwrap();
    let newer = v1::Submission { attempt: 1, submitted_at_ms: 8, ..Default::default() };
    let overtake = |stage: Stage<'_>| {
        if let Stage::Uploading(_) = stage {
            cluster.world().attempts = vec![newer.clone()];
        }
    };
    let refused = outbox.send(&client, &item, &overtake).await.unwrap_err();
    assert!(refused.is_refused_for("NEWER_WORK") && outbox.has(&item), "{refused}");
    assert_eq!((cluster.done::<v1::SubmitRequest>(), cluster.seen::<v1::WithdrawPledgeRequest>().len()), (0, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_sent_from_the_outbox_holds_up_nothing_behind_it_whatever_the_clocks_say() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let (client, outbox) = (cluster.client(&[0]), Outbox::of(&fixture.dirs(), "ada in C1"));
    let away = ClientError::not_done("NO_LEADER", "no leader");
    for text in ["old", "new"] {
        let what = HandIn { text: text.into(), ..homework(Vec::new()) };
        outbox.queue(&what, &away).await.unwrap();
    }
    for item in outbox.list().unwrap() {
        assert!(outbox.send(&client, &item, &|_| {}).await.unwrap().is_some());
        // One node's clock is a minute ahead of the one that tells the time, which is 7.
        let submitted = v1::Submission { attempt: 1, submitted_at_ms: 60_007, ..Default::default() };
        cluster.world().attempts = vec![submitted];
    }
    assert_eq!(cluster.done::<v1::SubmitRequest>(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_refused_goes_by_itself_no_more_unless_somebody_else_was_refused() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let outbox = Outbox::of(&fixture.dirs(), "ada in C1");
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(Vec::new()), &away).await.unwrap();
    for (owner, goes_by_itself) in [("ada in C2", true), ("ada in C1", false)] {
        cluster.fail::<v1::SubmitRequest>([Fault::Say(Code::FailedPrecondition, "NO_ATTEMPTS_LEFT")]);
        let sent = Outbox::of(&fixture.dirs(), owner).send(&cluster.client(&[0]), &item, &|_| {}).await;
        assert!(sent.unwrap_err().is_refused_for("NO_ATTEMPTS_LEFT"));
        assert_eq!(outbox.goes_by_itself(&outbox.find(&item.id).unwrap()), goes_by_itself);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refused_submission_leaves_nothing_behind() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.fail::<v1::SubmitRequest>([Fault::Say(Code::FailedPrecondition, "NO_ATTEMPTS_LEFT")]);
    let client = cluster.client(&[0]);
    let error = hand_in(&client, &fixture.dirs(), "ada", &homework(Vec::new()), &|_| {}).await.unwrap_err();
    assert!(error.is_refused_for("NO_ATTEMPTS_LEFT"));
    assert_eq!(fixture.journals(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_does_not_keep_anyone_from_handing_in() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(vec![fixture.file("a", &bytes(CHUNK_BYTES))]);
    // With a file in the place of the state directory, nothing can be written there, even by root.
    fs::write(fixture.path("state"), "").unwrap();
    let told = std::sync::Mutex::new(Vec::new());
    let handed_in = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &|stage| {
        if let Stage::Unkept(problem) = stage {
            told.lock().unwrap().push(problem.to_string());
        }
    })
    .await
    .unwrap();
    assert!(handed_in.submission.is_some());
    let told = told.into_inner().unwrap();
    assert!(!told.is_empty() && told.iter().all(|words| words.contains("state")), "{told:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_submission_whose_answer_was_lost_is_not_made_twice_by_a_program_that_could_not_write_its_keys_down() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    fs::write(fixture.path("state"), "").unwrap();
    cluster.fail::<v1::SubmitRequest>(std::iter::repeat_n(Fault::LoseReply, 1000));
    let client = Client::connect(cluster.ending(&[0])).unwrap();
    let error = hand_in(&client, &fixture.dirs(), "ada", &homework(Vec::new()), &|_| {}).await.unwrap_err();
    assert_eq!(error.exit_code(), 6);
    cluster.heal();
    let client = cluster.client(&[0]);
    for attempts in [1, 2] {
        hand_in(&client, &fixture.dirs(), "ada", &homework(Vec::new()), &|_| {}).await.unwrap();
        assert_eq!(cluster.done::<v1::SubmitRequest>(), attempts, "once it has arrived, the same is a new attempt");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_cluster_says_of_queued_work_is_told_also_where_it_cannot_be_written_down() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let outbox = Outbox::of(&fixture.dirs(), "ada in C1");
    let away = ClientError::not_done("NO_LEADER", "no leader");
    let item = outbox.queue(&homework(Vec::new()), &away).await.unwrap();
    // With a folder in the place of the lock, nothing can be written into it, even by root.
    let lock = fixture.path("state/outbox/.lock");
    fs::remove_file(&lock).unwrap();
    fs::create_dir(&lock).unwrap();
    cluster.fail::<v1::SubmitRequest>([Fault::Say(Code::FailedPrecondition, "NO_ATTEMPTS_LEFT")]);
    let error = outbox.send(&cluster.client(&[0]), &item, &|_| {}).await.unwrap_err();
    assert!(error.is_refused_for("NO_ATTEMPTS_LEFT"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_pledge_of_a_file_that_changed_is_withdrawn() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let what = homework(vec![fixture.file("a", &bytes(2 * CHUNK_BYTES))]);
    let shorten = |stage: Stage<'_>| {
        if let Stage::Pledged(_) = stage {
            fs::write(fixture.path("a"), b"short").unwrap();
        }
    };
    let error = hand_in(&cluster.client(&[0]), &fixture.dirs(), "ada", &what, &shorten).await.unwrap_err();
    assert!(matches!(error, ClientError::DigestMismatch { .. }), "{error:?}");
    assert_eq!(cluster.seen::<v1::WithdrawPledgeRequest>().len(), 1);
    assert_eq!(fixture.journals(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_saved_file_is_not_fetched_again_and_a_changed_one_not_replaced_unasked() {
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
async fn a_download_goes_on_at_the_last_whole_chunk() {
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
async fn a_download_arrives_over_a_line_that_takes_longer_than_a_node_is_waited_for() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download = bytes(1000);
    cluster.world().begins_after = Duration::from_secs(1);
    let options = ClientOptions { attempt_timeout: Duration::from_millis(200), ..cluster.options(&[0]) };
    let client = Client::connect(options).unwrap();
    download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap();
    assert!(fs::read(fixture.path("out.pdf")).unwrap() == bytes(1000));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_download_from_a_silent_node_ends_when_its_time_is_over() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().begins_after = Duration::from_hours(1);
    let second = Duration::from_secs(1);
    let options = ClientOptions { attempt_timeout: second, transfer_patience: 3 * second, ..cluster.options(&[0]) };
    let client = Client::connect(options).unwrap();
    client.call(v1::WhoAmIRequest {}).await.unwrap();
    let begun = std::time::Instant::now();
    let error = download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap_err();
    assert_eq!(error.exit_code(), 4, "{error}");
    assert!(begun.elapsed() < Duration::from_secs(30), "{:?}", begun.elapsed());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_has_waited_for_long_goes_on_when_the_node_goes_away() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    let patience = Duration::from_secs(1);
    {
        let mut world = cluster.world();
        world.download = bytes(1000);
        (world.turn_after, world.break_after) = (Some(patience), Some(0));
    }
    let options = ClientOptions { transfer_patience: patience, ..cluster.options(&[0]) };
    let client = Client::connect(options).unwrap();
    download(&client, "F1", &fixture.path("out.pdf"), false, &|_| {}).await.unwrap();
    assert_eq!(cluster.world().offsets, [0, 0]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_whose_name_is_as_long_as_names_may_be_can_be_saved() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download = bytes(1000);
    let name = format!("{}.pdf", "ж".repeat(125));
    download(&cluster.client(&[0]), "01K00000000000000000000000", &fixture.path(&name), false, &|_| {}).await.unwrap();
    assert_eq!(names_in(fixture.dir.path()), [name]);
}

#[tokio::test(flavor = "multi_thread")]
async fn bytes_that_are_not_what_the_digest_says_never_take_the_files_place() {
    let (cluster, fixture) = (Cluster::start(1), Fixture::new());
    cluster.world().download = bytes(1000);
    cluster.world().download_digest = Some(vec![0; 32]);
    let error = download(&cluster.client(&[0]), "F1", &fixture.path("out"), false, &|_| {}).await.unwrap_err();
    assert!(matches!(error, ClientError::DigestMismatch { .. }), "{error:?}");
    assert!(names_in(fixture.dir.path()).is_empty());
}

fn event(index: u64, kind: v1::EventKind) -> v1::WatchEvent {
    v1::WatchEvent { index, kind: kind.into(), ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_watch_goes_on_where_it_broke_off() {
    let cluster = Cluster::start(2);
    cluster.world().events = vec![
        event(5, v1::EventKind::Heartbeat),
        event(6, v1::EventKind::Grade),
        event(6, v1::EventKind::Submission),
        event(7, v1::EventKind::Resync),
    ];
    cluster.world().watches_to_end = 2;
    let mut stream = cluster.client(&[0, 1]).watch(4, vec!["cs101".into()]);
    // The second watch breaks between two events of one entry.
    for kind in [v1::EventKind::Grade, v1::EventKind::Grade, v1::EventKind::Submission] {
        let Some(Ok(WatchItem::Event(event))) = stream.next().await else { panic!("an event") };
        assert_eq!((event.index, event.kind()), (6, kind));
    }
    assert!(matches!(stream.next().await, Some(Ok(WatchItem::Resync { index: 7 }))));
    assert_eq!(cluster.world().watched_from, [4, 5, 5]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_watch_follows_a_cluster_that_has_lost_what_was_seen_before() {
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
async fn a_watch_from_now_that_breaks_off_before_it_saw_anything_says_so() {
    let cluster = Cluster::start(1);
    cluster.world().watches_to_end = 1;
    let mut stream = cluster.client(&[0]).watch(0, Vec::new());
    assert!(matches!(stream.next().await, Some(Ok(WatchItem::Resync { index: 0 }))));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_room_for_another_watch_is_not_taken_for_away() {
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
async fn where_one_node_is_away_and_the_other_has_no_room_for_a_watch_the_cluster_is_there() {
    let cluster = Cluster::start(2);
    cluster.kill(1);
    cluster.world().watches_to_refuse = usize::MAX;
    let client = cluster.client(&[1, 0]);
    let mut link = client.link();
    let _events = client.watch(0, Vec::new());
    let is_up = link.wait_for(|link| matches!(link, Link::Up { .. }));
    tokio::time::timeout(Duration::from_mins(1), is_up).await.expect("a node has answered").unwrap();
}
