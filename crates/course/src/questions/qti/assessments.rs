//! Reads the QTI files of a course that was exported from another LMS: the questions, and which of them each quiz uses.

use std::collections::HashMap;

use super::package::{self, Document};
use super::{Importer, Placed, item};
use crate::questions::html::page::question_with_links;
use crate::questions::imported::{Imported, Location, Note};
use crate::questions::limits::{MAX_ELEMENTS, too_many_elements};
use crate::questions::parts::split_points;
use crate::questions::xml::Element;
use crate::questions::{Problem, numbers};

/// The questions and quizzes of a course export.
#[derive(Debug)]
pub struct Assessments {
    /// The questions of all quizzes and question banks, without duplicates.
    pub imported: Imported,
    /// The quizzes, by the path of their file.
    pub quizzes: HashMap<String, Assessment>,
}

/// The questions of one quiz.
#[derive(Debug, Default)]
pub struct Assessment {
    /// The questions and pools, in order.
    pub entries: Vec<AssessmentEntry>,
    /// The paths of the question banks that the quiz draws from.
    pub banks: Vec<String>,
}

/// An entry in a quiz: a fixed question, or a pool to draw random questions from. Questions are identified by their
/// index in [`Imported::questions`].
#[derive(Debug, PartialEq, Eq)]
pub enum AssessmentEntry {
    /// A question that every student gets.
    Question {
        /// The question's index in `Imported::questions`.
        index: usize,
        /// The points that the question is worth in this quiz.
        points: i64,
    },
    /// A set of questions, from which each attempt gets a random selection.
    Pool {
        /// The number of questions to draw.
        draw: usize,
        /// The points for each question drawn.
        points: i64,
        /// The questions to draw from.
        questions: Vec<usize>,
        /// True if the pool contains parts of a question that was split on import.
        has_parts: bool,
    },
}

/// The maximum total number of references from quizzes to questions. This can far exceed the number of questions,
/// because every quiz can draw from the same bank.
const MAX_REFERENCES: usize = 2_000_000;

/// Reads QTI files, given as pairs of path and content. `resolve` rewrites the links in questions: it takes the QTI
/// file's path and a link's address, and returns the new address.
pub fn read(
    files: &[(String, Vec<u8>)],
    resolve: &mut dyn FnMut(&str, &str) -> Option<String>,
) -> Result<Assessments, Problem> {
    let (mut documents, mut notes, mut elements) = (Vec::new(), Vec::new(), 0);
    for (name, bytes) in files {
        match package::read(name, bytes) {
            Ok(mut document) => {
                elements += document.root.count();
                if elements > MAX_ELEMENTS {
                    return Err(too_many_elements());
                }
                resolve_links(&mut document.root, &mut |address: &str| resolve(name, address));
                documents.push(document);
            }
            Err(Problem { line, message }) => {
                notes.push(Note { location: Location { file: name.clone(), line }, message, left_out: 1 });
            }
        }
    }
    let mut importer = Importer::new(&documents, |_| None);
    importer.imported.notes = notes;
    for document in &documents {
        importer.document(document);
        importer.budget.check()?;
    }
    let mut layout = Layout { placed: &importer.placed, banks: HashMap::new(), references: 0 };
    for document in &documents {
        for bank in document.root.descendants("objectbank") {
            layout.banks.insert(bank.attribute("ident"), (document.name.as_str(), bank.descendants("item")));
        }
    }
    let quizzes = documents.iter().filter_map(|document| Some((document.name.clone(), layout.quiz(document)?)));
    let quizzes = quizzes.collect();
    if layout.references > MAX_REFERENCES {
        return Err(Problem::new(1, format!("its quizzes draw from more than {MAX_REFERENCES} questions")));
    }
    Ok(Assessments { imported: importer.imported, quizzes })
}

/// Finds the HTML texts under `element` that link to the course's files or pages. Converts them to Markdown, and
/// rewrites their links with `resolve`.
fn resolve_links(element: &mut Element, resolve: &mut dyn FnMut(&str) -> Option<String>) {
    let has_links = ["FILEBASE", "_REFERENCE"].iter().any(|token| element.text.contains(token));
    if element.name == "mattext" && element.attribute("texttype") == "text/html" && has_links {
        element.text = question_with_links(&element.text, resolve);
        element.attributes = vec![("texttype".into(), "text/plain".into())];
    }
    for child in &mut element.children {
        resolve_links(child, resolve);
    }
}

