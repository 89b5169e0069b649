use lectern_proto::POINT;

use super::*;
use crate::fixture::{Class, RunResult, on};

fn class() -> Class {
    let mut class = Class::with_hw1();
    class.assignment("bonus", 0, |_| {});
    for username in ["cy", "dee"] {
        class.add_student(username);
    }
    for (user, score) in [("ada", 10), ("bob", 2), ("cy", 6)] {
        class.by("tom").grade("hw1", user, score).unwrap();
        class.by("tom").grade("bonus", user, 0).unwrap();
    }
    class
}

fn statistics_for(class: &Class, who: &str, assignment: &str) -> RunResult<v1::GetStatisticsResponse> {
    class.ask(who, &v1::GetStatisticsRequest { ..on(assignment) })
}

#[test]
fn assignment_statistics_include_only_students_with_scores() {
    let class = class();
    let stats = statistics_for(&class, "tom", "hw1").unwrap();
    assert_eq!((stats.students, stats.count), (4, 3));
    assert_eq!(
        [stats.lowest, stats.lower_quartile, stats.median, stats.upper_quartile, stats.highest],
        [2 * POINT, 4 * POINT, 6 * POINT, 8 * POINT, 10 * POINT]
    );
    assert_eq!((stats.mean, stats.points_possible), (6 * POINT, 10 * POINT));
    assert_eq!(stats.histogram, [0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1]);
    assert!(
        statistics_for(&class, "tom", "bonus").unwrap().histogram.is_empty(),
        "a zero-point assignment has no histogram"
    );
}

/// Also checks that only staff can read statistics.
#[test]
fn course_statistics_use_current_grades() {
    let class = class();
    let stats = statistics_for(&class, "ines", "").unwrap();
    assert_eq!((stats.count, stats.lowest, stats.median, stats.highest), (3, 2_000, 6_000, 10_000));
    for (who, refused) in [("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(statistics_for(&class, who, "").unwrap_err(), refused);
        assert_eq!(statistics_for(&class, who, "hw1").unwrap_err(), refused);
    }
}

#[test]
fn statistics_are_empty_without_scores() {
    let class = Class::with_hw1();
    let stats = statistics_for(&class, "tom", "hw1").unwrap();
    assert_eq!((stats.students, stats.count, stats.mean), (2, 0, 0));
}
