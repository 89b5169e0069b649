//! Snapshot tests that render the screens in each state and terminal size.

use std::fmt::Write as _;
use std::path::PathBuf;

use lectern_proto::v1;
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::files::{Entry, Listing};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::material::ReaderScreen;
use lectern_tui_kit::shared::notifications::NotificationList;
use lectern_tui_kit::shared::search::SearchScreen;
use lectern_tui_kit::theme::ThemeName;

use super::fixtures::{assignments, check, grades_with_marks, hw2, library, rubric, submission};
use super::server::{SERVER_MODES, ServerMode, respond};
use super::{DAY_MS, NOW_MS, dark, docs, model, open_in, press, sample_assignment, settle, settle_with};
use crate::app::course_screen::Course;
use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::checks::TestResults;
use crate::courses::AssignmentDetails;
use crate::courses::syllabus::SyllabusScreen;
use crate::drafts::OtherVersion;
use crate::drafts::history::History;
use crate::drafts::screen::Draft;
use crate::drafts::version::Version;
use crate::grades::MyGrades;
use crate::grades::screen::GradeScreen;
use crate::home::screen::Home;
use crate::practice::screen::{Mastery, PracticeScreen};
use crate::quizzes;
use crate::quizzes::QuizOverview;
use crate::quizzes::screen::QuizScreen;
use crate::quizzes::screen::take::QuizAttemptScreen;
use crate::submissions::screen::Attempt;
use crate::submit::files::{AfterPick, FilesScreen};
use crate::submit::screen::SubmitScreen;
use crate::submit::sending::Progress;
use crate::tests::server::WithEffects;
use crate::ui::source::{Document, SourceScreen};

/// Builds a screen with `make`, and compares it with the snapshot called `name`. The screen is rendered in three sizes
/// and in screen reader mode.
pub fn snapshot(name: &str, make: impl Fn(RenderContext) -> Harness<Student>) {
    let mut text = String::new();
    let mut harness = make(dark());
    for (size, picture) in harness.pictures() {
        let _ = writeln!(text, "══ {size}\n{picture}");
    }
    let plain = make(RenderContext::new(ThemeName::Mono, true));
    let _ = writeln!(text, "══ 80x24 plain\n{}", plain.screen());
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(name, text);
    });
}

/// Checks a screen in the sizes of an editor's terminal panel. It must show `essential` in both.
pub fn snapshot_short(name: &str, essential: &str, make: impl Fn(RenderContext) -> Harness<Student>) {
    let mut text = String::new();
    for rows in [13, 10] {
        let mut harness = make(dark());
        harness.size = (125, rows);
        harness.assert_shows(essential);
        let _ = writeln!(text, "══ 125x{rows}\n{}", harness.picture());
    }
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(format!("{name}_short"), text);
    });
}

/// Checks one snapshot for each of the four server modes. `make_screen` builds the screen, and `interact` runs before
/// the snapshot is taken.
pub fn snapshot_states<S: Screen<Student> + 'static>(
    name: &str,
    make_screen: impl Fn() -> S,
    interact: impl Fn(&mut Harness<Student>),
) {
    for mode in SERVER_MODES {
        snapshot(&format!("{name}_{mode:?}").to_lowercase(), |ctx| {
            let mut harness = open_in(ctx, make_screen());
            harness.serve(&mut { mode });
            interact(&mut harness);
            harness.serve(&mut { mode });
            harness.load_preview(&mut { mode });
            harness
        });
    }
}

#[test]
fn home_renders_in_each_state() {
    snapshot_states("home", Home::default, |_| {});
}

#[test]
fn course_tabs_render_in_each_state() {
    for (index, tab) in ["assignments", "materials", "threads", "announcements", "grades"].into_iter().enumerate() {
        snapshot_states(
            &format!("course_{tab}"),
            || Course::new("cs101"),
            |harness| harness.keys(&(index + 1).to_string()),
        );
    }
}

#[test]
fn syllabus_renders_in_each_state() {
    snapshot_states("syllabus", || SyllabusScreen::new("cs101"), |_| {});
}

#[test]
fn calendar_renders_in_each_state() {
    snapshot_states("calendar", CalendarScreen::default, |_| {});
    snapshot("calendar_all", |ctx| {
        let mut harness = open_in(ctx, CalendarScreen::<Student>::default());
        settle(&mut harness);
        press(&mut harness, ".");
        harness.keys("w");
        harness
    });
}

#[test]
fn notifications_render_in_each_state() {
    snapshot_states("news", || ListScreen::new(NotificationList::default()), |_| {});
}

#[test]
fn search_renders_in_each_state() {
    snapshot_states("search", || SearchScreen::new(""), |harness| harness.type_text("sort"));
    snapshot("search_begin", |ctx| open_in(ctx, SearchScreen::<Student>::new("cs101")));
}

#[test]
fn assignment_renders_in_each_state() {
    snapshot_states("assignment", || AssignmentScreen::new(sample_assignment()), |_| {});
}

