mod rounds;
mod variants;

use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::requests::checks::fixture::{CheckFixture, report_of, test};
use crate::requests::quizzes::fixture::{Exam, add_items, chosen, draw, item, settings, single, typed};
use crate::store::prelude::*;
use lectern_proto::internal::v1::{LessonRecord, QuizAttemptRecord, TopicRecord};
use lectern_proto::v1::{self, Answer, ItemContent, ItemKind, ResultsWhen, TopicMastery};

/// Returns `count` choice questions on one topic. Option 2 is correct in each.
fn items(count: usize, topic: &str) -> Vec<ItemContent> {
    let one = |number: usize| ItemContent {
        prompt: format!("{topic} {number}"),
        topics: vec![topic.into()],
        ..item(ItemKind::Choice)
    };
    (0..count).map(one).collect()
}

/// Returns course `cs101` with no quiz, and with ten questions on loops released for practice.
fn class() -> Class {
    class_releasing(items(10, "loops"))
}

fn class_releasing(items: Vec<ItemContent>) -> Class {
    let mut class = Class::new();
    add_released(&mut class, items);
    class
}

/// Adds questions to the bank, and releases them all for practice.
fn add_released(class: &mut Class, items: Vec<ItemContent>) {
    let added = add_items(class, items).unwrap();
    let numbers: Vec<u32> = (added.first_number..added.first_number + added.count).collect();
    release(class, "tom", &numbers).unwrap();
}

fn release(class: &mut Class, who: &str, items: &[u32]) -> RunResult<v1::ReleaseItemsResponse> {
    class.send(who, v1::ReleaseItemsRequest { items: items.to_vec(), withdraw: false, ..cs101() })
}

fn next(class: &mut Class, who: &str, topic: &str) -> RunResult<v1::PracticeQuestion> {
    let done = class.send(who, v1::PractiseRequest { topic: topic.into(), ..cs101() });
    done.map(|done| done.question.unwrap())
}

fn answer(class: &mut Class, who: &str, number: u32, answer: Option<Answer>) -> RunResult<v1::AnswerPracticeResponse> {
    class.send(who, v1::AnswerPracticeRequest { number, answer, ..cs101() })
}

/// Returns the correct answer if `right` is true, otherwise a wrong one.
fn pick(question: &v1::PracticeQuestion, right: bool) -> Answer {
    let options = &question.question.as_ref().unwrap().options;
    let place = options.iter().position(|option| option.starts_with("two ") == right).unwrap();
    chosen(&[u32::try_from(place).unwrap() + 1])
}

fn practise(class: &mut Class, who: &str, right: bool) -> v1::AnswerPracticeResponse {
    let question = next(class, who, "").unwrap();
    answer(class, who, question.number, Some(pick(&question, right))).unwrap()
}

fn mastery(class: &Class, who: &str, user: &str) -> RunResult<Vec<TopicMastery>> {
    class.ask(who, &v1::ListMasteryRequest { user: user.into(), ..cs101() }).map(|answer| answer.topics)
}

fn topic_map(class: &Class, who: &str) -> RunResult<Vec<v1::TopicStanding>> {
    class.ask(who, &v1::GetTopicMapRequest { ..cs101() }).map(|answer| answer.topics)
}

#[test]
fn mastery_is_shown_after_five_answers() {
    let mut class = class();
    for count in 1..5 {
        let response = practise(&mut class, "ada", true);
        assert!(response.counted && response.result.unwrap().right);
        assert_eq!((response.topics[0].answers, response.topics[0].percent), (count, None));
    }
    practise(&mut class, "ada", true);
    // Three of these repeat a miss, so they don't count.
    for _ in 0..8 {
        practise(&mut class, "bob", false);
    }
    let (ada, bob) = (mastery(&class, "ada", "").unwrap(), mastery(&class, "tom", "bob").unwrap());
    assert!(ada[0].percent.unwrap() > 75 && bob[0].percent.unwrap() < 40, "{ada:?} {bob:?}");
    let summary = &topic_map(&class, "tom").unwrap()[0];
    assert_eq!((summary.students, summary.struggling, summary.secure), (2, 1, 1));
    assert_eq!((summary.answers, summary.right), (10, 5));
}

