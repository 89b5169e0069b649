use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, FileRecord};
use lectern_proto::v1::{self, AssignmentSettings, CourseState, SubmissionType};

use super::*;
use crate::fixture::Class;
use crate::fixture_files::{bytes, declare};
use crate::rules::usage;
use crate::store::tables::Table;

/// Uploads a file to `course` as root. Returns the upload id.
fn upload(class: &mut Class, course: &str, name: &str, data: &[u8]) -> String {
    let request = v1::BeginUploadRequest { course: course.into(), files: vec![declare(name, data)], directory: false };
    let begun: v1::BeginUploadResponse = class.world.run("root", Body::BeginUpload(request)).unwrap();
    let upload = begun.upload.unwrap();
    class.send_chunks("root", &upload, &[(name, data)]);
    upload.upload_id
}

fn add_material(class: &mut Class, course: &str, name: &str, data: &[u8]) {
    let request = v1::CreateMaterialRequest {
        course: course.into(),
        slug: name.into(),
        title: name.into(),
        upload_id: upload(class, course, name, data),
        ..v1::CreateMaterialRequest::default()
    };
    class.world.run::<v1::CreateMaterialResponse>("root", Body::CreateMaterial(request)).unwrap();
}

fn add_assignment(class: &mut Class, attachment: &str, data: &[u8]) {
    let settings = AssignmentSettings {
        title: "Homework".into(),
        submission_types: vec![SubmissionType::Text.into()],
        ..AssignmentSettings::default()
    };
    let request = v1::CreateAssignmentRequest {
        course: "cs101".into(),
        slug: "hw1".into(),
        settings: Some(settings),
        attachments_upload_id: upload(class, "cs101", attachment, data),
    };
    class.world.run::<v1::CreateAssignmentResponse>("root", Body::CreateAssignment(request)).unwrap();
}

fn delete_course(class: &mut Class) {
    let state = Some(CourseState::Deleted.into());
    let request = v1::UpdateCourseRequest { course: "cs101".into(), state, ..v1::UpdateCourseRequest::default() };
    class.world.run::<v1::UpdateCourseResponse>("root", Body::UpdateCourse(request)).unwrap();
}

/// Returns the names of all stored files, oldest first.
fn file_names(class: &Class) -> Vec<String> {
    let files: Vec<(_, FileRecord)> = class.world.store.records(tables::Files, (), None, Order::Ascending, 9).unwrap();
    files.into_iter().map(|(_, file)| file.name).collect()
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
    delete_course(&mut class);
    class.world.run::<()>("", Body::Advance(Advance::default())).unwrap();
    assert_eq!(file_names(&class), ["slides", "starter", "copy"]);
    class.advance(0);
    assert_eq!(file_names(&class), ["copy"]);
    assert_eq!([Table::ChunkHolds, Table::Chunks].map(|table| class.world.store.len(table)), [1, 1]);
    assert_eq!(usage::course_bytes(&class.world.store, class.course_id()), Ok(0));
}
