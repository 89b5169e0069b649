//! Questions to the staff or to the tutor, and the tutor's answers.

use std::collections::HashSet;

use clap::{Args, Subcommand};
use lectern_client::v1::ask_event::Event;
use lectern_client::{TUTOR_AWAY, caution, cited_place, cited_places};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::args::{NumberedArg, ScopeArg};
use crate::{Error, Result, Session, input, json, output, text};

/// The longest title that is made from a question.
const TITLE_BYTES: usize = 100;

/// The text that students see while an answer waits for approval.
pub const HELD: &str = "The tutor has answered. One of the course's staff looks at it before you read it.";

/// Describes the level of an answer; `None` for an unknown name.
pub fn level_in_words(level: &str) -> Option<&'static str> {
    Some(match level {
        "hint" => "a hint",
        "guiding_question" => "a guiding question",
        "concept" => "the concept",
        "analogous_example" => "a similar example",
        "full_explanation" => "a full explanation",
        _ => return None,
    })
}

/// Describes how far the tutor goes on an assignment; `None` if nobody set it.
pub fn ceiling_in_words(ceiling: v1::TutorCeiling) -> Option<&'static str> {
    Some(match ceiling {
        v1::TutorCeiling::Unspecified => return None,
        v1::TutorCeiling::Off => "does not answer until the work is over",
        v1::TutorCeiling::Hint => "gives hints, and no more until the work is over",
        v1::TutorCeiling::GuidingQuestion => "gives hints and guiding questions until the work is over",
        v1::TutorCeiling::Concept => "goes as far as the concept until the work is over",
        v1::TutorCeiling::AnalogousExample => "goes as far as a similar example until the work is over",
    })
}

/// Lists who wrote and checked an answer. For the tutor: a language model with its level, or quoted pages, and the
/// person who checked it. For a student: the person who endorsed it.
pub fn marks(message: &v1::ThreadMessage) -> Vec<String> {
    let Some(answer) = &message.tutor else {
        return message.endorsed_by.iter().map(|by| format!("endorsed by {}", text::clean(&by.name))).collect();
    };
    let mut marks = Vec::new();
    if is_of_a_model(answer) {
        marks.push("a language model".to_owned());
        marks.extend(level_in_words(&answer.level).map(str::to_owned));
    } else if answer.published_thread > 0 {
        marks.push("the staff's answer, word for word".into());
    } else if answer.end() == v1::TutorEnd::Quoted {
        let dates = answer.citations.is_empty();
        marks.push(if dates { "the course's dates" } else { "pages of the course, word for word" }.into());
    }
    if message.held {
        marks.push("waits for approval".into());
    }
    match (&message.corrected_by, &message.endorsed_by) {
        (Some(by), _) => marks.push(format!("corrected by {}", text::clean(&by.name))),
        (None, Some(by)) => marks.push(format!("endorsed by {}", text::clean(&by.name))),
        (None, None) => {}
    }
    marks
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
    /// Continue in the thread with this number.
    #[arg(long, value_name = "NUMBER")]
    pub thread: Option<u64>,
}

/// Commands for students about questions to the tutor.
#[derive(Subcommand, Debug)]
pub enum HandOverCommand {
    /// Send a question for the tutor to the course's staff.
    HandOver {
        /// Such as `cs101/12`.
        thread: NumberedArg,
    },
}

/// Commands for staff about answers.
#[derive(Subcommand, Debug)]
pub enum EndorseCommand {
    /// Endorse an answer of the tutor or of a student. This also releases an answer that waits for approval.
    ///
    /// With --withdraw, the tutor stops showing a published answer.
    Endorse {
        /// Such as `cs101/12`.
        thread: NumberedArg,
        /// The answer's number in the thread.
        message: u32,
        /// Withdraw your endorsement.
        #[arg(long)]
        withdraw: bool,
    },
    /// Replace an answer of the tutor, or a published one. This also releases it. The staff can still read the original.
    Correct {
        /// Such as `cs101/12`.
        thread: NumberedArg,
        /// The answer's number in the thread.
        message: u32,
        /// The new text (Markdown); `-` for standard input.
        text: String,
        /// The revision that you corrected, from `thread show --json`. If somebody else changed the answer, yours is
        /// refused.
        #[arg(long)]
        base: Option<u32>,
    },
}

