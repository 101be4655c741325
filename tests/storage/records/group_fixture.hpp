#pragma once
// A record store that commits as the committer does, and contents that can be grouped.
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/store.hpp"
#include "tests/support/temp_dir.hpp"

namespace weir::test {

inline cid cid_named(const std::string& name) {
  return cid::v1(codec::raw, hash_code::identity, as_bytes(name));
}

inline content numbered_content(unsigned number, const std::string& owner = "ann") {
  content c;
  c.id.value = "content-" + std::to_string(10'000 + number);
  c.owner.value = owner;
  c.name = "file " + std::to_string(number);
  c.cid = cid_named(c.name);
  c.size = number;
  c.dag_size = number + 10;
  c.blocks = c.files = 1;
  c.created = unix_ms{number / 2};
  c.life = {{0, no_epoch, c.created}};
  return c;
}

inline records::facts facts_of_content(const content& c) {
  using records::fact;
  return {fact("name", c.name), fact("cid", c.cid), fact("size", c.size), fact("copies", c.copies)};
}

inline void store_content(records::transaction_builder& t, const content& c) {
  t.create(c).say(event_kind::content_stored, c.id.value, c.owner, facts_of_content(c));
}

struct group_store {
  temp_dir dir;
  std::shared_ptr<records::record_store> store = *records::record_store::open(dir / "records");

  /// `state` is the snapshot that `t` was built on.
  result<committed_ptr> commit(const records::reader& state, records::transaction_builder t) const {
    auto made = t.take();
    WEIR_CHECK(records::settle_groups(state, made));
    return store->commit(std::move(made), unix_ms{1000});
  }

  /// Stores the contents with these numbers in one transaction.
  result<committed_ptr> commit_batch(unsigned first, unsigned count, const std::string& owner = "ann") const {
    const auto state = store->snapshot();
    records::transaction_builder t;
    for (auto number = first; number < first + count; ++number)
      store_content(t, numbered_content(number, owner));
    WEIR_CHECK(records::group_contents(*state, t));
    return commit(*state, std::move(t));
  }
};

/// Changes the copies of the set that has this content.
inline records::transaction_builder change_set_copies(const records::reader& state, unsigned number, unsigned copies) {
  const auto set = **records::find_set(state, numbered_content(number).id.value);
  auto changed = set.sample;
  changed.copies = copies;
  records::transaction_builder t;
  records::update_set(t, set, changed);
  records::say_for_set(t, set, event_kind::content_changed, facts_of_content(changed));
  return t;
}

inline records::transaction_builder change_own_copies(const records::reader& state, unsigned number, unsigned copies) {
  const auto before = *state.get<content>(numbered_content(number).id);
  auto after = before.value;
  after.copies = copies;
  records::transaction_builder t;
  t.update(before, after);
  return t;
}

} // namespace weir::test
