//! Draws the grading screen. The submission is on the left, and the score, feedback and student list are on the right.
//! A narrow screen stacks the panes vertically.

use lectern_client::Reason;
use lectern_frontend::text::format::{parse_points, points};
use lectern_proto::v1;
use lectern_tui_kit::remote::Remote;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::shared::check;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};

use super::parts::{self, Part};
use super::pointer::Target;
use super::rubric::pointer;
use super::sections::{Sections, Source};
use super::students::{self, grade_status, status_counts_line, status_style, status_symbol};
use super::work_scroll::{Parts as _, Spot};
use super::{GradingScreen, labels};
use crate::app::model::{Model, WorkRef};
use crate::grading::marking::grading_session::GradeState;
use crate::grading::marking::keys::{COMMENT, FEEDBACK, GRADE_BY_CRITERION, SAVE, SELECT_LINE};
use crate::grading::marking::save::SaveState;
use crate::grading::marking::work::Work;
use crate::ui::names;

/// The minimum width for showing panes side by side. Narrower screens stack them.
const MIN_SIDE_BY_SIDE_WIDTH: u16 = 70;
/// The minimum number of rows for the score and its details in the wide layout.
const MIN_SCORE_ROWS: u16 = 4;
/// The number of rows of test results that are shown above the submission. The last part has the full results.
const TEST_ROWS: usize = 2;
/// The maximum width of a row in the student list. It keeps the score close to the name.
const MAX_STUDENT_ROW_WIDTH: u16 = 52;
/// The height of the feedback pane when the student list fits below it.
const FEEDBACK_ROWS: u16 = 9;

impl GradingScreen {
    pub(super) fn view_all(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        if self.students.is_empty() {
            return canvas.line(area, Line::styled("There are no students to grade.", canvas.ctx.theme.dim));
        }
        if area.width >= MIN_SIDE_BY_SIDE_WIDTH {
            let right = (area.width * 2 / 5).clamp(32, 52);
            let left = Rect { width: area.width - right, ..area };
            self.view_work(model, left, canvas);
            self.view_side(model, Rect { x: left.right(), width: right, ..area }, canvas);
        } else {
            let below = match self.rubric_height(model, area.width.saturating_sub(1), canvas.ctx) {
                _ if self.writing => area.height / 2,
                Some(rows) => rows.min(area.height / 2),
                None => 3.min(area.height),
            };
            let above = Rect { height: area.height - below, ..area };
            self.view_work(model, above, canvas);
            self.view_compact(model, Rect { y: above.bottom(), height: below, ..area }, canvas);
        }
    }

    fn view_work(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let heading = format!(
            "{} {} {} of {}",
            self.student_name(),
            canvas.ctx.glyphs.separator,
            self.student_index + 1,
            self.students.len()
        );
        let inner = canvas.pane(area, &heading, !self.writing && self.is_work_focused());
        self.clickable(area, Target::Work);
        self.view_submission(model, inner, canvas);
    }

