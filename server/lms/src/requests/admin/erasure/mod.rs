//! Erases a user's personal data. Their work is kept, unless the request asks to delete it too (see `deletion/`).
//!
//! The account is closed, its name and username are replaced by a pseudonym, and its email address and SIS id are
//! cleared. Grades, work and audit entries refer to the account by id, so they stay. Drafts are deleted, since only the
//! user ever saw them.
//!
//! A background job goes through the audit log in batches, and replaces the user's names with the pseudonym. If one of
//! the names is a short number, that name is not replaced. Such a name reveals little, and replacing the number would
//! also destroy other people's scores in the log.
//!
//! The job covers the global audit log and the logs of the user's own courses. For a former administrator, it covers
//! the logs of all courses.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AuditRecord, ScheduledErasure, Words};
use lectern_proto::v1::{self, UserState};

use crate::access::prelude::*;
use crate::records::account;
use crate::requests::admin::{accounts, identities};
use crate::rules::deletion::{self, Scope};
use crate::rules::{audit, disk_purge, schedule, usage};
use crate::store::keys::{NO_ID, Parts as _};
use crate::store::phrases;
use crate::store::phrases::{audit_messages, names};

/// The number of audit entries processed in one batch.
const BATCH_SIZE: usize = 200;
const ERASED_NAME: &str = "Deleted person";
/// The pseudonym includes this many characters from the end of the account id.
const ID_CHARS: usize = 10;
/// A numeric name with at most this many digits could also be a score, a count or a year, so it is not replaced.
const SMALL_NUMBER_DIGITS: usize = 5;
/// Audit actions that record a user's earlier names. The erasure job can only search for current names, so it clears
/// the values of entries with these actions entirely.
const RENAME_ACTIONS: [&str; 5] =
    ["account.username", "account.name", "account.email", "account.sis-id", "account.sortable-name"];
/// Audit actions whose entries hold the user's username or permanent id (subject) at an identity provider.
const LINKS: [&str; 2] = ["account.link", "account.unlink"];

/// Audit actions whose values are fixed keywords, such as rights and states. Names are not replaced in these values.
/// Otherwise, erasing a user called `admin` would remove that word from other users' rights.
const KEYWORD_ACTIONS: [&str; 8] = [
    "account.activate",
    "account.create",
    "account.reset",
    "account.rights",
    "account.state",
    "course.state",
    "enrollment.role",
    "enrollment.state",
];

/// Audit actions that record a user's account rights.
const RIGHTS_ACTIONS: [&str; 2] = ["account.create", "account.rights"];

