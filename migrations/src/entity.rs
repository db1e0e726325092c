//! The imports that all entities share.

pub(crate) use sea_orm::entity::prelude::*;

/// No relations are declared: queries spell out their joins, so an entity needs no code for other tables.
#[derive(Clone, Copy, Debug, EnumIter)]
pub enum Relation {}

impl RelationTrait for Relation {
    fn def(&self) -> RelationDef {
        match *self {}
    }
}
