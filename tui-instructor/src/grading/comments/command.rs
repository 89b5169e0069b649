//! Runs the `comment` subcommands.

use lectern_documents::extract::{Notebook, is_notebook};
use lectern_frontend::features::coursework::{submission, transfer};
use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::json;
use lectern_frontend::session::{Change as _, Error, Query as _, Result, Session, input};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::json;

use super::args::CommentCommand;
use super::{SavedComments, delete, first_line, save};

pub async fn run(command: CommentCommand, session: &Session) -> Result<()> {
    match command {
        CommentCommand::List { course } => {
            let comments = SavedComments::of(&course).run(session).await?;
            let value = json::list("comments", comments.iter().map(to_json).collect());
            session.show(value, || {
                let rows = comments.iter().map(|it| {
                    let whose = if it.shared { "shared" } else { "yours" };
                    vec![it.comment_id.clone(), whose.into(), first_line(it)]
                });
                text::table(&["id", "whose", "comment"], rows, "No saved comments yet.")
            })
        }
        CommentCommand::Keep { course, text, shared, id } => {
            let text = input::text_or_stdin(&text)?;
            let saved = save(&course, &id, &text, shared).apply(session).await?.comment.unwrap_or_default();
            session.show(json!({ "comment": to_json(&saved) }), || format!("Saved as {}.", saved.comment_id))
        }
        CommentCommand::Delete { course, id } => {
            delete(&course, &id).apply(session).await?;
            session.show(json!({}), || "Deleted.".into())
        }
        CommentCommand::Line { assignment, user, line, text, file, cell, attempt, id } => {
            let work = submission::get(&assignment, &user, attempt, session).await?;
            let mut position = (cell, line);
            let file_id = match &file {
                None => String::new(),
                Some(name) => match work.files.iter().find(|it| it.name == *name) {
                    Some(file) => {
                        position = to_cell_position(file, position, session).await?;
                        file.file_id.clone()
                    }
                    None => return Err(Error::usage(format!("attempt {} has no file `{name}`", work.attempt))),
                },
            };
            let (cell, line) = position;
            let request = v1::CommentOnLineRequest {
                course: assignment.course.clone(),
                assignment: assignment.assignment.clone(),
                user,
                attempt: work.attempt,
                file_id,
                cell,
                line,
                text: input::text_or_stdin(&text)?,
                comment_id: id,
            };
            let comments = session.call(request).await?.comments;
            let value = json::list("comments", comments.iter().map(json::line_comment).collect());
            let work = v1::Submission { line_comments: comments, ..work };
            session.show(value, || rubric::line_comments(&work).join("\n"))
        }
    }
}

/// Converts a line number in a notebook's raw file to a cell and a line in that cell, because notebooks are displayed
/// by cell. Returns the position unchanged if the position already names a cell, or if the file isn't a notebook.
async fn to_cell_position(file: &v1::FileRef, (cell, line): (u32, u32), session: &Session) -> Result<(u32, u32)> {
    if cell > 0 || !is_notebook(&file.name) {
        return Ok((cell, line));
    }
    let notebook = Notebook::read(&transfer::download_bytes(file, session).await?);
    let place = notebook.ok().and_then(|notebook| notebook.at_file_line(line));
    Ok(place.map_or((0, line), |position| (position.cell, position.line)))
}

fn to_json(comment: &v1::SavedComment) -> serde_json::Value {
    json!({
        "id": comment.comment_id, "text": comment.text, "shared": comment.shared, "author": json::person(comment.author.as_ref()),
        "saved_at": json::time(Some(comment.saved_at_ms)),
    })
}
