//! Converts a Canvas export (`.imscc`) to a [`Course`].
//!
//! An export is an IMS Common Cartridge with Canvas's own files beside the standard ones. The reader follows Canvas's
//! exporter (`lib/cc` in `instructure/canvas-lms`). Course exports use version 1.1 of the standard, and Canvas Commons
//! uses 1.3, which stores assignments differently.
//!
//! The conversion has three steps, because a link can point to anything in the course:
//!
//! 1. Give every page, file and assignment its name (`materials.rs`, `assignments.rs`, `modules.rs`).
//! 2. Convert the texts, and record who links to whom (`links.rs`).
//! 3. Decide when students see each material (`release.rs`). Nothing that Canvas hid becomes visible.
//!
//! Whatever doesn't arrive as it was gets a [`Note`]. Only an unreadable archive is an error.
//!
//! Where Lectern has no equivalent, the conversion shows students less. Many courses keep solutions in a hidden Files
//! tab, which a plain copy would publish.

mod assignments;
mod cartridge;
mod links;
mod materials;
mod modules;
mod quizzes;
mod release;
mod rubrics;
mod settings;
mod values;
mod zones;

use std::collections::{HashMap, HashSet};
use std::io::{Read, Seek};

use crate::questions::{Element, Page};

use crate::{Course, Problem, Result, StoredFile};
use assignments::Task;
use cartridge::{Cartridge, Resource};
use links::{Source, Targets};
use materials::Document;
use values::Names;

/// A difference between the course in Canvas and the converted course.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Note {
    /// True if something was left out. False if it was converted with changes.
    pub is_left_out: bool,
    /// The item that this note is about: its path in the course folder if it has one, or else its title in Canvas.
    pub subject: String,
    /// Describes the difference.
    pub message: String,
}

/// A converted course.
pub struct Conversion<R> {
    /// The course. Its time zone is empty unless the export names one.
    pub course: Course,
    /// Everything that was left out or changed.
    pub notes: Vec<Note>,
    /// The contents of the course's files.
    pub contents: Contents<R>,
}

/// Provides the bytes of a converted course's files.
pub struct Contents<R> {
    cartridge: Cartridge<R>,
    /// The converted pages, by digest.
    pages: HashMap<String, String>,
    /// The paths of the files in the export, by digest.
    paths: HashMap<String, String>,
}

impl<R: Read + Seek> Contents<R> {
    /// Returns the bytes of one of the course's files.
    pub fn read(&mut self, file: &StoredFile) -> std::io::Result<Vec<u8>> {
        if let Some(page) = self.pages.get(&file.digest) {
            return Ok(page.clone().into_bytes());
        }
        let path = self.paths.get(&file.digest).map_or("", String::as_str);
        self.cartridge.file(path).map_err(|message| std::io::Error::other(format!("{}: {message}", file.name)))
    }
}

/// Converts a Canvas export (an `.imscc` zip file) to a Lectern course.
pub fn convert<R: Read + Seek>(reader: R) -> Result<Conversion<R>> {
    let mut cartridge = Cartridge::open(reader)?;
    let manifest = cartridge.xml(cartridge::MANIFEST).map_err(|message| Problem::new(cartridge::MANIFEST, message))?;
    let resources = cartridge.resources(&manifest);
    let mut converter = Converter {
        contents: Contents { cartridge, pages: HashMap::new(), paths: HashMap::new() },
        course: Course::default(),
        notes: Notes::default(),
        targets: Targets::default(),
        documents: Vec::new(),
        tasks: Vec::new(),
        names: AllNames::default(),
        web_links: HashMap::new(),
        hidden_tabs: Vec::new(),
        bank_files: Vec::new(),
    };
    converter.run(&manifest, &resources)?;
    let Converter { contents, course, notes, .. } = converter;
    contents.cartridge.check_budget()?;
    Ok(Conversion { course, notes: notes.list, contents })
}

/// Collects notes without duplicates.
#[derive(Default)]
struct Notes {
    list: Vec<Note>,
    seen: HashSet<Note>,
}

impl Notes {
    fn left_out(&mut self, subject: &str, message: impl AsRef<str>) {
        self.push(true, subject, message.as_ref());
    }

    fn changed(&mut self, subject: &str, message: impl AsRef<str>) {
        self.push(false, subject, message.as_ref());
    }

    fn push(&mut self, is_left_out: bool, subject: &str, message: &str) {
        let note = Note { is_left_out, subject: values::line(subject, 300), message: values::line(message, 1_000) };
        if self.seen.insert(note.clone()) {
            self.list.push(note);
        }
    }
}

/// The slugs and file names already in use. Each field is a separate namespace.
#[derive(Default)]
struct AllNames {
    materials: Names,
    files: Names,
    assignments: Names,
    groups: Names,
}

struct Converter<R> {
    contents: Contents<R>,
    course: Course,
    notes: Notes,
    targets: Targets,
    /// The pages and files that will become materials.
    documents: Vec<Document>,
    /// The assignments, quizzes and graded discussions that will become Lectern assignments.
    tasks: Vec<Task>,
    names: AllNames,
    /// The URL of each web link, keyed by its resource identifier in the manifest.
    web_links: HashMap<String, String>,
    /// The ids of the Canvas navigation tabs, such as Files or Pages, that were hidden from students.
    hidden_tabs: Vec<i64>,
    /// The paths of the question banks that the manifest lists as Common Cartridge resources.
    bank_files: Vec<String>,
}

