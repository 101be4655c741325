@0xd9a1c35e7b40f286;
# The remote API of a Weir node over Cap'n Proto RPC: on the unix socket
# DATA/rpc.sock (mode 0600) and on TCP (--rpc HOST:PORT; with TLS when that is
# not loopback). This file and operations.capnp, which has the other operations,
# are the reference. docs/remote-clients.md shows them in C++, Python and Node.
#
# How it is used
#   bootstrap → Weir.authenticate(token) → Session, which holds one capability
#   for each scope that the token has. A method that a token may not call is on
#   no capability that it got.
#
# Errors
#   A failed call is a Cap'n Proto exception whose reason is
#       CODE: SENTENCE (value: OFFENDING VALUE, limit: LIMIT)
#   with a code of Weir's catalogue (not-found, unauthenticated, conflict, …);
#   the part in brackets is there when there is something to say. What belongs
#   to somebody else is not-found. The exception's type says what to do: failed
#   (do not repeat), overloaded (later), disconnected (connect again),
#   unimplemented.
#
# Values
#   Text is UTF-8. CIDs are base32 text, addresses f0…/f1…/f3… text, amounts
#   decimal attoFIL in text, ids are UUIDs in text, times milliseconds since
#   1970, durations epochs of 30 seconds. What is not there is -1 for an epoch,
#   0 for a deal's id and for a time, "" for a reference, "none" for a
#   problem's code.
#
# Revisions
#   Each committed transaction has a number, one higher than the one before.
#   Whoever remembers the last one that it has dealt with resumes a watch from
#   there, also after the node was started anew: nothing is missed or repeated.
#
# How this file may change (evolution rules)
#   - Never change or reuse the number, type or meaning of a field, method,
#     enumerant or type; never change an @0x… id.
#   - Append: fields, methods, enumerants, interfaces. A new field's default
#     means "as before". Names may change (they are not on the wire).
#   - A parameter that is no longer read stays, named obsoleteX.
#   - Clients pass over enumerants and union members that they do not know.
#   - About.protocol counts changes that a client may want to know of; calls
#     that a server does not have fail as unimplemented.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("weir::wire");

const protocol :UInt32 = 9;
# What About.protocol says for this file.

const fromNow :UInt64 = 0xffffffffffffffff;
# As fromRevision of a watch: only what is still to come.

# ------------------------------------------------------------------- entrance

interface Weir {
  # The bootstrap capability; it is also a Bootstrap of operations.capnp. A
  # client that does not authenticate within a minute is disconnected. Until
  # then it may send 64 KiB in all. When too many such clients are connected
  # over TCP, the oldest is disconnected.

  about @0 () -> (about :About);
  # Of this node; for anybody.

  authenticate @1 (token :Text) -> (session :Session);
  # What the token stands for. On the unix socket an empty one is the
  # operator's. When a token is revoked or expires, everything that was got
  # with it ends at once. Errors: unauthenticated.

  ping @2 ();
  # Answers. The protocol has no heartbeat of its own: call it now and then to
  # notice a peer that is gone.
}

struct About {
  version @0 :Text;
  network @1 :Text;          # name of the chain; "none" without one
  protocol @2 :UInt32;
  epoch @3 :Int64;           # of the chain, now
  revision @4 :UInt64;       # newest
  oldestRevision @5 :UInt64; # that a watch can begin at
}

enum Scope {
  read @0;   # Reading
  store @1;  # Storing
  wallet @2; # Instance.wallets
  admin @3;  # of an instance's token: Instance.admin; otherwise the operator, who sees what belongs to others
}

struct Session {
  owner @0 :Text;
  scopes @1 :List(Scope);
  # A capability whose scope the token does not have refuses every call
  # (forbidden).
  reading @2 :Reading;
  storing @3 :Storing;
  instance @4 :Instance;
  # Of a token of an FFS instance. For other tokens its id is "" and its
  # capabilities refuse every call (not-found).
  manager @5 :Manager; # the operator's: instances
  operator @6 :Operator;
}

# -------------------------------------------------------------- scope: reading

interface Reading {
  # Lists go by key: `next` is what page.after has to be for the items that
  # follow; empty at the end. A filtered list looks at a bounded number of
  # records, so a page may be short (even empty) and yet have a next one.

  listContents @0 (filter :ContentFilter, page :Page) -> (items :List(Content), next :Text, revision :UInt64);
  getContent @1 (id :Text, at :UInt64) -> (content :Content, placements :List(Placement), deals :List(Deal));
  explainContent @2 (id :Text) -> (explanation :Explanation);
  # Why it is not yet safe, what happens next and when.

  download @3 (content :Text, path :Text, source :Source, offset :UInt64, length :UInt64, sink :ByteSink)
      -> (entry :Entry, local :Bool, sent :UInt64);
  # Writes the bytes of a file (length 0: to its end) to the sink and closes
  # it; every block is verified. Answers when the sink has taken everything.
  # `local` is false when they came from a storage provider. An exception of
  # the sink ends it. Errors: invalid-path, invalid-range, overloaded (too many
  # at once on one connection), timeout (the sink took nothing for a minute).

  listBuckets @4 (page :Page) -> (items :List(Bucket), next :Text, revision :UInt64);
  # The caller's and the global ones.
  getBucket @5 (id :Text, at :UInt64) -> (bucket :Bucket);
  listPieces @6 (page :Page) -> (items :List(Piece), next :Text, revision :UInt64);
  getPiece @7 (cid :Text, at :UInt64) -> (piece :Piece, deals :List(Deal), selection :Selection);
  # The selection says why which providers were chosen and the others were not.
  listDeals @8 (page :Page) -> (items :List(Deal), next :Text, revision :UInt64);
  getDeal @9 (uuid :Text, at :UInt64) -> (deal :Deal);
  listProviders @10 (page :Page)
    -> (items :List(Provider), next :Text, revision :UInt64, asks :AskSummary);
  getProvider @11 (address :Text, at :UInt64) -> (provider :Provider);

