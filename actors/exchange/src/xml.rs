//! Reads XML of any size, one bounded element at a time.
//!
//! Namespaces are ignored: names lose their prefixes. DTDs are not processed, so only the five standard entities exist.

use std::io::{self, BufRead, BufReader, Cursor, Read};

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1251};
use encoding_rs_io::DecodeReaderBytesBuilder;
use messages::v1::exchange::ImportWarning;
use quick_xml::XmlVersion;
use quick_xml::events::{BytesRef, BytesStart, Event};
use sheets::excerpt;

mod writer;

pub use writer::XmlWriter;

/// The most that one tag, one text or one element that is read whole may take.
const ELEMENT_BYTES_MAX: usize = 32 << 20;
/// Elements and attributes in one element that is read whole.
const NODES_MAX: usize = 500_000;
const DEPTH_MAX: usize = 100;
const NAME_BYTES_MAX: usize = 1024;
/// The encoding is told from this much of the start.
const START_BYTES: u64 = 64 << 10;

/// An element with its content. A `path` is the names of descendants joined by `/`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Element {
    pub name: String,
    /// The line of the start tag, from 1.
    pub line: u64,
    pub attributes: Vec<(String, String)>,
    /// Its own text, trimmed.
    pub text: String,
    pub children: Vec<Element>,
}

impl Element {
    /// Returns the trimmed value, or `None` if it is missing or empty.
    pub fn attribute(&self, name: &str) -> Option<&str> {
        let (_, value) = self.attributes.iter().find(|(key, _)| key == name)?;
        Some(value.trim()).filter(|value| !value.is_empty())
    }

    /// The direct children with this name.
    pub fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Element> {
        self.children.iter().filter(move |child| child.name == name)
    }

    /// Follows the first match at each step.
    pub fn child(&self, path: &str) -> Option<&Element> {
        path.split('/').try_fold(self, |parent, name| parent.children.iter().find(|child| child.name == name))
    }

    /// `None` if missing or empty.
    pub fn text_of(&self, path: &str) -> Option<&str> {
        self.child(path).map(|child| child.text.as_str()).filter(|text| !text.is_empty())
    }
}

/// Every error means that the file is malformed, truncated or past a limit, and ends the reading.
#[derive(derive_more::Debug)]
#[debug("XmlReader({path:?})")]
pub struct XmlReader<'a> {
    parser: quick_xml::Reader<MeteredReader<'a>>,
    buffer: Vec<u8>,
    path: Vec<String>,
    has_root: bool,
}

enum Token {
    Start(Element),
    /// Text, a comment or the like.
    Content,
    End,
    Eof,
}

