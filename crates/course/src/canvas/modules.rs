//! Converts modules.
//!
//! A Lectern module holds only materials. If a Canvas module also has assignments, headings or web links, it gets an
//! overview page that lists all its items in order. Unpublished links and headings go to a hidden page.

use std::collections::HashSet;
use std::io::{Read, Seek};

use crate::questions::Element;

use super::Converter;
use super::links::Target;
use super::materials::{Body, Document, anchor, escape_html};
use super::values::{self, flag};
use crate::NEVER;

pub(super) const EXTERNAL_TOOL: &str = "Lectern can't start external tools (LTI)";

/// A module and its materials.
pub(super) struct Outline {
    pub name: String,
    /// When it is released: 0 for now, or [`NEVER`].
    pub release: i64,
    /// The module's pages and files in order, as (index into `Converter::documents`, whether the module item was
    /// published in Canvas).
    pub documents: Vec<(usize, bool)>,
}

/// An entry of a module.
struct Item<'a> {
    id: &'a str,
    title: &'a str,
    /// The identifier of the manifest resource, such as a page or quiz, that this item points to.
    resource: &'a str,
    /// Canvas's `content_type`.
    kind: &'a str,
    url: &'a str,
    is_published: bool,
}

impl<'a> Item<'a> {
    /// Reads an item in `module_meta.xml` or in the manifest.
    fn read(element: &'a Element) -> Self {
        let resource = element.child("identifierref").map_or(element.attribute("identifierref"), |it| it.text.trim());
        Self {
            id: element.attribute("identifier"),
            title: element.value("title"),
            resource,
            kind: element.value("content_type"),
            url: element.value("url"),
            is_published: !values::is_unpublished(element.value("workflow_state")),
        }
    }
}

impl<R: Read + Seek> Converter<R> {
    /// Reads the modules from Canvas's `module_meta.xml`. If that file lists none, reads them from the manifest.
    pub(super) fn read_modules(&mut self, manifest: &Element) -> Vec<Outline> {
        let meta = self.settings_file("module_meta.xml");
        let root = manifest.descendants("organization").into_iter().find_map(|it| it.child("item"));
        let mut modules: Vec<&Element> = match root.filter(|_| meta.children.is_empty()) {
            Some(root) => root.children.iter().filter(|child| child.name == "item").collect(),
            None => meta.children.iter().collect(),
        };
        modules.sort_by_key(|module| position(module));
        let outlines: Vec<Outline> = modules.iter().map(|module| self.read_module(module)).collect();
        let listed: HashSet<&str> = modules
            .iter()
            .flat_map(|module| items(module))
            .flat_map(|item| [item.id, item.resource, item.url])
            .collect();
        let is_listed = |id: &str, url: &str| listed.contains(id) || listed.contains(url);
        let mut unlisted: Vec<&String> =
            self.web_links.iter().filter(|(id, url)| !is_listed(id, url)).map(|(_, url)| url).collect();
        unlisted.sort();
        for url in unlisted {
            self.notes.left_out(url, "no module has this link");
        }
        outlines
    }

    fn read_module(&mut self, module: &Element) -> Outline {
        let name = values::title(module.value("title"), "Module");
        let is_hidden = values::is_unpublished(module.value("workflow_state"));
        let release = if is_hidden { NEVER } else { values::date(module.value("unlock_at")).unwrap_or(0) };
        let has = |name: &str| module.child(name).is_some_and(|list| !list.children.is_empty());
        if has("prerequisites") || has("completionRequirements") || flag(module, "require_sequential_progress") {
            self.notes.left_out(&values::quoted(&name), "the module's requirements; students can read it in any order");
        }
        let mut outline = Outline { name, release, documents: Vec::new() };
        let (mut html, mut unpublished, mut needs_overview) = (String::new(), String::new(), false);
        for item in items(module) {
            let Some((entry, is_material)) = self.read_item(&item, &mut outline) else { continue };
            if item.is_published {
                html += &entry;
                needs_overview |= !is_material;
            } else if !self.targets.by_id.contains_key(item.resource) {
                unpublished += &entry;
            }
        }
        if needs_overview {
            let overview = self.add_list(&format!("{} (contents)", outline.name), &html);
            outline.documents.insert(0, (overview, true));
        }
        if !unpublished.is_empty() {
            let page = self.add_list(&format!("{} (unpublished links)", outline.name), &unpublished);
            outline.documents.push((page, false));
        }
        if let Some((first, _)) = outline.documents.first() {
            self.targets.by_id.insert(module.attribute("identifier").to_owned(), Target::Document(*first));
        }
        outline
    }

    /// Adds a page that lists items of a module.
    fn add_list(&mut self, title: &str, html: &str) -> usize {
        // Each entry comes wrapped in its own `<ul>`, so merge adjacent lists into one.
        self.add_page(Document::new(title, Body::Html { html: html.replace("</ul><ul>", ""), folder: String::new() }))
    }

    /// Adds a module item to `outline`. Returns the item's HTML for the module's overview page, and whether the item is
    /// a page or file. Returns `None` if the item is left out.
    fn read_item(&mut self, item: &Item<'_>, outline: &mut Outline) -> Option<(String, bool)> {
        let entry =
            |address: &str| format!("<ul><li>{}</li></ul>", anchor(address, &values::title(item.title, address)));
        if let Some(target) = self.targets.by_id.get(item.resource).copied().filter(|_| !item.resource.is_empty()) {
            self.targets.by_id.insert(item.id.to_owned(), target);
            match target {
                Target::Document(document) => outline.documents.push((document, item.is_published)),
                Target::Task(task) => self.tasks[task].add_module(outline.release),
                Target::Syllabus => {}
            }
            let address = format!("$CANVAS_OBJECT_REFERENCE$/modules/items/{}", item.resource);
            return Some((entry(&address), matches!(target, Target::Document(_))));
        }
        let url = self.web_links.get(item.resource).map_or(item.url, String::as_str);
        let message = match item.kind {
            "ContextExternalTool" => EXTERNAL_TOOL,
            _ if !url.is_empty() => return Some((entry(url), false)),
            "ContextModuleSubHeader" | "" if item.resource.is_empty() => {
                return Some((format!("<h2>{}</h2>", escape_html(item.title)), false));
            }
            _ => "a module lists it, but it is not in the export or was left out",
        };
        self.notes.left_out(&values::quoted(item.title), message);
        None
    }
}

fn position(element: &Element) -> u32 {
    element.value("position").parse().unwrap_or(u32::MAX)
}

/// Returns a module's items in order. A manifest may also have a page or other resource at the top level, outside any
/// module. That counts as a module containing only that resource.
fn items(module: &Element) -> Vec<Item<'_>> {
    let mut elements = module.descendants("item");
    elements.sort_by_key(|item| position(item));
    let own = Some(module).filter(|module| !module.attribute("identifierref").is_empty());
    own.into_iter().chain(elements).map(Item::read).collect()
}
