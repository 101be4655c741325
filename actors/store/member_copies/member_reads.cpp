#include "actors/store/member_copies/member_reads.hpp"

#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/support/request.hpp"
#include "actors/support/service/ask.hpp"
#include "storage/hash/block_cid.hpp"
#include "storage/support/file.hpp"
#include "storage/support/sparse_file.hpp"

#include <caf/event_based_actor.hpp>

#include <future>

#include <fcntl.h>

namespace weir::cluster {

namespace {

/// A sequence of calls to other members. Each pending call keeps it alive.
class member_calls : public std::enable_shared_from_this<member_calls> {
public:
  member_calls(caf::scheduled_actor* self, domain d) : self_{self}, d_{std::move(d)} {}
  virtual ~member_calls() = default;

protected:
  virtual void on_reply(const std::string& body) = 0;
  virtual void on_error(const error& why) = 0;

  void call(const member_id& to, const char* method, const data_request& request, std::chrono::seconds timeout) {
    const auto me = shared_from_this();
    request_by(
        self_, d_.cluster->peers, timeout * 2, [me](const peer_reply& reply) { me->on_reply(reply.body); },
        [me](const caf::error& e) { me->on_error(from_caf(e)); },
        peer_call{to, method, records::encode(request), timeout});
  }

  /// The other members, with `first` at the back.
  std::vector<member_id> other_members(const member_id& first = {}) const {
    std::vector<member_id> ids;
    (void)d_.look()->each<member>([&](const stored<member>& m) {
      if (m.value.id != d_.cluster->self)
        ids.insert(m.value.id == first ? ids.end() : ids.begin(), m.value.id);
    });
    return ids;
  }

  const domain& env() const { return d_; }

private:
  caf::scheduled_actor* self_;
  domain d_;
};

class member_block_read : public member_calls {
public:
  using member_calls::member_calls;

  void start(const member_id& first) {
    left_ = other_members(first);
    std::erase_if(left_, [this](const member_id& id) { return !is_responsive(*env().cluster, id); });
    ask();
  }

  cid block;
  std::function<void(const result<bytes>&, const member_id&)> done;

private:
  void ask() {
    if (left_.empty())
      return done(fail(errc::not_found, "No reachable member of the cluster has the block.", block.text()), {});
    call(left_.back(), block_method, {block}, std::chrono::seconds{15});
  }
  void on_reply(const std::string& body) override {
    const auto verified = verify_block(block, as_bytes(body));
    verified ? done(to_bytes(as_bytes(body)), left_.back()) : on_error(verified.error());
  }
  void on_error(const error&) override {
    left_.pop_back();
    ask();
  }

  std::vector<member_id> left_;
};

class member_piece_copy : public member_calls {
public:
  using member_calls::member_calls;

  void ask() {
    if (env().stopping->load())
      return done(fail(errc::cancelled, "The node is stopping."));
    if (range.offset == size)
      return done(sync_file(file.get(), path));
    range.length = std::min(max_piece_range, size - range.offset);
    call(from, piece_method, range, std::chrono::seconds{120});
  }

  member_id from;
  data_request range;
  std::uint64_t size = 0;
  std::filesystem::path path;
  file_descriptor file;
  commit_done done;

private:
  void on_reply(const std::string& body) override {
    if (body.size() != range.length)
      return done(fail(errc::corrupt, "The member's piece file is truncated."));
    if (const auto written = write_sparse_at(file.get(), as_bytes(body), range.offset, path); !written)
      return done(written);
    range.offset += range.length;
    ask();
  }
  /// The member's own disk_full or cancelled must not pass for this node's.
  void on_error(const error& why) override { done(fail(errc::unreachable, why.message)); }
};

class member_index_copy : public member_calls {
public:
  using member_calls::member_calls;

  void start() {
    left_ = other_members();
    std::ranges::stable_partition(left_, [this](const member_id& id) { return !is_responsive(*env().cluster, id); });
    ask();
  }

  cid piece_id;
  index_received done;

private:
  void ask() {
    if (left_.empty())
      return done(failure_);
    call(left_.back(), index_method, {.id = piece_id, .after = entries_.empty() ? cid{} : entries_.back().block},
         std::chrono::seconds{120});
  }
  void on_reply(const std::string& body) override {
    const auto page = records::decode<index_page>(body);
    if (!page)
      return on_error(page.error());
    if (page->entries.empty())
      return done(std::move(entries_));
    entries_.insert(entries_.end(), page->entries.begin(), page->entries.end());
    ask();
  }
  void on_error(const error& why) override {
    if (why.code != errc::not_found)
      failure_ = why;
    entries_.clear();
    left_.pop_back();
    ask();
  }

  std::vector<member_id> left_;
  std::vector<block_index::entry> entries_;
  error failure_ = fail(errc::not_found, "No member has indexed the piece.");
};

} // namespace

result<std::string> call_member(const domain& d, const member_id& to, const char* method, std::string body) {
  if (*d.stopping)
    return fail(errc::cancelled);
  auto answer = std::make_shared<std::promise<result<peer_reply>>>();
  auto answered = answer->get_future();
  const peer_call call{to, method, std::move(body), std::chrono::seconds{30}};
  d.cluster->peers->home_system().spawn(
      [answer = std::move(answer), peers = d.cluster->peers, call](caf::event_based_actor* self) {
        ask_actor(self, std::chrono::minutes{1}, peers, call).then([answer](result<peer_reply> reply) {
          answer->set_value(std::move(reply));
        });
      });
  WEIR_TRY(auto reply, answered.get());
  return std::move(reply.body);
}

void read_block_from_members(caf::scheduled_actor* self, const domain& d, const cid& block, const member_id& first,
                             const std::function<void(const result<bytes>&, const member_id&)>& done) {
  const auto read = std::make_shared<member_block_read>(self, d);
  read->block = block;
  read->done = done;
  read->start(first);
}

void copy_piece_from_member(caf::scheduled_actor* self, const domain& d, const member_id& from, const piece& wanted,
                            const std::filesystem::path& into, const commit_done& done) {
  auto file = open_descriptor(into, O_WRONLY | O_CREAT | O_TRUNC);
  if (!file)
    return done(file.error());
  if (const auto sized = cut_file(file->get(), wanted.file_size(), into); !sized)
    return done(sized);
  const auto copy = std::make_shared<member_piece_copy>(self, d);
  copy->from = from;
  copy->range.id = wanted.cid;
  copy->size = !wanted.encrypted && is_one_car(wanted) ? wanted.payload_size : wanted.file_size();
  copy->path = into;
  copy->file = *std::move(file);
  copy->done = done;
  copy->ask();
}

void read_index_from_members(caf::scheduled_actor* self, const domain& d, const cid& piece_id,
                             const index_received& done) {
  const auto copy = std::make_shared<member_index_copy>(self, d);
  copy->piece_id = piece_id;
  copy->done = done;
  copy->start();
}

} // namespace weir::cluster
