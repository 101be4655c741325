// The routes of a warm provider that turn the payer's permissions into transactions, and report on them.
#include "adapters/devnet/chain/fevm.hpp"
#include "adapters/devnet/warm/contracts/frame.hpp"
#include "adapters/devnet/warm/warm_provider.hpp"
#include "adapters/json/build.hpp"
#include "adapters/json/external.hpp"
#include "storage/ethereum/text.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace weir::devnet {

namespace {

using ethereum::abi_value;

constexpr std::string_view add_pieces_signature = "addPieces(uint256,address,(bytes)[],bytes)",
                           create_set_signature = "createDataSet(address,bytes)";

std::uint64_t number_in_path(const http::request& request, std::string_view name) {
  const auto text = request.capture(name);
  std::uint64_t number = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failed != std::errc{} || end != text.data() + text.size())
    throw pdp_refusal{400, "Invalid ID format"};
  return number;
}

/// Version 2 CIDs. Each piece must be its own single sub-piece.
std::vector<cid> requested_pieces(const json::value& body) {
  const auto& items = body["pieces"].items;
  if (items.empty())
    throw pdp_refusal{400, "At least one piece must be provided"};
  if (items.size() > warm::max_pieces_per_addition)
    throw pdp_refusal{400, "piece count exceeds the maximum allowed per AddPieces call (40)"};
  std::vector<cid> pieces;
  for (const auto& item : items) {
    auto piece = require_piece_cid_v2(item["pieceCid"].text);
    const auto& parts = item["subPieces"].items;
    if (parts.size() != 1 || parts[0]["subPieceCid"].text != item["pieceCid"].text)
      throw pdp_refusal{400, "Failed to process request: the devnet needs each piece as its only subPiece"};
    if (std::ranges::find(pieces, piece) != pieces.end())
      throw pdp_refusal{400, "Failed to process request: duplicate subPieceCid in request"};
    pieces.push_back(std::move(piece));
  }
  return pieces;
}

std::vector<std::uint64_t> requested_removals(const http::request& request, const json::value& body) {
  const auto& items = body["pieceIds"].items;
  std::vector<std::uint64_t> ids;
  for (const auto& item : items) {
    const auto id = json::strict_u64(item);
    if (!id)
      throw pdp_refusal{400, "Invalid request body: pieceIds must be numbers"};
    if (std::ranges::find(ids, *id) == ids.end())
      ids.push_back(*id);
  }
  const auto in_path = number_in_path(request, "piece");
  return ids.empty() ? std::vector{in_path} : ids;
}

http::response json_answer(int status, const json::value& body) {
  return http::response::json(status, body.dump());
}

json::value flag_or_null(std::optional<bool> flag) {
  return flag ? json::scalar(*flag) : json::value{};
}

} // namespace

bytes extra_data_of(const json::value& body) {
  std::string_view text = body["extraData"].text;
  auto data = from_hex(text.substr(text.starts_with("0x") ? 2 : 0));
  if (!data)
    throw pdp_refusal{400, "Invalid extraData format (must be hex encoded)"};
  return *std::move(data);
}

eth_address record_keeper_of(const json::value& body) {
  const auto keeper = ethereum::parse_address(body["recordKeeper"].text);
  if (!keeper)
    throw pdp_refusal{400, "recordKeeper address is required"};
  if (*keeper != contracts::addresses().service)
    throw pdp_refusal{403, "recordKeeper address not allowed for public service"};
  return *keeper;
}

bytes addition_call(std::uint64_t set, const eth_address& listener, const std::vector<cid>& pieces,
                    const bytes& extra_data) {
  std::vector<abi_value> cids;
  cids.reserve(pieces.size());
  for (const auto& piece : pieces)
    cids.push_back(abi_value::tuple({abi_value::blob(piece.data())}));
  return ethereum::abi_call(add_pieces_signature, {set, listener, abi_value::array(cids), abi_value::blob(extra_data)});
}

void warm_provider::add_data_set_routes() {
  route("POST", "/pdp/data-sets", &warm_provider::create_set);
  route("POST", "/pdp/data-sets/create-and-add", &warm_provider::create_and_add);
  route("GET", "/pdp/data-sets/created/{hash}", &warm_provider::creation_status);
  route("GET", "/pdp/data-sets/{set}", &warm_provider::show_set);
  route("POST", "/pdp/data-sets/{set}/pieces", &warm_provider::add_pieces);
  route("GET", "/pdp/data-sets/{set}/pieces/added/{hash}", &warm_provider::addition_status);
  route("DELETE", "/pdp/data-sets/{set}/pieces/{piece}", &warm_provider::remove_pieces);
  route("POST", "/pdp/data-sets/{set}/terminate", &warm_provider::terminate_set);
  route("GET", "/pdp/data-sets/{set}/terminate", &warm_provider::termination_status);
}

