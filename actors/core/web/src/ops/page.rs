//! The operator's page: the tree as a table, with a button for every order that makes sense now.

use std::sync::LazyLock;
use std::time::Duration;

use actix_web::http::header;
use actix_web::web::Data;
use actix_web::{HttpRequest, HttpResponse, web};
use askama::Template;
use runtime::clock::Clock;

use super::{OpsState, gone, is_link};
use crate::menu::{MenuGroup, MenuItem};
use crate::page::AppState;
use crate::rights::OperateNode;
use crate::site::{Pages, Site};
use crate::texts::{Localizer, Texts, language_of};
use runtime::dead_letters::DeadLetter;
use runtime::node::{ChildView, Node};
use runtime::stats::ActorStatus;

/// Enough to see a pattern; the rest is in `/ops/dead-letters`.
const LETTERS_SHOWN_MAX: usize = 20;
/// Everything comes from this node; nothing inline runs, nobody may frame it.
const CONTENT_SECURITY: &str = "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; \
                                form-action 'self'; frame-ancestors 'none'; base-uri 'none'";

static TEXTS: LazyLock<Texts> = crate::locales!("ops.ftl");

#[derive(Clone)]
struct OpsPageState;

impl AppState for OpsPageState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

/// Links to this page from a node's menu. Its routes are not the site's: the operator's token opens them too.
pub fn menu_entry() -> Pages {
    Pages::new(
        &[MenuItem { href: "/ops", label: "operations", right: OperateNode, group: MenuGroup::System, position: 99 }],
        Vec::new,
        OpsPageState,
    )
}

#[derive(Template)]
#[template(path = "ops.html")]
struct OpsPage<'a> {
    l10n: Localizer,
    node: &'a Node,
    clock: Clock,
    /// The visitor came from the other pages, and goes back to them to sign out.
    is_user: bool,
    refusal: Option<String>,
    children: &'a [ChildView],
    links: Vec<&'a ChildView>,
    letters: Vec<DeadLetter>,
}

#[derive(Template)]
#[template(path = "ops_sign_in.html")]
struct SignInPage {
    l10n: Localizer,
    is_refused: bool,
}

impl OpsPage<'_> {
    fn state(&self, child: &ChildView) -> String {
        child.state.as_ref().map(|state| format!("{state:#}")).unwrap_or_default()
    }

    fn orders(&self, child: &ChildView) -> &'static [&'static str] {
        match child.status {
            ActorStatus::Waiting => &[],
            ActorStatus::Running | ActorStatus::Busy => &["restart", "pause", "stop"],
            ActorStatus::Paused => &["resume", "restart", "stop"],
            ActorStatus::Stopped | ActorStatus::Failed => &["start"],
            ActorStatus::Starting | ActorStatus::Stuck | ActorStatus::Restarting => &["restart", "stop"],
        }
    }

    /// Returns the question to ask before an order that interrupts work.
    fn question(&self, child: &ChildView, order: &str) -> Option<String> {
        let question = self.l10n.find_with(&format!("ops-sure-{order}"), [("actor", child.path.as_str().into())])?;
        let cuts_link = is_link(child) && order != "pause";
        Some(if cuts_link { format!("{question} {}", self.l10n.tr("ops-cuts-link")) } else { question })
    }

    fn summary(&self) -> String {
        let uptime = self.duration(self.node.uptime());
        self.l10n.tr_with("ops-summary", [("uptime", uptime.into()), ("actors", self.children.len().into())])
    }

    fn oldest(&self, child: &ChildView) -> String {
        self.duration(Duration::from_millis(child.oldest_age_ms))
    }

    fn rate(&self, child: &ChildView) -> String {
        self.l10n.number(&format!("{:.1}", child.rates.handled_per_s))
    }

    fn time(&self, letter: &DeadLetter) -> String {
        let at = self.clock.local(letter.at_ms);
        format!("{} {}", self.l10n.day(at.date_naive()), at.format("%H:%M:%S"))
    }

    fn duration(&self, duration: Duration) -> String {
        let seconds = duration.as_secs();
        let (key, n, rest) = match seconds {
            0 => ("ops-milliseconds", duration.subsec_millis().into(), 0),
            1..60 => ("ops-seconds", seconds, 0),
            60..3600 => ("ops-minutes", seconds / 60, seconds % 60),
            3600..86_400 => ("ops-hours", seconds / 3600, seconds / 60 % 60),
            _ => ("ops-days", seconds / 86_400, seconds / 3600 % 24),
        };
        self.l10n.tr_with(key, [("n", n.into()), ("rest", rest.into())])
    }
}

pub(super) async fn show(request: HttpRequest, state: web::Data<OpsState>) -> HttpResponse {
    render(&request, &state, None).await
}

/// The page; after an order that does not exist, or to an unknown actor, `refused` names it.
pub(super) async fn render(request: &HttpRequest, state: &OpsState, refused: Option<String>) -> HttpResponse {
    let Some(tree) = state.node.inspect().await else { return gone() };
    let l10n = Localizer::new(&TEXTS, language_of(request)).for_page();
    let page = OpsPage {
        l10n,
        refusal: refused.map(|order| l10n.tr_with("ops-no-such-order", [("order", order.into())])),
        node: &state.node,
        is_user: super::access::user_name(request).is_some(),
        // A till has no site, and so no record to follow here.
        clock: request.app_data::<Data<Site>>().map(|site| site.clock.clone()).unwrap_or_default(),
        children: &tree.children,
        links: tree.children.iter().filter(|child| is_link(child)).collect(),
        letters: state.node.dead_letters().newest().into_iter().rev().take(LETTERS_SHOWN_MAX).collect(),
    };
    html(if page.refusal.is_some() { HttpResponse::NotFound() } else { HttpResponse::Ok() }, &page)
}

/// The sign-in form; `is_refused` after a wrong token.
pub(super) fn sign_in(request: &HttpRequest, is_refused: bool) -> HttpResponse {
    html(HttpResponse::Unauthorized(), &SignInPage { l10n: Localizer::new(&TEXTS, language_of(request)), is_refused })
}

pub(super) async fn style() -> HttpResponse {
    HttpResponse::Ok().content_type("text/css; charset=utf-8").body(include_str!("../../assets/ops.css"))
}

pub(super) async fn script() -> HttpResponse {
    HttpResponse::Ok().content_type("text/javascript; charset=utf-8").body(include_str!("../../assets/ops.js"))
}

fn html(mut answer: actix_web::HttpResponseBuilder, page: &impl Template) -> HttpResponse {
    match page.render() {
        Ok(text) => answer
            .content_type("text/html; charset=utf-8")
            .insert_header((header::CONTENT_SECURITY_POLICY, CONTENT_SECURITY))
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .insert_header((header::X_CONTENT_TYPE_OPTIONS, "nosniff"))
            .insert_header((header::REFERRER_POLICY, "same-origin"))
            .body(text),
        Err(error) => {
            tracing::error!(%error, "page not rendered");
            HttpResponse::InternalServerError().body("The page could not be drawn; the log of the node says why.")
        }
    }
}
