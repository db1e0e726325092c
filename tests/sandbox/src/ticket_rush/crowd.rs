//! The buyers of a rush. Each wants one seat, and does what a browser would.

use std::cell::Cell;
use std::time::{Duration, Instant};

use futures_util::{StreamExt, stream};
use reqwest::header::{CONTENT_TYPE, LOCATION, ORIGIN};
use reqwest::{Client, RequestBuilder, Response, StatusCode, redirect};
use tickets::plan::SeatNo;
use uuid::Uuid;

use super::TicketRush;
use crate::PATIENCE;

const BUYERS_PER_SEAT: u32 = 2;
/// Further buyers come as these leave. Each takes up to four file descriptors of this process.
const BUYERS_AT_ONCE_MAX: usize = 2_000;
/// One in this many picks a seat, and takes the best one left if that is gone. The others ask for the best at once.
const PICKY_ONE_IN: u32 = 4;
const BUSY_PAUSE: Duration = Duration::from_millis(500);

pub(super) struct RushWinner {
    pub(super) order: Uuid,
    /// The buyer came back to this page from the provider.
    pub(super) page: String,
    pub(super) came: Instant,
    pub(super) served: Instant,
}

pub(super) struct CrowdOutcome {
    pub(super) winners: Vec<RushWinner>,
    pub(super) busy_answers: usize,
}

pub(super) struct RushCrowd {
    rush: TicketRush,
    origin: String,
    form_url: String,
    client: Client,
    busy_answers: Cell<usize>,
    last_sale: Cell<Instant>,
}

async fn redirection(answer: Response) -> String {
    let status = answer.status();
    match answer.headers().get(LOCATION) {
        Some(location) => location.to_str().expect("a URL").to_owned(),
        None => panic!("{status} leads nowhere: {:?}", answer.text().await),
    }
}

/// A connection serves again only after its answer has been read.
async fn read_to_end(mut answer: Response) {
    while answer.chunk().await.expect("a body").is_some() {}
}

impl RushCrowd {
    pub(super) fn new(rush: TicketRush, origin: &str, form_url: String) -> RushCrowd {
        let client = harness::http_client_builder().redirect(redirect::Policy::none()).timeout(PATIENCE);
        let client = client.build().expect("a client");
        RushCrowd {
            rush,
            origin: origin.to_owned(),
            form_url,
            client,
            busy_answers: Cell::new(0),
            last_sale: Cell::new(Instant::now()),
        }
    }

    /// It blocks its thread with a runtime of its own, so that no actor queues behind the buyers' tasks.
    pub(super) fn storm(self) -> CrowdOutcome {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        let buyers = stream::iter(0..self.rush.seats * BUYERS_PER_SEAT).map(|number| self.buy(number));
        let winners =
            runtime.block_on(buyers.buffer_unordered(BUYERS_AT_ONCE_MAX).filter_map(std::future::ready).collect());
        CrowdOutcome { winners, busy_answers: self.busy_answers.get() }
    }

    async fn buy(&self, number: u32) -> Option<RushWinner> {
        let came = Instant::now();
        if self.rush.loads_plan {
            read_to_end(self.get(&self.form_url).await).await;
        }
        let order = uuid::Builder::from_random_bytes(rand::random()).into_uuid();
        let picked = number.is_multiple_of(PICKY_ONE_IN).then(|| self.rush.favourite_seat(number / PICKY_ONE_IN));
        let checkout_url = match self.order(order, number, picked).await {
            None if picked.is_some() => self.order(order, number, None).await?,
            taken => taken?,
        };
        let success_url = redirection(self.post(&checkout_url, "action=pay".to_owned()).await).await;
        let page = self.get(&success_url).await.text().await.expect("a page");
        self.last_sale.set(Instant::now());
        Some(RushWinner { order, page, came, served: Instant::now() })
    }

    /// Returns the URL of the provider's page, or `None` if there is no such seat.
    async fn order(&self, order: Uuid, buyer: u32, seat: Option<SeatNo>) -> Option<String> {
        let seat = seat.map(|seat| seat.to_string()).unwrap_or_default();
        let form = format!("id={order}&email=buyer{buyer}%40example.com&count.Adult=1&seats={seat}");
        let answer = self.post(&self.form_url, form).await;
        if matches!(answer.status(), StatusCode::CONFLICT | StatusCode::UNPROCESSABLE_ENTITY) {
            read_to_end(answer).await;
            return None;
        }
        Some(redirection(answer).await)
    }

    async fn get(&self, url: &str) -> Response {
        self.send(self.client.get(url)).await.error_for_status().expect("the page opens")
    }

    async fn post(&self, url: &str, form: String) -> Response {
        let request = self.client.post(url).header(ORIGIN, &self.origin);
        self.send(request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(form)).await
    }

    /// Tries again while the server is busy or has closed the connection, as long as other buyers get tickets.
    async fn send(&self, request: RequestBuilder) -> Response {
        loop {
            match request.try_clone().expect("its body is in memory").send().await {
                Ok(answer)
                    if !matches!(answer.status(), StatusCode::SERVICE_UNAVAILABLE | StatusCode::REQUEST_TIMEOUT) =>
                {
                    return answer;
                }
                failure => assert!(self.last_sale.get().elapsed() < PATIENCE, "sales have stopped: {failure:?}"),
            }
            self.busy_answers.set(self.busy_answers.get() + 1);
            tokio::time::sleep(BUSY_PAUSE).await;
        }
    }
}
