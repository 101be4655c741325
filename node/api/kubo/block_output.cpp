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

void read_part(const command& c, const std::shared_ptr<caller_blocks>& blocks,
               const std::shared_ptr<step_state>& state) {
  auto write = [c, blocks, state] {
    auto part = std::exchange(state->part, {});
    if (!part.buffer.empty())
      c.send(std::move(part.buffer), state->fields);
    if (!part.tail.view.empty())
      c.send(std::move(part.tail), state->fields);
    if (part.last)
      c.finish(http::owned_bytes{});
    else if (c.http.x->open())
      read_part(c, blocks, state);
  };
  blocks->run(c.http, [state](caller_blocks& from) { return state->produce(from, state->part, state->fields); })
      .then([c, write](const result<nothing>& outcome) {
        outcome ? c.http.x->on_drain(write) : c.fail(outcome.error());
      });
}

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

  status operator()(caller_blocks& blocks, body_part& part, http::headers& fields) {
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
  block_output::read_part(c, std::make_shared<caller_blocks>(c.http, c.may_fetch, c.timed_out),
                          std::make_shared<block_output::step_state>(block_output::step_state{produce}));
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
  WEIR_AWAIT_CHECK(std::make_shared<caller_blocks>(c.http, c.may_fetch, c.timed_out)->run(c.http, step));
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
