//! Handles one question, from the student's request to saving the answer in the thread.

use std::sync::Arc;

use lectern_client::{Client, ClientError, Secret, new_key, v1};
use lectern_diagnosis::{ErrorHelp, TestQuestion, explain_error};
use lectern_fingerprint::Fingerprint;
use lectern_search::Passage;
use tokio::sync::mpsc;
use tonic::{Code, Status};

use super::asker::QuestionContext;
use super::compose::Composer;
use super::config::Config;
use super::explanation_style::Adaptation;
use super::failed_test::{FOLLOW_UP_NOTE, TestThread};
use super::guarded::{GuardedAnswers, wait_for_exam_start};
use super::material_index::{Assignments, MaterialIndex};
use super::opening::Opening;
use super::refusal::{denied, from_indexing_error, from_tutor_account_error, internal_error, off, refuse, status};
use super::{agenda, dates, grades, metrics, published};
use crate::answer::{Event, Outcome, Requester, Tutor};
use crate::budget::PromptTruncated;
use crate::leaks::{Guard, Subject};
use crate::policy::{Level, Rules};
use crate::queue::Ticket;
use crate::request::{Question, template_digest};

/// The state that all requests share.
pub(super) struct Shared {
    /// The tutor's configuration.
    pub config: Config,
    /// A cluster client signed in as the tutor. Clients that act for students reuse its connections.
    pub tutor_client: Client,
    /// The search index of course materials.
    pub material_index: Arc<MaterialIndex>,
    /// The language model and its request queue.
    pub tutor: Tutor,
}

/// Sends events to the student. The channel can be unbounded because an answer's length is limited.
pub(super) type EventSender = mpsc::UnboundedSender<Result<v1::AskEvent, Status>>;

/// A complete answer that is ready to be saved in the thread.
struct FinishedAnswer {
    asked: QuestionContext,
    body: String,
    answer: v1::TutorAnswer,
    /// The queue ticket, which is held until the answer is stored. If the ticket were released earlier, the student
    /// could repeat the question, and the model would answer it twice.
    ticket: Ticket,
}

/// Handles an `Ask` call. Sends progress events, the answer and any error to `out`.
pub(super) async fn run(shared: Arc<Shared>, request: v1::AskRequest, token: Secret, out: EventSender) {
    let answered = tokio::select! {
        answered = answer(&shared, &request, token, &out) => answered,
        // The student disconnected. Dropping the future frees the queue slot and stops the model.
        () = out.closed() => Ok(None),
    };
    let ended = match answered {
        // The answer is complete, so save it even if the student disconnects now.
        Ok(Some(finished)) => {
            let end = finished.answer.end();
            save_answer(&shared, finished, &out).await.map(|()| Some(end))
        }
        Ok(None) => Ok(None),
        Err(refused) => Err(refused),
    };
    match ended {
        Ok(end) => metrics::count_answer(end),
        Err(refused) => refuse(&out, refused),
    }
}

