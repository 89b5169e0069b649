//! Reads and writes a course as a folder of text files. docs/reference/course-folder.md describes the format.
//!
//! ```text
//! files ─► document.rs ─► schema.rs ─► read.rs ─► Parts ─► Course
//! files ◄─ document.rs ◄─ schema.rs ◄─ write.rs ◄─ Parts
//! ```
//!
//! Writing a new folder and updating an existing one are the same operation. The writer renders the course before and
//! after, and edits only the settings that differ. Comments and layout survive that way.

mod document;
mod drafts;
mod exams;
mod exposure;
mod follow;
mod legacy;
mod links;
mod naming;
mod pages;
mod read;
mod save;
pub(crate) mod schema;
mod selection;
mod sources;
mod titles;
mod write;

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use jiff::tz::TimeZone;
use lectern_base::file_kind::{Finding, is_clutter};
use serde::Deserialize;

use crate::check::is_safe_path;
use crate::course::Course;
use crate::kinds::StoredFile;
use crate::parts::PartId;

pub(crate) use read::load_zone;
pub use read::read;
pub use save::save;
pub use schema::{NO_VALUE, describe_value, setting_name};
pub use selection::{Suggestion, suggest, suggest_without};
pub use sources::{AssignmentSource, parse_stamp, would_change_source};
pub use write::{leave_out, update, write};

/// The file that makes a directory a course folder.
pub const COURSE_FILE: &str = "course.toml";
/// The value of `format` in [`COURSE_FILE`].
const FORMAT: u64 = 2;
const SYLLABUS: &str = "syllabus.md";
const MATERIALS: &str = "materials/";
const ASSIGNMENTS: &str = "assignments/";
const QUESTIONS: &str = "questions/";
const ANNOUNCEMENTS: &str = "announcements/";
// The files and subdirectories inside each assignment's directory.
const TASK: &str = "task.md";
const RUBRIC: &str = "rubric.toml";
const QUIZ: &str = "quiz.toml";
const STARTER: &str = "starter/";
const TESTS: &str = "tests/";
const PUBLIC_TESTS: &str = "public-tests/";

/// The files of a course folder. Paths are relative, and `/` separates their parts.
pub trait Source {
    /// Returns the paths of all files.
    fn paths(&self) -> Vec<String>;

    /// Returns a file's content.
    fn read(&mut self, path: &str) -> io::Result<Vec<u8>>;

    /// Returns true if a file is executable.
    fn is_executable(&self, path: &str) -> bool;

    /// Returns the path that remains once links are followed, unless it leads out of the folder.
    fn real_path(&self, path: &str) -> Option<String> {
        Some(path.into())
    }

    /// Returns the files at or below a path that git ignores, or that is beside the folder. They can then be read.
    fn unlisted_files(&self, _path: &str) -> Vec<String> {
        Vec::new()
    }
}

/// An in-memory folder. None of its files are executable.
impl Source for BTreeMap<String, Vec<u8>> {
    fn paths(&self) -> Vec<String> {
        self.keys().cloned().collect()
    }

