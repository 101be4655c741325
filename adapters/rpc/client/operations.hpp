// Generated from the operation table by `./dev docs`. Do not edit.
#pragma once
// clang-format off
#include "adapters/rpc/client/operation_session.hpp"

namespace weir::client {

/// A blocking call for each method of messages/rpc/operations.capnp. `fill` gets the builder of the parameters.
class operations : public operation_session {
public:
  static result<operations> open(endpoint where) { return open_as<operations>(std::move(where)); }

  /// Show the node's version, network, resources and settings.
  template <class Fill = no_parameters>
  auto node_get(Fill fill = {}) { return call(api().getNode().getRequest(), fill); }

  /// Check the set-up of the node, and list its conditions.
  template <class Fill = no_parameters>
  auto node_doctor(Fill fill = {}) { return call(api().getNode().doctorRequest(), fill); }

  /// List the queue and last error of each service, and the load of the pool.
  template <class Fill = no_parameters>
  auto debug_services(Fill fill = {}) { return call(api().getDebug().servicesRequest(), fill); }

  /// Show as of when the seed words would recover the node, and what is in the way.
  template <class Fill = no_parameters>
  auto catalog_status(Fill fill = {}) { return call(api().getCatalog().statusRequest(), fill); }

  /// Store the changes that the catalog lacks now.
  template <class Fill = no_parameters>
  auto catalog_write(Fill fill = {}) { return call(api().getCatalog().writeRequest(), fill); }

  /// Read the catalog back from its providers, and look for parts of other nodes.
  template <class Fill = no_parameters>
  auto catalog_check(Fill fill = {}) { return call(api().getCatalog().checkRequest(), fill); }

  /// Summarise the replication status of your contents and what needs attention.
  template <class Fill = no_parameters>
  auto node_summary(Fill fill = {}) { return call(api().getNode().summaryRequest(), fill); }

  /// Show what your contents cost, including old versions. The operator sees all.
  template <class Fill = no_parameters>
  auto node_cost(Fill fill = {}) { return call(api().getNode().costRequest(), fill); }

  /// Show the bytes that were added, packed, proposed and activated over time.
  template <class Fill = no_parameters>
  auto node_flow(Fill fill = {}) { return call(api().getNode().flowRequest(), fill); }

  /// Show the verdict, the conditions, the monthly bill and the next step.
  template <class Fill = no_parameters>
  auto node_status(Fill fill = {}) { return call(api().getNode().statusRequest(), fill); }

  /// List what needs a person. The operator sees the node's conditions and every user's.
  template <class Fill = no_parameters>
  auto conditions_list(Fill fill = {}) { return call(api().getConditions().listRequest(), fill); }

  /// Keep one condition from stopping the heartbeat and from sending alerts.
  template <class Fill = no_parameters>
  auto conditions_mute(Fill fill = {}) { return call(api().getConditions().muteRequest(), fill); }

  /// End the mute of a condition.
  template <class Fill = no_parameters>
  auto conditions_unmute(Fill fill = {}) { return call(api().getConditions().unmuteRequest(), fill); }

  /// Send a test alert in each way that is set, and report what happened.
  template <class Fill = no_parameters>
  auto alerts_test(Fill fill = {}) { return call(api().getAlerts().testRequest(), fill); }

  /// Find the content, collection, data set or FFS CID that a name means.
  template <class Fill = no_parameters>
  auto node_resolve(Fill fill = {}) { return call(api().getNode().resolveRequest(), fill); }

  /// List contents with their deals.
  template <class Fill = no_parameters>
  auto contents_list(Fill fill = {}) { return call(api().getContents().listRequest(), fill); }

  /// Show a content with its deals, pieces and placements.
  template <class Fill = no_parameters>
  auto contents_get(Fill fill = {}) { return call(api().getContents().getRequest(), fill); }

  /// Rename a content or change its number of copies.
  template <class Fill = no_parameters>
  auto contents_change(Fill fill = {}) { return call(api().getContents().changeRequest(), fill); }

  /// Remove a content.
  template <class Fill = no_parameters>
  auto contents_remove(Fill fill = {}) { return call(api().getContents().removeRequest(), fill); }

  /// Delete the local copy of a fully replicated content.
  template <class Fill = no_parameters>
  auto contents_offload(Fill fill = {}) { return call(api().getContents().offloadRequest(), fill); }

  /// Run a retrieval check of one piece of a content with each of its providers.
  template <class Fill = no_parameters>
  auto contents_check(Fill fill = {}) { return call(api().getContents().checkRequest(), fill); }

  /// Offload the oldest replicated contents until enough space is free.
  template <class Fill = no_parameters>
  auto contents_reclaim(Fill fill = {}) { return call(api().getContents().reclaimRequest(), fill); }

  /// Retrieve the local copy of a content from a provider.
  template <class Fill = no_parameters>
  auto contents_restore(Fill fill = {}) { return call(api().getContents().restoreRequest(), fill); }

  /// Explain the state of a content and what happens next.
  template <class Fill = no_parameters>
  auto contents_explain(Fill fill = {}) { return call(api().getContents().explainRequest(), fill); }

  /// Get the proofs that a content is included in its pieces.
  template <class Fill = no_parameters>
  auto contents_prove(Fill fill = {}) { return call(api().getContents().proveRequest(), fill); }

  /// List a folder inside a content.
  template <class Fill = no_parameters>
  auto files_list(Fill fill = {}) { return call(api().getFiles().listRequest(), fill); }

  /// Search for file names inside a content.
  template <class Fill = no_parameters>
  auto files_search(Fill fill = {}) { return call(api().getFiles().searchRequest(), fill); }

  /// Count the blocks and bytes of a DAG.
  template <class Fill = no_parameters>
  auto files_count(Fill fill = {}) { return call(api().getFiles().countRequest(), fill); }

  /// Open an upload, which becomes one content.
  template <class Fill = no_parameters>
  auto uploads_open(Fill fill = {}) { return call(api().getUploads().openRequest(), fill); }

  /// Add a file that stays in place on the node's machine.
  template <class Fill = no_parameters>
  auto uploads_reference(Fill fill = {}) { return call(api().getUploads().referenceRequest(), fill); }

  /// Add a symbolic link.
  template <class Fill = no_parameters>
  auto uploads_symlink(Fill fill = {}) { return call(api().getUploads().symlinkRequest(), fill); }

  /// Add an empty folder.
  template <class Fill = no_parameters>
  auto uploads_folder(Fill fill = {}) { return call(api().getUploads().folderRequest(), fill); }

  /// Finish an upload and create its content.
  template <class Fill = no_parameters>
  auto uploads_commit(Fill fill = {}) { return call(api().getUploads().commitRequest(), fill); }

  /// Abandon an upload and discard its data.
  template <class Fill = no_parameters>
  auto uploads_abandon(Fill fill = {}) { return call(api().getUploads().abandonRequest(), fill); }

  /// Create a collection.
  template <class Fill = no_parameters>
  auto collections_create(Fill fill = {}) { return call(api().getCollections().createRequest(), fill); }

  /// List your collections, and then those that were granted to you.
  template <class Fill = no_parameters>
  auto collections_list(Fill fill = {}) { return call(api().getCollections().listRequest(), fill); }

  /// Show a collection.
  template <class Fill = no_parameters>
  auto collections_get(Fill fill = {}) { return call(api().getCollections().getRequest(), fill); }

  /// Show a collection without its verdict.
  template <class Fill = no_parameters>
  auto collections_settings(Fill fill = {}) { return call(api().getCollections().settingsRequest(), fill); }

  /// Rename a collection or change its settings.
  template <class Fill = no_parameters>
  auto collections_change(Fill fill = {}) { return call(api().getCollections().changeRequest(), fill); }

  /// Remove a collection.
  template <class Fill = no_parameters>
  auto collections_remove(Fill fill = {}) { return call(api().getCollections().removeRequest(), fill); }

  /// Build and pin a UnixFS folder of the collection's entries.
  template <class Fill = no_parameters>
  auto collections_commit(Fill fill = {}) { return call(api().getCollections().commitRequest(), fill); }

  /// List the users who have access to a collection.
  template <class Fill = no_parameters>
  auto collections_grants(Fill fill = {}) { return call(api().getCollections().grantsRequest(), fill); }

  /// Let another user read a collection, or also write to it.
  template <class Fill = no_parameters>
  auto collections_grant(Fill fill = {}) { return call(api().getCollections().grantRequest(), fill); }

