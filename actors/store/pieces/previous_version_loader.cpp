#include "actors/store/pieces/previous_version_loader.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/archive_keys.hpp"
#include "actors/model/encryption/data_reduction.hpp"
#include "actors/model/gate/reused_parts.hpp"
#include "actors/model/pieces/draining.hpp"
#include "actors/store/pieces/reuse_checks.hpp"
#include "messages/support/log.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>
#include <unordered_set>

namespace weir {

using earlier_files::file_part;

struct previous_version_loader::new_file {
  content record;
  std::multimap<cid, file_part> named{};       ///< the parts of its duplicate and its previous version, by the piece
  std::map<cid, std::vector<cid>> leaves_in{}; ///< sorted, by each piece that has them

  /// The pieces of those two files come first, so that what has drained from another piece stays out of it.
  std::vector<cid> ranked_pieces() const {
    std::vector<cid> pieces;
    pieces.reserve(leaves_in.size());
    for (const auto& [id, leaves] : leaves_in)
      pieces.push_back(id);
    std::ranges::stable_sort(pieces, std::greater{}, [this](const cid& id) {
      return std::pair{named.contains(id), leaves_in.at(id).size()};
    });
    return pieces;
  }

  std::vector<file_part> named_in(const cid& piece_id) const {
    std::vector<file_part> found;
    for (auto [next, end] = named.equal_range(piece_id); next != end; ++next)
      found.push_back(next->second);
    return found;
  }
};

struct previous_version_loader::search {
  /// The leaves of one piece that any new file has.
  struct matches {
    std::unordered_set<std::uint64_t> offsets;
    std::uint64_t bytes = 0;
  };

  const records::reader& state;
  const piece_shelf& shelf;
  std::string seed;
  std::shared_ptr<piece_reader> reader;
  bool can_check = false;  ///< the copies of an offloaded piece
  bool is_offline = false; ///< no provider is asked, because a failed read would make its copy doubtful
  earlier_files::path_history history{state};
  std::set<cid> unreadable{};                  ///< pieces, so that an outage delays the packing once for each
  std::set<cid> of_duplicates{};               ///< pieces in which the packing may place a whole file
  std::map<cid, matches> matched{};            ///< by the piece
  std::map<cid, std::vector<cid>> leaves_of{}; ///< sorted, by a file's root; empty if it cannot be read
  std::size_t leaves = 0;
  std::map<std::pair<cid, owner_id>, std::vector<file_part>> files_in{};

  result<bool> may_use(const cid& piece_id, const content& c) const {
    WEIR_TRY(const auto p, state.find<piece>(piece_id));
    if (!p || p->value.bucket == c.bucket || unreadable.contains(piece_id))
      return false;
    const bool has_file = has_intact_file(shelf, p->value);
    return has_file || can_check ? can_build_on(state, p->value, c.providers, seed, has_file) : result<bool>{false};
  }

  /// A piece that would drain anyway is not worth reading the inner nodes of its files.
  result<bool> is_worth_using(const cid& piece_id, const content& c) const {
    WEIR_TRY(const auto length, earlier_files::car_length_of(state, piece_id));
    return draining::is_little_of(matched.at(piece_id).bytes, length) ? result<bool>{false} : may_use(piece_id, c);
  }

