#include "storage/records/engine/recent.hpp"
#include "tests/storage/records/store_fixture.hpp"

#include <map>
#include <random>

namespace weir::records {
namespace {

using read_cache = test::store_test;

TEST_F(read_cache, keeps_present_and_absent_records_once_it_is_started) {
  recent_records cache{1 << 16};
  const raw_record record{"value", revision{3}};
  cache.put_read("present", &record, 0, revision{5});
  EXPECT_FALSE(cache.find("present", revision{5}));
  cache.start_caching_reads();
  cache.put_read("present", &record, 0, revision{5});
  cache.put_read("absent", nullptr, 0, revision{5});
  EXPECT_EQ(cache.find("present", revision{5}).value().record.value().rev, revision{3});
  EXPECT_FALSE(cache.find("absent", revision{5}).value().record);
}

TEST_F(read_cache, reads_of_old_states_do_not_change_what_other_states_have) {
  reopen({.cache = 4096}); // for a part of the keys
  constexpr auto cached_table = table_id::tokens;
  std::mt19937 random{3};
  const auto any_key = [&] { return std::to_string(random() % 60); };
  std::map<std::string, std::string> model;
  std::vector<std::pair<std::shared_ptr<const reader>, decltype(model)>> states;
  for (int step = 0; step < 300; ++step) {
    const auto key = any_key();
    const auto& text = model[key] = step % 3 == 0 ? "" : std::to_string(step) + std::string(random() % 100, '.');
    ASSERT_EQ(
        commit(test::change({text.empty() ? test::erase(key, cached_table) : test::put(key, text, cached_table)})),
        errc::none);
    states.emplace_back(store->snapshot(), model);
    for (int read = 0; read < 100; ++read) {
      auto& [state, expected] = states[states.size() - 1 - random() % (read % 2 == 0 ? 2 : 100) % states.size()];
      const auto wanted = read < 10 ? key : any_key();
      const auto found = (read % 3 == 0 ? *store->view_at(state->at()) : state)->find_raw(cached_table, wanted);
      ASSERT_TRUE(found);
      ASSERT_EQ(found->value_or(raw_record{}).value, expected[wanted]) << step;
    }
  }
}

} // namespace
} // namespace weir::records
