#pragma once
// The precompiled header of actors/. Nearly every batch includes these, so a change to one rebuilds little more than
// it would otherwise.
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "messages/actors/consensus.hpp"
#include "messages/actors/replicas.hpp"
#include "messages/actors/store.hpp"
#include "messages/support/pch.hpp"
#include "storage/blocks/block_store.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/proposal.hpp"
#include "storage/records/groups/content_groups.hpp"
#include "storage/records/version_tables.hpp"
#include "storage/support/file.hpp"
