//! Loads a student's submission and the contents of its files for grading.

use std::path::{Path, PathBuf};

use lectern_base::platform::fs::create_private_dir;
use lectern_client::Reason;
use lectern_documents::extract::{MAX_NOTEBOOK_BYTES, Notebook, NotebookError, is_docx, is_notebook};
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::files::{archive, path_lock};
use lectern_frontend::session::{Error, OptionalRead as _, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EventKind};
use lectern_tui_kit::remote::Failure;

use crate::app::model::WorkRef;
use crate::grading::grades::Marks;
use crate::grading::handouts::{Handouts, own_work_first};

/// The maximum size of a text file to show while grading. Larger files must be opened in an external viewer.
const MAX_TEXT_BYTES: u64 = 512 * 1024;
/// The maximum size of an archive that is downloaded to list its contents.
const MAX_ARCHIVE_BYTES: u64 = 16 * 1024 * 1024;
/// The maximum number of pages of a PDF or Word document to show.
const MAX_DOCUMENT_PAGES: u32 = 50;
/// The maximum number of files to download and show for one submission.
pub const MAX_SHOWN_FILES: usize = 20;

/// A student's attempt at an assignment, usually the one that counts. The attempt number is 0 if nothing was submitted.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Work {
    /// The attempt's submission, with the files that the student wrote first.
    pub submission: v1::Submission,
    /// The number of attempts that the student has made.
    pub attempts: u32,
    /// Which attempt counts, and why.
    pub counted: v1::Counted,
    /// The attempt's rubric scores, if the assignment has a rubric.
    pub marking: Option<v1::Marking>,
    /// The attempt's automatic test results, if the assignment has tests.
    pub check: Option<Box<v1::Check>>,
}

/// The content of a submitted file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileText {
    Text(String),
    /// A notebook, split into cells.
    Notebook(Notebook),
    /// Text extracted from a PDF's pages, or the list of files in an archive. An external viewer shows such files
    /// better.
    Pages(String),
    /// The file has no text to show, and must be opened in an external viewer.
    Other,
    /// The file is too large or damaged. Contains the reason.
    Refused(String),
    /// The file couldn't be downloaded.
    Failed(Failure),
}

impl Work {
    /// Returns the files whose content is loaded and shown.
    pub fn shown_files(&self) -> impl Iterator<Item = &v1::FileRef> {
        self.submission.files.iter().take(MAX_SHOWN_FILES)
    }
}

/// A student's attempt, without the contents of its files.
#[derive(Clone, Debug, PartialEq)]
pub struct Attempt {
    pub work_ref: WorkRef,
    /// The attempt's number, or 0 for the one that counts.
    pub number: u32,
}

impl Query for Attempt {
    type Output = Work;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let work_ref = &self.work_ref;
        let request =
            v1::GetSubmissionRequest { user: work_ref.user.clone(), attempt: self.number, ..work_ref.hw.request() };
        let (response, check) = tokio::join!(session.call(request), fetch_check(session, work_ref, self.number));
        let response = match response {
            Err(error) if error.is_refused_for(Reason::NotFound) => {
                return Marks { user: work_ref.user.clone(), ..work_ref.hw.request() }
                    .run(session)
                    .await
                    .map(without_files);
            }
            response => response?,
        };
        let mut check = check?;
        let mut submission = response.submission.unwrap_or_default();
        if submission.files.len() > 1 {
            // Grading also works with the files in any order.
            let handouts = Box::pin(Handouts::of(&work_ref.hw, session)).await.or_warn("the starter files");
            own_work_first(&mut submission.files, &handouts.unwrap_or_default());
        }

        if check.as_ref().is_some_and(|check| check.attempt != submission.attempt) {
            // These test results belong to the latest attempt, but an earlier one counts.
            check = fetch_check(session, work_ref, submission.attempt).await?;
        }
        Ok(Work {
            submission,
            attempts: response.attempts,
            counted: response.counted.unwrap_or_default(),
            marking: response.marking,
            check,
        })
    }
}

/// Fetches an attempt's test results. Attempt 0 selects the latest.
async fn fetch_check(session: &Session, work_ref: &WorkRef, attempt: u32) -> Result<Option<Box<v1::Check>>> {
    let found = lectern_frontend::features::checks::check::get(&work_ref.hw, &work_ref.user, attempt, session).await;
    Ok(found.if_available()?.flatten().map(Box::new))
}

