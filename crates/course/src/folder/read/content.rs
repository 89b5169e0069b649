//! Reads a folder's questions and announcements.

use super::{Reader, sort_parts};
use crate::Result;
use crate::folder::{ANNOUNCEMENTS, QUESTIONS, extension, stem};
use crate::keys::key_of_name;
use crate::parts::{Fields, Kind, Part, PartId};

impl Reader<'_> {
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
        let key = self.string(&table, "key")?.unwrap_or_else(|| key_of_name(stem(path), Kind::Announcement));
        if key.is_empty() {
            return Err(self.problem(&table, "key", "`key` is empty"));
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
            .extend(others.iter().map(|path| format!("{path} is left out, because it is not a .{wanted} file")));
        paths
    }
}

fn sortable_time(text: &str) -> Option<jiff::Timestamp> {
    text.parse().ok()
}