/// Permanently erases an account, and schedules jobs that remove the user's names from the audit logs.
pub(crate) fn erase_user(tx: &mut Tx<'_, '_>, request: &v1::EraseUserRequest) -> Result<v1::EraseUserResponse> {
    tx.actor.require_admin()?;
    let reason = validate::line("reason", &request.reason)?;
    let before = account::existing(tx.store, &request.user)?.user.unwrap_or_default();
    let courses = enrollment::of_user(tx.store, before.user_id())?.into_iter().map(|enrollment| enrollment.course_id);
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
        (ERASED_NAME.into(), String::new(), String::new(), String::new());
    user.sortable_name.clear();
    tx.delete(tables::UsersByName, &before.username);
    tx.put_raw(tables::UsersByName, &user.username, user.user_id.clone().into_bytes());
    accounts::index_sis_id(tx, &before.sis_user_id, &user);
    record.user = Some(user.clone());
    // Erase former usernames too, unless another account now has the name. That account's audit entries must keep it.
    let mut names = Vec::new();
    for former in std::mem::take(&mut record.former_usernames) {
        names.extend(account::by_username(tx.store, &former)?.is_none().then_some(former));
    }
    identities::unlink_all(tx, &mut record)?;
    accounts::save(tx, &record);
    // The mail record can contain an address that the mail server rejected, so delete that record too.
    if tx.store.contains(tables::MailPeople, user.id())? {
        tx.delete(tables::MailPeople, user.id());
    }
    let (erased, with_work) = (audit_messages::erased(), audit_messages::erased_with_work());
    audit::Entry::for_cluster("account.erase", &user.username)
        .after(if request.with_work { &with_work } else { &erased })
        .reason(&reason)
        .write(tx);
    let index = tx.context.index;
    deletion::answers::begin(tx, user.id(), scopes.iter().filter(|scope| *scope != NO_ID).cloned().collect(), index)?;
    disk_purge::schedule_next(tx)?;
    if request.with_work {
        for course_id in scopes.iter().filter(|scope| *scope != NO_ID).map(String::as_str).chain([""]) {
            deletion::begin(tx, &Scope::Person { course_id: CourseId::new(course_id), user_id: user.id() })?;
        }
        if before.state() == UserState::Deleted && before.name == ERASED_NAME {
            return Ok(v1::EraseUserResponse { user: Some(user) });
        }
    }
    names.extend([before.username, before.name, before.email, before.sis_user_id, before.sortable_name]);
    names.retain(|name| !(name.is_empty() || is_small_number(name)));
    names.sort_by_key(|name| std::cmp::Reverse(name.len()));
    for scope in scopes {
        let (names, by) = (names.clone(), user.username.clone());
        let user_id = user.user_id.clone();
        schedule_batch(tx, ScheduledErasure { scope, user_id, names, by, ..ScheduledErasure::default() });
    }
    Ok(v1::EraseUserResponse { user: Some(user) })
}

fn is_small_number(name: &str) -> bool {
    name.len() <= SMALL_NUMBER_DIGITS && name.bytes().all(|byte| byte.is_ascii_digit())
}

fn schedule_batch(tx: &mut Tx<'_, '_>, erasure: ScheduledErasure) {
    let now_ms = tx.now_ms();
    let mut id = (&*erasure.scope, erasure.user_id()).encode();
    if erasure.everywhere {
        // Give this job a distinct id. If the user was enrolled in this course, another erasure job may already be
        // running for the course.
        id.push(1);
    }
    let id = blake3::hash(&id);
    schedule::at(tx, now_ms, id.as_bytes(), What::Erasure(erasure));
}

/// Removes the user's names from the next batch of audit entries, and schedules the following batch if needed. Returns
/// the number of rows processed.
pub(crate) fn run_batch(tx: &mut Tx<'_, '_>, erasure: &ScheduledErasure) -> Result<usize> {
    let after = Some(&*erasure.after).filter(|after| !after.is_empty());
    let rows = tx.store.records(tables::Audit, CourseId::new(&erasure.scope), after, Order::Ascending, BATCH_SIZE)?;
    let (count, last) = (rows.len(), rows.last().map(|(key, _)| key.clone()));
    let mut everywhere = erasure.everywhere;
    for (key, entry) in rows {
        let redact = |text: &str| replace_names(text, &erasure.names, &erasure.by);
        let has_keyword_values = KEYWORD_ACTIONS.contains(&&*entry.action);
        let value = |text: &str| if has_keyword_values { text.to_owned() } else { redact(text) };
        let redact_phrase = |redact_phrase: &Option<Words>| {
            redact_phrase.as_ref().map(|redact_phrase| phrases::map(redact_phrase, &redact))
        };
        let mut changed = AuditRecord {
            subject: redact(&entry.subject),
            before: value(&entry.before),
            after: value(&entry.after),
            reason: redact(&entry.reason),
            subject_words: redact_phrase(&entry.subject_words),
            before_words: redact_phrase(&entry.before_words),
            after_words: redact_phrase(&entry.after_words),
            reason_words: redact_phrase(&entry.reason_words),
            ..entry.clone()
        };
        let is_link = LINKS.contains(&&*entry.action);
        if changed.subject == erasure.by && (is_link || RENAME_ACTIONS.contains(&&*entry.action)) {
            (changed.before, changed.after) = (String::new(), String::new());
        }
        everywhere |= changed.subject == erasure.by && records_admin_rights(&entry);
        if changed != entry {
            tx.put(tables::Audit, tables::Audit.parts(&key), &changed);
        }
    }
    match last {
        Some(after) if count == BATCH_SIZE => {
            schedule_batch(tx, ScheduledErasure { after, everywhere, ..erasure.clone() });
            Ok(count)
        }
        _ if everywhere => schedule_next_course(tx, erasure).map(|()| count),
        _ if erasure.scope == NO_ID => Ok(count),
        _ => Ok(count + delete_drafts(tx, CourseId::new(&erasure.scope), erasure.user_id())?),
    }
}

