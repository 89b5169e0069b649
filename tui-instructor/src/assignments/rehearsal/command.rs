//! The `quiz try` subcommand.

use std::collections::BTreeSet;

use clap::Args;
use lectern_frontend::features::quizzes::{quiz, quiz_json};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, ItemKind};
use lectern_tui_kit::quiz::is_complete;
use serde_json::json;

use super::attempt::Attempt;
use crate::assignments::blueprint::Load;

/// The arguments of `quiz try`.
#[derive(Args, Debug)]
pub struct TryArgs {
    /// The quiz, such as `cs101/quiz1`.
    quiz: AssignmentRef,
    /// An answer to score, such as 1=2, 2=1,3 or 3=Lovelace; may be given several times.
    #[arg(long = "answer", value_name = "QUESTION=ANSWER")]
    answers: Vec<String>,
    /// Another number gives other random questions and another order.
    #[arg(long, default_value_t = 1)]
    draw: u32,
}

pub async fn run(args: TryArgs, session: &Session) -> Result<()> {
    let blueprint = Load(args.quiz.clone()).run(session).await?;
    if blueprint.entries().is_empty() {
        return Err(Error::usage(format!("{} has no quiz questions that you can see", args.quiz)));
    }
    let mut attempt = Attempt::draw(&blueprint, args.draw.into());
    for typed in &args.answers {
        answer(&mut attempt.questions, typed)?;
    }
    let is_scored = !args.answers.is_empty();
    if is_scored {
        attempt.finish();
    }
    let value = json!({
        "questions": attempt.questions.iter().map(quiz_json::question).collect::<Vec<_>>(),
        "score": is_scored.then(|| text::points(attempt.score())),
        "points_possible": text::points(attempt.points_possible()),
    });
    session.show(value, || {
        let end = if is_scored {
            format!("{}. Nothing was saved.", attempt.summary())
        } else {
            "To get a score, add answers such as --answer 1=2.".into()
        };
        format!("{}\n\n{end}", quiz::describe_questions(&attempt.questions))
    })
}

fn answer(questions: &mut [v1::Question], typed: &str) -> Result<()> {
    let count = questions.len();
    let unknown =
        || Error::usage(format!("`{typed}` names no question; write NUMBER=ANSWER, with a number from 1 to {count}"));
    let (number, given) = typed.split_once('=').ok_or_else(unknown)?;
    let question = questions.iter_mut().find(|it| number.parse() == Ok(it.number)).ok_or_else(unknown)?;
    let answer = quiz::parse_answer(question.kind(), given).map_err(Error::usage)?;
    let options = question.options.len();
    let valid: BTreeSet<&u32> = answer.chosen.iter().filter(|it| (1..=options).contains(&(**it as usize))).collect();
    if valid.len() < answer.chosen.len()
        || !is_complete(question, &answer)
        || (question.kind() == ItemKind::Choice && valid.len() > 1)
    {
        let wanted = match question.kind() {
            ItemKind::Choice => "one",
            ItemKind::Ordering => "each",
            _ => "some",
        };
        return Err(Error::usage(format!("question {number} takes {wanted} of the options 1 to {options}")));
    }
    question.answer = Some(answer);
    Ok(())
}
