//! Parses JUnit XML reports. The format has no specification, so this follows what pytest, Maven, `ctest`, Node.js and
//! others write.

use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};

use super::{Counting, POINT, clip};
use crate::contracts::size::check_tests;
use crate::outcome::results::{Status, Test};

/// The number of a message's lines that are looked for in its details.
const MAX_COMPARED_LINES: usize = 20;

/// Parses a JUnit XML report.
pub fn junit(xml: &str) -> Result<Vec<Test>, String> {
    junit_with(xml, Status::Failed)
}

/// Parses a JUnit XML report, and gives skipped tests the status `skipped`. A test without a name fails.
pub fn junit_with(xml: &str, skipped: Status) -> Result<Vec<Test>, String> {
    let (tests, error) = parse(xml, skipped, Counting::TopLevel)?;
    error.map_or(Ok(tests), Err)
}

/// Returns the tests before the first syntax error, and that error.
pub(super) fn parse(xml: &str, skipped: Status, counting: Counting) -> Result<(Vec<Test>, Option<String>), String> {
    let mut reader = Reader::from_str(xml);
    let mut parser = Parser { skipped, counting, ..Parser::default() };
    loop {
        check_tests(parser.tests.len())?;
        let event = match reader.read_event() {
            Ok(event) => event,
            Err(error) => return Ok((parser.finish(), Some(format!("it is not XML: {error}")))),
        };

        match event {
            Event::Start(tag) => parser.start(&tag),
            Event::End(tag) => parser.end(tag.local_name().as_ref()),
            Event::Empty(tag) => {
                parser.start(&tag);
                parser.end(tag.local_name().as_ref());
            }
            Event::Text(text) => parser.add_text(&text.xml_content(XmlVersion::Implicit1_0)),
            Event::CData(text) => parser.add_text(&text.xml_content(XmlVersion::Implicit1_0)),
            Event::GeneralRef(name) => {
                let reference = format!("&{};", &*name);
                parser.add_text(&quick_xml::escape::unescape(&reference).unwrap_or_default());
            }
            Event::Eof => return Ok((parser.finish(), None)),
            _ => {}
        }
    }
}

#[derive(Default)]
struct Parser {
    skipped: Status,
    counting: Counting,
    tests: Vec<Test>,
    /// The names of the open suites, outermost first.
    suites: Vec<String>,
    /// The element whose text is being read.
    element: Element,
    place: Place,
    /// What the current test printed.
    printed: String,
    /// True if a failure of the current test has more than a message.
    has_details: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Place {
    #[default]
    BetweenTests,
    InTest,
    /// In a test that is disabled, or that the report breaks off in.
    WithoutResult,
}

#[derive(Default)]
enum Element {
    #[default]
    Other,
    Failure {
        message: String,
        details: String,
    },
    Output,
}

impl Parser {
    fn start(&mut self, tag: &BytesStart) {
        match tag.local_name().as_ref() {
            "testsuite" => self.suites.push(clip(&attribute(tag, "name")).to_owned()),
            "testcase" => self.start_test(tag),
            "skipped" if self.skipped == Status::Passed && attribute(tag, "message") != "collection skipped" => {}
            "failure" | "error" | "skipped" => {
                if let Some(test) = self.tests.last_mut() {
                    test.score = 0;
                    test.status = Status::Failed;
                    test.is_skipped = tag.local_name().as_ref() == "skipped";
                    self.element = Element::Failure { message: attribute(tag, "message"), details: String::new() };
                }
            }
            "system-out" | "system-err" if self.place == Place::InTest => self.element = Element::Output,
            _ => {}
        }
    }

    fn start_test(&mut self, tag: &BytesStart) {
        let name = attribute(tag, "name");
        // pytest leaves an interrupted test without a name or a failure.
        let test = if name.is_empty() {
            Test::new("Interrupted test", POINT, Status::Failed, "")
        } else {
            Test::new(name, POINT, Status::Passed, "")
        };

        // Node.js gives every test the class `test`.
        let class = attribute(tag, "classname");
        let has_class = !matches!(class.as_str(), "" | "test");
        let suite = if has_class { class } else { self.suites.last().cloned().unwrap_or_default() };
        let is_disabled = attribute(tag, "status") == "disabled" || attribute(tag, "result") == "suppressed";

        self.tests.push(Test { suite, ..test });
        self.place = if is_disabled { Place::WithoutResult } else { Place::InTest };
        self.has_details = false;
    }

