#include "actors/store/pieces/builder.hpp"

#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/store/pieces/bucket_packing.hpp"
#include "actors/store/pieces/piece_packer.hpp"
#include "actors/store/pieces/previous_version_loader.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

namespace weir {

namespace {

struct builder_state {
  explicit builder_state(piece_builder_actor::pointer self) : self{self} {}

  caf::typed_response_promise<built_pieces> load_and_build(build_pieces order) {
    auto answer = self->make_response_promise<built_pieces>();
    auto borrowed = std::make_shared<cluster::temporary_blocks>(d, shelf->ledger()); // until they are packed
    auto loading = versions->load(order.ids, *borrowed);
    std::move(loading).then([this, answer, borrowed = std::move(borrowed),
                             order = std::move(order)](const result<previous_versions>& found) mutable {
      auto built = found ? build(std::move(order), *found) : result<built_pieces>{found.error()};
      borrowed.reset();
      built ? answer.deliver(*std::move(built)) : answer.deliver(to_caf(built.error()));
    });
    return answer;
  }

  result<built_pieces> build(build_pieces order, const previous_versions& previous) {
    spdlog::info("packing {} contents of bucket {}", order.contents.size() + order.ids.size(), order.bucket.value);
    auto state = d.look();
    if (const auto spending = cluster::member_spending(*state, d.archive.get())) {
      limits = spending->limits;
      options.approve_padding = options.follow_asks && !spending->allows_padding;
    }
    WEIR_TRY(auto sizer, piece_sizer::load(*state, options, limits, d.clock->now()));
    piece_packer packer{*shelf, *index, d, &previous};
    return pack_bucket({*state, *shelf, packer, sizer, d.clock->now()}, std::move(order));
  }

  static constexpr const char* name = "piece_builder";
  piece_builder_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::unique_ptr<block_index> index;
  std::unique_ptr<previous_version_loader> versions;
  piece_options options;
  selection_limits limits;
};

piece_builder_actor::behavior_type piece_builder(self_of<piece_builder_actor, builder_state> self, domain d,
                                                 std::shared_ptr<piece_shelf> shelf, const fetcher_actor& fetcher,
                                                 piece_options options, selection_limits limits) {
  prepare(self);
  auto& state = self->state;
  state.index = std::make_unique<block_index>(d.commits.records);
  state.versions = std::make_unique<previous_version_loader>(self, d, shelf, fetcher);
  state.d = std::move(d);
  state.shelf = std::move(shelf);
  state.options = options;
  state.limits = std::move(limits);
  return {[self](build_pieces& order) { return self->state.load_and_build(std::move(order)); }};
}

} // namespace

piece_builder_actor spawn_piece_builder(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                        const fetcher_actor& fetcher, piece_options options, selection_limits limits) {
  if (d.detach)
    return system.spawn<caf::detached>(piece_builder, std::move(d), std::move(shelf), fetcher, options,
                                       std::move(limits));
  return system.spawn(piece_builder, std::move(d), std::move(shelf), fetcher, options, std::move(limits));
}

} // namespace weir
