//! The on-disk format of the Raft log.
//!
//! | key | value |
//! |---|---|
//! | `a` + node, big-endian | an index that the peer has applied, so its log must reach at least that far |
//! | `c` + node, big-endian | why the node's history can't be trusted |
//! | `d` + term, big-endian | index, term and digest of the term's second entry, once its first is compacted |
//! | `e` + index, big-endian | the log entry |
//! | `i` + node, big-endian | the first incarnation seen for the peer |
//! | `r` + node, big-endian | empty; marks the node as removed from the cluster |
//! | `s` + node, big-endian | the peer's last report of its run and its applied index |
//! | `t` + term, big-endian | the index of the term's first entry, once that entry is compacted |
//! | `u` + number, big-endian | the id of a run of this node, and the last index when it began |
//! | `w` + node, big-endian | empty; marks an initial voter that has accepted this node's handshake |
//! | `m/identity` | this node's identity |
//! | `m/founding` | the cluster's initial configuration; absent on nodes that joined later |
//! | `m/hard_state` | term, vote and commit index |
//! | `m/last` | index of the last entry, used to detect a lost tail |
//! | `m/truncated` | index and term of the last compacted entry |
//! | `m/run` | number and id of the latest run |
//! | `m/state` | name of the state directory, once a snapshot was installed |
//! | `m/recovered` | the configuration that a recovery must still write to the state; deleted afterwards |
//!
//! Each value starts with a format byte.

use raft::eraftpb::{ConfState, Entry, EntryType, HardState};

use crate::{Hello, NodeId, OpenError, codec};

const FORMAT: u8 = 1;

pub(crate) const IDENTITY: &[u8] = b"m/identity";
pub(crate) const BOOTSTRAP: &[u8] = b"m/founding";
pub(crate) const HARD_STATE: &[u8] = b"m/hard_state";
pub(crate) const LAST: &[u8] = b"m/last";
pub(crate) const TRUNCATED: &[u8] = b"m/truncated";
pub(crate) const RUN: &[u8] = b"m/run";
pub(crate) const STATE: &[u8] = b"m/state";
pub(crate) const RECOVERED: &[u8] = b"m/recovered";
/// The exclusive upper bound of all entry keys.
pub(crate) const ENTRIES_END: &[u8] = b"f";
/// The key range of the peers' incarnations.
pub(crate) const INCARNATIONS: (&[u8], &[u8]) = (b"i", b"j");
/// The key range of the peers' applied indexes.
pub(crate) const APPLIED: (&[u8], &[u8]) = (b"a", b"b");
/// The key range of the markers for removed nodes.
pub(crate) const REMOVED: (&[u8], &[u8]) = (b"r", b"s");

/// The key range of the markers that record which initial voters have accepted this node.
pub(crate) const MET: (&[u8], &[u8]) = (b"w", b"x");
/// The key range of the conflicts between histories.
pub(crate) const CONFLICTS: (&[u8], &[u8]) = (b"c", b"d");
/// The key range of the compacted terms' openings.
pub(crate) const OPENINGS: (&[u8], &[u8]) = (b"d", b"e");
/// The key range of the peers' sightings.
pub(crate) const SIGHTINGS: (&[u8], &[u8]) = (b"s", b"t");
/// The exclusive upper bound of all term keys.
pub(crate) const TERMS_END: &[u8] = b"u";

fn numbered(prefix: u8, number: u64) -> Vec<u8> {
    let mut key = vec![prefix];
    key.extend_from_slice(&number.to_be_bytes());
    key
}

pub(crate) fn entry_key(index: u64) -> Vec<u8> {
    numbered(b'e', index)
}

pub(crate) fn incarnation_key(node: NodeId) -> Vec<u8> {
    numbered(b'i', node)
}

pub(crate) fn applied_key(node: NodeId) -> Vec<u8> {
    numbered(b'a', node)
}

/// Returns the key that marks `node` as removed.
pub(crate) fn removed_key(node: NodeId) -> Vec<u8> {
    numbered(b'r', node)
}

/// Returns the key that records that the initial voter `node` has accepted this node.
pub(crate) fn met_key(node: NodeId) -> Vec<u8> {
    numbered(b'w', node)
}

