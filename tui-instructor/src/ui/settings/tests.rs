//! Sets, reads and clears every declared setting by flag, by form and by course folder.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use jiff::tz::TimeZone;
use lectern_course::folder::{self, Today};
use lectern_course::settings::{Edited, Setting, Settings, Value, update_course_request};
use lectern_course::{About, Assignment, Checker, Course, Group, Policy};
use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::theme::ThemeName;
use lectern_tui_kit::widgets::form::Form;

use super::flags::Flags;
use super::{fields, get};

/// `<0>` to `<4>` mark where the keys of the course, the policy, the group, the assignment and its tests go.
const FILES: [(&str, &str); 4] = [
    (
        "course.toml",
        "format = 2\nsections = ['Lab 1', 'Lab 2']\n<0>\n[policy]\n<1>\n[[group]]\nkey = 'homework'\n<2>\n\
         [[teams]]\nkey = 'labs'\nmax_size = 3\n[[allowance]]\nkey = 'retakes'\nunits = 2\n",
    ),
    ("assignments/hw1/task.md", "+++\n<3>\n[checker]\n<4>\n+++\n"),
    ("assignments/hw1/tests/run_autograder", "#!/bin/sh\n"),
    ("assignments/hw2/task.md", "+++\ntitle = 'Two'\npoints = 2\ngroup = 'homework'\n+++\n"),
];
/// The keys that a folder must have, by their mark.
const REQUIRED: [(usize, &str, &str); 6] = [
    (0, "slug", "'cs101'"),
    (0, "title", "'Old'"),
    (0, "time_zone", "'UTC'"),
    (2, "name", "'Old'"),
    (3, "title", "'Old'"),
    (3, "points", "2"),
];

/// Connects a message with its place in a course folder.
trait Subject: Settings {
    const MARK: usize;
    /// The heading above its table in the reference.
    const HEADING: &str;

    fn read(course: &Course) -> Self;

    /// Stores the message as `course pull` does.
    fn store(&self, course: &mut Course);
}

impl Subject for v1::Course {
    const MARK: usize = 0;
    const HEADING: &str = "## course.toml";

    fn read(course: &Course) -> Self {
        let about = course.about.clone();
        Self {
            state: v1::CourseState::Unpublished.into(),
            tutor_mode: about.tutor_mode().unwrap().unwrap_or(v1::TutorMode::On).into(),
            tutor_notes: about.tutor_notes,
            slug: about.slug,
            code: about.code,
            title: about.title,
            term: about.term,
            time_zone: about.time_zone,
            grace_seconds: about.grace_seconds.unwrap_or(60),
            student_quota_bytes: about.student_quota_bytes.unwrap_or(5),
            course_quota_bytes: about.course_quota_bytes.unwrap_or(50),
            ..Self::default()
        }
    }

    fn store(&self, course: &mut Course) {
        course.about = About::new(self);
    }
}

impl Subject for v1::GradingPolicy {
    const MARK: usize = 1;
    const HEADING: &str = "### `[policy]`";

    fn read(course: &Course) -> Self {
        course.policy.to_message()
    }

    fn store(&self, course: &mut Course) {
        course.policy = Policy::new(self);
    }
}

impl Subject for v1::AssignmentGroupSettings {
    const MARK: usize = 2;
    const HEADING: &str = "### `[[group]]`";

    fn read(course: &Course) -> Self {
        course.groups[0].settings()
    }

    fn store(&self, course: &mut Course) {
        let group = v1::AssignmentGroup { slug: "homework".into(), settings: Some(self.clone()), ..Default::default() };
        course.groups[0] = Group::new(&group, |slug| Some(slug.into()));
    }
}

impl Subject for v1::AssignmentSettings {
    const MARK: usize = 3;
    const HEADING: &str = "## task.md";

    fn read(course: &Course) -> Self {
        course.assignments.iter().find(|it| it.slug == "hw1").unwrap().settings().unwrap()
    }

