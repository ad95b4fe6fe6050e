package databasecmd

import (
	"cmp"
	"errors"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

var (
	// The schemes of libpq, JDBC, R2DBC, SQLAlchemy and dj-database-url.
	scheme = regexp.MustCompile(`^(jdbc:|r2dbc:(pool:)?)?(postgres|postgresql|pgsql|postgis)(\+\w+)?://`)
	// pgx takes any other text with an equals sign for keywords, and then dials the default host.
	keywords = regexp.MustCompile(`^\s*($|[\w.]+\s*=)`)
	dotNet   = regexp.MustCompile(`(?i);\s*(host|server|database|username|user id)\s*=`)
)

// clientOptions tune a pool or a driver: of Prisma, pg, asyncpg, libpq, pgxpool and JDBC. They do not concern Pawl's connection.
var clientOptions = strings.Fields(`connection_limit pool_timeout socket_timeout pgbouncer statement_cache_size uselibpqcompat
	prepared_statement_cache_size keepalives keepalives_idle keepalives_interval keepalives_count
	pool_max_conns pool_min_conns pool_max_conn_lifetime pool_max_conn_idle_time pool_health_check_period
	prepareThreshold preparedStatementCacheQueries preferQueryMode reWriteBatchedInserts stringtype defaultRowFetchSize autosave
	socketTimeout loginTimeout tcpKeepAlive loggerLevel assumeMinServerVersion loadBalanceHosts`)

var renamedOptions = map[string]string{
	"currentSchema": "search_path", "ApplicationName": "application_name", "connectTimeout": "connect_timeout", "sslMode": "sslmode",
}

// parseURL reads the name of a database as libpq or a framework writes it. Its own errors do not repeat the text, which may have a password.
func parseURL(text string) (*pgx.ConnConfig, error) {
	prefix := scheme.FindString(text)
	if prefix == "" {
		if !keywords.MatchString(text) || dotNet.MatchString(text) {
			return nil, errors.New("this is not a PostgreSQL URL")
		}
		return pgx.ParseConfig(text)
	}
	address, query, _ := strings.Cut(text[len(prefix):], "?")
	var options []string
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		newName, newValue := libpqOption(name, value)
		if overruled := newName != name && strings.Contains("&"+query, "&"+newName+"="); newName != "" && !overruled {
			options = append(options, newName+"="+newValue)
		}
	}
	return pgx.ParseConfig(strings.TrimSuffix("postgres://"+address+"?"+strings.Join(options, "&"), "?"))
}

// libpqOption translates an option of a URL, whose value is escaped. It returns no name for an option to leave out.
func libpqOption(name, value string) (string, string) {
	switch {
	case slices.Contains(clientOptions, name), name == "schema" && value == "public": // a pooler may refuse a search_path
		return "", ""
	case name == "schema":
		return "search_path", url.QueryEscape(`"`) + value + url.QueryEscape(`"`)
	case name == "ssl":
		return "sslmode", cmp.Or(map[string]string{"": "verify-full", "true": "verify-full", "false": "prefer"}[value], value)
	case name == "sslmode" && value == "no-verify":
		return name, "require"
	case name == "targetServerType":
		return "target_session_attrs", "read-write"
	}
	return cmp.Or(renamedOptions[name], name), value
}
