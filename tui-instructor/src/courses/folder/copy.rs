//! The `course copy` subcommand, which copies a course for another term and shifts its dates.

use std::collections::BTreeSet;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use lectern_client::OnProgress;
use lectern_course::{Course, Parts, Shift, first_date, normalize};
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{CopyCourseArgs, CopyOptions};
use super::create::{self, CreateOptions, IfExisting, Outcome};
use super::engine::Wanted;
use super::files::Files;
use super::first_day::FirstDay;
use super::journal::Journal;
use super::live::Live;
use super::{invalid, screening};
use crate::ui::dates;
use crate::ui::import::Preview;

/// An assignment's due date in the original course and in the copy.
struct DueDateChange {
    assignment: String,
    title: String,
    before: Option<i64>,
    after: Option<i64>,
}

/// How the copy differs from its original.
struct Summary {
    due: Vec<DueDateChange>,
    zone: TimeZone,
    first_day: FirstDay,
    /// The quizzes that lose regrades, each with a warning.
    lost_regrades: Vec<(String, String)>,
}

pub async fn run(args: &CopyCourseArgs, session: &Session) -> Result<()> {
    let options = &args.options;
    let (summary, made) = if args.preview { dry_run(options, session).await? } else { copy(options, session).await? };
    show(args, &summary, &made, session)?;

    for (quiz, warning) in &summary.lost_regrades {
        session.note(&format!("warning: {}/{quiz}: {warning}.", options.from));
    }
    Ok(())
}

/// Works out the new due dates, and which parts of the course a copy would create. Changes nothing.
async fn dry_run(options: &CopyOptions, session: &Session) -> Result<(Summary, Outcome)> {
    let (source, wanted, _, summary) = prepare(options, session).await?;
    let made = create::preview(&create_options(options, &source, &wanted, session), &wanted, session).await?;
    Ok((summary, made))
}

/// Reads the original course. Returns the original, the planned copy, its files, and how the two differ.
async fn prepare(options: &CopyOptions, session: &Session) -> Result<(Live, Wanted, Files, Summary)> {
    let source = Box::pin(Live::read(&options.from, &Course::default(), true, session)).await?;
    // Build the copy from `parts`, which omits the quizzes' access codes. The copy needs new codes, because last term's
    // students know the old ones.
    let (mut course, zone) = apply_options(options, source.parts.to_course().map_err(invalid)?)?;
    normalize(&mut course);
    let mut files = Files::new(source.places.clone())?;
    let withheld = Box::pin(screening::withhold(&mut course, &source, &mut files, session)).await?;
    let first_day = FirstDay::prepare(&mut course, &source, withheld);
    let summary =
        Summary { due: due_dates(&source.course, &course), zone, first_day, lost_regrades: lost_regrades(&source) };
    let mut original = source.course.clone();
    original.about.slug.clone_from(&options.to);
    let original = Some(Parts::of(&original).map_err(invalid)?);
    Ok((source, Wanted { course, original, ..Wanted::default() }, files, summary))
}

/// What a copy would hold: a row for each due date, and rows about the first day.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewCopy(pub CopyOptions);

impl Query for PreviewCopy {
    type Output = Preview<CopyOptions>;
    const EVENTS: &[v1::EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let (Summary { due, zone, first_day, lost_regrades }, _) = Box::pin(dry_run(&self.0, session)).await?;
        let describe = |due: &DueDateChange| match due.after {
            Some(_) => {
                let [before, after] = [due.before, due.after].map(|ms| format_time(ms, &zone));
                format!("due {after}; in {} it was {before}", self.0.from)
            }
            None => "no due date".into(),
        };
        let action = v1::ImportAction::Create.into();
        let rows = due.iter().map(|due| (due.assignment.clone(), describe(due))).chain(first_day.rows());
        let rows = lost_regrades.into_iter().chain(rows);
        let rows = rows.map(|(subject, message)| v1::ImportRow { action, subject, message, line: 0 }).collect();
        let counts = vec![(u32::try_from(due.len()).unwrap_or(u32::MAX), "assignments")];
        Ok(Preview { change: self.0.clone(), rows, counts })
    }
}

/// Creates the copy as an unpublished course, and returns its slug. Keeps what an interrupted run has created.
impl Change for CopyOptions {
    type Output = String;

    async fn apply(self, session: &Session) -> Result<String> {
        Box::pin(copy(&self, session)).await?;
        Ok(self.to)
    }
}

