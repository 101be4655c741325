#include "adapters/kubo/kubo_client.hpp"

#include "adapters/kubo/kubo_answer.hpp"

namespace weir::clients {

struct kubo_client::query {
  std::string command;
  http::query args;
  loop::milliseconds timeout{0}; ///< zero: `answer_timeout`
};

http::client_request kubo_client::request(const query& what) const {
  http::client_request r;
  r.verb = "POST";
  auto args = what.args.text();
  r.url = options_.url + "/api/v0/" + what.command + (args.empty() ? "" : "?" + args);
  if (auto who = authorization(options_.who); !who.empty())
    r.fields.add("Authorization", who);
  r.connect_timeout = options_.connect_timeout;
  r.stall_timeout = options_.quiet;
  r.timeout = what.timeout.count() == 0 ? options_.answer_timeout : what.timeout;
  r.max_body = 4 << 20;
  return r;
}

http::call_ptr kubo_client::ask(const query& what, then<json::value> done) {
  auto r = request(what);
  r.stall_timeout = r.timeout; // it thinks, and then says it all
  return client_.fetch(std::move(r), [done = std::move(done)](result<http::client_response> got) {
    if (!got)
      return done(got.error());
    done(got->status == 200 ? parse_answer(kubo_peer, got->body) : kubo_refusal(got->status, got->body));
  });
}

http::call_ptr kubo_client::pin(const cid& id, const std::string& name, loop::milliseconds timeout,
                                std::function<void(std::uint64_t)> progress, then_status done) {
  query what{"pin/add", {}, timeout};
  what.args.add("arg", id.text());
  what.args.add("recursive", "true");
  what.args.add("progress", "true"); // a line each half second: a sign of life
  if (!name.empty())
    what.args.add("name", name);
  auto pinned = std::make_shared<bool>(false);
  auto lines = std::make_shared<json_lines>(kubo_peer, [pinned, progress](const json::value& line) -> weir::status {
    WEIR_CHECK(line_problem(line));
    if (json::find_member(line, "Pins"))
      *pinned = true;
    else if (progress)
      progress(number_of(line, "Progress"));
    return {};
  });
  auto end = [lines, pinned, done = std::move(done)](weir::status how) {
    auto read = lines->finish();
    if (how && !read)
      how = read;
    if (how && !*pinned)
      how = fail(errc::unreachable, "The IPFS node ended its response before the pin was complete.");
    done(how);
  };
  auto s = std::make_shared<kubo_stream>();
  return client_.stream(request(what), s->events(
                                           s, [lines](bytes_view part) { lines->feed(part); }, end));
}

http::call_ptr kubo_client::pin_name(const cid& id, const std::string& type, then<std::optional<std::string>> done) {
  query what{"pin/ls", {}};
  what.args.add("arg", id.text());
  what.args.add("type", type);
  what.args.add("names", "true");
  return ask(what, [done = std::move(done)](result<json::value> got) {
    std::optional<std::string> none;
    if (!got)
      return got.error().code == errc::not_found ? done(none) : done(got.error());
    const auto& keys = (*got)["Keys"].members;
    done(keys.empty() ? none : std::optional{text_of(keys.front().second, "Name")});
  });
}

http::call_ptr kubo_client::unpin(const cid& id, then_status done) {
  query what{"pin/rm", {}};
  what.args.add("arg", id.text());
  return ask(what, [done = std::move(done)](const result<json::value>& got) {
    bool gone = got || got.error().message.find("not pinned") != std::string::npos;
    done(gone ? status{} : status{got.error()});
  });
}

http::call_ptr kubo_client::dag_size(const cid& id, then<std::uint64_t> done) {
  query what{"dag/stat", {}, options_.quiet_import};
  what.args.add("arg", id.text());
  what.args.add("progress", "false");
  what.args.add("offline", "true");
  return ask(what, [done = std::move(done)](const result<json::value>& got) {
    done(got ? result<std::uint64_t>{number_of(*got, "TotalSize")} : result<std::uint64_t>{got.error()});
  });
}

http::call_ptr kubo_client::import_car(const cid& root, car_feed_ptr feed, loop::milliseconds timeout,
                                       then<kubo_import> done) {
  query what{"dag/import", {}, timeout};
  what.args.add("pin-roots", "true");
  what.args.add("stats", "true");
  auto form = form_of(feed);
  auto r = request(what);
  r.source = form.source;
  r.fields.add("Content-Type", form.content_type);
  r.stall_timeout = options_.quiet_import;
  auto made = std::make_shared<kubo_import>();
  auto lines = std::make_shared<json_lines>(kubo_peer, [made](const json::value& line) -> weir::status {
    WEIR_CHECK(line_problem(line));
    if (const auto& stats = line["Stats"]; stats.is_object()) {
      made->blocks = number_of(stats, "BlockCount");
      made->bytes = number_of(stats, "BlockBytesCount");
    }
    const auto& root = line["Root"];
    if (!root.is_object())
      return {};
    if (auto why = text_of(root, "PinErrorMsg"); !why.empty())
      return error_in_words(why, 500);
    WEIR_TRY(made->root, cid::parse(text_of(root["Cid"], "/")));
    return {};
  });
  auto end = [root, made, lines, feed, done = std::move(done)](const weir::status& how) {
    auto read = lines->finish();
    if (auto why = feed->problem(); why.code != errc::none)
      return done(why); // ours, not Kubo's
    if (!how || !read)
      return done(how ? read.error() : how.error());
    if (made->root != root)
      return done(fail(errc::protocol, "The IPFS node imported a different root CID than the one sent.",
                       made->root.text(), root.text()));
    done(*made);
  };
  auto s = std::make_shared<kubo_stream>();
  auto call = client_.stream(std::move(r), s->events(
                                               s, [lines](bytes_view part) { lines->feed(part); }, end));
  feed->more = [weak = std::weak_ptr{call}] {
    if (auto c = weak.lock())
      c->resume_upload();
  };
  return call;
}

http::call_ptr kubo_client::export_car(const cid& root, bool offline, loop::milliseconds timeout,
                                       std::function<void(bytes_view)> data, then_status done) {
  query what{"dag/export", {}, timeout};
  what.args.add("arg", root.text());
  what.args.add("progress", "false");
  if (offline)
    what.args.add("offline", "true");
  auto r = request(what);
  r.max_body = UINT64_MAX;
  auto s = std::make_shared<kubo_stream>();
  return client_.stream(std::move(r), s->events(s, std::move(data), std::move(done)));
}

} // namespace weir::clients
