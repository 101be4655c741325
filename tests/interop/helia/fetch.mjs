// fetch.mjs PEER CID FOLDER: Helia dials one peer over TCP or WebSocket, with Noise and yamux, and writes a UnixFS folder
// that it gets over bitswap. It has no listener, no router and no gateway.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

// Helia needs this at import time, and Node has it only from version 22.
Promise.withResolvers ??= () => {
  const out = {};
  out.promise = new Promise((resolve, reject) => Object.assign(out, { resolve, reject }));
  return out;
};

// The WebSocket transport needs this, and Node has it only from version 22.
globalThis.WebSocket ??= (await import('ws')).WebSocket;

const { noise } = await import('@chainsafe/libp2p-noise');
const { yamux } = await import('@chainsafe/libp2p-yamux');
const { withBitswap } = await import('@helia/bitswap');
const { withLibp2pLight } = await import('@helia/libp2p');
const { unixfs } = await import('@helia/unixfs');
const { identify } = await import('@libp2p/identify');
const { tcp } = await import('@libp2p/tcp');
const { webSockets } = await import('@libp2p/websockets');
const { multiaddr } = await import('@multiformats/multiaddr');
const { createHeliaLight } = await import('helia');
const { CID } = await import('multiformats/cid');

const [peer, root, folder] = process.argv.slice(2);
const helia = withBitswap(withLibp2pLight(createHeliaLight(), {
  transports: [tcp(), webSockets()], connectionEncrypters: [noise()], streamMuxers: [yamux()],
  services: { identify: identify() },
}));
await helia.start();
await helia.libp2p.dial(multiaddr(peer));
const files = unixfs(helia);

async function save(cid, path) {
  if ((await files.stat(cid)).type !== 'directory') return writeFile(path, files.cat(cid));
  await mkdir(path);
  for await (const entry of files.ls(cid)) await save(entry.cid, join(path, entry.name));
}

await save(CID.parse(root), folder);
await helia.stop();