  /// End a user's access, and the S3 keys that she has made for it.
  template <class Fill = no_parameters>
  auto collections_revoke(Fill fill = {}) { return call(api().getCollections().revokeRequest(), fill); }

  /// List a folder of a collection.
  template <class Fill = no_parameters>
  auto entries_list(Fill fill = {}) { return call(api().getEntries().listRequest(), fill); }

  /// Show an entry of a collection.
  template <class Fill = no_parameters>
  auto entries_get(Fill fill = {}) { return call(api().getEntries().getRequest(), fill); }

  /// Put an existing content at a path of a collection.
  template <class Fill = no_parameters>
  auto entries_link(Fill fill = {}) { return call(api().getEntries().linkRequest(), fill); }

  /// Move or rename an entry or a folder.
  template <class Fill = no_parameters>
  auto entries_move(Fill fill = {}) { return call(api().getEntries().moveRequest(), fill); }

  /// Copy an entry or a folder. The copy shares the contents.
  template <class Fill = no_parameters>
  auto entries_copy(Fill fill = {}) { return call(api().getEntries().copyRequest(), fill); }

  /// Remove an entry or a folder, and the contents that were uploaded there.
  template <class Fill = no_parameters>
  auto entries_remove(Fill fill = {}) { return call(api().getEntries().removeRequest(), fill); }

  /// Put up to 1000 existing contents at paths of a collection.
  template <class Fill = no_parameters>
  auto entries_link_many(Fill fill = {}) { return call(api().getEntries().linkManyRequest(), fill); }

  /// Copy one entry, with conditions or with new metadata.
  template <class Fill = no_parameters>
  auto entries_copy_one(Fill fill = {}) { return call(api().getEntries().copyOneRequest(), fill); }

  /// Remove up to 1000 entries, and the contents that were uploaded there.
  template <class Fill = no_parameters>
  auto entries_remove_many(Fill fill = {}) { return call(api().getEntries().removeManyRequest(), fill); }

  /// List the versions and delete markers of a folder or a file, newest first.
  template <class Fill = no_parameters>
  auto entries_versions(Fill fill = {}) { return call(api().getEntries().versionsRequest(), fill); }

  /// Search the present, renamed and deleted paths of a collection.
  template <class Fill = no_parameters>
  auto entries_find(Fill fill = {}) { return call(api().getEntries().findRequest(), fill); }

  /// Show the totals and the verdict of a folder of a collection.
  template <class Fill = no_parameters>
  auto entries_summary(Fill fill = {}) { return call(api().getEntries().summaryRequest(), fill); }

  /// List the largest subfolders and files of a folder, with their old versions.
  template <class Fill = no_parameters>
  auto entries_usage(Fill fill = {}) { return call(api().getEntries().usageRequest(), fill); }

  /// Remove a file or folder for good, with all its versions.
  template <class Fill = no_parameters>
  auto entries_forget(Fill fill = {}) { return call(api().getEntries().forgetRequest(), fill); }

  /// Change the tags or the lock of a version.
  template <class Fill = no_parameters>
  auto entries_change(Fill fill = {}) { return call(api().getEntries().changeRequest(), fill); }

  /// Remove one version or delete marker for good.
  template <class Fill = no_parameters>
  auto entries_remove_version(Fill fill = {}) { return call(api().getEntries().removeVersionRequest(), fill); }

  /// Restore a folder as of a time, or its deleted files.
  template <class Fill = no_parameters>
  auto entries_revert(Fill fill = {}) { return call(api().getEntries().revertRequest(), fill); }

  /// Apply the retention rule and the lifecycle rules of a collection now.
  template <class Fill = no_parameters>
  auto collections_prune(Fill fill = {}) { return call(api().getCollections().pruneRequest(), fill); }

  /// Store a setting of the S3 API, such as a bucket's CORS rules.
  template <class Fill = no_parameters>
  auto collections_set_document(Fill fill = {}) { return call(api().getCollections().setDocumentRequest(), fill); }

  /// Delete the local copies of the fully replicated files of a collection or a folder.
  template <class Fill = no_parameters>
  auto collections_offload(Fill fill = {}) { return call(api().getCollections().offloadRequest(), fill); }

  /// Retrieve the local copies of the files of a collection or a folder from providers.
  template <class Fill = no_parameters>
  auto collections_restore(Fill fill = {}) { return call(api().getCollections().restoreRequest(), fill); }

  /// List the runs of `weir sync` and of folder jobs, newest first.
  template <class Fill = no_parameters>
  auto collections_runs(Fill fill = {}) { return call(api().getCollections().runsRequest(), fill); }

  /// Show how many bytes each run has added to the pieces.
  template <class Fill = no_parameters>
  auto collections_run_additions(Fill fill = {}) { return call(api().getCollections().runAdditionsRequest(), fill); }

  /// Show the last complete run, and a later one that is not complete.
  template <class Fill = no_parameters>
  auto collections_last_runs(Fill fill = {}) { return call(api().getCollections().lastRunsRequest(), fill); }

  /// Show the newest run that the seed words would bring back whole.
  template <class Fill = no_parameters>
  auto collections_safe_run(Fill fill = {}) { return call(api().getCollections().safeRunRequest(), fill); }

  /// Show whether the files of an earlier moment are safe, whatever was stored since.
  template <class Fill = no_parameters>
  auto collections_moment(Fill fill = {}) { return call(api().getCollections().momentRequest(), fill); }

  /// Fail if a run would delete most of the files that another source has stored.
  template <class Fill = no_parameters>
  auto collections_check_deletion(Fill fill = {}) { return call(api().getCollections().checkDeletionRequest(), fill); }

  /// List the mount points that the runs of a source have recorded.
  template <class Fill = no_parameters>
  auto collections_mount_points(Fill fill = {}) { return call(api().getCollections().mountPointsRequest(), fill); }

  /// Record the start of a run.
  template <class Fill = no_parameters>
  auto collections_begin_run(Fill fill = {}) { return call(api().getCollections().beginRunRequest(), fill); }

  /// Record the outcome of a run.
  template <class Fill = no_parameters>
  auto collections_end_run(Fill fill = {}) { return call(api().getCollections().endRunRequest(), fill); }

  /// Accept that a backup covers less than it did. The versions that only this has kept are removed.
  template <class Fill = no_parameters>
  auto collections_acknowledge(Fill fill = {}) { return call(api().getCollections().acknowledgeRequest(), fill); }

  /// Begin to upload a file in parts.
  template <class Fill = no_parameters>
  auto multipart_begin(Fill fill = {}) { return call(api().getMultipart().beginRequest(), fill); }

  /// List the unfinished multipart uploads of a collection.
  template <class Fill = no_parameters>
  auto multipart_list(Fill fill = {}) { return call(api().getMultipart().listRequest(), fill); }

  /// Show a multipart upload with the parts that have arrived.
  template <class Fill = no_parameters>
  auto multipart_get(Fill fill = {}) { return call(api().getMultipart().getRequest(), fill); }

  /// Join the parts of an upload into a content at its path.
  template <class Fill = no_parameters>
  auto multipart_complete(Fill fill = {}) { return call(api().getMultipart().completeRequest(), fill); }

  /// Discard a multipart upload and its parts.
  template <class Fill = no_parameters>
  auto multipart_abort(Fill fill = {}) { return call(api().getMultipart().abortRequest(), fill); }

  /// Create credentials for the S3 API.
  template <class Fill = no_parameters>
  auto s3_keys_create(Fill fill = {}) { return call(api().getS3().keysCreateRequest(), fill); }

  /// List your S3 keys. The operator sees all.
  template <class Fill = no_parameters>
  auto s3_keys_list(Fill fill = {}) { return call(api().getS3().keysListRequest(), fill); }

  /// Revoke an S3 key and the URLs that were signed with it.
  template <class Fill = no_parameters>
  auto s3_keys_revoke(Fill fill = {}) { return call(api().getS3().keysRevokeRequest(), fill); }

  /// Create a link with which anyone can download an entry until it expires.
  template <class Fill = no_parameters>
  auto shares_create(Fill fill = {}) { return call(api().getShares().createRequest(), fill); }

  /// List your share links that have not expired. The operator sees all.
  template <class Fill = no_parameters>
  auto shares_list(Fill fill = {}) { return call(api().getShares().listRequest(), fill); }

  /// Revoke a share link.
  template <class Fill = no_parameters>
  auto shares_revoke(Fill fill = {}) { return call(api().getShares().revokeRequest(), fill); }

