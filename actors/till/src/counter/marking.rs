//! Asks the marking system and the fiscal device about a marked unit, before it becomes a line.

use devices::fiscal::MarkedUnit;
use devices::permits::PermitAnswer;
use domain::receipt::NewLine;
use domain::rounding::line_amount;
use domain::sale_error::SaleError;
use messages::v1::till::TillError;

use super::{Devices, document};
use crate::till_state::{TillState, refused};

impl Devices {
    /// Puts the permit to sell a marked unit into its line, so that both are committed together. Does nothing for a
    /// line that has no code or has its permit, or on a till without the service.
    pub(crate) async fn ask_permit(&mut self, till_state: &TillState, line: &mut NewLine) -> Result<(), TillError> {
        let unpermitted = line.traits.mark.as_mut().filter(|mark| mark.permit.is_none());
        let Some((service, mark)) = self.permits.as_mut().zip(unpermitted) else { return Ok(()) };
        let answer = service.check(&mark.code).await.map_err(|error| {
            tracing::warn!(till = %till_state.settings.till, %error, "cannot ask for the permit of a marked unit");
            refused(SaleError::NoPermit(error.into()))
        })?;
        let PermitAnswer::Checked { status, permit } = answer else {
            tracing::warn!(till = %till_state.settings.till, "the marking system is in emergency mode: sold unchecked");
            return Ok(());
        };

        let amount = line.amount.unwrap_or_else(|| line_amount(line.price, line.quantity));
        let unit_price = (!line.traits.fiscal.is_part_of_unit).then_some(amount);
        status.check_sale(unit_price, till_state.store_time(till_state.now())).map_err(refused)?;
        mark.permit = Some(Box::new(permit));
        if let Some(price) = unit_price.filter(|_| status.limits_price()) {
            // The permit is for this price, and a later discount would slip under the limit.
            line.set_lawful_price(price);
        }
        Ok(())
    }

    /// Has the fiscal device check the code of a marked unit and keep it for the receipt. If the device cannot check
    /// codes or is offline, the sale continues: it gets the code again with the receipt.
    pub(crate) async fn check_mark(&mut self, till_state: &TillState, line: &NewLine) -> Result<(), TillError> {
        let Some(mark) = line.traits.mark.as_ref().filter(|_| till_state.is_fiscal()) else { return Ok(()) };
        let quantity = document::reported_quantity(&line.traits, line.quantity);
        let unit = MarkedUnit { code: mark.code.clone(), quantity, unit: line.traits.unit };
        match self.fiscal.check_mark(document::kind(till_state.next_kind()), &unit).await {
            Ok(check) if check.is_refused() => Err(refused(SaleError::MarkRefused)),
            Ok(_) => Ok(()),
            Err(error) => {
                tracing::info!(till = %till_state.settings.till, %error, "the fiscal device cannot check a code");
                Ok(())
            }
        }
    }
}
