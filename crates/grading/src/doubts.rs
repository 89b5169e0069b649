//! Finds the scores and course grades that an instructor should check before the term ends.
//!
//! `gradebook final` puts these doubts into words.

use std::collections::BTreeMap;

use lectern_proto::v1::{self, ScoreNoteKind};

/// A reason to check one student's score.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// The work counts as 0, although the student was not enrolled at the time.
    Away,
    /// The score doesn't count, because the student is excused.
    Excused,
    /// The score is above what the rules give.
    Frozen,
    /// Nobody could type this score today. It was given before the assignment's points were reduced.
    NotScaled,
    /// The score is provisional: the student has several attempts, and the one that counts needs grading. The
    /// registrar's file is refused until then.
    UngradedAttempt,
    /// A typed score is below what the autograder, quiz or rubric gives.
    BelowCalculated,
    /// A lower score has replaced that of a granted regrade request.
    LostRegrade,
    /// The score skips a curve of the class.
    NotCurved,
    /// A recalculation would give another score.
    Outdated,
    /// An adjustment takes the score above the assignment's points. It may repeat credit that was given since.
    AboveFullMarks,
    /// The student has no work, although a teammate has. See [`left_out`].
    LeftOutOfTeam,
    /// A teammate has another raw score. See [`unequal_teams`].
    UnequalTeam,
}

impl Doubt {
    /// Returns the stable name that scripts see.
    pub fn name(self) -> &'static str {
        match self {
            Self::Away => "away",
            Self::Excused => "excused_scores",
            Self::Frozen => "frozen",
            Self::NotScaled => "not_scaled",
            Self::UngradedAttempt => "ungraded_attempt",
            Self::BelowCalculated => "below_calculated",
            Self::LostRegrade => "lost_regrade",
            Self::NotCurved => "not_curved",
            Self::Outdated => "outdated",
            Self::AboveFullMarks => "above_full_marks",
            Self::LeftOutOfTeam => "left_out_of_team",
            Self::UnequalTeam => "unequal_teams",
        }
    }

    /// Returns the doubts that a cell of the gradebook raises.
    pub fn of_cell(column: &v1::GradebookColumn, cell: &v1::GradebookCell) -> Vec<Self> {
        let possible = column.points_possible;
        let all = [
            (Self::Away, cell.away && cell.score.is_none() && !cell.excused && !cell.hidden),
            (Self::Excused, cell.excused && cell.score > Some(0)),
            (Self::Frozen, cell.frozen && !cell.excused),
            (Self::NotScaled, possible > 0 && cell.score > Some(2 * possible) && !cell.excused),
            (Self::UngradedAttempt, cell.score.is_some() && cell.attempts > 1 && cell.needs_grading && !cell.excused),
        ];
        all.into_iter().filter_map(|(doubt, applies)| applies.then_some(doubt)).collect()
    }

    /// Returns the doubt that a note of the server raises, if any.
    pub fn of_note(note: &v1::ScoreNote) -> Option<Self> {
        match note.kind() {
            ScoreNoteKind::Typed if note.score < note.calculated => Some(Self::BelowCalculated),
            ScoreNoteKind::NotCurved => Some(Self::NotCurved),
            ScoreNoteKind::LostRegrade => Some(Self::LostRegrade),
            ScoreNoteKind::Outdated => Some(Self::Outdated),
            ScoreNoteKind::AboveFullMarks => Some(Self::AboveFullMarks),
            _ => None,
        }
    }
}

/// Returns the groups in formulas that are empty for a student, because all of their work is for other sections. Work
/// that a formula pairs with such a group, such as a retake, may then not count.
pub fn groups_without_work<'a>(book: &'a v1::GetGradebookResponse, row: &v1::GradebookRow) -> Vec<&'a str> {
    let mut slugs = Vec::new();
    for group in &book.groups {
        let cells = book.columns.iter().zip(&row.cells);
        let work: Vec<_> = cells.filter(|(column, _)| column.group_id == group.group_id).collect();
        if !work.is_empty() && work.iter().all(|(column, cell)| column.in_formula && cell.not_assigned) {
            slugs.push(&*group.slug);
        }
    }
    slugs
}

/// Returns the row of each member who has no work, with that of a teammate who has. `work` may cover many assignments.
pub fn left_out(work: &[v1::SubmissionSummary]) -> Vec<(&v1::SubmissionSummary, &v1::SubmissionSummary)> {
    let submitted = work.iter().filter(|row| row.attempts > 0);
    let submitted: BTreeMap<_, _> =
        submitted.filter_map(|row| Some(((&row.assignment_slug, &row.submitter.as_ref()?.user_id), row))).collect();

    let mut found = Vec::new();
    for row in work.iter().filter(|row| lacks_work(row)) {
        // A row without a submission has the student's current team.
        let Some(team) = &row.team else { continue };
        let mut teammates =
            team.members.iter().filter_map(|it| submitted.get(&(&row.assignment_slug, &it.user_id)).copied());
        if let Some(theirs) = teammates.find(|theirs| !is_with_other_partners(theirs, team)) {
            found.push((row, theirs));
        }
    }
    found
}

/// A score for missing work settles nothing, unless a grader gave it to this member alone.
fn lacks_work(row: &v1::SubmissionSummary) -> bool {
    let is_settled = |grade: &v1::Grade| !grade.automatic && (grade.own || grade.entered_score > grade.curve_points);
    row.attempts == 0 && !row.excused && !row.grade.as_ref().is_some_and(is_settled)
}

fn is_with_other_partners(row: &v1::SubmissionSummary, team: &v1::Team) -> bool {
    row.team.as_ref().is_some_and(|authors| authors.team_id != team.team_id && authors.members.len() > 1)
}

/// A team whose members have different scores, although nobody graded them individually.
#[derive(Debug)]
pub struct UnequalTeam<'a> {
    /// The assignment's slug.
    pub assignment: &'a str,
    /// The team's name.
    pub name: &'a str,
    /// Each member's username and raw score.
    pub members: Vec<(&'a str, i64)>,
}

/// Finds the unequal teams. It compares raw scores, because each member has their own late days and curves.
pub fn unequal_teams(work: &[v1::SubmissionSummary]) -> Vec<UnequalTeam<'_>> {
    let mut teams: BTreeMap<_, Vec<(&str, i64)>> = BTreeMap::new();
    for row in work {
        let (Some(team), Some(student), Some(grade)) = (&row.team, &row.submitter, &row.grade) else { continue };
        if !grade.own && !row.excused {
            // Somebody who joined after the team had submitted doesn't share its score.
            let has_submitted = row.attempts > 0;
            let members = teams.entry((&row.assignment_slug, &team.name, &team.team_id, has_submitted)).or_default();
            members.push((&student.username, grade.entered_score - grade.curve_points));
        }
    }

    teams.retain(|_, members| members.iter().any(|(_, score)| *score != members[0].1));
    teams.into_iter().map(|((assignment, name, ..), members)| UnequalTeam { assignment, name, members }).collect()
}
