use lectern_grading::points;
use lectern_proto::internal::v1::SetReceiptKey;
use lectern_proto::{
    POINT,
    v1::{ChangeGradesRequest, ChangeGradesResponse, GradeRule, grade_rule::How},
};

use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on, sample};
use crate::records::anonymous;
use crate::store::refusal::Reason;

use super::*;

fn class() -> Class {
    let mut class = Class::with_hw1();
    class.assignment("hw2", 20, |settings| settings.post_manually = false);
    class
}

fn request(assignment: &str, what: What) -> ChangeGradesRequest {
    ChangeGradesRequest { what: Some(what), reason: "why".into(), ..on(assignment) }
}

fn csv(text: &str) -> ChangeGradesRequest {
    request("", What::Csv(text.as_bytes().to_vec()))
}

fn rule(how: How) -> ChangeGradesRequest {
    request("hw1", sample::rule(how))
}

fn preview(class: &Class, who: &str, request: &ChangeGradesRequest) -> RunResult<ChangeGradesResponse> {
    class.world.query(who, |view| preview_grades(view, request))
}

/// Previews and applies a change, then asserts that the result and the gradebook match the preview.
fn change_as_previewed(class: &mut Class, who: &str, request: ChangeGradesRequest) -> ChangeGradesResponse {
    let previewed = preview(class, who, &request).unwrap();
    let applied = class.send(who, ChangeGradesRequest { plan: previewed.plan.clone(), ..request }).unwrap();
    assert_eq!((applied.changed, applied.unchanged), (previewed.changed, previewed.unchanged));
    for row in &previewed.changes {
        let (user, slug) = (&row.student.as_ref().unwrap().username, &*row.assignment_slug);
        assert_eq!(score(class, user, slug), row.after, "{user} {slug}");
    }
    applied
}

fn score(class: &Class, user: &str, assignment: &str) -> Option<i64> {
    let book = class.view_of("ines").gradebook().unwrap();
    let column = book.columns.iter().position(|column| column.slug == assignment).unwrap();
    let row = book.rows.iter().find(|row| row.student.as_ref().unwrap().username == user).unwrap();
    row.cells[column].score
}

fn grade(class: &mut Class, who: &str, user: &str, points: i64, base_revision: u64) -> RunResult<u64> {
    let request =
        v1::SetGradeRequest { base_revision, feedback: "Well done.".into(), ..sample::score("hw1", user, 0, points) };
    Ok(class.send(who, request)?.grade.unwrap().revision)
}

/// Returns a class in which Tom has given Ada and Bob these points for `hw1`.
fn graded_class(ada: i64, bob: i64) -> Class {
    let mut class = class();
    grade(&mut class, "tom", "ada", ada, 0).unwrap();
    grade(&mut class, "tom", "bob", bob, 0).unwrap();
    class
}

/// Returns the bad rows reported by a preview, formatted as `line subject: message`.
fn problems(class: &Class, request: &ChangeGradesRequest) -> Vec<String> {
    match class.world.query_raw("ines", |view| preview_grades(view, request)) {
        Err(crate::store::refusal::Failure::Refused(refusal)) if refusal.reason == Reason::BadRows => {
            let rows = refusal.rows.into_iter();
            rows.map(|row| format!("{} {}: {}", row.line, row.subject, crate::phrases::row_message(&row))).collect()
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn only_edited_cells_are_applied_when_export_is_reimported() {
    let mut class = class();
    grade(&mut class, "tom", "ada", 7, 0).unwrap();
    let text = class.world.gradebook_csv();
    let same = preview(&class, "ines", &csv(&text)).unwrap();
    assert_eq!((same.changed, same.unchanged), (0, 1), "{text}");
    let text = text.replace(",7,,", ",8.25,19,");
    let applied = change_as_previewed(&mut class, "tom", csv(&text));
    assert_eq!((applied.changed, applied.unchanged), (2, 0));
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "ada", "hw2")), (Some(82_500), Some(19 * POINT)));
    assert!(class.world.gradebook_csv().contains(",8.25,19,"));
}