  /// List your buckets and the global ones.
  template <class Fill = no_parameters>
  auto buckets_list(Fill fill = {}) { return call(api().getBuckets().listRequest(), fill); }

  /// Create a bucket with its own packing rules.
  template <class Fill = no_parameters>
  auto buckets_create(Fill fill = {}) { return call(api().getBuckets().createRequest(), fill); }

  /// Show a bucket.
  template <class Fill = no_parameters>
  auto buckets_get(Fill fill = {}) { return call(api().getBuckets().getRequest(), fill); }

  /// Close a bucket and pack it now.
  template <class Fill = no_parameters>
  auto buckets_close(Fill fill = {}) { return call(api().getBuckets().closeRequest(), fill); }

  /// Pack the warm buckets in which your contents wait for more data. A schedule still applies.
  template <class Fill = no_parameters>
  auto buckets_flush(Fill fill = {}) { return call(api().getBuckets().flushRequest(), fill); }

  /// Close a bucket and open no successor. Its contents stay, and are packed now.
  template <class Fill = no_parameters>
  auto buckets_remove(Fill fill = {}) { return call(api().getBuckets().removeRequest(), fill); }

  /// Show whether the node encrypts by default.
  template <class Fill = no_parameters>
  auto encryption_get(Fill fill = {}) { return call(api().getEncryption().getRequest(), fill); }

  /// Export the age identities that open the node's encrypted pieces.
  template <class Fill = no_parameters>
  auto encryption_export(Fill fill = {}) { return call(api().getEncryption().exportRequest(), fill); }

  /// Show whether a content is encrypted, and whether it also has plain deals.
  template <class Fill = no_parameters>
  auto contents_encryption(Fill fill = {}) { return call(api().getContents().encryptionRequest(), fill); }

  /// Move contents from plain into encrypted pieces, or show what that would cost.
  template <class Fill = no_parameters>
  auto contents_reencrypt(Fill fill = {}) { return call(api().getContents().reencryptRequest(), fill); }

  /// Show whether new encrypted warm pieces hold fewer bytes than their data, and the rented bytes.
  template <class Fill = no_parameters>
  auto data_reduction_get(Fill fill = {}) { return call(api().getDataReduction().getRequest(), fill); }

  /// Turn data reduction on or off. Existing pieces stay as they are.
  template <class Fill = no_parameters>
  auto data_reduction_set(Fill fill = {}) { return call(api().getDataReduction().setRequest(), fill); }

  /// Estimate the cost, padding and upload volume at today's asks.
  template <class Fill = no_parameters>
  auto node_estimate(Fill fill = {}) { return call(api().getNode().estimateRequest(), fill); }

  /// List pieces with their deals.
  template <class Fill = no_parameters>
  auto pieces_list(Fill fill = {}) { return call(api().getPieces().listRequest(), fill); }

  /// Show a piece with its deals, contents and provider selection.
  template <class Fill = no_parameters>
  auto pieces_get(Fill fill = {}) { return call(api().getPieces().getRequest(), fill); }

  /// Approve deals for a piece that is mostly padding, or whose replacements have stopped.
  template <class Fill = no_parameters>
  auto pieces_approve(Fill fill = {}) { return call(api().getPieces().approveRequest(), fill); }

  /// List deals.
  template <class Fill = no_parameters>
  auto deals_list(Fill fill = {}) { return call(api().getDeals().listRequest(), fill); }

  /// Show a deal and its history.
  template <class Fill = no_parameters>
  auto deals_get(Fill fill = {}) { return call(api().getDeals().getRequest(), fill); }

  /// Settle a deal whose fate is unknown.
  template <class Fill = no_parameters>
  auto deals_resolve(Fill fill = {}) { return call(api().getDeals().resolveRequest(), fill); }

  /// Read the deals on chain, and advance their transfers now.
  template <class Fill = no_parameters>
  auto deals_refresh(Fill fill = {}) { return call(api().getDeals().refreshRequest(), fill); }

  /// List providers with their asks, power, faults and deal results.
  template <class Fill = no_parameters>
  auto providers_list(Fill fill = {}) { return call(api().getProviders().listRequest(), fill); }

  /// Show a provider and the last selections that considered it.
  template <class Fill = no_parameters>
  auto providers_get(Fill fill = {}) { return call(api().getProviders().getRequest(), fill); }

  /// Set the country of a provider, which FFS configs can filter by.
  template <class Fill = no_parameters>
  auto providers_change(Fill fill = {}) { return call(api().getProviders().changeRequest(), fill); }

  /// Forget a provider's failed deals and checks, so that it can get deals again at once.
  template <class Fill = no_parameters>
  auto providers_unban(Fill fill = {}) { return call(api().getProviders().unbanRequest(), fill); }

  /// Show a provider's name, and whether it is suspended.
  template <class Fill = no_parameters>
  auto providers_profile(Fill fill = {}) { return call(api().getProviders().profileRequest(), fill); }

  /// Name, suspend or resume a provider.
  template <class Fill = no_parameters>
  auto providers_profile_change(Fill fill = {}) { return call(api().getProviders().profileChangeRequest(), fill); }

  /// Get the message that a provider's key must sign for your claim.
  template <class Fill = no_parameters>
  auto providers_challenge(Fill fill = {}) { return call(api().getProviders().challengeRequest(), fill); }

  /// Claim a provider that you operate.
  template <class Fill = no_parameters>
  auto providers_claim(Fill fill = {}) { return call(api().getProviders().claimRequest(), fill); }

  /// Pause or resume making new deals.
  template <class Fill = no_parameters>
  auto deals_making(Fill fill = {}) { return call(api().getDeals().makingRequest(), fill); }

  /// Add one copy of a content, with a named provider.
  template <class Fill = no_parameters>
  auto contents_copy(Fill fill = {}) { return call(api().getContents().copyRequest(), fill); }

  /// Show statistics of the block store.
  template <class Fill = no_parameters>
  auto store_stat(Fill fill = {}) { return call(api().getStore().statRequest(), fill); }

  /// Verify every block, every record, the keys and the node's other files.
  template <class Fill = no_parameters>
  auto store_check(Fill fill = {}) { return call(api().getStore().checkRequest(), fill); }

  /// Show what garbage collection would delete.
  template <class Fill = no_parameters>
  auto store_garbage(Fill fill = {}) { return call(api().getStore().garbageRequest(), fill); }

  /// Delete blocks that nothing refers to.
  template <class Fill = no_parameters>
  auto store_gc(Fill fill = {}) { return call(api().getStore().gcRequest(), fill); }

  /// Offload safe data until a download onto the node's own disk fits.
  template <class Fill = no_parameters>
  auto store_make_room(Fill fill = {}) { return call(api().getStore().makeRoomRequest(), fill); }

  /// List the copies that this node would give up, and why it still keeps them.
  template <class Fill = no_parameters>
  auto store_held(Fill fill = {}) { return call(api().getStore().heldRequest(), fill); }

  /// Force the held deletions of a collection.
  template <class Fill = no_parameters>
  auto store_release(Fill fill = {}) { return call(api().getStore().releaseRequest(), fill); }

  /// List your jobs. The operator sees all.
  template <class Fill = no_parameters>
  auto queue_list(Fill fill = {}) { return call(api().getQueue().listRequest(), fill); }

  /// Create a job, or replace its settings.
  template <class Fill = no_parameters>
  auto queue_set(Fill fill = {}) { return call(api().getQueue().setRequest(), fill); }

  /// Show a job and its last run.
  template <class Fill = no_parameters>
  auto queue_get(Fill fill = {}) { return call(api().getQueue().getRequest(), fill); }

  /// Remove a job and its history. What it has stored stays.
  template <class Fill = no_parameters>
  auto queue_remove(Fill fill = {}) { return call(api().getQueue().removeRequest(), fill); }

  /// Run a job now.
  template <class Fill = no_parameters>
  auto queue_run(Fill fill = {}) { return call(api().getQueue().runRequest(), fill); }

  /// Start no further runs of a job.
  template <class Fill = no_parameters>
  auto queue_pause(Fill fill = {}) { return call(api().getQueue().pauseRequest(), fill); }

  /// Resume a paused job.
  template <class Fill = no_parameters>
  auto queue_resume(Fill fill = {}) { return call(api().getQueue().resumeRequest(), fill); }

