//! Imports QTI 1.2 as written by Canvas, New Quizzes and converters. The input is either a single XML file, or an
//! archive with a quiz, a question bank or a whole course.
//!
//! Supports single-choice, true/false, multiple-answer, numeric, short text, ordering, matching, categorization,
//! fill-in-the-blank and essay questions, with points and feedback. The parser follows Canvas's exporter (`lib/cc/qti`)
//! and the New Quizzes importer (`instructure/qti`).

pub(crate) mod assessments;
mod item;
mod package;
mod parts;
mod scoring;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::io::{Read, Seek};

use lectern_proto::v1::ItemContent;

use crate::questions::Problem;
use crate::questions::html::{Format, to_markdown};
use crate::questions::imported::{
    Imported, Location, Note, Passage, Question, missing_file_remarks, quote, quote_long,
};
use crate::questions::limits::{Budget, MAX_ELEMENTS, too_many_elements};
use crate::questions::xml::Element;
use package::{Document, Package};

/// The name of the default bank, which holds questions that were never assigned to a bank. This name is not used as a
/// topic.
const UNFILED_BANK: &str = "unfiled questions";

pub(crate) fn read_archive(source: impl Read + Seek) -> Result<Imported, Problem> {
    let mut package = Package::open(source).map_err(|message| Problem::new(1, message))?;
    let sources = package.sources().map_err(|message| Problem::new(1, message))?;
    let (mut documents, mut notes, mut elements) = (Vec::new(), Vec::new(), 0);
    for name in sources {
        match package.document(&name) {
            Ok(document) => {
                elements += document.root.count();
                if elements > MAX_ELEMENTS {
                    return Err(too_many_elements());
                }
                documents.push(document);
            }
            Err(message) => notes.push(Note { location: Location { file: name, line: 1 }, message, left_out: 1 }),
        }
    }
    let mut importer = Importer::new(&documents, |path| package.find(path));
    importer.imported.notes = notes;
    let mut quizzes = Vec::new();
    for document in &documents {
        let before = importer.imported.questions.len();
        importer.document(document);
        importer.budget.check()?;
        if importer.imported.questions.len() > before {
            quizzes.push(&*document.name);
        }
    }
    let mut result = importer.finish();
    for name in quizzes {
        result.notes.extend(package.description(name).and_then(|(path, meta)| description_note(path, &meta)));
    }
    Ok(result)
}

pub(crate) fn read_file(bytes: &[u8]) -> Result<Imported, Problem> {
    let document = package::read("", bytes)?;
    let mut importer = Importer::new(std::slice::from_ref(&document), |_| None);
    importer.document(&document);
    importer.budget.check()?;
    Ok(importer.finish())
}

/// Returns a note that quotes the quiz's description, if it has one. The questions may depend on that text.
fn description_note(file: String, meta: &Element) -> Option<Note> {
    let description = to_markdown(&meta.child("description")?.text, Format::Html, &mut Vec::new());
    (!description.is_empty()).then(|| Note {
        message: format!(
            "the quiz {} begins with {}, which its questions may need; copy it into them, or into the description of \
             your quiz",
            quote(meta.value("title")),
            quote_long(&description)
        ),
        location: Location { file, line: meta.child("description").map_or(1, |it| it.line) },
        left_out: 0,
    })
}

/// Maps a QTI item's (file, line, identifier) to the index and points of each question imported from it.
type Placed = HashMap<(String, usize, String), Vec<(usize, i64)>>;

struct Importer<F> {
    imported: Imported,
    /// Resolves a path used in a question to a file in the archive.
    find: F,
    /// The identifiers of the question banks that this import contains.
    banks: HashSet<String>,
    /// The questions imported so far, keyed by their identifier in the bank and their part number. Used to detect
    /// duplicates, since an exported quiz contains copies of the questions that it takes from a bank.
    known: HashMap<(String, usize), KnownQuestion>,
    placed: Placed,
    duplicates: usize,
    budget: Budget,
    /// The reading passages that questions refer to explicitly, keyed by identifier.
    stimuli: BTreeMap<String, Passage>,
    passage: Option<Passage>,
}

struct KnownQuestion {
    /// The question's index in `Imported::questions`.
    index: usize,
    /// The question as it appears in the file, before any passage is prepended.
    item: ItemContent,
}

impl KnownQuestion {
    /// Returns true if `other` is the same question. Ignores topics and points, since a quiz may override the points.
    fn is_same_question(&self, other: &ItemContent) -> bool {
        let normalized = ItemContent { points: other.points, topics: other.topics.clone(), ..self.item.clone() };
        normalized == *other
    }
}

