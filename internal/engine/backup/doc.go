// Package backup keeps copies of an application as files. The engine defines the meaning of
// the records of a copy (engine.Archive); here they are bytes.
//
//	DIR/2026-12-17T162019Z.json    a copy: its application, and its parts in order
//	DIR/parts/SHA256.zst           a part: some records, shared by all copies that have them
//	DIR/parts/HMAC.enc             a part of encrypted copies: compressed, and then sealed (encrypted.go)
//
// A part ends where the records in it say so, not at a fixed length. So a copy whose
// records are mostly those of an earlier one writes few new parts.
//
// Whatever is on the disk when a process or the machine dies, a copy that is listed is
// whole: its parts are flushed before its own file gets its name. A part is named by the
// SHA-256 of its content, which is checked when it is read.
package backup
