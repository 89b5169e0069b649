//! Applies the rules that a file gets from the directories above it, if they hold a Jekyll, Hugo or Quarto site.
//!
//! See <https://jekyllrb.com/docs/structure/>, <https://gohugo.io/content-management/front-matter/> and
//! <https://quarto.org/docs/websites/website-drafts.html>.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use globset::{Glob, GlobMatcher};
use lectern_documents::markdown::Format;
use serde_json::Value;

use super::Hold;
use super::metadata::{self, items, texts};
use super::page::{Page, truth};
use crate::Result;
use crate::folder::read::read_file;
use crate::folder::selection::prefixes;
use crate::folder::{Source, Today, extension, file_name};
use crate::parts::Fields;

const JEKYLL: [&str; 3] = ["_config.yml", "_config.yaml", "_config.toml"];
const QUARTO: [&str; 2] = ["_quarto.yml", "_quarto.yaml"];
const HUGO: [&str; 6] = ["hugo.toml", "hugo.yaml", "hugo.json", "config.toml", "config.yaml", "config.json"];

/// Reads each file of a site at most once.
pub(super) struct Site<'a> {
    source: &'a mut dyn Source,
    paths: BTreeSet<String>,
    settings: BTreeMap<String, Rc<Value>>,
    globs: BTreeMap<String, Option<GlobMatcher>>,
}

/// What the directories above a file say about it.
#[derive(Default)]
struct Inherited {
    settings: Fields,
    /// Why the site leaves the file out, whatever its own settings say.
    exclusion: Option<&'static str>,
    waits_for_date: bool,
    is_hugo_content: bool,
}

impl Inherited {
    fn add(&mut self, settings: &Value) {
        let fields = settings.as_object().into_iter().flatten();
        self.settings.extend(fields.map(|(name, value)| (name.to_lowercase(), value.clone())));
    }
}

fn is_page(path: &str) -> bool {
    Format::of(path).is_some() || matches!(&*extension(path), "adoc" | "mdown" | "mdx" | "mkd" | "rst")
}

impl<'a> Site<'a> {
    pub(super) fn new(source: &'a mut dyn Source) -> Self {
        let paths = source.paths().into_iter().collect();
        Self { source, paths, settings: BTreeMap::new(), globs: BTreeMap::new() }
    }

    /// Returns what holds back the file at `path`.
    pub(super) fn hold(&mut self, path: &str, today: &Today) -> Result<Option<Hold>> {
        let mut inherited = Inherited::default();
        for start in std::iter::once(0).chain(path.match_indices('/').map(|(at, _)| at + 1)) {
            let (directory, below) = path.split_at(start);
            self.jekyll(directory, below, &mut inherited)?;
            self.quarto(directory, below, &mut inherited)?;
            self.hugo(directory, below, &mut inherited)?;
        }
        if let Some(reason) = inherited.exclusion {
            return Ok(Some(Hold::forever(reason.into())));
        }

        if is_page(path)
            && let Some(own) = self.first_of("", &[path])?
        {
            inherited.add(&own);
        }
        let settings = Value::Object(inherited.settings);
        Page { path, settings: &settings, waits_for_date: inherited.waits_for_date, today }.hold()
    }

    fn jekyll(&mut self, directory: &str, below: &str, inherited: &mut Inherited) -> Result<()> {
        if below.starts_with("_drafts/") {
            inherited.exclusion = Some("the directory _drafts");
        }
        let Some(config) = self.first_of(directory, &JEKYLL)? else { return Ok(()) };

        let collections = &config["collections"];
        let is_collection =
            |name: &str| name == "posts" || collections.get(name).is_some() || texts(collections).any(|it| it == name);
        let collection = below.split('/').find_map(|name| name.strip_prefix('_')).filter(|name| is_collection(name));
        // Code such as `__init__.py` isn't meant as a draft.
        let checked = if is_page(below) { below } else { below.rsplit_once('/').map_or("", |(parent, _)| parent) };
        let is_machinery =
            checked.split('/').filter_map(|name| name.strip_prefix('_')).any(|name| !is_collection(name));

        if !texts(&config["include"]).any(|it| self.covers(it, below) || it == file_name(below)) {
            if texts(&config["exclude"]).any(|it| self.covers(it, below)) {
                inherited.exclusion = Some("`exclude` in Jekyll's configuration");
            } else if is_machinery {
                inherited.exclusion = Some("a name that starts with _");
            }
        }

        if is_page(below) && collection.is_some() && truth(&config["future"]) != Some(true) {
            inherited.waits_for_date = true;
            let day = file_name(below).get(.."2027-01-26".len());
            inherited.settings.insert("date".into(), day.into());
        }

        // The default with the longest path wins.
        let mut defaults: Vec<&Value> = items(&config["defaults"]).iter().collect();
        defaults.sort_by_key(|it| it["scope"]["path"].as_str().map(str::len));
        for default in defaults {
            let scope = default["scope"]["path"].as_str().unwrap_or_default();
            let has_type = default["scope"]["type"].as_str().is_none_or(|it| it == collection.unwrap_or("pages"));
            if is_page(below) && has_type && (scope.is_empty() || self.covers(scope, below)) {
                inherited.add(&default["values"]);
            }
        }
        Ok(())
    }

