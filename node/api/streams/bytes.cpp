#include "node/api/streams/bytes.hpp"

#include "node/api/streams/streamed_answer.hpp"

#include "adapters/http/content.hpp"
#include "adapters/http/ranges.hpp"
#include "adapters/http/url.hpp"
#include "messages/actors/block_reads.hpp"

#include <algorithm>
#include <vector>

namespace weir::api {

namespace {

constexpr std::uint32_t chunk_size = 512 * 1024;

class sender : public std::enable_shared_from_this<sender> {
public:
  sender(http_call c, open_read wanted, const read_ticket& t, http::content_plan plan)
      : file_{file_read::begin(c, std::move(wanted), t)}, out_{std::move(c), std::move(plan.first)}, at_{plan.offset},
        end_{plan.offset + plan.length} {}

  void step() {
    if (!out_.wanted())
      return;
    auto length = static_cast<std::uint32_t>(std::min<std::uint64_t>(chunk_size, end_ - at_));
    auto me = shared_from_this();
    file_->read(
        at_, length, [me](const chunk& data) { me->got(data); }, [me](const error& e) { me->out_.fail(e); });
  }

private:
  void got(const chunk& data) {
    if (!data || data->empty())
      return out_.fail(weir::fail(errc::corrupt, "The file has fewer bytes than its recorded size."));
    at_ += data->size();
    out_.send(data, at_ >= end_, [me = shared_from_this()] { me->step(); });
  }

  std::shared_ptr<file_read> file_;
  streamed_answer out_;
  std::uint64_t at_;
  std::uint64_t end_;
};

http::headers safety(const std::string& name, bool as_attachment) {
  http::headers h;
  h.add("X-Content-Type-Options", "nosniff");
  h.add("Content-Security-Policy", "sandbox; default-src 'none'");
  h.add("Cross-Origin-Resource-Policy", "same-origin");
  if (as_attachment)
    h.add("Content-Disposition", "attachment; filename*=UTF-8''" + http::percent_encode(name));
  return h;
}

} // namespace

void send_bytes(const http_call& c, const open_read& wanted, const read_ticket& ticket, std::string name,
                bool as_attachment) {
  open_ticket until_sent{*c.node, ticket};
  const auto& entry = ticket.entry;
  auto fields = safety(name, as_attachment);
  fields.add("Weir-Source", ticket.local ? "local" : "provider");
  auto plan = http::plan_content(c.x->request(), entry.size, http::mime_type(name), http::entity_tag(entry.cid.text()),
                                 std::move(fields));
  if (plan.answer)
    return c.x->respond(std::move(*plan.answer));
  if (plan.length == 0 || c.x->request().verb == http::method::head) {
    c.x->begin(std::move(plan.first));
    return c.x->end();
  }
  until_sent.release();
  std::make_shared<sender>(c, wanted, ticket, std::move(plan))->step();
}

namespace {

constexpr std::size_t most_files = 512;       ///< on their way at once
constexpr std::int64_t least_patience = 1000; ///< ms

/// All that this thread serves: the listeners of a node share one.
thread_local std::vector<std::weak_ptr<file_read>> files_on_their_way;

} // namespace

std::shared_ptr<file_read> file_read::begin(const http_call& c, open_read wanted, const read_ticket& t) {
  auto made = std::make_shared<file_read>(c, std::move(wanted), t);
  std::erase_if(files_on_their_way, [](const auto& f) { return f.expired(); });
  std::shared_ptr<file_read> slowest;
  if (files_on_their_way.size() >= most_files)
    for (const auto& f : files_on_their_way)
      if (auto other = f.lock(); other && (!slowest || other->asked_ < slowest->asked_))
        slowest = std::move(other);
  if (slowest && made->asked_.value - slowest->asked_.value >= least_patience)
    if (auto x = slowest->to_.lock())
      x->abort();
  files_on_their_way.push_back(made);
  return made;
}

void file_read::read(read_bytes part, taker then, refusal failed, bool may_open) {
  part.read = open_->number();
  asked_ = node_.clock();
  auto refused = [me = shared_from_this(), part, then, failed, may_open](const caf::error& e) {
    auto why = from_caf(e);
    if (may_open && why.code == errc::not_found)
      me->open_again(part, then, failed);
    else
      failed(why);
  };
  node_.self->request(node_.actors.retriever, slow_ask_time, part)
      .then([then](const chunk& data) { then(data); }, std::move(refused));
}

void file_read::open_again(const read_bytes& part, const taker& then, const refusal& failed) {
  auto opened = [me = shared_from_this(), part, then, failed](const read_ticket& t) {
    me->open_ = std::make_unique<open_ticket>(me->node_, t);
    me->read(part, then, failed, false);
  };
  // A part has been sent, so the download waits for a place and is not refused.
  node_.self->request(caf::actor_cast<read_resumer_actor>(node_.actors.retriever), slow_ask_time, atom::open_v, wanted_)
      .then(opened, [failed](const caf::error& e) { failed(from_caf(e)); });
}

} // namespace weir::api
