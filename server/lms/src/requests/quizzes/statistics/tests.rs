use lectern_proto::POINT;

use super::*;
use crate::fixture::{cs101, on};
use crate::requests::quizzes::fixture::{Exam, add_items, chosen, draw, settings, single, typed, variant};

fn statistics(exam: &Exam) -> v1::GetItemStatisticsResponse {
    exam.class.ask("tom", &v1::GetItemStatisticsRequest { ..on("q1") }).unwrap()
}

/// Choices are counted in the question's original option order.
#[test]
fn statistics_include_only_first_attempts() {
    let mut exam = Exam::new();
    exam.class.add_student("cyd");
    // Students who answer question 1 correctly also answer question 3 correctly.
    exam.take("ada", &[chosen(&[2]), chosen(&[]), typed("3.14")]);
    exam.take("bob", &[chosen(&[1]), chosen(&[]), typed("3")]);
    exam.take("cyd", &[chosen(&[2]), chosen(&[]), typed("3.14")]);
    exam.take("bob", &[chosen(&[2]), chosen(&[]), typed("3.14")]);
    let stats = statistics(&exam);
    assert_eq!((stats.attempts, stats.mean, stats.items.len()), (3, 26_667, 5), "(4 + 0 + 4) / 3");
    let first = &stats.items[0];
    assert_eq!((first.asked, first.answered, first.right), (3, 3, 2));
    assert_eq!((&*first.chosen, first.discrimination), (&[1, 2, 0, 0][..], Some(10_000)));
    let second = &stats.items[1];
    assert_eq!((second.answered, second.right, second.discrimination), (0, 0, None), "nobody differs");
    assert_eq!(stats.points_possible, 10 * POINT);
}

#[test]
#[allow(clippy::cast_precision_loss, reason = "the test values are small")]
fn discrimination_matches_point_biserial_formula() {
    // Compare with the textbook formula, for x = 1 1 1 0 0 and y = 8 7 9 4 6.
    let mut sums = CorrelationSums::default();
    for (right, y) in [(true, 8), (true, 7), (true, 9), (false, 4), (false, 6)] {
        sums.add(right, y * 1_000);
    }
    let mean = |values: &[f64]| values.iter().sum::<f64>() / values.len() as f64;
    let all = [8.0, 7.0, 9.0, 4.0, 6.0];
    let deviation = (all.iter().map(|y| (y - mean(&all)).powi(2)).sum::<f64>() / 5.0).sqrt();
    let expected = (mean(&[8.0, 7.0, 9.0]) - mean(&[4.0, 6.0])) / deviation * (0.6_f64 * 0.4).sqrt();
    let exact = sums.correlation().unwrap() as f64 / 10_000.0;
    assert!((exact - expected).abs() < 0.000_2, "{exact} and {expected}");
}

/// The last draw could take any question, including a variant or the single question.
#[test]
fn each_draw_has_its_totals() {
    let mut exam = Exam::new();
    add_items(&mut exam.class, (6..=15).map(|number| variant(number, 7)).collect()).unwrap();
    exam.set(settings(vec![single(6), draw(2, "sums"), draw(1, "")])).unwrap();
    exam.take("ada", &[typed("7"), typed("7"), typed("7")]);
    exam.take("bob", &[typed("7"), typed("7"), typed("0")]);

    let totals = |draw: v1::DrawStatistics| draw.totals.map(|it| (draw.entry, it.asked, it.answered, it.right));
    let draws: Vec<_> = statistics(&exam).draws.into_iter().filter_map(totals).collect();

    assert_eq!(draws, [(2, 4, 4, 3), (3, 2, 0, 0)]);
}

#[test]
fn students_cannot_read_statistics() {
    let exam = Exam::new();
    assert_eq!(exam.class.ask("ada", &v1::GetItemStatisticsRequest { ..on("q1") }), Err("WRONG_ROLE".into()));
}

#[test]
fn statistics_leave_out_former_students() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[2])]);
    exam.take("bob", &[chosen(&[1])]);
    exam.class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Deleted).unwrap();
    assert_eq!((statistics(&exam).attempts, statistics(&exam).items[0].right), (1, 0));
    let topics = exam.class.ask("ines", &v1::GetTopicMapRequest { ..cs101() }).unwrap().topics;
    assert!(topics.iter().all(|topic| topic.right == 0), "{topics:?}");
}
