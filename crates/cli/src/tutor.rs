//! Subcommands for asking the staff or the tutor a question, and for showing and reviewing the tutor's answers.

use std::collections::HashSet;

use clap::{Args, Subcommand};
use lectern_client::v1::ask_event::Event;
use lectern_client::{TUTOR_AWAY, citation_label, merge_citations, model_disclaimer};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::args::{NumberedArg, ScopeArg};
use crate::{Error, Result, Session, input, json, output, text};

/// A title derived from a question is truncated to this many bytes.
const MAX_TITLE_BYTES: usize = 100;

/// The text that students see while an answer waits for approval.
pub const HELD: &str = "The tutor has answered. One of the course's staff looks at it before you read it.";

/// Describes how much help an answer gives, such as "a hint". Returns `None` for an unknown level.
pub fn describe_level(level: &str) -> Option<&'static str> {
    Some(match level {
        "hint" => "a hint",
        "guiding_question" => "a guiding question",
        "concept" => "the concept",
        "analogous_example" => "a similar example",
        "full_explanation" => "a full explanation",
        _ => return None,
    })
}

/// Describes the highest level of help that the tutor may give on an assignment. Returns `None` if no limit is set.
pub fn describe_ceiling(ceiling: v1::TutorCeiling) -> Option<&'static str> {
    Some(match ceiling {
        v1::TutorCeiling::Unspecified => return None,
        v1::TutorCeiling::Off => "does not answer until the work is over",
        v1::TutorCeiling::Hint => "gives hints, and no more until the work is over",
        v1::TutorCeiling::GuidingQuestion => "gives hints and guiding questions until the work is over",
        v1::TutorCeiling::Concept => "goes as far as the concept until the work is over",
        v1::TutorCeiling::AnalogousExample => "goes as far as a similar example until the work is over",
    })
}

/// Returns labels that say where an answer came from and who reviewed it.
///
/// A tutor's answer is labelled with its source and its review status. The source is either a quotation or a language
/// model. A model's answer is also labelled with its level of help. A student's answer is labelled only with the person
/// who endorsed it.
pub fn answer_labels(message: &v1::ThreadMessage) -> Vec<String> {
    let Some(answer) = &message.tutor else {
        return message.endorsed_by.iter().map(|by| format!("endorsed by {}", text::clean(&by.name))).collect();
    };
    let mut labels = Vec::new();
    if is_model_written(answer) {
        labels.push("a language model".to_owned());
        labels.extend(describe_level(&answer.level).map(str::to_owned));
    } else if answer.style == lectern_diagnosis::RULES_STYLE {
        labels.push("by rules, without a language model".into());
    } else if answer.published_thread > 0 {
        labels.push("the staff's answer, word for word".into());
    } else if answer.end() == v1::TutorEnd::Quoted {
        let is_from_records = answer.citations.is_empty();
        labels.push(if is_from_records { "the course's records" } else { "pages of the course, word for word" }.into());
    }
    if answer.confidence() == v1::TutorConfidence::Unsure {
        labels.push("not sure".into());
    }
    if message.held {
        labels.push("waits for approval".into());
    }
    match (&message.corrected_by, &message.endorsed_by) {
        (Some(by), _) => labels.push(format!("corrected by {}", text::clean(&by.name))),
        (None, Some(by)) => labels.push(format!("endorsed by {}", text::clean(&by.name))),
        (None, None) => {}
    }
    labels
}

/// The arguments of `ask`.
#[derive(Args, Debug)]
pub struct AskArgs {
    /// `cs101`, or `cs101/hw3` for a question on an assignment.
    pub scope: ScopeArg,
    /// Your question (Markdown); `-` for standard input.
    pub question: String,
    /// Ask the tutor instead of the course's staff. The staff can read what you ask the tutor.
    #[arg(long)]
    pub tutor: bool,
    /// Continue in the thread with this number. The question `example`, `in full` or `short` gets the tutor's last
    /// answer in that style.
    #[arg(long, value_name = "NUMBER")]
    pub thread: Option<u64>,
}

/// Subcommands with which students pass a question from the tutor to the staff.
#[derive(Subcommand, Debug)]
pub enum HandOverCommand {
    /// Ask the course's staff a question that you already asked the tutor.
    HandOver {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
    },
}