    fn quarto(&mut self, directory: &str, below: &str, inherited: &mut Inherited) -> Result<()> {
        if !is_page(below) {
            return Ok(());
        }
        if let Some(shared) = self.first_of(directory, &["_metadata.yml", "_metadata.yaml"])? {
            inherited.add(&shared);
        }
        let Some(project) = self.first_of(directory, &QUARTO)? else { return Ok(()) };

        let mut configs = vec![Rc::clone(&project)];
        for name in texts(&project["metadata-files"]) {
            configs.extend(self.first_of(directory, &[name])?);
        }
        let mut drafts = configs.iter().flat_map(|config| texts(&config["website"]["drafts"]));

        let (skipped, rendered): (Vec<&str>, Vec<&str>) =
            texts(&project["project"]["render"]).partition(|it| it.starts_with('!'));
        let needs_entry = !rendered.is_empty() && extension(below) == "qmd";
        let is_unlisted = needs_entry && !rendered.iter().any(|it| self.covers(it, below));

        if drafts.any(|it| self.covers(it, below)) {
            inherited.exclusion = Some("`drafts` in Quarto's configuration");
        } else if is_unlisted || skipped.iter().any(|it| self.covers(&it[1..], below)) {
            inherited.exclusion = Some("`render` in Quarto's configuration");
        } else if below.split('/').any(|name| name.starts_with('_')) {
            inherited.exclusion = Some("a name that starts with _");
        }
        Ok(())
    }

    fn hugo(&mut self, directory: &str, below: &str, inherited: &mut Inherited) -> Result<()> {
        if below.starts_with("content/") {
            for place in [directory.to_owned(), format!("{directory}config/_default/")] {
                if let Some(config) = self.first_of(&place, &HUGO)? {
                    inherited.is_hugo_content = true;
                    inherited.waits_for_date = truth(&config["buildfuture"]) != Some(true);
                    self.cascade(&config, below, inherited);
                }
            }
        }
        if let Some(section) = self.first_of(directory, &["_index.md"])? {
            self.cascade(&section, &format!("{directory}{below}"), inherited);
        }

        // The files of a page bundle are published with their page.
        if inherited.is_hugo_content
            && let Some(bundle) = self.first_of(directory, &["index.md"])?
        {
            inherited.add(&bundle);
            inherited.settings.remove("release_in_days");
        }
        Ok(())
    }

    fn cascade(&mut self, parent: &Value, path: &str, inherited: &mut Inherited) {
        let in_content = path.split_once("content/").map_or(path, |(_, rest)| rest);
        let page = in_content.rsplit_once('.').map_or(in_content, |(stem, _)| stem);
        for cascade in items(&parent["cascade"]) {
            let target = cascade.get("target").unwrap_or(&cascade["_target"]);
            let has_kind = target["kind"].as_str().is_none_or(|kind| kind.contains("page"));
            if has_kind && target["path"].as_str().is_none_or(|it| self.covers(it, page)) {
                inherited.add(cascade);
            }
        }
    }

    /// Returns the settings of the first of these files that the directory has.
    fn first_of(&mut self, directory: &str, names: &[&str]) -> Result<Option<Rc<Value>>> {
        let mut candidates = names.iter().map(|name| format!("{directory}{name}"));
        let Some(path) = candidates.find(|path| self.paths.contains(path)) else { return Ok(None) };
        if let Some(known) = self.settings.get(&path) {
            return Ok(Some(Rc::clone(known)));
        }

        let settings = Rc::new(metadata::read(&path, &read_file(&mut *self.source, &path)?)?);
        self.settings.insert(path, Rc::clone(&settings));
        Ok(Some(settings))
    }

    /// Returns true if a pattern matches the path, or a directory above it.
    fn covers(&mut self, pattern: &str, path: &str) -> bool {
        let pattern = pattern.trim_start_matches("./").trim_matches('/');
        let compile = || Glob::new(pattern).ok().map(|glob| glob.compile_matcher());
        let glob = self.globs.entry(pattern.into()).or_insert_with(compile);
        glob.as_ref().is_some_and(|glob| prefixes(path).any(|prefix| glob.is_match(prefix)))
    }
}