#[test]
fn previously_seen_question_does_not_affect_mastery() {
    let mut class = class_releasing(items(2, "loops"));
    let first = next(&mut class, "ada", "").unwrap();
    assert!(!first.seen_before);
    let shown = answer(&mut class, "ada", first.number, None).unwrap();
    assert!(!shown.counted && !shown.result.unwrap().right_options.is_empty());
    assert!(practise(&mut class, "ada", true).counted, "the unseen item counts");
    let again = next(&mut class, "ada", "").unwrap();
    assert!(again.seen_before);
    assert!(!answer(&mut class, "ada", again.number, Some(pick(&again, true))).unwrap().counted);
    assert_eq!(mastery(&class, "ada", "").unwrap()[0].answers, 1);
}

#[test]
fn pending_question_can_be_answered_only_once() {
    let mut class = class();
    let question = next(&mut class, "ada", "").unwrap();
    assert_eq!(next(&mut class, "ada", "loops").unwrap(), question);
    assert_eq!(answer(&mut class, "ada", question.number + 1, None).unwrap_err(), "WRONG_STATE");
    assert_eq!(answer(&mut class, "ada", question.number, Some(typed("two"))).unwrap_err(), "INVALID_ARGUMENT");
    answer(&mut class, "ada", question.number, Some(pick(&question, false))).unwrap();
    assert_eq!(answer(&mut class, "ada", question.number, Some(pick(&question, true))).unwrap_err(), "WRONG_STATE");
    assert_eq!(next(&mut class, "ada", "recursion").unwrap_err(), "NOTHING_TO_PRACTISE");
}

#[test]
fn topic_with_its_parent_counts_once_for_mastery() {
    let mastery = |topics: &[&str]| {
        let topics = topics.iter().map(|topic| (*topic).to_owned()).collect();
        let mut class = class_releasing(vec![ItemContent { topics, ..item(ItemKind::Choice) }; 5]);
        for _ in 0..5 {
            practise(&mut class, "ada", true);
        }

        let listed = class.ask("ada", &v1::ListMasteryRequest { ..cs101() }).unwrap().topics;
        listed.into_iter().map(|it| (it.topic, it.percent)).collect::<Vec<_>>()
    };

    assert_eq!(mastery(&["loops", "python/loops"]), mastery(&["loops"]));
}

#[test]
fn practice_can_be_case_sensitive() {
    let mut class = class_releasing(vec![ItemContent { case_sensitive: true, ..item(ItemKind::ShortText) }]);

    for (who, text, right) in [("ada", "Ada Lovelace", true), ("bob", "ada lovelace", false)] {
        let asked = next(&mut class, who, "").unwrap();
        assert!(asked.question.unwrap().case_sensitive);
        assert_eq!(answer(&mut class, who, asked.number, Some(typed(text))).unwrap().result.unwrap().right, right);
    }
}

#[test]
fn quiz_questions_are_withheld_until_quiz_closes() {
    let mut exam = Exam::new();
    let held = release(&mut exam.class, "tom", &[1]).unwrap();
    assert_eq!((held.released, held.held_back[0].assignment_slug.as_str()), (1, "q1"));
    assert_eq!(next(&mut exam.class, "ada", "").unwrap_err(), "NOTHING_TO_PRACTISE");
    exam.class.advance_time(2 * HOUR_MS);
    assert_eq!(next(&mut exam.class, "ada", "").unwrap().topics, ["loops"]);
}

#[test]
fn available_questions_exclude_those_held_back_earlier() {
    let mut exam = Exam::new();
    add_items(&mut exam.class, items(2, "trees")).unwrap();
    assert_eq!(release(&mut exam.class, "tom", &[1, 2]).unwrap().available, Some(0));

    let done = release(&mut exam.class, "tom", &[3, 6, 7]).unwrap();

    assert_eq!((done.released, done.held_back.len(), done.available), (5, 1, Some(2)));
}

