//! The layout of grading: the work on the left; score, feedback and students on the right. On a narrow screen they are
//! below each other.

use lectern_cli::format::{parse_points, points};
use lectern_extract::is_notebook;
use lectern_proto::v1;
use lectern_tui_kit::remote::Remote;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::shared::check;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};

use super::parts::{self, Part, Row};
use super::students::{self, mark, standing, style, sums_line};
use super::{GradingScreen, words};
use crate::effects::{FileText, SHOWN_FILES, Work};
use crate::model::grading_session::GradeState;
use crate::model::save::SaveState;
use crate::model::{Model, WorkRef, names};

/// Below this width the parts are drawn below each other.
const SIDE_BY_SIDE: u16 = 70;
/// Rows for the score and what is to be said of it in the wide form: more only where it takes more.
const FACT_ROWS: u16 = 4;
/// Rows of tests above the work. A part of its own has all that they say.
const TEST_ROWS: usize = 2;
/// Rows for the feedback, where the list of students has room below it.
const FEEDBACK_ROWS: u16 = 9;

impl GradingScreen {
    pub(super) fn view_all(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        if self.students.is_empty() {
            return canvas.line(area, Line::styled("There are no students to grade.", canvas.look.theme.dim));
        }
        if area.width >= SIDE_BY_SIDE {
            let right = (area.width * 2 / 5).clamp(32, 52);
            let left = Rect { width: area.width - right, ..area };
            self.view_work(model, left, canvas);
            self.view_side(model, Rect { x: left.right(), width: right, ..area }, canvas);
        } else {
            let below = match self.rubric_rows(model, area.width.saturating_sub(1), canvas.look) {
                _ if self.writing => area.height / 2,
                Some(rows) => rows.min(area.height / 2),
                None => 3.min(area.height),
            };
            let above = Rect { height: area.height - below, ..area };
            self.view_work(model, above, canvas);
            self.view_short(model, Rect { y: above.bottom(), height: below, ..area }, canvas);
        }
    }

    fn view_work(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let heading =
            format!("{} {} {} of {}", self.name(), canvas.look.glyphs.separator, self.at + 1, self.students.len());
        let inner = canvas.pane(area, &heading, !self.writing && self.line.is_some());
        let nothing = Remote::default();
        let work = self.read(model).unwrap_or(&nothing);
        let Some(room) = placeholders::room(work, "the submission", inner, canvas) else { return };
        let Some(work) = work.value() else { return };
        if work.submission.attempt == 0 {
            let words = "Nothing was submitted. You can still give a score.";
            return canvas.lines(room, text::wrapped(words, room.width, canvas.look.theme.dim));
        }
        let mut head = vec![when(work, canvas.look)];
        if let Some(words) = self.overtaken(model) {
            head.extend(text::wrapped(&words, room.width, canvas.look.theme.warn));
        }
        if self.other.is_some() {
            head.push(Line::styled("This attempt does not count.", canvas.look.theme.warn));
        }
        if let Some(team) = &work.submission.team {
            let words = format!("{}: {}", team.name, lectern_cli::team::members(team));
            head.extend(text::wrapped(&text::clean(&words), room.width, canvas.look.theme.info));
        }
        head.extend(self.others(model, canvas.look));
        if !work.submission.comment.is_empty() {
            let note = format!("Note: {}", text::clean(&work.submission.comment));
            head.extend(text::wrapped(&note, room.width, canvas.look.theme.info));
        }
        if let Some(found) = &work.check {
            let tests = check::tests(found, room.width, canvas.look);
            head.push(Line::from(check::standing(found, canvas.look)));
            head.extend(tests.into_iter().take(TEST_ROWS));
        }
        let parts = parts::of(work);
        if !parts.is_empty() {
            head.push(tabs(work, &parts, self.part, canvas.look));
        }
        head.extend(self.asked(model, room.width, usize::from(room.height / 3), canvas.look));
        let rows = u16::try_from(head.len()).unwrap_or(u16::MAX).min(room.height);
        canvas.lines(Rect { height: rows, ..room }, head);
        let below = Rect { y: room.y + rows, height: room.height - rows, ..room };
        match parts.get(self.part) {
            Some(Part::Text) => self.view_text(model, ("", ""), &work.submission.text, work, below, canvas),
            Some(Part::File(at)) => self.view_file(model, work, *at, below, canvas),
            Some(Part::Tests) => {
                let lines = work.check.as_deref().map(|found| check::lines(found, true, below.width, canvas.look));
                let lines = lines.unwrap_or_default();
                self.scroll.view(lines.len(), |at| lines[at].clone(), below, canvas);
            }
            None => {}
        }
    }

