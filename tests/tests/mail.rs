//! Tests email delivery when the mail server refuses an address, stops responding or is down. Also tests a leader that
//! dies after sending an email.

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::mail_server::{Email, MailServer};
use lectern_tests::{Class, Cluster, wait};

/// Starts a class whose cluster sends email through `server`, and gives Ada an email address.
fn class(server: &MailServer) -> Class {
    let mut cluster = Cluster::bootstrap(3);
    cluster.extra_config = server.config();
    let class = Class::with_cluster(cluster);
    class.admin.run(&["account", "update", "ada", "--email", "ada@example.org"]).ok();
    wait::until("the cluster to send mail", TIMEOUT, || {
        (class.student.run(&["mail", "show"]).json()["sending"] == true).then_some(())
    });
    class
}

/// Waits until the mail server has received at least `count` emails, and returns them.
fn await_emails(server: &MailServer, count: usize) -> Vec<Email> {
    wait::until_ok(&format!("{count} letters"), TIMEOUT, || {
        let emails = server.emails();
        if emails.len() >= count { Ok(emails) } else { Err(format!("there are {emails:?}")) }
    })
}

/// Also checks that emails contain no scores or answers, that refused addresses are listed, and that students can opt
/// out.
#[test]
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
    wait::until("the status to say that mail waits", TIMEOUT, || {
        let status = class.cluster.status();
        let waits =
            |node: &serde_json::Value| node["notice"].as_str().is_some_and(|notice| notice.contains("mail waits"));
        status["nodes"].as_array()?.iter().any(waits).then_some(())
    });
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
    class.cluster.assert_none_stopped();
}

#[test]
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
    assert_eq!(emails[2].header("Subject"), "cs101: your question was answered", "the first came twice and no more");
    class.cluster.assert_none_stopped();
}