    fn read(&mut self, path: &str) -> io::Result<Vec<u8>> {
        self.get(path).cloned().ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn is_executable(&self, _path: &str) -> bool {
        false
    }
}

/// The time that relative dates such as `due_in_days` count from.
#[derive(Clone, Debug)]
pub struct Today {
    /// The current time.
    pub now_ms: i64,
    /// The user's time zone. Only used for a legacy-format folder that doesn't set a zone.
    pub zone: TimeZone,
}

impl Default for Today {
    fn default() -> Self {
        Self { now_ms: 0, zone: TimeZone::UTC }
    }
}

/// A course folder that has been read and validated.
#[derive(Clone, Debug, Default)]
pub struct Folder {
    /// The normalized course.
    pub course: Course,
    /// Maps the digest of each course file to the location of its content in the folder.
    pub contents: BTreeMap<String, Location>,
    /// The date fields that were given relative to today, as with `due_in_days`. They only take effect when the
    /// assignment or other part is first created.
    pub relative_dates: BTreeSet<(PartId, String)>,
    /// The people that `course load` enrols.
    pub people: People,
    /// Likely mistakes that don't make the course invalid.
    pub warnings: Vec<String>,
    /// Names the files that students get with their HTML comments.
    pub comments_note: Option<String>,
    /// The digests of the files that the instructor has named, so that students get them whatever they look like.
    pub named: BTreeSet<String>,
    /// The paths of the READMEs that the instructor has named in the same way.
    pub named_tasks: BTreeSet<String>,
    /// The parts that the server would refuse, each with a message that names the file and line.
    pub refusals: Vec<(PartId, String)>,
    /// True if the folder is in the legacy format of Lectern 0.1 and 0.2, which has no `format` setting. Such a folder
    /// can be read but not updated.
    pub is_legacy: bool,
    layout: Layout,
}

impl Folder {
    /// Returns true if `course.toml` chooses its materials with `content`.
    pub fn has_content_setting(&self) -> bool {
        !self.layout.selection.is_empty()
    }

    /// Returns true if `content` has an entry that leaves out exactly this path, as `course init` writes for a project.
    pub fn excludes(&self, path: &str) -> bool {
        self.layout.selection.excludes(path)
    }

    /// Returns true if a file at `path` would be read as part of the course.
    pub fn holds(&self, path: &str) -> bool {
        let places = &self.layout.places;
        if places.contains(path) {
            return !places.is_private(path) && !is_clutter(path) && places.role(path) != Some(sources::Role::LeftOut);
        }

        let is_solution =
            path.starts_with(ASSIGNMENTS) && path.split('/').nth(2).is_some_and(|it| it.starts_with("solution"));
        let is_own = is_course_path(path) && !path.starts_with(MATERIALS) && !is_solution && !is_clutter(path);
        is_own || self.layout.selection.has(path) || self.layout.materials.values().any(|it| it.path == path)
    }
}

/// Where a file's content is found in the course folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    /// The path in the folder.
    pub path: String,
    /// The byte offset at which the content starts. For a page, this skips the front matter.
    pub offset: usize,
}

/// The table `[people]` of [`COURSE_FILE`].
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct People {
    /// The path of a file with accounts.
    pub users: Option<String>,
    /// The path of a file with enrolments.
    pub enrollments: Option<String>,
    /// The instructor's username. If empty, the user who loads the course is the instructor.
    pub instructor: String,
    /// The student that the demo signs in as.
    pub demo_student: Option<String>,
}

/// How the author arranged and wrote the folder's files. Updating the folder preserves these choices.
#[derive(Clone, Debug, Default)]
struct Layout {
    /// All paths, in lower case, because some file systems ignore case.
    taken: BTreeSet<String>,
    /// The file of each question and announcement, and the directory of each assignment.
    paths: BTreeMap<PartId, String>,
    /// The text files and pages, by path.
    originals: BTreeMap<String, Original>,
    /// The slugs of the materials that have a `[[material]]` table in [`COURSE_FILE`], in the order of those tables.
    listed_materials: Vec<String>,
    /// The materials, by slug.
    materials: BTreeMap<String, PlacedMaterial>,
    selection: selection::Selection,
    /// The directories that are modules, in order.
    directories: Vec<ModuleDirectory>,
    /// The key of each `[[module]]` table, and whether it lists materials.
    module_tables: BTreeMap<String, bool>,
    /// The key that a material or module has in the folder, if it has another on the server.
    local_keys: BTreeMap<PartId, String>,
    /// The sources, by their assignments' keys.
    sources: BTreeMap<String, AssignmentSource>,
    places: sources::Places,
    /// The places of each assignment that has a source, by the path of its `task.md`.
    task_places: BTreeMap<String, sources::Places>,
    /// The files that `content` selects, but that are no materials because they have another use.
    kept_back: BTreeSet<String>,
    /// The time at which the drafts were hidden.
    now_ms: i64,
}

