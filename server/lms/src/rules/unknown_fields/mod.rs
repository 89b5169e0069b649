//! Stops an older client from erasing settings that it doesn't know about.
//!
//! An update replaces a whole settings message, and an older client omits the fields that were added after its release.
//! The command lists those fields (see `lectern_proto::contract`). Handlers call [`keep`] before they validate the
//! settings, so the usual checks and permissions apply to the result.
//!
//! A test fails if a request gains a field that no call of [`keep`] covers.

use std::sync::LazyLock;

use prost::{Message, Name};
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Kind, ReflectMessage as _, Value};

use crate::access::prelude::*;

static POOL: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(lectern_proto::DESCRIPTORS).expect("the build wrote the descriptors"));

/// If a list entry's first field has one of these names, it is the entry's id. When a sent list is merged with the
/// stored one, entries with different ids are never paired.
const ID_FIELDS: [&str; 3] = ["key", "criterion", "item"];

/// Returns true if the client that sent the command is too old to know a field. `name` has the form `Message.field`.
pub(crate) fn is_unknown(tx: &Tx<'_, '_>, name: &str) -> bool {
    Unknown::of(tx).0.iter().any(|unknown| unknown == name)
}

/// Returns a copy of `sent`. Any field that the sender doesn't know about is filled in from `stored`.
///
/// A value that was sent always wins. Clearing a known message or list entry also clears the unknown fields in it.
pub(crate) fn keep<M: Name + Default + Clone>(tx: &Tx<'_, '_>, sent: &M, stored: Option<&M>) -> Result<M> {
    let unknown = Unknown::of(tx);
    match stored {
        Some(stored) if !unknown.0.is_empty() => unknown.keep(sent, stored),
        _ => Ok(sent.clone()),
    }
}

/// Like [`keep`], for settings that a request may omit. Omitted settings stay omitted.
pub(crate) fn keep_optional<M: Name + Default + Clone>(
    tx: &Tx<'_, '_>,
    sent: Option<&M>,
    stored: Option<&M>,
) -> Result<Option<M>> {
    sent.map(|sent| keep(tx, sent, stored)).transpose()
}

/// The names of the protobuf fields and enum values that the client is too old to know.
#[derive(Clone, Copy)]
struct Unknown<'a>(&'a [String]);

impl<'a> Unknown<'a> {
    fn of(tx: &'a Tx<'_, '_>) -> Self {
        Self(&tx.unknown_fields)
    }

    fn keep<M: Name + Default>(self, sent: &M, stored: &M) -> Result<M> {
        let descriptor = POOL.get_message_by_name(&M::full_name()).expect("the message is in the contract");
        let reflect = |message: &M| {
            DynamicMessage::decode(descriptor.clone(), &*message.encode_to_vec()).expect("the descriptor matches")
        };
        let mut merged = reflect(sent);
        self.merge(&mut merged, &reflect(stored))?;
        Ok(merged.transcode_to().expect("the descriptor matches"))
    }

    fn merge(self, sent: &mut DynamicMessage, stored: &DynamicMessage) -> Result<()> {
        for (field, stored_value) in stored.fields() {
            if sent.has_field(&field) {
                match (sent.get_field_mut(&field), stored_value) {
                    (Value::Message(sent), Value::Message(stored)) => self.merge(sent, stored)?,
                    (Value::List(sent), Value::List(stored)) => self.merge_list(&field, sent, stored)?,
                    _ => {}
                }
                continue;
            }
            let is_replaced = field.containing_oneof().is_some_and(|oneof| oneof.fields().any(|f| sent.has_field(&f)));
            if !is_replaced && self.hides(&field, stored_value) {
                sent.set_field(&field, stored_value.clone());
            }
        }
        Ok(())
    }

