//! Tests compatibility with each earlier release. Programs written for an earlier release must still work. Data stored
//! by that release must still open and give the same results.
//!
//! A release's public API is recorded in `proto/releases/VERSION.tsv`. The release's other files are in
//! `tests/released/VERSION/`.

mod script;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use lectern_proto::contract::HEADER;
use lectern_proto::{V1_DESCRIPTORS, v1};
use lectern_rpc::v1::grading_service_client::GradingServiceClient;
use lectern_tests::program::bin;
use lectern_tests::wait::{self, TIMEOUT};
use lectern_tests::{Class, RunResult};
use prost::Message as _;
use prost_types::field_descriptor_proto::{Label, Type};
use prost_types::{DescriptorProto, EnumDescriptorProto, FieldDescriptorProto, FileDescriptorSet};
use serde_json::{Value, json};
use tonic::transport::Endpoint;

/// An earlier release. For each release, the tests keep a copy of one academic term's data.
#[derive(Clone, Copy)]
struct Release {
    version: &'static str,
    /// The release's feature level.
    level: u32,
    /// When the term's data was stored, in Unix milliseconds. The nodes' clocks are set back to this time, so that due
    /// dates don't pass and tokens don't expire.
    stored_at_ms: u128,
}

/// Release 0.1.0, at commit a082e106.
const V0_1_0: Release = Release { version: "0.1.0", level: 8, stored_at_ms: 1_798_106_400_000 };
/// Release 0.2.0, at commit a41340ec.
const V0_2_0: Release = Release { version: "0.2.0", level: 9, stored_at_ms: 1_798_268_132_827 };
/// Release 0.3.0, at commit 14fcf2cd.
const V0_3_0: Release = Release { version: "0.3.0", level: 10, stored_at_ms: 1_798_427_522_925 };
/// Release 0.4.0, at commit 41337e88.
const V0_4_0: Release = Release { version: "0.4.0", level: 11, stored_at_ms: 1_798_559_634_785 };
/// Release 0.5.0, at commit 90fd751c.
const V0_5_0: Release = Release { version: "0.5.0", level: 12, stored_at_ms: 1_798_745_122_201 };
/// Release 0.6.0, at commit f9ba3be9.
const V0_6_0: Release = Release { version: "0.6.0", level: 13, stored_at_ms: 1_798_876_436_222 };
/// Release 0.7.0, at commit 4483a398.
const V0_7_0: Release = Release { version: "0.7.0", level: 14, stored_at_ms: 1_799_077_582_165 };
const RELEASES: [Release; 7] = [V0_1_0, V0_2_0, V0_3_0, V0_4_0, V0_5_0, V0_6_0, V0_7_0];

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

    let [.., latest] = RELEASES;
    let replay = format!("server/lms/tests/replay/{}.gz", latest.version);
    assert!(repository(&replay).exists(), "{replay} is missing");
    let level_row = vec!["level".to_owned(), latest.level.to_string()];
    assert!(read_tsv(&repository("proto/released-commands.tsv")).contains(&level_row), "{level_row:?} is missing");
}

#[test]
fn released_api_is_unchanged() {
    let current = contract_rows();
    let released =
        RELEASES.iter().flat_map(|release| read_tsv(&repository(&format!("proto/releases/{}.tsv", release.version))));
    let gone: Vec<_> = released.filter(|row| !current.contains(row)).collect();
    assert!(gone.is_empty(), "{} rows are gone or changed: {:?}", gone.len(), &gone[..gone.len().min(5)]);
}

/// A cluster that runs the current server on data written by the release.
struct ReleasedCluster {
    release: Release,
    dir: tempfile::TempDir,
    endpoints: String,
}

impl ReleasedCluster {
    fn start(release: Release) -> Self {
        let dir = tempfile::tempdir().expect("a temporary folder");
        let unpacked =
            Command::new("tar").arg("-xzf").arg(release.file("term.tar.gz")).arg("-C").arg(dir.path()).output();
        RunResult::new("tar".into(), unpacked.expect("tar starts")).ok();
        for node in 1..=3 {
            let config = dir.path().join(format!("node{node}/server.toml"));
            let text = fs::read_to_string(&config).expect("each node has a config file");
            fs::write(&config, text.replace("@DIR@", dir.path().to_str().expect("UTF-8")))
                .expect("the config is writable");
        }
        let mut stored = Self { release, dir, endpoints: String::new() };
        stored.script("start").ok();
        stored.script("address").ok().stdout.trim().clone_into(&mut stored.endpoints);
        stored
    }

