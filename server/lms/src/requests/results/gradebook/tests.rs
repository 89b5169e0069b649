use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, all_pages, cs101, on};
use lectern_proto::POINT;
use lectern_proto::internal::v1::UserRecord;

/// Grades the latest attempt of a student.
fn grade(class: &mut Class, assignment: &str, user: &str, score: &str) {
    let latest = class.view_of("tom").submission_of(assignment, user);
    let request = v1::SetGradeRequest {
        attempt: latest.map_or(0, |latest| latest.attempts),
        user: user.into(),
        score: points::parse(score).unwrap(),
        ..on(assignment)
    };
    class.send("tom", request).unwrap();
}

fn page(class: &Class, who: &str, page_size: u32, token: &str) -> RunResult<v1::GetGradebookResponse> {
    class.ask(who, &v1::GetGradebookRequest { page_size, page_token: token.into(), ..cs101() })
}

fn rename(class: &mut Class, user_id: &str, name: &str) {
    let mut record: UserRecord = class.world.store.get(tables::Users, UserId::new(user_id)).unwrap().unwrap();
    record.user.as_mut().unwrap().name = name.into();
    class.put(Table::Users, tables::Users.key(UserId::new(user_id)), &record);
}

#[test]
fn row_has_published_assignments_and_exact_totals() {
    let mut class = Class::with_hw1();
    class.assignment("secret", 100, |settings| settings.published = false);
    class.assignment("hw2", 5, |_| {});
    class.submission("hw1", "ada", 1, true);
    class.submission("hw1", "bob", 1, false);
    grade(&mut class, "hw1", "ada", "8.3333");
    class.world.now_ms += 2 * HOUR_MS;
    let book = page(&class, "tom", 0, "").unwrap();
    let slugs: Vec<_> = book.columns.iter().map(|column| (&*column.slug, column.points_possible)).collect();
    assert_eq!(slugs, [("hw1", 10 * POINT), ("hw2", 5 * POINT)]);
    assert_eq!(book.rows.len(), 2, "students only");
    let row = &book.rows[0];
    assert_eq!((row.current_score, row.current_possible), (83_333, 10 * POINT));
    assert_eq!((row.final_score, row.final_possible), (83_333, 15 * POINT));
    assert_eq!(row.student.as_ref().unwrap().username, "ada");
    let graded = GradebookCell {
        score: Some(83_333),
        late: true,
        attempts: 1,
        graded_attempt: 1,
        grade_revision: 1,
        ..GradebookCell::default()
    };
    let missing = GradebookCell { missing: true, ..GradebookCell::default() };
    assert_eq!(row.cells, [graded, missing]);
    assert!(book.rows[1].cells[0].needs_grading && book.rows[1].cells[0].score.is_none());
}

