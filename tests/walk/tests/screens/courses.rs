use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::staff;

fn course(server: &Server, slug: &str) -> v1::Course {
    server.call("admin", &v1::GetCourseRequest { course: slug.into() }).unwrap().course.unwrap()
}

#[test]
fn form_preserves_a_concurrent_edit_of_the_syllabus() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter S tab end !");

    let syllabus = Some("Loops and proofs.".into());
    server.call("admin", &v1::UpdateCourseRequest { course: "cs1".into(), syllabus, ..Default::default() }).unwrap();
    ines.press("ctrl-s ctrl-s");

    let saved = course(&server, "cs1");
    assert_eq!([saved.title, saved.syllabus], ["Computing!", "Loops and proofs."]);
}

#[test]
fn course_is_deleted_after_typing_its_name() {
    let server = class();
    server.run("ines course create cs30 --title Draft --time-zone UTC");

    let mut ines = staff(&server, "ines", "j X c s 3 ctrl-s");
    ines.assert_shows("Type cs30.");
    assert_eq!(course(&server, "cs30").state(), v1::CourseState::Unpublished);

    ines.press("0 ctrl-s");
    ines.assert_shows("cs30 deleted.");
    let error = server.call("ines", &v1::GetCourseRequest { course: "cs30".into() }).unwrap_err();
    assert_eq!(error.code(), tonic::Code::NotFound);
}
