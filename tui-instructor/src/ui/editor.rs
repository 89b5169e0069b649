//! Lets the user edit text in an external editor.

use lectern_client::Dirs;
use lectern_frontend::session::{Error, Result, Session, input, output};
use lectern_tui_kit::external_programs;

/// Opens TOML text in the user's editor, and returns the edited text once `check` accepts it.
///
/// If `check` fails, offers to reopen the edited text, so that a mistake doesn't cost the user their changes.
pub async fn edit(text: &str, session: &Session, check: impl Fn(&str) -> Result<()>) -> Result<String> {
    let dir = external_programs::edit_dir(&Dirs::from_env()?);
    let mut text = text.to_owned();
    loop {
        text = external_programs::edit(&dir, &text, "toml")
            .await
            .map_err(|failure| Error::environment(failure.message))?;
        let Err(problem) = check(&text) else { return Ok(text) };
        if session.is_json() {
            return Err(problem);
        }
        output::note(&format!("error: {problem}"));
        if !input::confirm("The text has an error. Open the editor again? If not, nothing is changed.")? {
            return Err(problem);
        }
    }
}
