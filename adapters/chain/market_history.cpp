#include "adapters/chain/market_history.hpp"

#include "adapters/chain/lotus_calls.hpp"
#include "adapters/chain/publish_scan.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::lotus {

namespace {

bool says_any_of(const error& e, std::initializer_list<std::string_view> signs) {
  return std::any_of(signs.begin(), signs.end(),
                     // wording of the chain node
                     [&](auto sign) { return e.message.find(sign) != std::string::npos || e.value == sign; });
}

/// Of Lotus, of Forest, and of ourselves, when an answer is over our limit.
bool is_too_much(const error& e) {
  return says_any_of(e, {"too many events", "too large", "range exceeds"});
}

bool keeps_no_events(const error& e) {
  return says_any_of(e, {"Events.EnableActorEventsAPI", "event index disabled", "requires backfill", no_such_method});
}

/// A range that is missing from the index is either not indexed yet or older than what the node keeps.
error classified(error e, epoch to, epoch head) {
  constexpr epoch_delta index_may_lag = 20;
  if (says_any_of(e, {"lookbacks of more than"}))
    e.code = errc::compacted;
  else if (says_any_of(e, {"range end is in the future", "tipset height in future"}))
    e.code = errc::out_of_sync;
  else if (says_any_of(e, {"not found in index"}))
    e.code = head == no_epoch || head - to <= index_may_lag ? errc::out_of_sync : errc::compacted;
  return e;
}

} // namespace

struct market_history::core : std::enable_shared_from_this<core> {
  explicit core(rpc_client& r) : rpc{r}, scan{std::make_shared<publish_scan>(r)} {}

  void read(const chain::get_market_events& r, answer done) {
    rpc.call(call_of(r), [self = shared_from_this(), r, done = std::move(done)](const result<json_ptr>& got) mutable {
      auto events =
          got ? decoding([&] { return read_market_events(**got); }) : result<std::vector<market_event>>{got.error()};
      if (!events && r.from < r.to && is_too_much(events.error()))
        return self->halve(r, std::move(done));
      if (!events && keeps_no_events(events.error()))
        return self->read_messages(r.from, events.error(), std::move(done));
      done(std::move(events));
    });
  }

  void halve(const chain::get_market_events& r, answer done) {
    auto middle = r.from + (r.to - r.from) / 2;
    read({r.from, middle, r.clients},
         [self = shared_from_this(), middle, r, done = std::move(done)](result<std::vector<market_event>> first) {
           if (!first)
             return done(std::move(first));
           self->read({middle + 1, r.to, r.clients},
                      [first = *std::move(first), done](result<std::vector<market_event>> rest) {
                        if (rest)
                          rest->insert(rest->begin(), first.begin(), first.end());
                        done(std::move(rest));
                      });
         });
  }

  void read_messages(epoch from, const error& why, answer done) {
    if (!std::exchange(told, true))
      spdlog::info(
          "chain: the chain node does not index actor events, so the market's messages are scanned instead ({})",
          why.message);
    scan->read(from, std::move(done));
  }

  rpc_client& rpc;
  std::shared_ptr<publish_scan> scan;
  bool told = false;
};

market_history::market_history(rpc_client& rpc) : core_{std::make_shared<core>(rpc)} {}

void market_history::read(const chain::get_market_events& request, epoch head, answer done) {
  core_->read(request, [to = request.to, head, done = std::move(done)](result<std::vector<market_event>> events) {
    done(events ? std::move(events) : classified(events.error(), to, head));
  });
}

} // namespace weir::lotus
