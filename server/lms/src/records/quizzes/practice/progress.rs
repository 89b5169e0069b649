//! A student's progress through a course's practice topics, and which topic comes next.

use lectern_proto::internal::v1::{CourseRecord, SkillRecord, TopicPracticeRecord};

use super::{Day, Family, PracticeTopic, PracticeTopics};
use crate::access::prelude::*;
use crate::records::coursework::Coursework;
use crate::records::mastery;
use crate::records::quizzes::bank;
use crate::records::quizzes::reserved_items::ReservedItems;

/// An assignment result below this percentage moves its topics ahead.
const POOR_PERCENT: u32 = 60;

/// Reads one student's progress.
pub(crate) struct Progress<'a> {
    store: &'a dyn Store,
    now_ms: i64,
    course_id: &'a CourseId,
    user_id: &'a UserId,
    pub(crate) today: Day,
    pub(crate) coursework: Coursework,
}

/// Why a topic should be practised, the most pressing reason first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    Review,
    /// The student is only beginning, or has a poor result in an assignment. The weakest topic comes first.
    Weak {
        level: Option<i64>,
    },
    NotSecure,
    /// Among the remaining topics, the one whose turn lies furthest back comes first.
    Secure {
        last_number: u32,
    },
    DoneForToday {
        last_number: u32,
    },
}

impl<'a> Progress<'a> {
    pub(crate) fn read(view: &View<'a>, course: &'a CourseRecord, user_id: &'a UserId) -> Result<Self> {
        Ok(Self {
            store: view.store,
            now_ms: view.now_ms,
            course_id: course.id(),
            user_id,
            today: Day::at(view.now_ms, &course.time_zone),
            coursework: Coursework::read(view, course.id(), user_id)?,
        })
    }

    pub(crate) fn record(&self, topic: &str) -> StoreResult<TopicPracticeRecord> {
        let record = self.store.get(tables::TopicPractice, (self.course_id, self.user_id, topic))?;
        Ok(record.unwrap_or_else(|| TopicPracticeRecord { topic: topic.into(), ..TopicPracticeRecord::default() }))
    }

    pub(crate) fn skill(&self, topic: &str) -> StoreResult<SkillRecord> {
        let skill = self.store.get(tables::Skills, (self.course_id, self.user_id, topic))?;
        Ok(skill.unwrap_or_else(|| SkillRecord { topic: topic.into(), ..SkillRecord::default() }))
    }

    /// Returns the student's mastery in millionths, or `None` if there is too little data.
    pub(crate) fn level(&self, topic: &str) -> StoreResult<Option<i64>> {
        Ok(self.coursework.level(&self.skill(topic)?))
    }

    pub(crate) fn is_secure(&self, topic: &str) -> StoreResult<bool> {
        Ok(self.level(topic)?.is_some_and(mastery::is_secure))
    }

    pub(crate) fn is_review_due(&self, record: &TopicPracticeRecord) -> bool {
        is_review_due(record, self.now_ms)
    }

    pub(crate) fn families(&self, topic: &PracticeTopic) -> StoreResult<Vec<Family>> {
        topic.originals.iter().map(|original| Family::read(self.store, self.user_id, original, &self.today)).collect()
    }

    /// Returns true if no answer in the topic can count any more today.
    pub(crate) fn is_done_for_today(&self, topic: &PracticeTopic) -> StoreResult<bool> {
        for original in &topic.originals {
            if Family::read(self.store, self.user_id, original, &self.today)?.countable() > 0 {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the topic that the student needs most. Of two with the same need, the earlier one wins.
    pub(crate) fn next_topic<'t>(&self, topics: &'t PracticeTopics) -> StoreResult<Option<&'t PracticeTopic>> {
        let mut needs = Vec::new();
        for topic in topics.all() {
            needs.push((self.need(topic)?, topic));
        }
        Ok(needs.into_iter().min_by_key(|(need, _)| *need).map(|(_, topic)| topic))
    }

    fn need(&self, topic: &PracticeTopic) -> StoreResult<Need> {
        let record = self.record(&topic.name)?;
        let last_number = record.last_number;
        let level = self.level(&topic.name)?;
        let has_poor_result = self.coursework.on_topic(&topic.name).iter().any(|result| result.percent < POOR_PERCENT);
        Ok(if self.is_review_due(&record) {
            Need::Review
        } else if self.is_done_for_today(topic)? {
            Need::DoneForToday { last_number }
        } else if level.is_some_and(mastery::is_secure) {
            Need::Secure { last_number }
        } else if has_poor_result || level.is_some_and(mastery::is_beginning) {
            Need::Weak { level }
        } else {
            Need::NotSecure
        })
    }
}

fn is_review_due(record: &TopicPracticeRecord, now_ms: i64) -> bool {
    record.review_at_ms.is_some_and(|at_ms| at_ms <= now_ms)
}

/// Counts the topics that the caller is due to review.
///
/// This is for the home screen, so it avoids reading the whole bank: a topic counts if its latest question can still
/// be practised.
pub(crate) fn reviews_due(view: &View<'_>, course: &CourseRecord) -> Result<u32> {
    let prefix = (course.id(), view.actor.user_id());
    let mut due: Vec<TopicPracticeRecord> = view.store.scan(tables::TopicPractice, prefix, limits::PRACTICE_ITEMS)?;
    due.retain(|record| is_review_due(record, view.now_ms));
    if due.is_empty() {
        return Ok(0);
    }

    let reserved = ReservedItems::read(view, course)?;
    let mut count = 0;
    for record in due {
        let Some(item) = bank::read(view.store, course.id(), record.last_item)? else { continue };
        let original = bank::original(view.store, &item)?.unwrap_or(item);
        if original.topics.contains(&record.topic) && reserved.allows_practice(view.store, &original)? {
            count += 1;
        }
    }
    Ok(count)
}
