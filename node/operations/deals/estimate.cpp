// What storing would cost at today's asks.
#include "node/operations/deals/estimate.hpp"

#include "actors/buckets/processor.hpp"
#include "actors/model/budgets/budget.hpp"
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/ranking.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/warm/dataset_storage.hpp"
#include "actors/model/warm/funds.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/pieces/repacker.hpp"
#include "messages/types/units.hpp"
#include "node/config/cluster_policy.hpp"
#include "node/config/tree_settings.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/deals/buckets.hpp"
#include "storage/filecoin/provider_filter.hpp"

namespace weir::api::estimate_ops {

/// How long an estimate waits for providers that were never asked.
constexpr std::chrono::seconds first_ask_timeout{30};

/// What an estimate is for. With `files` or `set`, the only content has their size and the choices for them.
struct subject {
  std::shared_ptr<const std::vector<std::vector<content>>> batches;
  std::vector<file_class> files{};
  std::optional<dataset> set{};

  const content& first() const { return batches->front().front(); }
};

result<std::vector<file_class>> files_of(const estimate_request& q) {
  if (q.file_sizes.empty()) {
    const auto size = *q.size / q.files, larger = *q.size % q.files;
    return std::vector<file_class>{{size, q.files - larger}, {size + 1, larger}};
  }
  auto invalid = fail(errc::invalid_argument,
                      "`fileSizes` must have up to 512 pairs BYTES:COUNT, separated by commas, for 1 to 2^32 files "
                      "that are not larger than `size` in all.");
  std::vector<file_class> files;
  std::uint64_t bytes_left = *q.size, files_left = 1ULL << 32;
  for (const auto& pair : split_provider_list(q.file_sizes)) {
    const auto colon = std::min(pair.find(':'), pair.size());
    const auto size = parse_number(pair.substr(0, colon));
    const auto count = parse_number(pair.substr(std::min(colon + 1, pair.size())));
    if (!size || !count || *count == 0 || *count > files_left || *size > bytes_left / *count
        || files.size() == max_file_classes)
      return invalid;
    bytes_left -= *size * *count;
    files_left -= *count;
    files.push_back({*size, *count});
  }
  return files;
}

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
result<std::vector<content>> by_bucket(const caller& who, const records::reader& state, const archive_context* archive,
                                       const std::string& id) {
  WEIR_TRY(const auto b, find_bucket(who, state, id));
  WEIR_TRY(auto contents, contents_of_bucket(state, b.id));
  if (contents.empty())
    return fail(errc::precondition, "The bucket has no contents that wait to be packed.", id);
  for (auto& each : contents) {
    WEIR_TRY(const bool encrypt, should_encrypt(state, archive, each, b.encryption));
    each.encryption = encrypt ? encryption_choice::on : encryption_choice::off;
  }
  for (const auto& group : group_by_providers(contents)) {
    WEIR_TRY(const auto waiting, joinable_pieces(state, b, group.contents[0]));
    for (const auto& p : waiting) {
      WEIR_TRY(const auto more, movable_contents(state, p));
      contents.insert(contents.end(), more.begin(), more.end());
    }
  }
  for (auto& each : contents)
    each.allow_padding |= b.allow_padding;
  return contents;
}

/// Gives `like` the kind of storage that the data set gets, and the copies and providers of its replication.
status apply_dataset_terms(const context& c, const estimate_request& q, const records::reader& state,
                           const dataset& set, content& like) {
  WEIR_TRY(const auto storage, datasets::storage_of(state, c.node->actors.archive.get(), set));
  if (first_choice(q.storage, storage) != storage)
    return {};
  storage == storage_choice::warm ? warm::make_warm(like.providers, like.copies)
                                  : void(like.providers.storage = storage);
  const auto replicated = datasets::find_replication(state, set.id);
  if (!replicated)
    return {};
  like.copies = replicated->value.min_replicas;
  WEIR_TRY(const auto wanted, datasets::parse_criteria(replicated->value.criteria));
  WEIR_TRY(const auto ranked, datasets::rank_providers(state, wanted, c.current_epoch(), datasets::kind_of(storage)));
  if (!replicated->value.criteria.empty() && q.providers.empty())
    for (const auto& p : ranked)
      like.providers.only.push_back(p.record.id);
  std::ranges::sort(like.providers.only);
  return {};
}

result<subject> subject_of(const context& c, const estimate_request& q, const records::reader& state) {
  const auto& who = c.who;
  const auto* archive = c.node->actors.archive.get();
  if (int{q.size.has_value()} + int{q.cid.has_value()} + int{!q.bucket.empty()} + int{!q.dataset.empty()} != 1)
    return fail(errc::invalid_argument, "Give exactly one of `size`, `cid`, `bucket` and `dataset`.");
  if (!q.size && !q.file_sizes.empty())
    return fail(errc::invalid_argument, "`fileSizes` goes only with `size`.");
  subject found;
  std::vector<content> contents(1);
  if (q.size) {
    WEIR_TRY(found.files, files_of(q));
    contents[0].size = *q.size;
  } else if (!q.dataset.empty()) {
    auto set = datasets::find_dataset(state, q.dataset);
    if (set ? !who.sees(set->value.owner) : set.error().code == errc::not_found)
      return no_such("data set", q.dataset);
    WEIR_TRY(auto record, std::move(set));
    contents[0].size = record.value.bytes;
    WEIR_CHECK(apply_dataset_terms(c, q, state, record.value, contents[0]));
    found.set = std::move(record.value);
  } else {
    WEIR_TRY(contents, q.cid ? by_cid(who, state, *q.cid) : by_bucket(who, state, archive, q.bucket));
  }
  WEIR_TRY(const auto filter, parse_provider_filter(split_provider_list(q.providers), split_provider_list(q.excluded)));
  for (auto& each : contents) {
    WEIR_TRY(const bool encrypt, resolves_to_encryption(state, archive, first_choice(q.encryption, each.encryption)));
    each.encryption = encrypt ? encryption_choice::on : encryption_choice::off;
    const auto own_choice =
        q.bucket.empty() ? each.providers.storage : first_choice(each.providers.storage, storage_choice::market);
    WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, archive, first_choice(q.storage, own_choice)));
    each.providers = combine(each.providers, filter);
    is_warm ? warm::make_warm(each.providers, each.copies) : void(each.providers.storage = storage_choice::market);
    each.copies = q.copies.value_or(filter.only.empty() ? each.copies : default_copies_for(each.providers));
  }
  const auto batches = std::make_shared<std::vector<std::vector<content>>>();
  batches->push_back(std::move(contents));
  found.batches = batches;
  return found;
}

