//! Shortens Java's stack traces to the frames in the student's code and in the test.

/// The packages of Java, of test libraries and of build tools.
const LIBRARIES: [&str; 15] = [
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
/// The number of frames that are kept for each exception.
const MAX_FRAMES: usize = 6;

/// Removes the frames of libraries, and repeated ones. Text without a stack trace stays as it is.
pub(crate) fn shorten(output: &str) -> String {
    if !output.lines().any(|line| frame(line).is_some()) {
        return output.to_owned();
    }

    let mut lines: Vec<String> = Vec::new();
    let mut frames = Vec::new();
    for line in output.lines() {
        if let Some(frame) = frame(line) {
            let is_library = LIBRARIES.iter().any(|package| frame.starts_with(package));
            if !is_library && frames.len() < MAX_FRAMES && !frames.contains(&frame) {
                frames.push(frame);
                lines.push(format!("    at {frame}"));
            }
        } else if !(line.trim_start().starts_with("... ") && line.ends_with(" more")) {
            frames.clear();
            lines.push(line.to_owned());
        }
    }

    // An XML report has the message twice: alone, and at the start of the trace.
    if matches!(&lines[..], [message, next, ..] if next.ends_with(&format!(": {message}"))) {
        lines.remove(0);
    }
    lines.join("\n")
}

/// Returns the method and place in a line such as `at java.base/java.util.List.of(List.java:7)`.
fn frame(line: &str) -> Option<&str> {
    let frame = line.trim().strip_prefix("at ")?;
    let (method, place) = frame.strip_suffix(')')?.split_once('(')?;
    if method.contains(' ') || !(place.contains(".java") || matches!(place, "Native Method" | "Unknown Source")) {
        return None;
    }

    // A slash ends the name of a module or class loader, unless it is in the name of a lambda's class.
    let class = method.split('$').next().unwrap_or(method);
    Some(&frame[class.rfind('/').map_or(0, |at| at + 1)..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_message_and_own_frames() {
        let trace = "zero\njava.lang.Error: zero\n\tat java.base/java.util.List.of(List.java:7)\n\tat app//A.f(A.java:3)\n\
                     \tat app//A.f(A.java:3)\n\tat ATest.g(ATest.java:9)\n\tat org.junit.R.run(R.java:1)\n\t... 7 more";

        assert_eq!(shorten(trace), "java.lang.Error: zero\n    at A.f(A.java:3)\n    at ATest.g(ATest.java:9)");
        assert_eq!(shorten("at noon (sharp)\n"), "at noon (sharp)\n");
    }
}
