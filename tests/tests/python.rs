//! Tests the Python client in docs/reference/api.md: compiles the `.proto` files with protoc and runs the example.

use std::fs;
use std::path::Path;
use std::process::Command;

use lectern_tests::{Class, Cluster, RunResult};

#[test]
#[ignore = "needs python3"]
fn python_example_lists_courses() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let folder = tempfile::tempdir().expect("a temporary folder");
    let guide = fs::read_to_string(root.join("docs/reference/api.md")).expect("docs/reference/api.md is readable");
    let program = guide
        .split("```python\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .expect("the guide has a Python example");
    fs::write(folder.path().join("courses.py"), program).expect("the folder is writable");
    let mut protoc = Command::new("bash");
    protoc.current_dir(&root).env("OUT", folder.path());
    protoc.args(["-c", "protoc --proto_path=proto --python_out=\"$OUT\" proto/lectern/v1/*.proto"]);
    RunResult::of(&mut protoc).ok();

    let class = Class::with_cluster(Cluster::bootstrap(1));
    let mut client = Command::new("python3");
    client.arg(folder.path().join("courses.py"));
    client.env("LECTERN_ENDPOINTS", class.cluster.endpoints()).env("LECTERN_TOKEN", class.student.token("python"));
    // scripts/test installs `grpcio` into this folder.
    if let Some(packages) = std::env::var_os("LECTERN_TEST_PYTHON_PACKAGES") {
        client.env("PYTHONPATH", packages);
    }
    let ran = RunResult::of(&mut client);
    assert!(!ran.stderr.contains("No module named 'grpc'"), "run `pip install grpcio protobuf` first, or scripts/test");
    assert_eq!(ran.ok().stdout, "cs101 Invariants\n");
}