/// What the copies add to the budget of their owner, who pays the monthly price only of sets beyond the usual ones.
token_amount warm_cost_to_owner(const cost_estimate& cost, const warm::price_list& prices, std::uint64_t open_sets) {
  const auto usual_sets =
      std::min(cost.new_sets, default_warm_copies - std::min<std::uint64_t>(open_sets, default_warm_copies));
  return *cost.rent - prices.per_set_month * token_amount{usual_sets} + prices.create_fee * token_amount{cost.new_sets}
         + warm::owner_fees_per_copy(prices) * token_amount{cost.warm_copies};
}

status add_warm_estimate(const context& c, const records::reader& state, estimate_view& view) {
  WEIR_TRY(const auto account, state.get<warm::account_record>(warm::account_record::key));
  WEIR_TRY(const bool is_warm_node,
           warm::resolves_to_warm(state, c.node->actors.archive.get(), storage_choice::inherit));
  warm_estimate made{*view.rent, c.who.admin ? account.value.available : token_amount{}, {}, view.fees};
  const auto prices = warm::prices_of(account.value);
  made.locked = warm::prorated(made.rent, prices.lockup_epochs) + prices.reserve * token_amount{view.new_sets};
  bool exceeds_budget = false;
  for (const auto& owner : {owner_id{}, c.who.owner}) {
    WEIR_TRY(const auto limit, warm::rent_limit_of(state, owner, is_warm_node));
    if (!limit)
      continue;
    const bool is_node = owner.value.empty();
    WEIR_TRY(auto usage, warm::read_budget_usage(state, prices, account.value.read_at, !is_node));
    const auto left = std::max(*limit - usage.used[owner], token_amount{});
    made.budget_left = std::min(made.budget_left.value_or(left), left);
    exceeds_budget |= left < (is_node ? made.rent + made.fees : warm_cost_to_owner(view, prices, usage.open_sets));
  }
  if (!view.obstacle && exceeds_budget)
    view.obstacle = {
        errc::over_budget,
        "The rent and fees exceed what is left of the budget. The operator can raise it with `weir warm budget`."};
  view.in_warm_storage = std::move(made);
  return {};
}