  watch @12 (filter :WatchFilter, fromRevision :UInt64, watcher :Watcher, window :UInt32 = 32)
      -> (subscription :Subscription, revision :UInt64);
  # Every transaction after fromRevision that fits, in order; then what comes,
  # live, without a gap or a repetition (see Transaction.previous). 0 is
  # everything that is kept.
  # `window` (1 to 256) calls to the watcher are unanswered at most: its answer
  # is the credit for the next one. A watcher that does not answer costs no
  # memory and loses nothing; it reads on from the journal. `revision` is the
  # newest one at the start. Errors: compacted (limit: the oldest revision that
  # is kept), invalid-argument, too-large (the filter), overloaded.

  verify @13 (address :Text, message :Data, signature :Data) -> (valid :Bool);
  # Whether the signature (type byte and data) of any address is one of these
  # bytes.

  listPins @14 (page :Page) -> (items :List(Pin), next :Text, revision :UInt64);
  # The caller's; everybody's for the operator. As they are now: page.at has to be 0.
}

struct Page {
  limit @0 :UInt32 = 100; # 1 to 1000
  after @1 :Text;
  at @2 :UInt64;          # look at this revision; 0: the newest. Lists of DealRecord take 0 only.
}

struct ContentFilter {
  state @0 :Text;   # name of a ContentState as in "in_bucket"; "": any that is not removed
  removed @1 :Bool; # those that were removed too
}

enum Source {
  any @0;      # the local copy, else a provider
  local @1;
  provider @2; # by range from a storage provider
}

struct Entry {
  name @0 :Text;
  type @1 :EntryType;
  size @2 :UInt64;
  cid @3 :Text;
}

enum EntryType {
  file @0;
  directory @1;
  symlink @2; # its bytes are its target
}

interface ByteSink {
  # Where a download goes; the client's.
  write @0 (data :Data) -> stream;
  # At most 1 MiB. The answers are the flow control.
  close @1 ();
  # Everything was written. Without it the download broke off.
}

struct Explanation {
  safe @0 :Bool;                  # every promised copy is active, final and sound
  sentences @1 :List(Text);
  next @2 :Text;
  nextAt @3 :Int64;               # epoch at the latest; -1: not known
  rejections @4 :List(Rejection);
  verdict @5 :Text;               # as in Content
  asOf @6 :Int64;
  keptUntil @7 :Int64;
}

# ------------------------------------------------------------------- watching

struct WatchFilter {
  # At most 1000 names in a list, and 128 KiB of them.
  kinds @0 :List(Text);    # "content.stored", or "content" for all of its kinds; empty: all
  subjects @1 :List(Text); # ids of things; empty: all
  records @2 :Bool;        # also the records that Change.record has a member for
  allRecords @3 :Bool;     # also every record that the caller may see, and deletions
}

interface Watcher {
  # The client's. Answer when the transaction was dealt with: a lost connection
  # is resumed from the last one that was.
  changed @0 (transaction :Transaction);
  ended @1 (problem :Problem);
  # The last call: compacted, corrupt, unauthenticated (the token was revoked),
  # or protocol: `changed` answered with an exception. Whoever can go on watches
  # again from the last transaction that it dealt with.
}

interface Subscription {
  # Drop it, or cancel, to end the watch.
  cancel @0 ();
}

struct Transaction {
  revision @0 :UInt64;
  time @1 :Int64;
  events @2 :List(Event);
  changes @3 :List(Change);
  previous @4 :UInt64;
  # The revision of the transaction that this watch delivered before, at first
  # its fromRevision: nothing that fits lies between. Whoever finds here another
  # one than the last that it dealt with has missed something.
}

struct Event {
  kind @0 :Text;    # "deal.active"
  subject @1 :Text; # key of the thing
  owner @2 :Text;   # "" for what belongs to the node
  facts @3 :List(Fact);
}

struct Fact {
  name @0 :Text;
  value @1 :Text;
}

struct Change {
  # A record as the transaction left it.
  table @0 :Text;
  record :union {
    unknown @1 :Void;
    content @2 :Content;
    bucket @3 :Bucket;
    piece @4 :Piece;
    placement @5 :Placement;
    deal @6 :Deal;
    provider @7 :Provider;
  }
  key @8 :Text; # empty where the key is a secret
  view @9 :AnyPointer;
  # With allRecords: a Record of operations.capnp, or null for a deletion.
}

# --------------------------------------------------------------- scope: storing

interface Storing {
  upload @0 (wish :UploadWish) -> (upload :Upload);
  # Becomes one content. With the token of an FFS instance it is staged: held
  # until InstanceStoring.push says what becomes of its CID; bucket and copies
  # are not for it. Errors: overloaded (too many at once).
  changeContent @1 (id :Text, name :Text, copies :UInt32) -> (content :Content);
  # "" and 0: as they are.
  removeContent @2 (id :Text) -> (content :Content);
  # Its deals are not renewed.
  offloadContent @3 (id :Text, force :Bool) -> (content :Content);
  # Drops the local copy of what has all its promised deals active; precondition otherwise.
  # Two operators (or the only one) must pass a retrieval check first, unless `force` is set.
  restoreContent @4 (id :Text) -> (content :Content);
  # Brings the local copy back from a provider.
  createBucket @5 (name :Text, threshold :UInt64, maxCount :UInt64, every :Int64, encryption :Encryption,
                   storage :Storage)
      -> (bucket :Bucket);
  # Ready when it is over `threshold` bytes, holds `maxCount` contents, when its
  # oldest has waited for two days, or each `every` epochs. 0: the node's default
  # size, the node's most contents (2,048), no schedule.
  closeBucket @6 (id :Text) -> (bucket :Bucket);
  # Makes it ready now.
  addPin @7 (cid :Text, name :Text, direct :Bool) -> (pin :Pin);
  # Keeps a DAG that is here, whatever becomes of its contents; `direct` its root
  # alone. Answers when it is durable. Errors: not-found (names the block that is
  # not here), precondition (it is pinned with all below it already).
  removePin @8 (cid :Text, owner :Text);
  # `owner`: whose, for the operator; "": the caller's. What nobody else needs of
  # it goes. Errors: not-found, precondition (an instance's config wants it hot).
}

