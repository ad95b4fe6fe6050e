//go:build packages

package test

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// operator follows docs/operating.md on a machine.
type operator struct {
	*machine
	guide string
	done  map[string]bool // headings
}

var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// TestOperatingGuide has only the released files, and runs each procedure of the guide in them.
func TestOperatingGuide(t *testing.T) {
	o := &operator{machine: boot(t), done: map[string]bool{}}
	o.guide = o.run("tar -xzOf pawl_*_linux_$(dpkg --print-architecture).tar.gz docs/operating.md")
	o.install()
	o.start()
	o.checkUnits()
	o.follow("Send orders")
	for _, day := range []func(){o.watch, o.breakThings, o.unstick, o.upgrade, o.consultTables} {
		day()
		o.ordersFlow()
	}

	before := o.paid()
	o.follow("Back up")
	after := o.paid()
	o.run("systemctl stop orders")
	t.Log(o.until("journalctl -u orders", fmt.Sprintf(` %d orders, each paid once.*`, o.paid())))
	o.replaceSecrets()

	o.run("systemctl stop 'pawl-app@*'; systemctl stop 'pawl@*' prometheus")
	old := o.machine
	o.machine = boot(t)
	must(t, os.Rename(old.home+"/backups.tar", o.home+"/backups.tar"))
	o.install()
	o.follow("Restore")
	o.start()
	o.run("systemctl stop pawl@h1") // the others must have the data too
	if got := o.paid(); got < before || got > after+1 {
		t.Errorf("the backup was made between the orders %d and %d, and has %d", before, after, got)
	}

	for section := range strings.SplitSeq(o.guide, "\n## ") {
		if heading, _, _ := strings.Cut(section, "\n"); shellBlock.MatchString(section) && !o.done[heading] {
			t.Errorf("the test does not run the section %q", heading)
		}
	}
}

// follow runs the blocks of a section, after the commands that its text asks for.
func (o *operator) follow(heading string, script ...string) string {
	o.t.Helper()
	_, rest, _ := strings.Cut(o.guide, "\n## "+heading+"\n")
	section, _, _ := strings.Cut(rest, "\n## ")
	for _, block := range shellBlock.FindAllStringSubmatch(section, -1) {
		script, o.done[heading] = append(script, block[1]), true
	}
	if !o.done[heading] {
		o.t.Fatalf("the guide has no commands under %q", heading)
	}
	out := o.run(strings.Join(script, "\n"))
	o.t.Logf("%s\n%s", heading, out)
	return out
}

func (o *operator) install() {
	o.follow("Install")
	o.follow("Configure")
	o.follow("Make the secrets")
}

func (o *operator) start() {
	o.follow("Start")
	o.follow("Check")
}

// paid returns the number of orders that the shop has received.
func (o *operator) paid() int {
	n, _ := strconv.Atoi(o.until("pawl call Account/shop balance", `^\d+$`))
	return n
}

// ordersFlow waits for more orders. Their client ends at its first error.
func (o *operator) ordersFlow() {
	o.t.Helper()
	o.run(fmt.Sprintf(`until [ "$(pawl call Account/shop balance)" -gt %d ]; do systemctl is-active orders; sleep 0.2; done`, o.paid()+2))
}

// host returns the instance of a host with the role.
func (o *operator) host(role string) string {
	return "h" + o.until("pawl ps", role+` +127.0.0.1:707(\d)`)
}

func (o *operator) checkUnits() {
	if out := o.run("systemd-analyze verify pawl@h1.service pawl-app@1.service pawl-backup.service pawl-backup.timer"); out != "" {
		o.t.Errorf("systemd-analyze verify: %s", out)
	}
	o.run("systemctl is-active pawl-backup.timer; systemctl stop pawl-backup.timer") // the test chooses the moments
	o.run("systemd-analyze security --offline=true --threshold=20 /usr/lib/systemd/system/pawl@.service")
	o.until("echo $(ss -Hltun | awk '{print $5}' | sort)", "^127.0.0.1:7071 127.0.0.1:7072 127.0.0.1:7073$")
	o.until("PAWL_TOKEN= pawl ready", "needs a token")
	for _, file := range []string{"/etc/pawl/pawl.env", "/etc/pawl/key.pem", "/etc/pawl/people", "/var/lib/pawl/h1/data"} {
		o.until("setpriv --reuid 65534 --regid 65534 --clear-groups cat "+file, "Permission denied")
	}
}

func (o *operator) watch() {
	o.run("install -d -o prometheus /var/lib/prometheus; sed -i s/15s/1s/g /usr/share/pawl/deploy/monitoring/prometheus.yml")
	token := strings.Fields(o.follow("Watch"))[2]
	const curl = "curl -sS --cacert /etc/pawl/cert.pem https://127.0.0.1:7071"
	o.until(curl+"/ui/", "<title>")
	o.until(curl+"/v1/session --oauth2-bearer "+token, "alice")
	o.until(curl+"/v1/actors/Account/shop/state/funds --oauth2-bearer $(cat /etc/prometheus/pawl.token)", "role monitor")
	o.prometheusHas(`sum(up) == 3`)
	o.prometheusHas(`pawl_step_whole_seconds_count{method="transfer"} > 0`)
}