    fn view_file(&self, model: &Model, work: &Work, at: usize, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.look.theme;
        let Some(file) = work.submission.files.get(at) else { return };
        match self.file_text(&file.file_id, model) {
            Some(FileText::Text(body) | FileText::Pages(body)) => {
                self.view_text(model, (&file.file_id, &file.name), body, work, area, canvas);
            }
            Some(FileText::Notebook(notebook)) => {
                self.view_text(model, (&file.file_id, &file.name), notebook.text(), work, area, canvas);
            }
            Some(FileText::Refused(reason)) => {
                let notice = text::clean(&format!("{} is not shown here: {reason}.", file.name));
                let hint = Line::styled("Press o to open it in your own viewer.", theme.dim);
                canvas.lines(area, text::wrapped(&notice, area.width, theme.text).chain([hint]));
            }
            Some(FileText::Failed(failure)) => placeholders::failed(failure, "the file", area, canvas),
            None if at < SHOWN_FILES => canvas.line(
                area,
                Line::styled(
                    format!("Fetching {} {}", text::clean(&file.name), canvas.look.glyphs.ellipsis),
                    theme.dim,
                ),
            ),
            Some(FileText::Other) | None => canvas.lines(
                area,
                [
                    Line::raw(format!("{} ({}) is not shown here.", text::clean(&file.name), text::size(file.size))),
                    Line::styled("Press o to open it in your own viewer.", theme.dim),
                ],
            ),
        }
    }

    fn view_text(
        &self,
        model: &Model,
        (file, file_name): (&str, &str),
        body: &str,
        work: &Work,
        area: Rect,
        canvas: &mut Canvas<'_>,
    ) {
        let digits = body.lines().count().max(1).to_string().len().max(2);
        // The code of a notebook has the numbers of its cells.
        let gutter = if area.width >= 44 && !is_notebook(file_name) { digits + 2 } else { 0 };
        let place = self.place();
        let name = format!("{}/{file}/{}/{file_name}", place.user, work.submission.attempt);
        let notes = self.notes(&place, file, model);
        let rows = self.shown.rows(&name, body, notes, usize::from(area.width).saturating_sub(gutter).max(1));
        if file.is_empty()
            && let Some(line) = self.sought(body, model)
        {
            self.scroll.show(self.shown.rows_of(line).0);
        }
        let theme = canvas.look.theme;
        let line = |at: usize| {
            let row = &rows[at];
            let mut spans = Vec::new();
            let number = match row {
                Row::Text(number, true, _) => number.to_string(),
                _ => String::new(),
            };
            let chosen = self.line == Some(row.line());
            if gutter > 0 {
                spans.push(Span::styled(
                    format!("{number:>digits$}  "),
                    if chosen { theme.selected } else { theme.dim },
                ));
            }
            match row {
                Row::Note(_, words) => spans.push(Span::styled(words.clone(), theme.info)),
                Row::Text(_, _, parts) => spans.extend(parts.iter().map(|(kind, words)| {
                    let style = kind.map_or(theme.text, |kind| kind.style(&theme));
                    Span::styled(words.clone(), if chosen { theme.selected } else { style })
                })),
            }
            Line::from(spans)
        };
        self.scroll.view(rows.len(), line, area, canvas);
    }

