//! One-time codes, with which people activate their accounts.

pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::text;
use lectern_frontend::text::format::rfc3339;
use lectern_proto::v1;

use crate::ui::table_file::escape_cell;

/// Creates a code for each of these accounts, in place of any earlier one.
pub fn for_accounts(users: Vec<String>) -> v1::IssueCodesRequest {
    v1::IssueCodesRequest { users, ..Default::default() }
}

/// Creates codes for these members of a course, or for all who never signed in if `users` is empty. In that case, a
/// valid code is replaced only with `renew`.
pub fn for_course(course: &str, users: Vec<String>, renew: bool) -> v1::IssueCodesRequest {
    v1::IssueCodesRequest { users, course: course.to_owned(), renew }
}

/// Returns the codes as CSV, one per row. Personal details are escaped so that spreadsheets don't treat them as
/// formulas.
fn to_csv(codes: &[v1::IssuedCode]) -> Vec<u8> {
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

const NO_CODES: &str = "No codes were created: everyone has signed in already or has a valid code.";

/// Explains how many people were skipped when codes were issued, and how they can get a code. Returns `None` if nobody
/// was skipped.
fn describe_skipped(response: &v1::IssueCodesResponse) -> Option<String> {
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
