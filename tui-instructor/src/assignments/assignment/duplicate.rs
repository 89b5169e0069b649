//! Makes one copy of an assignment, or a series of weekly copies. Each copy includes the assignment's files, rubric,
//! quiz, tests and per-section dates.

use std::ops::Range;

use jiff::Span;
use jiff::tz::TimeZone;
use lectern_client::{Code, LocalFile, Reason};
use lectern_course::settings::dates;
use lectern_course::{MAX_SLUG_CHARS, MAX_TITLE_BYTES};
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::grading::rubric;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use super::attachments::Uploaded;
use super::{Assignments, course_zone, create_with_settings};
use crate::autograding;
use crate::courses::course::is_only_assistant;
use crate::gate::{self, File, Gate, Pass};

/// The maximum number of copies: one for each week of a year.
const MAX_COPIES: u32 = 52;

/// The copies to make of an assignment. They are numbered in sequence (`lab2`, `lab3`, …) and due a week apart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Copies {
    pub source: AssignmentRef,
    /// The first copy's short name.
    pub slug: String,
    /// The first copy's title.
    pub title: String,
    /// The first copy's due date.
    pub due_at_ms: Option<i64>,
    pub count: u32,
    /// Whether students can see the copies.
    pub published: bool,
}

impl Copies {
    /// Suggests one unpublished copy, named with the next unused number. The due date moves by one week per increment,
    /// so a copy of `lab1` named `lab3` is due two weeks later.
    pub fn suggest(source: &v1::Assignment, all: &[v1::Assignment], zone: &TimeZone) -> Self {
        let settings = source.settings.clone().unwrap_or_default();
        let mut steps = 1;
        while all.iter().any(|other| other.slug == next_slug(&source.slug, steps)) {
            steps += 1;
        }
        Self {
            source: AssignmentRef { course: source.course_slug.clone(), assignment: source.slug.clone() },
            slug: next_slug(&source.slug, steps),
            title: next_title(&settings.title, steps),
            due_at_ms: settings.due_at_ms.and_then(|due| add_weeks(due, steps, zone)),
            count: 1,
            published: false,
        }
    }

    /// Returns the assignment settings for copy number `index`, counting from 0.
    pub(super) fn settings(
        &self,
        source: &v1::AssignmentSettings,
        index: u32,
        zone: &TimeZone,
    ) -> v1::AssignmentSettings {
        let mut copy = source.clone();
        for place in dates::<v1::AssignmentSettings>() {
            let date = place(&mut copy);
            *date = date.and_then(|ms| self.move_date(ms, source, index, zone));
        }

        v1::AssignmentSettings {
            title: next_title(&self.title, index),
            due_at_ms: self.due_at_ms.and_then(|due| add_weeks(due, index, zone)),
            retake: None,
            published: false,
            ..copy
        }
    }

    /// Converts a date of the source assignment to the matching date of copy number `index`.
    ///
    /// In the first copy, the date moves by the same amount as the due date, or by a week if either due date is
    /// missing. Each further copy adds a week.
    fn move_date(&self, ms: i64, source: &v1::AssignmentSettings, index: u32, zone: &TimeZone) -> Option<i64> {
        let local = |ms| lectern_frontend::text::dates::to_local(ms, zone);
        let span = match source.due_at_ms.zip(self.due_at_ms) {
            Some((before, after)) => local(after).since(local(before)).ok()?,
            None => Span::new().days(7),
        };
        add_weeks(lectern_frontend::text::dates::shift(ms, span, zone)?, index, zone)
    }
}

fn add_weeks(ms: i64, weeks: u32, zone: &TimeZone) -> Option<i64> {
    lectern_frontend::text::dates::shift(ms, Span::new().try_days(i64::from(weeks) * 7).ok()?, zone)
}

/// Returns the byte ranges of the numbers in `text`.
fn numbers(text: &str) -> Vec<Range<usize>> {
    let mut ranges: Vec<Range<usize>> = Vec::new();
    for (at, _) in text.match_indices(|letter: char| letter.is_ascii_digit()) {
        match ranges.last_mut() {
            Some(last) if last.end == at => last.end += 1,
            _ => ranges.push(at..at + 1),
        }
    }
    ranges
}

