//! Rewrites Canvas's links as relative paths in the course folder.
//!
//! Canvas exports links with placeholders such as `$WIKI_REFERENCE$/pages/NAME` (`lib/cc/cc_helper.rb`).

use std::collections::HashMap;
use std::io::{Read, Seek};

use crate::questions::{Page, percent_decode};

use super::Converter;
use super::materials::{Body, Document};
use super::values;
use crate::folder::file_name;

/// The maximum size of a syllabus or a description.
const MAX_BODY_BYTES: usize = 64 * 1024;

/// Something that a link can point to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Target {
    /// An index into the converter's documents.
    Document(usize),
    /// An index into the converter's tasks.
    Task(usize),
    Syllabus,
}

/// Identifies the text in which a link appears, such as a page or an assignment's description.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Source {
    Document(usize),
    Task(usize),
    Syllabus,
    /// The questions in the file with this path.
    Questions(String),
}

/// Lookup tables for finding the page, file or assignment that a Canvas link points to.
#[derive(Default)]
pub(super) struct Targets {
    pub by_id: HashMap<String, Target>,
    /// The documents by their lowercase path in the export.
    by_path: HashMap<String, usize>,
    /// The documents by their lowercase file name. `None` if several have that name.
    by_name: HashMap<String, Option<usize>>,
    pub front_page: Option<usize>,
    pub has_syllabus: bool,
    /// The documents that each text links to.
    pub links: HashMap<Source, Vec<usize>>,
}

impl Targets {
    pub(super) fn add_path(&mut self, path: &str, document: usize) {
        let path = path.to_lowercase();
        self.by_name.entry(file_name(&path).to_owned()).and_modify(|only| *only = None).or_insert(Some(document));
        self.by_path.insert(path, document);
    }

    /// Finds a file by its path relative to `folder`.
    pub(super) fn file(&self, folder: &str, path: &str) -> Option<usize> {
        let mut parts: Vec<&str> = Vec::new();
        for part in folder.split('/').chain(path.split('/')) {
            match part {
                "" | "." => {}
                ".." => parts.truncate(parts.len().saturating_sub(1)),
                part => parts.push(part),
            }
        }
        let path = parts.join("/").to_lowercase();
        // Older exports write a space as a plus sign.
        let paths = [path.clone(), path.replace('+', " ")];
        let exact = paths.iter().find_map(|path| self.by_path.get(path).copied());
        exact.or_else(|| paths.iter().find_map(|path| *self.by_name.get(file_name(path))?))
    }

    /// Finds the target of a link. `path` is the link's URL, percent-decoded and without its query string. A relative
    /// path is resolved against `folder`, the export's folder for the page that contains the link.
    fn find(&self, folder: &str, path: &str) -> Option<Target> {
        let after = |token: &str| path.split_once(token).map(|(_, rest)| rest);
        if let Some(file) = after("$IMS-CC-FILEBASE$").or_else(|| after("$IMS_CC_FILEBASE$")) {
            return self.file("web_resources", file).map(Target::Document);
        }
        let Some(rest) = after("_REFERENCE$") else {
            return self.file(folder, path).filter(|_| !path.starts_with('/')).map(Target::Document);
        };
        let parts: Vec<&str> = rest.split('/').filter(|part| !part.is_empty()).collect();
        if let Some(target) = parts.iter().rev().find_map(|part| self.by_id.get(*part)) {
            return Some(*target);
        }
        match *parts {
            [] => self.front_page.map(Target::Document),
            ["assignments", "syllabus"] => self.has_syllabus.then_some(Target::Syllabus),
            ["pages" | "wiki", name] => self.file("wiki_content", &format!("{name}.html")).map(Target::Document),
            _ => None,
        }
    }
}

impl<R: Read + Seek> Converter<R> {
    /// Converts HTML to Markdown, and rewrites its Canvas links as paths in the course folder.
    pub(super) fn convert_html(&mut self, html: &str, source: &Source) -> String {
        let page = Page::convert(html, &mut |address: &str| self.resolve(address, source));
        let subject = self.subject(source);
        for kind in page.dropped {
            self.notes.left_out(&subject, format!("it contained a {kind}, which Markdown can't hold"));
        }
        values::body(&page.markdown, usize::MAX)
    }