#[test]
fn reports_the_newest_quiz_that_withholds_a_question() {
    let mut exam = Exam::new();
    exam.class.assignment("q2", 0, |it| it.submission_types = vec![v1::SubmissionType::Quiz.into()]);
    exam.class.send("tom", v1::SetQuizRequest { settings: Some(settings(vec![single(1)])), ..on("q2") }).unwrap();
    let released = release(&mut exam.class, "tom", &[1, 2]).unwrap();
    let quiz_slugs: Vec<&str> = released.held_back.iter().map(|held| &*held.assignment_slug).collect();
    assert_eq!(quiz_slugs, ["q2", "q1"]);
}

/// A question stays out of practice while an attempt uses it, even if the question was removed from the quiz.
#[test]
fn questions_in_running_attempt_are_withheld() {
    let mut exam = Exam::new();
    add_items(&mut exam.class, items(1, "trees")).unwrap();
    release(&mut exam.class, "tom", &[1]).unwrap();
    exam.start("ada").unwrap();
    exam.set(settings((2..=6).map(single).collect())).unwrap();
    assert_eq!(next(&mut exam.class, "bob", "").unwrap_err(), "NOTHING_TO_PRACTISE");
    exam.finish("ada", 1).unwrap();
    assert_eq!(next(&mut exam.class, "bob", "").unwrap().topics, ["loops"]);
}

#[test]
fn pool_questions_are_withheld_from_practice() {
    let mut exam = Exam::new();
    add_items(&mut exam.class, items(4, "lists")).unwrap();
    add_items(&mut exam.class, items(1, "trees")).unwrap();
    exam.set(settings(vec![draw(1, "lists")])).unwrap();
    release(&mut exam.class, "tom", &[6, 7, 8, 9, 10]).unwrap();
    assert_eq!(next(&mut exam.class, "ada", "").unwrap().topics, ["trees"]);
}

#[test]
fn only_first_quiz_answers_affect_mastery() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2]), chosen(&[2]), typed("3.14")]);
    let learnt = mastery(&exam.class, "ada", "").unwrap();
    assert_eq!((learnt[0].topic.as_str(), learnt[0].answers, learnt[0].right), ("loops", 3, 2));
    exam.take("ada", &[chosen(&[2]), chosen(&[1, 3]), typed("3.14"), typed("Ada Lovelace")]);
    assert_eq!(mastery(&exam.class, "ada", "").unwrap(), learnt, "a skipped question doesn't count once revealed");
}

#[test]
fn mastery_is_not_updated_until_scores_are_visible() {
    let mut exam = Exam::new();
    exam.set(v1::QuizSettings {
        scores: ResultsWhen::AfterClose.into(),
        answers: ResultsWhen::AfterClose.into(),
        ..settings((1..=5).map(single).collect())
    })
    .unwrap();
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(mastery(&exam.class, "ada", "").unwrap(), []);
    add_released(&mut exam.class, items(1, "trees"));
    next(&mut exam.class, "ada", "").unwrap();
    assert_eq!(mastery(&exam.class, "ada", "").unwrap(), [], "the quiz is still open");
    exam.class.advance_time(2 * HOUR_MS);
    next(&mut exam.class, "ada", "").unwrap();
    assert_eq!(mastery(&exam.class, "ada", "").unwrap()[0].answers, 1);
}

/// Returns an exam in which Ada has submitted an attempt with one answer, but can't see her score yet.
fn with_hidden_scores() -> Exam {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.post_manually = true);
    exam.take("ada", &[chosen(&[2])]);
    assert_eq!(mastery(&exam.class, "ada", "").unwrap(), []);
    exam
}

/// Mastery must be brought up to date even for a student who never practises.
#[test]
fn deferred_answers_are_applied_at_next_quiz_submission() {
    let mut exam = with_hidden_scores();
    exam.change_assignment(|it| it.post_manually = false);
    exam.take("ada", &[chosen(&[2])]);
    let answers: Vec<u32> = mastery(&exam.class, "ada", "").unwrap().iter().map(|topic| topic.answers).collect();
    assert_eq!(answers, [1]);
}

