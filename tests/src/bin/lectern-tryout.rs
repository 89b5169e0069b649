//! A minimal full-screen program built on `lectern_tui_kit`. Terminal tests use this program for behaviour that can't
//! be triggered in the real programs, such as a panic.

use std::fmt;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;
use lectern_frontend::session::Session;
use lectern_frontend::session::args::GlobalArgs;
use lectern_tui_kit::action::{Action, Group, Scope};
use lectern_tui_kit::launch::{InitialState, launch};
use lectern_tui_kit::program::{KitAnswer, Program, Reply};
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Event, KitWork, Screen, UserInput};
use lectern_tui_kit::settings::TuiArgs;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::{Outcome, Part as _};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// A test program for the TUI kit: type text, open an external editor, or panic.
#[derive(Parser)]
struct Cli {
    #[command(flatten)]
    global: GlobalArgs,
    #[command(flatten)]
    tui: TuiArgs,
}

const WRITE: Action = Action::new("write", &["w"], "write", "Write into the line.").in_bar();
const EDIT: Action = Action::new("edit", &["e"], "edit", "Edit the text outside.").in_bar();
const COUNT: Action = Action::new("count", &["j"], "count", "Count this key.").in_bar();
const PANIC: Action = Action::new("panic", &["!"], "panic", "Come to a defect.");
const GROUP: Group = Group { name: "tryout", title: "Tryout", actions: &[WRITE, EDIT, COUNT, PANIC] };
const SCOPE: Scope = Scope { name: "tryout", title: "Tryout", groups: &[&GROUP] };

#[derive(Clone, Debug)]
struct Tryout;

/// An empty type for effects and messages, because this program has none.
#[derive(Clone, Copy, Debug)]
enum Nothing {}

impl Program for Tryout {
    type Model = ();
    type Effect = Nothing;
    type Message = Nothing;
    type Env = Arc<Session>;

    const NAME: &'static str = "lectern-tryout";
    const SCOPES: &'static [Scope] = &[SCOPE];

    async fn perform(_env: Arc<Session>, effect: Nothing, _reply: Reply<Self>) {
        match effect {}
    }

    fn is_change(effect: &Nothing) -> bool {
        match *effect {}
    }

    fn received(_request: RequestId, message: Nothing, _cx: &mut Cx<'_, Self>) {
        match message {}
    }

    fn headline((): &()) -> String {
        "nobody".into()
    }
}

#[derive(Default)]
struct Page {
    line: LineInput,
    writing: bool,
    edited: String,
    counted: u32,
}

impl fmt::Display for Page {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "The tryout is ready.\ncounted: {}\nwritten: [{}]\n", self.counted, self.line.text())?;
        write!(f, "edited: [{}]\nwriting: {}", self.edited, self.writing)
    }
}

impl Screen<Tryout> for Page {
    fn about(&self, (): &()) -> About {
        About::new(&SCOPE, "tryout")
    }

    fn on(&mut self, event: Event<'_, Tryout>, _cx: &mut Cx<'_, Tryout>) {
        match event {
            Event::Received(_, message) => match message {},
            Event::Kit(_, answer) => {
                if let KitAnswer::Edited(edited) = answer {
                    self.edited = edited.map_or_else(|failure| failure.message, |text| text.trim().replace('\n', " "));
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Tryout>) -> bool {
        match *action {
            WRITE => self.writing = true,
            EDIT => {
                cx.kit(KitWork::Edit { text: "before\n".into(), about: String::new(), extension: "txt".into() });
            }
            COUNT => self.counted += 1,
            PANIC => panic!("the defect that was asked for"),
            lectern_tui_kit::action::BACK if self.writing => self.writing = false,
            _ => return false,
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.writing
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_, Tryout>) {
        match input {
            UserInput::Key(key) => {
                if self.writing && matches!(self.line.key(key), Outcome::Chosen | Outcome::Left) {
                    self.writing = false;
                }
            }
            UserInput::Paste(pasted) => {
                self.line.paste(pasted);
            }
            UserInput::Mouse(_) => {}
        }
    }

    fn view(&self, (): &(), area: Rect, canvas: &mut Canvas<'_>) {
        let style = canvas.ctx.theme.accent;
        let body = text::clean_body(&self.to_string());
        canvas.lines(area, body.lines().map(|line| Line::styled(line.to_owned(), style)));
    }
}

fn main() -> ExitCode {
    let cli = Cli::parse();
    launch::<Tryout, Page>(&cli.global, cli.tui, |session| {
        Ok(InitialState { env: Arc::new(session), model: (), first: Page::default() })
    })
}
