#include "actors/pieces/piece_fetching.hpp"

#include "actors/holdings/pieces/block_index.hpp"
#include "actors/member_copies/member_reads.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/pieces/provider_sources.hpp"
#include "actors/pieces/salvage.hpp"
#include "actors/support/commit_steps.hpp"
#include "actors/support/service/ask.hpp"
#include "messages/support/log.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/records/content_groups.hpp"
#include "storage/support/sparse_file.hpp"

namespace weir {

namespace {

/// A 64 GiB piece over a slow line.
constexpr std::chrono::minutes download_time{24 * 60};
constexpr std::chrono::seconds consensus_timeout{30};

/// Of what is packed anew; none while anybody has, or may still come for, the piece itself.
result<std::set<cid>> old_pieces_in(const records::reader& state, const cid& id) {
  std::set<cid> found;
  WEIR_TRY(bool nobody, is_with_nobody(state, id));
  if (!nobody)
    return found;
  WEIR_CHECK(records::each_set_of_piece(state, id, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(const auto places, places_of(state, set.sample.id));
    if (places.old && std::ranges::count(places.parts, id, &placement::piece) != 0)
      found.insert(places.old->piece);
    return true;
  }));
  return found;
}

} // namespace

void piece_fetching::bring(const cid& id, done_fn done) {
  auto running = downloads_.find(id);
  if (running != downloads_.end()) {
    running->second.done.push_back(std::move(done));
    return;
  }
  auto state = domain_.look();
  auto p = state->get<piece>(id);
  auto sources = sources_of(*state, id);
  if (!p || !sources) {
    done(p ? sources.error() : p.error());
    return;
  }
  auto& x = downloads_[id];
  x.what = p->value;
  x.sources.assign(sources->begin(), sources->end());
  if (const auto& in = domain_.cluster)
    for (const auto& holder : holders_of(*in, *state, cluster::piece_object(id)).value_or({}))
      if (holder.id != in->self)
        x.members.push_back(holder.id);
  x.done.push_back(std::move(done));
  x.claims.push_back(shelf_->claim(id));
  domain_.health().set_queued(downloads_.size());
  if (auto old = old_pieces_in(*state, id); old)
    x.old.assign(old->begin(), old->end());
  if (shelf_->has_whole(x.what)) {
    examine(id);
    return;
  }
  auto step = [this, id](const records::reader& newest, bool& more) { return losses_.lose(newest, id, more); };
  commit_steps(self_, domain_.commits, step, [this, id](const status& recorded) {
    domain_.commits.report("cannot record the loss of a piece", recorded);
    auto& missing = downloads_[id];
    missing.may_salvage = missing.sources.empty();
    missing.has_holders = !missing.members.empty();
    next_source(id);
  });
}

/// A follower that cannot reach the holders leaves the decision to pack the contents again to the leader. It asks the
/// consensus, and only now: a new leader's deal maker can join a download from before the election, and can do so
/// before `cluster_context::leading` is set.
void piece_fetching::salvage_if_leading(const cid& id) {
  self_->request(domain_.cluster->consensus, consensus_timeout, cluster::get_leader{})
      .then([this, id](const cluster::leadership& now) { now.leading ? look_elsewhere(id) : next_source(id); },
            [this, id](const caf::error&) { next_source(id); });
}

/// Nobody has it. Its contents may be here all the same, or with the providers of the piece that they were in before:
/// then they are packed once more.
void piece_fetching::look_elsewhere(const cid& id) {
  auto& x = downloads_[id];
  if (x.old.empty())
    return examine(id);
  auto old = x.old.front();
  x.old.pop_front();
  x.claims.push_back(shelf_->claim(old));
  bring(old, [this, id](const status&) { look_elsewhere(id); });
}

void piece_fetching::mend(const cid& id) {
  shelf_->note_good(id, std::nullopt);
  bring(id, [this, id](const status& s) {
    domain_.health().report("piece " + id.text() + ": its file could not be repaired", s);
  });
}

/// As long as it has to be is not enough: a provider would find other bytes than it was promised.
void piece_fetching::examine(const cid& id) {
  self_->request(examiner_, download_time, atom::start_v, id)
      .then(
          [this, id](bool good) {
            if (good) {
              here(id, false);
              return;
            }
            if (shelf_->has_whole(downloads_[id].what))
              downloads_[id].problems = " The local piece file is damaged.";
            next_source(id);
          },
          [this, id](const caf::error& e) { finish(id, from_caf(e)); });
}