/// Subcommands with which the staff review answers.
#[derive(Subcommand, Debug)]
pub enum EndorseCommand {
    /// Endorse an answer written by the tutor or a student. If the answer is waiting for approval, this releases it.
    ///
    /// With --withdraw, the tutor stops showing a published answer.
    Endorse {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
        /// The answer's number in the thread.
        message: u32,
        /// Withdraw your endorsement.
        #[arg(long)]
        withdraw: bool,
    },
    /// Replace the text of a tutor's answer or a published answer, and release the answer. The staff can still read the
    /// original text.
    Correct {
        /// The thread, such as `cs101/12`.
        thread: NumberedArg,
        /// The answer's number in the thread.
        message: u32,
        /// The new text (Markdown); `-` for standard input.
        text: String,
        /// The revision that your correction is based on, from `thread show --json`. The correction is refused if the
        /// answer has changed since then.
        #[arg(long)]
        base: Option<u32>,
    },
}

/// Posts a question to the staff or the tutor. With `--tutor`, also prints the tutor's answer.
pub async fn ask(args: AskArgs, session: &Session) -> Result<()> {
    session.require_token()?;
    let AskArgs { scope, question, tutor, thread } = args;
    let body = input::text_or_stdin(&question)?;
    let course = scope.course.clone();
    let number = match thread {
        Some(number) => {
            session.call(v1::ReplyThreadRequest { course: course.clone(), number, body }).await?;
            number
        }
        None => create_thread(scope, body, tutor, session).await?.number,
    };
    if tutor {
        return stream_answer(&course, number, session).await.inspect_err(|_| {
            output::note(&format!("Your question is saved in {course}/{number}. To continue there: --thread {number}"));
        });
    }
    session.show(json!({"course": course, "number": number}), || {
        format!("Sent to the course's staff as {course}/{number}. To read the answer: thread show {course}/{number}")
    })
}

async fn create_thread(scope: ScopeArg, body: String, tutor: bool, session: &Session) -> Result<v1::Thread> {
    let asked_of = if tutor { v1::AskedOf::Tutor } else { v1::AskedOf::Instructor };
    let request = v1::CreateThreadRequest {
        course: scope.course,
        assignment: scope.assignment,
        title: title(&body),
        body,
        visibility: v1::ThreadVisibility::Private.into(),
        asked_of: asked_of.into(),
        ..Default::default()
    };
    Ok(session.call(request).await?.thread.unwrap_or_default())
}

/// Derives a title from the first line of a question.
fn title(question: &str) -> String {
    let line = question.trim().lines().next().unwrap_or_default();
    let line = line.trim_start_matches(['#', ' ']).trim();
    if line.len() <= MAX_TITLE_BYTES {
        line.to_owned()
    } else {
        format!("{}…", &line[..line.floor_char_boundary(MAX_TITLE_BYTES)])
    }
}

/// Prints the tutor's answer as it streams in. With `--json`, prints one object per event, and the last object contains
/// the saved answer.
pub async fn stream_answer(course: &str, number: u64, session: &Session) -> Result<()> {
    let mut events = session.client().ask_tutor(course, number).await?;
    let mut streamed = String::new();
    loop {
        let Some(event) = events.next().await? else {
            return Err(Error::unavailable(
                TUTOR_AWAY,
                "the connection to the tutor broke before the end of the answer",
            ));
        };
        if session.is_json() {
            output::show(true, event_json(course, number, &event), String::new);
        } else {
            print_event(course, number, &event, &streamed);
        }
        if let Event::Piece(piece) = &event {
            streamed += &piece.text;
        }
        if let Event::Done(_) = event {
            return Ok(());
        }
    }
}

/// Prints one event of the answer stream. `streamed` is the part of the answer that is already on screen.
fn print_event(course: &str, number: u64, event: &Event, streamed: &str) {
    match event {
        Event::Waiting(0) => output::note("It is your turn."),
        Event::Waiting(1) => output::note("1 question is ahead of yours."),
        Event::Waiting(ahead) => output::note(&format!("{ahead} questions are ahead of yours.")),
        Event::Excerpts(found) => {
            output::note("Found in your course:");
            let mut seen = HashSet::new();
            for location in found.excerpts.iter().map(excerpt_location).filter(|location| seen.insert(location.clone()))
            {
                output::note(&format!("  {location}"));
            }
        }
        Event::Piece(piece) => {
            let gap = if streamed.is_empty() { "\n" } else { "" };
            output::bytes(format!("{gap}{}", text::clean_body(&piece.text)).as_bytes());
        }
        Event::Done(done) if done.held => {
            output::bytes(format!("\n{HELD}\n\n").as_bytes());
            output::note(&format!("It will appear in {course}/{number}."));
        }
        Event::Done(done) => {
            let answer = done.answer.clone().unwrap_or_default();
            let gap = if streamed.is_empty() || streamed.ends_with("\n\n") { "\n" } else { "\n\n" };
            output::bytes(
                format!("{gap}{}\n\n", text::clean_body(remaining_text(done, streamed).trim_start())).as_bytes(),
            );
            if let Some(level) = describe_level(&answer.level).filter(|_| is_model_written(&answer)) {
                output::note(&format!("The tutor gave {level}."));
            }
            output::note(&format!(
                "Saved in {course}/{number}. To ask your instructor: lectern-student thread hand-over {course}/{number}"
            ));
        }
    }
}

