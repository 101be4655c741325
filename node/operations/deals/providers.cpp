// Storage providers, and why they were or were not selected.
#include "actors/providers/operators.hpp"
#include "messages/types/ask_summary.hpp"
#include "node/operations/core/pages.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::api::provider_ops {

constexpr std::size_t max_selections = 20;

struct provider_view : provider {
  address operator_id;
  void describe(schema::builder& f) {
    f.named("Provider");
    f.record<provider>(*this);
    f("operator", operator_id, "The lowest id among the providers that the same operator runs.");
  }
};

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

result<std::vector<provider>> all_providers(const records::reader& r) {
  std::vector<provider> all;
  WEIR_CHECK(r.each<provider>([&](stored<provider> p) { all.push_back(std::move(p.value)); }));
  return all;
}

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
  auto take = [&](const provider& p) {
    found.items.push_back({p, operators.of(p.id)});
    return status{};
  };
  WEIR_CHECK(scan_page<provider>(*r, range, q.limit, found, take, [](auto& p) { return filecoin::to_text(p.id); }));
  return found;
}

status list(const context& c, const page_request& q, const reply<provider_page>& done) {
  return read_page(c, q, done, false, read);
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

result<provider_view> find(const records::reader& r, const schema::typed_address& id) {
  WEIR_TRY(const auto all, all_providers(r));
  const auto found = std::ranges::find(all, id.value, &provider::id);
  if (found == all.end())
    return no_such("provider", id.text);
  return provider_view{*found, operator_groups{all}.of(id.value)};
}

status get(const context& c, const get_request& q, const reply<provider_with_selections>& done) {
  return c.in_background(done, q.at.has_value(), [c, q]() -> result<provider_with_selections> {
    WEIR_TRY(const auto r, c.view(q.at));
    WEIR_TRY(auto found, find(*r, q.id));
    WEIR_TRY(auto selections, q.brief ? std::vector<selection>{} : selections_of(*r, q.id.value, c.who));
    return provider_with_selections{std::move(found), std::move(selections)};
  });
}

struct change_request {
  schema::typed_address id;
  std::optional<std::string> country;
  void describe(schema::builder& f) {
    f("addr", id, "Provider id, such as f01234.").required();
    f("country", country, "Two capital letters (ISO 3166-1), or an empty string for none.").required();
  }
};

status change(const context& c, const change_request& q, const reply<provider_view>& done) {
  const auto& country = *q.country;
  if (!country.empty()
      && (country.size() != 2 || !std::ranges::all_of(country, [](char x) { return x >= 'A' && x <= 'Z'; })))
    return fail(errc::invalid_argument, "`country` must be two capital letters (ISO 3166-1) or empty.", country);
  return c.commit(
      done, [id = q.id, country](const records::reader& newest, provider_view& changed) -> result<transaction_builder> {
        WEIR_TRY(changed, find(newest, id));
        WEIR_TRY(const auto before, newest.get<provider>(id.value));
        transaction_builder t;
        if (std::exchange(changed.country, country) != country) {
          t.update<provider>(before, changed);
          t.say(event_kind::provider_changed, filecoin::to_text(id.value), {}, {records::fact("country", country)});
        }
        return t;
      });
}

operations table() {
  return {
      define<list>("providers.list", "GET /providers", allow::reader,
                   "List providers with their asks, power, faults and deal results."),
      define<get>("providers.get", "GET /providers/{addr}", allow::reader,
                  "Show a provider and the last selections that considered it."),
      define<change>("providers.change", "PATCH /providers/{addr}", allow::admin,
                     "Set the country of a provider, which FFS configs can filter by."),
  };
}

} // namespace weir::api::provider_ops