/// Generates the answer. Returns `None` if the student disconnects before it is complete.
async fn answer(
    shared: &Shared,
    request: &v1::AskRequest,
    token: Secret,
    out: &EventSender,
) -> Result<Option<FinishedAnswer>, Status> {
    let client = shared.tutor_client.on_behalf_of(token);
    let (mut asked, listing) = QuestionContext::read(&client, &request.course, request.number).await?;
    let enabled = asked.mode != v1::TutorMode::Off && !shared.config.off.contains(&asked.course);
    // No exam check is needed here: `GuardedAnswers::read` below fails while the student is taking an exam.
    let rules = Rules { enabled, exam: false };
    // Refuse early if the tutor is off, so that the question doesn't use up the student's quota.
    asked.level(Vec::new(), rules, shared.config.ceiling).map_err(off)?;
    let asking = Requester { course: &asked.course, student: &asked.user_id };
    let mut ticket = shared.tutor.enter(asking).map_err(denied)?;
    // Skip the ready-made answers for a failed test. Its code and output may contain any words, so it could be mistaken
    // for a question about dates or grades.
    let ready_answer = if TestQuestion::parse(&asked.text).is_some() { None } else { ready_answer(&asked) };
    let sync = async {
        if ready_answer.is_some() {
            return Ok(None);
        }
        shared.material_index.sync(&client, &asked.course, listing).await.map(Some).map_err(from_indexing_error)
    };
    let check_policy = async {
        // Fetch the guarded answers as late as possible, so that they include the latest changes. Fetching late also
        // means that the cluster doesn't compute them for unauthorized callers, or for questions that the queue
        // rejects.
        let GuardedAnswers { fingerprint, quoted } = GuardedAnswers::read(&shared.tutor_client, &asked).await?;
        let quoted = asked.read_quoted(&client, quoted).await?;
        let decision = asked.level(quoted, rules, shared.config.ceiling).map_err(off)?;
        Ok::<_, Status>((fingerprint, decision))
    };
    // Run the policy check concurrently, so that a refusal doesn't wait for the course to be indexed.
    let ((fingerprint, (level, stricter)), searchable) = tokio::try_join!(check_policy, sync)?;
    let Some(searchable) = searchable else {
        return Ok(ready_answer.map(|(body, answer)| FinishedAnswer { asked, body, answer, ticket }));
    };
    asked.assignment = stricter.or(asked.assignment.take());
    let test_thread = TestThread::find(&asked);
    if let Some(thread) = &test_thread {
        let answered = tokio::select! {
            answered = thread.answer(shared, &asked, (level, fingerprint.clone()), &mut ticket, out) => answered,
            refused = wait_for_exam_start(&shared.tutor_client, &asked) => return Err(refused),
        };
        ticket.release_model();
        if let Some((body, answer)) = answered {
            return Ok(Some(FinishedAnswer { asked, body, answer, ticket }));
        }
    }
    let error = explain_error(&asked.text);
    let queries = error.iter().map(error_query).chain(asked.search_queries()).collect();
    let found = searchable.search(queries, assignments_to_search(&asked, level)).await.map_err(from_indexing_error)?;
    let adaptation = adapt(&asked, &found.ranking.passages);
    let (style, opening) = (adaptation.style, Opening::new(&found, &adaptation));
    let (passages, assignment) = (&found.ranking.passages, asked.assignment_text());
    let question = Question {
        level,
        style: style.instruction(),
        assignment: assignment.as_deref(),
        history: &asked.history,
        passages,
        message: &asked.text,
    };
    let mut nonce = [0; 8];
    getrandom::fill(&mut nonce).map_err(|error| internal_error(&error))?;
    let preface = error.map(|it| format!("**The error:** {it}")).or(test_thread.map(|_| FOLLOW_UP_NOTE.into()));
    let mut composer = Composer::new(found.materials, opening).with_preface(preface);
    // Don't stream an answer that the staff must approve first.
    let show_text = asked.mode != v1::TutorMode::Review;
    let show = |event| forward_event(&mut composer, event, show_text, out);
    let guard = build_guard(fingerprint, &asked, passages, level);
    let outcome = tokio::select! {
        outcome = shared.tutor.answer(&mut ticket, &question, guard, nonce, show, report_cut_prompt) => outcome,
        refused = wait_for_exam_start(&shared.tutor_client, &asked) => return Err(refused),
    };
    ticket.release_model();
    tracing::info!(
        course = asked.course,
        thread = asked.number,
        level = level.name(),
        "{}",
        describe_outcome(&outcome)
    );
    let model =
        if matches!(outcome, Outcome::Answered(_)) { shared.config.ollama.model.clone() } else { String::new() };
    let template_digest = if model.is_empty() { String::new() } else { template_digest(level, style.instruction()) };
    let Some((body, facts)) = composer.compose(&outcome) else { return Ok(None) };
    let attempts = asked.attempts();
    let (level, style) = (level.name().into(), style.name().into());
    let mut answer = v1::TutorAnswer { model, level, style, attempts, template_digest, ..facts };
    if asked.records_confidence && !passages.is_empty() {
        answer.set_confidence(if found.ranking.is_sure {
            v1::TutorConfidence::Sure
        } else {
            v1::TutorConfidence::Unsure
        });
    }
    Ok(Some(FinishedAnswer { asked, body, answer, ticket }))
}

/// Answers without a search or the model, if possible: from the student's grades and dates, or with an answer that the
/// staff have published.
fn ready_answer(asked: &QuestionContext) -> Option<(String, v1::TutorAnswer)> {
    let quoted = v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..v1::TutorAnswer::default() };
    let from_records = grades::answer(asked).or_else(|| agenda::answer(asked)).or_else(|| dates::answer(asked));
    from_records.map(|body| (body, quoted)).or_else(|| published::answer(asked).filter(|_| !asked.is_restyled))
}

/// Returns the search query for an error, using terms that describe its cause. If the student gave only the error's
/// name, the name is included too. A full error message is left out, because it would match any traceback in the
/// course.
fn error_query(help: &ErrorHelp) -> String {
    if help.error.contains(": ") { help.search_terms.into() } else { format!("{} {}", help.error, help.search_terms) }
}

