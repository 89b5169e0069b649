//! Writes a course as a new folder, or updates the folder that it was read from.

mod materials;

use std::collections::{BTreeMap, BTreeSet};

use jiff::tz::TimeZone;
use serde_json::Value;

use super::read::{assignment_rank, load_zone};
use super::{
    ANNOUNCEMENTS, ASSIGNMENTS, COURSE_FILE, Content, FORMAT, Files, Folder, Layout, Original, PUBLIC_TESTS, QUESTIONS,
    QUIZ, RUBRIC, STARTER, SYLLABUS, TASK, TESTS, document, file_name, is_course_path, pages, schema, stem,
};
use crate::check::is_safe_path;
use crate::course::Course;
use crate::keys::key_of_name;
use crate::kinds::StoredFile;
use crate::parts::{Fields, Kind, Part, PartId, Parts};
use crate::{Problem, Result, normalize};

/// The file in `questions/` for the questions that have no file yet.
const NEW_QUESTIONS: &str = "questions.toml";
/// The settings that come first in a question, quiz or rubric. The others follow in alphabetical order.
const FIRST_SETTINGS: [&str; 9] = ["key", "kind", "title", "prompt", "text", "item", "draw", "value", "points"];

/// Returns the files of a new folder for a course.
pub fn write(course: &Course) -> Result<Files> {
    let mut course = course.clone();
    normalize(&mut course);
    changes(&Layout::default(), &Entries::new(), &Parts::of(&course)?)
}

/// Returns the files to write and remove in order to change the folder's course from `old` to `new`.
pub fn update(folder: &Folder, old: &Parts, new: &Parts) -> Result<Files> {
    let files = changes(&folder.layout, &render(&folder.layout, old)?, new)?;
    require_sources_kept_back(&folder.layout, &files)?;
    Ok(files)
}

/// Fails if `files` removes a `task.md` that alone keeps its source, solution or tests from becoming materials.
fn require_sources_kept_back(layout: &Layout, files: &Files) -> Result<()> {
    let (removed, kept): (Vec<_>, Vec<_>) =
        layout.task_places.iter().partition(|(task, _)| matches!(files.get(*task), Some(Content::Removed)));

    for (task, places) in removed {
        let is_exposed = |path: &&String| places.contains(path) && !kept.iter().any(|(_, other)| other.contains(path));
        if let Some(path) = layout.kept_back.iter().find(is_exposed) {
            let message = format!(
                "without this file, students would get {path} as a material. First leave the assignment's source, \
                 solution and tests out of `content`, as in \"!/labs/lab1\""
            );
            return Err(Problem::new(task, message));
        }
    }
    Ok(())
}

/// Returns the change to `course.toml`, if any, after which `content` selects none of the `paths` in the `taken` files
/// and directories.
pub fn leave_out(folder: &Folder, paths: &[String], taken: &BTreeSet<String>) -> Result<Files> {
    let entries = super::selection::entries_without(&folder.layout.selection, paths, taken);
    let text = folder.layout.originals.get(COURSE_FILE).and_then(|it| it.settings.as_deref()).unwrap_or_default();
    let (old, _) = document::parse(text, 1).map_err(|(_, message)| Problem::new(COURSE_FILE, message))?;

    let mut new = old.clone();
    let Some(content) = new.get_mut("content").and_then(Value::as_array_mut).filter(|_| !entries.is_empty()) else {
        return Ok(Files::new());
    };
    content.extend(entries.into_iter().map(Value::String));

    let text = document::patch(text, &old, &new).map_err(|message| Problem::new(COURSE_FILE, message))?;
    Ok(Files::from([(COURSE_FILE.to_owned(), Content::Text(text))]))
}

/// The content that a file in the folder should have, without its author's comments and formatting.
#[derive(Clone, Debug, PartialEq)]
enum Entry {
    Toml(Fields),
    /// The front matter and body of a `task.md` or an announcement.
    Markdown(Fields, String),
    /// A material that has its settings as front matter.
    Page(Fields, StoredFile),
    Text(String),
    Stored(StoredFile),
}

type Entries = BTreeMap<String, Entry>;

