// How the retriever gets a block that is not here: by range, from one provider
// after the other, until the bytes are what the CID says.
#include "actors/holdings/local_store_requests.hpp"
#include "actors/member_copies/member_reads.hpp"
#include "actors/retrieval/retriever_state.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/ask.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/unixfs/folder_node.hpp"

namespace weir {

namespace {

constexpr std::chrono::seconds read_ahead_lifetime{30};

/// A file of the user that is not what it was: he can do something about it.
bool names_a_file(const status& s, const cid& block) {
  return !s && s.error().code == errc::corrupt && s.error().value != block.text();
}

bool is_folder_node(const cid& id, bytes_view block) {
  if (id.codec() != codec::dag_pb)
    return false;
  const auto node = decode_dag_pb(block);
  if (!node || !node->data)
    return false;
  const auto message = unixfs::decode(*node->data);
  return message && unixfs::unixfs_node{{}, *message}.is_folder();
}

} // namespace

bool retriever_state::may_fetch(const open_one& r) const {
  return d.cluster || (parts.fetcher && (r.from != read_from::local || r.source->damaged()));
}

void retriever_state::with_blocks(read_ptr r, attempt what, finish done) {
  r->touched = self->clock().now();
  r->source->reset();
  auto s = what();
  auto missing = r->source->missing();
  if (s || missing.empty() || !may_fetch(*r)) {
    done(s);
    return;
  }
  fetch(r, missing, r->source->damaged(), [this, r, what, done, s, missing](const status& got) {
    if (got && r->closed)
      done(fail(errc::cancelled, "The read was closed."));
    else if (got)
      with_blocks(r, what, done);
    else
      done(names_a_file(s, missing) ? s : got);
  });
}

void retriever_state::fetch(read_ptr r, const cid& block, bool damaged, finish done) {
  // A range has at least one byte: the empty block is known without asking.
  if (verify_block(block, {})) {
    r->cache.put(block, {});
    done({});
    return;
  }
  // A read that names its source must reach it, and a damaged block is repaired by its retrieval.
  if (bytes folder; r->from == read_from::local_or_provider && !damaged && fetched_folders.get(block, folder)) {
    r->cache.put(block, std::move(folder));
    return post([done] { done({}); });
  }
  if (!damaged && r->plan && r->plan->has_started() && fetch_planned(r, block, done))
    return;
  if (!d.cluster || r->from == read_from::provider)
    return fetch_from_providers(r, block, damaged, done);
  auto answered = [this, r, block, damaged, done](const result<bytes>& data, const std::string& member) {
    if (data) {
      r->member = member;
      if (r->plan)
        r->plan->supply(block, *data, true);
      r->cache.put(block, *data);
      done({});
    } else if (parts.fetcher && (r->from != read_from::local || damaged)) {
      fetch_from_providers(r, block, damaged, done);
    } else {
      done(data.error());
    }
  };
  cluster::read_block_from_members(self, d, block, r->member, answered);
}

bool retriever_state::fetch_planned(const read_ptr& r, const cid& block, const finish& done) {
  if (bytes data; r->plan->take(block, data)) {
    r->cache.put(block, std::move(data));
    post([done] { done({}); });
    return true;
  }
  return r->plan->wait(block, [this, r, block, done] { fetch(r, block, false, done); });
}

plan_context retriever_state::make_plan_context() {
  return {{self, &d, parts.fetcher},
          [this](std::function<void()> work) { post(std::move(work)); },
          [this](const cid& id) { return parts.blocks->has(id); },
          [this](const cid& id, bytes& out) { return fetched_folders.get(id, out); },
          [this](const cid& id, const bytes& block) {
            if (is_folder_node(id, block))
              fetched_folders.put(id, block);
          }};
}

void retriever_state::fetch_from_providers(const read_ptr& r, const cid& block, bool damaged, const finish& done) {
  if (const auto& root = r->source->current_root(); std::exchange(r->avoided_for, root) != root)
    r->avoid.clear();
  auto ranges = ranges_of(*d.look(), *index, block, r->avoid, &plans.traffic.sources);
  if (!ranges) {
    done(ranges.error());
    return;
  }
  if (ranges->empty() && parts.fetcher)
    return fetch_by_scan(r, block, damaged, done);
  if (!damaged && r->plan && !r->plan->has_started() && fetch_planned(r, block, done))
    return;
  // Whoever gave the last block gives the next one too.
  std::stable_partition(ranges->begin(), ranges->end(), [&](auto& x) { return r->used.contains(x.from.provider); });
  std::ranges::stable_partition(*ranges, [&](auto& x) { return !plans.traffic.is_suspect(x.from.provider); });
  next_source(r, block, damaged, std::make_shared<std::vector<fetch_range>>(*std::move(ranges)), {}, done);
}

void retriever_state::next_source(read_ptr r, const cid& block, bool damaged,
                                  std::shared_ptr<std::vector<fetch_range>> sources, std::string problems,
                                  finish done) {
  if (sources->empty()) {
    auto what = problems.empty() ? "No available provider has the block."
                                 : "The block could not be retrieved from any provider:";
    done(fail(errc::unreachable, (damaged ? "The local copy of a block is damaged. " : "") + (what + problems),
              block.text()));
    return;
  }
  auto range = sources->front();
  sources->erase(sources->begin());
  auto failed = [this, r, block, damaged, sources, range, problems, done](const error& e) {
    r->avoid.insert(range.from.provider);
    plans.traffic.suspect(range.from.provider);
    plans.traffic.record(
        range.from.provider, range.piece, e,
        {records::fact("block", block), records::fact("offset", range.offset), records::fact("length", range.length)});
    next_source(r, block, damaged, sources, problems + " " + filecoin::to_text(range.from.provider) + ": " + e.message,
                [this, from = range.from.provider, e, done](const status& from_another) {
                  if (from_another)
                    confirm_failure(self, d.commits, from, e);
                  done(from_another);
                });
  };
  read_ahead.fetch(range, [this, r, block, damaged, range, failed, done](const result<chunk>& data) {
    if (!data)
      return failed(data.error());
    if (!*data || !verify_block(block, **data))
      return failed(fail(errc::corrupt, "The data that the provider returned does not match the block's CID."));
    fetched(r, block, damaged, range, **data);
    done({});
  });
}

void retriever_state::post(std::function<void()> work) {
  later.push_back(std::move(work));
  self->send(retriever_impl{self}, atom::wake_v);
}

range_read_ahead::ports retriever_state::read_ahead_ports() {
  return {
      [this](const fetch_range& range, const range_read_ahead::callback& done) {
        ask_actor(self, own_timeout, parts.fetcher, range).then(done);
      },
      [this](const cid& id) {
        const auto found = d.look()->get<piece>(id);
        return found ? found->value.file_size() : 0;
      },
      [this](std::function<void()> work) { post(std::move(work)); },
      [this](std::function<void()> expire) {
        run_after(self, d.commits.timer, read_ahead_lifetime, std::move(expire));
      },
  };
}

void retriever_state::fetched(const read_ptr& r, const cid& block, bool damaged, const fetch_range& from, bytes data) {
  if (damaged && r->what.local)
    d.directory->notify(report_damaged_block{block, std::make_shared<bytes>(data)});
  if (r->used.insert(from.from.provider).second)
    plans.traffic.record(from.from.provider, from.piece, fail(errc::none));
  if (is_folder_node(block, data))
    fetched_folders.put(block, data);
  if (r->plan)
    r->plan->supply(block, data, true);
  r->cache.put(block, std::move(data));
}

} // namespace weir
