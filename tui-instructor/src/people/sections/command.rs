//! The `section` subcommands, which list, create and delete a course's sections.

use lectern_frontend::features::json;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::people::sections::args::SectionCommand;

pub async fn run(command: SectionCommand, session: &Session) -> Result<()> {
    match command {
        SectionCommand::List { course } => {
            let sections = session.call(v1::ListSectionsRequest { course: course.to_string() }).await?.sections;
            session.show(json::list("sections", sections.iter().map(to_json).collect()), || {
                let rows = sections.iter().map(|section| vec![section.name.clone(), section.students.to_string()]);
                text::table(&["section", "students"], rows, "No sections yet.")
            })
        }
        SectionCommand::Create { course, name } => {
            let request = v1::CreateSectionRequest { course: course.to_string(), name };
            let created = session.call(request).await?.section.unwrap_or_default();
            session.show(to_json(&created), || {
                let name = text::clean(&created.name);
                format!(
                    "Created section {name} in {course}. To move students there: roster move {course} STUDENT \
                     \"{name}\""
                )
            })
        }
        SectionCommand::Delete { course, section } => {
            let request = v1::DeleteSectionRequest { course: course.to_string(), section: section.clone() };
            session.call(request).await?;
            session.show(json!({"deleted": section}), || format!("Deleted section {}.", text::clean(&section)))
        }
    }
}

fn to_json(section: &v1::Section) -> Value {
    let sis = Some(&section.sis_section_id).filter(|id| !id.is_empty());
    json!({
        "id": section.section_id, "name": section.name, "sis_section_id": sis, "students": section.students,
        "usual": section.usual,
    })
}
