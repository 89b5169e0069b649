//! Tests that grading never loses typed scores or feedback, even if the user is fast and the cluster is slow.

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::{Incoming, KitAnswer};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{self, Issued};
use proptest::prelude::*;

use super::{serve_effects, serve_rows, serve_work};
use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, WorkRef};
use crate::app::program::Instructor;
use crate::grading::marking::grade_drafts::StoredDraft;
use crate::grading::marking::grading_session::{GradeState, GradingSession};
use crate::grading::marking::queue::QueueScreen;
use crate::grading::marking::save::GradeInput;
use crate::grading::marking::work::Work;
use crate::grading::marking::{effects, retry};
use crate::grading::rubrics::Rubric;
use crate::grading::submissions::Submissions;
use crate::tests::fake::data::stale;
use crate::tests::fake::{Fake, NOW, Scenario, event, grade_from_request, person, rubric, unreachable_failure};
use crate::tests::{keys, signed_in, start_and_press, start_with};

/// Opens the grading screen on the first of twenty students. One student already has a grade, and one submitted
/// nothing.
pub(super) fn open_grading() -> (Harness<Instructor>, Fake) {
    let (program, fake) = start_and_press("enter enter enter");
    program.assert_shows("Ada Lovelace");
    (program, fake)
}

fn is_grade(effect: &Effect) -> bool {
    matches!(effect, Effect::Grade { .. })
}

pub(super) fn work_ref(student: usize) -> WorkRef {
    WorkRef { hw: AssignmentRef { course: "cs101".into(), assignment: "hw1".into() }, user: person(student).username }
}

#[test]
fn grades_are_saved_once_on_flaky_cluster() {
    let (mut program, mut fake) = open_grading();
    for student in 0..20 {
        program.type_text(&format!("{}.5", student % 10));
        program.keys("f");
        program.type_text(&format!("for {student}"));
        program.keys("esc n");
        // Answer the prefetch reads, but leave the grade saves pending.
        serve_effects(
            &mut program,
            &mut fake,
            |effect, fake| if is_grade(effect) { None } else { fake.answer(effect) },
        );
    }
    program.keys("ctrl-s");
    let mut waiting = Vec::new();
    while let Some(issued) = program.take(is_grade) {
        waiting.push(issued);
    }
    assert_eq!(waiting.len(), 20);
    assert!(program.app().is_saving(), "the saves are still pending");
    // Fail each save twice before it succeeds, going from the last save to the first.
    for issued in waiting.iter().rev() {
        let Some(Effect::Grade { key, work_ref, .. }) = effect_of(issued) else { panic!("no grade: {issued:?}") };
        for _ in 0..2 {
            let message = Message::Marking(effects::Message::Retrying {
                work_ref: work_ref.clone(),
                key: key.clone(),
                failure: unreachable_failure(),
            });
            program.input(Input::Incoming(Incoming::Message { to: issued.to, request: issued.request, message }));
        }
        assert_eq!(program.app().model().grading.grade_state(work_ref), GradeState::Waiting);
    }
    let mut arrived: BTreeMap<String, Vec<(String, i64, String)>> = BTreeMap::new();
    for issued in waiting.iter().rev() {
        let Some(Effect::Grade { key, work_ref, request }) = effect_of(issued) else { panic!("no grade: {issued:?}") };
        arrived.entry(work_ref.user.clone()).or_default().push((key.clone(), request.score, request.feedback.clone()));
        let result = Ok(grade_from_request(request));
        program.finish(
            issued,
            vec![Message::Marking(effects::Message::GradeSaved {
                work_ref: work_ref.clone(),
                key: key.clone(),
                result,
            })],
        );
    }
    for student in 0..20_i64 {
        let saves = &arrived[&person(usize::try_from(student).unwrap()).username];
        assert_eq!(saves.len(), 1, "{saves:?}");
        // Student 3 already had feedback, so the typed text was appended to it.
        let before = if student == 3 { "Well argued." } else { "" };
        assert_eq!(
            (saves[0].1, saves[0].2.clone()),
            ((student % 10) * POINT + POINT / 2, format!("{before}for {student}"))
        );
    }
    let keys: std::collections::BTreeSet<&String> = arrived.values().flatten().map(|(key, ..)| key).collect();
    assert_eq!(keys.len(), 20);
    program.serve(&mut fake);
    assert!(!program.app().is_saving());
    program.assert_shows("20 saved");
}

