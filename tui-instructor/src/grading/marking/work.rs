//! Loads a student's submission and the contents of its files for grading.

use std::path::{Path, PathBuf};
use std::time::Duration;

use lectern_cli::coursework::transfer;
use lectern_extract::{MAX_NOTEBOOK_BYTES, Notebook, NotebookError, decode, is_docx, is_notebook};
use lectern_files::archive;
use lectern_proto::v1;
use lectern_session::Session;
use lectern_text as text;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::call;

use crate::app::effects::{Env, FileText, Message, Work};
use crate::app::model::WorkRef;
use crate::app::program::Instructor;
use crate::ui::private_files;

/// The maximum size of a text file to show while grading. Larger files must be opened in an external viewer.
const MAX_TEXT_BYTES: u64 = 512 * 1024;
/// The maximum size of an archive that is downloaded to list its contents.
const MAX_ARCHIVE_BYTES: u64 = 16 * 1024 * 1024;
/// The maximum number of pages of a PDF or Word document to show.
const MAX_DOCUMENT_PAGES: u32 = 50;
/// How long to wait for test results before showing a submission without them.
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of files to download and show for one submission.
pub const MAX_SHOWN_FILES: usize = 20;

/// Loads a student's submission and then its files. The submission and each file are sent to the screen as soon as they
/// arrive. Attempt 0 selects the attempt that counts.
pub async fn load_work(
    env: &Env,
    work_ref: &WorkRef,
    attempt: u32,
    reply: &Reply<Instructor>,
) -> Result<Work, Failure> {
    let request = v1::GetSubmissionRequest {
        course: work_ref.hw.course.clone(),
        assignment: work_ref.hw.assignment.clone(),
        user: work_ref.user.clone(),
        attempt,
    };
    let (answer, mut check) =
        tokio::join!(call(&env.session, request, reply), fetch_check(&env.session, work_ref, attempt));
    if let Ok(answer) = &answer
        && let Some(submission) = &answer.submission
        && check.as_ref().is_some_and(|check| check.attempt != submission.attempt)
    {
        // The fetched test results belong to the latest attempt, but the attempt that counts is an earlier one. Fetch
        // the results of that earlier attempt instead.
        check = self::fetch_check(&env.session, work_ref, submission.attempt).await;
    }
    let work = match answer {
        Ok(answer) => Work {
            submission: answer.submission.unwrap_or_default(),
            attempts: answer.attempts,
            counted: answer.counted.unwrap_or_default(),
            marking: answer.marking,
            check,
        },
        Err(failure) if failure.has_reason("NOT_FOUND") => {
            without_files(fetch_marks(&env.session, work_ref, reply).await?)
        }
        Err(failure) => return Err(failure),
    };
    reply.send(Message::Work(work_ref.clone(), Ok(work.clone()))).await;
    for file in work.submission.files.iter().take(MAX_SHOWN_FILES) {
        let text = file_text(env, file).await;
        reply.send(Message::FileText(file.file_id.clone(), text)).await;
    }
    Ok(work)
}

/// Fetches an attempt's automatic test results. Attempt 0 selects the latest. Returns `None` on an error or timeout,
/// since grading works without the results.
async fn fetch_check(session: &Session, work_ref: &WorkRef, attempt: u32) -> Option<Box<v1::Check>> {
    let found = lectern_cli::checks::check::get(&work_ref.hw, &work_ref.user, attempt, session);
    tokio::time::timeout(CHECK_TIMEOUT, found).await.ok()?.ok()?.map(Box::new)
}

/// Builds the `Work` for a student who submitted on paper or not at all. Such work can still have rubric scores and a
/// grade.
fn without_files(answer: v1::GetMarkingResponse) -> Work {
    let submission = v1::Submission { grade: answer.grade, ..v1::Submission::default() };
    Work { submission, marking: answer.marking, ..Work::default() }
}

/// Fetches the rubric scores of the attempt that counts.
pub async fn fetch_marks(
    session: &Session,
    work_ref: &WorkRef,
    reply: &Reply<Instructor>,
) -> Result<v1::GetMarkingResponse, Failure> {
    let request = v1::GetMarkingRequest {
        course: work_ref.hw.course.clone(),
        assignment: work_ref.hw.assignment.clone(),
        user: work_ref.user.clone(),
        attempt: 0,
    };
    call(session, request, reply).await
}

