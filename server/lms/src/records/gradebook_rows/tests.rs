use lectern_proto::v1;
use proptest::prelude::*;

use super::*;
use crate::fixture::{Class, HOUR_MS, on, sample};
use crate::records::effective_attempt;

#[test]
fn row_round_trips_through_record() {
    let cell = Cell {
        context: CellContext::default(),
        score: Some(0),
        posted: true,
        late: true,
        needs_grading: true,
        excused: true,
        late_waived: true,
        frozen: true,
        wants_late_days: true,
        paid_on_time: true,
        missing: true,
        attempts: 3,
        graded_attempt: 2,
        grade_revision: 9,
        late_days: 4,
    };
    let record = Row::default().with_updated_cell(7, |it| *it = cell);
    let record = Row::from_record(&record).unwrap().with_updated_cell(2, |it| it.attempts = 1);
    let row = Row::from_record(&record).unwrap();
    assert_eq!((row.cell(7), row.cell(2).attempts, row.cell(5)), (cell, 1, Cell::default()));
    let damaged = GradebookRowRecord { scores: Vec::new(), ..record };
    assert!(matches!(Row::from_record(&damaged), Err(StoreError::Damaged { .. })));
}

/// Builds the expected cell from the underlying grade, attempt and grading queue records.
fn expected_cell(store: &dyn Store, assignment_id: &str, user_id: &str) -> Cell {
    let (mut cell, key) = (Cell::default(), (AssignmentId::new(assignment_id), UserId::new(user_id)));
    if let Some(grade) = store.get(tables::Grades, key).unwrap() {
        cell.set_grade(&grade);
    }
    let effective = effective_attempt::of(store, AssignmentId::new(assignment_id), UserId::new(user_id)).unwrap();
    cell.attempts = effective.attempts;
    if let Some(counted) = effective.submission {
        cell.late = crate::records::lateness::is_late(&counted);
        cell.late_days = counted.late_days;
        cell.needs_grading = store.contains(tables::NeedsGrading, key).unwrap();
    }
    cell
}

/// Runs one command that can change a cell. Refusals are ignored, since they change nothing.
fn act(class: &mut Class, action: u8, assignment: &str, user: &str, score: i64) {
    let cell = class.stored_row(user).cell(if assignment == "hw1" { 1 } else { 2 });
    class.world.now_ms += 600_000;
    match action {
        0 | 1 => drop(class.by(user).submit(assignment, "work")),
        6 => class.postpone(assignment, class.world.now_ms + (score - 5) * HOUR_MS),
        2 | 3 => {
            let attempt = cell.attempts.saturating_sub(u32::from(action == 3));
            let request = v1::SetGradeRequest {
                base_revision: cell.grade_revision,
                waive_late: score > 5,
                ..sample::score(assignment, user, attempt, score)
            };
            drop(class.send("tom", request));
        }
        _ => drop(class.send("ines", v1::PostGradesRequest { hide: action == 5, ..on(assignment) })),
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, ..ProptestConfig::default() })]

    #[test]
    fn row_always_matches_underlying_records(
        acts in prop::collection::vec((0_u8..7, any::<bool>(), any::<bool>(), 0_i64..10), 1..25),
    ) {
        let mut class = Class::new();
        let ids = [class.assignment("hw1", 10, |_| {}), class.assignment("hw2", 10, |settings| settings.post_manually = false)];
        for (what, first, ada, score) in acts {
            act(&mut class, what, if first { "hw1" } else { "hw2" }, if ada { "ada" } else { "bob" }, score);
        }
        for user_id in [class.ada.clone(), class.bob.clone()] {
            let row = Row::read(&class.world.store, class.course_id(), UserId::new(&user_id)).unwrap();
            for (at, id) in ids.iter().enumerate() {
                let number = u32::try_from(at + 1).unwrap();
                prop_assert_eq!(row.cell(number), expected_cell(&class.world.store, id, &user_id));
            }
        }
    }
}
