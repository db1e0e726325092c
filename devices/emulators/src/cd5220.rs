//! Simulator of a customer display: a grid of two lines of twenty characters of code page 866.
//!
//! It understands CD5220 commands and those of the Epson DM-D mode that do not clash with them. Commands that only
//! change how the grid looks are accepted and do nothing.

use encoding_rs::IBM866;
use serde_json::{Value, json};

use super::control::{ControlError, Controllable};
use super::link::{AtOnce, DeviceMachine};

const COLUMNS: usize = 20;
const ROWS: usize = 2;
/// The longest unfinished command: a line of forty characters to scroll, with its head.
const COMMAND_BYTES_MAX: usize = 43;

const BACKSPACE: u8 = 0x08;
const TAB: u8 = 0x09;
const LF: u8 = 0x0A;
const HOME: u8 = 0x0B;
const CLEAR_SCREEN: u8 = 0x0C;
const CR: u8 = 0x0D;
const CLEAR_LINE: u8 = 0x18;
/// Commands of several bytes begin with ESC, or with US in the Epson mode.
const ESC: u8 = 0x1B;
const US: u8 = 0x1F;

pub type DisplayHandle = AtOnce<EmulatedDisplay>;

#[derive(Debug)]
pub struct EmulatedDisplay {
    grid: [[u8; COLUMNS]; ROWS],
    column: usize,
    row: usize,
    /// False while the host speaks to a printer on the same line.
    is_selected: bool,
    /// A partly received command.
    command: Vec<u8>,
}

impl Default for EmulatedDisplay {
    fn default() -> EmulatedDisplay {
        EmulatedDisplay { grid: [[b' '; COLUMNS]; ROWS], column: 0, row: 0, is_selected: true, command: Vec::new() }
    }
}

impl DisplayHandle {
    /// What the customer sees: twenty characters in each line.
    pub fn lines(&self) -> [String; 2] {
        self.lock().grid.map(|row| IBM866.decode_without_bom_handling(&row).0.into_owned())
    }
}

impl Controllable for DisplayHandle {
    const WORDS: &'static str = "lines";

    const SHOWN: &'static [&'static str] = &["lines"];

    fn run_control(&self, word: &str, _: &str) -> Option<Result<Value, ControlError>> {
        (word == "lines").then(|| Ok(json!(self.lines())))
    }
}

impl DeviceMachine for EmulatedDisplay {
    fn feed(&mut self, bytes: &[u8], _out: &mut Vec<u8>) {
        for byte in bytes {
            self.command.push(*byte);
            if self.is_command_complete() {
                let command = std::mem::take(&mut self.command);
                self.run(&command);
            } else if self.command.len() > COMMAND_BYTES_MAX {
                self.command.clear();
            }
        }
    }

    fn begin_link(&mut self) {
        self.command.clear();
    }
}

impl EmulatedDisplay {
    /// True if the bytes so far are a complete command.
    fn is_command_complete(&self) -> bool {
        let length = match self.command[..] {
            [ESC | US] => return false,
            [ESC, 0x51, ..] => return self.command.len() > 2 && self.command.ends_with(b"\x0D"),
            [ESC, 0x6C, ..] | [US, 0x24, ..] => 4,
            [ESC, 0x57, ..] => 6,
            [ESC, 0x5B | 0x5F | 0x2A | 0x66 | 0x63 | 0x3D | 0x52 | 0x74 | 0x25 | 0x3F, ..] => 3,
            [US, 0x43 | 0x45 | 0x58, ..] => 3,
            [ESC | US, ..] => 2,
            _ => 1,
        };
        self.command.len() >= length
    }

    fn run(&mut self, command: &[u8]) {
        if let [ESC, 0x3D, device] = command {
            self.is_selected = device & 2 != 0;
        }
        if !self.is_selected {
            return;
        }
        match *command {
            [ESC, 0x40] => *self = EmulatedDisplay::default(),
            [CLEAR_SCREEN] => {
                self.grid = [[b' '; COLUMNS]; ROWS];
                self.move_to(0, 0);
            }
            [CLEAR_LINE] => {
                self.grid[self.row] = [b' '; COLUMNS];
                self.column = 0;
            }
            // A real display scrolls to the end of the text; the emulator keeps the beginning, so that it can be read.
            [ESC, 0x51, line @ (0x41 | 0x42 | 0x44), ref text @ .., CR] => {
                let row = &mut self.grid[usize::from(line == 0x42)];
                *row = [b' '; COLUMNS];
                row.iter_mut().zip(text).for_each(|(cell, byte)| *cell = *byte);
            }
            [ESC, 0x6C, column, row] | [US, 0x24, column, row] => {
                let column = usize::from(column);
                let row = usize::from(row);
                if (1..=COLUMNS).contains(&column) && (1..=ROWS).contains(&row) {
                    self.move_to(column - 1, row - 1);
                }
            }
            [ESC, 0x5B, direction] => match direction {
                0x41 => self.row = 0,
                0x42 | 0x4B => self.row = ROWS - 1,
                0x43 => self.column = (self.column + 1).min(COLUMNS - 1),
                0x44 => self.column = self.column.saturating_sub(1),
                0x48 => self.move_to(0, 0),
                0x4C => self.column = 0,
                0x52 => self.column = COLUMNS - 1,
                _ => {}
            },
            [US, LF] => self.row = 0,
            [US, CR] => self.column = COLUMNS - 1,
            [US, 0x42] => self.move_to(COLUMNS - 1, ROWS - 1),
            [BACKSPACE] => self.column = self.column.saturating_sub(1),
            [TAB] => self.advance(),
            [LF] => self.row = (self.row + 1) % ROWS,
            [HOME] => self.move_to(0, 0),
            [CR] => self.column = 0,
            [text @ 0x20..=0xFF] => {
                self.grid[self.row][self.column] = text;
                self.advance();
            }
            _ => {}
        }
    }

    fn move_to(&mut self, column: usize, row: usize) {
        self.column = column;
        self.row = row;
    }

    /// The cursor goes right, and from the end of a line to the beginning of the other.
    fn advance(&mut self) {
        self.column += 1;
        if self.column == COLUMNS {
            self.column = 0;
            self.row = (self.row + 1) % ROWS;
        }
    }
}