    pub(super) fn view_submission(&self, model: &Model, inner: Rect, canvas: &mut Canvas<'_>) {
        let not_loaded = Remote::default();
        let work = self.viewed_attempt(model).unwrap_or(&not_loaded);
        let Some(content_area) = placeholders::draw_load_state(work, "the submission", inner, canvas) else { return };
        let Some(work) = work.value() else { return };
        if work.submission.attempt == 0 && self.is_on_paper(model) {
            return self.view_paper(model, content_area, canvas);
        }
        if work.submission.attempt == 0 {
            let notice = "Nothing was submitted. You can still give a score.";
            return canvas.lines(content_area, text::wrapped(notice, content_area.width, canvas.ctx.theme.dim));
        }
        let mut header = vec![submission_time_line(work, canvas.ctx)];
        if let Some(notice) = self.attempt_changed_warning(model) {
            header.extend(text::wrapped(&notice, content_area.width, canvas.ctx.theme.warn));
        }
        if self.other_attempt.is_some() {
            header.push(Line::styled("This attempt does not count.", canvas.ctx.theme.warn));
        }
        if let Some(team) = &work.submission.team {
            let notice = format!("{}: {}", team.name, lectern_frontend::features::courses::team::members(team));
            header.extend(text::wrapped(&notice, content_area.width, canvas.ctx.theme.info));
        }
        header.extend(self.other_grader_lines(model, canvas.ctx));
        if let Some(note) = lectern_frontend::features::coursework::submission::staff_note(&work.submission) {
            header.extend(text::wrapped(&note, content_area.width, canvas.ctx.theme.info));
        }
        if !work.submission.comment.is_empty() {
            let note = format!("Note: {}", work.submission.comment);
            header.extend(text::wrapped(&note, content_area.width, canvas.ctx.theme.info));
        }
        if let Some(found) = &work.check {
            header.push(Line::from(check::status(found, canvas.ctx)));
            header.extend(check::tests(found, content_area.width, TEST_ROWS, canvas.ctx));
        }
        let parts = parts::list(work);
        let tabs_row = content_area.rows().nth(header.len()).filter(|_| !parts.is_empty());
        header.extend(tabs_row.map(|_| Line::default()));
        header.extend(self.prompt_lines(model, content_area.width, usize::from(content_area.height / 3), canvas.ctx));
        let rows = u16::try_from(header.len()).unwrap_or(u16::MAX).min(content_area.height);
        canvas.lines(Rect { height: rows, ..content_area }, header);
        let below = Rect { y: content_area.y + rows, height: content_area.height - rows, ..content_area };
        self.view_parts(model, work, below, canvas);

        // Drawing the parts decides which one is current.
        if let Some(row) = tabs_row {
            self.view_tabs(work, &parts, row, canvas);
        }
    }

    fn view_tabs(&self, work: &Work, parts: &[Part], area: Rect, canvas: &mut Canvas<'_>) {
        let mut tabs = tabs(work, parts, self.scroll.part(), canvas.ctx).spans;
        // Leave out the first tabs if the current one wouldn't fit.
        let current = self.scroll.part().min(tabs.len().saturating_sub(1));
        let fits = |first: &usize| tabs[*first..=current].iter().map(Span::width).sum::<usize>() < area.width.into();
        let first = (0..=current).rev().take_while(fits).last().unwrap_or(current);
        tabs.drain(..first);

        let mut tab = Rect { width: 0, ..area };
        for (at, span) in (first..).zip(&tabs) {
            tab = Rect { x: tab.right(), width: u16::try_from(span.width()).unwrap_or(0), ..tab };
            self.clickable(tab.intersection(area), Target::File(at));
        }
        canvas.line(area, Line::from(tabs));
    }

    /// Returns true if students submit nothing through Lectern, as in an exam on paper.
    fn is_on_paper(&self, model: &Model) -> bool {
        let mut assignments = model.cache.assignments.get(&self.hw.course).into_iter().flatten();
        assignments.any(|it| it.slug == self.hw.assignment && crate::ui::records::is_on_paper(it))
    }

    /// Draws the students in place of the submission, since work on paper has nothing to show.
    fn view_paper(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let hint = match (self.rubric(model), self.marking.across_students) {
            (None, _) => "Type a score and press enter. To grade by question, add a rubric.",
            (Some(_), false) => &format!(
                "Score each question in the rubric. Press {GRADE_BY_CRITERION} to grade one question for everybody."
            ),
            (Some(_), true) => &format!(
                "Type this question's score and press enter. Press {GRADE_BY_CRITERION} to grade each student in full."
            ),
        };
        let below = canvas.header(area, text::wrapped(&canvas.ctx.key_hint(hint), area.width, canvas.ctx.theme.dim));
        self.view_student_rows(model, below, canvas);
    }

