//! Runs the `announcement` subcommands.

use lectern_features::courses::section;
use lectern_features::json;
use lectern_features::messages::threads;
use lectern_proto::v1;
use lectern_session::{Result, Session, input};
use serde_json::json;

use crate::messages::announcements::args::AnnouncementCommand;

pub async fn run(command: AnnouncementCommand, session: &Session) -> Result<()> {
    match command {
        AnnouncementCommand::Read(command) => threads::announcement(command, session).await,
        AnnouncementCommand::Post { course, title, body, sections } => {
            if !sections.is_empty() {
                section::require_audiences(session).await?;
            }
            let (course, body) = (course.to_string(), body.read()?);
            let request =
                v1::CreateAnnouncementRequest { course: course.clone(), title, body, sections, ..Default::default() };
            let announcement = session.call(request).await?.announcement.unwrap_or_default();
            session.show(json::announcement(&announcement), || {
                let audience = section::audience(&announcement.sections).map(|it| format!(" {it}")).unwrap_or_default();
                format!("Posted to {course}{audience} ({}).", announcement.announcement_id)
            })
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
