//! Reads a question and its context from the cluster, using the asker's delegation token.

use std::collections::HashMap;
use std::time::Instant;

use lectern_client::{Client, ClientError, Reason, v1};
use lectern_frontend::features::messages::tutor;
use lectern_frontend::session::pages::PAGE_SIZE;
use tonic::{Code, Status};

use super::refusal::{from_cluster_error, status};
use super::{compose, preview};
use crate::answer::policy::Level;
use crate::model::request::Turn;
use crate::passages::course_texts::CourseText;
use crate::passages::material_index::{CourseListing, complete_list};
use crate::rules::context::QuestionContext;
use crate::rules::{dates, grades, offer};

/// The most earlier messages that are used. The cluster only checks the latest 50 for text quoted from assignments, so
/// an older question could get more help than its assignment allows.
const MAX_HISTORY: usize = 40;

impl QuestionContext {
    /// Reads a question, its context, and the list of materials to search. Fails if the thread has no unanswered
    /// message.
    pub async fn read(client: &Client, ask: &v1::AskRequest) -> Result<(QuestionContext, CourseListing), Status> {
        let course = ask.course.as_str();
        let number = ask.number;
        let started = Instant::now();
        let request = v1::PrepareAnswerRequest { course: course.into(), number, preview: ask.preview.is_some() };
        let mut prepared = client.call(request).await.map_err(|error| from_cluster_error(&error))?;
        if let Some(question) = &ask.preview {
            preview::imagine_student(client, question, &mut prepared).await?;
        }

        let mode = prepared.tutor_mode();
        let v1::PrepareAnswerResponse { now_ms, thread, mastery, materials, assignment, published, .. } = prepared;
        let course_info = prepared.course.unwrap_or_default();
        let request = v1::ListAssignmentsRequest { course: course.into(), ..Default::default() };
        let assignments = complete_list(client, request, prepared.assignments.unwrap_or_default());
        let assignments = assignments.await.map_err(|error| from_cluster_error(&error))?;
        let mut texts = CourseText::all(&course_info, &assignments);
        let course_zone = dates::zone(&course_info.time_zone);
        for announcement in &prepared.announcements {
            texts.push(CourseText::announcement(announcement, &dates::day(announcement.created_at_ms, &course_zone)));
        }
        texts.extend(prepared.staff_answers.into_iter().map(|it| CourseText::staff_answer(&course_info, it)));
        let mut page = thread.unwrap_or_default();
        let thread = page.thread.take().unwrap_or_default();
        let request = v1::GetThreadRequest { course: course.into(), number, ..Default::default() };
        let (mut messages, mastery, listed) = tokio::try_join!(
            complete_list(client, request, page),
            fetch_mastery(client, course, mastery.unwrap_or_default()),
            CourseListing::read(client, course, started, materials.unwrap_or_default(), texts),
        )
        .map_err(|error| from_cluster_error(&error))?;
        let pick = offer::resolve(&mut messages);
        let (last, before) = messages.split_last().filter(|(last, _)| last.tutor.is_none()).ok_or_else(|| {
            let text = "the tutor has answered already; write another question, and ask again";
            status(Code::FailedPrecondition, "WRONG_STATE", text)
        })?;
        let before = &before[before.len().saturating_sub(MAX_HISTORY)..];
        let answers = || before.iter().rev().filter_map(|message| message.tutor.as_ref());
        // A general question in between doesn't cost the help that the student's attempts have unlocked.
        let previous_help = answers()
            .filter_map(|answer| Some((Level::from_name(&answer.level)?, answer.attempts)))
            .find(|(level, _)| *level != Level::FullExplanation);
        let asked = QuestionContext {
            user_id: thread.author.unwrap_or_default().user_id,
            course: thread.course_slug,
            number,
            message: last.number,
            text: question_text(&thread.title, last),
            pick,
            history: before.iter().map(|message| turn(&thread.title, message)).collect(),
            earlier_answers: before.iter().filter(|it| it.tutor.is_some()).map(|it| it.body.clone()).collect(),
            earlier_facts: before.iter().filter_map(|it| it.tutor.clone()).collect(),
            own_work: prepared.own_work,
            course_title: course_info.title,
            course_notes: course_info.tutor_notes,
            translations: HashMap::new(),
            cited: answers().map(|it| it.citations.clone()).find(|it| !it.is_empty()).unwrap_or_default(),
            previous_topic: answers().next().map_or_default(|it| it.topic.clone()),
            asks_again: answers().next().is_some_and(|it| it.end() == v1::TutorEnd::Withheld),
            mistakes: prepared.mistakes,
            previous_help,
            assignment,
            mode,
            mastery,
            announcements: prepared.announcements,
            materials: listed.materials.clone(),
            total: prepared.total,
            assignments,
            published,
            time_zone: dates::preferred_zone(&ask.time_zone, &course_info.time_zone).to_owned(),
            now_ms,
        };
        Ok((asked, listed))
    }

