use lectern_lms::lookup::CLUSTER_KEY;
use lectern_lms::{Change, Store, Table, encode};
use lectern_proto::internal::v1::{ClusterRecord, TokenRecord};
use lectern_raft::eraftpb::ConfState;
use lectern_raft::{Replica, decode_conf_state, encode_conf_state};

use super::super::prune::{Retention, prune};
use super::super::restore::{RestoreOptions, restore};
use super::super::storage::Folder;
use super::super::verify::{Extent, Selection, verify};
use super::*;
use crate::init::{self, Genesis};
use crate::store::testing::{bootstrap_node, noise, open_log, open_state, put};
use crate::store::{AppliedMeta, DataDir, DataDirError, INITIAL_STATE, StateWrite, StoppedNode, disk_space};

const PASSPHRASE: &[u8] = b"a passphrase for tests";
/// Selects the newest backup. `accept_loss` is needed because a backup of a stopped node is never confirmed by a
/// majority.
const NEWEST_ACCEPTING_LOSS: RestoreOptions<'_> = RestoreOptions { backup: None, accept_loss: true };

/// A stopped node with some applied state, and a backup repository.
struct Fixture {
    temp: tempfile::TempDir,
    storage: Folder,
    cluster_id: String,
}

impl Fixture {
    fn new(feature_level: u32) -> Self {
        let temp = tempfile::tempdir().unwrap();
        let genesis = bootstrap_node(&temp.path().join("node"));
        let fixture =
            Self { storage: Folder::new(&temp.path().join("repository")), temp, cluster_id: genesis.cluster_id };
        Repository::init(&fixture.storage, PASSPHRASE).unwrap();
        let now_ms = 1_790_000_000_000;
        let cluster = ClusterRecord {
            cluster_id: fixture.cluster_id.clone(),
            feature_level,
            now_ms,
            founded_at_ms: 1,
            last_migration: 0,
        };
        let token = TokenRecord { token_id: vec![7; 32], ..TokenRecord::default() };
        fixture.write(
            2,
            vec![
                put(Table::Cluster, CLUSTER_KEY.as_bytes(), &encode(&cluster)),
                put(Table::Tokens, &[7; 32], &encode(&token)),
                put(Table::Chunks, b"first", &vec![1; 200_000]),
            ],
        );
        fixture
    }

    fn node(&self) -> PathBuf {
        self.temp.path().join("node")
    }

    fn repository(&self) -> PathBuf {
        self.temp.path().join("repository")
    }

    /// Simulates the node running briefly and applying `changes` as entry `index`.
    fn write(&self, index: u64, changes: Vec<Change>) {
        let data = DataDir::lock(&self.node()).unwrap();
        let state = open_state(&data.state(INITIAL_STATE));
        let conf_state = encode_conf_state(&ConfState { voters: vec![1], ..ConfState::default() });
        let meta = AppliedMeta { index, term: 1, conf_state, chain: [9; 32], ..AppliedMeta::default() };
        state.write(&StateWrite { changes, meta, members: None }).unwrap();
        state.sync().unwrap();
    }

    fn back_up(&self) -> Created {
        create(&self.node(), &self.storage, PASSPHRASE, CreateOptions::default()).unwrap()
    }

    /// Adds a backup that no node has made.
    fn add_manifest(&self, manifest: &Manifest) {
        Repository::open(&self.storage, PASSPHRASE, Access::Write).unwrap().add_manifest(manifest).unwrap();
    }

    fn restore_to(&self, name: &str) -> Result<PathBuf, BackupError> {
        let (data, member) =
            (self.temp.path().join(name), init::parse_member("5=127.0.5.9:7601,127.0.5.9:7600").unwrap());
        restore(&self.storage, PASSPHRASE, NEWEST_ACCEPTING_LOSS, &data, member).map(|_| data)
    }

    fn newest_is_valid(&self) -> bool {
        let results = verify(&self.storage, PASSPHRASE, Selection::Newest, self.temp.path()).unwrap();
        assert_eq!(results.len(), 1);
        results[0].outcome.is_ok()
    }

