// Package hosts runs an engine on three or more hosts with no other system: it is pawl serve --hosts. The journal
// is a replicated queue. Its source is the leader, which has the engine open and serves the workers. The other
// hosts are standbys: they apply the journal to their own stores, and elect the next leader when this one is silent.
//
//	     +--> standby --(elected)--> leader --(deposed)--+      Host.Run
//	     +-----------------------------------------------+
//
//	other hosts --> Host.ReceiveHost      --> queue/replica
//	new hosts   --> Host.SendState        --> local.Replicated, while this host is the leader
//	workers  --> Host.ReceiveWorker --> remote.Lobby --> remote.Server, while this host is the leader
//
// A record counts when more than half of the hosts have it, so the loss of fewer than half of them loses nothing
// that was answered. A leader that has not heard from so many for 0.7 s stops answering. The others take over when
// they have had no leader for a second. A leader that is asked to end hands over at once.
//
// Workers find the leader by a URL with all hosts (package remote).
package hosts
