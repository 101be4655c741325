#include "actors/store/local_store/piece_restorer.hpp"

#include "actors/model/contents/old_part_rules.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/store/holdings/pieces/block_index.hpp"
#include "actors/store/local_store/frame_repair.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/store/piece_reader/piece_download.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "messages/support/log.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/support/file.hpp"

namespace weir::local_store {

namespace {

constexpr std::chrono::seconds leader_query_timeout{30};

/// The pieces that the contents were repacked from. None while a provider has the piece itself, or may download it.
result<std::set<cid>> former_pieces_of(const records::reader& state, const cid& id) {
  std::set<cid> found;
  WEIR_TRY(const bool has_no_provider, repair::has_no_source(state, id));
  if (!has_no_provider)
    return found;
  WEIR_CHECK(records::each_set_of_piece(state, id, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    if (has_old_place(places, id))
      found.insert(places.old->piece);
    return true;
  }));
  return found;
}

result<std::vector<std::string>> other_holders_of(const domain& d, const cid& id) {
  std::vector<std::string> members;
  if (!d.cluster)
    return members;
  WEIR_TRY(const auto holders, holders_of(*d.cluster, *d.look(), cluster::piece_object(id)));
  for (const auto& holder : holders)
    if (holder.id != d.cluster->self)
      members.push_back(holder.id);
  return members;
}

/// No other source would help.
bool is_own_failure(const error& e, const piece& p) {
  return e.code == errc::cancelled || e.code == errc::shutting_down || e.code == errc::disk_full
         || (e.code == errc::precondition && p.encrypted); // its key is missing
}

} // namespace

provider_traffic& piece_restorer::traffic() {
  if (!traffic_)
    traffic_ = provider_traffic::with_vaults(parts_.owner.self(), parts_.env(), parts_.fetcher);
  return *traffic_;
}

task<nothing> piece_restorer::restore(const restore_piece& request) {
  const auto id = request.piece;
  WEIR_CHECK(queue_.want(request));
  const auto [entry, is_new] = waiting_.try_emplace(id);
  auto done = entry->second.emplace_back().get_task();
  if (is_new)
    run(id).then([this, id](const result<nothing>& outcome) {
      queue_.release(id, !outcome && outcome.error().code != errc::disk_full);
      queue_.forget(id);
      const auto callers = waiting_.extract(id);
      for (const auto& caller : callers.mapped())
        caller(outcome);
    });
  return done;
}

task<nothing> piece_restorer::run(cid id) {
  WEIR_CO_TRY(const auto p, parts_.newest()->get<piece>(id));
  WEIR_AWAIT(auto claim, parts_.claim(id));
  attempt x{p.value, {std::move(claim)}};
  WEIR_CO_TRY(auto providers, sources_of(*parts_.newest(), id));
  WEIR_CO_TRY(auto members, other_holders_of(parts_.env(), id));
  const bool is_lost = !parts_.shelf->has_whole(x.what);
  WEIR_CO_TRY(const bool is_in_vault, vaults::is_in_vault(*parts_.newest(), id));
  bool is_here = false;
  if (is_lost) {
    WEIR_AWAIT_RESULT(const auto recorded, parts_.commit_all([this, id](const records::reader& state, bool& more) {
      return losses().lose(state, id, more);
    }));
    parts_.env().commits.report("cannot record the loss of a piece", to_status(recorded));
  } else {
    WEIR_AWAIT(is_here, verify_local_file(x));
  }
  if (!is_here && !is_lost && x.what.is_compressed() && (is_in_vault || !providers.empty())) {
    WEIR_AWAIT(is_here, repair_local_file(x));
  }
  if (!is_here && (is_in_vault || !members.empty() || !providers.empty())) {
    WEIR_AWAIT_CHECK(queue_.acquire(x.what));
    WEIR_CO_TRY(providers, sources_of(*parts_.newest(), id)); // the wait can take days
    WEIR_CO_TRY(members, other_holders_of(parts_.env(), id));
  }
  for (auto member = members.begin(); !is_here && member != members.end(); ++member) {
    WEIR_AWAIT(is_here, copy_from_member(x, *member));
  }
  if (!is_here && (is_in_vault || !providers.empty())) {
    WEIR_AWAIT(is_here, download(x));
  }
  if (!is_here && is_lost && !providers.empty()) {
    WEIR_AWAIT(is_here, generate_from_source(x));
  }
  WEIR_CO_TRY(const bool has_no_source, repair::has_no_source(*parts_.newest(), id));
  if (!is_here && is_lost && (providers.empty() || has_no_source)) {
    queue_.release(id, false); // the former pieces ask for their own room
    // A follower that cannot reach the holders leaves the decision to repack the contents to the leader.
    WEIR_AWAIT(const bool may_salvage, members.empty() ? task<bool>{true} : is_leader());
    if (may_salvage) {
      WEIR_AWAIT_CHECK(restore_former_pieces(x));
      WEIR_AWAIT(is_here, verify_local_file(x));
    }
  }
  if (!is_here)
    co_return fail(errc::unreachable, "The piece could not be retrieved from any provider." + x.problems, id.text());
  co_return nothing{};
}

