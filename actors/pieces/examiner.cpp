#include "actors/pieces/examiner.hpp"

#include "actors/member_copies/piece_copies.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/other_bytes.hpp"
#include "actors/pieces/salvage.hpp"
#include "actors/support/commit_steps.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"

#include <algorithm>
#include <map>

#include <fcntl.h>

namespace weir {

using records::fact;

namespace {

/// Where each segment lies, in their order. Fewer than the piece has when one is of nobody who is known.
result<std::map<std::uint32_t, placement>> segments_in(const records::reader& state, const cid& id) {
  std::map<std::uint32_t, placement> found;
  WEIR_TRY(auto keys, state.keys<records::piece_contents>(id));
  for (auto& key : keys) {
    WEIR_TRY(auto at, state.find<placement>({std::get<1>(key), std::get<2>(key)}));
    if (at)
      found.emplace(at->value.segment, at->value);
  }
  return found;
}

struct examiner_state {
  explicit examiner_state(examiner_actor::pointer self) : self{self} {}

  result<bool> examine(const cid& id) {
    auto state = d.look();
    WEIR_TRY(auto p, state->get<piece>(id));
    const bool lost = !shelf->has_whole(p.value); // which was told
    auto good = lost ? std::optional{false} : shelf->known_good(id);
    if (!good) {
      salvaged.erase(id);
      reported.erase(id);
      WEIR_TRY(good, read_through(*state, p.value));
      shelf->note_good(id, good);
    }
    if (*good)
      return true;
    if (!lost && cluster::is_held_elsewhere(d, id))
      return false;
    WEIR_TRY(bool nobody, is_with_nobody(*state, id));
    if (nobody)
      WEIR_CHECK(salvage(*state, id));
    if (!nobody && !lost)
      WEIR_CHECK(report_if_only_copy(*state, id));
    if (nobody && !lost)
      return fail(errc::corrupt, "The local piece file is partly damaged, and no provider has a copy.",
                  shelf->path_of(id).string());
    return false;
  }

  result<bool> read_through(const records::reader& state, const piece& p) {
    WEIR_TRY(bool good, is_piece(
                            shelf->path_for(p), p, [this] { return go_on(); }, piece_keys_of(d)));
    if (good)
      return true;
    say_damaged(p.cid);
    return p.encrypted ? result<bool>{false} : write_anew(state, p); // a pack has nothing between its blocks
  }

  /// Tells the transfer monitor that the deals which wait for a download cannot succeed.
  status report_if_only_copy(const records::reader& state, const cid& id) {
    WEIR_TRY(const auto deals, deals_of_piece(state, id));
    const auto is_held = [](const deal& x) { return is_good(x.state) && !awaits_bytes(x); };
    if (std::ranges::any_of(deals, is_held) || !reported.insert(id).second)
      return {};
    auto build = [said = std::make_shared<bool>(false), id](const records::reader&) -> result<transaction_builder> {
      transaction_builder t;
      if (!std::exchange(*said, true))
        t.say(event_kind::store_damaged, id.text(), {},
              {fact("message", std::string{"A piece file is damaged, and no provider has a copy."}),
               fact("onlyCopy", true)});
      return t;
    };
    d.commits.commit_or_report(self, "cannot report the damage of a piece's only copy", build);
    return {};
  }

  /// Every retry of the deal maker asks for this, so a piece that no content could leave is read only once a day.
  status salvage(const records::reader& state, const cid& id) {
    if (const auto last = salvaged.find(id); last != salvaged.end() && d.clock->now() - last->second < epochs_per_day)
      return {};
    const auto move = shelf->begin_move(id);
    WEIR_TRY(auto whole, hold_whole(*shelf, state, id, [this] { return go_on(); }));
    salvaged[id] = d.clock->now();
    if (whole.empty())
      return {};
    spdlog::warn("piece {}: no provider has a copy; repacking {} of its contents", id.text(), whole.size());
    auto step = [this, id, whole = std::move(whole)](const records::reader& newest, bool& more) {
      return take_out(newest, id, whole, d.clock->now(), d.world.wall(), more);
    };
    commit_steps(self, d.commits, step, [this, id, move](const status& s) {
      salvaged.erase(id); // a deal that was proposed meanwhile keeps the contents in the piece, and then fails
      d.commits.report("cannot repack the contents of a damaged piece", s);
    });
    return {};
  }

