//! Formats one-time sign-in codes, including as CSV for sending them to their owners.

use lectern_proto::v1;
use lectern_text as text;
use lectern_text::format::rfc3339;

use crate::grading::offline::escape_cell;

/// Returns the codes as CSV, one per row. Personal details are escaped so that spreadsheets don't treat them as
/// formulas.
pub fn to_csv(codes: &[v1::IssuedCode]) -> Vec<u8> {
    let mut csv = csv::Writer::from_writer(Vec::new());
    let mut written = csv.write_record(["user_id", "login_id", "full_name", "email", "code", "expires_at"]);
    for code in codes {
        let person = code.person.clone().unwrap_or_default();
        let [id, login, name, email] =
            [&code.sis_user_id, &person.username, &person.name, &code.email].map(|text| escape_cell(text));
        let row = [&id, &login, &name, &email, &code.code, &rfc3339(code.expires_at_ms)];
        written = written.and_then(|()| csv.write_record(row));
    }
    written.expect("writing to memory cannot fail");
    csv.into_inner().expect("writing to memory cannot fail")
}

/// The message shown when no codes were created.
pub const NO_CODES: &str = "No codes were created: everyone has signed in already or has a valid code.";

/// Explains how many people were skipped when codes were issued, and how they can get a code. Returns `None` if nobody
/// was skipped.
pub fn describe_skipped(response: &v1::IssueCodesResponse) -> Option<String> {
    let others = [
        (response.kept, "an earlier code is still valid. To replace it, give their names."),
        (
            response.left_out,
            "only an administrator can create codes: they are also in other courses, or an administrator created their \
             account.",
        ),
    ];
    let sentences = others.into_iter().filter(|(count, _)| *count > 0);
    let sentences =
        sentences.map(|(count, reason)| format!("For {}, {reason}", text::count(count, "more person", "more people")));
    sentences.reduce(|first, second| format!("{first} {second}"))
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
