#include "adapters/libp2p/transport/multistream.hpp"

#include "adapters/libp2p/core/buffer.hpp"
#include "messages/types/varint.hpp"

namespace weir::libp2p {

namespace {

constexpr std::string_view multistream_id = "/multistream/1.0.0", not_available = "na";

void put_line(bytes& out, std::string_view line) {
  put_varint(out, line.size() + 1);
  append(out, as_bytes(line));
  out.push_back('\n');
}

error invalid_negotiation() {
  return fail(errc::protocol, "The peer sent an invalid multistream-select message.");
}

} // namespace

negotiation negotiation::dialer(std::vector<std::string> protocols) {
  negotiation out;
  out.proposals_ = std::move(protocols);
  return out;
}

negotiation negotiation::listener(std::function<bool(const std::string&)> supported) {
  negotiation out;
  out.supported_ = std::move(supported);
  return out;
}

bytes negotiation::greeting() const {
  bytes out;
  put_line(out, multistream_id);
  if (!proposals_.empty())
    put_line(out, proposals_.front());
  return out;
}

status negotiation::on_message(bytes_view message, bytes& out) {
  if (message.size() < 2 || message.back() != '\n')
    return invalid_negotiation();
  std::string line{as_text(message.first(message.size() - 1))};
  if (!std::exchange(greeted_, true))
    return line == multistream_id ? status{} : invalid_negotiation();
  if (supported_) {
    if (supported_(line))
      selected_ = line;
    else if (++declined_ > max_proposals)
      return fail(errc::unsupported, "The peer proposed too many unsupported protocols.");
    put_line(out, done() ? selected_ : not_available);
  } else if (line == proposals_.at(declined_)) {
    selected_ = line;
  } else if (line != not_available) {
    return invalid_negotiation();
  } else if (declined_ + 1 < proposals_.size()) {
    put_line(out, proposals_[++declined_]);
  } else {
    return fail(errc::unsupported, "The peer does not support the protocol.", proposals_.front());
  }
  return {};
}

status negotiation::feed(bytes_view& in, bytes& out) {
  while (!done() && fill_to(partial_, 2, in)) { // the shortest valid message has a length and two bytes
    bytes_view body{partial_};
    auto size = take_varint(body, 2);
    if (!size || *size < 2 || *size > max_message_size)
      return invalid_negotiation();
    auto prefix = partial_.size() - body.size();
    if (!fill_to(partial_, prefix + *size, in))
      break;
    WEIR_CHECK(on_message(bytes_view{partial_}.subspan(prefix), out));
    partial_.clear();
  }
  return {};
}

} // namespace weir::libp2p