    /// Returns the paths of the repository's encrypted objects, largest first.
    fn objects(&self) -> Vec<PathBuf> {
        let dirs = fs::read_dir(self.repository().join("objects")).unwrap();
        let mut files: Vec<PathBuf> =
            dirs.flat_map(|dir| fs::read_dir(dir.unwrap().path()).unwrap()).map(|file| file.unwrap().path()).collect();
        files.sort_by_key(|path| std::cmp::Reverse(fs::metadata(path).unwrap().len()));
        files
    }
}

#[test]
#[ignore = "slow"]
fn scheduled_verification_reads_only_new_files() {
    let node = Fixture::new(1);
    let scheduled = || {
        let selection = Selection::NewFiles("7d".parse().unwrap());
        let mut results = verify(&node.storage, PASSPHRASE, selection, node.temp.path()).unwrap();
        results.remove(0).outcome.map(|verified| verified.extent)
    };
    let add_noise = |index: u64, bytes: usize| {
        node.write(index, vec![put(Table::Chunks, &index.to_le_bytes(), &noise(index, bytes))]);
        node.back_up();
    };

    add_noise(3, 2_000_000);
    assert!(matches!(scheduled(), Ok(Extent::Complete { .. })), "nothing was verified before");

    add_noise(4, 300_000);
    assert!(matches!(scheduled(), Ok(Extent::NewFiles { bytes: 300_000..1_000_000, .. })));

    fs::remove_file(&node.objects()[0]).unwrap();
    node.back_up();
    assert!(matches!(scheduled(), Ok(Extent::Complete { .. })), "an old file was stored again");

    add_noise(5, 3_000_000);
    fs::write(&node.objects()[0], "damaged").unwrap();
    assert!(scheduled().is_err() && failures::any(&node.node()));
}

#[test]
#[ignore = "slow"]
fn only_new_data_is_stored_by_later_backups() {
    let node = Fixture::new(1);
    let first = node.back_up();
    assert_eq!((first.manifest.index, first.manifest.added_bytes > 0), (2, true));
    let again = node.back_up();
    assert_eq!((again.added_files, again.manifest.added_bytes), (0, 0), "nothing has changed");
    assert_eq!(again.manifest.files, first.manifest.files);
    node.write(3, vec![put(Table::Chunks, b"second", &noise(0, 300_000))]);
    let third = node.back_up();
    assert_eq!(third.manifest.index, 3);
    let added = third.manifest.added_bytes;
    assert!((300_000..500_000).contains(&added), "{added}");
    let reread =
        create(&node.node(), &node.storage, PASSPHRASE, CreateOptions { reread: true, interval: None }).unwrap();
    assert_eq!((reread.added_files, &reread.manifest.files), (0, &third.manifest.files));
    let results = verify(&node.storage, PASSPHRASE, Selection::All, node.temp.path()).unwrap();
    let extents: Vec<_> = results.into_iter().map(|result| result.outcome.unwrap().extent).collect();
    assert_eq!(extents, [3, 3, 4, 4].map(|rows| Extent::Complete { rows }));
    let mut names = fs::read_dir(node.temp.path()).unwrap().map(|entry| entry.unwrap().file_name());
    assert!(names.all(|name| !name.to_string_lossy().contains("verify")));
}

#[test]
fn node_can_delete_files_during_backup() {
    let node = Fixture::new(1);
    // Reopening the database moves the earlier records into immutable files.
    node.write(3, vec![put(Table::Chunks, b"second", &vec![2; 200_000])]);
    let repository = Repository::open(&node.storage, PASSPHRASE, Access::Write).unwrap();
    let start_backup = |max_open_files| PendingBackup::start(&repository, &node.node(), false, max_open_files).unwrap();
    let locking_backup = start_backup(RESERVED_DESCRIPTORS);
    assert!(
        matches!(DataDir::lock(&node.node()), Err(DataDirError::Locked(_))),
        "a low open-file limit makes the backup hold the lock"
    );
    drop(locking_backup);
    let pending = start_backup(u64::MAX);
    assert!(!pending.remaining.is_empty());
    node.write(4, Vec::new());
    fs::remove_dir_all(node.node().join("state")).unwrap();
    assert_eq!(pending.finish().unwrap().manifest.index, 3);
    drop(repository);
    assert!(node.newest_is_valid());
}

