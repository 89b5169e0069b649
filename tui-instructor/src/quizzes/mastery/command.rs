//! The `mastery` subcommands, which show how well students know each topic.

use lectern_frontend::features::json;
use lectern_frontend::features::quizzes::practice;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::MasteryCommand;
use super::{NO_TOPICS, Topics};

pub async fn run(command: MasteryCommand, session: &Session) -> Result<()> {
    match command {
        MasteryCommand::Show { course, user } => practice::show_mastery(&course, &user, session).await,
        MasteryCommand::Map { course } => map(&course, session).await,
    }
}

async fn map(course: &CourseArg, session: &Session) -> Result<()> {
    let topics = Topics::of(course).run(session).await?;
    session.show(json::list("topics", topics.iter().map(topic_json).collect()), || {
        let rows = topics.iter().map(|topic| {
            let percent = topic.percent.map_or_else(|| "–".into(), |percent| format!("{percent}%"));
            let format_share =
                |part: u32| if topic.students == 0 { "–".into() } else { format!("{part} of {}", topic.students) };
            let answers = format!("{} of {}", topic.right, topic.answers);
            vec![
                text::clean(&topic.topic),
                percent,
                format_share(topic.struggling),
                format_share(topic.secure),
                answers,
            ]
        });
        let columns = [cut("topic"), keep("mean"), keep("struggling"), spare("secure"), spare("right answers")];
        text::table(&columns, rows, NO_TOPICS)
    })
}

fn topic_json(topic: &v1::TopicStanding) -> Value {
    json!({
        "topic": topic.topic, "answers": topic.answers, "right": topic.right, "students": topic.students,
        "struggling": topic.struggling, "secure": topic.secure, "percent": topic.percent,
    })
}
