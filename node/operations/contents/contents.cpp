// Contents: list, read, change, offload, restore, remove.
#include "node/operations/contents/contents.hpp"

#include "actors/catalog/old_place.hpp"
#include "actors/queue/offload_policy.hpp"
#include "node/operations/contents/content_paths.hpp"
#include "node/operations/contents/uploads.hpp"
#include "node/operations/core/call.hpp"

namespace weir::api::content_ops {

result<content_with_placements> get(const context& c, const get_request& q) {
  WEIR_TRY(const auto r, c.view(q.at));
  WEIR_TRY(auto found, find_content(c.who, *r, q.id));
  WEIR_TRY(const auto places, places_of(*r, found.id));
  WEIR_TRY(auto joined, deal_lookup{*r}.join(std::move(found)));
  WEIR_TRY(joined.paths, paths_of(*r, joined.id));
  return content_with_placements{std::move(joined), places.readable()};
}

struct change_request : content_request {
  std::string name;
  std::optional<std::uint32_t> copies;
  void describe(schema::builder& f) {
    content_request::describe(f);
    f("name", name, "The new name.");
    f("copies", copies, "The number of copies to keep with providers.").range(1, max_content_copies);
  }
};

task<content> change(const context& c, const change_request& q) {
  WEIR_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  return c.ask(ask_time, c.node->actors.content, change_content{found.owner, found.id, q.copies.value_or(0), q.name});
}

task<content> offload(const context& c, const offload_request& q) {
  WEIR_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  return c.ask(slow_ask_time, c.node->actors.content, offload_content{found.owner, found.id, q.force});
}

/// Takes the candidates of the job kind `offload`, oldest first.
task<reclaimed_space> reclaim(const context& c, const reclaim_request& q) {
  constexpr std::size_t max_candidates = 10'000;
  const queue::offload_policy policy{{q.owners.begin(), q.owners.end()}};
  WEIR_AWAIT(const auto found, c.run_blocking(pool_lane::read, [r = c.newest(), policy] {
    return queue::offload_candidates(*r, policy, max_candidates);
  }));
  reclaimed_space freed{.candidates = found.size()};
  for (auto next = found.begin(); next != found.end() && freed.bytes < q.bytes; ++next) {
    if (!q.dry_run) {
      WEIR_AWAIT_RESULT(const auto offloaded, call(c, offload_request{{next->id.value}}));
      if (!offloaded) {
        freed.problem = {offloaded.error().code, offloaded.error().message};
        break;
      }
    }
    freed.bytes += freed.contents.emplace_back(*next).dag_size;
  }
  co_return freed;
}

template <class Request, class Message>
task<content> send(const context& c, const Request& q) {
  WEIR_TRY(const auto found, find_content(c.who, *c.newest(), q.id));
  return c.ask(slow_ask_time, c.node->actors.content, Message{found.owner, found.id});
}

operations table() {
  return {
      define<list_contents>("contents.list", "GET /contents", allow::reader, "List contents with their deals."),
      define<get>("contents.get", "GET /contents/{id}", allow::reader,
                  "Show a content with its deals, pieces and placements."),
      define<change>("contents.change", "PATCH /contents/{id}", allow::writer,
                     "Rename a content or change its number of copies."),
      define<send<remove_request, remove_content>>("contents.remove", "DELETE /contents/{id}", allow::writer,
                                                   "Remove a content.",
                                                   {.description = "Its deals run to their end and are not renewed."}),
      define<offload>("contents.offload", "POST /contents/{id}/offload", allow::writer,
                      "Delete the local copy of a fully replicated content.",
                      {.description = "Two operators, or the only one, must pass a retrieval check first."})
          .owned_by(placement_of::copy_checker),
      define<reclaim>("contents.reclaim", "POST /contents/reclaim", allow::admin,
                      "Offload the oldest replicated contents until enough space is free."),
      define<send<restore_request, restore_content>>("contents.restore", "POST /contents/{id}/restore", allow::writer,
                                                     "Retrieve the local copy of a content from a provider."),
  };
}

} // namespace weir::api::content_ops
