use lectern_proto::internal::v1::UsageRecord;
use lectern_proto::{
    CHUNK_BYTES,
    v1::{EnrollmentState, SubmissionType},
};

use crate::fixture::files::{bytes, chunk, declare};
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, sample};
use crate::store::keys::NO_ID;

use super::*;

fn class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| {
        settings.submission_types = vec![SubmissionType::Files.into(), SubmissionType::Directory.into()];
    });
    class
}

fn missing_chunks(class: &Class, user: &str, upload_id: &str) -> RunResult<Vec<u32>> {
    let upload = class.ask(user, &v1::GetUploadRequest { upload_id: upload_id.into() })?.upload.unwrap();
    Ok(upload.files[0].missing.clone())
}

fn usage_record(class: &Class, user: &str) -> UsageRecord {
    class.world.store.get(tables::Usage, (class.course_id(), UserId::new(user))).unwrap().unwrap_or_default()
}

#[test]
fn missing_chunks_of_upload_are_tracked() {
    let mut class = class();
    let data = bytes(1, 3 * CHUNK_BYTES + 5);
    let upload = class.begin_upload("tom", &[("book.pdf", &data)]).unwrap();
    assert_eq!(upload.files[0].chunk_count, 4);
    assert_eq!(class.put_chunk("tom", chunk(&upload.upload_id, 0, 2, &data)), Ok(3));
    assert_eq!(class.put_chunk("tom", chunk(&upload.upload_id, 0, 2, &data)), Ok(3), "again");
    assert_eq!(class.put_chunk("tom", chunk(&upload.upload_id, 0, 3, &data)), Ok(2));
    assert_eq!(missing_chunks(&class, "tom", &upload.upload_id), Ok(vec![0, 1]));
    assert_eq!(missing_chunks(&class, "ines", &upload.upload_id), Err("NOT_FOUND".into()));
}

#[test]
fn rejects_chunk_that_does_not_match_declared_file() {
    let mut class = class();
    let data = bytes(1, CHUNK_BYTES + 5);
    let upload = class.begin_upload("tom", &[("a", &data)]).unwrap();
    let good = chunk(&upload.upload_id, 0, 1, &data);
    let with = |change: &dyn Fn(&mut v1::PutChunkRequest)| {
        let mut request = good.clone();
        change(&mut request);
        request
    };
    for (reason, request) in [
        ("INVALID_ARGUMENT", with(&|it| it.file_index = 1)),
        ("INVALID_ARGUMENT", with(&|it| it.chunk_index = 2)),
        ("INVALID_ARGUMENT", with(&|it| it.chunk_index = 0)),
        ("INVALID_ARGUMENT", with(&|it| it.data = it.data.slice(1..))),
        ("DIGEST_MISMATCH", with(&|it| it.digest[0] ^= 1)),
        ("DIGEST_MISMATCH", with(&|it| it.digest = Vec::new())),
        ("NOT_FOUND", with(&|it| it.upload_id = "nothing".into())),
    ] {
        assert_eq!(class.put_chunk("tom", request), Err(reason.into()));
    }
    class.put_chunk("tom", good).unwrap();
    let other = bytes(2, CHUNK_BYTES + 5);
    assert_eq!(class.put_chunk("tom", chunk(&upload.upload_id, 0, 1, &other)), Err("DIGEST_MISMATCH".into()));
}

#[test]
fn cannot_claim_chunk_of_another_user_by_digest() {
    let mut class = class();
    let secret = bytes(7, CHUNK_BYTES + 100);
    let files: &[(&str, &[u8])] = &[("essay.txt", &secret)];
    class.submit_files("ada", "hw1", files).unwrap();
    // Bob has read the digests on Ada's receipt. He declares a file with her digest in his own upload, although he
    // doesn't have the content.
    let pledge = class.pledge("bob", "hw1", files).unwrap();
    let upload_id = pledge.upload.unwrap().upload_id;
    assert_eq!(
        missing_chunks(&class, "bob", &upload_id),
        Ok(vec![0, 1]),
        "another user's chunks are reported as missing"
    );
    assert_eq!(class.submit("bob", "hw1", "", &pledge.pledge_id), Err("CHUNKS_MISSING".into()));
    let mut empty = chunk(&upload_id, 0, 0, &secret);
    empty.data = vec![0; CHUNK_BYTES].into();
    assert_eq!(class.put_chunk("bob", empty), Err("DIGEST_MISMATCH".into()));
    // Bob also can't add chunks to Ada's upload session, or submit that session's files.
    let ada_pledge = class.pledge("ada", "hw1", files).unwrap();
    let ada_upload = ada_pledge.upload.unwrap().upload_id;
    assert_eq!(class.put_chunk("bob", chunk(&ada_upload, 0, 0, &secret)), Err("NOT_FOUND".into()));
    assert_eq!(class.submit("bob", "hw1", "", &ada_pledge.pledge_id), Err("UPLOAD_EXPIRED".into()));
}

