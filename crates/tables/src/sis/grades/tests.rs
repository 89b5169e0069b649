use crate::spreadsheet::Number;
use proptest::prelude::*;

use super::*;
use crate::testing::file;

pub(super) const POINT: i64 = 10_000;

pub(super) fn course() -> Course {
    let student = |username: &str, name: &str, sis_id: &str, eligibility| Student {
        user_id: format!("id-{username}"),
        username: username.into(),
        name: name.into(),
        sis_id: sis_id.into(),
        email: format!("{username}@example.org"),
        eligibility,
    };
    let assignment = |slug: &str, title: &str, points: i64| Assignment {
        slug: slug.into(),
        title: title.into(),
        possible: points * POINT,
        anonymous: slug == "exam",
        criteria: Vec::new(),
    };
    Course {
        slug: "cs101".into(),
        assignments: vec![
            assignment("hw1", "Minutes", 10),
            assignment("hw2", "Loops: a proof", 20),
            assignment("essay", "Essay final score", 2000),
            assignment("exam", "Exam", 50),
        ],
        students: vec![
            student("ada", "Ada Lovelace", "s1", Eligibility::Graded),
            student("zoe", "Zoë Adelwart", "s2", Eligibility::Graded),
            student("bob", "Bob Byte", "s3", Eligibility::Ineligible("is inactive".into())),
            student("ada2", "Ada Second", "s4", Eligibility::Graded),
            student("ada3", "Second Ada", "s5", Eligibility::Graded),
            student("dan", "Dan Fourth", "1004", Eligibility::Graded),
        ],
    }
}

fn try_read(text: &str, only: Option<usize>) -> Result<Grades, FileError> {
    let course = course();
    read_grades(&file("grades.csv", text), &course, only.map(|at| &course.assignments[at]))
}

/// Reads a grades file. Returns the generated CSV rows with their line numbers, and the full result.
fn read(text: &str, only: Option<usize>) -> (Vec<(usize, String)>, Grades) {
    let grades = try_read(text, only).unwrap();
    let csv = String::from_utf8(grades.csv.clone()).unwrap();
    let rows = csv.lines().enumerate().filter(|(_, line)| !line.is_empty());
    (rows.map(|(at, line)| (at + 1, line.to_owned())).collect(), grades)
}

fn rows(text: &str, only: Option<usize>) -> Vec<String> {
    read(text, only).0.into_iter().map(|(_, line)| line).collect()
}

fn skipped(grades: &Grades) -> Vec<(u64, &str)> {
    grades.notes.iter().filter(|note| note.left_out).map(|note| (note.line, &*note.subject)).collect()
}

#[test]
fn reads_row_with_blank_first_score() {
    assert_eq!(rows("student,hw1,hw2\nada,,8\n", None), ["student,hw2", "id-ada,8"]);
    assert_eq!(rows("student,hw1,hw2\nada,1,2\nzoe,,3\n", None), ["student,hw1,hw2", "id-ada,1,2", "id-zoe,,3"]);
}

#[test]
fn names_the_filled_columns_that_it_does_not_read() {
    let remarks = |text, only| read(text, only).1.notes.into_iter().map(|note| note.message).collect::<Vec<_>>();
    let advice = "; `feedback upload` saves comments, from a sheet with the columns username, score and feedback";

    let one = remarks("username,name,score,Feedback,Room\nada,Ada Lovelace,8,Clear.,\n", Some(0));
    assert_eq!(one, [format!("the column `Feedback` was not read{advice}")]);

    let all = remarks("student,hw1,Grader,Final score,Course total (Real)\nada,8,Tom,71,8\n", None);
    assert_eq!(all, ["the columns `Grader` and `Final score` were not read"]);

    // A column of numbers that matches no assignment has its own note.
    assert_eq!(remarks("student,hw1,hw9\nada,8,7\n", None).len(), 1);
}

#[test]
fn moodles_total_and_export_time_need_no_note() {
    for header in [
        "Email address,Minutes (Real),Course total (Real),Last downloaded from this course",
        "E-Mail-Adresse,Minutes (Punkte),Kurs gesamt (Punkte),Zuletzt aus diesem Kurs geladen",
        "Adresse de courriel,Minutes (Brut),Total du cours (Brut),Dernier téléchargement depuis ce cours",
    ] {
        let (rows, grades) = read(&format!("{header}\nada@example.org,8,8,1799094472\n"), None);
        assert_eq!(rows[1].1, "id-ada,8", "{header}");
        assert_eq!(grades.notes, [], "{header}");
    }
}

