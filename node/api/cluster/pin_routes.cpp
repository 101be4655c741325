// /pins and /allocations. They see only the caller's own pins.
#include "actors/cluster/replication/components.hpp"
#include "messages/types/text.hpp"
#include "messages/types/times.hpp"
#include "messages/types/units.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/api/kubo/block_output.hpp"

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
    static const std::set<std::string> known{"undefined",
                                             "cluster_error",
                                             "pin_error",
                                             "unpin_error",
                                             "pinned",
                                             "pinning",
                                             "unpinning",
                                             "unpinned",
                                             "remote",
                                             "pin_queued",
                                             "unpin_queued",
                                             "sharded",
                                             "unexpectedly_unpinned",
                                             "error",
                                             "queued"};
    status_options o;
    WEIR_TRY(o.local, c.flag("local"));
    for (const auto& name : cli::split_at(c.option("filter").value_or(""), ',')) {
      if (!known.contains(name))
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

/// A GlobalPinInfo as one line, or nothing if no member's status passes the filter.
result<std::string> status_line(const context& c, const records::reader& state, const cluster::roster& members,
                                const replicated_object& o, const status_options& options) {
  WEIR_TRY(const auto view, view_object(state, members, o));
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

/// A CID that is not pinned has the status `unpinned`.
status send_statuses(const command& c, const std::vector<std::string>& texts) {
  WEIR_TRY(const auto options, status_options::of(c));
  if (texts.size() > max_cids)
    return fail(errc::too_large, "`cids` has too many CIDs.", {}, std::to_string(max_cids));
  const auto state = c.http.newest();
  objects page;
  for (const auto& text : texts) {
    WEIR_TRY(const auto root, cid::parse(text));
    const auto id = cluster::pin_object(c.http.who.owner, root);
    WEIR_TRY(const auto found, state->find<replicated_object>(id));
    page.push_back(found ? found->value : replicated_object{.id = id, .root = root});
  }
  WEIR_TRY(auto lines, status_lines(c.http, *state, page, options));
  c.finish(std::move(lines));
  return {};
}

std::string cid_text(const command& c) {
  return std::string{c.http.x->request().capture("cid")};
}

status status_one(const command& c) {
  return send_statuses(c, {cid_text(c)});
}

status status_all(const command& c) {
  if (const auto cids = cli::split_at(c.option("cids").value_or(""), ','); !cids.empty())
    return send_statuses(c, cids);
  WEIR_TRY(const auto options, status_options::of(c));
  return send_pins(c, [http = context{c.http.who, c.http.node}, options](const auto& state, const objects& page) {
    return status_lines(http, state, page, options);
  });
}

status recover_one(const command& c) {
  WEIR_TRY(const auto root, cid::parse(cid_text(c)));
  WEIR_TRY(const bool local, c.flag("local"));
  return recover_objects(c.http, {cluster::pin_object(c.http.who.owner, root)}, local,
                         c.then<nothing>([c](nothing) { return status_one(c); }));
}

status recover_all(const command& c) {
  WEIR_TRY(const bool local, c.flag("local"));
  return recover_objects(c.http, {cluster::object_id{}}, local,
                         c.then<nothing>([c](nothing) { return status_all(c); }));
}

status allocation(const command& c) {
  WEIR_TRY(const auto root, cid::parse(cid_text(c)));
  WEIR_TRY(const auto found, find_cluster_pin(c.http, *c.http.newest(), {}, root));
  c.finish(pin_object(found.value));
  return {};
}

status allocations(const command& c) {
  const auto types = cli::split_at(c.option("filter").value_or(""), ',');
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

/// The CID of /pins/CID, or at the end of the path in /pins/ipfs/….
status with_root(command c, const std::function<status(const cid&)>& next) {
  const auto path = c.http.x->request().path.substr(std::string_view{"/pins"}.size());
  const auto root = cid::parse(path.substr(path.starts_with("/ipfs/") ? 6 : 1));
  if (root || !cid_text(c).empty())
    return root ? next(*root) : root.error();
  c.arguments = {path};
  return kubo::resolve_arguments(c, [next](const std::vector<cid>& ids) { return next(ids.at(0)); });
}

reply<replicated_object> respond_with_pin(const command& c) {
  return c.then<replicated_object>([c](const replicated_object& o) {
    c.finish(pin_object(o));
    return status{};
  });
}

status pin(const command& c) {
  WEIR_TRY(auto request, pin_options_of(c));
  return with_root(c, [c, request](const cid& root) mutable {
    request.cid = root;
    return add_cluster_pin(c.http, request, respond_with_pin(c));
  });
}

status unpin(const command& c) {
  return with_root(c, [c](const cid& root) { return remove_cluster_pin(c.http, {}, root, respond_with_pin(c)); });
}

} // namespace pinning

std::string time_text(unix_ms time) {
  return time.value == 0 ? "0001-01-01T00:00:00Z" : cli::time_text(time.value / 1000);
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
  q.members = cli::split_at(text("user-allocations"), ',');
  q.origins = cli::split_at(text("origins"), ',');
  if (const auto at = text("expire-at"); !at.empty() && at != time_text({})) {
    WEIR_TRY(q.expires, cli::parse_api_time(at, c.http.node->clock().value));
  }
  if (const auto in = text("expire-in"); !in.empty()) {
    WEIR_TRY(q.expires_in, cli::parse_seconds(in));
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
  auto cursor = std::make_shared<std::string>();
  auto read = [node = c.http.node, owner = c.http.who.owner, format, cursor]() -> result<std::string> {
    const auto state = node->newest();
    objects page;
    auto visit = [&](stored<replicated_object> o) {
      if (o.value.owner == owner)
        page.push_back(std::move(o.value));
      return page.size() < pinning::page_size;
    };
    WEIR_CHECK(state->each<replicated_object>(visit, {cluster::pin_prefix(owner), *cursor}));
    *cursor = page.size() == pinning::page_size ? page.back().id.value : "";
    return format(*state, page);
  };
  auto step = [c, read, cursor, suffix](std::size_t /*index*/, const command::continuation& next) {
    auto send = [c, cursor, suffix, next](const std::string& text) {
      if (cursor->empty()) {
        c.finish(text + (suffix ? suffix() : ""));
        return status{};
      }
      if (text.empty())
        return next();
      c.send(text);
      c.http.x->on_drain([resume = c.then<nothing>([next](nothing) { return next(); })] { resume(nothing{}); });
      return status{};
    };
    return c.http.in_background(c.then<std::string>(send), false, read);
  };
  return c.for_each(SIZE_MAX, step, {});
}

std::vector<route> pin_routes() {
  using namespace pinning;
  constexpr auto reader = allow::account_reader;
  std::vector<route> routes{{"POST", "/add", add_files, pin_writer},
                            {"GET", "/allocations", allocations, reader},
                            {"GET", "/allocations/{cid}", allocation, reader},
                            {"GET", "/pins", status_all, reader},
                            {"GET", "/pins/{cid}", status_one, reader},
                            {"POST", "/pins/recover", recover_all, allow::admin},
                            {"POST", "/pins/{cid}/recover", recover_one, pin_writer}};
  for (const auto* pattern : {"/pins/{cid}", "/pins/ipfs/{path*}", "/pins/ipns/{path*}", "/pins/ipld/{path*}"}) {
    routes.push_back({"POST", pattern, pin, pin_writer});
    routes.push_back({"DELETE", pattern, unpin, pin_writer});
  }
  return routes;
}

} // namespace weir::api::cluster_rest