/// A new backup must count as the newest even if an earlier one was made while the clock was ahead.
#[test]
#[ignore = "slow"]
fn new_backup_sorts_after_future_dated_backup() {
    let node = Fixture::new(1);
    let ahead = Manifest { id: "7ZZZZZZZZZZZZZZZZZZZZZZZZA".into(), ..node.back_up().manifest };
    node.add_manifest(&ahead);
    let latest = node.back_up().manifest;
    prune(&node.storage, PASSPHRASE, Retention::newest(1)).unwrap();
    let repository = Repository::open(&node.storage, PASSPHRASE, Access::Read).unwrap();
    assert_eq!(repository.backups().unwrap(), [latest.id]);
}

#[test]
fn backup_ignores_stray_files() {
    let node = Fixture::new(1);
    fs::write(node.node().join("state").join(INITIAL_STATE).join(".DS_Store"), "of a file manager").unwrap();
    node.back_up();
    assert!(node.newest_is_valid());
}

/// The restored node keeps the tables, but has a new cluster id and no tokens.
#[test]
fn restore_creates_new_single_node_cluster() {
    let node = Fixture::new(1);
    node.back_up();
    let data = node.restore_to("restored").unwrap();
    let stopped = StoppedNode::open(&data).unwrap();
    let identity = stopped.view.identity.clone();
    assert_ne!(identity.cluster_id, node.cluster_id);
    assert_eq!((identity.node, stopped.view.truncated, stopped.view.last), (5, (2, 1), 2));
    let state = stopped.state().unwrap().unwrap();
    let meta = state.meta().unwrap();
    assert_eq!((meta.index, meta.term), (2, 1));
    assert_ne!(meta.chain, [9; 32]);
    let conf_state = decode_conf_state(&meta.conf_state).unwrap();
    assert_eq!(conf_state.voters, [5]);
    let tables = state.newest();
    assert_eq!(lookup::cluster(&tables).unwrap().cluster_id, identity.cluster_id);
    assert_eq!(lookup::predecessors(&tables).unwrap(), [node.cluster_id.as_str()]);
    assert_eq!(tables.value(Table::Chunks, b"first").unwrap(), Some(vec![1; 200_000]));
    assert_eq!(tables.value(Table::Tokens, &[7; 32]).unwrap(), None);
    let genesis = Genesis::load(&data.join("genesis.json")).unwrap();
    assert_eq!(genesis.cluster_id, identity.cluster_id);
    // The replica only opens if the log is consistent with the state.
    drop(tables);
    drop((state, stopped));
    let log = open_log(&data.join("log"));
    let applied = lectern_raft::Applied { index: 2, term: 1, conf_state, origin: crate::conversion::FOUNDING };
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    Replica::open(lectern_raft::Config::new(identity), log, applied, 1, &logger, 0).unwrap();
}

#[test]
#[ignore = "slow"]
fn drill_from_old_backup_replaces_no_newer_one() {
    let node = Fixture::new(1);
    node.back_up();
    let drill = node.restore_to("drill").unwrap();
    let (cluster_id, now_ms) = (node.cluster_id.clone(), 1_790_086_400_000);
    let next_day = ClusterRecord { cluster_id, feature_level: 1, now_ms, founded_at_ms: 1, last_migration: 0 };
    node.write(3, vec![put(Table::Cluster, CLUSTER_KEY.as_bytes(), &encode(&next_day))]);
    let real = node.back_up().manifest;
    let of_drill = create(&drill, &node.storage, PASSPHRASE, CreateOptions::default()).unwrap();
    assert_eq!(of_drill.other_cluster, Some(real.cluster_id));
    let pruned = prune(&node.storage, PASSPHRASE, Retention::newest(1)).unwrap();
    assert_eq!((pruned.clusters, pruned.backups.contains(&real.id)), (2, false));
}

