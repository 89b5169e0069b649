//! The `thread` subcommands, which read, answer and moderate discussion threads.

use lectern_frontend::features::json;
use lectern_frontend::features::messages::{published, threads, tutor};
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use crate::messages::threads::args::ThreadCommand;
use crate::messages::to_students::describe_sent;

pub async fn run(command: ThreadCommand, session: &Session) -> Result<()> {
    match command {
        ThreadCommand::Talk(command) => threads::thread(command, session).await,
        ThreadCommand::Endorse(command) => tutor::endorse(command, session).await,
        ThreadCommand::Tutor(command) => crate::messages::tutor::command::run(command, session).await,
        ThreadCommand::Message { scope, students, title, body } => {
            let (course, assignment) = (scope.course, scope.assignment);
            let request =
                v1::MessageStudentsRequest { course: course.clone(), assignment, students, title, body: body.read()? };
            let numbers = session.call(request).await?.thread_numbers;
            session.show(serde_json::json!({"course": course, "threads": numbers}), || describe_sent(&course, &numbers))
        }
        ThreadCommand::Publish(args) => published::publish(args, session).await,
        ThreadCommand::Hide { thread, message, withdraw, reason } => {
            let (course, number) = (thread.course.clone(), thread.number);
            let request = v1::HideMessageRequest { course, number, message, withdraw, reason: reason.reason };
            let changed = session.call(request).await?.thread.unwrap_or_default();
            session.show(json::thread(&changed), || {
                let state =
                    if withdraw { "is shown again" } else { "is hidden: only its author and the staff can read it" };
                format!("Message {message} of {thread} {state}.")
            })
        }
        ThreadCommand::MakePrivate { thread, reason } => {
            let (course, number) = (thread.course.clone(), thread.number);
            let request = v1::MakeThreadPrivateRequest { course, number, reason: reason.reason };
            let changed = session.call(request).await?.thread.unwrap_or_default();
            session.show(json::thread(&changed), || {
                format!("Only the student who asked and the staff can see {thread} now.")
            })
        }
    }
}
