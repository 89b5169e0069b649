//! Checks that a command with a new field or enum value waits for that field's feature level.
//!
//! An older node drops what it doesn't know. If a newer node applies it, the two diverge during a rolling upgrade. The
//! replays can't show this, because their commands never have the new field.

use std::collections::{BTreeMap, BTreeSet};

use lectern_lms::levels;
use lectern_proto::internal::v1::Command;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::change_grades_request::What;
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MapKey, MessageDescriptor, Value};

/// The fields that need no level, because apply itself ignores them at lower levels. Each needs a test that shows this.
const IGNORED_BY_APPLY: &[&str] =
    &["ReportCheckRequest.compiler_errors", "ReportCheckRequest.unreadable", "Trial.student_files"];

/// The released contracts, oldest first. The fields of the first one aren't checked.
const CONTRACTS: &[(u32, &str)] = &[
    (levels::FLOOR, include_str!("../../../proto/releases/0.4.0.tsv")),
    (levels::V0_5, include_str!("../../../proto/releases/0.5.0.tsv")),
    (levels::V0_6, include_str!("../../../proto/releases/0.6.0.tsv")),
    (levels::V0_7, include_str!("../../../proto/releases/0.7.0.tsv")),
];

/// The contracts cover only the public API, so the internal commands have a list of their own.
const INTERNAL_FIELDS: &str = include_str!("../../../proto/released-internal-fields.txt");

/// How many values of each enum and oneof are tried beside a new field.
const CHOICES: usize = 16;

/// The level of each released `Message.field` and `Enum.VALUE`.
struct Released(BTreeMap<String, u32>);

impl Released {
    fn read() -> Self {
        let mut fields = BTreeMap::new();
        for (level, contract) in CONTRACTS {
            assert!(*level < levels::NEWEST, "level {level} is released; raise levels::NEWEST");
            for row in contract.lines() {
                let columns: Vec<&str> = row.split('\t').collect();
                // The owner of a field in a oneof is `Message.oneof`.
                let owner = columns[0].split_once('.').map_or(columns[0], |(message, _)| message);
                fields.entry(format!("{owner}.{}", columns[2])).or_insert(*level);
            }
        }

        for row in INTERNAL_FIELDS.lines().filter(|line| !line.starts_with('#')) {
            let (name, level) = match row.split_once(' ') {
                Some((name, level)) => (name, level.parse().expect("a level follows the name")),
                None => (row, levels::FLOOR),
            };
            fields.insert(name.to_owned(), level);
        }
        Self(fields)
    }

    fn level(&self, name: &str) -> u32 {
        self.0.get(name).copied().unwrap_or(levels::NEWEST)
    }
}

/// A new field or enum value, in one of the places where a command can hold it.
struct Addition {
    name: String,
    level: u32,
    /// The fields that lead from `Command` to the value.
    path: Vec<FieldDescriptor>,
    value: Value,
}

fn name_of(field: &FieldDescriptor) -> String {
    format!("{}.{}", field.parent_message().name(), field.name())
}

/// Returns the type of a field's value, or of each value in its list or map.
fn item_kind(field: &FieldDescriptor) -> Kind {
    match field.kind() {
        Kind::Message(entry) if field.is_map() => entry.map_entry_value_field().kind(),
        kind => kind,
    }
}

/// Sets a field to `item`, or to a list or map with that one item.
fn set(message: &mut DynamicMessage, field: &FieldDescriptor, item: Value) {
    let value = match field.kind() {
        Kind::Message(entry) if field.is_map() => {
            let key = MapKey::default_value(&entry.map_entry_key_field().kind());
            Value::Map([(key, item)].into())
        }
        _ if field.is_list() => Value::List(vec![item]),
        _ => item,
    };
    message.set_field(field, value);
}

/// Returns the smallest value that is encoded. For an optional field, even zero means something.
fn smallest_value(field: &FieldDescriptor) -> Value {
    let kind = item_kind(field);
    if field.supports_presence() {
        return Value::default_value(&kind);
    }

    match kind {
        Kind::Bool => Value::Bool(true),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Value::I32(1),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Value::I64(1),
        Kind::Uint32 | Kind::Fixed32 => Value::U32(1),
        Kind::Uint64 | Kind::Fixed64 => Value::U64(1),
        Kind::Float => Value::F32(1.0),
        Kind::Double => Value::F64(1.0),
        Kind::String => Value::String("x".into()),
        Kind::Bytes => Value::Bytes("x".into()),
        Kind::Enum(_) => Value::EnumNumber(1),
        Kind::Message(inner) => Value::Message(DynamicMessage::new(inner)),
    }
}

