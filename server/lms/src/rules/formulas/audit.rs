//! Records changes to a course's formulas in the audit trail.

use lectern_grading::results;
use lectern_proto::v1::GradingPolicy;

use crate::access::prelude::*;
use crate::rules::audit;

/// Writes an audit entry for each column that changed, and one if the result table changed.
pub(crate) fn audit_changes(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    before: &GradingPolicy,
    after: &GradingPolicy,
    reason: &str,
) {
    let course = &access.course;
    let mut write_if_changed = |action: &str, subject: &str, before: &str, after: &str| {
        if before != after {
            audit::Entry::new(course.id(), action, &subject).before(&before).after(&after).reason(&reason).write(tx);
        }
    };

    let added = after.columns.iter().filter(|column| before.columns.iter().all(|old| old.name != column.name));
    for column in before.columns.iter().chain(added) {
        let subject = format!("{}/{}", course.slug, column.name);
        write_if_changed("policy.column", &subject, formula_of(before, &column.name), formula_of(after, &column.name));
    }

    write_if_changed("policy.results", &course.slug, &describe_results(before), &describe_results(after));
}

/// Returns a column's formula, which is empty if the policy has no such column.
fn formula_of<'p>(policy: &'p GradingPolicy, name: &str) -> &'p str {
    let column = policy.columns.iter().find(|column| column.name == name);
    column.map_or("", |column| &column.formula)
}

fn describe_results(policy: &GradingPolicy) -> String {
    let rows: Vec<String> = policy.results.iter().map(results::format_row).collect();
    rows.join("; ")
}