  /// Cancel the current run of a job.
  template <class Fill = no_parameters>
  auto queue_cancel(Fill fill = {}) { return call(api().getQueue().cancelRequest(), fill); }

  /// List the last 100 runs of a job, newest first.
  template <class Fill = no_parameters>
  auto queue_runs(Fill fill = {}) { return call(api().getQueue().runsRequest(), fill); }

  /// List the local contents whose deals are all active.
  template <class Fill = no_parameters>
  auto queue_candidates(Fill fill = {}) { return call(api().getQueue().candidatesRequest(), fill); }

  /// Back up a folder daily, starting now.
  template <class Fill = no_parameters>
  auto queue_backup(Fill fill = {}) { return call(api().getQueue().backupRequest(), fill); }

  /// List the vaults, and up to which runs they are complete.
  template <class Fill = no_parameters>
  auto vaults_list(Fill fill = {}) { return call(api().getVaults().listRequest(), fill); }

  /// Keep every piece and the catalog in a folder or below an S3 prefix too.
  template <class Fill = no_parameters>
  auto vaults_add(Fill fill = {}) { return call(api().getVaults().addRequest(), fill); }

  /// Pack the open buckets now, and bring the vault up to date. With a network, each piece can cost a fee.
  template <class Fill = no_parameters>
  auto vaults_sync(Fill fill = {}) { return call(api().getVaults().syncRequest(), fill); }

  /// Read all files of the vault, and write the damaged ones again.
  template <class Fill = no_parameters>
  auto vaults_check(Fill fill = {}) { return call(api().getVaults().checkRequest(), fill); }

  /// Free the room of all that is no longer needed now, instead of after 30 days.
  template <class Fill = no_parameters>
  auto vaults_prune(Fill fill = {}) { return call(api().getVaults().pruneRequest(), fill); }

  /// Stop using a vault. Its files stay.
  template <class Fill = no_parameters>
  auto vaults_remove(Fill fill = {}) { return call(api().getVaults().removeRequest(), fill); }

  /// Show one node of a DAG with its links.
  template <class Fill = no_parameters>
  auto dag_node(Fill fill = {}) { return call(api().getDag().nodeRequest(), fill); }

  /// Delete one of your unpinned blocks.
  template <class Fill = no_parameters>
  auto blocks_remove(Fill fill = {}) { return call(api().getBlocks().removeRequest(), fill); }

  /// Delete all your unpinned blocks.
  template <class Fill = no_parameters>
  auto blocks_clear(Fill fill = {}) { return call(api().getBlocks().clearRequest(), fill); }

  /// List your pins. The operator sees all.
  template <class Fill = no_parameters>
  auto pins_list(Fill fill = {}) { return call(api().getPins().listRequest(), fill); }

  /// Pin a block or a DAG that this node holds.
  template <class Fill = no_parameters>
  auto pins_add(Fill fill = {}) { return call(api().getPins().addRequest(), fill); }

  /// Remove a pin, or cancel its fetch.
  template <class Fill = no_parameters>
  auto pins_remove(Fill fill = {}) { return call(api().getPins().removeRequest(), fill); }

  /// Fetch a DAG from the IPFS network, and keep it as a pin or a content.
  template <class Fill = no_parameters>
  auto fetches_create(Fill fill = {}) { return call(api().getFetches().createRequest(), fill); }

  /// List your queued, running and recent fetches. The operator sees all.
  template <class Fill = no_parameters>
  auto fetches_list(Fill fill = {}) { return call(api().getFetches().listRequest(), fill); }

  /// Show a fetch.
  template <class Fill = no_parameters>
  auto fetches_get(Fill fill = {}) { return call(api().getFetches().getRequest(), fill); }

  /// Wait until a fetch is done or has failed.
  template <class Fill = no_parameters>
  auto fetches_await(Fill fill = {}) { return call(api().getFetches().awaitRequest(), fill); }

  /// Cancel a fetch, or forget a finished one, whose pin or content stays.
  template <class Fill = no_parameters>
  auto fetches_remove(Fill fill = {}) { return call(api().getFetches().removeRequest(), fill); }

  /// Create a pin object of the Pinning Service API.
  template <class Fill = no_parameters>
  auto pins_objects_create(Fill fill = {}) { return call(api().getPins().objectsCreateRequest(), fill); }

  /// Show a pin object.
  template <class Fill = no_parameters>
  auto pins_objects_get(Fill fill = {}) { return call(api().getPins().objectsGetRequest(), fill); }

  /// Replace a pin object with a new one.
  template <class Fill = no_parameters>
  auto pins_objects_replace(Fill fill = {}) { return call(api().getPins().objectsReplaceRequest(), fill); }

  /// Remove a pin object with its content, or cancel its fetch.
  template <class Fill = no_parameters>
  auto pins_objects_remove(Fill fill = {}) { return call(api().getPins().objectsRemoveRequest(), fill); }

  /// List your public pins and contents. The operator sees all.
  template <class Fill = no_parameters>
  auto public_list(Fill fill = {}) { return call(api().getPublic().listRequest(), fill); }

  /// Make a pin or a content public, so that every peer can fetch it.
  template <class Fill = no_parameters>
  auto public_add(Fill fill = {}) { return call(api().getPublic().addRequest(), fill); }

  /// Make your pin and contents of a CID private again.
  template <class Fill = no_parameters>
  auto public_remove(Fill fill = {}) { return call(api().getPublic().removeRequest(), fill); }

  /// Show the peer id, the addresses, the reachability and the traffic.
  template <class Fill = no_parameters>
  auto swarm_id(Fill fill = {}) { return call(api().getSwarm().idRequest(), fill); }

  /// List the connected peers.
  template <class Fill = no_parameters>
  auto swarm_peers(Fill fill = {}) { return call(api().getSwarm().peersRequest(), fill); }

  /// Connect to a peer.
  template <class Fill = no_parameters>
  auto swarm_connect(Fill fill = {}) { return call(api().getSwarm().connectRequest(), fill); }

  /// Close the connections to a peer.
  template <class Fill = no_parameters>
  auto swarm_disconnect(Fill fill = {}) { return call(api().getSwarm().disconnectRequest(), fill); }

  /// List the peers that are kept connected.
  template <class Fill = no_parameters>
  auto peering_list(Fill fill = {}) { return call(api().getPeering().listRequest(), fill); }

  /// Keep a peer connected, also after a restart.
  template <class Fill = no_parameters>
  auto peering_add(Fill fill = {}) { return call(api().getPeering().addRequest(), fill); }

  /// Stop keeping a peer connected. Its connection stays open.
  template <class Fill = no_parameters>
  auto peering_remove(Fill fill = {}) { return call(api().getPeering().removeRequest(), fill); }

  /// Resume dialing the peers of the peering list.
  template <class Fill = no_parameters>
  auto peering_start(Fill fill = {}) { return call(api().getPeering().startRequest(), fill); }

  /// Stop dialing the peers of the peering list, and keep the list.
  template <class Fill = no_parameters>
  auto peering_stop(Fill fill = {}) { return call(api().getPeering().stopRequest(), fill); }

  /// List the IPNS records that this node keeps published.
  template <class Fill = no_parameters>
  auto names_list(Fill fill = {}) { return call(api().getNames().listRequest(), fill); }

  /// Point an IPNS name at a path.
  template <class Fill = no_parameters>
  auto names_publish(Fill fill = {}) { return call(api().getNames().publishRequest(), fill); }

  /// Resolve an IPNS name or a DNSLink domain.
  template <class Fill = no_parameters>
  auto names_resolve(Fill fill = {}) { return call(api().getNames().resolveRequest(), fill); }

  /// Find the newest record of an IPNS name.
  template <class Fill = no_parameters>
  auto names_get(Fill fill = {}) { return call(api().getNames().getRequest(), fill); }

  /// Store and publish an IPNS record that is already signed.
  template <class Fill = no_parameters>
  auto names_put(Fill fill = {}) { return call(api().getNames().putRequest(), fill); }

  /// Stop publishing an IPNS record.
  template <class Fill = no_parameters>
  auto names_remove(Fill fill = {}) { return call(api().getNames().removeRequest(), fill); }

  /// List the IPNS keys.
  template <class Fill = no_parameters>
  auto names_keys_list(Fill fill = {}) { return call(api().getNames().keysListRequest(), fill); }

  /// Create an IPNS key.
  template <class Fill = no_parameters>
  auto names_keys_create(Fill fill = {}) { return call(api().getNames().keysCreateRequest(), fill); }