  result<std::vector<file_part>> large_files_in(const cid& piece_id, const owner_id& owner) {
    const auto [known, is_new] = files_in.try_emplace({piece_id, owner});
    if (is_new) {
      WEIR_TRY(const auto p, state.get<piece>(piece_id));
      WEIR_TRY(known->second, earlier_files::large_files_in(state, p.value, owner));
    }
    return known->second;
  }
};

previous_version_loader::previous_version_loader(caf::scheduled_actor* self, const domain& d,
                                                 std::shared_ptr<piece_shelf> shelf, const fetcher_actor& fetcher)
    : self_{self}, domain_{d}, shelf_{std::move(shelf)}, can_fetch_{static_cast<bool>(fetcher)},
      traffic_{provider_traffic::of_actor(self, domain_, fetcher)}, offsets_{self, d, fetcher} {}

task<previous_versions> previous_version_loader::load(std::vector<content_id> ids,
                                                      cluster::temporary_blocks& from_members) {
  previous_versions found;
  const auto state = domain_.look();
  WEIR_CO_TRY(const bool is_on, is_data_reduction_on(*state, domain_.archive.get()));
  if (!is_on || !domain_.archive)
    co_return found;
  const auto keys = current_keys(*domain_.archive);
  if (!keys) // the packing reports that, if it needs the seed
    co_return found;
  const auto began = domain_.world.wall();
  search from{*state, *shelf_, keys->seed, std::make_shared<piece_reader>(traffic_)};
  from.can_check = can_fetch_ && can_check_pieces(domain_);
  WEIR_CO_TRY(const bool is_in_vaults, needs_vault(*state));
  from.is_offline =
      !is_in_vaults && (!domain_.cluster || domain_.cluster->leading) && was_offline_since(domain_.world, began);
  std::vector<new_file> files;
  for (const auto& id : ids) {
    WEIR_CO_TRY(const auto c, state->find<content>(id));
    WEIR_CO_TRY(const bool may_reuse, c ? earlier_files::may_reuse(*state, c->value) : result<bool>{false});
    if (may_reuse && !*domain_.stopping && from_members.borrow(c->value)) // the packing reports a failure
      WEIR_AWAIT_CHECK(locate(from, files.emplace_back(new_file{c->value})));
  }
  for (const auto& file : files) {
    WEIR_AWAIT(found[file.record.id], choose_parts(from, file));
  }
  if (!from.unreadable.empty() && !is_in_vaults
      && was_offline_since(domain_.world, began)) // no piece could be sent now anyway
    co_return fail(errc::unreachable, "The node is offline, and cannot read the previous version of a large file. "
                                      "Packing will be retried.");
  WEIR_AWAIT_CHECK(drop_failing_pieces(from, found));
  co_return std::move(found);
}

/// Looks the file's leaves up in the block index, which first gets the pieces that most likely have them.
task<nothing> previous_version_loader::locate(search& from, new_file& file) {
  const auto& c = file.record;
  WEIR_CO_TRY(const auto duplicate, earlier_files::parts_of_duplicate(from.state, c));
  WEIR_CO_TRY(const auto previous, from.history.parts_of_previous(c));
  for (const auto* parts : {&duplicate, &previous}) {
    bool is_usable = false;
    for (const auto& part : *parts) {
      WEIR_CO_TRY(const bool may_use, from.may_use(part.at.piece, c));
      is_usable = is_usable || may_use;
      file.named.emplace(part.at.piece, part);
      if (may_use && parts == &duplicate)
        from.of_duplicates.insert(part.at.piece);
    }
    if (is_usable)
      WEIR_AWAIT_CHECK(load_offsets(from, parts->front().at.content));
  }
  WEIR_AWAIT_CHECK(load_leaves(from, c.cid));
  const block_index index{domain_.commits.records};
  for (const auto& leaf : from.leaves_of.at(c.cid)) {
    WEIR_CO_TRY(const auto places, index.find(leaf));
    for (const auto& at : places) {
      file.leaves_in[at.piece].push_back(leaf);
      auto& all = from.matched[at.piece];
      all.bytes += all.offsets.insert(at.offset).second ? at.length : 0;
    }
  }
  co_return nothing{};
}

/// Gives each leaf to the first usable piece in which a file of the owner has it.
task<previous_version> previous_version_loader::choose_parts(search& from, const new_file& file) {
  previous_version found;
  std::unordered_set<cid> given;
  const auto pieces = file.ranked_pieces();
  for (const auto& piece_id : pieces) {
    auto wanted = file.leaves_in.at(piece_id);
    std::erase_if(wanted, [&given](const cid& leaf) { return given.contains(leaf); });
    WEIR_CO_TRY(const bool is_worth, wanted.empty() ? result<bool>{false} : from.is_worth_using(piece_id, file.record));
    if (!is_worth)
      continue;
    earlier_part part;
    WEIR_AWAIT_CHECK(take_shared_leaves(from, file.named_in(piece_id), wanted, part));
    if (!wanted.empty()) {
      WEIR_CO_TRY(auto others, from.large_files_in(piece_id, file.record.owner));
      WEIR_AWAIT_CHECK(take_shared_leaves(from, std::move(others), wanted, part));
    }
    if (part.leaves.empty() || from.unreadable.contains(piece_id))
      continue;
    given.insert(part.leaves.begin(), part.leaves.end());
    found.push_back(std::move(part));
  }
  co_return std::move(found);
}

/// Moves the leaves that one of the files has from `wanted` to `taken`, which gets the place of the first such file.
task<nothing> previous_version_loader::take_shared_leaves(search& from, std::vector<file_part> files,
                                                          std::vector<cid>& wanted, earlier_part& taken) {
  for (auto next = files.begin(); next != files.end() && !wanted.empty() && !*domain_.stopping; ++next) {
    if (!from.leaves_of.contains(next->file)) {
      WEIR_AWAIT_CHECK(load_offsets(from, next->at.content));
      WEIR_AWAIT_CHECK(load_leaves(from, next->file));
    }
    const auto& leaves = from.leaves_of.at(next->file);
    const auto shared = std::ranges::partition(
        wanted, [&leaves](const cid& leaf) { return !std::ranges::binary_search(leaves, leaf); });
    if (taken.leaves.empty())
      taken.at = next->at;
    taken.leaves.insert(taken.leaves.end(), shared.begin(), shared.end());
    wanted.erase(shared.begin(), shared.end());
  }
  co_return nothing{};
}

task<nothing> previous_version_loader::drop_failing_pieces(const search& from, previous_versions& found) {
  auto pieces = from.of_duplicates;
  for (const auto& [id, parts] : found)
    for (const auto& part : parts)
      pieces.insert(part.at.piece);
  WEIR_AWAIT(const auto failing, find_failing_pieces(self_, domain_, *shelf_, std::move(pieces)));
  for (auto& [id, parts] : found)
    std::erase_if(parts, [&failing](const earlier_part& part) { return failing.contains(part.at.piece); });
  co_return nothing{};
}

/// Loads those of all pieces of the file, because its inner nodes may be in pieces that are not reused.
task<nothing> previous_version_loader::load_offsets(search& from, content_id file) {
  WEIR_CO_TRY(const auto places, places_of(from.state, file));
  for (const auto& at : places.parts) {
    if (!can_fetch_ || from.unreadable.contains(at.piece) || !offsets_.is_needed(from.state, at.piece))
      continue;
    if (auto providers = traffic_.sources(at.piece); !from.is_offline && !providers.empty()) {
      const task_promise<nothing> loaded;
      auto outcome = loaded.get_task();
      offsets_.load(at.piece, std::move(providers), [loaded] { loaded(nothing{}); });
      WEIR_AWAIT_CHECK(std::move(outcome));
    }
    if (offsets_.is_needed(from.state, at.piece))
      from.unreadable.insert(at.piece);
  }
  co_return nothing{};
}

task<nothing> previous_version_loader::load_leaves(search& from, cid root) {
  if (from.leaves_of.contains(root))
    co_return nothing{};
  WEIR_AWAIT_RESULT(auto read, read_leaves(from, root));
  if (!read)
    spdlog::warn("file {} shares no leaves, because its inner nodes cannot be read: {}", root.text(),
                 to_string(read.error()));
  auto& leaves = from.leaves_of[root];
  if (read)
    leaves = *std::move(read);
  from.leaves += leaves.size();
  co_return nothing{};
}

task<std::vector<cid>> previous_version_loader::read_leaves(search& from, cid root) {
  std::vector<cid> leaves;
  dag_walk walk{root};
  while (walk.next() != nullptr) {
    const auto id = *walk.next();
    if (from.leaves + walk.blocks() >= max_leaves)
      co_return fail(errc::too_large, "The bucket's files have too many blocks.", {}, std::to_string(max_leaves));
    std::vector<cid> links;
    if (id.codec() == codec::raw) {
      leaves.push_back(id);
    } else {
      WEIR_AWAIT(const auto node, read_node(from, id));
      WEIR_CO_CHECK(links_of(id, node, links));
      if (links.empty())
        co_return fail(errc::unsupported, "Its leaves are not raw blocks.");
    }
    WEIR_CO_CHECK(walk.opened(std::move(links)));
  }
  std::ranges::sort(leaves);
  co_return std::move(leaves);
}

task<bytes> previous_version_loader::read_node(search& from, cid id) {
  if (auto local = shelf_->blocks().get(id); local || !can_fetch_)
    co_return std::move(local);
  WEIR_CO_TRY(auto places, block_index{domain_.commits.records}.find(id));
  std::erase_if(places, [&from](const block_place& at) { return from.unreadable.contains(at.piece); });
  auto why = fail(errc::unreachable, "The node is offline.");
  if (!from.is_offline) {
    WEIR_AWAIT_RESULT(const auto fetched, from.reader->read_block(id, places));
    if (fetched)
      co_return **fetched;
    why = fetched.error();
  }
  for (const auto& at : places)
    from.unreadable.insert(at.piece);
  co_return why;
}

} // namespace weir
