use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;
use lectern_tui_kit::remote::Failure;

use super::fill::Fill;
use super::{GradeTable, GradebookCsv, SavedCell, ScoresCsv, SetCell, Statistics};
use crate::app::Instructor;
use crate::app::course_screen::CourseScreen;
use crate::tests::fake::data::{gradebook, person, statistics};
use crate::tests::fake::{Call, Fake, NOW, PAGE_SIZE, Scenario, event};
use crate::tests::{keys, signed_in, start_and_press, start_with};
use crate::ui::private_files::SaveFile;
use crate::ui::records::GradebookPage;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|page: &GradebookPage| fake.if_busy(|| gradebook(fake.students, &page.page_token)));
    call.query(|_: &GradebookCsv| GradeTable { csv: b"Student,ID\n".to_vec(), waiting_tests: None });
    call.query(|_: &ScoresCsv| GradeTable { csv: b"student,score\n".to_vec(), waiting_tests: None });
    call.query(|query: &Statistics| fake.if_busy(|| statistics(&query.assignment)));
    call.change(|change: &SetCell| {
        let SetCell::Score(typed) = change else {
            return SavedCell { is_excuse: matches!(change, SetCell::Excuse { .. }), ..SavedCell::default() };
        };
        let grade = v1::Grade { score: typed.score, revision: typed.base_revision + 1, ..Default::default() };
        SavedCell { grade: Some(grade), ..SavedCell::default() }
    });
}

/// Answers all pending requests, passing each page of the gradebook through `alter` first.
fn serve_pages(program: &mut Harness<Instructor>, fake: &mut Fake, alter: impl Fn(&mut v1::GetGradebookResponse)) {
    let students = fake.students;
    program.serve_with(fake, |call| {
        call.query(|query: &GradebookPage| {
            let mut page = gradebook(students, &query.page_token);
            alter(&mut page);
            page
        });
    });
}

/// Answers all pending requests, and returns the tokens of the pages among them.
fn pages_read(program: &mut Harness<Instructor>, fake: &mut Fake) -> Vec<String> {
    let mut tokens = Vec::new();
    program.serve_with(fake, |call| {
        tokens.extend(call.operation.get::<GradebookPage>().map(|page| page.page_token.clone()));
    });
    tokens
}

/// Asserts which scores were sent, each with its student and assignment.
#[track_caller]
fn assert_scores(program: &Harness<Instructor>, expected: &[(&str, &str, i64)]) {
    let sent = program.sent::<SetCell>();
    let scores = sent.iter().filter_map(|change| match change {
        SetCell::Score(it) => Some((&*it.work_ref.user, &*it.work_ref.hw.assignment, it.score)),
        SetCell::Clear { .. } | SetCell::Excuse { .. } => None,
    });
    assert_eq!(scores.collect::<Vec<_>>(), expected);
}

#[test]
fn scores_can_be_typed_into_successive_gradebook_cells() {
    let (program, _) = start_and_press("enter 6 e 7 , 5 enter enter 9 tab 2 up");
    assert_scores(&program, &[("ada", "hw1", 75_000), ("chen", "hw1", 9 * POINT), ("chen", "hw2", 2 * POINT)]);
}

/// A reload can put a different student under the cursor. If typing continued, that student would get the next score.
#[test]
fn score_entry_stops_if_reload_moves_selection() {
    let (mut program, mut fake) = start_and_press("enter 6 e 7");
    program.change(event(v1::EventKind::Enrollment));
    serve_pages(&mut program, &mut fake, |page| {
        page.rows.retain(|row| row.student.as_ref().is_some_and(|student| student.username != "ada"));
    });
    keys(&mut program, &mut fake, "enter 8 enter");
    assert_scores(&program, &[("ada", "hw1", 7 * POINT)]);
    program.assert_shows("The gradebook changed.");
}

#[test]
fn typed_score_above_maximum_needs_confirming() {
    let (mut program, mut fake) = start_and_press("enter 6 e 1 5 0 enter");
    program.assert_shows("150 is too high.");
    keys(&mut program, &mut fake, "backspace enter");
    program.assert_shows("15 is above the maximum of 10.");
    assert!(program.sent::<SetCell>().is_empty());
    keys(&mut program, &mut fake, "y");
    assert_scores(&program, &[("ada", "hw1", 15 * POINT)]);
}

