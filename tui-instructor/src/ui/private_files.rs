//! Writes local files that only the user may access. These files hold data such as one-time codes, gradebooks
//! and submissions.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use lectern_base::platform::fs::private_options;
use lectern_frontend::session::{Change, Error, Session};
use lectern_tui_kit::files::expand_tilde;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::import::Import;
use super::table_file::Export;
use crate::app::{Cx, FormScreen, Job};

/// Writes a new file that only the user can read. The output is its absolute path.
#[derive(Clone, Debug, PartialEq)]
pub struct SaveFile {
    pub path: PathBuf,
    pub bytes: Vec<u8>,
}

impl Change for SaveFile {
    type Output = PathBuf;

    async fn apply(self, _session: &Session) -> lectern_frontend::session::Result<PathBuf> {
        write(&self.path, &self.bytes).map_err(|failure| Error::local_file(failure.message))?;
        Ok(std::path::absolute(&self.path).unwrap_or(self.path))
    }
}

impl Import for SaveFile {
    fn heading(&self) -> String {
        format!("Preview of {}", self.path.display())
    }

    fn title(&self) -> &'static str {
        "export"
    }

    fn finished(path: PathBuf, cx: &mut Cx<'_>) {
        report(&path, None, cx);
    }
}

/// Returns the job that saves a file and says where it is, followed by `warning`.
pub fn save(file: SaveFile, warning: Option<String>) -> Job {
    Job::change(file, |path, cx| report(&path, warning, cx))
}

fn report(path: &Path, warning: Option<String>, cx: &mut Cx<'_>) {
    let notice = format!("Saved as {}; only you can read it.", path.display());
    match warning {
        Some(warning) => cx.toast(Tone::Plain, format!("{notice} {warning}")),
        None => cx.toast(Tone::Good, notice),
    }
}

/// Builds a form that asks for a file name, and writes a table to that file as CSV or as a workbook.
pub fn save_as(title: &str, suggestion: &str, kind: Export, csv: Vec<u8>, warning: Option<String>) -> FormScreen {
    let field = Field::text("path", "File").value(suggestion).required().hint("A new .csv or .xlsx file.");
    let repeated = warning.clone();
    FormScreen::new(title, "this", Form::new([field]), move |form| {
        let path = expand_tilde(form.text("path").as_ref());
        let bytes =
            kind.encode(&csv, &path).map_err(|error| FieldError { field: "path", message: error.to_string() })?;
        Ok(save(SaveFile { path, bytes }, repeated.clone()))
    })
    .warning(warning)
}

/// Writes a new file that only the user can read. Fails if the file already exists.
pub fn write(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let written = private_options().write(true).create_new(true).open(path).and_then(|mut file| {
        file.write_all(bytes)?;
        file.sync_all()
    });
    written.map_err(|error| match error.kind() {
        std::io::ErrorKind::AlreadyExists => {
            Failure::local(format!("{} exists already; choose another name", path.display()))
        }
        _ => io_failure(path, &error),
    })
}

fn io_failure(path: &Path, error: &std::io::Error) -> Failure {
    Failure::local(format!("{}: {error}", path.display()))
}