#[test]
fn only_staff_can_upload_course_files() {
    let mut class = class();
    assert_eq!(class.begin_upload("ada", &[("a", b"x")]).unwrap_err(), "WRONG_ROLE");
    assert_eq!(class.begin_upload("eve", &[("a", b"x")]).unwrap_err(), "NOT_FOUND");
    assert!(class.begin_upload("ines", &[("a", b"x")]).is_ok());
}

#[test]
fn rejects_invalid_file_declarations() {
    let mut class = class();
    let file = |name: &str, size: u64| FileDeclaration { size, ..declare(name, b"x") };
    let short_digest = FileDeclaration { digest: vec![1; 31], ..declare("a", b"x") };
    let many = (0..=limits::FILES_PER_UPLOAD).map(|number| file(&format!("{number}"), 1)).collect();
    let too_large_together = (0..11).map(|number| file(&format!("{number}"), limits::FILE_BYTES)).collect();
    for (reason, files) in [
        ("INVALID_ARGUMENT", vec![]),
        ("INVALID_ARGUMENT", vec![file("../a", 1)]),
        ("INVALID_ARGUMENT", vec![short_digest]),
        ("DUPLICATE_NAME", vec![file("a", 1), file("A", 1)]),
        ("TOO_LARGE", vec![file("a", limits::FILE_BYTES + 1)]),
        ("TOO_LARGE", too_large_together),
        ("TOO_MANY", many),
    ] {
        assert_eq!(class.pledge_declared("ada", "hw1", files).map(|_| ()), Err(reason.into()));
    }
    assert_eq!(usage_record(&class, &class.ada), UsageRecord::default());
}

#[test]
fn unfinished_uploads_are_counted_against_quotas() {
    let mut class = class();
    class.change_course(|course| course.student_quota_bytes = 100);
    class.submit_files("ada", "hw1", &[("a", &[1; 40])]).unwrap();
    let open = class.pledge("ada", "hw1", &[("b", &[2; 40])]).unwrap();
    assert_eq!(class.pledge("ada", "hw1", &[("c", &[3; 30])]).unwrap_err(), "QUOTA_EXCEEDED");
    assert!(class.pledge("bob", "hw1", &[("c", &[3; 30])]).is_ok(), "quotas are per student");
    class.send("ada", v1::WithdrawPledgeRequest { pledge_id: open.pledge_id }).unwrap();
    assert!(class.pledge("ada", "hw1", &[("c", &[3; 30])]).is_ok());
    class.change_course(|course| course.course_quota_bytes = 120);
    assert_eq!(class.begin_upload("ines", &[("book", &[4; 30])]).unwrap_err(), "QUOTA_EXCEEDED");
    assert!(class.begin_upload("ines", &[("book", &[4; 20])]).is_ok());
}

#[test]
fn number_of_open_uploads_is_limited() {
    let mut class = class();
    for number in 0..limits::OPEN_UPLOADS {
        class.begin_upload("tom", &[(&format!("{number}"), b"x")]).unwrap();
    }
    assert_eq!(class.begin_upload("tom", &[("more", b"x")]).unwrap_err(), "TOO_MANY");
    class.advance(limits::UPLOAD_WINDOW_MS + 1);
    assert!(class.begin_upload("tom", &[("more", b"x")]).is_ok());
}

#[test]
fn expired_upload_is_cleaned_up() {
    let mut class = class();
    let data = bytes(3, 2 * CHUNK_BYTES);
    let pledge = class.pledge("ada", "hw1", &[("a", &data)]).unwrap();
    let upload_id = pledge.upload.unwrap().upload_id;
    class.put_chunk("ada", chunk(&upload_id, 0, 0, &data)).unwrap();
    class.world.now_ms += limits::UPLOAD_WINDOW_MS + 1;
    assert_eq!(class.put_chunk("ada", chunk(&upload_id, 0, 1, &data)), Err("UPLOAD_EXPIRED".into()));
    class.advance(0);
    for table in [
        Table::Uploads,
        Table::UploadChunks,
        Table::ChunkHolds,
        Table::Chunks,
        Table::Pledges,
        Table::PledgesById,
        Table::Schedule,
    ] {
        assert_eq!(class.world.store.len(table), 0, "{table:?}");
    }
    assert_eq!((usage_record(&class, &class.ada), usage_record(&class, NO_ID)), Default::default());
}

#[test]
fn very_slow_upload_expires() {
    let mut class = class();
    let data = bytes(3, 16 * CHUNK_BYTES);
    let upload_id = class.pledge("ada", "hw1", &[("a", &data)]).unwrap().upload.unwrap().upload_id;
    let answers = [0, 1, 2].map(|index| {
        class.world.now_ms += 25 * 60_000;
        class.put_chunk("ada", chunk(&upload_id, 0, index, &data))
    });
    assert_eq!(answers, [Ok(15), Ok(14), Err("UPLOAD_EXPIRED".into())]);
}

#[test]
fn active_upload_stays_open_past_window() {
    let data = bytes(3, 16 * CHUNK_BYTES);
    let mut class = class();
    let upload_id = class.begin_upload("tom", &[("book.pdf", &data)]).unwrap().upload_id;
    class.world.now_ms += HOUR_MS - 1;
    class.put_chunk("tom", chunk(&upload_id, 0, 0, &data)).unwrap();
    class.world.now_ms += 60_000;
    assert_eq!(class.put_chunk("tom", chunk(&upload_id, 0, 1, &data)), Ok(14));
}

