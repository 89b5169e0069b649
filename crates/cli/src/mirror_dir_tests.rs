use super::*;
use crate::args::GlobalArgs;

/// Opens a session for an address that is never called.
fn session() -> Session {
    Session::open(&GlobalArgs { endpoints: vec!["127.0.0.1:1".into()], json: true, ..GlobalArgs::default() }).unwrap()
}

fn wanted(files: &[(&str, &str)]) -> Vec<Wanted> {
    let one =
        |(path, text): &(&str, &str)| Wanted { path: (*path).into(), content: Content::Bytes(text.as_bytes().into()) };
    files.iter().map(one).collect()
}

async fn hold(root: &Path, files: &[(&str, &str)]) -> Vec<(String, Became)> {
    let mut folder = MirrorDir::open(root, "tests").unwrap();
    folder.hold(wanted(files), ForceArg::default(), &session()).await.unwrap()
}

fn said(done: &[(String, Became)]) -> Vec<(&str, Became)> {
    done.iter().map(|(path, became)| (&**path, *became)).collect()
}

#[tokio::test]
async fn a_folder_follows_its_list_and_leaves_what_a_person_changed() {
    use Became::{Added, Removed, Unchanged, Updated, Yours};
    let dir = tempfile::tempdir().unwrap();
    let root = dir.path().join("kept");
    let first = hold(&root, &[("a", "1"), ("b/c", "1"), ("b/d", "1"), ("e", "1")]).await;
    assert_eq!(said(&first), [("a", Added), ("b/c", Added), ("b/d", Added), ("e", Added)]);
    fs::write(root.join("a"), "mine").unwrap();
    fs::write(root.join("e"), "mine, too").unwrap();
    fs::write(root.join("own"), "never given").unwrap();
    let second = hold(&root, &[("a", "2"), ("b/c", "2"), ("f", "1"), ("own", "given now")]).await;
    assert_eq!(
        said(&second),
        [("a", Yours), ("b/c", Updated), ("b/d", Removed), ("e", Yours), ("f", Added), ("own", Yours)]
    );
    let third = hold(&root, &[("a", "2"), ("f", "1")]).await;
    assert_eq!(said(&third), [("a", Yours), ("b/c", Removed), ("f", Unchanged)]);
    assert!(!root.join("b").exists(), "a folder that is empty goes with its last file");
    let read = |name: &str| fs::read_to_string(root.join(name)).unwrap();
    assert_eq!([read("a"), read("e"), read("own")], ["mine", "mine, too", "never given"]);
}

#[tokio::test]
async fn a_file_may_become_a_folder_and_a_folder_a_file() {
    let dir = tempfile::tempdir().unwrap();
    hold(dir.path(), &[("a", "1"), ("b/c", "1")]).await;
    hold(dir.path(), &[("a/x", "1"), ("b", "1")]).await;
    assert!(dir.path().join("a/x").is_file() && dir.path().join("b").is_file());
}

#[tokio::test]
async fn force_replaces_what_a_person_changed() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("a"), "mine").unwrap();
    let mut folder = MirrorDir::open(dir.path(), "tests").unwrap();
    let done = folder.hold(wanted(&[("a", "1")]), ForceArg { force: true }, &session()).await.unwrap();
    assert_eq!(said(&done), [("a", Became::Updated)]);
    assert_eq!(fs::read_to_string(dir.path().join("a")).unwrap(), "1");
}

#[test]
fn a_folder_is_kept_by_one_run_for_one_thing_and_outlives_a_broken_line() {
    let dir = tempfile::tempdir().unwrap();
    let mut folder = MirrorDir::open(dir.path(), "tests").unwrap();
    assert!(MirrorDir::open(dir.path(), "tests").is_err(), "another run is at work");
    folder.note("one", 1.into()).unwrap();
    drop(folder);
    assert!(MirrorDir::open(dir.path(), "other things").is_err());
    let journal = dir.path().join(JOURNAL);
    let said = fs::read_to_string(&journal).unwrap() + "\n{\"note\":{\"key\":\"tw";
    fs::write(&journal, said).unwrap();
    let mut folder = MirrorDir::open(dir.path(), "tests").unwrap();
    folder.note("three", 3.into()).unwrap();
    drop(folder);
    let folder = MirrorDir::open(dir.path(), "tests").unwrap();
    assert_eq!(
        (folder.noted("one"), folder.noted("two"), folder.noted("three")),
        (Some(&1.into()), None, Some(&3.into()))
    );
}
