module shop

go 1.27.0

require (
	example.org/library v0.0.0
	github.com/google/uuid v1.6.0
)

replace (
	example.org/library => ../library
	github.com/google/uuid => ../uuid
)
