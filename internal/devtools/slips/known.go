package slips

import (
	"go/types"
	"path"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

const pawl = "github.com/pawl-go/pawl"

// pawlFacts has the functions of package pawl that run an argument as code of a workflow.
var pawlFacts = map[string]fact{
	"RegisterWorkflow": {Hosts: []int{2}},
	"Group.Go":         {Effects: [2]effects{{Calls: []int{0}}}},
	"CleanUp":          {Effects: [2]effects{{Calls: []int{1}}}},
}

// known lists the functions that are slips. A package includes those below it. The names are patterns of path.Match, in which a
// method has the form Type.Method. A row without names stands for all methods that take a context and return no context.
var known = []struct {
	kind            kind
	packages, names string
}{
	{clock, "time", "Now Since Until"},
	{clock, "google.golang.org/protobuf/types/known/timestamppb", "Now"},
	{timer, "time", "Sleep After AfterFunc Tick NewTimer NewTicker"},
	{random, "math/rand golang.org/x/exp/rand", "Int* Uint* Float* ExpFloat64 NormFloat64 N Perm Shuffle Read"},
	{random, "crypto/rand", "Int Prime Read Text"},
	{uuid, "uuid github.com/google/uuid github.com/gofrs/uuid github.com/satori/go.uuid", "New NewString NewRandom NewUUID NewV[1467]"},
	{uuid, "github.com/oklog/ulid", "Make"},
	{uuid, "github.com/rs/xid github.com/segmentio/ksuid", "New NewRandom"},
	{order, "sync", "Map.Range"},
	{thread, "sync golang.org/x/sync/errgroup github.com/sourcegraph/conc", "*.Go *.TryGo"},
	{thread, "context", "AfterFunc"},
	{network, "net/http", "Get Head Post PostForm Client.Do Client.Get Client.Head Client.Post* *.RoundTrip"},
	{network, "net crypto/tls", "Dial Dial[A-Z]* Dialer.Dial* Lookup* Resolver.Lookup* *Conn.Read* *Conn.Write* SendMail Client.Call"},
	{network, "google.golang.org/grpc", "ClientConn*.Invoke ClientConn*.NewStream"},
	{network, "github.com/aws/aws-sdk-go-v2/service cloud.google.com/go", ""},
	{database, "database/sql", "*.Query* *.Exec* *.Begin* *.Prepare* *.Ping*"},
	{database, "github.com/jackc/pgx github.com/redis/go-redis github.com/go-redis/redis go.mongodb.org/mongo-driver", ""},
	{database, "gorm.io/gorm", "*.First* *.Last *.Take *.Find *.FindInBatches *.Count *.Pluck DB.Scan *.Create* *.Save *.Update* *.Delete *.Exec"},
}

// knownResults has the results by which the method of any interface is known as a client's, as in the code that sqlc generates.
var knownResults = map[string]kind{
	"http.Response": network,
	"sql.Row":       database, "sql.Rows": database, "sql.Result": database,
	"pgx.Row": database, "pgx.Rows": database, "pgconn.CommandTag": database,
}

// telemetry has the packages of loggers, tracers and metrics, whose own work does not concern a workflow.
const telemetry = `log go.uber.org/zap github.com/rs/zerolog github.com/sirupsen/logrus github.com/go-logr k8s.io/klog go.opentelemetry.io
	github.com/getsentry github.com/DataDog gopkg.in/DataDog github.com/newrelic github.com/prometheus/client_golang/prometheus`

// knownKind returns the kind of slip that a call of fn is, or "".
func knownKind(fn *types.Func) kind {
	matches := func(pattern string) bool {
		ok, _ := path.Match(pattern, memberName(fn))
		return ok
	}
	params, results := fn.Signature().Params(), fn.Signature().Results()
	isRequest := receiverOf(fn) != nil && firstType(params) == "context.Context" && firstType(results) != "context.Context"
	for _, row := range known {
		if below(fn.Pkg(), row.packages) && (row.names == "" && isRequest || slices.ContainsFunc(strings.Fields(row.names), matches)) {
			return row.kind
		}
	}
	if interfaceOf(fn) != nil && params.Len() > 0 {
		return knownResults[firstType(results)]
	}
	return ""
}

// firstType returns the name of the first type in a list, without a pointer, or "".
func firstType(list *types.Tuple) string {
	if list.Len() > 0 {
		if named := namedOf(list.At(0).Type()); named != nil && named.Obj().Pkg() != nil {
			return nameOf(named.Obj())
		}
	}
	return ""
}

// below reports whether pkg is one of the packages in a list, or below one.
func below(pkg *types.Package, list string) bool {
	for root := range strings.FieldsSeq(list) {
		if rest, ok := strings.CutPrefix(pkg.Path(), root); ok && (rest == "" || rest[0] == '/') {
			return true
		}
	}
	return false
}

// isPawl reports whether pkg is a part of Pawl, and not one of the applications in Pawl's module.
func isPawl(pkg *types.Package) bool {
	return below(pkg, pawl) && !below(pkg, pawl+"/examples "+pawl+"/bench "+pawl+"/test")
}

// isOpaque reports whether the code of a package is left unread. The standard library has no module.
func isOpaque(pass *analysis.Pass) bool {
	standard := (pass.Module == nil || pass.Module.Path == "") && !importsPawl(pass)
	return standard || isPawl(pass.Pkg) || below(pass.Pkg, telemetry)
}

// isApplication tells the application from its libraries. A main module has no version.
func isApplication(pass *analysis.Pass) bool { return importsPawl(pass) || pass.Module.Version == "" }

func importsPawl(pass *analysis.Pass) bool { return slices.ContainsFunc(pass.Pkg.Imports(), isPawl) }
