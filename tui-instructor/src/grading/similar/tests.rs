use lectern_client::WatchItem;
use lectern_proto::v1;

use super::identical::IdenticalFile;
use super::layout::ComparedSubmission;
use super::report::Pair;
use super::{CompareOptions, Comparison, LineRange, ListedPair, PairDetails, Passage, Passages};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &CompareOptions| fake.if_busy(comparison));
    call.query(|_: &Passages| pair());
    call.accept::<v1::CreateThreadRequest>();
}

/// Returns a pair of submissions that share one similar passage of code.
fn pair() -> PairDetails {
    let range = |first_line, head: &str| LineRange {
        file: "main.py".into(),
        first_line,
        lines: vec![head.into(), format!("    return {}1", "1 + ".repeat(20))],
    };
    let people = ["ada".to_owned(), "bob".to_owned()];
    PairDetails {
        pair: Pair { names: people.clone(), average: 0.75, highest: 0.9 },
        people,
        passages: vec![Passage { ranges: [range(9, "def f(x):"), range(2, "def g(y):")] }],
    }
}

/// Returns a comparison that found one pair of similar submissions.
fn comparison() -> Comparison {
    let PairDetails { pair, people, .. } = pair();
    let pairs = Some(vec![ListedPair { number: 1, labels: people, pair }]);
    Comparison { command: Some("java -jar jplag.jar".into()), pairs, ..Comparison::default() }
}

#[test]
fn similar_passages_are_shown_side_by_side() {
    let (mut program, mut fake) = start_and_press("enter enter % ctrl-s");
    program.assert_shows("75%");
    keys(&mut program, &mut fake, "enter");
    let screen = program.screen();
    assert!(screen.lines().any(|line| line.contains("9 def f(x):") && line.contains("2 def g(y):")), "{screen}");
    keys(&mut program, &mut fake, "a");
    program.type_text("Same typo.");
    keys(&mut program, &mut fake, "ctrl-s");
    let case: v1::CreateThreadRequest = program.last();
    assert!(case.body.starts_with("Same typo.") && case.visibility() == v1::ThreadVisibility::Private);
}

/// Exporting submissions for the similarity check renames any existing result file. If a refresh exported them again,
/// it would hide the result that the user has just produced.
#[test]
fn refreshing_similarity_screen_does_not_export_again() {
    let (mut program, _) = start_and_press("enter enter %");
    program.keys("ctrl-s");
    // A lost connection must not start a second export either.
    program.change(WatchItem::Resync { index: 0 });
    program.answer_query::<CompareOptions>(Ok(Comparison { pairs: None, ..comparison() }));
    program.assert_shows("java -jar jplag.jar");
    program.keys("ctrl-r");
    let exports: Vec<bool> = program.sent::<CompareOptions>().iter().map(|options| options.export).collect();
    assert_eq!(exports, [true, false]);
}

#[test]
fn identical_files_are_shown_without_jplag() {
    let (mut program, _) = start_and_press("enter enter %");
    program.keys("ctrl-s");

    let authors = ["ada", "bob"].map(ComparedSubmission::parse).into();
    let identical = vec![IdenticalFile { names: ["main.py".to_owned()].into(), size: 40, authors }];
    program.answer_query::<CompareOptions>(Ok(Comparison { pairs: None, identical, ..comparison() }));
    program.assert_shows("Identical main.py: ada, bob");
}