/// Adds `steps` to the number at `range` in `text`, keeping leading zeros: one step turns `lab01` into `lab02`. If
/// there is no number, appends one: `essay` becomes `essay-2`.
fn raise(text: &str, range: Option<Range<usize>>, steps: u32, separator: char) -> String {
    match range.and_then(|range| Some((text[range.clone()].parse::<u32>().ok()?, range))) {
        _ if steps == 0 => text.to_owned(),
        Some((number, range)) => {
            let (raised, width) = (u64::from(number) + u64::from(steps), range.len());
            format!("{}{raised:0width$}{}", &text[..range.start], &text[range.end..])
        }
        None => format!("{text}{separator}{}", steps + 1),
    }
}

fn next_slug(slug: &str, steps: u32) -> String {
    fit(raise(slug, numbers(slug).pop(), steps, '-'), MAX_SLUG_CHARS)
}

/// Shortens a name that its number has made too long. The digits stay, because they tell the copies apart.
fn fit(mut name: String, max_bytes: usize) -> String {
    while name.len() > max_bytes {
        name.remove(name.rfind(char::is_alphabetic).unwrap_or(0));
    }
    name
}

/// Increments the number in a title by `steps`. Uses the first number that doesn't directly follow a letter, such as
/// the 3 in `CS101 Lab 3: Base 2`. If there is no such number, uses the last one.
fn next_title(title: &str, steps: u32) -> String {
    let numbers = numbers(title);
    let starts_word = |range: &&Range<usize>| !title[..range.start].ends_with(char::is_alphabetic);
    fit(raise(title, numbers.iter().find(starts_word).or(numbers.last()).cloned(), steps, ' '), MAX_TITLE_BYTES)
}

/// Returns a message that lists the new copies, and mentions if they are unpublished.
pub fn describe(created: &[v1::Assignment], published: bool) -> String {
    let names = match created {
        [first, _, .., last] if created.len() > 3 => format!("{} to {}", first.slug, last.slug),
        _ => created.iter().map(|copy| &*copy.slug).collect::<Vec<_>>().join(", "),
    };
    format!("Created {names}{}.", if published { "" } else { ", not published yet" })
}

/// Creates the copies. A copy is published only once it is complete. If a short name is taken, nothing is created.
impl Change for Copies {
    type Output = Vec<v1::Assignment>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        Box::pin(create(&self, session)).await
    }
}

async fn create(copies: &Copies, session: &Session) -> Result<Vec<v1::Assignment>> {
    if !(1..=MAX_COPIES).contains(&copies.count) {
        return Err(Error::usage(format!("the number of weeks must be from 1 to {MAX_COPIES}")));
    }
    let course = &copies.source.course;
    let zone = course_zone(course, session).await?;
    // A retry must not mistake its own copies for taken names.
    let all = session.once("assignments", Assignments { course: course.clone() }.run(session)).await?;
    let slugs: Vec<String> = (0..copies.count).map(|index| next_slug(&copies.slug, index)).collect();
    if let Some(taken) = all.iter().find(|other| slugs.contains(&other.slug)) {
        return Err(Error::usage(format!("{course}/{} exists already; choose another short name", taken.slug)));
    }
    let scratch = Scratch::new()?;
    let template = Template::read(&copies.source, &scratch, session).await?;
    template.check_role(course, session).await?;

    let mut created = Vec::new();
    for (index, slug) in (0..).zip(slugs) {
        let copy = AssignmentRef { course: course.clone(), assignment: slug };
        match Box::pin(session.once(&copy.assignment, create_copy(&template, &copy, copies, (index, &zone), session)))
            .await
        {
            Ok(assignment) => created.push(assignment),
            Err(error) => return Err(with_progress(error, &copy.assignment, created.len())),
        }
    }
    Ok(created)
}