/// Ada has 25 pending mastery updates for a quiz that never shows its scores, and one for a quiz that does.
#[test]
fn permanently_hidden_scores_do_not_block_mastery() {
    let mut exam = with_hidden_scores();
    let ada = exam.class.ada.clone();
    let never = exam.class.assignment("never", 0, |_| {});
    let attempt = QuizAttemptRecord { assignment_id: never.clone(), ..exam.stored("ada", 1) };
    let key = tables::QuizAttempts.key((AssignmentId::new(&never), UserId::new(&ada), 1));
    exam.class.put(Table::QuizAttempts, key, &attempt);
    for before in 0..25_u32 {
        let (course_id, assignment_id) = (attempt.course_id.clone(), never.clone());
        let lesson = LessonRecord { course_id, assignment_id, attempt: 1, questions: vec![1] };
        exam.class.put(Table::Lessons, tables::Lessons.key((UserId::new(&ada), AssignmentId::NONE, before)), &lesson);
    }
    exam.change_assignment(|it| it.post_manually = false);
    add_released(&mut exam.class, items(1, "trees"));
    next(&mut exam.class, "ada", "").unwrap();
    assert_eq!(mastery(&exam.class, "ada", "").unwrap().len(), 1);
}

#[test]
fn practice_is_blocked_during_exam() {
    let mut exam = Exam::new();
    exam.set(v1::QuizSettings { exam: true, ..settings(vec![single(1)]) }).unwrap();
    release(&mut exam.class, "tom", &[2, 3]).unwrap();
    let question = next(&mut exam.class, "ada", "").unwrap();
    exam.start("ada").unwrap();
    assert_eq!(next(&mut exam.class, "ada", "").unwrap_err(), "EXAM_RUNNING");
    assert_eq!(answer(&mut exam.class, "ada", question.number, None).unwrap_err(), "EXAM_RUNNING");
    exam.finish("ada", 1).unwrap();
    assert_eq!(next(&mut exam.class, "ada", "").unwrap(), question);
}

#[test]
fn drafted_question_needs_approval_before_release() {
    let mut class = Class::new();
    class.send("tom", v1::CreateItemsRequest { items: items(1, "loops"), drafted: true, ..cs101() }).unwrap();
    assert_eq!(release(&mut class, "tom", &[1]).unwrap_err(), "WRONG_STATE");
    let listed = |class: &Class, drafted: bool| {
        class.ask("tom", &v1::ListItemsRequest { drafted, ..cs101() }).unwrap().items.len()
    };
    assert_eq!((listed(&class, true), listed(&class, false)), (1, 0));
    let approve = v1::ArchiveItemRequest { number: 1, archived: false, ..cs101() };
    class.send("tom", approve).unwrap();
    assert_eq!((listed(&class, true), listed(&class, false)), (0, 1));
    release(&mut class, "tom", &[1]).unwrap();
    assert!(next(&mut class, "ada", "").is_ok());
}

#[test]
fn practice_requests_require_the_right_role() {
    let mut class = class();
    practise(&mut class, "bob", true);
    assert_eq!(mastery(&class, "ada", "bob").unwrap_err(), "WRONG_ROLE");
    assert_eq!(topic_map(&class, "ada").unwrap_err(), "WRONG_ROLE");
    assert_eq!(release(&mut class, "ada", &[1]).unwrap_err(), "WRONG_ROLE");
    assert_eq!(next(&mut class, "tom", "").unwrap_err(), "WRONG_ROLE");
    assert_eq!(next(&mut class, "eve", "").unwrap_err(), "NOT_FOUND");
}

#[test]
fn class_mastery_of_topic_is_the_mean_over_its_students() {
    let mut class = class();
    for round in 0..10 {
        practise(&mut class, "ada", round % 3 > 0);
        practise(&mut class, "bob", round % 2 > 0);
    }
    let key = (class.course_id(), "loops");
    let topic: TopicRecord = class.world.store.get(tables::Topics, key).unwrap().unwrap();
    let students: Vec<u32> =
        ["ada", "bob"].iter().map(|who| mastery(&class, "tom", who).unwrap()[0].percent.unwrap()).collect();
    let mean = students.iter().sum::<u32>() / 2;
    assert_eq!(topic.students, 2);
    assert!(topic_map(&class, "tom").unwrap()[0].percent.unwrap().abs_diff(mean) <= 1, "{topic:?} {students:?}");
}

