#include "storage/records/set_counts.hpp"

#include "storage/hash/digest.hpp"
#include "storage/records/count_rows.hpp"
#include "storage/records/group_tables.hpp"
#include "storage/records/usage_rows.hpp"

namespace weir::records {

namespace count_rows {

namespace {

/// A hash, so that no path of a deleted owner is left to erase.
std::string null_versions_key(const collection_id& collection, const std::string& path) {
  constexpr std::size_t key_bytes = 20;
  const auto digest = sha2_256(as_bytes(encode_prefix(collection).append(path)));
  return 'u' + std::string{as_text(bytes_view{digest}.first(key_bytes))};
}

/// Damaged counts are treated like missing ones.
progress progress_in(const reader& state) {
  return read_row<progress>(state, progress::key).value_or({{}, false, true});
}

/// Computes the shares of a collection from its records.
class share_scanner {
public:
  explicit share_scanner(const reader& state) : state_{state} {}

  result<std::map<std::string, collection_share>> run(const collection_id& collection) {
    const scan_range range{encode_prefix(collection), {}};
    status added;
    WEIR_CHECK(state_.each<collection_entry>(
        [&](const stored<collection_entry>& entry) { return (added = add(entry.value, entry.rev, false)).ok(); },
        range));
    WEIR_CHECK(state_.each<entry_version>(
        [&](const stored<entry_version>& old) {
          return added.ok() && (old.value.delete_marker || (added = add(old.value.entry, old.rev, true)).ok());
        },
        range));
    if (!added)
      return added.error();
    return std::move(shares_);
  }

private:
  status add(const collection_entry& entry, revision written, bool is_version) {
    WEIR_TRY(const auto row, state_.find_raw(table_id::contents, entry.content.value));
    WEIR_TRY(const auto target, row ? decode_content_row(entry.content.value, row->value) : content{});
    auto& share = shares_[share_suffix(target.group, entry.content)];
    share.rev = std::max(share.rev, written);
    if (is_version) {
      ++share.versions;
      return {};
    }
    WEIR_TRY(const bool is_new, target.group.value.empty() ? result<bool>{share.entries == 0} : is_first_path(entry));
    ++share.entries;
    share.files += entry.path.ends_with('/') ? 0 : 1;
    share.contents += is_new ? 1 : 0;
    share.dag_size += is_new ? target.dag_size : 0;
    return {};
  }

  result<bool> is_first_path(const collection_entry& entry) const {
    const scan_range range{encode_prefix(entry.content, entry.collection), {}};
    bool is_first = true;
    WEIR_CHECK(state_.scan_raw(content_entries::id, range, [&](std::string_view key, std::string_view, revision) {
      is_first = key.substr(range.prefix.size()) == entry.path;
      return false;
    }));
    return is_first;
  }

  const reader& state_;
  std::map<std::string, collection_share> shares_; ///< by `share_suffix`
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
  result<bool> goes_on{true};
  const auto visit_share = [&](std::string_view suffix, collection_share share) {
    (suffix.starts_with('g') ? share.group.value : share.content.value) = suffix.substr(1);
    goes_on = visit(share);
    return goes_on && *goes_on;
  };
  if (count_rows::progress_in(state).is_complete) {
    const scan_range range{count_rows::shares_prefix(collection), {}};
    WEIR_CHECK(state.scan_raw(table_id::usage, range, [&](std::string_view key, std::string_view value, revision rev) {
      auto share = decode<collection_share>(value);
      if (!share) {
        goes_on = detail::at_place(share.error(), table_id::usage, key);
        return false;
      }
      share->rev = rev;
      return visit_share(key.substr(range.prefix.size()), *std::move(share));
    }));
  } else {
    WEIR_TRY(const auto shares, count_rows::share_scanner{state}.run(collection));
    for (const auto& [suffix, share] : shares)
      if (!visit_share(suffix, share))
        break;
  }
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
