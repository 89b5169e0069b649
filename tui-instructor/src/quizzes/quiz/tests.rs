use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;

use super::exam::SaveRules;
use super::screen::QuizScreen;
use super::{Attempt, Create, Results, format_share, format_two_decimals};
use crate::app::Instructor;
use crate::grading::score_notes::WithNote;
use crate::tests::fake::{Call, Fake, Scenario, quizzes};
use crate::tests::{fill, keys, start_and_press, start_on};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|Results(hw): &Results| {
        let mut results = fake.if_busy(quizzes::results);
        if hw.assignment == "variants" {
            let pool = v1::ItemPool { draw: 1, topic: "sums".into(), ..Default::default() };
            let totals = v1::ItemStatistics { asked: 20, right: 17, ..Default::default() };
            results.statistics.draws.push(v1::DrawStatistics { entry: 1, pool: Some(pool), totals: Some(totals) });
        }
        results
    });
    call.query(|attempt: &Attempt| quizzes::attempt(&attempt.user, attempt.number));
    call.change(|_: &Create| v1::SetQuizResponse { revision: 1, points_possible: 4 * POINT });
    call.change(|request: &v1::SetQuizRequest| v1::SetQuizResponse {
        revision: request.base_revision + 1,
        points_possible: 6 * POINT,
    });
    call.change(|rules: &SaveRules| {
        (v1::SetQuizResponse { revision: rules.request.base_revision + 1, points_possible: 6 * POINT }, None)
    });
    call.change(|_: &WithNote<v1::RegradeItemRequest>| {
        (v1::RegradeItemResponse { changed: 2, ..Default::default() }, None)
    });
}

#[test]
fn creates_quiz_from_selected_questions() {
    let (mut program, mut fake) = start_and_press("enter b z");
    program.assert_shows("The questions come next.");
    keys(&mut program, &mut fake, "esc j m g m m z");
    fill(&mut program, &["quiz2"]);
    program.type_text("Loops");
    keys(&mut program, &mut fake, "tab tab tab tab");
    program.type_text("45m");
    keys(&mut program, &mut fake, "ctrl-s");
    let Create { hw, assignment: settings, quiz: asked } = program.last();
    assert_eq!((hw.assignment.as_str(), settings.title.as_str(), settings.published), ("quiz2", "Loops", false));
    assert_eq!(settings.submission_types, [i32::from(v1::SubmissionType::Quiz)]);
    let items: Vec<u32> = asked.entries.iter().map(|entry| entry.item).collect();
    assert_eq!((items, asked.time_limit_seconds), (vec![1], 2_700), "marking an item twice deselects it");
    program.assert_shows("Quiz created, for 4 points.");
    keys(&mut program, &mut fake, "z");
    program.assert_shows("The questions come next.");
}

#[test]
fn creates_quiz_with_question_pool() {
    let (mut program, mut fake) = start_and_press("enter b m m m z");
    fill(&mut program, &["quiz2"]);
    program.type_text("Loops");
    program.keys("tab tab tab tab tab");
    program.type_text("2");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Type how many points each gives");
    program.type_text("1.5");
    keys(&mut program, &mut fake, "ctrl-s");
    let asked = program.last::<Create>().quiz;
    let pool = v1::ItemPool { draw: 2, items: vec![1, 2, 3], ..Default::default() };
    let entry = v1::QuizEntry { pool: Some(pool), points: 3 * POINT / 2, ..Default::default() };
    assert_eq!(asked.entries, [entry]);
}

/// Opens the results screen of a quiz and waits for it to load.
fn open_results(slug: &str) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    (start_on(QuizScreen::new(AssignmentRef::new("cs101", slug)), &mut fake), fake)
}

#[test]
fn discrimination_is_explained_below_the_questions() {
    let (mut program, mut fake) = open_results("quiz1");
    program.assert_shows("discrim. (discrimination) says whether");
    program.assert_shows("check the answer key.");

    keys(&mut program, &mut fake, "tab");
    program.assert_hides("discrim.");
}

#[test]
fn results_name_the_most_missed_question_and_the_chosen_answers() {
    let (mut program, mut fake) = open_results("quiz1");
    program.assert_shows("most missed: question 2 (25% right)");
    program.assert_shows("Question 1: 9 chose \"three times\", 2 chose \"never\".");

    keys(&mut program, &mut fake, "j");
    program.assert_hides("chose");
}

#[test]
fn opened_attempt_shows_answers() {
    let (mut program, mut fake) = open_results("quiz1");
    keys(&mut program, &mut fake, "tab enter");
    program.assert_shows("[x] 1  never");
    program.assert_shows("right answer: three times (option 2)");
}

#[test]
fn question_can_be_regraded_to_accept_another_answer() {
    let (mut program, mut fake) = open_results("quiz1");
    keys(&mut program, &mut fake, "j r tab");
    fill(&mut program, &["3.1"]);
    program.type_text("it can be read in two ways");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<WithNote<v1::RegradeItemRequest>>().change;
    let regrade = request.regrade.clone().unwrap_or_default();
    assert_eq!((regrade.item, regrade.rule(), &*regrade.text), (2, v1::RegradeRule::AlsoRight, "3.1"));
    program.assert_shows("2 scores changed.");
    keys(&mut program, &mut fake, "tab r");
    program.assert_shows("Press tab and select a question");
}

#[test]
fn draw_has_a_row_that_regrades_its_topic() {
    let (mut program, mut fake) = open_results("variants");
    program.assert_shows("1 from sums");
    program.assert_shows("85%");

    keys(&mut program, &mut fake, "r tab");
    program.type_text("off by one");
    keys(&mut program, &mut fake, "ctrl-s");

    let request = program.last::<WithNote<v1::RegradeItemRequest>>().change;
    let regrade = request.regrade.unwrap();
    assert_eq!((&*request.topic, regrade.item, regrade.rule()), ("sums", 0, v1::RegradeRule::NewKey));
}

#[test]
fn percentages_and_decimals_round_half_up() {
    assert_eq!((format_share(2, 3), format_share(1, 200), format_share(0, 0)), ("67%".into(), "1%".into(), "–".into()));
    assert_eq!([8_571, -50, 10_000].map(format_two_decimals), ["0.86", "-0.01", "1.00"]);
    assert_eq!(format_two_decimals(-49), "0.00", "a rounded zero has no sign");
}

#[test]
fn editing_keeps_the_selected_question() {
    let (mut program, mut fake) = open_results("quiz1");
    keys(&mut program, &mut fake, "j e");

    program.assert_shows("Build quiz1");
    let screen = program.screen();
    assert!(screen.lines().any(|line| line.contains('▸') && line.contains("How long is a circle")), "{screen}");
}