bool warm_provider::has_noticed(std::uint64_t at) const {
  return !is("lagging") && (std::cmp_less(at, head().value) || (head_noticed_at_ && loop_.now() >= *head_noticed_at_));
}

const contracts::data_set* warm_provider::find_set(std::uint64_t id) const {
  const auto& set = contracts::row_of(state().sets, id);
  return set.provider == id_ && has_noticed(set.created_at) ? &set : nullptr;
}

const contracts::data_set& warm_provider::require_set(std::uint64_t id) const {
  const auto* set = find_set(id);
  if (set == nullptr)
    throw pdp_refusal{404, "Data set not found"};
  return *set;
}

http::response warm_provider::create_set(const http::request&, const json::value& body) {
  require_willing();
  const auto call =
      ethereum::abi_call(create_set_signature, {record_keeper_of(body), abi_value::blob(extra_data_of(body))});
  return created_at("/pdp/data-sets/created/" + submit(contracts::addresses().verifier, call));
}

std::string warm_provider::submit_addition(std::uint64_t set, const eth_address& listener, const json::value& body) {
  if (is("refuse-additions"))
    throw pdp_refusal{500, "Failed to send transaction: insufficient funds for gas"};
  const auto pieces = requested_pieces(body);
  for (const auto& piece : pieces) {
    const auto key = *to_piece_cid_v1(piece);
    const auto size = shelf_.size_of(key);
    if (!size || is("parking"))
      throw pdp_refusal{400, "Failed to process request: subPiece CID " + key.text() + " not found"};
    if (*size != parse_piece_cid_v2(piece)->payload_size)
      throw pdp_refusal{400, "Failed to process request: raw size mismatch"};
    not_added_.erase(key);
  }
  return submit(contracts::addresses().verifier, addition_call(set, listener, pieces, extra_data_of(body)));
}

http::response warm_provider::create_and_add(const http::request&, const json::value& body) {
  require_willing();
  return created_at("/pdp/data-sets/created/" + submit_addition(0, record_keeper_of(body), body));
}

http::response warm_provider::add_pieces(const http::request& request, const json::value& body) {
  require_willing();
  const auto id = number_in_path(request, "set");
  const auto* set = find_set(id);
  if (set != nullptr && set->end == 0)
    return created_at("/pdp/data-sets/" + std::to_string(id) + "/pieces/added/" + submit_addition(id, {}, body));
  const auto pieces = requested_pieces(body);
  throttle_.record(throttle_time());
  if (throttle_.remaining_block(throttle_time()) > 0)
    return blocked_answer();
  for (const auto& piece : pieces) // Curio discards the uploads at once
    shelf_.end_lease(*to_piece_cid_v1(piece));
  shelf_.keep_only(pieces_on_chain(false));
  throw set == nullptr ? pdp_refusal{404, "Data set not found"} : pdp_refusal{409, "data set has been terminated"};
}

warm_provider::transaction_report warm_provider::report_on(std::string_view hash) const {
  const auto parsed = ethereum::parse_quantity(hash);
  if (!parsed || hash.size() != 66)
    throw pdp_refusal{400, "Invalid txHash format"};
  const auto& chain = node_.chain();
  const auto message = chain.message_of_transaction(*parsed);
  const auto found = chain.find(message);
  transaction_report report;
  if (std::error_code ignored; chain.pool().find(message) || std::filesystem::exists(folder_ / "held" / hash, ignored))
    return report;
  if (!found || found->message->message.msg.from != state().providers.at(id_).account.to_filecoin())
    throw pdp_refusal{404, "Transaction not found"};
  report.status = "confirmed";
  report.ok = found->message->outcome.exit_code == exit_code::ok;
  const auto call = unwrap_evm_bytes(found->message->message.msg.params).value_or(bytes{});
  auto calls = [&call](std::string_view signature) {
    return call.size() >= 4 && std::ranges::equal(bytes_view{call}.first(4), ethereum::selector_of(signature));
  };
  const auto returned = unwrap_evm_bytes(found->message->outcome.returned).value_or(bytes{});
  const auto number = *report.ok ? ethereum::abi_reader{returned}.u64(0) : 0;
  report.creates = calls(create_set_signature);
  if (calls(add_pieces_signature)) {
    const ethereum::abi_reader in{bytes_view{call}.subspan(4)};
    report.set = in.u64(0);
    report.creates = report.set == 0;
    report.pieces = in.array(2).size();
  }
  (report.creates ? report.set : report.first_piece) = number;
  const bool is_unnoticed = state().sets.contains(report.set) && find_set(report.set) == nullptr;
  return is_unnoticed ? transaction_report{} : report;
}

http::response warm_provider::creation_status(const http::request& request, const json::value&) {
  const auto report = report_on(request.capture("hash"));
  if (report.ok && !report.creates)
    throw pdp_refusal{404, "Data set creation not found for given txHash"};
  auto answer = json::object({{"createMessageHash", std::string{request.capture("hash")}},
                              {"dataSetCreated", report.set != 0},
                              {"service", "public"},
                              {"txStatus", report.status},
                              {"ok", flag_or_null(report.ok)}});
  if (report.set != 0)
    answer.members.emplace_back("dataSetId", json::scalar(report.set));
  return json_answer(200, answer);
}