#[test]
fn restores_backup_taken_during_writes() {
    let node = Fixture::new(lectern_proto::FORMAT);
    let state_of = |data: &DataDir| open_state(&data.state(INITIAL_STATE));
    // Simulate entry 3 being applied during a checkpoint. The tables were flushed at entry 2, before entry 3 was
    // applied. The checkpoint's files were listed after entry 3 was applied, so they record 3 as the highest applied
    // index.
    node.write(3, Vec::new());
    state_of(&DataDir::lock(&node.node()).unwrap()).save_highest_applied().unwrap();
    node.write(2, Vec::new());
    assert_eq!(state_of(&DataDir::lock(&node.node()).unwrap()).highest_applied().unwrap(), 3);
    node.back_up();
    let data = DataDir::lock(&node.restore_to("restored").unwrap()).unwrap();
    let log = open_log(&data.root().join("log"));
    lectern_raft::require_applied(&log, state_of(&data).highest_applied().unwrap()).unwrap();
}

#[test]
#[ignore = "slow"]
fn failed_restore_creates_no_node() {
    let node = Fixture::new(1);
    assert!(matches!(node.restore_to("a"), Err(BackupError::NoBackups(_))));
    node.back_up();
    fs::create_dir(node.temp.path().join("full")).unwrap();
    fs::write(node.temp.path().join("full").join("thesis.txt"), "mine").unwrap();
    assert!(matches!(node.restore_to("full"), Err(BackupError::NotEmpty(_))));
    let member = init::parse_member(init::DEFAULT_MEMBER).unwrap();
    let wrong =
        restore(&node.storage, b"another passphrase", NEWEST_ACCEPTING_LOSS, &node.temp.path().join("b"), member);
    assert!(matches!(wrong, Err(BackupError::WrongPassphrase(_))));
    let object = node.objects().remove(0);
    let mut bytes = fs::read(&object).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    fs::write(&object, bytes).unwrap();
    let problem = node.restore_to("c").unwrap_err().to_string();
    assert!(problem.contains(object.to_str().unwrap()) && problem.contains("damaged"), "{problem}");
    assert!(StoppedNode::open(&node.temp.path().join("c")).is_err(), "a partly restored directory can't be opened");
    assert!(!node.newest_is_valid());
}

#[test]
fn restore_rejects_newer_backup_with_less_data() {
    let node = Fixture::new(1);
    let complete = Manifest { id: "7ZZZZZZZZZZZZZZZZZZZZZZZZA".into(), confirmed: true, ..node.back_up().manifest };
    let stale = Manifest { id: "7ZZZZZZZZZZZZZZZZZZZZZZZZB".into(), index: 1, confirmed: false, ..complete.clone() };
    node.add_manifest(&complete);
    node.add_manifest(&stale);
    let restored = |backup: Option<&str>| {
        let member = init::parse_member(init::DEFAULT_MEMBER).unwrap();
        let choice = RestoreOptions { backup, accept_loss: false };
        restore(&node.storage, PASSPHRASE, choice, &node.temp.path().join("restored"), member)
    };
    let refused = restored(None).unwrap_err().to_string();
    assert!(refused.contains("7ZZZZZZZZZZZZZZZZZZZZZZZZA has more data: it ends at entry 2 (confirmed)"), "{refused}");
    assert_eq!(restored(Some(complete.id.as_str())).unwrap().manifest, complete);
}

#[test]
fn verify_and_restore_require_enough_free_space() {
    let node = Fixture::new(1);
    let mut huge = Manifest { id: "7ZZZZZZZZZZZZZZZZZZZZZZZZA".into(), ..node.back_up().manifest };
    huge.files[0].bytes = 1 << 60;
    node.add_manifest(&huge);
    let verified = verify(&node.storage, PASSPHRASE, Selection::Newest, node.temp.path());
    assert!(matches!(verified, Err(BackupError::InsufficientSpace { .. })));
    assert!(matches!(node.restore_to("restored"), Err(BackupError::InsufficientSpace { .. })));
}

