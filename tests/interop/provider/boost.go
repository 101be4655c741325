package main

// Boost's deal protocols over go-libp2p. Each stream carries one bare CBOR request and one response.

import (
	"log"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	"github.com/multiformats/go-multiaddr"
)

const streamDeadline = 10 * time.Second

// serveBoost starts a host on loopback that takes deals and names `retrieval` as its HTTP transport.
func (p *provider) serveBoost(retrieval multiaddr.Multiaddr) (host.Host, error) {
	h, err := libp2p.New(libp2p.ListenAddrStrings("/ip4/127.0.0.1/tcp/0"), libp2p.Transport(tcp.NewTCPTransport),
		libp2p.DisableRelay(), libp2p.DisableMetrics())
	if err != nil {
		return nil, err
	}
	h.SetStreamHandler("/fil/storage/mk/1.2.1", onStream(p.store))
	h.SetStreamHandler("/fil/storage/status/1.2.0", onStream(p.status))
	h.SetStreamHandler("/fil/storage/ask/1.1.0", onStream(p.ask))
	h.SetStreamHandler("/fil/retrieval/transports/1.0.0", func(s network.Stream) {
		defer s.Close()
		s.Write(mustCBOR(map[string]any{"Protocols": []any{
			map[string]any{"Name": "libp2p", "Addresses": [][]byte{h.Addrs()[0].Bytes()}},
			map[string]any{"Name": "http", "Addresses": [][]byte{retrieval.Bytes()}}}}))
	})
	return h, nil
}

func onStream(answer func([]byte) ([]byte, error)) network.StreamHandler {
	return func(s network.Stream) {
		defer s.Close()
		s.SetDeadline(time.Now().Add(streamDeadline))
		var request cbor.RawMessage
		if err := cbor.NewDecoder(s).Decode(&request); err != nil {
			log.Printf("%s: %v", s.Protocol(), err)
			return
		}
		response, err := answer(request)
		if err != nil {
			log.Printf("%s: %v", s.Protocol(), err)
			return
		}
		s.Write(response)
	}
}
