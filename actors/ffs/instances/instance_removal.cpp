#include "actors/ffs/instances/instance_removal.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/store/content/changes.hpp"

namespace weir::ffs {

namespace {

/// Its tokens go with the first slice: nobody works on it while it is removed.
status close(const records::reader& state, const stored<instance>& before, transaction_builder& t) {
  WEIR_CHECK(state.each<access_token>([&](const stored<access_token>& token) {
    if (token.value.instance == before.value.id) {
      t.remove(token);
      t.say(event_kind::token_revoked, token.value.name, owner_of(before.value.id));
    }
  }));
  auto closed = before.value;
  closed.deleting = true;
  t.update(before, closed);
  t.say(event_kind::instance_changed, closed.id.value, owner_of(closed.id));
  return {};
}

constexpr std::size_t erased_at_once = 500;

/// Those behind `passed` with which `take` has something to do, at most `most`. It moves up to the first of them.
template <class R, class Id, class Take>
status each_left(const records::reader& state, Id& passed, std::size_t most, Take take) {
  std::size_t taken = 0;
  auto from = records::encode_key(passed);
  auto look = [&](const stored<R>& r) {
    taken += take(r) ? 1 : 0;
    if (taken == 0)
      passed = r.value.id;
    return taken < most;
  };
  return state.each<R>(look, {{}, std::move(from)});
}

/// Any content that it still has.
result<std::optional<content_id>> content_left(const records::reader& state, const owner_id& owner,
                                               content_id& passed) {
  std::optional<content_id> left;
  WEIR_CHECK(each_left<content>(state, passed, 1, [&](const stored<content>& c) {
    if (c.value.owner == owner && c.value.state != content_state::removed)
      left = c.value.id;
    return left.has_value();
  }));
  return left;
}

/// A batch of the records whose keys begin with the instance.
template <class R>
status erase_some(const records::reader& state, const instance_id& of, transaction_builder& t, std::size_t& room) {
  return state.each<R>(
      [&](const stored<R>& r) {
        if (room == 0)
          return false;
        --room;
        t.erase(r.value);
        return true;
      },
      {records::encode_prefix(of), {}});
}

/// What is removed stays as a record for its deals' sake, but what its owner called it does not.
result<transaction_builder> erase_names(const records::reader& state, const owner_id& owner, content_id& passed) {
  transaction_builder t;
  WEIR_CHECK(each_left<content>(state, passed, erased_at_once, [&](const stored<content>& c) {
    if (c.value.owner != owner || (c.value.name.empty() && c.value.bucket_name.empty()))
      return false;
    auto nameless = c.value;
    nameless.name.clear();
    nameless.bucket_name.clear();
    t.update(c, nameless);
    return true;
  }));
  return t;
}

/// Those that wait for contents: no more come. Closing one would make its successor.
result<transaction_builder> erase_open_buckets(const records::reader& state, const owner_id& owner, bucket_id& passed) {
  transaction_builder t;
  WEIR_CHECK(each_left<bucket>(state, passed, erased_at_once, [&](const stored<bucket>& b) {
    if (b.value.owner != owner || b.value.ready != bucket_ready::open)
      return false;
    t.remove(b);
    t.say(event_kind::bucket_collected, b.value.id.value, owner);
    return true;
  }));
  return t;
}

/// Configs, jobs, logs and the rest; an empty transaction when nothing is left.
result<transaction_builder> erase_records(const records::reader& state, const instance_id& of) {
  transaction_builder t;
  auto room = erased_at_once;
  WEIR_CHECK(erase_some<cid_entry>(state, of, t, room));
  WEIR_CHECK(erase_some<job>(state, of, t, room));
  WEIR_CHECK(erase_some<log_line>(state, of, t, room));
  WEIR_CHECK(erase_some<retrieval>(state, of, t, room));
  WEIR_CHECK(erase_some<webhook>(state, of, t, room));
  return t;
}

} // namespace

result<transaction_builder> remove_slice(const records::reader& state, const instance_id& id, epoch now, unix_ms time,
                                         deletion& how) {
  transaction_builder t;
  how.more = false;
  WEIR_TRY(auto before, state.find<instance>(id));
  if (!before)
    return t;
  how.more = true;
  if (!before->value.deleting) {
    WEIR_CHECK(close(state, *before, t));
    return t;
  }
  WEIR_TRY(auto left, content_left(state, owner_of(id), how.contents));
  if (left) {
    // One content a transaction: two of the same bucket both change its record.
    content gone;
    return weir::remove(state, remove_content{owner_of(id), *left, true}, now, time, gone);
  }
  WEIR_TRY(auto names, erase_names(state, owner_of(id), how.names));
  if (!names.empty())
    return names;
  WEIR_TRY(auto buckets, erase_open_buckets(state, owner_of(id), how.buckets));
  if (!buckets.empty())
    return buckets;
  WEIR_TRY(auto rest, erase_records(state, id));
  if (!rest.empty())
    return rest;
  if (!before->value.name.empty()) { // what goes last is kept in the history: it says nothing
    instance bare;
    bare.id = id;
    bare.deleting = true;
    t.update(*before, bare);
    WEIR_CHECK(recovery::require_new_base(state, t)); // an increment would miss what is erased from the journal
    return t;
  }
  how.more = false;
  if (!how.past_erased)
    return t;
  t.remove(*before);
  t.say(event_kind::instance_deleted, id.value);
  WEIR_CHECK(recovery::require_new_base(state, t));
  return t;
}

result<transaction_builder> close_instance(const records::reader& state, const instance_id& id, epoch now,
                                           unix_ms time) {
  WEIR_TRY(auto before, state.find<instance>(id));
  if (!before || before->value.deleting)
    return transaction_builder{};
  deletion begun;
  return remove_slice(state, id, now, time, begun);
}

} // namespace weir::ffs