    /// Draws the visible rows of the text, the files and the test results.
    fn view_parts(&self, model: &Model, work: &Work, area: Rect, canvas: &mut Canvas<'_>) {
        let work_ref = self.work_ref();
        let source = Source {
            user: &work_ref.user,
            work,
            file_text: &|file_id| self.file_text(file_id, model),
            notes: &|file_id| self.line_comments(&work_ref, file_id, model),
            cache: &self.row_cache,
        };
        let Some(sections) = Sections::new(source, area.width, canvas.ctx) else { return };

        let answer_line = self.take_answer_line(&work.submission.text, model);
        if let Some([first, _]) = answer_line.and_then(|line| sections.rows_of(0, line)) {
            self.scroll.scroll_to(first);
        }
        let moved_line = self.selected_line.filter(|_| self.scroll_to_line.take());
        let reveal = moved_line.and_then(|line| sections.rows_of(self.scroll.part(), line));
        let window = self.scroll.window(&sections, area.height.into(), reveal, self.selected_line.is_some());

        let part = self.scroll.part();
        let first_line = window.iter().filter(|spot| spot.part == part).find_map(|spot| sections.line_at(*spot));
        self.first_line.set(first_line.unwrap_or(1));

        for (row, spot) in area.rows().zip(&window) {
            canvas.line(row, sections.render(*spot, Some(part), self.selected_line));
            self.clickable(row, Target::Line(spot.part, sections.line_at(*spot)));
        }
        if let (Some(first), Some(last)) = (window.first(), window.last()) {
            let has_more = last.part + 1 < sections.count() || last.row + 1 < sections.height(last.part);
            canvas.scroll_markers(area, *first != Spot::default(), has_more);
        }
    }

    /// Returns a warning if the attempt that counts has changed since the user started typing. The input still applies
    /// to the attempt it was typed for.
    fn attempt_changed_warning(&self, model: &Model) -> Option<String> {
        let counted = self.work(model)?.submission.attempt;
        let typed = model.grading.typed_attempt(&self.work_ref()).filter(|attempt| *attempt != counted)?;
        Some(format!("Attempt {counted} counts now. You typed for attempt {typed}."))
    }

