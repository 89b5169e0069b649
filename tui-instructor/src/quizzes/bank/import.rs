//! Reads questions that another system exported.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lectern_client::{Reason, open_regular};
use lectern_course::questions::{Format, Imported, Note, Question, read_question_bytes, read_questions};
use lectern_frontend::session::{Error, Query, Result, Session, input};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::app::Cx;
use crate::ui::import::{Import, Preview, report};
use crate::ui::labels::first_line;

/// Reads questions from a file that another system exported, and sets `topics` and `difficulty` on every question.
///
/// The server validates the questions and returns them as the question bank would store them. Nothing is saved yet.
/// Rejected questions are skipped with a note.
pub async fn read(
    course: &str,
    file: &Path,
    format: Option<Format>,
    topics: &[String],
    difficulty: u32,
    session: &Session,
) -> Result<Imported> {
    let read = if file == Path::new("-") {
        read_question_bytes(&input::read_bytes(file)?, format)
    } else {
        // Avoid loading the whole file: a course export can be large, and questions are a small part of it.
        read_questions(open_regular(file).map_err(|error| Error::io(file, error))?, format)
    };
    let mut imported = read.map_err(|problem| Error::local_file(format!("{}: {}", file.display(), problem.message)))?;
    for question in &mut imported.questions {
        question.content.topics.extend_from_slice(topics);
        question.content.difficulty = difficulty;
    }
    while !imported.questions.is_empty() {
        let items: Vec<v1::ItemContent> = imported.questions.iter().map(|question| question.content.clone()).collect();
        match session.call(v1::CheckItemsRequest { course: course.to_owned(), items }).await {
            Ok(checked) => {
                for (question, content) in imported.questions.iter_mut().zip(checked.items) {
                    question.content = content;
                }
                break;
            }
            Err(error) => skip_rejected(&mut imported, error)?,
        }
    }
    Ok(imported)
}

/// Removes the questions that the bank already has, so that importing a file again doubles nothing. Returns their number.
pub async fn skip_known(imported: &mut Imported, course: &str, session: &Session) -> Result<usize> {
    let bank = super::Shelf::Active.questions(course).run(session).await?;
    let mut by_prompt: BTreeMap<String, Vec<v1::ItemContent>> = BTreeMap::new();
    for content in bank.iter().filter_map(|item| item.content.as_ref()) {
        by_prompt.entry(content.prompt.clone()).or_default().push(without_filing(content));
    }

    let before = imported.questions.len();
    imported.questions.retain(|Question { content, .. }| {
        by_prompt.get(&content.prompt).is_none_or(|known| !known.contains(&without_filing(content)))
    });
    Ok(before - imported.questions.len())
}

/// Returns a question without its topics and difficulty, which don't make it another question.
fn without_filing(content: &v1::ItemContent) -> v1::ItemContent {
    v1::ItemContent { topics: Vec::new(), difficulty: 0, ..content.clone() }
}

/// Removes from `imported` the questions that the server rejected with `error`, and adds a note for each. Returns
/// `error` if that error doesn't identify any question.
fn skip_rejected(imported: &mut Imported, error: Error) -> Result<()> {
    let parse_index = |location: &str| location.strip_prefix("line ")?.parse::<usize>().ok()?.checked_sub(1);
    let refused: BTreeMap<usize, String> = match &error {
        Error::Refused { reason, rows, .. } if reason == Reason::BadRows.as_str() => {
            rows.iter().filter_map(|row| Some((parse_index(&row.location)?, row.message.clone()))).collect()
        }
        Error::Refused { reason, message, .. }
            if reason == Reason::InvalidArgument.as_str() && imported.questions.len() == 1 =>
        {
            BTreeMap::from([(0, message.clone())])
        }
        _ => BTreeMap::new(),
    };
    let count = imported.questions.len();
    for (index, why) in refused.into_iter().rev().filter(|(index, _)| *index < count) {
        let location = imported.questions.remove(index).location;
        imported.notes.push(Note { location, message: format!("a question was left out: {why}"), left_out: 1 });
    }
    if imported.questions.len() < count { Ok(()) } else { Err(error) }
}

/// The preview of an import from a file.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewImport {
    pub course: String,
    pub file: PathBuf,
    /// The topics to give every question.
    pub topics: Vec<String>,
    pub difficulty: u32,
}

impl Query for PreviewImport {
    type Output = Preview<v1::CreateItemsRequest>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut imported = read(&self.course, &self.file, None, &self.topics, self.difficulty, session).await?;
        let known = skip_known(&mut imported, &self.course, session).await?;
        let count = |rows: usize| u32::try_from(rows).unwrap_or(u32::MAX);
        let counts = vec![
            (count(imported.questions.len()), "added"),
            (count(known), "unchanged"),
            (count(imported.left_out()), "left out"),
        ];
        let rows = imported.questions.iter().map(question_row).chain(imported.notes.iter().map(note_row)).collect();
        let items = imported.questions.into_iter().map(|question| question.content).collect();
        Ok(Preview { change: super::add(&self.course, items), rows, counts })
    }
}

impl Import for v1::CreateItemsRequest {
    fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    fn finished(added: v1::CreateItemsResponse, cx: &mut Cx<'_>) {
        report(&vec![(added.count, "added")], cx);
    }
}

fn question_row(question: &Question) -> v1::ImportRow {
    let item = &question.content;
    v1::ImportRow {
        line: line_of(&question.location),
        action: v1::ImportAction::Create.into(),
        subject: super::kind_label(item),
        message: first_line(&item.prompt),
    }
}

/// Builds the preview row for a note. The note reports that the import skipped or altered a question.
fn note_row(note: &Note) -> v1::ImportRow {
    let action = if note.left_out > 0 { v1::ImportAction::Unspecified } else { v1::ImportAction::Update };
    let message = if note.location.file.is_empty() { note.message.clone() } else { note.to_string() };
    v1::ImportRow { line: line_of(&note.location), action: action.into(), message, ..Default::default() }
}

/// Returns a location's line number. Returns 0 if the import has several files, because line numbers from different
/// files aren't comparable.
fn line_of(location: &lectern_course::questions::Location) -> u64 {
    if location.file.is_empty() { location.line as u64 } else { 0 }
}
