//! Anonymous grading: staff see numbers instead of student names until the assignment's grades are posted.
//!
//! Each student who submits gets a random number for the assignment. The number stays the same across pages and
//! attempts. Lists are sorted by number rather than in roster order, and page tokens contain numbers rather than user
//! ids. Posting all grades reveals the names permanently (see `show_names`). There is no other way to reveal the names,
//! even for instructors, because anybody who could look them up would be asked to.
//!
//! Any view that shows an assignment's work to staff must get its names from [`person`], [`files`] or `write_audit`.
//! Views that list real names, such as the gradebook, must omit the work while [`is_active`] returns true.

use lectern_proto::fingerprint::has_no_spaces;
use lectern_proto::internal::v1::{AssignmentRecord, AuditRecord, FileRecord, SubmissionRecord};
use lectern_proto::v1::{
    AssignmentSettings, Check, EnrollmentType, FileRef, PersonRef, Pledge, Submission, SubmissionSummary,
    SubmissionType, Team,
};
use unicode_normalization::{
    UnicodeNormalization as _,
    char::{decompose_canonical, is_combining_mark},
};

use crate::access::actor::Actor;
use crate::access::prelude::*;
use crate::records::assignment_settings::accepts_type;
use crate::records::checks::checker;
use crate::records::{assignment_counts, lateness, receipt_key, submission, team};
use crate::store::lookup::ANONYMOUS_PREFIX as PREFIX;

/// The number of attempts to process per batch when assigning anonymous numbers.
pub(crate) const BATCH: usize = 200;
/// How many four-digit numbers to try before falling back to longer ones.
pub(crate) const SHORT_TRIES: u32 = 32;

/// Returns true if the submitters' names are currently hidden from the staff.
pub(crate) fn is_active(assignment: &AssignmentRecord) -> bool {
    assignment.names_shown_at_ms.is_none() && is_configured(assignment)
}

fn is_configured(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.anonymous_grading)
}

