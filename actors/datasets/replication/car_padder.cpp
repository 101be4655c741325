#include "actors/datasets/replication/car_padder.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/datasets/car_supplier.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/lifecycle/piece_move.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/support/prepare.hpp"
#include "storage/encrypted/piece_writer.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_file.hpp"
#include "storage/support/file.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include <algorithm>

#include <fcntl.h>

namespace weir::datasets {

namespace padding {

/// Updates what else names the piece: the data set's generations, and the replication's list of pieces.
status rename_piece(const records::reader& state, const content& c, const cid& old, const piece& padded,
                    transaction_builder& t) {
  WEIR_TRY(const auto mark, state.get<dataset_content>(c.id));
  const auto update = [&](const stored<generation>& g) {
    if (g.value.content != c.id)
      return;
    auto after = g.value;
    after.piece = padded.cid;
    after.piece_size = padded.padded_size;
    t.update(g, after);
  };
  WEIR_CHECK(state.each<generation>(update, {records::encode_prefix(mark.value.dataset), {}}));
  WEIR_TRY(auto limits, limits_of(state, replication_of(c.terms.round)));
  if (!std::ranges::binary_search(limits.pieces, old))
    return {};
  std::ranges::replace(limits.pieces, old, padded.cid);
  return set_limits(state, std::move(limits), t);
}

result<transaction_builder> move_car(const records::reader& state, const content_id& id, const cid& old_id,
                                     const piece& padded) {
  transaction_builder t;
  WEIR_TRY(const auto old, state.get<piece>(old_id));
  WEIR_TRY(const auto c, state.get<content>(id));
  WEIR_TRY(const auto deals, deals_of_piece(state, old_id));
  const auto is_live = [&id](const deal& d) { return d.content == id && is_good(d.state); };
  if (c.value.state == content_state::removed || std::ranges::any_of(deals, is_live))
    return t;
  if (old.value.local && !padded.local) // the old file goes, and nobody has read the source
    return t;
  piece_move move{state, t};
  WEIR_CHECK(move.place_in_padded(c.value, old_id, padded.cid));
  if (t.empty())
    return t;
  WEIR_CHECK(move.finish({&padded, 1}));
  WEIR_CHECK(rename_piece(state, c.value, old_id, padded, t));
  auto closed = c.value;
  closed.terms.open = false; // the replicator opens them again, once the larger file is where providers download it
  t.update(c, closed);
  return t;
}

struct car_padder {
  domain d;
  std::shared_ptr<piece_shelf> shelf;

  /// Copies the CAR, and checks the copy against the new piece CID.
  status copy(const piece& from, const piece& to, const std::filesystem::path& file) const {
    const auto source = shelf->path_of(from.cid);
    WEIR_TRY(const auto in, open_descriptor(source, O_RDONLY));
    WEIR_TRY(const auto out, open_descriptor(file, O_WRONLY | O_CREAT | O_TRUNC));
    commp_stream commp;
    for (bytes buffer; commp.size() < from.payload_size;) {
      if (*d.stopping)
        return fail(errc::cancelled, "The node is stopping.");
      buffer.resize(std::min<std::uint64_t>(4 << 20, from.payload_size - commp.size()));
      WEIR_TRY(const auto got, read_at(in.get(), buffer, commp.size(), source));
      if (got == 0)
        break;
      commp.update(bytes_view{buffer}.first(got));
      WEIR_CHECK(write_all(out.get(), bytes_view{buffer}.first(got), file));
    }
    if (piece_cid_v1(extended_to(commp.finish(), to.padded_size).root) != to.cid)
      return fail(errc::corrupt, "The CAR's file is damaged. Run `weir store check --repair`.", from.cid.text());
    WEIR_CHECK(cut_file(out.get(), to.unpadded_size(), file));
    WEIR_CHECK(sync_file(out.get(), file));
    return name_piece_file(file, shelf->path_of(to.cid));
  }

