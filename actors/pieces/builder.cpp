#include "actors/pieces/builder.hpp"

#include "actors/cluster/copies/dag_copy.hpp"
#include "actors/encryption/encryption_rules.hpp"
#include "actors/pieces/bucket_packing.hpp"
#include "actors/pieces/by_copies.hpp"
#include "actors/pieces/encrypted_pack.hpp"
#include "actors/pieces/encrypted_plan.hpp"
#include "actors/pieces/name_lister.hpp"
#include "actors/pieces/piece_packer.hpp"
#include "actors/pieces/piece_privacy.hpp"
#include "actors/pieces/piece_sizes.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/car/car_header.hpp"
#include "storage/car/car_writer.hpp"
#include "storage/ipld/links.hpp"
#include "storage/pieces/car_spacer.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

/// Blocks that are hashed together: they fill the widest kernel, or have 16 MiB.
constexpr std::size_t blocks_together = 64;
constexpr std::uint64_t bytes_together = 16 << 20;

/// Every entry of the index that a piece's segments give.
std::vector<block_index::entry> index_entries(const planned_piece& plan, const written_piece& written) {
  std::vector<block_index::entry> entries;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    auto at = written.segments[i].offset + car_header(header_roots(plan[i])).size();
    for (auto& b : plan[i].blocks) {
      at += b.follows_spacer ? car_spacer_size : 0;
      auto before = car_frame_prefix_size(b.id, b.size);
      entries.push_back({b.id, at + before, b.size});
      at += before + b.size;
    }
  }
  return entries;
}

piece make_piece(const planned_piece& plan, const written_piece& written, const build_pieces& order, const domain& d,
                 bool approve_padding) {
  piece p;
  p.awaits_approval = approve_padding && is_mostly_padding(written.payload_size, written.padded_size);
  p.cid = written.id;
  p.padded_size = written.padded_size;
  p.payload_size = written.payload_size;
  p.bucket = order.bucket;
  p.segments = static_cast<std::uint32_t>(plan.size());
  p.created_at = d.clock->now();
  p.created = d.world.wall();
  p.copies = 0;
  for (auto& s : plan)
    p.contents += static_cast<std::uint32_t>(s.contents.size());
  std::set<content_id> planned;
  for (auto& s : plan)
    for (auto& part : s.contents)
      planned.insert(part.content);
  std::set<owner_id> owners;
  for (auto& c : order.contents)
    if (planned.contains(c.id)) {
      p.copies = std::max(p.copies, c.terms.own ? 0 : c.copies);
      p.providers = c.providers;
      p.awaits_approval &= !c.allow_padding;
      owners.insert(c.owner);
    }
  p.root = owners.size() > 1 ? neutral_root() : plan[0].contents[0].root;
  return p;
}

void add_placements(const planned_piece& plan, const written_piece& written, std::vector<placement>& out) {
  for (std::size_t i = 0; i < plan.size(); ++i)
    for (auto& part : plan[i].contents)
      out.push_back({part.content, part.part, part.parts, written.id, static_cast<std::uint32_t>(i),
                     written.segments[i].offset, written.segments[i].length, part.root});
}

/// A block is not here, or not what it was.
bool is_lack(const error& e) {
  return e.code == errc::not_found || e.code == errc::corrupt;
}

error lack_of(const content& c, const error& e) {
  return fail(e.code, "A block of the content is missing or damaged (" + e.value + ").", c.id.value);
}

} // namespace

status piece_packer::go_on() const {
  if (domain_.stopping->load(std::memory_order_relaxed))
    return fail(errc::cancelled, "The node is stopping.");
  return {};
}

/// Of leaves only their sizes: they are read once, when they are written.
result<content_blocks> piece_packer::list(const content& c) {
  content_blocks found{c.id, c.cid, {}, c.owner};
  auto open = [&](const cid& id, std::vector<cid>& links) -> status {
    WEIR_CHECK(go_on());
    if (id.codec() == codec::raw) {
      WEIR_TRY(auto size, shelf_.blocks().size_of(id));
      found.blocks.push_back({id, size});
      return {};
    }
    WEIR_TRY(auto block, blocks_.get(id));
    found.blocks.push_back({id, block.size()});
    return links_of(id, block, links);
  };
  auto walked = walk_dag(c.cid, open);
  if (walked)
    return found;
  return is_lack(walked.error()) ? lack_of(c, walked.error()) : walked.error();
}

