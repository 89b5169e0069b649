//! End-to-end tests of `diagnose`. The sample outputs come from real compilers and test tools.

use serde_json::Value;

use super::*;

fn explain(name: &str, code: &str, output: &str) -> Diagnosis {
    diagnose(output, &[SourceFile { name: name.into(), text: code.into() }])
}

fn line_numbers(diagnosis: &Diagnosis) -> Vec<usize> {
    diagnosis.lines.iter().map(|line| line.number).collect()
}

/// Diagnoses a set of broken submissions, and returns the cases that were diagnosed wrongly. A diagnosis is right if
/// the first line that it points at contains the mistake, or if its cause matches the case's label.
fn misses(submissions: &str) -> Vec<String> {
    let mut misses = Vec::new();
    for line in submissions.lines() {
        let case: Value = serde_json::from_str(line).unwrap();
        let text = |field: &str| case[field].as_str().unwrap_or_default();
        let diagnosis = explain(text("file"), text("code"), text("output"));
        let lines = case["lines"].as_array().unwrap();
        let has_line = diagnosis.lines.first().is_some_and(|first| lines.contains(&Value::from(first.number)));
        if !has_line && diagnosis.cause.name() != text("cause") {
            misses.push(format!("{}:\n{diagnosis}\n", text("mistake")));
        }
    }
    misses
}

#[test]
fn most_submissions_in_tuning_set_are_diagnosed_correctly() {
    let misses = misses(include_str!("../submissions/tuning.jsonl"));
    assert!(misses.len() <= 2, "{}", misses.join("\n"));
}

/// These submissions are held out to measure how well the rules work on new mistakes. Don't tune the rules on them.
#[test]
fn most_unseen_submissions_are_diagnosed_correctly() {
    for (submissions, max_misses) in
        [(include_str!("../submissions/unseen.jsonl"), 4), (include_str!("../submissions/all-assignments.jsonl"), 5)]
    {
        let misses = misses(submissions);
        assert!(misses.len() <= max_misses, "{}", misses.join("\n"));
    }
}

