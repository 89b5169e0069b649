//! Tests compatibility with each earlier release. Programs written for an earlier release must still work. Data stored
//! by that release must still open and give the same results.
//!
//! The public API of all releases is recorded in `proto/releases.tsv`. A release's other files are in
//! `tests/released/VERSION/`.

mod conversion;
mod script;
mod terms;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_proto::contract::HEADER;
use lectern_proto::{V1_DESCRIPTORS, v1};
use lectern_rpc::v1::grading_service_client::GradingServiceClient;
use lectern_tests::Class;
use prost::Message as _;
use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, EnumDescriptorProto, FieldDescriptorProto, FileDescriptorSet};
use serde_json::{Value, json};
use tonic::transport::Endpoint;

/// An earlier release. For each release, the tests keep a copy of one academic term's data.
#[derive(Clone, Copy)]
struct Release {
    version: &'static str,
    /// The format of the release's data, which `status` shows as its feature level.
    format: u32,
    /// When the term's data was stored, in Unix milliseconds. The nodes' clocks are set back to this time, so that due
    /// dates don't pass and tokens don't expire.
    stored_at_ms: i64,
}

/// Release 0.1.0, at commit a082e106.
const V0_1_0: Release = Release { version: "0.1.0", format: 8, stored_at_ms: 1_798_106_400_000 };
/// Release 0.2.0, at commit a41340ec.
const V0_2_0: Release = Release { version: "0.2.0", format: 9, stored_at_ms: 1_798_268_132_827 };
/// Release 0.3.0, at commit 14fcf2cd.
const V0_3_0: Release = Release { version: "0.3.0", format: 10, stored_at_ms: 1_798_427_522_925 };
/// Release 0.4.0, at commit 41337e88.
const V0_4_0: Release = Release { version: "0.4.0", format: 11, stored_at_ms: 1_798_559_634_785 };
/// Release 0.5.0, at commit 90fd751c.
const V0_5_0: Release = Release { version: "0.5.0", format: 12, stored_at_ms: 1_798_745_122_201 };
/// Release 0.6.0, at commit f9ba3be9.
const V0_6_0: Release = Release { version: "0.6.0", format: 13, stored_at_ms: 1_798_876_436_222 };
/// Release 0.7.0, at commit 4483a398.
const V0_7_0: Release = Release { version: "0.7.0", format: 14, stored_at_ms: 1_799_077_582_165 };
/// Release 0.8.0, at commit c6099aa6.
const V0_8_0: Release = Release { version: "0.8.0", format: 15, stored_at_ms: 1_799_159_388_562 };
const RELEASES: [Release; 8] = [V0_1_0, V0_2_0, V0_3_0, V0_4_0, V0_5_0, V0_6_0, V0_7_0, V0_8_0];
const LATEST: Release = RELEASES[RELEASES.len() - 1];

impl Release {
    fn file(self, name: &str) -> PathBuf {
        repository("tests/released").join(self.version).join(name)
    }
}

fn repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)
}

fn read_tsv(path: &Path) -> Vec<Vec<String>> {
    let text = fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    text.lines().map(|line| line.split('\t').map(str::to_owned).collect()).collect()
}

/// Returns the current public API as rows in the format of `contract.tsv`.
///
/// A field or enum value is `[parent, number, name, type]`. A method is `[service, method, request, response]`.
fn contract_rows() -> BTreeSet<Vec<String>> {
    let files = FileDescriptorSet::decode(V1_DESCRIPTORS).expect("the generated descriptors are valid");
    let mut rows = BTreeSet::new();
    for file in files.file.iter().filter(|file| file.package() == "lectern.v1") {
        for message in &file.message_type {
            add_message(message, "", &mut rows);
        }
        for enum_type in &file.enum_type {
            add_enum(enum_type, "", &mut rows);
        }
        for service in &file.service {
            for method in &service.method {
                let response = unqualified_name(method.output_type());
                let response = if method.server_streaming() { format!("stream {response}") } else { response };
                let request = unqualified_name(method.input_type());
                rows.insert(vec![service.name().into(), method.name().into(), request, response]);
            }
        }
    }
    rows
}

