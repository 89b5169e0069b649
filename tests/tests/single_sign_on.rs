//! Tests browser sign-in against a real OpenID provider, including provider outages and leader failure.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, ChildStderr, Command, Stdio};

use lectern_tests::cluster::{PASSWORD, TIMEOUT};
use lectern_tests::open_id::{CLIENT_SECRET, Certificate, OpenId};
use lectern_tests::program::{bin, server};
use lectern_tests::{Class, Cluster, Person, RunResult, wait};

fn oidc_config(provider: &OpenId, extra_config: &str) -> String {
    format!(
        "[sign_in.oidc]\nissuer = '{}'\nname = 'Example University'\nusername_domain = 'uni.example'\n\
         course_creators = ['staff']\nclaims.sis_id = 'student_number'\ntimeout_seconds = 15\n{extra_config}\n",
        provider.issuer()
    )
}

/// Starts a class with Zoe and Yan on the roster. Zoe's Lectern username differs from her username at the provider.
fn class_with_oidc(nodes: u32, provider: &OpenId, extra_config: &str) -> Class {
    let class = Class::with_config(nodes, &oidc_config(provider, &format!("client_id = 'lectern'\n{extra_config}")));
    let users = "user_id,login_id,full_name,status\n4711,z.zhang,Zoe Zhang,active\n4712,yan,Yan Yu,active\n";
    let enrollments = "course_id,user_id,role,status\ncs101,4711,student,active\ncs101,4712,student,active\n";
    let (users, enrollments) = (class.file("users.csv", users), class.file("enrollments.csv", enrollments));
    class.instructor.run(&["roster", "import", "cs101", "--enrollments", &enrollments, "--users", &users]).ok();
    class
}

/// A running `sign-in` command that is waiting for the user.
struct SignInProcess {
    child: Child,
    stderr: BufReader<ChildStderr>,
    url: String,
}

impl SignInProcess {
    fn spawn(mut command: Command) -> Self {
        let mut child = command.stdin(Stdio::piped()).spawn().expect("the program starts");
        let stderr = BufReader::new(child.stderr.take().expect("the stream is piped"));
        let mut signing_in = Self { child, stderr, url: String::new() };
        signing_in.url = format!("http{}", signing_in.read_after("  http"));
        signing_in
    }

    /// Starts `sign-in` with the given flag, as if on a remote machine without a browser.
    fn without_browser(person: &Person, flag: &str) -> Self {
        let mut command = person.command(&["sign-in", flag]);
        command.env("SSH_CONNECTION", "from elsewhere");
        Self::spawn(command)
    }

    /// Reads stderr up to the next line that starts with `prefix`, and returns the rest of that line.
    fn read_after(&mut self, prefix: &str) -> String {
        let mut before = Vec::new();
        for line in self.stderr.by_ref().lines().map_while(Result::ok) {
            match line.strip_prefix(prefix) {
                Some(rest) => return rest.to_owned(),
                None => before.push(line),
            }
        }
        panic!("no line begins with `{prefix}`: {before:?}");
    }

    fn paste(mut self, address: &str) -> RunResult {
        writeln!(self.child.stdin.as_mut().expect("the stream is piped"), "{address}")
            .expect("standard input is writable");
        self.finish()
    }

    fn finish(mut self) -> RunResult {
        let mut output = self.child.wait_with_output().expect("the program ends");
        let error = self.stderr.by_ref().lines().map_while(Result::ok).find(|line| line.starts_with('{'));
        output.stderr = error.unwrap_or_default().into_bytes();
        RunResult::new("sign-in".into(), output)
    }
}

/// Fetches a local URL as a browser would, and returns the HTTP response.
fn http_get(address: &str) -> String {
    let (host, path) = address.strip_prefix("http://").and_then(|rest| rest.split_once('/')).expect("an address");
    let mut connection = TcpStream::connect(host).expect("the program listens");
    write!(connection, "GET /{path} HTTP/1.1\r\nHost: {host}\r\n\r\n").expect("it reads");
    let mut page = String::new();
    connection.read_to_string(&mut page).expect("it answers");
    page
}

fn auth_code(address: &str) -> &str {
    address.split(['?', '&']).find_map(|it| it.strip_prefix("code=")).expect("a code")
}

/// Signs in with a browser that runs on another machine, then pastes the redirect URL into the program.
fn sign_in_by_pasting(provider: &OpenId, person: &Person, username: &str) -> RunResult {
    let signing_in = SignInProcess::without_browser(person, "--browser");
    let address = provider.browse(username, &signing_in.url, None);
    signing_in.paste(&address)
}

