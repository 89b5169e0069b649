//! Warns before a submission that lacks a file which its tests use.
//!
//! The warning needs no call. It names only files that the student can see in the assignment.

use std::collections::BTreeSet;

use lectern_diagnosis::is_archive;
use lectern_proto::v1;

use crate::bundle::renamed_files;
use crate::bundle::test_files::{file_name, name_some};
use crate::text;
use crate::text::languages::is_code;

/// The number of files that are looked for. A server lists no more.
const MAX_EXPECTED: usize = 50;
/// The number of renamed files that a warning names.
const MAX_RENAMED: usize = 3;

/// Returns the warning about a submission with these paths, if it needs one.
pub fn warning<'a>(assignment: &v1::Assignment, submitted: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let submitted: Vec<&str> = submitted.into_iter().collect();
    if !assignment.has_checker || submitted.is_empty() {
        return None;
    }

    // Without the server's list, any starter file may be a helper that nobody has to submit.
    let is_listed = !assignment.expected_files.is_empty();
    let attached = || assignment.attachments.iter().map(|file| file.name.as_str());
    let expected: Vec<&str> = if is_listed {
        assignment.expected_files.iter().map(String::as_str).collect()
    } else {
        attached().filter(|name| is_code(name)).collect()
    };

    let present: BTreeSet<&str> = submitted.iter().copied().map(file_name).collect();
    let known: BTreeSet<&str> = attached().chain(expected.iter().copied()).map(file_name).collect();
    let strays: Vec<&str> = submitted.iter().copied().filter(|path| !known.contains(file_name(path))).collect();

    let mut sentences = Vec::new();
    let mut missing = Vec::new();
    for path in expected.into_iter().take(MAX_EXPECTED) {
        let is_present = present.contains(file_name(path));
        // A browser saves a second download beside the first.
        let candidates = strays.iter().copied().filter(|stray| !is_present || stray.contains(")."));
        match renamed_files::find(path, candidates).filter(|_| sentences.len() < MAX_RENAMED) {
            Some(stray) if is_present => sentences.push(format!("The tests use {path}, not {stray}.")),
            Some(stray) => sentences.push(format!("{path} is missing. Rename {stray} if it is that file.")),
            None if is_present => {}
            None => missing.push(path),
        }
    }

    let is_only_archive = matches!(strays[..], [only] if submitted.len() == 1 && is_archive(only));
    if is_listed && !missing.is_empty() {
        let verb = if missing.len() == 1 { "is" } else { "are" };
        let advice = if is_only_archive { " Submit the files, not their archive." } else { "" };
        sentences.push(format!("{} {verb} missing.{advice}", name_some(&missing)));
    }
    (!sentences.is_empty()).then(|| text::clean(&sentences.join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assignment(expected: &[&str]) -> v1::Assignment {
        let attach = |name: &str| v1::FileRef { name: name.into(), ..Default::default() };
        v1::Assignment {
            has_checker: true,
            attachments: ["src/hw2.py", "hw2_util.py", "shapes.py"].map(attach).into(),
            expected_files: expected.iter().map(|name| (*name).to_owned()).collect(),
            ..Default::default()
        }
    }

    #[test]
    fn names_missing_and_renamed_files() {
        let listed = assignment(&["src/hw2.py", "shapes.py"]);
        for (submitted, expected) in [
            (&["hw2.py", "shapes.py"][..], None),
            (&[], None),
            (&["hw2.py"], Some("shapes.py is missing.")),
            (&["hw2_util.py", "shapes.py"], Some("src/hw2.py is missing.")),
            (&["hw2 (1).py", "shapes.py"], Some("src/hw2.py is missing. Rename hw2 (1).py if it is that file.")),
            (&["hw2.py", "hw2 (1).py", "shapes.py"], Some("The tests use src/hw2.py, not hw2 (1).py.")),
            (&["work.zip"], Some("shapes.py, src/hw2.py are missing. Submit the files, not their archive.")),
        ] {
            assert_eq!(warning(&listed, submitted.iter().copied()).as_deref(), expected, "{submitted:?}");
        }
    }

    /// Tests that were set before release 0.8.0 have no list.
    #[test]
    fn without_a_list_only_a_renamed_file_is_named() {
        let unlisted = assignment(&[]);
        assert_eq!(warning(&unlisted, ["hw2.py"]), None);
        assert!(warning(&unlisted, ["HW2.py"]).unwrap().starts_with("src/hw2.py is missing."));

        assert_eq!(warning(&v1::Assignment { has_checker: false, ..unlisted }, ["HW2.py"]), None);
    }
}
