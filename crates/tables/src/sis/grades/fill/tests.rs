use super::*;
use crate::sis::grades::tests::{POINT, course};

const CANVAS: &str = "Student,ID,SIS User ID,SIS Login ID,Section,Minutes (731),Final Score\n\
                      \"    Points Possible\",,,,,10.00,(read only)\n\"Lovelace, Ada\",9001,s1,ada,A,,5.00\n";
const MOODLE: &str = "First name,Last name,Email address,Minutes (Real)\n\
                      Ada,Lovelace,ada@example.org,-\nZoë,Adelwart,zoe@example.org,-\nDan,Fourth,dan@example.org,-\n";
const CAP: FillOptions = FillOptions { cap: true, add_columns: false };
const ADD_COLUMNS: FillOptions = FillOptions { cap: false, add_columns: true };

fn try_fill(
    text: &str,
    course: &Course,
    only: Option<usize>,
    scores: &[(&str, &str, Score)],
    options: FillOptions,
) -> Result<Filled, FileError> {
    let scores =
        scores.iter().map(|(slug, user, score)| (((*slug).to_owned(), format!("id-{user}")), *score)).collect();
    let file = File { name: "like.csv".into(), bytes: text.into() };
    fill_grades(&file, course, only.map(|at| &course.assignments[at]), &scores, options)
}

fn rows(filled: &Filled) -> Vec<String> {
    filled.rows.iter().map(|row| row.join("|")).collect()
}

fn notes(filled: &Filled) -> Vec<String> {
    filled.notes.iter().map(|note| format!("{}: {}", note.subject, note.message)).collect()
}

/// Fills in 8.5 for Ada and an excuse for Zoë in hw1, and 15 for Ada in hw2.
fn fill(text: &str, only: Option<usize>) -> (Vec<String>, Vec<String>) {
    let scores = [
        ("hw1", "ada", Score::Points(85_000)),
        ("hw1", "zoe", Score::Excused),
        ("hw2", "ada", Score::Points(15 * POINT)),
    ];
    let filled = try_fill(text, &course(), only, &scores, FillOptions::default()).unwrap();
    (rows(&filled), filled.notes.into_iter().map(|note| note.message).collect())
}

/// Fills in 11, -0.5 and 10 of hw1's 10 points.
fn fill_extremes(text: &str, only: Option<usize>, options: FillOptions) -> Filled {
    let scores = [("ada", 11 * POINT), ("zoe", -POINT / 2), ("dan", 10 * POINT)];
    try_fill(text, &course(), only, &scores.map(|(user, score)| ("hw1", user, Score::Points(score))), options).unwrap()
}

#[test]
fn fills_canvas_export() {
    let (rows, notes) = fill(
        "Student;ID;SIS User ID;SIS Login ID;Section;Minutes (731);Loops: a proof (732);Lab (9);Final Score\n\
         ;;;;;Manual Posting;;;\n    Points Possible;;;;;10,00;100,00;5,00;(read only)\n\
         Lovelace, Ada;9001;s1;ada;A;;1,00;4,00;5,00\nAdelwart, Zoë;9002;s2;zoe;A;3,00;2,00;;\nStudent, Test;9;;x;A;1,00;;;\n",
        None,
    );
    assert_eq!(
        rows[1..],
        [
            "|||||Manual Posting|||",
            "    Points Possible|||||10,00|100,00|5,00|(read only)",
            "Lovelace, Ada|9001|s1|ada|A|8,5|75|4,00|5,00",
            "Adelwart, Zoë|9002|s2|zoe|A|EX|2,00||",
            "Student, Test|9||x|A|1,00|||",
        ]
    );
    assert!(notes.iter().any(|note| note.contains("scaled")), "{notes:?}");
    assert_eq!(notes.last().unwrap(), "has no row for ada2, ada3, dan");
}

/// Moodle would reject `EX`, and would read a percentage as points.
#[test]
fn fills_moodle_export() {
    let (rows, notes) = fill(
        "Vorname,Nachname,Email address,Aufgabe: Minutes (Punkte),Aufgabe: Loops: a proof (Prozentsatz)\n\
         Ada,Lovelace,ada@example.org,-,50.00 %\nZoë,Adelwart,zoe@example.org,-,-\n",
        None,
    );
    assert_eq!(rows[1..], ["Ada|Lovelace|ada@example.org|8.5|50.00 %", "Zoë|Adelwart|zoe@example.org|-|-"]);
    assert!(notes[0].contains("percentages") && notes[1].contains("excused"), "{notes:?}");
}

#[test]
fn fills_moodle_worksheet() {
    let (rows, _) = fill(
        "Identifier,Full name,Email address,Grade,Maximum Grade\nParticipant 7,Ada L,ada@example.org,,100.00\n",
        Some(0),
    );
    assert_eq!(rows[1], "Participant 7|Ada L|ada@example.org|85|100.00");
}

#[test]
fn names_each_score_that_moodle_would_refuse() {
    let filled = fill_extremes(MOODLE, None, FillOptions::default());

    assert_eq!(filled.rows.iter().skip(1).map(|row| &*row[3]).collect::<Vec<_>>(), ["11", "-0.5", "10"]);
    assert_eq!(filled.unacceptable, 2);
    let notes = notes(&filled);
    assert_eq!(notes[0], "Ada Lovelace (ada@example.org) hw1: 11 is above the maximum of 10");
    assert_eq!(notes[1], "Zoë Adelwart (zoe@example.org) hw1: -0.5 is below 0");
    assert!(notes[2].contains("refuses the whole file") && notes[2].contains("--cap"), "{notes:?}");
}

