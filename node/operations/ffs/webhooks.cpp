// Webhooks deliver the events of an FFS instance by HTTP POST.
#include "actors/ffs/webhooks/webhook_rules.hpp"
#include "adapters/http/url.hpp"
#include "adapters/webhooks/poster.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ffs/instance_actors.hpp"
#include "storage/hash/digest.hpp"

namespace weir::api::ffs_webhook_ops {

/// Longer than the minute that a delivery may take, so that the delivery's own error is reported.
constexpr std::chrono::seconds test_timeout{65};

struct webhook_view : ffs::webhook {
  std::string state;

  static webhook_view of(const ffs::webhook& hook) {
    return {hook, hook.failures > 0 ? "failing" : hook.last_success.value == 0 ? "new" : "delivering"};
  }
  void describe(schema::builder& f) {
    f.named("Webhook");
    f.record<ffs::webhook>(*this);
    f("state", state).one_of("new delivering failing");
  }
};

struct webhook_request {
  std::string id;
  void describe(schema::builder& f) { f("hook", id, "Webhook id."); }
};

struct webhook_settings : ffs::webhook_change {
  void describe(schema::builder& f) {
    f("events", events, "Event names (job.done), groups (job) or `alerts`. An empty list means all.");
    f("url", url, "An http or https URL.");
  }
  status check() const {
    const auto parsed = http::parse_url(url.value_or(""));
    if (url
        && (!parsed || (parsed->scheme != "http" && parsed->scheme != "https") || url->size() > ffs::max_webhook_url))
      return fail(errc::invalid_argument, "`url` must start with http:// or https:// and have at most 2000 bytes.",
                  url->substr(0, 100), std::to_string(ffs::max_webhook_url));
    if (events)
      WEIR_CHECK(ffs::webhook_kinds(*events));
    return {};
  }
};

result<page<webhook_view>> list(const context& c, const no_request&) {
  const auto r = c.newest();
  page<webhook_view> found{{}, {}, r->at()};
  WEIR_CHECK(r->each<ffs::webhook>([&](const auto& hook) { found.items.push_back(webhook_view::of(hook.value)); },
                                   {records::encode_prefix(c.instance), {}}));
  return found;
}

result<webhook_view> get(const context& c, const webhook_request& q) {
  WEIR_TRY(const auto found, c.newest()->find<ffs::webhook>({c.instance, q.id}));
  if (!found)
    return no_such("webhook", q.id);
  return webhook_view::of(found->value);
}

struct create_request : webhook_settings {
  void describe(schema::builder& f) {
    webhook_settings::describe(f);
    f.fields().back().required();
  }
};

struct created_webhook : webhook_view {
  void describe(schema::builder& f) {
    webhook_view::describe(f);
    f.named("MadeWebhook");
    f("signingSecret", secret);
  }
};

status create(const context& c, const create_request& q, const reply<created_webhook>& done) {
  WEIR_CHECK(q.check());
  const ffs::webhook made{.instance = c.instance,
                          .id = make_uuid(),
                          .url = *q.url,
                          .secret = webhooks::secret_text(sha2_256(as_bytes(make_token()))),
                          .events = q.events.value_or(std::vector<std::string>{}),
                          .created = c.node->clock(),
                          .told = c.newest()->at()};
  return c.commit(done.with<nothing>({webhook_view::of(made)}),
                  [made](const records::reader& newest, nothing) { return ffs::create_webhook(newest, made); });
}

struct change_request : webhook_request {
  webhook_settings settings;
  void describe(schema::builder& f) {
    webhook_request::describe(f);
    settings.describe(f);
  }
};

status change(const context& c, const change_request& q, const reply<webhook_view>& done) {
  WEIR_CHECK(q.settings.check());
  return c.commit(done.from<ffs::webhook>(webhook_view::of),
                  [instance = c.instance, q](const records::reader& newest, ffs::webhook& changed) {
                    return ffs::change_webhook(newest, instance, q.id, q.settings, changed);
                  });
}

status remove(const context& c, const webhook_request& q, const reply<nothing>& done) {
  return c.commit(done, [instance = c.instance, q](const records::reader& newest, nothing) {
    return ffs::remove_webhook(newest, instance, q.id);
  });
}

struct test_result {
  bool delivered = true;
  ffs::err_cause failure;
  void describe(schema::builder& f) {
    f("delivered", delivered);
    f("err", failure);
  }
};

/// A failed delivery is the response, not an error of the call.
status test(const context& c, const webhook_request& q, const reply<test_result>& done) {
  if (!c.node->actors.webhooks)
    return ffs_unavailable();
  const reply<nothing> attempted{[done](const error* failure, const void*) {
    if (failure != nullptr && (failure->code == errc::not_found || failure->code == errc::unsupported))
      return done(*failure);
    done(failure != nullptr ? test_result{false, ffs::cause_of(*failure)} : test_result{});
  }};
  return c.ask(attempted, test_timeout, c.node->actors.webhooks, ffs::test_webhook{c.instance, q.id});
}

operations table() {
  constexpr auto admin = allow::tenant_admin;
  return {
      define<list>("ffs.webhooks.list", "GET /ffs/instances/{instance}/webhooks", admin,
                   "List the webhooks of an instance and their delivery state."),
      define<create>("ffs.webhooks.create", "POST /ffs/instances/{instance}/webhooks", admin, "Create a webhook.",
                     {.status = 201,
                      .secret = true,
                      .description = "Deliveries are signed as Standard Webhooks specifies. `signingSecret` is shown "
                                     "only once."}),
      define<get>("ffs.webhooks.get", "GET /ffs/instances/{instance}/webhooks/{hook}", admin, "Show a webhook."),
      define<change>("ffs.webhooks.change", "PATCH /ffs/instances/{instance}/webhooks/{hook}", admin,
                     "Change the URL or the events of a webhook."),
      define<remove>("ffs.webhooks.remove", "DELETE /ffs/instances/{instance}/webhooks/{hook}", admin,
                     "Remove a webhook and drop its undelivered events."),
      define<test>("ffs.webhooks.test", "POST /ffs/instances/{instance}/webhooks/{hook}/test", admin,
                   "Deliver a `webhook.test` event now and report the result.")
          .owned_by(placement_of::webhooks),
  };
}

} // namespace weir::api::ffs_webhook_ops
