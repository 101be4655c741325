#include "actors/store/piece_reader/range_decryption.hpp"

#include "storage/age/payload.hpp"

namespace weir {

encrypted::extent outer_span(const encrypted::outer_layout& layout, const fetch_range& plain, bool needs_front,
                             bool needs_node) {
  const auto max_gap = plain.length / 5;
  const auto last = (plain.offset + plain.length - 1) / age::chunk_size;
  auto start = layout.leaf_frame(plain.offset / age::chunk_size).offset, end = layout.leaf_frame(last).end();
  if (needs_front && start - layout.front_size() <= max_gap)
    start = 0;
  if (const auto node = layout.node_frame(last / layout.group_chunks()); needs_node && node.offset - end <= max_gap)
    end = node.end();
  return {start, end - start};
}

task<chunk> fetch_extent(const range_fetch& fetch, fetch_range request, encrypted::extent range) {
  request.offset = range.offset;
  request.length = static_cast<std::uint32_t>(range.size);
  return fetch(request);
}

task<range_decryption> fetch_encrypted(range_fetch fetch, encrypted::piece_reader opened, fetch_range plain,
                                       chunk with_front) {
  WEIR_CO_TRY(const auto layout, encrypted::outer_layout::of(opened.envelope().plain_size));
  WEIR_CO_TRY(auto plan, opened.plan({plain.offset, plain.length}));
  const auto span =
      with_front ? encrypted::extent{0, with_front->size()} : outer_span(layout, plain, false, !plan.cached);
  if (plan.fetch.back().end() <= span.end())
    plan.fetch.resize(1);
  plan.fetch.front() = span;
  auto first = with_front ? task<chunk>{with_front} : fetch_extent(fetch, plain, span);
  auto second = plan.fetch.size() == 1 ? task<chunk>{chunk{}} : fetch_extent(fetch, plain, plan.fetch.back());
  WEIR_AWAIT(const auto leaves, std::move(first));
  WEIR_AWAIT(const auto node, std::move(second));
  range_decryption decrypt = [opened, plan, leaves, node]() -> result<chunk> {
    WEIR_TRY(auto data,
             node ? opened.decrypt(plan, std::array{*leaves, *node}) : opened.decrypt(plan, {leaves.get(), 1}));
    return chunk{std::make_shared<const bytes>(std::move(data))};
  };
  co_return decrypt;
}

} // namespace weir