/// The context that an item inherits from its file, quiz, bank and group.
#[derive(Clone, Copy, Default)]
struct Scope<'a> {
    file: &'a str,
    /// The title of the enclosing quiz.
    title: &'a str,
    /// The points per question, if the enclosing group sets them.
    points: Option<&'a str>,
    topic: &'a str,
}

impl<F: Fn(&str) -> Option<String>> Importer<F> {
    fn new(documents: &[Document], find: F) -> Self {
        let banks = documents.iter().flat_map(|document| document.root.descendants("objectbank"));
        Self {
            imported: Imported::default(),
            find,
            banks: banks.map(|bank| bank.attribute("ident").to_owned()).collect(),
            known: HashMap::new(),
            placed: Placed::new(),
            duplicates: 0,
            budget: Budget::default(),
            stimuli: BTreeMap::new(),
            passage: None,
        }
    }

    fn note(&mut self, scope: Scope<'_>, line: usize, message: String, left_out: usize) {
        let location = Location { file: scope.file.to_owned(), line };
        self.imported.notes.push(Note { location, message, left_out });
    }

    fn document(&mut self, document: &Document) {
        let scope = Scope { file: &document.name, ..Scope::default() };
        self.imported.notes.extend(document.notes.iter().cloned());
        self.collect_stimuli(&document.root, scope);
        if document.root.name == "item" {
            self.item(&document.root, scope);
        } else {
            self.section(&document.root, scope);
        }
        self.end_passage();
        for (_, passage) in std::mem::take(&mut self.stimuli) {
            self.imported.notes.extend(passage.into_note());
        }
    }

    /// Collects the passages that questions refer to by identifier. These passages can appear anywhere in the document.
    fn collect_stimuli(&mut self, root: &Element, scope: Scope<'_>) {
        let items = root.descendants("item");
        let referenced: HashSet<&str> = items.iter().filter_map(|item| item::metadata(item, PARENT_STIMULUS)).collect();
        for text in
            items.into_iter().filter(|item| referenced.contains(item.attribute("ident")) && item::is_passage(item))
        {
            let passage = self.read_passage(text, scope);
            self.stimuli.insert(text.attribute("ident").to_owned(), passage);
        }
    }

    fn read_passage(&mut self, text: &Element, scope: Scope<'_>) -> Passage {
        let mut missing = Vec::new();
        let markdown = item::passage(text, &mut missing);
        for remark in missing_file_remarks(&missing, &self.find) {
            self.note(scope, text.line, remark, 0);
        }
        Passage::new(markdown, Location { file: scope.file.to_owned(), line: text.line })
    }

    fn end_passage(&mut self) {
        self.imported.notes.extend(self.passage.take().and_then(Passage::into_note));
    }

    fn section(&mut self, section: &Element, scope: Scope<'_>) {
        let title = Some(section.attribute("title")).filter(|title| !title.is_empty() && section.name == "assessment");
        let bank = (section.name == "objectbank").then(|| item::metadata(section, "bank_title")).flatten();
        let selection = section.child("selection_ordering").and_then(|it| it.child("selection"));
        let points =
            selection.and_then(|it| it.descendants("points_per_item").first().map(|points| points.text.trim()));
        let scope = Scope {
            title: title.unwrap_or(scope.title),
            topic: bank.unwrap_or(scope.topic),
            points: points.or(scope.points),
            ..scope
        };
        if let Some(selection) = selection.filter(|_| section.child("item").is_none()) {
            self.check_bank_selection(selection, scope);
        }
        for child in &section.children {
            // Stop if a limit is exceeded. The caller reports the error.
            if self.budget.check().is_err() {
                return;
            }
            match &*child.name {
                "item" => self.item(child, scope),
                "bankentry_item" => self.bank(child.attribute("sourcebank_ref"), 1, child.line, scope),
                "questestinterop" | "assessment" | "section" | "objectbank" => self.section(child, scope),
                _ => {}
            }
        }
        // The end of a question group (a `section` element) doesn't end the current passage.
        if section.name != "section" {
            self.end_passage();
        }
    }

    /// Handles a group that has no questions of its own and draws them from a bank instead.
    fn check_bank_selection(&mut self, selection: &Element, scope: Scope<'_>) {
        if let Some(bank) = selection.descendants("sourcebank_ref").first() {
            let count = selection.value("selection_number").parse().unwrap_or(1);
            self.bank(bank.text.trim(), count, selection.line, scope);
        }
    }

