#include "storage/records/groups/set_counts.hpp"

#include "storage/hash/digest.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/groups/count_rows.hpp"
#include "storage/records/groups/usage_rows.hpp"

namespace weir::records {

namespace count_rows {

namespace {

/// A hash, so that no path of a deleted owner is left to erase.
std::string null_versions_key(const collection_id& collection, const std::string& path) {
  constexpr std::size_t key_bytes = 20;
  const auto digest = sha2_256(as_bytes(encode_prefix(collection).append(path)));
  return 'u' + std::string{as_text(bytes_view{digest}.first(key_bytes))};
}

/// Damaged counts are treated like missing ones: the callers then read the records themselves.
progress progress_in(const reader& state) {
  if (auto row = read_row<progress>(state, progress::key))
    return *std::move(row);
  return {{}, false, true};
}

/// Computes the shares of a collection from its records. It keeps only those of groups in memory.
class share_scanner {
public:
  using visitor = std::function<result<bool>(const collection_share&)>;

  share_scanner(const reader& state, const visitor& visit) : state_{state}, visit_{visit} {}

  status run(const collection_id& collection) {
    const scan_range range{encode_prefix(collection), {}};
    result<bool> outcome{true};
    const auto goes_on = [&outcome] { return outcome && *outcome; };
    const auto add_entry = [&](const stored<collection_entry>& entry) {
      outcome = add(entry.value, entry.rev, index_of(entry.value).front());
      return goes_on();
    };
    const auto add_version = [&](const stored<entry_version>& old) {
      if (goes_on() && !old.value.delete_marker)
        outcome = add(old.value.entry, old.rev, index_of(old.value).front());
      return goes_on();
    };
    WEIR_CHECK(state_.each<collection_entry>(add_entry, range));
    WEIR_CHECK(state_.each<entry_version>(add_version, range));
    for (auto next = groups_.begin(); goes_on() && next != groups_.end(); ++next)
      outcome = visit_(next->second);
    return outcome ? status{} : status{outcome.error()};
  }

private:
  using index_row = index_keys::value_type;

  result<bool> add(const collection_entry& entry, revision written, const index_row& own) {
    WEIR_TRY(const auto row, state_.find_raw(table_id::contents, entry.content.value));
    WEIR_TRY(const auto target, row ? decode_content_row(entry.content.value, row->value) : content{});
    if (target.group.value.empty()) {
      collection_share share{{}, entry.content, state_.at()};
      WEIR_CHECK(count_if_first(entry, own, target.dag_size, share));
      return share.entries + share.versions == 0 ? result<bool>{true} : visit_(share);
    }
    auto& share = groups_[target.group];
    share.group = target.group;
    share.rev = std::max({share.rev, written, row->rev});
    WEIR_CHECK(count_if_first(entry, own, target.dag_size, share));
    return true;
  }

  /// Adds all that the collection has of the entry's content, if `own` is the first index row of those.
  status count_if_first(const collection_entry& entry, const index_row& own, std::uint64_t dag_size,
                        collection_share& share) const {
    const scan_range range{encode_prefix(entry.content, entry.collection), {}};
    std::optional<bool> is_first;
    for (const auto index : {content_entries::id, content_versions::id})
      WEIR_CHECK(state_.scan_raw(index, range, [&](std::string_view key, std::string_view, revision) {
        is_first = is_first.value_or(index == own.first && key == own.second);
        if (!*is_first)
          return false;
        const bool is_entry = index == content_entries::id;
        ++(is_entry ? share.entries : share.versions);
        share.files += is_entry && !key.ends_with('/') ? 1 : 0;
        return true;
      }));
    if (is_first.value_or(false) && own.first == content_entries::id) {
      ++share.contents;
      share.dag_size += dag_size;
    }
    return {};
  }

  const reader& state_;
  const visitor& visit_;
  std::map<group_id, collection_share> groups_;
};

} // namespace

status count_null_version(const reader& state, changed_rows<null_versions>& rows, const entry_version& old, int sign) {
  const auto id = std::ranges::find(old.entry.headers, version_id_header, &entry_header::name);
  if (id != old.entry.headers.end() && !id->value.empty())
    return {};
  WEIR_TRY(auto* row, rows.at(state, null_versions_key(old.entry.collection, old.entry.path)));
  std::erase(row->sequences, old.sequence);
  if (sign > 0)
    row->sequences.insert(std::ranges::lower_bound(row->sequences, old.sequence, std::greater{}), old.sequence);
  return {};
}

} // namespace count_rows

void group_totals::add(const content& member, int sign) {
  usage_rows::adjust(count, sign);
  usage_rows::adjust(size, sign, member.size);
  usage_rows::adjust(dag_size, sign, member.dag_size);
  usage_rows::adjust(blocks, sign, member.blocks);
  usage_rows::adjust(files, sign, member.files);
}

result<group_totals> totals_of_group(const reader& state, const group_id& group) {
  if (auto counted = count_rows::read_row<group_totals>(state, count_rows::totals_key(group));
      counted && counted->count != 0 && !count_rows::progress_in(state).has_failed)
    return counted;
  group_totals totals;
  WEIR_TRY(const auto members, state.keys<group_members>(group));
  for (const auto& key : members) {
    const auto& id = std::get<1>(key).value;
    WEIR_TRY(const auto row, state.find_raw(table_id::contents, id));
    if (!row)
      return fail(errc::corrupt, "A member of a group is missing.", describe(table_id::contents, id));
    WEIR_TRY(const auto member, decode_content_row(id, row->value));
    totals.add(member, 1);
  }
  return totals;
}

status each_collection_share(const reader& state, const collection_id& collection,
                             const std::function<result<bool>(const collection_share&)>& visit) {
  if (!count_rows::progress_in(state).is_complete)
    return count_rows::share_scanner{state, visit}.run(collection);
  result<bool> goes_on{true};
  const scan_range range{count_rows::shares_prefix(collection), {}};
  WEIR_CHECK(state.scan_raw(table_id::usage, range, [&](std::string_view key, std::string_view value, revision rev) {
    auto share = decode<collection_share>(value);
    if (!share) {
      goes_on = detail::at_place(share.error(), table_id::usage, key);
      return false;
    }
    const auto suffix = key.substr(range.prefix.size());
    (suffix.starts_with('g') ? share->group.value : share->content.value) = suffix.substr(1);
    share->rev = rev;
    goes_on = visit(*share);
    return goes_on && *goes_on;
  }));
  return goes_on ? status{} : status{goes_on.error()};
}

result<std::uint64_t> min_owned_members(const reader& state, const group_id& group) {
  if (!count_rows::progress_in(state).is_complete)
    return std::uint64_t{0};
  WEIR_TRY(const auto row, count_rows::read_row<count_rows::group_names>(state, count_rows::names_key(group)));
  return row.named - std::min(row.named, row.borrowed);
}

result<std::optional<std::vector<std::uint64_t>>>
null_version_sequences(const reader& state, const collection_id& collection, const std::string& path) {
  if (!count_rows::progress_in(state).is_complete)
    return std::optional<std::vector<std::uint64_t>>{};
  const auto key = count_rows::null_versions_key(collection, path);
  WEIR_TRY(auto row, count_rows::read_row<count_rows::null_versions>(state, key));
  return std::optional{std::move(row.sequences)};
}

} // namespace weir::records