/// Builds the `Work` for a student who submitted on paper or not at all. Such work can still have rubric scores and a
/// grade.
fn without_files(answer: v1::GetMarkingResponse) -> Work {
    let submission = v1::Submission { grade: answer.grade, ..v1::Submission::default() };
    Work { submission, marking: answer.marking, ..Work::default() }
}

#[derive(Clone, Debug, PartialEq)]
pub struct FileContent {
    pub file: v1::FileRef,
}

impl Query for FileContent {
    type Output = FileText;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let file = &self.file;
        if file.name.to_lowercase().ends_with(".pdf") || is_docx(&file.name) {
            return document_text(session, file).await;
        }
        let is_archive = archive::is_archive(&file.name);
        if is_binary(&file.name) && !is_archive {
            return Ok(FileText::Other);
        }
        let max_bytes = match (is_archive, is_notebook(&file.name)) {
            (true, _) => MAX_ARCHIVE_BYTES,
            (_, true) => MAX_NOTEBOOK_BYTES,
            _ => MAX_TEXT_BYTES,
        };
        if file.size > max_bytes {
            return Ok(too_large(max_bytes));
        }
        let bytes = download(file, session).await?;
        if is_archive {
            return Ok(archive::tree(&file.name, &bytes).map_or_else(FileText::Refused, FileText::Pages));
        }
        Ok(decode_file(&file.name, &bytes))
    }
}

/// Downloads a file into the program's state directory, and returns its bytes.
async fn download(file: &v1::FileRef, session: &Session) -> Result<Vec<u8>> {
    // One download at a time, in request order: the shown work comes first, and teammates' files share a path.
    let downloads = session.profiles().dirs().state.join("submissions");
    let _guard = path_lock::lock(&downloads).await;

    let name = transfer::local_name(&file.name);
    let name = name.file_name().map_or_else(|| "file".into(), PathBuf::from);
    let dir = downloads.join(transfer::local_name(&file.file_id));
    create_private_dir(&dir).map_err(|error| Error::io(&dir, error))?;
    let path = dir.join(name);
    lectern_client::download(session.client(), &file.file_id, &path, true, &|_| {}).await?;
    std::fs::read(&path).map_err(|error| Error::io(&path, error))
}

/// Parses a notebook into cells. Any other file is decoded as text, and its encoding is detected automatically.
fn decode_file(name: &str, bytes: &[u8]) -> FileText {
    match is_notebook(name).then(|| Notebook::read(bytes)) {
        Some(Ok(notebook)) => FileText::Notebook(notebook),
        Some(Err(error)) if error != NotebookError::Invalid => FileText::Refused(error.to_string()),
        _ if bytes.len() as u64 > MAX_TEXT_BYTES => too_large(MAX_TEXT_BYTES),
        _ => lectern_base::encoding::decode(bytes)
            .unless_binary()
            .map_or(FileText::Other, |text| FileText::Text(text.into())),
    }
}

fn too_large(max_bytes: u64) -> FileText {
    FileText::Refused(format!("it is larger than {}", text::size(max_bytes)))
}

/// Fetches the text of a PDF or Word document. If the cluster can't extract it, returns the reason.
async fn document_text(session: &Session, file: &v1::FileRef) -> Result<FileText> {
    let request =
        v1::ReadFilePagesRequest { file_id: file.file_id.clone(), first_page: 1, page_count: MAX_DOCUMENT_PAGES };
    Ok(match session.call(request).await {
        Ok(answer) => {
            let page = |page: &v1::Page| {
                let text =
                    if page.scanned { "(a scanned page; open the file to see it)" } else { page.text.trim_end() };
                format!("-- page {} of {} --\n{text}", page.number, answer.total_pages)
            };
            FileText::Pages(answer.pages.iter().map(page).collect::<Vec<_>>().join("\n\n"))
        }
        Err(error) if error.is_transient() => return Err(error),
        Err(error) => {
            // The message ends with advice for the file's author, which a grader can't follow.
            let message = error.to_string();
            FileText::Refused(message.rsplit_once("; ").map_or(message.as_str(), |(cause, _)| cause).to_owned())
        }
    })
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

#[cfg(test)]
mod tests {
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
        let request = grading.start_load(&work_ref);
        grading.finish_load(&work_ref, request, Ok(work));
        grading.type_score(&work_ref, "5".into());
        let Ok(Some(Effect::Grade { request, .. })) = grading.start_save(&work_ref) else { panic!("no grade") };
        assert_eq!((request.attempt, request.base_revision), (0, 1));
    }
}