#[test]
fn results_of_check_are_shown_on_assignment_screen() {
    let checked = |ctx| {
        let mut harness = open_in(ctx, AssignmentScreen::new(sample_assignment()));
        settle_with::<TestResults>(&mut harness, &Some(check()));
        harness
    };
    snapshot("assignment_check", checked);
    snapshot("check", |ctx| {
        let mut harness = checked(ctx);
        harness.keys("tab j j enter");
        harness
    });
}

#[test]
fn draft_renders_in_each_state() {
    snapshot_states("draft", || Draft::new(sample_assignment()), |_| {});
}

#[test]
fn draft_revision_renders_in_each_state() {
    snapshot_states("version", || Version::draft(sample_assignment(), OtherVersion::Revision(3)), |_| {});
}

#[test]
fn draft_history_renders_in_each_state() {
    snapshot_states("history", || ListScreen::new(History::new(sample_assignment())), |_| {});
}

#[test]
fn quiz_renders_in_each_state() {
    snapshot_states("quiz", || QuizScreen::new(quizzes::tests::place()), |_| {});
}

/// Opens a quiz that has no time limit. It closes at `lock_at_ms`, if given.
fn open_untimed_quiz(ctx: RenderContext, lock_at_ms: Option<i64>) -> Harness<Student> {
    let mut harness = open_in(ctx, QuizScreen::new(quizzes::tests::place()));
    let quiz = quizzes::tests::quiz().quiz.map(|timed| v1::Quiz { time_limit_seconds: 0, lock_at_ms, ..timed });
    settle_with::<QuizOverview>(&mut harness, &v1::GetQuizResponse { quiz, now_ms: NOW_MS, ..Default::default() });
    harness
}

#[test]
fn untimed_quiz_shows_closing_date_if_any() {
    snapshot("quiz_untimed", |ctx| open_untimed_quiz(ctx, None));
    open_untimed_quiz(dark(), None).assert_hides("closes on");
    open_untimed_quiz(dark(), Some(NOW_MS + DAY_MS)).assert_shows("no time limit; it closes on");
}

#[test]
fn quiz_attempt_and_result_render() {
    snapshot_states("quiz_attempt", || QuizAttemptScreen::new(quizzes::tests::place(), 2), |_| {});
    snapshot_states(
        "quiz_ordering",
        || QuizAttemptScreen::new(quizzes::tests::place(), 2),
        |harness| harness.keys("p G 3"),
    );
    snapshot_states("quiz_result", || QuizAttemptScreen::new(quizzes::tests::place(), 1), |_| {});
}

#[test]
fn mastery_and_practice_render_in_each_state() {
    snapshot_states("mastery", || ListScreen::new(Mastery::new("cs101")), |_| {});
    snapshot_states("practice", || PracticeScreen::new("cs101", "loops"), |_| {});
    snapshot_states("practice_answered", || PracticeScreen::new("cs101", ""), |harness| harness.keys("2 enter"));
}

#[test]
fn grade_renders_in_each_state() {
    snapshot_states("grade", || GradeScreen::new(AssignmentRef::new("cs101", "hw0")), |_| {});
}

#[test]
fn rubric_and_rubric_scores_render() {
    snapshot("assignment_rubric", |ctx| {
        let mut harness = open_in(ctx, AssignmentScreen::new(sample_assignment()));
        let with_rubric = v1::Assignment { rubric: Some(rubric()), ..hw2() };
        settle_with::<AssignmentDetails>(&mut harness, &(with_rubric, NOW_MS));
        harness.keys("G");
        harness
    });
    snapshot("grade_marks", |ctx| {
        let mut harness = open_in(ctx, GradeScreen::new(AssignmentRef::new("cs101", "hw0")));
        settle_with::<MyGrades>(&mut harness, &grades_with_marks());
        harness
    });
}

#[test]
fn material_renders_in_each_state() {
    let [pdf, markdown, other] = <[v1::Material; 3]>::try_from(library().materials).expect("three materials");
    snapshot_states("material_pdf", || ReaderScreen::new("cs101", pdf.clone()), |_| {});
    snapshot_states("material_markdown", || ReaderScreen::new("cs101", markdown.clone()), |_| {});
    snapshot("material_other", |ctx| {
        let screen = ReaderScreen::<Student>::new("cs101", other.clone());
        open_in(ctx, screen)
    });
}

#[test]
fn attempt_text_renders() {
    snapshot("attempt_text", |ctx| open_in(ctx, SourceScreen::new(Document::all(&submission()).remove(0))));
}

#[test]
fn what_if_grade_renders() {
    snapshot("grades_what_if", |ctx| {
        let mut harness = open_in(ctx, Course::new("cs101"));
        settle(&mut harness);
        press(&mut harness, "5");
        press(&mut harness, "j = 8 enter");
        harness
    });
}

#[test]
fn attempt_shows_the_code() {
    snapshot("attempt", |ctx| open_in(ctx, Attempt::new(sample_assignment(), submission())));
}