impl<R: Read + Seek> Converter<R> {
    fn run(&mut self, manifest: &Element, resources: &[Resource]) -> Result<()> {
        let settings = self.settings_file("course_settings.xml");
        self.read_settings(manifest, &settings);
        let rules = self.read_file_rules();
        let by_id: HashMap<&str, &Resource> = resources.iter().map(|it| (it.id.as_str(), it)).collect();
        // Add quizzes first, because Canvas's New Quizzes tool exports each quiz a second time, as an assignment.
        for resource in resources.iter().filter(|resource| resource.is_quiz()) {
            self.add_quiz(resource, &by_id);
        }
        for resource in resources.iter().filter(|resource| !resource.is_quiz()) {
            self.add_resource(resource, &by_id, &rules);
        }
        self.add_unlisted_files(&rules);
        let syllabus = self.settings_text("syllabus.html");
        self.targets.has_syllabus = !Page::convert(&syllabus, &mut |_: &str| None).markdown.is_empty();
        let modules = self.read_modules(manifest);

        self.convert_assignments(&settings)?;
        self.course.about.syllabus = self.convert_body(&syllabus, &Source::Syllabus, "Syllabus");
        self.convert_pages();
        self.finish_materials(&modules);
        self.report_unread();
        self.report_limits();
        Ok(())
    }

    fn add_resource(&mut self, resource: &Resource, by_id: &HashMap<&str, &Resource>, rules: &materials::FileRules) {
        let kind = &*resource.kind;
        if resource.is_fallback {
            for path in &resource.files {
                self.contents.cartridge.ignore(path);
            }
        } else if kind.starts_with("assignment_xml") || resource.file_named("assignment_settings.xml").is_some() {
            self.add_assignment(resource);
        } else if kind.starts_with("imsdt") {
            self.add_discussion(resource, by_id);
        } else if kind.starts_with("imswl") || kind.starts_with("imsbasiclti") {
            self.add_web_link(resource);
        } else if kind == "webcontent" {
            self.add_web_content(resource, rules);
        }
    }

    /// Parses an XML file. Returns an empty element and adds a note if that fails.
    fn xml(&mut self, path: &str) -> Element {
        self.contents.cartridge.xml(path).unwrap_or_else(|message| {
            self.notes.left_out(path, message);
            Element::default()
        })
    }

    /// Reads a text file. Returns an empty string and adds a note if that fails.
    fn text(&mut self, path: &str) -> String {
        let bytes = self.contents.cartridge.text_bytes(path).unwrap_or_else(|message| {
            self.notes.left_out(path, message);
            Vec::new()
        });
        crate::questions::read_text(&bytes)
    }

    /// Parses an optional file in `course_settings/`.
    fn settings_file(&mut self, name: &str) -> Element {
        let path = format!("course_settings/{name}");
        if self.contents.cartridge.has_content(&path) { self.xml(&path) } else { Element::default() }
    }

    fn settings_text(&mut self, name: &str) -> String {
        let path = format!("course_settings/{name}");
        if self.contents.cartridge.has_content(&path) { self.text(&path) } else { String::new() }
    }

    /// Adds a "left out" note for everything in the export that the conversion didn't read, such as calendar events.
    fn report_unread(&mut self) {
        for (file, element, message) in [
            ("events.xml", "event", "Lectern has no calendar events"),
            ("learning_outcomes.xml", "learningOutcome", "Lectern has no learning outcomes"),
            ("external_feeds.xml", "externalFeed", "Lectern has no external feeds"),
        ] {
            for found in self.settings_file(file).descendants(element) {
                self.notes.left_out(&values::quoted(found.value("title")), message);
            }
        }
        for name in ["canvas_export.txt", "context.xml", "media_tracks.xml", "lti_context_controls.xml"] {
            self.contents.cartridge.ignore(&format!("course_settings/{name}"));
        }
        for path in self.contents.cartridge.unread() {
            let is_empty = path.starts_with("course_settings/")
                && self.contents.cartridge.xml(&path).is_ok_and(|root| root.children.is_empty());
            if !is_empty {
                self.notes.left_out(&path, "Lectern can't use this part of the export");
            }
        }
    }

    /// Adds a note for each of the cluster's limits that the course exceeds.
    fn report_limits(&mut self) {
        let course = &self.course;
        for (count, limit, kind) in [
            (course.materials.len(), 2_000, "pages and files"),
            (course.modules.len(), 500, "modules"),
            (course.assignments.len(), 1_000, "assignments"),
            (course.groups.len(), 50, "groups"),
            (course.items.len(), 10_000, "questions"),
        ] {
            if count > limit {
                self.notes.changed("course.toml", format!("it has {count} {kind}; delete all but {limit} to apply it"));
            }
        }
    }
}

#[cfg(test)]
mod tests;
