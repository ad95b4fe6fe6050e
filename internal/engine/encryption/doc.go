// Package encryption has the keys with which an engine encrypts its data on other systems, and its backups.
// SECURITY.md has the threat model. All algorithms are those of the standard library.
//
//	Keys       the user's keys, from a file or a variable. The first key wraps, and any key unwraps
//	  | wrap
//	DataKey    random, and made with the data: one for each log, and one for the copies that share the parts of a backup
//	  | HKDF-SHA256
//	a key for each message (AES-256-GCM), for each file of a shelf (AES-256-CTR), and for digests (HMAC-SHA256)
//
// A log may get billions of frames, and AES-GCM with random nonces allows 2^32 messages for a key. So each message has a key of its
// own, which is derived from a random salt:
//
//	sealed    salt 16 | nonce 12 | ciphertext | tag 16
//	wrapped   id of the data key 8 | generation 4 | id of the user's key 4 | the data key, sealed with that key 76
//
// A rotation wraps the same data key again, in the next generation. A process that has unwrapped a data key remembers it, and passes
// the newest generation on even if it lacks that generation's key. So a process with old settings neither stops nor undoes a rotation.
package encryption
