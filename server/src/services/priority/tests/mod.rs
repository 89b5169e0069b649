mod model;
mod rush;

use super::*;

#[test]
fn work_without_local_copy_is_urgent() {
    let mut metadata = MetadataMap::new();
    assert_eq!(of(v1::SaveAnswerRequest::METHOD, &metadata), Priority::Urgent);
    assert_eq!(of(v1::SaveDraftRequest::METHOD, &metadata), Priority::Autosave);

    metadata.insert(gate::PASS, "ssh".parse().unwrap());
    assert_eq!(of(v1::SaveDraftRequest::METHOD, &metadata), Priority::Urgent);
}
