use super::*;
use crate::fixture::{Class, RunResult, cs101};

fn save(class: &mut Class, who: &str, comment_id: &str, text: &str, shared: bool) -> RunResult<String> {
    let request = v1::SaveCommentRequest { comment_id: comment_id.into(), text: text.into(), shared, ..cs101() };
    Ok(class.send(who, request)?.comment.unwrap().comment_id)
}

fn visible_comments(class: &Class, who: &str) -> RunResult<Vec<String>> {
    let comments = class.ask(who, &v1::ListCommentsRequest { ..cs101() })?.comments;
    Ok(comments.into_iter().map(|comment| comment.text).collect())
}

#[test]
fn grader_sees_own_and_shared_comments() {
    let mut class = Class::new();
    save(&mut class, "tom", "", "Say why.", false).unwrap();
    let shared = save(&mut class, "tom", "", "See page 12.", true).unwrap();
    save(&mut class, "ines", "", "Well argued.", false).unwrap();
    assert_eq!(visible_comments(&class, "tom").unwrap(), ["Say why.", "See page 12."]);
    assert_eq!(visible_comments(&class, "ines").unwrap(), ["Well argued.", "See page 12."]);
    assert_eq!(visible_comments(&class, "ada").unwrap_err(), "WRONG_ROLE");
    // Instructors can edit a shared comment, and the comment's author can make it private again.
    save(&mut class, "ines", &shared, "See page 13.", true).unwrap();
    save(&mut class, "tom", &shared, "See page 14.", false).unwrap();
    assert_eq!(visible_comments(&class, "ines").unwrap(), ["Well argued."]);
    assert_eq!(visible_comments(&class, "tom").unwrap(), ["Say why.", "See page 14."]);
}

#[test]
fn ta_cannot_change_instructor_comments() {
    let mut class = Class::new();
    let private = save(&mut class, "ines", "", "Mine.", false).unwrap();
    let shared = save(&mut class, "ines", "", "Ours.", true).unwrap();
    assert_eq!(save(&mut class, "tom", &private, "x", false).unwrap_err(), "NOT_FOUND");
    assert_eq!(save(&mut class, "tom", &shared, "x", true).unwrap_err(), "WRONG_ROLE");
    assert_eq!(save(&mut class, "tom", "", "  ", true).unwrap_err(), "INVALID_ARGUMENT");
    let delete = v1::DeleteCommentRequest { comment_id: shared, ..cs101() };
    assert_eq!(class.send("tom", delete.clone()).unwrap_err(), "WRONG_ROLE");
    class.send("ines", delete).unwrap();
    assert_eq!(visible_comments(&class, "tom").unwrap(), Vec::<String>::new());
}
