//! Mastery, as shown to students and to staff.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{CourseRecord, LearnerRecord, SkillRecord, TopicRecord};
use lectern_proto::v1::{self, ExplanationStyle, TopicMastery, TopicStanding};

use crate::access::prelude::*;
use crate::records::coursework::Coursework;
use crate::records::former_students::FormerStudents;
use crate::records::mastery::{Style, style};
use crate::records::quizzes::bank;
use crate::records::quizzes::practice::{PracticeTopic, PracticeTopics, Progress};
use crate::records::quizzes::reserved_items::ReservedItems;
use crate::records::section_view::SectionView;
use crate::records::submission::resolve_user;
use crate::requests::quizzes::practice::rounds;
use crate::rules::quizzes::learning::{adjust_topic_stats, percent};

/// The maximum number of a course's topics to scan.
const MAX_TOPICS_SCANNED: usize = 5_000;
/// The maximum number of topics in the topic map.
const MAX_TOPICS_SHOWN: usize = 500;

/// Returns a student's mastery of each topic.
pub fn list_mastery(view: &View<'_>, request: &v1::ListMasteryRequest) -> Result<v1::ListMasteryResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let (course_id, user_id) = (access.course.id(), &*resolve_user(view, &access, &request.user)?);
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let progress = Progress::read(view, &access.course, user_id)?;
    let coursework = &progress.coursework;
    // Start with an empty skill for each coursework topic. A skill is only stored once the student has answered a
    // question on the topic.
    let key = |topic: &str| tables::Skills.key((course_id, user_id, topic));
    let mut skills: BTreeMap<Vec<u8>, SkillRecord> =
        coursework.topics().map(|topic| (key(topic), empty_skill(topic))).collect();
    paging::each(view.store, tables::Skills, (course_id, user_id), MAX_TOPICS_SCANNED, |skill| {
        skills.insert(key(&skill.topic), skill);
        Ok(())
    })?;
    let mut rows = skills.iter().filter(|(key, _)| page.after.as_ref().is_none_or(|after| *key > after));
    let topics: Vec<_> = rows.by_ref().take(page.rows).map(|(_, skill)| to_proto(skill, coursework)).collect();
    let last_key = rows.next().and(topics.last()).map(|last| key(&last.topic));
    let learner: LearnerRecord = view.store.get(tables::Learners, (course_id, user_id))?.unwrap_or_default();
    let overall = coursework.overall_level(skills.values());

    let mut topics_without_practice: Vec<String> = topics.iter().map(|it| it.topic.clone()).collect();
    let has_practice = find_practice(view, &access.course, &mut topics_without_practice)?;
    let mut response = v1::ListMasteryResponse {
        no_practice: !has_practice,
        topics_without_practice,
        next_page_token: page.next_token(topics.len(), last_key.as_deref()),
        topics,
        overall_style: overall.map_or(ExplanationStyle::Unspecified, |level| style_to_proto(Some(level))).into(),
        chosen_style: learner.chosen_style,
        ..Default::default()
    };

    if request.with_practice {
        let topics = PracticeTopics::read(view, &access.course, &ReservedItems::read(view, &access.course)?)?;
        for topic in topics.all() {
            response.practice_topics.push(practice_topic(&progress, topic)?);
        }
        let latest = view.store.get(tables::Practice, (course_id, user_id))?;
        response.next_topic = rounds::default_topic(&progress, &topics, latest.as_ref())?.map(|it| it.name.clone());
    }
    Ok(response)
}

/// Returns true if students can practise any question now, and removes the `topics` that they can practise.
fn find_practice(view: &View<'_>, course: &CourseRecord, topics: &mut Vec<String>) -> Result<bool> {
    let released =
        view.store.prefix(tables::PracticeItems, course.id(), None, Order::Ascending, limits::PRACTICE_ITEMS)?;
    if released.is_empty() {
        return Ok(false);
    }

    let held = ReservedItems::read(view, course)?;
    let mut has_practice = false;
    for (key, _) in &released {
        let item = bank::read(view.store, course.id(), tables::PracticeItems.parts(key).1)?;
        let Some(item) = item else { continue };
        if !held.allows_practice(view.store, &item)? {
            continue;
        }
        has_practice = true;
        topics.retain(|topic| !item.topics.contains(topic));
        if topics.is_empty() {
            break;
        }
    }
    Ok(has_practice)
}

pub(super) fn topic_mastery(progress: &Progress<'_>, topic: &str) -> StoreResult<TopicMastery> {
    Ok(to_proto(&progress.skill(topic)?, &progress.coursework))
}

/// Returns a mastery that has only its level, which is given in millionths.
pub(super) fn bare_level(topic: &str, level: Option<i64>) -> TopicMastery {
    let style = style_to_proto(level).into();
    TopicMastery { topic: topic.into(), percent: level.map(percent), style, ..TopicMastery::default() }
}

pub(super) fn practice_topic(progress: &Progress<'_>, topic: &PracticeTopic) -> StoreResult<v1::PracticeTopic> {
    let record = progress.record(&topic.name)?;
    Ok(v1::PracticeTopic {
        mastery: Some(topic_mastery(progress, &topic.name)?),
        questions: u32::try_from(topic.originals.len()).unwrap_or(u32::MAX),
        review_at_ms: record.review_at_ms,
        review_due: progress.is_review_due(&record),
        done_for_today: progress.is_done_for_today(topic)?,
    })
}

/// Returns the skill of a student who has answered no question on the topic.
pub(super) fn empty_skill(topic: &str) -> SkillRecord {
    SkillRecord { topic: topic.into(), ..SkillRecord::default() }
}

fn to_proto(skill: &SkillRecord, coursework: &Coursework) -> TopicMastery {
    let level = coursework.level(skill);
    TopicMastery {
        topic: skill.topic.clone(),
        answers: skill.answers,
        right: skill.right,
        percent: level.map(percent),
        answered_at_ms: skill.answered_at_ms,
        style: style_to_proto(level).into(),
        coursework: coursework.on_topic(&skill.topic),
    }
}

fn style_to_proto(level: Option<i64>) -> ExplanationStyle {
    match style(level) {
        Style::WorkedExample => ExplanationStyle::WorkedExample,
        Style::Hints => ExplanationStyle::Hints,
        Style::Questions => ExplanationStyle::Questions,
    }
}

/// Returns the class's mastery of each topic in a course, weakest topic first. Staff only.
pub fn get_topic_map(view: &View<'_>, request: &v1::GetTopicMapRequest) -> Result<v1::GetTopicMapResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let records = match SectionView::for_caller(view.store, &access)? {
        Some(section_view) => topic_totals_for_students(view.store, access.course.id(), section_view.user_ids())?,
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
    let (mut topics, course_id) = (BTreeMap::new(), access.course.id());
    paging::each(store, tables::Topics, course_id, MAX_TOPICS_SCANNED, |topic| {
        topics.insert(topic.topic.clone(), topic);
        Ok(())
    })?;
    for user_id in FormerStudents::for_caller(store, access)?.user_ids() {
        paging::each(store, tables::Skills, (course_id, user_id), MAX_TOPICS_SCANNED, |skill| {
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
fn topic_totals_for_students(
    store: &dyn Store,
    course_id: &CourseId,
    user_ids: &[UserIdBuf],
) -> Result<Vec<TopicRecord>> {
    let mut topics = BTreeMap::<String, TopicRecord>::new();
    for user_id in user_ids {
        paging::each(store, tables::Skills, (course_id, &**user_id), MAX_TOPICS_SCANNED, |skill| {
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
