use lectern_proto::v1;
use lectern_walk::class;

use super::{select, staff, stored};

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
    let mut ines = staff(&server, "ines", "enter L w");
    select(&mut ines, "cleo");
    ines.assert_shows("3 of 3 late days");

    ines.press("a 2 ctrl-s");
    ines.assert_shows("5 of 5 late days");

    let request = v1::ListAllowancesRequest { course: "cs1".into(), user: "cleo".into(), ..Default::default() };
    let balance = &server.call("ines", &request).unwrap().students[0].allowances[0];
    assert_eq!((&*balance.name, balance.extra), ("late-days", 2));
}
