// Package uuid stands in for the module with its name.
package uuid

func NewString() string { return "" }

func NewSHA1(space [16]byte, data []byte) [16]byte { return space }
