#include "node/cli/recovery/default_setup.hpp"

#include "adapters/http/outbound.hpp"
#include "messages/types/text.hpp"
#include "node/cli/setup/networks.hpp"
#include "node/config/default_file.hpp"
#include "node/config/folder_settings.hpp"
#include "storage/support/file.hpp"
#include "storage/support/text_file.hpp"

#include <algorithm>

namespace weir::cli {

namespace {

setting_list s3_settings_of(const parsed& given) {
  setting_list chosen;
  if (given.has("vault-url"))
    chosen.emplace_back("dataset_s3.url", given.get("vault-url"));
  if (given.has("vault-region"))
    chosen.emplace_back("dataset_s3.region", given.get("vault-region"));
  if (std::error_code ignored; given.has("vault-credentials-file"))
    chosen.emplace_back("dataset_s3.credentials_file",
                        std::filesystem::absolute(given.get("vault-credentials-file"), ignored).string());
  return chosen;
}

result<setting_list> settings_of_recovery(context& c) {
  const auto& given = c.given();
  WEIR_TRY(const auto data, default_data_folder());
  setting_list chosen{{"data", data.string()}};
  if (given.has("chain"))
    chosen.emplace_back("chain", given.get("chain"));
  std::ranges::move(s3_settings_of(given), std::back_inserter(chosen));
  for (const char* name : {"chain-token-file", "wallet-key-file"})
    if (std::error_code ignored; given.has(name))
      chosen.emplace_back(name, std::filesystem::absolute(given.get(name), ignored).string());
  if (given.has("chain-rate") || is_public_gateway(given.get("chain")))
    chosen.emplace_back("chain-rate", given.get("chain-rate", public_gateway_rate));
  if (given.has("private-providers"))
    chosen.emplace_back("private-providers", "true");
  WEIR_CHECK(add_overrides(c, chosen));
  return chosen;
}

} // namespace

result<default_setup> prepare_default_setup(context& c, recovery::recovery_request& request) {
  WEIR_TRY(const auto file, default_config_file());
  default_setup setup{file};
  std::string text;
  std::error_code code;
  if (!std::filesystem::exists(file, code)) {
    WEIR_TRY(setup.settings, settings_of_recovery(c));
    text = toml_text(setup.settings);
  } else if (c.given().has("set")) {
    return fail(errc::usage, "The configuration file exists, so --set has no effect. Edit the file.", file.string());
  } else {
    WEIR_TRY(text, read_user_file(file.string()));
  }
  WEIR_TRY(const auto options, options_in(text));
  WEIR_CHECK(
      http::configure_outbound(c.given().get("ca-file", options.ca_file), c.given().get("proxy", options.proxy)));
  request.node.data = options.data;
  request.node.wallet_key_file = options.wallet_key_file;
  if (setup.settings.empty())
    return setup;
  for (const auto& folder : {file.parent_path(), std::filesystem::absolute(options.data, code).parent_path()})
    if (std::filesystem::create_directories(folder, code); code)
      return os_error(code.value(), "The folder cannot be created", folder);
  return setup;
}

status prepare_vault_access(context& c, recovery::recovery_request& request) {
  const auto file = default_config_file();
  const bool has_s3 =
      std::ranges::any_of(request.vaults, [](const std::string& place) { return place.starts_with("s3://"); });
  if (std::error_code ignored;
      has_s3 && !c.given().has("vault-url") && file && std::filesystem::exists(*file, ignored)) {
    WEIR_TRY(const auto text, read_user_file(file->string()));
    WEIR_TRY(const auto options, options_in(text));
    request.node.singularity = options.singularity;
  }
  for (const auto& [name, value] : s3_settings_of(c.given()))
    WEIR_CHECK(apply_setting(request.node, name, value));
  return {};
}

status write_default_setup(context& c, default_setup setup, const recovery::report& found) {
  if (setup.settings.empty())
    return {};
  for (const auto& [name, value] : found.limits)
    if (std::ranges::count(settings(), name, &setting::name) > 0
        && std::ranges::count(setup.settings, name, &setting_list::value_type::first) == 0)
      setup.settings.emplace_back(name, value);
  const auto text = toml_text(setup.settings);
  WEIR_CHECK(write_file_durably(setup.file, as_bytes(text), 0600)); // URLs may contain tokens
  WEIR_TRY(const auto options, options_in(text));
  WEIR_CHECK(save_folder_settings(options.data, text));
  std::vector<std::string> unset;
  for (const std::string name : {"public-url", "reference-root"})
    if (std::ranges::count(setup.settings, name, &setting_list::value_type::first) == 0)
      unset.push_back("`" + name + "`");
  c.note("Wrote " + setup.file.string() + ". Add what else the old node had"
         + (unset.empty() ? "" : ", such as " + join_with(unset, ", ")) + ".");
  return {};
}

} // namespace weir::cli
