//! Fetches submission receipts from the server, saves them locally and verifies them offline.

use std::path::{Path, PathBuf};

use clap::Subcommand;
use lectern_client::receipt::{self, PublicKey, SignedReceipt};
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::json;
use crate::session::args::AssignmentRef;
use crate::session::{Result, Session, output};
use crate::text::table::{cut, keep, spare};
use crate::text::{self as text, format};

/// Receipt subcommands for both students and staff.
#[derive(Subcommand, Debug)]
pub enum ReceiptCommand {
    /// Print the receipt of an attempt.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The student. Defaults to you.
        #[arg(long)]
        user: Option<String>,
        /// The attempt number. Defaults to the attempt that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Show the public keys that verify receipts, and save them in your profile.
    Keys,
}

/// The arguments for verifying a receipt.
#[derive(clap::Args, Debug)]
pub struct VerifyArgs {
    /// The receipt file.
    pub file: PathBuf,
    /// Trust this public key instead of the saved keys. `receipt keys` prints the keys.
    #[arg(long, value_name = "HEX")]
    pub key: Option<PublicKey>,
}

/// Runs a receipt subcommand.
pub async fn run(command: ReceiptCommand, session: &Session) -> Result<()> {
    match command {
        ReceiptCommand::Show { assignment, user, attempt } => {
            let signed = fetch(&assignment, &user.unwrap_or_default(), attempt, session).await?;
            if session.is_json() {
                return session.show(to_json(&signed), String::new);
            }
            output::verbatim(&signed.text);
            Ok(())
        }
        ReceiptCommand::Keys => keys(session).await,
    }
}

/// Fetches and verifies an attempt's receipt. If the receipt is signed with a new key, saves that key in the profile.
pub async fn fetch(assignment: &AssignmentRef, user: &str, attempt: u32, session: &Session) -> Result<SignedReceipt> {
    session.require_token()?;
    let request = v1::GetReceiptRequest { user: user.into(), attempt, ..assignment.request() };
    receipt::fetch(session.client(), session.profiles(), &session.identity().profile, request).await
}

/// Saves the receipt of a new submission. Fetches it first, unless it came with the submission.
pub async fn save_for_submission(submission: &v1::Submission, session: &Session) -> Result<(SignedReceipt, PathBuf)> {
    if submission.receipt.is_empty() {
        return save_for_attempt(&submission.course_slug, &submission.assignment_slug, submission.attempt, session)
            .await;
    }

    let profile = &session.identity().profile;
    let signed = receipt::verify(session.client(), session.profiles(), profile, submission.receipt.clone()).await?;
    let path = receipt::save(session.profiles().dirs(), profile, &signed)?;
    Ok((signed, path))
}

/// Fetches and saves the receipt of the caller's own attempt.
pub async fn save_for_attempt(
    course: &str,
    assignment: &str,
    attempt: u32,
    session: &Session,
) -> Result<(SignedReceipt, PathBuf)> {
    let assignment_ref = AssignmentRef { course: course.into(), assignment: assignment.into() };
    let signed = fetch(&assignment_ref, "", attempt, session).await?;
    let path = receipt::save(session.profiles().dirs(), &session.identity().profile, &signed)?;
    Ok((signed, path))
}

/// Verifies a receipt file offline. Uses the key from `--key` if given, and otherwise the profile's saved keys.
pub fn verify(args: &VerifyArgs, session: &Session) -> Result<SignedReceipt> {
    let keys = match args.key {
        Some(key) => vec![key],
        None => session.profiles().receipt_keys(&session.identity().profile)?,
    };
    let signed = receipt::read(&args.file)?;
    signed.receipt.verify(&keys).map_err(|error| receipt::to_client_error(&error))?;
    Ok(signed)
}

