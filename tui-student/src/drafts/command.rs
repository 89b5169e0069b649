//! The `draft save`, `show` and `list` subcommands.

use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query as _, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;

use super::args::DraftCommand;
use super::get;
use crate::drafts::DraftRevisions;

pub async fn run(command: DraftCommand, session: &Session) -> Result<()> {
    match command {
        DraftCommand::Save { assignment, file, base } => {
            let text = lectern_frontend::session::input::read_text(&file)?;
            let base = match base {
                Some(base) => base,
                None => super::find(&assignment, 0, false, session).await?.map_or(0, |latest| latest.revision),
            };
            save(&assignment, text, base, session).await
        }
        DraftCommand::Show { assignment, revision, own } => {
            let draft = get(&assignment, revision.unwrap_or(0), own, session).await?;
            if draft.own_revision > 0 {
                output::note(&format!("Your own draft from before you joined a team: draft show {assignment} --own"));
            }
            if session.is_json() {
                return session.show(json::draft(&draft), String::new);
            }
            output::verbatim(&draft.text);
            Ok(())
        }
        DraftCommand::List { assignment } => list(&assignment, session).await,
    }
}

async fn save(assignment: &AssignmentRef, text: String, base_revision: u64, session: &Session) -> Result<()> {
    let request =
        v1::SaveDraftRequest { text, base_revision, device_label: session.device_label(), ..assignment.request() };
    let response = session.call(request).await?;
    let saved = response.saved.unwrap_or_default();
    let mut value = json::draft(&saved);
    value["conflicting_revision"] = response.conflicting_revision.into();
    session.show(value, || match response.conflicting_revision {
        None => format!("Draft saved on the server as revision {}.", saved.revision),
        Some(other) => format!(
            "Draft saved as revision {}. A teammate or another device saved revision {other} before that. Both are kept.\nTo compare \
             them: draft show {assignment} --revision {other}",
            saved.revision
        ),
    })
}

async fn list(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    let revisions = assignment.request::<DraftRevisions>().run(session).await?;
    let value = json::list("revisions", revisions.iter().map(json::draft).collect());
    session.show(value, || {
        let rows = revisions.iter().map(|draft| {
            vec![
                draft.revision.to_string(),
                text::time(draft.saved_at_ms),
                text::size(draft.text_bytes),
                crate::ui::labels::saved_by(draft),
            ]
        });
        text::table(&["revision", "saved", "size", "by"], rows, "No draft yet.")
    })
}
