// Resets the records that refer to the lost machine's disk or journal, and commits the recovery itself.
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/catalog/catalog_state.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/ffs/lost_hot_copy.hpp"
#include "actors/model/ffs/options.hpp"
#include "actors/model/gate/paused_node.hpp"
#include "actors/model/ipfs/tables.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "storage/records/facts.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

/// A folder job would read a missing or empty folder as the deletion of its files, and a data set would be prepared
/// from whatever is at its path now.
status pause_folder_readers(const step_context& c) {
  WEIR_CHECK(c.writer.change_each<queue::queue_job>([&c](queue::queue_job& job) {
    if (job.settings.kind != "folder" || std::exchange(job.paused, true))
      return false;
    const auto& s = job.settings;
    c.found.warn("paused-job", "The job " + job.name + " is paused. When its files are back in " + s.source
                                   + ", resume it with `weir "
                                   + (s.is_backup() ? "backup DIR " + s.target : "queue resume " + job.name) + "`.");
    return true;
  }));
  return c.writer.change_each<dataset>([&c](dataset& set) {
    if (set.state != dataset_state::active)
      return false;
    set.state = dataset_state::paused;
    c.found.warn("paused-dataset", "The data set " + set.name + " was not completely prepared, and is paused.");
    return true;
  });
}

/// Pins had no deals, and neither had the hot copies in the node's own store.
status forget_pins(batch_writer& writer, epoch now) {
  WEIR_CHECK(writer.erase_each<public_root>(
      [](const records::reader&, const public_root& root) { return root.content.value.empty(); }));
  return writer.change_each<ffs::cid_entry>([now](ffs::cid_entry& entry) {
    if (!entry.hot.enabled || entry.hot.layer != ffs::own_layer)
      return false;
    ffs::mark_hot_copy_lost(entry, now);
    return true;
  });
}

/// The end of a login or a cookie is not worth a part of the catalog, so any of them may have ended before the loss.
status end_sessions(batch_writer& writer) {
  return writer.for_each<accounts::user_key>(
      [&](const records::reader& state, const accounts::user_key& listed) -> status {
        if (!listed.session)
          return {};
        WEIR_TRY(const auto token, state.find<access_token>(listed.hash));
        if (token)
          writer.batch().erase(token->value);
        writer.batch().erase(listed);
        return {};
      });
}

/// The new journal has its own revisions.
status reset_journal_positions(batch_writer& writer) {
  const auto head = writer.state()->at();
  WEIR_CHECK(writer.change_each<ffs::webhook>([head](ffs::webhook& hook) {
    hook.told = head;
    return true;
  }));
  return writer.change_each<queue::queue_job>([head](queue::queue_job& job) {
    job.seen = head;
    return true;
  });
}

result<catalog_state> continue_history(const step_context& c, bool is_overridden) {
  WEIR_CHECK(c.writer.commit());
  catalog_state before;
  before.forks = c.history.forks;
  catalog_part reached; // name lists can lead beyond the newest part
  reached.generation = c.history.generation;
  reached.lineage = c.history.lineage;
  reached.through = c.history.through;
  reached.changed = c.history.changed;
  auto next = next_generation(before, reached, make_uuid());
  // Name lists lack renames, deletions and runs. So a vault whose catalog is newer than the replayed one must not count
  // as an ancestor's, and the first fork point of the lineage says where that ended.
  const auto& replayed = c.found.newest;
  const auto fork = std::ranges::find(next.forks, replayed.lineage, &fork_point::lineage);
  WEIR_TRY(const bool has_vaults, vaults::has_vaults(*c.writer.state()));
  if (fork != next.forks.end() && replayed.through < fork->through && has_vaults)
    next.forks.insert(fork, {replayed.lineage, replayed.through});
  next.recovered_at = revision{c.writer.state()->at().value + 1}; // the transaction that stores it
  if (is_overridden)
    next.changed = {c.chain.head, c.chain.time, next.lineage, next.recovered_at};
  return next;
}

status inherit_limits(const step_context& c, archive_settings& settings) {
  for (auto& limit : settings.limits) {
    limit.is_inherited = true;
    c.found.limits[limit.name] = limit.value;
  }
  WEIR_TRY(const auto rent, c.writer.state()->find<warm::rent_budget>(warm::node_budget_key));
  if (rent)
    c.found.limits["warm-budget"] = warm::usdfc_text(rent->value.limit);
  return {};
}

} // namespace

status start_generation(const step_context& c, bool is_overridden) {
  WEIR_CHECK(pause_folder_readers(c));
  WEIR_CHECK(forget_pins(c.writer, c.chain.head));
  WEIR_CHECK(end_sessions(c.writer));
  WEIR_CHECK(reset_journal_positions(c.writer));

  WEIR_TRY(const auto stored, c.writer.state()->find<archive_settings>(archive_settings::key));
  auto settings = stored ? stored->value : archive_settings{};
  if (!stored) { // without the setting, new data must not be less protected than the old
    settings.encrypt = std::ranges::any_of(
        c.pieces.all(), [](const auto& entry) { return entry.second.kind == piece_kind::encrypted; });
    settings.catalog = c.found.newest.exists() || c.found.listed.newest.generation > 0;
    if (c.search.deals().empty())
      settings.storage = storage_choice::warm;
  }
  settings.shown_seed = c.pieces.current_keys().seed;
  WEIR_CHECK(inherit_limits(c, settings));
  WEIR_TRY(const auto next, continue_history(c, is_overridden));
  c.found.generation = next.generation;
  c.writer.batch()
      .put(settings)
      .put(next)
      .put(cluster::payment_pause{c.found.is_read_only ? recovery_without_chain : "recovery", c.chain.time})
      .say(event_kind::payments_paused, "cluster", {}, {records::fact("reason", "recovery")})
      .say(event_kind::node_recovered, "node", {}, {records::fact("generation", c.found.generation)});
  return c.writer.commit();
}

} // namespace weir::recovery
