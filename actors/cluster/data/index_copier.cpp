#include "actors/cluster/data/index_copier.hpp"

#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/store/member_copies/member_reads.hpp"
#include "actors/support/subscription.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::cluster {

namespace {

class index_copier : public service {
public:
  index_copier() : service{{.events = followed(), .retries = {}}} {}

private:
  static constexpr const char* all_pieces = "*";

  static std::vector<event_kind> followed() {
    using enum event_kind;
    return {piece_built, piece_restored, piece_offloaded, piece_placed, store_damaged};
  }

  status start(const records::reader& /* state */) override {
    when_caught_up(self(), env(), [this] {
      caught_up_ = true;
      mark(all_pieces);
    });
    return {};
  }

  void on_event(const event& e) override {
    if (caught_up_ && !cid_of(e.subject).empty())
      mark(e.subject);
  }

  task<nothing> reconcile(const std::string& key) override {
    const auto state = newest();
    if (key == all_pieces)
      return to_result(state->each<piece>([this](const stored<piece>& p) { mark(p.value.cid.text()); }));
    const auto id = cid_of(key);
    WEIR_TRY(const auto known, state->find<piece>(id));
    WEIR_TRY(const bool is_unindexed, datasets::is_unindexed_piece(*state, id));
    if (!known || block_index{env().commits.records}.contains(id) || is_unindexed)
      return nothing{};
    return copy(id);
  }

  task<nothing> copy(cid id) {
    WEIR_AWAIT_RESULT(auto entries, read_index(id));
    if (!entries && entries.error().code != errc::not_found) {
      WEIR_AWAIT_CHECK(delay(retry_policy{}.delay_after(++failures_)));
      co_return entries.error();
    }
    failures_ = 0;
    if (!entries)
      co_return nothing{};
    auto store = [local = env().commits.records, id, all = *std::move(entries)] {
      return block_index{local}.add(id, all);
    };
    WEIR_AWAIT_CHECK(run_blocking(pool_lane::file, std::move(store)));
    crash_point("cluster.index_copied");
    co_return nothing{};
  }

  task<std::vector<block_index::entry>> read_index(const cid& id) const {
    const task_promise<std::vector<block_index::entry>> done;
    read_index_from_members(self(), env(), id, done);
    return done.get_task();
  }

  bool caught_up_ = false;
  unsigned failures_ = 0; ///< of all pieces, because a member that is down fails each of them
};

} // namespace

std::shared_ptr<service> make_index_copier() {
  return std::make_shared<index_copier>();
}

} // namespace weir::cluster
