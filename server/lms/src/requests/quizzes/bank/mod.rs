//! A course's question bank. Questions are numbered from 1, and all their versions are kept. Every request here is for
//! staff only.

mod variants;

use lectern_proto::internal::v1::{CourseRecord, ItemRecord, ItemVersionRecord};
use lectern_proto::v1::{self, EventKind, ItemContent, ItemKind};
use prost::Message;

use crate::access::prelude::*;
use crate::records::assignment;
use crate::records::quizzes::{bank, regrade};
use crate::requests::quizzes::content;
use crate::rules::{audit, unknown_fields, usage};
use crate::store::phrases::audit_messages;
use crate::store::refusal::{Failure, Reason, Refusal, bad_row};

/// Adds questions to the question bank. If any question is invalid, none is added.
pub(crate) fn create_items(tx: &mut Tx<'_, '_>, request: &v1::CreateItemsRequest) -> Result<v1::CreateItemsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let contents = validate_items(&*tx.store, &access.course, &request.items)?;
    let first_number = access.course.last_item_number + 1;
    let bytes = contents.iter().map(Message::encoded_len).sum();
    usage::charge_text(tx, &access.course, None, bytes)?;
    let (mut number, mut last_id) = (access.course.last_item_number, String::new());
    for content in contents {
        number += 1;
        last_id = tx.ids.next_id();
        let item = ItemRecord {
            item_id: last_id.clone(),
            course_id: access.course.course_id.clone(),
            number,
            created_at_ms: tx.now_ms(),
            // A question drafted by a language model stays archived until a staff member approves it.
            archived: request.drafted,
            drafted: request.drafted,
            variant_of: content.variant_of,
            ..ItemRecord::default()
        };
        variants::add_to_original(tx, &item)?;
        put_version(tx, item, content);
    }
    let course = CourseRecord { last_item_number: number, ..access.course };
    tx.put(tables::Courses, course.id(), &course);
    tx.event(EventKind::Quiz, course.id(), &last_id, Audience::Staff);
    Ok(v1::CreateItemsResponse { first_number, count: number + 1 - first_number })
}

/// Validates questions without storing them, and returns them as `create_items` would store them.
pub fn check_items(view: &View<'_>, request: &v1::CheckItemsRequest) -> Result<v1::CheckItemsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let items = validate_items(view.store, &access.course, &request.items)?;
    Ok(v1::CheckItemsResponse { items })
}

/// Saves a new version of a question.
pub(crate) fn update_item(tx: &mut Tx<'_, '_>, request: &v1::UpdateItemRequest) -> Result<v1::UpdateItemResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let item = bank::open(&*tx.store, &access, request.number)?;
    if item.version != request.version {
        let (number, version) = (item.number, item.version);
        return Err(because::question_changed(&number, &version).with("version", version).into());
    }
    let stored = bank::version(&*tx.store, &item.item_id, item.version)?;
    let content = unknown_fields::keep(tx, &request.content.clone().unwrap_or_default(), Some(&stored))?;
    let mut content = content::check(&content)?;
    variants::keep_original(&item, &mut content)?;
    usage::charge_text(tx, &access.course, None, content.encoded_len())?;
    audit::Entry::new(access.course.id(), "item.update", &audit_messages::question(&access.course.slug, &item.number))
        .before(&audit_messages::version(&item.version))
        .after(&audit_messages::version(&(item.version + 1)))
        .write(tx);
    tx.event(EventKind::Quiz, item.course_id(), &item.item_id, Audience::Staff);
    let is_corrected = regrade::is_other_key(&stored, &content);
    let old_key_quizzes = if is_corrected { quizzes_that_asked(&*tx.store, &item)? } else { Vec::new() };
    Ok(v1::UpdateItemResponse { version: put_version(tx, item, content), old_key_quizzes })
}

/// Returns the slugs of the quizzes whose attempts include this question. Only a sample of the attempts is read, so a
/// quiz that very rarely draws the question can be missed.
fn quizzes_that_asked(store: &dyn Store, item: &ItemRecord) -> Result<Vec<String>> {
    const SAMPLE: usize = 300;
    let mut slugs = Vec::new();
    for quiz in assignment::published_assignments(store, item.course_id())? {
        let attempts = store.scan(tables::QuizAttempts, quiz.id(), SAMPLE)?;
        if attempts.iter().flat_map(|attempt| &attempt.questions).any(|asked| asked.item_id == item.item_id) {
            slugs.push(quiz.slug);
        }
    }
    Ok(slugs)
}

/// Archives or restores a question. If a language model drafted the question, archiving declines the draft and
/// restoring approves it. The same goes for its drafted variants.
pub(crate) fn archive_item(tx: &mut Tx<'_, '_>, request: &v1::ArchiveItemRequest) -> Result<v1::ArchiveItemResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut item = bank::open(&*tx.store, &access, request.number)?;
    if item.drafted || item.archived != request.archived {
        item.archived = request.archived;
        if item.drafted {
            end_draft(tx, &access.course, &mut item);
            variants::decide_like_original(tx, &access.course, &item)?;
        }
        tx.put(tables::Items, (item.course_id(), item.number), &item);
        tx.event(EventKind::Quiz, item.course_id(), &item.item_id, Audience::Staff);
    }
    Ok(v1::ArchiveItemResponse {})
}