/// Refuses the grade that is being saved.
fn refuse_save(program: &mut Harness<Instructor>, failure: Failure) {
    let issued = program.take(is_grade).expect("a grade is being saved");
    let Some(Effect::Grade { key, work_ref, .. }) = effect_of(&issued).cloned() else { panic!("no grade: {issued:?}") };
    program.finish(&issued, vec![effects::Message::GradeSaved { work_ref, key, result: Err(failure) }.into()]);
}

fn effect_of(issued: &Issued<Instructor>) -> Option<&Effect> {
    match &issued.work {
        screen::Work::Program(effect) => Some(effect),
        _ => None,
    }
}

/// A score that is typed while the submission is loading is kept. The score can only be saved after the grader has seen
/// the submission.
#[test]
fn score_stays_unsaved_until_submission_is_shown() {
    let (mut program, mut fake) = start_and_press("enter enter");
    fake.scenario = Scenario::Silent;
    keys(&mut program, &mut fake, "enter");
    program.keys("9 n");
    program.assert_shows("Not saved yet");
    fake.scenario = Scenario::Busy;
    program.serve(&mut fake);
    assert!(fake.grades.is_empty(), "work that was never shown is not graded");
    keys(&mut program, &mut fake, "p ctrl-s");
    assert_eq!(fake.grades.len(), 1);
    assert_eq!((fake.grades[0].1.user.as_str(), fake.grades[0].1.attempt), ("ada", 1));
}

#[test]
fn grading_requires_loaded_assignment() {
    let assignment = v1::Assignment { course_slug: "cs101".into(), slug: "hw1".into(), ..Default::default() };
    let mut fake = Fake::new(Scenario::Busy);
    let mut program: Harness<Instructor> = Harness::new(signed_in(), QueueScreen::new(assignment), NOW);
    program.answer_query::<Submissions>(Ok(fake.submissions()));
    program.keys("enter");
    program.assert_shows("The assignment is not loaded yet.");
    program.serve(&mut fake);
    keys(&mut program, &mut fake, "enter = ctrl-s");
    assert_eq!(fake.grades.last().map(|(_, request)| request.score), Some(10 * POINT));
}

#[test]
fn prefetches_next_submissions() {
    let (mut program, mut fake) = open_grading();
    fake.scenario = Scenario::Silent;
    for name in ["blaise", "chen", "dorothy"] {
        keys(&mut program, &mut fake, "n");
        program.assert_shows(&format!("I, {name}, began with the hours"));
    }
}

#[test]
fn draft_survives_failure_to_open_file() {
    let (mut program, mut fake) = open_grading();
    program.keys("f");
    program.type_text("Begun before the file was fetched");
    program.keys("esc v v");
    program.assert_shows("proof.pdf (");
    keys(&mut program, &mut fake, "o");
    let opening = program.take_kit().expect("the file is fetched and opened");
    program.finish_kit(&opening, KitAnswer::Opened(Err(Failure::local("no program opens it"))));
    program.assert_shows("no program opens it");
    program.keys("end");
    program.assert_shows("Save as: proof.pdf");
    program.keys("esc 8 f");
    program.type_text(", ended afterwards.");
    keys(&mut program, &mut fake, "ctrl-s");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    let feedback = "Begun before the file was fetched, ended afterwards.";
    assert_eq!((request.score, request.feedback.as_str()), (8 * POINT, feedback));
}

#[test]
fn unfetched_files_are_not_shown_as_loading() {
    let (mut program, mut fake) = start_and_press("enter enter");
    program.keys("enter");
    serve_work(&mut program, &mut fake, |work| {
        let file =
            |at: usize| v1::FileRef { file_id: format!("m{at}"), name: format!("part{at}.py"), ..Default::default() };
        work.submission.files.extend((0..30).map(file));
    });
    program.keys("V");
    program.assert_shows("part29.py is not shown here: only");
}