#[test]
fn reads_canvas_gradebook() {
    let text = "Student,ID,SIS User ID,SIS Login ID,Section,Notes,Minutes (731),Loops: a proof (732),Homework Current Score,Override Score (Autumn)\n\
                ,,,,,,Manual Posting (scores hidden from instructors),Manual Posting,,\n\
                \"    Points Possible\",,,,,(read only),10.00,20.00,(read only),\n\
                \"Lovelace, Ada\",9001,s1,ada,\"A and B\",,8.50,N/A,85.00,\n\
                \"Adelwart, Zoë\",9002,s2,zoe,A,,EX,1.00,10.00,7\n\
                \"Farstrup, Oddny\",9003,s9,oddny,A,,3.00,,30.00,\n\
                \"Byte, Bob\",9004,s3,bob,A,,4.00,,40.00,\n\
                \"Student, Test\",9005,,5d0e1c,A,,,,,\n";
    let (rows, grades) = read(text, None);
    assert_eq!(rows, [(1, "student,hw1,hw2".into()), (4, "id-ada,8.5,".into()), (5, "id-zoe,,1".into())]);
    assert_eq!(grades.excuses.iter().map(|it| (&*it.username, &*it.slug)).collect::<Vec<_>>(), [("zoe", "hw1")]);
    assert_eq!(skipped(&grades), [(6, "Oddny Farstrup (oddny)"), (7, "Bob Byte (bob)")]);
    assert!(grades.notes[1].message.contains("is inactive in cs101"));
}

#[test]
fn reads_moodle_gradescope_and_nbgrader_exports() {
    let moodle = "First name,Last name,ID number,Email address,Assignment: Minutes (Real),Assignment: Minutes (Percentage),Course total (Real),Last downloaded from this course\n\
                  Ada,Lovelace,s1,ada@example.org,8.5,85.00 %,8.5,1766\nZoë,Adelwart,,zoe@example.org,-,-,-,1766\n";
    assert_eq!(rows(moodle, None), ["student,hw1", "id-ada,8.5"]);
    let without_spaces = "ID number,Assignment:Minutes (Real),Quiz:Loops: a proof (Real)\ns1,7,8\n";
    assert_eq!(rows(without_spaces, None), ["student,hw1,hw2", "id-ada,7,8"]);
    let gradescope = "First Name,Last Name,SID,Email,Minutes,Minutes - Max Points,Minutes - Submission Time,Minutes - Lateness (H:M:S),Total Lateness (H:M:S)\n\
                      Ada,Lovelace,s1,ada@example.org,8.5,12.0,2026-10-01 12:00:00 +0200,00:00:00,00:00:00\n";
    let (found, grades) = read(gradescope, None);
    assert_eq!(found[1].1, "id-ada,8.5");
    assert!(grades.notes[0].message.contains("12 points in the file and 10 here"), "{:?}", grades.notes);
    let one = "First Name,Last Name,SID,Total Score,Max Points,Status\nAda,Lovelace,s1,8.5,10,Graded\nZoë,Adelwart,s2,,10,Missing\n";
    assert_eq!(rows(one, Some(0)), ["student,hw1", "id-ada,8.5"]);
    let nbgrader = "assignment,duedate,timestamp,student_id,last_name,first_name,email,raw_score,late_submission_penalty,score,max_score\n\
                    hw1,,2026-10-12 21:58:23,ada,,,,8.0,2.0,6.0,10.0\nhw1,,,zoe,,,,0.0,0.0,0.0,10.0\nhw2,,2026-10-13 01:00:00,ada,,,,3.0,0.0,3.0,20.0\nps9,,x,ada,,,,3.0,0,3,20\n";
    let (found, grades) = read(nbgrader, None);
    assert_eq!(found, [(1, "student,hw1,hw2".into()), (2, "id-ada,8,3".into())]);
    assert_eq!(skipped(&grades), [(5, "ps9")]);
}

