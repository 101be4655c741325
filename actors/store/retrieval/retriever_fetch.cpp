// How the retriever gets a block that is not here: from its plan, a member or the piece reader.
#include "actors/model/vaults/vault_access.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/store/retrieval/retriever_state.hpp"
#include "actors/support/self.hpp"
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

bool retriever_state::has_sources() const {
  if (!parts.fetcher)
    return false;
  const auto has_any = has_providers(d) ? result<bool>{true} : vaults::has_vaults(*d.look());
  return !has_any || *has_any; // a fetch reads its sources again
}

bool retriever_state::may_fetch(const open_one& r) const {
  return d.cluster || (has_sources() && (r.from != read_from::local || r.source->damaged()));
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
    } else if (has_sources() && (r->from != read_from::local || damaged)) {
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
  return {provider_traffic::with_vaults(self, d, parts.fetcher),
          &d,
          [this](std::function<void()> work) { post(std::move(work)); },
          [this](const cid& id) { return parts.blocks->has(id); },
          [this](const cid& id, bytes& out) { return fetched_folders.get(id, out); },
          [this](const cid& id, const bytes& block) {
            if (is_folder_node(id, block))
              fetched_folders.put(id, block);
          }};
}

piece_reader& retriever_state::reader_of(open_one& r) {
  if (!r.reader)
    r.reader = std::make_shared<piece_reader>(plans.traffic, r.from == read_from::provider);
  return *r.reader;
}

result<std::vector<block_place>> retriever_state::remote_places(const cid& block) {
  WEIR_TRY(auto places, index->find(block));
  std::erase_if(places, [this](const block_place& at) { return plans.traffic.sources(at.piece).empty(); });
  return places;
}

void retriever_state::fetch_from_providers(const read_ptr& r, const cid& block, bool damaged, const finish& done) {
  auto places = remote_places(block);
  if (!places)
    return done(places.error());
  if (places->empty() && parts.fetcher)
    return fetch_by_scan(r, block, damaged, done);
  if (damaged || !r->plan || r->plan->has_started() || !fetch_planned(r, block, done))
    read_block(r, block, damaged, *std::move(places), done);
}

void retriever_state::read_block(const read_ptr& r, const cid& block, bool damaged, std::vector<block_place> places,
                                 const finish& done, std::vector<provider_endpoint> providers) {
  piece_range how;
  how.providers = std::move(providers);
  how.fetch = [this](const fetch_range& range) {
    const task_promise<chunk> answer;
    read_ahead.fetch(range, answer);
    return answer.get_task();
  };
  const auto take = [this, r, block, damaged, done](const result<chunk>& data) {
    if (!data)
      return done(fail(errc::unreachable,
                       (damaged ? "The local copy of a block is damaged. " : "") + data.error().message, block.text()));
    if (damaged && r->what.local)
      d.directory->notify(report_damaged_block{block, *data});
    if (is_folder_node(block, **data))
      fetched_folders.put(block, **data);
    if (r->plan)
      r->plan->supply(block, **data, true);
    r->cache.put(block, **data);
    done({});
  };
  reader_of(*r).read_block(block, std::move(places), std::move(how)).then(take);
}

void retriever_state::post(std::function<void()> work) {
  later.push_back(std::move(work));
  self->send(retriever_impl{self}, atom::wake_v);
}

range_read_ahead::ports retriever_state::read_ahead_ports() {
  return {
      [this](const fetch_range& range, const range_read_ahead::callback& done) {
        plans.traffic.fetch(range).then(done);
      },
      [this](const cid& id) {
        const auto found = d.look()->get<piece>(id);
        return found ? found->value.plain_size() : 0;
      },
      [this](std::function<void()> work) { post(std::move(work)); },
      [this](std::function<void()> expire) {
        run_after(self, d.commits.timer, read_ahead_lifetime, std::move(expire));
      },
  };
}

} // namespace weir
