//! Converts rubrics.

use std::io::{Read, Seek};

use crate::questions::{Element, Page};
use lectern_grading::points;
use lectern_proto::v1::{Criterion, RatingLevel, Scoring};

use super::Converter;
use super::values::{self, Names, flag};
use crate::{Assignment, MAX_TITLE_BYTES, Problem, Result, Rubric};

const MAX_CRITERIA: usize = 50;
const MAX_LEVELS: usize = 20;
const MAX_DESCRIPTION_BYTES: usize = 4 * 1024;

impl<R: Read + Seek> Converter<R> {
    /// Adds an assignment's rubric to the course. In Lectern, the rubric's total determines the assignment's points. If
    /// the two differ in Canvas, the rubric is scaled to match the assignment.
    pub(super) fn convert_rubric(
        &mut self,
        rubric: Option<&Element>,
        assignment: &Assignment,
        subject: &str,
    ) -> Result<()> {
        let Some(rubric) = rubric else {
            self.notes.left_out(subject, "its rubric, which is not in the export");
            return Ok(());
        };
        let listed = rubric.child("criteria").map_or(&[][..], |criteria| &criteria.children[..]);
        let (mut keys, mut criteria) = (Names::default(), Vec::new());
        for element in listed.iter().take(MAX_CRITERIA + 1) {
            let title = values::quoted(element.value("description"));
            if flag(element, "ignore_for_scoring") {
                self.notes.left_out(subject, format!("the criterion {title}, which gave no points"));
                continue;
            }
            if element.child("ratings").is_some_and(|ratings| ratings.children.len() > MAX_LEVELS) {
                self.notes.left_out(subject, format!("all but {MAX_LEVELS} levels of the criterion {title}"));
            }
            criteria.push(criterion(element, &mut keys));
        }
        let total: i64 = criteria.iter().map(|criterion| criterion.points).sum();
        let reason = match () {
            () if assignment.is_quiz() => "a quiz can't have one",
            () if listed.len() > MAX_CRITERIA => "it has more than 50 criteria",
            () if criteria.is_empty() => "it has no criteria",
            () if total != assignment.points && total.min(assignment.points) == 0 => {
                "it would change the assignment's points"
            }
            () => "",
        };
        if !reason.is_empty() {
            self.notes.left_out(subject, format!("the rubric {}: {reason}", values::quoted(rubric.value("title"))));
            return Ok(());
        }
        if total != assignment.points {
            scale(&mut criteria, total, assignment.points);
            let (from, to) = (points::format(total), points::format(assignment.points));
            self.notes.changed(subject, format!("its rubric was scaled from {from} points to the assignment's {to}"));
        }
        let rubric = Rubric::new(&assignment.slug, &criteria).map_err(|message| Problem::new(subject, message))?;
        self.course.rubrics.push(rubric);
        Ok(())
    }
}

fn criterion(element: &Element, keys: &mut Names) -> Criterion {
    let mut level_keys = Names::default();
    let level = |rating: &Element| {
        let (title, description) = texts(rating, "Level");
        let points = values::points(rating.value("points"));
        RatingLevel { key: level_keys.slug(&title, "level"), title, description, points }
    };
    let ratings = element.child("ratings").into_iter().flat_map(|ratings| &ratings.children);
    let levels: Vec<RatingLevel> = ratings.take(MAX_LEVELS).map(level).collect();
    let points = levels.iter().map(|level| level.points).fold(values::points(element.value("points")), i64::max);
    let (title, description) = texts(element, "Criterion");
    let (key, scoring) = (keys.slug(&title, "criterion"), Scoring::One.into());
    Criterion { key, title, description, points, scoring, levels, extra: false }
}

/// Returns the title and description of a rubric criterion or one of its ratings. If the title has to be truncated, the
/// description includes the full title.
fn texts(element: &Element, fallback: &str) -> (String, String) {
    let (short, long) = (element.value("description"), element.value("long_description"));
    // Canvas stores some descriptions as HTML.
    let long = if long.contains("</") || long.contains("<br") || long.contains("&#") || long.contains("&amp;") {
        Page::convert(long, &mut |address: &str| Some(address.to_owned())).markdown
    } else {
        long.to_owned()
    };
    let description = if short.len() > MAX_TITLE_BYTES { format!("{short}\n\n{long}") } else { long };
    (values::title(short, fallback), values::body(&description, MAX_DESCRIPTION_BYTES))
}

/// Scales the criteria's points so that their total changes from `from` to exactly `to`.
fn scale(criteria: &mut [Criterion], from: i64, to: i64) {
    // Round down to hundredths of a point.
    let part = |points: i64, from: i64, to: i64| {
        i64::try_from(i128::from(points) * i128::from(to) / i128::from(from.max(1)) / 100 * 100).unwrap_or(0)
    };
    let (mut sum, mut scaled_sum) = (0, 0);
    for criterion in criteria {
        let old = criterion.points;
        sum += old;
        criterion.points = if sum == from { to } else { part(sum, from, to) } - scaled_sum;
        scaled_sum += criterion.points;
        for level in &mut criterion.levels {
            level.points =
                if level.points == old { criterion.points } else { part(level.points, old, criterion.points) };
        }
    }
}
