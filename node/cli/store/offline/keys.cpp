// wallet passphrase: what seals the keys of a node that does not run.
#include "messages/types/text.hpp"
#include "node/cli/secret_input.hpp"
#include "node/cli/store/offline/tools.hpp"
#include "node/runtime/startup/first_start.hpp"
#include "node/support/folder/folder_parts.hpp"
#include "storage/filecoin/keystore.hpp"
#include "storage/support/data_folder.hpp"

namespace weir::cli {

namespace {

using filecoin::key_secret;

/// From a file or the standard input, never from the arguments, where other users could read it.
result<key_secret> new_secret(const parsed& given) {
  auto from = given.get("new");
  if (given.has("own") != from.empty())
    return fail(errc::usage, "Give either --new FILE (- for standard input) or --own.");
  if (given.has("own"))
    return key_secret{};
  if (from != "-")
    return filecoin::read_key_file(from);
  WEIR_TRY(auto raw, read_secret_input(from, "passphrase"));
  WEIR_TRY(auto line, single_line(raw, "A passphrase on standard input"));
  key_secret typed{std::move(line)};
  if (typed.words.empty())
    return fail(errc::invalid_argument, "Standard input has no passphrase.");
  return typed;
}

/// The folder has to be there: a mistyped name makes no new one.
status reseal(const parsed& given) {
  std::filesystem::path data = given.get("data");
  std::error_code failed;
  if (data.empty())
    return fail(errc::usage, "The data folder is required. Pass --data DIR.");
  if (!std::filesystem::exists(data / "version", failed))
    return fail(errc::not_found, "This is not the data folder of a node.", data.string());
  WEIR_TRY(auto next, new_secret(given));
  WEIR_TRY(auto present, wallet_secret(given.get("wallet-key-file")));
  WEIR_CHECK(check_parts(data));
  WEIR_TRY(auto folder, data_folder::open(data)); // no node runs meanwhile
  return filecoin::keystore::reseal(folder.keys(), present, next);
}

result<int> passphrase(context& c) {
  WEIR_CHECK(reseal(c.given()));
  bool own = c.given().has("own");
  if (c.json())
    c.object(std::string{R"({"sealedWith":")"} + (own ? "own" : "given") + "\"}");
  else
    c.line(own ? "The keys are now encrypted with the key file in the data folder."
               : "The keys are now encrypted with the new passphrase or key file.");
  c.note("Earlier backups of the data folder still need the old passphrase or key file.");
  return 0;
}

} // namespace

std::vector<command> key_commands() {
  return {{"wallet passphrase",
           "Change the passphrase or key file that encrypts the keys. The node must be stopped.",
           "--data ~/weir --wallet-key-file old --new new",
           passphrase,
           {{"data", "DIR", "the node's data folder; required"},
            {"wallet-key-file", "FILE",
             "the current key file or passphrase file (default: WEIR_WALLET_PASSPHRASE, or the generated key file)"},
            {"new", "FILE", "the new key file or passphrase file; - reads a passphrase from standard input"},
            {"own", "", "use a generated key file in the data folder"}}}};
}

} // namespace weir::cli
