#include "node/cli/setup/market_price.hpp"

#include "messages/types/safe_text.hpp"
#include "node/cli/filecoin/placement.hpp"
#include "node/config/default_file.hpp"
#include "node/runtime/runtime.hpp"
#include "storage/support/file.hpp"

#include <cstdlib>

namespace weir::cli {

namespace {

result<json::value> estimate_in_scratch_node(const node_options& configured, const std::string& folder) {
  node_options options;
  options.data = folder;
  options.api = options.gateway = options.pieces = "127.0.0.1:0";
  options.require_token = true;
  options.archive.encrypt = options.archive.catalog = false; // it stores nothing
  options.chain = configured.chain;
  options.chain_token_file = configured.chain_token_file;
  options.chain_rate = configured.chain_rate;
  options.ca_file = configured.ca_file;
  options.proxy = configured.proxy;
  options.private_providers = configured.private_providers;
  options.providers = configured.providers;
  options.exclude_providers = configured.exclude_providers;
  options.max_price = configured.max_price;
  options.max_piece = configured.max_piece;
  options.bucket_size = configured.bucket_size;
  WEIR_TRY(const auto running, runtime::start(std::move(options)));
  client node{running->addresses().at("api"), read_admin_token(folder)};
  return node.get("/estimate?size=1TiB&files=262144&encryption=on&storage=market");
}

result<json::value> estimate_one_tib(const node_options& configured) {
  std::error_code code;
  auto scratch = (std::filesystem::temp_directory_path(code) / "weir-init-XXXXXX").string();
  if (code || ::mkdtemp(scratch.data()) == nullptr)
    return os_error(code ? code.value() : errno, "No temporary folder can be created (check TMPDIR).", scratch);
  auto estimate = estimate_in_scratch_node(configured, scratch);
  std::filesystem::remove_all(scratch, code);
  if (estimate && (*estimate)["problem"]["code"].text == to_string(errc::no_providers))
    return fail(errc::no_providers, "Too few providers have answered yet.");
  if (estimate && estimate->has("problem"))
    return fail(errc::precondition, (*estimate)["problem"]["message"].text);
  return estimate;
}

} // namespace

void show_market_price(context& c, const node_options& configured) {
  c.note("Asking providers for their prices. This takes up to a minute.");
  const auto estimate = estimate_one_tib(configured);
  if (!estimate)
    return c.note("warning: the price cannot be estimated. " + redact_secrets(estimate.error().message)
                  + " Once the node runs, `weir estimate DIR` shows it.");
  c.note(fill("The price of {copies} copies is {cost:fil} for each TiB and ", *estimate) + duration_of(*estimate)
         + ", without gas.");
  if (estimate->has("cheaper"))
    c.note(cheaper_storage_text(*estimate));
}

} // namespace weir::cli