/// Students are matched by id or name. An id column with an unknown header is recognized by its contents.
#[test]
fn reads_handmade_spreadsheets() {
    assert_eq!(rows("Marks of group 2\n\nName;Minutes\nZoë Adelwart;8,5\n", None), ["student,hw1", "id-zoe,8.5"]);
    assert_eq!(rows("Kennung;Punkte;hw1\nADA;1;7\ns2;1;9\n", None), ["student,hw1", "id-ada,7", "id-zoe,9"]);
    assert_eq!(rows("SID,Minutes（731）\n1004.0,7\n", None), ["student,hw1", "id-dan,7"]);
    assert_eq!(rows("student,Essay final score,hw1\nada,18,9\n", None), ["student,hw1,essay", "id-ada,9,18"]);
    assert_eq!(rows("First name,Last name,hw1\nAda,Lovelace,8\n", None), ["student,hw1", "id-ada,8"]);
    assert_eq!(rows("Username,Grades\nada,7\n", Some(0)), ["student,hw1", "id-ada,7"]);
    let (_, grades) = read("name,hw1\nAda Second,3\nAda Lovelace,4\nTotal,7\n", None);
    assert_eq!(skipped(&grades), [(2, "Ada Second"), (4, "Total")]);
    assert!(grades.notes[0].message.contains("several people"));
    let (_, grades) = read("student,email,hw1\nada,zoe@example.org,3\nada,,4\nada,,5\n", None);
    assert!(grades.notes[0].message.contains("two different people") && grades.notes[1].message.contains("line 3"));
}

#[test]
fn parses_decimal_commas_and_reports_invalid_scores() {
    let text = "student;hw1;essay;Attendance\nada;8,333333333;1.234,5;3\nzoe;nine;1.234;4\nada2;25;7;\n";
    assert_eq!(rows(text, None), ["student,hw1,essay", "id-ada,8.3333,1234.5", "id-zoe,,1234", "id-ada2,,7"]);
    let (_, grades) = read(text, None);
    assert_eq!(skipped(&grades), [(1, "Attendance"), (3, "zoe hw1"), (4, "ada2 hw1")]);
    assert!(grades.notes.iter().any(|note| note.message == "1 score was rounded to four decimals"));
    let (_, grades) = read("student;essay\nada;1.234\n", None);
    assert!(grades.notes[0].message.contains("can be 1.2340 or 1234"), "{:?}", grades.notes);
}

#[test]
fn anonymous_assignment_must_identify_students_by_number() {
    assert_eq!(rows("student,score\nanon~4821,30\n", Some(3)), ["student,exam", "anon~4821,30"]);
    assert_eq!(skipped(&read("student,score\nada,30\n", Some(3)).1), [(2, "ada")]);
    assert_eq!(skipped(&read("student,hw1,exam\nada,3,30\n", None).1), [(2, "ada exam")]);
}

#[test]
fn rejects_file_without_students_or_scores() {
    for (text, only, expected) in [
        ("colour,size\nred,big\n", None, "needs a column `student`"),
        ("student,colour\nada,red\n", None, "no column with scores"),
        ("student,Score\nada,8\n", None, "which assignment its scores are for"),
        ("student,colour\nada,red\n", Some(0), "no column with scores"),
        ("", None, "is empty"),
    ] {
        let refused = try_read(text, only).unwrap_err().to_string();
        assert!(refused.starts_with("grades.csv ") && refused.contains(expected), "{refused}");
    }
}

proptest! {
    #[test]
    fn csv_dialect_does_not_affect_scores(
        scores in proptest::collection::vec(0_i64..100_000, 3),
        comma in any::<bool>(),
        title in any::<bool>(),
    ) {
        let (delimiter, mark) = if comma { (";", ",") } else { (",", ".") };
        let cell = |score: &i64| format!("{}{mark}{:04}", score / POINT, score % POINT);
        let students = ["ada", "zoe", "ada2"];
        let lines = students.iter().zip(&scores).map(|(student, score)| format!("{student}{delimiter}{}", cell(score)));
        let head = if title { "Autumn 2026\n\n" } else { "" };
        let text = format!("{head}Student{delimiter}Minutes (731)\n{}\n", lines.collect::<Vec<_>>().join("\n"));
        let expected = students.iter().zip(&scores).map(|(student, value)| {
            format!("id-{student},{}", Number { value: *value, rounded: false })
        });
        let found = rows(&text, None).split_off(1);
        prop_assert_eq!(found, expected.collect::<Vec<_>>());
    }

    #[test]
    fn arbitrary_input_does_not_panic(text in "(student|hw1|ada|score|assignment|max score|Minutes \\(7\\)|[,;\n\"]|8.5|EX|\\PC){0,60}") {
        for only in [None, Some(0), Some(3)] {
            let _ = try_read(&text, only);
        }
    }
}