    fn store(&self, course: &mut Course) {
        let team_set = self.team_set.clone();
        let message =
            v1::Assignment { slug: "hw1".into(), team_set, settings: Some(self.clone()), ..Default::default() };
        let group = Some(self.group.clone()).filter(|group| !group.is_empty());
        *course.assignments.iter_mut().find(|it| it.slug == "hw1").unwrap() = Assignment::new(&message, group);
    }
}

impl Subject for v1::Checker {
    const MARK: usize = 4;
    const HEADING: &str = "### `checker`";

    fn read(course: &Course) -> Self {
        let checker = &course.checkers[0];
        let settings = Some(checker.settings().unwrap());
        Self { assignment_slug: "hw1".into(), total: checker.total, settings, ..Self::default() }
    }

    fn store(&self, course: &mut Course) {
        course.checkers[0] = Checker { tests: course.checkers[0].tests.clone(), ..Checker::new(self) };
    }
}

/// Returns a value other than that in `base`, as it is typed and as TOML. Most follow from the setting's type.
fn sample<T: Settings>(setting: &Setting<T>, base: &T) -> (String, String) {
    let text = |text: &str| (text.to_owned(), format!("'{text}'"));
    let both = |typed: &str, toml: &str| (typed.to_owned(), toml.to_owned());
    match (setting.name, &setting.value) {
        ("slug", _) => text("cs102"),
        ("time_zone", _) => text("Asia/Tokyo"),
        ("group", _) => text("homework"),
        ("teams", _) => text("labs"),
        ("sections", _) => both("Lab 2", "['Lab 2']"),
        ("never_drop", _) => both("hw2", "['hw2']"),
        ("scheme", _) => both("A=90 B=72.5 F=0", "{ A = 90, B = 72.5, F = 0 }"),
        ("criteria", _) => both("style=pep8,names", "{ style = ['pep8', 'names'] }"),
        ("late", _) => both("", "{ steps = 'deduct=10,every=1d', closes = '3d' }"),
        ("retake", _) => both("", "{ allowance = 'retakes', units = 1 }"),
        ("tests_maximum", _) => both("", "21"),
        ("weekend", _) => both("", "['friday']"),
        ("holidays", _) => both("", "[2027-01-26]"),
        ("results", _) => both("", "['passed']"),
        ("column", _) => both("", "[{ name = 'one', formula = '1' }]"),
        (_, Value::Text(_) | Value::Name(_) | Value::Markdown(_)) => text("new"),
        (_, Value::Formula(_)) => text("percent(hw2) >= 50"),
        (_, Value::List(_)) => both("a,b", "['a', 'b']"),
        (_, Value::Switch(_)) if get(setting, base) == ["true"] => both("false", "false"),
        (_, Value::Switch(_)) => both("true", "true"),
        (_, Value::Count(_) | Value::OptionalCount(_) | Value::Bytes(_) | Value::TimeLimit(_)) => both("7", "7"),
        (_, Value::Points(_) | Value::Percent(_) | Value::OptionalPercent(_)) => both("12.5", "12.5"),
        (_, Value::Date(..)) => both("2027-01-26", "2027-01-26"),
        (_, Value::OneOf(choices, _)) => text(choices.last().unwrap().name),
        (_, Value::SomeOf(choices, _)) => both(choices[1].name, &format!("['{}']", choices[1].name)),
        (name, Value::Custom { .. } | Value::FolderOnly) => panic!("`{name}` needs a sample"),
    }
}

/// Reads the sample folder, in which `T` has one more key if `given` names one.
fn by_folder<T: Subject>(given: Option<(&str, &str)>) -> Course {
    let mut keys: BTreeMap<(usize, &str), &str> = REQUIRED.map(|(mark, key, toml)| ((mark, key), toml)).into();
    keys.extend(given.map(|(key, toml)| ((T::MARK, key), toml)));
    let mut files = BTreeMap::new();
    for (path, template) in FILES {
        let text = (0..5).fold(template.to_owned(), |text, mark| {
            let lines =
                keys.iter().filter(|((at, _), _)| *at == mark).map(|((_, key), toml)| format!("{key} = {toml}"));
            text.replace(&format!("<{mark}>"), &lines.collect::<Vec<_>>().join("\n"))
        });
        files.insert(path.to_owned(), text.into_bytes());
    }
    if given.is_some_and(|(key, _)| key == "criteria") {
        let rubric = "[[criterion]]\nkey = 'style'\ntitle = 'Style'\npoints = 2\n";
        files.insert("assignments/hw1/rubric.toml".into(), rubric.into());
    }
    folder::read(&mut files, &Today::default()).unwrap_or_else(|problems| panic!("{given:?}: {problems:?}")).course
}

