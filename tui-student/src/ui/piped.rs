//! Reads the work for `submit` from standard input. The input can be text, a single file, or an archive of a folder.

use std::fs::File;
use std::io::{IsTerminal as _, Read as _};
use std::path::{Path, PathBuf};
use std::{fs, io};

use lectern_client::LocalFile;
use lectern_frontend::features::coursework::assignment::{accepted, accepts, accepts_file};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::files::{tar, zip_file};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, guest};
use lectern_frontend::text;
use lectern_proto::MAX_FILE_BYTES;
use lectern_proto::v1::{AssignmentSettings, SubmissionType};

/// How error messages refer to the input.
const INPUT: &str = "standard input";
/// A zip file that contains one of these files is a Microsoft Office or `LibreOffice` document.
const DOCUMENT_MARKERS: [&str; 2] = ["[Content_Types].xml", "mimetype"];

/// A copy of standard input in a temporary file.
pub struct Piped {
    scratch: Scratch,
    path: PathBuf,
}

/// The kind of work found on standard input.
#[derive(Debug)]
pub enum Content {
    Text(String),
    File(LocalFile),
    /// An archive, unpacked into this folder.
    Folder(PathBuf),
}

impl Piped {
    /// Reads standard input into a temporary file. `command` is the subcommand to show in usage hints.
    pub fn read(command: &str, assignment: &AssignmentRef) -> Result<Self> {
        let hint = format!("send your work as input: {command} {assignment} < FILE");
        if io::stdin().is_terminal() {
            return Err(Error::usage(hint));
        }
        let scratch = Scratch::new()?;
        let path = scratch.path().join("input");
        let mut input = io::stdin().lock().take(MAX_FILE_BYTES + 1);
        let copied = File::create(&path).and_then(|mut file| io::copy(&mut input, &mut file));
        match copied.map_err(|error| Error::io(INPUT, error))? {
            0 => Err(Error::local_file(format!("{INPUT} is empty; {hint}"))),
            bytes if bytes > MAX_FILE_BYTES => {
                Err(Error::local_file(format!("{INPUT} has more than {}", text::size(MAX_FILE_BYTES))))
            }
            bytes if guest::is_on() => guest::require_whole_input(bytes).map(|()| Self { scratch, path }),
            _ => Ok(Self { scratch, path }),
        }
    }

    /// Classifies the input. If `name` is given, the input is a single file with that name. Otherwise, the result
    /// depends on the content and on the submission types that the assignment accepts.
    pub fn content(&self, name: Option<&str>, slug: &str, settings: &AssignmentSettings) -> Result<Content> {
        if let Some(name) = name {
            return Ok(Content::File(LocalFile::named(&self.path, name)));
        }
        let needs_name = || {
            Error::local_file(format!(
                "{slug} accepts {}; to submit this as one file, name it: --name FILE",
                accepted(settings)
            ))
        };
        let bytes = fs::read(&self.path).map_err(|error| Error::io(INPUT, error))?;
        let is_zip = bytes.starts_with(b"PK\x03\x04");
        if is_zip || tar::is_tar(&self.path) {
            let folder = self.scratch.path().join("folder");
            fs::create_dir(&folder).map_err(|error| Error::io(&folder, error))?;
            if is_zip {
                zip_file::unpack(&self.path, &folder, true).map(drop)
            } else {
                tar::unpack(&self.path, &folder)
            }?;
            let accepts_folder = accepts(settings, &[SubmissionType::Directory, SubmissionType::Files]);
            return if accepts_folder && !is_document(&folder) {
                Ok(Content::Folder(folder))
            } else {
                Err(needs_name())
            };
        }
        let name = if bytes.starts_with(b"%PDF-") {
            format!("{slug}.pdf")
        } else {
            match String::from_utf8(bytes).ok().filter(|text| !text.contains('\0')) {
                Some(text) if accepts(settings, &[SubmissionType::Text]) => return Ok(Content::Text(text)),
                // Automatic tests look up source files by name, so they wouldn't find a file with a generated name.
                // Generate a name only if the assignment allows `.txt` files.
                Some(_) if settings.allowed_extensions.iter().any(|ending| ending == "txt") => format!("{slug}.txt"),
                _ => return Err(needs_name()),
            }
        };
        if accepts(settings, &[SubmissionType::Files]) && accepts_file(&name, settings) {
            return Ok(Content::File(LocalFile::named(&self.path, &name)));
        }
        Err(needs_name())
    }
}

fn is_document(folder: &Path) -> bool {
    DOCUMENT_MARKERS.iter().any(|mark| folder.join(mark).exists())
}

/// If `folder` contains nothing but one directory, returns that directory. Otherwise returns `folder`. An archive of
/// `hw3/` usually has `hw3` as its top-level directory.
pub fn content_root(folder: &Path) -> Result<PathBuf> {
    let entries = std::fs::read_dir(folder).map_err(|error| Error::io(folder, error))?;
    let mut paths: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    Ok(match paths.pop() {
        Some(only) if paths.is_empty() && only.is_dir() => only,
        _ => folder.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn content(bytes: &[u8], kind: SubmissionType, extensions: &[&str]) -> String {
        let scratch = Scratch::new().unwrap();
        let path = scratch.path().join("input");
        fs::write(&path, bytes).unwrap();
        let settings = AssignmentSettings {
            submission_types: vec![kind.into()],
            allowed_extensions: extensions.iter().map(|&ending| ending.into()).collect(),
            ..AssignmentSettings::default()
        };
        match (Piped { scratch, path }).content(None, "hw1", &settings) {
            Ok(Content::Text(text)) => text,
            Ok(Content::File(file)) => file.name,
            Ok(Content::Folder(_)) => "a folder".into(),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn unnamed_input_uses_accepted_submission_type() {
        use SubmissionType::{Files, Text};
        assert_eq!(content(b"An essay.", Text, &[]), "An essay.");
        assert_eq!(content(b"An essay.", Files, &["txt"]), "hw1.txt");
        assert_eq!(content(b"%PDF-1.7", Files, &[]), "hw1.pdf");
        for (bytes, kind) in [(&b"print(1)"[..], Files), (b"%PDF-1.7", Text), (b"\x89PNG", Text), (b"a\0b", Text)] {
            assert!(content(bytes, kind, &[]).ends_with("name it: --name FILE"), "{bytes:?}");
        }
    }
}
