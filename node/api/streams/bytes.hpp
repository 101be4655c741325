#pragma once
// Bytes of a content going out over HTTP: ranges, ETag, back-pressure. What
// strangers uploaded is never shown as a page of this origin (attachment,
// nosniff, a sandbox without rights).
#include "node/api/core/http_call.hpp"
#include "node/operations/contents/files.hpp"

namespace weir::api {

/// Answers GET or HEAD with the file of the ticket, which `wanted` opened, and closes the ticket.
/// `as_attachment`: for an origin that can do things.
void send_bytes(const http_call& c, const open_read& wanted, const read_ticket& ticket, std::string name,
                bool as_attachment);

/// An open file on its way to a client. While that takes nothing the retriever may give its place to others: it is
/// opened again then. With very many at once, who has taken nothing for longest is let go of: each holds some memory.
class file_read : public std::enable_shared_from_this<file_read> {
public:
  static std::shared_ptr<file_read> begin(const http_call& c, open_read wanted, const read_ticket& t);
  file_read(const http_call& c, open_read wanted, const read_ticket& t)
      : node_{*c.node}, to_{c.x}, wanted_{std::move(wanted)}, open_{std::make_unique<open_ticket>(*c.node, t)},
        asked_{c.node->clock()} {}

  using taker = std::function<void(const chunk&)>;
  using refusal = std::function<void(const error&)>;
  void read(std::uint64_t offset, std::uint32_t length, taker then, refusal failed) {
    read({0, offset, length}, std::move(then), std::move(failed), true);
  }

private:
  void read(read_bytes part, taker then, refusal failed, bool may_open);
  void open_again(const read_bytes& part, const taker& then, const refusal& failed);

  services& node_;
  std::weak_ptr<http::exchange> to_;
  open_read wanted_;
  std::unique_ptr<open_ticket> open_;
  unix_ms asked_; ///< for the last part
  std::shared_ptr<const void> version_ = keep_version(node_, wanted_);
};

} // namespace weir::api
