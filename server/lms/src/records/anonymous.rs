//! Anonymous grading: until the grades of an assignment are posted, its staff see numbers instead of names.
//!
//! A student who submits gets a random number for this assignment, the same on every page and for every attempt. Lists
//! are sorted by number, never by the roster, and page tokens are made of numbers. Posting everyone's grades shows the
//! names for good (`show_names`). Nothing else does, for nobody: an instructor sees no more of the work than an
//! assistant (docs/decisions/0026).
//!
//! Everything about an assignment's work that staff see takes its names from here: [`person`], [`files`],
//! `write_audit`. Everything with names, such as the gradebook, says nothing about the work while [`is_on`].

use lectern_fingerprint::has_no_spaces;
use lectern_proto::internal::v1::{AssignmentRecord, AuditRecord, FileRecord, SubmissionRecord};
use lectern_proto::v1::{
    AssignmentSettings, Check, EnrollmentType, FileRef, PersonRef, Pledge, Submission, SubmissionSummary,
    SubmissionType, Team,
};
use unicode_normalization::{
    UnicodeNormalization as _,
    char::{decompose_canonical, is_combining_mark},
};

use crate::access::actor::{Actor, CourseAccess};
use crate::access::context::View;
use crate::access::enrollment;
use crate::records::assignment_settings::takes;
use crate::records::{assignment_counts, lateness, receipt_key, submission, team};
use crate::store::keys::{key1, key2, key3};
use crate::store::lookup::ANONYMOUS_PREFIX as PREFIX;
use crate::store::paging::{self, PageRequest};
use crate::store::refusal::{Result, refuse};
use crate::store::tables::{self, Table};
use crate::store::words::because;
use crate::store::{Order, Store, StoreExt, StoreResult, lookup};

/// Attempts whose students get their numbers in one go.
pub(crate) const BATCH: usize = 200;
/// Numbers of four digits that are tried before longer ones.
pub(crate) const SHORT_TRIES: u32 = 32;

/// Returns whether the names of those who handed in are hidden from the staff now.
pub(crate) fn is_on(assignment: &AssignmentRecord) -> bool {
    assignment.names_shown_at_ms.is_none() && is_wanted(assignment)
}

fn is_wanted(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.anonymous_grading)
}

/// Returns whether the caller must not learn whose the work of `user_id` is.
fn hides(view: &View<'_>, assignment: &AssignmentRecord, user_id: &str) -> bool {
    is_on(assignment) && view.actor.user_id() != user_id
}

/// Somebody who handed in, as the caller may know them.
pub(crate) fn person(view: &View<'_>, assignment: &AssignmentRecord, user_id: &str) -> StoreResult<PersonRef> {
    match view.actor {
        _ if hides(view, assignment, user_id) => Ok(by_number(number(view.store, &assignment.assignment_id, user_id)?)),
        Actor::Person { user: me, .. } if me.user_id == user_id => {
            Ok(PersonRef { user_id: user_id.into(), username: me.username.clone(), name: me.name.clone() })
        }
        _ => lookup::person(view.store, user_id),
    }
}

/// Returns `Student 4821`. People who submitted nothing have no number, and others have none until `begin` has reached
/// them: they are only `A student`.
pub(crate) fn by_number(number: Option<u32>) -> PersonRef {
    let Some(number) = number else {
        return PersonRef { name: "A student".into(), ..PersonRef::default() };
    };
    let username = format!("{PREFIX}{number}");
    PersonRef { user_id: username.clone(), username, name: format!("Student {number}") }
}

pub(crate) fn number(store: &dyn Store, assignment_id: &str, user_id: &str) -> StoreResult<Option<u32>> {
    let bytes = store.get(Table::AnonymousNumbers, &key2(assignment_id, user_id))?;
    Ok(bytes.and_then(|bytes| Some(u32::from_be_bytes(bytes.try_into().ok()?))))
}

/// Returns whose number `name` is. A number keeps its meaning when the names are shown: a grader's open screen goes on.
pub(crate) fn user_of(store: &dyn Store, assignment: &AssignmentRecord, name: &str) -> StoreResult<Option<String>> {
    lookup::anonymous_user(store, &assignment.assignment_id, name)
}

/// Returns whether somebody is called by a number.
pub(crate) fn is_number(name: &str) -> bool {
    name.starts_with(PREFIX)
}

/// Refuses to find work by a name that is hidden.
pub(crate) fn require_no_names(assignment: &AssignmentRecord) -> Result<()> {
    if !is_on(assignment) {
        return Ok(());
    }
    let slug = &assignment.slug;
    refuse(because::anonymous_by_number(&slug, &PREFIX))
}

