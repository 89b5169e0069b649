//! The `question` subcommands (alias `item`), which manage a course's question bank.

use std::path::Path;

use lectern_client::{Code, Reason};
use lectern_course::questions::{Format, Imported};
use lectern_frontend::features::json;
use lectern_frontend::features::quizzes::quiz_json;
use lectern_frontend::session::args::{CourseArg, NumberedArg};
use lectern_frontend::session::{All, Change as _, Error, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::json;

use super::args::{FilterArgs, FormatArg, ItemCommand, ReleaseArgs};
use super::{Update, Updated, generate, import, kind_label};
use crate::ui::editor;
use crate::ui::labels::first_line;

pub async fn run(command: ItemCommand, session: &Session) -> Result<()> {
    match command {
        ItemCommand::List { course, filter } => list(&course, &filter, session).await,
        ItemCommand::Show { item, version } => {
            let found = get(&item, version, session).await?;
            if session.is_json() {
                return session.show(json!({ "item": quiz_json::item(&found) }), String::new);
            }
            output::verbatim(&lectern_course::questions::write_items(&[found.content.unwrap_or_default()]));
            Ok(())
        }
        ItemCommand::Add { course, file, dry_run } => {
            let items = read_items(&file, &input::read_text(&file)?)?;
            add(&course, items, dry_run, session).await
        }
        ItemCommand::Import { course, file, format, topics, difficulty, dry_run } => {
            let format = format.map(|format| match format {
                FormatArg::Qti => Format::Qti,
                FormatArg::Gift => Format::Gift,
                FormatArg::MoodleXml => Format::MoodleXml,
            });
            let imported = import::read(&course, &file, format, &topics, difficulty, session).await?;
            add_imported(&course, &file, imported, dry_run, session).await
        }
        ItemCommand::Draft { course, material, count, topic, difficulty } => {
            let course = course.to_string();
            draft(v1::DraftItemsRequest { course, material, count, topic, difficulty, passage: String::new() }, session)
                .await
        }
        ItemCommand::Generate(args) => Box::pin(generate::command::generate(args, session)).await,
        ItemCommand::Review(args) => generate::command::review(args, session).await,
        ItemCommand::Release(args) => release(args, false, session).await,
        ItemCommand::Withdraw(args) => release(args, true, session).await,
        ItemCommand::Edit { item, file, regrade, lower } => edit(&item, file.as_deref(), regrade, lower, session).await,
        ItemCommand::Archive { item } => archive(&item, true, session).await,
        ItemCommand::Restore { item } => archive(&item, false, session).await,
    }
}

async fn list(course: &CourseArg, filter: &FilterArgs, session: &Session) -> Result<()> {
    let questions = All(v1::ListItemsRequest {
        course: course.to_string(),
        topic: filter.topic.clone(),
        difficulty: filter.difficulty,
        kind: filter.kind.map_or(0, |kind| v1::ItemKind::from(kind).into()),
        text: filter.text.clone(),
        archived: filter.archived,
        practice: filter.practice,
        drafted: filter.drafted,
        ..Default::default()
    });
    let items = questions.run(session).await?;
    let value = json::list("items", items.iter().map(quiz_json::item).collect());
    session.show(value, || {
        let rows = items.iter().map(|item| {
            let content = item.content.clone().unwrap_or_default();
            vec![
                item.number.to_string(),
                kind_label(&content),
                super::summary(&content),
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

async fn get(item: &NumberedArg, version: u32, session: &Session) -> Result<v1::Item> {
    let request = v1::GetItemRequest { course: item.course.clone(), number: number(item)?, version };
    Ok(session.call(request).await?.item.unwrap_or_default())
}

fn number(item: &NumberedArg) -> Result<u32> {
    u32::try_from(item.number).map_err(|_| Error::usage(format!("{item} is not a question")))
}

fn read_items(file: &Path, text: &str) -> Result<Vec<v1::ItemContent>> {
    lectern_course::questions::read_items(text)
        .map_err(|problem| Error::local_file(format!("{}, {problem}", file.display())))
}

/// Adds imported questions to the question bank. A dry run only prints them. In both cases, also prints the import's
/// notes and the number of skipped questions.
async fn add_imported(
    course: &CourseArg,
    file: &Path,
    mut imported: Imported,
    dry_run: bool,
    session: &Session,
) -> Result<()> {
    let known = import::skip_known(&mut imported, course, session).await?;
    let left_out = imported.left_out();
    let print_notes = || {
        for note in &imported.notes {
            output::note(&format!("{}, {note}", file.display()));
        }
    };
    let items: Vec<v1::ItemContent> = imported.questions.iter().map(|question| question.content.clone()).collect();
    if known > 0 {
        output::note(&format!("The bank already has {} from this file.", text::count(known, "question", "questions")));
    }
    if items.is_empty() && known == 0 {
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
            output::verbatim(&lectern_course::questions::write_items(&items));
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
    if items.is_empty() {
        return session.show(json!({ "first": 0, "count": 0, "left_out": left_out }), || "Nothing was added.".into());
    }

    let added = super::add(course, items).apply(session).await?;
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
            format!(
                "{}\n# {count} would be added. Nothing was changed.",
                lectern_course::questions::write_items(&checked)
            )
        });
    }
    let added = super::add(course, items).apply(session).await?;
    let value = json!({ "first": added.first_number, "count": added.count });
    session.show(value, || format!("{}.", added_message(course, added)))
}

async fn edit(item: &NumberedArg, file: Option<&Path>, regrade: bool, lower: bool, session: &Session) -> Result<()> {
    let before = get(item, 0, session).await?;
    let name = file.unwrap_or(Path::new("the edited text"));
    let text = if let Some(file) = file {
        input::read_text(file)?
    } else {
        let text = lectern_course::questions::write_items(&[before.content.clone().unwrap_or_default()]);
        editor::edit(&text, session, |text| read_items(name, text).map(drop)).await?
    };
    let mut items = read_items(name, &text)?;
    let (Some(content), true) = (items.pop(), items.is_empty()) else {
        return Err(Error::local_file(format!("{} contains more than one [[item]]", name.display())));
    };
    if Some(&content) == before.content.as_ref() {
        return session.show(json!({ "version": before.version }), || format!("{item} is unchanged."));
    }
    let update = Update { regrade, lower, ..Update::new(&item.course, &before, content) };
    let Updated { version, old_key_quizzes, is_regraded, assistant_note } = update.apply(session).await?;
    let value = json!({ "version": version, "old_key_quizzes": old_key_quizzes, "regraded": is_regraded });
    session.show(value, || {
        let regraded = if is_regraded { format!(" Regraded {}.", old_key_quizzes.join(", ")) } else { String::new() };
        let note = assistant_note.map_or_default(|note| format!(" {note}."));
        format!("Saved {item} as version {version}.{regraded}{note}")
    })
}

/// Asks the tutor to draft questions. Each draft is saved as it arrives, so an interruption doesn't lose finished
/// drafts.
async fn draft(request: v1::DraftItemsRequest, session: &Session) -> Result<()> {
    session.require_token()?;
    let mut drafting = session.client().draft_items(&request).await?;
    let topic = automatic_topic(&request, session).await?;
    let mut numbers = Vec::new();
    while let Some(v1::DraftedItem { item: Some(mut item), .. }) = drafting.next().await? {
        if let Some(topic) = &topic {
            item.topics = vec![topic.clone()];
            item.set_pools(v1::ItemPools::WithoutTopic);
        }
        let prompt = first_line(&item.prompt);
        let add = v1::CreateItemsRequest { drafted: true, ..super::add(&request.course, vec![item]) };
        let number = session.call(add).await?.first_number;
        output::note(&format!("{number}  {prompt}"));
        numbers.push(number);
    }
    session.show(json!({ "drafted": numbers }), || {
        let drafts = text::count(numbers.len(), "question is waiting", "questions are waiting");
        let course = &request.course;
        format!(
            "{drafts} for your approval. Read each with `question show {course}/N`, then use `question approve \
             {course}/N` or `question archive {course}/N`."
        )
    })
}

/// Returns the topic for drafts that were given none.
async fn automatic_topic(request: &v1::DraftItemsRequest, session: &Session) -> Result<Option<String>> {
    if !request.topic.is_empty() {
        return Ok(None);
    }
    let get = v1::GetMaterialRequest { course: request.course.clone(), material: request.material.clone() };
    Ok(session.call(get).await?.material.map(|material| super::topic_of(&material.title)))
}

async fn release(args: ReleaseArgs, withdraw: bool, session: &Session) -> Result<()> {
    let ReleaseArgs { course, mut items, topic } = args;
    if let Some(topic) = topic {
        let filter = v1::ListItemsRequest { course: course.to_string(), topic: topic.clone(), ..Default::default() };
        let found = All(filter).run(session).await?;
        // Variants follow their originals.
        items.extend(found.iter().filter(|item| super::original_of(item).is_none()).map(|item| item.number));
        if items.is_empty() {
            let message = format!("{course} has no question on `{topic}`");
            return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
        }
    }
    items.sort_unstable();
    items.dedup();
    let named = items.len();

    let response = super::release(&course, items, withdraw).apply(session).await?;
    let held: Vec<_> =
        response.held_back.iter().map(|it| json!({ "item": it.item, "quiz": it.assignment_slug })).collect();
    let value = json!({ "released": response.released, "available": response.available(), "held_back": held });
    session.show(value, || {
        let summary = super::describe_release(&course, &response);
        let added = named.saturating_sub(response.held_back.len());
        if withdraw || added == 0 || added == response.available() as usize {
            return summary;
        }
        format!("Released {}. {summary}", text::count(added, "question", "questions"))
    })
}

async fn archive(item: &NumberedArg, archived: bool, session: &Session) -> Result<()> {
    super::archive(&item.course, number(item)?, archived).apply(session).await?;
    session.show(json!({ "item": item.number, "archived": archived }), || {
        if archived { format!("Archived {item}.") } else { format!("Restored {item}.") }
    })
}
