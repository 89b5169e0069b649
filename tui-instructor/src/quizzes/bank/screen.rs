//! The question bank screen. Questions are written in forms, or as TOML in the user's editor.

use std::collections::BTreeMap;

use lectern_course::questions::{read_items, write_items};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, DOWN, OPEN};
use lectern_tui_kit::operation::{LiveData, Ticket};
use lectern_tui_kit::previews::{ListShape, Previews};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Event, Screen, Tone, Unsaved};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{
    ADD_TOML, APPROVE, ARCHIVE, ARCHIVED, BANK_SCOPE, DRAFTS, NEW_QUIZ, PRACTICE_DRAFTS, RELEASE, SELECT_QUESTION,
};
use super::{Questions, SelectedQuestions, Shelf, form, kind_label, release};
use crate::app::{Cx, Instructor, Job, Model, open, previews};
use crate::results::policy;
use crate::ui::keys::{ADD, EDIT, EDIT_TOML};
use crate::ui::labels::first_line;
use crate::ui::writing::ExternalEdit;

const TEMPLATE: &str = r#"# kind: choice, choices, numeric, short_text, ordering or essay
# Instead of options, numeric has: number = [{ value = 3.14, tolerance = 0.01 }]
# short_text has: accepted = ["Ada Lovelace"]. An ordering lists its options in the right order.
[[item]]
kind = "choice"
prompt = ""
points = 1
topics = []
difficulty = 1

[[item.option]]
text = ""
right = true

[[item.option]]
text = ""
"#;

pub struct BankScreen {
    course: String,
    shelf: Shelf,
    list: LiveTable<Questions, v1::Item>,
    /// The unsaved editor texts, by question number. A new question uses number 0.
    editor_texts: BTreeMap<u32, ExternalEdit<v1::Item>>,
    /// The questions selected for a new quiz.
    marked: SelectedQuestions,
    change: Ticket<()>,
    previews: Previews<Instructor>,
}

impl BankScreen {
    pub fn new(course: &str) -> Self {
        let marked = SelectedQuestions::default();
        let columns = columns(SelectedQuestions::clone(&marked));
        let table = Table::new(
            columns,
            |it: &v1::Item| it.number.to_string(),
            format!("No questions yet. Press {ADD} to add one, or {PRACTICE_DRAFTS} to generate practice."),
        );
        Self {
            course: course.to_owned(),
            shelf: Shelf::Active,
            list: LiveTable::new(Shelf::Active.questions(course), table, "the question bank"),
            editor_texts: BTreeMap::new(),
            marked,
            change: Ticket::default(),
            previews: Previews::default(),
        }
    }

    /// Selects or deselects a question for a new quiz, and moves the cursor down.
    fn toggle_selection(&mut self, number: u32) {
        let is_marked = self.marked.borrow().contains(&number);
        if is_marked {
            self.marked.borrow_mut().retain(|other| *other != number);
        } else {
            self.marked.borrow_mut().push(number);
        }
        self.list.act(&DOWN);
    }

    fn edit(&mut self, item: v1::Item, cx: &mut Cx<'_>) {
        let text_of = |item: &v1::Item| match &item.content {
            Some(content) => write_items(std::slice::from_ref(content)),
            None => TEMPLATE.into(),
        };
        self.editor_texts.entry(item.number).or_default().open(item, text_of, cx);
    }

    fn confirm_archive(&mut self, item: &v1::Item, cx: &mut Cx<'_>) {
        // A drafted question is declined by archiving it.
        let archived = item.drafted || !item.archived;
        let (verb, consequence) = if archived {
            ("Archive", "New quizzes cannot use it. Existing quizzes and attempts keep it.")
        } else {
            ("Restore", "New quizzes can use it again.")
        };
        let question = Confirm {
            question: format!("{verb} {}?", describe(item)),
            consequence: consequence.into(),
            yes: verb.to_lowercase(),
        };
        self.change =
            cx.start(Job::save(super::archive(&self.course, item.number, archived)).confirm(question).saying("Saved."));
    }

    /// Switches to a shelf, or back to the active questions if that shelf is already shown.
    fn toggle_shelf(&mut self, wanted: Shelf) {
        self.shelf = if self.shelf == wanted { Shelf::Active } else { wanted };
        self.list.live().set(self.shelf.questions(&self.course));
    }

    fn toggle_practice(&mut self, item: &v1::Item, cx: &mut Cx<'_>) {
        let job = Job::change(release(&self.course, vec![item.number], item.practice), |done, cx| {
            let message = match done.held_back.first() {
                Some(held) => format!("Students can practise it once {} closes.", held.assignment_slug),
                None => format!("{} of the course can be practised.", text::count(done.available(), "question")),
            };
            cx.toast(Tone::Good, message);
        });
        let question = Confirm {
            question: format!("Release {} for practice?", describe(item)),
            consequence: "Students who practise it will see its answer.".into(),
            yes: "release".into(),
        };
        self.change = cx.start(if item.practice { job } else { job.confirm(question) });
    }

    fn confirm_approve(&mut self, item: &v1::Item, cx: &mut Cx<'_>) {
        let question = Confirm {
            question: format!("Approve {}?", describe(item)),
            consequence:
                "A language model wrote it. Check the question and its answers first. Quizzes can then use it.".into(),
            yes: "approve".into(),
        };
        self.change =
            cx.start(Job::save(super::archive(&self.course, item.number, false)).confirm(question).saying("Saved."));
    }
}

