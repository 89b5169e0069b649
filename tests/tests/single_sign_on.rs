//! People sign in with a browser at a real OpenID provider, while it and the leader die.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, ChildStderr, Command, Stdio};

use lectern_tests::cluster::{PASSWORD, PATIENCE};
use lectern_tests::open_id::{CLIENT_SECRET, Certificate, OpenId};
use lectern_tests::program::{bin, server};
use lectern_tests::{Class, Cluster, Person, Ran, wait};

fn settings(provider: &OpenId, more: &str) -> String {
    format!(
        "[sign_in.oidc]\nissuer = '{}'\nname = 'Example University'\nusername_domain = 'uni.example'\n\
         course_creators = ['staff']\nclaims.sis_id = 'student_number'\ntimeout_seconds = 15\n{more}\n",
        provider.issuer()
    )
}

/// Starts a class whose roster has zoe, under another username than the provider's, and yan.
fn class(nodes: u32, provider: &OpenId, more: &str) -> Class {
    let mut cluster = Cluster::found(nodes);
    cluster.extra_config = settings(provider, &format!("client_id = 'lectern'\n{more}"));
    let class = Class::of(cluster);
    let users = "user_id,login_id,full_name,status\n4711,z.zhang,Zoe Zhang,active\n4712,yan,Yan Yu,active\n";
    let enrollments = "course_id,user_id,role,status\ncs101,4711,student,active\ncs101,4712,student,active\n";
    let (users, enrollments) = (class.file("users.csv", users), class.file("enrollments.csv", enrollments));
    class.instructor.run(&["roster", "import", "cs101", "--enrollments", &enrollments, "--users", &users]).ok();
    class
}

/// `sign-in`, while it waits for the person.
struct SigningIn {
    child: Child,
    said: BufReader<ChildStderr>,
    url: String,
}

impl SigningIn {
    fn begin(mut command: Command) -> Self {
        let mut child = command.stdin(Stdio::piped()).spawn().expect("the program starts");
        let said = BufReader::new(child.stderr.take().expect("it is piped"));
        let mut signing_in = Self { child, said, url: String::new() };
        signing_in.url = format!("http{}", signing_in.after("  http"));
        signing_in
    }

    /// Begins on a machine without a browser.
    fn of(person: &Person, way: &str) -> Self {
        let mut command = person.command(&["sign-in", way]);
        command.env("SSH_CONNECTION", "from elsewhere");
        Self::begin(command)
    }

    /// Returns the rest of the next line that begins with `start`.
    fn after(&mut self, start: &str) -> String {
        let mut before = Vec::new();
        for line in self.said.by_ref().lines().map_while(Result::ok) {
            match line.strip_prefix(start) {
                Some(rest) => return rest.to_owned(),
                None => before.push(line),
            }
        }
        panic!("no line begins with `{start}`: {before:?}");
    }

    fn paste(mut self, address: &str) -> Ran {
        writeln!(self.child.stdin.as_mut().expect("it is piped"), "{address}").expect("the program reads");
        self.finish()
    }

    fn finish(mut self) -> Ran {
        let mut output = self.child.wait_with_output().expect("the program ends");
        let error = self.said.by_ref().lines().map_while(Result::ok).find(|line| line.starts_with('{'));
        output.stderr = error.unwrap_or_default().into_bytes();
        Ran::new("sign-in".into(), output)
    }
}

/// Opens an address of this machine as a browser does, and returns the page.
fn visit(address: &str) -> String {
    let (host, path) = address.strip_prefix("http://").and_then(|rest| rest.split_once('/')).expect("an address");
    let mut connection = TcpStream::connect(host).expect("the program listens");
    write!(connection, "GET /{path} HTTP/1.1\r\nHost: {host}\r\n\r\n").expect("it reads");
    let mut page = String::new();
    connection.read_to_string(&mut page).expect("it answers");
    page
}

fn code_in(address: &str) -> &str {
    address.split(['?', '&']).find_map(|it| it.strip_prefix("code=")).expect("a code")
}

/// Signs in with a browser on another machine.
fn by_pasting(provider: &OpenId, person: &Person, username: &str) -> Ran {
    let signing_in = SigningIn::of(person, "--browser");
    let address = provider.browse(username, &signing_in.url, None);
    signing_in.paste(&address)
}

