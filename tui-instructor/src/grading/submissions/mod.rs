//! Listing, reading and comparing students' submissions, and submitting for a student.

pub mod args;
pub mod command;
pub mod diff;
pub mod form;
#[cfg(test)]
pub mod tests;

use std::path::PathBuf;

use lectern_client::LocalFile;
use lectern_frontend::features::coursework::folder;
use lectern_frontend::session::{All, Change, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use crate::gate::{self, Pass};

/// A summary, for each student, of the attempt that counts.
pub type Submissions = All<v1::ListSubmissionsRequest>;

/// Submits work for a student. A directory's ignored files and junk are left out without asking.
#[derive(Clone, Debug, PartialEq)]
pub struct SubmitForStudent {
    /// The request, without the upload.
    pub request: v1::SubmitForStudentRequest,
    /// The files, or one directory. Empty if only a text is submitted.
    pub paths: Vec<PathBuf>,
}

impl Change for SubmitForStudent {
    type Output = v1::SubmitForStudentResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let (files, directory) = match &*self.paths {
            [] => (None, false),
            [path] if path.is_dir() => {
                let mut files = folder::collect_attachments(Some(path), &[])?.0;
                folder::leave_out_passwords(&mut files, &[]);
                (Some(files), true)
            }
            paths => (Some(folder::collect_attachments(None, paths)?.0), false),
        };
        submit_files(v1::SubmitForStudentRequest { directory, ..self.request }, files, session).await
    }
}

async fn submit_files(
    mut request: v1::SubmitForStudentRequest,
    files: Option<Vec<LocalFile>>,
    session: &Session,
) -> Result<v1::SubmitForStudentResponse> {
    if let Some(files) = files {
        request.upload_id = gate::upload(&request.course, "work", &files, Pass::NOT_FOR_STUDENTS, session).await?;
    }
    session.call(request).await
}

/// Returns the confirmation. It mentions if a different attempt still counts towards the grade.
fn describe_submitted(done: &v1::SubmitForStudentResponse) -> String {
    let name = done.student.as_ref().map_or_default(|student| text::clean(&student.name));
    let (at, timeliness) = (text::time(done.submitted_at_ms), if done.late { "late" } else { "on time" });
    let stored = format!("Submitted attempt {} for {name}, dated {at} ({timeliness}).", done.attempt);
    match done.counted.filter(|_| !is_counted(done)) {
        Some(counted) => format!("{stored} Attempt {} still counts.", counted.attempt),
        None => stored,
    }
}

fn is_counted(done: &v1::SubmitForStudentResponse) -> bool {
    done.counted.is_none_or(|counted| counted.attempt == done.attempt)
}
