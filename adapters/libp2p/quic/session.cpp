#include "adapters/libp2p/quic/session.hpp"

#include <algorithm>
#include <array>
#include <cstring>

namespace weir::libp2p::quic {

namespace {

constexpr std::size_t max_quic_packet_size = 1500;

sockaddr_storage storage_of(const ngtcp2_addr& address) {
  sockaddr_storage out{};
  std::memcpy(&out, address.addr, address.addrlen);
  return out;
}

} // namespace

session::session(endpoint& owner, connection& link, bool is_hole_punch)
    : endpoint_{owner}, link_{link}, loop_{link.event_loop()}, timer_{std::in_place, loop_}, ignores_icmp_{
                                                                                                 is_hole_punch} {
  ngtcp2_ccerr_set_application_error(&close_reason_, 0, nullptr, 0);
}

session::session(endpoint& owner, connection& link, const first_packet& first) : session{owner, link, false} {
  first_ = first;
}

session::~session() {
  ngtcp2_conn_del(quic_);
}

status session::start() {
  WEIR_CHECK(create_connection());
  if (const auto first = std::exchange(first_, std::nullopt))
    receive(*first->socket, first->path, first->datagram);
  else
    flush_later();
  return {};
}

void session::receive(const udp_socket& socket, const udp_path& path, bytes_view datagram) {
  if (&socket != socket_)
    return;
  auto ends = path;
  if (link_.outbound()) // The kernel chooses a client's source address, and may change it.
    ends.local = socket.bound();
  const ngtcp2_path arrived{{reinterpret_cast<sockaddr*>(&ends.local), size_of(ends.local)},
                            {reinterpret_cast<sockaddr*>(&ends.remote), size_of(ends.remote)},
                            nullptr};
  ignores_icmp_ = true;
  link_.count_received(datagram.size());
  link_.on_reached();
  reading_ = true;
  const int code = ngtcp2_conn_read_pkt(quic_, &arrived, nullptr, datagram.data(), datagram.size(), timestamp());
  reading_ = false;
  if (closed_) // while the owner decided on the peer
    return send_close();
  if (code == 0 || is_announced_) // Data that precedes the peer's close is still delivered.
    dispatch();
  if (code != 0)
    fail_with(code);
  flush_later();
}

void session::on_undeliverable() {
  if (!ignores_icmp_)
    link_.close(fail(errc::unreachable, "The connection to the peer failed: its UDP port cannot be reached.",
                     link_.remote_address().text()));
}

void session::dispatch() {
  if (budget_ && !std::exchange(is_announced_, true))
    link_.on_ready();
  for (const auto& opened : std::exchange(opened_, {}))
    if (!closed_ && opened->reserve(quic_stream::stream_overhead))
      link_.on_stream(opened);
  for (const auto& touched : std::exchange(touched_, {}))
    touched->deliver();
}

session::stream_handle session::find(std::int64_t id) const {
  const auto found = streams_.find(id);
  return found == streams_.end() ? nullptr : found->second;
}

result<std::shared_ptr<transport_stream>> session::open_stream() {
  if (closed_)
    return fail(errc::unreachable, "The connection to the peer accepts no new streams.", link_.peer().text());
  std::int64_t id = 0;
  if (outbound_streams_ >= link_.settings().max_streams || ngtcp2_conn_open_bidi_stream(quic_, &id, nullptr) != 0)
    return fail(errc::overloaded, "Too many streams to the peer are open.", link_.peer().text(),
                std::to_string(outbound_streams_));
  ++outbound_streams_;
  last_used_ = loop_.now();
  const auto& opened = streams_[id] = std::make_shared<quic_stream>(*this, id);
  return std::shared_ptr<transport_stream>{opened};
}

std::size_t session::stream_count() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(streams_, [](const auto& entry) { return entry.second->attached(); }));
}

void session::schedule(quic_stream& ready) {
  if (!std::exchange(ready.scheduled_, true))
    ready_.push_back(ready.id_);
  flush_later();
}

void session::flush_later() {
  if (closed_ || std::exchange(flush_pending_, true))
    return;
  loop_.wake([this, keep = link_.shared_from_this()] {
    flush_pending_ = false;
    if (!closed_)
      flush();
  });
}

