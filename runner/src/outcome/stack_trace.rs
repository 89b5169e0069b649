//! Shortens the stack traces in a failed test's output to the frames in the student's code and in the test. Every kind
//! of report goes through this. It knows the traces of Java, JavaScript, Python, Go and Rust.

/// The packages of Java, of test libraries and of build tools.
const JAVA_LIBRARIES: [&str; 15] = [
    "com.google.common.",
    "java.",
    "javax.",
    "jdk.",
    "junit.",
    "lectern.",
    "org.apache.maven.",
    "org.assertj.",
    "org.gradle.",
    "org.hamcrest.",
    "org.junit.",
    "org.mockito.",
    "org.springframework.",
    "sun.",
    "worker.org.gradle.",
];
/// Parts of the places that Node.js gives for itself and for packages.
const NODE_LIBRARIES: [&str; 5] = ["(node:", "node:internal/", "node_modules/", "(<anonymous>)", "Promise.all (index "];
const PYTHON_LIBRARIES: [&str; 2] = ["/lib/python", "<frozen "];
const GO_LIBRARIES: [&str; 2] = ["/src/runtime/", "/src/testing/"];
/// Where a script finds the submission. Students know their files without it.
const SUBMISSION: &str = "/autograder/submission/";
/// The number of frames that are kept for each exception.
const MAX_FRAMES: usize = 6;
/// The length of the rulers in Catch2's output.
const CATCH_WIDTH: usize = 79;

/// A line of a stack trace.
enum Frame<'a> {
    /// A call in the student's code or in the test.
    Own(&'a str),
    /// A call in a library.
    Library,
    /// A call in a Python library. The following lines quote its code.
    LibraryWithCode,
    /// The place of a call in Go's library. The previous line names the function.
    LibraryAfterName,
    /// The place of a call in the student's or the test's Go code. The previous line names the function.
    OwnAfterName(&'a str),
    /// The place of a panic in Rust. The message follows.
    Panic(&'a str),
}

/// Removes the frames of libraries, and repeated ones. Text without a stack trace stays as it is.
pub(crate) fn shorten(output: &str) -> String {
    let output = without_banner(output);
    if !output.lines().any(|line| frame(line).is_some()) {
        return output.to_owned();
    }

    let mut kept: Vec<String> = Vec::new();
    let mut calls = Vec::new();
    let mut lines = output.lines().peekable();
    while let Some(line) = lines.next() {
        match frame(line) {
            Some(Frame::Own(call)) if calls.len() < MAX_FRAMES && !calls.contains(&call) => {
                calls.push(call);
                kept.push(format!("    at {}", call.replace(SUBMISSION, "")));
            }
            Some(Frame::Own(_) | Frame::Library) => {}
            Some(Frame::LibraryWithCode) => while lines.next_if(|next| is_code_of(line, next)).is_some() {},
            Some(Frame::LibraryAfterName) => drop(kept.pop()),
            Some(Frame::OwnAfterName(place)) => {
                kept.pop();
                if calls.len() < MAX_FRAMES && !calls.contains(&place) {
                    calls.push(place);
                    kept.push(format!("    at {}", place.replace(SUBMISSION, "")));
                }
            }
            Some(Frame::Panic(place)) => kept.push(format!("Panicked at {}", place.replace(SUBMISSION, ""))),
            None if lines.peek().is_some_and(|next| is_go_place(next)) => kept.push(line.to_owned()),
            None if line.trim_start().starts_with("... ") && line.ends_with(" more") => {}
            None => {
                calls.clear();
                kept.push(line.to_owned());
            }
        }
    }
    kept.join("\n")
}

/// Removes the heading and the summary that Catch2 prints around its failures.
fn without_banner(output: &str) -> &str {
    let ruler = |mark: &str| format!("\n{}\n", mark.repeat(CATCH_WIDTH));
    let Some((_, failures)) = output.split_once(&ruler(".")).filter(|_| output.contains(" host application.")) else {
        return output;
    };
    failures.split_once(&ruler("=")).map_or(failures, |(failures, _)| failures).trim()
}

/// Returns true if `line` is indented below `frame`.
fn is_code_of(frame: &str, line: &str) -> bool {
    let indent = |line: &str| line.len() - line.trim_start().len();
    indent(line) > indent(frame)
}

fn frame(line: &str) -> Option<Frame<'_>> {
    let is_go = is_go_place(line);
    let line = line.trim();
    let mentions = |parts: &[&str]| parts.iter().any(|part| line.contains(part));
    if let Some(call) = line.strip_prefix("at ") {
        if mentions(&NODE_LIBRARIES) {
            return Some(Frame::Library);
        }
        return java_frame(call).or_else(|| has_line_and_column(call).then_some(Frame::Own(call)));
    }

    // Python writes `File "a.py", line 3, in f`, and pytest `a.py:3: in f`.
    if mentions(&PYTHON_LIBRARIES) && (line.starts_with("File \"") || line.contains(": in ")) {
        return Some(Frame::LibraryWithCode);
    }
    if is_go {
        let place = line.split(' ').next().unwrap_or(line);
        return Some(if mentions(&GO_LIBRARIES) { Frame::LibraryAfterName } else { Frame::OwnAfterName(place) });
    }

    if line.starts_with("note: run with `RUST_BACKTRACE") || (line.starts_with("goroutine ") && line.ends_with("]:")) {
        return Some(Frame::Library);
    }
    line.strip_prefix("thread '")?.split_once(" panicked at ").map(|(_, place)| Frame::Panic(place))
}

/// Returns true for a line such as `\t/hw/a.go:3 +0x2`.
fn is_go_place(line: &str) -> bool {
    let place = line.strip_prefix('\t').and_then(|rest| rest.split(' ').next()?.rsplit_once(".go:"));
    place.is_some_and(|(_, number)| number.parse::<u32>().is_ok())
}

/// Reads a call such as `java.base/java.util.List.of(List.java:7)`.
fn java_frame(call: &str) -> Option<Frame<'_>> {
    let (method, place) = call.strip_suffix(')')?.split_once('(')?;
    if method.contains(' ') || !(place.contains(".java") || matches!(place, "Native Method" | "Unknown Source")) {
        return None;
    }

    // A slash ends the name of a module or class loader, unless it is in the name of a lambda's class.
    let class = method.split('$').next().unwrap_or(method);
    let call = &call[class.rfind('/').map_or(0, |at| at + 1)..];
    let is_library = JAVA_LIBRARIES.iter().any(|package| call.starts_with(package));
    Some(if is_library { Frame::Library } else { Frame::Own(call) })
}