async fn copy(options: &CopyOptions, session: &Session) -> Result<(Summary, Outcome)> {
    super::with_progress(session, async |progress| copy_with_progress(options, progress, session).await).await
}

async fn copy_with_progress(
    options: &CopyOptions,
    progress: OnProgress<'_>,
    session: &Session,
) -> Result<(Summary, Outcome)> {
    let (source, wanted, mut files, summary) = prepare(options, session).await?;
    let how = create_options(options, &source, &wanted, session);
    let before = create::course(&how, &wanted.course, session).await?;
    let made = Box::pin(create::contents(&how, before, &wanted, &mut files, progress, session)).await?;
    // With `--add`, the course may have grades that depend on its own bindings.
    if !options.add {
        let request = v1::UpdateCourseRequest {
            course: options.to.clone(),
            bind_formulas_like: source.course_id.clone(),
            ..Default::default()
        };
        session.call(request).await?;
    }
    for assignment in &wanted.course.assignments {
        copy_test_answers(options, &assignment.slug, session).await?;
    }
    Ok((summary, made))
}

/// Copies the answers that the staff attached to an assignment's tests. Keeps those that the copy already has.
async fn copy_test_answers(options: &CopyOptions, assignment: &str, session: &Session) -> Result<()> {
    let list = |course: &str| AssignmentRef::new(course, assignment).request::<v1::ListTestAnswersRequest>();
    let mut answers = session.call(list(&options.from)).await?.answers;
    if answers.is_empty() {
        return Ok(());
    }

    let existing = session.call(list(&options.to)).await?.answers;
    answers.retain(|answer| existing.iter().all(|other| other.test != answer.test));
    for answer in answers {
        let request = v1::SetTestAnswerRequest {
            course: options.to.clone(),
            assignment: assignment.into(),
            test: answer.test,
            text: answer.text,
            always_visible: Some(answer.always_visible),
        };
        session.call(request).await?;
    }
    Ok(())
}

fn create_options<'a>(
    options: &'a CopyOptions,
    source: &Live,
    wanted: &Wanted,
    session: &Session,
) -> CreateOptions<'a> {
    // An interrupted run is resumed only with the same start and shift, which gave the created parts their dates.
    let seed = format!("copy of {}, {:?}, {:?}", source.course_id, options.start, options.shift);
    let journal = Journal::new(&wanted.course.about.slug, seed.as_bytes(), session);
    let existing = if options.add { IfExisting::Add } else { IfExisting::Refuse };
    CreateOptions { instructor: &options.instructor, existing, journal }
}

/// Shifts the course's dates and applies the other options. Returns the changed course and its time zone.
fn apply_options(options: &CopyOptions, mut course: Course) -> Result<(Course, TimeZone)> {
    let zone = dates::zone(&course.about.time_zone)?;
    let days = match (&options.start, &options.shift) {
        (Some(day), _) => {
            let start: Date =
                day.parse().map_err(|_| Error::usage(format!("`{day}` is not a date; write it as 2027-04-12")))?;
            let first = first_date(&course, &zone);
            first.map_or(0, |first| Shift::between(first, start, zone.clone()).days)
        }
        (None, Some(shift)) => parse_shift(shift).map_err(Error::usage)?,
        (None, None) => {
            return Err(Error::usage(
                "say when the new course starts, with --start 2027-04-12, or how far to move its dates, with --shift \
                 26w",
            ));
        }
    };
    Shift { days, zone: zone.clone() }.course(&mut course).map_err(|problem| Error::usage(problem.to_string()))?;
    course.about.slug.clone_from(&options.to);
    course.about.term.clone_from(&options.term);
    if let Some(title) = &options.title {
        course.about.title.clone_from(title);
    }
    if !options.announcements {
        course.announcements.clear();
    }
    Ok((course, zone))
}

/// Parses a shift such as `26w`, `182d` or `-7d` into a number of days.
fn parse_shift(text: &str) -> std::result::Result<i64, String> {
    let problem = || format!("`{text}` is not a number of weeks or days; write 26w or 182d");
    let (number, unit) = text.split_at_checked(text.len().saturating_sub(1)).ok_or_else(problem)?;
    let number: i64 = number.trim_start_matches('+').parse().map_err(|_| problem())?;
    match unit {
        "d" => Ok(number),
        "w" => number.checked_mul(7).ok_or_else(problem),
        _ => Err(problem()),
    }
}

