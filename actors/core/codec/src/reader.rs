//! Splits MessagePack into tokens. Nothing here depends on the type that is read, so it is compiled once.

use std::fmt::Display;

use rmp::Marker;
use serde::de::{Error as _, Expected, Unexpected};

/// Arrays, maps and variants may lie this deep inside each other. Each level takes room on the stack.
const DEPTH_MAX: u32 = 256;

/// Says why bytes are not a value of the wanted type.
#[derive(Debug, thiserror::Error)]
#[error(transparent)]
// One pointer keeps results small, and with them the code that passes errors up.
pub struct DecodeError(Box<DecodeFailure>);

#[derive(Debug, thiserror::Error)]
enum DecodeFailure {
    #[error("it ends in the middle of a value")]
    Truncated,
    #[error("it has a byte that MessagePack does not use")]
    ReservedMarker,
    #[error("it has text that is not UTF-8")]
    InvalidText,
    #[error("its values lie more than {DEPTH_MAX} deep")]
    TooDeep,
    #[error("a list has {0} more values than expected")]
    ExtraValues(u32),
    #[error("{0}")]
    Mismatch(String),
}

impl DecodeFailure {
    #[cold]
    fn error(self) -> DecodeError {
        DecodeError(Box::new(self))
    }
}

impl serde::de::Error for DecodeError {
    #[cold]
    fn custom<T: Display>(message: T) -> DecodeError {
        DecodeFailure::Mismatch(message.to_string()).error()
    }
}

#[derive(Clone, Copy)]
pub(crate) enum Token<'de> {
    Nil,
    Bool(bool),
    Unsigned(u64),
    Signed(i64),
    Float(f64),
    Text(&'de str),
    Bytes(&'de [u8]),
    /// This many values follow.
    Array(u32),
    /// This many pairs of a key and a value follow.
    Map(u32),
    /// No message has an extension type, but an unknown field may, and is skipped.
    Extension,
}

impl Token<'_> {
    #[cold]
    pub(crate) fn mismatch(self, expected: &dyn Expected) -> DecodeError {
        let found = match self {
            Token::Nil => Unexpected::Unit,
            Token::Bool(value) => Unexpected::Bool(value),
            Token::Unsigned(number) => Unexpected::Unsigned(number),
            Token::Signed(number) => Unexpected::Signed(number),
            Token::Float(number) => Unexpected::Float(number),
            Token::Text(text) => Unexpected::Str(text),
            Token::Bytes(bytes) => Unexpected::Bytes(bytes),
            Token::Array(_) => Unexpected::Seq,
            Token::Map(_) => Unexpected::Map,
            Token::Extension => Unexpected::Other("an extension type"),
        };
        DecodeError::invalid_type(found, expected)
    }
}

/// Names a field or a variant.
pub(crate) enum Identifier<'de> {
    Name(&'de str),
    Position(u64),
}

pub(crate) struct TokenReader<'de> {
    rest: &'de [u8],
    /// The next token is this number, which has no marker in the input. See [`CollectionLayout`].
    implied: Option<u32>,
    /// The next identifier is probably one of these, and most likely the first.
    expected_names: &'static [&'static str],
    depth: u32,
}

impl<'de> TokenReader<'de> {
    pub(crate) fn new(bytes: &'de [u8]) -> TokenReader<'de> {
        TokenReader { rest: bytes, implied: None, expected_names: &[], depth: 0 }
    }

    pub(crate) fn token(&mut self) -> Result<Token<'de>, DecodeError> {
        if let Some(number) = self.implied.take() {
            return Ok(Token::Unsigned(number.into()));
        }
        let [first] = self.fixed()?;
        let marker = Marker::from_u8(first);
        Ok(match marker {
            Marker::Null => Token::Nil,
            Marker::False => Token::Bool(false),
            Marker::True => Token::Bool(true),
            Marker::FixPos(number) => Token::Unsigned(number.into()),
            Marker::U8 => Token::Unsigned(u8::from_be_bytes(self.fixed()?).into()),
            Marker::U16 => Token::Unsigned(u16::from_be_bytes(self.fixed()?).into()),
            Marker::U32 => Token::Unsigned(u32::from_be_bytes(self.fixed()?).into()),
            Marker::U64 => Token::Unsigned(u64::from_be_bytes(self.fixed()?)),
            Marker::FixNeg(number) => Token::Signed(number.into()),
            Marker::I8 => Token::Signed(i8::from_be_bytes(self.fixed()?).into()),
            Marker::I16 => Token::Signed(i16::from_be_bytes(self.fixed()?).into()),
            Marker::I32 => Token::Signed(i32::from_be_bytes(self.fixed()?).into()),
            Marker::I64 => Token::Signed(i64::from_be_bytes(self.fixed()?)),
            Marker::F32 => Token::Float(f32::from_be_bytes(self.fixed()?).into()),
            Marker::F64 => Token::Float(f64::from_be_bytes(self.fixed()?)),
            Marker::FixStr(length) => Token::Text(text_of(self.bytes(length.into())?)?),
            Marker::Str8 | Marker::Str16 | Marker::Str32 => {
                let length = self.length(marker)?;
                Token::Text(text_of(self.bytes(length)?)?)
            }
            Marker::Bin8 | Marker::Bin16 | Marker::Bin32 => {
                let length = self.length(marker)?;
                Token::Bytes(self.bytes(length)?)
            }
            Marker::FixArray(length) => Token::Array(length.into()),
            Marker::Array16 | Marker::Array32 => Token::Array(self.length(marker)?),
            Marker::FixMap(length) => Token::Map(length.into()),
            Marker::Map16 | Marker::Map32 => Token::Map(self.length(marker)?),
            Marker::FixExt1 => self.extension(1)?,
            Marker::FixExt2 => self.extension(2)?,
            Marker::FixExt4 => self.extension(4)?,
            Marker::FixExt8 => self.extension(8)?,
            Marker::FixExt16 => self.extension(16)?,
            Marker::Ext8 | Marker::Ext16 | Marker::Ext32 => {
                let length = self.length(marker)?;
                self.extension(length)?
            }
            Marker::Reserved => return Err(DecodeFailure::ReservedMarker.error()),
        })
    }

