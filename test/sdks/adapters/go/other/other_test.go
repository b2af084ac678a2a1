// This package is a subject of go.test.ts.

package other

import (
	"testing"

	"example.com/shop/orders"
)

func TestMain(m *testing.M) {
	orders.Put("main")
	m.Run()
}

func TestOther(t *testing.T) { orders.Put("other") }
