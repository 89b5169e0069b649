//! The trial run, which runs the tests on empty files. No student code is involved, so any error comes from the
//! checker.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use fancy_regex::Regex;

use super::Problem;
use crate::contracts::needs::{Needs, PYTHON_PACKAGES};
use crate::outcome::failures::MISSING;
use crate::outcome::results::Outcome;
use crate::sandbox::capture::truncate_middle;

/// Programs that can download files. In a trial run, each is wrapped to record its failed downloads.
pub const DOWNLOADERS: [&str; 14] =
    ["apt", "apt-get", "cargo", "curl", "git", "go", "mvn", "npm", "pip", "pip3", "python", "python3", "wget", "yarn"];
/// The file in `/tmp` that lists the failed downloads.
pub const FAILED_DOWNLOADS: &str = ".lectern-failed-downloads";
/// The messages of programs that can't reach the network.
const NETWORK_ERRORS: [&str; 14] = [
    "Could not resolve host",
    "Couldn't resolve host",
    "unable to resolve host",
    "Temporary failure in name resolution",
    "Temporary failure resolving",
    "UnknownHostException",
    "Could not transfer artifact",
    "EAI_AGAIN",
    "ENOTCACHED",
    "in offline mode",
    "for offline mode",
    "offline mode (--offline)",
    "No matching distribution found",
    "Unable to locate package",
];
/// The maximum length of a quoted command or message.
const MAX_QUOTE_BYTES: usize = 200;

/// Matches the errors that dash, bash and make print for a missing program. One capture group holds the program's name.
static MISSING_PROGRAM: LazyLock<Regex> = LazyLock::new(|| {
    let patterns = [
        r": \d+: (?:exec: )?([\w.+-]+): not found",
        r": ([\w.+-]+): command not found",
        r"make(?:\[\d+\])?: ([a-z][\w+-]*): No such file or directory",
    ];
    Regex::new(&patterns.join("|")).expect("the regex is valid")
});
static MISSING_MODULE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"No module named '?(\w+)").expect("the regex is valid"));

/// Returns a wrapper script that runs the real program with the same name, and records the command if a download fails.
///
/// A command isn't recorded if its manifest, such as `requirements.txt`, is missing. Students supply the manifest, so
/// it doesn't exist in a trial run.
pub fn wrapper() -> String {
    format!(
        r#"#!/bin/sh
name=${{0##*/}}
[ -d /root/.m2/repository ] && has_artifacts=1
"$(PATH=${{PATH##*/run/lectern/overrides:}} command -v "$name")" "$@" && exit
code=$?
case "$name $* " in
*localhost* | *127.0.0.1* | *0.0.0.0* | *file://* | "mvn"*" -o "*) exit $code ;;
"mvn "*) [ -z "$has_artifacts" ] || exit $code ;;
pip*" install "* | python*" -m pip install "* | apt*" install "* | apt*" update "*) ;;
"npm install "* | "npm i "* | "npm ci "* | "yarn  " | "yarn install "* | "cargo fetch "* | "go get "*) ;;
"curl "*://* | "wget "*://* | "git clone "*://* | "git clone "*@* | "git pull "*) ;;
*) exit $code ;;
esac
require() {{ [ -s "$1" ] || [ -s "$2" ] || exit $code; }}
folder=. manifest= operands= previous=
for word; do
    case "$name $previous $word" in
    *://* | *@*) operands="$operands $word" ;;
    p*" -r "* | p*" --requirement "*) require "$word" ;;
    p*" --requirement="*) require "${{word#*=}}" ;;
    p*" -e "* | p*" ." | p*" .["* | p*" ./"* | p*" "*submission*)
        [ -f "$word" ] || require "${{word%\[*}}/setup.py" "${{word%\[*}}/pyproject.toml" ;;
    "npm --prefix "*) folder=$word ;;
    "mvn -f "* | "cargo --manifest-path "*) manifest=$word ;;
    "$name $previous -"*) ;;
    *) operands="$operands $word" ;;
    esac
    previous=$word
done
case $name$operands in
"npm ci") require "$folder/package-lock.json" "$folder/npm-shrinkwrap.json" ;;
"npm install" | "npm i" | yarn | "yarn install") require "$folder/package.json" ;;
"cargo fetch") require "${{manifest:-Cargo.toml}}" ;;
mvn*) require "${{manifest:-pom.xml}}" ;;
esac
echo "$name $*" >>/tmp/{FAILED_DOWNLOADS}
exit $code
"#
    )
}

