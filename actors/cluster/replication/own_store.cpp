// The node's own block store as the IPFS connector's backend. A replica is a local pin of the same owner.
#include "actors/cluster/replication/component_actors.hpp"
#include "actors/ipfs/fetch_worker.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/store/holdings/shared_pin_set.hpp"
#include "actors/store/member_copies/release_check.hpp"
#include "storage/hash/cid_names.hpp"
#include "storage/ipld/links.hpp"

namespace weir::cluster {

namespace own_storing {

/// Keeps the network from learning about a DAG that members have. A private content is asked of the members only.
class member_fetcher : public dag_fetcher {
public:
  member_fetcher(std::shared_ptr<dag_fetcher> network, bool members_only, std::vector<std::string> members)
      : network_{std::move(network)}, members_only_{members_only}, members_{std::move(members)} {}

  result<dag_totals> fetch(const dag_request& request, const std::stop_token& stop) override {
    auto changed = request;
    if (members_only_)
      changed.max_bytes = UINT64_MAX; // the owner's quota already counts it
    if (request.by_operator && (members_only_ || request.local_only)) {
      changed.origins = members_;
      changed.local_only = false;
      changed.origins_only = true;
    }
    if (changed.origins_only && changed.origins.empty())
      changed.local_only = true;
    auto fetched = network_->fetch(changed, stop);
    if (!fetched && changed.origins_only && fetched.error().code == errc::precondition)
      return fail(errc::not_found, "No other member has a copy.", fetched.error().value);
    return fetched;
  }
  void offer_new_blocks() override { network_->offer_new_blocks(); }

private:
  std::shared_ptr<dag_fetcher> network_;
  bool members_only_;
  std::vector<std::string> members_;
};

class own_store : public ipfs_backend {
public:
  own_store(const domain& d, std::shared_ptr<block_ledger> ledger, std::shared_ptr<dag_fetcher> network)
      : self_{d.cluster->self}, parts_{components_of(*d.cluster)}, world_{d.world}, stopping_{d.stopping},
        worker_{d.commits.records, std::move(ledger), std::move(network)} {}

  result<replica_size> pin(const fetch_replica& request, const std::vector<std::string>& /*peers*/) override {
    const auto& object = request.object;
    if (!worker_.network)
      return fail(errc::unsupported, "This member has no IPFS network.");
    dag_fetch fetch;
    fetch.id = holder_of(object.id);
    fetch.owner = object.owner;
    fetch.cid = object.root;
    fetch.recursive = object.pin.recursive;
    fetch.origins = object.pin.origins;
    // Members give each other every block. So they are asked for a user's pin only when the user is known to have
    // the whole DAG: a member has read it with the user's rights, or it is public or one of the user's contents.
    WEIR_TRY(auto sources, object.pin.blocks > 0 ? request.sources : rightful_sources(object));
    const bool members_only = !sources.empty() || (object.pin.blocks > 0 && !object.pin.by_operator);
    fetch.by_operator = object.pin.by_operator || members_only;
    if (!members_only && fetch.by_operator) {
      WEIR_TRY(sources, other_members());
    }
    auto worker = worker_;
    worker.network = std::make_shared<member_fetcher>(worker_.network, members_only, origins_of(sources));
    const auto made = worker.fetch(
        fetch, [progress = request.progress](const dag_totals& totals) { *progress = totals.blocks; }, request.stop);
    const auto kept = made ? keep(object, *made, content_id{fetch.id}) : made.error();
    // What an interrupted fetch has received stays for the next attempt, until `unpin`.
    if (kept || (kept.error().code != errc::cancelled && kept.error().code != errc::timeout))
      WEIR_CHECK(worker_.release(fetch.id));
    if (!kept)
      return kept.error();
    // The fetch has trusted the blocks that were here already.
    WEIR_CHECK(verify(object, [this, progress = request.progress](std::uint64_t) {
      ++*progress;
      return stopping_->load() ? status{fail(errc::shutting_down, "The node is stopping.")} : status{};
    }));
    worker_.network->offer_new_blocks();
    return replica_size{made->dag_size, made->blocks};
  }

  status unpin(const owner_id& owner, const cid& root) override {
    WEIR_CHECK(worker_.release(holder_of(pin_object(owner, root))));
    for (;;) // once for each version of the CID
      if (const auto removed = parts_.pins->remove({owner, root}); !removed)
        return removed.error().code == errc::not_found ? status{} : removed;
  }

  status check(const replicated_object& object) override {
    WEIR_CHECK(check_pinned(object));
    auto& blocks = worker_.ledger->blocks();
    bytes block;
    return walk_dag(object.root, [&](const cid& id, std::vector<cid>& links) -> status {
      if (stopping_->load())
        return fail(errc::shutting_down, "The node is stopping.");
      if (id.codec() == codec::raw || !object.pin.recursive) {
        WEIR_TRY([[maybe_unused]] const auto size, blocks.size_of(id));
        return {};
      }
      WEIR_CHECK(blocks.get(id, block));
      return links_of(id, block, links);
    });
  }