#[test]
fn gradebook_requires_staff() {
    let class = Class::new();
    for (who, refused) in [("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(page(&class, who, 0, "").unwrap_err(), refused);
        assert_eq!(class.world.query(who, |view| csv_header(view, "cs101")).unwrap_err(), refused);
        assert_eq!(class.world.query(who, |view| csv_page(view, "cs101", &[], None)).unwrap_err(), refused);
    }
    for who in ["tom", "ines", "root"] {
        assert_eq!(page(&class, who, 0, "").unwrap().rows.len(), 2, "{who}");
    }
}

#[test]
fn paging_lists_each_student_once() {
    let mut class = Class::new();
    for number in 0..7 {
        class.add_student(&format!("student{number}"));
    }
    let rows = all_pages(|token| {
        let book = page(&class, "tom", 4, &token).unwrap();
        (book.rows, book.next_page_token)
    });
    let mut names: Vec<_> = rows.into_iter().map(|row| row.student.unwrap().username).collect();
    names.sort();
    let mut expected: Vec<String> = (0..7).map(|number| format!("student{number}")).collect();
    expected.splice(0..0, ["ada".to_owned(), "bob".to_owned()]);
    assert_eq!(names, expected);
}

#[test]
fn csv_uses_canvas_columns_and_escapes_formulas() {
    let mut class = Class::new();
    class.assignment("hw1", 3, |settings| settings.title = "Essay, part \"one\"".into());
    class.assignment("hw2", 10, |settings| settings.title = "=1+1".into());
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    rename(&mut class, &ada, "Ada King Lovelace");
    rename(&mut class, &bob, "=HYPERLINK(\"http://x\")");
    grade(&mut class, "hw1", "ada", "2");
    let head = class.world.query("ines", |view| csv_header(view, "cs101")).unwrap();
    let (body, next) = class.world.query("ines", |view| csv_page(view, "cs101", &head, None)).unwrap();
    assert_eq!(next, None);
    let csv = String::from_utf8([head, body].concat()).unwrap();
    let expected = format!(
        "\
Student,ID,SIS User ID,SIS Login ID,Section,\"Essay, part \"\"one\"\" (hw1)\",'=1+1 (hw2),Current Score,Final Score,Final Grade,Override Score,Unposted Current Score
    Points Possible,,,,,3,10,(read only),(read only),(read only),(read only),(read only)
\"Lovelace, Ada King\",{ada},sis-ada,ada,,2,,,15.38,,,66.67
\"'=HYPERLINK(\"\"http://x\"\")\",{bob},sis-bob,bob,,,,,0.00,,,
"
    );
    assert_eq!(csv, expected);
}

/// Also checks that the `Current Score` column only counts posted grades.
#[test]
fn excused_work_is_written_as_ex_in_csv() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.post_manually = false);
    class.assignment("hw2", 10, |_| {});
    for (assignment, user, score) in [("hw1", "ada", "8"), ("hw2", "ada", "4"), ("hw1", "bob", "5")] {
        grade(&mut class, assignment, user, score);
    }
    class.set_override("hw1", "bob", OverrideSettings { excused: true, ..OverrideSettings::default() });
    let csv = class.world.gradebook_csv();
    let rows: Vec<&str> = csv.lines().skip(2).collect();
    assert!(rows[0].ends_with(",8,4,80.00,60.00,,,60.00") && rows[1].ends_with(",EX,,,0.00,,,"), "{rows:?}");
}

#[test]
fn each_student_appears_once_across_csv_chunks() {
    let mut class = Class::new();
    for number in 0..2 * CSV_ROWS {
        class.add_student(&format!("student{number}"));
    }
    let head = class.world.query("tom", |view| csv_header(view, "cs101")).unwrap();
    let (mut after, mut pieces, mut csv) = (None, 0, Vec::new());
    loop {
        let (piece, next) = class.world.query("tom", |view| csv_page(view, "cs101", &head, after.take())).unwrap();
        csv.extend(piece);
        pieces += 1;
        after = next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!((pieces, String::from_utf8(csv).unwrap().lines().count()), (3, 2 * CSV_ROWS + 2));
}

#[test]
fn csv_page_is_refused_after_columns_change() {
    let mut class = Class::with_hw1();
    let head = class.world.query("ines", |view| csv_header(view, "cs101")).unwrap();
    let rows = |class: &Class| class.world.query("ines", |view| csv_page(view, "cs101", &head, None));
    assert!(rows(&class).is_ok());
    class.assignment("hw2", 10, |_| {});
    assert_eq!(rows(&class).unwrap_err(), "STALE_REVISION");
}

/// An override appears both as the final score and in the `Override Score` column.
#[test]
fn csv_final_grade_matches_registrar_export() {
    let mut class = Class::with_hw1();
    grade(&mut class, "hw1", "ada", "9");
    let levels = [("A", 9_000), ("C", 0)].map(|(name, from)| v1::GradingLevel { name: name.into(), from });
    class.set_policy(v1::GradingPolicy { levels: levels.into(), ..v1::GradingPolicy::default() }).unwrap();
    class.send("ines", v1::SetFinalGradeRequest { user: "bob".into(), percent: Some(7_750), ..cs101() }).unwrap();
    let lines = |csv: Vec<u8>| String::from_utf8(csv).unwrap().lines().map(str::to_owned).collect::<Vec<_>>();
    let page = class.world.query("ines", |view| csv_page(view, "cs101", &csv_header(view, "cs101")?, None));
    let rows = lines(page.unwrap().0);
    assert!(rows[0].ends_with(",9,,90.00,A,,90.00") && rows[1].ends_with(",,,77.50,C,77.50,"), "{rows:?}");
    let request = v1::GetFinalGradesRequest { without_others: false, ..cs101() };
    let registrar = class.world.query("ines", |view| crate::registrar::get_final_grades(view, &request)).unwrap();
    let registrar = lines(registrar.csv);
    assert!(registrar[1].ends_with(",90.00,A") && registrar[2].ends_with(",77.50,C"), "{registrar:?}");
}
