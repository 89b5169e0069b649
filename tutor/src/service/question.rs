//! Handles one question, from the student's request to saving the answer in the thread.

use std::collections::HashMap;
use std::sync::Arc;

use lectern_client::{Client, ClientError, Secret, new_key, v1};
use lectern_diagnosis::TestQuestion;
use lectern_search::Passage;
use tokio::sync::mpsc;
use tonic::{Code, Status};

use super::busy::{self, Busy, Place};
use super::config::Config;
use super::grounding::Grounding;
use super::guarded::{GuardedAnswers, wait_for_exam_start};
use super::refusal::{denied, from_indexing_error, from_tutor_account_error, off, refuse, status};
use super::reply::Replier;
use super::{asker, fallback, metrics};
use crate::answer::policy::Off;
use crate::answer::{Denied, Event, Requester, Tutor};
use crate::model::queue::{Refused, Ticket};
use crate::passages::material_index::{Assignments, MaterialIndex, Searchable};
use crate::rules::context::QuestionContext;
use crate::rules::explanation_style::{self, Adaptation};
use crate::rules::offer::Pick;
use crate::rules::open_work::OpenWork;
use crate::rules::{
    agenda, dates, failed_test, grades, intent, own_work, practice_topic, published, usage, work_facts,
};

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
    done: v1::AnswerDone,
    /// The queue ticket, which is held until the answer is stored. If the ticket were released earlier, the student
    /// could repeat the question, and the model would answer it twice.
    ticket: Option<Ticket>,
}

