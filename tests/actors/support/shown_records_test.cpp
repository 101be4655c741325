// A new table must get a row in its domain's shown_records.cpp, or an exemption here.
#include "actors/shown_records.hpp"

#include <gtest/gtest.h>
#include <map>
#include <sstream>

namespace weir {
namespace {

/// The reason by the table's name.
std::map<std::string, std::string> unwatched_tables() {
  const std::map<std::string, std::string> by_reason{
      {"it has secrets", "idempotency user-keys cluster-invitations cluster-keys retrieval-servers retired-seeds"},
      {"`catalog.status` and `encryption.get` show it, after the event `archive.changed`", "archive-settings"},
      {"`warm.get` shows it, after the events `warm.changed` and `warm.set`", "warm-accounts warm-sets rent-budgets"},
      {"verdicts and the summary show it, after the events `risk.*` and `piece.problem`",
       "piece-risks source-failures"},
      {"`catalog.status` shows it, after the event `catalog.problem`", "catalog-checks"},
      {"`store held` and the conditions show it", "held-deletions held-deletion-contents"},
      {"it is an index",
       "piece-contents piece-deals bucket-contents cid-contents content-order content-entries "
       "collection-names dataset-names dataset-contents ffs-cid-jobs ffs-open-jobs ffs-due "
       "pin-expiries serial-numbers numbered-objects content-versions replica-batches batched-contents"},
      {"its changes are events of its collection",
       "collection-policies collection-documents entry-versions sync-runs run-marks"},
      {"`collections.grants` shows it, after the events `grant.changed` and `grant.revoked`", "collection-grants"},
      {"`vaults.list` shows it, after the event `vault.changed`", "vaults vault-pieces"},
      {"watches show the members of a group", "content-groups group-edits group-members group-index"},
      {"`datasets.get` shows it, after the event `dataset.changed`", "piece-lists"},
      {"`cluster.policy` shows it, after the events `archive.changed` and `member.changed`", "cluster-policies"},
      {"it has a watch of its own", "ffs-jobs ffs-logs"},
      {"the deals show it", "set-proofs passed-checks"},
      {"it is the node's accounting", "quota-shares pin-claims deal-charges fee-charges provider-usage version-totals"},
      {"it coordinates the members of a cluster", "cluster-identity cluster-state cluster-payments "
                                                  "transfer-claims preparation-leases"},
      {"it is the bookkeeping of a background task",
       "content-selections replaced-contents pending-entries "
       "preferred-providers feed-entries auction-jobs exported-cars catalog-state"},
  };
  std::map<std::string, std::string> reasons;
  for (const auto& [reason, names] : by_reason) {
    std::istringstream words{names};
    for (std::string name; words >> name;)
      reasons.emplace(name, reason);
  }
  return reasons;
}

TEST(watched_tables, every_table_has_either_a_row_or_an_exemption) {
  auto exempt = unwatched_tables();
  for (int number = 0; number <= UINT8_MAX; ++number) {
    const auto table = static_cast<table_id>(number);
    const std::string name{records::table_name(table)};
    const bool is_shown = find_shown_record(table) != nullptr;
    if (const auto exemption = exempt.extract(name))
      EXPECT_FALSE(is_shown) << name << " has a row, although " << exemption.mapped();
    else
      EXPECT_EQ(is_shown, !name.empty()) << "Give this table a row in shown_records.cpp, or an exemption: " << name;
  }
  for (const auto& [name, reason] : exempt)
    ADD_FAILURE() << "There is no table with this name: " << name;
}

} // namespace
} // namespace weir