/// Creates copy number `index` of the assignment, including any dates that were set for individual sections.
async fn create_copy(
    template: &Template,
    copy: &AssignmentRef,
    copies: &Copies,
    (index, zone): (u32, &TimeZone),
    session: &Session,
) -> Result<v1::Assignment> {
    template.create(copy, copies.settings(&template.settings, index, zone), session).await?;
    for extension in &template.section_extensions {
        let mut settings = recurring_settings(extension);
        for date in [&mut settings.unlock, &mut settings.due, &mut settings.lock].into_iter().flatten() {
            date.at_ms = date.at_ms.and_then(|ms| copies.move_date(ms, &template.settings, index, zone));
        }
        let request =
            v1::SetOverrideRequest { section: extension.section.clone(), settings: Some(settings), ..copy.request() };
        session.call(request).await?;
    }
    if copies.published {
        crate::quizzes::quiz::publish(copy, session).await?;
    }
    assignment::get(copy, session).await
}

/// Leaves out `excused`, because a section is excused for a single occasion, such as a holiday.
fn recurring_settings(extension: &v1::Override) -> v1::OverrideSettings {
    v1::OverrideSettings { excused: false, ..extension.settings.unwrap_or_default() }
}

/// Extends an error message with the name of the copy that failed, and the number of copies already made.
fn with_progress(mut error: Error, slug: &str, finished: usize) -> Error {
    if let Error::Refused { message, .. } | Error::Unreachable { message, .. } | Error::OutcomeUnknown { message, .. } =
        &mut error
        && finished > 0
    {
        *message = format!("stopped at {slug} after {}: {message}", text::count(finished, "copy", "copies"));
    }
    error
}

/// The settings and content of the source assignment, which are read once and used for every copy.
struct Template {
    settings: v1::AssignmentSettings,
    attachments: Vec<LocalFile>,
    notes: v1::AttachmentNotes,
    pass: Pass,
    criteria: Vec<v1::Criterion>,
    quiz: Option<v1::QuizSettings>,
    checker: Option<v1::Checker>,
    test_files: Vec<LocalFile>,
    section_extensions: Vec<v1::Override>,
}

impl Template {
    async fn read(source: &AssignmentRef, scratch: &Scratch, session: &Session) -> Result<Self> {
        let found = assignment::get(source, session).await?;
        let criteria = if found.has_rubric { rubric::get(source, session).await?.criteria } else { Vec::new() };
        let mut settings = found.settings.clone().unwrap_or_default();
        let mut quiz_settings = None;
        if quiz::is_quiz(&found) {
            // A quiz is worth the sum of its questions' points, and a new quiz has no questions.
            settings.points_possible = 0;
            let stored = quiz::get(source, session).await?.quiz.unwrap_or_default();
            quiz_settings = stored.settings.filter(|settings| !settings.entries.is_empty());
        }
        let checker = autograding::get(source, session).await?.checker;
        let stored_tests = checker.clone().unwrap_or_default().files;
        let mut section_extensions = session.list(source.request::<v1::ListOverridesRequest>()).await?;
        section_extensions.retain(|extension| !extension.section.is_empty());
        section_extensions.retain(|extension| recurring_settings(extension) != v1::OverrideSettings::default());
        let mut attachments = gate::download(&found.attachments, scratch, session).await?;
        let test_files = gate::download(&stored_tests, scratch, session).await?;

        // The original may have got its solution after it closed.
        let tests = File::read_all(&test_files)?;
        let to = gate::Destination { assignment: Some(&source.assignment), from_ms: None };
        let mut review = Gate::default().review(&File::read_all(&attachments)?, to)?;
        review.accept_harmless();
        review.accept(|objection| objection.is_needed_stub(&settings.description, &tests));
        let withheld = review.withhold(|_| true);
        if !withheld.is_empty() {
            session.note(&format!("Left out of the copy: {}.", gate::describe(&withheld)));
        }
        attachments.retain(|file| withheld.iter().all(|objection| objection.file != file.name));

        let mut notes = found.attachment_notes.unwrap_or_default();
        notes
            .withheld
            .extend(withheld.into_iter().map(|it| v1::WithheldFile { name: it.file, reason: it.finding.reason }));
        let pass = review.pass(|_| String::new())?;
        Ok(Self {
            settings,
            attachments,
            notes,
            pass,
            criteria,
            quiz: quiz_settings,
            checker,
            test_files,
            section_extensions,
        })
    }

