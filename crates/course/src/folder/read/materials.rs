//! Reads a folder's materials, and the modules that order them.

use std::collections::{BTreeMap, BTreeSet};

use lectern_base::file_kind::{Place, find_secret};
use lectern_documents::markdown::{Format, is_picture, linked_path, markdown_cells};
use serde_json::json;

use super::{Reader, Table, sort_parts, store};
use crate::folder::links::{self, Link};
use crate::folder::titles::{self, Titles};
use crate::folder::{
    ASSIGNMENTS, MATERIALS, ModuleDirectory, PlacedMaterial, TASK, drafts, file_name, material_path, naming, pages,
};
use crate::keys::title_from;
use crate::parts::{Fields, Kind, Part, PartId};
use crate::{Problem, Result};

/// A material that has been read. Its key may depend on the other materials.
struct Found {
    placed: PlacedMaterial,
    table: Table,
    stated_key: Option<String>,
    is_listed: bool,
}

fn choose_titles(found: &mut [Found]) {
    let chosen = titles::choose(&found.iter().filter_map(|it| it.placed.titles.as_ref()).collect::<Vec<_>>());
    for (material, title) in found.iter_mut().filter(|it| it.placed.titles.is_some()).zip(chosen) {
        material.placed.default_title = title;
    }
}

