//! Adds children to a running node, and removes them again. Each such child is alone in its group.

use actix::prelude::{Context, Handler, MessageResult, ResponseFuture};

use super::child::{ChildEntry, ChildGroup};
use super::requests::{AddChild, RemoveChild};
use super::{Supervisor, recipients};
use crate::spec::Strategy;

impl Handler<AddChild> for Supervisor {
    type Result = MessageResult<AddChild>;

    fn handle(&mut self, message: AddChild, context: &mut Context<Supervisor>) -> MessageResult<AddChild> {
        let child = (message.build)();
        let slot = child.slot.clone();
        if self.is_shutting_down || self.index_by_path.contains_key(&slot.path) {
            return MessageResult(None);
        }

        let group = ChildGroup::new(message.group, Strategy::OneForOne);
        let index = self.entries.iter().position(|entry| entry.is_removed).unwrap_or(self.entries.len());
        if let Some(vacant) = self.entries.get_mut(index) {
            self.groups[vacant.group] = group;
            // A start that was planned for the removed child must stay void.
            *vacant = ChildEntry { plan: vacant.plan, ..ChildEntry::new(child, vacant.group) };
        } else {
            self.entries.push(ChildEntry::new(child, self.groups.len()));
            self.groups.push(group);
        }
        self.index_by_path.insert(slot.path.clone(), index);
        self.entries[index].child.launch(recipients(context));
        slot.stats.sample();
        self.start(index, context);
        self.publish_children();
        MessageResult(Some(slot))
    }
}

impl Handler<RemoveChild> for Supervisor {
    type Result = ResponseFuture<()>;

    fn handle(&mut self, message: RemoveChild, _: &mut Context<Supervisor>) -> ResponseFuture<()> {
        let Some(index) = self.index_by_path.remove(&message.path) else { return Box::pin(async {}) };
        let entry = &mut self.entries[index];
        entry.is_removed = true;
        entry.wake_start_waiters();
        let child = entry.child.clone();
        let permit = entry.permit;
        self.publish_children();
        self.update_group_states();
        Box::pin(async move {
            child.stop_for_good(permit).await;
        })
    }
}

impl Supervisor {
    pub(crate) fn publish_children(&self) {
        let present = self.entries.iter().filter(|entry| !entry.is_removed);
        self.children.store(Vec::from_iter(present.map(|entry| entry.counters.clone())).into());
    }
}
