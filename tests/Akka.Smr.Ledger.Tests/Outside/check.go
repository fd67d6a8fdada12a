// Verifies a running ledger with Go's transparency log packages, and no code of this project.
//
//	check URL ENTRY PROOF GROWTH KEY...
//
// PROOF is the text of the entry's proof, and GROWTH lists the hashes that lead from its checkpoint to the current one.
package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

const quorum = 2

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func get(url string) []byte {
	response := must(http.Get(url))
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		log.Fatalf("%s: %s", url, response.Status)
	}
	return must(io.ReadAll(response.Body))
}

// tiles reads below a URL. The paths of c2sp.org/tlog-tiles omit the height, and call the data "entries".
type tiles string

func (tiles) Height() int { return 8 }

func (tiles) SaveTiles([]tlog.Tile, [][]byte) {}

func (url tiles) ReadTiles(wanted []tlog.Tile) (data [][]byte, err error) {
	for _, tile := range wanted {
		data = append(data, get(string(url)+"/"+strings.NewReplacer("tile/8/", "tile/", "data", "entries").Replace(tile.Path())))
	}
	return data, nil
}

func open(checkpoint []byte, keys note.Verifiers) (origin string, tree tlog.Tree) {
	signed := must(note.Open(checkpoint, keys))
	if len(signed.Sigs) < quorum {
		log.Fatalf("only %d signatures are valid", len(signed.Sigs))
	}
	lines := strings.Split(signed.Text, "\n")
	return lines[0], tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

func parseHashes(lines []string) (hashes []tlog.Hash) {
	for _, line := range lines {
		hashes = append(hashes, must(tlog.ParseHash(line)))
	}
	return hashes
}

func rootOfEntries(source tiles, size int64) tlog.Hash {
	var stored []tlog.Hash
	reader := tlog.HashReaderFunc(func(indexes []int64) (hashes []tlog.Hash, err error) {
		for _, index := range indexes {
			hashes = append(hashes, stored[index])
		}
		return hashes, nil
	})
	for n := int64(0); n < size; {
		tile := tlog.Tile{H: 8, L: -1, N: n / 256, W: 256}
		if size-n < 256 {
			tile.W = int(size - n)
		}
		bundle := must(source.ReadTiles([]tlog.Tile{tile}))[0]
		for last := n + int64(tile.W); n < last; n++ {
			end := 2 + int(binary.BigEndian.Uint16(bundle))
			stored = append(stored, must(tlog.StoredHashes(n, bundle[2:end], reader))...)
			bundle = bundle[end:]
		}
	}
	return must(tlog.TreeHash(size, reader))
}

func main() {
	url, leaf, proof, growth := os.Args[1], tlog.RecordHash([]byte(os.Args[2])), os.Args[3], os.Args[4]
	var verifiers []note.Verifier
	for _, key := range os.Args[5:] {
		verifiers = append(verifiers, must(note.NewVerifier(key)))
	}
	keys := note.VerifierList(verifiers...)

	origin, tree := open(get(url+"/checkpoint"), keys)
	if rootOfEntries(tiles(url), tree.N) != tree.Hash {
		log.Fatal("the entries do not have the signed root")
	}

	// The proofs that the ledger has returned.
	head, checkpoint, _ := strings.Cut(proof, "\n\n")
	lines := strings.Split(head, "\n")
	index := must(strconv.ParseInt(strings.TrimPrefix(lines[1], "index "), 10, 64))
	_, earlier := open([]byte(checkpoint), keys)
	check(tlog.CheckRecord(parseHashes(lines[2:]), earlier.N, earlier.Hash, index, leaf))
	check(tlog.CheckTree(parseHashes(strings.Fields(growth)), tree.N, tree.Hash, earlier.N, earlier.Hash))

	// The same proofs from the tiles.
	hashes := tlog.TileHashReader(tree, tiles(url+"/"+path.Base(origin)))
	check(tlog.CheckRecord(must(tlog.ProveRecord(tree.N, index, hashes)), tree.N, tree.Hash, index, leaf))
	check(tlog.CheckTree(must(tlog.ProveTree(tree.N, earlier.N, hashes)), tree.N, tree.Hash, earlier.N, earlier.Hash))
	fmt.Printf("verified %d entries\n", tree.N)
}
