package leader

import (
	"context"
	"errors"
	"net/url"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Tabled is a Service that leaves some changes of its tables to an operator.
type Tabled interface {
	// MissingTables returns the statements for the tables that the database lacks, as it needs them or as its subscribers do. It changes nothing.
	MissingTables(ctx context.Context, forSubscriber bool) (string, error)
}

// MissingTables is Tabled.MissingTables for all shards of a URL. It needs no leader.
func MissingTables(ctx context.Context, u *url.URL, o engine.Options, forSubscriber bool) (string, error) {
	errOtherEngine := errors.New("only the engine on PostgreSQL has tables: pass its URL, as in postgres://USER@HOST/NAME?schema=pawl")
	if parsers[u.Scheme] == nil {
		return "", errOtherEngine
	}
	urls, err := shardURLs(u)
	if err != nil {
		return "", err
	}
	var all strings.Builder
	for i, shard := range urls {
		if len(urls) > 1 {
			o.Shard = engine.Shard{Index: i, Count: len(urls)}
		}
		s, _, err := parse(shard, filled(o))
		if err != nil {
			return "", err
		}
		tabled, ok := s.(Tabled)
		if !ok {
			return "", errOtherEngine
		}
		statements, err := tabled.MissingTables(ctx, forSubscriber)
		if err != nil {
			return "", err
		}
		all.WriteString(statements)
	}
	return all.String(), nil
}
