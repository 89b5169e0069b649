use super::diff::{Base, Changes, Diff, FileDiff};
use super::{Submissions, SubmitForStudent};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Submissions| fake.if_busy(|| fake.submissions()));
    call.query(|query: &Changes| {
        let (Base::Attempt(before) | Base::Before(before)) = query.base;
        let hunks = format!("@@ -1,2 +1,2 @@\n def minutes():\n-\treturn 0\n+    return {}\n", "1 + ".repeat(30));
        let file = FileDiff { name: "minutes.py".into(), change: "changed", hunks, notes: Vec::new() };
        Diff { from: before - 1, to: query.to, files: vec![file] }
    });
}

#[test]
fn instructor_can_submit_files_for_student() {
    let (mut program, mut fake) = start_and_press("enter enter U");
    program.type_text("main.py");
    program.keys("tab tab");
    program.type_text("mailed");
    keys(&mut program, &mut fake, "ctrl-s");
    let SubmitForStudent { paths, request } = program.last();
    assert_eq!((paths.len(), request.reason.as_str(), request.submitted_at_ms), (1, "mailed", None));
}
