#include "node/operations/core/call.hpp"

#include "actors/collections/upload_outcomes.hpp"
#include "actors/model/credentials/grants.hpp"
#include "node/operations/core/forwarding.hpp"
#include "node/operations/schema/input.hpp"

#include <unordered_map>

namespace weir::api {

namespace {

std::string text_of_field(const schema::boxed& request, std::string_view name) {
  const auto* f = request.of->find(name);
  std::string buffer;
  return f == nullptr ? buffer : std::string{f->of->text(f->member(request.value.get()), buffer)};
}

void note_upload_step(const context& c, const operation& op, const schema::boxed& request,
                      const result<schema::boxed>& response) {
  if (!c.node->actors.directory || (response && op.uploads != upload_step::last_of_content))
    return;
  collections::note_upload note{c.who, {}, response ? std::nullopt : std::optional{response.error()}, {}, c.body_size};
  if (op.uploads == upload_step::to_collection) {
    note.collection = text_of_field(request, "id");
    note.path = text_of_field(request, "path");
  }
  c.node->actors.directory->notify(std::move(note));
}

/// From here on, a user who names a collection that was granted to her calls with the rights of that grant.
status use_grant(context& c, const operation& op, const schema::boxed& request) {
  if (c.who.admin || !op.path.starts_with("/collections/{id}"))
    return {};
  WEIR_TRY(auto through, credentials::caller_for_collection(c.who, *c.newest(), text_of_field(request, "id")));
  if (through.owner == c.who.owner)
    return {};
  if (op.allowed.needs == access::role::account || !authorize(through, op.allowed))
    return fail(errc::forbidden, is_append_only(through)
                                     ? "Only the owner of this collection may do that. Your grant lets you read, add, "
                                       "replace and delete its files."
                                     : "Your grant lets you only read this collection.");
  c.who = std::move(through);
  return {};
}

} // namespace

task<schema::boxed> call_operation(std::shared_ptr<context> c, const operation& op, schema::boxed request) {
  WEIR_CO_CHECK(authorize(c->who, op.allowed));
  if (op.allowed.needs == access::role::tenant)
    WEIR_CO_CHECK(authorize_instance(c->who, c->instance.value, *c->node->commits.records));
  if (c->node->cluster && !c->has_waited_for_log)
    WEIR_AWAIT_CHECK(before_write(op, *c));
  WEIR_CO_CHECK(use_grant(*c, op, request));
  WEIR_AWAIT_RESULT(auto response,
                    op.runs_on == actor_placement::leader_only ? run_on_leader(op, *c, request) : op.run(*c, request));
  if (op.uploads != upload_step::none)
    note_upload_step(*c, op, request, response);
  co_return response;
}

task<schema::boxed> call_by_type(const context& c, schema::boxed request) {
  static const auto by_request = [] {
    std::unordered_multimap<const schema::type*, const operation*> index;
    for (const auto& op : core_operations())
      index.emplace(op.request, &op);
    return index;
  }();
  if (by_request.count(request.of) != 1)
    return fail(errc::internal, "Exactly one operation must take this type of request.");
  WEIR_CHECK(schema::validate(request));
  const auto& op = *by_request.find(request.of)->second;
  return call_operation(std::make_shared<context>(c), op, std::move(request));
}

} // namespace weir::api
