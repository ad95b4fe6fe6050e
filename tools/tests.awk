# Prints "NAME DIRECTORY" for the tests in Go files. With which=shortened it prints only the tests that -short changes:
# those that use one of the functions below, and all tests of a package in which other code uses one.

FNR == 1 { dir = FILENAME; sub(/\/[^\/]*$/, "", dir) }
/^(package|func|var|type|const) / { test = "" }
/^func (Test|Fuzz|Example)/ && !/^func TestMain\(/ {
  test = $2
  sub(/\(.*/, " ", test)
  test = test dir
  dir_of[test] = dir
}
/testing\.Short|(pawltest\.|[^.A-Za-z])Explore[^A-Za-z]|rig\.(Pawl|Build|Released)\(/ && !/^[ \t]*\/\// { shortened[test == "" ? dir : test] = 1 }

END {
  for (test in dir_of)
    if (which == "all" || test in shortened || dir_of[test] in shortened) print test
}
