#include "node/api/rpc/watch.hpp"

#include "node/api/rpc/outlet.hpp"
#include "node/operations/core/forwarding.hpp"

#include <algorithm>

namespace weir::rpc {

namespace {

constexpr capnp::MessageSize small_call{64, 0}; // words: the message's first segment, not 8 KiB

class outlet : public outlet_of<log_listener, wire::Watcher::Client, committed_ptr> {
public:
  outlet(session_ptr s, watch_wish wish, wire::Watcher::Client client)
      : outlet_of{std::move(s), kj::mv(client), [this] { pump(); }}, wish_{std::move(wish)}, told_{wish_.after} {}

  const watch_wish& wish() const { return wish_; }

  void take(const log_batch& batch) {
    for (const auto& t : batch.entries)
      waiting_.push_back(t);
    last_word_ = batch.ended;
    owes_credit_ = true;
    pump();
  }

private:
  void pump() {
    if (!ended_)
      if (auto good = session_->valid(); !good)
        end(good.error());
    while (!ended_ && !waiting_.empty() && unanswered_ < wish_.window) {
      auto next = std::move(waiting_.front());
      waiting_.pop_front();
      send(*next);
    }
    if (!ended_ && waiting_.empty())
      ask_for_more();
  }

  void send(const committed& t) {
    std::vector<const event*> shown;
    for (const auto& e : t.events)
      if (wish_.filter.shows(e))
        shown.push_back(&e);
    if (shown.empty())
      return;
    auto call = client_.changedRequest(small_call);
    auto to = call.initTransaction();
    to.setPrevious(std::exchange(told_, t.rev).value);
    write(to, t, shown);
    ++unanswered_;
    tasks_.add(call.send().ignoreResult().then([this] {
      --unanswered_;
      pump();
    }));
  }

  void write(wire::Transaction::Builder to, const committed& t, const std::vector<const event*>& shown) const;

  watch_wish wish_;
  revision told_; ///< the last one that went out; where the watch begins, before
};

/// The member of Change.record that holds a type of record.
struct change_member {
  capnp::StructSchema::Field field;
  struct_mapping mapping;
};

/// Null for the tables that the schema has no member for, and for deletions.
const change_member* change_member_of(const schema::type* record) {
  static const auto members = [] {
    std::map<const schema::type*, change_member> made;
    auto add = [&](const char* name, const schema::type& of) {
      const auto field = capnp::Schema::from<wire::Change::Record>().getFieldByName(name);
      made.emplace(&of, change_member{field, {field.getType().asStruct(), of}});
    };
    add("content", schema::type_of<content>());
    add("bucket", schema::type_of<bucket>());
    add("piece", schema::type_of<piece>());
    add("placement", schema::type_of<placement>());
    add("deal", schema::type_of<deal>());
    add("provider", schema::type_of<provider>());
    return made;
  }();
  const auto found = members.find(record);
  return found == members.end() ? nullptr : &found->second;
}

void outlet::write(wire::Transaction::Builder to, const committed& t, const std::vector<const event*>& shown) const {
  to.setRevision(t.rev.value);
  to.setTime(t.time.value);
  auto events = to.initEvents(static_cast<unsigned>(shown.size()));
  for (unsigned i = 0; i < shown.size(); ++i) {
    events[i].setKind(std::string{to_string(shown[i]->kind)}.c_str());
    events[i].setSubject(shown[i]->subject.c_str());
    events[i].setOwner(shown[i]->owner.value.c_str());
    auto facts = events[i].initFacts(static_cast<unsigned>(shown[i]->fields.size()));
    for (unsigned f = 0; f < facts.size(); ++f) {
      facts[f].setName(shown[i]->fields[f].first.c_str());
      facts[f].setValue(shown[i]->fields[f].second.c_str());
    }
  }
  if (!wish_.filter.with_records)
    return;
  auto changes = wish_.filter.changes_of(t);
  std::erase_if(changes, [](const api::record_change& c) { return change_member_of(c.record.of) == nullptr; });
  auto list = to.initChanges(static_cast<unsigned>(changes.size()));
  for (unsigned i = 0; i < changes.size(); ++i) {
    const auto& member = *change_member_of(changes[i].record.of);
    list[i].setTable(changes[i].table.c_str());
    member.mapping.write(capnp::toDynamic(list[i].getRecord()).init(member.field).as<capnp::DynamicStruct>(),
                         changes[i].record.value.get());
  }
}

struct watcher_state {
  explicit watcher_state(log_listener::pointer) {}
  static constexpr const char* name = "remote-watch";
  std::shared_ptr<outlet> out;
};

log_listener::behavior_type watcher(log_listener::stateful_pointer<watcher_state> self, std::shared_ptr<outlet> out) {
  self->state.out = std::move(out);
  return {[self](const log_batch& batch) { self->state.out->take(batch); }};
}

} // namespace

kj::Promise<void> revision_applied(core& node, std::optional<revision> wanted) {
  if (!wanted || !node.node->cluster)
    return kj::READY_NOW;
  auto begin = [&](const std::shared_ptr<answer_slot<nothing>>& slot) {
    api::await_revision({{}, node.node, node.gate}, *wanted, [slot] { slot->set(nothing{}); });
  };
  return answer_of<nothing>(node, begin).ignoreResult();
}

kj::Promise<wire::Subscription::Client> open_watch(session_ptr s, watch_wish wish, wire::Watcher::Client client) {
  auto& node = s->node();
  auto out = std::make_shared<outlet>(std::move(s), std::move(wish), kj::mv(client));
  out->hosted_by(node.spawn_patient(watcher, out));
  wire::Subscription::Client made = kj::heap<subscription<outlet>>(out);
  return revision_applied(node, out->wish().after)
      .then([&node, out] {
        return ask<nothing>(node, node.node->hub, hub_time, atom::watch_v,
                            open_log_watch{out->wish().after, out->wish().filter.wanted}, out->self());
      })
      .then([made](nothing) mutable { return kj::mv(made); });
}

} // namespace weir::rpc