func (o *operator) prometheusHas(query string) {
	o.t.Helper()
	o.until("curl -sS 127.0.0.1:9090/api/v1/query --data-urlencode 'query="+query+"'", `"value"`)
}

func (o *operator) breakThings() {
	keeper := o.host("keeper")
	o.follow("Break a host", "host="+keeper)
	o.until("systemctl show -P NRestarts pawl@"+keeper, "^[1-9]")
	o.run("kill -9 $(systemctl show -P MainPID pawl-app@1); pawl ready")
	o.ordersFlow()

	keeper = o.host("keeper")
	o.run("systemctl kill -s KILL pawl@" + keeper + "; systemctl stop pawl@" + keeper + "; rm -r /var/lib/pawl/" + keeper)
	o.prometheusHas(`ALERTS{alertname="PawlHostDown"}`)
	o.until("pawl doctor", "hosts +found .* is down")
	o.ordersFlow()
	o.follow("Replace a disk", "host="+keeper, "standby="+o.host("candidate"))

	o.run("mount -o remount,size=900m /var/lib/pawl")
	o.until("pawl doctor --data /var/lib/pawl/h1/data", "space +found")
	o.run("mount -o remount,size=4g /var/lib/pawl")
}

func (o *operator) unstick() {
	o.run("pawl actors pause Account/shop")
	o.until("pawl waits", "Account/shop.*paused")
	o.run("pawl actors unpause Account/shop; pawl tell Account/ann withdraw 3")
	o.until("pawl problems", "ann has only")
	o.prometheusHas(`ALERTS{alertname="PawlNeedsAPerson"}`)
	o.follow("Resume parked work", "pawl call Account/ann deposit 10")
	o.until("pawl call Account/ann balance", "^7$")
}

// nextRelease signs a package whose program differs only in its version, and writes a bank with one more method.
const nextRelease = `
old=$(dpkg-query -Wf '${Version}' pawl); new=9${old#?}
dpkg-deb -R pawl_*_$(dpkg --print-architecture).deb /tmp/package
sed -i "s/\tv$old\t/\tv$new\t/g; s/^Version: $old/Version: $new/" /tmp/package/usr/bin/pawl /tmp/package/DEBIAN/control
mkdir /tmp/next; cd /tmp/next
dpkg-deb -Znone -b /tmp/package pawl_${new}_linux_$(dpkg --print-architecture).deb
sha256sum *.deb >checksums.txt
openssl genpkey -algorithm ed25519 | tee key | openssl pkey -pubout >release.pub
openssl pkeyutl -sign -inkey key -rawin -in checksums.txt -out checksums.txt.sig
cp -r /opt/bank /opt/bank2
sed -i 's/^    def balance/    def release(self) -> int: return 2\n&/' /opt/bank2/bank.py`

func (o *operator) upgrade() {
	o.follow("Back up")
	o.follow("Install", nextRelease)
	o.until("pawl doctor", "engine's version +found")
	o.follow("Upgrade the servers")
	o.ordersFlow()
	o.follow("Upgrade the application")
	o.until("pawl call Account/shop release", "^2$")
	o.until("pawl ps | grep Account | grep -c release2", "^3$")
	for _, host := range []string{"h1", "h2", "h3"} {
		o.until("data=/var/lib/pawl/"+host+"/data; pawl doctor --engine $data --data $data && echo sound", "(?s)pawl v9.*sound$")
	}
	o.follow("Install") // and back
	o.follow("Upgrade the servers")
	o.follow("Check")
}

// consultTables runs the commands in the tables, and requires a row for each alert.
func (o *operator) consultTables() {
	for _, cell := range regexp.MustCompile(" \\| `([^`]+)` \\|").FindAllStringSubmatch(o.guide, -1) {
		o.until(cell[1]+" && echo done", "done$")
	}
	for alert := range strings.FieldsSeq(o.run("sed -n 's/.*- alert://p' /usr/share/pawl/deploy/monitoring/alerts.yml")) {
		if !strings.Contains(o.guide, "| `"+alert+"` |") {
			o.t.Errorf("the guide does not say what to do about %s", alert)
		}
	}
}

func (o *operator) replaceSecrets() {
	token, paid := o.run("echo $PAWL_TOKEN"), o.paid()
	o.follow("Make the secrets")
	o.follow("Replace the secrets")
	o.until("PAWL_TOKEN="+token+" pawl ps", "needs a token")
	if got := o.paid(); got != paid {
		o.t.Errorf("%d of %d orders are left", got, paid)
	}
}
