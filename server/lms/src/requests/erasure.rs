//! Deleting a person, and keeping their work unless the request says that it goes, too (`deletion/`).
//!
//! The account is closed, and its name, username, address and SIS id are replaced by a pseudonym. Grades, work and the
//! audit log refer to the account's id and stay. If the log names the person in words, the pseudonym replaces the name,
//! a limited part of the log at a time. Drafts, which only the person ever saw, are deleted. A short number that was
//! used as a name stays: it says little, and removing it from the log would remove scores of others as well.
//!
//! A person is named in the logs of the installation and of their own courses; a former administrator in those of all
//! courses.

use lectern_proto::internal::v1::{AuditRecord, ScheduleRecord, ScheduledErasure, Words, schedule_record::What};
use lectern_proto::v1::{self, UserState};

use crate::access::context::Tx;
use crate::access::enrollment;
use crate::records::account;
use crate::requests::{accounts, identities};
use crate::rules::deletion::{self, Whose};
use crate::rules::{audit, disk_purge, schedule, usage};
use crate::store::keys::{NO_ID, key1, key2};
use crate::store::refusal::Result;
use crate::store::words::{self, names, trail};
use crate::store::{Order, StoreExt, levels, limits, tables, validate};

/// Entries of the trail that are looked at in one go.
const BATCH: usize = 200;
/// The name of a deleted person.
const NAME: &str = "Deleted person";
/// Characters of a pseudonym that come from the account's id.
const ID_CHARS: usize = 10;
/// Digits of a number that can as well be a score, a count or a year.
const SMALL_NUMBER: usize = 5;
/// Entries that tell what somebody was called before: names that nobody looks for any more.
const RENAMINGS: [&str; 4] = ["account.name", "account.email", "account.sis-id", "account.sortable-name"];
/// Entries that hold the person's username or subject at an identity provider.
const LINKS: [&str; 2] = ["account.link", "account.unlink"];

/// Entries whose values are words of the trail's own: an account called `admin` takes the rights of nobody else along.
const OWN_WORDS: [&str; 8] = [
    "account.activate",
    "account.create",
    "account.reset",
    "account.rights",
    "account.state",
    "course.state",
    "enrollment.role",
    "enrollment.state",
];

/// Entries that tell which rights somebody had.
const RIGHTS: [&str; 2] = ["account.create", "account.rights"];

/// Deletes an account for good.
pub(crate) fn erase_user(tx: &mut Tx<'_, '_>, request: &v1::EraseUserRequest) -> Result<v1::EraseUserResponse> {
    tx.actor.require_admin()?;
    let reason = validate::line("reason", &request.reason)?;
    let before = account::existing(tx.store, &request.user)?.user.unwrap_or_default();
    let courses = enrollment::of_user(tx.store, &before.user_id)?.into_iter().map(|enrollment| enrollment.course_id);
    let scopes: Vec<String> = courses.chain([NO_ID.to_owned()]).collect();
    if before.state() != UserState::Deleted {
        let state = Some(UserState::Deleted.into());
        let close =
            v1::UpdateUserRequest { user: before.user_id.clone(), state, reason: reason.clone(), ..Default::default() };
        accounts::update_user(tx, &close)?;
    }
    let mut record = account::existing(tx.store, &before.user_id)?;
    let mut user = record.user.clone().unwrap_or_default();
    user.username = format!("deleted-{}", before.user_id[before.user_id.len() - ID_CHARS..].to_lowercase());
    (user.name, user.email, user.sis_user_id, user.time_zone) =
        (NAME.into(), String::new(), String::new(), String::new());
    user.sortable_name.clear();
    tx.delete(tables::UsersByName, key1(&before.username));
    tx.put_raw(tables::UsersByName, key1(&user.username), user.user_id.clone().into_bytes());
    accounts::index_sis_id(tx, &before.sis_user_id, &user);
    record.user = Some(user.clone());
    identities::forget(tx, &mut record)?;
    accounts::save(tx, &record);
    // It has the address that the mail server refused.
    if tx.store.contains(tables::MailPeople, &key1(&user.user_id))? {
        tx.delete(tables::MailPeople, key1(&user.user_id));
    }
    let (erased, with_work) = (trail::erased(), trail::erased_with_work());
    let entry = audit::Entry {
        course_id: "",
        action: "account.erase",
        subject: &user.username,
        before: &"",
        after: if request.with_work { &with_work } else { &erased },
        reason: &reason,
    };
    audit::write(tx, entry);
    deletion::answers::begin(tx, &user.user_id, scopes.iter().filter(|scope| *scope != NO_ID).cloned().collect());
    disk_purge::schedule_next(tx);
    if request.with_work {
        for course_id in scopes.iter().filter(|scope| *scope != NO_ID).map(String::as_str).chain([""]) {
            deletion::begin(tx, &Whose::Person { course_id, user_id: &user.user_id });
        }
        if before.state() == UserState::Deleted && before.name == NAME {
            return Ok(v1::EraseUserResponse { user: Some(user) });
        }
    }
    let mut names = vec![before.username, before.name, before.email, before.sis_user_id, before.sortable_name];
    names.retain(|name| !(name.is_empty() || is_small_number(name)));
    names.sort_by_key(|name| std::cmp::Reverse(name.len()));
    for scope in scopes {
        let (names, by) = (names.clone(), user.username.clone());
        let user_id = user.user_id.clone();
        go_on_later(tx, ScheduledErasure { scope, user_id, names, by, ..ScheduledErasure::default() });
    }
    Ok(v1::EraseUserResponse { user: Some(user) })
}

fn is_small_number(name: &str) -> bool {
    name.len() <= SMALL_NUMBER && name.bytes().all(|byte| byte.is_ascii_digit())
}

