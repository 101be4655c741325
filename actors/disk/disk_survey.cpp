#include "actors/disk/disk_survey.hpp"

#include "actors/buckets/draft.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/deals/replication_round.hpp"
#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/gate/early_release.hpp"
#include "actors/model/gate/offload_copies.hpp"
#include "actors/model/gate/offload_policy.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/gate/sparse_pieces.hpp"
#include "actors/model/gate/unshown_words.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/verdict/blocked_upkeep.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "actors/store/local_store/block_release.hpp"
#include "messages/types/units.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <functional>

namespace weir {

namespace disk_surveys {

/// No bucket closes early below this size, whatever the providers take.
constexpr std::uint64_t min_early_bucket = 1 << 20;

std::uint64_t size_to_pack(std::uint64_t size, std::uint64_t count) {
  return size + count * disk_account::file_overhead;
}

bool is_renewed_by_replication(const records::reader& state, const deal& x) {
  if (!x.round.starts_with(datasets::replication_round))
    return false;
  const auto c = state.get<content>(x.content);
  return c && c->value.copies != 0 && c->value.terms.open && c->value.terms.renew_before != 0;
}

/// Whether it is a CAR of a data set's files that a replication keeps with providers. The index stays on the node.
result<bool> is_replicated_car(const records::reader& state, const content& c) {
  if (c.copies == 0 || !c.terms.round.starts_with(datasets::replication_round))
    return false;
  WEIR_TRY(const auto mark, datasets::managed_content(state, c.id));
  return mark && !mark->is_index;
}

class surveyor {
public:
  surveyor(const records::reader& state, piece_shelf& shelf, disk_policy policy, epoch now)
      : state_{state}, shelf_{shelf}, policy_{std::move(policy)}, now_{now} {
    policy_.deals.renew_before = std::max(policy_.deals.renew_before, shelf.ledger().disk().renewal_lead());
  }

  result<disk_survey> run() && {
    WEIR_TRY(is_in_vaults_, needs_vault(state_));
    WEIR_TRY(const auto all_vaults, state_.list<vaults::vault>());
    vault_count_ = all_vaults.size();
    found_.outlook.offloads = policy_.keep_free != 0 && (policy_.has_providers || is_in_vaults_);
    for (const auto& id : shelf_.files()) {
      WEIR_TRY(const auto p, state_.find<piece>(id));
      if (p && p->value.state != piece_state::retired)
        WEIR_CHECK(add_file(p->value));
    }
    if (found_.outlook.offloads)
      WEIR_CHECK(add_blocks());
    if (found_.outlook.offloads && policy_.is_member)
      WEIR_CHECK(add_replicated_blocks());
    std::ranges::sort(found_.safe, {}, [](const disk_survey::safe_file& file) {
      return std::pair{file.is_lacking_in_a_vault, file.written};
    });
    std::ranges::sort(found_.early, {}, &disk_survey::safe_file::written);
    std::ranges::sort(found_.downloaded, {}, &disk_survey::safe_file::written);
    WEIR_CHECK(add_buckets());
    return std::move(found_);
  }

private:
  status add_file(const piece& p) {
    const auto size = allocated_bytes(shelf_.path_for(p));
    WEIR_TRY(const bool is_needed, is_needed_locally(state_, p.cid));
    if (is_needed && !found_.outlook.offloads)
      return {};
    WEIR_TRY(const auto deals, copies_of_piece(state_, p.cid));
    if (is_needed)
      return repair::count_copies(deals, now_).ends_unpaid() ? status{} : add_local_file(p, size);
    WEIR_TRY(const bool lacks_deals, wants_deals(state_, p, policy_.deals, now_));
    WEIR_TRY(const bool has_source, datasets::has_car_source(state_, p.cid));
    const bool is_upkeep = !has_source;
    WEIR_TRY(const bool is_downloaded, datasets::is_downloaded_car(state_, p.cid));
    if (std::error_code code; is_downloaded && !lacks_deals)
      found_.downloaded.push_back({p.cid, size, std::filesystem::last_write_time(shelf_.path_for(p), code)});
    const auto is_under_way = [this](const deal& x) {
      const bool is_recent = now_ - x.created_at < 2 * policy_.deals.start_delay;
      return awaits_bytes(x) || (is_good(x.state) && is_recent && x.checked_at == no_epoch);
    };
    WEIR_TRY(const bool is_blocked, is_upkeep_blocked(state_, p, deals, lacks_deals, now_));
    if (is_blocked)
      found_.outlook.blocked += is_upkeep ? size : 0;
    else if (lacks_deals || std::ranges::any_of(deals, is_under_way))
      (is_upkeep ? found_.outlook.fetched : found_.outlook.leaving) += size;
    else if (std::ranges::any_of(deals, [](const deal& x) { return is_good(x.state); }))
      found_.outlook.leaving += size;
    return {};
  }

