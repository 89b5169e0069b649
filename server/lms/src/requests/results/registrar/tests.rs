use super::*;
use crate::fixture::{Class, RunResult, cs101};
use lectern_proto::internal::v1::UserRecord;

fn export(class: &Class, username: &str, without_others: bool) -> RunResult<(String, u32)> {
    let request = v1::GetFinalGradesRequest { without_others, ..cs101() };
    let response = class.world.query(username, |view| get_final_grades(view, &request))?;
    Ok((String::from_utf8(response.csv).unwrap(), response.others))
}

/// The export fails if a student has no SIS id, unless the request asks to omit such students.
#[test]
fn exports_final_grades_by_sis_id() {
    let mut class = Class::with_hw1();
    class.by("tom").grade("hw1", "ada", 9).unwrap();
    class.send("ines", v1::SetFinalGradeRequest { user: "bob".into(), percent: Some(7_750), ..cs101() }).unwrap();
    let all = "sis_user_id,login_id,full_name,section,final_score,final_grade\n\
               sis-ada,ada,Name of ada,,90.00,\nsis-bob,bob,Name of bob,,77.50,\n";
    assert_eq!(export(&class, "ines", false).unwrap(), (all.into(), 0));
    for (who, reason) in [("tom", "WRONG_ROLE"), ("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(export(&class, who, false).unwrap_err(), reason);
    }
    let key = UserId::new(&class.bob);
    let mut bob: UserRecord = class.world.store.get(tables::Users, key).unwrap().unwrap();
    bob.user.as_mut().unwrap().sis_user_id.clear();
    class.put(Table::Users, tables::Users.key(key), &bob);
    assert_eq!(export(&class, "ines", false).unwrap_err(), "WRONG_STATE");
    let (csv, others) = export(&class, "ines", true).unwrap();
    assert!(!csv.contains("bob") && csv.contains("sis-ada") && others == 1);
}

#[test]
fn export_is_refused_while_anonymous_grades_are_unposted() {
    let mut class = Class::new();
    class.assignment("blind", 10, |settings| settings.anonymous_grading = true);
    class.submit("ada", "blind", "my work", "").unwrap();
    assert!(export(&class, "ines", false).is_ok(), "the submission is treated as ungraded work");
    let listed = class.view_of("tom").submissions("blind").unwrap();
    let number = listed[0].submitter.clone().unwrap().username;
    class.by("tom").grade_attempt("blind", &number, 1, 9).unwrap();
    assert_eq!(export(&class, "ines", false).unwrap_err(), "WRONG_STATE");
}

#[test]
fn export_is_refused_until_every_grade_is_known() {
    let mut class = Class::with_hw1();
    let columns = vec![v1::CalculatedColumn { name: "score".into(), formula: "1 / hw1".into() }];
    class.set_policy(v1::GradingPolicy { columns, ..Default::default() }).unwrap();
    for (user, label, percent) in [("ada", "I", None), ("bob", "", Some(5_000))] {
        assert_eq!(export(&class, "ines", false).unwrap_err(), "WRONG_STATE");
        let set = v1::SetFinalGradeRequest { user: user.into(), label: label.into(), percent, ..cs101() };
        class.send("ines", set).unwrap();
    }
    let (csv, _) = export(&class, "ines", false).unwrap();
    assert!(csv.ends_with("Name of ada,,,I\nsis-bob,bob,Name of bob,,50.00,\n"), "{csv}");
}
