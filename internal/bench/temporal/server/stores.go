package main

import (
	"fmt"
	"io/fs"
	"time"

	"go.temporal.io/server/common/config"
	"go.temporal.io/server/common/log"
	"go.temporal.io/server/common/metrics"
	"go.temporal.io/server/common/persistence/sql"
	"go.temporal.io/server/common/persistence/sql/sqlplugin"
	"go.temporal.io/server/common/persistence/sql/sqlplugin/postgresql"
	"go.temporal.io/server/common/resolver"
	"go.temporal.io/server/schema"
	v12 "go.temporal.io/server/schema/postgresql/v12"
)

// Each store is a database, and has a folder of that name among Temporal's schemas.
const mainStore, visibilityStore = "temporal", "visibility"

// createStores creates the databases with their tables, as temporal-sql-tool does.
func createStores(address string, logger log.Logger) (map[string]config.DataStore, error) {
	database := func(name string, connections int) *config.SQL {
		return &config.SQL{
			PluginName: postgresql.PluginNamePGX, ConnectAddr: address, ConnectProtocol: "tcp", User: "postgres", DatabaseName: name,
			MaxConns: connections, MaxIdleConns: connections, MaxConnLifetime: time.Hour,
		}
	}
	administer := func(name string, do func(sqlplugin.AdminDB) error) error {
		db, err := sql.NewSQLAdminDB(sqlplugin.DbKindUnknown, database(name, 1), resolver.NewNoopResolver(), logger, metrics.NoopMetricsHandler)
		if err != nil {
			return err
		}
		defer db.Close()
		return do(db)
	}
	for name, version := range map[string]string{mainStore: v12.Version, visibilityStore: v12.VisibilityVersion} {
		err := administer("postgres", func(db sqlplugin.AdminDB) error { return db.CreateDatabase(name) })
		if err == nil {
			err = administer(name, func(db sqlplugin.AdminDB) error { return createTables(db, name, version) })
		}
		if err != nil {
			return nil, fmt.Errorf("create the database %s: %w", name, err)
		}
	}
	return map[string]config.DataStore{mainStore: {SQL: database(mainStore, 20)}, visibilityStore: {SQL: database(visibilityStore, 10)}}, nil
}

func createTables(db sqlplugin.AdminDB, name, version string) error {
	statements, err := fs.ReadFile(schema.Assets(), "postgresql/v12/"+name+"/schema.sql")
	if err != nil {
		return err
	}
	if err := db.Exec(string(statements)); err != nil {
		return err
	}
	if err := db.CreateSchemaVersionTables(); err != nil {
		return err
	}
	return db.UpdateSchemaVersion(name, version, version)
}
