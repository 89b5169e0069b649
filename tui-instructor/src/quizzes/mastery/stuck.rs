//! The students behind a topic's counts, such as "7 asked, 4 struggling".

use std::collections::BTreeSet;

use futures_util::future::try_join;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EnrollmentState, EnrollmentType, EventKind, ExplanationStyle, ThreadVisibility};

use crate::ui::records::Roster;

/// Each student and each chat takes a request. This many are in flight together.
const REQUESTS_AT_ONCE: usize = 8;
/// The server's counts cover only the students who have given this many answers on the topic.
const MIN_ANSWERS: u32 = 5;

/// The students who struggle with a topic, or have asked the tutor about it.
#[derive(Clone, Debug, PartialEq)]
pub struct StuckStudents {
    pub course: String,
    pub topic: String,
    /// Includes those who have asked since this time, in Unix milliseconds. `None` leaves out the chats.
    pub asked_since_ms: Option<i64>,
}

/// A student who needs help with the topic.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StuckStudent {
    pub(super) person: v1::PersonRef,
    pub(super) mastery: v1::TopicMastery,
    pub(super) has_asked: bool,
}

impl StuckStudent {
    pub(super) fn struggles(&self) -> bool {
        self.mastery.answers >= MIN_ANSWERS && self.mastery.style() == ExplanationStyle::WorkedExample
    }
}

impl StuckStudents {
    async fn mastery_of(&self, person: v1::PersonRef, session: &Session) -> Result<StuckStudent> {
        let request =
            v1::ListMasteryRequest { course: self.course.clone(), user: person.user_id.clone(), ..Default::default() };
        let mastery = session.list(request).await?.into_iter().find(|it| it.topic == self.topic);
        Ok(StuckStudent { person, mastery: mastery.unwrap_or_default(), has_asked: false })
    }

    /// Returns the id of a chat's student, if the tutor answered them about the topic.
    async fn asker_of(&self, chat: v1::Thread, since_ms: i64, session: &Session) -> Result<Option<String>> {
        let request = v1::GetThreadRequest { course: self.course.clone(), number: chat.number, ..Default::default() };
        let messages = session.list(request).await?;

        let mut answers = messages.iter().filter(|it| it.created_at_ms >= since_ms).filter_map(|it| it.tutor.as_ref());
        if !answers.any(|answer| answer.topic == self.topic) {
            return Ok(None);
        }
        Ok(chat.author.map(|author| author.user_id))
    }

    /// Returns the ids of the students who have asked the tutor about the topic.
    async fn askers(&self, session: &Session) -> Result<BTreeSet<String>> {
        let Some(since_ms) = self.asked_since_ms else { return Ok(BTreeSet::new()) };
        let mut chats = session.list(v1::ListThreadsRequest::of(&self.course)).await?;
        chats.retain(|it| it.updated_at_ms >= since_ms && it.visibility() != ThreadVisibility::Course);

        let requests: Vec<_> = chats.into_iter().map(|chat| self.asker_of(chat, since_ms, session)).collect();
        let askers: Vec<Option<String>> = stream::iter(requests).buffered(REQUESTS_AT_ONCE).try_collect().await?;
        Ok(askers.into_iter().flatten().collect())
    }
}

impl Query for StuckStudents {
    /// The weakest come first.
    type Output = Vec<StuckStudent>;
    // The query reads every student's mastery, which is too much to repeat after each answer.
    const EVENTS: &[EventKind] = &[];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let (askers, mut members) = try_join(self.askers(session), Roster::of(&self.course).run(session)).await?;
        members.retain(|it| it.r#type() == EnrollmentType::Student && it.state() == EnrollmentState::Active);

        let people = members.into_iter().filter_map(|member| member.person);
        let requests: Vec<_> = people.map(|person| self.mastery_of(person, session)).collect();
        let mut students: Vec<StuckStudent> = stream::iter(requests).buffered(REQUESTS_AT_ONCE).try_collect().await?;
        for student in &mut students {
            student.has_asked = askers.contains(&student.person.user_id);
        }

        students.retain(|it| it.has_asked || it.struggles());
        students.sort_by_key(|it| (!it.struggles(), it.mastery.percent));
        Ok(students)
    }
}