impl<'a> XmlReader<'a> {
    /// The encoding is that of the byte order mark or the declaration; without them, UTF-8 or else windows-1251.
    pub fn new(mut input: impl Read + 'a) -> Result<XmlReader<'a>, ImportWarning> {
        let mut start = Vec::new();
        input.by_ref().take(START_BYTES).read_to_end(&mut start).map_err(|error| ImportWarning::new(0, error))?;
        let encoding = Some(encoding_of(&start)?).filter(|encoding| *encoding != UTF_8);
        let mut decoder = DecodeReaderBytesBuilder::new();
        let text =
            decoder.encoding(encoding).utf8_passthru(true).strip_bom(true).build(Cursor::new(start).chain(input));

        let metered = MeteredReader { input: BufReader::new(Box::new(text)), line: 1, bytes: 0 };
        let mut parser = quick_xml::Reader::from_reader(metered);
        parser.config_mut().expand_empty_elements = true;
        parser.config_mut().allow_dangling_amp = true;
        Ok(XmlReader { parser, buffer: Vec::new(), path: Vec::new(), has_root: false })
    }

    /// The names of the open elements, from the root.
    pub fn path(&self) -> &[String] {
        &self.path
    }

    /// The next start tag at any depth, without its content. `None` only at the end of a complete document.
    pub fn next_start(&mut self) -> Result<Option<Element>, ImportWarning> {
        loop {
            match self.next_alone()? {
                Token::Start(element) => return Ok(Some(element)),
                Token::Eof => return Ok(None),
                Token::Content | Token::End => {}
            }
        }
    }

    /// Reads the content of the element that [`XmlReader::next_start`] has just returned.
    pub fn complete(&mut self, mut element: Element) -> Result<Element, ImportWarning> {
        let mut parents = Vec::new();
        let mut nodes = 0;
        loop {
            match self.next_token(&mut element.text)? {
                Token::Start(child) => {
                    nodes += 1 + child.attributes.len();
                    if nodes > NODES_MAX {
                        let reason = format!("an element has more than {NODES_MAX} parts");
                        return Err(ImportWarning::new(child.line, reason));
                    }
                    parents.push(std::mem::replace(&mut element, child));
                }
                Token::Content => {}
                Token::End | Token::Eof => {
                    element.text.truncate(element.text.trim_end().len());
                    let Some(mut parent) = parents.pop() else { return Ok(element) };
                    parent.children.push(element);
                    element = parent;
                }
            }
        }
    }

    /// Passes over the rest of the innermost open element, however large.
    pub fn skip(&mut self) -> Result<(), ImportWarning> {
        let depth = self.path.len().max(1);
        while self.path.len() >= depth {
            self.next_alone()?;
        }
        Ok(())
    }

    /// The next element at any depth that has one of these names, with its content.
    pub fn next_named(&mut self, names: &[&str]) -> Result<Option<Element>, ImportWarning> {
        while let Some(start) = self.next_start()? {
            if names.contains(&start.name.as_str()) {
                return self.complete(start).map(Some);
            }
        }
        Ok(None)
    }

    /// Hands over the text of the element that has just started in pieces, so it may be of any length.
    pub fn stream_text(&mut self, mut take: impl FnMut(&[u8]) -> io::Result<()>) -> Result<(), ImportWarning> {
        let depth = self.path.len().max(1);
        // The parser has read nothing past a tag or a reference. `<a/>` has no text: what follows is its parent's.
        let is_empty = self.buffer.ends_with(b"/>") || self.buffer.ends_with(b"/");
        while self.path.len() >= depth {
            let input = self.parser.get_mut();
            input.bytes = 0;
            let line = input.line;
            let failed = |error| ImportWarning::new(line, error);
            let ahead = input.fill_buf().map_err(failed)?;
            let plain = ahead.iter().position(|byte| matches!(byte, b'<' | b'&')).unwrap_or(ahead.len());
            if plain > 0 && !is_empty {
                take(&ahead[..plain]).map_err(failed)?;
                input.consume(plain);
            } else {
                let mut text = String::new();
                self.next_token(&mut text)?;
                take(text.as_bytes()).map_err(failed)?;
            }
        }
        Ok(())
    }

    /// A token that is not kept with those before it, and so has the whole limit to itself.
    fn next_alone(&mut self) -> Result<Token, ImportWarning> {
        self.parser.get_mut().bytes = 0;
        self.next_token(&mut String::new())
    }

    /// Text is appended to `text`, without leading white space.
    fn next_token(&mut self, text: &mut String) -> Result<Token, ImportWarning> {
        let line = self.parser.get_ref().line;
        let refuse = |reason: String| ImportWarning::new(line, reason);
        let mut append = |more: &str| text.push_str(if text.is_empty() { more.trim_start() } else { more });
        self.buffer.clear();
        match self.parser.read_event_into(&mut self.buffer).map_err(|error| refuse(explain(&error)))? {
            Event::Start(tag) | Event::Empty(tag) => {
                if self.path.len() == DEPTH_MAX {
                    return Err(refuse(format!("elements are nested more than {DEPTH_MAX} deep")));
                }
                if tag.name().into_inner().len() > NAME_BYTES_MAX {
                    return Err(refuse(format!("an element's name is longer than {NAME_BYTES_MAX} bytes")));
                }
                let element = element_of(&tag, line).map_err(|error| refuse(explain(&error)))?;
                self.path.push(element.name.clone());
                self.has_root = true;
                return Ok(Token::Start(element));
            }
            Event::End(_) => {
                self.path.pop();
                return Ok(Token::End);
            }
            Event::Eof => {
                return match self.path.last() {
                    Some(open) => Err(refuse(format!("the file is truncated: <{}> is not closed", excerpt(open)))),
                    None if self.has_root => Ok(Token::Eof),
                    None => Err(ImportWarning::new(0, "not an XML file: it has no elements")),
                };
            }
            Event::Text(more) => append(&more.xml10_content()),
            Event::CData(more) => append(&more.xml10_content()),
            Event::GeneralRef(name) => append(&resolve(&name)),
            Event::DocType(dtd) if dtd.contains('[') => return Err(refuse("a DTD is not allowed".to_owned())),
            Event::DocType(_) | Event::Decl(_) | Event::PI(_) | Event::Comment(_) => {}
        }
        Ok(Token::Content)
    }
}

fn element_of(tag: &BytesStart, line: u64) -> quick_xml::Result<Element> {
    let mut element = Element { name: tag.local_name().into_inner().to_owned(), line, ..Element::default() };
    for attribute in tag.attributes().take(NODES_MAX) {
        let attribute = attribute?;
        if attribute.key.as_namespace_binding().is_none() {
            let value = attribute.normalized_value(XmlVersion::Implicit1_0).unwrap_or_else(|_| attribute.value.clone());
            element.attributes.push((attribute.key.local_name().into_inner().to_owned(), value.into_owned()));
        }
    }
    Ok(element)
}

/// An unknown entity stays as it was written.
fn resolve(name: &BytesRef) -> String {
    match (name.resolve_char_ref(), quick_xml::escape::resolve_xml_entity(name)) {
        (Ok(Some(character)), _) => character.to_string(),
        (_, Some(text)) => text.to_owned(),
        _ => format!("&{};", &**name),
    }
}

fn explain(error: &quick_xml::Error) -> String {
    match error {
        quick_xml::Error::Io(error) => error.to_string(),
        quick_xml::Error::Encoding(_) => "not UTF-8: name the file's encoding in its XML declaration".to_owned(),
        other => format!("malformed or truncated XML: {:.200}", other.to_string()),
    }
}

fn encoding_of(start: &[u8]) -> Result<&'static Encoding, ImportWarning> {
    match (Encoding::for_bom(start), start) {
        (Some((encoding, _)), _) => return Ok(encoding),
        (_, [b'<', 0, ..]) => return Ok(UTF_16LE),
        (_, [0, b'<', ..]) => return Ok(UTF_16BE),
        _ => {}
    }

