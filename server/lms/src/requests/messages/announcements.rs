//! Course announcements posted by the staff, and tracking of who has read them.
//!
//! An edited announcement keeps its creation time, list position and read status, so fixing a typo doesn't make it
//! unread again. The announcement shows who edited it and when. The staff can still read the original text.
//!
//! An announcement that names an exam is a correction (`corrections.rs`).

use lectern_proto::internal::v1::{AnnouncementRecord, EnrollmentRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::{assignment, document};
use crate::requests::messages::corrections;
use crate::rules::{audit, usage};
use crate::store::decode;
use crate::store::ids::is_id;
use crate::store::phrases::{Value, audit_messages};
use crate::store::refusal::check_revision;

/// How many of a course's most recent announcements are considered for the unread count.
const MAX_COUNTED: usize = 200;

pub(crate) fn create_announcement(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateAnnouncementRequest,
) -> Result<v1::CreateAnnouncementResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let title = validate::line("title", &request.title)?;
    validate::body("body", &request.body, limits::BODY_BYTES)?;
    usage::charge_text(tx, &access.course, None, title.len() + request.body.len())?;

    let content = AnnouncementRecord {
        title,
        body: request.body.clone(),
        section_ids: sections::resolve(&*tx.store, &access.course, &request.sections)?,
        assignment_id: corrections::resolve(&*tx.store, &access, &request.assignment)?,
        ..AnnouncementRecord::default()
    };
    let record = post(tx, &access, content);
    Ok(v1::CreateAnnouncementResponse { announcement: Some(to_proto(&tx.view(), &access, record)?) })
}

/// Stores `content` as a new announcement by the caller.
pub(super) fn post(tx: &mut Tx<'_, '_>, access: &CourseAccess, content: AnnouncementRecord) -> AnnouncementRecord {
    let record = AnnouncementRecord {
        announcement_id: tx.ids.next_id(),
        course_id: access.course.course_id.clone(),
        author_user_id: tx.actor.user_id().into(),
        created_at_ms: tx.now_ms(),
        ..content
    };

    tx.put(tables::Announcements, (record.course_id(), &record.announcement_id), &record);
    tx.put_raw(tables::AnnouncementReads, (record.author_user_id(), &record.announcement_id), Vec::new());
    notify_watchers(tx, &record);
    record
}

fn notify_watchers(tx: &mut Tx<'_, '_>, record: &AnnouncementRecord) {
    let audience = match &*record.assignment_id {
        "" => Audience::Course,
        assignment_id => Audience::Examinees(assignment_id.into()),
    };
    tx.event(EventKind::Announcement, record.course_id(), &record.announcement_id, audience);
}

pub(crate) fn update_announcement(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateAnnouncementRequest,
) -> Result<v1::UpdateAnnouncementResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let before = find(tx.store, &access, &request.announcement_id)?;
    require_current_revision(tx.store, &before, request.base_revision)?;
    let mut record = before.clone();
    if let Some(title) = &request.title {
        record.title = validate::line("title", title)?;
    }
    if let Some(body) = request.body.as_ref().filter(|body| **body != before.body) {
        validate::body("body", body, limits::BODY_BYTES)?;
        record.body.clone_from(body);
        record.original_body.get_or_insert_with(|| before.body.clone());
    }
    if record != before {
        record.edited_by_user_id = tx.actor.user_id().into();
        record.edited_at_ms = Some(tx.now_ms());
        record.revision += 1;
        replace(tx, &access, before, &record)?;
    }
    Ok(v1::UpdateAnnouncementResponse { announcement: Some(to_proto(&tx.view(), &access, record)?) })
}

/// Rejects an edit if the announcement has changed since `base_revision`.
fn require_current_revision(store: &dyn Store, record: &AnnouncementRecord, base_revision: Option<u32>) -> Result<()> {
    let revision = record.revision;
    check_revision(base_revision.map(u64::from), revision.into(), || {
        let by = lookup::person(store, record.edited_by_user_id())?.username;
        Ok(because::announcement_changed(&by, &revision))
    })
}

fn replace(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    before: AnnouncementRecord,
    record: &AnnouncementRecord,
) -> Result<()> {
    let course_id = access.course.id();
    usage::free_text(tx, course_id, None, text_size(&before))?;
    usage::charge_text(tx, &access.course, None, text_size(record))?;
    tx.put(tables::Announcements, (course_id, &record.announcement_id), record);
    let title = &record.title;
    let after = if record.body == before.body { title.to_words() } else { audit_messages::other_text(title) };
    audit::Entry::new(course_id, "announcement.update", &access.course.slug)
        .before(&before.title)
        .after(&after)
        .write(tx);
    notify_watchers(tx, record);
    Ok(())
}