struct UploadWish {
  name @0 :Text;
  bucket @1 :Text;         # name of a bucket of one's own; "": the global one
  copies @2 :UInt32;       # 1 to 64; 0: the default, 6
  mayBeDropped @3 :Bool;   # the bytes may go if it cannot be placed for three months
  providers @4 :List(Text); # only these may store it; empty: any provider
  excludeProviders @5 :List(Text);
  encryption @6 :Encryption;
  storage @7 :Storage;
  ipfsIndexing @8 :Bool;
}

interface Upload {
  # Dropping it before `commit` drops what was sent.
  file @0 (path :Text) -> (sink :FileSink);
  # Relative, with "/" between names; "" makes the content that one file.
  symlink @1 (path :Text, target :Text);
  folder @2 (path :Text);
  commit @3 () -> (content :Content);
  # Answers when everything is durable: it survives a power cut.
  abandon @4 ();
}

interface FileSink {
  write @0 (data :Data) -> stream;
  # At most 4 MiB; 256 KiB to 1 MiB is a good size. The answers are the flow
  # control: four chunks of 1 MiB are in the node at most. A message of more
  # than 8 MiB ends the connection with too-large.
  close @1 () -> (cid :Text, size :UInt64);
  # Dropping it before that forgets the file.
}

# ------------------------------------------------------------- FFS: instances
# One tenant's wishes of CIDs (CidConfig), the jobs that enforce them, and what
# is (CidInfo). Everything here belongs to one instance; what belongs to
# another one is not-found.

struct Instance {
  # One capability for each scope of the token. One whose scope the token does
  # not have refuses every call (forbidden). A token that was revoked or has
  # expired, and an instance that was deleted, end all of them at once.
  id @0 :Text;
  reading @1 :InstanceReading;
  storing @2 :InstanceStoring;
  wallets @3 :InstanceWallets;
  admin @4 :InstanceAdmin;
}

interface InstanceReading {
  # Scope read.

  info @0 () -> (info :InstanceInfo);
  getDefaultConfig @1 () -> (config :CidConfig);
  # For what is pushed without a config.
  validate @2 (config :CidConfig);
  # Whether a push would take it. Errors: invalid-argument (the rule in words,
  # the value and the limit).

  getCid @3 (cid :Text)
    -> (info :CidInfo, proposals :List(Deal), selections :List(Selection), unverified :Bool);
  # What is wanted of it and what is: hot, cold with its deals, jobs, and why
  # which providers were chosen and the others were not. `unverified`: it was
  # imported by a deal's label, and nobody has read what the piece holds.
  listCids @4 (page :Page) -> (items :List(CidInfo), next :Text, revision :UInt64);

  getJob @5 (id :Text) -> (job :Job);
  listJobs @6 (filter :JobFilter, page :Page, ascending :Bool) -> (items :List(Job), next :Text, revision :UInt64);
  # The newest first, unless `ascending`.
  watchJobs @7 (filter :JobFilter, fromRevision :UInt64, watcher :JobWatcher, window :UInt32 = 32)
      -> (subscription :Subscription, revision :UInt64);
  # The state of the jobs. fromRevision 0: what there is (of jobs that have
  # ended only what the filter names), then every change; otherwise what has
  # changed behind that revision, then every change. A watcher that is slow
  # gets the newest state of each job and never misses a final one.
  # `window` (1 to 256) jobs are unanswered at most: the answers to `changed`
  # are the credit. A watcher that does not answer costs no more memory than
  # that. Errors: compacted (watch from 0), invalid-argument, overloaded.

  listLog @8 (cid :Text, job :Text, page :Page) -> (items :List(LogLine), next :Text, revision :UInt64);
  # The log of a CID, for people; of one job, unless that is "".
  watchLog @9 (cid :Text, job :Text, fromRevision :UInt64, watcher :LogWatcher, window :UInt32 = 32)
      -> (subscription :Subscription, revision :UInt64);
  # The same: history (behind fromRevision), then live, without a gap.

  listDeals @10 (filter :DealFilter, page :Page) -> (items :List(DealRecord), next :Text, revision :UInt64);
  # Deal records, independent of jobs.
  listRetrievals @11 (filter :RetrievalFilter, page :Page) -> (items :List(Retrieval), revision :UInt64, next :Text);
  # What was unfrozen, and how it went; the newest change first. With neither
  # filter nor page: all of them, the oldest first.

  download @12 (cid :Text, path :Text, offset :UInt64, length :UInt64, sink :ByteSink) -> (entry :Entry, sent :UInt64);
  # From hot storage, as Reading.download. Errors: precondition (the config
  # does not want it hot).

  usage @13 () -> (used :Quota, limits :Quota, warm :WarmSpending);
  # What it uses of its quota, counted when it is asked for: bytes that it keeps,
  # jobs that wait, attoFIL that it promised or sent in all. Manager.changeInstance
  # sets the limits. `warm` is null without warm copies and without a budget for them.
}

interface InstanceStoring {
  # Scope store. Bytes come in by Storing.upload.