  /// Import an IPNS key.
  template <class Fill = no_parameters>
  auto names_keys_import(Fill fill = {}) { return call(api().getNames().keysImportRequest(), fill); }

  /// Export the private key of an IPNS name.
  template <class Fill = no_parameters>
  auto names_keys_export(Fill fill = {}) { return call(api().getNames().keysExportRequest(), fill); }

  /// Delete an IPNS key and its record. Its name can never be published again.
  template <class Fill = no_parameters>
  auto names_keys_remove(Fill fill = {}) { return call(api().getNames().keysRemoveRequest(), fill); }

  /// Store a denylist on this node, in addition to that of --denylist.
  template <class Fill = no_parameters>
  auto denylists_import(Fill fill = {}) { return call(api().getDenylists().importRequest(), fill); }

  /// Show the state of the DHT and the HTTP routers.
  template <class Fill = no_parameters>
  auto routing_status(Fill fill = {}) { return call(api().getRouting().statusRequest(), fill); }

  /// Find the providers of a CID.
  template <class Fill = no_parameters>
  auto routing_providers(Fill fill = {}) { return call(api().getRouting().providersRequest(), fill); }

  /// Announce a public root at once.
  template <class Fill = no_parameters>
  auto routing_provide(Fill fill = {}) { return call(api().getRouting().provideRequest(), fill); }

  /// Find the addresses of a peer.
  template <class Fill = no_parameters>
  auto routing_peer(Fill fill = {}) { return call(api().getRouting().peerRequest(), fill); }

  /// List the members of the cluster.
  template <class Fill = no_parameters>
  auto cluster_peers(Fill fill = {}) { return call(api().getCluster().peersRequest(), fill); }

  /// Create a token with which one node can join the cluster.
  template <class Fill = no_parameters>
  auto cluster_invite(Fill fill = {}) { return call(api().getCluster().inviteRequest(), fill); }

  /// Move a member's data to the other members.
  template <class Fill = no_parameters>
  auto cluster_drain(Fill fill = {}) { return call(api().getCluster().drainRequest(), fill); }

  /// Remove a member from the cluster.
  template <class Fill = no_parameters>
  auto cluster_remove(Fill fill = {}) { return call(api().getCluster().removeRequest(), fill); }

  /// Make another member the leader.
  template <class Fill = no_parameters>
  auto cluster_transfer(Fill fill = {}) { return call(api().getCluster().transferRequest(), fill); }

  /// Show the budgets and other limits that all members inherit.
  template <class Fill = no_parameters>
  auto cluster_policy(Fill fill = {}) { return call(api().getCluster().policyRequest(), fill); }

  /// Change a setting of the cluster's policy.
  template <class Fill = no_parameters>
  auto cluster_set_policy(Fill fill = {}) { return call(api().getCluster().setPolicyRequest(), fill); }

  /// Give a setting of the cluster's policy its default.
  template <class Fill = no_parameters>
  auto cluster_clear_policy(Fill fill = {}) { return call(api().getCluster().clearPolicyRequest(), fill); }

  /// Show what the rules of the collections remove once the node is resumed.
  template <class Fill = no_parameters>
  auto cluster_resume_preview(Fill fill = {}) { return call(api().getCluster().resumePreviewRequest(), fill); }

  /// Let the node pay and write to its vaults again after a recovery or an import.
  template <class Fill = no_parameters>
  auto cluster_resume(Fill fill = {}) { return call(api().getCluster().resumeRequest(), fill); }

  /// Prepare a folder of the node's machine as CARs with an index.
  template <class Fill = no_parameters>
  auto datasets_create(Fill fill = {}) { return call(api().getDatasets().createRequest(), fill); }

  /// List your data sets. The operator sees all.
  template <class Fill = no_parameters>
  auto datasets_list(Fill fill = {}) { return call(api().getDatasets().listRequest(), fill); }

  /// Show a data set and its progress.
  template <class Fill = no_parameters>
  auto datasets_get(Fill fill = {}) { return call(api().getDatasets().getRequest(), fill); }

  /// Pause or resume a preparation.
  template <class Fill = no_parameters>
  auto datasets_change(Fill fill = {}) { return call(api().getDatasets().changeRequest(), fill); }

  /// Remove a data set with its CARs and its index.
  template <class Fill = no_parameters>
  auto datasets_remove(Fill fill = {}) { return call(api().getDatasets().removeRequest(), fill); }

  /// Add the files that are new or have changed.
  template <class Fill = no_parameters>
  auto datasets_rescan(Fill fill = {}) { return call(api().getDatasets().rescanRequest(), fill); }

  /// Read the source of a data set from another place.
  template <class Fill = no_parameters>
  auto datasets_move(Fill fill = {}) { return call(api().getDatasets().moveRequest(), fill); }

  /// Give up the CARs that no kept path needs.
  template <class Fill = no_parameters>
  auto datasets_prune(Fill fill = {}) { return call(api().getDatasets().pruneRequest(), fill); }

  /// Show the kind of storage and the deal size that a new data set would get.
  template <class Fill = no_parameters>
  auto datasets_defaults_get(Fill fill = {}) { return call(api().getDatasets().defaultsGetRequest(), fill); }

  /// Send the small changes that a rescan job has collected to providers now.
  template <class Fill = no_parameters>
  auto datasets_flush(Fill fill = {}) { return call(api().getDatasets().flushRequest(), fill); }

  /// List the CARs of a data set.
  template <class Fill = no_parameters>
  auto datasets_generations(Fill fill = {}) { return call(api().getDatasets().generationsRequest(), fill); }

  /// List the files and parts of files in one CAR.
  template <class Fill = no_parameters>
  auto datasets_generations_files(Fill fill = {}) { return call(api().getDatasets().generationsFilesRequest(), fill); }

  /// List the first 10,000 paths that the current scan left out.
  template <class Fill = no_parameters>
  auto datasets_skipped(Fill fill = {}) { return call(api().getDatasets().skippedRequest(), fill); }

  /// Let anyone download the current piece list of a data set, and its pieces.
  template <class Fill = no_parameters>
  auto datasets_piece_list_serve(Fill fill = {}) { return call(api().getDatasets().pieceListServeRequest(), fill); }

  /// Stop serving all piece lists of a data set.
  template <class Fill = no_parameters>
  auto datasets_piece_list_withdraw(Fill fill = {}) { return call(api().getDatasets().pieceListWithdrawRequest(), fill); }

  /// Show what each preparation worker is doing.
  template <class Fill = no_parameters>
  auto datasets_workers(Fill fill = {}) { return call(api().getDatasets().workersRequest(), fill); }

  /// List or search the files of a data set.
  template <class Fill = no_parameters>
  auto datasets_files(Fill fill = {}) { return call(api().getDatasets().filesRequest(), fill); }

  /// Show a file or folder of a data set, and the CARs that hold it.
  template <class Fill = no_parameters>
  auto datasets_entry(Fill fill = {}) { return call(api().getDatasets().entryRequest(), fill); }

  /// Keep the CARs of a data set, or CAR files, with several providers.
  template <class Fill = no_parameters>
  auto replications_create(Fill fill = {}) { return call(api().getReplications().createRequest(), fill); }

  /// List your replications. The operator sees all.
  template <class Fill = no_parameters>
  auto replications_list(Fill fill = {}) { return call(api().getReplications().listRequest(), fill); }

  /// Show a replication and its progress.
  template <class Fill = no_parameters>
  auto replications_get(Fill fill = {}) { return call(api().getReplications().getRequest(), fill); }

  /// Change, pause or resume a replication.
  template <class Fill = no_parameters>
  auto replications_change(Fill fill = {}) { return call(api().getReplications().changeRequest(), fill); }

  /// Remove a replication.
  template <class Fill = no_parameters>
  auto replications_remove(Fill fill = {}) { return call(api().getReplications().removeRequest(), fill); }

  /// List the CARs of a replication with their deals.
  template <class Fill = no_parameters>
  auto replications_cars(Fill fill = {}) { return call(api().getReplications().carsRequest(), fill); }

  /// Propose one deal to one provider, and follow it on chain.
  template <class Fill = no_parameters>
  auto deals_propose(Fill fill = {}) { return call(api().getDeals().proposeRequest(), fill); }

  /// List the client addresses that are tracked.
  template <class Fill = no_parameters>
  auto clients_list(Fill fill = {}) { return call(api().getClients().listRequest(), fill); }

