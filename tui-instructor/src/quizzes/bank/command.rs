//! The `question` subcommands (alias `item`), which manage a course's question bank.

use std::collections::BTreeMap;
use std::path::Path;

use lectern_cli::json;
use lectern_cli::quizzes::quiz_json;
use lectern_client::{Code, open_regular};
use lectern_items::{Format, Imported, Note, kind_name, read_question_bytes, read_questions};
use lectern_proto::v1;
use lectern_session::args::{CourseArg, NumberedArg};
use lectern_session::{Error, Result, Session, input, output, pages};
use lectern_text as text;
use lectern_text::table::{cut, keep, spare};
use serde_json::json;

use crate::quizzes::bank::args::{FilterArgs, FormatArg, ItemCommand, ReleaseArgs};
use crate::rule_change;
use crate::ui::editor;

pub async fn run(command: ItemCommand, session: &Session) -> Result<()> {
    match command {
        ItemCommand::List { course, filter } => list(&course, &filter, session).await,
        ItemCommand::Show { item, version } => {
            let found = get(&item, version, session).await?;
            if session.is_json() {
                return session.show(json!({ "item": quiz_json::item(&found) }), String::new);
            }
            output::verbatim(&lectern_items::write_items(&[found.content.unwrap_or_default()]));
            Ok(())
        }
        ItemCommand::Add { course, file, dry_run } => {
            let items = read_items(&file, &input::read_text(&file)?)?;
            add(&course, items, dry_run, session).await
        }
        ItemCommand::Import { course, file, format, topics, difficulty, dry_run } => {
            let name = course.to_string();
            let imported = import(&name, &file, format, &topics, difficulty, session).await?;
            add_imported(&course, &file, imported, dry_run, session).await
        }
        ItemCommand::Draft { course, material, count, topic, difficulty } => {
            let course = course.to_string();
            draft(v1::DraftItemsRequest { course, material, count, topic, difficulty }, session).await
        }
        ItemCommand::Release(args) => release(args, false, session).await,
        ItemCommand::Withdraw(args) => release(args, true, session).await,
        ItemCommand::Edit { item, file, regrade, lower } => {
            edit(&item, file.as_deref(), (regrade, lower), session).await
        }
        ItemCommand::Archive { item } => archive(&item, true, session).await,
        ItemCommand::Restore { item } => archive(&item, false, session).await,
    }
}

async fn list(course: &CourseArg, filter: &FilterArgs, session: &Session) -> Result<()> {
    let items = pages::all(session, |page_token| v1::ListItemsRequest {
        course: course.to_string(),
        topic: filter.topic.clone(),
        difficulty: filter.difficulty,
        kind: filter.kind.map_or(0, |kind| v1::ItemKind::from(kind).into()),
        text: filter.text.clone(),
        archived: filter.archived,
        practice: filter.practice,
        drafted: filter.drafted,
        page_token,
        ..Default::default()
    })
    .await?;
    let value = json::list("items", items.iter().map(quiz_json::item).collect());
    session.show(value, || {
        let rows = items.iter().map(|item| {
            let content = item.content.clone().unwrap_or_default();
            vec![
                item.number.to_string(),
                kind_name(content.kind()).replace('_', " "),
                first_line(&content.prompt),
                content.topics.join(", "),
                content.difficulty.to_string(),
                text::points(content.points),
            ]
        });
        let columns =
            [keep("question"), keep("kind"), cut("text"), spare("topics"), spare("difficulty"), keep("points")];
        text::table(&columns, rows, "No questions match. To add some, use `question create` or `question import`.")
    })
}

/// Returns the first line of a question's prompt, sanitized for the terminal.
pub fn first_line(prompt: &str) -> String {
    text::clean(prompt.lines().next().unwrap_or_default())
}

async fn get(item: &NumberedArg, version: u32, session: &Session) -> Result<v1::Item> {
    let request = v1::GetItemRequest { course: item.course.clone(), number: number(item)?, version };
    Ok(session.call(request).await?.item.unwrap_or_default())
}

fn number(item: &NumberedArg) -> Result<u32> {
    u32::try_from(item.number).map_err(|_| Error::usage(format!("{item} is not a question")))
}

fn read_items(file: &Path, text: &str) -> Result<Vec<v1::ItemContent>> {
    lectern_items::read_items(text).map_err(|problem| Error::local_file(format!("{}, {problem}", file.display())))
}

