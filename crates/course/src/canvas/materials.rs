//! Converts pages, files and discussions to materials.

use std::collections::HashMap;
use std::io::{Read, Seek};

use crate::questions::{Element, Head, percent_decode};

use super::Converter;
use super::assignments::{Task, TaskKind};
use super::cartridge::Resource;
use super::links::{Source, Target};
use super::values::{self, flag};
use crate::folder::file_name;
use crate::{NEVER, StoredFile};

/// Canvas's numbers for the tabs that list all pages, discussions and files (`Course::TAB_*`).
const PAGES_TAB: i64 = 2;
const DISCUSSIONS_TAB: i64 = 8;
const FILES_TAB: i64 = 11;
/// The folder of the course's files in an export.
const FILES: &str = "web_resources/";

/// A page or a file that becomes a material.
pub(super) struct Document {
    pub title: String,
    pub slug: String,
    pub file_name: String,
    pub body: Body,
    /// The earliest time at which students may see it: 0 for now, or [`NEVER`].
    pub earliest: i64,
    /// True if Canvas listed this document for students, for example in the Files tab, so that they needed no link to
    /// it.
    pub is_listed: bool,
    /// The name of the fallback module, used if no Canvas module lists this document. Empty if there is no fallback.
    pub shelf: &'static str,
}

pub(super) enum Body {
    /// A page that is not converted yet. `folder` is the base of its relative links.
    Html { html: String, folder: String },
    /// A file, or a converted page.
    Stored(StoredFile),
}

impl Document {
    pub(super) fn new(title: &str, body: Body) -> Self {
        let title = values::title(title, "Untitled");
        Self {
            title,
            slug: String::new(),
            file_name: String::new(),
            body,
            earliest: 0,
            is_listed: true,
            shelf: "Pages",
        }
    }

    pub(super) fn folder(&self) -> &str {
        match &self.body {
            Body::Html { folder, .. } => folder,
            Body::Stored(_) => "",
        }
    }
}

/// Canvas's settings that hide a file or folder from students, always or outside certain dates.
#[derive(Clone, Copy, Default)]
struct Restriction {
    earliest: i64,
    is_unlisted: bool,
    has_end: bool,
}

impl Restriction {
    fn read(element: &Element) -> Self {
        let earliest = if flag(element, "locked") { Some(NEVER) } else { values::date(element.value("unlock_at")) };
        let has_end = values::date(element.value("lock_at")).is_some();
        Self { earliest: earliest.unwrap_or(0), is_unlisted: flag(element, "hidden"), has_end }
    }

    fn and(self, other: Self) -> Self {
        Self {
            earliest: self.earliest.max(other.earliest),
            is_unlisted: self.is_unlisted || other.is_unlisted,
            has_end: self.has_end || other.has_end,
        }
    }
}

/// The access restrictions on files and folders, read from Canvas's `files_meta.xml`.
pub(super) struct FileRules {
    /// Each file's restrictions, keyed by its Canvas identifier.
    files: HashMap<String, Restriction>,
    /// Each folder's restrictions, keyed by its path in the export.
    folders: HashMap<String, Restriction>,
}

impl FileRules {
    fn of(&self, id: &str, path: &str) -> Restriction {
        let folders = path.match_indices('/').filter_map(|(end, _)| self.folders.get(&path[..end]));
        folders.chain(self.files.get(id)).copied().fold(Restriction::default(), Restriction::and)
    }
}

impl<R: Read + Seek> Converter<R> {
    pub(super) fn read_file_rules(&mut self) -> FileRules {
        let meta = self.settings_file("files_meta.xml");
        let file = |it: &Element| (it.attribute("identifier").to_owned(), Restriction::read(it));
        let folder = |it: &Element| (format!("{FILES}{}", it.attribute("path")), Restriction::read(it));
        FileRules {
            files: meta.descendants("file").into_iter().map(file).collect(),
            folders: meta.descendants("folder").into_iter().map(folder).collect(),
        }
    }

