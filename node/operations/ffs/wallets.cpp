// The addresses of an FFS instance. No instance can use another's address or the node's.
#include "messages/actors/wallets.hpp"
#include "actors/ffs/instances/instances.hpp"
#include "node/operations/wallets/payments.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/keys.hpp"

namespace weir::api::ffs_wallet_ops {

constexpr std::size_t max_name = 100;
constexpr std::size_t max_message = 64 << 10;

result<wallet_address> own_address(const context& c, const instance_id& of, const schema::typed_address& addr) {
  WEIR_TRY(auto held, c.newest()->find<wallet_address>(addr.value));
  if (!held || held->value.instance != of)
    return fail(errc::not_found, "The instance has no such address.", addr.text);
  return std::move(held->value);
}

struct instance_wallet : wallet_view {
  bool preferred = false;
  void describe(schema::builder& f) {
    wallet_view::describe(f);
    f.named("InstanceWallet");
    f("default", preferred, "This address pays for the instance's deals.");
  }
};

status list(const context& c, const no_request&, const reply<page<instance_wallet>>& done) {
  const auto r = c.newest();
  WEIR_TRY(const auto instance, ffs::find(*r, c.instance));
  WEIR_TRY(const auto addresses, held_addresses(*r, c.instance));
  auto convert = [preferred = instance.wallet, at = r->at()](const std::vector<wallet_view>& wallets) {
    page<instance_wallet> found{{}, {}, at};
    for (const auto& w : wallets)
      found.items.push_back({w, w.addr == preferred});
    return found;
  };
  return read_balances(c, addresses, done.from<std::vector<wallet_view>>(convert));
}

struct instance_address : wallet_address {
  bool preferred = false;
  void describe(schema::builder& f) {
    f.named("InstanceAddress");
    f.record<wallet_address>(*this);
    f("default", preferred, "This address pays for the instance's deals.");
  }
};

status make_default(const context& c, const wallet_address& chosen, const reply<instance_address>& done) {
  auto build = [id = c.instance, addr = chosen.addr](const records::reader& newest,
                                                     nothing) -> result<transaction_builder> {
    WEIR_TRY(const auto before, newest.get<ffs::instance>(id));
    transaction_builder t;
    if (auto after = before.value; std::exchange(after.wallet, addr) != addr)
      t.update(before, after)
          .say(event_kind::instance_changed, id.value, ffs::owner_of(id),
               {records::fact("wallet", filecoin::to_text(addr))});
    return t;
  };
  return c.commit(done.with<nothing>({chosen, true}), build);
}

struct create_request {
  std::string name;
  bool preferred = false;
  void describe(schema::builder& f) {
    f("name", name, "A label for the address.").required();
    f("default", preferred, "Make it the instance's default. Its first address always is.");
  }
};

status create(const context& c, const create_request& q, const reply<instance_address>& done) {
  WEIR_TRY(const auto instance, ffs::find(*c.newest(), c.instance));
  if (q.name.size() > max_name)
    return fail(errc::invalid_argument, "`name` must have at most 100 bytes.", q.name, "100 bytes");
  auto created = [c, done, preferred = q.preferred || instance.wallet.empty()](const wallet_address& made) -> status {
    if (preferred)
      return make_default(c, made, done);
    done(instance_address{made});
    return {};
  };
  return c.ask(done.after<wallet_address>(created), ask_time,
               caf::actor_cast<tenant_wallet_actor>(c.node->actors.wallet), create_address{c.instance, q.name});
}

status set_default(const context& c, const address_request& q, const reply<instance_address>& done) {
  WEIR_TRY(const auto own, own_address(c, c.instance, q.addr));
  return make_default(c, own, done);
}

std::string id_of(const context& c, const payment_request& q, const std::string& terms) {
  return payment_id(q.order.empty() ? c.request_id : q.order, terms + ' ' + q.amount.decimal());
}

status send(const context& c, const send_request& q, const reply<message_view>& done) {
  WEIR_CHECK(own_address(c, c.instance, q.addr));
  return send_payment(c, id_of(c, q, c.instance.value + ' ' + q.addr.text + ' ' + q.to.text),
                      {"send", q.addr.value, q.to.value, q.amount}, done);
}

struct fund_request : payment_request {
  instance_id instance;
  void describe(schema::builder& f) {
    f("instance", instance, "Instance id.");
    payment_request::describe(f);
  }
};

status fund(const context& c, const fund_request& q, const reply<message_view>& done) {
  WEIR_CHECK(ffs::find(*c.newest(), q.instance));
  WEIR_CHECK(own_address(c, q.instance, q.addr));
  return send_payment(c, id_of(c, q, "fund " + q.instance.value + ' ' + q.addr.text),
                      {"fund", {}, q.addr.value, q.amount}, done);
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

status sign(const context& c, const sign_request& q, const reply<signature_view>& done) {
  WEIR_CHECK(own_address(c, c.instance, q.addr));
  WEIR_CHECK(check_message(q.message));
  return c.ask(done.from<bytes>([](const bytes& made) { return signature_view{{made}}; }), ask_time,
               c.node->actors.wallet, signature_request{q.addr.value, q.message.data});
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
          .owned_by(placement_of::wallet),
      define<create>("ffs.wallets.create", "POST /ffs/instances/{instance}/wallets", allow::tenant_wallet,
                     "Create an address for an instance.", {.status = 201})
          .owned_by(placement_of::wallet),
      define<set_default>("ffs.wallets.default", "POST /ffs/instances/{instance}/wallets/{addr}/default",
                          allow::tenant_wallet, "Make an address the instance's default.", {.status = 201})
          .owned_by(placement_of::wallet),
      define<send>("ffs.wallets.send", "POST /ffs/instances/{instance}/wallets/{addr}/send", allow::tenant_wallet,
                   "Send FIL from an address of the instance.", {.status = 202})
          .owned_by(placement_of::wallet),
      define<fund>("ffs.wallets.fund", "POST /ffs/instances/{instance}/wallets/{addr}/fund", allow::admin,
                   "Send FIL from the node's default address to an address of the instance.", {.status = 202})
          .owned_by(placement_of::wallet),
      define<sign>("ffs.wallets.sign", "POST /ffs/instances/{instance}/wallets/{addr}/sign", allow::tenant_wallet,
                   "Sign a message with an address of the instance.")
          .owned_by(placement_of::wallet),
      define<verify>("ffs.verify", "POST /ffs/verify", allow::reader, "Verify a signature.").local(),
  };
}

} // namespace weir::api::ffs_wallet_ops