#[test]
fn a_new_leader_finishes_sign_ins_that_the_killed_one_began() {
    let provider = OpenId::start(None);
    let mut class = class(3, &provider, "device_code = true");
    let [zoe, yan, lab] = [(); 3].map(|()| class.cluster.person("lectern-student"));
    let opened = class.cluster.path("opened");
    let mut with_a_browser = zoe.command(&["sign-in", "--browser"]);
    with_a_browser.env_remove("SSH_CONNECTION").env("BROWSER", format!("echo >{}", opened.display()));
    let local = SigningIn::begin(with_a_browser);
    wait::until("the browser to open", PATIENCE, || {
        fs::read_to_string(&opened).ok().filter(|it| it.trim() == local.url)
    });
    let elsewhere = SigningIn::of(&yan, "--browser");
    let mut by_code = SigningIn::of(&lab, "--device-code");
    let user_code = by_code.after("and type ").split('.').next().expect("a code").to_owned();

    let killed = class.cluster.kill_leader();

    let (hers, his) = (provider.browse("zoe", &local.url, None), provider.browse("yan", &elsewhere.url, None));
    provider.browse("zoe", &by_code.url, Some(&user_code));
    assert!(visit(&hers).contains("You are signed in"));
    // Her account is found by the number in the registrar's file, and the invitation of the roster is accepted.
    assert_eq!(local.finish().json()["user"]["username"], "z.zhang");
    assert_eq!(elsewhere.paste(&his).json()["user"]["username"], "yan");
    assert_eq!(by_code.finish().json()["user"]["username"], "z.zhang");
    for person in [&zoe, &yan, &lab] {
        person.run(&["course", "show", "cs101"]).ok();
    }

    class.cluster.start_node(killed);
    class.cluster.await_caught_up();
    class.cluster.assert_none_stopped();
    class.cluster.terminate(killed);
    let data = class.cluster.data_dir(killed).display().to_string();
    let replicated = server(&["inspect", "--data", &data, "--log", "--limit", "0"]).ok().stdout;
    assert!(replicated.contains("zoe@uni.example"), "the log has the claims: {replicated}");
    for text in (1..=3).map(|node| class.cluster.log(node)).chain([replicated]) {
        // "eyJ" begins every JSON Web Token.
        assert!([code_in(&hers), code_in(&his), "eyJ"].iter().all(|secret| !text.contains(secret)), "{text}");
    }
}

#[test]
fn while_the_provider_is_down_tokens_and_passwords_work() {
    let mut provider = OpenId::start(None);
    let class = class(1, &provider, "");
    let [zoe, yan] = [(); 2].map(|()| class.cluster.person("lectern-student"));
    by_pasting(&provider, &zoe, "zoe").ok();
    let midway = SigningIn::of(&yan, "--browser");
    let address = provider.browse("yan", &midway.url, None);

    provider.kill();
    let refused = midway.paste(&address).refused(1, "PROVIDER_UNREACHABLE");
    assert!(refused.to_string().contains("one-time code"), "{refused}");
    yan.run(&["sign-in", "--browser"]).refused(1, "PROVIDER_UNREACHABLE");
    zoe.run(&["course", "show", "cs101"]).ok();
    let password = ["sign-in", "ada", "--password-stdin"];
    class.cluster.person("lectern-student").run_with_input(&password, &format!("{PASSWORD}\n")).ok();

    // It comes back with another signing key.
    provider.resume();
    by_pasting(&provider, &yan, "yan").ok();
}

