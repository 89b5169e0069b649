//! The `module` and `material` subcommands, which manage a course's files and the modules that group those files.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::courses::{course, material};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Change as _, Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::json;

use super::args::MaterialCommand;
use super::module_args::ModuleCommand;
use super::{Add, Modules, NO_OPENINGS, Update, delete, delete_module, file_stem, openings_of};
use crate::ui::dates;

pub async fn module(command: ModuleCommand, session: &Session) -> Result<()> {
    match command {
        ModuleCommand::Create { course, name, release } => {
            let zone = course_zone(&course, session).await?;
            let release_at_ms = release.as_deref().map(|date| dates::parse_release_date(date, &zone)).transpose()?;
            let request = v1::CreateModuleRequest { course: course.to_string(), name, release_at_ms };
            let module = session.call(request).await?.module.unwrap_or_default();
            session.show(json::module(&module), || format!("Created module {}.", text::clean(&module.name)))
        }
        ModuleCommand::List { course } => {
            let modules = Modules::of(&course).run(session).await?;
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
            session.call(delete_module(&course, &module_id)).await?;
            session.show(json!({ "deleted": module }), || format!("Deleted module {}.", text::clean(&module)))
        }
    }
}

pub async fn run(command: MaterialCommand, session: &Session) -> Result<()> {
    match command {
        MaterialCommand::Read(material::ReadCommand::List { course, all }) => {
            material::list(&course, material::Viewer::Staff, all, session).await
        }
        MaterialCommand::Read(command) => material::read(command, session).await,
        MaterialCommand::Add { course, file, slug, title, module, release } => {
            let zone = course_zone(&course, session).await?;
            let release_at_ms = release.as_deref().map(|date| dates::parse_release_date(date, &zone)).transpose()?;
            let module_id = find_module(&course, &module, session).await?;
            let request = v1::CreateMaterialRequest {
                course: course.to_string(),
                slug: slug.unwrap_or_default(),
                title: title.unwrap_or_else(|| file_stem(&file)),
                module_id,
                upload_id: String::new(),
                release_at_ms,
            };
            let added = Add { file, request }.apply(session).await?;
            session.show(json::material(&added), || format!("Added {course}/{}.", added.slug))
        }
        MaterialCommand::Update { material, title, module, position, release, file } => {
            let course = CourseArg::new(&material.course);
            let zone = course_zone(&course, session).await?;
            let module_id = match module {
                Some(module) => Some(find_module(&course, &module, session).await?),
                None => None,
            };
            let request = v1::UpdateMaterialRequest {
                course: material.course.clone(),
                material: material.assignment.clone(),
                title,
                module_id,
                position,
                release_at_ms: dates::parse_release(release.as_deref(), &zone)?,
                upload_id: None,
                base_revision: None,
            };
            let changed = Update { file, request }.apply(session).await?;
            session.show(json::material(&changed), || format!("Changed {material}."))
        }
        MaterialCommand::Opened { material, section } => list_openings(&material, &section, session).await,
        MaterialCommand::Remove { material } => {
            session.call(delete(&material.course, &material.assignment)).await?;
            session.show(json!({ "removed": material.to_string() }), || format!("Deleted {material}."))
        }
    }
}

async fn list_openings(material: &AssignmentRef, section: &SectionArg, session: &Session) -> Result<()> {
    let openings = openings_of(&material.course, &material.assignment).run(session).await?;
    let openings = section.filter(&material.course, openings, session).await?;
    session.show(json::list("openings", openings.iter().map(json::opening).collect()), || {
        let rows = openings.iter().map(|opening| {
            let student = opening.student.clone().unwrap_or_default();
            vec![student.username, student.name, text::time(opening.opened_at_ms)]
        });
        text::table(&[keep("student"), cut("name"), keep("opened")], rows, NO_OPENINGS)
    })
}

/// Looks up a module by name or id and returns its id. An empty `name` means no module and returns an empty id.
async fn find_module(course: &CourseArg, name: &str, session: &Session) -> Result<String> {
    if name.is_empty() {
        return Ok(String::new());
    }
    let modules = Modules::of(course).run(session).await?;
    let found = modules.into_iter().find(|module| module.name == name || module.module_id == name);
    found
        .map(|module| module.module_id)
        .ok_or_else(|| Error::usage(format!("{course} has no module `{name}`; create it with `module create`")))
}

async fn course_zone(course: &CourseArg, session: &Session) -> Result<jiff::tz::TimeZone> {
    dates::zone(&course::get(course, session).await?.time_zone)
}
