//! Writes materials and modules. Settings that follow from a file's path are left out.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde_json::Value;

use super::{Entry, Renderer, stored_file};
use crate::folder::{MATERIALS, file_name, is_course_path, material_path, naming, pages, stem};
use crate::parts::{Fields, Kind, PartId};

impl<'a> Renderer<'a> {
    /// Adds the materials' files to `self.entries`. Returns the `[[material]]` tables to write to `course.toml`.
    pub(super) fn materials(&mut self) -> Vec<Value> {
        let layout = self.layout;
        let short_key = |path: &str| naming::material_keys(path).swap_remove(0);
        let short_keys: BTreeSet<String> = layout.materials.values().map(|it| short_key(&it.path)).collect();
        // A new file that joins one of these series would get a longer key too.
        let with_longer_keys = layout.materials.iter().filter(|(key, it)| **key != short_key(&it.path));
        let clashing: BTreeSet<_> =
            with_longer_keys.map(|(_, it)| naming::series(&it.path, &layout.selection)).collect();
        let mut listed = Vec::new();
        for part in self.parts.of_kind(Kind::Material) {
            let key = &part.id.key;
            let file = stored_file(part.get("file"));
            let unmoved = layout.materials.get(key).filter(|it| it.file.name == file.name);
            let path = unmoved.map_or_else(|| self.new_path(key, &file.name), |it| it.path.clone());
            self.material_paths.insert(key, path.clone());

            let may_clash = short_keys.contains(key)
                || (!layout.selection.is_empty() && clashing.contains(&naming::series(&path, &layout.selection)));
            let states_key = unmoved.map_or(*key != short_key(&path) || may_clash, |it| it.states_key);
            let states_path = unmoved.map_or(material_path(&path) != file.name, |it| it.states_path);
            let mut settings = self.settings(part, if states_key { "" } else { key }, false);
            settings.extend(states_path.then(|| ("path".into(), file.name.clone().into())));
            let release = part.text("release_at").parse::<Timestamp>().ok().map(Timestamp::as_millisecond);
            if release.is_some() && unmoved.is_some_and(|it| it.implied_release == release) {
                settings.shift_remove("release");
            }

            let position = layout.listed_materials.iter().position(|other| other == key);
            let has_yaml = layout.originals.get(&path).is_some_and(|original| !original.yaml.is_empty());
            let is_selected = layout.selection.has(&path);
            if pages::is_page(&path) && !has_yaml && is_selected && (position.is_none() || unmoved.is_none()) {
                self.entries.insert(path, Entry::Page(settings, file));
                continue;
            }
            // A new version of a notebook can have another heading.
            let default_title = match unmoved {
                Some(it) if layout.selection.is_empty() || it.file == file => Some(it.default_title.as_str()),
                _ => layout.selection.is_empty().then(|| stem(&path)),
            };
            let is_default = settings.len() == 1 && Some(part.text("title")) == default_title;
            if position.is_some() || !is_default || !is_selected {
                let mut table =
                    Fields::from_iter([("file".into(), path.clone().into()), ("key".into(), key.clone().into())]);
                // Stating the key would end a clash, and so change the key of the namesake.
                table.retain(|name, _| name != "key" || states_key || unmoved.is_none());
                table.extend(settings);
                listed.push((position.unwrap_or(usize::MAX), Value::Object(table)));
            }
            self.entries.insert(path, Entry::Stored(file));
        }
        listed.sort_by_key(|(position, _)| *position);
        listed.into_iter().map(|(_, settings)| settings).collect()
    }

    /// Chooses the file for a material that is new or has moved. `name` is its path in the course.
    fn new_path(&mut self, key: &str, name: &str) -> String {
        let is_selected = self.layout.selection.has(name) && !self.layout.places.contains(name);
        let top = if is_selected && !is_course_path(name) { "" } else { MATERIALS };
        // The reader would skip a file that looks like junk, such as an editor's backup.
        let name = if lectern_base::file_kind::is_clutter(name) { key } else { name };
        self.free_path(|number| match number {
            1 => format!("{top}{name}"),
            2 => format!("{MATERIALS}{key}/{}", file_name(name)),
            _ => format!("{MATERIALS}{key}-{number}/{}", file_name(name)),
        })
    }

    /// Returns the key that the folder uses for a material or module.
    fn local_key(&self, kind: Kind, key: &'a str) -> &'a str {
        let has_moved =
            kind == Kind::Material && self.layout.materials.get(key).map(|it| &it.path) != self.material_paths.get(key);
        self.layout.local_keys.get(&PartId::new(kind, key)).filter(|_| !has_moved).map_or(key, String::as_str)
    }

    pub(super) fn material_list(&self, module: &str) -> Value {
        self.parts.materials_in(module).into_iter().map(|key| self.local_key(Kind::Material, key)).collect()
    }

    /// Returns true if the reader puts a module's materials there, in this order, without a list.
    pub(super) fn is_implied(&self, module: &'a str) -> bool {
        let keys = self.parts.materials_in(module);
        let selection = &self.layout.selection;
        if selection.is_empty() {
            return module.is_empty() && keys.is_sorted_by_key(|key| self.local_key(Kind::Material, key));
        }
        let paths = || keys.iter().map(|key| &self.material_paths[key]);
        !keys.is_empty()
            && paths().all(|path| self.layout.default_module(path) == Some(self.local_key(Kind::Module, module)))
            && paths().is_sorted_by_key(|path| selection.rank(path))
    }

    pub(super) fn module_tables(&self) -> Value {
        let layout = self.layout;
        let mut tables = Vec::new();
        let mut needed = Vec::new();
        for part in self.parts.of_kind(Kind::Module) {
            let key = self.local_key(Kind::Module, &part.id.key);
            let mut settings = self.settings(part, "", false);
            settings.insert("key".into(), key.into());
            if layout.directories.iter().any(|it| it.key == key && it.name == part.text("name")) {
                settings.shift_remove("name");
            }
            if layout.module_tables.get(key) == Some(&true) || !self.is_implied(&part.id.key) {
                settings.insert("materials".into(), self.material_list(&part.id.key));
            }
            needed.extend((settings.len() > 1 || layout.module_tables.contains_key(key)).then_some(key));
            tables.push((key, Value::Object(settings)));
        }
        let wanted: Vec<&str> = tables.iter().map(|(key, _)| *key).collect();
        let mut implied = layout.module_order(&needed);
        implied.retain(|key| wanted.contains(key));
        let has_new_directory = self.material_paths.values().any(|path| layout.default_module(path).is_none());
        let needs_all = implied != wanted || has_new_directory;
        tables.into_iter().filter(|(key, _)| needs_all || needed.contains(key)).map(|(_, table)| table).collect()
    }
}