  status go_on() const {
    return d.stopping->load() ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
  }

  void say_damaged(const cid& id) {
    auto file = shelf->path_of(id).string();
    spdlog::error("piece {}: its file is damaged: {}", id.text(), file);
    shelf->note_damage(id, d.clock->now());
    auto said = std::make_shared<bool>(false);
    auto build = [this, said, id, file](const records::reader& newest) -> result<transaction_builder> {
      if (std::exchange(*said, true))
        return transaction_builder{};
      WEIR_TRY(auto t, forgive_providers(newest, id, d.clock->now()));
      t.say(event_kind::store_damaged, id.text(), {},
            {fact("message", std::string{"A piece file is damaged."}), fact("file", file)});
      return t;
    };
    d.commits.commit_or_report(self, "cannot report a damaged piece", build);
  }

  /// Out of its segments as they are: helps when the damage is not in one of them.
  result<bool> write_anew(const records::reader& state, const piece& p) {
    auto file = shelf->path_of(p.cid);
    WEIR_TRY(auto segments, segments_in(state, p.cid));
    if (segments.empty() || segments.size() != p.segments)
      return false;
    WEIR_TRY(auto old, open_descriptor(file, O_RDONLY));
    std::vector<segment_source> sources;
    for (auto& entry : segments)
      sources.push_back({entry.second.length, [this, &old, &file, at = entry.second](const byte_sink& sink) {
                           return copy(old.get(), file, at, sink);
                         }});
    auto fresh = file.string() + ".fetch-anew"; // as downloads: what a crash leaves of it is swept
    auto written = write_piece_file(fresh, sources, {p.padded_size, p.padded_size});
    if (!written && written.error().code != errc::too_large && written.error().code != errc::changed)
      return written.error();
    if (!written || written->id != p.cid) {
      WEIR_CHECK(remove_file(fresh));
      return false;
    }
    WEIR_CHECK(name_piece_file(fresh, file));
    spdlog::info("piece {}: its file was rebuilt", p.cid.text());
    if (!datasets::is_unindexed_piece(state, p.cid))
      WEIR_CHECK(shelf->put_up(p.cid, true));
    return true;
  }

  status copy(int from, const std::filesystem::path& file, const placement& at, const byte_sink& sink) const {
    bytes buffer(std::size_t{1} << 20);
    for (std::uint64_t done = 0; done < at.length;) {
      WEIR_CHECK(go_on());
      auto part = std::span{buffer}.first(std::min<std::uint64_t>(buffer.size(), at.length - done));
      WEIR_TRY(auto got, read_at(from, part, at.offset + done, file));
      if (got != part.size())
        return fail(errc::changed, "The piece file is truncated.", file.string());
      WEIR_CHECK(sink(part));
      done += got;
    }
    return {};
  }

  static constexpr const char* name = "piece_examiner";
  examiner_actor::pointer self;
  domain d;
  std::shared_ptr<piece_shelf> shelf;
  std::map<cid, epoch> salvaged; ///< when the last attempt began
  std::set<cid> reported;
};

examiner_actor::behavior_type examiner(self_of<examiner_actor, examiner_state> self, domain d,
                                       std::shared_ptr<piece_shelf> shelf) {
  prepare(self);
  self->state.d = std::move(d);
  self->state.shelf = std::move(shelf);
  return {[self](atom::start, const cid& id) { return reply(self->state.examine(id)); }};
}

} // namespace

examiner_actor spawn_examiner(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf) {
  if (d.detach)
    return system.spawn<caf::detached>(examiner, std::move(d), std::move(shelf));
  return system.spawn(examiner, std::move(d), std::move(shelf));
}

} // namespace weir
