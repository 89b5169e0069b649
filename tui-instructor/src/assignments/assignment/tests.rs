use jiff::tz::TimeZone;
use lectern_frontend::text::format;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::args::SettingsArgs;
use super::duplicate::Copies;
use super::{Assignment, Create, Excuse, Several, Update, default_settings};
use crate::app::Instructor;
use crate::courses::course::Course;
use crate::tests::fake::data::{assignments, stale};
use crate::tests::fake::{Call, Fake, NOW, data, event};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.change(|_: &Create| assignments().pop().unwrap());
    call.accept::<Update>();
    call.accept::<v1::UpdateAssignmentRequest>();
    call.change(|copies: &Copies| vec![v1::Assignment { slug: copies.slug.clone(), ..Default::default() }]);
    call.accept::<Several<v1::UpdateAssignmentRequest>>();
    call.accept::<Several<v1::PostponeDatesRequest>>();
    call.accept::<Several<Excuse>>();
}

fn with_flags(flags: &[&str]) -> v1::AssignmentSettings {
    SettingsArgs::parse(flags).unwrap().apply(&default_settings("hw1"), &TimeZone::UTC).unwrap()
}

/// An opening date without a time means the start of that day. A due date without a time means the end of that day.
#[test]
fn dates_without_time_cover_whole_day() {
    let settings = with_flags(&["--opens=2026-10-01", "--due=2026-10-08"]);
    let dates = [settings.unlock_at_ms, settings.due_at_ms].map(|date| date.map(format::rfc3339));
    assert_eq!(dates, ["2026-10-01T00:00:00Z", "2026-10-08T23:59:59Z"].map(|date| Some(date.to_owned())));
}

#[test]
fn new_quiz_has_no_points_unless_they_are_given() {
    assert_eq!(with_flags(&["--types=quiz"]).points_possible, 0);
    assert_eq!(with_flags(&["--types=quiz", "--points=1"]).points_possible, lectern_proto::POINT);
}

#[test]
fn released_spellings_keep_their_meaning() {
    let old = "--type on-paper --type meeting --extension py,txt --section A,B --topic a --post-at-once --regrades 2027-01-01";
    let new = "--types on_paper,none --extensions .PY,txt --sections A,B --topics a --post-manually false --regrades-until 2027-01-01";
    let [old, new] = [old, new].map(|flags| with_flags(&flags.split(' ').collect::<Vec<_>>()));
    assert_eq!(old, new);
    assert_eq!((old.sections, old.post_manually), (vec!["A,B".to_owned()], false));
    assert!(SettingsArgs::parse(&["--post-at-once", "--post-manually"]).is_err());
    assert!(SettingsArgs::parse(&["--description=a", "--description-file=b"]).is_err());
}

/// Opens an assignment's form, and edits the title.
fn edit_title() -> (Harness<Instructor>, Fake) {
    let (mut program, fake) = start_and_press("enter e end");
    program.type_text("!");
    (program, fake)
}

fn save_with_conflict(program: &mut Harness<Instructor>) {
    program.keys("ctrl-s");
    program.answer_change::<Update>(Err(stale()));
}

/// Returns the assignment after a colleague has changed its title and points.
fn theirs() -> v1::Assignment {
    let mut assignment = v1::Assignment { revision: 5, ..assignments().remove(0) };
    let settings = assignment.settings.get_or_insert_default();
    settings.title = "Minutes".into();
    settings.points_possible = 20 * lectern_proto::POINT;
    assignment
}

fn reload_theirs(program: &mut Harness<Instructor>, fake: &mut Fake) {
    program.serve_with(fake, |call| call.query(|_: &Assignment| theirs()));
}

#[test]
fn immediate_second_save_still_shows_conflict() {
    let (mut program, mut fake) = edit_title();
    save_with_conflict(&mut program);
    program.keys("ctrl-s");
    if program.pending().any(|it| it.get::<Assignment>().is_some()) {
        program.answer_query::<Assignment>(Ok(theirs()));
    }
    program.answer_change::<Update>(Err(stale()));
    reload_theirs(&mut program, &mut fake);
    program.assert_shows("Someone also changed Title.");
    program.assert_shows("Someone changed it to \"Minutes\".");
}

#[test]
fn conflict_notice_survives_second_reload() {
    let (mut program, mut fake) = edit_title();
    save_with_conflict(&mut program);
    save_with_conflict(&mut program);
    reload_theirs(&mut program, &mut fake);
    program.assert_shows("Someone also changed Title.");
    program.assert_shows("Someone changed it to \"Minutes\".");
}

#[test]
fn form_merges_concurrent_changes() {
    let (mut program, mut fake) = edit_title();
    save_with_conflict(&mut program);
    reload_theirs(&mut program, &mut fake);
    program.assert_shows("Someone also changed Title.");
    program.assert_hides("somebody else changed it");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<Update>().request;
    let settings = request.settings.unwrap_or_default();
    assert_eq!((request.revision, settings.points_possible), (5, 20 * lectern_proto::POINT));
    assert_eq!(settings.title, "Homework 1: Minutes and change!");
}

#[test]
fn dates_are_kept_when_time_zone_is_changed_concurrently() {
    let (mut program, mut fake) = edit_title();
    program.change(event(v1::EventKind::Course));
    let moved = v1::Course { time_zone: "Asia/Tokyo".into(), ..data::course() };
    program.serve_with(&mut fake, |call| call.query(|_: &Course| moved.clone()));
    save_with_conflict(&mut program);
    reload_theirs(&mut program, &mut fake);
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<Update>().request.settings.unwrap().due_at_ms, Some(NOW + 11 * 3_600_000));
}

#[test]
fn students_view_follows_the_new_assignment() {
    let (mut program, _) = start_and_press("enter a");
    program.size = (120, 40);
    program.assert_shows("The instructions appear here");

    program.type_text("Lists\n2026-12-24 23:59\n");
    program.keys("tab tab tab");
    program.type_text("Reverse a `list`.");
    program.assert_shows("│ Lists");
    program.assert_shows("due Thu 24 Dec 23:59 CET");
    program.assert_shows("Reverse a list.");
}

#[test]
fn form_chooses_among_common_types() {
    let (program, _) = start_and_press("enter a H tab tab tab tab tab tab right right ctrl-s");
    assert_eq!(program.last::<Create>().settings.submission_types, [v1::SubmissionType::Directory as i32]);
}

#[test]
fn closing_date_moves_with_due_date() {
    let mut assignment = assignments().remove(0);
    let settings = assignment.settings.get_or_insert_default();
    settings.lock_at_ms = settings.due_at_ms.map(|due| due + 3_600_000);
    let model = crate::tests::signed_in();
    let form = super::form::edit(&assignment, &model);
    let mut program = Harness::<Instructor>::new(model, form, NOW);

    program.type_text("\n2026-12-10 12:00");
    program.assert_shows("2026-12-10 13:00");
    program.keys("ctrl-s");
    let saved = program.last::<Update>().request.settings.unwrap();
    assert_eq!(saved.lock_at_ms, saved.due_at_ms.map(|due| due + 3_600_000));
}