    fn add_text(&mut self, text: &str) {
        match &mut self.element {
            Element::Failure { details, .. } => details.push_str(text),
            Element::Output => self.printed.push_str(text),
            Element::Other => {}
        }
    }

    /// Ends the report. A test that is still open never finished.
    fn finish(mut self) -> Vec<Test> {
        if self.place == Place::InTest {
            self.place = Place::WithoutResult;
        }
        self.end("testcase");
        self.tests
    }

    fn end(&mut self, name: &str) {
        if name == "testsuite" {
            self.suites.pop();
        }

        let Some(test) = self.tests.last_mut() else { return };
        if let Element::Failure { message, details } = std::mem::take(&mut self.element) {
            self.has_details |= !details.trim().is_empty();
            test.output.push_str(&describe(&message, &details));
        }
        if name != "testcase" {
            return;
        }

        // CMake's runner says only that a test failed. The reason is in what the test printed.
        let printed = std::mem::take(&mut self.printed);
        if test.status == Status::Failed && !self.has_details {
            test.output.push_str(&printed);
        }
        if std::mem::take(&mut self.place) == Place::WithoutResult && self.counting == Counting::Subtests {
            self.tests.pop();
        }
    }
}

fn attribute(tag: &BytesStart, name: &str) -> String {
    let value = tag.try_get_attribute(name).ok().flatten();
    value.and_then(|value| value.normalized_value(XmlVersion::Implicit1_0).map(String::from).ok()).unwrap_or_default()
}

/// Joins a failure's message and its details. Most tools repeat the message in the details.
fn describe(message: &str, details: &str) -> String {
    // Node.js prints its whole error object, which has the message twice more.
    if details.contains("[ERR_TEST_FAILURE]") && !message.is_empty() {
        let frames = details.lines().filter(|line| line.trim_start().starts_with("at "));
        let frames: Vec<&str> = frames.map(|line| line.trim_end_matches(" {")).collect();
        return format!("{message}\n{}", frames.join("\n"));
    }

    let is_repeated = message.lines().take(MAX_COMPARED_LINES).all(|line| details.contains(line.trim()));
    if is_repeated { details.trim_start_matches('\n').to_owned() } else { format!("{message}\n{details}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outputs(xml: &str) -> Vec<String> {
        junit(xml).unwrap().into_iter().map(|test| test.output).collect()
    }

    #[test]
    fn failure_without_details_shows_what_it_printed() {
        let xml = r#"<testsuite>
            <testcase name="a"><failure message=""/><system-out>expected 9</system-out></testcase>
            <testcase name="b"><system-out>passed</system-out></testcase>
            <testcase name="c"><system-out>noise</system-out><failure>expected 4</failure></testcase>
            <testcase name="d"><failure message="no"/></testcase>
            <system-out>of all tests</system-out></testsuite>"#;

        assert_eq!(outputs(xml), ["expected 9", "", "expected 4", "no\n"]);
    }

    #[test]
    fn disabled_and_unfinished_tests_are_left_out() {
        let xml = r#"<testsuite name="s"><testcase name="a" classname="A"/><testcase name="b" classname="test"/>
            <testcase name="c" status="disabled"/><testcase name="d" result="suppressed"/><testcase name="e">"#;
        let (tests, _) = parse(xml, Status::Failed, Counting::Subtests).unwrap();

        let ids: Vec<_> = tests.iter().map(|test| (&*test.suite, &*test.name)).collect();
        assert_eq!(ids, [("A", "a"), ("s", "b")]);
        assert_eq!(junit(xml).unwrap().len(), 5);

        let (before_error, error) = parse(&format!("{xml}<fail"), Status::Failed, Counting::Subtests).unwrap();
        assert!(before_error == tests && error.is_some());
    }

    #[test]
    fn message_appears_once() {
        let google_test = r#"<failure message="a.cc:3&#x0A;Expected: 9"><![CDATA[a.cc:3
Expected: 9]]></failure>"#;
        let java = r#"<failure message="zero">java.lang.Error: zero</failure>"#;
        let node = "<failure message='6 == 9'>Error [ERR_TEST_FAILURE]: 6 == 9\n  cause: 6 == 9\n  at f (a.js:2:8) {\n}</failure>";

        for (failure, expected) in
            [(google_test, "a.cc:3\nExpected: 9"), (java, "java.lang.Error: zero"), (node, "6 == 9\n  at f (a.js:2:8)")]
        {
            assert_eq!(outputs(&format!("<testcase name='a'>{failure}</testcase>")), [expected]);
        }
    }
}