    /// Said where work came in since something was typed, which goes to the attempt that was read then.
    fn overtaken(&self, model: &Model) -> Option<String> {
        let counts = self.work(model)?.submission.attempt;
        let typed = model.grading.typed_for(&self.place()).filter(|attempt| *attempt != counts)?;
        Some(format!("Attempt {counts} counts now. You typed for attempt {typed}."))
    }

    /// Returns who else reads this work just now.
    fn others(&self, model: &Model, look: &RenderContext) -> Vec<Line<'static>> {
        let holds = model.known.holds.get(&self.hw).map(Vec::as_slice).unwrap_or_default();
        let me = model.me.as_ref().map_or("", |me| &*me.username);
        let place = self.place();
        let here = holds.iter().filter(|hold| {
            hold.expires_at_ms > look.now_ms
                && hold.student.as_ref().is_some_and(|who| who.username == place.user)
                && hold.grader.as_ref().is_some_and(|who| who.username != me)
        });
        here.map(|hold| Line::styled(format!("{} is grading this", words::name(hold.grader.as_ref())), look.theme.warn))
            .collect()
    }

    fn view_side(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let place = self.place();
        let facts = self.score_facts(model, &place, area.width.saturating_sub(2), canvas.look);
        let fact_rows = u16::try_from(facts.len() + 1).unwrap_or(u16::MAX).max(FACT_ROWS);
        // Between the frame, with a column left free.
        let rubric = self.rubric_rows(model, area.width.saturating_sub(3), canvas.look);
        // The feedback keeps room for a line or two.
        let rows = rubric.unwrap_or(fact_rows).saturating_add(2).min(area.height.saturating_sub(4));
        let score = Rect { height: rows, ..area };
        let title = match (rubric, self.is_alone(model)) {
            (Some(_), _) if self.marking.across => "Rubric, one criterion",
            (Some(_), _) => "Rubric",
            (None, Some(true)) => "Score of this one alone",
            (None, Some(false)) => "Score of the team",
            (None, None) => "Score",
        };
        let inner = canvas.pane(score, title, !self.writing && self.line.is_none());
        if rubric.is_some() {
            self.view_rubric(model, &place, inner, canvas);
        } else {
            canvas.lines(inner, [self.score_line(model, &place, canvas.look)].into_iter().chain(facts));
            self.score_cursor(model, &place, inner, canvas);
        }
        let left = area.height - score.height;
        let feedback_rows = if left > FEEDBACK_ROWS + 4 { FEEDBACK_ROWS } else { left };
        let feedback = Rect { y: score.bottom(), height: feedback_rows, ..area };
        self.view_feedback(model, &place, feedback, canvas);
        let list = Rect { y: feedback.bottom(), height: left - feedback_rows, ..area };
        if list.height > 0 {
            self.view_students(model, list, canvas);
        }
    }

    /// Returns what is to be said below the score, in lines of `width` columns.
    fn score_facts(&self, model: &Model, place: &WorkRef, width: u16, look: &RenderContext) -> Vec<Line<'static>> {
        let mut lines = state_lines(model, place, look);
        lines.extend(self.lateness_line(model, place, look));
        if let Some(grade) = model.grading.grade(place) {
            let grader = if grade.by_checker {
                "the tests".into()
            } else if grade.automatic && grade.attempt > 0 {
                "the quiz".into()
            } else if grade.automatic {
                "the policy for missing work".into()
            } else {
                words::name(grade.grader.as_ref())
            };
            let seen = if grade.posted { "the student sees it" } else { "hidden from the student" };
            lines.push(Line::styled(format!("{} by {grader}, {seen}", points(grade.score)), look.theme.dim));
            if !grade.grade_matches_current_submission {
                lines.push(Line::styled(format!("graded attempt {}", grade.attempt), look.theme.warn));
            }
        }
        lines.into_iter().flat_map(|line| text::wrapped(&line.to_string(), width, line.style)).collect()
    }

    fn score_line(&self, model: &Model, place: &WorkRef, look: &RenderContext) -> Line<'static> {
        let score = model.grading.score(place);
        let typed = model.grading.entry(place).is_some_and(|entry| entry.score.is_some());
        let style = if typed { look.theme.accent } else { look.theme.title };
        // More than the maximum is allowed, and worth a second look.
        let is_more = parse_points(score.trim()).is_ok_and(|score| score > self.points_possible);
        Line::from(vec![
            Span::styled(SCORE_LABEL, look.theme.key),
            Span::styled(
                text::pad_left(&text::clean(&score), SCORE_CELLS, look.glyphs.ellipsis),
                style.add_modifier(ratatui::style::Modifier::UNDERLINED),
            ),
            Span::styled(format!(" of {}", points(self.points_possible)), look.theme.text),
            Span::styled(if is_more { " more!" } else { "" }, look.theme.warn),
        ])
    }

    fn score_cursor(&self, model: &Model, place: &WorkRef, area: Rect, canvas: &mut Canvas<'_>) {
        let typing = self.marking.scoring && model.grading.entry(place).is_some_and(|entry| entry.score.is_some());
        let column = u16::try_from(SCORE_LABEL.len() + SCORE_CELLS).unwrap_or(0);
        if !self.writing && typing && column < area.width && area.height > 0 {
            canvas.cursor = Some(Position::new(area.x + column, area.y));
        }
    }

    fn view_feedback(&self, model: &Model, place: &WorkRef, area: Rect, canvas: &mut Canvas<'_>) {
        if area.height == 0 {
            return;
        }
        let title = match (&self.marking.comment_on, self.writing) {
            _ if self.noting.is_some() => "Comment on the line",
            (Some(_), true) => "Comment on the criterion",
            _ => "Feedback",
        };
        let inner = canvas.pane(area, title, self.writing);
        if self.writing {
            return self.feedback.view(inner, canvas, true);
        }
        let feedback = text::clean_body(&model.grading.feedback(place));
        if feedback.trim().is_empty() {
            return canvas.line(inner, Line::styled("Press f to write feedback.", canvas.look.theme.dim));
        }
        canvas.lines(inner, text::wrap(&feedback, inner.width.into()).into_iter().map(Line::from));
    }

    fn view_students(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Students", false);
        let sums = sums_line(&model.grading, &self.hw, &self.students, canvas.look);
        canvas.line(Rect { height: inner.height.min(1), ..inner }, sums);
        let rows = Rect { y: inner.y.saturating_add(1), height: inner.height.saturating_sub(1), ..inner };
        let height = usize::from(rows.height);
        let first = self.at.saturating_sub(height / 2).min(self.students.len().saturating_sub(height));
        for (row, at) in rows.rows().zip(first..self.students.len()) {
            let Some(place) = self.place_of(at) else { continue };
            let own = model.grading.standing(&place);
            let score = students::result(&model.grading, &place);
            // After the pointer and the mark; a column stays empty before the frame.
            let room = usize::from(row.width).saturating_sub(6);
            let mut spans =
                vec![Span::raw(if at == self.at { text::pad(canvas.look.glyphs.pointer, 2, "") } else { "  ".into() })];
            let marked = mark(own, canvas.look);
            spans.push(Span::styled(text::pad(&marked.to_string(), 3, ""), marked.style));
            let name_room = room.saturating_sub(text::width(&score) + 1);
            let name = self.students.get(at).map(|it| names::fit(it, name_room, canvas.look.glyphs.ellipsis));
            spans.push(Span::raw(text::pad_before(&name.unwrap_or_default(), &score, room, "")));
            spans.push(Span::raw(score));
            canvas.line(row, Line::from(spans));
        }
    }

    /// Score, state and feedback in a few lines.
    fn view_short(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let place = self.place();
        let look = canvas.look;
        if self.rubric(model).is_some() {
            if self.writing {
                self.view_feedback(model, &place, area, canvas);
            } else {
                self.view_rubric(model, &place, area, canvas);
            }
            return;
        }
        let mut line = self.score_line(model, &place, look);
        let own = model.grading.standing(&place);
        line.spans.push(Span::styled(format!("  {}", standing(own)), style(own, look)));
        if self.is_alone(model) == Some(true) {
            line.spans.push(Span::styled(", alone", look.theme.info));
        }
        if let Some(lateness) = self.lateness_line(model, &place, look) {
            line.spans.push(Span::raw(", "));
            line.spans.extend(lateness.spans.into_iter().map(|span| span.patch_style(lateness.style)));
        }
        canvas.line(area, line);
        self.score_cursor(model, &place, area, canvas);
        let below = Rect { y: area.y + 1, height: area.height.saturating_sub(1), ..area };
        if self.writing {
            return self.view_feedback(model, &place, below, canvas);
        }
        let feedback = model.grading.feedback(&place);
        let first = feedback.lines().next().unwrap_or_default();
        let words = if first.is_empty() { "f writes feedback".into() } else { text::clean(first) };
        let students = sums_line(&model.grading, &self.hw, &self.students, look);
        canvas.lines(below, [Line::styled(words, look.theme.dim), students]);
    }
}

