//! A reference model that calculates the expected gradebook from the changes that the server has acknowledged. It
//! shares no code with the server.
//!
//! All work is submitted on the same day in the past, so clock faults don't affect it. A due date is therefore given as
//! the number of days by which it makes that work late.

use std::collections::BTreeMap;

use lectern_client::v1;

/// The number of score units in one point.
pub const POINT: i64 = 10_000;

/// The data that determines a course's expected grades.
#[derive(Clone, Debug, Default)]
pub struct Model {
    pub policy: Policy,
    pub assignments: Vec<Assignment>,
    pub students: Vec<Student>,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Policy {
    /// The deduction per late day, in percent of the points possible. It must be above 0, and the total deduction for a
    /// submission must stay below 100.
    pub late_percent: u32,
    pub late_days: u32,
    pub missing_percent: u32,
    /// The gradebook has one calculated column, whose formula is this factor times the sum of all scores.
    pub factor: u32,
}

#[derive(Clone, Copy, Debug, Default)]
pub struct Assignment {
    pub points: u32,
    pub days_late: u32,
    /// The deduction per day, if the assignment has its own late rule. Free late days can't be spent under that rule.
    pub late_percent: Option<u32>,
}

#[derive(Clone, Debug, Default)]
pub struct Student {
    /// In the order of submission, with at most one per assignment.
    pub submissions: Vec<Submission>,
    /// For each assignment with an extension, how many days late the work is under the extended due date.
    pub extensions: BTreeMap<usize, u32>,
}

#[derive(Clone, Copy, Debug)]
pub struct Submission {
    pub assignment: usize,
    /// How many days late the work was under the due date that applied when it was submitted.
    pub days_late: u32,
    /// The grader's points, before deductions.
    pub given: Option<u32>,
}

pub fn username(student: usize) -> String {
    format!("graded{student}")
}

pub fn slug(assignment: usize) -> String {
    format!("hw{assignment}")
}

impl Assignment {
    fn percent(self, percent: u32) -> i64 {
        i64::from(self.points * percent) * POINT / 100
    }
}

impl Model {
    /// Returns how many days late a student's work is under the current due date, including any extension.
    pub fn days_late(&self, student: usize, assignment: usize) -> u32 {
        let of_class = self.assignments[assignment].days_late;
        self.students[student].extensions.get(&assignment).map_or(of_class, |days| of_class.min(*days))
    }

    /// Returns a student's score in each assignment.
    fn scores(&self, student: usize) -> Vec<Option<i64>> {
        let missing = |assignment: &Assignment| Some(assignment.percent(self.policy.missing_percent));
        let mut scores: Vec<_> = self.assignments.iter().map(missing).collect();
        let mut late_days = self.policy.late_days;
        for submission in &self.students[student].submissions {
            let assignment = self.assignments[submission.assignment];
            let days = submission.days_late.min(self.days_late(student, submission.assignment));
            let paid = if assignment.late_percent.is_some() { 0 } else { days.min(late_days) };
            late_days -= paid;
            let percent = (days - paid) * assignment.late_percent.unwrap_or(self.policy.late_percent);
            scores[submission.assignment] =
                submission.given.map(|given| (i64::from(given) * POINT - assignment.percent(percent)).max(0));
        }
        scores
    }

    /// Compares a gradebook with the model. Returns the number of grades, or the first difference.
    pub fn verify(&self, book: &v1::GetGradebookResponse) -> Result<usize, String> {
        let (size, expected) = ((book.rows.len(), book.columns.len()), (self.students.len(), self.assignments.len()));
        if size != expected {
            return Err(format!("the gradebook has {size:?} rows and columns instead of {expected:?}"));
        }
        for (student, facts) in self.students.iter().enumerate() {
            self.verify_row(student, book).map_err(|difference| {
                format!("{}: {difference}\n{facts:?}\n{:?}\n{:?}", username(student), self.policy, self.assignments)
            })?;
        }
        Ok(size.0 * size.1)
    }

