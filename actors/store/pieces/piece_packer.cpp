#include "actors/store/pieces/piece_packer.hpp"

#include "actors/model/buckets/succession.hpp"
#include "actors/model/encryption/data_reduction.hpp"
#include "actors/model/encryption/encryption_rules.hpp"
#include "actors/model/pieces/by_copies.hpp"
#include "actors/model/pieces/encrypted_plan.hpp"
#include "actors/model/pieces/piece_privacy.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/member_copies/dag_copy.hpp"
#include "actors/store/pieces/bucket_packing.hpp"
#include "actors/store/pieces/compression_plan.hpp"
#include "actors/store/pieces/encrypted_pack.hpp"
#include "actors/store/pieces/freed_pages.hpp"
#include "actors/store/pieces/name_lister.hpp"
#include "actors/store/pieces/written_plan.hpp"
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

/// How much further each content lets a packing reach into the room that is set aside for the records.
constexpr std::uint64_t packing_allowance_per_content = 1 << 10;

/// What a content contributes to the record of its piece.
struct packing_settings {
  owner_id owner;
  std::uint32_t copies = 0;
  bool has_own_terms = false, allow_padding = false;
  provider_filter providers;

  friend auto operator<=>(const packing_settings&, const packing_settings&) = default;
};

/// A folder lies in one range of a piece. Contents without a path come first, in the order in which they were stored.
std::string packing_order_key(const content& c, const std::string& first_path) {
  return first_path.empty() ? '0' + records::encode_prefix(static_cast<std::uint64_t>(c.created.value), c.id)
                            : '1' + first_path;
}

bool is_one_leaf(const cid& root) {
  return root.codec() == codec::raw && root.hash_code() != hash_code::identity;
}

content_blocks unmeasured_leaf(const content& c) {
  return {c.id, c.cid, {{c.cid, c.dag_size}}, c.owner};
}

std::uint64_t payload_size_of(const planned_piece& plan) {
  std::uint64_t size = 0;
  for (const auto& segment : plan)
    size += segment.car_size;
  return size;
}

void set_roots(planned_segment& car, const std::map<content_id, cid>& roots) {
  car.car_size -= car_header(header_roots(car)).size();
  for (auto& part : car.contents)
    if (const auto found = roots.find(part.content); found != roots.end())
      part.root = found->second;
  car.car_size += car_header(header_roots(car)).size();
}

/// A block is not here, or not what it was.
bool is_lack(const error& e) {
  return e.code == errc::not_found || e.code == errc::corrupt;
}

error lack_of(const content_id& id, const error& e) {
  return fail(e.code, "A block of the content is missing or damaged (" + e.value + ").", id.value);
}

} // namespace

struct piece_packer::job {
  const build_pieces& order;
  const piece_options& options;
  cluster::temporary_blocks& from_members;
  snapshot state{};
  std::optional<name_lister> names{}; ///< set for encrypted pieces
  std::set<packing_settings> distinct_settings{};
  std::vector<const packing_settings*> settings{};  ///< by the content's number
  std::vector<std::optional<std::int64_t>> ranks{}; ///< by the content's number, if contents may wait
  epoch now = no_epoch;
  built_pieces out{};

  /// Visits the order's contents in pages. The flag says that they were read from `state`.
  status each_page(const std::function<status(std::span<const content>, bool)>& visit) const {
    constexpr std::size_t page_size = 1024;
    WEIR_CHECK(visit(order.contents, false));
    std::vector<content> page;
    for (const auto& id : order.ids) {
      WEIR_TRY(auto c, state->find<content>(id));
      if (c && c->value.state != content_state::removed)
        page.push_back(std::move(c->value));
      if (page.size() == page_size) {
        WEIR_CHECK(visit(page, true));
        page.clear();
      }
    }
    return visit(page, true);
  }

  void end_phase() const {
    constexpr std::size_t min_contents = 32'768;
    if (settings.size() >= min_contents)
      release_freed_pages();
  }

