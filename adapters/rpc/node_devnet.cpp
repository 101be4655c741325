// The devnet that the node runs, for the operator.
#include "adapters/rpc/instance.hpp"
#include "adapters/rpc/node.hpp"

namespace weir::rpc {

namespace {

named_values values_of(capnp::List<wire::Fact>::Reader from) {
  named_values out;
  for (auto f : from)
    out.emplace_back(text(f.getName()), text(f.getValue()));
  return out;
}

void fill_devnet_status(wire::DevnetStatus::Builder to, const devnet_status& s) {
  to.setNetwork(s.network.c_str());
  to.setHead(s.head.value);
  to.setFinalized(s.finalized.value);
  to.setClock(s.clock.c_str());
  to.setDeals(s.deals);
  to.setInSync(s.in_sync);
  to.setRpc(s.rpc.c_str());
}

void fill_devnet_provider(wire::DevnetProvider::Builder to, const devnet_provider& p) {
  to.setId(p.id.c_str());
  to.setName(p.name.c_str());
  to.setCountry(p.country.c_str());
  to.setUrl(p.url.c_str());
  auto list = to.initBehaviour(static_cast<unsigned>(p.behaviour.size()));
  for (unsigned i = 0; i < list.size(); ++i) {
    list[i].setName(p.behaviour[i].first.c_str());
    list[i].setValue(p.behaviour[i].second.c_str());
  }
}

class devnet final : public guarded<wire::Devnet> {
public:
  using guarded::guarded;

protected:
  kj::Promise<void> status(StatusContext c) override {
    return at_desk<devnet_status>(session_->node(), [&](auto done) { own().devnet_now(asker(), done); })
        .then([c](devnet_status s) mutable { fill_devnet_status(c.getResults().initStatus(), s); });
  }
  kj::Promise<void> advance(AdvanceContext c) override {
    auto by = c.getParams().getEpochs();
    return at_desk<epoch>(session_->node(), [&](auto done) { own().devnet_advance(asker(), by, done); })
        .then([c](epoch now) mutable { c.getResults().setEpoch(now.value); });
  }
  kj::Promise<void> setClock(SetClockContext c) override {
    auto mode = text(c.getParams().getMode());
    return order([&](auto done) { own().devnet_clock(asker(), mode, done); });
  }
  kj::Promise<void> listProviders(ListProvidersContext c) override {
    return at_desk<std::vector<devnet_provider>>(session_->node(),
                                                 [&](auto done) { own().devnet_providers(asker(), done); })
        .then([c](std::vector<devnet_provider> all) mutable {
          auto to = c.getResults().initItems(static_cast<unsigned>(all.size()));
          for (unsigned i = 0; i < all.size(); ++i)
            fill_devnet_provider(to[i], all[i]);
        });
  }
  kj::Promise<void> changeProvider(ChangeProviderContext c) override {
    auto p = c.getParams();
    return order([&](auto done) { own().devnet_set(asker(), text(p.getId()), values_of(p.getChanges()), done); });
  }
  kj::Promise<void> addProvider(AddProviderContext c) override {
    auto p = c.getParams();
    foreign_provider one{text(p.getAddress()), text(p.getWorker()), text(p.getMultiaddr()), text(p.getPeer())};
    return at_desk<std::string>(session_->node(), [&](auto done) { own().devnet_join(asker(), one, done); })
        .then([c](std::string id) mutable { c.getResults().setId(id.c_str()); });
  }
  kj::Promise<void> fund(FundContext c) override {
    auto p = c.getParams();
    auto amount = token_amount::parse_fil(text(p.getAmount()));
    if (!amount)
      return to_exception(amount.error());
    return order([&](auto done) { own().devnet_fund(asker(), text(p.getAddress()), *amount, done); });
  }
  kj::Promise<void> grantDatacap(GrantDatacapContext c) override {
    auto p = c.getParams();
    return order([&](auto done) { own().devnet_datacap(asker(), text(p.getAddress()), p.getBytes(), done); });
  }

private:
  node_services& own() { return *session_->world().own; }
  node_services::asker asker() const { return session_->node().gate; }
  template <class What>
  kj::Promise<void> order(What what) {
    return at_desk<nothing>(session_->node(), what).ignoreResult();
  }
};

} // namespace

wire::Devnet::Client make_devnet(session_ptr s) {
  return kj::heap<devnet>(std::move(s));
}

} // namespace weir::rpc
