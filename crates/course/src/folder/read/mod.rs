//! Reads and validates a course folder. Each problem names its file and line.

mod assignments;
mod content;
mod materials;
mod sources;

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use serde_json::Value;

use super::document::{self, Lines};
use super::links::{self, Link};
use super::{
    COURSE_FILE, FORMAT, Folder, Location, Original, SYLLABUS, Source, Today, exams, exposure, legacy, pages, schema,
};
use crate::check::{self, is_safe_path};
use crate::kinds::StoredFile;
use crate::parts::{Fault, Fields, Kind, Part, PartId, Parts};
use crate::{Problem, Result, normalize, refusals};

/// The maximum size of all TOML files, tasks and announcements together.
const MAX_TEXT_BYTES: usize = 64 * 1024 * 1024;
/// The top-level settings in `course.toml` that are read separately from general settings such as the title.
const COURSE_LISTS: [&str; 13] = [
    "format",
    "content",
    "sections",
    "assignments",
    "materials",
    "comments",
    "policy",
    "allowance",
    "teams",
    "group",
    "module",
    "material",
    "people",
];

/// Reads a folder. Fails with at least one problem if the folder is invalid.
pub fn read(source: &mut dyn Source, today: &Today) -> std::result::Result<Folder, Vec<Problem>> {
    let mut reader = Reader {
        paths: source.paths().into_iter().filter(|path| !lectern_base::file_kind::is_clutter(path)).collect(),
        source,
        today,
        zone: TimeZone::UTC,
        folder: Folder::default(),
        parts: Vec::new(),
        origins: BTreeMap::new(),
        lines: BTreeMap::new(),
        links: Vec::new(),
        commented: Vec::new(),
        problems: Vec::new(),
        text_bytes: 0,
    };
    let root = reader.toml_file(COURSE_FILE).map_err(|problem| vec![problem])?;
    if !root.fields.contains_key("format") && root.fields.contains_key("course") {
        let folder = legacy::read(reader.source, today).map_err(|problem| vec![problem])?;
        let problems: Vec<Problem> = check::course(&folder.course).into_iter().map(Problem::from).collect();
        return if problems.is_empty() { Ok(folder) } else { Err(problems) };
    }
    reader.folder.layout.taken = reader.paths.iter().map(|path| path.to_lowercase()).collect();
    reader.about(&root).map_err(|problem| vec![problem])?;
    reader.attempt(|reader| reader.rules(&root));
    reader.find_sources();
    reader.attempt(|reader| reader.materials(&root));
    reader.questions();
    reader.attempt(|reader| reader.assignments(&root));
    reader.announcements();
    reader.accept_named_materials();
    reader.finish()
}

/// A TOML table and its location in the folder.
#[derive(Clone)]
struct Table {
    path: String,
    /// The JSON pointer within the file, such as `/group/0`.
    pointer: String,
    fields: Fields,
}

impl Table {
    fn empty(path: &str) -> Self {
        Self { path: path.into(), pointer: String::new(), fields: Fields::new() }
    }
}

struct Reader<'a> {
    source: &'a mut dyn Source,
    paths: BTreeSet<String>,
    today: &'a Today,
    zone: TimeZone,
    folder: Folder,
    parts: Vec<Part>,
    /// Where each course part is defined, as (file path, JSON pointer to its TOML table). Used in error messages.
    origins: BTreeMap<PartId, (String, String)>,
    lines: BTreeMap<String, Lines>,
    links: Vec<Link>,
    /// The files that students get with their HTML comments.
    commented: Vec<String>,
    problems: Vec<Problem>,
    text_bytes: usize,
}