  status verify(const replicated_object& object, const read_observer& on_read) override {
    WEIR_CHECK(check_pinned(object));
    return verify_dag(worker_.ledger->blocks(), object.root, object.pin.recursive, on_read);
  }

  result<text_list> pins(const list_ipfs_pins& request) override {
    text_list found;
    for (list_pins page{.limit = 1000};;) {
      WEIR_TRY(const auto some, local_pins_in(*worker_.store, page));
      for (const auto& p : some)
        if (p.recursive == request.recursive && found.items.size() < request.limit)
          found.items.push_back(p.cid.text());
      if (some.size() < page.limit || found.items.size() == request.limit)
        return found;
      page.after = some.back().cid;
      page.after_owner = some.back().owner;
    }
  }

  result<ipfs_identity> identity() override {
    WEIR_TRY(const auto self, worker_.store->snapshot()->get<member>(self_));
    return ipfs_identity{self_, origins_of({self.value})};
  }

  status connect(const std::vector<std::string>& peers) override {
    if (parts_.probes.connect)
      std::ranges::for_each(peers, parts_.probes.connect);
    return {};
  }

  result<text_list> swarm_peers() override {
    return text_list{parts_.probes.swarm_peers ? parts_.probes.swarm_peers() : std::vector<std::string>{}};
  }

  result<std::string> config_key(const std::string& path) override {
    const auto found = parts_.probes.settings.find(path);
    if (found == parts_.probes.settings.end())
      return fail(errc::not_found, "There is no such setting.", path);
    return found->second;
  }

  result<repo_usage> usage() override {
    if (!parts_.probes.usage)
      return fail(errc::unsupported, "This member does not measure its disk.");
    return parts_.probes.usage();
  }

private:
  /// The name under which a fetch holds its blocks in the ledger.
  static std::string holder_of(const object_id& id) { return "replica:" + id.value; }

  status check_pinned(const replicated_object& object) const {
    bool pinned = false;
    for (const auto& name : names_of(object.root)) {
      WEIR_TRY(const auto found, find_local_pin(*worker_.store, object.owner, name));
      pinned = pinned || (found && (found->recursive || !object.pin.recursive));
    }
    if (!pinned)
      return fail(errc::not_found, "The local pin is missing.", object.root.text());
    return {};
  }

  status keep(const replicated_object& object, const uploaded& made, const content_id& holder) const {
    const weir::pin wanted{object.owner,        object.root, object.pin.recursive, object.pin.name,
                           world_.wall().value, made.blocks, made.dag_size};
    const auto pinned = parts_.pins->take_over(wanted, holder);
    const bool was_recursive = !pinned && pinned.error().code == errc::precondition;
    return pinned || was_recursive ? status{} : pinned.error();
  }

  /// The other members, if the pin's root is a public root or that of one of the owner's contents.
  result<std::vector<member>> rightful_sources(const replicated_object& object) const {
    const auto state = worker_.store->snapshot();
    WEIR_TRY(const auto published, find_public_roots(*state, object.root));
    // A public content may be offloaded, and then only the network has it.
    if (std::ranges::any_of(published, [&](const auto& r) {
          const auto kept = state->get<content>(r.value.content);
          return r.value.recursive && (!kept || kept->value.local);
        }))
      return other_members();
    for (const auto& name : names_of(object.root)) {
      bool is_own = false;
      WEIR_CHECK(each_with_cid(*state, name, [&](const stored<content>& found) -> result<bool> {
        const auto& c = found.value;
        is_own = c.owner == object.owner && c.state != content_state::removed && c.local && !c.unverified;
        return !is_own;
      }));
      if (is_own)
        return other_members(); // its copies may be those of the content or of its pieces
    }
    return std::vector<member>{};
  }

  result<std::vector<member>> other_members() const {
    WEIR_TRY(auto all, worker_.store->snapshot()->list<member>());
    std::vector<member> found;
    const auto reports = parts_.reports();
    for (auto& m : all)
      if (m.value.id != self_ && reports->contains(m.value.id) && reports->at(m.value.id).responsive)
        found.push_back(std::move(m.value));
    return found;
  }

  member_id self_;
  components& parts_; ///< owns this backend
  outside_world world_;
  std::shared_ptr<std::atomic<bool>> stopping_;
  fetch_worker worker_;
};

} // namespace own_storing

std::shared_ptr<ipfs_backend> make_own_store(const domain& d, std::shared_ptr<block_ledger> ledger,
                                             std::shared_ptr<dag_fetcher> network) {
  return std::make_shared<own_storing::own_store>(d, std::move(ledger), std::move(network));
}

} // namespace weir::cluster
