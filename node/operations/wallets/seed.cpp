// The seed that the node's keys come from, and the secrets that can leave the node.
#include "actors/model/wallet/requests.hpp"
#include "actors/store/encryption/encryption_service.hpp"
#include "node/operations/wallets/payments.hpp"

namespace weir::schema {

void describe(builder& f, restored_seed& s) {
  f("id", s.id);
  f("next", s.next);
  f("addresses", s.addresses);
}

void describe(builder& f, exported_key& key) {
  f("secret", key.secret, "The key as `lotus wallet export` prints it.");
}

} // namespace weir::schema

namespace weir::api::seed_ops {

struct seed_view : seed_answer {
  std::string path = "m/44'/461'/0'/0/INDEX";
  void describe(schema::builder& f) {
    f.named("Seed");
    f("id", id, "A fingerprint that reveals nothing about the words.");
    f("path", path);
    f("next", next, "The index of the next key.");
    f("notFromSeed", strange, "Addresses that the words would not restore.");
  }
};

struct seed_with_words : seed_view {
  void describe(schema::builder& f) {
    seed_view::describe(f);
    f.named("SeedWithWords");
    f("words", words);
  }
};

task<seed_view> info(const context& c, const no_request&) {
  return c.ask(show_seed{}).map([](const seed_answer& s) { return seed_view{s}; });
}

struct confirmation {
  bool yes = false;
  void describe(schema::builder& f) { f("yes", yes, "Confirms that the secret may be shown."); }
  status check() const {
    return yes ? status{}
               : fail(errc::invalid_argument,
                      R"(Anyone who sees this secret can spend the funds. Send "yes": true to show it.)");
  }
};

struct show_request {
  confirmation confirmed;
  bool is_preview = false;
  void describe(schema::builder& f) {
    confirmed.describe(f);
    f("preview", is_preview, "The words do not count as shown yet.").since(10);
  }
};

task<seed_with_words> show_words(const context& c, const show_request& q) {
  WEIR_CO_CHECK(q.confirmed.check());
  WEIR_AWAIT(const auto shown, c.ask(show_seed{true}));
  if (!q.is_preview) { // the words are shown even on a full disk
    WEIR_AWAIT_RESULT(std::ignore, c.ask(note_seed_shown{shown.id}));
  }
  co_return seed_with_words{{shown}};
}

struct restore_request {
  restore_seed seed;
  void describe(schema::builder& f) {
    f("words", seed.words, "The BIP-39 words.");
    f("addresses", seed.addresses, "Restore this many addresses, without asking the chain.");
    f("gap", seed.gap, "Otherwise stop after this many unused addresses in a row. The default is 20.");
    f("replace", seed.replace, "Replace the seed that is in use.");
  }
};

task<restored_seed> restore(const context& c, const restore_request& q) {
  WEIR_AWAIT(const auto restored, c.ask(q.seed));
  WEIR_AWAIT_RESULT(std::ignore, c.ask(note_seed_shown{restored.id}));
  co_return restored;
}

struct export_request : address_request {
  confirmation confirmed;
  void describe(schema::builder& f) {
    address_request::describe(f);
    confirmed.describe(f);
  }
};

task<exported_key> export_secret(const context& c, const export_request& q) {
  WEIR_CHECK(q.confirmed.check());
  return c.ask(export_key{q.addr.value});
}

operations table() {
  return {
      define<info>("wallets.seed", "GET /wallets/seed", allow::admin, "Describe the node's seed without its words.")
          .owned_by(service_ids::wallet),
      define<show_words>("wallets.seed.show", "POST /wallets/seed/show", allow::admin,
                         "Show the 24 words of the node's seed.", {.secret = true})
          .owned_by(service_ids::wallet),
      define<restore>("wallets.restore", "POST /wallets/restore", allow::admin,
                      "Restore the addresses of a seed from its words.", {.status = 201})
          .owned_by(service_ids::wallet),
      define<export_secret>("wallets.export", "POST /wallets/{addr}/export", allow::admin,
                            "Export the private key of an address.", {.secret = true})
          .owned_by(service_ids::wallet),
  };
}

} // namespace weir::api::seed_ops
