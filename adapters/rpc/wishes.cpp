// Records out of the schema's form. By hand, as each push brings a config:
// by the schema's own lists of fields it took a twelfth of what a push costs.
#include "node/api/rpc/core.hpp"
#include "adapters/rpc/records.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::rpc {

namespace {

/// For texts that stand for something: the first that does not is the error.
struct text_taker {
  status done = {};

  void operator()(const char* name, capnp::Text::Reader from, token_amount& out) {
    if (from.size() != 0)
      keep(token_amount::parse_fil(text(from)), out, name, " has to be an amount of attoFIL in decimal digits.", from);
  }
  void operator()(const char* name, capnp::Text::Reader from, address& out) {
    if (from.size() != 0)
      keep(filecoin::parse_address(text(from)), out, name, " has to be an address.", from);
  }
  void operator()(const char* name, capnp::List<capnp::Text>::Reader from, std::vector<address>& out) {
    for (auto item : from)
      (*this)(name, item, out.emplace_back());
  }

private:
  template <class T>
  void keep(result<T> parsed, T& out, const char* name, const char* rule, capnp::Text::Reader from) {
    if (parsed)
      out = *std::move(parsed);
    else if (done)
      done = fail(errc::invalid_argument, std::string{name} + rule, text(from));
  }
};

void take_hot(wire::HotConfig::Reader from, ffs::hot_config& to, text_taker& take) {
  to.enabled = from.getEnabled();
  to.allow_unfreeze = from.getAllowUnfreeze();
  take("hot.unfreezeMaxPrice", from.getUnfreezeMaxPrice(), to.unfreeze_max_price);
  to.add_timeout = from.getAddTimeout();
}

void take_cold(wire::ColdConfig::Reader from, ffs::cold_config& to, text_taker& take) {
  to.enabled = from.getEnabled();
  to.rep_factor = from.getRepFactor();
  to.deal_min_duration = from.getDealMinDuration();
  take("cold.excludedMiners", from.getExcludedMiners(), to.excluded_miners);
  take("cold.trustedMiners", from.getTrustedMiners(), to.trusted_miners);
  for (auto code : from.getCountryCodes())
    to.country_codes.push_back(text(code));
  to.renew = from.getRenew();
  to.renew_threshold = from.getRenewThreshold();
  take("cold.address", from.getAddress(), to.wallet);
  take("cold.maxPrice", from.getMaxPrice(), to.max_price);
  to.fast_retrieval = from.getFastRetrieval();
  to.deal_start_offset = from.getDealStartOffset();
  to.verified_deal = from.getVerifiedDeal();
  to.share_piece = from.getSharePiece();
  to.deal_timeout = from.getDealTimeout();
  to.accept_timeout = from.getAcceptTimeout();
  to.publish_timeout = from.getPublishTimeout();
  to.seal_timeout = from.getSealTimeout();
}

} // namespace

result<ffs::cid_config> config_from(wire::CidConfig::Reader from) {
  ffs::cid_config to;
  text_taker take;
  take_hot(from.getHot(), to.hot, take);
  take_cold(from.getCold(), to.cold, take);
  to.repairable = from.getRepairable();
  WEIR_CHECK(take.done);
  return to;
}

result<ffs::quota> quota_from(wire::Quota::Reader from) {
  ffs::quota to;
  text_taker take;
  to.bytes = from.getBytes();
  to.jobs = from.getJobs();
  take("spend", from.getSpend(), to.spend);
  WEIR_CHECK(take.done);
  return to;
}

} // namespace weir::rpc
