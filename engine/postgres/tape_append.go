package postgres

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/engine/postgres/internal/ring"
	"github.com/pawl-go/pawl/internal/engine/tape"
)

type handed struct {
	frame []byte
	done  func(int64, error)
}

func (t *table) Append(frame []byte, done func(int64, error)) {
	select {
	case t.handed <- handed{frame, done}:
	case <-t.life.Done():
		done(0, t.life.Err())
	}
}

// write inserts the frames in their order, until Close.
func (t *table) write() {
	var notified time.Time
	var at int64
	var err error // after which nothing is inserted
	w := &appender{table: t}
	for {
		select {
		case <-t.life.Done():
			return
		case h := <-t.handed:
			if err == nil {
				at, err = w.insert(h.frame)
			}
			if h.done(at, err); err == nil && time.Since(notified) > notifyEvery {
				notified = time.Now()
				select {
				case t.grown <- struct{}{}:
				default:
				}
			}
		}
	}
}

// Both statements append the frame $1 to the table OPEN. Writers to one table take turns by its primary key. IN_TURN keeps
// a writer out of a table whose turn has ended, and internal/ring/turn_test.go has the model of that.
const (
	// insertAny appends the frame if $2 is the next place, or with $3 an earlier one.
	insertAny = `INSERT INTO OPEN SELECT next, $1 FROM (SELECT coalesce(max(place) + 1, 0) AS next FROM pawl.log) l
		WHERE (next = $2 OR $3 AND next > $2) AND IN_TURN ON CONFLICT DO NOTHING RETURNING place`
	// insertNext is the usual case, which costs less and uses no other table: it appends the frame if $2 is the next place.
	insertNext = `INSERT INTO OPEN SELECT $2, $1 WHERE $2 = (SELECT place + 1 FROM OPEN ORDER BY place DESC LIMIT 1) AND IN_TURN`

	inTurn = `EXISTS (SELECT FROM pawl.rings WHERE one AND turn = TURN FOR SHARE)`
)

// appender is the state of the goroutine that inserts.
type appender struct {
	*table
	turn            logTurn
	anySQL, nextSQL string
	arguments       arguments
	hasUpkeep       bool
}

// readTurn finds the table that takes the frames. The table log has a trigger in the place of IN_TURN.
func (w *appender) readTurn(ctx context.Context, conn *pgx.Conn) error {
	w.turnIsKnown.Store(true)
	r, err := w.readRings(ctx, conn)
	if err != nil {
		w.turnIsKnown.Store(false)
		return err
	}
	condition := w.sql(inTurn)
	if w.turn = r.turn; r.turn.table == ring.Parent {
		condition = "TURN::bigint IS NOT NULL"
	}
	statement := func(text, turn string) string {
		return strings.NewReplacer("OPEN", w.tableOf(logRing, r.turn.table), "IN_TURN", strings.Replace(condition, "TURN", turn, 1)).Replace(w.sql(text))
	}
	w.anySQL, w.nextSQL = statement(insertAny, "$4"), statement(insertNext, "$3")
	return nil
}

// insert appends a frame. A frame whose commit was not answered may be in the log twice; readers skip the second.
func (w *appender) insert(frame []byte) (at int64, err error) {
	err = w.try(w.life, w.writer, func(ctx context.Context) error {
		return commit(ctx, w.writer, func(conn *pgx.Conn) (err error) {
			at, err = w.insertOn(ctx, conn, frame)
			return err
		})
	})
	if err != nil {
		return at, err
	}
	w.note(tape.Frame{At: at, Data: frame})
	if w.appended.Add(int64(len(frame))); !w.hasUpkeep {
		w.hasUpkeep = true
		w.wg.Go(func() {
			u := &logUpkeep{table: w.table, snapshots: snapshotWaits{hindrance: &w.logHindrance}}
			defer u.snapshots.forget()
			w.keepUp(w.life, "the journal", u.pass)
		})
	}
	return at, nil
}

// insertOn names the expected place first, so that an attempt which the network has delayed cannot land behind later frames.
func (w *appender) insertOn(ctx context.Context, conn *pgx.Conn, frame []byte) (at int64, err error) {
	if !w.turnIsKnown.Load() {
		if err := w.readTurn(ctx, conn); err != nil {
			return 0, err
		}
	}
	expected := w.known().At + 1
	if done := w.arguments.exec(ctx, conn, w.nextSQL, frame, expected, w.turn.number); done.CommandTag.RowsAffected() == 1 || done.Err != nil && code(done.Err) != codeDuplicate {
		return expected, done.Err
	}
	for orLater := false; ; orLater = true {
		if err := w.readTurn(ctx, conn); err != nil {
			return at, err
		}
		if err := conn.QueryRow(ctx, w.anySQL, frame, expected, orLater, w.turn.number).Scan(&at); !errors.Is(err, pgx.ErrNoRows) {
			return at, err
		}
		if orLater { // a rival was faster, the turn has ended, or the table was replaced under this connection
			if err := w.sameLog(ctx, conn); err != nil {
				return at, err
			}
		}
	}
}