  /// Follow the deals of any client address.
  template <class Fill = no_parameters>
  auto clients_track(Fill fill = {}) { return call(api().getClients().trackRequest(), fill); }

  /// Stop tracking an address, and forget its deals.
  template <class Fill = no_parameters>
  auto clients_untrack(Fill fill = {}) { return call(api().getClients().untrackRequest(), fill); }

  /// List the deals of a tracked address.
  template <class Fill = no_parameters>
  auto clients_deals(Fill fill = {}) { return call(api().getClients().dealsRequest(), fill); }

  /// List the providers that meet criteria, with their metrics.
  template <class Fill = no_parameters>
  auto providers_lookup(Fill fill = {}) { return call(api().getProviders().lookupRequest(), fill); }

  /// List the sources of provider metrics.
  template <class Fill = no_parameters>
  auto providers_sources(Fill fill = {}) { return call(api().getProviders().sourcesRequest(), fill); }

  /// Read all sources of provider metrics now, and update this node's feed.
  template <class Fill = no_parameters>
  auto providers_refresh(Fill fill = {}) { return call(api().getProviders().refreshRequest(), fill); }

  /// List the node's addresses and their balances.
  template <class Fill = no_parameters>
  auto wallets_list(Fill fill = {}) { return call(api().getWallets().listRequest(), fill); }

  /// Create the next address of the node's seed.
  template <class Fill = no_parameters>
  auto wallets_create(Fill fill = {}) { return call(api().getWallets().createRequest(), fill); }

  /// Import a private key.
  template <class Fill = no_parameters>
  auto wallets_import(Fill fill = {}) { return call(api().getWallets().importRequest(), fill); }

  /// Show the balances of an address of the node or of an instance.
  template <class Fill = no_parameters>
  auto wallets_get(Fill fill = {}) { return call(api().getWallets().getRequest(), fill); }

  /// Move FIL into the market escrow.
  template <class Fill = no_parameters>
  auto wallets_escrow(Fill fill = {}) { return call(api().getWallets().escrowRequest(), fill); }

  /// Withdraw FIL that no deal needs from the market escrow.
  template <class Fill = no_parameters>
  auto wallets_withdraw(Fill fill = {}) { return call(api().getWallets().withdrawRequest(), fill); }

  /// Make an address the one that pays by default.
  template <class Fill = no_parameters>
  auto wallets_default(Fill fill = {}) { return call(api().getWallets().defaultRequest(), fill); }

  /// Send FIL from an address.
  template <class Fill = no_parameters>
  auto wallets_send(Fill fill = {}) { return call(api().getWallets().sendRequest(), fill); }

  /// Show the account of warm storage: its funds, its costs, how long they last, and its data sets.
  template <class Fill = no_parameters>
  auto warm_get(Fill fill = {}) { return call(api().getWarm().getRequest(), fill); }

  /// Deposit USDFC for warm storage, and allow the service to charge up to the funds.
  template <class Fill = no_parameters>
  auto warm_deposit(Fill fill = {}) { return call(api().getWarm().depositRequest(), fill); }

  /// Withdraw USDFC that is not locked.
  template <class Fill = no_parameters>
  auto warm_withdraw(Fill fill = {}) { return call(api().getWarm().withdrawRequest(), fill); }

  /// Send USDFC, or all FIL, from the wallet of warm storage.
  template <class Fill = no_parameters>
  auto warm_send(Fill fill = {}) { return call(api().getWarm().sendRequest(), fill); }

  /// End the rent of a node that has no data left, or has all of it in a vault, and withdraw the funds.
  template <class Fill = no_parameters>
  auto warm_end(Fill fill = {}) { return call(api().getWarm().endRequest(), fill); }

  /// Limit the monthly rent and fees of the node, a user or an FFS instance.
  template <class Fill = no_parameters>
  auto warm_budget(Fill fill = {}) { return call(api().getWarm().budgetRequest(), fill); }

  /// Describe the node's seed without its words.
  template <class Fill = no_parameters>
  auto wallets_seed(Fill fill = {}) { return call(api().getWallets().seedRequest(), fill); }

  /// Show the 24 words of the node's seed.
  template <class Fill = no_parameters>
  auto wallets_seed_show(Fill fill = {}) { return call(api().getWallets().seedShowRequest(), fill); }

  /// Restore the addresses of a seed from its words.
  template <class Fill = no_parameters>
  auto wallets_restore(Fill fill = {}) { return call(api().getWallets().restoreRequest(), fill); }

  /// Export the private key of an address.
  template <class Fill = no_parameters>
  auto wallets_export(Fill fill = {}) { return call(api().getWallets().exportRequest(), fill); }

  /// List all that gives the operator's rights, each with the command that ends it.
  template <class Fill = no_parameters>
  auto tokens_operators(Fill fill = {}) { return call(api().getTokens().operatorsRequest(), fill); }

  /// List access tokens, without their text.
  template <class Fill = no_parameters>
  auto tokens_list(Fill fill = {}) { return call(api().getTokens().listRequest(), fill); }

  /// Create an access token.
  template <class Fill = no_parameters>
  auto tokens_create(Fill fill = {}) { return call(api().getTokens().createRequest(), fill); }

  /// Revoke a token and end its open requests.
  template <class Fill = no_parameters>
  auto tokens_revoke(Fill fill = {}) { return call(api().getTokens().revokeRequest(), fill); }

  /// List users with their data, its rent and its verdict.
  template <class Fill = no_parameters>
  auto users_list(Fill fill = {}) { return call(api().getUsers().listRequest(), fill); }

  /// Create a user and a first API key.
  template <class Fill = no_parameters>
  auto users_create(Fill fill = {}) { return call(api().getUsers().createRequest(), fill); }

  /// Show a user's account and storage use.
  template <class Fill = no_parameters>
  auto users_get(Fill fill = {}) { return call(api().getUsers().getRequest(), fill); }

  /// Change a user's password, address, rights, quota, limits or budget.
  template <class Fill = no_parameters>
  auto users_change(Fill fill = {}) { return call(api().getUsers().changeRequest(), fill); }

  /// Delete a user and all of the user's data.
  template <class Fill = no_parameters>
  auto users_delete(Fill fill = {}) { return call(api().getUsers().deleteRequest(), fill); }

  /// Export a user's account, keys and contents with their deals.
  template <class Fill = no_parameters>
  auto users_export(Fill fill = {}) { return call(api().getUsers().exportRequest(), fill); }

  /// List what the user has issued for others, which ends if she is deleted or demoted.
  template <class Fill = no_parameters>
  auto users_issued(Fill fill = {}) { return call(api().getUsers().issuedRequest(), fill); }

  /// List a user's API keys and sessions, without their text.
  template <class Fill = no_parameters>
  auto users_keys_list(Fill fill = {}) { return call(api().getUsers().keysListRequest(), fill); }

  /// Create an API key.
  template <class Fill = no_parameters>
  auto users_keys_create(Fill fill = {}) { return call(api().getUsers().keysCreateRequest(), fill); }

  /// Revoke an API key or end a session.
  template <class Fill = no_parameters>
  auto users_keys_revoke(Fill fill = {}) { return call(api().getUsers().keysRevokeRequest(), fill); }

  /// List invitations and who has used them.
  template <class Fill = no_parameters>
  auto invitations_list(Fill fill = {}) { return call(api().getInvitations().listRequest(), fill); }

  /// Create a code with which one person can register.
  template <class Fill = no_parameters>
  auto invitations_create(Fill fill = {}) { return call(api().getInvitations().createRequest(), fill); }

  /// Revoke an invitation.
  template <class Fill = no_parameters>
  auto invitations_revoke(Fill fill = {}) { return call(api().getInvitations().revokeRequest(), fill); }

  /// List transactions and their events, oldest first.
  template <class Fill = no_parameters>
  auto events_list(Fill fill = {}) { return call(api().getEvents().listRequest(), fill); }

  /// List FFS instances with their number of unfinished jobs.
  template <class Fill = no_parameters>
  auto ffs_instances_list(Fill fill = {}) { return call(api().getFfs().instancesListRequest(), fill); }

  /// Create an FFS instance.
  template <class Fill = no_parameters>
  auto ffs_instances_create(Fill fill = {}) { return call(api().getFfs().instancesCreateRequest(), fill); }

  /// Show an instance.
  template <class Fill = no_parameters>
  auto ffs_instances_get(Fill fill = {}) { return call(api().getFfs().instancesGetRequest(), fill); }

