#include "actors/collections/objects.hpp"

#include "actors/collections/backup_writes.hpp"
#include "actors/collections/collection_service.hpp"
#include "actors/collections/content_settings.hpp"
#include "actors/collections/policy_changes.hpp"
#include "actors/collections/put_many.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/collections/append_only.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/store/content/changes.hpp"
#include "actors/store/holdings/room_requests.hpp"
#include "actors/store/holdings/usage.hpp"
#include "storage/hash/md5.hpp"
#include "storage/records/groups/transaction_batch.hpp"
#include "storage/support/crash_point.hpp"

#include <caf/send.hpp>

namespace weir::collections {

object_writer_handle::~object_writer_handle() {
  caf::anon_send(actor_, atom::abort_v);
}

task<object_writer_ptr> open_object_writer(caf::scheduled_actor* self, const object_store_actor& store,
                                           const owner_id& owner, const std::string& chunker) {
  if (!store)
    return not_in_this_role<content_actor>();
  return ask_actor(self, std::chrono::minutes{1}, store, open_object{owner, chunker})
      .map([](const opened_object& opened) { return std::make_shared<object_writer_handle>(opened.writer); });
}

result<new_object> prepare_object(const records::record_store& local, const collection& into, const std::string& path,
                                  std::vector<entry_header> headers, const entry_condition& condition,
                                  std::uint64_t size) {
  WEIR_CHECK(check_path(path));
  WEIR_CHECK(check_headers(headers));
  const auto state = local.snapshot();
  WEIR_CHECK(check_condition(*state, into.id, path, condition));
  WEIR_TRY(const auto policy, policy_of(*state, into.id));
  WEIR_CHECK(check_lock_allowed(policy, headers));
  if (size > max_chunk)
    WEIR_CHECK(accounts::check_upload_size(*state, local, into.owner, size));
  new_object object{into.owner, {into.id, path}, condition};
  object.entry.headers = std::move(headers);
  return object;
}

result<found_multipart> find_multipart(const caller& who, const records::record_store& local,
                                       const multipart_request& q) {
  WEIR_TRY(auto into, find_collection(who, *local.snapshot(), q.id));
  WEIR_TRY(auto upload, get_upload(local, into.id, q.path, q.upload));
  return found_multipart{std::move(into), std::move(upload)};
}

std::string multipart_etag(const std::vector<multipart_part>& parts) {
  md5_stream md5;
  for (const auto& part : parts)
    md5.update(from_hex(part.etag).value_or(bytes{}));
  return to_hex(md5.current()) + "-" + std::to_string(parts.size());
}

status inherit_settings(const domain& d, const records::reader& state, const collection_id& id, content& made) {
  WEIR_TRY(const auto into, state.find<collection>(id));
  made.encryption = into ? into->value.encryption : encryption_choice::inherit;
  WEIR_TRY(const auto limits, accounts::limits_of(state, made.owner));
  const auto storage = first_choice(limits.storage, into ? into->value.storage : storage_choice::inherit);
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, d.archive.get(), storage));
  WEIR_TRY(auto policy, policy_of(state, id));
  policy.providers.storage = is_warm ? storage_choice::warm : storage;
  made.copies = limits.cap(copies_for(policy));
  made.providers = std::move(policy.providers);
  return {};
}

