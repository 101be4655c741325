#include "actors/collections/entries.hpp"

#include "actors/content/content.hpp"
#include "actors/content/unverified.hpp"
#include "messages/types/text.hpp"
#include "storage/records/transaction_batch.hpp"

#include <algorithm>

namespace weir::collections {

using records::fact;

namespace {

/// A search reads at most this many entries for one page.
constexpr std::size_t max_searched = 20'000;

result<std::size_t> count_entries_of(const records::reader& state, const content_id& id, std::size_t limit) {
  std::size_t count = 0;
  WEIR_CHECK(state.scan_raw(records::content_entries::id, {records::encode_prefix(id), {}},
                            [&](std::string_view, std::string_view, revision) { return ++count < limit; }));
  return count;
}

/// Has the form of a multipart upload's ETag, so that S3 clients do not take it for the MD5 of the bytes.
std::string etag_from(const cid& id) {
  auto text = to_hex(id.digest());
  text.resize(32, '0');
  return text + "-1";
}

/// Adds `t`, which took the entry away, and then the removal of the content if that was its last entry.
result<transaction_builder> with_content_removed(const records::reader& state, transaction_builder t,
                                                 const collection_entry& gone, const change_time& when) {
  records::transaction_batch batch{state};
  batch.add(std::move(t));
  WEIR_TRY(const auto left, count_entries_of(batch, gone.content, 1));
  if (left == 0) {
    content removed;
    WEIR_CHECK(batch.add(weir::remove(batch, {{}, gone.content}, when.now, when.time, removed)));
  } else { // so that a concurrent removal of the other entry conflicts with this one
    WEIR_TRY(const auto shared, batch.get<content>(gone.content));
    transaction_builder touch;
    touch.update(shared, shared.value);
    batch.add(std::move(touch));
  }
  return std::move(batch).take();
}

} // namespace

status check_path(std::string_view path) {
  if (path.size() > max_path)
    return fail(errc::too_large, "The path is too long.", std::to_string(path.size()),
                std::to_string(max_path) + " bytes");
  if (path.empty() || !is_utf8(path) || path.find('\0') != std::string_view::npos)
    return fail(errc::invalid_path, "A path in a collection must be non-empty UTF-8 text without NUL characters.");
  return {};
}

status check_headers(const std::vector<entry_header>& headers) {
  std::size_t size = 0;
  for (const auto& header : headers) {
    size += header.name.size() + header.value.size();
    if (std::ranges::any_of(header.value, [](unsigned char c) { return (c < 0x20 && c != '\t') || c == 0x7f; }))
      return fail(errc::invalid_argument, "The metadata of an entry must not contain control characters.", header.name);
  }
  if (size > max_header_bytes)
    return fail(errc::too_large, "The metadata of the entry is too large.", std::to_string(size),
                std::to_string(max_header_bytes) + " bytes");
  return {};
}

std::string_view header_of(const std::vector<entry_header>& headers, std::string_view name) {
  const auto found = std::ranges::find(headers, name, &entry_header::name);
  return found == headers.end() ? std::string_view{} : found->value;
}

result<listing> list(const records::reader& state, const collection_id& id, const list_query& query) {
  listing page;
  const auto base = records::encode_prefix(id);
  const auto search = ascii_lower(query.search);
  records::scan_range range{base + query.prefix, query.after < query.prefix ? std::string{} : base + query.after};
  std::string last = query.after;
  std::size_t examined = 0;
  for (bool seek = query.limit > 0; std::exchange(seek, false);) {
    std::string folder;
    auto visit = [&](stored<collection_entry> found) {
      const auto& path = found.value.path;
      const auto end = query.delimiter.empty() ? std::string::npos : path.find(query.delimiter, query.prefix.size());
      if (end != std::string::npos) {
        folder = path.substr(0, end + query.delimiter.size());
        seek = folder <= query.after; // an earlier page had it
        if (seek)
          return false;
      }
      if (page.entries.size() + page.folders.size() == query.limit || examined++ == max_searched) {
        page.next = last;
        return false;
      }
      last = folder.empty() ? path : folder;
      const bool matches = search.empty() || ascii_lower(last).find(search, query.prefix.size()) != std::string::npos;
      if (matches && folder.empty())
        page.entries.push_back(std::move(found.value));
      else if (matches)
        page.folders.push_back(folder);
      seek = !folder.empty();
      return !seek;
    };
    WEIR_CHECK(state.each<collection_entry>(visit, range));
    range.after = base + folder + '\xff'; // no UTF-8 text has this byte
  }
  return page;
}

status check_condition(const records::reader& state, const collection_id& id, const std::string& path,
                       const entry_condition& condition) {
  if (!condition.etag.empty()) {
    WEIR_TRY(const auto found, get_entry(state, id, path));
    if (condition.etag != "*" && condition.etag != found.value.etag)
      return fail(errc::precondition, "The entry has another ETag than the expected one.", path);
  }
  if (condition.absent) {
    WEIR_TRY(const auto found, state.find<collection_entry>({id, path}));
    if (found)
      return fail(errc::already_exists, "The collection already has an entry at this path. Overwrite or move it.",
                  path);
  }
  return {};
}

result<transaction_builder> put_entry(const records::reader& state, collection_entry& entry,
                                      const entry_condition& condition, const change_time& when) {
  WEIR_CHECK(check_path(entry.path));
  WEIR_CHECK(check_headers(entry.headers));
  WEIR_TRY(const auto parent, get_collection(state, entry.collection));
  WEIR_TRY(const auto target, state.find<content>(entry.content));
  if (!target || target->value.state == content_state::removed || target->value.owner != parent.value.owner)
    return fail(errc::not_found, "The collection's owner has no such content.", entry.content.value);
  if (target->value.unverified)
    return unverified_content(entry.content);
  WEIR_CHECK(check_condition(state, entry.collection, entry.path, condition));
  WEIR_TRY(const auto before, state.find<collection_entry>({entry.collection, entry.path}));
  const bool same_content = before && before->value.content == entry.content;
  entry.cid = target->value.cid;
  entry.size = target->value.size;
  entry.owns_content = entry.owns_content || (same_content && before->value.owns_content);
  if (entry.etag.empty())
    entry.etag = etag_from(entry.cid);

  transaction_builder t;
  if (target->rev <= state.at()) { // the content is not new in this transaction
    WEIR_TRY(const auto links, count_entries_of(state, entry.content, max_entries_per_content));
    if (links == max_entries_per_content && !same_content)
      return fail(errc::too_large, "The content is at too many paths. Upload it again for further ones.",
                  entry.content.value, std::to_string(max_entries_per_content));
    t.update(*target, target->value); // so that a concurrent removal conflicts, and then sees this entry
  }
  auto counted = parent.value;
  if (before)
    uncount(counted, before->value);
  ++counted.entries;
  counted.size += entry.size;
  t.update(parent, counted).put(entry, before ? &before->value : nullptr);
  t.say(event_kind::entry_stored, entry.collection.value, counted.owner,
        {fact("path", entry.path), fact("content", entry.content)});
  if (before && before->value.owns_content && !same_content)
    return with_content_removed(state, std::move(t), before->value, when);
  return t;
}

result<transaction_builder> remove_entry(const records::reader& state, const collection_id& id, const std::string& path,
                                         bool keep_content, const change_time& when) {
  transaction_builder t;
  WEIR_TRY(const auto parent, get_collection(state, id));
  WEIR_TRY(const auto before, state.find<collection_entry>({id, path}));
  if (!before)
    return t;
  auto counted = parent.value;
  uncount(counted, before->value);
  t.update(parent, counted).erase(before->value);
  t.say(event_kind::entry_removed, id.value, counted.owner,
        {fact("path", path), fact("content", before->value.content)});
  if (before->value.owns_content && !keep_content)
    return with_content_removed(state, std::move(t), before->value, when);
  return t;
}

} // namespace weir::collections
