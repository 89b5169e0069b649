use lectern_proto::v1::{self, GradebookCell as Cell};

use super::sources;
use crate::results::final_grades::{Report, Sources};

fn posted() -> Cell {
    Cell { score: Some(9), posted: true, ..Cell::default() }
}

/// Returns a gradebook with one assignment, in which ada has the given cell and bob has a posted grade.
fn book(cell: Cell) -> v1::GetGradebookResponse {
    let row = |username: &str, cell| v1::GradebookRow {
        student: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
        sis_user_id: "s1".into(),
        cells: vec![cell],
        ..Default::default()
    };
    let (assignment_id, slug) = ("a1".into(), "exam".into());
    v1::GetGradebookResponse {
        columns: vec![v1::GradebookColumn { assignment_id, slug, points_possible: 10, ..Default::default() }],
        rows: vec![row("ada", cell), row("bob", posted())],
        ..Default::default()
    }
}

fn report(book: &v1::GetGradebookResponse) -> Report {
    sources(book).report()
}

fn summary(book: &v1::GetGradebookResponse) -> String {
    report(book).summary(" ").unwrap_or_default()
}

fn unfinished(kind: v1::UnfinishedKind, slug: &str) -> v1::Unfinished {
    v1::Unfinished { kind: kind.into(), slug: slug.into() }
}

#[test]
fn report_warns_of_unscored_or_unposted_work() {
    for (cell, expected) in [(Cell::default(), "1 without a grade"), (Cell { posted: false, ..posted() }, "1 hidden")] {
        assert_eq!(summary(&book(cell)), format!("Not scored or not posted: exam ({expected})."));
        assert_eq!(
            summary(&book(Cell { excused: true, score: cell.score.and(Some(0)), ..cell })),
            "",
            "excused, {expected}"
        );
    }
    assert_eq!(summary(&book(posted())), "");
}

#[test]
fn report_warns_of_assignment_that_nobody_submitted() {
    let missing = Cell { missing: true, ..Cell::default() };
    let mut book = book(missing);
    assert_eq!(summary(&book), "");
    book.rows[1].cells = vec![missing];
    assert_eq!(summary(&book), "Not scored or not posted: exam (2 without a grade).");
}

#[test]
fn refusal_names_the_work_and_the_remedy() {
    let mut book = book(posted());
    book.rows[0].unfinished =
        vec![unfinished(v1::UnfinishedKind::NotDue, "exam"), unfinished(v1::UnfinishedKind::Ungraded, "essay")];
    let report = report(&book);

    let expected = "1 final grade is unfinished.\n\
                    Not graded yet: essay (ada). Grade the work.\n\
                    Not due yet: exam (ada). Wait, move the date, or excuse the work.\n\
                    You can also set a final grade by hand, such as I for Incomplete.";
    assert_eq!(report.require_finished(|_| true).unwrap_err().to_string(), expected);
    assert!(report.require_finished(|student| student.person.username == "bob").is_ok());
}

#[test]
fn withdrawn_student_needs_no_grades() {
    let mut book = book(Cell::default());
    book.rows[0].total = Some(v1::CourseTotal { override_label: "W".into(), current: Some(1), ..Default::default() });
    assert_eq!(summary(&book), "");
}

#[test]
fn report_warns_if_final_and_current_letter_grades_differ() {
    let mut book = book(Cell { missing: true, ..Cell::default() });
    let total = |final_level: &str| v1::CourseTotal {
        current: Some(8_800),
        r#final: Some(8_100),
        current_level: "B+".into(),
        final_level: final_level.into(),
        ..Default::default()
    };
    (book.rows[0].total, book.rows[1].total) = (Some(total("B-")), Some(total("B+")));
    assert!(summary(&book).ends_with("these grades: ada (B- instead of B+)."), "{}", summary(&book));
}

#[test]
fn report_warns_of_assignment_outside_weighted_groups() {
    let group = |slug: &str, weight| v1::AssignmentGroup {
        group_id: slug.into(),
        slug: slug.into(),
        settings: Some(v1::AssignmentGroupSettings { weight, ..Default::default() }),
        ..Default::default()
    };
    let mut book = v1::GetGradebookResponse { groups: vec![group("labs", 0), group("exams", 100)], ..book(posted()) };
    assert_eq!(summary(&book), "Not counted in the grade: exam (in no group).");
    book.columns[0].group_id = "labs".into();
    assert_eq!(summary(&book), "Not counted in the grade: exam (group labs has no weight).");
    book.columns[0].group_id = "exams".into();
    assert_eq!(summary(&book), "");
}

