// The addresses whose keys the node holds.
#include "actors/model/wallet/requests.hpp"
#include "node/operations/wallets/payments.hpp"

namespace weir::api::wallet_ops {

struct list_request {
  bool all = false;
  void describe(schema::builder& f) { f("all", all, "Include the addresses of FFS instances, also deleted ones."); }
};

task<page<wallet_view>> list(const context& c, const list_request& q) {
  const auto r = c.newest();
  std::optional<std::vector<address>> addresses;
  if (q.all) {
    WEIR_TRY(addresses, held_addresses(*r, {}));
  }
  return read_balances(c, addresses).map([at = r->at()](std::vector<wallet_view> found) {
    return page<wallet_view>{std::move(found), {}, at};
  });
}

task<wallet_view> get(const context& c, const get_request& q) {
  WEIR_AWAIT(const auto found, read_balances(c, std::vector<address>(1, q.addr.value)));
  if (found.empty())
    co_return fail(errc::not_found, "The node has no key for this address.", q.addr.text);
  co_return found.front();
}

struct create_request {
  std::string name;
  void describe(schema::builder& f) { f("name", name, "A label for the address."); }
};

task<wallet_address> create(const context& c, const create_request& q) {
  return c.ask(create_node_address{q.name});
}

struct import_request {
  std::string name, secret;
  void describe(schema::builder& f) {
    f("name", name, "A label for the address.");
    f("secret", secret, "The private key, in hexadecimal or as Lotus exports it, or an f3 address.").required();
  }
};

task<wallet_address> import_address(const context& c, const import_request& q) {
  return c.ask(import_key{q.name, q.secret});
}

task<wallet_address> set_default(const context& c, const address_request& q) {
  return c.ask(set_default_address{q.addr.value});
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

task<message_view> send(const context& c, const node_send_request& q) {
  return send_payment(c, id_of(c, q.order, q.addr.text + ' ' + q.to.text + ' ' + q.amount.decimal()),
                      {"send", q.addr.value, q.to.value, q.amount});
}

task<message_view> add_escrow(const context& c, const escrow_request& q) {
  WEIR_CHECK(check_amount(q.amount));
  auto id = id_of(c, q.order, "escrow " + q.addr.text + ' ' + q.amount.decimal());
  return pay(c, escrow_once{std::move(id), {q.addr.value, q.amount}});
}

struct withdraw_request : address_request {
  std::string amount, order;
  void describe(schema::builder& f) {
    address_request::describe(f);
    f("amount", amount, "In attoFIL, with a unit such as 0.5FIL, or `all` for everything that no deal needs.");
    f("order", order).rpc_only();
  }
};

task<message_view> withdraw(const context& c, const withdraw_request& q) {
  std::optional<token_amount> amount;
  if (q.amount != "all") {
    WEIR_TRY(amount, token_amount::parse_fil(q.amount));
    WEIR_CHECK(check_amount(*amount));
  }
  auto id = id_of(c, q.order, "withdraw " + q.addr.text + ' ' + (amount ? amount->decimal() : "all"));
  return pay(c, withdraw_escrow{q.addr.value, amount, std::move(id)});
}

operations table() {
  return {
      define<list>("wallets.list", "GET /wallets", allow::admin, "List the node's addresses and their balances.")
          .owned_by(service_ids::wallet),
      define<create>("wallets.create", "POST /wallets", allow::admin, "Create the next address of the node's seed.",
                     {.status = 201})
          .owned_by(service_ids::wallet),
      define<import_address>("wallets.import", "POST /wallets/import", allow::admin, "Import a private key.",
                             {.status = 201,
                              .description = "For an f3 (BLS) address, the Lotus node of --chain must hold the key "
                                             "and signs for it."})
          .owned_by(service_ids::wallet),
      define<get>("wallets.get", "GET /wallets/{addr}", allow::admin,
                  "Show the balances of an address of the node or of an instance.")
          .owned_by(service_ids::wallet),
      define<add_escrow>("wallets.escrow", "POST /wallets/{addr}/escrow", allow::admin,
                         "Move FIL into the market escrow.", {.status = 202})
          .owned_by(service_ids::wallet),
      define<withdraw>("wallets.withdraw", "POST /wallets/{addr}/withdraw", allow::admin,
                       "Withdraw FIL that no deal needs from the market escrow.", {.status = 202})
          .owned_by(service_ids::wallet),
      define<set_default>("wallets.default", "POST /wallets/{addr}/default", allow::admin,
                          "Make an address the one that pays by default.")
          .owned_by(service_ids::wallet),
      define<send>("wallets.send", "POST /wallets/{addr}/send", allow::admin, "Send FIL from an address.",
                   {.status = 202})
          .owned_by(service_ids::wallet),
  };
}

} // namespace weir::api::wallet_ops
