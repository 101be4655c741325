// Writes a UnixFS tree into a tar archive. Memory holds one part of a file and one page of each folder on the way down.
#include "node/api/streams/downloads.hpp"
#include "node/api/streams/file_read.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace weir::api {

namespace {

constexpr std::uint32_t tar_names_per_page = 1000;

/// A folder is open only while a page of it is listed, because writing what is in it may take long.
struct tar_folder {
  std::string path;  ///< in the content
  std::string shown; ///< in the archive
  std::string after{};
  std::deque<directory_entry> entries{};
  bool listed = false; ///< to its end
};

class tar_tree_writer {
public:
  tar_tree_writer(tar_output& out, open_read root) : out_{out}, call_{out.call()}, root_{std::move(root)} {}

  task<nothing> write(read_ticket top, tar_name name) {
    WEIR_AWAIT_CHECK(add(root_.path, std::move(top), std::move(name)));
    while (!folders_.empty()) {
      WEIR_AWAIT_CHECK(out_.make_room());
      auto& in = folders_.back();
      if (!in.entries.empty()) {
        const auto child = std::move(in.entries.front().name);
        in.entries.pop_front();
        const auto path = in.path.empty() ? child : in.path + "/" + child;
        const tar_name shown{in.shown + "/" + safe_tar_name(child)};
        WEIR_AWAIT(const auto ticket, open(path));
        WEIR_AWAIT_CHECK(add(path, ticket, shown));
      } else if (in.listed) {
        folders_.pop_back();
      } else {
        WEIR_AWAIT(const auto ticket, open(in.path));
        WEIR_AWAIT_CHECK(list_page(ticket));
      }
    }
    co_return nothing{};
  }

private:
  template <class Handle, class Message>
  auto ask(const Handle& actor, Message message) const {
    return ask_actor(call_.node->self, slow_ask_time, actor, std::move(message));
  }

  open_read at(const std::string& path) const {
    auto wanted = root_;
    wanted.path = path;
    return wanted;
  }

  task<read_ticket> open(const std::string& path) const { return ask(call_.node->actors.retriever, at(path)); }

  /// Lists the next page of the innermost folder, and closes the ticket.
  task<nothing> list_page(read_ticket ticket) {
    const open_ticket closes{*call_.node, ticket};
    auto& in = folders_.back();
    const list_folder request{ticket.read, in.after, tar_names_per_page};
    WEIR_AWAIT(const auto entries, ask(call_.node->actors.retriever, request));
    in.entries.assign(entries.begin(), entries.end());
    in.listed = entries.size() < tar_names_per_page;
    if (!entries.empty())
      in.after = entries.back().name;
    co_return nothing{};
  }

  /// Writes a file or the header of a folder, and closes the ticket.
  task<nothing> add(std::string path, read_ticket ticket, tar_name name) {
    std::optional<open_ticket> closes{std::in_place, *call_.node, ticket};
    if (!name.attributes && ticket.entry.cid.codec() == codec::dag_pb) {
      read_attributes request{ticket.read, {}};
      request.of.push_back(ticket.entry.cid);
      WEIR_AWAIT(const auto known, ask(caf::actor_cast<attributes_actor>(call_.node->actors.retriever), request));
      name.attributes = known.at(0);
    }
    if (ticket.entry.type != directory_entry::kind::directory) {
      closes.reset();
      WEIR_AWAIT_CHECK(add_file(ticket, name));
      co_return nothing{};
    }
    out_.add_header({tar_entry::kind::folder, name.path + "/"}, name.attributes.value_or(file_attributes{}));
    folders_.push_back({path, name.path});
    closes->release();
    WEIR_AWAIT_CHECK(list_page(ticket));
    co_return nothing{};
  }

  task<nothing> add_file(read_ticket ticket, tar_name name) {
    const auto size = ticket.entry.size;
    file_read file{*call_.node, call_.x, blocks_, ticket.entry.cid, 0, size};
    const auto attributes = name.attributes.value_or(file_attributes{});
    if (size > 0 && (name.is_symlink || ticket.entry.type == directory_entry::kind::symlink)) {
      WEIR_AWAIT(const auto target, file.next());
      out_.add_header({tar_entry::kind::symlink, name.path, 0, std::string{as_text(target.view)}}, attributes);
      co_return nothing{};
    }
    out_.add_header({tar_entry::kind::file, name.path, size}, attributes);
    while (!file.at_end()) {
      WEIR_AWAIT(auto data, file.next());
      out_.add_shared(std::move(data));
      WEIR_AWAIT_CHECK(out_.make_room());
    }
    out_.end_file(size);
    co_return nothing{};
  }

  tar_output& out_;
  const http_call& call_;
  open_read root_;
  std::vector<tar_folder> folders_;
  std::shared_ptr<const void> version_ = keep_version(*call_.node, root_);
  std::shared_ptr<step_reader> blocks_ = reader_for(call_, root_);
};

} // namespace

task<nothing> add_tree(tar_output& out, open_read read, read_ticket opened, tar_name name) {
  tar_tree_writer writer{out, std::move(read)};
  WEIR_AWAIT_CHECK(writer.write(std::move(opened), std::move(name)));
  co_return nothing{};
}

void send_tar(const http_call& c, const open_read& root, const read_ticket& folder, const std::string& name) {
  if (c.x->request().verb == http::method::head) {
    const open_ticket closes{*c.node, folder};
    c.x->begin(tar_output::head_for(name));
    return c.x->end();
  }
  const auto out = std::make_shared<tar_output>(c, name);
  add_tree(*out, root, folder, {safe_tar_name(name)}).then([out](const result<nothing>& done) { out->finish(done); });
}

} // namespace weir::api
