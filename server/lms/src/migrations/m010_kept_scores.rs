//! Before format 16, a frozen grade held its old score in place of its raw score, and grades from before format 10 didn't
//! record their points. Stores the raw score and the kept score of each grade apart.
//!
//! No score changes, because every grade is pinned. A job then calculates each running course by today's rules. It
//! drops the pins that make no difference, and marks the other grades as frozen.

use std::collections::BTreeMap;

use prost::Message;

use crate::migrations::rows;
use crate::store::StoreResult;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;

const COMPLETED: i32 = 3;
const DELETED: i32 = 4;

#[derive(Message)]
struct Course {
    #[prost(string, tag = "1")]
    course_id: String,
    #[prost(int32, tag = "8")]
    state: i32,
}

#[derive(Message)]
struct Assignment {
    #[prost(string, tag = "1")]
    assignment_id: String,
    #[prost(message, optional, tag = "4")]
    settings: Option<Settings>,
}

#[derive(Message)]
struct Settings {
    #[prost(int64, tag = "3")]
    points_possible: i64,
}

#[derive(Message)]
struct Grade {
    #[prost(string, tag = "2")]
    assignment_id: String,
    #[prost(int64, tag = "4")]
    entered_score: i64,
    #[prost(int64, tag = "5")]
    points_deducted: i64,
    #[prost(int64, tag = "2400")]
    curve_points: i64,

    #[prost(int64, optional, tag = "140")]
    recorded_points: Option<i64>,
    #[prost(message, optional, tag = "141")]
    frozen: Option<Frozen>,
    #[prost(message, optional, tag = "1461")]
    unscaled: Option<Unscaled>,

    #[prost(int64, optional, tag = "2406")]
    raw_score: Option<i64>,
    #[prost(message, optional, tag = "2407")]
    kept: Option<Kept>,
    #[prost(bool, tag = "2408")]
    is_frozen: bool,
    #[prost(bool, tag = "2409")]
    is_pinned: bool,
    #[prost(int64, tag = "2410")]
    points_possible: i64,
}

#[derive(Message)]
struct Frozen {
    #[prost(uint64, tag = "1")]
    index: u64,
    #[prost(int64, optional, tag = "2")]
    rubric_score: Option<i64>,
}

/// What a typed score had before the assignment's points changed.
#[derive(Message)]
struct Unscaled {
    #[prost(int64, tag = "1")]
    points_possible: i64,
    #[prost(int64, tag = "2")]
    points_deducted: i64,
}

#[derive(Message)]
struct Kept {
    #[prost(int64, tag = "1")]
    raw_score: i64,
    #[prost(int64, tag = "2")]
    points_deducted: i64,
    #[prost(int64, tag = "3")]
    out_of: i64,
    #[prost(uint64, tag = "4")]
    index: u64,
}

/// A grade that was saved for an undo.
#[derive(Message)]
struct Saved {
    #[prost(bytes = "vec", optional, tag = "1")]
    before: Option<Vec<u8>>,
    #[prost(uint32, tag = "3")]
    late_days: u32,
}

/// An attempt that the autograder has tested.
#[derive(Message)]
struct Tested {
    #[prost(bytes = "vec", optional, tag = "4")]
    rerun: Option<Vec<u8>>,
}

#[derive(Message)]
struct Rerun {
    #[prost(bytes = "vec", optional, tag = "6")]
    saved_grade: Option<Vec<u8>>,
}

#[derive(Message)]
struct Job {
    #[prost(message, optional, tag = "140")]
    recalculation: Option<Recalculation>,
}

#[derive(Message)]
struct Recalculation {
    #[prost(string, tag = "1")]
    course_id: String,
    #[prost(bool, tag = "11")]
    scores_only: bool,
    #[prost(bool, tag = "12")]
    only_scored: bool,
}

/// Maps the id of each assignment to its points.
type Points = BTreeMap<String, i64>;

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    let mut points = Points::new();
    rows::each(store, Table::Assignments, &[], |_, _, Assignment { assignment_id, settings }| {
        points.insert(assignment_id, settings.unwrap_or_default().points_possible);
        Ok(())
    })?;

    rows::each(store, Table::Grades, &[], |store, key, (): ()| {
        rows::update(store, Table::Grades, key, |grade: &mut Grade| {
            convert(grade, &points);
            grade.is_pinned = true;
        })
    })?;

    rows::each(store, Table::BulkGrades, &[], |store, key, mut saved: Saved| {
        convert_saved(Table::BulkGrades, &mut saved, &points)?;
        rows::update(store, Table::BulkGrades, key, |it| *it = saved)
    })?;

    rows::each(store, Table::CheckedAttempts, &[], |store, key, tested: Tested| {
        let Some(rerun) = tested.rerun else { return Ok(()) };
        let rerun = rows::edit(Table::CheckedAttempts, &rerun, |rerun| convert_rerun(rerun, &points))?;
        rows::update(store, Table::CheckedAttempts, key, |it: &mut Tested| it.rerun = Some(rerun))
    })?;

    rows::each(store, Table::Courses, &[], |store, key, Course { course_id, state }| {
        if state != COMPLETED && state != DELETED {
            let job = Job { recalculation: Some(Recalculation { course_id, scores_only: true, only_scored: true }) };
            rows::schedule(store, &[b"pins ", key].concat(), &job);
        }
        Ok(())
    })
}

fn convert(grade: &mut Grade, points: &Points) {
    let shown_raw_score = grade.entered_score - grade.curve_points;
    let current_points = points.get(&grade.assignment_id).copied().unwrap_or(0);
    let points_possible = grade.recorded_points.take().unwrap_or(current_points);
    let frozen = grade.frozen.take();
    let unscaled = grade.unscaled.take();

    grade.raw_score = Some(frozen.as_ref().and_then(|frozen| frozen.rubric_score).unwrap_or(shown_raw_score));
    grade.points_possible = points_possible;
    grade.is_frozen = frozen.is_some();
    if frozen.is_none() && unscaled.is_none() {
        return;
    }

    let points_deducted = match &unscaled {
        Some(unscaled) if frozen.is_none() => unscaled.points_deducted,
        _ => grade.points_deducted,
    };
    grade.kept = Some(Kept {
        raw_score: shown_raw_score,
        points_deducted,
        out_of: unscaled.map_or(points_possible, |unscaled| unscaled.points_possible),
        index: frozen.map_or(0, |frozen| frozen.index),
    });
}

fn convert_saved(table: Table, saved: &mut Saved, points: &Points) -> StoreResult<()> {
    saved.late_days = 0;

    let Some(before) = &mut saved.before else { return Ok(()) };
    *before = rows::edit(table, before, |grade| {
        convert(grade, points);
        Ok(())
    })?;
    Ok(())
}

fn convert_rerun(rerun: &mut Rerun, points: &Points) -> StoreResult<()> {
    let table = Table::CheckedAttempts;
    let Some(saved) = &mut rerun.saved_grade else { return Ok(()) };
    *saved = rows::edit(table, saved, |saved| convert_saved(table, saved, points))?;
    Ok(())
}
