use lectern_proto::v1::{self, AssignmentGroup, ConditionState};
use proptest::prelude::*;

use super::*;
use crate::Plan;
use crate::contract::AssignmentInfo;
use crate::formula::{self, templates};

/// A course with one student.
#[derive(Default)]
struct Course {
    policy: GradingPolicy,
    groups: Vec<AssignmentGroup>,
    /// Each assignment's slug, group and points possible.
    assignments: Vec<(String, String, i64)>,
    marks: Vec<Mark>,
}

impl Course {
    /// Adds a group. `scores` has a word for each assignment: a score, `-` for ungraded, `EX` for excused or `NA` for not assigned.
    /// An `L`
    /// after a score marks it as late.
    ///
    /// Assignments are named after their group: `hw1`, `hw2` and so on, or just `hw` if there is only one. To choose
    /// another name, put it before the score, as in `redo3=5`.
    fn group(mut self, slug: &str, weight: u32, possible: i64, scores: &str) -> Self {
        let settings = v1::AssignmentGroupSettings { name: slug.into(), weight: weight * 100, ..Default::default() };
        let group = AssignmentGroup { group_id: slug.into(), slug: slug.into(), settings: Some(settings), revision: 1 };
        self.groups.push(group);
        for (index, word) in scores.split_whitespace().enumerate() {
            let numbered = if scores.contains(' ') { format!("{slug}{}", index + 1) } else { slug.into() };
            let (name, word) = word.split_once('=').unwrap_or((&numbered, word));
            let score = crate::points::parse(word.trim_end_matches('L')).ok();
            self.assignments.push((name.into(), slug.into(), possible * POINT));
            self.marks.push(Mark {
                score,
                excused: word == "EX" || word == "NA",
                not_assigned: word == "NA",
                done: score.is_some(),
                late: word.ends_with('L'),
            });
        }
        self
    }

    fn column(mut self, name: &str, formula: &str) -> Self {
        self.policy.columns.retain(|column| column.name != name);
        self.policy.columns.push(v1::CalculatedColumn { name: name.into(), formula: formula.into() });
        self
    }

    fn table(mut self, rows: &[&str]) -> Self {
        self.policy.results = rows.iter().map(|row| parse_row(row)).collect();
        self
    }

    fn letters(mut self) -> Self {
        let levels = [("A", 9_000), ("B", 8_000), ("C", 5_000), ("F", 0)];
        self.policy.levels = levels.map(|(name, from)| v1::GradingLevel { name: name.into(), from }).into();
        self
    }

    fn outline(&self) -> Outline<'_> {
        let mut outline = Outline::new(&self.groups, &[]);
        for (slug, group_id, possible) in &self.assignments {
            outline.assignments.push(AssignmentInfo { assignment_id: slug, slug, group_id, possible: *possible });
        }
        outline
    }

    fn compile(&self) -> (CourseRules, Plan) {
        let rules = CourseRules::of(&self.policy, &self.outline());
        let plan = rules.plan(&self.outline());
        (rules, plan)
    }

    fn grade(&self, final_override: Option<Percent>) -> CourseGrade {
        let (rules, mut plan) = self.compile();
        rules.grade(&plan.totals(&self.marks), final_override)
    }

    fn total(&self) -> CourseTotal {
        self.grade(None).total
    }

    fn explain(&self) -> v1::ExplainCourseGradeResponse {
        let (rules, mut plan) = self.compile();
        let is_open = |index: &usize| self.marks[*index].is_open();
        let open: Vec<OpenWork> = (0..self.marks.len()).filter(is_open).map(OpenWork::on_time).collect();
        rules.explain(&mut plan, &self.marks, &open)
    }

    /// Evaluates a formula. Returns its values, or an error message that marks the error's position.
    fn eval(&self, formula: &str) -> String {
        let mut policy = self.policy.clone();
        policy.columns.push(v1::CalculatedColumn { name: "x".into(), formula: formula.into() });
        if let Some(problem) = problems(&policy, &self.outline()).first() {
            return format!("{}: {}", problem.error.excerpt(&problem.formula), problem.error);
        }
        let (rules, mut plan) = (CourseRules::of(&policy, &self.outline()), self.compile().1);
        let values = rules.explain(&mut plan, &self.marks, &[]).columns.pop().unwrap().values;
        let show = |value: CalculatedValue| value.value.map_or(value.problem, crate::points::format);
        values.into_iter().map(show).collect::<Vec<_>>().join(" ")
    }
}