fn read_by_criterion(text: &str) -> Grades {
    let criterion = |key: &str, title: &str| Criterion { key: key.into(), title: title.into(), possible: 10 * POINT };
    let criteria = vec![criterion("q1", "Herons"), criterion("q2", "Otters")];
    let exam = Assignment { criteria, ..course().assignments.remove(1) };
    read_grades(&file("exam.csv", text), &course(), Some(&exam)).unwrap()
}

#[test]
fn reads_scores_by_criterion() {
    let grades = read_by_criterion("student;Q1;Otters;q3\nada;7,5;10;1\nzoe;11;2;\n");
    let scores: Vec<_> =
        grades.by_criterion.iter().map(|it| (&*it.username, it.scores.len(), it.scores[0].1)).collect();
    assert_eq!(scores, [("ada", 2, 75_000), ("zoe", 1, 20_000)]);
    assert_eq!(skipped(&grades), [(1, "q3"), (3, "zoe q1")]);
}

#[test]
fn criterion_can_have_assignment_title() {
    let grades = read_by_criterion("student,Loops: a proof (q1),Otters (q2),score (read only)\nada,4,5,9\n");
    assert_eq!(grades.by_criterion[0].scores, [("q1".to_owned(), 4 * POINT), ("q2".to_owned(), 5 * POINT)]);
    assert!(grades.csv.is_empty(), "{grades:?}");
}

#[test]
fn total_wins_if_criteria_sum_differs() {
    let grades = read_by_criterion("SID,Total Score,1: Herons (10.0 pts),2: Otters (10.0 pts)\ns1,9,4,5\ns2,12,4,5\n");
    assert_eq!(grades.by_criterion.iter().map(|it| &*it.username).collect::<Vec<_>>(), ["ada"]);
    assert_eq!(grades.csv, b"student,hw2\n\nid-zoe,12\n");
}

#[test]
fn leaves_out_row_with_classmates_name() {
    for text in [
        "student,name,hw1\nada,Dan Fourth,9\nzoe,Zoe A.,4\n",
        "Student,SIS Login ID,hw1\n\"Fourth, Dan\",ada,9\n,zoe,4\n",
        "email,first name,last name,hw1\nada@example.org,Dan,Fourth,9\nzoe@example.org,Zoë,Adelwart,4\n",
    ] {
        let grades = try_read(text, None).unwrap();
        let [note] = &grades.notes[..] else { panic!("{grades:?}") };
        assert!(note.left_out && note.message.contains("id of Ada Lovelace but the name of Dan Fourth"), "{note:?}");
        let csv = String::from_utf8(grades.csv).unwrap();
        assert!(csv.contains("id-zoe,4") && !csv.contains("id-ada"), "{csv}");
    }
}

#[test]
fn passes_on_that_scores_are_before_deductions() {
    for (column, only) in [("score", Some(0)), ("hw1", None)] {
        let grades = try_read(&format!("student,{column},{DEDUCTION_COLUMN}\nada,9,2\n"), only).unwrap();
        assert!(grades.before_deductions && grades.notes.is_empty(), "{grades:?}");
        assert!(grades.csv.starts_with(format!("student,hw1,{DEDUCTION_COLUMN}").as_bytes()));
    }
}

#[test]
fn reports_row_that_replaces_a_score() {
    let (_, grades) = read("assignment,student_id,score,max_score\nhw1,ada,7,10\nhw1,ada,8,10\n", None);
    assert_eq!(grades.notes[0].message, "replaces the score 7 that an earlier row has for hw1");
}

#[test]
fn reads_named_excuse_from_anonymous_assignment() {
    for text in ["student,exam\nada,EX\n", "student,hw1,exam\nada,3,EX\n"] {
        let grades = try_read(text, None).unwrap();
        assert!(grades.notes.is_empty() && grades.excuses.len() == 1, "{grades:?}");
    }
}