#[test]
fn imports_common_spreadsheet_encodings() {
    let bom = "\u{feff}student,score\r\nada,7.5\r\nsis-bob,8\r\n";
    let wide: Vec<u8> =
        "\u{feff}student\tscore\r\nada\t7.5\r\nbob\t8\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    let decimal_commas = "\u{feff}Student;SIS Login ID;Title, and more (hw1)\r\nLovelace, Ada;ada;7,5\r\n;bob;8\r\n";
    let simple = "username,hw1,section\nada,7.5,1\nbob,8,1\n";
    for bytes in [bom.as_bytes().to_vec(), wide, decimal_commas.into(), simple.into()] {
        let mut class = class();
        change_as_previewed(&mut class, "tom", request("hw1", What::Csv(bytes)));
        assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (Some(75_000), Some(8 * POINT)));
    }
}

#[test]
fn all_bad_rows_are_reported_when_import_fails() {
    let mut class = class();
    let bad = csv(concat!(
        "student,hw1,hw2\n",
        "ada,=A1+1,\n",
        "bob,seven,1\n",
        "ada,3,\n",
        "nobody,3,\n",
        "tom,3,\n",
        "bob,21,\n",
    ));
    let problems = problems(&class, &bad);
    let expected = [
        "2 ada: hw1: `=A1+1` is a formula",
        "3 bob: hw1: `seven` is not a score",
        "4 ada: is the same student as line 2",
        "5 nobody: nobody here has any of its ids",
        "6 tom: `",
        "7 bob: is the same student as line 3",
    ];
    assert_eq!(problems.len(), expected.len(), "{problems:#?}");
    for (problem, expected) in problems.iter().zip(expected) {
        assert!(problem.starts_with(expected), "{problem}");
    }
    assert_eq!(class.send("ines", bad).unwrap_err(), "BAD_ROWS");
    let rows = class.view_of("ines").gradebook().unwrap().rows;
    assert!(rows.iter().flat_map(|row| &row.cells).all(|cell| cell.score.is_none()));
}

#[test]
fn rejects_invalid_or_duplicate_columns() {
    let mut class = class();
    for slug in ["essay-1", "essay-2"] {
        class.assignment(slug, 10, |settings| settings.title = "Essay".into());
    }
    for (text, expected) in [
        ("student,hw3\nada,1\n", "1 hw3: is not a published assignment"),
        ("student,hw1,Title of hw1 (hw1)\nada,1,2\n", "1 Title of hw1 (hw1): is the same assignment"),
        ("name,hw1\nada,1\n", "1 name: is not a published assignment"),
        ("student,Essay\nada,1\n", "1 Essay: is the title of several assignments"),
        ("hw1\n1\n", "1 : no column names students"),
        ("student,section\nada,1\n", "1 : there is no column of scores"),
        ("Student,ID,hw1\n    Points Possible,,12\nAda,,1\n", "2 hw1: gives 10 points, and the file says 12"),
        ("student;hw1\nada;1,000\n", "2 ada: hw1: `1,000` is not a score"),
        ("SIS User ID,SIS Login ID,hw1\nsis-ada,bob,1\n", "2 sis-ada: `sis-ada` and `bob` are two different people"),
    ] {
        let problems = problems(&class, &csv(text));
        assert!(problems[0].starts_with(expected), "{text}: {problems:?}");
    }
}

#[test]
fn rejects_file_with_too_many_columns() {
    let wide = csv(&format!("student{}\nada,1\n", ",x".repeat(limits::IMPORT_COLUMNS)));
    assert_eq!(preview(&class(), "ines", &wide).unwrap_err(), "TOO_LARGE");
}

#[test]
fn import_stops_early_at_change_limit() {
    let mut class = Class::new();
    let slugs: Vec<String> = (0..150).map(|at| format!("hw{at}")).collect();
    for slug in &slugs {
        class.assignment(slug, 10, |_| {});
    }
    let mut lines = vec![format!("student,{}", slugs.join(","))];
    for at in 0..=MAX_CHANGES / slugs.len() {
        let username = format!("s{at}");
        class.add_student(&username);
        lines.push(format!("{username}{}", ",1".repeat(slugs.len())));
    }
    lines.push("nobody,1".into());
    let import = csv(&lines.join("\n"));
    assert_eq!(preview(&class, "ines", &import).unwrap_err(), "TOO_MANY", "the bad line is not reached");
}

