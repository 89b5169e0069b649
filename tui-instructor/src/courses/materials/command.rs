//! The `module` and `material` subcommands, which manage a course's files and the modules that group those files.

use std::path::{Path, PathBuf};

use lectern_cli::courses::section::SectionArg;
use lectern_cli::courses::{course, material};
use lectern_cli::coursework::transfer;
use lectern_cli::json;
use lectern_proto::v1;
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Error, Result, Session, pages};
use lectern_text as text;
use lectern_text::table::{cut, keep, spare};
use serde_json::json;

use crate::courses::materials::args::MaterialCommand;
use crate::courses::materials::module_args::ModuleCommand;
use crate::ui::dates;

pub async fn module(command: ModuleCommand, session: &Session) -> Result<()> {
    match command {
        ModuleCommand::Create { course, name, release } => {
            let zone = course_zone(&course, session).await?;
            let release_at_ms = release.as_deref().map(|date| dates::parse_release_date(date, &zone)).transpose()?;
            let module = create_module(&course, name, release_at_ms, session).await?;
            session.show(json::module(&module), || format!("Created module {}.", text::clean(&module.name)))
        }
        ModuleCommand::List { course } => {
            let modules = modules(&course, session).await?;
            let value = json::list("modules", modules.iter().map(json::module).collect());
            session.show(value, || {
                let rows = modules.iter().map(|module| {
                    vec![
                        module.position.to_string(),
                        module.name.clone(),
                        if module.release_at_ms == Some(lectern_proto::NEVER) {
                            "never".into()
                        } else {
                            text::optional_time(module.release_at_ms)
                        },
                        module.module_id.clone(),
                    ]
                });
                let columns = [keep("#"), cut("module"), spare("released"), keep("id")];
                text::table(&columns, rows, "This course has no modules yet.")
            })
        }
        ModuleCommand::Update { course, module, name, position, release } => {
            let zone = course_zone(&course, session).await?;
            let request = v1::UpdateModuleRequest {
                course: course.to_string(),
                module_id: find_module(&course, &module, session).await?,
                name,
                position,
                release_at_ms: dates::parse_release(release.as_deref(), &zone)?,
                base_revision: None,
            };
            let module = session.call(request).await?.module.unwrap_or_default();
            session.show(json::module(&module), || format!("Changed module {}.", text::clean(&module.name)))
        }
        ModuleCommand::Delete { course, module } => {
            let module_id = find_module(&course, &module, session).await?;
            session.call(v1::DeleteModuleRequest { course: course.to_string(), module_id }).await?;
            session.show(json!({ "deleted": module }), || format!("Deleted module {}.", text::clean(&module)))
        }
    }
}

pub async fn run(command: MaterialCommand, session: &Session) -> Result<()> {
    match command {
        MaterialCommand::Read(material::ReadCommand::List { course }) => {
            material::list(&course, material::Viewer::Staff, session).await
        }
        MaterialCommand::Read(command) => material::read(command, session).await,
        MaterialCommand::Add { course, file, slug, title, module, release } => {
            let zone = course_zone(&course, session).await?;
            let release_at_ms = release.as_deref().map(|date| dates::parse_release_date(date, &zone)).transpose()?;
            let module_id = find_module(&course, &module, session).await?;
            let added = add(&course, &file, slug, title, module_id, release_at_ms, session).await?;
            session.show(json::material(&added), || format!("Added {course}/{}.", added.slug))
        }
        MaterialCommand::Update { material, title, module, position, release, file } => {
            let course = CourseArg::new(&material.course);
            let zone = course_zone(&course, session).await?;
            let module_id = match module {
                Some(module) => Some(find_module(&course, &module, session).await?),
                None => None,
            };
            let upload_id = match file {
                Some(file) => {
                    let file = lectern_cli::courses::material::replacement(&material, &file, session).await?;
                    Some(transfer::upload_named(&material.course, &[file], session).await?)
                }
                None => None,
            };
            let request = v1::UpdateMaterialRequest {
                course: material.course.clone(),
                material: material.assignment.clone(),
                title,
                module_id,
                position,
                release_at_ms: dates::parse_release(release.as_deref(), &zone)?,
                upload_id,
                base_revision: None,
            };
            let changed = session.call(request).await?.material.unwrap_or_default();
            session.show(json::material(&changed), || format!("Changed {material}."))
        }
        MaterialCommand::Opened { material, section } => list_openings(&material, &section, session).await,
        MaterialCommand::Remove { material } => remove(&material, session).await,
    }
}

