package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// arguments runs the statements that carry payloads, one at a time. For each statement pgx would encode the arguments into a
// buffer that it grows from nothing, and then copy that buffer into the message. Here only the message is allocated.
type arguments struct {
	buffers [][]byte // one for each argument, used again
}

// mostReused bounds a buffer that is kept. A write of the shelf has a chunk of 1 MiB.
const mostReused = 2 << 20

var binary = []int16{pgx.BinaryFormatCode}

// exec returns the result with its columns as text.
func (a *arguments) exec(ctx context.Context, conn *pgx.Conn, statement string, args ...any) *pgconn.Result {
	prepared, err := conn.Prepare(ctx, statement, statement) // once for each connection
	if err != nil {
		return &pgconn.Result{Err: err}
	}
	values := make([][]byte, len(args))
	for i, arg := range args {
		if len(a.buffers) == i {
			a.buffers = append(a.buffers, []byte{})
		}
		if raw, ok := arg.([]byte); ok {
			values[i] = raw
			continue
		}
		if values[i], err = conn.TypeMap().Encode(prepared.ParamOIDs[i], pgx.BinaryFormatCode, arg, a.buffers[i][:0]); err != nil {
			return &pgconn.Result{Err: fmt.Errorf("encode argument %d: %w", i+1, err)}
		}
		if values[i] != nil && cap(values[i]) <= mostReused {
			a.buffers[i] = values[i]
		}
	}
	return conn.PgConn().ExecPrepared(ctx, prepared.Name, values, binary, nil).Read()
}
