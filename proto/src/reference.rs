//! Generates the method reference in `docs/reference/api-methods.md` from the comments in the `.proto` files.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use prost::Message as _;
use prost_types::{FileDescriptorProto, FileDescriptorSet};

use crate::V1_DESCRIPTORS;

/// Field numbers from `descriptor.proto`. A comment's source location is a path of such numbers and list indexes.
const SERVICE: i32 = 6;
const METHOD: i32 = 2;

#[test]
fn method_reference_is_up_to_date() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/reference/api-methods.md");
    let expected = render_reference();
    if env::var_os("LECTERN_WRITE_GUIDES").is_some() {
        fs::write(&path, &expected).expect("the page can be written");
    }
    let written = fs::read_to_string(&path).unwrap_or_default();
    assert!(
        written == expected,
        "docs/reference/api-methods.md is out of date; LECTERN_WRITE_GUIDES=1 cargo test writes it"
    );
}

fn render_reference() -> String {
    let set = FileDescriptorSet::decode(V1_DESCRIPTORS).expect("the generated descriptors are valid");
    let mut page = String::from(
        "# Methods of the API\n\nRequests and responses are described in the linked files, beside each field. \
         [How to call them](api.md).\n",
    );
    for file in set.file.iter().filter(|file| file.package() == "lectern.v1") {
        for (index, service) in (0..).zip(&file.service) {
            let _ = write!(page, "\n## {}\n\n[{}](../../proto/{})", service.name(), file.name(), file.name());
            let about = comment(file, &[SERVICE, index]);
            let _ = writeln!(page, "{}{about}", if about.is_empty() { "" } else { ": " });
            let (mut table, mut plain) = (String::new(), Vec::new());
            for (number, method) in (0..).zip(&service.method) {
                let stream = if method.server_streaming() { " (stream)" } else { "" };
                match &*comment(file, &[SERVICE, index, METHOD, number]) {
                    "" => plain.push(format!("`{}`{stream}", method.name())),
                    about => drop(writeln!(table, "| `{}`{stream} | {about} |", method.name())),
                }
            }
            if !table.is_empty() {
                let _ = write!(page, "\n| method | |\n|---|---|\n{table}");
            }
            if !plain.is_empty() {
                let _ = writeln!(page, "\nThe names of these say what they do: {}.", plain.join(", "));
            }
        }
    }
    page
}

/// Returns the leading comment of the element at `path`, as a single line that is safe in a Markdown table.
fn comment(file: &FileDescriptorProto, path: &[i32]) -> String {
    let info = file.source_code_info.as_ref().expect("the build keeps comments");
    let location = info.location.iter().find(|location| location.path == path);
    let text = location.map_or_default(prost_types::source_code_info::Location::leading_comments);
    text.split_whitespace().collect::<Vec<_>>().join(" ").replace('|', "\\|")
}
