// Package hosts runs an engine on three or more hosts with no other system: it is pawl serve --hosts. The journal
// is a replicated queue. Its source is the keeper, which has the engine open and serves the components. The other
// hosts are standbys: they apply the journal to their own stores, and elect the next keeper when this one is silent.
//
//	     +--> standby --(elected)--> keeper --(deposed)--+      Host.Run
//	     +-----------------------------------------------+
//
//	other hosts --> Host.ReceiveHost      --> queue/replica
//	new hosts   --> Host.SendState        --> local.Replicated, while this host is the keeper
//	components  --> Host.ReceiveComponent --> remote.Lobby --> remote.Server, while this host is the keeper
//
// A record counts when more than half of the hosts have it, so the loss of fewer than half of them loses nothing
// that was answered. A keeper that has not heard from so many for 0.7 s stops answering. The others take over when
// they have had no keeper for a second. A keeper that is asked to end hands over at once.
//
// Components find the keeper by a URL with all hosts (package remote).
package hosts
