package human

import "regexp"

var (
	// plainText matches a text that is empty, begins with a letter or like JSON, or is a UUID.
	plainText = regexp.MustCompile(`^($|[\pL{\["]|[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$)`)
	// wordyValue matches the truth values and the dates that begin with a letter, such as "SEPT2".
	wordyValue = regexp.MustCompile(`(?i)^((true|false)\s*$|(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)[-\s./,]*\d)`)
)

// CSVText returns the cell for a text of users. It puts an apostrophe before a text that a spreadsheet might take for a formula,
// a number or a date. A text that begins with an apostrophe gets one too, so a program can always remove the first.
func CSVText(text string) string {
	if plainText.MatchString(text) && !wordyValue.MatchString(text) {
		return text
	}
	return "'" + text
}
