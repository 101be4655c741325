#pragma once
// A committed transaction as one caller may see it. The event list and the watches of every transport use this.
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// A record as the transaction left it; null when it was deleted.
struct record_change {
  std::string table, key;
  schema::boxed record;
  void describe(schema::builder& f);
};

struct transaction_view {
  revision rev;
  std::optional<revision> previous;
  unix_ms time;
  std::vector<event> events;
  std::optional<std::vector<record_change>> changes;
  void describe(schema::builder& f);
};

struct event_filter {
  caller who; ///< a user sees the events that name them as the owner
  log_filter wanted;
  bool with_records = false;
  std::function<bool(const event&)> also{}; ///< a further condition; may be null
  std::function<snapshot()> newest{};       ///< needed with records, to find whose a deal is

  bool shows(const event& e) const {
    return wants(wanted, e) && (who.sees(e.owner) || is_granted(e)) && (!also || also(e));
  }
  /// Whether the event is about the caller's grant, or in a stream about the files of a collection that she has one
  /// for.
  bool is_granted(const event& e) const;
  open_log_watch watch_after(revision after) const {
    return {after, wanted, with_records ? content_events::with_records : content_events::per_content};
  }
  std::vector<record_change> changes_of(const committed& t) const;
  /// Nothing when the transaction has nothing to show. A change of a record alone counts only without a filter.
  std::optional<transaction_view> view_of(const committed& t) const;
};

/// Each name is an event ("job.done"), a group ("job" or "job.*"), or "alerts". errc::invalid_argument.
result<std::vector<event_kind>> parse_event_kinds(const std::vector<std::string>& names);

/// The filter fields of the HTTP API.
struct event_selector {
  std::vector<std::string> kinds;
  std::string subject;

  void describe(schema::builder& f);
  result<event_filter> filter(const caller& who) const;
};

} // namespace weir::api
