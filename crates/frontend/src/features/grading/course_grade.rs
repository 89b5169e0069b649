//! Describes a course grade and how it was calculated, as text and as JSON. Students and staff see the same wording.

use lectern_grading::{Percent, contract};
use lectern_proto::POINT;
use lectern_proto::v1::{self, ConditionState, GroupUse};
use serde_json::{Value, json};

use crate::features::json;
use crate::text::{self as text, format};

/// What is shown in place of a value that cannot be calculated.
pub const NOT_CALCULABLE: &str = "cannot be calculated";
/// The maximum number of assignments named under "Open work" when a course grade is explained.
const MAX_LISTED: usize = 12;
/// The maximum number of score ranges that `outlook` lists.
const MAX_RANGES: usize = 16;

/// One line in the explanation of a course grade.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The number of spaces before the text.
    pub indent: usize,
    /// The text, cleaned for the terminal. It may need wrapping.
    pub text: String,
    /// How a screen should style the line.
    pub kind: LineKind,
}

/// The role of a [`Line`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LineKind {
    /// The start of a section.
    Heading,
    /// Ordinary text.
    Plain,
    /// A detail of the line above.
    Detail,
    /// A condition for reaching a grade, with whether the student meets it.
    Condition(ConditionState),
}

/// Formats the current grade that the student sees, such as `87.5% (B+)` or `175 of 200 points (B+)`.
pub fn current_grade(total: &v1::CourseTotal) -> String {
    format_current(&posted_only(total))
}

/// Formats the current grade as it will be once all scores are posted, if that is another one.
pub fn with_unposted(total: &v1::CourseTotal) -> Option<String> {
    total.posted.is_some().then(|| format_current(total))
}

/// Formats the current grade, followed by the staff's figure if unposted scores make it differ.
pub fn both_current_grades(total: &v1::CourseTotal) -> String {
    let current = current_grade(total);
    match with_unposted(total) {
        Some(unposted) if current == "–" => format!("none yet, or {unposted} with unposted scores"),
        Some(unposted) => format!("{current}, or {unposted} with unposted scores"),
        None => current,
    }
}

/// Returns `total` with the current grade that the student sees.
pub fn posted_only(total: &v1::CourseTotal) -> v1::CourseTotal {
    let Some(v1::PostedGrade { current, current_level, points }) = total.posted.clone() else { return total.clone() };
    v1::CourseTotal { current, current_level, points, posted: None, ..total.clone() }
}

fn format_current(total: &v1::CourseTotal) -> String {
    let points = total.points.map(|points| (points.current, points.current_possible));
    with_label(number(total, total.current, points), &total.current_level)
}