/// Refuses a receipt where the caller must not know whose the work is: it says so.
pub(crate) fn require_name(submission: &Submission) -> Result<()> {
    if submission.submitter.as_ref().is_some_and(|person| person.username.starts_with(PREFIX)) {
        let slug = &submission.assignment_slug;
        return refuse(because::anonymous_receipt(&slug));
    }
    Ok(())
}

/// Returns the student whose work is graded, by a name that the caller may use. The username is what may be said of
/// them.
pub(crate) fn student_of(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    name: &str,
) -> Result<PersonRef> {
    match user_of(view.store, assignment, name)? {
        Some(user_id) if access.sees_user(view.store, &user_id)? => student(view, access, assignment, &user_id),
        // The words name them by the number alone.
        Some(_) => refuse(because::not_in_your_sections(&name)),
        None => {
            require_no_names(assignment)?;
            enrollment::student_of(view.store, access, name)
        }
    }
}

/// Returns the same by their id, which graders never see. It is for students who are graded along with others of their
/// team.
pub(crate) fn student(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &str,
) -> Result<PersonRef> {
    let shown = person(view, assignment, user_id)?;
    let Some(student) = enrollment::find_student(view.store, access, user_id)? else {
        // By what they are called here: their id would tell whose work it was.
        return refuse(because::no_longer_a_student(&shown.username, &access.course.slug));
    };
    Ok(PersonRef { user_id: student.user_id, ..shown })
}

/// Returns the team that somebody hands in with, or handed this in with. Its name and its members would tell whose work
/// it is.
pub(crate) fn team(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    user_id: &str,
    submission: Option<&SubmissionRecord>,
) -> StoreResult<Option<Team>> {
    match submission {
        _ if hides(view, assignment, user_id) => Ok(None),
        Some(submission) => team::of_submission(view.store, access, submission),
        None => team::shown(view.store, access, &assignment.assignment_id, user_id),
    }
}

/// Files of somebody's work, their names without the student's where the caller must not know it.
pub(crate) fn files(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    file_ids: &[String],
) -> StoreResult<Vec<FileRef>> {
    let mut files = crate::records::file::file_refs(view.store, file_ids)?;
    if hides(view, assignment, user_id) {
        // All files of an attempt were handed in by the same people.
        let first = file_ids.first().map(|id| view.store.record(tables::Files, &key1(id))).transpose()?.flatten();
        let names = Names::of(view.store, assignment, user_id, first.as_ref())?;
        for file in &mut files {
            file.name = names.removed_from(&file.name);
        }
    }
    Ok(files)
}

/// Removes a student's names from every text of a check, if the caller must not know them. Tests print file names, and
/// programs print their authors.
pub(crate) fn redact_check(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    check: &mut Check,
) -> StoreResult<()> {
    if !hides(view, assignment, user_id) {
        return Ok(());
    }
    // The id is a digest of the file names, so it would confirm a guess.
    check.check_id.clear();
    let mut texts = vec![&mut check.failure];
    if let Some(report) = &mut check.report {
        texts.extend([&mut report.output, &mut report.log, &mut report.limit]);
        for test in &mut report.tests {
            texts.extend([&mut test.name, &mut test.number, &mut test.output]);
            texts.extend(&mut test.tags);
        }
    }
    texts.retain(|text| !text.is_empty());
    if texts.is_empty() {
        return Ok(());
    }
    let key = key3(&assignment.assignment_id, user_id, check.attempt);
    let file_ids = view.store.record(tables::Submissions, &key)?.unwrap_or_default().file_ids;
    let first = file_ids.first().map(|id| view.store.record(tables::Files, &key1(id))).transpose()?.flatten();
    let names = Names::of(view.store, assignment, user_id, first.as_ref())?;
    for text in texts {
        *text = names.removed_from(text);
    }
    Ok(())
}

/// Files that are announced, and on their way.
pub(crate) fn pledge(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    mut pledge: Pledge,
) -> StoreResult<Pledge> {
    if hides(view, assignment, user_id) {
        let names = Names::of(view.store, assignment, user_id, None)?;
        let files = pledge.upload.iter_mut().flat_map(|upload| &mut upload.files);
        for declaration in files.filter_map(|file| file.declaration.as_mut()) {
            declaration.name = names.removed_from(&declaration.name);
        }
    }
    Ok(pledge)
}

/// Returns the due date that judges an attempt. One that is not everybody's would tell whose work it is.
pub(crate) fn due_at_ms(view: &View<'_>, assignment: &AssignmentRecord, submission: &SubmissionRecord) -> Option<i64> {
    if hides(view, assignment, submission::user_of(submission.submitter.as_ref())) {
        assignment.settings.as_ref().and_then(|settings| settings.due_at_ms)
    } else {
        lateness::judgement(submission).due_at_ms
    }
}

