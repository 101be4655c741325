// The requests that link, move, copy, remove and restore entries.
#include "actors/collections/backup_writes.hpp"
#include "actors/collections/collection_service.hpp"
#include "actors/collections/folder_sync/planned_file.hpp"
#include "actors/collections/version_changes.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/model/collections/append_only.hpp"
#include "actors/model/credentials/credentials.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/credentials/shared_entries.hpp"
#include "actors/store/holdings/usage.hpp"
#include "storage/import/extra_attributes.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>

namespace weir::collections {

namespace {

/// Builds the change to one entry.
using entry_change =
    std::function<result<transaction_builder>(const records::reader&, const collection_entry&, const change_time&)>;

result<transaction_builder> change_each(const records::reader& r, const std::vector<collection_entry>& entries,
                                        const entry_change& apply, const change_time& when) {
  records::transaction_batch batch{r};
  for (const auto& entry : entries)
    WEIR_CHECK(batch.add(apply(batch, entry, when)));
  return std::move(batch).take();
}

/// Changes every entry whose path starts with `prefix`, one page in each transaction.
task<changed_entries> change_folder(const request_context& c, collection_id id, std::string prefix,
                                    entry_change apply) {
  constexpr std::size_t entries_per_transaction = 500;
  list_query query{std::move(prefix), {}, {}, entries_per_transaction};
  auto build = [&](const records::reader& r, const change_time& when, listing& page) -> result<transaction_builder> {
    WEIR_TRY(page, list(r, id, query));
    return change_each(r, page.entries, apply, when);
  };
  changed_entries changed;
  do {
    WEIR_AWAIT(const auto page, edit<listing>(c, build));
    changed.entries += page.entries.size();
    query.after = page.next;
  } while (!query.after.empty());
  co_return changed;
}

task<changed_entries> change_one(const request_context& c, const collection_id& id, const std::string& path,
                                 const entry_change& apply) {
  auto build = [id, path, apply](const records::reader& r, const change_time& when,
                                 changed_entries& out) -> result<transaction_builder> {
    WEIR_TRY(const auto entry, get_entry(r, id, path));
    out.entries = 1;
    return apply(r, entry.value, when);
  };
  return edit<changed_entries>(c, build);
}

entry_change removal(bool keep_contents) {
  return [keep_contents](const records::reader& r, const collection_entry& entry, const change_time& when) {
    return remove_entry(r, entry.collection, entry.path, keep_contents, when);
  };
}

/// A caller who is limited to one collection must not reach the owner's other contents by linking them.
status check_may_link(const request_context& c, const collection_id& id, const content_id& content) {
  const auto state = c.newest();
  WEIR_TRY(const auto only, bucket_limit_of(c.who, *state));
  WEIR_TRY(const bool is_allowed, only.empty() ? result<bool>{true} : credentials::has_content(*state, id, content));
  return is_allowed ? status{} : no_such("content", content.value);
}

task<collection_entry_view> link_one(const request_context& c, const link_request& q, bool overwrite, bool owned) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  WEIR_CHECK(check_may_link(c, parent.id, q.content));
  auto build = [id = parent.id, &q, overwrite, owned](const records::reader& r, const change_time& when,
                                                      collection_entry& entry) {
    entry = {id, q.path, q.content};
    entry.modified = when.time;
    entry.owns_content = owned;
    return put_entry(r, entry, {!overwrite}, when);
  };
  return edit<collection_entry>(c, build).map(
      [&c](const collection_entry& entry) { return written_entry_view(*c.newest(), entry); });
}

task<collection_entry_view> on_link(const request_context& c, const link_request& q) {
  return link_one(c, q, q.overwrite, false);
}

/// An upload-only key cannot replace an entry.
task<collection_entry_view> on_link_upload(const request_context& c, const link_upload_request& q) {
  return link_one(c, q, q.overwrite && authorize(c.who, allow::writer), true);
}

task<changed_entries> on_link_many(const request_context& c, const link_many_request& q) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  for (const auto& item : q.entries)
    WEIR_CHECK(check_may_link(c, parent.id, item.content));
  auto build = [id = parent.id, &q](const records::reader& r, const change_time& when,
                                    changed_entries& out) -> result<transaction_builder> {
    records::transaction_batch batch{r};
    for (const auto& item : q.entries) {
      collection_entry entry{id, item.path, item.content};
      entry.modified = when.time;
      WEIR_CHECK(batch.add(put_entry(batch, entry, {!q.overwrite}, when)));
    }
    out.entries = q.entries.size();
    return std::move(batch).take();
  };
  return edit<changed_entries>(c, build);
}

