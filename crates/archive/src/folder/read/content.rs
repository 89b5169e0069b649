//! Reads a folder's modules, materials, questions and announcements.

use std::collections::BTreeMap;

use serde_json::json;

use super::{Reader, Table, sort_parts, store};
use crate::folder::{ANNOUNCEMENTS, MATERIALS, QUESTIONS, extension, file_name, links, pages, stem};
use crate::keys::slugify;
use crate::parts::{Fields, Kind, Part, PartId};
use crate::{Problem, Result};

impl Reader<'_> {
    /// Reads every file in `materials/`, and the modules that order them.
    pub(super) fn materials(&mut self, root: &Table) -> Result<()> {
        let problems_before = self.problems.len();
        let mut unlisted = self.paths_in(MATERIALS);
        unlisted.retain(|path| !path.contains("/."));
        for table in self.tables(root, "material")? {
            let path = self.required(&table, "file")?;
            if !path.starts_with(MATERIALS) || !self.paths.contains(&path) {
                return Err(self.problem(&table, "file", format!("there is no file `{path}` in {MATERIALS}")));
            }
            unlisted.retain(|other| *other != path);
            self.attempt(|reader| reader.material(&path, Some(table)));
        }
        for path in unlisted {
            self.attempt(|reader| reader.material(&path, None));
        }
        if self.problems.len() > problems_before {
            return Ok(());
        }

        let mut lists = vec![(root.clone(), None)];
        for table in self.tables(root, "module")? {
            let key = self.required(&table, "key")?;
            let mut part = self.part(PartId::new(Kind::Module, &key), &table, &["key", "materials"], Fields::new())?;
            part.fields.entry("name").or_insert(key.clone().into());
            self.add(part, &table)?;
            lists.push((table, Some(key)));
        }
        let (mut order, mut modules) = (Vec::new(), BTreeMap::new());
        for (table, module) in lists {
            for (index, key) in self.strings(&table, "materials")?.into_iter().enumerate() {
                let name = format!("materials/{index}");
                if !self.origins.contains_key(&PartId::new(Kind::Material, &key)) {
                    let message = format!("there is no material `{key}`; a key is a file's name without its extension");
                    return Err(self.problem(&table, &name, message));
                }
                if modules.insert(key.clone(), module.clone()).is_some() {
                    return Err(self.problem(&table, &name, format!("the material `{key}` is listed twice")));
                }
                order.push(key);
            }
        }
        for part in self.parts.iter_mut().filter(|part| part.id.kind == Kind::Material) {
            let module = modules.remove(&part.id.key).flatten();
            part.set("module", module.into());
        }
        sort_parts(&mut self.parts, Kind::Material, &order, |part| part.id.key.clone());
        Ok(())
    }

    /// Reads one material. `listed` is its `[[material]]` table in `course.toml`, if it has one. Otherwise, its
    /// settings come from its front matter.
    fn material(&mut self, path: &str, listed: Option<Table>) -> Result<()> {
        let bytes = self.content(path)?;
        let text = pages::text(path, &bytes);
        let front = pages::front_matter(text).map_err(|message| Problem::new(format!("{path}:1"), message))?;
        let (yaml, body) = (front.yaml.unwrap_or_default(), &text[front.len..]);
        if listed.is_none() && pages::yaml_value(yaml, "published") == Some("false") {
            self.folder.warnings.push(format!("{path} is left out, because it has `published: false`"));
            return Ok(());
        }
        let is_listed = listed.is_some();
        let table = match (listed, front.toml) {
            (Some(table), Some(_)) => {
                return Err(self.problem(
                    &table,
                    "file",
                    format!("{path} has settings of its own; keep one of the two"),
                ));
            }
            (Some(table), None) => table,
            (None, Some(toml)) => self.toml(path, toml, 2)?,
            (None, None) => Table::empty(path),
        };
        if front.yaml.is_some() {
            text[..front.len].clone_into(&mut self.folder.layout.originals.entry(path.into()).or_default().yaml);
        }
        self.links.extend(links::find(path, text[..front.len].lines().count() + 1, body));

        let key = self.string(&table, "key")?.unwrap_or_else(|| pages::default_key(path));
        if key.is_empty() {
            return Err(self.problem(&table, "key", "the file's name gives no key; set `key`"));
        }
        let others: &[&str] = if is_listed { &["key", "file"] } else { &["key"] };
        let mut part = self.part(PartId::new(Kind::Material, &key), &table, others, Fields::new())?;
        let title = pages::yaml_value(yaml, "title").or_else(|| pages::heading(body)).unwrap_or_else(|| stem(path));
        part.fields.entry("title").or_insert(title.into());
        part.set("file", json!(store(&mut self.folder, path, file_name(path), &bytes, front.len)));

        let layout = &mut self.folder.layout;
        layout.paths.insert(part.id.clone(), path.into());
        layout.default_titles.insert(key.clone(), title.into());
        layout.listed_materials.extend(is_listed.then_some(key));
        self.add(part, &table)
    }

    /// Reads every TOML file in `questions/`. New questions are numbered in the order in which they are read.
    pub(super) fn questions(&mut self) {
        for path in self.files_of_type(QUESTIONS, "toml") {
            self.attempt(|reader| reader.question_file(&path));
        }
    }

    fn question_file(&mut self, path: &str) -> Result<()> {
        let root = self.toml_file(path)?;
        if let Some(name) = root.fields.keys().find(|name| name.as_str() != "item") {
            return Err(self.problem(&root, name, format!("`{name}` must be inside an [[item]]")));
        }
        for table in self.tables(&root, "item")? {
            let mut part =
                Part { id: PartId::new(Kind::Question, &self.required(&table, "key")?), fields: table.fields.clone() };
            part.fields.remove("key");
            self.folder.layout.paths.insert(part.id.clone(), path.into());
            self.add(part, &table)?;
        }
        Ok(())
    }

    /// Reads every Markdown file in `announcements/`, and sorts the announcements by `posted` date, then by key. New
    /// announcements are posted in that order.
    pub(super) fn announcements(&mut self) {
        for path in self.files_of_type(ANNOUNCEMENTS, "md") {
            self.attempt(|reader| reader.announcement(&path));
        }
        let rank =
            |part: &Part| (part.get("posted_at").is_null(), sortable_time(part.text("posted_at")), part.id.key.clone());
        sort_parts(&mut self.parts, Kind::Announcement, &[], rank);
    }

    fn announcement(&mut self, path: &str) -> Result<()> {
        let (table, body) = self.markdown_file(path)?;
        let key = self.string(&table, "key")?.unwrap_or_else(|| slugify(stem(path)));
        if key.is_empty() {
            return Err(self.problem(&table, "key", "the file's name gives no key; set `key`"));
        }
        let mut part = self.part(PartId::new(Kind::Announcement, &key), &table, &["key"], Fields::new())?;
        self.required(&table, "title")?;
        part.set("body", body.into());
        self.folder.layout.paths.insert(part.id.clone(), path.into());
        self.add(part, &table)
    }

    /// Returns the files in a directory that have this extension, and warns about the others.
    fn files_of_type(&mut self, directory: &str, wanted: &str) -> Vec<String> {
        let visible = self.paths_in(directory).into_iter().filter(|path| !path.contains("/."));
        let (paths, others): (Vec<String>, Vec<String>) = visible.partition(|path| extension(path) == wanted);
        self.folder
            .warnings
            .extend(others.iter().map(|path| format!("{path} is left out, because it is no .{wanted} file")));
        paths
    }
}

fn sortable_time(text: &str) -> Option<jiff::Timestamp> {
    text.parse().ok()
}