impl Reader<'_> {
    /// Runs `step`, and records its error instead of returning it, so that the user sees the problems in all files at
    /// once.
    fn attempt(&mut self, step: impl FnOnce(&mut Self) -> Result<()>) {
        if let Err(problem) = step(self) {
            self.problems.push(problem);
        }
    }

    /// Returns the paths below a directory.
    fn paths_in(&self, directory: &str) -> Vec<String> {
        let after = self.paths.range(directory.to_owned()..);
        after.take_while(|path| path.starts_with(directory)).cloned().collect()
    }

    /// Creates a problem that points to a setting's line. If the setting has no line, points to the closest enclosing
    /// table.
    fn problem_at(&self, path: &str, mut pointer: &str, message: impl Into<String>) -> Problem {
        let Some(lines) = self.lines.get(path) else { return Problem::new(path, message) };
        while !pointer.is_empty() && !lines.contains_key(pointer) {
            pointer = pointer.rsplit_once('/').map_or("", |(parent, _)| parent);
        }
        Problem::new(format!("{path}:{}", lines.get(pointer).unwrap_or(&1)), message)
    }

    fn problem(&self, table: &Table, name: &str, message: impl Into<String>) -> Problem {
        self.problem_at(&table.path, &format!("{}/{name}", table.pointer), message)
    }

    fn locate(&self, fault: Fault) -> Problem {
        let Some((path, pointer)) = self.origins.get(&fault.part) else { return fault.into() };
        let (field, rest) = fault.field.split_at(fault.field.find('/').unwrap_or(fault.field.len()));
        let mut exact = format!("{pointer}/{}{rest}", schema::setting_name(fault.part.kind, field));
        if field.is_empty() {
            // Look for the setting's name in the error message. The question and quiz parsers put the name either first
            // or in backticks.
            let words = [fault.message.split([' ', ':']).next(), fault.message.split('`').nth(1)];
            let is_named = |it: &&String| it.starts_with(&exact) && words.contains(&it.rsplit('/').next());
            let named = self.lines.get(path).and_then(|lines| lines.keys().find(is_named)).cloned();
            exact = named.unwrap_or(exact);
        }
        self.problem_at(path, &exact, fault.message)
    }

    /// Reads a material, a starter file or a test.
    fn content(&mut self, path: &str, is_material: bool) -> Result<Vec<u8>> {
        let bytes = read_file(&mut *self.source, path)?;
        if exposure::hands_out_comments(path, &bytes, is_material) {
            self.commented.push(path.into());
        }
        Ok(bytes)
    }

    fn text(&mut self, path: &str) -> Result<String> {
        let text = read_text(&mut *self.source, path)?;
        self.text_bytes += text.len();
        if self.text_bytes > MAX_TEXT_BYTES {
            return Err(Problem::new(path, format!("the course has more than {} MiB of text", MAX_TEXT_BYTES >> 20)));
        }
        Ok(text)
    }

    /// Parses a file's TOML. Also saves the original text, so that updating the folder can preserve its comments.
    fn toml(&mut self, path: &str, text: &str, first_line: usize) -> Result<Table> {
        let (fields, lines) = document::parse(text, first_line)
            .map_err(|(line, message)| Problem::new(format!("{path}:{line}"), message))?;
        self.lines.insert(path.into(), lines);
        let (settings, stated) = (Some(text.to_owned()), fields.keys().cloned().collect());
        self.folder.layout.originals.insert(path.into(), Original { settings, stated, ..Original::default() });
        Ok(Table { fields, ..Table::empty(path) })
    }

    fn toml_file(&mut self, path: &str) -> Result<Table> {
        let text = self.text(path)?;
        self.toml(path, &text, 1)
    }

    /// Reads an assignment's `task.md` or an announcement. Returns its front matter and its Markdown body.
    fn markdown_file(&mut self, path: &str) -> Result<(Table, String)> {
        let text = self.text(path)?;
        let front = pages::front_matter(&text).map_err(|message| Problem::new(format!("{path}:1"), message))?;
        let Some(toml) = front.toml else {
            let message = "the file must begin with its settings, in TOML between two +++ lines";
            return Err(Problem::new(format!("{path}:1"), message));
        };
        let (table, body) = (self.toml(path, toml, 2)?, text[front.len..].to_owned());
        self.links.extend(links::find(path, toml.lines().count() + 3, &body));
        self.folder.layout.originals.entry(path.into()).or_default().body.clone_from(&body);
        Ok((table, body))
    }

    /// Returns the subtable `name` of `parent`, or an empty table if there is none.
    fn table(&self, parent: &Table, name: &str) -> Result<Table> {
        let fields = match parent.fields.get(name) {
            None => Fields::new(),
            Some(Value::Object(fields)) => fields.clone(),
            Some(_) => return Err(self.problem(parent, name, format!("`{name}` must be a table"))),
        };
        Ok(Table { path: parent.path.clone(), pointer: format!("{}/{name}", parent.pointer), fields })
    }

    /// Returns the tables that are written as `[[name]]`.
    fn tables(&self, parent: &Table, name: &str) -> Result<Vec<Table>> {
        let Some(value) = parent.fields.get(name) else { return Ok(Vec::new()) };
        let table = |(index, value): (usize, &Value)| {
            let pointer = format!("{}/{name}/{index}", parent.pointer);
            Some(Table { path: parent.path.clone(), pointer, fields: value.as_object()?.clone() })
        };
        let tables: Option<Vec<Table>> =
            value.as_array().and_then(|values| values.iter().enumerate().map(table).collect());
        tables.ok_or_else(|| self.problem(parent, name, format!("write each `{name}` as a table [[{name}]]")))
    }

    fn string(&self, table: &Table, name: &str) -> Result<Option<String>> {
        match table.fields.get(name) {
            None => Ok(None),
            Some(Value::String(text)) => Ok(Some(text.clone())),
            Some(_) => Err(self.problem(table, name, format!("`{name}`: write a string in quotes"))),
        }
    }

    fn required(&self, table: &Table, name: &str) -> Result<String> {
        let text = self.string(table, name)?.filter(|text| !text.is_empty());
        text.ok_or_else(|| self.problem(table, name, format!("`{name}` is missing")))
    }

    fn strings(&self, table: &Table, name: &str) -> Result<Vec<String>> {
        let Some(value) = table.fields.get(name) else { return Ok(Vec::new()) };
        serde_json::from_value(value.clone()).map_err(|_| {
            self.problem(table, name, format!("`{name}`: write a list of strings, such as [\"a\", \"b\"]"))
        })
    }

    /// Converts a table to a part. Skips the settings named in `others`, which the caller reads itself.
    fn part(&mut self, id: PartId, table: &Table, others: &[&str], defaults: Fields) -> Result<Part> {
        let mut settings = table.fields.clone();
        for (name, field) in schema::dates(id.kind) {
            let relative = format!("{name}_in_days");
            let Some(days) = settings.remove(&relative) else { continue };
            let day = days.as_i64().and_then(|days| day_from_today(days, self.today, &self.zone));
            let day =
                day.ok_or_else(|| self.problem(table, &relative, format!("{days} days from now is not a date")))?;
            if settings.insert(name.into(), document::date(&day.to_string())).is_some() {
                return Err(self.problem(table, &relative, format!("set either `{name}` or `{relative}`")));
            }
            self.folder.relative_dates.insert((id.clone(), field.into()));
        }
        let stated = schema::read(id.kind, &settings, others, &self.zone);
        let mut fields = defaults;
        fields.extend(stated.map_err(|(name, message)| self.problem(table, &name, message))?);
        Ok(Part { id, fields })
    }

    /// Adds a part that `table` defines. Fails if its key is taken.
    fn add(&mut self, part: Part, table: &Table) -> Result<()> {
        if let Some((other, _)) = self.origins.get(&part.id) {
            let message = format!("{} occurs twice, also in {other}; give one of them another `key`", part.id);
            return Err(self.problem(table, "key", message));
        }
        self.origins.insert(part.id.clone(), (table.path.clone(), table.pointer.clone()));
        self.parts.push(part);
        Ok(())
    }

    fn about(&mut self, root: &Table) -> Result<()> {
        match root.fields.get("format").and_then(Value::as_u64) {
            Some(FORMAT) => {}
            Some(format) if format > FORMAT => {
                let message =
                    format!("the folder has format {format}, but this release reads {FORMAT}; update Lectern");
                return Err(self.problem(root, "format", message));
            }
            _ => return Err(self.problem(root, "format", format!("the file must begin with `format = {FORMAT}`"))),
        }
        let mut part = self.part(PartId::single(Kind::Course), root, &COURSE_LISTS, Fields::new())?;
        self.required(root, "slug")?;
        self.required(root, "title")?;
        self.zone = load_zone(&self.required(root, "time_zone")?).map_err(|it| self.problem(root, "time_zone", it))?;
        part.fields.entry("code").or_insert("".into());
        if self.paths.contains(SYLLABUS) {
            let text = self.text(SYLLABUS)?;
            self.links.extend(links::find(SYLLABUS, 1, &text));
            part.set("syllabus", text.into());
        }
        let people = Value::Object(self.table(root, "people")?.fields);
        self.folder.people =
            serde_json::from_value(people).map_err(|it| self.problem(root, "people", it.to_string()))?;
        self.add(part, root)
    }

    /// Reads the grading policy, allowances, team sets, groups, sections and saved comments from `course.toml`.
    fn rules(&mut self, root: &Table) -> Result<()> {
        let table = self.table(root, "policy")?;
        let policy = self.part(PartId::single(Kind::Policy), &table, &[], Fields::new())?;
        self.add(policy, &table)?;
        for (name, kind) in [("allowance", Kind::Allowance), ("teams", Kind::TeamSet), ("group", Kind::Group)] {
            for table in self.tables(root, name)? {
                let key = self.required(&table, "key")?;
                let mut part = self.part(PartId::new(kind, &key), &table, &["key"], Fields::new())?;
                if kind == Kind::Group {
                    part.fields.entry("name").or_insert(key.into());
                }
                self.add(part, &table)?;
            }
        }
        let list = |name: &str| Table { pointer: format!("/{name}"), ..Table::empty(COURSE_FILE) };
        for name in self.strings(root, "sections")? {
            self.add(Part { id: PartId::new(Kind::Section, &name), fields: Fields::new() }, &list("sections"))?;
        }
        for text in self.strings(root, "comments")? {
            let mut part = Part { id: PartId::of_comment(&text), fields: Fields::new() };
            part.set("text", text.into());
            self.add(part, &list("comments"))?;
        }
        Ok(())
    }

    fn finish(mut self) -> std::result::Result<Folder, Vec<Problem>> {
        if !self.problems.is_empty() {
            return Err(self.problems);
        }
        exams::limit_attempts(&mut self.parts);
        let parts = Parts(std::mem::take(&mut self.parts));
        let mut course = parts.to_course().map_err(|fault| vec![self.locate(fault)])?;
        normalize(&mut course);
        let mut faults = check::course(&course);
        if faults.is_empty() {
            faults = assignments::wrong_points(&parts, &course);
        }
        if !faults.is_empty() {
            return Err(faults.into_iter().map(|fault| self.locate(fault)).collect());
        }

        let refused = refusals::predict(&course, &parts).into_iter();
        self.folder.refusals = refused.map(|fault| (fault.part.clone(), self.locate(fault).to_string())).collect();

        let unselected = self.paths.iter().filter(|_| self.folder.has_content_setting());
        let left_out = unselected.map(|path| lectern_documents::markdown::path_key(path)).collect();
        self.folder.warnings.extend(links::warnings(&self.links, &course, &left_out));
        self.folder.warnings.extend(exposure::picture_warnings(&course));
        self.folder.comments_note = exposure::comments_note(&course, self.commented);
        Ok(Folder { course, ..self.folder })
    }
}

