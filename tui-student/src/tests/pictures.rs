//! Every screen in each state and size, as people see it.

use std::fmt::Write as _;
use std::path::PathBuf;

use lectern_proto::v1;
use lectern_tui_kit::files::{Entry, Listing};
use lectern_tui_kit::listing::ListingScreen;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;
use lectern_tui_kit::shared::calendar::CalendarScreen;
use lectern_tui_kit::shared::material::ReaderScreen;
use lectern_tui_kit::shared::notifications::News;
use lectern_tui_kit::shared::search::SearchScreen;
use lectern_tui_kit::testkit::{Harness, check_picture};
use lectern_tui_kit::theme::ThemeName;

use super::server::{MOODS, Mood, answer};
use super::world::{assignments, check, grades, library, marks, rubric, submission};
use super::{DAY_MS, NOW_MS, docs, place, quizzes};
use crate::effects::{Effect, Message, Other, Progress, Read};
use crate::model::{AssignmentRef, Model};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::attempt::Attempt;
use crate::screens::course::Course;
use crate::screens::draft::Draft;
use crate::screens::files::{Files, Then};
use crate::screens::grade::GradeScreen;
use crate::screens::history::History;
use crate::screens::home::Home;
use crate::screens::practice::{Ask, Mastery};
use crate::screens::quiz::QuizScreen;
use crate::screens::quiz::take::Take;
use crate::screens::submit::HandIn;
use crate::screens::syllabus::SyllabusScreen;
use crate::screens::version::Version;

const SIZES: [(u16, u16); 3] = [(80, 24), (120, 40), (40, 12)];

pub fn model() -> Model {
    Model::new(account::State::signed_in("zoe"))
}

/// The screen in three sizes, then for screen readers.
pub fn show(name: &str, make: impl Fn(RenderContext) -> Harness<Student>) {
    let mut text = String::new();
    let mut harness = make(RenderContext::new(ThemeName::Dark, false));
    for size in SIZES {
        harness.size = size;
        let _ = writeln!(text, "══ {}x{}\n{}", size.0, size.1, harness.picture());
    }
    let plain = make(RenderContext::new(ThemeName::Mono, true));
    let _ = writeln!(text, "══ 80x24 plain\n{}", plain.screen());
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(name, text);
    });
}

/// A screen in all four states.
pub fn show_states<S: Screen<Student> + 'static>(
    name: &str,
    first: impl Fn() -> S,
    then: impl Fn(&mut Harness<Student>),
) {
    for mood in MOODS {
        show(&format!("{name}_{mood:?}").to_lowercase(), |look| {
            let mut harness = Harness::with_look(model(), first(), NOW_MS, look);
            harness.settle(|effect| answer(mood, effect));
            then(&mut harness);
            harness.settle(|effect| answer(mood, effect));
            harness
        });
    }
}

#[test]
fn home_is_readable_in_each_state() {
    show_states("home", Home::default, |_| {});
}

#[test]
fn each_tab_of_a_course_is_readable_in_each_state() {
    for (at, tab) in ["assignments", "materials", "threads", "announcements", "grades"].into_iter().enumerate() {
        show_states(&format!("course_{tab}"), || Course::new("cs101"), |harness| harness.keys(&(at + 1).to_string()));
    }
}

#[test]
fn a_syllabus_is_readable_in_each_state() {
    show_states("syllabus", || SyllabusScreen::new("cs101"), |_| {});
}

#[test]
fn the_calendar_is_readable_in_each_state() {
    show_states("calendar", CalendarScreen::default, |_| {});
    show("calendar_all", |look| {
        let mut harness = Harness::with_look(model(), CalendarScreen::<Student>::default(), NOW_MS, look);
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("a");
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("w");
        harness
    });
}

#[test]
fn news_are_readable_in_each_state() {
    show_states("news", || ListingScreen::new(News::default()), |_| {});
}

#[test]
fn searching_is_readable_in_each_state() {
    show_states("search", || SearchScreen::new(""), |harness| harness.type_text("sort"));
    show("search_begin", |look| Harness::with_look(model(), SearchScreen::<Student>::new("cs101"), NOW_MS, look));
}

#[test]
fn an_assignment_is_readable_in_each_state() {
    show_states("assignment", || AssignmentScreen::new(place()), |_| {});
}

#[test]
fn what_automatic_tests_say_is_read_with_the_assignment() {
    let checked = |look| {
        let mut harness = Harness::with_look(model(), AssignmentScreen::new(place()), NOW_MS, look);
        harness.settle(|effect| match effect {
            Effect::Read(Read::Check(..)) => Some(vec![Message::Check(Ok(Some(check())))]),
            other => answer(Mood::Ready, other),
        });
        harness
    };
    show("assignment_check", checked);
    show("check", |look| {
        let mut harness = checked(look);
        harness.keys("tab j j enter");
        harness
    });
}

