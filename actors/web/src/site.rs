//! A node as its visitors see it, and the features that bring its pages.

use std::any::Any;
use std::sync::Arc;

use actix_web::web::{Data, ServiceConfig};
use runtime::clock::Clock;

use crate::doors::Visitor;
use crate::layout::Frame;
use crate::live::Viewers;
use crate::page::Ground;
use crate::rights::Right;
use crate::routes::{self, Guarded, Limits};
use crate::sign_in;
use crate::texts::{Texts, Words};

/// A line of the menu; the label is a text of its feature.
#[derive(Clone, Copy)]
pub struct MenuItem {
    pub href: &'static str,
    pub label: &'static str,
    pub right: Right,
}

/// A notice at the top of every page of the node.
#[derive(Clone, Debug)]
pub struct Banner {
    pub text: String,
    /// The feature's line of the menu that says more. It is linked for visitors who may follow it.
    pub href: &'static str,
    /// Red instead of amber.
    pub is_urgent: bool,
}

type BannerSource = Arc<dyn Fn(&Words, &Visitor) -> Option<Banner> + Send + Sync>;
type Share = Arc<dyn Fn(&mut ServiceConfig) + Send + Sync>;

/// The pages of a feature.
#[derive(Clone)]
pub struct Pages {
    menu: &'static [MenuItem],
    texts: &'static Texts,
    routes: fn() -> Vec<Guarded>,
    /// The paths that are open to visitors who are bound to stores.
    for_stores: Vec<&'static str>,
    ground: Arc<dyn Any + Send + Sync>,
    share: Share,
    banner: Option<BannerSource>,
}

impl Pages {
    pub fn new<G: Ground>(menu: &'static [MenuItem], routes: fn() -> Vec<Guarded>, ground: G) -> Pages {
        let ground = Arc::new(ground);
        let data = Data::from(ground.clone());
        let share = move |config: &mut ServiceConfig| {
            config.app_data(data.clone());
        };
        let for_stores = routes().iter().filter(|route| route.is_for_stores).map(|route| route.path).collect();
        Pages { menu, texts: G::texts(), routes, for_stores, ground, share: Arc::new(share), banner: None }
    }

    /// `source` gets the feature's texts. It is called for every page that is drawn, so it must only read memory.
    #[must_use]
    pub fn banner(self, source: impl Fn(&Words, &Visitor) -> Option<Banner> + Send + Sync + 'static) -> Pages {
        Pages { banner: Some(Arc::new(source)), ..self }
    }
}

/// What is around every page of a node.
#[derive(Clone)]
pub struct Site {
    /// What people call the node.
    pub name: Arc<str>,
    pub clock: Clock,
    pub viewers: Viewers,
    features: Arc<[Pages]>,
}

impl Site {
    /// The menu has the lines of the features in their order.
    pub fn new(name: &str, clock: Clock, features: Vec<Pages>) -> Site {
        Site { name: name.into(), clock, viewers: Viewers::default(), features: features.into() }
    }

    /// What a feature's pages are drawn from, if the node has that feature.
    pub fn ground<G: Ground>(&self) -> Option<&G> {
        self.features.iter().find_map(|feature| feature.ground.downcast_ref())
    }

    pub fn frame<'a>(&'a self, title: &'a str, here: &'a str, visitor: &'a Visitor) -> Frame<'a> {
        Frame { title, site: self, here, visitor, live: None }
    }

    /// Addresses and labels of the menu, as far as the visitor may follow them.
    pub fn menu(&self, visitor: &Visitor) -> Vec<(&'static str, String)> {
        let lines = self.features.iter().flat_map(|feature| {
            let words = Words::new(feature.texts, visitor.language);
            let is_open = move |item: &&MenuItem| visitor.stores.is_all() || feature.for_stores.contains(&item.href);
            feature.menu.iter().filter(is_open).map(move |item| (item, words))
        });
        lines
            .filter(|(item, _)| visitor.may(item.right))
            .map(|(item, words)| (item.href, words.say(item.label)))
            .collect()
    }

    pub fn banners(&self, visitor: &Visitor) -> Vec<Banner> {
        let of = |feature: &Pages| feature.banner.as_ref()?(&Words::new(feature.texts, visitor.language), visitor);
        self.features.iter().filter_map(of).collect()
    }

    /// Every route of the pages and of the interface, with its right.
    pub fn routes(&self) -> Vec<Guarded> {
        let of_features = self.features.iter().flat_map(|feature| (feature.routes)());
        sign_in::routes().into_iter().chain(of_features).collect()
    }

    pub fn configure(&self, config: &mut ServiceConfig, limits: Limits) {
        config.app_data(Data::new(self.clone()));
        self.features.iter().for_each(|feature| (feature.share)(config));
        routes::configure(config, self.routes(), limits);
    }
}
