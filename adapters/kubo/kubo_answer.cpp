#include "adapters/kubo/kubo_answer.hpp"

namespace weir::clients {

namespace {

bool holds(const std::string& text, std::string_view part) {
  return text.find(part) != text.npos;
}

} // namespace

error error_in_words(const std::string& said, int status) {
  if (holds(said, "not pinned") || holds(said, "not found"))
    return fail(errc::not_found, std::string{kubo_peer} + " did not find the CID: " + words(said));
  if (holds(said, "deadline exceeded") || holds(said, "context canceled"))
    return fail(errc::timeout, std::string{kubo_peer} + " timed out while fetching the blocks.", words(said));
  if (holds(said, "no space left"))
    return fail(errc::disk_full, "The disk of the IPFS node is full.", words(said));
  if (holds(said, "content does not match") || holds(said, "mismatch in content"))
    return fail(errc::corrupt, "A block on the IPFS node is corrupt.", words(said));
  return refused(kubo_peer, status, said);
}

error kubo_refusal(int status, const std::string& body) {
  if (status != 500 && status != 400)
    return refused(kubo_peer, status, body);
  auto parsed = json::parse_external(body);
  auto said = parsed ? text_of(*parsed, "Message") : body;
  return error_in_words(said, status);
}

status line_problem(const json::value& line) {
  if (text_of(line, "Type") == "error")
    return error_in_words(text_of(line, "Message"), 500);
  return {};
}

bool kubo_response::add(bytes_view part) {
  if (code == 200 && received)
    received = receiver(part);
  else if (code != 200 && refusal.size() < error_size)
    refusal.append(as_text(part));
  return received.ok() && refusal.size() < error_size;
}

status kubo_response::outcome(const status& transfer) const {
  if (!received)
    return received;
  if (code != 0 && code != 200)
    return kubo_refusal(code, refusal);
  if (transfer && !trailer.empty())
    return error_in_words(trailer, 500);
  return transfer;
}

} // namespace weir::clients
