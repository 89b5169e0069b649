//! Recognises a test that failed because a file wasn't submitted, or has another name.

use crate::{Cause, Diagnosis, SourceFile, quote};

/// The name of the file that tests receive when a student submits text instead of files.
const TEXT_FILE: &str = "submission.txt";
/// The maximum number of submitted files to list.
const MAX_LISTED: usize = 8;
/// Where tests find the work, as for Gradescope, GitHub Classroom and Autolab.
const WORK_FOLDERS: [&str; 3] =
    ["/autograder/submission/", "/home/runner/work/submission/submission/", "/home/autograde/autolab/"];
/// Patterns of error messages about a missing file. Each holds the text before and after the file's name.
const MESSAGES: [(&str, &str); 8] = [
    ("can't open file '", "'"),
    ("No rule to make target '", "'"),
    ("fatal error: ", ": No such file"),
    ("error: ", ": No such file"),
    ("cannot find ", ": No such file"),
    ("no such file or directory: '", "'"),
    ("cannot stat '", "'"),
    ("error: file not found: ", "\n"),
];

/// Returns the file that a test's output reports as missing, unless it is among `files`.
pub fn missing_file(output: &str, files: &[SourceFile]) -> Option<String> {
    let path = output.split_inclusive('\n').find_map(|line| missing_path(line, files))?;
    let wanted =
        WORK_FOLDERS.iter().find_map(|folder| path.strip_prefix(folder)).unwrap_or(&path).trim_start_matches("./");
    files.iter().all(|file| file.name != wanted).then(|| wanted.to_owned())
}

/// Makes the sandbox's paths in a test's output relative to the student's folder, so that an editor can open them.
pub fn with_local_paths(output: &str) -> String {
    WORK_FOLDERS.iter().fold(output.to_owned(), |output, folder| output.replace(folder, ""))
}

/// Returns true for the name of a zip file or a similar archive.
pub fn is_archive(name: &str) -> bool {
    matches!(name.to_lowercase().rsplit_once('.'), Some((_, "zip" | "tar" | "gz" | "tgz" | "7z" | "rar")))
}

pub(crate) fn diagnose(output: &str, files: &[SourceFile]) -> Option<Diagnosis> {
    let wanted = &*missing_file(output, files).or_else(|| missing_program(output, files))?;
    let base = |name: &str| name.rsplit('/').next().unwrap_or_default().to_owned();
    let stem = |name: &str| base(name).to_lowercase().split('.').next().unwrap_or_default().to_owned();
    let similar = files.iter().find(|file| stem(&file.name).contains(&stem(wanted)));
    let explanation = match (similar, files) {
        (_, [only]) if is_archive(&only.name) => {
            format!("The test doesn't look inside {}. Submit the files or their folder instead.", quote(&only.name))
        }
        (Some(file), _) if base(&file.name) == wanted => {
            format!("You have {}, but the test doesn't look inside that folder.", quote(&file.name))
        }
        (Some(file), _) => {
            format!("You have {}. Names must match exactly, also in capital letters.", quote(&file.name))
        }
        (None, [only]) if only.name == TEXT_FILE => "You submitted text, but this test runs a file.".to_owned(),
        (None, []) => "You submitted no files.".to_owned(),
        (None, _) => {
            let names: Vec<String> = files.iter().take(MAX_LISTED).map(|file| quote(&file.name)).collect();
            let more = if files.len() > MAX_LISTED { " and more" } else { "" };
            format!("You have {}{more}. Each attempt must include all files.", names.join(", "))
        }
    };
    Some(Diagnosis {
        cause: Cause::MissingFile,
        summary: format!("The test needs the file {}, but can't find it.", quote(wanted)),
        explanation,
        question: "Which file names does the assignment ask for?".into(),
        ..Diagnosis::default()
    })
}

/// Returns the program that a shell didn't find, if the submission is a single archive.
fn missing_program(output: &str, files: &[SourceFile]) -> Option<String> {
    let path = output.lines().find_map(|line| line.strip_suffix(": not found")?.rsplit([' ', '/']).next())?;
    matches!(files, [only] if is_archive(&only.name)).then(|| path.to_owned())
}

/// Returns the path that a line of output reports as missing.
fn missing_path(line: &str, files: &[SourceFile]) -> Option<String> {
    let between = |(before, after): &(&str, &str)| Some(line.split_once(before)?.1.split_once(after)?.0.to_owned());
    if let Some((_, rest)) = line.split_once("No module named '") {
        // If the student's own code imports the module, don't report a missing file. Explaining the traceback is more
        // helpful.
        let module = rest.split(['\'', '.']).next()?;
        let imports = [format!("import {module}"), format!("from {module}")];
        let is_own_import = files.iter().any(|file| imports.iter().any(|import| file.text.contains(import)));
        return (!is_own_import).then(|| format!("{module}.py"));
    }
    // Skip C headers. A missing header is a mistake in an `#include`, and is explained as a compiler error.
    MESSAGES.iter().find_map(between).filter(|path| !path.is_empty() && path.rsplit('.').next() != Some("h"))
}