/// Describes what a verified receipt proves: who submitted which attempt, and when.
pub fn describe(signed: &SignedReceipt) -> String {
    let fact = |name: &str| text::clean(signed.receipt.field(name).unwrap_or_default());
    let student = fact("student").split(' ').next().unwrap_or_default().to_owned();
    let who = match staff_of(signed) {
        Some(staff) => format!("{}, acting for {student},", text::clean(staff)),
        None => student,
    };
    format!(
        "Valid: cluster {} signed with key {} that {who} submitted attempt {} of {}/{} at {} (late: {}).",
        fact("cluster"),
        fact("key"),
        fact("attempt"),
        fact("course"),
        fact("assignment"),
        fact("handed in"),
        fact("late"),
    )
}

/// Returns the username of the staff member who submitted the work for the student, if any.
fn staff_of(signed: &SignedReceipt) -> Option<&str> {
    signed.receipt.field("submitted by staff")?.split(' ').next()
}

/// Converts a receipt to JSON, with both its full text and its individual fields.
pub fn to_json(signed: &SignedReceipt) -> Value {
    let values_of = |wanted: &str| -> Vec<&str> {
        signed.receipt.fields().filter(|(name, _)| *name == wanted).map(|(_, value)| value).collect()
    };
    let fact = |name: &str| signed.receipt.field(name).unwrap_or_default();
    json!({
        "text": signed.text, "key_id": signed.receipt.key_id(), "cluster": fact("cluster"), "course": fact("course"),
        "assignment": fact("assignment"), "student": fact("student").split(' ').next(),
        "attempt": fact("attempt").parse::<u32>().ok(), "submission": fact("submission"),
        "submitted_at": fact("handed in"), "stamped_at": fact("stored"), "due": fact("due"), "late": fact("late") == "yes",
        "log": fact("log"), "texts": values_of("text"), "files": values_of("file"), "by_staff": staff_of(signed),
    })
}

/// Prints the receipts stored in the given files. An unreadable file is listed as damaged, and the JSON output includes
/// the error.
pub fn list(paths: &[PathBuf], session: &Session) -> Result<()> {
    let read: Vec<(&Path, Result<SignedReceipt>)> = paths.iter().map(|path| (&**path, receipt::read(path))).collect();
    let value = read.iter().map(|(path, read)| {
        let mut value = read.as_ref().map_or_else(|error| json!({ "problem": error.to_string() }), to_json);
        value["path"] = path.display().to_string().into();
        value
    });
    session.show(json::list("receipts", value.collect()), || {
        let rows = read.iter().map(|(path, read)| {
            let path = path.display().to_string();
            let Ok(signed) = read else { return vec![String::new(), String::new(), "damaged".into(), path] };
            let fact = |name: &str| signed.receipt.field(name).unwrap_or_default().to_owned();
            vec![format!("{}/{}", fact("course"), fact("assignment")), fact("attempt"), fact("handed in"), path]
        });
        let columns = [keep("assignment"), keep("attempt"), spare("submitted"), cut("file")];
        text::table(&columns, rows, "No receipts on this machine.")
    })
}

async fn keys(session: &Session) -> Result<()> {
    let response = receipt::pin_keys(session.client(), session.profiles(), &session.identity().profile).await?;
    let value = json!({
        "cluster_id": response.cluster_id, "keys": response.keys.iter().map(key_json).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let rows = response.keys.iter().map(|key| {
            let state = key.retired_at_ms.map_or_else(|| "signs".into(), |at| format!("until {}", text::time(at)));
            vec![key.key_id.clone(), text::hex(&key.public_key), text::time(key.created_at_ms), state]
        });
        let columns = [keep("id"), keep("public key"), spare("since"), spare("")];
        text::table(&columns, rows, "The server has no receipt key yet.")
    })
}

/// Converts a receipt signing key's id, public key and dates to JSON.
pub fn key_json(key: &v1::ReceiptKey) -> Value {
    json!({
        "id": key.key_id, "public_key": text::hex(&key.public_key), "created_at": format::rfc3339(key.created_at_ms),
        "retired_at": json::time(key.retired_at_ms),
    })
}
