package remote

// RejoinByDefault gives a client of Connect the limit of one that has opened a URL.
func RejoinByDefault(c *Client) { c.rejoin = defaultRejoin }
