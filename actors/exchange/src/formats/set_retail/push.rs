//! Sends reports to the ERP's own SOAP services.

use std::io;

use anyhow::{Context, bail};

use super::ReportNames;
use crate::batch::ExportBatch;
use crate::partner::Partner;
use crate::soap::wsdl::SoapField::Value;
use crate::soap::wsdl::{SoapOperation, SoapService};
use crate::{http, soap};

/// Describes the service that the ERP must offer to receive `report`.
pub(super) fn service(report: ReportNames) -> SoapService {
    let ReportNames { stream, title, .. } = report;
    SoapService {
        name: format!("Set10{title}Service"),
        namespace: format!("http://{stream}.erpi.crystals.ru"),
        operations: vec![SoapOperation {
            name: format!("process{title}WithTI"),
            input: vec![Value("ti", "string"), Value(stream, "base64Binary")],
            output: vec![Value("return", "boolean"), Value("errorCode", "string"), Value("errorMessage", "string")],
        }],
    }
}

/// Only an explicit `true` counts as delivered: a proxy's login page also has status 200.
pub(super) async fn deliver(partner: &Partner, url: &str, batch: &ExportBatch) -> anyhow::Result<String> {
    let SoapService { namespace, operations, .. } = service(ReportNames::of(batch));
    let id = batch.id.to_string();
    let mut xml = soap::message(&namespace, &operations[0].name);
    let mut body = Vec::new();
    soap::attach(xml.leaf("ti", &id), batch.stream, partner.bytes(batch).await?.as_slice(), &mut body)?;
    body.extend(xml.finish().into_bytes());

    let url = if url.ends_with('/') { format!("{url}{}", batch.stream) } else { url.to_owned() };
    let headers = [("Content-Type", soap::CONTENT_TYPE), ("SOAPAction", "\"\""), ("Idempotency-Key", &id)];
    let http::PartnerResponse { status, body } = http::post(partner, &url, &headers, body).await?;

    let answer = soap::read(body.as_slice(), "", &mut io::sink()).with_context(|| format!("HTTP {status}"))?;
    let returned = answer.text_of("return").unwrap_or_default();
    if (200..300).contains(&status) && (returned == "1" || returned.eq_ignore_ascii_case("true")) {
        return Ok(format!("HTTP {status}: accepted"));
    }
    let reason = answer.text_of("errorMessage").or(answer.text_of("faultstring"));
    bail!("HTTP {status}: {:.500}", reason.unwrap_or("the ERP did not return true"))
}