    /// Adds a page, giving it a unique slug and file name. Returns its index in `self.documents`.
    pub(super) fn add_page(&mut self, page: Document) -> usize {
        let slug = self.names.materials.slug(&page.title, "page");
        let file_name = self.names.files.file(&format!("{slug}.md"));
        self.documents.push(Document { slug, file_name, ..page });
        self.documents.len() - 1
    }

    pub(super) fn add_web_content(&mut self, resource: &Resource, rules: &FileRules) {
        for (position, path) in resource.files.iter().enumerate() {
            if self.contents.cartridge.is_read(path) {
                continue;
            }
            let extension = path.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
            let is_page = matches!(&*extension, "html" | "htm") && !path.starts_with(FILES);
            let added =
                if is_page { self.add_wiki_page(path) } else { self.add_file(path, rules.of(&resource.id, path)) };
            let Some(index) = added else { continue };
            if resource.is_for_staff {
                self.documents[index].earliest = NEVER;
            }
            if position == 0 {
                self.targets.by_id.insert(resource.id.clone(), Target::Document(index));
            }
        }
    }

    /// Adds the files that are in `web_resources/` but are missing from the export's manifest.
    pub(super) fn add_unlisted_files(&mut self, rules: &FileRules) {
        for path in self.contents.cartridge.unread().iter().filter(|path| path.starts_with(FILES)) {
            self.add_file(path, Restriction { is_unlisted: true, ..rules.of("", path) });
        }
    }

    fn add_wiki_page(&mut self, path: &str) -> Option<usize> {
        let html = Some(self.text(path)).filter(|html| !html.is_empty())?;
        let head = Head::read(&html);
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        let mut page = Document::new(&values::title(&head.title, name), Body::Html { html, folder: folder.into() });
        let opens = ["publish_at", "unlock_at"].into_iter().filter_map(|name| values::date(head.meta(name))).max();
        let is_scheduled = values::date(head.meta("publish_at")).is_some();
        let is_hidden = (values::is_unpublished(head.meta("workflow_state")) && !is_scheduled)
            || ["hide_from_students", "only_visible_to_overrides"].iter().any(|name| head.meta(name) == "true");
        page.earliest = if is_hidden { NEVER } else { opens.unwrap_or(0) };
        if head.meta("front_page") == "true" {
            page.shelf = "";
        } else {
            page.is_listed = !self.hidden_tabs.contains(&PAGES_TAB);
        }
        let index = self.add_page(page);
        self.targets.add_path(path, index);
        if self.documents[index].shelf.is_empty() {
            self.targets.front_page = Some(index);
        }
        Some(index)
    }

    fn add_file(&mut self, path: &str, restriction: Restriction) -> Option<usize> {
        let original = path.strip_prefix(FILES).unwrap_or(path);
        let bytes =
            self.contents.cartridge.file(path).map_err(|message| self.notes.left_out(original, message)).ok()?;
        let name = self.names.files.file(file_name(path));
        let (stem, extension) = name.rsplit_once('.').unwrap_or((&name, ""));
        let is_picture = ["png", "jpg", "jpeg", "gif", "svg", "webp", "bmp"].contains(&&*extension.to_lowercase());
        let file = StoredFile::of(&name, &bytes);
        self.contents.paths.insert(file.digest.clone(), path.to_owned());
        if restriction.has_end {
            self.notes.left_out(&format!("materials/{name}"), "the date from which Canvas hid it again");
        }
        self.documents.push(Document {
            slug: self.names.materials.slug(stem, "file"),
            file_name: name.clone(),
            earliest: restriction.earliest,
            is_listed: !restriction.is_unlisted && !self.hidden_tabs.contains(&FILES_TAB),
            shelf: if is_picture { "Pictures" } else { "Files" },
            ..Document::new(file_name(path), Body::Stored(file))
        });
        self.targets.add_path(path, self.documents.len() - 1);
        Some(self.documents.len() - 1)
    }