  push @0 (cid :Text, config :CidConfig, override :Bool, noExec :Bool, importDeals :List(UInt64)) -> (job :Text);
  # Enqueue: the config and its job are committed when this answers. Without a
  # config: the instance's default. A config is taken whole, except as
  # ColdConfig.reset says: begin with that of getDefaultConfig to change a part
  # of it. `override` when the CID has another config already;
  # `noExec` only stores the wish ("" is the job then). An older
  # job of the CID that waits becomes cancelled. `importDeals`: numbers of active
  # deals on the chain that hold the CID, whoever made them; they are adopted
  # first. Errors: invalid-argument (a rule of the config; an imported deal of
  # another CID), precondition (no override; a deal that is not active),
  # not-found (an imported deal), overloaded (quota of jobs).
  replace @1 (cid :Text, by :Text) -> (job :Text);
  # Another CID takes its config and place; it stays until that job succeeds.
  remove @2 (cid :Text);
  # Lets go of a CID for which hot and cold are disabled (else precondition).
  cancelJob @3 (id :Text) -> (job :Job);
  # Ends a job that waits or runs. Errors: precondition (it has ended, or is at
  # its last step, where what is not wanted any more is being let go of).
  stageCid @4 (cid :Text, timeout :UInt64) -> (content :Content);
  # Stages a CID: its blocks come from where the instance's hot layer finds
  # blocks (the node's own store finds none elsewhere). `timeout`: seconds until
  # the first bytes; 0: those of the layer. Errors: unsupported (that store),
  # not-found, timeout.
}

interface InstanceWallets {
  # Scope wallet. Nobody can use an address of another instance, or the node's.

  list @0 () -> (items :List(Wallet));
  create @1 (name :Text, makeDefault :Bool) -> (wallet :Wallet);
  # A new address; the first one is the default. Its balance is not looked up.
  chooseDefault @2 (address :Text);
  # Deals are paid from it unless a config names another one.
  send @3 (from :Text, to :Text, amount :Text, order :Text) -> (message :Text);
  # attoFIL; the CID of the chain message. Whoever may ask again names the order
  # (a UUID): with the same words it is paid once. Errors: insufficient-funds, no-network.
  sign @4 (address :Text, message :Data) -> (signature :Data);
  # Type byte and data. At most 64 KiB are signed.
}

interface InstanceAdmin {
  # Scope admin of an instance.

  setDefaultConfig @0 (config :CidConfig) -> (config :CidConfig);
  listTokens @1 () -> (items :List(Token));
  # Without their text.
  createToken @2 (name :Text, scopes :List(Scope), expires :Int64) -> (token :Token, text :Text);
  # At most the scopes of the caller; none named: all of them. `expires`: a
  # time; 0 is never. The text is in this answer and nowhere else.
  revokeToken @3 (name :Text);
  # At once, also for open connections and watches.

  listWebhooks @4 () -> (items :List(Webhook), revision :UInt64);
  createWebhook @5 (url :Text, events :List(Text)) -> (webhook :Webhook, signingSecret :Text);
  # Has the instance's events delivered by HTTP POST, at least once each, in
  # order, signed as Standard Webhooks has it. `events`: names ("job.done"),
  # kinds ("job"), or "alerts"; none: all. The secret is in this answer and
  # nowhere else. Errors: invalid-argument (the url, the name of an event),
  # overloaded (20 of an instance).
  changeWebhook @6 (id :Text, url :Text, events :List(Text)) -> (webhook :Webhook);
  # "" and no list: as they are; an empty list: all events.
  removeWebhook @7 (id :Text);
  # What was not delivered is not any more.
  testWebhook @8 (id :Text) -> (delivered :Bool, err :ErrCause);
  # Delivers a "webhook.test" now; what the receiver said is no exception.
}

interface Manager {
  # The operator's: scope admin of a token that is not an instance's.

  listInstances @0 (page :Page) -> (items :List(InstanceInfo), next :Text, revision :UInt64);
  createInstance @1 (name :Text, scheduler :Text) -> (info :InstanceInfo, token :Text);
  # Its first token, with every scope, is in this answer and nowhere else.
  # A name of "" is its id, a scheduler of "" the default one. Errors:
  # already-exists (the name), not-found (the scheduler; the limit names those
  # that there are).
  changeInstance @2 (id :Text, name :Text, limits :Quota, scheduler :Text) -> (info :InstanceInfo);
  # "" and no limits: as they are; limits are taken whole (InstanceReading.usage
  # says those that there are). Wired to another scheduler, what waits goes
  # over, what runs ends where it began, and what is hot follows.
  deleteInstance @3 (id :Text);
  # With its tokens, jobs, configs and contents; answers when all is gone.
  open @4 (id :Text) -> (instance :Instance);
  # Any instance, with every scope.
  getDefaultConfig @5 () -> (config :CidConfig);
  # That new instances begin with.
  setDefaultConfig @6 (config :CidConfig) -> (config :CidConfig);
  fund @7 (instance :Text, address :Text, amount :Text, order :Text) -> (message :Text);
  # attoFIL from the node's default address to one of the instance. `order`: as InstanceWallets.send.
  listDeals @8 (filter :DealFilter, page :Page) -> (items :List(DealRecord), next :Text, revision :UInt64);
  # Of all instances; with `since` a feed of what changed.
  listPinned @9 () -> (items :List(Pinned), revision :UInt64);
  # What instances hold: staged, or pinned hot.
  collectStaged @10 (olderThan :Int64 = 3600000) -> (removed :List(Text));
  # Removes what was staged and is older than these milliseconds, but not what a
  # job needs.
  listSchedulers @11 () -> (items :List(Scheduler), revision :UInt64);
  # That instances can be wired to.
  listRetrievals @12 (filter :RetrievalFilter, page :Page) -> (items :List(Retrieval), next :Text, revision :UInt64);
  # Of all instances, as InstanceReading.listRetrievals.
}

# ------------------------------------------------------- the operator: the node

struct Operator {
  # Of the node itself, for whom Manager is for: a token with the scope admin
  # that is not an instance's. For others each refuses every call (forbidden).
  wallets @0 :NodeWallets;
  store @1 :NodeStore;
  devnet @2 :Devnet;
}

interface NodeWallets {
  # Addresses whose keys the node holds.

