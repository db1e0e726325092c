//! Receipts that come back from the store after a restore.

use domain::ids::ReceiptId;
use link::document::{Origin, ReceivedDocument};
use link::recovery::{RecoveryError, RestoreDocuments};
use messages::v1::document::Document;
use messages::v1::receipt::Receipt;
use till::TillRestore;
use uuid::Uuid;

use crate::shop::TillRig;

#[test]
fn a_receipt_of_a_copy_comes_back_unless_its_number_was_used_here() {
    TillRig::staffed().run(async |counter| {
        counter.open_shift_as("8", "4321", "0.00").await;
        let own = counter.sale(&[("1", "MILK")], "89.90").await;
        let restore = async |sequence| {
            let receipt = Receipt { uid: ReceiptId(Uuid::now_v7()), sequence, fiscal: None, ..own.clone() };
            let origin = Origin { store: own.store.clone(), till: own.till, sequence, chain: [0; 16] };
            let document = Document::ReceiptClosed(Box::new(receipt));
            let type_id = document.type_id();
            let body = document.to_body();
            let received = ReceivedDocument { id: Uuid::now_v7(), type_id, schema: 1, origin, created_ms: 0, body };
            let transaction = counter.database.begin().await.unwrap();
            TillRestore.restore(&transaction, &[received]).await?;
            Ok::<(), RecoveryError>(transaction.commit().await?)
        };
        let refusal = restore(own.sequence).await.unwrap_err();
        assert!(matches!(refusal, RecoveryError::Forked), "{refusal}");
        restore(own.sequence + 1).await.unwrap();
        assert_eq!(counter.receipts().await.len(), 2);
    });
}
