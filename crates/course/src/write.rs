//! Writes an archive, one file at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Seek, Write};

use lectern_proto::{DEFAULT_COURSE_QUOTA, DEFAULT_GRACE_SECONDS, DEFAULT_STUDENT_QUOTA};
use serde::Serialize;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use crate::course::Course;
use crate::folder::{self, Content};
use crate::kinds::{Policy, StoredFile};
use crate::manifest::{Entry, FILES_DIR, FORMAT, MANIFEST, Manifest, RECORD_DIR, VERSION};
use crate::{NEW_ACCESS_CODE, Problem, Result};

/// The Unix permissions of files in the archive: readable by everyone.
const FILE_MODE: u32 = 0o644;
const PROGRAM_MODE: u32 = 0o755;
/// Files of at least this size need ZIP64 headers.
const ZIP64_THRESHOLD: u64 = u32::MAX as u64;

/// Writes a course archive. Add the stored files and any records, then call `finish`.
pub struct Writer<W: Write + Seek> {
    zip: ZipWriter<W>,
    entries: Vec<Entry>,
    paths: BTreeSet<String>,
    /// The files whose content hasn't been added yet, by digest.
    missing: BTreeMap<String, Vec<Missing>>,
    released_by_hand: Vec<String>,
}

struct Missing {
    path: String,
    prefix: String,
    file: StoredFile,
}

impl<W: Write + Seek> Writer<W> {
    /// Starts an archive and writes the text files of the course's folder. The caller must then add the files that
    /// [`Self::missing_files`] returns.
    pub fn new(output: W, course: &Course) -> Result<Self> {
        let mut writer = Self {
            zip: ZipWriter::new(output),
            entries: Vec::new(),
            paths: BTreeSet::new(),
            missing: BTreeMap::new(),
            released_by_hand: Vec::new(),
        };
        for (path, content) in folder::write(course)? {
            match content {
                Content::Text(text) => writer.add(path, text.as_bytes(), false)?,
                Content::Stored { prefix, file } => {
                    writer.missing.entry(file.digest.clone()).or_default().push(Missing { path, prefix, file });
                }
                Content::Removed => {}
            }
        }
        Ok(writer)
    }

    /// Adds the course as JSON files for scripts, with its materials and attachments under their digests. Call this
    /// before [`Self::missing_files`].
    pub fn json_files(&mut self, course: &Course) -> Result<()> {
        let course = for_scripts(course);
        for (path, text) in course.to_files()? {
            self.add(path.into(), &text, false)?;
        }
        for file in course.files() {
            let path = format!("{FILES_DIR}{}", file.digest);
            let file = StoredFile { executable: false, ..file.clone() };
            self.missing.entry(file.digest.clone()).or_default().push(Missing { path, prefix: String::new(), file });
        }
        Ok(())
    }

    /// Returns the course's files whose content the archive still needs.
    pub fn missing_files(&self) -> Vec<StoredFile> {
        self.missing.values().filter_map(|uses| uses.first()).map(|first| first.file.clone()).collect()
    }

    /// Adds the content of one of the course's files, wherever the course uses it.
    pub fn file(&mut self, content: &[u8]) -> Result<()> {
        let digest = blake3::hash(content).to_hex();
        for Missing { path, prefix, file } in self.missing.remove(digest.as_str()).unwrap_or_default() {
            self.add(path, &[prefix.as_bytes(), content].concat(), file.executable)?;
        }
        Ok(())
    }

    /// Returns true if a record's file with this digest was already added.
    pub fn has_record_file(&self, digest: &str) -> bool {
        self.paths.contains(&format!("{FILES_DIR}{digest}"))
    }

    /// Adds a file that a record refers to, such as a submitted file.
    pub fn record_file(&mut self, content: &[u8]) -> Result<()> {
        self.add(format!("{FILES_DIR}{}", blake3::hash(content).to_hex()), content, false)
    }

    /// Adds a JSON file under `record/`. Records are for reference only and are never imported.
    pub fn record(&mut self, path: &str, value: &impl Serialize) -> Result<()> {
        let mut text = serde_json::to_vec_pretty(value).map_err(|error| Problem::new(path, error.to_string()))?;
        text.push(b'\n');
        self.add(format!("{RECORD_DIR}{path}"), &text, false)
    }

    fn add(&mut self, path: String, content: &[u8], executable: bool) -> Result<()> {
        let size = content.len() as u64;
        let options = SimpleFileOptions::default()
            .compression_method(CompressionMethod::Deflated)
            .last_modified_time(DateTime::default())
            .unix_permissions(if executable { PROGRAM_MODE } else { FILE_MODE })
            .large_file(size >= ZIP64_THRESHOLD);
        self.zip.start_file(&*path, options).map_err(std::io::Error::from)?;
        self.zip.write_all(content)?;
        self.paths.insert(path.clone());
        self.entries.push(Entry { path, size, digest: blake3::hash(content).to_hex().to_string(), executable });
        Ok(())
    }

    /// Notes the modules and materials that were hidden until the staff released them. An import hides them again.
    pub fn set_released_by_hand(&mut self, parts: &BTreeSet<crate::PartId>) {
        self.released_by_hand = parts.iter().map(crate::PartId::name).collect();
    }

    /// Writes the manifest and returns the underlying writer. The archive is invalid until this is called.
    pub fn finish(mut self) -> Result<W> {
        if let Some(file) = self.missing_files().pop() {
            return Err(Problem::new(file.name, "its content was not added to the archive"));
        }
        let manifest = Manifest {
            format: FORMAT.into(),
            version: VERSION,
            entries: std::mem::take(&mut self.entries),
            released_by_hand: std::mem::take(&mut self.released_by_hand),
        };
        let text = serde_json::to_vec_pretty(&manifest).map_err(|error| Problem::new(MANIFEST, error.to_string()))?;
        self.add(MANIFEST.to_owned(), &text, false)?;
        Ok(self.zip.finish().map_err(std::io::Error::from)?)
    }
}

/// Returns the course as its JSON files show it: with the settings that a folder leaves implicit, and without tests and
/// access codes.
fn for_scripts(course: &Course) -> Course {
    let mut course = Course { checkers: Vec::new(), ..course.clone() };
    course.about.grace_seconds.get_or_insert(DEFAULT_GRACE_SECONDS);
    course.about.student_quota_bytes.get_or_insert(DEFAULT_STUDENT_QUOTA);
    course.about.course_quota_bytes.get_or_insert(DEFAULT_COURSE_QUOTA);
    course.policy = Policy::new(&course.policy.to_message());
    for code in course.quizzes.iter_mut().filter_map(|quiz| quiz.quiz.get_mut("access_code")) {
        *code = NEW_ACCESS_CODE.into();
    }
    for assignment in course.assignments.iter_mut().filter(|it| !it.access_code.is_empty()) {
        assignment.access_code = NEW_ACCESS_CODE.into();
    }
    course
}
