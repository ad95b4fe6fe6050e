package store

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestBlockCacheGrowsWithRepeatedReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const mib, block = 1 << 20, 4 << 10
		allowed := 1.0
		c := NewBlockCache(64*mib, 8*mib, func() float64 { return allowed })
		defer c.Close()
		read := func(file string, bytes int) {
			for offset := 0; offset < bytes; offset += block {
				c.Missed(file, int64(offset), block)
			}
		}
		has := func(after string, least, most int) {
			t.Helper()
			if got := c.Bytes() / mib; got < least || got > most {
				t.Errorf("after %s the cache has %d MiB, want %d to %d", after, got, least, most)
			}
		}
		read("once", 1000*mib)
		has("blocks that are read once", 8, 8)
		read("twice", 4*mib)
		read("twice", 4*mib)
		has("4 MiB that are read twice", 20, 24)
		for range 10 {
			read("often", 32*mib)
		}
		has("many repeated reads", 64, 64)
		allowed = 0.5
		read("beside", block)
		has("the opening of a second engine", 32, 32)
		<-time.After(10 * time.Minute) // of virtual time
		read("later", block)
		has("ten minutes without a repeated read", 22, 22)
	})
}