/// Refuses a folder's move if a new path would again be inside the old folder, where it would be moved a second time.
status check_no_overlap(const records::reader& r, const collection_id& id, const std::string& from,
                        const std::string& to) {
  if (to.starts_with(from))
    return fail(errc::invalid_argument, "A folder cannot be moved or copied into itself.", to);
  if (!from.starts_with(to))
    return {};
  const auto nested = from + from.substr(to.size());
  WEIR_TRY(const auto found, list(r, id, {nested, {}, {}, 1}));
  if (!found.entries.empty())
    return fail(errc::invalid_argument, "A subfolder would take the place of the folder itself. Rename it first.",
                nested);
  return {};
}

/// A download must be able to write the path. Only S3 keys and uploads may clash.
status check_fits_tree(const records::reader& r, const collection_id& id, const std::string& path) {
  for (std::size_t start = 0; start < path.size();) {
    const auto end = std::min(path.find('/', start), path.size());
    if (const auto name = path.substr(start, end - start); name.empty() || name == "." || name == "..")
      return fail(errc::invalid_path, "A name in the new path must not be empty, `.` or `..`.", path);
    if (end == path.size()) {
      WEIR_TRY(const auto below, list(r, id, {path + "/", {}, {}, 1}));
      return below.entries.empty() ? status{}
                                   : fail(errc::already_exists,
                                          "A folder has this path. End it with a slash to put the file there.", path);
    }
    WEIR_TRY(const auto file, r.find<collection_entry>({id, path.substr(0, end)}));
    if (file)
      return fail(errc::already_exists, "A file has the name of a folder in the new path.", file->value.path);
    start = end + 1;
  }
  return {};
}

/// Checks the whole move of a folder before its first step.
status check_folder_fits(const records::reader& r, const collection_id& source, const std::string& from,
                         const collection_id& target, const std::string& to) {
  WEIR_CHECK(check_fits_tree(r, target, to));
  WEIR_TRY(const auto present, list(r, target, {to, {}, {}, 1}));
  list_query query{from, {}, {}};
  for (bool more = !present.entries.empty(); more; more = !query.after.empty()) {
    WEIR_TRY(const auto page, list(r, source, query));
    for (const auto& entry : page.entries)
      if (const auto fits = check_fits_tree(r, target, to + entry.path.substr(from.size()));
          !fits && fits.error().code != errc::invalid_path) // the entry has had that name before
        return fits;
    query.after = page.next;
  }
  return {};
}

template <class Request>
task<changed_entries> on_relocate(const request_context& c, const Request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto source, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto target, q.into.empty() ? result<collection>{source} : find_collection(c.who, *r, q.into));
  const auto from = q.recursive ? as_folder(q.from) : q.from;
  auto to = q.recursive ? as_folder(q.to) : q.to;
  if (!q.recursive && to == as_folder(to))
    to += from.substr(from.rfind('/') + 1);
  if (source.id == target.id && q.recursive)
    WEIR_CHECK(check_no_overlap(*r, source.id, from, to));
  if (source.id == target.id && from == to)
    return fail(errc::invalid_argument, "The new path is the same as the old one.", to);
  if (q.recursive)
    WEIR_CHECK(check_folder_fits(*r, source.id, from, target.id, to));
  auto apply = [from, to, into = target.id, owner = source.owner, is_one = !q.recursive,
                absent = !q.overwrite](const records::reader& state, const collection_entry& entry,
                                       const change_time& when) -> result<transaction_builder> {
    auto moved = entry;
    moved.collection = into;
    set_lock(moved.headers, {}); // it stays with the version that had it
    moved.path = to + entry.path.substr(from.size());
    records::transaction_batch batch{state};
    if (!moved.path.empty()) // the marker of an empty folder has no place at the top
      WEIR_CHECK(batch.add(put_entry(batch, moved, {absent}, when)));
    if (std::is_same_v<Request, move_request>) {
      WEIR_CHECK(batch.add(credentials::move_links(batch, owner, entry, moved)));
      WEIR_TRY(auto change, path_change::begin(batch, entry.collection, entry.path, when));
      WEIR_CHECK(change.remove(false, into == entry.collection));
      WEIR_CHECK(batch.add(std::move(change).finish()));
    }
    if (is_one)
      WEIR_CHECK(check_fits_tree(batch, into, moved.path));
    return std::move(batch).take();
  };
  return q.recursive ? change_folder(c, source.id, from, apply) : change_one(c, source.id, from, apply);
}

