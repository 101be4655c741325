// /pins and /allocations. They see only the caller's own pins.
#include "actors/model/replicas/components.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/api/kubo/block_output.hpp"
#include "node/operations/core/call.hpp"

#include <set>

namespace weir::api::cluster_rest {

using cluster::replicated_object;
using kubo::json_line;
using objects = std::vector<replicated_object>;

namespace pinning {

constexpr std::size_t page_size = 250, max_cids = 1000;

json::value metadata_json(const replicated_object& o) {
  auto metadata = json::object();
  for (const auto& entry : cluster::metadata_of(o))
    metadata.members.emplace_back(entry.name, json::scalar(entry.value));
  return metadata;
}

/// ipfs-cluster's clients parse each origin as a multiaddr.
json::value origins_of(const replicated_object& o) {
  auto origins = o.pin.origins;
  std::erase_if(origins, [](const std::string& origin) { return !origin.starts_with('/'); });
  return json::array_of(origins);
}

json::value pin_object(const replicated_object& o) {
  return json::object({{"cid", o.root.text()},
                       {"type", "pin"},
                       {"name", o.pin.name},
                       {"mode", o.pin.recursive ? "recursive" : "direct"},
                       {"max_depth", o.pin.recursive ? -1 : 0},
                       {"replication_factor_min", shown_copies(o.min_copies)},
                       {"replication_factor_max", shown_copies(o.max_copies)},
                       {"allocations", json::array_of(o.allocations)},
                       {"user_allocations", json::array_of(o.preferred)},
                       {"shard_size", 0},
                       {"expire_at", time_text(o.pin.expires)},
                       {"metadata", metadata_json(o)},
                       {"pin_update", o.pin.update_of.empty() ? json::value{} : json::scalar(o.pin.update_of.text())},
                       {"origins", origins_of(o)},
                       {"reference", nullptr},
                       {"timestamp", time_text(o.created)}});
}

std::string tracker_status(const copy_view* copy, bool exists) {
  if (copy == nullptr)
    return exists ? "remote" : "unpinned";
  if (!copy->allocated)
    return copy->state == "releasing" ? "unpinning" : exists ? "remote" : "unpin_queued";
  if (!copy->responsive)
    return "cluster_error";
  return copy->state == "held" ? "pinned" : copy->state == "failed" ? "pin_error" : "pinning";
}

struct status_options {
  bool local = false;
  std::set<std::string> filter; ///< empty: any

