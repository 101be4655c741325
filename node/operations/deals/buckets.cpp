// Buckets: the global ones, and those that users create.
#include "node/operations/deals/buckets.hpp"
#include "actors/buckets/requests.hpp"
#include "actors/model/accounts/user_limits.hpp"
#include "actors/model/buckets/rules.hpp"
#include "actors/model/buckets/succession.hpp"
#include "actors/model/buckets/warm_wait.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/recovery/runs/run_service.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/contents/views.hpp"

namespace weir::api {

result<bucket> find_bucket(const caller& who, const records::reader& r, const std::string& id) {
  WEIR_TRY(auto found, r.find<bucket>(bucket_id{id}));
  if (!found || !who.sees(found->value))
    return no_such("bucket", id);
  return std::move(found->value);
}

namespace bucket_ops {

/// Names the role that has buckets, which is that of the piece builder.
template <class Request>
task<typename Request::response> ask_creator(const context& c, Request request) {
  if (!c.node->actors.piece_builder)
    return not_in_this_role<piece_builder_actor>();
  return c.ask(std::move(request));
}

result<page<bucket>> read(const context& c, const list_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  page<bucket> found;
  auto take = [&](bucket& b) {
    const bool in_state =
        q.state.empty() || to_string(b.state) == q.state || (q.state == "open" && b.ready == bucket_ready::open);
    if (in_state && c.who.sees(b) && (q.name.empty() || b.name == q.name))
      found.items.push_back(std::move(b));
    return status{};
  };
  WEIR_CHECK(scan_page<bucket>(*r, range_after(q.after), q.limit, found, take, [](auto& b) { return b.id.value; }));
  return found;
}

task<page<bucket>> list(const context& c, const list_request& q) {
  return read_page(c, q, !q.state.empty() || !q.name.empty(), read);
}

struct get_request {
  std::string id;
  std::optional<revision> at;
  void describe(schema::builder& f) {
    f("id", id, "Bucket id.");
    describe_revision(f, at);
  }
};

result<bucket> get(const context& c, const get_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  return find_bucket(c.who, *r, q.id);
}

struct create_request : placement_options {
  create_bucket wanted;
  void describe(schema::builder& f) {
    f("name", wanted.name, "The name that uploads refer to.").required();
    f("threshold", wanted.threshold, "Pack the bucket when it holds this much.").in(schema::unit::bytes);
    f("maxCount", wanted.max_count, "Pack the bucket when it holds this many contents.");
    f("every", wanted.every, "Pack the bucket at this interval.").in(schema::unit::epochs);
    placement_options::describe(f);
  }
};

task<bucket> create(const context& c, const create_request& q) {
  if (q.wanted.every < 0)
    return fail(errc::invalid_argument, "`every` must not be negative.", std::to_string(q.wanted.every));
  auto request = q.wanted;
  request.owner = c.who.owner;
  request.allow_padding = q.allow_padding;
  request.encryption = q.encryption;
  WEIR_TRY(request.providers, q.checked(c.who));
  WEIR_CHECK(accounts::check_placement(*c.newest(), request.owner, 0, q.storage));
  return ask_creator(c, create_bucket_request{std::move(request)});
}

status check_may_change(const caller& who, const bucket& b) {
  if (is_node_bucket(b) && !who.admin)
    return fail(errc::forbidden, "Only the operator may close or remove a bucket that the node opened.", b.name);
  return {};
}

struct close_request {
  std::string id;
  bool allow_padding = false;
  void describe(schema::builder& f) {
    f("id", id, "Bucket id.");
    f("allowPadding", allow_padding, "Make deals even for a piece that is over 90% padding. Operator only.");
  }
};

task<bucket> close(const context& c, const close_request& q) {
  WEIR_TRY(const auto found, find_bucket(c.who, *c.newest(), q.id));
  if (found.global() && !c.who.admin)
    return fail(errc::forbidden, "Only the operator may close the global bucket.");
  WEIR_CHECK(check_may_change(c.who, found));
  WEIR_CHECK((placement_options{{}, {}, q.allow_padding}.checked(c.who)));
  return ask_creator(c, close_bucket_request{{found.owner, found.id, {}, q.allow_padding}});
}

struct flush_request {
  std::string content;
  void describe(schema::builder& f) { f("content", content, "Only the bucket of the content with this id."); }
};

struct flush_response {
  std::uint64_t closed = 0;
  std::string warning;
  void describe(schema::builder& f) {
    f.named("FlushedBuckets");
    f("closed", closed, "The number of buckets that were closed.");
    f("warning", warning, "Your budget has no room for the fees of a piece, so something still waits.").omit_empty();
  }
};

result<std::vector<bucket>> buckets_to_flush(const caller& who, const records::reader& r, const std::string& id) {
  if (id.empty()) {
    const auto owner = who.admin ? owner_id{} : who.owner;
    WEIR_TRY(auto found, waiting_warm_buckets(r, owner));
    WEIR_TRY(const auto with_overflow, buckets_with_only_overflow(r, owner));
    found.insert(found.end(), with_overflow.begin(), with_overflow.end());
    return found;
  }
  WEIR_TRY(const auto waiting, find_content(who, r, id));
  WEIR_TRY(const auto b, r.find<bucket>(waiting.bucket));
  if (!b || waiting.state != content_state::in_bucket)
    return std::vector<bucket>{};
  WEIR_TRY(const bool is_free, needs_vault(r));
  WEIR_TRY(const bool waits, waiting.providers.is_warm() || is_free ? result<bool>{b->value.every == 0}
                                                                    : is_overflow(r, b->value, waiting));
  return waits ? std::vector{b->value} : std::vector<bucket>{};
}

/// Returns whether the budget had room. A node that has no service for runs charges nothing.
template <class Request>
task<bool> ask_to_pay(const context& c, Request request) {
  WEIR_AWAIT_RESULT(auto is_paid, c.ask(std::move(request)));
  if (!is_paid && is_paid.error().code == errc::unsupported)
    co_return true;
  co_return is_paid;
}

task<flush_response> flush(const context& c, const flush_request& q) {
  WEIR_AWAIT_CHECK(ask_creator(c, await_assignments{}));
  const auto find = [who = c.who, r = c.newest(), id = q.content] { return buckets_to_flush(who, *r, id); };
  WEIR_AWAIT(const auto waiting, c.run_blocking(pool_lane::read, find));
  flush_response response;
  bool has_room = true;
  for (const auto& b : waiting) {
    if (!c.who.admin) {
      const recovery::pay_for_bucket_request payment{c.who.owner, b.id};
      WEIR_AWAIT(const bool is_paid, ask_to_pay(c, payment));
      has_room = has_room && is_paid;
      if (!is_paid)
        continue;
    }
    const close_bucket_request request{{b.owner, b.id, {}, false}};
    WEIR_AWAIT_RESULT(const auto closed, ask_creator(c, request));
    if (!closed && closed.error().code != errc::precondition) // it was closed or emptied meanwhile
      co_return closed.error();
    response.closed += closed ? 1 : 0;
  }
  if (q.content.empty()) {
    const recovery::send_runs_request runs{c.who.admin ? owner_id{} : c.who.owner};
    WEIR_AWAIT(const bool is_sent, ask_to_pay(c, runs));
    has_room = has_room && is_sent;
  }
  if (!has_room)
    response.warning = "Your budget has no room for the fees of another piece, so your changes wait for one that is "
                       "sent anyway. The operator can raise it with `weir user set "
                       + c.who.owner.value + " --budget AMOUNT/30d`.";
  co_return response;
}

struct remove_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "Bucket id."); }
};

