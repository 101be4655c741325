// What the API says of a content that was packed anew while the deals of its old piece run.
#include "actors/model/contents/old_place.hpp"
#include "node/cli/program/run.hpp"
#include "node/support/wall_clock.hpp"
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"
#include "storage/support/data_folder.hpp"
#include "tests/node/runtime/node_fixture.hpp"

#include <fstream>
#include <sstream>

namespace weir {
namespace {

struct packed_anew : testing::Test {
  test::temp_dir folder;
  content_id id;

  void pack() {
    test::running_node node{folder / "data"};
    node.post("/buckets", R"({"name":"b","maxCount":1,"encryption":"off"})");
    std::ofstream{folder / "one"} << "one";
    std::ostringstream out, err;
    ASSERT_EQ(cli::run({"add", folder / "one", "--bucket", "b", "--wait", "packed", "--json", "--api", node.url("api")},
                       out, err),
              0)
        << err.str();
    id.value = (*json::parse(out.str()))["id"].text;
  }
  /// It came out of another place.
  void keep_old_place() {
    auto data = data_folder::open(folder / "data");
    auto store = records::record_store::open(data->records());
    ASSERT_TRUE(store);
    auto old = (*(*store)->snapshot()->find<placement>({id, 0u}))->value;
    old.part = old_part;
    records::transaction_builder t;
    t.create(old);
    ASSERT_TRUE((*store)->commit(t.take(), wall_clock()));
  }
};

TEST_F(packed_anew, has_one_place_and_one_proof) {
  pack();
  keep_old_place();
  test::running_node node{folder / "data"};
  auto places = node.get("/contents/" + id.value).json["placements"].items;
  ASSERT_EQ(places.size(), 1u);
  EXPECT_EQ(places[0]["part"].u64(), 0u);
  auto proof = node.get("/contents/" + id.value + "/proof");
  EXPECT_EQ(proof.status, 200) << proof.body;
  EXPECT_EQ(proof.json["proofs"].items.size(), 1u);
}

} // namespace
} // namespace weir