async fn list_openings(material: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let openings = pages::all(session, |page_token| v1::ListOpeningsRequest {
        course: material.course.clone(),
        material: material.assignment.clone(),
        page_token,
        ..Default::default()
    })
    .await?;
    let openings = section.filter(&material.course, openings, session).await?;
    session.show(json::list("openings", openings.iter().map(json::opening).collect()), || {
        let rows = openings.iter().map(|opening| {
            let student = opening.student.clone().unwrap_or_default();
            vec![student.username, student.name, text::time(opening.opened_at_ms)]
        });
        text::table(&[keep("student"), cut("name"), keep("opened")], rows, "No student has opened it yet.")
    })
}

async fn remove(material: &AssignmentRef, session: &Session) -> Result<()> {
    let request = v1::DeleteMaterialRequest { course: material.course.clone(), material: material.assignment.clone() };
    session.call(request).await?;
    session.show(json!({ "removed": material.to_string() }), || format!("Removed {material}."))
}

/// Uploads a file and adds it to the course as a material. The slug and title default to the file's name.
pub async fn add(
    course: &CourseArg,
    file: &Path,
    slug: Option<String>,
    title: Option<String>,
    module_id: String,
    release_at_ms: Option<i64>,
    session: &Session,
) -> Result<v1::Material> {
    if file.is_dir() {
        let (folder, message) = (file.display(), "is a folder, but a material is a single file");
        return Err(Error::usage(format!("{folder} {message}; add its files one by one, or as a zip file")));
    }
    let stem = file.file_stem().and_then(|stem| stem.to_str()).unwrap_or("material");
    let upload_id = transfer::upload(&course.to_string(), &[PathBuf::from(file)], session).await?;
    let request = v1::CreateMaterialRequest {
        course: course.to_string(),
        slug: slug.unwrap_or_else(|| slug_of(stem)),
        title: title.unwrap_or_else(|| stem.to_owned()),
        module_id,
        upload_id,
        release_at_ms,
    };
    Ok(session.call(request).await?.material.unwrap_or_default())
}

/// Creates a module and returns it.
pub async fn create_module(
    course: &CourseArg,
    name: String,
    release_at_ms: Option<i64>,
    session: &Session,
) -> Result<v1::Module> {
    let request = v1::CreateModuleRequest { course: course.to_string(), name, release_at_ms };
    Ok(session.call(request).await?.module.unwrap_or_default())
}

/// Returns all modules of a course.
pub async fn modules(course: &CourseArg, session: &Session) -> Result<Vec<v1::Module>> {
    pages::all(session, |page_token| v1::ListModulesRequest {
        course: course.to_string(),
        page_token,
        ..Default::default()
    })
    .await
}

/// Looks up a module by name or id and returns its id. An empty `name` means no module and returns an empty id.
async fn find_module(course: &CourseArg, name: &str, session: &Session) -> Result<String> {
    if name.is_empty() {
        return Ok(String::new());
    }
    let found =
        modules(course, session).await?.into_iter().find(|module| module.name == name || module.module_id == name);
    found
        .map(|module| module.module_id)
        .ok_or_else(|| Error::usage(format!("{course} has no module `{name}`; create it with `module create`")))
}

async fn course_zone(course: &CourseArg, session: &Session) -> Result<jiff::tz::TimeZone> {
    dates::zone(&course::get(course, session).await?.time_zone)
}

/// Returns the first heading of a page or notebook, or else the file's name without its extension.
pub fn title_of(file: &Path) -> String {
    let heading = lectern_markdown::Format::of(&file.to_string_lossy())
        .and_then(|format| lectern_markdown::title(&std::fs::read_to_string(file).ok()?, format))
        .filter(|heading| (1..=MAX_HEADING_CHARS).contains(&heading.chars().count()));
    heading.unwrap_or_else(|| file.file_stem().unwrap_or_default().to_string_lossy().into_owned())
}

/// A longer heading is a sentence, and may exceed the server's limit for titles.
const MAX_HEADING_CHARS: usize = 100;

/// Derives a slug of at most 40 characters from `stem`, which is a file name without its extension.
pub fn slug_of(stem: &str) -> String {
    let lower = stem.to_lowercase();
    let parts: Vec<&str> = lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|part| !part.is_empty()).collect();
    let slug: String = parts.join("-").chars().take(40).collect();
    if slug.is_empty() { "material".into() } else { slug }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn title_is_the_first_heading_or_the_name() {
        let dir = tempfile::tempdir().unwrap();
        let title = |name: &str, text: &str| {
            std::fs::write(dir.path().join(name), text).unwrap();
            title_of(&dir.path().join(name))
        };
        assert_eq!(title("week4.md", "# Week 4: Dictionaries\n"), "Week 4: Dictionaries");
        assert_eq!([title("plain.md", "No heading."), title("loop.py", "# a comment")], ["plain", "loop"]);
    }
}
