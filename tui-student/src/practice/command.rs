//! The `practice` subcommands, which fetch and answer practice questions.

use lectern_client::{Code, Reason};
use lectern_frontend::features::quizzes::{practice, quiz, rounds};
use lectern_frontend::session::{Error, Query as _, Result, Session};

use super::args::PracticeCommand;
use crate::practice::{NextQuestion, Passage};

pub async fn run(command: PracticeCommand, session: &Session) -> Result<()> {
    match command {
        PracticeCommand::Topics { course } => rounds::show_topics(&course.to_string(), session).await,
        PracticeCommand::Next { course, topic } => {
            let asked = NextQuestion { course: course.to_string(), topic }.run(session).await?;
            session.show(practice::question_json(&asked), || practice::describe_question(&course.to_string(), &asked))
        }
        PracticeCommand::Answer { course, number, answer } => {
            submit_answer(&course.to_string(), number, &answer.join(" "), session).await
        }
    }
}

async fn submit_answer(course: &str, number: u32, typed: &str, session: &Session) -> Result<()> {
    // Fetch the pending question first, because its kind determines how the answer is parsed.
    let asked = NextQuestion { course: course.into(), topic: String::new() }.run(session).await?;
    if asked.number != number {
        let message = format!("question {number} is not the current question; answer question {}", asked.number);
        return Err(Error::refused(Code::FailedPrecondition, Reason::WrongState, message));
    }
    let question = asked.question.clone().unwrap_or_default();
    if quiz::non_numeric_warning(question.kind(), typed).is_some() {
        return Err(Error::usage(super::NOT_A_NUMBER));
    }

    let answer = quiz::parse_answer(question.kind(), typed).map_err(Error::usage)?;
    let answered = session.call(super::answer(course, number, answer)).await?;
    let passage = match Passage::after(course, &asked, &answered) {
        Some(passage) => passage.run(session).await?,
        None => None,
    };
    session.show(practice::answer_json(&answered, passage.as_ref()), || {
        let mut lines = practice::describe_answer(&answered, &question.options);
        lines.extend(passage.iter().flat_map(practice::describe_passage));
        lines.extend(rounds::describe_end(&answered));
        lines.join("\n")
    })
}