fn sample() -> Course {
    Course::default().group("hw", 40, 10, "8 4L - 10").group("mid", 20, 50, "30").group("final", 40, 100, "90")
}

/// Returns a row's label, and each condition's formula and state.
fn states(row: Option<&v1::ExplainedRow>) -> (&str, Vec<(&str, ConditionState)>) {
    let row = row.unwrap();
    (&row.label, row.conditions.iter().map(|it| (&*it.formula, it.state())).collect())
}

fn ranges(explanation: &v1::ExplainCourseGradeResponse) -> Vec<(u32, u32, &str)> {
    explanation.outlook.iter().map(|range| (range.from, range.to, &*range.label)).collect()
}

#[test]
fn evaluates_operators_and_functions() {
    let course = sample();
    for (formula, expected) in [
        ("1 + 2 * 3 - 4 / 8 - -1", "7.5"),
        ("10 - 3 - 2", "5"),
        ("0.1 + 0.2 = 0.3 and 1/3 * 3 == 1", "1"),
        ("not 1 > 2 and 0 or .5 <> 0.5", "0"),
        ("hw", "8 4 0 10"),
        ("hw2 + 'mid' + assignment.final", "124"),
        ("hw >= 8", "1 0 0 1"),
        ("[sum(hw), mean(hw), min(hw), MAX(hw), count(hw), mean(1, 2)]", "22 5.5 0 10 3 1.5"),
        ("max(hw, mid / 5)", "8 6 6 10"),
        ("best(2, hw) * [2, 1]", "20 8"),
        ("mean(best(count(done(hw)), hw))", "7.3333"),
        (
            "[round(2.5), round(-2.5), round(2.26, 0.1), floor(7, 2), ceil(7.01), round(2.7, 1/3)]",
            "3 -2 2.3 6 8 2.6667",
        ),
        ("if(on_time(hw), hw + 1, hw)", "9 4 0 11"),
        ("[percent(hw), percent(hw1), sum(possible(hw)), total, points]", "55 80 40 70 133"),
        ("1 / hw3", "division by zero"),
        ("if(hw3 = 0, 5, 1 / hw3)", "5"),
        ("hw3 > 0 and 1 / hw3 > 0", "0"),
        ("99999999999999999999 * 99999999999999999999", "a number is too large"),
    ] {
        assert_eq!(course.eval(formula), expected, "{formula}");
    }
}

#[test]
fn formula_errors_show_their_position() {
    let course = sample().column("a", "x + 1");
    for (formula, expected) in [
        ("", ">><<: expected a number or a name"),
        ("max(mid, final", "max(mid, final>><<: expected a comma or )"),
        ("2 mid", "2 >>mid<<: expected an operator"),
        (
            "max(mid, fnial)",
            "max(mid, >>fnial<<): no assignment, group or column is called fnial (did you mean final?)",
        ),
        ("total-50", ">>total-50<<: no assignment, group or column is called total-50 (to subtract"),
        ("avg(hw)", ">>avg<<(hw): unknown function"),
        ("if(1, 2)", ">>if(1, 2)<<: write this as if(CONDITION"),
        ("percent(1 + 2)", ">>percent(1 + 2)<<: write this as percent(ASSIGNMENT)"),
        ("mid >= 40%", "mid >= 40>>%<<: unexpected character (percentages"),
        ("1 < mid < 5", "1 < mid >><<< 5: expected `and`"),
        ("2nd-exam", ">>2nd<<-exam: expected a number such as"),
        ("hw * [1, 2]", "hw * >>[1, 2]<<: a list of 2 items can't be paired with a list of 4"),
        ("2 * a", "2 * >>a<<: a column can't depend on itself (a uses x uses a)"),
    ] {
        let error = course.eval(formula);
        assert!(error.starts_with(expected), "{formula}: {error}");
    }
}

#[test]
fn overly_long_or_complex_formulas_are_rejected() {
    let mut course = sample().column("c0", "[hw, hw, hw, hw]");
    assert!(course.eval(&"1".repeat(2_001)).contains("at most 2000 characters"));
    for formula in ["(".repeat(1_000), "-".repeat(1_000), ["1"; 900].join("+")] {
        assert!(course.eval(&formula).contains("too complex"));
    }
    assert_eq!(course.eval(&["1"; 99].join("+")), "99");
    for index in 1..30 {
        course = course.column(&format!("c{index}"), &format!("[c{0}, c{0}, c{0}]", index - 1));
    }
    assert!(course.eval("1").contains("too complex"));
}