  /// Change the name, quota or scheduler of an instance.
  template <class Fill = no_parameters>
  auto ffs_instances_change(Fill fill = {}) { return call(api().getFfs().instancesChangeRequest(), fill); }

  /// Delete an instance with its tokens and contents.
  template <class Fill = no_parameters>
  auto ffs_instances_remove(Fill fill = {}) { return call(api().getFfs().instancesRemoveRequest(), fill); }

  /// List the usage of instances that have a quota, or costs or a budget in warm storage.
  template <class Fill = no_parameters>
  auto ffs_usage(Fill fill = {}) { return call(api().getFfs().usageRequest(), fill); }

  /// List the schedulers that instances can use.
  template <class Fill = no_parameters>
  auto ffs_schedulers(Fill fill = {}) { return call(api().getFfs().schedulersRequest(), fill); }

  /// List the tokens of an instance, without their text.
  template <class Fill = no_parameters>
  auto ffs_tokens_list(Fill fill = {}) { return call(api().getFfs().tokensListRequest(), fill); }

  /// Create a token of an instance.
  template <class Fill = no_parameters>
  auto ffs_tokens_create(Fill fill = {}) { return call(api().getFfs().tokensCreateRequest(), fill); }

  /// Revoke a token and close its open watches.
  template <class Fill = no_parameters>
  auto ffs_tokens_revoke(Fill fill = {}) { return call(api().getFfs().tokensRevokeRequest(), fill); }

  /// Show the storage config that new instances start with.
  template <class Fill = no_parameters>
  auto ffs_defaults_get(Fill fill = {}) { return call(api().getFfs().defaultsGetRequest(), fill); }

  /// Change the storage config that new instances start with.
  template <class Fill = no_parameters>
  auto ffs_defaults_set(Fill fill = {}) { return call(api().getFfs().defaultsSetRequest(), fill); }

  /// Show the default storage config of an instance.
  template <class Fill = no_parameters>
  auto ffs_config_get(Fill fill = {}) { return call(api().getFfs().configGetRequest(), fill); }

  /// Change the default storage config of an instance.
  template <class Fill = no_parameters>
  auto ffs_config_set(Fill fill = {}) { return call(api().getFfs().configSetRequest(), fill); }

  /// Check whether a push would accept a storage config.
  template <class Fill = no_parameters>
  auto ffs_config_validate(Fill fill = {}) { return call(api().getFfs().configValidateRequest(), fill); }

  /// List CIDs and their storage status.
  template <class Fill = no_parameters>
  auto ffs_cids_list(Fill fill = {}) { return call(api().getFfs().cidsListRequest(), fill); }

  /// Show the config, storage status and deals of a CID.
  template <class Fill = no_parameters>
  auto ffs_cids_get(Fill fill = {}) { return call(api().getFfs().cidsGetRequest(), fill); }

  /// Set the storage config of a CID and start a job that applies it.
  template <class Fill = no_parameters>
  auto ffs_cids_push(Fill fill = {}) { return call(api().getFfs().cidsPushRequest(), fill); }

  /// Remove a CID whose hot and cold storage are disabled.
  template <class Fill = no_parameters>
  auto ffs_cids_remove(Fill fill = {}) { return call(api().getFfs().cidsRemoveRequest(), fill); }

  /// Replace a CID by another with the same config.
  template <class Fill = no_parameters>
  auto ffs_cids_replace(Fill fill = {}) { return call(api().getFfs().cidsReplaceRequest(), fill); }

  /// Fetch a CID through the instance's hot layer and stage it.
  template <class Fill = no_parameters>
  auto ffs_cids_stage(Fill fill = {}) { return call(api().getFfs().cidsStageRequest(), fill); }

  /// List jobs, newest first.
  template <class Fill = no_parameters>
  auto ffs_jobs_list(Fill fill = {}) { return call(api().getFfs().jobsListRequest(), fill); }

  /// Show a job with its config, state and error.
  template <class Fill = no_parameters>
  auto ffs_jobs_get(Fill fill = {}) { return call(api().getFfs().jobsGetRequest(), fill); }

  /// Cancel a queued or running job.
  template <class Fill = no_parameters>
  auto ffs_jobs_cancel(Fill fill = {}) { return call(api().getFfs().jobsCancelRequest(), fill); }

  /// Show the log of a CID.
  template <class Fill = no_parameters>
  auto ffs_log(Fill fill = {}) { return call(api().getFfs().logRequest(), fill); }

  /// List the deals of an instance, most recently changed first.
  template <class Fill = no_parameters>
  auto ffs_deals_list(Fill fill = {}) { return call(api().getFfs().dealsListRequest(), fill); }

  /// List the deals of all instances.
  template <class Fill = no_parameters>
  auto ffs_deals_all(Fill fill = {}) { return call(api().getFfs().dealsAllRequest(), fill); }

  /// List the retrievals of an instance, most recently changed first.
  template <class Fill = no_parameters>
  auto ffs_retrievals_list(Fill fill = {}) { return call(api().getFfs().retrievalsListRequest(), fill); }

  /// List the retrievals of all instances.
  template <class Fill = no_parameters>
  auto ffs_retrievals_all(Fill fill = {}) { return call(api().getFfs().retrievalsAllRequest(), fill); }

  /// List the CIDs that instances have staged or keep hot.
  template <class Fill = no_parameters>
  auto ffs_pinned(Fill fill = {}) { return call(api().getFfs().pinnedRequest(), fill); }

  /// Remove staged data that no job needs.
  template <class Fill = no_parameters>
  auto ffs_gc(Fill fill = {}) { return call(api().getFfs().gcRequest(), fill); }

  /// List the addresses of an instance and their balances.
  template <class Fill = no_parameters>
  auto ffs_wallets_list(Fill fill = {}) { return call(api().getFfs().walletsListRequest(), fill); }

  /// Create an address for an instance.
  template <class Fill = no_parameters>
  auto ffs_wallets_create(Fill fill = {}) { return call(api().getFfs().walletsCreateRequest(), fill); }

  /// Make an address the instance's default.
  template <class Fill = no_parameters>
  auto ffs_wallets_default(Fill fill = {}) { return call(api().getFfs().walletsDefaultRequest(), fill); }

  /// Send FIL from an address of the instance.
  template <class Fill = no_parameters>
  auto ffs_wallets_send(Fill fill = {}) { return call(api().getFfs().walletsSendRequest(), fill); }

  /// Send FIL from the node's default address to an address of the instance.
  template <class Fill = no_parameters>
  auto ffs_wallets_fund(Fill fill = {}) { return call(api().getFfs().walletsFundRequest(), fill); }

  /// Sign a message with an address of the instance.
  template <class Fill = no_parameters>
  auto ffs_wallets_sign(Fill fill = {}) { return call(api().getFfs().walletsSignRequest(), fill); }

  /// Verify a signature.
  template <class Fill = no_parameters>
  auto ffs_verify(Fill fill = {}) { return call(api().getFfs().verifyRequest(), fill); }

  /// List the webhooks of an instance and their delivery state.
  template <class Fill = no_parameters>
  auto ffs_webhooks_list(Fill fill = {}) { return call(api().getFfs().webhooksListRequest(), fill); }

  /// Create a webhook.
  template <class Fill = no_parameters>
  auto ffs_webhooks_create(Fill fill = {}) { return call(api().getFfs().webhooksCreateRequest(), fill); }

  /// Show a webhook.
  template <class Fill = no_parameters>
  auto ffs_webhooks_get(Fill fill = {}) { return call(api().getFfs().webhooksGetRequest(), fill); }

  /// Change the URL or the events of a webhook.
  template <class Fill = no_parameters>
  auto ffs_webhooks_change(Fill fill = {}) { return call(api().getFfs().webhooksChangeRequest(), fill); }

  /// Remove a webhook and drop its undelivered events.
  template <class Fill = no_parameters>
  auto ffs_webhooks_remove(Fill fill = {}) { return call(api().getFfs().webhooksRemoveRequest(), fill); }

  /// Deliver a `webhook.test` event now and report the result.
  template <class Fill = no_parameters>
  auto ffs_webhooks_test(Fill fill = {}) { return call(api().getFfs().webhooksTestRequest(), fill); }

  /// Pin a CID on several members of the cluster, which fetch it if need be.
  template <class Fill = no_parameters>
  auto cluster_pins_add(Fill fill = {}) { return call(api().getCluster().pinsAddRequest(), fill); }

