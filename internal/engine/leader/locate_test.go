package leader

import "testing"

func TestLocate(t *testing.T) {
	for _, c := range []struct{ reaching, listen, advertise, want string }{
		{"127.0.0.1", "", "", "127.0.0.1:0"},
		{"127.0.0.1", "", "localhost", "127.0.0.1:0"},
		{"127.0.0.1", "", "app1.example", ":0"},
		{"127.0.0.1", "", "app1.example:7000", ":7000"},
		{"127.0.0.1", "127.0.0.1:1", "app1.example", "127.0.0.1:1"},
		{"192.0.2.1", "", "app1.example", "192.0.2.1:0"},
	} {
		cfg := Config{Listen: c.listen, Advertise: c.advertise}
		if err := cfg.locate(c.reaching); err != nil || cfg.Listen != c.want {
			t.Errorf("%+v: it listens on %s: %v", c, cfg.Listen, err)
		}
	}
}
