// Storage providers, and why they were or were not selected.
#include "actors/filecoin/providers/provider_service.hpp"
#include "actors/model/providers/operators.hpp"
#include "messages/types/ask_summary.hpp"
#include "node/operations/core/pages.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::api::provider_ops {

constexpr std::size_t max_selections = 20;

struct asks_view : ask_summary {
  void describe(schema::builder& f) {
    f("providers", providers);
    f("median", median, "In attoFIL per GiB and epoch.");
    f("verifiedMedian", verified_median);
  }
};

struct provider_page : page<provider_view> {
  std::optional<asks_view> asks;
  void describe(schema::builder& f) {
    schema::describe(f, static_cast<page<provider_view>&>(*this));
    f("asks", asks, "Of all providers that answered. Only on the first page.").omit_empty();
  }
};

result<provider_page> read(const context& c, const page_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  WEIR_TRY(const auto all, all_providers(*r));
  provider_page found;
  records::scan_range range;
  if (q.after.empty()) {
    ask_survey survey;
    for (const auto& p : all)
      survey.add(p);
    found.asks = {std::move(survey).summary()};
  } else {
    WEIR_TRY(const auto after, filecoin::parse_address(q.after));
    range.after = records::encode_key(after);
  }
  const operator_groups operators{all};
  auto take = [&](const provider& p) -> status {
    WEIR_TRY(found.items.emplace_back(), provider_view::of(*r, p, operators.of(p.id)));
    return {};
  };
  WEIR_CHECK(scan_page<provider>(*r, range, q.limit, found, take, [](auto& p) { return filecoin::to_text(p.id); }));
  return found;
}

task<provider_page> list(const context& c, const page_request& q) {
  return read_page(c, q, false, read);
}

struct get_request {
  schema::typed_address id;
  std::optional<revision> at;
  bool brief = false;
  void describe(schema::builder& f) {
    f("addr", id, "Provider id, such as f01234.").required();
    describe_revision(f, at);
    f("brief", brief).rpc_only();
  }
};

struct provider_with_selections : provider_view {
  std::vector<selection> selections;
  void describe(schema::builder& f) {
    provider_view::describe(f);
    f.named("ProviderWithSelections");
    f("lastSelections", selections, "The last 20 selections that considered the provider.");
  }
};

/// The operator sees the selections of pieces. Everybody sees those of their own contents.
result<std::vector<selection>> selections_of(const records::reader& r, const address& id, const caller& who) {
  std::vector<selection> found;
  auto add = [&](selection& s) {
    std::erase_if(s.rejections, [&](const rejection& x) { return x.provider != id; });
    if (!s.rejections.empty() || std::ranges::find(s.chosen, id) != s.chosen.end())
      found.push_back(std::move(s));
  };
  if (who.admin)
    WEIR_CHECK(r.each<selection>([&](stored<selection> s) { add(s.value); }));
  WEIR_CHECK(r.each<content_selection>([&](stored<content_selection> s) {
    if (const auto of = r.find<content>(s.value.content); of && *of && who.sees((*of)->value.owner))
      std::ranges::for_each(s.value.made, add);
  }));
  std::ranges::sort(found, std::greater{}, &selection::at);
  found.resize(std::min(found.size(), max_selections));
  return found;
}

task<provider_with_selections> get(const context& c, const get_request& q) {
  return c.run_blocking(q.at ? pool_lane::history : pool_lane::read, [c, q]() -> result<provider_with_selections> {
    WEIR_TRY(const auto r, c.view(q.at));
    WEIR_TRY(auto found, find_provider(*r, q.id));
    WEIR_TRY(auto selections, q.brief ? std::vector<selection>{} : selections_of(*r, q.id.value, c.who));
    return provider_with_selections{std::move(found), std::move(selections)};
  });
}

operations table() {
  return {
      define<list>("providers.list", "GET /providers", allow::reader,
                   "List providers with their asks, power, faults and deal results."),
      define<get>("providers.get", "GET /providers/{addr}", allow::reader,
                  "Show a provider and the last selections that considered it."),
      define<set_provider_country>("providers.change", "PATCH /providers/{addr}", allow::admin,
                                   "Set the country of a provider, which FFS configs can filter by."),
      define<unban_provider>("providers.unban", "POST /providers/{addr}/unban", allow::admin,
                             "Forget a provider's failed deals and checks, so that it can get deals again at once."),
  };
}

} // namespace weir::api::provider_ops