void piece_fetching::next_member(const cid& id) {
  auto& x = downloads_[id];
  const auto from = x.members.front();
  x.members.pop_front();
  const auto into = shelf_->path_for(x.what).string() + ".fetch-member";
  cluster::copy_piece_from_member(self_, domain_, from, x.what, into, [this, id, from, into](const status& copied) {
    const auto kept = copied ? keep_if_piece(id, into) : result<bool>{copied.error()};
    if (kept && *kept)
      return here(id, true);
    std::error_code ignored;
    std::filesystem::remove(into, ignored);
    if (!kept && (kept.error().code == errc::cancelled || kept.error().code == errc::disk_full))
      return finish(id, kept.error());
    downloads_[id].problems += " Member " + from + ": " + (kept ? "Its file is damaged." : kept.error().message);
    next_source(id);
  });
}

/// Gives the file the piece's name if its commitment is right.
result<bool> piece_fetching::keep_if_piece(const cid& id, const std::filesystem::path& file) {
  auto go_on = [this]() -> status {
    return domain_.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  };
  WEIR_TRY(const bool matches, is_piece(file, downloads_[id].what, go_on, piece_keys_of(domain_)));
  if (!matches)
    return false;
  WEIR_CHECK(name_piece_file(file, shelf_->path_for(downloads_[id].what)));
  shelf_->note_good(id, true);
  return true;
}

void piece_fetching::next_source(const cid& id) {
  auto& x = downloads_[id];
  if (!x.members.empty())
    return next_member(id);
  if (std::exchange(x.may_salvage, false))
    return x.has_holders ? salvage_if_leading(id) : look_elsewhere(id);
  if (x.sources.empty()) {
    finish(id, fail(errc::unreachable, "The piece could not be retrieved from any provider." + x.problems, id.text()));
    return;
  }
  auto from = x.sources.front();
  x.sources.pop_front();
  auto into = shelf_->path_for(x.what).string() + ".fetch";
  ask_actor(self_, own_timeout, fetcher_, fetch_piece{from, id, x.what.unpadded_size(), into})
      .then([this, id, from, into](const result<nothing>& fetched) {
        fetched ? verify(id, from, into) : failed(id, from, fetched.error());
      });
}

void piece_fetching::verify(const cid& id, const provider_endpoint& from, const std::filesystem::path& file) {
  auto go_on = [this]() -> status {
    return domain_.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  };
  auto found = is_piece(file, downloads_[id].what, go_on, piece_keys_of(domain_));
  if (found && *found) {
    auto named = name_piece_file(file, shelf_->path_for(downloads_[id].what));
    if (named)
      shelf_->note_good(id, true);
    count(from.provider, id, fail(errc::none));
    named ? here(id, true) : finish(id, named);
    return;
  }
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
  failed(id, from,
         found ? fail(errc::corrupt, "The data that the provider returned does not match the piece CID.")
               : found.error());
}

void piece_fetching::failed(const cid& id, const provider_endpoint& from, const error& e) {
  const bool lacks_key = e.code == errc::precondition && downloads_[id].what.encrypted;
  if (e.code == errc::cancelled || e.code == errc::disk_full || lacks_key) {
    finish(id, e);
    return;
  }
  downloads_[id].problems += " " + filecoin::to_text(from.provider) + ": " + e.message;
  count(from.provider, id, e);
  downloads_[id].done.emplace_back([this, provider = from.provider, e](const status& from_another) {
    if (from_another)
      confirm_failure(self_, domain_.commits, provider, e);
  });
  next_source(id);
}

void piece_fetching::count(const address& from, const cid& id, const error& e) {
  auto counted = std::make_shared<bool>(false);
  auto build = [counted, from, id, e](const records::reader& newest) -> result<transaction_builder> {
    return std::exchange(*counted, true) ? transaction_builder{} : count_retrieval(newest, from, id, e);
  };
  domain_.commits.commit_or_report(self_, "cannot count a retrieval", build);
}

/// Its blocks are served out of it before the record says that it is here.
void piece_fetching::here(const cid& id, bool fresh) {
  if (const auto& p = downloads_[id].what; fresh && !p.encrypted) // a download has written the padding out
    (void)free_zero_runs(shelf_->path_of(id), p.segments > 1 ? 0 : p.payload_size);
  if (!datasets::is_unindexed_piece(*domain_.look(), id)) {
    if (auto shelved = shelf_->put_up(id, fresh); !shelved)
      return finish(id, shelved);
    if (auto indexed = block_index{domain_.commits.records}.complete(id, shelf_->path_of(id)); !indexed)
      spdlog::warn("piece {}: cannot index its blocks: {}", id.text(), to_string(indexed.error()));
  }
  auto step = [this, id](const records::reader& newest, bool& more) { return losses_.regain(newest, id, more); };
  commit_steps(self_, domain_.commits, step, [this, id](const status& s) {
    if (s)
      (void)losses_.forget(id);
    finish(id, s);
  });
}

void piece_fetching::finish(const cid& id, const status& s) {
  auto x = downloads_.extract(id);
  domain_.health().set_queued(downloads_.size());
  for (auto& done : x.mapped().done)
    done(s);
}

} // namespace weir
