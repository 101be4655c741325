#include "actors/recovery/browse/vault_reader.hpp"

#include "actors/collections/version_reads.hpp"
#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

class placed_blocks final : public block_source {
public:
  placed_blocks(vault_pieces& pieces, std::vector<placement> places) : pieces_{pieces}, places_{std::move(places)} {}

private:
  /// The piece of the previous block comes first. Only an error of the whole vault ends the search.
  status read(const cid& id, bytes& out) override {
    auto why = fail(errc::not_found, "The vault lacks a piece of this file. It may be in another vault.");
    for (auto& at : places_) {
      const auto found = pieces_.read_block(at, id, out);
      if (found) {
        std::swap(at, places_.front());
        return {};
      }
      const auto& e = found.error();
      if (e.code == errc::unreachable)
        return e;
      if (e.code == errc::corrupt || e.code == errc::malformed || e.code == errc::io)
        why = fail(errc::corrupt, "The vault's file of piece " + at.piece.text() + " is damaged. " + e.message);
      else if (e.code != errc::not_found) // such as a refusal, which may concern only this piece
        why = fail(errc::not_found, e.message);
    }
    return why;
  }

  vault_pieces& pieces_;
  std::vector<placement> places_;
};

} // namespace

result<std::shared_ptr<vault_reader>> vault_reader::open(found_vault vault, const std::string& words) {
  WEIR_TRY(const auto keys, keys_from_words(words));
  WEIR_CHECK(list_vault(vault, 0, keys, {}));
  auto made = std::make_shared<vault_reader>();
  part_visitor visitor;
  visitor.row = [&made](const mutation& row) {
    made->rows_->add(row);
    return status{};
  };
  for (const auto& part : vault.chain)
    if (part.header)
      WEIR_CHECK(vaults::read_vault_part(*vault.store, part.file, {&keys.catalog, 1}, visitor));
  WEIR_TRY(const auto all_keys, with_retired_keys(*made->rows_, keys));
  made->vault_ = std::move(vault);
  made->pieces_.emplace(made->vault_, all_keys);
  return made;
}

result<std::unique_ptr<block_source>> vault_reader::blocks_of(const content_id& id) {
  WEIR_TRY(auto places, places_of(*rows_, id));
  if (places.old)
    places.parts.push_back(*places.old);
  return std::unique_ptr<block_source>{std::make_unique<placed_blocks>(*pieces_, std::move(places.parts))};
}

result<bool> vault_reader::has_files_of(const sync_run& run, const std::string& path) const {
  const auto is_here = [this](const cid& id) -> result<bool> {
    const auto found = vault_.pieces.find(id);
    return found != vault_.pieces.end() && found->second.is_whole;
  };
  collections::list_query query{path, {}, {}};
  do {
    WEIR_TRY(const auto page, collections::list_as_of(*rows_, run.collection, query, run.ended));
    for (const auto& version : page.versions) {
      const auto& entry = version.entry;
      if (entry.size == 0 || (entry.path != path && !entry.path.starts_with(collections::as_folder(path))))
        continue;
      WEIR_TRY(const auto places, places_of(*rows_, entry.content));
      WEIR_TRY(const bool has_file, has_every_part(places, is_here));
      if (!has_file)
        return false;
    }
    query.after = page.next;
  } while (!query.after.empty());
  return true;
}

result<whole_run_search> vault_reader::find_whole_run(const collection_id& id, const std::string& path) const {
  WEIR_TRY(auto runs, candidate_runs(*rows_, id, path));
  WEIR_TRY(const auto last_change, find_altered_runs(*rows_, id, runs));
  for (const auto& run : runs) {
    WEIR_TRY(const bool is_whole, may_be_whole(run) ? has_files_of(run, path) : false);
    if (is_whole)
      return whole_run_search{run, last_change <= run.ended, last_change};
  }
  return whole_run_search{};
}

} // namespace weir::recovery
