//! The subcommands `question generate` and `question review`.

use lectern_client::{Code, Reason};
use lectern_features::json;
use lectern_features::quizzes::quiz_json;
use lectern_proto::v1;
use lectern_session::{Change as _, Error, Query as _, Result, Session};
use lectern_text as text;
use serde_json::json;

use super::{Plan, PracticeDrafts, with_answer};
use crate::quizzes::bank;
use crate::quizzes::bank::args::{GenerateArgs, ReviewArgs};

pub async fn generate(args: GenerateArgs, session: &Session) -> Result<()> {
    let course = args.course.to_string();
    let per_difficulty = if args.no_model { 0 } else { args.per_difficulty };
    let plan = Plan { course: course.clone(), materials: args.materials, per_difficulty };

    let mut progress = plan.run(session).await?;
    while let Some(step) = progress.step() {
        if !session.is_json() {
            session.note(&progress.status());
        }
        match step.apply(session).await {
            Ok(outcome) => progress.finish(outcome),
            Err(error) => progress.fail(error.reason(), &error.to_string()),
        }
    }

    let waiting = PracticeDrafts(course.clone()).run(session).await?.len();
    if let Some(problem) = &progress.problem {
        let saved = progress.status();
        return Err(Error::environment(format!("{problem}. {saved} Run the command again for the rest")));
    }

    let value = json!({
        "drafted": progress.drafted, "skipped": progress.skipped, "notes": progress.notes, "waiting": waiting,
    });
    session.show(value, || {
        let mut lines = vec![progress.status()];
        lines.extend(progress.skipped.iter().map(|(reason, count)| format!("{count:>5} skipped: {}", reason.label())));
        lines.extend(progress.notes.iter().cloned());
        if waiting > 0 {
            lines.push(format!("To review {}: question review {course}", text::count(waiting, "draft", "drafts")));
        }
        lines.join("\n")
    })
}

pub async fn review(args: ReviewArgs, session: &Session) -> Result<()> {
    let course = args.course.to_string();
    let drafts = PracticeDrafts(course.clone()).run(session).await?;
    if !args.approve && args.decline.is_empty() {
        let value = json::list("items", drafts.iter().map(quiz_json::item).collect());
        return session.show(value, || describe(&course, &drafts));
    }

    let (declined, mut approved): (Vec<u32>, Vec<u32>) =
        drafts.iter().map(|item| item.number).partition(|number| args.decline.contains(number));
    if let Some(number) = args.decline.iter().find(|number| !declined.contains(number)) {
        let message = format!("{course} has no practice draft {number}. Nothing was changed");
        return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
    }

    let mut lines = Vec::new();
    for number in &declined {
        bank::archive(&course, *number, true).apply(session).await?;
    }
    if !declined.is_empty() {
        lines.push(format!("Declined {}.", text::count(declined.len(), "draft", "drafts")));
    }

    if !args.approve {
        approved.clear();
    } else if approved.is_empty() {
        lines.push("No practice drafts are left to approve.".into());
    } else {
        let released = super::approve(&course, approved.clone()).apply(session).await?;
        lines.push(format!("Approved {}.", text::count(approved.len(), "draft", "drafts")));
        lines.push(bank::describe_release(&course, &released));
    }
    session.show(json!({ "approved": approved, "declined": declined }), || lines.join(" "))
}

fn describe(course: &str, drafts: &[v1::Item]) -> String {
    if drafts.is_empty() {
        return format!("No practice drafts. To make some: question generate {course}");
    }

    let mut parts = Vec::new();
    for draft in drafts {
        let Some(content) = &draft.content else { continue };
        parts.push(format!(
            "## Draft {}: {}, difficulty {}",
            draft.number,
            content.topics.join(", "),
            content.difficulty
        ));
        parts.push(with_answer(content));
    }
    parts.push(format!("To release them: question review {course} --approve [--decline NUMBERS]"));
    text::clean_body(&parts.join("\n\n"))
}
