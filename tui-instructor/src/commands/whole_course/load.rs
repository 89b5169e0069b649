//! The `course load` subcommand, which creates a course from a folder. The format is described in data/README.md.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use jiff::civil::Time;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use lectern_archive::{About, StoredFile};
use lectern_cli::{Error, Result, Session, format, input, text};
use lectern_client::{LocalFile, declare};
use lectern_proto::v1;
use lectern_sis::read_people;
use serde::Deserialize;
use serde_json::json;

use super::files::Files;
use super::make::{self, CreateOptions};
use crate::commands::{dates, registrar};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Folder {
    course: Course,
    #[serde(default, rename = "module")]
    modules: Vec<Module>,
    #[serde(default, rename = "assignment")]
    assignments: Vec<Assignment>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Course {
    slug: String,
    code: String,
    title: String,
    #[serde(default)]
    term: String,
    #[serde(default)]
    time_zone: String,
    syllabus: Option<PathBuf>,
    users: Option<PathBuf>,
    enrollments: Option<PathBuf>,
    #[serde(default)]
    assignments: Vec<PathBuf>,
    #[serde(default)]
    instructor: String,
    /// Unused here. The demo script reads this field from the file itself.
    #[serde(default, rename = "demo_student")]
    _demo_student: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Module {
    name: String,
    release_in_days: Option<i64>,
    #[serde(default, rename = "material")]
    materials: Vec<Material>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Material {
    slug: String,
    title: String,
    file: PathBuf,
    release_in_days: Option<i64>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Assignment {
    slug: String,
    title: String,
    points: String,
    unlock_in_days: Option<i64>,
    due_in_days: Option<i64>,
    lock_in_days: Option<i64>,
    submission_types: Vec<String>,
    #[serde(default)]
    allowed_extensions: Vec<String>,
    #[serde(default)]
    allowed_attempts: u32,
    #[serde(default)]
    max_file_bytes: u64,
    #[serde(default)]
    attachments: Vec<PathBuf>,
    #[serde(default)]
    description: String,
}

/// The folder's contents, fully read and validated before anything is created.
struct Plan {
    folder: Course,
    users: Option<Vec<u8>>,
    enrollments: Option<Vec<u8>>,
    course: lectern_archive::Course,
    files: Files,
}

/// Creates and publishes the course that the folder describes. Parts that already exist are left unchanged.
pub async fn run(dir: &Path, session: &Session) -> Result<()> {
    let mut plan = read(dir).await?;
    let slug = plan.folder.slug.clone();
    let mut made = Vec::new();
    if let Some(csv) = plan.users {
        let imported = session.call(v1::ImportUsersRequest { csv, ..Default::default() }).await?;
        made.push(text::count(imported.created, "account", "accounts"));
    }
    let instructor = plan.folder.instructor.as_str();
    super::with_terminal_listener(session, async |listener| {
        let how = CreateOptions { slug: &slug, instructor, add: true, seed: slug.as_bytes(), listener };
        let existing = make::create_course(&how, session, &plan.course).await?;
        let (course, state) = (slug.clone(), Some(v1::CourseState::Available.into()));
        session.call(v1::UpdateCourseRequest { course: course.clone(), state, ..Default::default() }).await?;
        if let Some(enrollments_csv) = plan.enrollments {
            let request = v1::ImportRosterRequest { course, enrollments_csv, ..Default::default() };
            made.push(text::count(session.call(request).await?.enrolled, "enrolment", "enrolments"));
        }
        made.extend(make::create_contents(&how, existing, &plan.course, &mut plan.files, session).await?);
        Ok(())
    })
    .await?;
    session.show(json!({"course": slug, "made": made}), || {
        if made.is_empty() {
            format!("{slug}: nothing to create. It has everything already.")
        } else {
            format!("{slug}: created {}.", made.join(", "))
        }
    })
}

async fn read(dir: &Path) -> Result<Plan> {
    let folder: Folder = parse(&dir.join("course.toml"))?;
    let zone = dates::zone(&folder.course.time_zone)?;
    let mut described = folder.assignments;
    let mut listed = Vec::new();
    for path in &folder.course.assignments {
        listed.push(parse::<Assignment>(&join_inside(dir, path)?)?);
    }
    listed.append(&mut described);
    let mut files = FileCollector { dir, files: BTreeMap::new() };
    let mut assignments = Vec::new();
    for described in listed {
        assignments.push(assignment(described, &mut files, &zone).await?);
    }
    let release = |days: Option<i64>| days.map(|days| days_from_today(days, Time::midnight(), &zone)).transpose();
    let (mut modules, mut materials) = (Vec::new(), Vec::new());
    for module in folder.modules {
        modules.push(lectern_archive::Module { name: module.name, release_at: release(module.release_in_days)? });
        for material in module.materials {
            materials.push(lectern_archive::Material {
                slug: material.slug,
                title: material.title,
                module: Some(modules.len()),
                release_at: release(material.release_in_days)?,
                file: files.read(&material.file).await?,
            });
        }
    }
    let table =
        |path: &Option<PathBuf>| path.as_ref().map(|path| registrar::read_file(&join_inside(dir, path)?)).transpose();
    let users = table(&folder.course.users)?.map(|file| read_people(&[file]).map(|people| people.to_csv(|_| true)));
    let enrollments =
        table(&folder.course.enrollments)?.map(|file| registrar::single_course_csv(&file, &folder.course.slug));
    let about = About {
        slug: folder.course.slug.clone(),
        code: folder.course.code.clone(),
        title: folder.course.title.clone(),
        term: folder.course.term.clone(),
        time_zone: folder.course.time_zone.clone(),
        syllabus: folder
            .course
            .syllabus
            .as_ref()
            .map_or(Ok(String::new()), |path| input::read_text(&join_inside(dir, path)?))?,
        ..About::default()
    };
    Ok(Plan {
        users: users.transpose().map_err(registrar::bad_file)?,
        enrollments: enrollments.transpose()?,
        course: lectern_archive::Course { about, modules, materials, assignments, ..Default::default() },
        files: Files::Folder(files.files),
        folder: folder.course,
    })
}

/// Collects the files that the course folder refers to, keyed by digest.
struct FileCollector<'a> {
    dir: &'a Path,
    files: BTreeMap<String, PathBuf>,
}

impl FileCollector<'_> {
    async fn read(&mut self, path: &Path) -> Result<StoredFile> {
        let file = LocalFile::new(join_inside(self.dir, path)?)?;
        let declared = declare(std::slice::from_ref(&file), &|_| {}).await?.pop().unwrap_or_default();
        let digest = format::hex(&declared.digest);
        self.files.insert(digest.clone(), file.path);
        Ok(StoredFile { name: declared.name, size: declared.size, digest, executable: declared.executable })
    }
}

fn parse<T: serde::de::DeserializeOwned>(path: &Path) -> Result<T> {
    toml::from_str(&input::read_text(path)?).map_err(|error| Error::local_file(format!("{}: {error}", path.display())))
}

/// Joins `path` to `dir`. Fails if `path` could lead outside the folder.
fn join_inside(dir: &Path, path: &Path) -> Result<PathBuf> {
    if path.components().all(|part| matches!(part, Component::Normal(_))) {
        return Ok(dir.join(path));
    }
    Err(Error::local_file(format!("{} is outside the course's folder", path.display())))
}

async fn assignment(
    described: Assignment,
    files: &mut FileCollector<'_>,
    zone: &TimeZone,
) -> Result<lectern_archive::Assignment> {
    let to_error = |problem: String| Error::local_file(format!("assignment {}: {problem}", described.slug));
    let mut attachments = Vec::new();
    for path in &described.attachments {
        attachments.push(files.read(path).await?);
    }
    let assignment = lectern_archive::Assignment {
        points: format::parse_points(&described.points).map_err(to_error)?,
        unlock_at: described.unlock_in_days.map(|days| days_from_today(days, Time::midnight(), zone)).transpose()?,
        due_at: described.due_in_days.map(|days| days_from_today(days, last_second(), zone)).transpose()?,
        lock_at: described.lock_in_days.map(|days| days_from_today(days, last_second(), zone)).transpose()?,
        submission_types: described.submission_types.clone(),
        allowed_extensions: described.allowed_extensions.clone(),
        allowed_attempts: described.allowed_attempts,
        max_file_bytes: described.max_file_bytes,
        post_manually: true,
        published: true,
        attachments,
        slug: described.slug.clone(),
        title: described.title.clone(),
        description: described.description.clone(),
        ..Default::default()
    };
    assignment.settings().map_err(to_error)?;
    Ok(assignment)
}

fn last_second() -> Time {
    Time::constant(23, 59, 59, 0)
}

/// Returns the timestamp in milliseconds for `time` on the day that is `days` days from today, in `zone`.
fn days_from_today(days: i64, time: Time, zone: &TimeZone) -> Result<i64> {
    let to_error = |error: jiff::Error| Error::local_file(format!("{days} days from now is not a date: {error}"));
    let now = Timestamp::from_millisecond(text::now_ms()).map_err(to_error)?;
    let span = Span::new().try_days(days).map_err(to_error)?;
    let date = now.to_zoned_datetime(zone.clone()).date().checked_add(span).map_err(to_error)?;
    let zoned = zone.to_ambiguous_zoned_datetime(date.to_datetime(time)).compatible().map_err(to_error)?;
    Ok(zoned.timestamp().as_millisecond())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_huge_day_count() {
        let error = days_from_today(99_999_999, last_second(), &TimeZone::UTC).unwrap_err();
        assert!(error.to_string().contains("is not a date"), "{error}");
    }
}
