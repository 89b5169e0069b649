//! Converts any protobuf message to JSON using its descriptor, redacting secret fields.

use lectern_lms::to_hex;
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, MapKey, MessageDescriptor, Value as Field};
use serde_json::{Map, Value, json};

use super::SECRET;

/// The maximum length of a byte string that is shown in full. A longer one is assumed to be content, and only its
/// length is shown.
const MAX_SHOWN_BYTES: usize = 64;

/// The message descriptors of the public and internal protobuf packages.
pub(super) struct Messages {
    pool: DescriptorPool,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum MessageError {
    /// The descriptors built into this program are corrupt.
    #[error("the descriptors of the contract are damaged: {0}; install lectern-server again")]
    Descriptors(#[from] prost_reflect::DescriptorError),
    /// No message type has this name.
    #[error("the contract has no message {0}; install lectern-server again")]
    Unknown(String),
    /// The bytes are not a valid encoding of the message.
    #[error("it is not a valid {name}: {problem}")]
    Undecodable {
        /// The name of the expected message type.
        name: String,
        problem: prost::DecodeError,
    },
}

impl Messages {
    /// Reads the descriptors that this program was built with.
    pub(super) fn new() -> Result<Self, MessageError> {
        Ok(Self { pool: DescriptorPool::decode(lectern_proto::DESCRIPTORS)? })
    }

    /// Decodes `bytes` as the message type `name` from the `lectern.internal.v1` package.
    pub(super) fn decode(&self, name: &str, bytes: &[u8]) -> Result<DynamicMessage, MessageError> {
        let descriptor = self.descriptor(name)?;
        DynamicMessage::decode(descriptor, bytes)
            .map_err(|problem| MessageError::Undecodable { name: name.into(), problem })
    }

    fn descriptor(&self, name: &str) -> Result<MessageDescriptor, MessageError> {
        let full = format!("lectern.internal.v1.{name}");
        self.pool.get_message_by_name(&full).ok_or(MessageError::Unknown(full))
    }
}

/// Converts a message to a JSON object keyed by field name. Omits unset fields and redacts secret ones.
pub(super) fn to_json(message: &DynamicMessage) -> Value {
    let mut object = Map::new();
    for (field, value) in message.fields() {
        let shown = if is_secret(&field) { Value::from(SECRET) } else { field_json(&field, value) };
        object.insert(field.name().to_owned(), shown);
    }
    Value::Object(object)
}

/// Returns true if the field is marked with `(lectern.v1.secret)`.
fn is_secret(field: &FieldDescriptor) -> bool {
    let secret = field.parent_pool().get_extension_by_name("lectern.v1.secret");
    secret.is_none_or(|secret| field.options().get_extension(&secret).as_bool() == Some(true))
}

fn field_json(field: &FieldDescriptor, value: &Field) -> Value {
    match value {
        Field::Bool(it) => json!(it),
        Field::I32(it) => json!(it),
        Field::I64(it) => json!(it),
        Field::U32(it) => json!(it),
        Field::U64(it) => json!(it),
        Field::F32(it) => json!(it),
        Field::F64(it) => json!(it),
        Field::String(it) => json!(it),
        Field::Bytes(it) => bytes_json(it),
        Field::EnumNumber(number) => enum_json(field, *number),
        Field::Message(it) => to_json(it),
        Field::List(items) => items.iter().map(|item| field_json(field, item)).collect(),
        Field::Map(items) => {
            let mut rows: Vec<(&MapKey, &Field)> = items.iter().collect();
            rows.sort_by_key(|(key, _)| *key);
            let descriptor = field.kind();
            let value_field = descriptor.as_message().map(MessageDescriptor::map_entry_value_field);
            let shown = |item: &Field| field_json(value_field.as_ref().unwrap_or(field), item);
            Value::Object(rows.into_iter().map(|(key, item)| (key_text(key), shown(item))).collect())
        }
    }
}

fn key_text(key: &MapKey) -> String {
    match key {
        MapKey::Bool(it) => it.to_string(),
        MapKey::I32(it) => it.to_string(),
        MapKey::I64(it) => it.to_string(),
        MapKey::U32(it) => it.to_string(),
        MapKey::U64(it) => it.to_string(),
        MapKey::String(it) => it.clone(),
    }
}

fn enum_json(field: &FieldDescriptor, number: i32) -> Value {
    let kind = field.kind();
    let name = kind.as_enum().and_then(|descriptor| descriptor.get_value(number)).map(|value| value.name().to_owned());
    name.map_or_else(|| json!(number), Value::from)
}

/// Formats short byte strings as hexadecimal. For longer ones, returns only the length.
pub(super) fn bytes_json(bytes: &[u8]) -> Value {
    if bytes.len() <= MAX_SHOWN_BYTES { json!(to_hex(bytes)) } else { json!({ "bytes": bytes.len() }) }
}

#[cfg(test)]
mod tests {
    use lectern_proto::internal::v1::{ActivateAccount, Command, UserRecord, command::Body};
    use lectern_proto::v1::{PutChunkRequest, User, UserState};
    use prost::Message as _;

    use super::*;

    #[test]
    fn secrets_are_redacted_in_records() {
        let user = User { username: "ada".into(), state: UserState::Active.into(), ..User::default() };
        let record = UserRecord {
            user: Some(user),
            password_hash: "$argon2id$v=19$hash".into(),
            password_version: 3,
            code_hash: vec![7; 32],
            ..UserRecord::default()
        };
        let message = Messages::new().unwrap().decode("UserRecord", &record.encode_to_vec()).unwrap();
        let expected = json!({
            "user": { "username": "ada", "state": "USER_STATE_ACTIVE" },
            "password_hash": SECRET,
            "password_version": 3,
            "code_hash": SECRET,
        });
        assert_eq!(to_json(&message), expected);
    }

    #[test]
    fn secrets_and_file_content_are_hidden_in_commands() {
        let messages = Messages::new().unwrap();
        let shown = |body: Body| {
            let command = Command { token_id: vec![7; 32], body: Some(body), ..Command::default() };
            to_json(&messages.decode("Command", &command.encode_to_vec()).unwrap())
        };
        let activation = ActivateAccount { code_hash: vec![7; 32], password_hash: "hash".into(), ..Default::default() };
        let activation = shown(Body::ActivateAccount(activation));
        assert_eq!(activation["token_id"], SECRET);
        assert_eq!(activation["activate_account"]["password_hash"], SECRET);
        assert!(!activation.to_string().contains("0707"));
        let chunk = PutChunkRequest { data: vec![1; 1000].into(), ..PutChunkRequest::default() };
        assert_eq!(shown(Body::PutChunk(chunk))["put_chunk"]["data"], json!({ "bytes": 1000 }));
    }

    #[test]
    fn fields_with_secret_names_are_marked_secret() {
        let pool = Messages::new().unwrap().pool;
        let looks_secret = |field: &FieldDescriptor| {
            let name = field.name();
            let has_secret_name = ["password", "secret", "_hash", "token_id"].iter().any(|word| name.contains(word));
            // Version counters aren't secret. Nested messages are skipped too, since their fields are checked
            // separately.
            has_secret_name && field.kind().as_message().is_none() && !name.ends_with("_version")
        };
        let mut marked = 0;
        for message in pool.all_messages().filter(|message| message.package_name().starts_with("lectern.")) {
            for field in message.fields().filter(looks_secret) {
                assert!(is_secret(&field), "{} is not marked as a secret", field.full_name());
                marked += 1;
            }
        }
        assert!(marked > 20, "{marked}");
    }
}
