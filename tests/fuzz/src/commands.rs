//! Fuzz targets for the commands that clients send over ssh.

use lectern_frontend::git::{Request as GitRequest, Service};
use lectern_ssh::request::{GIT_HELPER, Request, STUDENT};
use lectern_ssh::users::User;

use crate::round_trip::assert_round_trip;

/// A longer command could exceed the gate's limit once it is quoted.
const MAX_QUOTED_BYTES: usize = 4096;

/// Parses a command at the ssh gate. Only a user with a key may reach git, the gate and the git helper must agree on
/// whether a command is a push, and quoted arguments must round-trip.
pub(crate) fn ssh_command(bytes: &[u8]) {
    let Ok(command) = str::from_utf8(bytes) else { return };
    let parse = |command: &str| Request::parse(command, User::Me, true).ok();
    let parsed = parse(command);
    for (user, has_terminal) in [(User::Me, false), (User::Learn, false), (User::Learn, true)] {
        let Ok(request) = Request::parse(command, user, has_terminal) else { continue };
        assert!(user == User::Me || request.program == STUDENT, "{request:?}");
        assert_eq!(Some(request), parsed);
    }
    let Some(request) = parsed else { return };
    if request.program == GIT_HELPER {
        assert_eq!(request.arguments, [format!("--serve={command}")]);
        if let Ok(git) = command.parse::<GitRequest>() {
            assert_eq!(request.submits(), git.service == Service::Receive);
        }
        return;
    }
    if !command.contains(['\'', '"', '\\']) {
        assert_eq!(request.arguments, command.split_ascii_whitespace().collect::<Vec<_>>());
    }
    if command.len() <= MAX_QUOTED_BYTES {
        for quote in [single_quoted, double_quoted] {
            let quoted: Vec<String> = request.arguments.iter().map(String::as_str).map(quote).collect();
            assert_eq!(parse(&quoted.join(" ")).as_ref(), Some(&request), "{quoted:?}");
        }
    }
}

fn single_quoted(argument: &str) -> String {
    format!("'{}'", argument.replace('\'', r"'\''"))
}

fn double_quoted(argument: &str) -> String {
    format!("\"{}\"", argument.replace('\\', r"\\").replace('"', "\\\""))
}

/// Parses a command that git sends over ssh. It must name one assignment, and round-trip in each form of address.
pub(crate) fn git_command(bytes: &[u8]) {
    let Ok(request) = String::from_utf8_lossy(bytes).parse::<GitRequest>() else { return };
    for name in [&request.assignment.course, &request.assignment.assignment] {
        assert!(!name.is_empty() && !name.contains(['/', '\'', ' ', ';']), "{request:?}");
    }
    let program = match request.service {
        Service::Receive => "git-receive-pack",
        Service::Upload => "git-upload-pack",
    };
    assert!(bytes.starts_with(program.as_bytes()), "{request:?}");
    for prefix in ["", "/", "lectern://"] {
        let write = |request: &GitRequest| format!("{program} '{prefix}{}.git'", request.assignment);
        assert_round_trip(&request, |text| text.parse().ok(), write);
    }
}
