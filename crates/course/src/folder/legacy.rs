//! Reads the legacy course folder format of Lectern 0.1 and 0.2. That format has a `[course]` table, and only relative
//! dates such as `due_in_days`.

use jiff::tz::TimeZone;
use lectern_grading::points;
use serde::Deserialize;

use super::read::{day_from_today, load_zone, read_file, read_text, store};
use super::schema::{Edge, on_day};
use super::{COURSE_FILE, Folder, People, Source, Today, file_name};
use crate::kinds::{self, About, StoredFile};
use crate::parts::{Kind, PartId};
use crate::{Problem, Result, normalize};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CourseFile {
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
    syllabus: Option<String>,
    users: Option<String>,
    enrollments: Option<String>,
    #[serde(default)]
    assignments: Vec<String>,
    #[serde(default)]
    instructor: String,
    demo_student: Option<String>,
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
    file: String,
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
    attachments: Vec<String>,
    #[serde(default)]
    description: String,
}

/// Reads a course folder in the legacy format of Lectern 0.1 and 0.2.
pub(super) fn read(source: &mut dyn Source, today: &Today) -> Result<Folder> {
    let CourseFile { course, modules, mut assignments } = parse(source, COURSE_FILE)?;
    let zone = match course.time_zone.as_str() {
        "" => today.zone.clone(),
        name => load_zone(name).map_err(|message| Problem::new(COURSE_FILE, message))?,
    };
    let mut reader = Reader { source, zone, today, folder: Folder { is_legacy: true, ..Folder::default() } };
    for module in modules {
        reader.module(module)?;
    }
    for (index, path) in course.assignments.iter().enumerate() {
        assignments.insert(index, parse(&mut *reader.source, path)?);
    }
    for assignment in assignments {
        reader.assignment(assignment)?;
    }
    let syllabus = course.syllabus.map(|path| read_text(&mut *reader.source, &path)).transpose()?.unwrap_or_default();
    let Course { slug, code, title, term, time_zone, users, enrollments, instructor, demo_student, .. } = course;
    let mut folder = reader.folder;
    folder.course.about = About { slug, code, title, term, time_zone, syllabus, ..About::default() };
    folder.people = People { users, enrollments, instructor, demo_student };
    normalize(&mut folder.course);

    // The legacy format has only relative dates, which take effect only when a module, material or assignment is
    // created. Mark omitted dates as relative too, so that applying the folder doesn't clear a date that was set on the
    // server.
    let course = &folder.course;
    let relative = &mut folder.relative_dates;
    relative.extend(course.modules.iter().map(|it| (PartId::new(Kind::Module, &it.key), "release_at".into())));
    relative.extend(course.materials.iter().map(|it| (PartId::new(Kind::Material, &it.slug), "release_at".into())));
    for it in &course.assignments {
        let id = PartId::new(Kind::Assignment, &it.slug);
        relative.extend(["unlock_at", "due_at", "lock_at"].map(|field| (id.clone(), field.into())));
    }
    Ok(folder)
}

fn parse<T: serde::de::DeserializeOwned>(source: &mut dyn Source, path: &str) -> Result<T> {
    toml::from_str(&read_text(source, path)?).map_err(|error| Problem::new(path, error.to_string()))
}

struct Reader<'a> {
    source: &'a mut dyn Source,
    zone: TimeZone,
    today: &'a Today,
    folder: Folder,
}

impl Reader<'_> {
    fn date(&self, days: Option<i64>, edge: Edge) -> Result<Option<i64>> {
        let Some(days) = days else { return Ok(None) };
        let time = day_from_today(days, self.today, &self.zone).and_then(|day| on_day(day, edge, &self.zone));
        let time = time.ok_or_else(|| Problem::new(COURSE_FILE, format!("{days} days from now is not a date")))?;
        Ok(Some(time.as_millisecond()))
    }

    fn file(&mut self, path: &str) -> Result<StoredFile> {
        let bytes = read_file(&mut *self.source, path)?;
        let file = store(&mut self.folder, path, file_name(path), &bytes, 0);
        Ok(StoredFile { executable: self.source.is_executable(path), ..file })
    }

    fn module(&mut self, module: Module) -> Result<()> {
        let release_at = self.date(module.release_in_days, Edge::Start)?;
        self.folder.course.modules.push(kinds::Module { key: String::new(), name: module.name, release_at });
        for material in module.materials {
            let material = kinds::Material {
                module: Some(self.folder.course.modules.len()),
                release_at: self.date(material.release_in_days, Edge::Start)?,
                file: self.file(&material.file)?,
                slug: material.slug,
                title: material.title,
            };
            self.folder.course.materials.push(material);
        }
        Ok(())
    }

    fn assignment(&mut self, it: Assignment) -> Result<()> {
        let bad_points =
            |message: String| Problem::new(format!("assignment {}", it.slug), format!("points: {message}"));
        let assignment = kinds::Assignment {
            points: points::parse(&it.points).map_err(|error| bad_points(error.to_string()))?,
            unlock_at: self.date(it.unlock_in_days, Edge::Start)?,
            due_at: self.date(it.due_in_days, Edge::End)?,
            lock_at: self.date(it.lock_in_days, Edge::End)?,
            attachments: it.attachments.iter().map(|path| self.file(path)).collect::<Result<_>>()?,
            submission_types: it.submission_types,
            allowed_extensions: it.allowed_extensions,
            allowed_attempts: it.allowed_attempts,
            max_file_bytes: it.max_file_bytes,
            post_manually: true,
            published: true,
            slug: it.slug,
            title: it.title,
            description: it.description,
            ..kinds::Assignment::default()
        };
        self.folder.course.assignments.push(assignment);
        Ok(())
    }
}
