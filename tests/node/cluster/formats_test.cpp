// What a cluster stores stays readable, and forwarded operations can be encoded.
#include "actors/datasets/preparation_leases.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/policy/tables.hpp"
#include "adapters/raft/raft_format.hpp"
#include "node/operations/core/hot_reads.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/schema/binary.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/records/repair/state_copy.hpp"
#include "tests/storage/records/samples.hpp"

#include <fstream>

#include <gtest/gtest.h>

namespace weir::cluster {
namespace {

/// A changed format needs a new version, and a line that still reads the old bytes.
template <class Record>
void expect_format(std::string_view hex) {
  EXPECT_EQ(to_hex(as_bytes(records::encode(test::sample<Record>()))), hex) << typeid(Record).name();
}

TEST(cluster_formats, stored_records_keep_their_encoding) {
  expect_format<member>("0106746578742032067465787420330206746578742035067465787420360000021007746578742031310774"
                        "6578742031321007746578742031340774657874203135010210077465787420313907746578742032301007"
                        "74657874203232077465787420323307746578742032340774657874203235eb92c4dbc101");
  expect_format<leader>("01067465787420325db7a0d9e61d");
  expect_format<log_position>("023e5d7c");
  EXPECT_EQ(records::decode<log_position>("\x01\x3e\x5d")->done, 0x5dU);
  expect_format<cluster_level>("013e");
  expect_format<payment_pause>("0106746578742032a9f882ad16");
  expect_format<cluster_identity>("0106746578742032a9f882ad16");
  expect_format<member_invitation>(
      "0206746578742032a9f882ad160674657874203406746578742035020674657874203706746578742038");
  EXPECT_EQ(records::decode<member_invitation>(as_text(*from_hex("0106746578742032a9f882ad1606746578742034")))->used_by,
            "text 4");
  expect_format<shared_key>("010674657874203206746578742033");
  expect_format<policy_record>("0106746578742032021506746578742035067465787420360674657874203717067465"
                               "7874203907746578742031300774657874203131");
  expect_format<entry_body>("019bd0acf30e02169b01ba01d9010206746578742039077465787420313017f4029303b20302077465787420"
                            "31360774657874203137");
  expect_format<raft_record>("013e5d06746578742034");
  expect_format<datasets::preparation_lease>("01067465787420325d06746578742034");
  expect_format<raft_vote>("013e5d");
  expect_format<raft_checkpoint>("013e5d7c0208067465787420370109077465787420313001f402");
  expect_format<records::copy_page>(
      "013e02129b010674657874203606746578742037f80113360774657874203131077465787420313293030102"
      "07746578742031360774657874203137");
}

TEST(cluster_formats, a_transaction_keeps_its_preconditions) {
  const transaction sent{{{table_id::deals, "a", precondition::rule::unchanged, revision{7}}},
                         {{table_id::deals, "a", "x", true}, {table_id::pieces, "b", std::nullopt, false}},
                         {{event_kind::deal_intended, "a", owner_id{"ada"}, {{"size", "1"}}}}};
  const auto encoded = records::encode_transaction(sent);
  const auto received = records::decode_transaction(encoded);
  ASSERT_TRUE(received);
  EXPECT_EQ(received->preconditions, sent.preconditions);
  EXPECT_EQ(received->mutations, sent.mutations);
  EXPECT_EQ(received->events, sent.events);
  EXPECT_TRUE(received->mutations[0].fresh);
  EXPECT_FALSE(records::decode_transaction(encoded.substr(0, encoded.size() - 1)));
}

TEST(cluster_formats, every_request_and_response_can_be_forwarded) {
  for (const auto& op : api::core_operations())
    for (const auto* type : {op.request, op.response}) {
      if (type == nullptr || type->is != schema::type::kind::object)
        continue;
      ASSERT_NE(type->create, nullptr) << op.name;
      const auto encoded = schema::to_binary(*type, type->create().get());
      const auto decoded = schema::from_binary(*type, encoded);
      ASSERT_TRUE(decoded) << op.name;
      EXPECT_EQ(schema::to_binary(*type, decoded->get()), encoded) << op.name;
    }
}

std::string fields_with_levels(const schema::type* of) {
  if (of == nullptr)
    return {};
  auto text = fields_with_levels(of->item);
  for (const auto& f : of->fields)
    text.append(" ")
        .append(f.name)
        .append(f.level != 0 ? "@" + std::to_string(f.level) : "")
        .append(fields_with_levels(f.of));
  return text;
}

TEST(cluster_formats, forwarded_operations_keep_the_layout_of_each_level) {
  std::ifstream file{WEIR_TEST_DATA "/forwarded_fields.txt"};
  std::map<std::string, std::string> recorded;
  for (std::string name; file >> name;)
    std::getline(file, recorded[name]);
  auto all = api::core_operations();
  std::erase_if( // a proof is forwarded only by a member that lacks the piece
      all, [](const auto& op) { return op.runs_on != actor_placement::leader_only && op.name != "contents.prove"; });
  all.push_back(api::hot_import_operation());
  for (const auto& op : all)
    EXPECT_EQ(fields_with_levels(op.request) + fields_with_levels(op.response), recorded[std::string{op.name}])
        << op.name << ": a new field needs `since` with a new level";
  EXPECT_EQ(recorded.size(), all.size());
}

} // namespace
} // namespace weir::cluster
