#include "actors/collections/put_many.hpp"

#include "actors/collections/collection_service.hpp"
#include "actors/collections/upload_outcomes.hpp"
#include "actors/model/collections/append_only.hpp"
#include "actors/store/holdings/reservation.hpp"
#include "messages/actors/roles.hpp"

namespace weir::collections {

static_assert(put_many_limits::max_file_size <= accounts::unreserved_upload_bytes);

namespace {

/// Checks what does not depend on the records. The commit checks the rest.
status check_small_file(const collection_entry& entry, std::uint64_t size) {
  WEIR_CHECK(check_path(entry.path));
  if (size > put_many_limits::max_file_size)
    return fail(errc::too_large, "A file of a batch must not be larger than 128 KiB. Upload it alone.");
  return check_headers(entry.headers);
}

put_outcomes::item put_outcome_of(result<collection_entry> stored) {
  if (!stored)
    return {stored.error().code, stored.error().message};
  auto version = version_id_of(*stored);
  return {errc::none, {}, std::move(stored->content), stored->cid, std::move(stored->etag), std::move(version)};
}

} // namespace

void put_outcomes::item::describe(schema::builder& f) {
  f("code", code, "The error that an upload of this file alone would get. It is `none` if the file is stored.");
  f("message", message).omit_empty();
  f("content", content).omit_empty();
  f("cid", cid).omit_empty();
  f("etag", etag).omit_empty();
  f("version", version).omit_empty();
}

void put_many_request::item::describe(schema::builder& f) {
  f("path", path, "The path in the collection.");
  f("size", size, "The number of its bytes, at most 128 KiB.");
  object_metadata::describe(f);
}

void put_many_request::describe(schema::builder& f) {
  collection_request::describe(f);
  f("files", files, "The files, which are stored in this order.").at_most(put_many_limits::max_files);
  f("data", data, "The bytes of the files, one after another: at most 2 MiB.");
  f("overwrite", overwrite, "Replace the entries at the paths.");
}

result<std::vector<bytes_view>> put_many_request::split() const {
  bytes_view rest{data.data};
  if (rest.size() > put_many_limits::max_bytes)
    return fail(errc::too_large, "The files are too large together. Split them into several requests.",
                std::to_string(rest.size()), std::to_string(put_many_limits::max_bytes));
  std::vector<bytes_view> parts;
  parts.reserve(files.size());
  for (const auto& file : files) {
    if (file.size > rest.size())
      return fail(errc::malformed, "The data is shorter than the sizes of the files. Nothing was stored.");
    parts.push_back(rest.first(file.size));
    rest = rest.subspan(file.size);
  }
  if (!rest.empty())
    return fail(errc::malformed, "The data is longer than the sizes of the files. Nothing was stored.");
  return parts;
}

task<put_outcomes> on_put_many(const request_context& c, const put_many_request& q) {
  const auto& store = collection_service::of(c).parts.objects;
  WEIR_CO_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  if (!store)
    co_return not_in_this_role<content_actor>();
  WEIR_CO_CHECK(check_may_write(c.who, *c.newest(), into.id));
  WEIR_CO_TRY(const auto parts, q.split());
  const auto who = std::make_shared<const caller>(c.who);
  put_outcomes out{std::vector<put_outcomes::item>(parts.size())};
  put_small_objects accepted;
  accepted.objects.reserve(parts.size());
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto& file = q.files[i];
    new_object object{into.owner, {into.id, file.path}, {!q.overwrite}, who};
    object.entry.headers = file.headers(file.path);
    if (const auto valid = check_small_file(object.entry, file.size))
      accepted.objects.push_back({std::move(object), std::make_shared<const bytes>(to_bytes(parts[i]))});
    else
      out.items[i] = put_outcome_of(valid.error());
  }
  WEIR_AWAIT(auto stored, c.ask(service_timeout, store, std::move(accepted)));
  std::size_t next = 0;
  std::optional<note_upload> refused;
  for (std::size_t i = 0; i < out.items.size(); ++i) {
    if (out.items[i].code != errc::none)
      continue;
    auto& entry = stored.entries.at(next++);
    if (!entry && (!refused || q.files[i].size > refused->size))
      refused = {c.who, into.id.value, entry.error(), q.files[i].path, q.files[i].size};
    out.items[i] = put_outcome_of(std::move(entry));
  }
  if (refused)
    c.env().directory->notify(*std::move(refused));
  co_return out;
}

} // namespace weir::collections
