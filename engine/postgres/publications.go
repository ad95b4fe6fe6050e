package postgres

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Logical replication copies rows and no tables. A subscriber stops at the first row of a table that it lacks, and with it stop the user's own
// rows. So Pawl adds no table that a publication has or needs, and prints the statements for an operator.

const publishedAdvice = "so Pawl adds no table by itself, since a subscriber that lacks it would stop or miss rows. " +
	"Print the statements with `pawl database engine-tables URL`"

// publication is one that has the journal or the files of the schema, or would get them.
type publication struct {
	Name    string // quoted if necessary
	ByName  bool   // it lists its tables, and so gets no new table by itself
	Missing int    // counts the existing tables of the rings that it lacks
}

const publicationsOf = `SELECT quote_ident(pubname), NOT takes_all, (SELECT count(*) FROM pg_tables t WHERE schemaname = $1 AND tablename ~ '` + ringTablePattern + `'
		AND NOT EXISTS (SELECT FROM pg_publication_tables x WHERE (x.pubname, x.schemaname, x.tablename) = (p.pubname, t.schemaname, t.tablename)))
	FROM pg_publication p, LATERAL (SELECT puballtables OR EXISTS (
		SELECT FROM pg_publication_namespace JOIN pg_namespace n ON n.oid = pnnspid WHERE pnpubid = p.oid AND nspname = $1) AS takes_all) a
	WHERE takes_all OR pubname IN (SELECT pubname FROM pg_publication_tables WHERE schemaname = $1 AND tablename IN ('log', 'chunks')) ORDER BY 1`

func (d *database) publications(ctx context.Context, conn *pgx.Conn) ([]publication, error) {
	rows, _ := conn.Query(ctx, publicationsOf, d.schema) // CollectRows returns the error
	all, err := pgx.CollectRows(rows, pgx.RowToStructByPos[publication])
	if err != nil {
		return nil, fmt.Errorf("look for publications: %w", err)
	}
	return all, nil
}

func namesOf(all []publication) string {
	var names []string
	for _, p := range all {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ")
}

// checkUnpublished returns an error if the tables of a new schema would be published.
func (d *database) checkUnpublished(ctx context.Context, conn *pgx.Conn) error {
	all, err := d.publications(ctx, conn)
	if len(all) == 0 {
		return err
	}
	return fmt.Errorf("the publication %s takes each new table, %s", namesOf(all), publishedAdvice)
}

// published is the check of pawl doctor.
func (d *database) published(ctx context.Context, conn *pgx.Conn) (engine.Finding, error) {
	const check = "publications"
	all, err := d.publications(ctx, conn)
	if len(all) == 0 {
		return engine.Found(check, engine.Fine, "none has Pawl's journal or files"), err
	}
	for _, p := range all {
		if p.Missing > 0 {
			return engine.Found(check, engine.Warning, "%s lacks %d of Pawl's tables, so its subscribers miss rows, and Pawl could not run on them. "+
				"Print the statements with `pawl database engine-tables URL`", p.Name, p.Missing), nil
		}
	}
	r, err := d.readRings(ctx, conn)
	if !r.exist {
		return engine.Found(check, engine.Warning, "rows are deleted, which writes more WAL than TRUNCATE. That needs further tables, and %s has Pawl's tables, %s", namesOf(all), publishedAdvice), err
	}
	return engine.Found(check, engine.Fine, "%s has Pawl's tables", namesOf(all)), err
}

const scriptSteps = `-- The tables of Pawl's schema %s. In this order:
--   1. On each subscriber, run the output of this command with --subscriber, unless the subscriber has these tables.
--   2. On the publisher, run the output without --subscriber.
--   3. On each subscriber, run: ALTER SUBSCRIPTION name REFRESH PUBLICATION;
`

// addToPublication adds the tables of the rings in the schema SCHEMA that the publication NAMED lacks.
const addToPublication = `DO $$ DECLARE t name; BEGIN
    FOR t IN SELECT tablename FROM pg_tables WHERE schemaname = 'SCHEMA' AND tablename ~ '` + ringTablePattern + `'
        EXCEPT SELECT tablename FROM pg_publication_tables WHERE quote_ident(pubname) = NAMED AND schemaname = 'SCHEMA' LOOP
        EXECUTE format('ALTER PUBLICATION %s ADD TABLE ONLY %I.%I', NAMED, 'SCHEMA', t);
    END LOOP;
END $$;
`

// MissingTables implements leader.Tabled.
func (d *database) MissingTables(ctx context.Context, forSubscriber bool) (script string, err error) {
	err = d.with(ctx, func(conn *pgx.Conn) error {
		if err := d.settle(ctx, conn); err != nil {
			return err
		}
		all, err := d.publications(ctx, conn)
		if err != nil {
			return err
		}
		script, err = d.tablesToCreate(ctx, conn, forSubscriber)
		for _, p := range all {
			if p.ByName && !forSubscriber {
				name := "'" + strings.ReplaceAll(p.Name, "'", "''") + "'"
				script += strings.NewReplacer("NAMED", name, "SCHEMA", d.schema).Replace(addToPublication)
			}
		}
		return err
	})
	return fmt.Sprintf(scriptSteps, d.schema) + "BEGIN;\n" + script + "COMMIT;\n", err
}

// tablesToCreate leaves a subscriber's tables empty, since it copies the publisher's rows. It may lack the rings although the publisher has them.
func (d *database) tablesToCreate(ctx context.Context, conn *pgx.Conn, forSubscriber bool) (string, error) {
	v, err := d.version(ctx, conn)
	switch {
	case err != nil:
		return "", err
	case v == 0 && forSubscriber:
		return `CREATE SCHEMA IF NOT EXISTS "` + d.schema + "\";\n" + d.sql(newTables()+"TRUNCATE pawl.versions, pawl.head, pawl.rings;\n"), nil
	case v == 0: // whoever runs it, the tables belong to Pawl's role
		role := pgx.Identifier{conn.Config().User}.Sanitize()
		return fmt.Sprintf("CREATE SCHEMA IF NOT EXISTS %q AUTHORIZATION %s;\nSET LOCAL ROLE %[2]s;\n%sRESET ROLE;\n", d.schema, role, d.sql(newTables())), nil
	case forSubscriber:
		return d.sql(ringsSQL + "TRUNCATE pawl.rings;\n"), nil
	}
	if r, err := d.readRings(ctx, conn); r.exist || err != nil {
		return "", err
	}
	return d.sql(ringsSQL), nil
}