/// Types values by their settings' names. An empty value clears its setting.
type Route<T> = fn(&T, &[(&str, String)]) -> T;

fn by_flag<T: Settings>(before: &T, values: &[(&str, String)]) -> T {
    let file = tempfile::NamedTempFile::new().unwrap();
    let flag = |(name, typed): &(&str, String)| {
        let setting = T::ALL.iter().find(|it| it.name == *name).unwrap();
        let typed = match (&setting.value, &**typed) {
            _ if setting.flag_style == lectern_course::settings::FlagStyle::File => {
                std::fs::write(&file, typed).unwrap();
                file.path().to_str().unwrap()
            }
            (Value::Count(_) | Value::Bytes(_) | Value::TimeLimit(_) | Value::Percent(_), "") => "0",
            (Value::Text(_) | Value::Markdown(_), typed) => typed,
            (_, "") => setting.empty_word,
            (_, typed) => typed,
        };
        format!("--{}={typed}", name.replace('_', "-"))
    };
    let flags: Vec<String> = values.iter().map(flag).collect();
    let parsed = Flags::<T>::parse(&flags.iter().map(String::as_str).collect::<Vec<_>>()).unwrap();
    parsed.apply(before, &TimeZone::UTC).unwrap_or_else(|error| panic!("{flags:?}: {error}"))
}

fn form_of<T: Settings>(settings: &T) -> Form {
    Form::new(fields::build(settings, &TimeZone::UTC, &[], |_, field| field))
}

fn submit<T: Settings>(mut form: Form, before: &T) -> T {
    let mut ctx = RenderContext::new(ThemeName::Mono, true);
    ctx.zone = TimeZone::UTC;
    ctx.now_ms = lectern_frontend::text::now_ms();
    form.check(&ctx).unwrap();
    fields::read(&form, before).unwrap_or_else(|error| panic!("{}: {}", error.field, error.message))
}

fn by_form<T: Settings>(before: &T, values: &[(&str, String)]) -> T {
    let mut form = form_of(before);
    for (name, typed) in values {
        form.set(name, typed);
    }
    submit(form, before)
}

/// Returns the values of all settings, so that a comparison also finds a change to another one.
fn values<T: Settings>(settings: &T) -> Vec<(&'static str, Vec<String>)> {
    T::ALL.iter().map(|setting| (setting.name, get(setting, settings))).collect()
}