    /// Renders a line for each other grader who is currently grading this submission.
    fn other_grader_lines(&self, model: &Model, ctx: &RenderContext) -> Vec<Line<'static>> {
        let holds = model.cache.holds.get(&self.hw).map_or_default(Vec::as_slice);
        let me = model.me.as_ref().map_or("", |me| &*me.username);
        let work_ref = self.work_ref();
        let active_holds = holds.iter().filter(|hold| {
            hold.expires_at_ms > ctx.now_ms
                && hold.student.as_ref().is_some_and(|who| who.username == work_ref.user)
                && hold.grader.as_ref().is_some_and(|who| who.username != me)
        });
        active_holds
            .map(|hold| Line::styled(format!("{} is grading this", labels::name(hold.grader.as_ref())), ctx.theme.warn))
            .collect()
    }

    fn view_side(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let work_ref = self.work_ref();
        let details = self.score_details(model, &work_ref, area.width.saturating_sub(2), canvas.ctx);
        let score_rows = u16::try_from(details.len() + 1).unwrap_or(u16::MAX).max(MIN_SCORE_ROWS);
        // Subtract the two borders and one column of padding.
        let rubric = self.rubric_height(model, area.width.saturating_sub(3), canvas.ctx);
        // Leave a line or two for the feedback.
        let rows = rubric.unwrap_or(score_rows).saturating_add(2).min(area.height.saturating_sub(4));
        let score = Rect { height: rows, ..area };
        let title = match (rubric, self.is_individual_grade(model)) {
            (Some(_), _) if self.marking.across_students => "Rubric, by question",
            (Some(_), _) => "Rubric",
            (None, Some(true)) => "Individual score",
            (None, Some(false)) => "Team score",
            (None, None) if self.work(model).is_some_and(|work| work.submission.late) => "Raw score",
            (None, None) => "Score",
        };
        let inner = canvas.pane(score, title, !self.writing && !self.is_work_focused());
        self.clickable(score, Target::Score);
        if rubric.is_some() {
            self.view_rubric(model, &work_ref, inner, canvas);
        } else {
            canvas.lines(inner, [self.score_line(model, &work_ref, canvas.ctx)].into_iter().chain(details));
            self.score_cursor(model, &work_ref, inner, canvas);
        }
        let remaining = area.height - score.height;
        let has_list = remaining > FEEDBACK_ROWS + 4 && !self.is_on_paper(model);
        let feedback_rows = if has_list { FEEDBACK_ROWS } else { remaining };
        let feedback = Rect { y: score.bottom(), height: feedback_rows, ..area };
        self.view_feedback(model, &work_ref, feedback, canvas);
        let list = Rect { y: feedback.bottom(), height: remaining - feedback_rows, ..area };
        if list.height > 0 {
            self.view_students(model, list, canvas);
        }
    }

    /// Renders the details below the score, wrapped to `width`: save status, late deduction, grader and visibility.
    fn score_details(&self, model: &Model, work_ref: &WorkRef, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let mut lines = state_lines(model, work_ref, ctx);
        lines.extend(self.lateness_line(model, work_ref, ctx));
        if self.is_individual_grade(model) == Some(false) && self.work(model).is_some_and(|work| work.submission.late) {
            lines.push(Line::styled("each member has their own penalty", ctx.theme.dim));
        }
        if let Some(grade) = model.grading.grade(work_ref) {
            let grader = if grade.by_checker {
                "the tests".into()
            } else if grade.automatic && grade.attempt > 0 {
                // The points came either from submitting or from a quiz. A quiz is recognized by having neither files
                // nor text.
                let has_content = |work: &Work| !work.submission.files.is_empty() || !work.submission.text.is_empty();
                if self.work(model).is_some_and(has_content) { "submitting".into() } else { "the quiz".into() }
            } else if grade.automatic {
                "the policy for missing work".into()
            } else {
                labels::name(grade.grader.as_ref())
            };
            let visibility = if grade.posted { "the student sees it" } else { "hidden from the student" };
            lines.push(Line::styled(format!("{} by {grader}, {visibility}", points(grade.score)), ctx.theme.dim));
            if grade.frozen {
                lines.push(Line::styled("frozen: the rules give another score", ctx.theme.warn));
            }
            if !grade.grade_matches_current_submission {
                let warning = match grade.attempt {
                    0 => "graded before any submission".into(),
                    attempt => format!("graded attempt {attempt}"),
                };
                lines.push(Line::styled(warning, ctx.theme.warn));
            }
        }
        lines.into_iter().flat_map(|line| text::wrapped(&line.to_string(), width, line.style)).collect()
    }

    fn score_line(&self, model: &Model, work_ref: &WorkRef, ctx: &RenderContext) -> Line<'static> {
        let score = model.grading.score(work_ref);
        let typed = model.grading.input(work_ref).is_some_and(|entry| entry.score.is_some());
        let style = if typed { ctx.theme.accent } else { ctx.theme.title };
        // A score above the maximum is allowed, but is flagged so that the user double-checks it.
        let exceeds_maximum = parse_points(score.trim()).is_ok_and(|score| score > self.points_possible);
        Line::from(vec![
            Span::styled(SCORE_LABEL, ctx.theme.key),
            Span::styled(
                text::pad_left(&text::clean(&score), SCORE_WIDTH, ctx.glyphs.ellipsis),
                style.add_modifier(ratatui::style::Modifier::UNDERLINED),
            ),
            Span::styled(format!(" of {}", points(self.points_possible)), ctx.theme.text),
            Span::styled(if exceeds_maximum { " (extra)" } else { "" }, ctx.theme.warn),
        ])
    }

    fn score_cursor(&self, model: &Model, work_ref: &WorkRef, area: Rect, canvas: &mut Canvas<'_>) {
        let typing =
            self.marking.typing_score && model.grading.input(work_ref).is_some_and(|entry| entry.score.is_some());
        let column = u16::try_from(SCORE_LABEL.len() + SCORE_WIDTH).unwrap_or(0);
        if !self.writing && typing && column < area.width && area.height > 0 {
            canvas.cursor = Some(Position::new(area.x + column, area.y));
        }
    }

    fn view_feedback(&self, model: &Model, work_ref: &WorkRef, area: Rect, canvas: &mut Canvas<'_>) {
        if area.height == 0 {
            return;
        }
        let title = match (&self.marking.comment_on, self.writing) {
            _ if self.line_comment_edit.is_some() => "Comment on the line".into(),
            (Some(_), true) => format!("Comment: {}", self.criterion(model).map_or("", |it| &it.title)),
            _ => "Feedback".to_owned(),
        };
        let inner = canvas.pane(area, &title, self.writing);
        self.clickable(area, Target::Feedback);
        if self.writing {
            return self.feedback.view(inner, canvas, true);
        }
        let feedback = text::clean_body(&model.grading.feedback(work_ref));
        if self.selected_line.is_some() {
            let hint = canvas.ctx.key_hint(&format!("Press {COMMENT} to comment on the selected line."));
            return canvas.lines(inner, text::wrapped(&hint, inner.width, canvas.ctx.theme.accent));
        }
        if feedback.trim().is_empty() {
            let or_line = if self.can_comment_on_lines(model) {
                &format!(", or {SELECT_LINE} to select a line for a comment")
            } else {
                ""
            };
            let hint = canvas.ctx.key_hint(&format!("Press {FEEDBACK} to write feedback{or_line}."));
            return canvas.lines(inner, text::wrapped(&hint, inner.width, canvas.ctx.theme.dim));
        }
        canvas.lines(inner, text::wrap(&feedback, inner.width.into()).into_iter().map(Line::from));
    }

    fn view_students(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Students", false);
        self.view_student_rows(model, inner, canvas);
    }

    fn view_student_rows(&self, model: &Model, inner: Rect, canvas: &mut Canvas<'_>) {
        let counts = status_counts_line(&model.grading, &self.hw, &self.students, canvas.ctx);
        canvas.line(Rect { height: inner.height.min(1), ..inner }, counts);
        let rows = Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner };
        let height = usize::from(rows.height);
        let first = self.student_index.saturating_sub(height / 2).min(self.students.len().saturating_sub(height));
        for (row, at) in rows.rows().zip(first..self.students.len()) {
            let Some(work_ref) = self.work_ref_at(at) else { continue };
            self.clickable(row, Target::Student(at));
            let status = model.grading.grade_state(&work_ref);
            let score = students::score_label(&model.grading, &work_ref);
            // Leave room for the pointer, the status symbol and one column of padding before the border.
            let width = usize::from(row.width.min(MAX_STUDENT_ROW_WIDTH)).saturating_sub(6);
            let mut spans = vec![pointer(at == self.student_index, canvas.ctx)];
            let symbol = status_symbol(status, canvas.ctx);
            spans.push(Span::styled(text::pad(&symbol.to_string(), 3, ""), symbol.style));
            let name_width = width.saturating_sub(text::width(&score) + 1);
            let name = self.students.get(at).map(|it| names::fit(it, name_width, canvas.ctx.glyphs.ellipsis));
            spans.push(Span::raw(text::pad_before(&name.unwrap_or_default(), &score, width, "")));
            spans.push(Span::raw(score));
            canvas.line(row, Line::from(spans));
        }
    }

    /// Draws the score, status and feedback in a few lines, for narrow screens.
    fn view_compact(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let work_ref = self.work_ref();
        let ctx = canvas.ctx;
        if self.rubric(model).is_some() {
            if self.writing {
                self.view_feedback(model, &work_ref, area, canvas);
            } else {
                self.view_rubric(model, &work_ref, area, canvas);
            }
            return;
        }
        let mut line = self.score_line(model, &work_ref, ctx);
        let status = model.grading.grade_state(&work_ref);
        line.spans.push(Span::styled(format!("  {}", grade_status(status)), status_style(status, ctx)));
        if self.is_individual_grade(model) == Some(true) {
            line.spans.push(Span::styled(", individual", ctx.theme.info));
        }
        if let Some(lateness) = self.lateness_line(model, &work_ref, ctx) {
            line.spans.push(Span::raw(", "));
            line.spans.extend(lateness.spans.into_iter().map(|span| span.patch_style(lateness.style)));
        }
        canvas.line(area, line);
        self.score_cursor(model, &work_ref, area, canvas);
        let below = Rect { y: area.y + 1, height: area.height.saturating_sub(1), ..area };
        if self.writing {
            return self.view_feedback(model, &work_ref, below, canvas);
        }
        let feedback = model.grading.feedback(&work_ref);
        let first = feedback.lines().next().unwrap_or_default();
        let excerpt =
            if first.is_empty() { ctx.key_hint(&format!("{FEEDBACK} writes feedback")) } else { text::clean(first) };
        let students = status_counts_line(&model.grading, &self.hw, &self.students, ctx);
        canvas.lines(below, [Line::styled(excerpt, ctx.theme.dim), students]);
    }
}