  struct held_blocks {
    std::uint64_t local = 0, offloaded = 0;
    /// The versions that reuse the same part share most of their blocks, so only the largest counts. By the part's
    /// root.
    std::map<cid, std::uint64_t> safe_versions, all_versions;
  };

  static std::uint64_t total_size(const std::map<cid, std::uint64_t>& versions) {
    std::uint64_t total = 0;
    for (const auto& [root, size] : versions)
      total += size;
    return total;
  }

  /// Adds a local content that keeps its blocks because an earlier piece, which has a part of it, is offloaded. It
  /// counts before its first copies too, because it will be offloaded without a command.
  status add_version(const content& c, const content_places& places, const placement& at, held_blocks& held) const {
    WEIR_TRY(const auto own, state_.get<piece>(places.parts[0].piece));
    const auto raise = [&c](std::uint64_t& size) { size = std::max(size, c.dag_size); };
    if (c.state == content_state::active)
      raise(held.safe_versions[at.root]);
    if (c.state == content_state::active || !has_blocking_problem(own.value, now_))
      raise(held.all_versions[at.root]);
    return {};
  }

  bool holds_blocks(const content_set& set, bool is_holder) const {
    return is_holder || shelf_.ledger().holds_anything(set.sample.id);
  }

  /// A member keeps the blocks of packed contents until enough members hold their piece. If it lacks the piece, the
  /// blocks are its copy, and an offload frees them.
  status add_replicated_blocks() {
    std::map<cid, std::uint64_t> by_piece;
    const auto is_packed = [](const content& c) {
      return c.state >= content_state::packed && c.state <= content_state::degraded;
    };
    const auto add = [&](const content_set& set, bool is_holder) -> result<bool> {
      if (!is_packed(set.sample) || !holds_blocks(set, is_holder))
        return true;
      WEIR_TRY(const auto places, places_of(state_, set.sample.id));
      if (places.parts.size() == 1)
        by_piece[places.parts[0].piece] += set.dag_size;
      return true;
    };
    WEIR_CHECK(each_possible_holder(state_, shelf_.ledger(), is_packed, add));
    for (const auto& [id, size] : by_piece) {
      WEIR_TRY(const auto p, state_.get<piece>(id));
      if (shelf_.has_file(id))
        found_.outlook.offloadable += size;
      else if (p.value.local)
        WEIR_CHECK(add_local_file(p.value, size));
    }
    return {};
  }

  /// A content whose piece has no local file keeps blocks of its own. It is a duplicate of offloaded data, or the rest
  /// of a sparse piece.
  status add_blocks() {
    std::map<cid, held_blocks> by_piece;
    const auto is_active = [](const content& c) { return c.state == content_state::active; };
    const auto add = [&](const content_set& set, bool is_holder) -> result<bool> {
      const bool is_local_group = set.is_group() && set.sample.local; // its sample may be inside its CID
      const bool is_new = !set.is_group() && set.sample.local && awaits_first_copies(set.sample);
      if ((!is_active(set.sample) && !is_new) || (!is_local_group && !holds_blocks(set, is_holder)))
        return true;
      WEIR_TRY(const auto places, places_of(state_, set.sample.id));
      const auto at =
          std::ranges::find_if(places.parts, [this](const placement& x) { return !shelf_.has_file(x.piece); });
      if (at == places.parts.end())
        return true;
      WEIR_TRY(const bool is_reused, is_reused_part(state_, set.sample, at->part));
      if (is_reused && set.sample.local)
        WEIR_CHECK(add_version(set.sample, places, *at, by_piece[at->piece]));
      else if (!is_new)
        (set.sample.local ? by_piece[at->piece].local : by_piece[at->piece].offloaded) += set.dag_size;
      return true;
    };
    WEIR_CHECK(each_possible_holder(state_, shelf_.ledger(), is_active, add));
    for (const auto& [id, size] : by_piece) {
      WEIR_TRY(const auto p, state_.get<piece>(id));
      WEIR_TRY(const auto deals, copies_of_piece(state_, id));
      if (p.value.local || tally(deals).sound == 0)
        continue;
      found_.releasing += size.offloaded;
      const auto safe_versions = total_size(size.safe_versions);
      found_.outlook.offloadable += total_size(size.all_versions) - safe_versions;
      if (size.local + safe_versions != 0)
        WEIR_CHECK(add_local_file(p.value, size.local + safe_versions));
    }
    found_.outlook.leaving += found_.releasing;
    return {};
  }

