package tester

// The course's tester installs a signal handler at start-up, which would stop virtual time.
func init() { panic("the tester was started") }

func Annotate(...string) { panic("an annotation reached the tester") }
