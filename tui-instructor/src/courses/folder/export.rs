//! The `course export` subcommand, which writes a whole course to one archive file.

use std::fs::File;
use std::io::BufWriter;
use std::path::{Path, PathBuf};

use lectern_client::Destination;
use lectern_course::{Course, StoredFile, Writer};
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::ExportCourseArgs;
use super::files::Files;
use super::invalid;
use super::live::Live;
use super::pull::warn_about_secrets;
use crate::ui::records;

type Archive = Writer<BufWriter<File>>;

pub async fn run(args: &ExportCourseArgs, session: &Session) -> Result<()> {
    let path = args.output.clone().unwrap_or_else(|| PathBuf::from(format!("{}.zip", args.course)));
    let destination = Destination::at(&path)?;
    destination.require_free(args.force.force)?;
    let found = Box::pin(Live::read(&args.course.to_string(), &Course::default(), true, session)).await?;
    let temp_path = destination.temp_path();
    let written = Box::pin(write(args, &found, &temp_path, session))
        .await
        .and_then(|()| destination.persist(&temp_path, args.force.force));
    if written.is_err() {
        // Ignore a failed cleanup, so that the original error is reported.
        let _ = std::fs::remove_file(&temp_path);
    }
    written?;
    let size = std::fs::metadata(&path).map_err(|error| Error::io(&path, error))?.len();
    let course = &found.course;
    warn_about_secrets(course, "file", session);
    let value = json!({
        "course": args.course.to_string(), "path": path.display().to_string(), "size": size, "files": found.places.len(),
        "materials": course.materials.len(), "assignments": course.assignments.len(), "items": course.items.len(),
    });
    session.show(value, || {
        let (materials, assignments) = (course.materials.len(), course.assignments.len());
        format!(
            "Exported {} to {} ({}): {}, {}, {}.",
            args.course,
            path.display(),
            text::size(size),
            text::count(materials, "material", "materials"),
            text::count(assignments, "assignment", "assignments"),
            text::count(course.items.len(), "question", "questions")
        )
    })
}

/// Creates a file that only the current user can read, because a course contains data that students must not see.
fn create_private(path: &Path) -> Result<File> {
    let mut options = lectern_base::platform::fs::private_options();
    options.write(true).read(true).create_new(true);
    options.open(path).map_err(|error| Error::io(path, error))
}

async fn write(args: &ExportCourseArgs, found: &Live, path: &Path, session: &Session) -> Result<()> {
    let mut archive = Writer::new(BufWriter::new(create_private(path)?), &found.course).map_err(invalid)?;
    archive.set_released_by_hand(&found.released_by_hand);
    if !args.folder_only {
        archive.json_files(&found.course).map_err(invalid)?;
    }
    let mut files = Files::new(found.places.clone())?;
    for file in archive.missing_files() {
        archive.file(&files.read(&file, session).await?).map_err(invalid)?;
    }
    if args.people || args.work {
        let people: Vec<v1::Enrollment> = session.list(v1::ListEnrollmentsRequest::of(&args.course)).await?;
        archive.record("people.json", &people.iter().map(json::enrollment).collect::<Value>()).map_err(invalid)?;
    }
    if args.work {
        let book = records::gradebook(&args.course, session).await?;
        let rows: Value = book.rows.iter().map(|row| json::gradebook_row(row, &book.columns)).collect();
        archive.record("grades.json", &rows).map_err(invalid)?;
        for assignment in &found.course.assignments {
            add_submissions(&mut archive, &args.course, &assignment.slug, session).await?;
        }
    }
    let file = archive.finish().map_err(invalid)?.into_inner().map_err(|error| Error::io(path, error.into_error()))?;
    file.sync_all().map_err(|error| Error::io(path, error))
}

/// Writes all attempts at an assignment, and their files, to the archive. Each student gets a separate JSON file, so
/// that no file grows with the size of the course.
async fn add_submissions(archive: &mut Archive, course: &CourseArg, slug: &str, session: &Session) -> Result<()> {
    let name = AssignmentRef { course: course.to_string(), assignment: slug.into() };
    let rows = records::summaries(&name, false, session).await?;
    // Work on paper has a grade but no attempt.
    for row in rows.iter().filter(|row| row.attempts > 0 || row.grade.is_some()) {
        let student = row.submitter.clone().unwrap_or_default();
        let attempts: Vec<v1::Submission> =
            session.list(v1::ListAttemptsRequest { user: student.user_id.clone(), ..name.request() }).await?;
        let feedback_files = row.grade.iter().flat_map(|grade| &grade.feedback_files);
        let stored: Vec<&v1::FileRef> =
            attempts.iter().flat_map(|attempt| &attempt.files).chain(feedback_files).collect();
        for file in stored {
            if !archive.has_record_file(&StoredFile::new(file).digest) {
                archive.record_file(&transfer::download_bytes(file, session).await?).map_err(invalid)?;
            }
        }
        let value = json!({
            "student": json::person(Some(&student)), "grade": json::grade(row.grade.as_ref()),
            "attempts": attempts.iter().map(json::submission).collect::<Value>(),
        });
        archive.record(&format!("work/{slug}/{}.json", student.username), &value).map_err(invalid)?;
    }
    Ok(())
}