  /// Without a file the time of writing is the earliest possible, so blocks are offloaded first.
  status add_local_file(const piece& p, std::uint64_t size) {
    WEIR_TRY(const bool is_held, is_held_for_words(state_, p));
    if (is_held)
      return {};
    bool is_safe = true, has_new_versions = false;
    std::uint32_t needed_vaults = 0;
    const auto wants_copies = [&](const content_set& set, std::uint32_t part) -> result<bool> {
      const auto& c = set.sample;
      WEIR_TRY(const bool is_reused, awaits_first_copies(c) ? is_reused_part(state_, c, part) : false);
      if (is_reused)
        return has_new_versions = true;
      WEIR_TRY(const bool is_car, is_replicated_car(state_, c));
      if (is_car) {
        is_safe = is_safe && verdict_of(c) == data_verdict::safe;
        return c.state != content_state::failed;
      }
      is_safe = is_safe && queue::offload_policy{}.admits_set_of(c);
      WEIR_TRY(const auto needed, is_in_vaults_ ? copies_before_offload(state_, c, {&c.id, 1}) : 0U);
      needed_vaults = std::max(needed_vaults, needed);
      if (needed > vault_count_ || is_unprotected_cause(c.problem))
        return false;
      return !c.terms.own && c.use == content_use::promise && c.state != content_state::failed;
    };
    WEIR_TRY(const bool can_leave, all_local_sets(state_, p.cid, wants_copies));
    if (has_new_versions && is_safe && p.local) { // the file goes only if these alone leave it sparse
      WEIR_TRY(const bool stays, is_needed_locally(state_, p.cid, std::not_fn(awaits_first_copies)));
      is_safe = !stays;
    }
    if (!can_leave || (!is_safe && has_blocking_problem(p, now_)))
      return {};
    found_.outlook.offloadable += size;
    WEIR_TRY(const auto copies, is_in_vaults_ ? copies_of_piece(state_, p.cid) : std::vector<deal>{});
    const bool has_vaults = count_holders(copies, no_epoch, doubt::none) >= needed_vaults; // those that are attached
    WEIR_TRY(const bool is_ready, is_safe ? has_vaults : can_leave_early(p));
    if (std::error_code code; is_ready)
      (is_safe ? found_.safe : found_.early)
          .push_back({p.cid, size, std::filesystem::last_write_time(shelf_.path_for(p), code),
                      is_in_vaults_ && tally(copies).active < vault_count_});
    return {};
  }

  result<bool> can_leave_early(const piece& p) const {
    const auto meets_rule = [this](const content_set& set, std::uint32_t) {
      return check_early_release(state_, set.sample, now_, first_check::pending).ok();
    };
    return policy_.offloads_early && p.local ? all_local_sets(state_, p.cid, meets_rule) : false;
  }

  result<std::uint64_t> min_size_of(const bucket& b) {
    if (!sizer_) {
      WEIR_TRY(sizer_, piece_sizer::load(state_, policy_.pieces, policy_.limits, now_));
    }
    auto size = min_early_bucket;
    WEIR_CHECK(records::each_set_of_bucket(state_, b.id, [&](const content_set& set) {
      size = std::max(size, sizer_->for_packing(terms_for(set.sample.providers), set.sample.copies).min_piece);
      return false;
    }));
    return size;
  }

  status add_buckets() {
    std::uint64_t unassigned = 0;
    WEIR_CHECK(each_unassigned(state_, [&unassigned](const content_set& set) {
      unassigned += set.dag_size;
      return true;
    }));
    std::vector<bucket> unpacked;
    WEIR_CHECK(state_.each<bucket>([&unpacked](const stored<bucket>& b) {
      if (b.value.state == bucket_state::init && b.value.count != 0)
        unpacked.push_back(b.value);
    }));
    for (const auto& b : unpacked) {
      bool advances = !b.problem.any() || b.problem.code == errc::overloaded;
      if (b.ready == bucket_ready::open) {
        WEIR_TRY(const auto min_size, min_size_of(b));
        advances = b.size + unassigned >= min_size;
        if (b.size >= min_size)
          found_.closable.push_back(b);
      } else {
        found_.is_packing = found_.is_packing || advances;
      }
      found_.outlook.unpackable += advances ? 0 : size_to_pack(b.size, b.count);
    }
    return {};
  }

