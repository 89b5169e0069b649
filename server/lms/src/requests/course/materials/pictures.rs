//! A picture belongs to the texts that show it: a student can see it once they can read one of those texts.
//!
//! This follows from the texts at each read, so it holds however they were uploaded, and for each student's own dates.
//! A picture that no text uses is an ordinary material. Only queries may use this module; `records/document.rs` says why.

use std::collections::{BTreeMap, BTreeSet};

use lectern_documents::markdown::{Format, Pictures, is_picture, linked_path, picture_key};
use lectern_proto::internal::v1::{
    AnnouncementRecord, AssignmentRecord, CourseRecord, EnrollmentRecord, ItemRecord, MaterialRecord,
};
use lectern_proto::v1::MaterialKind;
use prost::Message as _;

use super::released_with_module;
use crate::access::prelude::*;
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::quizzes::{bank, results};
use crate::records::{assignment, document, file};
use crate::requests::messages::announcements;
use crate::store::keys::Parts as _;
use crate::store::memo::{self, Memo};

/// For how long a picture that a student could see stays visible to them without a new look at the clock.
const REUSE_MS: i64 = 10_000;

/// Returns the path by which texts refer to a material, or `None` if it isn't a picture.
pub(super) fn key_of(store: &dyn Store, material: &MaterialRecord) -> StoreResult<Option<String>> {
    if material.kind() != MaterialKind::Other {
        return Ok(None);
    }
    let name = file::file_ref(store, &material.file_id)?.name;
    Ok(is_picture(&name).then(|| linked_path("", &name)))
}

/// The pictures that one student couldn't see at one time.
struct HiddenPictures {
    keys: BTreeSet<String>,
    at_ms: i64,
    course: CourseRecord,
    enrollment: Option<EnrollmentRecord>,
}

impl Memo for HiddenPictures {
    fn bytes(&self) -> usize {
        let keys: usize = self.keys.iter().map(|key| size_of::<String>() + key.len()).sum();
        size_of::<Self>() + keys + self.course.encoded_len()
    }
}

/// Returns true if the caller, a student, may not see the picture yet.
///
/// Finding out takes reading the whole course, so a node remembers the answers for a student who downloads many.
pub(super) fn is_hidden(view: &View<'_>, access: &CourseAccess, key: &str) -> Result<bool> {
    let is_usable = |known: &HiddenPictures| {
        // A release date may have passed since a picture was found hidden.
        let max_age_ms = if known.keys.contains(key) { 0 } else { REUSE_MS };
        (0..=max_age_ms).contains(&(view.now_ms - known.at_ms))
            && known.course == access.course
            && known.enrollment == access.enrollment
    };
    let calculate = |store: &dyn Store| -> Result<HiddenPictures> {
        let uses = PictureUses::read(&View { store, ..*view }, access, view.store)?;
        Ok(HiddenPictures {
            keys: uses.by_path.keys().filter(|path| uses.hides(path)).cloned().collect(),
            at_ms: view.now_ms,
            course: access.course.clone(),
            enrollment: access.enrollment.clone(),
        })
    };

    let student = (access.course.id(), view.actor.user_id()).encode();
    Ok(memo::remember(view.store, &student, is_usable, calculate)?.keys.contains(key))
}

/// The uses of a course's pictures.
#[derive(Default)]
pub(super) struct PictureUses {
    by_path: BTreeMap<String, Uses>,
    /// For the pictures that no text names by their exact path.
    by_name: BTreeMap<String, Uses>,
}

#[derive(Default)]
struct Uses {
    /// The number of materials that have this path or name.
    materials: usize,
    /// The texts that use the picture, named as in `Material.used_by`. True if the text shows it to the caller.
    texts: BTreeMap<String, bool>,
}

impl PictureUses {
    /// Reads the materials' files from `files`. They never change, so a memo needn't watch them.
    pub(super) fn read(view: &View<'_>, access: &CourseAccess, files: &dyn Store) -> Result<Self> {
        let mut uses = Self::default();
        let store = view.store;
        let course = access.course.id();
        paging::each(store, tables::Materials, course, limits::MATERIALS_PER_COURSE, |it| {
            uses.add_material(view, &it, files)
        })?;
        uses.add("syllabus", &Pictures::of(&access.course.syllabus, Format::Page), true);
        paging::each(store, tables::Announcements, course, usize::MAX, |it: AnnouncementRecord| {
            let name = format!("announcement/{}", it.announcement_id);
            uses.add(&name, &Pictures::of(&it.body, Format::Page), announcements::is_visible(store, access, &it)?);
            Ok(())
        })?;
        let reserved = ReservedItems::read(view, &access.course)?;
        paging::each(store, tables::Items, course, limits::ITEMS_PER_COURSE, |item: ItemRecord| {
            let is_practice = reserved.is_open(store, &item)?;
            // An earlier version's picture stays hidden, because it may differ only in a detail.
            for version in 1..=item.version {
                let content = bank::version(store, &item.item_id, version)?;
                let options = content.options.iter().flat_map(|option| [&option.text, &option.feedback]);
                let texts = [&content.prompt, &content.feedback, &content.right_feedback, &content.wrong_feedback];
                uses.add_question(item.number, options.chain(texts), is_practice && version == item.version);
            }
            Ok(())
        })?;
        let in_questions =
            uses.by_name.values().flat_map(|it| it.texts.keys()).any(|name| name.starts_with("question/"));
        paging::each(store, tables::Assignments, course, usize::MAX, |it: AssignmentRecord| {
            if !it.deleted {
                uses.add_task(view, access, &it)?;
            }
            if in_questions && assignment::is_visible(store, access, &it)? {
                uses.add_attempts(view, access, &it)?;
            }
            Ok(())
        })?;
        Ok(uses)
    }