/// Returns a student's file as the caller may know it.
pub(crate) fn file(view: &View<'_>, assignment: &AssignmentRecord, mut file: FileRecord) -> StoreResult<FileRecord> {
    let is_theirs = file.shared_with_user_ids.iter().any(|user_id| user_id == view.actor.user_id());
    if !is_theirs && hides(view, assignment, &file.owner_user_id) {
        file.name = Names::of(view.store, assignment, &file.owner_user_id, Some(&file))?.removed_from(&file.name);
        file.owner_user_id.clear();
        file.shared_with_user_ids.clear();
    }
    Ok(file)
}

/// Returns a letter in lower case and without its accent: Zoë names her files `zoe.py`. What a Korean syllable is made
/// of are no accents.
fn plain(letter: char) -> char {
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

/// Returns whether names of this script are written together with what stands beside them: `王小明作业`, `김민준숙제`.
fn runs_on(letter: char) -> bool {
    has_no_spaces(letter) || is_korean(letter)
}

/// The names of a student and their team, in plain letters, for searching file names.
struct Names(Vec<Vec<char>>);

impl Names {
    /// Shorter ones count only as words of their own: there is a `li` in `list.py`.
    const SHORT: usize = 4;

    /// `file` is one that was handed in: who was in the team then may have left it.
    pub(crate) fn of(
        store: &dyn Store,
        assignment: &AssignmentRecord,
        user_id: &str,
        file: Option<&FileRecord>,
    ) -> StoreResult<Self> {
        let mut members = team::together(store, &assignment.assignment_id, user_id)?;
        members.extend(file.into_iter().flat_map(crate::records::file::owners).cloned());
        let mut names: Vec<Vec<char>> = Vec::new();
        for member in members {
            let record = store.record(tables::Users, &key1(&member))?;
            let user = record.and_then(|record| record.user).unwrap_or_default();
            let mailbox = user.email.split('@').next().unwrap_or_default();
            let whole = [&*user.username, &*user.sis_user_id, &*user.email, mailbox];
            // Of `zoe.adelwart` each half is a name, too.
            let in_words = [&*user.name, &*user.username, mailbox];
            let divides = |letter: char| !letter.is_alphanumeric() && !is_combining_mark(letter);
            let words = in_words.into_iter().flat_map(|name| name.split(divides));
            let known = whole.into_iter().chain(words).map(|name| name.nfc().map(plain).collect::<Vec<char>>());
            names.extend(known.filter(|name| name.len() > 1));
        }
        // The longest first: what is part of another must not break it up.
        names.sort_by(|a, b| b.len().cmp(&a.len()).then_with(|| a.cmp(b)));
        names.dedup();
        Ok(Self(names))
    }

    /// Returns the file name with `x` for every name in it. The directories and the ending stay.
    pub(crate) fn removed_from(&self, file_name: &str) -> String {
        let letters: Vec<char> = file_name.nfc().collect();
        // One for one, so that places are the same in both.
        let lower: Vec<char> = letters.iter().copied().map(plain).collect();
        // As `ada` is in `hw1ada.txt`, in `AdaHomework` and in `adalovelace`, and not in `adapter`.
        let is_between = |before: Option<&char>, after: Option<&char>| match (before, after) {
            (Some(before), Some(after)) if before.is_alphabetic() && after.is_alphabetic() => {
                runs_on(*before) || runs_on(*after) || before.is_lowercase() && after.is_uppercase()
            }
            _ => true,
        };
        let is_long = |name: &[char]| name.len() >= Self::SHORT;
        let begins = |at: usize| is_between(at.checked_sub(1).and_then(|at| letters.get(at)), letters.get(at));
        let ends = |at: usize| {
            let goes_on = self.0.iter().any(|name| is_long(name) && lower[at..].starts_with(name));
            goes_on || is_between(letters.get(at - 1), letters.get(at))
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
}

/// Returns a hash with a secret of the cluster in it. Ids are told to everybody: what is made of them alone, anybody
/// can make.
pub(crate) fn secret_hasher(store: &dyn Store, purpose: &str) -> StoreResult<blake3::Hasher> {
    let salt = receipt_key::current_key(store)?.map(|key| key.salt).unwrap_or_default();
    let mut hasher = blake3::Hasher::new_derive_key(purpose);
    hasher.update(&salt);
    Ok(hasher)
}

/// Puts what is about students into an order that nobody knows: in that of the roster, who grades whom would tell who is who, and so
/// would an audit trail.
pub(crate) fn shuffle<T>(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    items: &mut [T],
    whose: impl Fn(&T) -> &str,
) -> StoreResult<()> {
    let mut secret = secret_hasher(store, "lectern 2026 who grades whom where names are hidden")?;
    secret.update(assignment.assignment_id.as_bytes());
    items.sort_by_cached_key(|item| {
        let mut hasher = secret.clone();
        *hasher.update(whose(item).as_bytes()).finalize().as_bytes()
    });
    Ok(())
}

/// Checks what an instructor wants, on an assignment as it was, if it was there.
pub(crate) fn check(
    store: &dyn Store,
    access: &CourseAccess,
    before: Option<&AssignmentRecord>,
    settings: &AssignmentSettings,
) -> Result<()> {
    let was = before.is_some_and(is_wanted);
    if was != settings.anonymous_grading {
        access.require_instructor()?;
        if let Some(before) = before {
            check_change(store, before, settings)?;
        }
    }
    if !settings.anonymous_grading {
        return Ok(());
    }
    let handed_in = [SubmissionType::Text, SubmissionType::Files, SubmissionType::Directory];
    if !handed_in.into_iter().any(|kind| takes(settings, kind)) {
        return refuse(because::cannot_be_anonymous());
    }
    if !settings.post_manually {
        return refuse(because::anonymous_is_posted_by_hand());
    }
    Ok(())
}

fn check_change(store: &dyn Store, before: &AssignmentRecord, settings: &AssignmentSettings) -> Result<()> {
    let counts = assignment_counts::of(store, &before.assignment_id)?;
    let slug = &before.slug;
    if settings.anonymous_grading && (counts.posted > 0 || before.names_shown_at_ms.is_some()) {
        return refuse(because::too_late_for_anonymous(&slug));
    }
    let shares = store.prefix(tables::GradersOf, &key1(&before.assignment_id), None, Order::Ascending, 1)?;
    if settings.anonymous_grading && !shares.is_empty() {
        return refuse(because::shares_tell_names(&slug));
    }
    let has_work = counts.submitted > 0 || counts.extension_requests > 0;
    if !settings.anonymous_grading && is_on(before) && has_work {
        return refuse(because::names_stay_hidden(&slug));
    }
    Ok(())
}

/// Returns a page of those who handed in, in the order of their numbers; all, or those who wait for a grade.
pub(crate) fn submissions(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    needs_grading: bool,
    page: &PageRequest,
) -> Result<(Vec<SubmissionSummary>, String)> {
    let prefix = key1(&assignment.assignment_id);
    paging::collect(view.store, tables::AnonymousPeople, &prefix, Order::Ascending, page, |_, user_id| {
        if needs_grading && !view.store.contains(tables::NeedsGrading, &key2(&*assignment.assignment_id, user_id))? {
            return Ok(None);
        }
        let key = key2(&*access.course.course_id, user_id);
        let enrollment = view.store.record(tables::Enrollments, &key)?;
        match enrollment {
            Some(enrollment)
                if needs_grading && team::stands_behind(view, access, assignment, &enrollment.user_id)? =>
            {
                Ok(None)
            }
            Some(enrollment) => submission::summary(view, access, assignment, &enrollment),
            None => Ok(None),
        }
    })
}

/// Returns whether somebody's work is listed before that of another.
pub(crate) fn comes_before(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &str,
    other_id: &str,
) -> StoreResult<bool> {
    if !is_on(assignment) {
        return Ok(user_id < other_id);
    }
    let assignment_id = &assignment.assignment_id;
    Ok(number(store, assignment_id, user_id)? < number(store, assignment_id, other_id)?)
}

/// Returns where a row of a list of an assignment's work stands in the table that the list was read from.
pub(crate) fn place_of(row: &SubmissionSummary) -> Vec<u8> {
    let user_id = row.submitter.as_ref().map_or("", |person| &*person.user_id);
    match user_id.strip_prefix(PREFIX).and_then(|digits| digits.parse::<u32>().ok()) {
        Some(number) => key2(&*row.assignment_id, number),
        None => key2(&*row.assignment_id, user_id),
    }
}

/// Returns an entry of the audit trail as it may be read now.
pub(crate) fn audit_entry(store: &dyn Store, mut record: AuditRecord) -> StoreResult<AuditRecord> {
    if record.hidden_user_id.is_empty() {
        return Ok(record);
    }
    let course_id = record.course_id.clone();
    let assignment = lookup::assignment(store, &course_id, &record.hidden_assignment_id)?;
    if assignment.is_some_and(|assignment| is_on(&assignment)) {
        // A team's choice is recorded for each of its members.
        let actor = enrollment::find(store, &course_id, &record.actor_user_id)?;
        let is_student = actor.is_some_and(|actor| actor.r#type() == EnrollmentType::Student);
        if is_student || record.actor_user_id == record.hidden_user_id {
            record.actor_user_id.clear();
        }
    } else {
        let username = lookup::person(store, &record.hidden_user_id)?.username;
        record.subject = format!("{} ({username})", record.subject);
    }
    record.hidden_user_id.clear();
    Ok(record)
}

#[cfg(test)]
#[path = "anonymous_tests.rs"]
mod tests;