  const records::reader& state_;
  piece_shelf& shelf_;
  disk_policy policy_;
  epoch now_;
  bool is_in_vaults_ = false;
  std::size_t vault_count_ = 0;
  std::optional<piece_sizer> sizer_;
  disk_survey found_;
};

} // namespace disk_surveys

result<packing_backlog> read_backlog(const records::reader& state) {
  using disk_surveys::size_to_pack;
  packing_backlog found;
  std::uint64_t unassigned = 0;
  WEIR_CHECK(each_unassigned(state, [&](const content_set& set) {
    unassigned += size_to_pack(set.dag_size, set.count);
    return true;
  }));
  WEIR_CHECK(state.each<bucket>([&](const stored<bucket>& record) {
    const auto& b = record.value;
    if (b.state != bucket_state::init || b.count == 0)
      return;
    const auto size = size_to_pack(b.size, b.count);
    found.bytes += size;
    found.largest_bucket = std::max({found.largest_bucket, size, b.ready == bucket_ready::open ? b.threshold : 0});
  }));
  return packing_backlog{found.bytes + unassigned, found.largest_bucket + unassigned};
}

result<std::uint64_t> size_of_awaited_pieces(const records::reader& state, piece_shelf& shelf,
                                             const std::string& member) {
  std::uint64_t size = 0;
  WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
    if (!p.value.local || p.value.state != piece_state::built || shelf.has_file(p.value.cid))
      return;
    const auto object = state.get<cluster::replicated_object>(cluster::piece_object(p.value.cid));
    if (!object || std::ranges::count(object->value.allocations, member) > 0)
      size += room_to_fetch(p.value);
  }));
  return size;
}

result<disk_survey> survey_disk(const records::reader& state, piece_shelf& shelf, const disk_policy& policy,
                                epoch now) {
  return disk_surveys::surveyor{state, shelf, policy, now}.run();
}

result<problem> check_offloading(const records::reader& state, piece_shelf& shelf, std::uint64_t room) {
  std::uint64_t largest = 0;
  for (const auto& id : shelf.files()) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (!p)
      continue;
    room += allocated_bytes(shelf.path_for(p->value));
    if (p->value.state != piece_state::retired && p->value.copies != 0)
      largest = std::max(largest, room_to_fetch(p->value));
  }
  if (largest <= room)
    return problem{};
  return problem{errc::too_large,
                 "A piece could not be repaired or renewed after an offload, because fetching it needs "
                     + size_text(largest) + " and the disk would have room for " + size_text(room) + "."};
}

result<std::optional<epoch_delta>> read_usual_sealing_time(const records::reader& state) {
  epoch_delta total = 0, count = 0;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& record) {
    const auto& x = record.value;
    const auto active = std::ranges::find(x.life, static_cast<std::uint8_t>(deal_state::active), &moment::state);
    if (x.state != deal_state::active || x.is_warm() || x.imported || active == x.life.end())
      return;
    total += active->at - x.created_at;
    ++count;
  }));
  return count == 0 ? std::nullopt : std::optional{total / count};
}

result<std::vector<upkeep_demand>> read_upkeep_demands(const records::reader& state, bool offloads) {
  std::map<cid, epoch> ends; // of the pieces that a provider has or is getting
  std::set<cid> replicated;
  WEIR_CHECK(state.each<deal>([&](const stored<deal>& record) {
    const auto& x = record.value;
    if (!is_good(x.state))
      return;
    auto& end = ends.try_emplace(x.piece, no_epoch).first->second;
    if (!x.content.value.empty() && disk_surveys::is_renewed_by_replication(state, x))
      replicated.insert(x.piece);
    else if (!x.content.value.empty())
      return;
    if (!x.is_warm())
      end = std::max(end, x.end);
  }));
  std::vector<upkeep_demand> demands;
  for (const auto& [id, end] : ends) {
    WEIR_TRY(const auto record, state.find<piece>(id));
    if (!record || record->value.state == piece_state::retired)
      continue;
    const auto& p = record->value;
    const bool is_renewed = p.copies != 0 || replicated.contains(id);
    WEIR_TRY(const bool is_at_hand, !p.local || (offloads && is_renewed) ? datasets::has_car_source(state, id) : true);
    demands.push_back({is_at_hand ? 0 : room_to_fetch(p), transfer_size_of(p) * (p.copies + (is_at_hand ? 0 : 1)),
                       is_renewed ? end : no_epoch});
  }
  return demands;
}

} // namespace weir