#[test]
fn grade_applies_to_displayed_attempt() {
    let (mut program, mut fake) = open_grading();
    program.keys("9 ctrl-s");
    program.serve(&mut fake);
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.user.as_str(), request.attempt, request.base_revision), ("ada", 1, 0));
    // Go to Fatima, who submitted nothing.
    keys(&mut program, &mut fake, "n n n n n");
    program.assert_shows("Nothing was submitted");
    keys(&mut program, &mut fake, "0 n");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.user.as_str(), request.attempt), ("fatima", 0));
}

/// On the grading screen, digits type the score instead of acting as shortcuts.
#[test]
fn invalid_score_is_kept_for_correction() {
    let (mut program, mut fake) = open_grading();
    program.keys("1 . 2 . 3 n");
    program.assert_shows("`1.2.3` is not a number");
    program.assert_shows("Blaise Pascal");
    program.serve(&mut fake);
    assert!(fake.grades.is_empty());
    program.keys("p");
    program.assert_shows("1.2.3");
    program.keys("backspace backspace n");
    program.serve(&mut fake);
    assert_eq!(fake.grades.len(), 1);
    assert_eq!(fake.grades[0].1.score, 12_000);
}

#[test]
fn quitting_warns_about_unsaved_grade() {
    let (mut program, mut fake) = open_grading();
    program.keys("1 . 2 . 3 q");
    program.assert_shows("Leave with 1 grade not saved?");
    program.keys("n esc");
    program.assert_shows("18 to grade");
    program.serve(&mut fake);
    program.keys("esc esc q");
    program.assert_shows("Leave with 1 grade not saved?");
    program.keys("n");
    assert_eq!(program.app().model().grading.typed_count(), 1);
    program.keys("O");
    program.assert_shows("1 grade not saved. Save them first");
    assert!(fake.grades.is_empty());
}

#[test]
fn prompts_user_if_grade_is_refused_while_quitting() {
    let (mut program, mut fake) = open_grading();
    program.keys("9 ctrl-s q");
    refuse_save(&mut program, Failure::local("somebody else graded meanwhile"));
    program.serve(&mut fake);
    assert!(!program.app().has_ended());
    program.assert_shows("Leave with 1 grade not saved?");
    program.keys("y");
    assert!(program.app().has_ended());
    assert_eq!((fake.grades.len(), fake.drafts.len()), (0, 1), "the grade stays a local draft and is not sent");
}

#[test]
fn quitting_waits_for_pending_saves() {
    let (mut program, mut fake) = open_grading();
    program.keys("9 ctrl-s");
    serve_effects(&mut program, &mut fake, |effect, fake| if is_grade(effect) { None } else { fake.answer(effect) });
    program.keys("q");
    program.assert_shows("Quitting once 1 change is saved.");
    assert!(!program.app().has_ended());
    program.serve(&mut fake);
    assert!(program.app().has_ended());
    assert_eq!(fake.grades.len(), 1);
}

/// Returns the first student as another grader has graded them, at revision 5.
fn graded_by_another() -> v1::SubmissionSummary {
    let theirs = v1::Grade {
        revision: 5,
        ..grade_from_request(&v1::SetGradeRequest { score: 3 * POINT, ..Default::default() })
    };
    v1::SubmissionSummary { submitter: Some(person(0)), grade: Some(theirs), ..Default::default() }
}

#[test]
fn grade_conflict_is_shown_before_overwriting() {
    let (mut program, mut fake) = open_grading();
    program.keys("7 f");
    program.type_text("mine");
    program.keys("ctrl-s");
    refuse_save(&mut program, stale());
    program.assert_shows("NOT saved");
    program.assert_shows("mine");
    // The program reloads the other grader's grade, and the second save uses its revision.
    serve_rows(&mut program, &mut fake, &[graded_by_another()]);
    keys(&mut program, &mut fake, "ctrl-s");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.score, request.feedback.as_str(), request.base_revision), (7 * POINT, "mine", 5));
}

