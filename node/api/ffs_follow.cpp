// GET /ffs/watch: jobs and logs of several instances and CIDs in one stream. A
// browser has six connections to a host, for all its windows together.
//
//   event: job            (or log)
//   data: {"of":["INSTANCE/CID"],"record":{…}}
#include "node/api/endpoints.hpp"
#include "node/api/ffs_door.hpp"
#include "node/operations/ffs/known_cid.hpp"
#include "node/json/ffs.hpp"

#include <algorithm>

namespace weir::api {

namespace {

constexpr std::size_t max_followed = 200;

/// `INSTANCE` or `INSTANCE/CID`.
struct followed {
  std::string name; ///< as it was asked for
  instance_id of;
  std::vector<cid> cids; ///< all names of one; none: each that the instance has
};

result<followed> followed_of(const call& c, const std::string& name) {
  auto cut = name.find('/');
  WEIR_TRY(auto of, instance_named(c, instance_id{name.substr(0, cut)}));
  followed f{name, of.id, {}};
  if (cut != name.npos) {
    WEIR_TRY(auto id, cid::parse(name.substr(cut + 1)));
    f.cids = ffs::by_all_names({id});
  }
  return f;
}

result<std::vector<followed>> all_followed(const call& c, std::string_view param) {
  auto names = c.x->request().params.all(param);
  if (names.size() > max_followed)
    return fail(errc::too_large, "One stream does not follow so many.", std::to_string(names.size()),
                std::to_string(max_followed));
  std::vector<followed> all;
  for (const auto& name : names) {
    WEIR_TRY(auto one, followed_of(c, name));
    all.push_back(std::move(one));
  }
  return all;
}

template <class Record>
std::string shown_to(const std::vector<followed>& all, const std::string& encoded) {
  auto r = records::decode<Record>(encoded);
  json::writer w;
  w.begin_object().key("of").begin_array();
  bool any = false;
  for (const auto& f : all)
    if (r && f.of == r->instance && (f.cids.empty() || std::ranges::find(f.cids, r->cid) != f.cids.end())) {
      w.value(f.name);
      any = true;
    }
  if (!any)
    return {};
  w.end_array().key("record").raw(json::to_json(*r)).end_object();
  return w.take();
}

/// The hub sorts out the rest where all are of one instance.
std::string prefix_of(const std::vector<followed>& jobs, const std::vector<followed>& logs) {
  auto all = jobs;
  all.insert(all.end(), logs.begin(), logs.end());
  bool one = std::ranges::all_of(all, [&](const followed& f) { return f.of == all.front().of; });
  return one ? records::encode_prefix(all.front().of) : std::string{};
}

void follow(call c) {
  auto jobs = all_followed(c, "jobs");
  auto logs = all_followed(c, "log");
  if (!good(c, jobs) || !good(c, logs))
    return;
  if (jobs->empty() && logs->empty())
    return c.fail(
        fail(errc::invalid_argument, "Say what to follow: jobs=INSTANCE, jobs=INSTANCE/CID or log=INSTANCE/CID."));
  auto show = [jobs = *jobs, logs = *logs](table_id table, const std::string& encoded, bool) {
    return table == table_id::ffs_jobs ? shown_to<ffs::job>(jobs, encoded) : shown_to<ffs::log_line>(logs, encoded);
  };
  open_stream(c, {{table_id::ffs_jobs, table_id::ffs_logs}, prefix_of(*jobs, *logs), show, false});
}

} // namespace

endpoints ffs_follow_endpoints() {
  return {
      {"GET", "/ffs/watch", access::user,
       "Jobs and logs of several instances (`INSTANCE`) or CIDs (`INSTANCE/CID`) in one stream of server-sent events, "
       "from a revision or from now.",
       "jobs log from", "", 200, "events", follow},
  };
}

} // namespace weir::api