fn go_on_later(tx: &mut Tx<'_, '_>, erasure: ScheduledErasure) {
    let now_ms = tx.now_ms();
    let mut id = key2(&erasure.scope, &erasure.user_id);
    if erasure.everywhere {
        // Their own courses are gone through beside it.
        id.push(1);
    }
    let id = blake3::hash(&id);
    schedule::at(tx, now_ms, id.as_bytes(), ScheduleRecord { what: Some(What::Erasure(erasure)) });
}

/// Takes the names out of the next entries of a trail; returns the work.
pub(crate) fn go_on(tx: &mut Tx<'_, '_>, erasure: &ScheduledErasure) -> Result<usize> {
    let after = Some(&*erasure.after).filter(|after| !after.is_empty());
    let rows = tx.store.records(tables::Audit, &key1(&erasure.scope), after, Order::Ascending, BATCH)?;
    let (count, last) = (rows.len(), rows.last().map(|(key, _)| key.clone()));
    let mut everywhere = erasure.everywhere;
    for (key, entry) in rows {
        let without = |text: &str| without_names(text, &erasure.names, &erasure.by);
        let names_nobody = OWN_WORDS.contains(&&*entry.action);
        let value = |text: &str| if names_nobody { text.to_owned() } else { without(text) };
        let words = |words: &Option<Words>| words.as_ref().map(|words| words::map(words, &without));
        let mut changed = AuditRecord {
            subject: without(&entry.subject),
            before: value(&entry.before),
            after: value(&entry.after),
            reason: without(&entry.reason),
            subject_words: words(&entry.subject_words),
            before_words: words(&entry.before_words),
            after_words: words(&entry.after_words),
            reason_words: words(&entry.reason_words),
            ..entry.clone()
        };
        let is_link = tx.context.feature_level >= levels::ACCOUNT_LINKS && LINKS.contains(&&*entry.action);
        if changed.subject == erasure.by && (is_link || RENAMINGS.contains(&&*entry.action)) {
            (changed.before, changed.after) = (String::new(), String::new());
        }
        everywhere |= changed.subject == erasure.by && tells_of_an_admin(&entry);
        if changed != entry {
            tx.put(tables::Audit, key, &changed);
        }
    }
    match last {
        Some(after) if count == BATCH => {
            go_on_later(tx, ScheduledErasure { after, everywhere, ..erasure.clone() });
            Ok(count)
        }
        _ if everywhere => go_on_in_next_course(tx, erasure).map(|()| count),
        _ if erasure.scope == NO_ID => Ok(count),
        _ => Ok(count + delete_drafts(tx, &erasure.scope, &erasure.user_id)?),
    }
}

fn tells_of_an_admin(entry: &AuditRecord) -> bool {
    let has_text = [&entry.before, &entry.after].iter().any(|rights| rights.contains("admin"));
    let admin = names::right_admin();
    let has_phrase =
        || [&entry.before_words, &entry.after_words].into_iter().flatten().any(|it| words::contain(it, &admin));
    RIGHTS.contains(&&*entry.action) && (has_text || has_phrase())
}

fn go_on_in_next_course(tx: &mut Tx<'_, '_>, erasure: &ScheduledErasure) -> Result<()> {
    // The id of the installation's trail comes before that of every course.
    let next = tx.store.prefix(tables::Courses, &[], Some(erasure.scope.as_bytes()), Order::Ascending, 1)?;
    if let Some((course_id, _)) = next.first() {
        let scope = String::from_utf8_lossy(course_id).into_owned();
        go_on_later(tx, ScheduledErasure { scope, after: Vec::new(), everywhere: true, ..erasure.clone() });
    }
    Ok(())
}

/// Returns the text with `by` wherever one of the names stands as a word of its own. Dots may join them, as in
/// `ada.lovelace`.
fn without_names(text: &str, names: &[String], by: &str) -> String {
    names.iter().fold(text.to_owned(), |text, name| {
        let (mut made, mut from) = (String::new(), 0);
        for (at, found) in text.match_indices(name.as_str()) {
            let end = at + found.len();
            if !goes_on_in(text[..at].chars().rev()) && !goes_on_in(text[end..].chars()) {
                made += &text[from..at];
                made += by;
                from = end;
            }
        }
        made + &text[from..]
    })
}

/// Returns whether a word goes on in what comes next.
fn goes_on_in(mut next: impl Iterator<Item = char>) -> bool {
    let first = next.next();
    let first = if first == Some('.') { next.next() } else { first };
    first.is_some_and(|c| c.is_alphanumeric() || matches!(c, '_' | '@' | '+' | '-'))
}

fn delete_drafts(tx: &mut Tx<'_, '_>, course_id: &str, user_id: &str) -> Result<usize> {
    let assignments = tx.store.records(
        tables::Assignments,
        &key1(course_id),
        None,
        Order::Ascending,
        limits::ASSIGNMENTS_PER_COURSE,
    )?;
    let mut deleted = 0;
    for (_, assignment) in assignments {
        let head = key2(&assignment.assignment_id, user_id);
        if !tx.store.contains(tables::Drafts, &head)? {
            continue;
        }
        let latest = usize::try_from(limits::DRAFT_REVISIONS).unwrap_or(usize::MAX);
        let most = latest.saturating_add(limits::APART_REVISIONS);
        let revisions = tx.store.records(tables::DraftRevisions, &head, None, Order::Ascending, most)?;
        for (key, revision) in revisions {
            usage::free_text(tx, course_id, Some(user_id), revision.text.len())?;
            tx.delete(tables::DraftRevisions, key);
            deleted += 1;
        }
        tx.delete(tables::Drafts, head);
    }
    Ok(deleted)
}

#[cfg(test)]
#[path = "erasure_tests.rs"]
mod tests;
