#include "node/operations/summary/transfers_view.hpp"

#include "actors/support/uplink.hpp"
#include "messages/types/units.hpp"

namespace weir::api {

void transfers_view::describe(schema::builder& f) {
  f.named("Transfers");
  f("bytesLeft", bytes_left, "Of the pieces that are built. A warm piece counts once, because providers pull it.");
  f("rate", rate, "The bytes per second that are being sent.");
  f("secondsLeft", seconds_left, "At that rate, or else at the link's. Null if neither is known.");
  f("running", running, "The transfers that have their turn.");
  f("waiting", waiting);
  f("text", text, "The same in words; empty if nothing is left.");
}

std::optional<transfers_view> read_transfers(const context& c) {
  const auto& link = c.node->actors.link;
  if (!c.who.admin || !link)
    return std::nullopt;
  const auto backlog = link->backlog();
  transfers_view view{backlog.bytes_left, backlog.rate, backlog.running, backlog.waiting};
  if (const auto rate = view.rate != 0 ? view.rate : link->rate(); rate != 0)
    view.seconds_left = (view.bytes_left + rate - 1) / rate;
  if (view.bytes_left == 0)
    return view;
  view.text = size_text(view.bytes_left) + " to send";
  if (view.rate != 0)
    view.text += " at " + rate_text(static_cast<double>(view.rate));
  if (view.seconds_left)
    view.text += ", about " + epochs_text(static_cast<epoch_delta>(*view.seconds_left) / epoch_seconds + 1) + " left";
  return view;
}

} // namespace weir::api
