//! Tests that give a program an input and compare its output. They are stored as GitHub Classroom's `autograding.json`.

use std::path::Path;

use lectern_frontend::bundle::Bundle;
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::{Change, Error, Result, Session};
use lectern_frontend::text::format;
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckScores};
use serde_json::{Map, Value, json};

use super::Blueprint;
use crate::autograding;
use crate::autograding::bundles;

const FILE: &str = "autograding.json";
/// Larger bundles aren't downloaded, since they hold more than a list of tests.
const MAX_ZIP_BYTES: u64 = 256 * 1024;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct IoTest {
    /// The test's object in the file. Fields that the form doesn't show are kept.
    pub fields: Map<String, Value>,
    /// Whether students can download the test and run it.
    pub is_public: bool,
    /// The key of the criterion that the test fills, or an empty string.
    pub criterion: String,
}

impl IoTest {
    pub fn get(&self, field: &str) -> String {
        match self.fields.get(field) {
            None | Some(Value::Null) => String::new(),
            Some(Value::String(text)) => text.clone(),
            Some(other) => other.to_string(),
        }
    }

    pub fn name(&self) -> String {
        self.get("name")
    }

    pub fn points(&self) -> i64 {
        format::parse_points(&self.get("points")).unwrap_or(0)
    }
}

/// Downloads a checker's tests. Returns `None` if saving them from forms would lose something.
pub async fn load(checker: Option<&v1::Checker>, session: &Session) -> Result<Option<Vec<IoTest>>> {
    let Some(checker) = checker else { return Ok(Some(Vec::new())) };
    let (public, private): (Vec<_>, Vec<_>) = checker.files.iter().partition(|file| file.name == PUBLIC_TESTS);
    let ([private], None) = (&private[..], &checker.samples) else { return Ok(None) };
    let Some(all) = download(private, session).await? else { return Ok(None) };
    let public = match public.first() {
        Some(file) => download(file, session).await?,
        None => Some(Vec::new()),
    };
    let criteria = checker.settings.as_ref().map_or(&[][..], |settings| &settings.criteria);
    Ok(public.and_then(|public| combine(&all, &public, criteria)))
}

async fn download(zip: &v1::FileRef, session: &Session) -> Result<Option<Vec<Value>>> {
    if zip.size > MAX_ZIP_BYTES {
        return Ok(None);
    }
    match transfer::download_bytes(zip, session).await {
        // A teaching assistant may be allowed to see the page, but not the tests.
        Err(error) if error.is_permanent_refusal() => Ok(None),
        result => Ok(unpack(&result?)),
    }
}

/// Returns the list of tests in a zip file, if that is all it holds.
fn unpack(zip: &[u8]) -> Option<Vec<Value>> {
    let mut list = Value::Null;
    let unpacked = bundles::unpack(zip, |file, content| {
        if file.name != FILE {
            return Err(std::io::ErrorKind::Unsupported.into());
        }
        list = serde_json::from_slice(content)?;
        Ok(())
    });
    unpacked.ok()?;
    list.as_object().filter(|fields| fields.len() == 1)?.get("tests")?.as_array().cloned()
}

/// Joins the tests with the public ones and the criteria. Every test needs points and a name of its own, and may fill one
/// criterion.
fn combine(all: &[Value], public: &[Value], criteria: &[v1::CriterionTests]) -> Option<Vec<IoTest>> {
    let mut tests: Vec<IoTest> = Vec::new();
    for value in all {
        let test =
            IoTest { fields: value.as_object()?.clone(), is_public: public.contains(value), criterion: String::new() };
        if test.points() == 0 || tests.iter().any(|other| other.name() == test.name()) {
            return None;
        }
        tests.push(test);
    }
    for filled in criteria {
        for name in &filled.tests {
            let test = tests.iter_mut().find(|test| test.name() == *name && test.criterion.is_empty())?;
            test.criterion.clone_from(&filled.criterion);
        }
    }
    public.iter().all(|test| all.contains(test)).then_some(tests)
}

/// Replaces an assignment's tests. Without tests, it removes the checker.
#[derive(Clone, Debug, PartialEq)]
pub struct WriteTests {
    /// All of the assignment's tests.
    pub tests: Vec<IoTest>,
    /// The request, without what depends on the upload.
    pub request: v1::SetCheckerRequest,
}

