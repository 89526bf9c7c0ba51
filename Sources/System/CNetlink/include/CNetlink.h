/* The kernel's constants for links, addresses and bridges (rtnetlink(7)), and the sockets for them,
   whose options and control messages Swift cannot import. Functions that can fail return a negative
   errno. */
#pragma once
/* First: the kernel's headers leave out what the C library has. */
#include <netinet/in.h>

#include <linux/if_addr.h>
#include <linux/if_bridge.h>
#include <linux/if_link.h>
#include <linux/net_namespace.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Makes a socket for requests. The kernel checks them strictly: otherwise it would ignore the
   network namespace in a request and answer for the host's. A receive times out after 5 s. */
int pipam_netlink_questions(void);

/* Makes a non-blocking socket for changes of links and addresses. With enough privileges,
   `hears_all` is set, and it covers every network namespace that has a number here. */
int pipam_netlink_events(bool *hears_all);

/* Sends one message. Returns 0. */
int pipam_netlink_send(int socket, const void *message, size_t octets);

/* Receives one datagram, and the number of the namespace that it is about, -1 for our own. Returns
   its length, which is more than `capacity` if the rest was cut off, and 0 if the kernel did not
   send it. */
long pipam_netlink_receive(int socket, void *buffer, size_t capacity, int32_t *name_space);

/* One instruction of a classic BPF program, as struct sock_filter has it. */
typedef struct {
    uint16_t code;
    uint8_t if_true;
    uint8_t if_false;
    uint32_t value;
} pipam_filter_step;

/* Makes a non-blocking socket that receives the frames of one link which pass the filter
   (packet(7)). */
int pipam_port_open(int32_t link, const pipam_filter_step *filter, uint16_t count);

/* Replaces the filter. Returns 0. */
int pipam_port_filter(int socket, const pipam_filter_step *filter, uint16_t count);

/* Chooses whether frames to the guest are received too. Returns 0. */
int pipam_port_hear_outgoing(int socket, bool wanted);

/* Receives one frame, and returns its length up to `capacity`. The kernel takes the outer VLAN tag
   out of the frame; `vlan` is 0 without one. */
long pipam_port_receive(int socket, void *buffer, size_t capacity, bool *is_outgoing, uint16_t *vlan);

/* Writes the MAC address of the socket's link. Returns 0. */
int pipam_port_address(int socket, uint8_t address[6]);

/* Makes a non-blocking socket that receives the ARP frames which reach the host on one link. The
   kernel calls it for no other frame. */
int pipam_arp_open(int32_t link);

/* The same for the IPv6 frames that pass the filter. */
int pipam_ipv6_open(int32_t link, const pipam_filter_step *filter, uint16_t count);

/* Makes a socket as pipam_port_open does, but with a large buffer and for incoming frames alone:
   the kernel would have to copy each outgoing one. */
int pipam_uplink_open(int32_t link, const pipam_filter_step *filter, uint16_t count);

/* Receives one frame, and returns its length up to `capacity`. The kernel has taken a VLAN tag out
   of the frame, and tells such a socket only that there was one. */
long pipam_host_receive(int socket, int32_t link, void *buffer, size_t capacity, bool *was_tagged);

/* Makes a set of sockets, which is readable when one of them is (epoll(7)). */
int pipam_ports_open(void);

/* Adds a socket to the set or removes it. Returns 0. */
int pipam_ports_watch(int set, int socket, bool wanted);

/* Writes up to 64 readable sockets of the set, without waiting, and returns their number. */
int pipam_ports_ready(int set, int sockets[64]);
