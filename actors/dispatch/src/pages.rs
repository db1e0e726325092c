//! The feature's routes. Its pages are reached from the reports and from the alarms.

mod deliveries;
mod reports;

use web::page::Ground;
use web::rights::Right::{OperateNode, ViewSales};
use web::routes::{Guarded, get, post};
use web::site::Pages;
use web::texts::Texts;

use crate::saved::Saved;

impl Ground for Saved {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

type Answer = Result<actix_web::HttpResponse, web::refusal::Refusal>;

pub(crate) fn pages(saved: Saved) -> Pages {
    Pages::new(&[], routes, saved)
}

fn routes() -> Vec<Guarded> {
    vec![
        get(reports::PATH, Some(ViewSales), |route| route.to(reports::page)).for_stores(),
        post(reports::PATH, Some(ViewSales), |route| route.to(reports::change)).for_stores(),
        get(deliveries::PATH, Some(OperateNode), |route| route.to(deliveries::page)),
        post(deliveries::PATH, Some(OperateNode), |route| route.to(deliveries::change)),
    ]
}
