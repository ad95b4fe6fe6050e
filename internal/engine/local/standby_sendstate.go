package local

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/pawl-go/pawl/internal/sys/handshake"
	"github.com/pawl-go/pawl/queue/replica"
)

// StateProtocol is the name in the greeting of a host that asks for the leader's state.
const StateProtocol = "state"

// In the handshake the host says its id and the application. The leader says a refusal or nothing, and then
// sends a tar archive with the directories state and history, and an empty file that marks the end.
var stateProtocol = handshake.Protocol{Name: StateProtocol, Version: 1, Oldest: 1}

const (
	sentName        = "state-sent" // has links to the files of each transfer
	endOfFiles      = "end"
	mostText        = 1024
	transferSilence = time.Minute
)

// paced is a connection that ends after transferSilence without progress.
type paced struct{ net.Conn }

func (c paced) Read(b []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(transferSilence)) // it can only be closed already
	return c.Conn.Read(b)
}

func (c paced) Write(b []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(transferSilence)) // it can only be closed already
	return c.Conn.Write(b)
}

// SendState serves a host that asks for the state, and closes the connection. It returns when ctx ends, at the latest.
func (r *Replicated) SendState(ctx context.Context, c net.Conn) {
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	if err := r.sendState(c); err != nil {
		r.again.Warn("local engine: the state was not sent to another host", "address", c.RemoteAddr(), "error", err)
	}
}

func (r *Replicated) sendState(c net.Conn) error {
	cfg := &r.copied.cfg
	_ = c.SetDeadline(time.Now().Add(10 * time.Second)) // it can only be closed already
	s, err := handshake.Greet(c, stateProtocol, cfg.Secret, false)
	if err != nil {
		return err
	}
	s.Renew(cfg.Secrets)
	asker, err := s.Hear(mostText)
	if err != nil {
		return err
	}
	if len(asker) == 0 || string(asker[1:]) != cfg.Cluster {
		err := errors.New("the leader belongs to a different application")
		return errors.Join(err, s.Say([]byte(err.Error())))
	}
	if err := s.Say(nil); err != nil {
		return err
	}
	r.copied.filling.Store(replica.HostID(asker[0]), c)
	defer r.copied.filling.CompareAndDelete(replica.HostID(asker[0]), c)
	dir := filepath.Join(r.set.dir, sentName, fmt.Sprintf("%016x", r.set.Random()))
	if err = r.linkState(dir); err == nil {
		err = sendFiles(paced{c}, dir)
	}
	if err = errors.Join(err, os.RemoveAll(dir)); err != nil {
		return err
	}
	_ = c.SetDeadline(time.Time{})
	_, _ = c.Read(make([]byte, 1)) // the host closes the connection when it has installed the state
	return nil
}

// linkState makes a checkpoint, and links its files and those of the history into a new directory.
func (e *Engine) linkState(dir string) error {
	if err := e.enterRead(); err != nil {
		return err
	}
	defer e.reads.Done()
	if err := errors.Join(os.MkdirAll(filepath.Join(dir, historyName), 0o700), e.checkpoint()); err != nil {
		return err
	}
	defer e.saver.exclude()()
	history, _ := os.ReadDir(filepath.Join(e.set.dir, historyName)) // if there is none yet
	for _, f := range history {
		err := os.Link(filepath.Join(e.set.dir, historyName, f.Name()), filepath.Join(dir, historyName, f.Name()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return e.st.DB.Checkpoint(filepath.Join(dir, "state"))
}

func sendFiles(w io.Writer, dir string) error {
	files := tar.NewWriter(w)
	for _, part := range []string{"state", historyName} {
		entries, err := os.ReadDir(filepath.Join(dir, part))
		if err != nil {
			return err
		}
		for _, f := range entries {
			if err := sendFile(files, dir, part+"/"+f.Name()); err != nil {
				return err
			}
		}
	}
	return files.WriteHeader(&tar.Header{Name: endOfFiles})
}

func sendFile(files *tar.Writer, dir, name string) error {
	f, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err == nil {
		err = files.WriteHeader(&tar.Header{Name: name, Size: info.Size()})
	}
	if err == nil {
		_, err = io.CopyN(files, f, info.Size())
	}
	return err
}
