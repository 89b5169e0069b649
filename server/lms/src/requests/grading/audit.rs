//! Queries for the audit trail.

use lectern_proto::internal::v1::AuditRecord;
use lectern_proto::v1::{AuditEntry, ListAuditRequest, ListAuditResponse, PersonRef};

use crate::access::prelude::*;
use crate::records::{account, anonymous};
use crate::rules::audit;
use crate::store::keys::NO_ID;
use crate::store::{decode, ids};

/// The largest assumed gap between an entry's timestamp and the time encoded in the entry's id. The id is generated
/// when a change is requested, but the timestamp is set when the change is applied.
const SLACK_MS: i64 = 60 * 60 * 1000;

struct AuditFilter {
    actor_user_id: Option<String>,
    action: String,
    contains: String,
    since_ms: i64,
    until_ms: i64,
}

impl AuditFilter {
    fn new(view: &View<'_>, request: &ListAuditRequest) -> Result<Self> {
        let actor_user_id = match &*request.actor {
            "" => None,
            name => Some(account::existing(view.store, name)?.user.unwrap_or_default().user_id),
        };

        Ok(Self {
            actor_user_id,
            action: request.action.clone(),
            contains: request.contains.to_lowercase(),
            since_ms: request.since_ms.unwrap_or(i64::MIN),
            until_ms: request.until_ms.unwrap_or(i64::MAX),
        })
    }

    fn matches(&self, entry: &AuditRecord) -> bool {
        entry.action.starts_with(&self.action)
            && self.actor_user_id.as_ref().is_none_or(|actor| *actor == entry.actor_user_id)
            && (self.since_ms..=self.until_ms).contains(&entry.at_ms)
            && self.matches_text(entry)
    }

    fn matches_text(&self, entry: &AuditRecord) -> bool {
        if self.contains.is_empty() {
            return true;
        }

        let texts = [&entry.subject, &entry.before, &entry.after, &entry.reason];
        texts.into_iter().any(|text| text.to_lowercase().contains(&self.contains))
    }
}

/// Lists a course's audit entries, newest first. Requires an instructor. Admins can omit the course to list the
/// server-wide entries.
pub fn list_audit(view: &View<'_>, request: &ListAuditRequest) -> Result<ListAuditResponse> {
    let scope = if request.course.is_empty() {
        view.actor.require_admin()?;
        NO_ID.to_owned()
    } else {
        let access = view.course(&request.course, Role::Instructor)?;
        access.course.course_id
    };
    let scope = CourseId::new(&scope);
    let mut page = PageRequest::new(request.page_size, &request.page_token)?;
    let filter = AuditFilter::new(view, request)?;

    // Ids are ordered by time, so the first page can skip the entries after `until_ms`.
    if page.after.is_none()
        && let Some(until_ms) = request.until_ms
    {
        let first_skipped_id = ids::first_after(until_ms.saturating_add(SLACK_MS));
        page.after = Some(tables::Audit.key((scope, &first_skipped_id)));
    }

    let mut passed_range_start = false;
    let pick = |_: &[u8], bytes: &[u8]| {
        let stored = decode(Table::Audit, bytes)?;
        // Anonymize the entry before filtering, so that a search can't match hidden text.
        let anonymized = anonymous::audit_entry(view.store, stored)?;
        let entry = audit::render(anonymized);

        passed_range_start |= entry.at_ms < filter.since_ms.saturating_sub(SLACK_MS);
        if filter.matches(&entry) { to_proto(view, entry).map(Some) } else { Ok(None) }
    };
    let (entries, mut next_page_token) =
        paging::collect(view.store, tables::Audit, scope, Order::Descending, &page, pick)?;

    // Once the scan is past `since_ms`, further pages can't have any matches.
    if passed_range_start {
        next_page_token.clear();
    }
    Ok(ListAuditResponse { entries, next_page_token })
}

fn to_proto(view: &View<'_>, record: AuditRecord) -> Result<AuditEntry> {
    let actor = match (&*record.operator, &*record.actor_user_id) {
        ("", "") => None,
        ("", user_id) => Some(lookup::person(view.store, UserId::new(user_id))?),
        (operator, _) => Some(operator_ref(operator)),
    };

    Ok(AuditEntry {
        audit_id: record.audit_id,
        at_ms: record.at_ms,
        actor,
        action: record.action,
        subject: record.subject,
        before: record.before,
        after: record.after,
        reason: record.reason,
        index: record.index,
    })
}

/// Returns a `PersonRef` for an operator. Its username contains a space, so it can't be mistaken for a real account.
fn operator_ref(operator: &str) -> PersonRef {
    let username = format!("operator {operator}");
    PersonRef { user_id: username.clone(), username, name: format!("Operator {operator}") }
}
