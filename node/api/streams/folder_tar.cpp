// A folder as a tar archive, made while it is sent: memory holds one part of a
// file and one page of each folder on the way down.
#include "node/api/streams/bytes.hpp"
#include "node/api/streams/downloads.hpp"
#include "node/api/streams/streamed_answer.hpp"

#include "adapters/http/url.hpp"
#include "storage/export/tar.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace weir::api {

namespace {

constexpr std::size_t part_size = 512 * 1024;
constexpr std::uint32_t names_at_once = 1000;

http::head tar_head(const std::string& name) {
  http::head head;
  head.fields = {{"X-Content-Type-Options", "nosniff"},
                 {"Content-Type", "application/x-tar"},
                 {"Content-Disposition", "attachment; filename*=UTF-8''" + http::percent_encode(name + ".tar")}};
  return head;
}

/// A name that leads out of the folder is a stranger's trick.
std::string harmless(std::string name) {
  std::ranges::replace(name, '/', '_');
  return name.empty() || name == "." || name == ".." ? "_" : name;
}

class tar_sender : public std::enable_shared_from_this<tar_sender> {
public:
  tar_sender(http_call c, open_read root, const std::string& name)
      : root_{std::move(root)}, now_{c.node->clock()}, out_{std::move(c), tar_head(name)} {}

  /// What is open under this name in the archive; first its permissions and time, where any were kept.
  void begin(const read_ticket& t, std::string path, std::string shown) {
    path_ = std::move(path);
    shown_ = std::move(shown);
    entry_ = t.entry;
    ticket_ = t;
    open_ = std::make_unique<open_ticket>(node(), t);
    if (entry_.cid.codec() != codec::dag_pb)
      return described({file_attributes{}});
    request(caf::actor_cast<attributes_actor>(node().actors.retriever), read_attributes{t.read, {entry_.cid}},
            &tar_sender::described);
  }

  /// Goes on until something has to be waited for.
  void step() {
    while (out_.wanted()) {
      if (made_.size() >= part_size)
        return flush(false);
      if (file_)
        return read();
      if (folders_.empty())
        return finish();
      auto& in = folders_.back();
      if (!in.entries.empty())
        return open(in);
      if (!in.listed)
        return list(in);
      folders_.pop_back();
    }
  }

private:
  /// It is open while it is listed and not on the way through what lies in it: that may be deep, and take long.
  struct folder {
    std::unique_ptr<open_ticket> open;
    std::string path;  ///< in the content
    std::string shown; ///< in the archive
    std::string after;
    std::deque<directory_entry> entries;
    bool listed = false; ///< to its end
  };

  services& node() const { return *out_.asked().node; }

  template <class Handle, class Answer, class Message>
  void request(const Handle& actor, Message m, void (tar_sender::*then)(const Answer&)) {
    auto me = shared_from_this();
    node()
        .self->request(actor, slow_ask_time, std::move(m))
        .then([me, then](const Answer& a) { ((*me).*then)(a); },
              [me](const caf::error& e) { me->out_.fail(from_caf(e)); });
  }

  void list(const folder& in) {
    if (!in.open)
      return request(node().actors.retriever, at(in.path), &tar_sender::opened_again);
    request(node().actors.retriever, list_folder{in.open->number(), in.after, names_at_once}, &tar_sender::listed);
  }

  void opened_again(const read_ticket& t) {
    folders_.back().open = std::make_unique<open_ticket>(node(), t);
    list(folders_.back());
  }

  void listed(const std::vector<directory_entry>& entries) {
    auto& in = folders_.back();
    in.open.reset();
    in.entries.assign(entries.begin(), entries.end());
    in.listed = entries.size() < names_at_once;
    if (!entries.empty())
      in.after = entries.back().name;
    step();
  }

  void open(folder& in) {
    auto name = std::move(in.entries.front().name);
    in.entries.pop_front();
    path_ = in.path.empty() ? name : in.path + "/" + name;
    shown_ = in.shown + "/" + harmless(name);
    request(node().actors.retriever, at(path_), &tar_sender::opened);
  }

  open_read at(const std::string& path) const {
    auto wanted = root_;
    wanted.path = path;
    return wanted;
  }

  void opened(const read_ticket& t) { begin(t, std::move(path_), std::move(shown_)); }

  void described(const std::vector<file_attributes>& known) {
    attributes_ = known.at(0);
    if (entry_.type == directory_entry::kind::directory) {
      add_header(tar_entry::kind::folder, shown_ + "/");
      folders_.push_back({std::move(open_), path_, shown_, {}, {}, false});
      return step();
    }
    open_->release();
    file_ = file_read::begin(out_.asked(), at(path_), ticket_);
    at_ = 0;
    if (!is_link())
      add_header(tar_entry::kind::file, shown_, entry_.size);
    if (entry_.size == 0)
      file_.reset();
    step();
  }

  /// Of what was begun, with the permissions and the time that were kept.
  void add_header(tar_entry::kind kind, std::string name, std::uint64_t size = 0, std::string target = {}) {
    const std::uint32_t usual = kind == tar_entry::kind::folder ? 0755 : 0644;
    const auto time = attributes_.modified.value_or(file_time{now_.value / 1000, 0});
    add_tar_header(made_, {kind, std::move(name), size, std::move(target), attributes_.mode.value_or(usual) & 0777,
                           time.seconds, time.nanoseconds});
  }

  bool is_link() const { return entry_.type == directory_entry::kind::symlink; }

  void read() {
    auto length = static_cast<std::uint32_t>(std::min<std::uint64_t>(part_size, entry_.size - at_));
    auto me = shared_from_this();
    file_->read(
        at_, length, [me](const chunk& data) { me->got(data); }, [me](const error& e) { me->out_.fail(e); });
  }

  void got(const chunk& data) {
    if (!data || data->empty())
      return out_.fail(weir::fail(errc::corrupt, "The file has fewer bytes than its recorded size.", path_));
    at_ += data->size();
    if (is_link()) // its bytes are its target, and short
      add_header(tar_entry::kind::symlink, shown_, 0, std::string{as_text(*data)});
    else
      made_.insert(made_.end(), data->begin(), data->end());
    if (at_ >= entry_.size || is_link()) {
      if (!is_link())
        add_tar_padding(made_, entry_.size);
      file_.reset();
    }
    step();
  }

  void finish() {
    made_.resize(made_.size() + tar_end);
    flush(true);
  }

  void flush(bool last) {
    auto part = std::make_shared<const bytes>(std::exchange(made_, {}));
    out_.send(part, last, [me = shared_from_this()] { me->step(); });
  }

  open_read root_;
  unix_ms now_;
  streamed_answer out_;
  std::vector<folder> folders_;
  bytes made_;
  std::unique_ptr<open_ticket> open_; ///< whose attributes are asked for
  std::shared_ptr<file_read> file_;   ///< that is being read
  read_ticket ticket_;                ///< of what was opened last
  std::string path_, shown_;          ///< of what is being opened or read
  directory_entry entry_;
  file_attributes attributes_;
  std::uint64_t at_ = 0;
  std::shared_ptr<const void> version_ = keep_version(node(), root_);
};

} // namespace

void send_tar(const http_call& c, const open_read& root, const read_ticket& folder, const std::string& name) {
  if (c.x->request().verb == http::method::head) {
    open_ticket closes{*c.node, folder};
    c.x->begin(tar_head(name));
    return c.x->end();
  }
  auto sender = std::make_shared<tar_sender>(c, root, name);
  sender->begin(folder, root.path, harmless(name));
}

} // namespace weir::api
