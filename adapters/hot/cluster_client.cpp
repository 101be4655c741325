#include "adapters/hot/cluster_client.hpp"

#include "adapters/json/build.hpp"

#include <algorithm>

namespace weir::hot {

namespace {

constexpr const char* peer = "The IPFS cluster";

error refusal(int status, const std::string& body) {
  auto parsed = json::parse_external(body);
  auto said = parsed ? text_of(*parsed, "message") : body;
  if (status == 500 && said.find("not part of the pinset") != said.npos)
    return refused(peer, 404, said);
  return refused(peer, status, said);
}

/// A CID is a text, or {"/": text} in older versions.
result<cid> cid_in(const json::value& object) {
  const auto* at = json::find_member(object, "cid");
  if (!at)
    return fail(errc::protocol, std::string{peer} + " sent a response without a CID.");
  return cid::parse(at->is_string() ? at->text : text_of(*at, "/"));
}

int signed_of(const json::value& object, const char* name) {
  return static_cast<int>(json::strict_i64(object[name]).value_or(0));
}

/// Pinning again replaces all options of a pin, so those that Weir does not use have to be sent back.
std::map<std::string, std::string> other_options(const json::value& pin) {
  std::map<std::string, std::string> out;
  if (auto expiry = text_of(pin, "expire_at"); !expiry.empty() && !expiry.starts_with("0001-")) // Go's zero time
    out["expire-at"] = std::move(expiry);
  if (const auto size = number_of(pin, "shard_size"); size != 0)
    out["shard-size"] = std::to_string(size);
  for (const auto& [member, parameter] : {std::pair{"user_allocations", "user-allocations"}, {"origins", "origins"}})
    for (const auto& item : pin[member].items)
      if (item.is_string()) {
        auto& joined = out[parameter];
        joined += (joined.empty() ? "" : ",") + item.text;
      }
  return out;
}

result<cluster_pin> read_pin(const json::value& object) {
  WEIR_TRY(auto id, cid_in(object));
  cluster_pin out{std::move(id),
                  text_of(object, "name"),
                  signed_of(object, "replication_factor_min"),
                  signed_of(object, "replication_factor_max"),
                  {},
                  {},
                  other_options(object),
                  text_of(object, "mode") != "direct"};
  for (const auto& one : object["allocations"].items)
    if (one.is_string())
      out.allocations.push_back(one.text);
  for (const auto& [key, value] : object["metadata"].members)
    if (value.is_string())
      out.metadata[key] = value.text;
  return out;
}

result<cluster_status> read_status(const json::value& object) {
  WEIR_TRY(auto id, cid_in(object));
  cluster_status out{std::move(id), text_of(object, "name"), {}};
  for (const auto& [key, value] : object["peer_map"].members)
    out.peers.push_back({key, text_of(value, "peername"), text_of(value, "status"), words(text_of(value, "error"))});
  return out;
}

http::query query_of(const cluster_pin_options& how) {
  http::query out;
  out.add("replication-min", std::to_string(how.replication_min));
  out.add("replication-max", std::to_string(how.replication_max));
  if (!how.name.empty())
    out.add("name", how.name);
  if (how.expire_in > 0)
    out.add("expire-in", std::to_string(how.expire_in) + "s");
  for (const auto& [key, value] : how.metadata)
    out.add("meta-" + key, value);
  for (const auto& [name, value] : how.others)
    out.add(name, value);
  return out;
}

template <class T, class Read>
then<json::value> reading(Read read, then<T> done) {
  return [read, done = std::move(done)](const result<json::value>& got) {
    done(got ? result<T>{read(*got)} : result<T>{got.error()});
  };
}

} // namespace

std::size_t cluster_status::count(std::string_view status) const {
  return static_cast<std::size_t>(
      std::count_if(peers.begin(), peers.end(), [&](const auto& p) { return p.status == status; }));
}

http::client_request cluster_client::request(std::string verb, const std::string& path, const http::query& args) const {
  http::client_request r;
  r.verb = std::move(verb);
  auto query = args.text();
  r.url = options_.url + path + (query.empty() ? "" : "?" + query);
  if (auto who = authorization(options_.who); !who.empty())
    r.fields.add("Authorization", who);
  r.connect_timeout = options_.connect_timeout;
  r.timeout = options_.answer_timeout;
  r.max_body = 4 << 20;
  return r;
}

http::call_ptr cluster_client::ask(http::client_request what, then<json::value> done) {
  return client_.fetch(std::move(what), [done = std::move(done)](result<http::client_response> got) {
    if (!got)
      return done(got.error());
    if (got->status > 299)
      return done(refusal(got->status, got->body));
    done(got->body.empty() ? result<json::value>{json::object()} : parse_answer(peer, got->body));
  });
}

http::call_ptr cluster_client::add_car(const cid& root, car_feed_ptr feed, const cluster_pin_options& how,
                                       loop::milliseconds timeout, then_status done) {
  auto args = query_of(how);
  args.add("format", "car");
  args.add("stream-channels", "false"); // one array, after the whole request was read
  auto r = request("POST", "/add", args);
  auto form = form_of(feed);
  r.source = form.source;
  r.fields.add("Content-Type", form.content_type);
  r.timeout = timeout;
  r.stall_timeout = options_.quiet_add;
  auto end = [root, feed, done = std::move(done)](const result<json::value>& got) {
    if (auto why = feed->problem(); why.code != errc::none)
      return done(why); // ours, not the cluster's
    if (!got)
      return done(got.error());
    auto made = cid_in(got->items.empty() ? *got : got->items.back());
    if (!made || *made != root)
      return done(fail(errc::protocol, "The IPFS cluster imported a different root CID than the one sent.",
                       made ? made->text() : std::string{}, root.text()));
    done({});
  };
  auto call = ask(std::move(r), end);
  feed->more = [weak = std::weak_ptr{call}] {
    if (auto c = weak.lock())
      c->resume_upload();
  };
  return call;
}

http::call_ptr cluster_client::pin(const cid& id, const cluster_pin_options& how, then<cluster_pin> done) {
  return ask(request("POST", "/pins/" + id.text(), query_of(how)), reading<cluster_pin>(read_pin, std::move(done)));
}

http::call_ptr cluster_client::status_of(const cid& id, then<cluster_status> done) {
  return ask(request("GET", "/pins/" + id.text()), reading<cluster_status>(read_status, std::move(done)));
}

http::call_ptr cluster_client::unpin(const cid& id, then_status done) {
  return ask(request("DELETE", "/pins/" + id.text()), [done = std::move(done)](const result<json::value>& got) {
    done(got || got.error().code == errc::not_found ? status{} : status{got.error()});
  });
}

http::call_ptr cluster_client::allocation(const cid& id, then<cluster_pin> done) {
  return ask(request("GET", "/allocations/" + id.text()), reading<cluster_pin>(read_pin, std::move(done)));
}

} // namespace weir::hot
