// The addresses whose keys the node holds, for the operator.
#include "adapters/rpc/instance.hpp"
#include "adapters/rpc/node.hpp"
#include "messages/actors/purse.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir::rpc {

namespace {

class node_wallets final : public guarded<wire::NodeWallets> {
public:
  using guarded::guarded;

protected:
  kj::Promise<void> list(ListContext c) override {
    return at_desk<std::vector<node_wallet>>(session_->node(), [&](auto done) { own().wallets(asker(), {}, done); })
        .then([c](std::vector<node_wallet> all) mutable {
          auto to = c.getResults().initItems(static_cast<unsigned>(all.size()));
          for (unsigned i = 0; i < all.size(); ++i)
            fill_wallet(to[i], all[i]);
        });
  }
  kj::Promise<void> create(CreateContext c) override {
    auto name = text(c.getParams().getName());
    return show(c, [&](auto done) { own().make_wallet(asker(), name, done); });
  }
  kj::Promise<void> importKey(ImportKeyContext c) override {
    import_key key{text(c.getParams().getName()), text(c.getParams().getSecret())};
    return show(c, [&](auto done) { own().import_wallet(asker(), std::move(key), done); });
  }
  kj::Promise<void> chooseDefault(ChooseDefaultContext c) override {
    auto chosen = text(c.getParams().getAddress());
    return show(c, [&](auto done) { own().choose_payer(asker(), chosen, done); });
  }
  kj::Promise<void> send(SendContext c) override {
    auto p = c.getParams();
    return pay(c, [&](const token_amount& amount, auto done) {
      own().send(asker(), text(p.getOrder()), text(p.getFrom()), text(p.getTo()), amount, done);
    });
  }
  kj::Promise<void> addEscrow(AddEscrowContext c) override {
    auto p = c.getParams();
    return pay(c, [&](const token_amount& amount, auto done) {
      own().add_escrow(asker(), text(p.getOrder()), text(p.getAddress()), amount, done);
    });
  }
  kj::Promise<void> withdrawEscrow(WithdrawEscrowContext c) override {
    auto p = c.getParams();
    std::optional<token_amount> some;
    if (p.getAmount().size() > 0) {
      auto amount = token_amount::parse_fil(text(p.getAmount()));
      if (!amount)
        return to_exception(amount.error());
      some = *amount;
    }
    return at_desk<cid>(
               session_->node(),
               [&](auto done) { own().withdraw_escrow(asker(), text(p.getOrder()), text(p.getAddress()), some, done); })
        .then([c](cid message) mutable { c.getResults().setMessage(message.text().c_str()); });
  }

private:
  node_services& own() { return *session_->world().own; }
  node_services::asker asker() const { return session_->node().gate; }

  template <class Context, class What>
  kj::Promise<void> show(Context c, What what) {
    return at_desk<wallet_address>(session_->node(), what).then([c](wallet_address now) mutable {
      fill_wallet(c.getResults().initWallet(), now);
    });
  }
  /// What an address pays is a chain message; the answer is its CID.
  template <class Context, class What>
  kj::Promise<void> pay(Context c, What what) {
    auto amount = token_amount::parse_fil(text(c.getParams().getAmount()));
    if (!amount)
      return to_exception(amount.error());
    return at_desk<cid>(session_->node(), [&](auto done) { what(*amount, done); }).then([c](cid message) mutable {
      c.getResults().setMessage(message.text().c_str());
    });
  }
};

} // namespace

void fill_wallet(wire::Wallet::Builder to, const wallet_address& a) {
  to.setAddress(filecoin::to_text(a.addr).c_str());
  to.setName(a.name.c_str());
  to.setIsDefault(a.is_default);
  to.setCreated(a.created.value);
  to.setInstance(a.instance.value.c_str());
}

void fill_wallet(wire::Wallet::Builder to, const node_wallet& w) {
  const auto& b = w.held;
  fill_wallet(to, b.wallet);
  if (w.datacap)
    to.setDatacap(w.datacap->decimal().c_str());
  if (is_told(b.balance))
    to.setBalance(b.balance.decimal().c_str());
  if (!is_told(b.market.escrow))
    return;
  to.setEscrow(b.market.escrow.decimal().c_str());
  to.setLocked(b.market.locked.decimal().c_str());
  to.setAvailable(b.market.available().decimal().c_str());
}

wire::NodeWallets::Client make_node_wallets(session_ptr s) {
  return kj::heap<node_wallets>(std::move(s));
}

} // namespace weir::rpc
