//! Fetches submission receipts, verifies them with the profile's keys, and saves them locally.
//!
//! Receipts are saved as `receipts/PROFILE/USERNAME/COURSE/ASSIGNMENT-ATTEMPT.receipt` in the state directory. If that
//! file holds a different receipt, such as one from another cluster, a number is added to the new file's name.
//!
//! The keys are fetched from the cluster over a trusted connection. After that, receipts can be verified offline.

use std::fs;
use std::path::{Path, PathBuf};

use lectern_base::platform::{System, names};
use lectern_proto::v1;
pub use lectern_rpc::receipt::{PublicKey, Receipt, ReceiptError};
use tonic::Code;

use crate::local::read_regular;
use crate::upload::malformed;
use crate::{Client, ClientError, Dirs, Profiles, private_file};

const EXTENSION: &str = "receipt";

/// A receipt's signed text, together with its parsed fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignedReceipt {
    /// The receipt as the cluster sent it, including the signature.
    pub text: String,
    /// The fields parsed from `text`.
    pub receipt: Receipt,
}

/// Fetches the cluster's receipt keys and adds them to the profile.
pub async fn pin_keys(
    client: &Client,
    profiles: &Profiles,
    profile: &str,
) -> Result<v1::ListReceiptKeysResponse, ClientError> {
    let response = client.call(v1::ListReceiptKeysRequest {}).await?;
    let keys = response.keys.iter().map(|key| PublicKey::try_from(&*key.public_key));
    let keys = keys.collect::<Result<Vec<_>, _>>().map_err(|_| malformed("a receipt key"))?;
    profiles.pin_receipt_keys(profile, &keys)?;
    Ok(response)
}

/// Fetches and verifies the receipt for an attempt.
pub async fn fetch(
    client: &Client,
    profiles: &Profiles,
    profile: &str,
    request: v1::GetReceiptRequest,
) -> Result<SignedReceipt, ClientError> {
    let text = client.call(request).await?.receipt;
    verify(client, profiles, profile, text).await
}

/// Verifies a receipt that the cluster sent. If it is signed with an unknown key, fetches the cluster's keys again first.
pub async fn verify(
    client: &Client,
    profiles: &Profiles,
    profile: &str,
    text: String,
) -> Result<SignedReceipt, ClientError> {
    let receipt = Receipt::read(text.as_bytes()).map_err(|error| to_client_error(&error))?;
    let mut keys = profiles.receipt_keys(profile)?;
    if matches!(receipt.verify(&keys), Err(ReceiptError::UnknownKey(_))) {
        pin_keys(client, profiles, profile).await?;
        keys = profiles.receipt_keys(profile)?;
    }
    receipt.verify(&keys).map_err(|error| to_client_error(&error))?;
    Ok(SignedReceipt { text, receipt })
}

/// Reads a receipt from a file without verifying it.
pub fn read(path: &Path) -> Result<SignedReceipt, ClientError> {
    let bytes = read_regular(path, lectern_rpc::receipt::MAX_RECEIPT_BYTES)?;
    let receipt = Receipt::read(&bytes).map_err(|error| to_client_error(&error))?;
    Ok(SignedReceipt { text: receipt.text(), receipt })
}

/// Saves a receipt and returns its path. Never overwrites a different receipt.
pub fn save(dirs: &Dirs, profile: &str, signed: &SignedReceipt) -> Result<PathBuf, ClientError> {
    let field = |name: &str| path_component(signed.receipt.field(name).unwrap_or_default());
    let username =
        path_component(signed.receipt.field("student").and_then(|it| it.split(' ').next()).unwrap_or_default());
    let folder = receipts_dir(dirs, profile).join(username).join(field("course"));
    let name = format!("{}-{}", field("assignment"), field("attempt"));
    let mut path = folder.join(format!("{name}.{EXTENSION}"));
    let mut number = 1;
    while let Ok(existing) = read(&path) {
        // Keep the existing receipt if only the signature differs. A signature by an earlier key is still valid.
        if existing.receipt.differences(&signed.receipt).is_empty() {
            return Ok(path);
        }
        number += 1;
        path.set_file_name(format!("{name}.{number}.{EXTENSION}"));
    }
    private_file::replace(&path, &signed.text)?;
    Ok(path)
}