const SCORE_LABEL: &str = "Score ";
const SCORE_WIDTH: usize = 8;

/// Renders the submission time, whether it was late, and the attempt number.
pub(super) fn submission_time_line(work: &Work, ctx: &RenderContext) -> Line<'static> {
    let submission = &work.submission;
    let (timing, style) = if submission.resubmits_attempt > 0 {
        ("resubmission", ctx.theme.info)
    } else if submission.late {
        ("late", ctx.theme.warn)
    } else {
        ("on time", ctx.theme.good)
    };
    let attempt = if work.attempts > 1 {
        let why = match work.counted.because() {
            _ if work.counted.attempt != submission.attempt => "",
            v1::CountsBecause::OnTime => ", the latest on time",
            v1::CountsBecause::Chosen => match work.counted.chosen_by() {
                v1::ChosenBy::Unspecified => ", chosen by the student",
                v1::ChosenBy::Staff => ", chosen by the staff",
                v1::ChosenBy::Posting => ", kept after posting",
            },
            v1::CountsBecause::Kept if work.marking.as_ref().is_some_and(|it| it.of_answers && !it.complete) => "",
            v1::CountsBecause::Kept => ", its score is kept",
            v1::CountsBecause::Latest if submission.attempt < work.attempts => ", submitted last",
            v1::CountsBecause::Latest | v1::CountsBecause::Unspecified => "",
        };
        format!(" {} attempt {} of {}{why}", ctx.glyphs.separator, submission.attempt, work.attempts)
    } else {
        String::new()
    };
    Line::from(vec![
        Span::styled(format!("{} ", ctx.time(submission.submitted_at_ms)), ctx.theme.dim),
        Span::styled(timing, style),
        Span::styled(attempt, ctx.theme.dim),
    ])
}