  /// Numbers the content and lists its names. Returns its first path.
  result<std::string> add(content_blocks& planned, const content& c, const indexed_names& indexed, bool is_from_state) {
    const auto& providers = is_from_state ? order.contents.at(0).providers : c.providers;
    planned.number = static_cast<std::uint32_t>(settings.size());
    settings.push_back(&*distinct_settings.insert({c.owner, c.copies, c.terms.own, c.allow_padding, providers}).first);
    if (options.may_overflow) { // a repair does not wait, and neither does a content that has waited long enough
      const bool may_wait = c.bucket == order.bucket && c.state == content_state::in_bucket
                            && now < first_assignment_of(c).at + bucket_max_age;
      ranks.push_back(may_wait ? std::optional<std::int64_t>{c.created.value} : std::nullopt);
    }
    if (!names)
      return indexed.first;
    const auto room = room_for_names(planned, options);
    if (is_from_state)
      return names->add(planned, &c, indexed, room);
    WEIR_TRY(const auto record, state->find<content>(c.id));
    return names->add(planned, record ? &record->value : nullptr, indexed, room);
  }

  std::vector<std::vector<content_blocks>> split_by_copies(std::vector<content_blocks> contents) const {
    if (std::ranges::all_of(distinct_settings, [this](const auto& s) { return s.copies == settings[0]->copies; })) {
      std::vector<std::vector<content_blocks>> all;
      all.push_back(std::move(contents));
      return all;
    }
    std::map<content_id, std::uint32_t> copies;
    for (const auto& c : contents)
      copies[c.content] = settings[c.number]->copies;
    return by_copies(std::move(contents), copies, options);
  }

  /// Adds the earlier pieces and the placements in them. Recording a piece again must not make it local.
  status add_reused(const reused_parts& reused) {
    std::set<cid> added;
    for (const auto& [id, parts] : reused)
      for (const auto& at : parts) {
        out.placements.push_back(at);
        if (!added.insert(at.piece).second)
          continue;
        WEIR_TRY(auto earlier, state->get<piece>(at.piece));
        earlier.value.local = false;
        out.pieces.push_back(std::move(earlier.value));
      }
    return {};
  }

  /// Lists the contents that are left out in `out`.
  result<std::vector<planned_piece>> plan(std::vector<content_blocks> contents) {
    piece_overflow overflow{[this](std::uint32_t number) { return ranks[number]; }};
    WEIR_TRY(auto pieces,
             names ? plan_encrypted_pieces(std::move(contents), options, options.may_overflow ? &overflow : nullptr)
                   : plan_pieces(std::move(contents), options));
    if (!names && options.may_overflow)
      pieces = without_overflow(std::move(pieces), options, overflow);
    for (auto& part : overflow.left_out)
      out.overflow.push_back(std::move(part.content));
    return pieces;
  }
};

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
  return is_lack(walked.error()) ? lack_of(c.id, walked.error()) : walked.error();
}

/// Names the first content that has the unusable block, or lacks any other.
error piece_packer::blame(const job& work, const error& e) {
  if (!is_lack(e))
    return e;
  const auto is_culprit = [this](const auto& block) { return block.id == unusable_; };
  const auto searched = work.each_page([&](std::span<const content> page, bool) -> status {
    for (const auto& c : page)
      if (const auto listed = list(c);
          listed ? std::ranges::any_of(listed->blocks, is_culprit) : is_lack(listed.error()))
        return lack_of(c.id, e);
    return {};
  });
  return searched ? e : searched.error();
}

