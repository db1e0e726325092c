//! A head office, a store and two tills that a script saves, restores, loses and copies.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use db::database::Database;
use domain::ids::TillId;
use link::apply::origin_head;
use link::transport::memory::MemoryHub;
use link::{inbox, outbox};
use migrations::link::recovery;
use sea_orm::{ConnectionTrait, EntityTrait};
use tempfile::TempDir;

use crate::tables::only_files;
use crate::world::{Effects, Server, Till, effects, memory_way, play, store, till_peer, until, upto};

struct ScriptedLinks {
    dir: TempDir,
    /// What is dialled: the head office's, and the store's.
    above: [MemoryHub; 2],
    hq: Option<Server>,
    store: Option<Server>,
    tills: BTreeMap<String, Till>,
    sold: BTreeMap<u32, u64>,
}

/// Play `script`, a step a line:
///
/// - `sell TILL COUNT`, `settle`: everything is everywhere; `acknowledged TILL`: the till has noted that its store has all
/// - `save NODE`, `stop NODE`, `restore NODE` (the database alone), `restore NODE whole` (with its note), `lose NODE`, stopped or not,
///   `start NODE`
/// - `copy TILL`: a second machine with the disk that was saved of the first, called `copy`
/// - `cut NODE`, `mend NODE`: the lines down from a node
/// - `jam NODE`: its recovery cannot finish; `jammed NODE`: it has got that far; `unjam NODE`
/// - `refused NAME WORDS`: the node above says so of it
pub fn check(script: &str) {
    let script = script.to_owned();
    play(async move {
        let mut chain = ScriptedLinks::start().await;
        for line in script.lines().map(str::trim).filter(|line| !line.is_empty()) {
            chain.step(line).await;
        }
    });
}

impl ScriptedLinks {
    async fn start() -> ScriptedLinks {
        let mut chain = ScriptedLinks {
            dir: TempDir::new().unwrap(),
            above: [MemoryHub::new(), MemoryHub::new()],
            hq: None,
            store: None,
            tills: BTreeMap::new(),
            sold: BTreeMap::new(),
        };
        only_files(&chain.dir);
        for node in ["hq", "store", "1", "2"] {
            chain.begin(node).await;
        }
        chain
    }

    async fn step(&mut self, line: &str) {
        let words: Vec<&str> = line.split_whitespace().collect();
        match words[..] {
            ["sell", till, count] => {
                let count: u64 = count.parse().unwrap();
                let seller = &self.tills[till];
                seller.sell(count).await;
                *self.sold.entry(seller.number).or_default() += count;
            }
            ["settle"] => self.settle().await,
            ["acknowledged", till] => {
                until("the till has nothing unsent", async || {
                    let unsent = outbox::unsent(&self.database(till).reader).await.unwrap();
                    (unsent.count == 0, unsent)
                })
                .await;
            }
            ["jam", node] => {
                let jam = "CREATE TRIGGER jam BEFORE DELETE ON recovery BEGIN SELECT RAISE(ABORT, 'jammed'); END";
                self.database(node).writer.execute_unprepared(jam).await.unwrap();
            }
            ["jammed", node] => {
                until("some documents are recovered", async || {
                    let progress = recovery::Entity::find().one(&self.database(node).reader).await.unwrap();
                    (progress.is_some(), progress)
                })
                .await;
            }
            ["unjam", node] => drop(self.database(node).writer.execute_unprepared("DROP TRIGGER jam").await.unwrap()),
            ["save", node] => self.save(node).await,
            ["stop", node] => self.stop(node).await,
            ["start", node] => self.begin(node).await,
            ["restore", node, ref whole @ ..] => {
                self.stop(node).await;
                self.remove(node, !whole.is_empty());
                let saved = self.file(&format!("{node}.saved"));
                std::fs::copy(saved, self.file(&database_name(node))).unwrap();
                self.begin(node).await;
            }
            ["lose", node] => {
                if node == "store" || self.tills.contains_key(node) {
                    self.stop(node).await;
                }
                self.remove(node, true);
                self.begin(node).await;
            }
            ["copy", till] => {
                let other = TempDir::new_in(self.dir.path()).unwrap();
                std::fs::copy(self.file(&format!("{till}.saved")), other.path().join(database_name(till))).unwrap();
                let number = till.parse().unwrap();
                let copy = Till::start(&other, number, token(number), memory_way(&self.above[1])).await;
                let _kept = other.keep();
                self.tills.insert("copy".to_owned(), copy);
            }
            ["cut", node] => self.above[level(node)].down("above"),
            ["mend", node] => self.lines_of(node),
            ["refused", name, ..] => self.refused(name, &words[2..].join(" ")).await,
            ["trust", name] => {
                inbox::trust_another(self.database("store"), &format!("S1/{name}")).await.unwrap();
            }
            ["back", till, count] => {
                let back = self.tills[till].back.0.lock().unwrap().clone();
                assert_eq!(back.len(), count.parse::<usize>().unwrap(), "{back:?} came back");
            }
            _ => panic!("no such step: {line}"),
        }
    }

