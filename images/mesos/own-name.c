// The NSS module "ownname", which is nss-myhostname for IPv4 only. /etc/hosts has no IPv6 address for a node, so the
// whole module would answer `getent hosts "$(hostname)"` with a link-local address that no other node can reach.
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <nss.h>
#include <stddef.h>

static void *original(int family, const char *name) {
  void *module = family == AF_INET ? dlopen("libnss_myhostname.so.2", RTLD_LAZY) : NULL;
  return module == NULL ? NULL : dlsym(module, name);
}

static enum nss_status not_found(int *error, int *host_error) {
  *error = ENOENT;
  *host_error = HOST_NOT_FOUND;
  return NSS_STATUS_NOTFOUND;
}

enum nss_status _nss_ownname_gethostbyname2_r(const char *name, int family, struct hostent *host, char *buffer,
                                              size_t size, int *error, int *host_error) {
  nss_gethostbyname2_r *ask = (nss_gethostbyname2_r *)original(family, "_nss_myhostname_gethostbyname2_r");
  return ask == NULL ? not_found(error, host_error) : ask(name, family, host, buffer, size, error, host_error);
}

enum nss_status _nss_ownname_gethostbyname_r(const char *name, struct hostent *host, char *buffer, size_t size,
                                             int *error, int *host_error) {
  return _nss_ownname_gethostbyname2_r(name, AF_INET, host, buffer, size, error, host_error);
}

enum nss_status _nss_ownname_gethostbyaddr_r(const void *address, socklen_t length, int family, struct hostent *host,
                                             char *buffer, size_t size, int *error, int *host_error) {
  nss_gethostbyaddr_r *ask = (nss_gethostbyaddr_r *)original(family, "_nss_myhostname_gethostbyaddr_r");
  return ask == NULL ? not_found(error, host_error)
                     : ask(address, length, family, host, buffer, size, error, host_error);
}