/// Returns all lines that a run printed.
fn lines(outcome: &Outcome) -> impl Iterator<Item = &str> {
    let texts: Vec<&String> = match outcome {
        Outcome::Checked(report) => {
            report.tests.iter().map(|test| &test.output).chain([&report.output, &report.log]).collect()
        }
        Outcome::Failed { output, .. } | Outcome::Unreadable { output, .. } => vec![output],
    };
    texts.into_iter().flat_map(|text| text.lines())
}

/// Returns true if the text says that a program couldn't reach the network.
pub fn has_network_error(text: &str) -> bool {
    NETWORK_ERRORS.iter().any(|error| text.contains(error))
}

/// Returns the first line that reports a failed download, unless the run got full points anyway.
pub fn missed_download(outcome: &Outcome) -> Option<String> {
    let line = lines(outcome).find(|line| has_network_error(line));
    line.filter(|_| !super::is_full(outcome, 0))
        .map(|line| truncate_middle(line.trim(), MAX_QUOTE_BYTES).replace('\n', " "))
}

/// Returns the Python modules that a run, or the lookup before it, didn't find.
pub fn missing_modules(outcome: &Outcome) -> BTreeSet<String> {
    let imports = lines(outcome).filter_map(|line| Some(MISSING_MODULE.captures(line).ok()??[1].to_owned()));
    let reason = if let Outcome::Failed { reason, .. } = outcome { reason.strip_prefix(MISSING) } else { None };
    imports.chain(reason.and_then(|rest| rest.split('`').nth(1)).map(str::to_owned)).collect()
}

/// Returns the first problem that a trial run revealed. `failed_downloads` lists the download commands that failed, one
/// per line. `missing` lists the programs that the checker uses but the environment lacks.
pub fn problem(
    outcome: &Outcome,
    failed_downloads: &str,
    needs: &Needs,
    missing: &BTreeSet<String>,
) -> Option<Problem> {
    let download = |line: &str| Problem::Download(truncate_middle(line.trim(), MAX_QUOTE_BYTES).replace('\n', " "));
    if let Some(command) = failed_downloads.lines().next() {
        return Some(download(command));
    }
    lines(outcome).find_map(|line| {
        let capture = |regex: &Regex| {
            let groups = regex.captures(line).ok()??;
            groups.iter().skip(1).flatten().next().map(|name| name.as_str().to_owned())
        };
        let program =
            capture(&MISSING_PROGRAM).filter(|name| !needs.may_be_submitted(name) && !needs.optional.contains(name));
        // pytest shortens long texts, so the student's `./hello.py` can appear as `...py`.
        let program = program.filter(|name| !name.contains("..."));
        let module = capture(&MISSING_MODULE).filter(|name| PYTHON_PACKAGES.contains(&name.as_str()));
        let is_not_found = line.contains("not found") || line.contains("No such file");
        let mut words = line.split([' ', ':', '\'', '"', '‘', '’']);
        let path =
            words.find(|word| is_not_found && word.starts_with('/') && missing.contains(*word)).map(str::to_owned);
        // Ignore failed lookups of the sandbox's own host name. Some programs try that lookup and continue when it
        // fails.
        let is_offline = has_network_error(line) && !line.contains("sandbox");
        program.or(module).or(path).map(Problem::Missing).or_else(|| is_offline.then(|| download(line)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_reveals_missing_tools_and_failed_downloads() {
        let missing = |name: &str| Some(Problem::Missing(name.into()));
        let paths = BTreeSet::from(["/usr/bin/python".to_owned()]);
        for (output, expected) in [
            ("sh: 1: /usr/bin/python: not found", missing("/usr/bin/python")),
            ("sh: 1: jest: not found", missing("jest")),
            ("./driver.sh: line 3: valgrind: command not found", missing("valgrind")),
            ("make[1]: g++: No such file or directory", missing("g++")),
            ("ModuleNotFoundError: No module named 'numpy'", missing("numpy")),
            ("npm ERR! code EAI_AGAIN", Some(Problem::Download("npm ERR! code EAI_AGAIN".into()))),
            // These errors are caused by the empty submission, so they aren't problems with the checker.
            ("/usr/bin/python3: can't open file 'a.py': No such file or directory", None),
            ("assert '/bin/sh: 1: ...py: not found' == 'Hello'", None),
            ("/bin/sh: 1: ./hello: not found", None),
            ("ModuleNotFoundError: No module named 'calculator'", None),
            ("cp: cannot stat 'hello.c': No such file or directory", None),
        ] {
            let outcome = Outcome::Failed { reason: String::new(), output: output.into() };
            assert_eq!(problem(&outcome, "", &Needs::default(), &paths), expected, "{output}");
        }
    }
}