pub(crate) fn conflict_key(node: NodeId) -> Vec<u8> {
    numbered(b'c', node)
}

pub(crate) fn opening_key(term: u64) -> Vec<u8> {
    numbered(b'd', term)
}

pub(crate) fn sighting_key(node: NodeId) -> Vec<u8> {
    numbered(b's', node)
}

pub(crate) fn term_key(term: u64) -> Vec<u8> {
    numbered(b't', term)
}

pub(crate) fn run_key(number: u64) -> Vec<u8> {
    numbered(b'u', number)
}

/// Returns the index or node ID that follows a key's one-byte prefix.
pub(crate) fn number_of(key: &[u8]) -> Option<u64> {
    key.get(1..).and_then(|number| number.try_into().ok()).map(u64::from_be_bytes)
}

fn framed(body: &[u8]) -> Vec<u8> {
    let mut value = Vec::with_capacity(body.len() + 1);
    value.push(FORMAT);
    value.extend_from_slice(body);
    value
}

fn unframed<'a>(record: &str, value: &'a [u8]) -> Result<&'a [u8], OpenError> {
    match value.split_first() {
        Some((&FORMAT, body)) => Ok(body),
        Some((format, _)) => Err(OpenError::corrupt(record, format!("format {format} is not known to this release"))),
        None => Err(OpenError::corrupt(record, "it is empty")),
    }
}

pub(crate) fn encode_entry(entry: &Entry) -> Vec<u8> {
    codec::encode_with_prefix(FORMAT, entry)
}

/// Decodes a stored entry, and checks that its index matches its key.
pub(crate) fn decode_entry(key: &[u8], value: &[u8]) -> Result<Entry, OpenError> {
    let index = number_of(key).ok_or_else(|| OpenError::corrupt("entry", "its key is not an index"))?;
    let record = format!("entry {index}");
    let entry: Entry =
        codec::decode(unframed(&record, value)?).ok_or_else(|| OpenError::corrupt(&record, "it is no entry"))?;
    if entry.index != index {
        return Err(OpenError::corrupt(record, format!("it holds entry {}", entry.index)));
    }
    if EntryType::from_i32(entry.entry_type).is_none() {
        return Err(OpenError::corrupt(record, "its type is not known to this release"));
    }
    Ok(entry)
}

pub(crate) fn encode_hard_state(hard_state: &HardState) -> Vec<u8> {
    framed(&codec::encode(hard_state))
}

pub(crate) fn decode_hard_state(value: &[u8]) -> Result<HardState, OpenError> {
    codec::decode(unframed("hard state", value)?).ok_or_else(|| OpenError::corrupt("hard state", "it is no hard state"))
}

pub(crate) fn encode_conf_state(conf_state: &ConfState) -> Vec<u8> {
    framed(&codec::encode(conf_state))
}

pub(crate) fn decode_conf_state(value: &[u8]) -> Result<ConfState, OpenError> {
    codec::decode(unframed("founding configuration", value)?)
        .ok_or_else(|| OpenError::corrupt("founding configuration", "it is no configuration"))
}

/// Encodes a sequence of big-endian numbers.
pub(crate) fn encode_numbers(numbers: &[u64]) -> Vec<u8> {
    framed(&numbers.iter().flat_map(|number| number.to_be_bytes()).collect::<Vec<_>>())
}

/// Decodes exactly `N` big-endian numbers. `record` names the record in errors.
pub(crate) fn decode_numbers<const N: usize>(record: &str, value: &[u8]) -> Result<[u64; N], OpenError> {
    let body = unframed(record, value)?;
    if body.len() != N * 8 {
        return Err(OpenError::corrupt(record, format!("it is {} bytes long", body.len())));
    }
    let mut numbers = [0; N];
    for (number, bytes) in numbers.iter_mut().zip(body.as_chunks().0) {
        *number = u64::from_be_bytes(*bytes);
    }
    Ok(numbers)
}

pub(crate) fn encode_text(text: &str) -> Vec<u8> {
    framed(text.as_bytes())
}

pub(crate) fn decode_text(record: &str, value: &[u8]) -> Result<String, OpenError> {
    String::from_utf8(unframed(record, value)?.to_vec()).map_err(|_| OpenError::corrupt(record, "it is not text"))
}

