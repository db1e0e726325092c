//! The ESC/POS stream cut into commands. Pure; written from the documents and not from the encoder.

/// The longest command: QR data with a two-byte length. Anything longer is discarded.
pub(super) const COMMAND_BYTES_MAX: usize = 5 + 0xFFFF;

const LF: u8 = 0x0A;
const DLE: u8 = 0x10;
const ESC: u8 = 0x1B;
const FS: u8 = 0x1C;
const GS: u8 = 0x1D;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EscposCommand<'a> {
    /// One printable byte in the chosen code page.
    Text(u8),
    LineFeed,
    Initialise,
    CodePage(u8),
    Kanji(bool),
    /// A multiple of the normal width.
    Width(u8),
    /// Print what is in the line, and feed this many lines.
    Feed(u8),
    Cut,
    /// A function of QR codes with its data.
    Qr(u8, &'a [u8]),
    Barcode(&'a [u8]),
    /// A raster picture: its width in whole bytes, and its height in dots.
    Picture {
        columns: usize,
        rows: usize,
    },
    /// A real-time status request.
    State(u8),
    /// A status request, answered once everything before it is printed.
    Printed(u8),
    /// A request to echo this job number once everything before it is printed.
    Proof([u8; 4]),
    /// A drawer pulse: queued, or in real time.
    Pulse,
    PulseNow,
    Identity(u8),
    AutoState(u8),
    /// The command has a known length, and no effect here.
    Ignored,
}

/// A parser returns the first command and its length, or nothing until more bytes are there.
type Parsed<'a> = Option<(EscposCommand<'a>, usize)>;

pub(super) fn next(bytes: &[u8]) -> Parsed<'_> {
    match *bytes.first()? {
        LF => Some((EscposCommand::LineFeed, 1)),
        DLE => dle_command(bytes),
        ESC => esc_command(bytes),
        FS => fs_command(bytes),
        GS => gs_command(bytes),
        text @ 0x20.. => Some((EscposCommand::Text(text), 1)),
        _ => ignored(bytes, 1),
    }
}

fn dle_command(bytes: &[u8]) -> Parsed<'_> {
    let at = |index: usize| bytes.get(index).copied();
    match at(1)? {
        0x04 => Some((EscposCommand::State(at(2)?), 3)),
        0x05 => ignored(bytes, 3),
        0x14 if at(2)? == 1 => at(4).map(|_| (EscposCommand::PulseNow, 5)),
        0x14 => ignored(bytes, 5),
        _ => ignored(bytes, 1),
    }
}

fn esc_command(bytes: &[u8]) -> Parsed<'_> {
    let at = |index: usize| bytes.get(index).copied();
    match at(1)? {
        0x40 => Some((EscposCommand::Initialise, 2)),
        0x74 => Some((EscposCommand::CodePage(at(2)?), 3)),
        0x64 => Some((EscposCommand::Feed(at(2)?), 3)),
        0x21 => Some((EscposCommand::Width(1 + (at(2)? >> 5 & 1)), 3)),
        0x32 => ignored(bytes, 2),
        0x24 | 0x5C | 0x63 | 0x42 => ignored(bytes, 4),
        0x70 => at(4).map(|_| (EscposCommand::Pulse, 5)),
        0x61 | 0x45 | 0x2D | 0x4D | 0x7B | 0x56 | 0x33 | 0x4A | 0x52 | 0x3D => ignored(bytes, 3),
        _ => ignored(bytes, 2),
    }
}

fn fs_command(bytes: &[u8]) -> Parsed<'_> {
    match *bytes.get(1)? {
        0x2E => Some((EscposCommand::Kanji(false), 2)),
        0x26 => Some((EscposCommand::Kanji(true), 2)),
        _ => ignored(bytes, 2),
    }
}

fn gs_command(bytes: &[u8]) -> Parsed<'_> {
    let at = |index: usize| bytes.get(index).copied();
    match at(1)? {
        0x21 => Some((EscposCommand::Width(1 + (at(2)? >> 4 & 7)), 3)),
        0x56 => match at(2)? {
            0x41 | 0x42 => at(3).map(|_| (EscposCommand::Cut, 4)),
            _ => Some((EscposCommand::Cut, 3)),
        },
        0x28 => {
            let length = usize::from(u16::from_le_bytes([at(3)?, at(4)?]));
            let data = bytes.get(5..5 + length)?;
            let command = match (at(2)?, data) {
                (0x6B, [0x31, function, data @ ..]) => EscposCommand::Qr(*function, data),
                (0x48, [0x30, 0x30, a, b, c, d]) => EscposCommand::Proof([*a, *b, *c, *d]),
                _ => EscposCommand::Ignored,
            };
            Some((command, 5 + length))
        }
        0x6B => match at(2)? {
            0..=6 => {
                let length = bytes[3..].iter().position(|byte| *byte == 0)?;
                Some((EscposCommand::Barcode(&bytes[3..3 + length]), 4 + length))
            }
            _ => {
                let end = 4 + usize::from(at(3)?);
                Some((EscposCommand::Barcode(bytes.get(4..end)?), end))
            }
        },
        0x76 => {
            let columns = usize::from(u16::from_le_bytes([at(4)?, at(5)?]));
            let rows = usize::from(u16::from_le_bytes([at(6)?, at(7)?]));
            let length = 8 + columns * rows;
            (bytes.len() >= length).then_some((EscposCommand::Picture { columns, rows }, length))
        }
        0x72 => Some((EscposCommand::Printed(at(2)?), 3)),
        0x49 => Some((EscposCommand::Identity(at(2)?), 3)),
        0x61 => Some((EscposCommand::AutoState(at(2)?), 3)),
        0x4C | 0x57 => ignored(bytes, 4),
        0x42 | 0x48 | 0x66 | 0x68 | 0x77 => ignored(bytes, 3),
        _ => ignored(bytes, 2),
    }
}

fn ignored(bytes: &[u8], length: usize) -> Parsed<'_> {
    (bytes.len() >= length).then_some((EscposCommand::Ignored, length))
}
