// ffs webhook add, ls, show, set, test, rm: where the events of an instance go.
#include "node/cli/commands/ffs_shared.hpp"

namespace weir::cli {

namespace {

result<int> test_webhook(context& c, const api_request& request) {
  WEIR_TRY(const auto answer, request.send(c));
  const bool delivered = answer["delivered"].boolean();
  c.print(answer, delivered ? "delivered" : fill("not delivered: {err.message}", answer));
  return delivered ? 0 : 1;
}

} // namespace

std::vector<command> ffs_webhook_commands() {
  const option event{"event", "NAME", "an event (job.done), a group of events (job), or alerts (default: all)",
                     true,    {},     "events"};
  return {
      api_command("ffs webhook add URL", "POST /ffs/instances/{instance}/webhooks",
                  "Deliver an instance's events to a URL. Prints the webhook's id and its signing secret, which is "
                  "shown only once.",
                  "https://example.org/hook --event alerts",
                  as_line("{id}  {signingSecret}", "The secret is not shown again."), {event}),
      api_command("ffs webhook ls", "GET /ffs/instances/{instance}/webhooks", "List the webhooks of an instance.", "",
                  as_table({{"ID", "{id}"}, {"STATE", "{state}"}, {"URL", "{url}"}, {"LAST ERROR", "{err.message}"}})),
      api_command("ffs webhook show WEBHOOK", "GET /ffs/instances/{instance}/webhooks/{hook}", "Show a webhook.",
                  "5f2a"),
      api_command("ffs webhook set WEBHOOK", "PATCH /ffs/instances/{instance}/webhooks/{hook}",
                  "Change the URL or the events of a webhook.", "5f2a --url https://example.org/new",
                  [](context& c, const api_request& request) { return c.done(request.send(c)); },
                  {{"url", "URL", "the new URL"}, event}),
      api_command("ffs webhook test WEBHOOK", "POST /ffs/instances/{instance}/webhooks/{hook}/test",
                  "Send a test event to a webhook and show the result.", "5f2a", test_webhook),
      api_command("ffs webhook rm WEBHOOK", "DELETE /ffs/instances/{instance}/webhooks/{hook}",
                  "Remove a webhook and its undelivered events.", "https://example.org/hook",
                  as_removal("webhook", "id"), {dry_run_option}),
  };
}

} // namespace weir::cli
