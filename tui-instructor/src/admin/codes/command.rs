//! Prints or saves new one-time codes, for `account code` and `roster codes`.

use std::path::Path;

use lectern_frontend::features::json;
use lectern_frontend::session::args::ForceArg;
use lectern_frontend::session::{Result, Session, output};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::json;

use super::{NO_CODES, describe_skipped, to_csv};
use crate::ui::table_file::{self, Export};

/// Creates codes, and writes them to `path`. Without a path, prints them.
pub async fn issue(
    request: v1::IssueCodesRequest,
    path: Option<&Path>,
    force: ForceArg,
    session: &Session,
) -> Result<()> {
    let destination = table_file::destination(path, force)?;
    let response = session.call(request).await?;
    let (Some(destination), Some(path)) = (destination, path) else {
        if path.is_none() {
            return show(&response, session);
        }
        output::bytes(&to_csv(&response.codes));
        return Ok(());
    };
    if response.codes.is_empty() {
        // Don't overwrite an existing file with an empty one. The existing file may contain codes that are still valid.
        return show(&response, session);
    }
    destination.write(&Export::Codes.encode(&to_csv(&response.codes), path)?, force.force)?;
    let count = response.codes.len();
    let value = json!({
        "path": path.display().to_string(), "count": count, "left_out": response.left_out, "kept": response.kept,
    });
    session.show(value, || {
        let codes = text::count(count, "code", "codes");
        let others = describe_skipped(&response).map_or_default(|others| format!("\n{others}"));
        format!("Saved {codes} to {}. Only you can read the file.{others}", path.display())
    })
}

/// Prints one-time codes.
pub fn show(response: &v1::IssueCodesResponse, session: &Session) -> Result<()> {
    let codes: Vec<_> = response.codes.iter().map(json::code).collect();
    session.show(json!({"codes": codes, "left_out": response.left_out, "kept": response.kept}), || {
        let rows = response.codes.iter().map(|code| {
            let person = code.person.clone().unwrap_or_default();
            vec![person.username, person.name, code.code.clone(), text::time(code.expires_at_ms)]
        });
        let columns = [keep("username"), cut("name"), keep("one-time code"), spare("expires")];
        let others = describe_skipped(response).map_or_default(|others| format!("\n\n{others}"));
        text::table(&columns, rows, NO_CODES) + &others
    })
}
