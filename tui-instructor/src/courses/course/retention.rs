//! The `course retention` subcommand, which sets how long students' work is kept, and previews which work would be
//! deleted.

use std::fmt::Write as _;

use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;

use crate::courses::course::args::RetentionArgs;
use crate::ui::deleted_work::{BACKUPS_NOTICE, describe_work, preview_json, retention_json};

pub async fn run(args: RetentionArgs, session: &Session) -> Result<()> {
    let course = args.course.as_ref().map_or_default(ToString::to_string);
    let months = if args.keep { Some(0) } else { args.months };
    if args.preview && course.is_empty() {
        return Err(Error::usage("name the course whose work the preview is about"));
    }
    if args.preview {
        let preview = session.call(v1::PreviewDeletionRequest { course, months, ..Default::default() }).await?;
        return session.show(preview_json(&preview), || {
            let retention_text = describe_retention(&preview.retention.clone().unwrap_or_default());
            format!("The students' work: {}.\n{retention_text}\n{BACKUPS_NOTICE}", describe_course_work(&preview))
        });
    }
    let retention = if months.is_some() || args.default || args.least.is_some() {
        let (by_default, least_months) = (args.default, args.least);
        session.call(v1::SetRetentionRequest { course, months, by_default, least_months }).await?.retention
    } else {
        session.call(v1::GetRetentionRequest { course }).await?.retention
    };
    let retention = retention.unwrap_or_default();
    session.show(retention_json(&retention), || describe_retention(&retention))
}

/// Describes a course's work, such as `3 submissions and 2 threads (4.0 KiB) of 1 student`.
pub fn describe_course_work(preview: &v1::PreviewDeletionResponse) -> String {
    format!("{} of {}", describe_work(preview), text::count(preview.people, "student", "students"))
}

fn describe_retention(retention: &v1::Retention) -> String {
    let months = |months| text::count(months, "month", "months");
    let course = if retention.course_slug.is_empty() { "a course" } else { &retention.course_slug };
    if let Some(at_ms) = retention.deleted_at_ms {
        return format!("The students' work in {course} was deleted on {}. Grades stay.", text::time(at_ms));
    }
    let mut message = match retention.months.unwrap_or(retention.default_months) {
        0 => format!("Students' work in {course} is kept."),
        after => format!(
            "Students' work in {course} is deleted {} after the course is completed. Grades stay.",
            months(after.max(retention.least_months))
        ),
    };
    if retention.course_slug.is_empty() && retention.least_months > 0 {
        let _ = write!(message, " No course can delete it earlier than after {}.", months(retention.least_months));
    }
    if let Some(at_ms) = retention.deletes_at_ms {
        let _ = write!(message, " That is on {}.", text::time(at_ms));
    }
    message
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn describes_retention_by_default_and_for_one_course() {
        let rule = v1::Retention { default_months: 12, least_months: 6, ..Default::default() };
        let expected = "Students' work in a course is deleted 12 months after the course is completed. Grades stay. No course can \
                    delete it earlier than after 6 months.";
        assert_eq!(describe_retention(&rule), expected);
        let kept = v1::Retention { course_slug: "cs101".into(), months: Some(0), ..rule.clone() };
        assert_eq!(describe_retention(&kept), "Students' work in cs101 is kept.");
        let short = v1::Retention { months: Some(3), ..kept };
        assert!(describe_retention(&short).contains("is deleted 6 months after"), "{}", describe_retention(&short));
    }
}