task<bool> piece_restorer::verify_local_file(attempt& x) {
  WEIR_AWAIT(const bool is_intact, verifier_.verify(x.what.cid));
  if (is_intact)
    WEIR_AWAIT_CHECK(attach(x.what, false));
  else if (parts_.shelf->has_whole(x.what))
    x.problems += " The local piece file is damaged.";
  co_return is_intact;
}

/// After a failure the whole file is fetched, which also gives the reasons.
task<bool> piece_restorer::repair_local_file(attempt& x) {
  WEIR_AWAIT_RESULT(const auto repaired, repair_frames(parts_, traffic(), x.what));
  if (!repaired) {
    spdlog::warn("piece {}: cannot repair its frames: {}", x.what.cid.text(), to_string(repaired.error()));
    co_return false;
  }
  WEIR_AWAIT_RESULT(const auto matches, verifier_.matches(x.what, parts_.shelf->path_for(x.what)));
  if (!matches.value_or(false))
    co_return false;
  parts_.shelf->note_good(x.what.cid, true);
  WEIR_AWAIT_CHECK(attach(x.what, true));
  co_return true;
}

task<bool> piece_restorer::copy_from_member(attempt& x, std::string member) {
  const std::filesystem::path file = parts_.shelf->path_for(x.what).string() + ".fetch-member";
  const task_promise<nothing> done;
  cluster::copy_piece_from_member(parts_.owner.self(), parts_.env(), member, x.what, file,
                                  [done](const status& copied) { done(to_result(copied)); });
  WEIR_AWAIT_RESULT(const auto copied, done.get_task());
  WEIR_AWAIT_RESULT(const auto kept, copied ? keep_if_intact(x, file) : task<bool>{copied.error()});
  if (kept && *kept) {
    WEIR_AWAIT_CHECK(attach(x.what, true));
    co_return true;
  }
  std::ignore = remove_file(file);
  if (!kept && is_own_failure(kept.error(), x.what))
    co_return kept.error();
  x.problems += " Member " + member + ": " + (kept ? "Its file is damaged." : kept.error().message);
  co_return false;
}

task<bool> piece_restorer::download(attempt& x) {
  const auto file = parts_.shelf->path_for(x.what).string() + ".fetch";
  const auto keep = [this, &x, file] { return keep_if_intact(x, file); };
  WEIR_AWAIT_RESULT(const auto kept,
                    download_piece(traffic(), {parts_.owner.self(), parts_.env(), x.what, file, keep}));
  if (kept) {
    WEIR_AWAIT_CHECK(attach(x.what, true));
    co_return true;
  }
  if (is_own_failure(kept.error(), x.what))
    co_return kept.error();
  std::ignore = remove_file(file);
  x.problems += " " + kept.error().message;
  co_return false;
}