/// Returns true if the identity of `user_id` must be hidden from the caller.
pub(crate) fn hides_identity(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> bool {
    is_active(assignment) && view.actor.user_id() != user_id
}

/// Returns a submitter's identity. If the caller may not know who the submitter is, returns the submitter's anonymous
/// number instead.
pub(crate) fn person(view: &View<'_>, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<PersonRef> {
    match view.actor {
        _ if hides_identity(view, assignment, user_id) => Ok(by_number(number(view.store, assignment.id(), user_id)?)),
        Actor::Person { user: me, .. } if me.user_id == user_id => {
            Ok(PersonRef { user_id: user_id.into(), username: me.username.clone(), name: me.name.clone() })
        }
        _ => lookup::person(view.store, user_id),
    }
}

/// Returns an anonymous identity such as `Student 4821`, or `A student` if there is no number. Students have no number
/// if they haven't submitted, or if the numbering started by `anonymity::start_numbering` hasn't reached them yet.
pub(crate) fn by_number(number: Option<u32>) -> PersonRef {
    let Some(number) = number else {
        return PersonRef { name: "A student".into(), ..PersonRef::default() };
    };
    let username = format!("{PREFIX}{number}");
    PersonRef { user_id: username.clone(), username, name: format!("Student {number}") }
}

pub(crate) fn number(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<Option<u32>> {
    let bytes = store.get_raw(tables::AnonymousNumbers, (assignment_id, user_id))?;
    Ok(bytes.and_then(|bytes| Some(u32::from_be_bytes(bytes.try_into().ok()?))))
}

pub(crate) fn is_anonymous_username(name: &str) -> bool {
    name.starts_with(PREFIX)
}

/// Refuses if the assignment's names are hidden. Call this before looking up work by a real name.
pub(crate) fn require_names_shown(assignment: &AssignmentRecord) -> Result<()> {
    if !is_active(assignment) {
        return Ok(());
    }
    let slug = &assignment.slug;
    refuse(because::anonymous_by_number(&slug, &PREFIX))
}

/// Refuses if the submitter is anonymous to the caller. Used for receipts, which contain the submitter's name.
pub(crate) fn require_known_submitter(submission: &Submission) -> Result<()> {
    if submission.submitter.as_ref().is_some_and(|person| person.username.starts_with(PREFIX)) {
        let slug = &submission.assignment_slug;
        return refuse(because::anonymous_receipt(&slug));
    }
    Ok(())
}

/// Looks up the student to grade by anonymous username. If names aren't hidden, a real username or id also works. The
/// returned username is safe to show to the caller.
pub(crate) fn student_by_name(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    name: &str,
) -> Result<PersonRef> {
    match lookup::anonymous_user(view.store, assignment.id(), name)? {
        Some(user_id) if access.sees_user(view.store, &user_id)? => student_by_id(view, access, assignment, &user_id),
        // The message only contains the anonymous username, so it doesn't identify the student.
        Some(_) => refuse(because::not_in_your_sections(&name)),
        None => {
            require_names_shown(assignment)?;
            enrollment::require_student(view.store, access, name)
        }
    }
}

/// Looks up the student to grade by real user id, which graders never see. Used for students who are graded together
/// with their teammates.
pub(crate) fn student_by_id(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<PersonRef> {
    let shown = person(view, assignment, user_id)?;
    let Some(student) = enrollment::find_student(view.store, access, user_id)? else {
        // Use the displayed username in the message, because the user id would identify the student.
        return refuse(because::no_longer_a_student(&shown.username, &access.course.slug));
    };
    Ok(PersonRef { user_id: student.user_id, ..shown })
}

/// Returns the team that made `submission`, or the user's current team if no submission is given. Returns `None` if the
/// user is anonymous to the caller, since the team's name and members would identify the user.
pub(crate) fn team(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    submission: Option<&SubmissionRecord>,
) -> StoreResult<Option<Team>> {
    match submission {
        _ if hides_identity(view, assignment, user_id) => Ok(None),
        Some(submission) => team::of_submission(view.store, access, submission),
        None => team::visible_team(view.store, access, assignment.id(), user_id),
    }
}

/// Returns a student's submitted files. If the student is anonymous to the caller, personal names are redacted from the
/// file names.
pub(crate) fn files(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    file_ids: &[String],
) -> StoreResult<Vec<FileRef>> {
    let mut files = crate::records::file::file_refs(view.store, file_ids)?;
    if hides_identity(view, assignment, user_id) {
        // All files in an attempt have the same owners, so only the first needs to be read.
        let first = file_ids.first().map(|id| view.store.get(tables::Files, id)).transpose()?.flatten();
        let names = Names::of(view.store, assignment, user_id, first.as_ref())?;
        for file in &mut files {
            file.name = names.redact(&file.name);
        }
    }
    Ok(files)
}

/// Redacts a student's names from a check, if the student is anonymous to the caller. Names can appear in a check's
/// output because tests print file names, and programs print their authors' names.
///
/// In a test's name, number and tags, only the student's file names are redacted. The remaining text is the same for
/// every student, so it must stay unchanged. For example, changing `test_max_value` to `test_x_value` would reveal that
/// the student is Max.
pub(crate) fn redact_check(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    check: &mut Check,
) -> StoreResult<()> {
    if !hides_identity(view, assignment, user_id) {
        return Ok(());
    }
    // Clear the check id. It is a digest of the file names, so a grader could use it to confirm a guessed name.
    check.check_id.clear();
    let mut texts = vec![&mut check.failure, &mut check.compiler_errors];
    let mut labels: Vec<&mut String> = Vec::new();
    if let Some(report) = &mut check.report {
        texts.extend([&mut report.output, &mut report.log, &mut report.limit]);
        for test in &mut report.tests {
            texts.push(&mut test.output);
            labels.extend([&mut test.name, &mut test.number]);
            labels.extend(&mut test.tags);
        }
    }
    texts.retain(|text| !text.is_empty());
    if texts.is_empty() && labels.is_empty() {
        return Ok(());
    }
    let key = (assignment.id(), user_id, check.attempt);
    let file_ids = view.store.get(tables::Submissions, key)?.unwrap_or_default().file_ids;
    let first = file_ids.first().map(|id| view.store.get(tables::Files, id)).transpose()?.flatten();
    let names = Names::of(view.store, assignment, user_id, first.as_ref())?;
    for text in texts {
        *text = names.redact(text);
    }
    if !labels.is_empty() {
        let stems = names.revealing_stems(&crate::records::file::file_refs(view.store, &file_ids)?);
        for label in labels {
            *label = names.redact_stems(label, &stems);
        }
    }
    Ok(())
}

/// Redacts personal names from the file names in a pledge, if the student is anonymous to the caller.
pub(crate) fn pledge(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    mut pledge: Pledge,
) -> StoreResult<Pledge> {
    if hides_identity(view, assignment, user_id) {
        let names = Names::of(view.store, assignment, user_id, None)?;
        let files = pledge.upload.iter_mut().flat_map(|upload| &mut upload.files);
        for declaration in files.filter_map(|file| file.declaration.as_mut()) {
            declaration.name = names.redact(&declaration.name);
        }
    }
    Ok(pledge)
}

/// Returns the due date that applies to an attempt. If the student is anonymous to the caller, returns the assignment's
/// general due date, since an extension would identify the student.
pub(crate) fn due_at_ms(view: &View<'_>, assignment: &AssignmentRecord, submission: &SubmissionRecord) -> Option<i64> {
    if hides_identity(view, assignment, submission::user_of(submission.submitter.as_ref())) {
        assignment.settings.as_ref().and_then(|settings| settings.due_at_ms)
    } else {
        lateness::status(submission).due_at_ms
    }
}

/// Redacts a file's name and clears its owners, if the owner is anonymous to the caller.
pub(crate) fn file(view: &View<'_>, assignment: &AssignmentRecord, mut file: FileRecord) -> StoreResult<FileRecord> {
    let is_shared_with_caller = file.shared_with_user_ids.iter().any(|user_id| user_id == view.actor.user_id());
    if !is_shared_with_caller && hides_identity(view, assignment, file.owner_user_id()) {
        file.name = Names::of(view.store, assignment, file.owner_user_id(), Some(&file))?.redact(&file.name);
        file.owner_user_id.clear();
        file.shared_with_user_ids.clear();
    }
    Ok(file)
}

/// Lowercases a letter and strips its accent, so that Zoë matches `zoe.py`. Korean syllables are left as they are,
/// because they decompose into letters rather than accents.
fn normalize_letter(letter: char) -> char {
    if is_korean(letter) {
        return letter;
    }
    let mut base = None;
    decompose_canonical(letter, |part| {
        base.get_or_insert(part);
    });
    let base = base.unwrap_or(letter);
    base.to_lowercase().next().unwrap_or(base)
}

fn is_korean(letter: char) -> bool {
    ('\u{ac00}'..='\u{d7a3}').contains(&letter)
}

/// Returns true if the letter's script puts no separator between a name and the adjacent text, as in `王小明作业` or
/// `김민준숙제`.
fn is_unspaced_script(letter: char) -> bool {
    has_no_spaces(letter) || is_korean(letter)
}

/// Returns true if a word can start or end at this index. `ada` is a word in `hw1ada.txt` and `AdaHomework`, but not in
/// `adapter`.
fn is_word_boundary(letters: &[char], at: usize) -> bool {
    match (letters[..at].last(), letters.get(at)) {
        (Some(before), Some(after)) if before.is_alphabetic() && after.is_alphabetic() => {
            is_unspaced_script(*before) || is_unspaced_script(*after) || before.is_lowercase() && after.is_uppercase()
        }
        _ => true,
    }
}

/// Normalises a character of a file name, so that `Ada-hw1` matches the `ada_hw1` in a test's name.
fn fold(letter: char) -> char {
    if letter.is_alphanumeric() { normalize_letter(letter) } else { '_' }
}

/// The normalised names of a student and their teammates, used to redact file names.
struct Names(Vec<Vec<char>>);

impl Names {
    /// Names shorter than this only match as whole words, so that `li` doesn't match in `list.py`.
    const MIN_SUBSTRING_CHARS: usize = 4;

    /// Collects the names of the user and the user's teammates. Also includes the owners of the submitted `file`, since
    /// they may have left the team after submitting.
    pub(crate) fn of(
        store: &dyn Store,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        file: Option<&FileRecord>,
    ) -> StoreResult<Self> {
        let mut members = team::member_ids(store, assignment.id(), user_id)?;
        members
            .extend(file.into_iter().flat_map(crate::records::file::owners).map(|owner| UserId::new(owner).to_owned()));
        let mut names: Vec<Vec<char>> = Vec::new();
        for member in members {
            let record = store.get(tables::Users, &member)?;
            let user = record.and_then(|record| record.user).unwrap_or_default();
            let mailbox = user.email.split('@').next().unwrap_or_default();
            let whole = [&*user.username, &*user.sis_user_id, &*user.email, mailbox];
            // Also match the parts of a name, such as both halves of `zoe.adelwart`.
            let splittable = [&*user.name, &*user.username, mailbox];
            let is_separator = |letter: char| !letter.is_alphanumeric() && !is_combining_mark(letter);
            let words = splittable.into_iter().flat_map(|name| name.split(is_separator));
            let known =
                whole.into_iter().chain(words).map(|name| name.nfc().map(normalize_letter).collect::<Vec<char>>());
            names.extend(known.filter(|name| name.len() > 1));
        }
        // Match the longest names first, so that a short name doesn't replace only part of a longer one.
        names.sort_by(|a, b| b.len().cmp(&a.len()).then_with(|| a.cmp(b)));
        names.dedup();
        Ok(Self(names))
    }

    /// Replaces each personal name in the file name with `x`, keeping the directory structure and file extension.
    pub(crate) fn redact(&self, file_name: &str) -> String {
        let letters: Vec<char> = file_name.nfc().collect();
        // Map each character to exactly one character, so that both vectors have the same indexes.
        let lower: Vec<char> = letters.iter().copied().map(normalize_letter).collect();
        let is_long = |name: &[char]| name.len() >= Self::MIN_SUBSTRING_CHARS;
        let begins = |at: usize| is_word_boundary(&letters, at);
        let ends = |at: usize| {
            let another_name_follows = self.0.iter().any(|name| is_long(name) && lower[at..].starts_with(name));
            another_name_follows || is_word_boundary(&letters, at)
        };
        let (mut cleaned, mut at, mut after_name) = (String::new(), 0, false);
        while at < letters.len() {
            let found = self.0.iter().find(|name| {
                lower[at..].starts_with(name) && (is_long(name) || (after_name || begins(at)) && ends(at + name.len()))
            });
            let (letter, length) = found.map_or((letters[at], 1), |name| ('x', name.len()));
            cleaned.push(letter);
            at += length;
            after_name = found.is_some();
        }
        cleaned
    }

    /// Finds the file and folder names that contain a personal name. Returns each file or folder name with and without
    /// its extension. The results are normalised by `fold` and sorted longest first.
    fn revealing_stems(&self, files: &[FileRef]) -> Vec<Vec<char>> {
        let mut stems: Vec<Vec<char>> = files
            .iter()
            .flat_map(|file| file.name.split('/'))
            .flat_map(|part| [part, part.rsplit_once('.').map_or(part, |(stem, _)| stem)])
            .filter(|stem| self.redact(stem) != *stem)
            .map(|stem| stem.nfc().map(fold).collect())
            .collect();
        stems.sort_by(|a, b| b.len().cmp(&a.len()).then_with(|| a.cmp(b)));
        stems.dedup();
        stems
    }

    /// Redacts personal names in `text`, but only within words that match one of `stems`.
    fn redact_stems(&self, text: &str, stems: &[Vec<char>]) -> String {
        let letters: Vec<char> = text.nfc().collect();
        let folded: Vec<char> = letters.iter().copied().map(fold).collect();
        let (mut cleaned, mut at) = (String::new(), 0);
        while at < letters.len() {
            let candidates: &[Vec<char>] = if is_word_boundary(&letters, at) { stems } else { &[] };
            let found = candidates
                .iter()
                .find(|stem| folded[at..].starts_with(stem) && is_word_boundary(&letters, at + stem.len()));
            if let Some(stem) = found {
                let word: String = letters[at..at + stem.len()].iter().collect();
                cleaned.push_str(&self.redact(&word));
                at += stem.len();
            } else {
                cleaned.push(letters[at]);
                at += 1;
            }
        }
        cleaned
    }
}

/// Returns a hasher seeded with a cluster secret. Ids are public, so without the secret anyone could compute the same
/// hash.
pub(crate) fn secret_hasher(store: &dyn Store, purpose: &str) -> StoreResult<blake3::Hasher> {
    let salt = receipt_key::current_key(store)?.map_or_default(|key| key.salt);
    let mut hasher = blake3::Hasher::new_derive_key(purpose);
    hasher.update(&salt);
    Ok(hasher)
}

/// Sorts per-student items into a secret order. If the items were in roster order, the list of assigned graders or the
/// audit log would reveal which student is which.
pub(crate) fn shuffle<T>(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    items: &mut [T],
    user_id_of: impl Fn(&T) -> &str,
) -> StoreResult<()> {
    let mut secret = secret_hasher(store, "lectern 2026 who grades whom where names are hidden")?;
    secret.update(assignment.assignment_id.as_bytes());
    items.sort_by_cached_key(|item| {
        let mut hasher = secret.clone();
        *hasher.update(user_id_of(item).as_bytes()).finalize().as_bytes()
    });
    Ok(())
}

/// Validates the anonymous grading setting of a new or updated assignment. `before` is the existing assignment, if any.
pub(crate) fn check(
    store: &dyn Store,
    access: &CourseAccess,
    before: Option<&AssignmentRecord>,
    settings: &AssignmentSettings,
) -> Result<()> {
    let was_anonymous = before.is_some_and(is_configured);
    if was_anonymous != settings.anonymous_grading {
        access.require_instructor()?;
        if let Some(before) = before {
            check_change(store, before, settings)?;
        }
    }
    if !settings.anonymous_grading {
        return Ok(());
    }
    let supported_types = [SubmissionType::Text, SubmissionType::Files, SubmissionType::Directory];
    if !supported_types.into_iter().any(|kind| accepts_type(settings, kind)) {
        return refuse(because::cannot_be_anonymous());
    }
    if !settings.post_manually {
        return refuse(because::anonymous_is_posted_by_hand());
    }
    Ok(())
}

fn check_change(store: &dyn Store, before: &AssignmentRecord, settings: &AssignmentSettings) -> Result<()> {
    let counts = assignment_counts::of(store, before.assignment_id())?;
    let slug = &before.slug;
    if settings.anonymous_grading && (counts.posted > 0 || before.names_shown_at_ms.is_some()) {
        return refuse(because::too_late_for_anonymous(&slug));
    }
    if settings.anonymous_grading && checker::reads_history(store, before)? {
        return refuse(because::anonymous_tests_read_history(&slug));
    }
    let shares = store.prefix(tables::GradersOf, before.id(), None, Order::Ascending, 1)?;
    if settings.anonymous_grading && !shares.is_empty() {
        return refuse(because::shares_tell_names(&slug));
    }
    let has_work = counts.submitted > 0 || counts.extension_requests > 0;
    if !settings.anonymous_grading && is_active(before) && has_work {
        return refuse(because::names_stay_hidden(&slug));
    }
    Ok(())
}

/// Returns a page of submissions, ordered by anonymous number. If `needs_grading` is set, only returns those waiting
/// for a grade.
pub(crate) fn submissions(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    needs_grading: bool,
    page: &PageRequest,
) -> Result<(Vec<SubmissionSummary>, String)> {
    paging::collect(view.store, tables::AnonymousPeople, assignment.id(), Order::Ascending, page, |_, user_id| {
        let user_id = UserId::decode(user_id);
        if needs_grading && !view.store.contains(tables::NeedsGrading, (assignment.id(), user_id))? {
            return Ok(None);
        }
        let Some(student) = enrollment::find(view.store, access.course.id(), user_id)? else { return Ok(None) };
        if needs_grading && team::is_represented_by_teammate(view, access, assignment, user_id)? {
            return Ok(None);
        }
        submission::summary(view, access, assignment, &student)
    })
}

/// Returns true if the work of `user_id` is listed before the work of `other_id`.
pub(crate) fn comes_before(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    other_id: &UserId,
) -> StoreResult<bool> {
    if !is_active(assignment) {
        return Ok(user_id < other_id);
    }
    let assignment_id = assignment.id();
    Ok(number(store, assignment_id, user_id)? < number(store, assignment_id, other_id)?)
}

/// Returns the table key that a row of the submission list was read from. The key serves as a page token.
pub(crate) fn row_key(row: &SubmissionSummary) -> Vec<u8> {
    let user_id = row.submitter.as_ref().map_or("", |person| &*person.user_id);
    match user_id.strip_prefix(PREFIX).and_then(|digits| digits.parse::<u32>().ok()) {
        Some(number) => tables::AnonymousPeople.key((row.assignment_id(), number)),
        None => tables::NeedsGrading.key((row.assignment_id(), UserId::new(user_id))),
    }
}

/// Prepares an audit log entry for display. While names are hidden, removes the entry's actor if the actor is a
/// student. Once names are revealed, appends the student's username to the entry's subject.
pub(crate) fn audit_entry(store: &dyn Store, mut record: AuditRecord) -> StoreResult<AuditRecord> {
    if record.hidden_user_id.is_empty() {
        return Ok(record);
    }
    let course_id = record.course_id().to_owned();
    let assignment = lookup::assignment(store, &course_id, &record.hidden_assignment_id)?;
    if assignment.is_some_and(|assignment| is_active(&assignment)) {
        // Hide the actor if it is any student, not just the student that the entry is about. A team's choice of attempt
        // is logged once for each member, so the actor may be a teammate.
        let actor = enrollment::find(store, &course_id, record.actor_user_id())?;
        let is_student = actor.is_some_and(|actor| actor.r#type() == EnrollmentType::Student);
        if is_student || record.actor_user_id == record.hidden_user_id {
            record.actor_user_id.clear();
        }
    } else {
        let username = lookup::person(store, record.hidden_user_id())?.username;
        record.subject = format!("{} ({username})", record.subject);
    }
    record.hidden_user_id.clear();
    Ok(record)
}

#[cfg(test)]
mod tests;
