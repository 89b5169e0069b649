use lectern_proto::internal::v1::Advance;
use lectern_proto::v1::{self, AssignmentSettings, CourseState, SubmissionType};

use super::*;
use crate::fixture::files::{bytes, declare};
use crate::fixture::{Class, cs101, sample};
use crate::rules::usage;

/// Uploads a file to `course` as root. Returns the upload id.
fn upload(class: &mut Class, course: &str, name: &str, data: &[u8]) -> String {
    let request = v1::BeginUploadRequest { course: course.into(), files: vec![declare(name, data)], directory: false };
    let upload = class.send("root", request).unwrap().upload.unwrap();
    class.send_chunks("root", &upload, &[(name, data)]);
    upload.upload_id
}

fn add_material(class: &mut Class, course: &str, name: &str, data: &[u8]) {
    let material = sample::material(name, name, upload(class, course, name, data));
    class.send("root", v1::CreateMaterialRequest { course: course.into(), ..material }).unwrap();
}

fn add_assignment(class: &mut Class, attachment: &str, data: &[u8]) {
    let settings = AssignmentSettings {
        title: "Homework".into(),
        submission_types: vec![SubmissionType::Text.into()],
        ..AssignmentSettings::default()
    };
    let request = v1::CreateAssignmentRequest {
        slug: "hw1".into(),
        settings: Some(settings),
        attachments_upload_id: upload(class, "cs101", attachment, data),
        ..cs101()
    };
    class.send("root", request).unwrap();
}

/// Returns the names of all stored files, oldest first.
fn file_names(class: &Class) -> Vec<String> {
    class.world.records(tables::Files).into_iter().map(|file| file.name).collect()
}

/// Files are deleted one material or assignment at a time. Chunks shared with another course are kept.
#[test]
fn purges_files_of_deleted_course() {
    let mut class = Class::new();
    let shared = bytes(1, 100);
    add_material(&mut class, "cs101", "book", &shared);
    add_material(&mut class, "cs101", "slides", &bytes(2, 100));
    add_assignment(&mut class, "starter", &bytes(3, 100));
    add_material(&mut class, "hist1", "copy", &shared);
    class.by("root").set_course_state(CourseState::Deleted).unwrap();
    class.send("", Advance::default()).unwrap();
    assert_eq!(file_names(&class), ["slides", "starter", "copy"]);
    class.advance(0);
    assert_eq!(file_names(&class), ["copy"]);
    assert_eq!([Table::ChunkHolds, Table::Chunks].map(|table| class.world.store.len(table)), [1, 1]);
    assert_eq!(usage::course_bytes(&class.world.store, class.course_id()), Ok(0));
}
