//! JSON schemas of the values that the API writes as a plain string or number.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

use crate::hours::Hours;
use crate::ids::{ItemCode, OperatorNumber, ReceiptId, StoreId, TillId};
use crate::money::{Money, Price};
use crate::quantity::Quantity;
use crate::tax::TaxClassId;
use crate::vat::VatRate;
use crate::zone::Zone;

/// Matches a date and a time without an offset, for which JSON Schema has no format.
pub const LOCAL_TIME_PATTERN: &str = "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}$";

/// An exact amount of money, or an exact quantity.
#[derive(JsonSchema)]
#[schemars(rename = "Decimal", with = "String", extend("pattern" = r"^-?[0-9]+(\.[0-9]+)?$", "examples" = ["89.90"]))]
struct DecimalText;

/// Gives types the schema of what they are written as. A derive would describe how they are kept in memory.
macro_rules! written_as {
    ($written:ty: $($name:ty),+) => {$(
        impl JsonSchema for $name {
            fn inline_schema() -> bool {
                true
            }

            fn schema_name() -> Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(generator: &mut SchemaGenerator) -> Schema {
                generator.subschema_for::<$written>()
            }
        }
    )+};
}

written_as!(DecimalText: Money, Price, Quantity);
written_as!(String: Hours, ItemCode, OperatorNumber, ReceiptId, StoreId, TaxClassId, VatRate, Zone);
written_as!(u32: TillId);

/// Offers stay an open object, so that a new kind of offer does not break generated clients.
pub(crate) fn offer_schema(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": "object", "examples": [{ "off": { "percent": "20" } }] })
}
