//! Validates the ref updates of a push and selects the commit to submit.

use crate::session::{Error, Result, output};

/// The branches that can be submitted. These are git's default branch names.
const BRANCHES: [&str; 2] = ["main", "master"];

/// A ref update, which git passes to the `pre-receive` hook as one line of input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Update<'a> {
    /// The id of the commit that the ref will point to.
    new: &'a str,
    /// The full name of the ref, such as `refs/heads/main`.
    name: &'a str,
}

/// Returns the id of the commit to submit, given the input of the `pre-receive` hook.
///
/// Rejects branches other than `main` and `master`, so that nobody submits an experiment by accident. Tags pushed along
/// with the branch are ignored, since some users configure git to include tags in every push.
pub fn commit(updates: &str) -> Result<&str> {
    let updates: Option<Vec<Update<'_>>> = updates.lines().map(parse_update).collect();
    let updates = updates.ok_or_else(|| Error::usage("git runs this program as its pre-receive hook"))?;
    if updates.iter().any(|update| update.new.bytes().all(|digit| digit == b'0')) {
        return refuse("a push cannot delete a submission".into());
    }
    let (tags, others): (Vec<Update<'_>>, Vec<Update<'_>>) =
        updates.into_iter().partition(|update| update.name.starts_with("refs/tags/"));
    match (&*others, tags.is_empty()) {
        ([], _) => refuse("a tag is not submitted; push your branch: git push REMOTE main".into()),
        ([one], no_tags) => {
            let Some(branch) = one.name.strip_prefix("refs/heads/") else {
                return refuse(format!("{} is not a branch; push your branch: git push REMOTE main", one.name));
            };
            if !BRANCHES.contains(&branch) {
                return refuse(format!("only main is submitted. To submit {branch}: git push REMOTE {branch}:main"));
            }
            if !no_tags {
                output::note("Tags are not part of a submission.");
            }
            Ok(one.new)
        }
        _ => refuse("a push submits one branch; name it: git push REMOTE main".into()),
    }
}

/// Returns true if the push updates the branch `master`.
pub fn is_to_master(updates: &str) -> bool {
    updates.lines().filter_map(parse_update).any(|update| update.name == "refs/heads/master")
}

/// Parses a ref update line: `OLD NEW NAME`.
fn parse_update(line: &str) -> Option<Update<'_>> {
    let mut parts = line.splitn(3, ' ').skip(1);
    let (new, name) = (parts.next()?, parts.next()?);
    let is_id = new.len() >= 40 && new.bytes().all(|digit| digit.is_ascii_hexdigit());
    is_id.then_some(Update { new, name })
}

fn refuse<T>(message: String) -> Result<T> {
    Err(Error::invalid_input(message))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const ZERO_ID: &str = "0000000000000000000000000000000000000000";
    const COMMIT: &str = "2be396420af1c9de0000000000000000deadbeef";

    fn pushed(names: &[&str]) -> std::result::Result<String, String> {
        let lines: Vec<String> = names.iter().map(|name| format!("{ZERO_ID} {COMMIT} {name}")).collect();
        commit(&lines.join("\n")).map(str::to_owned).map_err(|error| error.to_string())
    }

    #[test]
    fn accepts_main_with_or_without_tags() {
        for names in [&["refs/heads/main"][..], &["refs/heads/master"], &["refs/tags/v1", "refs/heads/main"]] {
            assert_eq!(pushed(names).as_deref(), Ok(COMMIT), "{names:?}");
        }
    }

    #[test]
    fn rejects_other_refs_and_deletions() {
        for (names, expected) in [
            (&["refs/heads/try/this"][..], "git push REMOTE try/this:main"),
            (&["refs/tags/v1"], "a tag is not submitted"),
            (&["refs/notes/commits"], "refs/notes/commits is not a branch"),
            (&["refs/heads/main", "refs/heads/try"], "a push submits one branch"),
            (&["refs/heads/main", "refs/heads/master"], "a push submits one branch"),
        ] {
            let refused = pushed(names).unwrap_err();
            assert!(refused.contains(expected), "{names:?}: {refused}");
        }
        let deletion = format!("{COMMIT} {ZERO_ID} refs/heads/main");
        assert!(commit(&deletion).unwrap_err().to_string().contains("cannot delete"));
    }

    proptest! {
        #[test]
        fn returned_commit_is_always_hex_id(text in "([0-9a-f]{40} ?|refs/heads/main|[a-z -]{0,9}|\n){0,9}") {
            if let Ok(commit) = commit(&text) {
                prop_assert!(commit.len() >= 40 && commit.bytes().all(|digit| digit.is_ascii_hexdigit()));
            }
        }
    }
}
