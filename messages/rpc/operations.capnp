# Generated from the operation table by `./dev docs`. Do not edit.
#
# A method for each operation. The rules at the top of weir.capnp apply here too.
# docs/remote-clients.md explains requests, streams and watches.
@0xc4f1a7d2953e60b8;

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("weir::wire::ops");
using Base = import "weir.capnp";

interface Bootstrap @0xe3b76c0d48a1f925 extends(Base.Weir) {
  # The bootstrap capability.
  open @0 (token :Text) -> (api :Api);
  # As Weir.authenticate. A capability of which the token may call no method refuses every call (forbidden).
}

interface ByteSource @0x9d52e8b1c7046af3 {
  # The client's. The node reads an upload from it.
  read @0 () -> (data :Data);
  # At most 4 MiB. Empty data is the end. An exception cancels the upload.
}

struct Downloaded @0xb80f3a96d25c174e {
  contentType @0 :Text;
  sent @1 :UInt64;
}

# A value that may be absent. Absent is a null pointer.
struct OptionalBool @0xa617c4e9305bd82f { value @0 :Bool; }
struct OptionalInt64 @0xf2490d7ab6e8c351 { value @0 :Int64; }
struct OptionalUInt64 @0x8ce5b1247f9a06d3 { value @0 :UInt64; }

interface AlertsApi @0xfc41fa3a7f26f56c {
  test @0 () -> AlertTest;
  # Send a test alert in each way that is set, and report what happened.
  # `alerts.test`. For the operator.
}

struct Api @0xaa3c62d65ff55bb5 {
  session @0 :Base.Session; # What Weir.authenticate returns.
  node @1 :NodeApi;
  debug @2 :DebugApi;
  contents @3 :ContentsApi;
  files @4 :FilesApi;
  uploads @5 :UploadsApi;
  collections @6 :CollectionsApi;
  entries @7 :EntriesApi;
  multipart @8 :MultipartApi;
  s3 @9 :S3Api;
  shares @10 :SharesApi;
  pieces @11 :PiecesApi;
  deals @12 :DealsApi;
  providers @13 :ProvidersApi;
  store @14 :StoreApi;
  queue @15 :QueueApi;
  dag @16 :DagApi;
  blocks @17 :BlocksApi;
  fetches @18 :FetchesApi;
  pins @19 :PinsApi;
  public @20 :PublicApi;
  swarm @21 :SwarmApi;
  peering @22 :PeeringApi;
  names @23 :NamesApi;
  routing @24 :RoutingApi;
  cluster @25 :ClusterApi;
  datasets @26 :DatasetsApi;
  replications @27 :ReplicationsApi;
  clients @28 :ClientsApi;
  wallets @29 :WalletsApi;
  tokens @30 :TokensApi;
  users @31 :UsersApi;
  invitations @32 :InvitationsApi;
  events @33 :EventsApi;
  ffs @34 :FfsApi;
  monitoring @35 :MonitoringApi;
  catalog @36 :CatalogApi;
  encryption @37 :EncryptionApi;
  buckets @38 :BucketsApi;
  warm @39 :WarmApi;
  denylists @40 :DenylistsApi;
  conditions @41 :ConditionsApi;
  alerts @42 :AlertsApi;
  dataReduction @43 :DataReductionApi;
  vaults @44 :VaultsApi;
}

interface BlocksApi @0x83b0ee1acfe6c405 {
  remove @0 (request :BlocksRemoveRequest);
  # Delete one of your unpinned blocks.
  # `blocks.remove`. For any caller. An FFS token needs the scope `store`.
  clear @1 ();
  # Delete all your unpinned blocks. Nothing is deleted while one of your imports is running.
  # `blocks.clear`. For any caller. An FFS token needs the scope `store`.
  put @2 (request :BlocksPutRequest, body :Data, source :ByteSource) -> BlocksPutResult;
  # Store one block of at most 2 MiB, unpinned. Unpinned blocks stay until the next garbage collection. Pin a root to keep them.
  # `blocks.put`. For any caller. An FFS token needs the scope `store`.
  import @3 (request :BlocksImportRequest, body :Data, source :ByteSource) -> BlocksImportResult;
  # Store the blocks of a CAR, unpinned. Its DAGs may be incomplete. Unpinned blocks stay until the next garbage collection. Pin a root to keep them.
  # `blocks.import`. For any caller. An FFS token needs the scope `store`.
  get @4 (request :BlocksGetRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download one block.
  # `blocks.get`. For any caller. An FFS token needs the scope `read`.
}

interface BucketsApi @0xfe0a9ac2ea884e88 {
  remove @0 (request :BucketsRemoveRequest) -> Bucket;
  # Close a bucket and open no successor. Its contents stay, and are packed now.
  # `buckets.remove`. For any caller. An FFS token needs the scope `store`.
  flush @1 (request :BucketsFlushRequest) -> FlushedBuckets;
  # Pack the warm buckets in which your contents wait for more data. A schedule still applies. It also packs a market bucket if all your contents in it were left over from a full one, and sends the renames and deletions of your backups.
  # `buckets.flush`. For any caller. An FFS token needs the scope `store`.
  list @2 (request :BucketsListRequest) -> BucketsListResult;
  # List your buckets and the global ones.
  # `buckets.list`. For any caller. An FFS token needs the scope `read`.
  create @3 (request :BucketsCreateRequest) -> Bucket;
  # Create a bucket with its own packing rules.
  # `buckets.create`. For any caller. An FFS token needs the scope `store`.
  get @4 (request :BucketsGetRequest) -> Bucket;
  # Show a bucket.
  # `buckets.get`. For any caller. An FFS token needs the scope `read`.
  close @5 (request :BucketsCloseRequest) -> Bucket;
  # Close a bucket and pack it now.
  # `buckets.close`. For any caller. An FFS token needs the scope `store`.
}

interface CatalogApi @0xf1d3c26374f98244 {
  status @0 () -> CatalogStatus;
  # Show as of when the seed words would recover the node, and what is in the way.
  # `catalog.status`. For the operator.
  write @1 () -> CatalogWrite;
  # Store the changes that the catalog lacks now. Their piece is subject to the budget and to approval. If a recovery would prefer another node's history, this one's becomes the newest.
  # `catalog.write`. For the operator.
  check @2 () -> CatalogReading;
  # Read the catalog back from its providers, and look for parts of other nodes. The results are recorded, and decide which names count as recoverable. For callers other than the operator this happens once an hour in all; otherwise they get the latest results.
  # `catalog.check`. For any caller. An FFS token needs the scope `read`.
}

interface ClientsApi @0xb7aa71e3c8e1b284 {
  list @0 () -> ClientsListResult;
  # List the client addresses that are tracked.
  # `clients.list`. For the operator.
  track @1 (request :ClientsTrackRequest) -> TrackedClient;
  # Follow the deals of any client address. Earlier deals are found only through a chain explorer.
  # `clients.track`. For the operator.
  untrack @2 (request :ClientsUntrackRequest);
  # Stop tracking an address, and forget its deals.
  # `clients.untrack`. For the operator.
  deals @3 (request :ClientsDealsRequest) -> ClientsDealsResult;
  # List the deals of a tracked address.
  # `clients.deals`. For the operator.
}

interface ClusterApi @0xd7523751a13e703d {
  peers @0 () -> ClusterPeersResult;
  # List the members of the cluster.
  # `cluster.peers`. For the operator.
  invite @1 (request :ClusterInviteRequest) -> ClusterInviteResult;
  # Create a token with which one node can join the cluster.
  # `cluster.invite`. For the operator.
  drain @2 (request :ClusterDrainRequest) -> ClusterDrainResult;
  # Move a member's data to the other members.
  # `cluster.drain`. For the operator.
  remove @3 (request :ClusterRemoveRequest);
  # Remove a member from the cluster. Its own admin token ends, and it stops. It still has the wallet keys. Drain a member that is up first.
  # `cluster.remove`. For the operator.
  transfer @4 (request :ClusterTransferRequest) -> ClusterTransferResult;
  # Make another member the leader.
  # `cluster.transfer`. For the operator.
  resume @5 (request :ClusterResumeRequest);
  # Let the node pay and write to its vaults again after a recovery or an import.
  # `cluster.resume`. For the operator.
  pinsAdd @6 (request :ClusterPinsAddRequest) -> ClusterPin;
  # Pin a CID on several members of the cluster, which fetch it if need be. The response comes when the pin is committed. GET /cluster/status/{cid} shows the copies. Pinning a CID again replaces its options.
  # `cluster.pins.add`. For a user and the operator.
  pinsList @7 (request :ClusterPinsListRequest) -> ClusterPinsListResult;
  # List your cluster pins. The operator sees all.
  # `cluster.pins.list`. For a user and the operator.
  pinsGet @8 (request :ClusterPinsGetRequest) -> ClusterPin;
  # Show a cluster pin.
  # `cluster.pins.get`. For a user and the operator.
  pinsRemove @9 (request :ClusterPinsRemoveRequest) -> ClusterPin;
  # Remove a cluster pin. Every member then deletes its copy.
  # `cluster.pins.remove`. For a user and the operator.
  statusList @10 (request :ClusterStatusListRequest) -> ClusterStatusListResult;
  # List the copies of your cluster pins. The operator sees all pins, contents and pieces.
  # `cluster.status.list`. For a user and the operator.
  statusGet @11 (request :ClusterStatusGetRequest) -> ClusterStatus;
  # Show which members hold a pin or a content.
  # `cluster.status.get`. For a user and the operator.
  recover @12 (request :ClusterRecoverRequest) -> ClusterStatus;
  # Make the members check their copies of a CID, and retry failed fetches now.
  # `cluster.recover`. For a user and the operator.
  recoverAll @13 ();
  # Make the members check all their copies, and retry failed fetches now.
  # `cluster.recoverAll`. For the operator.
  rebalance @14 ();
  # Move copies to the members that they would go to today, by tags and free space. The copies move in the background. GET /cluster/health shows the progress.
  # `cluster.rebalance`. For the operator.
  health @15 (request :ClusterHealthRequest) -> ClusterHealth;
  # Show the members' health and disks, and the progress of replication.
  # `cluster.health`. For the operator.
  audit @16 (request :ClusterAuditRequest) -> ClusterAudit;
  # Show which members held a CID at a past time or revision, and why that changed.
  # `cluster.audit`. For a user and the operator.
  digest @17 (request :ClusterDigestRequest) -> ClusterDigestResult;
  # Hash this member's shared records, to compare them with another member's.
  # `cluster.digest`. For the operator.
  resumePreview @18 () -> DueRemovals;
  # Show what the rules of the collections remove once the node is resumed.
  # `cluster.resumePreview`. For the operator.
  policy @19 () -> ClusterPolicyResult;
  # Show the budgets and other limits that all members inherit.
  # `cluster.policy`. For the operator.
  setPolicy @20 (request :ClusterSetPolicyRequest) -> PolicySetting;
  # Change a setting of the cluster's policy. It takes effect at once. A member that was started with its own value keeps that.
  # `cluster.setPolicy`. For the operator.
  clearPolicy @21 (request :ClusterClearPolicyRequest) -> PolicySetting;
  # Give a setting of the cluster's policy its default.
  # `cluster.clearPolicy`. For the operator.
  move @22 (request :ClusterMoveRequest);
  # Give a member a copy of some contents, in place of another member's. The contents that share their pieces move too, in the background. A later repair or rebalancing may move them again.
  # `cluster.move`. For the operator.
}

interface CollectionsApi @0xf3757a9723f89f9c {
  create @0 (request :CollectionsCreateRequest) -> Collection;
  # Create a collection.
  # `collections.create`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  list @1 (request :CollectionsListRequest) -> CollectionsListResult;
  # List your collections, and then those that were granted to you.
  # `collections.list`. For any caller. An FFS token needs the scope `read`.
  get @2 (request :CollectionsGetRequest) -> CollectionWithVerdict;
  # Show a collection.
  # `collections.get`. For any caller. An FFS token needs the scope `read`.
  change @3 (request :CollectionsChangeRequest) -> Collection;
  # Rename a collection or change its settings.
  # `collections.change`. For any caller. An FFS token needs the scope `store`.
  remove @4 (request :CollectionsRemoveRequest);
  # Remove a collection.
  # `collections.remove`. For any caller. An FFS token needs the scope `store`.
  commit @5 (request :CollectionsCommitRequest) -> Collection;
  # Build and pin a UnixFS folder of the collection's entries. The new root replaces the pin of the previous commit. Every entry must be local.
  # `collections.commit`. For any caller. An FFS token needs the scope `store`.
  prune @6 (request :CollectionsPruneRequest) -> CollectionsPruneResult;
  # Apply the retention rule and the lifecycle rules of a collection now. The node also does this by itself when a rule is due.
  # `collections.prune`. For any caller. An FFS token needs the scope `store`.
  setDocument @7 (request :CollectionsSetDocumentRequest);
  # Store a setting of the S3 API, such as a bucket's CORS rules.
  # `collections.setDocument`. For any caller. An FFS token needs the scope `store`.
  settings @8 (request :CollectionsSettingsRequest) -> Collection;
  # Show a collection without its verdict.
  # `collections.settings`. For any caller. An FFS token needs the scope `read`.
  offload @9 (request :CollectionsOffloadRequest) -> LocalCopyChange;
  # Delete the local copies of the fully replicated files of a collection or a folder. Without `asOf`, old versions are included. Each piece must pass a retrieval check first.
  # `collections.offload`. For any caller. An FFS token needs the scope `store`.
  restore @10 (request :CollectionsRestoreRequest) -> LocalCopyChange;
  # Retrieve the local copies of the files of a collection or a folder from providers.
  # `collections.restore`. For any caller. An FFS token needs the scope `store`.
  runs @11 (request :CollectionsRunsRequest) -> CollectionsRunsResult;
  # List the runs of `weir sync` and of folder jobs, newest first.
  # `collections.runs`. For any caller. An FFS token needs the scope `read`.
  lastRuns @12 (request :CollectionsLastRunsRequest) -> CollectionsLastRunsResult;
  # Show the last complete run, and a later one that is not complete.
  # `collections.lastRuns`. For any caller. An FFS token needs the scope `read`.
  checkDeletion @13 (request :CollectionsCheckDeletionRequest);
  # Fail if a run would delete most of the files that another source has stored.
  # `collections.checkDeletion`. For any caller. An FFS token needs the scope `read`.
  beginRun @14 (request :CollectionsBeginRunRequest) -> SyncRun;
  # Record the start of a run.
  # `collections.beginRun`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  endRun @15 (request :CollectionsEndRunRequest) -> SyncRun;
  # Record the outcome of a run. A run that has ended stays as it is.
  # `collections.endRun`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  mountPoints @16 (request :CollectionsMountPointsRequest) -> RecordedMountPoints;
  # List the mount points that the runs of a source have recorded.
  # `collections.mountPoints`. For any caller. An FFS token needs the scope `read`.
  safeRun @17 (request :CollectionsSafeRunRequest) -> RunSafety;
  # Show the newest run that the seed words would bring back whole.
  # `collections.safeRun`. For any caller. An FFS token needs the scope `read`.
  moment @18 (request :CollectionsMomentRequest) -> MomentSafety;
  # Show whether the files of an earlier moment are safe, whatever was stored since.
  # `collections.moment`. For any caller. An FFS token needs the scope `read`.
  runAdditions @19 (request :CollectionsRunAdditionsRequest) -> RunAdditions;
  # Show how many bytes each run has added to the pieces. It reads a record for each file, and refuses a collection with over 100,000 files and versions.
  # `collections.runAdditions`. For any caller. An FFS token needs the scope `read`.
  grants @20 (request :CollectionsGrantsRequest) -> CollectionsGrantsResult;
  # List the users who have access to a collection.
  # `collections.grants`. For a user and the operator.
  grant @21 (request :CollectionsGrantRequest) -> Grant;
  # Let another user read a collection, or also write to it. The user names the collection by its id. What she writes belongs to its owner.
  # `collections.grant`. For a user and the operator.
  revoke @22 (request :CollectionsRevokeRequest);
  # End a user's access, and the S3 keys that she has made for it.
  # `collections.revoke`. For a user and the operator.
  acknowledge @23 (request :CollectionsAcknowledgeRequest);
  # Accept that a backup covers less than it did. The versions that only this has kept are removed. It ends the warning `backup-covers-less`, and the retention rule applies to the run before the loss again.
  # `collections.acknowledge`. For any caller. An FFS token needs the scope `store`.
}

interface ConditionsApi @0xdbe95220501e1705 {
  list @0 () -> Conditions;
  # List what needs a person. The operator sees the node's conditions and every user's.
  # `conditions.list`. For any caller. An FFS token needs the scope `read`.
  mute @1 (request :ConditionsMuteRequest) -> Attention;
  # Keep one condition from stopping the heartbeat and from sending alerts. The mute ends with the condition, and that of a loss when more is lost. In a cluster it applies to this member.
  # `conditions.mute`. For the operator.
  unmute @2 (request :ConditionsUnmuteRequest) -> Attention;
  # End the mute of a condition.
  # `conditions.unmute`. For the operator.
}

interface ContentsApi @0xa331cbcb2f5953ac {
  reclaim @0 (request :ContentsReclaimRequest) -> ContentsReclaimResult;
  # Offload the oldest replicated contents until enough space is free.
  # `contents.reclaim`. For the operator.
  prove @1 (request :ContentsProveRequest) -> ContentsProveResult;
  # Get the proofs that a content is included in its pieces.
  # `contents.prove`. For any caller. An FFS token needs the scope `read`.
  copy @2 (request :ContentsCopyRequest) -> Content;
  # Add one copy of a content, with a named provider. Another provider gets the copy if this one rejects the deal.
  # `contents.copy`. For the operator.
  encryption @3 (request :ContentsEncryptionRequest) -> ContentEncryption;
  # Show whether a content is encrypted, and whether it also has plain deals.
  # `contents.encryption`. For any caller. An FFS token needs the scope `read`.
  reencrypt @4 (request :ContentsReencryptRequest) -> Reencryption;
  # Move contents from plain into encrypted pieces, or show what that would cost. One request packs one batch of up to 16,384 contents and about one piece. Repeat it until `done` equals `contents`.
  # `contents.reencrypt`. For any caller. An FFS token needs the scope `store`.
  check @5 (request :ContentsCheckRequest) -> PieceCheck;
  # Run a retrieval check of one piece of a content with each of its providers. The results are recorded, and the response has the content's new verdict.
  # `contents.check`. For any caller. An FFS token needs the scope `read`.
  list @6 (request :ContentsListRequest) -> ContentsListResult;
  # List contents with their deals.
  # `contents.list`. For any caller. An FFS token needs the scope `read`.
  get @7 (request :ContentsGetRequest) -> ContentWithPlacements;
  # Show a content with its deals, pieces and placements.
  # `contents.get`. For any caller. An FFS token needs the scope `read`.
  change @8 (request :ContentsChangeRequest) -> Content;
  # Rename a content or change its number of copies.
  # `contents.change`. For any caller. An FFS token needs the scope `store`.
  remove @9 (request :ContentsRemoveRequest) -> Content;
  # Remove a content. `copy.removal` of each deal says what becomes of it.
  # `contents.remove`. For any caller. An FFS token needs the scope `store`.
  offload @10 (request :ContentsOffloadRequest) -> Content;
  # Delete the local copy of a fully replicated content. Two operators, or the only one, must pass a retrieval check first.
  # `contents.offload`. For any caller. An FFS token needs the scope `store`.
  restore @11 (request :ContentsRestoreRequest) -> Content;
  # Retrieve the local copy of a content from a provider.
  # `contents.restore`. For any caller. An FFS token needs the scope `store`.
  explain @12 (request :ContentsExplainRequest) -> Explanation;
  # Explain the state of a content and what happens next.
  # `contents.explain`. For any caller. An FFS token needs the scope `read`.
}

interface DagApi @0xb80806352a116615 {
  node @0 (request :DagNodeRequest) -> DagNode;
  # Show one node of a DAG with its links.
  # `dag.node`. For any caller. An FFS token needs the scope `read`.
}

interface DataReductionApi @0xf88a34f621897b29 {
  get @0 () -> DataReduction;
  # Show whether new encrypted warm pieces hold fewer bytes than their data, and the rented bytes.
  # `dataReduction.get`. For any caller. An FFS token needs the scope `read`.
  set @1 (request :DataReductionSetRequest) -> DataReduction;
  # Turn data reduction on or off. Existing pieces stay as they are.
  # `dataReduction.set`. For the operator.
}

interface DatasetsApi @0xb179e3f0706f4b9a {
  create @0 (request :DatasetsCreateRequest) -> Dataset;
  # Prepare a folder of the node's machine as CARs with an index.
  # `datasets.create`. For the operator.
  list @1 (request :DatasetsListRequest) -> DatasetsListResult;
  # List your data sets. The operator sees all.
  # `datasets.list`. For any caller. An FFS token needs the scope `read`.
  get @2 (request :DatasetsGetRequest) -> DatasetDetails;
  # Show a data set and its progress.
  # `datasets.get`. For any caller. An FFS token needs the scope `read`.
  change @3 (request :DatasetsChangeRequest) -> Dataset;
  # Pause or resume a preparation.
  # `datasets.change`. For any caller. An FFS token needs the scope `store`.
  remove @4 (request :DatasetsRemoveRequest);
  # Remove a data set with its CARs and its index. The source is not touched. Deals run until they end and are not renewed.
  # `datasets.remove`. For any caller. An FFS token needs the scope `store`.
  rescan @5 (request :DatasetsRescanRequest) -> Dataset;
  # Add the files that are new or have changed.
  # `datasets.rescan`. For the operator.
  generations @6 (request :DatasetsGenerationsRequest) -> DatasetsGenerationsResult;
  # List the CARs of a data set.
  # `datasets.generations`. For any caller. An FFS token needs the scope `read`.
  generationsFiles @7 (request :DatasetsGenerationsFilesRequest) -> DatasetsGenerationsFilesResult;
  # List the files and parts of files in one CAR.
  # `datasets.generations.files`. For any caller. An FFS token needs the scope `read`.
  skipped @8 (request :DatasetsSkippedRequest) -> DatasetsSkippedResult;
  # List the first 10,000 paths that the current scan left out.
  # `datasets.skipped`. For any caller. An FFS token needs the scope `read`.
  workers @9 () -> DatasetsWorkersResult;
  # Show what each preparation worker is doing.
  # `datasets.workers`. For the operator.
  files @10 (request :DatasetsFilesRequest) -> DatasetsFilesResult;
  # List or search the files of a data set. A page of a search can be short or empty and still have a next one.
  # `datasets.files`. For any caller. An FFS token needs the scope `read`.
  entry @11 (request :DatasetsEntryRequest) -> DatasetEntryDetails;
  # Show a file or folder of a data set, and the CARs that hold it.
  # `datasets.entry`. For any caller. An FFS token needs the scope `read`.
  download @12 (request :DatasetsDownloadRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download a file of a data set, verified. Supports Range and ETag.
  # `datasets.download`. For any caller. An FFS token needs the scope `read`.
  car @13 (request :DatasetsCarRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download a CAR of a data set. Supports Range and ETag.
  # `datasets.car`. For any caller. An FFS token needs the scope `read`.
  pieceListServe @14 (request :DatasetsPieceListServeRequest) -> ServedPieceList;
  # Let anyone download the current piece list of a data set, and its pieces. For Filecoin's Cold Storage. After a rescan, the list keeps its pieces and its URL.
  # `datasets.pieceList.serve`. For the operator.
  pieceListWithdraw @15 (request :DatasetsPieceListWithdrawRequest);
  # Stop serving all piece lists of a data set.
  # `datasets.pieceList.withdraw`. For the operator.
  pieceListGet @16 (request :DatasetsPieceListGetRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Export the piece list of a data set for Filecoin's Cold Storage. It is the manifest that the PoRep market's client reads.
  # `datasets.pieceList.get`. For any caller. An FFS token needs the scope `read`.
  s3SourceList @17 (request :DatasetsS3SourceListRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # List one folder of an S3 source, with the credentials in [dataset_s3]. Each line is a JSON object with `name`, `folder`, `size` and `version`.
  # `datasets.s3Source.list`. For the operator.
  s3SourceDownload @18 (request :DatasetsS3SourceDownloadRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download an object of an S3 source. Supports Range.
  # `datasets.s3Source.download`. For the operator.
  flush @19 (request :DatasetsFlushRequest);
  # Send the small changes that a rescan job has collected to providers now.
  # `datasets.flush`. For any caller. An FFS token needs the scope `store`.
  move @20 (request :DatasetsMoveRequest) -> Dataset;
  # Read the source of a data set from another place. It moves no file. The next rescan reads the files once, and stores only those that have changed.
  # `datasets.move`. For the operator.
  prune @21 (request :DatasetsPruneRequest) -> Dataset;
  # Give up the CARs that no kept path needs. The dropped paths and the old versions in them are lost. The CARs are renewed until the earlier indexes are retired.
  # `datasets.prune`. For the operator.
  defaultsGet @22 (request :DatasetsDefaultsGetRequest) -> DatasetDefaults;
  # Show the kind of storage and the deal size that a new data set would get.
  # `datasets.defaults.get`. For the operator.
  defaultsSet @23 (request :DatasetsDefaultsSetRequest);
  # No longer used.
}

interface DealsApi @0xb76bb125e516f92b {
  resolve @0 (request :DealsResolveRequest) -> Deal;
  # Settle a deal whose fate is unknown.
  # `deals.resolve`. For the operator.
  making @1 (request :DealsMakingRequest) -> DealsMakingResult;
  # Pause or resume making new deals. While it is paused, deals are neither renewed nor replaced.
  # `deals.making`. For the operator.
  propose @2 (request :DealsProposeRequest) -> Deal;
  # Propose one deal to one provider, and follow it on chain. The deal is neither repeated nor renewed.
  # `deals.propose`. For any caller. An FFS token needs the scope `store`.
  list @3 (request :DealsListRequest) -> DealsListResult;
  # List deals. A user sees the deals of pieces that hold one of their contents.
  # `deals.list`. For any caller. An FFS token needs the scope `read`.
  get @4 (request :DealsGetRequest) -> Deal;
  # Show a deal and its history.
  # `deals.get`. For any caller. An FFS token needs the scope `read`.
  refresh @5 (request :DealsRefreshRequest);
  # Read the deals on chain, and advance their transfers now. The node also does that by itself. A transfer keeps its place in the queue, and its wait after a failure.
  # `deals.refresh`. For the operator.
}

interface DebugApi @0x9d2c7d5ed4fa4956 {
  services @0 () -> Services;
  # List the queue and last error of each service, and the load of the pool.
  # `debug.services`. For the operator.
}

interface DenylistsApi @0xda53aedab8575597 {
  import @0 (request :DenylistsImportRequest) -> DenylistsImportResult;
  # Store a denylist on this node, in addition to that of --denylist.
  # `denylists.import`. For the operator.
}

interface EncryptionApi @0xdbcbac9cf331d6b1 {
  get @0 () -> EncryptionSettings;
  # Show whether the node encrypts by default.
  # `encryption.get`. For any caller. An FFS token needs the scope `read`.
  export @1 (request :EncryptionExportRequest) -> ExportedIdentities;
  # Export the age identities that open the node's encrypted pieces.
  # `encryption.export`. For the operator.
}

interface EntriesApi @0xc82234ad74b3bf89 {
  list @0 (request :EntriesListRequest) -> EntriesListResult;
  # List a folder of a collection.
  # `entries.list`. For any caller. An FFS token needs the scope `read`.
  get @1 (request :EntriesGetRequest) -> CollectionEntry;
  # Show an entry of a collection.
  # `entries.get`. For any caller. An FFS token needs the scope `read`.
  link @2 (request :EntriesLinkRequest) -> CollectionEntry;
  # Put an existing content at a path of a collection. The content stays when the entry is removed.
  # `entries.link`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  move @3 (request :EntriesMoveRequest) -> EntriesMoveResult;
  # Move or rename an entry or a folder. A folder is changed 500 entries at a time. After an error the earlier steps remain.
  # `entries.move`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  copy @4 (request :EntriesCopyRequest) -> EntriesCopyResult;
  # Copy an entry or a folder. The copy shares the contents. A folder is changed 500 entries at a time. After an error the earlier steps remain.
  # `entries.copy`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  remove @5 (request :EntriesRemoveRequest) -> EntriesRemoveResult;
  # Remove an entry or a folder, and the contents that were uploaded there. A folder is changed 500 entries at a time. After an error the earlier steps remain.
  # `entries.remove`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  linkMany @6 (request :EntriesLinkManyRequest) -> EntriesLinkManyResult;
  # Put up to 1000 existing contents at paths of a collection. After an error, no entry is changed.
  # `entries.linkMany`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  copyOne @7 (request :EntriesCopyOneRequest) -> CollectionEntry;
  # Copy one entry, with conditions or with new metadata. The copy shares the content, and replaces an entry at the path.
  # `entries.copyOne`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  removeMany @8 (request :EntriesRemoveManyRequest) -> EntriesRemoveManyResult;
  # Remove up to 1000 entries, and the contents that were uploaded there. An entry that does not exist counts as removed. An error of one entry does not stop the others.
  # `entries.removeMany`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  put @9 (request :EntriesPutRequest, body :Data, source :ByteSource) -> CollectionEntry;
  # Upload a file to a path of a collection. It becomes a content that the entry owns. An empty file whose path ends with `/` marks an empty folder.
  # `entries.put`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  download @10 (request :EntriesDownloadRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download an entry of a collection. Supports Range and ETag. A content that is a folder comes as a tar archive.
  # `entries.download`. For any caller. An FFS token needs the scope `read`.
  versions @11 (request :EntriesVersionsRequest) -> EntriesVersionsResult;
  # List the versions and delete markers of a folder or a file, newest first.
  # `entries.versions`. For any caller. An FFS token needs the scope `read`.
  summary @12 (request :EntriesSummaryRequest) -> FolderSummary;
  # Show the totals and the verdict of a folder of a collection.
  # `entries.summary`. For any caller. An FFS token needs the scope `read`.
  change @13 (request :EntriesChangeRequest) -> CollectionEntry;
  # Change the tags or the lock of a version.
  # `entries.change`. For any caller. An FFS token needs the scope `store`.
  removeVersion @14 (request :EntriesRemoveVersionRequest);
  # Remove one version or delete marker for good. If it was the newest of its path, the one before it takes its place.
  # `entries.removeVersion`. For any caller. An FFS token needs the scope `store`.
  putMany @15 (request :EntriesPutManyRequest) -> EntriesPutManyResult;
  # Upload up to 1000 small files to paths of a collection. Each file is stored as by `entries.put`, and an error of one does not stop the others. Over HTTP, `entries.batch` takes the bytes without encoding.
  # `entries.putMany`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  batch @16 (request :EntriesBatchRequest, body :Data, source :ByteSource) -> EntriesBatchResult;
  # Upload up to 1000 small files to paths of a collection, from a binary body. The body is a line such as `[{"path":"a/b","size":3}]` of at most 1 MiB, with the `files` of `entries.putMany`. Their bytes follow: at most 128 KiB each and 2 MiB together. An error of one file does not stop the others.
  # `entries.batch`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  revert @17 (request :EntriesRevertRequest) -> EntriesRevertResult;
  # Restore a folder as of a time, or its deleted files. The restored files become new versions, 500 at a time. After an error, repeat the request.
  # `entries.revert`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  find @18 (request :EntriesFindRequest) -> EntriesFindResult;
  # Search the present, renamed and deleted paths of a collection. A page can be short or empty and still have a next one.
  # `entries.find`. For any caller. An FFS token needs the scope `read`.
  usage @19 (request :EntriesUsageRequest) -> FolderUsage;
  # List the largest subfolders and files of a folder, with their old versions.
  # `entries.usage`. For any caller. An FFS token needs the scope `read`.
  forget @20 (request :EntriesForgetRequest) -> ForgottenPaths;
  # Remove a file or folder for good, with all its versions. It removes nothing if a version is locked, and otherwise 500 at a time. After an error, repeat the request.
  # `entries.forget`. For any caller. An FFS token needs the scope `store`.
}

interface EventsApi @0x8562e0fb0b2cd8ba {
  list @0 (request :EventsListRequest) -> EventsListResult;
  # List transactions and their events, oldest first.
  # `events.list`. For any caller. An FFS token needs the scope `read`.
}

interface FetchesApi @0xa48b2ce5f1fe30a9 {
  create @0 (request :FetchesCreateRequest) -> Fetch;
  # Fetch a DAG from the IPFS network, and keep it as a pin or a content. The fetch is queued. Follow it with GET /watch?kind=fetch&subject=ID.
  # `fetches.create`. For any caller. An FFS token needs the scope `store`.
  list @1 (request :FetchesListRequest) -> FetchesListResult;
  # List your queued, running and recent fetches. The operator sees all.
  # `fetches.list`. For any caller. An FFS token needs the scope `read`.
  get @2 (request :FetchesGetRequest) -> Fetch;
  # Show a fetch.
  # `fetches.get`. For any caller. An FFS token needs the scope `read`.
  await @3 (request :FetchesAwaitRequest) -> Fetch;
  # Wait until a fetch is done or has failed. At most 1024 requests of one owner can wait.
  # `fetches.await`. For any caller. An FFS token needs the scope `read`.
  remove @4 (request :FetchesRemoveRequest);
  # Cancel a fetch, or forget a finished one, whose pin or content stays.
  # `fetches.remove`. For any caller. An FFS token needs the scope `store`.
}

interface FfsApi @0xa96eb3726cbcf11f {
  usage @0 (request :FfsUsageRequest) -> FfsUsageResult;
  # List the usage of instances that have a quota, or costs or a budget in warm storage.
  # `ffs.usage`. For the operator.
  webhooksGet @1 (request :FfsWebhooksGetRequest, instance :Text) -> Webhook;
  # Show a webhook.
  # `ffs.webhooks.get`. For the instance and the operator. An FFS token needs the scope `admin`.
  cidsDownload @2 (request :FfsCidsDownloadRequest, instance :Text, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download a file from hot storage. Supports Range and ETag. The response is always an attachment.
  # `ffs.cids.download`. For the instance and the operator. An FFS token needs the scope `read`.
  cidsRetrieve @3 (request :FfsCidsRetrieveRequest, instance :Text, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download a file from a provider without storing it. Only the requested range is retrieved. The config must have hot.allowUnfreeze.
  # `ffs.cids.retrieve`. For the instance and the operator. An FFS token needs the scope `read`.
  instancesList @4 (request :FfsInstancesListRequest) -> FfsInstancesListResult;
  # List FFS instances with their number of unfinished jobs.
  # `ffs.instances.list`. For the operator.
  instancesCreate @5 (request :FfsInstancesCreateRequest) -> MadeInstance;
  # Create an FFS instance. Its first token is shown only once.
  # `ffs.instances.create`. For the operator.
  instancesGet @6 (request :FfsInstancesGetRequest, instance :Text) -> InstanceWithUsage;
  # Show an instance.
  # `ffs.instances.get`. For the instance and the operator. An FFS token needs the scope `read`.
  instancesChange @7 (request :FfsInstancesChangeRequest) -> Instance;
  # Change the name, quota or scheduler of an instance. On a move, queued jobs and hot data go to the new scheduler. Running jobs finish on the old one.
  # `ffs.instances.change`. For the operator.
  instancesRemove @8 (request :FfsInstancesRemoveRequest);
  # Delete an instance with its tokens and contents.
  # `ffs.instances.remove`. For the operator.
  schedulers @9 () -> FfsSchedulersResult;
  # List the schedulers that instances can use.
  # `ffs.schedulers`. For the operator.
  tokensList @10 (instance :Text) -> FfsTokensListResult;
  # List the tokens of an instance, without their text.
  # `ffs.tokens.list`. For the instance and the operator. An FFS token needs the scope `admin`.
  tokensCreate @11 (request :FfsTokensCreateRequest, instance :Text) -> MadeInstanceToken;
  # Create a token of an instance. The token is shown only once, and has at most the scopes of the caller.
  # `ffs.tokens.create`. For the instance and the operator. An FFS token needs the scope `admin`.
  tokensRevoke @12 (request :FfsTokensRevokeRequest, instance :Text);
  # Revoke a token and close its open watches.
  # `ffs.tokens.revoke`. For the instance and the operator. An FFS token needs the scope `admin`.
  defaultsGet @13 () -> CidConfig;
  # Show the storage config that new instances start with.
  # `ffs.defaults.get`. For the operator.
  defaultsSet @14 (request :FfsDefaultsSetRequest) -> CidConfig;
  # Change the storage config that new instances start with.
  # `ffs.defaults.set`. For the operator.
  configGet @15 (instance :Text) -> CidConfig;
  # Show the default storage config of an instance.
  # `ffs.config.get`. For the instance and the operator. An FFS token needs the scope `read`.
  configSet @16 (request :FfsConfigSetRequest, instance :Text) -> CidConfig;
  # Change the default storage config of an instance.
  # `ffs.config.set`. For the instance and the operator. An FFS token needs the scope `admin`.
  configValidate @17 (request :FfsConfigValidateRequest, instance :Text);
  # Check whether a push would accept a storage config.
  # `ffs.config.validate`. For the instance and the operator. An FFS token needs the scope `read`.
  cidsList @18 (request :FfsCidsListRequest, instance :Text) -> FfsCidsListResult;
  # List CIDs and their storage status.
  # `ffs.cids.list`. For the instance and the operator. An FFS token needs the scope `read`.
  cidsGet @19 (request :FfsCidsGetRequest, instance :Text) -> CidWithProposals;
  # Show the config, storage status and deals of a CID.
  # `ffs.cids.get`. For the instance and the operator. An FFS token needs the scope `read`.
  cidsPush @20 (request :FfsCidsPushRequest, instance :Text) -> FfsCidsPushResult;
  # Set the storage config of a CID and start a job that applies it.
  # `ffs.cids.push`. For the instance and the operator. An FFS token needs the scope `store`.
  cidsRemove @21 (request :FfsCidsRemoveRequest, instance :Text);
  # Remove a CID whose hot and cold storage are disabled.
  # `ffs.cids.remove`. For the instance and the operator. An FFS token needs the scope `store`.
  cidsReplace @22 (request :FfsCidsReplaceRequest, instance :Text) -> FfsCidsReplaceResult;
  # Replace a CID by another with the same config. The old CID stays until the job succeeds.
  # `ffs.cids.replace`. For the instance and the operator. An FFS token needs the scope `store`.
  cidsStage @23 (request :FfsCidsStageRequest, instance :Text) -> Content;
  # Fetch a CID through the instance's hot layer and stage it. This needs an external hot layer.
  # `ffs.cids.stage`. For the instance and the operator. An FFS token needs the scope `store`.
  jobsList @24 (request :FfsJobsListRequest, instance :Text) -> FfsJobsListResult;
  # List jobs, newest first.
  # `ffs.jobs.list`. For the instance and the operator. An FFS token needs the scope `read`.
  jobsGet @25 (request :FfsJobsGetRequest, instance :Text) -> Job;
  # Show a job with its config, state and error.
  # `ffs.jobs.get`. For the instance and the operator. An FFS token needs the scope `read`.
  jobsCancel @26 (request :FfsJobsCancelRequest, instance :Text) -> Job;
  # Cancel a queued or running job. A job that has begun to release data cannot be cancelled.
  # `ffs.jobs.cancel`. For the instance and the operator. An FFS token needs the scope `store`.
  log @27 (request :FfsLogRequest, instance :Text) -> FfsLogResult;
  # Show the log of a CID.
  # `ffs.log`. For the instance and the operator. An FFS token needs the scope `read`.
  dealsList @28 (request :FfsDealsListRequest, instance :Text) -> FfsDealsListResult;
  # List the deals of an instance, most recently changed first.
  # `ffs.deals.list`. For the instance and the operator. An FFS token needs the scope `read`.
  dealsAll @29 (request :FfsDealsAllRequest) -> FfsDealsAllResult;
  # List the deals of all instances.
  # `ffs.deals.all`. For the operator.
  retrievalsList @30 (request :FfsRetrievalsListRequest, instance :Text) -> FfsRetrievalsListResult;
  # List the retrievals of an instance, most recently changed first.
  # `ffs.retrievals.list`. For the instance and the operator. An FFS token needs the scope `read`.
  retrievalsAll @31 (request :FfsRetrievalsAllRequest) -> FfsRetrievalsAllResult;
  # List the retrievals of all instances.
  # `ffs.retrievals.all`. For the operator.
  pinned @32 () -> FfsPinnedResult;
  # List the CIDs that instances have staged or keep hot.
  # `ffs.pinned`. For the operator.
  gc @33 (request :FfsGcRequest) -> FfsGcResult;
  # Remove staged data that no job needs. The response lists the removed CIDs.
  # `ffs.gc`. For the operator.
  walletsList @34 (instance :Text) -> FfsWalletsListResult;
  # List the addresses of an instance and their balances. The node's default address pays for an instance that has none.
  # `ffs.wallets.list`. For the instance and the operator. An FFS token needs the scope `wallet`.
  walletsCreate @35 (request :FfsWalletsCreateRequest, instance :Text) -> InstanceAddress;
  # Create an address for an instance.
  # `ffs.wallets.create`. For the instance and the operator. An FFS token needs the scope `wallet`.
  walletsDefault @36 (request :FfsWalletsDefaultRequest, instance :Text) -> InstanceAddress;
  # Make an address the instance's default.
  # `ffs.wallets.default`. For the instance and the operator. An FFS token needs the scope `wallet`.
  walletsSend @37 (request :FfsWalletsSendRequest, instance :Text) -> Message;
  # Send FIL from an address of the instance.
  # `ffs.wallets.send`. For the instance and the operator. An FFS token needs the scope `wallet`.
  walletsFund @38 (request :FfsWalletsFundRequest) -> Message;
  # Send FIL from the node's default address to an address of the instance.
  # `ffs.wallets.fund`. For the operator.
  walletsSign @39 (request :FfsWalletsSignRequest, instance :Text) -> FfsWalletsSignResult;
  # Sign a message with an address of the instance.
  # `ffs.wallets.sign`. For the instance and the operator. An FFS token needs the scope `wallet`.
  verify @40 (request :FfsVerifyRequest) -> FfsVerifyResult;
  # Verify a signature.
  # `ffs.verify`. For any caller. An FFS token needs the scope `read`.
  webhooksList @41 (instance :Text) -> FfsWebhooksListResult;
  # List the webhooks of an instance and their delivery state.
  # `ffs.webhooks.list`. For the instance and the operator. An FFS token needs the scope `admin`.
  webhooksCreate @42 (request :FfsWebhooksCreateRequest, instance :Text) -> MadeWebhook;
  # Create a webhook. Deliveries are signed as Standard Webhooks specifies. `signingSecret` is shown only once.
  # `ffs.webhooks.create`. For the instance and the operator. An FFS token needs the scope `admin`.
  webhooksChange @43 (request :FfsWebhooksChangeRequest, instance :Text) -> Webhook;
  # Change the URL or the events of a webhook.
  # `ffs.webhooks.change`. For the instance and the operator. An FFS token needs the scope `admin`.
  webhooksRemove @44 (request :FfsWebhooksRemoveRequest, instance :Text);
  # Remove a webhook and drop its undelivered events.
  # `ffs.webhooks.remove`. For the instance and the operator. An FFS token needs the scope `admin`.
  webhooksTest @45 (request :FfsWebhooksTestRequest, instance :Text) -> FfsWebhooksTestResult;
  # Deliver a `webhook.test` event now and report the result.
  # `ffs.webhooks.test`. For the instance and the operator. An FFS token needs the scope `admin`.
}

interface FilesApi @0xf985f6f531a8f8e6 {
  list @0 (request :FilesListRequest) -> Listing;
  # List a folder inside a content. Entries are sorted by name, or by the name's hash in a sharded folder.
  # `files.list`. For any caller. An FFS token needs the scope `read`.
  search @1 (request :FilesSearchRequest) -> FilesSearchResult;
  # Search for file names inside a content. Upper folders come first. A search stops after 100,000 names or 5 seconds.
  # `files.search`. For any caller. An FFS token needs the scope `read`.
  count @2 (request :FilesCountRequest) -> FilesCountResult;
  # Count the blocks and bytes of a DAG.
  # `files.count`. For any caller. An FFS token needs the scope `read`.
  download @3 (request :FilesDownloadRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download a file or a folder. Supports Range and ETag. The response is always an attachment.
  # `files.download`. For any caller. An FFS token needs the scope `read`.
  export @4 (request :FilesExportRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Export a DAG as a CAR.
  # `files.export`. For any caller. An FFS token needs the scope `read`.
  archive @5 (request :FilesArchiveRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download folders or a selection of files as a tar or zip archive. It keeps modes, times and symbolic links. If a file cannot be read after the response has begun, the archive ends as an invalid one, and the connection is cut.
  # `files.archive`. For any caller. An FFS token needs the scope `read`.
  batch @6 (request :FilesBatchRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download many small files at once. The response has a record for each file, in any order: its zero-based position in the request and its size as unsigned LEB128 varints, then its bytes. It leaves out what is not a readable file of at most 64 KiB, and the remaining files after 1 MiB or after eight failed reads. Request those with `files.download`, which gives the reason for a failure.
  # `files.batch`. For any caller. An FFS token needs the scope `read`.
  stream @7 (request :FilesStreamRequest, body :Data, source :ByteSource, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download up to 32,768 files in one response. Both bodies are records: a number and a length as unsigned LEB128 varints, then that many bytes. The request, of at most 4 MiB, has each file's size and its name, which is `ID` or `ID/PATH` as in `files.batch`. The response has each file's zero-based position in the request and its bytes, in any order. It leaves out what is not a readable file of that size and of at most 4 MiB, and maybe other files after eight failed reads. Offloaded neighbours share a request to a provider.
  # `files.stream`. For any caller. An FFS token needs the scope `read`.
}

interface InvitationsApi @0xb8bc51d72a1818b2 {
  list @0 (request :InvitationsListRequest) -> InvitationsListResult;
  # List invitations and who has used them. Codes are stored as hashes, so `code` has an id in their place.
  # `invitations.list`. For the operator.
  create @1 (request :InvitationsCreateRequest) -> Invitation;
  # Create a code with which one person can register. The code is shown only once.
  # `invitations.create`. For the operator.
  revoke @2 (request :InvitationsRevokeRequest);
  # Revoke an invitation.
  # `invitations.revoke`. For the operator.
}

interface MonitoringApi @0xd82eaec63057e5d8 {
  openapi @0 (sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Get this API as OpenAPI 3.1.
  # `monitoring.openapi`. No API token is needed.
  health @1 () -> MonitoringHealthResult;
  # Check that the process runs. Every listener has this route.
  # `monitoring.health`. No API token is needed.
  ready @2 () -> MonitoringReadyResult;
  # Check that the records can be read and the chain answers.
  # `monitoring.ready`. No API token is needed.
  readyCluster @3 () -> MonitoringReadyClusterResult;
  # Check that this member reaches a majority of its cluster and is up to date. It succeeds on a node that is alone.
  # `monitoring.readyCluster`. No API token is needed.
  metrics @4 (sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Get the metrics in Prometheus' text format.
  # `monitoring.metrics`. For the operator. A token for metrics is enough.
}

interface MultipartApi @0xb637452a10eea0d3 {
  begin @0 (request :MultipartBeginRequest) -> MultipartUpload;
  # Begin to upload a file in parts. An upload that gets no part for seven days is discarded.
  # `multipart.begin`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  list @1 (request :MultipartListRequest) -> MultipartListResult;
  # List the unfinished multipart uploads of a collection.
  # `multipart.list`. For any caller. An FFS token needs the scope `read`.
  get @2 (request :MultipartGetRequest) -> MultipartUploadWithParts;
  # Show a multipart upload with the parts that have arrived.
  # `multipart.get`. For any caller. An FFS token needs the scope `read`.
  complete @3 (request :MultipartCompleteRequest) -> CollectionEntry;
  # Join the parts of an upload into a content at its path.
  # `multipart.complete`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  abort @4 (request :MultipartAbortRequest);
  # Discard a multipart upload and its parts.
  # `multipart.abort`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
  part @5 (request :MultipartPartRequest, body :Data, source :ByteSource) -> Part;
  # Upload or replace one part of a multipart upload. Parts of whole MiBs are joined without being read again.
  # `multipart.part`. For any caller. An FFS token needs the scope `store`. An append-only key is enough.
}

interface NamesApi @0x92c17bee09c0bc9e {
  list @0 () -> NamesListResult;
  # List the IPNS records that this node keeps published.
  # `names.list`. For the operator.
  publish @1 (request :NamesPublishRequest) -> IpnsRecord;
  # Point an IPNS name at a path. The node renews the record until it is replaced or removed.
  # `names.publish`. For the operator.
  resolve @2 (request :NamesResolveRequest) -> NamesResolveResult;
  # Resolve an IPNS name or a DNSLink domain.
  # `names.resolve`. For any caller. An FFS token needs the scope `read`.
  get @3 (request :NamesGetRequest) -> IpnsRecord;
  # Find the newest record of an IPNS name.
  # `names.get`. For any caller. An FFS token needs the scope `read`.
  put @4 (request :NamesPutRequest) -> IpnsRecord;
  # Store and publish an IPNS record that is already signed.
  # `names.put`. For the operator.
  remove @5 (request :NamesRemoveRequest);
  # Stop publishing an IPNS record. Peers keep their copies until those expire.
  # `names.remove`. For the operator.
  keysList @6 () -> NamesKeysListResult;
  # List the IPNS keys.
  # `names.keys.list`. For the operator.
  keysCreate @7 (request :NamesKeysCreateRequest) -> IpnsKey;
  # Create an IPNS key.
  # `names.keys.create`. For the operator.
  keysRemove @8 (request :NamesKeysRemoveRequest);
  # Delete an IPNS key and its record. Its name can never be published again.
  # `names.keys.remove`. For the operator.
  keysImport @9 (request :NamesKeysImportRequest) -> IpnsKey;
  # Import an IPNS key.
  # `names.keys.import`. For the operator.
  keysExport @10 (request :NamesKeysExportRequest) -> NamesKeysExportResult;
  # Export the private key of an IPNS name.
  # `names.keys.export`. For the operator.
}

interface NodeApi @0x815829eb825007ca {
  get @0 () -> Node;
  # Show the node's version, network, resources and settings.
  # `node`. For any caller. An FFS token needs the scope `read`.
  doctor @1 () -> DoctorResult;
  # Check the set-up of the node, and list its conditions.
  # `doctor`. For the operator.
  summary @2 (request :SummaryRequest) -> Summary;
  # Summarise the replication status of your contents and what needs attention.
  # `summary`. For any caller. An FFS token needs the scope `read`.
  flow @3 (request :FlowRequest) -> Flow;
  # Show the bytes that were added, packed, proposed and activated over time.
  # `flow`. For any caller. An FFS token needs the scope `read`.
  estimate @4 (request :EstimateRequest) -> Estimate;
  # Estimate the cost, padding and upload volume at today's asks. Give exactly one of `size`, `cid`, `bucket` and `dataset`.
  # `estimate`. For any caller. An FFS token needs the scope `read`.
  resolve @5 (request :ResolveRequest) -> ResolvedName;
  # Find the content, collection, data set or FFS CID that a name means. An id wins over a name, and a name over a prefix. The error for an ambiguous name lists the candidates with their dates.
  # `resolve`. For any caller. An FFS token needs the scope `read`.
  cost @6 () -> CostResult;
  # Show what your contents cost, including old versions. The operator sees all.
  # `cost`. For any caller. An FFS token needs the scope `read`.
  status @7 () -> Status;
  # Show the verdict, the conditions, the monthly bill and the next step.
  # `node.status`. For any caller. An FFS token needs the scope `read`.
}

interface PeeringApi @0xa6e3f1d91cff59ed {
  list @0 () -> Peering;
  # List the peers that are kept connected.
  # `peering.list`. For the operator.
  add @1 (request :PeeringAddRequest) -> Peering;
  # Keep a peer connected, also after a restart.
  # `peering.add`. For the operator.
  remove @2 (request :PeeringRemoveRequest);
  # Stop keeping a peer connected. Its connection stays open.
  # `peering.remove`. For the operator.
  start @3 () -> Peering;
  # Resume dialing the peers of the peering list.
  # `peering.start`. For the operator.
  stop @4 () -> Peering;
  # Stop dialing the peers of the peering list, and keep the list.
  # `peering.stop`. For the operator.
}

interface PiecesApi @0xdb04b3cb4a796c93 {
  approve @0 (request :PiecesApproveRequest) -> PieceWithContents;
  # Approve deals for a piece that is mostly padding, or whose replacements have stopped.
  # `pieces.approve`. For the operator.
  list @1 (request :PiecesListRequest) -> PiecesListResult;
  # List pieces with their deals. A user sees the pieces that hold one of their contents.
  # `pieces.list`. For any caller. An FFS token needs the scope `read`.
  get @2 (request :PiecesGetRequest) -> PieceWithContents;
  # Show a piece with its deals, contents and provider selection.
  # `pieces.get`. For any caller. An FFS token needs the scope `read`.
}

interface PinsApi @0xf64f532e0626db04 {
  objectsCreate @0 (request :PinsObjectsCreateRequest) -> PinObject;
  # Create a pin object of the Pinning Service API. Its DAG is fetched and kept as a content, which is public unless the key is upload-only.
  # `pins.objects.create`. For any caller. An FFS token needs the scope `store`.
  objectsGet @1 (request :PinsObjectsGetRequest) -> PinObject;
  # Show a pin object.
  # `pins.objects.get`. For any caller. An FFS token needs the scope `read`.
  objectsReplace @2 (request :PinsObjectsReplaceRequest) -> PinObject;
  # Replace a pin object with a new one. The old content stays until the new one has been fetched.
  # `pins.objects.replace`. For any caller. An FFS token needs the scope `store`.
  objectsRemove @3 (request :PinsObjectsRemoveRequest);
  # Remove a pin object with its content, or cancel its fetch.
  # `pins.objects.remove`. For any caller. An FFS token needs the scope `store`.
  list @4 (request :PinsListRequest) -> PinsListResult;
  # List your pins. The operator sees all.
  # `pins.list`. For any caller. An FFS token needs the scope `read`.
  add @5 (request :PinsAddRequest) -> Pin;
  # Pin a block or a DAG that this node holds.
  # `pins.add`. For any caller. An FFS token needs the scope `store`.
  remove @6 (request :PinsRemoveRequest);
  # Remove a pin, or cancel its fetch.
  # `pins.remove`. For any caller. An FFS token needs the scope `store`.
}

interface ProvidersApi @0xc21a989743a16c41 {
  change @0 (request :ProvidersChangeRequest) -> Provider;
  # Set the country of a provider, which FFS configs can filter by.
  # `providers.change`. For the operator.
  profile @1 (request :ProvidersProfileRequest) -> ProviderProfile;
  # Show a provider's name, and whether it is suspended.
  # `providers.profile`. For a user and the operator.
  profileChange @2 (request :ProvidersProfileChangeRequest) -> ProviderProfile;
  # Name, suspend or resume a provider. For the operator, and for the user who has claimed the provider.
  # `providers.profile.change`. For a user and the operator.
  challenge @3 (request :ProvidersChallengeRequest) -> ProvidersChallengeResult;
  # Get the message that a provider's key must sign for your claim.
  # `providers.challenge`. For a user and the operator.
  claim @4 (request :ProvidersClaimRequest) -> ProviderProfile;
  # Claim a provider that you operate. A warm provider signs with its account in the registry, as for `personal_sign`.
  # `providers.claim`. For a user and the operator.
  lookup @5 (request :ProvidersLookupRequest) -> ProviderLookup;
  # List the providers that meet criteria, with their metrics.
  # `providers.lookup`. For any caller. An FFS token needs the scope `read`.
  sources @6 () -> ProvidersSourcesResult;
  # List the sources of provider metrics.
  # `providers.sources`. For the operator.
  refresh @7 () -> ProvidersRefreshResult;
  # Read all sources of provider metrics now, and update this node's feed.
  # `providers.refresh`. For the operator.
  list @8 (request :ProvidersListRequest) -> ProvidersListResult;
  # List providers with their asks, power, faults and deal results.
  # `providers.list`. For any caller. An FFS token needs the scope `read`.
  get @9 (request :ProvidersGetRequest) -> ProviderWithSelections;
  # Show a provider and the last selections that considered it.
  # `providers.get`. For any caller. An FFS token needs the scope `read`.
  unban @10 (request :ProvidersUnbanRequest) -> Provider;
  # Forget a provider's failed deals and checks, so that it can get deals again at once.
  # `providers.unban`. For the operator.
}

interface PublicApi @0xba7e11a971578b0f {
  list @0 (request :PublicListRequest) -> PublicListResult;
  # List your public pins and contents. The operator sees all.
  # `public.list`. For any caller. An FFS token needs the scope `read`.
  add @1 (request :PublicAddRequest) -> PublicRoot;
  # Make a pin or a content public, so that every peer can fetch it.
  # `public.add`. For any caller. An FFS token needs the scope `store`.
  remove @2 (request :PublicRemoveRequest);
  # Make your pin and contents of a CID private again.
  # `public.remove`. For any caller. An FFS token needs the scope `store`.
}

interface QueueApi @0x9b6955828a6c22b4 {
  list @0 () -> QueueListResult;
  # List your jobs. The operator sees all.
  # `queue.list`. For a user and the operator.
  set @1 (request :QueueSetRequest) -> QueueJob;
  # Create a job, or replace its settings. Users can have the kinds offload and pin.
  # `queue.set`. For a user and the operator.
  get @2 (request :QueueGetRequest) -> QueueJob;
  # Show a job and its last run.
  # `queue.get`. For a user and the operator.
  remove @3 (request :QueueRemoveRequest);
  # Remove a job and its history. What it has stored stays.
  # `queue.remove`. For a user and the operator.
  run @4 (request :QueueRunRequest) -> QueueJob;
  # Run a job now.
  # `queue.run`. For a user and the operator.
  pause @5 (request :QueuePauseRequest) -> QueueJob;
  # Start no further runs of a job.
  # `queue.pause`. For a user and the operator.
  resume @6 (request :QueueResumeRequest) -> QueueJob;
  # Resume a paused job.
  # `queue.resume`. For a user and the operator.
  cancel @7 (request :QueueCancelRequest) -> QueueJob;
  # Cancel the current run of a job.
  # `queue.cancel`. For a user and the operator.
  runs @8 (request :QueueRunsRequest) -> QueueRunsResult;
  # List the last 100 runs of a job, newest first.
  # `queue.runs`. For a user and the operator.
  candidates @9 (request :QueueCandidatesRequest) -> QueueCandidatesResult;
  # List the local contents whose deals are all active.
  # `queue.candidates`. For a user and the operator.
  backup @10 (request :QueueBackupRequest) -> Backup;
  # Back up a folder daily, starting now. It saves a folder job that mirrors the folder into a collection with versions, and leaves out caches and other file systems. For a folder that has a backup, it changes the given settings.
  # `queue.backup`. For the operator.
}

interface ReplicationsApi @0xcb26de27bdd24bc1 {
  create @0 (request :ReplicationsCreateRequest) -> Replication;
  # Keep the CARs of a data set, or CAR files, with several providers.
  # `replications.create`. For any caller. An FFS token needs the scope `store`.
  list @1 () -> ReplicationsListResult;
  # List your replications. The operator sees all.
  # `replications.list`. For any caller. An FFS token needs the scope `read`.
  get @2 (request :ReplicationsGetRequest) -> Replication;
  # Show a replication and its progress.
  # `replications.get`. For any caller. An FFS token needs the scope `read`.
  change @3 (request :ReplicationsChangeRequest) -> Replication;
  # Change, pause or resume a replication. Changes apply to new deals only.
  # `replications.change`. For any caller. An FFS token needs the scope `store`.
  remove @4 (request :ReplicationsRemoveRequest);
  # Remove a replication. Its deals run until they end and are not renewed.
  # `replications.remove`. For any caller. An FFS token needs the scope `store`.
  cars @5 (request :ReplicationsCarsRequest) -> ReplicationsCarsResult;
  # List the CARs of a replication with their deals.
  # `replications.cars`. For any caller. An FFS token needs the scope `read`.
}

interface RoutingApi @0xf39118017b677e68 {
  status @0 () -> RoutingStatusResult;
  # Show the state of the DHT and the HTTP routers.
  # `routing.status`. For the operator.
  providers @1 (request :RoutingProvidersRequest) -> RoutingProvidersResult;
  # Find the providers of a CID.
  # `routing.providers`. For the operator.
  provide @2 (request :RoutingProvideRequest) -> RoutingProvideResult;
  # Announce a public root at once. The node also does this by itself, when a root becomes public and every 22 hours.
  # `routing.provide`. For the operator.
  peer @3 (request :RoutingPeerRequest) -> PeerRoute;
  # Find the addresses of a peer.
  # `routing.peer`. For the operator.
}

interface S3Api @0x99f918b331d90809 {
  keysCreate @0 (request :S3KeysCreateRequest) -> NewS3Key;
  # Create credentials for the S3 API. A key that is created with a token or an API key ends when that is revoked.
  # `s3.keys.create`. For a user and the operator.
  keysList @1 (request :S3KeysListRequest) -> S3KeysListResult;
  # List your S3 keys. The operator sees all.
  # `s3.keys.list`. For a user and the operator.
  keysRevoke @2 (request :S3KeysRevokeRequest);
  # Revoke an S3 key and the URLs that were signed with it.
  # `s3.keys.revoke`. For a user and the operator.
}

interface SharesApi @0xfc6e59dac9082502 {
  create @0 (request :SharesCreateRequest) -> CreatedShare;
  # Create a link with which anyone can download an entry until it expires. The link is shown only once. It keeps serving the bytes that the entry has now, and ends when the entry is deleted.
  # `shares.create`. For a user and the operator.
  list @1 () -> SharesListResult;
  # List your share links that have not expired. The operator sees all.
  # `shares.list`. For a user and the operator.
  revoke @2 (request :SharesRevokeRequest);
  # Revoke a share link.
  # `shares.revoke`. For a user and the operator.
  download @3 (request :SharesDownloadRequest, sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Download the file of a share link. Supports Range.
  # `shares.download`. No API token is needed.
}

interface StoreApi @0xb4cdc35940782e0f {
  garbage @0 () -> StoreGarbageResult;
  # Show what garbage collection would delete.
  # `store.garbage`. For the operator.
  held @1 () -> StoreHeldResult;
  # List the copies that this node would give up, and why it still keeps them.
  # `store.held`. For the operator.
  stat @2 () -> StoreStat;
  # Show statistics of the block store.
  # `store.stat`. For the operator.
  check @3 (request :StoreCheckRequest) -> StoreCheck;
  # Verify every block, every record, the keys and the node's other files.
  # `store.check`. For the operator.
  gc @4 () -> StoreGcResult;
  # Delete blocks that nothing refers to.
  # `store.gc`. For the operator.
  release @5 (request :StoreReleaseRequest) -> ReleasedDeletions;
  # Force the held deletions of a collection. Their copies at providers are given up. If the node is then lost before the earlier writes are safe, a recovery has neither the old files nor the new ones.
  # `store.release`. For the operator.
  makeRoom @6 (request :StoreMakeRoomRequest) -> StoreRoom;
  # Offload safe data until a download onto the node's own disk fits.
  # `store.makeRoom`. For the operator.
}

interface SwarmApi @0xb5630377a9a57841 {
  id @0 () -> Swarm;
  # Show the peer id, the addresses, the reachability and the traffic.
  # `swarm.id`. For the operator.
  peers @1 () -> SwarmPeersResult;
  # List the connected peers.
  # `swarm.peers`. For the operator.
  connect @2 (request :SwarmConnectRequest) -> SwarmPeer;
  # Connect to a peer.
  # `swarm.connect`. For the operator.
  disconnect @3 (request :SwarmDisconnectRequest);
  # Close the connections to a peer.
  # `swarm.disconnect`. For the operator.
  watch @4 (sink :Base.ByteSink, offset :UInt64, length :UInt64) -> Downloaded;
  # Stream the connected peers and their traffic. The event `swarm` has the members of GET /swarm, `time`, and the peers as `items`. It comes at most once a second, when something has changed. The event `node` is that of GET /watch.
  # `swarm.watch`. For the operator.
}

interface TokensApi @0x93313f98e9f37996 {
  list @0 () -> TokensListResult;
  # List access tokens, without their text.
  # `tokens.list`. For the operator.
  create @1 (request :TokensCreateRequest) -> MadeToken;
  # Create an access token. The token is shown only once.
  # `tokens.create`. For the operator.
  revoke @2 (request :TokensRevokeRequest);
  # Revoke a token and end its open requests. The S3 keys and share links that it created end with it. Other tokens and API keys of its owner keep working.
  # `tokens.revoke`. For the operator.
  operators @3 (request :TokensOperatorsRequest) -> TokensOperatorsResult;
  # List all that gives the operator's rights, each with the command that ends it.
  # `tokens.operators`. For the operator.
}

interface UploadsApi @0xfde894ce5ce2f309 {
  open @0 (request :UploadsOpenRequest) -> UploadsOpenResult;
  # Open an upload, which becomes one content.
  # `uploads.open`. For any caller. An FFS token needs the scope `store`.
  reference @1 (request :UploadsReferenceRequest) -> UploadsReferenceResult;
  # Add a file that stays in place on the node's machine. A large file is read in parts. While the response has `more`, repeat the request with only that field.
  # `uploads.reference`. For the operator.
  symlink @2 (request :UploadsSymlinkRequest) -> UploadsSymlinkResult;
  # Add a symbolic link.
  # `uploads.symlink`. For any caller. An FFS token needs the scope `store`.
  folder @3 (request :UploadsFolderRequest) -> UploadsFolderResult;
  # Add an empty folder.
  # `uploads.folder`. For any caller. An FFS token needs the scope `store`.
  commit @4 (request :UploadsCommitRequest) -> Content;
  # Finish an upload and create its content. The response is sent when the data is durable.
  # `uploads.commit`. For any caller. An FFS token needs the scope `store`.
  abandon @5 (request :UploadsAbandonRequest);
  # Abandon an upload and discard its data.
  # `uploads.abandon`. For any caller. An FFS token needs the scope `store`.
  file @6 (request :UploadsFileRequest, body :Data, source :ByteSource) -> File;
  # Add a file.
  # `uploads.file`. For any caller. An FFS token needs the scope `store`.
  batch @7 (request :UploadsBatchRequest, body :Data, source :ByteSource) -> UploadsBatchResult;
  # Add many small files at once. The body is a line such as `[{"path":"a/b","size":3}]`, followed by the bytes of those files: at most 1000 files and 1 MiB.
  # `uploads.batch`. For any caller. An FFS token needs the scope `store`.
  car @8 (request :UploadsCarRequest, body :Data, source :ByteSource) -> UploadsCarResult;
  # Import a CAR of any IPLD DAG as the content. Every block is verified.
  # `uploads.car`. For any caller. An FFS token needs the scope `store`.
}

interface UsersApi @0xa08e96b1a242f183 {
  list @0 (request :UsersListRequest) -> UsersListResult;
  # List users with their data, its rent and its verdict.
  # `users.list`. For the operator.
  create @1 (request :UsersCreateRequest) -> CreatedUser;
  # Create a user and a first API key. If tokens or contents already have this owner, they become the user's.
  # `users.create`. For the operator.
  get @2 (request :UsersGetRequest) -> UserWithUsage;
  # Show a user's account and storage use.
  # `users.get`. For a user and the operator.
  change @3 (request :UsersChangeRequest) -> User;
  # Change a user's password, address, rights, quota, limits or budget.
  # `users.change`. For a user and the operator.
  delete @4 (request :UsersDeleteRequest) -> UsersDeleteResult;
  # Delete a user and all of the user's data. The user's tokens stop working at once. The event `user.deleted` follows when the data is removed. Deals run to their end and are not renewed.
  # `users.delete`. For a user and the operator.
  export @5 (request :UsersExportRequest) -> UsersExportResult;
  # Export a user's account, keys and contents with their deals.
  # `users.export`. For a user and the operator.
  keysList @6 (request :UsersKeysListRequest) -> UsersKeysListResult;
  # List a user's API keys and sessions, without their text.
  # `users.keys.list`. For a user and the operator.
  keysCreate @7 (request :UsersKeysCreateRequest) -> CreatedApiKey;
  # Create an API key. The key is shown only once.
  # `users.keys.create`. For a user and the operator.
  keysRevoke @8 (request :UsersKeysRevokeRequest);
  # Revoke an API key or end a session. The S3 keys and share links that an API key created end with it.
  # `users.keys.revoke`. For a user and the operator.
  check @9 () -> UsersCheckResult;
  # Check a token. Nodes with --auth-url call this.
  # `users.check`. For a user and the operator.
  issued @10 (request :UsersIssuedRequest) -> UsersIssuedResult;
  # List what the user has issued for others, which ends if she is deleted or demoted.
  # `users.issued`. For the operator.
}

interface VaultsApi @0xedf2635fbf020e51 {
  list @0 () -> VaultList;
  # List the vaults, and up to which runs they are complete.
  # `vaults.list`. For the operator.
  add @1 (request :VaultsAddRequest) -> Vault;
  # Keep every piece and the catalog in a folder or below an S3 prefix too.
  # `vaults.add`. For the operator.
  sync @2 (request :VaultsSyncRequest) -> Vault;
  # Pack the open buckets now, and bring the vault up to date. With a network, each piece can cost a fee.
  # `vaults.sync`. For the operator.
  check @3 (request :VaultsCheckRequest) -> Vault;
  # Read all files of the vault, and write the damaged ones again.
  # `vaults.check`. For the operator.
  remove @4 (request :VaultsRemoveRequest);
  # Stop using a vault. Its files stay.
  # `vaults.remove`. For the operator.
  prune @5 (request :VaultsPruneRequest) -> VaultPrune;
  # Free the room of all that is no longer needed now, instead of after 30 days. `weir recover --at` then finds no earlier state in this vault.
  # `vaults.prune`. For the operator.
}

interface WalletsApi @0x9deec89d000b78ef {
  get @0 (request :WalletsGetRequest) -> Wallet;
  # Show the balances of an address of the node or of an instance.
  # `wallets.get`. For the operator.
  seed @1 () -> Seed;
  # Describe the node's seed without its words.
  # `wallets.seed`. For the operator.
  seedShow @2 (request :WalletsSeedShowRequest) -> SeedWithWords;
  # Show the 24 words of the node's seed.
  # `wallets.seed.show`. For the operator.
  restore @3 (request :WalletsRestoreRequest) -> WalletsRestoreResult;
  # Restore the addresses of a seed from its words.
  # `wallets.restore`. For the operator.
  export @4 (request :WalletsExportRequest) -> WalletsExportResult;
  # Export the private key of an address.
  # `wallets.export`. For the operator.
  list @5 (request :WalletsListRequest) -> WalletsListResult;
  # List the node's addresses and their balances.
  # `wallets.list`. For the operator.
  create @6 (request :WalletsCreateRequest) -> Address;
  # Create the next address of the node's seed.
  # `wallets.create`. For the operator.
  import @7 (request :WalletsImportRequest) -> Address;
  # Import a private key. For an f3 (BLS) address, the Lotus node of --chain must hold the key and signs for it.
  # `wallets.import`. For the operator.
  escrow @8 (request :WalletsEscrowRequest) -> Message;
  # Move FIL into the market escrow.
  # `wallets.escrow`. For the operator.
  withdraw @9 (request :WalletsWithdrawRequest) -> Message;
  # Withdraw FIL that no deal needs from the market escrow.
  # `wallets.withdraw`. For the operator.
  default @10 (request :WalletsDefaultRequest) -> Address;
  # Make an address the one that pays by default.
  # `wallets.default`. For the operator.
  send @11 (request :WalletsSendRequest) -> Message;
  # Send FIL from an address.
  # `wallets.send`. For the operator.
}

interface WarmApi @0xfbed2fb42eb92be2 {
  get @0 (request :WarmGetRequest) -> WarmAccount;
  # Show the account of warm storage: its funds, its costs, how long they last, and its data sets.
  # `warm.get`. For the operator.
  deposit @1 (request :WarmDepositRequest) -> Message;
  # Deposit USDFC for warm storage, and allow the service to charge up to the funds.
  # `warm.deposit`. For the operator.
  withdraw @2 (request :WarmWithdrawRequest) -> Message;
  # Withdraw USDFC that is not locked.
  # `warm.withdraw`. For the operator.
  budget @3 (request :WarmBudgetRequest) -> WarmBudgetResult;
  # Limit the monthly rent and fees of the node, a user or an FFS instance.
  # `warm.budget`. For the operator.
  send @4 (request :WarmSendRequest) -> Message;
  # Send USDFC, or all FIL, from the wallet of warm storage.
  # `warm.send`. For the operator.
  end @5 (request :WarmEndRequest) -> WarmAccount;
  # End the rent of a node that has no data left, or has all of it in a vault, and withdraw the funds. Without data it gives up the catalog, so the seed words no longer recover users, keys or settings, and new data reverts it. With data, a copy is given up only after the vault's file of it was read back, and the node goes on with its vaults alone. The node ends its data sets, and withdraws the funds as they become free. A deposit reverts that.
  # `warm.end`. For the operator.
}

struct Address @0x8d81480d4ea55832 {
  addr @0 :Text;
  name @1 :Text;
  isDefault @2 :Bool;
  created @3 :Int64;
  instance @4 :Text;
}

struct AlertTest @0x87a6a583dfd4c39b {
  ok @0 :Bool; # Something was sent, and nothing failed.
  items @1 :List(AlertTestResult);
}

struct AlertTestResult @0xdbf7c54622c671f9 {
  way @0 :Text; # The name of its setting. One of: heartbeat, alert-url, notify-desktop.
  outcome @1 :Text; # One of: sent, failed, withheld, off.
  detail @2 :Text;
}

struct ApiKey @0xec1e93a4157f3e74 {
  id @0 :Text;
  label @1 :Text;
  level @2 :Text; # One of: read, upload, user, admin, append.
  session @3 :Bool; # The key was made by a login.
  created @4 :Int64;
  expires @5 :Int64; # 0 is never.
  lastUse @6 :Int64; # To the minute; 0 is never.
  maker @7 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
}

struct Attention @0x8304cab33d25d73d {
  kind @0 :Text;
  subject @1 :Text;
  name @2 :Text;
  owner @3 :Text;
  count @4 :UInt64; # The contents, buckets, configs, files or paths that are affected.
  pieces @5 :UInt64;
  problem @6 :Problem;
  action @7 :Text;
  id @8 :Text; # Names the condition. Causes of the same kind share it.
  code @9 :Text; # The kind of the condition.
  severity @10 :Text; # To the operator, what only a user can cause and resolve is at most a warning. One of: notice, warning, serious.
  since @11 :Int64; # When it began, as far as this node knows.
  remedy @12 :Text;
  muted @13 :Bool; # It does not stop the heartbeat, and sends no alert.
  mutedUntil @14 :Int64; # 0 unless it is muted for a time.
  contentName @15 :Text; # The name of one affected content, if the node knows one.
  causedBy @16 :Text; # The id of the condition that this one follows from. It then sends no alert of its own.
}

struct Backup @0xff6147362a610cf6 {
  name @0 :Text;
  owner @1 :Text;
  origin @2 :Text; # One of: built-in, config, api.
  kind @3 :Text;
  every @4 :UInt64;
  on @5 :Text;
  retries @6 :UInt64 = 3;
  source @7 :Text;
  target @8 :Text;
  keep @9 :UInt64;
  olderThan @10 :UInt64;
  minSize @11 :UInt64;
  repair @12 :Bool;
  at @13 :Text; # The time of the daily run, in the node's time zone; empty if there is none.
  exclude @14 :List(Text); # For folder and rescan, the patterns of paths to leave out, as for `weir sync`.
  links @15 :Bool; # No longer used.
  folders @16 :Bool; # No longer used.
  delete @17 :Bool; # For folder and rescan, delete the entries that the source no longer has.
  allowEmpty @18 :Bool; # For folder and rescan, let `delete` mirror a folder that has no files left.
  excludeCaches @19 :Bool; # For folder, leave out folders that are named .cache or have a CACHEDIR.TAG.
  oneFileSystem @20 :Bool; # For folder, leave out the other file systems that are mounted below it.
  noWatch @21 :Bool; # For folder, start no run when its files change.
  paused @22 :Bool;
  running @23 :Bool;
  due @24 :Int64; # When the next run starts; 0 if none is planned.
  lastRun @25 :QueueRun;
  runsOn @26 :Text; # In a cluster: the members that run the job. One of: all, leader, member.
  member @27 :Text; # The id of the member whose configuration or folder it is.
  leftOut @28 :List(Text); # The file systems that are mounted below the folder now, and are not stored.
  deleteExcluded @29 :Bool; # For folder and rescan, let `delete` also delete what is excluded.
  progress @30 :QueueProgress; # Of a folder job that is running on the member that answers.
  missingFiles @31 :UInt64; # For a backup that was paused or moves, the stored files that its next run deletes.
  expectEvery @32 :Text; # For folder and rescan, how long the source may be absent, or `never` or `auto`.
  maxWait @33 :UInt64 = 1209600; # For rescan, how long small changes are collected. The default is 14d; 0 buys at once. In seconds.
  droppedExcludes @34 :List(Text); # The patterns that were saved before, and that `exclude` lacks.
  ignoreCtime @35 :Bool; # For folder, trust size and modification time, where change times are not stable.
  movedFrom @36 :Text; # The folder that the backup had before, if that is another.
}

struct BackupSource @0xe3fbf7b2aa4f9255 {
  host @0 :Text;
  source @1 :Text; # The folder on that machine.
  folder @2 :Text; # The folder of the collection that it mirrors. Empty is all of it.
}

struct BlocksGetRequest @0xbef136e812d0d9a0 {
  cid @0 :Text; # Required. The CID of any block that you can read.
}

struct BlocksImportRequest @0x8652fc6eaf69ce75 {
  public @0 :Bool; # Serve the blocks to any peer.
}

struct BlocksImportResult @0xd4f500b78b978e03 {
  roots @0 :List(Text); # The roots that the header names.
  blocks @1 :UInt64;
  bytes @2 :UInt64;
}

struct BlocksPutRequest @0xbe1ca292dde624a7 {
  codec @0 :Text; # The codec of the CID. The default is raw. One of: raw, dag-pb, dag-cbor, dag-json, cbor, json.
  hash @1 :Text; # The default is sha2-256. One of: sha2-256, sha2-512, sha3-256, blake2b-256, blake3.
  public @2 :Bool; # Serve the blocks to any peer.
}

struct BlocksPutResult @0x8d8ca30e27093f79 {
  cid @0 :Text;
  size @1 :UInt64;
}

struct BlocksRemoveRequest @0xfe2eaaa155d5ec22 {
  cid @0 :Text; # Required. The CID of the block.
}

struct Bucket @0xbf4aeb5d744471be {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  state @3 :Text; # One of: init, complete.
  ready @4 :Text; # One of: open, size, age, schedule, count, closed.
  threshold @5 :UInt64;
  maxCount @6 :UInt64;
  every @7 :Int64;
  dueAt @8 :Int64 = -1;
  size @9 :UInt64;
  count @10 :UInt64;
  createdAt @11 :Int64 = -1;
  created @12 :Int64;
  readyAt @13 :Int64 = -1;
  completeAt @14 :Int64 = -1;
  pieces @15 :List(Text);
  problem @16 :Problem;
  providers @17 :List(Text);
  excludeProviders @18 :List(Text);
  allowPadding @19 :Bool;
  encryption @20 :Text; # One of: inherit, on, off.
  storage @21 :Text; # One of: inherit, market, warm.
}

struct BucketsCloseRequest @0xe31240056459e3f0 {
  id @0 :Text; # Bucket id.
  allowPadding @1 :Bool; # Make deals even for a piece that is over 90% padding. Operator only.
}

struct BucketsCreateRequest @0xae3b12e27ed17102 {
  name @0 :Text; # Required. The name that uploads refer to.
  threshold @1 :UInt64; # Pack the bucket when it holds this much. In bytes.
  maxCount @2 :UInt64; # Pack the bucket when it holds this many contents.
  every @3 :Int64; # Pack the bucket at this interval. In epochs.
  providers @4 :List(Text); # Use only these providers.
  excludeProviders @5 :List(Text); # Never use these providers.
  allowPadding @6 :Bool; # Make deals even for a piece that is over 90% padding. Operator only.
  encryption @7 :Text; # Whether providers get the data encrypted. The default is the bucket's or node's setting. One of: inherit, on, off.
  storage @8 :Text; # The kind of the copies. The default is the bucket's or node's setting. One of: inherit, market, warm.
}

struct BucketsFlushRequest @0x81234d03f53ec013 {
  content @0 :Text; # Only the bucket of the content with this id.
}

struct BucketsGetRequest @0x99cb0d15e2ce4ed8 {
  id @0 :Text; # Bucket id.
  at @1 :OptionalUInt64; # Read the state as it was at this revision.
}

struct BucketsListRequest @0xa0b58bc3830394fd {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  at @2 :OptionalUInt64; # Read the state as it was at this revision.
  state @3 :Text; # Only buckets in this state. Open buckets still take contents. One of: open, init, complete.
  name @4 :Text; # Only buckets with this name.
}

struct BucketsListResult @0x8f39d3e3087ccbf2 {
  items @0 :List(Bucket);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct BucketsRemoveRequest @0x96a7886ffc3fec3f {
  id @0 :Text; # Bucket id.
}

struct CatalogReading @0xacedbb7e9f0fa6b1 {
  parts @0 :UInt64; # The number of parts that were requested from providers.
  unreadable @1 :UInt64; # Those that no provider returned intact.
}

struct CatalogStatus @0x82516f4b8f697364 {
  enabled @0 :Bool;
  recoverableAsOf @1 :OptionalInt64; # The time of the newest records that retrievable parts hold. Null if there are none. Data without active deals is not recoverable.
  upToDate @2 :Bool; # No content, name, owner, credential or setting has changed since then.
  interval @3 :Int64; # Epochs until changes that no piece has carried get their own.
  pieces @4 :List(Text); # The pieces that carry those parts, from the base on.
  checks @5 :List(RecoveryCheck);
  keptUntil @6 :OptionalInt64; # When providers would no longer have all of those parts, if the node did nothing more.
  revision @7 :UInt64; # Of those records. 0 if they are not of the present history.
}

struct CatalogWrite @0x84ab88a6b0260ee8 {
  pending @0 :Bool; # A part is on its way to the providers. False if they have every change.
  problem @1 :Problem; # What keeps a part from its deals, such as the budget or an approval.
}

struct ChainMessagesRecord @0x9b3bc819a631e76f {
  id @0 :Text;
  purpose @1 :Text;
  from @2 :Text;
  to @3 :Text;
  value @4 :Text;
  method @5 :UInt64;
  nonce @6 :UInt64;
  cid @7 :Text;
  state @8 :Text; # One of: intended, sent, landed, failed.
  exitCode @9 :Int64;
  landedAt @10 :Int64 = -1;
  createdAt @11 :Int64 = -1;
  problem @12 :Problem;
}

struct Change @0xa1c9cf87f59be2bf {
  table @0 :Text;
  key @1 :Text;
}

struct CheaperStorage @0xb00061713fa92f7a {
  storage @0 :Text; # One of: inherit, market, warm.
  copies @1 :UInt64;
  uploadBytes @2 :UInt64;
  cost @3 :Text; # Of market deals, in attoFIL, without gas.
  rent @4 :Text; # Of warm copies, in attoUSDFC per month.
  fees @5 :Text; # Of warm copies, in attoUSDFC, once.
  breakEvenFilPrice @6 :Text; # The price of one FIL, in attoUSDFC, at which both kinds cost the same.
}

struct CidConfig @0xa8c54e31900d4695 {
  hot @0 :HotConfig;
  cold @1 :ColdConfig;
  repairable @2 :Bool;
}

struct CidWithDeals @0xa9f3190dc6b226ca {
  instance @0 :Text;
  cid @1 :Text;
  config @2 :CidConfig;
  pushed @3 :Int64;
  stored @4 :Bool;
  hot @5 :CidWithDealsHot;
  cold @6 :CidWithDealsCold;
  infoJob @7 :Text;
  infoTime @8 :Int64;
  queued @9 :Text;
  running @10 :Text;
  latest @11 :Text;
  renewAt @12 :Int64 = -1;
  repairAt @13 :Int64 = -1;
  scheduler @14 :Text;
  hotLeft @15 :List(Text);
  deals @16 :List(DealBrief);
  verdict @17 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @18 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @19 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem @20 :Problem; # Why the data cannot become safe.
}

struct CidWithDealsCold @0xdcc1cf74df43b6a1 {
  enabled @0 :Bool;
  content @1 :Text;
  pieceSize @2 :UInt64;
}

struct CidWithDealsHot @0xbc4dcc7aa370df28 {
  enabled @0 :Bool;
  size @1 :UInt64;
  layer @2 :Text;
  since @3 :Int64;
}

struct CidWithProposals @0x88906949497bfa65 {
  instance @0 :Text;
  cid @1 :Text;
  config @2 :CidConfig;
  pushed @3 :Int64;
  stored @4 :Bool;
  hot @5 :CidWithProposalsHot;
  cold @6 :CidWithProposalsCold;
  infoJob @7 :Text;
  infoTime @8 :Int64;
  queued @9 :Text;
  running @10 :Text;
  latest @11 :Text;
  renewAt @12 :Int64 = -1;
  repairAt @13 :Int64 = -1;
  scheduler @14 :Text;
  hotLeft @15 :List(Text);
  proposals @16 :List(Deal);
  selections @17 :List(Selection); # Which providers were selected, and why the others were not.
  unverified @18 :Bool; # The CID was imported by a deal's label, and the piece has not been read.
  verdict @19 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @20 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @21 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem @22 :Problem; # Why the data cannot become safe.
  storage @23 :Text; # The kind of its new copies. One of: inherit, market, warm.
  storageNote @24 :Text; # What the config means for warm copies.
}

struct CidWithProposalsCold @0xd4a413d9e1e414fd {
  enabled @0 :Bool;
  content @1 :Text;
  pieceSize @2 :UInt64;
}

struct CidWithProposalsHot @0xb1db4198f2c36a8d {
  enabled @0 :Bool;
  size @1 :UInt64;
  layer @2 :Text;
  since @3 :Int64;
}

struct ClientsDealsRequest @0xbfec82ec0af3d093 {
  client @0 :Text; # Required. A client address, which need not be the node's.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
}

struct ClientsDealsResult @0xcdf8d44a8367b1ff {
  items @0 :List(TrackedDeal);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ClientsListResult @0xac8180c0e144864d {
  items @0 :List(TrackedClient);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ClientsTrackRequest @0xcb994ffb0e3c10a1 {
  client @0 :Text; # Required. A client address, which need not be the node's.
}

struct ClientsUntrackRequest @0xdbf0065eeff119e7 {
  client @0 :Text; # Required. A client address, which need not be the node's.
}

struct ClusterAudit @0xc1eea98c44be55dd {
  cid @0 :Text;
  holders @1 :List(Text); # The members with a verified copy, without those that have failed.
  objects @2 :List(ReplicatedObject); # The pins and contents with this CID. A packed content is replicated as its pieces.
  revision @3 :UInt64;
  time @4 :Int64; # Of the revision.
  changes @5 :List(ReplicaChange); # Before and after that revision, oldest first. At most the newest 200.
}

struct ClusterAuditRequest @0x8ac7e64d2522e0fd {
  cid @0 :Text; # Required. The CID of a pin, a content or a piece.
  at @1 :Text; # A revision, or a time: RFC 3339, Unix seconds or milliseconds, or an age. The default is now.
}

struct ClusterClearPolicyRequest @0x944623f8ba04ac87 {
  name @0 :Text; # The setting, such as budget.
}

struct ClusterDigestRequest @0xa1c50f169f510321 {
  at @0 :OptionalUInt64; # Read the state as it was at this revision.
}

struct ClusterDigestResult @0xd334df463ff4f5f6 {
  revision @0 :UInt64;
  featureLevel @1 :UInt64 = 1; # The newest formats that every member supports.
  digest @2 :Text; # Of all tables. It is the same on every member at the same revision.
  tables @3 :List(ClusterDigestResultTables); # Those that have records.
}

struct ClusterDigestResultTables @0xc2c4723f58a85585 {
  table @0 :Text;
  records @1 :UInt64;
  digest @2 :Text; # SHA-256 of the keys, values and revisions of its records.
}

struct ClusterDrainRequest @0x93b2b0b6fe11508f {
  member @0 :Text; # The id or the name of the member.
  cancel @1 :Bool; # Stop draining, so that the member gets data again.
}

struct ClusterDrainResult @0xd0d6a3603f1ed666 {
  id @0 :Text;
  name @1 :Text;
  draining @2 :Bool;
  remaining @3 :UInt64; # The copies that the member still has. If it is down, those that no others replace yet.
}

struct ClusterHealth @0xc9e3caf97e5463ac {
  member @0 :Text; # The member that answered.
  members @1 :List(MemberHealth);
  replicated @2 :UInt64; # Pins, contents and pieces in each state.
  replicating @3 :UInt64;
  degraded @4 :UInt64;
  failed @5 :UInt64;
  complete @6 :Bool = true; # Always true, because all objects are counted.
}

struct ClusterHealthRequest @0xb7e2d4ec3942735f {
  brief @0 :Bool; # Do not count pins, contents and pieces.
}

struct ClusterInviteRequest @0xb1dc91ef793b22d1 {
  expires @0 :Int64 = 86400; # How long the token is valid. The default is 1d. In seconds.
}

struct ClusterInviteResult @0xd0963c44fa6f673c {
  token @0 :Text; # For `weir node --join`. It admits one node, which receives the wallet keys.
  expires @1 :Int64;
}

struct ClusterLeaderRecord @0xa4ef4ec716b16378 {
  id @0 :Text;
  term @1 :UInt64;
  since @2 :Int64;
}

struct ClusterMember @0x8e2e8869e05eba42 {
  id @0 :Text; # Its libp2p peer id.
  name @1 :Text;
  leader @2 :Bool;
  alive @3 :Bool; # The member that answers has heard from it within the last two seconds.
  voter @4 :Bool; # It counts towards the majority.
  self @5 :Bool; # It is the member that answers.
  role @6 :Text; # api, core or both.
  draining @7 :Bool; # Its data is moving to other members.
  tags @8 :List(ClusterMemberTags);
  addresses @9 :List(Text); # Multiaddrs of its swarm.
  urls @10 :List(ClusterMemberUrls); # Of its listeners, named as in addresses.json.
  version @11 :Text;
  joined @12 :Int64;
  lacks @13 :List(Text); # What it reports as unusable now: chain, contracts or disk.
  missingSources @14 :List(Text); # The data sets whose source this core member does not see.
}

struct ClusterMemberTags @0xf5aebfe51829c4c9 {
  name @0 :Text;
  value @1 :Text;
}

struct ClusterMemberUrls @0xd84c3afeda8dfadf {
  name @0 :Text;
  value @1 :Text;
}

struct ClusterMembersRecord @0xe53dd4963f31e77f {
  id @0 :Text;
  name @1 :Text;
  addresses @2 :List(Text);
  api @3 :Bool;
  core @4 :Bool;
  tags @5 :List(ClusterMembersRecordTags);
  draining @6 :Bool;
  urls @7 :List(ClusterMembersRecordUrls);
  software @8 :Text;
  joined @9 :Int64;
}

struct ClusterMembersRecordTags @0xed582a5b5c983da2 {
  name @0 :Text;
  value @1 :Text;
}

struct ClusterMembersRecordUrls @0xb386c442699fd70d {
  name @0 :Text;
  value @1 :Text;
}

struct ClusterMoveRequest @0xba14e979ecf92acc {
  contents @0 :List(Text); # Required. The ids of contents that have a local copy.
  member @1 :Text; # Required. The name or id of the member that gets a copy.
}

struct ClusterPeersResult @0x8f0721a9dfe36d5d {
  items @0 :List(ClusterMember);
  cluster @1 :Text; # The id of the cluster.
  leader @2 :Text; # Null while the member that answers knows of none.
  paymentsPaused @3 :Bool; # True from a recovery or an import until the operator resumes payments.
  revision @4 :UInt64; # How far the member that answers has applied the log.
}

struct ClusterPin @0x819c36dd8cad5d32 {
  cid @0 :Text;
  name @1 :Text;
  mode @2 :Text; # One of: recursive, direct.
  owner @3 :Text;
  replicationMin @4 :Int64; # -1 means every member.
  replicationMax @5 :Int64;
  allocations @6 :List(Text); # The members that should hold a copy.
  master @7 :Text; # The member that repairs and rebalances the pin.
  members @8 :List(Text); # The preferred members.
  blocks @9 :UInt64; # 0 until a member has the DAG.
  bytes @10 :UInt64;
  metadata @11 :List(ClusterPinMetadata);
  origins @12 :List(Text);
  from @13 :Text; # The pin that this one updates.
  created @14 :Int64;
  expires @15 :Int64; # 0 means never.
}

struct ClusterPinMetadata @0x9b7fe44ce3ac90af {
  name @0 :Text;
  value @1 :Text;
}

struct ClusterPinsAddRequest @0x98902ef6ead4b83c {
  cid @0 :Text; # Required. The root of the DAG.
  name @1 :Text; # A label for the pin.
  mode @2 :Text; # Pin the whole DAG (the default), or only this block. Direct is for the operator only. One of: recursive, direct.
  replication @3 :Int64; # The number of copies, or -1 for one on every member. The default is the node's.
  replicationMin @4 :Int64; # Repair starts when there are fewer copies.
  replicationMax @5 :Int64; # The number of copies to make.
  expires @6 :Int64; # Remove the pin at this time. In milliseconds since 1970.
  expiresIn @7 :UInt64; # Remove the pin after this time. In seconds.
  metadata @8 :List(ClusterPinsAddRequestMetadata); # Your own keys and values.
  members @9 :List(Text); # Names or ids of members that get a copy first.
  origins @10 :List(Text); # Where to ask first: multiaddrs that end in /p2p/ID, or URLs of trustless gateways.
  public @11 :Bool; # Serve the DAG to every peer once it is complete.
  from @12 :Text; # Take over the options and members of this pin, so that only the difference is fetched.
}

struct ClusterPinsAddRequestMetadata @0xb94a81897a0835cc {
  name @0 :Text;
  value @1 :Text;
}

struct ClusterPinsGetRequest @0x82f8ca1a32e57a50 {
  cid @0 :Text; # Required. The pinned CID.
  owner @1 :Text; # The pin belongs to this owner. Operator only.
}

struct ClusterPinsListRequest @0xd7a5ef3c9d98f3d0 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  at @2 :OptionalUInt64; # Read the state as it was at this revision.
}

struct ClusterPinsListResult @0xe864101fb0e23ebf {
  items @0 :List(ClusterPin);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ClusterPinsRemoveRequest @0xfff7d1c7d5eb5625 {
  cid @0 :Text; # Required. The pinned CID.
  owner @1 :Text; # The pin belongs to this owner. Operator only.
}

struct ClusterPolicyResult @0xe64c6a1f6827a67e {
  items @0 :List(PolicySetting);
  stored @1 :Bool; # False until every member has recorded its values.
}

struct ClusterRecoverRequest @0xb320d2e0b0605bcf {
  cid @0 :Text; # Required. The CID of a pin, a content or a piece.
}

struct ClusterRemoveRequest @0xd027a767cfabd44c {
  member @0 :Text; # The id or the name of the member.
  force @1 :Bool; # Remove it although it has the only verified copy of some data.
  dryRun @2 :Bool; # Check the member's copies, and remove nothing.
}

struct ClusterResumeRequest @0x83d4afcbb7e26f6d {
  abandonProviders @0 :Bool; # After a recovery without the chain, go on with the vaults alone. The copies at providers are no longer checked or renewed, their rent runs on until the deposit is used up, and what only they have stays lost to this node.
}

struct ClusterSetPolicyRequest @0xd60c6b19d8f66274 {
  name @0 :Text; # The setting, such as budget.
  value @1 :Text; # Required. As in a configuration file, such as 10FIL/30d.
}

struct ClusterStatus @0xb8c3d9f52c9ccfaf {
  cid @0 :Text;
  holders @1 :List(Text); # The members with a verified copy, without those that have failed.
  objects @2 :List(ReplicatedObject); # The pins and contents with this CID. A packed content is replicated as its pieces.
  revision @3 :UInt64;
}

struct ClusterStatusGetRequest @0xcb9d2f45a099a83d {
  cid @0 :Text; # Required. The CID of a pin, a content or a piece.
}

struct ClusterStatusListRequest @0xeabdc35a10f574e0 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  state @2 :List(Text); # Only objects in these states. One of: replicated, replicating, degraded, failed.
}

struct ClusterStatusListResult @0xcf0d2f74a818e55b {
  items @0 :List(ReplicatedObject);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ClusterTransferRequest @0xdf76bb630601daaf {
  member @0 :Text; # The id or the name of the new leader. The default is any voter that is up.
}

struct ClusterTransferResult @0xbd61dcd3b761e31c {
  leader @0 :Text;
  name @1 :Text;
}

struct ColdConfig @0xe98190527d304d7e {
  enabled @0 :Bool = true;
  repFactor @1 :UInt64 = 1;
  dealMinDuration @2 :Int64 = 518400; # In epochs.
  excludedMiners @3 :List(Text);
  trustedMiners @4 :List(Text);
  countryCodes @5 :List(Text);
  renew @6 :Bool;
  renewThreshold @7 :Int64; # In epochs.
  address @8 :Text;
  maxPrice @9 :Text;
  fastRetrieval @10 :Bool = true;
  dealStartOffset @11 :Int64 = 8640; # In epochs.
  verifiedDeal @12 :Bool;
  sharePiece @13 :Bool;
  dealTimeout @14 :Int64; # In epochs.
  acceptTimeout @15 :Int64; # In epochs.
  publishTimeout @16 :Int64; # In epochs.
  sealTimeout @17 :Int64; # In epochs.
  encryption @18 :Text; # One of: inherit, on, off.
  storage @19 :Text; # One of: inherit, market, warm.
}

struct Collection @0xe25f17b529caac13 {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  description @3 :Text;
  created @4 :Int64;
  entries @5 :UInt64;
  size @6 :UInt64;
  cid @7 :Text;
  committed @8 :Int64;
  encryption @9 :Text; # One of: inherit, on, off.
  storage @10 :Text; # One of: inherit, market, warm.
  versioning @11 :Text; # Whether replaced and deleted files are kept. One of: off, on, suspended.
  keepLast @12 :UInt64; # If this and the other `keep` fields are 0, every version is kept.
  keepHourly @13 :UInt64;
  keepDaily @14 :UInt64;
  keepWeekly @15 :UInt64;
  keepMonthly @16 :UInt64;
  keepYearly @17 :UInt64;
  keepWithin @18 :UInt64; # In seconds.
  copies @19 :UInt64; # 0 is the default.
  providers @20 :List(Text);
  excludeProviders @21 :List(Text);
  objectLock @22 :Bool;
  lockMode @23 :Text; # The retention of new versions. One of: none, governance, compliance.
  lockDays @24 :UInt64;
  lockYears @25 :UInt64;
  lifecycle @26 :List(LifecycleRule);
  tags @27 :List(Tag);
  oldVersions @28 :UInt64; # The number of old versions and delete markers.
  oldVersionsSize @29 :UInt64; # The sum of their sizes.
  keepWithinApplied @30 :UInt64; # No longer used.
  warning @31 :Text; # Set while versions are dated in the future.
  wouldRemove @32 :CollectionWouldRemove; # After a change with `dryRun`: what its rules would remove at once.
  expectEvery @33 :Text; # How often data is expected: a duration, `never` or `auto`.
  backup @34 :BackupSource; # Set if it is a backup, whose next run undoes other changes.
  access @35 :Text; # `read` or `write` if another owner has granted it to the caller.
}

struct CollectionEntriesRecord @0x83c2825cb3d48880 {
  collection @0 :Text;
  path @1 :Text;
  content @2 :Text;
  cid @3 :Text;
  size @4 :UInt64;
  etag @5 :Text;
  modified @6 :Int64;
  ownsContent @7 :Bool;
  headers @8 :List(CollectionEntriesRecordHeaders);
}

struct CollectionEntriesRecordHeaders @0xf176db3bd0320b2d {
  name @0 :Text;
  value @1 :Text;
}

struct CollectionEntry @0xf7a740a421375b9a {
  path @0 :Text; # The whole path. That of a folder ends with `/`.
  type @1 :Text; # One of: file, folder.
  size @2 :UInt64;
  cid @3 :Text;
  content @4 :Text;
  etag @5 :Text;
  modified @6 :Int64;
  ownsContent @7 :Bool; # Removing the entry removes the content, unless another entry has it.
  metadata @8 :List(CollectionEntryMetadata);
  verdict @9 :Text; # The verdict of the file's content.
  offloaded @10 :Bool; # Only providers have the file.
  files @11 :UInt64; # The number of files below a folder, in a listing with `totals`.
  mtime @12 :Text; # The file's own modification time, in seconds since 1970.
  mode @13 :OptionalUInt64; # The file's permission bits.
  symlink @14 :Bool; # The bytes are the target of a symbolic link.
  version @15 :Text; # The id of this version. It is `null` for one that was written without versions.
  latest @16 :Bool; # This is the newest version of its path.
  deleteMarker @17 :Bool; # This version records a deletion, and has no content.
  replaced @18 :Int64; # When a newer version took its place; 0 for the newest.
  lockMode @19 :Text; # One of: none, governance, compliance.
  lockedUntil @20 :Int64;
  legalHold @21 :Bool;
  tags @22 :List(Tag);
  asOf @23 :OptionalInt64; # With `verdict`: the time of the chain's newest head; 0 if unknown.
  keptUntil @24 :OptionalInt64; # With `verdict`: when providers would no longer have it; 0 if none has.
  replacedEpoch @25 :OptionalInt64; # The chain's epoch at `replaced`, if the node knew it.
  needsSource @26 :Bool; # With `verdict`: the file can get its copies only if it is stored again.
  chunker @27 :Text; # The `--chunker` with which `weir cid` gives `cid`, unless that is the default.
  writer @28 :Text; # The user who has written this version with a grant.
  warning @29 :Text; # After a write: the next run of a backup will undo it.
}

struct CollectionEntryMetadata @0x8c5921844260066c {
  name @0 :Text;
  value @1 :Text;
}

struct CollectionPath @0xbdc2d4d9eaac2d44 {
  collection @0 :Text; # The id of the collection.
  name @1 :Text; # The name of the collection.
  path @2 :Text;
}

struct CollectionTotals @0xb07fa607fc0cad0a {
  count @0 :UInt64;
  owners @1 :UInt64;
  size @2 :UInt64; # Of their current files.
}

struct CollectionWithVerdict @0xf79f4d77e032d77d {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  description @3 :Text;
  created @4 :Int64;
  entries @5 :UInt64;
  size @6 :UInt64;
  cid @7 :Text;
  committed @8 :Int64;
  verdict @9 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  problem @10 :Problem; # Why the data cannot become safe.
  encryption @11 :Text; # One of: inherit, on, off.
  storage @12 :Text; # One of: inherit, market, warm.
  versioning @13 :Text; # Whether replaced and deleted files are kept. One of: off, on, suspended.
  keepLast @14 :UInt64; # If this and the other `keep` fields are 0, every version is kept.
  keepHourly @15 :UInt64;
  keepDaily @16 :UInt64;
  keepWeekly @17 :UInt64;
  keepMonthly @18 :UInt64;
  keepYearly @19 :UInt64;
  keepWithin @20 :UInt64; # In seconds.
  copies @21 :UInt64; # 0 is the default.
  providers @22 :List(Text);
  excludeProviders @23 :List(Text);
  objectLock @24 :Bool;
  lockMode @25 :Text; # The retention of new versions. One of: none, governance, compliance.
  lockDays @26 :UInt64;
  lockYears @27 :UInt64;
  lifecycle @28 :List(LifecycleRule);
  tags @29 :List(Tag);
  oldVersions @30 :UInt64; # The number of old versions and delete markers.
  oldVersionsSize @31 :UInt64; # The sum of their sizes.
  keepWithinApplied @32 :UInt64; # No longer used.
  warning @33 :Text; # Set while versions are dated in the future.
  asOf @34 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @35 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  lastCompleteRun @36 :SyncRun;
  incompleteRun @37 :SyncRun; # The newest run that is not complete, unless a later one of its folder is.
  files @38 :UInt64; # The entries that are not folders.
  runs @39 :RunSafety;
  expectEvery @40 :Text; # How often data is expected: a duration, `never` or `auto`.
  backup @41 :BackupSource; # Set if it is a backup, whose next run undoes other changes.
  access @42 :Text; # `read` or `write` if another owner has granted it to the caller.
}

struct CollectionWouldRemove @0xb48a26c3314dc8e6 {
  versions @0 :UInt64; # The number of old versions and delete markers that were removed.
  size @1 :UInt64; # The sum of their sizes.
  expired @2 :UInt64; # The number of current files that lifecycle rules deleted.
  next @3 :Int64; # When the rules will remove more; 0 if they will not.
  held @4 :UInt64; # The number of versions that are due and held back. They go when the reason has ended.
  heldBecause @5 :Text; # The path of the first of them, and the reason.
}

struct CollectionsAcknowledgeRequest @0xd7efbaa4d1b1b132 {
  id @0 :Text; # The id or the name of the collection.
}

struct CollectionsBeginRunRequest @0xf8543053fe13a29b {
  id @0 :Text; # The id or the name of the collection.
  host @1 :Text; # The name of the machine that has the source.
  source @2 :Text; # The absolute path of the folder that is read.
  folder @3 :Text; # The folder of the collection that is written. The default is its top.
  deletes @4 :Bool; # Whether it deletes the files that its source lacks.
  attributes @5 :Text; # The mode, owner and extended attributes of the source folder itself.
  key @6 :Text; # A random text. A repeated request with the same key returns the same run, and shows it as running.
  mountPoints @7 :List(Text); # The mount points below the source, as relative paths that end with a slash.
}

struct CollectionsChangeRequest @0x857003583fb6ddc2 {
  id @0 :Text; # The id or the name of the collection.
  name @1 :Text; # The new name.
  description @2 :Text; # The new description.
  encryption @3 :Text; # Whether providers get the files encrypted that are uploaded from now on. One of: inherit, on, off.
  storage @4 :Text; # The kind of the copies of the files that are uploaded from now on. One of: inherit, market, warm.
  versions @5 :OptionalBool; # Keep replaced and deleted files. False suspends this, and the kept versions stay.
  keepLast @6 :OptionalUInt64; # Keep the newest N versions of each path.
  keepHourly @7 :OptionalUInt64; # Keep the state at the end of each of the last N hours.
  keepDaily @8 :OptionalUInt64; # Keep the state at the end of each of the last N days.
  keepWeekly @9 :OptionalUInt64; # Keep the state at the end of each of the last N weeks.
  keepMonthly @10 :OptionalUInt64; # Keep the state at the end of each of the last N months.
  keepYearly @11 :OptionalUInt64; # Keep the state at the end of each of the last N years.
  keepWithin @12 :OptionalUInt64; # Keep every version for this long after it was replaced, such as 30d. In seconds.
  copies @13 :OptionalUInt64; # The number of copies of the files that are uploaded into it. 0 is the default.
  providers @14 :List(Text); # Store new uploads only with these providers.
  excludeProviders @15 :List(Text); # Never store new uploads with these providers.
  objectLock @16 :Bool; # Allow locks on versions. This turns versions on, and cannot be undone.
  lockMode @17 :Text; # Lock every new version in this mode. One of: none, governance, compliance.
  lockDays @18 :UInt64; # How many days that lock lasts.
  lockYears @19 :UInt64; # How many years that lock lasts.
  lifecycle @20 :List(LifecycleRule); # Rules that delete files by their age. They replace the earlier rules.
  tags @21 :List(Tag); # Tags of the collection. They replace the earlier tags.
  dryRun @22 :Bool; # Change nothing, and count the versions that the new rules would remove.
  expectEvery @23 :Text; # How often data is expected, such as 7d. A longer silence is serious. `never` expects none, and `auto` goes by the last days.
}

struct CollectionsCheckDeletionRequest @0x87e091ed867a7fb6 {
  id @0 :Text; # The id or the name of the collection.
  host @1 :Text; # The name of the machine that has the source.
  source @2 :Text; # The absolute path of the folder that is read.
  folder @3 :Text; # The folder of the collection that is written. The default is its top.
  deleting @4 :UInt64; # The number of files that the run would delete.
  existing @5 :UInt64; # The number of files that the folder has before the run.
}

struct CollectionsCommitRequest @0xb9d51ba85fa8cc81 {
  id @0 :Text; # The id or the name of the collection.
}

struct CollectionsCreateRequest @0xa2f9285cc1b4a1c8 {
  name @0 :Text; # Required. The name of the collection. S3 clients see it as a bucket of this name.
  description @1 :Text; # What the collection is for.
  allowDuplicateName @2 :Bool; # Create it even if the name is taken. Only its id will find it.
  encryption @3 :Text; # Whether providers get its files encrypted. The default is the node's setting. One of: inherit, on, off.
  storage @4 :Text; # The kind of its files' copies. The default is the node's setting. One of: inherit, market, warm.
  versions @5 :OptionalBool; # Keep replaced and deleted files. False suspends this, and the kept versions stay.
  keepLast @6 :OptionalUInt64; # Keep the newest N versions of each path.
  keepHourly @7 :OptionalUInt64; # Keep the state at the end of each of the last N hours.
  keepDaily @8 :OptionalUInt64; # Keep the state at the end of each of the last N days.
  keepWeekly @9 :OptionalUInt64; # Keep the state at the end of each of the last N weeks.
  keepMonthly @10 :OptionalUInt64; # Keep the state at the end of each of the last N months.
  keepYearly @11 :OptionalUInt64; # Keep the state at the end of each of the last N years.
  keepWithin @12 :OptionalUInt64; # Keep every version for this long after it was replaced, such as 30d. In seconds.
  copies @13 :OptionalUInt64; # The number of copies of the files that are uploaded into it. 0 is the default.
  providers @14 :List(Text); # Store new uploads only with these providers.
  excludeProviders @15 :List(Text); # Never store new uploads with these providers.
  objectLock @16 :Bool; # Allow locks on versions. This turns versions on, and cannot be undone.
  lockMode @17 :Text; # Lock every new version in this mode. One of: none, governance, compliance.
  lockDays @18 :UInt64; # How many days that lock lasts.
  lockYears @19 :UInt64; # How many years that lock lasts.
  lifecycle @20 :List(LifecycleRule); # Rules that delete files by their age. They replace the earlier rules.
  tags @21 :List(Tag); # Tags of the collection. They replace the earlier tags.
  expectEvery @22 :Text; # How often data is expected, such as 7d. A longer silence is serious. `never` expects none, and `auto` goes by the last days.
}

struct CollectionsEndRunRequest @0xf0edda713646235a {
  id @0 :Text; # The id or the name of the collection.
  run @1 :UInt64; # Required. The number of the run.
  files @2 :UInt64; # The number of new and changed files.
  bytes @3 :UInt64; # The bytes that were sent.
  unchanged @4 :UInt64; # The number of files whose bytes were stored already.
  deleted @5 :UInt64; # The number of files that were deleted.
  failed @6 :UInt64; # The number of paths that could not be stored.
  failures @7 :List(RunFailure); # The first ten of those paths. Only the newest 100 runs keep them.
  problem @8 :Text; # Why the run stopped early, if it did.
  mountPoints @9 :List(Text); # After a whole walk: all folders below the source that are or may be mount points.
  notes @10 :List(Text); # Up to 32 sentences on what it left out or found busy. Only the newest 100 runs keep them.
  busy @11 :UInt64; # The number of files that were rewritten while they were read, and are stored as read.
  reachedEnd @12 :OptionalBool; # It walked its whole source and tried every file. By default, true if nothing failed.
  isBackup @13 :Bool; # It is a run of a backup.
  mountedFolders @14 :List(Text); # The first 16 folders with stored files that it left out as mount points.
  deletedExcluded @15 :UInt64; # The number of the deleted files that are excluded.
  allowsDeletions @16 :Bool; # Whatever it has deleted or overwritten is meant, and raises no warning.
}

struct CollectionsGetRequest @0xaac9f335c75eace3 {
  id @0 :Text; # The id or the name of the collection.
}

struct CollectionsGrantRequest @0xea7d45d720fcce1b {
  id @0 :Text; # The id or the name of the collection.
  user @1 :Text; # The name of the user who has the access.
  access @2 :Text; # Required. `write` has the rights of an append-only key, and needs versions. One of: read, write.
}

struct CollectionsGrantsRequest @0xbb8edd2e788b2e0e {
  id @0 :Text; # The id or the name of the collection.
}

struct CollectionsGrantsResult @0xcc20598524e4622d {
  items @0 :List(Grant);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct CollectionsLastRunsRequest @0x9ea2a29e2b8d67ab {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Only runs that wrote to this path or below it.
}

struct CollectionsLastRunsResult @0xc478452bba604dab {
  lastCompleteRun @0 :SyncRun;
  incompleteRun @1 :SyncRun; # The newest run that is not complete, unless a later one of its folder is.
  running @2 :Bool; # An unfinished run is that of a running job, or has reported in the last 15 seconds.
}

struct CollectionsListRequest @0xe9468d848d95bc0f {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  owner @2 :Text; # List this owner's collections. A user gets her own, and those that this owner has granted to her.
  allOwners @3 :Bool; # List the collections of all owners, by id. Operator only.
}

struct CollectionsListResult @0xc9da5b5badf19362 {
  items @0 :List(CollectionWithVerdict);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct CollectionsMomentRequest @0xbaab740c48db771a {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Only this path and those below it.
  moment @2 :Text; # From an earlier response. Without it, the response only names the present moment.
}

struct CollectionsMountPointsRequest @0x9678f7d27cebfd49 {
  id @0 :Text; # The id or the name of the collection.
  host @1 :Text; # The name of the machine that has the source.
  source @2 :Text; # The absolute path of the folder that is read.
  folder @3 :Text; # The folder of the collection that is written. The default is its top.
}

struct CollectionsOffloadRequest @0xce6ac37acb6b7ace {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # A folder or a file. The default is the whole collection.
  asOf @2 :OptionalInt64; # Read the collection as it was at this time. In milliseconds since 1970.
  after @3 :Text; # The `next` of the previous response.
  force @4 :Bool; # Skip the retrieval check.
  dryRun @5 :Bool; # Only report what would be offloaded.
}

struct CollectionsPruneRequest @0x8d21afd8e78fa95c {
  id @0 :Text; # The id or the name of the collection.
  dryRun @1 :Bool; # Only count what would be removed.
}

struct CollectionsPruneResult @0xb9a06fb3ff6312e1 {
  versions @0 :UInt64; # The number of old versions and delete markers that were removed.
  size @1 :UInt64; # The sum of their sizes.
  expired @2 :UInt64; # The number of current files that lifecycle rules deleted.
  next @3 :Int64; # When the rules will remove more; 0 if they will not.
  held @4 :UInt64; # The number of versions that are due and held back. They go when the reason has ended.
  heldBecause @5 :Text; # The path of the first of them, and the reason.
}

struct CollectionsRecord @0xa03fb7a2a01da5e3 {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  description @3 :Text;
  created @4 :Int64;
  entries @5 :UInt64;
  size @6 :UInt64;
  cid @7 :Text;
  committed @8 :Int64;
  encryption @9 :Text; # One of: inherit, on, off.
  storage @10 :Text; # One of: inherit, market, warm.
}

struct CollectionsRemoveRequest @0x97ad056435db71c6 {
  id @0 :Text; # The id or the name of the collection.
  force @1 :Bool; # Remove its entries and old versions first, and the contents that were uploaded into it.
  keepContents @2 :Bool; # Remove no content.
  bypassGovernance @3 :Bool; # Also remove versions that are locked in governance mode.
}

struct CollectionsRestoreRequest @0x8321d30541e50c83 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # A folder or a file. The default is the whole collection.
  asOf @2 :OptionalInt64; # Read the collection as it was at this time. In milliseconds since 1970.
  after @3 :Text; # The `next` of the previous response.
}

struct CollectionsRevokeRequest @0xb454f0b0f95850b5 {
  id @0 :Text; # The id or the name of the collection.
  user @1 :Text; # The name of the user who has the access.
}

struct CollectionsRunAdditionsRequest @0xdc0e5ec9762dd6f2 {
  id @0 :Text; # The id or the name of the collection.
}

struct CollectionsRunsRequest @0xf50edf08b896a1a8 {
  id @0 :Text; # The id or the name of the collection.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
}

struct CollectionsRunsResult @0xe0bbdedf0622b12a {
  items @0 :List(SyncRun);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct CollectionsSafeRunRequest @0xdfe35f781a8f3f96 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Only this path and those below it.
}

struct CollectionsSetDocumentRequest @0x8129f41f09af7971 {
  id @0 :Text; # The id or the name of the collection.
  name @1 :Text; # Required. The name of the setting, such as `cors`.
  text @2 :Text; # Its value. An empty text removes it.
}

struct CollectionsSettingsRequest @0xd363b2ca75055647 {
  id @0 :Text; # The id or the name of the collection.
}

struct Conditions @0xb9d2a568f13eaa94 {
  items @0 :List(Attention); # One for each id, the most urgent first. At most 1,000.
  serious @1 :UInt64; # The number of those that are serious and not muted.
}

struct ConditionsMuteRequest @0xe91d2968f2753da2 {
  condition @0 :Text; # Required. Its id, or its code if only one condition has that.
  for @1 :Int64; # How long. The default is until it affects more than it does now. In seconds.
}

struct ConditionsUnmuteRequest @0x95bf314571967bf2 {
  condition @0 :Text; # Required. Its id, or its code if only one condition has that.
}

struct Content @0xf2eef15283df9d76 {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  cid @3 :Text;
  size @4 :UInt64;
  dagSize @5 :UInt64;
  blocks @6 :UInt64;
  files @7 :UInt64;
  state @8 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  copies @9 :UInt64 = 6;
  local @10 :Bool = true;
  bucket @11 :Text;
  bucketName @12 :Text;
  createdAt @13 :Int64 = -1;
  created @14 :Int64;
  problem @15 :Problem;
  failingSince @16 :Int64 = -1;
  mayBeDropped @17 :Bool;
  life @18 :List(ContentLife);
  use @19 :Text; # One of: promise, stage.
  unverified @20 :Bool;
  lost @21 :Bool;
  atRisk @22 :Bool;
  providers @23 :List(Text);
  excludeProviders @24 :List(Text);
  allowPadding @25 :Bool;
  verdict @26 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  encryption @27 :Text; # One of: inherit, on, off.
  storage @28 :Text; # One of: inherit, market, warm.
  ipfsIndexing @29 :Bool;
  asOf @30 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @31 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
}

struct ContentEncryption @0xdbf8ac7ed1af7e69 {
  encrypted @0 :Bool; # Whether it is in encrypted pieces, or will be by the present settings.
  plainDeals @1 :UInt64; # The deals in which the owner stores the same CID without encryption.
  plainUntil @2 :Int64 = -1; # The epoch at which the last of them ends.
}

struct ContentLife @0xf1bffcc56c695eaa {
  state @0 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  at @1 :Int64;
  time @2 :Int64;
}

struct ContentWithDeals @0xdf477917d5398be1 {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  cid @3 :Text;
  size @4 :UInt64;
  dagSize @5 :UInt64;
  blocks @6 :UInt64;
  files @7 :UInt64;
  state @8 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  copies @9 :UInt64 = 6;
  local @10 :Bool = true;
  bucket @11 :Text;
  bucketName @12 :Text;
  createdAt @13 :Int64 = -1;
  created @14 :Int64;
  problem @15 :Problem;
  failingSince @16 :Int64 = -1;
  mayBeDropped @17 :Bool;
  life @18 :List(ContentWithDealsLife);
  use @19 :Text; # One of: promise, stage.
  unverified @20 :Bool;
  lost @21 :Bool;
  atRisk @22 :Bool;
  providers @23 :List(Text);
  excludeProviders @24 :List(Text);
  allowPadding @25 :Bool;
  deals @26 :List(DealBrief);
  pieces @27 :List(Text);
  verdict @28 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  encryption @29 :Text; # One of: inherit, on, off.
  storage @30 :Text; # One of: inherit, market, warm.
  ipfsIndexing @31 :Bool;
  paths @32 :List(CollectionPath); # Its current paths in collections.
  asOf @33 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @34 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
}

struct ContentWithDealsLife @0xc4c54a3bf4847292 {
  state @0 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  at @1 :Int64;
  time @2 :Int64;
}

struct ContentWithPlacements @0xf2bdd7be2d3ea875 {
  id @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  cid @3 :Text;
  size @4 :UInt64;
  dagSize @5 :UInt64;
  blocks @6 :UInt64;
  files @7 :UInt64;
  state @8 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  copies @9 :UInt64 = 6;
  local @10 :Bool = true;
  bucket @11 :Text;
  bucketName @12 :Text;
  createdAt @13 :Int64 = -1;
  created @14 :Int64;
  problem @15 :Problem;
  failingSince @16 :Int64 = -1;
  mayBeDropped @17 :Bool;
  life @18 :List(ContentWithPlacementsLife);
  use @19 :Text; # One of: promise, stage.
  unverified @20 :Bool;
  lost @21 :Bool;
  atRisk @22 :Bool;
  providers @23 :List(Text);
  excludeProviders @24 :List(Text);
  allowPadding @25 :Bool;
  encryption @26 :Text; # One of: inherit, on, off.
  storage @27 :Text; # One of: inherit, market, warm.
  ipfsIndexing @28 :Bool;
  deals @29 :List(DealBrief);
  pieces @30 :List(Text);
  verdict @31 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @32 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @33 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  paths @34 :List(CollectionPath); # Its current paths in collections.
  placements @35 :List(Placement);
  oldVersions @36 :List(OldVersionPath); # The old versions in collections that have it.
  vaultCopies @37 :List(CopyDescription); # The vaults' files of its pieces. Only the operator sees them.
}

struct ContentWithPlacementsLife @0xbaa33dbd9084115f {
  state @0 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  at @1 :Int64;
  time @2 :Int64;
}

struct ContentsChangeRequest @0x93890d493d4334d1 {
  id @0 :Text; # Content id.
  name @1 :Text; # The new name.
  copies @2 :OptionalUInt64; # The number of copies to keep with providers.
}

struct ContentsCheckRequest @0xc77dc6b4d9b12674 {
  id @0 :Text; # Content id.
  piece @1 :Text; # The CID of one of its pieces.
}

struct ContentsCopyRequest @0xecfad768b85aa783 {
  id @0 :Text; # Content id.
  provider @1 :Text; # Required. The provider that gets the copy.
}

struct ContentsEncryptionRequest @0xd49782859c3c175a {
  id @0 :Text; # Content id.
}

struct ContentsExplainRequest @0xcb9bd7032609ef86 {
  id @0 :Text; # Content id.
  at @1 :OptionalUInt64; # Read the state as it was at this revision.
}

struct ContentsGetRequest @0xfdd6964de50671ad {
  id @0 :Text; # Content id.
  at @1 :OptionalUInt64; # Read the state as it was at this revision.
}

struct ContentsListRequest @0xc56ac2ee9bebad03 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  at @2 :OptionalUInt64; # Read the state as it was at this revision.
  state @3 :Text; # Only contents in this state. One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  bucket @4 :Text; # Only contents of the bucket with this id.
  cid @5 :Text; # Only contents with this root CID.
  id @6 :List(Text); # Only the contents with these ids.
  q @7 :Text; # Only contents whose name or path in a collection contains this text, or whose CID starts with it.
  removed @8 :Bool; # Include removed contents.
  standalone @9 :Bool; # Leave out the contents that are part of a collection or a data set.
  sort @10 :Text; # Newest first, largest first, or by name. The default is by id. One of: created, size, name.
}

struct ContentsListResult @0xe74fe3ab19cda1d3 {
  items @0 :List(ContentWithDeals);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ContentsOffloadRequest @0x933833c1014b907b {
  id @0 :Text; # Content id.
  force @1 :Bool; # Skip the retrieval check.
}

struct ContentsProveRequest @0xd66f1bcefe7882e4 {
  id @0 :Text; # Content id.
}

struct ContentsProveResult @0xee030b6b590254cf {
  content @0 :Text;
  proofs @1 :List(Proof);
}

struct ContentsReclaimRequest @0x93a768253fd9bb07 {
  bytes @0 :UInt64; # Required. Stop when this much is offloaded. In bytes.
  owners @1 :List(Text); # Only contents of these owners.
  dryRun @2 :Bool; # Only report what would be offloaded.
}

struct ContentsReclaimResult @0xd167a7ca63284df6 {
  contents @0 :List(Content); # The contents that were offloaded, as they were before.
  bytes @1 :UInt64; # The size of their DAGs.
  candidates @2 :UInt64; # The number of contents that could be offloaded, up to 10,000.
  problem @3 :Problem; # Why it stopped early.
}

struct ContentsReencryptRequest @0x831b0c27bc15a524 {
  names @0 :List(Text); # Ids or CIDs of contents, and ids of collections.
  all @1 :Bool; # Select all your contents, except those that were added without encryption on purpose.
  yes @2 :Bool; # Encrypt the next batch. Without this, nothing changes.
}

struct ContentsRemoveRequest @0xd0e202cb4956b142 {
  id @0 :Text; # Content id.
}

struct ContentsRestoreRequest @0xc42a31d89f9aa106 {
  id @0 :Text; # Content id.
}

struct Copy @0xd5ca4071a2d71a9e {
  member @0 :Text;
  name @1 :Text; # Of the member.
  state @2 :Text; # A queued copy may be on its way already. One of: queued, held, failed, releasing.
  allocated @3 :Bool; # False for a copy that is deleted once enough others exist.
  responsive @4 :Bool;
  problem @5 :Problem; # Why the last fetch failed.
  attempts @6 :UInt64;
  changed @7 :Int64;
}

struct CopyDescription @0xd310acf2ff3414e0 {
  kind @0 :Text; # One of: market, warm, vault.
  size @1 :UInt64; # The bytes that are paid for, or that a vault's file has.
  attoAmount @2 :Text; # The price in 10^-18 of `unit`, for each `period`.
  unit @3 :Text; # FIL or USDFC; empty for a vault.
  period @4 :Text; # `term` or `month`; empty for a vault.
  priceText @5 :Text; # The price with its unit and period.
  term @6 :Int64; # In epochs; 0 for a copy that stays until it is removed.
  termText @7 :Text;
  removal @8 :Text; # A sentence on what a removal of the data does to such copies.
  outlastsRemoval @9 :Bool; # It stays for a time after the data is removed.
  holder @10 :Text; # The provider's address, or the vault's name.
  piece @11 :Text;
  state @12 :Text; # A copy in doubt may not count. The age of its checks and proofs is left out. One of: pending, sound, in-doubt, ended.
  doubts @13 :Text; # What is wrong with it, besides a failed read or retrieval check.
  start @14 :Int64 = -1; # -1 for a vault, for a copy that has failed, and until a warm one is on chain.
  end @15 :Int64 = -1; # -1 while it has none.
}

struct CopyTerms @0xcf36d77a74aa9648 {
  kind @0 :Text; # One of: market, warm, vault.
  size @1 :UInt64; # The bytes that are paid for, or that a vault's file has.
  attoAmount @2 :Text; # The price in 10^-18 of `unit`, for each `period`.
  unit @3 :Text; # FIL or USDFC; empty for a vault.
  period @4 :Text; # `term` or `month`; empty for a vault.
  priceText @5 :Text; # The price with its unit and period.
  term @6 :Int64; # In epochs; 0 for a copy that stays until it is removed.
  termText @7 :Text;
  removal @8 :Text; # A sentence on what a removal of the data does to such copies.
  outlastsRemoval @9 :Bool; # It stays for a time after the data is removed.
}

struct CostResult @0x9693d90e66f4d120 {
  cost @0 :Text; # The contents' share of the price of their current deals, in attoFIL.
  rent @1 :Text; # Their share of the rent of warm copies, in attoUSDFC per month.
}

struct CreatedApiKey @0xe156139a76dbf3d4 {
  id @0 :Text;
  label @1 :Text;
  level @2 :Text; # One of: read, upload, user, admin, append.
  session @3 :Bool; # The key was made by a login.
  created @4 :Int64;
  expires @5 :Int64; # 0 is never.
  lastUse @6 :Int64; # To the minute; 0 is never.
  user @7 :Text;
  token @8 :Text;
  maker @9 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
}

struct CreatedShare @0xa2f706dbf24b7482 {
  id @0 :Text;
  owner @1 :Text;
  collection @2 :Text;
  path @3 :Text;
  created @4 :Int64;
  expires @5 :Int64;
  url @6 :Text; # The path of the link on this listener.
  maker @7 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
}

struct CreatedUser @0xe7500abf0eed87d7 {
  name @0 :Text;
  admin @1 :Bool;
  created @2 :Int64;
  quota @3 :UInt64; # In bytes; 0 is no limit.
  disabled @4 :Bool;
  deleting @5 :Bool; # The user's data is being removed.
  hasPassword @6 :Bool;
  address @7 :Text;
  budget @8 :CreatedUserBudget; # What the node may pay for the user's market deals, in attoFIL, if that is limited.
  token @9 :Text; # The user's first API key.
  maxCopies @10 :UInt64; # Of each content; 0 is no limit.
  maxLock @11 :UInt64; # The longest retention, in seconds; 0 is the default of 400 days.
  lockModes @12 :List(Text); # The locks that the user may set.
  storageKinds @13 :List(Text); # The kinds of storage that the user may use.
  endedKeys @14 :List(IssuedKey); # What the user issued for others, and has ended or is suspended.
  warmBudget @15 :CreatedUserWarmBudget; # The same for the rent and fees of warm storage, in attoUSDFC for 30 days.
  budgetWarning @16 :Text; # The budgets leave nothing for the storage in use, or do not limit it.
  tokenExpires @17 :Int64; # When that key expires; 0 is never.
  operatorCredentials @18 :List(OperatorCredential); # If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
}

struct CreatedUserBudget @0xa69588e583d3e542 {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct CreatedUserWarmBudget @0xef9258bd14664977 {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct DagLink @0xe2062ff70c3cdf44 {
  name @0 :Text; # In DAG-CBOR and DAG-JSON, the path to the link inside the node.
  cid @1 :Text;
  size @2 :OptionalUInt64; # Bytes of the DAG below the link, as a DAG-PB node states them.
}

struct DagNode @0x98a9522e2ec16a24 {
  cid @0 :Text;
  codec @1 :Text;
  size @2 :UInt64; # Bytes of the block.
  kind @3 :Text; # `node` is anything that is not UnixFS. One of: file, directory, shard, symlink, raw, node.
  fileSize @4 :OptionalUInt64;
  target @5 :Text; # What a symbolic link points to.
  value @6 :Text; # A CBOR or JSON node as DAG-JSON text, at most 64 KiB of it.
  truncated @7 :Bool; # `value` is incomplete.
  linkCount @8 :UInt64;
  links @9 :List(DagLink);
}

struct DagNodeRequest @0xfd5ef521d2086069 {
  cid @0 :Text; # Required. The CID of any block that you can read.
  path @1 :Text; # A path below it.
  offset @2 :UInt64; # The number of links to skip.
  limit @3 :UInt64 = 100; # The most links to return. The default is 100.
}

struct DamagedFile @0x8c737a613b7916b4 {
  file @0 :Text; # The path in the data folder.
  message @1 :Text;
  remedy @2 :Text;
}

struct DataReduction @0xf1a55896ca2f24b9 {
  enabled @0 :Bool; # Whether new encrypted warm pieces get it.
  sizes @1 :WarmSizes; # Only for the operator.
}

struct DataReductionSetRequest @0xbde0a773b438683e {
  enabled @0 :Bool; # Required. Whether new encrypted warm pieces get it.
}

struct Dataset @0x81a4965d92a91e38 {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text;
  path @3 :Text;
  dealSize @4 :UInt64;
  minSize @5 :UInt64;
  maxSize @6 :UInt64;
  skipUnreadable @7 :Bool;
  public @8 :Bool;
  created @9 :Int64;
  state @10 :Text; # One of: active, paused, failed, completed, removed.
  problem @11 :Problem;
  scan @12 :UInt64 = 1; # 1, and one more for each rescan.
  scanned @13 :Bool; # Whether the scan is complete, so that the totals are final.
  generations @14 :UInt64; # CARs planned.
  generated @15 :UInt64; # CARs written.
  files @16 :UInt64;
  bytes @17 :UInt64;
  bytesGenerated @18 :UInt64;
  skipped @19 :UInt64; # Paths that the current scan left out.
  index @20 :Text; # The root of the index; empty until the first preparation completes.
}

struct DatasetDefaults @0xd7fb160e1f179e14 {
  storage @0 :Text; # The kind of copies that the data set would get. One of: inherit, market, warm.
  dealSize @1 :UInt64;
  fitDealSize @2 :Bool; # No longer used.
  warning @3 :Text; # Why some of its CARs could get no copy.
}

struct DatasetDetails @0xf0e817bb4c3bc642 {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text;
  path @3 :Text;
  dealSize @4 :UInt64;
  minSize @5 :UInt64;
  maxSize @6 :UInt64;
  skipUnreadable @7 :Bool;
  public @8 :Bool;
  created @9 :Int64;
  state @10 :Text; # One of: active, paused, failed, completed, removed.
  problem @11 :Problem;
  scan @12 :UInt64 = 1; # 1, and one more for each rescan.
  scanned @13 :Bool; # Whether the scan is complete, so that the totals are final.
  generations @14 :UInt64; # CARs planned.
  generated @15 :UInt64; # CARs written.
  files @16 :UInt64;
  bytes @17 :UInt64;
  bytesGenerated @18 :UInt64;
  skipped @19 :UInt64; # Paths that the current scan left out.
  index @20 :Text; # The root of the index; empty until the first preparation completes.
  verdict @21 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  noStore @22 :Bool;
  ipns @23 :Text; # The IPNS name of a public data set's index.
  publicationProblem @24 :Text; # Why exporting a CAR or publishing the index fails.
  indexCars @25 :List(DatasetDetailsIndexCars);
  preserveMode @26 :Bool;
  preserveMtime @27 :Bool;
  pieceSize @28 :UInt64; # Smaller pieces are padded to this size; 0 if none was chosen.
  earlierIndexes @29 :List(Text); # The indexes that rescans have replaced, oldest first. Empty during a scan.
  sourceMissing @30 :Bool; # The source folder is gone or empty.
  encryption @31 :Text; # With `on`, providers and exports get only ciphertext. One of: inherit, on, off.
  asOf @32 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @33 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  risk @34 :Problem; # Why it is at risk or lost. `problem` is that of the preparation.
  pieceLists @35 :List(Text); # The paths of the piece lists that the pieces listener serves to anyone.
  waiting @36 :WaitingChanges; # The small changes that a rescan job has collected. No provider has them yet.
  storage @37 :Text; # The kind of copies that it has, or that a replication would make. One of: inherit, market, warm.
  exclude @38 :List(Text); # The patterns of the paths that its scans leave out.
  deleteExcluded @39 :Bool;
  ignoreCtime @40 :Bool;
  safeScan @41 :SafeScan; # The newest scan whose index and CARs are all safe.
  prunedCars @42 :UInt64; # CARs that it no longer needs, and that are not given up yet.
}

struct DatasetDetailsIndexCars @0x8efc46efb832826d {
  dataCid @0 :Text;
  pieceCid @1 :Text;
  pieceSize @2 :UInt64;
  carSize @3 :UInt64;
}

struct DatasetEntry @0xa7b93c0e53e1085b {
  path @0 :Text;
  type @1 :Text; # One of: file, dir, symlink.
  size @2 :UInt64; # Of a folder: all files below it.
  target @3 :Text; # Of a symbolic link.
  mode @4 :OptionalUInt64; # The permission bits, if the data set preserves them.
  mtime @5 :OptionalInt64; # The modification time in Unix seconds, if the data set preserves it.
  mtimeNanos @6 :OptionalUInt64;
  verdict @7 :Text; # With `verdicts`: that of its CARs, and of an index that has it. One of: safe, in-progress, unprotected, at-risk, lost.
  contents @8 :List(Text); # With `verdicts`: those CARs and that index.
}

struct DatasetEntryDetails @0xb76a03b8a2a3846e {
  path @0 :Text;
  type @1 :Text; # One of: file, dir, symlink.
  size @2 :UInt64; # Of a folder: all files below it.
  target @3 :Text; # Of a symbolic link.
  mode @4 :OptionalUInt64; # The permission bits, if the data set preserves them.
  mtime @5 :OptionalInt64; # The modification time in Unix seconds, if the data set preserves it.
  mtimeNanos @6 :OptionalUInt64;
  dataset @7 :Text; # The data set's name.
  sources @8 :List(DatasetEntryDetailsSources);
  verdict @9 :Text; # With `verdicts`: that of its CARs, and of an index that has it. One of: safe, in-progress, unprotected, at-risk, lost.
  contents @10 :List(Text); # With `verdicts`: those CARs and that index.
}

struct DatasetEntryDetailsSources @0x9fe6d676cc094527 {
  cid @0 :Text; # The root of a CAR.
  selector @1 :Text; # The UnixFS path below that root.
  offset @2 :UInt64;
  length @3 :UInt64;
  node @4 :Text; # The CID of this part of a file.
}

struct DatasetOptionsRecord @0xc68b1d46f79960ca {
  dataset @0 :Text;
  preserveMode @1 :Bool;
  preserveMtime @2 :Bool;
  pieceSize @3 :UInt64;
  encryption @4 :Text; # One of: inherit, on, off.
  storage @5 :Text; # One of: inherit, market, warm.
  exclude @6 :List(Text);
  deleteExcluded @7 :Bool;
  ignoreCtime @8 :Bool;
}

struct DatasetPublicationsRecord @0x827389a50f096976 {
  dataset @0 :Text;
  noStore @1 :Bool;
  ipnsName @2 :Text;
  announced @3 :Text;
  problem @4 :Problem;
}

struct DatasetWithVerdict @0xcdb1a596cdbe6918 {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text;
  path @3 :Text;
  dealSize @4 :UInt64;
  minSize @5 :UInt64;
  maxSize @6 :UInt64;
  skipUnreadable @7 :Bool;
  public @8 :Bool;
  created @9 :Int64;
  state @10 :Text; # One of: active, paused, failed, completed, removed.
  problem @11 :Problem;
  scan @12 :UInt64 = 1; # 1, and one more for each rescan.
  scanned @13 :Bool; # Whether the scan is complete, so that the totals are final.
  generations @14 :UInt64; # CARs planned.
  generated @15 :UInt64; # CARs written.
  files @16 :UInt64;
  bytes @17 :UInt64;
  bytesGenerated @18 :UInt64;
  skipped @19 :UInt64; # Paths that the current scan left out.
  index @20 :Text; # The root of the index; empty until the first preparation completes.
  verdict @21 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @22 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @23 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  risk @24 :Problem; # Why it is at risk or lost. `problem` is that of the preparation.
}

struct DatasetsCarRequest @0x9d3342182f7f4019 {
  id @0 :Text; # The data set's name or id.
  cid @1 :Text; # The CAR's data CID or piece CID.
  pad @2 :Bool; # With 1, a CAR of at most half its piece is followed by zeros, as providers require.
}

struct DatasetsChangeRequest @0xfcd0b1bcb6e8d87a {
  id @0 :Text; # The data set's name or id.
  state @1 :Text; # Required. Pause, or resume after a pause or a failure. One of: active, paused.
  skipUnreadable @2 :Bool; # From now on, leave out paths that cannot be read.
}

struct DatasetsCreateRequest @0xa2b60aa30e370aaa {
  name @0 :Text; # Required. A unique name.
  path @1 :Text; # Required. A folder under a --reference-root of the node, or s3://BUCKET/PREFIX.
  dealSize @2 :UInt64; # The largest piece, a power of two. The default is `pieceSize`, or 32GiB. In warm storage it is the largest that the providers take. In bytes.
  minSize @3 :UInt64; # A CAR is closed at this size. The default is 60 % of the deal size. In bytes.
  maxSize @4 :UInt64; # No CAR is larger. The default is 90 % of the deal size. In bytes.
  skipUnreadable @5 :Bool; # Leave out paths that cannot be read, instead of stopping.
  public @6 :Bool; # Announce the data set, and let anyone download its files and their names.
  noStore @7 :Bool; # Keep no CARs. Generate each again from the source when it is needed.
  preserveMode @8 :Bool; # Keep the permissions of files and folders in the index. The default is true.
  preserveMtime @9 :Bool; # Keep their modification times in the index.
  pieceSize @10 :UInt64; # Pad smaller pieces to this size, a power of two up to the deal size. In bytes.
  owner @11 :Text; # The user who gets the data set. The default is the caller.
  encryption @12 :Text; # Whether providers and exports get only ciphertext. The default is the node's setting, unless the data set is public. One of: inherit, on, off.
  storage @13 :Text; # The kind of its copies. The default is the node's setting. One of: inherit, market, warm.
  exclude @14 :List(Text); # Leave out the paths that match these patterns, also in rescans.
  ignoreCtime @15 :Bool; # Let rescans take a file with the same size and mtime as unchanged.
}

struct DatasetsDefaultsGetRequest @0xaa7dfde6a95f6a9a {
  owner @0 :Text; # Who would own the data set.
  storage @1 :Text; # As for starting the preparation. One of: inherit, market, warm.
  dealSize @2 :UInt64; # As for starting the preparation. In bytes.
  minSize @3 :UInt64; # As for starting the preparation. In bytes.
  maxSize @4 :UInt64; # As for starting the preparation. In bytes.
  pieceSize @5 :UInt64; # As for starting the preparation. In bytes.
}

struct DatasetsDefaultsSetRequest @0xf1818f81d2c17344 {
  fitDealSize @0 :Bool; # No longer used.
}

struct DatasetsDownloadRequest @0xf2b0954a38f03a79 {
  id @0 :Text; # The data set's name or id.
  path @1 :Text; # A path inside the data set. The default is its root.
  provider @2 :Text; # Read only from this provider. The default is the local CAR, else any provider.
  offset @3 :UInt64; # Begin at this byte. A Range header counts from here. In bytes.
  length @4 :OptionalUInt64; # Send at most this many bytes. In bytes.
  from @5 :Text; # Read only from this source. One of: local, provider.
}

struct DatasetsEntryRequest @0xd8bfc4ff0cf053b1 {
  id @0 :Text; # The data set's name or id.
  path @1 :Text; # A path inside the data set. The default is its root.
  verdicts @2 :Bool; # Judge whether the file or link is safe.
}

struct DatasetsFilesRequest @0xaf060cc32dc52698 {
  id @0 :Text; # The data set's name or id.
  path @1 :Text; # A path inside the data set. The default is its root.
  q @2 :Text; # Search below the path: a pattern such as *.fits or 2024/*, or a text that the path contains.
  recursive @3 :Bool; # Include the entries of all folders below. A search always does.
  limit @4 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @5 :Text; # The value of `next` from the previous page.
  verdicts @6 :Bool; # Judge whether each file and link is safe.
}

struct DatasetsFilesResult @0x80a754ee0e241a0c {
  items @0 :List(DatasetEntry);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct DatasetsFlushRequest @0xa7d29ec7e2c0a12a {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsGenerationsFilesRequest @0xfc6764b19bbadbe4 {
  id @0 :Text; # The data set's name or id.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
  index @3 :UInt64; # The number of the CAR.
}

struct DatasetsGenerationsFilesResult @0x95fc4069110e52b6 {
  items @0 :List(DatasetsGenerationsFilesResultItems);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct DatasetsGenerationsFilesResultItems @0x8308b2ff3fe66d30 {
  path @0 :Text;
  size @1 :UInt64; # Of the whole file.
  start @2 :UInt64;
  end @3 :UInt64; # The byte after the last one in this CAR.
  cid @4 :Text; # Of this part; empty until the CAR is generated.
}

struct DatasetsGenerationsRequest @0xa17fe8a326964fb5 {
  id @0 :Text; # The data set's name or id.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
}

struct DatasetsGenerationsResult @0xbbdf1d4dbc773f81 {
  items @0 :List(Generation);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct DatasetsGetRequest @0xf785e4d319636284 {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsListRequest @0xc3adde379d77367f {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct DatasetsListResult @0xc7f19617c7596f8b {
  items @0 :List(DatasetWithVerdict);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct DatasetsMoveRequest @0x8d01dac2ab6a443e {
  id @0 :Text; # The data set's name or id.
  path @1 :Text; # Required. The new place: a folder under a --reference-root of the node, or s3://BUCKET/PREFIX.
}

struct DatasetsPieceListGetRequest @0x803f70b72cf7cc75 {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsPieceListServeRequest @0x982f80547f6106e8 {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsPieceListWithdrawRequest @0xf1d710ecf5c2068a {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsPruneRequest @0xfdd0a4bde3505bd1 {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsRecord @0xb06ce17998a74610 {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text;
  path @3 :Text;
  dealSize @4 :UInt64;
  minSize @5 :UInt64;
  maxSize @6 :UInt64;
  skipUnreadable @7 :Bool;
  public @8 :Bool;
  created @9 :Int64;
  state @10 :Text; # One of: active, paused, failed, completed, removed.
  problem @11 :Problem;
  scan @12 :UInt64;
  scanned @13 :Bool;
  generations @14 :UInt64;
  generated @15 :UInt64;
  files @16 :UInt64;
  bytes @17 :UInt64;
  bytesGenerated @18 :UInt64;
  skipped @19 :UInt64;
  index @20 :Text;
}

struct DatasetsRemoveRequest @0x9a116118bdbe7d18 {
  id @0 :Text; # The data set's name or id.
}

struct DatasetsRescanRequest @0xd55b380c4b48e4d3 {
  id @0 :Text; # The data set's name or id.
  forgetLost @1 :Bool; # Give up the CARs that are neither intact on the node nor with a provider. Their files leave the index unless the source still has them.
  delete @2 :Bool; # Drop the paths that the source no longer has from the new index. Their CARs stay.
  allowEmpty @3 :Bool; # Let `delete` mirror a folder that has no files left.
  exclude @4 :List(Text); # From now on, leave out the paths that match these patterns. They replace the saved ones.
  deleteExcluded @5 :OptionalBool; # From now on, let `delete` also drop the paths that are excluded.
  ignoreCtime @6 :OptionalBool; # From now on, take a file with the same size and mtime as unchanged.
}

struct DatasetsS3SourceDownloadRequest @0xc09562acd6a324dc {
  source @0 :Text; # Required. s3://BUCKET or s3://BUCKET/PREFIX.
  path @1 :Text; # Below the source, escaped as in a data set.
  size @2 :UInt64; # Required. From the listing.
  version @3 :Int64; # From the listing. The download fails if the object has changed since.
}

struct DatasetsS3SourceListRequest @0xa23ce088006fee7a {
  source @0 :Text; # Required. s3://BUCKET or s3://BUCKET/PREFIX.
  path @1 :Text; # Below the source, escaped as in a data set.
}

struct DatasetsSkippedRequest @0x862884223b02a1dd {
  id @0 :Text; # The data set's name or id.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
}

struct DatasetsSkippedResult @0x83c6d734e0297118 {
  items @0 :List(DatasetsSkippedResultItems);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct DatasetsSkippedResultItems @0xa591246e8783873c {
  path @0 :Text;
  reason @1 :Text;
}

struct DatasetsWorkersResult @0xbbe6b2e1dd155645 {
  items @0 :List(PreparationWorker);
}

struct Deal @0xa03581f1644c4ad0 {
  uuid @0 :Text;
  piece @1 :Text;
  paddedSize @2 :UInt64;
  client @3 :Text;
  provider @4 :Text;
  label @5 :Text;
  verified @6 :Bool;
  start @7 :Int64 = -1;
  end @8 :Int64 = -1;
  pricePerEpoch @9 :Text;
  providerCollateral @10 :Text;
  clientCollateral @11 :Text;
  state @12 :Text; # One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  proposal @13 :Text;
  id @14 :UInt64;
  publishMessage @15 :Text;
  sector @16 :UInt64;
  sectorStart @17 :Int64 = -1;
  createdAt @18 :Int64 = -1;
  created @19 :Int64;
  problem @20 :Problem;
  replaces @21 :Text;
  attempts @22 :UInt64;
  life @23 :List(DealLife);
  content @24 :Text;
  round @25 :Text;
  keepUnsealed @26 :Bool = true;
  imported @27 :Bool;
  replaceable @28 :Bool;
  checkedAt @29 :Int64 = -1;
  checkProblem @30 :Problem;
  checkFailingSince @31 :Int64 = -1;
  checkFailedFor @32 :Int64;
  faultySince @33 :Int64 = -1;
  sameOperatorAs @34 :Text;
  alert @35 :Problem;
  writtenOff @36 :Bool;
  writtenOffAt @37 :Int64 = -1;
  bytesServed @38 :UInt64;
  transferStalled @39 :Bool;
  fateUnknown @40 :Bool;
  kind @41 :Text; # One of: market, warm.
  warm @42 :WarmCopy;
  checkEndedAt @43 :Int64 = -1;
  failuresBeforeCheck @44 :UInt64;
  missingSince @45 :Int64 = -1;
  copy @46 :CopyDescription; # Its price, term and state, in the form that all kinds of copies share.
}

struct DealBrief @0xba91960e9990666f {
  uuid @0 :Text;
  provider @1 :Text;
  id @2 :UInt64;
  state @3 :Text; # One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  piece @4 :Text;
  start @5 :Int64 = -1;
  end @6 :Int64 = -1;
  replaces @7 :Text;
  problem @8 :Problem;
  check @9 :Text; # The result of the last retrieval check. One of: unchecked, passed, failed.
  checkedAt @10 :Int64 = -1;
  checkProblem @11 :Problem;
  faultySince @12 :Int64 = -1;
  sameOperatorAs @13 :Text;
  writtenOff @14 :Bool; # The deal is active on chain but does not count as a copy.
  alert @15 :Problem;
  keepUnsealed @16 :Bool = true;
  bytesServed @17 :UInt64;
  fateUnknown @18 :Bool;
  kind @19 :Text; # One of: market, warm.
  warm @20 :WarmCopy;
  copy @21 :CopyDescription; # Its price, term and state, in the form that all kinds of copies share.
}

struct DealLife @0x98b5f52a8e21efbf {
  state @0 :Text; # One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  at @1 :Int64;
  time @2 :Int64;
}

struct DealRecord @0x913fc193e8addae4 {
  uuid @0 :Text;
  piece @1 :Text;
  paddedSize @2 :UInt64;
  client @3 :Text;
  provider @4 :Text;
  label @5 :Text;
  verified @6 :Bool;
  start @7 :Int64 = -1;
  end @8 :Int64 = -1;
  pricePerEpoch @9 :Text;
  providerCollateral @10 :Text;
  clientCollateral @11 :Text;
  state @12 :Text; # One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  proposal @13 :Text;
  id @14 :UInt64;
  publishMessage @15 :Text;
  sector @16 :UInt64;
  sectorStart @17 :Int64 = -1;
  createdAt @18 :Int64 = -1;
  created @19 :Int64;
  problem @20 :Problem;
  replaces @21 :Text;
  attempts @22 :UInt64;
  life @23 :List(DealRecordLife);
  content @24 :Text;
  round @25 :Text;
  keepUnsealed @26 :Bool = true;
  imported @27 :Bool;
  replaceable @28 :Bool;
  checkedAt @29 :Int64 = -1;
  checkProblem @30 :Problem;
  checkFailingSince @31 :Int64 = -1;
  checkFailedFor @32 :Int64;
  faultySince @33 :Int64 = -1;
  sameOperatorAs @34 :Text;
  alert @35 :Problem;
  writtenOff @36 :Bool;
  writtenOffAt @37 :Int64 = -1;
  bytesServed @38 :UInt64;
  transferStalled @39 :Bool;
  fateUnknown @40 :Bool;
  kind @41 :Text; # One of: market, warm.
  warm @42 :WarmCopy;
  instance @43 :Text;
  cid @44 :Text;
  updated @45 :Int64; # When the record last changed.
  checkEndedAt @46 :Int64 = -1;
  failuresBeforeCheck @47 :UInt64;
  missingSince @48 :Int64 = -1;
  copy @49 :CopyDescription; # Its price, term and state, in the form that all kinds of copies share.
}

struct DealRecordLife @0xd81f901d673fed52 {
  state @0 :Text; # One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  at @1 :Int64;
  time @2 :Int64;
}

struct DealsGetRequest @0xb02a09cd11e9d8a4 {
  uuid @0 :Text; # Deal UUID.
  at @1 :OptionalUInt64; # Read the state as it was at this revision.
}

struct DealsListRequest @0x912edc066670f047 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  at @2 :OptionalUInt64; # Read the state as it was at this revision.
  state @3 :Text; # Only deals in this state. One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  provider @4 :Text; # Only deals with this provider.
  piece @5 :Text; # Only deals of this piece, all on one page.
}

struct DealsListResult @0xd431e886a2c5b4f2 {
  items @0 :List(Deal);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct DealsMakingRequest @0xcdbf59aeb100c79b {
  enabled @0 :Bool = true; # Required. Whether new deals are made.
}

struct DealsMakingResult @0xc30041a41cfd6f0c {
  enabled @0 :Bool = true; # Required. Whether new deals are made.
}

struct DealsProposeRequest @0xd6f9c2a68b639c0a {
  provider @0 :Text; # Required. The provider's id, such as f01234.
  pieceCid @1 :Text; # Required. The piece.
  pieceSize @2 :UInt64; # Its padded size. Required unless it is a CAR of this node. In bytes.
  dataCid @3 :Text; # The CAR's root. Required unless it is a CAR of this node.
  url @4 :Text; # Where the provider downloads the CAR. The default is this node, if it has the CAR.
  carSize @5 :UInt64; # The size of the file at `url`. For the operator, the node asks that server. In bytes.
  offline @6 :Bool; # The provider gets the CAR in another way.
  wallet @7 :Text; # The address that pays. The default is the node's, or that of the FFS instance.
  keyPath @8 :Text; # A file on the node's machine with the wallet's key, which is imported. Operator only.
  verified @9 :Bool; # Make a verified deal with the wallet's DataCap.
  duration @10 :Int64; # The default is 519d. In epochs.
  startDelay @11 :Int64; # The time for transfer and sealing. The default is 3d. In epochs.
  encryption @12 :Text; # On a node that encrypts, `off` is required to send data that is not encrypted. One of: inherit, on, off.
}

struct DealsRefreshRequest @0xcf0611341803f0cd {
  uuid @0 :Text; # Only this deal. The default is all that have not ended.
}

struct DealsResolveRequest @0x94b835d6d7a467cc {
  uuid @0 :Text; # Deal UUID.
  dealId @1 :OptionalUInt64; # The deal's id on chain, if it was published.
  replace @2 :Bool; # The deal is not on chain: fail it, so that it is replaced.
}

struct DenylistsImportRequest @0x8a686d6fd5377d64 {
  name @0 :Text; # Required. Letters, digits, - and _. A list with this name is replaced.
  data @1 :Data; # Required. The list in the compact denylist format, or a part of it.
  offset @2 :UInt64; # The size of the parts before this one.
  more @3 :Bool; # Another part follows. The list is in force after its last part.
}

struct DenylistsImportResult @0xb911c16faa1ad0e8 {
  rules @0 :UInt64;
  badLines @1 :UInt64; # Lines that are no rule, and were skipped.
  problems @2 :List(Text); # What is wrong with the first 20 of them.
}

struct DoctorResult @0xaf378dc947df1ead {
  ok @0 :Bool = true; # No check failed.
  checks @1 :List(DoctorResultChecks);
}

struct DoctorResultChecks @0xaf20f20bf27d0bfa {
  name @0 :Text;
  status @1 :Text; # One of: ok, warning, failed, skipped.
  detail @2 :Text;
  fix @3 :Text;
}

struct DueRemoval @0x983bdb89655d41b6 {
  collection @0 :Text;
  name @1 :Text;
  owner @2 :Text;
  versions @3 :UInt64; # The number of old versions and delete markers that its rules remove.
  size @4 :UInt64; # The sum of their sizes.
  expired @5 :UInt64; # The number of current files that its lifecycle rules delete.
  held @6 :UInt64; # The number of further versions that are due, and wait for evidence such as a retrieval check.
}

struct DueRemovals @0xdc67e33bce925dd0 {
  items @0 :List(DueRemoval); # One for each collection from which something is removed.
}

struct EncryptionExportRequest @0xcaa01ca9607242e2 {
  yes @0 :Bool; # Confirms that the secret may be shown.
}

struct EncryptionSettings @0xe00b3e40b1e965d8 {
  encrypt @0 :Bool; # Whether data without a choice of its own is encrypted.
  available @1 :Bool = true; # Always true.
}

struct EntriesBatchRequest @0x9fd29a4d6be63697 {
  id @0 :Text; # The id or the name of the collection.
  overwrite @1 :Bool; # Replace the entries at the paths.
}

struct EntriesBatchResult @0x918697bbbb58e446 {
  items @0 :List(EntriesBatchResultItems); # One for each file of the request, in the same order.
}

struct EntriesBatchResultItems @0xf2dc1166a4146ea7 {
  code @0 :Text; # The error that an upload of this file alone would get. It is `none` if the file is stored.
  message @1 :Text;
  content @2 :Text;
  cid @3 :Text;
  etag @4 :Text;
  version @5 :Text;
}

struct EntriesChangeRequest @0x8a248bafbba2f363 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  version @2 :Text; # The id of a version. The default is the current one.
  tags @3 :List(Tag); # Tags that replace the earlier ones.
  lockMode @4 :Text; # The mode of its retention. `none` removes the retention. One of: none, governance, compliance.
  lockedUntil @5 :Int64; # When the retention ends. In milliseconds since 1970.
  legalHold @6 :OptionalBool; # Forbid its removal until the hold is lifted.
  bypassGovernance @7 :Bool; # Shorten or change a retention in governance mode.
}

struct EntriesCopyOneRequest @0xb82351165d3200aa {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  source @2 :Text; # Required. The path of the entry to copy.
  sourceCollection @3 :Text; # The collection that `source` is in. The default is the same one.
  sourceEtag @4 :Text; # Copy only if the source has this ETag.
  ifEtag @5 :Text; # Copy only if the entry at `path` has this ETag, or with `*` any.
  ifAbsent @6 :Bool; # Copy only if there is no entry at `path`.
  replaceMetadata @7 :Bool; # Give the copy the metadata of this request instead of the source's.
  contentType @8 :Text; # The media type that S3 clients get.
  mtime @9 :Text; # The file's modification time in seconds since 1970, kept as `x-amz-meta-mtime`.
  mode @10 :OptionalUInt64; # The file's permission bits, kept in `x-amz-meta-mode`.
  symlink @11 :Bool; # The bytes are the target of a symbolic link.
  sourceVersion @12 :Text; # The version of `source` to copy. The default is the current one.
  changeStamp @13 :Text; # The file's change time and inode, kept as `x-amz-meta-weir-change`.
  attributes @14 :Text; # The file's owner and extended attributes, kept as `x-amz-meta-weir-attributes`.
}

struct EntriesCopyRequest @0x9952c09e48f2ff89 {
  id @0 :Text; # The id or the name of the collection.
  from @1 :Text; # The path of an entry, or with `recursive` of a folder.
  to @2 :Text; # The new path. An entry keeps its name when this is empty or ends with `/`.
  into @3 :Text; # The collection that `to` is in. The default is the same one.
  recursive @4 :Bool; # Treat both paths as folders.
  overwrite @5 :Bool; # Replace entries at the new paths.
}

struct EntriesCopyResult @0xe07f4c405f0f51ce {
  entries @0 :UInt64; # The number of entries that were changed.
}

struct EntriesDownloadRequest @0xffbd949845ca84fc {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  version @2 :Text; # The id of a version. The default is the current one.
  asOf @3 :OptionalInt64; # Read the collection as it was at this time. In milliseconds since 1970.
}

struct EntriesFindRequest @0xb2a2312b8dbe4798 {
  id @0 :Text; # The id or the name of the collection.
  q @1 :Text; # Required. A text that the path contains, or a pattern such as *.jpg or 2024/*. Case is ignored.
  path @2 :Text; # The folder to search. The default is the whole collection.
  limit @3 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @4 :Text; # The value of `next` from the previous page.
}

struct EntriesFindResult @0xb1aac8b4e5a9aed0 {
  items @0 :List(FoundPath);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct EntriesForgetRequest @0xc877793a9e57a220 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The file or folder.
  content @2 :Text; # Remove only the versions of this one file that have this content.
  dryRun @3 :Bool; # Only count what would be removed.
}

struct EntriesGetRequest @0xe39f9b2640b09697 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  version @2 :Text; # The id of a version. The default is the current one.
  asOf @3 :OptionalInt64; # Read the collection as it was at this time. In milliseconds since 1970.
}

struct EntriesLinkManyRequest @0xab364a2184278b25 {
  id @0 :Text; # The id or the name of the collection.
  entries @1 :List(EntriesLinkManyRequestEntries); # Required. The entries to create.
  overwrite @2 :Bool; # Replace entries at the paths.
}

struct EntriesLinkManyRequestEntries @0x8cd47744f893b030 {
  path @0 :Text; # The path in the collection.
  content @1 :Text; # The id of a content of the collection's owner.
}

struct EntriesLinkManyResult @0xb1df6a0460e951a8 {
  entries @0 :UInt64; # The number of entries that were changed.
}

struct EntriesLinkRequest @0xc4f554180fa3312d {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  content @2 :Text; # Required. The id of a content of the collection's owner.
  overwrite @3 :Bool; # Replace an entry at the path.
}

struct EntriesListRequest @0xacd260354cfd5ebd {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # The folder to list. The default is the top of the collection.
  recursive @2 :Bool; # List every entry below the folder instead of its files and subfolders.
  q @3 :Text; # Only paths that contain this text, in any case.
  limit @4 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @5 :Text; # The value of `next` from the previous page.
  asOf @6 :OptionalInt64; # Read the collection as it was at this time. In milliseconds since 1970.
  totals @7 :Bool; # Give each subfolder its size, number of files and verdict. This reads all files below it.
}

struct EntriesListResult @0xac93f4a7158b305c {
  items @0 :List(CollectionEntry);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct EntriesMoveRequest @0x8937536ef7691fa2 {
  id @0 :Text; # The id or the name of the collection.
  from @1 :Text; # The path of an entry, or with `recursive` of a folder.
  to @2 :Text; # The new path. An entry keeps its name when this is empty or ends with `/`.
  into @3 :Text; # The collection that `to` is in. The default is the same one.
  recursive @4 :Bool; # Treat both paths as folders.
  overwrite @5 :Bool; # Replace entries at the new paths.
}

struct EntriesMoveResult @0x9214b6f491c9954b {
  entries @0 :UInt64; # The number of entries that were changed.
}

struct EntriesPutManyRequest @0xe097e09004b26706 {
  id @0 :Text; # The id or the name of the collection.
  files @1 :List(EntriesPutManyRequestFiles); # The files, which are stored in this order.
  data @2 :Data; # The bytes of the files, one after another: at most 2 MiB.
  overwrite @3 :Bool; # Replace the entries at the paths.
}

struct EntriesPutManyRequestFiles @0xcf11af3c64d0eb2b {
  path @0 :Text; # The path in the collection.
  size @1 :UInt64; # The number of its bytes, at most 128 KiB.
  contentType @2 :Text; # The media type that S3 clients get.
  mtime @3 :Text; # The file's modification time in seconds since 1970, kept as `x-amz-meta-mtime`.
  mode @4 :OptionalUInt64; # The file's permission bits, kept in `x-amz-meta-mode`.
  symlink @5 :Bool; # The bytes are the target of a symbolic link.
  changeStamp @6 :Text; # The file's change time and inode, kept as `x-amz-meta-weir-change`.
  attributes @7 :Text; # The file's owner and extended attributes, kept as `x-amz-meta-weir-attributes`.
}

struct EntriesPutManyResult @0xe1df83d7f9100c84 {
  items @0 :List(EntriesPutManyResultItems); # One for each file of the request, in the same order.
}

struct EntriesPutManyResultItems @0xeede46041cd30371 {
  code @0 :Text; # The error that an upload of this file alone would get. It is `none` if the file is stored.
  message @1 :Text;
  content @2 :Text;
  cid @3 :Text;
  etag @4 :Text;
  version @5 :Text;
}

struct EntriesPutRequest @0xdb04768f65b9bac1 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  contentType @2 :Text; # The media type that S3 clients get.
  mtime @3 :Text; # The file's modification time in seconds since 1970, kept as `x-amz-meta-mtime`.
  overwrite @4 :Bool; # Replace an entry at the path.
  mode @5 :OptionalUInt64; # The file's permission bits, kept in `x-amz-meta-mode`.
  symlink @6 :Bool; # The bytes are the target of a symbolic link.
  displace @7 :Bool; # Delete a file where the path needs a folder, and a folder of the path's own name.
  changeStamp @8 :Text; # The file's change time and inode, kept as `x-amz-meta-weir-change`.
  attributes @9 :Text; # The file's owner and extended attributes, kept as `x-amz-meta-weir-attributes`.
}

struct EntriesRemoveManyRequest @0x8ee58d83dbf6f58a {
  id @0 :Text; # The id or the name of the collection.
  entries @1 :List(EntriesRemoveManyRequestEntries); # Required. The entries to remove.
  bypassGovernance @2 :Bool; # Also remove versions that are locked in governance mode.
}

struct EntriesRemoveManyRequestEntries @0xb05efdc393685ff4 {
  path @0 :Text; # The path in the collection.
  etag @1 :Text; # Remove the entry only if it has this ETag.
  version @2 :Text; # Remove this version for good.
}

struct EntriesRemoveManyResult @0x9e00c4b9c284af45 {
  items @0 :List(EntriesRemoveManyResultItems); # One for each entry of the request, in the same order.
}

struct EntriesRemoveManyResultItems @0xd3961c9d8c4c923e {
  path @0 :Text;
  code @1 :Text; # Why the entry stays. It is `none` if the entry is gone.
  message @2 :Text;
  version @3 :Text; # The version that was removed, or the delete marker that was added.
  deleteMarker @4 :Bool; # `version` is a delete marker.
}

struct EntriesRemoveRequest @0xb4545ae46eb26c6d {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # The path of an entry, or with `recursive` of a folder.
  content @2 :Text; # Instead of a path: remove every entry that has this content.
  recursive @3 :Bool; # Remove every entry below the folder.
  all @4 :Bool; # Instead of a path: remove every entry of the collection.
  keepContents @5 :Bool; # Keep the contents that were uploaded into the collection.
}

struct EntriesRemoveResult @0x84452b45bee4b7e6 {
  entries @0 :UInt64; # The number of entries that were changed.
}

struct EntriesRemoveVersionRequest @0x95278b7d7d9e525b {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  version @2 :Text; # Required. The id of a version or of a delete marker.
  bypassGovernance @3 :Bool; # Remove it despite a retention in governance mode.
}

struct EntriesRevertRequest @0xdb459e1e612a7003 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # The folder. The default is the whole collection.
  asOf @2 :OptionalInt64; # Restore the files of this time. Without it, each deleted file gets its last version back. In milliseconds since 1970.
  deleteNewer @3 :Bool; # With `asOf`: delete the files that have no kept version of that time.
}

struct EntriesRevertResult @0xa62109e1cdbe0c90 {
  restored @0 :UInt64; # The number of entries that got an earlier version back.
  deleted @1 :UInt64;
}

struct EntriesSummaryRequest @0xdc28d59f7e347620 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # The folder. The default is the whole collection.
  asOf @2 :OptionalInt64; # Read the collection as it was at this time. In milliseconds since 1970.
}

struct EntriesUsageRequest @0xf7d086a66d471665 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # The folder or file. The default is the whole collection.
  limit @2 :UInt64 = 10; # The number of folders and of files to list. The default is 10.
}

struct EntriesVersionsRequest @0xbe70678a79e8f0b3 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # The folder to list. The default is the top of the collection.
  exact @2 :Bool; # The path is that of one file.
  recursive @3 :Bool; # List every version below the folder instead of its files and subfolders.
  latest @4 :Bool; # List only the newest version of each path, which is a delete marker for a deleted file.
  q @5 :Text; # Only paths that contain this text, in any case.
  limit @6 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @7 :Text; # The value of `next` from the previous page.
}

struct EntriesVersionsResult @0x873d15e1c45f0c30 {
  items @0 :List(CollectionEntry);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct Entry @0x80d390d3d301d7d7 {
  name @0 :Text;
  type @1 :Text; # One of: file, dir, symlink.
  size @2 :UInt64;
  cid @3 :Text;
  encodedName @4 :Text; # The percent-encoded name, when it is not valid UTF-8.
  unixfs @5 :OptionalBool; # False for an IPLD node that is not UnixFS.
  mode @6 :OptionalUInt64;
  mtime @7 :FileTime;
}

struct ErrCause @0xf6973e4d80b38197 {
  code @0 :Text;
  message @1 :Text;
  value @2 :Text;
  limit @3 :Text;
}

struct Estimate @0xfbb8b693403a5e94 {
  size @0 :UInt64;
  duration @1 :Int64; # Of the deals, in epochs.
  budget @2 :EstimateBudget; # The node's or the caller's, whichever has less left.
  copies @3 :UInt64;
  pieces @4 :UInt64;
  paddedSize @5 :UInt64;
  padding @6 :UInt64;
  paddingPercent @7 :UInt64;
  uploadBytes @8 :UInt64;
  cost @9 :Text; # In attoFIL, without gas.
  needsApproval @10 :Bool;
  providers @11 :List(EstimateProviders);
  problem @12 :Problem;
  warm @13 :WarmEstimate; # What the warm copies cost. `cost` and `budget` do not include them.
  cheaper @14 :CheaperStorage; # The other kind of storage, if it costs less over `duration` at `filPrice`.
  terms @15 :List(CopyTerms); # For each kind of copy that it gets: the size and the price of all those copies together.
}

struct EstimateBudget @0xfe2e40251b204cc8 {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct EstimateProviders @0x9b365a9b1d521d44 {
  id @0 :Text;
  price @1 :Text;
  cost @2 :Text;
}

struct EstimateRequest @0xa809a0c96155faad {
  size @0 :OptionalUInt64; # Estimate for this much data. In bytes.
  files @1 :UInt64 = 1; # The number of files in that data.
  cid @2 :Text; # Estimate for the stored content with this CID.
  bucket @3 :Text; # Estimate for closing the bucket with this id now.
  copies @4 :OptionalUInt64; # The number of copies.
  providers @5 :Text; # Use only these providers, separated by commas.
  excludeProviders @6 :Text; # Never use these providers, separated by commas.
  encryption @7 :Text; # Estimate for encrypted or for plain pieces. The default follows the settings. One of: inherit, on, off.
  storage @8 :Text; # Estimate for this kind of copies. The default follows the settings. One of: inherit, market, warm.
  fileSizes @9 :Text; # How `size` divides into files: up to 512 pairs BYTES:COUNT, separated by commas. The default is equal files.
  dataset @10 :Text; # Estimate for replicating the CARs of the data set with this id or name.
  filPrice @11 :Text; # The price of one FIL, to compare the two kinds of storage. The default is 1USDFC.
}

struct Event @0xe4de22ed17fa27e4 {
  kind @0 :Text;
  subject @1 :Text;
  owner @2 :Text;
  fields @3 :List(EventFields);
}

struct EventFields @0xdaa67e0400cb82ef {
  name @0 :Text;
  value @1 :Text;
}

struct EventsListRequest @0xbd9f0476eb6114f5 {
  from @0 :OptionalUInt64; # Start after this revision. The default is the oldest that is kept.
  limit @1 :UInt64 = 100; # Maximum number of transactions. The default is 100.
  kind @2 :List(Text); # Only these events (job.done), groups of events (job), or `alerts`.
  subject @3 :Text; # Only events about the object with this id.
  instance @4 :Text; # Only events that concern this FFS instance, its deals or its addresses.
}

struct EventsListResult @0x8f6914cc519a1acc {
  items @0 :List(Transaction);
  next @1 :OptionalUInt64; # Pass this as `from` to get the next page. Null on the last page.
  oldest @2 :UInt64;
  revision @3 :UInt64;
}

struct Explanation @0xc2b90622755379cf {
  id @0 :Text;
  state @1 :Text; # One of: stored, in_bucket, packed, proposed, published, active, degraded, failed, removed.
  safe @2 :Bool; # Every copy is active, final and sound.
  verdict @3 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @4 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @5 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  sentences @6 :List(Text);
  next @7 :ExplanationNext;
  rejections @8 :List(Rejection); # Why providers were not selected.
  deals @9 :List(DealBrief);
  waitReason @10 :Text; # Why the content waits for more data before it is packed; empty if it does not.
  transfers @11 :Transfers; # What the node has left to send to providers. Only for the operator.
}

struct ExplanationNext @0xe59ce6a460706aa4 {
  what @0 :Text;
  when @1 :Text; # The latest time, in RFC 3339; empty when it is not known.
  atEpoch @2 :Int64 = -1;
}

struct ExportedIdentities @0x826dfa6082b4d4b4 {
  identities @0 :List(ExportedIdentitiesIdentities); # That of the present seed, and then those of the seeds that it has replaced.
}

struct ExportedIdentitiesIdentities @0xfd2b24a708799aec {
  seed @0 :Text; # The id of the seed that it derives from.
  identity @1 :Text; # As `age -i` reads it.
}

struct Fetch @0x9d23bc22b40cfe54 {
  id @0 :Text; # With `asContent`, also the id of the content.
  owner @1 :Text;
  cid @2 :Text;
  name @3 :Text;
  mode @4 :Text; # One of: recursive, direct.
  origins @5 :List(Text);
  public @6 :Bool;
  asContent @7 :Bool;
  state @8 :Text; # One of: queued, fetching, done, failed.
  blocks @9 :UInt64; # Of the DAG so far.
  bytes @10 :UInt64;
  problem @11 :Problem; # Why the fetch failed.
  created @12 :Int64;
  finished @13 :Int64;
}

struct FetchesAwaitRequest @0xf5bb6577b0a7cbf4 {
  id @0 :Text; # Fetch id.
  owner @1 :Text; # The fetch belongs to this owner. Operator only.
  blocks @2 :OptionalUInt64; # Also respond when the fetch has more blocks than this.
}

struct FetchesCreateRequest @0xf4592ef62b798c8f {
  cid @0 :Text; # Required. The root of the DAG.
  name @1 :Text; # A label for the pin.
  mode @2 :Text; # Pin the whole DAG (the default), or only this block. Direct is for the operator only. One of: recursive, direct.
  origins @3 :List(Text); # Where to ask first: multiaddrs that end in /p2p/ID, or URLs of trustless gateways.
  public @4 :Bool; # Serve the DAG to every peer once it is complete.
  content @5 :FetchesCreateRequestContent; # Keep the DAG as a content that gets deals, instead of as a pin.
}

struct FetchesCreateRequestContent @0xbf983f2fbc7588db {
  name @0 :Text; # Required. The name of the content.
  bucket @1 :Text; # The name of one of your buckets. The default is the global bucket.
  copies @2 :OptionalUInt64; # The number of copies to keep with providers. The default is 6, or 2 in warm storage.
  mayBeDropped @3 :Bool; # Allow deleting the data if it cannot be placed for three months.
  instance @4 :Text; # Stage the content for this FFS instance. Operator only.
  providers @5 :List(Text); # Use only these providers.
  excludeProviders @6 :List(Text); # Never use these providers.
  allowPadding @7 :Bool; # Make deals even for a piece that is over 90% padding. Operator only.
  encryption @8 :Text; # Whether providers get the data encrypted. The default is the bucket's or node's setting. One of: inherit, on, off.
  ipfsIndexing @9 :Bool; # Warm providers announce its blocks to IPFS. It applies to the copies that are made while the content is public.
  storage @10 :Text; # The kind of the copies. The default is the bucket's or node's setting. One of: inherit, market, warm.
}

struct FetchesGetRequest @0xb3b20199b063db68 {
  id @0 :Text; # Fetch id.
  owner @1 :Text; # The fetch belongs to this owner. Operator only.
}

struct FetchesListRequest @0xc0af348f119fa192 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct FetchesListResult @0xaf9087bb8631a8b3 {
  items @0 :List(Fetch);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FetchesRecord @0xaee8b519091abee9 {
  id @0 :Text;
  owner @1 :Text;
  cid @2 :Text;
  name @3 :Text;
  origins @4 :List(Text);
  recursive @5 :Bool;
  public @6 :Bool;
  asContent @7 :Bool;
  state @8 :Text; # One of: queued, fetching, done, failed.
  blocks @9 :UInt64;
  bytes @10 :UInt64;
  problem @11 :Problem;
  created @12 :Int64;
  finished @13 :Int64;
}

struct FetchesRemoveRequest @0xb48e4da9b4e187ab {
  id @0 :Text; # Fetch id.
  owner @1 :Text; # The fetch belongs to this owner. Operator only.
}

struct FfsCidsDownloadRequest @0xd453461137a1db74 {
  cid @0 :Text; # Required. A CID of the instance, in either version.
  path @1 :Text; # The path of a file inside the CID. Empty if the CID is a file.
}

struct FfsCidsGetRequest @0x9db5ad14412287e5 {
  cid @0 :Text; # Required. A CID of the instance, in either version.
}

struct FfsCidsListRequest @0xd703d0a7aa35e0ba {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  q @2 :Text; # Only CIDs that start with this text.
}

struct FfsCidsListResult @0xefe2f6e64fe50c31 {
  items @0 :List(CidWithDeals);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsCidsPushRequest @0xa694862b2784b284 {
  cid @0 :Text; # Required. A CID of the instance, in either version.
  config @1 :Text; # The settings that differ from the instance's default. A JSON object with the members that change.
  override @2 :Bool; # Replace a different config that the CID already has.
  noExec @3 :Bool; # Store the config without starting a job.
  importDeals @4 :List(UInt64); # Adopt these active on-chain deals, which hold the CID.
}

struct FfsCidsPushResult @0xcbdef714e90f36c8 {
  job @0 :Text; # The id of the job; null when none was created.
}

struct FfsCidsRecord @0xadcaddc7f4b590ba {
  instance @0 :Text;
  cid @1 :Text;
  config @2 :CidConfig;
  pushed @3 :Int64;
  stored @4 :Bool;
  hot @5 :FfsCidsRecordHot;
  cold @6 :FfsCidsRecordCold;
  infoJob @7 :Text;
  infoTime @8 :Int64;
  queued @9 :Text;
  running @10 :Text;
  latest @11 :Text;
  renewAt @12 :Int64 = -1;
  repairAt @13 :Int64 = -1;
  scheduler @14 :Text;
  hotLeft @15 :List(Text);
}

struct FfsCidsRecordCold @0xdea2ed928f5b79ec {
  enabled @0 :Bool;
  content @1 :Text;
  pieceSize @2 :UInt64;
}

struct FfsCidsRecordHot @0x9e70896562bf389a {
  enabled @0 :Bool;
  size @1 :UInt64;
  layer @2 :Text;
  since @3 :Int64;
}

struct FfsCidsRemoveRequest @0x910f3d3820f4ebbb {
  cid @0 :Text; # Required. A CID of the instance, in either version.
}

struct FfsCidsReplaceRequest @0xefae5401568a7a55 {
  cid @0 :Text; # Required. A CID of the instance, in either version.
  by @1 :Text; # Required. The CID that takes over the config.
}

struct FfsCidsReplaceResult @0xbf9f13c124af3c71 {
  job @0 :Text; # The id of the job; null when none was created.
}

struct FfsCidsRetrieveRequest @0x94bee69c1e439fa6 {
  cid @0 :Text; # Required. A CID of the instance, in either version.
  path @1 :Text; # The path of a file inside the CID. Empty if the CID is a file.
}

struct FfsCidsStageRequest @0xe00779f98000984a {
  cid @0 :Text; # Required. The CID to fetch.
  timeout @1 :UInt64; # How long to wait for the first bytes. In seconds.
}

struct FfsConfigSetRequest @0xc5248f9a60c4a195 {
  config @0 :Text; # Required. The settings to change. The others keep their value. A JSON object with the members that change.
}

struct FfsConfigValidateRequest @0xc0efddda219f1451 {
  config @0 :Text; # Required. The settings to change. The others keep their value. A JSON object with the members that change.
}

struct FfsDealsAllRequest @0xa2ed0d8f122b3489 {
  address @0 :List(Text); # Only deals that these addresses pay for.
  cid @1 :List(Text); # Only records of these CIDs.
  state @2 :Text; # Only records in this state. One of: all, pending, active, failed.
  since @3 :OptionalInt64; # Only records that changed at or after this time, oldest first. In milliseconds since 1970.
  ascending @4 :Bool; # List the oldest change first.
  limit @5 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @6 :Text; # The value of `next` from the previous page.
}

struct FfsDealsAllResult @0xb6beb85bca50961c {
  items @0 :List(DealRecord);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsDealsListRequest @0xd89e1f296798c0b6 {
  address @0 :List(Text); # Only deals that these addresses pay for.
  cid @1 :List(Text); # Only records of these CIDs.
  state @2 :Text; # Only records in this state. One of: all, pending, active, failed.
  since @3 :OptionalInt64; # Only records that changed at or after this time, oldest first. In milliseconds since 1970.
  ascending @4 :Bool; # List the oldest change first.
  limit @5 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @6 :Text; # The value of `next` from the previous page.
}

struct FfsDealsListResult @0xf4abf7cb22f581d7 {
  items @0 :List(DealRecord);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsDefaultsRecord @0x87cdcd1eef0ff9f1 {
  defaults @0 :CidConfig;
}

struct FfsDefaultsSetRequest @0xc31b2ad3567c88c7 {
  config @0 :Text; # Required. The settings to change. The others keep their value. A JSON object with the members that change.
}

struct FfsGcRequest @0xc69177089caac867 {
  olderThan @0 :Int64 = 3600000; # Keep what was staged within this time. The default is 1h. In milliseconds.
}

struct FfsGcResult @0xa1ca8c7f6b185511 {
  items @0 :List(Text);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsInstancesChangeRequest @0x8b717b2ed4eedd2e {
  instance @0 :Text; # Instance id.
  name @1 :Text; # The new name.
  limits @2 :Text; # Bytes kept, jobs waiting at a time, and attoFIL spent in all. 0 means no limit. A JSON object with the members that change.
  scheduler @3 :Text; # Move the instance to this scheduler.
}

struct FfsInstancesCreateRequest @0xf5ea3f24e5c43151 {
  name @0 :Text; # A unique name. The default is the instance's id.
  scheduler @1 :Text; # The name of a scheduler. The default is `default`.
}

struct FfsInstancesGetRequest @0xadee5fd8dbe762e6 {
  usage @0 :Bool; # Also count what the instance uses of its quota.
}

struct FfsInstancesListRequest @0xad350c5b0e5daaa0 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  q @2 :Text; # Only instances whose name contains this text or whose id starts with it.
}

struct FfsInstancesListResult @0xc51df8bac38fafaf {
  items @0 :List(InstanceWithJobs);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsInstancesRecord @0xfedc495af21a9052 {
  id @0 :Text;
  name @1 :Text;
  scheduler @2 :Text;
  created @3 :Int64;
  createdAt @4 :Int64 = -1;
  defaults @5 :CidConfig;
  limits @6 :Quota;
  wallet @7 :Text;
  deleting @8 :Bool;
  movedFrom @9 :Text;
}

struct FfsInstancesRemoveRequest @0xc8e4df76c28da24f {
  instance @0 :Text; # Instance id.
}

struct FfsJobsCancelRequest @0xe325feeb425255d3 {
  job @0 :Text; # Job id.
}

struct FfsJobsGetRequest @0x835d88cf867b19ef {
  job @0 :Text; # Job id.
}

struct FfsJobsListRequest @0xd74fc448ee5230e6 {
  job @0 :List(Text); # Only the jobs with these ids.
  cid @1 :List(Text); # Only jobs of these CIDs.
  state @2 :Text; # Only jobs in this state. `final` is failed, cancelled or done. One of: all, queued, in_progress, final, failed, cancelled, done.
  ascending @3 :Bool; # List the oldest first.
  limit @4 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @5 :Text; # The value of `next` from the previous page.
}

struct FfsJobsListResult @0xe6aa6c598cd2be83 {
  items @0 :List(Job);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsLogRequest @0xecaed9bedb77a830 {
  cid @0 :Text; # Required. A CID of the instance, in either version.
  job @1 :Text; # Only the lines of this job.
  limit @2 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @3 :Text; # The value of `next` from the previous page.
}

struct FfsLogResult @0xa9269cbdf4afb5b0 {
  items @0 :List(LogLine);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsPinnedResult @0xb3aa8f3d7e4724ef {
  items @0 :List(FfsPinnedResultItems);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsPinnedResultItems @0x952f9d8669f34265 {
  cid @0 :Text;
  instance @1 :Text;
  staged @2 :Bool; # Otherwise a config keeps it hot.
  since @3 :Int64;
}

struct FfsRetrievalsAllRequest @0xdce3ee42601ab437 {
  cid @0 :List(Text); # Only records of these CIDs.
  state @1 :Text; # Only records in this state. One of: all, pending, done, failed.
  since @2 :OptionalInt64; # Only records that changed at or after this time, oldest first. In milliseconds since 1970.
  ascending @3 :Bool; # List the oldest change first.
  limit @4 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @5 :Text; # The value of `next` from the previous page.
}

struct FfsRetrievalsAllResult @0xf6e9ce83a16d47b1 {
  items @0 :List(Retrieval);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsRetrievalsListRequest @0xd870b0023b0e8f21 {
  cid @0 :List(Text); # Only records of these CIDs.
  state @1 :Text; # Only records in this state. One of: all, pending, done, failed.
  since @2 :OptionalInt64; # Only records that changed at or after this time, oldest first. In milliseconds since 1970.
  ascending @3 :Bool; # List the oldest change first.
  limit @4 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @5 :Text; # The value of `next` from the previous page.
}

struct FfsRetrievalsListResult @0xa69b55c3073c5997 {
  items @0 :List(Retrieval);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsSchedulersResult @0xda5d1933c6521e0c {
  items @0 :List(Scheduler);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsTokensCreateRequest @0xc4173923e15a7a89 {
  name @0 :Text; # Required. A name that is unique in the instance.
  scopes @1 :List(Text); # Any of read, store, wallet and admin. The default is all that the caller has.
  expires @2 :OptionalInt64; # How long the token is valid. The default is forever, or as long as the token that creates it. In milliseconds.
}

struct FfsTokensListResult @0xcdb6d2de54492898 {
  items @0 :List(InstanceToken);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsTokensRevokeRequest @0xb14e0d86afd6c31d {
  name @0 :Text; # The name of the token.
}

struct FfsUsageRequest @0x98ac8aa91f9b3899 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct FfsUsageResult @0xaef429b64446e822 {
  items @0 :List(Usage);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsVerifyRequest @0xcd74acade3b04e12 {
  address @0 :Text; # Required. Any address.
  message @1 :Data; # Required. The signed bytes, in hexadecimal.
  signature @2 :Data; # The type byte and the data, in hexadecimal.
}

struct FfsVerifyResult @0xf68095677ab8a655 {
  valid @0 :Bool;
}

struct FfsWalletsCreateRequest @0xb49a1d5c99a59a25 {
  name @0 :Text; # Required. A label for the address.
  default @1 :Bool; # Make it the instance's default. Its first address always is.
}

struct FfsWalletsDefaultRequest @0xc51b488f2013a6f3 {
  addr @0 :Text; # Required. An address whose key the node holds.
}

struct FfsWalletsFundRequest @0xa353678554eb8ae3 {
  instance @0 :Text; # Instance id.
  addr @1 :Text; # Required. An address whose key the node holds.
  amount @2 :Text; # Required. In attoFIL, or with a unit such as 0.5FIL.
}

struct FfsWalletsListResult @0xee3c137d2fd03653 {
  items @0 :List(InstanceWallet);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsWalletsSendRequest @0xc931805ae7f4b007 {
  addr @0 :Text; # Required. An address whose key the node holds.
  amount @1 :Text; # Required. In attoFIL, or with a unit such as 0.5FIL.
  to @2 :Text; # Required. The recipient's address.
}

struct FfsWalletsSignRequest @0xbdd4f8aa202d3c2b {
  addr @0 :Text; # Required. An address whose key the node holds.
  message @1 :Data; # Required. The bytes to sign, in hexadecimal.
}

struct FfsWalletsSignResult @0x9f574b77a1033b99 {
  signature @0 :Data; # The type byte and the data, in hexadecimal.
}

struct FfsWebhooksChangeRequest @0xb12856480387ba89 {
  hook @0 :Text; # Webhook id.
  events @1 :List(Text); # Event names (job.done), groups (job) or `alerts`. An empty list means all.
  url @2 :Text; # An http or https URL.
}

struct FfsWebhooksCreateRequest @0xb44e2fcf856a33e6 {
  events @0 :List(Text); # Event names (job.done), groups (job) or `alerts`. An empty list means all.
  url @1 :Text; # Required. An http or https URL.
}

struct FfsWebhooksGetRequest @0xdaf170e86aa6d311 {
  hook @0 :Text; # Webhook id.
}

struct FfsWebhooksListResult @0x826b2f10379040fb {
  items @0 :List(Webhook);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct FfsWebhooksRecord @0xb6fa513707864598 {
  instance @0 :Text;
  id @1 :Text;
  url @2 :Text;
  events @3 :List(Text);
  created @4 :Int64;
  told @5 :UInt64;
  failures @6 :UInt64;
  lastTry @7 :Int64;
  lastSuccess @8 :Int64;
  err @9 :ErrCause;
  failingSince @10 :Int64;
  nextTry @11 :Int64;
}

struct FfsWebhooksRemoveRequest @0xf2276e11a649b83a {
  hook @0 :Text; # Webhook id.
}

struct FfsWebhooksTestRequest @0xefc1e48006e43730 {
  hook @0 :Text; # Webhook id.
}

struct FfsWebhooksTestResult @0x89a37cec6c8ed81d {
  delivered @0 :Bool = true;
  err @1 :ErrCause;
}

struct File @0xbde8bd7a550de601 {
  cid @0 :Text;
  size @1 :UInt64;
}

struct FileTime @0x9c1e08d2e7637629 {
  seconds @0 :Int64;
  nanoseconds @1 :UInt64;
}

struct FilesArchiveRequest @0xb958f44a79039761 {
  content @0 :List(Text); # The ids of contents, or CIDs that the caller keeps.
  collection @1 :List(Text); # The ids or names of collections.
  dataset @2 :List(Text); # The ids or names of data sets.
  path @3 :Text; # Only this folder or file. Needs exactly one content, collection or data set.
  name @4 :List(Text); # Only these files and folders, relative to `path`.
  asOf @5 :OptionalInt64; # Read the collections as they were at this time. In milliseconds since 1970.
  format @6 :Text; # The default is `tar`. A zip archive is not compressed. One of: tar, zip.
}

struct FilesBatchRequest @0xdfdb9bfc846a9d9b {
  file @0 :List(Text); # Required. `ID` or `ID/PATH`, where ID is a content id or a CID that the caller keeps.
}

struct FilesCountRequest @0xcfa86d9f29dcbe26 {
  id @0 :Text; # Content id, or a CID that the caller keeps.
  path @1 :Text; # The path inside the content. The default is its root.
  from @2 :Text; # Read only from this source. The default is the local copy, else a provider. One of: local, provider.
}

struct FilesCountResult @0xa4b8ed93ac83cf30 {
  cid @0 :Text;
  type @1 :Text; # One of: file, dir, symlink.
  size @2 :UInt64;
  blocks @3 :UInt64;
  dagSize @4 :UInt64; # Bytes of all blocks, each counted once.
}

struct FilesDownloadRequest @0xcec8e4abf34b6ce9 {
  id @0 :Text; # Content id, or a CID that the caller keeps.
  path @1 :Text; # The path inside the content. The default is its root.
  from @2 :Text; # Read only from this source. The default is the local copy, else a provider. One of: local, provider.
  folder @3 :Text; # Set to `tar` to get a folder as an archive.
}

struct FilesExportRequest @0x9ecf51a049987321 {
  id @0 :Text; # Content id, or a CID that the caller keeps.
  path @1 :Text; # The path inside the content. The default is its root.
  from @2 :Text; # Read only from this source. The default is the local copy, else a provider. One of: local, provider.
  scope @3 :Text; # The whole DAG (the default) or only its root block. One of: all, block.
}

struct FilesListRequest @0x9ab8878acb5d5e08 {
  id @0 :Text; # Content id, or a CID that the caller keeps.
  path @1 :Text; # The path inside the content. The default is its root.
  from @2 :Text; # Read only from this source. The default is the local copy, else a provider. One of: local, provider.
  limit @3 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @4 :Text; # The value of `next` from the previous page.
}

struct FilesSearchRequest @0xcde23216730197a6 {
  id @0 :Text; # Content id, or a CID that the caller keeps.
  path @1 :Text; # The path inside the content. The default is its root.
  from @2 :Text; # Read only from this source. The default is the local copy, else a provider. One of: local, provider.
  q @3 :Text; # Required. A part of the name. Case is ignored.
  limit @4 :UInt64 = 100; # Maximum number of matches. The default is 100.
}

struct FilesSearchResult @0x9cf40224bfbd0073 {
  entries @0 :List(FoundEntry);
  names @1 :UInt64; # The number of names examined.
  whole @2 :Bool = true; # Every name was examined.
  why @3 :Text; # Why the result is incomplete.
}

struct FilesStreamRequest @0xe076b256fda016b3 {
  dataset @0 :Text; # The names are paths in this data set.
}

struct Flow @0x866379c049bbe1f4 {
  step @0 :Int64; # Seconds for each value.
  from @1 :Int64; # When the first step begins.
  series @2 :FlowSeries;
}

struct FlowRequest @0xe4d51c7ca4a411eb {
  window @0 :Int64 = 3600; # How far to look back. The default is 1h. In seconds.
}

struct FlowSeries @0x98a46e6701cda411 {
  in @0 :List(UInt64);
  packed @1 :List(UInt64);
  proposed @2 :List(UInt64);
  active @3 :List(UInt64);
}

struct FlushedBuckets @0xa792350f74093350 {
  closed @0 :UInt64; # The number of buckets that were closed.
  warning @1 :Text; # Your budget has no room for the fees of a piece, so something still waits.
}

struct FolderSummary @0xf6f4dcb589119f27 {
  files @0 :UInt64; # The number of files below the folder.
  size @1 :UInt64;
  offloaded @2 :UInt64; # The number of files that only providers have.
  modified @3 :Int64; # When the newest file was stored.
  verdict @4 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  problem @5 :Problem; # Why the data cannot become safe.
  asOf @6 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @7 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
}

struct FolderUsage @0xb8f59933568e8ccd {
  total @0 :PathUsage;
  folders @1 :List(PathUsage); # The largest direct subfolders, by their files and old versions together.
  files @2 :List(PathUsage); # The largest files at any depth, likewise.
}

struct ForgottenPaths @0xdef9a0ea0d801cf7 {
  files @0 :UInt64; # The number of current files.
  oldVersions @1 :UInt64; # The number of old versions, without delete markers.
  size @2 :UInt64; # Of both together.
  otherPaths @3 :List(Text); # Up to ten other paths, as COLLECTION/PATH, that keep some of the same bytes.
}

struct FoundEntry @0x985b7a485c3c789d {
  path @0 :Text;
  name @1 :Text;
  type @2 :Text; # One of: file, dir, symlink.
  size @3 :UInt64;
  cid @4 :Text;
  encodedName @5 :Text; # The percent-encoded name, when it is not valid UTF-8.
  unixfs @6 :OptionalBool; # False for an IPLD node that is not UnixFS.
  encodedPath @7 :Text;
}

struct FoundPath @0xb0ccfebd67cfd94b {
  path @0 :Text; # The whole path. That of a folder ends with `/`.
  type @1 :Text; # One of: file, folder.
  size @2 :UInt64;
  cid @3 :Text;
  content @4 :Text;
  etag @5 :Text;
  modified @6 :Int64;
  ownsContent @7 :Bool; # Removing the entry removes the content, unless another entry has it.
  metadata @8 :List(FoundPathMetadata);
  verdict @9 :Text; # The verdict of the file's content.
  asOf @10 :OptionalInt64; # With `verdict`: the time of the chain's newest head; 0 if unknown.
  keptUntil @11 :OptionalInt64; # With `verdict`: when providers would no longer have it; 0 if none has.
  offloaded @12 :Bool; # Only providers have the file.
  files @13 :UInt64; # The number of files below a folder, in a listing with `totals`.
  mtime @14 :Text; # The file's own modification time, in seconds since 1970.
  mode @15 :OptionalUInt64; # The file's permission bits.
  symlink @16 :Bool; # The bytes are the target of a symbolic link.
  version @17 :Text; # The id of this version. It is `null` for one that was written without versions.
  latest @18 :Bool; # This is the newest version of its path.
  deleteMarker @19 :Bool; # This version records a deletion, and has no content.
  replaced @20 :Int64; # When a newer version took its place; 0 for the newest.
  lockMode @21 :Text; # One of: none, governance, compliance.
  lockedUntil @22 :Int64;
  legalHold @23 :Bool;
  tags @24 :List(Tag);
  replacedEpoch @25 :OptionalInt64; # The chain's epoch at `replaced`, if the node knew it.
  needsSource @26 :Bool; # With `verdict`: the file can get its copies only if it is stored again.
  collectionName @27 :Text;
  state @28 :Text; # Unless it is present, the other fields describe the path's last file. One of: present, renamed, deleted.
  renamedTo @29 :Text; # The present path of a renamed file.
  removed @30 :Int64; # When the path was renamed or deleted; 0 if that is not recorded.
  chunker @31 :Text; # The `--chunker` with which `weir cid` gives `cid`, unless that is the default.
  writer @32 :Text; # The user who has written this version with a grant.
  warning @33 :Text; # After a write: the next run of a backup will undo it.
}

struct FoundPathMetadata @0xace27b6a939dd80c {
  name @0 :Text;
  value @1 :Text;
}

struct Generation @0xe9112fad83a41c49 {
  index @0 :UInt64;
  state @1 :Text; # One of: waiting, generating, paused, failed, completed.
  worker @2 :Text;
  scan @3 :UInt64;
  files @4 :UInt64; # Files that end in this CAR.
  bytes @5 :UInt64;
  dataCid @6 :Text;
  pieceCid @7 :Text;
  pieceSize @8 :UInt64;
  carSize @9 :UInt64;
  content @10 :Text;
  problem @11 :Problem;
}

struct GenerationsRecord @0xe065ddc145472031 {
  dataset @0 :Text;
  index @1 :UInt64;
  scan @2 :UInt64;
  files @3 :UInt64;
  bytes @4 :UInt64;
  problem @5 :Problem;
  root @6 :Text;
  piece @7 :Text;
  pieceSize @8 :UInt64;
  carSize @9 :UInt64;
}

struct Grant @0xa3c8665d460faa79 {
  collection @0 :Text;
  user @1 :Text;
  access @2 :Text; # One of: read, write.
  created @3 :Int64;
  maker @4 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
}

struct HeldRelease @0xa842dc3223845bc8 {
  kind @0 :Text; # piece, old-piece, content, warm-copy, version, deletion, index or catalog-part.
  subject @1 :Text; # The CID, id or path of what is kept.
  reason @2 :Text; # What the release waits for.
}

struct HotConfig @0xca09065442835238 {
  enabled @0 :Bool = true;
  allowUnfreeze @1 :Bool;
  unfreezeMaxPrice @2 :Text;
  addTimeout @3 :UInt64 = 900; # In seconds.
}

struct Instance @0xd8873be933201227 {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text; # The owner of its contents.
  scheduler @3 :Text;
  movedFrom @4 :Text; # A scheduler that is still handing its CIDs over.
  deleting @5 :Bool;
  created @6 :Int64;
  wallet @7 :Text; # Its default address.
  limits @8 :Quota; # 0 means no limit.
}

struct InstanceAddress @0xcd80c015d2f8e7d0 {
  addr @0 :Text;
  name @1 :Text;
  isDefault @2 :Bool;
  created @3 :Int64;
  instance @4 :Text;
  default @5 :Bool; # This address pays for the instance's deals.
}

struct InstanceToken @0xf111742c0a1f13e9 {
  name @0 :Text;
  instance @1 :Text;
  scopes @2 :List(Text); # One of: read, store, wallet, admin.
  created @3 :Int64;
  expires @4 :Int64; # 0 is never.
  lastUse @5 :Int64; # To the minute; 0 is never.
}

struct InstanceWallet @0xeec833ef1bf660f2 {
  addr @0 :Text;
  name @1 :Text;
  isDefault @2 :Bool;
  created @3 :Int64;
  instance @4 :Text;
  balance @5 :Text;
  escrow @6 :Text; # Held by the storage market.
  locked @7 :Text; # The part of the escrow that deals need.
  available @8 :Text; # The rest of the escrow.
  datacap @9 :Text; # Bytes that the address may still store in verified deals.
  problem @10 :Problem; # Why a balance is null.
  default @11 :Bool; # This address pays for the instance's deals.
}

struct InstanceWithJobs @0xf55322f526407ebf {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text; # The owner of its contents.
  scheduler @3 :Text;
  movedFrom @4 :Text; # A scheduler that is still handing its CIDs over.
  deleting @5 :Bool;
  created @6 :Int64;
  wallet @7 :Text; # Its default address.
  limits @8 :Quota; # 0 means no limit.
  openJobs @9 :UInt64;
}

struct InstanceWithUsage @0xec48a4d42897ad7b {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text; # The owner of its contents.
  scheduler @3 :Text;
  movedFrom @4 :Text; # A scheduler that is still handing its CIDs over.
  deleting @5 :Bool;
  created @6 :Int64;
  wallet @7 :Text; # Its default address.
  limits @8 :Quota; # 0 means no limit.
  usage @9 :Quota;
  warm @10 :WarmSpending; # With `usage`: what its warm copies cost.
}

struct Invitation @0xed4c6657f46b6445 {
  code @0 :Text;
  createdBy @1 :Text;
  created @2 :Int64;
  expires @3 :Int64;
  quota @4 :UInt64;
  claimedBy @5 :Text;
  maxCopies @6 :UInt64; # Of each content; 0 is no limit.
  maxLock @7 :UInt64; # The longest retention, in seconds; 0 is the default of 400 days.
  lockModes @8 :List(Text); # The locks that the user may set.
  storageKinds @9 :List(Text); # The kinds of storage that the user may use.
}

struct InvitationsCreateRequest @0xa2d97f07692c2b48 {
  code @0 :Text; # Use this code instead of a random one.
  expires @1 :OptionalInt64; # How long the code is valid. The default is forever, or as long as the token that creates it. In milliseconds.
  quota @2 :UInt64; # The quota of the new user. The default is no limit. In bytes.
  maxCopies @3 :OptionalUInt64; # The most copies of a content; 0 is no limit. Operator only.
  maxLock @4 :OptionalUInt64; # The longest retention; 0 is the default of 400 days. Operator only. In seconds.
  lockModes @5 :List(Text); # The allowed locks: any of governance, compliance and legal-hold, or none. Operator only.
  storageKinds @6 :List(Text); # The allowed kinds of storage: any of market and warm. Operator only.
}

struct InvitationsListRequest @0xf1c391cd03949193 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct InvitationsListResult @0x90045d2b3729c1ff {
  items @0 :List(Invitation);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct InvitationsRecord @0x9f5a14417fb90493 {
  createdBy @0 :Text;
  created @1 :Int64;
  expires @2 :Int64;
  quota @3 :UInt64;
  claimedBy @4 :Text;
}

struct InvitationsRevokeRequest @0xf42ac9bdca38cafa {
  code @0 :Text; # The code of the invitation, or the id that the list shows for it.
}

struct IpnsKey @0xb249ce14d5605554 {
  label @0 :Text;
  name @1 :Text; # The IPNS name that the key signs.
}

struct IpnsKeysRecord @0x8fdcdde4b68f579c {
  label @0 :Text;
  name @1 :Text;
  created @2 :Int64;
}

struct IpnsRecord @0x971d94598f66a62b {
  name @0 :Text;
  value @1 :Text; # The path that the name points to.
  sequence @2 :UInt64;
  expires @3 :Int64;
  ttl @4 :UInt64; # Seconds for which a resolver may cache the record.
  renewed @5 :Bool; # Whether this node signs the record again before it expires.
  record @6 :Data; # The signed record.
  peers @7 :OptionalUInt64; # After publishing: the DHT peers and HTTP routers that accepted the record.
}

struct IpnsRecordsRecord @0xebe7ef9c676310f8 {
  name @0 :Text;
  value @1 :Text;
  sequence @2 :UInt64;
  expires @3 :Int64;
  ttl @4 :UInt64;
}

struct IssuedKey @0x8a687fec8119a71c {
  kind @0 :Text; # One of: s3, share, key, token, password, grant, invitation.
  id @1 :Text; # The access key, the name of a token, the collection of a grant, or the id. Empty for a password.
  owner @2 :Text; # For a grant, the user who has it.
  name @3 :Text; # The label of a key, the path of a link, or the name of a granted collection.
  expires @4 :Int64; # 0 is never.
}

struct Job @0xa6294396f8eea64b {
  instance @0 :Text;
  id @1 :Text;
  cid @2 :Text;
  scheduler @3 :Text;
  config @4 :CidConfig;
  why @5 :Text; # One of: push, replace, import, renew, repair, move.
  replaces @6 :Text;
  state @7 :Text; # One of: queued, in_progress, failed, cancelled, done.
  step @8 :Text; # One of: waiting, hot, unfreeze, cold, finish.
  err @9 :ErrCause;
  dealErrors @10 :List(JobDealErrors);
  created @11 :Int64;
  started @12 :Int64;
  ended @13 :Int64;
  createdAt @14 :Int64 = -1;
  startedAt @15 :Int64 = -1;
  unfroze @16 :Bool;
}

struct JobDealErrors @0xf5edb46d450b0853 {
  deal @0 :Text;
  provider @1 :Text;
  message @2 :Text;
}

struct LifecycleRule @0x9d136fd875b2bd65 {
  id @0 :Text; # A name for the rule.
  enabled @1 :Bool = true; # Whether the rule applies.
  prefix @2 :Text; # Only paths that start with this text.
  tags @3 :List(Tag); # Only files that have all of these tags.
  largerThan @4 :UInt64; # Only files of more bytes. In bytes.
  smallerThan @5 :UInt64; # Only files of fewer bytes. In bytes.
  expireDays @6 :UInt64; # Delete a file so many days after it was stored.
  expireDate @7 :Int64; # Delete every file from this time on. In milliseconds since 1970.
  expireMarkers @8 :Bool; # Remove a delete marker that is the only version of its path.
  noncurrentDays @9 :UInt64; # Remove an old version so many days after it was replaced.
  newerNoncurrent @10 :UInt64; # Spare so many of the newest old versions of each path.
  abortUploadDays @11 :UInt64; # Abort a multipart upload so many days after it began.
}

struct Listing @0xd07c50bf150ff39a {
  name @0 :Text;
  type @1 :Text; # One of: file, dir, symlink.
  mode @2 :OptionalUInt64;
  mtime @3 :FileTime;
  entries @4 :List(Entry); # The entries of a folder; for a file, the file itself.
  next @5 :Text;
  encodedNext @6 :Text;
}

struct LocalCopyChange @0xe2edf28239477429 {
  contents @0 :UInt64; # The number of contents that this request has changed.
  bytes @1 :UInt64; # The size of their files.
  unchanged @2 :UInt64; # The number of contents that needed no change.
  failed @3 :UInt64; # The number of contents that could not be changed.
  failures @4 :List(LocalCopyFailure); # The first eight of those.
  outdated @5 :UInt64; # The number of paths whose version of that time is gone, so that an older one was used.
  next @6 :Text; # Repeat the request with this as `after` for the remaining files. Empty when all are done.
}

struct LocalCopyFailure @0xfab0d805d0855a0e {
  name @0 :Text; # The name of the content.
  problem @1 :Problem;
}

struct LogLine @0xf24dd32d031501cb {
  instance @0 :Text;
  cid @1 :Text;
  time @2 :Int64;
  job @3 :Text;
  number @4 :UInt64;
  message @5 :Text;
}

struct MadeInstance @0xf3039b699106eb5e {
  id @0 :Text;
  name @1 :Text;
  owner @2 :Text; # The owner of its contents.
  scheduler @3 :Text;
  movedFrom @4 :Text; # A scheduler that is still handing its CIDs over.
  deleting @5 :Bool;
  created @6 :Int64;
  wallet @7 :Text; # Its default address.
  limits @8 :Quota; # 0 means no limit.
  token @9 :Text;
  tokenExpires @10 :Int64; # When the token expires; 0 is never.
}

struct MadeInstanceToken @0xbaa1a39597235558 {
  name @0 :Text;
  instance @1 :Text;
  scopes @2 :List(Text); # One of: read, store, wallet, admin.
  created @3 :Int64;
  expires @4 :Int64; # 0 is never.
  lastUse @5 :Int64; # To the minute; 0 is never.
  token @6 :Text;
}

struct MadeToken @0x9f726eed42c23f7f {
  name @0 :Text;
  owner @1 :Text;
  admin @2 :Bool;
  created @3 :Int64;
  expires @4 :Int64;
  revoked @5 :Bool;
  instance @6 :Text;
  scopes @7 :UInt64;
  token @8 :Text;
  maker @9 :Text;
}

struct MadeWebhook @0xb231d1366b89dd4f {
  instance @0 :Text;
  id @1 :Text;
  url @2 :Text;
  events @3 :List(Text);
  created @4 :Int64;
  told @5 :UInt64;
  failures @6 :UInt64;
  lastTry @7 :Int64;
  lastSuccess @8 :Int64;
  err @9 :ErrCause;
  failingSince @10 :Int64;
  nextTry @11 :Int64;
  state @12 :Text; # One of: new, delivering, failing.
  signingSecret @13 :Text;
}

struct MemberHealth @0xc74f19652cf21cfe {
  id @0 :Text;
  name @1 :Text;
  leader @2 :Bool;
  api @3 :Bool; # Whether it has the role api.
  core @4 :Bool;
  state @5 :Text; # A silent member has failed after --failure-grace. One of: healthy, draining, silent, failed.
  silentMs @6 :UInt64; # Since its last heartbeat.
  usedBytes @7 :UInt64;
  freeBytes @8 :UInt64;
  queue @9 :UInt64; # Copies that it is fetching or has queued.
  bytesPerSecond @10 :UInt64;
  copies @11 :UInt64; # The objects that it holds.
  master @12 :UInt64; # The objects whose master it is.
  tags @13 :List(MemberHealthTags);
  urls @14 :List(MemberHealthUrls); # Its listeners.
  addresses @15 :List(Text); # Of its swarm.
}

struct MemberHealthRecord @0xcbf35a3315eec0f9 {
  member @0 :Text;
  silent @1 :Bool;
  failed @2 :Bool;
}

struct MemberHealthTags @0xf686aa9e10372ce7 {
  name @0 :Text;
  value @1 :Text;
}

struct MemberHealthUrls @0xb643530360d73a5b {
  name @0 :Text;
  value @1 :Text;
}

struct Message @0xf092b6df67795f71 {
  message @0 :Text; # The CID of the chain message.
}

struct MetricSource @0xdc9539c96ad96965 {
  name @0 :Text;
  providers @1 :UInt64;
  updated @2 :Int64; # When it was last read successfully.
  problem @3 :Problem;
}

struct MetricSourcesRecord @0xc717f3d0a3c43096 {
  name @0 :Text;
  heads @1 :List(Text);
  providers @2 :UInt64;
  updated @3 :Int64;
  problem @4 :Problem;
}

struct MomentSafety @0xc24fc2f284abd591 {
  moment @0 :Text; # The given one, or the present one if files of that moment are no longer kept.
  safe @1 :Bool; # Every file that the collection had at the given moment has the verdict `safe`.
}

struct MonitoringHealthResult @0x89d335b36bd68d14 {
  status @0 :Text;
}

struct MonitoringReadyClusterResult @0xef7da1d4806a8295 {
  status @0 :Text;
}

struct MonitoringReadyResult @0xc20ea338da37d6f9 {
  status @0 :Text;
}

struct MonthlyBill @0x914dfb0ca0948b30 {
  market @0 :Text; # The price of the running market deals for 30 days, in attoFIL, without gas.
  warm @1 :Text; # The rent and fees of warm storage for 30 days, in attoUSDFC.
}

struct MultipartAbortRequest @0xde1b3bb71803827a {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  upload @2 :Text; # The id of the multipart upload.
}

struct MultipartBeginRequest @0xa43edbd0d2f86fc3 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  contentType @2 :Text; # The media type that S3 clients get.
  mtime @3 :Text; # The file's modification time in seconds since 1970, kept as `x-amz-meta-mtime`.
  mode @4 :OptionalUInt64; # The file's permission bits, kept in `x-amz-meta-mode`.
  symlink @5 :Bool; # The bytes are the target of a symbolic link.
  changeStamp @6 :Text; # The file's change time and inode, kept as `x-amz-meta-weir-change`.
  attributes @7 :Text; # The file's owner and extended attributes, kept as `x-amz-meta-weir-attributes`.
  size @8 :UInt64; # The size of the whole file, if it is known. The request fails if the disk has no room for it.
}

struct MultipartCompleteRequest @0xa0328aecca92b39e {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  upload @2 :Text; # The id of the multipart upload.
  parts @3 :UInt64; # Required. The file consists of the parts from 1 to this number.
  overwrite @4 :Bool; # Replace an entry at the path.
  displace @5 :Bool; # Delete a file where the path needs a folder, and a folder of the path's own name.
}

struct MultipartGetRequest @0xfad9ddd4e2a07903 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  upload @2 :Text; # The id of the multipart upload.
}

struct MultipartListRequest @0xe863f1d3a5f9ea1b {
  id @0 :Text; # The id or the name of the collection.
  prefix @1 :Text; # Only uploads whose path starts with this text.
  limit @2 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @3 :Text; # The value of `next` from the previous page.
}

struct MultipartListResult @0xf9f4d22ea4ed7ad0 {
  items @0 :List(MultipartUpload);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct MultipartPartRequest @0x80ecef812c1a0768 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  upload @2 :Text; # The id of the multipart upload.
  number @3 :UInt64; # The number of the part.
}

struct MultipartUpload @0xcb90d87ca13a4598 {
  id @0 :Text;
  path @1 :Text;
  size @2 :UInt64; # The bytes of the parts that have arrived.
  created @3 :Int64;
  metadata @4 :List(MultipartUploadMetadata);
}

struct MultipartUploadMetadata @0x9354c24c8889075b {
  name @0 :Text;
  value @1 :Text;
}

struct MultipartUploadWithParts @0xa6d7ca1f559d8987 {
  id @0 :Text;
  path @1 :Text;
  size @2 :UInt64; # The bytes of the parts that have arrived.
  created @3 :Int64;
  metadata @4 :List(MultipartUploadWithPartsMetadata);
  parts @5 :List(Part);
}

struct MultipartUploadWithPartsMetadata @0xedee251e02c6765f {
  name @0 :Text;
  value @1 :Text;
}

struct NameCandidate @0xb5c372d86d55bb3d {
  kind @0 :Text; # `cid` is a CID that no record of the caller has as its root. It may be a block inside one. One of: content, collection, dataset, ffs, pin, cid.
  id @1 :Text; # Names it in the routes of its kind. It is a CID if several contents match, or an earlier index.
  name @2 :Text;
  owner @3 :Text;
  cid @4 :Text; # The root, or the index of a data set. A collection has none.
  created @5 :Int64;
}

struct NameRecovery @0xe6be77da6587c2d2 {
  recoverable @0 :Bool; # The seed words would bring all of it back under its present names.
  missing @1 :UInt64; # The number of names that providers lack. Deletions that they lack count as one.
  waiting @2 :UInt64; # The number of further names whose data has no active deals yet.
  examples @3 :List(Text); # The first 20 of the missing names.
  keptUntil @4 :OptionalInt64; # When the catalog's deals end, if the names rest on it.
  detail @5 :Text;
  fix @6 :Text;
  lacksWords @7 :Bool; # The seed words were never shown, so nothing is recoverable.
}

struct NameSummary @0xba983069a6b7008a {
  verdict @0 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  problem @1 :Problem; # Why the data cannot become safe.
  files @2 :UInt64;
  size @3 :UInt64;
  contents @4 :UInt64; # The number of contents that hold the data. The next six fields count them too.
  local @5 :UInt64;
  safe @6 :UInt64;
  inProgress @7 :UInt64;
  unprotected @8 :UInt64;
  atRisk @9 :UInt64;
  lost @10 :UInt64;
  example @11 :Text; # The id of a content with the worst verdict.
  pieces @12 :OptionalUInt64; # With `cost`.
  activeDeals @13 :OptionalUInt64; # With `cost`.
  cost @14 :Text; # With `cost`: the contents' share of the price of their current deals, in attoFIL.
  rent @15 :Text; # With `cost`: their share of the rent of warm copies, in attoUSDFC per month.
  asOf @16 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @17 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  provisional @18 :Bool; # The node has just started, and the verdict awaits the chain's head.
  parts @19 :List(Text); # With `parts`: the ids of the contents that hold the data.
  names @20 :NameRecovery; # With `names`. A devnet without a catalog leaves it out.
  oldVersionsCost @21 :Text; # With `cost`: the same for the contents that only old versions have.
  oldVersionsRent @22 :Text; # With `cost`: the rent of those contents.
  rentedSize @23 :OptionalUInt64; # With `cost`: the contents' share of the bytes of all their warm copies.
  oldVersionsRentedSize @24 :OptionalUInt64; # With `cost`: the same for the contents that only old versions have.
}

struct NamesGetRequest @0xe4ff0595c0d06d2b {
  name @0 :Text; # Required. An IPNS name (k51…) or a peer id.
}

struct NamesKeysCreateRequest @0xdaa5ef5078c7fc11 {
  label @0 :Text; # Required. The label of the key.
}

struct NamesKeysExportRequest @0xde905186281aced6 {
  label @0 :Text; # Required. The label of the key.
}

struct NamesKeysExportResult @0xfddf45d46b037320 {
  label @0 :Text;
  name @1 :Text; # The IPNS name that the key signs.
  secret @2 :Data; # The private key, in the default format of `ipfs key export`.
}

struct NamesKeysImportRequest @0x9f57c5d70bf1513c {
  label @0 :Text; # Required. The label of the key.
  secret @1 :Data; # Required. The Ed25519 private key, in the default format of `ipfs key export`.
}

struct NamesKeysListResult @0x8f5aefc79143d958 {
  items @0 :List(IpnsKey);
}

struct NamesKeysRemoveRequest @0xc4c8fe7318c07077 {
  label @0 :Text; # Required. The label of the key.
}

struct NamesListResult @0xf62c581e4e0d8a0d {
  items @0 :List(IpnsRecord);
}

struct NamesPublishRequest @0x83fe268f2633fe2c {
  path @0 :Text; # Required. A CID, or a path in /ipfs or /ipns.
  key @1 :Text; # The label or name of the key. The default is self, the node's own.
  lifetime @2 :UInt64 = 172800; # How long each record is valid, 48h by default. In seconds.
  ttl @3 :UInt64 = 300; # How long resolvers may cache it, 5m by default. In seconds.
  sequence @4 :OptionalUInt64; # The sequence number. The default is the one after the highest that the node or a peer has.
}

struct NamesPutRequest @0xeb663b21a12e0b41 {
  name @0 :Text; # Required. An IPNS name (k51…) or a peer id.
  record @1 :Data; # Required. The signed record.
}

struct NamesRemoveRequest @0xf9b344f70c220fdf {
  name @0 :Text; # Required. An IPNS name (k51…) or a peer id.
}

struct NamesResolveRequest @0xa38a093d79ad8d01 {
  path @0 :Text; # Required. An IPNS name or a DNSLink domain, with or without /ipns/ and a path below it.
  oneStep @1 :Bool; # Do not follow a name that points to another name.
  noCache @2 :Bool; # Ignore cached answers.
}

struct NamesResolveResult @0xeb07e893f65b6d50 {
  path @0 :Text;
  ttl @1 :UInt64; # Seconds for which the answer may be cached.
}

struct NewS3Key @0xb8e31640ad2cc43a {
  accessKey @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  readOnly @3 :Bool;
  created @4 :Int64;
  expires @5 :Int64; # 0 is never.
  secretKey @6 :Text; # Shown only once.
  bucket @7 :Text; # The only bucket that the key reaches. Empty is all of the owner's.
  bypassGovernance @8 :Bool;
  appendOnly @9 :Bool;
  allowLocks @10 :Bool;
  maker @11 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
  granted @12 :Text; # The id of the granted collection that it was made for.
}

struct NextStep @0x86334ce6b2bb41c6 {
  code @0 :Text; # One of: chain, wallet, funds, data.
  text @1 :Text;
  command @2 :Text;
}

struct Node @0xed9541d15c3c3189 {
  version @0 :Text;
  network @1 :Text;
  role @2 :Text;
  startedAt @3 :Int64;
  uptimeSeconds @4 :Int64;
  revision @5 :UInt64;
  genesisTime @6 :Int64; # In seconds since 1970.
  epochSeconds @7 :Int64 = 30;
  owner @8 :Text; # The caller.
  epoch @9 :Int64 = -1;
  finalizedEpoch @10 :Int64 = -1;
  chain @11 :NodeChain;
  store @12 :NodeStore;
  memory @13 :NodeMemory;
  queues @14 :List(NodeQueues);
  config @15 :List(NodeConfig); # The settings in force. Only for the operator.
  s3Url @16 :Text; # The endpoint of the S3 API; empty if it is off.
  apiUrl @17 :Text; # The setting `api-url`, with which links to this node begin.
  needsVault @18 :Bool; # The node has no network, and keeps its data in vaults.
}

struct NodeChain @0xb162f51a60acc20d {
  connected @0 :Bool;
  lagEpochs @1 :Int64;
  problem @2 :Problem;
}

struct NodeConfig @0xe0cf40d0b7b4653f {
  name @0 :Text;
  value @1 :Text;
}

struct NodeMemory @0xd36b018675d98a73 {
  rss @0 :UInt64;
}

struct NodeQueues @0x8b275e46973b6b93 {
  name @0 :Text;
  length @1 :UInt64;
  limit @2 :UInt64;
}

struct NodeStore @0xd22bbfcdc0cbbf4c {
  blocks @0 :UInt64;
  blockBytes @1 :UInt64;
  pieceBytes @2 :UInt64;
  freeBytes @3 :UInt64;
}

struct OldVersionPath @0xf368e336a53d4164 {
  collection @0 :Text; # The id of the collection.
  name @1 :Text; # The name of the collection.
  path @2 :Text;
  version @3 :Text; # The id of the version.
}

struct OperatorCredential @0xf5db2871f1238c80 {
  kind @0 :Text; # `join` is an unused invitation to the cluster, and `data-token` a token of the owner `local`. One of: token, sign-in, key, password, join, data-token.
  name @1 :Text; # For a password, the user's name.
  owner @2 :Text;
  maker @3 :Text; # user:NAME, token:NAME, or member:NAME for a node's own token. Empty if it is unknown.
  expires @4 :Int64; # 0 is never.
  command @5 :Text; # The command that ends it.
  ends @6 :Bool; # It ends with the user or the member, or is refused while the user is disabled.
}

struct Part @0xa8b77379faa12cf1 {
  number @0 :UInt64;
  size @1 :UInt64;
  etag @2 :Text; # The MD5 of the part's bytes.
  modified @3 :Int64;
}

struct PathUsage @0xbe723999eed2e249 {
  path @0 :Text; # That of a subfolder ends with a slash.
  files @1 :UInt64; # The number of current files.
  size @2 :UInt64;
  oldVersions @3 :UInt64; # The number of old versions, also of deleted files.
  oldVersionsSize @4 :UInt64;
}

struct PeerRoute @0xd8c7c37606a06a90 {
  id @0 :Text;
  addresses @1 :List(Text);
  source @2 :Text; # dht, or the URL of the HTTP router that knew the peer.
}

struct Peering @0x8266c2cb9f4dee2e {
  running @0 :Bool; # Whether the peers are dialed.
  items @1 :List(PeeringEntry);
}

struct PeeringAddRequest @0xb66ee9c86fd26cd8 {
  address @0 :Text; # Required. A multiaddr that ends in /p2p/ID.
}

struct PeeringEntry @0x814f3440db87955c {
  id @0 :Text;
  addresses @1 :List(Text);
  connected @2 :Bool;
  failures @3 :UInt64; # Failed dials since the last connection.
  problem @4 :Text; # Why the last dial failed.
}

struct PeeringRemoveRequest @0x85b6f50967494906 {
  id @0 :Text; # A peer id, or a multiaddr that ends in one.
}

struct Piece @0xb8f8144348b84ac0 {
  cid @0 :Text;
  paddedSize @1 :UInt64;
  payloadSize @2 :UInt64;
  root @3 :Text;
  state @4 :Text; # One of: built, placed, degraded, retired.
  bucket @5 :Text;
  copies @6 :UInt64 = 6;
  local @7 :Bool = true;
  segments @8 :UInt64;
  contents @9 :UInt64;
  createdAt @10 :Int64 = -1;
  created @11 :Int64;
  problem @12 :Problem;
  failingSince @13 :Int64 = -1;
  providers @14 :List(Text);
  excludeProviders @15 :List(Text);
  awaitsApproval @16 :Bool;
  encrypted @17 :Bool;
  storage @18 :Text; # One of: inherit, market, warm.
  ipfsIndexing @19 :Bool;
}

struct PieceCheck @0xe4ecdb3ea6565e38 {
  readable @0 :Bool; # At least one provider returned the blocks, or without a network a vault.
  detail @1 :Text; # Why none did.
  verdict @2 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @3 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @4 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem @5 :Problem; # Why the data cannot become safe.
}

struct PieceWithContents @0xccfd121c9d2a8557 {
  cid @0 :Text;
  paddedSize @1 :UInt64;
  payloadSize @2 :UInt64;
  root @3 :Text;
  state @4 :Text; # One of: built, placed, degraded, retired.
  bucket @5 :Text;
  copies @6 :UInt64 = 6;
  local @7 :Bool = true;
  segments @8 :UInt64;
  contents @9 :UInt64;
  createdAt @10 :Int64 = -1;
  created @11 :Int64;
  problem @12 :Problem;
  failingSince @13 :Int64 = -1;
  providers @14 :List(Text);
  excludeProviders @15 :List(Text);
  awaitsApproval @16 :Bool;
  deals @17 :List(DealBrief);
  contentList @18 :List(PlacedContent); # The contents in the piece that the caller may see.
  selection @19 :Selection; # Which providers were last selected, and why the others were not.
  encrypted @20 :Bool;
  storage @21 :Text; # One of: inherit, market, warm.
  ipfsIndexing @22 :Bool;
}

struct PieceWithDeals @0x8111c01648df07e1 {
  cid @0 :Text;
  paddedSize @1 :UInt64;
  payloadSize @2 :UInt64;
  root @3 :Text;
  state @4 :Text; # One of: built, placed, degraded, retired.
  bucket @5 :Text;
  copies @6 :UInt64 = 6;
  local @7 :Bool = true;
  segments @8 :UInt64;
  contents @9 :UInt64;
  createdAt @10 :Int64 = -1;
  created @11 :Int64;
  problem @12 :Problem;
  failingSince @13 :Int64 = -1;
  providers @14 :List(Text);
  excludeProviders @15 :List(Text);
  awaitsApproval @16 :Bool;
  encrypted @17 :Bool;
  storage @18 :Text; # One of: inherit, market, warm.
  ipfsIndexing @19 :Bool;
  deals @20 :List(DealBrief);
}

struct PiecesApproveRequest @0xe4f3cb7d62c3cae4 {
  cid @0 :Text; # Required. Piece CID.
}

struct PiecesGetRequest @0xcb8da98ae8a4ed17 {
  cid @0 :Text; # Required. Piece CID.
  at @1 :OptionalUInt64; # Read the state as it was at this revision.
}

struct PiecesListRequest @0xed3294fd7b605ce5 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  at @2 :OptionalUInt64; # Read the state as it was at this revision.
  state @3 :Text; # Only pieces in this state. One of: built, placed, degraded, retired.
  bucket @4 :Text; # Only pieces of the bucket with this id.
}

struct PiecesListResult @0xfd6b3aa82949d841 {
  items @0 :List(PieceWithDeals);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct Pin @0xe8ef459656cb96a2 {
  cid @0 :Text;
  mode @1 :Text; # One of: recursive, direct.
  name @2 :Text;
  owner @3 :Text;
  created @4 :Int64;
  blocks @5 :UInt64;
  bytes @6 :UInt64;
}

struct PinObject @0xf6522cb0736e1f5e {
  id @0 :Text; # The request id of the Pinning Service API.
  status @1 :Text; # One of: queued, pinning, pinned, failed.
  details @2 :Text; # Why it failed.
  cid @3 :Text;
  name @4 :Text;
  origins @5 :List(Text);
  meta @6 :List(PinObjectMeta);
  content @7 :Text; # The id of its fetch, and of the content that this becomes.
  dagSize @8 :UInt64; # The bytes of the DAG, once it is pinned.
  created @9 :Int64;
}

struct PinObjectMeta @0xe0374a1cd16865f0 {
  name @0 :Text;
  value @1 :Text;
}

struct PinsAddRequest @0xe9489cde6f2b7331 {
  cid @0 :Text; # Required. The CID of a block that this node holds.
  mode @1 :Text; # Pin the whole DAG (the default) or only this block. One of: recursive, direct.
  name @2 :Text; # A label for the pin.
}

struct PinsListRequest @0xc87fbcac3455ef7e {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  cid @2 :Text; # Only pins of this CID, in either version, all on one page.
}

struct PinsListResult @0xaef352b10fa73d65 {
  items @0 :List(Pin);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct PinsObjectsCreateRequest @0xd363159db44e43c3 {
  cid @0 :Text; # Required. The root of the DAG.
  name @1 :Text; # A label of at most 255 characters.
  origins @2 :List(Text); # Where to ask first. Those that the node cannot use are skipped.
  meta @3 :List(PinsObjectsCreateRequestMeta); # Texts that are stored with the pin object, at most 1000.
  collection @4 :Text; # Put the content into this collection of yours.
  path @5 :Text; # The path in the collection.
  overwrite @6 :Bool; # Replace a file at that path.
}

struct PinsObjectsCreateRequestMeta @0xec78352e7b8085ad {
  name @0 :Text;
  value @1 :Text;
}

struct PinsObjectsGetRequest @0x98fd25935076b2cb {
  id @0 :Text; # The request id.
}

struct PinsObjectsRemoveRequest @0x875f13bb1b39ccb7 {
  id @0 :Text; # The request id.
}

struct PinsObjectsReplaceRequest @0xf049a51f050df3ca {
  id @0 :Text; # Required. The request id of the pin object to replace.
  cid @1 :Text; # Required. The root of the DAG.
  name @2 :Text; # A label of at most 255 characters.
  origins @3 :List(Text); # Where to ask first. Those that the node cannot use are skipped.
  meta @4 :List(PinsObjectsReplaceRequestMeta); # Texts that are stored with the pin object, at most 1000.
  collection @5 :Text; # Put the content into this collection of yours.
  path @6 :Text; # The path in the collection.
  overwrite @7 :Bool; # Replace a file at that path.
}

struct PinsObjectsReplaceRequestMeta @0xdcc06eb9ce6df590 {
  name @0 :Text;
  value @1 :Text;
}

struct PinsRemoveRequest @0xa196579a455da52e {
  cid @0 :Text; # Required. The pinned CID.
  owner @1 :Text; # Remove this owner's pin. Operator only.
}

struct PlacedContent @0xd2514853c228c5ee {
  name @0 :Text;
  size @1 :UInt64;
  content @2 :Text;
  part @3 :UInt64;
  parts @4 :UInt64 = 1;
  piece @5 :Text;
  segment @6 :UInt64;
  offset @7 :UInt64;
  length @8 :UInt64;
  root @9 :Text;
}

struct Placement @0xefc0c37515ffa801 {
  content @0 :Text;
  part @1 :UInt64;
  parts @2 :UInt64 = 1;
  piece @3 :Text;
  segment @4 :UInt64;
  offset @5 :UInt64;
  length @6 :UInt64;
  root @7 :Text;
}

struct PolicySetting @0x9a4f34be4d539fdd {
  name @0 :Text;
  value @1 :Text; # As in a configuration file. Null if the setting has its default.
  overrides @2 :List(PolicySettingOverrides); # The members that were started with another value.
}

struct PolicySettingOverrides @0xc1ed8af92f238bf4 {
  member @0 :Text; # Its name.
  value @1 :Text;
}

struct PoolLane @0xae920884ee178b8d {
  name @0 :Text;
  running @1 :UInt64;
  maxRunning @2 :UInt64;
  waiting @3 :UInt64;
  maxWaiting @4 :UInt64;
}

struct PreparationWorker @0xb024358edf33c27a {
  id @0 :Text;
  step @1 :Text; # One of: idle, scanning, generating, indexing, removing.
  dataset @2 :Text;
  generation @3 :UInt64;
  bytes @4 :UInt64; # Read so far for that generation.
  updatedAt @5 :Int64; # When a busy worker last reported progress.
}

struct Problem @0xa693a941fba7eaf8 {
  code @0 :Text;
  message @1 :Text;
}

struct Proof @0xb413c0d551b1b02a {
  content @0 :Text;
  name @1 :Text;
  cid @2 :Text;
  part @3 :UInt64;
  parts @4 :UInt64;
  pieceCid @5 :Text;
  pieceSize @6 :UInt64;
  segmentCid @7 :Text;
  segmentSize @8 :UInt64;
  offset @9 :UInt64;
  subtree @10 :TreePath;
  entry @11 :TreePath;
  root @12 :Text;
  place @13 :ProofPlace;
}

struct ProofPlace @0x9fa150ec54fc4722 {
  blocks @0 :List(ProofPlaceBlocks);
  shown @1 :List(ProofPlaceShown);
  nodes @2 :List(Text);
}

struct ProofPlaceBlocks @0xb7168fe36a009cfa {
  cid @0 :Text;
  offset @1 :UInt64;
  length @2 :UInt64;
}

struct ProofPlaceShown @0x9a638272e9763fb4 {
  offset @0 :UInt64;
  data @1 :Text;
}

struct Provider @0x99509e9df0c6c2a7 {
  id @0 :Text;
  multiaddrs @1 :List(Text);
  peerId @2 :Text;
  sectorSize @3 :UInt64;
  reachable @4 :Bool;
  price @5 :Text;
  verifiedPrice @6 :Text;
  minPiece @7 :UInt64;
  maxPiece @8 :UInt64;
  askExpiry @9 :Int64 = -1;
  askedAt @10 :Int64 = -1;
  dealsMade @11 :UInt64;
  dealsFailed @12 :UInt64;
  retrievalsOk @13 :UInt64;
  retrievalsFailed @14 :UInt64;
  avoidUntil @15 :Int64 = -1;
  problem @16 :Problem;
  country @17 :Text;
  power @18 :Text;
  powerShare @19 :UInt64;
  sectorsLive @20 :UInt64;
  sectorsActive @21 :UInt64;
  sectorsFaulty @22 :UInt64;
  checksFailingSince @23 :Int64 = -1;
  checkFailedAt @24 :Int64 = -1;
  owner @25 :Text;
  worker @26 :Text;
  operator @27 :Text; # The lowest id among the providers that the same operator runs.
  kind @28 :Text; # One of: market, warm.
  registryId @29 :UInt64;
  serviceUrl @30 :Text;
  endorsed @31 :Bool;
  indexesIpfs @32 :Bool;
  lacksHttpRetrieval @33 :Bool;
  incidentAt @34 :Int64 = -1;
  name @35 :Text;
  unapproved @36 :Bool;
  host @37 :Text; # The host of its first address.
  domain @38 :Text; # The registered domain of that host. Empty for an IP address.
  unlisted @39 :Bool;
  refusedAt @40 :Int64 = -1;
  failures @41 :UInt64;
  failing @42 :Bool;
  rent @43 :Text; # The price of a warm provider, in attoUSDFC per TiB and month. The contracts set it.
}

struct ProviderLookup @0x952712d95ed0726a {
  names @0 :List(Text); # The metrics that the criteria use.
  providers @1 :List(RankedProvider); # The highest success rate comes first.
  total @2 :UInt64; # How many match, regardless of the limit.
  storage @3 :Text; # The kind of storage that they offer. One of: inherit, market, warm.
}

struct ProviderMetricsRecord @0xe470d9f75ec370fa {
  source @0 :Text;
  provider @1 :Text;
  values @2 :List(ProviderMetricsRecordValues);
}

struct ProviderMetricsRecordValues @0xb09270754eb2b737 {
  name @0 :Text;
  value @1 :Text;
}

struct ProviderProfile @0xeba3c39f11de0bcc {
  provider @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  suspended @3 :Bool;
  reason @4 :Text;
  byOperator @5 :Bool;
}

struct ProviderProfilesRecord @0xbe30fe0e4e841365 {
  provider @0 :Text;
  name @1 :Text;
  suspended @2 :Bool;
  reason @3 :Text;
  byOperator @4 :Bool;
}

struct ProviderWithSelections @0xb6a8e018bffb40bb {
  id @0 :Text;
  multiaddrs @1 :List(Text);
  peerId @2 :Text;
  sectorSize @3 :UInt64;
  reachable @4 :Bool;
  price @5 :Text;
  verifiedPrice @6 :Text;
  minPiece @7 :UInt64;
  maxPiece @8 :UInt64;
  askExpiry @9 :Int64 = -1;
  askedAt @10 :Int64 = -1;
  dealsMade @11 :UInt64;
  dealsFailed @12 :UInt64;
  retrievalsOk @13 :UInt64;
  retrievalsFailed @14 :UInt64;
  avoidUntil @15 :Int64 = -1;
  problem @16 :Problem;
  country @17 :Text;
  power @18 :Text;
  powerShare @19 :UInt64;
  sectorsLive @20 :UInt64;
  sectorsActive @21 :UInt64;
  sectorsFaulty @22 :UInt64;
  checksFailingSince @23 :Int64 = -1;
  checkFailedAt @24 :Int64 = -1;
  owner @25 :Text;
  worker @26 :Text;
  kind @27 :Text; # One of: market, warm.
  registryId @28 :UInt64;
  serviceUrl @29 :Text;
  endorsed @30 :Bool;
  indexesIpfs @31 :Bool;
  operator @32 :Text; # The lowest id among the providers that the same operator runs.
  lastSelections @33 :List(Selection); # The last 20 selections that considered the provider.
  lacksHttpRetrieval @34 :Bool;
  incidentAt @35 :Int64 = -1;
  name @36 :Text;
  unapproved @37 :Bool;
  host @38 :Text; # The host of its first address.
  domain @39 :Text; # The registered domain of that host. Empty for an IP address.
  unlisted @40 :Bool;
  refusedAt @41 :Int64 = -1;
  failures @42 :UInt64;
  failing @43 :Bool;
  rent @44 :Text; # The price of a warm provider, in attoUSDFC per TiB and month. The contracts set it.
}

struct ProvidersChallengeRequest @0xf5bedde23249cc46 {
  addr @0 :Text; # Required. Provider id, such as f01234.
}

struct ProvidersChallengeResult @0x8ed36a1149a902c2 {
  message @0 :Data; # The bytes to sign, in hexadecimal.
}

struct ProvidersChangeRequest @0x95faf38bd85bafb3 {
  addr @0 :Text; # Required. Provider id, such as f01234.
  country @1 :Text; # Required. Two capital letters (ISO 3166-1), or an empty string for none.
}

struct ProvidersClaimRequest @0xbecc0bd2d355b02f {
  addr @0 :Text; # Required. Provider id, such as f01234.
  signature @1 :Data; # Required. The challenge signed by the worker key, as `lotus wallet sign` prints it.
  name @2 :Text; # A name to show beside the id.
}

struct ProvidersGetRequest @0x9634257565abb4ba {
  addr @0 :Text; # Required. Provider id, such as f01234.
  at @1 :OptionalUInt64; # Read the state as it was at this revision.
}

struct ProvidersListRequest @0x9b8b9a5167442a5f {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
  at @2 :OptionalUInt64; # Read the state as it was at this revision.
}

struct ProvidersListResult @0xf752488240bf4f2c {
  items @0 :List(Provider);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
  asks @3 :ProvidersListResultAsks; # Of all providers that answered. Only on the first page.
}

struct ProvidersListResultAsks @0x93e2eaaf54b51a15 {
  providers @0 :UInt64;
  median @1 :Text; # In attoFIL per GiB and epoch.
  verifiedMedian @2 :Text;
}

struct ProvidersLookupRequest @0x9d9f9abe74c7ba0c {
  criteria @0 :Text; # Which providers to list, as in `success_rate > 0.5`. The default is all.
  limit @1 :UInt64 = 100; # List at most this many. The default is 100.
  storage @2 :Text; # The default is the kind of the named providers, or else the one that a replication gets. One of: inherit, market, warm.
}

struct ProvidersProfileChangeRequest @0xb2cc90205ed62f21 {
  addr @0 :Text; # Required. Provider id, such as f01234.
  name @1 :Text; # A name to show beside the id.
  suspended @2 :OptionalBool; # Whether the provider is left out of new deals.
  reason @3 :Text; # Why it is suspended.
}

struct ProvidersProfileRequest @0xe37c38f7a5834b52 {
  addr @0 :Text; # Required. Provider id, such as f01234.
}

struct ProvidersRecord @0x9aa1f346209c54fb {
  id @0 :Text;
  multiaddrs @1 :List(Text);
  peerId @2 :Text;
  sectorSize @3 :UInt64;
  reachable @4 :Bool;
  price @5 :Text;
  verifiedPrice @6 :Text;
  minPiece @7 :UInt64;
  maxPiece @8 :UInt64;
  askExpiry @9 :Int64 = -1;
  askedAt @10 :Int64 = -1;
  dealsMade @11 :UInt64;
  dealsFailed @12 :UInt64;
  retrievalsOk @13 :UInt64;
  retrievalsFailed @14 :UInt64;
  avoidUntil @15 :Int64 = -1;
  problem @16 :Problem;
  country @17 :Text;
  power @18 :Text;
  powerShare @19 :UInt64;
  sectorsLive @20 :UInt64;
  sectorsActive @21 :UInt64;
  sectorsFaulty @22 :UInt64;
  checksFailingSince @23 :Int64 = -1;
  checkFailedAt @24 :Int64 = -1;
  owner @25 :Text;
  worker @26 :Text;
  kind @27 :Text; # One of: market, warm.
  registryId @28 :UInt64;
  serviceUrl @29 :Text;
  endorsed @30 :Bool;
  indexesIpfs @31 :Bool;
  lacksHttpRetrieval @32 :Bool;
  incidentAt @33 :Int64 = -1;
  name @34 :Text;
  unapproved @35 :Bool;
  unlisted @36 :Bool;
  refusedAt @37 :Int64 = -1;
  failures @38 :UInt64;
  failing @39 :Bool;
}

struct ProvidersRefreshResult @0x8b9a4de1667c04a9 {
  items @0 :List(MetricSource);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ProvidersSourcesResult @0xc8928ad4d045c255 {
  items @0 :List(MetricSource);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ProvidersUnbanRequest @0xaebf43b07b9a7e48 {
  addr @0 :Text; # Required. Provider id, such as f01234.
}

struct PublicAddRequest @0x9ed2c3fba753beb2 {
  cid @0 :Text; # Required. The CID of one of your pins or contents.
  content @1 :Text; # The id of the content. The default is your pin of the CID, or else a content with it.
}

struct PublicListRequest @0xfa17a7454eff6fee {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct PublicListResult @0x9a5385c0b6261e5b {
  items @0 :List(PublicRoot);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct PublicRemoveRequest @0xe81518c2af2c6617 {
  cid @0 :Text; # Required. The public CID.
  owner @1 :Text; # Withdraw what this owner made public. Operator only.
}

struct PublicRoot @0xd4ccbb27440e3913 {
  cid @0 :Text;
  owner @1 :Text;
  content @2 :Text; # The id of the content. Empty for a pin.
  recursive @3 :Bool = true; # False if only the root block is public.
  created @4 :Int64;
}

struct PublicRootsRecord @0xb8ed0c6fb25f6634 {
  cid @0 :Text;
  owner @1 :Text;
  content @2 :Text;
  recursive @3 :Bool;
  created @4 :Int64;
}

struct QueueBackupRequest @0xc5a6809ba162ebfb {
  source @0 :Text; # Required. The folder of the node's machine: an absolute path, or one that starts with ~. Each run follows its links.
  name @1 :Text; # The collection. The default is the folder's name, or `home` for a home folder. The name of a backup moves it to this folder.
  at @2 :Text; # The time of the daily run as HH:MM, in the node's time zone. The default is a day after the last run.
  exclude @3 :List(Text); # The patterns of paths to leave out, as for `weir sync`. They replace the saved ones. `#ignore-file:PATH` stands for the lines of that file, which each run reads.
  deleteExcluded @4 :OptionalBool; # Delete the stored files that are excluded, so that their versions expire.
  allowDeletions @5 :Bool; # Start although the collection has files that the folder lacks.
  callerFolder @6 :Text; # Sent by `weir backup` to identify its folder. It is refused if the node's is another.
  expectEvery @7 :Text; # How often data is expected, such as 7d. A longer silence is serious. `never` expects none, and `auto` goes by the last days.
  addExclude @8 :List(Text); # Patterns to append to the saved ones.
  removeExclude @9 :List(Text); # Saved patterns or ignore files to remove.
  dryRun @10 :Bool; # Return the job as it would be, and change nothing.
  allowEmpty @11 :Bool; # Let the next run mirror folders that have no files left. It implies `allowDeletions`.
  ignoreCtime @12 :OptionalBool; # Trust size and modification time, where change times are not stable.
}

struct QueueCancelRequest @0xda61b978ed85ee99 {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueCandidatesRequest @0xfe02c567f8365f80 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct QueueCandidatesResult @0xc997d4b6306da9b6 {
  items @0 :List(Content);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct QueueGetRequest @0xcc6e299fa4351bbe {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueJob @0x9376714cdd1a311b {
  name @0 :Text;
  owner @1 :Text;
  origin @2 :Text; # One of: built-in, config, api.
  kind @3 :Text;
  every @4 :UInt64;
  on @5 :Text;
  retries @6 :UInt64 = 3;
  source @7 :Text;
  target @8 :Text;
  keep @9 :UInt64;
  olderThan @10 :UInt64;
  minSize @11 :UInt64;
  repair @12 :Bool;
  paused @13 :Bool;
  running @14 :Bool;
  due @15 :Int64; # When the next run starts; 0 if none is planned.
  lastRun @16 :QueueRun;
  runsOn @17 :Text; # In a cluster: the members that run the job. One of: all, leader, member.
  member @18 :Text; # The id of the member whose configuration or folder it is.
  exclude @19 :List(Text); # For folder and rescan, the patterns of paths to leave out, as for `weir sync`.
  links @20 :Bool; # No longer used.
  folders @21 :Bool; # No longer used.
  delete @22 :Bool; # For folder and rescan, delete the entries that the source no longer has.
  allowEmpty @23 :Bool; # For folder and rescan, let `delete` mirror a folder that has no files left.
  at @24 :Text; # The time of the daily run, in the node's time zone; empty if there is none.
  excludeCaches @25 :Bool; # For folder, leave out folders that are named .cache or have a CACHEDIR.TAG.
  oneFileSystem @26 :Bool; # For folder, leave out the other file systems that are mounted below it.
  noWatch @27 :Bool; # For folder, start no run when its files change.
  deleteExcluded @28 :Bool; # For folder and rescan, let `delete` also delete what is excluded.
  progress @29 :QueueProgress; # Of a folder job that is running on the member that answers.
  expectEvery @30 :Text; # For folder and rescan, how long the source may be absent, or `never` or `auto`.
  maxWait @31 :UInt64 = 1209600; # For rescan, how long small changes are collected. The default is 14d; 0 buys at once. In seconds.
  ignoreCtime @32 :Bool; # For folder, trust size and modification time, where change times are not stable.
}

struct QueueJobsRecord @0xa8cda6380f953d8f {
  owner @0 :Text;
  name @1 :Text;
  settings @2 :QueueJobsRecordSettings;
  paused @3 :Bool;
  running @4 :Bool;
  due @5 :Int64;
}

struct QueueJobsRecordSettings @0x8b2636fc14df0328 {
  kind @0 :Text;
  every @1 :UInt64;
  on @2 :Text;
  retries @3 :UInt64;
  source @4 :Text;
  target @5 :Text;
  keep @6 :UInt64;
  olderThan @7 :UInt64;
  minSize @8 :UInt64;
  repair @9 :Bool;
}

struct QueueListResult @0xa487be47877646d6 {
  items @0 :List(QueueJob);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct QueuePauseRequest @0xa0fc60f30d1946fb {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueProgress @0x933ce894539efede {
  scanning @0 :Bool = true; # The run is still looking for changes, so the totals are not known yet.
  files @1 :UInt64; # The new and changed files that are done.
  totalFiles @2 :UInt64;
  bytes @3 :UInt64; # The bytes of those files that are done.
  totalBytes @4 :UInt64;
}

struct QueueRemoveRequest @0x823315aab97ca3b8 {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueResumeRequest @0xf4e3b5085898f1f9 {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueRun @0xeaaa7b02f812d25c {
  number @0 :UInt64;
  trigger @1 :Text; # Why it ran: schedule, request, retry, source (it was missing), folder, or the name of an event.
  state @2 :Text; # One of: running, done, failed, cancelled.
  started @3 :Int64;
  finished @4 :Int64;
  message @5 :Text; # What the run did, or why it failed.
}

struct QueueRunRequest @0xe6999086290bdbcb {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueRunsRecord @0xd5e6be30ed42ff7f {
  owner @0 :Text;
  job @1 :Text;
  number @2 :UInt64;
  trigger @3 :Text;
  state @4 :Text;
  started @5 :Int64;
  finished @6 :Int64;
  message @7 :Text;
}

struct QueueRunsRequest @0xcfaedeaa19c333e4 {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
}

struct QueueRunsResult @0x96b0124e167e6206 {
  items @0 :List(QueueRun);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct QueueSetRequest @0x83b8bd60a68a477c {
  name @0 :Text; # The name of the job.
  owner @1 :Text; # The job belongs to this owner. Operator only.
  kind @2 :Text; # What the job does. The default is its name. One of: gc, check, backup, offload, pin, folder, rescan.
  every @3 :UInt64; # The time from the end of one run to the next. In seconds.
  on @4 :Text; # Run after each event of this name, such as piece.placed.
  retries @5 :UInt64 = 3; # How often a failed run is repeated. The default is 3.
  source @6 :Text; # For pin, an IPNS name or a DNSLink domain. For folder, a folder of the node. For rescan, a data set.
  target @7 :Text; # For backup, a folder of the node. For folder, the name of a collection.
  keep @8 :UInt64; # The backups (default 7) or pinned versions (default 1) to keep.
  olderThan @9 :UInt64; # Offload only contents of at least this age. In seconds.
  minSize @10 :UInt64; # Offload only contents of at least this size. In bytes.
  repair @11 :Bool; # For check, repair damaged blocks from other copies.
  member @12 :Text; # For folder in a cluster, the member that has the folder. The default is the one that is asked.
  exclude @13 :List(Text); # For folder and rescan, the patterns of paths to leave out, as for `weir sync`.
  links @14 :Bool; # No longer used.
  folders @15 :Bool; # No longer used.
  delete @16 :Bool; # For folder and rescan, delete the entries that the source no longer has.
  allowEmpty @17 :Bool; # For folder and rescan, let `delete` mirror a folder that has no files left.
  at @18 :Text; # Run daily at this time, as HH:MM or with am or pm, in the node's time zone.
  excludeCaches @19 :Bool; # For folder, leave out folders that are named .cache or have a CACHEDIR.TAG.
  oneFileSystem @20 :Bool; # For folder, leave out the other file systems that are mounted below it.
  noWatch @21 :Bool; # For folder, start no run when its files change.
  deleteExcluded @22 :Bool; # For folder and rescan, let `delete` also delete what is excluded.
  expectEvery @23 :Text; # For folder and rescan, how long the source may be absent, or `never` or `auto`.
  maxWait @24 :UInt64 = 1209600; # For rescan, how long small changes are collected. The default is 14d; 0 buys at once. In seconds.
  ignoreCtime @25 :Bool; # For folder, trust size and modification time, where change times are not stable.
}

struct Quota @0xc6843c4d00aae592 {
  bytes @0 :UInt64; # In bytes.
  jobs @1 :UInt64;
  spend @2 :Text;
}

struct QuotaUse @0x9da4b3acc90ae01a {
  limit @0 :UInt64;
  used @1 :UInt64;
}

struct RankedProvider @0xb783ec78a249f3fb {
  id @0 :Text;
  metrics @1 :Text; # Numbers, booleans and strings by name. JSON.
}

struct Record @0xd7283f5e91c6b40a {
  # Change.view of a watch, by table.
  union {
    contents @0 :Content;
    buckets @1 :Bucket;
    pieces @2 :Piece;
    placements @3 :Placement;
    deals @4 :Deal;
    providers @5 :ProvidersRecord;
    selections @6 :Selection;
    wallets @7 :Address;
    chainMessages @8 :ChainMessagesRecord;
    userBudgets @9 :UserBudgetsRecord;
    ffsInstances @10 :FfsInstancesRecord;
    ffsCids @11 :FfsCidsRecord;
    ffsRetrievals @12 :Retrieval;
    ffsWebhooks @13 :FfsWebhooksRecord;
    ffsDefaults @14 :FfsDefaultsRecord;
    users @15 :UsersRecord;
    invitations @16 :InvitationsRecord;
    providerProfiles @17 :ProviderProfilesRecord;
    tokens @18 :TokensRecord;
    s3Keys @19 :S3KeysRecord;
    fetches @20 :FetchesRecord;
    publicRoots @21 :PublicRootsRecord;
    servicePins @22 :ServicePinsRecord;
    ipnsKeys @23 :IpnsKeysRecord;
    ipnsRecords @24 :IpnsRecordsRecord;
    collections @25 :CollectionsRecord;
    collectionEntries @26 :CollectionEntriesRecord;
    shareLinks @27 :ShareLinksRecord;
    clusterMembers @28 :ClusterMembersRecord;
    clusterLeader @29 :ClusterLeaderRecord;
    memberHealth @30 :MemberHealthRecord;
    replicatedObjects @31 :ReplicatedObjectsRecord;
    replicas @32 :ReplicasRecord;
    datasets @33 :DatasetsRecord;
    datasetOptions @34 :DatasetOptionsRecord;
    generations @35 :GenerationsRecord;
    skippedPaths @36 :SkippedPathsRecord;
    replications @37 :ReplicationsRecord;
    replicationLimits @38 :ReplicationLimitsRecord;
    replicationCars @39 :ReplicationCarsRecord;
    datasetPublications @40 :DatasetPublicationsRecord;
    providerMetrics @41 :ProviderMetricsRecord;
    metricSources @42 :MetricSourcesRecord;
    trackedClients @43 :TrackedClientsRecord;
    trackedDeals @44 :TrackedDealsRecord;
    queueJobs @45 :QueueJobsRecord;
    queueRuns @46 :QueueRunsRecord;
  }
}

struct RecordedMountPoints @0xf2ee7d580c61effa {
  known @0 :Bool; # A run of this source has recorded them. Otherwise any folder may be a mount point.
  mountPoints @1 :List(Text); # The folders below the source that are or may be mount points.
}

struct RecoveryCheck @0x8256f5f5e86e8dde {
  name @0 :Text; # One of: catalog, seed-words, payer, payments, history.
  status @1 :Text; # One of: ok, warning, skipped.
  detail @2 :Text;
  fix @3 :Text; # Empty unless the status is `warning`.
}

struct Reencryption @0xe3a9e71905026078 {
  contents @0 :UInt64; # The selected contents that were plain and can be encrypted.
  done @1 :UInt64; # How many of them this request has encrypted.
  estimate @2 :Estimate; # The cost of the new deals. Null with `yes`, without a network, or if there are none.
  plainDeals @3 :UInt64; # The deals that keep the contents unencrypted until they end.
  plainUntil @4 :Int64 = -1; # The epoch at which the last of them ends.
  sharedPieces @5 :List(Text); # Up to 100 plain pieces that are renewed, because other contents need them.
  skippedCount @6 :UInt64; # The selected contents that stay plain.
  skipped @7 :List(ReencryptionSkipped); # The first 100 of them.
}

struct ReencryptionSkipped @0xe0e585d842a89aa4 {
  id @0 :Text;
  name @1 :Text;
  reason @2 :Text;
}

struct Rejection @0xaf048fdd1ea066d1 {
  provider @0 :Text;
  code @1 :Text;
  reason @2 :Text;
  value @3 :Text;
  limit @4 :Text;
}

struct ReleasedDeletions @0xc3419b0fd3b4e436 {
  deletions @0 :UInt64; # The number of deletions that were held.
}

struct RentBudget @0xc6d668d319a6991b {
  owner @0 :Text; # Empty for the whole node.
  limit @1 :Text; # In attoUSDFC per month.
  used @2 :Text; # A month of rent, and the fees of the last 30 days.
}

struct ReplicaChange @0x835c3e8573fdad73 {
  revision @0 :UInt64;
  time @1 :Int64;
  event @2 :Text;
  object @3 :Text;
  member @4 :Text; # Whose copy changed; empty for a change of the allocations.
  name @5 :Text; # Of the member.
  reason @6 :Text;
  holders @7 :List(Text); # After the change.
}

struct ReplicasRecord @0xfa9ac6c44a5b6c0f {
  object @0 :Text;
  member @1 :Text;
  state @2 :Text; # One of: held, failed, releasing.
  recursive @3 :Bool;
  problem @4 :Problem;
  attempts @5 :UInt64;
  changed @6 :Int64;
  retryAt @7 :Int64;
}

struct ReplicatedCar @0xa416b96c189895d1 {
  index @0 :UInt64;
  isIndex @1 :Bool; # Whether it holds a part of the data set's index.
  dataCid @2 :Text;
  pieceCid @3 :Text;
  pieceSize @4 :UInt64;
  carSize @5 :UInt64;
  file @6 :Text; # The name of its file, if it is from a `path`.
  job @7 :Text; # The id of its latest auction.
  deals @8 :List(Deal);
}

struct ReplicatedObject @0x8c6e436038ba4f4e {
  id @0 :Text; # The subject of its events, unless it has a `batch`.
  kind @1 :Text; # One of: pin, content, piece.
  cid @2 :Text;
  name @3 :Text; # Of a pin.
  owner @4 :Text;
  bytes @5 :UInt64;
  state @6 :Text; # Degraded: too few copies, and no member can take one. Failed: no member has a copy. One of: replicated, replicating, degraded, failed.
  replicationMin @7 :Int64; # -1 means every member.
  replicationMax @8 :Int64;
  holders @9 :List(Text); # The members with a verified copy, without those that have failed.
  allocations @10 :List(Text); # The members that should hold a copy.
  master @11 :Text;
  reason @12 :Text; # Of the last change to its members or options.
  copies @13 :List(Copy);
  batch @14 :Text; # Of a content that is copied together with others: the subject of their events.
}

struct ReplicatedObjectsRecord @0xd9d2646700752f55 {
  id @0 :Text;
  owner @1 :Text;
  root @2 :Text;
  size @3 :UInt64;
  minCopies @4 :UInt64;
  maxCopies @5 :UInt64;
  preferred @6 :List(Text);
  allocations @7 :List(Text);
  master @8 :Text;
  reason @9 :Text;
  created @10 :Int64;
  pin @11 :ReplicatedObjectsRecordPin;
}

struct ReplicatedObjectsRecordPin @0xa27dc4b7bd7b86fc {
  name @0 :Text;
  recursive @1 :Bool;
  expires @2 :Int64;
  metadata @3 :List(ReplicatedObjectsRecordPinMetadata);
  origins @4 :List(Text);
  updateOf @5 :Text;
  byOperator @6 :Bool;
  public @7 :Bool;
  external @8 :Bool;
  blocks @9 :UInt64;
}

struct ReplicatedObjectsRecordPinMetadata @0xbcf15bc031a50c6a {
  name @0 :Text;
  value @1 :Text;
}

struct Replication @0xfc53fa1126a05f5e {
  id @0 :Text;
  owner @1 :Text;
  created @2 :Int64;
  datasetId @3 :Text; # Empty for CAR files.
  path @4 :Text; # Of the CAR files.
  minReplicas @5 :UInt64 = 1;
  criteria @6 :Text;
  client @7 :Text; # Empty for the node's default address.
  verified @8 :Bool;
  duration @9 :Int64; # In epochs; 0 is the node's default.
  startDelay @10 :Int64; # In epochs; 0 is the node's default.
  maxPending @11 :UInt64 = 10;
  maxBytesPerDay @12 :UInt64;
  maxDeals @13 :UInt64;
  allowedPieces @14 :List(Text); # Empty if all CARs get deals.
  allowPadding @15 :Bool;
  offline @16 :Bool;
  auction @17 :Bool;
  urlPrefix @18 :Text;
  urlTemplate @19 :Text;
  verdict @20 :Text; # Whether all of its data is safe. Absent with `brief`. One of: safe, in-progress, unprotected, at-risk, lost.
  state @21 :Text; # A completed replication is still repaired and renewed. One of: active, paused, completed, failed, removed.
  problem @22 :Problem;
  total @23 :UInt64; # CARs, with those that are only planned and those of the index, without those that are not allowed.
  completed @24 :UInt64; # CARs that have all their replicas.
  inProgress @25 :UInt64; # CARs that have some deals, but too few active ones.
  activeDeals @26 :UInt64;
  pendingDeals @27 :UInt64;
  skipped @28 :UInt64; # Entries of the source or the folder that are in no CAR. 0 with `brief`.
  skippedPaths @29 :List(ReplicationSkippedPaths); # The first 1,000 of them.
  asOf @30 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @31 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  storage @32 :Text; # The kind of its copies. One of: inherit, market, warm.
}

struct ReplicationCarsRecord @0xc1e6772b3c8b3f46 {
  replication @0 :Text;
  number @1 :UInt64;
  content @2 :Text;
  path @3 :Text;
}

struct ReplicationLimitsRecord @0x91fd8fe38164ae5c {
  replication @0 :Text;
  maxDeals @1 :UInt64;
  pieces @2 :List(Text);
  allowPadding @3 :Bool;
}

struct ReplicationSkippedPaths @0xf9f2eb075d71e91f {
  path @0 :Text;
  reason @1 :Text;
}

struct ReplicationsCarsRequest @0xba969312781ffddf {
  id @0 :Text; # The replication's id, or the name or id of its data set.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
}

struct ReplicationsCarsResult @0x8d2260b49a9ca61b {
  items @0 :List(ReplicatedCar);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ReplicationsChangeRequest @0xf4f9bf29e19fa6fc {
  id @0 :Text; # The replication's id, or the name or id of its data set.
  minReplicas @1 :OptionalUInt64; # Providers that must hold each CAR.
  criteria @2 :Text; # Which providers may get deals, as in `success_rate > 0.5`. Empty allows all.
  client @3 :Text; # The address that pays. The default is the node's, or that of the FFS instance.
  verified @4 :OptionalBool; # Make verified deals with the client's DataCap.
  duration @5 :OptionalInt64; # Of a deal. The default is 519d. In epochs.
  startDelay @6 :OptionalInt64; # The time for transfer and sealing. The default is 3d. In epochs.
  maxPending @7 :OptionalUInt64; # Deals that one provider may have unsealed at once. The default is 10, and 0 is no limit.
  maxBytesPerDay @8 :OptionalUInt64; # Piece bytes for one provider in any 24 hours. The default is 0, no limit. In bytes.
  maxDeals @9 :OptionalUInt64; # Live deals of the whole replication. The default is 0, no limit.
  allowedPieces @10 :List(Text); # Only CARs with these piece CIDs get deals. Empty allows all.
  allowPadding @11 :OptionalBool; # Make deals without approval for pieces that are mostly padding. Operator only.
  state @12 :Text; # Pause, resume or remove it. Resuming also retries after a failure. One of: active, paused, removed.
}

struct ReplicationsCreateRequest @0xcb8d5f0fc3deff13 {
  datasetId @0 :Text; # The name or id of a data set. It may still be in preparation.
  path @1 :Text; # Instead of a data set: a CAR file or a folder of them, under a --reference-root.
  dataCid @2 :Text; # The root of that CAR file. It is checked, or read from the file.
  pieceCid @3 :Text; # Its piece. It is checked, or computed.
  pieceSize @4 :UInt64; # Its padded piece size. The default is the smallest that holds it. In bytes.
  minReplicas @5 :OptionalUInt64; # Providers that must hold each CAR.
  criteria @6 :Text; # Which providers may get deals, as in `success_rate > 0.5`. Empty allows all.
  client @7 :Text; # The address that pays. The default is the node's, or that of the FFS instance.
  verified @8 :OptionalBool; # Make verified deals with the client's DataCap.
  duration @9 :OptionalInt64; # Of a deal. The default is 519d. In epochs.
  startDelay @10 :OptionalInt64; # The time for transfer and sealing. The default is 3d. In epochs.
  maxPending @11 :OptionalUInt64; # Deals that one provider may have unsealed at once. The default is 10, and 0 is no limit.
  maxBytesPerDay @12 :OptionalUInt64; # Piece bytes for one provider in any 24 hours. The default is 0, no limit. In bytes.
  maxDeals @13 :OptionalUInt64; # Live deals of the whole replication. The default is 0, no limit.
  allowedPieces @14 :List(Text); # Only CARs with these piece CIDs get deals. Empty allows all.
  allowPadding @15 :OptionalBool; # Make deals without approval for pieces that are mostly padding. Operator only.
  offline @16 :Bool; # The providers get the CARs in another way, such as on disks.
  urlPrefix @17 :Text; # Providers download PREFIX/DATA_CID.car from another server.
  urlTemplate @18 :Text; # Providers download this URL, with {PIECE_CID} or {DATA_CID} filled in.
  auction @19 :Bool; # Hand the CARs to the node's auctioneer, which makes the deals.
  encryption @20 :Text; # On a node that encrypts, `off` is required to send data that is not encrypted. One of: inherit, on, off.
  storage @21 :Text; # The kind of the copies. The default is the node's setting. One of: inherit, market, warm.
}

struct ReplicationsGetRequest @0xd134743cfc496239 {
  id @0 :Text; # The replication's id, or the name or id of its data set.
  brief @1 :Bool; # Leave out the verdict and the skipped entries, for which every CAR is read.
}

struct ReplicationsListResult @0xaacefe9b78467e85 {
  items @0 :List(Replication);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct ReplicationsRecord @0xfc5e95ed4a62b237 {
  id @0 :Text;
  owner @1 :Text;
  created @2 :Int64;
  dataset @3 :Text;
  path @4 :Text;
  singleDeal @5 :Bool;
  minReplicas @6 :UInt64;
  criteria @7 :Text;
  client @8 :Text;
  verified @9 :Bool;
  duration @10 :Int64;
  startDelay @11 :Int64;
  maxPending @12 :UInt64;
  maxBytesPerDay @13 :UInt64;
  offline @14 :Bool;
  auction @15 :Bool;
  url @16 :Text;
  urlPrefix @17 :Text;
  state @18 :Text; # One of: active, paused, completed, failed, removed.
  problem @19 :Problem;
  total @20 :UInt64;
  completed @21 :UInt64;
  inProgress @22 :UInt64;
  activeDeals @23 :UInt64;
  pendingDeals @24 :UInt64;
}

struct ReplicationsRemoveRequest @0xa26876cddeafa86e {
  id @0 :Text; # The replication's id, or the name or id of its data set.
}

struct ResolveRequest @0xcbed9ab859b34fc3 {
  name @0 :Text; # Required. NAME[@TIME][/PATH]. NAME is a name, an id, a CID, or a prefix of a CID or of a content's id.
  prefer @1 :Text; # The kind that wins when several have the name. The default is `content`. One of: content, collection, dataset.
  wholeName @2 :Bool; # A name that contains a slash wins over a name with a path.
  owner @3 :Text; # Look only among this owner's names. A user finds only the collections that were granted to her.
  own @4 :Bool; # Do not fall back on other owners' names, which the operator otherwise does.
  exact @5 :Bool; # Accept no prefix, and no name that several contents have.
  summary @6 :Bool; # Add the size and the verdict. For a collection they cover only PATH at TIME.
  cost @7 :Bool; # Add the summary with its deals and their price.
  parts @8 :Bool; # Add the summary with the ids of its contents, unless the name means a collection.
  names @9 :Bool; # Add the summary, and whether the seed words would recover the names.
  utcOffset @10 :Int64; # The seconds by which the time zone of a date in TIME is ahead of UTC.
}

struct ResolvedName @0x81b24b958e7c60e8 {
  kind @0 :Text; # `cid` is a CID that no record of the caller has as its root. It may be a block inside one. One of: content, collection, dataset, ffs, pin, cid.
  id @1 :Text; # Names it in the routes of its kind. It is a CID if several contents match, or an earlier index.
  name @2 :Text;
  owner @3 :Text;
  cid @4 :Text; # The root, or the index of a data set. A collection has none.
  created @5 :Int64;
  path @6 :Text; # The path inside it, which need not exist.
  encodedPath @7 :Text; # The percent-encoded path, when it is not valid UTF-8.
  time @8 :OptionalInt64; # The TIME of the name, in milliseconds since 1970.
  contents @9 :List(Text); # For the kind `content`: the ids of those that match. They have the same CID.
  others @10 :List(NameCandidate); # Objects of other kinds that have the same name. Their ids select them.
  summary @11 :NameSummary;
  run @12 :OptionalUInt64; # For NAME@whole and NAME@previous: the number of the run, whose end is `time`.
  warning @13 :Text; # The files are a mix of several runs, or there are later changes than the run.
  selector @14 :Text; # If TIME is no instant: `whole`, `previous`, `yesterday`, or a date as 2026-11-21.
}

struct Retrieval @0xe0376f8fb36b9f9f {
  instance @0 :Text;
  id @1 :Text;
  cid @2 :Text;
  address @3 :Text;
  pending @4 :Bool = true;
  bytesReceived @5 :UInt64;
  paid @6 :Text;
  started @7 :Int64;
  ended @8 :Int64;
  updated @9 :Int64;
  err @10 :ErrCause;
}

struct RoutingPeerRequest @0xae9129edc26254e6 {
  id @0 :Text; # Required. A peer id.
}

struct RoutingProvideRequest @0xc2ac50aeff2b2d9c {
  cid @0 :Text; # Required. A public root.
}

struct RoutingProvideResult @0xef877e6157894803 {
  peers @0 :UInt64; # The DHT peers that accepted the announcement.
}

struct RoutingProvidersRequest @0xcc2ef2b2bb35986c {
  cid @0 :Text; # Required. The CID to look for.
  max @1 :UInt64 = 20; # The number of providers to look for, 20 by default.
}

struct RoutingProvidersResult @0xf1abdd95c73987ba {
  items @0 :List(PeerRoute);
}

struct RoutingStatusResult @0xf50048a1be80ebb3 {
  dht @0 :Text; # The node's role in the public DHT. One of: off, client, server.
  publicPeers @1 :UInt64; # Peers in the routing table of the public DHT.
  localPeers @2 :UInt64; # Peers in the routing table of the DHT on private addresses.
  routers @3 :List(Text);
  ipni @4 :List(Text);
  rootsWaiting @5 :UInt64; # Public roots that are due to be announced.
  rootsFailed @6 :UInt64; # Public roots whose announcement failed and will be retried, up to 4096.
  lastSweep @7 :OptionalInt64; # When the last complete pass over the public roots began.
  lastError @8 :Text; # Why the last of those announcements failed.
  warning @9 :Text; # Why peers of the public network cannot find this node.
}

struct RunAddition @0xca3ddba9a88803f3 {
  number @0 :UInt64; # Of the run.
  addedSize @1 :OptionalUInt64; # Its share of the pieces that were written for its files, for one copy. Removed versions do not count. Null until its files are packed.
}

struct RunAdditions @0x8dfe34d3d4484c22 {
  runs @0 :List(RunAddition); # Newest first.
}

struct RunFailure @0xc5b91034babffe56 {
  path @0 :Text;
  message @1 :Text;
}

struct RunSafety @0xb82805af217ec2c6 {
  safe @0 :SyncRun; # The newest run that the seed words would bring back whole, with all its copies.
  newest @1 :SyncRun; # The newest run, in any state.
  pendingFiles @2 :UInt64; # The collection's present files whose first copies are being made.
  laterChanges @3 :Bool; # A later run than the safe one has reached its end, and has changed something.
  expected @4 :Bool; # That run is a backup's, which `buckets.flush` sends at once with its names.
  obstacle @5 :Text; # Why no run can become safe; empty if one can.
  awaitsCatalog @6 :Bool; # The files of that run are safe, but no readable part of the catalog has it.
  recoverable @7 :SyncRun; # The newest run that they would bring back whole from at least one copy.
  shortfall @8 :Text; # What that run lacks, as a sentence. Empty if it is safe, or if it only follows the safe one in the usual way.
  holders @9 :Text; # Without a network, the vaults that have the safe run, as in `main and spare`.
}

struct S3Key @0xdf2fdc0d0853a3eb {
  accessKey @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  readOnly @3 :Bool;
  created @4 :Int64;
  expires @5 :Int64; # 0 is never.
  bucket @6 :Text; # The only bucket that the key reaches. Empty is all of the owner's.
  bypassGovernance @7 :Bool;
  appendOnly @8 :Bool;
  allowLocks @9 :Bool;
  maker @10 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
  granted @11 :Text; # The id of the granted collection that it was made for.
}

struct S3KeysCreateRequest @0xf5a0286a89e075b7 {
  name @0 :Text; # A label for the key.
  owner @1 :Text; # The owner of `bucket`, if that was granted to you. The operator can name any owner.
  readOnly @2 :Bool; # Allow only listing and reading.
  expires @3 :OptionalInt64; # When the key stops working. The default is never, or with the token that creates it. In milliseconds since 1970.
  bucket @4 :Text; # Limit the key to the bucket with this name, which need not exist yet.
  bypassGovernance @5 :Bool; # Allow the key to bypass governance retention, lift legal holds and shorten the default retention.
  appendOnly @6 :Bool; # Allow only reading, and adding files and delete markers to collections that keep versions.
  allowLocks @7 :Bool; # Allow an append-only key to set legal holds, and retentions beyond the bucket's default. Operator only.
}

struct S3KeysListRequest @0xd83f739ff08982fd {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct S3KeysListResult @0xa3f618fab96d743d {
  items @0 :List(S3Key);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct S3KeysRecord @0x81b717401eda47de {
  accessKey @0 :Text;
  owner @1 :Text;
  name @2 :Text;
  created @3 :Int64;
  expires @4 :Int64;
  readOnly @5 :Bool;
  bucket @6 :Text;
  bypassGovernance @7 :Bool;
  appendOnly @8 :Bool;
  allowLocks @9 :Bool;
}

struct S3KeysRevokeRequest @0xd0b3dd2dde7063f7 {
  accessKey @0 :Text; # The access key.
}

struct SafeScan @0x97f928e25f360c2a {
  index @0 :Text;
  time @1 :Int64; # When that index was first written.
  current @2 :Bool; # No later scan has found a change.
}

struct Scheduler @0xd118ed489a3a9143 {
  name @0 :Text;
  hot @1 :Text;
  selector @2 :Text;
  miners @3 :List(Text);
  parallel @4 :UInt64;
  repairEvery @5 :Int64;
  maxPrice @6 :Text;
  leastSize @7 :UInt64;
  openJobs @8 :UInt64;
}

struct Seed @0xa237f49a769ca910 {
  id @0 :Text; # A fingerprint that reveals nothing about the words.
  path @1 :Text;
  next @2 :UInt64; # The index of the next key.
  notFromSeed @3 :List(Text); # Addresses that the words would not restore.
}

struct SeedWithWords @0xdcec5c0cab5d5d4e {
  id @0 :Text; # A fingerprint that reveals nothing about the words.
  path @1 :Text;
  next @2 :UInt64; # The index of the next key.
  notFromSeed @3 :List(Text); # Addresses that the words would not restore.
  words @4 :Text;
}

struct Selection @0xc089bb7a80750f08 {
  piece @0 :Text;
  at @1 :Int64 = -1;
  wanted @2 :UInt64;
  chosen @3 :List(Text);
  rejections @4 :List(Rejection);
}

struct ServedPieceList @0xfbd3abd036cca1bb {
  url @0 :Text; # Of the list, on the pieces listener of this node.
  path @1 :Text; # The path of that URL.
  pieces @2 :UInt64;
  size @3 :UInt64; # The sum of the padded pieces, which a deal pays for.
}

struct ServicePinsRecord @0xcfa88a1185143ce7 {
  id @0 :Text;
  owner @1 :Text;
  created @2 :Int64;
  cid @3 :Text;
  name @4 :Text;
  origins @5 :List(Text);
  meta @6 :List(ServicePinsRecordMeta);
}

struct ServicePinsRecordMeta @0xae03919d11c65d15 {
  key @0 :Text;
  value @1 :Text;
}

struct ServiceStatus @0xad56531b1e905a16 {
  name @0 :Text;
  leaderOnly @1 :Bool; # In a cluster it runs only on the leader.
  running @2 :Bool;
  openRequests @3 :UInt64;
  answeredRequests @4 :UInt64; # Since the service started.
  queued @5 :UInt64; # Items that wait for a pass or are in one.
  scheduled @6 :UInt64; # Items that have a due time.
  failing @7 :UInt64; # Items whose last pass failed. They are retried with back-off.
  lastError @8 :Text; # Of a pass, with the item's key. It stays after a later success.
  lastErrorAt @9 :Int64; # 0 is never.
}

struct Services @0xaae510d2e96d1087 {
  services @0 :List(ServiceStatus); # In the order in which they start. Actors that are not services come first. They count no requests or due times, and their `failing` covers the last hour.
  lanes @1 :List(PoolLane); # The lanes of the pool that runs blocking work.
}

struct Share @0x8393df4243e21889 {
  id @0 :Text;
  owner @1 :Text;
  collection @2 :Text;
  path @3 :Text;
  created @4 :Int64;
  expires @5 :Int64;
  maker @6 :Text; # user:NAME or token:NAME. Empty if an earlier release made it.
}

struct ShareLinksRecord @0xf72f7977220e254a {
  owner @0 :Text;
  collection @1 :Text;
  path @2 :Text;
  content @3 :Text;
  created @4 :Int64;
  expires @5 :Int64;
}

struct SharesCreateRequest @0x9405324a3dd09e49 {
  id @0 :Text; # The id or the name of the collection.
  path @1 :Text; # Required. The path in the collection.
  expires @2 :OptionalInt64; # How long the link works. The default is 7d, or less if the key that creates it expires sooner. In seconds.
}

struct SharesDownloadRequest @0xa9ccc4889de02f4d {
  token @0 :Text; # The last part of the link.
}

struct SharesListResult @0xbabf775fa40fa76e {
  items @0 :List(Share);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct SharesRevokeRequest @0xf4f09195f9ef3d10 {
  id @0 :Text; # The id of the link.
}

struct SkippedPathsRecord @0x9d17c0a7551ffccc {
  dataset @0 :Text;
  path @1 :Text;
  reason @2 :Text;
}

struct Status @0xe3ea857dcc7b34b7 {
  verdict @0 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @1 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @2 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  contents @3 :Sum;
  conditions @4 :List(Attention); # One for each id, the most urgent first. At most 1,000.
  serious @5 :UInt64; # The number of conditions that are serious and not muted.
  bill @6 :MonthlyBill; # Of the whole node. Only for the operator, and null if the records cannot be read.
  encrypted @7 :Bool; # Whether new data without a choice of its own is encrypted.
  nextStep @8 :NextStep; # What a node that is not set up, unfunded or empty needs next.
  transfers @9 :Transfers; # What the node has left to send to providers. Only for the operator.
  affected @10 :Sum; # The contents that have the node's verdict.
  topUp @11 :TopUp; # What to pay for warm storage, where, and by when. Only for the operator, and while there are costs.
  userCollections @12 :CollectionTotals; # The collections of all owners but the caller. Only for the operator.
  quota @13 :QuotaUse; # What the caller may store and has stored, in bytes. Null without a quota.
  needsVault @14 :Bool; # The node has no network, and keeps its data in vaults.
}

struct StoreCheck @0x8f2e22f3bac3463a {
  whole @0 :Bool; # No damage remains.
  blocks @1 :UInt64;
  bytes @2 :UInt64;
  damaged @3 :List(Text);
  mended @4 :List(Text); # Damaged blocks that were repaired from another copy.
  doubled @5 :List(Text); # Loose blocks that a pack also holds.
  unreadable @6 :List(Text);
  unindexed @7 :UInt64;
  missing @8 :List(StoreCheckMissing);
  records @9 :List(StoreCheckRecords);
  seed @10 :Problem; # Why the seed cannot be read, or does not open the encrypted pieces.
  files @11 :List(DamagedFile); # The other files of the data folder that are damaged or missing, such as keys.
}

struct StoreCheckMissing @0xad04d20d3cbccf1b {
  cid @0 :Text;
  content @1 :Text;
  name @2 :Text;
}

struct StoreCheckRecords @0xe54f018c30dcd087 {
  where @0 :Text;
  what @1 :Text;
}

struct StoreCheckRequest @0xbd7b25e9de66a07c {
  repair @0 :Bool; # Repair damaged blocks from other copies.
}

struct StoreGarbageResult @0xeee6a5bc1f3712ae {
  blocks @0 :UInt64;
  bytes @1 :UInt64;
  packs @2 :UInt64; # Packs that were shrunk or deleted.
  packBytes @3 :UInt64;
}

struct StoreGcResult @0xe80dad8dd7c3ea13 {
  blocks @0 :UInt64;
  bytes @1 :UInt64;
  packs @2 :UInt64; # Packs that were shrunk or deleted.
  packBytes @3 :UInt64;
}

struct StoreHeldResult @0xa3ab1bf47e606b6b {
  items @0 :List(HeldRelease); # At most 10,000, ordered by kind and subject.
}

struct StoreMakeRoomRequest @0x979acaf6c89079d2 {
  size @0 :UInt64; # The bytes that the caller is going to write.
  fileSystem @1 :Text; # Where it writes: the device number, a colon and the capacity in bytes. Nothing is offloaded if that is not the node's disk. The default is the node's disk.
}

struct StoreReleaseRequest @0xcdd0ba7d5a12d824 {
  collection @0 :Text; # The id or the name of the collection.
}

struct StoreRoom @0xa4f19567be46f59e {
  offloads @0 :Bool; # The node has `keep-free`, and the disk is its own.
  pending @1 :Bool; # More room is still being made after 15 seconds. Repeat the request.
  room @2 :UInt64; # With `offloads`, the free bytes that the node does not need.
}

struct StoreStat @0xc8f3b5051e7ce516 {
  loose @0 :StoreStatLoose;
  packed @1 :StoreStatPacked;
  packs @2 :StoreStatPacks;
  quarantined @3 :UInt64; # Damaged blocks that were moved aside.
}

struct StoreStatLoose @0xdba725d65e560eee {
  blocks @0 :UInt64;
  bytes @1 :UInt64;
}

struct StoreStatPacked @0xfee6e8d096108edd {
  blocks @0 :UInt64;
  bytes @1 :UInt64;
}

struct StoreStatPacks @0xdb1e25b175f4513b {
  files @0 :UInt64;
  bytes @1 :UInt64;
  references @2 :UInt64; # Packs whose blocks are in the user's own files.
  missing @3 :UInt64;
}

struct Sum @0xcf850abf306ac7f2 {
  count @0 :UInt64;
  bytes @1 :UInt64;
}

struct Summary @0xadcfdb9147ba6cc8 {
  contents @0 :Sum;
  verdict @1 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  safe @2 :Sum; # Contents whose deals are all active and sound.
  onTheirWay @3 :Sum; # Contents whose deals are being made or replaced.
  none @4 :Sum; # All other contents.
  health @5 :SummaryHealth;
  attention @6 :List(Attention); # The 100 worst causes.
  needs @7 :UInt64; # The number of causes.
  unrepaired @8 :UInt64; # Contents that lost copies which nothing replaces.
  byState @9 :List(SummaryByState);
  buckets @10 :SummaryBuckets;
  deals @11 :List(SummaryDeals);
  revision @12 :UInt64;
  asOf @13 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @14 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  userCollections @15 :CollectionTotals; # The collections of all owners but the caller. Only for the operator.
}

struct SummaryBuckets @0xb57ac5d40bf743d2 {
  open @0 :UInt64;
  ready @1 :UInt64;
  complete @2 :UInt64;
}

struct SummaryByState @0x883c3757dec82eda {
  name @0 :Text;
  value @1 :Sum;
}

struct SummaryDeals @0xb2ce4185c752bc7a {
  name @0 :Text;
  value @1 :UInt64;
}

struct SummaryHealth @0x926334a3ad5669c8 {
  replicated @0 :Sum;
  underReplicated @1 :Sum;
  inProgress @2 :Sum;
  lost @3 :Sum;
  unprotected @4 :Sum;
}

struct SummaryRequest @0xd7aea6c007d7a125 {
  at @0 :OptionalUInt64; # Read the state as it was at this revision.
}

struct Swarm @0xe89b451df0cad015 {
  enabled @0 :Bool; # Whether the node runs with --swarm.
  id @1 :Text; # The peer id.
  addresses @2 :List(Text); # Multiaddrs that end in /p2p/ID.
  share @3 :Text; # The blocks that every peer gets. One of: public, all.
  peers @4 :UInt64; # The number of connected peers.
  blocksSent @5 :UInt64; # Over bitswap, since the node started.
  bytesSent @6 :UInt64;
  blocksReceived @7 :UInt64;
  bytesReceived @8 :UInt64;
  reachability @9 :Text; # Whether peers on the internet can dial the node directly. One of: unknown, reachable, unreachable.
  confirmedAddresses @10 :List(Text); # Where peers have reached the node when it asked them to try.
  observedAddresses @11 :List(Text); # Where the node may be reached, judging by what connected peers see.
  mappedAddresses @12 :List(Text); # What the router forwards to the node, with --port-mapping.
  portMappingProblem @13 :Text; # Why --port-mapping has yielded no public address.
}

struct SwarmConnectRequest @0xea0801b692ffb076 {
  address @0 :Text; # Required. A multiaddr that ends in /p2p/ID.
}

struct SwarmDisconnectRequest @0xbbd439c8fd808e9f {
  id @0 :Text; # A peer id, or a multiaddr that ends in one.
}

struct SwarmPeer @0x9c8cd80b11af6286 {
  id @0 :Text;
  address @1 :Text; # The remote multiaddr of the newest connection.
  direction @2 :Text; # One of: inbound, outbound.
  security @3 :Text;
  agent @4 :Text;
  protocols @5 :List(Text);
  streams @6 :UInt64;
  bytesSent @7 :UInt64; # On the open connections.
  bytesReceived @8 :UInt64;
  allowed @9 :Bool; # Whether the peer gets private blocks.
}

struct SwarmPeersResult @0xcb728f7b9be2c5c9 {
  items @0 :List(SwarmPeer);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct SyncRun @0x8e8532ca5758f97c {
  number @0 :UInt64;
  state @1 :Text; # complete, thinned, partial (some paths failed), failed (it stopped early) or unfinished.
  host @2 :Text; # The name of the machine that has the source.
  source @3 :Text; # The absolute path of the folder that is read.
  folder @4 :Text; # The folder of the collection that is written. The default is its top.
  deletes @5 :Bool; # Whether it deletes the files that its source lacks.
  attributes @6 :Text; # The mode, owner and extended attributes of the source folder itself.
  started @7 :Int64;
  ended @8 :Int64; # As `asOf`, it selects the files that the run left. 0 while it is unfinished.
  files @9 :UInt64; # The number of new and changed files.
  bytes @10 :UInt64; # The bytes that were sent.
  unchanged @11 :UInt64; # The number of files whose bytes were stored already.
  deleted @12 :UInt64; # The number of files that were deleted.
  failed @13 :UInt64; # The number of paths that could not be stored.
  failures @14 :List(RunFailure); # The first ten of those paths. Only the newest 100 runs keep them.
  problem @15 :Text; # Why the run stopped early, if it did.
  thinned @16 :Bool; # The collection's rules have removed files that the run left, so it cannot be restored whole.
  notes @17 :List(Text); # Up to 32 sentences on what it left out or found busy. Only the newest 100 runs keep them.
  busy @18 :UInt64; # The number of files that were rewritten while they were read, and are stored as read.
  reachedEnd @19 :Bool; # It walked its whole source and tried every file, whatever it left out.
  isBackup @20 :Bool; # It is a run of a backup. This is set at its end.
}

struct Tag @0xebbfa4fc05023ef1 {
  name @0 :Text; # 1 to 128 characters.
  value @1 :Text; # At most 256 characters.
}

struct Token @0xe9022eeadba11511 {
  name @0 :Text;
  owner @1 :Text;
  admin @2 :Bool;
  created @3 :Int64;
  expires @4 :Int64;
  revoked @5 :Bool;
  instance @6 :Text;
  scopes @7 :UInt64;
  lastUse @8 :Int64; # To the minute; 0 is never.
  session @9 :Bool; # The token was made by a login, or for a sign-in link.
  maker @10 :Text;
}

struct TokensCreateRequest @0xd2ab1dd2d1dccd57 {
  name @0 :Text; # Required. A unique name of at most 100 bytes.
  owner @1 :Text; # The user that the token acts as. The default is its name, or `local` for an admin token.
  admin @2 :Bool; # Give it the operator's rights.
  expires @3 :OptionalInt64; # How long the token is valid. The default is forever, or as long as the token that creates it. In milliseconds.
  appendOnly @4 :Bool; # Allow only reading, and adding files and delete markers to collections that keep versions.
  metrics @5 :Bool; # Allow only reading /metrics, as Prometheus needs.
  signIn @6 :Bool; # Make an admin token for a sign-in link. It lasts a day at most, and what it creates can outlast it.
}

struct TokensListResult @0xef5eb773f162f328 {
  items @0 :List(Token);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct TokensOperatorsRequest @0xefafac9aac391c2c {
  user @0 :Text; # Mark those that end if this user is deleted or is no admin any more.
  keep @1 :List(Text); # Keep this credential with the operator's rights, although the user has made it. Operator only.
  member @2 :Text; # Mark those that end if the member with this id or name is removed.
}

struct TokensOperatorsResult @0xba7f68beccaec7da {
  items @0 :List(OperatorCredential);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct TokensRecord @0x8d850366f4f6f4ed {
  name @0 :Text;
  owner @1 :Text;
  admin @2 :Bool;
  created @3 :Int64;
  expires @4 :Int64;
  revoked @5 :Bool;
  instance @6 :Text;
  scopes @7 :UInt64;
  maker @8 :Text;
}

struct TokensRevokeRequest @0xf4376666a77ab247 {
  name @0 :Text; # The name of the token.
}

struct TopUp @0xfd23d721aa019517 {
  by @0 :Int64 = -1; # The epoch at which the funds stop the first thing, which is usually new data.
  date @1 :Text; # Its day in UTC, as in 2027-07-03. Empty until the node has seen a head of the chain.
  amount @2 :Text; # In attoUSDFC: what is missing today and three months of rent and fees, in whole tokens.
  token @3 :Text;
  address @4 :Text; # The 0x address that receives it.
  gas @5 :Text; # The attoFIL that the address also needs for gas, or 0.
  automatic @6 :Bool; # The node deposits the tokens that arrive.
  urgent @7 :Bool; # The funds do not cover 14 days of rent and fees, with the data that waits.
  instruction @8 :Text; # What to do, in words. It asks for USDFC only within 90 days of the date.
}

struct TrackedClient @0xe913aef79c934fe2 {
  client @0 :Text;
  lastHeight @1 :Int64 = -1; # The market's events were read at least up to this epoch.
  problem @2 :Problem;
}

struct TrackedClientsRecord @0xed2e68d28a4fb832 {
  client @0 :Text;
  lastHeight @1 :Int64;
  problem @2 :Problem;
}

struct TrackedDeal @0x9bb5afe4eabb6f56 {
  dealId @0 :UInt64;
  provider @1 :Text;
  state @2 :Text; # Published, active, failed (never activated), slashed or expired. One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
  sectorId @3 :UInt64;
  activation @4 :Int64 = -1;
  expiration @5 :Int64 = -1;
  client @6 :Text;
  pieceCid @7 :Text;
  pieceSize @8 :UInt64;
  label @9 :Text;
  verified @10 :Bool;
  datasetId @11 :Text; # The data set of this node that has the piece.
}

struct TrackedDealsRecord @0xe575a51aabfc79da {
  client @0 :Text;
  id @1 :UInt64;
  provider @2 :Text;
  piece @3 :Text;
  paddedSize @4 :UInt64;
  label @5 :Text;
  verified @6 :Bool;
  sector @7 :UInt64;
  start @8 :Int64;
  activation @9 :Int64;
  expiration @10 :Int64;
  state @11 :Text; # One of: intended, proposed, published, activated, active, rejected, failed, slashed, expired.
}

struct Transaction @0xdd622934659c4a69 {
  revision @0 :UInt64;
  previous @1 :OptionalUInt64; # In a stream: the revision that was sent before this one.
  time @2 :Int64;
  events @3 :List(Event);
  changes @4 :List(Change); # In a stream with `records`.
}

struct Transfers @0xb667d7bdb70ca391 {
  bytesLeft @0 :UInt64; # Of the pieces that are built. A warm piece counts once, because providers pull it.
  rate @1 :UInt64; # The bytes per second that are being sent.
  secondsLeft @2 :OptionalUInt64; # At that rate, or else at the link's. Null if neither is known.
  running @3 :UInt64; # The transfers that have their turn.
  waiting @4 :UInt64;
  text @5 :Text; # The same in words; empty if nothing is left.
}

struct TreePath @0x8b32a84008756642 {
  index @0 :UInt64;
  path @1 :List(Text);
}

struct UploadsAbandonRequest @0xf815235de18c0f7b {
  id @0 :Text; # Upload id.
}

struct UploadsBatchRequest @0x8df2db00440eb7b0 {
  id @0 :Text; # Upload id.
}

struct UploadsBatchResult @0xfb605fc0f6b673f8 {
}

struct UploadsCarRequest @0x8329df4278e6f446 {
  id @0 :Text; # Upload id.
  root @1 :Text; # The root to use. By default the blocks determine it.
}

struct UploadsCarResult @0xe61257a75cc07a22 {
  cid @0 :Text;
  size @1 :UInt64;
  unreachable @2 :UInt64; # Blocks that the root does not reach. They are not stored.
  warnings @3 :List(Text);
}

struct UploadsCommitRequest @0xb53606827195fbe4 {
  id @0 :Text; # Upload id.
}

struct UploadsFileRequest @0xbb073afb19313186 {
  id @0 :Text; # Upload id.
  path @1 :Text; # The path inside the content. An empty path makes the file the whole content.
}

struct UploadsFolderRequest @0xd999a7bd0fac1751 {
  id @0 :Text; # Upload id.
  path @1 :Text; # The path inside the content.
}

struct UploadsFolderResult @0xddc60a74887c000d {
}

struct UploadsOpenRequest @0xdf3852b78aba31de {
  name @0 :Text; # Required. The name of the content.
  bucket @1 :Text; # The name of one of your buckets. The default is the global bucket.
  copies @2 :OptionalUInt64; # The number of copies to keep with providers. The default is 6, or 2 in warm storage.
  mayBeDropped @3 :Bool; # Allow deleting the data if it cannot be placed for three months.
  instance @4 :Text; # Stage the content for this FFS instance. Operator only.
  providers @5 :List(Text); # Use only these providers.
  excludeProviders @6 :List(Text); # Never use these providers.
  allowPadding @7 :Bool; # Make deals even for a piece that is over 90% padding. Operator only.
  encryption @8 :Text; # Whether providers get the data encrypted. The default is the bucket's or node's setting. One of: inherit, on, off.
  ipfsIndexing @9 :Bool; # Warm providers announce its blocks to IPFS. It applies to the copies that are made while the content is public.
  storage @10 :Text; # The kind of the copies. The default is the bucket's or node's setting. One of: inherit, market, warm.
  size @11 :UInt64; # The size of all files, if it is known. The request fails if the disk has no room for them.
}

struct UploadsOpenResult @0xc1d9bc08311d9938 {
  id @0 :Text; # Upload id.
}

struct UploadsReferenceRequest @0xf280445ff85feed5 {
  id @0 :Text; # Upload id.
  path @1 :Text; # The path inside the content.
  file @2 :Text; # The absolute path on the node's machine, under --reference-root.
  size @3 :OptionalUInt64; # The size that the client sees, in bytes. The request fails if the node sees another.
  more @4 :OptionalUInt64; # Continue the file: `more` from the previous response.
}

struct UploadsReferenceResult @0xe4605ae37806edec {
  cid @0 :Text;
  size @1 :OptionalUInt64;
  more @2 :OptionalUInt64; # Present until the whole file has been read.
  done @3 :OptionalUInt64; # Bytes read so far.
}

struct UploadsSymlinkRequest @0xdef577c954bc26a8 {
  id @0 :Text; # Upload id.
  path @1 :Text; # The path inside the content.
  target @2 :Text; # What the link points to.
}

struct UploadsSymlinkResult @0xfd71ab2193c03be6 {
}

struct Usage @0xb5e2645c33173b38 {
  id @0 :Text;
  name @1 :Text;
  limits @2 :Quota;
  usage @3 :Quota;
  warm @4 :WarmSpending; # What its warm copies cost.
}

struct User @0xfd8269de38d68d70 {
  name @0 :Text;
  admin @1 :Bool;
  created @2 :Int64;
  quota @3 :UInt64; # In bytes; 0 is no limit.
  disabled @4 :Bool;
  deleting @5 :Bool; # The user's data is being removed.
  hasPassword @6 :Bool;
  address @7 :Text;
  budget @8 :UserBudget; # What the node may pay for the user's market deals, in attoFIL, if that is limited.
  maxCopies @9 :UInt64; # Of each content; 0 is no limit.
  maxLock @10 :UInt64; # The longest retention, in seconds; 0 is the default of 400 days.
  lockModes @11 :List(Text); # The locks that the user may set.
  storageKinds @12 :List(Text); # The kinds of storage that the user may use.
  endedKeys @13 :List(IssuedKey); # What the user issued for others, and has ended or is suspended.
  warmBudget @14 :UserWarmBudget; # The same for the rent and fees of warm storage, in attoUSDFC for 30 days.
  budgetWarning @15 :Text; # The budgets leave nothing for the storage in use, or do not limit it.
  operatorCredentials @16 :List(OperatorCredential); # If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
}

struct UserBudget @0x8e3f5b3a170d77b5 {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct UserBudgetsRecord @0x8b225e4f366ee5f6 {
  owner @0 :Text;
  limit @1 :Text;
  period @2 :Int64;
}

struct UserWarmBudget @0xda48768cb5c4110b {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct UserWithUsage @0xff4e923b537ce608 {
  name @0 :Text;
  admin @1 :Bool;
  created @2 :Int64;
  quota @3 :UInt64; # In bytes; 0 is no limit.
  disabled @4 :Bool;
  deleting @5 :Bool; # The user's data is being removed.
  hasPassword @6 :Bool;
  address @7 :Text;
  budget @8 :UserWithUsageBudget; # What the node may pay for the user's market deals, in attoFIL, if that is limited.
  usedBytes @9 :UInt64; # Of the user's contents and pins, each CID once, with unfinished uploads and unpinned blocks.
  contents @10 :UInt64;
  pins @11 :UInt64;
  maxCopies @12 :UInt64; # Of each content; 0 is no limit.
  maxLock @13 :UInt64; # The longest retention, in seconds; 0 is the default of 400 days.
  lockModes @14 :List(Text); # The locks that the user may set.
  storageKinds @15 :List(Text); # The kinds of storage that the user may use.
  oldVersions @16 :UInt64; # The number of old versions and delete markers in the user's collections.
  oldVersionsSize @17 :UInt64; # The sum of their sizes. `usedBytes` counts equal files once.
  settingsBytes @18 :UInt64; # The part of `usedBytes` that settings take beyond their allowance.
  endedKeys @19 :List(IssuedKey); # What the user issued for others, and has ended or is suspended.
  warmBudget @20 :UserWithUsageWarmBudget; # The same for the rent and fees of warm storage, in attoUSDFC for 30 days.
  budgetWarning @21 :Text; # The budgets leave nothing for the storage in use, or do not limit it.
  collections @22 :UInt64;
  cost @23 :Text; # The user's share of the price of the current market deals, in attoFIL.
  rent @24 :Text; # The user's share of the rent of warm copies, in attoUSDFC per month.
  lastWrite @25 :Int64; # When the user last stored a file or completed a run; 0 if never.
  verdict @26 :Text; # Whether the data is safe with providers, or without a network in a vault. One of: safe, in-progress, unprotected, at-risk, lost.
  asOf @27 :Int64; # The time of the chain's newest head up to which the deals were followed; 0 if unknown.
  keptUntil @28 :Int64; # When providers would no longer have the data if the node did nothing more; 0 if they have none of it. For warm copies it is the account's `keptUntil`, which counts the forecast fees.
  problem @29 :Problem; # Why the data cannot become safe.
  operatorCredentials @30 :List(OperatorCredential); # If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
  fees @31 :Text; # The fees of warm pieces that the user has caused in the last 30 days, in attoUSDFC.
}

struct UserWithUsageBudget @0xba047615a7f066a4 {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct UserWithUsageWarmBudget @0xf22ffa2434fa85e7 {
  limit @0 :Text;
  period @1 :Int64;
  spent @2 :Text;
  remaining @3 :Text;
}

struct UsersChangeRequest @0xbc8d003e3f276cfd {
  name @0 :Text; # The user's name, or `me`.
  password @1 :Text; # A new password. It ends the user's other sessions.
  address @2 :Text; # The user's own Filecoin address, or an empty string for none.
  admin @3 :OptionalBool; # Grant or withdraw the operator's rights. Operator only.
  disabled @4 :OptionalBool; # Refuse or accept the user's keys and logins. Operator only.
  quota @5 :OptionalUInt64; # How much the user may store; 0 is no limit. Operator only. In bytes.
  budget @6 :Text; # What the node may pay for the user's data: 10FIL/30d for market deals, 5USDFC/30d for warm storage. none removes the first, and no-usdfc the second. Operator only.
  maxCopies @7 :OptionalUInt64; # The most copies of a content; 0 is no limit. Operator only.
  maxLock @8 :OptionalUInt64; # The longest retention; 0 is the default of 400 days. Operator only. In seconds.
  lockModes @9 :List(Text); # The allowed locks: any of governance, compliance and legal-hold, or none. Operator only.
  storageKinds @10 :List(Text); # The allowed kinds of storage: any of market and warm. Operator only.
  keepIssuedKeys @11 :Bool; # Keep the keys, links, passwords, grants and invitations that the user issued for others, which end otherwise. Operator only.
  dryRun @12 :Bool; # Return the user as the change would leave it, and change nothing.
  keep @13 :List(Text); # Keep this credential with the operator's rights, although the user has made it. Operator only.
}

struct UsersCheckResult @0xe746f04bedf1de8d {
  owner @0 :Text;
  level @1 :Text; # One of: read, upload, user, admin, append.
  expires @2 :Int64; # 0 is never.
  account @3 :UsersCheckResultAccount; # Null for a token whose owner has no account.
  session @4 :Bool; # The token was made by a login.
}

struct UsersCheckResultAccount @0xae180f0c84e45431 {
  admin @0 :Bool;
  quota @1 :UInt64;
  maxCopies @2 :UInt64; # Of each content; 0 is no limit.
  maxLock @3 :UInt64; # The longest retention, in seconds; 0 is the default of 400 days.
  lockModes @4 :List(Text); # The locks that the user may set.
  storageKinds @5 :List(Text); # The kinds of storage that the user may use.
}

struct UsersCreateRequest @0xcf6e97f8ebcaeb55 {
  name @0 :Text; # Required. A unique name. It is stored in lower case.
  admin @1 :Bool; # Give the user the operator's rights.
  quota @2 :UInt64; # How much the user may store. The default is no limit. In bytes.
  password @3 :Text; # A password of 8 to 1024 bytes. Without one the user cannot log in.
  maxCopies @4 :OptionalUInt64; # The most copies of a content; 0 is no limit. Operator only.
  maxLock @5 :OptionalUInt64; # The longest retention; 0 is the default of 400 days. Operator only. In seconds.
  lockModes @6 :List(Text); # The allowed locks: any of governance, compliance and legal-hold, or none. Operator only.
  storageKinds @7 :List(Text); # The allowed kinds of storage: any of market and warm. Operator only.
}

struct UsersDeleteRequest @0xebfbd120ff13c297 {
  name @0 :Text; # The user's name, or `me`.
  keepIssuedKeys @1 :Bool; # Keep the keys, links, passwords, grants and invitations that the user issued for others, which end otherwise. Operator only.
  keep @2 :List(Text); # Keep this credential with the operator's rights, although the user has made it. Operator only.
}

struct UsersDeleteResult @0xfafa486b2b4e2236 {
  endedKeys @0 :List(IssuedKey); # What the user issued for others, and has ended or is suspended.
  operatorCredentials @1 :List(OperatorCredential); # If an admin loses rights: all credentials with the operator's rights, and whether each has ended.
}

struct UsersExportRequest @0xed86566dbd27d927 {
  name @0 :Text; # The user's name, or `me`.
  limit @1 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @2 :Text; # The value of `next` from the previous page.
}

struct UsersExportResult @0xced6a92948dcaf52 {
  user @0 :User;
  keys @1 :List(ApiKey);
  items @2 :List(ContentWithDeals);
  next @3 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @4 :UInt64;
}

struct UsersGetRequest @0x8fd7113003db60fc {
  name @0 :Text; # The user's name, or `me`.
}

struct UsersIssuedRequest @0xcf283a8ea68277bd {
  name @0 :Text; # The user's name, or `me`.
  keep @1 :List(Text); # Keep this credential with the operator's rights, although the user has made it. Operator only.
}

struct UsersIssuedResult @0xed397227bff7b229 {
  items @0 :List(IssuedKey);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct UsersKeysCreateRequest @0xb77e67c1fab77516 {
  name @0 :Text; # The user's name, or `me`.
  label @1 :Text; # What the key is for, in at most 100 bytes.
  level @2 :Text; # What the key may do. The default is `user`. One of: read, upload, user, admin, append.
  expires @3 :OptionalInt64; # How long the key is valid. The default is forever, or as long as the key that creates it. In seconds.
}

struct UsersKeysListRequest @0xcae233810697e73a {
  name @0 :Text; # The user's name, or `me`.
}

struct UsersKeysListResult @0xa976657a97f0a12b {
  items @0 :List(ApiKey);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct UsersKeysRevokeRequest @0xcc2e08ee275d9650 {
  name @0 :Text; # The user's name, or `me`.
  id @1 :Text; # The id of the key.
}

struct UsersListRequest @0x815038e878265ac5 {
  limit @0 :UInt64 = 100; # Maximum number of items. The default is 100.
  after @1 :Text; # The value of `next` from the previous page.
}

struct UsersListResult @0xf1e18730f035aab7 {
  items @0 :List(UserWithUsage);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct UsersRecord @0xddfb31c78db9b673 {
  name @0 :Text;
  admin @1 :Bool;
  created @2 :Int64;
  quota @3 :UInt64;
  disabled @4 :Bool;
  deleting @5 :Bool;
  deleted @6 :Bool;
  address @7 :Text;
}

struct Vault @0x8bb3985da20a72d2 {
  name @0 :Text;
  place @1 :Text; # A folder on the node's machine, or s3://BUCKET/PREFIX.
  state @2 :Text; # One of: ready, filling, failing, read-only, absent.
  problem @3 :Problem; # Why it is failing, read-only or absent.
  runs @4 :List(VaultRun); # For each collection, the newest run that the vault and the seed words bring back whole.
  written @5 :Int64; # The time of the records in its catalog; 0 before the first.
  seen @6 :Int64; # When it was last attached, to the hour.
  checked @7 :Int64; # When files were last read back, by the daily sample or a check; 0 for never.
  pieces @8 :UInt64; # Its intact pieces.
  size @9 :UInt64; # Their size. In bytes.
  missing @10 :UInt64; # The needed pieces that it lacked when it was last seen.
  leftOut @11 :UInt64; # Plain pieces and the CARs of data sets, which it does not take.
  damaged @12 :UInt64; # The files that were found damaged or gone since the last check began.
  syncing @13 :Bool; # A requested sync has not ended.
  checking @14 :Bool; # A requested check has not ended.
  allowPlain @15 :Bool;
  keepAll @16 :Bool;
  expectEvery @17 :UInt64 = 2592000; # In seconds.
  warnings @18 :List(Text); # About its place; only in the response that adds it.
  upToDate @19 :Bool; # It has the newest run of every collection and every upload, of all that it takes.
  lacks @20 :List(Text); # Otherwise, some of what it lacks, as in `the newest run of home`.
  lostFiles @21 :List(Text); # Up to 20 of the files that it cannot bring back, because their pieces are damaged or gone.
  sharesDisk @22 :Text; # The node's folder or a backup's source, if that is on the same file system.
  pruning @23 :Bool; # A requested prune has not ended.
  url @24 :Text; # Its own S3 endpoint; empty for that of [dataset_s3].
  protection @25 :Text; # What its bucket protects against, and whether deletions free room; only in the response that adds it.
}

struct VaultList @0x9378d41ff496371e {
  items @0 :List(Vault);
}

struct VaultPrune @0x80afe3fc984ff969 {
  files @0 :UInt64; # The pieces and the parts of the catalog that are no longer needed.
  size @1 :UInt64; # Their size. In bytes.
  repackedPieces @2 :UInt64; # Without a network, the pieces that are repacked for their dead bytes.
  deadSize @3 :UInt64; # About how much that frees. In bytes.
}

struct VaultRun @0xd4ef4c94a54612fb {
  collection @0 :Text; # The collection's name.
  owner @1 :Text; # Its owner.
  run @2 :UInt64; # The number of the run.
  ended @3 :Int64; # When the run ended.
  started @4 :Int64; # When it began, which is the time that names it.
}

struct VaultsAddRequest @0xd4bb985e1616471e {
  name @0 :Text; # Required. Up to 32 letters, digits, '-' and '_'.
  place @1 :Text; # Required. An absolute path on the node's machine, or s3://BUCKET/PREFIX. It must be empty, or a vault of this seed. A vault that the node has is moved there.
  allowPlain @2 :Bool; # Also take the pieces that are not encrypted.
  keepAll @3 :Bool; # Never delete a file in it.
  expectEvery @4 :UInt64 = 2592000; # Warn when it has been absent for this long (default: 30d). In seconds.
  url @5 :Text; # The S3 endpoint of this vault (default: that of [dataset_s3], with its key).
  region @6 :Text; # The region of its bucket.
  credentialsFile @7 :Text; # The file with its key on the node's machine, as for `credentials_file` in [dataset_s3].
  profile @8 :Text; # The profile in its credentials file.
}

struct VaultsCheckRequest @0x94493f9423baa037 {
  name @0 :Text; # The vault's name.
}

struct VaultsPruneRequest @0xc90641b04f7fffb4 {
  name @0 :Text; # The vault's name.
  dryRun @1 :Bool; # Only show what would be freed.
}

struct VaultsRemoveRequest @0xca6e8f6c83cae03d {
  name @0 :Text; # The vault's name.
  force @1 :Bool; # Do so even if it has the only copy of some data.
}

struct VaultsSyncRequest @0xd6f5b7aab2c28a20 {
  name @0 :Text; # The vault's name.
  takeOver @1 :Bool; # Write to a vault that has changes which this node lacks. Its catalog keeps them for 30 days.
}

struct WaitingChanges @0xb70095e3d56b3f04 {
  files @0 :UInt64; # With new bytes. 0 if only the index waits, as after renames or a large change.
  bytes @1 :UInt64;
  until @2 :Int64; # When they are bought at the latest, by the node's clock.
  untilEpoch @3 :Int64 = -1; # The same by the chain. The earlier of the two counts.
}

struct Wallet @0xf43262cb06ef4a4f {
  addr @0 :Text;
  name @1 :Text;
  isDefault @2 :Bool;
  created @3 :Int64;
  instance @4 :Text;
  balance @5 :Text;
  escrow @6 :Text; # Held by the storage market.
  locked @7 :Text; # The part of the escrow that deals need.
  available @8 :Text; # The rest of the escrow.
  datacap @9 :Text; # Bytes that the address may still store in verified deals.
  problem @10 :Problem; # Why a balance is null.
}

struct WalletsCreateRequest @0xcf476471bd10ba97 {
  name @0 :Text; # A label for the address.
}

struct WalletsDefaultRequest @0xd8b2ea08716fa3d8 {
  addr @0 :Text; # Required. An address whose key the node holds.
}

struct WalletsEscrowRequest @0xbc744c61b655670a {
  addr @0 :Text; # Required. An address whose key the node holds.
  amount @1 :Text; # Required. In attoFIL, or with a unit such as 0.5FIL.
}

struct WalletsExportRequest @0x9252965fcd1c64eb {
  addr @0 :Text; # Required. An address whose key the node holds.
  yes @1 :Bool; # Confirms that the secret may be shown.
}

struct WalletsExportResult @0xde5a0cb2979557df {
  secret @0 :Text; # The key as `lotus wallet export` prints it.
}

struct WalletsGetRequest @0xfc3309b49667f9e9 {
  addr @0 :Text; # Required. An address whose key the node holds.
}

struct WalletsImportRequest @0xa0f3ae0edcda19ce {
  name @0 :Text; # A label for the address.
  secret @1 :Text; # Required. The private key, in hexadecimal or as Lotus exports it, or an f3 address.
}

struct WalletsListRequest @0x96fa6e631449362c {
  all @0 :Bool; # Include the addresses of FFS instances, also deleted ones.
}

struct WalletsListResult @0xfe1373ed61ed135d {
  items @0 :List(Wallet);
  next @1 :Text; # Pass this as `after` to get the next page. Null on the last page.
  revision @2 :UInt64;
}

struct WalletsRestoreRequest @0x82aee6e30b744c73 {
  words @0 :Text; # The BIP-39 words.
  addresses @1 :OptionalUInt64; # Restore this many addresses, without asking the chain.
  gap @2 :UInt64 = 20; # Otherwise stop after this many unused addresses in a row. The default is 20.
  replace @3 :Bool; # Replace the seed that is in use.
}

struct WalletsRestoreResult @0xb112df87898372f2 {
  id @0 :Text;
  next @1 :UInt64;
  addresses @2 :List(Text);
}

struct WalletsSeedShowRequest @0x8f9a8be4696a73ac {
  yes @0 :Bool; # Confirms that the secret may be shown.
  preview @1 :Bool; # The words do not count as shown yet.
}

struct WalletsSendRequest @0xfcc9f54c396a85e6 {
  addr @0 :Text; # An address whose key the node holds.
  amount @1 :Text; # Required. In attoFIL, or with a unit such as 0.5FIL.
  to @2 :Text; # Required. The recipient's address.
}

struct WalletsWithdrawRequest @0xd7c04ab271594907 {
  addr @0 :Text; # Required. An address whose key the node holds.
  amount @1 :Text; # In attoFIL, with a unit such as 0.5FIL, or `all` for everything that no deal needs.
}

struct WarmAccount @0x967179fe1377a114 {
  storage @0 :Text; # The node's default kind of copies. One of: inherit, market, warm.
  address @1 :Text; # The f410 form of the account.
  ethAddress @2 :Text; # The 0x form of the account.
  readAt @3 :Int64 = -1; # The epoch at which the amounts were read. -1: the chain was not asked, and they are unknown.
  fil @4 :Text; # In the wallet, in attoFIL. All other amounts are in attoUSDFC.
  tokens @5 :Text; # In the wallet.
  funds @6 :Text; # Deposited, including the locked funds.
  available @7 :Text; # The part of `funds` that is not locked.
  rent @8 :Text; # Per month, including `rentRise`.
  rentAllowance @9 :Text; # The further rent per month that the service may charge.
  lockupAllowance @10 :Text; # The further funds that the service may lock.
  topUpBy @11 :Int64 = -1; # The epoch at which the available funds run out at `monthlyCost`, with the data that waits, or -1.
  keptUntil @12 :Int64 = -1; # The epoch until which the locked funds pay after that, or -1.
  tibPrice @13 :Text; # Per TiB and month.
  setPrice @14 :Text; # Per data set and month.
  contractVersion @15 :Text;
  problem @16 :Problem;
  sets @17 :List(WarmSet); # The data sets that have not been settled.
  budgets @18 :List(RentBudget);
  monthlyCost @19 :Text; # The forecast for 30 days: `rent` and `monthlyFees`.
  monthlyFees @20 :Text; # The fees for 30 days if the recent additions and removals go on.
  recentFees @21 :Text; # The fees of the last 30 days, at the current prices.
  rentRise @22 :Text; # The part of `rent` that higher prices add with the next change of each data set.
  reserves @23 :Text; # The locked funds from which the data sets pay fees.
  nextRefill @24 :Text; # The available funds that the next refill of reserves takes.
  messageGas @25 :Text; # The most attoFIL that the account's last message could cost.
  onlyCatalog @26 :Bool; # No data is left, and the rent goes on for the catalog.
  ended @27 :Bool; # The rent was ended, and the funds are withdrawn as they become free.
  topUp @28 :TopUp; # What to pay, where, and by when. Null while there are no costs.
  newInstanceBudget @29 :Text; # The budget that each new FFS instance gets.
}

struct WarmBudgetRequest @0xb92272a525e8e06e {
  amount @0 :Text; # Required. The most rent and fees per month, as in 5USDFC, or `none`.
  owner @1 :Text; # A user, ffs/ID for an FFS instance, or ffs/default for each new one. The default is the whole node.
}

struct WarmBudgetResult @0x9aed99218f18bc6d {
}

struct WarmCopy @0x9c4622d79b9e2971 {
  set @0 :Text;
  nonce @1 :Text;
  piece @2 :Text;
  size @3 :UInt64;
  dataSet @4 :UInt64;
  pieceId @5 :UInt64;
  rent @6 :Text;
  rented @7 :Bool;
  coveredFrom @8 :Int64 = -1;
  provenAt @9 :Int64 = -1;
  unpaid @10 :Bool;
}

struct WarmDepositRequest @0xebc382c65b33b230 {
  amount @0 :Text; # Required. In attoUSDFC, or with the unit as in 10USDFC. A withdrawal also takes `all`.
}

struct WarmEndRequest @0xdfb6ee255877c237 {
  dryRun @0 :Bool; # Only check that the rent can end.
}

struct WarmEstimate @0xd7194e269d014464 {
  rent @0 :Text; # In attoUSDFC per month, with the monthly fees of new data sets. With data reduction, an upper bound.
  available @1 :Text; # The node's deposited funds that are not locked. Only the operator sees them.
  budgetLeft @2 :Text; # Per month, of the node's or the caller's rent budget, whichever has less left.
  fees @3 :Text; # Paid once, for adding the pieces and creating data sets.
  locked @4 :Text; # The rent of the lock-up period and the reserves of new data sets. Reserves pay the fees.
}

struct WarmGetRequest @0x9558cb7c95fb80db {
  refresh @0 :Bool; # Ask the chain even if the node does not use warm storage, and fail if it does not answer.
}

struct WarmSendRequest @0xaf3eac24683d31c7 {
  to @0 :Text; # Required. The recipient's 0x or f410 address.
  amount @1 :Text; # Required. In attoUSDFC, with the unit as in 10USDFC, or `all`. `allFIL` sends the account's FIL instead.
}

struct WarmSet @0xe3a4a39b1428fb78 {
  id @0 :Text; # The `set` of its deals.
  provider @1 :Text;
  dataSet @2 :UInt64; # Its id on chain; 0 until that is final.
  indexed @3 :Bool; # The provider announces its blocks to IPFS.
  pieces @4 :UInt64;
  unknownPieces @5 :UInt64; # Pieces that the node has no record of. They are kept.
  provenAt @6 :Int64 = -1; # The end of the last proven period, or -1.
  unprovenSince @7 :Int64 = -1; # The end of the first unproven period after it, or -1.
  closedAt @8 :Int64 = -1; # When the node decided to end it, or -1.
  end @9 :Int64 = -1; # The epoch at which it ends once it is terminated, or -1.
}

struct WarmSizes @0xa6cca47ad103e027 {
  rented @0 :UInt64; # The bytes of all warm copies, including those being sent. In bytes.
  uncompressed @1 :UInt64; # What those copies would have without compression. In bytes.
}

struct WarmSpending @0xd61804c39b72e194 {
  used @0 :Text; # Its share of a month of rent, and of the fees of the last 30 days, in attoUSDFC.
  limit @1 :Text; # Its budget for those. Absent if it has none.
}

struct WarmWithdrawRequest @0xc556c7417dd3048d {
  amount @0 :Text; # Required. In attoUSDFC, or with the unit as in 10USDFC. A withdrawal also takes `all`.
}

struct Webhook @0x86af171343a2c4d5 {
  instance @0 :Text;
  id @1 :Text;
  url @2 :Text;
  events @3 :List(Text);
  created @4 :Int64;
  told @5 :UInt64;
  failures @6 :UInt64;
  lastTry @7 :Int64;
  lastSuccess @8 :Int64;
  err @9 :ErrCause;
  failingSince @10 :Int64;
  nextTry @11 :Int64;
  state @12 :Text; # One of: new, delivering, failing.
}
