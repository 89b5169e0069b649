//! The sample assignments. Each has 30 trivial tests in five files, so its cost is that of starting its tools.

use clap::ValueEnum;

const FILES: u32 = 5;
const TESTS_PER_FILE: u32 = 6;

const MAKEFILE: &str = "test: square.o\n\tfor t in test_*.c; do $(CC) -o run $$t square.o && ./run; done\n";
const PACKAGE_JSON: &str =
    r#"{"type": "module", "scripts": {"test": "vitest run"}, "devDependencies": {"vitest": "2.1.9"}}"#;
const POM: &str = "<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>sample</groupId><artifactId>square</artifactId><version>1</version>
  <properties>
    <maven.compiler.source>17</maven.compiler.source><maven.compiler.target>17</maven.compiler.target>
  </properties>
  <dependencies><dependency>
    <groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version><scope>test</scope>
  </dependency></dependencies>
</project>";

/// A sample assignment, named after the tool that tests it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Project {
    Pytest,
    Make,
    Maven,
    Vitest,
}

/// What a student's `square` function does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    Starter,
    Correct,
    /// It blocks for ever in the last test.
    Hanging,
}

impl Project {
    pub fn name(self) -> &'static str {
        match self {
            Self::Pytest => "pytest",
            Self::Make => "make",
            Self::Maven => "maven",
            Self::Vitest => "vitest",
        }
    }

    /// Returns the command that downloads the libraries for [`Self::command`], if it needs any.
    pub fn install(self) -> Option<&'static str> {
        match self {
            Self::Pytest | Self::Make => None,
            Self::Maven => Some("mvn -q -Dmaven.repo.local=../libraries test"),
            Self::Vitest => Some("npm install --no-audit"),
        }
    }

    /// Returns the command that builds and tests the project from scratch, without Lectern.
    pub fn command(self) -> &'static str {
        match self {
            Self::Pytest => "rm -rf __pycache__; python3 -m pytest -q",
            Self::Make => "rm -f square.o; make test",
            Self::Maven => "rm -rf target; mvn -q -o -Dmaven.repo.local=../libraries test",
            Self::Vitest => "npm test",
        }
    }

    /// Returns true if correct work is sure to end within the time limit that stops hanging work.
    pub fn is_quick(self) -> bool {
        matches!(self, Self::Pytest | Self::Make)
    }

    /// Returns the path and the text of the student's file. `author` makes it unique, because identical submissions
    /// share one result.
    pub fn source(self, work: Work, author: &str) -> (&'static str, String) {
        let result = if work == Work::Starter { "0" } else { "n * n" };
        let hangs_at = if work == Work::Hanging { FILES * TESTS_PER_FILE } else { 0 };
        match self {
            Self::Pytest => {
                let body = format!("  while n == {hangs_at}: time.sleep(1)\n  return {result}");
                ("square.py", format!("# {author}\nimport time\ndef square(n):\n{body}\n"))
            }
            Self::Make => {
                let body = format!("while (n == {hangs_at}) sleep(1); return {result};");
                ("square.c", format!("// {author}\n#include <unistd.h>\nint square(int n) {{ {body} }}\n"))
            }
            Self::Maven => {
                let class = format!("class Square {{ static int square(int n) {{ return {result}; }} }}");
                ("src/main/java/Square.java", format!("// {author}\n{class}\n"))
            }
            Self::Vitest => ("square.js", format!("// {author}\nexport const square = (n) => {result};\n")),
        }
    }

    /// Returns the paths and texts of the whole project.
    pub fn files(self, work: Work) -> Vec<(String, String)> {
        let (path, text) = self.source(work, "the instructor");
        let mut files = vec![(path.to_owned(), text)];
        files.extend((0..FILES).map(|index| self.test_file(index)));
        match self {
            Self::Pytest => {}
            Self::Make => files.push(("Makefile".into(), MAKEFILE.into())),
            Self::Maven => files.push(("pom.xml".into(), POM.into())),
            Self::Vitest => files.push(("package.json".into(), PACKAGE_JSON.into())),
        }
        files
    }

    fn test_file(self, index: u32) -> (String, String) {
        let tests: Vec<String> = (1..=TESTS_PER_FILE).map(|at| self.test(index * TESTS_PER_FILE + at)).collect();
        let tests = tests.join("\n");
        match self {
            Self::Pytest => (format!("test_{index}.py"), format!("from square import square\n{tests}\n")),
            Self::Make => (
                format!("test_{index}.c"),
                format!("#include <stdio.h>\nint square(int);\nint main(void) {{\n{tests}\n}}\n"),
            ),
            Self::Maven => (
                format!("src/test/java/Part{index}Test.java"),
                format!("import org.junit.*;\npublic class Part{index}Test {{\n{tests}\n}}\n"),
            ),
            Self::Vitest => (
                format!("part{index}.test.js"),
                format!("import {{ expect, test }} from 'vitest';\nimport {{ square }} from './square.js';\n{tests}\n"),
            ),
        }
    }

    fn test(self, n: u32) -> String {
        let expected = n * n;
        match self {
            Self::Pytest => format!("def test_{n}(): assert square({n}) == {expected}"),
            Self::Make => format!(r#"printf("test_{n}: %s\n", square({n}) == {expected} ? "PASSED" : "FAILED");"#),
            Self::Maven => {
                format!("@Test public void test{n}() {{ Assert.assertEquals({expected}, Square.square({n})); }}")
            }
            Self::Vitest => format!("test('square {n}', () => expect(square({n})).toBe({expected}));"),
        }
    }
}