impl WriteTests {
    /// Creates the change that gives an assignment these tests.
    pub(super) fn new(blueprint: &Blueprint, tests: Vec<IoTest>) -> Self {
        let before = blueprint.checker.clone().unwrap_or_default();
        let mut request = autograding::request(&blueprint.hw(), None, before.version, String::new());
        if tests.is_empty() {
            return Self { tests, request };
        }
        let filled = blueprint.rubric.criteria.iter().map(|criterion| v1::CriterionTests {
            criterion: criterion.key.clone(),
            tests: tests.iter().filter(|test| test.criterion == criterion.key).map(IoTest::name).collect(),
        });
        let criteria = filled.filter(|it| !it.tests.is_empty()).collect();
        let mut settings = v1::CheckerSettings { criteria, upload_id: String::new(), ..blueprint.checker_settings() };
        settings.set_scores(match settings.scores() {
            _ if !settings.criteria.is_empty() => CheckScores::Criteria,
            CheckScores::Shown => CheckScores::Shown,
            _ => CheckScores::Grade,
        });
        request.settings = Some(settings);
        // Passing all tests earns all points, unless the tests were set up to be worth more or less than that.
        let sum = |tests: &[IoTest]| tests.iter().map(IoTest::points).sum::<i64>();
        request.total = (before.total == sum(blueprint.io_tests())).then(|| sum(&tests));
        Self { tests, request }
    }

    /// Packs and uploads the tests, and completes the request.
    async fn upload(self, session: &Session) -> Result<v1::SetCheckerRequest> {
        let Self { tests, mut request } = self;
        if request.settings.is_none() {
            return Ok(request);
        }
        let scratch = Scratch::new()?;
        let bundle = pack(tests.iter(), &scratch.path().join("all"))?;
        let public = tests.iter().filter(|test| test.is_public);
        let public = public.clone().next().map(|_| pack(public, &scratch.path().join("public"))).transpose()?;
        autograding::upload_new(&mut request, &bundle, public.as_ref(), None, &v1::Checker::default(), session).await?;
        Ok(request)
    }
}

impl Change for WriteTests {
    type Output = v1::SetCheckerResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let request = session.once("upload the tests", Box::pin(self.upload(session))).await?;
        session.call(request).await
    }
}

/// Writes tests into the new folder `folder`, and packs it.
fn pack<'a>(tests: impl Iterator<Item = &'a IoTest>, folder: &Path) -> Result<Bundle> {
    let list = json!({ "tests": tests.map(|test| &test.fields).collect::<Vec<_>>() });
    let written = std::fs::create_dir(folder).and_then(|()| std::fs::write(folder.join(FILE), format!("{list:#}\n")));
    written.map_err(|error| Error::io(folder, error))?;
    Bundle::open(folder)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packing_keeps_unknown_fields_and_other_files_stop_editing() {
        let all = [json!({"name": "a", "run": "./a", "setup": "make", "timeout": 3, "points": 2.5})];
        let scratch = tempfile::tempdir().unwrap();
        let folder = scratch.path().join("tests");
        let read = |bundle: Bundle| unpack(&std::fs::read(bundle.file().unwrap().path).unwrap());
        assert_eq!(read(pack(combine(&all, &[], &[]).unwrap().iter(), &folder).unwrap()).unwrap(), all);
        std::fs::write(folder.join("data.txt"), "1").unwrap();
        assert_eq!(read(Bundle::open(&folder).unwrap()), None);
    }

    #[test]
    fn refuses_tests_that_forms_would_change() {
        let test = |name: &str, points: u32| json!({"name": name, "points": points});
        let fills = |name: &str| v1::CriterionTests { criterion: "right".into(), tests: vec![name.into()] };
        let one = [test("a", 1)];
        assert!(combine(&one, &one, &[fills("a")]).is_some_and(|it| it[0].is_public && it[0].criterion == "right"));
        assert_eq!(combine(&[test("a", 0)], &[], &[]), None);
        assert_eq!(combine(&[test("a", 1), test("a", 2)], &[], &[]), None);
        assert_eq!(combine(&one, &[test("b", 1)], &[]), None);
        assert_eq!(combine(&one, &[], &[fills("tag")]), None);
        assert_eq!(combine(&one, &[], &[fills("a"), fills("a")]), None);
    }
}