/// Sorts the parts of one kind: first those in `listed`, in that order, and then the others by `rank`.
fn sort_parts<R: Ord>(parts: &mut [Part], kind: Kind, listed: &[String], rank: impl Fn(&Part) -> R) {
    let positions: BTreeMap<&str, usize> =
        listed.iter().enumerate().map(|(index, key)| (key.as_str(), index)).collect();
    parts.sort_by_cached_key(|part| {
        let position = positions.get(part.id.key.as_str()).copied().unwrap_or(usize::MAX);
        (part.id.kind == kind).then(|| (position, rank(part)))
    });
}

pub(super) fn read_file(source: &mut dyn Source, path: &str) -> Result<Vec<u8>> {
    if !is_safe_path(path) {
        let message = "the path is outside the course's folder, or has an invalid file name";
        return Err(Problem::new(path.escape_debug().to_string(), message));
    }
    source.read(path).map_err(|error| Problem::new(path, error.to_string()))
}

pub(super) fn read_text(source: &mut dyn Source, path: &str) -> Result<String> {
    Ok(lectern_base::encoding::decode(&read_file(source, path)?).text.into_owned())
}

/// Returns a `StoredFile` for `bytes[offset..]`, and records in `folder.contents` where to find those bytes again.
pub(super) fn store(folder: &mut Folder, path: &str, name: &str, bytes: &[u8], offset: usize) -> StoredFile {
    let file = StoredFile::of(name, &bytes[offset..]);
    folder.contents.insert(file.digest.clone(), Location { path: path.into(), offset });
    file
}

pub(crate) fn load_zone(name: &str) -> std::result::Result<TimeZone, String> {
    TimeZone::get(name).map_err(|_| format!("`{name}` is not a time zone; write it like Europe/Berlin"))
}

pub(super) fn day_from_today(days: i64, today: &Today, zone: &TimeZone) -> Option<Date> {
    let now = Timestamp::from_millisecond(today.now_ms).ok()?.to_zoned_datetime(zone.clone());
    now.date().checked_add(Span::new().try_days(days).ok()?).ok()
}

/// Returns the sort key for assignments whose order isn't given in `course.toml`. They sort by due date, then by key.
pub(super) fn assignment_rank(part: &Part) -> (bool, String, String) {
    (part.get("due_at").is_null(), part.text("due_at").into(), part.id.key.clone())
}
