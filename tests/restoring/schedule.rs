//! A venue is restored from a backup that is older than the changes of its schedule.

use chrono::{Local, TimeDelta};
use messages::v1::till::TillCommand;
use reqwest::Method;
use sandbox::house::seats;
use sandbox::in_system;
use sandbox::management::shows;
use serde_json::json;

use super::checks::soon;
use super::company::Server::Venue;
use super::company::{Company, Mishap, Node, Storage};
use super::trade::{BOOKINGS, SESSIONS, plan, save_row, set_up_venue};

#[test]
#[ignore = "slow"]
fn a_session_that_changed_its_day_hall_and_title_comes_back_with_its_guests() {
    in_system(async {
        let mut company = Company::with_stores(Storage::Files, &[Venue]).await;
        let admin = company.admin(Venue);
        set_up_venue(admin).await;
        company.back_up(Node::Server(Venue));

        let evening = |days| (Local::now().date_naive() + TimeDelta::days(days)).and_hms_opt(19, 0, 0).unwrap();
        let session = plan(admin, evening(7)).await;
        plan(admin, evening(8)).await;
        let till = company.till(Venue);
        till.pay_cash(&soon(async || Ok(till.ask(TillCommand::AddTickets(seats(session, [0]))).await?)).await).await;
        shows(admin, "/tickets/sales?ticket=1-1", "1-1 Adult").await;
        let wish = json!({ "id": uuid::Uuid::now_v7(), "session": session, "name": "Vera", "seats": [[1, ""]] });
        admin.send_json(Method::POST, BOOKINGS, &wish).await;

        save_row(admin, "/halls/0", "drawing", "row=1,seats=5-1,zone=Stalls,section=", &[("name", "Blue")]).await;
        admin.submit("/tickets/calendar", &[("do", "remove"), ("sessions", "2")]).await;
        admin.submit("/tickets/calendar", &[("do", "change"), ("sessions", "1"), ("days", "1"), ("hall", "2")]).await;
        admin.submit("/sessions/1", &[("do", "keep"), ("seats", "0"), ("for", "nobody:"), ("always", "true")]).await;
        for title in ["Hamlet II", "Hamlet, Prince"] {
            let show = [("tab", "shows"), ("shows.name", title), ("shows.minutes", "90"), ("shows.vat", "10")];
            admin.submit("/tickets/setup", &show).await;
        }
        for action in ["block", "replace"] {
            admin.submit("/tickets/sales", &[("do", action), ("ticket", "1-1")]).await;
        }
        let programme = admin.json(SESSIONS).await;
        let keys = admin.json("/api/v1/tickets/keys").await;

        company.restore(Node::Server(Venue), Mishap::Stopped).await;
        let admin = company.admin(Venue);
        shows(admin, "/tickets/sales?ticket=1-1", "reported lost").await;
        assert_eq!(admin.json(SESSIONS).await, programme);
        assert_eq!(admin.json("/sessions/1/seats").await, "bffrs");
        assert_eq!(admin.json("/api/v1/tickets/keys").await, keys);
        assert!(admin.page("/sessions/1").await.contains("1 in every session: 1-5"));
        company.close().await;
    });
}
