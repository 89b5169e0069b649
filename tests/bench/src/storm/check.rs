//! Verifies the cluster's state after the storm. Reads every submission through the followers, and compares each
//! submission with the data that was sent and acknowledged.

use std::collections::BTreeSet;
use std::time::Instant;

use lectern_client::receipt::{PublicKey, Receipt};
use lectern_client::v1;
use lectern_lms::to_hex;
use lectern_rpc::v1::receipt_service_client::ReceiptServiceClient;
use lectern_rpc::v1::submission_service_client::SubmissionServiceClient;
use lectern_tests::Cluster;
use tokio::task::JoinSet;
use tonic::transport::{Channel, Endpoint};

use super::students::AckedSubmission;
use crate::BenchResult;
use crate::caller::{ASSIGNMENT, COURSE, Student};
use crate::stats::Stats;
use crate::system::NODES;

const CONCURRENT_READS: usize = 64;
/// The number of receipts to verify among those issued around the time when the leader was killed. An evenly spaced
/// sample of all receipts is verified too.
const RECEIPTS_NEAR_KILL: usize = 50;
const RECEIPTS_EVENLY_SPACED: usize = 150;
/// The allowed difference between cluster time and this machine's clock. Cluster time is derived from this machine's
/// clock.
const MAX_CLOCK_SKEW_MS: i64 = 250;

/// The results of verifying submissions and receipts.
#[derive(Default)]
pub struct Findings {
    lost: usize,
    duplicated: usize,
    wrong_stamp: usize,
    bad_receipts: usize,
    /// The number of receipts that were checked.
    pub receipts: usize,
    /// The number of late submissions.
    pub late: usize,
    /// A message for each violation.
    pub errors: Vec<String>,
    /// The receipts that still need to be verified. Each is paired with the digest of the text that the receipt should
    /// confirm.
    unverified: Vec<(String, String)>,
    keys: Vec<PublicKey>,
}

/// Reads back all submissions and fetches a sample of receipts. Call `verify_receipts` on the result to check the
/// receipts.
pub async fn read_back(
    cluster: &mut Cluster,
    submitted: &[AckedSubmission],
    killed_at: Instant,
) -> BenchResult<Findings> {
    let leader = cluster.await_leader();
    let followers: Vec<Channel> = (1..=NODES)
        .filter(|node| *node != leader)
        .map(|node| Ok(Endpoint::from_shared(format!("http://{}", cluster.address(node)))?.connect_lazy()))
        .collect::<BenchResult<_>>()?;
    let mut findings = Findings::default();
    for (number, chunk) in submitted.chunks(CONCURRENT_READS).enumerate() {
        let channel = &followers[number % followers.len()];
        let mut reads = JoinSet::new();
        for (index, it) in chunk.iter().enumerate() {
            let student = Student::new(channel.clone(), &it.person.token)?;
            reads.spawn(async move { (index, get_submission(&student).await) });
        }
        while let Some(joined) = reads.join_next().await {
            let (index, stored) = joined?;
            findings.compare(&chunk[index], stored?);
        }
    }
    findings.check_stamp_order(submitted);
    for it in sample(submitted, killed_at) {
        let student = Student::new(followers[0].clone(), &it.person.token)?;
        let request =
            v1::GetReceiptRequest { course: COURSE.into(), assignment: ASSIGNMENT.into(), ..Default::default() };
        let receipt = ReceiptServiceClient::new(student.channel()).get_receipt(student.request(request, None)?).await?;
        findings.unverified.push((receipt.into_inner().receipt, to_hex(blake3::hash(it.text.as_bytes()).as_bytes())));
    }
    let response =
        ReceiptServiceClient::new(followers[0].clone()).list_receipt_keys(v1::ListReceiptKeysRequest {}).await?;
    let keys = response.into_inner().keys;
    findings.keys = keys.iter().map(|key| PublicKey::try_from(&*key.public_key)).collect::<Result<_, _>>()?;
    Ok(findings)
}

async fn get_submission(student: &Student) -> Result<v1::GetSubmissionResponse, tonic::Status> {
    let request =
        v1::GetSubmissionRequest { course: COURSE.into(), assignment: ASSIGNMENT.into(), ..Default::default() };
    let mut submissions = SubmissionServiceClient::new(student.channel());
    match submissions.get_submission(student.request(request, None)?).await {
        Ok(answer) => Ok(answer.into_inner()),
        // The student has no submission.
        Err(status) if status.code() == tonic::Code::NotFound => Ok(v1::GetSubmissionResponse::default()),
        Err(status) => Err(status),
    }
}

/// Selects the submissions whose receipts will be verified.
fn sample(submitted: &[AckedSubmission], killed_at: Instant) -> Vec<&AckedSubmission> {
    let mut by_distance: Vec<usize> = (0..submitted.len()).collect();
    by_distance.sort_by_key(|index| {
        let answered = submitted[*index].answered;
        answered.saturating_duration_since(killed_at).max(killed_at.saturating_duration_since(answered))
    });
    let evenly = (0..submitted.len()).step_by((submitted.len() / RECEIPTS_EVENLY_SPACED).max(1));
    let chosen: BTreeSet<usize> = by_distance.into_iter().take(RECEIPTS_NEAR_KILL).chain(evenly).collect();
    chosen.into_iter().map(|index| &submitted[index]).collect()
}

