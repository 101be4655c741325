// A bucket that takes a first, a middle and a last transaction to complete.
#include "storage/records/groups/group_expansion.hpp"
#include "tests/actors/support/domain_fixture.hpp"

namespace weir::test {
namespace {

using bucket_completion = domain_fixture;

TEST_F(bucket_completion, every_content_of_a_large_bucket_is_placed_once_and_the_piece_is_announced_once) {
  constexpr std::size_t count = 2 * 2048 + 10;
  start();
  std::vector<content_id> ids;
  ids.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    ids.push_back(upload("small", to_bytes(as_bytes(std::to_string(i)))).id);
  ASSERT_TRUE(close_global());
  run();
  EXPECT_EQ(all<placement>().size(), count);
  std::size_t announced = 0;
  for (const auto& of_group : events(event_kind::content_packed))
    announced += records::subjects_of(*records, of_group, records->head())->size();
  EXPECT_EQ(announced, count);
  EXPECT_EQ(events(event_kind::piece_built).size(), 1U);
  EXPECT_EQ(events(event_kind::bucket_complete).size(), 1U);
  for (const auto& c : all<content>())
    ASSERT_GE(c.state, content_state::packed) << c.id.value;
  for (const auto i : {std::size_t{0}, count / 2, count - 1})
    EXPECT_EQ(read_all(ids[i], read_from::local).value_or({}), to_bytes(as_bytes(std::to_string(i))));
}

} // namespace
} // namespace weir::test