#[test]
fn navigating_does_not_resend_refused_grade() {
    let (mut program, mut fake) = open_grading();
    program.keys("7 ctrl-s");
    refuse_save(&mut program, stale());
    serve_rows(&mut program, &mut fake, &[graded_by_another()]);
    keys(&mut program, &mut fake, "n p l esc n p");
    program.assert_shows("NOT saved");
    assert!(fake.grades.is_empty(), "navigating doesn't resend a conflicting grade");
    // Typing a new score does send the grade again.
    keys(&mut program, &mut fake, "8 n");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.user.as_str(), request.score, request.base_revision), ("ada", 8 * POINT, 5));
}

/// Simulates another grader changing the fourth student's feedback.
fn change_feedback(program: &mut Harness<Instructor>, fake: &mut Fake, feedback: &str, revision: u64) {
    program.change(event(v1::EventKind::Grade));
    let mut rows = fake.submissions();
    let grade = rows[3].grade.as_mut().unwrap();
    (grade.feedback, grade.revision) = (feedback.into(), revision);
    serve_rows(program, fake, &rows);
}

/// Another grader changes the feedback while the editor is open. If the user closes the editor without editing, the old
/// text must not be restored. If the user edits the text, the save uses the old base revision, so a real cluster would
/// refuse it.
#[test]
fn feedback_editor_never_overwrites_concurrent_edit() {
    let (mut program, mut fake) = open_grading();
    keys(&mut program, &mut fake, "n n n f");
    change_feedback(&mut program, &mut fake, "Well argued, and short.", 5);
    keys(&mut program, &mut fake, "esc ctrl-s");
    program.assert_shows("Well argued, and short.");
    assert!(fake.grades.is_empty(), "viewing feedback saves nothing");
    program.keys("f");
    change_feedback(&mut program, &mut fake, "See page 2.", 6);
    program.type_text("!");
    keys(&mut program, &mut fake, "ctrl-s");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!(
        (&*request.feedback, request.base_revision),
        ("Well argued, and short.!", 5),
        "the save keeps its stale base revision"
    );
}

#[test]
fn typing_replaces_restored_score() {
    let (mut program, mut fake) = open_grading();
    keys(&mut program, &mut fake, "7");
    start_with(&mut fake, "enter enter enter 8 . 5 ctrl-s");
    assert_eq!(fake.grades.last().map(|(_, request)| request.score), Some(8 * POINT + POINT / 2));
}

#[test]
fn scoring_is_blocked_until_rubric_loads() {
    let (mut program, mut fake) = start_and_press("enter enter");
    fake.rubric.rubric = rubric();
    program.keys("enter");
    program.serve_with(&mut fake, |call| call.refuse::<Rubric>(unreachable_failure()));
    program.keys("1 n");
    program.assert_shows("the rubric is not loaded");
    program.serve(&mut fake);
    assert!(fake.grades.is_empty());
    program.assert_shows("3 unscored");
}

#[test]
fn grading_follows_gradebook_sort_order() {
    // Sort by current grade, the highest first. The second student has none, so the third student comes next.
    let (_, fake) = start_and_press("enter 6 0 s s l enter n 9 ctrl-s");
    assert_eq!(fake.grades.last().map(|(_, request)| &*request.user), Some("chen"));
}

#[test]
fn grade_is_saved_with_revision_seen_when_typing() {
    let (mut program, mut fake) = open_grading();
    program.keys("7");
    program.change(event(v1::EventKind::Grade));
    serve_rows(&mut program, &mut fake, &[graded_by_another()]);
    keys(&mut program, &mut fake, "ctrl-s");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.score, request.base_revision), (7 * POINT, 0), "the save keeps its stale base revision");
}