/// The entry with the request's change stamp, and with its attributes if it had none. Nothing if the request changes
/// more than that. Such an update makes no version, which a retention rule would count in place of a real one.
std::optional<collection_entry> restamped(collection_entry entry, const copy_one_request& q) {
  if (!q.replace_metadata || q.attributes.empty() || q.condition.absent || !q.condition.etag.empty())
    return std::nullopt;
  const auto lock = lock_of(entry.headers);
  const bool is_locked = lock.mode != lock_mode::none || lock.legal_hold;
  for (auto& header : q.headers(q.path)) {
    const auto before = header_of(entry.headers, header.name);
    if (before == header.value)
      continue;
    if (header.name != folder_sync::change_stamp_header
        && (header.name != extra_attributes_header || !before.empty() || is_locked))
      return std::nullopt;
    std::erase_if(entry.headers, [&header](const entry_header& h) { return h.name == header.name; });
    entry.headers.push_back(std::move(header));
  }
  return entry;
}

std::size_t max_references_for_restore(const caller& who) {
  return is_append_only(who) ? max_entries_per_content : max_entries_after_restore;
}

task<collection_entry_view> on_copy_one(const request_context& c, const copy_one_request& q) {
  const auto r = c.newest();
  WEIR_TRY(const auto target, find_collection(c.who, *r, q.id));
  WEIR_TRY(const auto source, find_collection(c.who, *r, q.source_collection.empty() ? q.id : q.source_collection));
  auto build = [from = source.id, into = target.id, &q, &c](const records::reader& state, const change_time& when,
                                                            collection_entry& copy) -> result<transaction_builder> {
    WEIR_TRY(const auto original, select_version(state, from, q.source, q.source_version));
    if (!q.source_etag.empty() && q.source_etag != "*" && q.source_etag != original.entry.etag)
      return fail(errc::precondition, "The entry has another ETag than the expected one.", q.source);
    const bool is_in_place = from == into && q.source == q.path && original.is_current() && !is_append_only(c.who);
    if (auto stamped = is_in_place ? restamped(original.entry, q) : std::nullopt) {
      copy = *std::move(stamped);
      WEIR_CHECK(check_headers(copy.headers));
      WEIR_TRY(auto change, path_change::begin(state, into, q.path, when));
      change.rewrite({{copy}, true});
      return std::move(change).finish();
    }
    copy = original.entry;
    copy.collection = into;
    copy.path = q.path;
    copy.modified = when.time;
    if (q.replace_metadata) { // the checksums stay, because the bytes do
      std::erase_if(copy.headers, [](const entry_header& h) {
        return !h.name.starts_with("x-amz-checksum-") && !is_internal_header(h);
      });
      std::ranges::copy(q.headers(q.path), std::back_inserter(copy.headers));
    }
    set_lock(copy.headers, q.lock);
    if (q.tags) {
      WEIR_CHECK(check_tags(*q.tags, max_entry_tags));
      set_tags(copy.headers, *q.tags);
    }
    const bool restores = from == into && q.source == q.path && !original.is_current();
    return put_entry(state, copy, q.condition, when,
                     restores ? max_references_for_restore(c.who) : max_entries_per_content);
  };
  return edit<collection_entry>(c, build).map(
      [&c](const collection_entry& entry) { return written_entry_view(*c.newest(), entry); });
}