impl Screen<Instructor> for BankScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&BANK_SCOPE, "question bank")
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            OPEN | EDIT | EDIT_TOML | SELECT_QUESTION | ARCHIVE | RELEASE | APPROVE
                if self.list.selected().is_none() =>
            {
                Some("No question is selected.".into())
            }
            APPROVE if self.shelf != Shelf::Drafts => {
                Some(format!("Only drafts can be approved. Press {DRAFTS} to show them."))
            }
            APPROVE if self.list.selected().is_some_and(super::generate::review::is_for_practice) => {
                Some(format!("This draft is for practice. Press {PRACTICE_DRAFTS} to review and release it."))
            }
            RELEASE if self.shelf != Shelf::Active => Some("Archived questions and drafts cannot be practised.".into()),
            SELECT_QUESTION if self.shelf != Shelf::Active => {
                Some("Quizzes cannot use archived questions or drafts.".into())
            }
            ADD_TOML | EDIT_TOML | ARCHIVE | RELEASE | APPROVE
                if self.change.is_running() || self.editor_texts.values().any(ExternalEdit::is_saving) =>
            {
                Some("The last change is still being saved.".into())
            }
            _ => None,
        }
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.list]
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => {
                // The form for a new quiz needs the course's assignment groups.
                if !cx.model.cache.policies.contains_key(&self.course) {
                    policy::load(&self.course, cx);
                }
            }
            Event::Resumed | Event::Saved => self.list.live().reload(),
            Event::Answered => {
                self.editor_texts.values_mut().for_each(ExternalEdit::answered);
            }
            Event::Kit(request, answer) => {
                if let Some(editor) = self.editor_texts.values_mut().find(|editor| editor.awaits(request)) {
                    editor.finish(request, answer, cx, |item, text| save_text(&self.course, item, text));
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.list.selected().cloned()) {
            (ADD_TOML, _) => self.edit(v1::Item::default(), cx),
            (EDIT | OPEN, Some(item)) => cx.push(form::edit(&self.course, item, self.shelf)),
            (EDIT_TOML, Some(item)) => self.edit(item, cx),
            (ARCHIVE, Some(item)) => self.confirm_archive(&item, cx),
            (RELEASE, Some(item)) => self.toggle_practice(&item, cx),
            (APPROVE, Some(item)) => self.confirm_approve(&item, cx),
            (SELECT_QUESTION, Some(item)) => self.toggle_selection(item.number),
            (NEW_QUIZ, _) => open::new_quiz(&self.course, &self.marked, cx),
            (ARCHIVED, _) => self.toggle_shelf(Shelf::Archive),
            (DRAFTS, _) => self.toggle_shelf(Shelf::Drafts),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        self.editor_texts.values().find_map(ExternalEdit::unsaved)
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.previews.view(ListShape::of(self.list.table()), model, area, canvas, |pane| {
            previews::question(self.list.selected()?, pane)
        });

        let title = match self.shelf {
            Shelf::Active => "Question bank",
            Shelf::Archive => "Archived questions",
            Shelf::Drafts => "Drafts to approve",
        };
        let inner = canvas.pane(area, title, true);
        self.list.view(inner, canvas);
    }
}

/// Returns the job that saves the editor's text, if it changes anything. Item number 0 stands for new questions.
fn save_text(course: &str, item: &v1::Item, text: &str) -> Result<Option<Job>, String> {
    let items = read_items(text).map_err(|problem| problem.to_string())?;
    if item.number == 0 {
        return Ok(Some(form::add_job(course, items)));
    }
    let [content] = <[_; 1]>::try_from(items).map_err(|_| "the text holds more than one [[item]]")?;
    Ok((Some(&content) != item.content.as_ref()).then(|| form::update_job(course, item, content)))
}

/// Names a question in a dialog.
fn describe(item: &v1::Item) -> String {
    let prompt = item.content.as_ref().map_or_default(|content| first_line(&content.prompt));
    format!("question {} ({prompt})", item.number)
}

pub fn columns(marked: SelectedQuestions) -> Vec<Column<v1::Item>> {
    let content = |item: &v1::Item| item.content.clone().unwrap_or_default();
    vec![
        Column::new("no.", Width::Fixed(5), move |it: &v1::Item, ctx| {
            if marked.borrow().contains(&it.number) {
                Line::styled(format!("*{}", it.number), ctx.theme.accent)
            } else {
                Line::raw(it.number.to_string())
            }
        })
        .right()
        .sorted_by(|a, b| a.number.cmp(&b.number)),
        Column::new("kind", Width::Fixed(10), move |it: &v1::Item, _| Line::raw(kind_label(&content(it))))
            .drop_order(2),
        Column::new("asks", Width::Fill(2), move |it: &v1::Item, _| Line::raw(super::summary(&content(it))))
            .min_width(27),
        Column::new("topics", Width::Fill(1), move |it: &v1::Item, ctx| {
            Line::styled(content(it).topics.join(", "), ctx.theme.dim)
        })
        .drop_order(3),
        Column::new("practice", Width::Fixed(8), |it: &v1::Item, ctx| {
            Line::raw(if it.practice { ctx.glyphs.done } else { "" })
        })
        .drop_order(1),
        Column::new("level", Width::Fixed(5), move |it: &v1::Item, _| Line::raw(content(it).difficulty.to_string()))
            .right()
            .drop_order(4),
        Column::new("points", Width::Fixed(6), move |it: &v1::Item, _| Line::raw(text::points(content(it).points)))
            .right(),
    ]
}
