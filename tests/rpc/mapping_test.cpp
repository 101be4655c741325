// weir.capnp is written by hand. These tests fail when it and the described types drift apart.
#include "messages/rpc/weir.capnp.h"
#include "node/api/rpc/methods.hpp"

#include <gtest/gtest.h>
#include <set>

namespace weir {
namespace {

template <class Wire, class Record>
std::string fields_without_member() {
  std::string missing;
  for (const auto& f : schema::type_of<Record>().fields)
    if (capnp::Schema::from<Wire>().findFieldByName(std::string{f.name}.c_str()) == nullptr)
      missing.append(missing.empty() ? "" : " ").append(f.name);
  return missing;
}

/// Give a new field a member in weir.capnp, or list it here if Cap'n Proto clients do not need it.
TEST(capnp_mapping, every_field_of_a_record_has_a_member) {
  EXPECT_EQ((fields_without_member<wire::Content, content>()), "use");
  EXPECT_EQ((fields_without_member<wire::Bucket, bucket>()), "");
  EXPECT_EQ((fields_without_member<wire::Piece, piece>()), "");
  EXPECT_EQ((fields_without_member<wire::Placement, placement>()), "");
  EXPECT_EQ((fields_without_member<wire::Deal, deal>()),
            "content round keepUnsealed imported replaceable checkFailingSince checkFailedFor writtenOffAt "
            "transferStalled checkEndedAt failuresBeforeCheck missingSince");
  EXPECT_EQ((fields_without_member<wire::Provider, provider>()),
            "checksFailingSince checkFailedAt incidentAt refusedAt failures failing");
  EXPECT_EQ((fields_without_member<wire::Selection, selection>()), "");
  EXPECT_EQ((fields_without_member<wire::Rejection, rejection>()), "");
  EXPECT_EQ((fields_without_member<wire::InstanceInfo, ffs::instance>()), "createdAt defaults movedFrom");
  EXPECT_EQ((fields_without_member<wire::Quota, ffs::quota>()), "");
  EXPECT_EQ((fields_without_member<wire::CidConfig, ffs::cid_config>()), "");
  EXPECT_EQ((fields_without_member<wire::HotConfig, ffs::hot_config>()), "");
  EXPECT_EQ((fields_without_member<wire::ColdConfig, ffs::cold_config>()), "");
  EXPECT_EQ((fields_without_member<wire::CidInfo, ffs::cid_entry>()), "hotLeft");
  EXPECT_EQ((fields_without_member<wire::Job, ffs::job>()), "");
  EXPECT_EQ((fields_without_member<wire::LogLine, ffs::log_line>()), "");
  EXPECT_EQ((fields_without_member<wire::Retrieval, ffs::retrieval>()), "");
  EXPECT_EQ((fields_without_member<wire::Webhook, ffs::webhook>()), "instance");
  EXPECT_EQ((fields_without_member<wire::Scheduler, ffs::scheduler_view>()), "");
}

TEST(capnp_mapping, every_member_of_a_bound_method_has_a_field) {
  std::set<std::string> unmapped;
  for (const auto& m : rpc::bound_methods()) {
    const std::string method = m.method.getProto().getName().cStr();
    EXPECT_EQ(m.params.unmapped(), std::vector<std::string>{}) << method;
    for (const auto& member : m.results.unmapped())
      unmapped.insert(method + ": " + (member.starts_with("Wallet.") ? "balances" : member));
    for (const auto& [field, value] : m.presets)
      EXPECT_NE(field, nullptr) << method;
  }
  // These return an address without asking the chain for its balances.
  EXPECT_EQ(unmapped, (std::set<std::string>{"chooseDefault: balances", "create: balances", "importKey: balances"}));
}

} // namespace
} // namespace weir