/// Also checks that a Canvas export, which names assignments by title, can be imported.
#[test]
fn header_is_matched_by_slug_before_title() {
    let mut class = Class::new();
    class.assignment("first", 10, |settings| settings.title = "hw1".into());
    class.assignment("hw1", 10, |settings| settings.title = "Sets (and maps)".into());
    change_as_previewed(&mut class, "tom", csv("student,hw1\nada,5\n"));
    assert_eq!((score(&class, "ada", "first"), score(&class, "ada", "hw1")), (None, Some(5 * POINT)));
    let canvas_export = csv(concat!(
        "Student,ID,SIS User ID,SIS Login ID,Section,Sets (and maps) (5381),Assignments Current Score\n",
        ",,,,,Manual Posting,\n",
        "    Points Possible,,,,,10.00,(read only)\n",
        "\"Lovelace, Ada\",77,sis-ada,ada,One,6.50,65.00\n",
    ));
    change_as_previewed(&mut class, "tom", canvas_export);
    assert_eq!(score(&class, "ada", "hw1"), Some(65_000));
}

/// Creates a class where Ada and Bob have submitted to the anonymously graded assignment `blind`. Also returns their
/// anonymous numbers.
fn anonymous_class() -> (Class, [String; 2]) {
    let mut class = class();
    class.assignment("blind", 10, |settings| settings.anonymous_grading = true);
    for who in ["ada", "bob"] {
        class.submit(who, "blind", "my work", "").unwrap();
    }
    let blind = class.assignment_record("blind");
    let number = |user_id: &str| {
        class.world.query("tom", |view| Ok(anonymous::person(view, &blind, UserId::new(user_id))?.username)).unwrap()
    };
    let numbers = [number(&class.ada), number(&class.bob)];
    (class, numbers)
}

#[test]
fn importing_names_does_not_reveal_anonymous_numbers() {
    let (class, [ada, bob]) = anonymous_class();
    let blind_import = |text: String| request("blind", What::Csv(text.into_bytes()));
    let refused = "`blind` is graded anonymously until its grades are posted; name the work by its number";
    for (import, expected) in [
        (blind_import("student,score\nada,5\nbob,5\n".into()), vec![(2, "ada", refused), (3, "bob", refused)]),
        // If the name were looked up, a duplicate student error would reveal Ada's number.
        (blind_import(format!("student,score\nada,5\n{ada},5\n{bob},5\n")), vec![(2, "ada", refused)]),
        (
            blind_import(format!("student,score\nada,\n{ada},5\n{bob},EX\n")),
            vec![(4, &*bob, "blind: students can't be excused by number")],
        ),
        (csv("student,blind,hw1\nada,5,5\n"), vec![(2, "ada", "blind: is graded anonymously")]),
    ] {
        let problems = problems(&class, &import);
        assert_eq!(problems.len(), expected.len(), "{problems:#?}");
        for (problem, (line, subject, message)) in problems.iter().zip(expected) {
            assert!(problem.starts_with(&format!("{line} {subject}: {message}")), "{problem}");
        }
    }
}

/// The secret stops graders from using the digest to identify anonymous students.
#[test]
fn plan_digest_depends_on_secret() {
    let (mut class, [ada, _]) = anonymous_class();
    let import = request("blind", What::Csv(format!("student,score\n{ada},5\n").into_bytes()));
    let before = preview(&class, "tom", &import).unwrap().plan;
    assert_eq!(preview(&class, "ines", &import).unwrap().plan, before);
    let key = SetReceiptKey { key_id: "k".into(), public_key: vec![1; 32], salt: vec![2; 32], ..Default::default() };
    class.send("root", key).unwrap();
    assert_ne!(preview(&class, "tom", &import).unwrap().plan, before);
}

