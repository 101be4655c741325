// What any Weir ever wrote can be read for ever. tests/data/records.txt has a record of each version and each name that
// a journal may have; lines are only added to it: this test prints those that are missing.
#include "actors/accounts/tables.hpp"
#include "actors/cluster/objects/tables.hpp"
#include "actors/cluster/objects/transfer_claims.hpp"
#include "actors/collections/tables.hpp"
#include "actors/datasets/records/dataset_options.hpp"
#include "actors/datasets/records/replication_tables.hpp"
#include "actors/deals/budget/tables.hpp"
#include "actors/encryption/archive_records.hpp"
#include "actors/ipfs/records/tables.hpp"
#include "actors/ipfs/service_pins.hpp"
#include "actors/queue/job_records.hpp"
#include "actors/recovery/format/catalog_state.hpp"
#include "actors/warm/records/tables.hpp"
#include "storage/records/codec.hpp"
#include "storage/records/tables.hpp"
#include "storage/records/usage.hpp"
#include "storage/records/version_tables.hpp"
#include "tests/storage/records/samples.hpp"

#include <fstream>
#include <set>
#include <sstream>

#include <gtest/gtest.h>

namespace weir::records {
namespace {

struct written {
  std::string kind, version, data;
};

std::vector<written> all_written() {
  std::vector<written> lines;
  std::ifstream in{WEIR_TEST_DATA "/records.txt"};
  for (written w; in >> w.kind >> w.version >> w.data;)
    lines.push_back(w);
  return lines;
}

/// As that version wrote it: without the fields that came later.
template <class R>
std::string encode_as(std::uint32_t version, const R& record) {
  wire_writer out;
  out.number(version);
  detail::encoder visitor{out, version};
  R::fields(record, visitor);
  return out.take();
}

template <class R>
void expect_lasting(const std::string& name, const std::vector<written>& lines) {
  std::set<std::string> versions;
  for (auto& line : lines) {
    if (line.kind != name)
      continue;
    versions.insert(line.version);
    auto old = std::string{as_text(*from_hex(line.data))};
    auto back = decode<R>(old);
    ASSERT_TRUE(back) << name << " of version " << line.version << ": " << to_string(back.error());
    EXPECT_EQ(encode_as(std::stoul(line.version), *back), old) << name << ": fields are only appended";
    if (line.version == std::to_string(R::version)) {
      EXPECT_EQ(old, encode(test::sample<R>())) << name << " has changed: it needs another version";
    }
  }
  for (std::uint32_t v = 1; v <= R::version; ++v)
    EXPECT_TRUE(versions.contains(std::to_string(v)))
        << "add: " << name << ' ' << v << ' ' << to_hex(as_bytes(encode_as(v, test::sample<R>())));
}

TEST(lasting, records_of_every_version_are_read) {
  auto lines = all_written();
#define WEIR_EXPECT_(R) expect_lasting<R>(#R, lines);
  WEIR_EACH_RECORD(WEIR_EXPECT_)
  WEIR_EXPECT_(public_root)
  WEIR_EXPECT_(dag_fetch)
  WEIR_EXPECT_(service_pin)
  WEIR_EXPECT_(replaced_content)
  WEIR_EXPECT_(cluster::replicated_object)
  WEIR_EXPECT_(cluster::replica)
  WEIR_EXPECT_(cluster::member_health)
  WEIR_EXPECT_(cluster::pin_expiry)
  WEIR_EXPECT_(cluster::transfer_claim)
  WEIR_EXPECT_(pending_entry)
  WEIR_EXPECT_(collection_policy)
  WEIR_EXPECT_(collection_document)
  WEIR_EXPECT_(entry_version)
  WEIR_EXPECT_(version_totals)
  WEIR_EXPECT_(share_link)
  WEIR_EXPECT_(accounts::preferred_provider)
  WEIR_EXPECT_(accounts::retrieval_server)
  WEIR_EXPECT_(queue::queue_job)
  WEIR_EXPECT_(queue::queue_run)
  WEIR_EXPECT_(replication)
  WEIR_EXPECT_(replication_car)
  WEIR_EXPECT_(provider_usage)
  WEIR_EXPECT_(provider_metrics)
  WEIR_EXPECT_(metric_source)
  WEIR_EXPECT_(feed_entry)
  WEIR_EXPECT_(tracked_client)
  WEIR_EXPECT_(tracked_deal)
  WEIR_EXPECT_(auction_job)
  WEIR_EXPECT_(dataset_publication)
  WEIR_EXPECT_(exported_car)
  WEIR_EXPECT_(dataset_options)
  WEIR_EXPECT_(replication_limits)
  WEIR_EXPECT_(budgets::user_budget)
  WEIR_EXPECT_(budgets::deal_charge)
  WEIR_EXPECT_(pin_claim)
  WEIR_EXPECT_(archive_settings)
  WEIR_EXPECT_(retired_seed)
  WEIR_EXPECT_(catalog_state)
  WEIR_EXPECT_(warm::account_record)
  WEIR_EXPECT_(warm::set_record)
  WEIR_EXPECT_(warm::rent_budget)
#undef WEIR_EXPECT_
}

TEST(lasting, names_in_the_journal_are_known) {
  std::set<std::string> events, errors;
  for (auto& line : all_written()) {
    if (line.kind == "event") {
      events.insert(line.data);
      EXPECT_TRUE(event_kind_from_name(line.data)) << line.data;
    } else if (line.kind == "error") {
      errors.insert(line.data);
      EXPECT_EQ(to_string(errc_from_name(line.data)), line.data);
    }
  }
  for (auto& e : event_catalogue())
    EXPECT_TRUE(events.contains(std::string{e.name})) << "add: event - " << e.name;
  for (auto& e : error_catalogue())
    EXPECT_TRUE(errors.contains(std::string{e.name})) << "add: error - " << e.name;
}

} // namespace
} // namespace weir::records
