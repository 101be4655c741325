#include "node/api/core/routes.hpp"
#include "actors/model/credentials/grants.hpp"
#include "actors/model/credentials/sign_ins.hpp"
#include "node/api/cluster/upload_relay.hpp"
#include "node/api/core/body_budget.hpp"

#include "actors/model/credentials/credentials.hpp"
#include "node/api/accounts/login.hpp"
#include "node/api/archives/archive_download.hpp"
#include "node/api/core/idempotency.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/streams/blocks.hpp"
#include "node/api/streams/file_batch.hpp"
#include "node/api/streams/file_stream.hpp"
#include "node/api/streams/object_upload.hpp"
#include "node/api/streams/piece_lists.hpp"
#include "node/api/streams/s3_sources.hpp"
#include "node/api/streams/shared_files.hpp"
#include "node/api/streams/swarm_watch.hpp"
#include "node/operations/collections/collections.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/schema/json.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace weir::api {

namespace {

constexpr std::size_t max_json_body = 1 << 20, max_json_values = 100'000;

/// A parsed value can take a hundred times the memory of its text, so they are counted first.
status check_value_count(std::string_view text) {
  std::size_t count = 0;
  bool in_string = false, escaped = false;
  for (const char c : text) {
    in_string = in_string != (c == '"' && !escaped);
    escaped = c == '\\' && !escaped;
    if (!in_string && (c == ',' || c == '[' || c == '{') && ++count > max_json_values)
      return fail(errc::too_large, "The body has too many JSON values.", {}, std::to_string(max_json_values));
  }
  return {};
}

/// Returns null for a name that is ignored. A client may send `at`, `limit` and `after` with every read, without
/// knowing which lists have pages or a history.
result<const schema::field*> field_at(const operation& op, field_place place, const std::string& name) {
  if (const auto* f = op.request->find(name); f != nullptr && op.place_of(*f) == place)
    return f;
  if (op.prefix.empty() || (op.verb == "GET" && (name == "at" || name == "limit" || name == "after")))
    return nullptr;
  std::vector<std::string_view> known;
  for (const auto& f : op.request->fields)
    if (op.place_of(f) == place)
      known.push_back(f.name);
  return schema::unknown_name(place == field_place::query ? "query parameter" : "field", name, known);
}

/// An empty parameter counts as absent. Of a repeated one that is not a list, the first counts.
status read_url(const operation& op, const http::request& r, schema::request_input& input) {
  for (const auto& [name, value] : r.captures)
    if (const auto* f = op.request->find(name))
      WEIR_CHECK(input.set(*f, value));
  for (const auto& [name, value] : r.params) {
    WEIR_TRY(const auto* f, field_at(op, field_place::query, name));
    if (f != nullptr && !value.empty() && (f->of->is == schema::type::kind::list || r.params.get(name) == value))
      WEIR_CHECK(input.set(*f, value));
  }
  return {};
}

status read_body(const operation& op, const std::string& text, schema::request_input& input) {
  WEIR_CHECK(check_value_count(text));
  WEIR_TRY(const auto body, json::parse(text.empty() ? "{}" : text));
  if (!body.is_object())
    return fail(errc::malformed, "The request body must be a JSON object.");
  const auto& fields = op.request->fields;
  if (const auto whole = std::ranges::find(fields, true, &schema::field::is_whole_body); whole != fields.end())
    return schema::read_json(*whole, input.receive(*whole), body);
  for (const auto& [name, value] : body.members) {
    WEIR_TRY(const auto* f, field_at(op, field_place::body, name));
    if (f != nullptr && !value.is_null())
      WEIR_CHECK(schema::read_json(*f, input.receive(*f), value));
  }
  return {};
}

void run_operation(const operation& op, http_call c, std::shared_ptr<void> request) {
  if (c.once)
    c.once->secret = op.secret;
  c.request_id = order_of(c);
  c.body_size = op.has_json_body() ? 0 : c.x->request().content_length.value_or(0);
  c.cancelled = [x = c.x] { return !x->open(); };
  c.has_waited_for_log = true; // before the caller was identified, whose token may be new
  if (op.has_json_body() || (op.produces == event_stream && !has_remote_credential(c.who)))
    requests_of(*c.node).remove(c.x->request()); // a commit checks the credential, and a watch ends in order
  if (const auto valid = op.has_json_body() ? c.check_caller() : status{}; !valid)
    return c.fail(valid.error());
  const bool is_remote = has_remote_credential(c.who);
  const auto called = std::make_shared<http_call>(std::move(c));
  const auto kept = called->once ? std::make_shared<http_call>(*called) : called; // the key stays the caller's own
  auto running = call_operation(called, op, {op.request, std::move(request)});
  if (!is_remote && credentials::grant_use_of(called->who))
    requests_of(*called->node).set_caller(called->x->request(), called->who);
  std::move(running).then([&op, kept](const result<schema::boxed>& response) {
    if (!response)
      return kept->fail(response.error());
    if (op.response == nullptr)
      return kept->respond(http::response::empty(op.status));
    json::writer w;
    schema::write_json(w, *op.response, response->value.get());
    kept->respond(http::response::json(op.status, w.take()));
  });
}

status read_and_run(const operation& op, http_call c) {
  const auto& r = c.x->request();
  schema::request_input input{*op.request};
  WEIR_CHECK(read_url(op, r, input));
  if (op.produces == event_stream && r.verb == http::method::head) { // its body would never end
    c.x->begin({.fields = {{"Content-Type", std::string{event_stream}}, {"Cache-Control", "no-store"}}});
    c.x->end();
  } else if (op.has_json_body()) {
    const auto limit = op.allowed.needs == access::role::anyone ? max_anonymous_body : max_json_body;
    collect_body(c, c.x, limit).then([&op, c, input](const result<std::string>& body) mutable {
      const auto decoded = body ? read_body(op, *body, input) : body.error();
      const auto request = decoded ? input.finish() : decoded.error();
      if (!request)
        return c.fail(request.error());
      answer_once(
          c, *body, [&op, request = *request](http_call ready) { run_operation(op, std::move(ready), request); },
          op.is_local);
    });
  } else {
    WEIR_TRY(const auto request, input.finish());
    run_operation(op, std::move(c), request);
  }
  return {};
}

/// The unfinished upload that the request continues, if it does.
result<std::optional<upload_key>> continued_upload(const operation& op, const http_call& c) {
  const auto& r = c.x->request();
  if (op.path.starts_with("/uploads/{id}"))
    return std::optional{upload_key{std::string{r.capture("id")}}};
  if (!op.path.starts_with("/collections/{id}/uploads/{upload}"))
    return std::optional<upload_key>{};
  const std::string id{r.capture("id")};
  const auto state = c.newest();
  WEIR_TRY(const auto through, credentials::caller_with_usable_grant(c.who, *state, id));
  const auto into = find_collection(through, *state, id);
  if (!into)
    return std::optional<upload_key>{};
  return std::optional{
      upload_key{std::string{r.capture("upload")}, into->id, std::string{r.params.get("path").value_or("")}}};
}

status start_operation(const operation& op, http_call c) {
  const auto& r = c.x->request();
  WEIR_TRY(c.who, admit(r, *c.node, c.node->rules, op.allowed));
  if (op.allowed.needs == access::role::tenant) {
    WEIR_TRY(c.instance, authorize_instance(c.who, std::string{r.capture("instance")}, *c.node->commits.records));
  }
  c.balanced = is_balanced(r);
  WEIR_TRY(const auto upload, c.node->cluster ? continued_upload(op, c) : std::optional<upload_key>{});
  if (!upload)
    return read_and_run(op, std::move(c));
  relay_upload(c, c.x, relayed_listener::api, *upload).then([&op, c](const result<bool>& is_relayed) {
    if (const auto started = !is_relayed ? is_relayed.error() : *is_relayed ? status{} : read_and_run(op, c); !started)
      c.fail(started.error());
  });
  return {};
}

/// The newest revision that a read names. The client may have learned it from another member of the cluster.
revision named_revision(const http::request& r) {
  revision newest;
  const std::array texts{r.header("last-event-id").value_or(""), r.params.get("from").value_or(""),
                         r.params.get("at").value_or("")};
  for (const std::string_view text : texts)
    if (revision named;
        std::from_chars(text.data(), text.data() + text.size(), named.value).ptr == text.data() + text.size())
      newest = std::max(newest, named);
  return newest;
}

} // namespace

