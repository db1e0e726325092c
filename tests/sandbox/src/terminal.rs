//! A till's process in a terminal: keys are typed at human speed, and the screen is read back.

use std::io::{Read, Write};
use std::path::Path;
use std::time::Duration;

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout};

use crate::PATIENCE;
use crate::program::{binary, uses_format_before};

/// The smallest screen that a till supports.
const SIZE: PtySize = PtySize { rows: 24, cols: 80, pixel_width: 0, pixel_height: 0 };
/// One of these stands next to every refusal. The tills of the releases show the second.
const WAYS_OUT: [&str; 2] = ["Esc Dismiss", "Esc = understood"];
/// No hand is faster: earlier keys are taken for key bounce or a scanner.
const PACE: Duration = Duration::from_millis(50);
/// No eye is faster: earlier keys do not count as an answer to a question that has just appeared.
const READING: Duration = Duration::from_millis(350);

pub const MILK: &str = "4600000000015";
pub const BREAD: &str = "4600000000022";
pub const COFFEE: &str = "4600000000039";
pub const CHOC: &str = "4600000000046";
pub const BAG: &str = "4600000000077";
pub const WATER: &str = "4600000000084";
pub const BEER: &str = "4600000000091";
pub const LAMP: &str = "4600000000206";
pub const SOFA: &str = "4600000000213";
/// A valid code that no item has.
pub const UNKNOWN: &str = "4600000000992";

pub const ESC: &str = "\x1b";
pub const UP: &str = "\x1b[A";
pub const DOWN: &str = "\x1b[B";
/// Keys of tenders in the payment. Cash is F12, because a second `+` would have to wait.
pub const CASH: &str = "\x1b[24~";
pub const CARD: &str = F2;

pub const F2: &str = "\x1bOQ";
pub const F5: &str = "\x1b[15~";
pub const F6: &str = "\x1b[17~";
pub const F7: &str = "\x1b[18~";
pub const F8: &str = "\x1b[19~";
pub const F9: &str = "\x1b[20~";
pub const CTRL_L: &str = "\x0c";

/// The content of the screen.
#[derive(Clone, Default)]
struct Shown {
    /// Exactly as it looks.
    screen: String,
    /// Its rows with repeated spaces collapsed, to search for words and figures.
    words: String,
}

impl Shown {
    fn of(screen: String) -> Shown {
        let row = |row: &str| row.split_whitespace().collect::<Vec<_>>().join(" ");
        let words = screen.lines().map(row).collect::<Vec<_>>().join("\n");
        Shown { screen, words }
    }
}

pub struct Terminal {
    child: Box<dyn Child + Send + Sync>,
    keys: Box<dyn Write + Send>,
    /// Closed when the process ends.
    shown: watch::Receiver<Shown>,
    pressed: Option<Instant>,
    /// How many keys and scans were sent.
    pub strokes: usize,
    _terminal: Box<dyn MasterPty + Send>,
}

impl Terminal {
    /// Run `store-node till` with these settings.
    pub fn open(settings: &Path) -> Terminal {
        let mut command = CommandBuilder::new(binary("store-node"));
        command.args([Path::new("till"), Path::new("--config"), settings]);
        Terminal::run(command)
    }

    /// Run any command that opens a till.
    pub fn run(mut command: CommandBuilder) -> Terminal {
        // Tills of the first release need one more row.
        let size = PtySize { rows: SIZE.rows + u16::from(uses_format_before(3)), ..SIZE };
        let pair = native_pty_system().openpty(size).expect("a terminal can be opened");
        command.env("TERM", "xterm-256color");
        let child = pair.slave.spawn_command(command).expect("the till starts");
        let mut output = pair.master.try_clone_reader().expect("a terminal can be read");
        let keys = pair.master.take_writer().expect("a terminal can be written to");
        let [rows, columns] = [size.rows, size.cols].map(|count| count.try_into().expect("not zero"));
        let (show, shown) = watch::channel(Shown::default());
        std::thread::spawn(move || {
            let mut parser = vt100::Parser::new(rows, columns, 0);
            let mut bytes = [0; 8192];
            while let Ok(count @ 1..) = output.read(&mut bytes) {
                parser.process(&bytes[..count]);
                show.send_replace(Shown::of(parser.screen().contents()));
            }
        });
        Terminal { child, keys, shown, pressed: None, strokes: 0, _terminal: pair.master }
    }

