//! The warning before the autograder's grades are posted while students can still improve them. A posted grade is
//! final, so their later attempts would not count.

use lectern_frontend::text;
use lectern_proto::v1;

use crate::ui::names::is_among;

/// Returns the warning about an assignment's hidden grades. If `users` isn't empty, only their grades count.
pub fn warning(slug: &str, rows: &[v1::SubmissionSummary], users: &[String]) -> Option<String> {
    let open = rows.iter().filter(|row| row.can_improve);
    let students: Vec<_> = open.filter_map(|row| row.submitter.as_ref()).filter(|it| is_among(it, users)).collect();

    let who = match &*students {
        [] => return None,
        [student] => text::clean(&student.username),
        _ => format!("{} students", students.len()),
    };
    Some(format!("{who} can still submit {slug}. Once the grades are posted, new attempts don't count."))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::grading::grades::above_total::tests::row;

    #[test]
    fn counts_only_students_who_can_improve() {
        let open = |name| v1::SubmissionSummary { can_improve: true, ..row(name, |_| {}) };
        let rows = [open("ada"), open("bob"), row("closed", |_| {})];

        assert!(warning("hw1", &rows, &[]).unwrap().starts_with("2 students can still submit hw1."));
        assert!(warning("hw1", &rows, &["BOB".into()]).unwrap().starts_with("bob can still submit hw1."));
        assert_eq!(warning("hw1", &rows, &["closed".into()]), None);
    }
}
