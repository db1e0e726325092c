//! A menu of all items and some tables for a restaurant, and a sample hall with sessions for a venue.

mod cafe;

use std::time::Duration;

use anyhow::Context;
use business::setup::{SampleTariff, StoreSamples};
use chrono::{Days, NaiveDateTime, NaiveTime};
use domain::tax::TaxClass;
use domain::validation::ValidationError;
use domain::vat::VatRate;
use runtime::clock::Clock;
use tickets::VenueTime;
use tickets::plan::HallDesign;
use tickets::plan::drawn::{self, DrawnRow};
use tickets::setup::{Show, TicketPrice};
use tickets::tree::TicketServer;
use tickets::venue::Venue;
use tickets::venue::planning::SessionSeries;
use web::site::Site;

const SHOW_MINUTES: u32 = 100;
const RECORDS_DEADLINE: Duration = Duration::from_secs(30);
const RECORDS_POLL_INTERVAL: Duration = Duration::from_millis(50);
const DAYS_PLANNED: u64 = 7;
const SESSION_HOURS: [u32; 3] = [14, 17, 20];

/// `site` is the store server's.
pub(super) async fn add(office: Site, site: Site, samples: StoreSamples) -> anyhow::Result<()> {
    match samples {
        StoreSamples::Restaurant { room, dishes } => cafe::add(&office, &site, room, dishes).await,
        StoreSamples::Venue { hall, zone, show, tax_class, tariffs } => {
            let server = site.app_state::<TicketServer>().context("no ticket server runs")?;
            await_zone(&site).await?;
            let clock = site.clock.clone();
            let sample = SampleVenue { hall, zone, show, tax_class, tariffs };
            let planned = server.venue.run(move |venue, now| Ok(sample.plan(venue, now, &clock))).await;
            let planned = planned.map_err(|refusal| anyhow::anyhow!("the venue refused: {}", refusal.code()))?;
            planned.map_err(|invalid| anyhow::anyhow!("the sample venue is not valid: {}", invalid.key))
        }
    }
}

/// A store server that has just started does not know its time zone yet, and sessions are planned by it.
async fn await_zone(site: &Site) -> anyhow::Result<()> {
    let arrived = async {
        while site.directory().business.is_none() {
            tokio::time::sleep(RECORDS_POLL_INTERVAL).await;
        }
    };
    tokio::time::timeout(RECORDS_DEADLINE, arrived).await.context("the store has not received its records")
}

struct SampleVenue {
    hall: String,
    zone: String,
    show: String,
    tax_class: Option<TaxClass>,
    tariffs: Vec<SampleTariff>,
}

impl SampleVenue {
    fn plan(self, venue: &mut Venue, now: VenueTime, clock: &Clock) -> Result<(), ValidationError> {
        if !venue.timetable().halls().is_empty() {
            return Ok(());
        }
        let rows = DrawnRow {
            row: "1-6".to_owned(),
            seats: "1-12".to_owned(),
            zone: self.zone.clone(),
            section: String::new(),
        };
        let drawing = vec![rows];
        let design = HallDesign { name: self.hall, draft: drawn::draw(&drawing)?, drawing, ..HallDesign::default() };
        let hall = venue.put_hall(None, design, now)?;

        let scale = self.zone;
        let price = |tariff: SampleTariff| TicketPrice {
            scale: scale.clone(),
            tariff: tariff.name,
            price: tariff.price,
            ..TicketPrice::default()
        };
        let mut setup = tickets::setup::VenueSetup::clone(&venue.programme().setup);
        setup.prices.extend(self.tariffs.into_iter().map(price));
        setup.shows.push(Show {
            id: 0,
            details: Default::default(),
            name: self.show.clone(),
            minutes: SHOW_MINUTES,
            vat: self.tax_class.as_ref().map_or(VatRate::None, TaxClass::rate),
            tax_class: self.tax_class.map(|class| class.id),
            age: None,
            certificate: String::new(),
            rules: String::new(),
        });
        venue.put_setup(setup, now)?;

        let starts = session_starts(now);
        venue.plan(SessionSeries { show: self.show, hall, scale, series: String::new(), starts }, now, clock).map(drop)
    }
}

fn session_starts(now: VenueTime) -> Vec<NaiveDateTime> {
    let mut starts = Vec::new();
    for days_ahead in 0..DAYS_PLANNED {
        let day = now.date_naive() + Days::new(days_ahead);
        let times = SESSION_HOURS.into_iter().filter_map(|hour| NaiveTime::from_hms_opt(hour, 0, 0));
        starts.extend(times.map(|time| day.and_time(time)));
    }
    starts.retain(|start| *start > now.naive_local());
    starts
}
