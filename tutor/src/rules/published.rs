//! Reuses answers that the staff have published. If a student's question matches a published question, the published
//! answer is shown verbatim and the model isn't called.

use lectern_client::v1;
use lectern_search::question_similarity;

use super::context::QuestionContext;

/// The maximum length of a student's message that can match a published question. A published question is only one
/// line, so it can't cover everything in a longer message.
const MAX_QUESTION_BYTES: usize = 1_000;

/// Returns the reply body and metadata if the staff have published an answer to this question.
pub(crate) fn answer(asked: &QuestionContext) -> Option<(String, v1::TutorAnswer)> {
    let v1::PublishedAnswer { number, question, answer, assignment_slug } = best_match(asked)?;
    let thread = format!("{}/{number}", asked.course);
    let about = if assignment_slug.is_empty() { String::new() } else { format!(" about {assignment_slug}") };
    let body = format!(
        "**The staff have answered this question{about} in {thread}:** {question}\n\n{}\n\n\
         *This is the staff's answer. If you meant something else, ask again in this thread.*",
        answer.trim()
    );
    let citation = v1::Citation { material_title: format!("Thread {thread}"), verified: true, ..Default::default() };
    let (citations, end) = (vec![citation], v1::TutorEnd::Quoted.into());
    Some((body, v1::TutorAnswer { citations, end, published_thread: *number, ..Default::default() }))
}

/// Returns the published answer whose question is most similar to the student's question. On a tie, returns the latest
/// answer.
///
/// Only a thread's first message is matched. Later messages depend on earlier ones, and may say that the staff's answer
/// didn't help.
fn best_match(asked: &QuestionContext) -> Option<&v1::PublishedAnswer> {
    if !asked.history.is_empty() {
        return None;
    }
    let about = asked.assignment.as_ref().map(|assignment| assignment.slug.as_str());
    let matches_assignment = |published: &&v1::PublishedAnswer| {
        published.assignment_slug.is_empty() || about.is_none_or(|slug| slug == published.assignment_slug)
    };
    // The first line is the title, and often the whole question.
    let mut texts = vec![asked.text.lines().next().unwrap_or_default(), asked.text.as_str()];
    texts.dedup();
    texts.retain(|text| text.len() <= MAX_QUESTION_BYTES);
    let scored = asked.published.iter().filter(matches_assignment).filter_map(|published| {
        let score = texts.iter().filter_map(|text| question_similarity(text, &published.question)).reduce(f32::max)?;
        Some((score, published))
    });
    scored.rev().max_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, published)| published)
}

#[cfg(test)]
mod tests {
    use super::super::context::tests::empty_question;
    use super::*;
    use crate::model::request::Turn;

    fn asked(text: &str) -> QuestionContext {
        let published = |number, question: &str, slug: &str| v1::PublishedAnswer {
            number,
            question: question.into(),
            answer: "So.".into(),
            assignment_slug: slug.into(),
        };
        let published = vec![
            published(9, "When does a nested while loop end?", ""),
            published(8, "When does a while loop end?", ""),
            published(7, "When does a while loop end?", ""),
            published(6, "How do I begin part 2?", "hw1"),
        ];
        QuestionContext { text: text.into(), published, ..empty_question() }
    }

    fn number(asked: &QuestionContext) -> Option<u64> {
        answer(asked).map(|(_, answer)| answer.published_thread)
    }

    /// The latest answer wins a tie, and follow-up messages never match.
    #[test]
    fn first_message_gets_closest_published_answer() {
        let first = asked("when do while loops end\nMine prints numbers for hours on my laptop.");
        assert_eq!(number(&first), Some(8));
        assert_eq!(number(&QuestionContext { history: vec![Turn::Tutor("So.".into())], ..first }), None);
        assert_eq!(number(&asked("What is a list?")), None);
    }

    #[test]
    fn ignores_answers_about_other_assignments() {
        let about = |slug: &str| {
            let assignment = Some(v1::Assignment { slug: slug.into(), ..Default::default() });
            number(&QuestionContext { assignment, ..asked("how to begin part 2") })
        };
        assert_eq!((about("hw1"), about("hw2")), (Some(6), None));
        let (body, _) = answer(&asked("how to begin part 2")).expect("a question without an assignment matches");
        assert!(body.starts_with("**The staff have answered this question about hw1 in cs101/6:**"), "{body}");
    }
}