result<std::vector<content_blocks>> piece_packer::list_all(job& work) {
  std::vector<content_blocks> contents;
  std::string keys; // in one allocation, which is returned whole
  std::vector<std::size_t> key_starts{0};
  contents.reserve(work.order.contents.size() + work.order.ids.size());
  WEIR_TRY(auto names, find_names(*work.state, work.order.ids));
  std::size_t next = 0; // in the ids, of which the pages leave some out
  WEIR_CHECK(work.each_page([&](std::span<const content> page, bool is_from_state) -> status {
    WEIR_CHECK(work.from_members.borrow(page));
    for (const auto& c : page) {
      WEIR_TRY(contents.emplace_back(), is_one_leaf(c.cid) ? unmeasured_leaf(c) : list(c));
      while (is_from_state && work.order.ids[next] != c.id)
        ++next;
      WEIR_TRY(const auto own,
               is_from_state ? std::vector{std::move(names[next])} : find_names(*work.state, {&c.id, 1}));
      WEIR_TRY(const auto path, work.add(contents.back(), c, own[0], is_from_state));
      key_starts.push_back(keys.append(packing_order_key(c, path)).size());
    }
    return {};
  }));
  std::ranges::sort(contents, {}, &content_blocks::root); // the order of the block index
  for (auto& c : contents)
    if (is_one_leaf(c.root)) {
      WEIR_CHECK(go_on());
      const auto size = shelf_.blocks().size_of(c.root);
      if (!size)
        return is_lack(size.error()) ? lack_of(c.content, size.error()) : size.error();
      c.blocks[0].size = *size;
    }
  std::ranges::sort(contents, {}, [&](const content_blocks& c) {
    return std::pair{std::string_view{keys}.substr(0, key_starts[c.number + 1]).substr(key_starts[c.number]), c.number};
  });
  return contents;
}

/// The planner takes contents with one root for twins, and plans the blocks of the first for all of them.
result<std::vector<content_blocks>> piece_packer::list_moved(job& work) const {
  const auto largest = std::ranges::max(moved_->blocks, {}, &planned_block::size).size;
  std::vector<content_blocks> contents;
  for (const auto& c : work.order.contents) {
    // The lister needs only the root, the largest size, and that there may be several parts.
    content_blocks planned{c.id, moved_->blocks[0].id, {{c.cid, largest}, {c.cid, largest}}, c.owner};
    WEIR_TRY(const auto names, find_names(*work.state, {&c.id, 1}));
    WEIR_CHECK(work.add(planned, c, names[0], false));
    planned.names += (moved_->kept.at(c.id).size() + 1) * listed_piece_size; // one more for its root in the header
    planned.blocks = contents.empty() ? moved_->blocks : std::vector<planned_block>{};
    contents.push_back(std::move(planned));
  }
  return contents;
}

result<reused_parts> piece_packer::omit_reused(std::vector<content_blocks>& contents, const job& work) const {
  if (moved_ != nullptr)
    return moved_->kept;
  if (previous_ == nullptr || !work.names)
    return reused_parts{};
  return omit_reused_leaves(contents, *previous_, work.options);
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
    if (auto read = shelf_.blocks().get_hashed(ids, blocks); !read) { // see rehashed_blocks.hpp
      const auto failed = std::ranges::find_if(ids, [this](const cid* id) { return !shelf_.blocks().check(*id); });
      unusable_ = failed != ids.end() ? **failed : cid{};
      return read;
    }
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (rest[i].follows_spacer)
        WEIR_CHECK(car.append(car_spacer_cid(), bytes(car_spacer_zeros)));
      WEIR_CHECK(car.append(*ids[i], blocks[i]));
    }
    rest = rest.subspan(ids.size());
  }
  return s.zero_terminated ? sink(bytes{0}) : status{};
}

