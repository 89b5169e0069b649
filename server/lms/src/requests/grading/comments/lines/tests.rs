use super::*;
use crate::fixture::{Class, RunResult, on};

/// Creates a class in which Ada has submitted a two-line text that isn't graded yet.
fn class() -> Class {
    let mut class = Class::with_hw1();
    class.by("ada").submit("hw1", "one\ntwo\n").unwrap();
    class
}

fn on_line(line: u32, text: &str, comment_id: &str) -> v1::CommentOnLineRequest {
    v1::CommentOnLineRequest {
        user: "ada".into(),
        attempt: 1,
        line,
        text: text.into(),
        comment_id: comment_id.into(),
        ..on("hw1")
    }
}

fn comment(class: &mut Class, who: &str, request: v1::CommentOnLineRequest) -> RunResult<Vec<v1::LineComment>> {
    class.send(who, request).map(|answer| answer.comments)
}

/// Returns the line number and text of each comment that `who` can see.
fn visible_comments(class: &Class, who: &str) -> Vec<(u32, String)> {
    let answer = class.view_of(who).submission_of("hw1", "ada").unwrap();
    answer.submission.unwrap().line_comments.into_iter().map(|it| (it.line, it.text)).collect()
}

#[test]
fn student_sees_comments_once_grade_is_posted() {
    let mut class = class();
    comment(&mut class, "tom", on_line(2, "Why two?", "")).unwrap();
    comment(&mut class, "ines", on_line(1, "Good.", "")).unwrap();
    let both = vec![(1, "Good.".to_owned()), (2, "Why two?".to_owned())];
    assert_eq!((visible_comments(&class, "tom"), visible_comments(&class, "ada")), (both.clone(), Vec::new()));
    class.send("tom", v1::SetGradeRequest { user: "ada".into(), attempt: 1, ..on("hw1") }).unwrap();
    assert_eq!(visible_comments(&class, "ada"), Vec::new());
    class.by("ines").post_grades("hw1").unwrap();
    assert_eq!(visible_comments(&class, "ada"), both);
}

#[test]
fn only_author_or_instructor_edits_comment() {
    let mut class = class();
    let first = comment(&mut class, "ines", on_line(1, "Good.", "")).unwrap().remove(0);
    assert_eq!(comment(&mut class, "tom", on_line(1, "Bad.", &first.comment_id)).unwrap_err(), "WRONG_ROLE");
    let changed = comment(&mut class, "ines", on_line(9, "Very good.", &first.comment_id)).unwrap().remove(0);
    assert_eq!((changed.line, &*changed.text), (1, "Very good."), "the edited comment keeps its line");
    assert_eq!(comment(&mut class, "ines", on_line(1, "", &first.comment_id)).unwrap(), []);
    assert_eq!(comment(&mut class, "ines", on_line(1, "x", &first.comment_id)).unwrap_err(), "NOT_FOUND");
}

#[test]
fn rejects_missing_line_or_file() {
    let mut class = class();
    for (request, reason) in [
        (on_line(0, "x", ""), "INVALID_ARGUMENT"),
        (on_line(3, "x", ""), "INVALID_ARGUMENT"),
        (on_line(1, " ", ""), "INVALID_ARGUMENT"),
        (v1::CommentOnLineRequest { attempt: 2, ..on_line(1, "x", "") }, "NOT_FOUND"),
        (v1::CommentOnLineRequest { file_id: "another".into(), ..on_line(1, "x", "") }, "NOT_FOUND"),
    ] {
        assert_eq!(comment(&mut class, "tom", request).unwrap_err(), reason);
    }
    assert_eq!(comment(&mut class, "ada", on_line(1, "x", "")).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn notebook_comment_has_cell_and_line() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |it| it.submission_types = vec![v1::SubmissionType::Files.into()]);
    let work = class.submit_files("ada", "hw1", &[("walk.ipynb", b"{}")]).unwrap().submission.unwrap();
    let file_id = work.files[0].file_id.clone();
    let in_cell =
        |cell, line, text: &str| v1::CommentOnLineRequest { cell, file_id: file_id.clone(), ..on_line(line, text, "") };
    comment(&mut class, "tom", in_cell(3, 1, "later")).unwrap();
    comment(&mut class, "tom", in_cell(2, 4, "Why?")).unwrap();
    let comments = comment(&mut class, "tom", in_cell(0, 79, "of the file")).unwrap();
    let locations: Vec<_> = comments.iter().map(|it| (it.cell, it.line)).collect();
    assert_eq!(locations, [(0, 79), (2, 4), (3, 1)]);
    let changed = v1::CommentOnLineRequest { comment_id: comments[1].comment_id.clone(), ..in_cell(0, 1, "Why four?") };
    let comments = comment(&mut class, "tom", changed).unwrap();
    assert_eq!(
        (comments[1].cell, comments[1].line, &*comments[1].text),
        (2, 4, "Why four?"),
        "the comment keeps its cell and line"
    );
    let nowhere = v1::CommentOnLineRequest { cell: 1, ..on_line(1, "no cell", "") };
    assert!(comment(&mut class, "tom", nowhere).is_err());
}