    fn verify_row(&self, student: usize, book: &v1::GetGradebookResponse) -> Result<(), String> {
        let (name, scores) = (username(student), self.scores(student));
        let row = book.rows.iter().find(|row| row.student.as_ref().is_some_and(|it| it.username == name));
        let row = row.ok_or("the row is missing")?;
        for (assignment, score) in scores.iter().enumerate() {
            let slug = slug(assignment);
            let cell = book.columns.iter().position(|column| column.slug == slug).and_then(|at| row.cells.get(at));
            if cell.is_none_or(|cell| cell.score != *score || cell.frozen) {
                return Err(format!("{slug} should have the score {score:?}, but is {cell:?}"));
            }
        }
        let sum: i64 = scores.iter().flatten().sum();
        let possible: i64 = self.assignments.iter().map(|assignment| assignment.percent(100)).sum();
        let expected = (sum, possible, Some(sum * i64::from(self.policy.factor)));
        let totals = (row.final_score, row.final_possible, row.calculated.first().and_then(|it| it.value));
        if totals != expected {
            return Err(format!("total, points possible and calculated column are {totals:?} instead of {expected:?}"));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `hw1` was submitted first, and uses two of the three late days. `hw0` loses 10 %, and `hw2` is missing.
    fn example() -> (Model, v1::GetGradebookResponse) {
        let submissions = [1, 0].map(|assignment| Submission { assignment, days_late: 2, given: Some(8) }).into();
        let model = Model {
            policy: Policy { late_percent: 10, late_days: 3, missing_percent: 20, factor: 2 },
            assignments: vec![Assignment { points: 10, days_late: 2, late_percent: None }; 3],
            students: vec![Student { submissions, ..Student::default() }],
        };
        let row = v1::GradebookRow {
            student: Some(v1::PersonRef { username: username(0), ..Default::default() }),
            cells: [7, 8, 2].map(|it| v1::GradebookCell { score: Some(it * POINT), ..Default::default() }).into(),
            final_score: 17 * POINT,
            final_possible: 30 * POINT,
            calculated: vec![v1::CalculatedValue { value: Some(34 * POINT), ..Default::default() }],
            ..Default::default()
        };
        let columns = (0..3).map(|it| v1::GradebookColumn { slug: slug(it), ..Default::default() }).collect();
        (model, v1::GetGradebookResponse { columns, rows: vec![row], ..Default::default() })
    }

    #[test]
    fn verification_accepts_correct_gradebook() {
        let (model, book) = example();
        assert_eq!(model.verify(&book), Ok(3));
    }

    #[test]
    fn verification_detects_changes_missing_from_gradebook() {
        let changes: [fn(&mut Model); 11] = [
            |model| model.policy.late_percent = 20,
            |model| model.policy.late_days = 4,
            |model| model.policy.missing_percent = 0,
            |model| model.policy.factor = 3,
            |model| model.assignments[1].points = 20,
            |model| model.assignments[1].days_late = 1,
            |model| model.assignments[1].late_percent = Some(5),
            |model| model.assignments.push(Assignment::default()),
            |model| model.students[0].extensions = [(0, 1)].into(),
            |model| model.students[0].submissions[0].given = Some(9),
            |model| model.students[0].submissions.push(Submission { assignment: 2, days_late: 0, given: None }),
        ];
        for change in changes {
            let (mut model, book) = example();
            change(&mut model);
            assert!(model.verify(&book).is_err(), "{model:?}");
        }
    }

    #[test]
    fn verification_detects_damaged_gradebook_rows() {
        let damages: [fn(&mut v1::GradebookRow); 4] = [
            |row| row.cells.swap(0, 1),
            |row| row.cells[0].frozen = true,
            |row| row.final_score += 1,
            |row| row.student = None,
        ];
        for damage in damages {
            let (model, mut book) = example();
            damage(&mut book.rows[0]);
            assert!(model.verify(&book).is_err(), "{book:?}");
        }
    }
}