fn check_setting<T: Subject>(setting: &Setting<T>) {
    let base_course = by_folder::<T>(None);
    let name = setting.name;
    let reasons = [setting.no_flag, setting.no_field, setting.no_key];
    assert!(reasons.iter().flatten().all(|why| why.split(' ').count() >= 3), "say why `{name}` lacks a route");
    // Allowances have their own tables and subcommands. They are declared only to name their release.
    if name == "allowance" {
        return;
    }
    assert!(reasons.contains(&None), "nothing sets `{name}`");
    assert!(setting.no_field.is_some() || !setting.label.is_empty(), "`{name}` needs a label");

    // These are valid only together with others, so `every_route_sets_up_a_timed_exam` covers them.
    if T::MARK == 3 && ["time_limit", "access_code", "exam"].contains(&name) {
        return;
    }

    let mut base = T::read(&base_course);
    if name.starts_with("late_") && setting.no_key.is_some() {
        // The three parts of a simple late rule only exist together.
        let rule = [("late_percent", "5".to_owned()), ("late_every", "day".to_owned())];
        base = by_flag(&base, &rule);
    }
    let (typed, toml) = sample(setting, &base);
    let mut results = Vec::new();
    let routes: [(_, Route<T>); 2] = [(setting.no_flag, by_flag), (setting.no_field, by_form)];
    for (_, route) in routes.into_iter().filter(|(reason, _)| reason.is_none()) {
        let changed = route(&base, &[(name, typed.clone())]);
        assert_ne!(get(setting, &changed), get(setting, &base), "`{name}` is ignored");
        let mut undo = vec![(name, get(setting, &base).join(","))];
        undo.extend((name == "criteria").then(|| ("scores", "grade".to_owned())));
        // The server has no request that clears the tests' total.
        if name != "total" {
            assert_eq!(get(setting, &route(&changed, &undo)), get(setting, &base), "`{name}` is not cleared");
        }
        results.push(changed);
    }
    if setting.no_key.is_none() {
        let course = by_folder::<T>(Some((name, &toml)));
        assert_ne!(course, base_course, "the key `{name}` is ignored");
        let read = T::read(&course);
        let mut pulled = base_course.clone();
        read.store(&mut pulled);
        assert_eq!(format!("{:?}", T::read(&pulled)), format!("{read:?}"), "`course pull` loses `{name}`");
        results.push(read);
    }
    for result in &results {
        assert_eq!(values(result), values(&results[0]), "the routes disagree about `{name}`");
    }
    if setting.no_field.is_none() {
        let shown = form_of(&results[0]).text(name);
        let retyped = by_form(&base, &[(name, shown)]);
        assert_eq!(values(&retyped), values(&results[0]), "the form shows `{name}` wrongly");
    }
}

/// Returns the settings of `T` that fail, so that one run reports them all.
fn failing<T: Subject>() -> Vec<&'static str> {
    let fails = |setting: &&Setting<T>| catch_unwind(AssertUnwindSafe(|| check_setting(*setting))).is_err();
    T::ALL.iter().filter(fails).map(|setting| setting.name).collect()
}

#[test]
fn flag_form_and_folder_agree_on_every_setting() {
    let failed = [
        failing::<v1::Course>(),
        failing::<v1::GradingPolicy>(),
        failing::<v1::AssignmentGroupSettings>(),
        failing::<v1::AssignmentSettings>(),
        failing::<v1::Checker>(),
    ];
    assert!(failed.iter().all(Vec::is_empty), "{failed:?}");
}

/// Reads a folder whose only assignment has these keys.
fn exam_folder(keys: &str) -> Result<Course, String> {
    let course = "format = 2\nslug = 'cs101'\ntitle = 'Old'\ntime_zone = 'UTC'\n".to_owned();
    let task = format!("+++\ntitle = 'Old'\npoints = 2\n{keys}\n+++\n");
    let mut files = BTreeMap::from([
        ("course.toml".to_owned(), course.into_bytes()),
        ("assignments/hw1/task.md".to_owned(), task.into_bytes()),
    ]);
    folder::read(&mut files, &Today::default()).map(|it| it.course).map_err(|problems| format!("{problems:?}"))
}

const TIMED_KEYS: &str = "time_limit = '90m'\ntypes = ['files']\ndue = 2027-01-26\ncloses = 2027-01-26";

#[test]
fn every_route_sets_up_a_timed_exam() {
    let base = v1::AssignmentSettings::read(&exam_folder("").unwrap());
    let mut course = exam_folder(&format!("{TIMED_KEYS}\nexam = true\naccess_code = true")).unwrap();
    let expected = v1::AssignmentSettings { access_code: "owl".into(), ..v1::AssignmentSettings::read(&course) };
    assert_eq!((expected.time_limit_seconds, expected.exam), (5400, true));

    let typed = [("time_limit", "90m"), ("closes", "2027-01-26"), ("exam", "true"), ("access_code", "owl")];
    let cleared = [("time_limit", ""), ("exam", "false"), ("access_code", "")];
    let routes: [Route<v1::AssignmentSettings>; 2] = [by_flag, by_form];
    for route in routes {
        let timed = route(&base, &typed.map(|(name, value)| (name, value.to_owned())));
        assert_eq!(values(&timed), values(&expected));

        let untimed = route(&timed, &cleared.map(|(name, value)| (name, value.to_owned())));
        assert_eq!((untimed.time_limit_seconds, &*untimed.access_code, untimed.exam), (0, "", false));
    }

    expected.store(&mut course);
    assert_eq!(v1::AssignmentSettings::read(&course), expected);
    assert!(exam_folder(&format!("{TIMED_KEYS}\naccess_code = 'owl'")).unwrap_err().contains("holds no access codes"));
}