#[test]
fn assignments_in_two_groups_are_paired_by_name() {
    let exams = || Course::default().group("exam", 0, 10, "3 4 5");
    let best = |course: Course| course.eval("max(exam, redo)");
    assert_eq!(best(exams().group("redo", 0, 10, "redo-03=9 exam1-again=8")), "8 4 9");
    assert_eq!(best(exams().group("redo", 0, 10, "redo2=9")), "3 9 5");
    assert_eq!(best(exams().group("redo", 0, 10, "")), "3 4 5");
    assert!(best(exams().group("redo", 0, 10, "redo-a=1 redo-b=2")).contains("redo-a has no partner"));
    let topics = Course::default().group("exam", 0, 10, "exam-loops=3 exam-trees=4");
    assert_eq!(best(topics.group("redo", 0, 10, "exam-trees-redo=9")), "3 9");
}

/// Some of these names pair with each other by accident, which must not matter.
#[test]
fn lone_assignments_need_no_partners() {
    let lone = [("a1", "the-a1=1"), ("a2", "a2=2"), ("mid", "the-mid=3"), ("exam", "the-exam=4"), ("lab", "lab1=5")];
    let course = lone.iter().fold(Course::default(), |course, (slug, scores)| course.group(slug, 0, 10, scores));
    for indexes in (0..125).map(|number| [number % 5, number / 5 % 5, number / 25]) {
        let formula = indexes.map(|index: usize| lone[index].0).join(" + ");
        assert_eq!(course.eval(&formula), (indexes.iter().sum::<usize>() + 3).to_string(), "{formula}");
    }
}

#[test]
fn exam_replaces_small_items_and_is_a_hurdle() {
    let course = Course::default()
        .group("a1", 0, 5, "the-a1=2")
        .group("a2", 0, 25, "the-a2=20")
        .group("ce", 0, 10, "the-ce=10")
        .group("lt", 0, 20, "8 -")
        .group("mid", 0, 20, "the-mid=18")
        .group("exam", 0, 100, "the-exam=70")
        .column("mark", "sum(max([a1, ce/2, lt/4, mid/4], exam/20)) + a2 + exam/2")
        .table(&["pass: mark >= 50 and exam >= 40", "fail"]);
    assert_eq!((&*course.eval("mark"), &*course.total().final_level), ("75", "pass"));
}

