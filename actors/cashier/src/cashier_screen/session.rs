//! One run of the screen, from opening the terminal to restoring it.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::io;
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::future::{FutureExt, LocalBoxFuture, OptionFuture};
use messages::v1::catalogue::Item;
use messages::v1::till::{COMMAND_DEADLINE, TillCommand, TillError, TillReply};
use messages::v1::view::{TillMode, TillView};
use runtime::reference::SendError;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, sleep_until, timeout};
use tui::display::ScreenOutput;
use tui::input::{CommandFailure, InputEvent, InputStream, ScreenEffect, ScreenInput};
use tui::key::{KeyCode, KeyEventKind};
use tui::plugin::{PluginEffect, ScreenPlugin};
use tui::wedge::{KeyboardWedge, character};

use super::finding::SearchRunner;
use super::{ScreenPorts, ScreenState};
use crate::model::view_model;
use crate::screen::{Screen, ScreenStage};
use crate::shop::ShopKeys;
use crate::texts::ScreenTexts;

/// Most keys and scans queued while a command is in flight: half a minute of the fastest scanning.
const INPUTS_MAX: usize = 256;

/// 60 frames a second are all that a terminal shows.
const FRAME_PERIOD: Duration = Duration::from_millis(16);

/// Most answers come within this; a frame before them would only delay the frame that matters.
const ANSWER_SOON: Duration = Duration::from_millis(12);

/// An answer and the view that follows it arrive separately; the view is milliseconds behind unless its sender is gone.
const VIEW_TIMEOUT: Duration = Duration::from_millis(50);

/// Nobody reads and answers a prompt this fast: a key pressed sooner was meant for something else.
const READ_MIN: Duration = Duration::from_millis(300);

/// A look-up takes a millisecond; after this long the code counts as unknown.
const LOOK_UP_TIMEOUT: Duration = Duration::from_secs(2);

/// A till publishes a view within moments of starting; after this long we assume that it cannot start.
const SILENT_MAX: Duration = Duration::from_secs(5);

/// How often the clock, elapsed times and the shop's settings are refreshed.
const CLOCK_PERIOD: Duration = Duration::from_secs(1);

type TillResponse = Result<Result<TillReply, TillError>, SendError>;

struct OnItsWay {
    command: TillCommand,
    since: Instant,
    /// Ready once the view that follows the answer has arrived.
    answer: LocalBoxFuture<'static, TillResponse>,
    scanned: bool,
    /// The till has answered; only its view is awaited.
    heard: Rc<Cell<bool>>,
}

pub(super) struct ScreenSession {
    ports: ScreenPorts,
    display: Box<dyn ScreenOutput>,
    keys: InputStream,
    scans: mpsc::Receiver<String>,
    state: Rc<RefCell<ScreenState>>,
    texts: ScreenTexts,
    screen: Screen,
    plugin: Option<Box<dyn ScreenPlugin>>,
    wedge: KeyboardWedge,
    inputs: VecDeque<ScreenInput>,
    on_its_way: Option<OnItsWay>,
    finding: SearchRunner,
    /// A look-up that the next input waits for.
    looking: Option<LocalBoxFuture<'static, Vec<Item>>>,
    /// A character did not fit into the queue, so the rest of its code is dropped too.
    overflowed: bool,
    stale: bool,
    drawn_at: Option<Instant>,
    /// When the oldest scan whose line is not drawn yet was sent.
    scan_shown_next: Option<Instant>,
    views_ended: bool,
    began: Instant,
    /// When the till last prompted.
    asked_at: Option<Instant>,
}

impl ScreenSession {
    pub(super) fn new(
        ports: ScreenPorts,
        display: Box<dyn ScreenOutput>,
        keys: InputStream,
        scans: mpsc::Receiver<String>,
        state: Rc<RefCell<ScreenState>>,
        again: bool,
    ) -> ScreenSession {
        ScreenSession {
            texts: ScreenTexts::with_promotions(ports.options.language, ports.options.promotion_texts),
            wedge: KeyboardWedge::new(ports.options.scanner.clone(), Instant::now()),
            finding: SearchRunner::new(ports.options.finder.clone()),
            plugin: ports.options.plugin.as_ref().map(|make| make(ports.options.language)),
            ports,
            display,
            keys,
            scans,
            state,
            screen: if again { Screen::restarted() } else { Screen::default() },
            inputs: VecDeque::new(),
            on_its_way: None,
            looking: None,
            overflowed: false,
            stale: true,
            drawn_at: None,
            scan_shown_next: None,
            views_ended: false,
            began: Instant::now(),
            asked_at: None,
        }
    }

