//! Collects the code and output needed to explain a failed test, and builds a question about the failure for the tutor
//! or the staff. Shared by the `check why` subcommand and the diagnosis screen.

use std::path::Path;

use lectern_diagnosis::{SourceFile, TestQuestion};
pub use lectern_frontend::features::checks::check::visible_output;
use lectern_frontend::features::coursework::{submission, transfer};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

/// Files above this size are assumed to be data rather than code, so only their names are used.
const MAX_FILE_BYTES: u64 = 256 << 10;
/// The maximum number of files whose content is read.
const MAX_FILES: usize = 40;
const MAX_TITLE_BYTES: usize = 100;
/// If a student submits text instead of files, the tests receive the text in a file with this name.
pub const TEXT_FILE: &str = "submission.txt";

/// Returns true for a small source file. Other files, such as essays and data, are never read or sent with a question.
fn is_code(name: &str, size: u64) -> bool {
    size <= MAX_FILE_BYTES && lectern_frontend::text::languages::is_code(name)
}

fn source_file(name: &str, bytes: &[u8]) -> SourceFile {
    let text = lectern_base::encoding::decode(bytes).unless_binary().unwrap_or_default();
    SourceFile { name: name.into(), text: text.into() }
}

/// Returns the files of an attempt. Only source files are downloaded. Other files are listed with empty text.
pub async fn submitted_files(assignment: &AssignmentRef, attempt: u32, session: &Session) -> Result<Vec<SourceFile>> {
    let found = submission::get(assignment, "", attempt, session).await?;
    let (mut files, mut read) = (Vec::new(), 0);
    for file in &found.files {
        let is_wanted = read < MAX_FILES && is_code(&file.name, file.size);
        read += usize::from(is_wanted);
        let bytes = if is_wanted { transfer::download_bytes(file, session).await? } else { Vec::new() };
        files.push(source_file(&file.name, &bytes));
    }
    if !found.text.is_empty() {
        files.push(SourceFile { name: TEXT_FILE.into(), text: found.text });
    }
    Ok(files)
}

/// Returns the files of a working folder. Only source files are read. Other files are listed with empty text.
pub fn local_files(folder: &Path) -> Result<Vec<SourceFile>> {
    Ok(read_files(&lectern_client::walk_directory(folder)?.files))
}

/// Reads the source files among `local`. Other files are listed with empty text.
pub fn read_files(local: &[lectern_client::LocalFile]) -> Vec<SourceFile> {
    let (mut files, mut read) = (Vec::new(), 0);
    for file in local {
        let is_wanted = read < MAX_FILES && file.path.metadata().is_ok_and(|it| is_code(&file.name, it.len()));
        read += usize::from(is_wanted);
        // Ignore read errors, because an editor may be replacing the file right now.
        let bytes = if is_wanted { std::fs::read(&file.path).unwrap_or_default() } else { Vec::new() };
        files.push(source_file(&file.name, &bytes));
    }
    files
}

/// Tells the student which data is sent with their question, and who receives it.
pub fn describe_sending(question: &TestQuestion, asked_of: v1::AskedOf) -> String {
    let code: Vec<&str> = question.files.iter().filter(|it| !it.text.is_empty()).map(|it| &*it.name).collect();
    let content = if code.is_empty() { "the names of your files".into() } else { code.join(", ") };
    let receiver =
        if asked_of == v1::AskedOf::Tutor { "the course's tutor and its language model" } else { "the staff" };
    let values = if question.trace.is_empty() { "" } else { ", with a few values from its run," };
    let notice = format!(
        "This sends the test's result and {content}{values} to {receiver}. They are saved in a private thread that only you and \
         the staff can read."
    );
    lectern_frontend::text::clean(&notice)
}

/// Builds the request that posts a question in a private thread.
pub fn to_request(
    assignment: &AssignmentRef,
    question: &TestQuestion,
    asked_of: v1::AskedOf,
) -> v1::CreateThreadRequest {
    let title = format!("Test: {}", question.test);
    v1::CreateThreadRequest {
        title: title[..title.floor_char_boundary(MAX_TITLE_BYTES)].trim_end().into(),
        body: question.to_string(),
        visibility: v1::ThreadVisibility::Private.into(),
        asked_of: asked_of.into(),
        ..assignment.request()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn question_includes_contents_of_source_files_only() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("a.py"), "print(1)").unwrap();
        std::fs::write(folder.path().join("diary.txt"), "private").unwrap();
        let question = TestQuestion::new("", "one", "", &local_files(folder.path()).unwrap());
        let body = to_request(&AssignmentRef::new("cs101", "hw1"), &question, v1::AskedOf::Tutor).body;
        assert!(body.contains("print(1)") && !body.contains("private"), "{body}");
        assert!(describe_sending(&question, v1::AskedOf::Tutor).contains("result and a.py to the course's tutor"));
    }

    #[test]
    fn empty_test_output_falls_back_to_run_output() {
        let report = v1::CheckReport { output: "a.c:1: error".into(), ..Default::default() };
        assert_eq!(visible_output(&v1::TestResult::default(), &report), "a.c:1: error");
        assert_eq!(visible_output(&v1::TestResult { output: "own".into(), ..Default::default() }, &report), "own");
    }
}
