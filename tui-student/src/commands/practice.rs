//! The `practice` subcommands, which fetch and answer practice questions.

use lectern_cli::quizzes::{practice, quiz};
use lectern_client::Code;
use lectern_proto::v1;
use lectern_session::{Error, Result, Session};

use crate::cli::PracticeCommand;

pub async fn run(command: PracticeCommand, session: &Session) -> Result<()> {
    match command {
        PracticeCommand::Next { course, topic } => {
            let asked = fetch_question(&course.to_string(), topic, session).await?;
            session.show(practice::question_json(&asked), || practice::describe_question(&course.to_string(), &asked))
        }
        PracticeCommand::Answer { course, number, answer } => {
            submit_answer(&course.to_string(), number, &answer.join(" "), session).await
        }
    }
}

async fn fetch_question(course: &str, topic: String, session: &Session) -> Result<v1::PracticeQuestion> {
    let request = v1::PractiseRequest { course: course.into(), topic };
    Ok(session.call(request).await?.question.unwrap_or_default())
}

async fn submit_answer(course: &str, number: u32, typed: &str, session: &Session) -> Result<()> {
    // Fetch the pending question first, because its kind determines how the answer is parsed.
    let asked = fetch_question(course, String::new(), session).await?;
    if asked.number != number {
        let message = format!("question {number} is not the current question; answer question {}", asked.number);
        return Err(Error::refused(Code::FailedPrecondition, "WRONG_STATE", message));
    }
    let question = asked.question.clone().unwrap_or_default();
    let answer = quiz::parse_answer(question.kind(), typed).map_err(Error::usage)?;
    let request = v1::AnswerPracticeRequest { course: course.into(), number, answer: Some(answer) };
    let answered = session.call(request).await?;
    let topic = asked.topics.first().map_or("", String::as_str);
    let passage = match practice::passage_query(&asked, &answered) {
        Some(query) => practice::find_passage(session, course, &query, topic).await,
        None => None,
    };
    session.show(practice::answer_json(&answered, passage.as_ref()), || {
        let mut lines = practice::describe_answer(&answered, &question.options);
        lines.extend(passage.iter().flat_map(practice::describe_passage));
        lines.join("\n")
    })
}
