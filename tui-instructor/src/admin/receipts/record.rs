//! Compares a receipt that has a valid signature with the server's record.

use lectern_client::receipt::{Receipt, SignedReceipt};
use lectern_client::{Code, Reason};
use lectern_frontend::features::coursework::receipt;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;

/// Fails, and says what to do, unless the server has the submission that the receipt describes.
pub(super) async fn check(signed: &SignedReceipt, session: &Session) -> Result<()> {
    let presented = &signed.receipt;
    let assignment = AssignmentRef { course: field(presented, "course"), assignment: field(presented, "assignment") };
    let attempt = field(presented, "attempt").parse().unwrap_or_default();
    // The field holds the username and the id. Use the id, since the student may have been renamed.
    let student = field(presented, "student");
    let user_id = student.rsplit(' ').next().unwrap_or_default();

    match receipt::fetch(&assignment, user_id, attempt, session).await {
        Ok(record) => compare(presented, &record.receipt),
        Err(error) if error.is_refused_for(Reason::NotFound) => {
            let message = format!("the signature is valid, but the server doesn't have this work: {error}");
            Err(Error::refused(Code::NotFound, Reason::NotFound, message).if_refused(resubmit_advice(presented)))
        }
        Err(error) => Err(error),
    }
}

fn compare(presented: &Receipt, record: &Receipt) -> Result<()> {
    if presented.field("submission") != record.field("submission") {
        return Err(replaced(presented, record));
    }

    // A restore gives the cluster a new id. The submission's id shows that both describe the same work.
    let mut differences = presented.differences(record);
    differences.retain(|(line, _)| !line.starts_with("cluster: "));
    let Some((presented_line, recorded_line)) = differences.first() else { return Ok(()) };

    let message = format!(
        "the receipt has a valid signature, but differs from the server's record; it says `{}`, the server `{}`",
        text::clean(presented_line),
        text::clean(recorded_line)
    );
    Err(Error::refused(Code::DataLoss, Reason::ReceiptDiffers, message))
}

/// Describes a submission that was lost, and whose attempt number was used again.
fn replaced(presented: &Receipt, record: &Receipt) -> Error {
    let has_same_content = content(presented) == content(record);
    let message = format!(
        "the signature is valid, but attempt {} on the server is another submission, dated {}, with {} content",
        field(record, "attempt"),
        field(record, "handed in"),
        if has_same_content { "the same" } else { "different" }
    );

    let is_in_time = record.field("late") == Some("no") || record.field("handed in") == presented.field("handed in");
    let advice = if has_same_content && is_in_time {
        "the work was submitted again without an added penalty, so there is nothing to do".into()
    } else {
        resubmit_advice(presented)
    };
    Error::refused(Code::DataLoss, Reason::ReceiptDiffers, message).if_refused(advice)
}

fn resubmit_advice(receipt: &Receipt) -> String {
    format!(
        "if it was lost in a restore, get the files from the student and run `submission create {}/{} {} FILES --at {} \
         --reason restored`",
        field(receipt, "course"),
        field(receipt, "assignment"),
        field(receipt, "student").split(' ').next().unwrap_or_default(),
        field(receipt, "handed in")
    )
}

/// Returns the lines with the digests of the submitted text and files.
fn content(receipt: &Receipt) -> Vec<(&str, &str)> {
    let mut lines: Vec<_> = receipt.fields().filter(|(name, _)| matches!(*name, "text" | "file")).collect();
    lines.sort_unstable();
    lines
}

fn field(receipt: &Receipt, name: &str) -> String {
    text::clean(receipt.field(name).unwrap_or_default())
}
