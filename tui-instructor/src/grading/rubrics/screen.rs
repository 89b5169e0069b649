//! The screen that shows an assignment's rubric.

use crossterm::event::MouseEvent;
use lectern_cli::grading::rubric;
use lectern_client::WatchItem;
use lectern_items::{example_rubric, read_rubric, write_rubric};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::confirmed_change::ConfirmedChange;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::program::{KitAnswer, concerns};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Screen, Tone, Unsaved};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::markdown::MarkdownView;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;

use super::keys::RUBRIC_SCOPE;
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::assignments::builder;
use crate::assignments::builder::BuilderScreen;
use crate::grading::rubrics::command::describe_rubric_change;
use crate::ui::keys::{DELETE, EDIT, EDIT_TOML};
use crate::ui::writing::ExternalEdit;

/// Shows a rubric. The user can remove the rubric, or edit it in an external editor.
pub struct RubricScreen {
    hw: AssignmentRef,
    rubric: LiveQuery<v1::Rubric>,
    markdown: MarkdownView,
    editor: ExternalEdit<v1::Rubric>,
    change: ConfirmedChange<Change>,
}

impl RubricScreen {
    /// Creates the screen for an assignment's rubric.
    pub fn new(hw: AssignmentRef) -> Self {
        Self {
            hw,
            rubric: LiveQuery::default(),
            markdown: MarkdownView::new(""),
            editor: ExternalEdit::default(),
            change: ConfirmedChange::default(),
        }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.rubric.load(cx, Effect::Read(Read::Rubric(self.hw.clone())));
    }

    fn criteria(&self) -> &[v1::Criterion] {
        self.rubric.value().map(|rubric| rubric.criteria.as_slice()).unwrap_or_default()
    }

    /// Builds the change that replaces the criteria. `base_revision` is the revision of the rubric that the user saw.
    fn set_criteria_change(&self, criteria: Vec<v1::Criterion>, base_revision: u64) -> Change {
        Change::SetRubric(crate::grading::rubrics::command::set_request(
            &self.hw,
            criteria,
            base_revision,
            String::new(),
        ))
    }

    fn edit(&mut self, cx: &mut Cx<'_>) {
        let text_of = |rubric: &v1::Rubric| {
            let help = "# A key stays when the words change. scoring: one level is chosen, or what applies is added (add) or \
                        deducted (deduct).\n\n";
            let example = example_rubric();
            let criteria = if rubric.criteria.is_empty() { &example } else { &rubric.criteria };
            format!("{help}{}", write_rubric(criteria))
        };
        let current = self.rubric.value().cloned().unwrap_or_default();
        self.editor.open(current, text_of, cx);
    }

    fn save_edited(&mut self, rubric: v1::Rubric, text: String, cx: &mut Cx<'_>) {
        match read_rubric(&text) {
            Ok(criteria) if criteria == rubric.criteria => {}
            Ok(criteria) => {
                let change = self.set_criteria_change(criteria, rubric.revision);
                self.editor.keep_draft(rubric, text);
                self.change.send(change, cx);
            }
            Err(problem) => self.editor.reject(rubric, text, &problem.to_string(), cx),
        }
    }

    fn confirm_remove(&mut self, cx: &mut Cx<'_>) {
        let confirm = Confirm {
            question: format!("Remove the rubric of {}?", self.hw.assignment),
            consequence: "Grades are kept. Students no longer see the rubric scores.".into(),
            yes: "remove".into(),
        };
        let change = self.set_criteria_change(Vec::new(), self.rubric.value().map_or(0, |rubric| rubric.revision));
        self.change.ask(confirm, change, cx);
    }
}

impl Screen<Instructor> for RubricScreen {
    fn scope(&self) -> &'static Scope {
        &RUBRIC_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "rubric".into()
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            EDIT_TOML | DELETE if self.rubric.value().is_none() => Some("The rubric is not loaded yet.".into()),
            EDIT_TOML | DELETE if self.change.is_under_way() => Some("The last change is still being saved.".into()),
            DELETE if self.criteria().is_empty() => Some("No rubric yet. Press e to write one.".into()),
            _ => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match *action {
            EDIT => cx.push(BuilderScreen::new(self.hw.clone(), builder::Part::NewCriterion)),
            EDIT_TOML => self.edit(cx),
            DELETE => self.confirm_remove(cx),
            REFRESH => self.load(cx),
            _ => return self.markdown.act(action),
        }
        true
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_>) {
        self.markdown.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Rubric(hw, result) => {
                if let Ok(found) = &result {
                    cx.model.grading.set_rubric(&hw, found.clone());
                }
                if self.rubric.finish(request, result)
                    && let Some(found) = self.rubric.value()
                {
                    self.markdown.set(&rubric::to_markdown(found));
                }
                if self.rubric.is_stale() {
                    self.load(cx);
                }
            }
            Message::Changed(result) => {
                if let Some(Made::SetRubric(set)) = self.change.finish(request, result.map(|made| *made), cx) {
                    self.editor = ExternalEdit::default();
                    cx.toast(Tone::Good, describe_rubric_change(&set));
                    self.load(cx);
                }
                self.editor.handle_failure(self.change.failure());
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_>) {
        self.change.confirmed(request, cx);
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) {
        let was_closed = matches!(answer, KitAnswer::Edited(Ok(_)));
        match self.editor.finish(request, answer, cx) {
            Some((rubric, text)) => self.save_edited(rubric, text, cx),
            None if was_closed && self.criteria().is_empty() => {
                cx.toast(Tone::Plain, "The example was not changed, so no rubric was saved.");
            }
            None => {}
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.editor.unsaved(&self.change)
    }

    fn changed(&mut self, change: &WatchItem, cx: &mut Cx<'_>) {
        if concerns(change, cx.model.course_id(&self.hw.course), &[v1::EventKind::Rubric]) {
            self.load(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("Rubric of {}", self.hw.assignment), true);
        let Some(content) = placeholders::draw_load_state(self.rubric.remote(), "the rubric", inner, canvas) else {
            return;
        };
        if self.criteria().is_empty() {
            let hint = "No rubric yet: each submission gets one score. Press e to write a rubric.";
            return canvas.lines(content, text::wrapped(hint, content.width, canvas.ctx.theme.dim));
        }
        self.markdown.view(content, canvas, true);
    }
}