result<cost_estimate> cost_of(const records::reader& state, const subject& what, const estimate_settings& settings) {
  if (what.set)
    return estimate_dataset(state, what.first(), *what.set, settings);
  return what.files.empty() ? estimate_batches(state, *what.batches, settings)
                            : estimate_files(state, what.first(), what.files, settings);
}

result<estimate_view> compute(const context& c, const subject& what, const estimate_settings& settings) {
  const auto state = c.newest();
  WEIR_TRY(auto cost, cost_of(*state, what, settings));
  estimate_view view{std::move(cost)};
  for (const auto& contents : *what.batches)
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
  if (view.rent)
    WEIR_CHECK(add_warm_estimate(c, *state, view));
  if (!view.rent || view.market_bytes != 0)
    view.terms.push_back(copy_terms::of_market(view.market_bytes, view.cost, view.duration));
  if (view.rent)
    view.terms.push_back(copy_terms::of_warm(view.rented_bytes, *view.rent));
  return view;
}

/// Each vault gets a copy, and none has a price.
result<estimate_view> estimate_in_vaults(const context& c, const subject& what) {
  WEIR_TRY(const auto all, c.newest()->list<vaults::vault>());
  estimate_view view;
  view.copies = static_cast<std::uint32_t>(all.size());
  for (const auto& each : what.batches->front())
    view.size += each.size;
  const auto keeps_all = [](const auto& row) { return row.value.keeps_all; };
  view.terms.push_back(copy_terms::of_vault(view.size * view.copies, std::ranges::all_of(all, keeps_all)));
  return view;
}

status require_asks(const context& c) {
  if (!c.node->has_network())
    return fail(errc::no_network, "There are no asks without a network. Start with --chain or --devnet.");
  return {};
}

result<estimate_settings> settings_for(const context& c) {
  WEIR_TRY(const auto in_force, options_in_force(*c.newest(), c.node->options));
  const auto options = tree_settings(in_force, c.node->figures().network);
  return estimate_settings{options.pieces, options.limits, options.deals, c.current_epoch(), options.buckets};
}

/// Goes through the selector first, which answers at once unless providers have yet to be asked.
task<estimate_view> estimate_subject(const context& c, subject what) {
  WEIR_CO_CHECK(require_asks(c));
  const auto& first = what.first();
  const selection_request request{{}, 0, first.copies, {}, false, terms_for(first.providers)};
  const auto has_warm = [](const std::vector<content>& batch) { return std::ranges::any_of(batch, warm::is_warm); };
  if (std::ranges::any_of(*what.batches, has_warm)) {
    WEIR_AWAIT_CHECK(c.ask(warm::read_account{.from_chain = true, .with_providers = true}));
  }
  if (!warm::is_warm(first)) {
    WEIR_AWAIT_RESULT(std::ignore, c.ask(select_providers{request, first_ask_timeout}));
  }
  WEIR_CO_TRY(const auto settings, settings_for(c));
  auto work = [c, what, settings] { return compute(c, what, settings); };
  WEIR_AWAIT_RESULT(auto view, c.run_blocking(pool_lane::read, std::move(work)));
  co_return view;
}

task<estimate_view> estimate_packing(const context& c,
                                     std::shared_ptr<const std::vector<std::vector<content>>> batches) {
  return estimate_subject(c, {std::move(batches)});
}