    pub(super) async fn run(mut self) {
        match self.live().await {
            Ok(()) => tracing::info!("the cashier left"),
            Err(error) => tracing::error!(%error, "the terminal is gone"),
        }
        self.ports.quit.send_replace(true);
    }

    async fn live(&mut self) -> io::Result<()> {
        let mut clock = tokio::time::interval(CLOCK_PERIOD);
        clock.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            while self.on_its_way.is_none()
                && self.looking.is_none()
                && !self.plugin.as_ref().is_some_and(|plugin| plugin.is_busy())
                && let Some(input) = self.inputs.pop_front()
            {
                if self.take(input)? {
                    return Ok(());
                }
            }
            let settle_at = self.wedge.deadline();
            let draw_at = self.draw_at();
            let answer = OptionFuture::from(self.on_its_way.as_mut().map(|sent| &mut sent.answer));
            let known = OptionFuture::from(self.looking.as_mut());
            let plugin_changed = OptionFuture::from(self.plugin.as_mut().map(|plugin| plugin.changed()));
            tokio::select! {
                biased;
                Some(answer) = answer => self.answered(answer)?,
                Some(items) = known => {
                    self.looking = None;
                    self.inputs.push_front(ScreenInput::Known(items));
                }
                Some(()) = plugin_changed => self.plugin_changed()?,
                heard = self.keys.next() => match heard {
                    Some(heard) => self.hear(heard?)?,
                    None => return Ok(()),
                },
                Some(data) = self.scans.recv() => self.hear(InputEvent::Scan(data))?,
                changed = self.ports.views.changed(), if !self.views_ended => {
                    self.views_ended = changed.is_err();
                    self.stale = true;
                    // Once the till has answered, a view with a busy terminal is out of date.
                    if self.on_its_way.as_ref().is_some_and(|sent| !sent.heard.get()) {
                        self.sift()?;
                    }
                }
                () = until(settle_at), if settle_at.is_some() => {
                    let mut heard = VecDeque::new();
                    let now = Instant::now();
                    self.wedge.settle(now, &mut heard);
                    self.queue(heard, now)?;
                }
                (text, items) = self.finding.found() => {
                    let view = self.view();
                    self.screen.reduce(&view, ScreenInput::Found { text, items });
                    self.stale = true;
                }
                () = until(draw_at), if draw_at.is_some() => self.draw()?,
                _ = clock.tick() => {
                    self.look_at_till();
                    self.look_at_language();
                    self.look_at_shop();
                    self.ring_again();
                    self.stale = true;
                }
            }
        }
    }

    fn view(&mut self) -> Arc<TillView> {
        self.ports.views.borrow_and_update().clone()
    }

    /// Shows a failure if the till reports that it cannot start, or has never published a view.
    fn look_at_till(&mut self) {
        let said = self.ports.options.trouble.as_ref().and_then(|trouble| trouble.borrow().clone());
        let silent = self.view().version == 0 && self.began.elapsed() > SILENT_MAX;
        self.screen.set_start_error(said.or_else(|| silent.then(|| "no_answer".to_owned())));
    }

    /// Repeats a cancel request, which is lost if it comes before the terminal listens.
    fn ring_again(&mut self) {
        let view = self.view();
        if self.screen.cancelling && self.screen.stage(&view) == (ScreenStage::Terminal { lost: false }) {
            self.ports.options.cancel.ask();
        }
    }

    /// The plugin begins anew in another language, so its requests finish first.
    fn look_at_language(&mut self) {
        let options = &mut self.ports.options;
        let language = options.language_now.as_ref().map_or(options.language, |now| now());
        let is_busy = self.plugin.as_ref().is_some_and(|plugin| plugin.is_busy());
        if language == options.language || is_busy {
            return;
        }
        options.language = language;
        self.texts = ScreenTexts::with_promotions(language, options.promotion_texts);
        self.plugin = options.plugin.as_ref().map(|make| make(language));
        self.state.borrow_mut().language = language;
    }

    fn look_at_shop(&mut self) {
        let options = &self.ports.options;
        self.screen.limits = (options.limits)();
        self.screen.has_server = options.has_server;
        let bindings = (options.bindings)();
        let quick_keys = (options.quick_keys)();
        let cash = (options.cash)();
        if !self.screen.shop.is_of(&bindings, &quick_keys, &cash) {
            self.screen.set_shop(Arc::new(ShopKeys::new(bindings, quick_keys, cash)));
        }
    }

    fn hear(&mut self, heard: InputEvent) -> io::Result<()> {
        match heard {
            InputEvent::Resized => self.stale = true,
            InputEvent::Key(..) | InputEvent::Scan(_) if self.inputs.len() >= INPUTS_MAX || self.overflowed => {
                self.overflowed = matches!(heard, InputEvent::Key(key, _) if character(&key).is_some());
                // The beginning of that code must not stay behind as a number.
                self.wedge = KeyboardWedge::new(self.ports.options.scanner.clone(), Instant::now());
                while self
                    .inputs
                    .back()
                    .is_some_and(|last| matches!(last, ScreenInput::Key(key) if character(key).is_some()))
                {
                    self.inputs.pop_back();
                }
                self.screen.too_fast();
                self.stale = true;
                self.display.bell()?;
            }
            InputEvent::Key(key, at) => {
                let mut heard = VecDeque::new();
                self.wedge.press(key, at, &mut heard);
                self.queue(heard, at)?;
            }
            InputEvent::Scan(data) => {
                let mut heard = VecDeque::new();
                let now = Instant::now();
                self.wedge.scanned(data, now, &mut heard);
                self.queue(heard, now)?;
            }
        }
        Ok(())
    }

    /// Disarms keys that were pressed before anybody could have read the prompt.
    fn queue(&mut self, mut heard: VecDeque<ScreenInput>, at: Instant) -> io::Result<()> {
        let unread = self.asked_at.is_some_and(|asked| at < asked + READ_MIN) && self.screen.asks_yes_or_no();
        if unread && heard.iter().any(|input| matches!(input, ScreenInput::Key(_))) {
            disarm(&mut heard);
            self.display.bell()?;
        }
        self.inputs.extend(heard);
        self.sift()
    }

    /// While a terminal is busy with our command, Esc skips the queue and other keys are disarmed: an impatient key
    /// press must not start a payment after a decline. Scans stay queued, to be sold or refused depending on the
    /// result.
    fn sift(&mut self) -> io::Result<()> {
        let view = self.view();
        let at_work = self.on_its_way.is_some() && self.screen.stage(&view) == (ScreenStage::Terminal { lost: false });
        if !at_work || !self.inputs.iter().any(|input| matches!(input, ScreenInput::Key(_))) {
            return Ok(());
        }
        let stops =
            self.inputs.iter().find(|key| matches!(key, ScreenInput::Key(key) if key.code == KeyCode::Esc)).cloned();
        disarm(&mut self.inputs);
        self.stale = true;
        match stops.and_then(|key| self.screen.reduce(&view, key)) {
            Some(ScreenEffect::CancelTerminal) => self.ports.options.cancel.ask(),
            _ => self.display.bell()?,
        }
        Ok(())
    }

    /// Handles one input. Returns true if the cashier leaves.
    fn take(&mut self, input: ScreenInput) -> io::Result<bool> {
        let view = self.view();
        let scanned = matches!(input, ScreenInput::Scan(_));
        self.stale = true;
        self.screen.follow(&view);
        let effect = match &mut self.plugin {
            Some(plugin) => plugin.on_input(&mut self.screen, &view, input),
            None => Some(PluginEffect::Pass(input)),
        };
        let Some(input) = self.act_for_plugin(&view, effect)? else { return Ok(false) };
        let action = self.screen.reduce(&view, input);
        self.act(&view, action, scanned)
    }

    fn plugin_changed(&mut self) -> io::Result<()> {
        self.stale = true;
        let view = self.view();
        let effect = self.plugin.as_mut().and_then(|plugin| plugin.on_changed(&view));
        self.act_for_plugin(&view, effect).map(drop)
    }

    /// Returns the input if it is for the cashier's screen.
    fn act_for_plugin(&mut self, view: &TillView, effect: Option<PluginEffect>) -> io::Result<Option<ScreenInput>> {
        let action = match effect {
            None => None,
            Some(PluginEffect::Pass(input)) => return Ok(Some(input)),
            Some(PluginEffect::Retype(data)) => {
                let keys =
                    data.chars().map(KeyCode::Char).chain([KeyCode::Enter]).map(|code| ScreenInput::Key(code.into()));
                self.inputs = keys.chain(std::mem::take(&mut self.inputs)).collect();
                None
            }
            Some(PluginEffect::Send(command)) => Some(ScreenEffect::Send(command)),
            Some(PluginEffect::Bell) => Some(ScreenEffect::Bell),
        };
        self.act(view, action, false).map(|_| None)
    }

    /// Returns true if the cashier leaves.
    fn act(&mut self, view: &TillView, action: Option<ScreenEffect>, scanned: bool) -> io::Result<bool> {
        match action {
            None => {}
            Some(ScreenEffect::LookUp(code)) => {
                let found = OptionFuture::from(self.ports.options.look_up.as_ref().map(|look_up| look_up(code)));
                let known = timeout(LOOK_UP_TIMEOUT, found).map(|items| items.ok().flatten().unwrap_or_default());
                self.looking = Some(known.boxed_local());
            }
            Some(ScreenEffect::Bell) => self.display.bell()?,
            Some(ScreenEffect::Leave) => return Ok(true),
            Some(ScreenEffect::Search(text)) => self.finding.search(text),
            Some(ScreenEffect::CancelTerminal) => self.ports.options.cancel.ask(),
            Some(ScreenEffect::Send(command)) => {
                self.state.borrow_mut().commands_sent += 1;
                let heard = Rc::new(Cell::new(false));
                let answer = answer(self.ports.clone(), command.clone(), view.version, heard.clone()).boxed_local();
                self.on_its_way = Some(OnItsWay { command, since: Instant::now(), answer, scanned, heard });
            }
        }
        Ok(false)
    }

    fn answered(&mut self, answer: TillResponse) -> io::Result<()> {
        let Some(OnItsWay { command, since, scanned, .. }) = self.on_its_way.take() else { return Ok(()) };
        let view = self.view();
        let answer = match answer {
            Ok(answer) => answer.map_err(CommandFailure::Till),
            Err(error) => Err(CommandFailure::Send(error)),
        };
        if matches!(answer, Err(CommandFailure::Till(TillError::Asks(_)))) {
            // Keys pressed before the prompt appeared do not answer it; scans are refused one by one.
            disarm(&mut self.inputs);
            self.asked_at = Some(Instant::now());
        }
        if scanned && answer.is_ok() {
            self.scan_shown_next.get_or_insert(since);
        }
        self.stale = true;
        let action = match &mut self.plugin {
            Some(plugin) => plugin.on_answer(&mut self.screen, &view, &command, answer),
            None => self.screen.answered(&view, &command, answer),
        };
        self.act(&view, action, false).map(drop)
    }

    /// When the next frame is due, if one is.
    fn draw_at(&self) -> Option<Instant> {
        if !self.stale {
            return None;
        }
        let paced = self.drawn_at.map_or_else(Instant::now, |at| at + FRAME_PERIOD);
        Some(match &self.on_its_way {
            Some(sent) => paced.max(sent.since + ANSWER_SOON),
            None => paced,
        })
    }

    fn draw(&mut self) -> io::Result<()> {
        let view = self.view();
        self.screen.follow(&view);
        let busy = self.on_its_way.as_ref().map(|sent| sent.since.elapsed());
        let now = self.ports.options.clock.now();
        let mut model = view_model(&self.screen, &view, &self.texts, now, busy);
        if let Some(plugin) = &mut self.plugin {
            plugin.present(&self.screen, &view, now, &mut model);
        }
        self.display.draw(&model)?;
        self.drawn_at = Some(Instant::now());
        self.stale = false;
        let mut state = self.state.borrow_mut();
        state.frames += 1;
        state.inputs_waiting = self.inputs.len();
        state.refusals_unread = self.screen.refusals_unread();
        if let Some(since) = self.scan_shown_next.take() {
            let took = u64::try_from(since.elapsed().as_micros()).unwrap_or(u64::MAX);
            state.scan_to_line_us_last = took;
            state.scan_to_line_us_max = state.scan_to_line_us_max.max(took);
        }
        Ok(())
    }
}

