//! Chooses the line ends with which a course folder's files are read.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lectern_course::folder::content_digest;
use lectern_frontend::files::line_ends::to_lf;
use lectern_frontend::session::{Error, Result};
use serde_json::Value;

use super::live::Live;

pub const GIT_ATTRIBUTES: &str = ".gitattributes";
pub const KEEP_LINE_ENDS: &str =
    "# Keep line ends as they are. Git for Windows would change them, and break the tests.\n* -text\n";

/// Tells git to leave the line ends in a new folder alone, unless the folder has attributes already.
pub fn write_git_attributes(dir: &Path) -> Result<()> {
    let path = dir.join(GIT_ATTRIBUTES);
    if path.exists() { Ok(()) } else { fs::write(&path, KEEP_LINE_ENDS).map_err(|error| Error::io(&path, error)) }
}

/// The content that a course has on the server.
///
/// A file that is stored with CRLF keeps it until the file is edited. Otherwise an unchanged folder would replace tests
/// and starter files.
#[derive(Clone, Default)]
pub struct Stored {
    digests: BTreeSet<String>,
    /// The settings that contain CRLF, such as a question of several lines.
    crlf_texts: Vec<String>,
    /// True if the files were chosen without asking git. That choice stands, so that an unchanged folder changes nothing.
    pub overrules_git: bool,
}

impl Stored {
    pub fn of(live: &Live) -> Self {
        let mut crlf_texts = Vec::new();
        let mut values: Vec<&Value> = live.parts.0.iter().flat_map(|part| part.fields.values()).collect();
        while let Some(value) = values.pop() {
            match value {
                Value::String(text) if text.trim().contains("\r\n") => crlf_texts.push(text.clone()),
                Value::Array(inner) => values.extend(inner),
                Value::Object(inner) => values.extend(inner.values()),
                _ => {}
            }
        }
        let overrules_git = live.base.as_ref().is_some_and(|base| !base.follows_git());
        Self { digests: live.places.keys().cloned().collect(), crlf_texts, overrules_git }
    }

    /// Returns true if the server has this content, with either kind of line ends.
    pub fn has(&self, path: &str, bytes: &[u8]) -> bool {
        [bytes, &to_lf(bytes)].iter().any(|bytes| self.digests.contains(&content_digest(path, bytes)))
    }

    /// Returns true if the server has the file at `path` with the CRLF line ends of `bytes`, and not with LF.
    pub fn has_crlf(&self, path: &str, bytes: &[u8]) -> bool {
        let has_file = |bytes: &[u8]| self.digests.contains(&content_digest(path, bytes));
        let is_toml = Path::new(path).extension().is_some_and(|extension| extension == "toml");
        let has_setting = |toml: &str| self.crlf_texts.iter().any(|text| toml.contains(text));
        (has_file(bytes) || (is_toml && str::from_utf8(bytes).is_ok_and(has_setting))) && !has_file(&to_lf(bytes))
    }
}