/// Returns the text that remains to be printed once the answer is complete. `streamed` is already on screen.
///
/// If a model's answer was streamed, only its sources remain to be printed. If the model stopped early, a quotation
/// replaces the answer, and any unprinted part of that quotation is returned.
fn remaining_text(done: &v1::AnswerDone, streamed: &str) -> String {
    match &done.answer {
        Some(answer) if !streamed.is_empty() && is_model_written(answer) => format_sources(answer),
        _ => done.body.strip_prefix(streamed).unwrap_or(&done.body).to_owned(),
    }
}

/// Returns true if a language model wrote the answer. Other answers quote the course, or say that nothing was found.
fn is_model_written(answer: &v1::TutorAnswer) -> bool {
    !matches!(answer.end(), v1::TutorEnd::Quoted | v1::TutorEnd::NothingFound)
}

fn excerpt_location(excerpt: &v1::Excerpt) -> String {
    let citation = excerpt.citation.clone().unwrap_or_default();
    // Don't repeat the title. In a syllabus or an announcement, the section's name already begins with it.
    let title = if excerpt.section.starts_with(&format!("{}: ", citation.material_title)) {
        excerpt.section.clone()
    } else if excerpt.section == citation.material_title {
        citation.material_title
    } else {
        format!("{} – {}", citation.material_title, excerpt.section)
    };
    text::clean(&citation_label(&title, &citation.pages))
}

fn format_sources(answer: &v1::TutorAnswer) -> String {
    let source = |(at, citation): (usize, &v1::Citation)| {
        let unverified_note = if citation.verified { "" } else { " (not confirmed by it)" };
        let location = citation_label(&citation.material_title, &citation.pages);
        let slug = &citation.material_slug;
        // A syllabus or an assignment has no material slug, so `material read` cannot open it.
        let read_hint = if slug.is_empty() { String::new() } else { format!("  (material read, {slug})") };
        format!("[{}] {location}{unverified_note}{read_hint}", at + 1)
    };
    let (locations, _) = merge_citations(&answer.citations);
    let caution = model_disclaimer(locations.len()).to_owned();
    let lines: Vec<String> = [caution].into_iter().chain(locations.iter().enumerate().map(source)).collect();
    lines.join("\n")
}

fn event_json(course: &str, number: u64, event: &Event) -> Value {
    match event {
        Event::Waiting(ahead) => json!({"event": "waiting", "before": ahead}),
        Event::Excerpts(found) => {
            let excerpt = |it: &v1::Excerpt| json!({"citation": it.citation.as_ref().map(json::citation), "section": it.section, "text": it.text});
            json!({"event": "excerpts", "excerpts": found.excerpts.iter().map(excerpt).collect::<Vec<_>>()})
        }
        Event::Piece(piece) => json!({"event": "piece", "text": piece.text, "unverified": piece.unverified}),
        Event::Done(done) => json!({
            "event": "done", "course": course, "number": number, "message": done.message, "body": done.body,
            "held": done.held,
            "answer": done.answer.as_ref().map(json::tutor_answer),
        }),
    }
}

/// Forwards a question from the tutor to the course's staff.
pub async fn hand_over(command: HandOverCommand, session: &Session) -> Result<()> {
    let HandOverCommand::HandOver { thread } = command;
    let request = v1::AskInstructorRequest { course: thread.course.clone(), number: thread.number };
    let changed = session.call(request).await?.thread.unwrap_or_default();
    session.show(json::thread(&changed), || format!("{thread} is now with the course's staff."))
}

