use super::*;

fn found(files: &[(&str, &str)]) -> String {
    let mut discovery = Discovery::default();
    for (path, text) in files {
        discovery.add(path, text);
    }

    let tests = discovery.tests().map_or_default(|(_, tests)| tests);
    tests.into_values().flatten().collect::<Vec<_>>().join(" ")
}

#[test]
fn fixtures_and_skipped_tests_have_no_points() {
    let text = "@pytest.fixture\ndef test_data(): pass\n@unittest.skip(\n  'later')\nclass A:\n  def test_a(s): pass\n\
                class TestB:\n  @pytest.mark.skip\n  def test_b(s): pass\n  @pytest.mark.skipif(x)\n  def test_c(s): pass\n\
                async def test_d(): pass";
    assert_eq!(found(&[("test_a.py", text)]), "TestB::test_c test_d");
}

#[test]
fn python_tests_are_those_that_pytest_collects() {
    let base = ("base.py", "class Checks(unittest.TestCase):\n  def test_shared(s): pass");
    for (text, expected) in [
        ("def test_a(): pass\n'''\ndef test_off(): pass\n'''\ndef test_a(): pass", "test_a"),
        ("def helper():\n  def test_inner(): pass\nif True:\n  def test_a(): pass", "test_a"),
        (
            "class Helper:\n  def test_a(s): pass\nclass TestB(Helper):\n  def test_b(s): pass",
            "TestB::test_b TestB::test_a",
        ),
        ("class TestA:\n  class TestIn(TestA):\n    def test_a(s): pass", "TestA::TestIn::test_a"),
        ("class Lists(base.Checks): pass", "Lists::test_shared"),
    ] {
        assert_eq!(found(&[base, ("test_a.py", text)]), expected, "{text}");
    }
}

#[test]
fn gradescope_decorators_are_honoured_or_refused() {
    let read = |decorators: &str| {
        let mut discovery = Discovery::default();
        discovery.add("test_a.py", &format!("import gradescope_utils\n{decorators}\ndef test_a(): pass"));
        discovery
    };

    let honoured = read("@weight(2.5)\n@decorators.visibility('after_due_date')\n@number('1.1')");
    assert_eq!(honoured.declared_weights().unwrap().into_values().collect::<Vec<_>>(), [25_000]);
    assert_eq!(honoured.declared_visibilities(), [("test_a".to_owned(), "after_due_date".to_owned())]);

    for decorator in ["@weight(POINTS)", "@visibility(hidden)", "@visibility('later')", "@partial_credit(2)"] {
        assert!(read(decorator).declared_weights().unwrap_err().to_string().contains(decorator), "{decorator}");
    }
}

/// Beside pytest's own names they don't count, because pytest wouldn't run them either.
#[test]
fn finds_python_files_by_other_names() {
    let text = "def test_a(): assert f()";
    for path in ["test.py", "tests.py", "lab1_tests.py", "testcalc.py", "CalcTest.py", "tests/q1.py"] {
        assert_eq!(found(&[(path, text)]), "test_a", "{path}");
        assert_eq!(found(&[(path, text), ("test_b.py", "def test_b(): pass")]), "test_b");
    }
    assert_eq!(found(&[("solution.py", text)]), "");
}

#[test]
fn follows_pytest_settings() {
    for settings in [
        ("pytest.ini", "[pytest]\npython_files = a.py\n  check_*.py\npython_functions = *_check"),
        ("pyproject.toml", "python_files = [\n  \"check_*.py\",\n]\npython_functions = [\"sum\"] # helper"),
    ] {
        assert_eq!(found(&[("check_a.py", "def sum_check(): pass\ndef helper(): pass"), settings]), "sum_check");
    }
}

#[test]
fn finds_junit_methods_by_annotation() {
    let text = r#"package a.b; import org.junit.jupiter.api.*;
        @ExtendWith({X.class}) class Checks {
            Class<?> type = Checks.class; char brace = '{'; String text = "\" @Test void quoted() {";
            // @Test void commented() {}
            @org.junit.Test(timeout = 1) public void plain() throws Exception { new X() { @Test void local() {} }; }
            @ParameterizedTest @ValueSource(ints = {1, 2}) void each(int n) {}
            @Disabled("later") @Test void off() {}
            @BeforeEach void testSetup() {}
            @Nested class In { @Test void deep() {} }
            class Helper { @Test void never() {} }
        }"#;
    assert_eq!(found(&[("Checks.java", text)]), "a.b.Checks$In::deep a.b.Checks::plain a.b.Checks::each");
}

#[test]
fn junit_tests_are_inherited() {
    let files = [
        ("Base.java", "abstract class Base<T> { @Graded void shared() {} } @Test @interface Graded {}"),
        ("A.java", "class A extends Base<Old> {}"),
        ("Old.java", "class Old extends junit.framework.TestCase { public void testIt() {} public void setUp() {} }"),
        ("Loop.java", "class Loop extends Loop {"),
    ];
    assert_eq!(found(&files), "A::shared Old::testIt");
}

#[test]
fn finds_c_tests() {
    for (text, expected) in [
        ("#include \"unity.h\"\nvoid b(void) { TEST_IGNORE(); } int main() { RUN_TEST(a); RUN_TEST(b); }", "a"),
        ("#include <criterion/criterion.h>\nTest(s, a) {} Test(s, b, .disabled = true) {}", "s::a"),
        ("int main() { assert(f()); }", "test_list"),
        ("void check(int ok) { if (!ok) exit(1); } int main() { check(f()); }", "test_list"),
        ("int main() { int failures = run(); exit(failures); }", "test_list"),
        ("int main() { if (!f()) exit(2); }", "test_list"),
        ("char *all() { mu_run_test(a); } RUN_TESTS(all);", "test_list"),
        ("int main() { return failures > 0; }", "test_list"),
        ("int main() { puts(f() ? \"ok\" : \"FAIL\"); return 0; } int g() { return 1; }", ""),
    ] {
        assert_eq!(found(&[("test_list.c", text), ("greatest.c", "int main() { assert(1); }")]), expected, "{text}");
    }
}