/// A material in the folder.
#[derive(Clone, Debug)]
struct PlacedMaterial {
    path: String,
    file: StoredFile,
    /// The title that it gets without a `title` setting, such as its first heading.
    default_title: String,
    /// The other titles that it can get. `None` if it states its title, or if the folder has no `content`.
    titles: Option<titles::Titles>,
    states_key: bool,
    states_path: bool,
    /// Why students shouldn't get it without a `release`.
    secret: Option<Finding>,
    hold: Option<drafts::Hold>,
    /// The release date that it has because of its `hold`, and that no setting needs to state.
    implied_release: Option<i64>,
}

/// A directory that is a module, with the module's default key and name.
#[derive(Clone, Debug)]
struct ModuleDirectory {
    path: String,
    key: String,
    name: String,
}

impl Layout {
    /// Returns the keys of all modules in order, given those of the `[[module]]` tables. Directories come first, and
    /// the modules with tables swap places to match the tables' order.
    fn module_order<'a>(&'a self, tables: &[&'a str]) -> Vec<&'a str> {
        let mut stated = tables.iter().copied();
        let directories = self.directories.iter().map(|it| it.key.as_str());
        let mut keys: Vec<&str> =
            directories.filter_map(|key| if tables.contains(&key) { stated.next() } else { Some(key) }).collect();
        keys.extend(stated);
        keys
    }

    /// Returns true if the author wrote this top-level setting in a file.
    fn is_stated(&self, path: &str, name: &str) -> bool {
        self.originals.get(path).is_some_and(|original| original.stated.contains(name))
    }

    /// Returns the key of the module that a file is in if no list names it. The key is empty for no module, and `None`
    /// for a new directory.
    fn default_module(&self, path: &str) -> Option<&str> {
        let Some(directory) = self.selection.module(path) else { return Some("") };
        self.directories.iter().find(|it| it.path == directory).map(|it| it.key.as_str())
    }
}

/// A file as its author wrote it.
#[derive(Clone, Debug, Default)]
struct Original {
    /// The TOML: the whole file, or its front matter.
    settings: Option<String>,
    /// The names of the top-level settings.
    stated: BTreeSet<String>,
    /// A page's YAML front matter, with its delimiters.
    yaml: String,
    /// The Markdown after the front matter, for a `task.md` or an announcement.
    body: String,
}

/// The files to write into a folder, by path.
pub type Files = BTreeMap<String, Content>;

/// The new content of a file.
#[derive(Clone, Debug, PartialEq)]
pub enum Content {
    /// A text.
    Text(String),
    /// A material, starter file or test file, whose bytes are fetched when the folder is saved.
    Stored {
        /// The front matter that goes before the file's content.
        prefix: String,
        /// The file.
        file: StoredFile,
    },
    /// The file is removed.
    Removed,
}

/// Returns true if `path` is safe and belongs to the course folder format, like `course.toml` or `materials/a.pdf`.
pub fn is_course_path(path: &str) -> bool {
    let is_in = |directory: &&str| path.starts_with(*directory);
    let is_known =
        path == COURSE_FILE || path == SYLLABUS || [MATERIALS, ASSIGNMENTS, QUESTIONS, ANNOUNCEMENTS].iter().any(is_in);
    is_known && is_safe_path(path)
}

/// Returns the digest that the file at `path` has in the course. A page is stored without its front matter.
pub fn content_digest(path: &str, bytes: &[u8]) -> String {
    let text = if path.starts_with(ASSIGNMENTS) { "" } else { pages::text(path, bytes) };
    StoredFile::of("", &bytes[pages::front_matter(text).map_or(0, |front| front.len)..]).digest
}

/// Returns the path that the material in this file has in the course.
fn material_path(path: &str) -> &str {
    path.strip_prefix(MATERIALS).unwrap_or(path)
}

pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

fn stem(path: &str) -> &str {
    let name = file_name(path);
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Returns a file's extension in lower case.
fn extension(path: &str) -> String {
    file_name(path).rsplit_once('.').map_or_default(|(_, extension)| extension.to_lowercase())
}

#[cfg(test)]
mod tests;
