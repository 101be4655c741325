#include "actors/recovery/rebuild/remote_pieces.hpp"

#include "actors/model/catalog/catalog_hooks.hpp"
#include "actors/recovery/rebuild/deal_search.hpp"
#include "actors/recovery/rebuild/piece_listing.hpp"
#include "messages/types/varint.hpp"
#include "storage/car/car_header.hpp"
#include "storage/encrypted/piece_reader.hpp"
#include "storage/encrypted/plain_car.hpp"
#include "storage/pieces/commp.hpp"
#include "storage/pieces/piece_cid.hpp"

#include <algorithm>
#include <thread>

namespace weir::recovery {

namespace {

const encrypted::attachment_entry* find_attachment_of(const remote_piece& p, encrypted::attachment_kind kind) {
  const auto& entries = p.directory.entries;
  const auto found = std::ranges::find(entries, kind, &encrypted::attachment_entry::kind);
  return found == entries.end() ? nullptr : &*found;
}

/// A warm copy as far as reading the piece is concerned. The order of its set stands in for the order of deal ids.
chain_deal stand_in_for(const cid& piece_id, const listed_copy& copy, epoch head) {
  chain_deal made;
  made.piece = piece_id;
  made.padded_size = copy.padded_size;
  made.provider = copy.in->set.provider_account.to_filecoin();
  made.start = made.sector_start = head;
  made.sector = copy.stored.id;
  return made;
}

result<cid> first_root_of(bytes_view rest, const remote_piece& p) {
  const auto size = take_varint(rest).value_or(0);
  if (size > rest.size() && size <= max_car_header) // only a plain piece has so many roots, and none is its label
    return p.id;
  WEIR_TRY(const auto roots, decode_car_header(rest.first(std::min<std::uint64_t>(size, rest.size()))));
  if (roots.empty())
    return fail(errc::malformed, "The piece's CAR has no root.");
  return roots.front();
}

/// Downloads the piece. The root is taken from the same bytes that are verified.
result<cid> read_verified_root(const encrypted::range_reader& outer, const remote_piece& p) {
  constexpr std::uint64_t slice_size = 4 << 20;
  bytes front(encrypted::max_front_size(p.padded_size));
  WEIR_CHECK(outer(0, front));
  commp_stream hashed;
  hashed.update(front);
  for (bytes slice; hashed.size() < p.unpadded_size(); hashed.update(slice)) {
    slice.resize(std::min(slice_size, p.unpadded_size() - hashed.size()));
    WEIR_CHECK(outer(hashed.size(), slice));
  }
  if (piece_cid_v1(hashed.finish().root) != p.id)
    return fail(errc::corrupt, "Its bytes do not match the piece CID.");
  return first_root_of(front, p);
}

} // namespace

bool remote_pieces::set_keys(std::vector<seed_keys> keys) {
  if (keys.size() <= keys_.size())
    return false;
  keys_ = std::move(keys);
  return true;
}

status remote_pieces::check_network(const part_header& header) const {
  if (from_.has_chain && !header.network.empty() && header.network != from_.network)
    return fail(errc::wrong_network, "The catalog belongs to another network than the chain node.", from_.network,
                header.network);
  return {};
}

status remote_pieces::add_vault(const found_vault& vault) {
  chain_deal stand_in;
  stand_in.provider = vault.source;
  stand_in.start = stand_in.sector_start = from_.head;
  providers_.add_vault(vault.source);
  for (const auto& [id, file] : vault.pieces)
    pieces_.try_emplace(id, remote_piece{id, file.padded_size}).first->second.deals.push_back(stand_in);
  for (const auto& part : vault.chain) {
    if (!part.header)
      continue;
    WEIR_CHECK(check_network(*part.header));
    remote_piece made{vault.id_of(part.file), 0, {stand_in}};
    made.part = part.header->part;
    made.has_current_key = true;
    made.vault = &vault;
    made.vault_part = &part;
    vault_parts_.try_emplace(made.id, made);
  }
  return {};
}

std::vector<remote_piece*> remote_pieces::carriers() {
  std::vector<remote_piece*> found;
  for (auto* each : {&pieces_, &vault_parts_})
    for (auto& [id, p] : *each)
      if (p.part.exists()
          && (p.vault != nullptr || !p.is_only_in_vaults() || is_covered_by_vaults(p.part, from_.vaults)))
        found.push_back(&p);
  return found;
}

status remote_pieces::probe(const deal_search& search) {
  for (auto& [id, p] : pieces_)
    p.deals.clear();
  for (const auto& [id, d] : search.deals()) {
    if (!is_live(d, from_) || !valid_piece_size(d.padded_size))
      continue;
    WEIR_CHECK(providers_.add(d.provider));
    auto& p = pieces_.try_emplace(d.piece, remote_piece{d.piece, d.padded_size}).first->second;
    if (d.padded_size == p.padded_size)
      p.deals.push_back(d);
  }
  for (const auto& [id, copies] : search.warm_copies())
    for (const auto& copy : copies) {
      auto& p = pieces_.try_emplace(id, remote_piece{id, copy.padded_size}).first->second;
      providers_.add_warm(id, copy);
      p.deals.push_back(stand_in_for(id, copy, from_.head));
    }
  for (const auto& vault : from_.vaults)
    WEIR_CHECK(add_vault(vault));
  std::erase_if(pieces_, [](const auto& entry) { return entry.second.deals.empty(); }); // in the sets of another node
  std::vector<remote_piece*> unread;
  for (auto& [id, p] : pieces_) {
    const bool is_settled = p.part.exists() || (p.kind == piece_kind::encrypted && p.problem.empty());
    const bool keys_may_help = p.kind != piece_kind::plain && p.tried_keys < keys_.size();
    if (is_settled || (p.tried_deals == p.deals.size() && !keys_may_help))
      continue;
    unread.push_back(&p);
  }
  return for_each("Reading piece", unread, [this](remote_piece& p) { return probe_piece(p); });
}

status remote_pieces::for_each(const std::string& action, const std::vector<remote_piece*>& pieces,
                               const std::function<status(remote_piece&)>& work, std::size_t max_threads) {
  std::mutex mutex;
  std::size_t next = 0;
  status outcome;
  const auto take_pieces = [&] {
    for (std::unique_lock lock{mutex}; outcome && next < pieces.size();) {
      auto& p = *pieces[next++];
      from_.progress(action + " " + std::to_string(next) + " of " + std::to_string(pieces.size()));
      lock.unlock();
      const auto done = work(p);
      lock.lock();
      outcome = outcome ? done : outcome;
    }
  };
  std::vector<std::jthread> threads;
  while (threads.size() < std::min(max_threads, pieces.size()))
    threads.emplace_back(take_pieces);
  threads.clear(); // joins them
  return outcome;
}

result<bool> remote_pieces::verify_warm_roots(const records::reader& catalog) {
  std::map<cid, std::set<cid>> pieces_by_root;
  for (const auto& [id, p] : pieces_)
    pieces_by_root[p.root].insert(id);
  WEIR_CHECK(catalog.each<piece>([&](const records::stored<piece>& known) {
    if (const auto same = pieces_by_root.find(known.value.root); same != pieces_by_root.end())
      same->second.insert(known.value.cid);
  }));
  std::vector<remote_piece*> unconfirmed;
  for (auto& [id, p] : pieces_) {
    if (!p.has_only_warm_copies() || p.root.empty() || p.needs_download)
      continue;
    WEIR_TRY(const auto known, catalog.find<piece>(id));
    // The label of a plain piece need not be the first root of its CAR.
    const bool is_confirmed =
        known && (known->value.root == p.root || (!known->value.encrypted && p.kind == piece_kind::plain));
    if (is_confirmed || (!known && p.root_witnesses > 1 && pieces_by_root[p.root].size() == 1))
      continue;
    unconfirmed.push_back(&p);
  }
  std::atomic<bool> has_changed = false;
  const auto verify = [&](remote_piece& p) -> status {
    remote_piece verified{p.id, p.padded_size, p.deals};
    verified.needs_download = true;
    WEIR_CHECK(probe_piece(verified));
    if (verified.root != p.root || verified.part.exists() != p.part.exists())
      has_changed = true;
    p = std::move(verified);
    return {};
  };
  constexpr std::size_t max_downloads = 8;
  WEIR_CHECK(for_each("Verifying piece", unconfirmed, verify, max_downloads));
  return has_changed.load();
}

status remote_pieces::probe_piece(remote_piece& p) {
  p.tried_deals = p.deals.size();
  p.tried_keys = keys_.size();
  p.kind = piece_kind::unreadable;
  p.list_problem.clear();
  std::set<std::string> labels;
  for (const auto& d : p.deals)
    if (d.id != deal_id{} && p.kind != piece_kind::encrypted && labels.insert(d.label).second)
      read_front(p, cid::parse(d.label).value_or({}));
  if (labels.empty()) {
    const auto fronts = read_all_fronts(p);
    if (const auto root = find_warm_root(p, fronts); !root.empty())
      read_front(p, root, fronts);
  }
  if (p.kind != piece_kind::encrypted)
    return {};
  const auto directory = find_directory(p);
  p.problem = directory || directory.error().code == errc::not_found ? "" : directory.error().message;
  p.directory = directory.value_or({p.plain_size(), {}});
  const auto* entry = find_attachment_of(p, encrypted::attachment_kind::catalog);
  if (entry == nullptr)
    return {};
  const auto header = read_header(p);
  if (!header)
    return header.error().code == errc::unreachable ? status{} : header.error();
  WEIR_CHECK(check_network(*header));
  p.part = header->part;
  p.part.size = entry->size;
  return {};
}

result<encrypted::attachment_directory> remote_pieces::find_directory(remote_piece& p) {
  p.frames.reset();
  WEIR_TRY(const auto pack, open_plain(p));
  WEIR_TRY(p.frames, encrypted::find_seek_table(pack, p.envelope.plain_size));
  return encrypted::read_directory(encrypted::plain_car_reader(pack, p.frames), p.plain_size());
}

/// Providers that are down are asked only if no other has sent the start of a CAR.
std::vector<retrieved_range> remote_pieces::read_all_fronts(remote_piece& p) {
  std::array<std::vector<piece_range>, 2> rounds;
  for (const auto& from : providers_.endpoints(p.deals))
    rounds[providers_.is_down(from.provider) ? 1 : 0].push_back(
        {p.id, 0, encrypted::max_front_size(p.padded_size), {}, {}, {from}});
  std::vector<retrieved_range> fronts;
  for (const auto& ranges : rounds) {
    for (const auto& front : providers_.read_all(ranges))
      if (front)
        fronts.push_back(*front);
      else if (fronts.empty())
        p.problem = front.error().message;
    if (std::ranges::any_of(fronts, [&](const auto& front) { return first_root_of(*front.data, p).ok(); }))
      break;
  }
  return fronts;
}

/// A warm copy has no label, so its providers are asked for the root. If they disagree, the piece CID decides. Empty if
/// no root was found.
cid remote_pieces::find_warm_root(remote_piece& p, std::span<const retrieved_range> fronts) {
  std::vector<std::pair<cid, address>> claims;
  for (const auto& [front, id] : fronts) {
    if (const auto root = first_root_of(*front, p))
      claims.emplace_back(*root, id);
    else
      p.problem = providers_.blame(id, root.error()).message;
  }
  p.root_witnesses = claims.size();
  p.needs_download = p.needs_download
                     || std::ranges::any_of(claims, [&](const auto& claim) { return claim.first != claims[0].first; });
  for (const auto& [claimed, id] : claims) {
    const auto root = p.needs_download ? read_verified_root(providers_.reader(id, p.id), p) : result<cid>{claimed};
    p.problem = root ? std::string{} : providers_.blame(id, root.error()).message;
    if (root)
      return *root;
  }
  return {};
}

status remote_pieces::open_front(remote_piece& p, const cid& label, bytes_view front) const {
  auto why = fail(errc::forbidden);
  for (auto keys = keys_.begin(); keys != keys_.end() && why.code == errc::forbidden; ++keys) {
    const auto opened = encrypted::piece_reader::open(front, {&keys->pieces, 1}, label);
    if (opened) {
      p.kind = piece_kind::encrypted;
      p.root = label;
      p.seed = keys->seed;
      p.envelope = opened->envelope();
      p.opened = *opened;
      return {};
    }
    why = opened.error();
  }
  return why;
}

/// A provider could hide a part of the catalog by sending any other bytes, so a piece counts as plain only if its
/// front has the label, and after every provider was asked. The label of an aggregate can be in any of its segments.
void remote_pieces::read_front(remote_piece& p, const cid& label, std::vector<retrieved_range> fronts) {
  if (p.root.empty())
    p.root = label;
  if (label.empty() || label.codec() != codec::dag_pb) {
    p.kind = piece_kind::plain;
    return;
  }
  if (fronts.empty()) {
    const auto verify = [&](bytes_view front, const address&) {
      const auto opened = open_front(p, label, front);
      return opened || opened.error().code == errc::corrupt ? opened : status{};
    };
    const auto first =
        providers_.read({p.id, 0, encrypted::max_front_size(p.padded_size), verify, {}, providers_.endpoints(p.deals)});
    if (!first)
      p.problem = first.error().message;
    else if (p.kind != piece_kind::encrypted)
      fronts = read_all_fronts(p);
  }
  for (const auto& [front, id] : fronts) {
    const auto opened = open_front(p, label, *front);
    if (opened)
      return;
    const auto& why = opened.error();
    if (why.code == errc::forbidden) {
      p.kind = piece_kind::foreign;
      p.problem = "It is encrypted with the key of another seed.";
    } else if (why.code == errc::unsupported && !std::ranges::search(*front, label.data()).empty()) {
      p.kind = p.kind == piece_kind::unreadable ? piece_kind::plain : p.kind;
    } else if (why.code == errc::unsupported && is_aggregate(providers_.reader(id, p.id), p)) {
      p.kind = piece_kind::plain;
      return;
    } else if (auto blamed = providers_.blame(id, why); p.kind == piece_kind::unreadable) {
      p.problem = std::move(blamed.message);
    }
  }
}

result<encrypted::range_reader> remote_pieces::open_plain(const remote_piece& p) {
  if (!p.opened)
    return fail(errc::unreachable, p.problem);
  return encrypted::plain_car_reader(providers_.plain(p.id, *p.opened, providers_.endpoints(p.deals)), p.frames);
}

status remote_pieces::read_with(const remote_piece& p, std::span<const seed_keys> keys, const part_visitor& visitor) {
  std::vector<age::identity> identities;
  for (const auto& each : keys)
    identities.push_back(each.catalog);
  if (p.vault != nullptr)
    return vaults::read_vault_part(*p.vault->store, p.vault_part->file, identities, visitor);
  WEIR_TRY(const auto plain, open_plain(p));
  const auto produce = [&](const byte_sink& out) {
    return encrypted::read_attachment(plain, *find_attachment_of(p, encrypted::attachment_kind::catalog), out);
  };
  return read_part(produce, identities, visitor);
}

status remote_pieces::read(remote_piece& p, const part_visitor& visitor) {
  auto outcome = read_with(p, std::span{keys_}.first(1), visitor);
  p.has_current_key = outcome || outcome.error().code != errc::forbidden;
  if (!p.has_current_key && keys_.size() > 1)
    outcome = read_with(p, std::span{keys_}.subspan(1), visitor);
  const auto code = outcome ? errc::none : outcome.error().code;
  if (code != errc::unreachable && code != errc::forbidden && code != errc::corrupt && code != errc::malformed)
    return outcome;
  p.part = {};
  p.problem = "Its part of the catalog cannot be read: " + outcome.error().message;
  return fail(errc::unreachable, p.problem, p.id.text());
}

result<part_header> remote_pieces::read_header(remote_piece& p) {
  if (p.vault != nullptr)
    return p.vault_part->header.value();
  std::optional<part_header> found;
  part_visitor visitor;
  visitor.header = [&found](const part_header& header) -> status {
    found = header;
    return fail(errc::cancelled);
  };
  const auto outcome = read(p, visitor);
  if (found)
    return *std::move(found);
  return outcome ? fail(errc::internal, "A part of the catalog has no header.") : outcome.error();
}

status remote_pieces::read_list(const remote_piece& p, const encrypted::name_list_visitor& visitor) {
  WEIR_TRY(const auto plain, open_plain(p));
  const auto produce = [&](const byte_sink& out) {
    return encrypted::read_attachment(plain, *find_attachment_of(p, encrypted::attachment_kind::name_list), out);
  };
  return encrypted::read_name_list(produce, {&std::ranges::find(keys_, p.seed, &seed_keys::seed)->catalog, 1}, visitor);
}

void remote_pieces::probe_lists(const std::vector<remote_piece*>& pieces) {
  std::ignore = for_each("Reading the name list of piece", pieces, [this](remote_piece& p) {
    probe_list(p);
    return status{};
  });
}

void remote_pieces::probe_list(remote_piece& p) {
  if (p.list || !p.list_problem.empty() || find_attachment_of(p, encrypted::attachment_kind::name_list) == nullptr)
    return;
  piece_list found;
  encrypted::name_list_visitor visitor;
  visitor.header = [&found](const encrypted::name_list_header& header) {
    found = {header};
    return status{};
  };
  visitor.content = [&found](const encrypted::listed_content& listed) {
    if (listed.record.owner != catalog_owner) {
      found.added_at = std::max(found.added_at, listed.record.created_at);
      found.added = std::max(found.added, listed.record.created);
    }
    return status{};
  };
  const auto outcome = read_list(p, visitor);
  found.has_current_key = p.seed == current_keys().seed;
  if (outcome)
    p.list = std::move(found);
  else
    p.list_problem = "Its name list cannot be used: " + outcome.error().message;
}

} // namespace weir::recovery
