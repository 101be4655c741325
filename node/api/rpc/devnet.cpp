// Maps the Devnet interface onto the devnet's JSON control endpoints.
#include "node/operations/node/devnet.hpp"

#include "adapters/json/writer.hpp"
#include "node/api/rpc/capabilities.hpp"

namespace weir::rpc {

namespace {

/// Empty values are left out.
std::string devnet_body(const schema::map<std::string>& members) {
  json::writer w;
  w.begin_object();
  for (const auto& [name, value] : members)
    if (!value.empty())
      w.member(name, value);
  return w.end_object().take();
}

class devnet final : public guarded<wire::Devnet> {
public:
  using guarded::guarded;

protected:
  kj::Promise<void> status(StatusContext c) override {
    return call("status", {}, [c](const json::value& v) mutable {
      auto to = c.getResults().initStatus();
      to.setNetwork(v["network"].string().c_str());
      to.setHead(v["head"].i64().value_or(no_epoch.value));
      to.setFinalized(v["finalized"].i64().value_or(no_epoch.value));
      to.setClock(v["clock"].string().c_str());
      to.setDeals(v["deals"].u64().value_or(0));
      to.setInSync(v["inSync"].boolean());
      to.setRpc(v["rpc"].string().c_str());
    });
  }
  kj::Promise<void> advance(AdvanceContext c) override {
    return call(
        "advance", "{\"epochs\":" + std::to_string(c.getParams().getEpochs()) + "}",
        [c](const json::value& v) mutable { c.getResults().setEpoch(v["head"].i64().value_or(no_epoch.value)); });
  }
  kj::Promise<void> setClock(SetClockContext c) override {
    return call("clock", devnet_body({{"mode", text(c.getParams().getMode())}}));
  }
  kj::Promise<void> listProviders(ListProvidersContext c) override {
    return call("providers", {}, [c](const json::value& all) mutable {
      auto to = c.getResults().initItems(static_cast<unsigned>(all.items.size()));
      for (unsigned i = 0; i < to.size(); ++i) {
        const auto& p = all.items[i];
        for (const char* name : {"id", "name", "country", "url"})
          capnp::toDynamic(to[i]).set(name, p[name].string().c_str());
        const auto& settings = p["behaviour"].members;
        auto facts = to[i].initBehaviour(static_cast<unsigned>(settings.size()));
        for (unsigned n = 0; n < facts.size(); ++n) {
          facts[n].setName(settings[n].first.c_str());
          facts[n].setValue(settings[n].second.string().c_str());
        }
      }
    });
  }
  kj::Promise<void> changeProvider(ChangeProviderContext c) override {
    const auto p = c.getParams();
    if (p.getId().size() == 0 || p.getChanges().size() == 0)
      return to_exception(fail(errc::invalid_argument, "Name a provider and at least one setting to change."));
    json::writer w;
    w.begin_object();
    for (const auto change : p.getChanges())
      w.member(text(change.getName()), text(change.getValue()));
    return call("providers/" + text(p.getId()), w.end_object().take());
  }
  kj::Promise<void> addProvider(AddProviderContext c) override {
    const auto p = c.getParams();
    return call("providers",
                devnet_body({{"address", text(p.getAddress())},
                             {"worker", text(p.getWorker())},
                             {"multiaddr", text(p.getMultiaddr())},
                             {"peer", text(p.getPeer())}}),
                [c](const json::value& v) mutable { c.getResults().setId(v["id"].string().c_str()); });
  }
  kj::Promise<void> fund(FundContext c) override {
    const auto amount = token_amount::parse_fil(text(c.getParams().getAmount()));
    if (!amount)
      return to_exception(amount.error());
    return call("fund", devnet_body({{"address", text(c.getParams().getAddress())}, {"amount", amount->decimal()}}));
  }
  kj::Promise<void> grantDatacap(GrantDatacapContext c) override {
    json::writer w;
    w.begin_object().member("address", text(c.getParams().getAddress())).member("bytes", c.getParams().getBytes());
    return call("datacap", w.end_object().take());
  }

private:
  kj::Promise<void> call(const std::string& path, const std::optional<std::string>& body,
                         std::function<void(const json::value&)> write = {}) {
    return promise_of(session_->node(), [&] { return api::call_devnet(session_->context_for({}), path, body); })
        .then([write = std::move(write)](const json::value& response) {
          if (write)
            write(response);
        });
  }
};

} // namespace

wire::Devnet::Client make_devnet(session_ptr s) {
  return kj::heap<devnet>(std::move(s));
}

} // namespace weir::rpc