/// For an offloaded CAR of a data set. One with `--no-store` has come from its source before any provider is asked.
task<bool> piece_restorer::generate_from_source(attempt& x) {
  const auto id = x.what.cid;
  WEIR_CO_TRY(const bool is_unindexed, datasets::is_unindexed_piece(*parts_.newest(), id));
  WEIR_CO_TRY(const bool has_source, datasets::has_car_source(*parts_.newest(), id));
  if (!parts_.car_supplier || !is_unindexed || has_source)
    co_return false;
  queue_.release(id, true); // the supplier reserves its own room
  WEIR_AWAIT_RESULT(const auto supplied, parts_.owner.ask(own_timeout, parts_.car_supplier, supply_car{id, true}));
  if (!supplied) {
    x.problems += " The data set's source: " + supplied.error().message;
    co_return false;
  }
  WEIR_AWAIT(const bool is_intact, verify_local_file(x));
  co_return is_intact;
}

/// Gives the file the piece's name if its commitment is right.
task<bool> piece_restorer::keep_if_intact(const attempt& x, std::filesystem::path file) {
  WEIR_AWAIT(const bool is_intact, verifier_.matches(x.what, file));
  if (is_intact)
    WEIR_AWAIT_CHECK(parts_.run([p = x.what, file](const domain&, piece_shelf& shelf) -> status {
      WEIR_CHECK(name_piece_file(file, shelf.path_for(p)));
      shelf.note_good(p.cid, true);
      return {};
    }));
  co_return is_intact;
}

/// It asks the consensus: a new leader's deal maker can join a restore from before the election, and can do so before
/// `cluster_context::leading` is set.
task<bool> piece_restorer::is_leader() {
  WEIR_AWAIT_RESULT(const auto now,
                    parts_.owner.ask(leader_query_timeout, parts_.env().cluster->consensus, cluster::get_leader{}));
  co_return now.ok() && now->leading;
}

/// The contents of a piece that is lost everywhere can be packed again from the pieces that they were in before.
task<nothing> piece_restorer::restore_former_pieces(attempt& x) {
  WEIR_AWAIT(const auto former,
             parts_.run([id = x.what.cid](const domain& d, piece_shelf&) { return former_pieces_of(*d.look(), id); }));
  for (const auto& id : former) {
    WEIR_AWAIT(auto claim, parts_.claim(id));
    x.claims.push_back(std::move(claim));
    WEIR_AWAIT_RESULT(std::ignore, restore(id));
  }
  co_return nothing{};
}

/// The file serves its blocks before the record says that it is local.
task<nothing> piece_restorer::attach(piece p, bool is_new_file) {
  const auto id = p.cid;
  WEIR_AWAIT_CHECK(parts_.run([p, is_new_file](const domain& d, piece_shelf& shelf) -> status {
    WEIR_TRY(const bool is_unindexed, datasets::is_unindexed_piece(*d.look(), p.cid));
    if (is_unindexed)
      return {};
    WEIR_CHECK(shelf.put_up(p.cid, is_new_file));
    if (const auto indexed = block_index{d.commits.records}.complete(p.cid, shelf.path_of(p.cid)); !indexed)
      spdlog::warn("piece {}: cannot index its blocks: {}", p.cid.text(), to_string(indexed.error()));
    return {};
  }));
  WEIR_AWAIT_CHECK(parts_.commit_all(
      [this, id](const records::reader& state, bool& more) { return losses().regain(state, id, more); }));
  std::ignore = losses().forget(id);
  verifier_.on_intact(id);
  co_return nothing{};
}

piece_losses piece_restorer::losses() const {
  return {parts_.env().commits.records, parts_.shelf, parts_.env().cluster};
}

} // namespace weir::local_store
