#include "actors/store/holdings/pins.hpp"

#include "actors/model/replicas/pins.hpp"
#include "actors/store/holdings/holdings.hpp"
#include "actors/store/holdings/pin_holders.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "actors/store/holdings/unpinned_usage.hpp"
#include "messages/support/log.hpp"
#include "messages/types/ffs.hpp"
#include "messages/types/varint.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"
#include "storage/records/leveldb/local_mark.hpp"

namespace weir {

namespace {

constexpr const char* pins_table = "pins";            // (owner, CID) → what it is
constexpr const char* changing_table = "pin-changes"; // holder → nothing: being made or taken away
constexpr const char* steps_table = "pin-steps";      // what was done to pins of an older Weir → nothing
constexpr const char* parted = "tenants-apart";
constexpr std::string_view tenants = "tenant/"; // before the instance whose own pins they are

using records::durability;
using records::local_mutation;

std::string encode_pin(const pin& p) {
  std::string out;
  put_varint(out, p.recursive ? 1 : 0);
  put_varint(out, static_cast<std::uint64_t>(p.created));
  put_varint(out, p.blocks);
  put_varint(out, p.bytes);
  return out + p.name;
}

result<pin> decode_pin(std::string_view key, std::string_view value) {
  auto bad = fail(errc::corrupt, "The pin record is damaged.");
  auto parts = records::decode_key<std::tuple<std::string, cid>>(key);
  auto rest = as_bytes(value);
  auto recursive = take_varint(rest), created = take_varint(rest);
  auto blocks = take_varint(rest), bytes = take_varint(rest);
  if (!parts || !recursive || !created || !blocks || !bytes)
    return bad;
  pin p{owner_id{std::get<0>(*parts)}, std::get<1>(*parts), *recursive == 1, std::string{as_text(rest)}};
  p.created = static_cast<std::int64_t>(*created);
  p.blocks = *blocks;
  p.bytes = *bytes;
  return p;
}

std::string pin_key(const owner_id& owner, const cid& id) {
  return records::encode_key(std::tuple<std::string, cid>{owner.value, id});
}

content_id holder_of(const owner_id& owner, const cid& id) {
  return content_id{std::string{pin_holder_prefix} + pin_key(owner, id)};
}

} // namespace

owner_id pins_as(const owner_id& caller) {
  auto instance = ffs::instance_of(caller);
  return instance.value.empty() ? caller : owner_id{std::string{tenants} + instance.value};
}

instance_id tenant_of(const owner_id& of_pin) {
  return instance_id{of_pin.value.starts_with(tenants) ? of_pin.value.substr(tenants.size()) : std::string{}};
}

result<pin_list> local_pins_in(const records::record_store& records, const list_pins& wanted) {
  pin_list found;
  status bad;
  auto after = wanted.after.empty() ? std::string{} : pin_key(wanted.after_owner, wanted.after);
  auto prefix = wanted.owner.value.empty() ? std::string{} : records::encode_prefix(wanted.owner.value);
  auto visit = [&](std::string_view key, std::string_view value) {
    auto p = decode_pin(key, value);
    if (!p) {
      bad = p.error();
      return false;
    }
    found.push_back(*std::move(p));
    return found.size() < wanted.limit;
  };
  WEIR_CHECK(records.local_scan(pins_table, {prefix, after}, visit));
  WEIR_CHECK(bad);
  return found;
}

result<std::optional<pin>> find_local_pin(const records::record_store& records, const owner_id& owner, const cid& id) {
  auto key = pin_key(owner, id);
  WEIR_TRY(auto value, records.local_find(pins_table, key));
  if (!value)
    return std::optional<pin>{};
  WEIR_TRY(auto p, decode_pin(key, *value));
  return std::optional{std::move(p)};
}

result<pin_list> pins_in(const records::record_store& records, const list_pins& wanted) {
  const auto state = records.snapshot();
  WEIR_TRY(const bool clustered, cluster::is_clustered(*state));
  return clustered ? cluster::list_cluster_pins(*state, wanted) : local_pins_in(records, wanted);
}

result<std::optional<pin>> find_pin(const records::record_store& records, const owner_id& owner, const cid& id) {
  const auto state = records.snapshot();
  WEIR_TRY(const bool clustered, cluster::is_clustered(*state));
  return clustered ? cluster::find_cluster_pin(*state, owner, id) : find_local_pin(records, owner, id);
}

result<std::optional<pin>> pin_of_holder(const records::record_store& records, const content_id& holder) {
  auto parts = records::decode_key<std::tuple<std::string, cid>>(holder.value.substr(pin_holder_prefix.size()));
  return parts ? find_local_pin(records, owner_id{std::get<0>(*parts)}, std::get<1>(*parts)) : std::optional<pin>{};
}

std::string holder_text(const content_id& holder) {
  if (!is_pin(holder))
    return "content " + holder.value;
  auto parts = records::decode_key<std::tuple<std::string, cid>>(holder.value.substr(pin_holder_prefix.size()));
  return parts ? "the pin of " + std::get<1>(*parts).text() + " by " + std::get<0>(*parts) : "a pin";
}

result<std::vector<content_id>> pin_holders(const records::record_store& records) {
  std::vector<content_id> found;
  WEIR_CHECK(records.local_scan(pins_table, {}, [&](std::string_view key, std::string_view) {
    found.emplace_back(std::string{pin_holder_prefix} + std::string{key});
    return true;
  }));
  return found;
}

namespace {

/// As `pin_set::hold_all`, of what was written long ago: leaves are not read. Says how many blocks are not here.
result<std::uint64_t> hold_pinned(block_ledger& ledger, const pin& p) {
  std::uint64_t lacking = 0;
  const auto holder = holder_of(p.owner, p.cid);
  auto open = [&](const cid& id, std::vector<cid>& links) -> status {
    const bool identity = id.hash_code() == hash_code::identity;
    if (!identity)
      WEIR_CHECK(ledger.hold(holder, id));
    if (!identity && !ledger.blocks().has(id)) {
      ++lacking;
      return {};
    }
    if (id.codec() == codec::raw || !p.recursive)
      return {};
    auto block = ledger.blocks().get(id);
    if (!block || !links_of(id, *block, links))
      ++lacking; // what is below it nobody knows
    return {};
  };
  WEIR_CHECK(walk_dag(p.cid, open));
  WEIR_CHECK(ledger.sync());
  return lacking;
}

} // namespace

status pin_again(records::record_store& records, block_ledger& ledger, pin_copy& copy) {
  WEIR_TRY(const auto known, copy.read());
  pin_copy::pins all;
  WEIR_CHECK(records.local_scan(pins_table, {}, [&](std::string_view key, std::string_view value) {
    all.emplace(key, value);
    return true;
  }));
  WEIR_TRY(const auto mark, records.local_find(records::local_mark_table, records::local_mark));
  const bool whole = mark && mark->empty();
  std::size_t count = 0;
  for (const auto& [key, value] : known) {
    if (whole && all.contains(key))
      continue;
    auto p = decode_pin(key, value);
    if (!p)
      continue; // of no use to anybody
    WEIR_TRY(auto lacking, hold_pinned(ledger, *p));
    local_mutation m{pins_table, key, value};
    WEIR_CHECK(records.local_write({&m, 1}, durability::synced));
    count += all.emplace(key, value).second;
    if (lacking > 0)
      spdlog::error("the pin of {} by {} was restored, but {} of its blocks are missing", p->cid.text(), p->owner.value,
                    lacking);
  }
  if (count > 0)
    spdlog::warn("local tables were lost or truncated: restored {} pins", count);
  if (mark && !whole) {
    local_mutation m{std::string{records::local_mark_table}, std::string{records::local_mark}, std::string{}};
    WEIR_CHECK(records.local_write({&m, 1}, durability::synced));
  }
  return all == known ? status{} : copy.write(all);
}

status restore_member_pins(records::record_store& records, block_ledger& ledger, const std::filesystem::path& file,
                           const std::string& member) {
  WEIR_TRY(const auto mark, records.local_find(records::local_mark_table, records::local_mark));
  const bool whole = mark && mark->empty();
  const auto state = records.snapshot();
  status restored;
  auto restore = [&](const cluster::replica& copy) -> status {
    WEIR_TRY(const auto object, state->find<cluster::replicated_object>(copy.object));
    if (!object || (object->value.pin.external && !ledger.blocks().has(object->value.root)))
      return {};
    const auto& o = object->value;
    const pin p{o.owner, o.root, copy.recursive, o.pin.name, o.created.value, o.pin.blocks, o.size};
    WEIR_CHECK(hold_pinned(ledger, p)); // the tracker fetches the blocks that are missing
    const local_mutation row{pins_table, pin_key(p.owner, p.cid), encode_pin(p)};
    return records.local_write({&row, 1}, durability::lazy);
  };
  auto visit = [&](const stored<cluster::replica>& r) {
    if (r.value.member == member && r.value.state == cluster::replica_state::held)
      restored = restore(r.value);
    return restored.ok();
  };
  if (!whole)
    WEIR_CHECK(state->each<cluster::replica>(visit, {"pin/", {}}));
  WEIR_CHECK(restored);
  if (std::error_code failed; exists(file, failed)) {
    pin_copy copy{file};
    WEIR_CHECK(pin_again(records, ledger, copy));
    std::filesystem::remove(file, failed);
  } else if (mark && !whole) {
    const local_mutation done{std::string{records::local_mark_table}, std::string{records::local_mark}, std::string{}};
    return records.local_write({&done, 1}, durability::synced);
  }
  return {};
}

status pin_set::put(const pin& p) {
  WEIR_CHECK(copy_.put(pin_key(p.owner, p.cid), encode_pin(p)));
  local_mutation m{pins_table, pin_key(p.owner, p.cid), encode_pin(p)};
  WEIR_CHECK(records_->local_write({&m, 1}, durability::synced));
  return uncount_pinned(*records_, p.owner, holder_of(p.owner, p.cid));
}

status pin_set::mark(const content_id& holder, bool changing) {
  local_mutation m{changing_table, holder.value, changing ? std::optional{std::string{}} : std::nullopt};
  return records_->local_write({&m, 1}, changing ? durability::synced : durability::lazy);
}

/// Each block is held first and put then, although it is here: whoever takes
/// it away in between has seen the hold, or the block is written again.
status pin_set::hold_all(const content_id& holder, pin& p, const on_progress& go_on) {
  held_sink sink{*ledger_, holder};
  auto take = [&](const cid& id, bytes_view block) -> status {
    if (go_on)
      WEIR_CHECK(go_on());
    return sink.put(id, block);
  };
  if (p.recursive) {
    WEIR_CHECK(for_each_block(p.cid, ledger_->blocks(), take));
  } else {
    WEIR_TRY(auto block, ledger_->blocks().get(p.cid));
    WEIR_CHECK(take(p.cid, block));
  }
  WEIR_CHECK(sink.commit());
  p.blocks = sink.blocks();
  p.bytes = sink.size();
  return {};
}

result<pin> pin_set::add(const add_pin& wanted, std::int64_t now, const on_progress& go_on) {
  WEIR_TRY(auto known, find_local_pin(*records_, wanted.owner, wanted.cid));
  if (known && known->recursive && !wanted.recursive)
    return fail(errc::precondition, "The CID is already pinned recursively. Remove that pin first.", wanted.cid.text());
  pin p{wanted.owner, wanted.cid, wanted.recursive, wanted.name, known ? known->created : now};
  if (known && known->recursive == p.recursive) {
    p.blocks = known->blocks;
    p.bytes = known->bytes;
    WEIR_CHECK(put(p));
    return p;
  }
  auto holder = holder_of(p.owner, p.cid);
  WEIR_CHECK(mark(holder, true));
  auto done = hold_all(holder, p, go_on);
  if (done)
    done = put(p);
  if (!done)
    (void)undo(p, known);
  (void)mark(holder, false);
  if (!done)
    return done.error();
  return p;
}

result<pin> pin_set::take_over(pin made, const content_id& holder) {
  WEIR_TRY(const auto known, find_local_pin(*records_, made.owner, made.cid));
  if (known && known->recursive && !made.recursive)
    return fail(errc::precondition, "The CID is already pinned recursively. Remove that pin first.", made.cid.text());
  if (known)
    made.created = known->created;
  const auto own = holder_of(made.owner, made.cid);
  WEIR_CHECK(mark(own, true));
  auto done = move_holdings(*records_, holder, own);
  if (done)
    done = ledger_->sync();
  if (done)
    done = put(made);
  if (!done)
    (void)undo(made, known);
  (void)mark(own, false);
  WEIR_CHECK(done);
  return made;
}

status pin_set::undo(const pin& made, const std::optional<pin>& before) {
  if (!before)
    return take_away(made.owner, made.cid);
  WEIR_CHECK(put(*before));
  if (before->recursive)
    return {};
  auto alone = cid::v1(codec::raw, made.cid.multihash()); // without what is below it
  const auto holder = holder_of(made.owner, made.cid);
  WEIR_CHECK(count_unpinned_again(*records_, *ledger_, made.owner, holder));
  WEIR_TRY([[maybe_unused]] auto kept, ledger_->keep_only(holder, alone));
  return uncount_pinned(*records_, made.owner, holder);
}

status pin_set::remove(const remove_pin& wanted) {
  for (const auto& name : names_of(wanted.cid)) { // the pin may have been made with the other version of the CID
    WEIR_TRY(auto known, find_local_pin(*records_, wanted.owner, name));
    if (known)
      return take_away(wanted.owner, name);
  }
  return fail(errc::not_found, "There is no such pin.", wanted.cid.text());
}

status pin_set::take_away(const owner_id& owner, const cid& id) {
  auto holder = holder_of(owner, id);
  WEIR_CHECK(mark(holder, true));
  WEIR_CHECK(copy_.remove(pin_key(owner, id)));
  local_mutation m{pins_table, pin_key(owner, id), std::nullopt};
  WEIR_CHECK(records_->local_write({&m, 1}, durability::synced));
  WEIR_CHECK(count_unpinned_again(*records_, *ledger_, owner, holder));
  WEIR_TRY([[maybe_unused]] auto dropped, ledger_->release(holder));
  return mark(holder, false);
}

status pin_set::settle() {
  std::vector<content_id> changing;
  WEIR_CHECK(records_->local_scan(changing_table, {}, [&](std::string_view key, std::string_view) {
    changing.emplace_back(std::string{key});
    return true;
  }));
  for (auto& holder : changing) {
    auto key = holder.value.substr(std::string_view{pin_holder_prefix}.size());
    WEIR_TRY(auto stands, records_->local_find(pins_table, key));
    if (const auto parts = records::decode_key<std::tuple<owner_id, cid>>(key))
      WEIR_CHECK(stands ? uncount_pinned(*records_, std::get<0>(*parts), holder)
                        : count_unpinned_again(*records_, *ledger_, std::get<0>(*parts), holder));
    if (!stands) {
      WEIR_TRY([[maybe_unused]] auto dropped, ledger_->release(holder));
    }
    WEIR_CHECK(mark(holder, false));
  }
  return {};
}

/// FFS gives its pins no name, and has an entry of each CID of which it may have one.
status pin_set::part_one(const pin& p, const records::reader& state, const on_progress& go_on) {
  WEIR_TRY(auto kept, state.find<ffs::cid_entry>({ffs::instance_of(p.owner), p.cid}));
  if (kept && p.name.empty() && p.recursive)
    return {};
  WEIR_TRY([[maybe_unused]] auto own, add({pins_as(p.owner), p.cid, p.recursive, p.name}, p.created, go_on));
  return kept ? status{} : remove({p.owner, p.cid});
}

status pin_set::part(const records::reader& state, const on_progress& go_on) {
  WEIR_TRY(auto done, records_->local_find(steps_table, parted));
  if (done)
    return {};
  list_pins everybodys;
  everybodys.limit = -1;
  WEIR_TRY(auto all, local_pins_in(*records_, everybodys));
  status failed; // of one: the others are parted all the same, and it is tried again at the next start
  for (auto& p : all)
    if (pins_as(p.owner) != p.owner)
      if (auto one = part_one(p, state, go_on); !one)
        failed = one;
  WEIR_CHECK(failed);
  local_mutation m{steps_table, parted, std::string{}};
  return records_->local_write({&m, 1}, durability::synced);
}

} // namespace weir
