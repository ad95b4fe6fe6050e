//go:build packages

package sdk

// silentClose wants no line on the console at a close that cuts a run off. The engine's warning goes there, and not to its standard error.
const silentClose = "neither going to disk nor a close runs a handler or logs, and the memory of the run is freed"

// wordingOfTimeline wants the words `asks "paid"` for the wait for an event.
const wordingOfTimeline = "the timeline has each step once, and no hint for a loop"

// checkWithoutFactory wants a check to pass that cannot replay the open runs.
const checkWithoutFactory = "aWorkflowWithServicesIsRehearsedOnlyWithAFactory"

// correctedResults has pairs of a wrong result that a Go test of 0.9 and earlier wants, and the right result.
var correctedResults = []string{
	`"error": {3, 1}`, `"error": {1, 1}`, // TestPlainFields stores a plain field that has counted a refused call, whose write is discarded
}

// releases lists the released commits for TestReleases, with the reason for each test that is left out.
var releases = []release{
	{commit: "aaaa089", goTests: ".", converted: []string{"inv.Status != status", "string(inv.Status) != status"}, leftOut: map[string][]string{
		"go": {
			"TestAdmin", "TestAdminOfWhatHasFailed", "ExampleApp_Admin", // the statuses that docs/compatibility.md lists as renamed
			"TestRegistrationMistakes", "TestConfigMistakes", // the wording of errors
		},
	}},
	{commit: "7d67aab", goTests: ".", leftOut: map[string][]string{
		"go": {
			"frozendisk_test.go", "fulldisk_test.go", "report_test.go", // they import internal packages that have moved
		},
		"typescript": {"mistakes say what to do"}, // it wants a refusal of a Date, which is data now
		"java": {
			"mistakesSayWhatToDo", // it wants a refusal of an action's Failure of another package, which keeps its class now
		},
	}},
	{commit: "624c154e", goTests: "test/gosdk", leftOut: map[string][]string{
		"go": {
			"test/gosdk/frozendisk_test.go", "test/gosdk/fulldisk_test.go", "test/gosdk/report_test.go", "test/gosdk/story_test.go", // internal packages
			"TestAnswerByLink",     // it wants a refusal of an answer that leaves a member out, which 7d67aab accepts
			"TestMisfitsAreLogged", // the log says that a write erases an unknown member
		},
		// The following assert errors for work that a method leaves open, for a change of a field in an action, and for a
		// changed copy of an entry. Such programs had right results in 7d67aab, and work again.
		"typescript": {
			"a method that ends with work open fails, and says where", "an action cannot change a field",
			"a change of an entry that is not set again fails the method",
		},
		"python": {
			"test_a_method_that_ends_with_work_open_fails_and_says_where", "test_an_action_cannot_change_a_field",
			"test_a_change_of_an_entry_that_is_not_assigned_again_fails",
			"test_the_changes_of_other_threads_are_dropped_and_logged", // it wants a refusal of a change by a thread that the method waits for
		},
		"java": {
			"aMethodThatEndsWithWorkOpenFailsAndSaysWhere", "anActionCannotChangeAField", "integerKeysIterateAsNumbersAndChangedCopiesAreRefused",
			"mistakesSayWhatToDo", // it wants a refusal of an action's Failure of another package, which keeps its class now
		},
	}},
	{commit: "a6e1fcd9", goTests: "test/gosdk", leftOut: map[string][]string{
		"go": {
			"TestMistakesInWorkflows",   // it wants a refusal of two open questions with one name
			"TestCancelOfASuspendedRun", // it wants no report of an action without an undo that a cancel cuts off
		},
		// It wants that refusal too, and that a mistake behind a step fails the run and sends its undos. Such a run is parked.
		"typescript": {"mistakes get an error that says what to write", silentClose, wordingOfTimeline},
		"python": {
			"test_mistakes_in_a_run_say_what_to_write", // it wants a refusal of two open sleeps with one name
		},
		"java": {
			"mistakesSayWhatToDo",                 // it wants a refusal of an action's Failure of another package, which keeps its class now
			"mistakesInTheFunctionSayWhatToWrite", // it wants a refusal of two open questions with one name
		},
	}},
	{commit: "ae02bb2f", goTests: "test/gosdk", leftOut: map[string][]string{
		"typescript": {
			"a class that is not listed is lost the first time too, with a warning", // it wants the code of a library's error to be lost
			silentClose, wordingOfTimeline,
		},
		"python": {"test_a_patch_is_only_for_the_future"}, // it wants two places that ask for one patch to disagree
		"java":   {checkWithoutFactory},
		"go": {
			"TestCancelOfASuspendedRun",           // it wants no report of an action without an undo that a cancel cuts off
			"TestRedo",                            // it wants no report of an answer that a redo keeps behind a repeated charge
			"TestRehearsal", "TestCheckRehearses", // they want a new step to run although the replay then differs

			"TestDropUndosThatAReleaseAddsSparesLaterSteps", // it wants a refund of the months that the present code declares final
		},
	}},
	{commit: "e06e65ad", goTests: "test/gosdk", leftOut: map[string][]string{
		// The first wants the wording of the check's advice, and the second a refusal of a request in a workflow, which is a step.
		"go": {"TestCheckRehearses", "TestMisuseOfReplies"},
		// The tests of a refused undo want "@undo" in the text of an error.
		"typescript": {silentClose, wordingOfTimeline, "a refused undo is parked, and holds up no other"},
		"python":     {"test_a_refused_undo_is_parked"},
		"java":       {"aRefusedUndoIsParkedAndHoldsUpNoOther", checkWithoutFactory},
	}},
	{commit: "ab6a1a8b", goTests: "test/gosdk", leftOut: map[string][]string{
		"typescript": {silentClose, refusesEdition3}, // the first also wants no warning at the start of a program of edition 1
		"python":     {refusesEdition3InPython},
		"java":       {checkWithoutFactory},
		"go":         {"TestARenewedChildGetsTheResultOfItsResumedCall", refusesEdition3InGo}, // the first wants a run of edition 2 to fail when it passes on the error parked
	}},
	{commit: "cda0bb5d", goTests: "test/gosdk", leftOut: map[string][]string{
		"typescript": {refusesEdition3},
		"go":         {refusesEdition3InGo},
		"python":     {refusesEdition3InPython},
	}},
	{commit: "c8eb7493", goTests: "test/gosdk"},
}

// These tests use 3 as the number of an unknown edition.
const (
	refusesEdition3         = "the declaration comes once, above the first workflow"
	refusesEdition3InGo     = "TestAProgramHasOneEdition"
	refusesEdition3InPython = "test_it_may_be_repeated_and_not_changed"
)
