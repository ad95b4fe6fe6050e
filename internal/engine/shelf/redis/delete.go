package redis

import (
	"context"
	"errors"
)

// Delete deletes a shelf that no process uses.
func Delete(ctx context.Context, c Config) (err error) {
	s, err := Open(c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	files, err := s.Files(ctx)
	if err != nil {
		return err
	}
	keys := []string{s.head(), s.names()}
	for _, f := range files {
		keys = append(keys, s.files()+f.ID)
	}
	if err := s.db.Unlink(ctx, keys...).Err(); err != nil {
		return s.failed("delete", err)
	}
	return nil
}