/// Returns the sorted paths of a profile's saved receipts.
pub fn list_saved(dirs: &Dirs, profile: &str) -> Result<Vec<PathBuf>, ClientError> {
    let (mut folders, mut found) = (vec![receipts_dir(dirs, profile)], Vec::new());
    while let Some(folder) = folders.pop() {
        let entries = match fs::read_dir(&folder) {
            Ok(entries) => entries,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => continue,
            Err(error) => return Err(ClientError::io(&folder, error)),
        };
        for entry in entries {
            let entry = entry.map_err(|error| ClientError::io(&folder, error))?;
            let (kind, path) = (entry.file_type().map_err(|error| ClientError::io(&folder, error))?, entry.path());
            if kind.is_dir() {
                folders.push(path);
            } else if path.extension().is_some_and(|extension| extension == EXTENSION) {
                found.push(path);
            }
        }
    }
    found.sort();
    Ok(found)
}

fn receipts_dir(dirs: &Dirs, profile: &str) -> PathBuf {
    dirs.state.join("receipts").join(path_component(profile))
}

/// Converts a name into a safe path component. Single dots are kept, so that usernames like `zoe.a` and `zoe_a` don't
/// collide.
fn path_component(name: &str) -> String {
    let clean = name.replace(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '-' | '_' | '@' | '+' | '.'), "_");
    let clean = clean.replace("..", "__");
    if matches!(&*clean, "" | ".") { "_".into() } else { names::avoid_device(System::CURRENT, clean) }
}

/// Converts a receipt error into a refusal. Each kind of error gets its own reason.
pub fn to_client_error(error: &ReceiptError) -> ClientError {
    let reason = match error {
        ReceiptError::NotAReceipt(_) => crate::Reason::NotAReceipt,
        ReceiptError::UnknownKey(_) => crate::Reason::ReceiptKeyUnknown,
        ReceiptError::Changed => crate::Reason::ReceiptChanged,
    };
    ClientError::refused(Code::DataLoss, reason, error.to_string())
}

#[cfg(test)]
mod tests {
    use lectern_rpc::receipt::{SigningKey, sign};

    use super::*;

    fn signed(course: &str, attempt: u32, seed: u8) -> SignedReceipt {
        signed_by("C", course, attempt, seed)
    }

    fn signed_by(cluster: &str, course: &str, attempt: u32, seed: u8) -> SignedReceipt {
        let submission = v1::Submission {
            course_slug: course.into(),
            assignment_slug: "hw1".into(),
            submitter: Some(v1::PersonRef { username: "ada".into(), ..v1::PersonRef::default() }),
            attempt,
            ..v1::Submission::default()
        };
        let text = sign(cluster, &submission, &SigningKey::from_seed(&[seed; 32]));
        SignedReceipt { receipt: Receipt::read(text.as_bytes()).unwrap(), text }
    }

    /// Saving a receipt again with a different signature keeps the first file.
    #[test]
    fn saves_one_file_per_attempt() {
        let dir = tempfile::tempdir().unwrap();
        let dirs = Dirs { config: dir.path().join("config"), state: dir.path().join("state") };
        assert_eq!(list_saved(&dirs, "default").unwrap(), Vec::<PathBuf>::new());
        let first = save(&dirs, "default", &signed("cs101", 1, 1)).unwrap();
        assert_eq!(first, dirs.state.join("receipts/default/ada/cs101/hw1-1.receipt"));
        let second = save(&dirs, "default", &signed("cs101", 2, 1)).unwrap();
        assert_eq!(save(&dirs, "default", &signed("cs101", 1, 2)).unwrap(), first);
        assert_eq!(read(&first).unwrap(), signed("cs101", 1, 1), "the receipt signed with the old key is kept");
        assert_eq!(list_saved(&dirs, "default").unwrap(), [first, second]);
        let outside = save(&dirs, "../x", &signed("../../etc", 1, 1)).unwrap();
        assert!(outside.starts_with(dirs.state.join("receipts")) && !outside.to_str().unwrap().contains(".."));
        assert_ne!(path_component("zoe.a"), path_component("zoe_a"), "two people");
        assert_eq!([path_component(""), path_component("."), path_component("..")], ["_", "_", "__"]);
    }

    #[test]
    fn receipts_from_different_clusters_get_separate_files() {
        let dir = tempfile::tempdir().unwrap();
        let dirs = Dirs { config: dir.path().join("config"), state: dir.path().join("state") };
        let save_for = |cluster: &str| save(&dirs, "default", &signed_by(cluster, "cs101", 1, 1)).unwrap();
        let (first, second) = (save_for("C1"), save_for("C2"));
        assert_eq!((save_for("C1"), save_for("C2")), (first.clone(), second.clone()));
        let clusters = [&first, &second].map(|path| read(path).unwrap().receipt.field("cluster").map(str::to_owned));
        assert_eq!(clusters, [Some("C1".to_owned()), Some("C2".to_owned())]);
        assert_eq!(list_saved(&dirs, "default").unwrap().len(), 2);
    }
}
