//! Formats states, people and numbers consistently across screens.

use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Confirm;
use lectern_tui_kit::text;
pub use lectern_tui_kit::text::first_line;
use ratatui::text::{Line, Span};

use crate::ui::names;

/// Returns a person's name, or their username if they have no name.
pub fn name(person: Option<&v1::PersonRef>) -> String {
    person.map_or_default(names::name)
}

/// Returns a person's username, or an empty string if there is no person.
pub fn username(person: Option<&v1::PersonRef>) -> String {
    person.map_or_default(|person| person.username.clone())
}

/// Returns the short label for a role.
pub fn role(kind: v1::EnrollmentType) -> &'static str {
    match kind {
        v1::EnrollmentType::Student => "student",
        v1::EnrollmentType::Ta => "TA",
        v1::EnrollmentType::Instructor => "instructor",
        v1::EnrollmentType::Observer => "observer",
        v1::EnrollmentType::Unspecified => "none",
    }
}

/// Renders a count. Zero is shown as a dim dash.
pub fn count(number: u32, ctx: &RenderContext) -> Line<'static> {
    if number == 0 {
        Line::styled(ctx.glyphs.dash, ctx.theme.dim)
    } else {
        Line::styled(number.to_string(), ctx.theme.accent)
    }
}

/// Formats a date followed by its relative time, such as `Tue 1 Dec 23:59 (in 2 days)`.
pub fn date_and_distance(ms: i64, ctx: &RenderContext) -> String {
    format!("{} ({})", ctx.time_and_zone(ms), ctx.relative_time(ms))
}

/// Renders a grade's score, or a dash if there is no grade.
pub fn grade(grade: Option<&v1::Grade>, ctx: &RenderContext) -> Line<'static> {
    match grade {
        None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        Some(grade) => Line::raw(text::points(grade.score)),
    }
}

/// Renders whether a grade is posted or hidden from the student.
pub fn posted(grade: Option<&v1::Grade>, ctx: &RenderContext) -> Line<'static> {
    match grade {
        None => Line::default(),
        Some(grade) if grade.posted => Line::styled("posted", ctx.theme.good),
        Some(_) => Line::styled("hidden", ctx.theme.dim),
    }
}

/// Renders a submission's status: on time, late, missing or not yet submitted.
pub fn submitted(row: &v1::SubmissionSummary, ctx: &RenderContext) -> Line<'static> {
    let theme = ctx.theme;
    // Check the number of attempts, since a student can have a score without having submitted.
    let (word, style) = match row {
        row if row.attempts == 0 && row.missing => ("missing", theme.bad),
        row if row.attempts == 0 => ("nothing yet", theme.dim),
        row if row.late => ("late", theme.warn),
        _ => ("on time", theme.text),
    };
    Line::styled(word, style)
}

pub fn needs_grading(row: &v1::SubmissionSummary) -> bool {
    row.state() == v1::WorkflowState::Submitted
}

/// Formats points rounded to two decimal places, such as `3.83` for a mean.
pub fn rounded(points: i64) -> String {
    text::points((points + 50) / 100 * 100)
}

/// Renders a title with its note in front, such as `(invited) Mechanics`. An empty note is omitted.
pub fn title_with_note(title: &str, note: &str, ctx: &RenderContext) -> Line<'static> {
    if note.is_empty() {
        return Line::raw(title.to_owned());
    }
    Line::styled(format!("({note}) {title}"), ctx.theme.dim)
}

pub fn labelled_value(label: &str, value: impl Into<String>, ctx: &RenderContext) -> Line<'static> {
    Line::from(vec![Span::styled(text::pad(label, 11, ""), ctx.theme.dim), Span::raw(value.into())])
}

pub fn with_selected(heading: &str, selected: usize) -> String {
    if selected == 0 { heading.to_owned() } else { format!("{heading}: {selected} selected") }
}

/// Returns an error message if the server would refuse the score even as extra credit.
pub fn score_too_high(score: i64, possible: i64) -> Option<String> {
    let limit = possible.saturating_mul(2);
    (possible > 0 && score > limit).then(|| {
        let [score, possible, limit] = [score, possible, limit].map(text::points);
        format!("{score} is too high. The maximum is {possible}, or {limit} with extra credit.")
    })
}

/// Returns the question to ask before saving a score above the maximum. Work without points is all extra credit.
pub fn extra_credit_question(score: i64, possible: i64) -> Option<Confirm> {
    (possible > 0 && score > possible).then(|| Confirm {
        question: format!("{} is above the maximum of {}.", text::points(score), text::points(possible)),
        consequence: "Save it as extra credit?".into(),
        yes: "save".into(),
    })
}
