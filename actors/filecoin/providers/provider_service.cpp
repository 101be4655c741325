#include "actors/filecoin/providers/provider_service.hpp"

#include "actors/model/checks/copy_health.hpp"
#include "actors/model/providers/approval.hpp"
#include "actors/model/providers/bans.hpp"
#include "actors/model/providers/domains.hpp"
#include "actors/model/providers/operators.hpp"
#include "actors/model/warm/costs.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace {

using accounts::retrieval_server;

/// Passes the crash point once the commit has succeeded.
template <class T>
task<T> then_crash_point(crash_name name, task<T> committed) {
  return std::move(committed).map([name](T value) {
    crash_point(name);
    return value;
  });
}

task<provider_view> commit_provider_country(const request_context& c, const set_provider_country& q) {
  const auto country = q.country.value_or("");
  if (!country.empty()
      && (country.size() != 2 || !std::ranges::all_of(country, [](char x) { return x >= 'A' && x <= 'Z'; })))
    return fail(errc::invalid_argument, "`country` must be two capital letters (ISO 3166-1) or empty.", country);
  auto committed = c.commit<provider_view>(
      [id = q.id, country](const records::reader& newest, provider_view& changed) -> result<transaction_builder> {
        WEIR_TRY(changed, find_provider(newest, id));
        WEIR_TRY(const auto before, newest.get<provider>(id.value));
        transaction_builder t;
        if (std::exchange(changed.country, country) != country) {
          t.update<provider>(before, changed);
          t.say(event_kind::provider_changed, filecoin::to_text(id.value), {}, {records::fact("country", country)});
        }
        return t;
      });
  return then_crash_point("provider.country_set", std::move(committed));
}

task<provider_view> commit_provider_unban(const request_context& c, const unban_provider& q) {
  const auto build = [id = q.id](const records::reader& newest) -> result<transaction_builder> {
    WEIR_CHECK(find_provider(newest, id));
    return lift_ban(newest, id.value);
  };
  WEIR_AWAIT_CHECK(c.commit(build));
  co_return find_provider(*c.newest(), q.id);
}

task<nothing> commit_padding_approval(const request_context& c, const approve_padding& q) {
  auto committed = c.commit(
      [id = q.piece, now = c.env().clock->now()](const records::reader& newest) -> result<transaction_builder> {
        WEIR_TRY(auto t, approve_piece(newest, id));
        if (!t.empty())
          return t;
        return approve_replacements(newest, id, now);
      });
  return then_crash_point("provider.approved", std::move(committed));
}

task<nothing> commit_retrieval_server(const request_context& c, const add_retrieval_server& q) {
  auto committed = c.commit([server = q.server](const records::reader&) -> result<transaction_builder> {
    transaction_builder t;
    t.put(server);
    return t;
  });
  return then_crash_point("provider.server_added", std::move(committed));
}

task<retrieval_server> commit_server_heartbeat(const request_context& c, const report_retrieval_server& q) {
  auto committed = c.commit<retrieval_server>(
      [q, now = c.now()](const records::reader& newest, retrieval_server& seen) -> result<transaction_builder> {
        WEIR_TRY(const auto before, newest.find<retrieval_server>(q.token_hash));
        if (!before)
          return fail(errc::not_found, "Send the token of a registered autoretrieve server.");
        seen = before->value;
        seen.last_seen = now;
        transaction_builder t;
        t.update(*before, seen);
        return t;
      });
  return then_crash_point("provider.server_seen", std::move(committed));
}

} // namespace

result<provider_view> provider_view::of(const records::reader& r, const provider& record, const address& operator_id) {
  provider_view view{record, operator_id, provider_host(record), provider_domain(record)};
  if (record.is_warm()) {
    WEIR_TRY(const auto prices, warm::recorded_prices(r));
    view.rent = prices.transform([](const warm::price_list& list) { return list.per_tib_month; });
  }
  return view;
}

result<std::vector<provider>> all_providers(const records::reader& r) {
  std::vector<provider> all;
  WEIR_CHECK(r.each<provider>([&](stored<provider> p) { all.push_back(std::move(p.value)); }));
  return all;
}

result<provider_view> find_provider(const records::reader& r, const schema::typed_address& id) {
  WEIR_TRY(const auto all, all_providers(r));
  const auto found = std::ranges::find(all, id.value, &provider::id);
  if (found == all.end())
    return no_such("provider", id.text);
  return provider_view::of(r, *found, operator_groups{all}.of(id.value));
}

std::shared_ptr<service> make_provider_service() {
  auto made = std::make_shared<service>();
  made->serve(commit_provider_country);
  made->serve(commit_provider_unban);
  made->serve(commit_padding_approval);
  made->serve(commit_retrieval_server);
  made->serve(commit_server_heartbeat);
  return made;
}

} // namespace weir
