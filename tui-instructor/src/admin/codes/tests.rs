use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::screen::KitWork;

use super::to_csv;
use crate::tests::fake::{Call, Fake, NOW, person};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, _fake: &mut Fake) {
    call.change(|request: &v1::IssueCodesRequest| {
        let count = if request.users.is_empty() { 5 } else { 1 };
        let code = |at: usize| v1::IssuedCode {
            person: Some(person(at * 4 + 3)),
            code: format!("ABCD-EFGH-{at:04}-WXYZ"),
            expires_at_ms: NOW + 14 * 24 * 3_600_000,
            ..Default::default()
        };
        v1::IssueCodesResponse { codes: (0..count).map(code).collect(), ..Default::default() }
    });
}

#[test]
fn leaving_without_copying_codes_needs_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 2 K");
    program.assert_shows("everyone without a working code");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
    program.keys("esc");
    program.assert_shows("Leave without saving these codes?");
    program.keys("n Y");
    let copied: Vec<&KitWork> = program.kit_work().collect();
    assert_eq!(copied, [&KitWork::Copy("ABCD-EFGH-0000-WXYZ".into())]);
    program.keys("esc");
    program.assert_shows("People");
}

#[test]
fn shows_codes_issued_after_leaving_screen() {
    let (mut program, mut fake) = start_and_press("enter 2 K");
    program.keys("ctrl-s");
    program.keys("esc esc");
    program.assert_hides("People");
    program.serve(&mut fake);
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
    program.keys("esc");
    program.assert_shows("Leave without saving these codes?");
}

/// A valid code is replaced only if the instructor selects that code's user or renews all codes.
#[test]
fn codes_are_renewed_only_on_request() {
    let (mut program, mut fake) = start_and_press("enter 2 j j j j");
    for (pressed, users, renew) in
        [("ctrl-s", vec![], false), ("right ctrl-s", vec!["dorothy".to_owned()], false), ("left ctrl-s", vec![], true)]
    {
        keys(&mut program, &mut fake, &format!("K {pressed}"));
        let course = "cs101".to_owned();
        assert_eq!(program.last::<v1::IssueCodesRequest>(), v1::IssueCodesRequest { users, course, renew });
        keys(&mut program, &mut fake, "Y esc");
    }
}

#[test]
fn issues_account_code_after_confirmation() {
    let (mut program, mut fake) = start_and_press("A K");
    program.assert_shows("Create a one-time code for ada?");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "y");
    let request = program.last::<v1::IssueCodesRequest>();
    assert_eq!(request.users, ["ada"]);
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
}

#[test]
fn describes_skipped_people_if_any() {
    let message = |left_out: u32, kept: u32| {
        super::describe_skipped(&v1::IssueCodesResponse { codes: Vec::new(), left_out, kept }).unwrap_or_default()
    };
    assert_eq!(message(0, 0), "");
    assert!(message(12, 0).starts_with("For 12 more people, only an administrator"));
    let both = message(2, 1);
    assert!(both.starts_with("For 1 more person, an earlier code is still valid."), "{both}");
    assert!(both.contains(" For 2 more people, only an administrator"), "{both}");
}

#[test]
fn csv_escapes_formulas() {
    let person = v1::PersonRef { username: "ada".into(), name: "=HYPERLINK(\"x\")".into(), ..Default::default() };
    let code = v1::IssuedCode {
        person: Some(person),
        sis_user_id: "-1".into(),
        email: "ada@example.org".into(),
        code: "ABCD-EFGH".into(),
        ..Default::default()
    };
    let written = String::from_utf8(to_csv(&[code])).unwrap();
    let row = "'-1,ada,\"'=HYPERLINK(\"\"x\"\")\",ada@example.org,ABCD-EFGH,1970-01-01T00:00:00Z";
    assert_eq!(written.lines().nth(1), Some(row));
}
