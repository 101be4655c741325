#include "node/cli/recovery/vault_api.hpp"

#include "adapters/http/url.hpp"
#include "node/cli/context.hpp"
#include "node/cli/recovery/default_setup.hpp"
#include "node/cli/seed_input.hpp"
#include "node/cli/setup/vault_choice.hpp"
#include "node/cli/support/node_log.hpp"
#include "node/operations/vaults/vault_reads.hpp"
#include "node/runtime/dataset_backends.hpp"

#include <csignal>

namespace weir::cli {

namespace {

class vault_api final : public local_api {
public:
  explicit vault_api(std::shared_ptr<recovery::vault_reader> vault) : reads_{std::move(vault)} {}

  result<json::value> get(const std::string& path) override {
    WEIR_TRY(const auto text, reads_.get(path));
    return json::parse(text);
  }
  status download(const std::string& path, std::uint64_t offset, const byte_sink& sink) override {
    return reads_.download(path, offset, sink);
  }

private:
  api::vault_reads reads_;
};

status use_vault(context& c) {
  for (const std::string name : {"api", "token", "from"})
    if (c.given().has(name))
      return fail(errc::usage, "--vault reads without a node, so it cannot be combined with --" + name + ".");
  recovery::recovery_request request;
  const auto& place = request.vaults.emplace_back(vault_place(c.given().get("vault")));
  WEIR_CHECK(prepare_vault_access(c, request));
  std::signal(SIGPIPE, SIG_IGN);
  log_to_stderr("error");
  WEIR_TRY(auto store, open_vault(request.node, place));
  WEIR_TRY(request.words.words, read_seed_words());
  WEIR_TRY(auto vault, recovery::vault_reader::open({place, std::move(store)}, request.words.words));
  for (const auto& sentence : vault->damage())
    c.note("warning: " + sentence + " Files can be missing or older. `weir recover --vault` may find more.");
  c.use_node(std::make_shared<vault_api>(std::move(vault)));
  return {};
}

} // namespace

std::vector<option> vault_endpoint_options() {
  return {{"vault-url", "URL",
           "the endpoint of an S3 vault (default: `url` in [dataset_s3] of the default configuration file)"},
          {"vault-region", "REGION", "its region"},
          {"vault-credentials-file", "FILE", "its credentials, as for `credentials_file` in [dataset_s3]"}};
}

command with_vault_option(command reading) {
  reading.options.push_back({"vault", "PLACE",
                             "read this vault, a folder or s3://BUCKET/PREFIX, without a node; the seed words come "
                             "from standard input"});
  std::ranges::move(vault_endpoint_options(), std::back_inserter(reading.options));
  reading.run = [run = std::move(reading.run)](context& c) -> result<int> {
    if (c.given().has("vault"))
      WEIR_CHECK(use_vault(c));
    else
      for (const auto& each : vault_endpoint_options())
        if (c.given().has(each.name))
          return fail(errc::usage, "--" + std::string{each.name} + " needs --vault PLACE.");
    return run(c);
  };
  return reading;
}

} // namespace weir::cli