    let is_utf8 = match std::str::from_utf8(start) {
        Ok(_) => true,
        // The sample may end in the middle of a character.
        Err(error) => error.error_len().is_none(),
    };
    // Editors save a file as UTF-8 and leave its declaration; text in a code page is hardly ever valid UTF-8.
    if is_utf8 && start.utf8_chunks().any(|chunk| !chunk.valid().is_ascii()) {
        return Ok(UTF_8);
    }

    let label = match quick_xml::Reader::from_reader(start.trim_ascii_start()).read_event() {
        Ok(Event::Decl(declaration)) => declaration.encoding().and_then(Result::ok).map(String::from),
        _ => None,
    };
    let Some(label) = label else { return Ok(if is_utf8 { UTF_8 } else { WINDOWS_1251 }) };
    // A declaration that reads as ASCII is not in UTF-16, whatever it says: `output_encoding` makes that UTF-8.
    let encoding = Encoding::for_label_no_replacement(label.as_bytes()).map(Encoding::output_encoding);
    encoding.ok_or_else(|| ImportWarning::new(1, format!("unknown encoding \"{}\"", excerpt(&label))))
}

/// Counts lines, and stops the parser before it buffers too much.
struct MeteredReader<'a> {
    input: BufReader<Box<dyn Read + 'a>>,
    line: u64,
    bytes: usize,
}

impl Read for MeteredReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.fill_buf()?.read(buffer)?;
        self.consume(count);
        Ok(count)
    }
}

impl BufRead for MeteredReader<'_> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.bytes > ELEMENT_BYTES_MAX {
            return Err(io::Error::other(format!("an element is larger than {} MB", ELEMENT_BYTES_MAX >> 20)));
        }
        self.input.fill_buf()
    }

    fn consume(&mut self, count: usize) {
        self.line += self.input.buffer().iter().take(count).filter(|byte| **byte == b'\n').count() as u64;
        self.bytes += count;
        self.input.consume(count);
    }
}