http::response warm_provider::addition_status(const http::request& request, const json::value&) {
  const auto id = number_in_path(request, "set");
  require_set(id);
  const auto report = report_on(request.capture("hash"));
  if (report.ok && (report.set != id || report.pieces == 0))
    throw pdp_refusal{404, "Piece addition not found for given transaction"};
  const bool added = report.ok.value_or(false);
  auto answer = json::object({{"txHash", std::string{request.capture("hash")}},
                              {"txStatus", report.status},
                              {"dataSetId", id},
                              {"pieceCount", report.pieces},
                              {"addMessageOk", flag_or_null(report.ok)},
                              {"piecesAdded", added}});
  if (added) {
    auto ids = json::array();
    for (std::uint64_t i = 0; i < report.pieces; ++i)
      ids.items.push_back(json::scalar(report.first_piece + i));
    answer.members.emplace_back("confirmedPieceIds", std::move(ids));
  }
  return json_answer(200, answer);
}

http::response warm_provider::show_set(const http::request& request, const json::value&) {
  const auto id = number_in_path(request, "set");
  const auto& set = require_set(id);
  auto pieces = json::array();
  for (const auto& [piece_id, stored] : *set.pieces)
    pieces.items.push_back(json::object({{"pieceId", piece_id},
                                         {"pieceCid", stored.piece.text()},
                                         {"subPieceCid", stored.piece.text()},
                                         {"subPieceOffset", 0}}));
  const auto challenge = set.deadline == 0 ? 0 : set.deadline - state().challenge_window;
  return json_answer(200, json::object({{"id", id}, {"pieces", std::move(pieces)}, {"nextChallengeEpoch", challenge}}));
}

http::response warm_provider::remove_pieces(const http::request& request, const json::value& body) {
  const auto id = number_in_path(request, "set");
  const auto& set = require_set(id);
  const bool has_limits = state().version.starts_with("1.3."); // Curio dropped them after the next upgrade
  if (has_limits && body["pieceIds"].items.size() > warm::max_pieces_per_removal)
    throw pdp_refusal{400, "piece count exceeds the maximum allowed per DeletePiece call (35)"};
  const auto ids = requested_removals(request, body);
  const auto newest = std::ranges::max(ids);
  if (newest >= set.next_piece || !has_noticed(contracts::row_of(*set.pieces, newest).added_at))
    throw pdp_refusal{404, "One or more piece not found"};
  if (has_limits && set.removals.size() >= warm::max_pieces_per_removal)
    throw pdp_refusal{429, "the data set's removal queue is full (limit 35); retry after the next proving period"};
  const auto call = ethereum::abi_call("schedulePieceDeletions(uint256,uint256[],bytes)",
                                       {id, contracts::number_list(ids), abi_value::blob(extra_data_of(body))});
  return json_answer(200, json::object({{"txHash", submit(contracts::addresses().verifier, call)}}));
}

http::response warm_provider::terminate_set(const http::request& request, const json::value& body) {
  const auto id = number_in_path(request, "set");
  const auto permission = extra_data_of(body);
  if (permission.empty())
    throw pdp_refusal{400, "extraData is required for client-requested termination"};
  if (const auto end = require_set(id).end; end != 0)
    return json_answer(
        409, json::object({{"code", 0}, {"message", "already terminated"}, {"serviceTerminationEpoch", end}}));
  if (auto earlier = terminations_.find(id); earlier != terminations_.end()) {
    const auto& chain = node_.chain();
    if (chain.pool().find(chain.message_of_transaction(ethereum::parse_quantity(earlier->second).value_or({}))))
      return json_answer(
          409, json::object({{"code", 1}, {"message", "termination queued"}, {"serviceTerminationEpoch", nullptr}}));
  }
  try {
    terminations_[id] = submit(contracts::addresses().service, ethereum::abi_call("terminateService(uint256,bytes)",
                                                                                  {id, abi_value::blob(permission)}));
  } catch (const pdp_refusal& refusal) {
    if (refusal.status != 500) // Curio only queues the request, so it accepts one that the contract refuses later
      throw;
  }
  return http::response::empty(202);
}

http::response warm_provider::termination_status(const http::request& request, const json::value&) {
  const auto id = number_in_path(request, "set");
  const auto end = require_set(id).end;
  if (end == 0 && !terminations_.contains(id))
    throw pdp_refusal{404, "Termination not found"};
  return json_answer(200, json::object({{"terminationTxHash", contracts::row_of(terminations_, id)},
                                        {"fwssTerminated", end != 0 ? json::scalar(true) : json::value{}},
                                        {"serviceTerminationEpoch", end != 0 ? json::scalar(end) : json::value{}}}));
}

} // namespace weir::devnet
