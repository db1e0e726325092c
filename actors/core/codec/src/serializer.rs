//! Maps serde's data model to MessagePack. Documents are hashed as written, so these forms must never change.

use std::fmt::Display;

use serde::ser::{self, Serialize, Serializer};

use crate::writer::{ContainerKind, TokenWriter};

/// The value itself refused to be written.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct SerializeError(Box<str>);

impl ser::Error for SerializeError {
    fn custom<T: Display>(message: T) -> SerializeError {
        SerializeError(message.to_string().into())
    }
}

type SerializeResult<T = ()> = Result<T, SerializeError>;

macro_rules! scalars {
    ($($method:ident($type:ty) => $write:ident,)*) => {$(
        fn $method(self, value: $type) -> SerializeResult {
            self.$write(value.into());
            Ok(())
        }
    )*};
}

impl<'a> Serializer for &'a mut TokenWriter {
    type Ok = ();
    type Error = SerializeError;
    type SerializeSeq = OpenContainer<'a>;
    type SerializeMap = OpenContainer<'a>;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    fn is_human_readable(&self) -> bool {
        false
    }

    scalars! {
        serialize_bool(bool) => write_bool,
        serialize_i8(i8) => write_signed,
        serialize_i16(i16) => write_signed,
        serialize_i32(i32) => write_signed,
        serialize_i64(i64) => write_signed,
        serialize_u8(u8) => write_unsigned,
        serialize_u16(u16) => write_unsigned,
        serialize_u32(u32) => write_unsigned,
        serialize_u64(u64) => write_unsigned,
        serialize_f32(f32) => write_f32,
        serialize_f64(f64) => write_f64,
        serialize_str(&str) => write_text,
        serialize_bytes(&[u8]) => write_bytes,
    }

    fn serialize_i128(self, value: i128) -> SerializeResult {
        self.serialize_bytes(&value.to_be_bytes())
    }

    fn serialize_u128(self, value: u128) -> SerializeResult {
        self.serialize_bytes(&value.to_be_bytes())
    }

    fn serialize_char(self, value: char) -> SerializeResult {
        self.serialize_str(value.encode_utf8(&mut [0; 4]))
    }

    fn serialize_none(self) -> SerializeResult {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> SerializeResult {
        value.serialize(self)
    }

    fn serialize_unit(self) -> SerializeResult {
        self.write_nil();
        Ok(())
    }

    fn serialize_unit_struct(self, _name: &str) -> SerializeResult {
        self.write_header(ContainerKind::Array, 0);
        Ok(())
    }

    fn serialize_unit_variant(self, _name: &str, _index: u32, variant: &str) -> SerializeResult {
        self.serialize_str(variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _name: &str, value: &T) -> SerializeResult {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _name: &str,
        _index: u32,
        variant: &str,
        value: &T,
    ) -> SerializeResult {
        self.begin_variant(variant);
        value.serialize(self)
    }

    fn serialize_seq(self, length: Option<usize>) -> SerializeResult<OpenContainer<'a>> {
        Ok(OpenContainer::open(self, ContainerKind::Array, length))
    }

    fn serialize_map(self, length: Option<usize>) -> SerializeResult<OpenContainer<'a>> {
        Ok(OpenContainer::open(self, ContainerKind::Map, length))
    }

    fn serialize_tuple(self, length: usize) -> SerializeResult<Self> {
        self.write_header(ContainerKind::Array, length);
        Ok(self)
    }

    fn serialize_tuple_struct(self, _name: &str, length: usize) -> SerializeResult<Self> {
        self.serialize_tuple(length)
    }

    fn serialize_tuple_variant(self, _name: &str, _index: u32, variant: &str, length: usize) -> SerializeResult<Self> {
        self.begin_variant(variant);
        self.serialize_tuple(length)
    }

    fn serialize_struct(self, _name: &str, length: usize) -> SerializeResult<Self> {
        self.write_header(ContainerKind::Map, length);
        Ok(self)
    }

    fn serialize_struct_variant(
        self,
        name: &'static str,
        _index: u32,
        variant: &str,
        length: usize,
    ) -> SerializeResult<Self> {
        self.begin_variant(variant);
        self.serialize_struct(name, length)
    }
}

/// Tuples and structs know their length in advance, so their fields simply follow the header.
macro_rules! fields {
    ($($trait:ident::$method:ident($($name:ident)?),)*) => {$(
        impl ser::$trait for &mut TokenWriter {
            type Ok = ();
            type Error = SerializeError;

            fn $method<T: Serialize + ?Sized>(&mut self, $($name: &str,)? value: &T) -> SerializeResult {
                $(self.write_text($name);)?
                value.serialize(&mut **self)
            }

            fn end(self) -> SerializeResult {
                Ok(())
            }
        }
    )*};
}

fields! {
    SerializeTuple::serialize_element(),
    SerializeTupleStruct::serialize_field(),
    SerializeTupleVariant::serialize_field(),
    SerializeStruct::serialize_field(name),
    SerializeStructVariant::serialize_field(name),
}

/// An array or a map that is being written. A struct with a flattened field is a map of unknown length.
pub(crate) struct OpenContainer<'a> {
    writer: &'a mut TokenWriter,
    kind: ContainerKind,
    /// Where the header belongs, if the length was not known in advance.
    missing_header_at: Option<usize>,
    length: usize,
}

impl<'a> OpenContainer<'a> {
    fn open(writer: &'a mut TokenWriter, kind: ContainerKind, length: Option<usize>) -> OpenContainer<'a> {
        let missing_header_at = length.is_none().then_some(writer.written().len());
        if let Some(length) = length {
            writer.write_header(kind, length);
        }
        OpenContainer { writer, kind, missing_header_at, length: 0 }
    }

    fn close(self) {
        if let Some(start) = self.missing_header_at {
            self.writer.insert_header(start, self.kind, self.length);
        }
    }
}

impl ser::SerializeSeq for OpenContainer<'_> {
    type Ok = ();
    type Error = SerializeError;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> SerializeResult {
        self.length += 1;
        value.serialize(&mut *self.writer)
    }

    fn end(self) -> SerializeResult {
        self.close();
        Ok(())
    }
}

impl ser::SerializeMap for OpenContainer<'_> {
    type Ok = ();
    type Error = SerializeError;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> SerializeResult {
        self.length += 1;
        key.serialize(&mut *self.writer)
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> SerializeResult {
        value.serialize(&mut *self.writer)
    }

    fn end(self) -> SerializeResult {
        self.close();
        Ok(())
    }
}