fn changes(layout: &Layout, old: &Entries, new: &Parts) -> Result<Files> {
    let (new, no_original, no_settings) = (render(layout, new)?, Original::default(), Fields::new());
    let mut files: Files =
        old.keys().filter(|path| !new.contains_key(*path)).map(|path| (path.clone(), Content::Removed)).collect();
    for (path, entry) in &new {
        let before = old.get(path);
        if before == Some(entry) {
            continue;
        }
        if !(is_course_path(path) || (is_safe_path(path) && layout.selection.has(path))) {
            return Err(Problem::new(path.escape_debug().to_string(), "no file can have this name"));
        }
        if layout.places.contains(path) && ![TASK, RUBRIC].contains(&file_name(path)) {
            return Err(Problem::new(path, "this file would be in an assignment's `source`; rename it in the course"));
        }
        let original = layout.originals.get(path).unwrap_or(&no_original);
        let old_settings = match (before, &original.settings) {
            (Some(Entry::Toml(old) | Entry::Markdown(old, _) | Entry::Page(old, _)), Some(_)) => old,
            _ => &no_settings,
        };
        let patch = |settings: &Fields| {
            document::patch(original.settings.as_deref().unwrap_or_default(), old_settings, settings)
                .map_err(|message| Problem::new(path, message))
        };
        let content = match entry {
            Entry::Toml(settings) => Content::Text(patch(settings)?),
            Entry::Markdown(settings, body) => {
                let is_same = matches!(before, Some(Entry::Markdown(_, old)) if old == body);
                let body = if is_same { original.body.clone() } else { with_newline(body) };
                Content::Text(pages::fenced(&patch(settings)?) + &body)
            }
            Entry::Page(settings, file) => {
                Content::Stored { prefix: pages::fenced(&patch(settings)?), file: file.clone() }
            }
            Entry::Text(text) => Content::Text(with_newline(text)),
            Entry::Stored(file) => Content::Stored { prefix: original.yaml.clone(), file: file.clone() },
        };
        files.insert(path.clone(), content);
    }
    Ok(files)
}

fn with_newline(text: &str) -> String {
    if text.is_empty() { String::new() } else { format!("{text}\n") }
}

fn render(layout: &Layout, parts: &Parts) -> Result<Entries> {
    let zone_name = parts.of_kind(Kind::Course).next().map_or("UTC", |course| course.text("time_zone"));
    let zone = load_zone(zone_name).map_err(|message| Problem::new("course", message))?;
    let mut renderer = Renderer {
        layout,
        parts,
        by_id: parts.by_id(),
        zone,
        taken: layout.taken.clone(),
        entries: Entries::new(),
        material_paths: BTreeMap::new(),
    };
    let listed_materials = renderer.materials();
    renderer.course_file(listed_materials);
    renderer.questions();
    for part in parts.of_kind(Kind::Assignment) {
        renderer.assignment(part);
    }
    for part in parts.of_kind(Kind::Announcement) {
        renderer.announcement(part);
    }
    Ok(renderer.entries)
}

struct Renderer<'a> {
    layout: &'a Layout,
    parts: &'a Parts,
    by_id: BTreeMap<&'a PartId, &'a Part>,
    zone: TimeZone,
    /// The paths that new files must avoid, in lower case.
    taken: BTreeSet<String>,
    entries: Entries,
    /// The file of each material, by key.
    material_paths: BTreeMap<&'a str, String>,
}