/// Finds what is newer than `outer_level` in the message at `outer_path`, at any depth.
fn additions(
    released: &Released,
    message: &MessageDescriptor,
    outer_path: &[FieldDescriptor],
    outer_level: u32,
) -> Vec<Addition> {
    let mut found = Vec::new();
    for field in message.fields() {
        let mut path = outer_path.to_vec();
        path.push(field.clone());

        // The build checks the levels of whole commands.
        let is_body = outer_path.is_empty() && field.containing_oneof().is_some_and(|oneof| oneof.name() == "body");
        let name = name_of(&field);
        let level = if is_body { outer_level } else { released.level(&name).max(outer_level) };
        if level > outer_level {
            found.push(Addition { name, level, path: path.clone(), value: smallest_value(&field) });
        }

        match item_kind(&field) {
            Kind::Message(inner) => found.extend(additions(released, &inner, &path, level)),
            Kind::Enum(inner) => {
                for variant in inner.values().filter(|variant| variant.number() != 0) {
                    let name = format!("{}.{}", inner.name(), variant.name());
                    let level = released.level(&name).max(level);
                    if level > outer_level {
                        let value = Value::EnumNumber(variant.number());
                        found.push(Addition { name, level, path: path.clone(), value });
                    }
                }
            }
            _ => {}
        }
    }
    found
}

/// Returns a message that uses its fields from below `level`. `choice` selects within each enum and oneof.
fn filled(released: &Released, descriptor: &MessageDescriptor, level: u32, choice: usize) -> DynamicMessage {
    let mut message = DynamicMessage::new(descriptor.clone());
    for field in descriptor.fields().filter(|field| released.level(&name_of(field)) < level) {
        if let Some(oneof) = field.containing_oneof()
            && oneof.fields().nth(choice % oneof.fields().len()).as_ref() != Some(&field)
        {
            continue;
        }

        let item = match item_kind(&field) {
            Kind::Message(inner) => Value::Message(filled(released, &inner, level, choice)),
            Kind::Enum(inner) => {
                let variant = inner.values().nth(choice % inner.values().len()).expect("an enum has values");
                Value::EnumNumber(variant.number())
            }
            _ => smallest_value(&field),
        };
        set(&mut message, &field, item);
    }
    message
}

/// Returns a command with the addition. `surround` creates each message on the path to it.
fn command_with(addition: &Addition, surround: impl Fn(&MessageDescriptor) -> DynamicMessage) -> Command {
    let mut value = addition.value.clone();
    for field in addition.path.iter().rev() {
        let mut parent = surround(field.parent_message());
        set(&mut parent, field, value);
        value = Value::Message(parent);
    }
    value.as_message().expect("the path starts at a message").transcode_to().expect("the message is a command")
}

/// Returns the additions that `required_level` lets through too early, each with its places.
fn unguarded(released: &Released, required_level: impl Fn(&Body) -> u32) -> BTreeMap<String, BTreeSet<String>> {
    let pool = DescriptorPool::decode(lectern_proto::DESCRIPTORS).expect("the build wrote the descriptors");
    let command = pool.get_message_by_name("lectern.internal.v1.Command").expect("the log has commands");

    let mut found: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for addition in additions(released, &command, &[], levels::FLOOR) {
        let mut commands = vec![command_with(&addition, |message| DynamicMessage::new(message.clone()))];
        // The first matching arm wins, so the arm of an older field could hide the new one.
        for choice in 0..CHOICES {
            commands.push(command_with(&addition, |message| filled(released, message, addition.level, choice)));
        }

        for command in commands {
            if command.body.is_none_or(|body| required_level(&body) < addition.level) {
                let path: Vec<&str> = addition.path.iter().map(FieldDescriptor::name).collect();
                let place = format!("{} needs level {}", path.join("."), addition.level);
                found.entry(addition.name.clone()).or_default().insert(place);
            }
        }
    }
    found
}

#[test]
fn new_fields_wait_for_their_level() {
    let mut found = unguarded(&Released::read(), levels::required_level);

    for name in IGNORED_BY_APPLY {
        assert!(found.remove(*name).is_some(), "remove {name} from IGNORED_BY_APPLY");
    }
    assert!(found.is_empty(), "add arms at the top of `needed_by_fields` in store/levels.rs for {found:#?}");
}

/// Treats released fields of each kind as new ones, for which nobody has added an arm.
#[test]
fn missing_arm_is_found() {
    for (name, place) in [
        ("AssignmentSettings.title", "create_assignment.settings.title"),
        ("AssignmentSettings.title", "update_assignment.settings.title"),
        ("ChangeGradesRequest.clear", "change_grades.clear"),
        ("ItemKind.ITEM_KIND_ESSAY", "create_items.items.kind"),
        ("SignInWithClaims.groups_unknown", "sign_in_with_claims.groups_unknown"),
        ("Command.gate", "gate"),
    ] {
        let mut released = Released::read();
        assert!(released.0.remove(name).is_some(), "{name} is released");

        let found = unguarded(&released, levels::required_level);

        let expected = format!("{place} needs level {}", levels::NEWEST);
        assert!(found.get(name).is_some_and(|places| places.contains(&expected)), "{name}: {found:#?}");
    }
}

#[test]
fn arm_below_an_older_one_is_found() {
    let misordered = |body: &Body| match body {
        Body::Pledge(request) if request.push.is_some() => levels::GIT_HISTORY,
        Body::ChangeGrades(request) if matches!(request.what, Some(What::Csv(_))) => levels::FLOOR,
        _ => levels::required_level(body),
    };

    let found = unguarded(&Released::read(), misordered);

    assert!(found.contains_key("PledgeRequest.content"), "{found:#?}");
    assert!(found.contains_key("ChangeGradesRequest.raw_scores"), "{found:#?}");
}