result<piece> piece_packer::make_piece(const planned_piece& plan, const written_piece& written, const job& work) const {
  WEIR_TRY(const auto source, domain_.look()->find<bucket>(work.order.bucket));
  piece p;
  p.awaits_approval = work.options.approve_padding && !(source && source->value.allow_padding)
                      && is_mostly_padding(written.payload_size, written.padded_size);
  p.cid = written.id;
  p.padded_size = written.padded_size;
  p.payload_size = written.payload_size;
  p.bucket = work.order.bucket;
  p.segments = static_cast<std::uint32_t>(plan.size());
  p.segment_bytes = plan.size() > 1 ? payload_size_of(plan) : 0;
  p.created_at = domain_.clock->now();
  p.created = domain_.world.wall();
  p.copies = 0;
  std::set<owner_id> owners;
  for (const auto& s : plan)
    for (const auto& part : s.contents) {
      const auto& c = *work.settings[part.number];
      ++p.contents;
      p.copies = std::max(p.copies, c.has_own_terms ? 0 : c.copies);
      p.providers = c.providers;
      p.awaits_approval &= !c.allow_padding;
      owners.insert(c.owner);
    }
  p.root = owners.size() > 1 ? neutral_root() : plan[0].contents[0].root;
  return p;
}

status piece_packer::pack_piece(planned_piece plan, job& work) {
  auto& out = work.out;
  std::vector<segment_source> sources;
  for (auto& s : plan)
    sources.push_back({s.car_size, [this, &s](const auto& sink) { return write_segment(s, sink); }});
  auto unfinished = shelf_.unfinished(work.order.bucket);
  WEIR_TRY(auto written, write_piece_file(unfinished, sources, {work.options.min_piece, work.options.max_piece}));
  out.claims.push_back(shelf_.claim(written.id)); // it may have been here before, and be on its way out
  WEIR_CHECK(index_.add(written.id, index_entries(plan, written)));
  WEIR_CHECK(name_piece_file(unfinished, shelf_.path_of(written.id)));
  if (shelf_.blocks().pack_at(shelf_.path_of(written.id))) // of the file before, which may have been damaged
    WEIR_CHECK(shelf_.put_up(written.id, true));
  shelf_.note_good(written.id, true);
  WEIR_TRY(out.pieces.emplace_back(), make_piece(plan, written, work));
  add_placements(std::move(plan), written, out.placements);
  return {};
}

status piece_packer::pack_encrypted(planned_piece plan, job& work) {
  const auto& car = plan[0];
  written_piece written{.segments = {{.length = car.car_size}}};
  encrypted_pack_order wanted{work.order.bucket,
                              {car.car_size, [this, &car](const auto& sink) { return write_segment(car, sink); }},
                              [&plan, &written] { return index_entries(plan, written); },
                              {},
                              [&work, &car](const byte_sink& sink) { return work.names->write(car, sink); }};
  wanted.placements = {car.contents.size(), [&car](std::size_t i) {
                         const auto& part = car.contents[i];
                         return placement{part.content, part.part, part.parts, {}, 0, 0, car.car_size, part.root};
                       }};
  wanted.may_carry_catalog = moved_ == nullptr; // a part's header cannot say where the other parts are
  carried_names carried;
  wanted.more_names = [&work, &car, &carried](std::uint64_t room) {
    carried = work.names->carry(car, room);
    return std::move(carried.lines);
  };
  const auto& first = *work.settings[car.contents[0].number];
  WEIR_TRY(const bool reduces, is_data_reduction_on(*work.state, domain_.archive.get()));
  if (reduces && first.providers.is_warm() && may_compress_well(car, shelf_.blocks()))
    wanted.compression = [&work, &car, &carried] {
      auto owners = carried.owners;
      for (const auto& part : car.contents)
        owners.insert(work.settings[part.number]->owner);
      return frame_layout_of(car, owners.size() > 1);
    };
  WEIR_TRY(auto pack, write_encrypted_pack(shelf_, index_, *domain_.archive, std::move(wanted), work.options));
  work.end_phase();
  work.out.claims.push_back(std::move(pack.claim));
  written.id = pack.record.cid;
  written.padded_size = pack.record.padded_size;
  written.payload_size = pack.record.payload_size;
  WEIR_TRY(auto made, make_piece(plan, written, work));
  set_envelope(made, envelope_of(pack.record), pack.record.cipher.seed);
  made.uncompressed_size = pack.record.uncompressed_size;
  made.catalog = pack.record.catalog;
  made.names = work.names->origin_of(car);
  made.names.carried = std::move(carried.ranges);
  work.out.pieces.push_back(std::move(made));
  add_placements(std::move(plan), written, work.out.placements);
  return {};
}

