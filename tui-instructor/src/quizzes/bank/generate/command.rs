//! The subcommands `question generate` and `question review`.

use lectern_client::{Code, Reason};
use lectern_frontend::features::json;
use lectern_frontend::features::quizzes::quiz_json;
use lectern_frontend::session::{Change as _, Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::json;

use super::Plan;
use super::review::{Decline, Family, PracticeDrafts, approve, count_drafts, numbers};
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
        "drafted": progress.drafted, "variants": progress.variants, "skipped": progress.skipped, "notes": progress.notes,
        "waiting": waiting,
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
    let families = PracticeDrafts(course.clone()).run(session).await?;
    if !args.approve && args.decline.is_empty() {
        let mut drafts: Vec<&v1::Item> = families.iter().flat_map(Family::drafts).collect();
        drafts.sort_by_key(|draft| draft.number);
        let value = json::list("items", drafts.into_iter().map(quiz_json::item).collect());
        return session.show(value, || describe(&course, &families));
    }

    let (declined, mut approved) = split(&families, &args.decline);
    let decline = Decline { course: course.clone(), numbers: numbers(&declined) };
    if let Some(number) = args.decline.iter().find(|number| !decline.numbers.contains(number)) {
        let message = format!("{course} has no practice draft {number}. Nothing was changed");
        return Err(Error::refused(Code::NotFound, Reason::NotFound, message));
    }

    let mut lines = Vec::new();
    if !declined.is_empty() {
        decline.apply(session).await?;
        lines.push(format!("Declined {}.", count_drafts(&declined)));
    }

    if !args.approve {
        approved.clear();
    } else if approved.is_empty() {
        lines.push("No practice drafts are left to approve.".into());
    } else {
        let released = approve(&course, &approved).apply(session).await?;
        lines.push(format!("Approved {}.", count_drafts(&approved)));
        lines.push(bank::describe_release(&course, &released));
    }
    session.show(json!({ "approved": numbers(&approved), "declined": numbers(&declined) }), || lines.join(" "))
}

/// Returns the drafts to decline, and the others. A declined draft takes its variants with it.
fn split<'a>(families: &'a [Family], named: &[u32]) -> (Vec<&'a v1::Item>, Vec<&'a v1::Item>) {
    let mut declined = Vec::new();
    let mut others = Vec::new();
    for family in families {
        let is_declined = !family.is_approved && named.contains(&family.question.number);
        for draft in family.drafts() {
            if is_declined || named.contains(&draft.number) {
                declined.push(draft);
            } else {
                others.push(draft);
            }
        }
    }
    (declined, others)
}

fn describe(course: &str, families: &[Family]) -> String {
    if families.is_empty() {
        return format!("No practice drafts. To make some: question generate {course}");
    }

    let mut parts = Vec::new();
    for family in families {
        let Some(content) = &family.question.content else { continue };
        parts.push(format!("## {}: {}, difficulty {}", family.title(), content.topics.join(", "), content.difficulty));
        parts.push(family.markdown());
    }
    parts.push(format!("To release them: question review {course} --approve [--decline NUMBERS]"));
    text::clean_body(&parts.join("\n\n"))
}