/// Listing skipped grades in roster order would reveal the anonymous students.
#[test]
fn undo_sorts_skipped_grades_by_anonymous_number() {
    let mut class = class();
    let id = class.assignment("blind", 10, |settings| settings.anonymous_grading = true);
    for at in 0..12 {
        let who = format!("s{at}");
        class.add_student(&who);
        class.submit(&who, "blind", "my work", "").unwrap();
    }
    let people =
        class.world.store.prefix(tables::AnonymousPeople, AssignmentId::new(&id), None, Order::Ascending, 20).unwrap();
    let numbers = people.iter().map(|(key, _)| u32::from_be_bytes(*key.last_chunk().unwrap()));
    let numbers: Vec<String> = numbers.map(|number| format!("anon~{number}")).collect();
    let scores = |score: u32| {
        let rows: Vec<String> = numbers.iter().map(|number| format!("{number},{score}\n")).collect();
        request("blind", What::Csv(format!("student,score\n{}", rows.concat()).into_bytes()))
    };
    let first = class.send("tom", scores(5)).unwrap();
    class.send("tom", scores(6)).unwrap();
    let previewed = preview(&class, "tom", &request("", What::Undo(first.change_id))).unwrap();
    let skipped: Vec<String> = previewed.changes.into_iter().map(|row| row.student.unwrap().username).collect();
    assert_eq!(skipped, numbers);
}

#[test]
fn imports_anonymous_grades_by_number() {
    let (mut class, [ada, _]) = anonymous_class();
    let import = request("blind", What::Csv(format!("student,score\n{ada},5\n").into_bytes()));
    let previewed = preview(&class, "tom", &import).unwrap();
    assert_eq!(previewed.changes[0].student.as_ref().unwrap().user_id, ada);
    class.send("tom", import).unwrap();
    assert_eq!(class.stored_grade("blind", "ada").unwrap().entered_score, 5 * POINT);
}

#[test]
fn rejects_import_with_stale_preview() {
    let mut class = class();
    let import = csv("student,hw1\nada,9\n");
    let previewed = preview(&class, "ines", &import).unwrap();
    grade(&mut class, "tom", "ada", 7, 0).unwrap();
    let stale = ChangeGradesRequest { plan: previewed.plan, ..import.clone() };
    assert_eq!(class.send("ines", stale).unwrap_err(), "STALE_REVISION");
    assert_eq!(score(&class, "ada", "hw1"), Some(7 * POINT));
    change_as_previewed(&mut class, "ines", import);
}

#[test]
fn import_does_not_grade_newer_submissions() {
    let mut class = class();
    let queue_len = |class: &Class| class.world.store.len(Table::NeedsGrading);
    let import = csv("student,hw1\nada,8\n");
    let previewed = preview(&class, "ines", &import).unwrap();
    class.submit("ada", "hw1", "first", "").unwrap();
    let stale = ChangeGradesRequest { plan: previewed.plan, ..import.clone() };
    assert_eq!(class.send("ines", stale).unwrap_err(), "STALE_REVISION");
    change_as_previewed(&mut class, "ines", import);
    assert_eq!(queue_len(&class), 0);
    class.submit("ada", "hw1", "second", "").unwrap();
    change_as_previewed(&mut class, "ines", csv("student,hw1\nada,9\n"));
    assert_eq!(
        (score(&class, "ada", "hw1"), queue_len(&class)),
        (Some(9 * POINT), 1),
        "the second attempt still needs grading"
    );
}

