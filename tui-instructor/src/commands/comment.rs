//! `comment …`.

use lectern_cli::{Error, Result, Session, input, json, rubric, submission, text, transfer};
use lectern_extract::{Notebook, is_notebook};
use lectern_proto::v1;
use serde_json::json;

use crate::cli::CommentCommand;

pub async fn run(command: CommentCommand, session: &Session) -> Result<()> {
    match command {
        CommentCommand::List { course } => {
            let comments = session.call(v1::ListCommentsRequest { course: course.to_string() }).await?.comments;
            let value = json::list("comments", comments.iter().map(to_json).collect());
            session.show(value, || {
                let rows = comments.iter().map(|it| {
                    let whose = if it.shared { "shared" } else { "yours" };
                    vec![it.comment_id.clone(), whose.into(), it.text.lines().next().unwrap_or_default().into()]
                });
                text::table(&["id", "whose", "comment"], rows, "No saved comments yet.")
            })
        }
        CommentCommand::Keep { course, text, shared, id } => {
            let text = input::words(&text)?;
            let request = v1::SaveCommentRequest { course: course.to_string(), comment_id: id, text, shared };
            let kept = session.call(request).await?.comment.unwrap_or_default();
            session.show(json!({ "comment": to_json(&kept) }), || format!("Saved as {}.", kept.comment_id))
        }
        CommentCommand::Delete { course, id } => {
            session.call(v1::DeleteCommentRequest { course: course.to_string(), comment_id: id }).await?;
            session.show(json!({}), || "Deleted.".into())
        }
        CommentCommand::Line { assignment, user, line, text, file, cell, attempt, id } => {
            let work = submission::get(&assignment, &user, attempt, session).await?;
            let mut place = (cell, line);
            let file_id = match &file {
                None => String::new(),
                Some(name) => match work.files.iter().find(|it| it.name == *name) {
                    Some(file) => {
                        place = in_cell(file, place, session).await?;
                        file.file_id.clone()
                    }
                    None => return Err(Error::usage(format!("attempt {} has no file `{name}`", work.attempt))),
                },
            };
            let (cell, line) = place;
            let request = v1::CommentOnLineRequest {
                course: assignment.course.clone(),
                assignment: assignment.assignment.clone(),
                user,
                attempt: work.attempt,
                file_id,
                cell,
                line,
                text: input::words(&text)?,
                comment_id: id,
            };
            let comments = session.call(request).await?.comments;
            let value = json::list("comments", comments.iter().map(json::line_comment).collect());
            let work = v1::Submission { line_comments: comments, ..work };
            session.show(value, || rubric::line_comments(&work).join("\n"))
        }
    }
}

/// A line of a notebook's file as the line of a cell, which is what people see. Anything else stays as it is.
async fn in_cell(file: &v1::FileRef, (cell, line): (u32, u32), session: &Session) -> Result<(u32, u32)> {
    if cell > 0 || !is_notebook(&file.name) {
        return Ok((cell, line));
    }
    let notebook = Notebook::read(&transfer::bytes_of(file, session).await?);
    let place = notebook.ok().and_then(|notebook| notebook.at_file_line(line));
    Ok(place.map_or((0, line), |place| (place.cell, place.line)))
}

fn to_json(it: &v1::SavedComment) -> serde_json::Value {
    json!({
        "id": it.comment_id, "text": it.text, "shared": it.shared, "author": json::person(it.author.as_ref()),
        "saved_at": json::time(Some(it.saved_at_ms)),
    })
}
