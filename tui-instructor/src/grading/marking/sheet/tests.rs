use lectern_proto::POINT;
use proptest::prelude::*;

use super::*;
use crate::app::model::AssignmentRef;
use crate::tests::fake::rubric;

fn work_ref() -> WorkRef {
    WorkRef { hw: AssignmentRef { course: "cs101".into(), assignment: "hw1".into() }, user: "ada".into() }
}

/// The grader types feedback for attempt 1, and then attempt 2 becomes the attempt that counts. The feedback must still
/// be saved with the adjustment of attempt 1.
#[test]
fn switching_attempts_keeps_original_adjustment() {
    let mut sheet = Sheet::default();
    sheet.switch_attempt(v1::Marking { attempt: 1, adjustment: -POINT, overall_revision: 3, ..v1::Marking::default() });
    sheet.type_feedback("Well argued.".into(), Some(3), Some(1));
    sheet.switch_attempt(v1::Marking { attempt: 2, ..v1::Marking::default() });
    let Ok(Some(Effect::Marks { request, .. })) = sheet.start_save(&work_ref(), &rubric(), Some(2)) else {
        panic!("nothing is sent")
    };
    let overall = request.overall.unwrap_or_default();
    assert_eq!((request.attempt, overall.adjustment, overall.base_revision), (1, -POINT, 3));
}

/// An event in a randomized grading scenario.
#[derive(Clone, Debug)]
enum Step {
    ToggleLevel {
        criterion: usize,
        level: usize,
    },
    TypeFeedback(u8),
    StartSave,
    Saved,
    Refused,
    /// Another grader scores the first criterion.
    OtherGraderScores,
    /// The sheet reloads the scores from the cluster.
    Reload,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        (0..2_usize, 0..2_usize).prop_map(|(criterion, level)| Step::ToggleLevel { criterion, level }),
        (0..9_u8).prop_map(Step::TypeFeedback),
        Just(Step::StartSave),
        Just(Step::Saved),
        Just(Step::Refused),
        Just(Step::OtherGraderScores),
        Just(Step::Reload),
    ]
}

/// The sheet under test, a fake cluster, and the grader's latest input.
#[derive(Default)]
struct World {
    sheet: Sheet,
    cluster: crate::tests::fake::Rubrics,
    in_flight: Option<(String, v1::SetMarksRequest)>,
    typed: BTreeMap<String, Mark>,
    feedback: Option<String>,
}

impl World {
    fn start_save(&mut self) {
        if let Ok(Some(Effect::Marks { key, request, .. })) = self.sheet.start_save(&work_ref(), &rubric(), Some(1)) {
            assert!(self.in_flight.is_none(), "two saves at once");
            self.in_flight = Some((key, request));
        }
    }

    fn finish_save(&mut self, refuse: bool) {
        let Some((key, request)) = self.in_flight.take() else { return };
        let result = if refuse { Err(Failure::local("no")) } else { self.cluster.set_marks(&request) };
        let marking = result.map(|answer| answer.marking.unwrap());
        if self.sheet.finish_save(&key, marking.as_ref().map_err(Clone::clone)) {
            self.start_save();
        }
    }

    fn step(&mut self, step: &Step) {
        match step {
            Step::ToggleLevel { criterion, level } => {
                let criterion = rubric().criteria[*criterion].clone();
                self.sheet.toggle(&criterion, &criterion.levels[*level].key, Some(1));
                self.typed.insert(criterion.key.clone(), self.sheet.mark(&criterion.key));
            }
            Step::TypeFeedback(word) => {
                let seen = Some(self.sheet.revision(None));
                self.sheet.type_feedback(format!("word {word}"), seen, Some(1));
                self.feedback = Some(format!("word {word}"));
            }
            Step::StartSave => self.start_save(),
            Step::Saved => self.finish_save(false),
            Step::Refused => self.finish_save(true),
            Step::OtherGraderScores => {
                let known = self.cluster.marking("ada").unwrap();
                let revision =
                    known.marks.iter().find(|mark| mark.criterion == "right").map_or(0, |mark| mark.revision);
                let change = MarkChange {
                    criterion: "right".into(),
                    base_revision: revision,
                    points: Some(3 * POINT),
                    ..MarkChange::default()
                };
                let request = v1::SetMarksRequest { user: "ada".into(), marks: vec![change], ..Default::default() };
                self.cluster.set_marks(&request).unwrap();
            }
            Step::Reload => self.sheet.update_saved(&self.cluster.marking("ada").unwrap()),
        }
    }
}

proptest! {
    /// Whatever the order of events, the grader's input is always either typed, in flight or saved. Another grader's
    /// score is never silently overwritten.
    #[test]
    fn rubric_input_is_never_lost(
        steps in proptest::collection::vec(step(), 0..50),
    ) {
        let mut world = World::default();
        world.cluster.rubric = rubric();
        for step in steps {
            world.step(&step);
            let scored_by_other = world.sheet.saved_mark("right").is_some_and(|mark| mark.by_hand);
            for (key, mark) in &world.typed {
                // The other grader may have overwritten a saved score, but an unsaved score must still show our input.
                let sent = world.in_flight.iter().flat_map(|(_, request)| &request.marks);
                let saved = !world.sheet.typed.marks.contains_key(key) && !sent.into_iter().any(|it| it.criterion == *key);
                if !(saved && scored_by_other) {
                    prop_assert_eq!(&world.sheet.mark(key), mark);
                }
            }
            if let Some(feedback) = &world.feedback {
                prop_assert_eq!(&world.sheet.feedback(), feedback);
            }
        }
        // After reloading and retrying, all input must eventually be saved.
        for _ in 0..4 {
            world.finish_save(false);
            world.step(&Step::Reload);
            world.start_save();
        }
        prop_assert!(!world.sheet.is_typed() && world.in_flight.is_none());
    }
}
