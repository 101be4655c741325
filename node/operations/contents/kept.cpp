#include "node/operations/contents/kept.hpp"

#include "actors/content/pins.hpp"
#include "actors/content/unverified.hpp"
#include "actors/retrieval/block_search.hpp"
#include "messages/actors/block_reads.hpp"
#include "node/operations/ffs/cids.hpp"
#include "storage/hash/cid_names.hpp"

namespace weir::api {

namespace {

/// A content of the caller's: local ones first, and unverified ones last.
result<std::optional<content>> content_of(const caller& who, const records::reader& r, const std::vector<cid>& names) {
  std::optional<content> best;
  for (const auto& name : names) {
    WEIR_TRY(auto keys, r.keys<records::cid_contents>(name));
    for (const auto& key : keys) {
      WEIR_TRY(auto found, r.find<content>(std::get<1>(key)));
      bool theirs = found && who.sees(found->value.owner) && found->value.state != content_state::removed;
      if (theirs && (!best || best->unverified || (found->value.local && !best->local)))
        best = std::move(found->value);
    }
  }
  return best;
}

result<std::optional<kept_dag>> pinned(const context& c, const std::vector<cid>& names) {
  for (const auto& name : names) {
    WEIR_TRY(auto p, find_pin(*c.node->commits.records, pins_as(c.who.owner), name));
    if (p)
      return std::optional{kept_dag{{p->owner, {}, {}, {}, name}, p->name.empty() ? name.text() : p->name}};
  }
  return std::optional<kept_dag>{};
}

std::optional<kept_dag> kept_hot(const context& c, const records::reader& r, const std::vector<cid>& names) {
  if (!c.who.instance.value.empty())
    for (const auto& name : names)
      if (auto read = hot_read(r, c.who.instance, name))
        return kept_dag{*std::move(read), name.text()};
  return {};
}

/// Searches on the retriever's thread. A failed search is not-found too, because its error would reveal that another
/// owner's block is in the same piece.
void find_inner_block(const context& c, const cid& block, read_from from, bool caller_checks_links,
                      const std::function<void(const result<kept_dag>&)>& then) {
  const bool links_are_safe = c.who.admin || block.codec() == codec::raw;
  const search_scope scope{c.who.owner, c.who.instance, c.who.admin, !links_are_safe && !caller_checks_links};
  auto search = std::make_shared<block_search>(c.node->commits.records, scope, block);
  auto none = fail(errc::not_found, "None of your contents or pins contains this CID.", block.text());
  if (!c.node->actors.retriever)
    return then(none);
  auto searched = [search, block, then, none, links_are_safe](nothing) {
    const auto& holder = search->found();
    if (!holder)
      return then(none);
    then(kept_dag{
        {holder->owner, {}, {}, {}, block}, block.text(), holder->local, links_are_safe || search->found_by_link()});
  };
  auto failed = [then, none](const caf::error& e) {
    auto why = from_caf(e);
    then(why.code == errc::overloaded || why.code == errc::shutting_down ? why : none);
  };
  run_read_step request{[search](block_source& blocks) { return search->run(blocks); }, from,
                        std::make_shared<read_session>()};
  c.self->request(caf::actor_cast<block_reader_actor>(c.node->actors.retriever), slow_ask_time, std::move(request))
      .then(searched, failed);
}

} // namespace

void find_kept(const context& c, const cid& root, std::function<void(const result<kept_dag>&)> then, read_from from,
               bool caller_checks_links) {
  auto r = c.node->newest();
  auto names = names_of(root);
  auto stored = content_of(c.who, *r, names);
  if (!stored)
    return then(stored.error());
  auto as_content = [&] {
    return kept_dag{{(*stored)->owner, (*stored)->id, {}, {}, {}}, (*stored)->name, (*stored)->local};
  };
  if (*stored && (*stored)->local)
    return then(as_content());
  auto pin = pinned(c, names);
  if (!pin)
    return then(pin.error());
  if (*pin)
    return then(**pin);
  auto hot = kept_hot(c, *r, names);
  if (hot && from == read_from::local)
    return then(*hot);
  if (hot) {
    const reply<open_read> imported{[then, hot](const error* failure, const void*) {
      then(failure != nullptr ? result<kept_dag>{*failure} : *hot);
    }};
    if (const auto started = prepare_hot_read(c, c.who.instance, hot->read.root, imported); !started)
      then(started.error());
    return;
  }
  if (!*stored)
    return find_inner_block(c, root, from, caller_checks_links, then);
  if (!(*stored)->unverified)
    return then(as_content());
  auto or_unverified = [then, id = (*stored)->id](const result<kept_dag>& inner) {
    then(inner || inner.error().code != errc::not_found ? inner : result<kept_dag>{unverified_content(id)});
  };
  find_inner_block(c, root, from, caller_checks_links, or_unverified);
}

} // namespace weir::api
