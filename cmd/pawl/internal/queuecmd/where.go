package queuecmd

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/queue/replica"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// where selects a host by a file and a name, or by its control socket.
type where struct {
	file, host, socket string
}

func (w *where) add(c *cobra.Command) {
	w.addFile(c)
	c.Flags().StringVar(&w.socket, "socket", "", "control socket (host<id>.sock below baseSinkPath)")
}

func (w *where) addFile(c *cobra.Command) {
	fl := c.Flags()
	fl.StringVarP(&w.file, "config", "c", "", "file with the hosts, replica sets and queues")
	fl.StringVar(&w.host, "host", "", "name or id of the host in the file")
}

// load reads the file and finds the host in it.
func (w *where) load() (*config.File, config.Host, error) {
	if w.file == "" || w.host == "" {
		return nil, config.Host{}, cli.Usagef("name the file (-c FILE) and the host in it (--host NAME)")
	}
	file, err := config.Load(w.file)
	if err != nil {
		return nil, config.Host{}, err
	}
	h, ok := file.Host(w.host)
	if !ok {
		return nil, h, cli.Usagef("%s has no host %q; it has %s", w.file, w.host, hostNames(file))
	}
	return file, h, nil
}

// hostNames returns the names of the hosts in a file, for an error text.
func hostNames(file *config.File) string {
	var names []string
	for _, h := range file.Hosts {
		names = append(names, h.Name)
	}
	return strings.Join(names, ", ")
}

// path returns the path of the control socket.
func (w *where) path(file *config.File, h config.Host) string {
	if w.socket != "" {
		return w.socket
	}
	return file.ControlPath(h)
}

// client returns a client for the selected host.
func (w *where) client() (*control.Client, error) {
	if w.socket != "" {
		return control.NewClient(w.socket), nil
	}
	file, h, err := w.load()
	if err != nil {
		return nil, fmt.Errorf("%w; or use --socket", err)
	}
	return control.NewClient(w.path(file, h)), nil
}

// findQueue returns a queue of the file, and its directory at the host.
func (w *where) findQueue(name string) (config.Queue, string, error) {
	file, host, err := w.load()
	if err != nil {
		return config.Queue{}, "", err
	}
	var names []string
	for _, q := range file.QueuesOf(host.ID) {
		if q.Name == name {
			return q, file.Dir(q, host.ID), nil
		}
		names = append(names, q.Name)
	}
	return config.Queue{}, "", cli.Usagef("host %s has no queue %q in %s; it has %s", host.Name, name, w.file, strings.Join(names, ", "))
}

// byName lets a command whose first argument is a directory take the name of a queue in a file instead.
func byName(c *cobra.Command) *cobra.Command {
	var w where
	w.addFile(c)
	c.Long = cmp.Or(c.Long, c.Short+".") + "\n\nWith -c FILE and --host HOST, DIR is the name of a queue in that file."
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if w != (where{}) {
			if _, args[0], err = w.findQueue(args[0]); err != nil {
				return err
			}
		}
		return run(c, args)
	}
	return c
}

// hostID returns the id of a host that is given by its id, or by its name in the file.
func (w *where) hostID(nameOrID string) (replica.HostID, error) {
	if id, err := strconv.ParseUint(nameOrID, 0, 8); err == nil && id > 0 {
		return replica.HostID(id), nil
	}
	if w.file == "" {
		return 0, cli.Usagef("%q is no id of a host; a name needs -c FILE", nameOrID)
	}
	_, host, err := (&where{file: w.file, host: nameOrID}).load()
	return host.ID, err
}
