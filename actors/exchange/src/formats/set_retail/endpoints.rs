//! The SOAP services that an ERP calls, at the addresses of a Set Retail server.

use std::fs::File;
use std::io::{BufWriter, Seek, Write};

use actix_web::error::ErrorNotFound;
use actix_web::web::{Data, Payload, block};
use actix_web::{HttpRequest, HttpResponse};
use anyhow::{Context, anyhow};
use sheets::excerpt;
use web::routes::{GuardedRoute, get, post};

use super::{KIND, PURCHASES, REPORTS, ReportNames, SetRetail, push};
use crate::journal::ExchangeState;
use crate::partner::{Exchange, Partner};
use crate::serve;
use crate::soap::wsdl::SoapField::{Attribute, Group, Value};
use crate::soap::wsdl::{SoapField, SoapOperation, SoapService};
use crate::soap::{self, SoapFault};
use crate::xml::{Element, XmlWriter};

const PACKAGE_ID_BYTES_MAX: usize = 100;
const STATUS_ERROR: i8 = -1;
const STATUS_WORKING: i8 = 2;
const STATUS_DONE: i8 = 3;

pub(super) fn routes() -> Vec<GuardedRoute> {
    let mut routes = Vec::new();
    for path in ["/SET-ERPIntegration/{service}", "/SET-ERPIntegration/SET/{service}"] {
        routes.push(get(path, None, |route| route.to(describe)));
        routes.push(post(path, None, |route| route.to(call)));
    }
    routes
}

#[derive(Clone, Copy)]
enum EndpointRole {
    Import { operation: &'static str, field: &'static str },
    Feedback,
    Export,
}

fn service(name: &str) -> Option<(EndpointRole, SoapService)> {
    let import = |operation, field| EndpointRole::Import { operation, field };
    let (role, domain) = match name {
        "WSGoodsCatalogImport" => (import("getGoodsCatalog", "goodsCatalogXML"), "plugins.products"),
        "WSCardsCatalogImport" => (import("getCardsCatalog", "cardsCatalogXML"), "webservice.importing.plugins.cards"),
        "FeedbackWS" => (EndpointRole::Feedback, "feedback"),
        "FiscalInfoExport" => (EndpointRole::Export, "plugins.operday"),
        _ => return None,
    };
    let namespace = format!("http://{domain}.ERPIntegration.crystals.ru/");
    Some((role, SoapService { name: name.to_owned(), namespace, operations: operations(role) }))
}

fn operations(role: EndpointRole) -> Vec<SoapOperation> {
    match role {
        EndpointRole::Import { operation, field } => {
            let input = [Value(field, "base64Binary"), Value("TI", "string")];
            let output = Value("return", "boolean");
            vec![
                soap_operation(operation.to_owned(), &input[..1], output),
                soap_operation(format!("{operation}WithTi"), &input, output),
            ]
        }
        EndpointRole::Feedback => {
            const PACKAGE: &[SoapField] = &[
                Value("description", "string"),
                Attribute("ti", "string"),
                Attribute("status", "int"),
                Attribute("status-message", "string"),
            ];
            const STATUS: SoapField = Group("xmlGetstatus", &[Group("import", PACKAGE)]);
            vec![soap_operation("getPackageStatus".to_owned(), &[STATUS], STATUS)]
        }
        EndpointRole::Export => export_operations(),
    }
}

fn export_operations() -> Vec<SoapOperation> {
    let file = Value("return", "base64Binary");
    let period = [Value("fromDate", "dateTime"), Value("toDate", "dateTime")];
    let day = Value("dateOperDay", "date");
    let purchase = [
        day,
        Value("shopNumber", "string"),
        Value("cashNumber", "long"),
        Value("shiftNumber", "long"),
        Value("purchaseNumber", "long"),
    ];
    let shift = &purchase[..purchase.len() - 1];

    let mut operations = Vec::new();
    for ReportNames { title, .. } in REPORTS {
        let params = if title == PURCHASES.title { purchase.as_slice() } else { shift };
        operations.push(soap_operation(format!("get{title}ByOperDay"), &[day], file));
        operations.push(soap_operation(format!("get{title}ByParams"), params, file));
        operations.push(soap_operation(format!("get{title}ByPeriod"), &period, file));
    }
    operations.push(soap_operation("getFullPurchasesByParams".to_owned(), &purchase, file));
    operations
}

fn soap_operation(name: String, input: &[SoapField], output: SoapField) -> SoapOperation {
    SoapOperation { name, input: input.to_vec(), output: vec![output] }
}

/// A WSDL holds nothing of the chain, and tools fetch it without credentials.
async fn describe(request: HttpRequest, exchange: Data<Exchange>) -> actix_web::Result<HttpResponse> {
    let name = request.match_info().query("service");
    let is_in_use = exchange.partners().iter().any(|partner| partner.settings.format == KIND.name);
    if !is_in_use {
        return Err(no_such_service());
    }
    let service = match service(name) {
        Some((_, service)) => service,
        None => {
            REPORTS.into_iter().map(push::service).find(|service| service.name == name).ok_or_else(no_such_service)?
        }
    };

    let connection = request.connection_info();
    let address = format!("{}://{}{}", connection.scheme(), connection.host(), request.path());
    Ok(soap::response(&mut service.wsdl(&address)))
}

