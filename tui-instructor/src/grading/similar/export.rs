//! Downloads all submissions into the folder layout that JPlag expects.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lectern_frontend::features::courses::mirror_dir::{Content, MirrorDir, MirrorFile, SyncOutcome};
use lectern_frontend::features::coursework::{starter, transfer};
use lectern_frontend::files::safe_filename;
use lectern_frontend::session::args::ForceArg;
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;

use super::jplag::BASE_CODE;
use super::layout::{self, EARLIER, STARTER, SUBMISSIONS};
use super::readable;
use super::work::ComparedWork;
use crate::autograding::bundles;

/// The JPlag language to use if no file has a known extension.
const FALLBACK_LANGUAGE: &str = "text";
/// Starter code is only passed to JPlag if it has at least this many lines. JPlag rejects shorter starter code, and
/// such code would be too short to produce a match anyway.
const MIN_STARTER_LINES: usize = 15;

/// The file in the exported folder that JPlag writes.
pub const RESULT: &str = "similar.jplag";
/// The previous result is renamed to this when the work is exported again.
const PREVIOUS_RESULT: &str = "similar-previous.jplag";

pub struct Exported {
    /// The language that JPlag should parse.
    pub language: &'static str,
    /// What happened to each file.
    pub files: Vec<(String, SyncOutcome)>,
    /// The arguments to run JPlag with.
    pub arguments: Vec<String>,
}

/// Saves the work in the folder, and sets an earlier result aside.
pub async fn export(work: &ComparedWork, dir: &Path, session: &Session) -> Result<Exported> {
    let mut wanted: Vec<MirrorFile> = Vec::new();
    let mut earlier: Vec<String> = Vec::new();
    for (author, submission) in &work.submissions {
        let term = author.earlier.as_ref().map(|other| format!("{EARLIER}/{}", layout::earlier_folder(other)));
        let files =
            submission_files(submission, &format!("{}/{}", term.as_deref().unwrap_or(SUBMISSIONS), author.folder));
        if !files.is_empty() {
            earlier.extend(term);
        }
        wanted.extend(files);
    }
    earlier.dedup();
    add_readable_copies(&mut wanted, session).await?;
    let language = most_common_language(wanted.iter().map(|file| &*file.path).filter(|it| it.starts_with(SUBMISSIONS)));

    let handouts = other_handouts(work, language, session).await?;
    let mut base_code: Vec<PathBuf> = handouts.iter().map(|file| dir.join(&file.path)).collect();
    wanted.extend(handouts);

    let mut folder = MirrorDir::open(dir, &format!("work to compare of {}", work.hw))?;
    let files = folder.sync(wanted, ForceArg::default(), session).await?;
    base_code.extend(save_starter(work, &dir.join(STARTER), session).await?);
    let has_starter = has_enough_code(&base_code, language);

    // Rename the old result, so that it isn't mistaken for a new one if JPlag fails or is never run.
    let result = dir.join(RESULT);
    if result.exists() {
        std::fs::rename(&result, dir.join(PREVIOUS_RESULT)).map_err(|error| Error::io(&result, error))?;
    }
    Ok(Exported { language, files, arguments: jplag_arguments(dir, language, has_starter, &earlier) })
}

/// Lists the public tests and materials that are base code beside the starter files, for students who edited a copy.
async fn other_handouts(work: &ComparedWork, language: &str, session: &Session) -> Result<Vec<MirrorFile>> {
    let file = |folder: &str, name: &str, content| MirrorFile {
        path: format!("{STARTER}/{folder}/{}", safe_filename::path(name)),
        content,
    };
    let mut files = Vec::new();
    for stored in &work.templates {
        files.push(file("course-materials", &stored.name, Content::Stored(stored.clone())));
    }

    if let Some(zip) = &work.public_tests {
        let bytes = transfer::download_bytes(zip, session).await?;
        let unpacked = bundles::unpack(&bytes, |test, content| {
            files.push(file("public-tests", &test.name, Content::Bytes(content.to_vec())));
            Ok(())
        });
        unpacked.map_err(|error| Error::io(&zip.name, error))?;
    }

    add_readable_copies(&mut files, session).await?;
    files.retain(|file| language_of(&file.path) == Some(language));
    Ok(files)
}

