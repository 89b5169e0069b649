use lectern_proto::CHUNK_BYTES;
use lectern_proto::v1::{self, SubmissionType};

use crate::fixture::files::{bytes, chunk, declare};
use crate::fixture::{Class, HOUR_MS};
use crate::store::tables::Table;

const FILES: &[(&str, &[u8])] = &[("a", b"one"), ("b", b"two")];

fn class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.submission_types = vec![SubmissionType::Files.into()]);
    class
}

/// Returns how many chunks of each file a client would send.
fn missing(class: &Class, who: &str, pledge: &v1::Pledge) -> Vec<usize> {
    let request = v1::GetUploadRequest { upload_id: pledge.upload.clone().unwrap().upload_id };
    let upload = class.ask(who, &request).unwrap().upload.unwrap();
    upload.files.iter().map(|file| file.missing.len()).collect()
}

fn read(class: &Class, who: &str, file: &v1::FileRef) -> Option<Vec<u8>> {
    let request = v1::ReadFilesRequest { file_ids: vec![file.file_id.clone()] };
    class.ask(who, &request).unwrap().files.pop().map(|file| file.data)
}

#[test]
fn only_changed_files_are_sent() {
    let mut class = class();
    let large = bytes(1, 2 * CHUNK_BYTES + 5);
    class.submit_files("ada", "hw1", &[("large", &large), ("a", b"one"), ("b", b"two")]).unwrap();
    let pledge = class.pledge("ada", "hw1", &[("renamed", &large), ("a", b"one"), ("b", b"new")]).unwrap();
    assert_eq!(missing(&class, "ada", &pledge), [0, 0, 1]);
    assert_eq!(class.submit("ada", "hw1", "", &pledge.pledge_id).unwrap_err(), "CHUNKS_MISSING");
    class.world.now_ms += HOUR_MS / 2;
    class.put_chunk("ada", chunk(&pledge.upload.unwrap().upload_id, 2, 0, b"new")).unwrap();
    let second = class.submit("ada", "hw1", "", &pledge.pledge_id).unwrap().submission.unwrap();
    assert_eq!((second.attempt, second.submitted_at_ms), (2, pledge.pledged_at_ms));
    assert_eq!((&*second.files[0].name, &second.files[0].digest), ("renamed", &declare("", &large).digest));
    assert_eq!(read(&class, "tom", &second.files[1]).unwrap(), b"one");
    assert_eq!(read(&class, "bob", &second.files[1]), None);
    assert_eq!(class.world.store.len(Table::ChunkHolds), 10, "each attempt holds its own five chunks");
}

#[test]
fn classmates_files_are_not_reused() {
    let mut class = class();
    class.submit_files("ada", "hw1", FILES).unwrap();
    class.submit_files("bob", "hw1", &[("b", b"two")]).unwrap();
    let pledge = class.pledge("bob", "hw1", FILES).unwrap();
    assert_eq!(missing(&class, "bob", &pledge), [1, 0]);
}

#[test]
fn teammates_files_are_reused() {
    let mut class = Class::with_team_work("lab");
    class.change_settings("lab", |settings| settings.submission_types = vec![SubmissionType::Files.into()]);
    class.submit_files("ada", "lab", FILES).unwrap();
    let pledge = class.pledge("bob", "lab", FILES).unwrap();
    assert_eq!(missing(&class, "bob", &pledge), [0, 0]);
}

#[test]
fn damaged_copy_is_sent_again_and_repaired() {
    let mut class = class();
    let first = class.submit_files("ada", "hw1", FILES).unwrap().submission.unwrap();
    class.put_raw(Table::Chunks, first.files[1].digest.clone(), b"twa".to_vec());
    assert_eq!(read(&class, "ada", &first.files[1]), None);
    let pledge = class.pledge("ada", "hw1", FILES).unwrap();
    assert_eq!(missing(&class, "ada", &pledge), [0, 1]);
    class.put_chunk("ada", chunk(&pledge.upload.clone().unwrap().upload_id, 1, 0, b"two")).unwrap();
    assert_eq!(missing(&class, "ada", &pledge), [0, 0]);
    class.submit("ada", "hw1", "", &pledge.pledge_id).unwrap();
    assert_eq!(read(&class, "ada", &first.files[1]).unwrap(), b"two");
}

#[test]
fn withdrawn_pledge_leaves_earlier_attempt_whole() {
    let mut class = class();
    let first = class.submit_files("ada", "hw1", FILES).unwrap().submission.unwrap();
    let pledge_id = class.pledge("ada", "hw1", FILES).unwrap().pledge_id;
    class.send("ada", v1::WithdrawPledgeRequest { pledge_id }).unwrap();
    class.advance(0);
    assert_eq!(class.world.store.len(Table::ChunkHolds), 2);
    assert_eq!(read(&class, "ada", &first.files[0]).unwrap(), b"one");
}