/// Returns the size in bytes of an announcement's stored text.
fn text_size(record: &AnnouncementRecord) -> usize {
    record.title.len() + record.body.len() + record.original_body.as_ref().map_or(0, String::len)
}

pub(crate) fn delete_announcement(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteAnnouncementRequest,
) -> Result<v1::DeleteAnnouncementResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let record = find(tx.store, &access, &request.announcement_id)?;
    let course_id = access.course.id();
    usage::free_text(tx, course_id, None, text_size(&record))?;
    tx.delete(tables::Announcements, (course_id, &record.announcement_id));
    audit::Entry::new(course_id, "announcement.delete", &access.course.slug).before(&record.title).write(tx);
    notify_watchers(tx, &record);
    Ok(v1::DeleteAnnouncementResponse {})
}

/// Returns the announcements of a course, newest first.
pub fn list_announcements(
    view: &View<'_>,
    request: &v1::ListAnnouncementsRequest,
) -> Result<v1::ListAnnouncementsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let assignment_id = match &*request.assignment {
        "" => None,
        name => Some(assignment::open(view.store, &access, name)?.assignment_id),
    };

    let rows = (tables::Announcements, access.course.id(), Order::Descending);
    let (announcements, next_page_token) = paging::scan(view.store, rows, &page, |record: AnnouncementRecord| {
        let is_wanted = assignment_id.as_ref().is_none_or(|id| *id == record.assignment_id);
        (is_wanted && is_visible(view.store, &access, &record)?).then(|| to_proto(view, &access, record)).transpose()
    })?;
    Ok(v1::ListAnnouncementsResponse { announcements, next_page_token })
}

/// Returns true if the announcement is for everyone, or for a section that the member is in now. A correction also needs
/// the member to have started.
pub(crate) fn is_for(store: &dyn Store, record: &AnnouncementRecord, member: &EnrollmentRecord) -> StoreResult<bool> {
    let is_in_section =
        record.section_ids.is_empty() || sections::ids(member).any(|id| record.section_ids.contains(id));
    Ok(is_in_section && corrections::reaches(store, record, member.user_id())?)
}

/// Returns true if the caller can read the announcement. Staff can read all of them.
pub(crate) fn is_visible(store: &dyn Store, access: &CourseAccess, record: &AnnouncementRecord) -> StoreResult<bool> {
    if access.is_staff() {
        return Ok(true);
    }
    access.enrollment.as_ref().map_or(Ok(false), |member| is_for(store, record, member))
}

/// Marks an announcement as read by the actor.
pub(crate) fn mark_read(tx: &mut Tx<'_, '_>, access: &CourseAccess, announcement_id: &str) -> Result<()> {
    let record = find(tx.store, access, announcement_id)?;
    let user_id = tx.actor.user_id().to_owned();
    let key = (&*user_id, &*record.announcement_id);
    if !tx.store.contains(tables::AnnouncementReads, key)? {
        tx.put_raw(tables::AnnouncementReads, key, Vec::new());
        let me = Audience::User(user_id.into());
        tx.event(EventKind::ReadState, record.course_id(), &record.announcement_id, me);
    }
    Ok(())
}

/// Returns the course's recent announcements that the caller hasn't read.
pub(crate) fn unread(view: &View<'_>, access: &CourseAccess) -> Result<Vec<v1::UnreadItem>> {
    Ok(latest(view, access, true)?.into_iter().map(|(item, _)| item).collect())
}

/// Returns the course's recent announcements, each with a flag that is true if the caller hasn't read it. With
/// `unread_only`, announcements that were read are skipped.
pub(crate) fn latest(view: &View<'_>, access: &CourseAccess, unread_only: bool) -> Result<Vec<(v1::UnreadItem, bool)>> {
    let (course, course_id) = (&access.course, access.course.id());
    let rows = view.store.prefix(tables::Announcements, course_id, None, Order::Descending, MAX_COUNTED)?;
    let mut latest = Vec::new();
    for (key, bytes) in rows {
        let (_, announcement_id) = tables::Announcements.parts(&key);
        let read = view.store.contains(tables::AnnouncementReads, (view.actor.user_id(), announcement_id))?;
        if read && unread_only {
            continue;
        }
        let record: AnnouncementRecord = decode(Table::Announcements, &bytes)?;
        if !is_visible(view.store, access, &record)? {
            continue;
        }
        let item = v1::UnreadItem {
            course_slug: course.slug.clone(),
            assignment_slug: corrections::assignment_slug(view.store, &record)?,
            announcement_id: record.announcement_id,
            title: record.title,
            at_ms: record.created_at_ms,
            count: 1,
            ..v1::UnreadItem::default()
        };
        latest.push((item, !read));
    }
    Ok(latest)
}

