//! Work that was sent after an assignment closed, which staff accept or decline. The API calls it an extension request.

pub mod args;
pub mod command;
pub mod form;
#[cfg(test)]
pub mod tests;

use lectern_proto::v1;

/// Late work, and what the staff decided about it.
type LateWork = v1::ExtensionRequest;

/// Builds the request that accepts or declines late work.
fn decide(course: &str, id: &str, accept: bool, reason: String) -> v1::DecideExtensionRequestRequest {
    v1::DecideExtensionRequestRequest { course: course.into(), request_id: id.into(), accept, reason }
}

/// Returns the message shown when late work is accepted. If a different attempt still counts for the grade, the message
/// says so. `owner_suffix` is empty or names the student, as in ` of Ada`.
fn accepted_message(attempt: u32, owner_suffix: &str, counted: Option<v1::Counted>) -> String {
    match counted.map(|counted| counted.attempt).filter(|counts| *counts != attempt) {
        Some(counts) => {
            format!(
                "Granted. Attempt {counts}{owner_suffix} still counts. `submission choose` makes attempt {attempt} count."
            )
        }
        None => format!("Granted as attempt {attempt}{owner_suffix}."),
    }
}