impl Reader<'_> {
    /// Reads every file in `materials/`, the files that `content` selects, and their modules.
    pub(super) fn materials(&mut self, root: &Table) -> Result<()> {
        let problems_before = self.problems.len();
        let selected = self.selected_paths(root)?;
        let mut unlisted = selected.clone();
        let mut files = Vec::new();
        for table in self.tables(root, "material")? {
            let path = self.required(&table, "file")?;
            if self.is_in_source(&path) {
                return Err(self.problem(&table, "file", format!("`{path}` belongs to an assignment's `source`")));
            }
            if !(selected.contains(&path) || (path.starts_with(MATERIALS) && self.paths.contains(&path))) {
                let message = format!("there is no file `{path}` in {MATERIALS} or `content`");
                return Err(self.problem(&table, "file", message));
            }
            unlisted.remove(&path);
            files.push((path, Some(table)));
        }
        files.extend(unlisted.into_iter().map(|path| (path, None)));
        let mut found = Vec::new();
        for (path, table) in files {
            self.attempt(|reader| reader.material(&path, table).map(|material| found.extend(material)));
            self.paths.remove(&path);
        }

        choose_titles(&mut found);
        let mut keys = self.choose_keys(&found).into_iter();
        for material in found {
            let key = material.stated_key.clone().or_else(|| keys.next()).unwrap_or_default();
            self.attempt(|reader| reader.add_material(key, material));
        }
        if self.problems.len() > problems_before {
            return Ok(());
        }
        self.find_directories();
        self.modules(root)
    }

    /// Returns the keys of the materials that state none.
    fn choose_keys(&self, found: &[Found]) -> Vec<String> {
        let taken = found.iter().filter_map(|it| it.stated_key.clone()).collect();
        let paths: Vec<&str> = found.iter().filter(|it| it.stated_key.is_none()).map(|it| &*it.placed.path).collect();
        if self.folder.has_content_setting() {
            naming::choose_by_series(&paths, &self.folder.layout.selection, taken)
        } else {
            naming::choose(&paths.into_iter().map(naming::material_keys).collect::<Vec<_>>(), taken)
        }
    }

    fn selected_paths(&mut self, root: &Table) -> Result<BTreeSet<String>> {
        for (index, entry) in self.strings(root, "content")?.iter().enumerate() {
            let added = self.folder.layout.selection.add(entry);
            added.map_err(|it| self.problem(root, &format!("content/{index}"), format!("`{entry}`: {}", it.kind())))?;
        }
        let selection = &self.folder.layout.selection;
        let unused = selection.unused(&self.paths).map(|entry| format!("`{entry}` in `content` matches no file"));
        self.folder.warnings.extend(unused);
        let people = [&self.folder.people.users, &self.folder.people.enrollments];
        let is_private = |path: &String| {
            let directory: String = path.split_inclusive('/').take(2).collect();
            (path.starts_with(ASSIGNMENTS) && self.paths.contains(&format!("{directory}{TASK}")))
                || people.iter().any(|file| file.as_ref() == Some(path))
                || self.is_in_source(path)
        };

        let (kept_back, selected): (BTreeSet<String>, BTreeSet<String>) =
            self.paths.iter().filter(|path| selection.has(path)).cloned().partition(is_private);
        self.folder.layout.kept_back = kept_back;
        Ok(selected)
    }

    /// Reads one material. `listed` is its `[[material]]` table in `course.toml`, if it has one. Otherwise, its
    /// settings come from its front matter.
    fn material(&mut self, path: &str, listed: Option<Table>) -> Result<Option<Found>> {
        let bytes = self.content(path, true)?;
        let text = pages::text(path, &bytes);
        let front = pages::front_matter(text).map_err(|message| Problem::new(format!("{path}:1"), message))?;
        let yaml = front.yaml.unwrap_or_default();
        let body = &text[front.len..];
        if listed.is_none() && pages::yaml_value(yaml, "published") == Some("false") {
            self.folder.warnings.push(format!("{path} is left out, because it has `published: false`"));
            return Ok(None);
        }
        let is_listed = listed.is_some();
        let table = match (listed, front.toml) {
            (Some(table), Some(_)) => {
                let message = format!("{path} has settings of its own; keep one of the two");
                return Err(self.problem(&table, "file", message));
            }
            (Some(table), None) => table,
            (None, Some(toml)) => {
                let mut table = self.toml(path, toml, 2)?;
                table.fields.retain(|name, _| drafts::is_own_setting(name));
                table
            }
            (None, None) => Table::empty(path),
        };
        if front.yaml.is_some() {
            text[..front.len].clone_into(&mut self.folder.layout.originals.entry(path.into()).or_default().yaml);
        }
        let stated_key = self.string(&table, "key")?;
        let stated_path = self.string(&table, "path")?;
        let name = stated_path.as_deref().unwrap_or(material_path(path));

        let mut found = links::find(path, text[..front.len].lines().count() + 1, body);
        if Format::of(path) == Some(Format::Notebook) {
            let cells = markdown_cells(&lectern_base::encoding::decode(&bytes).text);
            found.extend(
                cells.iter().flat_map(|cell| links::find(path, 1, cell)).map(|it| Link { place: path.into(), ..it }),
            );
        }
        self.links.extend(found.into_iter().map(|link| Link { page: name.into(), ..link }));

        let titles = self.folder.has_content_setting().then(|| Titles::read(path, &bytes));
        let default_title =
            titles.as_ref().map_or_else(|| titles::without_content(path, &bytes), |it| it.plain.clone());
        let placed = PlacedMaterial {
            path: path.into(),
            file: store(&mut self.folder, path, name, &bytes, front.len),
            default_title,
            titles: titles.filter(|_| !table.fields.contains_key("title")),
            states_key: stated_key.is_some(),
            states_path: stated_path.is_some(),
            secret: find_secret(material_path(path), &bytes, Place::Materials),
            hold: None,
            implied_release: None,
        };
        Ok(Some(Found { placed, table, stated_key, is_listed }))
    }

    fn add_material(&mut self, key: String, Found { placed, table, is_listed, .. }: Found) -> Result<()> {
        let others: &[&str] = if is_listed { &["key", "path", "file"] } else { &["key", "path"] };
        let mut part = self.part(PartId::new(Kind::Material, &key), &table, others, Fields::new())?;
        part.fields.entry("title").or_insert(placed.default_title.clone().into());
        part.set("file", json!(placed.file));
        self.folder.layout.listed_materials.extend(is_listed.then(|| key.clone()));
        self.folder.layout.materials.insert(key, placed);
        self.add(part, &table)
    }

    /// Forgets what was found in the materials that `content` names, and in the pictures that a text shows. Such a
    /// picture waits for its text.
    pub(super) fn accept_named_materials(&mut self) {
        let linked: BTreeSet<String> = self.links.iter().map(|link| linked_path(&link.page, &link.target)).collect();
        let layout = &mut self.folder.layout;
        for placed in layout.materials.values_mut() {
            let is_shown = is_picture(&placed.path) && linked.contains(&linked_path("", &placed.file.name));
            if is_shown || layout.selection.names(&placed.path) {
                placed.secret = None;
                self.folder.named.insert(placed.file.digest.clone());
            }
        }
    }

    /// Finds the directories that are modules.
    fn find_directories(&mut self) {
        let layout = &mut self.folder.layout;
        let mut files: Vec<&str> = layout.materials.values().map(|it| &*it.path).collect();
        files.sort_by_cached_key(|path| layout.selection.rank(path));
        let mut seen = BTreeSet::new();
        let paths: Vec<&str> =
            files.iter().filter_map(|it| layout.selection.module(it)).filter(|it| seen.insert(*it)).collect();
        let lists: Vec<_> = paths.iter().map(|path| naming::module_keys(path)).collect();
        for (path, key) in paths.iter().zip(naming::choose(&lists, BTreeSet::new())) {
            let has_namesake = paths.iter().any(|other| other != path && file_name(other) == file_name(path));
            let name = if has_namesake { material_path(path) } else { file_name(path) };
            let name = title_from(&name.replace('_', " "), name);
            layout.directories.push(ModuleDirectory { path: (*path).into(), key, name });
        }
    }

    /// Adds the modules of the `[[module]]` tables. Returns each table with its key.
    fn module_tables(&mut self, root: &Table) -> Result<Vec<(String, Table)>> {
        let mut tables = Vec::new();
        for table in self.tables(root, "module")? {
            let key = self.required(&table, "key")?;
            let mut part = self.part(PartId::new(Kind::Module, &key), &table, &["key", "materials"], Fields::new())?;
            let directories = &self.folder.layout.directories;
            let directory = directories.iter().find(|it| it.key == key);
            let has_list = table.fields.contains_key("materials");
            // Otherwise a renamed directory would silently lose its release date.
            if !directories.is_empty() && directory.is_none() && !has_list {
                let keys = directories.iter().map(|it| &*it.key).collect::<Vec<_>>().join(", ");
                let message = format!("no directory has the key `{key}`; list its `materials`, or use one of {keys}");
                return Err(self.problem(&table, "key", message));
            }
            part.fields.entry("name").or_insert(directory.map_or(&key, |it| &it.name).clone().into());
            self.add(part, &table)?;
            self.folder.layout.module_tables.insert(key.clone(), has_list);
            tables.push((key, table));
        }
        Ok(tables)
    }

    /// Returns the key of the material that a list names. A longer form of a key stays valid when its clash is gone.
    fn listed_key(&self, name: &String, table: &Table, setting: &str) -> Result<String> {
        let materials = &self.folder.layout.materials;
        if materials.contains_key(name) {
            return Ok(name.clone());
        }
        let fitting = materials.iter().filter(|(_, it)| naming::can_have_key(&it.path, name));
        let message = match &*fitting.map(|(key, _)| key.as_str()).collect::<Vec<_>>() {
            [key] => return Ok((*key).into()),
            [] => format!("there is no material `{name}`; a key is a file's name without its extension"),
            keys => format!("several files are called `{name}`; write {}", keys.join(" or ")),
        };
        Err(self.problem(table, setting, message))
    }

    fn modules(&mut self, root: &Table) -> Result<()> {
        let tables = self.module_tables(root)?;
        let mut order = Vec::new();
        let mut modules = BTreeMap::new();
        for (module, table) in [(String::new(), root.clone())].iter().chain(&tables) {
            for (index, name) in self.strings(table, "materials")?.iter().enumerate() {
                let setting = format!("materials/{index}");
                let key = self.listed_key(name, table, &setting)?;
                if modules.insert(key.clone(), module.clone()).is_some() {
                    return Err(self.problem(table, &setting, format!("the material `{key}` is listed twice")));
                }
                order.push(key);
            }
        }
        let layout = &self.folder.layout;
        for part in self.parts.iter_mut().filter(|part| part.id.kind == Kind::Material) {
            let default = layout.default_module(&layout.materials[&part.id.key].path).unwrap_or_default();
            let module = modules.entry(part.id.key.clone()).or_insert(default.into());
            part.set("module", Some(module.clone()).filter(|key| !key.is_empty()).into());
        }
        for directory in layout.directories.iter().filter(|it| !layout.module_tables.contains_key(&it.key)) {
            if modules.values().any(|key| *key == directory.key) {
                let fields = Fields::from_iter([("name".into(), directory.name.clone().into())]);
                self.parts.push(Part { id: PartId::new(Kind::Module, &directory.key), fields });
            }
        }
        let stated: Vec<&str> = tables.iter().map(|(key, _)| key.as_str()).collect();
        let module_order: Vec<String> = layout.module_order(&stated).into_iter().map(str::to_owned).collect();
        sort_parts(&mut self.parts, Kind::Module, &module_order, |part| part.id.key.clone());
        sort_parts(&mut self.parts, Kind::Material, &order, |part| {
            let path = &layout.materials[&part.id.key].path;
            ((!layout.selection.is_empty()).then(|| layout.selection.rank(path)), part.id.key.clone())
        });
        Ok(())
    }
}
