// Package events measures replies and batches on the embedded engine, with a flush for each commit:
//
//	go test ./bench/events -run - -bench .
package events