    /// Adds a note if a quiz draws `count` questions from a bank that this import doesn't contain.
    fn bank(&mut self, bank: &str, count: usize, line: usize, scope: Scope<'_>) {
        if self.banks.contains(bank) {
            return;
        }
        let quiz = if scope.title.is_empty() { "this quiz".into() } else { format!("the quiz {}", quote(scope.title)) };
        let questions = if count == 1 { "1 question".into() } else { format!("{count} questions") };
        let message = format!(
            "{quiz} draws {questions} from a question bank that is not in this file; export the whole course, which \
             includes its question banks"
        );
        self.note(scope, line, message, count);
    }

    fn item(&mut self, element: &Element, scope: Scope<'_>) {
        let ident = element.attribute("ident");
        if item::is_passage(element) {
            self.budget.add_skipped();
            if !self.stimuli.contains_key(ident) {
                self.end_passage();
                self.passage = Some(self.read_passage(element, scope));
            }
            return;
        }
        // A quiz question refers to the bank question that it was copied from.
        let origin = item::metadata(element, "assessment_question_identifierref").unwrap_or(ident);
        match item::read(element, scope.points) {
            Ok(drafts) => {
                let mut parts = Vec::new();
                for (draft, part) in drafts.into_iter().zip(0..) {
                    let points = draft.item.points;
                    parts.push((self.add_question(element, draft, (origin, part), scope), points));
                }
                self.placed.insert((scope.file.to_owned(), element.line, ident.to_owned()), parts);
            }
            Err(message) => {
                self.budget.add_skipped();
                let quoted_prompt = quote(&item::passage(element, &mut Vec::new()));
                self.note(scope, element.line, format!("{message} ({quoted_prompt})"), 1);
            }
        }
    }

    /// Adds a question, or merges it into an earlier copy. `origin` holds the source item's identifier and the
    /// question's part number. Returns the question's index.
    fn add_question(
        &mut self,
        element: &Element,
        mut draft: item::Draft,
        origin: (&str, usize),
        scope: Scope<'_>,
    ) -> usize {
        if !scope.topic.is_empty() && scope.topic.to_lowercase() != UNFILED_BANK {
            draft.item.topics.push(scope.topic.to_lowercase());
        }
        let quoted_prompt = quote(&draft.item.prompt);
        let passage = item::metadata(element, PARENT_STIMULUS)
            .and_then(|parent| self.stimuli.get_mut(parent))
            .or(self.passage.as_mut());
        let origin = (origin.0.to_owned(), origin.1);
        if let Some(known) =
            self.known.get(&origin).filter(|known| !origin.0.is_empty() && known.is_same_question(&draft.item))
        {
            let existing = &mut self.imported.questions[known.index].content;
            let new = draft.item.topics.into_iter().filter(|topic| !known.item.topics.contains(topic));
            existing.topics.extend(new);
            if let Some(passage) = passage.filter(|_| existing.prompt == known.item.prompt) {
                passage.prepend_to(existing);
            }
            self.budget.add(existing);
            self.duplicates += 1;
            return known.index;
        }
        self.known.insert(origin, KnownQuestion { index: self.imported.questions.len(), item: draft.item.clone() });
        if let Some(passage) = passage {
            passage.prepend_to(&mut draft.item);
        }
        draft.remarks.extend(missing_file_remarks(&draft.missing, &self.find));
        for remark in draft.remarks {
            self.note(scope, element.line, format!("{remark} ({quoted_prompt})"), 0);
        }
        let location = Location { file: scope.file.to_owned(), line: element.line };
        self.budget.add(&draft.item);
        self.imported.questions.push(Question { content: draft.item, location });
        self.imported.questions.len() - 1
    }

    fn finish(mut self) -> Imported {
        if self.duplicates > 0 {
            let location = self.imported.questions.first().map_or_default(|question| question.location.clone());
            let questions = if self.duplicates == 1 {
                "1 question is".into()
            } else {
                format!("{} questions are", self.duplicates)
            };
            let message = format!("{questions} in this file more than once; only one copy was imported");
            self.imported.notes.push(Note { location, message, left_out: 0 });
        }
        self.imported
    }
}

/// The metadata field that identifies the reading passage that a question refers to.
const PARENT_STIMULUS: &str = "parent_stimulus_item_ident";

#[cfg(test)]
mod tests;
