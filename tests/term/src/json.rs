//! Converts between protobuf messages and JSON, by their descriptors. Stories are written in this form.
//!
//! Enums are numbers. Bytes are strings with one character for each byte, so that a CSV file stays readable.

use std::sync::LazyLock;

use lectern_proto::internal::v1::{Command, command::Body};
use prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, Value};
use serde_json::{Value as Json, json};

pub(crate) static POOL: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(lectern_proto::DESCRIPTORS).expect("the descriptors decode"));

pub(crate) fn descriptor(name: &str) -> MessageDescriptor {
    POOL.get_message_by_name(&format!("lectern.{name}")).expect("the contract has this message")
}

macro_rules! names {
    ($($variant:ident, $name:ident;)*) => {
        pub(crate) const COMMANDS: &[&str] = &[$(stringify!($name)),*];

        pub(crate) fn name(body: &Body) -> &'static str {
            match body {
                $(Body::$variant(_) => stringify!($name),)*
            }
        }
    };
}

lectern_proto::commands!(names, {});

/// Returns the fields of a command's request.
pub(crate) fn fields(body: &Body) -> Json {
    let command = Command { body: Some(body.clone()), ..Command::default() };
    decode(descriptor("internal.v1.Command"), &command.encode_to_vec())[name(body)].take()
}

/// Builds a command. Returns `None` if a field is unknown or has the wrong type.
pub(crate) fn command(name: &str, fields: &Json) -> Option<Body> {
    Command::decode(&*encode(&descriptor("internal.v1.Command"), &json!({ name: fields }))?).ok()?.body
}

pub(crate) fn decode(descriptor: MessageDescriptor, bytes: &[u8]) -> Json {
    to_json(&Value::Message(DynamicMessage::decode(descriptor, bytes).expect("the message decodes")))
}

pub(crate) fn encode(descriptor: &MessageDescriptor, json: &Json) -> Option<Vec<u8>> {
    Some(to_message(descriptor, json)?.encode_to_vec())
}

fn to_json(value: &Value) -> Json {
    match value {
        Value::Bool(it) => json!(it),
        Value::I32(it) | Value::EnumNumber(it) => json!(it),
        Value::I64(it) => json!(it),
        Value::U32(it) => json!(it),
        Value::U64(it) => json!(it),
        Value::F32(it) => json!(it),
        Value::F64(it) => json!(it),
        Value::String(it) => json!(it),
        Value::Bytes(it) => bytes(it),
        Value::Message(it) => it.fields().map(|(field, value)| (field.name().to_owned(), to_json(value))).collect(),
        Value::List(it) => it.iter().map(to_json).collect(),
        Value::Map(it) => it.iter().map(|(key, value)| (format!("{key:?}"), to_json(value))).collect(),
    }
}

pub(crate) fn bytes(bytes: &[u8]) -> Json {
    Json::String(bytes.iter().copied().map(char::from).collect())
}

fn to_message(descriptor: &MessageDescriptor, json: &Json) -> Option<DynamicMessage> {
    let mut message = DynamicMessage::new(descriptor.clone());
    for (name, value) in json.as_object()? {
        let field = descriptor.get_field_by_name(name)?;
        message.try_set_field(&field, to_value(&field, value)?).ok()?;
    }
    Some(message)
}

fn to_value(field: &FieldDescriptor, json: &Json) -> Option<Value> {
    if let Json::Array(items) = json {
        return items.iter().map(|item| to_value(field, item)).collect::<Option<_>>().map(Value::List);
    }
    Some(match field.kind() {
        Kind::Bool => Value::Bool(json.as_bool()?),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Value::I32(json.as_i64()?.try_into().ok()?),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Value::I64(json.as_i64()?),
        Kind::Uint32 | Kind::Fixed32 => Value::U32(json.as_u64()?.try_into().ok()?),
        Kind::Uint64 | Kind::Fixed64 => Value::U64(json.as_u64()?),
        Kind::String => Value::String(json.as_str()?.into()),
        Kind::Bytes => Value::Bytes(json.as_str()?.chars().map(|it| u8::try_from(it).ok()).collect::<Option<_>>()?),
        Kind::Enum(_) => Value::EnumNumber(json.as_i64()?.try_into().ok()?),
        Kind::Message(descriptor) => Value::Message(to_message(&descriptor, json)?),
        Kind::Float | Kind::Double => return None,
    })
}

/// Returns the paths at which two values differ, each with both values. Paths leave out list positions.
pub(crate) fn differences(path: &str, old: &Json, new: &Json) -> Vec<(String, String)> {
    match (old, new) {
        _ if old == new => Vec::new(),
        (Json::Object(ours), Json::Object(theirs)) => {
            let keys = ours.keys().chain(theirs.keys().filter(|key| !ours.contains_key(*key)));
            keys.flat_map(|key| differences(&format!("{path}.{key}"), &old[key], &new[key])).collect()
        }
        (Json::Array(ours), Json::Array(theirs)) if ours.len() == theirs.len() => {
            ours.iter().zip(theirs).flat_map(|(old, new)| differences(path, old, new)).collect()
        }
        (Json::Array(ours), Json::Array(theirs)) => {
            let only =
                |one: &[Json], other: &[Json]| one.iter().filter(|it| !other.contains(it)).cloned().collect::<Json>();
            vec![(path.into(), format!("{} became {}", only(ours, theirs), only(theirs, ours)))]
        }
        _ => vec![(path.into(), format!("{old} became {new}"))],
    }
}
