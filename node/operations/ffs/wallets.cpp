// The addresses of an FFS instance. No instance can use another's address or the node's.
#include "actors/ffs/ffs_settings/requests.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/wallet/requests.hpp"
#include "node/operations/wallets/payments.hpp"
#include "storage/filecoin/keys.hpp"

namespace weir::api::ffs_wallet_ops {

constexpr std::size_t max_message = 64 << 10;

struct instance_wallet : wallet_view {
  bool preferred = false;
  void describe(schema::builder& f) {
    wallet_view::describe(f);
    f.named("InstanceWallet");
    f("default", preferred, "This address pays for the instance's deals.");
  }
};

task<page<instance_wallet>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  WEIR_TRY(const auto instance, ffs::find(*r, c.instance));
  WEIR_TRY(const auto addresses, held_addresses(*r, c.instance));
  auto convert = [preferred = instance.wallet, at = r->at()](const std::vector<wallet_view>& wallets) {
    page<instance_wallet> found{{}, {}, at};
    for (const auto& w : wallets)
      found.items.push_back({w, w.addr == preferred});
    return found;
  };
  return read_balances(c, addresses).map(convert);
}

std::string id_of(const context& c, const payment_request& q, const std::string& terms) {
  return payment_id(q.order.empty() ? c.request_id : q.order, terms + ' ' + q.amount.decimal());
}

task<message_view> send(const context& c, const send_request& q) {
  WEIR_CHECK(ffs::find_address(*c.newest(), c.instance, q.addr));
  return send_payment(c, id_of(c, q, c.instance.value + ' ' + q.addr.text + ' ' + q.to.text),
                      {"send", q.addr.value, q.to.value, q.amount});
}

struct fund_request : payment_request {
  instance_id instance;
  void describe(schema::builder& f) {
    f("instance", instance, "Instance id.");
    payment_request::describe(f);
  }
};

task<message_view> fund(const context& c, const fund_request& q) {
  WEIR_CHECK(ffs::find(*c.newest(), q.instance));
  WEIR_CHECK(ffs::find_address(*c.newest(), q.instance, q.addr));
  return send_payment(c, id_of(c, q, "fund " + q.instance.value + ' ' + q.addr.text),
                      {"fund", {}, q.addr.value, q.amount});
}

status check_message(const schema::binary& message) {
  if (!message.data.empty() && message.data.size() <= max_message)
    return {};
  return fail(errc::invalid_argument, "`message` must have between 1 byte and 64 KiB.",
              std::to_string(message.data.size()), std::to_string(max_message) + " bytes");
}

struct sign_request : address_request {
  schema::binary message;
  void describe(schema::builder& f) {
    address_request::describe(f);
    f("message", message, "The bytes to sign, in hexadecimal.").required();
  }
};

struct signature_view {
  schema::binary signature;
  void describe(schema::builder& f) { f("signature", signature, "The type byte and the data, in hexadecimal."); }
};

task<signature_view> sign(const context& c, const sign_request& q) {
  WEIR_CHECK(ffs::find_address(*c.newest(), c.instance, q.addr));
  WEIR_CHECK(check_message(q.message));
  return c.ask(signature_request{q.addr.value, q.message.data}).map([](const bytes& made) {
    return signature_view{{made}};
  });
}

struct verify_request : signature_view {
  schema::typed_address signer;
  schema::binary message;
  void describe(schema::builder& f) {
    f("address", signer, "Any address.").required();
    f("message", message, "The signed bytes, in hexadecimal.").required();
    signature_view::describe(f);
  }
};

struct verdict {
  bool valid = false;
  void describe(schema::builder& f) { f("valid", valid); }
};

result<verdict> verify(const context&, const verify_request& q) {
  WEIR_CHECK(check_message(q.message));
  WEIR_TRY(const auto signature, filecoin::signature_from_bytes(q.signature.data));
  return verdict{filecoin::verify(signature, q.signer.value, q.message.data).ok()};
}

operations table() {
  return {
      define<list>("ffs.wallets.list", "GET /ffs/instances/{instance}/wallets", allow::tenant_wallet,
                   "List the addresses of an instance and their balances.",
                   {.description = "The node's default address pays for an instance that has none."})
          .owned_by(service_ids::wallet),
      define<ffs::add_instance_address>("ffs.wallets.create", "POST /ffs/instances/{instance}/wallets",
                                        allow::tenant_wallet, "Create an address for an instance.", {.status = 201})
          .owned_by(service_ids::wallet),
      define<ffs::set_instance_address>("ffs.wallets.default", "POST /ffs/instances/{instance}/wallets/{addr}/default",
                                        allow::tenant_wallet, "Make an address the instance's default.",
                                        {.status = 201})
          .owned_by(service_ids::wallet),
      define<send>("ffs.wallets.send", "POST /ffs/instances/{instance}/wallets/{addr}/send", allow::tenant_wallet,
                   "Send FIL from an address of the instance.", {.status = 202})
          .owned_by(service_ids::wallet),
      define<fund>("ffs.wallets.fund", "POST /ffs/instances/{instance}/wallets/{addr}/fund", allow::admin,
                   "Send FIL from the node's default address to an address of the instance.", {.status = 202})
          .owned_by(service_ids::wallet),
      define<sign>("ffs.wallets.sign", "POST /ffs/instances/{instance}/wallets/{addr}/sign", allow::tenant_wallet,
                   "Sign a message with an address of the instance.")
          .owned_by(service_ids::wallet),
      define<verify>("ffs.verify", "POST /ffs/verify", allow::reader, "Verify a signature.").local(),
  };
}

} // namespace weir::api::ffs_wallet_ops