  /// The outer CAR stays as it is, so the padded piece has the same plain CAR.
  status copy_encrypted(const piece& from, const piece& to, const std::filesystem::path& file) const {
    const auto check = [this] {
      return *d.stopping ? status{fail(errc::cancelled, "The node is stopping.")} : status{};
    };
    WEIR_TRY(auto in, encrypted::open_range_reader(shelf->path_for(from)));
    WEIR_TRY(const auto out, open_descriptor(file, O_WRONLY | O_CREAT | O_TRUNC));
    WEIR_CHECK(encrypted::source_of(std::move(in), from.file_size()).produce([&](bytes_view data) -> status {
      WEIR_CHECK(check());
      return write_all(out.get(), data, file);
    }));
    WEIR_CHECK(sync_file(out.get(), file));
    WEIR_TRY(const bool matches, is_piece(file, to, check, piece_keys_of(d)));
    if (!matches)
      return fail(errc::corrupt, "The CAR's file is damaged. Run `weir store check --repair`.", from.cid.text());
    return name_piece_file(file, shelf->path_for(to));
  }

  /// `claim` keeps the new file until its record is committed.
  result<piece> pad(const cid& id, const content_id& own, std::uint64_t size,
                    std::shared_ptr<const void>& claim) const {
    const auto state = d.look();
    WEIR_TRY(const auto old, state->get<piece>(id));
    WEIR_TRY(const auto mark, state->get<dataset_content>(own));
    WEIR_TRY(const auto root, piece_root(id));
    auto padded = old.value;
    padded.cid = piece_cid_v1(extended_to({root, old.value.padded_size, old.value.payload_size}, size).root);
    padded.padded_size = size;
    padded.state = piece_state::built;
    padded.awaits_approval = false;
    padded.problem = {};
    WEIR_TRY(const bool has_source, has_car_source(*state, id));
    if (!padded.local && has_source)
      return padded;
    claim = shelf->claim(padded.cid);
    const auto file = unfinished_car_path(*shelf);
    const auto copy_size = padded.encrypted ? old.value.file_size() : old.value.payload_size;
    WEIR_TRY(const auto room, shelf->ledger().disk().reserve(disk_use::copy, copy_size, {file}));
    const auto copied = padded.encrypted ? copy_encrypted(old.value, padded, file) : copy(old.value, padded, file);
    if (!copied) {
      (void)remove_file(file);
      return copied.error();
    }
    padded.local = true;
    shelf->note_good(padded.cid, true);
    if (mark.value.is_index)
      WEIR_CHECK(shelf->put_up(padded.cid));
    return padded;
  }
};

car_padder_actor::behavior_type run(car_padder_actor::pointer self, std::shared_ptr<car_padder> padder) {
  prepare(self);
  return {[self, padder](atom::start, const cid& id, const std::string& own, std::uint64_t size) {
    auto promise = self->make_response_promise<bool>();
    std::shared_ptr<const void> claim;
    const auto padded = padder->pad(id, content_id{own}, size, claim);
    if (!padded) {
      promise.deliver(to_caf(padded.error()));
      return promise;
    }
    const auto moved = std::make_shared<bool>(false);
    const auto build = [id, own, moved, made = *padded](const records::reader& newest) {
      auto t = move_car(newest, content_id{own}, id, made);
      *moved = *moved || (t && !t->empty());
      return t;
    };
    padder->d.commits.commit(self, build, [promise, moved, claim](const status& s) mutable {
      s ? promise.deliver(*moved) : promise.deliver(to_caf(s.error()));
    });
    return promise;
  }};
}

} // namespace padding

car_padder_actor spawn_car_padder(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf) {
  const bool detach = d.detach;
  auto padder = std::make_shared<padding::car_padder>(padding::car_padder{std::move(d), std::move(shelf)});
  if (detach)
    return system.spawn<caf::detached>(padding::run, std::move(padder));
  return system.spawn(padding::run, std::move(padder));
}

} // namespace weir::datasets
