#include "actors/cluster/data/user_blocks.hpp"

#include "actors/ipfs/readable_blocks.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/support/service/ask.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/ipld/links.hpp"

#include <algorithm>

namespace weir::cluster {

namespace user_block_copying {

/// When this many blocks were on no member, the rest of the DAG is left to the network.
constexpr std::size_t max_misses = 256;

struct block_request {
  static constexpr std::uint32_t version = 1;
  cid block;
  owner_id owner;
  bool by_operator = false;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("block", s.block);
    v("owner", s.owner);
    v("byOperator", s.by_operator);
  }
};

struct holder_request {
  static constexpr std::uint32_t version = 1;
  cid block;
  search_scope scope;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("block", s.block);
    v("owner", s.scope.owner);
    v("instance", s.scope.instance);
    v("all", s.scope.all);
    v("byLink", s.scope.by_link);
  }
};

std::vector<member_id> responsive_members(const cluster_context& cluster, const records::reader& state) {
  std::vector<member_id> ids;
  (void)state.each<member>([&](const stored<member>& m) {
    if (m.value.id != cluster.self && is_responsive(cluster, m.value.id))
      ids.push_back(m.value.id);
  });
  return ids;
}

/// Calls the members in turn, and returns the first answer.
task<std::string> ask_any_member(caf::scheduled_actor* self, const cluster_context& cluster,
                                 std::vector<member_id> members, const char* method, std::string body) {
  constexpr std::chrono::seconds timeout{15};
  for (const auto& id : members) {
    const peer_call call{id, method, body, timeout};
    WEIR_AWAIT_RESULT(auto reply, ask_actor(self, 2 * timeout, cluster.peers, call));
    if (reply)
      co_return std::move(reply->body);
  }
  co_return fail(errc::not_found, "No reachable member of the cluster has the block.");
}

/// Walks one DAG, and writes the blocks that other members give to the request's sink.
class member_walk {
public:
  member_walk(const domain& d, const owner_id& owner, const dag_request& request)
      : d_{d}, owner_{owner}, request_{request} {}

  /// Only a failed write is an error. The fetch that follows reports the missing blocks and the exceeded limits.
  status run(const std::stop_token& stop) {
    members_ = responsive_members(*d_.cluster, *d_.look());
    status written;
    bytes block;
    (void)walk_dag(request_.root, [&](const cid& id, std::vector<cid>& links) -> status {
      if (stop.stop_requested() || members_.empty() || misses_ == max_misses || copied_.bytes > request_.max_bytes)
        return fail(errc::cancelled);
      const bool is_leaf = id.codec() == codec::raw || !request_.recursive;
      if (is_leaf ? !request_.local->size_of(id) : !request_.local->get(id, block)) {
        if (!ask_members(id, block))
          return {};
        WEIR_CHECK(written = write(id, block));
      }
      return is_leaf ? status{} : links_of(id, block, links);
    });
    return written ? request_.flush() : written;
  }

private:
  /// The member that gave the last block is asked first. One that fails in another way than not-found is dropped.
  bool ask_members(const cid& id, bytes& out) {
    const auto body = records::encode(block_request{id, owner_, request_.by_operator});
    for (auto next = members_.begin(); next != members_.end();) {
      const auto answer = call_member(d_, *next, user_block_method, body);
      if (answer && verify_block(id, as_bytes(*answer))) {
        out = to_bytes(as_bytes(*answer));
        std::iter_swap(members_.begin(), next);
        return true;
      }
      next = !answer && answer.error().code == errc::not_found ? next + 1 : members_.erase(next);
    }
    ++misses_;
    return false;
  }

  status write(const cid& id, bytes_view block) {
    WEIR_CHECK(request_.sink->put(id, block));
    ++copied_.blocks;
    copied_.bytes += block.size();
    if (request_.on_progress)
      request_.on_progress(copied_);
    return {};
  }

  const domain& d_;
  const owner_id& owner_;
  const dag_request& request_;
  std::vector<member_id> members_;
  dag_totals copied_{};
  std::size_t misses_ = 0;
};

class members_first : public dag_fetcher {
public:
  members_first(domain d, owner_id owner, std::shared_ptr<dag_fetcher> network)
      : d_{std::move(d)}, owner_{std::move(owner)}, network_{std::move(network)} {}

  result<dag_totals> fetch(const dag_request& request, const std::stop_token& stop) override {
    WEIR_CHECK(copy_from_members(request, stop));
    return network_->fetch(request, stop);
  }
  void start(const dag_request& request, const std::stop_token& stop, const completion& done) override {
    const auto copied = copy_from_members(request, stop);
    copied ? network_->start(request, stop, done) : done(copied.error());
  }
  void offer_new_blocks() override { network_->offer_new_blocks(); }

private:
  status copy_from_members(const dag_request& request, const std::stop_token& stop) const {
    return request.local && request.flush ? member_walk(d_, owner_, request).run(stop) : status{};
  }

  domain d_;
  owner_id owner_;
  std::shared_ptr<dag_fetcher> network_;
};

} // namespace user_block_copying

result<std::string> serve_user_block(const domain& d, block_store& blocks, const std::string& body) {
  WEIR_TRY(const auto request, records::decode<user_block_copying::block_request>(body));
  if (request.block.empty())
    return fail(errc::invalid_argument, "The request names no CID.");
  readable_blocks readable{d.commits.records, blocks, request.owner, request.by_operator};
  WEIR_TRY(const auto block, readable.get(request.block));
  return std::string{as_text(block)};
}

result<std::string> serve_block_holder(const domain& d, block_store& blocks, const std::string& body) {
  WEIR_TRY(const auto request, records::decode<user_block_copying::holder_request>(body));
  if (request.block.empty())
    return fail(errc::invalid_argument, "The request names no CID.");
  block_search search{d.commits.records, request.scope, request.block};
  if (!blocks.has(request.block) || !search.run(blocks) || !search.found())
    return block_not_found(request.block);
  return search.found()->owner.value;
}

task<bytes> read_user_block(caf::scheduled_actor* self, const cluster_context& cluster, const records::reader& state,
                            const search_scope& scope, const cid& block) {
  using namespace user_block_copying;
  return ask_any_member(self, cluster, responsive_members(cluster, state), user_block_method,
                        records::encode(user_block_copying::block_request{block, scope.owner, scope.all}))
      .map([block](const std::string& data) -> result<bytes> {
        WEIR_CHECK(verify_block(block, as_bytes(data)));
        return to_bytes(as_bytes(data));
      });
}

task<owner_id> find_block_holder(caf::scheduled_actor* self, const cluster_context& cluster,
                                 const records::reader& state, const search_scope& scope, const cid& block) {
  using namespace user_block_copying;
  return ask_any_member(self, cluster, responsive_members(cluster, state), block_holder_method,
                        records::encode(holder_request{block, scope}))
      .map([](const std::string& owner) { return owner_id{owner}; });
}

fetch_worker with_user_blocks(fetch_worker worker, const domain& d, const dag_fetch& fetch) {
  if (d.cluster && d.detach) // the calls block their thread
    worker.network = std::make_shared<user_block_copying::members_first>(d, fetch.owner, worker.network);
  return worker;
}

} // namespace weir::cluster