#[test]
fn backup_requires_enough_free_space_in_repository() {
    let node = Fixture::new(1);
    let (free, _) = disk_space(node.temp.path());
    // The sparse file takes up no disk space, but its length equals the disk's free space.
    let huge = File::create(node.node().join("state").join(INITIAL_STATE).join("vast")).unwrap();
    huge.set_len(free).unwrap();
    let result = create(&node.node(), &node.storage, PASSPHRASE, CreateOptions::default());
    assert!(matches!(result, Err(BackupError::InsufficientSpace { .. })));
}

#[test]
#[ignore = "slow"]
fn each_backup_is_verified_separately() {
    let node = Fixture::new(1);
    let first = node.back_up().manifest;
    let second = node.back_up().manifest;
    fs::write(node.repository().join("backups").join(&second.id), "damaged").unwrap();
    let results = verify(&node.storage, PASSPHRASE, Selection::All, node.temp.path()).unwrap();
    let good: Vec<(&str, bool)> = results.iter().map(|result| (result.id.as_str(), result.outcome.is_ok())).collect();
    assert_eq!(good, [(first.id.as_str(), true), (second.id.as_str(), false)]);
    assert!(!node.newest_is_valid());
}

#[test]
fn restore_rejects_newer_feature_level() {
    let newer = Fixture::new(lectern_proto::FORMAT + 1);
    newer.back_up();
    assert!(matches!(newer.restore_to("a"), Err(BackupError::UnsupportedVersion { .. })));
}

#[test]
fn backup_fails_if_state_is_missing_or_from_another_cluster() {
    let node = Fixture::new(1);
    let backup_error = || create(&node.node(), &node.storage, PASSPHRASE, CreateOptions::default()).unwrap_err();
    let other_cluster = ClusterRecord { cluster_id: "another".into(), ..ClusterRecord::default() };
    node.write(3, vec![put(Table::Cluster, CLUSTER_KEY.as_bytes(), &encode(&other_cluster))]);
    assert!(matches!(backup_error(), BackupError::Damaged { .. }));
    fs::remove_dir_all(node.node().join("state")).unwrap();
    assert!(backup_error().to_string().contains("no state yet"));
    let nowhere = create(&node.temp.path().join("nowhere"), &node.storage, PASSPHRASE, CreateOptions::default());
    assert!(matches!(nowhere, Err(BackupError::Disk(_))));
}

#[test]
#[ignore = "slow"]
fn interrupted_backup_leaves_other_backups_intact() {
    let node = Fixture::new(1);
    let first = node.back_up();
    // Simulate a backup that was killed after storing one object and while writing another.
    let repository = Repository::open(&node.storage, PASSPHRASE, Access::Write).unwrap();
    repository.store(&mut &b"of no backup"[..]).unwrap();
    drop(repository);
    fs::write(node.repository().join("partial").join("half"), "half").unwrap();
    assert!(node.newest_is_valid());
    assert_eq!(node.back_up().manifest.files, first.manifest.files);
    let pruned = prune(&node.storage, PASSPHRASE, Retention::newest(1)).unwrap();
    assert_eq!((pruned.backups.len(), pruned.files), (1, 1));
    assert!(node.newest_is_valid());
}

#[test]
#[ignore = "slow"]
fn restore_asks_which_cluster() {
    let real = Fixture::new(1);
    let backup = real.back_up().manifest;
    let empty = Fixture::new(1);
    let created = create(&empty.node(), &real.storage, PASSPHRASE, CreateOptions::default()).unwrap();
    assert_eq!(created.other_cluster.as_ref(), Some(&real.cluster_id));
    let restore = |backup| {
        let member = init::parse_member(init::DEFAULT_MEMBER).unwrap();
        let options = RestoreOptions { backup, accept_loss: true };
        restore(&real.storage, PASSPHRASE, options, &real.temp.path().join("restored"), member)
    };
    assert!(matches!(restore(None), Err(BackupError::SeveralClusters(list)) if list.contains(&backup.id)));
    assert_eq!(restore(Some(&backup.id)).unwrap().manifest.cluster_id, real.cluster_id);
}