    /// Send keys as one stroke, or as the burst of a scanner, at human speed after the previous one.
    pub async fn press(&mut self, keys: &str) {
        if let Some(before) = self.pressed {
            sleep_until(before + PACE).await;
        }
        self.strokes += 1;
        // A dead till takes no keys; the caller notices when waiting for the answer.
        self.keys.write_all(keys.as_bytes()).and_then(|()| self.keys.flush()).ok();
        self.pressed = Some(Instant::now());
    }

    /// Type a text by hand, one key after another.
    pub async fn key_in(&mut self, text: &str) {
        let mut character = [0; 4];
        for c in text.chars() {
            self.press(c.encode_utf8(&mut character)).await;
        }
    }

    /// Press Esc until the screen has `text`, through any number of boxes.
    pub async fn back_to(&mut self, text: &str) {
        let seen = |words: &str| words.contains(text).then_some(());
        let pressed = async {
            loop {
                self.press(ESC).await;
                if timeout(READING, self.look(text, seen)).await.is_ok() {
                    return;
                }
            }
        };
        if timeout(PATIENCE, pressed).await.is_err() {
            panic!("Esc does not lead to {text}:\n{}", self.screen());
        }
    }

    /// Take the time to read the screen.
    pub async fn read(&self) {
        sleep_until(Instant::now() + READING).await;
    }

    /// Answer a question after reading it.
    pub async fn answer(&mut self, question: &str, key: &str) {
        self.shows(question).await;
        self.read().await;
        self.press(key).await;
        self.hides(question).await;
    }

    pub fn screen(&self) -> String {
        self.shown.borrow().screen.clone()
    }

    pub fn has(&self, text: &str) -> bool {
        self.shown.borrow().words.contains(text)
    }

    /// Wait until `look` finds something on the screen. None if the process ends first.
    pub async fn look<T>(&mut self, what: &str, look: impl Fn(&str) -> Option<T>) -> Option<T> {
        let pressed = &mut self.pressed;
        let found = async {
            loop {
                if let Some(found) = look(&self.shown.borrow_and_update().words) {
                    return Some(found);
                }
                self.shown.changed().await.ok()?;
                // The next key follows what is seen; a busy till may have read the last one only just before.
                *pressed = Some(Instant::now());
            }
        };
        match timeout(PATIENCE, found).await {
            Ok(found) => found,
            Err(_) => panic!("within {PATIENCE:?} the screen did not show {what}:\n{}", self.screen()),
        }
    }

    /// Wait until the screen has `text`, ignoring repeated spaces.
    #[track_caller]
    pub fn shows<'a>(&'a mut self, text: &'a str) -> impl Future<Output = ()> + 'a {
        let place = std::panic::Location::caller();
        async move {
            let found = self.look(&format!("{text} ({place})"), |words| words.contains(text).then_some(())).await;
            assert!(found.is_some(), "{place}: the till ended before it showed {text}:\n{}", self.screen());
        }
    }

    /// Wait until the screen has no `text`.
    #[track_caller]
    pub fn hides<'a>(&'a mut self, text: &'a str) -> impl Future<Output = ()> + 'a {
        let place = std::panic::Location::caller();
        async move {
            let what = format!("no {text} ({place})");
            let gone = self.look(&what, |words| (!words.contains(text)).then_some(())).await;
            assert!(gone.is_some(), "{place}: the till ended:\n{}", self.screen());
        }
    }

