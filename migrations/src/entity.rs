//! One file per table. Their shared imports come from here.

use sea_orm::entity::prelude::*;

pub mod account_block;
pub mod account_page;
pub mod account_row;
pub mod account_run;
pub mod account_run_page;
pub mod audit;
pub mod cash_movement;
pub mod closed_day;
pub mod closed_day_till;
pub mod dataset_head;
pub mod dataset_row;
pub mod document_block;
pub mod enrolment;
pub mod inbox_cursor;
pub mod incident;
pub mod licence_state;
pub mod licence_store;
pub mod link_peer;
pub mod link_refusal;
pub mod mark;
pub mod mark_claim;
pub mod node_identity;
pub mod node_key;
pub mod origin_head;
pub mod out_head;
pub mod outbox;
pub mod parked;
pub mod parked_recall;
pub mod parked_receipt;
pub mod peer_incarnation;
pub mod receipt;
pub mod recovery;
pub mod returned_fiscal;
pub mod returned_line;
pub mod sales_customer;
pub mod sales_hour;
pub mod sales_item;
pub mod sales_tender;
pub mod sales_vat;
pub mod scale;
pub mod scale_article;
pub mod session;
pub mod shelf_label;
pub mod shelf_label_head;
pub mod shift;
pub mod till_state;
pub mod user_account;
pub mod void_backlog;
pub mod voided_line;

/// No relations are declared: queries spell out their joins, so an entity needs no code for other tables.
#[derive(Clone, Copy, Debug, EnumIter)]
pub enum Relation {}

impl RelationTrait for Relation {
    fn def(&self) -> RelationDef {
        match *self {}
    }
}