impl Findings {
    /// Compares a student's stored submission with the text they sent and the acknowledgement they received.
    fn compare(&mut self, sent: &AckedSubmission, stored: v1::GetSubmissionResponse) {
        let (attempts, submission) = (stored.attempts, stored.submission.unwrap_or_default());
        let username = &sent.person.username;
        if submission.text != sent.text || submission.submission_id != sent.submission.submission_id {
            self.lost += 1;
            self.errors.push(format!("{username}: what was acknowledged is not there"));
        }
        if attempts > 1 {
            self.duplicated += 1;
            self.errors.push(format!("{username}: {attempts} attempts are there, of one"));
        }
        let is_late = submission.due_at_ms.is_some_and(|due| submission.submitted_at_ms > due);
        let possible = sent.began_ms - MAX_CLOCK_SKEW_MS..=sent.answered_ms + MAX_CLOCK_SKEW_MS;
        if submission.late != is_late || !possible.contains(&submission.submitted_at_ms) {
            self.wrong_stamp += 1;
            self.errors.push(format!(
                "{username}: stamped {} (late: {}), due {:?}, and sent from {} to {}",
                submission.submitted_at_ms, submission.late, submission.due_at_ms, sent.began_ms, sent.answered_ms
            ));
        }
        self.late += usize::from(submission.late);
    }

    /// Checks that the submissions' timestamps never decrease in log order, even across a leader change.
    fn check_stamp_order(&mut self, submitted: &[AckedSubmission]) {
        let mut stamps: Vec<_> =
            submitted.iter().map(|it| (it.submission.index, it.submission.stamped_at_ms)).collect();
        stamps.sort_unstable();
        let backwards = stamps.windows(2).filter(|two| two[1].1 < two[0].1).count();
        if backwards > 0 {
            self.wrong_stamp += backwards;
            self.errors.push(format!("{backwards} stamps are earlier than the ones before them in the log"));
        }
    }

    /// Verifies the fetched receipts offline, using only the cluster's public keys.
    pub fn verify_receipts(mut self) -> Self {
        for (text, digest) in std::mem::take(&mut self.unverified) {
            self.receipts += 1;
            if let Err(problem) = verify(&text, &digest, &self.keys) {
                self.bad_receipts += 1;
                self.errors.push(problem);
            }
        }
        self
    }

    /// Returns each kind of violation and how often it occurred.
    pub fn violations(&self, refused: usize, reads: &Stats) -> Vec<(&'static str, usize)> {
        vec![
            ("acknowledged and lost", self.lost),
            ("stored twice", self.duplicated),
            ("not taken", refused),
            ("judged by a wrong time", self.wrong_stamp),
            ("receipts that do not verify", self.bad_receipts),
            ("receipts that are missing", usize::from(self.receipts == 0)),
            ("reads of graders that failed", usize::try_from(reads.errors).unwrap_or(usize::MAX)),
        ]
    }
}

/// Checks that a receipt has a valid signature and contains the given text digest. Also checks that the receipt fails
/// verification if a digit is changed.
fn verify(text: &str, digest: &str, keys: &[PublicKey]) -> Result<(), String> {
    let receipt = Receipt::read(text.as_bytes()).map_err(|error| error.to_string())?;
    receipt.verify(keys).map_err(|error| format!("{error}:\n{text}"))?;
    if receipt.field("text").and_then(|fact| fact.split(' ').next()) != Some(digest) {
        return Err(format!("a receipt is about another text:\n{text}"));
    }
    let changed = text.replacen("attempt: 1", "attempt: 2", 1);
    match Receipt::read(changed.as_bytes()).map(|receipt| receipt.verify(keys)) {
        Ok(Ok(_)) => Err(format!("a receipt verifies although it was changed:\n{changed}")),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use lectern_client::Secret;

    use super::*;
    use crate::seeder::Person;

    fn sent(index: u64, at_ms: i64) -> AckedSubmission {
        let submission = v1::Submission {
            submission_id: format!("S{index}"),
            text: "essay".into(),
            submitted_at_ms: at_ms,
            stamped_at_ms: at_ms,
            due_at_ms: Some(5_000),
            late: at_ms > 5_000,
            index,
            ..Default::default()
        };
        let person = Person { username: format!("p{index}"), token: Secret::new("") };
        let (text, answered, latency) = ("essay".into(), Instant::now(), Duration::ZERO);
        AckedSubmission { person, text, began_ms: at_ms - 5, answered_ms: at_ms + 5, answered, latency, submission }
    }

    fn violations_after(change: impl FnOnce(&mut v1::GetSubmissionResponse)) -> [usize; 3] {
        let sent = sent(7, 5_000);
        let mut stored =
            v1::GetSubmissionResponse { submission: Some(sent.submission.clone()), attempts: 1, ..Default::default() };
        change(&mut stored);
        let mut findings = Findings::default();
        findings.compare(&sent, stored);
        [findings.lost, findings.duplicated, findings.wrong_stamp]
    }

    #[test]
    fn detects_lost_duplicate_and_mistimed_submissions() {
        assert_eq!(violations_after(|_| {}), [0, 0, 0]);
        assert_eq!(violations_after(|stored| *stored = v1::GetSubmissionResponse::default())[0], 1);
        assert_eq!(violations_after(|stored| stored.submission.as_mut().unwrap().text = "another".into()), [1, 0, 0]);
        assert_eq!(violations_after(|stored| stored.attempts = 2), [0, 1, 0]);
        assert_eq!(violations_after(|stored| stored.submission.as_mut().unwrap().late = true), [0, 0, 1]);
        assert_eq!(violations_after(|stored| stored.submission.as_mut().unwrap().submitted_at_ms = 4_000), [0, 0, 1]);
    }

    #[test]
    fn detects_timestamps_going_backwards() {
        let mut findings = Findings::default();
        findings.check_stamp_order(&[sent(2, 900), sent(1, 800), sent(3, 900)]);
        assert_eq!(findings.wrong_stamp, 0);
        findings.check_stamp_order(&[sent(1, 800), sent(2, 799)]);
        assert_eq!(findings.wrong_stamp, 1);
    }
}