#[test]
fn upload_regains_time_lost_to_outage() {
    let mut class = class();
    let data = bytes(3, 16 * CHUNK_BYTES);
    let upload_id = class.pledge("ada", "hw1", &[("a", &data)]).unwrap().upload.unwrap().upload_id;
    class.world.now_ms += 3 * HOUR_MS;
    class.end_outage(3 * HOUR_MS - 1);
    class.put_chunk("ada", chunk(&upload_id, 0, 0, &data)).unwrap();
    class.advance(HOUR_MS - 1);
    assert_eq!(class.put_chunk("ada", chunk(&upload_id, 0, 1, &data)), Ok(14));
}

#[test]
fn outage_at_expiry_extends_upload_window() {
    let mut class = class();
    let files: &[(&str, &[u8])] = &[("a", b"bytes")];
    let pledge = class.pledge("ada", "hw1", files).unwrap();
    class.world.now_ms += limits::UPLOAD_WINDOW_MS + 10_000;
    class.end_outage(20_000);
    class.advance(30_000);
    class.send_chunks("ada", pledge.upload.as_ref().unwrap(), files);
    assert!(class.submit("ada", "hw1", "", &pledge.pledge_id).is_ok());
}

/// Identical chunks are stored only once, even across files.
#[test]
fn shared_chunk_is_deleted_with_last_file_that_uses_it() {
    let mut class = class();
    let same = bytes(5, CHUNK_BYTES);
    let twice = [&*same, &*same].concat();
    let mut create = |slug: &str, files: &[(&str, &[u8])]| {
        let upload_id = class.upload("ines", files);
        class.send("ines", sample::material(slug, slug, upload_id)).unwrap();
    };
    create("one", &[("one.txt", &same)]);
    create("two", &[("two.txt", &twice)]);
    assert_eq!(class.world.store.len(Table::Chunks), 1);
    for (material, left) in [("two", 1), ("one", 0)] {
        class.send("ines", v1::DeleteMaterialRequest { material: material.into(), ..cs101() }).unwrap();
        class.advance(0);
        assert_eq!(class.world.store.len(Table::Chunks), left, "after {material}");
    }
    assert_eq!(class.world.store.len(Table::ChunkHolds), 0);
    assert_eq!(usage_record(&class, NO_ID).bytes, 0);
}

#[test]
fn reuploaded_chunk_survives_garbage_collection() {
    let mut class = class();
    let files: &[(&str, &[u8])] = &[("a", b"the same")];
    let pledge = class.pledge("ada", "hw1", files).unwrap();
    class.send_chunks("ada", pledge.upload.as_ref().unwrap(), files);
    class.send("ada", v1::WithdrawPledgeRequest { pledge_id: pledge.pledge_id }).unwrap();
    class.submit_files("bob", "hw1", files).unwrap();
    class.advance(HOUR_MS);
    assert_eq!(class.world.store.len(Table::Chunks), 1);
}

#[test]
fn submit_rejects_wrong_file_digest() {
    let mut class = class();
    let (declared, sent) = (bytes(1, CHUNK_BYTES + 1), bytes(2, CHUNK_BYTES + 1));
    let pledge = class.pledge("ada", "hw1", &[("a", &declared)]).unwrap();
    class.send_chunks("ada", pledge.upload.as_ref().unwrap(), &[("a", &sent)]);
    assert_eq!(class.submit("ada", "hw1", "", &pledge.pledge_id), Err("DIGEST_MISMATCH".into()));
}

#[test]
fn inactive_user_cannot_continue_upload() {
    let mut class = class();
    let upload = class.begin_upload("tom", &[("a", b"x")]).unwrap();
    class.by("ines").set_enrollment_state("tom", EnrollmentState::Inactive).unwrap();
    assert_eq!(class.put_chunk("tom", chunk(&upload.upload_id, 0, 0, b"x")), Err("NOT_FOUND".into()));
}

#[test]
fn packed_chunks_are_stored_together_or_not_at_all() {
    let mut class = class();
    let pledge = class.pledge("ada", "hw1", &[("a", b"one"), ("b", b"two")]).unwrap();
    let upload = pledge.upload.unwrap();
    assert!(upload.accepts_more);
    let with_second = |content: &[u8]| {
        let v1::PutChunkRequest { data, digest, .. } = chunk("", 1, 0, content);
        let more = vec![v1::PackedChunk { file_index: 1, chunk_index: 0, data, digest }];
        v1::PutChunkRequest { more, ..chunk(&upload.upload_id, 0, 0, b"one") }
    };
    assert_eq!(class.put_chunk("ada", with_second(b"too long")), Err("INVALID_ARGUMENT".into()));
    assert_eq!(missing_chunks(&class, "ada", &upload.upload_id), Ok(vec![0]));
    assert_eq!(class.put_chunk("ada", with_second(b"two")), Ok(0));
    class.submit("ada", "hw1", "", &pledge.pledge_id).unwrap();
}
