#pragma once
// The whole domain on the deterministic scheduler: real records, blocks, keys
// and piece files in a temporary folder, a chain and providers in memory.
// `restart()` drops every actor as a crash would and starts them anew from
// what is on disk.
#include "actors/records/record_store.hpp"
#include "actors/records/watch_hub.hpp"
#include "actors/tree_setup.hpp"
#include "storage/blocks/block_store.hpp"
#include "tests/actors/support/fake_chain.hpp"
#include "tests/actors/support/fake_providers.hpp"
#include "tests/support/actor_fixture.hpp"
#include "tests/support/temp_dir.hpp"

#include <random>

namespace weir::test {

/// Tests count the ranges that providers are asked for, and the fake providers read piece files without the piece
/// host. Tests of scheduled checks and of stalled transfers switch them on.
inline tree_options without_background_checks() {
  tree_options options;
  options.checks.scheduled = false;
  options.transfers.stall_after = 0;
  options.deals.trial_deals = 0; // tests publish and activate all their deals in one step
  return options;
}

struct domain_fixture : actor_fixture {
  temp_dir dir;
  chain_world_ptr chain = std::make_shared<chain_world>();
  provider_world_ptr providers = std::make_shared<provider_world>();
  tree_options options = without_background_checks();
  std::shared_ptr<records::record_store> records;
  std::shared_ptr<block_store> blocks;
  watch_hub_impl hub;
  record_store_impl store;
  record_store_actor gate;
  std::shared_ptr<bool> dead = std::make_shared<bool>(false);
  chain_actor chain_handle;
  deal_carrier_actor carrier;
  fetcher_actor fetcher;
  ffs::webhook_poster_actor poster; ///< a test's own, if it wants one
  tree domain_tree;
  std::mt19937_64 dice{7};
  std::uint64_t uuids = 0;
  std::int64_t wall = 1'700'000'000'000;

  domain_fixture();

  void add_providers(int count);

  void start();

  void grow();

  /// What else the tree is given, at each start; and what of it ends with it.
  virtual void dress(tree_parts&) {}
  virtual void undress() {}

  /// Valid UUIDs, in order.
  std::string next_uuid();

  void fell();
  void restart() {
    fell();
    start();
  }
  /// The process dies now: what is under way changes nothing any more.
  void crash();
  void run_messages(int count) {
    for (int i = 0; i < count && run_once(); ++i)
      ;
  }
  void TearDown() override {
    if (records)
      fell();
  }

  /// Tells everyone where the chain's head is.
  void heads(std::vector<head_change> before = {});
  void pass(epoch_delta epochs) {
    chain->head = chain->head + epochs;
    heads();
  }
  /// As `pass`, head by head, with the timers' time.
  void live(int count);

  // ---- contents

  content upload(const std::string& name, const bytes& data, const std::string& bucket = {}, std::uint32_t copies = 6,
                 const owner_id& owner = owner_id{"local"});
  bytes random_bytes(std::size_t size);
  result<bucket> close_global();
  result<bytes> read_all(const content_id& id, read_from from, const std::string& path = {});

  // ---- records

  template <class R>
  std::vector<R> all() const {
    std::vector<R> found;
    auto seen = records->snapshot()->each<R>([&](const records::stored<R>& r) { found.push_back(r.value); });
    EXPECT_TRUE(seen);
    return found;
  }
  template <class R>
  R get(const typename records::table_of<R>::key_type& key) const {
    auto found = records->snapshot()->get<R>(key);
    EXPECT_TRUE(found) << to_string(found.error());
    return found ? found->value : R{};
  }
  std::map<deal_state, int> deal_states() const;
  std::vector<event> events(event_kind kind) const;

  // ---- what providers do

  void publish_all();
  void activate_all();
  /// From proposals to deals that are final.
  void settle();
  /// One provider loses its sector, and it is final.
  void slash_one();
  std::set<address> good_providers() const;
  void expect_no_duplicates() const;
};

} // namespace weir::test