    /// Takes the next token if it is nil.
    pub(crate) fn take_nil(&mut self) -> bool {
        let is_nil = self.peek() == Some(Marker::Null);
        if is_nil {
            self.rest = &self.rest[1..];
        }
        is_nil
    }

    /// Reads a value without content. A struct without fields is written as an empty array.
    pub(crate) fn unit(&mut self) -> Result<(), DecodeError> {
        match self.token()? {
            Token::Nil | Token::Array(0) => Ok(()),
            other => Err(other.mismatch(&"no value")),
        }
    }

    /// Reads a number of 128 bits. MessagePack has none, so it is written as 16 bytes.
    pub(crate) fn wide_number(&mut self) -> Result<i128, DecodeError> {
        let token = self.token()?;
        let number = match token {
            Token::Unsigned(number) => Some(number.into()),
            Token::Signed(number) => Some(number.into()),
            Token::Bytes(bytes) => bytes.try_into().ok().map(i128::from_be_bytes),
            _ => None,
        };
        number.ok_or_else(|| token.mismatch(&"a number of 128 bits"))
    }

    pub(crate) fn identifier(&mut self) -> Result<Identifier<'de>, DecodeError> {
        // Names are most of a body. Comparing with a known one is quicker than checking that it is UTF-8.
        if let Some(Marker::FixStr(length)) = self.peek()
            && let Some((found, rest)) = self.rest[1..].split_at_checked(length.into())
            && let Some(name) = self.expected_names.iter().find(|name| name.as_bytes() == found)
        {
            self.rest = rest;
            return Ok(Identifier::Name(name));
        }
        match self.token()? {
            Token::Text(name) => Ok(Identifier::Name(name)),
            Token::Bytes(name) => Ok(Identifier::Name(text_of(name)?)),
            Token::Unsigned(position) => Ok(Identifier::Position(position)),
            other => Err(other.mismatch(&"the name of a field or a variant")),
        }
    }

    /// Skips one value with all that it holds.
    pub(crate) fn skip(&mut self) -> Result<(), DecodeError> {
        let mut tokens_left: u64 = 1;
        while tokens_left > 0 {
            let inside = match self.token()? {
                Token::Array(length) => u64::from(length),
                Token::Map(length) => 2 * u64::from(length),
                _ => 0,
            };
            tokens_left = (tokens_left - 1).saturating_add(inside);
        }
        Ok(())
    }

    /// Begins a list. Other programs may write a list of bytes as a binary string.
    pub(crate) fn list(&mut self) -> Result<Collection<'_, 'de>, DecodeError> {
        if let Some(marker @ (Marker::Bin8 | Marker::Bin16 | Marker::Bin32)) = self.peek() {
            self.rest = &self.rest[1..];
            let length = self.length(marker)?;
            return self.enter(length, CollectionLayout::Binary);
        }
        match self.token()? {
            Token::Array(length) => self.enter(length, CollectionLayout::Plain),
            other => Err(other.mismatch(&"a list")),
        }
    }

    /// Begins a struct with these fields.
    pub(crate) fn fields(
        &mut self,
        name: &str,
        fields: &'static [&'static str],
    ) -> Result<Collection<'_, 'de>, DecodeError> {
        match self.token()? {
            Token::Map(length) => self.enter(length, CollectionLayout::Named(fields)),
            Token::Array(length) if length as usize <= fields.len() => self.enter(length, CollectionLayout::Positional),
            other => Err(other.mismatch(&format!("struct {name}").as_str())),
        }
    }

    /// Begins a variant: either a map from its name to its one value, or its name alone.
    pub(crate) fn variant(&mut self, name: &str) -> Result<Collection<'_, 'de>, DecodeError> {
        if !matches!(self.peek(), Some(Marker::FixMap(_) | Marker::Map16 | Marker::Map32)) {
            return self.enter(0, CollectionLayout::Plain);
        }
        match self.token()? {
            Token::Map(1) => self.enter(1, CollectionLayout::Plain),
            other => Err(other.mismatch(&name)),
        }
    }

    pub(crate) fn enter(&mut self, length: u32, layout: CollectionLayout) -> Result<Collection<'_, 'de>, DecodeError> {
        if self.depth == DEPTH_MAX {
            return Err(DecodeFailure::TooDeep.error());
        }
        // Every value takes a byte at least, so a false length never makes anybody reserve much memory.
        if length as usize > self.rest.len() {
            return Err(DecodeFailure::Truncated.error());
        }
        self.depth += 1;
        Ok(Collection { reader: self, length, taken: 0, layout })
    }

    fn peek(&self) -> Option<Marker> {
        self.rest.first().filter(|_| self.implied.is_none()).map(|byte| Marker::from_u8(*byte))
    }

    /// Reads the length that follows `marker`.
    fn length(&mut self, marker: Marker) -> Result<u32, DecodeError> {
        Ok(match marker {
            Marker::Str8 | Marker::Bin8 | Marker::Ext8 => u8::from_be_bytes(self.fixed()?).into(),
            Marker::Str16 | Marker::Bin16 | Marker::Ext16 | Marker::Array16 | Marker::Map16 => {
                u16::from_be_bytes(self.fixed()?).into()
            }
            _ => u32::from_be_bytes(self.fixed()?),
        })
    }

    fn extension(&mut self, length: u32) -> Result<Token<'de>, DecodeError> {
        let [_type] = self.fixed()?;
        self.bytes(length)?;
        Ok(Token::Extension)
    }

    fn bytes(&mut self, length: u32) -> Result<&'de [u8], DecodeError> {
        self.rest.split_off(..length as usize).ok_or_else(|| DecodeFailure::Truncated.error())
    }

    fn fixed<const LENGTH: usize>(&mut self) -> Result<[u8; LENGTH], DecodeError> {
        let (bytes, rest) = self.rest.split_first_chunk().ok_or_else(|| DecodeFailure::Truncated.error())?;
        self.rest = rest;
        Ok(*bytes)
    }
}