  list @0 () -> (items :List(Wallet));
  # Not those of instances.
  create @1 (name :Text) -> (wallet :Wallet);
  # The next key of the node's seed. Its balance is not looked up.
  importKey @2 (name :Text, secret :Text) -> (wallet :Wallet);
  # `secret`: the key in hex, or as Lotus exports it; or an f3 address (BLS),
  # for which the Lotus node of --chain signs.
  chooseDefault @3 (address :Text) -> (wallet :Wallet);
  # Pays for what has no address of its own. Errors: precondition (an instance's).
  send @4 (from :Text, to :Text, amount :Text, order :Text) -> (message :Text);
  # attoFIL; the CID of the chain message. Whoever may ask again names the order
  # (a UUID): with the same words it is paid once. Errors: insufficient-funds, no-network.
  addEscrow @5 (address :Text, amount :Text, order :Text) -> (message :Text);
  # Into the market, from where deals are paid. `order`: as send.
  withdrawEscrow @6 (address :Text, amount :Text, order :Text) -> (message :Text);
  # Back out of it, what no deal needs; "": all of that. Errors: insufficient-funds
  # (what is free).
}

interface NodeStore {
  # The block store.

  stat @0 () -> (stat :StoreStat);
  check @1 (repair :Bool) -> (report :StoreReport);
  # Reads every block and record; long. `repair` mends what another copy can mend.
  collectGarbage @2 () -> (blocks :UInt64, bytes :UInt64, packs :UInt64, packBytes :UInt64);
  # Removes blocks that nothing needs; packs that were made smaller, or went.
}

interface Devnet {
  # The simulated chain and its providers, of a node that runs one (--devnet);
  # otherwise every call is refused (precondition).

  status @0 () -> (status :DevnetStatus);
  advance @1 (epochs :Int64) -> (epoch :Int64);
  # Lets the chain's clock go on; answers with its head when it has.
  setClock @2 (mode :Text);
  # "automatic", "still", "fast".
  listProviders @3 () -> (items :List(DevnetProvider));
  changeProvider @4 (id :Text, changes :List(Fact));
  # How it behaves from now on: names as in DevnetProvider.behaviour. Errors:
  # invalid-argument (the limit names the keys, or what the value may be).
  addProvider @5 (address :Text, worker :Text, multiaddr :Text, peer :Text) -> (id :Text);
  # One that was written elsewhere joins. "" is what is not known.
  fund @6 (address :Text, amount :Text);
  # attoFIL out of nowhere.
  grantDatacap @7 (address :Text, bytes :UInt64);
  # So much more may it store in verified deals.
}

interface JobWatcher {
  # The client's. Answer when the jobs were dealt with.
  changed @0 (jobs :List(Job), revision :UInt64);
  # Their newest states. `revision`: where to resume once this was dealt with;
  # 0 while it is not yet all of it. Where there is nothing, nothing is told.
  ended @1 (problem :Problem);
  # The last call: compacted, unauthenticated (the token was revoked), or
  # protocol: `changed` answered with an exception.
}

interface LogWatcher {
  # As JobWatcher.
  changed @0 (lines :List(LogLine), revision :UInt64);
  ended @1 (problem :Problem);
}

struct JobFilter {
  # Empty is any; all that are named have to fit. At most 1000 names in a list,
  # and 128 KiB of them.
  jobs @0 :List(Text);
  cids @1 :List(Text);
  states @2 :List(JobState);
}

struct DealFilter {
  # At most 1000 names in a list, and 128 KiB of them.
  cids @0 :List(Text);
  addresses @1 :List(Text); # of clients
  state @2 :Text;           # "pending", "active", "failed"; "": all
  since @3 :Int64;          # changed then or later; the oldest change comes first
  ascending @4 :Bool;
}

struct RetrievalFilter {
  # At most 1000 names, and 128 KiB of them.
  cids @0 :List(Text);
  state @1 :Text;      # "pending", "done", "failed"; "": all
  since @2 :Int64;     # changed then or later; the oldest change comes first
  ascending @3 :Bool;
}

struct HotConfig {
  enabled @0 :Bool = true;
  allowUnfreeze @1 :Bool;        # may be fetched from providers when the hot layer lacks it
  unfreezeMaxPrice @2 :Text;     # for one retrieval; "" or "0": only what is free
  addTimeout @3 :UInt64 = 900;   # seconds that the hot layer may take to find its blocks
}

struct ColdConfig {
  enabled @0 :Bool = true;            # make deals
  repFactor @1 :UInt32 = 1;           # active deals with different providers
  dealMinDuration @2 :Int64 = 518400; # epochs
  excludedMiners @3 :List(Text);
  trustedMiners @4 :List(Text);       # first, if they fit
  countryCodes @5 :List(Text);        # ISO 3166-1 alpha-2; empty: everywhere
  renew @6 :Bool;                     # a deal near its end gets a successor
  renewThreshold @7 :Int64;           # epochs before the end; with renew, 0 becomes 14 days
  address @8 :Text;                   # who pays: an address of the instance; "": its default
  maxPrice @9 :Text;                  # for a GiB and epoch; "" or "0": the operator's limit alone
  fastRetrieval @10 :Bool = true;     # the provider keeps an unsealed copy
  dealStartOffset @11 :Int64 = 8640;  # epochs until a deal must be active
  verifiedDeal @12 :Bool;             # with DataCap
  sharePiece @13 :Bool;               # may travel with others, on the node's own terms
  dealTimeout @14 :Int64;             # epochs that a job waits for its deals; 0: until their start
  acceptTimeout @15 :Int64;           # epochs that it waits for a provider to accept one; 0: no limit of its own
  publishTimeout @16 :Int64;          # the same from there until the deal is on the chain
  sealTimeout @17 :Int64;             # the same from there until its sector has started
  encryption @18 :Encryption;         # of the pieces that are packed from now on
  storage @19 :Storage;               # of the copies that are made from now on
  reset @20 :List(Text);
  # In a request, a field from `storage` on that has its default keeps the value
  # that is in force, because an older client cannot set it. To set such a field
  # to its default, name it here. `encryption` is kept likewise for a client
  # whose schema ends before `storage`.
}

