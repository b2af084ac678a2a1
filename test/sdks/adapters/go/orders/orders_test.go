// These tests are subjects of go.test.ts. Some fail on purpose.

package orders

import (
	"os"
	"os/exec"
	"testing"
)

func TestPasses(t *testing.T) {
	t.Cleanup(func() { Put("cleanup") })
	Put("passes")
}

func TestPanics(t *testing.T) { panic("no basket") }

func TestSkips(t *testing.T) { t.Skip() }

func TestTable(t *testing.T) {
	for _, name := range []string{"a b", "c"} {
		name := name
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			Put(name)
		})
	}
}

func TestSteps(t *testing.T) {
	t.Parallel()
	Put("before step")
	t.Run("step", func(t *testing.T) {
		Put("step")
		t.Log("not an error")
		t.Fatalf("got %d", 2)
	})
	Put("after step")
}

func TestProcess(t *testing.T) {
	if err := exec.Command(os.Args[0], "-test.run=TestHelper", "helper").Run(); err != nil {
		t.Fatal(err)
	}
}

func TestHelper(t *testing.T) {
	if os.Args[len(os.Args)-1] != "helper" {
		t.Skip()
	}
	if os.Getenv("HELPER_PUTS") != "" {
		Put("helper")
	}
}