/// Sends one burst, in as few system calls as the sizes of its packets allow, and sets the timer for the next.
void session::flush() {
  const auto now = timestamp();
  if (const int code = ngtcp2_conn_get_expiry(quic_) <= now ? ngtcp2_conn_handle_expiry(quic_, now) : 0; code != 0)
    return fail_with(code);
  thread_local bytes batch(udp_socket::max_batch_size);
  const auto burst = std::min(ngtcp2_conn_get_send_quantum(quic_), batch.size() - max_quic_packet_size);
  ngtcp2_path_storage path, batch_path;
  ngtcp2_path_storage_zero(&path);
  ngtcp2_path_storage_zero(&batch_path);
  std::size_t begin = 0, end = 0, segment_size = 0;
  const auto send_batch = [&] {
    send(batch_path.path, bytes_view{batch}.subspan(begin, end - begin), segment_size);
    begin = end;
  };
  ngtcp2_ssize written = 0;
  while (end < burst
         && (written = write_packet(std::span{batch}.subspan(end, max_quic_packet_size), path.path, now)) > 0) {
    const auto size = static_cast<std::size_t>(written);
    if (end > begin
        && (size > segment_size || end - begin >= segment_size * udp_socket::max_batch_datagrams
            || ngtcp2_path_eq(&path.path, &batch_path.path) == 0))
      send_batch();
    if (end == begin) {
      segment_size = size;
      ngtcp2_path_copy(&batch_path.path, &path.path);
    }
    end += size;
    if (size < segment_size)
      send_batch();
  }
  if (end > begin)
    send_batch();
  if (written < 0)
    return fail_with(static_cast<int>(written));
  ngtcp2_conn_update_pkt_tx_time(quic_, now);

  const auto due = ngtcp2_conn_get_expiry(quic_), after = timestamp();
  if (end >= burst && due <= after)
    flush_later();
  const auto wait = std::min((due - std::min(due, after)) / NGTCP2_MILLISECONDS + 1, std::uint64_t{60'000});
  timer_->start(milliseconds{static_cast<milliseconds::rep>(wait)}, [this] { flush(); });
}

ngtcp2_ssize session::write_packet(std::span<std::uint8_t> out, ngtcp2_path& path, ngtcp2_tstamp now) {
  while (!ready_.empty()) {
    const auto next = find(ready_.front());
    ready_.pop_front();
    next->scheduled_ = false;
    if (!next->has_output())
      continue;
    std::array<ngtcp2_vec, 16> parts{};
    const auto unsent = next->peek_unsent(parts);
    ngtcp2_ssize taken = -1;
    const auto written = ngtcp2_conn_writev_stream(quic_, &path, nullptr, out.data(), out.size(), &taken,
                                                   unsent.is_last ? NGTCP2_WRITE_STREAM_FLAG_FIN : 0, next->id_,
                                                   parts.data(), unsent.count, now);
    if (written == NGTCP2_ERR_STREAM_DATA_BLOCKED) // New credit schedules it again.
      continue;
    if (written == NGTCP2_ERR_STREAM_SHUT_WR) {
      next->on_output_refused();
      continue;
    }
    if (written > 0 && taken >= 0)
      next->on_sent(static_cast<std::size_t>(taken), unsent.is_last);
    if (next->has_output() && !std::exchange(next->scheduled_, true))
      taken >= 0 ? ready_.push_back(next->id_) : ready_.push_front(next->id_);
    return written;
  }
  return ngtcp2_conn_write_pkt(quic_, &path, nullptr, out.data(), out.size(), now);
}

void session::send(const ngtcp2_path& path, bytes_view packets, std::size_t segment_size) {
  link_.count_sent(packets.size());
  socket_->send({storage_of(path.local), storage_of(path.remote)}, packets, segment_size);
}

void session::fail_with(int code) {
  auto reason = fail(errc::protocol, "The QUIC connection to the peer failed.", ngtcp2_strerror(code));
  ngtcp2_ccerr_set_liberr(&close_reason_, code, nullptr, 0);
  if (refusal_) {
    reason = *refusal_;
    ngtcp2_ccerr_set_transport_error(&close_reason_, NGTCP2_CONNECTION_REFUSED, nullptr, 0);
  } else if (code == NGTCP2_ERR_CRYPTO) {
    reason = tls_.verdict() ? reason : tls_.verdict().error();
    ngtcp2_ccerr_set_tls_alert(&close_reason_, ngtcp2_conn_get_tls_alert(quic_), nullptr, 0);
  } else if (code == NGTCP2_ERR_DRAINING) {
    reason = fail(errc::unreachable, "The peer closed the connection.");
  } else if (code == NGTCP2_ERR_IDLE_CLOSE) {
    reason = fail(errc::timeout, "The peer does not answer keep-alive pings.", link_.peer().text());
  }
  link_.close(reason);
}

/// Sent once. If it is lost, the peer's next packet gets a stateless reset.
void session::send_close() {
  if (!quic_ || !ngtcp2_conn_get_tls_native_handle(quic_))
    return;
  std::array<std::uint8_t, max_quic_packet_size> packet{};
  ngtcp2_path_storage path;
  ngtcp2_path_storage_zero(&path);
  const auto size = ngtcp2_conn_write_connection_close(quic_, &path.path, nullptr, packet.data(), packet.size(),
                                                       &close_reason_, timestamp());
  if (size > 0)
    send(path.path, {packet.data(), static_cast<std::size_t>(size)}, static_cast<std::size_t>(size));
}

void session::close(const error& reason) {
  closed_ = true;
  timer_.reset();
  if (!reading_)
    send_close();
  for (const auto& id : std::exchange(ids_, {}))
    endpoint_.by_id_.erase(id);
  for (const auto& token : std::exchange(reset_tokens_, {}))
    endpoint_.by_reset_token_.erase(token);
  for (const auto& [id, open] : std::exchange(streams_, {})) {
    open->terminate(reason);
    open->on_closed();
  }
  ready_.clear();
}

} // namespace weir::libp2p::quic