#[test]
fn report_covers_unpublished_work_and_open_requests() {
    let assignment = |id: &str, published| v1::Assignment {
        assignment_id: id.into(),
        slug: "old".into(),
        settings: Some(v1::AssignmentSettings { published, ..Default::default() }),
        counts: Some(v1::AssignmentCounts { graded: 2, needs_grading: 1, ..Default::default() }),
        ..Default::default()
    };
    let home = v1::HomeCourse { open_regrades: 2, pending_extension_requests: 1, ..Default::default() };
    let book = book(Cell { hidden: true, ..Cell::default() });
    let assignments = [assignment("a1", true), assignment("a2", false)];
    let report = Sources { assignments: &assignments, home: Some(&home), time_requests: 1, ..sources(&book) }.report();
    let expected = "Not counted in the grade: old (not published). \
                    Not decided yet: 2 regrade requests, 1 late-work request, 1 request for an extension.";
    assert_eq!((report.summary(" ").as_deref(), report.hidden), (Some(expected), 2));
}

#[test]
fn empty_group_is_listed_once() {
    let mut book = book(posted());
    book.rule_warnings = vec!["exams (has a weight but no published points, and is left out)".into()];
    book.rows[0].unfinished = vec![unfinished(v1::UnfinishedKind::Unpublished, "exams")];
    let report = report(&book);
    assert_eq!((report.unfinished.len(), report.warnings), (1, Vec::new()));
}

#[test]
fn report_lists_corrections_and_rules_that_do_not_fit() {
    let settings = Some(v1::AssignmentGroupSettings { weight: 500, bonus: true, ..Default::default() });
    let mut book = book(posted());
    book.groups = vec![v1::AssignmentGroup { group_id: "extra".into(), settings, ..Default::default() }];
    assert_eq!(summary(&book), "", "the weight of a bonus leaves other work counted");
    book.rule_warnings = vec!["exams (no work)".into()];
    book.rows[1].correction = "70.00 A to 70.00 C".into();
    let expected = "Check the grading rules: exams (no work). \
                    Corrected by the upgrade: bob (70.00 A to 70.00 C).";
    assert_eq!(summary(&book), expected);
}

#[test]
fn report_lists_moves_absences_and_scores_that_do_not_count() {
    let mut book = book(Cell { away: true, missing: true, ..Cell::default() });
    book.rows[0].skipped_by_move = vec!["mid-b".into()];
    book.rows[1].cells[0].excused = true;
    book.columns[0].points_possible = 0;
    let settings = Some(v1::AssignmentGroupSettings { weight: 500, ..Default::default() });
    book.groups = vec![v1::AssignmentGroup { group_id: "labs".into(), settings, ..Default::default() }];
    let expected = "Changed sections, and got neither section's work: ada (mid-b). \
                    Not enrolled at the time, and counted as 0: ada (exam). \
                    Excused, so the score doesn't count: bob (exam). \
                    Not counted in the grade: exam (in no group).";
    assert_eq!(summary(&book), expected);
}

#[test]
fn lists_typed_scores_below_calculated_ones() {
    let columns = vec![v1::GradebookColumn { slug: "quiz".into(), ..Default::default() }];
    let book = v1::GetGradebookResponse { columns, ..Default::default() };
    let note = |username: &str, score| v1::ScoreNote {
        student: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
        kind: v1::ScoreNoteKind::Typed.into(),
        score,
        calculated: 80_000,
    };
    let notes = [vec![note("ada", 60_000), note("bob", 90_000)]];

    let report = Sources { notes: &notes, ..sources(&book) }.report();
    assert_eq!(
        report.warnings[0].message,
        "Typed below what the autograder, quiz or rubric gives: ada (quiz, 6 instead of 8)."
    );
}

#[test]
fn withdrawn_student_gets_no_warning() {
    let row = |username: &str, has_left, label: &str| v1::GradebookRow {
        student: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
        cells: vec![v1::GradebookCell { away: true, ..Default::default() }],
        total: Some(v1::CourseTotal { override_label: label.into(), ..Default::default() }),
        has_left,
        ..Default::default()
    };
    let book = v1::GetGradebookResponse {
        columns: vec![v1::GradebookColumn { slug: "quiz".into(), ..Default::default() }],
        rows: vec![row("ada", true, "W"), row("bob", true, ""), row("cy", false, "I")],
        ..Default::default()
    };

    let expected = "Not enrolled at the time, and counted as 0: bob (quiz), cy (quiz).";
    assert_eq!(report(&book).warnings[0].message, expected);
}
