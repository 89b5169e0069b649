use lectern_proto::v1;

use super::super::tests::class;
use crate::fixture::files::declare;
use crate::fixture::{HOUR_MS, on};
use crate::store::tables::{ALL_TABLES, Table};

const FILES: &[(&str, &[u8])] = &[("a", b"same"), ("b", b"same"), ("c", b"other"), ("empty", b"")];

fn request() -> v1::PledgeRequest {
    let files = FILES.iter().map(|(_, data)| data.to_vec().into()).collect();
    v1::PledgeRequest {
        files: FILES.iter().map(|(name, data)| declare(name, data)).collect(),
        content: Some(v1::PledgedContent { files, ..Default::default() }),
        ..on("hw1")
    }
}

/// Covers work that is on time, late, and sent after closing.
#[test]
fn has_same_result_as_upload() {
    let summary = |response: v1::SubmitResponse| {
        let attempt = response.submission.map(|it| (it.attempt, it.late, it.files.len()));
        (attempt, response.extension_request.is_some(), response.counted)
    };

    for wait_ms in [0, HOUR_MS * 3 / 2, 100 * HOUR_MS] {
        let mut small = class();
        small.world.now_ms += wait_ms;
        let submitted = small.send("ada", request()).unwrap().submitted.unwrap();

        let mut uploaded = class();
        uploaded.world.now_ms += wait_ms;
        let expected = uploaded.submit_files("ada", "hw1", FILES).unwrap();

        assert_eq!(summary(submitted), summary(expected));
        for table in ALL_TABLES.iter().copied().filter(|table| *table != Table::Idempotency) {
            // Only the upload leaves a job for its expiry.
            let expiry = usize::from(table == Table::Schedule);
            assert_eq!(small.world.store.len(table) + expiry, uploaded.world.store.len(table), "{table:?}");
        }
    }
}

#[test]
fn rejects_content_that_was_not_pledged() {
    let mut class = class();
    let mut refusal = |change: fn(&mut v1::PledgedContent)| {
        let mut request = request();
        change(request.content.as_mut().unwrap());
        class.send("ada", request).unwrap_err()
    };

    assert_eq!(refusal(|it| it.files[0] = "fake".into()), "DIGEST_MISMATCH");
    assert_eq!(refusal(|it| it.text = "more".into()), "DIGEST_MISMATCH");
    assert_eq!(refusal(|it| it.comment = "more".into()), "DIGEST_MISMATCH");
    assert_eq!(refusal(|it| it.files[2].clear()), "CHUNKS_MISSING");
    assert_eq!(refusal(|it| it.files.push("more".into())), "INVALID_ARGUMENT");
    assert_eq!([Table::Submissions, Table::Uploads, Table::Chunks].map(|table| class.world.store.len(table)), [0; 3]);
}