#[test]
fn feedback_draft_and_revision_survive_restart() {
    let (mut program, mut fake) = open_grading();
    program.keys("f");
    program.type_text("Well begun");
    program.serve(&mut fake);

    let mut program = start_with(&mut fake, "enter enter enter");
    program.assert_shows("Well begun");
    assert_eq!((program.app().model().grading.typed_count(), fake.grades.len()), (1, 0));
    program.change(event(v1::EventKind::Grade));
    serve_rows(&mut program, &mut fake, &[graded_by_another()]);
    keys(&mut program, &mut fake, "7 ctrl-s");
    let (_, request) = fake.grades.last().expect("a grade was sent");
    assert_eq!((request.feedback.as_str(), request.base_revision), ("Well begun", 0));
    assert!(fake.drafts.is_empty(), "the draft is deleted after saving");
}

#[test]
fn closing_terminal_keeps_editor_text_as_draft() {
    let (mut program, mut fake) = open_grading();
    program.keys("e");
    let editing = program.take_kit().expect("the editor is requested");
    program.input(Input::Terminating);
    program.finish_kit(&editing, KitAnswer::Interrupted("Well begun\n".into()));
    program.serve(&mut fake);
    assert!(fake.grades.is_empty());
    assert!(
        matches!(fake.drafts.values().next(), Some(StoredDraft::Whole(it)) if it.feedback.as_deref() == Some("Well begun"))
    );
}

#[test]
fn ignores_draft_for_unlisted_student() {
    let mut fake = Fake::new(Scenario::Busy);
    let typed = GradeInput { feedback: Some("Well begun".into()), ..GradeInput::default() };
    fake.drafts.insert("anon~4821".into(), StoredDraft::Whole(typed));
    let program = start_with(&mut fake, "enter enter enter");
    program.assert_shows("Ada Lovelace");
    assert_eq!(program.app().model().grading.typed_count(), 0);
}

#[test]
fn quitting_warns_if_draft_cannot_be_stored() {
    let (mut program, mut fake) = open_grading();
    program.keys("f x esc");
    serve_effects(&mut program, &mut fake, |effect, fake| match effect {
        Effect::SaveDrafts { hw, .. } => Some(vec![Message::Marking(effects::Message::DraftsSaved(hw.clone(), false))]),
        _ => fake.answer(effect),
    });
    program.keys("q");
    program.assert_shows("Discard 1 grade not saved?");
}

#[test]
fn save_is_retried_until_accepted_or_refused() {
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    let mut answers = vec![Ok(7), Err(unreachable_failure()), Err(unreachable_failure()), Err(unreachable_failure())];
    let mut reasons = Vec::new();
    let mut pauses = Vec::new();
    let attempt = || std::future::ready(answers.pop().expect("retries stop after the last response"));
    let decided = runtime.block_on(retry::until_decided(
        attempt,
        |failure| {
            reasons.push(failure.reason);
            std::future::ready(())
        },
        |pause| {
            pauses.push(pause);
            std::future::ready(())
        },
    ));
    assert_eq!(decided, Ok(7));
    assert_eq!(reasons, ["UNREACHABLE"; 3]);
    assert_eq!(pauses, [500, 1_000, 2_000].map(Duration::from_millis));
    let refused: Result<(), Failure> = runtime.block_on(retry::until_decided(
        || std::future::ready(Err(Failure::local("no"))),
        |_| std::future::ready(()),
        |_| std::future::ready(()),
    ));
    assert_eq!(refused.unwrap_err().message, "no");
}

/// A user action or a cluster response in the property test below.
#[derive(Clone, Debug)]
enum Step {
    TypeScore { student: usize, score: u8 },
    TypeFeedback { student: usize, word: u8 },
    StartSave { student: usize },
    Saved { which: usize },
    Retrying { which: usize },
    Refused { which: usize },
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        (0..3_usize, 0..9_u8).prop_map(|(student, score)| Step::TypeScore { student, score }),
        (0..3_usize, 0..9_u8).prop_map(|(student, word)| Step::TypeFeedback { student, word }),
        (0..3_usize).prop_map(|student| Step::StartSave { student }),
        (0..9_usize).prop_map(|which| Step::Saved { which }),
        (0..9_usize).prop_map(|which| Step::Retrying { which }),
        (0..9_usize).prop_map(|which| Step::Refused { which }),
    ]
}

