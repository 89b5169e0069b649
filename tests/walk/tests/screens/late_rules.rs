use lectern_proto::{POINT, v1};
use lectern_walk::class;

use super::{class_file, fill, grade, select, staff, staff_at, stored, student_at};

#[test]
fn group_gets_its_own_rule() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter L");
    select(&mut ines, "exams");
    ines.assert_shows("as in the course");

    ines.press("enter ctrl-u");
    ines.paste("after 2 days");
    ines.press("ctrl-s");
    ines.assert_shows("takes nothing");

    ines.paste(", score at most 40%");
    ines.assert_shows("90 of 100 becomes 90 after 1 day, and 40 after 3");

    ines.press("ctrl-s");
    let saved = stored::group(&server, "cs1", "exams").unwrap().settings.unwrap();
    let step = v1::LateStep { after_seconds: 172_800, cap: Some(4_000), ..Default::default() };
    assert_eq!(saved.late_rule.unwrap().steps, [step]);
    assert_eq!(saved.weight, 4_000, "the other settings stay");
}

#[test]
fn student_earns_back_points() {
    let server = class();
    server.run("ines assignment create cs1/proof --title Proof --points 10 --group homework --types text");
    server.run(&format!("ines rubric set cs1/proof '{}'", class_file("rubric.toml")));
    server.run(&format!("cleo submit cs1/proof --text '{}'", class_file("short.md")));
    server.run("tom grade mark cs1/proof cleo right=mostly style=1");
    server.run("ines grade post cs1/proof --yes");

    let mut ines = staff(&server, "ines", "enter L");
    select(&mut ines, "proof");
    ines.press("enter");
    fill(&mut ines, "Earn back", "80%");
    ines.press("ctrl-s");

    let cleo = student_at(&server, "cleo", "cs1/proof");
    cleo.assert_shows("to earn back 80% of what you gain, up to a score of 9 points.");
    server.run(&format!("cleo submit cs1/proof --text '{}'", class_file("essay.md")));

    let mut tom = staff_at(&server, "tom", "cs1/proof");
    select(&mut tom, "cleo");
    tom.press("enter");
    tom.assert_shows("These are the scores of attempt 1.");

    tom.press("1 ctrl-s");
    let grade = grade(&server, "proof", "cleo");
    assert_eq!((grade.entered_score, grade.score), (7 * POINT, 66 * POINT / 10), "{}", tom.screen());
}

#[test]
fn course_gets_an_allowance_of_retakes() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter L S tab");
    ines.paste("retakes=2");
    ines.press("ctrl-s");

    let saved = stored::grading(&server, "cs1").policy.unwrap();
    assert_eq!(saved.allowances, [v1::Allowance { name: "retakes".into(), units: 2 }]);
    assert_eq!((saved.late_days, saved.days_off), (3, None));
}

#[test]
fn student_gets_more_late_days() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter L b");
    select(&mut ines, "cleo");
    ines.assert_shows("3 of 3 late days");

    ines.press("a 2 ctrl-s");
    ines.assert_shows("5 of 5 late days");

    let request = v1::ListAllowancesRequest { course: "cs1".into(), user: "cleo".into(), ..Default::default() };
    let balance = &server.call("ines", &request).unwrap().students[0].allowances[0];
    assert_eq!((&*balance.name, balance.extra), ("late-days", 2));
}