#[test]
fn caps_scores_on_request() {
    let filled = fill_extremes(MOODLE, None, CAP);

    assert_eq!(filled.rows.iter().skip(1).map(|row| &*row[3]).collect::<Vec<_>>(), ["10", "0", "10"]);
    assert_eq!(filled.unacceptable, 0);
    assert!(notes(&filled)[0].ends_with("11 is above the maximum of 10, and was capped"));
}

#[test]
fn worksheet_is_checked_against_its_own_maximum() {
    for header in ["Identifier,Email address,Grade,Maximum grade", "ID,E-Mail-Adresse,Bewertung,Bestwertung"] {
        let text = format!("{header}\nParticipant 7,ada@example.org,,20.00\n");
        let notes = notes(&fill_extremes(&text, Some(0), FillOptions::default()));
        assert!(notes[0].ends_with("scaled from 10 to the file's 20 points"), "{notes:?}");
        assert!(
            notes[1].ends_with("22 is above the maximum of 20") && notes[2].contains("silently skips"),
            "{notes:?}"
        );
        assert_eq!(fill_extremes(&text, Some(0), CAP).rows[1][2], "20");
    }
}

#[test]
fn names_scores_that_are_locked_there() {
    let worksheet = "Email address,Grade,Maximum grade,Grade can be changed\ndan@example.org,,10,No\n";
    let filled = fill_extremes(worksheet, Some(0), CAP);
    assert_eq!(filled.unacceptable, 1);
    assert!(notes(&filled)[0].starts_with("dan@example.org hw1: is locked"));

    let filled = fill_extremes(&CANVAS.replace("10.00", "(read only)"), None, FillOptions::default());
    assert!(notes(&filled)[0].starts_with("Minutes (731): is read only"));
}

#[test]
fn canvas_accepts_extra_credit() {
    let filled = fill_extremes(CANVAS, None, FillOptions::default());
    assert_eq!((&*filled.rows[2][5], filled.unacceptable), ("11", 0));
}

/// Capping at 0 would erase the whole bonus.
#[test]
fn assignment_without_points_is_not_capped() {
    let mut course = course();
    course.assignments[0].possible = 0;
    let filled = try_fill(MOODLE, &course, None, &[("hw1", "ada", Score::Points(POINT))], CAP).unwrap();
    assert_eq!(filled.rows[1][3], "1");
    assert!(notes(&filled)[0].contains("has 0 points here"));
}

#[test]
fn appends_columns_for_canvas() {
    let scores = [("hw2", "ada", Score::Points(15 * POINT)), ("essay", "ada", Score::Excused)];
    let filled = try_fill(CANVAS, &course(), None, &scores, ADD_COLUMNS).unwrap();
    assert_eq!(
        rows(&filled),
        [
            "Student|ID|SIS User ID|SIS Login ID|Section|Minutes (731)|Final Score|Loops: a proof|Essay final score",
            "    Points Possible|||||10.00|(read only)|20|2000",
            "Lovelace, Ada|9001|s1|ada|A||5.00|15|EX",
        ]
    );

    let saved = String::from_utf8(crate::spreadsheet::to_csv(b',', &filled.rows)).unwrap();
    assert_eq!(try_fill(&saved, &course(), None, &scores, ADD_COLUMNS).unwrap().rows, filled.rows);
    let refusal = try_fill(MOODLE, &course(), None, &scores, ADD_COLUMNS).unwrap_err();
    assert!(refusal.problem.contains("not a gradebook of Canvas"));
}

#[test]
fn new_column_has_a_header_that_canvas_takes_for_a_new_assignment() {
    let empty = "Student,ID,SIS User ID,SIS Login ID,Section\nPoints Possible,,,,\nAda Lovelace,9001,s1,ada,A\n";
    let scores = [("hw1", "ada", Score::Points(POINT))];
    for (title, header) in [("Essay (2027)", "Essay 2027"), ("Lab Final Score", "Lab Final score"), ("=1+1", "1+1")] {
        let mut course = course();
        course.assignments[0].title = title.into();
        let filled = try_fill(empty, &course, None, &scores, ADD_COLUMNS).unwrap();
        assert_eq!((&*filled.rows[0][5], &*filled.rows[2][5]), (header, "1"));
    }
    let refusal = try_fill(empty, &course(), None, &scores, FillOptions::default()).unwrap_err();
    assert!(refusal.problem.contains("--add-columns"), "{refusal}");
}

#[test]
fn namesake_gets_no_score() {
    let text = "Vorname,Nachname,E-Mail-Adresse,Minutes (Punkte)\nAda,Lovelace,other@example.org,-\n\
                Ada Augusta,Lovelace,ada@example.org,-\n";
    let (rows, notes) = fill(text, None);
    assert_eq!(rows[1..], ["Ada|Lovelace|other@example.org|-", "Ada Augusta|Lovelace|ada@example.org|8.5"]);
    assert!(notes[0].contains("may be a namesake"), "{notes:?}");
}

#[test]
fn second_column_of_an_assignment_is_named_as_such() {
    let (rows, notes) = fill("Email address,Minutes (Real),Minutes (Real)\nada@example.org,-,3\n", None);

    assert_eq!(rows[1], "ada@example.org|8.5|3");
    assert_eq!(notes[0], "is for the same assignment as an earlier column, and is left as it is");
}