#[test]
fn a_draft_is_readable_in_each_state() {
    show_states("draft", || Draft::new(place()), |_| {});
}

#[test]
fn another_version_of_a_draft_is_readable_in_each_state() {
    show_states("version", || Version::draft(place(), Other::Revision(3)), |_| {});
}

#[test]
fn the_versions_of_a_draft_are_readable_in_each_state() {
    show_states("history", || ListingScreen::new(History::new(place())), |_| {});
}

#[test]
fn a_quiz_is_readable_in_each_state() {
    show_states("quiz", || QuizScreen::new(quizzes::place()), |_| {});
}

/// A quiz without a time limit, which closes then, if it does.
fn untimed(look: RenderContext, lock_at_ms: Option<i64>) -> Harness<Student> {
    let mut harness = Harness::with_look(model(), QuizScreen::new(quizzes::place()), NOW_MS, look);
    harness.settle(|effect| match effect {
        Effect::Read(Read::Quiz(_)) => {
            let timed = quizzes::quiz().quiz.unwrap_or_default();
            let quiz = Some(v1::Quiz { time_limit_seconds: 0, lock_at_ms, ..timed });
            Some(vec![Message::Quiz(Ok(v1::GetQuizResponse { quiz, now_ms: NOW_MS, ..Default::default() }))])
        }
        other => answer(Mood::Ready, other),
    });
    harness
}

#[test]
fn a_quiz_without_a_time_limit_says_so_and_whether_it_closes() {
    show("quiz_untimed", |look| untimed(look, None));
    untimed(RenderContext::new(ThemeName::Dark, false), None).assert_hides("closes on");
    untimed(RenderContext::new(ThemeName::Dark, false), Some(NOW_MS + DAY_MS))
        .assert_shows("no time limit; it closes on");
}

#[test]
fn an_attempt_at_a_quiz_is_readable_in_each_state_and_afterwards() {
    show_states("quiz_attempt", || Take::new(quizzes::place(), 2), |_| {});
    show_states("quiz_ordering", || Take::new(quizzes::place(), 2), |harness| harness.keys("p G 3"));
    show_states("quiz_result", || Take::new(quizzes::place(), 1), |_| {});
}

#[test]
fn what_one_can_do_and_a_question_to_practise_are_readable_in_each_state() {
    show_states("mastery", || ListingScreen::new(Mastery::new("cs101")), |_| {});
    show_states("practice", || Ask::new("cs101", "loops"), |_| {});
    show_states("practice_answered", || Ask::new("cs101", ""), |harness| harness.keys("2 enter"));
}

#[test]
fn a_grade_is_readable_in_each_state() {
    show_states("grade", || GradeScreen::new(AssignmentRef::new("cs101", "hw0")), |_| {});
}

#[test]
fn a_rubric_is_read_with_the_assignment_and_its_marks_with_the_grade() {
    show("assignment_rubric", |look| {
        let mut harness = Harness::with_look(model(), AssignmentScreen::new(place()), NOW_MS, look);
        harness.settle(|effect| match effect {
            Effect::Read(Read::Assignment(_)) => {
                let judged = v1::Assignment { rubric: Some(rubric()), ..assignments().remove(2) };
                Some(vec![Message::Assignment(Ok((judged, NOW_MS)))])
            }
            other => answer(Mood::Ready, other),
        });
        harness.keys("G");
        harness
    });
    show("grade_marks", |look| {
        let mut harness =
            Harness::with_look(model(), GradeScreen::new(AssignmentRef::new("cs101", "hw0")), NOW_MS, look);
        harness.settle(|effect| match effect {
            Effect::Read(Read::Grades(_)) => {
                let mut grades = grades();
                grades.rows[0].grade.as_mut().expect("it is graded").marks = marks();
                Some(vec![Message::Grades(Ok(grades))])
            }
            other => answer(Mood::Ready, other),
        });
        harness
    });
}

#[test]
fn a_material_is_readable_in_each_state() {
    let [pdf, markdown, other] = <[v1::Material; 3]>::try_from(library().materials).expect("three materials");
    show_states("material_pdf", || ReaderScreen::new("cs101", pdf.clone()), |_| {});
    show_states("material_markdown", || ReaderScreen::new("cs101", markdown.clone()), |_| {});
    show("material_other", |look| {
        let screen = ReaderScreen::<Student>::new("cs101", other.clone());
        Harness::with_look(model(), screen, NOW_MS, look)
    });
}

#[test]
fn the_text_of_an_attempt_is_readable() {
    show("attempt_text", |look| Harness::with_look(model(), Version::attempt(place(), &submission()), NOW_MS, look));
}

#[test]
fn what_a_grade_would_be_is_shown_beside_what_is_supposed() {
    show("grades_what_if", |look| {
        let mut harness = Harness::with_look(model(), Course::new("cs101"), NOW_MS, look);
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("5");
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("j w 8 enter");
        harness
    });
}