result<built_pieces> piece_packer::pack_parts(const build_pieces& order, const moved_parts& moved,
                                              const piece_options& options) {
  moved_ = &moved;
  auto built = pack(order, options);
  moved_ = nullptr;
  return built;
}

// A member borrows nothing for a content that it holds, and may hand that copy over to others during the packing.
result<built_pieces> piece_packer::pack(const build_pieces& order, const piece_options& options) {
  constexpr int max_attempts_in_cluster = 3;
  auto built = pack_once(order, options);
  for (int attempt = 1; domain_.cluster && attempt < max_attempts_in_cluster && !built && is_lack(built.error());
       ++attempt)
    built = pack_once(order, options);
  return built;
}

result<built_pieces> piece_packer::pack_once(const build_pieces& order, const piece_options& options) {
  const bool encrypt = std::ranges::any_of(order.contents, needs_encryption);
  if (encrypt && !std::ranges::all_of(order.contents, needs_encryption))
    return fail(errc::internal, "Encrypted and plain contents cannot share a piece.", order.bucket.value);
  if (encrypt && !domain_.archive)
    return fail(errc::precondition, "Encryption needs the node's seed, and there is none.");
  cluster::temporary_blocks from_members{domain_, shelf_.ledger()};
  job work{order, options, from_members};
  work.now = domain_.clock->now();
  if (encrypt) {
    auto spool = shelf_.unfinished(bucket_id{order.bucket.value + ".names"});
    WEIR_TRY(work.names, name_lister::create(domain_, order.bucket, std::move(spool)));
  }
  work.state = encrypt ? work.names->state() : domain_.look();
  work.end_phase();
  WEIR_TRY(auto contents, moved_ != nullptr ? list_moved(work) : list_all(work));
  WEIR_TRY(auto reused, omit_reused(contents, work));
  work.end_phase();
  work.out.refused = encrypt ? too_large_to_encrypt(contents, options) : too_large_of(contents, options);
  if (!work.out.refused.empty())
    return std::move(work.out);
  std::vector<planned_piece> plans;
  for (auto& together : work.split_by_copies(std::move(contents))) {
    WEIR_TRY(auto plan, work.plan(std::move(together)));
    std::ranges::move(plan, std::back_inserter(plans));
  }
  if (moved_ != nullptr && plans.size() == 1)
    set_roots(plans[0][0], moved_->roots);
  if (!reused.empty()) {
    number_reused_parts(plans, reused);
    work.names->set_reused(reused);
  }
  work.end_phase();
  std::uint64_t total = 0;
  for (const auto& p : plans)
    total += payload_size_of(p);
  // The records of the contents have grown since they were admitted, and so has the room that is set aside for them.
  total -= std::min(total, disk_account::packing_allowance + work.settings.size() * packing_allowance_per_content);
  WEIR_TRY(const auto room,
           shelf_.ledger().disk().reserve(disk_use::packing, total, {shelf_.unfinished(order.bucket)}));
  work.out.claims.push_back(room); // until the pieces are recorded
  std::uint64_t written = 0;
  for (auto& p : plans) {
    written += payload_size_of(p);
    if (const auto packed = encrypt ? pack_encrypted(std::move(p), work) : pack_piece(std::move(p), work); !packed)
      return moved_ != nullptr ? packed.error() : blame(work, packed.error());
    room->set_written(written);
  }
  WEIR_CHECK(work.add_reused(reused));
  crash_point("piece.before_record");
  return std::move(work.out);
}

} // namespace weir
