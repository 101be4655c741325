#include "adapters/libp2p/transport/connection.hpp"

#include "adapters/libp2p/transport/upgraded_session.hpp"

namespace weir::libp2p {

void connection_owner::on_peer_stream(connection&, const std::shared_ptr<transport_stream>& opened) {
  if (const auto muxed = std::dynamic_pointer_cast<yamux::muxed_stream>(opened))
    on_stream(muxed);
  else
    opened->reset();
}

void connection_owner::on_stream(const std::shared_ptr<yamux::muxed_stream>& opened) {
  opened->reset();
}

connection::connection(loop::uv_loop& loop, connection_owner& owner, const connection_owner::settings& settings,
                       multiaddr remote)
    : loop_{loop}, owner_{owner}, settings_{settings}, remote_{std::move(remote)}, deadline_{std::in_place, loop} {}

void connection::dial(const peer_id& expected) {
  dial_over(std::make_unique<upgraded_session>(*this, std::make_unique<tcp_socket>(loop_), true), expected);
}

void connection::accept(std::unique_ptr<tcp_socket> socket) {
  accept_over(std::make_unique<upgraded_session>(*this, std::move(socket), false));
}

void connection::dial_over(std::unique_ptr<transport_session> session, const peer_id& expected) {
  peer_ = expected;
  outbound_ = true;
  if (connect_timeout_)
    deadline_->start(*connect_timeout_,
                     [this] { close(fail(errc::timeout, "Connecting to the peer timed out.", remote_.text())); });
  else
    start_deadline();
  start(std::move(session));
}

void connection::accept_over(std::unique_ptr<transport_session> session) {
  start_deadline();
  start(std::move(session));
}

void connection::start(std::unique_ptr<transport_session> session) {
  session_ = std::move(session);
  if (const auto started = session_->start(); !started)
    close(started.error());
}

void connection::start_deadline() {
  deadline_->start(settings_.handshake_timeout,
                   [this] { close(fail(errc::timeout, "The handshake with the peer timed out.", remote_.text())); });
}

void connection::on_reached() {
  if (std::exchange(connect_timeout_, std::nullopt) && deadline_)
    start_deadline();
}

result<std::shared_ptr<memory_budget>> connection::on_authenticated(const peer_id& peer, std::string security) {
  peer_ = peer;
  security_ = std::move(security);
  WEIR_TRY(auto budget, owner_.admit(*this));
  ready_ = true;
  deadline_.reset();
  return budget;
}

void connection::close(const error& reason) {
  if (std::exchange(closed_, true))
    return;
  auto self = shared_from_this();
  deadline_.reset();
  if (session_)
    session_->close(reason);
  owner_.on_closed(*this, reason);
  loop_.wake([self] {});
}

} // namespace weir::libp2p
