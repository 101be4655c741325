#include "actors/model/datasets/dataset_contents.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/contents/piece_records.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "storage/hash/digest.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/loose_contents.hpp"

#include <algorithm>

namespace weir::datasets {

using records::fact;

result<std::optional<dataset_content>> managed_content(const records::reader& state, const content_id& id) {
  WEIR_TRY(auto found, state.find<dataset_content>(id));
  return found ? std::optional{std::move(found->value)} : std::nullopt;
}

status check_not_managed(const records::reader& state, const content_id& id, std::string_view instead) {
  WEIR_TRY(const auto mark, managed_content(state, id));
  if (!mark)
    return {};
  return fail(errc::precondition, "The content belongs to a data set. " + std::string{instead}, mark->dataset);
}

result<bool> is_unindexed_piece(const records::reader& state, const cid& piece_id) {
  bool unindexed = false;
  const auto visit = [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(const auto mark, managed_content(state, set.sample.id));
    unindexed = mark && !mark->is_index;
    return unindexed;
  };
  WEIR_CHECK(records::each_set_of_piece(state, piece_id, visit));
  return unindexed;
}

content_id content_id_for(const std::string& dataset_id, const cid& stored) {
  auto digest = sha2_256(as_bytes(dataset_id + stored.text()));
  digest[6] = static_cast<std::uint8_t>((digest[6] & 0x0f) | 0x80); // a UUID of version 8
  digest[8] = static_cast<std::uint8_t>((digest[8] & 0x3f) | 0x80);
  auto text = to_hex(bytes_view{digest}.first(16));
  for (const std::size_t dash : {8, 13, 18, 23})
    text.insert(dash, 1, '-');
  return content_id{std::move(text)};
}

piece piece_of(const stored_car& car) {
  piece p;
  p.cid = car.piece;
  p.padded_size = car.piece_size;
  p.payload_size = car.car_size;
  p.root = car.root;
  if (!car.outer_root.empty())
    set_envelope(p, {car.outer_root, car.cipher.header, car.cipher.nonce, car.cipher.pack_size}, car.cipher.seed);
  return p;
}

status add_content(const records::reader& state, content made, const dataset_content& mark,
                   std::span<const stored_car> parts, transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<content>(made.id));
  if (before && before->value.state != content_state::removed && before->value.state != content_state::failed)
    return {};
  made.copies = 0; // a replication raises it
  made.terms.own = true;
  if (!parts.front().outer_root.empty())
    made.encryption = encryption_choice::on;
  for (const auto step : {content_state::stored, content_state::packed})
    reach(made, step, made.created_at, made.created);
  before ? t.update(*before, made) : t.create(made);
  t.put(mark);
  const auto count = static_cast<std::uint32_t>(parts.size());
  for (std::uint32_t i = 0; i < count; ++i) {
    const auto& car = parts[i];
    auto p = piece_of(car);
    p.copies = 0;
    p.local = made.local;
    p.segments = p.contents = 1;
    p.created_at = made.created_at;
    p.created = made.created;
    WEIR_TRY(const auto known, state.find<piece>(p.cid));
    WEIR_TRY(const auto in_use, piece_in_use(state, p.cid));
    // The request for a single deal only claims what its piece is. A later CAR or claim replaces a wrong one.
    if (known && !known->value.local && (!in_use || made.local) && known->value.copies == 0
        && !known->value.encrypted) {
      if (known->value.state != piece_state::retired) // a recovery may have found its copies
        p.state = known->value.state;
      t.update(*known, p).say(event_kind::piece_built, p.cid.text(), {},
                              {fact("bucket", p.bucket), fact("again", true)});
    } else {
      WEIR_CHECK(record_piece(state, p, t));
    }
    WEIR_TRY(const auto placed, state.find<placement>({made.id, i}));
    t.put(placement{made.id, i, count, car.piece, 0, 0, car.car_size, car.root}, placed ? &placed->value : nullptr);
  }
  t.say(event_kind::content_packed, made.id.value, made.owner,
        {fact("piece", parts.back().piece), fact("dataset", mark.dataset)});
  return {};
}

status drop_content(const release_permit& /* permit */, const records::reader& state, const content_id& id, epoch now,
                    unix_ms time, transaction_builder& t) {
  WEIR_TRY(const auto before, state.find<content>(id));
  if (!before || before->value.state == content_state::removed)
    return {};
  WEIR_CHECK(collections::check_no_locks(state, id, time));
  auto after = before->value;
  reach(after, content_state::removed, now, time);
  after.local = after.terms.open = false;
  after.problem = {};
  t.update(*before, after);
  t.say(event_kind::content_removed, id.value, after.owner, {fact("cid", after.cid)});
  return {};
}

result<std::vector<named_car>> cars_named(const records::reader& state, const cid& name) {
  std::vector<records::placement_key> places;
  WEIR_TRY(const auto in_piece, records::loose_keys_of_piece(state, name));
  WEIR_TRY(const auto with_root, state.keys<records::cid_contents>(name));
  places.reserve(in_piece.size() + with_root.size());
  for (const auto& key : in_piece)
    places.emplace_back(std::get<1>(key), std::get<2>(key));
  for (const auto& key : with_root)
    places.emplace_back(std::get<1>(key), 0);
  std::vector<named_car> found;
  for (const auto& key : places) {
    WEIR_TRY(const auto mark, managed_content(state, std::get<0>(key)));
    if (!mark)
      continue;
    WEIR_TRY(const auto c, state.get<content>(mark->content));
    WEIR_TRY(auto place, state.get<placement>(key));
    if (place.value.piece != name && place.value.parts > 1) { // the root of an index is in its last CAR
      WEIR_TRY(place, state.get<placement>({mark->content, place.value.parts - 1}));
    }
    if (c.value.state != content_state::removed)
      found.push_back({std::move(place.value), mark->dataset});
  }
  return found;
}

result<placement> find_car(const records::reader& state, const std::string& dataset_id, const cid& name) {
  WEIR_TRY(const auto cars, cars_named(state, name));
  const auto found = std::ranges::find(cars, dataset_id, &named_car::dataset);
  if (found == cars.end())
    return fail(errc::not_found, "The data set has no CAR with this CID.", name.text());
  return found->place;
}

result<std::vector<dataset_content>> sources_of_piece(const records::reader& state, const cid& piece_id) {
  std::vector<dataset_content> found;
  WEIR_TRY(const auto keys, records::loose_keys_of_piece(state, piece_id));
  for (const auto& key : keys) {
    WEIR_TRY(const auto mark, managed_content(state, std::get<1>(key)));
    if (!mark || mark->is_index)
      continue;
    WEIR_TRY(const auto publication, state.find<dataset_publication>(mark->dataset));
    WEIR_TRY(const auto files, state.find<replication>(mark->dataset));
    if ((publication && publication->value.no_store) || (files && !files->value.path.empty()))
      found.push_back(*mark);
  }
  return found;
}

result<bool> has_car_source(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto sources, sources_of_piece(state, piece_id));
  return !sources.empty();
}

} // namespace weir::datasets
