package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/pawl-go/pawl/cmd/pawl/internal/cli"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/backup"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/shell"
)

const backupKeyAdvice = "name the file of the key with --encryption-key-file, or set " + encryption.Variable

func backupKeyFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVar(file, "encryption-key-file", "", "the file with the keys that encrypt the backups; default: "+encryption.FileParameter+" of the engine's URL, or "+encryption.Variable)
}

// backupKeys returns the keys in the file of the flag, in that of an engine's URL, or in the variable. It returns nil if there are none.
func backupKeys(cmd *cobra.Command, file, engineURL string) (*encryption.Keys, error) {
	if file == "" && cmd.Flags().Changed("encryption-key-file") {
		return nil, cli.Usagef("--encryption-key-file names no file")
	}
	keys, err := encryption.Load(cmp.Or(file, keyFileOf(engineURL)))
	return keys, adviseOnKey(err)
}

// keysToRead returns the keys for reading some copies: those of backupKeys for the target of a restore, which may be empty. Without the flag
// it adds the file in the URL of the application, since pawl backup has encrypted the copies with that file.
func (c *commands) keysToRead(cmd *cobra.Command, file, target string, copies []*backup.Copy) (*encryption.Keys, error) {
	keys, err := backupKeys(cmd, file, target)
	own := keyFileOf(c.namedEngine())
	if err != nil || file != "" || own == "" || own == keyFileOf(target) || !slices.ContainsFunc(copies, (*backup.Copy).IsEncrypted) {
		return keys, err
	}
	switch more, err := encryption.Load(own); {
	case err == nil:
		return encryption.Join(more, keys), nil
	case keys == nil:
		return nil, &cli.Failure{Exit: v1.ExitUsage, Text: err.Error(), Next: backupKeyAdvice}
	}
	return keys, nil // the machine with the copies may have the application's URL, and not its file
}

// namedEngine returns the engine of the flag or the variable, or "".
func (c *commands) namedEngine() string { return cmp.Or(c.Engine, c.Getenv("PAWL_ENGINE")) }

// otherKeyAdvice says how to read a copy whose key is missing. It must not change the present keys, whose first key wraps the live data.
func otherKeyAdvice(keys *encryption.Keys) string {
	return fmt.Sprintf("put the keys of the copies into a new file, in any order, and repeat the command with --encryption-key-file FILE. "+
		"Leave %s as it is: if an application uses it, another first key would rotate its data", keys)
}

// verifyCommand returns the command that verifies the copies in dir. keyFile may be empty.
func verifyCommand(dir, keyFile string) string {
	if keyFile == "" {
		return shell.Command("pawl backup", "--verify", dir)
	}
	return shell.Command("pawl backup", "--verify --encryption-key-file "+shell.Word(keyFile), dir)
}

func keyFileOf(engineURL string) string {
	u, err := engine.ParseURL(engineURL)
	if err != nil || !cli.Shared(engineURL) { // opening the engine reports a malformed URL
		return ""
	}
	return u.Query().Get(encryption.FileParameter)
}

// adviseOnKey turns an error about the keys into one of usage.
func adviseOnKey(err error) error {
	if errors.Is(err, backup.ErrNeedsKey) {
		return &cli.Failure{Exit: v1.ExitUsage, Text: err.Error(), Next: backupKeyAdvice}
	}
	if _, ok := errors.AsType[*encryption.KeyError](err); ok {
		return cli.Usagef("%v", err)
	}
	return err
}

// warnOfPlainCopies prints a warning if a backup directory still contains unencrypted copies.
func (c *commands) warnOfPlainCopies(dir string) {
	all, _ := backup.List(dir) // the new copy is complete whatever the others are
	if plain := slices.DeleteFunc(all, (*backup.Copy).IsEncrypted); len(plain) > 0 {
		fmt.Fprintf(c.Errs, "pawl: %s also has copies that are not encrypted (%d), of which the newest is %s\n", cli.Visible(dir), len(plain), plain[0].Name)
	}
}

// warnOfPlainTarget tells an operator that a restore decrypts the data.
func (c *commands) warnOfPlainTarget(b *backup.Copy, to string) {
	if b.IsEncrypted() && (!cli.Shared(to) || keyFileOf(to) == "" && c.Getenv(encryption.Variable) == "") {
		fmt.Fprintf(c.Errs, "pawl: the copy is encrypted, and Pawl does not encrypt the data at %s\n", engine.Redact(to))
	}
}