task<bucket> remove(const context& c, const remove_request& q) {
  WEIR_TRY(const auto found, find_bucket(c.who, *c.newest(), q.id));
  WEIR_CHECK(check_may_change(c.who, found));
  return ask_creator(c, remove_bucket_request{found.id});
}

operations table() {
  return {
      define<list>("buckets.list", "GET /buckets", allow::reader, "List your buckets and the global ones."),
      define<create>("buckets.create", "POST /buckets", allow::writer, "Create a bucket with its own packing rules.",
                     {.status = 201})
          .owned_by(service_ids::bucket_creator),
      define<get>("buckets.get", "GET /buckets/{id}", allow::reader, "Show a bucket."),
      define<close>("buckets.close", "POST /buckets/{id}/close", allow::writer, "Close a bucket and pack it now.")
          .owned_by(service_ids::bucket_creator),
      define<flush>("buckets.flush", "POST /buckets/flush", allow::writer,
                    "Pack the warm buckets in which your contents wait for more data. A schedule still applies.",
                    {.description =
                         "It also packs a market bucket if all your contents in it were left over from a full one, "
                         "and sends the renames and deletions of your backups."})
          .owned_by(service_ids::bucket_creator),
      define<remove>("buckets.remove", "DELETE /buckets/{id}", allow::writer,
                     "Close a bucket and open no successor. Its contents stay, and are packed now.")
          .owned_by(service_ids::bucket_creator),
  };
}

} // namespace bucket_ops

} // namespace weir::api