/// The property test's state: the grading session, the saves in flight, the stored grades and the latest input for each
/// student.
#[derive(Default)]
struct World {
    grading: GradingSession,
    in_flight: Vec<(String, WorkRef, v1::SetGradeRequest)>,
    stored: BTreeMap<WorkRef, v1::Grade>,
    scores: BTreeMap<WorkRef, i64>,
    feedback: BTreeMap<WorkRef, String>,
}

impl World {
    fn track_save(&mut self, effect: Option<Effect>) {
        if let Some(Effect::Grade { key, work_ref, request }) = effect {
            assert!(!self.in_flight.iter().any(|(_, other, _)| *other == work_ref), "two saves of one student at once");
            self.in_flight.push((key, work_ref, request));
        }
    }

    fn hand_over(&mut self, place: &WorkRef) {
        if let Ok(effect) = self.grading.start_save(place) {
            self.track_save(effect);
        }
    }

    fn complete_save(&mut self, which: usize) {
        if which < self.in_flight.len() {
            let (key, place, request) = self.in_flight.remove(which);
            let revision = self.stored.get(&place).map_or(0, |grade| grade.revision);
            assert_eq!(request.base_revision, revision, "the save has a stale base revision");
            let grade = grade_from_request(&request);
            self.stored.insert(place.clone(), grade.clone());
            let next = self.grading.finish_grade_save(&place, &key, Ok(grade));
            self.track_save(next);
        }
    }

    #[expect(clippy::needless_pass_by_value, reason = "callers don't reuse the step")]
    fn step(&mut self, step: Step) {
        match step {
            Step::TypeScore { student, score } => {
                self.grading.type_score(&work_ref(student), score.to_string());
                self.scores.insert(work_ref(student), i64::from(score) * POINT);
            }
            Step::TypeFeedback { student, word } => {
                let base = self.grading.empty_input(&work_ref(student), None);
                self.grading.type_feedback(&work_ref(student), format!("word {word}"), &base);
                self.feedback.insert(work_ref(student), format!("word {word}"));
            }
            Step::StartSave { student } => self.hand_over(&work_ref(student)),
            Step::Saved { which } => self.complete_save(which),
            Step::Retrying { which } => {
                if let Some((key, place, _)) = self.in_flight.get(which) {
                    self.grading.set_waiting(place, key, unreachable_failure());
                }
            }
            Step::Refused { which } => {
                if which < self.in_flight.len() {
                    let (key, place, _) = self.in_flight.remove(which);
                    let next = self.grading.finish_grade_save(&place, &key, Err(Failure::local("no")));
                    self.track_save(next);
                }
            }
        }
    }
}

proptest! {
    #[test]
    fn latest_input_is_never_lost(steps in proptest::collection::vec(step(), 0..60)) {
        let mut world = World::default();
        world.grading.set_rubric(&work_ref(0).hw, v1::Rubric::default());
        for student in 0..3 {
            let request = world.grading.start_load(&work_ref(student));
            world.grading.finish_load(&work_ref(student), request, Ok(Work::default()));
        }
        for step in steps {
            world.step(step);
            for (place, score) in &world.scores {
                prop_assert_eq!(world.grading.score(place), lectern_frontend::text::format::points(*score));
            }
            for (place, words) in &world.feedback {
                prop_assert_eq!(&world.grading.feedback(place), words);
            }
        }
        // Finally, save every draft and let the cluster accept all saves.
        for _ in 0..3 {
            for student in 0..3 {
                world.hand_over(&work_ref(student));
            }
            while !world.in_flight.is_empty() {
                world.complete_save(0);
            }
        }
        for (place, score) in &world.scores {
            prop_assert_eq!(world.stored.get(place).map(|grade| grade.score), Some(*score));
            let words = world.feedback.get(place).cloned().unwrap_or_default();
            prop_assert_eq!(world.stored.get(place).map(|grade| grade.feedback.clone()), Some(words));
        }
    }
}