/// The damaged block was put aside: whose it is cannot be listed any more.
error piece_packer::blame(const build_pieces& order, const error& e) {
  if (is_lack(e))
    for (auto& c : order.contents)
      if (auto listed = list(c); !listed && is_lack(listed.error()))
        return lack_of(c, e);
  return e;
}

status piece_packer::write_segment(const planned_segment& s, const std::function<status(bytes_view)>& sink) {
  car_writer car{sink};
  WEIR_CHECK(car.start(header_roots(s)));
  std::vector<bytes> blocks(blocks_together);
  for (std::span rest{s.blocks}; !rest.empty();) {
    WEIR_CHECK(go_on());
    std::vector<const cid*> ids;
    for (std::uint64_t size = 0; ids.size() < std::min(rest.size(), blocks_together) && size < bytes_together;) {
      const auto& next = rest[ids.size()];
      ids.push_back(&next.id);
      size += next.size;
    }
    WEIR_CHECK(shelf_.blocks().get_hashed(ids, blocks)); // see rehashed_blocks.hpp
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (rest[i].follows_spacer)
        WEIR_CHECK(car.append(car_spacer_cid(), bytes(car_spacer_zeros)));
      WEIR_CHECK(car.append(*ids[i], blocks[i]));
    }
    rest = rest.subspan(ids.size());
  }
  return s.zero_terminated ? sink(bytes{0}) : status{};
}

status piece_packer::pack_piece(const planned_piece& plan, const build_pieces& order, const piece_options& options,
                                built_pieces& out) {
  std::vector<segment_source> sources;
  for (auto& s : plan)
    sources.push_back({s.car_size, [this, &s](const auto& sink) { return write_segment(s, sink); }});
  auto unfinished = shelf_.unfinished(order.bucket);
  WEIR_TRY(auto written, write_piece_file(unfinished, sources, {options.min_piece, options.max_piece}));
  out.claims.push_back(shelf_.claim(written.id)); // it may have been here before, and be on its way out
  WEIR_CHECK(index_.add(written.id, index_entries(plan, written)));
  WEIR_CHECK(name_piece_file(unfinished, shelf_.path_of(written.id)));
  if (shelf_.blocks().pack_at(shelf_.path_of(written.id))) // of the file before, which may have been damaged
    WEIR_CHECK(shelf_.put_up(written.id, true));
  shelf_.note_good(written.id, true);
  WEIR_TRY(const bool approve, needs_padding_approval(order.bucket, options));
  out.pieces.push_back(make_piece(plan, written, order, domain_, approve));
  add_placements(plan, written, out.placements);
  return {};
}

result<bool> piece_packer::needs_padding_approval(const bucket_id& id, const piece_options& options) const {
  WEIR_TRY(const auto source, domain_.look()->find<bucket>(id));
  return options.approve_padding && !(source && source->value.allow_padding);
}

status piece_packer::pack_encrypted(const planned_piece& plan, const name_lister& names, const build_pieces& order,
                                    const piece_options& options, built_pieces& out) {
  const auto& car = plan[0];
  written_piece written{.segments = {{.length = car.car_size}}};
  encrypted_pack_order wanted{order.bucket,
                              {car.car_size, [this, &car](const auto& sink) { return write_segment(car, sink); }},
                              index_entries(plan, written),
                              {},
                              [&names, &car](const byte_sink& sink) { return names.write(car, sink); }};
  wanted.placements.reserve(car.contents.size());
  add_placements(plan, written, wanted.placements);
  WEIR_TRY(auto pack, write_encrypted_pack(shelf_, index_, *domain_.archive, std::move(wanted), options));
  out.claims.push_back(std::move(pack.claim));
  written.id = pack.record.cid;
  written.padded_size = pack.record.padded_size;
  written.payload_size = pack.record.payload_size;
  WEIR_TRY(const bool approve, needs_padding_approval(order.bucket, options));
  auto made = make_piece(plan, written, order, domain_, approve);
  set_envelope(made, envelope_of(pack.record), pack.record.cipher.seed);
  made.catalog = pack.record.catalog;
  made.names = names.origin_of(car);
  out.pieces.push_back(std::move(made));
  add_placements(plan, written, out.placements);
  return {};
}

