//! A student's work, and what is in its files.

use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_cli::{Session, archive, text, transfer};
use lectern_extract::{MAX_NOTEBOOK_BYTES, Notebook, NotebookError, decode, is_notebook};
use lectern_proto::v1;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::call;

use super::{Env, FileText, Message, Work};
use crate::model::WorkRef;
use crate::private;
use crate::program::Instructor;

/// Text of a file that is shown beside its grade: larger ones are opened outside.
const SHOWN_BYTES: u64 = 512 * 1024;
/// Archives that are fetched to list what is in them.
const ARCHIVE_BYTES: u64 = 16 * 1024 * 1024;
/// Pages of a PDF that are shown.
const SHOWN_PAGES: u32 = 50;
/// The longest that a submission waits for what its tests say.
const CHECK_PATIENCE: Duration = Duration::from_secs(2);
/// Files of one submission that are fetched to be shown.
pub const SHOWN_FILES: usize = 20;

/// The submission first, then what is in its files: each is shown as soon as it is there. The attempt that counts for 0.
pub(super) async fn work(env: &Env, place: &WorkRef, attempt: u32, reply: &Reply<Instructor>) -> Result<Work, Failure> {
    let request = v1::GetSubmissionRequest {
        course: place.hw.course.clone(),
        assignment: place.hw.assignment.clone(),
        user: place.user.clone(),
        attempt,
    };
    let (answer, mut check) = tokio::join!(call(&env.session, request, reply), check(&env.session, place, attempt));
    if let Ok(answer) = &answer
        && let Some(read) = &answer.submission
        && check.as_ref().is_some_and(|check| check.attempt != read.attempt)
    {
        // Another attempt than the latest counts.
        check = self::check(&env.session, place, read.attempt).await;
    }
    let work = match answer {
        Ok(answer) => Work {
            submission: answer.submission.unwrap_or_default(),
            attempts: answer.attempts,
            counted: answer.counted.unwrap_or_default(),
            marking: answer.marking,
            check,
        },
        Err(failure) if failure.is_for("NOT_FOUND") => without_files(marks(&env.session, place, reply).await?),
        Err(failure) => return Err(failure),
    };
    reply.send(Message::Work(place.clone(), Ok(work.clone()))).await;
    for file in work.submission.files.iter().take(SHOWN_FILES) {
        let text = file_text(env, file).await;
        reply.send(Message::FileText(file.file_id.clone(), text)).await;
    }
    Ok(work)
}

/// Reads the results of automatic tests for an attempt; the latest for 0. The work can be graded without them.
async fn check(session: &Session, place: &WorkRef, attempt: u32) -> Option<Box<v1::Check>> {
    let found = lectern_cli::check::get(&place.hw, &place.user, attempt, session);
    tokio::time::timeout(CHECK_PATIENCE, found).await.ok()?.ok()?.map(Box::new)
}

/// Makes the work of a student who submitted on paper, or nothing. It can be marked, and may have a grade.
fn without_files(answer: v1::GetMarkingResponse) -> Work {
    let submission = v1::Submission { grade: answer.grade, ..v1::Submission::default() };
    Work { submission, marking: answer.marking, ..Work::default() }
}

/// The marks of the attempt that counts.
pub(super) async fn marks(
    session: &Session,
    place: &WorkRef,
    reply: &Reply<Instructor>,
) -> Result<v1::GetMarkingResponse, Failure> {
    let request = v1::GetMarkingRequest {
        course: place.hw.course.clone(),
        assignment: place.hw.assignment.clone(),
        user: place.user.clone(),
        attempt: 0,
    };
    call(session, request, reply).await
}

async fn file_text(env: &Env, file: &v1::FileRef) -> FileText {
    let session = &env.session;
    if file.name.to_lowercase().ends_with(".pdf") {
        return pages_of(session, file).await;
    }
    let is_archive = archive::is_one(&file.name);
    if is_binary(&file.name) && !is_archive {
        return FileText::Other;
    }
    let max_bytes = match (is_archive, is_notebook(&file.name)) {
        (true, _) => ARCHIVE_BYTES,
        (_, true) => MAX_NOTEBOOK_BYTES,
        _ => SHOWN_BYTES,
    };
    if file.size > max_bytes {
        return too_large(max_bytes);
    }
    let fetched = async {
        let _alone = env.fetching.lock().await;
        let path = cached(session, file)?;
        lectern_client::download(session.client(), &file.file_id, &path, true, &|_| {}).await?;
        private::read(&path)
    };
    let fetched = fetched.await;
    if let (true, Ok(bytes)) = (is_archive, &fetched) {
        return match archive::tree(&file.name, bytes) {
            Ok(tree) => FileText::Pages(tree),
            Err(reason) => FileText::Refused(reason),
        };
    }
    match fetched {
        Ok(bytes) => shown(&file.name, &bytes),
        Err(failure) => FileText::Failed(failure),
    }
}