#[test]
fn curve_is_audited_and_can_be_undone() {
    let mut class = graded_class(4, 8);
    let before = class.view_of("ines").gradebook().unwrap();
    let scaled = change_as_previewed(&mut class, "ines", rule(How::Highest(10 * POINT)));
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (Some(5 * POINT), Some(10 * POINT)));
    let past = class.ask("tom", &v1::ListGradeChangesRequest { ..cs101() }).unwrap().changes.remove(0);
    assert_eq!((&*past.what, past.grades), ("hw1: scaled, the highest is 10", 2));
    let trail = class.view_of("ines").audit().unwrap();
    let adjusted: Vec<_> = trail.iter().filter(|entry| entry.action == "grade.adjust").collect();
    assert_eq!(adjusted.len(), 2);
    assert_eq!((&*adjusted[0].before, &*adjusted[0].reason), ("8, hidden, feedback of 10 bytes", "why"));

    let undo = |id: &str| request("", What::Undo(id.into()));
    assert_eq!(class.send("tom", undo(&scaled.change_id)).unwrap_err(), "WRONG_ROLE", "it is another user's change");
    let undone = change_as_previewed(&mut class, "ines", undo(&scaled.change_id));
    let scores = |book: &v1::GetGradebookResponse| -> Vec<Option<i64>> {
        book.rows.iter().flat_map(|row| row.cells.iter().map(|cell| cell.score)).collect()
    };
    assert_eq!(scores(&class.view_of("ines").gradebook().unwrap()), scores(&before));
    assert_eq!(class.send("ines", undo(&scaled.change_id)).unwrap_err(), "WRONG_STATE");
    change_as_previewed(&mut class, "ines", undo(&undone.change_id));
    assert_eq!(score(&class, "ada", "hw1"), Some(5 * POINT), "done again");
}

#[test]
fn actual_mean_of_curve_is_shown_in_history() {
    let mut class = graded_class(3, 9);
    let scaled = GradeRule { how: Some(How::Mean(8 * POINT)), within_possible: true, ..GradeRule::default() };
    change_as_previewed(&mut class, "ines", request("hw1", What::Rule(scaled)));
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (Some(4 * POINT), Some(10 * POINT)));
    let past = class.ask("tom", &v1::ListGradeChangesRequest { ..cs101() }).unwrap().changes.remove(0);
    assert_eq!(past.what, "hw1: scaled, the mean is 7");
}

#[test]
fn student_is_notified_when_imported_grade_is_posted() {
    let mut class = class();
    grade(&mut class, "tom", "ada", 7, 0).unwrap();
    class.change_settings("hw1", |settings| settings.post_manually = false);
    class.send("ines", csv("student,hw1\nada,8\n")).unwrap();
    let audience = Audience::User(class.ada.clone());
    assert!(class.world.events.iter().any(|event| event.audience == audience), "{:?}", class.world.events);
}

#[test]
fn undo_skips_grades_changed_later() {
    let mut class = class();
    let applied = change_as_previewed(&mut class, "ines", csv("student,hw1\nada,5\nbob,6\n"));
    grade(&mut class, "tom", "bob", 9, 1).unwrap();
    let undo = request("", What::Undo(applied.change_id));
    let previewed = preview(&class, "ines", &undo).unwrap();
    let skip_reasons: Vec<&str> = previewed.changes.iter().map(|change| &*change.kept).collect();
    assert_eq!(skip_reasons, ["", "changed since then by tom"]);
    class.send("ines", undo).unwrap();
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (None, Some(9 * POINT)));
    assert_eq!(grade(&mut class, "tom", "ada", 3, 1).unwrap_err(), "STALE_REVISION");
    assert_eq!(grade(&mut class, "tom", "ada", 3, 0).unwrap(), 3, "the undone grade's revision is not reused");
}

#[test]
fn undoes_several_changes_in_reverse_order() {
    let mut class = class();
    grade(&mut class, "tom", "ada", 4, 0).unwrap();
    let imported = change_as_previewed(&mut class, "ines", csv("student,hw1\nada,5\nbob,6\n"));
    let first = change_as_previewed(&mut class, "ines", rule(How::Add(POINT)));
    let second = change_as_previewed(&mut class, "ines", rule(How::Add(2 * POINT)));
    for (applied, ada, bob) in [(second, 6, Some(7)), (first, 5, Some(6)), (imported, 4, None)] {
        change_as_previewed(&mut class, "ines", request("", What::Undo(applied.change_id)));
        let scores = ["ada", "bob"].map(|who| score(&class, who, "hw1").map(|score| score / POINT));
        assert_eq!(scores, [Some(ada), bob]);
    }
}