/// Compares what both kinds cost for the duration of a market deal. `fil_price` is in attoUSDFC.
std::optional<cheaper_storage> if_cheaper(const estimate_view& chosen, const cost_estimate& other,
                                          const token_amount& fil_price) {
  constexpr std::uint64_t nano = 1'000'000'000;
  const bool is_other_warm = other.rent.has_value();
  const cost_estimate& in_market = is_other_warm ? chosen : other;
  const cost_estimate& in_warm = is_other_warm ? other : chosen;
  if (chosen.problem.any() || other.problem.any() || !in_warm.rent)
    return std::nullopt;
  const auto warm_total = warm::prorated(*in_warm.rent, chosen.duration) + in_warm.fees;
  const auto market_total = (in_market.cost * fil_price).divided_by(nano * nano);
  if (is_other_warm ? warm_total >= market_total : market_total >= warm_total)
    return std::nullopt;
  // A divisor has 64 bits, so both sides of the quotient lose their last digits.
  auto dividend = warm_total * token_amount{nano * nano}, divisor = in_market.cost;
  while (divisor > token_amount{nano * nano}) {
    dividend = dividend.divided_by(10);
    divisor = divisor.divided_by(10);
  }
  const auto break_even = dividend.divided_by(std::max<std::uint64_t>(1, parse_number(divisor.decimal()).value_or(1)));
  return cheaper_storage{is_other_warm ? storage_choice::warm : storage_choice::market,
                         other.copies,
                         other.upload_bytes,
                         other.cost,
                         other.rent.value_or(token_amount{}),
                         other.fees,
                         break_even};
}

/// Contacts no provider. Warm copies have one price, and market deals are priced at the asks that are recorded.
task<cost_estimate> estimate_other_kind(const context& c, estimate_request q, bool as_warm) {
  q.storage = as_warm ? storage_choice::warm : storage_choice::market;
  WEIR_CO_TRY(auto what, subject_of(c, q, *c.newest()));
  WEIR_CO_TRY(const auto account, c.newest()->find<warm::account_record>(warm::account_record::key));
  if (as_warm && (!account || c.current_epoch() - account->value.read_at > epochs_per_day)) {
    WEIR_AWAIT_CHECK(c.ask(warm::read_account{.from_chain = true}));
  }
  WEIR_CO_TRY(auto settings, settings_for(c));
  settings.assumes_warm_providers = true;
  auto work = [state = c.newest(), what = std::move(what), settings] { return cost_of(*state, what, settings); };
  WEIR_AWAIT_RESULT(auto cost, c.run_blocking(pool_lane::read, std::move(work)));
  co_return cost;
}

task<estimate_view> estimate(const context& c, const estimate_request& q) {
  WEIR_CO_TRY(const bool is_in_vaults, needs_vault(*c.newest()));
  if (is_in_vaults && (q.copies || q.storage != storage_choice::inherit || !q.providers.empty()))
    co_return fail(errc::no_network, "A node without a network has one copy in each vault. Leave out the number of "
                                     "copies, the kind of storage and the providers.");
  if (is_in_vaults) {
    WEIR_CO_TRY(const auto what, subject_of(c, q, *c.newest()));
    co_return estimate_in_vaults(c, what);
  }
  WEIR_CO_CHECK(require_asks(c));
  const auto fil_price = warm::parse_usdfc(q.fil_price.empty() ? "1 USDFC" : q.fil_price);
  if (!fil_price || fil_price->negative())
    co_return fail(errc::invalid_argument, "`filPrice` must be an amount such as 2.5USDFC.", q.fil_price);
  WEIR_CO_TRY(const auto what, subject_of(c, q, *c.newest()));
  WEIR_AWAIT(auto view, estimate_subject(c, what));
  if (!q.bucket.empty() || !what.first().providers.only.empty()) // these have one kind of storage
    co_return view;
  WEIR_AWAIT_RESULT(const auto other, estimate_other_kind(c, q, !view.rent));
  if (other) // a chain may lack the contracts
    view.cheaper = if_cheaper(view, *other, *fil_price);
  co_return view;
}

operations table() {
  return {define<estimate>("estimate", "GET /estimate", allow::reader,
                           "Estimate the cost, padding and upload volume at today's asks.",
                           {.description = "Give exactly one of `size`, `cid`, `bucket` and `dataset`."})
              .owned_by(service_ids::miner_selector)};
}

} // namespace weir::api::estimate_ops