/// Renders a tab for each part of the submission, highlighting the active one.
fn tabs(work: &Work, parts: &[Part], active: usize, ctx: &RenderContext) -> Line<'static> {
    let mut spans = Vec::new();
    for (at, part) in parts.iter().enumerate() {
        let name = part.name(work);
        let style = if at == active { ctx.theme.accent } else { ctx.theme.dim };
        let brackets = if at == active { ("[", "]") } else { (" ", " ") };
        spans.push(Span::styled(format!("{}{name}{}", brackets.0, brackets.1), style));
    }
    Line::from(spans)
}

/// Renders the grade's save status, including the error if saving failed or is being retried.
pub(super) fn state_lines(model: &Model, work_ref: &WorkRef, ctx: &RenderContext) -> Vec<Line<'static>> {
    let status = model.grading.grade_state(work_ref);
    if matches!(status, GradeState::Blank | GradeState::Graded) {
        return Vec::new();
    }
    let mut label = grade_status(status).to_owned();
    match model.grading.save_state(work_ref) {
        Some(SaveState::Waiting(failure)) if status == GradeState::Waiting => {
            label = format!("waiting for the server, retrying: {}", failure.message);
        }
        Some(SaveState::Failed(failure)) if status == GradeState::Failed => {
            let next = if failure.has_reason(Reason::InvalidArgument) {
                "correct it"
            } else {
                &format!("press {SAVE} to try again")
            };
            label = format!("NOT saved: {}; {next}", text::clean(&failure.sentence()));
        }
        _ => {}
    }
    vec![Line::styled(ctx.key_hint(&label), status_style(status, ctx))]
}
