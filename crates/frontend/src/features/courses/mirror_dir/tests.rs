use super::*;
use crate::session::args::GlobalArgs;

/// Opens a session with a dummy address. These tests make no network calls.
fn session() -> Session {
    Session::open(&GlobalArgs { endpoints: vec!["127.0.0.1:1".into()], json: true, ..GlobalArgs::default() }).unwrap()
}

fn wanted(files: &[(&str, &str)]) -> Vec<MirrorFile> {
    let one = |(path, text): &(&str, &str)| MirrorFile {
        path: (*path).into(),
        content: Content::Bytes(text.as_bytes().into()),
    };
    files.iter().map(one).collect()
}

async fn sync(root: &Path, files: &[(&str, &str)]) -> Vec<(String, SyncOutcome)> {
    let mut folder = MirrorDir::open(root, "tests").unwrap();
    folder.sync(wanted(files), ForceArg::default(), &session()).await.unwrap()
}

fn outcomes(done: &[(String, SyncOutcome)]) -> Vec<(&str, SyncOutcome)> {
    done.iter().map(|(path, became)| (&**path, *became)).collect()
}

#[tokio::test]
async fn sync_preserves_user_changes() {
    use SyncOutcome::{Added, Removed, Unchanged, Updated, UserModified};
    let dir = tempfile::tempdir().unwrap();
    let root = dir.path().join("kept");
    let first = sync(&root, &[("a", "1"), ("b/c", "1"), ("b/d", "1"), ("e", "1")]).await;
    assert_eq!(outcomes(&first), [("a", Added), ("b/c", Added), ("b/d", Added), ("e", Added)]);
    fs::write(root.join("a"), "mine").unwrap();
    fs::write(root.join("e"), "mine, too").unwrap();
    fs::write(root.join("own"), "never given").unwrap();
    let second = sync(&root, &[("a", "2"), ("b/c", "2"), ("f", "1"), ("own", "given now")]).await;
    assert_eq!(
        outcomes(&second),
        [
            ("a", UserModified),
            ("b/c", Updated),
            ("b/d", Removed),
            ("e", UserModified),
            ("f", Added),
            ("own", UserModified)
        ]
    );
    let third = sync(&root, &[("a", "2"), ("f", "1")]).await;
    assert_eq!(outcomes(&third), [("a", UserModified), ("b/c", Removed), ("f", Unchanged)]);
    assert!(!root.join("b").exists(), "the emptied directory is removed");
    let read = |name: &str| fs::read_to_string(root.join(name)).unwrap();
    assert_eq!([read("a"), read("e"), read("own")], ["mine", "mine, too", "never given"]);
}

#[tokio::test]
async fn files_and_folders_can_swap_paths() {
    let dir = tempfile::tempdir().unwrap();
    sync(dir.path(), &[("a", "1"), ("b/c", "1")]).await;
    sync(dir.path(), &[("a/x", "1"), ("b", "1")]).await;
    assert!(dir.path().join("a/x").is_file() && dir.path().join("b").is_file());
}

#[tokio::test]
async fn force_overwrites_user_changes() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("a"), "mine").unwrap();
    let mut folder = MirrorDir::open(dir.path(), "tests").unwrap();
    let done = folder.sync(wanted(&[("a", "1")]), ForceArg { force: true }, &session()).await.unwrap();
    assert_eq!(outcomes(&done), [("a", SyncOutcome::Updated)]);
    assert_eq!(fs::read_to_string(dir.path().join("a")).unwrap(), "1");
}

/// Opening the folder fails if another run holds the lock, or if the folder was created with a different label. A
/// truncated journal line is skipped.
#[test]
fn journal_is_exclusive_and_survives_truncation() {
    let dir = tempfile::tempdir().unwrap();
    let mut folder = MirrorDir::open(dir.path(), "tests").unwrap();
    assert!(MirrorDir::open(dir.path(), "tests").is_err(), "another run holds the lock");
    folder.set_note("one", 1.into()).unwrap();
    drop(folder);
    assert!(MirrorDir::open(dir.path(), "other things").is_err());
    let journal = dir.path().join(JOURNAL);
    let truncated = fs::read_to_string(&journal).unwrap() + "\n{\"note\":{\"key\":\"tw";
    fs::write(&journal, truncated).unwrap();
    let mut folder = MirrorDir::open(dir.path(), "tests").unwrap();
    folder.set_note("three", 3.into()).unwrap();
    drop(folder);
    let folder = MirrorDir::open(dir.path(), "tests").unwrap();
    assert_eq!(
        (folder.get_note("one"), folder.get_note("two"), folder.get_note("three")),
        (Some(&1.into()), None, Some(&3.into()))
    );
}