task<changed_entries> on_remove_entries(const request_context& c, const remove_entries_request& q) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  if (std::ranges::count(std::array{!q.path.empty(), !q.content.value.empty(), q.all}, true) != 1)
    return fail(errc::invalid_argument, "Give exactly one of `path`, `content` and `all`.");
  if (q.content.value.empty())
    return q.recursive || q.all ? change_folder(c, parent.id, as_folder(q.path), removal(q.keep_contents))
                                : change_one(c, parent.id, q.path, removal(q.keep_contents));
  auto build = [id = parent.id, &q](const records::reader& r, const change_time& when,
                                    changed_entries& out) -> result<transaction_builder> {
    WEIR_TRY(auto entries, entries_of(r, q.content));
    std::erase_if(entries, [&](const collection_entry& entry) { return entry.collection != id; });
    if (entries.empty())
      return fail(errc::not_found, "The collection has no entry with this content.", q.content.value);
    out.entries = entries.size();
    return change_each(r, entries, removal(q.keep_contents), when);
  };
  return edit<changed_entries>(c, build);
}

/// An entry or a version that does not exist counts as removed.
result<transaction_builder> remove_item(const records::reader& r, const collection_id& id, const request_context& c,
                                        const remove_many_request& q, const remove_many_request::item& item,
                                        const change_time& when, removal_outcomes::item& out) {
  WEIR_TRY(const auto found, find_version(r, id, item.path, item.version));
  if (found && !found->delete_marker && !item.etag.empty() && item.etag != "*" && item.etag != found->entry.etag)
    return fail(errc::precondition, "The entry has another ETag than the expected one.", item.path);
  if (!item.version.empty()) {
    WEIR_CHECK(check_may_remove_version(c.who));
    out.version = item.version;
    out.delete_marker = found && found->delete_marker;
    if (!found)
      return transaction_builder{};
    return remove_unwanted_version(r, *found, when, q.bypass_governance && check_may_weaken_locks(c.who));
  }
  WEIR_TRY(auto change, path_change::begin(r, id, item.path, when));
  if (change.current() || (q.always_mark && check_path(item.path))) {
    WEIR_TRY(const auto marker, change.remove(false));
    // A deletion is never refused for the quota, so a marker that hides nothing is left out if it does not fit.
    if (!change.current())
      if (auto probe = change.transaction(); !accounts::charge(r, c.env().records(), probe))
        return transaction_builder{};
    out.version = marker ? version_id_of(marker->entry) : std::string{};
    out.delete_marker = marker.has_value();
  }
  return std::move(change).finish();
}

task<removal_outcomes> on_remove_many(const request_context& c, const remove_many_request& q) {
  WEIR_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  auto build = [id = parent.id, &q, &c](const records::reader& r, const change_time& when, removal_outcomes& out) {
    out.items.clear();
    records::transaction_batch batch{r};
    std::vector<std::string> deleted;
    for (const auto& item : q.entries) {
      auto& outcome = out.items.emplace_back(removal_outcomes::item{item.path});
      if (const auto removed = batch.add(remove_item(batch, id, c, q, item, when, outcome)); !removed) {
        outcome.code = removed.error().code;
        outcome.message = removed.error().message;
      } else if (item.version.empty()) {
        deleted.push_back(item.path);
      }
    }
    // A deletion is never refused for its note.
    if (auto noted = note_deleted_additions(r, id, deleted);
        noted && accounts::charge(batch, c.env().records(), *noted))
      batch.add(*std::move(noted));
    return std::move(batch).take();
  };
  return edit<removal_outcomes>(c, build);
}

/// The file that the path had at `as_of`, or else its newest.
result<std::optional<found_version>> version_to_restore(const records::reader& r, const collection_id& id,
                                                        const std::string& path, std::optional<unix_ms> as_of) {
  if (as_of)
    return find_as_of(r, id, path, *as_of);
  std::optional<found_version> newest;
  WEIR_CHECK(each_version(r, id, path, [&newest](found_version v) {
    if (!v.delete_marker)
      newest = std::move(v);
    return !newest;
  }));
  return newest;
}

bool has_same_file(const collection_entry& current, const collection_entry& old) {
  return current.content == old.content && std::ranges::all_of(old.headers, [&current](const entry_header& h) {
           return is_internal_header(h) || header_of(current.headers, h.name) == h.value;
         });
}