#[test]
fn an_attempt_shows_its_digests() {
    show("attempt", |look| Harness::with_look(model(), Attempt::new(place(), submission()), NOW_MS, look));
}

/// A text and two files, about to be handed in.
fn handing_in(look: RenderContext) -> Harness<Student> {
    let mut model = model();
    model.assignments.insert("cs101".into(), assignments());
    let screen = HandIn::new(place(), "Merge sort is stable.".into(), vec!["sort.py".into(), "notes.txt".into()]);
    let mut harness = Harness::with_look(model, screen, NOW_MS, look);
    harness.settle(|effect| answer(Mood::Silent, effect));
    harness
}

#[test]
fn handing_in_shows_what_it_will_be_and_asks() {
    show("hand_in_review", handing_in);
    show("hand_in_question", |look| {
        let mut harness = handing_in(look);
        harness.keys("ctrl-s");
        harness
    });
}

#[test]
fn handing_in_shows_how_far_it_is() {
    show("hand_in_uploading", |look| {
        let mut harness = handing_in(look);
        harness.keys("ctrl-s y");
        let upload = harness.take(|effect| matches!(effect, Effect::HandIn(_))).expect("it is handed in");
        let total = 20 << 20;
        harness.finish(&upload, vec![Message::Progress(Progress::Uploading { done: 1 << 20, total })]);
        harness.pass(2_000);
        harness.finish(&upload, vec![Message::Progress(Progress::Uploading { done: 5 << 20, total })]);
        harness
    });
}

#[test]
fn handing_in_ends_with_digests_and_index_or_with_the_reason() {
    for mood in [Mood::Ready, Mood::Failing] {
        show(&format!("hand_in_{mood:?}").to_lowercase(), |look| {
            let mut harness = handing_in(look);
            harness.keys("ctrl-s y");
            harness.settle(|effect| answer(mood, effect));
            harness.pass(10_000);
            harness
        });
    }
}

#[test]
fn files_are_chosen_in_a_readable_list() {
    show("files", |look| {
        let screen = Files::starting_in("/home/zoe/cs101", place(), Then::HandIn);
        let mut harness = Harness::with_look(model(), screen, NOW_MS, look);
        let asked = harness.take_kit().expect("the directory is listed");
        harness.finish_kit(&asked, KitAnswer::Listed(Ok(listing())));
        harness.keys("j space");
        harness
    });
}

#[test]
fn the_pictures_in_the_guides_are_what_the_program_shows() {
    check_picture(docs(), "home", |look| {
        let mut harness = Harness::with_look(model(), Home::default(), NOW_MS, look);
        harness.size = (120, 26);
        harness.screen();
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("j");
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness
    });
    check_picture(docs(), "palette", |look| {
        let mut harness = Harness::with_look(model(), Home::default(), NOW_MS, look);
        harness.size = (80, 20);
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys(": h w");
        harness
    });
    check_picture(docs(), "offline", |look| {
        let mut harness = Harness::with_look(model(), Home::default(), NOW_MS, look);
        harness.size = (80, 20);
        harness.settle(|effect| match effect {
            Effect::LastHome { .. } => Some(vec![Message::LastHome(Some(Box::new(super::world::home())))]),
            _ => answer(Mood::Failing, effect),
        });
        harness
    });
    check_picture(docs(), "quiz", |look| {
        let mut harness = Harness::with_look(model(), Take::new(quizzes::place(), 2), NOW_MS, look);
        harness.size = (80, 18);
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.keys("g j");
        harness
    });
    check_picture(docs(), "receipt", |look| {
        let mut harness = handing_in(look);
        harness.keys("ctrl-s y");
        harness.settle(|effect| answer(Mood::Ready, effect));
        harness.pass(10_000);
        harness.size = (80, 18);
        harness
    });
}

/// A directory of the student's.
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
fn the_ways_in_are_readable() {
    let not_connected = || Model::default();
    let signed_out = || Model::new(account::State::signed_out("zoe"));
    show("connect", |look| Harness::with_look(not_connected(), Home::default(), NOW_MS, look));
    show("sign_in", |look| Harness::with_look(signed_out(), Home::default(), NOW_MS, look));
    show("sign_in_failed", |look| {
        let mut harness = Harness::with_look(signed_out(), Home::default(), NOW_MS, look);
        harness.type_text("wrong");
        harness.keys("enter");
        harness.settle(|effect| answer(Mood::Failing, effect));
        harness
    });
    for (name, mood) in [("browser", Mood::Ready), ("browser_failed", Mood::Failing)] {
        show(name, |look| {
            let mut harness = Harness::with_look(signed_out(), Home::default(), NOW_MS, look);
            harness.keys("ctrl-o");
            harness.settle(|effect| answer(mood, effect));
            harness
        });
    }
    show("activate", |look| {
        let mut harness = Harness::with_look(signed_out(), Home::default(), NOW_MS, look);
        harness.keys("ctrl-t");
        harness
    });
}
