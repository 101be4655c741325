#pragma once
// What the node's wallets and those of FFS instances share: balances and payments.
#include "actors/model/wallet/requests.hpp"
#include "node/operations/core/pages.hpp"

namespace weir::api {

/// An address with its balances. What the chain did not report is null, and `problem` says why.
struct wallet_view : wallet_address {
  std::optional<token_amount> balance, escrow, locked, available, datacap;
  std::optional<weir::problem> problem;
  void describe(schema::builder& f);
};

/// Asks the wallet for the balances, then the chain for the DataCap. Without `addresses`: those of the node itself.
task<std::vector<wallet_view>> read_balances(const context& c, std::optional<std::vector<address>> addresses);
/// The addresses of one instance. Without one: every address whose key the node holds.
result<std::vector<address>> held_addresses(const records::reader& r, const std::optional<instance_id>& of);

struct address_request {
  schema::typed_address addr;
  void describe(schema::builder& f) { f("addr", addr, "An address whose key the node holds.").required(); }
};

struct payment_request : address_request {
  token_amount amount;
  std::string order; ///< Cap'n Proto's counterpart of an Idempotency-Key
  void describe(schema::builder& f);
};

struct send_request : payment_request {
  schema::typed_address to;
  void describe(schema::builder& f);
};

struct message_view {
  cid message;
  void describe(schema::builder& f);
};

/// Identifies a payment, so that a repeated request pays once. It depends on the terms too, so that a reused order name
/// is not taken for paid. Empty without an order. Payments are stored under it: the formula must not change.
std::string payment_id(const std::string& order, const std::string& terms);
/// errc::invalid_argument unless the amount is positive.
status check_amount(const token_amount& amount);

template <class Message>
task<message_view> pay(const context& c, Message message) {
  return c.ask(std::move(message)).map([](const cid& sent) { return message_view{sent}; });
}
task<message_view> send_payment(const context& c, std::string id, send_fil payment);

namespace wallet_ops {

struct get_request : address_request {
  using response = wallet_view;
};

struct escrow_request : payment_request {
  using response = message_view;
};

} // namespace wallet_ops

} // namespace weir::api
