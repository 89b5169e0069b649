//! The home's list of unread items. A node builds it, and an app keeps it up to date in the same way.

use std::cmp::Reverse;

use crate::v1::{GetHomeResponse, UnreadItem, UnreadThread};

/// The maximum number of unread items on the home, such as threads and announcements.
pub const MAX_ITEMS: usize = 20;
/// This many unread announcements are listed however old they are.
const KEPT_ANNOUNCEMENTS: usize = 5;

/// Keeps the newest unread items, newest first. Busy threads don't push out the newest announcements.
pub fn keep_newest(unread: &mut Vec<UnreadItem>) {
    unread.sort_by_key(|item| Reverse(item.at_ms));
    let is_announcement = |item: &UnreadItem| !item.announcement_id.is_empty();
    let mut reserved = unread.iter().filter(|item| is_announcement(item)).count().min(KEPT_ANNOUNCEMENTS);
    let mut free = MAX_ITEMS - reserved;
    unread.retain(|item| {
        let room = if reserved > 0 && is_announcement(item) { &mut reserved } else { &mut free };
        let fits = *room > 0;
        *room = room.saturating_sub(1);
        fits
    });
}

/// Updates `home` after a forum post. Returns false, and changes nothing, if the home lacks the post's course.
pub fn apply_post(home: &mut GetHomeResponse, post: &UnreadThread) -> bool {
    let Some(item) = &post.item else { return false };
    let Some(course) = home.courses.iter_mut().find(|course| course.slug == item.course_slug) else { return false };
    course.unread_messages = post.unread_messages;

    home.unread.retain(|old| old.course_slug != item.course_slug || old.thread_number != item.thread_number);
    home.unread.insert(0, item.clone());
    keep_newest(&mut home.unread);
    true
}
