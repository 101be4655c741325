#include "node/config/tree_settings.hpp"

#include "messages/types/units.hpp"
#include "node/config/job_settings.hpp"
#include "node/config/schedulers.hpp"
#include "node/config/singularity.hpp"

namespace weir {

tree_options tree_settings(const node_options& o, std::string_view network) {
  tree_options t;
  t.api = o.role != node_role::core;
  t.core = o.role != node_role::api;
  if (o.bucket_size > 0)
    t.buckets.threshold = o.bucket_size;
  if (o.max_piece > 0)
    t.pieces.max_piece = o.max_piece;
  if (!o.max_price.zero())
    t.limits.max_price = t.limits.max_verified_price = o.max_price;
  t.wallet.max_fee = o.max_fee;
  t.accounts = {o.auth_url, o.auth_server};
  t.limits.only = o.providers;
  t.limits.excluded = o.exclude_providers;
  if (o.start_delay > 0)
    t.deals.start_delay = o.start_delay;
  t.deals.trial_deals = static_cast<std::uint32_t>(o.trial_deals);
  t.deals.budget = {o.budget, o.budget_period};
  t.requires_budget = !o.is_simulated && !o.is_budget_waived;
  t.pieces.follow_asks = (o.devnet || !o.chain.empty()) && network != "weir-devnet";
  t.pieces.approve_padding = t.pieces.follow_asks && !o.allow_padding;
  t.ffs.schedulers = schedulers_of(o.schedulers, o.hot_layer);
  t.scrubs = {o.cluster.scrub_interval_s, o.cluster.scrub_rate};
  t.keep_free = o.keep_free;
  t.min_free = o.min_free;
  t.offload_early = o.offload_early;
  t.upload_limit = o.upload_limit;
  t.versions = o.versions;
  t.ffs.history = o.history;
  t.archive = o.archive;
  t.has_safe_defaults = has_safe_defaults(o);
  t.ffs.share_address = o.ffs_share_address;
  t.ffs.first_funds = o.ffs_first_funds;
  t.jobs = std::make_shared<const std::vector<queue::queue_job>>(jobs_of(o.jobs).value_or({}));
  t.prep_workers = parse_number(singularity_setting(o, "deal_preparation_worker.parallelism")).value_or(2);
  if (!is_service_enabled(o, "deal_preparation_worker"))
    t.prep_workers = 0;
  if (o.devnet) // its providers answer at once, or not at all
    t.deals.patience = std::chrono::seconds{6};
  return t;
}

} // namespace weir
