//! The health check of a node that keeps the trade: its database must answer.

use std::sync::Arc;

use migrations::database::Database;
use web::ops::Need;

pub fn answering(database: &Database) -> Need {
    let database = database.clone();
    Arc::new(move || {
        let database = database.clone();
        Box::pin(async move { database.answers().await.map_err(|error| format!("the database: {error}")) })
    })
}