    /// Wait for a refusal with `text`, read it and dismiss it.
    pub async fn refuses(&mut self, text: &str) {
        let refused = |words: &str| {
            // A long reason is in a box above its line.
            let says = |row: &str| row.contains(text) || (row.contains("! ▴") && words.contains(text));
            words.lines().any(|row| has_refusal(row) && says(row)).then_some(())
        };
        assert!(self.look(&format!("the refusal {text}"), refused).await.is_some(), "the till ended");
        self.press(ESC).await;
        for way_out in WAYS_OUT {
            self.hides(way_out).await;
        }
    }

    /// True if the input led to `text`; false if it was refused, after reading the refusal; None if the process ended.
    pub async fn led_to(&mut self, text: &str) -> Option<bool> {
        let what = format!("{text} or a refusal");
        let seen = |words: &str| words.contains(text).then_some(true).or(has_refusal(words).then_some(false));
        let done = self.look(&what, seen).await?;
        if !done {
            self.press(ESC).await;
            self.look("no refusal", |words| (!has_refusal(words)).then_some(())).await?;
        }
        Some(done)
    }

    /// Sign on and open the shift, as soon as the staff list has arrived.
    pub async fn open_shift(&mut self) {
        self.open_shift_with("1111").await;
    }

    /// The same if operator 1 has another PIN.
    pub async fn open_shift_with(&mut self, pin: &str) {
        self.open_shift_to(pin, " SALE ").await;
    }

    /// The same for a till that then shows another `mode`.
    pub async fn open_shift_to(&mut self, pin: &str, mode: &str) {
        self.shows("Open the shift").await;
        self.press("1\r").await;
        let deadline = Instant::now() + PATIENCE;
        loop {
            // After a refusal the number is still in its field.
            self.press(&format!("{pin}\r")).await;
            self.press("5000\r").await;
            if self.led_to(mode).await.expect("the till stays") {
                return;
            }
            assert!(Instant::now() < deadline, "the shift does not open:\n{}", self.screen());
        }
    }

    /// Scan the first line, milk, as soon as the catalogue has arrived. False if the till dies.
    pub async fn scan_first(&mut self) -> bool {
        loop {
            self.scan(MILK).await;
            match self.led_to("1 line").await {
                Some(true) => return true,
                Some(false) => {}
                None => return false,
            }
        }
    }

    /// Type a code like a scanner.
    pub async fn scan(&mut self, code: &str) {
        self.press(&format!("{code}\r")).await;
    }

    /// Take the exact amount with the key of a tender. The caller checks the result.
    pub async fn pay(&mut self, tender: &str) {
        self.press("+").await;
        self.shows(" PAYMENT ").await;
        self.press(tender).await;
    }

    pub async fn sell(&mut self, sequence: u64) {
        assert!(self.scan_first().await, "the till died over a scan");
        self.pay(CASH).await;
        self.closed(sequence).await;
    }

    pub async fn closed(&mut self, sequence: u64) {
        self.shows(&format!("RECEIPT {sequence:08} CLOSED")).await;
    }

    /// Wait for the process to end. Returns the signal that ended it, if any.
    pub async fn ended(&mut self) -> Option<String> {
        self.look("the end", |_| None::<()>).await;
        let status = self.child.wait().expect("a child can be waited for");
        assert!(status.success() || status.signal().is_some(), "{status}:\n{}", self.screen());
        status.signal().map(str::to_owned)
    }

    /// The cashier leaves.
    pub async fn leave(mut self) {
        self.press("\x11").await;
        self.shows("Leave the till?").await;
        self.press("\r").await;
        assert_eq!(self.ended().await, None, "it ends by itself");
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        self.child.kill().ok();
        self.child.wait().ok();
    }
}

fn has_refusal(words: &str) -> bool {
    WAYS_OUT.iter().any(|way_out| words.contains(way_out))
}
