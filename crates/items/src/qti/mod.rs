//! QTI 1.2, as Canvas, New Quizzes and converters write it: a quiz, a bank or a whole course in an archive, or one XML file.
//!
//! Taken are choices, true or false, several choices, numbers, short texts, orderings, pairs, categories, blanks and
//! essays, with points and feedback. The models are Canvas's own writer (`lib/cc/qti`) and the reader of New Quizzes
//! (`instructure/qti`).

mod item;
mod package;
mod parts;
mod scoring;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::io::{Read, Seek};

use lectern_proto::v1::ItemContent;

use crate::Problem;
use crate::html::{Format, to_markdown};
use crate::imported::{Imported, Location, Note, Passage, Question, of_missing, quote, quote_long};
use crate::limits::{Budget, MAX_ELEMENTS, too_many_elements};
use crate::xml::Element;
use package::{Document, Package};

/// The bank of questions that were never put into one.
const NO_BANK: &str = "unfiled questions";

/// The questions of an archive.
pub(crate) fn read_archive(source: impl Read + Seek) -> Result<Imported, Problem> {
    let mut package = Package::open(source).map_err(|why| Problem::new(1, why))?;
    let sources = package.sources().map_err(|why| Problem::new(1, why))?;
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
            Err(message) => notes.push(Note { place: Location { file: name, line: 1 }, message, left_out: 1 }),
        }
    }
    let mut reading = Reading::new(&documents, |path| package.find(path));
    reading.imported.notes = notes;
    let mut quizzes = Vec::new();
    for document in &documents {
        let before = reading.imported.questions.len();
        reading.document(document);
        reading.budget.check()?;
        if reading.imported.questions.len() > before {
            quizzes.push(&*document.name);
        }
    }
    let mut imported = reading.finish();
    for name in quizzes {
        imported.notes.extend(package.description(name).and_then(|(path, meta)| described(path, &meta)));
    }
    Ok(imported)
}

/// The questions of one XML file.
pub(crate) fn read_file(bytes: &[u8]) -> Result<Imported, Problem> {
    let document = package::read("", bytes)?;
    let mut reading = Reading::new(std::slice::from_ref(&document), |_| None);
    reading.document(&document);
    reading.budget.check()?;
    Ok(reading.finish())
}

/// Returns what a quiz says before its questions, which they may need.
fn described(file: String, meta: &Element) -> Option<Note> {
    let description = to_markdown(&meta.child("description")?.text, Format::Html, &mut Vec::new());
    let title = meta.child("title").map_or("", |title| title.text.trim());
    (!description.is_empty()).then(|| Note {
        message: format!(
            "the quiz {} begins with {}, which its questions may need; copy it into them, or into the description of \
             your quiz",
            quote(title),
            quote_long(&description)
        ),
        place: Location { file, line: meta.child("description").map_or(1, |it| it.line) },
        left_out: 0,
    })
}

/// The questions that were read, and what is to be known while reading on.
struct Reading<F> {
    imported: Imported,
    /// Finds a file of the archive by the path that a question has.
    find: F,
    /// The banks that are there, by their names in quizzes.
    banks: HashSet<String>,
    /// Questions that were taken, by their names in the bank: they stand in quizzes, too. One may have become several.
    known: HashMap<(String, usize), Known>,
    twice: usize,
    budget: Budget,
    /// The texts that questions name as theirs, by their own names.
    stimuli: BTreeMap<String, Passage>,
    passage: Option<Passage>,
}

/// A question that was taken.
struct Known {
    /// Its place among the questions.
    at: usize,
    /// As it stands in the file.
    item: ItemContent,
}

impl Known {
    /// Returns whether another one asks the same. A quiz may give other points.
    fn asks(&self, other: &ItemContent) -> bool {
        let alike = ItemContent { points: other.points, topics: other.topics.clone(), ..self.item.clone() };
        alike == *other
    }
}

/// The place of an item.
#[derive(Clone, Copy, Default)]
struct Within<'a> {
    file: &'a str,
    /// Of the quiz or the group.
    title: &'a str,
    /// Points of each question in a group.
    points: Option<&'a str>,
    topic: &'a str,
}

impl<F: Fn(&str) -> Option<String>> Reading<F> {
    fn new(documents: &[Document], find: F) -> Self {
        let banks = documents.iter().flat_map(|document| document.root.all("objectbank"));
        Self {
            imported: Imported::default(),
            find,
            banks: banks.map(|bank| bank.attribute("ident").to_owned()).collect(),
            known: HashMap::new(),
            twice: 0,
            budget: Budget::default(),
            stimuli: BTreeMap::new(),
            passage: None,
        }
    }

    fn note(&mut self, within: Within<'_>, line: usize, message: String, left_out: usize) {
        let place = Location { file: within.file.to_owned(), line };
        self.imported.notes.push(Note { place, message, left_out });
    }

    fn document(&mut self, document: &Document) {
        let within = Within { file: &document.name, ..Within::default() };
        self.imported.notes.extend(document.notes.iter().cloned());
        self.texts(&document.root, within);
        if document.root.name == "item" {
            self.item(&document.root, within);
        } else {
            self.section(&document.root, within);
        }
        self.end_passage();
        for (_, passage) in std::mem::take(&mut self.stimuli) {
            self.imported.notes.extend(passage.end());
        }
    }

    /// Texts that questions name as theirs, wherever they stand.
    fn texts(&mut self, root: &Element, within: Within<'_>) {
        let items = root.all("item");
        let named: HashSet<&str> = items.iter().filter_map(|item| item::metadata(item, PARENT)).collect();
        for text in items.into_iter().filter(|item| named.contains(item.attribute("ident")) && item::is_text(item)) {
            let passage = self.read_passage(text, within);
            self.stimuli.insert(text.attribute("ident").to_owned(), passage);
        }
    }

