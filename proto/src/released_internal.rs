//! Tests that stored records and logged commands keep their meaning.
//!
//! `released-internal.tsv` has a line for each message and enum that `lectern.internal.v1` has had in a release, and a
//! column for each field or value. A released number must keep its name and type, or be reserved.
//! If you rename a field and keep its meaning, rename it in that table too.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{env, fs};

use prost::Message as _;
use prost_types::field_descriptor_proto::Label;
use prost_types::{DescriptorProto, EnumDescriptorProto, FieldDescriptorProto, FileDescriptorSet};

/// The fields of a message or the values of an enum, by number.
type Members = BTreeMap<i32, String>;

/// A message or an enum in today's `.proto` files.
struct Declared {
    members: Members,
    reserved: BTreeSet<i32>,
}

#[test]
fn released_numbers_keep_their_meaning() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("released-internal.tsv");
    let mut released = parse(&fs::read_to_string(&path).expect("the table is there"));
    let declared = declared_types();

    let mut changes = Vec::new();
    for (name, members) in &released {
        // A type can only be deleted together with the fields that have it, and those are checked.
        let Some(today) = declared.get(name) else { continue };
        for (number, member) in members {
            if today.members.get(number) != Some(member) && !today.reserved.contains(number) {
                changes.push(format!("{name}: {number} {member}"));
            }
        }
    }
    assert!(changes.is_empty(), "restore these numbers, or reserve them: {changes:#?}");

    if env::var_os("LECTERN_RECORD_RELEASE").is_some() {
        for (name, today) in declared {
            released.entry(name).or_default().extend(today.members);
        }
        fs::write(&path, render(&released)).expect("the table can be written");
    }
}

fn parse(table: &str) -> BTreeMap<String, Members> {
    let mut types = BTreeMap::new();
    for line in table.lines() {
        let (name, columns) = line.split_once('\t').expect("a type has members");
        let columns = columns.split('\t').map(|column| column.split_once(' ').expect("a member has a number"));
        let members = columns.map(|(number, member)| (number.parse().expect("a number"), member.to_owned()));
        types.insert(name.to_owned(), members.collect());
    }
    types
}

fn render(types: &BTreeMap<String, Members>) -> String {
    let mut lines = Vec::new();
    for (name, members) in types.iter().filter(|(_, members)| !members.is_empty()) {
        let columns: Vec<String> = members.iter().map(|(number, member)| format!("{number} {member}")).collect();
        lines.push(format!("{name}\t{}\n", columns.join("\t")));
    }
    lines.concat()
}

fn declared_types() -> BTreeMap<String, Declared> {
    let set = FileDescriptorSet::decode(crate::DESCRIPTORS).expect("the generated descriptors are valid");
    let mut types = BTreeMap::new();
    for file in set.file.iter().filter(|file| file.package() == "lectern.internal.v1") {
        add_types("", &file.message_type, &file.enum_type, &mut types);
    }
    types
}

fn add_types(
    prefix: &str,
    messages: &[DescriptorProto],
    enums: &[EnumDescriptorProto],
    types: &mut BTreeMap<String, Declared>,
) {
    for message in messages {
        let name = format!("{prefix}{}", message.name());
        add_types(&format!("{name}."), &message.nested_type, &message.enum_type, types);

        let members = message.field.iter().map(|field| (field.number(), describe(field))).collect();
        let reserved = message.reserved_range.iter().flat_map(|range| range.start()..range.end()).collect();
        types.insert(name, Declared { members, reserved });
    }

    for enum_type in enums {
        let members = enum_type.value.iter().map(|value| (value.number(), value.name().to_owned())).collect();
        let reserved = enum_type.reserved_range.iter().flat_map(|range| range.start()..=range.end()).collect();
        types.insert(format!("{prefix}{}", enum_type.name()), Declared { members, reserved });
    }
}

/// Returns a field's name and type, such as `off repeated v1.MailKind`.
fn describe(field: &FieldDescriptorProto) -> String {
    let label = match field.label() {
        Label::Repeated => "repeated ",
        _ if field.proto3_optional() => "optional ",
        _ => "",
    };
    let type_name = match field.type_name().strip_prefix(".lectern.") {
        Some(name) => name.trim_start_matches("internal.v1.").to_owned(),
        None => field.r#type().as_str_name().trim_start_matches("TYPE_").to_lowercase(),
    };
    format!("{} {label}{type_name}", field.name())
}