#[test]
fn rule_for_missing_work_leaves_other_work_alone() {
    let mut class = class();
    class.submission("hw1", "ada", 1, false);
    assert_eq!(preview(&class, "ines", &rule(How::Missing(POINT))).unwrap().changed, 0, "it is not due yet");
    class.world.now_ms += 2 * HOUR_MS;
    change_as_previewed(&mut class, "ines", rule(How::Missing(POINT)));
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (None, Some(POINT)));
}

#[test]
fn rejects_unauthorized_or_invalid_rules() {
    let mut class = class();
    for (who, refused) in [("tom", "WRONG_ROLE"), ("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(class.send(who, rule(How::Add(POINT))).unwrap_err(), refused);
        assert_eq!(preview(&class, who, &rule(How::Add(POINT))).unwrap_err(), refused);
    }
    for who in ["ada", "eve"] {
        assert!(class.send(who, csv("student,hw1\nada,9\n")).is_err());
    }
    let out_of_range = [How::Add(2_000_000 * POINT), How::Highest(21 * POINT), How::Mean(0), How::Missing(-1)];
    for how in out_of_range {
        assert_eq!(preview(&class, "ines", &rule(how)).unwrap_err(), "INVALID_ARGUMENT", "{how:?}");
    }
    assert_eq!(preview(&class, "ines", &rule(How::Highest(POINT))).unwrap_err(), "WRONG_STATE", "nobody has a grade");
}

#[test]
fn excused_score_is_curved_but_not_measured() {
    let mut class = graded_class(4, 8);
    class.set_override("hw1", "bob", v1::OverrideSettings { excused: true, ..Default::default() });
    change_as_previewed(&mut class, "ines", rule(How::Mean(6 * POINT)));
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (Some(6 * POINT), Some(12 * POINT)));
}

#[test]
fn rule_only_affects_named_students() {
    let mut class = graded_class(4, 8);
    let only = GradeRule { how: Some(How::Add(POINT)), users: vec!["ada".into()], ..GradeRule::default() };
    change_as_previewed(&mut class, "ines", request("hw1", What::Rule(only)));
    assert_eq!((score(&class, "ada", "hw1"), score(&class, "bob", "hw1")), (Some(5 * POINT), Some(8 * POINT)));
}

#[test]
fn undo_history_is_capped() {
    let mut class = class();
    grade(&mut class, "tom", "ada", 0, 0).unwrap();
    for round in 0..UNDO_HISTORY_LEN + 3 {
        class.send("ines", csv(&format!("student,hw1\nada,1.{round:02}\n"))).unwrap();
    }
    assert_eq!(
        [Table::BulkChanges, Table::BulkGrades].map(|table| class.world.store.len(table)),
        [UNDO_HISTORY_LEN; 2]
    );
}

/// Returns the preview's skipped grades, formatted as `username: reason`.
fn skipped_grades(previewed: &ChangeGradesResponse) -> Vec<String> {
    let kept = previewed.changes.iter().filter(|change| !change.kept.is_empty());
    kept.map(|change| format!("{}: {}", change.student.as_ref().unwrap().username, change.kept)).collect()
}

/// Acting as Tom, grades a team's `lab` submission. The grade applies to all members who have no individual grade.
fn grade_team(class: &mut Class, user: &str, points: i64, base_revision: u64) {
    class.send("tom", v1::SetGradeRequest { base_revision, ..sample::score("lab", user, 1, points) }).unwrap();
}