#[test]
fn excused_work_is_omitted_from_lists() {
    let course =
        Course::default().group("hw", 0, 10, "8 EX 4").group("redo", 0, 10, "EX 9 6").group("mid", 0, 10, "EX");
    assert_eq!(
        course.eval("[mean(hw), mean(max(5, hw)), sum(max(hw, min(redo, 5))), sum(best(5, hw))]"),
        "6 6.5 13 12"
    );
    assert_eq!(course.eval("hw2"), "a formula needs hw2, which is excused");
    assert_eq!(course.eval("sum([hw1, mid] * [0.5, 0.5])"), "a formula needs mid, which is excused");
    assert_eq!(course.eval("if(excused(mid), hw1, mid)"), "8");
    let total = course.letters().column("score", "percent(mid)").total();
    assert_eq!((total.r#final, &*total.final_level), (None, ""));
    assert_eq!(total.problem, "a formula needs mid, which is excused");
}

#[test]
fn score_column_replaces_total() {
    let course = |mid: &str, last: &str| {
        let course = Course::default().group("mid", 0, 100, mid).group("final", 0, 100, last).letters();
        course.column("score", "max(final, mean(mid, final))").total()
    };
    let grade = |total: CourseTotal| (total.current, total.r#final, total.final_level);
    assert_eq!(grade(course("100", "20")), (Some(6_000), Some(6_000), "C".into()));
    assert_eq!(grade(course("20", "95")), (Some(9_500), Some(9_500), "A".into()));
    assert_eq!(grade(course("80", "-")), (Some(8_000), Some(4_000), "F".into()));
}

#[test]
fn current_grade_comes_from_the_parts_with_scores() {
    let course = || {
        let course = Course::default().group("hw", 0, 10, "9 9 - -").group("mid", 0, 100, "60");
        course.group("final", 0, 100, "-").group("sitting", 0, 50, "20 - -").group("extra", 0, 5, "-").letters()
    };
    for (formula, expected) in [
        ("0.4 * percent(hw) + 0.3 * mid + 0.3 * final", Some(7_714)),
        ("0.4 * percent(hw) + 0.6 * final", Some(9_000)),
        ("0.4 * percent(hw) + 0.6 * percent(final)", Some(9_000)),
        ("0.4 * percent(hw) + 0.3 * mid + 0.3 * unpublished", Some(7_714)),
        ("0.5 * mid + max(sitting1, 0.9 * sitting2, 0.8 * sitting3)", Some(5_000)),
        ("10 * mean(best(3, hw))", Some(9_000)),
        ("0.5 * mid + 0.5 * final + extra", Some(6_000)),
        ("20 + 0.4 * mid + 0.4 * final", Some(6_800)),
        ("if(final >= 40, mean(mid, final), 0)", Some(6_000)),
        ("4 * mid + 6 * final", Some(60_000)),
        // Nothing that counts has a score, or the scale is unknown.
        ("10 + 0.9 * final", None),
        ("4 * mid + 6 * unpublished", None),
    ] {
        assert_eq!(course().column("score", formula).total().current, expected, "{formula}");
    }
}

#[test]
fn open_hurdle_leaves_the_current_letter() {
    let course = Course::default().group("mid", 0, 100, "85").group("final", 0, 100, "-").letters();
    let total = course.column("score", "mean(mid, final)").table(&["F: final < 40", "{letter}"]).total();
    assert_eq!((&*total.current_level, &*total.final_level), ("B", "F"));
}

#[test]
fn group_percentage_has_the_drops_that_are_best_for_it() {
    let mut course = Course::default().group("hw", 0, 10, "9 85").group("exam", 0, 100, "50");
    course.assignments[1].2 = 100 * POINT;
    course.groups[0].settings.as_mut().unwrap().drop_lowest = 1;
    assert_eq!(course.eval("[percent(hw), total]"), "90 67.5");
    assert_eq!(course.explain().groups[0].dropped, ["hw1"]);

    let course = course.column("score", "mean(percent(hw), exam)");
    assert_eq!(course.explain().groups[0].dropped, ["hw2"]);
}

#[test]
fn assignment_without_a_weight_blocks_the_grade() {
    let course =
        Course::default().group("essay", 0, 100, "70 EX 70 90").column("score", "sum(essay * [0.2, 0.3, 0.5])");
    let total = course.total();
    assert_eq!((total.current, total.r#final), (None, None));
    assert!(total.problem.contains("more assignments"), "{}", total.problem);
}

#[test]
fn retake_of_another_sections_work_blocks_the_grade() {
    let total = |retakes| {
        let course = Course::default().group("hw", 0, 10, "8 NA").group("redo", 0, 10, retakes);
        course.column("score", "sum(max(hw, redo))").total()
    };
    assert_eq!(total("9 0").r#final, Some(900));
    assert_eq!(total("9 7").r#final, None);
    assert!(total("9 7").problem.starts_with("redo2 has a score"));
}

#[test]
fn failed_condition_overrides_letter_grade() {
    let course = |exam: &str| {
        let mut course = Course::default().group("hw", 80, 10, "10").group("exam", 20, 100, exam).letters();
        course.policy.results = templates::hurdle(&[], true, "exam", "40", "F");
        course
    };
    assert_eq!(course("39").total().final_level, "F");
    assert_eq!(course("40").total().final_level, "B");
    assert_eq!(course("40").grade(Some(Percent(9_100))).total.final_level, "A");
    assert_eq!(course("-").total().current_level, "A");
    let explanation = course("-").explain();
    let needed = vec![("total >= 80", ConditionState::Met), ("percent(exam) >= 40", ConditionState::Open)];
    assert_eq!(states(explanation.next.as_ref()), ("B", needed));
    assert_eq!(ranges(&explanation), [(0, 39, "F"), (40, 49, "B"), (50, 100, "A")]);
}

#[test]
fn explains_conditions_for_next_grade() {
    let course =
        Course::default().group("lab", 0, 1, "1 1 1 0").group("exam", 0, 2, "2 0").group("retake", 0, 2, "- 2");
    let course = course.column("exams", "sum(max(exam, min(retake, 1)))");
    let course = course.table(&["A: sum(lab) >= 4 and exams >= 4", "B: sum(lab) >= 3 and exams >= 3", "F"]);
    let explanation = course.explain();
    let met = vec![("sum(lab) >= 3", ConditionState::Met), ("exams >= 3", ConditionState::Met)];
    assert_eq!(states(explanation.reached.as_ref()), ("B", met));
    let missed = vec![("sum(lab) >= 4", ConditionState::NotMet), ("exams >= 4", ConditionState::NotMet)];
    assert_eq!(states(explanation.next.as_ref()), ("A", missed));
    let notes = ["retake2 (2) is capped at 1.", "exam2 (0) is raised to 1 by min(retake, 1)."];
    assert_eq!(explanation.columns[0].notes, notes);
}

/// The exam is graded from 1 (best) to 5 (worst), so scoring 100 % of its 5 points is a fail.
#[test]
fn grade_prediction_works_when_lower_scores_are_better() {
    let course =
        Course::default().group("exam", 0, 5, "-").table(&["pass: done(exam) and exam >= 1 and exam <= 4", "fail"]);
    assert_eq!(ranges(&course.explain()), [(0, 19, "fail"), (20, 80, "pass"), (81, 100, "fail")]);
    assert_eq!(states(course.explain().next.as_ref()).1[2], ("exam <= 4", ConditionState::Open));
}

#[test]
fn explanation_lists_conditions_inside_referenced_column() {
    let course = sample().column("ok", "mid >= 20 and final >= 95").table(&["pass: ok and ok", "fail"]);
    let parts = [("mid >= 20", ConditionState::Met), ("final >= 95", ConditionState::NotMet)];
    assert_eq!(states(course.explain().next.as_ref()).1, parts);
}

#[test]
fn failing_grade_is_not_suggested_as_next_grade() {
    let course = Course::default().group("exam", 0, 100, "95").letters().table(&["F: exam < 40", "{letter}"]);
    assert_eq!((course.total().final_level, course.explain().next), ("A".into(), None));
}

#[test]
fn grade_label_can_show_calculated_column_value() {
    let course = Course::default().group("exam", 0, 5, "2.7").column("better", "round(round(exam, 1/3) - 1/3, 0.1)");
    let course = course.table(&["{better}"]);
    assert_eq!(course.total().final_level, "2.30");
    assert_eq!(course.table(&["{better,1}"]).total().final_level, "2.3");
}

#[test]
fn explanation_lists_dropped_work() {
    let explanation = sample().column("kept", "sum(best(2, hw))").explain();
    assert_eq!(explanation.columns[0].notes, ["Dropped: hw2 (4), hw3 (0)."]);
}

#[test]
fn excused_work_is_credited_towards_required_points() {
    let mut course = Course::default().group("hw", 0, 100, "90 EX 90").table(&["A: points >= 270", "F"]);
    course.policy.show_points = true;
    let total = course.total();
    assert_eq!(total.final_level, "A");
    assert_eq!(total.points.map(|it| (it.r#final, it.final_possible)), Some((270 * POINT, 300 * POINT)));
}

#[test]
fn unpublished_work_counts_as_ungraded() {
    let course = sample().table(&["pass: project >= 1", "fail"]);
    assert_eq!((course.total().current_level, course.total().final_level), (String::new(), "fail".into()));
    let explanation = course.explain();
    assert_eq!(states(explanation.next.as_ref()).1, [("project >= 1", ConditionState::Open)]);
    assert_eq!(explanation.outlook, []);
}

#[test]
fn prerequisite_ignores_score_of_own_assignment() {
    let course = Course::default().group("exam", 0, 100, "30").group("resit", 0, 100, "100");
    let (mut rules, mut plan) = course.compile();
    let prerequisite = rules.prerequisite("resit", "total < 40");
    assert!(rules.admission(&mut plan, &prerequisite, &course.marks).admitted);
    let prerequisite = rules.prerequisite("resit", "exam >= 31");
    assert!(!rules.admission(&mut plan, &prerequisite, &course.marks).admitted);
}

#[test]
fn malformed_result_tables_are_rejected() {
    let check = |rows: &[&str]| check_table(&sample().table(rows).policy);
    assert_eq!(check(&["A: total >= 90"]), Err(TableError::NoLastRow));
    assert_eq!(check(&["A", "F"]), Err(TableError::Unconditional("A".into())));
    assert_eq!(check(&["{letter}"]), Err(TableError::NoScheme));
    assert_eq!(check(&["{mark}"]), Err(TableError::UnknownColumn("{mark}".into())));
    assert_eq!(check_table(&sample().column("total", "1").policy), Err(TableError::ColumnName("total".into())));
}

#[test]
fn renaming_in_formula_ignores_functions_and_partial_matches() {
    assert_eq!(formula::rename("sum(sum) + 'sum' + sums", "sum", "all"), "sum(all) + all + sums");
}

#[test]
fn work_of_other_sections_does_not_exist() {
    let course =
        Course::default().group("hw", 0, 700, "490").group("exam", 0, 300, "210 NA").group("redo", 0, 0, "NA 0");
    for (formula, expected) in [
        ("points", "700"),
        ("exam", "210"),
        ("[max(exam2, exam1), mean(exam1, exam2), if(excused(exam2), exam1, exam2)]", "210 210 210"),
        ("[count(excused(exam)), mean(max(exam, redo)), sum(exam + redo)]", "0 210 210"),
        ("hw + exam2", "a formula needs work that is not assigned to the student"),
    ] {
        assert_eq!(course.eval(formula), expected, "{formula}");
    }
    assert!(course.explain().groups.iter().all(|group| group.excused.is_empty()));
}

#[test]
fn excuses_are_not_credited_beyond_the_points_that_count() {
    let mut course = Course::default().group("hw", 0, 100, "90 EX EX");
    course.groups[0].settings.as_mut().unwrap().drop_lowest = 1;
    assert_eq!(course.eval("points"), "180");
    // The group would have dropped its smallest assignment.
    (course.assignments[0].2, course.marks[0].score) = (40 * POINT, Some(36 * POINT));
    assert_eq!(course.eval("points"), "180");

    // Work without points takes no drop.
    let mut course = Course::default().group("hw", 0, 100, "90 EX 0");
    course.groups[0].settings.as_mut().unwrap().drop_lowest = 1;
    course.assignments[2].2 = 0;
    assert_eq!(course.eval("points"), "90");
}

#[test]
fn excuse_that_costs_points_is_reported() {
    let course = || Course::default().group("essay", 0, 100, "70 70 EX");
    assert_eq!(course().column("score", "sum(essay * [0.2, 0.3, 0.5])").total().unmet_excuses, ["essay3"]);
    assert_eq!(course().table(&["A: count(essay >= 70) >= 3", "F"]).total().unmet_excuses, ["essay3"]);
    let retakes = Course::default().group("hw", 0, 10, "EX 10").group("redo", 0, 10, "7 - -");
    assert_eq!(retakes.table(&["A: count(max(hw, redo) >= 7) >= 2", "F"]).total().unmet_excuses, ["hw1"]);
    assert!(course().column("score", "mean(essay)").total().unmet_excuses.is_empty());
}

#[test]
fn first_of_a_series_keeps_to_its_place() {
    let homework = || Course::default().group("homework", 0, 10, "hw-loops=2 hw-trees=3");
    for (retake, expected) in
        [("redo-loops=9", "9 3"), ("hw-trees-again=9", "2 9"), ("redo-loops=EX", "2 3"), ("final=9", "9 9")]
    {
        assert_eq!(homework().group("retakes", 0, 10, retake).eval("max(homework, retakes)"), expected, "{retake}");
    }
    let course = Course::default().group("essays", 0, 100, "essay1=90");
    assert_eq!(course.eval("[sum(essays * [0.2, 0.8]), sum(best(2, essays) * [0.6, 0.4])]"), "18 54");
}

#[test]
fn result_rows_pass_by_marker_label_or_place() {
    use Standing::{ByScore, Fails, Passes};
    for (rows, expected) in [
        (&["gut: x >= 8", "knapp: x >= 5", "schlecht"][..], &[Passes, ByScore, Fails][..]),
        (&["resit: x < 40", "{letter}"], &[Fails, ByScore]),
        (&["underkjent: x < 40", "godkjent"], &[Fails, Passes]),
        (&["fail: absences > 3", "pass"], &[Fails, Passes]),
        (&["F: x < 50", "C: x < 70", "top"], &[Fails, ByScore, Passes]),
        (&["1.0: x <= 1.5", "4.0: x <= 4", "5.0"], &[Passes, ByScore, Fails]),
        (&["C: x >= 7", "D (fails): x >= 6", "F (passes)"], &[Passes, Fails, Passes]),
    ] {
        let policy = Course::default().table(rows).policy;
        assert_eq!(standings(&policy), expected, "{rows:?}");
        assert_eq!(policy.results.iter().map(format_row).collect::<Vec<_>>(), rows);
    }
}

#[test]
fn hurdle_leaves_failing_rows_alone() {
    let rows = templates::hurdle(&["fail: lab < 5", "pass"].map(parse_row), false, "exam", "40", "fail");
    assert_eq!(rows.iter().map(format_row).collect::<Vec<_>>(), ["fail: lab < 5", "pass: percent(exam) >= 40", "fail"]);
}

fn any_formula() -> impl Strategy<Value = String> {
    let leaf = prop::sample::select(vec!["0", "2", "hw", "redo", "mid", "none", "total", "points", "done(hw)", "l"]);
    leaf.prop_map(String::from).prop_recursive(4, 30, 3, |inner| {
        let forms = vec![
            "(A + B)",
            "(A / B)",
            "(A >= B)",
            "(A and B)",
            "[A, B]",
            "max(A, B)",
            "min(A)",
            "mean(A)",
            "best(A, B)",
            "round(A, B)",
            "if(A, B, A)",
        ];
        (prop::sample::select(forms), inner.clone(), inner)
            .prop_map(|(form, a, b)| form.replace('A', &a).replace('B', &b))
    })
}

proptest! {
    /// For lists of any length, a formula produces either a value or an error, never both.
    #[test]
    fn any_formula_has_value_or_problem(list in any_formula(), score in any_formula(), condition in any_formula()) {
        let course = Course::default().group("hw", 0, 10, "8 EX - NA").group("redo", 0, 10, "redo3=5").group("mid", 0, 10, "7");
        let course = course.group("none", 0, 0, "").column("l", &list).column("score", &score);
        let course = course.table(&[&format!("pass: {condition}"), "fail"]);
        for value in course.explain().columns.iter().flat_map(|column| &column.values) {
            prop_assert_eq!(value.value.is_some(), value.problem.is_empty());
        }
        let total = course.total();
        prop_assert!(total.problem.is_empty() || total.final_level.is_empty());
    }
}

#[test]
fn explanation_says_what_the_grade_uses() {
    use GroupUse::{Nothing, Percent, Scores, Total};

    let course =
        || Course::default().group("hw", 40, 10, "10 2").group("exam", 60, 100, "70").group("redo", 0, 10, "5");
    for (course, expected) in [
        (course(), [Total, Total, Nothing]),
        (course().column("score", "total + redo"), [Total, Total, Scores]),
        (course().column("score", "percent(hw) + part").column("part", "exam"), [Percent, Scores, Nothing]),
        (course().column("score", "exam").column("aside", "total"), [Nothing, Scores, Nothing]),
        (course().column("score", "exam").table(&["P: hw1 > 5", "F"]), [Scores, Scores, Nothing]),
    ] {
        let explained = course.explain();
        assert_eq!(explained.groups.iter().map(v1::ExplainedGroup::usage).collect::<Vec<_>>(), expected);
        assert!(explained.columns.iter().all(|column| column.unused == (column.name == "aside")));
    }
}

#[test]
fn score_that_counts_is_not_called_dropped() {
    for (formula, dropped, points) in [("percent(lab)", 1, 10), ("mean(best(2, lab))", 0, 12)] {
        let mut course = Course::default().group("lab", 100, 10, "EX 10 2").column("score", formula);
        course.groups[0].settings.as_mut().unwrap().drop_lowest = 1;

        let labs = course.explain().groups.remove(0);

        assert_eq!((labs.dropped.len(), labs.score), (dropped, points * POINT), "{formula}");
    }
}

/// Scripts read this list to find all work without a score.
#[test]
fn open_work_is_listed_even_if_it_does_not_count() {
    let course = Course::default().group("hw", 100, 10, "10 -").group("redo", 0, 10, "5 -");
    assert_eq!(course.explain().open, ["hw2", "redo2"]);
}