async fn call(request: HttpRequest, payload: Payload) -> actix_web::Result<HttpResponse> {
    let partner = serve::caller(&request, KIND.name)?;
    let (role, service) = service(request.match_info().query("service")).ok_or_else(no_such_service)?;
    let mut body = partner.temp_file()?;
    serve::receive(&partner, payload, &mut body).await?;
    body.rewind()?;
    Ok(answer(&partner, role, &service, body).await.unwrap_or_else(SoapFault::into_response))
}

fn no_such_service() -> actix_web::Error {
    ErrorNotFound("No such service.")
}

async fn answer(
    partner: &Partner,
    role: EndpointRole,
    service: &SoapService,
    body: File,
) -> Result<HttpResponse, SoapFault> {
    let field = if let EndpointRole::Import { field, .. } = role { field } else { "" };
    let mut file = BufWriter::new(partner.temp_file()?);
    let (call, file) = block(move || (soap::read(body, field, &mut file), file.into_inner())).await?;
    let file = file?;
    let call = call.map_err(SoapFault::Client)?;
    if !service.operations.iter().any(|operation| operation.name == call.name) {
        return Err(SoapFault::Client(anyhow!("{} has no operation {}", service.name, excerpt(&call.name))));
    }

    let mut xml = soap::message(&service.namespace, &format!("{}Response", call.name));
    match role {
        EndpointRole::Import { .. } => {
            import(partner, &call, field, file).await?;
            Ok(soap::response(xml.leaf("return", true)))
        }
        EndpointRole::Feedback => feedback(partner, &call, xml).await,
        EndpointRole::Export => export(partner, &call, xml).await,
    }
}

/// A package with an id is applied in the background: the ERP asks for its status.
async fn import(partner: &Partner, call: &Element, field: &str, file: File) -> Result<(), SoapFault> {
    call.child(field).with_context(|| format!("{field} is missing")).map_err(SoapFault::Client)?;
    if let Some(id) = call.text_of("TI").or(call.text_of("ti")) {
        partner.submit(&format!("{field} {id}"), package_id(Some(id))?, file).await?;
        return Ok(());
    }
    let entry = partner.import(field, None, file).await?;
    if entry.state == ExchangeState::Failed {
        return Err(SoapFault::Client(anyhow!(entry.answer)));
    }
    Ok(())
}

fn package_id(id: Option<&str>) -> Result<&str, SoapFault> {
    let id = id.filter(|id| id.len() <= PACKAGE_ID_BYTES_MAX && !id.contains(char::is_control));
    id.ok_or_else(|| {
        SoapFault::Client(anyhow!("the package id (TI) must be text of 1 to {PACKAGE_ID_BYTES_MAX} bytes"))
    })
}

async fn feedback(partner: &Partner, call: &Element, mut xml: XmlWriter) -> Result<HttpResponse, SoapFault> {
    let id = package_id(call.child("xmlGetstatus/import").and_then(|package| package.attribute("ti")))?;
    let entry = partner.import_state(id).await?;
    let status = match entry.as_ref().map(|entry| entry.state) {
        Some(ExchangeState::Waiting | ExchangeState::Working) => STATUS_WORKING,
        Some(ExchangeState::Done | ExchangeState::Repeated) => STATUS_DONE,
        Some(ExchangeState::Failed) | None => STATUS_ERROR,
    };
    xml.open("xmlGetstatus").open("import").attribute("ti", id).attribute("status", status);
    if status == STATUS_DONE {
        // Some clients wait for this word instead of the number.
        xml.attribute("status-message", "correct");
    }
    xml.open("description").text(entry.as_ref().map_or("unknown package", |entry| &entry.answer));
    for (line, reason) in entry.iter().flat_map(|entry| &entry.oddities) {
        xml.text(format!("\nline {line}: {reason}"));
    }
    Ok(soap::response(&mut xml))
}

async fn export(partner: &Partner, call: &Element, mut xml: XmlWriter) -> Result<HttpResponse, SoapFault> {
    let format = partner.options::<SetRetail>().context("the partner has another format")?.clone();
    let report = REPORTS.into_iter().find(|report| call.name.contains(report.title)).context("unknown report")?;
    let (period, filter) = format.read_call(call).map_err(SoapFault::Client)?;
    let batch = partner.period(&period, report.stream).await?;

    let mut plain = BufWriter::new(partner.temp_file()?);
    let mut answer = partner.temp_file()?;
    let answer = block(move || -> anyhow::Result<File> {
        format.write_report(&batch, &filter, &mut plain)?;
        plain.rewind()?;
        soap::attach(&mut xml, "return", plain.get_ref(), &mut answer)?;
        answer.write_all(xml.finish().as_bytes())?;
        answer.rewind()?;
        Ok(answer)
    });
    Ok(HttpResponse::Ok().content_type(soap::CONTENT_TYPE).body(serve::body(answer.await??)))
}
