//! Reads all acknowledged work back from the cluster, and compares it with what the students sent.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_client::{Client, SmallFiles, download, v1};
use tokio::task::JoinSet;

use super::record::Record;
use super::site::Site;
use super::student::{FILES, Plan};
use crate::BenchResult;
use crate::history::Term;

pub const CONCURRENT_STUDENTS: usize = 16;
/// Reads that fail after this long have timed out, and so would all the others.
pub const SILENCE: Duration = Duration::from_secs(20);

/// Returns a message for each student whose work is missing or differs. Files are downloaded below `scratch`.
pub async fn read_back(site: &Site, plans: &[Plan], record: &Record, scratch: &Path) -> Vec<String> {
    let term = site.term;
    let mut lost = Vec::new();
    for plans in plans.chunks(CONCURRENT_STUDENTS) {
        let began = Instant::now();
        let mut checks = JoinSet::new();
        for plan in plans {
            let number = plan.number;
            let student = site.admin.on_behalf_of(plan.token.clone());
            let (submission, draft) = (record.submissions.get(&number).cloned(), record.drafts.get(&number).cloned());
            let (work, copy) = (plan.work(), scratch.join(number.to_string()));
            checks.spawn(async move {
                let checked = tokio::try_join!(
                    check_submission(&student, submission, FILES, work, copy),
                    check_draft(&student, term, draft)
                );
                checked.err().map(|problem| format!("student {number}: {problem}"))
            });
        }
        lost.extend(checks.join_all().await.into_iter().flatten());

        if !lost.is_empty() && began.elapsed() > SILENCE {
            eprintln!("The cluster doesn't answer, so the remaining work is not checked.");
            break;
        }
    }
    lost
}

/// Checks that the student's only submission is the acknowledged one, and has `file_count` files as they are in `work`.
pub async fn check_submission(
    student: &Client,
    acknowledged: Option<v1::Submission>,
    file_count: usize,
    work: PathBuf,
    copy: PathBuf,
) -> BenchResult<()> {
    let Some(acknowledged) = acknowledged else { return Ok(()) };
    let course = acknowledged.course_slug;
    let assignment = acknowledged.assignment_slug;
    let stored = student.call(v1::GetSubmissionRequest { course, assignment, ..Default::default() }).await?;
    let submission = stored.submission.unwrap_or_default();
    if submission.submission_id != acknowledged.submission_id
        || stored.attempts != 1
        || submission.files.len() != file_count
    {
        return Err(format!("{} attempts are stored, with {} files", stored.attempts, submission.files.len()).into());
    }

    let mut small_files = SmallFiles::new(student, &submission.files);
    for file in &submission.files {
        let content = match small_files.get(file).await {
            Some(content) => content,
            None => read_large_file(student, file, &copy).await?,
        };
        if content != fs::read(work.join(&file.name))? {
            return Err(format!("{} differs", file.name).into());
        }
    }
    Ok(())
}

/// Returns a file's content, by way of a temporary `copy`.
async fn read_large_file(student: &Client, file: &v1::FileRef, copy: &Path) -> BenchResult<Vec<u8>> {
    download(student, &file.file_id, copy, true, &|_| {}).await?;
    let content = fs::read(copy)?;
    fs::remove_file(copy)?;
    Ok(content)
}

async fn check_draft(student: &Client, term: Term, acknowledged: Option<String>) -> BenchResult<()> {
    let Some(acknowledged) = acknowledged else { return Ok(()) };

    // Drafts only grow, and a class that ended early may have had a later save in flight.
    let latest = read_draft(student, term, 0).await?;
    if latest.text == acknowledged || latest.text.len() > acknowledged.len() {
        return Ok(());
    }

    // A simulated student has no local copy. If the draft didn't load, they begin a second one beside it.
    if latest.base_revision == 0 {
        for revision in &latest.apart_revisions {
            if read_draft(student, term, *revision).await?.text == acknowledged {
                return Ok(());
            }
        }
    }
    Err(format!("the draft's revision {} is based on {}, and is older", latest.revision, latest.base_revision).into())
}

/// Reads a revision of the draft, or the latest one if `revision` is 0.
async fn read_draft(student: &Client, term: Term, revision: u64) -> BenchResult<v1::DraftRevision> {
    let (course, assignment) = term.due_next();
    let stored = student.call(v1::GetDraftRequest { course, assignment, revision, own: false }).await?;
    Ok(stored.draft.unwrap_or_default())
}