struct CidConfig {
  hot @0 :HotConfig;
  cold @1 :ColdConfig;
  repairable @2 :Bool; # looked at again by itself, and brought back to what is wanted
}

struct Quota {
  # 0 is no limit.
  bytes @0 :UInt64;
  jobs @1 :UInt64; # that wait at a time
  spend @2 :Text;
}

struct WarmSpending {
  # In attoUSDFC.
  used @0 :Text; # a month of rent, and the fees of the last 30 days
  limit @1 :Text; # empty without a budget
}

struct InstanceInfo {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text;     # of its contents
  scheduler @3 :Text;
  created @4 :Int64;
  wallet @5 :Text;    # its default address
  limits @6 :Quota;
  deleting @7 :Bool;  # what it has is being removed; a hot layer may hold that up
}

struct HotInfo {
  enabled @0 :Bool;
  size @1 :UInt64; # bytes of its blocks
  layer @2 :Text;
  since @3 :Int64;
}

struct ColdInfo {
  enabled @0 :Bool;
  content @1 :Text;
  pieceSize @2 :UInt64; # padded bytes, of all its pieces
}

struct CidInfo {
  cid @0 :Text;
  instance @1 :Text;
  config @2 :CidConfig; # the newest that was pushed
  pushed @3 :Int64;
  stored @4 :Bool;      # a job of it has succeeded: hot and cold are true
  hot @5 :HotInfo;
  cold @6 :ColdInfo;
  infoJob @7 :Text;     # that the two are from
  infoTime @8 :Int64;
  queued @9 :Text;      # the job that waits
  running @10 :Text;
  latest @11 :Text;     # job, of any state
  renewAt @12 :Int64;
  repairAt @13 :Int64;
  scheduler @14 :Text;
}

enum JobState {
  queued @0;
  inProgress @1;
  failed @2;    # why is in `err`
  cancelled @3; # on request, or a newer push of its CID took its place
  done @4;      # what its config wants is so
}

enum JobCause {
  push @0;
  replace @1;
  imported @2;
  renew @3;
  repair @4;
  move @5; # its instance was wired to another scheduler
}

enum JobStep {
  # For people; it decides nothing.
  waiting @0;
  hot @1;
  unfreeze @2;
  cold @3;
  finish @4;
}

struct ErrCause {
  code @0 :Text; # of the error catalogue; "none": nothing
  message @1 :Text;
  value @2 :Text;
  limit @3 :Text;
}

struct DealError {
  deal @0 :Text;
  provider @1 :Text;
  message @2 :Text; # in the provider's or the chain's own words
}

struct Job {
  id @0 :Text; # sorts by time
  instance @1 :Text;
  cid @2 :Text;
  state @3 :JobState;
  step @4 :JobStep;
  why @5 :JobCause;
  err @6 :ErrCause;
  config @7 :CidConfig; # that it enforces
  replaces @8 :Text;    # the CID of a replace
  dealErrors @9 :List(DealError);
  created @10 :Int64;
  started @11 :Int64;
  ended @12 :Int64;
  createdAt @13 :Int64;
  startedAt @14 :Int64;
  unfroze @15 :Bool; # the bytes came back from a provider
  scheduler @16 :Text;
}

struct LogLine {
  instance @0 :Text;
  cid @1 :Text;
  time @2 :Int64;
  job @3 :Text;
  number @4 :UInt32;
  message @5 :Text;
}

struct DealRecord {
  deal @0 :Deal;
  instance @1 :Text;
  cid @2 :Text;
  updated @3 :Int64;
}

struct Retrieval {
  id @0 :Text; # of the job
  instance @1 :Text;
  cid @2 :Text;
  address @3 :Text;
  pending @4 :Bool;
  bytesReceived @5 :UInt64;
  paid @6 :Text;
  started @7 :Int64;
  ended @8 :Int64;
  updated @9 :Int64;
  err @10 :ErrCause;
}

struct Wallet {
  address @0 :Text;
  name @1 :Text;
  isDefault @2 :Bool;
  created @3 :Int64;
  balance @4 :Text;   # this and the next ones are empty while the chain does not tell them
  escrow @5 :Text;    # at the market
  locked @6 :Text;    # of the escrow
  available @7 :Text; # of the escrow
  datacap @8 :Text;   # bytes that it may still store in verified deals; "0": it is no verified client
  instance @9 :Text;  # whose it is; "": the node's
}

struct Token {
  name @0 :Text;
  scopes @1 :List(Scope);
  created @2 :Int64;
  expires @3 :Int64; # 0: never
  lastUse @4 :Int64; # to the minute; 0: never
}

enum WebhookState {
  new @0;        # nothing was delivered yet
  delivering @1;
  failing @2;    # tried again, each time later
}

struct Webhook {
  id @0 :Text;
  url @1 :Text;
  events @2 :List(Text); # none: all
  state @3 :WebhookState;
  created @4 :Int64;
  told @5 :UInt64;       # revision: everything up to it was delivered
  failures @6 :UInt32;   # in a row
  lastTry @7 :Int64;
  lastSuccess @8 :Int64;
  err @9 :ErrCause;      # of the last try
  failingSince @10 :Int64; # 0: its receiver takes what comes
  nextTry @11 :Int64;      # 0: it need not be tried again
}

struct Scheduler {
  name @0 :Text;
  hot @1 :Text;           # name of its hot layer
  selector @2 :Text;      # of miners: "cheapest", "reputation", "fixed"
  miners @3 :List(Text);  # of the selector "fixed"
  parallel @4 :UInt64;    # jobs that run at once
  repairEvery @5 :Int64;  # epochs
  maxPrice @6 :Text;      # for a GiB and epoch; "0": that of the node
  leastSize @7 :UInt64;   # bytes of a DAG that it makes deals for
  openJobs @8 :UInt64;    # that have not ended
}

