// A storage provider for Weir's devnet, made of foreign code (go-state-types,
// go-address, go-crypto, go-fil-commp-hashhash).
//
//	provider -key FILE                     print the worker's address, making the key if there is none
//	provider -key FILE -miner f01008 -rpc URL -dir DIR [-price N] [-listen 127.0.0.1:0] [-boost]
//
// Prints one JSON line with its multiaddr when it listens, and one for each
// deal whose sector it proved.
package main

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"strings"

	"github.com/filecoin-project/go-address"
	"github.com/multiformats/go-multiaddr"
)

func main() {
	key := flag.String("key", "", "file of the worker's key, hexadecimal")
	miner := flag.String("miner", "", "address of the miner actor")
	rpc := flag.String("rpc", "", "URL of the chain's JSON-RPC")
	folder := flag.String("dir", "", "folder of the pieces")
	listen := flag.String("listen", "127.0.0.1:0", "where to listen")
	price := flag.Uint64("price", 1, "attoFIL per GiB and epoch")
	boost := flag.Bool("boost", false, "take deals over libp2p only, as Boost does")
	flag.Parse()
	address.CurrentNetwork = address.Mainnet
	if err := run(*key, *miner, *rpc, *folder, *listen, *price, *boost); err != nil {
		log.Fatal(err)
	}
}

func run(keyFile, miner, rpc, folder, listen string, price uint64, boost bool) error {
	secret, err := loadKey(keyFile)
	if err != nil {
		return err
	}
	chain, err := newChainClient(rpc, secret)
	if err != nil {
		return err
	}
	if miner == "" {
		fmt.Println(chain.own)
		return nil
	}
	id, err := address.NewFromString(miner)
	if err != nil {
		return err
	}
	p, err := newProvider(id, chain, folder, price)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	port := listener.Addr().(*net.TCPAddr).Port
	web := multiaddr.StringCast(fmt.Sprintf("/ip4/127.0.0.1/tcp/%d/http", port))
	hello := map[string]string{"miner": miner, "multiaddr": web.String()}
	if boost {
		host, err := p.serveBoost(web)
		if err != nil {
			return err
		}
		hello["multiaddr"], hello["peer"] = host.Addrs()[0].String(), host.ID().String()
	}
	if err := json.NewEncoder(os.Stdout).Encode(hello); err != nil {
		return err
	}
	return http.Serve(listener, p.handler(!boost))
}

func loadKey(file string) ([]byte, error) {
	text, err := os.ReadFile(file)
	if err == nil {
		return hex.DecodeString(strings.TrimSpace(string(text)))
	}
	secret := make([]byte, 32)
	if _, err := rand.Read(secret); err != nil {
		return nil, err
	}
	return secret, os.WriteFile(file, []byte(hex.EncodeToString(secret)), 0o600)
}