/// Adds a copy that JPlag can read beside each notebook and SQL file.
async fn add_readable_copies(files: &mut Vec<MirrorFile>, session: &Session) -> Result<()> {
    let mut copies = Vec::new();
    for MirrorFile { path, content } in &*files {
        if readable::is_sql(path) {
            copies.push(MirrorFile { path: format!("{path}.txt"), content: content.clone() });
        } else if readable::is_notebook(path) {
            let bytes = match content {
                Content::Stored(stored) => transfer::download_bytes(stored, session).await?,
                Content::Bytes(bytes) => bytes.clone(),
            };
            let Some((extension, code)) = readable::copy_of(path, &bytes) else { continue };
            copies.push(MirrorFile { path: format!("{path}{extension}"), content: Content::Bytes(code) });
        }
    }

    files.extend(copies);
    Ok(())
}

/// Lists the files to export for one submission, under `folder`. A text answer becomes a file too.
fn submission_files(work: &v1::Submission, folder: &str) -> Vec<MirrorFile> {
    let file = |name: &str, content| MirrorFile { path: format!("{folder}/{name}"), content };
    let stored =
        work.files.iter().map(|stored| file(&safe_filename::path(&stored.name), Content::Stored(stored.clone())));
    let mut files: Vec<MirrorFile> = stored.collect();
    if !work.text.is_empty() {
        let is_taken = work.files.iter().any(|file| file.name.eq_ignore_ascii_case("answer.txt"));
        let name = if is_taken { "answer.text.txt" } else { "answer.txt" };
        files.push(file(name, Content::Bytes(work.text.clone().into_bytes())));
    }
    files
}

/// Saves the assignment's starter files, and returns their paths.
async fn save_starter(work: &ComparedWork, folder: &Path, session: &Session) -> Result<Vec<PathBuf>> {
    if work.assignment.attachments.is_empty() {
        return Ok(Vec::new());
    }
    let saved = starter::begin(folder, &work.hw, &work.assignment, ForceArg { force: true }, session).await?;
    let attachments = saved.downloads.into_iter().map(|wanted| wanted.path);
    let mut paths: Vec<PathBuf> =
        attachments.chain(saved.unpacked.iter().map(|file| folder.join(&file.name))).collect();

    let copies: Vec<Option<PathBuf>> = paths.iter().map(|path| save_readable_copy(path)).collect::<Result<_>>()?;
    paths.extend(copies.into_iter().flatten());
    Ok(paths)
}

/// Saves a copy that JPlag can read beside a notebook or SQL file, and returns its path.
fn save_readable_copy(path: &Path) -> Result<Option<PathBuf>> {
    let name = path.to_string_lossy();
    if !readable::is_notebook(&name) && !readable::is_sql(&name) {
        return Ok(None);
    }

    let content = std::fs::read(path).map_err(|error| Error::io(path, error))?;
    let Some((extension, code)) = readable::copy_of(&name, &content) else { return Ok(None) };
    let copy = PathBuf::from(format!("{name}{extension}"));
    std::fs::write(&copy, code).map_err(|error| Error::io(&copy, error))?;
    Ok(Some(copy))
}

/// Returns true if the files have enough code in `language` to be JPlag's base code.
fn has_enough_code(paths: &[PathBuf], language: &str) -> bool {
    let code = paths.iter().filter(|path| language_of(&path.to_string_lossy()) == Some(language));
    let contents = code.filter_map(|path| std::fs::read(path).ok());
    contents.map(|bytes| lines_of_code(&lectern_base::encoding::decode(&bytes).text)).sum::<usize>()
        >= MIN_STARTER_LINES
}