result<transaction_builder> restore_path(const records::reader& r, const collection_id& id, const std::string& path,
                                         const restore_folder_request& q, const caller& who, const change_time& when,
                                         restored_entries& counts) {
  WEIR_TRY(const auto current, r.find<collection_entry>({id, path}));
  WEIR_TRY(auto wanted, version_to_restore(r, id, path, q.as_of));
  if (!wanted && current && q.delete_newer) {
    ++counts.deleted;
    return remove_entry(r, id, path, false, when);
  }
  if (!wanted || (current && has_same_file(current->value, wanted->entry)))
    return transaction_builder{};
  ++counts.restored;
  set_lock(wanted->entry.headers, {}); // it stays with the version that had it
  return put_entry(r, wanted->entry, {}, when, max_references_for_restore(who));
}

/// The edit queue charges a whole transaction, so one path that does not fit would fail all others with it.
result<transaction_builder> within_quota(const request_context& c, const records::reader& state, const owner_id& owner,
                                         result<transaction_builder> change) {
  if (change && !change->empty() && !accounts::is_operator(owner)) {
    auto probe = *change;
    WEIR_CHECK(accounts::charge(state, c.env().records(), probe));
  }
  return change;
}

struct restore_progress : restored_entries {
  std::string after; ///< the last path that is done; empty at the end
  std::uint64_t failed = 0;
  error first_failure{}; ///< its value is the path

  void count(const std::string& path, const restored_entries& changes, const status& outcome) {
    if (outcome) {
      restored += changes.restored;
      deleted += changes.deleted;
    } else if (failed++ == 0) {
      first_failure = fail(outcome.error().code, outcome.error().message, path);
    }
  }

  /// A success means that every path was restored, so a failed one ends in an error, after the others are done.
  result<restored_entries> outcome() const {
    if (failed == 0)
      return restored_entries{restored, deleted};
    return fail(first_failure.code,
                "The restore is incomplete: " + std::to_string(restored) + " restored, " + std::to_string(deleted)
                    + " deleted, " + std::to_string(failed) + " failed. The first that failed is " + first_failure.value
                    + ". " + first_failure.message,
                first_failure.value);
  }
};

task<restored_entries> on_restore_folder(const request_context& c, const restore_folder_request& q) {
  constexpr std::size_t paths_per_transaction = 500;
  WEIR_CO_TRY(const auto parent, find_collection(c.who, *c.newest(), q.id));
  if (q.delete_newer && !q.as_of)
    co_return fail(errc::invalid_argument, "`deleteNewer` needs `asOf`.");
  restore_progress done;
  auto build = [&](const records::reader& r, const change_time& when,
                   restore_progress& step) -> result<transaction_builder> {
    WEIR_TRY(const auto policy, policy_of(r, parent.id));
    if (policy.versioning != versioning_state::on)
      return fail(errc::precondition, "Turn the collection's versions on first, so that the current files are kept.");
    step = done;
    records::transaction_batch batch{r};
    path_cursor paths{r, parent.id, as_folder(q.path), !q.delete_newer};
    for (std::size_t count = 0; count < paths_per_transaction; ++count) {
      WEIR_TRY(step.after, paths.next(step.after));
      if (step.after.empty())
        break;
      restored_entries changes;
      const auto added = batch.add(
          within_quota(c, batch, parent.owner, restore_path(batch, parent.id, step.after, q, c.who, when, changes)));
      step.count(step.after, changes, added);
    }
    return std::move(batch).take();
  };
  do {
    WEIR_AWAIT(done, edit<restore_progress>(c, build));
  } while (!done.after.empty());
  co_return done.outcome();
}

} // namespace

void serve_entries(service& s) {
  s.serve(on_link);
  s.serve(on_link_upload);
  s.serve(on_link_many);
  s.serve<move_request>(on_relocate<move_request>);
  s.serve<copy_request>(on_relocate<copy_request>);
  s.serve(on_copy_one);
  s.serve(on_remove_entries);
  s.serve(on_remove_many);
  s.serve(on_restore_folder);
}

} // namespace weir::collections