    fn read_passage(&mut self, text: &Element, within: Within<'_>) -> Passage {
        let mut missing = Vec::new();
        let words = item::passage(text, &mut missing);
        for remark in of_missing(&missing, &self.find) {
            self.note(within, text.line, remark, 0);
        }
        Passage::new(words, Location { file: within.file.to_owned(), line: text.line })
    }

    fn end_passage(&mut self) {
        self.imported.notes.extend(self.passage.take().and_then(Passage::end));
    }

    fn section(&mut self, section: &Element, within: Within<'_>) {
        let title = Some(section.attribute("title")).filter(|title| !title.is_empty() && section.name == "assessment");
        let bank = (section.name == "objectbank").then(|| item::metadata(section, "bank_title")).flatten();
        let selection = section.child("selection_ordering").and_then(|it| it.child("selection"));
        let points = selection.and_then(|it| it.all("points_per_item").first().map(|points| points.text.trim()));
        let within = Within {
            title: title.unwrap_or(within.title),
            topic: bank.unwrap_or(within.topic),
            points: points.or(within.points),
            ..within
        };
        if let Some(selection) = selection.filter(|_| section.child("item").is_none()) {
            self.draw(selection, within);
        }
        for child in &section.children {
            // The caller reports the limit.
            if self.budget.check().is_err() {
                return;
            }
            match &*child.name {
                "item" => self.item(child, within),
                "bankentry_item" => self.bank(child.attribute("sourcebank_ref"), 1, child.line, within),
                "questestinterop" | "assessment" | "section" | "objectbank" => self.section(child, within),
                _ => {}
            }
        }
        // A text before a group also belongs to the questions after it.
        if section.name != "section" {
            self.end_passage();
        }
    }

    /// A group without questions of its own draws them from a bank.
    fn draw(&mut self, selection: &Element, within: Within<'_>) {
        if let Some(bank) = selection.all("sourcebank_ref").first() {
            let count =
                selection.child("selection_number").and_then(|count| count.text.trim().parse().ok()).unwrap_or(1);
            self.bank(bank.text.trim(), count, selection.line, within);
        }
    }

    fn bank(&mut self, bank: &str, count: usize, line: usize, within: Within<'_>) {
        if self.banks.contains(bank) {
            return;
        }
        let quiz =
            if within.title.is_empty() { "this quiz".into() } else { format!("the quiz {}", quote(within.title)) };
        let questions = if count == 1 { "1 question".into() } else { format!("{count} questions") };
        let message = format!(
            "{quiz} draws {questions} from a question bank that is not in this file; export the whole course, which \
             includes its question banks"
        );
        self.note(within, line, message, count);
    }

    fn item(&mut self, element: &Element, within: Within<'_>) {
        let ident = element.attribute("ident");
        if item::is_text(element) {
            self.budget.add_skipped();
            if !self.stimuli.contains_key(ident) {
                self.end_passage();
                self.passage = Some(self.read_passage(element, within));
            }
            return;
        }
        // The question of a quiz names the one in the bank that it was made of.
        let origin = item::metadata(element, "assessment_question_identifierref").unwrap_or(ident);
        match item::read(element, within.points) {
            Ok(reads) => {
                for (read, part) in reads.into_iter().zip(0..) {
                    self.take(element, read, (origin, part), within);
                }
            }
            Err(message) => {
                self.budget.add_skipped();
                let asked = quote(&item::passage(element, &mut Vec::new()));
                self.note(within, element.line, format!("{message} ({asked})"), 1);
            }
        }
    }

    /// Takes a question, which is that part of the one in the file.
    fn take(&mut self, element: &Element, mut read: item::Read, origin: (&str, usize), within: Within<'_>) {
        if !within.topic.is_empty() && within.topic.to_lowercase() != NO_BANK {
            read.item.topics.push(within.topic.to_lowercase());
        }
        let asked = quote(&read.item.prompt);
        let passage =
            item::metadata(element, PARENT).and_then(|parent| self.stimuli.get_mut(parent)).or(self.passage.as_mut());
        let origin = (origin.0.to_owned(), origin.1);
        if let Some(known) = self.known.get(&origin).filter(|known| !origin.0.is_empty() && known.asks(&read.item)) {
            let taken = &mut self.imported.questions[known.at].content;
            let new = read.item.topics.into_iter().filter(|topic| !known.item.topics.contains(topic));
            taken.topics.extend(new);
            if let Some(passage) = passage.filter(|_| taken.prompt == known.item.prompt) {
                passage.put_before(taken);
            }
            self.budget.add(taken);
            self.twice += 1;
            return;
        }
        self.known.insert(origin, Known { at: self.imported.questions.len(), item: read.item.clone() });
        if let Some(passage) = passage {
            passage.put_before(&mut read.item);
        }
        read.remarks.extend(of_missing(&read.missing, &self.find));
        for remark in read.remarks {
            self.note(within, element.line, format!("{remark} ({asked})"), 0);
        }
        let place = Location { file: within.file.to_owned(), line: element.line };
        self.budget.add(&read.item);
        self.imported.questions.push(Question { content: read.item, place });
    }

    fn finish(mut self) -> Imported {
        if self.twice > 0 {
            let place = self.imported.questions.first().map(|question| question.place.clone()).unwrap_or_default();
            let questions =
                if self.twice == 1 { "1 question is".into() } else { format!("{} questions are", self.twice) };
            let message = format!("{questions} in this file more than once; only one copy was imported");
            self.imported.notes.push(Note { place, message, left_out: 0 });
        }
        self.imported
    }
}

/// Names the text that a question is about.
const PARENT: &str = "parent_stimulus_item_ident";

#[cfg(test)]
mod tests;
