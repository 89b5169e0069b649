//! Runs the `announcement` subcommands.

use lectern_frontend::features::courses::section;
use lectern_frontend::features::json;
use lectern_frontend::features::messages::threads;
use lectern_frontend::session::args::ScopeArg;
use lectern_frontend::session::{Result, Session, input};
use lectern_proto::v1;
use serde_json::json;

use crate::messages::announcements::args::AnnouncementCommand;

pub async fn run(command: AnnouncementCommand, session: &Session) -> Result<()> {
    match command {
        AnnouncementCommand::Read(command) => threads::announcement(command, session).await,
        AnnouncementCommand::Post { course, title, body, sections } => {
            let ScopeArg { course, assignment } = course;
            let request = v1::CreateAnnouncementRequest { course, title, body: body.read()?, sections, assignment };
            let announcement = session.call(request).await?.announcement.unwrap_or_default();
            session.show(json::announcement(&announcement), || describe_posted(&announcement))
        }
        AnnouncementCommand::Update { course, announcement, title, body } => {
            let request = v1::UpdateAnnouncementRequest {
                course: course.to_string(),
                announcement_id: announcement,
                title,
                body: body.as_deref().map(input::text_or_stdin).transpose()?,
                base_revision: None,
            };
            let announcement = session.call(request).await?.announcement.unwrap_or_default();
            session.show(json::announcement(&announcement), || "Announcement changed.".into())
        }
        AnnouncementCommand::Remove { course, announcement } => {
            let request =
                v1::DeleteAnnouncementRequest { course: course.to_string(), announcement_id: announcement.clone() };
            session.call(request).await?;
            session.show(json!({ "removed": announcement }), || "Announcement deleted.".into())
        }
    }
}

fn describe_posted(announcement: &v1::Announcement) -> String {
    let v1::Announcement { announcement_id, course_slug, assignment_slug, sections, .. } = announcement;
    let audience = section::audience(sections).map_or_default(|it| format!(" {it}"));
    if assignment_slug.is_empty() {
        return format!("Posted to {course_slug}{audience} ({announcement_id}).");
    }

    format!(
        "Posted a correction of {course_slug}/{assignment_slug}{audience} ({announcement_id}).\n\
         Students see it once they have started."
    )
}
