# The linters of the house. Run them with: make lint
# Each exception stands here with its reason; in code, //nolint:NAME // why.
version: "2"

run:
  timeout: 90m # .ci/run gives the linter only the processor time that the tests leave
  build-tags: [systems, packages]

linters:
  default: none
  enable:
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - govet
    - modernize
    - nilerr
    - noctx
    - nolintlint
    - revive
    - staticcheck
    - unparam
    - unused
    - usetesting

  settings:
    # internal/test/house tests the arrows of docs/architecture.md.
    depguard:
      rules:
        everywhere:
          list-mode: lax
          files: ["$all"]
          deny:
            - pkg: github.com/stretchr/testify
              desc: the standard library's testing and go-cmp say enough
            - pkg: github.com/pkg/errors
              desc: errors of the standard library, with %w
            - pkg: io/ioutil
              desc: io and os

    # Pure cores take time through a seam; tests wait for events, not for time.
    # Where it does not hold is said under exclusions.
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until)$
          msg: time comes in through a seam here
        - pattern: ^time\.Sleep$
          msg: wait for an event, not for time
        - pattern: ^fmt\.Print.*$
          msg: no printing here
        - pattern: ^print(|ln)$
          msg: no printing here

    govet:
      enable: [nilness, unusedwrite]

    modernize:
      disable: [embedlit] # a literal that names its embedded struct shows the part to which each field belongs

    nolintlint:
      require-explanation: true
      require-specific: true

    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: early-return
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
          arguments: [disableChecksOnConstants] # a group has one comment, or each says what it is for
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: var-declaration

    staticcheck:
      # ST10..: revive's part. QF: suggestions on how to write it otherwise.
      checks: ["all", "-ST1000", "-ST1020", "-ST1021", "-ST1022", "-QF*"]

  exclusions:
    generated: lax
    rules:
      # Time, sleep and printing are forbidden in pure cores and in tests only.
      - path-except: (_test\.go$|^internal/contract/(actors|chain)/|^internal/engine/leader/internal/duty/|^internal/engine/local/internal/(flow|ledger)/|^mesh/internal/|^internal/replica/core/|^internal/spec/(program/)?[a-z_]+\.go$)
        linters: [forbidigo]
      # Tests of the mesh run on virtual time, or against real processes.
      - path: ^(mesh(/meshtest|/gossip)?|internal/test/meshsoak)/[a-z_]+_test\.go$
        linters: [forbidigo]
      # So do those of the engine on systems that several hosts share.
      - path: ^(internal/engine/(tape|leader|relay)|engine/(kafka|postgres))/[a-z_]+_test\.go$
        linters: [forbidigo]
      # These run on the virtual time of pawltest or synctest.
      - path: ^(internal/test/gosdk/(backoff|cancel|due)|internal/test/sim/(unattended|wallets)/[a-z]+|internal/contract/large/large|internal/engine/local/chunks|internal/bench/large/large|internal/sys/backoff/backoff|internal/engine/remote/baddays|internal/engine/local/internal/board/board)_test\.go$
        linters: [forbidigo]
      # A runnable example prints; that is its output.
      - path: example(|s|_.*)_test\.go$
        linters: [forbidigo]
        text: no printing here
      # Writes to a terminal, and deferred closing of what was only read, fail
      # without harm. Who writes files closes them in the open.
      - linters: [errcheck]
        text: Error return value of `fmt\.Fprint.*` is not checked
      - linters: [errcheck]
        source: ^\s*defer .*\.Close\(\)
      # A callable method has an error result, whether it uses it or not.
      - linters: [unparam]
        text: result 1 \(error\) is always nil
      # What a test leaves unchecked fails elsewhere in it.
      - path: _test\.go$
        linters: [errcheck, unparam]

formatters:
  enable:
    - gofumpt
  settings:
    gofumpt:
      module-path: github.com/pawl-go/pawl
      extra:
        group-params: true

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