result<built_pieces> piece_packer::pack(const records::reader& state, const build_pieces& order,
                                        const piece_options& options) {
  build_pieces whole{order.bucket, order.contents};
  for (const auto& id : order.ids) {
    WEIR_TRY(auto c, state.get<content>(id));
    whole.contents.push_back(std::move(c.value));
  }
  return pack(whole, options);
}

result<built_pieces> piece_packer::pack(const build_pieces& order, const piece_options& options) {
  const bool encrypt = std::ranges::any_of(order.contents, needs_encryption);
  if (encrypt && !std::ranges::all_of(order.contents, needs_encryption))
    return fail(errc::internal, "Encrypted and plain contents cannot share a piece.", order.bucket.value);
  if (encrypt && !domain_.archive)
    return fail(errc::precondition, "Encryption needs the node's seed, and there is none.");
  std::vector<content_blocks> contents;
  contents.reserve(order.contents.size());
  cluster::temporary_blocks from_members{domain_, shelf_.ledger()};
  WEIR_TRY(const auto ordered, in_path_order(*domain_.look(), order.contents));
  for (const auto* c : ordered) {
    WEIR_CHECK(from_members.borrow(*c));
    WEIR_TRY(auto blocks, list(*c));
    contents.push_back(std::move(blocks));
  }
  std::optional<name_lister> names;
  name_sizes reserved;
  if (encrypt) {
    WEIR_TRY(names, name_lister::create(domain_, order.bucket));
    for (const auto& c : contents) {
      WEIR_TRY(reserved[c.content], names->reserve(c, room_for_names(c, options)));
    }
  }
  built_pieces out;
  out.refused = encrypt ? too_large_to_encrypt(contents, options, reserved) : too_large_of(contents, options);
  if (!out.refused.empty())
    return out;
  std::map<content_id, std::uint32_t> copies;
  for (auto& c : order.contents)
    copies[c.id] = c.copies;
  for (auto& together : by_copies(std::move(contents), copies, options)) {
    WEIR_TRY(auto plan, encrypt ? plan_encrypted_pieces(std::move(together), options, reserved)
                                : plan_pieces(std::move(together), options));
    for (auto& p : plan) {
      const auto packed = encrypt ? pack_encrypted(p, *names, order, options, out) : pack_piece(p, order, options, out);
      if (!packed)
        return blame(order, packed.error());
      p.clear();
    }
  }
  crash_point("piece.before_record");
  return out;
}

namespace {

struct builder_state {
  explicit builder_state(piece_builder_actor::pointer self) : self{self} {}

  result<built_pieces> build(build_pieces order) {
    spdlog::info("packing {} contents of bucket {}", order.contents.size() + order.ids.size(), order.bucket.value);
    auto state = d.look();
    WEIR_TRY(auto sizer, piece_sizer::load(*state, options, limits, d.clock->now()));
    piece_packer packer{*shelf, *index, d};
    return pack_bucket({*state, *shelf, packer, sizer, d.clock->now()}, std::move(order));
  }

  static constexpr const char* name = "piece_builder";
  piece_builder_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::unique_ptr<block_index> index;
  piece_options options;
  selection_limits limits;
};

piece_builder_actor::behavior_type piece_builder(self_of<piece_builder_actor, builder_state> self, domain d,
                                                 std::shared_ptr<piece_shelf> shelf, piece_options options,
                                                 selection_limits limits) {
  prepare(self);
  auto& state = self->state;
  state.index = std::make_unique<block_index>(d.commits.records);
  state.d = std::move(d);
  state.shelf = std::move(shelf);
  state.options = options;
  state.limits = std::move(limits);
  return {[self](build_pieces& order) { return reply(self->state.build(std::move(order))); }};
}

} // namespace

piece_builder_actor spawn_piece_builder(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                        piece_options options, selection_limits limits) {
  if (d.detach)
    return system.spawn<caf::detached>(piece_builder, std::move(d), std::move(shelf), options, std::move(limits));
  return system.spawn(piece_builder, std::move(d), std::move(shelf), options, std::move(limits));
}

} // namespace weir
