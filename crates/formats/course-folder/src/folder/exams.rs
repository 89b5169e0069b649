//! Warns about quiz exams that students can take again and again.

use super::exposure::name_some;
use crate::course::Course;

/// Returns a warning that names the quiz exams with unlimited attempts, if there are any.
pub(super) fn warning(course: &Course) -> Option<String> {
    let exams = course.quizzes.iter().filter(|it| it.quiz.get("exam").and_then(toml::Value::as_bool) == Some(true));
    let is_unlimited = |slug: &String| course.assignments.iter().any(|it| it.slug == *slug && it.allowed_attempts == 0);
    let slugs: Vec<String> = exams.map(|it| it.assignment.clone()).filter(is_unlimited).collect();
    if slugs.is_empty() {
        return None;
    }
    Some(format!("these exams have unlimited attempts: {}; write `attempts = 1` in task.md", name_some(&slugs)))
}