    /// Adds a discussion or an announcement. A graded discussion becomes an assignment, and the others become pages.
    pub(super) fn add_discussion(&mut self, resource: &Resource, by_id: &HashMap<&str, &Resource>) {
        let topic = self.xml(resource.main_file());
        if topic.name.is_empty() {
            return;
        }
        let meta_file = resource.dependent_files(by_id).into_iter().find(|path| !path.starts_with(FILES));
        let meta = meta_file.map_or_default(|path| self.xml(path));
        let html = with_attachments(&topic);
        if let Some(settings) = meta.child("assignment") {
            return self.add_task(&resource.id, Task::new(settings.clone(), html, TaskKind::Discussion));
        }
        let mut page = Document::new(topic.value("title"), Body::Html { html, folder: String::new() });
        let (state, posted) = (meta.value("workflow_state"), values::date(meta.value("delayed_post_at")));
        let message = if meta.value("type") == "announcement" {
            (page.earliest, page.shelf) = (NEVER, super::release::ANNOUNCEMENTS);
            "it was an announcement, and is a hidden page so that nobody gets it again"
        } else {
            let is_hidden = values::is_unpublished(state) && !(state == "post_delayed" && posted.is_some());
            page.earliest = if is_hidden { NEVER } else { posted.unwrap_or(0) };
            page.is_listed = !self.hidden_tabs.contains(&DISCUSSIONS_TAB);
            "it was a discussion, and is a page; students can answer in a thread"
        };
        let index = self.add_page(page);
        self.notes.changed(&self.subject(&Source::Document(index)), message);
        self.targets.by_id.insert(resource.id.clone(), Target::Document(index));
    }

    /// Saves a web link's URL, to be listed later on its module's overview page. Links to external tools (LTI) are left
    /// out.
    pub(super) fn add_web_link(&mut self, resource: &Resource) {
        let link = self.xml(resource.main_file());
        if let Some(url) = link.child("url") {
            self.web_links.insert(resource.id.clone(), url.attribute("href").to_owned());
        } else if !link.name.is_empty() {
            self.notes.left_out(&values::quoted(link.value("title")), super::modules::EXTERNAL_TOOL);
        }
    }

    pub(super) fn convert_pages(&mut self) {
        for index in 0..self.documents.len() {
            let Body::Html { html, .. } = &mut self.documents[index].body else { continue };
            let html = std::mem::take(html);
            let body = self.convert_html(&html, &Source::Document(index));
            let document = &mut self.documents[index];
            let heading = format!("# {}", crate::questions::escape_markdown(&document.title));
            let text = if body.starts_with("# ") { body } else { format!("{heading}\n\n{body}") };
            let text = format!("{}\n", text.trim_end());
            let file = StoredFile::of(&document.file_name, text.as_bytes());
            self.contents.pages.insert(file.digest.clone(), text);
            document.body = Body::Stored(file);
        }
    }
}

/// Returns the HTML text of a Common Cartridge discussion or assignment, followed by links to its attachments.
pub(super) fn with_attachments(element: &Element) -> String {
    let text = element.value("text");
    let is_plain = element.child("text").is_some_and(|text| text.attribute("texttype") == "text/plain");
    let mut html = if is_plain { escape_html(text).replace('\n', "<br>") } else { text.to_owned() };
    for attachment in element.descendants("attachment").into_iter().filter(|it| it.attribute("role") != "Instructor") {
        let address = attachment.attribute("href");
        html.extend(["<p>Attachment: ", &*anchor(address, &percent_decode(file_name(address))), "</p>"]);
    }
    html
}

/// Returns an HTML link.
pub(super) fn anchor(address: &str, label: &str) -> String {
    format!("<a href=\"{}\">{}</a>", escape_html(address), escape_html(label))
}

pub(super) fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}
