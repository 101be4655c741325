// What the members of a cluster send each other. The first byte chooses the format.
#include "actors/cluster/consensus/admission.hpp"
#include "actors/cluster/consensus/hash_comparison.hpp"
#include "adapters/raft/peer_network.hpp"
#include "adapters/raft/raft_format.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/schema/binary.hpp"
#include "storage/records/format/transaction_codec.hpp"
#include "storage/records/repair/state_copy.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

namespace {

template <class Message>
void require_stable(const result<Message>& decoded) {
  if (decoded)
    fuzz::require(records::decode<Message>(records::encode(*decoded)).ok());
}

void decode_request(std::string_view data) {
  const auto& all = api::core_operations();
  if (data.empty())
    return;
  const auto& type = *all[static_cast<unsigned char>(data.front()) % all.size()].request;
  if (const auto request = schema::from_binary(type, data.substr(1)))
    (void)schema::to_binary(type, request->get());
}

} // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0)
    return 0;
  const auto text = fuzz::text_of(data + 1, size - 1);
  switch (data[0] % 8) {
  case 0:
    require_stable(cluster::decode_raft_packet(text));
    fuzz::require(cluster::greeting::decode(cluster::greeting::decode(text).encode()).encode()
                  == cluster::greeting::decode(text).encode());
    break;
  case 1:
    require_stable(records::decode<cluster::entry_body>(text));
    break;
  case 2:
    if (const auto t = records::decode_transaction(text)) {
      const auto again = records::decode_transaction(records::encode_transaction(*t));
      fuzz::require(again && again->preconditions == t->preconditions && again->mutations == t->mutations
                    && again->events == t->events);
    }
    break;
  case 3:
    require_stable(records::decode<records::copy_page>(text));
    break;
  case 4:
    require_stable(records::decode<cluster::call_request>(text));
    require_stable(records::decode<cluster::call_response>(text));
    break;
  case 5:
    require_stable(records::decode<cluster::join_request>(text));
    break;
  case 6:
    if (const auto token = cluster::join_token::parse(text))
      fuzz::require(cluster::join_token::parse(token->text())->secret == token->secret);
    break;
  default:
    decode_request(text);
  }
  return 0;
}
