// Applies the same random changes to a store with groups and to one without. No reader may see a difference.
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/group_expansion.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "tests/storage/records/group_fixture.hpp"

#include <gtest/gtest.h>
#include <random>
#include <set>

namespace weir::records {
namespace {

using described_state = std::set<std::string>;
constexpr std::array model_names{"", "ann", "bob"}; ///< of buckets, owners and pieces

std::string text_of_content(const content& c) {
  return c.id.value + " " + to_hex(as_bytes(encode(c)));
}

void describe_sets(const reader& state, const std::string& label, const std::vector<content_set>& sets,
                   described_state& out) {
  std::uint64_t count = 0, size = 0;
  for (const auto& set : sets) {
    count += set.count;
    size += set.size + set.dag_size + set.blocks + set.files;
    for (auto page = *members_of(state, set, 3); !page.empty(); page = *members_of(state, set, 3, page.back().value.id))
      for (const auto& member : page)
        out.insert(label + member.value.id.value);
  }
  out.insert(label + std::to_string(count) + " " + std::to_string(size));
}

template <class Index, class Part>
std::string text_of_keys(const reader& state, const Part& part) {
  std::string text;
  for (const auto keys = *state.keys<Index>(part); const auto& key : keys)
    text += encode_key(key);
  return text;
}

described_state describe_state(const reader& state) {
  described_state out;
  EXPECT_TRUE(state.each<content>(
      [&](const stored<content>& c) { out.insert(text_of_content(c.value) + " at " + std::to_string(c.rev.value)); }));
  for (const std::string name : model_names) {
    describe_sets(state, "piece " + name, *sets_of_piece(state, test::cid_named(name)), out);
    describe_sets(state, "bucket " + name, *sets_of_bucket(state, bucket_id{name}), out);
    describe_sets(state, "owner " + name, *sets_of_owner(state, owner_id{name}), out);
    out.insert(text_of_keys<piece_contents>(state, test::cid_named(name)));
    out.insert(text_of_keys<bucket_contents>(state, bucket_id{name}));
  }
  std::vector<content_set> all;
  EXPECT_TRUE(each_set(state, [&all](content_set set) -> result<bool> {
    all.push_back(std::move(set));
    return true;
  }));
  describe_sets(state, "all ", all, out);
  return out;
}

void expect_same_state(const reader& grouped, const reader& plain) {
  std::vector<std::string> different;
  std::ranges::set_symmetric_difference(describe_state(grouped), describe_state(plain), std::back_inserter(different));
  EXPECT_EQ(different, std::vector<std::string>{}) << "at revision " << plain.at().value;
}

/// Keeps the order of each content's events.
committed sorted_by_content(committed entry) {
  std::ranges::stable_sort(entry.events, {}, &event::subject);
  std::erase_if(entry.mutations, [](const mutation& m) { return m.table != table_id::contents; });
  std::ranges::sort(entry.mutations, {}, &mutation::key);
  return entry;
}

/// One random change, built for both stores.
struct model_change {
  std::mt19937& random;
  const reader &grouped_state, &plain_state;
  transaction_builder grouped{}, plain{};

  unsigned below(std::size_t limit) { return static_cast<unsigned>(random() % limit); }

  template <class Write>
  void on_both(const content_id& id, const Write& write) {
    write(grouped, *grouped_state.get<content>(id));
    write(plain, *plain_state.get<content>(id));
  }

  static content advanced(content c, content_state to, unsigned time) {
    c.state = to;
    if (std::ranges::count(c.life, static_cast<std::uint8_t>(to), &moment::state) == 0)
      c.life.push_back({static_cast<std::uint8_t>(to), epoch{time}, unix_ms{time}});
    return c;
  }

  void create(unsigned& next_number) {
    for (auto left = 1 + below(6); left > 0; --left) {
      const auto c = test::numbered_content(next_number++, model_names[1 + below(4) / 3]);
      test::store_content(grouped, c);
      test::store_content(plain, c);
    }
  }

  void change_set(const content_set& set) {
    const auto change = [choice = below(2), time = below(99)](content c) {
      c.local = choice == 0;
      c.bucket.value = model_names[choice];
      return advanced(c, c.state < content_state::packed ? content_state::in_bucket : content_state::active, time);
    };
    update_set(grouped, set, change(set.sample));
    for (const auto kind : {event_kind::content_active, event_kind::content_offloaded}) {
      say_for_set(grouped, set, kind, test::facts_of_content(set.sample));
      for (const auto ids = *member_ids(grouped_state, set); const auto& id : ids) {
        const auto c = *plain_state.get<content>(id);
        plain.update(c, change(c.value)).say(kind, id.value, c.value.owner, test::facts_of_content(c.value));
      }
    }
  }

  void change_one(const content_id& id) {
    on_both(id, [choice = below(3)](transaction_builder& t, const stored<content>& c) {
      auto after = choice == 0 ? advanced(c.value, content_state::removed, 1) : c.value;
      after.name += "x";
      after.copies += choice == 1 ? 1 : 0;
      t.update(c, after).say(event_kind::content_changed, after.id.value, after.owner, test::facts_of_content(after));
    });
  }

