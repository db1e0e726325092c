//! Asks a server which retail modules it uses. Pages can switch them on and off while it runs.

use std::pin::Pin;
use std::sync::Arc;

use sea_orm::DbErr;

type ModulesFuture = Pin<Box<dyn Future<Output = Result<Vec<String>, DbErr>> + Send>>;
pub type ModuleSource = Arc<dyn Fn() -> ModulesFuture + Send + Sync>;
