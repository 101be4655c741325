// Creates the ngtcp2 connection of a session, and handles its callbacks.
#include "adapters/libp2p/quic/session.hpp"

#include <algorithm>
#include <uv.h>

namespace weir::libp2p::quic {

namespace {

/// Credit for the connection returns as soon as data is in order, so the window bounds only what ngtcp2 holds back
/// behind a gap. The windows of the streams and the peer's memory limit bound the rest.
constexpr std::uint64_t initial_connection_window = 1 << 20, max_connection_window = 8 << 20;
/// NATs forget an idle UDP mapping after as little as 30 seconds, and go-libp2p an idle connection.
constexpr milliseconds max_quic_keepalive{15'000};

ngtcp2_duration duration_of(milliseconds time) {
  return static_cast<ngtcp2_duration>(time.count()) * NGTCP2_MILLISECONDS;
}

std::string key_of(const ngtcp2_cid& id) {
  return std::string{as_text({id.data, id.datalen})};
}

session& session_of(void* user_data) {
  return *static_cast<session*>(user_data);
}

} // namespace

ngtcp2_tstamp timestamp() {
  return uv_hrtime();
}

result<ngtcp2_cid> random_connection_id() {
  ngtcp2_cid id{};
  id.datalen = connection_id_size;
  WEIR_CHECK(random_bytes({id.data, id.datalen}));
  return id;
}

status session::create_connection() {
  const auto& limits = link_.settings();
  udp_path ends;
  if (first_) {
    socket_ = first_->socket;
    ends = first_->path;
  } else if (const auto remote = endpoint_of(link_.remote_address())) {
    WEIR_TRY(socket_, endpoint_.socket_for(*remote));
    ends = {socket_->bound(), *remote};
  } else {
    return fail(errc::unsupported, "The address must have the form /ip4/IP/udp/PORT/quic-v1.",
                link_.remote_address().text());
  }
  const ngtcp2_path path{{reinterpret_cast<sockaddr*>(&ends.local), size_of(ends.local)},
                         {reinterpret_cast<sockaddr*>(&ends.remote), size_of(ends.remote)},
                         nullptr};
  ngtcp2_settings settings;
  ngtcp2_settings_default(&settings);
  settings.initial_ts = timestamp();
  settings.max_window = max_connection_window;
  ngtcp2_transport_params offer;
  ngtcp2_transport_params_default(&offer);
  offer.initial_max_streams_bidi = limits.max_streams;
  offer.initial_max_stream_data_bidi_local = offer.initial_max_stream_data_bidi_remote = initial_stream_window;
  offer.initial_max_data = initial_connection_window;
  offer.max_idle_timeout = duration_of(3 * limits.keepalive_interval);

  auto failed = fail(errc::internal, "ngtcp2 could not create a QUIC connection.");
  const auto handlers = callbacks();
  ngtcp2_cid own_id{};
  if (issue_id(own_id, offer.stateless_reset_token) != 0)
    return failed;
  int code = 0;
  if (first_) {
    const auto& header = first_->header;
    settings.token = header.token;
    settings.tokenlen = header.tokenlen;
    settings.token_type = NGTCP2_TOKEN_TYPE_RETRY;
    offer.original_dcid = first_->original_id;
    offer.retry_scid = header.dcid;
    offer.original_dcid_present = offer.retry_scid_present = offer.stateless_reset_token_present = 1;
    add_id(header.dcid); // for the client's further Initial packets
    code = ngtcp2_conn_server_new(&quic_, &header.scid, &own_id, &path, header.version, &handlers, &settings, &offer,
                                  nullptr, this);
  } else {
    WEIR_TRY(const auto server_id, random_connection_id());
    code = ngtcp2_conn_client_new(&quic_, &server_id, &own_id, &path, NGTCP2_PROTO_VER_V1, &handlers, &settings, &offer,
                                  nullptr, this);
  }
  if (code != 0) {
    quic_ = nullptr;
    return failed;
  }
  ngtcp2_conn_set_keep_alive_timeout(quic_, duration_of(std::min(limits.keepalive_interval, max_quic_keepalive)));
  return tls_.attach(*quic_, endpoint_.credentials_, link_.peer());
}

ngtcp2_callbacks session::callbacks() {
  ngtcp2_callbacks on{};
  on.client_initial = ngtcp2_crypto_client_initial_cb;
  on.recv_client_initial = ngtcp2_crypto_recv_client_initial_cb;
  // Weir uses no session tickets, so TLS has nothing to say after its handshake. GnuTLS would act on a KeyUpdate, which
  // QUIC forbids.
  on.recv_crypto_data = [](ngtcp2_conn* quic, ngtcp2_encryption_level level, std::uint64_t offset,
                           const std::uint8_t* data, std::size_t size, void* self) {
    if (level == NGTCP2_ENCRYPTION_LEVEL_1RTT || ngtcp2_conn_get_handshake_completed(quic) != 0)
      return 0;
    return ngtcp2_crypto_recv_crypto_data_cb(quic, level, offset, data, size, self);
  };
  on.recv_retry = ngtcp2_crypto_recv_retry_cb;
  on.encrypt = ngtcp2_crypto_encrypt_cb;
  on.decrypt = ngtcp2_crypto_decrypt_cb;
  on.hp_mask = ngtcp2_crypto_hp_mask_cb;
  on.update_key = ngtcp2_crypto_update_key_cb;
  on.delete_crypto_aead_ctx = ngtcp2_crypto_delete_crypto_aead_ctx_cb;
  on.delete_crypto_cipher_ctx = ngtcp2_crypto_delete_crypto_cipher_ctx_cb;
  on.get_path_challenge_data = ngtcp2_crypto_get_path_challenge_data_cb;
  on.version_negotiation = ngtcp2_crypto_version_negotiation_cb;
  on.rand = [](std::uint8_t* out, std::size_t size, const ngtcp2_rand_ctx*) {
    if (!random_bytes({out, size})) // ngtcp2 does not use these bytes for cryptography
      std::fill_n(out, size, 0);
  };

  on.get_new_connection_id = [](ngtcp2_conn*, ngtcp2_cid* id, std::uint8_t* token, std::size_t, void* self) {
    return session_of(self).issue_id(*id, token);
  };
  on.remove_connection_id = [](ngtcp2_conn*, const ngtcp2_cid* id, void* self) {
    session_of(self).remove_id(*id);
    return 0;
  };
  on.dcid_status = [](ngtcp2_conn*, ngtcp2_connection_id_status_type change, std::uint64_t, const ngtcp2_cid*,
                      const std::uint8_t* token, void* self) {
    session_of(self).track_reset_token(token, change == NGTCP2_CONNECTION_ID_STATUS_TYPE_ACTIVATE);
    return 0;
  };
  on.handshake_completed = [](ngtcp2_conn*, void* self) {
    const auto admitted = session_of(self).on_handshake_completed();
    if (!admitted)
      session_of(self).refusal_ = admitted.error();
    return admitted ? 0 : NGTCP2_ERR_CALLBACK_FAILURE;
  };

  on.stream_open = [](ngtcp2_conn*, std::int64_t id, void* self) { return session_of(self).on_stream_opened(id); };
  on.recv_stream_data = [](ngtcp2_conn*, std::uint32_t flags, std::int64_t id, std::uint64_t, const std::uint8_t* data,
                           std::size_t size, void* self, void*) {
    session_of(self).on_stream_data(id, {data, size}, (flags & NGTCP2_STREAM_DATA_FLAG_FIN) != 0);
    return 0;
  };
  on.acked_stream_data_offset = [](ngtcp2_conn*, std::int64_t id, std::uint64_t, std::uint64_t size, void* self,
                                   void*) {
    if (const auto found = session_of(self).find(id))
      found->on_acknowledged(size);
    return 0;
  };
  on.extend_max_stream_data = [](ngtcp2_conn*, std::int64_t id, std::uint64_t, void* self, void*) {
    if (const auto found = session_of(self).find(id); found && found->has_output())
      session_of(self).schedule(*found);
    return 0;
  };
  on.stream_reset = [](ngtcp2_conn*, std::int64_t id, std::uint64_t, std::uint64_t, void* self, void*) {
    if (const auto found = session_of(self).find(id))
      found->on_reset();
    return 0;
  };
  on.stream_close = [](ngtcp2_conn*, std::uint32_t, std::int64_t id, std::uint64_t, void* self, void*) {
    session_of(self).on_stream_closed(id);
    return 0;
  };
  return on;
}

/// The peer is admitted here, because the same datagram may open streams, which need its budget.
status session::on_handshake_completed() {
  WEIR_TRY(const auto peer, tls_.peer());
  WEIR_TRY(budget_, link_.on_authenticated(peer, std::string{quic_security}));
  return {};
}

int session::on_stream_opened(std::int64_t id) {
  if (!budget_ || closed_)
    return NGTCP2_ERR_CALLBACK_FAILURE;
  last_used_ = loop_.now();
  opened_.push_back(streams_[id] = std::make_shared<quic_stream>(*this, id));
  return 0;
}

void session::on_stream_data(std::int64_t id, bytes_view data, bool is_last) {
  ngtcp2_conn_extend_max_offset(quic_, data.size());
  last_used_ = loop_.now();
  if (const auto found = find(id))
    touched_.emplace_back(found)->on_data(data, is_last);
}

void session::on_stream_closed(std::int64_t id) {
  auto ended = streams_.extract(id);
  if (ended.empty())
    return;
  if (ngtcp2_conn_is_local_stream(quic_, id) != 0)
    --outbound_streams_;
  else
    ngtcp2_conn_extend_max_streams_bidi(quic_, 1);
  if (ended.mapped()->scheduled_)
    std::erase(ready_, id);
  touched_.emplace_back(std::move(ended.mapped()))->on_closed();
}

int session::issue_id(ngtcp2_cid& id, std::uint8_t* reset_token) {
  const auto fresh = random_connection_id();
  const auto& secret = endpoint_.reset_secret_;
  if (!fresh || ngtcp2_crypto_generate_stateless_reset_token(reset_token, secret.data(), secret.size(), &*fresh) != 0)
    return NGTCP2_ERR_CALLBACK_FAILURE;
  id = *fresh;
  add_id(id);
  return 0;
}

void session::add_id(const ngtcp2_cid& id) {
  if (!closed_ && endpoint_.by_id_.emplace(key_of(id), this).second)
    ids_.insert(key_of(id));
}

void session::remove_id(const ngtcp2_cid& id) {
  if (ids_.erase(key_of(id)) > 0)
    endpoint_.by_id_.erase(key_of(id));
}

void session::track_reset_token(const std::uint8_t* token, bool is_active) {
  if (!token || closed_)
    return;
  const std::string key{as_text({token, NGTCP2_STATELESS_RESET_TOKENLEN})};
  if (is_active && endpoint_.by_reset_token_.emplace(key, this).second)
    reset_tokens_.insert(key);
  else if (!is_active && reset_tokens_.erase(key) > 0)
    endpoint_.by_reset_token_.erase(key);
}

} // namespace weir::libp2p::quic