    /// Converts a syllabus or a description. A text that exceeds the size limit is moved to a new page, and is replaced
    /// by a link to that page.
    pub(super) fn convert_body(&mut self, html: &str, source: &Source, title: &str) -> String {
        let markdown = self.convert_html(html, source);
        if markdown.len() <= MAX_BODY_BYTES {
            return markdown;
        }
        let body = Body::Html { html: html.to_owned(), folder: String::new() };
        let page = self.add_page(Document { is_listed: false, ..Document::new(title, body) });
        let address = self.link(Target::Document(page), source);
        self.notes.changed(&self.subject(source), format!("it is longer than 64 KiB, so it links to {address}"));
        format!("See [{}]({address}).", crate::questions::escape_markdown(title))
    }

    /// Translates a link's URL for use in the course folder. If the link can't be kept, returns `None` and adds a note
    /// for the user.
    pub(super) fn resolve(&mut self, address: &str, source: &Source) -> Option<String> {
        let subject = self.subject(source);
        let address = if address.starts_with("//") { format!("https:{address}") } else { address.to_owned() };
        let scheme = address.split_once(':').map_or_default(|(scheme, _)| scheme.to_ascii_lowercase());
        let path = percent_decode(address.split(['?', '#']).next().unwrap_or_default());
        let is_web = matches!(&*scheme, "http" | "https" | "ftp" | "mailto" | "tel");
        if is_web && !path.contains("FILEBASE$") {
            if is_in_canvas(&path) {
                self.notes.changed(&subject, format!("it still links to Canvas: {path}"));
            }
            return Some(address);
        }
        let folder = match source {
            Source::Document(document) => self.documents[*document].folder(),
            _ => "",
        };
        if let Some(target) = self.targets.find(folder, &path) {
            return Some(self.link(target, source));
        }
        let message: String = match path.split_once("$/").map_or(&*path, |(_, rest)| rest) {
            _ if scheme == "data" => "a picture that was pasted into the text".into(),
            _ if scheme == "javascript" => "it contained a script, which Markdown can't hold".into(),
            _ if path.contains("$/external_tools") => "content from an external tool (LTI)".into(),
            _ if path.contains("COURSE_REFERENCE$") && !path.contains("file") => {
                format!("the link to Canvas's own page /{}", path.split_once("$/").unwrap_or_default().1)
            }
            "" => "a link or picture without a target".into(),
            rest => format!("the link to {rest}, which is not in the export"),
        };
        self.notes.left_out(&subject, message);
        None
    }

    /// Returns the relative path from `source` to `target`. A link to a page or file is also recorded, because it can
    /// affect when that material is released.
    pub(super) fn link(&mut self, target: Target, source: &Source) -> String {
        let path = match target {
            Target::Document(document) => {
                self.targets.links.entry(source.clone()).or_default().push(document);
                let name = &self.documents[document].file_name;
                if matches!(source, Source::Document(_)) {
                    return name.clone();
                }
                format!("materials/{name}")
            }
            Target::Task(task) => self.subject(&Source::Task(task)),
            Target::Syllabus => self.subject(&Source::Syllabus),
        };
        let to_top = match source {
            Source::Syllabus => "",
            Source::Document(_) | Source::Questions(_) => "../",
            Source::Task(_) => "../../",
        };
        format!("{to_top}{path}")
    }

    /// Returns the path of `source` in the course folder, such as `assignments/hw1/task.md`. Conversion notes use this
    /// path as their subject.
    pub(super) fn subject(&self, source: &Source) -> String {
        match source {
            Source::Document(document) => format!("materials/{}", self.documents[*document].file_name),
            Source::Task(task) => format!("assignments/{}/task.md", self.tasks[*task].slug),
            Source::Syllabus => "syllabus.md".into(),
            Source::Questions(_) => "questions".into(),
        }
    }
}

/// Returns true if a web address points into a Canvas course, which needs a Canvas account.
fn is_in_canvas(address: &str) -> bool {
    let parts: Vec<&str> = address.split('/').skip(2).collect();
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit() || byte == b'~');
    match *parts {
        [host, "courses" | "users" | "assessment_questions", number, ..] => {
            is_number(number) && (host.contains("instructure") || host.contains("canvas") || parts.contains(&"files"))
        }
        [_, first, ..] => first.starts_with("media_objects") || first.starts_with("media_attachments"),
        _ => false,
    }
}
