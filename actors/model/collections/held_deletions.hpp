#pragma once
// A deletion counts in a recovery only if the writes that preceded it in its collection come back, or were removed by a
// deletion that counts. Until then it is *held*: its record lets a recovery undo it, and keeps its copies at providers.
// An overwrite is a write followed by a deletion. docs/internals/recovery.md has the rules.
#include "actors/model/contents/clock_reading.hpp"
#include "actors/support/committer.hpp"
#include "storage/records/version_tables.hpp"

#include <span>

namespace weir {

struct held_deletion {
  static constexpr std::uint32_t version = 1;
  entry_version removed; ///< its sequence number is 0 if it was the current entry
  owner_id owner;
  unix_ms time;
  epoch at = no_epoch;
  unix_ms written;         ///< see `time_of_write`
  bool holds_back = false; ///< the removed write did, so earlier deletions depend on it
  std::string waits_for{}; ///< a sentence; only the oldest deletion of a collection has it

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("removed", s.removed);
    v("owner", s.owner);
    v("time", s.time);
    v("at", s.at);
    v("written", s.written);
    v("holdsBack", s.holds_back);
    v("waitsFor", s.waits_for);
  }
};

/// Finds the held deletions of a content.
struct held_deletion_content {
  static constexpr std::uint32_t version = 1;
  content_id content;
  std::string deletion; ///< its encoded key

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("content", s.content);
    v("deletion", s.deletion);
  }
};

/// The oldest deletion of a collection comes first.
template <>
struct records::table_of<held_deletion> {
  static constexpr table_id id = table_id::held_deletions;
  using key_type = std::tuple<collection_id, std::uint64_t, std::string, std::uint64_t, content_id>;
  static key_type key(const held_deletion& r) {
    const auto& entry = r.removed.entry;
    return {entry.collection, static_cast<std::uint64_t>(r.time.value), entry.path, r.removed.sequence, entry.content};
  }
  static std::string encoded_key(const held_deletion& r) { return encode_key(key(r)); }
};

template <>
struct records::table_of<held_deletion_content> {
  static constexpr table_id id = table_id::held_deletion_contents;
  using key_type = std::tuple<content_id, std::string>;
  static key_type key(const held_deletion_content& r) { return {r.content, r.deletion}; }
  static std::string encoded_key(const held_deletion_content& r) { return encode_key(key(r)); }
};

namespace collections {

/// Whether later deletions wait for a write of this content: it wants copies, and its loss is not recorded.
bool holds_back_deletions(const content& c);
/// Orders a write among the deletions. A copy or a move of a file does not make its bytes newer, and a write that a
/// clock has dated after `now` may precede any deletion.
unix_ms time_of_write(const content& c, const collection_entry& entry, unix_ms now);

/// Adds the record of a deletion, unless providers have no copy and no other deletion can depend on this one. `state`
/// still has the content. The transaction must also update `parent`.
status hold_deletion(const records::reader& state, const collection& parent, entry_version removed,
                     const clock_reading& when, transaction_builder& t);
/// The same for every entry and old version of a content that is being removed.
status hold_deletions_of(const records::reader& state, const content_id& id, const clock_reading& when,
                         transaction_builder& t);
void erase_held_deletion(const held_deletion& deletion, transaction_builder& t);
/// The pieces of a content that is removed; none for any other.
result<std::vector<placement>> places_if_removed(const records::reader& state, const std::optional<stored<content>>& c);
/// Erases the records, and announces the pieces whose copies they have kept.
status release_deletions(const records::reader& state, std::span<const held_deletion> deletions,
                         transaction_builder& t);
/// One step of erasing an owner. The transaction is empty when none of the owner's deletions is left.
result<transaction_builder> erase_held_deletions_of(const records::reader& state, const owner_id& owner);

result<std::optional<stored<held_deletion>>> oldest_held_deletion(const records::reader& state,
                                                                  const collection_id& id);
/// One for each collection that has any.
result<std::vector<held_deletion>> oldest_held_deletions(const records::reader& state);
/// Why a collection's deletions are held, given the oldest of them.
std::string hold_reason(const held_deletion& oldest);

/// The time from which the deletions of a collection do not count. `first_missing` is that of its earliest write that
/// would not come back. A write that one of those deletions has removed moves the time back, unless it comes back.
result<unix_ms> first_uncounted_time(const records::reader& state, const collection_id& id, unix_ms first_missing,
                                     const std::function<result<bool>(const content_id&)>& comes_back);

result<bool> has_held_deletion(const records::reader& state, const content_id& id);
/// The deals of a removed content run on by themselves, so its piece needs upkeep only for their renewal. Returns the
/// number of copies to renew now for a held deletion, or 0.
result<std::uint32_t> copies_to_renew(const records::reader& state, const content& c, const cid& piece_id, epoch now);
/// Makes a removed content count as a live one with that number of copies.
status stand_in_for_held_deletion(const records::reader& state, const cid& piece_id, epoch now, content& c);

/// A recovery marks the entries that it has only the names of: their writes never reached a provider, or the lost node
/// deleted them after its last catalog.
void mark_as_unrecovered(collection_entry& entry);
/// Whether the entry has that mark, and its content is still lost.
bool is_unrecovered(const records::reader& state, const collection_entry& entry);

} // namespace collections

} // namespace weir