#[test]
fn traces_wrong_value_to_its_line() {
    let code = "m = int(input(\"Minutes: \"))\nh = m // 60\nprint(m // 1440, \"d\", h, \"h\")\n";
    let output =
        format!("{HINT_PREFIX}A day has 24 hours.\nInput:\n3000\nExpected:\n2 d 2 h\nActual:\nMinutes: 2 d 50 h");
    let expected = "\
For the input `3000`, the output first differs in line 1:

    expected  2 d 2 h
    printed   2 d 50 h
                  ^

`h` is `50` here, but the test expects `2`. Look at:

    a.py:2  h = m // 60
    a.py:1  m = int(input(\"Minutes: \"))
    a.py:3  print(m // 1440, \"d\", h, \"h\")

Work the value out by hand for this test. At which step does your program get something else?

Hint from your instructor: A day has 24 hours.";
    assert_eq!(explain("a.py", code, &output).to_string(), expected);
}

#[test]
fn loop_over_digits_is_not_blamed_on_equal_sides() {
    let code = "x = int(input())\ntotal = 0\nwhile x > 9:\n    total += x % 10\n    x //= 10\nprint(\"Sum:\", total)\n";
    let diagnosis = explain("a.py", code, "Input:\n12345\nExpected:\nSum: 15\nActual:\nSum: 14");
    assert!(diagnosis.explanation.ends_with("The loop in line 3 ends as soon as `x` is `9` or less."), "{diagnosis}");
}

#[test]
fn blames_loop_update_if_later_iteration_is_wrong() {
    let code =
        "rest = int(input())\nfor size in sizes:\n    n = rest // size\n    print(n, 'of', size)\n    rest -= size\n";
    let diagnosis = explain("a.py", code, "Expected:\n2 of 10\n1 of 5\nActual:\n2 of 10\n3 of 5");
    assert_eq!(line_numbers(&diagnosis)[..2], [5, 3]);
}

#[test]
fn suspicious_statement_is_listed_first() {
    for (step, reason) in [
        ("n % 12", "doesn't keep it"),
        ("n =+ 12", "replaces the old value"),
        ("n = n % 2", "gives 0"),
        ("n -= boxes", "another unit"),
        ("n = round(n / 12)", "round up"),
        ("n = n // 12", "the same value"),
    ] {
        let code = format!("n = int(input())\nboxes = n // 12\n{step}\npairs = n // 2\nprint(boxes, 'and', pairs)\n");
        let diagnosis = explain("a.py", &code, "Input:\n30\nExpected:\n2 and 3\nActual:\n2 and 0");
        assert_eq!(line_numbers(&diagnosis)[0], 3, "{diagnosis}");
        assert!(diagnosis.explanation.contains(reason), "{diagnosis}");
    }
}

#[test]
fn failed_assert_points_at_mistake_in_function() {
    for (body, line, reason) in [
        ("for x in xs:|  n += x|  return n", 5, "first round"),
        ("for x in xs:|  if x:|    return 1|  else:|    return n", 7, "first round"),
        ("for x in xs:|  n = 0|  n += x", 4, "in every round"),
        ("for x in xs:|  while x:|    x //= 2|  n = x", 6, "has changed it"),
        ("for x in xs:|  if x > n:|    xs = x", 4, "never changes"),
        ("while xs:|  if xs % 2 == 0:|    xs //= 2|  if xs % 2 == 1:|    n += 1", 6, "both blocks"),
        ("for x in xs:|  for y in x:|    n += 1|  show(n)", 2, "only once"),
        ("xs.lower()", 3, "doesn't keep it"),
        ("n = len('n')", 3, "quotation marks"),
        ("n = xs.lower", 3, "doesn't call it"),
        ("n = xs.sort()", 3, "`None`"),
        ("if xs == 1 or 2:|  n = 5", 3, "always true"),
    ] {
        let code = format!("def f(xs):|n = 0|{body}|return n").replace('|', "\n  ");
        let diagnosis = explain("a.py", &code, "    assert f(data) == 3\nAssertionError");
        assert_eq!(line_numbers(&diagnosis)[0], line, "{diagnosis}");
        assert!(diagnosis.explanation.contains(reason), "{diagnosis}");
    }
}

#[test]
fn failed_assert_ignores_other_functions() {
    let code = "def g(x):\n  x.lower()\ndef f(x):\n  y = x * 2\n  return y";
    assert_eq!(line_numbers(&explain("a.py", code, "    assert f(1) == 3\nAssertionError")), [4, 5]);
}

#[test]
fn type_error_points_at_uncalled_method() {
    let output = "  File \"a.py\", line 2\nTypeError: 'builtin_function_or_method' object is not iterable";
    assert_eq!(line_numbers(&explain("a.py", "words = text.split\nfor word in words: pass", output)), [1, 2]);
}

#[test]
fn wrong_value_is_traced_through_c_printf() {
    let code = "int main(void)\n{\n    int m;\n    printf(\"Minutes: \");\n    scanf(\"%d\", &m);\n    int h = m / 6;\n    \
                printf(\"%d h\\n\", h);\n}\n";
    let diagnosis = explain("a.c", code, "Input:\n60\nExpected:\n1 h\nActual:\nMinutes: 10 h");
    assert_eq!((diagnosis.cause, line_numbers(&diagnosis)), (Cause::Value, vec![6, 7]));
}

#[test]
fn missing_semicolon_also_points_at_line_before() {
    let code = "int main(void) {\n    int x = 1\n    printf(\"%d\", x);\n}\n";
    let output = "a.c: In function ‘main’:\na.c:3:5: error: expected ‘,’ or ‘;’ before ‘printf’\n";
    let diagnosis = explain("a.c", code, output);
    assert_eq!(line_numbers(&diagnosis), [3, 2]);
    assert!(diagnosis.explanation.contains("isn't finished"), "{diagnosis}");
}

#[test]
fn sanitizer_error_is_traced_to_student_code() {
    let output = "==23==ERROR: AddressSanitizer: heap-buffer-overflow on address 0x602000000014\n    \
                  #0 0x56 in memcpy ../sanitizer/common.inc:827\n    #1 0x57 in main /autograder/submission/d.c:2\n";
    assert_eq!(line_numbers(&explain("d.c", "int main(void) {\n  return x[1];\n}", output)), [2]);
}

#[test]
fn pytest_assertion_points_at_function() {
    let code = "def other():\n    return 1\n\ndef double(x):\n    print(2 * x)\n";
    let output = "def test_double():\n>       assert double(4) == 8\nE       assert None == 8\n\
                  E        +  where None = double(4)\n\ntest_a.py:4: AssertionError";
    let diagnosis = explain("a.py", code, output);
    assert_eq!((diagnosis.cause, line_numbers(&diagnosis)), (Cause::Assertion, vec![4]));
    assert!(diagnosis.explanation.contains("without `return`"), "{diagnosis}");
}

#[test]
fn recognises_junit_and_unity_assertions() {
    for (prefix, message) in [
        ("org.junit.ComparisonFailure: ", "expected:<[red]> but was:<[blue]>"),
        ("java.lang.AssertionError: ", "expected:<3> but was:<4>"),
        ("org.opentest4j.AssertionFailedError: ", "expected: <9> but was: <-9>"),
        ("", "arrays first differed at element [0]; expected:<1> but was:<2>"),
        ("Starting\ntests/sum.c:9:test_sum:FAIL: ", "Expected 3 Was 4"),
    ] {
        let diagnosis = diagnose(&format!("{prefix}{message}\n"), &[]);

        assert_eq!(diagnosis.cause, Cause::Assertion, "{diagnosis}");
        assert_eq!(diagnosis.evidence, [message]);
        assert_eq!(diagnosis.explanation.contains("Square brackets"), prefix.contains("ComparisonFailure"));
    }
}

#[test]
fn wrong_exception_is_explained_as_an_error() {
    let output = "org.opentest4j.AssertionFailedError: Unexpected exception type thrown, expected: <A> but was: <B>\n\
                  Caused by: java.lang.NullPointerException\n    at A.f(A.java:1)";
    assert_eq!(explain("A.java", "class A {}", output).cause, Cause::Error);
}

#[test]
fn suggests_similar_name_for_missing_file() {
    let output = "python3: can't open file '/autograder/submission/a.py': [Errno 2] No such file or directory";
    assert!(explain("hw1/a.py", "", output).explanation.contains("inside that folder"));
    assert!(
        explain("submission.txt", "print(1)", &output.replace("a.py", "x.py")).explanation.contains("submitted text")
    );
}

/// A program may print the word `ValueError` on purpose.
#[test]
fn ignores_error_names_in_compared_output() {
    let diagnosis = explain("a.py", "print('ValueError: no')", "Expected:\nValueError: yes\nActual:\nValueError: no");
    assert_eq!(diagnosis.cause, Cause::Wording);
}

#[test]
fn unrecognised_failure_has_unknown_cause() {
    let diagnosis = explain("a.py", "print(1)", "Your essay is too short.");
    assert_eq!((diagnosis.cause, diagnosis.lines.len()), (Cause::Unknown, 0));
}

/// Truncating the code or the test's output at any character must not cause a panic.
#[test]
#[ignore = "slow"]
fn truncated_code_or_output_does_not_panic() {
    for line in include_str!("../submissions/tuning.jsonl").lines().step_by(12) {
        let case: Value = serde_json::from_str(line).unwrap();
        let (code, output) = (case["code"].as_str().unwrap().replace('e', "é"), case["output"].as_str().unwrap());
        for (at, _) in code.char_indices().step_by(2) {
            explain("minutes.py", &code[..at], output);
        }
        for (at, _) in output.char_indices().step_by(3) {
            explain("minutes.py", &code, &output[..at]);
        }
    }
}

#[test]
fn explains_usual_java_mistakes() {
    let wrong = "Input:\n1\nExpected:\n2.5\nActual:\n2.0";
    let bounds =
        "Exception in thread \"main\" java.lang.ArrayIndexOutOfBoundsException: Index 3\n\tat A.main(A.java:3)";
    let mismatch = "Exception in thread \"main\" java.util.InputMismatchException\n\
                    \tat java.base/java.util.Scanner.next(Scanner.java:1594)\n\tat A.f(A.java:2)\n\tat A.main(A.java:1)";
    for (body, output, line, reason) in [
        ("String s = in.next();|if (s == \"a\") x = 1;", wrong, 3, "same object"),
        ("String s = in.next(), t = in.next();|if (s != t) x = 1;", wrong, 3, "same object"),
        ("int n = in.nextInt();|String x = in.nextLine();", wrong, 3, "what line 2 left"),
        ("int n = in.nextInt();|double x = n / 2;", wrong, 3, "drops the fraction"),
        ("for (int i = 0; i <= 3; i++)|x += a[i];", bounds, 2, "outside the array"),
        ("int x = in.nextInt();", mismatch, 2, "next word"),
        ("List x;", "A.java:2: error: cannot find symbol\n  symbol:   class List", 2, "`class List`"),
    ] {
        let code = format!("class A {{ void f(Scanner in) {{|{body}|System.out.println(x); }} }}").replace('|', "\r\n");
        let diagnosis = explain("A.java", &code, output);
        assert_eq!(line_numbers(&diagnosis)[0], line, "{diagnosis}");
        assert!(diagnosis.explanation.contains(reason), "{diagnosis}");
    }
}

#[test]
fn correct_java_is_not_suspected() {
    let code = "class A { void f(Scanner in) { int n = in.nextInt(); in.nextLine(); String s = in.nextLine();\n\
                if (s == null || s.charAt(0) == '\"') n++; double x = (double) n / 2; System.out.println(x); } }";
    let diagnosis = explain("A.java", code, "Expected:\n2.5\nActual:\n2.0");
    assert_eq!(diagnosis.explanation, "`x` is `2.0` here, but the test expects `2.5`.");
}

#[test]
fn crash_points_at_scanf_without_address() {
    for (declaration, lines) in [("int n", vec![2]), ("int *n", vec![]), ("int n[1]", vec![])] {
        let code = format!("int main() {{ {declaration};\nscanf(\"%d\", n); }}");
        assert_eq!(line_numbers(&explain("a.c", &code, "Segmentation fault")), lines);
    }
}

#[test]
fn damaged_c_and_java_do_not_panic() {
    let code = "int f() { /* é */ do { double x = n / 'é'; } while (s == \"é\"); scanf(\"%d\", n); println(x); }";
    for (at, c) in code.char_indices() {
        for name in ["a.c", "A.java"] {
            explain(name, &code[..at], "Expected:\n1\nActual:\n2");
            explain(name, &[&code[..at], &code[at + c.len_utf8()..]].concat(), "Expected:\n1\nActual:\n2");
        }
    }
}
