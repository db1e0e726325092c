//! Writes indented XML 1.0 in UTF-8 that stays well-formed whatever the values hold.

use std::borrow::Cow;
use std::fmt::Display;
use std::io;

/// Collects text until [`XmlWriter::drain_to`], so only that can fail.
///
/// Characters that XML 1.0 forbids become spaces; all others are read back as they were.
#[derive(Debug, Default)]
pub struct XmlWriter {
    pending: String,
    open: Vec<Cow<'static, str>>,
    /// The last start tag still takes attributes.
    in_tag: bool,
    has_text: bool,
}

impl XmlWriter {
    /// Starts a document with its declaration. `XmlWriter::default()` starts a fragment.
    pub fn new() -> XmlWriter {
        XmlWriter { pending: "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n".to_owned(), ..XmlWriter::default() }
    }

    /// Names are written as they are, so they must never come from users.
    pub fn open(&mut self, name: impl Into<Cow<'static, str>>) -> &mut XmlWriter {
        let name = name.into();
        self.end_tag(">\n");
        self.indent();
        self.pending.extend(["<", &name]);
        self.open.push(name);
        self.in_tag = true;
        self.has_text = false;
        self
    }

    /// Panics unless it follows [`XmlWriter::open`] or another attribute.
    pub fn attribute(&mut self, name: &'static str, value: impl Display) -> &mut XmlWriter {
        assert!(self.in_tag, "attributes come before content");
        self.pending.extend([" ", name, "=\""]);
        self.escape(&value.to_string());
        self.pending.push('"');
        self
    }

    pub fn text(&mut self, value: impl Display) -> &mut XmlWriter {
        self.end_tag(">");
        self.escape(&value.to_string());
        self.has_text = true;
        self
    }

    /// Closes the innermost element. Panics if none is open.
    pub fn close(&mut self) -> &mut XmlWriter {
        let name = self.open.pop().expect("an element is open");
        if self.in_tag {
            self.end_tag("/>\n");
            return self;
        }
        if !std::mem::take(&mut self.has_text) {
            self.indent();
        }
        self.pending.extend(["</", &name, ">\n"]);
        self
    }

    /// An element with only text.
    pub fn leaf(&mut self, name: &'static str, value: impl Display) -> &mut XmlWriter {
        self.open(name).text(value).close()
    }

    /// Moves what was written so far to `out`.
    pub fn drain_to(&mut self, out: &mut dyn io::Write) -> io::Result<()> {
        out.write_all(self.pending.as_bytes())?;
        self.pending.clear();
        Ok(())
    }

    /// Closes all open elements and returns what was not drained yet.
    pub fn finish(&mut self) -> String {
        while !self.open.is_empty() {
            self.close();
        }
        std::mem::take(&mut self.pending)
    }

    fn end_tag(&mut self, end: &str) {
        if std::mem::take(&mut self.in_tag) {
            self.pending.push_str(end);
        }
    }

    fn indent(&mut self) {
        self.pending.extend(std::iter::repeat_n('\t', self.open.len()));
    }

    fn escape(&mut self, text: &str) {
        for character in text.chars() {
            match character {
                '&' => self.pending.push_str("&amp;"),
                '<' => self.pending.push_str("&lt;"),
                '>' => self.pending.push_str("&gt;"),
                '"' => self.pending.push_str("&quot;"),
                // Parsers would normalise these three.
                '\t' => self.pending.push_str("&#9;"),
                '\n' => self.pending.push_str("&#10;"),
                '\r' => self.pending.push_str("&#13;"),
                '\0'..' ' | '\u{fffe}' | '\u{ffff}' => self.pending.push(' '),
                other => self.pending.push(other),
            }
        }
    }
}
