#include "actors/pieces/block_filler.hpp"

#include "actors/holdings/pin_holders.hpp"
#include "actors/pieces/provider_sources.hpp"
#include "messages/support/log.hpp"
#include "storage/hash/block_cid.hpp"

namespace weir {

namespace {

constexpr std::chrono::seconds fill_time{120};

} // namespace

void block_filler::fill(const content_id& id, done_fn done) {
  auto lacking = shelf_->ledger().lacking(id);
  if (!lacking || lacking->empty()) {
    done(lacking ? status{} : status{lacking.error()});
    return;
  }
  spdlog::warn("{}: {} blocks are missing locally; fetching them from providers", holder_text(id), lacking->size());
  auto x = std::make_shared<filling>();
  x->lacking.assign(lacking->begin(), lacking->end());
  x->done = std::move(done);
  next(x);
}

void block_filler::next(filling_ptr x) {
  for (; !x->lacking.empty(); x->lacking.pop_front()) {
    auto& block = x->lacking.front();
    if (domain_.stopping->load())
      return x->done(fail(errc::cancelled, "The node is stopping."));
    if (shelf_->blocks().has(block))
      continue;
    auto ranges = ranges_of(*domain_.look(), index_, block, x->avoid);
    if (ranges && !ranges->empty())
      return ask(x, ranges->front());
    if (x->problem)
      x->problem =
          ranges ? fail(errc::unreachable, "A missing block could not be retrieved from any provider.", block.text())
                 : ranges.error();
  }
  x->done(x->problem);
}

void block_filler::ask(filling_ptr x, const fetch_range& range) {
  self_->request(fetcher_, fill_time, range)
      .then(
          [this, x, who = range.from.provider](const chunk& data) {
            auto& block = x->lacking.front();
            if (!data || !verify_block(block, *data))
              x->avoid.insert(who);
            else if (auto kept = keep(block, *data); !kept)
              return x->done(kept);
            next(x);
          },
          [this, x, who = range.from.provider](const caf::error&) {
            x->avoid.insert(who);
            next(x);
          });
}

/// Who wanted it may have let go of it meanwhile.
status block_filler::keep(const cid& block, const bytes& data) {
  WEIR_TRY(bool held, shelf_->ledger().held(block.multihash()));
  return held ? shelf_->blocks().put(block, data) : status{};
}

} // namespace weir
