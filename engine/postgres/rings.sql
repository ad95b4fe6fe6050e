-- The rings (decision 242): tables that inherit from log and chunks, so that old data are freed by TRUNCATE. This is no new
-- version of the schema: every release reads these tables through their parents, and may still write to the parents.

-- The table that takes the next frames; 0 is the table log itself. Each change of it is a new turn. An append locks this row.
CREATE TABLE pawl.rings (one boolean PRIMARY KEY DEFAULT true, enabled boolean, turn bigint NOT NULL, log_table int NOT NULL);
COMMENT ON COLUMN pawl.rings.enabled IS 'Whether Pawl frees old data by TRUNCATE. Otherwise it deletes rows. NULL until an operator decides.';

-- Large tables keep their space until their last data have ended, while the rings fill. SQL does not show whether the disk has that room.
INSERT INTO pawl.rings (enabled, turn, log_table)
    VALUES (nullif(pg_total_relation_size('pawl.log') + pg_total_relation_size('pawl.chunks') < 1073741824, false), 0, 0);

DO $$
DECLARE
    ring text;
    parent pg_class;
    child text;
    reader text;
BEGIN
    FOREACH ring IN ARRAY ARRAY['log', 'chunks_blob', 'chunks_sst', 'chunks_history'] LOOP
        SELECT * INTO STRICT parent FROM pg_class WHERE oid = ('pawl.' || split_part(ring, '_', 1))::regclass;
        PERFORM set_config('default_tablespace', coalesce((SELECT spcname FROM pg_tablespace WHERE oid = parent.reltablespace), ''), true);
        FOR n IN 1..8 LOOP
            child := 'pawl.' || ring || '_' || n;
            -- A vacuum after inserts would only log pages that are about to be truncated.
            EXECUTE format('CREATE TABLE %s (PRIMARY KEY (%s)) INHERITS (%s) WITH (%s autovacuum_vacuum_cost_delay = 0,
                    autovacuum_vacuum_insert_threshold = -1, toast.autovacuum_vacuum_insert_threshold = -1)',
                child, CASE ring WHEN 'log' THEN 'place' ELSE 'id, start' END, parent.oid::regclass,
                CASE ring WHEN 'log' THEN 'toast_tuple_target = 8160,' END);
            IF ring = 'log' THEN
                BEGIN -- the server's other method of compression is too slow
                    EXECUTE format('ALTER TABLE %s ALTER frame SET STORAGE EXTENDED, ALTER frame SET COMPRESSION lz4', child);
                EXCEPTION WHEN feature_not_supported THEN NULL;
                END;
            END IF;
        END LOOP;
    END LOOP;

    -- The role of this session may be a short-lived member of the owner, and the role of pg_dump has to read every table.
    FOR child IN SELECT inhrelid::regclass FROM pg_inherits WHERE inhparent IN ('pawl.log'::regclass, 'pawl.chunks'::regclass) UNION SELECT 'pawl.rings'::regclass LOOP
        EXECUTE format('ALTER TABLE %s OWNER TO %s', child, parent.relowner::regrole);
        FOR reader IN SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END FROM aclexplode(parent.relacl) WHERE privilege_type = 'SELECT' LOOP
            EXECUTE format('GRANT SELECT ON %s TO %s', child, reader);
        END LOOP;
    END LOOP;
END $$;

-- A primary key makes writers take turns only within one table. So a writer to the table log closes the open table first.
CREATE FUNCTION pawl.take_log_turn() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM pawl.rings WHERE one FOR UPDATE;
    IF EXISTS (SELECT FROM pawl.log WHERE place = NEW.place AND tableoid <> TG_RELID) THEN RETURN NULL; END IF;
    UPDATE pawl.rings SET turn = turn + 1, log_table = 0 WHERE one AND log_table <> 0;
    RETURN NEW;
END $$;

-- Upkeep holds its locks without waiting for a replica. A failover that takes upkeep away loses nothing.
CREATE FUNCTION pawl.begin_upkeep() RETURNS void LANGUAGE sql AS $$
    SELECT set_config('synchronous_commit', 'local', true), set_config('lock_timeout', '1s', true)
$$;

-- Locks a table for TRUNCATE, unless it is in use. A request that waited would stop the later readers, and fail a parallel pg_dump.
CREATE FUNCTION pawl.lock_unused(t regclass) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pawl.begin_upkeep();
    FOR attempt IN 1..10 LOOP
        BEGIN
            EXECUTE format('LOCK TABLE ONLY %s NOWAIT', t);
            RETURN true;
        EXCEPTION WHEN lock_not_available THEN PERFORM pg_sleep(0.005);
        END;
    END LOOP;
    RETURN false;
END $$;

