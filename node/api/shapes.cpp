#include "node/api/shapes.hpp"

#include "messages/types/ffs_views.hpp"
#include "node/json/record_shape.hpp"

namespace weir::api {

namespace {

template <class Record>
std::string record(std::string_view more = {}) {
  return "{" + json::members_shape<Record>() + std::string{more} + "}";
}

std::string codes() {
  std::string names;
  for (const auto& e : error_catalogue())
    names.append(names.empty() ? "" : "/").append(e.name);
  return names;
}

constexpr std::string_view balance =
    "balance:amount? escrow:amount? locked:amount? available:amount? datacap:amount? problem:Problem?";
constexpr std::string_view instance =
    "id:text name:text owner:text scheduler:text movedFrom:text deleting:bool created:int wallet:text limits:Quota";
constexpr std::string_view instance_token =
    "name:text instance:text scopes:[read/store/wallet/admin] created:int expires:int lastUse:int";
constexpr std::string_view hook_state = "state:new/delivering/failing";

std::string object(std::string_view members, std::string_view more = {}) {
  return "{" + std::string{members} + " " + std::string{more} + "}";
}

std::vector<named_shape> of_node() {
  return {
      {"Code", codes()},
      {"Error", "{type:text title:text status:int code:Code detail:text value?:text limit?:text}"},
      {"Problem", "{code:Code message:text}"},
      {"Node", "{version:text network:text role:text startedAt:int uptimeSeconds:int revision:int genesisTime:int "
               "epochSeconds:int owner:text epoch:int finalizedEpoch:int "
               "chain:{connected:bool lagEpochs:int problem:Problem?} "
               "store:{blocks:int blockBytes:int pieceBytes:int freeBytes:int} memory:{rss:int} "
               "queues:[{name:text length:int limit:int}] config?:{*:text}}"},
      {"Sum", "{count:int bytes:int}"},
      {"Summary",
       "{contents:Sum safe:Sum onTheirWay:Sum none:Sum "
       "health:{replicated:Sum underReplicated:Sum inProgress:Sum lost:Sum unprotected:Sum} "
       "attention:[{kind:text subject:text name:text owner:text count:int pieces:int problem:Problem action:text}] "
       "needs:int unrepaired:int byState:{*:Sum} buckets:{open:int ready:int complete:int} deals:{*:int} "
       "revision:int}"},
      {"Flow", "{step:int from:int series:{in:[int] packed:[int] proposed:[int] active:[int]}}"},
      {"Transaction", "{revision:int time:int events:[{kind:text subject:text owner:text fields:{*:text}}]}"},
      {"Token", record<access_token>("lastUse:int")},
      {"MadeToken", record<access_token>("token:text")},
  };
}

std::vector<named_shape> of_contents() {
  return {
      {"Content", record<content>()},
      {"ContentWithDeals", record<content>("deals:[DealBrief] pieces:[text]")},
      {"ContentWithPlacements", record<content>("deals:[DealBrief] pieces:[text] placements:[Placement]")},
      {"Placement", record<placement>()},
      {"Entry",
       "{name:text type:file/dir/symlink size:int cid:text mode:int? mtime:FileTime? encodedName?:text unixfs?:bool}"},
      {"FoundEntry", "{path:text name:text type:file/dir/symlink size:int cid:text encodedName?:text encodedPath?:text "
                     "unixfs?:bool}"},
      {"FileTime", "{seconds:int nanoseconds:int}"},
      {"File", "{cid:text size:int}"},
      {"TreePath", "{index:int path:[text]}"},
      {"Proof", "{content:text name:text cid:text part:int parts:int pieceCid:text pieceSize:int segmentCid:text "
                "segmentSize:int offset:int subtree:TreePath entry?:TreePath root?:text "
                "place?:{blocks:[{cid:text offset:int length:int}] shown:[{offset:int data:text}] nodes:[text]}}"},
      {"Pin", "{cid:text mode:recursive/direct name:text owner:text created:int blocks:int bytes:int}"},
      {"StoreCheck",
       "{whole:bool blocks:int bytes:int damaged:[text] mended:[text] doubled:[text] unreadable:[text] unindexed:int "
       "missing:[{cid:text content:text name:text}] records:[{where:text what:text}]}"},
  };
}

std::vector<named_shape> of_deals() {
  return {
      {"Bucket", record<bucket>()},
      {"PieceWithDeals", record<piece>("deals:[DealBrief]")},
      {"PieceWithContents", record<piece>("deals:[DealBrief] contentList:[PlacedContent] selection:Selection?")},
      {"PlacedContent", record<placement>("name:text size:int")},
      {"Deal", record<deal>()},
      {"DealBrief", "{uuid:text provider:text id:int state:" + json::names_of<deal_state>()
                        + " piece:text start:int end:int replaces:text problem:Problem "
                          "check:unchecked/passed/failed checkedAt:int checkProblem:Problem faultySince:int "
                          "sameOperatorAs:text writtenOff:bool alert:Problem keepUnsealed:bool bytesServed:int "
                          "fateUnknown:bool}"},
      {"Selection", record<selection>()},
      {"Rejection", record<rejection>()},
      {"Provider", record<provider>("operator?:text")},
      {"ProviderWithSelections", record<provider>("operator:text lastSelections:[Selection]")},
      {"Address", record<wallet_address>()},
      {"Wallet", record<wallet_address>(balance)},
      {"Message", "{message:text}"},
  };
}

std::vector<named_shape> of_ffs() {
  using namespace ffs;
  return {
      {"Quota", record<quota>()},
      {"Instance", object(instance)},
      {"InstanceWithJobs", object(instance, "openJobs:int")},
      {"InstanceWithUsage", object(instance, "usage?:Quota")},
      {"MadeInstance", object(instance, "token:text")},
      {"Usage", "{id:text name:text limits:Quota usage:Quota}"},
      {"Scheduler", record<scheduler_view>()},
      {"InstanceToken", object(instance_token)},
      {"MadeInstanceToken", object(instance_token, "token:text")},
      {"InstanceWallet", record<wallet_address>("default:bool " + std::string{balance})},
      {"CidConfig", record<cid_config>()},
      {"CidWithDeals", record<cid_entry>("deals:[DealBrief]")},
      {"CidWithProposals", record<cid_entry>("proposals:[Deal] selections:[Selection] unverified:bool")},
      {"Job", record<job>()},
      {"LogLine", record<log_line>()},
      {"DealRecord", record<deal>("instance:text cid:text updated:int")},
      {"Retrieval", record<retrieval>()},
      {"Webhook", record<webhook>(hook_state)},
      {"MadeWebhook", record<webhook>(std::string{hook_state} + " signingSecret:text")},
  };
}

} // namespace

const std::vector<named_shape>& named_shapes() {
  static const auto all = [] {
    std::vector<named_shape> out;
    for (auto part : {of_node, of_contents, of_deals, of_ffs})
      for (auto& s : part())
        out.push_back(std::move(s));
    return out;
  }();
  return all;
}

} // namespace weir::api
