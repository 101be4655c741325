#include "storage/filecoin/provider_filter.hpp"

#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir {

namespace {

void sort_unique(std::vector<address>& ids) {
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
}

} // namespace

result<std::vector<address>> parse_providers(const std::vector<std::string>& ids) {
  if (ids.size() > max_named_providers)
    return fail(errc::invalid_argument, "The list of providers is too long.", std::to_string(ids.size()),
                std::to_string(max_named_providers));
  std::vector<address> parsed;
  for (const auto& text : ids) {
    auto id = filecoin::parse_address(text);
    if (!id || id->empty() || (id->kind() != address::protocol::id && id->kind() != address::protocol::delegated))
      return fail(errc::invalid_argument, "A provider must be given by its id, such as f01234.", text.substr(0, 100));
    parsed.push_back(*std::move(id));
  }
  sort_unique(parsed);
  return parsed;
}

std::vector<std::string> split_provider_list(std::string_view text) {
  std::vector<std::string> items;
  for (std::size_t from = 0; !text.empty() && from <= text.size();) {
    auto to = std::min(text.find(',', from), text.size());
    auto item = text.substr(from, to - from);
    item.remove_prefix(std::min(item.find_first_not_of(' '), item.size()));
    items.emplace_back(item.substr(0, item.find_last_not_of(' ') + 1));
    from = to + 1;
  }
  return items;
}

std::string provider_list_text(const std::vector<address>& ids) {
  std::string text;
  for (const auto& id : ids)
    text.append(text.empty() ? "" : ",").append(filecoin::to_text(id));
  return text;
}

result<provider_filter> parse_provider_filter(const std::vector<std::string>& only,
                                              const std::vector<std::string>& excluded) {
  provider_filter filter;
  WEIR_TRY(filter.only, parse_providers(only));
  WEIR_TRY(filter.excluded, parse_providers(excluded));
  for (const auto& id : filter.only)
    if (!admits(filter, id))
      return fail(errc::invalid_argument, "A provider is both named and excluded. Remove it from one of the lists.",
                  filecoin::to_text(id));
  return filter;
}

bool admits(const provider_filter& filter, const address& provider) {
  auto in = [&](const std::vector<address>& list) { return std::ranges::find(list, provider) != list.end(); };
  return (filter.only.empty() || in(filter.only)) && !in(filter.excluded);
}

provider_filter combine(const provider_filter& bucket, provider_filter upload) {
  if (upload.only.empty())
    upload.only = bucket.only;
  upload.excluded.insert(upload.excluded.end(), bucket.excluded.begin(), bucket.excluded.end());
  sort_unique(upload.excluded);
  upload.storage = first_choice(upload.storage, bucket.storage);
  return upload;
}

deal_terms terms_for(const provider_filter& filter) {
  deal_terms terms;
  terms.only = filter.only;
  terms.excluded = filter.excluded;
  terms.warm = filter.is_warm();
  return terms;
}

std::uint32_t default_copies_for(const provider_filter& filter) {
  const auto usual = filter.is_warm() ? default_warm_copies : default_copies;
  return filter.only.empty() ? usual : static_cast<std::uint32_t>(std::min<std::size_t>(filter.only.size(), usual));
}

} // namespace weir