/// Encodes a record as a sequence of numbers and length-prefixed byte strings.
#[derive(Default)]
pub(crate) struct Writer(Vec<u8>);

impl Writer {
    pub(crate) fn number(&mut self, number: u64) {
        self.0.extend_from_slice(&number.to_be_bytes());
    }

    pub(crate) fn bytes(&mut self, bytes: &[u8]) {
        self.number(bytes.len() as u64);
        self.0.extend_from_slice(bytes);
    }

    /// Returns the encoded record, including the format byte.
    pub(crate) fn value(self) -> Vec<u8> {
        framed(&self.0)
    }
}

/// Reads the fields of a record encoded by a [`Writer`].
pub(crate) struct Fields<'a> {
    record: &'static str,
    body: &'a [u8],
}

impl<'a> Fields<'a> {
    /// Checks the format byte and starts reading `value`. `record` names the record in errors.
    pub(crate) fn new(record: &'static str, value: &'a [u8]) -> Result<Self, OpenError> {
        Ok(Self { record, body: unframed(record, value)? })
    }

    pub(crate) fn number(&mut self) -> Result<u64, OpenError> {
        let (head, rest) = self.body.split_first_chunk::<8>().ok_or_else(|| self.damaged())?;
        self.body = rest;
        Ok(u64::from_be_bytes(*head))
    }

    pub(crate) fn bytes(&mut self) -> Result<&'a [u8], OpenError> {
        let length = usize::try_from(self.number()?).map_err(|_| self.damaged())?;
        let (head, rest) = self.body.split_at_checked(length).ok_or_else(|| self.damaged())?;
        self.body = rest;
        Ok(head)
    }

    pub(crate) fn text(&mut self) -> Result<String, OpenError> {
        String::from_utf8(self.bytes()?.to_vec()).map_err(|_| self.damaged())
    }

    /// Fails if any bytes are left unread.
    pub(crate) fn end(self) -> Result<(), OpenError> {
        if self.body.is_empty() { Ok(()) } else { Err(self.damaged()) }
    }

    fn damaged(&self) -> OpenError {
        OpenError::corrupt(self.record, "its fields do not fit it")
    }
}

/// Encodes a node's identity: node ID, epoch, cluster ID and incarnation, in that order.
pub(crate) fn encode_identity(identity: &Hello) -> Vec<u8> {
    let mut writer = Writer::default();
    writer.number(identity.node);
    writer.number(identity.epoch);
    writer.bytes(identity.cluster_id.as_bytes());
    writer.bytes(identity.incarnation.as_bytes());
    writer.value()
}

pub(crate) fn decode_identity(value: &[u8]) -> Result<Hello, OpenError> {
    let mut fields = Fields::new("identity", value)?;
    let (node, epoch) = (fields.number()?, fields.number()?);
    let (cluster_id, incarnation) = (fields.text()?, fields.text()?);
    fields.end()?;
    Ok(Hello { cluster_id, epoch, node, incarnation })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identity_round_trips_and_detects_damage() {
        let identity = Hello { cluster_id: "c-1".into(), epoch: 2, node: 3, incarnation: "ä".into() };
        let value = encode_identity(&identity);
        assert_eq!(decode_identity(&value).unwrap(), identity);
        assert!(decode_identity(&value[..value.len() - 1]).is_err());
        assert!(decode_identity(&[]).is_err());
        assert!(decode_identity(&[9, 9]).unwrap_err().to_string().contains("format 9"));
    }

    #[test]
    fn entry_under_wrong_key_is_corrupt() {
        let entry = Entry { index: 7, term: 2, data: b"x".to_vec(), ..Entry::default() };
        let value = encode_entry(&entry);
        assert_eq!(decode_entry(&entry_key(7), &value).unwrap(), entry);
        assert!(matches!(decode_entry(&entry_key(8), &value), Err(OpenError::Corrupt { .. })));
    }

    #[test]
    fn entry_keys_sort_by_index() {
        assert!(entry_key(255) < entry_key(256));
        assert!(entry_key(u64::MAX).as_slice() < ENTRIES_END);
        assert_eq!(number_of(&entry_key(300)), Some(300));
    }
}