    /// Fetches the assignments whose text the asker quotes, except for the thread's own assignment.
    pub async fn read_quoted(&self, client: &Client, slugs: Vec<String>) -> Result<Vec<v1::Assignment>, Status> {
        let thread_slug = self.assignment.as_ref().map(|assignment| assignment.slug.as_str());
        let mut quoted = Vec::new();
        for slug in slugs.iter().filter(|slug| Some(slug.as_str()) != thread_slug) {
            match fetch_assignment(client, &self.course, slug).await {
                Ok(found) => quoted.extend(found),
                // Skip assignments that aren't assigned to the asker.
                Err(error) if error.is_refused_for(Reason::NotFound) => {}
                Err(error) => return Err(from_cluster_error(&error)),
            }
        }
        Ok(quoted)
    }
}

/// Returns the text of a student's message. The thread's title is often the question, so it goes before the first
/// message, unless it was made from that.
fn question_text(title: &str, message: &v1::ThreadMessage) -> String {
    if message.number == 1 && !message.body.contains(title) && tutor::title(&message.body) != title {
        format!("{title}\n{}", message.body)
    } else {
        message.body.clone()
    }
}

fn turn(title: &str, message: &v1::ThreadMessage) -> Turn {
    let Some(answer) = &message.tutor else { return Turn::Student(question_text(title, message)) };
    let text = compose::dialogue_text(&message.body, answer);
    // Keep grades out of prompts.
    Turn::Tutor(if text.contains(grades::FOOTER) { "(The student's grades were shown.)".into() } else { text })
}

pub(super) async fn fetch_assignment(
    client: &Client,
    course: &str,
    slug: &str,
) -> Result<Option<v1::Assignment>, ClientError> {
    let request = v1::GetAssignmentRequest { course: course.into(), assignment: slug.into() };
    Ok(client.call(request).await?.assignment)
}

/// Returns the asker's mastery of every topic in a course. `all` is the first page of results, and this function
/// fetches the remaining pages.
async fn fetch_mastery(
    client: &Client,
    course: &str,
    mut all: v1::ListMasteryResponse,
) -> Result<v1::ListMasteryResponse, ClientError> {
    while !all.next_page_token.is_empty() {
        let (course, page_size, page_token) = (course.into(), PAGE_SIZE, all.next_page_token);
        let request = v1::ListMasteryRequest { course, page_size, page_token, ..Default::default() };
        let mut page = client.call(request).await?;
        all.topics.append(&mut page.topics);
        all.topics_without_practice.append(&mut page.topics_without_practice);
        all.next_page_token = page.next_page_token;
    }
    Ok(all)
}

/// Returns the topics that the asker can practise now.
pub(super) async fn fetch_practice_topics(client: &Client, course: &str) -> Result<Vec<String>, Status> {
    let request =
        v1::ListMasteryRequest { course: course.into(), page_size: 1, with_practice: true, ..Default::default() };
    let listed = client.call(request).await.map_err(|error| from_cluster_error(&error))?;
    Ok(listed.practice_topics.into_iter().filter_map(|it| it.mastery).map(|it| it.topic).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(number: u32, body: &str) -> v1::ThreadMessage {
        v1::ThreadMessage { number, body: body.into(), ..v1::ThreadMessage::default() }
    }

    #[test]
    fn prepends_title_to_first_message() {
        assert_eq!(question_text("When?", &message(1, "I do not see it.")), "When?\nI do not see it.");
        assert_eq!(question_text("When?", &message(1, "When? I do not see it.")), "When? I do not see it.");
        assert_eq!(question_text("When?", &message(3, "Why?")), "Why?");

        let long = "Why does it stop? ".repeat(10);
        assert_eq!(question_text(&tutor::title(&long), &message(1, &long)), long);
    }

    #[test]
    fn history_omits_grades() {
        let body = format!("- hw1: 8 of 10 points\n\n{}", grades::FOOTER);
        let answer = v1::ThreadMessage { tutor: Some(v1::TutorAnswer::default()), ..message(2, &body) };
        assert!(!format!("{:?}", turn("", &answer)).contains("8 of 10"));
    }
}