#[test]
fn typing_ex_as_score_excuses_student() {
    let (program, _) = start_and_press("enter 6 e q enter");
    program.assert_shows("Type a score such as 7.5");
    assert!(program.sent::<SetCell>().is_empty());
    let (program, _) = start_and_press("enter 6 e E X enter");
    assert!(matches!(&*program.sent(), [SetCell::Excuse { user_id, .. }] if user_id == "u00"));
}

#[test]
fn refused_score_stays_in_its_cell() {
    let (mut program, mut fake) = start_and_press("enter 6 e 8");
    program.keys("enter");
    program.serve_with(&mut fake, |call| call.refuse::<SetCell>(Failure::local("somebody else changed it")));
    program.assert_shows("8?");
    keys(&mut program, &mut fake, "esc esc");
    program.assert_shows("1 typed score");
    keys(&mut program, &mut fake, "n k e enter");
    assert_scores(&program, &[("ada", "hw1", 8 * POINT); 2]);
    program.assert_hides("8?");
}

#[test]
fn gradebook_filters_by_section_and_id() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6");
    serve_pages(&mut program, &mut fake, |page| {
        for (index, row) in page.rows.iter_mut().enumerate() {
            (row.section, row.sis_user_id) = (["Lab A", "Lab B"][index % 2].into(), format!("s{index:02}"));
        }
    });
    program.keys("v v");
    program.assert_shows("Gradebook of Lab B");
    program.assert_hides("Ada Lovelace");
    program.keys("v / s 0 2");
    program.assert_shows("Chen Ning");
    program.assert_hides("Blaise Pascal");
}

#[test]
fn corrected_score_waits_for_previous_save() {
    let (mut program, mut fake) = start_and_press("enter 6 e");
    program.keys("7 enter up 8 enter");
    assert_eq!(program.sent::<SetCell>().len(), 1);
    program.serve(&mut fake);
    assert_scores(&program, &[("ada", "hw1", 7 * POINT), ("ada", "hw1", 8 * POINT)]);
    let [SetCell::Score(first), SetCell::Score(second)] = &*program.sent() else { panic!("no two scores") };
    assert_ne!(first.base_revision, second.base_revision);
}

#[test]
fn assignment_stays_selected_when_columns_shift() {
    let (mut program, mut fake) = start_and_press("enter 6 e tab");
    program.change(event(v1::EventKind::Assignment));
    serve_pages(&mut program, &mut fake, |page| {
        page.columns.remove(0);
        for row in &mut page.rows {
            row.cells.remove(0);
        }
    });
    program.keys("2 enter");
    assert_scores(&program, &[("ada", "hw2", 2 * POINT)]);
}

#[test]
fn exports_gradebook_to_csv_file() {
    let (mut program, mut fake) = start_and_press("enter 6 E");
    program.assert_shows("gradebook-cs101.csv");
    program.keys("ctrl-s");
    assert_eq!(
        program.sent::<SaveFile>(),
        [SaveFile { path: "gradebook-cs101.csv".into(), bytes: b"Student,ID\n".to_vec() }]
    );
    program.serve(&mut fake);
    program.assert_shows("Saved as gradebook-cs101.csv; only you can read it.");
}

#[test]
fn exports_scores_as_workbook() {
    let (mut program, _) = start_and_press("enter 6 l Q");
    program.keys("backspace backspace backspace");
    program.type_text("xlsx");
    program.keys("ctrl-s");
    assert!(program.last::<SaveFile>().bytes.starts_with(b"PK"));
}

#[test]
fn export_using_template_file_is_previewed() {
    let (mut program, _) = start_and_press("enter 6 B");
    program.type_text("canvas.csv");
    program.keys("ctrl-s");
    let Fill { like, path, .. } = program.last();
    assert_eq!((like, path), ("canvas.csv".into(), "upload-cs101.csv".into()));
}