/// Records that a draft was approved, or declined if it stays archived. The caller stores the question.
pub(super) fn end_draft(tx: &mut Tx<'_, '_>, course: &CourseRecord, item: &mut ItemRecord) {
    item.drafted = false;

    let is_for_practice = item.pools() == v1::ItemPools::None;
    let drafted =
        if is_for_practice { audit_messages::drafted_for_practice } else { audit_messages::drafted_by_a_model };
    let decided = if item.archived { audit_messages::draft_declined } else { audit_messages::draft_approved };
    audit::Entry::new(course.id(), "item.decide", &audit_messages::question(&course.slug, &item.number))
        .before(&drafted())
        .after(&decided(&item.version))
        .write(tx);
}

/// Returns the requested version of a question, or the latest if the version is 0.
pub fn get_item(view: &View<'_>, request: &v1::GetItemRequest) -> Result<v1::GetItemResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let item = bank::open(view.store, &access, request.number)?;
    let version = if request.version == 0 { item.version } else { request.version };
    if version > item.version {
        return Err(because::no_version(&item.number, &version, &item.version).into());
    }
    Ok(v1::GetItemResponse { item: Some(to_proto(view.store, &item, version)?) })
}

/// Lists the questions that match the request's filters, ordered by number.
pub fn list_items(view: &View<'_>, request: &v1::ListItemsRequest) -> Result<v1::ListItemsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let (topic, text) = (request.topic.trim().to_lowercase(), request.text.to_lowercase());
    let rows = (tables::Items, access.course.id(), Order::Ascending);
    let (items, next_page_token) = paging::scan(view.store, rows, &page, |item: ItemRecord| {
        let is_wanted = item.drafted == request.drafted
            && (request.drafted || item.archived == request.archived)
            && (item.practice || !request.practice)
            && bank::matches_filter(&item, &topic, request.difficulty)
            && (request.kind() == ItemKind::Unspecified || request.kind == item.kind);
        if !is_wanted {
            return Ok(None);
        }
        let shown = to_proto(view.store, &item, item.version)?;
        let prompt = shown.content.as_ref().map_or_default(|content| content.prompt.to_lowercase());
        Ok(prompt.contains(&text).then_some(shown))
    })?;
    Ok(v1::ListItemsResponse { items, next_page_token })
}

/// Validates and normalizes new questions. On failure, the refusal lists every invalid question.
fn validate_items(store: &dyn Store, course: &CourseRecord, items: &[ItemContent]) -> Result<Vec<ItemContent>> {
    if items.is_empty() {
        return refuse(because::no_questions_given());
    }
    let (existing, limit) = (course.last_item_number as usize, limits::ITEMS_PER_COURSE);
    if existing + items.len() > limit {
        return refuse(because::question_bank_full(&course.slug, &existing, &limit));
    }
    let (mut contents, mut problems) = (Vec::new(), Vec::new());
    let mut families = variants::Families::new(store, course);
    for (content, position) in items.iter().zip(1..) {
        match families.add(content).and_then(|()| content::check(content)) {
            Ok(content) => contents.push(content),
            Err(Failure::Refused(refusal)) => {
                let subject: String = content.prompt.chars().take(60).collect();
                problems.push(bad_row(position, subject, refusal.words));
            }
            Err(error @ Failure::Store(_)) => return Err(error),
        }
    }
    if problems.is_empty() {
        return Ok(contents);
    }
    if let ([problem], 1) = (&*problems, items.len()) {
        return refuse(Refusal::because(Reason::InvalidArgument, problem.words.clone().unwrap_or_default()));
    }
    let refusal = because::bad_questions(&problems.len(), &items.len());
    Err(Refusal { rows: problems, ..refusal }.into())
}

fn put_version(tx: &mut Tx<'_, '_>, mut item: ItemRecord, content: ItemContent) -> u32 {
    item.version += 1;
    item.kind = content.kind;
    item.topics.clone_from(&content.topics);
    item.difficulty = content.difficulty;
    item.pools = content.pools;
    tx.put(tables::Items, (item.course_id(), item.number), &item);
    let record = ItemVersionRecord { content: Some(content), made_at_ms: tx.now_ms() };
    tx.put(tables::ItemVersions, (&item.item_id, item.version), &record);
    item.version
}

fn to_proto(store: &dyn Store, item: &ItemRecord, version: u32) -> StoreResult<v1::Item> {
    let record = store.get(tables::ItemVersions, (&item.item_id, version))?.unwrap_or_default();
    Ok(v1::Item {
        item_id: item.item_id.clone(),
        number: item.number,
        version,
        content: record.content,
        archived: item.archived,
        created_at_ms: item.created_at_ms,
        changed_at_ms: record.made_at_ms,
        practice: item.practice,
        drafted: item.drafted,
    })
}

#[cfg(test)]
mod tests;