/// Handles an `Ask` call. Sends progress events, the answer and any error to `out`.
pub(super) async fn run(shared: Arc<Shared>, request: v1::AskRequest, token: Secret, out: EventSender) {
    let answered = tokio::select! {
        answered = answer(&shared, &request, token, &out) => answered,
        // The student disconnected. Dropping the future frees the queue slot and stops the model.
        () = out.closed() => Ok(None),
    };
    let ended = match answered {
        Ok(Some(FinishedAnswer { done, ticket, .. })) if request.preview.is_some() => {
            drop(ticket);
            return send_done(done, &out);
        }
        // The answer is complete, so save it even if the student disconnects now.
        Ok(Some(finished)) => {
            let end = finished.done.answer.as_ref().map(v1::TutorAnswer::end);
            save_answer(&shared, finished, &out).await.map(|()| end)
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
    let (mut asked, listing) = QuestionContext::read(&client, request).await?;
    if asked.mode == v1::TutorMode::Off || shared.config.off.contains(&asked.course) {
        return Err(off(Off::ForCourse));
    }
    // Refuse early, so that the question doesn't use up the student's quota. `GuardedAnswers::read` refuses in an exam.
    asked.level(Vec::new(), shared.config.ceiling).map_err(off)?;
    // Skip the ready-made answers for a failed test. Its code and output may contain any words, so it could be mistaken
    // for a question about dates or grades.
    let ready_answer = if TestQuestion::parse(&asked.text).is_some() { None } else { ready_answer(&asked) };
    let ticket = enter(shared, &asked, request, ready_answer.is_some()).map_err(denied)?;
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
        let GuardedAnswers { fingerprint, quoted } = match request.preview {
            Some(_) => GuardedAnswers::read_for_preview(&client, &asked).await?,
            None => GuardedAnswers::read(&shared.tutor_client, &asked).await?,
        };
        let quotes_work = !quoted.is_empty();
        let quoted = asked.read_quoted(&client, quoted).await?;
        let decision = asked.level(quoted, shared.config.ceiling).map_err(off)?;
        Ok::<_, Status>((fingerprint, decision, quotes_work))
    };
    // Run the policy check concurrently, so that a refusal doesn't wait for the course to be indexed.
    let ((fingerprint, (_, stricter), quotes_work), searchable) = tokio::try_join!(check_policy, sync)?;
    let Some(searchable) = searchable else {
        return Ok(ready_answer.map(|reply| FinishedAnswer { asked, done: done(reply), ticket }));
    };
    asked.assignment = stricter.or(asked.assignment.take());
    let mut place = busy::unless_far_back(shared, &asked, ticket.ok_or(Busy::Full));
    asked.translations = tokio::select! {
        translations = translate(shared, &asked, &searchable, &mut place, out) => translations,
        refused = wait_for_exam_start(&shared.tutor_client, &asked), if request.preview.is_none() => return Err(refused),
    };
    let work = OpenWork::new(&asked, searchable.vocabulary());
    let mentioned = work.apply_to(&mut asked, quotes_work);
    let grounding =
        Grounding::find(&searchable, &asked, request.reading.as_ref(), &work).await.map_err(from_indexing_error)?;
    if asked.says(intent::wants_quiz) {
        let is_last_cited = |it: &&Passage| asked.cited.first().is_some_and(|cited| cited.hash == it.hash);
        let context = grounding
            .cited
            .iter()
            .find(is_last_cited)
            .or(grounding.passages.first().filter(|_| request.reading.is_some()));
        let released = asker::fetch_practice_topics(&client, &asked.course).await?;
        let done = invite_to_practice(&asked, explanation_style::topic(&asked, context), &released);
        return Ok(Some(FinishedAnswer { asked, done, ticket: None }));
    }
    let (level, stricter) = asked.level(mentioned, shared.config.ceiling).map_err(off)?;
    asked.assignment = stricter.or(asked.assignment.take());
    let followed = grounding.cited.last().filter(|_| asked.says(intent::is_follow_up));
    let topic = explanation_style::topic(&asked, followed.or(grounding.passages.first()));

    // Others may have joined the queue during the search.
    let mut place = busy::unless_far_back(shared, &asked, place);
    let replier = Replier {
        shared,
        asked: &asked,
        level,
        fingerprint,
        open_tasks: work.programs(&asked),
        grounding: &grounding,
        topic: topic.as_ref(),
        adaptation: Adaptation::choose(&asked, topic.as_ref()),
        wants_wait_seconds: request.wants_wait_seconds,
        out,
    };
    let reply = tokio::select! {
        reply = replier.reply(&mut place) => reply,
        refused = wait_for_exam_start(&shared.tutor_client, &asked), if request.preview.is_none() => return Err(refused),
    };
    let wants_code_of = wants_code_of(&asked).unwrap_or_default();
    Ok(reply.map(|reply| FinishedAnswer {
        asked,
        done: v1::AnswerDone { topic, wants_code_of, ..done(reply) },
        ticket: place.ok(),
    }))
}

/// Charges the student's quota, and returns a ticket for the model's queue if the question needs one and can get one.
fn enter(
    shared: &Shared,
    asked: &QuestionContext,
    request: &v1::AskRequest,
    has_answer: bool,
) -> Result<Option<Ticket>, Denied> {
    let asking = Requester { course: &asked.course, student: &asked.user_id };
    if !has_answer {
        match shared.tutor.enter(asking) {
            Err(Denied::Queue(Refused::Full { .. })) if request.may_skip_model => {}
            entered => return entered.map(Some),
        }
    }
    shared.tutor.charge(asking).map(|()| None)
}

/// Returns the slug of the conversation's assignment, if its tests fail and the student hasn't sent their code.
fn wants_code_of(asked: &QuestionContext) -> Option<String> {
    let assignment = own_work::tests_asked_about(asked, &asked.latest_question()).or(asked.assignment.as_ref())?;
    (own_work::has_failed_tests(asked, assignment) && failed_test::latest(asked).is_none())
        .then(|| assignment.slug.clone())
}

/// Translates the student's messages that aren't in English.
async fn translate(
    shared: &Shared,
    asked: &QuestionContext,
    course: &Searchable<'_>,
    place: &mut Place,
    out: &EventSender,
) -> HashMap<String, String> {
    let Ok(ticket) = place else { return HashMap::new() };
    let mut messages = Vec::new();
    for text in asked.student_messages() {
        if !course.vocabulary().needs_translation(text)
            || intent::is_small_talk(text)
            || TestQuestion::parse(text).is_some()
        {
            continue;
        }
        // A message like "numpy vs pandas" has no English word, but the course's pages answer it as it is.
        let found = course.search(vec![text.into()], Assignments::Excluded).await;
        if !found.is_ok_and(|it| {
            it.ranking.is_sure
                && it.ranking.passages.first().is_some_and(|best| it.ranking.subject.coverage(&best.text()) >= 1.0)
        }) {
            messages.push(text);
        }
    }

    let show = |event: Event| {
        let Event::Waiting(position) = event else { return true };
        let waiting = v1::ask_event::Event::Waiting(u32::try_from(position).unwrap_or(u32::MAX));
        out.send(Ok(v1::AskEvent { event: Some(waiting) })).is_ok()
    };
    shared.tutor.translate(ticket, messages, show).await
}

fn done((body, answer): (String, v1::TutorAnswer)) -> v1::AnswerDone {
    v1::AnswerDone { body, answer: Some(answer), ..v1::AnswerDone::default() }
}

/// Answers "quiz me" by telling the student's program to fetch a practice question.
fn invite_to_practice(asked: &QuestionContext, topic: Option<v1::TopicMastery>, released: &[String]) -> v1::AnswerDone {
    let guessed = topic.as_ref().map(|it| it.topic.as_str());
    let name = practice_topic::choose(asked.in_english(&asked.text), guessed, released);
    let practice = Some(v1::PractiseRequest { course: asked.course.clone(), topic: name });
    let answer = v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..v1::TutorAnswer::default() };
    v1::AnswerDone { topic, practice, ..done(("Try one of the course's practice questions.".into(), answer)) }
}

