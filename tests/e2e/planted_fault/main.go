// planted_fault writes a database for Trivy that holds one invented fault, which no version fixes.
//
//	planted_fault CACHE_DIR "debian 12" PACKAGE ID
package main

import (
	"log"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
)

// put stores a value under a key, inside nested buckets.
func put(tx *bolt.Tx, buckets []string, key, value string) error {
	bucket, err := tx.CreateBucketIfNotExists([]byte(buckets[0]))
	for _, name := range buckets[1:] {
		if err == nil {
			bucket, err = bucket.CreateBucketIfNotExists([]byte(name))
		}
	}
	if err != nil {
		return err
	}
	return bucket.Put([]byte(key), []byte(value))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if len(os.Args) != 5 {
		log.Fatal("usage: planted_fault CACHE_DIR SYSTEM PACKAGE ID")
	}
	folder, system, name, id := filepath.Join(os.Args[1], "db"), os.Args[2], os.Args[3], os.Args[4]
	must(os.MkdirAll(folder, 0o755))
	must(os.WriteFile(filepath.Join(folder, "metadata.json"), []byte(`{"Version": 2}`), 0o644))
	db, err := bolt.Open(filepath.Join(folder, "trivy.db"), 0o644, nil)
	must(err)
	must(db.Update(func(tx *bolt.Tx) error {
		if err := put(tx, []string{system, name}, id, `{}`); err != nil {
			return err
		}
		return put(tx, []string{"vulnerability"}, id, `{"Title": "invented", "Severity": "CRITICAL"}`)
	}))
	must(db.Close())
}
