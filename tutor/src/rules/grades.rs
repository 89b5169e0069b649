//! Answers questions such as "what is my grade?" from the cluster's data. Only posted grades are known here.

use lectern_client::v1;
use lectern_frontend::features::grading::course_grade::{current_grade, final_grade};
use lectern_frontend::text::{points, with_points};
use lectern_search::{content_words, stemmed};

use super::context::QuestionContext;
use super::dates;

/// The last line of an answer with grades.
pub(crate) const FOOTER: &str = "*Only posted grades count here. No language model has seen them.*";

const GRADE_WORDS: &str = "grade mark points score";
/// Phrases that ask for a grade without one of [`GRADE_WORDS`].
const GRADE_PHRASES: &[&str] = &[
    "how am i doing",
    "how did i do",
    "what did i get",
    "points did i get",
    "grade did i get",
    "am i passing",
    "am i failing",
    "where do i stand",
];
/// Other keywords that are allowed in a question about grades. Any remaining keywords are read as an assignment's name.
const OTHER_WORDS: &str = "all already average back check class course current currently doing earned failing far final \
                           last latest moment overall passing received right see stand total yet";
const MAX_GRADES: usize = 20;

/// Answers a question that only asks for the student's own grades. Returns `None` for any other question.
pub(crate) fn answer(asked: &QuestionContext) -> Option<String> {
    let stems = stemmed(&asked.text);
    let has = |phrase: &str| {
        let phrase = stemmed(phrase);
        stems.windows(phrase.len()).any(|words| words == phrase.as_slice())
    };
    let is_own = has("my") || has("i have") || has("i got") || has("i at") || has("i earned");
    let names_grade = GRADE_WORDS.split(' ').any(has);
    if !((is_own && names_grade) || GRADE_PHRASES.iter().copied().any(has)) || has("why") || has("can i earn") {
        return None;
    }
    let known = stemmed(&format!("{GRADE_WORDS} {OTHER_WORDS}"));
    let name: Vec<String> = content_words(&asked.text).into_iter().filter(|stem| !known.contains(stem)).collect();
    let is_graded = |assignment: &&v1::Assignment| assignment.mine.is_some_and(|mine| mine.score.is_some());
    let named = dates::named(&asked.assignments, &name).into_iter();
    let mut paragraphs = Vec::new();
    let lines: Vec<String> = if name.is_empty() {
        paragraphs.extend(asked.total.as_ref().and_then(describe_total));
        named.filter(is_graded).map(describe).collect()
    } else {
        named.map(describe).collect()
    };
    if lines.is_empty() && !name.is_empty() {
        return None;
    }
    let skipped = lines.len().saturating_sub(MAX_GRADES);
    paragraphs.push(match skipped {
        0 if lines.is_empty() => "None of your grades has been posted yet.".into(),
        0 => lines.join("\n"),
        _ => format!("{}\n- and {skipped} earlier grades", lines[skipped..].join("\n")),
    });
    Some(format!("{}\n\n{FOOTER}", paragraphs.join("\n\n")))
}

fn describe_total(total: &v1::CourseTotal) -> Option<String> {
    if total.r#override.is_some() || !total.override_label.is_empty() {
        return Some(format!("Your instructor has set your final grade: **{}**.", final_grade(total)));
    }
    total.current?;
    let (current, with_zeros) = (current_grade(total), final_grade(total));
    Some(format!("Your current grade is **{current}**. With all ungraded work counted as 0, it is {with_zeros}."))
}

pub(crate) fn describe(assignment: &v1::Assignment) -> String {
    let mine = assignment.mine.unwrap_or_default();
    let possible = assignment.settings.as_ref().map_or(0, |settings| settings.points_possible);
    let result = match mine.score {
        _ if mine.excused => "excused".into(),
        Some(score) => format!("{} of {}", points(score), with_points(possible)),
        None if mine.submitted_at_ms.is_some() => "submitted, and no grade is posted yet".into(),
        None => "no grade is posted".into(),
    };
    format!("- {}: {result}", dates::title(assignment))
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::super::context::tests::asking;
    use super::super::dates::tests::work;
    use super::*;

    fn ask(question: &str) -> Option<String> {
        let mut graded = work("hw1", "Homework 1", 1);
        graded.settings.as_mut().expect("settings").points_possible = 10 * POINT;
        graded.mine.as_mut().expect("the assignment has student data").score = Some(8 * POINT);
        let total = v1::CourseTotal { current: Some(8_000), r#final: Some(4_000), ..Default::default() };
        let assignments = vec![graded, work("hw2", "Homework 2", 9)];
        answer(&QuestionContext { assignments, total: Some(total), ..asking(question) })
    }

    #[test]
    fn general_grade_question_gets_course_grade() {
        let expected = format!(
            "Your current grade is **80%**. With all ungraded work counted as 0, it is 40%.\n\n\
             - Homework 1: 8 of 10 points\n\n{FOOTER}"
        );
        for question in ["my grade", "whats my grade so far?", "How am I doing?", "how many points do i have"] {
            assert_eq!(ask(question).as_ref(), Some(&expected), "{question}");
        }
    }

    #[test]
    fn question_naming_assignment_gets_its_grade() {
        assert!(ask("what did i get on hw1").expect("a grade").starts_with("- Homework 1: 8 of 10 points\n\n"));
        assert!(ask("my score for homework 2").expect("a grade").starts_with("- Homework 2: no grade is posted"));
    }

    #[test]
    fn unrelated_questions_are_not_answered_with_grades() {
        for question in [
            "how is my grade calculated",
            "how many points do I need to pass",
            "why is my result 0",
            "my result is wrong",
            "does style count for my grade",
            "why did i get only 8 points",
        ] {
            assert_eq!(ask(question), None, "{question}");
        }
    }
}
