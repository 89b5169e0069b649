//! The `thread stuck` and `thread preview` subcommands.

use lectern_frontend::features::json;
use lectern_frontend::features::messages::tutor::answer_labels;
use lectern_frontend::session::{Query as _, Result, Session, input};
use lectern_proto::v1;
use lectern_tui_kit::widgets::table;
use serde_json::{Value, json};

use super::args::TutorCommand;
use super::columns::columns;
use super::{Difficulties, NOBODY_STUCK, Persona, Preview, Row, preview_text};

pub async fn run(command: TutorCommand, session: &Session) -> Result<()> {
    match command {
        TutorCommand::Stuck { course, days } => {
            let found = Difficulties { course: course.to_string(), days }.run(session).await?;
            session.show(to_json(&found), || table::print(&columns(), &Row::all(&found), NOBODY_STUCK))
        }
        TutorCommand::Preview { scope, question, persona } => {
            let question = input::text_or_stdin(&question)?;
            let mut values = Vec::new();
            let mut texts = Vec::new();
            let mut previous = None;
            for persona in persona.map_or(Persona::ALL.to_vec(), |only| vec![only]) {
                let preview = Preview {
                    course: scope.course.clone(),
                    assignment: scope.assignment.clone(),
                    question: question.clone(),
                    persona,
                };
                let message = preview.run(session).await?;

                let answer = message.tutor.as_ref().map(json::tutor_answer);
                values.push(json!({"student": persona.name(), "body": message.body, "answer": answer}));
                let heading =
                    [vec![format!("To a {} student", persona.name())], answer_labels(&message)].concat().join(" · ");
                texts.push(format!("{heading}\n\n{}", preview_text(&message, previous.as_ref())));
                previous = Some(message);
            }
            session.show(json::list("previews", values), || texts.join("\n\n"))
        }
    }
}

fn to_json(found: &v1::GetDifficultiesResponse) -> Value {
    let topic = |it: &v1::DifficultTopic| json!({"topic": it.topic, "asking": it.asking, "struggling": it.struggling});
    let test = |it: &v1::DifficultTest| {
        json!({
            "assignment": it.assignment_slug, "name": it.name, "failing": it.failing, "tested": it.tested,
        })
    };
    let question =
        |it: &v1::UnansweredQuestion| json!({"text": it.text, "thread": it.thread.as_ref().map(|it| it.number)});
    json!({
        "topics": found.topics.iter().map(topic).collect::<Vec<_>>(),
        "tests": found.tests.iter().map(test).collect::<Vec<_>>(),
        "questions": found.questions.iter().map(question).collect::<Vec<_>>(),
    })
}
