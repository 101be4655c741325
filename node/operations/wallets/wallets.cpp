// The addresses whose keys the node holds.
#include "messages/actors/payments.hpp"
#include "messages/actors/purse.hpp"
#include "node/operations/wallets/payments.hpp"

namespace weir::api::wallet_ops {

struct list_request {
  bool all = false;
  void describe(schema::builder& f) { f("all", all, "Include the addresses of FFS instances, also deleted ones."); }
};

status list(const context& c, const list_request& q, const reply<page<wallet_view>>& done) {
  const auto r = c.newest();
  std::optional<std::vector<address>> addresses;
  if (q.all) {
    WEIR_TRY(addresses, held_addresses(*r, {}));
  }
  auto convert = [at = r->at()](const std::vector<wallet_view>& found) { return page<wallet_view>{found, {}, at}; };
  return read_balances(c, addresses, done.from<std::vector<wallet_view>>(convert));
}

status get(const context& c, const address_request& q, const reply<wallet_view>& done) {
  auto convert = [q](const std::vector<wallet_view>& found) -> result<wallet_view> {
    if (found.empty())
      return fail(errc::not_found, "The node has no key for this address.", q.addr.text);
    return found.front();
  };
  return read_balances(c, std::vector{q.addr.value}, done.from<std::vector<wallet_view>>(convert));
}

struct create_request {
  std::string name;
  void describe(schema::builder& f) { f("name", name, "A label for the address."); }
};

status create(const context& c, const create_request& q, const reply<wallet_address>& done) {
  return c.ask(done, ask_time, c.node->actors.wallet, atom::create_v, q.name);
}

struct import_request : import_key {
  void describe(schema::builder& f) {
    f("name", name, "A label for the address.");
    f("secret", secret, "The private key, in hexadecimal or as Lotus exports it, or an f3 address.").required();
  }
};

status import_address(const context& c, const import_request& q, const reply<wallet_address>& done) {
  return c.ask(done, ask_time, c.node->actors.wallet, import_key{q.name, q.secret});
}

status set_default(const context& c, const address_request& q, const reply<wallet_address>& done) {
  return c.ask(done, ask_time, caf::actor_cast<paying_wallet_actor>(c.node->actors.wallet), atom::start_v,
               q.addr.value);
}

std::string id_of(const context& c, const std::string& order, const std::string& terms) {
  return order.empty() ? c.request_id : payment_id(order, terms);
}

/// Cap'n Proto may leave out the sender, which means the default address.
struct node_send_request : send_request {
  void describe(schema::builder& f) {
    send_request::describe(f);
    f.fields().front().is_required = false;
  }
};

status send(const context& c, const node_send_request& q, const reply<message_view>& done) {
  return send_payment(c, id_of(c, q.order, q.addr.text + ' ' + q.to.text + ' ' + q.amount.decimal()),
                      {"send", q.addr.value, q.to.value, q.amount}, done);
}

template <class Message>
status pay(const context& c, Message message, const reply<message_view>& done) {
  return c.ask(done.from<cid>([](const cid& sent) { return message_view{sent}; }), payment_timeout,
               caf::actor_cast<payment_wallet_actor>(c.node->actors.wallet), std::move(message));
}

status add_escrow(const context& c, const payment_request& q, const reply<message_view>& done) {
  WEIR_CHECK(check_amount(q.amount));
  auto id = id_of(c, q.order, "escrow " + q.addr.text + ' ' + q.amount.decimal());
  return pay(c, escrow_once{std::move(id), {q.addr.value, q.amount}}, done);
}

struct withdraw_request : address_request {
  std::string amount, order;
  void describe(schema::builder& f) {
    address_request::describe(f);
    f("amount", amount, "In attoFIL, with a unit such as 0.5FIL, or `all` for everything that no deal needs.");
    f("order", order).rpc_only();
  }
};

status withdraw(const context& c, const withdraw_request& q, const reply<message_view>& done) {
  std::optional<token_amount> amount;
  if (q.amount != "all") {
    WEIR_TRY(amount, token_amount::parse_fil(q.amount));
    WEIR_CHECK(check_amount(*amount));
  }
  auto id = id_of(c, q.order, "withdraw " + q.addr.text + ' ' + (amount ? amount->decimal() : "all"));
  return pay(c, withdraw_escrow{q.addr.value, amount, std::move(id)}, done);
}

operations table() {
  return {
      define<list>("wallets.list", "GET /wallets", allow::admin, "List the node's addresses and their balances.")
          .owned_by(placement_of::wallet),
      define<create>("wallets.create", "POST /wallets", allow::admin, "Create the next address of the node's seed.",
                     {.status = 201})
          .owned_by(placement_of::wallet),
      define<import_address>("wallets.import", "POST /wallets/import", allow::admin, "Import a private key.",
                             {.status = 201,
                              .description = "For an f3 (BLS) address, the Lotus node of --chain must hold the key "
                                             "and signs for it."})
          .owned_by(placement_of::wallet),
      define<get>("wallets.get", "GET /wallets/{addr}", allow::admin,
                  "Show the balances of an address of the node or of an instance.")
          .owned_by(placement_of::wallet),
      define<add_escrow>("wallets.escrow", "POST /wallets/{addr}/escrow", allow::admin,
                         "Move FIL into the market escrow.", {.status = 202})
          .owned_by(placement_of::wallet),
      define<withdraw>("wallets.withdraw", "POST /wallets/{addr}/withdraw", allow::admin,
                       "Withdraw FIL that no deal needs from the market escrow.", {.status = 202})
          .owned_by(placement_of::wallet),
      define<set_default>("wallets.default", "POST /wallets/{addr}/default", allow::admin,
                          "Make an address the one that pays by default.")
          .owned_by(placement_of::wallet),
      define<send>("wallets.send", "POST /wallets/{addr}/send", allow::admin, "Send FIL from an address.",
                   {.status = 202})
          .owned_by(placement_of::wallet),
  };
}

} // namespace weir::api::wallet_ops