/// The preview lists the teammates that the file leaves out.
#[test]
fn imported_row_affects_only_one_team_member() {
    let mut class = Class::with_team_work("lab");
    let scores = |class: &Class| ["ada", "bob"].map(|who| score(class, who, "lab").map(|score| score / POINT));
    let together = change_as_previewed(&mut class, "ines", csv("student,lab\nada,7\nbob,7\n"));
    assert_eq!((together.changed, scores(&class)), (2, [Some(7); 2]));
    grade_team(&mut class, "ada", 8, 1);
    assert_eq!(scores(&class), [Some(8); 2], "equal scores remain a team grade");

    let alone = csv("student,lab\nada,9\n");
    assert_eq!(
        skipped_grades(&preview(&class, "ines", &alone).unwrap()),
        ["bob: handed in with ada, who is changed alone"]
    );
    change_as_previewed(&mut class, "ines", alone);
    assert_eq!(scores(&class), [Some(9), Some(8)]);
    grade_team(&mut class, "bob", 6, 2);
    assert_eq!(scores(&class), [Some(9), Some(6)], "ada keeps her individual grade");
}

#[test]
fn course_wide_curve_keeps_team_grade_shared() {
    let mut class = Class::with_team_work("lab");
    grade_team(&mut class, "ada", 5, 0);
    let add = |users: Vec<String>| {
        let rule = GradeRule { how: Some(How::Add(POINT)), users, ..GradeRule::default() };
        request("lab", What::Rule(rule))
    };
    assert_eq!(skipped_grades(&preview(&class, "ines", &add(vec![])).unwrap()), [""; 0]);
    change_as_previewed(&mut class, "ines", add(vec![]));
    grade_team(&mut class, "bob", 7, 2);
    assert_eq!((score(&class, "ada", "lab"), score(&class, "bob", "lab")), (Some(7 * POINT), Some(7 * POINT)));
    change_as_previewed(&mut class, "ines", add(vec!["bob".into()]));
    assert_eq!((score(&class, "ada", "lab"), score(&class, "bob", "lab")), (Some(7 * POINT), Some(8 * POINT)));
}

#[test]
fn curve_keeps_team_grade_despite_excused_member() {
    let mut class = Class::with_team_work("lab");
    grade_team(&mut class, "ada", 5, 0);
    class.set_override("lab", "bob", v1::OverrideSettings { excused: true, ..Default::default() });
    change_as_previewed(&mut class, "ines", request("lab", sample::rule(How::Add(POINT))));
    assert_eq!((score(&class, "ada", "lab"), score(&class, "bob", "lab")), (Some(6 * POINT), Some(6 * POINT)));
    grade_team(&mut class, "bob", 8, 1);
    assert_eq!(score(&class, "ada", "lab"), Some(8 * POINT), "ada still receives the team grade");
}

#[cfg(test)]
mod any_rule {
    use proptest::prelude::*;

    use super::*;

    fn how() -> impl Strategy<Value = How> {
        prop_oneof![
            (-200_000..200_000_i64).prop_map(How::Add),
            (1..200_000_i64).prop_map(How::Highest),
            (1..200_000_i64).prop_map(How::Mean),
            (0..200_000_i64).prop_map(How::AtLeast),
        ]
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        /// For any scores and rule, the saved grades match the preview, and an undo restores the original grades.
        #[test]
        fn matches_preview_and_can_be_undone(
            scores in proptest::array::uniform2(0..200_000_i64),
            how in how(),
            within_possible: bool,
            round_to in 0..20_000_i64,
        ) {
            let mut class = class();
            for (user, score) in ["ada", "bob"].into_iter().zip(scores) {
                let score = points::format(score);
                class.send("ines", csv(&format!("student,hw1\n{user},{score}\n"))).unwrap();
            }
            let rule = request("hw1", What::Rule(GradeRule { how: Some(how), within_possible, round_to, ..Default::default() }));
            let Ok(previewed) = preview(&class, "ines", &rule) else {
                // The preview fails if a score would exceed twice the maximum points, or if there is nothing to scale.
                // In those cases, applying the change must fail too.
                prop_assert!(class.send("ines", rule).is_err());
                return Ok(());
            };
            let applied = change_as_previewed(&mut class, "ines", rule);
            if previewed.changed > 0 {
                change_as_previewed(&mut class, "ines", request("", What::Undo(applied.change_id)));
            }
            let after = ["ada", "bob"].map(|user| score(&class, user, "hw1"));
            prop_assert_eq!(after, scores.map(Some));
        }
    }
}
