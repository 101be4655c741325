#include "actors/model/datasets/replications.hpp"

#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/ranking.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/grade/copy_grade.hpp"

#include <algorithm>
#include <set>

namespace weir::datasets {

namespace {

records::facts replication_facts(const replication& r) {
  using records::fact;
  return {fact("state", to_string(r.state)), fact("completed", r.completed), fact("total", r.total)};
}

result<std::optional<stored<replication>>> replication_of_dataset(const records::reader& state, const std::string& id) {
  std::optional<stored<replication>> found;
  WEIR_CHECK(state.each<replication>([&](const stored<replication>& r) {
    if (r.value.dataset == id && r.value.state != replication_state::removed)
      found = r;
  }));
  return found;
}

status add_replicas(const records::reader& state, const content_id& id, std::uint32_t index, bool is_index,
                    std::vector<replica>& into) {
  for (std::uint32_t part = 0, parts = 1; part < parts; ++part) {
    WEIR_TRY(auto place, state.get<placement>({id, part}));
    WEIR_TRY(const auto p, state.get<piece>(place.value.piece));
    parts = place.value.parts;
    into.push_back({index + part, is_index, as_exported(std::move(place.value), p.value), p.value.padded_size});
  }
  return {};
}

} // namespace

placement as_exported(placement place, const piece& p) {
  if (p.encrypted) {
    place.root = p.root;
    place.length = p.payload_size;
  }
  return place;
}

result<stored<replication>> find_replication(const records::reader& state, const std::string& name) {
  WEIR_TRY(auto found, state.find<replication>(name.substr(0, 64)));
  if (const auto set = find_dataset(state, name); !found && set) {
    WEIR_TRY(found, replication_of_dataset(state, set->value.id));
  }
  if (!found || found->value.state == replication_state::removed)
    return fail(errc::not_found, "There is no such replication.", name);
  return *std::move(found);
}

status check_replication(const replication& wanted) {
  if (wanted.min_replicas < 1 || wanted.min_replicas > 100)
    return fail(errc::invalid_argument, "`minReplicas` must be between 1 and 100.",
                std::to_string(wanted.min_replicas));
  if (wanted.duration != 0 && (wanted.duration < 180 * epochs_per_day || wanted.duration > 1278 * epochs_per_day))
    return fail(errc::invalid_argument, "`duration` must be between 180d and 1278d.", std::to_string(wanted.duration));
  if (wanted.start_delay != 0 && (wanted.start_delay < 120 || wanted.start_delay > 90 * epochs_per_day))
    return fail(errc::invalid_argument, "`startDelay` must be between 1h and 90d.", std::to_string(wanted.start_delay));
  if (wanted.auction && (wanted.offline || !wanted.criteria.empty() || !wanted.client.empty()))
    return fail(errc::invalid_argument,
                "The auctioneer chooses the providers and pays. Leave out `criteria`, `client` and `offline`.");
  WEIR_CHECK(parse_criteria(wanted.criteria));
  return {};
}

status create_replication(const records::reader& state, const replication& wanted, transaction_builder& t) {
  if (!wanted.dataset.empty()) {
    WEIR_TRY(const auto set, find_dataset(state, wanted.dataset));
    WEIR_TRY(const auto other, replication_of_dataset(state, wanted.dataset));
    if (other)
      return fail(errc::already_exists, "The data set has a replication. Change it with `weir rep update`.",
                  other->value.id);
    t.update(set, set.value); // of two requests at once, the second conflicts
  }
  t.create(wanted).say(event_kind::replication_created, wanted.id, wanted.owner, replication_facts(wanted));
  return {};
}

void update_replication(const stored<replication>& before, const replication& after, event_kind kind,
                        transaction_builder& t) {
  t.update(before, after).say(kind, after.id, after.owner, replication_facts(after));
}

result<std::optional<piece>> piece_in_use(const records::reader& state, const cid& id) {
  WEIR_TRY(const auto p, state.find<piece>(id));
  WEIR_TRY(const auto keys, state.keys<records::piece_contents>(id));
  for (const auto& key : keys) {
    WEIR_TRY(const auto c, state.find<content>(std::get<1>(key)));
    if (p && c && c->value.state != content_state::removed)
      return std::optional{p->value};
  }
  return std::optional<piece>{};
}

status add_replication_car(const records::reader& state, const replication& r, std::uint32_t number,
                           const std::string& path, const stored_car& car, epoch now, transaction_builder& t) {
  WEIR_TRY(const auto known, piece_in_use(state, car.piece));
  if (known && (known->segments != 1 || known->padded_size != car.piece_size))
    return fail(errc::invalid_argument, "The node knows this piece with another size, or as the piece of a bucket.",
                car.piece.text());
  WEIR_TRY(const auto recorded, state.find<piece>(car.piece));
  if (recorded && recorded->value.encrypted && !r.single_deal)
    return fail(errc::invalid_argument, "The file is an encrypted piece of this node. Replicate its data set instead.",
                car.piece.text());
  content made;
  made.id = content_id_for(r.id, car.piece);
  made.owner = r.owner;
  made.name = path.empty() ? car.root.text() + ".car" : path.substr(path.rfind('/') + 1);
  made.cid = car.root;
  made.size = made.dag_size = car.car_size;
  made.blocks = car.blocks;
  made.local = false;
  made.unverified = r.single_deal; // the request only claims the root
  made.created_at = now;
  made.created = r.created;
  t.create(replication_car{r.id, number, made.id, path});
  return add_content(state, made, {made.id, r.id, false}, {&car, 1}, t);
}

result<std::vector<replica>> index_replicas(const records::reader& state, const dataset& set) {
  std::vector<replica> found;
  if (!set.index.empty())
    WEIR_CHECK(add_replicas(state, set.index_content, set.next_generation, true, found));
  return found;
}

result<std::vector<replica>> dataset_replicas(const records::reader& state, const dataset& set) {
  std::vector<replica> found;
  WEIR_TRY(const auto generations, generations_of(state, set.id));
  WEIR_TRY(const auto options, options_of(state, set.id));
  for (const auto& [g, written] : generations) {
    if (!g.done())
      continue;
    placement place{g.content, 0, 1, g.piece, 0, 0, g.car_size, g.root};
    if (options.is_encrypted()) {
      WEIR_TRY(const auto p, state.get<piece>(g.piece));
      place = as_exported(std::move(place), p.value);
    }
    found.push_back({g.index, false, std::move(place), g.piece_size});
  }
  WEIR_TRY(const auto index, index_replicas(state, set));
  found.insert(found.end(), index.begin(), index.end());
  return found;
}

result<std::vector<replica>> replicas_of(const records::reader& state, const replication& r) {
  std::vector<replica> found;
  if (!r.dataset.empty()) {
    WEIR_TRY(const auto set, state.find<dataset>(r.dataset));
    return set ? dataset_replicas(state, set->value) : found;
  }
  status added;
  const auto add = [&](const stored<replication_car>& car) {
    added = add_replicas(state, car.value.content, car.value.number, false, found);
    return added.ok();
  };
  WEIR_CHECK(state.each<replication_car>(add, {records::encode_prefix(r.id), {}}));
  if (!added)
    return added.error();
  return found;
}

result<std::vector<deal>> deals_of(const records::reader& state, const replica& car) {
  WEIR_TRY(const auto all, deals_of_piece(state, car.place.piece));
  auto own = deals_for(car.place.content, all);
  std::ranges::stable_sort(own, {}, &deal::created);
  return own;
}

result<replication_limits> limits_of(const records::reader& state, const std::string& id) {
  WEIR_TRY(auto found, state.find<replication_limits>(id));
  return found ? std::move(found->value) : replication_limits{id};
}

status set_limits(const records::reader& state, replication_limits wanted, transaction_builder& t) {
  std::ranges::sort(wanted.pieces);
  wanted.pieces.erase(std::unique(wanted.pieces.begin(), wanted.pieces.end()), wanted.pieces.end());
  if (wanted.pieces.size() > replication_limits::max_pieces)
    return fail(errc::too_large, "`allowedPieces` can name at most 10,000 pieces.",
                std::to_string(wanted.pieces.size()));
  WEIR_TRY(const auto before, state.find<replication_limits>(wanted.replication));
  if (records::encode(wanted) != records::encode(replication_limits{wanted.replication}))
    before ? t.update(*before, wanted) : t.create(wanted);
  else if (before)
    t.remove(*before);
  return {};
}

result<std::uint64_t> count_live_deals(const records::reader& state, const replication& r) {
  WEIR_TRY(const auto cars, replicas_of(state, r));
  std::set<deal_uuid> live, renewed;
  for (const auto& car : cars) {
    WEIR_TRY(const auto deals, deals_of(state, car));
    for (const auto& d : deals)
      if (grade(d).is_kept()) {
        live.insert(d.uuid);
        renewed.insert(d.replaces);
      }
  }
  std::erase_if(live, [&renewed](const deal_uuid& id) { return renewed.contains(id); });
  return live.size();
}

std::string fill_url_template(std::string url, const std::string& root, const std::string& piece_id) {
  for (const auto& [name, value] :
       {std::pair<std::string_view, std::string_view>{"{PIECE_CID}", piece_id}, {"{DATA_CID}", root}})
    for (auto at = url.find(name); at != std::string::npos; at = url.find(name, at + value.size()))
      url.replace(at, name.size(), value);
  return url;
}

std::string external_url(const replication& r, const cid& root, const cid& piece_id) {
  return r.url_prefix.empty() ? fill_url_template(r.url, root.text(), piece_id.text())
                              : r.url_prefix + "/" + root.text() + ".car";
}

} // namespace weir::datasets
