#include "storage/records/group_tables.hpp"

#include <algorithm>

namespace weir::records {

namespace {

/// A member row starts with this number, which is not the version of any record.
constexpr std::uint64_t member_tag = 0;

/// The fields of a member row after its tag, group, owner and bucket name. The row's key is the id.
template <class Content>
auto own_fields(Content& c) {
  return std::tie(c.name, c.cid, c.size, c.dag_size, c.blocks, c.files, c.created_at, c.created);
}

bool same_moment(const moment& a, const moment& b) {
  return a.state == b.state && a.at == b.at && a.time == b.time;
}

/// Decodes a group, or takes it from a small cache of this thread. The cache compares the bytes, so it is right for
/// every store and revision. The pointer is valid until the next call.
result<const content_group*> decode_cached(const group_id& id, std::string row) {
  struct slot {
    std::string row;
    content_group group;
  };
  thread_local std::vector<slot> cache(64);
  auto& cached = cache[std::hash<std::string>{}(id.value) % cache.size()];
  if (cached.row.empty() || cached.row != row) {
    WEIR_TRY(auto decoded, detail::decode_stored<content_group>(id.value, row, {}));
    cached = {std::move(row), std::move(decoded.value)};
  }
  return &cached.group;
}

std::pair<table_id, std::string> group_index_row(const char* kind, std::string_view value, const group_id& group) {
  return {group_index::id, encode_key(group_index::key_type{kind, value, group})};
}

} // namespace

index_keys index_of(const content_group& g) {
  index_keys keys{group_index_row(group_index::by_owner, g.shared.owner.value, g.id),
                  group_index_row(group_index::by_bucket, g.shared.bucket.value, g.id)};
  if (!g.piece.empty())
    keys.push_back(group_index_row(group_index::by_piece, as_text(g.piece.data()), g.id));
  return keys;
}

result<std::vector<content_id>> ids_in_group(const reader& state, const group_id& group, std::size_t limit,
                                             const content_id& after) {
  const auto prefix = encode_prefix(group);
  std::vector<content_id> ids;
  const auto add = [&](std::string_view key, std::string_view, revision) {
    ids.push_back(content_id{std::string{key.substr(prefix.size())}});
    return ids.size() < limit;
  };
  if (limit > 0)
    WEIR_CHECK(state.scan_raw(group_members::id, {prefix, prefix + after.value}, add));
  return ids;
}

std::string_view group_of_row(std::string_view row) {
  wire_reader in{row};
  return in.number() == member_tag ? in.string() : std::string_view{};
}

result<content> decode_content_row(std::string_view key, std::string_view row) {
  if (group_of_row(row).empty())
    return decode<content>(row);
  content member;
  member.id.value = key;
  wire_reader in{row.substr(1)};
  detail::decoder decoder{in, content::version};
  decoder.value(member.group);
  decoder.value(member.owner);
  decoder.value(member.bucket_name);
  std::apply([&](auto&... field) { (decoder.value(field), ...); }, own_fields(member));
  decoder.value(member.life);
  if (!in.complete())
    return fail(errc::corrupt, "A record cannot be decoded.");
  return member;
}

std::string encode_member_row(const content& member, const group_id& group, const std::vector<moment>& group_life) {
  auto life = member.life;
  while (!life.empty() && life.size() <= group_life.size() && same_moment(life.back(), group_life[life.size() - 1]))
    life.pop_back();
  wire_writer out;
  out.number(member_tag);
  detail::encoder encoder{out, content::version};
  encoder.value(group);
  encoder.value(member.owner);
  encoder.value(member.bucket_name);
  std::apply([&](const auto&... field) { (encoder.value(field), ...); }, own_fields(member));
  encoder.value(life);
  return out.take();
}

content merge_member(content member, const content_group& group) {
  auto merged = group.shared;
  auto own = own_fields(member);
  own_fields(merged).swap(own);
  merged.id = std::move(member.id);
  merged.group = group.id;
  merged.life.resize(std::max(merged.life.size(), member.life.size()));
  std::ranges::copy(member.life, merged.life.begin());
  return merged;
}

content shared_part(content c) {
  const content blank;
  own_fields(c) = own_fields(blank);
  c.id = {};
  c.group = {};
  return c;
}

bool same_shared_part(const content& a, const content& b) {
  return a.state == b.state && encode(shared_part(a)) == encode(shared_part(b));
}

result<revision> effective_revision(const reader& state, std::string_view row, revision written) {
  const std::string id{group_of_row(row)};
  if (id.empty())
    return written;
  WEIR_TRY(const auto group, state.find_raw(table_id::content_groups, id));
  return group ? std::max(written, group->rev) : written;
}

result<stored<content>> read_content(const reader& state, std::string_view key, std::string_view row, revision rev) {
  auto own = decode_content_row(key, row);
  if (!own)
    return detail::at_place(std::move(own).error(), table_id::contents, key);
  if (own->group.value.empty())
    return stored<content>{*std::move(own), rev};
  WEIR_TRY(auto raw, state.find_raw(table_id::content_groups, own->group.value));
  if (!raw)
    return fail(errc::corrupt, "The group of a content is missing.", describe(table_id::contents, key));
  WEIR_TRY(const auto* group, decode_cached(own->group, std::move(raw->value)));
  return stored<content>{merge_member(*std::move(own), *group), std::max(rev, raw->rev)};
}

status scan_index(const reader& state, table_id index, const scan_range& range, const raw_visitor& visit) {
  if (index != piece_contents::id && index != bucket_contents::id)
    return state.scan_raw(index, range, visit);
  const bool is_piece = index == piece_contents::id;
  std::string_view prefix = range.prefix;
  const auto first = detail::take_escaped(prefix);
  const std::string kind = is_piece ? group_index::by_piece : group_index::by_bucket;
  WEIR_TRY(const auto groups, first ? state.keys<group_index>(kind, *first) : state.keys<group_index>(kind));
  if (groups.empty())
    return state.scan_raw(index, range, visit);
  std::vector<std::string> keys;
  WEIR_CHECK(state.scan_raw(index, range, [&](std::string_view key, std::string_view, revision) {
    keys.emplace_back(key);
    return true;
  }));
  for (const auto& [by, place, group] : groups) {
    WEIR_TRY(const auto members, ids_in_group(state, group));
    for (const auto& id : members) {
      auto key = is_piece ? encode_key(std::forward_as_tuple(place, id, 0U)) : encode_key(std::tie(place, id));
      if (key.starts_with(range.prefix) && key > range.after)
        keys.push_back(std::move(key));
    }
  }
  std::ranges::sort(keys);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  for (const auto& key : keys)
    if (!visit(key, {}, state.at()))
      break;
  return {};
}

} // namespace weir::records