const SCORE_LABEL: &str = "Score ";
const SCORE_CELLS: usize = 8;

/// When it was handed in, and which attempt it is.
pub(super) fn when(work: &Work, look: &RenderContext) -> Line<'static> {
    let submission = &work.submission;
    let (timing, style) = if submission.late { ("late", look.theme.warn) } else { ("on time", look.theme.good) };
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
        format!(" {} attempt {} of {}{why}", look.glyphs.separator, submission.attempt, work.attempts)
    } else {
        String::new()
    };
    Line::from(vec![
        Span::styled(format!("{} ", look.time(submission.submitted_at_ms)), look.theme.dim),
        Span::styled(timing, style),
        Span::styled(attempt, look.theme.dim),
    ])
}

/// The parts by name; the one that is shown stands out.
pub(super) fn tabs(work: &Work, parts: &[Part], shown: usize, look: &RenderContext) -> Line<'static> {
    let mut spans = Vec::new();
    for (at, part) in parts.iter().enumerate() {
        let name = match part {
            Part::Text => "text".to_owned(),
            Part::Tests => "tests".into(),
            Part::File(file) => {
                work.submission.files.get(*file).map(|file| text::clean(&file.name)).unwrap_or_default()
            }
        };
        let style = if at == shown { look.theme.accent } else { look.theme.dim };
        let brackets = if at == shown { ("[", "]") } else { (" ", " ") };
        spans.push(Span::styled(format!("{}{name}{}", brackets.0, brackets.1), style));
    }
    Line::from(spans)
}

/// Returns how this grade stands, with the reason where there is one.
pub(super) fn state_lines(model: &Model, place: &WorkRef, look: &RenderContext) -> Vec<Line<'static>> {
    let own = model.grading.standing(place);
    if matches!(own, GradeState::Blank | GradeState::Graded) {
        return Vec::new();
    }
    let mut words = standing(own).to_owned();
    match model.grading.save_state(place) {
        Some(SaveState::Waiting(failure)) if own == GradeState::Waiting => {
            words = format!("waiting for the server, retrying: {}", text::clean(&failure.message));
        }
        Some(SaveState::Failed(failure)) if own == GradeState::Failed => {
            let next = if failure.is_for("INVALID_ARGUMENT") { "correct it" } else { "press ctrl-s to try again" };
            words = format!("NOT saved: {}; {next}", text::clean(&failure.sentence()));
        }
        _ => {}
    }
    vec![Line::styled(words, style(own, look))]
}
