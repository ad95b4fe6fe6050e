package human

import (
	"regexp"
	"strings"
)

var (
	// plainText matches a text that is empty, begins with a letter or like JSON, or is a UUID.
	plainText = regexp.MustCompile(`^($|[\pL{\["]|[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$)`)
	// wordyValue matches the truth values and the dates that begin with a letter, such as "SEPT2".
	wordyValue = regexp.MustCompile(`(?i)^((true|false)\s*$|(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)[-\s./,]*\d)`)
	// innerFormula matches a formula or an apostrophe at a place where a spreadsheet may begin a cell in spite of the quotes.
	innerFormula = regexp.MustCompile(`([;\t\r\n])((?:[" ]|\p{Zs})*[-=+@'＝＋－＠])`)
)

// CSVText returns the cell for a text of users. It puts an apostrophe before a text that a spreadsheet might take for a formula,
// a number or a date. A spreadsheet that expects semicolons or tabs splits a text at those and at line breaks, so a formula after
// them gets an apostrophe too. So does an apostrophe at any of these places, which lets a program always remove the first.
func CSVText(text string) string {
	cell := innerFormula.ReplaceAllString(text, "$1'$2")
	if plainText.MatchString(text) && !wordyValue.MatchString(text) {
		return cell
	}
	return "'" + cell
}

// CSVJSON is CSVText for compact JSON. It escapes the semicolons, so that strings keep their values.
func CSVJSON(text string) string { return CSVText(strings.ReplaceAll(text, ";", `\u003b`)) }
