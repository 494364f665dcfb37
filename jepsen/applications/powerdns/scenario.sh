# PowerDNS: its schema, a signed zone, answers to queries, a zone transfer and a dynamic update.
sql -f /usr/share/pdns-backend-pgsql/schema/schema.pgsql.sql
cat >pdns.conf <<END
launch=gpgsql
gpgsql-dnssec=yes
local-address=127.0.0.1
local-port=5300
socket-dir=$PWD
security-poll-suffix=
dnsupdate=yes
cache-ttl=0
query-cache-ttl=0
negquery-cache-ttl=0
END
util() { pdnsutil --config-dir=. "$@"; }
ask() { dig @127.0.0.1 -p 5300 "$@"; }

{
  echo '@ 60 SOA ns.harbour.test. ann.harbour.test. 1 60 60 60 60'
  echo '@ 60 NS ns.harbour.test.'
  echo 'ns 60 A 127.0.0.1'
  seq 200 | sed 's/.*/pier& 60 A 127.0.1.&/'
} >zone
util load-zone harbour.test zone
util add-record harbour.test motto TXT '"safe in port"'
util secure-zone harbour.test
util rectify-zone harbour.test
util check-zone harbour.test

serve pdns_server --config-dir=.
eventually expect 127.0.1.7 ask +short pier7.harbour.test
expect '"safe in port"' ask +short motto.harbour.test TXT
shows 'NSEC\s+pier20.harbour.test' ask +dnssec pier2-x.harbour.test
shows 'pier200.harbour.test.*RRSIG' ask harbour.test AXFR
printf '%s\n' 'server 127.0.0.1 5300' 'zone harbour.test' 'update delete pier7.harbour.test A' \
  'update add pier7.harbour.test 60 A 127.0.2.7' send | nsupdate -t 120 -u 120
expect 127.0.2.7 ask +short pier7.harbour.test