pub(crate) fn body(store: &dyn Store, course_id: &CourseId, announcement_id: &str) -> StoreResult<Option<String>> {
    let record = store.get(tables::Announcements, (course_id, announcement_id))?;
    Ok(record.map(|record| record.body))
}

fn find(store: &dyn Store, access: &CourseAccess, announcement_id: &str) -> Result<AnnouncementRecord> {
    let record = if is_id(announcement_id) {
        store.get(tables::Announcements, (access.course.id(), announcement_id))?
    } else {
        None
    };
    match record {
        Some(record) if is_visible(store, access, &record)? => Ok(record),
        _ => refuse(because::no_announcement(&announcement_id, &access.course.slug)),
    }
}

fn to_proto(view: &View<'_>, access: &CourseAccess, record: AnnouncementRecord) -> Result<v1::Announcement> {
    let read_key = (view.actor.user_id(), &*record.announcement_id);
    let edited_by = Some(&*record.edited_by_user_id).filter(|user_id| !user_id.is_empty());
    Ok(v1::Announcement {
        course_slug: access.course.slug.clone(),
        sections: sections::names(view.store, record.course_id(), &record.section_ids)?,
        author: Some(lookup::person(view.store, record.author_user_id())?),
        assignment_slug: corrections::assignment_slug(view.store, &record)?,
        body: document::text_for(access, corrections::body(&record)),
        title: record.title,
        created_at_ms: record.created_at_ms,
        unread: !view.store.contains(tables::AnnouncementReads, read_key)?,
        edited_by: edited_by.map(|user_id| lookup::person(view.store, UserId::new(user_id))).transpose()?,
        edited_at_ms: record.edited_at_ms,
        revision: record.revision,
        original_body: record.original_body.filter(|_| access.is_staff()),
        announcement_id: record.announcement_id,
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::CourseState;

    use super::*;
    use crate::fixture::{Class, RunResult, cs101};

    fn announce(class: &mut Class, who: &str, title: &str) -> RunResult<v1::Announcement> {
        Ok(class.by(who).announce(title, "See you there.")?.announcement.unwrap())
    }

    fn list(class: &Class, who: &str, page_size: u32, page_token: &str) -> RunResult<(Vec<(String, bool)>, String)> {
        let request = v1::ListAnnouncementsRequest { page_size, page_token: page_token.into(), ..cs101() };
        let page = class.ask(who, &request)?;
        Ok((page.announcements.into_iter().map(|it| (it.title, it.unread)).collect(), page.next_page_token))
    }

    #[test]
    fn lists_newest_first_with_read_status() {
        let mut class = Class::new();
        let first = announce(&mut class, "ines", "Welcome").unwrap();
        announce(&mut class, "tom", "Room change").unwrap();
        assert_eq!(class.world.events[0].audience, Audience::Course);
        announce(&mut class, "root", "Maintenance").unwrap();
        let (page, token) = list(&class, "ada", 2, "").unwrap();
        assert_eq!(page, [("Maintenance".into(), true), ("Room change".into(), true)]);
        assert_eq!(list(&class, "ada", 2, &token).unwrap(), (vec![("Welcome".into(), true)], String::new()));
        let read = v1::MarkReadRequest { announcement_id: first.announcement_id.clone(), ..cs101() };
        class.send("ada", read.clone()).unwrap();
        assert_eq!(class.world.events.len(), 1);
        class.send("ada", read).unwrap();
        assert!(class.world.events.is_empty(), "read already");
        assert_eq!(list(&class, "ada", 2, &token).unwrap().0, [("Welcome".into(), false)]);
        assert_eq!(list(&class, "bob", 2, &token).unwrap().0, [("Welcome".into(), true)]);
        assert!(!first.unread, "the announcement is read for its author");
    }

    #[test]
    fn only_staff_can_create_or_delete() {
        let mut class = Class::new();
        assert_eq!(announce(&mut class, "ada", "Party").unwrap_err(), "WRONG_ROLE");
        assert_eq!(announce(&mut class, "eve", "Party").unwrap_err(), "NOT_FOUND");
        assert_eq!(announce(&mut class, "ines", " ").unwrap_err(), "INVALID_ARGUMENT");
        assert_eq!(announce(&mut class, "ines", &"x".repeat(201)).unwrap_err(), "TOO_LONG");
        let announcement_id = announce(&mut class, "ines", "Welcome").unwrap().announcement_id;
        let request = v1::DeleteAnnouncementRequest { announcement_id, ..cs101() };
        let delete = |class: &mut Class, who: &str| class.send(who, request.clone());
        assert_eq!(delete(&mut class, "bob").unwrap_err(), "WRONG_ROLE");
        delete(&mut class, "tom").unwrap();
        assert_eq!(delete(&mut class, "tom").unwrap_err(), "NOT_FOUND");
        assert_eq!(list(&class, "ada", 0, "").unwrap().0, []);
        class.set_course_state(CourseState::Completed);
        assert_eq!(announce(&mut class, "ines", "Too late").unwrap_err(), "WRONG_STATE");
    }

    /// Only the staff can see the original text.
    #[test]
    fn editing_stores_editor_and_original_text() {
        let mut class = Class::new();
        let announcement_id = announce(&mut class, "ines", "Rom").unwrap().announcement_id;
        let update = |class: &mut Class, who: &str, title: &str, body: &str, base_revision: Option<u32>| {
            let (title, body) = (Some(title.into()), Some(body.into()));
            let announcement_id = announcement_id.clone();
            let request = v1::UpdateAnnouncementRequest { announcement_id, title, body, base_revision, ..cs101() };
            class.send(who, request).map(|response| response.announcement.unwrap())
        };
        class.send("ada", v1::MarkReadRequest { announcement_id: announcement_id.clone(), ..cs101() }).unwrap();
        assert_eq!(update(&mut class, "ada", "Room", "Mine.", None).unwrap_err(), "WRONG_ROLE");
        assert_eq!(update(&mut class, "ines", " ", "See you there.", None).unwrap_err(), "INVALID_ARGUMENT");
        assert_eq!(
            update(&mut class, "ines", "Rom", "See you there.", Some(0)).unwrap().revision,
            0,
            "nothing changed"
        );
        class.world.now_ms += 1;
        let retitled = update(&mut class, "ines", "Room", "See you there.", Some(0)).unwrap();
        assert_eq!((retitled.revision, retitled.original_body), (1, None), "a title edit stores no original body");
        assert_eq!(class.world.events.last().unwrap().audience, Audience::Course);
        assert_eq!(update(&mut class, "tom", "Room", "Room 7.", Some(0)).unwrap_err(), "STALE_REVISION");
        update(&mut class, "tom", "Room", "Room 7.", Some(1)).unwrap();
        let now_ms = class.world.now_ms;
        let announcement_for =
            |who| class.ask(who, &v1::ListAnnouncementsRequest { ..cs101() }).unwrap().announcements.remove(0);
        let (ada, ines) = (announcement_for("ada"), announcement_for("ines"));
        assert_eq!((ada.title.as_str(), ada.body.as_str(), ada.unread), ("Room", "Room 7.", false));
        assert_eq!((ada.edited_by.unwrap().username.as_str(), ada.edited_at_ms), ("tom", Some(now_ms)));
        assert_eq!((ada.original_body, ines.original_body.as_deref()), (None, Some("See you there.")));
        let trail = v1::ListAuditRequest { action: "announcement".into(), ..cs101() };
        let trail = class.ask("ines", &trail).unwrap().entries;
        let titles: Vec<_> = trail.iter().map(|entry| (&*entry.before, &*entry.after)).collect();
        assert_eq!(titles, [("Room", "Room (another text)"), ("Rom", "Room")]);
    }

    #[test]
    fn rejects_page_token_from_other_course() {
        let mut class = Class::new();
        announce(&mut class, "ines", "Welcome").unwrap();
        let token = crate::to_hex(class.other_course_id.as_bytes());
        assert_eq!(list(&class, "ada", 0, &token).unwrap_err(), "INVALID_ARGUMENT");
        assert_eq!(list(&class, "ada", 0, "zz").unwrap_err(), "INVALID_ARGUMENT");
        assert_eq!(list(&class, "eve", 0, "").unwrap_err(), "NOT_FOUND");
    }
}
