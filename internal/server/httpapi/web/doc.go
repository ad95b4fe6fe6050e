// Package web serves HTTP to programs: commands, clients, scrapers. Everything of
// ours that listens for HTTP does so with [Serve].
//
// A browser sends the requests of any page to any address that its machine reaches, so a
// port on loopback is open to the pages of strangers too. Serve answers them 403:
//
//	a page of another origin    Sec-Fetch-Site, or Origin and Host, say so; a link that a person follows is let through
//	a page that was led here    DNS rebinding: its name points to this machine now, and Host still has that name
//
// Programs that are no browsers send none of that. [Hosts] are names to be
// allowed, of a proxy as a rule.
package web
