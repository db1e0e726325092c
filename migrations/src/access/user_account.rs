//! A person who may sign in to the pages.

use crate::entity::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel, DeriveActiveModelBehavior)]
#[sea_orm(table_name = "user_account")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub name: String,
    pub role: String,
    /// Argon2id in PHC form.
    pub password_hash: String,
    pub enabled: bool,
    /// A JSON array of store codes; `None` for the whole chain.
    pub stores: Option<String>,
    /// The names of the rights to which the role is narrowed, with commas; `None` for all of them.
    pub rights: Option<String>,
}