    async fn begin(&mut self, node: &str) {
        match node {
            "hq" => self.hq = Some(Server::start(&self.dir, &database_name(node)).await),
            "store" => {
                let above: Arc<dyn link::transport::Dial> = memory_way(&self.above[0]);
                let server = Server::start_with(&self.dir, &database_name(node), Effects::default(), Some(above)).await;
                self.store = Some(server);
            }
            till => {
                let number = till.parse().unwrap();
                let started = Till::start(&self.dir, number, token(number), memory_way(&self.above[1])).await;
                self.tills.insert(till.to_owned(), started);
                return;
            }
        }
        self.lines_of(node);
    }

    async fn stop(&mut self, node: &str) {
        let (stopped, database) = match node {
            "hq" => self.hq.take().map(|server| (server.node, server.database)).unwrap(),
            "store" => self.store.take().map(|server| (server.node, server.database)).unwrap(),
            till => self.tills.remove(till).map(|till| (till.node, till.database)).unwrap(),
        };
        if ["hq", "store"].contains(&node) {
            self.above[level(node)].down("above");
        }
        stopped.shutdown().await;
        database.close().await.unwrap();
    }

    fn lines_of(&self, node: &str) {
        let server = if node == "hq" { &self.hq } else { &self.store };
        if let Some(server) = server {
            self.above[level(node)].up("above", server.acceptor());
        }
    }

    fn database(&self, node: &str) -> &Database {
        match node {
            "hq" => &self.hq.as_ref().unwrap().database,
            "store" => &self.store.as_ref().unwrap().database,
            till => &self.tills[till].database,
        }
    }

    async fn save(&self, node: &str) {
        let saved = self.file(&format!("{node}.saved"));
        std::fs::remove_file(&saved).ok();
        let sql = format!("VACUUM INTO '{}'", saved.display());
        self.database(node).writer.execute_unprepared(&sql).await.unwrap();
    }

    fn remove(&self, node: &str, note: bool) {
        let name = database_name(node);
        let stem = name.strip_suffix(".db").unwrap();
        let notes = [format!("{name}.state"), format!("{stem}.state")];
        let files = [name.clone(), format!("{name}-wal"), format!("{name}-shm")].into_iter();
        for file in files.chain(notes.into_iter().filter(|_| note)) {
            std::fs::remove_file(self.file(&file)).ok();
        }
    }

    fn file(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    async fn settle(&self) {
        for (till, sold) in &self.sold {
            for node in ["store", "hq"] {
                let what = format!("{node} knows what till {till} sold");
                let database = self.database(node).clone();
                until(&what, async || {
                    let seen = effects(&database, *till).await;
                    (seen.len() as u64 >= *sold, seen.len())
                })
                .await;
                assert_eq!(effects(&database, *till).await, upto(*sold), "{node}, till {till}");
                let own = self.tills.get(&till.to_string()).or_else(|| self.tills.get("copy"));
                let Some(own) = own else { continue };
                until("the till stands where it is known to", async || {
                    let head = outbox::chain_head(&own.database.reader, &store(), TillId(*till)).await.unwrap();
                    let known = origin_head(&database.reader, &store(), TillId(*till)).await.unwrap();
                    (head == known, (head, known))
                })
                .await;
            }
        }
        for server in [&self.hq, &self.store].into_iter().flatten() {
            assert_eq!(parked(&server.database).await, 0);
        }
    }

    /// The store says it of a till, the head office of the store.
    async fn refused(&self, name: &str, words: &str) {
        let (server, peer) = match name {
            "store" => (&self.hq, "S1".to_owned()),
            till => (&self.store, till_peer(till.parse().unwrap()).name),
        };
        let server = server.as_ref().unwrap();
        until(&format!("{name} is refused: {words}"), async || {
            let status = server.status().await;
            let incident = status.peers.iter().find(|seen| seen.name == peer).and_then(|seen| seen.incident.clone());
            (incident.as_deref().is_some_and(|sentence| sentence.contains(words)), status)
        })
        .await;
    }
}

async fn parked(database: &Database) -> u64 {
    link::inbox::parked::count(&database.reader).await.unwrap()
}

fn token(till: u32) -> &'static str {
    if till == 1 { "one" } else { "two" }
}

fn level(node: &str) -> usize {
    usize::from(node != "hq")
}

fn database_name(node: &str) -> String {
    match node {
        "hq" | "store" => format!("{node}.db"),
        till => format!("till{till}.db"),
    }
}