    /// Copies the fields that the client doesn't know from each stored list entry to the corresponding sent entry, even
    /// if the client reordered or edited the list.
    ///
    /// Refuses the update if an entry has unknown settings and it is unclear whether the sender edited or removed that
    /// entry.
    fn merge_list(self, field: &FieldDescriptor, sent: &mut [Value], stored: &[Value]) -> Result<()> {
        let stored: Vec<Entry> = stored.iter().filter_map(|value| self.entry(value)).collect();
        if !stored.iter().any(|entry| entry.has_unknown) {
            return Ok(());
        }
        let entries: Vec<Entry> = sent.iter().filter_map(|value| self.entry(value)).collect();

        // Pair stored entries with sent ones in three passes: by equal content, by equal first field, then by position.
        let mut matches: Vec<Option<usize>> = vec![None; stored.len()];
        let mut is_taken = vec![false; entries.len()];
        let same_length = entries.len() == stored.len();
        let rules: [&dyn Fn(usize, usize) -> bool; 3] = [
            &|old, new| stored[old].known == entries[new].known,
            &|old, new| stored[old].first.is_some() && stored[old].first == entries[new].first,
            &|old, new| same_length && old == new && !stored[old].has_id && !entries[new].has_id,
        ];
        for rule in rules {
            for (old, found) in matches.iter_mut().enumerate().filter(|(_, found)| found.is_none()) {
                if let Some(new) = (0..entries.len()).find(|&new| !is_taken[new] && rule(old, new)) {
                    (*found, is_taken[new]) = (Some(new), true);
                }
            }
        }

        let has_unmatched = entries.iter().zip(&is_taken).any(|(entry, is_taken)| !is_taken && !entry.has_id);
        for (entry, found) in stored.iter().zip(matches).filter(|(entry, _)| entry.has_unknown) {
            match found.and_then(|new| sent[new].as_message_mut()) {
                Some(sent) => self.merge(sent, &entry.message)?,
                None if has_unmatched && !entry.has_id => return refuse(because::unknown_settings(&field.name())),
                None => {}
            }
        }
        Ok(())
    }

    /// Extracts the data needed to pair a stored list entry with a sent one. Returns `None` if `value` isn't a message.
    fn entry(self, value: &Value) -> Option<Entry> {
        let message = value.as_message()?.clone();
        let known = self.strip(&message).encode_to_vec();
        let first = message.descriptor().get_field(1).filter(|field| message.has_field(field));
        Some(Entry {
            has_unknown: known != message.encode_to_vec(),
            known,
            has_id: first.as_ref().is_some_and(|field| ID_FIELDS.contains(&field.name())),
            first: first.map(|field| message.get_field(&field).into_owned()),
            message,
        })
    }

    /// Returns true if the client is too old to see any part of the field's value. If it omits such a field, it can't
    /// have meant to clear it.
    fn hides(self, field: &FieldDescriptor, value: &Value) -> bool {
        let contains = |owner: &str, name: &str| self.0.iter().any(|it| it.split_once('.') == Some((owner, name)));
        contains(field.parent_message().name(), field.name())
            || match (field.kind(), value) {
                (Kind::Enum(values), Value::EnumNumber(number)) => {
                    values.get_value(*number).is_some_and(|value| contains(values.name(), value.name()))
                }
                (_, Value::Message(message)) => message.encoded_len() > 0 && self.strip(message).encoded_len() == 0,
                _ => false,
            }
    }

    /// Returns the part of a message that the sender knows.
    fn strip(self, message: &DynamicMessage) -> DynamicMessage {
        let mut known = DynamicMessage::new(message.descriptor());
        for (field, value) in message.fields().filter(|(field, value)| !self.hides(field, value)) {
            known.set_field(&field, self.strip_value(value));
        }
        known
    }

    fn strip_value(self, value: &Value) -> Value {
        match value {
            Value::Message(message) => Value::Message(self.strip(message)),
            Value::List(list) => Value::List(list.iter().map(|value| self.strip_value(value)).collect()),
            other => other.clone(),
        }
    }
}

/// A message in a repeated field.
struct Entry {
    message: DynamicMessage,
    /// The encoding of the fields that the sender knows.
    known: Vec<u8>,
    has_unknown: bool,
    /// The value of field 1, if set.
    first: Option<Value>,
    /// Whether field 1 is set and is one of [`ID_FIELDS`].
    has_id: bool,
}

#[cfg(test)]
mod tests;