/// Asks a question, and shows the tutor's answer.
pub async fn ask(args: AskArgs, session: &Session) -> Result<()> {
    session.require_token()?;
    let AskArgs { scope, question, tutor, thread } = args;
    let body = input::words(&question)?;
    let course = scope.course.clone();
    let number = match thread {
        Some(number) => {
            session.call(v1::ReplyThreadRequest { course: course.clone(), number, body }).await?;
            number
        }
        None => begin(scope, body, tutor, session).await?.number,
    };
    if tutor {
        return relay(&course, number, session).await.inspect_err(|_| {
            output::note(&format!("Your question is saved in {course}/{number}. To continue there: --thread {number}"));
        });
    }
    session.show(json!({"course": course, "number": number}), || {
        format!("Sent to the course's staff as {course}/{number}. To read the answer: thread show {course}/{number}")
    })
}

async fn begin(scope: ScopeArg, body: String, tutor: bool, session: &Session) -> Result<v1::Thread> {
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

/// Makes a title from the first line of a question.
fn title(question: &str) -> String {
    let line = question.trim().lines().next().unwrap_or_default();
    let line = line.trim_start_matches(['#', ' ']).trim();
    if line.len() <= TITLE_BYTES {
        line.to_owned()
    } else {
        format!("{}…", &line[..line.floor_char_boundary(TITLE_BYTES)])
    }
}

/// Prints an answer as it arrives. For scripts, each event is an object on a line. The last one has the saved answer.
async fn relay(course: &str, number: u64, session: &Session) -> Result<()> {
    let mut answering = session.client().ask_tutor(course, number).await?;
    let mut told = String::new();
    loop {
        let Some(event) = answering.next().await? else {
            return Err(Error::not_done(TUTOR_AWAY, "the connection to the tutor broke before the end of the answer"));
        };
        if session.is_json() {
            output::show(true, value(course, number, &event), String::new);
        } else {
            print(course, number, &event, &told);
        }
        if let Event::Piece(piece) = &event {
            told += &piece.text;
        }
        if let Event::Done(_) = event {
            return Ok(());
        }
    }
}

/// Prints an event, after the pieces of the answer that were `told`.
fn print(course: &str, number: u64, event: &Event, told: &str) {
    match event {
        Event::Waiting(0) => output::note("It is your turn."),
        Event::Waiting(1) => output::note("1 question is ahead of yours."),
        Event::Waiting(before) => output::note(&format!("{before} questions are ahead of yours.")),
        Event::Excerpts(found) => {
            output::note("Found in your course:");
            let mut told = HashSet::new();
            for place in found.excerpts.iter().map(place).filter(|place| told.insert(place.clone())) {
                output::note(&format!("  {place}"));
            }
        }
        Event::Piece(piece) => {
            let gap = if told.is_empty() { "\n" } else { "" };
            output::bytes(format!("{gap}{}", text::clean_body(&piece.text)).as_bytes());
        }
        Event::Done(done) if done.held => {
            output::bytes(format!("\n{HELD}\n\n").as_bytes());
            output::note(&format!("It will appear in {course}/{number}."));
        }
        Event::Done(done) => {
            let answer = done.answer.clone().unwrap_or_default();
            let gap = if told.is_empty() || told.ends_with("\n\n") { "\n" } else { "\n\n" };
            output::bytes(format!("{gap}{}\n\n", text::clean_body(rest(done, told).trim_start())).as_bytes());
            if let Some(level) = level_in_words(&answer.level).filter(|_| is_of_a_model(&answer)) {
                output::note(&format!("The tutor gave {level}."));
            }
            output::note(&format!(
                "Saved in {course}/{number}. To ask your instructor: lectern-student thread hand-over {course}/{number}"
            ));
        }
    }
}

/// Returns the rest of a finished answer, after what was `told` of it. Streamed text is on the screen already, but its
/// sources are not. If the model stopped early, the quoted page that replaces its text may not be there either.
fn rest(done: &v1::AnswerDone, told: &str) -> String {
    match &done.answer {
        Some(answer) if !told.is_empty() && is_of_a_model(answer) => sources(answer),
        _ => done.body.strip_prefix(told).unwrap_or(&done.body).to_owned(),
    }
}

/// Tells whether a model wrote the answer. Otherwise it quotes the course, or says that nothing was found.
fn is_of_a_model(answer: &v1::TutorAnswer) -> bool {
    !matches!(answer.end(), v1::TutorEnd::Quoted | v1::TutorEnd::NothingFound)
}

fn place(excerpt: &v1::Excerpt) -> String {
    let citation = excerpt.citation.clone().unwrap_or_default();
    let section =
        if excerpt.section == citation.material_title { String::new() } else { format!(" – {}", excerpt.section) };
    text::clean(&cited_place(&format!("{}{section}", citation.material_title), &citation.pages))
}

fn sources(answer: &v1::TutorAnswer) -> String {
    let source = |(at, citation): (usize, &v1::Citation)| {
        let mark = if citation.verified { "" } else { " (not confirmed by it)" };
        let place = cited_place(&citation.material_title, &citation.pages);
        let slug = &citation.material_slug;
        // A syllabus or an assignment is no material.
        let how = if slug.is_empty() { String::new() } else { format!("  (material read, {slug})") };
        format!("[{}] {place}{mark}{how}", at + 1)
    };
    let (places, _) = cited_places(&answer.citations);
    let caution = caution(places.len()).to_owned();
    let lines: Vec<String> = [caution].into_iter().chain(places.iter().enumerate().map(source)).collect();
    lines.join("\n")
}

fn value(course: &str, number: u64, event: &Event) -> Value {
    match event {
        Event::Waiting(before) => json!({"event": "waiting", "before": before}),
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

/// Sends a question for the tutor to the staff.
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
            (thread, message, false, correction(input::words(&text)?)?, base)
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

/// Refuses an empty correction: it would endorse and release the tutor's text.
fn correction(words: String) -> Result<String> {
    if words.trim().is_empty() {
        return Err(Error::usage("the correction is empty; the answer was not changed"));
    }
    Ok(words)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_correction_without_words_vouches_for_nothing() {
        for nothing in ["", " \n"] {
            assert_eq!(correction(nothing.into()).unwrap_err().exit_code(), 2);
        }
        assert_eq!(correction("It ends.\n".into()).unwrap(), "It ends.\n");
    }

    #[test]
    fn a_title_is_the_first_line_of_the_question() {
        assert_eq!(title("# When does it end?\nI do not see it."), "When does it end?");
        let long = title(&"é".repeat(100));
        assert!(long.ends_with('…') && long.len() <= TITLE_BYTES + '…'.len_utf8(), "{long}");
    }

    #[test]
    fn where_the_model_broke_off_the_passage_is_told_once_and_nobody_says_that_it_wrote_it() {
        let citations = vec![v1::Citation { pages: vec![7], ..Default::default() }];
        let answer = |end: v1::TutorEnd| {
            let (level, citations) = ("hint".into(), citations.clone());
            v1::TutorAnswer { level, citations, end: end.into(), ..Default::default() }
        };
        let done =
            |end| v1::AnswerDone { body: "> A loop ends.".into(), answer: Some(answer(end)), ..Default::default() };
        assert_eq!(rest(&done(v1::TutorEnd::Quoted), "> A loop"), " ends.");
        assert_eq!(rest(&done(v1::TutorEnd::Quoted), "> A loop ends. The model"), "> A loop ends.");
        assert_eq!(rest(&done(v1::TutorEnd::Answered), ""), "> A loop ends.");
        assert!(rest(&done(v1::TutorEnd::Answered), "> A loop").contains("page 7"));
        let marks = |end| marks(&v1::ThreadMessage { tutor: Some(answer(end)), ..Default::default() });
        assert_eq!(marks(v1::TutorEnd::Answered), ["a language model", "a hint"]);
        assert_eq!(marks(v1::TutorEnd::Quoted), ["pages of the course, word for word"]);
        assert_eq!(marks(v1::TutorEnd::NothingFound), [""; 0]);
        let dates = v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..Default::default() };
        let dates = v1::ThreadMessage { tutor: Some(dates), ..Default::default() };
        assert_eq!(super::marks(&dates), ["the course's dates"]);
    }

    #[test]
    fn what_an_answer_stands_on_is_told_with_how_to_read_it() {
        let citation = v1::Citation {
            material_slug: "notes".into(),
            material_title: "Notes".into(),
            pages: vec![3, 4],
            verified: true,
            ..Default::default()
        };
        let unsure = v1::Citation { verified: false, pages: vec![9], ..citation.clone() };
        let again = v1::Citation { pages: vec![4], ordinal: 7, ..citation.clone() };
        let told = sources(&v1::TutorAnswer { citations: vec![citation, again, unsure], ..Default::default() });
        assert!(told.contains("[1] Notes, pages 3–4  (material read, notes)"), "{told}");
        assert!(told.contains("[2] Notes, page 9 (not confirmed by it)"), "{told}");
        let syllabus = v1::Citation { material_title: "Syllabus".into(), verified: true, ..Default::default() };
        let told = sources(&v1::TutorAnswer { citations: vec![syllabus], ..Default::default() });
        assert!(told.ends_with("[1] Syllabus"), "it is no material: {told}");
        assert!(sources(&v1::TutorAnswer::default()).contains("not from your course"));
    }
}
