// Package restores checks what a restored application does about the work that its original has done after the backup.
//
// The programs set nothing but the timeout that an action at most once needs. The tests judge by the mails that a partner without keys
// has received, and by the charges of a bank that forgets a key after a day.
package restores
