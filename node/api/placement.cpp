#include "node/api/placement.hpp"

#include "actors/buckets/processor.hpp"
#include "actors/deals/maker/budget.hpp"
#include "actors/deals/maker/estimate.hpp"
#include "actors/pieces/repacker.hpp"
#include "node/api/past_summaries.hpp"
#include "node/cli/units.hpp"
#include "node/runtime/tree_settings.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/provider_filter.hpp"

namespace weir::api {

namespace {

constexpr std::uint64_t max_estimated_size = 1ULL << 50;
constexpr std::uint64_t max_estimated_files = 1ULL << 32;
constexpr std::uint64_t max_estimated_copies = 64;
/// How long an estimate waits for providers that were never asked.
constexpr std::chrono::seconds first_ask_timeout{30};

result<std::uint64_t> bounded_param(const call& c, const std::string& name, std::uint64_t max) {
  auto number = cli::parse_number(c.param(name));
  if (!number || *number == 0 || *number > max)
    return fail(errc::invalid_argument, "`" + name + "` must be between 1 and " + std::to_string(max) + ".",
                c.param(name));
  return number;
}

result<std::vector<content>> contents_by_size(const call& c) {
  WEIR_TRY(auto size, cli::parse_size(c.param("size")));
  if (size > max_estimated_size)
    return fail(errc::invalid_argument, "`size` must be at most 1 PiB.", c.param("size"));
  std::uint64_t files = 1;
  if (!c.param("files").empty()) {
    WEIR_TRY(files, bounded_param(c, "files", max_estimated_files));
  }
  return std::vector{content_of_size(size, files)};
}

result<std::vector<content>> contents_by_cid(const call& c, const records::reader& state) {
  WEIR_TRY(auto root, cid::parse(c.param("cid")));
  WEIR_TRY(auto keys, state.keys<records::cid_contents>(root));
  for (const auto& [same, id] : keys) {
    WEIR_TRY(auto found, state.get<content>(id));
    if (!c.who.sees(found.value.owner) || found.value.state == content_state::removed)
      continue;
    found.value.terms = {};
    found.value.copies = found.value.copies == 0 ? default_copies : found.value.copies;
    return std::vector{std::move(found.value)};
  }
  return fail(errc::not_found, "No content has this CID. Estimate by path or size instead.", c.param("cid"));
}

/// What closing the bucket now would pack, including the waiting pieces that its contents join.
result<std::vector<content>> contents_by_bucket(const call& c, const records::reader& state) {
  WEIR_TRY(auto found, state.find<bucket>(bucket_id{c.param("bucket")}));
  if (!found || !(found->value.global() || c.who.sees(found->value.owner)))
    return fail(errc::not_found, "There is no such bucket.", c.param("bucket"));
  const auto& b = found->value;
  WEIR_TRY(auto contents, contents_of_bucket(state, b.id));
  if (contents.empty())
    return fail(errc::precondition, "The bucket has no contents that wait to be packed.", b.id.value);
  for (const auto& group : group_by_providers(contents)) {
    WEIR_TRY(auto waiting, joinable_pieces(state, b, group.contents[0].providers));
    for (const auto& p : waiting) {
      WEIR_TRY(auto more, movable_contents(state, p));
      contents.insert(contents.end(), more.begin(), more.end());
    }
  }
  for (auto& each : contents)
    each.allow_padding |= b.allow_padding;
  return contents;
}

result<std::vector<content>> contents_to_estimate(const call& c, const records::reader& state) {
  auto given = [&](std::string_view name) { return c.param(name).empty() ? 0 : 1; };
  if (given("size") + given("cid") + given("bucket") != 1)
    return fail(errc::invalid_argument, "Give exactly one of `size`, `cid` and `bucket`.");
  WEIR_TRY(auto contents, given("size") != 0  ? contents_by_size(c)
                          : given("cid") != 0 ? contents_by_cid(c, state)
                                              : contents_by_bucket(c, state));
  WEIR_TRY(auto filter, parse_provider_filter(split_provider_list(c.param("providers")),
                                              split_provider_list(c.param("excludeProviders"))));
  for (auto& each : contents) {
    each.providers = combine(each.providers, filter);
    if (given("copies") != 0) {
      WEIR_TRY(auto copies, bounded_param(c, "copies", max_estimated_copies));
      each.copies = static_cast<std::uint32_t>(copies);
    } else if (!filter.only.empty()) {
      each.copies = default_copies_for(filter);
    }
  }
  return contents;
}

void write_estimate(json::writer& w, const cost_estimate& e) {
  w.member("copies", e.copies).member("pieces", e.pieces).member("paddedSize", e.padded_size);
  w.member("padding", e.padding).member("paddingPercent", e.padding * 100 / (e.padded_size / 128 * 127));
  w.member("uploadBytes", e.upload_bytes).member("cost", e.cost.decimal()).member("needsApproval", e.needs_approval);
  w.key("providers").begin_array();
  for (const auto& [id, share] : e.providers) {
    w.begin_object().member("id", filecoin::to_text(id));
    w.member("price", share.price.decimal()).member("cost", share.cost.decimal()).end_object();
  }
  w.end_array().key("problem");
  if (e.problem.any())
    w.begin_object().member("code", to_string(e.problem.code)).member("message", e.problem.message).end_object();
  else
    w.null();
}

result<std::string> estimate_text(const call& c, const estimate_settings& settings) {
  auto state = c.node->newest();
  WEIR_TRY(auto contents, contents_to_estimate(c, *state));
  WEIR_TRY(auto estimate, estimate_cost(*state, contents, settings));
  std::uint64_t size = 0;
  for (const auto& each : contents)
    size += each.size;
  json::writer w;
  w.begin_object().member("size", size).member("duration", settings.policy.duration).key("budget");
  if (const auto& budget = settings.policy.budget; budget.period != 0) {
    WEIR_TRY(auto spent, budget_spent(*state, budget, settings.now));
    auto remaining = std::max(budget.limit - spent, token_amount{});
    w.begin_object().member("limit", budget.limit.decimal()).member("period", budget.period);
    w.member("spent", spent.decimal()).member("remaining", remaining.decimal()).end_object();
    if (!estimate.problem.any() && estimate.cost > remaining)
      estimate.problem = {errc::over_budget, budget_exceeded(budget, spent, estimate.cost).message};
  } else {
    w.null();
  }
  write_estimate(w, estimate);
  return w.end_object().take();
}

} // namespace

result<provider_filter> provider_filter_of(const json::value& body) {
  auto texts = [&](std::string_view name) {
    std::vector<std::string> found;
    for (const auto& item : body[name].items)
      found.push_back(item.string());
    return found;
  };
  return parse_provider_filter(texts("providers"), texts("excludeProviders"));
}

result<bool> allow_padding_of(const caller& who, const json::value& body) {
  if (body["allowPadding"].boolean() && !who.admin)
    return fail(errc::forbidden, "Only the operator may allow padding.");
  return body["allowPadding"].boolean();
}

/// Goes through the selector first, which answers at once unless providers have yet to be asked.
void show_estimate(call c) {
  if (!c.node->options.devnet && c.node->options.chain.empty())
    return c.fail(fail(errc::no_network, "There are no asks without a network. Start with --chain or --devnet."));
  auto contents = contents_to_estimate(c, *c.node->newest());
  if (!good(c, contents))
    return;
  auto answer = [c] {
    auto figures = c.node->figures();
    auto options = tree_settings(c.node->options, figures.network);
    estimate_settings settings{options.pieces, options.limits, options.deals, figures.now};
    c.node->past->list(c, [settings](const call& ready) { return estimate_text(ready, settings); });
  };
  if (!c.node->selector)
    return answer();
  const auto& first = contents->front();
  c.node->self
      ->request(c.node->selector, first_ask_timeout,
                selection_request{{}, 0, first.copies, {}, false, terms_for(first.providers)})
      .then([answer](const selection_answer&) { answer(); }, [answer](const caf::error&) { answer(); });
}

} // namespace weir::api