async fn file_text(env: &Env, file: &v1::FileRef) -> FileText {
    let session = &env.session;
    if file.name.to_lowercase().ends_with(".pdf") || is_docx(&file.name) {
        return document_text(session, file).await;
    }
    let is_archive = archive::is_archive(&file.name);
    if is_binary(&file.name) && !is_archive {
        return FileText::Other;
    }
    let max_bytes = match (is_archive, is_notebook(&file.name)) {
        (true, _) => MAX_ARCHIVE_BYTES,
        (_, true) => MAX_NOTEBOOK_BYTES,
        _ => MAX_TEXT_BYTES,
    };
    if file.size > max_bytes {
        return too_large(max_bytes);
    }
    let fetched = async {
        let _guard = env.download_lock.lock().await;
        let path = cache_path(session, file)?;
        lectern_client::download(session.client(), &file.file_id, &path, true, &|_| {}).await?;
        private_files::read(&path)
    };
    let fetched = fetched.await;
    if let (true, Ok(bytes)) = (is_archive, &fetched) {
        return match archive::tree(&file.name, bytes) {
            Ok(tree) => FileText::Pages(tree),
            Err(reason) => FileText::Refused(reason),
        };
    }
    match fetched {
        Ok(bytes) => decode_file(&file.name, &bytes),
        Err(failure) => FileText::Failed(failure),
    }
}

/// Parses a notebook into cells. Any other file is decoded as text, and its encoding is detected automatically.
fn decode_file(name: &str, bytes: &[u8]) -> FileText {
    match is_notebook(name).then(|| Notebook::read(bytes)) {
        Some(Ok(notebook)) => FileText::Notebook(notebook),
        Some(Err(error)) if error != NotebookError::Invalid => FileText::Refused(error.to_string()),
        _ if bytes.len() as u64 > MAX_TEXT_BYTES => too_large(MAX_TEXT_BYTES),
        _ => decode(bytes).map_or(FileText::Other, |decoded| FileText::Text(decoded.text)),
    }
}

fn too_large(max_bytes: u64) -> FileText {
    FileText::Refused(format!("it is larger than {}", text::size(max_bytes)))
}

/// Fetches the text of a PDF or Word document. If the cluster can't extract it, returns the reason.
async fn document_text(session: &Session, file: &v1::FileRef) -> FileText {
    let request =
        v1::ReadFilePagesRequest { file_id: file.file_id.clone(), first_page: 1, page_count: MAX_DOCUMENT_PAGES };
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
        Err(error) => {
            // The message ends with advice for the file's author, which a grader can't follow.
            let message = error.to_string();
            FileText::Refused(message.rsplit_once("; ").map_or(message.as_str(), |(cause, _)| cause).to_owned())
        }
    }
}

/// Returns true if the file extension indicates a binary format. Such files aren't worth downloading for display.
fn is_binary(name: &str) -> bool {
    const EXTENSIONS: [&str; 16] = [
        "pdf", "png", "jpg", "jpeg", "gif", "webp", "zip", "gz", "tar", "xz", "docx", "xlsx", "pptx", "odt", "mp4",
        "jar",
    ];
    let extension = Path::new(name).extension().map(|extension| extension.to_string_lossy().to_lowercase());
    extension.is_some_and(|extension| EXTENSIONS.contains(&extension.as_str()))
}

/// Returns the download path for a file, under the program's state directory. Creates the parent directory.
fn cache_path(session: &Session, file: &v1::FileRef) -> Result<PathBuf, Failure> {
    let name = transfer::local_name(&file.name);
    let name = name.file_name().map_or_else(|| "file".into(), PathBuf::from);
    let dir = session.profiles().dirs().state.join("submissions").join(transfer::local_name(&file.file_id));
    private_files::make_dir(&dir)?;
    Ok(dir.join(name))
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::remote::RequestId;

    use super::*;
    use crate::app::effects::Effect;
    use crate::grading::marking::grading_session::GradingSession;

    #[test]
    fn decodes_notebooks_and_legacy_encodings() {
        let cells = br#"{"cells": [{"cell_type": "code", "source": "x = 1"}]}"#;
        let FileText::Notebook(notebook) = decode_file("walk.ipynb", cells) else { panic!("no notebook") };
        assert_eq!(notebook.text(), "-- cell 1: code --\n 1  x = 1\n");
        assert_eq!(decode_file("area.py", b"# Gr\xf6\xdfe"), FileText::Text("# Größe".into()));
        assert_eq!(decode_file("a.out", b"\x7fELF\0"), FileText::Other);
    }

    /// Missing work can have an automatic grade. A new score must use that grade's revision as its base.
    #[test]
    fn grading_missing_work_uses_existing_revision() {
        let (mut grading, work_ref) = (GradingSession::default(), WorkRef::default());
        let grade = v1::Grade { revision: 1, automatic: true, ..v1::Grade::default() };
        let work = without_files(v1::GetMarkingResponse { grade: Some(grade), marking: None });
        grading.set_rubric(&work_ref.hw, v1::Rubric::default());
        grading.start_load(&work_ref, RequestId(1));
        grading.finish_load(&work_ref, RequestId(1), Ok(work));
        grading.type_score(&work_ref, "5".into());
        let Ok(Some(Effect::Grade { request, .. })) = grading.start_save(&work_ref) else { panic!("no grade") };
        assert_eq!((request.attempt, request.base_revision), (0, 1));
    }
}