impl<'a> Renderer<'a> {
    fn find(&self, kind: Kind, key: &str) -> Option<&'a Part> {
        self.by_id.get(&PartId::new(kind, key)).copied()
    }

    /// Returns a part's TOML settings. Omits the `key` setting if it equals `implied_key`, the key that the part gets
    /// anyway, for example from its file name.
    fn settings(&self, part: &Part, implied_key: &str, variant: bool) -> Fields {
        let mut settings = Fields::new();
        if part.id.key != implied_key {
            settings.insert("key".into(), part.id.key.clone().into());
        }

        let has_source = part.id.kind == Kind::Assignment && self.layout.sources.contains_key(&part.id.key);
        let defaults = if has_source { schema::source_defaults() } else { schema::defaults(part.id.kind, variant) };
        settings.extend(schema::write(part.id.kind, &part.fields, &defaults, &self.zone));
        settings
    }

    /// Returns the first of `path(1)`, `path(2)`, … that is neither a file nor a directory yet.
    fn free_path(&mut self, path: impl Fn(usize) -> String) -> String {
        let mut number = 1;
        loop {
            let lower = path(number).to_lowercase();
            let directory = format!("{}/", lower.trim_end_matches('/'));
            let is_directory =
                self.taken.range(directory.clone()..).next().is_some_and(|it| it.starts_with(&directory));
            if !is_directory && self.taken.insert(lower) {
                return path(number);
            }
            number += 1;
        }
    }

    fn course_file(&mut self, listed_materials: Vec<Value>) {
        let parts = self.parts;
        let mut root = Fields::new();
        root.insert("format".into(), FORMAT.into());
        for part in parts.of_kind(Kind::Course) {
            root.extend(self.settings(part, &part.id.key, false));
            if !part.text("syllabus").is_empty() {
                self.entries.insert(SYLLABUS.into(), Entry::Text(part.text("syllabus").into()));
            }
        }
        root.insert("sections".into(), parts.keys(Kind::Section).into());
        // Assignments can't be reordered on the server, so an existing folder never needs an `assignments` list added.
        // A new folder needs one if the order isn't by due date.
        let is_new = self.layout.originals.is_empty();
        let is_by_due_date = parts.of_kind(Kind::Assignment).map(assignment_rank).is_sorted();
        if self.layout.is_stated(COURSE_FILE, "assignments") || (is_new && !is_by_due_date) {
            root.insert("assignments".into(), parts.keys(Kind::Assignment).into());
        }
        if self.layout.is_stated(COURSE_FILE, "materials") || !self.is_implied("") {
            root.insert("materials".into(), self.material_list(""));
        }
        root.insert("comments".into(), parts.of_kind(Kind::Comment).map(|part| part.text("text")).collect());
        for part in parts.of_kind(Kind::Policy) {
            root.insert("policy".into(), Value::Object(self.settings(part, &part.id.key, false)));
        }
        for kind in [Kind::Allowance, Kind::TeamSet, Kind::Group] {
            let tables = parts.of_kind(kind).map(|part| Value::Object(self.settings(part, "", false)));
            root.insert(kind.name().into(), tables.collect());
        }
        root.insert("module".into(), self.module_tables());
        root.insert("material".into(), Value::Array(listed_materials));
        root.retain(|_, value| !is_empty(value));
        self.entries.insert(COURSE_FILE.into(), Entry::Toml(root));
    }

    fn questions(&mut self) {
        let mut files: BTreeMap<String, Vec<Value>> = BTreeMap::new();
        for part in self.parts.of_kind(Kind::Question) {
            let path =
                self.layout.paths.get(&part.id).cloned().unwrap_or_else(|| format!("{QUESTIONS}{NEW_QUESTIONS}"));
            let mut fields = part.fields.clone();
            fields.insert("key".into(), part.id.key.clone().into());
            files.entry(path).or_default().push(Value::Object(tidy(&fields)));
        }
        for (path, items) in files {
            self.entries.insert(path, Entry::Toml(Fields::from_iter([("item".to_owned(), Value::Array(items))])));
        }
    }

    fn assignment(&mut self, part: &Part) {
        let key = &part.id.key;
        let directory = match self.layout.paths.get(&part.id).cloned() {
            Some(directory) => directory,
            None => self.free_path(|number| format!("{ASSIGNMENTS}{}/", numbered(key, number))),
        };
        let task = format!("{directory}{TASK}");
        let (quiz, rubric) = (self.find(Kind::Quiz, key), self.find(Kind::Rubric, key));
        let implied_key = key_of_name(file_name(directory.trim_end_matches('/')), Kind::Assignment);
        let mut settings = self.settings(part, &implied_key, quiz.is_some());
        if quiz.or(rubric).is_some() && !self.layout.is_stated(&task, "points") {
            settings.shift_remove("points");
        }
        if let Some(quiz) = quiz {
            self.layout.write_attempts(&task, quiz, &mut settings);
        }
        if let Some(checker) = self.find(Kind::Checker, key) {
            settings.insert("checker".into(), Value::Object(self.checker(checker, &directory)));
        }
        let mut sections = Fields::new();
        for extension in self.parts.of_kind(Kind::Override) {
            if let Some((_, section)) = extension.id.key.split_once('/').filter(|(slug, _)| *slug == key.as_str()) {
                sections.insert(section.into(), Value::Object(self.settings(extension, &extension.id.key, false)));
            }
        }
        settings.insert("section".into(), Value::Object(sections));
        // Drop empty settings, except for `late`: an empty late rule is not the same as having no rule.
        settings.retain(|name, value| name == "late" || !is_empty(value));

        let source = self.layout.sources.get(key);
        let text = if source.is_some_and(|it| it.readme.is_some()) { "" } else { part.text("description") };
        self.entries.insert(task, Entry::Markdown(settings, text.into()));
        if source.is_none() {
            self.files(&format!("{directory}{STARTER}"), part.get("attachments"));
        }
        if let Some(rubric) = rubric {
            self.entries.insert(format!("{directory}{RUBRIC}"), Entry::Toml(tidy(&rubric.fields)));
        }
        if let Some(quiz) = quiz {
            let settings = self.quiz(quiz);
            self.entries.insert(format!("{directory}{QUIZ}"), Entry::Toml(settings));
        }
    }

    /// Adds an assignment's test files to `self.entries`, and returns the `[checker]` table for its `task.md`.
    fn checker(&mut self, part: &Part, directory: &str) -> Fields {
        let mut settings = self.settings(part, &part.id.key, part.fields.contains_key("criteria"));
        if self.layout.sources.contains_key(&part.id.key) {
            return settings;
        }

        let public_directory = format!("{directory}{PUBLIC_TESTS}");
        let lower = public_directory.to_lowercase();
        let has_directory = self.taken.range(lower.clone()..).next().is_some_and(|path| path.starts_with(&lower));
        self.files(&format!("{directory}{TESTS}"), part.get("tests"));
        if part.get("public") == part.get("tests") && !has_directory {
            settings.insert("public".into(), true.into());
        } else {
            self.files(&public_directory, part.get("public"));
        }
        settings
    }

    fn quiz(&self, part: &Part) -> Fields {
        let mut fields = part.fields.clone();
        if let Some(code) = fields.get_mut("access_code") {
            *code = true.into();
        }
        let entries = fields.get_mut("entry").and_then(Value::as_array_mut).into_iter().flatten();
        for entry in entries.filter_map(Value::as_object_mut) {
            let question = entry.get("item").and_then(Value::as_str).and_then(|key| self.find(Kind::Question, key));
            if question.is_some_and(|question| entry.get("points") == question.fields.get("points")) {
                entry.remove("points");
            }
        }
        tidy(&fields)
    }

    fn files(&mut self, directory: &str, files: &Value) {
        for file in files.as_array().into_iter().flatten().map(stored_file) {
            self.entries.insert(format!("{directory}{}", file.name), Entry::Stored(file));
        }
    }

    fn announcement(&mut self, part: &Part) {
        let path = match self.layout.paths.get(&part.id).cloned() {
            Some(path) => path,
            None => self.free_path(|number| format!("{ANNOUNCEMENTS}{}.md", numbered(&part.id.key, number))),
        };
        let settings = self.settings(part, &key_of_name(stem(&path), Kind::Announcement), false);
        self.entries.insert(path, Entry::Markdown(settings, part.text("body").into()));
    }
}