struct Pinned {
  cid @0 :Text;
  instance @1 :Text;
  staged @2 :Bool; # otherwise hot
  since @3 :Int64;
}

struct Pin {
  cid @0 :Text;
  direct @1 :Bool;    # the root alone
  name @2 :Text;      # for people
  owner @3 :Text;
  created @4 :Int64;
  blocks @5 :UInt64;
  bytes @6 :UInt64;
}

struct StoreStat {
  looseBlocks @0 :UInt64;    # files of their own
  looseBytes @1 :UInt64;
  packedBlocks @2 :UInt64;
  packedBytes @3 :UInt64;
  packs @4 :UInt64;          # their files
  packBytes @5 :UInt64;
  referencePacks @6 :UInt64; # whose blocks lie in files of the user
  missingPacks @7 :UInt64;   # without their file
  quarantined @8 :UInt64;    # damaged, and put aside
}

struct StoreReport {
  whole @0 :Bool;             # nothing is wrong any more
  blocks @1 :UInt64;          # that were read, each copy counted
  bytes @2 :UInt64;
  damaged @3 :List(Text);
  mended @4 :List(Text);      # of these, out of another copy
  doubled @5 :List(Text);     # loose although a pack has them
  unreadable @6 :List(Text);  # files
  unindexed @7 :UInt64;       # good blocks that the index did not know of
  missing @8 :List(MissingBlock);
  records @9 :List(DamagedRecord);
  seed @10 :Problem;          # why the seed cannot be read
}

struct MissingBlock {
  cid @0 :Text;
  content @1 :Text; # that it belongs to
  name @2 :Text;    # of the content
}

struct DamagedRecord {
  where @0 :Text;
  what @1 :Text;
}

struct DevnetStatus {
  network @0 :Text;
  head @1 :Int64;      # epoch
  finalized @2 :Int64;
  clock @3 :Text;      # "automatic", "still", "fast"
  deals @4 :UInt64;    # of all clients
  inSync @5 :Bool;
  rpc @6 :Text;        # URL of its Lotus JSON-RPC
}

struct DevnetProvider {
  id @0 :Text;
  name @1 :Text;
  country @2 :Text;
  url @3 :Text;
  behaviour @4 :List(Fact); # faults and prices
}

# -------------------------------------------------------------------- records
# As the node keeps them. Secrets are left out.

struct Problem {
  code @0 :Text; # of the error catalogue; "none": nothing is wrong
  message @1 :Text;
}

struct Moment {
  # When a state was reached first.
  state @0 :Text;
  at @1 :Int64;
  time @2 :Int64;
}

enum Storage {
  inherit @0; # as the bucket or the node says; of a packed content or a piece: the market
  market @1;
  warm @2;
}

enum Encryption {
  inherit @0; # as the bucket or the node says
  on @1;
  off @2;
}

enum ContentState {
  stored @0;    # bytes are durable here, no bucket yet
  inBucket @1;
  packed @2;    # part of a piece
  proposed @3;  # every promised copy is accepted by a provider
  published @4; # on chain
  active @5;    # every promised copy is active at the chain's finality
  degraded @6;  # was active; a copy has to be replaced
  failed @7;
  removed @8;
}

struct Content {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  cid @3 :Text;
  size @4 :UInt64;
  dagSize @5 :UInt64;
  blocks @6 :UInt64;
  files @7 :UInt64;
  state @8 :ContentState;
  copies @9 :UInt32;
  local @10 :Bool;
  bucket @11 :Text;
  bucketName @12 :Text;
  createdAt @13 :Int64;
  created @14 :Int64;
  problem @15 :Problem;
  failingSince @16 :Int64;
  mayBeDropped @17 :Bool;
  life @18 :List(Moment);
  unverified @19 :Bool; # imported by a deal's label; nobody has read what its pieces hold
  lost @20 :Bool; # neither this node nor a provider has all of it
  atRisk @21 :Bool; # active, but too few copies are independent and retrievable
  providers @22 :List(Text); # only these may store it; empty: any provider
  excludeProviders @23 :List(Text);
  allowPadding @24 :Bool;
  verdict @25 :Text; # safe, in-progress, unprotected, at-risk or lost
  encryption @26 :Encryption; # on: it goes into encrypted pieces
  storage @27 :Storage;
  ipfsIndexing @28 :Bool;
  asOf @29 :Int64; # time of the newest head that the node has seen; 0: unknown
  keptUntil @30 :Int64; # when providers would no longer have it if the node did nothing more; 0: none has it
}

enum BucketState {
  init @0;
  complete @1;
}

enum BucketReady {
  open @0; # takes contents; otherwise why it no longer does:
  size @1;
  age @2;
  schedule @3;
  count @4;
  closed @5;
}

struct Bucket {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text; # "": the global one
  state @3 :BucketState;
  ready @4 :BucketReady;
  threshold @5 :UInt64;
  maxCount @6 :UInt64;
  every @7 :Int64;
  dueAt @8 :Int64;
  size @9 :UInt64;
  count @10 :UInt64;
  createdAt @11 :Int64;
  created @12 :Int64;
  readyAt @13 :Int64;
  completeAt @14 :Int64;
  pieces @15 :List(Text);
  problem @16 :Problem;
  providers @17 :List(Text); # only these may store it; empty: any provider
  excludeProviders @18 :List(Text);
  allowPadding @19 :Bool;
  encryption @20 :Encryption; # for contents without a choice of their own
  storage @21 :Storage;       # likewise
}

enum PieceState {
  built @0;
  placed @1;   # all promised deals are active
  degraded @2;
  retired @3;  # nobody's promise needs it any more
}

