//! Takes the public tests through the gate, and keeps new hidden tests out of the files that students have.

use lectern_base::file_kind::{Kind, is_archive};
use lectern_client::LocalFile;
use lectern_frontend::bundle::Bundle;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};

use crate::gate::hidden_tests::may_have_tests;
use crate::gate::{self, Destination, File, Gate, Objection, Pass};

/// What the gate calls the public tests. With their stored name, every file in them would look like a test.
const PUBLIC: &str = "public.zip";

/// Fails if students would get a solution or a hidden test with the `public` tests, or have one of the `graded` tests'
/// hidden files as an attachment. Stored public tests that are only kept can't have a new solution.
pub async fn clear(
    hw: &AssignmentRef,
    graded: &Bundle,
    public: Option<&LocalFile>,
    is_new: bool,
    session: &Session,
) -> Result<Pass> {
    let found = assignment::get(hw, session).await?;
    let to = Destination { assignment: Some(&hw.assignment), from_ms: found.settings.and_then(|it| it.unlock_at_ms) };
    let public = File::read_all(public.map(|file| LocalFile::named(&file.path, PUBLIC)).as_slice())?;

    let mut gate = Gate::default();
    if is_new {
        gate.add_stored(&hw.course, &gate::Closings::new(), &|_| false, session).await?;
    }
    gate.add_tests(&hw.assignment, &File::read_all(&[LocalFile::named(graded.upload_path(), "tests.zip")])?)?;

    // A file that is attached by name is the instructor's choice.
    let handouts = found.attachment_notes.unwrap_or_default().handouts;
    if gate.has_hidden_tests() {
        let mut starter = found.attachments.clone();
        starter.retain(|file| (may_have_tests(&file.name) || is_archive(&file.name)) && !handouts.contains(&file.name));
        let scratch = Scratch::new()?;
        let mut review = gate.review(&File::read_all(&gate::download(&starter, &scratch, session).await?)?, to)?;
        review.accept(|objection| !is_hidden_test(objection));
        review.pass(|_| {
            format!("It is attached, so first replace the starter code: assignment edit {hw} --starter DIR")
        })?;
    }

    let mut review = gate.review(&public, to)?;
    review.accept_harmless();
    review.accept(|objection| {
        let inside = objection.finding.path.strip_prefix(PUBLIC).unwrap_or_default();
        let is_attached = found.attachments.iter().any(|file| inside.ends_with(&format!("/{}", file.name)));
        !is_hidden_test(objection) && (!is_new || (is_attached && objection.finding.is_by_name))
    });
    review.pass(|_| {
        "Give --public another folder, or `none`. A file with a misleading name passes once it is attached".into()
    })
}

fn is_hidden_test(objection: &Objection) -> bool {
    objection.finding.kind == Kind::HiddenTest && !objection.finding.is_by_name
}