/// Keeps queued keys from acting. Those that may be a part of a slow scan stay as [`ScreenInput::Early`]: without its
/// beginning, the end of a barcode would look like an amount.
fn disarm(inputs: &mut VecDeque<ScreenInput>) {
    inputs.retain_mut(|input| {
        let ScreenInput::Key(key) = *input else { return true };
        *input = ScreenInput::Early(key);
        let of_code = character(&key).is_some() || matches!(key.code, KeyCode::Enter | KeyCode::Tab);
        of_code && key.kind == KeyEventKind::Press
    });
    // A key that is held down must leave room for Esc.
    while inputs.len() > INPUTS_MAX / 2
        && let Some(oldest) = inputs.iter().position(|input| matches!(input, ScreenInput::Early(_)))
    {
        inputs.remove(oldest);
    }
}

/// Waits for the till's answer and for the view that follows it, which the next input needs.
async fn answer(mut ports: ScreenPorts, command: TillCommand, version: u64, heard: Rc<Cell<bool>>) -> TillResponse {
    let answer = ports.till.ask_within(COMMAND_DEADLINE, command).await;
    if answer.is_ok() {
        heard.set(true);
        let at_work = matches!(answer, Ok(Err(TillError::WaitingForTerminal { .. })));
        let is_after =
            |view: &Arc<TillView>| view.version > version && (at_work || view.mode != TillMode::WaitingForTerminal);
        timeout(VIEW_TIMEOUT, ports.views.wait_for(is_after)).await.ok();
    }
    answer
}

async fn until(at: Option<Instant>) {
    if let Some(at) = at {
        sleep_until(at.into()).await;
    }
}