const operations& all_operations() {
  static const operations all = [] {
    auto found = core_operations();
    std::erase_if(found, is_login); // `login_operations` has them, with the client's address
    for (const auto& group : {upload_stream_operations(),    object_stream_operations(),
                              download_operations(),         watch_operations(),
                              ffs_watch_operations(),        swarm_watch_operations(),
                              session_operations(),          login_operations(),
                              monitoring_operations(),       block_stream_operations(),
                              dataset_download_operations(), singularity_preparation_operations(),
                              shared_file_operations(),      singularity_replication_operations(),
                              archive_operations(),          file_batch_operations(),
                              file_stream_operations(),      other_listener_operations(),
                              piece_list_operations(),       s3_source_operations()})
      found.insert(found.end(), group.begin(), group.end());
    return found;
  }();
  return all;
}

void serve_operation(const operation& op, services& node, const http::exchange_ptr& x) {
  const http_call c{{{}, &node, node.self}, x};
  auto start = [&op, c](const result<nothing>& waited) {
    if (const auto started = waited ? start_operation(op, c) : waited.error(); !started)
      c.fail(started.error());
  };
  if (is_login(op))
    before_login(op, c).then(start);
  else if (!node.cluster)
    start(nothing{});
  else if (credentials::is_signed_out(*c.newest(), token_of(x->request(), node.rules), node.clock()))
    // Another member may have made the cookie a moment ago.
    ask_actor(c.self, own_timeout, node.cluster->consensus, cluster::wait_for_sync{})
        .then([start](const result<nothing>&) { start(nothing{}); });
  else
    (op.verb == "GET" ? await_revision(c, named_revision(x->request())) : before_write(op, c)).then(start);
}

} // namespace weir::api
