#!/bin/sh
# Makes these files again: an authority, a server, the server's key with a password, and two revocation lists.
set -eu
cd "$(dirname "$0")"
key="-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -days 36500"
openssl req -x509 $key -keyout authority.key -subj /CN=authority -out authority.crt
openssl req -x509 $key -keyout server.key -subj /CN=database.invalid -CA authority.crt -CAkey authority.key \
  -addext basicConstraints=CA:false -addext subjectAltName=DNS:database.invalid,IP:127.0.0.1 -out server.crt
openssl pkey -in server.key -aes256 -passout pass:open-sesame -out locked.key

printf '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=36500\n' > config
: > index
ca="openssl ca -config config -cert authority.crt -keyfile authority.key"
$ca -gencrl -out empty.crl
$ca -revoke server.crt
# The list that revokes the server comes after that of another authority.
openssl req -x509 $key -keyout other.key -subj /CN=other -out other.crt
openssl ca -config config -cert other.crt -keyfile other.key -gencrl -out revoking.crl
$ca -gencrl >> revoking.crl
rm config index* authority.key other.*