#[test]
#[ignore = "needs Node.js"]
fn pending_sign_ins_survive_leader_failure() {
    let provider = OpenId::start(None);
    let mut class = class_with_oidc(3, &provider, "device_code = true");
    let [zoe, yan, lab] = [(); 3].map(|()| class.cluster.person("lectern-student"));
    let opened = class.cluster.path("opened");
    let mut with_a_browser = zoe.command(&["sign-in", "--browser"]);
    with_a_browser.env_remove("SSH_CONNECTION").env("BROWSER", format!("echo >{}", opened.display()));
    let local = SignInProcess::spawn(with_a_browser);
    wait::until("the browser to open", TIMEOUT, || {
        fs::read_to_string(&opened).ok().filter(|it| it.trim() == local.url)
    });
    let remote = SignInProcess::without_browser(&yan, "--browser");
    let mut by_code = SignInProcess::without_browser(&lab, "--device-code");
    let user_code = by_code.read_after("and type ").split('.').next().expect("a code").to_owned();

    let killed = class.cluster.kill_leader();

    let (zoe_redirect, yan_redirect) =
        (provider.browse("zoe", &local.url, None), provider.browse("yan", &remote.url, None));
    provider.browse("zoe", &by_code.url, Some(&user_code));
    assert!(http_get(&zoe_redirect).contains("You are signed in"));
    // Zoe's account is matched by its SIS id from the roster file. Signing in accepts her invitation to the course.
    assert_eq!(local.finish().json()["user"]["username"], "z.zhang");
    assert_eq!(remote.paste(&yan_redirect).json()["user"]["username"], "yan");
    assert_eq!(by_code.finish().json()["user"]["username"], "z.zhang");
    for person in [&zoe, &yan, &lab] {
        person.run(&["course", "show", "cs101"]).ok();
    }

    class.cluster.restart_and_catch_up(killed);
    class.cluster.terminate(killed);
    let data = class.cluster.data_dir(killed).display().to_string();
    let replicated = server(&["inspect", "--data", &data, "--log", "--limit", "0"]).ok().stdout;
    assert!(replicated.contains("zoe@uni.example"), "the log has the claims: {replicated}");
    for text in (1..=3).map(|node| class.cluster.log(node)).chain([replicated]) {
        // Every JSON Web Token starts with "eyJ".
        assert!(
            [auth_code(&zoe_redirect), auth_code(&yan_redirect), "eyJ"].iter().all(|secret| !text.contains(secret)),
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs Node.js"]
fn tokens_and_passwords_work_during_provider_outage() {
    let mut provider = OpenId::start(None);
    let class = class_with_oidc(1, &provider, "");
    let [zoe, yan] = [(); 2].map(|()| class.cluster.person("lectern-student"));
    sign_in_by_pasting(&provider, &zoe, "zoe").ok();
    let pending = SignInProcess::without_browser(&yan, "--browser");
    let address = provider.browse("yan", &pending.url, None);

    provider.kill();
    let refused = pending.paste(&address).refused(1, "PROVIDER_UNREACHABLE");
    assert!(refused.to_string().contains("one-time code"), "{refused}");
    yan.run(&["sign-in", "--browser"]).refused(1, "PROVIDER_UNREACHABLE");
    zoe.run(&["course", "show", "cs101"]).ok();
    let password = ["sign-in", "ada", "--password-stdin"];
    class.cluster.person("lectern-student").run_with_input(&password, &format!("{PASSWORD}\n")).ok();

    // The provider restarts with a new signing key.
    provider.resume();
    sign_in_by_pasting(&provider, &yan, "yan").ok();
}

/// Each refusal tells the user what to do. An authorization code only works for the sign-in that requested it.
#[test]
#[ignore = "needs Node.js"]
fn refuses_invalid_sign_ins() {
    let provider = OpenId::start(None);
    let class = class_with_oidc(1, &provider, "");
    let ines = class.cluster.person("lectern-instructor");
    sign_in_by_pasting(&provider, &ines, "ines").refused(1, "NOT_FOUND");
    sign_in_by_pasting(&provider, &ines, "decline").refused(1, "SIGN_IN_ENDED");
    class.admin.run(&["account", "create", "ines", "--name", "Ines Ito"]).ok();
    sign_in_by_pasting(&provider, &ines, "ines").ok();
    ines.run(&["course", "create", "law1", "--title", "Law"]).ok();

    // A classmate tries to sign in with the redirect URL from Zoe's browser. Device codes are disabled, so
    // `--device-code` falls back to browser sign-in.
    let [zoe, classmate] = [(); 2].map(|()| class.cluster.person("lectern-student"));
    let zoe_sign_in = SignInProcess::without_browser(&zoe, "--browser");
    let address = provider.browse("zoe", &zoe_sign_in.url, None);
    SignInProcess::without_browser(&classmate, "--device-code").paste(&address).refused(1, "INVALID_ARGUMENT");
    SignInProcess::without_browser(&classmate, "--browser").paste(auth_code(&address)).refused(1, "SIGN_IN_ENDED");
    zoe_sign_in.paste(auth_code(&address)).ok();

    let typed = classmate.run_with_input(&["sign-in", "yan", "--password-stdin"], "the university's password\n");
    assert!(typed.refused(1, "BAD_CREDENTIALS").to_string().contains("sign-in --browser"));
    Class::with_nodes(1).student.run(&["sign-in", "--browser"]).refused(1, "WRONG_STATE");
}

#[test]
#[ignore = "needs Node.js"]
fn account_links_can_be_moved_to_new_issuer() {
    let former = OpenId::start(None);
    let mut class = class_with_oidc(1, &former, "");
    let [laptop, desktop] = [(); 2].map(|()| class.cluster.person("lectern-student"));
    sign_in_by_pasting(&former, &laptop, "zoe").ok();

    let provider = OpenId::start(None);
    class.cluster.terminate(1);
    class.cluster.extra_config = oidc_config(&provider, "client_id = 'lectern'");
    class.cluster.start_node(1);
    class.cluster.await_leader();
    class.admin.run(&["account", "link", "--all", "--from", &former.issuer(), "--yes"]).ok();
    assert_eq!(sign_in_by_pasting(&provider, &desktop, "zoe").json()["user"]["username"], "z.zhang");
    laptop.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");

    class.admin.run(&["account", "unlink", "z.zhang", "--provider", "oidc"]).ok();
    desktop.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");
    sign_in_by_pasting(&provider, &desktop, "zoe").refused(1, "NOT_FOUND");
}

#[test]
#[ignore = "needs Node.js"]
fn tui_sign_in_recovers_from_wrong_paste() {
    let provider = OpenId::start(None);
    let class = class_with_oidc(1, &provider, "");
    let mut terminal = class.cluster.person("lectern-student").full_screen().start();
    terminal.wait_for("ctrl-o");
    terminal.keys("ctrl-o");
    terminal.wait_for_all(&["Sign in at Example University", "Paste its address"]);
    let screen = terminal.screen();
    let rows = screen.lines().map(str::trim).skip_while(|row| !row.starts_with("http"));
    let url: String = rows.take_while(|row| !row.is_empty()).collect();
    terminal.paste(&url);
    terminal.keys("enter");
    terminal.wait_for("not the address of the last page");
    terminal.paste(&provider.browse("zoe", &url, None));
    terminal.keys("enter");
    terminal.wait_for_all(&["z.zhang", "cs101"]);
}

#[test]
#[ignore = "needs Node.js"]
fn sign_in_check_verifies_tls_and_client_secret() {
    // The provider needs a certificate for 127.0.0.1. Any kind will do, so use a tutor certificate.
    let cluster = Cluster::bootstrap_with_tls(1);
    cluster.certs(&["tutor", "--name", "login", "--host", "127.0.0.1"]).ok();
    let [cert, key, ca] = ["tutor-login.pem", "tutor-login.key", "ca.pem"].map(|name| cluster.certs_dir().join(name));
    let ca_setting = format!("ca = '{}'", ca.display());
    let provider = OpenId::start(Some(Certificate { cert, key, ca }));
    let check = |extra_config: &str, secret: &str| {
        let node = "data_dir = 'data'\nclient_listen = '127.0.0.1:7600'\npeer_listen = '127.0.0.1:7601'\n";
        let client =
            format!("client_id = 'confidential'\nclient_secret_file = 'secret'\ndevice_code = true\n{extra_config}");
        fs::write(cluster.path("secret"), format!("{secret}\r\n")).expect("written");
        fs::write(cluster.path("check.toml"), format!("{node}{}", oidc_config(&provider, &client))).expect("written");
        let mut command = Command::new(bin("lectern-server"));
        command.args(["sign-in", "check", "--browser", "--config"]).arg(cluster.path("check.toml"));
        let piped = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = piped.spawn().expect("the program starts");
        let mut stdout =
            BufReader::new(child.stdout.take().expect("the stream is piped")).lines().map_while(Result::ok);
        if let Some(url) = stdout.find(|line| line.starts_with("  http")) {
            let address = provider.browse("ines", url.trim(), None);
            writeln!(child.stdin.as_mut().expect("the stream is piped"), "{address}")
                .expect("standard input is writable");
        }
        let stdout: String = stdout.collect();
        stdout + &String::from_utf8_lossy(&child.wait_with_output().expect("the program ends").stderr)
    };
    let output = check(&ca_setting, CLIENT_SECRET);
    assert!(output.contains("SIS id    4713") && output.contains("yes, by staff"), "{output}");
    let output = check(&ca_setting, "another secret");
    assert!(output.contains("invalid_client"), "{output}");
    let output = check("", CLIENT_SECRET);
    assert!(output.contains("UnknownIssuer"), "{output}");
}
