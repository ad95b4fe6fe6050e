package wording

import "regexp"

// fieldName matches the usual names of fields.
var fieldName = regexp.MustCompile(`^[\p{L}_$][\p{L}_-]{0,39}(\d{1,3}[\p{L}_-]{0,20})?$`)

// Field returns the name of a JSON field, or * if it looks like data. JSON does not tell a field from the key of a map, which may
// be an address or a token.
func Field(name string) string {
	if fieldName.MatchString(name) {
		return name
	}
	return "*"
}