  /// Returns whether the part was in another piece, or in none.
  bool place(const content_id& id, std::uint32_t part, const cid& piece) {
    const auto before = *plain_state.find<placement>({id, part});
    for (auto* t : {&grouped, &plain})
      t->put(placement{id, part, 1, piece, 0, 0, 0, {}}, before ? &before->value : nullptr);
    return !before || before->value.piece != piece;
  }

  /// A member that has to leave is written, so the other store gets a write too.
  void move_placement(const content& c) {
    if (place(c.id, below(3) == 0 ? UINT32_MAX : 0, test::cid_named(model_names[below(3)])) && !c.group.value.empty())
      write_loose(plain, *plain_state.get<content>(c.id));
  }

  void pack(const content_id& id, const cid& piece) {
    place(id, 0, piece);
    on_both(id, [&](transaction_builder& t, const stored<content>& c) {
      t.update(c, advanced(c.value, content_state::packed, 7));
      t.say(event_kind::content_packed, id.value, c.value.owner, {fact("piece", piece)});
    });
  }

  void erase(const content_id& id) {
    on_both(id, [&](transaction_builder& t, const stored<content>& c) {
      EXPECT_TRUE(plain_state.each<placement>([&t](const stored<placement>& at) { t.erase(at.value); },
                                              {encode_prefix(id), {}}));
      t.remove(c);
    });
  }

  /// Returns whether the written contents are to be grouped.
  bool build(unsigned& next_number) {
    const auto all = *grouped_state.list<content>();
    const auto choice = all.empty() ? 0 : below(10);
    if (choice == 0) {
      create(next_number);
      return true;
    }
    const auto& one = all[below(all.size())].value;
    if (choice <= 3)
      change_set(**find_set(grouped_state, one.id.value));
    else if (choice == 4)
      change_one(one.id);
    else if (choice == 5)
      move_placement(one);
    else if (choice == 6)
      erase(one.id);
    for (const auto piece = test::cid_named(model_names[below(2)]); const auto& c : all)
      if (choice == 7 && below(2) == 0)
        pack(c.value.id, piece);
      else if (choice > 7 && (c.value.group.value.empty() || below(8) == 0))
        on_both(c.value.id, write_loose);
    return choice >= 7;
  }
};

struct group_model_test : ::testing::TestWithParam<unsigned> {
  std::mt19937 random{GetParam()};
  test::group_store grouped, plain;
  unsigned next_number = 0;

  /// Joins up to three changes. Grouping is the last step of a transaction.
  void commit_random_changes() {
    const auto grouped_state = grouped.store->snapshot(), plain_state = plain.store->snapshot();
    transaction_batch grouped_batch{*grouped_state}, plain_batch{*plain_state};
    bool groups = false;
    for (auto left = 1 + random() % 3; left > 0; --left) {
      model_change change{random, grouped_batch, plain_batch};
      groups = change.build(next_number) || groups;
      grouped_batch.add(std::move(change.grouped));
      plain_batch.add(std::move(change.plain));
    }
    expect_same_state(grouped_batch, plain_batch);
    auto t = std::move(grouped_batch).take();
    if (t.empty())
      return;
    ASSERT_TRUE(!groups || group_contents(*grouped_state, t, {.join_existing = true}));
    const auto done = grouped.commit(*grouped_state, std::move(t));
    ASSERT_TRUE(done) << to_string(done.error());
    ASSERT_TRUE(plain.commit(*plain_state, std::move(plain_batch).take()));
    const auto newest = grouped.store->snapshot();
    expect_same_state(*newest, *plain.store->snapshot());
    for (const auto all = *newest->list<content_group>(); const auto& group : all)
      EXPECT_TRUE(*find_set(*newest, group.value.id)) << "an empty group is left";
  }
};

TEST_P(group_model_test, reads_and_events_are_the_same_at_every_revision) {
  for (int round = 0; round < 60 && !HasFailure(); ++round)
    commit_random_changes();
  std::ptrdiff_t set_events = 0;
  for (revision after; after < plain.store->head() && !HasFailure(); ++after.value) {
    const auto entry = grouped.store->read_log(after, {.count = 1})->front();
    set_events += std::ranges::count_if(entry->events, is_set_event);
    expect_same_state(**grouped.store->view_at(entry->rev), **plain.store->view_at(entry->rev));
    const auto got = sorted_by_content(**expand(*grouped.store, entry));
    const auto expected = sorted_by_content(*plain.store->read_log(after, {.count = 1})->front());
    EXPECT_TRUE(got.events == expected.events) << "at revision " << entry->rev.value;
    EXPECT_TRUE(got.mutations == expected.mutations) << "at revision " << entry->rev.value;
  }
  EXPECT_GT(set_events, 0);
}

INSTANTIATE_TEST_SUITE_P(seeds, group_model_test, ::testing::Range(1U, 6U));

} // namespace
} // namespace weir::records
