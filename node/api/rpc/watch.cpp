#include "node/api/rpc/watch.hpp"

#include "node/api/rpc/generated_schema.hpp"
#include "node/api/rpc/method_names.hpp"
#include "node/api/rpc/outlet.hpp"
#include "node/api/rpc/struct_values.hpp"
#include "node/operations/core/forwarding.hpp"

#include <algorithm>

namespace weir::rpc {

namespace {

constexpr capnp::MessageSize small_call{64, 0}; // words: the message's first segment, not 8 KiB

class outlet final : public outlet_of<log_listener, wire::Watcher::Client, committed_ptr> {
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
    const auto view = wish_.filter.view_of(t);
    if (!view || (view->events.empty() && !wish_.all_records))
      return;
    auto call = client_.changedRequest(small_call);
    auto to = call.initTransaction();
    to.setPrevious(std::exchange(told_, t.rev).value);
    write(to, *view);
    ++unanswered_;
    tasks_.add(call.send().ignoreResult().then([this] {
      --unanswered_;
      pump();
    }));
  }

  void write(wire::Transaction::Builder to, const api::transaction_view& t) const;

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

void write_change(wire::Change::Builder to, const api::record_change& change, bool with_view) {
  to.setTable(change.table.c_str());
  to.setKey(change.key.c_str());
  const auto* record = change.record.value.get();
  if (const auto* member = change_member_of(change.record.of))
    member->mapping.write(capnp::toDynamic(to.getRecord()).init(member->field).as<capnp::DynamicStruct>(), record);
  if (!with_view || record == nullptr)
    return;
  KJ_IF_MAYBE (member, record_schema().findFieldByName(member_name(change.table).c_str())) {
    auto view = to.getView().initAs<capnp::DynamicStruct>(record_schema());
    write_struct(view.init(*member).as<capnp::DynamicStruct>(), *change.record.of, record);
  }
}

void outlet::write(wire::Transaction::Builder to, const api::transaction_view& t) const {
  to.setRevision(t.rev.value);
  to.setTime(t.time.value);
  auto events = to.initEvents(static_cast<unsigned>(t.events.size()));
  for (unsigned i = 0; i < events.size(); ++i) {
    const auto& e = t.events[i];
    events[i].setKind(std::string{to_string(e.kind)}.c_str());
    events[i].setSubject(e.subject.c_str());
    events[i].setOwner(e.owner.value.c_str());
    auto facts = events[i].initFacts(static_cast<unsigned>(e.fields.size()));
    for (unsigned f = 0; f < facts.size(); ++f) {
      facts[f].setName(e.fields[f].first.c_str());
      facts[f].setValue(e.fields[f].second.c_str());
    }
  }
  if (!t.changes)
    return;
  auto changes = *t.changes;
  if (!wish_.all_records)
    std::erase_if(changes, [](const api::record_change& c) { return change_member_of(c.record.of) == nullptr; });
  auto list = to.initChanges(static_cast<unsigned>(changes.size()));
  for (unsigned i = 0; i < list.size(); ++i)
    write_change(list[i], changes[i], wish_.all_records);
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
  return promise_of(node, [&] { return api::await_revision({{}, node.node, node.gate}, *wanted); }).ignoreResult();
}

kj::Promise<wire::Subscription::Client> open_watch(session_ptr s, watch_wish wish, wire::Watcher::Client client) {
  auto& node = s->node();
  auto out = std::make_shared<outlet>(std::move(s), std::move(wish), kj::mv(client));
  out->hosted_by(node.spawn_patient(watcher, out));
  wire::Subscription::Client made = kj::heap<subscription<outlet>>(out);
  return revision_applied(node, out->wish().after)
      .then([&node, out] {
        return ask<nothing>(node, node.node->hub, hub_time, atom::watch_v,
                            out->wish().filter.watch_after(out->wish().after), out->self());
      })
      .then([made](nothing) mutable { return kj::mv(made); });
}

} // namespace weir::rpc