#[test]
fn refusals_say_what_to_do_and_an_answer_counts_only_for_its_own_sign_in() {
    let provider = OpenId::start(None);
    let class = class(1, &provider, "");
    let ines = class.cluster.person("lectern-instructor");
    by_pasting(&provider, &ines, "ines").refused(1, "NOT_FOUND");
    by_pasting(&provider, &ines, "decline").refused(1, "SIGN_IN_ENDED");
    class.admin.run(&["account", "create", "ines", "--name", "Ines Ito"]).ok();
    by_pasting(&provider, &ines, "ines").ok();
    ines.run(&["course", "create", "law1", "--title", "Law"]).ok();

    // A classmate has seen the address in her browser. Device codes are off, so he gets a page, too.
    let [zoe, classmate] = [(); 2].map(|()| class.cluster.person("lectern-student"));
    let hers = SigningIn::of(&zoe, "--browser");
    let address = provider.browse("zoe", &hers.url, None);
    SigningIn::of(&classmate, "--device-code").paste(&address).refused(1, "INVALID_ARGUMENT");
    SigningIn::of(&classmate, "--browser").paste(code_in(&address)).refused(1, "SIGN_IN_ENDED");
    hers.paste(code_in(&address)).ok();

    let typed = classmate.run_with_input(&["sign-in", "yan", "--password-stdin"], "the university's password\n");
    assert!(typed.refused(1, "BAD_CREDENTIALS").to_string().contains("sign-in --browser"));
    Class::on(1).student.run(&["sign-in", "--browser"]).refused(1, "WRONG_STATE");
}

#[test]
fn links_move_to_a_new_issuer() {
    let former = OpenId::start(None);
    let mut class = class(1, &former, "");
    let [laptop, desktop] = [(); 2].map(|()| class.cluster.person("lectern-student"));
    by_pasting(&former, &laptop, "zoe").ok();

    let provider = OpenId::start(None);
    class.cluster.terminate(1);
    class.cluster.extra_config = settings(&provider, "client_id = 'lectern'");
    class.cluster.start_node(1);
    class.cluster.await_leader();
    class.admin.run(&["account", "link", "--all", "--from", &former.issuer(), "--yes"]).ok();
    assert_eq!(by_pasting(&provider, &desktop, "zoe").json()["user"]["username"], "z.zhang");
    laptop.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");

    class.admin.run(&["account", "unlink", "z.zhang", "--provider", "oidc"]).ok();
    desktop.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");
    by_pasting(&provider, &desktop, "zoe").refused(1, "NOT_FOUND");
}

#[test]
fn a_student_signs_in_on_the_full_screen_after_pasting_something_else_first() {
    let provider = OpenId::start(None);
    let class = class(1, &provider, "");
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
fn an_operator_tries_a_provider_with_tls_and_a_secret() {
    // Any certificate for 127.0.0.1 will do.
    let cluster = Cluster::found_secured(1);
    cluster.certs(&["tutor", "--name", "login", "--host", "127.0.0.1"]).ok();
    let [cert, key, ca] = ["tutor-login.pem", "tutor-login.key", "ca.pem"].map(|name| cluster.certs_dir().join(name));
    let trusting = format!("ca = '{}'", ca.display());
    let provider = OpenId::start(Some(Certificate { cert, key, ca }));
    let check = |more: &str, secret: &str| {
        let node = "data_dir = 'data'\nclient_listen = '127.0.0.1:7600'\npeer_listen = '127.0.0.1:7601'\n";
        let client = format!("client_id = 'confidential'\nclient_secret_file = 'secret'\ndevice_code = true\n{more}");
        fs::write(cluster.path("secret"), format!("{secret}\r\n")).expect("written");
        fs::write(cluster.path("check.toml"), format!("{node}{}", settings(&provider, &client))).expect("written");
        let mut command = Command::new(bin("lectern-server"));
        command.args(["sign-in", "check", "--browser", "--config"]).arg(cluster.path("check.toml"));
        let piped = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = piped.spawn().expect("the program starts");
        let mut said = BufReader::new(child.stdout.take().expect("it is piped")).lines().map_while(Result::ok);
        if let Some(url) = said.find(|line| line.starts_with("  http")) {
            let address = provider.browse("ines", url.trim(), None);
            writeln!(child.stdin.as_mut().expect("it is piped"), "{address}").expect("the program reads");
        }
        let said: String = said.collect();
        said + &String::from_utf8_lossy(&child.wait_with_output().expect("the program ends").stderr)
    };
    let told = check(&trusting, CLIENT_SECRET);
    assert!(told.contains("SIS id    4713") && told.contains("yes, by staff"), "{told}");
    let told = check(&trusting, "another secret");
    assert!(told.contains("invalid_client"), "{told}");
    let told = check("", CLIENT_SECRET);
    assert!(told.contains("UnknownIssuer"), "{told}");
}