/// Reads questions from a file that another system exported, and sets `topics` and `difficulty` on every question.
///
/// The server validates the questions and returns them as the question bank would store them. Nothing is saved yet.
/// Rejected questions are skipped with a note.
pub async fn import(
    course: &str,
    file: &Path,
    format: Option<FormatArg>,
    topics: &[String],
    difficulty: u32,
    session: &Session,
) -> Result<Imported> {
    let format = format.map(|format| match format {
        FormatArg::Qti => Format::Qti,
        FormatArg::Gift => Format::Gift,
        FormatArg::MoodleXml => Format::MoodleXml,
    });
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
                    let has_weights = |item: &v1::ItemContent| item.options.iter().any(|option| option.weight != 0);
                    if has_weights(&question.content) && !has_weights(&content) {
                        let message = "the options' weights were left out, because the server is not upgraded yet";
                        let location = question.location.clone();
                        imported.notes.push(Note { location, message: message.into(), left_out: 0 });
                    }
                    question.content = content;
                }
                break;
            }
            Err(error) => skip_rejected(&mut imported, error)?,
        }
    }
    Ok(imported)
}

/// Removes from `imported` the questions that the server rejected with `error`, and adds a note for each. Returns
/// `error` if that error doesn't identify any question.
fn skip_rejected(imported: &mut Imported, error: Error) -> Result<()> {
    let parse_index = |location: &str| location.strip_prefix("line ")?.parse::<usize>().ok()?.checked_sub(1);
    let refused: BTreeMap<usize, String> = match &error {
        Error::Refused { reason, rows, .. } if reason == "BAD_ROWS" => {
            rows.iter().filter_map(|row| Some((parse_index(&row.location)?, row.message.clone()))).collect()
        }
        Error::Refused { reason, message, .. } if reason == "INVALID_ARGUMENT" && imported.questions.len() == 1 => {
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

/// Adds imported questions to the question bank. A dry run only prints them. In both cases, also prints the import's
/// notes and the number of skipped questions.
async fn add_imported(
    course: &CourseArg,
    file: &Path,
    imported: Imported,
    dry_run: bool,
    session: &Session,
) -> Result<()> {
    let left_out = imported.left_out();
    let print_notes = || {
        for note in &imported.notes {
            output::note(&format!("{}, {note}", file.display()));
        }
    };
    let items: Vec<v1::ItemContent> = imported.questions.iter().map(|question| question.content.clone()).collect();
    if items.is_empty() {
        print_notes();
        return Err(Error::local_file(format!(
            "{} contains no question that can be imported; nothing was added",
            file.display()
        )));
    }
    let skipped_suffix = match left_out {
        0 => String::new(),
        1 => ", and 1 was left out (see above)".into(),
        count => format!(", and {count} were left out (see above)"),
    };
    if dry_run {
        if !session.is_json() {
            output::verbatim(&lectern_items::write_items(&items));
        }
        print_notes();
        let notes = imported.notes.iter().map(|note| {
            json!({ "file": note.location.file, "line": note.location.line, "message": note.message, "left_out": note.left_out })
        });
        let value = json!({
            "dry_run": true, "items": items.iter().map(quiz_json::content).collect::<serde_json::Value>(),
            "left_out": left_out, "notes": notes.collect::<serde_json::Value>(),
        });
        let count = text::count(items.len(), "question", "questions");
        return session.show(value, || format!("# {count} would be added{skipped_suffix}. Nothing was changed."));
    }
    print_notes();
    let added = session.call(v1::CreateItemsRequest { course: course.to_string(), items, drafted: false }).await?;
    let value = json!({ "first": added.first_number, "count": added.count, "left_out": left_out });
    session.show(value, || format!("{}{skipped_suffix}.", added_message(course, added)))
}

fn added_message(course: &CourseArg, added: v1::CreateItemsResponse) -> String {
    match (added.first_number, added.count) {
        (first, 1) => format!("Added question {first} to {course}"),
        (first, count) => {
            format!("Added questions {first} to {} to {course}", first + count.saturating_sub(1))
        }
    }
}

/// Adds questions to the question bank. A dry run only validates and prints them.
async fn add(course: &CourseArg, items: Vec<v1::ItemContent>, dry_run: bool, session: &Session) -> Result<()> {
    if dry_run {
        let checked = session.call(v1::CheckItemsRequest { course: course.to_string(), items }).await?.items;
        let value = json!({
            "dry_run": true, "items": checked.iter().map(quiz_json::content).collect::<serde_json::Value>(),
        });
        return session.show(value, || {
            let count = text::count(checked.len(), "question", "questions");
            format!("{}\n# {count} would be added. Nothing was changed.", lectern_items::write_items(&checked))
        });
    }
    let added = session.call(v1::CreateItemsRequest { course: course.to_string(), items, drafted: false }).await?;
    let value = json!({ "first": added.first_number, "count": added.count });
    session.show(value, || format!("{}.", added_message(course, added)))
}

async fn edit(item: &NumberedArg, file: Option<&Path>, regrade: (bool, bool), session: &Session) -> Result<()> {
    let before = get(item, 0, session).await?;
    let name = file.unwrap_or(Path::new("the edited text"));
    let text = if let Some(file) = file {
        input::read_text(file)?
    } else {
        let text = lectern_items::write_items(&[before.content.clone().unwrap_or_default()]);
        editor::edit(&text, session, |text| read_items(name, text).map(drop)).await?
    };
    let mut items = read_items(name, &text)?;
    let (Some(content), true) = (items.pop(), items.is_empty()) else {
        return Err(Error::local_file(format!("{} contains more than one [[item]]", name.display())));
    };
    if Some(&content) == before.content.as_ref() {
        return session.show(json!({ "version": before.version }), || format!("{item} is unchanged."));
    }
    let request = v1::UpdateItemRequest {
        course: item.course.clone(),
        number: number(item)?,
        content: Some(content),
        version: before.version,
    };
    let response = session.call(request.clone()).await?;
    let is_regraded = rule_change::command::offer_regrade(&request, &response, regrade, session).await?;
    let v1::UpdateItemResponse { version, old_key_quizzes } = response;
    let value = json!({ "version": version, "old_key_quizzes": old_key_quizzes, "regraded": is_regraded });
    session.show(value, || {
        let regraded = if is_regraded { format!(" Regraded {}.", old_key_quizzes.join(", ")) } else { String::new() };
        format!("Saved {item} as version {version}.{regraded}")
    })
}

/// Asks the tutor to draft questions. Each draft is saved as it arrives, so an interruption doesn't lose finished
/// drafts.
async fn draft(request: v1::DraftItemsRequest, session: &Session) -> Result<()> {
    session.require_token()?;
    let mut drafting = session.client().draft_items(&request).await?;
    let mut numbers = Vec::new();
    while let Some(item) = drafting.next().await? {
        let prompt = first_line(&item.prompt);
        let add = v1::CreateItemsRequest { course: request.course.clone(), items: vec![item], drafted: true };
        let number = session.call(add).await?.first_number;
        output::note(&format!("{number}  {prompt}"));
        numbers.push(number);
    }
    session.show(json!({ "drafted": numbers }), || {
        let drafts = text::count(numbers.len(), "question waits", "questions wait");
        let course = &request.course;
        format!(
            "{drafts} for your approval. Read each with `question show {course}/N`, then use `question approve \
             {course}/N` or `question archive {course}/N`."
        )
    })
}

async fn release(args: ReleaseArgs, withdraw: bool, session: &Session) -> Result<()> {
    let ReleaseArgs { course, mut items, topic } = args;
    if let Some(topic) = topic {
        let topic_items = pages::all(session, |page_token| v1::ListItemsRequest {
            course: course.to_string(),
            topic: topic.clone(),
            page_token,
            ..Default::default()
        })
        .await?;
        items.extend(topic_items.iter().map(|item| item.number));
        if items.is_empty() {
            let message = format!("{course} has no question on `{topic}`");
            return Err(Error::refused(Code::NotFound, "NOT_FOUND", message));
        }
    }
    let response = session.call(v1::ReleaseItemsRequest { course: course.to_string(), items, withdraw }).await?;
    let held: Vec<_> =
        response.held_back.iter().map(|it| json!({ "item": it.item, "quiz": it.assignment_slug })).collect();
    session.show(json!({ "released": response.released, "held_back": held }), || {
        let mut lines = vec![format!(
            "Students can practise {} in {course}.",
            text::count(response.released, "question", "questions")
        )];
        lines.extend(response.held_back.iter().map(|it| {
            format!(
                "Question {} is held back until {course}/{} closes, because the quiz can still ask it.",
                it.item, it.assignment_slug
            )
        }));
        lines.join("\n")
    })
}

async fn archive(item: &NumberedArg, archived: bool, session: &Session) -> Result<()> {
    let request = v1::ArchiveItemRequest { course: item.course.clone(), number: number(item)?, archived };
    session.call(request).await?;
    session.show(json!({ "item": item.number, "archived": archived }), || {
        if archived { format!("Archived {item}.") } else { format!("Restored {item}.") }
    })
}