#[test]
fn essays_are_excluded_from_practice() {
    let mut class = Class::new();
    add_items(&mut class, vec![item(ItemKind::Choice), item(ItemKind::Essay)]).unwrap();
    assert_eq!(release(&mut class, "tom", &[2]).unwrap_err(), "WRONG_TYPE");
    release(&mut class, "tom", &[1]).unwrap();
    let request = v1::UpdateItemRequest { number: 1, content: Some(item(ItemKind::Essay)), version: 1, ..cs101() };
    class.send("tom", request).unwrap();
    assert_eq!(next(&mut class, "ada", "").unwrap_err(), "NOTHING_TO_PRACTISE");
}

/// Releases two questions on loops for each difficulty.
fn release_all_difficulties(class: &mut Class) {
    let graded = items(10, "loops").into_iter().zip((1..=5).cycle());
    add_released(class, graded.map(|(item, difficulty)| ItemContent { difficulty, ..item }).collect());
}

#[test]
fn practice_falls_back_to_easiest_harder_question() {
    let graded = [items(1, "loops"), items(2, "trees")].concat().into_iter().zip([1, 5, 3]);
    let mut class = class_releasing(graded.map(|(item, difficulty)| ItemContent { difficulty, ..item }).collect());
    let first = next(&mut class, "ada", "loops").unwrap();
    answer(&mut class, "ada", first.number, None).unwrap();
    let second = next(&mut class, "ada", "trees").unwrap();
    assert_eq!((second.difficulty, second.no_harder), (3, false));
}

/// Returns a class with posted grades on loops: 1 of 10 points for Ada, and 10 for Bob.
fn graded_class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.topics = vec!["loops".into()]);
    class.by("ines").grade("hw1", "ada", 1).unwrap();
    class.by("ines").grade("hw1", "bob", 10).unwrap();
    assert_eq!(mastery(&class, "ada", "").unwrap(), [], "the grade is not posted");
    class.by("ines").post_grades("hw1").unwrap();
    class
}

fn first_page(class: &Class, who: &str, page_size: u32) -> v1::ListMasteryResponse {
    class.ask(who, &v1::ListMasteryRequest { page_size, ..cs101() }).unwrap()
}

#[test]
fn posted_grade_affects_mastery() {
    let class = graded_class();
    let percent = |class: &Class, who: &str| mastery(class, who, "").unwrap()[0].percent;
    assert_eq!((percent(&class, "ada"), percent(&class, "bob")), (Some(21), Some(86)));
    assert_eq!(mastery(&class, "tom", "ada"), mastery(&class, "ada", ""));
}

#[test]
fn grade_without_topics_affects_overall_explanation_style() {
    let mut class = graded_class();
    class.change_settings("hw1", |settings| settings.topics.clear());
    let (ada, bob) = (first_page(&class, "ada", 0), first_page(&class, "bob", 0));
    assert_eq!(ada.topics, []);
    assert_eq!(ada.overall_style(), v1::ExplanationStyle::WorkedExample);
    assert_eq!(bob.overall_style(), v1::ExplanationStyle::Questions);
}

#[test]
fn coursework_sets_first_practice_difficulty() {
    let mut class = graded_class();
    release_all_difficulties(&mut class);
    let (ada, bob) = (next(&mut class, "ada", "").unwrap(), next(&mut class, "bob", "").unwrap());
    assert!(ada.difficulty < bob.difficulty, "{ada:?} {bob:?}");
    let answered = practise(&mut class, "ada", true);
    assert_eq!(answered.topics, mastery(&class, "ada", "").unwrap());
    assert!(answered.topics[0].percent > Some(21));
}

#[test]
fn coursework_topics_are_paged() {
    let mut class = graded_class();
    class.change_settings("hw1", |settings| settings.topics = vec!["loops".into(), "lists".into()]);
    let first = first_page(&class, "ada", 1);
    let request = v1::ListMasteryRequest { page_size: 1, page_token: first.next_page_token, ..cs101() };
    let second = class.ask("ada", &request).unwrap();
    assert_eq!([&*first.topics[0].topic, &*second.topics[0].topic, &*second.next_page_token], ["lists", "loops", ""]);
}

