// Package kar is KAR's REST API over a worker: the routes under /kar/v1, so
// that published KAR clients and applications run here unchanged.
//
// Responses and their statuses are those of KAR, except where KAR has a defect. docs/reference/sidecar.md describes them.
//
// As in KAR, state is written at once: each write is one record, which is committed before the response. The write belongs to the
// attempt that runs on the actor in this worker, so a late write of an attempt that already ended is rejected.
//
// # The files
//
//   - Routing: handler.go.
//   - Calls, tells and promises: calls.go.
//   - Services: services.go.
//   - The state of actors: state.go, change.go.
//   - Reminders and subscriptions: reminders.go, events.go.
//   - The system routes: system.go.
package kar
