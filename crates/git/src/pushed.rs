//! The request of a push: the one commit to submit.

use lectern_cli::{Error, Result, output};

/// The branches that are submitted. Git calls the first branch of a new repository by one of these names.
const BRANCHES: [&str; 2] = ["main", "master"];

/// One line of what git tells its `pre-receive` hook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Update<'a> {
    /// The new commit.
    new: &'a str,
    /// The reference that is to name it: `refs/heads/main`.
    name: &'a str,
}

/// Returns the commit to submit, from what git tells its `pre-receive` hook.
///
/// A push of another branch is refused, so that nobody submits an experiment. Tags may come along: some people have git
/// push them always.
pub fn commit(updates: &str) -> Result<&str> {
    let updates: Option<Vec<Update<'_>>> = updates.lines().map(read).collect();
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

/// Reads `OLD NEW NAME`.
fn read(line: &str) -> Option<Update<'_>> {
    let mut parts = line.splitn(3, ' ').skip(1);
    let (new, name) = (parts.next()?, parts.next()?);
    let is_id = new.len() >= 40 && new.bytes().all(|digit| digit.is_ascii_hexdigit());
    is_id.then_some(Update { new, name })
}

fn refuse<T>(message: String) -> Result<T> {
    Err(Error::local_file(message))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const NONE: &str = "0000000000000000000000000000000000000000";
    const COMMIT: &str = "2be396420af1c9de0000000000000000deadbeef";

    fn pushed(names: &[&str]) -> std::result::Result<String, String> {
        let lines: Vec<String> = names.iter().map(|name| format!("{NONE} {COMMIT} {name}")).collect();
        commit(&lines.join("\n")).map(str::to_owned).map_err(|error| error.to_string())
    }

    #[test]
    fn the_main_branch_is_submitted_with_or_without_tags() {
        for names in [&["refs/heads/main"][..], &["refs/heads/master"], &["refs/tags/v1", "refs/heads/main"]] {
            assert_eq!(pushed(names).as_deref(), Ok(COMMIT), "{names:?}");
        }
    }

    #[test]
    fn everything_else_is_refused_with_what_to_do() {
        for (names, told) in [
            (&["refs/heads/try/this"][..], "git push REMOTE try/this:main"),
            (&["refs/tags/v1"], "a tag is not submitted"),
            (&["refs/notes/commits"], "refs/notes/commits is not a branch"),
            (&["refs/heads/main", "refs/heads/try"], "a push submits one branch"),
            (&["refs/heads/main", "refs/heads/master"], "a push submits one branch"),
        ] {
            let refused = pushed(names).unwrap_err();
            assert!(refused.contains(told), "{names:?}: {refused}");
        }
        let deletion = format!("{COMMIT} {NONE} refs/heads/main");
        assert!(commit(&deletion).unwrap_err().to_string().contains("cannot delete"));
    }

    proptest! {
        #[test]
        fn whatever_is_written_nothing_but_an_id_is_a_commit(text in "([0-9a-f]{40} ?|refs/heads/main|[a-z -]{0,9}|\n){0,9}") {
            if let Ok(commit) = commit(&text) {
                prop_assert!(commit.len() >= 40 && commit.bytes().all(|digit| digit.is_ascii_hexdigit()));
            }
        }
    }
}
