//! Common subcommands make few calls, because each costs a round trip.

use lectern_tests::{Class, Person};

/// Runs a subcommand, and returns its number of calls. That leaves out the check of the cluster's identity.
fn count_calls(class: &Class, person: &Person, command: &str) -> u64 {
    let total = || {
        let metrics = class.cluster.metrics(1);
        let calls = metrics.lines().filter(|line| line.starts_with("lectern_rpc_requests_total"));
        let calls = calls.filter(|line| !line.contains("GetStatus"));
        calls.map(|line| line.rsplit(' ').next().unwrap().parse::<u64>().unwrap()).sum::<u64>()
    };

    let before = total();
    person.run_without_json(&command.split(' ').collect::<Vec<_>>()).ok();
    total() - before
}

#[test]
fn common_subcommands_make_few_calls() {
    let class = Class::with_hw1(1, &[]);
    let items = class.file("items.toml", "[[item]]\nkind = \"short_text\"\nprompt = \"Who?\"\naccepted = [\"Ada\"]\n");
    class.instructor.run(&["item", "add", "cs101", &items]).ok();
    let quiz = class.file("quiz.toml", "[[entry]]\nitem = 1\n");
    class.instructor.run(&["quiz", "create", "cs101/quiz1", &quiz]).ok();

    // The class must be larger than the server's default page.
    let students: Vec<String> = (0..120).map(|number| format!("id{number},student{number},Student {number}")).collect();
    let users = class.file("users.csv", format!("user_id,login_id,full_name\n{}\n", students.join("\n")));
    let members: Vec<String> = (0..120).map(|number| format!("cs101,id{number},student")).collect();
    let enrollments = class.file("enrollments.csv", format!("course_id,user_id,role\n{}\n", members.join("\n")));
    class.admin.run(&["roster", "import", "cs101", "--enrollments", &enrollments, "--users", &users]).ok();

    for (person, command, expected) in [
        (&class.instructor, "grade set cs101/hw1 ada 7", 2),
        (&class.instructor, "grade set cs101/hw1 ada 8 --feedback Better.", 2),
        (&class.instructor, "grade post cs101/hw1", 4),
        (&class.instructor, "gradebook show cs101", 1),
        (&class.student, "quiz show cs101/quiz1 --json", 1),
        (&class.student, "quiz start cs101/quiz1 --json", 2),
        (&class.student, "quiz answer cs101/quiz1 1 Ada --json", 2),
        // After the result, the footer looks for running attempts, and reads the state of each.
        (&class.student, "quiz start cs101/quiz1", 4),
    ] {
        assert_eq!(count_calls(&class, person, command), expected, "{command}");
    }
}
