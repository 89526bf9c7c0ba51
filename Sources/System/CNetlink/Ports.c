#include "CNetlink.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

/* Room for about 50 ARP frames: a flood is dropped by the kernel. */
static const int port_buffer = 16384;

static int result(int status)
{
    return status < 0 ? -errno : status;
}

int pipam_port_filter(int socket, const pipam_filter_step *filter, uint16_t count)
{
    _Static_assert(sizeof(pipam_filter_step) == sizeof(struct sock_filter), "one layout");
    struct sock_fprog program = { .len = count, .filter = (struct sock_filter *)filter };
    return result(setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program));
}

static int open_filtered(int32_t link, uint16_t protocol, const pipam_filter_step *filter, uint16_t count)
{
    /* With protocol 0 nothing arrives before bind(), so no frame of another link gets in. */
    int s = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (s < 0)
        return -errno;
    struct sockaddr_ll place = {
        .sll_family = AF_PACKET, .sll_protocol = htons(protocol), .sll_ifindex = link
    };
    const int on = 1;
    if (pipam_port_filter(s, filter, count) == 0
        && setsockopt(s, SOL_PACKET, PACKET_AUXDATA, &on, sizeof on) == 0
        && setsockopt(s, SOL_SOCKET, SO_RCVBUF, &port_buffer, sizeof port_buffer) == 0
        && bind(s, (struct sockaddr *)&place, sizeof place) == 0)
        return s;
    int code = errno;
    close(s);
    return -code;
}

int pipam_port_open(int32_t link, const pipam_filter_step *filter, uint16_t count)
{
    return open_filtered(link, ETH_P_ALL, filter, count);
}

int pipam_ipv6_open(int32_t link, const pipam_filter_step *filter, uint16_t count)
{
    return open_filtered(link, ETH_P_IPV6, filter, count);
}

int pipam_port_hear_outgoing(int socket, bool wanted)
{
    int ignores = !wanted;
    return result(setsockopt(socket, SOL_PACKET, PACKET_IGNORE_OUTGOING, &ignores, sizeof ignores));
}

long pipam_port_receive(int socket, void *buffer, size_t capacity, bool *is_outgoing, uint16_t *vlan)
{
    struct sockaddr_ll from = { 0 };
    struct tpacket_auxdata beside = { 0 };
    struct iovec part = { buffer, capacity };
    union {
        struct cmsghdr header;
        char octets[CMSG_SPACE(sizeof beside)];
    } control;
    struct msghdr message = {
        .msg_name = &from, .msg_namelen = sizeof from, .msg_iov = &part, .msg_iovlen = 1,
        .msg_control = &control, .msg_controllen = sizeof control,
    };
    ssize_t count = recvmsg(socket, &message, 0);
    if (count < 0)
        return -errno;
    struct cmsghdr *c = CMSG_FIRSTHDR(&message);
    if (c && c->cmsg_level == SOL_PACKET && c->cmsg_type == PACKET_AUXDATA
        && c->cmsg_len >= CMSG_LEN(sizeof beside))
        memcpy(&beside, CMSG_DATA(c), sizeof beside);
    *is_outgoing = from.sll_pkttype == PACKET_OUTGOING;
    *vlan = beside.tp_status & TP_STATUS_VLAN_VALID ? beside.tp_vlan_tci & 0xFFF : 0;
    return count;
}

int pipam_port_address(int socket, uint8_t address[6])
{
    struct sockaddr_ll place = { 0 };
    socklen_t length = sizeof place;
    if (getsockname(socket, (struct sockaddr *)&place, &length) < 0)
        return -errno;
    if (place.sll_halen != ETH_ALEN)
        return -ENODEV;
    memcpy(address, place.sll_addr, ETH_ALEN);
    return 0;
}

static int open_arp(int32_t link, uint16_t protocol, const pipam_filter_step *filter, uint16_t count)
{
    /* Room for about 4,000 frames, since the socket is read only now and then. */
    const int room = 2 << 20, on = 1;
    int s = socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (s < 0)
        return -errno;
    struct sockaddr_ll place = {
        .sll_family = AF_PACKET, .sll_protocol = htons(protocol), .sll_ifindex = link
    };
    if ((setsockopt(s, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room) == 0
         || setsockopt(s, SOL_SOCKET, SO_RCVBUF, &room, sizeof room) == 0)
        && (!filter || (pipam_port_filter(s, filter, count) == 0 && pipam_port_hear_outgoing(s, false) == 0
                        && setsockopt(s, SOL_PACKET, PACKET_AUXDATA, &on, sizeof on) == 0))
        && bind(s, (struct sockaddr *)&place, sizeof place) == 0)
        return s;
    int code = errno;
    close(s);
    return -code;
}

int pipam_arp_open(int32_t link)
{
    return open_arp(link, ETH_P_ARP, NULL, 0);
}

int pipam_uplink_open(int32_t link, const pipam_filter_step *filter, uint16_t count)
{
    return open_arp(link, ETH_P_ALL, filter, count);
}

long pipam_host_receive(int socket, int32_t link, void *buffer, size_t capacity, bool *was_tagged)
{
    struct sockaddr_ll from = { 0 };
    socklen_t length = sizeof from;
    ssize_t count = recvfrom(socket, buffer, capacity, 0, (struct sockaddr *)&from, &length);
    if (count < 0)
        return -errno;
    /* A tagged frame goes to the link of its VLAN, or to nobody. */
    *was_tagged = from.sll_ifindex != link || from.sll_pkttype == PACKET_OTHERHOST;
    return count;
}

int pipam_ports_open(void)
{
    return result(epoll_create1(EPOLL_CLOEXEC));
}

int pipam_ports_watch(int set, int socket, bool wanted)
{
    struct epoll_event event = { .events = EPOLLIN, .data.fd = socket };
    return result(epoll_ctl(set, wanted ? EPOLL_CTL_ADD : EPOLL_CTL_DEL, socket, &event));
}

int pipam_ports_ready(int set, int sockets[64])
{
    struct epoll_event events[64];
    int count = epoll_wait(set, events, 64, 0);
    for (int i = 0; i < count; i++)
        sockets[i] = events[i].data.fd;
    return result(count);
}
