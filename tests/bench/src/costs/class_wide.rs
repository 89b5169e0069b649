//! Times the commands that change a whole class in one step. Other writes wait for them.

use std::time::Instant;

use lectern_client::{Secret, v1};
use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_tests::Class;
use tokio::runtime::Runtime;

use super::Figure;
use crate::BenchResult;
use crate::caller::{ASSIGNMENT, COURSE};
use crate::history::prose;
use crate::release::{Release, client};
use crate::seeder::{Seeder, actor};

const STUDENTS: usize = 3_000;

/// Builds a request for the benchmark's course.
macro_rules! request {
    ($request:ident { $($field:ident: $value:expr),* }) => {{
        #[allow(clippy::needless_update, clippy::useless_conversion, reason = "it depends on the request")]
        let request = v1::$request { course: COURSE.into(), $($field: $value.into(),)* ..Default::default() };
        request
    }};
}

/// Measures an edit, a curve, posting and drawing teams in a class whose work is graded.
pub fn measure(runtime: &Runtime, release: &Release) -> BenchResult<Vec<Figure>> {
    let mut class = Class::with_cluster(release.cluster(false));
    class.assignment(ASSIGNMENT, &[]);
    let token = Secret::new(class.admin.token("bench"));
    let admin = actor(&token)?;
    let mut seeder = Seeder::open(&mut class.cluster)?;
    let mut work = Vec::new();
    for student in seeder.add_students(&admin, &[COURSE.into()], "graded", STUDENTS)? {
        let submit = request!(SubmitRequest { assignment: ASSIGNMENT, text: prose(256) });
        let user = student.username;
        let grade = request!(SetGradeRequest { assignment: ASSIGNMENT, user: user, attempt: 1_u32, score: POINT });
        work.extend([(actor(&student.token)?, Body::Submit(submit)), (admin.clone(), Body::SetGrade(grade))]);
    }
    seeder.apply(work)?;
    seeder.restart(&mut class.cluster)?;
    runtime.block_on(async {
        let staff = client(&class.cluster.endpoint(1), &token)?;
        staff.call(request!(CreateTeamSetRequest { name: "labs" })).await?;
        let found = staff.call(request!(GetAssignmentRequest { assignment: ASSIGNMENT })).await?;
        let v1::Assignment { settings, revision, .. } = found.assignment.unwrap_or_default();
        let edit = request!(UpdateAssignmentRequest { assignment: ASSIGNMENT, settings: settings, revision: revision });
        let rule = v1::GradeRule { how: Some(v1::grade_rule::How::Add(POINT)), ..Default::default() };
        let what = v1::change_grades_request::What::Rule(rule);
        let curve = request!(ChangeGradesRequest { assignment: ASSIGNMENT, what: what });
        let post = request!(PostGradesRequest { assignment: ASSIGNMENT });
        let draw = request!(DrawTeamsRequest { team_set: "labs", size: 3_u32 });
        Ok(vec![
            time("edit_ms", "with 3,000 students, editing an assignment, in ms", staff.call(edit)).await?,
            time("curve_ms", "curving their grades, in ms", staff.call(curve)).await?,
            time("post_ms", "posting them, in ms", staff.call(post)).await?,
            time("draw_ms", "drawing teams, in ms", staff.call(draw)).await?,
        ])
    })
}

async fn time<T>(
    name: &'static str,
    label: &'static str,
    call: impl Future<Output = Result<T, lectern_client::ClientError>>,
) -> BenchResult<Figure> {
    let began = Instant::now();
    call.await?;
    Ok(Figure { name, label, value: (began.elapsed().as_secs_f64() * 1_000.0).round() })
}
