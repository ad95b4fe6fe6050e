// Command conform checks an SDK against the protocol. It takes the place of the engine, starts a
// program that hosts the actor type Suite, and plays the transcripts in cases:
//
//	go run ./sdk/conform node sdk/typescript/test/suite.js
//
// Each file of cases is an ability. An SDK that has only some names them with --abilities.
// docs/reference/protocol.md describes Suite and the form of a transcript.
package main

import (
	"bufio"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/server/lines"
	"github.com/pawl-go/pawl/internal/sys/spawn"
)

//go:embed cases/*.txt
var transcripts embed.FS

const (
	patience = time.Minute // for one case
	token    = "conform"
)

func main() {
	abilities := flag.String("abilities", "*", "play only these files of cases, such as values,state")
	flag.Parse()
	if err := run(context.Background(), strings.Split(*abilities, ","), flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "conform:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, abilities, command []string) error {
	if len(command) == 0 {
		return errors.New("use it as: conform [--abilities LIST] COMMAND [ARGS]")
	}
	all, err := cases(abilities)
	if err != nil {
		return err
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	p := &player{listener: l.(*net.TCPListener)}
	if p.app, err = spawn.Start("the SDK", []string{"PAWL_ENGINE=http://" + l.Addr().String(), "PAWL_TOKEN=" + token}, command[0], command[1:]...); err != nil {
		return err
	}
	defer p.app.KillGroup()
	go func() {
		<-p.app.Silent()
		_ = l.Close()
	}()
	failed := 0
	for _, c := range all {
		title, script, _ := strings.Cut(c, "\n")
		if err := p.play(script); err != nil {
			failed++
			fmt.Printf("FAIL %s\n%v\n", title, err)
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d cases fail; the program has printed:\n%s", failed, len(all), p.app.Output())
	}
	fmt.Printf("all %d cases pass\n", len(all))
	return nil
}

// cases returns the text of each case of some abilities. It begins with the title.
func cases(abilities []string) (all []string, err error) {
	var files []string
	for _, ability := range abilities {
		found, _ := fs.Glob(transcripts, "cases/*-"+ability+".txt") // a malformed name finds none
		if found == nil {
			return nil, fmt.Errorf("no file in sdk/conform/cases has the ability %q", ability)
		}
		files = append(files, found...)
	}
	slices.Sort(files) // the last case ends the program
	for _, file := range slices.Compact(files) {
		text, _ := transcripts.ReadFile(file)
		all = append(all, strings.Split("\n"+string(text), "\n# ")[1:]...)
	}
	return all, nil
}

// player plays the engine.
type player struct {
	listener *net.TCPListener
	app      *spawn.Process
	conn     net.Conn
	in       *bufio.Reader
	vars     variables
}

// The beginning of every connection, and the end of every case: no further line has been sent.
const (
	greeting = `> {"op":"hello","v":"$version","sdk":"*","full?":true,"erases?":true,"defaults?":true,"version?":"*","runs?":"*","types":{"Suite":{"methods":"*","fields":["sum","items","at","raw","entries"],"logs?":["lines"],"maps?":["entries"],"forms?":"*","readonly":["peek"],"threads?":"*","inputs?":"*","indexes?":["sum"],"limits?":{"limited":{"name":"bank","at_once":2,"rate":100,"per":60,"share":"tenant","each":1}},"was":{"sum":"total"},"idle":60},"flow?":{"methods":["@workflow"],"keep":60,"limit_runs?":{"name":"flows","at_once":1000,"share":"tenant","each":500},"inputs?":"*","threads?":"*"}}}
< {"op":"hello","v":"$version"}`
	silence = `< {"op":"ping"}
> {"op":"pong"}`
)

// play plays one case, on a connection of its own.
func (p *player) play(script string) error {
	p.vars = variables{"$version": json.Number(strconv.Itoa(lines.Version))}
	if !strings.Contains(script, "! exit") {
		script += "\n" + silence
	}
	return p.lines("! reconnect\n" + script)
}

func (p *player) lines(script string) (err error) {
	for line := range strings.Lines(script) {
		switch kind, rest, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case kind == "":
		case kind == "<":
			_, err = p.conn.Write(p.vars.fill(rest))
		case kind == ">":
			err = p.expect(rest)
		case rest == "reconnect":
			err = p.reconnect()
		case rest == "exit":
			err = p.exit()
		default:
			err = errors.New("the transcript has an unknown kind of line")
		}
		if err != nil {
			return fmt.Errorf("    %s\n      %w", strings.TrimSpace(line), err)
		}
	}
	return nil
}

func (p *player) expect(pattern string) error {
	got, err := p.in.ReadString('\n')
	if m := parse(got); err == nil && m["op"] == "check" && m["serving"] == true { // it may come at any time, and finds nothing
		if _, err := fmt.Fprintf(p.conn, `{"op":"done","n":%v,"value":{"misfits":[],"samples":[]}}`+"\n", m["n"]); err != nil {
			return err
		}
		return p.expect(pattern)
	}
	if m := parse(got); err == nil && m["op"] == "waive" { // an SDK may record facts of its own with a run
		return p.expect(pattern)
	}
	if m := parse(got); err == nil && m["op"] == "activated" && m["set"] == nil && !strings.Contains(pattern, `"activated"`) { // it would begin most cases
		return p.expect(pattern)
	}
	if m := parse(got); err == nil && m["op"] == "note" { // an SDK may record a value as its validator has parsed it
		if _, err := fmt.Fprintf(p.conn, `{"op":"done","n":%v,"error":{"code":"not_found","message":"no note","pawl":true}}`+"\n", m["n"]); err != nil {
			return err
		}
		return p.expect(pattern)
	}
	if err == nil && !p.vars.accepts(pattern, got) {
		err = fmt.Errorf("%.600s was sent instead", strings.TrimSpace(got))
	}
	return err
}

func (p *player) reconnect() (err error) {
	if p.conn != nil {
		_ = p.conn.Close()
	}
	_ = p.listener.SetDeadline(time.Now().Add(patience))
	if p.conn, err = p.listener.Accept(); err != nil {
		return err
	}
	_ = p.conn.SetDeadline(time.Now().Add(patience))
	p.in = bufio.NewReader(p.conn)
	r, err := http.ReadRequest(p.in)
	if err != nil {
		return err
	}
	if r.URL.Path != "/v1/lines" || r.Header.Get("Upgrade") != "pawl-lines" || r.Header.Get("Authorization") != "Bearer "+token {
		return fmt.Errorf("the request for %v has the headers %v", r.URL, r.Header)
	}
	if _, err := io.WriteString(p.conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: pawl-lines\r\n\r\n"); err != nil {
		return err
	}
	return p.lines(greeting)
}

func (p *player) exit() error {
	_ = p.conn.Close()
	select {
	case <-p.app.Done():
		if code := p.app.ExitCode(); code != 0 {
			return fmt.Errorf("the exit code is %d", code)
		}
		return nil
	case <-time.After(patience):
		return errors.New("the program does not end")
	}
}