fn numbered(key: &str, number: usize) -> String {
    if number == 1 { key.into() } else { format!("{key}-{number}") }
}

fn stored_file(value: &Value) -> StoredFile {
    serde_json::from_value(value.clone()).unwrap_or_default()
}

fn is_empty(value: &Value) -> bool {
    value.as_array().is_some_and(Vec::is_empty) || value.as_object().is_some_and(Fields::is_empty)
}

/// Puts the settings of a question, quiz or rubric in a readable order, and leaves out those that are empty or false.
fn tidy(fields: &Fields) -> Fields {
    let mut settings: Vec<(&String, &Value)> = fields.iter().collect();
    settings.retain(|(_, value)| !is_empty(value) && value.as_bool() != Some(false));
    settings.sort_by_key(|&(name, _)| {
        (FIRST_SETTINGS.iter().position(|first| *first == name.as_str()).unwrap_or(usize::MAX), name)
    });
    let tidy_element = |value: &Value| value.as_object().map_or_else(|| value.clone(), |it| Value::Object(tidy(it)));
    let tidy_value = |value: &Value| match value {
        Value::Array(values) => Value::Array(values.iter().map(tidy_element).collect()),
        other => other.clone(),
    };
    settings.into_iter().map(|(name, value)| (name.clone(), tidy_value(value))).collect()
}
