//! The app asks before it lowers a posted score.

use lectern_proto::POINT;
use lectern_walk::{Server, class};

use super::{class_file, fill, grade, select, staff_at};

fn essay_score(server: &Server) -> i64 {
    grade(server, "essay", "cleo").score / POINT
}

#[test]
fn grading_screen_asks_before_lowering() {
    let server = class();
    let mut ines = staff_at(&server, "ines", "cs1/essay");
    select(&mut ines, "cleo");
    ines.press("enter 4 ctrl-s");
    ines.assert_shows("cleo, essay: the posted 6 falls to 4.");

    ines.press("esc");
    assert_eq!(essay_score(&server), 6);

    ines.press("ctrl-s y");
    assert_eq!(essay_score(&server), 4);

    ines.press("9 ctrl-s");
    assert_eq!(essay_score(&server), 9, "a higher score needs no question");
}

#[test]
fn gradebook_asks_before_an_excuse_hides_a_score() {
    let server = class();
    let mut ines = staff_at(&server, "ines", "cs1");
    ines.press("6");
    select(&mut ines, "cleo");
    ines.press("e");
    for key in ["left"; 15].into_iter().chain(["right"; 15]) {
        if !ines.screen().contains("essay (raw, of") {
            ines.press(key);
        }
    }

    ines.press("e x enter");
    ines.assert_shows("the score of 6 no longer counts");
}

#[test]
fn import_by_criterion_says_that_a_typed_zero_stays() {
    let server = class();
    server.run("ines assignment create cs1/oral --title Oral --points 10 --group homework --types on-paper");
    server.run(&format!("ines rubric set cs1/oral '{}'", class_file("rubric.toml")));
    server.run("ines grade mark cs1/oral cleo right=mostly style=2");
    server.run("ines grade set cs1/oral cleo 0");
    let score = || grade(&server, "oral", "cleo").score / POINT;

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("oral.csv");
    std::fs::write(&path, "student,right,style\ncleo,4,4\n").unwrap();

    let mut ines = staff_at(&server, "ines", "cs1");
    ines.choose("import grades");
    ines.paste(&path.display().to_string());
    fill(&mut ines, "Assignment", "oral");
    ines.press("down ctrl-s ctrl-s");
    ines.assert_shows("the typed 0 stays");

    ines.press("y");
    assert_eq!(score(), 0);

    server.run("ines grade clear cs1/oral cleo");
    assert_eq!(score(), 8);
}