/// Answers without a search or the model, if possible: from the student's grades and dates, with an answer that the
/// staff have published, or with help on using Lectern.
pub(super) fn ready_answer(asked: &QuestionContext) -> Option<(String, v1::TutorAnswer)> {
    match asked.pick {
        Some(Pick::Section(_)) => return None,
        Some(Pick::OutOfRange(last)) => {
            return Some(fallback::by_rules(format!("The list ends at {last}. Reply with one of its numbers.")));
        }
        None => {}
    }

    let quoted = v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..v1::TutorAnswer::default() };
    let from_records =
        [grades::answer, agenda::answer, dates::answer, work_facts::answer].iter().find_map(|answer| answer(asked));
    from_records
        .map(|body| (body, quoted))
        .or_else(|| published::answer(asked))
        .or_else(|| usage::answer(asked).map(fallback::by_rules))
}

/// Saves the answer in the thread, then sends the student the `Done` event.
async fn save_answer(shared: &Shared, finished: FinishedAnswer, out: &EventSender) -> Result<(), Status> {
    let FinishedAnswer { asked, done, ticket } = finished;
    let request = v1::AnswerAsTutorRequest {
        course: asked.course.clone(),
        number: asked.number,
        answers: asked.message,
        body: done.body.clone(),
        answer: done.answer.clone(),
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
        v1::AnswerDone {
            message: response.message,
            held: true,
            wants_code_of: done.wants_code_of,
            ..v1::AnswerDone::default()
        }
    } else {
        v1::AnswerDone { message: response.message, ..done }
    };
    send_done(done, out);
    Ok(())
}

fn send_done(done: v1::AnswerDone, out: &EventSender) {
    // Sending fails if the student has disconnected, which is fine.
    let _ = out.send(Ok(v1::AskEvent { event: Some(v1::ask_event::Event::Done(done)) }));
}

pub(crate) fn describe_end(end: &crate::model::stream::End) -> String {
    use crate::model::stream::{Counts, End};
    match end {
        End::Stop(counts) => format!("{} tokens", counts.answer),
        End::Length(Counts { answer: 0, .. }) => "cut off at its time limit".into(),
        End::Length(counts) => format!("cut off at {} tokens", counts.answer),
        End::Refused(why) => format!("the request was not taken: {why}"),
        End::Busy(message) => format!("the model's server is busy: {message}"),
        End::Repeats => "the model repeated itself and was stopped".into(),
        End::UpstreamError(error) => format!("the model's server: {error}"),
        End::Truncated => "the answer broke off".into(),
        End::Idle => "the model's server said nothing for too long".into(),
        End::Cancelled => "stopped".into(),
    }
}