#[test]
fn next_backup_replaces_damaged_files() {
    let node = Fixture::new(1);
    age::record(&node.node(), &node.storage, node.back_up().manifest.created_at_ms, None).unwrap();
    for object in node.objects() {
        fs::write(object, "damaged").unwrap();
    }
    let is_intact = || {
        let results = verify(&node.storage, PASSPHRASE, Selection::All, node.temp.path()).unwrap();
        results.iter().all(|result| result.outcome.is_ok())
    };
    let is_reported = || age::last(&node.node()).unwrap().is_damaged;
    assert!(!is_intact() && is_reported());
    node.back_up();
    assert!(!is_reported() && is_intact(), "the earlier backup is repaired too");
}

/// No verification has found the damage yet.
#[test]
fn truncated_object_is_stored_again() {
    let node = Fixture::new(1);
    node.write(3, vec![put(Table::Chunks, b"noise", &noise(0, 300_000))]);
    // Opening the state again moves the noise from RocksDB's log into an immutable file.
    node.write(4, Vec::new());
    let first = node.back_up().manifest;

    let object = File::options().write(true).open(&node.objects()[0]).unwrap();
    let bytes = object.metadata().unwrap().len();
    assert!(first.files.iter().any(|file| BackedUpFile::is_immutable(&file.name) && file.object_bytes == Some(bytes)));
    object.set_len(bytes - 1).unwrap();

    assert_eq!(node.back_up().added_files, 1);
    assert!(node.newest_is_valid());
}

/// Verifies all backups, and returns true if the node then reports damage.
fn reports_damage(node: &Fixture, passphrase: &[u8]) -> bool {
    let _either = verify(&node.storage, passphrase, Selection::All, node.temp.path());
    crate::backup::failures::any(&node.node())
}

#[test]
#[ignore = "slow"]
fn damaged_manifest_is_reported_until_deleted() {
    let node = Fixture::new(1);
    let first = node.back_up().manifest.id;
    fs::write(node.repository().join("backups").join(first), "damaged").unwrap();
    assert!(reports_damage(&node, PASSPHRASE));
    node.back_up();
    assert!(crate::backup::failures::any(&node.node()), "a new backup doesn't repair it");
    prune(&node.storage, PASSPHRASE, Retention::newest(1)).unwrap();
    assert!(!crate::backup::failures::any(&node.node()));
}

#[test]
fn damaged_header_is_reported_until_restored() {
    let node = Fixture::new(1);
    node.back_up();
    assert!(!reports_damage(&node, b"a mistyped passphrase"));
    let path = node.repository().join("repository.json");
    let header = fs::read_to_string(&path).unwrap();
    fs::write(&path, header.replace(r#"_id": "0"#, r#"_id": "1"#)).unwrap();
    assert!(reports_damage(&node, PASSPHRASE));
    fs::write(&path, header).unwrap();
    assert!(!reports_damage(&node, PASSPHRASE));
}

#[test]
#[ignore = "slow"]
fn both_histories_are_kept_until_one_is_dropped() {
    let node = Fixture::new(1);
    let first = node.back_up().manifest;
    // A backup that the node's disk has forgotten.
    let lost = Manifest { id: "7ZZZZZZZZZZZZZZZZZZZZZZZZA".into(), index: 3, is_journaled: true, ..first };
    node.add_manifest(&lost);
    node.write(9, Vec::new());

    assert_eq!(node.back_up().other_history.as_ref(), Some(&lost));
    assert!(matches!(node.restore_to("restored"), Err(BackupError::SeveralClusters(_))));

    let prune = |retention| prune(&node.storage, PASSPHRASE, retention);
    assert_eq!(prune(Retention::newest(1)).unwrap().kept, 2);
    assert!(prune(Retention { drop_cluster: Some(&node.cluster_id), ..Retention::newest(1) }).is_err());
    assert_eq!(history::noted_fork(&node.node()).unwrap().last_index, 3);

    let pruned = prune(Retention { drop_history: Some(&lost.id), ..Retention::newest(1) }).unwrap();
    assert_eq!(pruned.backups, [lost.id.as_str()]);
    assert_eq!(history::noted_fork(&node.node()), None);
}