    fn script(&self, command: &str) -> RunResult {
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("it is after 1970").as_millis();
        let back = i128::try_from(self.release.stored_at_ms).expect("small") - i128::try_from(now).expect("small");
        let mut script = lectern_tests::program::script("cluster");
        script.arg(command).arg("--dir").arg(self.dir.path());
        script.env("LECTERN_FAULT_CLOCK_OFFSET_MS", back.to_string());
        RunResult::new(format!("scripts/cluster {command}"), script.output().expect("the script starts"))
    }

    fn instructor(&self, args: &[&str]) -> RunResult {
        let account = self.dir.path().join("accounts/instructor");
        let mut program = Command::new(bin("lectern-instructor"));
        program.args(args).env("LECTERN_ENDPOINTS", &self.endpoints).stdin(Stdio::null());
        program.env("LECTERN_CONFIG_DIR", account.join("config")).env("LECTERN_STATE_DIR", account.join("state"));
        RunResult::new(format!("lectern-instructor {}", args.join(" ")), program.output().expect("the program starts"))
    }
}

impl Drop for ReleasedCluster {
    fn drop(&mut self) {
        self.script("stop");
    }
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

/// Runs the commands in `questions.tsv` on a release's stored data, and compares their output with the output that the
/// release gave.
fn check_term(release: Release) {
    // The nodes' addresses are part of the stored data, and releases can have the same ones.
    static ADDRESSES: Mutex<()> = Mutex::new(());
    let _addresses = ADDRESSES.lock().unwrap_or_else(PoisonError::into_inner);
    let stored = ReleasedCluster::start(release);
    let mut found = Vec::new();
    for row in read_tsv(&release.file("questions.tsv")) {
        let [file, command] = row.as_slice() else { panic!("two columns: {row:?}") };
        let expected =
            fs::read_to_string(release.file("term").join(file)).expect("each query has an expected output file");
        let mut args: Vec<&str> = command.split(' ').collect();
        if let Some(name) = file.strip_suffix(".sha256") {
            let folder = stored.dir.path().join(name);
            args.extend(["--dir", folder.to_str().expect("UTF-8")]);
            stored.instructor(&args);
            let script = "find \"$0\" -type f ! -name .lectern-folder | sort | xargs -r -d '\\n' sha256sum";
            let sums = Command::new("bash").current_dir(stored.dir.path()).args(["-c", script, name]).output();
            let sums = RunResult::new("sha256sum".into(), sums.expect("bash starts")).ok().stdout;
            assert_eq!(sums, expected, "the files that students submitted for {name}");
            continue;
        }
        let now = stored.instructor(&args).ok().stdout;
        collect_differences(&parse(&expected, file), &parse(&now, file), file, &mut found);
    }
    found.retain(|difference| !is_corrected(release, difference));
    assert!(found.is_empty(), "{} differences: {:#?}", found.len(), &found[..found.len().min(10)]);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_1_0_gives_same_output() {
    check_term(V0_1_0);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_2_0_gives_same_output() {
    check_term(V0_2_0);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_3_0_gives_same_output() {
    check_term(V0_3_0);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_4_0_gives_same_output() {
    check_term(V0_4_0);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_5_0_gives_same_output() {
    check_term(V0_5_0);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_6_0_gives_same_output() {
    check_term(V0_6_0);
}

#[test]
#[ignore = "needs the bundled RocksDB"]
fn data_from_0_7_0_gives_same_output() {
    check_term(V0_7_0);
}

/// Sends an update that omits the `bonus` setting, with the headers of various old and new clients. The setting must be
/// kept if the client is too old to know it. The update is sent to the leader and to each follower.
/// `scripts/settings-drill` runs this check with a real old program.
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
    wait::until("the newest feature level", TIMEOUT, || {
        (update(1, "lectern-cli/0.1.0", None) == Ok(true)).then_some(())
    });
    for node in 1..=3 {
        for (user_agent, contract, expected) in [
            ("lectern-cli/0.1.0", None, Ok(true)),
            ("lectern-cli/0.2.0", None, Ok(false)),
            ("grpc-python/1.51.1", None, Ok(false)),
            ("grpc-python/1.51.1", Some("0.1.0"), Ok(true)),
            ("grpc-python/1.51.1", Some("0.1.0 AssignmentGroupSettings.bonus"), Ok(false)),
            ("grpc-python/1.51.1", Some("newest"), Err(tonic::Code::InvalidArgument)),
        ] {
            assert_eq!(update(node, user_agent, contract), expected, "node {node}, {user_agent}, {contract:?}");
        }
    }
}