#[test]
fn addresses_and_ids_come_before_names_in_any_language() {
    for text in [
        "Vorname,Nachname,ID-Nummer,E-Mail-Adresse,hw1\nAda,Second,,ada2@example.org,1\nZoë M.,Adelwart,x,zoe@example.org,2\n",
        "Prénom,Nom,Adresse de courriel,hw1\nAda,Second,ada2@example.org,1\nZoë M.,Adelwart,zoe@example.org,2\n",
        "Name,Posta,hw1\nAda Second,ada2@example.org,1\nZoë M. Adelwart,zoe@example.org,2\n",
        "Name,Kennung,hw1\nAda Second,s4,1\nZoë M. Adelwart,S2,2\n",
        "Eesnimi,Perenimi,Meiliaadress,hw1\nAda,Second,ada2@example.org,1\nZoë M.,Adelwart,zoe@example.org,2\n",
        "Matrikelnummer,E-Mail-Adresse,hw1\n77,ada2@example.org,1\n,zoe@example.org,2\n",
    ] {
        let (rows, grades) = read(text, None);
        assert_eq!(rows[1..], [(2, "id-ada2,1".into()), (3, "id-zoe,2".into())], "{text}");
        assert_eq!(skipped(&grades), [], "{text}");
    }
}

#[test]
fn columns_about_other_people_identify_nobody() {
    for (header, ada, zoe) in [
        ("Partner", "zoe", "ada"),
        ("Grader", "dan@example.org", "dan@example.org"),
        ("Submitted by", "ada", "ada"),
        ("Private address", "a@example.com", "z@example.com"),
    ] {
        for (who, first, second) in [("Name", "Ada Lovelace", "Zoë Adelwart"), ("Username", "ada", "zoe")] {
            let text = format!("{who},{header},hw1\n{first},{ada},1\n{second},{zoe},2\n");
            assert_eq!(rows(&text, None), ["student,hw1", "id-ada,1", "id-zoe,2"], "{text}");
        }
    }
}

#[test]
fn unknown_students_scores_do_not_go_to_their_reviewers() {
    for text in [
        "SID,Reviewer,hw1\n9991,dan,1\n",
        "Name,Partner,hw1\nZoe A.,dan,1\n",
        "username,Peer,hw1\ngone,dan,1\n",
        "Name,Korrektur,hw1\nGone Away,dan@example.org,1\n",
    ] {
        let (rows, grades) = read(text, None);
        assert!(rows.iter().all(|(_, row)| !row.contains("id-dan")), "{text}");
        assert_eq!(skipped(&grades).len(), 1, "{text}");
    }
    assert_eq!(rows("Name,Kontakt,hw1\nDanny Fourth,dan@example.org,1\n", None), ["student,hw1", "id-dan,1"]);
}

#[test]
fn score_that_equals_an_id_is_a_score() {
    assert_eq!(rows("Kennung,essay\nada,1004\n", None), ["student,essay", "id-ada,1004"]);
}

#[test]
fn refuses_columns_that_name_different_students() {
    let refusal = try_read("Kennung,Partnerin,hw1\nada,zoe,1\nzoe,ada,2\n", None).unwrap_err();
    assert!(
        refusal.problem.starts_with("names different people in the columns `Kennung` and `Partnerin`"),
        "{refusal}"
    );
}

#[test]
fn only_a_grade_before_a_translated_maximum_is_the_score() {
    assert_eq!(rows("Username,Note,Note maximale\nada,8,10\n", Some(0)), ["student,hw1", "id-ada,8"]);
    assert!(try_read("Username,Groupe,Note maximale,Note obtenue\nada,3,10,8\n", Some(0)).is_err());
}

#[test]
fn name_counts_if_the_account_has_no_address() {
    let mut course = course();
    course.students[0].email.clear();
    let read = |rows: &str| {
        let text = format!("Vorname,Nachname,E-Mail-Adresse,hw1\nZoë,Adelwart,zoe@example.org,2\n{rows}");
        read_grades(&file("grades.csv", text), &course, None).unwrap()
    };

    assert_eq!(read("Ada,Lovelace,a@example.org,1\n").csv, b"student,hw1\nid-zoe,2\nid-ada,1\n");
    let twice = read("Ada,Lovelace,a@example.org,1\nAda,Lovelace,b@example.org,3\n");
    assert_eq!((&*twice.csv, skipped(&twice).len()), (&b"student,hw1\nid-zoe,2\n"[..], 2));
}

#[test]
fn header_decides_between_an_id_and_a_username() {
    let mut course = course();
    course.students[1].sis_id = "ada".into();
    let read = |header: &str| {
        let file = file("grades.csv", format!("{header},hw1\nada,1\n"));
        String::from_utf8(read_grades(&file, &course, None).unwrap().csv).unwrap()
    };
    assert_eq!(
        ["Username", "Student ID", "student"].map(read),
        ["student,hw1\nid-ada,1\n", "student,hw1\nid-zoe,1\n", ""]
    );
}
