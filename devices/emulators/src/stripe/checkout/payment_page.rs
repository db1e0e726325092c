//! The page on which a buyer pays. It asks for no card, and says that it is a simulation.

use super::CheckoutEmulator;
use super::ledger::{CheckoutStage, KeptCheckout};
use super::server::CheckoutResponse;
use crate::control::escaped;
use crate::http::DeviceRequest;

pub(super) const PAGES: &str = "/pay/";
const STYLE_FILE: &str = "style.css";
const HTML: &str = "text/html; charset=utf-8";

impl CheckoutEmulator {
    /// `name` is the part of the path after [`PAGES`].
    pub(super) async fn serve_page(&self, name: &str, request: &DeviceRequest<'_>) -> CheckoutResponse {
        if name == STYLE_FILE {
            return CheckoutResponse::new("200 OK", "text/css", include_str!("payment_page.css").to_owned());
        }
        let action = form_urlencoded::parse(request.body).find(|(field, _)| field == "action");
        let action = action.filter(|_| request.method == "POST").map(|(_, action)| action).unwrap_or_default();
        // Like Stripe, it gives the shop time to answer the webhook before the buyer is sent back.
        let paid = match action.as_ref() {
            "pay" => self.pay(name).await.ok(),
            "delay" => self.pay_delayed(name).await.ok(),
            _ => None,
        };
        if let Some(success_url) = paid {
            return CheckoutResponse::redirect(success_url);
        }

        let account = self.lock();
        let Ok(session) = account.ledger.session(name) else {
            return CheckoutResponse::new("404 Not Found", HTML, document("<p>There is no such payment.</p>"));
        };
        let step = match session.stage {
            CheckoutStage::Open if action == "decline" => format!("{}{BUTTONS}", alert("The card was declined.")),
            CheckoutStage::Open => BUTTONS.to_owned(),
            CheckoutStage::Expired | CheckoutStage::Failed => alert("This page can no longer be paid."),
            CheckoutStage::Paid | CheckoutStage::Processing => {
                return CheckoutResponse::redirect(session.success_url.clone());
            }
        };
        CheckoutResponse::new("200 OK", HTML, document(&[summary(session), step, way_back(session)].concat()))
    }
}

const BUTTONS: &str = r#"<form method="post">
<button id="pay" name="action" value="pay">Pay</button>
<button id="decline" name="action" value="decline">Try a card that is declined</button>
<button id="delay" name="action" value="delay">Try a slow bank debit</button>
</form>"#;

fn alert(text: &str) -> String {
    format!(r#"<p role="alert">{text}</p>"#)
}

fn summary(session: &KeptCheckout) -> String {
    let lines = session.lines.iter().chain([&session.charge.email]);
    let lines: String = lines.map(|line| format!("<p>{}</p>", escaped(line))).collect();
    format!(r#"<p class="total">{} {}</p>{lines}"#, session.charge.amount, escaped(&session.currency.to_uppercase()))
}

fn way_back(session: &KeptCheckout) -> String {
    let link = |url| format!(r#"<a id="back" href="{}">Back to the shop</a>"#, escaped(url));
    session.cancel_url.as_deref().map(link).unwrap_or_default()
}

fn document(content: &str) -> String {
    format!(
        r#"<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Simulated payment</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="{STYLE_FILE}">
<main><h1>Simulated payment: no money moves</h1>{content}</main>
</html>
"#
    )
}