/// A notebook by its cells, any other text in the encoding that it has.
fn shown(name: &str, bytes: &[u8]) -> FileText {
    match is_notebook(name).then(|| Notebook::read(bytes)) {
        Some(Ok(notebook)) => FileText::Notebook(notebook),
        Some(Err(error)) if error != NotebookError::Invalid => FileText::Refused(error.to_string()),
        _ if bytes.len() as u64 > SHOWN_BYTES => too_large(SHOWN_BYTES),
        _ => decode(bytes).map_or(FileText::Other, |decoded| FileText::Text(decoded.text)),
    }
}

fn too_large(max_bytes: u64) -> FileText {
    FileText::Refused(format!("it is larger than {}", text::size(max_bytes)))
}

/// The text of a PDF, as the cluster's extractor reads it; none where it cannot.
async fn pages_of(session: &Session, file: &v1::FileRef) -> FileText {
    let request = v1::ReadFilePagesRequest { file_id: file.file_id.clone(), first_page: 1, page_count: SHOWN_PAGES };
    match session.call(request).await {
        Ok(answer) => {
            let page = |page: &v1::Page| {
                let text =
                    if page.scanned { "(a picture of a page; o opens it outside)" } else { page.text.trim_end() };
                format!("-- page {} of {} --\n{text}", page.number, answer.total_pages)
            };
            FileText::Pages(answer.pages.iter().map(page).collect::<Vec<_>>().join("\n\n"))
        }
        Err(error) if error.is_transient() => FileText::Failed(error.into()),
        Err(_) => FileText::Other,
    }
}

/// Names of files that hold no text, so that they need not be fetched to be looked at.
fn is_binary(name: &str) -> bool {
    const ENDINGS: [&str; 16] = [
        "pdf", "png", "jpg", "jpeg", "gif", "webp", "zip", "gz", "tar", "xz", "docx", "xlsx", "pptx", "odt", "mp4",
        "jar",
    ];
    let ending = Path::new(name).extension().map(|ending| ending.to_string_lossy().to_lowercase());
    ending.is_some_and(|ending| ENDINGS.contains(&ending.as_str()))
}

/// Returns where a fetched file lies: below the program's own state.
fn cached(session: &Session, file: &v1::FileRef) -> Result<PathBuf, Failure> {
    let name = transfer::local_name(&file.name);
    let name = name.file_name().map_or_else(|| "file".into(), PathBuf::from);
    let dir = session.profiles().dirs().state.join("submissions").join(transfer::local_name(&file.file_id));
    private::make_dir(&dir)?;
    Ok(dir.join(name))
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::remote::RequestId;

    use super::*;
    use crate::effects::Effect;
    use crate::model::grading_session::GradingSession;

    #[test]
    fn notebooks_are_cells_and_older_encodings_are_text() {
        let cells = br#"{"cells": [{"cell_type": "code", "source": "x = 1"}]}"#;
        let FileText::Notebook(notebook) = shown("walk.ipynb", cells) else { panic!("no notebook") };
        assert_eq!(notebook.text(), "-- cell 1: code --\n 1  x = 1\n");
        assert_eq!(shown("area.py", b"# Gr\xf6\xdfe"), FileText::Text("# Größe".into()));
        assert_eq!(shown("a.out", b"\x7fELF\0"), FileText::Other);
    }

    #[test]
    fn the_score_that_missing_work_got_is_changed_in_its_knowledge() {
        let (mut grading, place) = (GradingSession::default(), WorkRef::default());
        let grade = v1::Grade { revision: 1, automatic: true, ..v1::Grade::default() };
        let work = without_files(v1::GetMarkingResponse { grade: Some(grade), marking: None });
        grading.judged_by(&place.hw, v1::Rubric::default());
        grading.asked(&place, RequestId(1));
        grading.came(&place, RequestId(1), Ok(work));
        grading.type_score(&place, "5".into());
        let Ok(Some(Effect::Grade { request, .. })) = grading.hand_over(&place) else { panic!("no grade") };
        assert_eq!((request.attempt, request.base_revision), (0, 1));
    }
}