fn add_message(message: &DescriptorProto, outer: &str, rows: &mut BTreeSet<Vec<String>>) {
    let name = format!("{outer}{}", message.name());
    for field in &message.field {
        let oneof = field.oneof_index.filter(|_| !field.proto3_optional());
        let oneof = oneof.map(|index| message.oneof_decl[usize::try_from(index).expect("an index")].name());
        let owner = oneof.map_or_else(|| name.clone(), |oneof| format!("{name}.{oneof}"));
        rows.insert(vec![owner, field.number().to_string(), field.name().into(), field_type(field, message)]);
    }
    for inner in message.nested_type.iter().filter(|inner| !is_map(inner)) {
        add_message(inner, &format!("{name}."), rows);
    }
    for enum_type in &message.enum_type {
        add_enum(enum_type, &format!("{name}."), rows);
    }
}

fn add_enum(enum_type: &EnumDescriptorProto, outer: &str, rows: &mut BTreeSet<Vec<String>>) {
    for value in &enum_type.value {
        let owner = format!("{outer}{}", enum_type.name());
        rows.insert(vec![owner, value.number().to_string(), value.name().into(), "enum".into()]);
    }
}

fn is_map(message: &DescriptorProto) -> bool {
    message.options.as_ref().is_some_and(prost_types::MessageOptions::map_entry)
}

/// Returns a field's type as it is written in the `.proto` file.
fn field_type(field: &FieldDescriptorProto, parent: &DescriptorProto) -> String {
    let map = parent
        .nested_type
        .iter()
        .find(|inner| is_map(inner) && field.type_name().ends_with(&format!(".{}", inner.name())));
    if let Some(map) = map {
        return format!("map<{}, {}>", field_type(&map.field[0], map), field_type(&map.field[1], map));
    }
    let name = match field.r#type() {
        Type::Message | Type::Enum => unqualified_name(field.type_name()),
        scalar => scalar.as_str_name().trim_start_matches("TYPE_").to_lowercase(),
    };
    match field.label() {
        Label::Repeated => format!("repeated {name}"),
        _ if field.proto3_optional() => format!("optional {name}"),
        _ => name,
    }
}

fn unqualified_name(name: &str) -> String {
    name.rsplit('.').next().unwrap_or(name).to_owned()
}

#[test]
fn every_release_is_recorded() {
    let changelog = fs::read_to_string(repository("CHANGELOG.md")).expect("the changelog is there");
    let headings = changelog.lines().filter_map(|line| line.strip_prefix("## "));
    let mut versions: Vec<&str> = headings.filter_map(|heading| heading.split(' ').next()).collect();
    // A release is recorded from its own programs, so the next version adds that record.
    versions.retain(|version| *version != env!("CARGO_PKG_VERSION"));
    versions.reverse();
    assert_eq!(versions, RELEASES.map(|release| release.version), "see \"Recording a release\" in CONTRIBUTING.md");

    for table in ["commands.tsv", "keys.tsv", "script.tsv"] {
        let recorded: Vec<_> = RELEASES.iter().filter(|it| it.file(table).exists()).map(|it| it.version).collect();
        assert_eq!(recorded, [LATEST.version], "only the last release keeps its {table}");
    }

    // Without its replay, a released format could change unnoticed.
    let replay = repository(&format!("server/lms/tests/replay/format-{}.gz", lectern_proto::FORMAT));
    assert!(LATEST.format < lectern_proto::FORMAT || replay.exists(), "raise `FORMAT`, or restore its replay");
}

#[test]
fn released_api_is_unchanged() {
    let current = contract_rows();
    let released = read_tsv(&repository("proto/releases.tsv"));
    let gone: Vec<_> = released.iter().filter(|row| !current.contains(&row[..4])).collect();
    assert!(gone.is_empty(), "{} rows are gone or changed: {:?}", gone.len(), &gone[..gone.len().min(5)]);
}

/// Parses JSON or CSV, depending on the file name. CSV becomes an array of objects keyed by column header.
fn parse(text: &str, file: &str) -> Value {
    if file.rsplit('.').next() == Some("json") {
        return serde_json::from_str(text).unwrap_or_else(|error| panic!("{file}: {error}: {text}"));
    }
    let mut reader = csv::Reader::from_reader(text.trim_start_matches('\u{feff}').as_bytes());
    reader.deserialize::<std::collections::BTreeMap<String, String>>().map(|row| json!(row.expect("CSV"))).collect()
}

