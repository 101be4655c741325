// What storing would cost at today's asks.
#include "actors/deals/maker/estimate.hpp"

#include "actors/buckets/processor.hpp"
#include "actors/deals/maker/budget.hpp"
#include "actors/pieces/repacker.hpp"
#include "node/config/tree_settings.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/deals/buckets.hpp"
#include "node/operations/deals/budgets.hpp"
#include "storage/filecoin/provider_filter.hpp"

namespace weir::api::estimate_ops {

/// How long an estimate waits for providers that were never asked.
constexpr std::chrono::seconds first_ask_timeout{30};

struct estimate_request {
  std::optional<std::uint64_t> size;
  std::uint64_t files = 1;
  std::optional<std::string> cid;
  std::optional<std::uint32_t> copies;
  std::string bucket, providers, excluded;
  void describe(schema::builder& f) {
    f("size", size, "Estimate for this much data.").in(schema::unit::bytes).range(0, 1LL << 50);
    f("files", files, "The number of files in that data.").range(1, 1LL << 32);
    f("cid", cid, "Estimate for the stored content with this CID.");
    f("bucket", bucket, "Estimate for closing the bucket with this id now.");
    f("copies", copies, "The number of copies.").range(1, max_content_copies);
    f("providers", providers, "Use only these providers, separated by commas.");
    f("excludeProviders", excluded, "Never use these providers, separated by commas.");
  }
};

struct provider_cost : cost_estimate::share {
  address id;
  void describe(schema::builder& f) {
    f("id", id);
    f("price", price);
    f("cost", cost);
  }
};

struct estimate_view : cost_estimate {
  std::uint64_t size = 0, padding_percent = 0;
  epoch_delta duration = 0;
  std::optional<budget_view> budget;
  std::vector<provider_cost> costs;
  std::optional<weir::problem> obstacle;
  void describe(schema::builder& f) {
    f.named("Estimate");
    f("size", size);
    f("duration", duration, "Of the deals, in epochs.");
    f("budget", budget, "The node's or the caller's, whichever has less left.");
    f("copies", copies);
    f("pieces", pieces);
    f("paddedSize", padded_size);
    f("padding", padding);
    f("paddingPercent", padding_percent);
    f("uploadBytes", upload_bytes);
    f("cost", cost, "In attoFIL, without gas.");
    f("needsApproval", needs_approval);
    f("providers", costs);
    f("problem", obstacle);
  }
};

result<std::vector<content>> by_cid(const caller& who, const records::reader& state, std::string_view text) {
  WEIR_TRY(const auto root, cid::parse(text));
  WEIR_TRY(const auto keys, state.keys<records::cid_contents>(root));
  for (const auto& [same, id] : keys) {
    WEIR_TRY(auto found, state.get<content>(id));
    if (!who.sees(found.value.owner) || found.value.state == content_state::removed)
      continue;
    found.value.terms = {};
    found.value.copies = found.value.copies == 0 ? default_copies : found.value.copies;
    return std::vector{std::move(found.value)};
  }
  return fail(errc::not_found, "No content has this CID. Estimate by path or size instead.", root.text());
}

/// What closing the bucket now would pack, including the waiting pieces that its contents join.
result<std::vector<content>> by_bucket(const caller& who, const records::reader& state, const std::string& id) {
  WEIR_TRY(const auto b, find_bucket(who, state, id));
  WEIR_TRY(auto contents, contents_of_bucket(state, b.id));
  if (contents.empty())
    return fail(errc::precondition, "The bucket has no contents that wait to be packed.", id);
  for (const auto& group : group_by_providers(contents)) {
    WEIR_TRY(const auto waiting, joinable_pieces(state, b, group.contents[0].providers));
    for (const auto& p : waiting) {
      WEIR_TRY(const auto more, movable_contents(state, p));
      contents.insert(contents.end(), more.begin(), more.end());
    }
  }
  for (auto& each : contents)
    each.allow_padding |= b.allow_padding;
  return contents;
}

result<std::vector<content>> contents_of(const caller& who, const estimate_request& q, const records::reader& state) {
  if (int{q.size.has_value()} + int{q.cid.has_value()} + int{!q.bucket.empty()} != 1)
    return fail(errc::invalid_argument, "Give exactly one of `size`, `cid` and `bucket`.");
  WEIR_TRY(auto contents, q.size  ? std::vector{content_of_size(*q.size, q.files)}
                          : q.cid ? by_cid(who, state, *q.cid)
                                  : by_bucket(who, state, q.bucket));
  WEIR_TRY(const auto filter, parse_provider_filter(split_provider_list(q.providers), split_provider_list(q.excluded)));
  for (auto& each : contents) {
    each.providers = combine(each.providers, filter);
    each.copies = q.copies.value_or(filter.only.empty() ? each.copies : default_copies_for(filter));
  }
  return contents;
}

result<estimate_view> compute(const context& c, const estimate_request& q, const estimate_settings& settings) {
  const auto state = c.newest();
  WEIR_TRY(const auto contents, contents_of(c.who, q, *state));
  WEIR_TRY(auto cost, estimate_cost(*state, contents, settings));
  estimate_view view{std::move(cost)};
  for (const auto& each : contents)
    view.size += each.size;
  view.duration = settings.policy.duration;
  view.padding_percent = view.padding * 100 / (view.padded_size / 128 * 127);
  for (const auto& [id, share] : view.providers)
    view.costs.push_back({share, id});
  if (view.problem.any())
    view.obstacle = view.problem;
  if (const auto& budget = settings.policy.budget; budget.period != 0) {
    WEIR_TRY(const auto spent, budget_spent(*state, budget, settings.now));
    view.budget = budget_view::of(budget.limit, budget.period, spent);
    if (!view.obstacle && view.cost > view.budget->remaining)
      view.obstacle = {errc::over_budget, budget_exceeded(budget, spent, view.cost).message};
  }
  WEIR_TRY(const auto own, user_budget_view(*state, c.who.owner, settings.now));
  if (own && (!view.budget || own->remaining < view.budget->remaining))
    view.budget = own;
  if (own && !view.obstacle && view.cost > own->remaining)
    view.obstacle = {
        errc::over_budget,
        budgets::user_budget_exceeded({c.who.owner, own->limit, own->period}, own->spent, view.cost).message};
  return view;
}

/// Goes through the selector first, which answers at once unless providers have yet to be asked.
status estimate(const context& c, const estimate_request& q, const reply<estimate_view>& done) {
  if (!c.node->has_network())
    return fail(errc::no_network, "There are no asks without a network. Start with --chain or --devnet.");
  WEIR_TRY(const auto contents, contents_of(c.who, q, *c.newest()));
  const reply<selection_answer> selected{[c, q, done](const error*, const void*) {
    const auto options = tree_settings(c.node->options, c.node->figures().network);
    const estimate_settings settings{options.pieces, options.limits, options.deals, c.current_epoch()};
    if (const auto queued = c.in_background(done, false, [c, q, settings] { return compute(c, q, settings); }); !queued)
      done(queued.error());
  }};
  const selection_request request{{}, 0, contents.front().copies, {}, false, terms_for(contents.front().providers)};
  if (const auto sent = c.ask(selected, first_ask_timeout, c.node->actors.miner_selector, request); !sent)
    selected(sent.error());
  return {};
}

operations table() {
  return {define<estimate>("estimate", "GET /estimate", allow::reader,
                           "Estimate the cost, padding and upload volume at today's asks.",
                           {.description = "Give exactly one of `size`, `cid` and `bucket`."})
              .owned_by(placement_of::miner_selector)};
}

} // namespace weir::api::estimate_ops
