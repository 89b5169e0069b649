use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::Scoring;

use super::*;
use crate::fixture::{RunResult, on};
use crate::requests::grading::rubrics::fixture::{RubricFixture, criteria, criterion, mark};

fn rubric(fixture: &RubricFixture, who: &str) -> RunResult<v1::Rubric> {
    fixture.class.ask(who, &v1::GetRubricRequest { ..on("hw1") }).map(|answer| answer.rubric.unwrap())
}

#[test]
fn enrolled_students_can_read_rubric_once_assignment_opens() {
    let mut fixture = RubricFixture::new();
    assert_eq!(rubric(&fixture, "ada").unwrap().criteria, criteria());
    assert_eq!(rubric(&fixture, "eve").unwrap_err(), "NOT_FOUND");
    let unlock_at_ms = Some(fixture.class.world.now_ms + 1);
    fixture.class.change_settings("hw1", |settings| settings.unlock_at_ms = unlock_at_ms);
    assert_eq!(rubric(&fixture, "ada").unwrap_err(), "NOT_UNLOCKED");
    assert!(rubric(&fixture, "tom").is_ok());
}

/// Extra-credit criteria don't add to the points possible.
#[test]
fn rubric_determines_points_possible() {
    let mut fixture = RubricFixture::new();
    let mut more = criteria();
    more.push(criterion("proof", 4, Scoring::One, &[]));
    more.push(Criterion { extra: true, ..criterion("beauty", 1, Scoring::One, &[]) });
    assert_eq!(fixture.set("tom", more, 1).unwrap().rubric.unwrap().points_possible, 14 * POINT);
    let assignment = fixture.class.assignment_record("hw1");
    let mut settings = assignment.settings.clone().unwrap();
    assert_eq!(settings.points_possible, 14 * POINT);
    settings.points_possible = 20 * POINT;
    let request = v1::UpdateAssignmentRequest { settings: Some(settings), revision: assignment.revision, ..on("hw1") };
    let message = fixture.refused("ines", Body::UpdateAssignment(request.clone()));
    assert!(message.contains("gives the points of its rubric, which are 14"), "{message}");
    // Once the rubric is removed, the instructor can set the points again.
    assert!(fixture.set("tom", Vec::new(), 2).unwrap().rubric.unwrap().criteria.is_empty());
    fixture.class.send("ines", v1::UpdateAssignmentRequest { revision: assignment.revision + 1, ..request }).unwrap();
}

/// TAs can change the rubric until the first mark is given. After that, only instructors can.
#[test]
fn updating_rubric_requires_current_revision_and_role() {
    let mut fixture = RubricFixture::new();
    assert_eq!(fixture.set("ada", criteria(), 1).unwrap_err(), "WRONG_ROLE");
    fixture.set("tom", criteria(), 1).unwrap();
    assert_eq!(fixture.set("ines", criteria(), 1).unwrap_err(), "STALE_REVISION");
    fixture.mark("tom", "ada", &[mark("right", 0, &["l3"])]).unwrap();
    assert_eq!(fixture.set("tom", criteria(), 2).unwrap_err(), "WRONG_ROLE");
    fixture.set("ines", criteria(), 2).unwrap();
}

#[test]
fn rejects_invalid_criteria_with_explanation() {
    let mut fixture = RubricFixture::new();
    let criterion_with = |change: fn(&mut Criterion)| {
        let mut criterion = criterion("right", 5, Scoring::One, &[5]);
        change(&mut criterion);
        vec![criterion]
    };
    for (criteria, expected) in [
        (criterion_with(|it| it.key = "Right!".into()), "the key of a criterion"),
        (criterion_with(|it| it.title.clear()), "the title of `right` is empty"),
        (criterion_with(|it| it.points = -1), "the points of `right`"),
        (criterion_with(|it| it.levels[0].points += 1), "`right`, `l5` must be from 0 to 5 points"),
        (criterion_with(|it| it.levels[0].key.clear()), "the key of a level of `right`"),
        (criterion_with(|it| it.levels.push(it.levels[0].clone())), "two levels with the key `l5`"),
        (criterion_with(|it| it.scoring = 9), "doesn't know"),
        (vec![criterion("right", 5, Scoring::Add, &[])], "no levels to add"),
        (vec![criterion("right", 5, Scoring::One, &[]); 2], "two criteria have the key `right`"),
        (vec![criterion("right", 5, Scoring::One, &[]); 51], "at most 50 criteria"),
    ] {
        let request = v1::SetRubricRequest { criteria, base_revision: 1, ..on("hw1") };
        let refusal = fixture.refused("ines", Body::SetRubric(request));
        assert!(refusal.contains(expected), "{refusal}");
    }
}