namespace {

/// Sets `entry` to what the transaction stores. The edit queue charges the owner.
result<transaction_builder> build_object(const domain& d, const records::reader& state, const finished_object& finished,
                                         change_time when, collection_entry& entry) {
  auto made = finished.made;
  WEIR_CHECK(inherit_settings(d, state, finished.object.entry.collection, made));
  records::transaction_batch batch{state};
  WEIR_CHECK(batch.add(create_uncharged(state, made)));
  if (batch.mutations() == 0) // a try with an unknown outcome has committed it
    return transaction_builder{};
  entry = finished.object.entry;
  entry.content = made.id;
  entry.modified = when.time = made.created;
  entry.owns_content = true;
  WEIR_CHECK(batch.add(put_entry(batch, entry, finished.object.condition, when)));
  return std::move(batch).take();
}

task<object_outcomes> on_commit_objects(const request_context& c, const commit_objects_request& q) {
  const change_time when{c.env()};
  object_outcomes out;
  out.entries.resize(q.objects.size(), collection_entry{});
  std::vector<task<nothing>> edits;
  edits.reserve(q.objects.size());
  for (const auto& finished : q.objects) {
    auto build = [&c, &finished, &when, &entry = *out.entries[edits.size()]](const records::reader& state) {
      return build_object(c.env(), state, finished, when, entry);
    };
    const auto& who = finished.object.who ? *finished.object.who : c.who;
    edits.push_back(collection_service::of(c).edits.add(who, build, &finished.made));
  }
  for (std::size_t i = 0; i < edits.size(); ++i) {
    WEIR_AWAIT_RESULT(const auto committed, std::move(edits[i]));
    if (!committed)
      out.entries[i] = committed.error();
  }
  co_return out;
}

task<multipart_view> on_begin_multipart(const request_context& c, const begin_multipart_request& q) {
  auto& owner = collection_service::of(c);
  WEIR_CO_TRY(const auto into, find_collection(c.who, *c.newest(), q.id));
  if (!owner.parts.multiparts)
    co_return not_in_this_role<content_actor>();
  WEIR_CO_CHECK(check_may_write(c.who, *c.newest(), into.id));
  WEIR_CO_TRY(const auto object, prepare_object(c.env().records(), into, q.path, q.headers(q.path), {}, 0));
  if (q.size != 0)
    WEIR_AWAIT_CHECK(owner.ask(check_upload_room{q.size}));
  const auto now = c.now();
  const multipart_upload upload{
      into.id, q.path, std::to_string(now.value) + "-" + c.env().world.uuid(), now, now, 0, object.entry.headers};
  WEIR_AWAIT_CHECK(
      c.run_blocking(pool_lane::file, [store = owner.parts.multiparts, upload] { return store->begin(upload); }));
  crash_point("multipart.begun");
  owner.watch_upload(upload);
  co_return multipart_view::of(upload);
}

/// The parts from 1 to `count`.
result<std::vector<multipart_part>> first_parts(const records::record_store& local, const std::string& upload,
                                                std::uint32_t count) {
  WEIR_TRY(auto parts, parts_of(local, upload, 0, count));
  for (std::uint32_t number = 1; number <= count; ++number)
    if (number > parts.size() || parts[number - 1].number != number)
      return fail(errc::precondition, "A part of the upload is missing. Send it first.", std::to_string(number));
  return parts;
}

result<complete_multipart> prepare_completion(const request_context& c, const complete_multipart_request& q) {
  const auto& local = c.env().records();
  WEIR_TRY(const auto found, find_multipart(c.who, local, q));
  complete_multipart join{found.upload, q.verified_parts};
  if (join.parts.empty()) {
    WEIR_TRY(join.parts, first_parts(local, found.upload.id, q.parts));
  }
  auto headers = found.upload.headers;
  headers.insert(headers.end(), q.checksum.begin(), q.checksum.end());
  WEIR_TRY(join.object, prepare_object(local, found.into, q.path, std::move(headers), {!q.overwrite, q.etag}, 0));
  join.object.who = std::make_shared<const caller>(c.who);
  join.object.entry.etag = multipart_etag(join.parts);
  for (const auto& part : join.parts)
    join.object.entry.part_sizes.push_back(part.size);
  return join;
}

task<collection_entry_view> on_complete_multipart(const request_context& c, const complete_multipart_request& q) {
  WEIR_CO_TRY(auto join, prepare_completion(c, q));
  if (q.displace)
    WEIR_AWAIT_CHECK(displace_entries(c, join.upload.collection, q.path));
  WEIR_AWAIT(const auto writer,
             open_object_writer(c.owner().self(), collection_service::of(c).parts.objects, join.object.owner));
  WEIR_AWAIT(const auto entry, c.ask(service_timeout, writer->actor(), std::move(join)));
  co_return written_entry_view(*c.newest(), entry);
}

task<nothing> on_abort_multipart(const request_context& c, const abort_multipart_request& q) {
  WEIR_CO_TRY(const auto found, find_multipart(c.who, c.env().records(), q));
  WEIR_AWAIT(const auto writer,
             open_object_writer(c.owner().self(), collection_service::of(c).parts.objects, found.into.owner));
  WEIR_AWAIT_CHECK(c.ask(service_timeout, writer->actor(), abort_multipart{found.upload}));
  co_return nothing{};
}

} // namespace

void serve_objects(service& s) {
  s.serve(on_commit_objects);
  s.serve(on_put_many);
  s.serve(on_begin_multipart);
  s.serve(on_complete_multipart);
  s.serve(on_abort_multipart);
}

} // namespace weir::collections