/// Returns true for a call such as `square (/src/a.js:2:85)`.
fn has_line_and_column(call: &str) -> bool {
    let parts: Vec<&str> = call.trim_end_matches(')').rsplitn(3, ':').collect();
    let is_number = |text: &str| text.parse::<u32>().is_ok();
    matches!(parts[..], [column, line, file] if is_number(column) && is_number(line) && file.contains('.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_message_and_own_frames() {
        let java = "java.lang.Error: zero\n\tat java.base/java.util.List.of(List.java:7)\n\tat app//A.f(A.java:3)\n\
                    \tat app//A.f(A.java:3)\n\tat ATest.g(ATest.java:9)\n\tat org.junit.R.run(R.java:1)\n\t... 7 more";
        let jest = "Expected: 9\n    at f (/autograder/submission/a.js:2:8)\n    at new Promise (<anonymous>)\n\
                    \x20   at run (/a/node_modules/jest-circus/run.js:3:1)\n    at next (node:internal/queues:95:5)";
        let python = "  File \"/usr/lib/python3.11/unittest/case.py\", line 57, in run\n    yield\n\
                      \x20 File \"a.py\", line 2, in f\n    1 / 0\nZeroDivisionError";
        let go = "panic: zero\ngoroutine 7 [running]:\ntesting.tRunner(0xc0)\n\t/usr/local/go/src/testing/testing.go:16 +0x2\nhw.F()\n\t/a.go:3";
        let rust = "thread 'a' (7) panicked at src/a.rs:2:5:\nzero\nnote: run with `RUST_BACKTRACE=1` to see more";

        for (trace, expected) in [
            (java, "java.lang.Error: zero\n    at A.f(A.java:3)\n    at ATest.g(ATest.java:9)"),
            (jest, "Expected: 9\n    at f (a.js:2:8)"),
            (python, "  File \"a.py\", line 2, in f\n    1 / 0\nZeroDivisionError"),
            (go, "panic: zero\n    at /a.go:3"),
            (rust, "Panicked at src/a.rs:2:5:\nzero"),
        ] {
            assert_eq!(shorten(trace), expected);
        }
    }

    #[test]
    fn keeps_only_the_assertion_of_catch2() {
        let [dots, bar] = [".", "="].map(|mark| mark.repeat(CATCH_WIDTH));
        let output =
            format!("t is a Catch v2 host application.\nt.cc:5\n{dots}\n\nt.cc:5: FAILED:\n\n{bar}\ntest cases: 1");

        assert_eq!(shorten(&output), "t.cc:5: FAILED:");
    }

    #[test]
    fn other_text_is_unchanged() {
        for text in
            ["at noon (sharp)\n", "at 10:30:15\n", "at node: 3\n", "see /usr/lib/python3\n", "1 2\n... 7 more\n"]
        {
            assert_eq!(shorten(text), text);
        }
    }
}