#[test]
fn only_visible_test_results_count() {
    let settings =
        v1::CheckerSettings { scores: v1::CheckScores::Shown.into(), results_per_day: 1, ..Default::default() };
    let mut checked = CheckFixture::new(settings);
    checked.class.change_settings("hw1", |settings| settings.topics = vec!["loops".into()]);
    for (text, score) in [("first", 2), ("second", 9)] {
        checked.submit("ada", text);
        let tests =
            vec![test("open", score, v1::TestVisibility::Visible), test("secret", 10, v1::TestVisibility::Hidden)];
        checked.report_next(report_of(tests));
    }
    // The daily limit still hides the second result.
    let expected = [v1::Coursework { assignment_slug: "hw1".into(), percent: 20, from_tests: true }];
    assert_eq!(mastery(&checked.class, "ada", "").unwrap()[0].coursework, expected);
    assert_eq!(mastery(&checked.class, "ines", "ada").unwrap()[0].coursework, expected);
    checked.class.change_settings("hw1", |settings| settings.anonymous_grading = true);
    assert_eq!(mastery(&checked.class, "ines", "ada").unwrap(), []);
}

#[test]
fn practice_keeps_chosen_explanation_style() {
    let mut class = class();
    let style = v1::ExplanationStyle::Questions;
    let set = v1::SetExplanationStyleRequest { style: style.into(), ..cs101() };
    class.send("ada", set.clone()).unwrap();
    practise(&mut class, "ada", true);
    assert_eq!(first_page(&class, "ada", 0).chosen_style(), style);
    assert_eq!(first_page(&class, "bob", 0).chosen_style(), v1::ExplanationStyle::Unspecified);
    assert_eq!(class.send("tom", set).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn three_wrong_answers_outweigh_good_homework() {
    use v1::ExplanationStyle::{Hints, WorkedExample};
    let mut class = graded_class();
    add_released(&mut class, items(10, "loops"));

    // A missed question comes back, but its second answer doesn't count.
    let style_after = |right| {
        let counted = (0..10).map(|_| practise(&mut class, "bob", right)).find(|answered| answered.counted);
        counted.unwrap().topics[0].style()
    };
    let styles = [false, false, false, true, true].map(style_after);
    assert_eq!(styles[1..], [Hints, WorkedExample, WorkedExample, Hints]);
}

#[test]
fn wrong_answers_add_up_across_topics() {
    let mut class = class_releasing(["loops", "lists", "sets"].into_iter().flat_map(|topic| items(1, topic)).collect());
    for _ in 0..3 {
        practise(&mut class, "ada", false);
    }
    let mastery = first_page(&class, "ada", 10);
    assert_eq!(mastery.overall_style(), v1::ExplanationStyle::WorkedExample);
    assert_eq!(mastery.topics.iter().map(|topic| topic.percent).collect::<Vec<_>>(), [Some(33); 3]);
}

#[test]
fn practice_drafts_are_approved_and_released_together() {
    let mut class = Class::new();
    let source = Some(Box::new(v1::ItemSource { material: "lists".into(), page: 2, ..Default::default() }));
    let draft = ItemContent {
        accepted: vec!["[1, 2] 3 45".into()],
        ignore_spaces: true,
        pools: v1::ItemPools::None.into(),
        source: source.clone(),
        ..item(ItemKind::ShortText)
    };
    let items = vec![draft, item(ItemKind::Choice)];
    class.send("tom", v1::CreateItemsRequest { items, drafted: true, ..cs101() }).unwrap();
    let approve = |items| v1::ReleaseItemsRequest { items, approve: true, ..cs101() };

    // The second draft is for quizzes, so nothing is approved.
    assert!(class.send("tom", approve(vec![1, 2])).is_err());
    assert!(next(&mut class, "ada", "").is_err());
    assert!(first_page(&class, "ada", 1).no_practice);

    assert_eq!(class.send("tom", approve(vec![1])).unwrap().available, Some(1));
    assert!(!first_page(&class, "ada", 1).no_practice);
    for (text, is_right) in
        [("[1,2]3 45", true), ("[ 1 , 2 ] 3  45", true), ("[1, 2] 34 5", false), ("[1, 2] 345", false)]
    {
        let number = next(&mut class, "ada", "").unwrap().number;
        let result = answer(&mut class, "ada", number, Some(typed(text))).unwrap().result.unwrap();
        assert_eq!((result.right, &result.source), (is_right, &source), "{text}");
    }
}