#[test]
fn export_form_offers_the_options_of_the_command() {
    let (mut program, _) = start_and_press("enter 6 B");
    program.type_text("canvas.csv");
    program.keys("tab tab tab space tab space tab space ctrl-s");
    let Fill { options, .. } = program.last();
    assert!(options.cap && options.unposted && options.add_columns, "{options:?}");
}

/// Each page is shown as it arrives. A grade change reloads only the visible page, and an enrolment change reloads all
/// pages.
#[test]
fn gradebook_loads_and_refreshes_by_page() {
    let mut fake = Fake { students: 3 * PAGE_SIZE, ..Fake::new(Scenario::Busy) };
    let mut program = start_with(&mut fake, "enter");
    program.keys("6");
    program.answer_query::<GradebookPage>(Ok(gradebook(fake.students, "")));
    program.assert_shows("Ada Lovelace");
    program.assert_shows("50 students loaded, more are coming");
    assert_eq!(pages_read(&mut program, &mut fake), ["50", "100"]);
    program.assert_hides("more are coming");

    program.change(event(v1::EventKind::Grade));
    assert_eq!(pages_read(&mut program, &mut fake), [""]);
    program.keys("G");
    assert_eq!(pages_read(&mut program, &mut fake), ["100"], "a stale page reloads when it becomes visible");
    program.change(event(v1::EventKind::Enrollment));
    assert_eq!(pages_read(&mut program, &mut fake), ["", "100", "50"], "an enrollment change reloads every page");
}

#[test]
fn gradebook_lists_ungrouped_assignments() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6");
    serve_pages(&mut program, &mut fake, |page| {
        page.columns[8].group_id.clear();
    });
    program.assert_shows("In no group, and not counted: hw9.");
}

#[test]
fn gradebook_shows_calculated_columns() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6");
    serve_pages(&mut program, &mut fake, |page| {
        page.calculated_columns = vec!["exams".into()];
        for (index, row) in page.rows.iter_mut().enumerate() {
            row.calculated =
                vec![v1::CalculatedValue { value: (index != 2).then_some(777 * POINT), problem: String::new() }];
        }
    });
    keys(&mut program, &mut fake, "$");
    for text in ["exams", "777", "error"] {
        program.assert_shows(text);
    }
    keys(&mut program, &mut fake, "0 l o");
    program.assert_shows("in hw1");
}

#[test]
fn gradebook_shows_final_grade_once_nothing_is_due() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6");
    serve_pages(&mut program, &mut fake, |page| {
        page.rows[0].is_final = true;
        page.rows[2].total.get_or_insert_default().override_label = "Audit".into();
    });
    program.assert_shows("50.00 F");
    program.assert_shows("Audit");
}

#[test]
fn export_warns_that_future_work_counts_as_zero() {
    start_and_press("enter 6 E").0.assert_shows("count future work as 0");
}

#[test]
fn page_that_arrives_behind_another_tab_is_kept() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("6 1");
    program.serve(&mut fake);
    program.keys("6");
    program.assert_shows("Ada Lovelace");
}

#[test]
fn emptied_cell_clears_score() {
    let (program, _) = start_and_press("enter 6 e 7 backspace backspace enter");
    assert!(program.sent::<SetCell>().is_empty());

    let (mut program, mut fake) = start_and_press("enter 6 e");
    program.keys("7 enter up delete enter");
    program.serve_with(&mut fake, |_| {});
    assert!(matches!(&*program.sent(), [SetCell::Score(_), SetCell::Clear { base_revision: 1.., .. }]));
}

#[test]
fn lowest_grade_is_selected_even_on_a_later_page() {
    let mut fake = Fake::new(Scenario::Busy);
    fake.students = PAGE_SIZE + 1;
    let mut program = Harness::new(signed_in(), CourseScreen::lowest_grades("cs101"), NOW);
    serve_pages(&mut program, &mut fake, |page| {
        if let [last] = &mut page.rows[..] {
            last.total.as_mut().unwrap().current = Some(0);
        }
    });

    assert_eq!(program.app().selection().who().username, person(PAGE_SIZE).username);
}
