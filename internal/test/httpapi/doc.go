// Package httpapi holds the tests of internal/server/httpapi/v1 that use only its exported names. Beside the internal tests of that package,
// they would make Go compile every package between it and the Go SDK a second time.
package httpapi