/// Maps the XML elements of a quiz to the imported questions.
struct Layout<'a> {
    placed: &'a Placed,
    /// Maps each question bank's identifier to its file path and its `item` elements.
    banks: HashMap<&'a str, (&'a str, Vec<&'a Element>)>,
    references: usize,
}

impl<'a> Layout<'a> {
    fn quiz(&mut self, document: &Document) -> Option<Assessment> {
        let root = &document.root;
        if root.child("objectbank").is_some() {
            return None;
        }
        let assessment = root.child("assessment").unwrap_or(root);
        let mut quiz = Assessment::default();
        self.section(&document.name, assessment, &mut quiz);
        Some(quiz)
    }

    /// Returns the index and points of each question that was imported from a QTI `item` element. There are several if
    /// the item was split into parts, and none if it was skipped.
    fn parts(&self, file: &str, item: &Element) -> &'a [(usize, i64)] {
        let placed: &'a Placed = self.placed;
        placed.get(&(file.to_owned(), item.line, item.attribute("ident").to_owned())).map_or(&[], Vec::as_slice)
    }

    fn section(&mut self, file: &str, section: &Element, quiz: &mut Assessment) {
        if let Some(selection) = section.child("selection_ordering").and_then(|it| it.child("selection")) {
            return self.group(file, section, selection, quiz);
        }
        for child in &section.children {
            match &*child.name {
                "item" => push_parts(self.parts(file, child), None, quiz),
                "bankentry_item" => self.bank_entry(child, quiz),
                "section" => self.section(file, child, quiz),
                _ => {}
            }
        }
    }

    /// Adds a question that the quiz takes from a bank, in the format of Canvas's New Quizzes tool.
    fn bank_entry(&mut self, entry: &Element, quiz: &mut Assessment) {
        let Some((file, items)) = self.banks.get(entry.attribute("sourcebank_ref")) else { return };
        self.references += items.len();
        if self.references > MAX_REFERENCES {
            return;
        }
        if let Some(item) = items.iter().find(|item| item.attribute("ident") == entry.attribute("item_ref")) {
            push_parts(self.parts(file, item), numbers::points(entry.attribute("points_possible")), quiz);
            quiz.banks.push((*file).to_owned());
        }
    }

    /// Adds a QTI question group to `quiz`. A group draws random questions, either from the items in `section` or from
    /// a question bank.
    fn group(&mut self, file: &str, section: &Element, selection: &Element, quiz: &mut Assessment) {
        let value = |name: &str| selection.descendants(name).first().map_or("", |it| it.text.trim());
        let own = section.descendants("item");
        let (file, items) = match self.banks.get(value("sourcebank_ref")) {
            Some((bank, items)) if own.is_empty() => {
                quiz.banks.push((*bank).to_owned());
                (*bank, items)
            }
            _ => (file, &own),
        };
        self.references += items.len();
        if self.references > MAX_REFERENCES {
            return;
        }
        let items = items.iter().filter(|element| !item::is_passage(element));
        let asked: Vec<&[(usize, i64)]> = items.map(|element| self.parts(file, element)).collect();
        let draw = value("selection_number").parse().unwrap_or(asked.len());
        let points = numbers::points(value("points_per_item")).filter(|points| *points >= 0);
        let kept: Vec<&[(usize, i64)]> = asked.into_iter().filter(|parts| !parts.is_empty()).collect();
        if draw >= kept.len() {
            for parts in kept {
                push_parts(parts, points, quiz);
            }
        } else if draw > 0 {
            quiz.entries.push(AssessmentEntry::Pool {
                draw,
                points: points.unwrap_or(kept[0][0].1),
                questions: kept.iter().flat_map(|parts| parts.iter().map(|(index, _)| *index)).collect(),
                has_parts: kept.iter().any(|parts| parts.len() > 1),
            });
        }
    }
}

/// Adds each part of a question to `quiz` as a separate entry. If `points` is given, it is divided among the parts.
fn push_parts(parts: &[(usize, i64)], points: Option<i64>, quiz: &mut Assessment) {
    let mut shares = points.map(|points| split_points(points, parts.len()));
    for &(index, own) in parts {
        let points = shares.as_mut().and_then(Iterator::next).unwrap_or(own);
        quiz.entries.push(AssessmentEntry::Question { index, points });
    }
}