struct Piece {
  cid @0 :Text;
  paddedSize @1 :UInt64;
  payloadSize @2 :UInt64;
  root @3 :Text;
  state @4 :PieceState;
  bucket @5 :Text;
  copies @6 :UInt32;
  local @7 :Bool;
  segments @8 :UInt32;
  contents @9 :UInt32;
  createdAt @10 :Int64;
  created @11 :Int64;
  problem @12 :Problem;
  failingSince @13 :Int64;
  providers @14 :List(Text); # only these may store it; empty: any provider
  excludeProviders @15 :List(Text);
  awaitsApproval @16 :Bool; # mostly padding: no deals until the operator approves it
  encrypted @17 :Bool;
  storage @18 :Storage;
  ipfsIndexing @19 :Bool;
}

struct Placement {
  # Where a part of a content lies in a piece.
  content @0 :Text;
  part @1 :UInt32;
  parts @2 :UInt32;
  piece @3 :Text;
  segment @4 :UInt32;
  offset @5 :UInt64;
  length @6 :UInt64;
  root @7 :Text;
}

enum DealState {
  intended @0;  # committed here; may or may not have reached the provider
  proposed @1;  # accepted by the provider
  published @2;
  activated @3; # its sector started, not yet final
  active @4;    # final: counts as a promised copy
  rejected @5;
  failed @6;
  slashed @7;
  expired @8;
}

enum DealKind {
  market @0;
  warm @1;
}

struct WarmCopy {
  set @0 :Text;
  nonce @1 :Text;
  piece @2 :Text;   # the piece CID of version 2
  size @3 :UInt64;
  dataSet @4 :UInt64;
  pieceId @5 :UInt64;
  rent @6 :Text;    # attoUSDFC for a month
  rented @7 :Bool;  # the piece is on chain
  coveredFrom @8 :Int64 = -1;
  provenAt @9 :Int64 = -1;
  unpaid @10 :Bool; # the account's funds have run out
}

struct Deal {
  uuid @0 :Text;
  piece @1 :Text;
  paddedSize @2 :UInt64;
  client @3 :Text;
  provider @4 :Text;
  label @5 :Text;
  verified @6 :Bool;
  start @7 :Int64;
  end @8 :Int64;
  pricePerEpoch @9 :Text;
  providerCollateral @10 :Text;
  clientCollateral @11 :Text;
  state @12 :DealState;
  proposal @13 :Text;
  id @14 :UInt64; # in the market actor; 0 until it is published
  publishMessage @15 :Text;
  sector @16 :UInt64;
  sectorStart @17 :Int64;
  createdAt @18 :Int64;
  created @19 :Int64;
  problem @20 :Problem;
  replaces @21 :Text;
  attempts @22 :UInt32;
  life @23 :List(Moment);
  checkedAt @24 :Int64 = -1; # epoch of the last retrieval check
  checkProblem @25 :Problem; # why that check failed
  faultySince @26 :Int64 = -1;
  sameOperatorAs @27 :Text;
  alert @28 :Problem;
  writtenOff @29 :Bool; # not counted as a copy
  bytesServed @30 :UInt64;
  fateUnknown @31 :Bool; # it may have been published; it is not replaced
  kind @32 :DealKind;
  warm @33 :WarmCopy;
  copy @34 :CopyDescription;
}

# The price, term and state, in the form that all kinds of copies share.
struct CopyDescription {
  kind @0 :Text;    # market, warm or vault
  size @1 :UInt64;  # the bytes that are paid for
  attoAmount @2 :Text; # the price in 10^-18 of `unit`, for each `period`
  unit @3 :Text;    # FIL or USDFC
  period @4 :Text;  # term or month
  priceText @5 :Text;
  term @6 :Int64;   # in epochs; 0 if it stays until it is removed
  termText @7 :Text;
  removal @8 :Text; # what a removal of the data does to it
  holder @9 :Text;
  piece @10 :Text;
  state @11 :Text;  # pending, sound, in-doubt or ended
  doubts @12 :Text;
  start @13 :Int64 = -1;
  end @14 :Int64 = -1;
  outlastsRemoval @15 :Bool;
}

struct Provider {
  id @0 :Text;
  multiaddrs @1 :List(Text);
  peerId @2 :Text;
  sectorSize @3 :UInt64;
  reachable @4 :Bool;
  price @5 :Text; # attoFIL for a GiB and epoch
  verifiedPrice @6 :Text;
  minPiece @7 :UInt64;
  maxPiece @8 :UInt64;
  askExpiry @9 :Int64;
  askedAt @10 :Int64;
  dealsMade @11 :UInt64;
  dealsFailed @12 :UInt64;
  retrievalsOk @13 :UInt64;
  retrievalsFailed @14 :UInt64;
  avoidUntil @15 :Int64;
  problem @16 :Problem;
  country @17 :Text;         # ISO 3166-1 alpha-2, as the operator knows it; "": unknown
  power @18 :Text;           # quality-adjusted bytes, as the chain counts them
  powerShare @19 :UInt64;    # billionths of the whole network's
  sectorsLive @20 :UInt64;
  sectorsActive @21 :UInt64;
  sectorsFaulty @22 :UInt64; # not proven at this time
  owner @23 :Text;
  worker @24 :Text;
  kind @25 :DealKind;
  registryId @26 :UInt64; # this and the rest: of a warm provider
  serviceUrl @27 :Text;
  endorsed @28 :Bool;
  indexesIpfs @29 :Bool;
  lacksHttpRetrieval @30 :Bool; # of a market provider
  name @31 :Text; # this and the next: of a warm provider
  unapproved @32 :Bool;
  unlisted @33 :Bool; # the registry has no address for it
}

# Of all providers that answered when they were last asked.
struct AskSummary {
  providers @0 :UInt32;
  median @1 :Text; # attoFIL for a GiB and epoch; of an even number the mean of the two in the middle, rounded down
  verifiedMedian @2 :Text;
}

struct Rejection {
  provider @0 :Text;
  code @1 :Text;
  reason @2 :Text;
  value @3 :Text;
  limit @4 :Text;
}

struct Selection {
  piece @0 :Text;
  at @1 :Int64;
  wanted @2 :UInt32;
  chosen @3 :List(Text);
  rejections @4 :List(Rejection);
}