/// Formats the final course grade. If the staff have overridden the calculated grade, shows their override.
pub fn final_grade(total: &v1::CourseTotal) -> String {
    if !total.override_label.is_empty() {
        return text::clean(&total.override_label);
    }
    if !total.problem.is_empty() {
        return NOT_CALCULABLE.into();
    }
    let points = total.points.filter(|_| total.r#override.is_none()).map(|it| (it.r#final, it.final_possible));
    with_label(number(total, total.r#override.or(total.r#final), points), &total.final_level)
}

/// Returns a sentence for each reason why a course grade may mislead.
pub fn caveats(total: &v1::CourseTotal) -> Vec<String> {
    let lists = [
        ("No work yet, so not part of this grade", &total.empty_groups),
        ("Excused, but the course's formulas don't make up for it", &total.unmet_excuses),
    ];
    let lists = lists.into_iter().filter(|(_, names)| !names.is_empty());
    lists.map(|(heading, names)| format!("{heading}: {}.", text::clean(&names.join(", ")))).collect()
}

fn number(total: &v1::CourseTotal, hundredths: Option<i64>, points: Option<(i64, i64)>) -> Option<String> {
    let hundredths = hundredths?;
    Some(match points {
        Some((score, possible)) => format!("{} of {}", rounded(score), text::with_points(possible)),
        None if total.is_score => format::percent_number(hundredths),
        None => format::percent(Some(hundredths)),
    })
}

fn with_label(number: Option<String>, label: &str) -> String {
    match (number, text::clean(label)) {
        (number, label) if label.is_empty() => number.unwrap_or_else(|| "–".into()),
        (Some(number), label) => format!("{number} ({label})"),
        (None, label) => label,
    }
}

/// Formats a value given in ten-thousandths of a point, rounded to at most two decimals: 12345 becomes `1.23`.
pub fn rounded(value: i64) -> String {
    const HUNDREDTH: i64 = POINT / 100;
    text::points(value.saturating_add(HUNDREDTH / 2).div_euclid(HUNDREDTH) * HUNDREDTH)
}

/// Formats a calculated value, or the reason why there is none.
fn value(value: Option<&v1::CalculatedValue>) -> String {
    match value {
        Some(v1::CalculatedValue { value: Some(value), .. }) => text::points(*value),
        other => format!("no value ({})", text::clean(other.map_or("", |value| &value.problem))),
    }
}

const STORED_GRADE: &str = "This grade was stored when the course was completed. An earlier release calculated it.";

/// Explains a course grade. Lists the grade, the conditions for it and for the next better grade, the remaining work,
/// the calculated gradebook columns and the assignment groups.
pub fn explain(explanation: &v1::ExplainCourseGradeResponse) -> Vec<Line> {
    let total = explanation.total.clone().unwrap_or_default();
    let is_open = !explanation.open.is_empty();
    let mut lines = Lines::default();
    let remark = match () {
        () if !total.problem.is_empty() => format!(" ({})", text::clean(&total.problem)),
        () if contract::is_set_by_hand(&total) => ", set by the staff".into(),
        () if is_open => ", if all open work scores 0".into(),
        () => String::new(),
    };
    lines.heading(format!("Final grade: {}{remark}", final_grade(&total)));
    if is_open && (total.current.is_some() || !total.current_level.is_empty()) {
        let current = both_current_grades(&total);
        lines.push(0, LineKind::Plain, format!("Current grade: {current}, from graded work only"));
    }
    for caveat in caveats(&total) {
        lines.push(0, LineKind::Plain, caveat);
    }
    if explanation.from_earlier_release {
        lines.push(0, LineKind::Plain, STORED_GRADE.into());
    }
    lines.conditions(explanation, |_| true);
    if is_open {
        lines.open_work(explanation, outlook(&explanation.outlook));
    }
    lines.columns("Calculated columns", &explanation.columns);
    lines.groups("Groups", &explanation.groups, true);
    lines.0
}

/// Explains a course grade while the course is running. It leads with the current grade, and leaves out the letters and
/// percentages that count future work as 0.
pub fn explain_during_term(explanation: &v1::ExplainCourseGradeResponse) -> Vec<Line> {
    let total = explanation.total.clone().unwrap_or_default();
    let is_settled = explanation.open.is_empty() || explanation.completed || contract::is_set_by_hand(&total);
    if is_settled || explanation.from_earlier_release || !total.problem.is_empty() {
        return explain(explanation);
    }
    let mut lines = Lines::default();
    if total.current.is_some() || !total.current_level.is_empty() {
        lines.heading(format!("Current grade: {}", both_current_grades(&total)));
        lines.push(0, LineKind::Plain, "It counts graded work only. Open work doesn't lower it.".into());
    } else {
        lines.heading("No current grade yet".into());
        lines.push(0, LineKind::Plain, "It depends on work that has no score yet.".into());
    }
    for caveat in caveats(&total) {
        lines.push(0, LineKind::Plain, caveat);
    }
    // The outlook already says which total gives which grade.
    lines.conditions(explanation, |it| it.subject != "total");
    let best_first: Vec<_> = explanation.outlook.iter().rev().cloned().collect();
    lines.open_work(explanation, outlook(&best_first));
    lines.columns("Calculated columns, with open work as 0", &explanation.columns);
    lines.groups("Points earned", &explanation.groups, false);
    lines.0
}

/// Explains a course grade in plain, indented text for the command line. While work is open, the current grade comes
/// first, and the final grade last.
pub fn explain_as_text(explanation: &v1::ExplainCourseGradeResponse) -> String {
    let mut lines = Lines(explain_during_term(explanation));
    if let Some(final_grade) = explain(explanation).into_iter().next()
        && !lines.0.contains(&final_grade)
    {
        lines.heading(final_grade.text);
    }

    let lines = lines.0.into_iter().map(|line| format!("{}{}", " ".repeat(line.indent), line.text));
    lines.collect::<Vec<_>>().join("\n")
}

#[derive(Default)]
struct Lines(Vec<Line>);

impl Lines {
    fn push(&mut self, indent: usize, kind: LineKind, text: String) {
        self.0.push(Line { indent, text, kind });
    }

    fn heading(&mut self, text: String) {
        if !self.0.is_empty() {
            self.push(0, LineKind::Plain, String::new());
        }
        self.push(0, LineKind::Heading, text);
    }

    fn conditions(&mut self, explanation: &v1::ExplainCourseGradeResponse, keep: fn(&v1::ExplainedCondition) -> bool) {
        for (row, is_next) in [(&explanation.reached, false), (&explanation.next, true)] {
            let Some(row) = row.as_ref().filter(|row| row.conditions.iter().any(keep)) else { continue };
            let label = text::clean(&row.label);
            self.heading(if is_next { format!("Needed for {label}") } else { format!("Conditions for {label}") });
            for it in &row.conditions {
                self.push(2, LineKind::Condition(it.state()), format!("{:8}{}", state(it), condition(it)));
            }
        }
    }

    fn open_work(&mut self, explanation: &v1::ExplainCourseGradeResponse, outlook: Option<String>) {
        self.heading("Open work".into());
        let (listed, rest) = explanation.open.split_at(explanation.open.len().min(MAX_LISTED));
        let more = if rest.is_empty() { String::new() } else { format!(" and {} more", rest.len()) };
        self.push(2, LineKind::Plain, format!("{}{more}", text::clean(&listed.join(", "))));
        for group in explanation.groups.iter().filter(|group| group.usage() == GroupUse::Nothing) {
            let name = if group.name.is_empty() { "no group".into() } else { text::clean(&group.name) };
            self.push(2, LineKind::Plain, format!("Work in {name} doesn't count."));
        }

        let Some(outlook) = outlook else { return };
        self.push(2, LineKind::Plain, outlook);
        if !explanation.late.is_empty() {
            let late = text::clean(&explanation.late.join(", "));
            self.push(2, LineKind::Plain, format!("This includes the current late penalties for {late}."));
        }
    }

    fn columns(&mut self, heading: &str, columns: &[v1::ExplainedColumn]) {
        let (unused, used): (Vec<_>, Vec<_>) = columns.iter().partition(|column| column.unused);
        if !used.is_empty() {
            self.heading(heading.into());
        }
        for column in used {
            self.column(column);
        }

        // Students see these values nowhere else. Their notes would name drops that don't affect the grade.
        if !unused.is_empty() {
            self.heading(format!("{heading} (not part of the grade)"));
        }
        for column in unused {
            self.column(&v1::ExplainedColumn { notes: Vec::new(), ..column.clone() });
        }
    }

    fn groups(&mut self, heading: &str, groups: &[v1::ExplainedGroup], is_final: bool) {
        if !groups.is_empty() {
            self.heading(heading.into());
        }
        for group in groups {
            self.group(group, is_final);
        }
    }

    fn column(&mut self, column: &v1::ExplainedColumn) {
        let item = |item: &v1::CalculatedValue| match item.value {
            Some(value) if column.is_condition => if value == 0 { "no" } else { "yes" }.to_owned(),
            None if column.values.len() > 1 => text::clean(&item.problem),
            _ => value(Some(item)),
        };
        let values: Vec<String> = column.values.iter().map(item).collect();
        self.push(2, LineKind::Plain, format!("{}: {}", text::clean(&column.name), values.join(", ")));
        self.push(4, LineKind::Detail, format!("= {}", one_line(&column.formula)));
        column.notes.iter().for_each(|note| self.push(4, LineKind::Plain, text::clean(note)));
    }

    fn group(&mut self, group: &v1::ExplainedGroup, is_final: bool) {
        let name = if group.name.is_empty() { "In no group".into() } else { text::clean(&group.name) };
        if group.usage() == GroupUse::Nothing {
            return self.push(2, LineKind::Plain, format!("{name}: not part of the grade"));
        }

        let percent = Percent::of(group.score, group.possible).map(|it| format!(" ({})", format::percent(Some(it.0))));
        let weight = match (group.weight, group.bonus) {
            _ if !applies_weight(group.usage()) => String::new(),
            (0, false) => String::new(),
            (0, true) => ", bonus".into(),
            (weight, true) => format!(", bonus of up to {}", format::percent(Some(weight.into()))),
            (weight, false) => format!(", weight {}", format::percent(Some(weight.into()))),
        };
        let (score, possible) = (text::points(group.score), text::points(group.possible));
        let points = if group.usage() == GroupUse::Scores {
            "counted by the formulas".into()
        } else if is_final {
            format!("{score} of {possible}{}", percent.unwrap_or_default())
        } else {
            format!("{score} earned; graded and open work together are worth {possible}")
        };
        self.push(2, LineKind::Plain, format!("{name}: {points}{weight}"));
        for (label, slugs) in [("Dropped", &group.dropped), ("Excused", &group.excused)] {
            if !slugs.is_empty() {
                self.push(4, LineKind::Plain, format!("{label}: {}.", text::clean(&slugs.join(", "))));
            }
        }
    }
}

/// Returns true if a group's weight affects the course grade.
pub fn applies_weight(usage: GroupUse) -> bool {
    usage == GroupUse::Total
}

/// Returns a formula on one line, cleaned for the terminal.
pub fn one_line(formula: &str) -> String {
    text::clean(&formula.split_whitespace().collect::<Vec<_>>().join(" "))
}

fn state(condition: &v1::ExplainedCondition) -> &'static str {
    match condition.state() {
        ConditionState::Met => "met",
        ConditionState::Open => "open",
        ConditionState::NotMet | ConditionState::Unspecified => "not met",
    }
}

/// Describes a condition with its values, such as `sum(lab) is 7 (at least 8 needed)`.
fn condition(condition: &v1::ExplainedCondition) -> String {
    let (subject, has) = (text::clean(&condition.subject), value(condition.value.as_ref()));
    let has_value = condition.value.as_ref().is_some_and(|it| it.value.is_some());
    let comparison = match &*condition.comparison {
        _ if !has_value => return format!("{} has {has}", text::clean(&condition.formula)),
        ">=" => "at least",
        ">" => "more than",
        "<=" => "at most",
        "<" => "less than",
        "=" => "exactly",
        "!=" => "anything but",
        _ => return subject,
    };
    format!("{subject} is {has} ({comparison} {} needed)", value(condition.needed.as_ref()))
}

/// Describes which course grade the student would get for each range of scores on the remaining work. Returns `None` if
/// no range has a named grade.
fn outlook(ranges: &[v1::GradeRange]) -> Option<String> {
    if ranges.iter().all(|range| range.label.is_empty()) {
        return None;
    }
    let describe = |range: &v1::GradeRange| {
        let label = if range.label.is_empty() { "no grade".into() } else { text::clean(&range.label) };
        if range.from == range.to {
            format!("{}% gives {label}", range.from)
        } else {
            format!("{} to {}% gives {label}", range.from, range.to)
        }
    };
    let shown: Vec<String> = ranges.iter().step_by(ranges.len().div_ceil(MAX_RANGES)).map(describe).collect();
    Some(format!("With the same score on all of it: {}.", shown.join(", ")))
}

/// Says whether a student is admitted to an assignment that has a prerequisite. If not, lists the unmet conditions.
pub fn admission(admission: &v1::Admission) -> String {
    match (admission.admitted, admission.waived) {
        (true, true) => "admitted by the staff".into(),
        (true, false) => "admitted".into(),
        (false, _) => format!("not admitted: {}", unmet_conditions(admission)),
    }
}

/// Describes the conditions of a prerequisite that a student doesn't meet.
pub fn unmet_conditions(admission: &v1::Admission) -> String {
    let unmet = admission.conditions.iter().filter(|it| it.state() != ConditionState::Met);
    let describe = |it: &v1::ExplainedCondition| match &*it.comparison {
        "" if it.value.as_ref().is_some_and(|it| it.value.is_some()) => format!("needs {}", condition(it)),
        _ => condition(it),
    };
    unmet.map(describe).collect::<Vec<_>>().join("; ")
}

/// Converts a calculated value to JSON.
pub fn value_json(value: &v1::CalculatedValue) -> Value {
    json!({"value": value.value.map(text::points), "problem": Some(&value.problem).filter(|it| !it.is_empty())})
}

fn condition_json(it: &v1::ExplainedCondition) -> Value {
    json!({
        "formula": it.formula, "state": state(it).replace(' ', "_"), "subject": it.subject,
        "value": it.value.as_ref().map(value_json), "comparison": Some(&it.comparison).filter(|it| !it.is_empty()),
        "needed": it.needed.as_ref().map(value_json),
    })
}

/// Converts the result of checking an assignment's prerequisite to JSON.
pub fn admission_json(admission: &v1::Admission) -> Value {
    let conditions: Vec<Value> = admission.conditions.iter().map(condition_json).collect();
    json!({"admitted": admission.admitted, "waived": admission.waived, "conditions": conditions})
}

/// Converts the explanation of a course grade to JSON.
pub fn explanation_json(explanation: &v1::ExplainCourseGradeResponse) -> Value {
    let row = |row: &v1::ExplainedRow| json!({"label": row.label, "conditions": row.conditions.iter().map(condition_json).collect::<Vec<_>>()});
    let column = |column: &v1::ExplainedColumn| {
        let values: Vec<Value> = column.values.iter().map(value_json).collect();
        json!({
            "name": column.name, "formula": column.formula, "values": values, "notes": column.notes,
            "unused": column.unused,
        })
    };
    let group = |group: &v1::ExplainedGroup| {
        json!({
            "name": group.name, "weight": json::percent(Some(group.weight.into())), "bonus": group.bonus,
            "score": text::points(group.score), "possible": text::points(group.possible), "dropped": group.dropped,
            "excused": group.excused, "usage": json::enum_name(group.usage().as_str_name(), "GROUP_USE"),
        })
    };
    let range = |range: &v1::GradeRange| json!({"from": range.from, "to": range.to, "label": range.label});
    json!({
        "student": json::person(explanation.student.as_ref()), "total": json::total(explanation.total.as_ref()),
        "reached": explanation.reached.as_ref().map(row), "next": explanation.next.as_ref().map(row),
        "open": explanation.open, "late": explanation.late,
        "outlook": explanation.outlook.iter().map(range).collect::<Vec<_>>(),
        "columns": explanation.columns.iter().map(column).collect::<Vec<_>>(),
        "groups": explanation.groups.iter().map(group).collect::<Vec<_>>(), "completed": explanation.completed,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn open_work_says_what_does_not_count() {
        let groups = vec![v1::ExplainedGroup { usage: GroupUse::Nothing.into(), ..Default::default() }];
        let explanation = v1::ExplainCourseGradeResponse { groups, open: vec!["hw1".into()], ..Default::default() };
        assert!(explain_as_text(&explanation).contains("Open work\n  hw1\n  Work in no group doesn't count.\n"));
    }

    #[test]
    fn group_shows_only_what_the_grade_uses() {
        for (usage, expected) in [
            (GroupUse::Total, "Labs: 1 of 2 (50%), weight 40%"),
            (GroupUse::Percent, "Labs: 1 of 2 (50%)"),
            (GroupUse::Scores, "Labs: counted by the formulas"),
            (GroupUse::Nothing, "Labs: not part of the grade"),
        ] {
            let labs = v1::ExplainedGroup {
                name: "Labs".into(),
                weight: 4_000,
                score: POINT,
                possible: 2 * POINT,
                usage: usage.into(),
                ..Default::default()
            };
            let lines = explain(&v1::ExplainCourseGradeResponse { groups: vec![labs], ..Default::default() });
            assert_eq!(lines.last().unwrap().text, expected);
        }
    }

    #[test]
    fn current_grade_is_what_the_student_sees() {
        let staff = v1::CourseTotal { current: Some(6_000), ..Default::default() };
        assert_eq!(both_current_grades(&staff), "60%");

        let posted = Some(v1::PostedGrade { current: Some(10_000), ..Default::default() });
        assert_eq!(both_current_grades(&v1::CourseTotal { posted, ..staff }), "100%, or 60% with unposted scores");
    }

    #[test]
    fn final_grade_shows_percent_score_points_or_error() {
        let percent = v1::CourseTotal { r#final: Some(8_750), final_level: "B+".into(), ..Default::default() };
        assert_eq!(final_grade(&percent), "87.5% (B+)");
        assert_eq!(final_grade(&v1::CourseTotal { is_score: true, ..percent.clone() }), "87.5 (B+)");
        let points = v1::PointTotals { r#final: 175 * POINT, final_possible: 200 * POINT, ..Default::default() };
        assert_eq!(final_grade(&v1::CourseTotal { points: Some(points), ..percent.clone() }), "175 of 200 points (B+)");
        assert_eq!(final_grade(&v1::CourseTotal { problem: "division by zero".into(), ..percent }), NOT_CALCULABLE);
    }
}
