//! Authenticates operators when the cluster does not use certificates. Each node keeps the operator key in its data
//! directory, so anyone who can read a node's files can act as an operator.

use std::io::ErrorKind;
use std::path::Path;

use lectern_rpc::proof::{OPERATOR, OPERATOR_KEY_FILE, OPERATOR_PROOF, Prover, operator_subject};
use lectern_tls::is_operator_name;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};

use crate::local::read_regular;
use crate::{ClientError, now_ms};

const MAX_KEY_FILE_BYTES: u64 = 1 << 10;

/// An operator's name and the key that signs their calls. The key itself is never sent.
#[derive(Clone, Debug)]
pub struct OperatorKey {
    name: String,
    name_header: MetadataValue<Ascii>,
    prover: Prover,
}

impl OperatorKey {
    /// Loads the key from `path`, which is a key file or a node's data directory. `name` identifies the operator in the
    /// cluster's history of changes.
    pub fn load(path: &Path, name: &str) -> Result<Self, ClientError> {
        let file = if path.is_dir() { path.join(OPERATOR_KEY_FILE) } else { path.to_owned() };
        let text = read_regular(&file, MAX_KEY_FILE_BYTES).map_err(|error| match error {
            ClientError::Io { source, .. } if source.kind() == ErrorKind::NotFound => ClientError::local_file(format!(
                "no operator's key at {} (--operator-key, LECTERN_OPERATOR_KEY); give the data directory of a node on this \
                 machine, or its {OPERATOR_KEY_FILE}",
                path.display()
            )),
            other => other,
        })?;
        let prover = std::str::from_utf8(&text).ok().and_then(Prover::from_hex).ok_or_else(|| {
            ClientError::local_file(format!(
                "{} contains no operator's key; give the {OPERATOR_KEY_FILE} in the data directory of a node",
                file.display()
            ))
        })?;
        let invalid_name = || {
            let message =
                format!("an operator cannot be called `{name}`; use lowercase letters, digits, dots and dashes");
            ClientError::usage(message)
        };
        let name_header =
            MetadataValue::try_from(name).ok().filter(|_| is_operator_name(name)).ok_or_else(invalid_name)?;
        Ok(Self { name: name.to_owned(), name_header, prover })
    }

    /// Returns the operator's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Adds the operator's name and a signature of this request to the call's metadata.
    pub(crate) fn sign(&self, path: &str, request: &[u8], metadata: &mut MetadataMap) {
        let proof = self.prover.prove_encoded(path, request, &operator_subject(&self.name), now_ms());
        // This conversion can't fail, because a proof consists only of decimal digits, hexadecimal digits and a dot.
        if let Ok(mut proof) = MetadataValue::try_from(proof) {
            proof.set_sensitive(true);
            metadata.insert(OPERATOR_PROOF, proof);
            metadata.insert(OPERATOR, self.name_header.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::RemoveNodeRequest;
    use lectern_rpc::Call;
    use prost::Message as _;

    use super::*;

    #[test]
    fn signs_call_without_revealing_key() {
        let data = tempfile::tempdir().unwrap();
        let prover = Prover::new([7; 32]);
        std::fs::write(data.path().join(OPERATOR_KEY_FILE), format!("{}\n", prover.to_hex())).unwrap();
        let request = RemoveNodeRequest { node_id: 3, only_ask: false };
        for path in [data.path().to_owned(), data.path().join(OPERATOR_KEY_FILE)] {
            let key = OperatorKey::load(&path, "ada").unwrap();
            let mut metadata = MetadataMap::new();
            key.sign(RemoveNodeRequest::PATH, &request.encode_to_vec(), &mut metadata);
            assert_eq!(metadata.get(OPERATOR).unwrap(), "ada");
            let proof = metadata.get(OPERATOR_PROOF).unwrap().to_str().unwrap();
            let at_ms: i64 = proof.split_once('.').unwrap().0.parse().unwrap();
            assert!(prover.check(&request, &operator_subject("ada"), proof, &[at_ms]));
            assert!(!proof.contains(&prover.to_hex()) && !format!("{key:?}").contains("07"));
        }
    }

    #[test]
    fn load_rejects_invalid_key_or_name() {
        let data = tempfile::tempdir().unwrap();
        let file = data.path().join(OPERATOR_KEY_FILE);
        let missing = OperatorKey::load(data.path(), "ada").unwrap_err();
        assert!(missing.to_string().contains(OPERATOR_KEY_FILE), "{missing}");
        let gone = OperatorKey::load(&data.path().join("gone"), "ada").unwrap_err();
        assert!(gone.to_string().contains("LECTERN_OPERATOR_KEY") && gone.advice().is_empty(), "{gone}");
        std::fs::write(&file, "swordfish").unwrap();
        assert_eq!(OperatorKey::load(&file, "ada").unwrap_err().reason(), "LOCAL_FILE");
        std::fs::write(&file, Prover::new([1; 32]).to_hex()).unwrap();
        for wrong in ["", "a\nb", "ada l", "zoë"] {
            assert_eq!(OperatorKey::load(&file, wrong).unwrap_err().reason(), "USAGE", "{wrong:?}");
        }
    }
}