fn assignments_to_search(asked: &QuestionContext, level: Level) -> Assignments {
    match level {
        Level::FullExplanation if asked.is_about_assignments() => Assignments::Included,
        Level::FullExplanation => Assignments::AsFallback,
        _ => Assignments::Excluded,
    }
}

/// Chooses the answer's style from the student's requested style or their mastery of the topic.
///
/// To identify the topic, searches the question, then the assignment, then the titles of the top search result.
fn adapt(asked: &QuestionContext, found: &[Passage]) -> Adaptation {
    let settings = asked.assignment.as_ref().and_then(|assignment| assignment.settings.as_ref());
    let assignment = settings.map(|it| format!("{}\n{}", it.title, it.topics.join("\n"))).unwrap_or_default();
    let mut texts = vec![asked.text.as_str(), assignment.as_str()];
    texts.extend(found.first().into_iter().flat_map(|best| [best.title.as_str(), best.material_title.as_str()]));
    Adaptation::choose(asked.requested_style, &asked.mastery, &texts)
}

/// Builds the leak check for the answer to this question.
fn build_guard(fingerprint: Fingerprint, asked: &QuestionContext, found: &[Passage], level: Level) -> Guard {
    let task = asked.assignment_text().unwrap_or_default();
    let titles: Vec<&str> = found.iter().map(|passage| passage.title.as_str()).collect();
    let is_quiz = asked.is_about_quiz();
    let (history, message, section_titles) = (&asked.history, &asked.text, &titles.join("\n"));
    let is_program = asked.assignment.as_ref().is_some_and(|assignment| {
        let mut extensions = assignment.settings.iter().flat_map(|settings| &settings.allowed_extensions);
        assignment.has_checker || extensions.any(|extension| crate::leaks::is_source_extension(extension))
    });
    let subject = Subject { task: &task, is_quiz, is_program, history, message, section_titles };
    let pages: Vec<String> = found.iter().map(Passage::text).collect();
    subject.guard(fingerprint, level).with_course_code(&pages.join("\n"))
}

/// Saves the answer in the thread, then sends the student the `Done` event.
async fn save_answer(shared: &Shared, finished: FinishedAnswer, out: &EventSender) -> Result<(), Status> {
    let FinishedAnswer { asked, body, answer, ticket } = finished;
    let request = v1::AnswerAsTutorRequest {
        course: asked.course.clone(),
        number: asked.number,
        answers: asked.message,
        body: body.clone(),
        answer: Some(answer.clone()),
    };
    // Retries reuse the idempotency key, so the answer is saved only once even if the leader fails.
    let response = shared.tutor_client.call_with_key(&new_key(), request).await;
    let response = response.map_err(|error| {
        tracing::error!(course = asked.course, thread = asked.number, "an answer could not be saved: {error}");
        if matches!(error, ClientError::Refused { .. }) {
            return from_tutor_account_error(&error);
        }
        status(Code::Unavailable, error.reason(), "the answer could not be saved in your thread; ask again")
    })?;
    // Release the ticket first, because the student may ask again as soon as `Done` arrives.
    drop(ticket);
    let done = if response.held {
        v1::AnswerDone { message: response.message, held: true, ..v1::AnswerDone::default() }
    } else {
        v1::AnswerDone { message: response.message, body, answer: Some(answer), held: false }
    };
    // Sending fails if the student has disconnected, which is fine.
    let _ = out.send(Ok(event(v1::ask_event::Event::Done(done))));
    Ok(())
}

/// Forwards an event to the student. The answer's text is only sent if `show_text` is set. Returns false if the student
/// has disconnected.
pub(super) fn forward_event(composer: &mut Composer, answer_event: Event, show_text: bool, out: &EventSender) -> bool {
    let progress = match &answer_event {
        Event::Waiting(position) => Some(v1::ask_event::Event::Waiting(u32::try_from(*position).unwrap_or(u32::MAX))),
        Event::Excerpts(found) => {
            let excerpts = found.iter().map(|passage| composer.excerpt(passage)).collect();
            Some(v1::ask_event::Event::Excerpts(v1::Excerpts { excerpts }))
        }
        _ => None,
    };
    // Course passages and the cloud notice need no approval.
    let is_shown = show_text || matches!(answer_event, Event::BestPassage(_) | Event::Cloud(_));
    let piece = composer
        .record(answer_event)
        .filter(|_| is_shown)
        .map(|text| v1::ask_event::Event::Piece(v1::AnswerPiece { text, unverified: false }));
    match progress.or(piece) {
        Some(outgoing) => out.send(Ok(event(outgoing))).is_ok(),
        None => !out.is_closed(),
    }
}

fn event(event: v1::ask_event::Event) -> v1::AskEvent {
    v1::AskEvent { event: Some(event) }
}