/// Opens the submit screen with a text and two files.
fn open_submit_screen(ctx: RenderContext) -> Harness<Student> {
    let mut model = model();
    model.assignments.insert("cs101".into(), assignments());
    let screen = SubmitScreen::new(
        sample_assignment(),
        "Merge sort is stable.".into(),
        vec!["sort.py".into(), "notes.txt".into()],
    );
    let mut harness = Harness::with_render_context(model, screen, NOW_MS, ctx);
    harness.serve(&mut ServerMode::Silent);
    harness
}

#[test]
fn submit_screen_renders_its_review_and_prompt() {
    snapshot("hand_in_review", open_submit_screen);
    snapshot("hand_in_question", |ctx| {
        let mut harness = open_submit_screen(ctx);
        harness.keys("ctrl-s");
        harness
    });
}

#[test]
fn submit_screen_shows_upload_progress() {
    snapshot("hand_in_uploading", |ctx| {
        let mut harness = open_submit_screen(ctx);
        harness.keys("ctrl-s y");
        let upload = harness.expect(|effect| matches!(effect, Effect::Submit(_)));
        let total = 20 << 20;
        harness.finish(&upload, vec![Message::Progress(Progress::Uploading { done: 1 << 20, total })]);
        harness.advance_time(2_000);
        harness.finish(&upload, vec![Message::Progress(Progress::Uploading { done: 5 << 20, total })]);
        harness
    });
}

#[test]
fn submit_screen_renders_success_and_failure() {
    for mode in [ServerMode::Ready, ServerMode::Failing] {
        snapshot(&format!("hand_in_{mode:?}").to_lowercase(), |ctx| {
            let mut harness = open_submit_screen(ctx);
            harness.keys("ctrl-s y");
            harness.serve(&mut { mode });
            harness.advance_time(10_000);
            harness
        });
    }
}

#[test]
fn file_picker_renders() {
    snapshot("files", |ctx| {
        let screen = FilesScreen::starting_in("/home/zoe/cs101", sample_assignment(), AfterPick::Submit);
        let mut harness = open_in(ctx, screen);
        let asked = harness.take_kit().expect("the directory is listed");
        harness.finish_kit(&asked, KitAnswer::Listed(Ok(listing())));
        harness.keys("j space");
        harness
    });
}

#[test]
fn screenshots_in_the_guide_match_the_program() {
    check_picture(docs(), "home", |ctx| {
        let mut harness = open_in(ctx, Home::default());
        harness.size = (120, 30);
        harness.screen();
        settle(&mut harness);
        press(&mut harness, "j");
        harness
    });
    check_picture(docs(), "palette", |ctx| {
        let mut harness = open_in(ctx, Home::default());
        harness.size = (120, 16);
        settle(&mut harness);
        press(&mut harness, ": s o r t");
        harness
    });
    check_picture(docs(), "offline", |ctx| {
        let mut harness = open_in(ctx, Home::default());
        harness.size = (80, 20);
        harness.cluster(None);
        harness.serve(&mut WithEffects(ServerMode::Failing, |effect: &Effect| match effect {
            Effect::LastHome { .. } => Some(vec![Message::LastHome(Some(Box::new(super::fixtures::home())))]),
            _ => respond(ServerMode::Failing, effect),
        }));
        harness
    });
    check_picture(docs(), "quiz", |ctx| {
        let mut harness = open_in(ctx, QuizAttemptScreen::new(quizzes::tests::place(), 2));
        harness.size = (80, 18);
        settle(&mut harness);
        harness.keys("g j");
        harness
    });
    check_picture(docs(), "receipt", |ctx| {
        let mut harness = open_submit_screen(ctx);
        press(&mut harness, "ctrl-s y");
        harness.advance_time(10_000);
        harness.size = (80, 18);
        harness
    });
}

/// Returns a sample listing of the student's directory.
fn listing() -> Listing {
    let entry = |name: &str, is_dir, size| Entry {
        name: name.into(),
        path: PathBuf::from("/home/zoe/cs101").join(name),
        is_dir,
        size,
    };
    Listing {
        dir: "/home/zoe/cs101".into(),
        entries: vec![entry("tests", true, 0), entry("notes.txt", false, 812), entry("sort.py", false, 4_321)],
    }
}

#[test]
fn screens_for_connecting_and_signing_in_are_rendered() {
    let start = |model, ctx| Harness::<Student>::with_render_context(model, Home::default(), NOW_MS, ctx);
    snapshot("connect", |ctx| start(Model::default(), ctx));
    for (name, keys, mode) in [
        ("sign_in", "", ServerMode::Silent),
        ("sign_in_failed", "w r o n g enter", ServerMode::Failing),
        ("browser", "ctrl-o", ServerMode::Ready),
        ("browser_failed", "ctrl-o", ServerMode::Failing),
        ("activate", "ctrl-t", ServerMode::Silent),
    ] {
        snapshot(name, |ctx| {
            let mut harness = start(Model::new(account::State::signed_out("zoe")), ctx);
            harness.keys(keys);
            harness.serve(&mut { mode });
            harness
        });
    }
}
