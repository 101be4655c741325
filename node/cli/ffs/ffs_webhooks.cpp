// ffs webhook add, ls, show, set, test, rm: where the events of an instance go.
#include "node/cli/ffs/ffs_shared.hpp"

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
  return {
      api_command("ffs webhook add URL", "ffs.webhooks.create event=events", "https://example.org/hook --event alerts",
                  as_line("{id}  {signingSecret}", "The secret is not shown again."))
          .with_summary(
              "Deliver an instance's events to a URL. Prints the webhook's id and its signing secret, which is "
              "shown only once."),
      api_command("ffs webhook ls", "ffs.webhooks.list", "",
                  as_table({{"ID", "{id}"}, {"STATE", "{state}"}, {"URL", "{url}"}, {"LAST ERROR", "{err.message}"}})),
      api_command("ffs webhook show WEBHOOK", "ffs.webhooks.get", "5f2a"),
      api_command("ffs webhook set WEBHOOK", "ffs.webhooks.change event=events", "5f2a --url https://example.org/new",
                  [](context& c, const api_request& request) { return c.done(request.send(c)); }),
      api_command("ffs webhook test WEBHOOK", "ffs.webhooks.test", "5f2a", test_webhook),
      api_command("ffs webhook rm WEBHOOK", "ffs.webhooks.remove", "https://example.org/hook",
                  as_removal("webhook", "id"), {dry_run_option}),
  };
}

} // namespace weir::cli
