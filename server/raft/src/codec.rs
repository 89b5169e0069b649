//! Encodes and decodes raft-rs's protobuf messages.
//!
//! raft-rs uses a different version of `prost` than the rest of Lectern, so raft-rs messages are embedded as opaque
//! bytes in Lectern's messages and records. Only this file uses raft-rs's version of `prost`.

use std::fmt::Write as _;

use prost_raft::Message as Codec;
use prost_raft::bytes::Bytes;
use raft::eraftpb::{ConfState, Entry, EntryType, Message, MessageType};

pub(crate) fn encode<M: Codec>(message: &M) -> Vec<u8> {
    message.encode_to_vec()
}

/// Encodes a raft-rs protobuf message after one byte, in a single pass over its data.
pub(crate) fn encode_with_prefix<M: Codec>(prefix: u8, message: &M) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(1 + message.encoded_len());
    bytes.push(prefix);
    message.encode(&mut bytes).expect("a vector grows as needed");
    bytes
}

/// Decodes a raft-rs protobuf message. Returns `None` if the bytes are invalid.
pub(crate) fn decode<M: Codec + Default>(bytes: &[u8]) -> Option<M> {
    M::decode(bytes).ok()
}

/// Decodes a message from a peer. Returns `None` for unknown message or entry types, because raft-rs would panic on
/// them.
pub fn decode_message(bytes: &[u8]) -> Option<Message> {
    with_known_types(decode(bytes)?)
}

/// Like [`decode_message`], but copies each entry once. From a slice, prost copies it twice.
pub(crate) fn decode_owned_message(bytes: Vec<u8>) -> Option<Message> {
    with_known_types(<Message as Codec>::decode(Bytes::from(bytes)).ok()?)
}

fn with_known_types(message: Message) -> Option<Message> {
    MessageType::from_i32(message.msg_type)?;
    for entry in &message.entries {
        EntryType::from_i32(entry.entry_type)?;
    }
    Some(message)
}

/// Detects an append whose entries don't directly follow `message.index`, and returns the index just before the
/// append's first entry. Returns `None` for any other message.
pub(crate) fn mismatched_prev_index(message: &Message) -> Option<u64> {
    let first = message.entries.first()?.index;
    let follows = message.index.checked_add(1) == Some(first);
    (message.get_msg_type() == MessageType::MsgAppend && !follows).then_some(first.saturating_sub(1))
}

/// Splits an append into consecutive appends, each with at most about `max_bytes` of entries. An entry larger than
/// `max_bytes` gets its own message.
///
/// In each step, raft-rs 0.7 puts all entries for a peer into a single message of unlimited size. Such a message would
/// delay heartbeats.
pub(crate) fn split_append(mut message: Message, max_bytes: u64) -> Vec<Message> {
    let size = |entry: &Entry| entry.encoded_len() as u64;
    if message.entries.len() < 2 || message.entries.iter().map(size).sum::<u64>() <= max_bytes {
        return vec![message];
    }
    let entries = message.take_entries();
    let (mut portions, mut bytes) = (Vec::new(), 0);
    let mut portion = message.clone();
    for entry in entries {
        if bytes + size(&entry) > max_bytes
            && let Some(before) = portion.entries.last()
        {
            let next = Message { index: before.index, log_term: before.term, ..message.clone() };
            portions.push(std::mem::replace(&mut portion, next));
            bytes = 0;
        }
        bytes += size(&entry);
        portion.entries.push(entry);
    }
    portions.push(portion);
    portions
}

/// Encodes a configuration, for storing with the state machine's applied index or in a [`crate::SnapshotMeta`].
#[must_use]
pub fn encode_conf_state(conf_state: &ConfState) -> Vec<u8> {
    encode(conf_state)
}

/// Decodes a configuration. Returns `None` if the bytes are invalid.
#[must_use]
pub fn decode_conf_state(bytes: &[u8]) -> Option<ConfState> {
    decode(bytes)
}

/// Returns a one-line description of an encoded message, for logs and tests.
#[must_use]
pub fn describe_message(bytes: &[u8]) -> String {
    let Some(message) = decode_message(bytes) else { return "not a message".to_owned() };
    let kind = format!("{:?}", message.get_msg_type());
    let mut text = format!("{}→{} {} term {}", message.from, message.to, kind.trim_start_matches("Msg"), message.term);
    if let (Some(first), Some(last)) = (message.entries.first(), message.entries.last())
        && first.index > 0
    {
        let _ = write!(text, " entries {}..={}", first.index, last.index);
    }
    let snapshot = message.get_snapshot().get_metadata().index;
    for (name, value) in [("index", message.index), ("commit", message.commit), ("snapshot", snapshot)] {
        if value > 0 {
            let _ = write!(text, " {name} {value}");
        }
    }
    if message.reject {
        text += " rejected";
    }
    text
}

/// Sorts a configuration's node lists, so that it is identical on every replica. raft-rs keeps members in hash sets,
/// whose order can depend on how the configuration was built.
pub(crate) fn sorted(mut conf_state: ConfState) -> ConfState {
    conf_state.voters.sort_unstable();
    conf_state.learners.sort_unstable();
    conf_state.voters_outgoing.sort_unstable();
    conf_state.learners_next.sort_unstable();
    conf_state
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_unknown_message_type() {
        let mut message = Message { msg_type: 3, ..Message::default() };
        assert!(decode_message(&encode(&message)).is_some());
        message.msg_type = 99;
        assert!(decode_message(&encode(&message)).is_none());
        assert!(decode_message(b"\xff\xff\xff").is_none());
    }

    #[test]
    fn splits_large_append_into_consecutive_messages() {
        let entry = |index: u64, data: usize| Entry { term: index / 4, index, data: vec![0; data], ..Entry::default() };
        let append = |entries: Vec<Entry>| Message {
            msg_type: 3,
            index: 5,
            log_term: 1,
            commit: 2,
            entries,
            ..Message::default()
        };
        let sent = |message: Message| -> Vec<(u64, u64, Vec<u64>)> {
            let portions = split_append(message, 120).into_iter();
            assert!(
                portions
                    .as_slice()
                    .iter()
                    .all(|portion| portion.commit == 2 && mismatched_prev_index(portion).is_none())
            );
            let indexes = |entries: Vec<Entry>| entries.into_iter().map(|entry| entry.index).collect::<Vec<u64>>();
            portions.map(|portion| (portion.index, portion.log_term, indexes(portion.entries))).collect()
        };
        assert_eq!(sent(append(Vec::new())), [(5, 1, vec![])]);
        assert_eq!(sent(append(vec![entry(6, 50), entry(7, 50)])), [(5, 1, vec![6, 7])]);
        let many = vec![entry(6, 50), entry(7, 50), entry(8, 50), entry(9, 500), entry(10, 1), entry(11, 1)];
        let expected = [(5, 1, vec![6, 7]), (7, 1, vec![8]), (8, 2, vec![9]), (9, 2, vec![10, 11])];
        assert_eq!(sent(append(many)), expected, "one that is larger travels alone");
    }

    #[test]
    fn conf_state_round_trips() {
        let conf_state = ConfState { voters: vec![3, 1, 2], learners: vec![4], ..ConfState::default() };
        let decoded = decode_conf_state(&encode_conf_state(&conf_state)).unwrap();
        assert_eq!(decoded, conf_state);
        assert_eq!(sorted(decoded).voters, vec![1, 2, 3]);
    }
}
