#include "adapters/kubo/kubo_client.hpp"

#include "adapters/kubo/kubo_answer.hpp"

namespace weir::clients {

http::client_request kubo_client::request(const kubo_command& command) const {
  http::query query;
  for (const auto& [name, value] : command.arguments)
    query.add(name, value);
  http::client_request r;
  r.verb = "POST";
  r.url = options_.url.substr(0, options_.url.find_last_not_of('/') + 1) + "/api/v0/" + command.name
          + (command.arguments.empty() ? "" : "?" + query.text());
  if (auto who = authorization(options_.who); !who.empty())
    r.fields.add("Authorization", who);
  if (command.car) {
    auto form = form_of(command.car);
    r.source = std::move(form.source);
    r.fields.add("Content-Type", form.content_type);
  }
  r.connect_timeout = std::min(options_.connect_timeout, command.quiet);
  r.stall_timeout = command.quiet;
  r.timeout = command.timeout;
  r.max_body = UINT64_MAX; // a line has a limit, and the receiver limits the rest
  return r;
}

kubo_command kubo_client::quick(std::string name, kubo_command::argument_list arguments) const {
  return {std::move(name), std::move(arguments), options_.answer_timeout, options_.answer_timeout};
}

http::call_ptr kubo_client::read(const kubo_command& command, std::function<status(bytes_view)> receiver,
                                 then_status done) {
  const auto response = std::make_shared<kubo_response>(kubo_response{std::move(receiver)});
  auto on_head = [response](const http::client_head& head) { response->code = head.status; };
  auto on_data = [response](bytes_view part) { return response->add(part); };
  auto on_end = [response, car = command.car, done = std::move(done)](const status& transfer) {
    done(car && car->problem().code != errc::none ? car->problem() : response->outcome(transfer));
  };
  if (blocking_ != nullptr) {
    on_end(blocking_->stream(request(command), {on_head, on_data}));
    return nullptr;
  }
  auto on_trailer = [response](std::string_view name, std::string_view value) {
    if (http::same_name(name, "X-Stream-Error"))
      response->trailer = value;
  };
  auto call = client_->stream(request(command), {on_head, on_data, on_end, on_trailer});
  if (command.car)
    command.car->more = [weak = std::weak_ptr{call}] {
      if (auto running = weak.lock())
        running->resume_upload();
    };
  return call;
}

http::call_ptr kubo_client::read_lines(const kubo_command& command, json_lines::visitor visit, then_status done) {
  auto lines = std::make_shared<json_lines>(kubo_peer, [visit = std::move(visit)](const json::value& line) {
    const auto problem = line_problem(line);
    return problem && visit ? visit(line) : problem;
  });
  return read(command, std::bind_front(&json_lines::feed, lines),
              [lines, done = std::move(done)](const status& how) { done(how ? lines->finish() : how); });
}

http::call_ptr kubo_client::ask(const kubo_command& command, then<json::value> done) {
  auto last = std::make_shared<std::optional<json::value>>();
  auto keep = [last](const json::value& line) {
    *last = line;
    return status{};
  };
  return read_lines(command, keep, [last, done = std::move(done)](const status& how) {
    if (!how)
      return done(how.error());
    *last ? done(std::move(**last)) : done(parse_answer(kubo_peer, {}));
  });
}

http::call_ptr kubo_client::pin(const kubo_pin& pin, then_status done) {
  kubo_command command{
      "pin/add",
      {{"arg", pin.root.text()}, {"recursive", pin.recursive ? "true" : "false"}, {"progress", "true"}},
      options_.quiet, // progress is a line each half second
      pin.timeout};
  if (!pin.name.empty())
    command.arguments.emplace_back("name", pin.name);
  if (pin.offline)
    command.arguments.emplace_back("offline", "true");
  auto pinned = std::make_shared<bool>(false);
  auto on_line = [pinned, progress = pin.progress](const json::value& line) {
    *pinned = *pinned || line.has("Pins");
    return progress && !*pinned ? progress(number_of(line, "Progress")) : status{};
  };
  return read_lines(command, on_line, [pinned, done = std::move(done)](const status& how) {
    done(!how || *pinned ? how
                         : fail(errc::unreachable, "The IPFS node ended its response before the pin was complete."));
  });
}

http::call_ptr kubo_client::pin_name(const cid& id, const std::string& type, then<std::optional<std::string>> done) {
  return ask(quick("pin/ls", {{"arg", id.text()}, {"type", type}, {"names", "true"}}),
             [done = std::move(done)](result<json::value> got) {
               std::optional<std::string> none;
               if (!got)
                 return got.error().code == errc::not_found ? done(none) : done(got.error());
               const auto& keys = (*got)["Keys"].members;
               done(keys.empty() ? none : std::optional{text_of(keys.front().second, "Name")});
             });
}

http::call_ptr kubo_client::unpin(const cid& id, then_status done) {
  return ask(quick("pin/rm", {{"arg", id.text()}}), [done = std::move(done)](const result<json::value>& got) {
    // wording of Kubo
    bool gone = got || got.error().message.find("not pinned") != std::string::npos;
    done(gone ? status{} : status{got.error()});
  });
}

http::call_ptr kubo_client::dag_size(const cid& id, then<std::uint64_t> done) {
  return ask({"dag/stat",
              {{"arg", id.text()}, {"progress", "false"}, {"offline", "true"}},
              options_.quiet_import,
              options_.quiet_import},
             [done = std::move(done)](const result<json::value>& got) {
               done(got ? result<std::uint64_t>{number_of(*got, "TotalSize")} : result<std::uint64_t>{got.error()});
             });
}

http::call_ptr kubo_client::import_car(const cid& root, car_feed_ptr feed, loop::milliseconds timeout,
                                       then<kubo_import> done) {
  auto made = std::make_shared<kubo_import>();
  auto on_line = [made](const json::value& line) -> status {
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
  };
  auto on_end = [root, made, done = std::move(done)](const status& how) {
    if (!how)
      return done(how.error());
    if (made->root != root)
      return done(fail(errc::protocol, "The IPFS node imported a different root CID than the one sent.",
                       made->root.text(), root.text()));
    done(*made);
  };
  return read_lines(
      {"dag/import", {{"pin-roots", "true"}, {"stats", "true"}}, options_.quiet_import, timeout, std::move(feed)},
      on_line, on_end);
}

http::call_ptr kubo_client::export_car(const cid& root, bool offline, loop::milliseconds timeout,
                                       std::function<void(bytes_view)> data, then_status done) {
  kubo_command command{"dag/export", {{"arg", root.text()}, {"progress", "false"}}, options_.quiet, timeout};
  if (offline)
    command.arguments.emplace_back("offline", "true");
  auto receiver = [data = std::move(data)](bytes_view part) {
    data(part);
    return status{};
  };
  return read(command, receiver, std::move(done));
}

} // namespace weir::clients