  static result<status_options> of(const command& c) {
    static const auto known = split_at("undefined cluster_error pin_error unpin_error pinned pinning unpinning "
                                       "unpinned remote pin_queued unpin_queued sharded unexpectedly_unpinned "
                                       "error queued",
                                       ' ');
    status_options o;
    WEIR_TRY(o.local, c.flag("local"));
    for (const auto& name : split_at(c.option("filter").value_or(""), ',')) {
      if (std::ranges::count(known, name) == 0)
        return fail(errc::invalid_argument, "`filter` names an unknown status.", name);
      if (name != "undefined")
        o.filter.insert(name);
    }
    return o;
  }
  bool accepts(const std::string& status) const {
    return filter.empty() || filter.contains(status) || filter.contains(status.substr(status.rfind('_') + 1));
  }
};

/// A GlobalPinInfo as one line, or nothing if no member's status passes the filter. `own` is the tracker's status of
/// this member's copy, which also knows whether a failed fetch is being repeated.
result<std::string> status_line(const context& c, const records::reader& state, const cluster::roster& members,
                                const replicated_object& o, const status_options& options,
                                const cluster::pin_info* own = nullptr) {
  WEIR_TRY(auto view, view_object(state, members, o));
  for (auto& copy : view.copies)
    if (own != nullptr && copy.member == own->member)
      static_cast<cluster::pin_info&>(copy) = *own;
  auto peers = json::object();
  bool accepted = false;
  for (const auto& m : members) {
    if (options.local && m.member.id != c.node->cluster->self)
      continue;
    const auto found = std::ranges::find(view.copies, m.member.id, &copy_view::member);
    const auto* copy = found == view.copies.end() ? nullptr : &*found;
    const auto status = tracker_status(copy, !o.allocations.empty());
    const auto ipfs = ipfs_of(c, m.member);
    accepted = accepted || options.accepts(status);
    const auto problem = status == "cluster_error" ? "The member does not respond."
                         : status == "pin_error"   ? copy->problem.message
                                                   : "";
    peers.members.emplace_back(
        m.member.id, json::object({{"peername", m.member.name},
                                   {"ipfs_peer_id", ipfs["id"]},
                                   {"ipfs_peer_addresses", ipfs["addresses"]},
                                   {"status", status},
                                   {"timestamp", time_text(copy != nullptr ? copy->changed : c.node->clock())},
                                   {"error", problem},
                                   {"attempt_count", copy != nullptr ? copy->attempts : 0U},
                                   {"priority_pin", false}}));
  }
  if (!accepted)
    return std::string{};
  return json_line(json::object({{"cid", o.root.text()},
                                 {"name", o.pin.name},
                                 {"allocations", json::array_of(o.allocations)},
                                 {"origins", origins_of(o)},
                                 {"created", time_text(o.created)},
                                 {"metadata", metadata_json(o)},
                                 {"peer_map", std::move(peers)}}));
}

result<std::string> status_lines(const context& c, const records::reader& state, const objects& page,
                                 const status_options& options) {
  WEIR_TRY(const auto members, read_roster(*c.node->cluster, state));
  std::string lines;
  for (const auto& o : page) {
    WEIR_TRY(const auto line, status_line(c, state, members, o, options));
    lines += line;
  }
  return lines;
}

struct text_page {
  std::string text;
  std::string cursor; ///< empty on the last page
};

/// Sends one page after another, with one in memory, and then the suffix.
task<nothing> send_pages(command c, std::function<task<text_page>(const std::string& cursor)> read,
                         std::function<std::string()> suffix = {}) {
  for (text_page page; c.http.x->open();) {
    WEIR_AWAIT(page, read(page.cursor));
    if (page.cursor.empty()) {
      c.finish(page.text + (suffix ? suffix() : ""));
      break;
    }
    if (page.text.empty())
      continue;
    c.send(std::move(page.text));
    auto drained = [&c] {
      const task_promise<nothing> done;
      c.http.x->on_drain([done] { done(nothing{}); });
      return done.get_task();
    };
    WEIR_AWAIT_CHECK(drained());
  }
  co_return nothing{};
}

/// A CID that is not pinned has the status `unpinned`.
result<std::string> status_line_of(const context& c, const cluster::object_id& id, const cid& root,
                                   const status_options& options, const cluster::pin_info* own) {
  const auto state = c.newest();
  WEIR_TRY(const auto members, read_roster(*c.node->cluster, *state));
  WEIR_TRY(const auto found, state->find<replicated_object>(id));
  return status_line(c, *state, members, found ? found->value : replicated_object{.id = id, .root = root}, options,
                     own);
}

/// Ignores `filter`, as ipfs-cluster does when a request names its CIDs.
task<nothing> send_statuses(const command& c, std::vector<std::string> texts) {
  status_options options;
  WEIR_CO_TRY(options.local, c.flag("local"));
  if (texts.size() > max_cids)
    co_return fail(errc::too_large, "`cids` has too many CIDs.", {}, std::to_string(max_cids));
  std::string lines;
  for (const auto& text : texts) {
    WEIR_CO_TRY(const auto root, cid::parse(text));
    const cluster::tracked object{cluster::pin_object(c.http.who.owner, root)};
    cluster::pin_info own;
    if (options.local) {
      WEIR_AWAIT(own, c.http.ask(ask_time, components_of(*c.http.node->cluster).tracker, atom::status_v, object));
    }
    WEIR_CO_TRY(const auto line, status_line_of(c.http, object.id, root, options, options.local ? &own : nullptr));
    lines += line;
  }
  c.finish(std::move(lines));
  co_return nothing{};
}

task<text_page> local_status_page(context c, status_options options, std::string cursor) {
  const cluster::list_statuses request{cluster::pin_prefix(c.who.owner), cluster::object_id{cursor}, page_size};
  WEIR_AWAIT(const auto found, c.ask(ask_time, components_of(*c.node->cluster).tracker, request));
  auto format = [c, options, found]() -> result<text_page> {
    const auto state = c.newest();
    WEIR_TRY(const auto members, read_roster(*c.node->cluster, *state));
    text_page page{{}, found.items.size() == page_size ? found.items.back().object.value : ""};
    for (const auto& own : found.items)
      if (const auto o = state->get<replicated_object>(own.object); o && o->value.owner == c.who.owner) {
        WEIR_TRY(const auto line, status_line(c, *state, members, o->value, options, &own));
        page.text += line;
      }
    return page;
  };
  WEIR_AWAIT(auto page, c.run_blocking(pool_lane::read, format));
  co_return page;
}

std::string cid_text(const command& c) {
  return std::string{c.http.x->request().capture("cid")};
}

task<nothing> status_one(command c) {
  const std::vector texts{cid_text(c)};
  WEIR_AWAIT_CHECK(send_statuses(c, texts));
  co_return nothing{};
}

task<nothing> status_all(command c) {
  if (const auto cids = split_at(c.option("cids").value_or(""), ','); !cids.empty()) {
    WEIR_AWAIT_CHECK(send_statuses(c, cids));
    co_return nothing{};
  }
  WEIR_CO_TRY(const auto options, status_options::of(c));
  const context reader{c.http.who, c.http.node, c.http.self};
  if (!options.local)
    co_return to_result(send_pins(c, [reader, options](const records::reader& state, const objects& page) {
      return status_lines(reader, state, page, options);
    }));
  auto read = [reader, options](const std::string& cursor) { return local_status_page(reader, options, cursor); };
  WEIR_AWAIT_CHECK(send_pages(c, read));
  co_return nothing{};
}

task<nothing> recover_one(command c) {
  recover_cid_request request;
  WEIR_CO_TRY(request.cid, cid::parse(cid_text(c)));
  WEIR_CO_TRY(request.only_here, c.flag("local"));
  WEIR_AWAIT_RESULT(const auto recovered, call(c.http, request));
  if (!recovered && recovered.error().code != errc::not_found)
    co_return recovered.error();
  WEIR_AWAIT_CHECK(status_one(c));
  co_return nothing{};
}

task<nothing> recover_all(command c) {
  recover_all_request request;
  WEIR_CO_TRY(request.only_here, c.flag("local"));
  WEIR_AWAIT_CHECK(call(c.http, request));
  WEIR_AWAIT_CHECK(status_all(c));
  co_return nothing{};
}

template <class Request>
status respond_with_pin(const command& c, Request request) {
  call(c.http, std::move(request)).then([c](const result<cluster::cluster_pin_view>& pin) {
    pin ? c.finish(pin_object(*pin)) : c.fail(pin.error());
  });
  return {};
}

status allocation(const command& c) {
  WEIR_TRY(const auto root, cid::parse(cid_text(c)));
  return respond_with_pin(c, get_cluster_pin{{root, {}}});
}

status allocations(const command& c) {
  const auto types = split_at(c.option("filter").value_or(""), ',');
  bool wanted = types.empty();
  for (const auto& type : types) {
    wanted = wanted || type == "pin" || type == "all";
    if (type != "all" && type != "pin" && type != "meta-pin" && type != "clusterdag-pin" && type != "shard-pin")
      return fail(errc::invalid_argument, "`filter` names an unknown type of pin.", type);
  }
  return send_pins(c, [wanted](const records::reader&, const objects& page) -> result<std::string> {
    std::string lines;
    for (const auto& o : page)
      lines += wanted ? json_line(pin_object(o)) : "";
    return lines;
  });
}

/// Calls the operation for the CID of /pins/CID, or for that at the end of the path in /pins/ipfs/….
template <class Request>
status call_for_root(const command& c, Request request) {
  const auto path = std::string_view{c.http.x->request().path}.substr(std::string_view{"/pins"}.size());
  if (const auto root = cid::parse(path.substr(path.starts_with("/ipfs/") ? 6 : 1)); root || !cid_text(c).empty()) {
    WEIR_TRY(request.cid, result<cid>{root});
    return respond_with_pin(c, std::move(request));
  }
  const auto resolving = std::make_shared<command>(c);
  resolving->arguments = {std::string{path}};
  kubo::resolve_arguments(*resolving).then([resolving, request](const result<std::vector<cid>>& ids) mutable {
    if (!ids)
      return resolving->fail(ids.error());
    request.cid = ids->at(0);
    std::ignore = respond_with_pin(*resolving, std::move(request));
  });
  return {};
}

status pin(const command& c) {
  WEIR_TRY(auto request, pin_options_of(c));
  return call_for_root(c, std::move(request));
}

status unpin(const command& c) {
  return call_for_root(c, cluster::cluster_unpin_request{});
}

} // namespace pinning

std::string time_text(unix_ms time) {
  return time.value == 0 ? "0001-01-01T00:00:00Z" : weir::time_text(time.value / 1000);
}

result<cluster_pin_request> pin_options_of(const command& c) {
  auto text = [&c](std::string_view name) { return c.option(name).value_or(""); };
  cluster_pin_request q;
  q.is_public = true; // as in IPFS
  q.name = text("name");
  q.mode = c.cluster_errors ? text("mode") : ""; // in Kubo's RPC it is a file's mode
  if (!q.mode.empty() && q.mode != "recursive" && q.mode != "direct")
    return fail(errc::invalid_argument, "`mode` must be recursive or direct.", q.mode);
  WEIR_TRY(q.replication, c.number("replication", 0));
  WEIR_TRY(q.min_copies, c.number("replication-min", 0));
  WEIR_TRY(q.max_copies, c.number("replication-max", 0));
  q.members = split_at(text("user-allocations"), ',');
  q.origins = split_at(text("origins"), ',');
  if (const auto at = text("expire-at"); !at.empty() && at != time_text({})) {
    WEIR_TRY(q.expires, parse_api_time(at, c.http.node->clock().value));
  }
  if (const auto in = text("expire-in"); !in.empty()) {
    WEIR_TRY(q.expires_in, parse_seconds(in));
    if (q.expires_in == 0)
      return fail(errc::invalid_argument, "`expire-in` must be at least one second.", in);
  }
  if (const auto from = text("pin-update"); !from.empty()) {
    WEIR_TRY(q.from, cid::parse(from));
  }
  for (const auto& [name, value] : c.http.x->request().params)
    if (name.starts_with("meta-"))
      q.metadata.emplace_back(name.substr(5), value);
  return q;
}

status send_pins(const command& c,
                 const std::function<result<std::string>(const records::reader&, const objects&)>& format,
                 const std::function<std::string()>& suffix) {
  using pinning::text_page;
  auto read = [http = context{c.http}, format](const std::string& cursor) {
    return http.run_blocking(
        pool_lane::read, [node = http.node, owner = http.who.owner, format, cursor]() -> result<text_page> {
          const auto state = node->newest();
          objects page;
          auto visit = [&](stored<replicated_object> o) {
            if (o.value.owner == owner)
              page.push_back(std::move(o.value));
            return page.size() < pinning::page_size;
          };
          WEIR_CHECK(state->each<replicated_object>(visit, {cluster::pin_prefix(owner), cursor}));
          WEIR_TRY(auto text, format(*state, page));
          return text_page{std::move(text), page.size() == pinning::page_size ? page.back().id.value : ""};
        });
  };
  pinning::send_pages(c, read, suffix).then([c](const result<nothing>& sent) {
    if (!sent)
      c.fail(sent.error());
  });
  return {};
}

std::vector<route> pin_routes() {
  using namespace pinning;
  constexpr auto reader = allow::account_reader;
  std::vector<route> routes{{"POST", "/add", add_files, pin_writer},
                            {"GET", "/allocations", allocations, reader},
                            {"GET", "/allocations/{cid}", allocation, reader},
                            {"GET", "/pins", task_route<status_all>, reader},
                            {"GET", "/pins/{cid}", task_route<status_one>, reader},
                            {"POST", "/pins/recover", task_route<recover_all>, allow::admin},
                            {"POST", "/pins/{cid}/recover", task_route<recover_one>, pin_writer}};
  for (const auto* pattern : {"/pins/{cid}", "/pins/ipfs/{path*}", "/pins/ipns/{path*}", "/pins/ipld/{path*}"}) {
    routes.push_back({"POST", pattern, pin, pin_writer});
    routes.push_back({"DELETE", pattern, unpin, pin_writer});
  }
  return routes;
}

} // namespace weir::api::cluster_rest