    /// Returns true if the caller, a student, may not see the picture yet.
    pub(super) fn hides(&self, key: &str) -> bool {
        let Some(uses) = self.of(key).filter(|uses| !uses.texts.is_empty()) else { return false };
        let mut hidden = uses.texts.values().map(|is_shown| !is_shown);
        // If pictures share a name, any of them could be the one that a hidden text means.
        if uses.materials > 1 { hidden.any(|it| it) } else { hidden.all(|it| it) }
    }

    /// Returns the names of the texts that use the picture. A student gets only the materials that show it to them.
    pub(super) fn texts(&self, key: &str, is_staff: bool) -> Vec<String> {
        let texts = self.of(key).into_iter().flat_map(|uses| &uses.texts);
        let known = texts.filter(|(name, is_shown)| is_staff || (**is_shown && name.starts_with("material/")));
        known.map(|(name, _)| name.clone()).collect()
    }

    /// A picture without a directory may have lost it, so every text that uses its name counts, unless that text
    /// can mean a namesake.
    fn of(&self, path: &str) -> Option<&Uses> {
        let named = self.by_name.get(&picture_key(path))?;
        let exact = self.by_path.get(path).filter(|uses| uses.materials == 1 && !uses.texts.is_empty());
        Some(exact.filter(|_| path.contains('/') || named.materials > 1).unwrap_or(named))
    }

    fn add(&mut self, text: &str, pictures: &Pictures, is_readable: bool) {
        self.add_from("", text, pictures, is_readable);
    }

    /// Adds the pictures of a text whose links start at the path `page`.
    fn add_from(&mut self, page: &str, text: &str, pictures: &Pictures, is_readable: bool) {
        for link in pictures.shown.union(&pictures.commented) {
            for uses in [self.by_path.entry(linked_path(page, link)), self.by_name.entry(picture_key(link))] {
                let is_shown = uses.or_default().texts.entry(text.into()).or_default();
                *is_shown |= is_readable && pictures.shown.contains(link);
            }
        }
    }

    fn add_material(&mut self, view: &View<'_>, material: &MaterialRecord, files: &dyn Store) -> Result<()> {
        let file = files.get(tables::Files, &material.file_id)?.unwrap_or_default();
        if is_picture(&file.name) {
            self.by_name.entry(picture_key(&file.name)).or_default().materials += 1;
            self.by_path.entry(linked_path("", &file.name)).or_default().materials += 1;
        } else if let Some(summary) = document::summary(files, &file)? {
            let name = format!("material/{}", material.slug);
            self.add_from(&file.name, &name, &summary.pictures, released_with_module(view, material)?);
        }
        Ok(())
    }

    fn add_task(&mut self, view: &View<'_>, access: &CourseAccess, task: &AssignmentRecord) -> Result<()> {
        let mut pictures = Pictures::of(task.settings.as_ref().map_or("", |it| &it.description), Format::Page);
        if pictures != Pictures::default() {
            // A task's link opens its own starter file, even if a material has the same name.
            let starter = file::file_refs(view.store, &task.attachment_file_ids)?;
            let starter: BTreeSet<String> = starter.iter().map(|file| picture_key(&file.name)).collect();
            pictures.shown.retain(|key| !starter.contains(&picture_key(key)));
            self.add(&format!("assignment/{}", task.slug), &pictures, assignment::is_open_to(view, access, task)?);
        }
        Ok(())
    }

    /// Adds the questions and feedback that the caller can read in their own attempts at a quiz.
    fn add_attempts(&mut self, view: &View<'_>, access: &CourseAccess, quiz: &AssignmentRecord) -> Result<()> {
        let own = (quiz.id(), view.actor.user_id());
        paging::each(view.store, tables::QuizAttempts, own, usize::MAX, |attempt| {
            let shown = results::with_questions(view, access, quiz, &attempt)?.questions;
            for (question, asked) in shown.iter().zip(&attempt.questions) {
                let feedback = question.result.iter().map(|result| &result.feedback);
                self.add_question(asked.item, question.options.iter().chain([&question.prompt]).chain(feedback), true);
            }
            Ok(())
        })
    }

    fn add_question<'a>(&mut self, number: u32, texts: impl Iterator<Item = &'a String>, is_readable: bool) {
        let name = format!("question/{number}");
        for text in texts {
            self.add(&name, &Pictures::of(text, Format::Page), is_readable);
        }
    }
}
