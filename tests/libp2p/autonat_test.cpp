// AutoNAT on loopback, which these hosts treat as the internet.
#include "adapters/libp2p/reachability/autonat_client.hpp"
#include "adapters/libp2p/reachability/autonat_message.hpp"
#include "adapters/libp2p/reachability/autonat_server.hpp"
#include "tests/libp2p/support.hpp"

namespace weir::libp2p::test {
namespace {

using autonat_kind = autonat_message::kind;

/// Each seed has an IP address of its own, so a client counts it as an independent server.
std::unique_ptr<host> host_at_own_ip(std::uint8_t seed) {
  auto options = loopback_options();
  options.listen = {address_of("/ip4/127.0.0." + std::to_string(seed) + "/tcp/0")};
  return start_host(seed, options);
}

struct honest_server {
  explicit honest_server(std::uint8_t seed, autonat_server_options options = {address_scope::any, never})
      : node{host_at_own_ip(seed)}, service{must(autonat_server::start(*node, options))} {}
  std::unique_ptr<host> node;
  std::unique_ptr<autonat_server> service;
};

struct tested_host {
  explicit tested_host(std::vector<multiaddr> announce = {}) {
    auto options = loopback_options();
    options.outside = address_scope::any;
    options.announce = std::move(announce);
    node = start_host(1, options);
  }
  void start_client(milliseconds interval = never) {
    client = must(autonat_client::start(*node, {address_scope::any, 3, never, milliseconds{0}, interval, interval}));
  }
  own_status await_state(reachability wanted) const {
    return await_own_state(*node, [wanted](const own_status& own) { return own.reachability == wanted; });
  }
  std::unique_ptr<host> node;
  std::unique_ptr<autonat_client> client;
};

/// Serves AutoNAT with `script`, which gets each request.
void serve_autonat(host& server, const std::function<void(const stream_ptr&, const autonat_message&)>& script) {
  must(server.add_protocol(autonat_request_protocol, [script](const stream_ptr& in) {
    in->read_message(autonat_message::max_size, never, [in, script](const auto& encoded) {
      if (encoded && *encoded)
        script(in, must(autonat_message::decode(**encoded)));
    });
  }));
}

bytes dial_response(std::uint64_t dial_status) {
  return autonat_message{
      .type = autonat_kind::dial_response, .response_status = autonat_message::ok, .dial_status = dial_status}
      .encode();
}

autonat_message ask_to_dial(host& from, const host& server, const std::vector<bytes>& addresses) {
  must(dial(from, server.info()));
  const auto request = framed(autonat_message{.addresses = addresses, .nonce = 7}.encode());
  return must(
      autonat_message::decode(must(round_trip(from, server.info().id, autonat_request_protocol, request)).value()));
}

TEST(autonat_message, has_the_encoding_of_the_specification) {
  const autonat_message request{.addresses = {address_of("/ip4/1.2.3.4/tcp/5").data()}, .nonce = 0x0102};
  EXPECT_EQ(to_hex(request.encode()), "0a130a080401020304060005110201000000000000");
  EXPECT_EQ(must(autonat_message::decode(request.encode())).nonce, 0x0102U);
  EXPECT_EQ(to_hex(encode_dial_back(1)), "090100000000000000");
  const auto response = must(autonat_message::decode(bytes{0x12, 0x05, 0x08, 0xc8, 0x01, 0x18, 0x64}));
  EXPECT_EQ(response.type, autonat_kind::dial_response);
  EXPECT_EQ(response.response_status, autonat_message::ok);
  EXPECT_EQ(response.dial_status, autonat_message::dial_error);
  EXPECT_EQ(code_of(autonat_message::decode({})), errc::malformed);
}

TEST(autonat, confirms_the_address_that_answers_and_not_the_one_that_leads_elsewhere) {
  const auto decoy = start_host(9);
  const honest_server server{2};
  tested_host own;
  own.node->set_addresses(address_source::mapped, decoy->info().addresses);
  own.start_client();
  EXPECT_EQ(own.node->own_state().reachability, reachability::unknown);
  must(dial(*own.node, server.node->info()));
  EXPECT_EQ(own.await_state(reachability::reachable).confirmed, own.node->info().addresses);

  tested_host hidden{decoy->info().addresses};
  const honest_server other{3};
  hidden.start_client();
  must(dial(*hidden.node, other.node->info()));
  EXPECT_TRUE(hidden.await_state(reachability::unreachable).confirmed.empty());
}

TEST(autonat, the_majority_decides_and_a_later_check_revokes_an_address) {
  const honest_server first{2}, second{3};
  const auto denier = host_at_own_ip(4);
  serve_autonat(*denier, [](const stream_ptr& in, const auto&) {
    in->write_message(dial_response(autonat_message::dial_error));
  });
  tested_host own;
  for (const auto* server : {first.node.get(), second.node.get(), denier.get()})
    must(dial(*own.node, server->info()));
  own.start_client(milliseconds{50});
  own.await_state(reachability::reachable);
  own.node->disconnect(first.node->info().id);
  own.node->disconnect(second.node->info().id);
  EXPECT_TRUE(own.await_state(reachability::unreachable).confirmed.empty());
}

TEST(autonat, a_success_counts_only_with_the_nonce_on_a_new_inbound_connection) {
  const auto liar = host_at_own_ip(2);
  const mailbox<bool> accepted;
  serve_autonat(*liar, [&liar = *liar, accepted](const stream_ptr& in, const autonat_message& request) {
    liar.open_stream(in->peer(), {autonat_dial_back_protocol}, [=](const result<stream_ptr>& back) {
      if (!back)
        return;
      (*back)->write_message(encode_dial_back(request.nonce));
      (*back)->read_some(1, never, [in, accepted, kept = *back](const auto& reply) {
        in->write_message(dial_response(autonat_message::ok));
        accepted(reply && *reply);
      });
    });
  });
  tested_host own;
  must(dial(*own.node, liar->info()));
  own.start_client(milliseconds{0});
  EXPECT_FALSE(accepted.take());
  EXPECT_FALSE(accepted.take()); // The second request shows that the first has been evaluated.
  EXPECT_EQ(own.node->own_state().reachability, reachability::unknown);
}

void count_padding(const stream_ptr& in, std::size_t received, const mailbox<std::size_t>& total) {
  in->read_message(autonat_message::max_size, never, [=](const auto& encoded) {
    if (!encoded || !*encoded)
      return total(received);
    const auto sum = received + must(autonat_message::decode(**encoded)).data_size;
    if (sum >= autonat_message::max_data)
      in->write_message(dial_response(autonat_message::dial_error));
    count_padding(in, sum, total);
  });
}

TEST(autonat, the_client_sends_the_padding_that_a_server_asks_for_up_to_the_limit) {
  for (const std::size_t asked : {autonat_message::max_data, autonat_message::max_data + 1}) {
    const auto server = host_at_own_ip(2);
    const mailbox<std::size_t> total;
    serve_autonat(*server, [asked, total](const stream_ptr& in, const auto&) {
      in->write_message(autonat_message{.type = autonat_kind::data_request, .data_size = asked}.encode());
      count_padding(in, 0, total);
    });
    tested_host own;
    must(dial(*own.node, server->info()));
    own.start_client();
    EXPECT_EQ(total.take(), asked == autonat_message::max_data ? 25 * autonat_message::max_data_part : 0);
  }
}

TEST(autonat, the_server_dials_only_the_clients_own_ip_address_within_its_scope_and_rate) {
  const auto client = start_host(1), third_party = host_at_own_ip(9);
  const auto own = client->info().addresses.front().data(), foreign = third_party->info().addresses.front().data();
  const honest_server server{2, {address_scope::any, never, 60, 1, never}};
  EXPECT_EQ(ask_to_dial(*client, *server.node, {foreign}).response_status, autonat_message::dial_refused);
  const auto dialed = ask_to_dial(*client, *server.node, {foreign, bytes{0xff}, own});
  EXPECT_EQ(dialed.address_index, 2U);
  EXPECT_EQ(dialed.dial_status, autonat_message::dial_back_error); // This client does not take the nonce.
  EXPECT_EQ(ask_to_dial(*client, *server.node, {own}).response_status, autonat_message::request_rejected);
  const honest_server on_internet{3, {.timeout = never}};
  EXPECT_EQ(ask_to_dial(*client, *on_internet.node, {own}).response_status, autonat_message::dial_refused);
}

} // namespace
} // namespace weir::libp2p::test