/// Records in the metrics that a prompt was truncated, and logs an error with advice for the operator.
pub(super) fn report_cut_prompt(lost: PromptTruncated) {
    metrics::count_cut_prompt();
    tracing::error!("{lost}: set OLLAMA_CONTEXT_LENGTH, or make ollama.context in tutor.toml smaller");
}

/// Describes the outcome for the log, without any text from the question or the answer.
fn describe_outcome(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Answered(end) => format!("answered: {}", describe_end(end)),
        Outcome::FellBack(None) => "quoted: the model is paused or not allowed to answer".into(),
        Outcome::FellBack(Some(end)) => format!("quoted: {}", describe_end(end)),
        Outcome::NothingFound => "found nothing".into(),
        Outcome::Abandoned => "the asker left".into(),
    }
}

/// Describes how the model's response ended.
pub(super) fn describe_end(end: &crate::stream::End) -> String {
    use crate::stream::{Counts, End};
    match end {
        End::Stop(counts) => format!("{} tokens", counts.answer),
        End::Length(Counts { answer: 0, .. }) => "cut off at its time limit".into(),
        End::Length(counts) => format!("cut off at {} tokens", counts.answer),
        End::Refused(why) => format!("the request was not taken: {why}"),
        End::Repeats => "the model repeated itself and was stopped".into(),
        End::UpstreamError(error) => format!("Ollama: {error}"),
        End::Truncated => "Ollama's answer broke off".into(),
        End::Idle => "Ollama said nothing for too long".into(),
        End::Cancelled => "stopped".into(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::asker::tests::empty_question;
    use super::*;
    use crate::citations::tests::passage;
    use crate::leaks::Verdict;

    /// Also tests that, at each level tried here, the leak check blocks a sentence that reveals the value the student
    /// asked for.
    #[test]
    fn help_level_is_enforced_by_leak_check() {
        let verdict = |text: &str, level, sentence: &str| {
            let asked = QuestionContext { text: text.into(), ..empty_question() };
            let found = [Passage { title: "Lecture 3".into(), ..passage(1, "A loop repeats.") }];
            build_guard(Fingerprint::default(), &asked, &found, level).check(sentence)
        };
        let value = "What is wrong with my sum?";
        assert_eq!(verdict(value, Level::Hint, "Look at Lecture 3."), Verdict::Fine);
        assert_eq!(verdict(value, Level::Hint, "It should be 42."), Verdict::RevealsAnswer);
        assert_eq!(verdict(value, Level::AnalogousExample, "Say you add 4 apples to 9."), Verdict::Fine);
        let task = "How do I print the largest number?";
        let program = "So:\n```python\nprint(max(numbers))\n```";
        assert_eq!(verdict(task, Level::Hint, program), Verdict::RevealsAnswer);
        assert_eq!(verdict(task, Level::Hint, "Look at what `max` does."), Verdict::Fine);
        assert_eq!(verdict(task, Level::AnalogousExample, program), Verdict::Fine);
        let student_code = "Why does it not end?\nwhile n < 10:\n    print(n)";
        let quoted = "What changes `n` here?\n```python\nwhile n < 10:\n    print(n)\n```";
        assert_eq!(
            verdict(student_code, Level::Hint, quoted),
            Verdict::Fine,
            "quoting the student's own code is allowed"
        );
        let (unclosed, hidden) = (quoted.trim_end_matches('`'), "So:\n```n+=1;print(n)\n```");
        for program in [&*quoted.replace("print(n)", "n += 1"), unclosed, hidden] {
            assert_eq!(verdict(student_code, Level::Hint, program), Verdict::RevealsAnswer, "{program}");
        }
        let definition = "What kind of loop is a while loop?";
        assert_eq!(verdict(definition, Level::Concept, "A while loop is one with a condition."), Verdict::Fine);
        assert_eq!(verdict("What is 6 * 7?", Level::AnalogousExample, "It is 42."), Verdict::RevealsAnswer);
    }

    #[test]
    fn pasted_error_is_searched_by_cause() {
        let query = |text: &str| error_query(&explain_error(text).expect("an error"));
        let recursion = query("Traceback (most recent call last):\nRecursionError: maximum recursion depth exceeded");
        assert!(recursion.contains("recursion") && !recursion.contains("Traceback"), "{recursion}");
        let operand = query("TypeError: unsupported operand type(s) for //: 'str' and 'int'");
        assert_ne!(operand, query("TypeError: unsupported operand type(s) for +: 'NoneType' and 'int'"));
        assert!(query("what is a KeyError").contains("KeyError"));
    }
}
