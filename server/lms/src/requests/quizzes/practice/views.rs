//! Mastery, as shown to students and to staff.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{SkillRecord, TopicRecord};
use lectern_proto::v1::{self, ExplanationStyle, TopicMastery, TopicStanding};

use crate::access::actor::CourseAccess;
use crate::access::context::View;
use crate::records::former_students::FormerStudents;
use crate::records::mastery::Style;
use crate::records::section_view::SectionView;
use crate::records::submission::resolve_user;
use crate::rules::quizzes::learning::{adjust_topic_stats, percent, style};
use crate::store::keys::{key1, key2, key3};
use crate::store::paging::{self, PageRequest};
use crate::store::refusal::Result;
use crate::store::tables::{self, Table};
use crate::store::{Order, Store, StoreExt, StoreResult};

/// The maximum number of a course's topics to scan for the topic map.
const MAX_TOPICS_SCANNED: usize = 5_000;
/// The maximum number of topics in the topic map.
const MAX_TOPICS_SHOWN: usize = 500;

/// Returns a student's mastery of each topic.
pub fn list_mastery(view: &View<'_>, request: &v1::ListMasteryRequest) -> Result<v1::ListMasteryResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let user_id = resolve_user(view, &access, &request.user)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (Table::Skills, &*key2(&access.course.course_id, &user_id), Order::Ascending);
    let (topics, next_page_token) =
        paging::scan(view.store, rows, &page, |skill: SkillRecord| Ok(Some(to_proto(&skill))))?;
    Ok(v1::ListMasteryResponse { topics, next_page_token })
}

/// Returns a student's mastery of one topic.
pub(crate) fn topic_mastery(
    store: &dyn Store,
    course_id: &str,
    user_id: &str,
    topic: &str,
) -> StoreResult<TopicMastery> {
    let skill = store.record(tables::Skills, &key3(course_id, user_id, topic))?;
    Ok(to_proto(&skill.unwrap_or_else(|| SkillRecord { topic: topic.into(), ..SkillRecord::default() })))
}

fn to_proto(skill: &SkillRecord) -> TopicMastery {
    TopicMastery {
        topic: skill.topic.clone(),
        answers: skill.answers,
        right: skill.right,
        percent: skill.mastery.map(percent),
        answered_at_ms: skill.answered_at_ms,
        style: match style(skill.mastery) {
            Style::WorkedExample => ExplanationStyle::WorkedExample,
            Style::Hints => ExplanationStyle::Hints,
            Style::Questions => ExplanationStyle::Questions,
        }
        .into(),
    }
}

/// Returns the class's mastery of each topic in a course, weakest topic first. Staff only.
pub fn get_topic_map(view: &View<'_>, request: &v1::GetTopicMapRequest) -> Result<v1::GetTopicMapResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    access.require_staff()?;
    let records = match SectionView::for_caller(view.store, &access)? {
        Some(section_view) => topic_totals_for_students(view.store, &access.course.course_id, section_view.user_ids())?,
        None => course_topic_totals(view.store, &access)?,
    };
    let summarize = |topic: TopicRecord| {
        let students = i64::from(topic.students);
        TopicStanding {
            percent: (students > 0).then(|| percent(topic.mastery_sum.max(0) / students)),
            topic: topic.topic,
            answers: topic.answers,
            right: topic.right,
            students: topic.students,
            struggling: topic.struggling,
            secure: topic.secure,
        }
    };
    let mut topics: Vec<TopicStanding> = records.into_iter().map(summarize).collect();
    topics.sort_by(|one, other| {
        let key = |topic: &TopicStanding| (topic.percent.is_none(), topic.percent);
        key(one).cmp(&key(other)).then_with(|| one.topic.cmp(&other.topic))
    });
    topics.truncate(MAX_TOPICS_SHOWN);
    Ok(v1::GetTopicMapResponse { topics })
}

/// Returns the stored topic totals, without the students who left.
fn course_topic_totals(store: &dyn Store, access: &CourseAccess) -> Result<Vec<TopicRecord>> {
    let (mut topics, course_id) = (BTreeMap::new(), &access.course.course_id);
    paging::each(store, tables::Topics, &key1(course_id), MAX_TOPICS_SCANNED, |topic| {
        topics.insert(topic.topic.clone(), topic);
        Ok(())
    })?;
    for user_id in FormerStudents::for_caller(store, access)?.user_ids() {
        paging::each(store, tables::Skills, &key2(course_id, user_id), MAX_TOPICS_SCANNED, |skill| {
            if let Some(topic) = topics.get_mut(&skill.topic) {
                topic.answers = topic.answers.saturating_sub(skill.answers);
                topic.right = topic.right.saturating_sub(skill.right);
                adjust_topic_stats(topic, skill.mastery, -1);
            }
            Ok(())
        })?;
    }
    Ok(topics.into_values().collect())
}

/// Computes topic totals over the given students, for a teaching assistant who can only see those students.
fn topic_totals_for_students(store: &dyn Store, course_id: &str, user_ids: &[String]) -> Result<Vec<TopicRecord>> {
    let mut topics = BTreeMap::<String, TopicRecord>::new();
    for user_id in user_ids {
        paging::each(store, tables::Skills, &key2(course_id, user_id), MAX_TOPICS_SCANNED, |skill| {
            let topic = topics.entry(skill.topic.clone()).or_default();
            topic.topic = skill.topic;
            topic.answers += skill.answers;
            topic.right += skill.right;
            adjust_topic_stats(topic, skill.mastery, 1);
            Ok(())
        })?;
    }
    Ok(topics.into_values().collect())
}
