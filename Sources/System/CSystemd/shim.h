#include <systemd/sd-hwdb.h>
