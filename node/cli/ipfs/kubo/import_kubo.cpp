#include "node/cli/ipfs/kubo/import_kubo.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/units.hpp"
#include "node/cli/ipfs/kubo/kubo_denylists.hpp"
#include "node/cli/progress.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/kubo/repository.hpp"
#include "storage/support/file.hpp"

namespace weir::cli {

namespace kubo_migration {

constexpr std::size_t batch_bytes = 32 << 20, max_config_size = 16 << 20;
constexpr const char *files_pin_name = "Kubo's files", *identity_label = "kubo-self";

/// Whether the error concerns one pin or key, so that the import can go on.
bool concerns_one_item(const error& e) {
  return e.code == errc::not_found || e.code == errc::invalid_argument || e.code == errc::malformed
         || e.code == errc::unsupported || e.code == errc::too_large || e.code == errc::already_exists
         || e.code == errc::corrupt || e.code == errc::invalid_cid;
}

/// Every step can be repeated, so an import that was interrupted is simply run again.
class importer {
public:
  importer(context& c, const kubo::repository& from) : c_{c}, from_{from}, is_public_{c.given().has("public")} {}

  status copy_keys() {
    WEIR_TRY(auto keys, from_.keys());
    keys.push_back({identity_label, read_identity()});
    for (const auto& key : keys)
      WEIR_CHECK(count(copy_key(key), keys_, "The key " + key.label));
    return {};
  }

  status copy_blocks() {
    bar_.start("importing", 0);
    WEIR_CHECK(from_.each_block([this](const cid& id, const result<bytes>& block) -> status {
      if (!block)
        return leave_out("The block " + (id.empty() ? "of a file" : id.text()), block.error());
      if (batch_.empty())
        WEIR_CHECK(new_car().start({id}));
      WEIR_CHECK(car_->append(id, *block));
      ++blocks_;
      bytes_ += block->size();
      return batch_.size() < batch_bytes ? status{} : send_batch();
    }));
    WEIR_CHECK(send_batch());
    bar_.finish(std::to_string(blocks_) + " blocks");
    return {};
  }

  status copy_pins() {
    return from_.each_pin(files_pin_name, [this](const result<kubo::stored_pin>& pin) {
      return pin ? count(copy_pin(*pin), pins_, "The pin " + pin->root.text()) : leave_out("A pin", pin.error());
    });
  }

  int report(std::uint64_t denylists) const {
    c_.print(json::object({{"blocks", blocks_},
                           {"bytes", bytes_},
                           {"pins", pins_},
                           {"keys", keys_},
                           {"leftOut", left_out_},
                           {"denylists", denylists}}),
             "blocks " + std::to_string(blocks_) + " (" + size_text(bytes_) + "), pins " + std::to_string(pins_)
                 + ", keys " + std::to_string(keys_) + ", left out " + std::to_string(left_out_));
    if (denylists > 0)
      c_.note("Denylists in force on this node: " + std::to_string(denylists)
              + " from Kubo. In a cluster, copy the folder `denylists` of its data folder to the other members, and "
                "restart them.");
    if (left_out_ > 0)
      c_.note("Keep the repository: it has data or keys that this node did not get.");
    else if (!c_.json())
      c_.note("Pins get no deals. Run `weir add /ipfs/CID` for those that need them.");
    return left_out_ == 0 ? 0 : 1;
  }

private:
  /// The errors do not repeat the file, which has the secret.
  result<std::string> read_identity() const {
    WEIR_TRY(const auto text, read_small_file(std::filesystem::path{c_.argument(0)} / "config", max_config_size));
    const auto config = json::parse(text).value_or({});
    const auto key = base64_decode(config["Identity"]["PrivKey"].text).value_or({});
    if (key.empty())
      return fail(errc::malformed, "The file `config` has no valid Identity.PrivKey.");
    return std::string{as_text(key)};
  }

  status copy_key(const kubo::stored_key& key) {
    if (!key.secret)
      return key.secret.error();
    const auto body = json::object({{"label", key.label}, {"secret", to_hex(as_bytes(*key.secret))}});
    const auto sent = c_.node().send("POST", "/name-keys/import", body.dump());
    // The node may have the key as its own identity, or under a label that the operator has chosen.
    const bool is_present = !sent && sent.error().code == errc::already_exists && !sent.error().value.empty()
                            && sent.error().value != key.label;
    return sent || is_present ? status{} : sent.error();
  }

  status copy_pin(const kubo::stored_pin& pin) {
    const auto root = pin.root.text();
    const auto body =
        json::object({{"cid", root}, {"mode", pin.recursive ? "recursive" : "direct"}, {"name", pin.name}});
    const auto pinned = c_.node().send("POST", "/pins", body.dump());
    if (!pinned) // A recursive pin of the same CID already keeps the block, and stays as it is.
      return !pin.recursive && pinned.error().code == errc::precondition ? status{} : pinned.error();
    if (is_public_)
      WEIR_CHECK(c_.node().send("POST", "/public-roots", json::object({{"cid", root}}).dump()));
    return {};
  }

  car_writer& new_car() {
    return car_.emplace([this](bytes_view data) {
      batch_.insert(batch_.end(), data.begin(), data.end());
      return status{};
    });
  }

  status send_batch() {
    if (!batch_.empty())
      WEIR_CHECK(c_.node().post(is_public_ ? "/blocks/car?public=true" : "/blocks/car", std::exchange(batch_, {})));
    bar_.update(bytes_);
    return {};
  }

  status count(const status& outcome, std::uint64_t& copied, const std::string& what) {
    copied += outcome ? 1 : 0;
    return outcome || !concerns_one_item(outcome.error()) ? outcome : leave_out(what, outcome.error());
  }

  status leave_out(const std::string& what, const error& why) {
    ++left_out_;
    c_.note(what + " is left out: " + why.message + (why.value.empty() ? "" : " (" + why.value + ")"));
    return {};
  }

  context& c_;
  const kubo::repository& from_;
  bool is_public_;
  progress bar_{c_.err(), error_is_terminal() && !c_.json()};
  bytes batch_;
  std::optional<car_writer> car_;
  std::uint64_t blocks_ = 0, bytes_ = 0, pins_ = 0, keys_ = 0, left_out_ = 0;
};

/// The keys go first, because they need the operator: a user is refused before any block has been sent. The
/// denylists follow, so that a denied block is never public.
result<int> run(context& c) {
  const std::filesystem::path folder = c.argument(0);
  if (std::error_code ignored; c.given().has("public") && std::filesystem::exists(folder / "swarm.key", ignored))
    return fail(
        errc::precondition,
        "The repository has a swarm.key, so Kubo served it only to a private network. Import it without --public.",
        folder.string());
  WEIR_TRY(const auto from, kubo::repository::open(c.argument(0)));
  importer all{c, from};
  WEIR_CHECK(all.copy_keys());
  WEIR_TRY(const auto denylists, copy_kubo_denylists(c, folder));
  WEIR_CHECK(all.copy_blocks());
  WEIR_CHECK(all.copy_pins());
  return all.report(denylists);
}

} // namespace kubo_migration

std::vector<command> kubo_import_commands() {
  return {{"store import-kubo DIR",
           "Copy the blocks, pins, IPNS keys and denylists of a stopped Kubo's repository to the node.",
           "~/.ipfs --public",
           kubo_migration::run,
           {{"public", "", "serve the data to every peer, as Kubo did"}}}};
}

} // namespace weir::cli