    /// Refuses a TA before anything is created, because the server would refuse them halfway through a copy.
    async fn check_role(&self, course: &str, session: &Session) -> Result<()> {
        let part = match (&self.checker, self.section_extensions.first()) {
            (Some(_), _) => "tests",
            (None, Some(_)) => "sections' dates",
            (None, None) => return Ok(()),
        };
        if !is_only_assistant(course, session).await? {
            return Ok(());
        }

        let message = format!("only an instructor can copy this assignment's {part}");
        Err(Error::refused(Code::PermissionDenied, Reason::WrongRole, message))
    }

    async fn create(&self, copy: &AssignmentRef, settings: v1::AssignmentSettings, session: &Session) -> Result<()> {
        let id = gate::upload(&copy.course, &copy.assignment, &self.attachments, self.pass, session).await?;
        create_with_settings(copy, settings, Uploaded { id, notes: self.notes.clone() }, session).await?;
        if !self.criteria.is_empty() {
            session.call(v1::SetRubricRequest { criteria: self.criteria.clone(), ..copy.request() }).await?;
        }
        if let Some(settings) = self.quiz.clone() {
            session.call(crate::quizzes::quiz::set(copy, settings, 0, String::new())).await?;
        }
        if let Some(checker) = &self.checker {
            let upload_id = gate::upload(&copy.course, &copy.assignment, &self.test_files, self.pass, session).await?;
            // Don't copy the approval of the tests' setup script, because only an administrator may give it.
            let settings = v1::CheckerSettings {
                upload_id,
                setup_approved: false,
                ..checker.settings.clone().unwrap_or_default()
            };
            let total_from = |source: v1::TotalSource| (checker.total_source() == source).then_some(checker.total);
            let request = v1::SetCheckerRequest {
                settings: Some(settings),
                total: total_from(v1::TotalSource::Instructor),
                solution_max_score: total_from(v1::TotalSource::Solution)
                    .or(total_from(v1::TotalSource::Reports))
                    .filter(|total| *total > 0),
                ..copy.request()
            };
            session.call(request).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_in_slugs_and_titles_are_incremented() {
        assert_eq!(next_slug(&"a".repeat(40), 1), format!("{}-2", "a".repeat(38)));
        assert_eq!(
            ["hw9", "lab01", "w2-q1", "essay"].map(|slug| next_slug(slug, 1)),
            ["hw10", "lab02", "w2-q2", "essay-2"]
        );
        assert_eq!(
            ["CS101 Lab 3: Base 2", "HW1", "Übung"].map(|title| next_title(title, 2)),
            ["CS101 Lab 5: Base 2", "HW3", "Übung 3"]
        );
        assert_eq!(next_slug("essay", 0), "essay");
    }

    /// The copies span the end of daylight saving time, which is on 25 October 2026 in Berlin.
    #[test]
    fn weekly_copies_keep_time_of_day() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let at = |text: &str| lectern_frontend::text::dates::parse(text, &zone, 0).ok();
        let settings = v1::AssignmentSettings {
            title: "Lab 1".into(),
            unlock_at_ms: at("2026-10-05 08:00"),
            due_at_ms: at("2026-10-09"),
            ..Default::default()
        };
        let lab =
            |slug: &str| v1::Assignment { slug: slug.into(), settings: Some(settings.clone()), ..Default::default() };
        let copies = Copies::suggest(&lab("lab1"), &[lab("lab1"), lab("lab2")], &zone);
        assert_eq!((&*copies.slug, copies.due_at_ms), ("lab3", at("2026-10-23")));
        let second = copies.settings(&settings, 1, &zone);
        assert_eq!(second.title, "Lab 4");
        assert_eq!((second.unlock_at_ms, second.due_at_ms), (at("2026-10-26 08:00"), at("2026-10-30")));
    }
}
