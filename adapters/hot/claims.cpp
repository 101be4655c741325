#include "adapters/hot/claims.hpp"

#include "messages/types/varint.hpp"
#include "storage/records/key.hpp"

#include <algorithm>

namespace weir::hot {

namespace {

constexpr const char* table = "hot-claims"; // (layer, CID, instance) → what is kept

using records::durability;
using records::local_mutation;

std::string encode(const claim& c) {
  std::string out;
  put_varint(out, (c.kept ? 1u : 0u) | (c.found ? 2u : 0u) | (c.alone ? 4u : 0u));
  put_varint(out, c.size);
  put_varint(out, static_cast<std::uint64_t>(c.since.value));
  return out;
}

std::optional<claim> decode(std::string_view text) {
  auto in = as_bytes(text);
  auto flags = take_varint(in), size = take_varint(in), since = take_varint(in);
  if (!flags || !size || !since || !in.empty())
    return std::nullopt;
  return claim{*size, unix_ms{static_cast<std::int64_t>(*since)}, (*flags & 1) != 0, (*flags & 2) != 0,
               (*flags & 4) != 0};
}

error unreadable() {
  return fail(errc::corrupt, "A record of the hot layer's pins is corrupt.");
}

} // namespace

std::string claim_book::key(const std::string& layer, const cid& id, const instance_id& who) {
  return records::encode_key(std::tuple<std::string, cid, std::string>{layer, id, who.value});
}

result<std::optional<claim>> claim_book::find(const cid& id, const instance_id& who) const {
  WEIR_TRY(auto value, records_->local_find(table, key(layer_, id, who)));
  if (!value)
    return std::optional<claim>{};
  auto c = decode(*value);
  return c ? result<std::optional<claim>>{c} : result<std::optional<claim>>{unreadable()};
}

status claim_book::each(const std::string& layer, const cid& id, const std::function<void(const claim&)>& visit) const {
  bool readable = true;
  // The key of an empty instance is the prefix of all.
  WEIR_CHECK(
      records_->local_scan(table, {key(layer, id, instance_id{}), {}}, [&](std::string_view, std::string_view value) {
        auto c = decode(value);
        if (c)
          visit(*c);
        return readable = c.has_value();
      }));
  return readable ? status{} : status{unreadable()};
}

result<std::optional<claim>> claim_book::any(const cid& id) const {
  std::optional<claim> out;
  WEIR_CHECK(each(layer_, id, [&](const claim& c) {
    if (!out || c.kept)
      out = c;
  }));
  return out;
}

result<std::size_t> claim_book::count(const cid& id) const {
  std::size_t out = 0;
  WEIR_CHECK(each(layer_, id, [&](const claim&) { ++out; }));
  return out;
}

result<std::optional<claim>> claim_book::beside(const cid& id) const {
  std::optional<claim> out;
  for (const auto& layer : beside_)
    WEIR_CHECK(each(layer, id, [&](const claim& c) { out = c; }));
  return out;
}

result<recorded_use> claim_book::use_in_cluster(const cid& id, const instance_id& leaving) const {
  const auto snapshot = state();
  recorded_use use;
  bool has_members = false;
  WEIR_CHECK(snapshot->scan_raw(table_id::cluster_members, {}, [&](auto&&...) {
    has_members = true;
    return false;
  }));
  if (!has_members)
    return use;
  WEIR_TRY(const auto instances, snapshot->list<ffs::instance>());
  for (const auto& instance : instances) {
    WEIR_TRY(const auto entry, snapshot->find<ffs::cid_entry>({instance.value.id, id}));
    if (!entry || !entry->value.hot.enabled)
      continue;
    const auto& layer = entry->value.hot.layer;
    use.in_layer = use.in_layer || (layer == layer_ && instance.value.id != leaving);
    use.beside = use.beside || std::ranges::find(beside_, layer) != beside_.end();
  }
  return use;
}

status claim_book::put(const cid& id, const instance_id& who, const claim& what) {
  local_mutation m{table, key(layer_, id, who), encode(what)};
  return records_->local_write({&m, 1}, durability::synced);
}

status claim_book::remove(const cid& id, const instance_id& who) {
  local_mutation m{table, key(layer_, id, who), std::nullopt};
  return records_->local_write({&m, 1}, durability::synced);
}

} // namespace weir::hot