#[test]
fn every_route_names_what_conflicts_with_a_time_limit() {
    let timed = v1::AssignmentSettings::read(&exam_folder(TIMED_KEYS).unwrap());
    for (name, value) in [("attempts", "2"), ("points_for_submitting", "true"), ("post_manually", "false")] {
        let flag = format!("--{}={value}", name.replace('_', "-"));
        let flags = Flags::<v1::AssignmentSettings>::parse(&[flag.as_str()]).unwrap();
        let mut form = form_of(&timed);
        form.set(name, value);

        for message in [
            flags.apply(&timed, &TimeZone::UTC).unwrap_err().to_string(),
            fields::read(&form, &timed).unwrap_err().message,
            exam_folder(&format!("{TIMED_KEYS}\n{name} = {value}")).unwrap_err(),
        ] {
            assert!(message.contains(&format!("`time_limit` and `{name}`")), "{message}");
        }
    }
}

/// A course is the only subject whose request has just the edited settings.
#[test]
fn every_course_setting_reaches_the_request() {
    let request = |names| update_course_request(v1::Course::default(), &Edited { names, is_form: false });
    for setting in v1::Course::ALL.iter().filter(|it| it.no_flag.is_none() || it.no_field.is_none()) {
        assert_ne!(request(vec![setting.name]), request(Vec::new()), "{}", setting.name);
    }
}

#[test]
fn file_flags_have_hyphens() {
    let command = <Flags<v1::AssignmentSettings> as clap::Args>::augment_args(clap::Command::new("edit"));
    let names: Vec<&str> = command.get_arguments().filter_map(clap::Arg::get_long).collect();
    assert!(names.contains(&"tutor-notes-file") && !names.concat().contains('_'), "{names:?}");
}

#[test]
fn unedited_field_keeps_what_it_cannot_show() {
    let before = v1::AssignmentSettings {
        title: "One".into(),
        sections: vec!["Lab; evening".into()],
        prerequisite: "a and\n  b".into(),
        max_file_bytes: 5_000_000_000,
        ..Default::default()
    };
    assert_eq!(submit(form_of(&before), &before), before);
}

/// Replaces the rows of declared keys in the table below `T`'s heading. Other rows are written by hand, and come first.
fn with_reference_rows<T: Subject>(page: &str) -> String {
    let (head, rest) = page.split_once(&format!("\n{}\n", T::HEADING)).unwrap();
    let (intro, rest) = rest.split_once("|---|---|---|---|\n").unwrap();
    let (table, tail) = rest.split_once("\n\n").unwrap();
    let is_declared = |row: &str| T::ALL.iter().any(|it| row.starts_with(&format!("| `{}`", it.name)));
    let by_hand = table.lines().filter(|row| !is_declared(row)).map(str::to_owned);
    let rows: Vec<String> = by_hand.chain(T::ALL.iter().filter_map(Setting::reference_row)).collect();
    format!("{head}\n{}\n{intro}|---|---|---|---|\n{}\n\n{tail}", T::HEADING, rows.join("\n"))
}

#[test]
fn reference_of_the_course_folder_is_current() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/reference/course-folder.md");
    let page = std::fs::read_to_string(&path).unwrap();
    let steps = [
        with_reference_rows::<v1::Course>,
        with_reference_rows::<v1::GradingPolicy>,
        with_reference_rows::<v1::AssignmentGroupSettings>,
        with_reference_rows::<v1::AssignmentSettings>,
        with_reference_rows::<v1::Checker>,
    ];
    let current = steps.iter().fold(page.clone(), |page, step| step(&page));
    if std::env::var_os("LECTERN_WRITE_GUIDES").is_some() {
        std::fs::write(&path, current).unwrap();
    } else {
        assert!(page == current, "{} is outdated; run the tests with LECTERN_WRITE_GUIDES=1", path.display());
    }
}
