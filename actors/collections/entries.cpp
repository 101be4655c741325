#include "actors/collections/entries.hpp"

#include "actors/collections/version_changes.hpp"
#include "actors/model/contents/unverified.hpp"
#include "actors/support/search_text.hpp"
#include "messages/types/text.hpp"

#include <algorithm>

namespace weir::collections {

namespace {

/// A search reads at most this many entries for one page.
constexpr std::size_t max_searched = 20'000;

/// Has the form of a multipart upload's ETag, so that S3 clients do not take it for the MD5 of the bytes.
std::string etag_from(const cid& id) {
  auto text = to_hex(id.digest());
  text.resize(32, '0');
  return text + "-1";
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
  std::size_t size = 0, internal_size = 0;
  for (const auto& header : headers) {
    (is_internal_header(header) ? internal_size : size) += header.name.size() + header.value.size();
    if (std::ranges::any_of(header.value, [](unsigned char c) { return (c < 0x20 && c != '\t') || c == 0x7f; }))
      return fail(errc::invalid_argument, "The metadata of an entry must not contain control characters.", header.name);
  }
  if (size > max_header_bytes)
    return fail(errc::too_large, "The metadata of the entry is too large.", std::to_string(size),
                std::to_string(max_header_bytes) + " bytes");
  if (internal_size > max_internal_header_bytes)
    return fail(errc::too_large, "The tags and checksums of the entry are too large.", std::to_string(internal_size),
                std::to_string(max_internal_header_bytes) + " bytes");
  return {};
}

result<listing> list(const records::reader& state, const collection_id& id, const list_query& query) {
  listing page;
  const auto base = records::encode_prefix(id);
  const auto search = fold_for_search(query.search);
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
      const bool matches =
          search.empty() || fold_for_search(last.substr(query.prefix.size())).find(search) != std::string::npos;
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
                                      const entry_condition& condition, const change_time& when,
                                      std::size_t max_references) {
  WEIR_CHECK(check_path(entry.path));
  WEIR_CHECK(check_headers(entry.headers));
  WEIR_TRY(auto change, path_change::begin(state, entry.collection, entry.path, when));
  WEIR_TRY(const auto target, state.find<content>(entry.content));
  if (!target || target->value.state == content_state::removed || target->value.owner != change.parent().owner)
    return fail(errc::not_found, "The collection's owner has no such content.", entry.content.value);
  if (target->value.unverified)
    return unverified_content(entry.content);
  WEIR_CHECK(check_condition(state, entry.collection, entry.path, condition));
  const auto& before = change.current();
  const bool same_content = before && before->content == entry.content;
  entry.cid = target->value.cid;
  entry.size = target->value.size;
  entry.owns_content = entry.owns_content || (same_content && before->owns_content);
  if (entry.etag.empty())
    entry.etag = etag_from(entry.cid);

  if (target->rev <= state.at()) { // the content is not new in this transaction
    WEIR_TRY(const auto links, count_references(state, entry.content, max_references));
    if (links == max_references && (!same_content || change.policy().versioning == versioning_state::on))
      return fail(errc::too_large, "The content is at too many paths. Upload it again for further ones.",
                  entry.content.value, std::to_string(max_references));
    change.transaction().update(*target, target->value); // so that a concurrent removal conflicts, and sees this entry
  }
  WEIR_CHECK(change.put(entry));
  return std::move(change).finish();
}

result<transaction_builder> remove_entry(const records::reader& state, const collection_id& id, const std::string& path,
                                         bool keep_content, const change_time& when) {
  WEIR_TRY(auto change, path_change::begin(state, id, path, when));
  if (change.current())
    WEIR_CHECK(change.remove(keep_content));
  return std::move(change).finish();
}

} // namespace weir::collections
