CREATE TABLE IF NOT EXISTS product (name text PRIMARY KEY, cents int NOT NULL, stock int NOT NULL);
CREATE TABLE IF NOT EXISTS account (customer text PRIMARY KEY, cents int NOT NULL);
CREATE TABLE IF NOT EXISTS purchase (id text PRIMARY KEY, customer text NOT NULL REFERENCES account, product text NOT NULL REFERENCES product, status text NOT NULL);
CREATE TABLE IF NOT EXISTS payment (purchase text NOT NULL, cents int NOT NULL);

INSERT INTO product VALUES ('book', 1200, 1000) ON CONFLICT DO NOTHING;
INSERT INTO account VALUES ('ann', 1000000), ('bob', 0) ON CONFLICT DO NOTHING;
