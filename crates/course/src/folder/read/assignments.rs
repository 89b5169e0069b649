//! Reads a folder's assignments. Each is a directory with a task, and possibly starter files, tests, a rubric or a quiz.

use std::collections::BTreeSet;

use lectern_grading::points;
use serde_json::{Value, json};

use super::{Reader, Table, assignment_rank, sort_parts};
use crate::course::Course;
use crate::folder::sources::{self, Declaration, Withhold};
use crate::folder::{ASSIGNMENTS, PUBLIC_TESTS, QUIZ, RUBRIC, STARTER, TASK, TESTS, file_name, schema};
use crate::keys::key_of_name;
use crate::kinds::Rubric;
use crate::parts::{Fault, Fields, Kind, NEW_ACCESS_CODE, Part, PartId, Parts};
use crate::{Problem, Result};

/// The placeholder for an assignment's points until they are calculated from its quiz or rubric.
const NO_POINTS: &str = "0";
/// The files that keep their meaning even if the assignment's directory is a source.
const OWN_FILES: [&str; 3] = [TASK, RUBRIC, QUIZ];

impl Reader<'_> {
    pub(super) fn assignments(&mut self, root: &Table) -> Result<()> {
        let problems_before = self.problems.len();
        for name in self.names_in(ASSIGNMENTS) {
            let directory = format!("{ASSIGNMENTS}{name}");
            if self.paths.contains(&format!("{directory}{TASK}")) && name.ends_with('/') {
                self.attempt(|reader| reader.assignment(&directory));
            } else if !self.has_source_files(&directory) {
                self.folder
                    .warnings
                    .push(format!("{directory} is left out; an assignment is a directory with a {TASK}"));
            }
        }
        let listed = self.strings(root, "assignments")?;
        let is_unknown = |key: &String| !self.origins.contains_key(&PartId::new(Kind::Assignment, key));
        if let Some(index) = listed.iter().position(is_unknown).filter(|_| self.problems.len() == problems_before) {
            let message = format!("there is no assignment `{}`", listed[index]);
            return Err(self.problem(root, &format!("assignments/{index}"), message));
        }
        sort_parts(&mut self.parts, Kind::Assignment, &listed, assignment_rank);
        Ok(())
    }

    /// Lists a directory's entries, except those that start with a dot. The name of a subdirectory ends with a slash.
    fn names_in(&self, directory: &str) -> BTreeSet<String> {
        let name = |path: &String| path[directory.len()..].split_inclusive('/').next().map(str::to_owned);
        self.paths_in(directory).iter().filter_map(name).filter(|name| !name.starts_with('.')).collect()
    }

    /// Returns true if a path is a file of a source, or a directory with such files.
    fn has_source_files(&self, path: &str) -> bool {
        let places = &self.folder.layout.places;
        places.contains(path) || (path.ends_with('/') && self.paths_in(path).iter().any(|it| places.contains(it)))
    }

    fn assignment(&mut self, directory: &str) -> Result<()> {
        let mut names = self.names_in(directory);
        names
            .retain(|name| OWN_FILES.contains(&name.as_str()) || !self.has_source_files(&format!("{directory}{name}")));
        let (task, body) = self.markdown_file(&format!("{directory}{TASK}"))?;
        let key = self
            .string(&task, "key")?
            .unwrap_or_else(|| key_of_name(file_name(directory.trim_end_matches('/')), Kind::Assignment));
        let (has_quiz, has_rubric) = (names.contains(QUIZ), names.contains(RUBRIC));
        let declaration = self.declaration(&task)?;

        let defaults = if declaration.is_some() {
            schema::source_defaults()
        } else {
            schema::defaults(Kind::Assignment, has_quiz)
        };
        let others = [&["key", "checker", "section"][..], &sources::SETTINGS].concat();
        let mut part = self.part(PartId::new(Kind::Assignment, &key), &task, &others, defaults)?;
        if declaration.is_none() {
            self.required(&task, "title")?;
        }
        if !part.fields.contains_key("points") {
            if !has_quiz && !has_rubric {
                return Err(self.problem(&task, "points", "`points` is missing"));
            }
            part.set("points", NO_POINTS.into());
        }

        part.set("description", body.into());
        if let Some(declaration) = &declaration {
            if let Some(name) = [QUIZ, STARTER, TESTS, PUBLIC_TESTS].into_iter().find(|name| names.contains(*name)) {
                let message =
                    format!("an assignment with a `source` doesn't use {directory}{name}; remove one of the two");
                return Err(self.problem(&task, "source", message));
            }
            self.fill_from_source(&mut part, declaration, &task)?;
        } else {
            part.set("attachments", self.files(&format!("{directory}{STARTER}"), &task)?);
        }
        self.warn_about_unused(directory, &names, &part);
        self.folder.layout.paths.insert(part.id.clone(), directory.into());
        self.add(part, &task)?;

        if has_rubric {
            self.rubric(&key, &format!("{directory}{RUBRIC}"))?;
        }
        if has_quiz {
            self.quiz(&key, &format!("{directory}{QUIZ}"))?;
        }
        if declaration.is_some() {
            self.source_checker(&key, &task)?;
        } else if task.fields.contains_key("checker") || names.contains(TESTS) || names.contains(PUBLIC_TESTS) {
            self.checker(&key, &task, directory)?;
        }
        let sections = self.table(&task, "section")?;
        for section in sections.fields.keys() {
            let table = self.table(&sections, section)?;
            let part = self.part(PartId::of_override(&key, section), &table, &[], Fields::new())?;
            self.add(part, &table)?;
        }
        Ok(())
    }

    /// Warns about the `names` in an assignment's directory that nothing reads.
    fn warn_about_unused(&mut self, directory: &str, names: &BTreeSet<String>, part: &Part) {
        let source = self.folder.layout.sources.get(&part.id.key);
        let given = source.map_or(STARTER, |source| &source.path);
        // A README in this directory brings its pictures along.
        let attachments = part.get("attachments").as_array().into_iter().flatten().filter(|_| source.is_some());
        let used: BTreeSet<&str> =
            attachments.filter_map(|file| file["name"].as_str()?.split_inclusive('/').next()).collect();

        for name in names.iter().map(String::as_str) {
            let is_known = OWN_FILES.contains(&name) || [STARTER, TESTS, PUBLIC_TESTS].contains(&name);
            if !is_known && !used.contains(name) && !name.starts_with("solution") {
                self.folder.warnings.push(format!("{directory}{name} is left out; students get only {given}"));
            }
        }
    }

    /// Gives an assignment the starter files of its source. The README gives the title and the text, unless the
    /// `task.md` has its own.
    fn fill_from_source(&mut self, part: &mut Part, declaration: &Declaration, table: &Table) -> Result<()> {
        let mut source = self.assignment_source(declaration, table)?;
        let is_task = part.text("description").trim().is_empty();
        let task = self.task(declaration, &source, is_task, table)?;
        sources::nest(&mut source, declaration);

        part.fields.entry("title").or_insert(task.title.into());
        part.set("attachments", json!([&source.starter[..], &task.pictures].concat()));
        if is_task {
            part.set("description", task.text.into());
            source.readme.clone_from(&declaration.readme);
        }
        self.folder.layout.sources.insert(part.id.key.clone(), source);
        Ok(())
    }

    /// Adds the tests of a source, unless its `task.md` has `checker = false`.
    fn source_checker(&mut self, key: &str, task: &Table) -> Result<()> {
        if task.fields.get("checker") == Some(&Value::Bool(false)) {
            if let Some(name) = ["run", "build"].into_iter().find(|name| task.fields.contains_key(*name)) {
                return Err(self.problem(task, name, format!("`{name}` is for tests; remove it or `checker = false`")));
            }
            return Ok(());
        }

        let table = self.table(task, "checker")?;
        let defaults = schema::defaults(Kind::Checker, table.fields.contains_key("criteria"));
        let mut part = self.part(PartId::new(Kind::Checker, key), &table, &["public"], defaults)?;
        let is_public = table.fields.get("public").map_or(Some(false), Value::as_bool);
        let is_public = is_public.ok_or_else(|| self.problem(&table, "public", "`public`: write true or false"))?;

        let source = self.folder.layout.sources.entry(key.into()).or_default();
        source.is_public = is_public;
        let stamp = json!([source.stamp()]);
        if is_public {
            part.set("public", stamp.clone());
        }
        part.set("tests", stamp);
        self.add(part, &table)
    }

    /// Returns the files below a directory, named by their paths within it.
    fn files(&mut self, directory: &str, task: &Table) -> Result<Value> {
        let withhold = Withhold::parse(&task.fields).map_err(|it| self.problem(task, it.setting, it.message))?;
        let mut files = Vec::new();
        for path in self.paths_in(directory) {
            let bytes = self.content(&path, false)?;
            let file = self.store_file(&path, &path[directory.len()..], &bytes);
            if withhold.hands_out(&file.name) {
                self.folder.named.insert(file.digest.clone());
            }
            files.push(file);
        }
        Ok(json!(files))
    }

    fn rubric(&mut self, key: &str, path: &str) -> Result<()> {
        let text = self.text(path)?;
        let table = self.toml(path, &text, 1)?;
        let criteria = crate::questions::read_rubric(&text)
            .map_err(|it| Problem::new(format!("{path}:{}", it.line), it.message))?;
        let rubric = Rubric::new(key, &criteria).map_err(|message| Problem::new(path, message))?;
        self.add(Part::new(PartId::new(Kind::Rubric, key), &rubric)?, &table)
    }

    fn quiz(&mut self, key: &str, path: &str) -> Result<()> {
        let table = self.toml_file(path)?;
        let mut part = Part { id: PartId::new(Kind::Quiz, key), fields: table.fields.clone() };
        let code = match table.fields.get("access_code") {
            None | Some(Value::Bool(false)) => Value::Null,
            Some(Value::Bool(true)) => NEW_ACCESS_CODE.into(),
            Some(_) => {
                let message = "a folder holds no access codes; write `access_code = true`, and Lectern generates one";
                return Err(self.problem(&table, "access_code", message));
            }
        };
        part.set("access_code", code);
        self.add(part, &table)
    }

    fn checker(&mut self, key: &str, task: &Table, directory: &str) -> Result<()> {
        let table = self.table(task, "checker")?;
        let defaults = schema::defaults(Kind::Checker, table.fields.contains_key("criteria"));
        let mut part = self.part(PartId::new(Kind::Checker, key), &table, &["public"], defaults)?;
        let tests = self.files(&format!("{directory}{TESTS}"), task)?;
        let public = self.files(&format!("{directory}{PUBLIC_TESTS}"), task)?;
        let public = match table.fields.get("public") {
            None | Some(Value::Bool(false)) => public,
            Some(Value::Bool(true)) if public == json!([]) => tests.clone(),
            Some(_) => {
                let message =
                    format!("`public = true` gives students all of {TESTS}; use either that or {PUBLIC_TESTS}");
                return Err(self.problem(&table, "public", message));
            }
        };
        part.set("tests", tests);
        part.set("public", public);
        self.add(part, &table)
    }
}

/// Returns an error for each assignment whose `points` setting differs from the total of its quiz or rubric.
pub(super) fn wrong_points(stated: &Parts, course: &Course) -> Vec<Fault> {
    let mut faults = Vec::new();
    for (part, assignment) in stated.of_kind(Kind::Assignment).zip(&course.assignments) {
        let points = points::format(assignment.points);
        if part.text("points") != NO_POINTS && part.text("points") != points {
            let message = format!("its quiz or rubric has {points} points; correct `points` or leave it out");
            faults.push(Fault::new(&part.id, "points", message));
        }
    }
    faults
}