/// Counts the lines that are neither empty nor a comment.
fn lines_of_code(text: &str) -> usize {
    let is_code = |line: &&str| !line.is_empty() && !["#", "//", "/*", "*"].iter().any(|mark| line.starts_with(mark));
    text.lines().map(str::trim).filter(is_code).count()
}

fn most_common_language<'a>(paths: impl Iterator<Item = &'a str>) -> &'static str {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for language in paths.filter_map(language_of) {
        *counts.entry(language).or_default() += 1;
    }
    counts.into_iter().max_by_key(|(_, count)| *count).map_or(FALLBACK_LANGUAGE, |(language, _)| language)
}

fn language_of(path: &str) -> Option<&'static str> {
    if path.to_lowercase().ends_with(readable::SQL_COPY) {
        return Some(FALLBACK_LANGUAGE);
    }

    lectern_frontend::text::languages::of(path)?.jplag
}

/// Returns JPlag's arguments for the exported folder.
fn jplag_arguments(dir: &Path, language: &str, has_starter: bool, earlier: &[String]) -> Vec<String> {
    let path = |name: &str| dir.join(name).display().to_string();
    // Without `--overwrite`, JPlag keeps an existing result and writes `similar(1).jplag`.
    let mut arguments = Vec::from(["--mode", "run", "--overwrite", "--language", language].map(str::to_owned));
    // This joins the matches that inserted or reordered statements have split.
    arguments.push("--match-merging".into());
    if has_starter {
        arguments.extend([BASE_CODE.into(), path(STARTER)]);
    }
    for folder in earlier {
        arguments.extend(["--old".into(), path(folder)]);
    }
    arguments.extend(["--result-file".into(), path("similar"), path(SUBMISSIONS)]);
    arguments
}

/// Builds the shell command that runs JPlag.
pub fn shell_command(arguments: &[String]) -> String {
    format!("java -jar jplag.jar {}", shell_words::join(arguments))
}

/// Quotes a path for the shell, if necessary.
pub fn quoted(path: &Path) -> String {
    shell_words::quote(&path.to_string_lossy()).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_includes_only_exported_folders() {
        assert_eq!(
            shell_command(&jplag_arguments(Path::new("hw1"), "python3", true, &["earlier/cs101-f25_hw1".into()])),
            "java -jar jplag.jar --mode run --overwrite --language python3 --match-merging --base-code hw1/starter \
             --old hw1/earlier/cs101-f25_hw1 --result-file hw1/similar hw1/submissions"
        );
        assert_eq!(quoted(Path::new("it's here")), r"'it'\''s here'");
        assert!(!jplag_arguments(Path::new("hw1"), FALLBACK_LANGUAGE, false, &[]).contains(&"--base-code".to_owned()));
    }

    #[test]
    fn picks_most_common_language() {
        assert_eq!(most_common_language(["a/x.py", "a/y.PY", "b/x.java", "b/data.csv"].into_iter()), "python3");
        assert_eq!(most_common_language(["a/essay.md"].into_iter()), FALLBACK_LANGUAGE);
        assert_eq!(most_common_language(["a/1.sql.txt", "a/2.SQL.txt", "a/load.py"].into_iter()), FALLBACK_LANGUAGE);
    }

    #[test]
    fn comments_are_not_counted_as_lines_of_code() {
        assert_eq!(lines_of_code("# Days\n\ndef days(minutes):\n    # yours\n    return 0\n"), 2);
    }

    #[test]
    fn text_answer_is_exported_as_file() {
        let stored = |name: &str| v1::FileRef { name: name.into(), ..v1::FileRef::default() };
        let work = v1::Submission {
            files: vec![stored("../src/a.c"), stored("Answer.txt")],
            text: "words".into(),
            ..v1::Submission::default()
        };
        let paths: Vec<String> = submission_files(&work, "submissions/ada").into_iter().map(|file| file.path).collect();
        assert_eq!(paths, ["src/a.c", "Answer.txt", "answer.text.txt"].map(|name| format!("submissions/ada/{name}")));
    }
}