  /// List your cluster pins. The operator sees all.
  template <class Fill = no_parameters>
  auto cluster_pins_list(Fill fill = {}) { return call(api().getCluster().pinsListRequest(), fill); }

  /// Show a cluster pin.
  template <class Fill = no_parameters>
  auto cluster_pins_get(Fill fill = {}) { return call(api().getCluster().pinsGetRequest(), fill); }

  /// Remove a cluster pin. Every member then deletes its copy.
  template <class Fill = no_parameters>
  auto cluster_pins_remove(Fill fill = {}) { return call(api().getCluster().pinsRemoveRequest(), fill); }

  /// List the copies of your cluster pins. The operator sees all pins, contents and pieces.
  template <class Fill = no_parameters>
  auto cluster_status_list(Fill fill = {}) { return call(api().getCluster().statusListRequest(), fill); }

  /// Show which members hold a pin or a content.
  template <class Fill = no_parameters>
  auto cluster_status_get(Fill fill = {}) { return call(api().getCluster().statusGetRequest(), fill); }

  /// Make the members check their copies of a CID, and retry failed fetches now.
  template <class Fill = no_parameters>
  auto cluster_recover(Fill fill = {}) { return call(api().getCluster().recoverRequest(), fill); }

  /// Make the members check all their copies, and retry failed fetches now.
  template <class Fill = no_parameters>
  auto cluster_recover_all(Fill fill = {}) { return call(api().getCluster().recoverAllRequest(), fill); }

  /// Move copies to the members that they would go to today, by tags and free space.
  template <class Fill = no_parameters>
  auto cluster_rebalance(Fill fill = {}) { return call(api().getCluster().rebalanceRequest(), fill); }

  /// Give a member a copy of some contents, in place of another member's.
  template <class Fill = no_parameters>
  auto cluster_move(Fill fill = {}) { return call(api().getCluster().moveRequest(), fill); }

  /// Show the members' health and disks, and the progress of replication.
  template <class Fill = no_parameters>
  auto cluster_health(Fill fill = {}) { return call(api().getCluster().healthRequest(), fill); }

  /// Show which members held a CID at a past time or revision, and why that changed.
  template <class Fill = no_parameters>
  auto cluster_audit(Fill fill = {}) { return call(api().getCluster().auditRequest(), fill); }

  /// Hash this member's shared records, to compare them with another member's.
  template <class Fill = no_parameters>
  auto cluster_digest(Fill fill = {}) { return call(api().getCluster().digestRequest(), fill); }

  /// Add a file.
  template <class Fill = no_parameters>
  auto uploads_file(Fill fill = {}) { return call(api().getUploads().fileRequest(), fill); }

  /// Add many small files at once.
  template <class Fill = no_parameters>
  auto uploads_batch(Fill fill = {}) { return call(api().getUploads().batchRequest(), fill); }

  /// Import a CAR of any IPLD DAG as the content.
  template <class Fill = no_parameters>
  auto uploads_car(Fill fill = {}) { return call(api().getUploads().carRequest(), fill); }

  /// Upload a file to a path of a collection.
  template <class Fill = no_parameters>
  auto entries_put(Fill fill = {}) { return call(api().getEntries().putRequest(), fill); }

  /// Upload up to 1000 small files to paths of a collection.
  template <class Fill = no_parameters>
  auto entries_put_many(Fill fill = {}) { return call(api().getEntries().putManyRequest(), fill); }

  /// Upload up to 1000 small files to paths of a collection, from a binary body.
  template <class Fill = no_parameters>
  auto entries_batch(Fill fill = {}) { return call(api().getEntries().batchRequest(), fill); }

  /// Download an entry of a collection.
  template <class Fill = no_parameters>
  auto entries_download(Fill fill = {}) { return call(api().getEntries().downloadRequest(), fill); }

  /// Upload or replace one part of a multipart upload.
  template <class Fill = no_parameters>
  auto multipart_part(Fill fill = {}) { return call(api().getMultipart().partRequest(), fill); }

  /// Download a file or a folder.
  template <class Fill = no_parameters>
  auto files_download(Fill fill = {}) { return call(api().getFiles().downloadRequest(), fill); }

  /// Export a DAG as a CAR.
  template <class Fill = no_parameters>
  auto files_export(Fill fill = {}) { return call(api().getFiles().exportRequest(), fill); }

  /// Download a file from hot storage.
  template <class Fill = no_parameters>
  auto ffs_cids_download(Fill fill = {}) { return call(api().getFfs().cidsDownloadRequest(), fill); }

  /// Download a file from a provider without storing it.
  template <class Fill = no_parameters>
  auto ffs_cids_retrieve(Fill fill = {}) { return call(api().getFfs().cidsRetrieveRequest(), fill); }

  /// Stream the connected peers and their traffic.
  template <class Fill = no_parameters>
  auto swarm_watch(Fill fill = {}) { return call(api().getSwarm().watchRequest(), fill); }

  /// Check a token. Nodes with --auth-url call this.
  template <class Fill = no_parameters>
  auto users_check(Fill fill = {}) { return call(api().getUsers().checkRequest(), fill); }

  /// Get this API as OpenAPI 3.1.
  template <class Fill = no_parameters>
  auto monitoring_openapi(Fill fill = {}) { return call(api().getMonitoring().openapiRequest(), fill); }

  /// Check that the process runs.
  template <class Fill = no_parameters>
  auto monitoring_health(Fill fill = {}) { return call(api().getMonitoring().healthRequest(), fill); }

  /// Check that the records can be read and the chain answers.
  template <class Fill = no_parameters>
  auto monitoring_ready(Fill fill = {}) { return call(api().getMonitoring().readyRequest(), fill); }

  /// Check that this member reaches a majority of its cluster and is up to date.
  template <class Fill = no_parameters>
  auto monitoring_ready_cluster(Fill fill = {}) { return call(api().getMonitoring().readyClusterRequest(), fill); }

  /// Get the metrics in Prometheus' text format.
  template <class Fill = no_parameters>
  auto monitoring_metrics(Fill fill = {}) { return call(api().getMonitoring().metricsRequest(), fill); }

  /// Store one block of at most 2 MiB, unpinned.
  template <class Fill = no_parameters>
  auto blocks_put(Fill fill = {}) { return call(api().getBlocks().putRequest(), fill); }

  /// Store the blocks of a CAR, unpinned. Its DAGs may be incomplete.
  template <class Fill = no_parameters>
  auto blocks_import(Fill fill = {}) { return call(api().getBlocks().importRequest(), fill); }

  /// Download one block.
  template <class Fill = no_parameters>
  auto blocks_get(Fill fill = {}) { return call(api().getBlocks().getRequest(), fill); }

  /// Download a file of a data set, verified.
  template <class Fill = no_parameters>
  auto datasets_download(Fill fill = {}) { return call(api().getDatasets().downloadRequest(), fill); }

  /// Download a CAR of a data set.
  template <class Fill = no_parameters>
  auto datasets_car(Fill fill = {}) { return call(api().getDatasets().carRequest(), fill); }

  /// Download the file of a share link.
  template <class Fill = no_parameters>
  auto shares_download(Fill fill = {}) { return call(api().getShares().downloadRequest(), fill); }

  /// Download folders or a selection of files as a tar or zip archive.
  template <class Fill = no_parameters>
  auto files_archive(Fill fill = {}) { return call(api().getFiles().archiveRequest(), fill); }

  /// Download many small files at once.
  template <class Fill = no_parameters>
  auto files_batch(Fill fill = {}) { return call(api().getFiles().batchRequest(), fill); }

  /// Download up to 32,768 files in one response.
  template <class Fill = no_parameters>
  auto files_stream(Fill fill = {}) { return call(api().getFiles().streamRequest(), fill); }

  /// Export the piece list of a data set for Filecoin's Cold Storage.
  template <class Fill = no_parameters>
  auto datasets_piece_list_get(Fill fill = {}) { return call(api().getDatasets().pieceListGetRequest(), fill); }

  /// List one folder of an S3 source, with the credentials in [dataset_s3].
  template <class Fill = no_parameters>
  auto datasets_s3_source_list(Fill fill = {}) { return call(api().getDatasets().s3SourceListRequest(), fill); }

  /// Download an object of an S3 source.
  template <class Fill = no_parameters>
  auto datasets_s3_source_download(Fill fill = {}) { return call(api().getDatasets().s3SourceDownloadRequest(), fill); }
};

} // namespace weir::client