-- Ends a turn, and gives the next frames to an empty table, or with 0 to the table log. Returns the new turn, or NULL.
CREATE FUNCTION pawl.open_log_table(ended bigint, number int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    used boolean := false;
BEGIN
    PERFORM pawl.begin_upkeep();
    PERFORM FROM pawl.rings WHERE one AND turn = ended FOR UPDATE;
    IF NOT FOUND THEN RETURN NULL; END IF;
    IF number > 0 THEN EXECUTE format('SELECT EXISTS (SELECT FROM pawl.log_%s)', number) INTO used; END IF;
    IF used THEN RETURN NULL; END IF;
    UPDATE pawl.rings SET turn = turn + 1, log_table = number WHERE one;
    RETURN ended + 1;
END $$;

-- Truncates a table whose frames are all before a place. The log has to reach the place "known", as a restored log may not.
CREATE FUNCTION pawl.truncate_log(t regclass, before bigint, known bigint) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    newest bigint;
BEGIN
    IF NOT pawl.lock_unused(t) THEN RETURN false; END IF;
    EXECUTE format('SELECT max(place) FROM ONLY %s', t) INTO newest;
    IF newest >= least(before, known) OR NOT EXISTS (SELECT FROM pawl.log WHERE place >= known) THEN RETURN false; END IF;
    EXECUTE format('TRUNCATE ONLY %s', t);
    RETURN true;
END $$;

-- A chunk is garbage if the table files lacks its id. That holds only for the tenure that writes, and not during pg_restore,
-- which adds a table's primary key after its rows.
CREATE FUNCTION pawl.knows_files(writer bigint) RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT EXISTS (SELECT FROM pawl.head WHERE one AND tenure = writer)
        AND EXISTS (SELECT FROM pg_constraint WHERE conrelid = 'pawl.files'::regclass AND contype = 'p')
$$;

CREATE FUNCTION pawl.truncate_chunks(writer bigint, t regclass) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    needed boolean;
BEGIN
    IF NOT pawl.lock_unused(t) THEN RETURN false; END IF;
    EXECUTE format('SELECT NOT pawl.knows_files($1) OR EXISTS (SELECT FROM ONLY %s JOIN pawl.files USING (id))', t) INTO needed USING writer;
    IF needed THEN RETURN false; END IF;
    EXECUTE format('TRUNCATE ONLY %s', t);
    RETURN true;
END $$;

CREATE FUNCTION pawl.move_chunks(file text, source regclass, target regclass) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pawl.begin_upkeep();
    EXECUTE format('WITH moved AS (DELETE FROM ONLY %s WHERE id = $1 RETURNING id, start, data) INSERT INTO %s SELECT * FROM moved', source, target) USING file;
END $$;

CREATE FUNCTION pawl.delete_chunks(writer bigint, file text, t regclass) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pawl.begin_upkeep();
    EXECUTE format('DELETE FROM ONLY %s WHERE id = $2 AND pawl.knows_files($1) AND NOT EXISTS (SELECT FROM pawl.files WHERE id = $2)', t) USING writer, file;
END $$;

-- pawl.save, with chunks that each name their table and their start.
CREATE FUNCTION pawl.save_in_rings(
    writer bigint, number bigint, names text[], ids text[], datas bytea[],
    begins bytea[], ends bytea[],
    keys bytea[], types text[], actors text[], cell_names text[], entries text[], cell_values bytea[], age timestamptz,
    targets text[], files text[], starts bigint[], chunks bytea[]
) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    h record;
    c record;
BEGIN
    SELECT * INTO STRICT h FROM pawl.head WHERE one FOR UPDATE;
    IF h.tenure = writer AND h.n = number THEN
        FOR c IN SELECT * FROM unnest(targets, files, starts) WITH ORDINALITY AS u (target, id, start, i) LOOP
            EXECUTE format('INSERT INTO %s VALUES ($1, $2, $3)', c.target::regclass) USING c.id, c.start, chunks[c.i];
        END LOOP;
    END IF;
    RETURN pawl.save(writer, number, names, ids, datas, begins, ends, keys, types, actors, cell_names, entries, cell_values, age);
END $$;

DO $$
DECLARE
    f regprocedure;
    parent pg_class;
BEGIN
    SELECT * INTO STRICT parent FROM pg_class WHERE oid = 'pawl.log'::regclass;
    FOR f IN SELECT oid FROM pg_proc WHERE pronamespace = parent.relnamespace AND xmin = pg_current_xact_id()::xid LOOP
        EXECUTE format('ALTER FUNCTION %s OWNER TO %s', f, parent.relowner::regrole);
    END LOOP;
END $$;

-- Only this statement makes appends wait, so it comes last, and gives up soon.
SET LOCAL lock_timeout = '200ms';
CREATE TRIGGER take_turn BEFORE INSERT ON pawl.log FOR EACH ROW EXECUTE FUNCTION pawl.take_log_turn();
