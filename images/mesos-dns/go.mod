// Mesos-DNS 0.6.0 has no go.mod of its own. These versions of its dependencies compile with Debian 12's Go.
module mesos-matrix.invalid/mesos-dns

go 1.19

require (
	github.com/dgrijalva/jwt-go v2.7.0+incompatible
	github.com/emicklei/go-restful v2.16.0+incompatible
	github.com/gogo/protobuf v1.3.2
	github.com/golang/glog v1.2.5
	github.com/mesos/mesos-go v0.0.2
	github.com/mesosphere/mesos-dns v0.6.0
	github.com/miekg/dns v1.0.15
	github.com/samuel/go-zookeeper v0.0.0-20190923202752-2cc03de413da
	github.com/stretchr/testify v1.9.0
	github.com/tv42/zbase32 v0.0.0-20160707012821-501572607d02
	golang.org/x/crypto v0.33.0
	golang.org/x/net v0.35.0
	golang.org/x/sys v0.30.0
)
