//! Selects the announcements that a student must see during a sitting.

use std::cmp::Reverse;

use lectern_proto::v1::{self, EventKind};
use prost::Message as _;

use super::Sitting;
use crate::features::coursework::offline;
use crate::features::messages::threads::AnnouncementList;
use crate::session::{Query, Result, Session};

/// How many of a course's newest announcements are read.
const LIMIT: usize = 50;

/// A course's newest announcements, including the corrections that the caller may read.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Announcements {
    /// The announcements.
    pub all: Vec<v1::Announcement>,
}

impl Announcements {
    /// Returns the sitting's corrections, and what the whole course was told since it started. The one that was posted
    /// or edited last comes first.
    pub fn during(&self, sitting: &Sitting) -> Vec<&v1::Announcement> {
        let is_shown = |it: &&v1::Announcement| match it.assignment_slug.as_str() {
            "" => changed_at_ms(it) >= sitting.started_at_ms,
            corrected => corrected == sitting.assignment,
        };

        let mut shown: Vec<_> = self.all.iter().filter(is_shown).collect();
        shown.sort_by_key(|it| Reverse(changed_at_ms(it)));
        shown
    }

    /// Returns the announcements that this machine read last.
    pub(super) async fn saved(course: &str, session: &Session) -> Self {
        let Some(bytes) = offline::read(session, &copy_name(course)).await else { return Self::default() };
        let all = v1::ListAnnouncementsResponse::decode(&*bytes).unwrap_or_default().announcements;
        Self { all }
    }
}

/// Returns when an announcement was posted or last edited.
pub fn changed_at_ms(announcement: &v1::Announcement) -> i64 {
    announcement.edited_at_ms.unwrap_or(announcement.created_at_ms)
}

/// Returns `Correction` or `Announcement`.
pub fn kind(announcement: &v1::Announcement) -> &'static str {
    if announcement.assignment_slug.is_empty() { "Announcement" } else { "Correction" }
}

fn copy_name(course: &str) -> String {
    format!("announcements {course}")
}

/// The newest announcements of the course with this slug. They are also saved for commands during an outage.
#[derive(Clone, Debug, PartialEq)]
pub struct LatestAnnouncements(pub String);

impl Query for LatestAnnouncements {
    type Output = Announcements;
    const EVENTS: &[EventKind] = &[EventKind::Announcement];

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let announcements = AnnouncementList { course: self.0.clone(), limit: LIMIT }.run(session).await?;
        let list = v1::ListAnnouncementsResponse { announcements, ..Default::default() };
        offline::save(session, &copy_name(&self.0), list.encode_to_vec()).await;

        Ok(Announcements { all: list.announcements })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_own_corrections_and_new_announcements() {
        let post = |title: &str, corrected: &str, created_at_ms| v1::Announcement {
            title: title.into(),
            assignment_slug: corrected.into(),
            created_at_ms,
            ..Default::default()
        };
        let all = vec![
            post("during", "", 20),
            post("other exam", "final", 15),
            post("just before", "", 5),
            v1::Announcement { edited_at_ms: Some(30), ..post("edited", "", 1) },
            post("first sitting", "midterm", -4 * 86_400_000),
        ];
        let sitting =
            Sitting { assignment: "midterm".into(), is_pressing: true, started_at_ms: 10, ..Sitting::default() };
        let announcements = Announcements { all };
        let titles: Vec<_> = announcements.during(&sitting).into_iter().map(|it| it.title.clone()).collect();

        assert_eq!(titles, ["edited", "during", "first sitting"]);
    }
}
