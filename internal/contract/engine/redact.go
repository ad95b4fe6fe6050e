package engine

import (
	"errors"
	"net/url"
	"regexp"
	"strings"
)

// The patterns do not parse the URL: a malformed one is the most likely to be printed. They
// also match in a URL that is the value of a parameter, escaped or not.
var (
	toNextScheme  = regexp.MustCompile(`(?is).*?(://|%3A%2F%2F|$)`)
	userInfo      = regexp.MustCompile(`(?s).*(@|%40)`)
	passwordValue = regexp.MustCompile(`(?i)((?:password|secret|token)(?:\.\d+)?(?:=|%3D))[^&]*`)
)

// hidden replaces a secret.
const hidden = "xxxxx"

// Redact returns the URL of an engine without its secrets, for logs and errors. Since a
// password may have any characters, it removes everything between each "://" and the last "@"
// before the next one. Of the parameters it shows only the values that are known to be harmless.
func Redact(rawURL string) string { return hideValues(hidePasswords(rawURL)) }

func hidePasswords(rawURL string) string {
	head := toNextScheme.FindString(rawURL) // it has no user, but may be a path with "@"
	rawURL = head + toNextScheme.ReplaceAllStringFunc(rawURL[len(head):], func(part string) string {
		return userInfo.ReplaceAllString(part, hidden+"$1")
	})
	return passwordValue.ReplaceAllString(rawURL, "${1}"+hidden)
}

// ParseURL is url.Parse for lists of hosts too, with errors that quote no part of a password.
func ParseURL(rawURL string) (*url.URL, error) {
	u, err := parseHosts(rawURL)
	if hidePasswords(rawURL) == rawURL {
		if quoting, ok := errors.AsType[*url.Error](err); ok {
			quoting.URL = Redact(quoting.URL)
		}
		return u, err
	}
	if err != nil || torn(u) {
		return nil, errors.New("the URL is malformed: escape the special characters of its password, such as %2F for /, and twice in a URL that is a parameter")
	}
	return u, nil
}

// authority splits a URL into what precedes its hosts, the hosts, and the rest.
var authority = regexp.MustCompile(`(?s)^([A-Za-z][A-Za-z\d+.-]*://(?:[^/?#]*@)?)([^/?#]*)(.*)$`)

// parseHosts parses the hosts of a URL one by one, since url.Parse rejects some lists, and which ones depends on
// the version of Go. As for psql, a host may be the escaped path of a directory.
func parseHosts(rawURL string) (*url.URL, error) {
	m := authority.FindStringSubmatch(rawURL)
	if m == nil || !strings.ContainsAny(m[2], ",%") {
		return url.Parse(rawURL)
	}
	u, err := url.Parse(m[1] + "host" + m[3])
	if err != nil {
		return nil, err
	}
	hosts := strings.Split(m[2], ",")
	for i, host := range hosts {
		if path, err := url.PathUnescape(host); err == nil && strings.HasPrefix(path, "/") {
			hosts[i] = path
			continue
		}
		one, err := url.Parse("//" + host)
		if err != nil {
			return nil, err
		}
		hosts[i] = one.Host
	}
	u.Host = strings.Join(hosts, ",")
	return u, nil
}

// torn reports whether an unescaped character has moved the end of a password into another part
// of a URL, or of one in its parameters. The errors about those parts quote them.
func torn(u *url.URL) bool {
	q, err := url.ParseQuery(u.RawQuery)
	if err != nil || u.Host != "" && strings.Contains(u.Path+u.Fragment, "@") {
		return true
	}
	for name := range q {
		inner, err := url.Parse(q.Get(name))
		if strings.Contains(name, "@") || err == nil && inner.Host != "" && torn(inner) {
			return true
		}
	}
	return false
}