fn records_admin_rights(entry: &AuditRecord) -> bool {
    let has_text = [&entry.before, &entry.after].iter().any(|rights| rights.contains("admin"));
    let admin = names::right_admin();
    let has_phrase =
        || [&entry.before_words, &entry.after_words].into_iter().flatten().any(|it| phrases::contains(it, &admin));
    RIGHTS_ACTIONS.contains(&&*entry.action) && (has_text || has_phrase())
}

fn schedule_next_course(tx: &mut Tx<'_, '_>, erasure: &ScheduledErasure) -> Result<()> {
    // The scope id of the global audit log sorts before every course id. So after the global log, the job continues
    // with the first course.
    let next = tx.store.prefix(tables::Courses, (), Some(erasure.scope.as_bytes()), Order::Ascending, 1)?;
    if let Some((course_id, _)) = next.first() {
        let scope = String::from_utf8_lossy(course_id).into_owned();
        schedule_batch(tx, ScheduledErasure { scope, after: Vec::new(), everywhere: true, ..erasure.clone() });
    }
    Ok(())
}

/// Replaces each whole-word occurrence of `names` in `text` with `replacement`. Parts joined by a dot, as in
/// `ada.lovelace`, count as one word.
fn replace_names(text: &str, names: &[String], replacement: &str) -> String {
    names.iter().fold(text.to_owned(), |text, name| {
        let (mut result, mut from) = (String::new(), 0);
        for (at, found) in text.match_indices(name.as_str()) {
            let end = at + found.len();
            if !continues_word(text[..at].chars().rev()) && !continues_word(text[end..].chars()) {
                result += &text[from..at];
                result += replacement;
                from = end;
            }
        }
        result + &text[from..]
    })
}

/// Returns true if the characters next to a match continue the word, in which case the match is only part of a longer
/// word.
fn continues_word(mut next: impl Iterator<Item = char>) -> bool {
    let first = next.next();
    let first = if first == Some('.') { next.next() } else { first };
    first.is_some_and(|c| c.is_alphanumeric() || matches!(c, '_' | '@' | '+' | '-'))
}

fn delete_drafts(tx: &mut Tx<'_, '_>, course_id: &CourseId, user_id: &UserId) -> Result<usize> {
    let assignments = tx.store.scan(tables::Assignments, course_id, limits::ASSIGNMENTS_PER_COURSE)?;
    let mut deleted = 0;
    for assignment in assignments {
        let head = (assignment.id(), user_id);
        if !tx.store.contains(tables::Drafts, head)? {
            continue;
        }
        let latest = usize::try_from(limits::DRAFT_REVISIONS).unwrap_or(usize::MAX);
        let limit = latest.saturating_add(limits::DIVERGED_REVISIONS);
        let revisions = tx.store.records(tables::DraftRevisions, head, None, Order::Ascending, limit)?;
        for (key, revision) in revisions {
            usage::free_text(tx, course_id, Some(user_id), revision.text.len())?;
            tx.delete_row(tables::DraftRevisions, key);
            deleted += 1;
        }
        tx.delete(tables::Drafts, head);
    }
    Ok(deleted)
}

#[cfg(test)]
mod tests;