fn text_of(bytes: &[u8]) -> Result<&str, DecodeError> {
    str::from_utf8(bytes).map_err(|_| DecodeFailure::InvalidText.error())
}

/// The rarer forms of a collection are presented as the usual ones, so that a type needs code for only one.
#[derive(Clone, Copy)]
pub(crate) enum CollectionLayout {
    Plain,
    /// A map has these keys, usually in this order.
    Named(&'static [&'static str]),
    /// An array is presented as a map from positions to values.
    Positional,
    /// A binary string is presented as an array of numbers.
    Binary,
}

/// An array or a map that is being read.
pub(crate) struct Collection<'a, 'de> {
    pub(crate) reader: &'a mut TokenReader<'de>,
    length: u32,
    taken: u32,
    layout: CollectionLayout,
}

impl Collection<'_, '_> {
    /// Moves to the next value or pair, and returns whether there is one.
    pub(crate) fn advance(&mut self) -> bool {
        if self.taken == self.length {
            return false;
        }
        match self.layout {
            CollectionLayout::Plain => {}
            CollectionLayout::Named(fields) => {
                self.reader.expected_names = fields.get(self.taken as usize..).unwrap_or_default()
            }
            CollectionLayout::Positional => self.reader.implied = Some(self.taken),
            CollectionLayout::Binary => {
                self.reader.implied = self.reader.rest.split_off_first().map(|byte| u32::from(*byte))
            }
        }
        self.taken += 1;
        true
    }

    pub(crate) fn remaining(&self) -> u32 {
        self.length - self.taken
    }

    /// Moves to the value of a variant that must have one.
    pub(crate) fn expect_value(&mut self) -> Result<(), DecodeError> {
        if self.advance() {
            return Ok(());
        }
        Err(DecodeError::invalid_type(Unexpected::UnitVariant, &"a variant with a value"))
    }

    /// Fails if values were left unread: they would be taken for those that follow the collection.
    pub(crate) fn finish(&self) -> Result<(), DecodeError> {
        match self.remaining() {
            0 => Ok(()),
            extra => Err(DecodeFailure::ExtraValues(extra).error()),
        }
    }
}

impl Drop for Collection<'_, '_> {
    fn drop(&mut self) {
        self.reader.depth -= 1;
    }
}