/// Names the regraded questions of each quiz, which the copy scores as they are written.
fn lost_regrades(source: &Live) -> Vec<(String, String)> {
    let mut warnings = Vec::new();
    for (quiz, regrades) in &source.regrades {
        // A corrected answer key is part of the question, so the copy has it.
        let lost = regrades.iter().filter(|it| !matches!(it.rule(), v1::RegradeRule::NewKey | v1::RegradeRule::None));
        let numbers: BTreeSet<u32> = lost.map(|it| it.item).collect();
        let noun = match numbers.len() {
            0 => continue,
            1 => "question",
            _ => "questions",
        };
        let numbers = numbers.iter().map(u32::to_string).collect::<Vec<_>>().join(", ");
        warnings.push((
            quiz.clone(),
            format!("regrades of {noun} {numbers} are not copied, so correct the {noun} in the copy"),
        ));
    }
    warnings
}

fn due_dates(before: &Course, after: &Course) -> Vec<DueDateChange> {
    let both = before.assignments.iter().zip(&after.assignments);
    both.map(|(before, after)| DueDateChange {
        assignment: before.slug.clone(),
        title: before.title.clone(),
        before: before.due_at,
        after: after.due_at,
    })
    .collect()
}

/// Formats a time in `zone`, or returns a dash if there is none.
fn format_time(ms: Option<i64>, zone: &TimeZone) -> String {
    match ms.map(jiff::Timestamp::from_millisecond) {
        Some(Ok(time)) => time.to_zoned_datetime(zone.clone()).strftime("%a %Y-%m-%d %H:%M").to_string(),
        _ => "–".into(),
    }
}

fn show(args: &CopyCourseArgs, summary: &Summary, outcome: &Outcome, session: &Session) -> Result<()> {
    let Summary { due, zone, first_day, .. } = summary;
    let date = |due: &DueDateChange| json!({"assignment": due.assignment, "due_at_before": json::time(due.before), "due_at": json::time(due.after)});
    let value = json!({
        "from": args.options.from.to_string(), "course": args.options.to, "preview": args.preview, "made": outcome.made,
        "differences": outcome.differences_json, "first_day": first_day.to_json(),
        "assignments": due.iter().map(date).collect::<Value>(),
    });
    session.show(value, || {
        let rows = due.iter().map(|due| {
            vec![due.assignment.clone(), due.title.clone(), format_time(due.before, zone), format_time(due.after, zone)]
        });
        let columns = [keep("assignment"), cut("title"), keep("was due"), keep("is due")];
        let table = text::table(&columns, rows, "The course has no assignments.");
        let (to, made) = (&args.options.to, outcome.made.join(", "));
        let end = match (made.is_empty(), args.preview) {
            (true, _) => format!("{to}: nothing to copy."),
            (false, true) => format!("Nothing was created yet. The copy would have {made}."),
            (false, false) => {
                format!("{to}: created {made}. Check it, then show it to students: course publish {to}")
            }
        };
        let first_day = if made.is_empty() { Vec::new() } else { first_day.describe(to) };
        [vec![table], first_day, vec![end]].concat().join("\n\n") + &outcome.differences_text()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_regrades_that_the_copy_loses() {
        use v1::RegradeRule::{AlsoRight, FullPoints, NewKey};

        let regrade = |item, rule: v1::RegradeRule| v1::ItemRegrade { item, rule: rule.into(), ..Default::default() };
        let regrades = [
            ("exam".into(), vec![regrade(7, AlsoRight), regrade(3, FullPoints), regrade(7, AlsoRight)]),
            ("quiz".into(), vec![regrade(1, NewKey)]),
        ];

        let lost = lost_regrades(&Live { regrades: regrades.into(), ..Live::default() });

        assert!(
            matches!(&lost[..], [(quiz, text)] if quiz == "exam" && text.contains("questions 3, 7 are")),
            "{lost:?}"
        );
    }

    #[test]
    fn parses_shift_in_days_or_weeks() {
        assert_eq!([parse_shift("26w"), parse_shift("+3d"), parse_shift("-7d")], [Ok(182), Ok(3), Ok(-7)]);
        for invalid in ["", "w", "3", "3m", "é", "soon", "9999999999999999999w"] {
            assert!(parse_shift(invalid).is_err(), "{invalid}");
        }
    }
}
