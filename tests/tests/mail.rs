//! Tests email delivery when the mail server refuses an address, stops responding or is down. Also tests a leader that
//! dies after sending an email.

use std::fs;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::process::Command;

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::mail_server::{Email, MailServer};
use lectern_tests::program::bin;
use lectern_tests::{Class, wait};

/// Starts a class whose cluster sends email through `server`, and gives Ada an email address.
fn class(server: &MailServer) -> Class {
    let class = Class::with_config(3, &server.config());
    class.admin.run(&["account", "update", "ada", "--email", "ada@example.org"]).ok();
    wait::until_true("the cluster to send mail", || class.student.run(&["mail", "show"]).json()["sending"] == true);
    class
}

/// Waits until the mail server has received at least `count` emails, and returns them.
fn await_emails(server: &MailServer, count: usize) -> Vec<Email> {
    wait::until_ok(&format!("{count} letters"), TIMEOUT, || {
        let emails = server.emails();
        if emails.len() >= count { Ok(emails) } else { Err(format!("there are {emails:?}")) }
    })
}

/// Waits until a node's status reports that email is delayed because of `reason`.
fn await_notice(class: &Class, reason: &str) {
    wait::until("the status to report delayed mail", TIMEOUT, || {
        let status = class.cluster.status();
        let mut notices = status["nodes"].as_array()?.iter().filter_map(|node| node["notice"].as_str());
        notices.any(|notice| notice.contains("mail waits") && notice.contains(reason)).then_some(())
    });
}

/// Also checks that emails contain no scores or answers, that refused addresses are listed, and that students can opt
/// out.
#[test]
#[ignore = "slow"]
fn email_is_queued_while_mail_server_is_down() {
    let server = MailServer::start();
    let mut class = class(&server);
    let bob = class.another_student("bob");
    class.admin.run(&["account", "update", "bob", "--email", "bob@example.org"]).ok();
    server.refuse("bob@example.org");
    class.assignment("hw1", &["--points", "10", "--post-at-once", "true"]);
    let work = class.file("essay.txt", "my words");
    for (student, name) in [(&class.student, "ada"), (&bob, "bob")] {
        student.run(&["submit", "cs101/hw1", "--text", &work]).ok();
        class.instructor.run(&["grade", "set", "cs101/hw1", name, "7"]).ok();
    }
    let emails = await_emails(&server, 1);
    assert_eq!(
        (emails[0].to.as_str(), emails[0].header("Subject")),
        ("ada@example.org", "cs101: a grade is available")
    );
    let body = emails[0].text.split_once("\n\n").map_or("", |(_, body)| body);
    assert!(body.contains("grade show cs101/hw1") && !body.contains('7'), "{body}");
    let refused = wait::until("the refused address to be listed", TIMEOUT, || {
        let listed = class.admin.run(&["account", "refused"]).json();
        listed["addresses"][0]["address"].as_str().map(str::to_owned)
    });
    assert_eq!(refused, "bob@example.org");

    let address = server.address();
    drop(server);
    class.student.run(&["thread", "ask", "cs101", "--title", "Why?", "--body", "I do not see it."]).ok();
    class.instructor.run(&["thread", "answer", "cs101/1", "--body", "See page 12."]).ok();
    await_notice(&class, "Connection");
    let server = MailServer::start_at(address);
    let emails = await_emails(&server, 1);
    assert_eq!(emails[0].header("Subject"), "cs101: your question was answered");
    assert!(!emails[0].text.contains("page 12"), "{}", emails[0].text);

    // With grade emails turned off, only the email about the second answer arrives.
    class.student.run(&["mail", "off", "grade"]).ok();
    class.assignment("hw2", &["--points", "10", "--post-at-once", "true"]);
    class.instructor.run(&["grade", "set", "cs101/hw2", "ada", "7"]).ok();
    class.instructor.run(&["thread", "answer", "cs101/1", "--body", "And page 13."]).ok();
    let emails = await_emails(&server, 2);
    let subjects: Vec<&str> = emails.iter().map(|email| email.header("Subject")).collect();
    assert_eq!(subjects, ["cs101: your question was answered"; 2]);

    // If the mail server rejects the sender, the email is retried later. Ada's address must not be marked as refused.
    server.set_rejects_sender(true);
    class.instructor.run(&["announcement", "post", "cs101", "--title", "Exam moved", "--body", "To Monday."]).ok();
    await_notice(&class, "Sender address rejected");
    server.set_rejects_sender(false);
    assert_eq!(await_emails(&server, 3)[2].header("Subject"), "cs101: Exam moved");
    assert_eq!(class.admin.run(&["account", "reset-mail", "bob"]).json()["reset"], 1);
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn new_leader_resends_email_with_same_id() {
    let server = MailServer::start();
    let mut class = class(&server);
    class.assignment("hw1", &["--points", "10", "--post-at-once", "true"]);
    server.set_silent(true);
    class.instructor.run(&["grade", "set", "cs101/hw1", "ada", "7"]).ok();
    await_emails(&server, 1);
    // The leader has sent the email and is waiting for the mail server's reply.
    let killed = class.cluster.kill_leader();
    server.set_silent(false);
    class.cluster.await_leader();
    let emails = await_emails(&server, 2);
    assert!(!emails[0].header("Message-ID").is_empty());
    assert_eq!(emails[0].header("Message-ID"), emails[1].header("Message-ID"));
    class.cluster.start_node(killed);
    class.student.run(&["thread", "ask", "cs101", "--title", "Why?", "--body", "I do not see it."]).ok();
    class.instructor.run(&["thread", "answer", "cs101/1", "--body", "See page 12."]).ok();
    let emails = await_emails(&server, 3);
    assert_eq!(
        emails[2].header("Subject"),
        "cs101: your question was answered",
        "the first email is sent exactly twice"
    );
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn signs_in_with_xoauth2() {
    let (server, folder) = (MailServer::start(), tempfile::tempdir().unwrap());
    let provider = TcpListener::bind("127.0.0.1:0").unwrap();
    let config = format!(
        "data_dir = 'data'\nclient_listen = '127.0.0.1:7600'\npeer_listen = '127.0.0.1:7601'\n{}user = 'lms'\n\
         [mail.oauth]\ntoken_url = 'http://{}/token'\nclient_id = 'lectern'\nclient_secret_file = 'secret'\n",
        server.config(),
        provider.local_addr().unwrap()
    );
    fs::write(folder.path().join("server.toml"), config).unwrap();
    fs::write(folder.path().join("secret"), "s3cret").unwrap();
    std::thread::spawn(move || {
        let (stream, _) = provider.accept().unwrap();
        let mut lines = BufReader::new(&stream).lines();
        lines.next();
        let body = r#"{"access_token": "t0ken"}"#;
        write!(&stream, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len()).unwrap();
        lines.map_while(Result::ok).for_each(drop);
    });
    let mut check = Command::new(bin("lectern-server"));
    let output = check.args(["mail", "check", "ada@example.org"]).current_dir(folder.path()).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    // The Base64 of "user=lms", "auth=Bearer t0ken" and the separators.
    assert_eq!(server.logins(), ["AUTH XOAUTH2 dXNlcj1sbXMBYXV0aD1CZWFyZXIgdDBrZW4BAQ=="]);
    assert_eq!(server.emails().len(), 1);
}
