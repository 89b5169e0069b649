mod attempts;
mod curves;
mod files;
mod rubric;
mod saving;
mod slow;

use lectern_proto::v1;
use lectern_test_kit::screens::{FakeServer, Harness};

use super::work::{Attempt, FileContent, FileText, Work};
use crate::app::Instructor;
use crate::app::effects::{Effect, Message};
use crate::assignments::assignment::Assignments;
use crate::grading::submissions::Submissions;
use crate::tests::fake::{Call, Fake, HOUR, data, event};
use crate::tests::start_and_press;

const CODE: &str = "def minutes(hours, rest):\n    return 60 * hours + rest\n\nprint(minutes(21, 17))\n";

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|query: &Attempt| work(query, fake));
    call.query(|query: &FileContent| match &fake.notebook {
        _ if !query.file.name.ends_with("py") => FileText::Other,
        Some(notebook) => FileText::Notebook(notebook.clone()),
        None => FileText::Text(CODE.into()),
    });
}

fn work(query: &Attempt, fake: &Fake) -> Work {
    let user = &query.work_ref.user;
    let mut work = Work { marking: fake.rubric.marking(user), ..data::work(user) };
    if work.attempts > 0 {
        (work.attempts, work.counted.attempt) = (fake.attempts, fake.attempts);
        work.submission.attempt = if query.number == 0 { fake.attempts } else { query.number };
    }
    work.check = fake.check.clone().map(Box::new);
    work.submission.team.clone_from(&fake.team);
    work.submission.late = fake.late;
    work.submission.due_at_ms = fake.late.then_some(work.submission.submitted_at_ms - HOUR);
    let is_theirs = |row: &v1::SubmissionSummary| row.submitter.as_ref().is_some_and(|who| who.username == *user);
    work.submission.grade = fake.submissions().into_iter().find(is_theirs).and_then(|row| row.grade);
    work
}

/// The fake cluster, with other answers to some operations and effects.
struct Special<'a, O, E> {
    fake: &'a mut Fake,
    operation: O,
    effect: E,
}

impl<O, E> FakeServer<Instructor> for Special<'_, O, E>
where
    O: FnMut(&mut Call<'_>, &Fake),
    E: FnMut(&Effect, &mut Fake) -> Option<Vec<Message>>,
{
    fn operation(&mut self, call: &mut Call<'_>) {
        (self.operation)(call, self.fake);
        self.fake.operation(call);
    }

    fn effect(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        (self.effect)(effect, self.fake)
    }
}

/// Answers all pending operations as usual, and the effects with `effect`.
fn serve_effects(
    program: &mut Harness<Instructor>,
    fake: &mut Fake,
    effect: impl FnMut(&Effect, &mut Fake) -> Option<Vec<Message>>,
) {
    program.serve(&mut Special { fake, operation: |_: &mut Call<'_>, _: &Fake| {}, effect });
}

/// Answers all pending requests, passing each attempt through `alter` first.
fn serve_work(program: &mut Harness<Instructor>, fake: &mut Fake, alter: impl Fn(&mut Work)) {
    let operation = |call: &mut Call<'_>, fake: &Fake| {
        call.query(|query: &Attempt| {
            let mut work = work(query, fake);
            alter(&mut work);
            work
        });
    };
    program.serve(&mut Special { fake, operation, effect: |effect: &Effect, fake: &mut Fake| fake.answer(effect) });
}

/// Reports a change on the server, and answers the reloads that it causes.
fn serve_event(program: &mut Harness<Instructor>, fake: &mut Fake, kind: v1::EventKind) {
    program.change(event(kind));
    program.serve(fake);
}

/// Answers all pending requests, with `rows` as the list of submissions.
fn serve_rows(program: &mut Harness<Instructor>, fake: &mut Fake, rows: &[v1::SubmissionSummary]) {
    program.serve_with(fake, |call| call.query(|_: &Submissions| rows.to_vec()));
}

#[test]
fn submissions_show_who_is_excused() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("enter");
    let mut rows = fake.submissions();
    rows[0].excused = true;
    serve_rows(&mut program, &mut fake, &rows);
    program.assert_shows("excused");
}

#[test]
fn paper_exam_lists_students_despite_having_no_submissions() {
    let (mut program, mut fake) = start_and_press("");
    program.keys("enter");
    let mut all = data::assignments();
    all[0].settings.get_or_insert_default().submission_types = vec![v1::SubmissionType::OnPaper.into()];
    program.serve_with(&mut fake, |call| call.query(|_: &Assignments| all.clone()));
    for _ in 0..2 {
        program.keys("enter");
        serve_work(&mut program, &mut fake, |work| work.submission.attempt = 0);
    }
    program.assert_hides("Nothing was submitted");
    program.assert_shows("Dorothy Vaughan");
}
