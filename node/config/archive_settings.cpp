#include "node/config/archive_settings.hpp"

#include "actors/model/contents/content_versions.hpp"
#include "actors/model/encryption/stored_settings.hpp"
#include "node/config/values.hpp"

#include <algorithm>

namespace weir {

namespace {

template <std::size_t Row>
status into_stored_setting(node_options& options, const std::string& text) {
  const auto& row = stored_settings()[Row];
  if (!row.argument.empty())
    return row.parse(options.archive, text);
  bool is_on = false;
  WEIR_CHECK(into_switch(is_on, text));
  return row.parse(options.archive, is_on ? "true" : "false");
}

template <std::size_t... Rows>
constexpr auto stored_setting_parsers(std::index_sequence<Rows...> /* rows */) {
  return std::array{&into_stored_setting<Rows>...};
}

} // namespace

std::vector<setting> with_stored_settings(std::span<const setting> others) {
  constexpr auto parsers = stored_setting_parsers(std::make_index_sequence<stored_setting_count>{});
  std::vector<setting> all{others.begin(), others.end()};
  for (std::size_t i = 0; i < parsers.size(); ++i) {
    const auto& row = stored_settings()[i];
    const auto before = std::ranges::find(all, row.listed_after, &setting::name);
    all.insert(std::ranges::next(before, 1, all.end()),
               {row.name, row.argument, row.help, row.default_text, parsers[i]});
  }
  return all;
}

std::map<std::string, std::string> stored_settings_in_force(const node_options& options) {
  std::map<std::string, std::string> values;
  for (const auto& row : stored_settings())
    values.emplace(row.name, row.format(options.archive));
  return values;
}

status show_stored_settings(const records::reader& state, const archive_context* archive, node_options& options) {
  WEIR_TRY(const auto stored, effective_archive_settings(state, archive));
  auto& shown = options.archive;
  shown.encrypt = stored.encrypt;
  shown.catalog = stored.catalog;
  shown.data_reduction = stored.data_reduction;
  shown.storage = stored.storage;
  shown.catalog_storage = stored.catalog_storage;
  shown.warm_wait = stored.warm_wait;
  shown.catalog_interval = stored.catalog_interval;
  WEIR_TRY(const auto policy, collections::policy_of(state, collection_policy::node_default));
  options.versions.on = policy.versioning == versioning_state::on;
  options.versions.keep = policy.keep;
  return {};
}

} // namespace weir
