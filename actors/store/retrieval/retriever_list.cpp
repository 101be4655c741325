// How the retriever lists a folder: a page of it, in parts, so that no other read
// waits for all of a long one. Blocks that are not here are fetched on the way, and
// what was found stays found, however much more than its cache the folder takes.
#include "actors/store/retrieval/readable_content.hpp"
#include "actors/store/retrieval/retriever_state.hpp"
#include "storage/unixfs/any_node.hpp"

namespace weir {

namespace {

/// Of one part: links of a folder, a few hundred blocks if it is sharded, and records or nodes of what they name.
constexpr std::size_t names_of_part = 1000, looks_of_part = 250;

directory_entry::kind kind_of(unixfs::node_kind k) {
  switch (k) {
  case unixfs::node_kind::file:
    return directory_entry::kind::file;
  case unixfs::node_kind::directory:
    return directory_entry::kind::directory;
  default:
    return directory_entry::kind::symlink;
  }
}

} // namespace

directory_entry entry_of(std::string name, const unixfs::node_info& info) {
  return {std::move(name), kind_of(info.kind), info.kind == unixfs::node_kind::symlink ? info.target.size() : info.size,
          info.id, info.unixfs};
}

namespace {

/// A file of one block is as long as the block, which need not be here for that.
result<directory_entry> look_at(const std::string& name, const cid& id, block_source& source,
                                const block_index& index) {
  if (id.codec() == codec::raw) {
    WEIR_TRY(auto places, index.find(id));
    if (!places.empty())
      return directory_entry{name, directory_entry::kind::file, places[0].length, id};
  }
  WEIR_TRY(auto info, unixfs::stat_any(source, id));
  return entry_of(name, info);
}

} // namespace

status folder_page::find_names(block_source& source) {
  looked = 0;
  names.clear();
  if (wants_shards_ && lacked_node_) {
    announce_blocks(source, {{folder, wanted_block::links::shards}});
    WEIR_CHECK(source.get(folder)); // the plan learns its links, which the folder cache would hide
    wants_shards_ = false;
  }
  const auto wanted = std::min(left, names_of_part);
  auto found = unixfs::tree_reader{source}.page(folder, after, wanted, names);
  lacked_node_ = !found;
  std::vector<wanted_block> nodes;
  for (const auto& link : names)
    if (link.id.codec() != codec::raw)
      nodes.push_back({link.id});
  announce_blocks(source, std::move(nodes));
  if (!names.empty())
    after = names.back().name;
  left = found && names.size() < wanted ? 0 : left - names.size();
  return found;
}

status folder_page::step(block_source& source, const block_index& index) {
  if (looked == names.size())
    WEIR_CHECK(find_names(source));
  for (const auto end = std::min(looked + looks_of_part, names.size()); looked < end; ++looked) {
    WEIR_TRY(auto entry, look_at(names[looked].name, names[looked].id, source, index));
    entries.push_back(std::move(entry));
  }
  done = left == 0 && looked == names.size();
  return {};
}

status attributes_page::step(block_source& source, const block_index&) {
  for (const auto end = std::min(entries.size() + looks_of_part, of.size()); entries.size() < end;) {
    const auto& id = of[entries.size()];
    file_attributes found;
    if (id.codec() == codec::dag_pb) {
      WEIR_TRY(auto info, unixfs::stat_any(source, id));
      found.mode = info.attr.mode;
      if (const auto& time = info.attr.mtime)
        found.modified = file_time{time->seconds, time->nanoseconds};
    }
    entries.push_back(found);
  }
  done = entries.size() == of.size();
  return {};
}

caf::typed_response_promise<std::vector<directory_entry>> retriever_state::list(const list_folder& wanted) {
  auto answer = self->make_response_promise<std::vector<directory_entry>>();
  if (auto r = find(wanted.read))
    go_on(*r, std::make_shared<folder_page>(wanted, (*r)->entry.cid), answer);
  else
    answer.deliver(to_caf(r.error()));
  return answer;
}

caf::typed_response_promise<std::vector<file_attributes>> retriever_state::read(const read_attributes& wanted) {
  auto answer = self->make_response_promise<std::vector<file_attributes>>();
  if (auto r = find(wanted.read))
    go_on(*r, std::make_shared<attributes_page>(wanted), answer);
  else
    answer.deliver(to_caf(r.error()));
  return answer;
}

template <class Page, class Answer>
void retriever_state::go_on(const read_ptr& r, const std::shared_ptr<Page>& page, const Answer& answer) {
  auto take = [this, r, page] { return page->step(*r->source, *index); };
  with_blocks(r, take, [this, r, page, answer = answer](const status& s) mutable {
    if (!s) {
      answer.deliver(to_caf(s.error()));
    } else if (page->done) {
      answer.deliver(std::move(page->entries));
    } else if (r->closed) {
      answer.deliver(to_caf(fail(errc::cancelled, "The read was closed.")));
    } else {
      later.push_back([this, r, page, answer] { go_on(r, page, answer); });
      self->send(retriever_impl{self}, atom::wake_v);
    }
  });
}

} // namespace weir
