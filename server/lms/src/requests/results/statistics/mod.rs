//! Score statistics for an assignment or a whole course. Only staff can read them.

use lectern_grading::{Percent, Statistics, statistics};
use lectern_proto::internal::v1::EnrollmentRecord;
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::{assignment, audience};
use crate::requests::results::gradebook::Gradebook;

/// Returns the mean, median, quartiles and histogram of the current students' scores for an assignment. If the request
/// names no assignment, uses the students' current course grades.
pub fn get_statistics(view: &View<'_>, request: &v1::GetStatisticsRequest) -> Result<v1::GetStatisticsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = match &*request.assignment {
        "" => None,
        name => Some(assignment::open(view.store, &access, name)?),
    };
    let possible = assignment.as_ref().map_or(0, assignment::points_possible);
    let mut sheet = Gradebook::open(view, &request.course)?;
    let column = assignment.as_ref().map(|assignment| sheet.column_index(assignment.id()));
    let (mut students, mut values, mut percents) = (0, Vec::new(), Vec::new());
    sheet.each_student(limits::STUDENTS_COUNTED, |sheet, enrollment: &EnrollmentRecord| {
        if let Some(assignment) = &assignment
            && !audience::includes(view.store, assignment, enrollment.user_id())?
        {
            return Ok(());
        }
        students += 1;
        let (value, percent) = match column {
            Some(Some(column)) => {
                let score = sheet.score(enrollment, column)?;
                (score, score.and_then(|score| Percent::of(score, possible)))
            }
            // An unpublished assignment has no scores.
            Some(None) => (None, None),
            None => {
                let current = sheet.current_percent(enrollment)?;
                (current.map(|percent| percent.0), current)
            }
        };
        values.extend(value);
        percents.extend(percent);
        Ok(())
    })?;
    let stats = Statistics::of(&mut values).unwrap_or_default();
    let has_histogram = assignment.is_none() || possible > 0;
    let histogram = if has_histogram { statistics::histogram(percents).to_vec() } else { Vec::new() };
    Ok(v1::GetStatisticsResponse {
        students,
        count: u32::try_from(stats.count).expect("the count is at most STUDENTS_COUNTED"),
        lowest: stats.lowest,
        lower_quartile: stats.lower_quartile,
        median: stats.median,
        upper_quartile: stats.upper_quartile,
        highest: stats.highest,
        mean: stats.mean,
        histogram,
        points_possible: possible,
    })
}

#[cfg(test)]
mod tests;
