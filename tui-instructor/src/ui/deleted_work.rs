//! Describes the students' work that is deleted with an account, or some time after a course has ended.

use lectern_frontend::features::json;
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

/// Tells the user that deleted work remains in older backups until those backups are pruned.
pub const BACKUPS_NOTICE: &str = "Backups made before the deletion have it until `lectern-server backup prune` deletes them: after 30 \
                           nights with the supplied timer.";

/// Describes one person's work, such as `3 submissions and 2 threads (4.0 KiB)`.
pub fn describe_work(preview: &v1::PreviewDeletionResponse) -> String {
    let submissions = text::count(preview.submissions, "submission", "submissions");
    format!("{submissions} and {} ({})", text::count(preview.threads, "thread", "threads"), text::size(preview.bytes))
}

pub fn preview_json(preview: &v1::PreviewDeletionResponse) -> Value {
    json!({
        "submissions": preview.submissions, "threads": preview.threads, "students": preview.people, "bytes": preview.bytes,
        "retention": preview.retention.as_ref().map(retention_json),
    })
}

/// Converts the rule for how long work is kept to JSON.
pub fn retention_json(retention: &v1::Retention) -> Value {
    json!({
        "course": (!retention.course_slug.is_empty()).then_some(&retention.course_slug), "months": retention.months,
        "default_months": retention.default_months, "least_months": retention.least_months, "deletes_at": json::time(retention.deletes_at_ms),
        "deleted_at": json::time(retention.deleted_at_ms),
    })
}