/// Endorses or corrects an answer.
pub async fn endorse(command: EndorseCommand, session: &Session) -> Result<()> {
    let (thread, message, withdraw, body, base_revision) = match command {
        EndorseCommand::Endorse { thread, message, withdraw } => (thread, message, withdraw, String::new(), None),
        EndorseCommand::Correct { thread, message, text, base } => {
            (thread, message, false, validate_correction(input::text_or_stdin(&text)?)?, base)
        }
    };
    let corrected = !body.is_empty();
    let (course, number) = (thread.course.clone(), thread.number);
    let request = v1::EndorseAnswerRequest { course, number, message, withdraw, body, base_revision };
    let changed = session.call(request).await?.message.unwrap_or_default();
    session.show(json::message(&changed), || {
        if corrected {
            format!("Answer {message} of {thread} has your text now.")
        } else if withdraw {
            format!("Answer {message} of {thread} is no longer endorsed.")
        } else {
            format!("You endorsed answer {message} of {thread}.")
        }
    })
}

/// Rejects an empty correction. The server would treat it as an endorsement, and release the tutor's text unchanged.
fn validate_correction(text: String) -> Result<String> {
    if text.trim().is_empty() {
        return Err(Error::usage("the correction is empty; the answer was not changed"));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_blank_correction() {
        for blank in ["", " \n"] {
            assert_eq!(validate_correction(blank.into()).unwrap_err().exit_code(), 2);
        }
        assert_eq!(validate_correction("It ends.\n".into()).unwrap(), "It ends.\n");
    }

    #[test]
    fn title_is_first_line_of_question() {
        assert_eq!(title("# When does it end?\nI do not see it."), "When does it end?");
        let long = title(&"é".repeat(100));
        assert!(long.ends_with('…') && long.len() <= MAX_TITLE_BYTES + '…'.len_utf8(), "{long}");
    }

    /// If the model stops early, a quotation replaces its answer. The quotation is printed only once, and is not
    /// labelled as written by a model.
    #[test]
    fn quoted_fallback_is_printed_once() {
        let citations = vec![v1::Citation { pages: vec![7], ..Default::default() }];
        let answer = |end: v1::TutorEnd| {
            let (level, citations) = ("hint".into(), citations.clone());
            v1::TutorAnswer { level, citations, end: end.into(), ..Default::default() }
        };
        let done =
            |end| v1::AnswerDone { body: "> A loop ends.".into(), answer: Some(answer(end)), ..Default::default() };
        assert_eq!(remaining_text(&done(v1::TutorEnd::Quoted), "> A loop"), " ends.");
        assert_eq!(remaining_text(&done(v1::TutorEnd::Quoted), "> A loop ends. The model"), "> A loop ends.");
        assert_eq!(remaining_text(&done(v1::TutorEnd::Answered), ""), "> A loop ends.");
        assert!(remaining_text(&done(v1::TutorEnd::Answered), "> A loop").contains("page 7"));
        let labels = |end| answer_labels(&v1::ThreadMessage { tutor: Some(answer(end)), ..Default::default() });
        assert_eq!(labels(v1::TutorEnd::Answered), ["a language model", "a hint"]);
        assert_eq!(labels(v1::TutorEnd::Quoted), ["pages of the course, word for word"]);
        assert_eq!(labels(v1::TutorEnd::NothingFound), [""; 0]);
        let dates = v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..Default::default() };
        let dates = v1::ThreadMessage { tutor: Some(dates), ..Default::default() };
        assert_eq!(super::answer_labels(&dates), ["the course's records"]);
    }

    #[test]
    fn citations_are_listed_with_command_to_read_source() {
        let citation = v1::Citation {
            material_slug: "notes".into(),
            material_title: "Notes".into(),
            pages: vec![3, 4],
            verified: true,
            ..Default::default()
        };
        let unverified = v1::Citation { verified: false, pages: vec![9], ..citation.clone() };
        let duplicate = v1::Citation { pages: vec![4], ordinal: 7, ..citation.clone() };
        let text =
            format_sources(&v1::TutorAnswer { citations: vec![citation, duplicate, unverified], ..Default::default() });
        assert!(text.contains("[1] Notes, pages 3–4  (material read, notes)"), "{text}");
        assert!(text.contains("[2] Notes, page 9 (not confirmed by it)"), "{text}");
        let syllabus = v1::Citation { material_title: "Syllabus".into(), verified: true, ..Default::default() };
        let text = format_sources(&v1::TutorAnswer { citations: vec![syllabus], ..Default::default() });
        assert!(text.ends_with("[1] Syllabus"), "the syllabus has no read command: {text}");
        assert!(format_sources(&v1::TutorAnswer::default()).contains("not from your course"));
    }
}
