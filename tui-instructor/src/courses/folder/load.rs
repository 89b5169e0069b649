//! The `course load` subcommand, which creates a course from a folder, enrols its people and publishes it.

use std::path::{Component, Path};

use lectern_course::Course;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::json;

use super::create::{self, CreateOptions, IfExisting};
use super::directory::{Directory, warn};
use super::journal::{ExistingCourse, Journal};
use super::live::{self, Live};
use super::{engine, screening};
use crate::people::roster::registrar;
use crate::ui::import_rows;

/// Creates the course that the folder describes. Existing parts are left unchanged. So is an existing course's state,
/// such as whether it is published.
pub async fn run(dir: &Path, session: &Session) -> Result<()> {
    let mut directory = Directory::open_for(dir, None, session).await?;
    let course = &directory.folder.course;
    let mut on_server = Course::default();
    // Only staff can read a course. Other users are refused below, with a better message.
    if live::find(&course.about.slug, session).await?.is_some() {
        match Box::pin(Live::read(&course.about.slug, course, true, session)).await {
            Err(error) if error.is_permanent_refusal() => {}
            live => {
                let live = live?;
                directory.follow(&live);
                on_server = live.course;
            }
        }
    }
    directory.warn(session);
    warn(&directory.folder.hidden_notes(&on_server), session);
    let (wanted, people, mut files) = (directory.wanted(None), &directory.folder.people, directory.files()?);
    let slug = wanted.course.about.slug.clone();
    engine::check_tests(&wanted.course, |_| true, &mut files, session).await?;
    if on_server == Course::default() {
        // Otherwise a refusal would leave an empty course behind.
        Box::pin(screening::clear(&wanted.course, &Live::empty(&wanted.course)?, &mut files, session)).await?;
    }
    let table = |name: &String| {
        if !Path::new(name).components().all(|part| matches!(part, Component::Normal(_))) {
            return Err(Error::local_file(format!("{name} is outside the course's folder")));
        }
        import_rows::read_file(&dir.join(name))
    };
    let users = people.users.as_ref().map(table).transpose()?;
    let users = users.map(registrar::people_csv).transpose()?;
    let enrollments = people.enrollments.as_ref().map(table).transpose()?;
    let enrollments = enrollments.map(|file| registrar::single_course_csv(&file, &slug)).transpose()?;

    let mut made = Vec::new();
    if let Some(csv) = users {
        let imported = session.call(v1::ImportUsersRequest { csv, ..Default::default() }).await?;
        made.extend((imported.created > 0).then(|| text::count(imported.created, "account", "accounts")));
    }
    let outcome = super::with_progress(session, async |progress| {
        let journal = Journal::new(&slug, slug.as_bytes(), session);
        let options = CreateOptions { instructor: &people.instructor, existing: IfExisting::AddOwn, journal };
        let before = create::course(&options, &wanted.course, session).await?;
        if before != ExistingCourse::Other && !options.journal.has_published()? {
            let (course, state) = (slug.clone(), Some(v1::CourseState::Available.into()));
            session.call(v1::UpdateCourseRequest { course, state, ..Default::default() }).await?;
            options.journal.set_published()?;
        }
        if let Some(enrollments_csv) = enrollments {
            let request = v1::ImportRosterRequest { course: slug.clone(), enrollments_csv, ..Default::default() };
            let enrolled = session.call(request).await?.enrolled;
            made.extend((enrolled > 0).then(|| text::count(enrolled, "enrolment", "enrolments")));
        }
        let outcome = create::contents(&options, before, &wanted, &mut files, progress, session).await?;
        if before != ExistingCourse::Other {
            // Mark the load as finished. Otherwise, if the staff later unpublish something, the next run would mistake
            // it for unfinished work.
            options.journal.finish()?;
        }
        Ok(outcome)
    })
    .await?;
    made.extend(outcome.made.clone());
    session.show(json!({"course": slug, "made": made, "differences": outcome.differences_json}), || {
        let summary = match (made.is_empty(), &outcome.differences) {
            (true, None) => "nothing to create. It has everything already".to_owned(),
            (true, Some(_)) => "nothing to create".to_owned(),
            (false, _) => format!("created {}", made.join(", ")),
        };
        let advice = outcome.differences.as_ref().map(|_| format!("\nTo change them: course apply {}", dir.display()));
        format!("{slug}: {summary}.{}{}", outcome.differences_text(), advice.unwrap_or_default())
    })
}
