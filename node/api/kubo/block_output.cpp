#include "node/api/kubo/block_output.hpp"

#include "node/operations/core/call.hpp"
#include "node/operations/routing/names.hpp"
#include "storage/ipld/path.hpp"

namespace weir::api::kubo {

namespace block_output {

using producer = std::function<status(caller_blocks&, body_part&, http::headers&)>;

/// What the steps use. The command stays on the HTTP thread.
struct step_state {
  producer produce;
  body_part part{};
  http::headers fields{};
};

struct rooted_path {
  cid root;
  std::string below;
};
using rooted_paths = std::vector<rooted_path>;

result<rooted_path> parse_path(std::string_view text) {
  if (text.starts_with("ipfs://"))
    text.remove_prefix(7);
  else if (text.starts_with("/ipfs/") || text.starts_with("/ipld/"))
    text.remove_prefix(6);
  WEIR_TRY(auto root, cid::parse(ipld::take_name(text)));
  return rooted_path{std::move(root), std::string{text}};
}

/// Resolves IPNS and DNSLink names on the way.
task<rooted_paths> parse_arguments(command c) {
  rooted_paths paths;
  for (auto text : c.arguments) {
    WEIR_CO_CHECK(c.check_open());
    if (text.starts_with("/ipns/")) {
      WEIR_AWAIT(const auto resolved, call(c.http, name_ops::resolve_request{text}));
      text = resolved.path;
    }
    WEIR_CO_TRY(paths.emplace_back(), parse_path(text));
  }
  co_return paths;
}

struct path_producer {
  path_output output;
  std::vector<std::string> texts;
  rooted_paths paths;
  std::size_t next = 0;
  body_producer current{};
  std::size_t inspected = 0;

  status operator()(caller_blocks& blocks, body_part& part, http::headers& fields) {
    for (; output.inspect && inspected < paths.size(); ++inspected) {
      if (blocks.should_yield())
        return {};
      WEIR_TRY(const auto end, blocks.resolve(paths[inspected].root, paths[inspected].below));
      WEIR_CHECK(output.inspect(blocks, {end, texts[inspected], inspected, &fields}));
    }
    while (has_room(blocks, part) && (current || next < paths.size())) {
      if (!current) {
        WEIR_TRY(const auto end, blocks.resolve(paths[next].root, paths[next].below));
        WEIR_TRY(current, output.open(blocks, {end, texts[next], next, &fields}));
        ++next;
      }
      WEIR_CHECK(current(part));
      if (std::exchange(part.last, false))
        current = nullptr;
    }
    part.last = !current && next == paths.size() && (!output.suffix || part.tail.view.empty());
    if (part.last && output.suffix)
      append(part, output.suffix());
    return {};
  }
};

} // namespace block_output

bool has_room(const caller_blocks& blocks, const body_part& part) {
  return part.buffer.size() < gateway::part_size && part.tail.view.empty() && !blocks.should_yield();
}

void append(body_part& part, std::string_view text) {
  part.buffer.insert(part.buffer.end(), text.begin(), text.end());
}

void send_blocks(const command& c, const block_output::producer& produce) {
  const std::stop_source ended;
  const auto stop = [ended] { std::stop_source{ended}.request_stop(); };
  c.http.x->on_close(stop);
  const auto on_timeout = std::make_shared<std::stop_callback<std::function<void()>>>(c.timed_out, stop);
  const auto blocks = std::make_shared<caller_blocks>(c.http, c.may_fetch, ended.get_token(), c.before_fetch);
  const auto state = std::make_shared<block_output::step_state>(block_output::step_state{produce});
  const auto call = std::make_shared<const command>(c);
  auto read = [call, blocks, state, on_timeout](http::part_callback done) {
    blocks->run(call->http, [state](caller_blocks& from) { return state->produce(from, state->part, state->fields); })
        .map([state](nothing) { return std::exchange(state->part, {}); })
        .then(std::move(done));
  };
  http::send_download(c.http.x, {std::move(read), [call, state] { return call->head(state->fields); },
                                 [call](const error& why) { call->fail(why); }});
}

status path_argument::require_link() const {
  if (!rest.empty())
    return fail(errc::invalid_path, "The path ends inside a block. Only `dag get` can read such a path.", text);
  return {};
}

status send_paths(const command& c, const path_output& output) {
  block_output::parse_arguments(c).then([c, output](const result<block_output::rooted_paths>& paths) {
    paths ? send_blocks(c, block_output::path_producer{output, c.arguments, *paths}) : c.fail(paths.error());
  });
  return {};
}

task<std::vector<cid>> resolve_arguments(const command& c) {
  WEIR_AWAIT(const auto paths, block_output::parse_arguments(c));
  const auto ids = std::make_shared<std::vector<cid>>();
  auto step = [ids, paths](caller_blocks& blocks) -> status {
    while (ids->size() < paths.size()) {
      const auto& path = paths[ids->size()];
      WEIR_TRY(const auto end, path.below.empty() ? dag_position{path.root} : blocks.resolve(path.root, path.below));
      ids->push_back(end.id);
    }
    return {};
  };
  WEIR_AWAIT_CHECK(
      std::make_shared<caller_blocks>(c.http, c.may_fetch, c.timed_out, c.before_fetch)->run(c.http, step));
  co_return *ids;
}

body_producer whole_output(http::owned_bytes data) {
  return [data = std::move(data)](body_part& part) {
    append(part, as_text(data.view));
    part.last = true;
    return status{};
  };
}

} // namespace weir::api::kubo