/// Finds the values in `old` that are missing or different in `new`, and appends them to `found`. `new` may have extra
/// fields and columns.
fn collect_differences(old: &Value, new: &Value, path: &str, found: &mut Vec<String>) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, value) in old {
                match new.get(key) {
                    Some(other) => collect_differences(value, other, &format!("{path}.{key}"), found),
                    None => found.push(format!("{path}.{key}: gone")),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            for (index, (value, other)) in old.iter().zip(new).enumerate() {
                collect_differences(value, other, &format!("{path}[{index}]"), found);
            }
        }
        _ if old == new => {}
        _ => found.push(format!("{path}: {old} became {new}")),
    }
}

/// Returns true if `released/corrected.tsv` lists the difference for this release. In that file, `*` matches any text.
fn is_corrected(release: Release, difference: &str) -> bool {
    let path = difference.split(": ").next().unwrap_or_default();
    read_tsv(&repository("tests/released/corrected.tsv"))
        .iter()
        .filter(|row| {
            !row[0].starts_with('#')
                && row.get(2).is_none_or(|versions| versions.split(' ').any(|it| it == release.version))
        })
        .any(|row| matches_glob(path, &row[0]))
}

fn matches_glob(text: &str, pattern: &str) -> bool {
    match pattern.split_once('*') {
        None => text == pattern,
        Some((head, rest)) => text.strip_prefix(head).is_some_and(|text| {
            (0..=text.len()).filter(|&at| text.is_char_boundary(at)).any(|at| matches_glob(&text[at..], rest))
        }),
    }
}

/// Sends an update that omits the `bonus` setting, with the headers of various old and new clients. The setting must be
/// kept if the client is too old to know it. The update is sent to the leader and to each follower.
#[test]
#[ignore = "slow"]
fn old_clients_do_not_reset_settings_unknown_to_them() {
    let class = Class::with_nodes(3);
    class.instructor.run(&["group", "create", "cs101/extra"]).ok();
    let token = format!("Bearer {}", class.instructor.token("client"));
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let update = |node: u32, user_agent: &str, contract: Option<&str>| {
        class.instructor.run(&["group", "update", "cs101/extra", "--bonus", "true"]).ok();
        let groups = class.instructor.run(&["group", "list", "cs101"]).json();
        let revision = groups["groups"][0]["revision"].as_u64().expect("a revision");
        let message = v1::UpdateAssignmentGroupRequest {
            course: "cs101".into(),
            group: "extra".into(),
            settings: Some(v1::AssignmentGroupSettings { name: "Extra".into(), ..Default::default() }),
            revision,
            ..Default::default()
        };
        let mut request = tonic::Request::new(message);
        let key = format!("update-{revision}");
        for (name, value) in [("authorization", Some(&*token)), ("idempotency-key", Some(&*key)), (HEADER, contract)] {
            if let Some(value) = value {
                request.metadata_mut().insert(name, value.parse().expect("ASCII"));
            }
        }
        let endpoint = Endpoint::from_shared(format!("http://{}", class.cluster.endpoint(node))).expect("an address");
        runtime.block_on(async {
            let channel = endpoint.user_agent(user_agent).expect("ASCII").connect().await.expect("the node listens");
            match GradingServiceClient::new(channel).update_assignment_group(request).await {
                Ok(response) => {
                    Ok(response.into_inner().group.and_then(|group| group.settings).expect("settings").bonus)
                }
                Err(status) => Err(status.code()),
            }
        })
    };
    for node in 1..=3 {
        for (user_agent, contract, expected) in [
            ("lectern-cli/0.7.0", Some("0.6.0"), Err(tonic::Code::FailedPrecondition)),
            ("lectern-cli/0.8.0", Some("0.7.0"), Ok(false)),
            ("grpc-python/1.51.1", None, Ok(false)),
            ("grpc-python/0.1.0", None, Ok(false)),
            ("grpc-python/1.51.1", Some("0.1.0"), Ok(true)),
            ("grpc-python/1.51.1", Some("0.1.0 AssignmentGroupSettings.bonus"), Ok(false)),
            ("grpc-python/1.51.1", Some("newest"), Err(tonic::Code::InvalidArgument)),
        ] {
            assert_eq!(update(node, user_agent, contract), expected, "node {node}, {user_agent}, {contract:?}");
        }
    }
}
