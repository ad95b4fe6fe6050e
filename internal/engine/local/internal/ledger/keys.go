package ledger

import (
	"cmp"
	"encoding/binary"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The names of the maps. The package comment has their keys and values.
const (
	mapOpen      = "o"
	mapByActor   = "a"
	mapAnswered  = "r"
	mapOffers    = "offers"
	mapOfferKeys = "keys"
	mapRequests  = "requests"
	mapUnreplied = "unreplied"
	mapReplied   = "replied"
	mapTallies   = "tallies"
	mapDelegates = "delegates"
	mapResults   = "results"
	mapStored    = "s"
	mapParts     = "sp"
	mapRecent    = "l"
	mapFailed    = "f"
	mapRuns      = "g"
	mapEras      = "eras"
	mapEndedRuns = "w"
	mapEndedRows = "wr"
	mapRetrying  = "retrying"
	mapQueued    = "bq"
	mapDelayed   = "bd"
	mapReminders = "br"
	mapTimers    = "bt"
	mapDue       = "d"
	mapChores    = "chores"
	mapErased    = "erased"
	mapParcels   = "parcels"

	mapStarters    = "starters"
	mapHeldResults = "held"
	mapDeparted    = "departed"
	mapSetAside    = "aside"
	mapTickets     = "tickets"
	mapStuck       = "stuck"
	mapEndedKeys   = "kt"
	mapKeySlots    = "k"

	// markOldKeys has no entries. A record removes one to clear EndedKeys.AreInJournal.
	markOldKeys = "old keys"
)

// The sizes of the parts of keys, in bytes.
const (
	numberSize = 8
	idSize     = 16
)

// numberKey encodes a number so that keys sort like numbers.
func numberKey(n uint64) string {
	return string(binary.BigEndian.AppendUint64(make([]byte, 0, numberSize), n))
}

func idKey(id engine.ID) string {
	return string(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(make([]byte, 0, idSize), id.Hi), id.Lo))
}

func timeKey(t time.Time) string { return numberKey(uint64(record.Nanos(t))) }

// firstNumber and lastNumber read the number at the beginning and at the end of a key.
func firstNumber(key string) uint64 { return binary.BigEndian.Uint64([]byte(key[:numberSize])) }
func lastNumber(key string) uint64  { return firstNumber(key[len(key)-numberSize:]) }

// firstTime reads the time at the beginning of a key.
func firstTime(key string) time.Time { return time.Unix(0, int64(firstNumber(key))) }

// firstID reads the id at the beginning of a key.
func firstID(key string) engine.ID {
	return engine.ID{Hi: firstNumber(key), Lo: firstNumber(key[numberSize:])}
}

// actorKey begins the keys that are sorted by actor.
func actorKey(a engine.Actor) string {
	return string(keys.AppendPart(keys.AppendPart(nil, a.Type), a.ID))
}

// partsKey returns the key of the parts before the first empty part. As a prefix it selects all values of the other parts.
func partsKey(parts ...string) string {
	k := make([]byte, 0, 128) // on the stack
	for _, p := range parts {
		if p == "" {
			break
		}
		k = keys.AppendPart(k, p)
	}
	return string(k)
}

// Sooner returns the earlier of two times in Unix nanoseconds, of which 0 means never.
func Sooner(x, y int64) int64 { return min(cmp.Or(x, y), cmp.Or(y, x)) }
